//! Records the final state of every node in the journal.
//!
//! The *journal* lists what happened in a simulated run, for the invariants to check. These have
//! IDs such as X3. A node's `run` is its state in memory, which is absent while the node is down.

use super::detection::AdmissionCounts;
use super::{RunOutcome, VirtualWorld};
use crate::journal::JournalEvent;
use coordination::findings::TriageState;
use domain::Host;
use domain::entity::Entity;
use std::net::IpAddr;

impl VirtualWorld<'_> {
    /// Records a node's admission counts and queue peak, which a restart resets.
    pub(super) fn record_queues(&mut self, node: usize, run: &super::RunningNode) {
        let detection = &run.detection;
        let AdmissionCounts { offered, accepted, shed } = detection.tally;
        let counted = detection.counted();
        let peak = detection.peak as u64;
        // `room` is the number of batches that the detection pipeline admits at once.
        let limit = self.plan.tuning.room as u64;

        if offered > 0 {
            let rooms = detection.capacity_usage();
            self.record(node, JournalEvent::Admitted { offered, accepted, shed, counted, rooms });
            self.record(node, JournalEvent::Queue { name: "detection", peak, limit });
        }
    }

    pub(super) fn finish(mut self) -> RunOutcome {
        for node in 0..self.nodes.len() {
            let Some(run) = self.nodes[node].run.take() else { continue };
            self.record_queues(node, &run);
            match run.log.digest() {
                Ok(digest) => {
                    let digest = u64::from_le_bytes(std::array::from_fn(|at| digest[at]));
                    self.record(node, JournalEvent::State { index: run.applied, digest });
                }
                Err(error) => self.record_violation("X3", node, format!("digest failed: {error}")),
            }
            self.record_findings(node, &run);
        }

        for node in 0..self.nodes.len() {
            let ledger = std::mem::take(&mut self.nodes[node].disk.ledger);
            for ((workload, source), entry) in ledger {
                self.record(node, JournalEvent::Ledger { workload, source, end: entry.end });
            }
        }

        RunOutcome {
            journal: self.journal,
            trace: self.trace,
            steps: self.steps,
            ..RunOutcome::default()
        }
    }

    fn record_findings(&mut self, node: usize, run: &super::RunningNode) {
        let floor = run.findings.floor().map(domain::Timestamp::micros);
        let digest = run.findings.digests().root();
        let findings = run.findings.len() as u64;
        self.record(node, JournalEvent::FindingsDigest { digest, floor, findings });

        for record in run.findings.iter() {
            if let Some(stamp) = record.triage().and_then(TriageState::last_stamp) {
                self.record(node, JournalEvent::LatestTriage { finding: record.id, stamp });
            }

            let Entity::Host(Host::Ip(IpAddr::V4(address))) = record.entity else {
                continue;
            };
            // `finding_record` numbers hosts from 10.0.0.0, and files known-bad events as scans.
            let host = Some(address.to_bits() - 0x0a00_0000);
            let known_bad = record.class == domain::FindingClass::Scan;
            for count in record.counts() {
                let source = count.source as u32;
                let verdicts = count.verdicts;
                self.record(node, JournalEvent::Counted { host, known_bad, source, verdicts });
            }
        }
    }
}

/// The state of a node's process.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Lifecycle {
    Up,
    Paused,
    #[default]
    Down,
}

impl std::fmt::Display for Lifecycle {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.pad(match self {
            Self::Up => "up",
            Self::Paused => "paused",
            Self::Down => "down",
        })
    }
}

/// A summary of a node's state, for display.
#[derive(Clone, Debug, Default)]
pub struct NodeState {
    pub name: String,
    pub lifecycle: Lifecycle,
    pub term: u64,
    /// Whether the node believes that it is the leader.
    pub leads: bool,
    pub applied: u64,
    /// Number of workloads with a valid lease.
    pub acting: u32,
    pub findings: usize,
}

impl VirtualWorld<'_> {
    pub fn states(&self) -> Vec<NodeState> {
        let state = |(node, planned): (&super::Node, &crate::plan::PlannedNode)| {
            let run = node.run.as_ref();
            NodeState {
                name: planned.name.clone(),
                lifecycle: match (node.paused, run) {
                    (Some(_), _) => Lifecycle::Paused,
                    (None, Some(_)) => Lifecycle::Up,
                    (None, None) => Lifecycle::Down,
                },
                term: run.map_or(node.disk.hard.term, |run| run.raft.term()),
                leads: run.is_some_and(|run| run.raft.leader_term().is_some()),
                applied: run.map_or(0, |run| run.applied),
                acting: run.map_or(0, |run| run.acting),
                findings: run.map_or(node.disk.findings.len(), |run| run.findings.len()),
            }
        };
        self.nodes.iter().zip(&self.plan.nodes).map(state).collect()
    }
}
