//! Chooses the lines that a story has room for.

use super::Line;
use super::tree::Tree;
use crate::investigation::StepKind;
use domain::Severity;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The different commands of one severe rule that count as main steps. Each use of an attack tool
/// does something else.
const MAX_MAIN_USES: usize = 4;

/// The claim of a line to a place in the story, from the weakest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Importance {
    Repetition,
    Detail,
    /// The first match of a Low rule.
    Minor,
    /// The first match of another rule, a new use of a severe one, or the first use of a server.
    Main,
    /// The way in, and the first step of each kind that does lasting harm.
    Essential,
}

/// The content of the lines so far.
#[derive(Default)]
struct History<'l> {
    texts: BTreeSet<&'l str>,
    uses: BTreeMap<&'l str, usize>,
    servers: BTreeSet<&'l str>,
    found: BTreeMap<StepKind, usize>,
}

impl<'l> History<'l> {
    fn add(&mut self, line: &'l Line<'_>) -> Importance {
        let found = line.found.map(|found| self.add_found(found.kind));
        match (found, line.cause) {
            (Some(found), None) if line.step.trace.is_none() => found,
            _ => self.add_text(line).max(found.unwrap_or(Importance::Repetition)),
        }
    }

    fn add_found(&mut self, kind: StepKind) -> Importance {
        use StepKind::{Addition, Download, Logon, Look, Transfer};

        let count = self.found.entry(kind).or_default();
        *count += 1;
        match (kind, *count) {
            (Logon | Download | Transfer | Addition, 1) => Importance::Essential,
            (Logon | Download | Transfer | Addition, ..=MAX_MAIN_USES) => Importance::Main,
            (Look, ..=MAX_MAIN_USES) => Importance::Detail,
            (Look, _) => Importance::Repetition,
            (_, ..=MAX_MAIN_USES) => Importance::Minor,
            _ => Importance::Detail,
        }
    }

    fn add_text(&mut self, line: &'l Line<'_>) -> Importance {
        if !self.texts.insert(&line.text) {
            return Importance::Repetition;
        }
        let servers = self.servers.len();
        self.servers.extend(activities::url_hosts(&line.text));
        let uses = line.cause.map(|cause| {
            let count = self.uses.entry(&cause.title).or_default();
            *count += 1;
            *count
        });

        match (uses, line.severity()) {
            _ if self.servers.len() > servers => Importance::Main,
            (Some(1), Severity::Medium) => Importance::Main,
            (Some(..=MAX_MAIN_USES), Severity::High | Severity::Critical) => Importance::Main,
            (Some(1), _) => Importance::Minor,
            _ => Importance::Detail,
        }
    }
}

/// Shows about `limit` lines of all trees, and returns the number of the others.
pub(super) fn select(trees: &mut [Tree<'_>], limit: usize) -> usize {
    let mut history = History::default();
    let mut candidates = Vec::new();
    for (position, tree) in trees.iter().enumerate() {
        let mut lines: Vec<_> = tree.lines().enumerate().collect();
        lines.sort_by_key(|(_, line)| line.time);
        for (index, line) in lines {
            // The first step in each place shows how the attacker got there.
            let importance = match (position, index) {
                (0, 0) => Importance::Essential,
                (_, 0) => Importance::Main,
                _ => Importance::Repetition,
            };
            let rank = (importance.max(history.add(line)), line.severity(), line.notes.len());
            candidates.push((Reverse(rank), line.time, position, index));
        }
    }
    candidates.sort_unstable();

    let mut shown = 0;
    for &(.., position, index) in &candidates {
        if shown < limit {
            shown += trees[position].show(index);
        }
    }
    candidates.len() - shown
}
