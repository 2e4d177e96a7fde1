//! The status of the sources, as the API and the console show it.
//!
//! A source has a rhythm, and with it a threshold for silence, once it has sent often enough to be
//! expected again.

use super::table::{Reports, SourceTable};
use datapath::receiver::accounting::{RecordCounts, is_unrecognized};
use domain::Timestamp;
use formatting::time;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use utoipa::ToSchema;

/// The share of parse failures from which a source is degraded.
const MAX_FAILED_SHARE: f64 = 0.05;

/// The state of a source, most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum SourceState {
    /// It, or the sender of a host, has paused for longer than expected.
    Silent,
    /// In the last hour, over 5% of its records could not be parsed, or over 95% of at least 20
    /// were neither analyzed nor routine.
    Degraded,
    /// Its records arrive as expected.
    Active,
    /// It is a finished file, or has stopped without having had a rhythm.
    Idle,
}

/// A sender, file or host from which the cluster receives logs.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct SourceStatus {
    /// A hash of the name.
    pub id: String,
    /// The kind and name, such as `http:shipper`, `syslog:0.0.0.0:514`, `nats:logs`,
    /// `file:web1:/var/log/auth.log` or `host:dc1`.
    pub name: String,
    /// The API key, listener, stream, operator or node that sent the latest records.
    pub sender: String,
    /// The node that received them.
    pub node: String,
    /// Whether the source needs attention.
    pub state: SourceState,
    /// The time at which the latest records arrived.
    pub last_received: String,
    /// The seconds since then.
    pub quiet_secs: u64,
    /// The time of the newest event among them, by the source's clock.
    pub last_event: Option<String>,
    /// The age of that event on arrival, in seconds. Null for finished files.
    pub lag_secs: Option<f64>,
    /// Records per second over the last five to ten minutes.
    pub rate: f64,
    /// The records of the last hour, without duplicates.
    pub received: u64,
    /// Those that were malformed, oversized or truncated. They have no host.
    pub parse_failures: u64,
    /// Those that were not analyzed: parse failures, and logs that no parser or rule covers.
    pub unanalyzed: u64,
    /// The pause after which the source is silent. Null until it has a rhythm.
    pub silent_after_secs: Option<u64>,
}

impl SourceStatus {
    /// Returns whether its parse failures alone make the source degraded.
    pub fn has_many_parse_failures(&self) -> bool {
        exceeds_share(self.parse_failures, self.received, MAX_FAILED_SHARE)
    }
}

/// The sources of a cluster, merged over its nodes.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct SourceList {
    /// The sources, ordered by state and name.
    pub sources: Vec<SourceStatus>,
    /// Unreachable nodes, each with its error. Their records are not counted.
    pub missing: BTreeMap<String, String>,
    /// The senders that have more files or hosts than are tracked.
    pub over_limit: BTreeSet<String>,
    /// The important channels that each Windows host has not sent within a week.
    #[serde(default)]
    pub missing_channels: BTreeMap<String, Vec<String>>,
}

fn exceeds_share(part: u64, whole: u64, share: f64) -> bool {
    part as f64 > whole as f64 * share
}

fn is_degraded(counts: RecordCounts) -> bool {
    let RecordCounts { received, failed, unsupported, routine } = counts;
    let unrecognized = failed + unsupported.saturating_sub(routine);
    is_unrecognized(unrecognized, received) || exceeds_share(failed, received, MAX_FAILED_SHARE)
}

fn source_id(name: &str) -> String {
    blake3::hash(name.as_bytes()).to_hex()[..16].to_owned()
}

/// Describes the sources of a table into which `reports` have been merged. `min_secs` is the
/// shortest pause that can count as silence.
pub(super) fn describe(
    table: &SourceTable,
    reports: &Reports,
    now: Timestamp,
    min_secs: f64,
) -> Vec<SourceStatus> {
    let mut totals = BTreeMap::<&str, (f64, RecordCounts)>::new();
    for source in reports.values().flat_map(|report| &report.sources) {
        let (rate, counts) = totals.entry(&source.name).or_default();
        *rate += source.rate;
        counts.add(source.counts);
    }

    let mut all = Vec::new();
    for (name, entry) in table.sources.iter().filter(|(_, entry)| !entry.is_hidden) {
        let (rate, counts) = totals.get(name.as_str()).copied().unwrap_or_default();
        let latest = &entry.latest;
        let threshold = entry.threshold(min_secs);
        let quiet = now.since(latest.at);
        let unanalyzed = counts.failed + counts.unsupported;

        // A host gets no outage of its own while its sender has one, but is silent all the same.
        let is_cut_off = table.sender_of(name).is_some_and(|sender| sender.has_outage());
        let state = if entry.has_outage() || (is_cut_off && threshold.is_some()) {
            SourceState::Silent
        } else if is_degraded(counts) {
            SourceState::Degraded
        } else if threshold.is_none() && (latest.is_replay || quiet > min_secs) {
            SourceState::Idle
        } else {
            SourceState::Active
        };

        let live_event = latest.newest_event.filter(|_| !latest.is_replay);
        all.push(SourceStatus {
            id: source_id(name),
            name: name.clone(),
            sender: latest.sender.clone(),
            node: entry.node.clone(),
            state,
            last_received: time(latest.at),
            quiet_secs: quiet as u64,
            last_event: latest.newest_event.map(time),
            lag_secs: live_event.map(|event| latest.at.since(event)),
            rate,
            received: counts.received,
            parse_failures: counts.failed,
            unanalyzed,
            silent_after_secs: threshold.map(|secs| secs as u64),
        });
    }

    // A sender comes before its hosts, whose problem it often explains.
    all.sort_by_key(|source| (source.state, source.name != source.sender));
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unrecognized_log_is_degraded_but_test_messages_are_not() {
        assert!(is_degraded(RecordCounts { received: 20, failed: 0, unsupported: 20, routine: 0 }));
        assert!(is_degraded(RecordCounts { received: 3, failed: 1, unsupported: 0, routine: 0 }));
        assert!(!is_degraded(RecordCounts { received: 3, failed: 0, unsupported: 3, routine: 0 }));
    }

    #[test]
    fn routine_lines_do_not_degrade_a_source() {
        let counts = RecordCounts { received: 40, failed: 0, unsupported: 40, routine: 30 };
        assert!(!is_degraded(counts));
    }
}
