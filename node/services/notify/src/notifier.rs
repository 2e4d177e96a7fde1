//! The state that the service and the channel actors share: channel configurations, statuses and
//! replicated delivery state.
//!
//! One node at a time, the sender, delivers to a channel. The others keep a copy of its delivery
//! state, so that they can take over.

use super::alerts::Alert;
use super::change::FindingUpdate;
use super::channel::Channel;
use super::channel::caep::SigningKey;
use super::config::ChannelConfig;
use super::deferrals::Deferrals;
use super::delivery_state::{DeliveryState, DeliveryUpdate, incident_key, risk_key, ticket_key};
use super::limits::{MAX_CHANNELS, PAGE_SIZE, PEER_TIMEOUT, PRUNE_AFTER_MS, SCAN_INTERVAL};
use super::mailbox::NotifierMessage;
use super::message::{
    ChannelStatus, DeliveryLogEntry, DeliveryOutcome, NotifyRequest, NotifyResponse,
};
use super::notices::IncidentNotice;
use super::progress::{ChannelProgress, ScanInputs};
use crate::adapters::delivery_store::{DeliveryStore, Error};
use actors::losses::Losses;
use actors::mailbox::Inbox;
use actors::ports::Clock;
use cluster::member::{ControlLogReader, LocalNode};
use cluster::replication::{ReplicatedFinding, Replication};
use cluster::rpc;
use cluster::topology::ClusterView;
use cluster::transport::Transport;
use coordination::control_log::ControlLog;
use domain::{FindingId, lock};
use futures_util::future::join_all;
use incident_service::IncidentService;
use incidents::Snapshot;
use observability::FindingTraces;
use observability::calls::CallStats;
use pipeline::adapters::documents::{DocumentStore, channel_document, channel_of_document};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;

pub struct NotifierDeps {
    pub transport: Arc<Transport>,
    pub view: ControlLogReader,
    pub me: LocalNode,
    pub cluster: Arc<dyn ClusterView>,
    pub findings: Arc<Replication>,
    /// Supplies escalations, noise and risk.
    pub incidents: Arc<IncidentService>,
    pub data: PathBuf,
    /// The base URL of the console, for links to incidents.
    pub console_url: Option<String>,
    /// Counts dropped notifications.
    pub losses: Losses,
    pub traces: Arc<FindingTraces>,
    pub clock: Arc<dyn Clock>,
}

/// The control log's entry for a channel's document.
pub(super) struct CommittedChannel {
    pub hash: String,
    pub author: String,
}

/// The committed channels, by name.
pub(super) type CommittedChannels = BTreeMap<String, CommittedChannel>;

/// A peer's delivery state, up to the first page that failed.
pub(super) struct FetchedState {
    pub pages: Vec<DeliveryUpdate>,
    pub is_complete: bool,
}

#[derive(Default)]
struct CachedKeys {
    keys: Vec<SigningKey>,
    expires_at: Duration,
}

/// Delivers findings to notification channels and serves requests about them.
pub struct Notifier {
    pub(super) deps: NotifierDeps,
    pub(super) store: DeliveryStore,
    pub(super) statuses: Mutex<BTreeMap<String, ChannelStatus>>,
    /// Delivery attempts since the start, by channel and outcome.
    pub(super) deliveries: Mutex<BTreeMap<String, BTreeMap<DeliveryOutcome, u64>>>,
    pub(super) calls: CallStats,
    pub(super) progress: Mutex<BTreeMap<String, ChannelProgress>>,
    /// Kept here, so that a consumer does not start to wait anew with each connection.
    pub(super) deferrals: Mutex<BTreeMap<String, Deferrals>>,
    /// Snapshots of delivery state that peers are reading page by page.
    snapshots: Mutex<BTreeMap<String, Arc<DeliveryState>>>,
    pub(super) alerts: Mutex<Arc<[Alert]>>,
    /// Locked during a write, so that an older list cannot be written last.
    pub(super) saved_alerts: tokio::sync::Mutex<Arc<[Alert]>>,
    signing_keys: Mutex<CachedKeys>,
    pub(super) inbox: Inbox<NotifierMessage>,
}

impl Notifier {
    pub fn new(deps: NotifierDeps) -> Arc<Self> {
        let store = DeliveryStore::new(&deps.data);
        let alerts = store.load_alerts().unwrap_or_else(|error| {
            tracing::warn!(%error, "ignoring the stored alerts");
            Vec::new()
        });
        let alerts = Arc::from(alerts);

        Arc::new(Self {
            store,
            deps,
            statuses: Mutex::default(),
            deliveries: Mutex::default(),
            calls: CallStats::default(),
            progress: Mutex::default(),
            deferrals: Mutex::default(),
            snapshots: Mutex::default(),
            alerts: Mutex::new(Arc::clone(&alerts)),
            saved_alerts: tokio::sync::Mutex::new(alerts),
            signing_keys: Mutex::default(),
            inbox: Inbox::new(),
        })
    }

    /// Changes or, if `edit` returns false, removes entries of the delivery log. It blocks.
    pub fn edit_log(&self, edit: impl FnMut(&mut DeliveryLogEntry) -> bool) -> Result<(), Error> {
        self.store.edit_log(edit)
    }

    /// Lists the files of the channels of the type `file`, including removed ones. It blocks.
    pub fn output_files(&self) -> Result<Vec<std::path::PathBuf>, Error> {
        self.store.findings_paths()
    }

    /// Returns the incidents with their assessment. That only fails when the node is stopping.
    pub(super) async fn assessed(&self) -> Option<Arc<Snapshot>> {
        self.deps.incidents.background_snapshot().await.ok()
    }

    /// Returns the URL of the incident that a notice is about.
    pub(super) fn link(&self, notice: &IncidentNotice) -> Option<String> {
        Some(format!("{}/incidents/{}", self.deps.console_url.as_ref()?, notice.incident_id()?))
    }

    pub(super) async fn estimate_confidence(&self, changes: &mut [FindingUpdate]) {
        // An idle channel must not make the node regroup its findings.
        if changes.is_empty() {
            return;
        }

        let Some(snapshot) = self.assessed().await else { return };
        for change in changes {
            change.confidence = snapshot.assessment.confidence(&change.record);
        }
    }

    /// Returns the public keys of the channels that sign security events.
    pub fn signing_keys(&self) -> Vec<SigningKey> {
        // Cached, because anyone may request the keys, and each takes a file read and RSA parsing.
        let mut cached = lock(&self.signing_keys);
        let now = self.deps.clock.now();
        if now >= cached.expires_at {
            *cached =
                CachedKeys { keys: self.read_signing_keys(), expires_at: now + SCAN_INTERVAL };
        }
        cached.keys.clone()
    }

    fn read_signing_keys(&self) -> Vec<SigningKey> {
        let mut keys = Vec::new();
        for config in self.committed_configs() {
            if let Channel::Caep(channel) = config.spec.target {
                keys.extend(channel.public_key());
            }
        }
        keys.sort();
        keys.dedup();
        keys
    }

    /// Reads the configurations of the channels, apart from those that have yet to arrive.
    pub(super) fn committed_configs(&self) -> impl Iterator<Item = ChannelConfig> {
        let channels = self.committed_channels().into_iter();
        channels.filter_map(|(name, committed)| self.config(&name, &committed.hash))
    }

    pub(super) fn committed_channels(&self) -> CommittedChannels {
        self.try_committed_channels().unwrap_or_default()
    }

    /// Like [`Self::committed_channels`], but returns `None` after shutdown.
    pub(super) fn try_committed_channels(&self) -> Option<CommittedChannels> {
        let visit = |log: &ControlLog| {
            let channels = log.documents().all().iter().filter_map(|(name, document)| {
                let channel = channel_of_document(name)?.to_owned();
                let hash = blake3::Hash::from(document.hash).to_string();
                Some((channel, CommittedChannel { hash, author: document.by.to_string() }))
            });
            channels.take(MAX_CHANNELS).collect()
        };
        self.deps.view.read(visit)
    }

    /// Returns a channel's committed configuration, if its document is present and valid.
    pub(super) fn config(&self, name: &str, hash: &str) -> Option<ChannelConfig> {
        let text = DocumentStore::open(&self.deps.data).text(&channel_document(name), hash)?;
        match ChannelConfig::read(name, &text) {
            Ok(config) => Some(config),
            Err(error) => {
                self.update_status(name, |status| status.problem = Some(error.to_string()));
                None
            }
        }
    }

    /// Returns the versions of the state from which channels decide what to deliver. A channel is
    /// up to date if its last complete scan saw the same versions.
    pub(super) fn scan_inputs(&self) -> ScanInputs {
        ScanInputs {
            control_log: self.deps.view.read(|log| log.applied()).unwrap_or(0),
            incidents: self.deps.incidents.version(),
        }
    }

    pub(super) fn set_progress(&self, channel: &str, progress: ChannelProgress) {
        lock(&self.progress).insert(channel.to_owned(), progress);
    }

    /// Returns whether this node delivers to a channel.
    pub(super) fn is_sender(&self, name: &str) -> bool {
        self.mandate(name).is_some()
    }

    pub(super) fn update_status(&self, name: &str, change: impl FnOnce(&mut ChannelStatus)) {
        let mut statuses = lock(&self.statuses);
        let status = statuses.entry(name.to_owned()).or_default();
        status.node.clone_from(&self.deps.me.name);
        change(status);
    }

    /// Clears the status of a channel that has moved to another node.
    pub(super) fn clear_status(&self, name: &str) {
        lock(&self.statuses).remove(name);
        lock(&self.progress).remove(name);
        lock(&self.deferrals).remove(name);
    }

    pub(super) fn log(&self, entries: &[DeliveryLogEntry]) {
        if let Err(error) = self.store.log(entries) {
            tracing::warn!(%error, "cannot write the delivery log");
        }
    }

    /// Returns the wall-clock time in milliseconds.
    pub(super) fn now(&self) -> i64 {
        self.deps.clock.wall().millis()
    }

    /// Runs `act` on the blocking thread pool.
    pub(super) async fn with_store<T: Send + 'static>(
        self: &Arc<Self>,
        act: impl FnOnce(&DeliveryStore) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let notifier = Arc::clone(self);
        platform::task::spawn_blocking(move || act(&notifier.store)).await?
    }

    /// Replicates an update to all peers, since any of them may take over the channel.
    pub(super) async fn replicate(&self, name: &str, update: DeliveryUpdate) {
        let request = NotifyRequest::UpdateState(name.to_owned(), update);
        let send = |address: String| {
            let request = &request;
            async move {
                // A peer that misses this repeats messages after a takeover, with the same IDs.
                let _ =
                    rpc::call::<Self>(&self.deps.transport, &address, request, PEER_TIMEOUT).await;
            }
        };
        let peers = self.deps.cluster.peers();
        join_all(peers.into_iter().map(|peer| send(peer.address))).await;
    }

    /// Returns a channel's delivery state, merged from all reachable nodes.
    pub(super) async fn merged_state(self: &Arc<Self>, name: &str) -> Result<DeliveryState, Error> {
        let mut state = self.local_state(name).await?;
        let peers = self.deps.cluster.peers();
        let fetches = peers.into_iter().map(|peer| self.fetch_state(name, peer.address));
        for update in join_all(fetches).await.into_iter().flat_map(|fetched| fetched.pages) {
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
        let before = self.now() - PRUNE_AFTER_MS;

        // Alerts and risk levels have entries too, under keys that look like finding IDs.
        let mut existing = BTreeSet::new();
        let keep = |record: &ReplicatedFinding| existing.extend([record.id, ticket_key(record.id)]);
        self.deps.findings.for_each(keep).await;
        existing.extend(self.alerts().iter().map(Alert::key));
        // The channel has yet to be told if one of these was deleted.
        existing.extend(state.open_incidents().into_iter().map(incident_key));
        if let Some(snapshot) = self.assessed().await {
            let index = &snapshot.assessment.risk;
            let now = self.deps.clock.wall();
            existing.extend(index.scores(now).map(|(entity, _)| risk_key(entity)));
            existing.extend(index.renamed().map(|(address, _)| risk_key(&address)));

            let list = &snapshot.list;
            existing.extend(list.incidents.iter().map(|incident| incident_key(incident.id)));
            existing.extend(list.successors(state.sent_incidents()).into_keys().map(incident_key));
        }

        if state.prune(before, |id| existing.contains(&id)) {
            return self.replace(name, state).await;
        }
        Ok(state)
    }

    /// Returns a page of delivery state. All pages come from the snapshot taken for the first.
    pub(super) async fn page(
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

    pub(super) async fn fetch_state(&self, name: &str, address: String) -> FetchedState {
        let mut pages = Vec::new();
        let mut after = None;
        loop {
            let request = NotifyRequest::GetState(name.to_owned(), after);
            let call = rpc::call::<Self>(&self.deps.transport, &address, &request, PEER_TIMEOUT);
            let Ok(NotifyResponse::State(update)) = call.await else {
                return FetchedState { pages, is_complete: false };
            };

            after = update.findings.last().map(|(id, _)| *id);
            let is_last = update.findings.len() < PAGE_SIZE;
            pages.push(update);
            if is_last {
                return FetchedState { pages, is_complete: true };
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::delivery_state::{DeliveryEntry, FindingState};
    use crate::tests::TestNode;

    #[tokio::test(flavor = "multi_thread")]
    async fn pages_come_from_one_snapshot() {
        let node = TestNode::start().await;
        let notifier = Arc::clone(&node.service);
        let entry = DeliveryEntry {
            at: notifier.now(),
            notified_at: 1,
            state: FindingState::default(),
            incident: None,
        };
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
