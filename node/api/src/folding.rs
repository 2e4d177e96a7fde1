//! Coalesces finding changes for event streams. Rapid changes to one finding become one event, and
//! bursts of similar findings become a count.

use super::limits::{FOLD, FOLDED};
use cluster::replication::Record;
use regions::threats::Status;
use std::collections::BTreeMap;
use std::time::Duration;
use threat::{Classification, Severity, Text, ThreatClass, ThreatId, Timestamp};

/// The attributes that make findings similar enough to be grouped.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Kind {
    pub class: ThreatClass,
    pub technique: Option<Text>,
    pub severity: Severity,
    pub status: Status,
    pub classification: Option<Classification>,
}

impl Kind {
    fn of(record: &Record) -> Self {
        let said = record.handling().and_then(|handling| handling.classification.get());
        Self {
            class: record.class,
            technique: record.technique.clone(),
            severity: record.gravity(),
            status: record.status(),
            classification: said.copied().flatten(),
        }
    }
}

/// Similar findings that changed within one window.
#[derive(Clone, Debug)]
pub struct Group {
    pub ids: Vec<ThreatId>,
    /// The earliest event time in the group.
    pub first_seen: Timestamp,
    /// The latest event time in the group.
    pub last_seen: Timestamp,
    /// The full finding, as long as the group has only one.
    only: Option<Record>,
    /// The end of the window.
    due: Duration,
}

/// A change that is ready to be published.
pub enum Change {
    /// The first finding of its group in a window; goes to all subscribers.
    First(Record),
    /// A later finding; goes to subscribers that disabled grouping.
    Each(Record),
    /// The only later finding in a window; goes to subscribers that use grouping.
    Only(Record),
    /// A group of later findings; goes to subscribers that use grouping.
    Many(Kind, Group),
}

/// Buffers changes until their window ends.
#[derive(Default)]
pub struct Folding {
    /// For each recently published finding: the end of its window and its latest pending change.
    later: BTreeMap<ThreatId, (Duration, Option<Record>)>,
    groups: BTreeMap<Kind, Group>,
}

impl Folding {
    /// Records changed findings. The first change to a finding is emitted immediately; further
    /// changes within [`COALESCE_WINDOW`] are emitted as one.
    pub fn changed(&mut self, records: Vec<Record>, now: Duration, mut tell: impl FnMut(Change)) {
        for record in records {
            match self.later.get_mut(&record.id) {
                Some((_, later)) => *later = Some(record),
                None => {
                    self.later.insert(record.id, (now + FOLD, None));
                    self.one(record, now, &mut tell);
                }
            }
        }
    }

    /// Emits the changes whose window has ended.
    pub fn tick(&mut self, now: Duration, mut tell: impl FnMut(Change)) {
        let mut due = Vec::new();
        self.later.retain(|_, (at, later)| {
            if now < *at {
                return true;
            }
            *at = now + FOLD;
            later.take().map(|record| due.push(record)).is_some()
        });
        due.into_iter().for_each(|record| self.one(record, now, &mut tell));
        let over = self.groups.extract_if(.., |_, group| group.due <= now);
        for (kind, mut group) in over.filter(|(_, group)| !group.ids.is_empty()) {
            tell(match group.only.take() {
                Some(record) => Change::Only(record),
                None => Change::Many(kind, group),
            });
        }
    }

    fn one(&mut self, record: Record, now: Duration, tell: &mut impl FnMut(Change)) {
        let kind = Kind::of(&record);
        let (first_seen, last_seen) = (record.first_seen, record.last_seen);
        let Some(group) = self.groups.get_mut(&kind) else {
            let (ids, only) = (Vec::new(), None);
            let group = Group { ids, first_seen, last_seen, only, due: now + FOLD };
            self.groups.insert(kind, group);
            return tell(Change::First(record));
        };
        if group.ids.is_empty() {
            (group.first_seen, group.last_seen) = (first_seen, last_seen);
        }
        group.ids.push(record.id);
        group.first_seen = group.first_seen.min(first_seen);
        group.last_seen = group.last_seen.max(last_seen);
        group.only = Some(&record).filter(|_| group.ids.len() == 1).cloned();
        tell(Change::Each(record));
        if group.ids.len() >= FOLDED {
            let full = Group { ids: std::mem::take(&mut group.ids), only: None, ..*group };
            tell(Change::Many(kind, full));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use regions::threats::Count;
    use std::cell::RefCell;
    use threat::Threat;
    use threat::entity::{Entity, Host};
    use threat::threats::Indicators;

    fn scan(host: u8, verdicts: u64) -> Record {
        let entity = Entity::Host(Host::parse(&format!("10.0.0.{host}")));
        let seen = Timestamp::from_micros(i64::from(host));
        let threat = Threat {
            id: ThreatId::of(&entity, ThreatClass::Scan, 0),
            entity,
            class: ThreatClass::Scan,
            technique: None,
            severity: Severity::High,
            score: 1.0,
            first_seen: seen,
            last_seen: seen,
            count: verdicts,
            targets: Indicators::default(),
            rules: Indicators::default(),
            voters: BTreeMap::new(),
            missing: BTreeMap::new(),
            labels: Indicators::default(),
        };
        Record::of(&threat, Count { source: 1, segment: 0, offset: verdicts, verdicts })
    }

    #[test]
    fn much_of_a_kind_is_told_as_a_number_and_each_once_to_who_wants_it() {
        let (first, each, many) = (RefCell::new(0), RefCell::new(Vec::new()), RefCell::new(0));
        let tell = |change| match change {
            Change::First(_) => *first.borrow_mut() += 1,
            Change::Each(record) => each.borrow_mut().push((record.id, record.verdicts())),
            Change::Only(_) => *many.borrow_mut() += 1,
            Change::Many(_, group) => *many.borrow_mut() += group.ids.len(),
        };
        let mut folding = Folding::default();
        let at = Duration::from_millis;
        folding.changed((1..=200).map(|host| scan(host, 1)).collect(), at(0), tell);
        assert_eq!((*first.borrow(), each.borrow().len(), *many.borrow()), (1, 199, 0));
        // The second finding changes twice within the window, which yields one more event.
        folding.changed(vec![scan(2, 2)], at(1_000), tell);
        folding.changed(vec![scan(2, 3)], at(2_000), tell);
        folding.tick(at(4_999), tell);
        assert_eq!((each.borrow().len(), *many.borrow()), (199, 0));
        folding.tick(at(5_000), tell);
        assert_eq!((each.borrow().last().unwrap().1, *many.borrow()), (3, 200));
        // Once a group is flushed, the next similar finding starts a new one.
        folding.tick(at(10_000), tell);
        assert!(folding.groups.is_empty() && folding.later.is_empty());
        folding.changed(vec![scan(2, 4)], at(10_001), tell);
        assert_eq!((*first.borrow(), *many.borrow()), (2, 200));
    }
}
