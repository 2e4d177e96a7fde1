//! Per-source logon state, with deduplication of failures that several logs report.

use super::attempts::text_hash;
use crate::sketch::{DistinctSketch, RotatingWindow};
use crate::source_state::{HOUR, TEN_MINUTES};
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::Authentication;
use domain::{Endpoint, Event, Host, SourceId, Timestamp};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;

/// Reports within this many seconds describe the same attempts. A service and the audit daemon
/// both log an attempt, and a network sensor sees it too.
const DEDUP_SECONDS: f64 = 1.0;

/// Number of reporters tracked within that interval. Further ones share the last slot.
const MAX_REPORTERS: usize = 6;

/// A source's failed logons per ten minutes and per hour, and the accounts that it tried.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct LogonSource {
    pub(super) failures: RotatingWindow<u32>,
    failures_long: RotatingWindow<u32>,
    /// Start of the current deduplication interval.
    pub(super) last_failure: Timestamp,
    pub(super) users: RotatingWindow<DistinctSketch<2>>,
}

/// The failures reported for one source within [`DEDUP_SECONDS`].
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct FailureReports {
    /// `(reporter, failures)` pairs.
    by: [(u32, u32); MAX_REPORTERS],
    /// The highest count from any one reporter.
    #[serde(rename = "most")]
    max: u32,
}

impl FailureReports {
    /// Adds `attempts` from `reporter` and returns how many are new. Each reporter logs an attempt
    /// once, so the true count is the maximum over reporters.
    fn new_attempts(&mut self, reporter: u32, attempts: u32) -> u32 {
        let slot = self.by.iter().position(|(id, count)| *id == reporter || *count == 0);
        let (id, count) = &mut self.by[slot.unwrap_or(MAX_REPORTERS - 1)];
        *id = reporter;
        *count = count.saturating_add(attempts);

        let new = count.saturating_sub(self.max);
        self.max += new;
        new
    }
}

impl LogonSource {
    /// Moves the windows to the event's time, and notes the account that it tries.
    pub(super) fn observe(&mut self, event: &Event) {
        self.failures.advance(event.time, TEN_MINUTES);
        self.failures_long.advance(event.time, HOUR);
        self.users.advance(event.time, TEN_MINUTES);
        if let Some(user) = &event.user {
            self.users.now.add(hash_bytes(user.as_bytes()));
        }
    }

    /// Records a change in the failed attempts that one log reports, and returns the part that no
    /// other log has. The windows must already be advanced.
    pub(super) fn record_failures(
        &mut self,
        reports: &mut FailureReports,
        reporter: u32,
        event: &Event,
        mut change: i64,
    ) -> i64 {
        if event.time.since(self.last_failure).abs() >= DEDUP_SECONDS {
            self.last_failure = event.time;
            *reports = FailureReports::default();
        }

        // A negative change takes back failures of an attempt that succeeded after all, as when an
        // SSH agent offers keys until one fits. It is not deduplicated.
        if let Ok(attempts) = u32::try_from(change) {
            change = reports.new_attempts(reporter, attempts).into();
        }
        self.add_failures(change);
        change
    }

    pub(super) fn add_failures(&mut self, change: i64) {
        self.failures.add(change);
        self.failures_long.add(change);
    }

    pub(super) fn failures_long(&self) -> f32 {
        self.failures_long.total()
    }
}

/// Identifies the reporter of a failure by its log and service.
pub(super) fn reporter_id(log: SourceId, event: &Event, auth: &Authentication) -> u32 {
    let mut hash = mix64(log.0.into());
    for text in [Some(event.origin.product.as_str()), auth.service.as_deref()] {
        hash = mix64(hash ^ text_hash(text));
    }
    (hash >> 32) as u32
}

/// Identifies the source of a logon. An external IPv6 host can use any address of its /64.
pub(crate) fn network_hash(event: &Event, src: &Endpoint) -> u64 {
    match src.host {
        Host::Ip(IpAddr::V6(address)) if !event.is_src_internal() => {
            mix64((address.to_bits() >> 64) as u64)
        }
        _ => src.host.hash64(),
    }
}

#[cfg(test)]
mod tests {
    use crate::cross_shard::CrossShardState;
    use crate::window_fields::WindowField;
    use domain::event::{AuthOutcome, Authentication, Origin};
    use domain::{Body, Endpoint, Event, EventBatch, Host, Timestamp};

    /// Builds a failed logon from one source, as one message type reports it.
    fn failure(at: f64, method: Option<&str>) -> Event {
        let time = Timestamp::from_micros(1_700_000_000_000_000).plus_secs(at);
        let body = Authentication {
            outcome: AuthOutcome::Failure,
            service: Some("sshd".into()),
            method: method.map(Into::into),
            attempts: 1,
            ..Authentication::default()
        };
        let mut event =
            Event::new(time, Origin::new("linux", "sshd"), Body::Authentication(Box::new(body)));
        event.src = Some(Endpoint { host: Host::parse("203.0.113.7"), port: None });
        event
    }

    fn counted(events: Vec<Event>) -> f32 {
        let contexts =
            CrossShardState::default().observe(&EventBatch { events, ..Default::default() });
        contexts.last().unwrap().window.get(WindowField::AuthFailuresSrc10m)
    }

    #[test]
    fn attempt_with_several_reports_counts_once() {
        let reports = |at| [failure(at, None), failure(at + 0.1, Some("password"))];
        assert_eq!(counted([reports(0.0), reports(5.0), reports(9.0)].concat()), 3.0);
    }

    #[test]
    fn rapid_attempts_are_all_counted() {
        let each = |n: u32| failure(f64::from(n) / 30.0, Some("password"));
        assert_eq!(counted((0..90).map(each).collect()), 90.0);
        let both = |n: u32| [failure(f64::from(n) / 30.0, None), each(n)];
        assert_eq!(counted((0..90).flat_map(both).collect()), 90.0);
    }
}
