//! The results of a run, as a world passes them to the evaluation.

use crate::journal::Journal;
use crate::simulator::Traffic;

/// The raw result of a run.
#[derive(Debug, Default)]
pub struct RunOutcome {
    pub journal: Journal,
    /// A hash of all delivered events.
    pub trace: u64,
    /// Number of delivered events.
    pub steps: u64,
    /// Each node's traffic to the others. Only the in-process world measures it.
    pub traffic: Vec<Traffic>,
    /// Parts of the plan that the world could not carry out.
    pub skipped: Vec<String>,
}
