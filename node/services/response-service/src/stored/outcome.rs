//! Encodes the outcome of a run as one line for the control log.
//!
//! Playbook selection estimates success rates and durations from these lines. A run's *attempts*
//! are the actions that may have sent a request.

use super::{RunMetadata, StoredRun};
use domain::{FindingClass, Text, Timestamp};
use response::run;
use response::selection::{Criticality, OutcomeRecord, ResponseCase};

const FORMAT: u8 = 1;

/// Encodes the outcome of a finished run as a JSON array, or returns `None` if it has not finished.
/// The line is empty if the run says nothing about the playbook's success rate, as one without a
/// finding does.
pub fn encode_outcome(stored: &StoredRun, now: Timestamp) -> Option<Text> {
    let success = match stored.run.outcome()? {
        run::RunOutcome::Succeeded => true,
        run::RunOutcome::Failed { .. } => false,
        // Lifting a block says nothing against its playbook, so the earlier outcome stands.
        run::RunOutcome::Stopped { .. } => return Some(Text::default()),
    };
    // The cluster follows up on the run of a detached region, and that outcome counts.
    if stored.detachment.is_some() {
        return Some(Text::default());
    }
    // A run that the safety policy blocked is not evidence about the playbook either.
    let case = stored.metadata.case.as_ref().filter(|_| success || !stored.attempts.is_empty());
    let Some(case) = case else { return Some(Text::default()) };

    let RunMetadata { playbook_id: playbook, started, .. } = &stored.metadata;
    let ResponseCase { class, criticality, region } = case;
    let run = stored.run.id();
    let seconds = now.since(*started).clamp(0.0, f64::from(u32::MAX)) as u32;
    let line = (FORMAT, now, started, run, playbook, class, criticality, region, success, seconds);
    Some(serde_json::to_string(&line).unwrap_or_default().into())
}

pub fn decode_outcome(line: &str) -> Option<OutcomeRecord> {
    type Line =
        (u8, Timestamp, Timestamp, Text, String, FindingClass, Criticality, Text, bool, u32);
    let (format, reported, at, run, playbook, class, criticality, region, success, seconds): Line =
        serde_json::from_str(line).ok()?;
    let outcome =
        OutcomeRecord { reported, at, run, playbook, class, criticality, region, success, seconds };
    (format == FORMAT).then_some(outcome)
}
