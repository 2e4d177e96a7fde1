//! Encodes the outcome of a run as one line for the control log.

use super::StoredRun;
use domain::{FindingClass, Text, Timestamp};
use response::run;
use response::selection::{Criticality, OutcomeRecord};

const FORMAT: u8 = 1;

/// Encodes the outcome of a finished run, or returns `None` if it has not finished. The line is
/// empty for a run without a finding.
pub fn encode_outcome(stored: &StoredRun, now: Timestamp) -> Option<Text> {
    let success = match stored.run.outcome()? {
        run::RunOutcome::Succeeded => true,
        run::RunOutcome::Failed { .. } => false,
        // Lifting a block says nothing against its playbook, so the earlier outcome stands.
        run::RunOutcome::Stopped { .. } => return Some(Text::default()),
    };
    // A run that the safety policy blocked is not evidence about the playbook either.
    let case = stored.metadata.case.as_ref().filter(|_| success || !stored.attempts.is_empty());
    let Some(case) = case else { return Some(Text::default()) };
    let seconds = now.since(stored.metadata.started).clamp(0.0, f64::from(u32::MAX)) as u32;
    let (class, criticality, region) = (case.class, case.criticality, &case.region);
    let (id, run, started) =
        (&stored.metadata.playbook_id, stored.run.id(), stored.metadata.started);
    let all = (FORMAT, now, started, run, id, class, criticality, region, success, seconds);
    Some(serde_json::to_string(&all).unwrap_or_default().into())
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
