//! Runs the stories of cloud, identity and web logs. They have the syntax of host stories, with
//! these steps:
//!
//! ```text
//! [visit] company day=200        a story: flags that its subject must have, and a frequency
//! @set ip=192.0.2.{{1-254}}      sets variables until the enclosing call or `@do` ends
//! ?0.5 *1-3 @get /a | size=9     calls a routine, and runs the nested steps with its variables
//! @use laptop                    calls a routine and keeps its variables
//! !office @wait 2-30             seconds; `!name` needs a variable, and `!-name` its absence
//! @one per user                  runs one nested step, with `?` as weights; `per` fixes the choice
//! @do size=9                     runs the nested steps
//! @as it                         runs them as a colleague at work; `subject` is the former account
//!
//! [get] path                     a routine: no frequency, and the names of its parameters
//! {{ip}} GET {{path}}            text, which is appended to the record
//! @write nginx                   ends the record
//! ```
//!
//! The routine `company` runs before every story, and `laptop` before those of an account. The flag
//! `per-100` selects the company, with a frequency per 100 accounts.

use super::ServiceRecord;
use super::placeholders::Scope;
use super::staff::{Hours, Staff};
use crate::calendar::at;
use crate::distributions::between;
use crate::hosts::story::{StepKind, Story, StoryLine};
use domain::Timestamp;
use domain::entropy::Rng;

/// The most seats that `@as` tries. Every role occurs ten times among them.
const MAX_CANDIDATES: usize = 400;

/// One run of a story.
pub(super) struct Runner<'a> {
    stories: &'a [Story],
    scope: Scope<'a>,
    /// The text of the record that the next `@write` ends.
    line: String,
    records: Vec<ServiceRecord>,
}

impl<'a> Runner<'a> {
    pub(super) fn new(
        stories: &'a [Story],
        staff: &'a Staff,
        day: i64,
        now: Timestamp,
        seed: u64,
    ) -> Self {
        let variables = vec![("day", day.to_string())];
        let scope = Scope { staff, day, now, rng: Rng::new(seed), variables };
        Self { stories, scope, line: String::new(), records: Vec::new() }
    }

    /// Runs `story` for the account in `seat`, or for the company, and returns its records.
    pub(super) fn run(mut self, story: &Story, seat: Option<usize>) -> Vec<ServiceRecord> {
        self.call("company", "");
        if seat.is_some() {
            self.scope.variables.extend(self.scope.staff.subject(seat, self.scope.day).variables);
            self.call("laptop", "");
        }
        self.steps(&story.lines);
        self.records
    }

    fn steps(&mut self, lines: &[StoryLine]) {
        for line in lines {
            if line.chance >= 1.0 || self.scope.rng.chance(line.chance) {
                self.repeat(line);
            }
        }
    }

    /// Runs `line` as often as its `*` prefix says, if its `!` condition holds.
    fn repeat(&mut self, line: &StoryLine) {
        let holds = |condition: &str| match condition.strip_prefix('-') {
            Some(name) => self.scope.get(name).is_none_or(str::is_empty),
            None => self.scope.get(condition).is_some_and(|value| !value.is_empty()),
        };
        // The shared parser stores the word after `!` as `level`, its meaning in host stories.
        if line.level.is_none_or(holds) {
            let (min, max) = line.times;
            for _ in 0..between(&mut self.scope.rng, min, max) {
                self.step(line);
            }
        }
    }

    fn step(&mut self, line: &StoryLine) {
        let StepKind::Action(verb) = line.kind else {
            return self.scope.expand(line.text, &mut self.line);
        };

        let outer = self.scope.variables.len();
        match verb {
            "set" => self.bind(&[], line.text),
            "use" => {
                let (name, arguments) = line.text.split_once(' ').unwrap_or((line.text, ""));
                self.call(name, arguments);
            }
            "one" => self.choose(line),
            "wait" => {
                let (low, high) = line.text.split_once('-').unwrap_or((line.text, line.text));
                self.wait(low.parse().unwrap_or(0.0), high.parse().unwrap_or(0.0));
            }
            "write" => {
                let time = self.scope.now;
                let text = std::mem::take(&mut self.line);
                self.records.push(ServiceRecord { time, log: line.text, line: text });
                self.wait(0.005, 0.2);
            }
            // The remaining verbs have nested steps, after which their variables are dropped.
            _ => {
                match verb {
                    "do" => self.bind(&[], line.text),
                    "as" if self.switch_account(line.text) => {}
                    "as" => return,
                    routine => self.call(routine, line.text),
                }
                self.steps(&line.children);
                self.scope.variables.truncate(outer);
            }
        }
    }

    fn wait(&mut self, low: f64, high: f64) {
        self.scope.now = self.scope.now.plus_secs(self.scope.rng.range(low, high));
    }

    /// Runs the routine `name`. The words of its header, parsed as `selectors`, are its parameters.
    fn call(&mut self, name: &str, arguments: &'static str) {
        let routine = self.stories.iter().find(|story| story.name == name);
        debug_assert!(routine.is_some(), "unknown routine {name}");
        if let Some(routine) = routine {
            self.bind(&routine.selectors, arguments);
            self.steps(&routine.lines);
        }
    }

    /// Sets a variable for each argument, in order. Parameters without an argument are empty.
    fn bind(&mut self, parameters: &[&'static str], arguments: &'static str) {
        let mut parameters = parameters.iter().copied();
        let is_name = |name: &str| name.bytes().all(|b| b.is_ascii_lowercase() || b == b'_');
        for argument in arguments.split(" | ").filter(|argument| !argument.is_empty()) {
            let named = argument.split_once('=').filter(|(name, _)| is_name(name));
            let binding = named.or_else(|| Some((parameters.next()?, argument)));
            debug_assert!(binding.is_some(), "too many arguments: {arguments}");
            if let Some((name, text)) = binding {
                let mut value = String::new();
                self.scope.expand(text, &mut value);
                self.scope.variables.push((name, value));
            }
        }

        self.scope.variables.extend(parameters.map(|name| (name, String::new())));
    }

    /// Runs one child of `line`, with their chances as weights.
    fn choose(&mut self, line: &StoryLine) {
        // The first child's text tells this choice apart from others with the same keys.
        let unit = match (line.text.strip_prefix("per "), line.children.first()) {
            (Some(keys), Some(first)) => self.scope.stable_rng(first.text, keys).unit(),
            _ => self.scope.rng.unit(),
        };

        let mut rest = unit * line.children.iter().map(|child| child.chance).sum::<f64>();
        let chosen = line.children.iter().find(|child| {
            rest -= child.chance;
            rest < 0.0
        });
        if let Some(child) = chosen {
            self.repeat(child);
        }
    }

    /// Switches to an account that has `flag` and is at work. Returns whether there is one.
    fn switch_account(&mut self, flag: &str) -> bool {
        let Scope { staff, day, now, .. } = self.scope;
        let first = self.scope.rng.below(staff.size);
        let is_now = |work: Hours| (at(day, work.from)..at(day, work.to)).contains(&now);
        let found = (first..first + staff.size.min(MAX_CANDIDATES))
            .map(|seat| staff.subject(Some(seat % staff.size), day))
            .find(|subject| subject.matches(&[flag]) && subject.work.is_some_and(is_now));
        let Some(colleague) = found else { return false };

        let subject = self.scope.get("user").unwrap_or_default().to_owned();
        self.scope.variables.push(("subject", subject));
        self.scope.variables.extend(colleague.variables);
        self.call("laptop", "");
        true
    }
}
