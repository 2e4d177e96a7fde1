//! Executes a story on a machine, tracking the time, account and parent process of each line.
//! `windows` and `linux` turn the lines into log records.

use super::story::{Deed, Line};
use super::{deeds, linux, windows};
use crate::calendar::{at, day};
use crate::draw::{between, lognormal};
use crate::net::Net;
use crate::record::{Body, CampaignId};
use crate::world::{Machine, Role};
use std::collections::BTreeMap;
use threat::entropy::{Rng, mix64};
use threat::{Text, Timestamp};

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
    pub level: Level,
}

/// The integrity level on Windows. On Linux, it only distinguishes root.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Level {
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
pub(super) struct Stage<'a> {
    pub net: &'a mut Net,
    pub rng: &'a mut Rng,
    pub seed: u64,
    pub host: Machine,
    /// Index of the machine's user, if any.
    pub person: Option<usize>,
    pub at: Timestamp,
    /// No records are emitted from this time on.
    pub end: Timestamp,
    pub campaign: Option<CampaignId>,
    /// The story's variables.
    pub names: BTreeMap<String, String>,
    /// The account that logged on most recently.
    pub guest: Option<Account>,
    /// The machine from which this one is being accessed.
    pub from: Option<Machine>,
}

impl Stage<'_> {
    /// Executes `lines` as children of `parent`.
    pub fn play(&mut self, lines: &[Line], parent: Option<&Process>) {
        for line in lines {
            if !self.rng.chance(line.chance) {
                continue;
            }
            for _ in 0..between(self.rng, line.times.0, line.times.1) {
                self.line(line, parent);
            }
        }
    }

    fn line(&mut self, line: &Line, parent: Option<&Process>) {
        let text = self.fill(line.text).trim_end().to_owned();
        let above = parent.cloned().unwrap_or_else(|| self.standing("first", None));
        let level = line.level.map(|word| self.fill(word));
        let who = level.map(|word| self.account(&word, Some(&above.account)));
        let process = match line.deed {
            Deed::Act(verb) => return self.act(verb, &text, (line, who), parent, &above),
            Deed::Standing => self.standing(&text, who),
            Deed::Start => {
                self.at = self.at.plus_secs(lognormal(self.rng, 0.12, 0.9));
                let account = who.unwrap_or_else(|| above.account.clone());
                if self.host.linux {
                    linux::start(self, &above, account, text)
                } else {
                    windows::start(self, &above, account, text)
                }
            }
        };
        self.play(&line.inner, Some(&process));
    }

    fn act(
        &mut self,
        verb: &str,
        text: &str,
        (line, who): (&Line, Option<Account>),
        parent: Option<&Process>,
        above: &Process,
    ) {
        match verb {
            "wait" => {
                let seconds: f64 = text.parse().unwrap_or(1.0);
                self.at = self.at.plus_secs(lognormal(self.rng, seconds, 0.35));
            }
            "let" => {
                let (name, value) = text.split_once(' ').unwrap_or((text, ""));
                self.names.insert(name.to_owned(), value.to_owned());
            }
            "then" => self.play(&line.inner, parent),
            "from" => self.from = self.machine(text),
            "on" => self.elsewhere(text, &line.inner),
            "visit" => {
                // Pick a new machine each time.
                self.names.remove(text);
                let name = self.fill(&["{{", text, "}}"].concat());
                self.elsewhere(&name, &line.inner);
            }
            _ => {
                self.at = self.at.plus_secs(lognormal(self.rng, 0.02, 0.8));
                if self.host.linux {
                    linux::act(self, above, who, verb, text);
                } else if verb == "log" {
                    deeds::told(self, above, who, line.text);
                } else {
                    deeds::act(self, above, who, verb, text);
                }
                self.play(&line.inner, parent);
                if verb == "logon" && !line.inner.is_empty() {
                    self.at = self.at.plus_secs(lognormal(self.rng, 1.0, 1.0));
                    self.leave(above, text);
                }
            }
        }
    }

    fn leave(&mut self, above: &Process, text: &str) {
        if self.host.linux {
            linux::act(self, above, None, "logoff", text);
        } else {
            deeds::act(self, above, None, "logoff", text);
        }
    }

    fn machine(&self, name: &str) -> Option<Machine> {
        self.net.world.machines.iter().find(|m| m.name == name).cloned()
    }

    /// Executes `lines` on another machine, accessed from this one.
    fn elsewhere(&mut self, name: &str, lines: &[Line]) {
        let Some(there) = self.machine(name) else { return };
        let here = std::mem::replace(&mut self.host, there);
        let before = self.from.replace(here);
        let guest = self.guest.take();
        self.play(lines, None);
        self.guest = guest;
        if let Some(here) = std::mem::replace(&mut self.from, before) {
            self.host = here;
        }
    }

    /// Returns a long-running process. It has the same identity in every story on the same machine
    /// and day.
    pub fn standing(&mut self, name: &str, who: Option<Account>) -> Process {
        let linux = self.host.linux;
        let (command, word) = if linux { linux::standing(name) } else { windows::standing(name) };
        let account = who.unwrap_or_else(|| self.account(word, None));
        let key = mix64(self.key() ^ hash(command));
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
        let hours = person.and_then(|p| self.net.world.people.get(p)?.rhythm.hours(day));
        let came = hours.map(|(from, _)| at(day, from).plus_secs(-90.0));
        came.filter(|t| *t < self.at).unwrap_or_else(|| at(day, 0.01))
    }

    /// Returns a random PID.
    pub fn pid(&mut self) -> u32 {
        if self.host.linux {
            between(self.rng, 2_400, 4_000_000) as u32
        } else {
            4 * between(self.rng, 300, 6_000) as u32
        }
    }

    /// Emits a record, unless `at` is past the end time.
    pub fn emit(&mut self, at: Timestamp, body: Body) {
        if at < self.end {
            self.net.emit(at, self.campaign, body);
        }
    }

    /// Returns this machine's FQDN.
    pub fn full_name(&self) -> Text {
        full_name(&self.host)
    }
}

/// Returns a machine's FQDN.
pub(crate) fn full_name(machine: &Machine) -> Text {
    format!("{}.{}", machine.name, crate::names::CORP).into()
}

/// Returns a platform-independent hash of `text`.
pub(super) fn hash(text: &str) -> u64 {
    text.bytes().fold(0xcbf2_9ce4_8422_2325, |h, b| mix64(h ^ u64::from(b)))
}
