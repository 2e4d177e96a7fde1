//! One cycle of learning: for each class of events new models are tuned, trained and tried. Those
//! that prove better make a bundle with the others as they are.

use crate::preparing::{Recipe, Suspects, benign, examples, parted};
use crate::recent::{Recent, Row, block};
use crate::sample::FIRST_BUNDLE_ROWS;
use crate::training::train_class;
use crate::trial::{Evidence, Ruling, Trial, caught, share};
use crate::tuner::maximise;
use detection::bundle::{Bundle, ClassModels};
use detection::calibration::Budget;
use serde::{Deserialize, Serialize};
use threat::entropy::Rng;
use threat::{Classification, EventClass, Label};

/// Rows that models learn from: most of a week's, so that a recipe has a choice.
const ROWS: usize = 20_000;

/// Rows that a trial of the tuner learns from: ten cost as much as the training.
const TUNING_ROWS: usize = 2_000;

/// Of so many rows one at most is the example of a false positive, the latest first.
const LABELLED: usize = 50;

/// What the bundles of cycles say that they were made from, before the cycle's number.
pub const ORIGIN: &str = "learning cycle";

/// Why a cycle has no outcome.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Whoever runs it said so.
    #[error("it was called off")]
    CalledOff,
    /// The models do not make a bundle.
    #[error(transparent)]
    Bundle(#[from] detection::bundle::Error),
}

/// What came of it for one class.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Tried {
    /// Which.
    pub class: EventClass,
    /// Rows that were learnt.
    pub rows: usize,
    /// Those of them that are examples of false positives.
    pub labelled: usize,
    /// Rows that were left out for being near a finding.
    pub suspected: usize,
    /// How rows were drawn.
    pub recipe: Recipe,
    /// What the trial showed.
    pub evidence: Evidence,
    /// What follows.
    pub ruling: Ruling,
}

/// All that a cycle goes by. The same gives the same bytes.
pub struct Cycle<'a> {
    /// Its number, which is its seed.
    pub number: u64,
    /// The rows.
    pub recent: &'a Recent,
    /// Which of them may be attacks.
    pub suspects: &'a Suspects,
    /// What analysts said.
    pub labels: &'a [Label],
    /// The bundle in use, without what labels laid over it.
    pub old: Option<&'a Bundle>,
    /// How many false verdicts are accepted.
    pub budget: Budget,
    /// Trials of the tuner for each class.
    pub trials: usize,
}

impl Cycle<'_> {
    /// What came of each class that has enough rows, and a bundle if any is better. `go_on` is told
    /// what comes next before each piece of work; it may take its time, and may say no.
    ///
    /// # Errors
    /// Any [`Error`].
    pub fn run(
        &self,
        go_on: &mut dyn FnMut(&str) -> bool,
    ) -> Result<(Vec<Tried>, Option<Bundle>), Error> {
        let rows = |class| (class, benign(self.recent, class, self.suspects));
        let mut due: Vec<_> = self.recent.classes().into_iter().map(rows).collect();
        due.retain(|(_, (rows, _))| parted(rows).0.len() >= FIRST_BUNDLE_ROWS);
        let mut classes = self.old.map(|old| old.classes.clone()).unwrap_or_default();
        let mut all = Vec::new();
        for &(class, (ref rows, suspected)) in &due {
            let (earlier, later) = parted(rows);
            let recipe = self.tune(class, earlier, go_on).ok_or(Error::CalledOff)?;
            if !go_on(&format!("training on {} events", class.name())) {
                return Err(Error::CalledOff);
            }
            let Some((new, rows, labelled)) = self.train(class, earlier, recipe) else { continue };
            let mut unusual = self.recent.rows(class, true);
            unusual.retain(|row| row.time >= later[0].time);
            let Self { suspects, labels, budget, number: seed, .. } = *self;
            let trial =
                Trial { class, benign: later, unusual: &unusual, suspects, labels, budget, seed };
            let Some(evidence) = trial.of(classes.get(&class), &new) else { continue };
            let ruling = evidence.ruling(due.len());
            if ruling == Ruling::Better {
                classes.insert(class, new);
            }
            all.push(Tried { class, rows, labelled, suspected, recipe, evidence, ruling });
        }
        let version = self.old.map_or(1, |old| old.version.saturating_add(1));
        let bundle =
            || Bundle::new(version, self.number, format!("{ORIGIN} {}", self.number), classes);
        let bundle = all.iter().any(|it| it.ruling == Ruling::Better).then(bundle).transpose()?;
        Ok((all, bundle))
    }

    /// The tuner has later rows of its own: those of the trial must not choose what they judge.
    fn tune(
        &self,
        class: EventClass,
        rows: &[&Row],
        go_on: &mut dyn FnMut(&str) -> bool,
    ) -> Option<Recipe> {
        let ((earlier, later), seed) = (parted(rows), self.number);
        let result = |point| {
            let drawn = block(class, &Recipe::at(point).draw(earlier, TUNING_ROWS, seed))?;
            let models = train_class(class, &drawn, None, seed)?;
            Some(share(&caught(Some(&models), &block(class, later)?, &self.budget, seed)))
        };
        // While all rows are learnt, each recipe draws the same.
        let trials = if rows.len() > ROWS { self.trials } else { 0 };
        let doing = format!("tuning on {} events", class.name());
        let trial = |point| go_on(&doing).then(|| result(point).unwrap_or_default());
        maximise(Recipe::USUAL, trials, seed, trial).map(Recipe::at)
    }

    /// New models, with how many rows they learnt and how many of those are of labels.
    fn train(
        &self,
        class: EventClass,
        rows: &[&Row],
        recipe: Recipe,
    ) -> Option<(ClassModels, usize, usize)> {
        let window = (rows.first()?.time, rows.last()?.time);
        let mut drawn = recipe.draw(rows, ROWS, self.number);
        let wrong =
            self.labels.iter().filter(|it| it.classification == Classification::FalsePositive);
        let mut labelled: Vec<Row> = wrong.flat_map(|label| examples(label, class)).collect();
        // Later ones are for the trial, and for the next cycle.
        labelled.retain(|row| row.time <= window.1);
        labelled.sort_by_key(|row| std::cmp::Reverse(row.time));
        labelled.truncate(drawn.len() / LABELLED);
        // Spread out, so that calibration holds out its share of them and not all.
        let mut rng = Rng::fork(self.number, "labelled");
        labelled.iter().for_each(|row| drawn.insert(rng.below(drawn.len()), row));
        let models = train_class(class, &block(class, &drawn)?, None, self.number)?;
        // A budget by the day goes by the events that the rows stand for.
        let rows = self.recent.events(class, window.1);
        Some((ClassModels { rows, window, ..models }, drawn.len(), labelled.len()))
    }
}

#[cfg(test)]
pub(crate) mod tests;
