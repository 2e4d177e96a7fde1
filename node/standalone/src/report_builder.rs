//! Builds the run report from the counts and findings of a run.
//!
//! The *tally* holds the run's statistics of verdicts. A single detector's score is compared with
//! the *raw* threshold, and the combined score of the *ensemble* with the *calibrated* one.

use crate::RunRequest;
use actors::detection::findings::RunOutcome;
use detection::ensemble::thresholds;
use detection::exceptions::Exceptions;
use detection::tally::{BIN_WIDTH, Tally};
use domain::{CounterKind, FindingId, HourCounts, Incident, Text, Timestamp};
use forecast::forecasters::ForecastersSnapshot;
use forecast::{ForecastConfig, Forecasters, History, Outlook};
use incidents::investigation::Investigation;
use learning::sample::FIRST_BUNDLE_ROWS;
use models::blend::Thresholds;
use models::bundle::Bundle;
use models::calibration::Budget;
use models::detectors::voters;
use pipeline::reader::{InputSummary, QuarantineSample};
use pipeline::recorder::ReportData;
use report::model::{
    BundleReport, ClassReport, EntityReport, ExceptionHits, Histogram, LabelReport, MissingVoter,
    OutputPaths, OverloadReport, QuarantineExample, RunReport, RunState, Scorer, SourceReport,
    SuppressionReport, TimelineBucket, VerdictCounts,
};
use search::why_inactive;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

const MAX_ENTITIES: usize = 20;

const MAX_ACCOUNTS: usize = 50;

/// The inputs from which a run report is built.
pub struct ReportInputs<'a> {
    pub request: &'a RunRequest,
    pub incidents: Vec<Incident>,
    pub investigations: Vec<Investigation>,
    /// Wall-clock start time.
    pub started: Timestamp,
    /// Wall-clock end time.
    pub finished: Timestamp,
    pub elapsed: Duration,
    pub sources: Vec<InputSummary>,
    pub totals: RunOutcome,
    pub recorded: ReportData,
    /// The bundle in use at the end of the run.
    pub bundle: Option<Arc<Bundle>>,
    /// Number of times that backpressure paused reading.
    pub backpressure_stalls: u64,
}

pub fn build_report(inputs: ReportInputs<'_>) -> RunReport {
    let ReportInputs { request, sources, totals, recorded, bundle, .. } = inputs;
    let tally = totals.tally;
    let findings = totals.findings;
    let mut incidents = inputs.incidents;
    let investigations = attach(inputs.investigations, &mut incidents);
    let seconds = inputs.elapsed.as_secs_f64();

    let mut shed = BTreeMap::new();
    for (reason, datagrams) in sources.iter().flat_map(|source| source.received.lost()) {
        *shed.entry(String::from(reason)).or_default() += datagrams;
    }

    let needed = FIRST_BUNDLE_ROWS as u64;
    RunReport {
        version: host::VERSION.to_owned(),
        started: inputs.started,
        finished: inputs.finished,
        elapsed_secs: seconds,
        command: request.command.clone(),
        sources: sources.into_iter().map(|sources| source_report(sources, request)).collect(),
        state: match &bundle {
            Some(_) => RunState::Ready,
            None => RunState::Learning { rows: totals.training_rows.min(needed), needed },
        },
        budget: request.budget.to_string(),
        events_per_second: tally.total as f64 / seconds.max(1e-9),
        latency_ms: totals.latency,
        windows: totals.windows,
        first_event: tally.first,
        last_event: tally.last,
        verdicts: verdicts(&tally),
        hidden: suppression_report(&tally, &request.exceptions),
        incidents,
        examples: recorded.examples,
        outlines: BTreeMap::new(),
        investigations,
        timeline: timeline(&tally),
        forecasts: forecast_totals(&recorded.hours),
        histograms: histograms(&tally, bundle.as_deref(), &request.budget),
        bundle: bundle.as_deref().map(|bundle| bundle_report(bundle, &request.budget)),
        labelled: labelled(&tally),
        drift: tally.drift.drifts(),
        overload: OverloadReport {
            shed,
            backpressure_stalls: inputs.backpressure_stalls,
            findings_dropped: totals.rejected,
            ..OverloadReport::default()
        },
        losses: request.losses.totals(),
        outputs: OutputPaths {
            report: None,
            state_option: None,
            is_stateless: false,
            findings: request.output.as_ref().map(|path| path.display().to_string()),
        },
        accounts: tally.accounts.top(MAX_ACCOUNTS),
        new_devices: tally
            .digest
            .report(|id| bundle.as_ref().is_some_and(|bundle| bundle.is_unseen_entity(id))),
        top_entities: top_entities(&tally),
        findings,
    }
}

/// Adds the parties of each investigation to the incident of its anchor, whose ID is its key.
fn attach(
    investigations: Vec<Investigation>,
    incidents: &mut [Incident],
) -> BTreeMap<Text, Arc<Investigation>> {
    let mut by_anchor: BTreeMap<FindingId, Investigation> =
        investigations.into_iter().map(|result| (result.anchor, result)).collect();
    let attach = |incident: &mut Incident| {
        let result = incident.findings.iter().find_map(|id| by_anchor.remove(id))?;
        result.add_parties_to(incident);
        Some((incident.id.clone(), result.into()))
    };
    incidents.iter_mut().filter_map(attach).collect()
}

/// Forecasts the total events, attacks and findings from the hourly counts of a run.
fn forecast_totals(counts: &BTreeMap<(i64, CounterKind), u64>) -> Vec<Outlook> {
    let mut history = History::default();
    for ((hour, counted), count) in counts {
        let mut counts = HourCounts { hour: *hour, ..HourCounts::default() };
        // Only totals are forecast, so the source needs no name.
        counts.add("", *counted, *count);
        history.add(&counts);
    }

    let Some(last) = history.last() else { return Vec::new() };
    let mut forecasters = Forecasters::new(ForecastConfig::default(), ForecastersSnapshot::new());
    // Exclude the last hour, because a capture can end at any point within it.
    forecasters.step(&history, last, &mut Vec::new());
    let mut outlooks =
        forecasters.outlooks(|subject| subject.measure.class().is_none(), usize::MAX);
    outlooks.retain(|outlook| outlook.forecast.is_ok());
    outlooks
}

fn source_report(outcome: InputSummary, request: &RunRequest) -> SourceReport {
    let unrecognised = outcome.kinds.unsupported(&request.rules);

    let mut problems = outcome.problems;
    let tables = request.rules.context.current();
    problems.extend(outcome.relays.warning(&tables, &request.internal_networks));

    let example =
        |QuarantineSample { line, reason, excerpt }| QuarantineExample { line, reason, excerpt };
    SourceReport {
        name: outcome.name,
        format: outcome.format.into(),
        counts: outcome.counts,
        problems,
        is_incomplete: outcome.is_incomplete,
        assumptions: outcome.assumptions,
        quarantined: outcome.quarantined.into_iter().map(example).collect(),
        received: outcome.received,
        quality: outcome.quality,
        quality_dropped: outcome.quality_dropped,
        quality_compared: outcome.quality_compared,
        missing_fields: outcome.missing_fields,
        unrecognised,
    }
}

fn verdicts(tally: &Tally) -> VerdictCounts {
    let missing = tally.missing.iter();
    let missing = missing.map(|(&(detector, _), &(reason, verdicts))| MissingVoter {
        detector,
        reason,
        verdicts,
    });
    VerdictCounts {
        total: tally.total,
        by_voters: tally.by_voters,
        by_rules: tally.total - tally.by_voters,
        flagged: tally.flagged.values().sum(),
        by_severity: tally.flagged.clone(),
        missing: missing.collect(),
    }
}

fn suppression_report(tally: &Tally, exceptions: &Exceptions) -> SuppressionReport {
    let by = exceptions.all().filter_map(|(id, exception)| {
        let hidden = tally.hidden.get(&id)?;
        Some(ExceptionHits {
            exception: id.to_string(),
            scope: exception.scope(),
            reason: exception.reason.clone(),
            added_by: exception.by.clone(),
            until: exception.until,
            verdicts: hidden.verdicts,
            partly: hidden.partly,
        })
    });

    let inactive = exceptions.all().filter(|(_, exception)| why_inactive(exception).is_some());
    let inactive = inactive.map(|(id, _)| id.to_string()).collect();
    SuppressionReport { verdicts: tally.hidden_verdicts, by: by.collect(), inactive }
}

/// Converts the tally's buckets, of which bucket `n` starts `n * seconds` after the Unix epoch.
fn timeline(tally: &Tally) -> Vec<TimelineBucket> {
    let seconds = tally.timeline.seconds.max(1);
    let buckets = tally.timeline.stretches.iter().map(|(&number, bucket)| TimelineBucket {
        start: Timestamp::from_micros(number.saturating_mul(seconds * 1_000_000)),
        seconds: seconds as f64,
        events: bucket.events,
        flagged: bucket.flagged.clone(),
    });
    buckets.collect()
}

/// Returns the score distribution of each detector and of the ensemble, per event class. A class
/// without models gets a threshold of 0.
fn histograms(tally: &Tally, bundle: Option<&Bundle>, budget: &Budget) -> Vec<Histogram> {
    let histograms = tally.scores().map(|(class, detector, bins)| {
        let models = bundle.and_then(|bundle| bundle.classes.get(&class));
        let limits = models.map(|models| thresholds(models, budget));
        let Thresholds { raw, calibrated } = limits.unwrap_or_default();
        Histogram {
            class,
            scorer: detector.map_or(Scorer::Ensemble, Scorer::Detector),
            threshold: if detector.is_some() { raw } else { calibrated },
            width: BIN_WIDTH,
            benign: bins.benign.clone(),
            flagged: bins.flagged.clone(),
        }
    });
    histograms.collect()
}

fn bundle_report(bundle: &Bundle, budget: &Budget) -> BundleReport {
    let classes = bundle.classes.iter().map(|(&class, models)| {
        let threshold = thresholds(models, budget).raw;
        (class, ClassReport { voters: voters(class).to_vec(), rows: models.rows, threshold })
    });
    BundleReport {
        version: bundle.version.to_string(),
        id: format!("{:016x}", bundle.id()),
        rows: bundle.classes.values().map(|models| models.rows).sum(),
        classes: classes.collect(),
    }
}

/// Returns the results for each ground-truth label, if the logs had such labels.
fn labelled(tally: &Tally) -> Option<BTreeMap<Text, LabelReport>> {
    if tally.labels.is_empty() {
        return None;
    }
    let reports = tally
        .labels
        .iter()
        .map(|(name, count)| (name.clone(), LabelReport { rows: count.rows, found: count.found }));
    Some(reports.collect())
}

fn top_entities(tally: &Tally) -> Vec<EntityReport> {
    let entities = tally.top_entities(MAX_ENTITIES).into_iter().filter_map(|count| {
        let entity = count.entity?;
        Some(EntityReport {
            kind: entity.kind().into(),
            entity: entity.to_string().into(),
            events: count.events,
            flagged: count.flagged,
            max_score: count.max_score,
        })
    });
    entities.collect()
}
