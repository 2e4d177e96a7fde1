//! Continuous retraining. Every node samples the events that it scores, and one node runs the
//! training cycles of the `learning` crate on the samples of all. A bundle that proves better is
//! registered and passed to [`crate::rollout`].
//!
//! A cycle has no effect until it completes. If its node is lost, the cycle is due again at the
//! next owner of the first shard.

pub mod agreed;
mod answering;
pub mod message;
pub mod month;
mod newcomers;
mod scoring;
mod training;
pub mod words;

use crate::adapters::recent;
use actors::detection::models::ModelHost;
use actors::detection::watch::Watch;
use actors::ports::Clock;
use actors::service::{Service, state};
use cluster::fabric::Fabric;
use cluster::member::{Me, View};
use cluster::replication::Replication;
use cluster::topology::ClusterView;
use detection::calibration::Budget;
use detection::features::FeatureBatch;
use detection::tally::Digest;
use learning::recent::Recent;
use message::Insights;
use newcomers::Newcomers;
use ractor::ActorProcessingErr;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use store::Store;
use threat::{Verdict, lock};
use tokio::sync::{Notify, Semaphore, watch};
use tokio::task::spawn_blocking;
use tokio::time::timeout;

/// The interval between saves of the samples. A save writes a few megabytes, and a crash loses 1%
/// of a day.
const SAVE_EVERY: Duration = Duration::from_secs(900);

/// The dependencies of [`Retraining`].
pub struct Needs {
    pub fabric: Arc<Fabric>,
    /// The control log.
    pub view: View,
    pub me: Me,
    pub cluster: Arc<dyn ClusterView>,
    pub threats: Arc<Replication>,
    /// Holds labels and bundles.
    pub store: Arc<Store>,
    /// The node's data directory.
    pub data: PathBuf,
    /// The models in use.
    pub host: ModelHost,
    /// The accepted false positive rate.
    pub budget: Budget,
    pub clock: Arc<dyn Clock>,
}

/// A node's sampling and training services.
pub struct Retraining {
    needs: Needs,
    recent: Mutex<Recent>,
    newcomers: Mutex<Newcomers>,
    /// Whether the samples on disk have been loaded.
    loaded: watch::Sender<bool>,
    /// Triggers a save when a cycle starts, so that its samples survive a restart.
    save: Notify,
    /// The current step of this node's cycle.
    doing: Mutex<Option<String>>,
    /// The cached model insights, with their time.
    insights: tokio::sync::Mutex<Option<(Duration, Insights)>>,
    /// Serializes ad hoc scoring requests.
    scoring: Arc<Semaphore>,
}

impl Retraining {
    pub fn new(needs: Needs) -> Arc<Self> {
        let (recent, newcomers, loaded, save, doing, insights) = Default::default();
        Arc::new(Self {
            needs,
            recent,
            newcomers,
            loaded,
            save,
            doing,
            insights,
            scoring: Semaphore::new(1).into(),
        })
    }

    /// Returns the sampler and trainer services.
    pub fn services(self: &Arc<Self>) -> [Service; 2] {
        let [keeping, training, shown] = [self; 3].map(Arc::clone);
        let trainer = Service::new("trainer", move |_| Box::pin(Arc::clone(&training).train()));
        [
            Service::new("sampler", move |_| Box::pin(Arc::clone(&keeping).keep())),
            trainer.showing(state(move || lock(&shown.doing).clone())),
        ]
    }

    /// Loads the samples and then saves them periodically.
    async fn keep(self: Arc<Self>) -> Result<(), ActorProcessingErr> {
        let all = Arc::clone(&self);
        spawn_blocking(move || {
            for bytes in recent::read(&all.needs.data) {
                if let Err(error) = lock(&all.recent).join(&bytes) {
                    tracing::warn!("a sample of recent rows is left out: {error}");
                }
            }
        })
        .await?;
        self.loaded.send_replace(true);
        loop {
            let _due = timeout(SAVE_EVERY, self.save.notified()).await;
            let changed = lock(&self.recent).take_changed();
            let (rows, data) = (self.rows().await, self.needs.data.clone());
            spawn_blocking(move || recent::save(&data, &rows, &changed)).await??;
        }
    }

    /// Returns this node's samples, once they are loaded.
    async fn rows(&self) -> Recent {
        // The channel cannot close while `self` is alive.
        let _never = self.loaded.subscribe().wait_for(|is| *is).await.is_err();
        lock(&self.recent).clone()
    }
}

impl Watch for Retraining {
    fn decided(&self, features: &Arc<FeatureBatch>, verdicts: &[Verdict], _: Duration) {
        lock(&self.recent).see(features, verdicts, self.needs.clock.wall());
    }

    fn gathered(&self, digest: &mut Digest) {
        lock(&self.newcomers).take(digest, self.needs.clock.now());
    }
}
