//! Follows the quotes and words of shell code from left to right.

use std::mem::take;

/// The command that is being read. Its words have no quotes.
#[derive(Default)]
pub struct SimpleCommand {
    /// The finished words, apart from redirections.
    pub words: Vec<String>,
    /// The unfinished word. An opening quote starts an empty one.
    pub word: Option<String>,
    /// Whether that word is the target of a redirection.
    pub is_redirection: bool,
}

impl SimpleCommand {
    fn extend_word(&mut self, c: char) {
        self.word.get_or_insert_default().push(c);
    }

    fn end_word(&mut self) {
        if let Some(word) = self.word.take()
            && !take(&mut self.is_redirection)
        {
            self.words.push(word);
        }
    }

    fn start_redirection(&mut self) {
        // Digits before the operator are a file descriptor.
        self.word.take_if(|word| word.bytes().all(|byte| byte.is_ascii_digit()));
        self.end_word();
        self.is_redirection = true;
    }
}

/// A command that continues after a parenthesis or backtick is closed.
struct Outer {
    command: SimpleCommand,
    quote: Option<char>,
    closing: char,
}

#[derive(Default)]
pub struct Lexer {
    pub command: SimpleCommand,
    /// The open quote, single or double.
    pub quote: Option<char>,
    /// Whether a backslash escapes the next character.
    pub is_escaped: bool,
    /// Whether a command substitution, `$'…'`, a comment or a here-document has begun. These have
    /// quoting rules of their own, so no quoting is relied on from there on.
    pub has_other_quoting: bool,
    outer: Vec<Outer>,
    is_in_comment: bool,
    last: char,
}

impl Lexer {
    pub fn read(&mut self, code: &str) {
        for c in code.chars() {
            self.advance(c);
            self.last = c;
        }
    }

    pub fn is_after_dollar(&self) -> bool {
        self.last == '$' && self.quote != Some('\'')
    }

    fn advance(&mut self, c: char) {
        let is_escaped = take(&mut self.is_escaped);
        match (self.quote, c) {
            _ if self.is_in_comment && c != '\n' => {}
            (_, '\n') if is_escaped => {}
            _ if is_escaped => self.command.extend_word(c),
            (Some(open), _) if open == c => self.quote = None,
            (Some('\''), _) => self.command.extend_word(c),
            (_, '\\') => self.is_escaped = true,
            (None, '`' | ')') if self.outer.last().is_some_and(|outer| outer.closing == c) => {
                self.close();
            }
            (_, '`') => self.open_substitution('`'),
            (_, '(') if self.last == '$' => self.open_substitution(')'),
            (Some(_), _) => self.command.extend_word(c),
            (None, _) => self.advance_unquoted(c),
        }
    }

    fn advance_unquoted(&mut self, c: char) {
        let command = &mut self.command;
        match c {
            '\'' | '"' => {
                self.has_other_quoting |= c == '\'' && self.last == '$';
                self.quote = Some(c);
                command.word.get_or_insert_default();
            }
            '#' if command.word.is_none() => {
                self.has_other_quoting = true;
                self.is_in_comment = true;
            }
            '<' | '>' => {
                self.has_other_quoting |= c == '<' && self.last == '<';
                command.start_redirection();
            }
            '(' => {
                self.open(')');
                // Arithmetic has operands, and no program.
                if self.last == '(' {
                    self.command.words.push("((".into());
                }
            }
            // These complete the operators `>&` and `>|`.
            '&' | '|' if command.is_redirection && command.word.is_none() => {}
            // A parenthesis that closes nothing ends a pattern of `case`.
            ';' | '&' | '|' | '\n' | ')' => {
                self.is_in_comment = false;
                *command = SimpleCommand::default();
            }
            ' ' | '\t' => command.end_word(),
            _ => command.extend_word(c),
        }
    }

    fn open_substitution(&mut self, closing: char) {
        self.has_other_quoting = true;
        self.open(closing);
    }

    fn open(&mut self, closing: char) {
        let command = take(&mut self.command);
        self.outer.push(Outer { command, quote: self.quote.take(), closing });
    }

    /// Returns to the outer command, in which the closed part counts as a word or a part of one.
    fn close(&mut self) {
        if let Some(outer) = self.outer.pop() {
            self.command = outer.command;
            self.quote = outer.quote;
            self.command.extend_word('x');
        }
    }
}
