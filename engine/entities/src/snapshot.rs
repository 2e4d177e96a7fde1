//! The part of a model bundle that belongs to entity-window detection.

use crate::Error;
use crate::models::Models;
use crate::peers::PeerBaselines;
use crate::popularity::Page;
use crate::profile::Profile;
use domain::{EntityId, codec};
use models::bundle::Bundle;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

const FORMAT: u8 = 1;

/// The most baselines in a bundle: up to 8 MB. Other entities learn for a working day.
pub const MAX_BUNDLED_ENTITIES: usize = 2_048;

/// The models of a site and, if `watchfire train` made them, the baselines that they learned from.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Snapshot {
    pub models: Arc<Models>,
    pub(crate) peers: PeerBaselines,
    /// Each entity's own baseline.
    pub(crate) profiles: BTreeMap<EntityId, Profile>,
    /// The numbered pages of the table that counts the hosts using each external destination.
    pub(crate) popularity: Vec<(u16, Page)>,
}

impl Snapshot {
    pub fn from_bundle(bundle: &Bundle) -> Result<Option<Self>, Error> {
        let Some(bytes) = &bundle.windows else { return Ok(None) };
        let snapshot: Self = codec::decode(FORMAT, bytes)?;

        if !snapshot.models.is_valid() || !snapshot.profiles.values().all(Profile::is_valid) {
            return Err(Error::Invalid("models or baselines"));
        }
        Ok(Some(snapshot))
    }

    /// Stores the snapshot in `bundle`, in place of any other. The bundle's hash is recomputed.
    pub fn add_to(&self, bundle: Bundle) -> Result<Bundle, models::bundle::Error> {
        bundle.with_windows(Some(codec::encode(FORMAT, self)?.into()))
    }

    /// Returns the number of hosts and accounts with a baseline.
    pub fn entities(&self) -> usize {
        self.profiles.len()
    }
}

/// A site's models, with the bundle that holds only them. A verdict refers to that bundle.
#[derive(Debug)]
pub struct BundledModels {
    pub models: Arc<Models>,
    pub bundle: Arc<Bundle>,
}

impl BundledModels {
    /// Wraps `models` in a bundle of version 1 that has no event models and no baselines.
    pub(crate) fn new(models: Arc<Models>, seed: u64) -> Option<Arc<Self>> {
        let snapshot = Snapshot { models: Arc::clone(&models), ..Snapshot::default() };
        let empty = Bundle::new(1, seed, "windows of hosts and accounts", BTreeMap::new());
        // Encoding fails only above the codec's size limit, and models take about 100 kB.
        let bundle = empty.and_then(|bundle| snapshot.add_to(bundle)).ok()?;
        Some(Arc::new(Self { models, bundle: Arc::new(bundle) }))
    }
}
