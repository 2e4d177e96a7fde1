//! The model host, which holds the active bundle and the one being trained.
//!
//! A new bundle is adopted at a batch boundary that is fixed when its training starts. For a source
//! that can wait, the same input therefore yields the same verdicts however long training takes. A
//! source that cannot wait adopts the bundle as soon as it is ready. A source *can wait* if pausing
//! it loses nothing, as with a file.
//!
//! The bundle in use has two layers. The *base* is the one that the cluster has assigned, or else
//! the locally trained one. Analysts' labels adjust the base, which yields the *labeled* bundle.

use crate::ports::{self, BoxFuture};
use domain::{EventClass, Label};
use entities::ReleasedWindows;
use learning::TrainingConfig;
use models::block::Block;
use models::bundle::Bundle;
use pretrained::LabelledInputs;
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::sync::watch;

/// Stores bundles by hash, so that `watchfire explain` can load them later.
pub trait BundleStore: Send + Sync {
    /// Stores `bundle`, which is durable once the future resolves.
    fn save(&self, bundle: Arc<Bundle>) -> BoxFuture<'_, Result<(), ports::Error>>;
}

/// Stores the models behind alerts before the alerts themselves, so that they can be verified.
pub(super) struct AlertBundles {
    store: Option<Arc<dyn BundleStore>>,
    /// The ID of the bundle that was last stored, or 0 before the first.
    stored: u64,
}

impl AlertBundles {
    pub fn new(store: Option<Arc<dyn BundleStore>>) -> Self {
        Self { store, stored: 0 }
    }

    pub async fn store(&mut self, bundle: &Arc<Bundle>) -> Result<(), ports::Error> {
        if let Some(store) = self.store.as_ref().filter(|_| self.stored != bundle.id()) {
            store.save(Arc::clone(bundle)).await?;
            self.stored = bundle.id();
        }
        Ok(())
    }
}

/// The number of batches between the start of a training run and the adoption of its bundle.
///
/// While training may start, a source that can wait also dispatches at most this many batches ahead
/// of the verdicts. The adoption boundary is thus always in the future and independent of the shard
/// count.
pub const ADOPTION_DELAY: u64 = 16;

#[derive(Clone, Debug, Default)]
struct HostState {
    /// The local bundle: the initial one, or the last that was trained and adopted.
    current: Option<Arc<Bundle>>,
    /// The latest trained bundle, before labels were applied.
    trained: Option<Arc<Bundle>>,
    /// The bundle assigned by the cluster, which overrides `current`.
    assigned: Option<Arc<Bundle>>,
    /// The ID of a base bundle and the result of applying labels to it.
    labeled: Option<(u64, Arc<Bundle>)>,
    /// The windows that analysts labelled as benign.
    released: Arc<ReleasedWindows>,
    /// The labels of the pretrained models' findings.
    labelled_inputs: Arc<LabelledInputs>,
    /// The batch from which the bundle in training is used. It is set from the announcement until
    /// the bundle is adopted or its training fails.
    due: Option<u64>,
    /// A trained bundle that awaits adoption.
    finished: Option<Arc<Bundle>>,
    /// The number of settled batches, if online learning is enabled.
    settled: Option<u64>,
    /// No training starts before this many events have been scored.
    quiet_until: u64,
    failures: u64,
}

impl HostState {
    /// Returns whether the bundle for batch `sequence`, after `events` events, is available.
    fn is_ready(&self, sequence: u64, events: u64) -> bool {
        // The next batch to settle may start a training whose bundle is due `ADOPTION_DELAY` later.
        // Batches from there on must wait, unless too few events have arrived for any training.
        let is_within_lead = self.settled.is_none_or(|next| sequence < next + ADOPTION_DELAY);
        let is_available = self.due.is_none_or(|due| sequence < due) || self.finished.is_some();
        (is_within_lead || events < self.quiet_until) && is_available
    }
}

/// The bundle state shared by the dispatcher and the trainer. Cheap to clone.
#[derive(Clone, Debug)]
pub struct ModelHost {
    state: Arc<watch::Sender<HostState>>,
}

impl ModelHost {
    pub fn new(bundle: Option<Arc<Bundle>>) -> Self {
        let state = HostState { current: bundle, ..HostState::default() };
        Self { state: Arc::new(watch::Sender::new(state)) }
    }

    /// Creates a host whose next bundle is trained on the scored batches.
    pub fn with_learning(bundle: Option<Arc<Bundle>>) -> Self {
        let state = HostState { current: bundle, settled: Some(0), ..HostState::default() };
        Self { state: Arc::new(watch::Sender::new(state)) }
    }

    /// Records that all batches before `next` are settled and that any training they trigger is
    /// announced. No further training starts before `quiet_until` events have been scored.
    pub fn mark_settled(&self, next: u64, quiet_until: u64) {
        self.state.send_modify(|state| {
            state.settled = Some(next);
            state.quiet_until = quiet_until;
        });
    }

    /// Returns the latest trained bundle without labels, from which the next training continues.
    pub fn trained(&self) -> Option<Arc<Bundle>> {
        self.state.borrow().trained.clone()
    }

    /// Sets the bundle from which the next training run continues.
    pub fn set_trained(&self, trained: Option<Arc<Bundle>>) {
        self.state.send_modify(|state| state.trained = trained);
    }

    /// Returns the active bundle, with labels if they were applied to this very bundle.
    pub fn current(&self) -> Option<Arc<Bundle>> {
        let base = self.base()?;
        let state = self.state.borrow();
        let labeled = state.labeled.as_ref().filter(|(id, _)| *id == base.id());
        Some(labeled.map_or(base, |(_, labeled)| Arc::clone(labeled)))
    }

    /// Returns the active bundle without the effect of [`Self::set_labeled`].
    pub fn base(&self) -> Option<Arc<Bundle>> {
        let state = self.state.borrow();
        state.assigned.as_ref().or(state.current.as_ref()).cloned()
    }

    /// Returns the id of the base of the labelled bundle `id`, or `id` itself.
    pub fn base_id(&self, id: u64) -> u64 {
        let state = self.state.borrow();
        let labeled = state.labeled.as_ref().filter(|(_, labeled)| labeled.id() == id);
        labeled.map_or(id, |(base_id, _)| *base_id)
    }

    /// Replaces the bundle `base` with `labeled` from the next batch on. `None` reverts that.
    pub fn set_labeled(&self, base: u64, labeled: Option<Arc<Bundle>>) {
        self.state.send_modify(|state| state.labeled = labeled.map(|labeled| (base, labeled)));
    }

    /// Returns the windows that analysts labelled as benign, which may therefore join the
    /// baselines.
    pub fn released(&self) -> Arc<ReleasedWindows> {
        Arc::clone(&self.state.borrow().released)
    }

    pub fn labelled_inputs(&self) -> Arc<LabelledInputs> {
        Arc::clone(&self.state.borrow().labelled_inputs)
    }

    /// Passes all labels to the window models and the pretrained models, from the next batch on.
    pub fn set_labels<'a>(&self, labels: impl Iterator<Item = &'a Label> + Clone) {
        let released = Arc::new(ReleasedWindows::from_labels(labels.clone()));
        let labelled_inputs = Arc::new(LabelledInputs::new(labels));
        self.state.send_modify(|state| {
            state.released = released;
            state.labelled_inputs = labelled_inputs;
        });
    }

    /// Returns the bundle that would be active if none were assigned.
    pub fn local(&self) -> Option<Arc<Bundle>> {
        self.state.borrow().current.clone()
    }

    /// Activates `bundle` from the next batch on. `None` reverts to the locally trained bundle.
    ///
    /// While a bundle is assigned, no training starts, and a bundle already in training stays
    /// inactive until the assignment ends.
    pub fn assign(&self, bundle: Option<Arc<Bundle>>) {
        self.state.send_modify(|state| state.assigned = bundle);
    }

    /// Returns whether an assigned bundle overrides the local one.
    pub fn is_assigned(&self) -> bool {
        self.state.borrow().assigned.is_some()
    }

    /// Returns the number of training runs that produced no bundle.
    pub fn failures(&self) -> u64 {
        self.state.borrow().failures
    }

    /// Returns whether a bundle is in training or awaiting adoption.
    pub fn is_pending(&self) -> bool {
        let state = self.state.borrow();
        state.due.is_some() || state.finished.is_some()
    }

    /// Returns whether an announced bundle is still being trained.
    pub fn is_training(&self) -> bool {
        let state = self.state.borrow();
        state.due.is_some() && state.finished.is_none()
    }

    /// Announces that a bundle is in training and will be used from batch `due` on.
    pub fn announce(&self, due: u64) {
        self.state.send_modify(|state| state.due = Some(due));
    }

    /// Completes the announced training run. `None` means that it failed.
    pub fn finish(&self, bundle: Option<Arc<Bundle>>) {
        self.state.send_modify(|state| {
            if bundle.is_none() {
                state.failures += 1;
                state.due = None;
            }
            state.finished = bundle;
        });
    }

    /// Returns whether a source that can wait may dispatch batch `sequence` after `events` events.
    pub fn is_ready(&self, sequence: u64, events: u64) -> bool {
        self.state.borrow().is_ready(sequence, events)
    }

    /// Waits until [`Self::is_ready`] holds. All earlier batches must have been dispatched.
    pub async fn wait_ready(&self, sequence: u64, events: u64) {
        let mut changes = self.state.subscribe();
        // `self` owns the sender, so the wait can only end in a ready state.
        let _ = changes.wait_for(|state| state.is_ready(sequence, events)).await;
    }

    /// Returns the bundle for batch `sequence`. A source that can wait adopts a new bundle at its
    /// announced boundary; other sources adopt it as soon as it is ready.
    pub fn bundle_for(&self, sequence: u64, can_wait: bool) -> Option<Arc<Bundle>> {
        self.state.send_if_modified(|state| {
            let is_due = state.due.is_none_or(|due| !can_wait || sequence >= due);
            if state.finished.is_none() || !is_due {
                return false;
            }

            state.current = state.finished.take();
            state.due = None;
            true
        });
        self.current()
    }
}

/// The dependencies for training bundles on observed events.
#[derive(Clone)]
pub struct Learner {
    pub host: ModelHost,
    pub store: Arc<dyn BundleStore>,
    /// The random seed of every training run.
    pub seed: u64,
    /// Analyst labels, which are applied to every bundle.
    pub labels: Arc<[Label]>,
}

impl Learner {
    /// Stores a newly trained bundle. Returns the version to use, or `None` if storing failed.
    async fn save(&self, bundle: Bundle) -> Option<Arc<Bundle>> {
        let bundle = Arc::new(bundle);
        self.host.set_trained(Some(Arc::clone(&bundle)));

        let saved = save_with_labels(self.store.as_ref(), bundle, &self.labels).await;
        saved.inspect_err(|error| tracing::error!(%error, "failed to store model bundle")).ok()
    }
}

/// Trains a bundle on a blocking thread and passes the result to the host.
pub fn train(learner: Learner, blocks: BTreeMap<EventClass, Block>, settings: TrainingConfig) {
    let previous = learner.host.trained();
    platform::task::spawn(async move {
        let training = move || train_blocking(blocks, &settings, previous.as_deref());
        let bundle = match platform::task::spawn_blocking(training).await {
            Ok(Ok(bundle)) => learner.save(bundle).await,
            Ok(Err(error)) => {
                tracing::warn!(%error, "failed to train model bundle");
                None
            }
            Err(error) => {
                tracing::error!(%error, "training panicked");
                None
            }
        };
        learner.host.finish(bundle);
    });
}

fn train_blocking(
    blocks: BTreeMap<EventClass, Block>,
    settings: &TrainingConfig,
    previous: Option<&Bundle>,
) -> Result<Bundle, learning::Error> {
    // Training allocates a lot, on threads whose memory the pipeline would not reuse. While this
    // guard lives, the allocator returns freed memory to the system at once.
    let _release = allocator::release_within(std::time::Duration::ZERO);
    let bundle = learning::train(blocks, settings, previous)?;

    // Use the bundle as `explain` will load it later: decoded and self-tested.
    let bytes = bundle.encode()?;
    Ok(Bundle::decode(&bytes)?)
}

/// Stores a bundle both as trained and with `labels` applied, and returns the version to use.
pub async fn save_with_labels(
    store: &dyn BundleStore,
    bundle: Arc<Bundle>,
    labels: &[Label],
) -> Result<Arc<Bundle>, ports::Error> {
    store.save(Arc::clone(&bundle)).await?;

    match detection::labels::apply_labels(&bundle, labels) {
        Ok(Some(labeled)) => {
            let labeled = Arc::new(labeled);
            store.save(Arc::clone(&labeled)).await?;
            Ok(labeled)
        }
        Ok(None) => Ok(bundle),
        Err(error) => {
            tracing::error!(%error, "failed to apply labels to model bundle");
            Ok(bundle)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn waiting_source_blocks_only_at_adoption_boundary() {
        let host = ModelHost::new(None);
        host.announce(10);
        assert!(host.is_ready(9, 0));
        let waiting = tokio::spawn({
            let host = host.clone();
            async move { host.wait_ready(10, 0).await }
        });
        tokio::task::yield_now().await;
        assert!(!waiting.is_finished());
        host.finish(None);
        waiting.await.unwrap();
        assert_eq!(host.failures(), 1);
    }

    #[test]
    fn waiting_source_runs_ahead_while_training_cannot_start() {
        let host = ModelHost::with_learning(None);
        host.mark_settled(4, 2_000);
        assert!(host.is_ready(500, 1_999) && !host.is_ready(500, 2_000));
        assert!(
            host.is_ready(3 + ADOPTION_DELAY, 9_000) && !host.is_ready(4 + ADOPTION_DELAY, 9_000)
        );
    }

    struct FullDisk;

    impl BundleStore for FullDisk {
        fn save(&self, _: Arc<Bundle>) -> BoxFuture<'_, Result<(), ports::Error>> {
            Box::pin(async { Err(ports::Error::Storage("the disk is full".into())) })
        }
    }

    #[tokio::test]
    async fn models_do_not_count_as_stored_after_a_failed_save() {
        let mut bundles = AlertBundles::new(Some(Arc::new(FullDisk)));
        let bundle = Arc::new(Bundle::new(1, 1, "nothing", Default::default()).unwrap());

        for attempt in 1..=2 {
            assert!(bundles.store(&bundle).await.is_err(), "attempt {attempt}");
        }
    }
}
