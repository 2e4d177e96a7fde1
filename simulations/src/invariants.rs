//! The invariants that must hold in every run, under any faults. Each has an ID and a checker that
//! reads the [`Journal`].
//!
//! To add one, create a file in `invariants/` and list it in [`CATALOGUE`].
//!
//! A *bound* is the time within which the cluster must recover, usually counted from healing. A
//! *settled* node has been up and connected for that long at the end of the run.

mod actions_at_most_once;
mod actor_recovery;
mod authentication;
mod availability;
mod certificate_rotation;
mod convergence;
mod counts_once;
mod current_owners;
mod detector_recovery;
mod durable_before_ack;
mod durable_comments;
mod durable_triage;
mod durable_verdicts;
mod effects_in_order;
mod events_in_order;
mod every_event_scored;
mod informed_closings;
mod inline;
mod model_rollback;
mod monotonic_epochs;
mod no_crashes;
mod no_lost_writes;
mod one_history;
mod one_owner;
mod quarantine;
mod queues_bounded;
mod registry_linearizable;
mod rule_fallback;
mod runs_terminate;
mod scored_once;
mod stable_incident_ids;
mod stale_replies;
mod two_of_three;
mod undo_on_request;

use crate::experiment::{InvariantConfig, WorldKind};
use crate::journal::{Journal, JournalEntry, JournalEvent, PlaybookEvent};
use crate::plan::{Micros, Plan};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// An invariant and its checker.
pub struct Invariant {
    pub id: &'static str,
    pub description: &'static str,
    /// The default time bound, for liveness invariants.
    pub bound: Option<Duration>,
    pub check: fn(&CheckContext<'_>) -> CheckResult,
}

/// The input to a checker.
#[derive(Clone, Copy, Debug)]
pub struct CheckContext<'a> {
    pub plan: &'a Plan,
    pub journal: &'a Journal,
    /// The invariant's time bound in this experiment.
    pub bound: Micros,
}

/// The result of checking one invariant.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum CheckResult {
    /// The invariant held in this many cases.
    Held(u64),
    Broken {
        at: Micros,
        #[serde(rename = "what")]
        message: String,
        /// Indices of the journal entries that show the violation.
        evidence: Vec<usize>,
    },
    /// The invariant is not observable in this run's world.
    #[serde(rename = "not_judged")]
    NotChecked,
}

impl CheckResult {
    fn broken(at: Micros, message: impl Into<String>, evidence: impl Into<Vec<usize>>) -> Self {
        Self::Broken { at, message: message.into(), evidence: evidence.into() }
    }

    pub const fn is_held(&self) -> bool {
        matches!(self, Self::Held(_))
    }

    pub const fn is_broken(&self) -> bool {
        matches!(self, Self::Broken { .. })
    }

    pub const fn broken_at(&self) -> Option<Micros> {
        if let Self::Broken { at, .. } = self { Some(*at) } else { None }
    }
}

/// The journal's record of one playbook run.
#[derive(Default)]
struct PlaybookRun {
    history: Vec<PlaybookEvent>,
    /// The positions of these events in the journal.
    evidence: Vec<usize>,
    last_event_at: Micros,
}

impl CheckContext<'_> {
    fn entries(&self) -> impl Iterator<Item = (usize, &JournalEntry)> {
        self.journal.entries.iter().enumerate()
    }

    /// Checks each entry on its own. `check` returns `None` for entries that are no case of the
    /// invariant.
    fn check_entries(
        &self,
        check: impl Fn(&JournalEntry) -> Option<Result<(), String>>,
    ) -> CheckResult {
        let mut checked = 0;
        for (position, entry) in self.entries() {
            match check(entry) {
                Some(Ok(())) => checked += 1,
                Some(Err(message)) => return CheckResult::broken(entry.at, message, [position]),
                None => {}
            }
        }
        CheckResult::Held(checked)
    }

    /// Returns whether lost disks may have held the only copies of some verdicts: two disks, or one
    /// if a region has a single node.
    fn may_have_lost_verdicts(&self) -> bool {
        let lost =
            self.entries().filter(|(_, entry)| matches!(entry.event, JournalEvent::DiskReplaced));
        let size = |region| self.plan.nodes.iter().filter(|node| node.region == region).count();
        let has_replicas = (0..self.plan.regions.len()).all(|region| size(region) > 1);
        let tolerated = if has_replicas { 1 } else { 0 };
        lost.count() > tolerated
    }

    /// Returns whether a link loses packets permanently. Updates may then always be in flight.
    fn is_lossy(&self) -> bool {
        self.plan.links.iter().flatten().any(|link| link.loss > 0.0)
    }

    /// Checks every playbook run. `check` receives the run's events in order and the time of the
    /// last one, and returns a description of any violation.
    fn check_playbook_runs(
        &self,
        check: impl Fn(&[PlaybookEvent], Micros) -> Option<&'static str>,
    ) -> CheckResult {
        let mut runs: BTreeMap<u64, PlaybookRun> = BTreeMap::new();
        for (position, entry) in self.entries() {
            if let JournalEvent::Response(number, event) = entry.event {
                let run = runs.entry(number).or_default();
                run.history.push(event);
                run.evidence.push(position);
                run.last_event_at = entry.at;
            }
        }

        for (number, run) in &runs {
            if let Some(violation) = check(&run.history, run.last_event_at) {
                let message = format!("playbook run {number} {violation}");
                return CheckResult::broken(run.last_event_at, message, run.evidence.clone());
            }
        }
        CheckResult::Held(runs.len() as u64)
    }

    /// Returns whether the run ends at least one bound after both `since` and the start of the
    /// liveness phase.
    fn is_overdue(&self, since: Micros) -> bool {
        self.healed_at().is_some_and(|healed| since.max(healed) + self.bound <= self.plan.end())
    }

    fn healed_at(&self) -> Option<Micros> {
        let heals = |entry: &&JournalEntry| matches!(entry.event, JournalEvent::Heals { .. });
        self.journal.entries.iter().rev().find(heals).map(|entry| entry.at)
    }

    /// Returns, for each node that is running at the end, the time since which it has run without
    /// interruption.
    fn up_at_end(&self) -> Vec<Option<Micros>> {
        let mut up = vec![None; self.plan.nodes.len()];
        for (_, entry) in self.entries() {
            let Some(since) = entry.subject.and_then(|node| up.get_mut(node as usize)) else {
                continue;
            };
            match entry.event {
                JournalEvent::Up | JournalEvent::Resumed => *since = Some(entry.at),
                JournalEvent::Down | JournalEvent::Paused => *since = None,
                _ => {}
            }
        }
        up
    }

    /// Returns the nodes that have been up, with all links healed, for at least the bound.
    fn settled_nodes(&self) -> BTreeSet<u32> {
        let up = (0u32..).zip(self.up_at_end());
        up.filter(|(_, since)| since.is_some_and(|at| self.is_overdue(at)))
            .map(|(node, _)| node)
            .collect()
    }
}

macro_rules! catalogue {
    ($($module:ident,)+ ; $($other:path,)+) => {
        pub const CATALOGUE: &[Invariant] = &[$($module::INVARIANT,)+ $($other),+];
    };
}

catalogue![
    registry_linearizable,
    no_lost_writes,
    one_history,
    durable_before_ack,
    current_owners,
    model_rollback,
    monotonic_epochs,
    convergence,
    durable_triage,
    counts_once,
    durable_comments,
    stable_incident_ids,
    informed_closings,
    every_event_scored,
    scored_once,
    durable_verdicts,
    events_in_order,
    effects_in_order,
    one_owner,
    rule_fallback,
    detector_recovery,
    two_of_three,
    actor_recovery,
    stale_replies,
    queues_bounded,
    quarantine,
    authentication,
    certificate_rotation,
    actions_at_most_once,
    runs_terminate,
    undo_on_request,
    no_crashes,
    availability,
    ;
    inline::NO_RESURRECTION,
    inline::SHEDDING_COUNTED,
    inline::DETACHED_RESPONSE,
    inline::COMPLETE_SEARCH,
    inline::ARCHIVE_REPAIR,
    inline::BREAK_IN_REPORTED,
    inline::BREAK_IN_AMID_NOISE,
    inline::TENANT_ISOLATION,
    inline::TENANT_FAIRNESS,
    inline::LASTING_ERASURE,
    inline::SEALED_DISK,
    inline::EDGE_DELIVERY,
];

/// Invariants that can be checked by observing real processes from outside.
const PROCESS_INVARIANTS: &[&str] = &[
    "R1", "R2", "R3", "R6", "R7", "C3", "C4", "I1", "I2", "I3", "E4", "O2", "M1", "M3", "A1", "A2",
    "X1", "X2",
];

/// Invariants that need real processes, because all nodes in one process use one fixed bundle.
const PROCESS_ONLY_INVARIANTS: &[&str] = &["R7"];

pub fn is_checked(id: &str, world: WorldKind) -> bool {
    if world == WorldKind::Processes {
        PROCESS_INVARIANTS.contains(&id)
    } else {
        !PROCESS_ONLY_INVARIANTS.contains(&id)
    }
}

pub fn description(id: &str) -> &'static str {
    CATALOGUE.iter().find(|invariant| invariant.id == id).map_or("", |found| found.description)
}

/// Checks all invariants and returns their results by ID.
pub fn check(
    plan: &Plan,
    journal: &Journal,
    config: &InvariantConfig,
) -> Vec<(&'static str, CheckResult)> {
    let check_one = |invariant: &Invariant| {
        let bound = config.bound(invariant.id, invariant.bound.unwrap_or_default());
        let bound = bound.as_micros() as Micros;
        if !is_checked(invariant.id, plan.world) {
            return (invariant.id, CheckResult::NotChecked);
        }
        (invariant.id, (invariant.check)(&CheckContext { plan, journal, bound }))
    };
    CATALOGUE.iter().map(check_one).collect()
}

#[cfg(test)]
mod test_bench;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::LIVENESS_INVARIANTS;

    #[test]
    fn liveness_list_matches_catalogue() {
        let bounded = CATALOGUE.iter().filter(|i| i.bound.is_some());
        assert_eq!(bounded.map(|i| i.id).collect::<Vec<_>>(), LIVENESS_INVARIANTS);
    }

    #[test]
    fn ids_are_unique_and_lists_use_known_ids() {
        let all: BTreeSet<&str> = CATALOGUE.iter().map(|i| i.id).collect();
        assert_eq!(all.len(), CATALOGUE.len(), "duplicate invariant ID");
        for list in [PROCESS_INVARIANTS, PROCESS_ONLY_INVARIANTS] {
            assert!(list.iter().all(|id| all.contains(id)), "{list:?}");
        }
    }
}
