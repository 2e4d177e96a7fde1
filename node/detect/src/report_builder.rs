//! Builds the run report from the counts and findings of a run.

use crate::Request;
use actors::detection::threats::Final;
use detection::bundle::Bundle;
use detection::calibration::Budget;
use detection::ensemble::{thresholds, voters};
use detection::exceptions::Exceptions;
use detection::incidents;
use detection::tally::{BIN_WIDTH, Tally};
use forecast::forecasters::Kept as Earlier;
use forecast::{Forecasters, History, Outlook, Settings};
use learning::sample::FIRST_BUNDLE_ROWS;
use pipeline::reader::Done;
use pipeline::recorder::Kept;
use report::evidence::add_techniques;
use report::model::{
    Bucket, BundleReport, ClassReport, EntityReport, HiddenBy, HiddenReport, Histogram,
    LabelReport, MissingVoter, Outputs, Overload, QuarantineExample, RunReport, RunState, Scorer,
    SourceReport, VerdictCounts,
};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use threat::{Counted, Example, HourCounts, Incident, Threat, ThreatId, Timestamp};

/// Maximum number of entities in a report.
const ENTITIES: usize = 20;

/// Maximum number of at-risk accounts in a report.
const ACCOUNTS: usize = 50;

/// The inputs from which a run report is built.
pub struct Story<'a> {
    pub request: &'a Request,
    /// Wall-clock start time.
    pub started: Timestamp,
    /// Wall-clock end time.
    pub finished: Timestamp,
    pub elapsed: Duration,
    /// The outcome of reading each source.
    pub done: Vec<Done>,
    /// The final verdict counts.
    pub found: Final,
    /// The recorded findings and examples.
    pub kept: Kept,
    /// The bundle in use at the end of the run.
    pub bundle: Option<Arc<Bundle>>,
    /// Number of times that backpressure paused reading.
    pub held_back: u64,
}

/// Builds the report of a run.
pub fn report(story: Story<'_>) -> RunReport {
    let Story { request, started, finished, elapsed, done, found, kept, bundle, held_back } = story;
    let mut tally = found.tally;
    let threats: Vec<Threat> = kept.threats.into_values().collect();
    let incidents = incidents_of(&threats, &tally, &kept.examples);
    let seconds = elapsed.as_secs_f64();
    let mut shed = BTreeMap::new();
    for (why, datagrams) in done.iter().flat_map(|d| d.received.lost()) {
        *shed.entry(why.to_owned()).or_default() += datagrams;
    }
    let needed = FIRST_BUNDLE_ROWS as u64;
    RunReport {
        version: host::VERSION.to_owned(),
        started,
        finished,
        elapsed_secs: seconds,
        command: request.command.clone(),
        sources: done.into_iter().map(|done| source(done, request)).collect(),
        state: match &bundle {
            Some(_) => RunState::Ready,
            None => RunState::Learning { rows: found.learnt_rows.min(needed), needed },
        },
        budget: request.budget.to_string(),
        events_per_second: tally.total as f64 / seconds.max(1e-9),
        latency_ms: found.latency,
        first_event: tally.first,
        last_event: tally.last,
        verdicts: verdicts(&tally),
        hidden: hidden(&tally, &request.exceptions),
        incidents,
        examples: kept.examples,
        timeline: timeline(&tally),
        next: next(&kept.hours),
        histograms: histograms(&tally, bundle.as_deref(), &request.budget),
        bundle: bundle.as_deref().map(|b| bundle_report(b, &request.budget)),
        labelled: labelled(&tally),
        drift: tally.drift.drifts(),
        overload: Overload {
            shed,
            held_back,
            threats_turned_away: found.turned_away,
            ..Overload::default()
        },
        losses: request.losses.totals(),
        outputs: Outputs {
            report: None,
            findings: request.output.as_ref().map(|p| p.display().to_string()),
        },
        accounts: tally.accounts.top(ACCOUNTS),
        new_devices: tally.digest.told(|id| bundle.as_ref().is_some_and(|b| b.is_new(id))),
        top_entities: top_entities(&mut tally),
        threats,
    }
}

/// Returns the incidents of a run, each with the techniques of all rules that matched.
fn incidents_of(
    threats: &[Threat],
    tally: &Tally,
    examples: &BTreeMap<ThreatId, Vec<Example>>,
) -> Vec<Incident> {
    let mut all = incidents::group(threats, &tally.names);
    for incident in &mut all {
        let own: Vec<_> = incident.threats.iter().filter_map(|id| examples.get(id)).collect();
        add_techniques(incident, own.into_iter().flatten());
    }
    all
}

/// Forecasts the total events, attacks and findings from the hourly counts of a run.
fn next(counts: &BTreeMap<(i64, Counted), u64>) -> Vec<Outlook> {
    let mut history = History::default();
    for ((hour, counted), count) in counts {
        let mut counts = HourCounts { hour: *hour, ..HourCounts::default() };
        counts.add("", *counted, *count);
        history.add(&counts);
    }
    let Some(last) = history.last() else { return Vec::new() };
    let mut forecasters = Forecasters::new(Settings::default(), Earlier::new());
    // Exclude the last hour, because a capture can end at any point within it.
    forecasters.step(&history, last, &mut Vec::new());
    let mut outlooks =
        forecasters.outlooks(|subject| subject.measure.class().is_none(), usize::MAX);
    outlooks.retain(|outlook| outlook.forecast.is_ok());
    outlooks
}

fn source(done: Done, request: &Request) -> SourceReport {
    let unrecognised = done.kinds.unknown_to(&request.rules);
    let example = |(line, reason, excerpt)| QuarantineExample { line, reason, excerpt };
    SourceReport {
        name: done.name,
        format: done.format,
        counts: done.counts,
        problems: done.problems,
        quarantined: done.quarantined.into_iter().map(example).collect(),
        received: done.received,
        quality: done.quality,
        quality_turned_away: done.quality_turned_away,
        quality_compared: done.quality_compared,
        unrecognised,
    }
}

fn verdicts(tally: &Tally) -> VerdictCounts {
    VerdictCounts {
        total: tally.total,
        by_voters: tally.by_voters,
        by_rules: tally.total - tally.by_voters,
        threats: tally.threats.values().sum(),
        by_severity: tally.threats.clone(),
        missing: tally
            .missing
            .iter()
            .map(|(&(detector, _), &(reason, verdicts))| MissingVoter {
                detector,
                reason,
                verdicts,
            })
            .collect(),
    }
}

fn hidden(tally: &Tally, exceptions: &Exceptions) -> HiddenReport {
    let by = exceptions.all().filter_map(|(id, exception)| {
        let hidden = tally.hidden.get(&id)?;
        Some(HiddenBy {
            exception: id.to_string(),
            scope: exception.scope(),
            reason: exception.reason.clone(),
            added_by: exception.by.clone(),
            until: exception.until,
            verdicts: hidden.verdicts,
            partly: hidden.partly,
        })
    });
    HiddenReport { verdicts: tally.hidden_verdicts, by: by.collect() }
}

fn timeline(tally: &Tally) -> Vec<Bucket> {
    let seconds = tally.timeline.seconds.max(1);
    tally
        .timeline
        .stretches
        .iter()
        .map(|(&number, stretch)| Bucket {
            start: Timestamp::from_micros(number.saturating_mul(seconds * 1_000_000)),
            seconds: seconds as f64,
            events: stretch.events,
            threats: stretch.threats.clone(),
        })
        .collect()
}

fn histograms(tally: &Tally, bundle: Option<&Bundle>, budget: &Budget) -> Vec<Histogram> {
    tally
        .scores
        .iter()
        .map(|(&(class, detector), bins)| {
            let limits = bundle.and_then(|b| b.classes.get(&class)).map(|m| thresholds(m, budget));
            let (raw, calibrated) = limits.unwrap_or((0.0, 0.0));
            Histogram {
                class,
                scorer: detector.map_or(Scorer::Ensemble, Scorer::Detector),
                threshold: if detector.is_some() { raw } else { calibrated },
                width: BIN_WIDTH,
                benign: bins.benign.clone(),
                threats: bins.threats.clone(),
            }
        })
        .collect()
}

fn bundle_report(bundle: &Bundle, budget: &Budget) -> BundleReport {
    let classes = bundle.classes.iter().map(|(&class, models)| {
        let report = ClassReport {
            voters: voters(class).to_vec(),
            rows: models.rows,
            threshold: thresholds(models, budget).0,
        };
        (class, report)
    });
    BundleReport {
        version: bundle.version.to_string(),
        id: format!("{:016x}", bundle.id()),
        rows: bundle.classes.values().map(|m| m.rows).sum(),
        classes: classes.collect(),
    }
}

fn labelled(tally: &Tally) -> Option<BTreeMap<threat::Text, LabelReport>> {
    (!tally.labels.is_empty()).then(|| {
        let label = |c: &detection::tally::LabelCount| LabelReport { rows: c.rows, found: c.found };
        tally.labels.iter().map(|(name, count)| (name.clone(), label(count))).collect()
    })
}

fn top_entities(tally: &mut Tally) -> Vec<EntityReport> {
    tally
        .top_entities(ENTITIES)
        .into_iter()
        .filter_map(|count| {
            let entity = count.entity?;
            Some(EntityReport {
                kind: entity.kind().into(),
                entity: entity.to_string().into(),
                events: count.events,
                threats: count.threats,
                max_score: count.max_score,
            })
        })
        .collect()
}
