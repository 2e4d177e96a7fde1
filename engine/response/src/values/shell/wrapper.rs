//! Finds the end of a wrapper's own arguments.
//!
//! A *wrapper* is a program that runs another one. In `timeout -s KILL 5 grep …`, it has an option
//! with a value and one operand, and the next word is again a program.
//!
//! A *launcher* is a wrapper after which that is only likely. In `taskset -p ff 7` and
//! `docker run scanner 192.0.2.7`, the last word is data. An unknown option of a launcher may or
//! may not take a value, so every word after it could be the program.

struct Wrapper {
    name: &'static str,
    /// The letters of the short options that take a value.
    short_options: &'static str,
    /// The long options that take a value, separated by spaces.
    long_options: &'static str,
    /// The number of words between the options and the program.
    operands: usize,
    /// The options without a value. If absent, all other options count as such.
    flags: Option<Flags>,
}

#[derive(Clone, Copy)]
struct Flags {
    letters: &'static str,
    /// The long names, separated by spaces.
    names: &'static str,
}

/// Options whose value is a command, such as `env -S`, are left out so that it counts as a program.
const WRAPPERS: &[Wrapper] = &[
    Wrapper::new("chroot", "", "groups userspec").with_operand(),
    // These options look the next word up instead of running it.
    Wrapper::new("command", "Vv", ""),
    Wrapper::new("env", "Cu", "chdir unset"),
    Wrapper::new("exec", "a", ""),
    Wrapper::new("flock", "Ew", "conflict-exit-code timeout wait").with_operand(),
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
    Wrapper::new("timeout", "ks", "kill-after signal").with_operand(),
    Wrapper::new(
        "xargs",
        "EILPadns",
        "arg-file delimiter max-args max-chars max-procs process-slot-var",
    ),
];

/// Options that change the meaning of later words, such as `screen -X`, are left unknown.
const LAUNCHERS: &[Wrapper] = &[
    Wrapper::new("busybox", "", "").with_flags("", ""),
    Wrapper::new("chrt", "DPT", "sched-deadline sched-period sched-runtime")
        .with_flags("Rabdfimoprv", "batch deadline fifo idle other pid rr")
        .with_operand(),
    Wrapper::new("doas", "Cau", "").with_flags("Lns", ""),
    Wrapper::new("nsenter", "GSWt", "setgid setuid target").with_flags(
        "CFTUZaimnpruw",
        "all cgroup ipc mount net no-fork pid preserve-credentials root time user uts wd",
    ),
    Wrapper::new("pkexec", "u", "user").with_flags("", "disable-internal-agent keep-cwd"),
    Wrapper::new("screen", "STcehpst", "").with_flags("46ADLOUadfilmnq", ""),
    Wrapper::new(
        "setpriv",
        "",
        "ambient-caps bounding-set egid euid groups inh-caps regid reuid rgid ruid",
    )
    .with_flags("", "clear-groups init-groups keep-groups nnp no-new-privs reset-env"),
    Wrapper::new("sshpass", "Pdfp", "").with_flags("ev", ""),
    Wrapper::new("strace", "EIOPSUXabeopsu", "attach env output string-limit trace-path user")
        .with_flags(
            "ACDFTYZcdfinqrtvwxyz",
            "follow-forks no-abbrev quiet seccomp-bpf summary summary-only",
        ),
    Wrapper::new(
        "systemd-run",
        "EHMpu",
        "description gid host machine nice on-active on-calendar property service-type setenv \
         slice timer-property uid unit working-directory",
    )
    .with_flags(
        "GPdqrt",
        "collect no-ask-password no-block pipe pty quiet remain-after-exit same-dir scope \
         system user wait",
    ),
    Wrapper::new("taskset", "", "").with_flags("acp", "all-tasks cpu-list pid").with_operand(),
    Wrapper::new(
        "unshare",
        "GRSw",
        "map-group map-user propagation root setgid setgroups setuid wd",
    )
    .with_flags(
        "CTUcfimnpru",
        "cgroup fork ipc kill-child map-root-user mount mount-proc net pid time user uts",
    ),
];

/// The launcher of `docker exec` and its like, whose operand is a container or an image.
const CONTAINER: Wrapper = Wrapper::new(
    "container",
    "acehlmpuvw",
    "add-host cap-add cap-drop cpus device dns env env-file group-add hostname ipc label \
         log-driver log-opt memory mount name network pid platform publish pull restart \
         security-opt tmpfs ulimit user userns uts volume volumes-from workdir",
)
.with_flags("PTdit", "detach init interactive privileged publish-all read-only rm tty")
.with_operand();

/// The launcher of `kubectl exec` and `kubectl run`, whose operand is a pod.
const POD: Wrapper = Wrapper::new(
    "pod",
    "clnosv",
    "as as-group cluster container context env image labels namespace output \
         pod-running-timeout request-timeout restart server token user",
)
.with_flags("it", "attach command privileged quiet rm stdin tty")
.with_operand();

const FIND_EXEC: Wrapper = Wrapper::new("find", "", "");

/// The launcher of `ip netns exec` and `runuser -u`, whose operand is a namespace or a user.
const SWITCH: Wrapper = Wrapper::new("switch", "Ggw", "group supp-group whitelist-environment")
    .with_flags("Pmp", "preserve-environment pty")
    .with_operand();

impl Wrapper {
    const fn new(
        name: &'static str,
        short_options: &'static str,
        long_options: &'static str,
    ) -> Self {
        Self { name, short_options, long_options, operands: 0, flags: None }
    }

    const fn with_flags(self, letters: &'static str, names: &'static str) -> Self {
        Self { flags: Some(Flags { letters, names }), ..self }
    }

    const fn with_operand(self) -> Self {
        Self { operands: 1, ..self }
    }

    /// Returns whether all options in `word`, which starts with a hyphen, are known.
    fn knows(&self, word: &str) -> bool {
        let Some(flags) = self.flags else { return true };
        if let Some(option) = word.strip_prefix("--") {
            let name = option.split('=').next().unwrap_or(option);
            return option.is_empty()
                || self.after_option(word).is_some()
                || flags.names.split_whitespace().any(|known| known == name);
        }

        word.chars()
            .skip(1)
            .take_while(|&letter| !self.short_options.contains(letter))
            .all(|letter| flags.letters.contains(letter))
    }

    /// Returns whether `word` has an option whose value is a command.
    fn has_command_option(&self, word: &str) -> bool {
        let option = &word[..word.len() - self.after_option(word).map_or(0, str::len)];
        match self.name {
            "env" if option.starts_with("--") => option.starts_with("--s"),
            "env" => option.starts_with('-') && option.contains('S'),
            "flock" => option == "-c" || option.starts_with("--command"),
            "screen" => option.starts_with('-') && option.ends_with(['c', 's']),
            // An output file that starts with `|` or `!` is a command.
            "strace" => option == "--output" || (option.starts_with('-') && option.ends_with('o')),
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
    /// Whether an unknown option has hidden the position of the program.
    is_ambiguous: bool,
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
            ("docker" | "docker-compose" | "podman", "exec" | "run") => &CONTAINER,
            ("kubectl", "exec" | "run") => &POD,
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
            is_ambiguous: false,
        }
    }

    /// Advances past `word` if it is one of the wrapper's own arguments, and returns whether it is.
    pub fn consume(&mut self, word: &str) -> bool {
        if self.is_ambiguous {
            return true;
        }

        self.awaits_command = self.wrapper.has_command_option(word);
        if self.awaits_option_value {
            self.awaits_option_value = false;
        } else if word.starts_with('-') {
            let has_own_value = word.starts_with("--") && word.contains('=');
            self.is_ambiguous = !has_own_value && !self.knows(word);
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
        if self.is_ambiguous || self.awaits_command || self.wrapper.has_command_option(word) {
            return false;
        }
        if self.awaits_option_value {
            return true;
        }
        if word.starts_with('-') {
            if !self.knows(word) {
                return false;
            }
            return if word.starts_with("--") {
                word.contains('=')
            } else {
                self.wrapper.after_option(word).is_some()
            };
        }
        self.operands_left > 0
    }

    fn knows(&self, option: &str) -> bool {
        // Options after an image go to its entry point, which may be a shell.
        let is_past_image = self.wrapper.name == "container" && self.operands_left == 0;
        !is_past_image && self.wrapper.knows(option)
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
