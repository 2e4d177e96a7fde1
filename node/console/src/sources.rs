//! What pages show of a cluster, asked for once however many look.

use crate::Console;
use admin::actor_admin::message::{HealthView, NodeActors};
use admin::{Answers, Error, Rollouts, Survey};
use datapath::forecast_client::Heard as Forecasts;
use report::forecasting::Wanted;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use threat::lock;
use tokio::sync::Mutex as Turn;

/// How often nodes are asked while somebody looks.
const OFTEN: Duration = Duration::from_millis(900);

/// How often what seldom changes is asked for.
const SELDOM: Duration = Duration::from_secs(15);

/// What was last heard of something.
#[derive(Debug)]
pub struct Heard<T> {
    /// It; nothing before there was an answer.
    pub value: Option<Arc<T>>,
    /// When it was heard, by the steady clock.
    pub at: Duration,
    /// Why nothing newer is known.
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

/// Something that is asked for.
struct Source<T> {
    heard: Mutex<(Option<Duration>, Heard<T>)>,
    /// One asks at a time.
    turn: Turn<()>,
}

impl<T> Default for Source<T> {
    fn default() -> Self {
        Self { heard: Mutex::default(), turn: Turn::default() }
    }
}

impl<T> Source<T> {
    /// What is known, which is asked for anew when it is older than `every`. While somebody else
    /// asks, what was known before is good enough.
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

/// All that is asked for.
#[derive(Default)]
pub struct Sources {
    survey: Source<Survey>,
    actors: Source<Vec<NodeActors>>,
    health: Source<Answers<HealthView>>,
    rollouts: Source<Rollouts>,
    forecasts: Source<Forecasts>,
}

impl Console {
    /// Regions, workloads and nodes.
    pub(super) async fn survey(&self) -> Heard<Survey> {
        let Some(cluster) = self.findings().cluster() else { return Heard::default() };
        self.sources.survey.get(self, OFTEN, cluster.survey()).await
    }

    /// The actors of all nodes with what they say of themselves.
    pub(super) async fn actors(&self) -> Heard<Vec<NodeActors>> {
        let Some(cluster) = self.findings().cluster() else { return Heard::default() };
        self.sources.actors.get(self, OFTEN, cluster.actors(None, true)).await
    }

    /// What will hurt nodes.
    pub(super) async fn health(&self) -> Heard<Answers<HealthView>> {
        let Some(cluster) = self.findings().cluster() else { return Heard::default() };
        self.sources.health.get(self, SELDOM, cluster.health()).await
    }

    /// Bundles of models, and who uses which.
    pub(super) async fn rollouts(&self) -> Heard<Rollouts> {
        let Some(cluster) = self.findings().cluster() else { return Heard::default() };
        self.sources.rollouts.get(self, OFTEN, cluster.rollouts()).await
    }

    /// What comes next, over all regions.
    pub(super) async fn outlooks(&self) -> Heard<Forecasts> {
        let Some(cluster) = self.findings().cluster() else { return Heard::default() };
        let ask = async { cluster.node(None).await?.forecasts(&Wanted::default()).await };
        self.sources.forecasts.get(self, SELDOM, ask).await
    }
}
