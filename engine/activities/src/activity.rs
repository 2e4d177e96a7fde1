//! The state of one activity.

use crate::key::Key;
use crate::lineage::Lineage;
use domain::activity::{
    CONFIRMATION_SECS, CONFIRMING_TACTICS, HOSTILE_SECS, Weight, tactics_within_hour,
};
use domain::timeline::Match;
use domain::{FindingClass, FindingId, Host, Severity, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;

/// The evidence that an activity keeps. Its findings hold the rest.
const MAX_EVIDENCE: usize = 16;

/// The keys of one activity that are not those of processes.
const MAX_MARKS: usize = 24;

/// The plain steps that an activity remembers until it is confirmed.
const MAX_RECENT_STEPS: usize = 16;

/// The first of those steps, which show how the activity began and are never displaced.
const PINNED_STEPS: usize = 2;

/// The matches of one finding in an activity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    pub finding: FindingId,
    pub class: FindingClass,
    pub time: Timestamp,
    /// The severity that the matches have in a confirmed activity.
    pub severity: Severity,
    pub weight: Weight,
}

/// Identifies a step, so that its repetitions can be left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct StepId {
    pub hash: u32,
    /// Whether it is a command, a call or a logon, and not one of the details of a process.
    pub is_major: bool,
}

/// Another host that a step has accessed.
#[derive(Clone, Debug)]
pub(crate) struct Target {
    pub host: String,
    pub is_execution: bool,
}

/// A step that matched no rule.
#[derive(Debug)]
pub(crate) struct PlainStep {
    pub id: StepId,
    pub event: Match,
}

/// The fields that are not saved hold text, which a checkpoint must not have.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Activity {
    /// The ID of the host or cloud account.
    pub owner: u64,
    pub started: Timestamp,
    pub last_seen: Timestamp,
    /// Whether it began as a service, a scheduled task or a remote logon.
    pub is_remote: bool,
    /// The logon under which its root runs.
    pub logon: Option<Key>,
    pub evidence: Vec<Evidence>,
    pub confirmed_until: Option<Timestamp>,
    #[serde(skip)]
    pub processes: Lineage,
    /// The keys of its sessions and of what it has planted, oldest first.
    #[serde(skip)]
    pub marks: VecDeque<Key>,
    /// The host from which its logon came.
    #[serde(skip)]
    pub origin: Option<Host>,
    /// The hosts that it has accessed since it last had a finding to file them with.
    #[serde(skip)]
    pub targets: Vec<(Timestamp, Target)>,
    #[serde(skip)]
    pub recent: VecDeque<PlainStep>,
    /// The plain steps that have joined a timeline.
    #[serde(skip)]
    pub attached: Vec<StepId>,
}

impl Activity {
    pub fn is_confirmed(&self) -> bool {
        self.confirmed_until.is_some_and(|end| self.last_seen <= end)
    }

    pub fn keys(&self) -> impl Iterator<Item = Key> {
        self.processes.keys().chain(self.marks.iter().copied())
    }

    /// Adds a mark, or makes it the newest. Returns the mark that has made room for it.
    pub fn mark(&mut self, key: Key) -> Option<Key> {
        // The first mark is that of the session. It lives longest, and stays first.
        if self.marks.front() != Some(&key) {
            self.marks.retain(|own| *own != key);
            self.marks.push_back(key);
        }
        (self.marks.len() > MAX_MARKS).then(|| self.marks.remove(1))?
    }

    /// Returns the strongest evidence, whose finding receives the activity's other steps.
    pub fn anchor(&self) -> Option<&Evidence> {
        self.evidence.iter().max_by_key(|own| (own.weight, own.severity, own.time))
    }

    /// Adds evidence, and confirms the activity if that suffices.
    pub fn add_evidence(&mut self, new: Evidence) {
        self.evidence.retain(|own| Evidence { time: new.time, ..*own } != new);
        let position = self.evidence.partition_point(|own| own.time <= new.time);
        self.evidence.insert(position, new);
        if self.evidence.len() > MAX_EVIDENCE {
            let is_oldest_anchor = self.anchor() == self.evidence.first();
            self.evidence.remove(usize::from(is_oldest_anchor));
        }

        let unusual = self.evidence.iter().filter(|own| own.weight > Weight::Routine);
        let (tactics, time) = tactics_within_hour(unusual.map(|own| (own.time, own.class)));
        let end = match new.weight {
            Weight::Hostile => Some(new.time.plus_secs(HOSTILE_SECS)),
            _ => (tactics >= CONFIRMING_TACTICS).then(|| time.plus_secs(CONFIRMATION_SECS)),
        };
        self.confirmed_until = self.confirmed_until.max(end);
    }

    /// Remembers a step. If there are too many, the oldest detail goes, or else the oldest step.
    pub fn remember(&mut self, step: PlainStep) {
        // Most activities have one step, and `step_bytes` does not count spare capacity.
        self.recent.reserve_exact(1);
        self.recent.push_back(step);
        if self.recent.len() > MAX_RECENT_STEPS {
            let mut unpinned = self.recent.iter().skip(PINNED_STEPS);
            let detail = unpinned.position(|step| !step.id.is_major);
            self.recent.remove(PINNED_STEPS + detail.unwrap_or(0));
        }
    }

    /// Returns the approximate memory of the remembered steps.
    pub fn step_bytes(&self) -> usize {
        self.recent.iter().map(|step| step.event.weight()).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn step_takes_no_more_memory_than_is_counted() {
        let mut activity = Activity::default();

        let id = StepId { hash: 0, is_major: true };
        activity.remember(PlainStep { id, event: Match::default() });

        assert_eq!(activity.recent.capacity(), 1);
    }
}
