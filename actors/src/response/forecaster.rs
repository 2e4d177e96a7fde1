//! The forecaster actor. Every hour it ingests the cluster's counts, evaluates its earlier
//! forecasts, and produces new ones.
//!
//! Each node runs its own forecaster for every region and for the whole cluster, using the counts
//! it has locally. Any node can therefore serve forecasts, even during a partition, and no failover
//! is needed.
//!
//! A *subject* is one series of hourly counts. A *baseline* here is a naive method, which replaces
//! the model while it is more accurate.

use crate::mailbox::{Envelope, Inbox};
use crate::observe::Observed;
use crate::ports::{BoxFuture, Clock, Error, ThreadMode};
use forecast::forecaster::ForecasterEvent;
use forecast::forecasters::{ForecastersSnapshot, SubjectForecaster};
use forecast::{ForecastConfig, Forecasters, History, Outlook, Subject};
use ractor::{Actor, ActorProcessingErr, ActorRef};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

/// The interval at which the actor checks for a completed hour and fetches a peer's counts.
pub const TICK_INTERVAL: Duration = Duration::from_secs(60);

/// The delay between the end of an hour and its ingestion. By then its last events are scored and
/// the counts of other nodes have propagated.
pub const SETTLE_DELAY: Duration = Duration::from_secs(15 * 60);

/// Maximum outlooks per response. At about 60 KB each, they fit into one transport frame.
pub const MAX_OUTLOOKS: usize = 48;

/// A hash that changes with any count in a range of hours.
pub type Fingerprint = [u8; 32];

/// The port for hourly counts and the forecaster's persisted state.
pub trait ForecastStore: Send + Sync {
    /// Fetches the counts of a peer node.
    fn sync_from_peer(&self) -> BoxFuture<'_, ()>;

    /// Returns the history from hour `from` on.
    fn read(&self, from: i64) -> BoxFuture<'_, Result<History, Error>>;

    /// Returns the fingerprint of these hours, which is much cheaper than reading them.
    fn fingerprint(&self, hours: Range<i64>) -> BoxFuture<'_, Result<Fingerprint, Error>>;

    /// Replaces the persisted forecaster state.
    fn save_state(&self, saved: ForecastersSnapshot) -> BoxFuture<'_, Result<(), Error>>;

    fn load_state(&self) -> BoxFuture<'_, Result<ForecastersSnapshot, Error>>;
}

/// A filter that selects outlooks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutlookQuery {
    /// The region, or `None` for the total of all regions.
    pub region: Option<String>,
    /// The source, or `None` for the total of all sources.
    pub source: Option<String>,
    /// The finding or event class, or `None` for every class and their total.
    pub class: Option<String>,
    /// Forecast as of this hour since the Unix epoch, instead of the present.
    pub until: Option<i64>,
}

impl OutlookQuery {
    pub fn matches(&self, subject: &Subject) -> bool {
        subject.region == self.region
            && subject.source == self.source
            && (self.class.is_none() || self.class.as_deref() == subject.measure.class())
    }
}

#[derive(Debug)]
pub enum ForecasterMessage {
    /// Sent once per minute.
    Tick,
    Query {
        query: OutlookQuery,
        reply: oneshot::Sender<Vec<Outlook>>,
    },
    /// Returns the outlooks of the cluster's events, attacks and findings, without their classes.
    /// They are polled, so late counts are left to the next tick.
    Totals(oneshot::Sender<Vec<Outlook>>),
}

/// The published status of the forecaster.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ForecasterStatus {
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

impl ForecasterStatus {
    /// Counts and logs an event of a subject's forecaster.
    fn record(&mut self, subject: &Subject, event: &ForecasterEvent) {
        match event {
            ForecasterEvent::Fitted(why) => {
                self.fitted += 1;
                tracing::debug!(%subject, ?why, "fitted forecast model");
            }
            ForecasterEvent::FellBack { lead_day: day, baseline: kind } => {
                self.fell_back += 1;
                let method = kind.name();
                tracing::info!(%subject, day = day + 1, method, "forecast uses a simpler method");
            }
            ForecasterEvent::Recovered(day) => {
                tracing::info!(%subject, day = day + 1, "forecast uses the model again");
            }
        }
    }
}

/// The actor that maintains and serves forecasts.
#[derive(Clone)]
pub struct ForecasterActor {
    pub store: Arc<dyn ForecastStore>,
    /// The forecast horizon and prediction intervals.
    pub settings: ForecastConfig,
    pub clock: Arc<dyn Clock>,
    /// Runs the model fitting.
    pub threads: ThreadMode,
    pub observed: Observed<ForecasterStatus>,
}

/// The state of a [`ForecasterActor`].
pub struct ForecasterState {
    forecasters: Forecasters,
    status: ForecasterStatus,
    /// Identifies the counts that the forecasters have seen.
    ingested: Option<Fingerprint>,
}

/// Returns the hours from which a forecast at `end` is made.
const fn fit_window(end: i64) -> Range<i64> {
    end.saturating_sub(forecast::history::fit_window_hours())..end
}

impl ForecasterActor {
    /// Returns the first hour that has not settled yet.
    fn settled_end(&self) -> i64 {
        self.clock.wall().plus_secs(-SETTLE_DELAY.as_secs_f64()).hour()
    }

    async fn tick(&self, state: &mut ForecasterState) -> Result<(), ActorProcessingErr> {
        self.store.sync_from_peer().await;
        self.update(state).await
    }

    /// Ingests a completed hour, and history that was sent after its hour.
    async fn update(&self, state: &mut ForecasterState) -> Result<(), ActorProcessingErr> {
        let end = self.settled_end();
        let is_new_hour = state.forecasters.end().is_none_or(|ingested| end > ingested);
        // The fingerprint comes first, so that counts that arrive meanwhile cause another update.
        let stored = self.store.fingerprint(fit_window(end)).await?;
        if !is_new_hour && state.ingested == Some(stored) {
            return Ok(());
        }

        let effects = self.advance(&mut state.forecasters, end).await?;
        state.ingested = Some(stored);

        if is_new_hour || !effects.is_empty() {
            self.store.save_state(state.forecasters.snapshot()).await?;
        }
        for (subject, effect) in &effects {
            state.status.record(subject, effect);
        }
        self.publish(state);
        Ok(())
    }

    /// Ingests all hours before `end`. This fits many models, so it runs as blocking work.
    async fn advance(
        &self,
        forecasters: &mut Forecasters,
        end: i64,
    ) -> Result<Vec<(Subject, ForecasterEvent)>, ActorProcessingErr> {
        let history = self.store.read(fit_window(end).start).await?;

        // The blocking work has to own the forecasters, and hands them back.
        let mut moved = std::mem::take(forecasters);
        let work = move || {
            let mut effects = Vec::new();
            moved.step(&history, end, &mut effects);
            (moved, effects)
        };
        let (moved, effects) = self.threads.run_blocking(work).await?;
        *forecasters = moved;
        Ok(effects)
    }

    /// Publishes the status, including how often each prediction interval held the actual count.
    fn publish(&self, state: &mut ForecasterState) {
        let status = &mut state.status;
        status.end = state.forecasters.end();
        status.series = 0;
        status.short = 0;
        status.coverage.clear();

        for SubjectForecaster { subject, forecaster, error } in state.forecasters.iter() {
            if error.is_some() {
                status.short += 1;
                continue;
            }

            status.series += 1;
            let days = forecaster.accuracy();
            let shares = days
                .iter()
                .map(|day| day.online.coverage().iter().map(|interval| interval.share()).collect());
            status.coverage.insert(subject.to_string(), shares.collect());
        }

        self.observed.publish(status.clone());
    }

    async fn outlooks(
        &self,
        state: &ForecasterState,
        query: &OutlookQuery,
    ) -> Result<Vec<Outlook>, ActorProcessingErr> {
        let select = |forecasters: &Forecasters| {
            forecasters.outlooks(|subject| query.matches(subject), MAX_OUTLOOKS)
        };
        let Some(until) = query.until else { return Ok(select(&state.forecasters)) };

        // A forecast as of another hour needs new models that have seen only the counts before it.
        let mut past = Forecasters::new(self.settings.clone(), ForecastersSnapshot::new());
        self.advance(&mut past, until).await?;
        Ok(select(&past))
    }
}

impl Actor for ForecasterActor {
    type Msg = Envelope<ForecasterMessage>;
    type State = ForecasterState;
    type Arguments = Inbox<ForecasterMessage>;

    async fn pre_start(
        &self,
        myself: ActorRef<Self::Msg>,
        inbox: Self::Arguments,
    ) -> Result<ForecasterState, ActorProcessingErr> {
        inbox.connect(myself);
        inbox.tick(TICK_INTERVAL, || ForecasterMessage::Tick);

        let saved = self.store.load_state().await?;
        let forecasters = Forecasters::new(self.settings.clone(), saved);
        Ok(ForecasterState { forecasters, status: ForecasterStatus::default(), ingested: None })
    }

    async fn handle(
        &self,
        _: ActorRef<Self::Msg>,
        envelope: Self::Msg,
        state: &mut ForecasterState,
    ) -> Result<(), ActorProcessingErr> {
        let (message, _guard) = envelope.open();
        match message {
            ForecasterMessage::Tick => self.tick(state).await?,
            ForecasterMessage::Totals(reply) => {
                let totals = state.forecasters.outlooks(Subject::is_total, MAX_OUTLOOKS);
                let _ = reply.send(totals);
            }
            ForecasterMessage::Query { query, reply } => {
                self.update(state).await?;
                let outlooks = self.outlooks(state, &query).await?;
                // The caller may have stopped waiting.
                let _ = reply.send(outlooks);
            }
        }
        Ok(())
    }
}
