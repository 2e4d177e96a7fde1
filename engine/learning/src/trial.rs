//! New models beside those in use, on the same later rows.
//!
//! Attacks are too rare to compare models by, so anomalies are made up: benign rows with some of
//! their values exchanged. Each should score higher than the row that it was made of. That needs no
//! threshold: a low one would win, and one that is taken from these rows would tie all pairs
//! together. False alarms count at the true thresholds, and a single confirmed attack that only the
//! old models find outweighs everything.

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

/// The share of made-up anomalies that models may lose for having fewer false alarms: about what
/// another seed makes.
const MARGIN: f64 = 0.02;

/// Entities that are named of those whose alarms go, and of those whose alarms come.
const NAMED: usize = 4;

/// What was seen. Pairs of values are of the old models and of the new.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Evidence {
    /// The share of made-up anomalies that score higher than their rows.
    pub caught: [f32; 2],
    /// Hours of entities with an alarm.
    pub alarms: [u32; 2],
    /// Some entities whose alarms go away.
    pub going: BTreeSet<Text>,
    /// And some that get new ones.
    pub coming: BTreeSet<Text>,
    /// Confirmed attacks that the old models find and the new ones do not.
    pub lost: u32,
    /// The gate's wealth for the new models: by catching more, or by fewer false alarms.
    pub better: f32,
    /// And against them.
    pub worse: f32,
}

/// What follows from it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Ruling {
    /// The new models are better in one way, and not seen to be worse in any.
    Better,
    /// They are worse in some way.
    Worse,
    /// Neither is proven.
    Undecided,
}

impl Evidence {
    /// The ruling, where so many classes are tried at once: each is a chance to be wrong.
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

/// What models of a class are tried on.
pub(crate) struct Trial<'a> {
    pub class: EventClass,
    /// Rows that are taken for benign; a day's at most.
    pub benign: &'a [&'a Row],
    /// The rows of that time which scored high, whatever they are.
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
        // Old alarms that nobody has labelled are not known to be false, so they are no pairs.
        // New ones speak against the new models where these are louder in all.
        let louder = if seen.alarms[1] > seen.alarms[0] { quiet.below(0.0) } else { 0.0 };
        let quieter = if is_whole { quiet.above(0.0) } else { 0.0 };
        seen.better = catching.above(0.0).midpoint(quieter) as f32;
        seen.worse = catching.below(-MARGIN).max(louder) as f32;
        Some(seen)
    }

    /// Counts alarms; gives the false ones that the new models spare, and whether those that they
    /// add seem to be all there: an alarm on a row that was ordinary stands for many in no sample.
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

/// For each benign row, whether the anomaly that is made of it scores higher.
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
