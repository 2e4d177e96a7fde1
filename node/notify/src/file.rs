//! Delivers to a file in the sending node's data directory, for log collectors.

use super::change::Change;
use super::format::Format;
use super::sending::{Answer, Around, Feeds, Judged, Piece, Step};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Findings per write.
const MOST: usize = 1_000;

/// A file named after the channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Lines {
    /// The output format.
    #[serde(default)]
    format: Format,
}

impl Lines {
    pub const fn new(format: Format) -> Self {
        Self { format }
    }
}

impl Feeds for Lines {
    fn most(&self) -> usize {
        MOST
    }

    fn step(&self, changes: &[Change], _: Around<'_>, answers: &[Answer]) -> Step {
        if !answers.is_empty() {
            return Step::Over(Judged::Taken);
        }
        let line = |change: &Change| self.format.line(change) + "\n";
        Step::Send(Piece::Lines(changes.iter().map(line).collect()))
    }
}
