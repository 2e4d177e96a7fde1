//! Collects the steps of each finding, from which the reports tell and draw attacks.

use actors::detection::observer::VerdictObserver;
use detection::aggregation::MAX_OPEN_FINDINGS;
use domain::timeline::{Match, Outline};
use domain::{FindingId, Verdict, lock};
use features::FeatureBatch;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The outlines of a run's findings. It must be among the run's observers.
#[derive(Default)]
pub struct Outlines {
    outlines: Mutex<BTreeMap<FindingId, Outline>>,
}

impl Outlines {
    pub fn take(&self) -> BTreeMap<FindingId, Outline> {
        std::mem::take(&mut lock(&self.outlines))
    }
}

/// Detection calls an observer for each batch. Outlines need only the matches, which it supplies on
/// request.
impl VerdictObserver for Outlines {
    fn on_verdicts(&self, _: &Arc<FeatureBatch>, _: &[Verdict], _: Duration) {}

    fn wants_matches(&self) -> bool {
        true
    }

    fn on_matches(&self, matches: &[Match]) {
        let mut outlines = lock(&self.outlines);
        for matched in matches {
            let Some(id) = matched.finding else { continue };
            // Only a run that follows its logs can have more findings than this.
            if outlines.len() < MAX_OPEN_FINDINGS || outlines.contains_key(&id) {
                outlines.entry(id).or_default().add(matched);
            }
        }
    }
}
