//! Handles retraining requests from users and other nodes.
//!
//! *Insights* describe how well the current models fit the samples, including any drift.

use super::cluster_state::LearningState;
use super::message::{LearningRequest, LearningStatus, ModelInsights, ScoreRequest, ScoreResponse};
use super::trainer::TrainerMessage;
use super::{CachedInsights, Retraining, scoring};
use actors::detection::provider::ValueProvider as _;
use cluster::topology::Peer;
use cluster::transport::{Caller, Permission, Principal};
use cluster::{BoxFuture, rpc};
use domain::Classification::{FalsePositive, TruePositive};
use domain::lock;
use futures_util::future::join_all;
use learning::insight::{detection_rate, insights};
use models::bundle::Bundle;
use parsers::DecoderOptions;
use platform::task::spawn_blocking;
use ractor::ActorProcessingErr as Error;
use serde_json::to_vec;
use std::sync::Arc;
use std::time::Duration;

/// The time to wait for the training node before answering from local state.
const FORWARD_TIMEOUT: Duration = Duration::from_secs(5);

/// The time a peer has to compute its insights. It fits into a forwarded request.
const PEER_TIMEOUT: Duration = Duration::from_secs(4);

/// The wait for the trainer, after which a status omits the current step.
const STEP_TIMEOUT: Duration = Duration::from_secs(1);

/// The maximum age of cached insights. Computing them takes up to a second.
const MAX_INSIGHT_AGE: Duration = Duration::from_secs(60);

impl Retraining {
    /// Answers a request. Status and insights come from the trainer if it can be reached. `Local`
    /// wraps a request that must not be forwarded again, and a *shelf* is one stored sample.
    async fn process(&self, caller: &Caller, request: LearningRequest) -> Result<Vec<u8>, Error> {
        if matches!(request, LearningRequest::Status | LearningRequest::Insights)
            && let Some(response) = self.forward_to_trainer(&request).await
        {
            return Ok(response);
        }

        let request = if let LearningRequest::Local(inner) = request { *inner } else { request };
        Ok(match request {
            LearningRequest::Status => to_vec(&self.status().await?)?,
            LearningRequest::Insights => to_vec(&self.insights(MAX_INSIGHT_AGE).await?)?,
            LearningRequest::NodeInsights => to_vec(&self.node_insights(MAX_INSIGHT_AGE).await?)?,
            LearningRequest::Score(scoring) => to_vec(&self.score(scoring).await?)?,
            LearningRequest::NewDevices => {
                let models = self.deps.host.current();
                let is_new =
                    |entity| models.as_ref().is_some_and(|bundle| bundle.is_unseen_entity(entity));
                to_vec(&lock(&self.new_devices).devices(self.deps.clock.now(), is_new))?
            }
            LearningRequest::Shelves => {
                // This lists the samples for a cycle that is starting. Save them, so that they
                // survive a restart.
                self.authorize_samples(caller)?;
                self.save.notify_one();
                to_vec(&self.samples().await.keys())?
            }
            LearningRequest::Rows(shelf) => {
                self.authorize_samples(caller)?;
                let rows = self.samples().await;
                spawn_blocking(move || rows.encode(shelf)).await?.ok_or("the sample has expired")?
            }
            LearningRequest::Local(_) => return Err("the request was forwarded twice".into()),
        })
    }

    /// Checks that training rows may be sent to `caller`. The node that has the rows enforces
    /// federated mode, so that it holds whatever a trainer asks for.
    fn authorize_samples(&self, caller: &Caller) -> Result<(), Error> {
        let Principal::Node { region, .. } = &caller.identity.principal else {
            return Err("only nodes may request training samples".into());
        };
        let is_central =
            || self.deps.view.read(LearningState::from_log).is_some_and(|state| !state.federated);
        if *region == self.deps.me.region || is_central() {
            return Ok(());
        }
        Err("training is federated, so samples stay in their region".into())
    }

    /// Asks the trainer, which is the owner of the workload with the cluster's first entity
    /// partition. Returns `None` if that is this node, or if the call fails.
    async fn forward_to_trainer(&self, request: &LearningRequest) -> Option<Vec<u8>> {
        let owner = self.deps.cluster.owner(0).filter(|owner| owner.node != self.deps.me.id)?;
        let request = LearningRequest::Local(Box::new(request.clone()));
        let transport = &self.deps.transport;
        rpc::call::<Self>(transport, &owner.address, &request, FORWARD_TIMEOUT).await.ok()
    }

    /// Returns the retraining state, with the number of labels given since the last cycle began.
    pub(super) async fn status(&self) -> Result<LearningStatus, Error> {
        let state =
            self.deps.view.read(LearningState::from_log).ok_or("this node is shutting down")?;
        let mut labels = self.deps.findings.classified().await;
        labels.retain(|label| state.cycles.first().is_none_or(|last| label.at > last.began));
        let count = |classification| {
            labels.iter().filter(|label| label.classification == Some(classification)).count()
        };

        let step = self.trainer.call(STEP_TIMEOUT, TrainerMessage::GetStep).await;
        Ok(LearningStatus {
            state,
            node: self.deps.me.name.clone(),
            current_step: step.ok().flatten(),
            false_positives: count(FalsePositive),
            true_positives: count(TruePositive),
        })
    }

    /// Combines the insights of all reachable nodes, because each has samples of its own sites
    /// only.
    pub(super) async fn insights(&self, max_age: Duration) -> Result<ModelInsights, Error> {
        let query = |peer: Peer| async move {
            let transport = &self.deps.transport;
            let request = LearningRequest::NodeInsights;
            let response =
                rpc::call::<Self>(transport, &peer.address, &request, PEER_TIMEOUT).await;
            serde_json::from_slice::<ModelInsights>(&response.ok()?).ok()
        };
        let peers = join_all(self.deps.cluster.live_peers().into_iter().map(query));
        let (own, others) = tokio::join!(self.node_insights(max_age), peers);

        let mut combined = own?;
        for other in others.into_iter().flatten() {
            // With a cluster bundle, skip nodes that use another, as in a canary region. Without
            // one, every node has its own models, and all count.
            if !self.deps.host.is_assigned() || other.bundle == combined.bundle {
                combined.merge(other);
            }
        }
        Ok(combined)
    }

    /// Evaluates the models on this node's samples and labels, or reuses a result for the same
    /// bundle that is younger than `max_age`.
    async fn node_insights(&self, max_age: Duration) -> Result<ModelInsights, Error> {
        // The models as they were trained, without the adjustments from labels.
        let Some(models) = self.deps.host.base() else { return Ok(ModelInsights::default()) };
        let bundle = Some(format!("{:016x}", models.id()));

        let mut cached = self.insights.lock().await;
        let now = self.deps.clock.now();
        if let Some(cached) = &*cached
            && now < cached.computed_at + max_age
            && cached.insights.bundle == bundle
        {
            return Ok(cached.insights.clone());
        }

        let rows = self.samples().await;
        let store = Arc::clone(&self.deps.store);
        let budget = self.deps.budget;
        let computed = spawn_blocking(move || {
            store.view()?.labels().map(|labels| ModelInsights {
                bundle,
                classes: insights(&models, &rows, &budget),
                true_positives: detection_rate(&models, &labels, TruePositive, &budget),
                false_positives: detection_rate(&models, &labels, FalsePositive, &budget),
            })
        });
        let insights = computed.await??;
        *cached = Some(CachedInsights { computed_at: now, insights: insights.clone() });
        Ok(insights)
    }

    /// Scores a user's records, one request at a time.
    async fn score(&self, request: ScoreRequest) -> Result<ScoreResponse, Error> {
        let ScoreRequest { records, bundle, budget } = request;
        let budget = budget.map_or(Ok(self.deps.budget), |text| text.parse())?;
        let permit = Arc::clone(&self.scoring).acquire_owned().await?;
        let bundle = match bundle {
            Some(version) => self.load_bundle(version).await?,
            None => self.deps.host.current().ok_or("this node has no trained models yet")?,
        };

        let parsers = self.deps.rules.current().parsers().clone();
        let mut options = DecoderOptions { parsers, ..DecoderOptions::default() };
        host::clock::set_reference_date(&mut options, self.deps.clock.wall());

        // The permit goes with the task, which runs on if the caller stops waiting.
        let scored =
            spawn_blocking(move || (scoring::score(&records, options, &bundle, budget), permit));
        let (response, _permit) = scored.await?;
        Ok(response?)
    }

    pub(super) async fn load_bundle(&self, version: u64) -> Result<Arc<Bundle>, Error> {
        let hash = self.deps.view.read(|log| Some(log.bundles().all().get(&version)?.hash));
        let hash = hash.flatten().ok_or_else(|| format!("bundle {version} not found"))?;

        let store = Arc::clone(&self.deps.store);
        spawn_blocking(move || {
            let bytes = store.view()?.blob(hash)?;
            let bytes = bytes.ok_or_else(|| format!("bundle {version} is not on this node yet"))?;
            Ok(Arc::new(Bundle::decode(&bytes)?))
        })
        .await?
    }
}

impl rpc::Service for Retraining {
    const NAME: &'static str = "learning";
    type Request = LearningRequest;
    /// JSON of the type that the request names, or encoded training rows.
    type Response = Vec<u8>;

    fn permission(request: &LearningRequest) -> Permission {
        match request {
            LearningRequest::Status
            | LearningRequest::Insights
            | LearningRequest::Local(_)
            | LearningRequest::Score(_)
            | LearningRequest::Shelves
            | LearningRequest::Rows(_)
            | LearningRequest::NewDevices
            | LearningRequest::NodeInsights => Permission::Read,
        }
    }

    fn audit(_: &Self::Request) -> Option<String> {
        None
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        request: LearningRequest,
    ) -> BoxFuture<'_, Result<Vec<u8>, rpc::Error>> {
        Box::pin(async move { self.process(caller, request).await.map_err(rpc::Error::rejected) })
    }
}
