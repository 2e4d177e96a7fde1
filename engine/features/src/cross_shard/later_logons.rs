//! Recognizes a break-in whose successful logon was delivered before its failures.
//!
//! The logon was judged without them, so the late failures report it instead. Logs in order never
//! set these fields.

use super::CrossShardState;
use super::logon_history::Summary;
use crate::source_state::TEN_MINUTES;
use crate::window_fields::{WindowField, WindowValues};
use domain::{Event, Timestamp};

const DAY: f64 = 86_400.0;

/// The earliest known logon of an account from a source, with its failures before that.
#[derive(Clone, Copy, Default)]
pub(super) struct FirstLogon {
    time: Timestamp,
    failures_10m: f32,
    failures_1d: f32,
}

impl CrossShardState {
    /// Remembers a logon if it is the first of its `pair` of source and account. Its `window` must
    /// be complete.
    pub(super) fn note_logon(
        &mut self,
        pair: u64,
        event: &Event,
        history: &Summary,
        window: &WindowValues,
    ) {
        let is_earlier = self.first_logons.peek(pair).is_some_and(|known| event.time < known.time);
        if history.first_logon.is_some() || is_earlier {
            *self.first_logons.touch(pair) = FirstLogon {
                time: event.time,
                failures_10m: window.get(WindowField::AuthSuccessesAfterFailures),
                failures_1d: history.own_failures,
            };
        }
    }

    /// Counts new `failures` of a `pair` if they precede a logon that has already been seen.
    pub(super) fn count_late_failures(
        &mut self,
        pair: u64,
        event: &Event,
        failures: i64,
        window: &mut WindowValues,
    ) {
        let Some(logon) = self.first_logons.get(pair) else { return };
        let lead = logon.time.since(event.time);
        if failures <= 0 || lead <= 0.0 || lead > DAY {
            return;
        }

        logon.failures_1d += failures as f32;
        if lead <= TEN_MINUTES {
            logon.failures_10m += failures as f32;
        }
        window.set(WindowField::AuthFailuresBeforeKnownLogon10m, logon.failures_10m);
        window.set(WindowField::AuthFailuresBeforeKnownLogon1d, logon.failures_1d);
    }
}
