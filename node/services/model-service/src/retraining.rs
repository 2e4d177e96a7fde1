//! Continuous retraining. Every node samples the events that it scores, and one node runs the
//! training cycles of the `learning` crate on the samples of all, or coordinates
//! [`federation`]. A bundle that proves better is registered and passed to [`crate::rollout`].
//!
//! A cycle has no effect until it completes. If its node is lost, the cycle is due again at the
//! next *trainer*, which is whichever node owns the first shared workload.

pub mod cluster_state;
pub mod federation;
mod handlers;
mod inputs;
pub mod message;
pub mod month;
mod new_devices;
mod pretrained;
mod scoring;
mod trainer;
mod training;

use crate::adapters::recent;
use actors::detection::models::ModelHost;
use actors::detection::observer::VerdictObserver;
use actors::mailbox::Inbox;
use actors::ports::Clock;
use actors::service::{Service, observe_state};
use cluster::member::{ControlLogReader, LocalNode};
use cluster::replication::Replication;
use cluster::topology::ClusterView;
use cluster::transport::Transport;
use detection::tally::NewDeviceDigest;
use domain::{Verdict, lock};
use features::FeatureBatch;
use learning::recent::{RecentSamples, SampleRow};
use message::ModelInsights;
use models::calibration::Budget;
use new_devices::NewDeviceTracker;
use pipeline::rules::ReloadableRules;
use platform::task::spawn_blocking;
use ractor::ActorProcessingErr;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use store::Store;
use tokio::sync::{Notify, Semaphore, watch};
use tokio::time::timeout;
use trainer::{Trainer, TrainerMessage};

/// The interval between saves of the samples. Each writes a few MB; a crash loses 1% of a day.
const SAVE_INTERVAL: Duration = Duration::from_secs(900);

pub struct RetrainingDeps {
    pub transport: Arc<Transport>,
    pub view: ControlLogReader,
    pub me: LocalNode,
    pub cluster: Arc<dyn ClusterView>,
    pub findings: Arc<Replication>,
    /// Holds labels and bundles.
    pub store: Arc<Store>,
    pub data: PathBuf,
    pub host: ModelHost,
    /// Supplies the parsers for records that users submit for scoring.
    pub rules: Arc<ReloadableRules>,
    pub budget: Budget,
    pub clock: Arc<dyn Clock>,
}

#[derive(serde::Serialize)]
struct SamplerStatus {
    /// Whether the samples on disk have been read.
    loaded: bool,
    samples: usize,
}

struct CachedInsights {
    computed_at: Duration,
    insights: ModelInsights,
}

/// A node's sampling and training services.
pub struct Retraining {
    deps: RetrainingDeps,
    recent: Mutex<RecentSamples>,
    new_devices: Mutex<NewDeviceTracker>,
    /// Whether the samples on disk have been loaded.
    loaded: watch::Sender<bool>,
    /// Triggers a save when a cycle starts, so that its samples survive a restart.
    save: Notify,
    /// Keeps an older copy of the samples from being written after a newer one.
    saving: tokio::sync::Mutex<()>,
    trainer: Inbox<TrainerMessage>,
    insights: tokio::sync::Mutex<Option<CachedInsights>>,
    /// Serializes ad hoc scoring requests.
    scoring: Arc<Semaphore>,
    is_postponed: AtomicBool,
}

impl Retraining {
    pub fn new(deps: RetrainingDeps) -> Arc<Self> {
        Arc::new(Self {
            deps,
            recent: Mutex::default(),
            new_devices: Mutex::default(),
            loaded: watch::Sender::new(false),
            save: Notify::new(),
            saving: tokio::sync::Mutex::default(),
            trainer: Inbox::default(),
            insights: tokio::sync::Mutex::default(),
            scoring: Arc::new(Semaphore::new(1)),
            is_postponed: AtomicBool::new(false),
        })
    }

    /// Holds back or releases the cycles that nobody has requested. A running cycle continues.
    pub fn postpone(&self, is_postponed: bool) {
        self.is_postponed.store(is_postponed, Ordering::Relaxed);
    }

    fn is_postponed(&self) -> bool {
        self.is_postponed.load(Ordering::Relaxed)
    }

    /// Returns the actors that save the samples and that run the cycles.
    pub fn services(self: &Arc<Self>) -> [Service; 2] {
        let observed = Arc::clone(self);
        let status = move || SamplerStatus {
            loaded: *observed.loaded.borrow(),
            samples: lock(&observed.recent).keys().len(),
        };

        let sampler = Arc::clone(self);
        let training = Arc::clone(self);
        [
            Service::new("sampler", move |_| Box::pin(Arc::clone(&sampler).persist_samples()))
                .with_observer(observe_state(status)),
            Service::actor("trainer", &self.trainer, move |_| Trainer::new(Arc::clone(&training))),
        ]
    }

    /// Loads the samples and then saves them periodically.
    async fn persist_samples(self: Arc<Self>) -> Result<(), ActorProcessingErr> {
        let retraining = Arc::clone(&self);
        spawn_blocking(move || {
            for bytes in recent::read(&retraining.deps.data) {
                if let Err(error) = lock(&retraining.recent).merge(&bytes) {
                    tracing::warn!(%error, "skipped an unreadable training sample");
                }
            }
        })
        .await?;
        self.loaded.send_replace(true);

        loop {
            // Save after the interval, or earlier on request.
            let _due = timeout(SAVE_INTERVAL, self.save.notified()).await;
            self.save_samples().await?;
        }
    }

    async fn save_samples(&self) -> Result<(), ActorProcessingErr> {
        let _saving = self.saving.lock().await;
        let changed = lock(&self.recent).take_changed();
        let rows = self.samples().await;
        let data = self.deps.data.clone();
        Ok(spawn_blocking(move || recent::save(&data, &rows, &changed)).await??)
    }

    /// Removes the rows for which `keep` is false, from memory and from the disk.
    pub async fn retain_samples(
        &self,
        keep: impl Fn(&SampleRow) -> bool,
    ) -> Result<(), ActorProcessingErr> {
        // Those on disk must be in memory first.
        drop(self.samples().await);
        lock(&self.recent).retain(keep);
        self.save_samples().await
    }

    /// Returns this node's samples, once they are loaded.
    pub async fn samples(&self) -> RecentSamples {
        // The channel cannot close while `self` is alive.
        let _never = self.loaded.subscribe().wait_for(|done| *done).await.is_err();
        lock(&self.recent).clone()
    }
}

impl VerdictObserver for Retraining {
    /// Samples the rows of each batch that the pipeline has scored.
    fn on_verdicts(&self, features: &Arc<FeatureBatch>, verdicts: &[Verdict], _: Duration) {
        lock(&self.recent).observe(features, verdicts, self.deps.clock.wall());
    }

    /// Takes over the pipeline's list of unusual events from devices that the models have not seen.
    fn on_digest(&self, digest: &mut NewDeviceDigest) {
        lock(&self.new_devices).absorb(digest, self.deps.clock.now());
    }
}
