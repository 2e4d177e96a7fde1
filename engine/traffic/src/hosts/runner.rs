//! Executes a story on a machine, tracking the time, account and parent process of each line.
//! `windows` and `linux` turn the lines into log records.
//!
//! A *resident* process is one that is already running when the story starts.

use super::story::{StepKind, StoryLine};
use super::{activity, linux, windows};
use crate::calendar::{at, day};
use crate::distributions::{between, lognormal};
use crate::net::Network;
use crate::record::{CampaignId, RecordBody};
use crate::world::{Machine, Role};
use domain::entropy::{Rng, mix64};
use domain::{Text, Timestamp};
use std::collections::BTreeMap;

/// The security context of a process.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Account {
    pub name: Text,
    pub domain: Text,
    /// The UID on Linux, or the RID on Windows.
    pub number: u32,
    /// The logon ID on Windows, or the session ID on Linux (0 for none).
    pub logon: u64,
    /// The login UID, which differs from `number` after `sudo`.
    pub login: u32,
    pub level: IntegrityLevel,
}

/// The integrity level on Windows. On Linux, it only distinguishes root.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum IntegrityLevel {
    Low,
    Medium,
    High,
    System,
}

/// A running process.
#[derive(Clone, Debug)]
pub(super) struct Process {
    pub pid: u32,
    pub since: Timestamp,
    pub image: String,
    pub command: String,
    pub account: Account,
    pub parent: u32,
}

/// The execution state of a story.
pub(super) struct StoryRunner<'a> {
    pub net: &'a mut Network,
    pub rng: &'a mut Rng,
    pub seed: u64,
    pub host: Machine,
    /// Index of the machine's user, if any.
    pub person: Option<usize>,
    pub at: Timestamp,
    /// No records are emitted from this time on.
    pub end: Timestamp,
    pub campaign: Option<CampaignId>,
    pub variables: BTreeMap<String, String>,
    /// The account that logged on most recently.
    pub last_logon: Option<Account>,
    /// The machine from which this one is being accessed.
    pub from: Option<Machine>,
}

impl<'a> StoryRunner<'a> {
    /// Creates a runner for benign activity, without an end time.
    pub fn new(
        net: &'a mut Network,
        rng: &'a mut Rng,
        seed: u64,
        host: Machine,
        person: Option<usize>,
        at: Timestamp,
    ) -> Self {
        Self {
            net,
            rng,
            seed,
            host,
            person,
            at,
            end: Timestamp::from_micros(i64::MAX),
            campaign: None,
            variables: BTreeMap::new(),
            last_logon: None,
            from: None,
        }
    }

    /// Executes `lines` as children of `parent`.
    pub fn run(&mut self, lines: &[StoryLine], parent: Option<&Process>) {
        for line in lines {
            if !self.rng.chance(line.chance) {
                continue;
            }
            let (min, max) = line.times;
            for _ in 0..between(self.rng, min, max) {
                self.run_line(line, parent);
            }
        }
    }

    /// Executes a line once: an action, or a process under which its nested lines then run.
    fn run_line(&mut self, line: &StoryLine, parent: Option<&Process>) {
        let text = self.expand(line.text).trim_end().to_owned();
        // `first` stands for the service manager: systemd or `services.exe`.
        let current = parent.cloned().unwrap_or_else(|| self.resident_process("first", None));
        // A line may name the account to run as. Like its text, that may contain placeholders.
        let level = line.level.map(|word| self.expand(word));
        let run_as = level.map(|word| self.account(&word, Some(&current.account)));

        let process = match line.kind {
            StepKind::Action(verb) => {
                return self.run_step(verb, &text, line, run_as, parent, &current);
            }
            StepKind::Resident => self.resident_process(&text, run_as),
            StepKind::Start => {
                self.at = self.at.plus_secs(lognormal(self.rng, 0.12, 0.9));
                let account = run_as.unwrap_or_else(|| current.account.clone());
                if self.host.linux {
                    linux::start(self, &current, account, text)
                } else {
                    windows::start(self, &current, account, text)
                }
            }
        };
        self.run(&line.children, Some(&process));
    }

    /// Runs an action such as `@wait 5`. `current` is the acting process: `parent`, or the service
    /// manager for a top-level line.
    fn run_step(
        &mut self,
        verb: &str,
        text: &str,
        line: &StoryLine,
        run_as: Option<Account>,
        parent: Option<&Process>,
        current: &Process,
    ) {
        match verb {
            "wait" => {
                let seconds: f64 = text.parse().unwrap_or(1.0);
                self.at = self.at.plus_secs(lognormal(self.rng, seconds, 0.35));
            }
            "let" => {
                let (name, value) = text.split_once(' ').unwrap_or((text, ""));
                self.variables.insert(name.to_owned(), value.to_owned());
            }
            "then" => self.run(&line.children, parent),
            "from" => self.from = self.machine(text),
            "on" => self.run_remotely(text, &line.children),
            "visit" => {
                // `text` names a placeholder such as `peer`. Forget its value to pick anew.
                self.variables.remove(text);
                let name = self.expand(&["{{", text, "}}"].concat());
                self.run_remotely(&name, &line.children);
            }
            _ => {
                self.at = self.at.plus_secs(lognormal(self.rng, 0.02, 0.8));
                if self.host.linux {
                    linux::run_step(self, current, run_as, verb, text);
                } else if verb == "log" {
                    // This takes the unexpanded text, and expands each value after splitting it.
                    activity::raw_event(self, current, run_as, line.text);
                } else {
                    activity::run_step(self, current, run_as, verb, text);
                }

                self.run(&line.children, parent);
                // A logon with nested lines ends after them.
                if verb == "logon" && !line.children.is_empty() {
                    self.at = self.at.plus_secs(lognormal(self.rng, 1.0, 1.0));
                    self.log_off(current, text);
                }
            }
        }
    }

    fn log_off(&mut self, current: &Process, text: &str) {
        if self.host.linux {
            linux::run_step(self, current, None, "logoff", text);
        } else {
            activity::run_step(self, current, None, "logoff", text);
        }
    }

    fn machine(&self, name: &str) -> Option<Machine> {
        self.net.world.machines.iter().find(|machine| machine.name == name).cloned()
    }

    /// Executes `lines` on another machine, accessed from this one.
    fn run_remotely(&mut self, name: &str, lines: &[StoryLine]) {
        let Some(remote) = self.machine(name) else { return };
        let here = std::mem::replace(&mut self.host, remote);
        let before = self.from.replace(here);
        let last_logon = self.last_logon.take();

        self.run(lines, None);

        self.last_logon = last_logon;
        if let Some(here) = std::mem::replace(&mut self.from, before) {
            self.host = here;
        }
    }

    /// Returns a long-running process. It has the same identity in every story on the same machine
    /// and day.
    pub fn resident_process(&mut self, name: &str, run_as: Option<Account>) -> Process {
        let linux = self.host.linux;
        let (command, word) =
            if linux { linux::resident_process(name) } else { windows::resident_process(name) };
        let account = run_as.unwrap_or_else(|| self.account(word, None));

        let key = mix64(self.key() ^ hash(command));
        // Windows PIDs are multiples of four.
        let (first, step) = if linux { (400, 1) } else { (600, 4) };
        Process {
            pid: first + step * (key % 1_900) as u32,
            since: self.booted().plus_secs((key % 40_000) as f64 / 1_000.0),
            image: if linux { linux::image(command) } else { windows::image(command) },
            command: command.to_owned(),
            account,
            parent: 1,
        }
    }

    /// Returns a hash that identifies this machine and day.
    pub fn key(&self) -> u64 {
        mix64(self.seed ^ hash(&self.host.name) ^ day(self.at) as u64)
    }

    /// Returns the last boot time: shortly before the user arrived, or otherwise just after
    /// midnight.
    pub fn booted(&self) -> Timestamp {
        let day = day(self.at);
        let person = self.person.filter(|_| self.host.role == Role::Desk && self.from.is_none());
        let hours = person.and_then(|index| self.net.world.people.get(index)?.schedule.hours(day));
        let arrived = hours.map(|(from, _)| at(day, from).plus_secs(-90.0));
        arrived.filter(|time| *time < self.at).unwrap_or_else(|| at(day, 0.01))
    }

    /// Draws a plausible ID for a new process. Those of Windows are multiples of four.
    pub fn pid(&mut self) -> u32 {
        if self.host.linux {
            between(self.rng, 2_400, 4_000_000) as u32
        } else {
            4 * between(self.rng, 300, 6_000) as u32
        }
    }

    /// Emits a record, unless `at` is past the end time.
    pub fn emit(&mut self, at: Timestamp, body: RecordBody) {
        if at < self.end {
            self.net.emit(at, self.campaign, body);
        }
    }
}

pub(crate) fn fqdn(machine: &Machine) -> Text {
    format!("{}.{}", machine.name, crate::names::CORP).into()
}

/// Returns a platform-independent hash of `text`.
pub(super) fn hash(text: &str) -> u64 {
    text.bytes().fold(0xcbf2_9ce4_8422_2325, |hash, byte| mix64(hash ^ u64::from(byte)))
}
