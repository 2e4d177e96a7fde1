//! The `[archive]` section of a node's configuration.

use crate::PartitionColumns;
use domain::Timestamp;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use std::path::PathBuf;

/// The largest journal that may be sealed at once, in MiB.
pub const MAX_SEAL_MB: u64 = 64;

/// The `[archive]` section.
#[derive(Clone, Debug, Serialize, Deserialize, SmartDefault)]
#[serde(deny_unknown_fields, default)]
pub struct ArchiveConfig {
    /// Whether the node stores the records that it receives. Defaults to true.
    #[default(true)]
    pub enabled: bool,
    /// The directory. Defaults to `archive` in the data directory.
    pub path: Option<PathBuf>,
    /// The days after their arrival for which records are retained. Defaults to 30.
    #[default(30)]
    pub retention_days: u32,
    /// The size in gigabytes above which the oldest segments are deleted. Defaults to half of the
    /// file system. Under a legal hold, senders wait instead.
    pub max_gb: Option<f64>,
    /// The seconds after which new records are sealed into a segment and copied. Defaults to 900.
    #[default(900)]
    pub seal_secs: u64,
    /// The size in MiB at which they are sealed earlier. Sealing needs about three times as much
    /// memory. Defaults to 32.
    #[default(32)]
    pub seal_mb: u64,
    /// Whether the node stores copies of the segments of other nodes and, if it is alone in its
    /// region, copies its own to the standby region. Defaults to true.
    #[default(true)]
    pub copies: bool,
    /// Pushed sources whose analysis may be deferred under overload, such as `netflow:*`. None by
    /// default.
    pub low_priority: Vec<String>,
    /// A bucket to which sealed segments are uploaded. None by default.
    pub bucket: Option<BucketConfig>,
}

/// The `[archive.bucket]` section. Credentials come from the environment variables
/// `AWS_ACCESS_KEY_ID`, `AWS_SECRET_ACCESS_KEY` and `AWS_SESSION_TOKEN`.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BucketConfig {
    /// The bucket and an optional prefix, as in `s3://logs/watchfire`.
    pub url: String,
    /// The URL of an S3-compatible service. Defaults to Amazon S3.
    pub endpoint: Option<String>,
    /// The bucket's region. Defaults to `us-east-1`.
    pub region: Option<String>,
    /// Whether objects have the columns `tenant`, `site` and `log`, which are also in their paths.
    /// PyArrow's `read_table` and pandas need `false`. Change it only together with `url`. Defaults
    /// to true.
    pub partition_columns: Option<bool>,
}

/// An invalid setting in `[archive]`.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ArchiveConfigError {
    #[error("`retention_days` and `seal_secs` must be at least 1")]
    ZeroPeriod,
    #[error("`seal_mb` must be between 1 and 64")]
    SealSize,
    #[error("`max_gb` must be positive")]
    MaxSize,
    #[error("`low_priority` needs an enabled archive")]
    LowPriorityWithoutArchive,
    #[error("`bucket.url` must have the form s3://BUCKET/PREFIX")]
    BucketUrl,
    #[error("`bucket.endpoint` must use HTTPS, unless it is on this machine")]
    UnencryptedEndpoint,
}

impl ArchiveConfig {
    pub fn check(&self) -> Result<(), ArchiveConfigError> {
        let bucket = self.bucket.as_ref();
        let endpoint = bucket.and_then(|bucket| bucket.endpoint.as_deref());

        let problem = if self.retention_days == 0 || self.seal_secs == 0 {
            ArchiveConfigError::ZeroPeriod
        } else if !(1..=MAX_SEAL_MB).contains(&self.seal_mb) {
            ArchiveConfigError::SealSize
        } else if self.max_gb.is_some_and(|size| size.is_nan() || size <= 0.0) {
            ArchiveConfigError::MaxSize
        } else if !self.enabled && !self.low_priority.is_empty() {
            ArchiveConfigError::LowPriorityWithoutArchive
        } else if bucket.is_some_and(|bucket| bucket.location().is_none()) {
            ArchiveConfigError::BucketUrl
        } else if endpoint.is_some_and(|endpoint| !host::http::is_safe(endpoint)) {
            ArchiveConfigError::UnencryptedEndpoint
        } else {
            return Ok(());
        };
        Err(problem)
    }

    pub(crate) fn is_low_priority(&self, source: &str) -> bool {
        self.low_priority.iter().any(|pattern| match pattern.strip_suffix('*') {
            Some(prefix) => source.starts_with(prefix),
            None => source == pattern,
        })
    }

    /// Returns the creation time before which a segment has outlived its retention.
    pub(crate) fn expiry(&self, now: Timestamp, policy_days: Option<u32>) -> Timestamp {
        now.plus_secs(-86_400.0 * f64::from(policy_days.unwrap_or(self.retention_days)))
    }

    /// Returns the size limit on a file system of `disk` bytes.
    pub(crate) fn max_bytes(&self, disk: u64) -> u64 {
        match self.max_gb {
            Some(gigabytes) => (gigabytes * 1e9) as u64,
            // The rest is for the databases, and for their copies during a backup or a rewrite.
            None => disk / 2,
        }
    }
}

impl BucketConfig {
    pub(crate) fn partition_columns(&self) -> PartitionColumns {
        self.partition_columns.map(PartitionColumns::kept_if).unwrap_or_default()
    }

    /// Returns the bucket's name and the prefix.
    pub fn location(&self) -> Option<(&str, &str)> {
        let rest = self.url.strip_prefix("s3://")?;
        let (name, prefix) = rest.split_once('/').unwrap_or((rest, ""));
        (!name.is_empty()).then_some((name, prefix))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn default_size_limit_grows_with_the_disk() {
        assert_eq!(ArchiveConfig::default().max_bytes(2_000_000_000_000), 1_000_000_000_000);
    }
}
