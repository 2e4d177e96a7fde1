//! The retention periods of a cluster's policy, which take precedence over each node's own.

use crate::control_log::RETENTION_FLAG;
use crate::flags::{Flag, Flags};
use serde::{Deserialize, Serialize};

/// Ten years, as auditors require.
pub const MAX_DAYS: u32 = 3_660;

/// The default period of closed findings and of background. It covers the report of a whole year.
pub const DEFAULT_INCIDENT_DAYS: u32 = 400;

/// The keys of a node's `[retention]` section. A period that is `None` is left to the node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Retention {
    pub findings_days: Option<u32>,
    pub archive_days: Option<u32>,
    pub labels_days: Option<u32>,
    pub samples_days: Option<u32>,
    pub deliveries_days: Option<u32>,
    /// This period and the next are written only if they are set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub background_days: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub audit_days: Option<u32>,
}

impl Retention {
    pub const FLAG: Flag<Self> = Flag::from_static(RETENTION_FLAG);

    /// Returns the committed periods. A flag can be set by hand, so they are checked again.
    pub fn committed(flags: &impl Flags) -> Self {
        Self::FLAG.get(flags).filter(|periods| periods.invalid_days().is_none()).unwrap_or_default()
    }

    /// Returns the first period that is out of range.
    pub fn invalid_days(self) -> Option<u32> {
        self.periods().into_iter().flatten().find(|days| !(1..=MAX_DAYS).contains(days))
    }

    /// Takes the missing periods from `fallback`.
    #[must_use]
    pub fn or(self, fallback: Self) -> Self {
        Self {
            findings_days: self.findings_days.or(fallback.findings_days),
            archive_days: self.archive_days.or(fallback.archive_days),
            labels_days: self.labels_days.or(fallback.labels_days),
            samples_days: self.samples_days.or(fallback.samples_days),
            deliveries_days: self.deliveries_days.or(fallback.deliveries_days),
            background_days: self.background_days.or(fallback.background_days),
            audit_days: self.audit_days.or(fallback.audit_days),
        }
    }

    /// Returns whether any data expires sooner than under `other`. Without a period, none expires.
    pub fn is_shorter_than(self, other: Self) -> bool {
        let mut pairs = self.periods().into_iter().zip(other.periods());
        pairs.any(|(own, other)| own.unwrap_or(u32::MAX) < other.unwrap_or(u32::MAX))
    }

    const fn periods(self) -> [Option<u32>; 7] {
        [
            self.findings_days,
            self.archive_days,
            self.labels_days,
            self.samples_days,
            self.deliveries_days,
            self.background_days,
            self.audit_days,
        ]
    }
}
