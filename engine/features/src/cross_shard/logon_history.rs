//! The logons of the last day, which show slow attacks and tell them from people.
//!
//! People who mistype log on afterwards, so they *recover*. An attacker does not. The history of a
//! source or a destination has accounts as its *members*, and that of an account has sources.

use super::attempts::Report;
use crate::sketch::{DistinctSketch, RotatingWindow};
use crate::source_state::TEN_MINUTES;
use crate::timelines::{PROFILE_SKEW, Timelines};
use domain::Timestamp;
use serde::{Deserialize, Serialize};

const DAY: f64 = 86_400.0;

/// The members whose failures are counted singly. The one with the fewest makes room for another.
const COUNTED_MEMBERS: usize = 16;

/// The failures that a logon explains as typos, and takes back.
const MAX_TYPOS: u32 = 9;

/// The share of members that log on, from which the others are taken for mistyped names.
const MIN_LEGITIMATE_SHARE: f32 = 0.8;

/// The accounts behind the address of a personal device: its user's, its own, an administrator's,
/// and those of the device that had the address before.
const MAX_DEVICE_MEMBERS: f32 = 6.0;

/// The accounts that log on from an address from which it counts as a gateway.
const MIN_GATEWAY_MEMBERS: f32 = 10.0;

/// The unexplained members after which a first logon may be an early hit of a spray.
const MIN_EARLY_FAILURES: f32 = 2.0;

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct Day {
    failed: DistinctSketch<4>,
    succeeded: DistinctSketch<8>,
    /// The members that have both failed and succeeded.
    recovered: DistinctSketch<4>,
    /// Fingerprints of members, with their failures since their last logon.
    failures: [(u16, u16); COUNTED_MEMBERS],
    /// The failures that name no member, as those of Postfix and of network sensors.
    unnamed: u16,
    /// The first logons that followed at least `MIN_EARLY_FAILURES` other members' failures.
    early_logons: u8,
}

impl Day {
    /// Returns the counter of `member` if it has one, or that of unnamed failures for `None`. A
    /// member's fingerprint is the low 16 bits of its hash.
    fn failures_of(&mut self, member: Option<u64>) -> Option<&mut u16> {
        let Some(member) = member else { return Some(&mut self.unnamed) };
        self.failures.iter_mut().find(|(id, _)| *id == member as u16).map(|(_, count)| count)
    }

    /// Changes a member's failures by `attempts`, which is negative if some are taken back.
    fn add_failures(&mut self, member: Option<u64>, attempts: i64) {
        if self.failures_of(member).is_none()
            && attempts > 0
            && let Some(member) = member
            && let Some(least) = self.failures.iter_mut().min_by_key(|(_, count)| *count)
        {
            *least = (member as u16, 0);
        }

        if let Some(count) = self.failures_of(member) {
            *count = (i64::from(*count) + attempts).clamp(0, u16::MAX.into()) as u16;
        }
    }
}

/// A history as one record sees it. A logon is described by the state before it.
#[derive(Clone, Copy, Default)]
pub(super) struct Summary {
    pub failures: f32,
    /// The members that failed.
    pub failed: f32,
    /// The members that failed and never logged on.
    pub unrecovered: f32,
    /// The share of failed members that logged on, or that of all members if it is high.
    pub recovered_ratio: f32,
    /// The logons in ten minutes.
    pub successes: f32,
    /// The first logons that followed other members' failures.
    pub early_logons: f32,
    /// The failures of the record's member since its last logon.
    pub own_failures: f32,
    /// Whether the record's member is one of a few that have logged on.
    pub is_own_device: bool,
    /// Whether many members have logged on, and few have only failed.
    pub is_gateway: bool,
    pub first_logon: Option<FirstLogon>,
    /// The failures that this logon explains as typos.
    pub typos: i64,
}

/// The circumstances of a member's first logon in a day.
#[derive(Clone, Copy)]
pub(super) struct FirstLogon {
    /// The failures that name no member.
    pub unnamed_failures: f32,
    /// The members that only failed, less those that logged on.
    pub unexplained: f32,
}

/// The logons of one source, account or destination.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct LogonHistory {
    days: RotatingWindow<Day>,
    failures: RotatingWindow<u32>,
    /// Successful logons per ten minutes.
    successes: RotatingWindow<u32>,
}

impl LogonHistory {
    pub(super) const TIMELINES: Timelines<Self> =
        Timelines { time: |history| history.days.started_at(), skew: PROFILE_SKEW };

    /// Adds a logon record and summarizes the history. `member` is a hash, or `None` if the record
    /// names none. `report` says how many new attempts the record stands for.
    pub(super) fn observe(
        &mut self,
        time: Timestamp,
        member: Option<u64>,
        report: Report,
    ) -> Summary {
        self.days.advance(time, DAY);
        self.failures.advance(time, DAY);
        self.successes.advance(time, TEN_MINUTES);

        self.failures.add(report.failures);
        self.days.now.add_failures(member, report.failures);
        if report.is_failure
            && let Some(member) = member
        {
            self.days.now.failed.add(member);
            if self.has_succeeded(member) {
                // Carry the success over into today, so that a device stays known while it retries
                // an old password.
                self.days.now.succeeded.add(member);
                self.days.now.recovered.add(member);
            }
        }

        let mut summary = self.summarize(member);
        if report.is_logon {
            self.add_logon(member, &mut summary);
        }
        summary
    }

    fn has_succeeded(&self, member: u64) -> bool {
        [&self.days.now, &self.days.before].iter().any(|day| day.succeeded.may_contain(member))
    }

    /// Estimates the number of members that logged on during this day or the previous one.
    fn succeeded(&self) -> f32 {
        self.days.now.succeeded.union_estimate(&self.days.before.succeeded).round()
    }

    /// Returns a member's counters of failures, for this day and the previous one.
    fn counts_of(&mut self, member: Option<u64>) -> impl Iterator<Item = &mut u16> {
        let RotatingWindow { now, before, .. } = &mut self.days;
        [now.failures_of(member), before.failures_of(member)].into_iter().flatten()
    }

    fn failures_of(&mut self, member: Option<u64>) -> u32 {
        self.counts_of(member).map(|count| u32::from(*count)).sum()
    }

    fn summarize(&mut self, member: Option<u64>) -> Summary {
        let RotatingWindow { now, before, .. } = &self.days;
        let failed = now.failed.union_estimate(&before.failed).round();
        let recovered = now.recovered.union_estimate(&before.recovered).round().min(failed);
        let unrecovered = failed - recovered;

        let succeeded = self.succeeded();
        let legitimate = succeeded / (succeeded + unrecovered).max(1.0);
        let is_mostly_legitimate = failed > 0.0 && legitimate >= MIN_LEGITIMATE_SHARE;

        Summary {
            failures: self.failures.total(),
            failed,
            unrecovered,
            recovered_ratio: if is_mostly_legitimate {
                legitimate
            } else {
                recovered / failed.max(1.0)
            },
            successes: self.successes.total(),
            early_logons: f32::from(now.early_logons) + f32::from(before.early_logons),
            is_own_device: succeeded <= MAX_DEVICE_MEMBERS
                && member.is_some_and(|member| self.has_succeeded(member)),
            is_gateway: succeeded >= MIN_GATEWAY_MEMBERS && legitimate >= MIN_LEGITIMATE_SHARE,
            own_failures: self.failures_of(member) as f32,
            ..Summary::default()
        }
    }

    /// Clears a member's failures. Returns their number if they were few enough to be typos, or 0.
    fn take_typos(&mut self, member: Option<u64>) -> i64 {
        let failures: u32 = self.counts_of(member).map(std::mem::take).map(u32::from).sum();
        if failures <= MAX_TYPOS { i64::from(failures) } else { 0 }
    }

    /// Records a successful logon, and completes its summary.
    fn add_logon(&mut self, member: Option<u64>, summary: &mut Summary) {
        self.successes.add(1);
        let unnamed = self.failures_of(None);
        if member.is_some_and(|member| !self.has_succeeded(member)) {
            let unexplained = (summary.unrecovered - self.succeeded()).max(0.0);
            summary.first_logon =
                Some(FirstLogon { unnamed_failures: unnamed as f32, unexplained });
            // If this member failed before, it is one of the unexplained itself.
            let others = unexplained - summary.own_failures.min(1.0);
            let early = &mut self.days.now.early_logons;
            *early = early.saturating_add((others >= MIN_EARLY_FAILURES).into());
        }

        if member.is_some() {
            summary.typos += self.take_typos(member);
        }
        // A logon also clears the unnamed failures, except that a known member's logon does not
        // explain a long series of them.
        if unnamed <= MAX_TYPOS || member.is_none() || summary.first_logon.is_some() {
            summary.typos += self.take_typos(None);
        }
        self.failures.add(-summary.typos);

        let Some(member) = member else { return };
        let RotatingWindow { now, before, .. } = &mut self.days;
        now.succeeded.add(member);
        if now.failed.may_contain(member) || before.failed.may_contain(member) {
            now.recovered.add(member);
        }
    }
}
