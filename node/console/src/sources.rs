//! Caches of cluster state for the console, so that nodes are polled once regardless of the number
//! of viewers.

use crate::Console;
use admin::actor_admin::message::{HealthView, NodeActors};
use admin::{Answers, Error, Rollouts, Survey};
use datapath::forecast_client::Heard as Forecasts;
use report::forecasting::Wanted;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use threat::lock;
use tokio::sync::Mutex as Turn;

/// The maximum age of fast-changing data.
const OFTEN: Duration = Duration::from_millis(900);

/// The maximum age of slow-changing data.
const SELDOM: Duration = Duration::from_secs(15);

/// The latest result of a poll.
#[derive(Debug)]
pub struct Heard<T> {
    /// The last value fetched, or `None` before the first success.
    pub value: Option<Arc<T>>,
    /// The monotonic time at which `value` was fetched.
    pub at: Duration,
    /// The error of the latest poll, if it failed.
    pub error: Option<String>,
}

impl<T> Clone for Heard<T> {
    fn clone(&self) -> Self {
        Self { value: self.value.clone(), at: self.at, error: self.error.clone() }
    }
}

impl<T> Default for Heard<T> {
    fn default() -> Self {
        Self { value: None, at: Duration::ZERO, error: None }
    }
}

/// A cached value that is refreshed on demand.
struct Source<T> {
    heard: Mutex<(Option<Duration>, Heard<T>)>,
    /// Allows only one refresh at a time.
    turn: Turn<()>,
}

impl<T> Default for Source<T> {
    fn default() -> Self {
        Self { heard: Mutex::default(), turn: Turn::default() }
    }
}

impl<T> Source<T> {
    /// Returns the cached value, refreshing it if it is older than `max_age`. While another task
    /// refreshes it, returns the stale value if there is one.
    async fn get(
        &self,
        api: &Console,
        every: Duration,
        ask: impl Future<Output = Result<T, Error>>,
    ) -> Heard<T> {
        let known = || {
            let (asked, heard) = &*lock(&self.heard);
            let recent = asked.is_some_and(|at| api.now().saturating_sub(at) < every);
            (recent, heard.clone())
        };
        let (recent, heard) = known();
        if recent {
            return heard;
        }
        let _turn = match self.turn.try_lock() {
            Ok(turn) => turn,
            Err(_) if heard.value.is_some() => return heard,
            Err(_) => self.turn.lock().await,
        };
        let (recent, heard) = known();
        if recent {
            return heard;
        }
        let heard = match ask.await {
            Ok(value) => Heard { value: Some(Arc::new(value)), at: api.now(), error: None },
            Err(error) => Heard { error: Some(error.to_string()), ..heard },
        };
        *lock(&self.heard) = (Some(api.now()), heard.clone());
        heard
    }
}

/// All cluster state that the console polls.
#[derive(Default)]
pub struct Sources {
    survey: Source<Survey>,
    actors: Source<Vec<NodeActors>>,
    health: Source<Answers<HealthView>>,
    rollouts: Source<Rollouts>,
    forecasts: Source<Forecasts>,
}

impl Console {
    /// Returns the state of regions, workloads and nodes.
    pub(super) async fn survey(&self) -> Heard<Survey> {
        let Some(cluster) = self.findings().cluster() else { return Heard::default() };
        self.sources.survey.get(self, OFTEN, cluster.survey()).await
    }

    /// Returns the actors of all nodes, with their reported state.
    pub(super) async fn actors(&self) -> Heard<Vec<NodeActors>> {
        let Some(cluster) = self.findings().cluster() else { return Heard::default() };
        self.sources.actors.get(self, OFTEN, cluster.actors(None, true)).await
    }

    /// Returns the nodes' health warnings.
    pub(super) async fn health(&self) -> Heard<Answers<HealthView>> {
        let Some(cluster) = self.findings().cluster() else { return Heard::default() };
        self.sources.health.get(self, SELDOM, cluster.health()).await
    }

    /// Returns the model bundles and their use by each node.
    pub(super) async fn rollouts(&self) -> Heard<Rollouts> {
        let Some(cluster) = self.findings().cluster() else { return Heard::default() };
        self.sources.rollouts.get(self, OFTEN, cluster.rollouts()).await
    }

    /// Returns the forecasts for all regions combined.
    pub(super) async fn outlooks(&self) -> Heard<Forecasts> {
        let Some(cluster) = self.findings().cluster() else { return Heard::default() };
        let ask = async { cluster.node(None).await?.forecasts(&Wanted::default()).await };
        self.sources.forecasts.get(self, SELDOM, ask).await
    }
}
