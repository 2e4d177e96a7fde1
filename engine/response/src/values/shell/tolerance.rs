//! Decides which values an argument of a program tolerates.
//!
//! Quoting protects a value from the shell, but not from a program that runs its arguments. The
//! programs that are known to do so are listed here. All others, such as a site's own scripts, get
//! any text: otherwise an attacker could escape containment with a space in a name.

use crate::values::{is_hex, validate};

/// Programs whose first operand is code or a script, without their version numbers. `shell` stands
/// for `$SHELL`. All lists here are separated by spaces.
const INTERPRETERS: &str = "ash awk bash csh dash fish gawk ksh lua mawk mksh node perl php \
    powershell pwsh python ruby sed sh shell source tcsh trap zsh";

/// Programs that parse their arguments and input in a command language.
const EVALUATORS: &str = "cmd mysql nft psql sg sqlite tmux";

/// Programs that run their input, unless `-c` gives them a command.
const INPUT_RUNNERS: &str = "at batch crontab runuser su";

/// Programs that may pass the path in `HOST:PATH` to a remote shell.
const REMOTE_COPIERS: &str = "rsync scp";

/// Returns the options of `program` whose value is a command, or may name one.
fn command_options(program: &str) -> &'static str {
    match program {
        "nmap" => "--datadir --script",
        "rsync" => "-M -e --remote-option --rsh --rsync-path",
        "scp" => "-D -F -S -o",
        "script" => "-c --command",
        "sftp" => "-D -F -S -b -o -s",
        "sg" => "-c",
        "ssh" => "-F -I -o",
        "tar" => {
            "-F -I --checkpoint-action --info-script --new-volume-script --rmt-command \
             --rsh-command --to-command --use-compress-program"
        }
        "tcpdump" => "-z",
        _ => "",
    }
}

/// The hex digits in MD5, SHA-1, SHA-256 and SHA-512. Shorter hex may be a program: `dd`.
const HASH_LENGTHS: [usize; 4] = [32, 40, 64, 128];

/// The variable types whose values cannot be commands.
const INERT_TYPES: &str = "ipv4-addr ipv6-addr float mac-addr uuid";

/// The values that are safe in an argument. Each level includes the earlier ones.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tolerance {
    /// Addresses, numbers and hashes, which are harmless even if they are run.
    #[default]
    Inert,
    /// One word that is no path.
    Name,
    /// One word, which stays one if a shell reads it again.
    Word,
    Text,
}

impl Tolerance {
    /// Returns the tolerance at the end of `unfinished`, the argument that follows `words`.
    pub fn after(words: &[String], unfinished: &str) -> Self {
        let Some((path, finished)) = words.split_first() else { return Self::Text };
        let arguments = Arguments { finished, unfinished };

        if path == "." || is_interpreter(path) {
            return arguments.for_interpreter();
        }

        // Any program may be a launcher that is not listed, as in `launch sh -c VALUE`.
        match words.windows(2).position(|pair| is_interpreter(&pair[0]) && pair[1] == "-c") {
            Some(start) => Self::after(&words[start..], unfinished),
            None => arguments.for_program(&program_name(path)),
        }
    }

    /// Returns the tolerance of the standard input of the command that consists of `words`.
    pub fn of_input(words: &[String]) -> Self {
        if words.first().is_some_and(|path| is_variable(path) && !is_interpreter(path)) {
            return Self::Inert;
        }

        let runs_input =
            words.first().is_some_and(|path| is_listed(INPUT_RUNNERS, &program_name(path)));
        let has_command = words.iter().any(|word| word == "-c");
        if runs_input && !has_command { Self::Inert } else { Self::after(words, "") }
    }

    pub fn check(self, value: &str) -> Result<(), &'static str> {
        match self {
            Self::Text => Ok(()),
            _ if is_inert(value) => Ok(()),
            Self::Inert => {
                Err("the program might run it, so it must be an address, a number or a \
                hash; pass other values to a script of your own")
            }
            _ if !is_word(value) => Err("the program might evaluate it, so it must be one word \
                without shell syntax; pass other text to a script of your own"),
            Self::Name if value.contains('/') || value.starts_with('.') => {
                Err("the program might run it, so it must not be a path")
            }
            Self::Name | Self::Word => Ok(()),
        }
    }
}

/// The arguments before a value, without their quotes.
struct Arguments<'a> {
    finished: &'a [String],
    /// The start of the argument that holds the value.
    unfinished: &'a str,
}

impl Arguments<'_> {
    fn for_interpreter(&self) -> Tolerance {
        let previous = self.previous();
        // Options before a script are the interpreter's own, and may add more code.
        let adds_code = [previous, self.unfinished].into_iter().any(is_code_option);

        if self.has_script() || (self.has_code() && !adds_code) {
            Tolerance::Text
        } else if previous == "-v" && self.unfinished.contains('=') {
            // This sets a variable of awk.
            Tolerance::Word
        } else if self.unfinished.trim().is_empty() || self.unfinished.starts_with('-') {
            Tolerance::Inert
        } else {
            Tolerance::Name
        }
    }

    /// Returns whether some argument is neither an option nor possibly an option's value.
    fn has_script(&self) -> bool {
        self.finished.first().is_some_and(|word| !is_option(word))
            || self.finished.windows(2).any(|pair| !is_option(&pair[0]) && !is_option(&pair[1]))
    }

    /// Returns whether code or a script follows an option, unlike in `bash -o pipefail`.
    fn has_code(&self) -> bool {
        self.finished.windows(2).any(|pair| {
            let is_announced = pair[0] == "-m" || is_code_option(&pair[0]);
            !is_option(&pair[1]) && (is_announced || !is_bare_word(&pair[1]))
        })
    }

    fn for_program(&self, program: &str) -> Tolerance {
        let mut options = command_options(program).split_whitespace();
        let command = options.find_map(|option| self.value_of(option));
        let is_remote_path = is_listed(REMOTE_COPIERS, program) && self.unfinished.contains(':');

        if command.is_some_and(awaits_program) {
            Tolerance::Inert
        } else if command.is_some() || is_remote_path || is_listed(EVALUATORS, program) {
            Tolerance::Word
        } else {
            Tolerance::Text
        }
    }

    /// Returns the start of `option`'s value, if the unfinished argument holds it.
    fn value_of(&self, option: &str) -> Option<&str> {
        if self.previous() == option {
            return Some(self.unfinished);
        }
        self.unfinished.strip_prefix(option)
    }

    fn previous(&self) -> &str {
        self.finished.last().map_or("", String::as_str)
    }
}

/// Returns whether a program follows this start of an option's value, such as `ProxyCommand=`.
fn awaits_program(start: &str) -> bool {
    let setting = start.trim_end_matches(['=', ' ']).to_lowercase();
    setting.is_empty() || setting.ends_with("command") || setting.ends_with("exec")
}

fn is_listed(list: &str, word: &str) -> bool {
    list.split(' ').any(|entry| entry == word)
}

/// Returns `python` for `/usr/bin/python3.13`, `python.exe` and `${PYTHON}` alike.
fn program_name(path: &str) -> String {
    let name = path.rsplit('/').next().unwrap_or(path).trim_end_matches(".exe");
    let unversioned = name.trim_end_matches(|c: char| c.is_ascii_digit() || c == '.');
    unversioned.trim_matches(['$', '{', '}']).to_lowercase()
}

/// Returns whether a shell variable supplies the file name in `path`, which may then be a shell.
fn is_variable(path: &str) -> bool {
    path.rsplit('/').next().is_some_and(|name| name.contains(['$', '}']))
}

fn is_interpreter(path: &str) -> bool {
    is_listed(INTERPRETERS, &program_name(path))
}

fn is_option(word: &str) -> bool {
    word.starts_with(['-', '+'])
}

/// Returns whether `word` is an option that gives an interpreter code.
fn is_code_option(word: &str) -> bool {
    let name = word.split('=').next().unwrap_or(word);
    is_listed("-E -c -e -ne -pe --eval --expression --source", name)
}

/// Returns whether `word` has the form of a setting, such as `pipefail`.
fn is_bare_word(word: &str) -> bool {
    // An earlier value appears as one letter.
    word.len() > 1 && word.chars().all(|c| c.is_ascii_alphabetic() || c == '-' || c == '_')
}

fn is_inert(value: &str) -> bool {
    let is_name = |part: &str| {
        part.starts_with(char::is_alphanumeric)
            && part.chars().all(|c| c.is_alphanumeric() || "._-".contains(c))
    };
    value.split_once('@').is_some_and(|(user, domain)| is_name(user) && is_name(domain))
        || (is_hex(value) && HASH_LENGTHS.contains(&value.len()))
        || INERT_TYPES.split(' ').any(|kind| validate("", kind, value).is_ok())
}

/// Returns whether `value` is one word. It may be a Windows account, such as `CORP\ws1$`.
fn is_word(value: &str) -> bool {
    let name = value.strip_suffix('$').unwrap_or(value);
    name.chars().all(|c| c.is_alphanumeric() || r"._:/@%+,=-\".contains(c))
        && name.split('\\').skip(1).all(|part| part.starts_with(char::is_alphanumeric))
}
