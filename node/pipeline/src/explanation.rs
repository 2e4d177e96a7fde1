//! Why a finding was reported: its kept verdicts, each with what the models that gave it can say.

use crate::recorder::find_bundle;
use actors::ports;
use detection::bundle::Bundle;
use detection::calibration::Budget;
use detection::dossier::{Dossier, Verified, dossier, verify};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use store::Store;
use threat::{Example, ThreatId};

/// One verdict of a finding, explained.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Explained {
    /// The verdict, with the record and the features that set it apart.
    pub example: Example,
    /// What its models say.
    pub models: Models,
}

/// What the models say of a verdict that they gave.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Models {
    /// There were none yet: the rules decided.
    Learning,
    /// They are no longer kept.
    Gone,
    /// They know nothing of this class of events.
    OtherClass,
    /// How they decided, and what would have changed it.
    Decided {
        /// Their paths, the nearest benign events, and the smallest change found.
        dossier: Box<Dossier>,
        /// Whether the same scores came out again, where that was asked for.
        verified: Option<Verified>,
    },
}

impl Explained {
    /// Whether a verification that was asked for holds.
    pub fn holds(&self) -> bool {
        match &self.models {
            Models::Learning | Models::OtherClass => true,
            Models::Gone => false,
            Models::Decided { verified, .. } => verified.as_ref().is_none_or(Verified::holds),
        }
    }
}

/// How to explain.
#[derive(Clone, Debug, PartialEq)]
pub struct Depth {
    /// The budget that a change has to get under.
    pub budget: Budget,
    /// Score everything again, and compare bit by bit.
    pub verify: bool,
}

/// Explains the verdicts that a store keeps of a finding; none when it has none.
///
/// # Errors
/// When the store fails, or what it keeps does not fit together.
pub fn explain(store: &Store, id: ThreatId, depth: &Depth) -> Result<Vec<Explained>, Error> {
    // The verdicts of one finding have few bundles, and each takes a while to read.
    let mut bundles = BTreeMap::new();
    let mut all = Vec::new();
    for example in store.view()?.examples(id)? {
        let id = example.verdict.bundle;
        if id != 0 && !bundles.contains_key(&id) {
            bundles.insert(id, find_bundle(store, id)?);
        }
        let models = match bundles.get(&id) {
            None => Models::Learning,
            Some(None) => Models::Gone,
            Some(Some(bundle)) => decided(bundle, &example, depth)?,
        };
        all.push(Explained { example, models });
    }
    Ok(all)
}

fn decided(bundle: &Bundle, example: &Example, depth: &Depth) -> Result<Models, Error> {
    let Example { verdict, class, replay, .. } = example;
    if !bundle.classes.contains_key(class) {
        return Ok(Models::OtherClass);
    }
    let dossier = Box::new(dossier(bundle, *class, replay, &depth.budget)?);
    let verified = depth.verify.then(|| verify(bundle, *class, verdict, replay)).transpose()?;
    Ok(Models::Decided { dossier, verified })
}

/// Why a finding could not be explained.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The store failed.
    #[error(transparent)]
    Store(#[from] store::Error),
    /// A stored bundle failed its checks.
    #[error(transparent)]
    Bundle(#[from] ports::Error),
    /// What was stored does not fit the models.
    #[error(transparent)]
    Row(#[from] detection::explain::Error),
}
