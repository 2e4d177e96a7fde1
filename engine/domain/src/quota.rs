//! Fair-share admission to a finding table that all senders and classes share.
//!
//! The first three quarters of the table are open to all. Beyond that, a sender that holds its
//! share for a kind of finding gets no more. In the last eighth, neither does a kind that holds its
//! share. All shares together are smaller than that eighth, so every kind always has capacity.
//! The rest of that eighth is a reserve for Critical findings, which no other finding can use up.
use crate::{FindingClass, Severity};
use std::collections::BTreeMap;

/// A share is the table's capacity divided by this. The 38 kinds (19 classes, severe or not) then
/// hold under an eighth of it with one share each.
const SHARES: usize = 400;

/// The smallest share, so that small tables are simply first come, first served.
const MIN_SHARE: usize = 250;

/// The reserve for Critical findings is the table's capacity divided by this.
const CRITICAL_RESERVE_DIVISOR: usize = 40;

/// A class, and whether the severity is at least high: noise must not crowd out severe findings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Kind {
    class: FindingClass,
    is_severe: bool,
}

/// The account to which a finding's space is charged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct QuotaHolder {
    sender: u64,
    kind: Kind,
    is_critical: bool,
}

impl QuotaHolder {
    /// Returns the holder of a finding from the source `sender`.
    pub fn new(sender: u64, class: FindingClass, severity: Severity) -> Self {
        let kind = Kind { class, is_severe: severity >= Severity::High };
        Self { sender, kind, is_critical: severity == Severity::Critical }
    }
}

/// The usage of a finding table, by holder.
#[derive(Clone, Debug)]
pub struct Quota {
    capacity: usize,
    used: usize,
    used_by_critical: usize,
    by_holder: BTreeMap<QuotaHolder, usize>,
    by_kind: BTreeMap<Kind, usize>,
}

impl Quota {
    pub const fn new(capacity: usize) -> Self {
        Self {
            capacity,
            used: 0,
            used_by_critical: 0,
            by_holder: BTreeMap::new(),
            by_kind: BTreeMap::new(),
        }
    }

    /// Returns whether `holder` may add a finding. The table checks its own capacity.
    pub fn admits(&self, holder: QuotaHolder) -> bool {
        if holder.is_critical && self.used_by_critical < self.capacity / CRITICAL_RESERVE_DIVISOR {
            return true;
        }

        let share = (self.capacity / SHARES).max(MIN_SHARE);
        let is_under_share = |held: Option<&usize>| held.is_none_or(|held| *held < share);

        let is_open_to_all_senders = self.used < self.capacity / 4 * 3;
        let is_open_to_all_kinds = self.used < self.capacity / 8 * 7;
        (is_open_to_all_senders || is_under_share(self.by_holder.get(&holder)))
            && (is_open_to_all_kinds || is_under_share(self.by_kind.get(&holder.kind)))
    }

    /// Returns whether half of the table is in use, so that its owner should make room before
    /// findings are refused.
    pub const fn is_half_full(&self) -> bool {
        self.used >= self.capacity / 2
    }

    /// Records that `holder` occupies `units` more of the capacity. A finding is one unit, or
    /// several if its table charges by size.
    pub fn charge(&mut self, holder: QuotaHolder, units: usize) {
        self.used += units;
        self.used_by_critical += if holder.is_critical { units } else { 0 };
        *self.by_holder.entry(holder).or_default() += units;
        *self.by_kind.entry(holder.kind).or_default() += units;
    }

    /// Releases `units` that were charged to `holder`.
    pub fn release(&mut self, holder: QuotaHolder, units: usize) {
        self.used = self.used.saturating_sub(units);
        if holder.is_critical {
            self.used_by_critical = self.used_by_critical.saturating_sub(units);
        }
        subtract(&mut self.by_holder, holder, units);
        subtract(&mut self.by_kind, holder.kind, units);
    }
}

fn subtract<K: Ord>(accounts: &mut BTreeMap<K, usize>, key: K, units: usize) {
    match accounts.get_mut(&key) {
        Some(held) if *held > units => *held -= units,
        _ => drop(accounts.remove(&key)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CAPACITY: usize = 100_000;

    fn fill(quota: &mut Quota, holder: QuotaHolder) -> usize {
        let before = quota.used;
        while quota.admits(holder) {
            quota.charge(holder, 1);
        }
        quota.used - before
    }

    fn kinds(sender: u64) -> impl Iterator<Item = QuotaHolder> {
        let levels = move |class| {
            [Severity::Low, Severity::High]
                .map(|severity| QuotaHolder::new(sender, class, severity))
        };
        FindingClass::ALL.into_iter().flat_map(levels)
    }

    #[test]
    fn one_sender_leaves_room_for_the_same_class_from_another() {
        let mut quota = Quota::new(CAPACITY);
        kinds(1).for_each(|holder| _ = fill(&mut quota, holder));
        assert_eq!(fill(&mut quota, QuotaHolder::new(2, FindingClass::Scan, Severity::Low)), 250);
    }

    #[test]
    fn one_class_from_many_senders_leaves_room_for_every_other_kind() {
        let mut quota = Quota::new(CAPACITY);
        for sender in 0..1_000 {
            fill(&mut quota, QuotaHolder::new(sender, FindingClass::Scan, Severity::Low));
        }
        assert!(kinds(0).skip(1).all(|holder| fill(&mut quota, holder) == 250));
        assert!(quota.used < CAPACITY);
    }

    #[test]
    fn released_capacity_is_available_again() {
        let (mut quota, holder) = (Quota::new(CAPACITY), kinds(1).next().unwrap());
        let held = fill(&mut quota, holder);
        quota.release(holder, held);
        assert!(quota.by_holder.is_empty());
        assert_eq!(fill(&mut quota, holder), held);
    }

    #[test]
    fn severe_background_leaves_room_for_a_break_in() {
        let mut quota = Quota::new(1_000_000);
        let guessing = QuotaHolder::new(1, FindingClass::BruteForce, Severity::High);
        while quota.admits(guessing) {
            quota.charge(guessing, 100);
        }

        assert!(quota.admits(QuotaHolder::new(1, FindingClass::BruteForce, Severity::Critical)));
    }
}
