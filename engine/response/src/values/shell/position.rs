//! Finds out whether the next character of a shell command would name a program.
//!
//! The program is not always the first word. Assignments and words such as `if` may precede it,
//! and so may a *prefix* such as `sudo -n`, whose only job is to run the rest of the command.

use super::lexer::{Lexer, SimpleCommand};

/// The reserved words whose next word is again a program.
const RESERVED_WORDS: [&str; 9] = ["!", "{", "do", "elif", "else", "if", "then", "until", "while"];

/// The programs that take shell code after `-c`.
const SHELLS: [&str; 6] = ["bash", "dash", "ksh", "sh", "su", "zsh"];

/// The deepest nesting of code in which a value is accepted.
const MAX_DEPTH: usize = 8;

struct Prefix {
    name: &'static str,
    /// The letters of the options that take a value.
    value_options: &'static str,
    /// The number of words between the options and the program.
    operands: usize,
    /// Whether a shell reads the rest of the command again.
    is_evaluating: bool,
}

const PREFIXES: [Prefix; 11] = [
    Prefix::new("doas", "Cau"),
    Prefix::new("env", "Cu"),
    Prefix { is_evaluating: true, ..Prefix::new("eval", "") },
    Prefix::new("exec", "a"),
    Prefix::new("nice", "n"),
    Prefix::new("nohup", ""),
    Prefix { operands: 1, is_evaluating: true, ..Prefix::new("ssh", "BDEFIJLOPQRSWbceilmopw") },
    Prefix::new("sudo", "CDRTUacghprtu"),
    Prefix::new("time", "fo"),
    Prefix { operands: 1, ..Prefix::new("timeout", "ks") },
    Prefix::new("xargs", "EILPadns"),
];

/// The long options of the prefixes that commonly have their value in the next word.
const LONG_VALUE_OPTIONS: [&str; 5] = ["--chdir", "--group", "--signal", "--unset", "--user"];

impl Prefix {
    const fn new(name: &'static str, value_options: &'static str) -> Self {
        Self { name, value_options, operands: 0, is_evaluating: false }
    }

    fn awaits_value(&self, option: &str) -> bool {
        if option.starts_with("--") {
            return LONG_VALUE_OPTIONS.contains(&option);
        }
        let split = option.split_once(|letter| self.value_options.contains(letter));
        split.is_some_and(|(_, attached_value)| attached_value.is_empty())
    }

    /// Returns the words after the prefix's own, or `None` if the `unfinished` one is among those.
    fn skip<'a>(&self, mut words: &'a [String], unfinished: &str) -> Option<&'a [String]> {
        let mut operands = self.operands;
        while let Some((word, rest)) = words.split_first() {
            words = match word.starts_with('-') {
                true if self.awaits_value(word) => rest.get(1..)?,
                true => rest,
                false if operands == 0 => return Some(words),
                false => {
                    operands -= 1;
                    rest
                }
            };
        }
        (operands == 0 && !unfinished.starts_with('-')).then_some(words)
    }
}

/// The place of the next character in a command.
pub struct Position {
    pub is_program: bool,
    /// Whether it is in code that another shell will read, after this one has removed the quotes.
    pub is_nested: bool,
    /// The start of its word, as the innermost shell sees it.
    pub word: String,
}

/// The role of a command's unfinished word.
enum Role {
    Program,
    Argument,
    /// It is the end of this code for another shell.
    Code(String),
}

impl Position {
    pub fn at_end_of(command: &SimpleCommand) -> Self {
        Self::at_depth(command, 0)
    }

    fn at_depth(command: &SimpleCommand, depth: usize) -> Self {
        let word = command.word.clone().unwrap_or_default();
        let role =
            if command.is_redirection { Role::Argument } else { role(&command.words, &word) };

        match role {
            Role::Code(code) if depth < MAX_DEPTH => {
                let mut inner = Lexer::default();
                inner.read(&code);
                Self::at_depth(&inner.command, depth + 1)
            }
            Role::Argument => Self { is_program: false, is_nested: depth > 0, word },
            Role::Program | Role::Code(_) => Self { is_program: true, is_nested: depth > 0, word },
        }
    }
}

fn role(mut words: &[String], unfinished: &str) -> Role {
    while let Some((first, arguments)) = words.split_first() {
        words = arguments;
        if is_assignment(first) || RESERVED_WORDS.contains(&first.as_str()) {
            continue;
        }

        let program = first.rsplit('/').next().unwrap_or(first);
        if SHELLS.contains(&program) && arguments.last().is_some_and(|word| is_code_option(word)) {
            return Role::Code(unfinished.to_owned());
        }

        let Some(prefix) = PREFIXES.iter().find(|prefix| prefix.name == program) else {
            return Role::Argument;
        };
        let Some(rest) = prefix.skip(arguments, unfinished) else { return Role::Argument };
        if prefix.is_evaluating {
            return Role::Code(format!("{} {unfinished}", rest.join(" ")));
        }
        words = rest;
    }

    if is_assignment(unfinished) { Role::Argument } else { Role::Program }
}

/// Returns whether `word` is `-c`, alone or after other short options.
fn is_code_option(word: &str) -> bool {
    word.starts_with('-') && !word.starts_with("--") && word.ends_with('c')
}

/// Returns whether a word starts with `NAME=`, or with Bash's `NAME+=`.
fn is_assignment(word: &str) -> bool {
    let Some((name, _)) = word.split_once('=') else { return false };
    name.trim_end_matches('+').chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
}
