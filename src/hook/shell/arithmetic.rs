//! The text of `$(( … ))` and `(( … ))`, when it only needs variables.

use super::super::script::{Arithmetic, Binary, Unary};
use super::cursor::Cursor;

/// Each operand may be a level of recursion, here and for who computes it.
const MOST_OPERANDS: usize = 32;

/// Operators between two operands, with how strongly they bind. Longer ones stand before those that they begin with.
const OPERATORS: [(&str, u8, Option<Binary>); 20] = [
    ("||", 3, Some(Binary::Or)),
    ("&&", 4, Some(Binary::And)),
    ("==", 8, Some(Binary::Equal)),
    ("!=", 8, Some(Binary::NotEqual)),
    ("<<", 10, None),
    (">>", 10, None),
    ("<=", 9, Some(Binary::LessOrEqual)),
    (">=", 9, Some(Binary::GreaterOrEqual)),
    ("**", 12, None),
    (",", 1, Some(Binary::Comma)),
    ("|", 5, None),
    ("^", 6, None),
    ("&", 7, None),
    ("<", 9, Some(Binary::Less)),
    (">", 9, Some(Binary::Greater)),
    ("+", 11, Some(Binary::Add)),
    ("-", 11, Some(Binary::Subtract)),
    ("*", 12, Some(Binary::Multiply)),
    ("/", 12, Some(Binary::Divide)),
    ("%", 12, Some(Binary::Modulo)),
];
/// How strongly `a ? b : c` binds, and in front of it `=`.
const CONDITION: u8 = 2;

/// Operators that also assign.
const ASSIGNING: [(&str, Option<Binary>); 10] = [
    ("+=", Some(Binary::Add)),
    ("-=", Some(Binary::Subtract)),
    ("*=", Some(Binary::Multiply)),
    ("/=", Some(Binary::Divide)),
    ("%=", Some(Binary::Modulo)),
    ("<<=", None),
    (">>=", None),
    ("&=", None),
    ("^=", None),
    ("|=", None),
];

pub(in crate::hook) fn parse(text: &str) -> Arithmetic {
    let mut expression = Expression { cursor: Cursor::new(text), operands_left: MOST_OPERANDS };
    let result = expression.binary(0);
    result.filter(|_| expression.cursor.peek().is_none()).unwrap_or(Arithmetic::Opaque)
}

struct Expression<'s> {
    cursor: Cursor<'s>,
    operands_left: usize,
}

impl Expression<'_> {
    /// Operands with operators between them that bind more strongly than `weaker`.
    fn binary(&mut self, weaker: u8) -> Option<Arithmetic> {
        let mut left = self.operand()?;
        loop {
            self.blanks();
            if weaker < CONDITION && self.cursor.eat("?") {
                self.binary(0)?;
                if !self.cursor.eat(":") {
                    return None;
                }
                self.binary(CONDITION - 1)?;
                left = Arithmetic::Opaque;
                continue;
            }
            let mut ahead = self.cursor;
            let found = OPERATORS.into_iter().find(|(mark, ..)| ahead.eat(mark));
            let Some((_, strength, operator)) = found.filter(|(_, strength, _)| *strength > weaker) else {
                return Some(left);
            };
            self.cursor = ahead;
            let right = self.binary(strength)?;
            left = combined(operator, left, right);
        }
    }

    fn operand(&mut self) -> Option<Arithmetic> {
        self.operands_left = self.operands_left.checked_sub(1)?;
        self.blanks();
        for (mark, step) in [("++", 1), ("--", -1)] {
            if self.cursor.eat(mark) {
                self.blanks();
                let name = self.name()?;
                let next = combined(Some(Binary::Add), Arithmetic::Variable(name.clone()), Arithmetic::Number(step));
                return Some(Arithmetic::Assign(name, Box::new(next)));
            }
        }
        for (mark, operator) in [("+", Unary::Plus), ("-", Unary::Minus), ("!", Unary::Not)] {
            if self.cursor.eat(mark) {
                return Some(Arithmetic::Unary(operator, Box::new(self.operand()?)));
            }
        }
        if self.cursor.eat("~") {
            self.operand()?;
            return Some(Arithmetic::Opaque);
        }
        if self.cursor.eat("(") {
            let inner = self.binary(0)?;
            return self.cursor.eat(")").then_some(inner);
        }
        if self.cursor.eat("$") {
            let in_braces = self.cursor.eat("{");
            let name = self.name()?;
            return (!in_braces || self.cursor.eat("}")).then_some(Arithmetic::Variable(name));
        }
        let name = self.name()?;
        if name.starts_with(|first: char| first.is_ascii_digit()) {
            return number(&name).map(Arithmetic::Number);
        }
        self.blanks();
        self.assigned(name)
    }

    /// A variable, with what an operator behind it assigns.
    fn assigned(&mut self, name: String) -> Option<Arithmetic> {
        for (mark, step) in [("++", 1), ("--", -1)] {
            if self.cursor.eat(mark) {
                return Some(Arithmetic::Postfix(name, step));
            }
        }
        if let Some((_, operator)) = ASSIGNING.into_iter().find(|(mark, _)| self.cursor.eat(mark)) {
            let value = self.binary(CONDITION - 1)?;
            let value = combined(operator, Arithmetic::Variable(name.clone()), value);
            return Some(Arithmetic::Assign(name, Box::new(value)));
        }
        if !self.cursor.is_at("==") && self.cursor.eat("=") {
            return Some(Arithmetic::Assign(name, Box::new(self.binary(CONDITION - 1)?)));
        }
        Some(Arithmetic::Variable(name))
    }

    /// A name or a number.
    fn name(&mut self) -> Option<String> {
        let mut name = String::new();
        while self.cursor.peek().is_some_and(|next| next.is_ascii_alphanumeric() || next == '_') {
            name.extend(self.cursor.pass());
        }
        (!name.is_empty()).then_some(name)
    }

    /// Quotes have no meaning here.
    fn blanks(&mut self) {
        while self.cursor.peek().is_some_and(|next| matches!(next, ' ' | '\t' | '\n' | '"')) {
            self.cursor.pass();
        }
    }
}

/// `None`: an operator that no drain needs.
fn combined(operator: Option<Binary>, left: Arithmetic, right: Arithmetic) -> Arithmetic {
    match operator {
        Some(operator) => Arithmetic::Binary(operator, Box::new(left), Box::new(right)),
        None => Arithmetic::Opaque,
    }
}

fn number(text: &str) -> Option<i64> {
    match text.strip_prefix("0x").or_else(|| text.strip_prefix("0X")) {
        Some(digits) => i64::from_str_radix(digits, 16).ok(),
        None => i64::from_str_radix(text, if text.starts_with('0') { 8 } else { 10 }).ok(),
    }
}
