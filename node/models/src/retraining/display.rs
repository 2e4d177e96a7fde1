//! Describes retraining in text, for both the terminal and the console.

use super::cluster_state::{CycleRecord, LearningMode};
use super::message::{LearningStatus, ModelInsights, NewDevices};
use detection::tally::{NewDevice, UnusualEvent};
use learning::cycle::{ClassOutcome, Participation};
use learning::federation::MIN_REGIONS;
use learning::insight::{ClassInsight, DetectionRate};
use learning::trial::{TrialDecision, TrialEvidence};
use report::digest;
use text::{number, plural, time, visible};

/// The most features per line, devices per list and events per device.
const MAX_LISTED: usize = 4;

/// Describes the current mode, activity and pending labels.
pub fn status_lines(status: &LearningStatus) -> Vec<String> {
    let (state, schedule) = (&status.state, status.state.schedule);
    let used =
        state.active.map_or("the locally trained models".into(), |it| format!("bundle {it}"));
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
    let now = match (&status.current_step, state.rolling_out) {
        (Some(step), _) => Some(format!("Cycle {next} is {step} on {}.", status.node)),
        (_, Some(it)) => Some(format!("Cycle {next} is waiting for the rollout of bundle {it}.")),
        _ => state.requested.then(|| format!("Cycle {next} is about to start.")),
    };
    let labels = format!(
        "Labels since the last cycle: {} false positives (to be learned as benign), {} true \
         positives (new models must still detect them).",
        status.false_positives, status.true_positives
    );
    let federated =
        state.federated.then(|| "Training is federated: rows stay in their regions.".into());
    [Some(mode), federated, now, Some(labels)].into_iter().flatten().collect()
}

pub fn cycle_line(cycle: &CycleRecord) -> String {
    let outcome = match (&cycle.problem, cycle.bundle) {
        (Some(problem), _) => format!("failed: {}", visible(problem)),
        (_, Some(version)) => format!("produced bundle {version}"),
        _ if cycle.classes.is_empty() => "not enough benign events of any one type yet".into(),
        _ => "no improvement".into(),
    };
    let without = match cycle.missing as u64 {
        0 => String::new(),
        nodes => format!(", without samples from {}", plural(nodes, "node", "nodes")),
    };
    let (began, cause) = (time(cycle.began), cycle.cause.description());
    format!("Cycle {}, {began}, {cause}: {outcome}{without}", cycle.number)
}

/// Returns the headline and details of a cycle's result for one class.
pub fn class_result(it: &ClassOutcome) -> (String, Vec<String>) {
    let evidence = &it.evidence;
    if let Some(Participation { regions, .. }) = it.federation
        && *evidence == TrialEvidence::default()
    {
        let reason = match regions < MIN_REGIONS {
            true => "fewer than three regions have enough events",
            false => "the regions have too little in common, or one stopped responding",
        };
        return (format!("{}: not trained; {reason}", it.class.name()), Vec::new());
    }
    let ruling = match it.ruling {
        TrialDecision::Better => "better",
        TrialDecision::Worse => "worse, discarded",
        TrialDecision::Undecided => "no significant improvement",
    };
    let ([before, after], [old, new]) =
        (evidence.caught.map(|share| share * 100.0), evidence.alarms);
    let line = format!(
        "{}: {ruling}; current → new models: synthetic anomalies detected {before:.0}% → \
         {after:.0}%, alerts {old} → {new}",
        it.class.name()
    );
    let [rows, labelled, suspected] =
        [it.rows, it.labelled, it.suspected].map(|n| number(n as u64));
    let mut details = vec![format!(
        "trained on {rows} events ({labelled} labelled as false positives); excluded {suspected} \
         as possible attacks"
    )];
    details.extend(it.federation.as_ref().map(|Participation { regions, outlier, discarded }| {
        format!(
            "combined {regions} regions; {outlier} differs most, and {:.0}% of its model was \
             discarded",
            discarded * 100.0
        )
    }));
    for (change, names) in [("fewer alerts", &evidence.removed), ("new alerts", &evidence.added)] {
        let names: Vec<String> = names.iter().map(|name| visible(name)).collect();
        details.extend((!names.is_empty()).then(|| format!("{change} for {}", names.join(", "))));
    }
    let lost = plural(evidence.lost.into(), "confirmed attack", "confirmed attacks");
    details.extend((evidence.lost > 0).then(|| format!("would miss {lost}")));
    (line, details)
}

/// Returns the headline and feature details of a class's drift.
pub fn drift(it: &ClassInsight) -> (String, Vec<String>) {
    let line = format!(
        "{}: {}; {:.1}% of the latest {} events are anomalous (expected 1%)",
        it.class.name(),
        if it.drifted { "drift detected" } else { "no significant drift" },
        it.unusual * 100.0,
        number(it.rows as u64)
    );
    let top = it.features.iter().take(MAX_LISTED);
    let top: Vec<_> = top.map(|f| format!("{} {:.0}%", f.name, f.importance * 100.0)).collect();
    let mut details = vec![format!("top features by importance: {}", top.join(", "))];
    let mut moved: Vec<_> = it.features.iter().filter(|feature| feature.p_value < 0.05).collect();
    moved.sort_by(|a, b| b.distance.total_cmp(&a.distance));
    let moved: Vec<_> =
        moved.iter().take(MAX_LISTED).map(|f| format!("{} {:.2}", f.name, f.distance)).collect();
    let heading = "change in features since training (0 is unchanged, 1 is completely different)";
    details.extend((!moved.is_empty()).then(|| format!("{heading}: {}", moved.join(", "))));
    (line, details)
}

/// Describes new devices, each with its most anomalous events.
pub fn new_devices(all: &NewDevices) -> Vec<(String, Vec<String>)> {
    let event = |it: &UnusualEvent| {
        format!("{} {} (score {:.1})", time(it.time), visible(&it.summary), it.score)
    };
    let device = |it: &NewDevice| {
        (digest::sentence(it), it.unusual.iter().take(MAX_LISTED).map(event).collect())
    };
    let more = all.devices.len().saturating_sub(MAX_LISTED) as u64;
    let more = (more > 0).then(|| plural(more, "more new device", "more new devices"));
    let missing = (!all.missing.is_empty())
        .then(|| format!("No new-device data from {} (no response).", all.missing.join(", ")));
    let rest = more.into_iter().chain(missing).map(|line| (line, Vec::new()));
    all.devices.iter().take(MAX_LISTED).map(device).chain(rest).collect()
}

/// Describes the models' performance on findings labelled since training.
pub fn quality(all: &ModelInsights) -> String {
    let share = |DetectionRate { raised, total, interval: (low, high) }, noun| {
        format!("{raised} of {total} {noun} (95% CI: {:.0}–{:.0}%)", low * 100.0, high * 100.0)
    };
    match (&all.bundle, all.true_positives.total + all.false_positives.total) {
        (None, _) => "No trained models yet.".into(),
        (_, 0) => "No findings labelled since the last training.".into(),
        _ => format!(
            "Of the findings labelled since training, the models alone flag {} and {}.",
            share(all.true_positives, "true positives"),
            share(all.false_positives, "false positives")
        ),
    }
}
