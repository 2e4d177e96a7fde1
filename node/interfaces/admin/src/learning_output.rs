//! Describes retraining in text, for both the terminal and the console.
//!
//! A cycle's *evidence* is the measurements that compare its models with the current ones, and its
//! *ruling* the result. In *federated* training, each region trains on its own events, and only the
//! models are combined.

use detection::tally::UnusualEvent;
use formatting::{number, plural, time, visible};
use learning::cycle::{ClassOutcome, Participation};
use learning::federation::MIN_REGIONS;
use learning::insight::{ClassInsight, DetectionRate};
use learning::trial::{TrialDecision, TrialEvidence};
use model_service::retraining::cluster_state::{CycleRecord, LearningMode, LearningState};
use model_service::retraining::message::{LearningStatus, ModelInsights, NewDevices};
use pretrained::PretrainedOutcome;
use report::digest;

/// The most features per line, devices per list and events per device.
const MAX_LISTED: usize = 4;

/// The p-value below which a feature is listed as changed.
const SIGNIFICANCE: f32 = 0.05;

/// A line of text with the lines that elaborate on it.
pub struct Description {
    pub headline: String,
    pub details: Vec<String>,
}

impl Description {
    const fn brief(headline: String) -> Self {
        Self { headline, details: Vec::new() }
    }
}

/// Describes the current mode, activity and pending labels.
pub fn status_lines(status: &LearningStatus) -> Vec<String> {
    let state = &status.state;
    let schedule = state.schedule;
    let used = state
        .active
        .map_or("the locally trained models".into(), |version| format!("bundle {version}"));
    let hours = plural(schedule.hours.into(), "hour", "hours");
    let when = format!(
        "A training cycle starts after {hours}, after {} analyst labels, or when the data drifts.",
        schedule.labels
    );
    let mode = match state.mode {
        LearningMode::On => {
            format!("Retraining is on: using {used} until new models prove better. {when}")
        }
        LearningMode::Pinned => format!("Models are pinned: using {used}. {when}"),
        LearningMode::Paused => format!("Retraining is paused: using {used}."),
    };

    let next = state.next_cycle();
    let activity = match (&status.current_step, state.rolling_out) {
        (Some(step), _) => Some(format!("Cycle {next} is {step} on {}.", status.node)),
        (_, Some(version)) => {
            Some(format!("Cycle {next} is waiting for the rollout of bundle {version}."))
        }
        _ => state.requested.then(|| format!("Cycle {next} is about to start.")),
    };

    let labels = format!(
        "Labels since the last cycle: {} false positives (to be learned as benign), {} true \
         positives (new models must still detect them).",
        status.false_positives, status.true_positives
    );
    let federated =
        state.federated.then(|| "Training is federated: rows stay in their regions.".into());
    [Some(mode), federated, activity, Some(labels)].into_iter().flatten().collect()
}

pub fn cycle_line(cycle: &CycleRecord) -> String {
    let outcome = match (&cycle.problem, cycle.bundle) {
        (Some(problem), _) => format!("failed: {}", visible(problem)),
        (_, Some(version)) => format!("produced bundle {version}"),
        _ if cycle.classes.is_empty() && cycle.pretrained.is_empty() => {
            "not enough benign events of any one type yet".into()
        }
        _ => "no improvement".into(),
    };
    let without = match cycle.missing as u64 {
        0 => String::new(),
        nodes => format!(", without samples from {}", plural(nodes, "node", "nodes")),
    };

    let began = time(cycle.began);
    let cause = cycle.cause.description();
    format!("Cycle {}, {began}, {cause}: {outcome}{without}", cycle.number)
}

/// Describes the latest cycle's result for each class and each pretrained model.
pub fn latest_results(state: &LearningState) -> Vec<Description> {
    let pretrained = state.cycles.first().into_iter().flat_map(|cycle| &cycle.pretrained);
    state.tried.iter().map(class_result).chain(pretrained.map(pretrained_result)).collect()
}

fn pretrained_result(outcome: &PretrainedOutcome) -> Description {
    let model = outcome.model.name();
    let labels = plural(outcome.labels as u64, "label", "labels");
    let lost = plural(outcome.lost as u64, "confirmed attack", "confirmed attacks");
    Description::brief(if outcome.is_accepted() {
        format!("{model}: learned from {labels}")
    } else {
        format!("{model}: worse, discarded; after learning from {labels}, it would miss {lost}")
    })
}

/// Returns the headline and details of a cycle's result for one class.
pub fn class_result(outcome: &ClassOutcome) -> Description {
    let evidence = &outcome.evidence;
    // Without any evidence, the federated cycle produced no models to compare.
    if let Some(Participation { regions, .. }) = outcome.federation
        && *evidence == TrialEvidence::default()
    {
        let reason = if regions < MIN_REGIONS {
            "fewer than three regions have enough events"
        } else {
            "the regions have too little in common, or one stopped responding"
        };
        return Description::brief(format!("{}: not trained; {reason}", outcome.class.name()));
    }

    let ruling = match outcome.ruling {
        TrialDecision::Better => "better",
        TrialDecision::Worse => "worse, discarded",
        TrialDecision::Undecided => "no significant improvement",
    };
    // Each pair has the value of the current models, and then that of the new ones.
    let [before, after] = evidence.caught.map(|share| share * 100.0);
    let [old, new] = evidence.alarms;
    let line = format!(
        "{}: {ruling}; current → new models: synthetic anomalies detected {before:.0}% → \
         {after:.0}%, alerts {old} → {new}",
        outcome.class.name()
    );
    Description { headline: line, details: class_details(outcome) }
}

fn class_details(outcome: &ClassOutcome) -> Vec<String> {
    let rows = number(outcome.rows as u64);
    let labelled = number(outcome.labelled as u64);
    let suspected = number(outcome.suspected as u64);
    let mut details = vec![format!(
        "trained on {rows} events ({labelled} labelled as false positives); excluded {suspected} \
         as possible attacks"
    )];
    if let Some(Participation { regions, outlier, discarded }) = &outcome.federation {
        details.push(format!(
            "combined {regions} regions; {outlier} differs most, and {:.0}% of its model was \
             discarded",
            discarded * 100.0
        ));
    }

    let evidence = &outcome.evidence;
    for (change, names) in [("fewer alerts", &evidence.removed), ("new alerts", &evidence.added)] {
        let names: Vec<String> = names.iter().map(|name| visible(name)).collect();
        if !names.is_empty() {
            details.push(format!("{change} for {}", names.join(", ")));
        }
    }
    if evidence.lost > 0 {
        let lost = plural(evidence.lost.into(), "confirmed attack", "confirmed attacks");
        details.push(format!("would miss {lost}"));
    }
    details
}

/// Returns the headline and feature details of a class's drift.
pub fn drift(insight: &ClassInsight) -> Description {
    let line = format!(
        "{}: {}; {:.1}% of the latest {} events are anomalous (expected 1%)",
        insight.class.name(),
        if insight.drifted { "drift detected" } else { "no significant drift" },
        insight.unusual * 100.0,
        number(insight.rows as u64)
    );

    let top: Vec<_> = insight
        .features
        .iter()
        .take(MAX_LISTED)
        .map(|feature| format!("{} {:.0}%", feature.name, feature.importance * 100.0))
        .collect();
    let mut details = vec![format!("top features by importance: {}", top.join(", "))];

    let mut moved: Vec<_> =
        insight.features.iter().filter(|feature| feature.p_value < SIGNIFICANCE).collect();
    moved.sort_by(|a, b| b.distance.total_cmp(&a.distance));
    let moved: Vec<_> = moved
        .iter()
        .take(MAX_LISTED)
        .map(|feature| format!("{} {:.2}", feature.name, feature.distance))
        .collect();
    let heading = "change in features since training (0 is unchanged, 1 is completely different)";
    if !moved.is_empty() {
        details.push(format!("{heading}: {}", moved.join(", ")));
    }
    Description { headline: line, details }
}

/// Describes new devices, each with its most anomalous events.
pub fn new_devices(report: &NewDevices) -> Vec<Description> {
    let describe = |event: &UnusualEvent| {
        format!("{} {} (score {:.1})", time(event.time), visible(&event.summary), event.score)
    };
    let mut lines = Vec::new();
    for device in report.devices.iter().take(MAX_LISTED) {
        let events = device.unusual.iter().take(MAX_LISTED).map(describe).collect();
        lines.push(Description { headline: digest::sentence(device), details: events });
    }

    let more = report.devices.len().saturating_sub(MAX_LISTED) as u64;
    if more > 0 {
        lines.push(Description::brief(plural(more, "more new device", "more new devices")));
    }
    if !report.missing.is_empty() {
        let line = format!("No new-device data from {} (no response).", report.missing.join(", "));
        lines.push(Description::brief(line));
    }
    lines
}

/// Describes the models' performance on findings labelled since training.
pub fn quality(insights: &ModelInsights) -> String {
    let share = |DetectionRate { raised, total, interval: (low, high) }, noun| {
        format!("{raised} of {total} {noun} (95% CI: {:.0}–{:.0}%)", low * 100.0, high * 100.0)
    };
    match (&insights.bundle, insights.true_positives.total + insights.false_positives.total) {
        (None, _) => "No trained models yet.".into(),
        (_, 0) => "No findings labelled since the last training.".into(),
        _ => format!(
            "Of the findings labelled since training, the models alone flag {} and {}.",
            share(insights.true_positives, "true positives"),
            share(insights.false_positives, "false positives")
        ),
    }
}
