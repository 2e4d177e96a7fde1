//! A source's logons in the last day, which show slow attacks and tell them from people.
//!
//! People who mistype log on afterwards, so their accounts *recover*. An attacker's do not.

use super::attempts::text_hash;
use crate::features::sketch::{DistinctSketch, RotatingWindow};
use crate::features::source_state::TEN_MINUTES;
use crate::features::timelines::{PROFILE_SKEW, Timelines};
use crate::window_fields::{WindowField as W, WindowValues};
use domain::Event;
use domain::event::{AuthActivity, AuthOutcome, Authentication};
use serde::{Deserialize, Serialize};

const DAY: f64 = 86_400.0;

/// The accounts whose failures are counted singly. The one with the fewest makes room for another.
const COUNTED_ACCOUNTS: usize = 8;

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct Day {
    failed: DistinctSketch<4>,
    succeeded: DistinctSketch<8>,
    /// The accounts that have both failed and succeeded.
    recovered: DistinctSketch<4>,
    /// Fingerprints of accounts, with their failures since their last logon.
    failures: [(u16, u16); COUNTED_ACCOUNTS],
}

impl Day {
    fn failures_of(&mut self, account: u64) -> Option<&mut u16> {
        self.failures.iter_mut().find(|it| it.0 == account as u16).map(|(_, count)| count)
    }

    fn add_failures(&mut self, account: u64, attempts: i64) {
        self.failed.add(account);
        if self.failures_of(account).is_none()
            && let Some(least) = self.failures.iter_mut().min_by_key(|(_, count)| *count)
        {
            *least = (account as u16, 0);
        }
        if let Some(count) = self.failures_of(account) {
            *count = (i64::from(*count) + attempts).clamp(0, u16::MAX.into()) as u16;
        }
    }
}

/// The logons of one source.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(in crate::features) struct LogonHistory {
    days: RotatingWindow<Day>,
    failures: RotatingWindow<u32>,
    /// Successful logons per ten minutes.
    successes: RotatingWindow<u32>,
}

impl LogonHistory {
    pub(super) const TIMELINES: Timelines<Self> =
        Timelines { time: |it| it.days.started_at(), skew: PROFILE_SKEW };

    /// Records an event that changes the failed attempts by `failures`. `w` must already have the
    /// source's failures in ten minutes. A success is described by the state before it.
    pub(super) fn observe(
        &mut self,
        event: &Event,
        auth: &Authentication,
        failures: i64,
        w: &mut WindowValues,
    ) {
        self.days.advance(event.time, DAY);
        self.failures.advance(event.time, DAY);
        self.successes.advance(event.time, TEN_MINUTES);
        self.failures.add(failures);
        let account = event.user.as_deref().map(|name| text_hash(Some(name)));
        if let Some(account) = account.filter(|_| auth.outcome == AuthOutcome::Failure) {
            self.days.now.add_failures(account, failures);
            if self.has_succeeded(account) {
                self.days.now.recovered.add(account);
            }
        }
        let unrecovered = self.describe(w);
        if (auth.outcome, auth.activity) == (AuthOutcome::Success, AuthActivity::Logon) {
            self.successes.add(1);
            account.into_iter().for_each(|account| self.add_logon(account, unrecovered, w));
        }
    }

    fn has_succeeded(&self, account: u64) -> bool {
        [&self.days.now, &self.days.before].iter().any(|day| day.succeeded.may_contain(account))
    }

    /// Sets the source's fields, and returns the number of accounts that have not recovered.
    fn describe(&self, w: &mut WindowValues) -> f32 {
        let (now, before) = (&self.days.now, &self.days.before);
        let failed = now.failed.union_estimate(&before.failed).round();
        let recovered = now.recovered.union_estimate(&before.recovered).round().min(failed);
        let recovered_ratio = recovered / failed.max(1.0);
        let successes = self.successes.total();
        let success_ratio = successes / (successes + w.get(W::AuthFailuresSrc10m)).max(1.0);
        // One busy account must not excuse the failures of others.
        let most = if failed > 0.0 { recovered_ratio } else { 1.0 };
        w.set(W::AuthSuccessRatioSrc10m, success_ratio.min(most));
        w.set(W::AuthFailuresSrc1d, self.failures.total());
        w.set(W::AuthFailedUsersSrc1d, failed);
        w.set(W::AuthRecoveredRatioSrc1d, recovered_ratio);
        failed - recovered
    }

    fn add_logon(&mut self, account: u64, unrecovered: f32, w: &mut WindowValues) {
        let is_first = !self.has_succeeded(account);
        let RotatingWindow { now, before, .. } = &mut self.days;
        let counts = [now.failures_of(account), before.failures_of(account)];
        let failures: f32 = counts.into_iter().flatten().map(std::mem::take).map(f32::from).sum();
        if is_first {
            let known = now.succeeded.union_estimate(&before.succeeded).round();
            w.set(W::AuthFailuresBeforeLogon, failures);
            w.set(W::AuthFailedUsersBeforeLogon, (unrecovered - known).max(0.0));
        }
        now.succeeded.add(account);
        if now.failed.may_contain(account) || before.failed.may_contain(account) {
            now.recovered.add(account);
        }
    }
}
