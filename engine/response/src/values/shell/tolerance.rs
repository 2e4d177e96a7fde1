//! Decides which values an argument of a program tolerates.
//!
//! Quoting protects a value from the shell, but not from a program that runs its arguments. Those
//! cannot all be listed. Only programs that are known to take data therefore get any text. All
//! others get one word without syntax, and where it looks like code, not even a program's name.

use crate::values::validate;

/// Programs that treat their arguments as data. All lists here are separated by spaces.
const TEXT_PROGRAMS: &str = "[ basename cat chage chattr chgrp chmod chown cp curl cut date \
    deluser dig dirname du echo egrep faillock fgrep file getent gpasswd grep groups gzip head \
    host id ip6tables ipset iptables journalctl jq kill killall last lastb lastlog ln logger \
    loginctl ls lsof mail mailx md5sum mkdir mv nslookup passwd pgrep pidof ping pkill printf ps \
    readlink realpath rm rmdir setfacl sha1sum sha256sum shred smbpasswd sort stat strings tail \
    tee test touch tr ufw uniq userdel usermod wall wc whois";

/// Programs whose operands are names and paths, but which may evaluate other text.
const WORD_PROGRAMS: &str = "[[ case cd clamscan conntrack crontab find firewall-cmd ifconfig \
    ifdown ifup mysql nft nmap pfctl psql redis-cli rsync scp service sftp ss ssh su systemctl \
    tar tcpdump traceroute umount wget yara zip";

/// Programs whose first operand is code or a script, without their version numbers.
const INTERPRETERS: &str = "ash awk bash csh dash fish gawk ksh lua mawk mksh node perl php pwsh \
    python ruby sed sh source tcsh zsh";

/// Programs that run their first operand, and whose options `wrapper` does not describe.
const LAUNCHERS: &str = ". busybox chrt doas nsenter parallel pkexec runuser screen setpriv \
    strace systemd-run taskset unshare watch";

/// The endings of options and settings whose value is a name, as in `--user` and `HostName=`.
const NAME_OPTIONS: &str = "-id account address domain host name port user";

/// The endings of options and settings whose value is code, as in `--to-command`.
const CODE_OPTIONS: &str = "-c -e cmd command eval exec execute program rsh script shell";

/// The arguments after which another program is named, as in `docker exec`.
const RUNNING_ARGUMENTS: &str = "-exec -execdir -ok -okdir exec run";

/// The directories of the system's programs, as opposed to the site's own scripts.
const SYSTEM_DIRECTORIES: &str = "/bin /sbin /usr/bin /usr/sbin";

/// The variable types whose values cannot be commands.
const INERT_TYPES: &str = "ipv4-addr ipv6-addr float mac-addr md5-hash sha256-hash uuid";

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

        if is_listed(TEXT_PROGRAMS, program_name(path)) {
            Self::Text
        } else if is_interpreter(path) {
            arguments.for_interpreter()
        } else if is_own_script(path) {
            Self::Word
        } else {
            arguments.for_program(program_name(path))
        }
    }

    /// Returns the tolerance of the standard input of the command that consists of `words`.
    pub fn of_input(words: &[String]) -> Self {
        let tolerance = Self::after(words, "");
        let may_read_code = words.iter().any(|word| is_interpreter(word));
        if may_read_code { tolerance } else { tolerance.max(Self::Word) }
    }

    pub fn check(self, value: &str) -> Result<(), &'static str> {
        match self {
            Self::Text => Ok(()),
            _ if is_inert(value) => Ok(()),
            Self::Inert => {
                Err("the program might run it, so it must be an address, a number or a \
                hash; pass other values to a script of your own, called by its path")
            }
            _ if !is_word(value) => Err("the program might evaluate it, so it must be one word \
                without shell syntax; pass other text with `env NAME=VALUE`"),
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
        // A bare word may be an option's value, as in `bash -o pipefail`.
        let is_code = |word: &String| !word.starts_with(['-', '+']) && !is_bare_word(word);
        let has_code = self.finished.iter().any(is_code)
            || self.finished.windows(2).any(|pair| pair[0] == "-m");
        // Options before a script are the interpreter's own, and may add more code.
        let is_data = self.option().is_none()
            || self.has_option(NAME_OPTIONS)
            || self.operands().any(is_code);

        if has_code && is_data {
            Tolerance::Word
        } else if self.unfinished.trim().is_empty() || self.unfinished.starts_with('-') {
            Tolerance::Inert
        } else {
            Tolerance::Name
        }
    }

    fn for_program(&self, program: &str) -> Tolerance {
        if self.has_option(NAME_OPTIONS) {
            return Tolerance::Word;
        }

        // Many of OpenSSH's settings and files name a command.
        let configures_ssh = matches!(program, "scp" | "sftp" | "ssh")
            && self.option().is_some_and(|option| option.contains(['o', 'D', 'F', 'I', 'S']));
        let has_operands = is_listed(WORD_PROGRAMS, program)
            || self.operands().any(|word| is_bare_word(word) || is_own_script(word));

        if configures_ssh || self.may_start_command() {
            Tolerance::Inert
        } else if has_operands {
            Tolerance::Word
        } else if is_listed(LAUNCHERS, program) || program.contains('$') {
            Tolerance::Inert
        } else {
            // An unknown program may be a launcher too, and a path could name an attacker's file.
            Tolerance::Name
        }
    }

    /// Returns whether the arguments announce a command that the value could name.
    fn may_start_command(&self) -> bool {
        for (index, word) in self.finished.iter().enumerate() {
            let rest = &self.finished[index + 1..];
            // As an argument, `node` and `source` are ordinary nouns.
            if is_interpreter(word) && !is_listed("node source", word) {
                let inner = Arguments { finished: rest, unfinished: self.unfinished };
                return inner.for_interpreter() < Tolerance::Word;
            }
            if is_listed(RUNNING_ARGUMENTS, word)
                && !rest.iter().any(|word| is_listed(TEXT_PROGRAMS, program_name(word)))
            {
                return true;
            }
        }
        self.has_option(CODE_OPTIONS)
    }

    /// Returns the arguments that are neither options nor possibly their values.
    fn operands(&self) -> impl Iterator<Item = &String> {
        let pairs = self
            .finished
            .windows(2)
            .filter(|pair| pair[0] == "--" || !pair[0].starts_with(['-', '+']));
        let candidates = self.finished.first().into_iter().chain(pairs.map(|pair| &pair[1]));
        candidates.filter(|word| !word.starts_with('-'))
    }

    /// Returns the option that the value may belong to.
    fn option(&self) -> Option<&str> {
        let previous = self.finished.last().map_or("", String::as_str);
        [self.unfinished, previous].into_iter().find(|word| word.starts_with('-'))
    }

    /// Returns whether the value directly follows an option or setting with one of `endings`.
    fn has_option(&self, endings: &str) -> bool {
        let name = match self.unfinished {
            "" => self.option().filter(|option| !option.contains('=')),
            start if start.contains('=') => start.strip_suffix('='),
            start => Some(start).filter(|start| start.starts_with('-')),
        };
        let name = name.unwrap_or_default().to_lowercase();
        endings.split(' ').any(|ending| name.ends_with(ending))
    }
}

fn is_listed(list: &str, word: &str) -> bool {
    list.split(' ').any(|entry| entry == word)
}

fn program_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

fn is_interpreter(path: &str) -> bool {
    let name = program_name(path).trim_end_matches(|c: char| c.is_ascii_digit() || c == '.');
    is_listed(INTERPRETERS, name)
}

fn is_own_script(path: &str) -> bool {
    match path.rsplit_once('/') {
        Some((_, name)) if is_listed(WORD_PROGRAMS, name) => false,
        Some((directory, _)) => !is_listed(SYSTEM_DIRECTORIES, directory),
        None => path.ends_with(".sh") || path.ends_with(".py"),
    }
}

/// Returns whether `word` has the form of a subcommand, such as `user-disable`.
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
        || INERT_TYPES.split(' ').any(|kind| validate("", kind, value).is_ok())
}

/// Returns whether `value` is one word. It may be a Windows account, such as `CORP\ws1$`.
fn is_word(value: &str) -> bool {
    let name = value.strip_suffix('$').unwrap_or(value);
    name.chars().all(|c| c.is_alphanumeric() || r"._:/@%+,=-\".contains(c))
        && name.split('\\').skip(1).all(|part| part.starts_with(char::is_alphanumeric))
}
