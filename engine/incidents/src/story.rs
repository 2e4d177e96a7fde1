//! The story of an intrusion, which the terminal, the reports, the console and tickets all tell.
//!
//! It is built from the [steps](Step) of an incident's findings, and from those that its
//! [investigation](Investigation) has found. The steps of one account on one host form a *thread*:
//! trees of commands, or a sequence of logons, calls or connections. The matches that nothing
//! connects to a thread stand apart.

mod answers;
mod found;
mod indicators;
mod selection;
mod threads;
mod tree;

pub use answers::{Answer, Question};
pub use found::FoundSteps;
pub use indicators::Indicators;

use crate::investigation::{FoundStep, Investigation};
use domain::activity::Action;
use domain::event::file_name;
use domain::timeline::{Cause, Parties, Step};
use domain::{Host, Severity, Timestamp};
use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use threads::{Places, ThreadSteps};
use tree::Tree;

/// The most matches that stand apart in a story. A short one has a quarter as many as lines.
const MAX_APART: usize = 8;

/// One command or event.
#[derive(Clone, Debug, PartialEq)]
pub struct Line<'a> {
    pub time: Timestamp,
    /// The number of lines above this one in its tree.
    pub depth: usize,
    /// The command, or else the event's summary. It may need escaping.
    pub text: Cow<'a, str>,
    /// The most severe rule that matched, if any did.
    pub cause: Option<&'a Cause>,
    /// Remarks, such as what the process connected to, or why it belongs to the thread.
    pub notes: Vec<String>,
    /// The host, or else the account.
    pub place: &'a str,
    /// Set if a search has found the event.
    pub found: Option<&'a FoundStep>,
    pub step: &'a Step,
}

impl<'a> Line<'a> {
    fn new(step: &'a Step) -> Self {
        let Step { time, parties, cause, summary, .. } = step;
        let place = if parties.host.is_empty() { &parties.account } else { &parties.host };
        let text = step.command().map_or_else(|| without_place(summary, place), without_shell);
        let cause = Some(cause).filter(|cause| !cause.is_related());
        Self {
            time: *time,
            depth: 0,
            text: text.into(),
            cause,
            notes: Vec::new(),
            place,
            found: None,
            step,
        }
    }

    /// Returns the line of a match that is in no thread, and so has no heading to name its place.
    fn apart(step: &'a Step) -> Self {
        let mut line = Self::new(step);
        line.notes.extend((!line.place.is_empty()).then(|| line.place.to_owned()));
        line
    }

    /// Describes the step for readers without access to secrets. It uses only the fields that
    /// hold a name, because a command, script, URL or message may have a password anywhere.
    pub fn names_only(&self) -> String {
        let Parties { account, source, .. } = &self.step.parties;
        let action = self.step.trace.as_ref().and_then(|trace| match &trace.action {
            Action::Command { program, .. } => Some(file_name(program).to_owned()),
            Action::Connection(endpoint) => Some(format!("connected to {endpoint}")),
            Action::Lookup(name) => Some(format!("looked up {name}")),
            Action::File(path) => Some(format!("wrote {path}")),
            Action::Other => None,
        });

        let is_new = |name: &str| !name.is_empty() && name != self.place;
        let account = is_new(account).then(|| format!("as {account}"));
        let source = is_new(source).then(|| format!("from {source}"));
        let parts = [action, account, source].into_iter().flatten();
        parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join(", ")
    }

    pub fn severity(&self) -> Severity {
        self.cause.map(|cause| cause.severity).unwrap_or_default()
    }
}

/// Removes the `cmd /c` with which implants run every command.
fn without_shell(command: &str) -> &str {
    let Some((shell, rest)) = command.split_once(" /c ").or(command.split_once(" /C ")) else {
        return command;
    };
    let name = file_name(shell.trim_matches('"')).to_ascii_lowercase();
    if !matches!(name.as_str(), "cmd" | "cmd.exe") {
        return command;
    }
    rest.strip_prefix('"').and_then(|quoted| quoted.strip_suffix('"')).unwrap_or(rest)
}

/// Removes the host or account with which a summary begins, because a heading names it.
fn without_place<'s>(summary: &'s str, place: &str) -> &'s str {
    match summary.split_at_checked(place.len()) {
        Some((start, rest)) if start.eq_ignore_ascii_case(place) && !place.is_empty() => {
            let connection = || {
                let (port, target) = rest.strip_prefix(':')?.split_once(' ')?;
                (port.parse::<u16>().is_ok() && target.starts_with("-> ")).then_some(target)
            };
            rest.strip_prefix(": ")
                .or(rest.strip_prefix(' '))
                .or_else(connection)
                .unwrap_or(summary)
        }
        _ => summary,
    }
}

/// The intruder's steps in one place.
#[derive(Clone, Debug, PartialEq)]
pub struct Thread<'a> {
    /// The host and the account, or the account and its address. It may need escaping.
    pub heading: String,
    pub lines: Vec<Line<'a>>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Story<'a> {
    /// In order of time.
    pub threads: Vec<Thread<'a>>,
    /// The first match of each rule of Medium or above that nothing connects to a thread.
    pub apart: Vec<Line<'a>>,
    /// The number of less important lines that were left out.
    pub omitted: usize,
    pub indicators: Indicators,
}

impl<'a> Story<'a> {
    /// Tells the story in about `limit` lines. Returns `None` unless a search has found a step, or
    /// a confirmed activity has a command or several steps. Single matches are better shown in
    /// order of time.
    pub fn new(
        steps: impl IntoIterator<Item = &'a Step>,
        investigation: Option<&'a Investigation>,
        limit: usize,
    ) -> Option<Self> {
        let mut steps: Vec<&Step> = steps.into_iter().collect();
        steps.sort_by_key(|step| (step.time, &step.summary, &step.cause.title));
        let found = FoundSteps::new(investigation);
        let (places, unconnected) = Places::arrange(&steps, &found)?;

        let mut trees: Vec<Tree<'a>> =
            places.iter().map(|place| Tree::new(&place.steps, &found)).collect();
        let mut omitted = selection::select(&mut trees, limit);
        omitted += investigation.map_or(0, |own| own.omitted as usize);
        let thread = |(ThreadSteps { heading, .. }, tree): (&ThreadSteps<'a>, Tree<'a>)| Thread {
            heading: heading.clone(),
            lines: tree.into_lines(),
        };
        let mut threads: Vec<Thread<'a>> = places.iter().zip(trees).map(thread).collect();
        threads.retain(|thread| !thread.lines.is_empty());

        let mut apart = first_of_each_rule(unconnected.into_iter().map(Line::apart).collect());
        let significant = apart.partition_point(|line| line.severity() >= Severity::Medium);
        omitted += apart.drain(significant.min(MAX_APART).min(limit / 4)..).len();
        apart.sort_by_key(|line| line.time);

        let indicators = Indicators::of(places.iter().flat_map(|place| &place.steps).copied());
        Some(Self { threads, apart, omitted, indicators })
    }

    pub fn lines(&self) -> impl Iterator<Item = &Line<'a>> {
        self.threads.iter().flat_map(|thread| &thread.lines).chain(&self.apart)
    }
}

/// Returns the first line of each of the most severe rules, in order of time. These are the main
/// steps of the story or, if no activity is confirmed, of all matches.
pub fn main_steps(steps: &[Step], count: usize) -> Vec<Line<'_>> {
    let lines = match Story::new(steps, None, usize::MAX) {
        Some(story) => story.lines().cloned().collect(),
        None => steps.iter().map(Line::new).collect(),
    };

    let mut lines = first_of_each_rule(lines);
    lines.truncate(count);
    lines.sort_by_key(|line| line.time);
    lines
}

/// Returns the first line of each rule, the most severe first.
fn first_of_each_rule(mut lines: Vec<Line<'_>>) -> Vec<Line<'_>> {
    lines.sort_by_key(|line| (Reverse(line.severity()), line.time));
    let mut rules = BTreeSet::new();
    lines.retain(|line| line.cause.is_some_and(|cause| rules.insert(&cause.title)));
    lines
}

/// Returns whether `name` is an address outside the organization.
pub fn is_outside_address(name: &str) -> bool {
    name.parse().is_ok_and(|address| !Host::Ip(address).is_internal())
}

/// Returns a step's account, unless it is the machine's, which the Security log names in place of
/// `SYSTEM`.
fn acting_person(step: &Step) -> &str {
    if step.parties.account.ends_with('$') { "" } else { &step.parties.account }
}

#[cfg(test)]
mod tests;
