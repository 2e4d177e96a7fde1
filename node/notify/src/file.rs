//! A file in the folder of the node that sends, for whatever collects files.

use super::change::Change;
use super::format::Format;
use super::sending::{Answer, Around, Feeds, Judged, Piece, Step};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Findings that are written at once.
const MOST: usize = 1_000;

/// A file, named after the target.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Lines {
    /// How findings are written.
    #[serde(default)]
    format: Format,
}

impl Lines {
    /// A file in this form.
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
