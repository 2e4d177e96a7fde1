//! The forecaster actor. Every hour it ingests the cluster's counts, evaluates its earlier
//! forecasts, and produces new ones.
//!
//! Each node runs its own forecaster for every region and for the whole cluster, using the counts
//! it has locally. Any node can therefore serve forecasts, even during a partition, and no failover
//! is needed.

use crate::mailbox::{Envelope, Inbox};
use crate::observe::Observed;
use crate::ports::{BoxFuture, Clock, Error, Threads};
use forecast::forecaster::Effect;
use forecast::forecasters::Kept;
use forecast::{Forecasters, History, Outlook, Settings, Subject};
use ractor::{Actor, ActorProcessingErr, ActorRef};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

/// The interval at which the actor checks for a completed hour and fetches a peer's counts.
pub const TICK: Duration = Duration::from_secs(60);

/// The delay between the end of an hour and its ingestion. By then its last events are scored and
/// the counts of other nodes have propagated.
pub const SETTLED: Duration = Duration::from_secs(15 * 60);

/// The maximum number of outlooks in a response. At about 60 KB each, they fit into one transport
/// frame.
pub const OUTLOOKS: usize = 48;

/// The port for hourly counts and the forecaster's persisted state.
pub trait Hours: Send + Sync {
    /// Fetches the counts of a peer node.
    fn learn(&self) -> BoxFuture<'_, ()>;

    /// Returns the history from hour `from` on.
    fn read(&self, from: i64) -> BoxFuture<'_, Result<History, Error>>;

    /// Replaces the persisted forecaster state.
    fn keep(&self, kept: Kept) -> BoxFuture<'_, Result<(), Error>>;

    /// Loads the persisted forecaster state.
    fn kept(&self) -> BoxFuture<'_, Result<Kept, Error>>;
}

/// A filter that selects outlooks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Wanted {
    /// The region, or `None` for the total of all regions.
    pub region: Option<String>,
    /// The source, or `None` for the total of all sources.
    pub source: Option<String>,
    /// The finding or event class, or `None` for every class and their total.
    pub class: Option<String>,
    /// Forecast as of this hour since the Unix epoch, instead of the present.
    pub until: Option<i64>,
}

impl Wanted {
    /// Returns whether the query selects `subject`.
    pub fn has(&self, subject: &Subject) -> bool {
        subject.region == self.region
            && subject.source == self.source
            && (self.class.is_none() || self.class.as_deref() == subject.measure.class())
    }
}

/// A message to the forecaster.
#[derive(Debug)]
pub enum ForecasterMessage {
    /// Sent once per minute.
    Tick,
    /// Requests the outlooks that match a query.
    Ask(Wanted, oneshot::Sender<Vec<Outlook>>),
}

/// The published status of the forecaster.
#[derive(Clone, Debug, Default, Serialize)]
pub struct View {
    /// The first hour not yet ingested, in hours since the Unix epoch.
    pub end: Option<i64>,
    /// Series with a forecast.
    pub series: usize,
    /// Series with too little history for a forecast.
    pub short: usize,
    /// Models fitted since startup.
    pub fitted: u64,
    /// Fallbacks to a baseline since startup.
    pub fell_back: u64,
    /// The observed coverage of each prediction interval, by subject and day ahead.
    pub coverage: BTreeMap<String, Vec<Vec<Option<f64>>>>,
}

/// The actor that maintains and serves forecasts.
#[derive(Clone)]
pub struct Forecaster {
    pub hours: Arc<dyn Hours>,
    /// The forecast horizon and prediction intervals.
    pub settings: Settings,
    pub clock: Arc<dyn Clock>,
    /// Runs the model fitting.
    pub threads: Threads,
    pub observed: Observed<View>,
}

/// The state of a [`ForecasterActor`].
pub struct State {
    forecasters: Forecasters,
    view: View,
}

impl Forecaster {
    /// Returns the first hour that has not settled yet.
    fn end(&self) -> i64 {
        self.clock.wall().plus_secs(-SETTLED.as_secs_f64()).hour()
    }

    async fn tick(&self, state: &mut State) -> Result<(), ActorProcessingErr> {
        self.hours.learn().await;
        let end = self.end();
        if state.forecasters.end().is_some_and(|known| end <= known) {
            return Ok(());
        }
        let effects = self.advance(&mut state.forecasters, end).await?;
        self.hours.keep(state.forecasters.keep()).await?;
        for (subject, effect) in &effects {
            match effect {
                Effect::Fitted(why) => {
                    state.view.fitted += 1;
                    tracing::debug!(%subject, ?why, "a model was fitted");
                }
                Effect::FellBack(day, kind) => {
                    state.view.fell_back += 1;
                    let floor = kind.name();
                    tracing::info!(%subject, day = day + 1, floor, "a floor does better");
                }
                Effect::CameBack(day) => {
                    tracing::info!(%subject, day = day + 1, "forecasts do better again");
                }
            }
        }
        self.publish(state);
        Ok(())
    }

    /// Ingests all hours before `end`. This fits many models, so it runs as blocking work.
    async fn advance(
        &self,
        forecasters: &mut Forecasters,
        end: i64,
    ) -> Result<Vec<(Subject, Effect)>, ActorProcessingErr> {
        let history = self.hours.read(end.saturating_sub(forecast::history::fitted())).await?;
        let mut moved = std::mem::take(forecasters);
        let work = move || {
            let mut effects = Vec::new();
            moved.step(&history, end, &mut effects);
            (moved, effects)
        };
        let (moved, effects) = self.threads.wait(work).await?;
        *forecasters = moved;
        Ok(effects)
    }

    fn publish(&self, state: &mut State) {
        let view = &mut state.view;
        view.end = state.forecasters.end();
        (view.series, view.short) = (0, 0);
        view.coverage.clear();
        for (subject, forecaster, error) in state.forecasters.each() {
            if error.is_some() {
                view.short += 1;
                continue;
            }
            view.series += 1;
            let days = forecaster.judged();
            let shares =
                days.iter().map(|d| d.online.coverage().iter().map(|c| c.share()).collect());
            view.coverage.insert(subject.to_string(), shares.collect());
        }
        self.observed.publish(view.clone());
    }

    async fn tell(
        &self,
        state: &State,
        wanted: &Wanted,
    ) -> Result<Vec<Outlook>, ActorProcessingErr> {
        let of = |forecasters: &Forecasters| forecasters.outlooks(|s| wanted.has(s), OUTLOOKS);
        let Some(until) = wanted.until else { return Ok(of(&state.forecasters)) };
        let mut then = Forecasters::new(self.settings.clone(), Kept::new());
        self.advance(&mut then, until).await?;
        Ok(of(&then))
    }
}

impl Actor for Forecaster {
    type Msg = Envelope<ForecasterMessage>;
    type State = State;
    type Arguments = Inbox<ForecasterMessage>;

    async fn pre_start(
        &self,
        myself: ActorRef<Self::Msg>,
        inbox: Self::Arguments,
    ) -> Result<State, ActorProcessingErr> {
        inbox.connect(myself);
        inbox.tick(TICK, || ForecasterMessage::Tick);
        let kept = self.hours.kept().await?;
        let forecasters = Forecasters::new(self.settings.clone(), kept);
        Ok(State { forecasters, view: View::default() })
    }

    async fn handle(
        &self,
        _: ActorRef<Self::Msg>,
        envelope: Self::Msg,
        state: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        let (message, _slip) = envelope.open();
        match message {
            ForecasterMessage::Tick => self.tick(state).await?,
            ForecasterMessage::Ask(wanted, reply) => {
                let told = self.tell(state, &wanted).await?;
                // The caller may have stopped waiting.
                let _gone = reply.send(told).is_err();
            }
        }
        Ok(())
    }
}
