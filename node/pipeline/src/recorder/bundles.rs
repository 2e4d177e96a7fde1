//! Stores model bundles, both locally trained ones and the cluster's.
//!
//! The store keeps JSON metadata beside each bundle, so that it can be found and classified without
//! being decoded.

use actors::detection::models::BundleStore;
use actors::ports::{BoxFuture, Error};
use detection::labels::has_feedback;
use domain::{DetectorKind, Timestamp, lock};
use models::bundle::Bundle;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use store::Store;

/// Bundles retained per state directory, apart from cluster bundles and window models; the oldest
/// are evicted. A finding is explained by the bundle that scored it, so this bounds how far
/// `explain` reaches.
pub const MAX_BUNDLES: usize = 64;

/// The share of that limit for bundles derived by applying labels. Every label change may create
/// one, so they only evict each other.
const MAX_LABELLED_BUNDLES: usize = 16;

/// Retained window models, of about 100 kB each. Every site trains new ones daily.
const MAX_WINDOW_BUNDLES: usize = 1_024;

/// Serializes writes, since training, feedback and rollouts run concurrently.
static WRITE_LOCK: Mutex<()> = Mutex::new(());

/// The metadata key that marks a bundle derived by applying labels.
const LABELLED: &str = "labelled";

const FROM_CLUSTER: &str = "cluster";

/// The metadata key that describes a bundle's window models.
const WINDOWS: &str = "windows";

/// Returns whether a bundle has no models for any event class. Such a bundle holds only window
/// models or pretrained ones, and is stored so that their alerts can be explained.
fn is_for_windows(metadata: &serde_json::Value) -> bool {
    metadata["classes"].as_object().is_some_and(|classes| classes.is_empty())
}

/// Only bundles of the same kind evict each other.
#[derive(PartialEq)]
struct BundleKind {
    is_labelled: bool,
    is_from_cluster: bool,
    is_for_windows: bool,
}

impl BundleKind {
    fn of(metadata: &serde_json::Value) -> Self {
        Self {
            is_labelled: metadata[LABELLED] == true,
            is_from_cluster: metadata[FROM_CLUSTER] == true,
            is_for_windows: is_for_windows(metadata),
        }
    }

    const fn max_retained(&self) -> usize {
        if self.is_labelled {
            MAX_LABELLED_BUNDLES
        } else if self.is_for_windows {
            MAX_WINDOW_BUNDLES
        } else {
            MAX_BUNDLES - MAX_LABELLED_BUNDLES
        }
    }
}

fn parse_metadata(entry: &store::BundleEntry) -> serde_json::Value {
    serde_json::from_str(&entry.metadata).unwrap_or_default()
}

/// Stores bundles for `explain`, or discards them if there is no store.
pub struct Bundles(pub Option<Arc<Store>>);

impl BundleStore for Bundles {
    fn save(&self, bundle: Arc<Bundle>) -> BoxFuture<'_, Result<(), Error>> {
        let store = self.0.clone();
        Box::pin(async move {
            let Some(store) = store else { return Ok(()) };
            let stored =
                platform::task::spawn_blocking(move || store_bundle(&store, &bundle)).await;
            stored.map_err(|error| Error::Panicked(error.to_string()))?
        })
    }
}

/// Stores a bundle under the next free version, unless it is already stored.
pub fn store_bundle(store: &Store, bundle: &Bundle) -> Result<(), Error> {
    let bytes = bundle.encode().map_err(|error| Error::Corrupt(error.to_string()))?;
    put(store, describe(bundle), &bytes, &[]).map_err(|error| Error::Storage(error.to_string()))
}

/// Stores a cluster bundle. `explain` can find it, but a restarting node does not mistake it for a
/// locally trained one. Bundles in `pinned` are never evicted.
pub fn store_cluster_bundle(
    store: &Store,
    bundle: &Bundle,
    bytes: &[u8],
    pinned: &[[u8; 32]],
) -> Result<(), store::Error> {
    let mut metadata = describe(bundle);
    metadata[FROM_CLUSTER] = true.into();
    put(store, metadata, bytes, pinned)
}

/// Stores a bundle unless one has the same metadata, and evicts the oldest of its kind.
fn put(
    store: &Store,
    metadata: serde_json::Value,
    bytes: &[u8],
    pinned: &[[u8; 32]],
) -> Result<(), store::Error> {
    let _guard = lock(&WRITE_LOCK);
    let stored = store.view()?.bundles()?;
    let kind = BundleKind::of(&metadata);
    let metadata = metadata.to_string();
    if stored.iter().any(|entry| entry.metadata == metadata) {
        return Ok(());
    }

    let version = stored.iter().map(|entry| entry.version).max().unwrap_or(0) + 1;
    let created = Timestamp::default();
    // The store computes the hash.
    store.put_bundle(store::BundleEntry { version, hash: [0; 32], metadata, created }, bytes)?;

    let evictable: Vec<&store::BundleEntry> = stored
        .iter()
        .filter(|entry| {
            BundleKind::of(&parse_metadata(entry)) == kind && !pinned.contains(&entry.hash)
        })
        .collect();
    // `stored` does not include the new bundle.
    let excess = (evictable.len() + 1).saturating_sub(kind.max_retained());
    for bundle in evictable.iter().take(excess) {
        store.remove_bundle(bundle.version)?;
    }
    Ok(())
}

/// Returns a bundle's metadata, which is deterministic.
pub fn describe(bundle: &Bundle) -> serde_json::Value {
    let classes = bundle.classes.iter().map(|(class, trained)| {
        let kinds: Vec<&str> = trained.models.iter().map(|model| model.kind.name()).collect();
        let (start, end) = trained.window;
        let window = [start.micros(), end.micros()];
        (class.name(), serde_json::json!({"rows": trained.rows, "models": kinds, "window": window}))
    });
    let classes: BTreeMap<&str, serde_json::Value> = classes.collect();

    let mut metadata = serde_json::json!({
        "id": format!("{:016x}", bundle.id()),
        "version": bundle.version,
        "seed": bundle.seed,
        "origin": bundle.created_from,
        LABELLED: has_feedback(bundle),
        "classes": classes,
    });
    if let Ok(Some(snapshot)) = entities::Snapshot::from_bundle(bundle) {
        let models = DetectorKind::PER_WINDOW.map(DetectorKind::name);
        metadata[WINDOWS] =
            serde_json::json!({ "baselines": snapshot.entities(), "models": models });
    }
    if let Ok(Some(models)) = pretrained::PretrainedModels::from_bundle(bundle) {
        let kinds = DetectorKind::PRETRAINED.map(DetectorKind::name);
        let terms = models.processes.terms();
        metadata["pretrained"] = serde_json::json!({ "terms": terms, "models": kinds });
    }
    metadata
}

pub fn find_bundle(store: &Store, id: u64) -> Result<Option<Bundle>, Error> {
    let failed = |error: store::Error| Error::Storage(error.to_string());
    let view = store.view().map_err(failed)?;
    let wanted = format!("{id:016x}");

    for entry in view.bundles().map_err(failed)? {
        let metadata = parse_metadata(&entry);
        if metadata["id"] == wanted.as_str()
            && let Some(bytes) = view.blob(entry.hash).map_err(failed)?
        {
            let bundle =
                Bundle::decode(&bytes).map_err(|error| Error::Corrupt(error.to_string()))?;
            return Ok(Some(bundle));
        }
    }
    Ok(None)
}

/// Loads the latest locally trained bundle, without labels applied.
pub fn latest_bundle(store: &Store) -> Result<Option<Bundle>, store::Error> {
    let view = store.view()?;
    for entry in view.bundles()?.iter().rev() {
        let metadata = parse_metadata(entry);
        if metadata[FROM_CLUSTER] == true || is_for_windows(&metadata) {
            continue;
        }
        let Some(bytes) = view.blob(entry.hash)? else { continue };
        // A bundle in another format is discarded and retrained.
        match Bundle::decode(&bytes) {
            Ok(bundle) if has_feedback(&bundle) => {}
            bundle => return Ok(bundle.ok()),
        }
    }
    Ok(None)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn eviction_spares_pinned_and_local_bundles() {
        let store = Store::with_backend(store::sim::SimDisk::new(1).backend()).unwrap();
        let hash = |n: u8| *blake3::hash(&[n]).as_bytes();
        for n in 0..MAX_BUNDLES as u8 {
            put(&store, json!({ "id": n, FROM_CLUSTER: n > 0 }), &[n], &[hash(1)]).unwrap();
        }
        let is_stored = |n| store.view().unwrap().blob(hash(n)).unwrap().is_some();
        assert_eq!([0, 1, 2].map(is_stored), [true, true, false]);
    }
}
