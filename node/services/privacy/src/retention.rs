//! The retention of each kind of data.

use coordination::retention::{DEFAULT_INCIDENT_DAYS, MAX_DAYS, Retention};
use learning::recent::RETAINED_DAYS;
use serde::{Deserialize, Serialize};

const DEFAULT_ARCHIVE_DAYS: u32 = 30;

/// The `[retention]` section. Use the same values, from 1 to 3,660 days, on all nodes. A legal hold
/// suspends them all.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct RetentionConfig {
    /// The days after closing for findings, with their events, incidents and comments. Defaults to
    /// `threats.retention_days`, or else to 400 or `background_days`, whichever is longer.
    pub findings_days: Option<u32>,
    /// The days after arrival for archived records. Defaults to `archive.retention_days`, which is
    /// 30.
    pub archive_days: Option<u32>,
    /// The days after labeling for the events of a label whose finding has expired. Unlimited by
    /// default.
    pub labels_days: Option<u32>,
    /// The days after an event for its training sample. By default, the latest 8 days that have
    /// events are kept.
    pub samples_days: Option<u32>,
    /// The days for entries of the delivery log. By default, only its size is limited.
    pub deliveries_days: Option<u32>,
    /// The days after closing for background that has closed by itself, with its findings and their
    /// events. Defaults to 400.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub background_days: Option<u32>,
    /// The days for entries of the audit log in the node's files. Defaults to 3,660.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub audit_days: Option<u32>,
}

/// One row of the retention table.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct RetentionRule {
    pub data: String,
    pub days: Option<u32>,
    /// The period in words, with any other limit.
    pub kept: String,
    /// Whether `watchfire privacy erase` covers it.
    pub erasable: bool,
}

/// A retention period that is out of range.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{days} days is not between 1 and {MAX_DAYS}")]
pub struct InvalidRetention {
    pub days: u32,
}

impl RetentionConfig {
    pub fn check(&self) -> Result<(), InvalidRetention> {
        self.periods().invalid_days().map_or(Ok(()), |days| Err(InvalidRetention { days }))
    }

    pub const fn periods(self) -> Retention {
        Retention {
            findings_days: self.findings_days,
            archive_days: self.archive_days,
            labels_days: self.labels_days,
            samples_days: self.samples_days,
            deliveries_days: self.deliveries_days,
            background_days: self.background_days,
            audit_days: self.audit_days,
        }
    }

    /// Replaces the periods that the cluster's policy sets.
    pub(crate) fn with_policy(self, policy: Retention) -> Self {
        let periods = policy.or(self.periods());
        Self {
            findings_days: periods.findings_days,
            archive_days: periods.archive_days,
            labels_days: periods.labels_days,
            samples_days: periods.samples_days,
            deliveries_days: periods.deliveries_days,
            background_days: periods.background_days,
            audit_days: periods.audit_days,
        }
    }

    pub(crate) fn background_days(self) -> Option<u32> {
        self.background_days.or(Some(DEFAULT_INCIDENT_DAYS))
    }

    pub(crate) fn audit_days(self) -> Option<u32> {
        self.audit_days.or(Some(MAX_DAYS))
    }

    /// Describes for operators how long each kind of data is kept. The last argument of each rule
    /// says whether an erasure covers it.
    pub(crate) fn table(&self) -> Vec<RetentionRule> {
        let findings = self.findings_days.or(Some(DEFAULT_INCIDENT_DAYS));
        let archive = self.archive_days.or(Some(DEFAULT_ARCHIVE_DAYS));
        let samples = format!("at most the latest {RETAINED_DAYS} days with events");

        vec![
            rule("findings", findings, "closing", "open ones stay", true),
            rule("incidents", findings, "closing", "comments and history go with them", true),
            rule("background", self.background_days(), "closing by itself", "kept on disk", true),
            rule("archive", archive, "arrival", "within `archive.max_gb`", true),
            rule("labels", self.labels_days, "labeling", "at least as long as the finding", true),
            rule("samples", self.samples_days, "the event", &samples, true),
            rule("profiles", None, "", "until more active entities displace them", true),
            rule("deliveries", self.deliveries_days, "sending", "at most 4 MB per node", true),
            rule("responses", None, "", "the latest 256 runs and 4,096 approvals", false),
            rule("audit", self.audit_days(), "the action", "as a hash chain", false),
        ]
    }
}

/// Describes data that is kept for `days` after the event `since`, subject to another `limit`.
fn rule(data: &str, days: Option<u32>, since: &str, limit: &str, erasable: bool) -> RetentionRule {
    let kept = match days {
        Some(days) => {
            format!("{} after {since}; {limit}", formatting::plural(days.into(), "day", "days"))
        }
        None => limit.to_owned(),
    };
    RetentionRule { data: data.into(), days, kept, erasable }
}
