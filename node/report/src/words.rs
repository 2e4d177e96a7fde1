//! Describes votes, drift and unrecognized records for reports.

mod quality;
pub use quality::quality;

use detection::drift::{Change, Drift};
use text::{list, number, plural, time, visible};
use threat::verdict::{Absence, Abstention};

/// Why a voter did not answer.
pub const fn absence(a: Absence) -> &'static str {
    match a {
        Absence::Learning => "still learning",
        Absence::Down => "down",
        Absence::Late => "too late",
        Absence::Failed => "failed",
        Absence::NotANumber => "not a number",
        Absence::BreakerOpen => "circuit breaker open",
    }
}

/// How a voter's scores have changed since training.
const fn change(d: &Drift) -> &'static str {
    match d.change {
        Change::Higher => "higher",
        Change::Lower => "lower",
        Change::Wider => "more spread out",
        Change::Narrower => "closer together",
        Change::HeavierTail => "more often extreme",
    }
}

/// A voter's drift in a sentence.
pub fn drift(d: &Drift) -> String {
    format!(
        "{} scores of {} events are {} than in training, first reported at {} ({} in {})",
        d.detector.name(),
        d.class.name(),
        change(d),
        time(d.first),
        plural(u64::from(d.alarms), "alarm", "alarms"),
        plural(d.observations, "observation", "observations"),
    )
}

/// Why a voter abstained.
pub const fn abstention(a: Abstention) -> &'static str {
    match a {
        Abstention::NothingToSay => "no score for this event",
        Abstention::NoModel => "no model for this class",
    }
}

/// Kinds of records that are named.
const KINDS_NAMED: usize = 8;

/// How many records no rule and no model applies to, with their kinds.
pub fn passed_over(unrecognised: &[(String, u64)], events: u64) -> String {
    let n = number(unrecognised.iter().map(|(_, count)| count).sum());
    let all = plural(events, "record", "records");
    let kinds: Vec<String> = unrecognised
        .iter()
        .take(KINDS_NAMED)
        .map(|(kind, count)| format!("{} ({})", visible(kind), number(*count)))
        .collect();
    let more = match unrecognised.len().saturating_sub(KINDS_NAMED) {
        0 => String::new(),
        count => format!(" ({count} more in the JSON output)"),
    };
    format!(
        "{n} of {all} were not recognised as logons, flows or alerts, and no rule is specific to \
         them: {}{more}",
        list(&kinds)
    )
}
