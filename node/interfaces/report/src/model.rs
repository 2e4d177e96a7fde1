//! The data model of a run report: inputs, verdict statistics and findings.

pub use actors::detection::findings::Latency;
use actors::losses::Loss;
use data_quality::QualityIssue;
use detection::tally::{AccountRisk, NewDevice};
use domain::timeline::{Outline, Step};
use domain::verdict::Absence;
use domain::{
    DetectorKind, EventClass, Example, Finding, FindingId, Incident, IntakeCounts, Severity, Text,
    Timestamp,
};
use forecast::Outlook;
use host::DatagramStats;
use incidents::investigation::Investigation;
use incidents::story::{Answer, Story};
use models::drift::DriftStatus;
use pipeline::adapters::examples::ExampleStore;
use pipeline::missing_fields::MissingField;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;

domain::status_enum! {
    /// The log format of a source. Formats that reports treat alike are all `Other`.
    pub enum SourceFormat {
        Windows = "windows",
        /// No format was recognized.
        Unknown = "unknown",
    }
}

impl Default for SourceFormat {
    fn default() -> Self {
        Self::Other(String::new())
    }
}

/// Statistics and problems of one source.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct SourceReport {
    /// The path, or `-` for standard input.
    pub name: String,
    pub format: SourceFormat,
    /// Record counts by parsing outcome.
    pub counts: IntakeCounts,
    /// Problems with the source as a whole, such as a read error or a clock that runs backwards.
    pub problems: Vec<String>,
    /// Whether one of the problems is that the source, or a part of it, could not be read.
    #[serde(default)]
    pub is_incomplete: bool,
    /// The assumptions about times that lack their zone or year.
    #[serde(default)]
    pub assumptions: Vec<String>,
    pub quarantined: Vec<QuarantineExample>,
    /// Datagram counts, for a source that receives datagrams.
    pub received: DatagramStats,
    /// Changes in data quality since the source's baseline period.
    pub quality: Vec<QualityIssue>,
    /// Number of further quality changes that exceeded the limit.
    #[serde(rename = "quality_turned_away")]
    pub quality_dropped: u64,
    /// Size of the sample compared with the baseline, by event class. It is 0 until the baseline
    /// period ends.
    pub quality_compared: BTreeMap<EventClass, u64>,
    /// Counts of record kinds that no rule or model covers, most frequent first.
    #[serde(default)]
    pub unrecognised: Vec<(String, u64)>,
    /// The fields that detection relies on and that some events lack.
    #[serde(default)]
    pub missing_fields: Vec<MissingField>,
}

impl SourceReport {
    /// Returns the number of records that no rule or model applied to.
    pub fn unanalyzed_count(&self) -> u64 {
        self.unrecognised.iter().map(|(_, count)| count).sum()
    }

    /// Returns whether the records that were not analyzed deserve a warning. A minority of records
    /// from housekeeping programs does not.
    pub fn has_unanalyzed(&self) -> bool {
        let is_notable = |(name, _): &(String, u64)| !pipeline::recognition::is_routine(name);
        2 * self.unanalyzed_count() > self.counts.events || self.unrecognised.iter().any(is_notable)
    }

    /// Returns whether the source, or some of its records, could not be read.
    pub const fn has_unread(&self) -> bool {
        let is_skipped = self.counts.read == 0 && !self.problems.is_empty();
        self.is_incomplete || is_skipped || self.counts.quarantined > 0
    }

    /// Returns whether at least one record was analyzed, or the source contains only headers.
    pub fn is_understood(&self) -> bool {
        let IntakeCounts { events, quarantined, .. } = self.counts;
        events > self.unanalyzed_count() || events + quarantined == 0
    }

    /// Returns whether the source has records, but none in a known log format.
    pub fn is_unknown_format(&self) -> bool {
        self.counts.events == 0
            && self.counts.quarantined > 0
            && self.format == SourceFormat::Unknown
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct QuarantineExample {
    /// 1-based line number.
    pub line: u64,
    pub reason: String,
    /// The beginning of the record.
    pub excerpt: String,
}

/// The readiness of the models.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", tag = "state")]
pub enum RunState {
    /// A model bundle was in use.
    #[default]
    Ready,
    /// There was too little data to train on, so only rules applied.
    Learning {
        rows: u64,
        /// Rows needed to train the first bundle.
        needed: u64,
    },
}

/// The model bundle used in a run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct BundleReport {
    pub version: String,
    /// The bundle's hash, in hexadecimal.
    pub id: String,
    /// Number of benign training rows.
    pub rows: u64,
    pub classes: BTreeMap<EventClass, ClassReport>,
}

/// A bundle's models for one event class.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ClassReport {
    /// The three detectors that vote on this class.
    pub voters: Vec<DetectorKind>,
    /// Number of benign training rows of this class.
    pub rows: u64,
    /// The tail score (−log10 p) from which a detector flags an event.
    pub threshold: f32,
}

/// A detector that was expected to vote but did not.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct MissingVoter {
    pub detector: DetectorKind,
    pub reason: Absence,
    pub verdicts: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct VerdictCounts {
    /// Total verdicts, one per event.
    pub total: u64,
    /// Verdicts decided by the detectors.
    pub by_voters: u64,
    /// Verdicts decided by rules alone.
    pub by_rules: u64,
    #[serde(rename = "threats")]
    pub flagged: u64,
    pub by_severity: BTreeMap<Severity, u64>,
    pub missing: Vec<MissingVoter>,
}

/// The verdicts that exceptions suppressed in a run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct SuppressionReport {
    /// Number of verdicts that would otherwise have flagged their event.
    pub verdicts: u64,
    /// Counts per exception. Two exceptions may suppress one verdict together.
    pub by: Vec<ExceptionHits>,
    /// The IDs of the exceptions that suppress nothing, because their filter was once misread.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub inactive: Vec<String>,
}

/// The verdicts that one exception suppressed in a run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ExceptionHits {
    pub exception: String,
    /// A description of the exception's scope.
    pub scope: String,
    pub reason: Text,
    pub added_by: Text,
    pub until: Timestamp,
    /// Number of verdicts suppressed entirely.
    pub verdicts: u64,
    /// Number of verdicts that were still reported for reasons the exception does not cover.
    pub partly: u64,
}

/// An interval of event time in the timeline.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct TimelineBucket {
    pub start: Timestamp,
    pub seconds: f64,
    pub events: u64,
    /// Flagged events by severity.
    #[serde(rename = "threats")]
    pub flagged: BTreeMap<Severity, u64>,
}

/// The origin of the scores in a histogram.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Scorer {
    Detector(DetectorKind),
    Ensemble,
}

/// The distribution of tail scores for one event class and scorer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Histogram {
    pub class: EventClass,
    pub scorer: Scorer,
    /// The score from which an event is flagged.
    pub threshold: f32,
    /// Bin width in tail units. Bin `i` covers `[i, i + 1) * width`; the last bin has no upper
    /// bound.
    pub width: f32,
    /// Benign events per bin.
    pub benign: Vec<u64>,
    /// Flagged events per bin.
    #[serde(rename = "threats")]
    pub flagged: Vec<u64>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct EntityReport {
    pub entity: Text,
    /// `host`, `user` or `source`.
    pub kind: Text,
    pub events: u64,
    #[serde(rename = "threats")]
    pub flagged: u64,
    pub max_score: f32,
}

/// Detection counts for one ground-truth label.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LabelReport {
    pub rows: u64,
    /// Number of those rows that were flagged.
    pub found: u64,
}

/// Counts of work that was dropped or delayed because a limit was reached.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct OverloadReport {
    /// Events shed at admission, by reason.
    pub shed: BTreeMap<String, u64>,
    /// Number of times that a source was paused because the shards had no credits (backpressure).
    #[serde(rename = "held_back")]
    pub backpressure_stalls: u64,
    /// Always 0, because evictions are counted with the losses. The key stays for the scripts that
    /// read the JSON.
    pub evicted: u64,
    /// Number of findings that exceeded the report's limit.
    #[serde(rename = "threats_turned_away")]
    pub findings_dropped: u64,
}

/// Paths of the files that a run wrote.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct OutputPaths {
    pub report: Option<String>,
    /// The findings, as JSON Lines.
    pub findings: Option<String>,
    /// The option with which other commands find this run's state, if they need one.
    #[serde(skip)]
    pub state_option: Option<String>,
    /// Whether the run saved no state, so that other commands cannot find its findings.
    #[serde(skip)]
    pub is_stateless: bool,
}

impl OutputPaths {
    /// Returns the command that explains one of this run's findings.
    pub(crate) fn explain_command(&self, id: &str) -> String {
        match &self.state_option {
            Some(option) => format!("watchfire explain {id} {option}"),
            None => format!("watchfire explain {id}"),
        }
    }
}

/// The complete results of one run. `verdicts.total` equals the number of events in all sources.
#[derive(Debug, Default, Serialize)]
pub struct RunReport {
    pub version: String,
    /// Wall-clock start time.
    pub started: Timestamp,
    /// Wall-clock end time.
    pub finished: Timestamp,
    /// Duration of the run, measured with a monotonic clock.
    pub elapsed_secs: f64,
    pub command: Vec<String>,
    /// The counts of entity-window detection.
    pub windows: entities::MonitorStatus,
    pub sources: Vec<SourceReport>,
    pub state: RunState,
    /// The model bundle, or `None` while learning.
    pub bundle: Option<BundleReport>,
    /// A description of the false positive budget, such as `0.1% of events`.
    pub budget: String,
    /// Events scored per wall-clock second.
    pub events_per_second: f64,
    /// Latency from read to verdict.
    pub latency_ms: Latency,
    /// Event time of the earliest event.
    pub first_event: Option<Timestamp>,
    /// Event time of the latest event.
    pub last_event: Option<Timestamp>,
    pub verdicts: VerdictCounts,
    /// Verdicts suppressed by exceptions.
    pub hidden: SuppressionReport,
    pub findings: Vec<Finding>,
    /// Findings grouped into incidents, most severe first.
    pub incidents: Vec<Incident>,
    /// Replayable example verdicts for each finding.
    pub examples: ExampleStore,
    /// The steps of each finding.
    pub outlines: BTreeMap<FindingId, Outline>,
    /// The investigations, by the ID of their incident.
    pub investigations: BTreeMap<Text, Arc<Investigation>>,
    /// Total and flagged events over event time.
    pub timeline: Vec<TimelineBucket>,
    /// Forecasts for the days after the last event. Requires at least two days of input.
    pub forecasts: Vec<Outlook>,
    pub histograms: Vec<Histogram>,
    /// The entities with the most flagged events, in descending order.
    pub top_entities: Vec<EntityReport>,
    /// Accounts whose logons put them at risk, highest risk first.
    pub accounts: Vec<AccountRisk>,
    /// Devices that are absent from the bundle's training data, with their most unusual events.
    pub new_devices: Vec<NewDevice>,
    /// Detection counts by ground-truth label, if the input is labelled.
    pub labelled: Option<BTreeMap<Text, LabelReport>>,
    /// Detectors whose scores for benign events have drifted since training.
    pub drift: Vec<DriftStatus>,
    pub overload: OverloadReport,
    /// Discarded data and reached limits, by the name of their [`Loss`].
    pub losses: BTreeMap<String, u64>,
    pub outputs: OutputPaths,
}

/// Sorts findings by descending severity, score and count, with ties broken by ID.
pub(crate) fn rank(findings: &mut [&Finding]) {
    findings.sort_by(|a, b| {
        b.severity
            .cmp(&a.severity)
            .then(b.score.total_cmp(&a.score))
            .then(b.count.cmp(&a.count))
            .then(a.id.cmp(&b.id))
    });
}

/// An incident, with what is stored about the events of its findings.
pub struct IncidentEvidence {
    pub incident: Incident,
    pub examples: Vec<Example>,
    pub steps: Vec<Step>,
    pub investigation: Option<Arc<Investigation>>,
    /// The nodes that did not respond, whose events are missing.
    pub missing_nodes: Vec<String>,
}

impl IncidentEvidence {
    /// Tells the story in about `limit` lines, if there is one.
    pub fn story(&self, limit: usize) -> Option<Story<'_>> {
        Story::new(&self.steps, self.investigation.as_deref(), limit)
    }

    /// Returns the answers of the whole story, or none if there is no story.
    pub fn answers(&self) -> Vec<Answer<'_>> {
        self.story(usize::MAX).map(|story| story.answers(&self.incident)).unwrap_or_default()
    }

    /// Returns the reasons why the searches about the incident were incomplete.
    pub fn gaps(&self) -> &[String] {
        self.investigation.as_ref().map_or(&[], |investigation| &investigation.gaps)
    }
}

impl RunReport {
    pub fn evidence(&self, incident: &Incident) -> IncidentEvidence {
        let outlines = incident.findings.iter().filter_map(|id| self.outlines.get(id));
        IncidentEvidence {
            incident: incident.clone(),
            examples: self.examples.get_all(&incident.findings),
            steps: outlines.flat_map(|outline| &outline.steps).cloned().collect(),
            investigation: self.investigations.get(&incident.id).cloned(),
            missing_nodes: Vec::new(),
        }
    }

    /// Returns the record counts summed over all sources.
    pub fn total_counts(&self) -> IntakeCounts {
        let mut all = IntakeCounts::default();
        for source in &self.sources {
            all.add(&source.counts);
        }
        all
    }

    /// Returns the kinds of loss that occurred, with their counts.
    pub fn lost(&self) -> impl Iterator<Item = (Loss, u64)> {
        Loss::ALL.iter().filter_map(|kind| Some((*kind, *self.losses.get(kind.name())?)))
    }

    /// Returns the findings in the order of `rank`.
    pub fn ranked(&self) -> Vec<&Finding> {
        let mut all: Vec<&Finding> = self.findings.iter().collect();
        rank(&mut all);
        all
    }

    /// Removes the model diagnostics that call for no action. `is_pretrained` is set if the user
    /// supplied the models or their training data.
    pub fn hide_routine_diagnostics(&mut self, is_pretrained: bool) {
        // Every run that trains on its input starts without models.
        self.verdicts.missing.retain(|missing| missing.reason != Absence::Learning);

        // Drift calls for retraining. That helps only if the user supplied the models, and they
        // caused a finding without any rule.
        if !(is_pretrained && self.findings.iter().any(|finding| finding.rules.counts.is_empty())) {
            self.drift.clear();
        }

        // A link-local address is usually a second address of a known host.
        let is_link_local = |device: &str| match device.parse() {
            Ok(IpAddr::V4(address)) => address.is_link_local(),
            Ok(IpAddr::V6(address)) => address.is_unicast_link_local(),
            Err(_) => false,
        };
        self.new_devices.retain(|new| !new.unusual.is_empty() && !is_link_local(&new.device));
    }

    /// Returns a one-sentence summary of the run.
    pub fn headline(&self) -> String {
        use formatting::{list, number, plural};
        let events = plural(self.verdicts.total, "event", "events");
        if self.verdicts.total == 0 {
            return "No events to analyze".to_owned();
        }

        if self.incidents.is_empty() {
            let partial = self.sources.iter().filter(|source| source.has_unanalyzed());
            let unread = self.sources.iter().filter(|source| source.is_incomplete).count() as u64;
            return match (partial.map(SourceReport::unanalyzed_count).sum(), self.state) {
                _ if unread > 0 => {
                    let sources = plural(unread, "source", "sources");
                    format!(
                        "No incident found in {events}, but {sources} could not be read in full"
                    )
                }
                (0, RunState::Ready) => format!("Nothing suspicious in {events}"),
                (0, RunState::Learning { .. }) => {
                    format!("No rule matched in {events}; the models are still learning")
                }
                (count, _) => {
                    format!(
                        "No incident found; {} of {events} could not be analyzed",
                        number(count)
                    )
                }
            };
        }

        if let [one] = self.incidents.as_slice() {
            let severity = one.severity.name().to_lowercase();
            return format!("1 incident in {events}, of {severity} severity");
        }

        let by_severity: Vec<String> = Severity::ALL
            .into_iter()
            .rev()
            .filter_map(|severity| {
                let count =
                    self.incidents.iter().filter(|incident| incident.severity == severity).count()
                        as u64;
                (count > 0).then(|| format!("{} {}", number(count), severity.name().to_lowercase()))
            })
            .collect();
        let incidents = plural(self.incidents.len() as u64, "incident", "incidents");
        format!("{incidents} in {events}: {}", list(&by_severity))
    }
}
