//! A cluster that goes on learning: every node keeps a sample of what it judged, and one of them
//! runs the cycles of the crate `learning` on the samples of all. A bundle that proves better is
//! registered, and [`crate::rollout`] takes it from there.
//!
//! A cycle changes nothing before its end. So one whose node is lost is due again, at whoever owns
//! the first shard then.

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

/// How often samples are written: some megabytes, of which a crash loses a hundredth of a day.
const SAVE_EVERY: Duration = Duration::from_secs(900);

/// What learning needs of its node.
pub struct Needs {
    /// The way to other nodes.
    pub fabric: Arc<Fabric>,
    /// What is agreed on.
    pub view: View,
    /// Who this node is.
    pub me: Me,
    /// Who owns what.
    pub cluster: Arc<dyn ClusterView>,
    /// What was found.
    pub threats: Arc<Replication>,
    /// Where labels and bundles are kept.
    pub store: Arc<Store>,
    /// The node's folder.
    pub data: PathBuf,
    /// The models in use.
    pub host: ModelHost,
    /// How many false verdicts are accepted.
    pub budget: Budget,
    /// The clocks.
    pub clock: Arc<dyn Clock>,
}

/// A node's part in learning.
pub struct Retraining {
    needs: Needs,
    recent: Mutex<Recent>,
    newcomers: Mutex<Newcomers>,
    /// Whether what the disk had is in it.
    loaded: watch::Sender<bool>,
    /// A cycle begins: what it learns from is to be there if it has to begin again.
    save: Notify,
    /// What the cycle of this node is at.
    doing: Mutex<Option<String>>,
    /// What was last seen of the models, and when.
    insights: tokio::sync::Mutex<Option<(Duration, Insights)>>,
    /// Records of people are scored one request at a time.
    scoring: Arc<Semaphore>,
}

impl Retraining {
    /// That of a node.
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

    /// Its actors.
    pub fn services(self: &Arc<Self>) -> [Service; 2] {
        let [keeping, training, shown] = [self; 3].map(Arc::clone);
        let trainer = Service::new("trainer", move |_| Box::pin(Arc::clone(&training).train()));
        [
            Service::new("sampler", move |_| Box::pin(Arc::clone(&keeping).keep())),
            trainer.showing(state(move || lock(&shown.doing).clone())),
        ]
    }

    /// Has the samples outlive the process.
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

    /// The samples of this node.
    async fn rows(&self) -> Recent {
        // The sender is in `self`.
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
