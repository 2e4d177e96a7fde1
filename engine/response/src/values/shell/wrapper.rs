//! Finds the end of a wrapper's own arguments.
//!
//! A *wrapper* is a program that runs another one. In `timeout -s KILL 5 grep …`, it has an option
//! with a value and one operand, and the next word is again a program.
//!
//! A *launcher* is a wrapper after which that is only likely. In `taskset -p ff 7` and
//! `docker run scanner 192.0.2.7`, the last word is data.

struct Wrapper {
    name: &'static str,
    /// The letters of the short options that take a value.
    short_options: &'static str,
    /// The long options that take a value, separated by spaces.
    long_options: &'static str,
    /// The number of words between the options and the program.
    operands: usize,
}

/// Options whose value is a command, such as `env -S`, are left out so that it counts as a program.
const WRAPPERS: &[Wrapper] = &[
    Wrapper { operands: 1, ..Wrapper::new("chroot", "", "groups userspec") },
    // These options look the next word up instead of running it.
    Wrapper::new("command", "Vv", ""),
    Wrapper::new("env", "Cu", "chdir unset"),
    Wrapper::new("exec", "a", ""),
    Wrapper { operands: 1, ..Wrapper::new("flock", "Ew", "conflict-exit-code timeout wait") },
    Wrapper::new("ionice", "Pcnpu", "class classdata pgid pid uid"),
    Wrapper::new("nice", "n", "adjustment"),
    Wrapper::new("nohup", "", ""),
    Wrapper::new("setsid", "", ""),
    Wrapper::new("stdbuf", "eio", "error input output"),
    Wrapper::new(
        "sudo",
        "CDRTUacghprtu",
        "auth-type chdir chroot close-from command-timeout group host login-class other-user \
         prompt role type user",
    ),
    Wrapper::new("time", "fo", "format output"),
    Wrapper { operands: 1, ..Wrapper::new("timeout", "ks", "kill-after signal") },
    Wrapper::new(
        "xargs",
        "EILPadns",
        "arg-file delimiter max-args max-chars max-procs process-slot-var",
    ),
];

const LAUNCHERS: &[Wrapper] = &[
    Wrapper::new("busybox", "", ""),
    Wrapper { operands: 1, ..Wrapper::new("chrt", "DPT", "") },
    Wrapper::new("doas", "Cau", ""),
    Wrapper::new("nsenter", "GSt", "setgid setuid target"),
    Wrapper::new("pkexec", "u", "user"),
    Wrapper::new("screen", "STcehpt", ""),
    Wrapper::new("setpriv", "", "ambient-caps bounding-set groups inh-caps regid reuid"),
    Wrapper::new("sshpass", "Pdfp", ""),
    Wrapper::new("strace", "EPeopsu", ""),
    Wrapper::new(
        "systemd-run",
        "EHMpu",
        "description gid host machine nice on-active on-calendar property service-type setenv \
         slice timer-property uid unit working-directory",
    ),
    Wrapper { operands: 1, ..Wrapper::new("taskset", "", "") },
    Wrapper::new("unshare", "GRSw", "map-group map-user root setgid setuid wd"),
];

/// The launcher of `docker exec` and its like, whose operand is a container, an image or a pod.
const CONTAINER: Wrapper = Wrapper {
    name: "container",
    short_options: "cehlmnpuvw",
    long_options: "cap-add container context env env-file mount name namespace network user \
        volume workdir",
    operands: 1,
};

const FIND_EXEC: Wrapper = Wrapper::new("find", "", "");

/// The launcher of `ip netns exec` and `runuser -u`, whose operand is a namespace or a user.
const SWITCH: Wrapper = Wrapper { operands: 1, ..Wrapper::new("switch", "Gg", "group") };

impl Wrapper {
    const fn new(
        name: &'static str,
        short_options: &'static str,
        long_options: &'static str,
    ) -> Self {
        Self { name, short_options, long_options, operands: 0 }
    }

    /// Returns whether `word` has an option whose value is a command.
    fn has_command_option(&self, word: &str) -> bool {
        let option = &word[..word.len() - self.after_option(word).map_or(0, str::len)];
        match self.name {
            "env" if option.starts_with("--") => option.starts_with("--s"),
            "env" => option.starts_with('-') && option.contains('S'),
            "flock" => option == "-c" || option.starts_with("--command"),
            "container" => option.starts_with("--entrypoint"),
            "systemd-run" => word.contains("Exec") && word.ends_with('='),
            _ => false,
        }
    }

    /// Returns the text after the option's name, if `word` has an option that takes a value.
    fn after_option<'a>(&self, word: &'a str) -> Option<&'a str> {
        if let Some(option) = word.strip_prefix("--") {
            let (name, rest) = option.split_at(option.find('=').unwrap_or(option.len()));
            return self.long_options.split_whitespace().any(|known| known == name).then_some(rest);
        }

        let letters = word.strip_prefix('-')?;
        letters.split_once(|letter: char| self.short_options.contains(letter)).map(|(_, rest)| rest)
    }
}

/// A position within the arguments of a wrapper. Its methods take words without their quotes.
pub struct WrapperArguments {
    wrapper: &'static Wrapper,
    awaits_option_value: bool,
    operands_left: usize,
    /// Whether the wrapper will split the next word into a command.
    awaits_command: bool,
}

impl WrapperArguments {
    /// Returns the position after `program`, if that is the name or path of a wrapper.
    pub fn after(program: &str) -> Option<Self> {
        let name = program.rsplit('/').next()?;
        WRAPPERS.iter().find(|wrapper| wrapper.name == name).map(Self::new)
    }

    /// Returns the position after a command's `words`, if the last one makes it a launcher.
    pub fn after_launcher(words: &[String]) -> Option<Self> {
        let name = words.first()?.rsplit('/').next()?;
        let launcher = match (name, words.last()?.as_str()) {
            ("docker" | "docker-compose" | "kubectl" | "podman", "exec" | "run") => &CONTAINER,
            ("ip", "exec") | ("runuser", "-u" | "--user") => &SWITCH,
            // After its first action, `find` is no longer the current program.
            (_, "-exec" | "-execdir") | ("find", "-ok" | "-okdir") => &FIND_EXEC,
            _ => LAUNCHERS.iter().find(|launcher| launcher.name == name)?,
        };
        Some(Self::new(launcher))
    }

    const fn new(wrapper: &'static Wrapper) -> Self {
        Self {
            wrapper,
            awaits_option_value: false,
            operands_left: wrapper.operands,
            awaits_command: false,
        }
    }

    /// Advances past `word` if it is one of the wrapper's own arguments, and returns whether it is.
    pub fn consume(&mut self, word: &str) -> bool {
        self.awaits_command = self.wrapper.has_command_option(word);
        if self.awaits_option_value {
            self.awaits_option_value = false;
        } else if word.starts_with('-') {
            self.awaits_option_value = self.wrapper.after_option(word) == Some("");
        } else if self.operands_left > 0 {
            self.operands_left -= 1;
        } else {
            return false;
        }
        true
    }

    /// Returns whether text added to the unfinished `word` is an option's value or an operand.
    pub fn is_at_value(&self, word: &str) -> bool {
        if self.awaits_command || self.wrapper.has_command_option(word) {
            return false;
        }
        if self.awaits_option_value {
            return true;
        }
        if word.starts_with('-') {
            return if word.starts_with("--") {
                word.contains('=')
            } else {
                self.wrapper.after_option(word).is_some()
            };
        }
        self.operands_left > 0
    }

    /// Returns whether `word` would take the next word as its value if it ended here.
    pub fn lacks_value(&self, word: &str) -> bool {
        !self.awaits_option_value && self.wrapper.after_option(word) == Some("")
    }

    /// Returns whether `NAME=…` would set a variable here.
    pub fn takes_assignment(&self) -> bool {
        matches!(self.wrapper.name, "env" | "sudo" | "time") && !self.awaits_command
    }
}
