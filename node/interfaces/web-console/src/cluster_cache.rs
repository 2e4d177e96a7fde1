//! Caches of cluster state for the console, so that nodes are polled once regardless of the number
//! of viewers.

use crate::Console;
use crate::log_coverage::LogCoverage;
use actor_admin::message::{HealthView, NodeActors};
use admin::{ActorDetail, ClusterClient, ClusterSurvey, Error, NodeResults, Rollouts, SitesStatus};
use datapath::analytics::forecast_client::ForecastResponse as Forecasts;
use domain::lock;
use forecast::skill::{Skills, total_skills};
use futures_util::future::join_all;
use node_health::diagnostics::NodeDiagnostics;
use node_health::source_monitor::SourceList;
use node_health::stalls::Stall;
use report::forecasting::OutlookQuery;
use response_service::message::{RunDetail, RunState};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::timeout;

/// The maximum age of fast-changing data.
const FAST_POLL_INTERVAL: Duration = Duration::from_millis(900);

/// The maximum age of slow-changing data.
const SLOW_POLL_INTERVAL: Duration = Duration::from_secs(15);

/// The time that a page waits for a refresh before it shows the previous value.
const REFRESH_TIMEOUT: Duration = Duration::from_millis(100);

/// Once a value exceeds its maximum age by this much, a page waits for the refresh however long it
/// takes.
const MAX_STALENESS: Duration = Duration::from_secs(10);

/// Every page shows the number of approvals, so a slow node must not delay it for longer.
const APPROVALS_TIMEOUT: Duration = Duration::from_secs(2);

/// The number of waiting runs whose questions are fetched, at one request each.
const MAX_APPROVALS: usize = 10;

/// The playbook runs that wait for a user.
#[derive(Debug, Default)]
pub struct PendingApprovals {
    pub total: usize,
    /// The runs that have waited longest.
    pub oldest: Vec<RunDetail>,
}

/// A stall, and the node on which the events wait.
#[derive(Debug)]
pub struct NodeStall {
    pub node: String,
    pub stall: Stall,
}

/// The latest result of a poll.
#[derive(Debug)]
pub struct Cached<T> {
    /// The last value fetched, or `None` before the first success.
    pub value: Option<Arc<T>>,
    /// The monotonic time at which `value` was fetched.
    pub fetched_at: Duration,
    /// The error of the latest poll, if it failed.
    pub error: Option<String>,
}

impl<T> Clone for Cached<T> {
    fn clone(&self) -> Self {
        Self { value: self.value.clone(), fetched_at: self.fetched_at, error: self.error.clone() }
    }
}

impl<T> Default for Cached<T> {
    fn default() -> Self {
        Self { value: None, fetched_at: Duration::ZERO, error: None }
    }
}

/// The forecasts for all regions combined, and the accuracy of their totals.
pub struct MeasuredForecasts {
    pub forecasts: Forecasts,
    pub skills: Skills,
}

struct PollState<T> {
    /// The end of the latest poll, even if it failed.
    polled_at: Option<Duration>,
    cached: Cached<T>,
}

/// A cached value that is refreshed on demand.
struct PollCache<T> {
    state: Mutex<PollState<T>>,
    /// Allows only one refresh at a time.
    refresh_lock: tokio::sync::Mutex<()>,
}

impl<T> Default for PollCache<T> {
    fn default() -> Self {
        let state = PollState { polled_at: None, cached: Cached::default() };
        Self { state: Mutex::new(state), refresh_lock: Default::default() }
    }
}

impl<T: Send + Sync + 'static> PollCache<T> {
    /// Returns the cached value, and refreshes it if it is older than `max_age`. A slow refresh
    /// continues in the background, so that an unreachable node does not delay every page.
    async fn get<F>(
        self: &Arc<Self>,
        console: &Console,
        max_age: Duration,
        fetch: impl FnOnce(ClusterClient) -> F,
    ) -> Cached<T>
    where
        F: Future<Output = Result<T, Error>> + Send + 'static,
    {
        let Some(cluster) = console.findings().cluster() else { return Cached::default() };
        let polled_at = lock(&self.state).polled_at;
        let age = polled_at.map_or(Duration::MAX, |at| console.now().saturating_sub(at));
        let is_usable = age < max_age + MAX_STALENESS;
        let is_refreshing = self.refresh_lock.try_lock().is_err();

        // If a refresh is already running and the old value will do, return that at once.
        if age >= max_age && !(is_usable && is_refreshing) {
            let this = Arc::clone(self);
            let api = Arc::clone(&console.api);
            let fetch = fetch(cluster.clone());
            let refresh = platform::task::spawn(async move {
                let _guard = this.refresh_lock.lock().await;
                // Another task may have polled while this one waited for the lock.
                if lock(&this.state).polled_at == polled_at {
                    let result = fetch.await;
                    this.store(result, api.now());
                }
            });
            let _ = timeout(if is_usable { REFRESH_TIMEOUT } else { Duration::MAX }, refresh).await;
        }

        lock(&self.state).cached.clone()
    }

    /// Records the result of a poll. A failure keeps the previous value, which pages show with its
    /// age.
    fn store(&self, result: Result<T, Error>, now: Duration) {
        let PollState { polled_at, cached } = &mut *lock(&self.state);
        *polled_at = Some(now);
        match result {
            Ok(value) => {
                *cached = Cached { value: Some(Arc::new(value)), fetched_at: now, error: None }
            }
            Err(error) => cached.error = Some(error.to_string()),
        }
    }
}

/// All cluster state that the console polls.
#[derive(Default)]
pub struct ClusterCache {
    survey: Arc<PollCache<ClusterSurvey>>,
    sites: Arc<PollCache<SitesStatus>>,
    log_sources: Arc<PollCache<SourceList>>,
    log_coverage: Arc<PollCache<LogCoverage>>,
    actors: Arc<PollCache<Vec<NodeActors>>>,
    health: Arc<PollCache<NodeResults<HealthView>>>,
    stalls: Arc<PollCache<Vec<NodeStall>>>,
    diagnostics: Arc<PollCache<NodeResults<NodeDiagnostics>>>,
    rollouts: Arc<PollCache<Rollouts>>,
    forecasts: Arc<PollCache<MeasuredForecasts>>,
    approvals: Arc<PollCache<PendingApprovals>>,
}

impl Console {
    /// Returns the state of the regions, workloads, Raft members and links.
    pub(super) async fn survey(&self) -> Cached<ClusterSurvey> {
        let fetch = async |cluster: ClusterClient| cluster.survey().await;
        self.sources.survey.get(self, FAST_POLL_INTERVAL, fetch).await
    }

    pub(super) async fn log_sources(&self) -> Cached<SourceList> {
        let fetch = async |cluster: ClusterClient| cluster.sources().await;
        self.sources.log_sources.get(self, FAST_POLL_INTERVAL, fetch).await
    }

    /// Returns the coverage by the logs that arrive. It is computed again only after the kinds of
    /// logs or the rules have changed.
    pub(super) async fn log_coverage(&self) -> Cached<LogCoverage> {
        let api = Arc::clone(&self.api);
        let previous = lock(&self.sources.log_coverage.state).cached.value.clone();
        let fetch = |cluster: ClusterClient| async move {
            let seen = cluster.seen_log_types().await?;
            let catalog = api.rule_catalog().await;
            let catalog = catalog.map_err(|problem| Error::Declined(problem.detail().into()))?;
            if let Some(previous) = previous.filter(|known| known.is_current(&catalog, &seen)) {
                return Ok(LogCoverage::clone(&previous));
            }

            platform::task::spawn_blocking(move || LogCoverage::new(&catalog, seen))
                .await
                .map_err(|error| Error::Unexpected(error.to_string()))
        };
        self.sources.log_coverage.get(self, FAST_POLL_INTERVAL, fetch).await
    }

    pub(super) async fn sites(&self) -> Cached<SitesStatus> {
        let fetch = async |cluster: ClusterClient| cluster.sites().await;
        self.sources.sites.get(self, FAST_POLL_INTERVAL, fetch).await
    }

    /// Returns the actors of all nodes, with their reported state.
    pub(super) async fn actors(&self) -> Cached<Vec<NodeActors>> {
        let fetch = async |cluster: ClusterClient| cluster.actors(None, ActorDetail::State).await;
        self.sources.actors.get(self, FAST_POLL_INTERVAL, fetch).await
    }

    pub(super) async fn health(&self) -> Cached<NodeResults<HealthView>> {
        let fetch = async |cluster: ClusterClient| cluster.health().await;
        self.sources.health.get(self, SLOW_POLL_INTERVAL, fetch).await
    }

    /// Returns the stalls of the reachable nodes. The survey shows the others.
    pub(super) async fn stalls(&self) -> Arc<Vec<NodeStall>> {
        let fetch = async |cluster: ClusterClient| {
            let mut all = Vec::new();
            for (node, stalls) in cluster.stalls().await? {
                let stalls = stalls.into_iter().flatten().flatten();
                all.extend(stalls.map(|stall| NodeStall { node: node.clone(), stall }));
            }
            Ok(all)
        };
        self.sources.stalls.get(self, FAST_POLL_INTERVAL, fetch).await.value.unwrap_or_default()
    }

    pub(super) async fn diagnostics(&self) -> Cached<NodeResults<NodeDiagnostics>> {
        let fetch = async |cluster: ClusterClient| cluster.diagnostics().await;
        self.sources.diagnostics.get(self, FAST_POLL_INTERVAL, fetch).await
    }

    /// Returns the model bundles and their use by each node.
    pub(super) async fn rollouts(&self) -> Cached<Rollouts> {
        let fetch = async |cluster: ClusterClient| cluster.rollouts().await;
        self.sources.rollouts.get(self, FAST_POLL_INTERVAL, fetch).await
    }

    pub(super) async fn pending_approvals(&self) -> Cached<PendingApprovals> {
        let fetch = async |cluster| {
            let result = timeout(APPROVALS_TIMEOUT, fetch_approvals(cluster)).await;
            result.unwrap_or_else(|_| Err(Error::Declined("no node responded in time".into())))
        };
        self.sources.approvals.get(self, FAST_POLL_INTERVAL, fetch).await
    }

    /// Returns the hourly counts with their forecasts, and how accurate those of the totals have
    /// been.
    pub(super) async fn outlooks(&self) -> Cached<MeasuredForecasts> {
        let fetch = async |cluster: ClusterClient| {
            let forecasts = cluster.node(None).await?.forecasts(&OutlookQuery::default()).await?;
            let measure = move || {
                let skills = total_skills(&forecasts.outlooks);
                MeasuredForecasts { forecasts, skills }
            };
            platform::task::spawn_blocking(measure)
                .await
                .map_err(|error| Error::Unexpected(error.to_string()))
        };
        self.sources.forecasts.get(self, SLOW_POLL_INTERVAL, fetch).await
    }
}

async fn fetch_approvals(cluster: ClusterClient) -> Result<PendingApprovals, Error> {
    let runs = cluster.runs().await?;
    // The runs arrive newest first.
    let waiting = runs.iter().rev().filter(|run| run.status == RunState::Waiting);
    let ids: Vec<&str> = waiting.map(|run| &*run.id).collect();
    let oldest = join_all(ids.iter().take(MAX_APPROVALS).map(|id| cluster.get_run(id)));
    let oldest = oldest.await.into_iter().flatten().collect();
    Ok(PendingApprovals { total: ids.len(), oldest })
}
