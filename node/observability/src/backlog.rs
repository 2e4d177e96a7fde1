//! The work that a node has not finished, as its subsystems report it.

use serde::{Deserialize, Serialize};

/// The reasons why a node is not idle, each as a phrase for an operator.
///
/// Work that waits for a person or for a certain time, such as a run that awaits approval or a
/// paused channel, is not part of it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backlog {
    /// The parts of the node that do not serve yet.
    pub starting: Vec<String>,
    /// The work that is queued or in progress.
    pub queued: Vec<String>,
}

impl Backlog {
    /// Adds the work of one queue, unless `count` is zero.
    pub fn add_queue(&mut self, description: &str, count: usize) {
        if count > 0 {
            self.queued.push(format!("{description}: {count}"));
        }
    }
}
