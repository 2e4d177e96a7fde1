//! The actor that refreshes the subscriptions that are due, one at a time.
//!
//! It runs on every node, but only the holder of one lease downloads. The others keep their
//! warnings current. If two nodes overlap, a document's version lets only one of them change it.

use super::url_guard::UrlGuard;
use super::{Entry, Subscriptions};
use crate::config::{ContentKind, SubscriptionConfig};
use crate::content::{Refresh, Update};
use crate::error::RefreshError;
use crate::progress::Progress;
use actors::behavior::{Behavior, Context, Handled};
use formatting::visible;
use host::clock::wall;
use ingest::gateway;
use pipeline::adapters::documents::MAX_TENANT_BYTES;
use serde::Serialize;
use std::sync::Arc;
use std::time::Duration;

const DUTY: &str = "subscriptions";

const TICK: Duration = Duration::from_secs(3);

/// The time for which a look-back waits, so that the nodes can load the new list.
const LOADING_SECS: f64 = 3.0;

/// The largest download, packed or unpacked: twice the size of the GeoIP2 City database.
const MAX_BYTES: u64 = 256 << 20;

/// The longest description of a problem, which may quote a download.
const MAX_PROBLEM_BYTES: usize = 500;

/// The message that starts a round.
pub struct Tick;

/// The state that the actor console shows.
#[derive(Clone, Serialize)]
pub struct RefresherStatus {
    is_owner: bool,
}

/// The actor of one tenant's subscriptions.
pub struct Refresher {
    subscriptions: Arc<Subscriptions>,
    url_guard: UrlGuard,
}

impl Refresher {
    pub fn new(subscriptions: Arc<Subscriptions>) -> Self {
        Self { subscriptions, url_guard: UrlGuard::default() }
    }

    fn is_owner(&self) -> bool {
        self.subscriptions.deps.cluster.lease_for(DUTY).is_some()
    }

    async fn round(&self) -> Result<(), gateway::Error> {
        for Entry { hash, config, .. } in self.subscriptions.entries() {
            if let Some(Ok(config)) = config
                && self.is_owner()
            {
                self.advance(&config, &hash).await?;
            }
        }
        self.subscriptions.list().await.map(drop)
    }

    /// Refreshes a subscription or searches for its new indicators, if either is due.
    async fn advance(&self, config: &SubscriptionConfig, hash: &str) -> Result<(), gateway::Error> {
        let registers = self.subscriptions.deps.gateway.registers()?;
        let (mut progress, trigger) = Progress::load(&registers, &config.name, hash).await?;

        if progress.trigger != trigger || wall() >= progress.next_refresh(&config.spec) {
            let is_forced = progress.is_forced(&registers, &config.name, &trigger).await?;
            let result = self.refresh(config, is_forced).await;
            progress.trigger = trigger;
            record_refresh(&mut progress, result);
        } else if let ContentKind::Indicators { look_back_days: days @ 1.. } = config.spec.kind
            && progress.look_back.is_due(wall())
        {
            progress.look_back.search(&self.subscriptions.deps, config, days).await;
        } else {
            return Ok(());
        }
        Ok(progress.save(&registers, &config.name).await?)
    }

    async fn refresh(
        &self,
        config: &SubscriptionConfig,
        is_forced: bool,
    ) -> Result<Update, RefreshError> {
        let deps = &self.subscriptions.deps;
        // A provider can withdraw the permission at any time.
        config.spec.check_host_access(deps.log.has_host_access())?;

        let refresh = Refresh {
            config: config.clone(),
            documents: self.subscriptions.documents().ok_or(RefreshError::Interrupted)?,
            limit: deps.log.tenant().map_or(MAX_BYTES, |_| MAX_TENANT_BYTES),
            now: wall(),
            is_forced,
        };
        let update = platform::task::spawn_detached(move || refresh.run()).await;
        let mut update = update.map_err(|_| RefreshError::Interrupted)??;

        self.subscriptions.commit(std::mem::take(&mut update.changes), &config.author()).await?;
        // Playbooks act on other systems, so activating them is left to an operator.
        for playbook in update.playbooks.drain(..) {
            let published = deps.rollout.publish(playbook.into_bytes()).await;
            published.map_err(|error| RefreshError::document("a playbook", error))?;
        }
        Ok(update)
    }
}

fn record_refresh(progress: &mut Progress, result: Result<Update, RefreshError>) {
    let now = wall();
    progress.attempted = now;
    match result {
        Ok(Update { summary, latest_addition, .. }) => {
            progress.failures = 0;
            progress.problem = None;
            progress.refreshed = Some(now);
            progress.summary = Some(visible(&summary));

            let look_back = &mut progress.look_back;
            look_back.latest = latest_addition.unwrap_or_default();
            look_back.not_before = look_back.not_before.max(now.plus_secs(LOADING_SECS));
        }
        Err(error) => {
            let problem = error.to_string();
            progress.failures += 1;
            progress.problem =
                Some(visible(&problem[..problem.floor_char_boundary(MAX_PROBLEM_BYTES)]));
        }
    }
}

impl Behavior for Refresher {
    type Message = Tick;
    type Status = RefresherStatus;

    fn start(&mut self, cx: &mut Context<Tick>) {
        cx.schedule(TICK, Tick);
    }

    async fn handle(&mut self, _: Tick, cx: &mut Context<Tick>) -> Handled {
        if self.is_owner() {
            self.url_guard.check(&self.subscriptions).await;
        }
        if let Err(error) = self.round().await {
            // Health reports the lost quorum, and the next round tries again.
            tracing::debug!(%error, "cannot read or store the state of the subscriptions");
        }
        cx.schedule(TICK, Tick);
        Ok(())
    }

    fn status(&self) -> RefresherStatus {
        RefresherStatus { is_owner: self.is_owner() }
    }
}
