//! The notification service. It holds channel configuration and delivery state, and serves admin
//! requests.

use super::config::ChannelConfig;
use super::delivery::{DeliveryLoop, send_test};
use super::delivery_state::{DeliveryEntry, DeliveryState, DeliveryUpdate, FindingState};
use super::limits::{
    MAX_CHANNELS, MAX_LOG_ENTRIES, PAGE_SIZE, PEER_TIMEOUT, PRUNE_AFTER_MS, SCAN_INTERVAL,
    TEST_TIMEOUT,
};
use super::message::{
    ChannelStatus, ChannelView as TargetView, DeliveryLogEntry, DeliveryOutcome, NotifyRequest,
    NotifyResponse,
};
use crate::adapters::delivery_store::{DeliveryStore, Error};
use actors::losses::{Loss, Losses};
use actors::ports::Clock;
use actors::service::Service;
use cluster::member::{ControlLogReader, LocalNode};
use cluster::replication::Replication;
use cluster::topology::ClusterView;
use cluster::transport::{Caller, Permission, Principal, Resource, Transport};
use cluster::{BoxFuture, rpc};
use coordination::control_log::ControlLog;
use domain::entity::hash_bytes;
use domain::{FindingId, lock};
use futures_util::future::join_all;
use pipeline::adapters::documents::{
    DocumentOwner, DocumentStore, channel_document, is_channel_name, target_of,
};
use ractor::ActorProcessingErr;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use text::time;
use tokio::sync::Notify;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{sleep, timeout};

/// The dependencies of a [`Notifier`].
pub struct NotifierDeps {
    pub transport: Arc<Transport>,
    /// The control log.
    pub view: ControlLogReader,
    pub me: LocalNode,
    pub cluster: Arc<dyn ClusterView>,
    /// The replicated findings.
    pub findings: Arc<Replication>,
    /// The node's data directory.
    pub data: PathBuf,
    /// Counts dropped notifications.
    pub losses: Losses,
    pub clock: Arc<dyn Clock>,
}

/// Delivers findings to notification channels and serves requests about them.
pub struct Notifier {
    pub(super) deps: NotifierDeps,
    pub(super) store: DeliveryStore,
    pub(super) statuses: Mutex<BTreeMap<String, ChannelStatus>>,
    /// Delivery attempts since the start, by channel and outcome.
    pub(super) deliveries: Mutex<BTreeMap<String, BTreeMap<DeliveryOutcome, u64>>>,
    /// Snapshots of delivery state that peers are reading page by page.
    snapshots: Mutex<BTreeMap<String, Arc<DeliveryState>>>,
    /// Signalled after a channel test, so that its pending notifications are retried immediately.
    pub(super) tested: Notify,
}

impl Notifier {
    pub fn new(deps: NotifierDeps) -> Arc<Self> {
        let store = DeliveryStore::new(&deps.data);
        let (statuses, deliveries, snapshots) = Default::default();
        Arc::new(Self { deps, store, statuses, deliveries, snapshots, tested: Notify::new() })
    }

    /// Returns a service that delivers notifications for the life of the node.
    pub fn service(self: &Arc<Self>) -> Service {
        let notifier = Arc::clone(self);
        Service::new("notify", move |_| {
            let notifier = Arc::clone(&notifier);
            Box::pin(async move { notifier.run().await })
        })
    }

    /// Runs one task per channel, following changes in the control log.
    async fn run(self: Arc<Self>) -> Result<(), ActorProcessingErr> {
        let Some(mut changes) = self.deps.view.changes() else {
            return std::future::pending().await;
        };
        let (mut tasks, mut running) = (JoinSet::new(), BTreeMap::<_, (_, AbortHandle)>::new());
        loop {
            changes.mark_unchanged();
            let channels = self.committed_channels();
            running.retain(|name, (hash, task)| {
                let is_unchanged = channels.get(name).is_some_and(|(known, _)| known == hash);
                if !is_unchanged {
                    task.abort();
                    lock(&self.statuses).remove(name);
                }
                is_unchanged
            });
            for (name, (hash, _)) in &channels {
                if !running.contains_key(name)
                    && let Some(config) = self.config(name, hash)
                {
                    let task = tasks.spawn(DeliveryLoop::run(Arc::clone(&self), config));
                    running.insert(name.clone(), (hash.clone(), task));
                }
            }
            lock(&self.deliveries).retain(|name, _| channels.contains_key(name));
            self.store.retain(|name| channels.contains_key(name));
            tokio::select! {
                changed = changes.changed() => if changed.is_err() {
                    // The node is shutting down.
                    return std::future::pending().await;
                },
                // A committed document takes a moment to arrive.
                () = sleep(SCAN_INTERVAL), if running.len() < channels.len() => {}
                Some(ended) = tasks.join_next() => match ended {
                    Err(error) if error.is_panic() => return Err(error.into()),
                    _ => {}
                },
            }
        }
    }

    /// Returns the committed channels, each with its document's hash and author.
    pub(super) fn committed_channels(&self) -> BTreeMap<String, (String, String)> {
        let visit = |log: &ControlLog| {
            let all = log.documents().all().iter();
            let channels = all.filter_map(|(name, document)| {
                let hash = blake3::Hash::from(document.hash).to_string();
                Some((target_of(name)?.to_owned(), (hash, document.by.to_string())))
            });
            channels.take(MAX_CHANNELS).collect()
        };
        self.deps.view.read(visit).unwrap_or_default()
    }

    /// Returns a channel's committed configuration, if its document is present and valid.
    fn config(&self, name: &str, hash: &str) -> Option<ChannelConfig> {
        let text = DocumentStore::open(&self.deps.data).text(&channel_document(name), hash)?;
        match ChannelConfig::read(name, &text) {
            Ok(config) => Some(config),
            Err(reason) => {
                self.update_status(name, |status| status.problem = Some(reason));
                None
            }
        }
    }

    /// Returns whether this node delivers to a channel.
    pub(super) fn is_sender(&self, name: &str) -> bool {
        let cluster = &self.deps.cluster;
        let shard = hash_bytes(name.as_bytes()) % cluster.shards().max(1) as u64;
        cluster.owner(shard as usize).is_some_and(|owner| cluster.has_lease(owner.workload))
    }

    /// Updates a channel's status.
    pub(super) fn update_status(&self, name: &str, change: impl FnOnce(&mut ChannelStatus)) {
        let mut statuses = lock(&self.statuses);
        let status = statuses.entry(name.to_owned()).or_default();
        status.node.clone_from(&self.deps.me.name);
        change(status);
    }

    /// Clears the status of a channel that has moved to another node.
    pub(super) fn clear_status(&self, name: &str) {
        lock(&self.statuses).remove(name);
    }

    /// Appends to the delivery log.
    pub(super) fn log(&self, entries: &[DeliveryLogEntry]) {
        if let Err(error) = self.store.log(entries) {
            tracing::warn!("what became of messages is not noted: {error}");
        }
    }

    /// Returns the wall-clock time in milliseconds.
    pub(super) fn now(&self) -> i64 {
        self.deps.clock.wall().millis()
    }

    /// Prepares a channel before it is committed, by marking existing findings as delivered. A
    /// reconfigured channel keeps its pending notifications.
    ///
    /// # Errors
    /// Fails if there are too many channels or the state cannot be stored.
    async fn prepare_channel(self: &Arc<Self>, name: &str) -> Result<(), String> {
        let channels = self.committed_channels();
        let known = channels.get(name).map(|(hash, _)| self.config(name, hash));
        if known.is_none() && channels.len() >= MAX_CHANNELS {
            self.deps.losses.record(Loss::CommandOverLimit, 1);
            return Err(format!("a cluster has up to {MAX_CHANNELS} targets: remove one first"));
        }
        let old = match known {
            None => None,
            Some(Some(config)) => Some(config.spec),
            // The previous filter is unknown on this node.
            Some(None) => return Ok(()),
        };
        let (now, mut all) = (self.now(), Vec::new());
        let visit = |record: &cluster::replication::ReplicatedFinding| {
            if old.as_ref().is_none_or(|old| !old.filter.matches(record, old.default_severity())) {
                all.push((
                    record.id,
                    DeliveryEntry {
                        at: now,
                        notified_at: 0,
                        state: FindingState::from_record(record),
                    },
                ));
            }
        };
        self.deps.findings.for_each(visit).await;
        let (notifier, name, channel) = (Arc::clone(self), name.to_owned(), name.to_owned());
        let update = DeliveryUpdate { findings: all, gone: None };
        let stored =
            self.with_store(move |store| store.append(&channel, &update).map(|()| update.findings));
        let all = stored.await.map_err(|error| error.to_string())?;
        // No need to wait: the delivering node first merges the state of all nodes.
        tokio::spawn(async move {
            for page in all.chunks(PAGE_SIZE) {
                notifier
                    .replicate(&name, DeliveryUpdate { findings: page.to_vec(), gone: None })
                    .await;
            }
        });
        Ok(())
    }

    /// Runs `act` on the blocking thread pool.
    async fn with_store<T: Send + 'static>(
        self: &Arc<Self>,
        act: impl FnOnce(&DeliveryStore) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let notifier = Arc::clone(self);
        tokio::task::spawn_blocking(move || act(&notifier.store)).await?
    }

    /// Replicates a delivery state update to all peers, since any of them may take over the
    /// channel.
    pub(super) async fn replicate(&self, name: &str, update: DeliveryUpdate) {
        let request = NotifyRequest::UpdateState(name.to_owned(), update);
        let send = |address: String| {
            let request = &request;
            async move {
                // A peer that misses this repeats some messages after a takeover, with the same
                // IDs.
                let _ =
                    rpc::call::<Self>(&self.deps.transport, &address, request, PEER_TIMEOUT).await;
            }
        };
        let peers = self.deps.cluster.peers();
        join_all(peers.into_iter().map(|peer| send(peer.address))).await;
    }

    /// Returns a channel's delivery state, merged from all reachable nodes.
    ///
    /// # Errors
    /// Fails if the local state cannot be read or written.
    pub(super) async fn merged_state(self: &Arc<Self>, name: &str) -> Result<DeliveryState, Error> {
        let mut state = self.local_state(name).await?;
        let peers = self.deps.cluster.peers();
        let all = peers.into_iter().map(|peer| self.fetch_state(name, peer.address));
        for update in join_all(all).await.into_iter().flatten() {
            state.merge(&update);
        }
        self.replace(name, state).await
    }

    async fn replace(
        self: &Arc<Self>,
        name: &str,
        state: DeliveryState,
    ) -> Result<DeliveryState, Error> {
        let name = name.to_owned();
        self.with_store(move |store| store.replace(&name, &state).map(|()| state)).await
    }

    /// Returns this node's delivery state for a channel, pruned of deleted findings.
    async fn local_state(self: &Arc<Self>, name: &str) -> Result<DeliveryState, Error> {
        let channel = name.to_owned();
        let mut state = self.with_store(move |store| store.load(&channel)).await?;
        let (mut existing, before) = (BTreeSet::new(), self.now() - PRUNE_AFTER_MS);
        self.deps.findings.for_each(|record| _ = existing.insert(record.id)).await;
        if state.prune(before, |id| existing.contains(&id)) {
            return self.replace(name, state).await;
        }
        Ok(state)
    }

    /// Returns one page of delivery state for a peer. All pages come from the snapshot taken for
    /// the first.
    async fn page(
        self: &Arc<Self>,
        name: String,
        after: Option<FindingId>,
    ) -> Result<DeliveryUpdate, Error> {
        let known = after.and_then(|_| lock(&self.snapshots).get(&name).cloned());
        let state = match known {
            Some(state) => state,
            None => Arc::new(self.local_state(&name).await?),
        };
        let page = state.page(after, PAGE_SIZE);
        let mut snapshots = lock(&self.snapshots);
        if page.findings.len() < PAGE_SIZE {
            snapshots.remove(&name);
        } else {
            snapshots.insert(name, state);
        }
        Ok(page)
    }

    async fn fetch_state(&self, name: &str, address: String) -> Vec<DeliveryUpdate> {
        let (mut all, mut after) = (Vec::new(), None);
        loop {
            let request = NotifyRequest::GetState(name.to_owned(), after);
            let call = rpc::call::<Self>(&self.deps.transport, &address, &request, PEER_TIMEOUT);
            let Ok(NotifyResponse::State(update)) = call.await else { return all };
            let last: Option<FindingId> = update.findings.last().map(|(id, _)| *id);
            let is_last = update.findings.len() < PAGE_SIZE;
            all.push(update);
            if is_last {
                return all;
            }
            after = last;
        }
    }

    /// Handles a request about channels.
    async fn process(self: &Arc<Self>, caller: &Caller, request: NotifyRequest) -> NotifyResponse {
        let is_node = matches!(caller.identity.principal, Principal::Node { .. });
        let failed = |error: Error| NotifyResponse::Failed(error.to_string());
        match request {
            NotifyRequest::List => NotifyResponse::Channels(self.list()),
            NotifyRequest::Log => NotifyResponse::Log(self.store.recent_log(MAX_LOG_ENTRIES)),
            NotifyRequest::Test(name) => self.test(&name).await,
            // A peer starts from the first page, once a day or on takeover.
            NotifyRequest::GetState(name, after) if is_node => {
                self.page(name, after).await.map_or_else(failed, NotifyResponse::State)
            }
            NotifyRequest::UpdateState(name, update) if is_node && is_channel_name(&name) => {
                let stored = self.with_store(move |store| store.append(&name, &update));
                stored.await.map_or_else(failed, |()| NotifyResponse::Done)
            }
            NotifyRequest::GetState(..) | NotifyRequest::UpdateState(..) => {
                NotifyResponse::Failed("nodes ask that each other".into())
            }
        }
    }

    fn list(&self) -> Vec<TargetView> {
        let view = |(name, (hash, by)): (String, (String, String))| {
            let config = self.config(&name, &hash);
            let status = lock(&self.statuses).get(&name).cloned();
            match config {
                // The channel may have just moved to another node.
                Some(config) => {
                    TargetView::new(&config, &by, status.filter(|_| self.is_sender(&name)))
                }
                None => TargetView::unreadable(name, by, status),
            }
        };
        self.committed_channels().into_iter().map(view).collect()
    }

    async fn test(self: &Arc<Self>, name: &str) -> NotifyResponse {
        if !self.is_sender(name) {
            return NotifyResponse::NotSender;
        }
        let channels = self.committed_channels();
        let Some(config) = channels.get(name).and_then(|(hash, _)| self.config(name, hash)) else {
            return NotifyResponse::NotSender;
        };
        let (notifier, name) = (Arc::clone(self), name.to_owned());
        let testing = tokio::spawn(async move {
            let tested = send_test(&notifier, &config).await;
            notifier.tested.notify_waiters();
            let outcome =
                if tested.is_ok() { DeliveryOutcome::Sent } else { DeliveryOutcome::Failed };
            let (at, node) = (time(notifier.deps.clock.wall()), notifier.deps.me.name.clone());
            let (id, summary, reason) =
                ("test".into(), "Test message".into(), tested.clone().err());
            notifier.log(&[DeliveryLogEntry {
                at,
                channel: name,
                node,
                id,
                summary,
                outcome,
                reason,
            }]);
            tested
        });
        match timeout(TEST_TIMEOUT, testing).await {
            Ok(Ok(Ok(()))) => NotifyResponse::Done,
            Ok(Ok(Err(reason))) => NotifyResponse::Failed(reason),
            Ok(Err(_)) => NotifyResponse::Failed("the test failed in this node".into()),
            Err(_) => NotifyResponse::Failed(
                "it is slow: `watchfire notify log` will say more soon".into(),
            ),
        }
    }
}

impl rpc::Service for Notifier {
    const NAME: &'static str = "notify";
    type Request = NotifyRequest;
    type Response = NotifyResponse;

    fn permission(request: &NotifyRequest) -> Permission {
        match request {
            NotifyRequest::Test(_) => Permission::Write(Resource::Playbooks),
            _ => Permission::Read,
        }
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        request: NotifyRequest,
    ) -> BoxFuture<'_, Result<NotifyResponse, rpc::Error>> {
        Box::pin(async move { Ok(self.process(caller, request).await) })
    }
}

impl DocumentOwner for Notifier {
    fn owns(&self, name: &str) -> bool {
        target_of(name).is_some()
    }

    fn prepare<'a>(
        self: Arc<Self>,
        name: &'a str,
        text: &'a [u8],
    ) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async move {
            let channel = target_of(name).unwrap_or(name);
            ChannelConfig::read(channel, text)?;
            self.prepare_channel(channel).await
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestNode;

    #[tokio::test(flavor = "multi_thread")]
    async fn pages_come_from_one_snapshot() {
        let node = TestNode::start().await;
        let notifier = Arc::clone(&node.sinks);
        let entry =
            DeliveryEntry { at: notifier.now(), notified_at: 1, state: FindingState::default() };
        let all: Vec<_> =
            (1..=2 * PAGE_SIZE as u128 + 1).map(|id| (FindingId(id), entry)).collect();
        notifier
            .store
            .append("soc", &DeliveryUpdate { findings: all.clone(), gone: None })
            .unwrap();
        let (mut pages, mut after) = (Vec::new(), None);
        while pages.len() < all.len() {
            let page = notifier.page("soc".into(), after).await.unwrap();
            after = page.findings.last().map(|(id, _)| *id);
            assert!(after.is_some(), "{} of {}", pages.len(), all.len());
            pages.extend(page.findings);
            notifier.store.replace("soc", &DeliveryState::default()).unwrap();
        }
        assert_eq!(pages, all);
        assert!(lock(&notifier.snapshots).is_empty());
        node.end().await;
    }
}
