//! One retraining cycle. For each event class, new models are tuned, trained and compared with the
//! current ones. The new bundle contains the models that prove better and retains the rest.
//!
//! Models are trained on the earlier rows, and a trial compares them with the current ones on the
//! later rows. A *recipe* says how strongly the training sample favours recent rows and quiet
//! entities, and *tuning* searches for the best one.

use crate::dataset::{SamplingRecipe, Suspects, benign, examples, split_by_time};
use crate::recent::{RecentSamples, SampleRow, block};
use crate::sample::FIRST_BUNDLE_ROWS;
use crate::training::train_class;
use crate::trial::{Trial, TrialDecision, TrialEvidence, detects_perturbation, true_fraction};
use crate::tuner::maximise;
use domain::entropy::Rng;
use domain::{Classification, EventClass, Label, Text};
use models::bundle::{Bundle, ClassModels};
use models::calibration::Budget;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// Maximum number of training rows. This is most of a week's sample, which leaves the sampling
/// recipe some choice.
pub(crate) const MAX_TRAINING_ROWS: usize = 20_000;

/// Training rows per tuner trial. Ten trials cost as much as the final training.
const TUNING_ROWS: usize = 2_000;

/// At most one training row in this many is a labelled false positive. The latest examples are
/// preferred.
const ROWS_PER_LABELLED: usize = 50;

/// Prefix of the origin of a retrained bundle. The cycle number follows it.
pub const ORIGIN: &str = "learning cycle";

/// An error that aborts a cycle.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("the learning cycle was cancelled")]
    Cancelled,
    #[error(transparent)]
    Bundle(#[from] models::bundle::Error),
}

/// The outcome of a cycle for one event class.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ClassOutcome {
    pub class: EventClass,
    /// Number of training rows.
    pub rows: usize,
    /// Training rows that are labelled false positives.
    pub labelled: usize,
    /// Rows excluded as suspected attacks.
    pub suspected: usize,
    pub recipe: SamplingRecipe,
    pub evidence: TrialEvidence,
    pub ruling: TrialDecision,
    /// Present after a federated cycle.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub federation: Option<Participation>,
}

/// The regions' part in the federated models of one class.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Participation {
    /// The number of regions that had enough rows.
    pub regions: usize,
    /// The region with the most behaviour that the others do not corroborate.
    #[schema(value_type = String)]
    pub outlier: Text,
    /// The share of that region's model that was discarded.
    pub discarded: f32,
}

/// The inputs of a cycle. Equal inputs produce byte-identical output.
pub struct Cycle<'a> {
    /// Cycle number, also used as the seed.
    pub number: u64,
    pub recent: &'a RecentSamples,
    /// Entities and periods that may contain attacks.
    pub suspects: &'a Suspects,
    pub labels: &'a [Label],
    /// The active bundle as it was trained, before analysts' labels adjusted it.
    pub old: Option<&'a Bundle>,
    pub budget: Budget,
    /// The most recipes that tuning tries per class.
    pub trials: usize,
}

/// A class that has enough rows for training.
struct DueClass<'a> {
    class: EventClass,
    /// The rows that are presumed benign, in time order.
    rows: Vec<&'a SampleRow>,
    /// The number of rows excluded as suspected attacks.
    suspected: usize,
}

/// New models that have yet to pass their trial.
struct Candidate {
    models: ClassModels,
    /// The number of training rows.
    rows: usize,
    /// The number of those that came from labels.
    labelled: usize,
}

impl Cycle<'_> {
    /// Returns the outcome for each class with enough rows, and a new bundle if any class improved.
    ///
    /// `proceed` is called with a description before each unit of work. It may block to throttle
    /// the cycle, or return `false` to cancel it.
    pub fn run(
        &self,
        proceed: &mut dyn FnMut(&str) -> bool,
    ) -> Result<(Vec<ClassOutcome>, Option<Bundle>), Error> {
        let due = self.due_classes();
        let mut classes = self.old.map(|old| old.classes.clone()).unwrap_or_default();
        let mut outcomes = Vec::new();
        for &DueClass { class, ref rows, suspected } in &due {
            let (earlier, later) = split_by_time(rows);
            let recipe = self.tune(class, earlier, proceed).ok_or(Error::Cancelled)?;
            if !proceed(&format!("training on {} events", class.name())) {
                return Err(Error::Cancelled);
            }

            let Some(candidate) = self.train(class, earlier, recipe) else { continue };
            let Some(evidence) = self.trial(class, later, &candidate.models) else { continue };
            // Each class is another chance of a lucky result, so more classes need more evidence.
            let ruling = evidence.decision(due.len());
            if ruling == TrialDecision::Better {
                classes.insert(class, candidate.models);
            }
            outcomes.push(ClassOutcome {
                class,
                rows: candidate.rows,
                labelled: candidate.labelled,
                suspected,
                recipe,
                evidence,
                ruling,
                federation: None,
            });
        }

        let bundle = next_bundle(self.number, self.old, classes, &outcomes)?;
        Ok((outcomes, bundle))
    }

    fn due_classes(&self) -> Vec<DueClass<'_>> {
        let mut due = Vec::new();
        for class in self.recent.classes() {
            let (rows, suspected) = benign(self.recent, class, self.suspects);
            let (training, _) = split_by_time(&rows);
            if training.len() >= FIRST_BUNDLE_ROWS {
                due.push(DueClass { class, rows, suspected });
            }
        }
        due
    }

    /// Compares `new` with the current models on the `later` rows.
    pub(crate) fn trial(
        &self,
        class: EventClass,
        later: &[&SampleRow],
        new: &ClassModels,
    ) -> Option<TrialEvidence> {
        let start = later.first()?.time;
        let mut unusual = self.recent.unusual_rows(class);
        unusual.retain(|row| row.time >= start);

        let Self { suspects, labels, budget, number: seed, .. } = *self;
        let trial =
            Trial { class, benign: later, unusual: &unusual, suspects, labels, budget, seed };
        trial.run(self.old.and_then(|old| old.classes.get(&class)), new)
    }

    /// Tunes the sampling recipe on its own validation split, so that the trial rows cannot
    /// influence the models that they evaluate.
    fn tune(
        &self,
        class: EventClass,
        rows: &[&SampleRow],
        proceed: &mut dyn FnMut(&str) -> bool,
    ) -> Option<SamplingRecipe> {
        // If all rows fit, every recipe draws the same sample.
        let trials = if rows.len() > MAX_TRAINING_ROWS { self.trials } else { 0 };
        let stage = format!("tuning the training sample of {} events", class.name());
        let objective = |point| {
            if !proceed(&stage) {
                return None;
            }
            let recipe = SamplingRecipe::from_point(point);
            // A recipe for which training fails scores 0, since `None` would cancel the search.
            Some(self.rate_recipe(class, rows, recipe).unwrap_or_default())
        };

        let best = maximise(SamplingRecipe::DEFAULT_POINT, trials, self.number, objective)?;
        Some(SamplingRecipe::from_point(best))
    }

    /// Returns the fraction of synthetic anomalies in the later `rows` that models detect after
    /// training on a small sample of the earlier ones.
    fn rate_recipe(
        &self,
        class: EventClass,
        rows: &[&SampleRow],
        recipe: SamplingRecipe,
    ) -> Option<f64> {
        let seed = self.number;
        let (earlier, later) = split_by_time(rows);
        let sample = block(class, &recipe.draw(earlier, TUNING_ROWS, seed))?;
        let models = train_class(class, sample, None, seed)?;

        let caught = detects_perturbation(Some(&models), &block(class, later)?, &self.budget, seed);
        Some(true_fraction(&caught))
    }

    /// Trains new models on a sample of `rows` and the latest labelled false positives.
    fn train(
        &self,
        class: EventClass,
        rows: &[&SampleRow],
        recipe: SamplingRecipe,
    ) -> Option<Candidate> {
        let start = rows.first()?.time;
        let end = rows.last()?.time;
        let mut drawn = recipe.draw(rows, MAX_TRAINING_ROWS, self.number);

        let mut labelled: Vec<SampleRow> = self
            .labels
            .iter()
            .filter(|label| label.classification == Classification::FalsePositive)
            .flat_map(|label| examples(label, class))
            .collect();
        // Later examples are reserved for the trial and the next cycle.
        labelled.retain(|row| row.time <= end);
        labelled.sort_by_key(|row| std::cmp::Reverse(row.time));
        labelled.truncate(drawn.len() / ROWS_PER_LABELLED);

        // Insert at random positions, so that the calibration holdout gets a proportional share.
        let mut rng = Rng::fork(self.number, "labelled");
        for row in &labelled {
            drawn.insert(rng.below(drawn.len()), row);
        }

        let models = train_class(class, block(class, &drawn)?, None, self.number)?;
        // A budget of false positives per day needs the event rate, so record the number of events
        // that the sample stands for, and not its size.
        let events = self.recent.estimate_events(class, end);
        Some(Candidate {
            models: ClassModels { rows: events, window: (start, end), ..models },
            rows: drawn.len(),
            labelled: labelled.len(),
        })
    }
}

/// Returns the successor of `old` with the given classes, or `None` if no class improved.
pub(crate) fn next_bundle(
    cycle: u64,
    old: Option<&Bundle>,
    classes: BTreeMap<EventClass, ClassModels>,
    outcomes: &[ClassOutcome],
) -> Result<Option<Bundle>, Error> {
    if outcomes.iter().all(|outcome| outcome.ruling != TrialDecision::Better) {
        return Ok(None);
    }
    successor(cycle, old, classes).map(Some)
}

/// Returns the bundle of a cycle, with the given classes and the other parts of `old`.
pub fn successor(
    cycle: u64,
    old: Option<&Bundle>,
    classes: BTreeMap<EventClass, ClassModels>,
) -> Result<Bundle, Error> {
    let version = old.map_or(1, |old| old.version.saturating_add(1));
    let bundle = Bundle::new(version, cycle, format!("{ORIGIN} {cycle}"), classes)?;
    Ok(match old {
        Some(old) => bundle.with_parts_of(old)?,
        None => bundle,
    })
}

#[cfg(test)]
pub(crate) mod tests;
