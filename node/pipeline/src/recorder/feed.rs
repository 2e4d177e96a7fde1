//! The changes of findings, as one feed that sinks take, and what a run keeps of them.

use crate::adapters::output::Output;
use crate::findings::{self, Activity};
use actors::detection::recorder::Record;
use std::collections::BTreeMap;
use std::io;
use threat::{Counted, Example, Severity, Threat, ThreatId};

/// A finding that is new, has changed, or is over.
#[derive(Clone, Copy, Debug)]
pub struct FindingChange<'a> {
    /// What happened to it.
    pub activity: Activity,
    /// The finding as it is now.
    pub threat: &'a Threat,
    /// Its kept verdicts.
    pub examples: &'a [Example],
}

/// Takes changes of findings.
pub trait Sink: Send {
    /// Writes changes. When it returns they are as safe there as the sink can make them.
    ///
    /// # Errors
    /// When they cannot be written; neither the changes nor those after them are offered again.
    fn write(&mut self, changes: &[FindingChange<'_>]) -> io::Result<()>;

    /// Up to where it has the feed, under the sink's name: stored together with the verdicts, so
    /// that after a kill it neither repeats nor misses a change.
    fn position(&self) -> (String, Vec<u8>);
}

/// OCSF findings, one JSON object a line.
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

/// When findings are reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reporting {
    /// Once for each threat, at the end of the run, whole.
    AtTheEnd,
    /// When a threat is new, gets more severe or matches another rule, and when its hour is over.
    AsTheyCome,
}

/// Threats and examples that a run kept for its report.
#[derive(Debug, Default)]
pub struct Kept {
    /// The threats, closed ones included.
    pub threats: BTreeMap<ThreatId, Threat>,
    /// Their examples.
    pub examples: BTreeMap<ThreatId, Vec<Example>>,
    /// What a finite run saw by hour of event time, of the latest [`HOURS`] such counts.
    pub hours: BTreeMap<(i64, Counted), u64>,
}

/// Counts by hour that a run keeps: eleven years of hours of one class. Files with wrong years must
/// not take memory.
pub(super) const HOURS: usize = 100_000;

/// Makes the feed of what is recorded.
#[derive(Debug)]
pub struct Feed {
    reporting: Reporting,
    /// The severity and the number of rules that each finding had when it was last seen.
    reported: BTreeMap<ThreatId, (Severity, usize)>,
    kept: Kept,
}

impl Feed {
    /// One that has reported nothing yet.
    pub fn new(reporting: Reporting) -> Self {
        Self { reporting, reported: BTreeMap::new(), kept: Kept::default() }
    }

    /// Goes on with threats that an earlier process reported.
    pub fn resume(&mut self, known: &[Threat]) {
        self.reported.extend(known.iter().map(|t| (t.id, (t.severity, t.rules.kept.len()))));
    }

    /// What was kept for a report, taken out.
    pub fn take_kept(&mut self) -> Kept {
        std::mem::take(&mut self.kept)
    }

    /// Takes a record in, and gives the changes that it makes. [`Self::forget`] has to follow.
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

    /// Lets go of findings that are over, once sinks have their last change.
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
