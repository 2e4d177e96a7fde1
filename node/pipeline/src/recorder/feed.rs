//! The change feed of findings, and the data that a run retains for its report.

use crate::adapters::output::Output;
use crate::findings::{self, Activity};
use actors::detection::recorder::Record;
use std::collections::BTreeMap;
use std::io;
use threat::{Counted, Example, Severity, Threat, ThreatId};

/// A finding that was created, updated or closed.
#[derive(Clone, Copy, Debug)]
pub struct FindingChange<'a> {
    pub activity: Activity,
    /// The finding's current state.
    pub threat: &'a Threat,
    /// The finding's example verdicts.
    pub examples: &'a [Example],
}

/// A consumer of the change feed.
pub trait Sink: Send {
    /// Writes changes, as durably as the destination allows.
    ///
    /// # Errors
    /// Fails if they cannot be written. Neither these nor later changes are offered again.
    fn write(&mut self, changes: &[FindingChange<'_>]) -> io::Result<()>;

    /// Returns the writer's checkpoint key and position. It is committed with the verdicts, so that
    /// a crash neither repeats nor skips a change.
    fn position(&self) -> (String, Vec<u8>);
}

/// Writes OCSF findings, one JSON object per line.
impl Sink for Output {
    fn write(&mut self, changes: &[FindingChange<'_>]) -> io::Result<()> {
        let mut lines = String::new();
        for FindingChange { activity, threat, examples } in changes {
            lines += &findings::line(threat, examples, host::VERSION, *activity);
            lines.push('\n');
        }
        self.append(&lines)
    }

    fn position(&self) -> (String, Vec<u8>) {
        self.checkpoint()
    }
}

/// The points at which findings are reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reporting {
    /// Once per finding, at the end of the run.
    AtTheEnd,
    /// When a finding is created, becomes more severe or matches another rule, and when its hour
    /// ends.
    AsTheyCome,
}

/// The findings and examples that a run retains for its report.
#[derive(Debug, Default)]
pub struct Kept {
    /// All findings, including closed ones.
    pub threats: BTreeMap<ThreatId, Threat>,
    pub examples: BTreeMap<ThreatId, Vec<Example>>,
    /// A finite run's counts by hour of event time, limited to the latest [`MAX_HOURLY_COUNTS`].
    pub hours: BTreeMap<(i64, Counted), u64>,
}

/// Hourly counts retained per run: eleven years of one class. This bounds the memory used by files
/// with wrong dates.
pub(super) const HOURS: usize = 100_000;

/// Derives the change feed from detection records.
#[derive(Debug)]
pub struct Feed {
    reporting: Reporting,
    /// The last seen severity and rule count of each finding.
    reported: BTreeMap<ThreatId, (Severity, usize)>,
    kept: Kept,
}

impl Feed {
    pub fn new(reporting: Reporting) -> Self {
        Self { reporting, reported: BTreeMap::new(), kept: Kept::default() }
    }

    /// Restores the findings that an earlier process reported.
    pub fn resume(&mut self, known: &[Threat]) {
        self.reported.extend(known.iter().map(|t| (t.id, (t.severity, t.rules.kept.len()))));
    }

    /// Takes the data retained for the report.
    pub fn take_kept(&mut self) -> Kept {
        std::mem::take(&mut self.kept)
    }

    /// Applies a record and returns its changes. Call [`Self::forget`] afterwards.
    pub fn changes<'a>(&'a mut self, record: &'a Record) -> Vec<FindingChange<'a>> {
        let at_the_end = self.reporting == Reporting::AtTheEnd;
        self.keep(record, at_the_end);
        let Self { reported, kept, .. } = self;
        let kept = &*kept;
        let change = |threat: &'a Threat, activity| {
            let examples = kept.examples.get(&threat.id).map_or(&[][..], Vec::as_slice);
            FindingChange { activity, threat, examples }
        };
        if at_the_end {
            let mut all: Vec<&Threat> = kept.threats.values().filter(|_| record.last).collect();
            all.sort_by_key(|t| (t.first_seen, t.id));
            return all.into_iter().map(|threat| change(threat, Activity::Create)).collect();
        }
        let mut all = Vec::new();
        for threat in &record.threats {
            let now = (threat.severity, threat.rules.kept.len());
            let before = reported.insert(threat.id, now);
            if record.new.contains(&threat.id) {
                all.push(change(threat, Activity::Create));
            } else if before.is_none_or(|before| before < now) {
                all.push(change(threat, Activity::Update));
            }
        }
        all.extend(record.closed.iter().map(|threat| change(threat, Activity::Close)));
        all
    }

    fn keep(&mut self, record: &Record, hours: bool) {
        let kept = &mut self.kept;
        for (id, _, example) in &record.examples {
            kept.examples.entry(*id).or_default().push(example.clone());
        }
        for threat in record.threats.iter().chain(&record.closed) {
            kept.threats.insert(threat.id, threat.clone());
        }
        for ((_, hour, counted), count) in record.hours.iter().filter(|_| hours) {
            *kept.hours.entry((*hour, *counted)).or_default() += count;
        }
        while kept.hours.len() > HOURS {
            kept.hours.pop_first();
        }
    }

    /// Drops closed findings, after the writers have received their last change.
    pub fn forget(&mut self, closed: &[Threat]) {
        if self.reporting == Reporting::AsTheyCome {
            for threat in closed {
                self.kept.examples.remove(&threat.id);
                self.kept.threats.remove(&threat.id);
                self.reported.remove(&threat.id);
            }
        }
    }
}
