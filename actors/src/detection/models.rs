//! The model host, which holds the active bundle and the one being trained.
//!
//! A new bundle is adopted at a batch boundary that is fixed when its training starts. For a source
//! that can wait, the same input therefore yields the same verdicts however long training takes. A
//! source that cannot wait adopts the bundle as soon as it is ready.

use crate::ports::{self, BoxFuture};
use detection::block::Block;
use detection::bundle::Bundle;
use learning::Settings;
use std::collections::BTreeMap;
use std::sync::Arc;
use threat::EventClass;
use threat::Label;
use tokio::sync::watch;

/// Stores bundles by hash, so that `watchfire explain` can load them later.
pub trait BundleKeeper: Send + Sync {
    /// Stores `bundle`, which is durable once the future resolves.
    fn keep(&self, bundle: Arc<Bundle>) -> BoxFuture<'_, Result<(), ports::Error>>;
}

/// The number of batches between the start of a training run and the adoption of its bundle.
///
/// While training may start, a source that can wait also dispatches at most this many batches ahead
/// of the verdicts. The adoption boundary is thus always in the future and independent of the shard
/// count.
pub const ADOPTION: u64 = 16;

#[derive(Clone, Debug, Default)]
struct State {
    current: Option<Arc<Bundle>>,
    /// The latest trained bundle, before labels were applied.
    trained: Option<Arc<Bundle>>,
    /// The bundle assigned by the cluster, which overrides `current`.
    assigned: Option<Arc<Bundle>>,
    /// The ID of a base bundle and the result of applying labels to it.
    taught: Option<(u64, Arc<Bundle>)>,
    /// The batch from which the bundle in training is used.
    due: Option<u64>,
    made: Option<Arc<Bundle>>,
    /// The number of settled batches, if online learning is enabled.
    settled: Option<u64>,
    /// No training starts before this many events have been scored.
    quiet_until: u64,
    failures: u64,
}

impl State {
    /// Returns whether the bundle for batch `sequence`, which follows `events` events, is
    /// determined and available.
    fn is_ready(&self, sequence: u64, events: u64) -> bool {
        let near = self.settled.is_none_or(|next| sequence < next + ADOPTION);
        let here = self.due.is_none_or(|due| sequence < due) || self.made.is_some();
        (near || events < self.quiet_until) && here
    }
}

/// The bundle state shared by the dispatcher and the trainer. Cheap to clone.
#[derive(Clone, Debug)]
pub struct ModelHost {
    state: Arc<watch::Sender<State>>,
}

impl ModelHost {
    /// Creates a host with an optional initial bundle.
    pub fn new(bundle: Option<Arc<Bundle>>) -> Self {
        let state = State { current: bundle, ..State::default() };
        Self { state: Arc::new(watch::Sender::new(state)) }
    }

    /// Creates a host whose next bundle is trained on the scored batches.
    pub fn learning(bundle: Option<Arc<Bundle>>) -> Self {
        let state = State { current: bundle, settled: Some(0), ..State::default() };
        Self { state: Arc::new(watch::Sender::new(state)) }
    }

    /// Records that all batches before `next` are settled and that any training they trigger is
    /// announced. No further training starts before `quiet_until` events have been scored.
    pub fn settled(&self, next: u64, quiet_until: u64) {
        self.state.send_modify(|s| (s.settled, s.quiet_until) = (Some(next), quiet_until));
    }

    /// Returns the latest trained bundle, before labels were applied. The next training run
    /// continues from it.
    pub fn trained(&self) -> Option<Arc<Bundle>> {
        self.state.borrow().trained.clone()
    }

    /// Sets the bundle from which the next training run continues.
    pub fn train_after(&self, trained: Option<Arc<Bundle>>) {
        self.state.send_modify(|s| s.trained = trained);
    }

    /// Returns the active bundle.
    pub fn current(&self) -> Option<Arc<Bundle>> {
        let untaught = self.untaught()?;
        let state = self.state.borrow();
        let taught = state.taught.as_ref().filter(|(of, _)| *of == untaught.id());
        Some(taught.map_or(untaught, |(_, taught)| Arc::clone(taught)))
    }

    /// Returns the active bundle without the effect of [`Self::set_labeled`].
    pub fn untaught(&self) -> Option<Arc<Bundle>> {
        let state = self.state.borrow();
        state.assigned.as_ref().or(state.current.as_ref()).cloned()
    }

    /// Returns the ID of the base bundle from which bundle `id` was derived by applying labels, or
    /// `id` itself.
    pub fn untaught_id(&self, id: u64) -> u64 {
        let state = self.state.borrow();
        let taught = state.taught.as_ref().filter(|(_, taught)| taught.id() == id);
        taught.map_or(id, |(of, _)| *of)
    }

    /// Uses `labeled` in place of the bundle `base` from the next batch on. `None` reverts to the
    /// base bundle.
    pub fn teach(&self, of: u64, taught: Option<Arc<Bundle>>) {
        self.state.send_modify(|s| s.taught = taught.map(|taught| (of, taught)));
    }

    /// Returns the bundle that would be active if none were assigned.
    pub fn own(&self) -> Option<Arc<Bundle>> {
        self.state.borrow().current.clone()
    }

    /// Activates `bundle` from the next batch on. `None` reverts to the locally trained bundle.
    ///
    /// While a bundle is assigned, no training starts, and a bundle already in training stays
    /// inactive until the assignment ends.
    pub fn assign(&self, bundle: Option<Arc<Bundle>>) {
        self.state.send_modify(|s| s.assigned = bundle);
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
    pub fn pending(&self) -> bool {
        let state = self.state.borrow();
        state.due.is_some() || state.made.is_some()
    }

    /// Announces that a bundle is in training and will be used from batch `due` on.
    pub fn announce(&self, due: u64) {
        self.state.send_modify(|s| s.due = Some(due));
    }

    /// Completes the announced training run. `None` means that it failed.
    pub fn finish(&self, bundle: Option<Arc<Bundle>>) {
        self.state.send_modify(|s| {
            s.failures += u64::from(bundle.is_none());
            if bundle.is_none() {
                s.due = None;
            }
            s.made = bundle;
        });
    }

    /// Returns whether a source that can wait may dispatch batch `sequence`, which follows `events`
    /// events.
    pub fn is_ready(&self, sequence: u64, events: u64) -> bool {
        self.state.borrow().is_ready(sequence, events)
    }

    /// Waits until [`Self::is_ready`] holds. All earlier batches must have been dispatched.
    pub async fn ready(&self, sequence: u64, events: u64) {
        let mut changes = self.state.subscribe();
        // `self` owns the sender, so the wait can only end in a ready state.
        let _ended = changes.wait_for(|s| s.is_ready(sequence, events)).await.is_err();
    }

    /// Returns the bundle for batch `sequence`. A source that can wait adopts a new bundle at its
    /// announced boundary; other sources adopt it as soon as it is ready.
    pub fn bundle_for(&self, sequence: u64, patient: bool) -> Option<Arc<Bundle>> {
        self.state.send_if_modified(|s| {
            let take = s.made.is_some() && s.due.is_none_or(|due| !patient || sequence >= due);
            if take {
                s.current = s.made.take();
                s.due = None;
            }
            take
        });
        self.current()
    }
}

/// The dependencies for training bundles on observed events.
#[derive(Clone)]
pub struct Learner {
    pub host: ModelHost,
    pub keeper: Arc<dyn BundleKeeper>,
    /// The random seed of every training run.
    pub seed: u64,
    /// Analyst labels, which are applied to every bundle.
    pub labels: Arc<[Label]>,
}

/// Trains a bundle on a blocking thread and passes the result to the host.
pub fn train(learner: Learner, blocks: BTreeMap<EventClass, Block>, settings: Settings) {
    let Learner { host, keeper, labels, .. } = learner;
    let before = host.trained();
    tokio::spawn(async move {
        let made = tokio::task::spawn_blocking(move || {
            let bundle = learning::train(&blocks, &settings, before.as_deref())?;
            // Use exactly the bundle that `explain` will load later: the decoded, self-tested
            // bytes.
            let bytes = bundle.encode().map_err(learning::Error::from)?;
            Bundle::decode(&bytes).map_err(learning::Error::from)
        })
        .await;
        let bundle = match made {
            Ok(Ok(bundle)) => Some(Arc::new(bundle)),
            Ok(Err(error)) => {
                tracing::warn!(%error, "no bundle was made");
                None
            }
            Err(error) => {
                tracing::error!(%error, "training panicked");
                None
            }
        };
        if bundle.is_some() {
            host.train_after(bundle.clone());
        }
        let kept = match bundle {
            Some(bundle) => keep(keeper.as_ref(), bundle, &labels).await.map(Some),
            None => Ok(None),
        };
        if let Err(error) = &kept {
            tracing::error!(%error, "the bundle could not be kept and is not used");
        }
        host.finish(kept.ok().flatten());
    });
}

/// Stores a bundle both as trained and with `labels` applied, and returns the version to use.
///
/// # Errors
/// Fails if a bundle cannot be stored.
pub async fn keep(
    keeper: &dyn BundleKeeper,
    bundle: Arc<Bundle>,
    labels: &[Label],
) -> Result<Arc<Bundle>, ports::Error> {
    keeper.keep(Arc::clone(&bundle)).await?;
    match detection::labels::teach(&bundle, labels) {
        Ok(Some(taught)) => {
            let taught = Arc::new(taught);
            keeper.keep(Arc::clone(&taught)).await?;
            Ok(taught)
        }
        Ok(None) => Ok(bundle),
        Err(error) => {
            tracing::error!(%error, "labels are left out");
            Ok(bundle)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_patient_source_waits_for_what_is_due_and_no_earlier() {
        let host = ModelHost::new(None);
        host.announce(10);
        assert!(host.is_ready(9, 0));
        let waiting = tokio::spawn({
            let host = host.clone();
            async move { host.ready(10, 0).await }
        });
        tokio::task::yield_now().await;
        assert!(!waiting.is_finished());
        host.finish(None);
        waiting.await.unwrap();
        assert_eq!(host.failures(), 1);
    }

    #[test]
    fn a_patient_source_runs_ahead_while_no_training_can_begin() {
        let host = ModelHost::learning(None);
        host.settled(4, 2_000);
        assert!(host.is_ready(500, 1_999) && !host.is_ready(500, 2_000));
        assert!(host.is_ready(3 + ADOPTION, 9_000) && !host.is_ready(4 + ADOPTION, 9_000));
    }
}
