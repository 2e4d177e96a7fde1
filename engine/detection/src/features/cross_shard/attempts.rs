//! Counts logon attempts instead of log lines.
//!
//! One wrong password gives a line from each PAM module, one from sshd and one when the connection
//! closes, seconds apart. Each of these *reporters* logs an attempt at most once, so the number of
//! attempts is the greatest count of any reporter.

use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::{AuthActivity, AuthOutcome, Authentication, Value};
use domain::{Event, Timestamp};
use serde::{Deserialize, Serialize};

/// The untyped fields that identify a report: the logging process and the audit record's type.
pub(in crate::features) const REPORT_FIELDS: [&str; 2] = ["pid", "type"];

/// The pause after which reports describe new attempts: sshd's default `LoginGraceTime`.
const IDLE_SECONDS: f64 = 120.0;

/// The reporters that are told apart. Further ones share the last slot.
const MAX_REPORTERS: usize = 8;

/// The attempts by which a reporter may lag, so that a rare one is not ignored for good.
const MAX_LAG: u32 = 20;

/// The latest records among which a duplicate is recognized.
const REMEMBERED_RECORDS: usize = 16;

/// Reporters whose failure may precede the success of the same attempt: `pam_unix` rejects every
/// directory account, and an agent offers its keys until one fits.
const PAM_UNIX: u32 = 1;
const KEY_OFFER: u32 = 2;

/// The reporter of one line per connection, such as `Invalid user`.
const CONNECTION: u32 = 3;

/// The reports of one source's latest attempts at one service.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(in crate::features) struct Attempts {
    latest: Timestamp,
    /// Each reporter's ID and count.
    reporters: [(u32, u32); MAX_REPORTERS],
    /// The source port of the connection that last offered a key.
    key_port: Option<u16>,
    /// Fingerprints of records, newest first.
    records: [u32; REMEMBERED_RECORDS],
}

pub(super) fn text_hash(text: Option<&str>) -> u64 {
    text.map_or(0, |text| mix64(hash_bytes(text.as_bytes())))
}

fn reporter(event: &Event, auth: &Authentication, port: Option<u16>) -> u32 {
    let record_type = event.extra(REPORT_FIELDS[1]).and_then(Value::as_str);
    match (auth.method.as_deref(), record_type) {
        _ if event.origin.product != "linux" => CONNECTION,
        (Some("publickey"), _) => KEY_OFFER,
        (None, None) if port.is_none() && !auth.invalid_user => PAM_UNIX,
        (None, None) => CONNECTION,
        (method, kind) => (mix64(text_hash(method)) ^ text_hash(kind)) as u32 | 1 << 31,
    }
}

impl Attempts {
    /// Returns the change in failed attempts, which is negative if a success explains one.
    pub(super) fn observe(&mut self, event: &Event, auth: &Authentication) -> i64 {
        if event.time.since(self.latest).abs() > IDLE_SECONDS {
            *self = Self::default();
        }
        self.latest = event.time;
        let before = self.count();
        match (auth.outcome, auth.activity) {
            (AuthOutcome::Failure, _) => self.add_failure(event, auth),
            (AuthOutcome::Success, AuthActivity::Logon) => {
                let tentative = self.reporters.iter_mut().filter(|it| it.0 <= KEY_OFFER);
                tentative.for_each(|(_, count)| *count = count.saturating_sub(1));
            }
            _ => {}
        }
        i64::from(self.count()) - i64::from(before)
    }

    fn count(&self) -> u32 {
        self.reporters.iter().map(|(_, count)| *count).max().unwrap_or(0)
    }

    fn add_failure(&mut self, event: &Event, auth: &Authentication) {
        let port = event.src.as_ref().and_then(|src| src.port);
        let id = reporter(event, auth, port);
        let is_further_key = id == KEY_OFFER
            && port.is_some()
            && std::mem::replace(&mut self.key_port, port) == port;
        if is_further_key || auth.attempts <= 1 && self.is_duplicate(event, id, port) {
            return;
        }
        let least = self.count().saturating_sub(MAX_LAG);
        let slot = self.reporters.iter().position(|(known, _)| *known == id || *known == 0);
        let (known, count) = &mut self.reporters[slot.unwrap_or(MAX_REPORTERS - 1)];
        (*known, *count) = (id, least.max(*count).saturating_add(auth.attempts.max(1)));
    }

    /// Returns whether a record is the second copy of one, as when two collectors forward a log. A
    /// third copy counts again, because fast attempts in one connection look alike.
    fn is_duplicate(&mut self, event: &Event, reporter: u32, port: Option<u16>) -> bool {
        let connection = match (port, event.extra(REPORT_FIELDS[0])) {
            (Some(port), _) if port != 0 => u64::from(port),
            (_, Some(Value::Int(pid))) => *pid as u64,
            _ => return false,
        };
        let parts = [connection, reporter.into(), text_hash(event.user.as_deref())];
        let hash = parts.into_iter().fold(event.time.micros() as u64, |all, it| mix64(all) ^ it);
        let fingerprint = mix64(hash) as u32 | 1;
        if let Some(known) = self.records.iter_mut().find(|known| **known == fingerprint) {
            *known = 0;
            return true;
        }
        self.records.rotate_right(1);
        self.records[0] = fingerprint;
        false
    }
}
