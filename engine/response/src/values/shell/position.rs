//! Tracks whether a shell command has named its program yet.
//!
//! The program is not always the first word. Assignments, redirections and words such as `if` may
//! precede it, as in `if LANG=C 2>log grep …`, and so may wrappers such as `sudo -n`.

use super::code::{joined_operands, unfinished_code};
use super::tolerance::Tolerance;
use super::wrapper::WrapperArguments;

/// The reserved words whose next word is again a program.
const PREFIXES: [&str; 9] = ["!", "{", "do", "elif", "else", "if", "then", "until", "while"];

/// The characters other than whitespace that end an unquoted word.
const OPERATORS: &str = ";&|()<>";

/// Well-known environment variables that choose the code that a program runs, separated by spaces.
const CODE_VARIABLES: &str = "BASH_ENV CLASSPATH EDITOR ENV GCONV_PATH GIT_SSH GIT_SSH_COMMAND \
    JAVA_TOOL_OPTIONS LD_AUDIT LD_LIBRARY_PATH LD_PRELOAD NODE_OPTIONS NODE_PATH PAGER PATH \
    PERL5LIB PERL5OPT PS4 PYTHONHOME PYTHONPATH RUBYLIB RUBYOPT SHELL SSH_ASKPASS SUDO_ASKPASS \
    VISUAL";

/// The deepest nesting of code in which a value is accepted.
const MAX_DEPTH: usize = 8;

pub fn is_separator(c: char) -> bool {
    c.is_whitespace() || OPERATORS.contains(c)
}

#[derive(Default)]
pub struct CommandPosition {
    current: SimpleCommand,
    /// The commands that continue after each open parenthesis is closed.
    outer: Vec<SimpleCommand>,
    /// The number of commands, such as `sh -c`, that this code is nested in.
    depth: usize,
}

#[derive(Default)]
struct SimpleCommand {
    /// The unfinished word, with its quotes.
    word: String,
    /// Whether that word is the target of a redirection.
    is_redirection: bool,
    /// Whether the last redirection is one of the input.
    is_input: bool,
    /// The last wrapper before the program.
    wrapper: Option<WrapperArguments>,
    /// Whether any wrapper was a launcher.
    has_launcher: bool,
    is_past_first_word: bool,
    has_program: bool,
    /// The program and its finished arguments, without quotes.
    words: Vec<String>,
}

impl CommandPosition {
    /// Returns the position at the end of `code`, whose quotes are not tracked.
    pub fn after(code: &str) -> Self {
        let mut position = Self::default();
        for c in code.chars() {
            position.advance(c);
        }
        position
    }

    pub fn advance(&mut self, c: char) {
        if is_separator(c) {
            self.separate(c);
        } else {
            self.extend_word(c);
        }
    }

    /// Returns the values that are safe at this position.
    pub fn tolerance(&self) -> Tolerance {
        let current = &self.current;
        if !self.is_at_data() {
            return Tolerance::Inert;
        }
        if current.is_redirection {
            return if current.is_input { self.input_tolerance() } else { Tolerance::Text };
        }
        match current.inner_position(self.depth) {
            // The inner shell reads the value without its quotes.
            Some(inner) => inner.tolerance().min(Tolerance::Word),
            None => Tolerance::after(&current.words, &unquote(&current.word)),
        }
    }

    /// Returns the values that are safe in the current command's standard input.
    pub fn input_tolerance(&self) -> Tolerance {
        let current = &self.current;
        // Without a program, `sudo -s` and `ssh HOST` start a shell.
        if !current.has_program || self.depth > MAX_DEPTH {
            return Tolerance::Inert;
        }
        match current.inner_position(self.depth) {
            Some(inner) => inner.input_tolerance(),
            None => Tolerance::of_input(&current.words),
        }
    }

    /// Returns the values that are safe here even if a shell runs the command's output, as in
    /// `echo unlock VALUE | at noon`.
    pub fn output_tolerance(&self) -> Tolerance {
        let code = match self.current.all_words().split_first() {
            Some((program, arguments)) if program == "echo" => joined_operands(arguments),
            _ => None,
        };
        code.map_or(Tolerance::Inert, |code| Self::after(&code).tolerance().min(Tolerance::Word))
    }

    pub fn is_in_nested_code(&self) -> bool {
        self.current.inner_position(self.depth).is_some()
    }

    pub fn is_in_parentheses(&self) -> bool {
        !self.outer.is_empty()
    }

    /// Returns whether the next character may be data, as opposed to naming a program for certain.
    pub fn is_at_argument(&self) -> bool {
        self.current.has_launcher || self.is_at_data()
    }

    /// Returns whether the next character is data for the program or for a wrapper.
    fn is_at_data(&self) -> bool {
        let current = &self.current;
        // A first word may set a variable of the shell itself, as in `A=VALUE; $A`.
        let is_setting = current.is_past_first_word
            && (current.is_redirection || (!current.has_program && current.is_assigning_data()));
        (current.has_program && !current.is_at_inner_program(self.depth))
            || is_setting
            || current
                .wrapper
                .as_ref()
                .is_some_and(|wrapper| wrapper.is_at_value(&unquote(&current.word)))
    }

    /// Returns whether the word so far is a wrapper's option without its value, as in `sudo -u`.
    pub fn lacks_option_value(&self) -> bool {
        let SimpleCommand { word, wrapper, .. } = &self.current;
        wrapper.as_ref().is_some_and(|wrapper| wrapper.lacks_value(&unquote(word)))
    }

    /// Returns whether the next character could be the first of the program's name.
    pub fn is_at_program(&self) -> bool {
        !self.is_at_argument() && self.current.word.is_empty()
    }

    pub fn extend_word(&mut self, c: char) {
        let word = &mut self.current.word;
        // The shell removes a line continuation before it splits words.
        if c == '\n' && word.ends_with('\\') {
            word.pop();
        } else {
            word.push(c);
        }
    }

    pub fn separate(&mut self, separator: char) {
        let current = &mut self.current;
        match separator {
            '(' => self.outer.push(std::mem::take(current)),
            ')' => match self.outer.pop() {
                Some(outer) => {
                    *current = outer;
                    // A subshell stands for the program, whereas `$(…)` only continues a word.
                    current.has_program |= current.word.is_empty();
                }
                // This ends a pattern of `case`.
                None => *current = SimpleCommand::default(),
            },
            '<' | '>' => {
                // Digits before the operator are a file descriptor.
                if current.word.bytes().all(|byte| byte.is_ascii_digit()) {
                    current.is_past_first_word |= !current.word.is_empty();
                    current.word.clear();
                }
                current.end_word();
                current.is_redirection = true;
                current.is_input = separator == '<';
            }
            // These complete the operators `>&` and `>|`.
            '&' | '|' if current.is_redirection && current.word.is_empty() => {}
            ';' | '&' | '|' | '\n' => *current = SimpleCommand::default(),
            _ => current.end_word(),
        }
    }
}

impl SimpleCommand {
    /// Returns whether the unfinished word names a program in code that this command runs.
    fn is_at_inner_program(&self, depth: usize) -> bool {
        self.inner_position(depth)
            .is_some_and(|inner| inner.depth > MAX_DEPTH || !inner.is_at_argument())
    }

    /// Returns the position in the shell code that the unfinished word is part of, if any.
    fn inner_position(&self, depth: usize) -> Option<CommandPosition> {
        let code = unfinished_code(&self.all_words())?;
        Some(CommandPosition { depth: depth + 1, ..CommandPosition::after(&code) })
    }

    /// Returns `words` and the unfinished word.
    fn all_words(&self) -> Vec<String> {
        self.words.iter().cloned().chain([unquote(&self.word)]).collect()
    }

    /// Returns whether the unfinished word sets a variable that is not known to choose code.
    fn is_assigning_data(&self) -> bool {
        let word = match &self.wrapper {
            Some(wrapper) if wrapper.takes_assignment() => unquote(&self.word),
            Some(_) => return false,
            // To the shell, a word with a quoted name is a program.
            None => self.word.clone(),
        };
        let name = word.split(['+', '=']).next().unwrap_or_default();
        is_assignment(&word) && !CODE_VARIABLES.split(' ').any(|known| known == name)
    }

    fn end_word(&mut self) {
        let word = std::mem::take(&mut self.word);
        if word.is_empty() {
            return;
        }

        self.is_past_first_word = true;
        if std::mem::take(&mut self.is_redirection) {
            return;
        }

        let word = unquote(&word);
        if self.has_program {
            self.push_word(word);
            return;
        }

        let is_wrapper_argument =
            self.wrapper.as_mut().is_some_and(|wrapper| wrapper.consume(&word));
        if is_wrapper_argument || is_assignment(&word) || PREFIXES.contains(&&*word) {
            return;
        }
        self.wrapper = WrapperArguments::after(&word);
        self.has_program = self.wrapper.is_none();
        if self.has_program {
            self.push_word(word);
        }
    }

    /// Adds the program or an argument. After a launcher, the search for the program starts again.
    fn push_word(&mut self, word: String) {
        self.words.push(word);
        if let Some(launcher) = WrapperArguments::after_launcher(&self.words) {
            self.wrapper = Some(launcher);
            self.has_launcher = true;
            self.has_program = false;
            self.words.clear();
        }
    }
}

fn unquote(word: &str) -> String {
    word.replace(['\'', '"', '\\'], "")
}

/// Returns whether a word starts with `NAME=`, or with Bash's `NAME+=`.
fn is_assignment(word: &str) -> bool {
    let Some((name, _)) = word.split_once('=') else { return false };
    name.trim_end_matches('+').chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
}
