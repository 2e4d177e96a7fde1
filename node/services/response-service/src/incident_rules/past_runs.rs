//! Tells whether a playbook has already run for an incident and an entity.
//!
//! Incidents merge, split and exchange findings, so their IDs cannot identify a run. A run's ID
//! names a finding instead, and the run belongs to whichever incident has that finding now. The
//! control log holds the recent runs, and the outcomes of many that it has pruned. The incidents'
//! histories name all runs, but are written and replicated later, so they alone would leave a gap.

use crate::stored::outcome::decode_outcome;
use cluster::replication::ReplicatedFinding;
use coordination::control_log::ControlLog;
use derive_more::Display;
use domain::{FindingId, Text};
use incidents::{IncidentId, Snapshot};
use std::collections::{BTreeMap, BTreeSet};

/// The length of a run's key, which must be unique within one incident.
const KEY_DIGITS: usize = 12;

/// The ID of a run that an incident started. Stored runs depend on its derivation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Display)]
#[display("{}-{}", self.finding, self.key)]
pub(super) struct RunId {
    finding: FindingId,
    /// A hash of the entity and the playbook's name.
    key: Text,
}

impl RunId {
    pub fn new(finding: &ReplicatedFinding, playbook: &str) -> Self {
        let mut hasher = blake3::Hasher::new();
        hasher.update(&finding.entity.id().0.to_le_bytes());
        hasher.update(playbook.as_bytes());
        Self { finding: finding.id, key: hasher.finalize().to_hex()[..KEY_DIGITS].into() }
    }

    /// Returns `None` for the runs of users and of rules on findings.
    fn parse(text: &str) -> Option<Self> {
        let (finding, key) = text.split_once('-').filter(|(_, key)| key.len() == KEY_DIGITS)?;
        Some(Self { finding: finding.parse().ok()?, key: key.into() })
    }
}

/// The runs that each incident has had.
#[derive(Default)]
pub(super) struct PastRuns {
    keys: BTreeMap<IncidentId, BTreeSet<Text>>,
    /// The runs whose finding has expired, or has not reached this node.
    unplaced: Vec<RunId>,
}

impl PastRuns {
    /// Assigns the runs in the histories, the `stored` ones and the `attempted` ones to incidents.
    pub fn new(
        snapshot: &Snapshot,
        stored: Vec<Text>,
        attempted: impl Iterator<Item = RunId>,
    ) -> Self {
        let mut runs: BTreeSet<RunId> = attempted.collect();
        runs.extend(stored.iter().filter_map(|id| RunId::parse(id)));

        let mut past = Self::default();
        for incident in &snapshot.list.incidents {
            for run in incident.details.runs.iter().filter_map(|run| RunId::parse(run)) {
                // The run keeps counting here after its finding has moved away or expired.
                past.claim(incident.id, &run);
                runs.insert(run);
            }
        }

        let mut by_finding = BTreeMap::<FindingId, Vec<RunId>>::new();
        for run in runs {
            by_finding.entry(run.finding).or_default().push(run);
        }
        for incident in &snapshot.list.incidents {
            for run in incident.findings().filter_map(|id| by_finding.remove(&id)).flatten() {
                past.claim(incident.id, &run);
            }
        }
        past.unplaced = by_finding.into_values().flatten().collect();
        past
    }

    /// Records a run, and returns whether it is the incident's first with its playbook and entity.
    pub fn claim(&mut self, incident: IncidentId, run: &RunId) -> bool {
        self.keys.entry(incident).or_default().insert(run.key.clone())
    }

    /// Returns the runs with the playbook and entity of `run` that could belong to any incident.
    pub fn unplaced<'a>(&'a self, run: &'a RunId) -> impl Iterator<Item = &'a RunId> {
        self.unplaced.iter().filter(move |other| other.key == run.key)
    }
}

/// Returns the IDs of the runs whose state or outcome is in the control log.
pub(super) fn runs_in_log(log: &ControlLog) -> Vec<Text> {
    let outcomes = log.runs().outcomes().iter().filter_map(|line| decode_outcome(line));
    log.runs().all().keys().cloned().chain(outcomes.map(|outcome| outcome.run)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use coordination::clock::Stamp;
    use coordination::control_log::limits::MAX_RUNS;
    use coordination::control_log::{Client, Command, CommandRequest};
    use domain::{Filings, FindingClass, Severity, Timestamp};
    use incidents::Records;
    use response::selection::Criticality;
    use serde_json::json;

    fn finding(hour: f64) -> ReplicatedFinding {
        let time = Timestamp::default().plus_secs(hour * 3_600.0);
        incidents::manual::finding("odd logons", Severity::High, time).unwrap()
    }

    fn snapshot(findings: &[ReplicatedFinding]) -> Snapshot {
        incidents::Derivation::new(
            findings,
            &Filings::default(),
            Records::default(),
            Stamp::default(),
        )
        .into_snapshot()
    }

    fn after_first_run(snapshot: &Snapshot) -> PastRuns {
        let stored = vec![RunId::new(&finding(1.0), "block").to_string().into()];
        PastRuns::new(snapshot, stored, std::iter::empty())
    }

    #[test]
    fn run_covers_later_findings_but_not_other_playbooks() {
        let snapshot = snapshot(&[finding(1.0), finding(2.0)]);
        let incident = snapshot.list.incidents[0].id;
        let mut past = after_first_run(&snapshot);

        assert!(!past.claim(incident, &RunId::new(&finding(2.0), "block")));
        assert!(past.claim(incident, &RunId::new(&finding(2.0), "page")));
    }

    /// Returns a control log in which later runs have displaced a successful one.
    fn log_after_pruning(id: &str) -> ControlLog {
        let mut log = ControlLog::default();
        let at = Timestamp::default();
        let mut put = |id: &str, outcome: &str| {
            let command = Command::PutRun {
                id: id.into(),
                expected: None,
                state: Vec::new(),
                outcome: Some(outcome.into()),
                lasts: at,
            };
            let sequence = log.applied() + 1;
            let client = Client { opened: 0, nonce: 1 };
            log.apply(sequence, &CommandRequest { client, sequence, command });
        };

        let class = FindingClass::BruteForce;
        let outcome = json!([1, at, at, id, "block", class, Criticality::Medium, "eu", true, 1]);
        put(id, &outcome.to_string());
        for number in 0..MAX_RUNS {
            put(&format!("later-{number}"), "");
        }
        assert!(log.runs().all().len() == MAX_RUNS && !log.runs().all().contains_key(id));
        log
    }

    #[test]
    fn pruned_run_counts_while_the_history_lags() {
        let run = RunId::new(&finding(1.0), "block");
        let log = log_after_pruning(&run.to_string());
        let snapshot = snapshot(&[finding(1.0)]);

        let mut past = PastRuns::new(&snapshot, runs_in_log(&log), std::iter::empty());

        assert!(!past.claim(snapshot.list.incidents[0].id, &run));
    }

    #[test]
    fn run_whose_finding_has_not_arrived_is_unplaced() {
        let past = after_first_run(&snapshot(&[finding(2.0)]));

        assert_eq!(past.unplaced(&RunId::new(&finding(2.0), "block")).count(), 1);
        assert_eq!(past.unplaced(&RunId::new(&finding(2.0), "page")).count(), 0);
    }
}
