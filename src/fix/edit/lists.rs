//! Edits of lists: the words of a command, and the objects of a file.

use std::ops::Range;

use super::{Draft, SHARED};
use crate::fix::Refusal;
use crate::fix::block::{self, Quote};
use crate::fix::flow::{self, Brackets};
use crate::fix::look::{line_end, line_start, next_line, trimmed_end};
use crate::fix::place::{Spot, Step, find, walk};
use crate::repair::{Target, Value};
use crate::source::Span;
use crate::yaml::{self, Node, Style};

impl Draft<'_, '_> {
    pub(super) fn splice(&mut self, at: &Target, items: Range<usize>, values: &[Value]) -> Result<(), Refusal> {
        let list = match walk(self.root, at)?.1 {
            Spot::Here(node) => node,
            Spot::Entry { entry, merged: false, .. } if !entry.value.is_aliased() => entry.value,
            _ => return Err(SHARED),
        };
        let all: Vec<_> = list.items().collect();
        let old = all.get(items.clone()).ok_or("the list is shorter")?;
        if old.iter().any(|item| item.is_aliased()) {
            return Err(SHARED);
        }
        let example = old.first().or(all.last());
        let quote = example.map_or(Quote::Plain, |item| Quote::of(item.text()));
        let brackets = self.brackets(list);
        let dash = self.column(list.text_span());
        let (separator, texts): (String, Vec<String>) = if list.style() == Style::Flow {
            (brackets.comma.clone(), values.iter().map(|value| flow::text(value, &brackets, quote)).collect())
        } else {
            let texts = values.iter().map(|value| block::item(value, dash + 2, self.look, quote));
            (format!("{}{}- ", self.look.line_break, " ".repeat(dash)), texts.collect())
        };
        let new = texts.join(&separator);
        match (old.first(), old.last(), all.last()) {
            (Some(_), Some(_), _) if values.is_empty() => Err("a list cannot lose items here"),
            (Some(word), _, _) if word.style() == Style::BlockScalar => self.rewrite_lines(*word, values),
            (Some(first), Some(last), _) => {
                let (start, end) = (first.text_span().start as usize, last.text_span().end as usize);
                self.edit(start..trimmed_end(self.text, start, end), new);
                Ok(())
            }
            (_, _, Some(last)) if items.start == all.len() => {
                let span = last.span().bytes();
                let end = trimmed_end(self.text, span.start, span.end);
                let end = if list.style() == Style::Flow { end } else { line_end(self.text, end) };
                self.edit(end..end, format!("{separator}{new}"));
                Ok(())
            }
            (_, _, None) if list.style() == Style::Flow => {
                self.edit(list.text_span().bytes(), format!("[{new}]"));
                Ok(())
            }
            _ => Err("there is no such place in the list"),
        }
    }

    /// Changes lines of a block scalar where they stand.
    fn rewrite_lines(&mut self, word: Node<'_>, values: &[Value]) -> Result<(), Refusal> {
        const FOLDED: Refusal = "the text is not written line by line";
        let (yaml::Value::Str(old), [Value::Str(new)]) = (word.value(), values) else { return Err(FOLDED) };
        let (old, new): (Vec<&str>, Vec<&str>) = (old.split('\n').collect(), new.split('\n').collect());
        if old.len() != new.len() {
            return Err(FOLDED);
        }
        let mut at = next_line(self.text, word.text_span().start as usize);
        for (old, new) in old.iter().zip(&new) {
            let end = line_end(self.text, at);
            if old != new {
                let written = self.text.get(at..end).unwrap_or("");
                let start = at + written.strip_suffix(old).ok_or(FOLDED)?.len();
                self.edit(start..end, (*new).to_owned());
            }
            at = next_line(self.text, at);
        }
        Ok(())
    }

    pub(super) fn append(&mut self, after: Span, object: &Value) -> Result<(), Refusal> {
        let found = find(self.root, after)?;
        match found.above.last() {
            Some((list, Step::Item(index))) => {
                let item = list.items().nth(*index).ok_or("the list is shorter")?;
                self.append_item(*list, item, object);
                Ok(())
            }
            None if self.root.style() == Style::Block => {
                let end = self.document.place.end as usize;
                let object = block::document(object, self.look);
                let line_break = self.look.line_break;
                let text = if self.text.get(..end).is_some_and(|before| before.ends_with('\n')) {
                    format!("---{line_break}{object}{line_break}")
                } else {
                    format!("{line_break}---{line_break}{object}")
                };
                self.edit(end..end, text);
                Ok(())
            }
            _ => Err("the file holds one object in brackets"),
        }
    }

    fn append_item(&mut self, list: Node<'_>, item: Node<'_>, object: &Value) {
        let span = item.span().bytes();
        if list.style() == Style::Flow {
            let brackets = self.brackets(item);
            let at = span.end;
            if let Some((line_break, _, unit)) = &brackets.lines {
                let indent = self.indent(line_start(self.text, span.end));
                let lines = Some((*line_break, indent.clone(), unit.clone()));
                let text = flow::text(object, &Brackets { lines, ..brackets.clone() }, Quote::Plain);
                self.edit(at..at, format!(",{line_break}{indent}{text}"));
            } else {
                self.edit(at..at, format!("{}{}", brackets.comma, flow::text(object, &brackets, Quote::Plain)));
            }
            return;
        }
        let dash = self.column(list.text_span());
        let at = line_end(self.text, trimmed_end(self.text, span.start, span.end));
        let text = block::item(object, dash + 2, self.look, Quote::Plain);
        self.edit(at..at, format!("{}{}- {text}", self.look.line_break, " ".repeat(dash)));
    }
}
