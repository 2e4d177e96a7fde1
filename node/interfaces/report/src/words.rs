//! Describes votes, drift and unrecognized records for reports.

use domain::verdict::{Absence, Abstention};
use domain::{Ballot, Contribution, DetectorKind, Example, Verdict, Vote};
use formatting::{list, number, plural, time, truncate, value, visible};
use host::datagrams::LossReason;
use models::drift::{DriftKind, DriftStatus};

/// Returns the display text for a key of [`crate::model::OverloadReport::shed`]. The keys appear in
/// JSON output, so they cannot be reworded.
pub fn shed_reason(key: &str) -> &str {
    match LossReason::from(key) {
        LossReason::QueueFull => "the queue was full",
        LossReason::Reserved => "capacity was reserved for higher priorities",
        LossReason::Kernel => "dropped by the kernel",
        LossReason::Other(_) => key,
    }
}

/// Returns the line of its log on which an example starts. Messages that a node has received from
/// the network have no lines: their numbers start again with each batch.
pub fn line_in_log(example: &Example) -> Option<u64> {
    let is_message = matches!(example.source.split_once('#'), Some(("syslog" | "netflow", _)));
    (!is_message).then_some(example.position.line)
}

/// The features that a table lists for one verdict. Later ones barely affect the score.
pub const MAX_FEATURES: usize = 8;

/// Converts a tail, the negative decimal logarithm of a probability, to the N of "1 in N".
pub fn odds(tail: f32) -> f64 {
    10f64.powf(f64::from(tail).clamp(0.0, 15.0))
}

/// Describes a feature among benign events: the 5th to 95th percentile of a number, or the
/// frequency of a category. The result may contain text from a log.
pub fn describe_baseline(contribution: &Contribution) -> String {
    match contribution.baseline {
        Some([low, median, high]) => {
            format!("{} to {}, median {}", value(low), value(high), value(median))
        }
        None => contribution.describe_frequency().unwrap_or_default(),
    }
}

/// Formats a feature's value in an event. A category is cut to `max_chars`.
pub fn describe_observed(contribution: &Contribution, max_chars: usize) -> String {
    contribution.value.map_or_else(|| visible(&truncate(&contribution.observed, max_chars)), value)
}

/// Describes the vote of a pretrained model. Returns `None` for any other verdict.
pub fn pretrained_vote(verdict: &Verdict) -> Option<String> {
    let [Vote { ballot: Ballot::Voted { score, .. }, .. }, ..] = verdict.votes else { return None };
    Some(match verdict.pretrained_detector()? {
        DetectorKind::Destinations => format!(
            "The model of destinations scores this one {score:.1}. Each trait adds the bits by \
             which it is rare among benign destinations."
        ),
        _ => format!(
            "The model of process trees scores this one {score:.1}. Each of its five worst \
             programs adds the log-odds of an attack. The strongest terms follow each command in \
             brackets."
        ),
    })
}

/// Describes why a detector that should have voted did not.
pub const fn absence(reason: Absence) -> &'static str {
    match reason {
        Absence::Learning => "still learning",
        Absence::Down => "detector not running",
        Absence::Late => "timed out",
        Absence::Failed => "failed",
        Absence::NotANumber => "the score was not a number",
        Absence::BreakerOpen => "paused after repeated failures",
        Absence::Disabled => "turned off by an operator",
    }
}

/// Describes the change in a detector's scores since training.
const fn change(status: &DriftStatus) -> &'static str {
    match status.change {
        DriftKind::Higher => "higher",
        DriftKind::Lower => "lower",
        DriftKind::Wider => "more spread out",
        DriftKind::Narrower => "closer together",
        DriftKind::HeavierTail => "more often extreme",
    }
}

/// Describes a detector's drift in one sentence.
pub fn drift(status: &DriftStatus) -> String {
    format!(
        "{} scores of {} events are {} than in training, first reported at {} ({} in {})",
        status.detector.name(),
        status.class.name(),
        change(status),
        time(status.first),
        plural(u64::from(status.alarms), "alarm", "alarms"),
        plural(status.observations, "observation", "observations"),
    )
}

pub const fn abstention(reason: Abstention) -> &'static str {
    match reason {
        Abstention::NotApplicable => "no score for this event",
        Abstention::NoModel => "no model for this class",
    }
}

/// Maximum number of record kinds listed by name.
const MAX_KINDS: usize = 8;

/// Describes the number and kinds of records that no rule or model applies to.
pub fn unanalyzed(unrecognised: &[(String, u64)], events: u64) -> String {
    let unanalyzed = number(unrecognised.iter().map(|(_, count)| count).sum());
    let all = plural(events, "record", "records");

    let kinds: Vec<String> = unrecognised
        .iter()
        .take(MAX_KINDS)
        .map(|(kind, count)| format!("{} ({})", visible(kind), number(*count)))
        .collect();
    let more = match unrecognised.len().saturating_sub(MAX_KINDS) {
        0 => String::new(),
        count => format!(" ({count} more in the JSON output)"),
    };

    format!(
        "{unanalyzed} of {all} were not recognised as logons, flows or alerts, and no rule covers \
         them: {}{more}",
        list(&kinds)
    )
}
