//! The change feed of findings, and the data that a run retains for its report.
//!
//! The *feed* picks the changes that are worth reporting from each detection record.

use crate::adapters::examples::ExampleStore;
use crate::adapters::output::FindingsOutput;
use crate::findings::{self, Activity};
use actors::detection::recorder::DetectionRecord;
use domain::{CounterKind, Example, Finding, FindingId, Severity};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io;

/// A finding that was created, updated or closed.
#[derive(Clone, Debug)]
pub struct FindingChange<'a> {
    pub activity: Activity,
    pub finding: &'a Finding,
    pub examples: Cow<'a, [Example]>,
}

impl<'a> FindingChange<'a> {
    fn new(activity: Activity, finding: &'a Finding, examples: &'a ExampleStore) -> Self {
        Self { activity, finding, examples: examples.get(finding.id) }
    }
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

/// Writes the findings of a finite run as OCSF, one JSON object per line and oldest first.
pub fn write_findings(
    out: &mut dyn io::Write,
    findings: &[Finding],
    examples: &ExampleStore,
) -> io::Result<()> {
    let mut sorted: Vec<&Finding> = findings.iter().collect();
    sorted.sort_by_key(|finding| (finding.first_seen, finding.id));

    for finding in sorted {
        let examples = examples.get(finding.id);
        let line = findings::to_ocsf_line(finding, &examples, host::VERSION, Activity::Create);
        writeln!(out, "{}", formatting::escape_controls(&line))?;
    }
    Ok(())
}

/// Writes OCSF findings, one JSON object per line.
impl FindingWriter for FindingsOutput {
    fn write(&mut self, changes: &[FindingChange<'_>]) -> io::Result<()> {
        let mut lines = String::new();
        for FindingChange { activity, finding, examples } in changes {
            lines += &findings::to_ocsf_line(finding, examples, host::VERSION, *activity);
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
pub enum ReportingMode {
    /// Once per finding, after the run, with [`write_findings`]. The feed has no changes.
    AtEnd,
    /// When a finding is created, becomes more severe or matches another rule, or its hour ends.
    Streaming,
    /// Never, as on a node without a findings file. The feed then retains nothing.
    Unreported,
}

/// The findings and examples that a run retains for its report.
#[derive(Debug, Default)]
pub struct ReportData {
    /// The open findings of a streaming run. A finite run takes them from the aggregator instead.
    pub findings: BTreeMap<FindingId, Finding>,
    pub examples: ExampleStore,
    pub filings: domain::Filings,
    /// A finite run's counts by hour of event time, limited to the latest `MAX_HOURLY_COUNTS`.
    pub hours: BTreeMap<(i64, CounterKind), u64>,
}

/// Hourly counts retained per run: eleven years of one class. It bounds the cost of wrong dates.
pub(super) const MAX_HOURLY_COUNTS: usize = 100_000;

/// The part of a finding whose rise is reported as an update. Severity is compared first.
#[derive(Clone, Copy, Debug, PartialEq, PartialOrd)]
struct Importance {
    severity: Severity,
    matched_rules: usize,
}

impl Importance {
    fn of(finding: &Finding) -> Self {
        Self { severity: finding.severity, matched_rules: finding.rules.counts.len() }
    }
}

/// Derives the change feed from detection records.
#[derive(Debug)]
pub struct ChangeFeed {
    reporting: ReportingMode,
    /// The last seen severity and rule count of each finding.
    reported: BTreeMap<FindingId, Importance>,
    retained: ReportData,
}

impl ChangeFeed {
    pub fn new(reporting: ReportingMode) -> Self {
        Self { reporting, reported: BTreeMap::new(), retained: ReportData::default() }
    }

    /// Restores the findings that an earlier process reported.
    pub fn resume(&mut self, known: &[Finding]) {
        self.reported.extend(known.iter().map(|finding| (finding.id, Importance::of(finding))));
    }

    pub fn take_report_data(&mut self) -> ReportData {
        std::mem::take(&mut self.retained)
    }

    /// Applies a record and returns its changes. Call [`Self::forget`] afterwards.
    pub fn changes<'a>(&'a mut self, record: &'a DetectionRecord) -> Vec<FindingChange<'a>> {
        if self.reporting == ReportingMode::Unreported {
            return Vec::new();
        }

        self.retain(record);
        if self.reporting == ReportingMode::AtEnd {
            return Vec::new();
        }

        let Self { reported, retained, .. } = self;
        let change = |finding, activity| FindingChange::new(activity, finding, &retained.examples);
        let mut changes = Vec::new();
        for finding in &record.findings {
            let now = Importance::of(finding);
            let before = reported.insert(finding.id, now);
            if record.new.contains(&finding.id) {
                changes.push(change(finding, Activity::Create));
            } else if before.is_none_or(|before| before < now) {
                changes.push(change(finding, Activity::Update));
            }
        }
        changes.extend(record.closed.iter().map(|finding| change(finding, Activity::Close)));
        changes
    }

    /// Keeps the parts of a record that later changes and the report need.
    fn retain(&mut self, record: &DetectionRecord) {
        let retained = &mut self.retained;
        let is_finite = self.reporting == ReportingMode::AtEnd;

        for (id, _, example) in &record.examples {
            retained.examples.extend(*id, [example.clone()]);
        }
        for (id, filing) in record.filings.iter() {
            // A streaming run drops a filing when its finding closes. The filing of a weak signal
            // has no finding, so it would stay forever.
            if is_finite || filing.signal.is_none() {
                retained.filings.entry(*id).or_default().join(filing);
            }
        }

        if !is_finite {
            let changed = record.findings.iter().chain(&record.closed);
            retained.findings.extend(changed.map(|finding| (finding.id, finding.clone())));
            return;
        }

        retained.examples.spill_if_large();
        for ((_, hour, counted), count) in &record.hours {
            *retained.hours.entry((*hour, *counted)).or_default() += count;
        }
        while retained.hours.len() > MAX_HOURLY_COUNTS {
            retained.hours.pop_first();
        }
    }

    /// Drops closed findings, after the writers have received their last change.
    pub fn forget(&mut self, closed: &[Finding]) {
        for finding in closed {
            self.retained.examples.remove(finding.id);
            self.retained.findings.remove(&finding.id);
            self.retained.filings.remove(&finding.id);
            self.reported.remove(&finding.id);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unreported_feed_retains_nothing() {
        let filings = [(FindingId(1), domain::Filing::default())].into();
        let record = DetectionRecord { filings, ..DetectionRecord::default() };

        for (mode, retained) in [(ReportingMode::Streaming, 1), (ReportingMode::Unreported, 0)] {
            let mut feed = ChangeFeed::new(mode);
            feed.changes(&record);
            assert_eq!(feed.take_report_data().filings.len(), retained, "{mode:?}");
        }
    }
}
