//! Executes administration requests on this node, however they arrived.
//!
//! The messages of a *suspended* actor wait until it is resumed. A restart kills an actor, which
//! its supervisor then starts again.

use super::endpoint::AdminCall;
use super::message::{
    ActorAdminResponse, ActorCommand, ActorView, FailureView, MailboxStats, NodeActors,
    NodeRequest, QueryTarget,
};
use super::{ActorAdmin, ActorAdminDeps};
use actors::observe::{ActorListing, Directory};
use actors::ports::Clock;
use actors::supervise::ActorContext;
use cluster::rpc::Error;
use domain::lock;
use flow_control::tree::LifecycleStatus;
use observability::logging;
use observability::{Metrics, Reporter, counter, gauge};
use pipeline::supervision_tree::{is_restartable, is_stoppable};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// The window for mailbox rates: long enough for an actor that gets one message per second.
pub(super) const RATE_WINDOW: Duration = Duration::from_secs(5);

/// The most actors reported per node. The limits on shards, channels and runs allow half of this.
const MAX_ACTORS: usize = 1_024;

/// The total size of the actor states that one node reports. One state takes a few hundred bytes.
const MAX_STATE_BYTES: usize = 128 << 10;

/// The time allowed for a queried actor to respond, which is less than a caller allows this node.
const QUERY_TIMEOUT: Duration = Duration::from_secs(1);

/// The delay of a kill that ends the session or the node, so that its response leaves first.
const KILL_DELAY: Duration = Duration::from_millis(200);

const LISTENER: &str = "node/cluster/listener";

/// A suspended listener accepts no connection that could resume it, so it resumes by itself.
const MAX_LISTENER_SUSPENSION: Duration = Duration::from_secs(60);

/// The actors of this node.
pub(super) struct LocalActors {
    directory: Directory,
    clock: Arc<dyn Clock>,
    /// The path of the actor that owns the sessions.
    steward: String,
    rates: Mutex<BTreeMap<String, MailboxRate>>,
}

/// An actor's totals at the last sample, and its rates between the last two samples.
#[derive(Clone, Copy, Debug, Default)]
struct MailboxRate {
    handled: u64,
    busy: Duration,
    per_second: f64,
    handling_ms: f64,
}

impl ActorAdmin {
    /// Executes a call whose caller has been authorized.
    pub(super) async fn execute(&self, call: AdminCall) -> Result<ActorAdminResponse, Error> {
        let deps = self.deps()?;
        let AdminCall { caller, user, request, .. } = call;
        let actors = self.actors.get().ok_or_else(|| "the actors are still starting".to_owned());

        Ok(match request {
            NodeRequest::List { states } => ActorAdminResponse::Actors(vec![NodeActors {
                node: deps.local.name.clone(),
                region: deps.local.region.clone(),
                actors: actors.map(|actors| actors.list(states)),
            }]),
            NodeRequest::Command { path, command } => {
                tracing::warn!(path, ?command, caller, user, "actor command received");
                let actors = actors.map_err(Error::Rejected)?;
                actors.command(&path, command).map_err(Error::Rejected)?;
                ActorAdminResponse::Done
            }
            NodeRequest::Query(target) => {
                let state = timeout(QUERY_TIMEOUT, query_state(deps, target)).await.ok().flatten();
                let silent =
                    "the actor did not respond; see whether it is up in `watchfire actors`";
                ActorAdminResponse::Text(state.ok_or_else(|| Error::rejected(silent))?)
            }
            NodeRequest::LogLevel(level) => {
                if let Some(level) = level {
                    logging::set_filter(&level).map_err(Error::rejected)?;
                    tracing::warn!(filter = level, caller, user, "log level changed");
                }
                ActorAdminResponse::Text(logging::filter().unwrap_or_default())
            }
        })
    }
}

/// Asks an actor for its state, as JSON.
async fn query_state(deps: &ActorAdminDeps, target: QueryTarget) -> Option<String> {
    let json = match target {
        QueryTarget::Coordinator => serde_json::to_string(&deps.view.query_coordinator().await?),
        QueryTarget::Selector => {
            serde_json::to_string(&deps.responses.query_selector().await.ok()?)
        }
    };
    json.ok()
}

impl LocalActors {
    pub(super) fn new(context: &ActorContext, steward: &str) -> Self {
        let directory = context.directory.clone();
        let clock = Arc::clone(&context.clock);
        Self { directory, clock, steward: steward.to_owned(), rates: Mutex::default() }
    }

    /// Updates the mailbox rates. Call it once per [`RATE_WINDOW`].
    pub(super) fn measure(&self) {
        let mut rates = lock(&self.rates);
        let before = std::mem::take(&mut *rates);
        for listing in self.directory.list() {
            let Some(mailbox) = listing.mailbox else { continue };
            let last = before.get(&listing.path).copied().unwrap_or_default();
            let handled = mailbox.handled();
            let busy = mailbox.busy;

            let messages = handled.saturating_sub(last.handled) as f64;
            let per_second = messages / RATE_WINDOW.as_secs_f64();
            let busy_ms = busy.saturating_sub(last.busy).as_secs_f64() * 1e3;
            let handling_ms = if messages > 0.0 { busy_ms / messages } else { 0.0 };
            rates.insert(listing.path, MailboxRate { handled, busy, per_second, handling_ms });
        }
    }

    fn list(&self, with_states: bool) -> Vec<ActorView> {
        let now = self.clock.now();
        let mut budget = if with_states { MAX_STATE_BYTES } else { 0 };
        let rates = lock(&self.rates).clone();
        let all = self.directory.list().into_iter().take(MAX_ACTORS);
        all.map(|listing| actor_view(listing, &rates, now, &mut budget)).collect()
    }

    fn command(&self, path: &str, command: ActorCommand) -> Result<(), String> {
        let directory = &self.directory;
        if directory.status(path).is_none() {
            return Err(format!(
                "actor {path} not found; `watchfire actors --output json` lists the paths"
            ));
        }

        let actor = || directory.actor(path).ok_or_else(|| format!("actor {path} is not running"));
        match command {
            ActorCommand::Stop | ActorCommand::Start if !is_stoppable(path) => {
                return Err(format!("cannot stop or start {path}: the node requires this actor"));
            }
            ActorCommand::Stop => {
                directory.resume(path);
                directory.stop(path);
            }
            ActorCommand::Start => _ = directory.allow_restart(path),
            ActorCommand::Restart if !is_restartable(path) => {
                return Err(format!("cannot restart {path}: the whole node would exit"));
            }
            ActorCommand::Restart | ActorCommand::Kill => {
                let actor = actor()?;
                let directory = directory.clone();
                let owned = path.to_owned();
                // In this order, so that a suspended actor starts none of its queued work.
                let kill = move || {
                    actor.kill();
                    directory.resume(&owned);
                };
                // Killing the steward ends the session that carries the response, and killing an
                // actor that cannot restart ends the node.
                if contains(path, &self.steward) || !is_restartable(path) {
                    run_after(KILL_DELAY, kill);
                } else {
                    kill();
                }
            }
            ActorCommand::Suspend => {
                actor()?;
                directory.suspend(path);
                if contains(path, LISTENER) {
                    let directory = directory.clone();
                    let path = path.to_owned();
                    run_after(MAX_LISTENER_SUSPENSION, move || _ = directory.resume(&path));
                }
            }
            ActorCommand::Resume => _ = directory.resume(path),
        }
        Ok(())
    }
}

/// Returns whether the actor at `path` is the one at `other` or supervises it.
fn contains(path: &str, other: &str) -> bool {
    other.strip_prefix(path).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

fn run_after(delay: Duration, action: impl FnOnce() + Send + 'static) {
    platform::task::spawn(async move {
        sleep(delay).await;
        action();
    });
}

impl Reporter for ActorAdmin {
    fn metrics(&self, out: &mut Metrics) {
        let Some(local) = self.actors.get() else { return };
        let with_states = false;
        let mut actors = local.list(with_states);
        // The path of a playbook run's actor has the run's ID, so each would add a metric series.
        actors.retain(|actor| !actor.path.contains("/run["));

        let per_actor = |value: fn(&ActorView) -> Option<f64>| {
            actors.iter().filter_map(move |actor| Some(([("actor", &*actor.path)], value(actor)?)))
        };
        let up = per_actor(|actor| Some(f64::from(actor.status == LifecycleStatus::Up)));
        out.add(gauge("actor_up", "Whether the actor is running."), up);
        let restarts = per_actor(|actor| Some(actor.restarts as f64));
        out.add(counter("actor_restarts_total", "Restarts of the actor."), restarts);
        let waiting = per_actor(|actor| Some(actor.mailbox?.depth as f64));
        out.add(gauge("actor_mailbox_messages", "Messages queued for the actor."), waiting);
        let handled = per_actor(|actor| Some(actor.mailbox?.handled as f64));
        out.add(counter("actor_messages_total", "Messages handled by the actor."), handled);
        let time = per_actor(|actor| Some(actor.mailbox?.handling_ms / 1_000.0));
        out.add(gauge("actor_handling_seconds", "Recent mean time to handle one message."), time);

        let help = "Time that messages are queued, by kind of actor.";
        out.histograms("actor_mailbox_wait_seconds", help, &local.directory.timings().mailbox_wait);
    }
}

/// Builds an actor's view, including its state if that fits into `budget` bytes.
fn actor_view(
    listing: ActorListing,
    rates: &BTreeMap<String, MailboxRate>,
    now: Duration,
    budget: &mut usize,
) -> ActorView {
    let rate = rates.get(&listing.path).copied().unwrap_or_default();
    let ms = |time: Duration| time.as_millis() as u64;
    let mailbox = listing.mailbox.map(|mailbox| MailboxStats {
        depth: mailbox.depth as u64,
        max_depth: mailbox.high_water as u64,
        handled: mailbox.handled(),
        lost: mailbox.lost,
        per_second: rate.per_second,
        handling_ms: rate.handling_ms,
    });
    let failures = listing.failures.iter().rev().map(|failure| FailureView {
        ms_ago: ms(now.saturating_sub(failure.at)),
        reason: failure.reason.to_string(),
    });

    let observation = listing.observation.filter(|_| *budget > 0);
    let state =
        observation.as_ref().and_then(|observed| serde_json::to_string(&*observed.value).ok());
    let state = state.filter(|state| state.len() <= *budget);
    *budget -= state.as_ref().map_or(0, String::len);

    ActorView {
        status: listing.status,
        restarts: listing.restarts,
        failures: failures.collect(),
        mailbox,
        state,
        state_age_ms: observation.map_or(0, |observed| ms(observed.age)),
        path: listing.path,
    }
}
