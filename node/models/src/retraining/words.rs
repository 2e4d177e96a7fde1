//! Describes retraining in text, for both the terminal and the console.

use super::agreed::{Ended, Mode};
use super::message::{Insights, NewDevices, Status};
use detection::tally::{NewDevice, Unusual};
use learning::cycle::Tried;
use learning::insight::{Insight, Raised};
use learning::trial::Ruling;
use report::digest;
use text::{number, plural, time, visible};

/// The most features per line, devices per list and events per device.
const NAMED: usize = 4;

/// Describes the current mode, activity and pending labels.
pub fn standing(status: &Status) -> Vec<String> {
    let (agreed, schedule) = (&status.agreed, status.agreed.schedule);
    let used = agreed.active.map_or("what each node learnt".into(), |it| format!("bundle {it}"));
    let hours = plural(schedule.hours.into(), "hour", "hours");
    let when = format!("A cycle runs after {hours}, {} labels or drift.", schedule.labels);
    let mode = match agreed.mode {
        Mode::On => format!("Learning is on: what proves better replaces {used}. {when}"),
        Mode::Pinned => format!("Learning is pinned: {used} stays in use. {when}"),
        Mode::Paused => format!("Learning is paused: {used} stays in use."),
    };
    let next = agreed.next();
    let now = match (&status.doing, agreed.rolling_out) {
        (Some(doing), _) => Some(format!("Cycle {next} is {doing} at {}.", status.node)),
        (_, Some(it)) => {
            Some(format!("Bundle {it} is being rolled out; cycle {next} waits for that."))
        }
        _ => agreed.asked.then(|| format!("Cycle {next} is about to begin.")),
    };
    let labels = format!(
        "Labels since the last cycle: {} false, to be learnt as benign; {} true, which no new \
         models may lose.",
        status.false_positives, status.true_positives
    );
    [Some(mode), now, Some(labels)].into_iter().flatten().collect()
}

/// Describes the outcome of a cycle.
pub fn ended(cycle: &Ended) -> String {
    let outcome = match (&cycle.problem, cycle.bundle) {
        (Some(problem), _) => format!("failed: {}", visible(problem)),
        (_, Some(version)) => format!("made bundle {version}"),
        _ if cycle.classes.is_empty() => "no class of events has enough benign rows yet".into(),
        _ => "nothing proved better".into(),
    };
    let without = match cycle.missing as u64 {
        0 => String::new(),
        nodes => format!(", without the rows of {}", plural(nodes, "node", "nodes")),
    };
    format!(
        "Cycle {}, {}, {}: {outcome}{without}",
        cycle.number,
        time(cycle.began),
        cycle.cause.words()
    )
}

/// Returns the headline and details of a cycle's result for one class.
pub fn tried(it: &Tried) -> (String, Vec<String>) {
    let seen = &it.evidence;
    let ruling = match it.ruling {
        Ruling::Better => "better",
        Ruling::Worse => "worse, dropped",
        Ruling::Undecided => "not proven better",
    };
    let ([before, after], [old, new]) = (seen.caught.map(|share| share * 100.0), seen.alarms);
    let line = format!(
        "{}: {ruling}; made-up anomalies told apart {before:.0}% → {after:.0}%, \
         alarms {old} → {new}",
        it.class.name()
    );
    let [rows, labelled, suspected] =
        [it.rows, it.labelled, it.suspected].map(|n| number(n as u64));
    let mut more = vec![format!(
        "learnt {rows} rows, {labelled} of them from labels; left out {suspected} near findings"
    )];
    for (how, names) in [("go away", &seen.going), ("come", &seen.coming)] {
        let names: Vec<String> = names.iter().map(|name| visible(name)).collect();
        more.extend((!names.is_empty()).then(|| format!("alarms {how} for {}", names.join(", "))));
    }
    let lost = plural(seen.lost.into(), "confirmed attack", "confirmed attacks");
    more.extend((seen.lost > 0).then(|| format!("would lose {lost}")));
    (line, more)
}

/// Returns the headline and feature details of a class's drift.
pub fn insight(it: &Insight) -> (String, Vec<String>) {
    let line = format!(
        "{}: {}; {:.1}% of the latest {} rows are unusual, 1% is usual",
        it.class.name(),
        if it.drifted { "has drifted" } else { "no drift proven" },
        it.unusual * 100.0,
        number(it.rows as u64)
    );
    let weighty =
        it.features.iter().take(NAMED).map(|f| format!("{} {:.0}%", f.name, f.importance * 100.0));
    let mut more = vec![format!("high scores rest on {}", weighty.collect::<Vec<_>>().join(", "))];
    let mut moved: Vec<_> = it.features.iter().filter(|feature| feature.p_value < 0.05).collect();
    moved.sort_by(|a, b| b.distance.total_cmp(&a.distance));
    let moved: Vec<_> =
        moved.iter().take(NAMED).map(|f| format!("{} by {:.2}", f.name, f.distance)).collect();
    more.extend((!moved.is_empty()).then(|| format!("moved: {}", moved.join(", "))));
    (line, more)
}

/// Describes new devices, each with its most anomalous events.
pub fn new_devices(all: &NewDevices) -> Vec<(String, Vec<String>)> {
    let event = |it: &Unusual| {
        format!("{} {} (score {:.1})", time(it.time), visible(&it.summary), it.score)
    };
    let device =
        |it: &NewDevice| (digest::sentence(it), it.unusual.iter().take(NAMED).map(event).collect());
    let more = all.devices.len().saturating_sub(NAMED) as u64;
    let more = (more > 0).then(|| plural(more, "further new device", "further new devices"));
    let missing = (!all.missing.is_empty())
        .then(|| format!("New devices of {} are not known.", all.missing.join(", ")));
    let rest = more.into_iter().chain(missing).map(|line| (line, Vec::new()));
    all.devices.iter().take(NAMED).map(device).chain(rest).collect()
}

/// Describes the models' performance on findings labelled since training.
pub fn quality(all: &Insights) -> String {
    let share = |Raised { raised, of, interval: (low, high) }, what| {
        format!("{raised} of {of} {what} (95%: {:.0}–{:.0}%)", low * 100.0, high * 100.0)
    };
    match (&all.bundle, all.true_positives.of + all.false_positives.of) {
        (None, _) => "There are no models yet: still learning.".into(),
        (_, 0) => "No finding that is later than the models has a label.".into(),
        _ => format!(
            "Of later findings the models alone raise {} and {}.",
            share(all.true_positives, "true ones"),
            share(all.false_positives, "false ones")
        ),
    }
}
