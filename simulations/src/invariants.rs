//! The invariants that must hold in every run, under any faults. Each has an ID, a source and a
//! checker that reads the [`Journal`].
//!
//! To add one, create a file in `invariants/` and list it in [`CATALOGUE`].

mod acts_once;
mod bad_models_go;
mod bundles_in_use;
mod certificates_change;
mod converges;
mod counts_once;
mod damage_set_aside;
mod effects_in_order;
mod epochs_grow;
mod events_in_order;
mod every_event_judged;
mod falls_back;
mod former_answers;
mod gone_for_good;
mod judged_once;
mod kept_on_disk;
mod learned_returns;
mod nothing_lost;
mod one_history;
mod one_owner;
mod promises_kept;
mod queues_bounded;
mod registry_linearizable;
mod runs_end;
mod serves_again;
mod shedding_counted;
mod sound;
mod strangers_stay_out;
mod tree_whole;
mod two_of_three;
mod undone_as_asked;
mod words_kept;

use crate::experiment::{Invariants, World};
use crate::journal::{Entry, Journal, Responded, What};
use crate::plan::{Micros, Plan};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// An invariant and its checker.
pub struct Invariant {
    /// The short ID used in reports.
    pub id: &'static str,
    /// The property that must hold.
    pub says: &'static str,
    /// The document that makes this guarantee.
    pub source: &'static str,
    /// The default time bound, for liveness invariants.
    pub bound: Option<Duration>,
    /// Searches a run for a violation.
    pub check: fn(&Case<'_>) -> Finding,
}

/// The input to a checker.
#[derive(Clone, Copy, Debug)]
pub struct Case<'a> {
    pub plan: &'a Plan,
    pub journal: &'a Journal,
    /// The invariant's time bound in this experiment.
    pub bound: Micros,
}

/// The result of checking one invariant.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Finding {
    /// The invariant held in this many cases.
    Held(u64),
    /// The invariant was violated.
    Broken {
        /// Time of the first violation.
        at: Micros,
        what: String,
        /// Indices of the journal entries that show the violation.
        evidence: Vec<usize>,
    },
    /// The invariant is not observable in this run's world.
    NotJudged,
}

impl Finding {
    fn broken(at: Micros, what: impl Into<String>, evidence: impl Into<Vec<usize>>) -> Self {
        Self::Broken { at, what: what.into(), evidence: evidence.into() }
    }

    pub const fn held(&self) -> bool {
        matches!(self, Self::Held(_))
    }

    pub const fn is_broken(&self) -> bool {
        matches!(self, Self::Broken { .. })
    }
}

impl Case<'_> {
    fn entries(&self) -> impl Iterator<Item = (usize, &Entry)> {
        self.journal.entries.iter().enumerate()
    }

    /// Checks every playbook run. `check` receives the run's events in order and the time of the
    /// last one, and returns a description of any violation.
    fn each_run(&self, wrong: impl Fn(&[Responded], Micros) -> Option<&'static str>) -> Finding {
        let mut runs: BTreeMap<u64, (Vec<Responded>, Vec<usize>, Micros)> = BTreeMap::new();
        for (place, entry) in self.entries() {
            if let What::Response(run, what) = entry.what {
                let (story, evidence, last) = runs.entry(run).or_default();
                story.push(what);
                evidence.push(place);
                *last = entry.at;
            }
        }
        let broken = runs.iter().find_map(|(run, (story, evidence, last))| {
            let what = format!("run {run} {}", wrong(story, *last)?);
            Some(Finding::broken(*last, what, evidence.clone()))
        });
        broken.unwrap_or(Finding::Held(runs.len() as u64))
    }

    /// Returns whether the run ends at least one bound after both `since` and the start of the
    /// liveness phase.
    fn is_overdue(&self, since: Micros) -> bool {
        self.healed().is_some_and(|healed| since.max(healed) + self.bound <= self.plan.end())
    }

    /// Returns the start time of the liveness phase.
    fn healed(&self) -> Option<Micros> {
        let heals = |e: &&Entry| matches!(e.what, What::Heals { .. });
        self.journal.entries.iter().rev().find(heals).map(|e| e.at)
    }

    /// Returns, for each node that is running at the end, the time since which it has run without
    /// interruption.
    fn up_at_end(&self) -> Vec<Option<Micros>> {
        let mut up = vec![None; self.plan.nodes.len()];
        for (_, entry) in self.entries() {
            let Some(node) = entry.who.map(|w| w as usize).filter(|w| *w < up.len()) else {
                continue;
            };
            match entry.what {
                What::Up | What::Resumed => up[node] = Some(entry.at),
                What::Down | What::Paused => up[node] = None,
                _ => {}
            }
        }
        up
    }

    /// Returns whether every update must have reached all nodes by the end. Dropped gossip is
    /// repaired only by anti-entropy, which needs enough rounds.
    fn spreads(&self) -> bool {
        let tuning = &self.plan.tuning;
        tuning.gossip_forgotten <= 0.0 || self.plan.heal >= ROUNDS * tuning.compare_every
    }

    /// Returns the nodes that have been up, with all links healed, for at least the bound.
    fn settled(&self) -> BTreeSet<u32> {
        let Some(healed) = self.healed() else { return BTreeSet::new() };
        let long = |since: &Option<Micros>| {
            since.is_some_and(|since| since.max(healed) + self.bound <= self.plan.end())
        };
        let up = self.up_at_end();
        (0u32..).zip(up).filter(|(_, since)| long(since)).map(|(node, _)| node).collect()
    }
}

/// Number of anti-entropy rounds after which an update has reached all nodes.
///
/// When each node syncs with a random peer, the number of nodes that lack an update more than
/// halves per round (Demers et al., "Epidemic algorithms for replicated database maintenance", PODC
/// 1987). The value allows for some of nine nodes being down.
const ROUNDS: Micros = 6;

macro_rules! catalogue {
    ($($module:ident),+ $(,)?) => {
        /// All invariants.
        pub const CATALOGUE: &[Invariant] = &[$($module::INVARIANT),+];
    };
}

catalogue![
    registry_linearizable,
    nothing_lost,
    one_history,
    promises_kept,
    bundles_in_use,
    bad_models_go,
    epochs_grow,
    converges,
    words_kept,
    gone_for_good,
    counts_once,
    every_event_judged,
    judged_once,
    kept_on_disk,
    events_in_order,
    effects_in_order,
    one_owner,
    falls_back,
    learned_returns,
    two_of_three,
    tree_whole,
    former_answers,
    queues_bounded,
    shedding_counted,
    damage_set_aside,
    strangers_stay_out,
    certificates_change,
    acts_once,
    runs_end,
    undone_as_asked,
    sound,
    serves_again,
];

/// Coverage goals: situations that some run should reach for the results to be meaningful.
pub const SOMETIMES: [(&str, &str); 18] = [
    ("leader-changed", "another node began to lead"),
    ("split-vote", "an election ended without a leader"),
    ("stale-owner-refused", "an effect of a former owner was refused"),
    ("lease-lapsed", "an owner stopped since its lease had lapsed"),
    ("renewal-refused", "a node asked for a lease of what it does not own"),
    ("snapshot-installed", "a node was so far behind that it got a snapshot"),
    ("shed", "events found no room and were shed"),
    ("known-record-told-again", "a record was told that was known"),
    ("difference-repaired", "a comparison repaired a difference"),
    ("closed-threat-collected", "a closed threat was removed for good"),
    ("removed-threat-closed-again", "a removed threat was told of again, and closed again"),
    ("gossip-of-another-floor-refused", "nodes with different floors met"),
    ("event-known-by-its-offset", "events came again and were not judged again"),
    ("supervisor-escalated", "a supervisor gave up and its own one mended it"),
    ("disk-error-ended-node", "a disk failed and its node ended"),
    ("rules-decided", "the rules decided alone"),
    ("outcome-unknown", "a person was asked whether an order was carried out"),
    ("run-taken-over", "two nodes acted for one run of a playbook"),
];

/// Invariants that can be checked by observing real processes from outside.
const FROM_OUTSIDE: &[&str] =
    &["R1", "R2", "R3", "R6", "R7", "C3", "C4", "E4", "O2", "M1", "M3", "A1", "A2", "X1", "X2"];

/// Invariants about disk contents, which the virtual world does not model.
const OF_DISKS: &[&str] = &["E4", "R4"];

/// Invariants about other features that the virtual world lacks: listeners, log bytes, models and
/// playbooks.
const OF_REAL_PARTS: &[&str] = &["R7", "M3", "A1", "A2", "P1", "P2", "P3"];

/// Invariants checked in the in-process world. Those about active bundles are excluded, because all
/// nodes there use one fixed bundle regardless of the control log.
const OF_NODES: &[&str] = &[
    "R1", "R2", "R3", "R4", "R6", "C3", "C4", "C5", "E1", "E2", "E3", "E4", "D1", "D2", "D3", "T1",
    "O1", "O2", "M3", "A1", "A2", "P1", "P2", "P3", "X1", "X2",
];

/// Goals that the in-process world can reach.
const GOALS_OF_NODES: &[&str] = &[
    "leader-changed",
    "split-vote",
    "stale-owner-refused",
    "lease-lapsed",
    "snapshot-installed",
    "disk-error-ended-node",
    "rules-decided",
    "outcome-unknown",
    "run-taken-over",
];

/// Playbook goals, which the virtual world cannot reach.
const GOALS_OF_RESPONSES: &[&str] = &["outcome-unknown", "run-taken-over"];

/// Goals that can be observed from outside a process.
const GOALS_FROM_OUTSIDE: &[&str] = &["leader-changed", "split-vote", "disk-error-ended-node"];

/// Returns whether an invariant is checked in `world`.
pub fn is_judged(id: &str, world: World) -> bool {
    match world {
        World::Processes => FROM_OUTSIDE.contains(&id),
        World::InProcess => OF_NODES.contains(&id),
        _ => !OF_DISKS.contains(&id) && !OF_REAL_PARTS.contains(&id),
    }
}

/// Returns whether a goal can be observed in `world`.
pub fn is_seen(goal: &str, world: World) -> bool {
    match world {
        World::Processes => GOALS_FROM_OUTSIDE.contains(&goal),
        World::InProcess => GOALS_OF_NODES.contains(&goal),
        World::Virtual => !GOALS_OF_RESPONSES.contains(&goal),
        World::All => true,
    }
}

/// Checks all invariants and returns their results by ID.
pub fn check(plan: &Plan, journal: &Journal, said: &Invariants) -> Vec<(&'static str, Finding)> {
    let one = |invariant: &Invariant| {
        let bound = said.bound(invariant.id, invariant.bound.unwrap_or_default());
        let bound = bound.as_micros() as Micros;
        if !is_judged(invariant.id, plan.world) {
            return (invariant.id, Finding::NotJudged);
        }
        (invariant.id, (invariant.check)(&Case { plan, journal, bound }))
    };
    CATALOGUE.iter().map(one).collect()
}

#[cfg(test)]
mod test_bench;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_invariant_has_its_own_name_and_lists_name_no_other() {
        let all: BTreeSet<&str> = CATALOGUE.iter().map(|i| i.id).collect();
        assert_eq!(all.len(), CATALOGUE.len(), "two have one name");
        for list in [FROM_OUTSIDE, OF_DISKS, OF_REAL_PARTS, OF_NODES] {
            assert!(list.iter().all(|id| all.contains(id)), "{list:?}");
        }
        let goals: BTreeSet<&str> = SOMETIMES.iter().map(|(id, _)| *id).collect();
        for list in [GOALS_OF_NODES, GOALS_OF_RESPONSES, GOALS_FROM_OUTSIDE] {
            assert!(list.iter().all(|id| goals.contains(id)), "{list:?}");
        }
    }
}
