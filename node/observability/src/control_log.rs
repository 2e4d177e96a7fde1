//! Warnings and metrics for the limits of the control log that block new work when reached, and
//! for the API keys that expire soon.

use super::Metrics;
use crate::gauge;
use coordination::control_log::ControlLog;
use coordination::control_log::access::{AccessToken, TokenKind};
use coordination::control_log::limits::{MAX_API_KEYS, MAX_RUNS, MAX_STORED_RUNS};
use coordination::roles::Role;
use domain::{Text, Timestamp};
use formatting::{time, visible};

/// With this many unfinished runs, automatic runs that need approval no longer start.
pub const RUNS_HIGH_WATER: usize = MAX_RUNS / 2;

/// With this many runs in effect, the remaining room is reserved for runs that people start.
pub const IN_EFFECT_HIGH_WATER: usize = MAX_STORED_RUNS - MAX_RUNS;

/// With this many API keys, there is still time to revoke some before creating one fails.
const KEYS_HIGH_WATER: usize = MAX_API_KEYS * 9 / 10;

const DAY_SECS: f64 = 86_400.0;

/// The longest notice before a key expires: enough for a change on many shippers, despite holidays.
const MAX_NOTICE_SECS: f64 = 21.0 * DAY_SECS;

/// An API key that is near the end of its life.
pub struct ExpiringKey {
    pub name: Text,
    pub role: Role,
    pub until: Timestamp,
}

impl ExpiringKey {
    pub const ADVICE: &str = "give its users a new key (`watchfire access key`), and revoke it";
}

fn live_keys(log: &ControlLog, now: Timestamp) -> impl Iterator<Item = &AccessToken> {
    let tokens = log.access().tokens().values();
    tokens.filter(move |token| token.kind == TokenKind::Key && now < token.until)
}

/// Returns the keys in the last quarter of their life, or on its last day. A key that was issued
/// for less than a day is meant to lapse.
pub fn expiring_keys(log: &ControlLog, now: Timestamp) -> Vec<ExpiringKey> {
    let is_expiring = |key: &&AccessToken| {
        let life = key.until.since(key.since);
        life >= DAY_SECS && key.until.since(now) <= (life / 4.0).clamp(DAY_SECS, MAX_NOTICE_SECS)
    };
    let expiring = live_keys(log, now).filter(is_expiring);
    expiring
        .map(|key| ExpiringKey { name: key.name.clone(), role: key.role, until: key.until })
        .collect()
}

/// The usage of the control log's limited resources.
pub struct ControlLogUsage {
    unfinished_runs: usize,
    runs_in_effect: usize,
    keys: usize,
    expiring_keys: Vec<ExpiringKey>,
    level: u32,
}

impl ControlLogUsage {
    pub fn new(log: &ControlLog, now: Timestamp) -> Self {
        Self {
            unfinished_runs: log.runs().all().values().filter(|run| run.ended.is_none()).count(),
            runs_in_effect: log.runs().in_effect(now),
            keys: live_keys(log, now).count(),
            expiring_keys: expiring_keys(log, now),
            level: log.level().0,
        }
    }

    /// Returns a warning for each limit that is close.
    pub fn warnings(&self) -> Vec<String> {
        let Self { unfinished_runs: runs, runs_in_effect, keys, .. } = *self;
        let mut warnings = Vec::new();

        if runs >= RUNS_HIGH_WATER {
            warnings.push(format!(
                "{runs} playbook runs are unfinished (limit {MAX_RUNS}); at {RUNS_HIGH_WATER} or \
                 more, automatic runs that need approval do not start; approve or stop some \
                 (`watchfire respond list`)"
            ));
        }
        if runs_in_effect >= IN_EFFECT_HIGH_WATER {
            warnings.push(format!(
                "{runs_in_effect} playbook runs are in effect (limit {MAX_STORED_RUNS}), so \
                 automatic runs do not start; undo some (`watchfire respond undo`)"
            ));
        }
        if keys >= KEYS_HIGH_WATER {
            warnings
                .push(format!("{keys} API keys exist (limit {MAX_API_KEYS}); revoke unused ones"));
        }
        for ExpiringKey { name, until, .. } in &self.expiring_keys {
            let name = visible(name);
            let until = time(*until);
            warnings.push(format!("API key {name} expires at {until}; {}", ExpiringKey::ADVICE));
        }
        warnings
    }

    pub fn metrics(&self, out: &mut Metrics) {
        let runs = self.unfinished_runs as f64;
        out.one(gauge("runs_unfinished", "Unfinished playbook runs."), runs);
        out.one(gauge("api_keys", "Unexpired API keys."), self.keys as f64);
        let help = "API keys that are near the end of their life.";
        out.one(gauge("api_keys_expiring", help), self.expiring_keys.len() as f64);
        let help = "The feature level that all members are known to support.";
        out.one(gauge("cluster_feature_level", help), f64::from(self.level));
    }
}
