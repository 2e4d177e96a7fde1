//! The triage state of a finding: status, assignee, classification and severity, as
//! last-writer-wins registers.
//!
//! New evidence, such as a higher severity or a new victim, *overtakes* an analyst's decisions: an
//! automatic *reopening* rewrites them under a special stamp.
//!
//! A stamp orders writes by wall time, counter, node and finally the node's incarnation. Raising
//! only the incarnation thus yields a write that beats one decision but no later one.

use crate::clock::{self, Stamp};
use crdts::{CvRDT, LWWReg};
use domain::mutants::{Mutant, is_live};
use domain::{Classification, Severity, Text, Timestamp};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The incarnation in the stamp of an automatic reopening. No node has it, so the stamp is unique
/// and directly follows that of the closing.
const REOPENING_INCARNATION: u32 = u32::MAX;

const fn is_reopening(stamp: &Stamp) -> bool {
    stamp.replica.incarnation == REOPENING_INCARNATION
}

/// The triage status of a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TriageStatus {
    /// Not yet triaged.
    Open,
    /// Under investigation.
    InProgress,
    /// No further action is needed.
    Closed,
}

/// A last-writer-wins register that is empty until the first write.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LwwRegister<V>(Option<LWWReg<V, Stamp>>);

/// The value of a triage field, and the time at which it was set.
#[derive(ToSchema)]
#[expect(dead_code, reason = "describes how serde writes an `LwwRegister`")]
struct TriageValue {
    val: Option<String>,
    marker: Stamp,
}

impl<V> Default for LwwRegister<V> {
    fn default() -> Self {
        Self(None)
    }
}

impl<V: Clone + PartialEq> LwwRegister<V> {
    /// Writes a value if `stamp` is newer than the current one, and returns whether it did.
    pub fn set(&mut self, value: V, stamp: Stamp) -> bool {
        self.join(&Self(Some(LWWReg { val: value, marker: stamp })))
    }

    pub fn get(&self) -> Option<&V> {
        self.0.as_ref().map(|register| &register.val)
    }

    pub fn stamp(&self) -> Option<Stamp> {
        self.0.as_ref().map(|register| register.marker)
    }

    /// Adopts the other register's value if it is newer, and returns whether it did.
    ///
    /// Stamps are unique ([`crate::clock`]), so equal stamps imply equal values.
    pub fn join(&mut self, other: &Self) -> bool {
        match (&mut self.0, &other.0) {
            (_, None) => false,
            (none @ None, Some(_)) => {
                none.clone_from(&other.0);
                true
            }
            (Some(mine), Some(theirs)) => {
                let newer = theirs.marker > mine.marker;
                mine.merge(theirs.clone());
                newer
            }
        }
    }
}

/// An analyst's changes to a finding. `None` leaves a field unchanged, and `Some(None)` clears it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TriageUpdate {
    pub status: Option<TriageStatus>,
    pub assignee: Option<Option<Text>>,
    pub classification: Option<Option<Classification>>,
    /// Overrides the severity of the verdicts.
    pub severity: Option<Option<Severity>>,
}

/// The status, assignee, classification and severity that analysts have set.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct TriageState {
    #[schema(value_type = Option<TriageValue>)]
    pub status: LwwRegister<TriageStatus>,
    /// Holds `None` after the finding is unassigned.
    #[schema(value_type = Option<TriageValue>)]
    pub assignee: LwwRegister<Option<Text>>,
    #[schema(value_type = Option<TriageValue>)]
    pub classification: LwwRegister<Option<Classification>>,
    /// Overrides the severity of the verdicts.
    #[schema(value_type = Option<TriageValue>)]
    pub severity: LwwRegister<Option<Severity>>,
}

impl TriageState {
    /// Applies an update, writing all its fields with `stamp`.
    pub fn apply(&mut self, update: &TriageUpdate, stamp: Stamp) {
        if let Some(status) = update.status {
            self.status.set(status, stamp);
        }
        if let Some(assignee) = &update.assignee {
            self.assignee.set(assignee.clone(), stamp);
        }
        if let Some(classification) = update.classification {
            self.classification.set(classification, stamp);
        }
        if let Some(severity) = update.severity {
            self.severity.set(severity, stamp);
        }
    }

    /// Merges another state and returns whether anything changed.
    pub fn join(&mut self, other: &Self) -> bool {
        // Unlike `||`, `|` joins all registers even if an earlier one has changed.
        self.status.join(&other.status)
            | (!is_live(Mutant::FieldNotJoined) && self.assignee.join(&other.assignee))
            | self.classification.join(&other.classification)
            | self.severity.join(&other.severity)
    }

    /// Returns the writes that take back this state's closing and its false positive label, and
    /// mark its severity as outdated. They are the same on all nodes, and any later decision of an
    /// analyst replaces them.
    #[must_use]
    pub fn reopening(&self) -> Self {
        let successor = |mut stamp: Stamp| {
            stamp.replica.incarnation = REOPENING_INCARNATION;
            stamp
        };

        let mut writes = Self::default();
        if let Some(LWWReg { val: TriageStatus::Closed, marker }) = self.status.0 {
            writes.status.set(TriageStatus::Open, successor(marker));
        }
        if let Some(LWWReg { val: Some(Classification::FalsePositive), marker }) =
            self.classification.0
        {
            writes.classification.set(None, successor(marker));
        }
        // The severity keeps its value. Only the stamp marks it as outdated.
        if let Some(LWWReg { val, marker }) = self.severity.0 {
            writes.severity.set(val, successor(marker));
        }
        writes
    }

    /// Returns the analyst's severity, unless new evidence has overtaken it.
    pub fn current_severity(&self) -> Option<Severity> {
        self.severity.0.as_ref().filter(|register| !is_reopening(&register.marker))?.val
    }

    /// Returns the stamp of the analyst's last decision, if new evidence has overtaken it.
    pub fn overtaken_at(&self) -> Option<Stamp> {
        let latest =
            self.status.stamp().max(self.classification.stamp()).max(self.severity.stamp());
        latest.filter(is_reopening)
    }

    /// Returns the stamp of the automatic reopening that is in effect, if any.
    pub fn reopened_at(&self) -> Option<Stamp> {
        let stamps = self.status.stamp().into_iter().chain(self.classification.stamp());
        stamps.max().filter(is_reopening)
    }

    /// Restamps an older status to just after `floor`, the time up to which closed findings are
    /// garbage-collected. The result is the same on all nodes, and its counter is one that no clock
    /// issues, so the stamp stays unique.
    pub(super) fn lift(&mut self, floor: Timestamp) {
        if let Some(LWWReg { val: status, marker: stamp }) = self.status.0 {
            let wall = clock::lifted(floor);
            self.status.set(status, Stamp { wall, counter: u32::MAX, ..stamp });
        }
    }

    /// Returns the latest stamp of any register.
    pub fn last_stamp(&self) -> Option<Stamp> {
        let Self { status, assignee, classification, severity } = self;
        status.stamp().max(assignee.stamp()).max(classification.stamp()).max(severity.stamp())
    }
}
