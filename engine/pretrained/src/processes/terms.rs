//! Turns a process start into the terms that the model weighs.
//!
//! The *words* are the program and the tokens of its arguments. Each distinct word and pair of
//! adjacent words is a term. So are six facts of *context*: the program, its parent and their
//! places.

use super::tokens::{tokens, without_numbers};
use domain::Text;
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::{Process, file_name};

/// The value of a context term. The words together have a length of 1.
const CONTEXT_VALUE: f32 = 0.15;

/// Returns the key of a term, as the weights file spells it.
pub(super) fn term_key(term: &str) -> u64 {
    term.split(' ').map(word_key).reduce(pair_key).unwrap_or_default()
}

fn word_key(word: &str) -> u64 {
    mix64(hash_bytes(word.as_bytes()))
}

const fn pair_key(first: u64, second: u64) -> u64 {
    mix64(first.rotate_left(1) ^ second)
}

/// The keys of a start's terms, which suffice to score it.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct TermKeys {
    /// Sorted and distinct.
    pub words: Vec<u64>,
    pub context: Vec<u64>,
}

impl TermKeys {
    /// Returns each key with the value of its term.
    pub fn values(&self) -> impl Iterator<Item = (u64, f32)> {
        let word_value = 1.0 / (self.words.len() as f32).sqrt();
        let words = self.words.iter().map(move |key| (*key, word_value));
        words.chain(self.context.iter().map(|key| (*key, CONTEXT_VALUE)))
    }
}

/// The terms of one process start.
pub(super) struct Terms {
    words: Vec<Text>,
    context: Vec<String>,
}

impl Terms {
    pub fn of(process: &Process<'_>) -> Self {
        let program = program_name(process.program);
        let place = place(process.program);
        let mut context = vec![format!("program={program}"), format!("place={place}")];
        if !process.parent.is_empty() {
            let parent = program_name(process.parent);
            context.push(format!("parent={parent}"));
            context.push(format!("parent-place={}", self::place(process.parent)));
            context.push(format!("child={parent}>{program}"));
            context.push(format!("child-place={parent}>{place}"));
        }

        let mut words = tokens(process.command_line);
        words.insert(0, program);
        Self { words, context }
    }

    pub fn keys(&self) -> TermKeys {
        let mut words: Vec<u64> = self.words.iter().map(|word| word_key(word)).collect();
        for second in 1..words.len() {
            words.push(pair_key(words[second - 1], words[second]));
        }
        words.sort_unstable();
        words.dedup();
        TermKeys { words, context: self.context.iter().map(|term| word_key(term)).collect() }
    }

    /// Returns the words and their pairs, with repetitions.
    pub fn phrases(&self) -> impl Iterator<Item = String> {
        let pairs = self.words.windows(2).map(|pair| pair.join(" "));
        self.words.iter().map(Text::to_string).chain(pairs)
    }

    pub fn context(&self) -> impl Iterator<Item = String> {
        self.context.iter().cloned()
    }

    /// Returns the words without a shell that only passes them on, as in `cmd /c whoami`.
    fn own_words(&self) -> &[Text] {
        match &self.words[..] {
            [shell, switch, rest @ ..] if shell == "cmd" && switch == "-c" && !rest.is_empty() => {
                rest
            }
            words => words,
        }
    }

    /// Returns a hash of the program that does the work. `net` passes its commands on to `net1`.
    pub fn program(&self) -> u64 {
        match self.own_words()[0].as_str() {
            "net0" => word_key("net"),
            program => word_key(program),
        }
    }

    /// Returns a hash of that program and its arguments.
    pub fn command(&self) -> u64 {
        self.own_words()[1..].iter().map(|word| word_key(word)).fold(self.program(), pair_key)
    }
}

/// Returns a program's file name as one word.
fn program_name(path: &str) -> Text {
    let name = file_name(path).trim_matches('"').to_ascii_lowercase();
    let name = name.replace(char::is_whitespace, "_");
    match name.strip_suffix(".exe").unwrap_or(&name) {
        "pwsh" => "powershell".into(),
        name => without_numbers(name),
    }
}

/// Returns whether installed software has started a process as the system itself. Inventory,
/// monitoring and deployment agents work in this way.
pub(super) fn is_managed(process: &Process<'_>) -> bool {
    let account = file_name(process.user);
    let is_system = account.eq_ignore_ascii_case("system") || account.ends_with('$');
    is_system && place(process.parent) == "programs" && program_name(process.parent) != "powershell"
}

/// Returns the kind of directory that a program is in.
fn place(path: &str) -> &'static str {
    let path = path.to_ascii_lowercase();
    let below_windows = path.split_once(r"\windows\").map(|(_, below)| below);
    let is_system = |below: &str| below.contains('\\') || below == "explorer.exe";

    if path.contains(r"\temp\") || path.contains(r"\tmp\") {
        "temp"
    } else if !path.contains('\\') || below_windows.is_some_and(is_system) {
        "system"
    } else if path.contains(r"\program files") || path.contains(r"\programdata\microsoft") {
        "programs"
    } else if path.contains(r"\appdata\") {
        "appdata"
    } else if path.contains(r"\users\") {
        "user"
    } else if below_windows.is_some() {
        "windows"
    } else {
        "other"
    }
}
