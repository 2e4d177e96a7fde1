//! Quorum-based failure agreement. A node or region counts as failed only when a majority of the
//! voters reports it, so one faulty node cannot evict healthy ones, and the minority side of a
//! partition evicts no one.
//!
//! A voter can be a region or a node; the `cluster` crate uses the Raft voters. Each voter
//! periodically reports every subject that it considers dead. Reports expire unless repeated, so
//! stale information never causes an eviction.
//!
//! A voter can be unhealthy in two ways. A *deaf* voter reports but cannot hear a majority, for
//! example because its inbound links are broken. Its reports are ignored, and it counts as failed
//! because it cannot renew a lease. A *silent* voter does not report. It adds nothing to any count,
//! and fails only through the reports of others.

use crate::control_log::Nodes;
use crate::control_log::limits::{MAX_NODES, MAX_REGIONS};
use derive_more::Display;
use domain::Text;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Maximum number of voters. It allows one per region, and Raft has far fewer.
pub const MAX_VOTERS: usize = MAX_REGIONS;

/// Maximum number of subjects in one report: every node and every region.
pub const MAX_SUBJECTS: usize = MAX_NODES + MAX_REGIONS;

/// Six report intervals of 500 ms, so losing a few does not change the set of failed subjects.
pub const REPORT_TTL: Duration = Duration::from_secs(3);

/// A failure domain. Subjects can fail, and they vote on failures.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, Display)]
#[serde(rename_all = "snake_case")]
pub enum Subject {
    #[display("region {_0}")]
    Region(Text),
    #[display("node {_0}")]
    Node(u64),
}

/// A voter's list of the subjects that it considers dead.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailureReport {
    pub voter: Subject,
    /// An `(epoch, counter)` pair that increases with each report, even across restarts and
    /// coordinator changes, so that a late report cannot replace a newer one.
    pub number: (u64, u64),
    /// Never includes the voter itself.
    pub dead: BTreeSet<Subject>,
}

impl FailureReport {
    /// Counts the `subjects` that the voter hears, including itself.
    fn count_heard<'a>(&self, subjects: impl Iterator<Item = &'a Subject>) -> usize {
        subjects.filter(|subject| **subject == self.voter || !self.dead.contains(subject)).count()
    }
}

/// The reason why a report or a voter set was rejected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("ignored a failure report from {0}, which does not vote on failures")]
    NotAVoter(Subject),
    #[error("failure report {given:?} from {voter} is not newer than its last one, {known:?}")]
    Stale { voter: Subject, given: (u64, u64), known: (u64, u64) },
    #[error("failure report lists {0} nodes or regions; the limit is {MAX_SUBJECTS}")]
    TooMany(usize),
    #[error("{0} nodes or regions would vote on failures; the limit is {MAX_VOTERS}")]
    Voters(usize),
}

/// A tally of the current reports, for operators.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VoteTally {
    /// Number of reports needed for a quorum.
    pub majority: usize,
    /// Number of voters that are neither deaf nor silent.
    pub sound: usize,
    /// Number of non-deaf voters that report each subject as dead.
    pub dead_votes: BTreeMap<Subject, usize>,
    /// Voters that cannot hear a majority.
    pub deaf: BTreeSet<Subject>,
    /// Voters without an unexpired report.
    pub silent: BTreeSet<Subject>,
    /// Subjects that count as failed.
    pub failed: BTreeSet<Subject>,
}

#[derive(Clone, Debug)]
struct ReceivedReport {
    received_at: Duration,
    report: FailureReport,
}

/// The latest report of each voter. Without reports, nothing counts as failed.
#[derive(Clone, Debug, Default)]
pub struct FailureAgreement {
    voters: BTreeSet<Subject>,
    reports: BTreeMap<Subject, ReceivedReport>,
    rejected: u64,
}

impl FailureAgreement {
    pub fn new(voters: BTreeSet<Subject>) -> Result<Self, Error> {
        let mut agreement = Self::default();
        agreement.set_voters(voters)?;
        Ok(agreement)
    }

    /// Replaces the voter set, keeping the reports of the voters that remain.
    pub fn set_voters(&mut self, voters: BTreeSet<Subject>) -> Result<(), Error> {
        if voters.len() > MAX_VOTERS {
            return Err(Error::Voters(voters.len()));
        }
        self.reports.retain(|voter, _| voters.contains(voter));
        self.voters = voters;
        Ok(())
    }

    pub const fn voters(&self) -> &BTreeSet<Subject> {
        &self.voters
    }

    /// Replaces the voter's previous report. An invalid or stale one is rejected and counted.
    pub fn record(&mut self, now: Duration, report: FailureReport) -> Result<(), Error> {
        if let Some(error) = self.rejection(&report) {
            self.rejected += 1;
            return Err(error);
        }
        self.reports.insert(report.voter.clone(), ReceivedReport { received_at: now, report });
        Ok(())
    }

    pub const fn rejected(&self) -> u64 {
        self.rejected
    }

    /// Returns the failed subjects: those that a majority of all voters reports as dead, plus the
    /// deaf voters. The set is empty unless a majority is neither deaf nor silent.
    pub fn failed(&self, now: Duration) -> BTreeSet<Subject> {
        self.tally(now).failed
    }

    pub fn tally(&self, now: Duration) -> VoteTally {
        let mut tally = VoteTally { majority: self.majority(), ..VoteTally::default() };
        for voter in &self.voters {
            let Some(report) = self.fresh_report(now, voter) else {
                tally.silent.insert(voter.clone());
                continue;
            };
            if self.is_deaf(report) {
                tally.deaf.insert(voter.clone());
                continue;
            }

            tally.sound += 1;
            for subject in report.dead.iter().filter(|subject| *subject != voter) {
                *tally.dead_votes.entry(subject.clone()).or_default() += 1;
            }
        }

        let agreed = tally.dead_votes.iter().filter(|(_, votes)| **votes >= tally.majority);
        tally.failed = agreed.map(|(subject, _)| subject.clone()).collect();
        if tally.sound >= tally.majority {
            tally.failed.extend(tally.deaf.iter().cloned());
        }
        tally
    }

    /// Returns whether a majority of the voters is neither deaf nor silent.
    pub fn has_healthy_quorum(&self, now: Duration) -> bool {
        self.has_healthy_quorum_without(now, &BTreeSet::new())
    }

    /// Returns whether the quorum would be healthy if the `lost` subjects were dead.
    pub fn has_healthy_quorum_without(&self, now: Duration, lost: &BTreeSet<Subject>) -> bool {
        let remaining = || self.voters.difference(lost);
        let healthy = remaining()
            .filter_map(|voter| self.fresh_report(now, voter))
            .filter(|report| report.count_heard(remaining()) >= self.majority());
        healthy.count() >= self.majority()
    }

    fn majority(&self) -> usize {
        self.voters.len() / 2 + 1
    }

    fn rejection(&self, report: &FailureReport) -> Option<Error> {
        if !self.voters.contains(&report.voter) {
            return Some(Error::NotAVoter(report.voter.clone()));
        }
        if report.dead.len() > MAX_SUBJECTS {
            return Some(Error::TooMany(report.dead.len()));
        }

        let known = self.reports.get(&report.voter)?.report.number;
        let given = report.number;
        (given <= known).then(|| Error::Stale { voter: report.voter.clone(), given, known })
    }

    fn fresh_report(&self, now: Duration, voter: &Subject) -> Option<&FailureReport> {
        let ReceivedReport { received_at, report } = self.reports.get(voter)?;
        (now.saturating_sub(*received_at) < REPORT_TTL).then_some(report)
    }

    /// Returns whether the voter hears fewer than a majority, counting itself.
    fn is_deaf(&self, report: &FailureReport) -> bool {
        report.count_heard(self.voters.iter()) < self.majority()
    }
}

/// Converts dead nodes to report subjects, adding each region whose admitted nodes are all dead. A
/// region without admitted nodes is empty, not dead.
pub fn dead_subjects(nodes: &Nodes, dead: &BTreeSet<u64>) -> BTreeSet<Subject> {
    let mut subjects = BTreeSet::new();
    if dead.is_empty() {
        return subjects;
    }

    for region in nodes.regions() {
        let mut members = nodes
            .members()
            .iter()
            .filter(|(_, node)| node.admitted && node.region == *region)
            .peekable();
        if members.peek().is_some() && members.all(|(id, _)| dead.contains(id)) {
            subjects.insert(Subject::Region(region.clone()));
        }
    }

    let present = dead.iter().filter(|id| nodes.members().contains_key(id));
    subjects.extend(present.map(|id| Subject::Node(*id)));
    subjects
}

#[cfg(test)]
mod tests;
