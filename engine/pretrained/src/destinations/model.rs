//! Scores the traits of a destination by their rarity, in bits.

use super::traits::{TRAITS, Trait, Traits};
use crate::labelled::Labelled;
use domain::{Contribution, Replay};
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use std::collections::BTreeSet;

/// The number of destinations that the priors count as, beside those of the site.
const PRIOR_DESTINATIONS: f32 = 200.0;

/// The factor by which a site may make a trait rarer than its prior, and by which labels may make
/// it more common. A large site would otherwise report any single trait.
const MAX_FACTOR: f32 = 2.0;

/// The inputs of one score.
#[derive(Clone, Debug, PartialEq)]
pub struct DestinationInputs {
    pub(crate) traits: Traits,
    /// A hash of the destination's network and port, by which labels recognize it.
    pub(crate) service: u64,
    /// The site's rare destinations, and the number of them with each trait.
    pub(crate) total: f32,
    pub(crate) counts: [f32; TRAITS],
    pub(crate) threshold: f32,
}

impl DestinationInputs {
    pub(crate) fn to_replay(&self) -> Replay {
        let numeric = [self.threshold, self.total].into_iter().chain(self.counts).collect();
        Replay {
            numeric,
            categories: vec![self.service],
            token: self.traits.0,
            history: Vec::new(),
        }
    }

    pub(crate) fn from_replay(replay: &Replay) -> Option<Self> {
        let ([threshold, total], counts) = replay.numeric.split_first_chunk()?;
        Some(Self {
            traits: Traits(replay.token),
            service: *replay.categories.first()?,
            total: *total,
            counts: counts.try_into().ok()?,
            threshold: *threshold,
        })
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, SmartDefault)]
pub struct DestinationModel {
    /// In the order of [`Trait::ALL`].
    #[default(Trait::ALL.map(Trait::prior))]
    priors: [f32; TRAITS],
    /// The services of false positives.
    benign: BTreeSet<u64>,
}

impl DestinationModel {
    /// Returns the estimated share of the site's benign rare destinations that have a trait.
    fn frequency(&self, own: Trait, inputs: &DestinationInputs) -> f32 {
        let prior = self.priors[own as usize];
        let count = inputs.counts[own as usize] + PRIOR_DESTINATIONS * prior;
        (count / (inputs.total + PRIOR_DESTINATIONS)).clamp(prior / MAX_FACTOR, 1.0)
    }

    /// Returns whether an analyst has labelled the service as a false positive.
    pub(crate) fn is_benign(&self, inputs: &DestinationInputs) -> bool {
        self.benign.contains(&inputs.service)
    }

    pub fn score(&self, inputs: &DestinationInputs) -> f32 {
        if self.is_benign(inputs) {
            return 0.0;
        }
        inputs.traits.iter().map(|own| -self.frequency(own, inputs).log2()).sum()
    }

    /// Returns whether the inputs raise an alert under the threshold that they record.
    pub(crate) fn reports(&self, inputs: &DestinationInputs) -> bool {
        self.score(inputs) >= inputs.threshold
    }

    /// Returns each trait's share of the score, the greatest first.
    pub(crate) fn contributions(&self, inputs: &DestinationInputs) -> Vec<Contribution> {
        let score = self.score(inputs);
        let contribution = |own: Trait| Contribution {
            feature: "trait".into(),
            share: -self.frequency(own, inputs).log2() / score,
            observed: own.description().into(),
            ..Contribution::default()
        };

        let mut all: Vec<Contribution> = inputs.traits.iter().map(contribution).collect();
        all.sort_by(|a, b| b.share.total_cmp(&a.share));
        all
    }

    /// Stops reporting the services of false positives, unless a true positive has them too.
    pub(crate) fn excuse(&mut self, labels: &[Labelled<DestinationInputs>]) {
        let services = |is_attack: bool| -> BTreeSet<u64> {
            let labels = labels.iter().filter(|label| label.is_attack == is_attack);
            labels.flat_map(|label| &label.inputs).map(|inputs| inputs.service).collect()
        };
        self.benign = &(&self.benign | &services(false)) - &services(true);
    }

    /// Returns the built-in model after counting each false positive as one more benign
    /// destination with its traits. A true positive takes back one of those.
    pub(crate) fn learned_from(labels: &[Labelled<DestinationInputs>]) -> Self {
        let mut model = Self::default();
        for own in Trait::ALL {
            let has_trait = |label: &&Labelled<DestinationInputs>| {
                label.inputs.iter().any(|inputs| inputs.traits.has(own))
            };
            let signs = labels.iter().filter(has_trait).map(|label| sign(label.is_attack));
            let added = signs.sum::<f32>().max(0.0) / PRIOR_DESTINATIONS;

            // A label must not make the rarest traits common, so it adds at most a tenth.
            let prior = &mut model.priors[own as usize];
            let step = (*prior * PRIOR_DESTINATIONS / 10.0).min(1.0);
            *prior = (*prior + added * step).min(*prior * MAX_FACTOR).min(1.0);
        }
        model
    }

    pub(crate) fn is_valid(&self) -> bool {
        self.priors.iter().all(|prior| *prior > 0.0 && *prior <= 1.0)
    }
}

const fn sign(is_attack: bool) -> f32 {
    if is_attack { -1.0 } else { 1.0 }
}
