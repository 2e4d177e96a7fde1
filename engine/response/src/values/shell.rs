//! Quotes values in POSIX shell commands, and keeps them from being the program or an option.
//!
//! Quoting does not help against a program that evaluates its arguments. A run therefore holds
//! back values that are not [plain](super::plain), wherever they stand.

mod lexer;
mod position;

use super::escape::Escaper;
use super::plain::is_number;
use crate::document::Variable;
use lexer::Lexer;
use position::Position;

const UNQUOTABLE: &str = "only letters, digits and ._:/@%+,=- are allowed in code for another \
    shell, and after a backtick, `$(`, `$'`, `#` or `<<`; use a `program` command";

/// The escaper for shell commands.
#[derive(Default)]
pub struct Shell {
    lexer: Lexer,
}

impl Shell {
    fn check_position(&self, variable: &Variable, value: &str) -> Result<Position, &'static str> {
        let lexer = &self.lexer;
        let position = Position::at_end_of(&lexer.command);
        let has_numeric_type = matches!(variable.kind.as_str(), "integer" | "long" | "float");

        if position.is_program {
            Err("a variable must not supply the name of the program to run")
        } else if position.word.is_empty() && value.starts_with('-') && !has_numeric_type {
            Err("a value that starts with a hyphen would be parsed as an option")
        } else if matches!(position.word.as_str(), "-" | "--") && !is_number(value) {
            Err("a variable must not supply the name of an option")
        } else if position.word.starts_with('-') && position.word.len() == 2 && value.is_empty() {
            Err("an empty value would make the option consume the next word")
        } else if lexer.is_after_dollar() {
            Err("directly after `$`, the value would be read as a shell variable name")
        } else if lexer.is_escaped {
            Err("a variable must not directly follow a backslash")
        } else if value.contains('\0') {
            Err("the value contains a NUL byte")
        } else {
            Ok(position)
        }
    }
}

/// Returns whether `value` is the same word to a shell with and without quotes.
fn is_bare(value: &str) -> bool {
    !value.is_empty() && value.chars().all(|c| c.is_alphanumeric() || "._:/@%+,=-".contains(c))
}

/// Escapes `value` for the open `quote`, or quotes it if there is none.
fn quote_in(quote: Option<char>, value: &str) -> String {
    match quote {
        None => format!("'{}'", value.replace('\'', r"'\''")),
        Some('\'') => value.replace('\'', r"'\''"),
        Some(_) => {
            // The backslash comes first, so that the added ones are not escaped again.
            let escape = |text: String, c: char| text.replace(c, &format!("\\{c}"));
            ['\\', '"', '$', '`'].into_iter().fold(value.to_owned(), escape)
        }
    }
}

impl Escaper for Shell {
    fn observe(&mut self, text: &str) {
        self.lexer.read(text);
    }

    fn escape(&mut self, variable: &Variable, value: &str) -> Result<String, &'static str> {
        let position = self.check_position(variable, value)?;
        // To the text that follows, the value counts as an ordinary letter.
        self.lexer.read("x");

        if is_bare(value) {
            Ok(value.to_owned())
        } else if position.is_nested || self.lexer.has_other_quoting {
            Err(UNQUOTABLE)
        } else {
            Ok(quote_in(self.lexer.quote, value))
        }
    }
}
