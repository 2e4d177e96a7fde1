//! Escapes values in POSIX shell commands according to the surrounding quotes.
//!
//! A playbook's command contains variables, whose values may come from an attacker's log lines. The
//! caller goes through it from left to right, and passes literal text to `observe` and each value
//! to `escape`, which returns the text to insert or the reason why that would be unsafe.

mod code;
mod condition;
mod pipeline;
mod position;
mod tolerance;
mod wrapper;

use super::escape::{Escaper, substitute};
use super::{Error, VariableScope};
use crate::document::Variable;
use position::CommandPosition;
use tolerance::Tolerance;

/// Programs that interpret their arguments as code, where this shell's quoting gives no protection.
const INTERPRETERS: [&str; 24] = [
    "ash", "at", "awk", "bash", "csh", "dash", "eval", "fish", "gawk", "ksh", "mawk", "mysql",
    "node", "perl", "php", "psql", "python", "python3", "ruby", "sed", "sh", "ssh", "su", "xargs",
];

const UNQUOTABLE: &str =
    "only letters, digits and ._:/@%+,=- are allowed after a backtick, `$(`, `$'`, `#` or `<<`";

/// The lexical state at the current position in a shell command.
#[derive(Default)]
pub struct Shell {
    /// The open quote, single or double.
    quote: Option<char>,
    /// Whether a backslash escapes the next character.
    escaped: bool,
    /// Whether the current word has started.
    in_word: bool,
    position: CommandPosition,
    /// The position within the open quotes or backticks, whose text may be run as a command too.
    nested: Option<CommandPosition>,
    /// The position within open backticks, even inside double quotes.
    backticks: Option<CommandPosition>,
    /// The whole command, with its constants, and with one letter for each other value.
    outline: String,
    /// The current position in `outline`, in bytes.
    offset: usize,
    last: char,
    /// The reason that quoting is unreliable from here on, if there is one.
    unsafe_reason: Option<&'static str>,
}

impl Shell {
    pub fn new(command: &str, scope: &VariableScope<'_>) -> Result<Self, Error> {
        let mut words = command.split(|c: char| !c.is_ascii_alphanumeric());
        let has_interpreter = words.any(|word| INTERPRETERS.contains(&word));
        let unsafe_reason = "only letters, digits and ._:/@%+,=- may be passed to an interpreter";
        Ok(Self {
            unsafe_reason: has_interpreter.then_some(unsafe_reason),
            outline: substitute(command, scope, OneLetter)?,
            ..Self::default()
        })
    }

    /// Tracks one character of literal text. Command substitutions, `$'…'`, comments and
    /// here-documents have quoting rules of their own, so they make the rest of the command unsafe.
    fn advance(&mut self, c: char) {
        let before = std::mem::replace(&mut self.last, c);
        let escaped = std::mem::take(&mut self.escaped);
        let quote_before = self.quote;
        let is_separator = self.quote.is_none() && !escaped && position::is_separator(c);

        match (self.quote, c) {
            (Some('\''), '\'') => self.quote = None,
            (Some('\''), _) => {}
            _ if escaped => {}
            (_, '\\') => self.escaped = true,
            (_, '`') => self.unsafe_reason = Some(UNQUOTABLE),
            (_, '(') if before == '$' => self.unsafe_reason = Some(UNQUOTABLE),
            (Some(_), '"') => self.quote = None,
            (Some(_), _) => {}
            (None, '\'') if before == '$' => self.unsafe_reason = Some(UNQUOTABLE),
            (None, '\'' | '"') => self.quote = Some(c),
            (None, '#') if !self.in_word => self.unsafe_reason = Some(UNQUOTABLE),
            (None, '<') if before == '<' => self.unsafe_reason = Some(UNQUOTABLE),
            (None, _) => {}
        }

        if is_separator {
            self.position.separate(c);
        } else {
            self.position.extend_word(c);
        }
        if self.quote == quote_before {
            self.advance_nested(c);
        } else {
            self.nested = self.quote.map(|_| CommandPosition::default());
        }

        if c == '`' && !escaped && self.quote != Some('\'') {
            self.backticks = self.backticks.is_none().then(CommandPosition::default);
        } else if let Some(position) = &mut self.backticks {
            position.advance(c);
        }

        // An opening quote adds nothing to the word, so a value after it could still be an option.
        let starts_quoting = self.quote == Some(c) || c == '\\';
        self.in_word = !is_separator && (self.in_word || !starts_quoting);
    }

    fn advance_nested(&mut self, c: char) {
        match &mut self.nested {
            None if c == '`' => self.nested = Some(CommandPosition::default()),
            None => {}
            Some(_) if c == '`' && self.quote.is_none() => self.nested = None,
            Some(nested) => nested.advance(c),
        }
    }

    /// Returns the values that are safe for every program that may receive one from here.
    fn tolerance(&self) -> Tolerance {
        if condition::is_evaluated(&self.outline, self.offset) {
            return Tolerance::Inert;
        }

        let may_substitute = self.quote == Some('"') && self.unsafe_reason == Some(UNQUOTABLE);
        let substitution =
            self.nested.iter().filter(|nested| may_substitute && nested.is_in_parentheses());
        substitution
            .chain(&self.backticks)
            .chain([&self.position])
            .map(CommandPosition::tolerance)
            .fold(self.pipe_tolerance(), Tolerance::min)
    }

    /// Returns the values that are safe for the programs that read this command's output.
    fn pipe_tolerance(&self) -> Tolerance {
        let rest = &self.outline[self.offset..];
        let tolerance = pipeline::tolerance(&pipeline::mask_quoted(rest, self.quote));
        // In nested code, a quoted bar is a pipe too.
        if self.position.is_in_nested_code() || self.unsafe_reason == Some(UNQUOTABLE) {
            return tolerance.min(pipeline::tolerance(rest));
        }
        tolerance.max(self.position.output_tolerance())
    }

    /// Returns whether a value at this position could name the program to run.
    fn is_at_program(&self) -> bool {
        // In nested code, as in `sh -c 'VALUE'`, a command can start after these characters.
        let is_at_nested_program = "'\"`(;&|\n".contains(self.last)
            || self.nested.as_ref().is_some_and(CommandPosition::is_at_program);
        !self.position.is_at_argument() || (self.unsafe_reason.is_some() && is_at_nested_program)
    }
}

/// The escaper that writes a command's outline.
struct OneLetter;

impl Escaper for OneLetter {
    fn escape(&mut self, _: &Variable, _: &str) -> Result<String, &'static str> {
        Ok("x".into())
    }
}

/// Returns whether `value` has only characters with no special meaning in any shell.
fn is_plain(value: &str) -> bool {
    let plain = |b: u8| b.is_ascii_alphanumeric() || b"._:/@%+,=-".contains(&b);
    !value.is_empty() && value.bytes().all(plain)
}

impl Escaper for Shell {
    fn observe(&mut self, text: &str) {
        self.offset += text.len();
        for c in text.chars() {
            self.advance(c);
        }
    }

    fn escape(&mut self, variable: &Variable, value: &str) -> Result<String, &'static str> {
        let is_number = matches!(variable.kind.as_str(), "integer" | "long" | "float");
        // Where quoting is unreliable, a new word can also start inside quotes.
        let starts_word =
            !self.in_word || (self.unsafe_reason.is_some() && self.last.is_whitespace());
        if value.starts_with('-') && starts_word && !is_number {
            return Err("a value that starts with a hyphen would be parsed as an option");
        }
        if self.is_at_program() {
            return Err("a variable must not supply the name of the program to run");
        }
        if value.is_empty() && self.position.lacks_option_value() {
            return Err("an empty value would make the option consume the name of the program");
        }
        if self.last == '$' && self.quote != Some('\'') {
            return Err("directly after `$`, the value would be read as a shell variable name");
        }
        if value.contains('\0') {
            return Err("the value contains a NUL byte");
        }
        self.tolerance().check(value)?;

        // To the text that follows, the value counts as an ordinary letter.
        self.offset += 1;
        self.in_word = true;
        self.last = 'x';
        self.position.extend_word('x');
        self.advance_nested('x');
        if let Some(position) = &mut self.backticks {
            position.extend_word('x');
        }

        if is_plain(value) && !self.escaped {
            return Ok(value.to_owned());
        }
        match (self.unsafe_reason, self.quote) {
            (Some(reason), _) => Err(reason),
            _ if self.escaped => Err("a variable must not directly follow a backslash"),
            (None, None) => Ok(format!("'{}'", value.replace('\'', r"'\''"))),
            (None, Some('\'')) => Ok(value.replace('\'', r"'\''")),
            (None, Some(_)) => {
                // The backslash comes first, so that the added ones are not escaped again.
                let escape = |text: String, c: char| text.replace(c, &format!("\\{c}"));
                Ok(['\\', '"', '$', '`'].into_iter().fold(value.to_owned(), escape))
            }
        }
    }
}
