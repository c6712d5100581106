//! Reads a shell script into our own [`script`](super::script) shapes.
//!
//! Other parsers read the text inside of an opening again for every meaning that it may have, so a short script can
//! cost them hours. This one never goes back: its time grows with the script's length, its stack with [`DEEPEST`].

mod arithmetic;
mod braces;
mod commands;
mod cursor;
mod lines;
mod words;

pub(super) use arithmetic::parse as arithmetic;
use cursor::Cursor;
use lines::HereDocument;

use super::script::List;

/// Longer scripts are left alone: nobody reviews a hook of this size by hand either.
const LONGEST: usize = 8 * 1024;
/// Commands and expansions inside each other. Threads have small stacks, and who walks through a script recurses too.
const DEEPEST: usize = 32;

/// Reads a script in the bash dialect, which contains nearly all that `sh` accepts.
pub(super) fn parse(script: &str) -> Result<List, Unparsed> {
    if script.len() > LONGEST {
        return Err(Unparsed { above: List::new(), mistake: Mistake::Possible });
    }
    Parser::new(script, 0).script()
}

/// A script with a mistake in it. Shells run each line before they read the next one.
#[derive(Clone, Debug)]
pub(super) struct Unparsed {
    /// The lines above the mistake.
    pub(super) above: List,
    pub(super) mistake: Mistake,
}

/// Whose mistake it is that a script cannot be read.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub(super) enum Mistake {
    /// The author's: no shell accepts it.
    Certain,
    /// Perhaps ours: a shell may accept it.
    Possible,
}

/// A recursive descent through a script, up to the first thing that it cannot read.
struct Parser<'s> {
    cursor: Cursor<'s>,
    depth: usize,
    /// Here-documents whose text begins behind the next line break.
    announced: Vec<HereDocument>,
    /// Something was read that shells read differently, so a later mistake may be ours rather than the author's.
    disputed: bool,
    /// Inside of `$( … )`, where some shells look for mistakes only when they run it.
    deferred: bool,
    /// How many words braces may still stand for.
    words_left: usize,
}

impl<'s> Parser<'s> {
    fn new(script: &'s str, depth: usize) -> Self {
        Parser {
            cursor: Cursor::new(script),
            depth,
            announced: Vec::new(),
            disputed: false,
            deferred: false,
            words_left: braces::MOST_WORDS,
        }
    }

    fn script(mut self) -> Result<List, Unparsed> {
        let mut list = List::new();
        loop {
            let above = list.len();
            let mistake = match self.line(&mut list) {
                Ok(true) => continue,
                Ok(false) if self.cursor.peek().is_none() => return Ok(list),
                Ok(false) => self.mistake(),
                Err(mistake) => mistake,
            };
            list.truncate(above);
            return Err(Unparsed { above: list, mistake });
        }
    }

    /// What a mistake at this place says about the script. A script that ends too early is wrong in every shell.
    fn mistake(&self) -> Mistake {
        let may_be_fine = self.disputed || (self.deferred && self.cursor.peek().is_some());
        if may_be_fine { Mistake::Possible } else { Mistake::Certain }
    }

    /// Reads what may contain its own kind.
    fn deeper<T>(&mut self, read: impl FnOnce(&mut Self) -> Result<T, Mistake>) -> Result<T, Mistake> {
        if self.depth == DEEPEST {
            return Err(Mistake::Possible);
        }
        self.depth += 1;
        let result = read(self);
        self.depth -= 1;
        result
    }
}
