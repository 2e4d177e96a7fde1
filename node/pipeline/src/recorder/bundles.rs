//! Stores model bundles, both locally trained ones and the cluster's.

use actors::detection::models::BundleKeeper;
use actors::ports::{BoxFuture, Error};
use detection::bundle::Bundle;
use detection::labels::is_taught;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use store::Store;
use threat::{Timestamp, lock};

/// Bundles retained per state directory; the oldest are evicted. A finding is explained by the
/// bundle that scored it, so this bounds how far back `explain` reaches. Cluster bundles are
/// counted separately.
pub const BUNDLES_KEPT: usize = 64;

/// The share of that limit for bundles derived by applying labels. Every label change may create
/// one, so they only evict each other.
const TAUGHT_KEPT: usize = 16;

/// Serializes writes, since training, feedback and rollouts run concurrently.
static PUTTING: Mutex<()> = Mutex::new(());

/// The metadata key that marks a bundle derived by applying labels.
const LABELLED: &str = "labelled";

/// The metadata key that marks a cluster bundle.
const OF_CLUSTER: &str = "cluster";

/// Stores bundles for `explain`, or discards them if there is no store.
pub struct Bundles(pub Option<Arc<Store>>);

impl BundleKeeper for Bundles {
    fn keep(&self, bundle: Arc<Bundle>) -> BoxFuture<'_, Result<(), Error>> {
        let store = self.0.clone();
        Box::pin(async move {
            let Some(store) = store else { return Ok(()) };
            tokio::task::spawn_blocking(move || keep_bundle(&store, &bundle))
                .await
                .map_err(|e| Error::Panicked(e.to_string()))?
        })
    }
}

/// Stores a bundle under the next free version, unless it is already stored.
///
/// # Errors
/// Fails if the store fails or the bundle cannot be encoded.
pub fn keep_bundle(store: &Store, bundle: &Bundle) -> Result<(), Error> {
    let bytes = bundle.encode().map_err(|e| Error::Corrupt(e.to_string()))?;
    put(store, describe(bundle), &bytes, &[]).map_err(|e| Error::Storage(e.to_string()))
}

/// Stores a cluster bundle. `explain` can find it, but a restarting node does not mistake it for a
/// locally trained one. Bundles in `pinned` are never evicted.
///
/// # Errors
/// Fails if the store fails.
pub fn keep_cluster_bundle(
    store: &Store,
    bundle: &Bundle,
    bytes: &[u8],
    named: &[[u8; 32]],
) -> Result<(), store::Error> {
    let mut metadata = describe(bundle);
    metadata[OF_CLUSTER] = true.into();
    put(store, metadata, bytes, named)
}

fn put(
    store: &Store,
    metadata: serde_json::Value,
    bytes: &[u8],
    named: &[[u8; 32]],
) -> Result<(), store::Error> {
    let _alone = lock(&PUTTING);
    let known = store.view()?.bundles()?;
    let kind = |it: &serde_json::Value| (it[LABELLED] == true, it[OF_CLUSTER] == true);
    let ((is_taught, of_cluster), metadata) = (kind(&metadata), metadata.to_string());
    if known.iter().any(|b| b.metadata == metadata) {
        return Ok(());
    }
    let version = known.iter().map(|b| b.version).max().unwrap_or(0) + 1;
    let created = Timestamp::default();
    store.put_bundle(store::Bundle { version, hash: [0; 32], metadata, created }, bytes)?;
    let alike = |b: &&store::Bundle| {
        let metadata: serde_json::Value = serde_json::from_str(&b.metadata).unwrap_or_default();
        kind(&metadata) == (is_taught, of_cluster) && !named.contains(&b.hash)
    };
    let alike: Vec<&store::Bundle> = known.iter().filter(alike).collect();
    let kept = if is_taught { TAUGHT_KEPT } else { BUNDLES_KEPT - TAUGHT_KEPT };
    for bundle in alike.iter().take(alike.len().saturating_sub(kept - 1)) {
        store.remove_bundle(bundle.version)?;
    }
    Ok(())
}

/// Returns a bundle's metadata, which is deterministic.
pub fn describe(bundle: &Bundle) -> serde_json::Value {
    let classes: BTreeMap<&str, serde_json::Value> = bundle
        .classes
        .iter()
        .map(|(class, m)| {
            let kinds: Vec<&str> = m.models.iter().map(|(kind, ..)| kind.name()).collect();
            let window = [m.window.0.micros(), m.window.1.micros()];
            (class.name(), serde_json::json!({"rows": m.rows, "models": kinds, "window": window}))
        })
        .collect();
    serde_json::json!({
        "id": format!("{:016x}", bundle.id()),
        "version": bundle.version,
        "seed": bundle.seed,
        "origin": bundle.created_from,
        LABELLED: is_taught(bundle),
        "classes": classes,
    })
}

/// Loads the stored bundle with this ID.
///
/// # Errors
/// Fails if the store fails or the bundle is corrupt.
pub fn find_bundle(store: &Store, id: u64) -> Result<Option<Bundle>, Error> {
    let failed = |e: store::Error| Error::Storage(e.to_string());
    let view = store.view().map_err(failed)?;
    let wanted = format!("{id:016x}");
    for entry in view.bundles().map_err(failed)? {
        let metadata: serde_json::Value = serde_json::from_str(&entry.metadata).unwrap_or_default();
        if metadata["id"] == wanted.as_str()
            && let Some(bytes) = view.blob(entry.hash).map_err(failed)?
        {
            let bundle = Bundle::decode(&bytes).map_err(|e| Error::Corrupt(e.to_string()))?;
            return Ok(Some(bundle));
        }
    }
    Ok(None)
}

/// Loads the latest locally trained bundle, without labels applied.
///
/// # Errors
/// Fails if the store fails.
pub fn latest_bundle(store: &Store) -> Result<Option<Bundle>, store::Error> {
    let view = store.view()?;
    for entry in view.bundles()?.iter().rev() {
        let metadata: serde_json::Value = serde_json::from_str(&entry.metadata).unwrap_or_default();
        if metadata[OF_CLUSTER] == true {
            continue;
        }
        let Some(bytes) = view.blob(entry.hash)? else { continue };
        // A bundle in another format is discarded and retrained.
        match Bundle::decode(&bytes) {
            Ok(bundle) if is_taught(&bundle) => {}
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
    fn new_bundles_push_out_neither_the_active_one_nor_what_was_learnt_here() {
        let store = Store::with_backend(store::sim::SimDisk::new(1).backend()).unwrap();
        let hash = |n: u8| *blake3::hash(&[n]).as_bytes();
        for n in 0..BUNDLES_KEPT as u8 {
            put(&store, json!({ "id": n, OF_CLUSTER: n > 0 }), &[n], &[hash(1)]).unwrap();
        }
        let is_there = |n| store.view().unwrap().blob(hash(n)).unwrap().is_some();
        assert_eq!([0, 1, 2].map(is_there), [true, true, false]);
    }
}
