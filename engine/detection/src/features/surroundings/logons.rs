//! Per-source logon state, with deduplication of failures that several logs report.

use crate::features::sketch::{Distinct, Halves};
use crate::features::source_state::{HOUR, TEN_MINUTES};
use serde::{Deserialize, Serialize};
use threat::entity::hash_bytes;
use threat::entropy::mix64;
use threat::event::Authentication;
use threat::{Event, SourceId, Timestamp};

/// Reports within this many seconds describe the same attempts. Both sshd and PAM log each attempt,
/// and a network sensor sees it too.
const SAME_ATTEMPTS: f64 = 1.0;

/// Number of reporters tracked within that interval. Further ones share the last slot.
const WITNESSES: usize = 6;

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(in crate::features) struct LogonSource {
    pub(super) failures: Halves<u32>,
    failures_long: Halves<u32>,
    /// Start of the current deduplication interval.
    last_failure: Timestamp,
    pub(super) users: Halves<Distinct<2>>,
}

/// The failures reported for one source within [`DEDUP_SECONDS`].
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(in crate::features) struct Witnesses {
    /// `(reporter, failures)` pairs.
    by: [(u32, u32); WITNESSES],
    /// The highest count from any one reporter.
    most: u32,
}

impl Witnesses {
    /// Adds `attempts` from `reporter` and returns how many are new. Each reporter logs an attempt
    /// once, so the true count is the maximum over reporters.
    fn new_attempts(&mut self, witness: u32, attempts: u32) -> u32 {
        let place = self.by.iter().position(|(who, told)| *who == witness || *told == 0);
        let (who, told) = &mut self.by[place.unwrap_or(WITNESSES - 1)];
        *who = witness;
        *told = told.saturating_add(attempts);
        let new = told.saturating_sub(self.most);
        self.most += new;
        new
    }
}

impl LogonSource {
    pub(super) fn observe(&mut self, event: &Event) {
        self.failures.turn(event.time, TEN_MINUTES);
        self.failures_long.turn(event.time, HOUR);
        self.users.turn(event.time, TEN_MINUTES);
        if let Some(user) = &event.user {
            self.users.now.add(hash_bytes(user.as_bytes()));
        }
    }

    /// Records a reported failure. The windows must already be advanced.
    pub(super) fn fail(
        &mut self,
        told: &mut Witnesses,
        log: SourceId,
        event: &Event,
        auth: &Authentication,
    ) {
        if event.time.since(self.last_failure).abs() >= SAME_ATTEMPTS {
            (self.last_failure, *told) = (event.time, Witnesses::default());
        }
        let new = told.new_attempts(witness(log, event, auth), auth.attempts.max(1));
        for failures in [&mut self.failures, &mut self.failures_long] {
            failures.now = failures.now.saturating_add(new);
        }
    }

    /// Returns the number of failures in the one-hour window.
    pub(super) fn failures_long(&self) -> f32 {
        self.failures_long.total()
    }
}

/// Identifies the reporter of a failure by its log and message type.
fn witness(log: SourceId, event: &Event, auth: &Authentication) -> u32 {
    let port = event.src.as_ref().is_some_and(|src| src.port.is_some());
    let kind = u64::from(port) | u64::from(auth.invalid_user) << 1;
    let texts = [Some(&event.origin.product), auth.service.as_ref(), auth.method.as_ref()];
    let all = texts.into_iter().fold(mix64(u64::from(log.0) << 2 | kind), |all, text| {
        mix64(all ^ text.map_or(0, |text| hash_bytes(text.as_bytes())))
    });
    (all >> 32) as u32
}

#[cfg(test)]
mod tests {
    use crate::features::surroundings::Surroundings;
    use crate::rules::window_fields::WindowField;
    use threat::event::{Authentication, Origin, Outcome};
    use threat::{Body, Endpoint, Event, EventBatch, Host, Timestamp};

    /// Builds a failed logon from one source, as one message type reports it.
    fn failure(at: f64, method: Option<&str>) -> Event {
        let time = Timestamp::from_micros(1_700_000_000_000_000).plus_secs(at);
        let body = Authentication {
            outcome: Outcome::Failure,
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
        let around = Surroundings::default().observe(&EventBatch { events, ..Default::default() });
        around.last().unwrap().window.get(WindowField::AuthFailuresSrc10m)
    }

    #[test]
    fn an_attempt_of_which_several_tell_counts_once() {
        let told = |at| [failure(at, None), failure(at + 0.1, Some("password"))];
        assert_eq!(counted([told(0.0), told(5.0), told(9.0)].concat()), 3.0);
    }

    #[test]
    fn fast_guessing_counts_whole() {
        let each = |n: u32| failure(f64::from(n) / 30.0, Some("password"));
        assert_eq!(counted((0..90).map(each).collect()), 90.0);
        let both = |n: u32| [failure(f64::from(n) / 30.0, None), each(n)];
        assert_eq!(counted((0..90).flat_map(both).collect()), 90.0);
    }
}
