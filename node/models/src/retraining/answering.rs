//! Handles retraining requests from users and other nodes.

use super::agreed::Agreed;
use super::message::{Ask, Insights, Scored, Scoring, Status};
use super::{Retraining, scoring};
use cluster::fabric::{Caller, Who};
use cluster::{BoxFuture, rpc};
use detection::bundle::Bundle;
use learning::insight::{insights, raised};
use ractor::ActorProcessingErr as Error;
use regions::control_log::ControlLog;
use serde_json::to_vec;
use std::sync::Arc;
use std::time::Duration;
use threat::Classification::{FalsePositive, TruePositive};
use threat::lock;
use tokio::task::spawn_blocking;

/// The time to wait for the training node before answering from local state.
const PATIENCE: Duration = Duration::from_secs(5);

/// The maximum age of cached insights. Computing them takes up to a second.
const FRESH: Duration = Duration::from_secs(60);

impl Retraining {
    async fn answer(&self, caller: &Caller, ask: Ask) -> Result<Vec<u8>, Error> {
        let ask = match ask {
            ask @ (Ask::Status | Ask::Insights) => match self.of_learner(&ask).await {
                Some(said) => return Ok(said),
                None => ask,
            },
            Ask::Here(ask) => *ask,
            ask => ask,
        };
        let is_node = matches!(caller.identity.who, Who::Node { .. });
        Ok(match ask {
            Ask::Status => to_vec(&self.status().await?)?,
            Ask::Insights => to_vec(&self.insights(FRESH).await?)?,
            Ask::Score(scoring) => to_vec(&self.score(scoring).await?)?,
            Ask::NewDevices => {
                let models = self.needs.host.current();
                let is_new = |entity| models.as_ref().is_some_and(|it| it.is_new(entity));
                to_vec(&lock(&self.newcomers).told(self.needs.clock.now(), is_new))?
            }
            Ask::Shelves if is_node => {
                self.save.notify_one();
                to_vec(&self.rows().await.shelves())?
            }
            Ask::Rows(shelf) if is_node => {
                let rows = self.rows().await;
                spawn_blocking(move || rows.encode(shelf)).await?.ok_or("that day is over")?
            }
            _ => return Err("rows are asked for by nodes".into()),
        })
    }

    async fn of_learner(&self, ask: &Ask) -> Option<Vec<u8>> {
        let owner = self.needs.cluster.owner(0).filter(|owner| owner.node != self.needs.me.id)?;
        let ask = Ask::Here(Box::new(ask.clone()));
        rpc::call::<Self>(&self.needs.fabric, &owner.address, &ask, PATIENCE).await.ok()
    }

    pub(super) async fn status(&self) -> Result<Status, Error> {
        let agreed = self.needs.view.read(Agreed::of).ok_or("this node is about to end")?;
        let mut labels = self.needs.threats.classified().await;
        labels.retain(|(.., at)| agreed.cycles.first().is_none_or(|last| *at > last.began));
        let count = |word| labels.iter().filter(|(_, said, _)| *said == Some(word)).count();
        Ok(Status {
            agreed,
            node: self.needs.me.name.clone(),
            doing: lock(&self.doing).clone(),
            false_positives: count(FalsePositive),
            true_positives: count(TruePositive),
        })
    }

    /// Computes model insights from this node's samples, which are representative of all entities.
    pub(super) async fn insights(&self, fresh: Duration) -> Result<Insights, Error> {
        let Some(models) = self.needs.host.untaught() else { return Ok(Insights::default()) };
        let bundle = Some(format!("{:016x}", models.id()));
        let mut known = self.insights.lock().await;
        let now = self.needs.clock.now();
        if let Some((_, seen)) =
            known.as_ref().filter(|(at, it)| now < *at + fresh && it.bundle == bundle)
        {
            return Ok(seen.clone());
        }
        let (rows, store, budget) =
            (self.rows().await, Arc::clone(&self.needs.store), self.needs.budget);
        let seen = spawn_blocking(move || {
            store.view()?.labels().map(|labels| Insights {
                bundle,
                classes: insights(&models, &rows, &budget),
                true_positives: raised(&models, &labels, TruePositive, &budget),
                false_positives: raised(&models, &labels, FalsePositive, &budget),
            })
        });
        Ok(known.insert((now, seen.await??)).1.clone())
    }

    async fn score(&self, Scoring { records, bundle, budget }: Scoring) -> Result<Scored, Error> {
        let budget = budget.map_or(Ok(self.needs.budget), |text| text.parse())?;
        let turn = Arc::clone(&self.scoring).acquire_owned().await?;
        let bundle = match bundle {
            Some(version) => self.bundle(version).await?,
            None => self.needs.host.current().ok_or("this node has learnt no models yet")?,
        };
        let scored = spawn_blocking(move || (scoring::score(&records, &bundle, budget), turn));
        Ok(scored.await?.0?)
    }

    /// Loads a cluster bundle by version.
    pub(super) async fn bundle(&self, version: u64) -> Result<Arc<Bundle>, Error> {
        let hash = |log: &ControlLog| Some(log.bundles().all().get(&version)?.hash);
        let hash = self
            .needs
            .view
            .read(hash)
            .flatten()
            .ok_or_else(|| format!("there is no bundle {version}"))?;
        let store = Arc::clone(&self.needs.store);
        spawn_blocking(move || {
            let bytes = store
                .view()?
                .blob(hash)?
                .ok_or_else(|| format!("bundle {version} is not here yet"))?;
            Ok(Arc::new(Bundle::decode(&bytes)?))
        })
        .await?
    }
}

impl rpc::Service for Retraining {
    const NAME: &'static str = "learning";
    type Request = Ask;
    /// JSON of the type that the request names, or encoded training rows.
    type Response = Vec<u8>;

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        request: Ask,
    ) -> BoxFuture<'_, Result<Vec<u8>, rpc::Error>> {
        Box::pin(async move { self.answer(caller, request).await.map_err(rpc::Error::rejected) })
    }
}
