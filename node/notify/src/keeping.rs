//! The notification service. It holds channel configuration and delivery state, and serves admin
//! requests.

use super::config::Config;
use super::limits::{FORGET_AFTER_MS, LOGGED, LOOK_EVERY, PAGE, PEER_TIME, TARGETS, TEST_TIME};
use super::message::{Ask, Noted, Outcome, Said, Status, View as TargetView};
use super::rounds::{Rounds, test};
use super::told::{Entry, News, State, Told};
use crate::adapters::notes::{Error, Notes};
use actors::losses::{Loss, Losses};
use actors::ports::Clock;
use actors::service::Service;
use cluster::fabric::{Caller, Fabric, Permission, Resource, Who};
use cluster::member::{Me, View};
use cluster::replication::Replication;
use cluster::topology::ClusterView;
use cluster::{BoxFuture, rpc};
use futures_util::future::join_all;
use pipeline::adapters::documents::{
    DocumentOwner, Documents, channel_document, is_channel_name, target_of,
};
use ractor::ActorProcessingErr;
use regions::control_log::ControlLog;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use text::time;
use threat::entity::hash_bytes;
use threat::{ThreatId, lock};
use tokio::sync::Notify;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{sleep, timeout};

/// The dependencies of a [`Notifier`].
pub struct Needs {
    pub fabric: Arc<Fabric>,
    /// The control log.
    pub view: View,
    pub me: Me,
    pub cluster: Arc<dyn ClusterView>,
    /// The replicated findings.
    pub threats: Arc<Replication>,
    /// The node's data directory.
    pub data: PathBuf,
    /// Counts dropped notifications.
    pub losses: Losses,
    pub clock: Arc<dyn Clock>,
}

/// Delivers findings to notification channels and serves requests about them.
pub struct Sinks {
    pub(super) needs: Needs,
    pub(super) notes: Notes,
    pub(super) statuses: Mutex<BTreeMap<String, Status>>,
    /// Delivery attempts since the start, by channel and outcome.
    pub(super) deliveries: Mutex<BTreeMap<String, BTreeMap<Outcome, u64>>>,
    /// Snapshots of delivery state that peers are reading page by page.
    asked: Mutex<BTreeMap<String, Arc<Told>>>,
    /// Signalled after a channel test, so that its pending notifications are retried immediately.
    pub(super) tested: Notify,
}

impl Sinks {
    pub fn new(needs: Needs) -> Arc<Self> {
        let notes = Notes::new(&needs.data);
        let (statuses, deliveries, asked) = Default::default();
        Arc::new(Self { needs, notes, statuses, deliveries, asked, tested: Notify::new() })
    }

    /// Returns a service that delivers notifications for the life of the node.
    pub fn service(self: &Arc<Self>) -> Service {
        let sinks = Arc::clone(self);
        Service::new("notify", move |_| {
            let sinks = Arc::clone(&sinks);
            Box::pin(async move { sinks.run().await })
        })
    }

    /// Runs one task per channel, following changes in the control log.
    async fn run(self: Arc<Self>) -> Result<(), ActorProcessingErr> {
        let Some(mut changes) = self.needs.view.changes() else {
            return std::future::pending().await;
        };
        let (mut tasks, mut running) = (JoinSet::new(), BTreeMap::<_, (_, AbortHandle)>::new());
        loop {
            changes.mark_unchanged();
            let named = self.named();
            running.retain(|name, (hash, task)| {
                let stays = named.get(name).is_some_and(|(known, _)| known == hash);
                if !stays {
                    task.abort();
                    lock(&self.statuses).remove(name);
                }
                stays
            });
            for (name, (hash, _)) in &named {
                if !running.contains_key(name)
                    && let Some(config) = self.config(name, hash)
                {
                    let task = tasks.spawn(Rounds::run(Arc::clone(&self), config));
                    running.insert(name.clone(), (hash.clone(), task));
                }
            }
            lock(&self.deliveries).retain(|name, _| named.contains_key(name));
            self.notes.keep(|name| named.contains_key(name));
            tokio::select! {
                changed = changes.changed() => if changed.is_err() {
                    // The node is shutting down.
                    return std::future::pending().await;
                },
                // A committed document takes a moment to arrive.
                () = sleep(LOOK_EVERY), if running.len() < named.len() => {}
                Some(ended) = tasks.join_next() => match ended {
                    Err(error) if error.is_panic() => return Err(error.into()),
                    _ => {}
                },
            }
        }
    }

    /// Returns the committed channels, each with its document's hash and author.
    pub(super) fn named(&self) -> BTreeMap<String, (String, String)> {
        let look = |log: &ControlLog| {
            let all = log.documents().all().iter();
            let targets = all.filter_map(|(name, document)| {
                let hash = blake3::Hash::from(document.hash).to_string();
                Some((target_of(name)?.to_owned(), (hash, document.by.to_string())))
            });
            targets.take(TARGETS).collect()
        };
        self.needs.view.read(look).unwrap_or_default()
    }

    /// Returns a channel's committed configuration, if its document is present and valid.
    fn config(&self, name: &str, hash: &str) -> Option<Config> {
        let text = Documents::open(&self.needs.data).text(&channel_document(name), hash)?;
        match Config::read(name, &text) {
            Ok(config) => Some(config),
            Err(reason) => {
                self.set(name, |status| status.problem = Some(reason));
                None
            }
        }
    }

    /// Returns whether this node delivers to a channel.
    pub(super) fn sends_to(&self, name: &str) -> bool {
        let cluster = &self.needs.cluster;
        let shard = hash_bytes(name.as_bytes()) % cluster.shards().max(1) as u64;
        cluster.owner(shard as usize).is_some_and(|owner| cluster.acts(owner.workload))
    }

    /// Updates a channel's status.
    pub(super) fn set(&self, name: &str, change: impl FnOnce(&mut Status)) {
        let mut statuses = lock(&self.statuses);
        let status = statuses.entry(name.to_owned()).or_default();
        status.node.clone_from(&self.needs.me.name);
        change(status);
    }

    /// Clears the status of a channel that has moved to another node.
    pub(super) fn left(&self, name: &str) {
        lock(&self.statuses).remove(name);
    }

    /// Appends to the delivery log.
    pub(super) fn log(&self, noted: &[Noted]) {
        if let Err(error) = self.notes.log(noted) {
            tracing::warn!("what became of messages is not noted: {error}");
        }
    }

    /// Returns the wall-clock time in milliseconds.
    pub(super) fn now(&self) -> i64 {
        self.needs.clock.wall().millis()
    }

    /// Prepares a channel before it is committed, by marking existing findings as delivered. A
    /// reconfigured channel keeps its pending notifications.
    ///
    /// # Errors
    /// Fails if there are too many channels or the state cannot be stored.
    async fn begin(self: &Arc<Self>, name: &str) -> Result<(), String> {
        let named = self.named();
        let known = named.get(name).map(|(hash, _)| self.config(name, hash));
        if known.is_none() && named.len() >= TARGETS {
            self.needs.losses.record(Loss::CommandOverLimit, 1);
            return Err(format!("a cluster has up to {TARGETS} targets: remove one first"));
        }
        let old = match known {
            None => None,
            Some(Some(config)) => Some(config.wanted),
            // The previous filter is unknown on this node.
            Some(None) => return Ok(()),
        };
        let (now, mut all) = (self.now(), Vec::new());
        let look = |record: &cluster::replication::Record| {
            if old.as_ref().is_none_or(|old| !old.filter.wants(record, old.least())) {
                all.push((record.id, Entry { at: now, said: 0, state: State::of(record) }));
            }
        };
        self.needs.threats.each(look).await;
        let (sinks, name, of) = (Arc::clone(self), name.to_owned(), name.to_owned());
        let news = News { threats: all, gone: None };
        let noted = self.on_disk(move |notes| notes.tell(&of, &news).map(|()| news.threats));
        let all = noted.await.map_err(|error| error.to_string())?;
        // No need to wait: the delivering node first merges the state of all nodes.
        tokio::spawn(async move {
            for page in all.chunks(PAGE) {
                sinks.tell_others(&name, News { threats: page.to_vec(), gone: None }).await;
            }
        });
        Ok(())
    }

    /// Runs `act` on the blocking thread pool.
    async fn on_disk<T: Send + 'static>(
        self: &Arc<Self>,
        act: impl FnOnce(&Notes) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let sinks = Arc::clone(self);
        tokio::task::spawn_blocking(move || act(&sinks.notes)).await?
    }

    /// Replicates a delivery state update to all peers, since any of them may take over the
    /// channel.
    pub(super) async fn tell_others(&self, name: &str, news: News) {
        let ask = Ask::Tell(name.to_owned(), news);
        let tell = |address: String| {
            let ask = &ask;
            async move {
                // A peer that misses this repeats some messages after a takeover, with the same
                // IDs.
                let _ = rpc::call::<Self>(&self.needs.fabric, &address, ask, PEER_TIME).await;
            }
        };
        let peers = self.needs.cluster.peers();
        join_all(peers.into_iter().map(|peer| tell(peer.address))).await;
    }

    /// Returns a channel's delivery state, merged from all reachable nodes.
    ///
    /// # Errors
    /// Fails if the local state cannot be read or written.
    pub(super) async fn told(self: &Arc<Self>, name: &str) -> Result<Told, Error> {
        let mut told = self.own(name).await?;
        let peers = self.needs.cluster.peers();
        let all = peers.into_iter().map(|peer| self.told_by(name, peer.address));
        for news in join_all(all).await.into_iter().flatten() {
            told.join(&news);
        }
        self.replace(name, told).await
    }

    async fn replace(self: &Arc<Self>, name: &str, told: Told) -> Result<Told, Error> {
        let name = name.to_owned();
        self.on_disk(move |notes| notes.replace(&name, &told).map(|()| told)).await
    }

    /// Returns this node's delivery state for a channel, pruned of deleted findings.
    async fn own(self: &Arc<Self>, name: &str) -> Result<Told, Error> {
        let of = name.to_owned();
        let mut told = self.on_disk(move |notes| notes.told(&of)).await?;
        let (mut there, before) = (BTreeSet::new(), self.now() - FORGET_AFTER_MS);
        self.needs.threats.each(|record| _ = there.insert(record.id)).await;
        if told.forget(before, |id| there.contains(&id)) {
            return self.replace(name, told).await;
        }
        Ok(told)
    }

    /// Returns one page of delivery state for a peer. All pages come from the snapshot taken for
    /// the first.
    async fn page(self: &Arc<Self>, name: String, after: Option<ThreatId>) -> Result<News, Error> {
        let known = after.and_then(|_| lock(&self.asked).get(&name).cloned());
        let told = match known {
            Some(told) => told,
            None => Arc::new(self.own(&name).await?),
        };
        let page = told.page(after, PAGE);
        let mut asked = lock(&self.asked);
        if page.threats.len() < PAGE {
            asked.remove(&name);
        } else {
            asked.insert(name, told);
        }
        Ok(page)
    }

    async fn told_by(&self, name: &str, address: String) -> Vec<News> {
        let (mut all, mut after) = (Vec::new(), None);
        loop {
            let ask = Ask::Told(name.to_owned(), after);
            let asked = rpc::call::<Self>(&self.needs.fabric, &address, &ask, PEER_TIME);
            let Ok(Said::Told(news)) = asked.await else { return all };
            let last: Option<ThreatId> = news.threats.last().map(|(id, _)| *id);
            let is_last = news.threats.len() < PAGE;
            all.push(news);
            if is_last {
                return all;
            }
            after = last;
        }
    }

    /// Handles a request about channels.
    async fn answer(self: &Arc<Self>, caller: &Caller, ask: Ask) -> Said {
        let is_node = matches!(caller.identity.who, Who::Node { .. });
        let failed = |error: Error| Said::Failed(error.to_string());
        match ask {
            Ask::List => Said::Targets(self.list()),
            Ask::Log => Said::Log(self.notes.logged(LOGGED)),
            Ask::Test(name) => self.test(&name).await,
            // A peer starts from the first page, once a day or on takeover.
            Ask::Told(name, after) if is_node => {
                self.page(name, after).await.map_or_else(failed, Said::Told)
            }
            Ask::Tell(name, news) if is_node && is_channel_name(&name) => {
                let told = self.on_disk(move |notes| notes.tell(&name, &news));
                told.await.map_or_else(failed, |()| Said::Done)
            }
            Ask::Told(..) | Ask::Tell(..) => Said::Failed("nodes ask that each other".into()),
        }
    }

    fn list(&self) -> Vec<TargetView> {
        let view = |(name, (hash, by)): (String, (String, String))| {
            let config = self.config(&name, &hash);
            let status = lock(&self.statuses).get(&name).cloned();
            match config {
                // The channel may have just moved to another node.
                Some(config) => {
                    TargetView::of(&config, &by, status.filter(|_| self.sends_to(&name)))
                }
                None => TargetView::unread(name, by, status),
            }
        };
        self.named().into_iter().map(view).collect()
    }

    async fn test(self: &Arc<Self>, name: &str) -> Said {
        if !self.sends_to(name) {
            return Said::Elsewhere;
        }
        let named = self.named();
        let Some(config) = named.get(name).and_then(|(hash, _)| self.config(name, hash)) else {
            return Said::Elsewhere;
        };
        let (sinks, name) = (Arc::clone(self), name.to_owned());
        let testing = tokio::spawn(async move {
            let tested = test(&sinks, &config).await;
            sinks.tested.notify_waiters();
            let outcome = if tested.is_ok() { Outcome::Sent } else { Outcome::Failed };
            let (at, node) = (time(sinks.needs.clock.wall()), sinks.needs.me.name.clone());
            let (id, what, why) = ("test".into(), "Test message".into(), tested.clone().err());
            sinks.log(&[Noted { at, target: name, node, id, what, outcome, why }]);
            tested
        });
        match timeout(TEST_TIME, testing).await {
            Ok(Ok(Ok(()))) => Said::Done,
            Ok(Ok(Err(reason))) => Said::Failed(reason),
            Ok(Err(_)) => Said::Failed("the test failed in this node".into()),
            Err(_) => Said::Failed("it is slow: `watchfire notify log` will say more soon".into()),
        }
    }
}

impl rpc::Service for Sinks {
    const NAME: &'static str = "notify";
    type Request = Ask;
    type Response = Said;

    fn permission(request: &Ask) -> Permission {
        match request {
            Ask::Test(_) => Permission::Write(Resource::Playbooks),
            _ => Permission::Read,
        }
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        request: Ask,
    ) -> BoxFuture<'_, Result<Said, rpc::Error>> {
        Box::pin(async move { Ok(self.answer(caller, request).await) })
    }
}

impl DocumentOwner for Sinks {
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
            Config::read(channel, text)?;
            self.begin(channel).await
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestNode;

    #[tokio::test(flavor = "multi_thread")]
    async fn what_was_told_is_read_once_for_all_its_pages() {
        let node = TestNode::start().await;
        let sinks = Arc::clone(&node.sinks);
        let entry = Entry { at: sinks.now(), said: 1, state: State::default() };
        let all: Vec<_> = (1..=2 * PAGE as u128 + 1).map(|id| (ThreatId(id), entry)).collect();
        sinks.notes.tell("soc", &News { threats: all.clone(), gone: None }).unwrap();
        let (mut pages, mut after) = (Vec::new(), None);
        while pages.len() < all.len() {
            let page = sinks.page("soc".into(), after).await.unwrap();
            after = page.threats.last().map(|(id, _)| *id);
            assert!(after.is_some(), "{} of {}", pages.len(), all.len());
            pages.extend(page.threats);
            sinks.notes.replace("soc", &Told::default()).unwrap();
        }
        assert_eq!(pages, all);
        assert!(lock(&sinks.asked).is_empty());
        node.end().await;
    }
}
