//! Compares new models with the deployed ones on the same later rows.
//!
//! Real attacks are too rare for a comparison, so the trial creates synthetic anomalies by swapping
//! values between benign rows. Each anomaly should score higher than its source row. This needs no
//! threshold, which matters because a low threshold would always win, and one derived from these
//! rows would make the pairs dependent. False positives are counted at the real thresholds. A
//! single confirmed attack that only the old models detect outweighs all other evidence.

use crate::disturbed::disturb;
use crate::gate::{PROOF, Pairs};
use crate::preparing::{Suspects, examples};
use crate::recent::{Row, UNUSUAL, block};
use crate::scoring::answers;
use detection::block::Block;
use detection::bundle::ClassModels;
use detection::calibration::Budget;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use threat::{Classification, EventClass, Label, Text};

/// Fraction of synthetic anomalies that new models may miss in exchange for fewer false positives.
/// This is about the variation between seeds.
const MARGIN: f64 = 0.02;

/// Maximum number of example entities listed for removed alerts, and for added alerts.
const NAMED: usize = 4;

/// The measurements from a trial. Arrays are `[old, new]`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Evidence {
    /// Fraction of synthetic anomalies that score higher than their source rows.
    pub caught: [f32; 2],
    /// Number of entity-hours with an alert.
    pub alarms: [u32; 2],
    /// Example entities whose alerts disappear.
    pub going: BTreeSet<Text>,
    /// Example entities that get new alerts.
    pub coming: BTreeSet<Text>,
    /// Confirmed attacks that only the old models detect.
    pub lost: u32,
    /// E-value for the new models detecting more anomalies or raising fewer false positives.
    pub better: f32,
    /// E-value for the new models being worse.
    pub worse: f32,
}

/// The decision of a trial.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Ruling {
    /// The new models are better in one respect and not measurably worse in any.
    Better,
    /// The new models are worse in some respect.
    Worse,
    /// The evidence is inconclusive.
    Undecided,
}

impl Evidence {
    /// Returns the decision, with a Bonferroni correction for testing `classes` classes at once.
    pub fn ruling(&self, classes: usize) -> Ruling {
        if self.lost > 0 || f64::from(self.worse) >= PROOF {
            Ruling::Worse
        } else if f64::from(self.better) >= PROOF * classes as f64 {
            Ruling::Better
        } else {
            Ruling::Undecided
        }
    }
}

/// The test data for one class.
pub(crate) struct Trial<'a> {
    pub class: EventClass,
    /// Rows presumed benign, at most one day's sample.
    pub benign: &'a [&'a Row],
    /// High-scoring rows from the same period, whether benign or not.
    pub unusual: &'a [&'a Row],
    pub suspects: &'a Suspects,
    pub labels: &'a [Label],
    pub budget: Budget,
    pub seed: u64,
}

impl Trial<'_> {
    pub fn of(&self, old: Option<&ClassModels>, new: &ClassModels) -> Option<Evidence> {
        let (sides, benign) = ([old, Some(new)], block(self.class, self.benign)?);
        let caught = sides.map(|models| caught(models, &benign, &self.budget, self.seed));
        let mut catching = Pairs::default();
        for (row, (old, new)) in self.benign.iter().zip(caught[0].iter().zip(&caught[1])) {
            catching.add(row.entity, row.time, f64::from(*new) - f64::from(*old));
        }
        let mut seen =
            Evidence { caught: caught.map(|all| share(&all) as f32), ..Evidence::default() };
        let rows = self.unusual.iter().chain(self.benign).copied().filter(|row| !row.repeated);
        let (quiet, is_whole) = self.alarms(sides, &rows.collect::<Vec<_>>(), &mut seen)?;
        for label in
            self.labels.iter().filter(|it| it.classification == Classification::TruePositive)
        {
            let rows = examples(label, self.class);
            if !rows.is_empty() {
                let rows = block(self.class, &rows.iter().collect::<Vec<_>>())?;
                let finds =
                    |models| answers(models, &rows, &self.budget).iter().any(|it| it.threat);
                seen.lost += u32::from(sides.map(finds) == [true, false]);
            }
        }
        // Unlabelled old alerts are not known to be false, so they form no pairs. New alerts count
        // against the new models only if those alert more overall.
        let louder = if seen.alarms[1] > seen.alarms[0] { quiet.below(0.0) } else { 0.0 };
        let quieter = if is_whole { quiet.above(0.0) } else { 0.0 };
        seen.better = catching.above(0.0).midpoint(quieter) as f32;
        seen.worse = catching.below(-MARGIN).max(louder) as f32;
        Some(seen)
    }

    /// Counts alerts and returns the paired reduction in false positives. Also returns whether the
    /// added alerts appear to be fully sampled: an alert on a previously ordinary row implies many
    /// more outside the sample.
    fn alarms(
        &self,
        sides: [Option<&ClassModels>; 2],
        rows: &[&Row],
        seen: &mut Evidence,
    ) -> Option<(Pairs, bool)> {
        let all = block(self.class, rows)?;
        let [old, new] = sides.map(|models| answers(models, &all, &self.budget));
        let mut hours = BTreeMap::new();
        for (row, (old, new)) in rows.iter().zip(old.iter().zip(&new)) {
            let hour = hours.entry((row.time.hour(), row.entity)).or_insert((row, false, false));
            (hour.1, hour.2) = (hour.1 || old.threat, hour.2 || new.threat);
        }
        let mut quiet = Pairs::default();
        for (row, old, new) in hours.into_values() {
            seen.alarms = [seen.alarms[0] + u32::from(old), seen.alarms[1] + u32::from(new)];
            let names = if old { &mut seen.going } else { &mut seen.coming };
            if old != new && names.len() < NAMED {
                names.insert(row.name.replace(char::is_control, "?").into());
            }
            if !self.suspects.has(row) {
                quiet.add(row.entity, row.time, f64::from(old) - f64::from(new));
            }
        }
        Some((quiet, !old.iter().zip(&new).any(|(old, new)| new.threat && old.score < UNUSUAL)))
    }
}

/// Returns, for each benign row, whether its synthetic anomaly scores higher.
pub(crate) fn caught(
    models: Option<&ClassModels>,
    benign: &Block,
    budget: &Budget,
    seed: u64,
) -> Vec<bool> {
    let [usual, odd] = [benign, &disturb(benign, seed)].map(|rows| answers(models, rows, budget));
    usual.iter().zip(odd).map(|(usual, odd)| odd.score > usual.score).collect()
}

pub(crate) fn share(all: &[bool]) -> f64 {
    all.iter().filter(|is| **is).count() as f64 / all.len().max(1) as f64
}
