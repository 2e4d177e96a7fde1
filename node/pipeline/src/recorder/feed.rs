//! The change feed of findings, and the data that a run retains for its report.

use crate::adapters::output::FindingsOutput;
use crate::findings::{self, Activity};
use actors::detection::recorder::DetectionRecord;
use domain::{CounterKind, Example, Finding, FindingId, Severity};
use std::collections::BTreeMap;
use std::io;

/// A finding that was created, updated or closed.
#[derive(Clone, Copy, Debug)]
pub struct FindingChange<'a> {
    pub activity: Activity,
    pub finding: &'a Finding,
    pub examples: &'a [Example],
}

/// A consumer of the change feed.
pub trait FindingWriter: Send {
    /// Writes changes, as durably as the destination allows. Fails if they cannot be written.
    /// Neither these nor later changes are offered again.
    fn write(&mut self, changes: &[FindingChange<'_>]) -> io::Result<()>;

    /// Returns the writer's checkpoint key and position. It is committed with the verdicts, so that
    /// a crash neither repeats nor skips a change.
    fn position(&self) -> (String, Vec<u8>);
}

/// The most output that is held in memory. A finite run writes all of its findings at once.
const MAX_BUFFERED_BYTES: usize = 1 << 20;

/// Writes OCSF findings, one JSON object per line.
impl FindingWriter for FindingsOutput {
    fn write(&mut self, changes: &[FindingChange<'_>]) -> io::Result<()> {
        let mut lines = String::new();
        for FindingChange { activity, finding, examples } in changes {
            lines += &findings::to_ocsf_line(finding, examples, host::VERSION, *activity);
            lines.push('\n');
            if lines.len() >= MAX_BUFFERED_BYTES {
                self.append(&lines)?;
                lines.clear();
            }
        }
        self.append(&lines)
    }

    fn position(&self) -> (String, Vec<u8>) {
        self.checkpoint()
    }
}

/// The points at which findings are reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReportingMode {
    /// Once per finding, at the end of the run.
    AtEnd,
    /// When a finding is created, becomes more severe or matches another rule, or its hour ends.
    Streaming,
}

/// The findings and examples that a run retains for its report.
#[derive(Debug, Default)]
pub struct ReportData {
    /// All findings, including closed ones.
    pub findings: BTreeMap<FindingId, Finding>,
    pub examples: BTreeMap<FindingId, Vec<Example>>,
    pub filings: domain::Filings,
    /// A finite run's counts by hour of event time, limited to the latest [`MAX_HOURLY_COUNTS`].
    pub hours: BTreeMap<(i64, CounterKind), u64>,
}

/// Hourly counts retained per run: eleven years of one class. It bounds the cost of wrong dates.
pub(super) const MAX_HOURLY_COUNTS: usize = 100_000;

/// Derives the change feed from detection records.
#[derive(Debug)]
pub struct ChangeFeed {
    reporting: ReportingMode,
    /// The last seen severity and rule count of each finding.
    reported: BTreeMap<FindingId, (Severity, usize)>,
    retained: ReportData,
}

impl ChangeFeed {
    pub fn new(reporting: ReportingMode) -> Self {
        Self { reporting, reported: BTreeMap::new(), retained: ReportData::default() }
    }

    /// Restores the findings that an earlier process reported.
    pub fn resume(&mut self, known: &[Finding]) {
        self.reported.extend(known.iter().map(|t| (t.id, (t.severity, t.rules.counts.len()))));
    }

    pub fn take_report_data(&mut self) -> ReportData {
        std::mem::take(&mut self.retained)
    }

    /// Applies a record and returns its changes. Call [`Self::forget`] afterwards.
    pub fn changes<'a>(&'a mut self, record: &'a DetectionRecord) -> Vec<FindingChange<'a>> {
        let at_end = self.reporting == ReportingMode::AtEnd;
        self.retain(record, at_end);
        let Self { reported, retained, .. } = self;
        let retained = &*retained;
        let change = |finding: &'a Finding, activity| {
            let examples = retained.examples.get(&finding.id).map_or(&[][..], Vec::as_slice);
            FindingChange { activity, finding, examples }
        };
        if at_end {
            let mut all: Vec<&Finding> =
                retained.findings.values().filter(|_| record.is_last).collect();
            all.sort_by_key(|t| (t.first_seen, t.id));
            return all.into_iter().map(|finding| change(finding, Activity::Create)).collect();
        }
        let mut all = Vec::new();
        for finding in &record.findings {
            let now = (finding.severity, finding.rules.counts.len());
            let before = reported.insert(finding.id, now);
            if record.new.contains(&finding.id) {
                all.push(change(finding, Activity::Create));
            } else if before.is_none_or(|before| before < now) {
                all.push(change(finding, Activity::Update));
            }
        }
        all.extend(record.closed.iter().map(|finding| change(finding, Activity::Close)));
        all
    }

    fn retain(&mut self, record: &DetectionRecord, hours: bool) {
        let retained = &mut self.retained;
        for (id, _, example) in &record.examples {
            let examples = retained.examples.entry(*id).or_default();
            // Most findings have fewer than the four for which a vector would make room.
            examples.reserve_exact(1);
            examples.push(example.clone());
        }
        for finding in record.findings.iter().chain(&record.closed) {
            retained.findings.insert(finding.id, finding.clone());
        }
        // A signal has no finding whose closing would drop it.
        let keeps_signals = self.reporting != ReportingMode::Streaming;
        for (id, filing) in
            record.filings.iter().filter(|it| keeps_signals || it.1.signal.is_none())
        {
            retained.filings.entry(*id).or_default().join(filing);
        }
        for ((_, hour, counted), count) in record.hours.iter().filter(|_| hours) {
            *retained.hours.entry((*hour, *counted)).or_default() += count;
        }
        while retained.hours.len() > MAX_HOURLY_COUNTS {
            retained.hours.pop_first();
        }
    }

    /// Drops closed findings, after the writers have received their last change.
    pub fn forget(&mut self, closed: &[Finding]) {
        if self.reporting == ReportingMode::Streaming {
            for finding in closed {
                self.retained.examples.remove(&finding.id);
                self.retained.findings.remove(&finding.id);
                self.retained.filings.remove(&finding.id);
                self.reported.remove(&finding.id);
            }
        }
    }
}
