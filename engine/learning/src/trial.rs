//! Compares new models with the deployed ones on the same later rows.
//!
//! Real attacks are too rare for a comparison, so the trial creates synthetic anomalies by swapping
//! values between benign rows. Each anomaly should score higher than its source row. This needs no
//! threshold, which matters because a low threshold would always win, and one derived from these
//! rows would make the pairs dependent. False positives are counted at the real thresholds. A
//! single confirmed attack that only the old models detect outweighs all other evidence.
//!
//! `suspects` holds the periods in which an entity may have been part of an attack.

use crate::dataset::{Suspects, examples};
use crate::gate::{E_VALUE_THRESHOLD, PairedDifferences};
use crate::perturbation::perturb;
use crate::recent::{SampleRow, UNUSUAL_SCORE, block};
use crate::scoring::score_rows;
use domain::{Classification, EventClass, Label, Text};
use models::block::Block;
use models::bundle::ClassModels;
use models::calibration::Budget;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use utoipa::ToSchema;

/// Fraction of synthetic anomalies that new models may miss in exchange for fewer false positives.
/// This is about the variation between seeds.
const MARGIN: f64 = 0.02;

/// Maximum number of example entities listed for removed alerts, and for added alerts.
const MAX_EXAMPLES: usize = 4;

/// The measurements from a trial. Arrays are `[old, new]`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct TrialEvidence {
    /// Fraction of synthetic anomalies that score higher than their source rows.
    pub caught: [f32; 2],
    /// Number of entity-hours with an alert.
    pub alarms: [u32; 2],
    /// Example entities whose alerts disappear.
    #[serde(rename = "going")]
    #[schema(value_type = BTreeSet<String>)]
    pub removed: BTreeSet<Text>,
    /// Example entities that get new alerts.
    #[serde(rename = "coming")]
    #[schema(value_type = BTreeSet<String>)]
    pub added: BTreeSet<Text>,
    /// Confirmed attacks that only the old models detect.
    pub lost: u32,
    /// E-value for the new models detecting more anomalies or raising fewer false positives.
    pub better: f32,
    /// E-value for the new models being worse.
    pub worse: f32,
}

/// The decision of a trial.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub enum TrialDecision {
    /// The new models are better in one respect and not measurably worse in any.
    Better,
    /// The new models are worse in some respect.
    Worse,
    /// The evidence is inconclusive.
    Undecided,
}

impl TrialEvidence {
    /// Returns the decision, with a Bonferroni correction for testing `classes` classes at once.
    pub fn decision(&self, classes: usize) -> TrialDecision {
        if self.lost > 0 || f64::from(self.worse) >= E_VALUE_THRESHOLD {
            TrialDecision::Worse
        } else if f64::from(self.better) >= E_VALUE_THRESHOLD * classes as f64 {
            TrialDecision::Better
        } else {
            TrialDecision::Undecided
        }
    }
}

/// The test data for one class.
pub(crate) struct Trial<'a> {
    pub class: EventClass,
    /// Rows presumed benign, at most one day's sample.
    pub benign: &'a [&'a SampleRow],
    /// High-scoring rows from the same period, whether benign or not.
    pub unusual: &'a [&'a SampleRow],
    pub suspects: &'a Suspects,
    pub labels: &'a [Label],
    pub budget: Budget,
    pub seed: u64,
}

/// Whether the old and the new models alert on one entity in one hour.
struct EntityHour<'a> {
    first_row: &'a SampleRow,
    old: bool,
    new: bool,
}

impl Trial<'_> {
    /// Scores the same rows with the deployed models, if there are any, and with the new ones.
    ///
    /// `PairedDifferences` collects how much better the new models do in each case. Its `above(x)`
    /// and `below(x)` are the e-values for the mean difference being above and below `x`.
    pub fn run(&self, old: Option<&ClassModels>, new: &ClassModels) -> Option<TrialEvidence> {
        let sides = [old, Some(new)];
        let benign = block(self.class, self.benign)?;
        let caught =
            sides.map(|models| detects_perturbation(models, &benign, &self.budget, self.seed));
        let [caught_by_old, caught_by_new] = &caught;
        let mut detection_gain = PairedDifferences::default();
        for (row, (old, new)) in self.benign.iter().zip(caught_by_old.iter().zip(caught_by_new)) {
            detection_gain.add(row.entity, row.time, f64::from(*new) - f64::from(*old));
        }

        let mut evidence = TrialEvidence {
            caught: caught.map(|rows| true_fraction(&rows) as f32),
            ..TrialEvidence::default()
        };
        // Repeated behaviour raises no alerts in production, so it is left out here too.
        let rows: Vec<_> =
            self.unusual.iter().chain(self.benign).copied().filter(|row| !row.repeated).collect();
        let (reduction, is_complete) = self.count_alerts(sides, &rows, &mut evidence)?;
        evidence.lost = self.count_lost_attacks(old, new)?;

        // `reduction` omits old alerts that are not labelled as false, which favours the old
        // models. So new alerts count against the new models only if those alert more overall.
        let [old_alarms, new_alarms] = evidence.alarms;
        let more_alerts = if new_alarms > old_alarms { reduction.below(0.0) } else { 0.0 };
        let fewer_alerts = if is_complete { reduction.above(0.0) } else { 0.0 };
        // Either kind of improvement counts, and the mean of two e-values is an e-value.
        evidence.better = detection_gain.above(0.0).midpoint(fewer_alerts) as f32;
        evidence.worse = detection_gain.below(-MARGIN).max(more_alerts) as f32;
        Some(evidence)
    }

    /// Counts the confirmed attacks that only the old models detect.
    fn count_lost_attacks(&self, old: Option<&ClassModels>, new: &ClassModels) -> Option<u32> {
        let mut lost = 0;
        for label in self.labels {
            if label.classification != Classification::TruePositive {
                continue;
            }
            let rows = examples(label, self.class);
            if rows.is_empty() {
                continue;
            }

            let rows = block(self.class, &rows.iter().collect::<Vec<_>>())?;
            let detects =
                |models| score_rows(models, &rows, &self.budget).iter().any(|row| row.flagged);
            if detects(old) && !detects(Some(new)) {
                lost += 1;
            }
        }
        Some(lost)
    }

    /// Counts the alerts of the old and new models in `evidence`, and returns the paired reduction
    /// in false positives. Also returns whether that count is complete. The sample has nearly all
    /// rows that scored high before, but few of the others, so a new alert on one of those implies
    /// many more outside the sample.
    fn count_alerts(
        &self,
        sides: [Option<&ClassModels>; 2],
        rows: &[&SampleRow],
        evidence: &mut TrialEvidence,
    ) -> Option<(PairedDifferences, bool)> {
        let all = block(self.class, rows)?;
        let [old, new] = sides.map(|models| score_rows(models, &all, &self.budget));

        let mut hours = BTreeMap::new();
        for (row, (old, new)) in rows.iter().zip(old.iter().zip(&new)) {
            let no_alerts = EntityHour { first_row: row, old: false, new: false };
            let hour = hours.entry((row.time.hour(), row.entity)).or_insert(no_alerts);
            hour.old |= old.flagged;
            hour.new |= new.flagged;
        }

        let mut reduction = PairedDifferences::default();
        let [old_alarms, new_alarms] = &mut evidence.alarms;
        for EntityHour { first_row: row, old, new } in hours.into_values() {
            *old_alarms += u32::from(old);
            *new_alarms += u32::from(new);
            let names = if old { &mut evidence.removed } else { &mut evidence.added };
            if old != new && names.len() < MAX_EXAMPLES {
                names.insert(row.name.replace(char::is_control, "?").into());
            }
            // Near a finding, an alert may be right, so losing it is no improvement.
            if !self.suspects.contains(row) {
                reduction.add(row.entity, row.time, f64::from(old) - f64::from(new));
            }
        }

        let is_complete =
            !old.iter().zip(&new).any(|(old, new)| new.flagged && old.score < UNUSUAL_SCORE);
        Some((reduction, is_complete))
    }
}

/// Returns, for each benign row, whether its synthetic anomaly scores higher.
pub(crate) fn detects_perturbation(
    models: Option<&ClassModels>,
    benign: &Block,
    budget: &Budget,
    seed: u64,
) -> Vec<bool> {
    let original = score_rows(models, benign, budget);
    let perturbed = score_rows(models, &perturb(benign, seed), budget);
    original.iter().zip(perturbed).map(|(row, perturbed)| perturbed.score > row.score).collect()
}

pub(crate) fn true_fraction(flags: &[bool]) -> f64 {
    flags.iter().filter(|flag| **flag).count() as f64 / flags.len().max(1) as f64
}
