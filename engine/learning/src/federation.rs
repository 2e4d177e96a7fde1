//! Federated training: a cycle in which no training row leaves its region.
//!
//! For each event class, the coordinator makes three requests of every region:
//!
//! 1. The region fits a density model to its rows, and returns the parameters ([`Density`]). The
//!    coordinator draws synthetic rows from each, discards those that the other regions do not
//!    corroborate, and trains the usual detectors on the rest ([`combine`]).
//! 2. The region calibrates those detectors on rows that it held out ([`Calibration`]). The
//!    coordinator takes the median.
//! 3. The region runs the usual [`trial`](crate::trial) on its latest rows. A majority must find
//!    the models better, and none may find them worse.
//!
//! Training on synthetic rows, instead of merging each detector's parameters, needs no code per
//! detector, and keeps real rows out of the two parts of a bundle that store rows: the neighbours
//! model and the self-test. The approach is known as one-shot generative federated learning. It
//! gives no formal privacy guarantee.

mod calibration;
mod combination;
mod density;

pub use calibration::Calibration;
pub use combination::{Combined, combine};
pub use density::Density;

use crate::cycle::{ClassOutcome, Cycle, Error, MAX_TRAINING_ROWS, Participation, next_bundle};
use crate::dataset::{SamplingRecipe, benign, split_by_time};
use crate::holdout::hold_out;
use crate::recent::block;
use crate::trial::{TrialDecision, TrialEvidence};
use domain::{EventClass, Text, Timestamp};
use models::block::Block;
use models::bundle::{Bundle, ClassModels};
use models::schemas;
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::sync::Arc;

/// Minimum number of training rows of a class for a region to take part.
pub const MIN_REGION_ROWS: usize = 1_000;

/// Minimum number of regions for a class. With fewer, one of them could move the median.
pub const MIN_REGIONS: usize = 3;

/// A request from the coordinator to a region, about one event class.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Request {
    Fit,
    /// Carries an encoded bundle with the candidate models.
    Calibrate(Vec<u8>),
    /// Carries the same bundle after calibration.
    Evaluate(Vec<u8>),
}

/// Everything that leaves a region.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Response {
    /// The region has models of the class, but too few rows to take part.
    TooFewRows,
    Fitted(Contribution),
    Calibrated(Calibration),
    /// The evidence, without the names of entities.
    Evaluated(TrialEvidence),
}

/// A region's density model, and the size of the data behind it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Contribution {
    density: Density,
    rows: u32,
    /// The number of rows that were left out because they may be part of an attack.
    suspected: u32,
    /// The estimated number of events that the rows were sampled from.
    events: u64,
    window: (Timestamp, Timestamp),
}

impl Contribution {
    fn events_per_sec(&self) -> f64 {
        let (start, end) = self.window;
        self.events as f64 / end.since(start).max(1.0)
    }
}

/// The contributions to one class, and the regions that made them, in the same order.
struct DueClass<'a> {
    class: EventClass,
    regions: Vec<&'a Text>,
    contributions: Vec<Contribution>,
}

/// Answers a request from the rows of one region, which are the inputs of `cycle`. Returns `None`
/// if it has nothing to do with the class.
pub fn respond(cycle: &Cycle<'_>, class: EventClass, request: &Request) -> Option<Response> {
    let (rows, suspected) = benign(cycle.recent, class, cycle.suspects);
    let (earlier, later) = split_by_time(&rows);
    let recipe = SamplingRecipe::from_point(SamplingRecipe::DEFAULT_POINT);
    let drawn = recipe.draw(earlier, MAX_TRAINING_ROWS, cycle.number);
    if drawn.len() < MIN_REGION_ROWS {
        // If the region has models of the class, the coordinator must learn that it is in use.
        return cycle.old?.classes.contains_key(&class).then_some(Response::TooFewRows);
    }

    let (training, holdout) = split(&block(class, &drawn)?);
    let candidate = |bytes| Bundle::decode(bytes).ok()?.classes.remove(&class);
    Some(match request {
        Request::Fit => {
            let start = earlier.first()?.time;
            let end = earlier.last()?.time;
            Response::Fitted(Contribution {
                density: Density::fit(&training),
                rows: drawn.len() as u32,
                suspected: suspected as u32,
                events: cycle.recent.estimate_events(class, end),
                window: (start, end),
            })
        }
        Request::Calibrate(bytes) => {
            Response::Calibrated(Calibration::fit(&candidate(bytes)?, &holdout, cycle.number)?)
        }
        Request::Evaluate(bytes) => {
            let mut evidence = cycle.trial(class, later, &candidate(bytes)?)?;
            // These name entities, which must not leave the region.
            evidence.added.clear();
            evidence.removed.clear();
            Response::Evaluated(evidence)
        }
    })
}

/// Splits a region's rows into those for the density model and those for calibration.
fn split(rows: &Block) -> (Block, Block) {
    let (training, holdout) = hold_out(rows.len());
    (rows.select(&training), rows.select(&holdout))
}

/// Trains on tables that stand for regions, as a cycle does but without the trial. Returns `None`
/// if too few rows remain.
pub fn train(class: EventClass, regions: &[Block], seed: u64) -> Option<Combined> {
    let parts: Vec<_> = regions.iter().map(split).collect();
    let densities: Vec<_> = parts.iter().map(|(training, _)| Density::fit(training)).collect();
    let mut combined = combine(class, &regions.first()?.schema, &densities, seed)?;

    let fit = |(_, holdout): &(_, Block)| Calibration::fit(&combined.models, holdout, seed);
    let calibrations: Vec<_> = parts.iter().filter_map(fit).collect();
    Calibration::apply_median(&calibrations, &mut combined.models)?;
    Some(combined)
}

/// The coordinator's side of a cycle.
pub struct FederatedCycle<'a> {
    /// Cycle number, also used as the seed.
    pub number: u64,
    /// The active bundle, whose models are kept unless beaten. There is no fallback to the node's
    /// own models, because they contain real rows that would then leave their region.
    pub active: Option<&'a Bundle>,
    pub regions: &'a [Text],
    /// Sends a request to a region. Returns `None` if it is unreachable or has no response.
    pub call: &'a dyn Fn(&str, EventClass, &Request) -> Option<Response>,
}

impl FederatedCycle<'_> {
    /// Runs the cycle. Returns each class's outcome, and a new bundle if one is due. `proceed` is
    /// called with a description before each unit of work, and cancels by returning `false`.
    pub fn run(
        &self,
        proceed: &mut dyn FnMut(&str) -> bool,
    ) -> Result<(Vec<ClassOutcome>, Option<Bundle>), Error> {
        let mut due = Vec::new();
        for class in EventClass::ALL {
            if !proceed("collecting the regions' models") {
                return Err(Error::Cancelled);
            }
            due.extend(self.collect(class));
        }

        let mut classes = self.active.map(|bundle| bundle.classes.clone()).unwrap_or_default();
        let mut outcomes = Vec::new();
        for due_class in &due {
            let class = due_class.class;
            if !proceed(&format!("combining the regions' models of {} events", class.name())) {
                return Err(Error::Cancelled);
            }
            let (outcome, models) = self.train_and_test(due_class, due.len());
            if let Some(models) = models
                && outcome.ruling == TrialDecision::Better
            {
                classes.insert(class, models);
            }
            outcomes.push(outcome);
        }

        let bundle = next_bundle(self.number, self.active, classes, &outcomes)?;
        Ok((outcomes, bundle))
    }

    /// Asks every region for its density. Returns `None` if none has to do with the class.
    fn collect(&self, class: EventClass) -> Option<DueClass<'_>> {
        let mut due = DueClass { class, regions: Vec::new(), contributions: Vec::new() };
        let mut is_in_use = false;
        for region in self.regions {
            match (self.call)(region, class, &Request::Fit) {
                Some(Response::Fitted(contribution)) => {
                    due.regions.push(region);
                    due.contributions.push(contribution);
                }
                Some(Response::TooFewRows) => is_in_use = true,
                _ => {}
            }
        }

        // A class that is in use needs an outcome even without contributions. That keeps a first
        // bundle without the class from replacing the nodes' models.
        (is_in_use || !due.contributions.is_empty()).then_some(due)
    }

    /// Returns the outcome for one of `class_count` classes, and its models if there are any.
    fn train_and_test(
        &self,
        due: &DueClass<'_>,
        class_count: usize,
    ) -> (ClassOutcome, Option<ClassModels>) {
        let mut combined = self.combine(due.class, &due.contributions);
        let mut participation =
            Participation { regions: due.regions.len(), outlier: Text::default(), discarded: 0.0 };
        let mut evidence = TrialEvidence::default();
        if let Some(Combined { models, discarded }) = &mut combined {
            // The outlier is the region with the largest share of uncorroborated synthetic rows.
            let shares = due.regions.iter().zip(discarded);
            if let Some((region, share)) = shares.max_by(|(_, a), (_, b)| a.total_cmp(b)) {
                participation.outlier = Text::clone(region);
                participation.discarded = *share;
            }
            evidence = self.test(due.class, &due.regions, models).unwrap_or_default();
        }

        let outcome = ClassOutcome {
            class: due.class,
            rows: due.contributions.iter().map(|region| region.rows as usize).sum(),
            labelled: 0,
            suspected: due.contributions.iter().map(|region| region.suspected as usize).sum(),
            recipe: SamplingRecipe::from_point(SamplingRecipe::DEFAULT_POINT),
            ruling: evidence.decision(class_count),
            evidence,
            federation: Some(participation),
        };
        (outcome, combined.map(|combined| combined.models))
    }

    fn combine(&self, class: EventClass, contributions: &[Contribution]) -> Option<Combined> {
        let densities: Vec<_> = contributions.iter().map(|region| region.density.clone()).collect();
        let schema = Arc::new(schemas::for_class(class));
        let mut combined = combine(class, &schema, &densities, self.number)?;

        // The event rate sets the threshold of a budget per day. Extrapolate it from the median
        // region, so that no single region can inflate it.
        let typical =
            median(contributions.iter(), |a, b| a.events_per_sec().total_cmp(&b.events_per_sec()))?;
        combined.models.rows = typical.events.saturating_mul(contributions.len() as u64);
        combined.models.window = typical.window;
        Some(combined)
    }

    /// Calibrates `models` in the regions and runs their trials. Returns `None` unless every region
    /// that contributed also evaluates, because a missing one might have objected.
    fn test(
        &self,
        class: EventClass,
        regions: &[&Text],
        models: &mut ClassModels,
    ) -> Option<TrialEvidence> {
        // This bundle only transports the models, so it has no version and no origin.
        let encode = |models: &ClassModels| {
            Bundle::new(0, self.number, "", [(class, models.clone())].into()).ok()?.encode().ok()
        };

        let request = Request::Calibrate(encode(models)?);
        let calibrate = |region: &&Text| match (self.call)(region, class, &request)? {
            Response::Calibrated(calibration) => Some(calibration),
            _ => None,
        };
        let calibrations = regions.iter().map(calibrate).collect::<Option<Vec<_>>>()?;
        Calibration::apply_median(&calibrations, models)?;

        let request = Request::Evaluate(encode(models)?);
        let evaluate = |region: &&Text| match (self.call)(region, class, &request)? {
            Response::Evaluated(evidence) => Some(evidence),
            _ => None,
        };
        combine_evidence(&regions.iter().map(evaluate).collect::<Option<Vec<_>>>()?)
    }
}

/// Combines the regions' trials so that models are better only if a majority finds them so, and
/// worse if any region does.
///
/// `better` and `worse` are e-values, which grow with the evidence. `caught` is the share of
/// synthetic anomalies detected, and `lost` counts attacks that only the old models detect.
fn combine_evidence(trials: &[TrialEvidence]) -> Option<TrialEvidence> {
    // Side 0 is the old models, and side 1 the new ones.
    let caught =
        |side: usize| median(trials.iter().map(|trial| trial.caught[side]), f32::total_cmp);
    let alarms =
        |side: usize| trials.iter().map(|trial| trial.alarms[side]).fold(0, u32::saturating_add);
    Some(TrialEvidence {
        caught: [caught(0)?, caught(1)?],
        alarms: [alarms(0), alarms(1)],
        lost: trials.iter().map(|trial| trial.lost).max()?,
        better: median(trials.iter().map(|trial| trial.better), f32::total_cmp)?,
        worse: trials.iter().map(|trial| trial.worse).fold(0.0, f32::max),
        ..TrialEvidence::default()
    })
}

/// Returns the median, or the lower of the two middle values. A majority is at least this high.
fn median<T>(values: impl Iterator<Item = T>, order: impl Fn(&T, &T) -> Ordering) -> Option<T> {
    let mut values: Vec<T> = values.collect();
    values.sort_by(order);
    let middle = values.len().checked_sub(1)? / 2;
    values.into_iter().nth(middle)
}

#[cfg(test)]
mod tests;
