//! Data quality monitoring: detects when a source's records change from the start of the run.
//!
//! The first [`REFERENCE_SIZE`] observations of each event class form the baseline. After that, the
//! monitor checks:
//! - nulls: fields missing from record kinds that normally have them;
//! - range: extreme values, or a shift of most values;
//! - cardinality: a single constant value, or many new values;
//! - freshness: gaps, silence, and event times that run backwards, stall or jump ahead;
//! - the fraction of malformed records.
//!
//! A change must be both significant and material. The null hypothesis is a rate of up to three
//! times the baseline, or the floor defined in `reference`. An e-detector (`rate`) tests it with
//! the run length [`FALSE_ALARM_RUN_LENGTH`], Bonferroni-corrected over all checks of a class.
//!
//! Records are not independent. Busy entities are therefore subsampled (`class`), violations must
//! come from several entities, and missing fields are checked per record kind, such as a
//! connection's protocol and state. A scan changes the mix of kinds, not the fields within a kind.
//! For a source with few machines, shifts in most values reflect those machines' behaviour and are
//! not checked.

mod check;
mod class;
mod fields;
mod freshness;
mod note;
mod rate;
mod reference;
#[cfg(test)]
mod tests;

pub use note::{Change, Note};

use check::Notes;
use class::{ClassWatch, tell_gap};
use freshness::{Course, Step};
use rate::{Rate, at_most};
use std::collections::BTreeMap;
use threat::{EventBatch, EventClass, IntakeCounts, Timestamp};

/// Number of observations in a class's baseline. A thousand bound the rate of anything unseen at
/// 0.6%, below the reporting floor, and arrive within minutes.
pub const REFERENCE: usize = 1_000;

/// Average number of observations per class between false alarms.
pub const FALSE_ALARM_EVERY: f64 = 1e6;

/// Rate of malformed records or stray timestamps that is always tolerated.
const TOLERATED: f64 = 0.01;

/// Multiple of the baseline malformed rate that is tolerated.
const TIMES: f64 = 3.0;

/// The data quality monitor of one source.
#[derive(Clone, Debug)]
pub struct Quality {
    classes: [Option<Box<ClassWatch>>; EventClass::ALL.len()],
    course: Course,
    gap: Option<usize>,
    strays: Watched,
    furthest: f64,
    malformed: Watched,
    counts: Option<IntakeCounts>,
    /// Number of baseline records, and how many of them were malformed.
    before: (usize, usize),
    notes: Notes,
}

/// A rate detector and the index of its issue.
#[derive(Clone, Debug)]
struct Watched {
    rate: Rate,
    note: Option<usize>,
}

impl Watched {
    fn new(tolerated: f64) -> Self {
        Self { rate: Rate::new(tolerated, FALSE_ALARM_EVERY, 1), note: None }
    }

    /// Observes `seen` records at one time, of which `cases` are violations.
    fn observe(
        &mut self,
        (seen, cases): (u64, u64),
        time: Timestamp,
        change: Change,
        notes: &mut Notes,
    ) {
        if cases == 0 && self.rate.calm() {
            return;
        }
        for i in 0..seen {
            let case = i < cases;
            let outcome = self.rate.observe(case, 0, time, true);
            notes.follow(&mut self.note, (None, None), change, outcome, (case, time));
        }
    }
}

/// Returns `true` if change `a` makes change `b` redundant.
const fn plainer(a: &Change, b: &Change) -> bool {
    matches!(
        (a, b),
        (Change::Missing { .. }, Change::Vanished { .. })
            | (Change::Outside { .. }, Change::Shifted { .. })
            | (Change::Varied { .. }, Change::Replaced { .. })
    )
}

impl Default for Quality {
    fn default() -> Self {
        Self {
            classes: Default::default(),
            course: Course::default(),
            gap: None,
            strays: Watched::new(TOLERATED),
            furthest: 0.0,
            malformed: Watched::new(TOLERATED),
            counts: None,
            before: (0, 0),
            notes: Notes::default(),
        }
    }
}

impl Quality {
    /// Observes the source's next batch.
    pub fn observe(&mut self, batch: &EventBatch) {
        for event in &batch.events {
            let number = self.course.records;
            self.go_on(event.time);
            let place = event.class() as usize;
            self.classes[place]
                .get_or_insert_with(|| Box::new(ClassWatch::new(event.class())))
                .observe(event, number, &mut self.notes);
        }
        self.unreadable(batch.counts);
    }

    fn go_on(&mut self, time: Timestamp) {
        let astray = match self.course.step(time) {
            Step::Gap(from, to) => {
                let usual = self.course.longest;
                tell_gap(None, (from, to), usual, &mut self.gap, &mut self.notes);
                0
            }
            Step::Astray(strays, by) => {
                self.furthest = self.furthest.max(by);
                u64::from(strays)
            }
            Step::Behind(_) | Step::Waiting => 0,
        };
        let now = self.course.latest.unwrap_or(time);
        let change = Change::Ahead { seconds: self.furthest };
        self.strays.observe((astray.max(1), astray), now, change, &mut self.notes);
    }

    /// Tracks the malformed rate. Counts are cumulative within a file and restart when a followed
    /// log rotates.
    fn unreadable(&mut self, counts: IntakeCounts) {
        let last = self.counts.replace(counts);
        let last = last.filter(|l| l.read <= counts.read).unwrap_or_default();
        let cases = counts.quarantined.saturating_sub(last.quarantined);
        let seen = counts.events.saturating_sub(last.events) + cases;
        let (records, malformed) = self.before;
        if records < REFERENCE {
            self.before = (records + seen as usize, malformed + cases as usize);
            if self.before.0 >= REFERENCE {
                let most = TIMES * at_most(self.before.1, self.before.0);
                self.malformed = Watched::new(most.max(TOLERATED));
            }
            return;
        }
        let Some(time) = self.course.latest else { return };
        let change = Change::Malformed { before: malformed as f64 / records as f64 };
        self.malformed.observe((seen, cases), time, change, &mut self.notes);
    }

    /// Returns the source's issues so far, in time order.
    pub fn notes(&self) -> Vec<Note> {
        let mut all = self.notes.told.clone();
        // For each field, drop issues that a more specific one subsumes.
        all.retain(|note| {
            let about = |other: &&Note| (other.class, &other.field) == (note.class, &note.field);
            !self.notes.told.iter().filter(about).any(|o| plainer(&o.change, &note.change))
        });
        if let Some(latest) = self.course.latest {
            let classes = self.classes.iter().flatten();
            all.extend(classes.filter_map(|c| c.silent(self.course.records, latest)));
        }
        all.sort_by_key(|n| (n.since, n.class.map(EventClass::class_uid)));
        all
    }

    /// Returns the number of observations per class that were compared with the baseline. It is 0
    /// while the baseline is being learned.
    pub fn compared(&self) -> BTreeMap<EventClass, u64> {
        let all = EventClass::ALL.into_iter().zip(&self.classes);
        all.filter_map(|(class, watch)| Some((class, watch.as_ref()?.compared))).collect()
    }

    /// Returns the number of issues dropped because the list was full.
    pub const fn turned_away(&self) -> u64 {
        self.notes.turned_away
    }
}
