//! A node's incident service: files findings, serves readers and carries out actions.
//!
//! Every node derives the same incidents from its replica. Only the reachable node with the lowest
//! ID stores what it files, so each side of a partition has one such node. A person's action stores
//! it too. The records merge, so it does no harm if several nodes file at once.
//!
//! A *snapshot* is the state of all incidents.
//!
//! *Records* are the replicated facts about incidents, such as their findings, comments and
//! history.

mod adoption;
mod matches;
mod progress;
mod replication;
mod responses;
mod settled_reads;
mod settling;
mod snapshots;
pub use progress::IncidentProgress;

use crate::limits::{
    CLIENT_TIMEOUT, LIST_CHUNK_BYTES, MAX_CONCURRENT_UPDATES, MAX_RECORDS_PER_MESSAGE, TICK,
    TIMELINE_PAGE_BYTES,
};
use crate::message::encode_list;
use crate::replica::Replica;
use crate::settled::SettledStore;
use crate::{IncidentRequest, IncidentResponse, Outcome, RiskQuery};
use actors::detection::provider::ValueProvider;
use actors::ports::{Clock, ThreadMode};
use actors::service::{Service, observe_state};
use actors::supervise::Fatal;
use cluster::replication::{Replication, SettledFindings};
use cluster::topology::ClusterView;
use cluster::transport::{Caller, Permission, Resource, Transport};
use cluster::{BoxFuture, rpc};
use domain::{Severity, Text, Timestamp, lock};
use futures_util::future::try_join_all;
use incidents::investigation::Investigation;
use incidents::manual::{self, MAX_TITLE_CHARS};
use incidents::{
    Action, HistoryItem, IncidentId, IncidentRecord, Record, Snapshot, TriageStatus, Update,
};
use responses::ResponseFeed;
use rules::RuleSet;
use snapshots::{Latest, Tracked};
use std::collections::{BTreeMap, VecDeque};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;
use store::{Store, StoreView};

/// The encoded lists that are retained for readers who are between two chunks.
const RETAINED_LISTS: usize = 3;

/// The dependencies of an [`IncidentService`].
pub struct IncidentDeps {
    pub transport: Arc<Transport>,
    pub view: Arc<dyn ClusterView>,
    pub findings: Arc<Replication>,
    pub store: Arc<Store>,
    pub threads: ThreadMode,
    pub clock: Arc<dyn Clock>,
    /// The rules, for their attack chains.
    pub rules: Arc<dyn ValueProvider<RuleSet>>,
    pub settled: Arc<SettledStore>,
    /// An edge node settles nothing, because it may have yet to report the findings.
    pub is_edge: bool,
}

struct EncodedList {
    version: u64,
    bytes: Vec<u8>,
}

/// The incidents of one node.
pub struct IncidentService {
    deps: IncidentDeps,
    replica: Arc<Replica>,
    tracked: Arc<Mutex<Tracked>>,
    /// Held while a snapshot is built or an action is carried out.
    latest: tokio::sync::Mutex<Latest>,
    /// The latest snapshot and its cost, which can be read while an update holds `latest`.
    published: Mutex<Option<Arc<Snapshot>>>,
    last_cost: Mutex<Duration>,
    settled: Arc<SettledStore>,
    /// The settled incidents that the list still shows, the latest first.
    recent: Mutex<Vec<IncidentRecord>>,
    /// The time from which quiet periods count at the earliest.
    settling_since: OnceLock<Timestamp>,
    /// The incidents that settled before this time have expired, and are not adopted again.
    expired_before: Mutex<Timestamp>,
    applied_erasures: AtomicU64,
    encoded: Mutex<VecDeque<EncodedList>>,
    responses: OnceLock<ResponseFeed>,
}

impl IncidentService {
    /// Loads the stored records.
    pub fn open(deps: IncidentDeps) -> store::Result<Arc<Self>> {
        let replica = Replica::open(Arc::clone(&deps.store), deps.threads)?;
        let settled = Arc::clone(&deps.settled);
        deps.findings.set_settled(Arc::downgrade(&settled) as std::sync::Weak<dyn SettledFindings>);

        Ok(Arc::new(Self {
            deps,
            settled,
            recent: Mutex::default(),
            settling_since: OnceLock::new(),
            expired_before: Mutex::default(),
            replica: Arc::new(replica),
            tracked: Arc::default(),
            latest: tokio::sync::Mutex::default(),
            published: Mutex::default(),
            last_cost: Mutex::default(),
            applied_erasures: AtomicU64::new(0),
            encoded: Mutex::default(),
            responses: OnceLock::new(),
        }))
    }

    /// Sets the source of the playbook runs that the histories record.
    pub fn follow_responses(&self, feed: ResponseFeed) {
        self.responses.get_or_init(|| feed);
    }

    /// Returns the actor that files and replicates. It ends the node if the disk fails.
    pub fn service(self: &Arc<Self>) -> Service {
        let this = Arc::clone(self);
        let weak = Arc::downgrade(self);
        let count =
            move || Some(BTreeMap::from([("records", weak.upgrade()?.replica.read().len())]));

        Service::new("incidents", move |_| {
            let this = Arc::clone(&this);
            Box::pin(async move {
                let error = tokio::select! {
                    biased;
                    error = this.replica.failure() => error,
                    error = this.keep_filing() => error.to_string(),
                    error = replication::run(&this) => error.to_string(),
                    error = responses::run(&this) => error.to_string(),
                    error = settling::run(&this) => error.to_string(),
                };
                Err(Fatal(error).into())
            })
        })
        .with_observer(observe_state(count))
    }

    /// Applies the store's erasures to the comments and the settled incidents, and returns the
    /// number that changed.
    pub async fn erase(&self) -> Result<usize, rpc::Error> {
        let digest = self.deps.store.erasures().digest();
        let mut changed = self.replica.erase().await?;
        if self.applied_erasures() != digest {
            changed += self.on_disk(|settled, store| settled.erase(&store.erasures())).await?;
            lock(&self.recent).clear();
        }
        // Readers must not be served a snapshot from before.
        *self.latest.lock().await = Latest::default();
        *lock(&self.published) = None;
        self.applied_erasures.store(digest, Ordering::Release);
        Ok(changed)
    }

    /// Returns a digest of the erasures that every snapshot requested from now on reflects.
    pub fn applied_erasures(&self) -> u64 {
        self.applied_erasures.load(Ordering::Acquire)
    }

    /// Returns the comments and investigations that `erasures` would change.
    pub fn covered_records(&self, erasures: &erasure::Erasures) -> Vec<incidents::Record> {
        let records = self.replica.read();
        records
            .iter()
            .map(|(_, record)| record)
            .filter(|record| record.redacted(erasures).is_some())
            .cloned()
            .collect()
    }

    /// Returns whether this is the reachable node with the lowest ID, which stores what it files.
    pub fn is_filer(&self) -> bool {
        let view = &self.deps.view;
        view.live_peers().iter().all(|peer| peer.node > view.node_id())
    }

    /// Follows the findings even while nobody reads. Returns only on an error.
    async fn keep_filing(&self) -> rpc::Error {
        loop {
            tokio::time::sleep(TICK).await;
            if let Err(error) = self.background_snapshot().await {
                return error;
            }
        }
    }

    /// Carries out an action. It is on this node's disk when this returns.
    pub async fn act(
        &self,
        id: IncidentId,
        action: &Action,
        author: &Text,
    ) -> Result<Result<Outcome, incidents::Error>, rpc::Error> {
        let mut latest = self.latest.lock().await;
        let named = || std::iter::once(id).chain(action.other_incident());
        let settled: Vec<IncidentId> =
            named().filter_map(|id| self.settled.heads().leader(id)).collect();
        for id in &settled {
            self.thaw(*id).await?;
        }

        // The plan builds on the snapshot's filing, so that is stored on any node.
        let snapshot = self.update(&mut latest, true).await?;
        let leaders: Vec<IncidentId> =
            named().filter_map(|id| Some(snapshot.list.resolve(id)?.id)).collect();
        let selected = self.with_tracked(|tracked| tracked.tracker.select(leaders)).await?;

        let findings = &self.deps.findings;
        let stamp = findings.stamp().await;
        let mut effects = match selected.plan(id, action, author, stamp) {
            Ok(effects) => effects,
            Err(error) => return Ok(Err(error)),
        };
        // A thawed incident is open already, but would settle again without an entry by a person.
        if let Action::Update(Update { status: Some(TriageStatus::Open), .. }) = action
            && let Some(incident) = selected.list.resolve(id).filter(|_| !settled.is_empty())
        {
            let count = incident.findings().count() as u64;
            effects.records.push(Record::reopening(incident.id, stamp, author, count));
        }
        // The author's next read must show the action.
        latest.next_at = Duration::ZERO;
        let outcome = Outcome::of(&effects);
        // The records come first, so that the findings stay together if they are closed.
        self.replica.write(effects.records).await?;
        for batch in effects.findings.chunks(MAX_CONCURRENT_UPDATES) {
            let updates = batch.iter().map(|(id, update)| findings.apply_triage(*id, update));
            try_join_all(updates).await.map_err(rpc::Error::outcome_unknown)?;
        }
        Ok(Ok(outcome))
    }

    /// Notes the number of the ticket that a notification channel has opened for an incident.
    pub async fn note_ticket(
        &self,
        id: IncidentId,
        channel: Text,
        number: Text,
    ) -> Result<(), rpc::Error> {
        let stamp = self.deps.findings.stamp().await;
        self.replica.write(vec![Record::ticket(id, stamp, channel, number)]).await
    }

    /// Stores new investigations together, each in place of the one that its incident has.
    pub async fn note_investigations(
        &self,
        results: Vec<(&IncidentRecord, Investigation)>,
    ) -> Result<(), rpc::Error> {
        let now = self.deps.findings.stamp().await;
        let record = |(incident, result): (&IncidentRecord, Investigation)| {
            let earlier = incident.investigation.as_ref();
            let stamp = earlier.map_or(now, |earlier| incidents::after(now, earlier.stamp));
            Record::investigation(incident.id, stamp, result)
        };
        self.replica.write(results.into_iter().map(record).collect()).await
    }

    /// Opens an incident by hand. Incidents consist of findings, so this adds one with the title.
    async fn open_incident(
        &self,
        title: &str,
        severity: Severity,
    ) -> Result<IncidentId, rpc::Error> {
        let finding =
            manual::finding(title, severity, self.deps.clock.wall()).ok_or_else(|| {
                rpc::Error::rejected(format!("a title must have 1 to {MAX_TITLE_CHARS} characters"))
            })?;
        let id = finding.id;
        self.deps.findings.merge(vec![finding]).await.map_err(rpc::Error::outcome_unknown)?;

        let snapshot = self.update(&mut *self.latest.lock().await, self.is_filer()).await?;
        let incident = snapshot.list.of_finding(id).map(|incident| incident.id);
        incident.ok_or_else(|| rpc::Error::rejected("an erasure covers this title; choose another"))
    }

    /// Returns a piece of an encoded list, unless newer lists have displaced it.
    fn chunk(&self, version: u64, offset: u64) -> IncidentResponse {
        let encoded = lock(&self.encoded);
        let list = encoded.iter().find(|list| list.version == version);
        let Some(list) = list else { return IncidentResponse::Expired };
        let Some(rest) = list.bytes.get(offset as usize..) else {
            return IncidentResponse::Expired;
        };

        let bytes = rest[..rest.len().min(LIST_CHUNK_BYTES)].to_vec();
        IncidentResponse::Chunk { version, total: list.bytes.len() as u64, bytes }
    }

    /// Returns the first chunk of the list, and keeps its encoding for the further ones.
    /// `known` is the version that the caller already has.
    async fn list(&self, known: Option<u64>) -> Result<IncidentResponse, rpc::Error> {
        let snapshot = self.snapshot().await?;
        let version = snapshot.list.version;
        if known == Some(version) {
            return Ok(IncidentResponse::Unchanged);
        }
        if let chunk @ IncidentResponse::Chunk { .. } = self.chunk(version, 0) {
            return Ok(chunk);
        }

        let bytes = encode_list(&snapshot.list.incidents).map_err(rpc::Error::malformed)?;
        {
            let mut encoded = lock(&self.encoded);
            encoded.push_front(EncodedList { version, bytes });
            encoded.truncate(RETAINED_LISTS);
        }
        Ok(self.chunk(version, 0))
    }

    /// Returns one page of an incident's history, after its first `offset` items.
    async fn history_page(
        &self,
        id: IncidentId,
        offset: u64,
    ) -> Result<IncidentResponse, rpc::Error> {
        let Some(history) = self.history(id).await? else {
            return Ok(IncidentResponse::Refused(incidents::Error::UnknownIncident(id)));
        };
        let rest = history.into_iter().skip(offset as usize);
        Ok(IncidentResponse::History(rest.take(MAX_RECORDS_PER_MESSAGE).collect()))
    }

    /// Returns the history of the incident that `id` resolves to, if there is one.
    pub async fn history(&self, id: IncidentId) -> Result<Option<Vec<HistoryItem>>, rpc::Error> {
        if let Some(history) = self.settled_history(id).await? {
            return Ok(Some(history));
        }
        let Some(leader) = self.snapshot().await?.list.resolve(id).map(|own| own.id) else {
            return Ok(None);
        };

        let selected = self.with_tracked(move |own| own.tracker.select([leader])).await?;
        // A merge may have followed the snapshot.
        let leader = selected.list.resolve(leader).map_or(leader, |own| own.id);
        Ok(Some(selected.history(leader)))
    }

    async fn risk(&self, query: RiskQuery) -> Result<IncidentResponse, rpc::Error> {
        // Access gateways query risk so often that even cheap updates must be paced.
        let snapshot = self.background_snapshot().await?;
        let now = self.deps.clock.wall();
        let run = move |tracked: &mut Tracked| match &query {
            RiskQuery::Entity { name, .. } => query.run(&tracked.tracker.risk_index_for(name, now)),
            RiskQuery::Top { .. } => query.run(&snapshot.assessment.risk),
        };
        self.with_tracked(run).await.map(IncidentResponse::Risk)
    }

    async fn read_store<T: Send + 'static>(
        &self,
        read: impl FnOnce(StoreView) -> store::Result<T> + Send + 'static,
    ) -> Result<T, rpc::Error> {
        self.on_disk(|_, store| read(store.view()?)).await
    }

    async fn respond(
        &self,
        caller: &Caller,
        request: IncidentRequest,
    ) -> Result<IncidentResponse, rpc::Error> {
        let operator = caller.operator().map(Text::from);
        match request {
            IncidentRequest::List { known } => self.list(known).await,
            IncidentRequest::Chunk { version, offset } => Ok(self.chunk(version, offset)),
            IncidentRequest::History { id, offset } => self.history_page(id, offset).await,
            IncidentRequest::Act { id, action, author } => {
                let author = operator.or(author).unwrap_or_default();
                let outcome = self.act(id, &action, &author).await?;
                Ok(outcome.map_or_else(IncidentResponse::Refused, IncidentResponse::Acted))
            }
            IncidentRequest::Risk(query) => self.risk(query).await,
            IncidentRequest::Timeline { findings, after, .. } => {
                let read = move |view: StoreView| {
                    view.timeline_page(&findings, after, TIMELINE_PAGE_BYTES)
                };
                self.read_store(read).await.map(IncidentResponse::Timeline)
            }
            IncidentRequest::Steps(findings) => self.respond_with_steps(findings).await,
            IncidentRequest::Investigation(id) => {
                Ok(IncidentResponse::Investigation(self.snapshot().await?.list.investigation(id)))
            }
            IncidentRequest::SettledList { .. }
            | IncidentRequest::SettledSummary(_)
            | IncidentRequest::SearchSettled(_)
            | IncidentRequest::SettledDays
            | IncidentRequest::SettledHeads { .. }
            | IncidentRequest::FetchSettled { .. } => self.respond_about_settled(request).await,
            // Operators may not send any of the requests below.
            _ if operator.is_some() => {
                Err(rpc::Error::rejected("only nodes may send this request"))
            }
            IncidentRequest::Open { title, severity } => {
                self.open_incident(&title, severity).await.map(IncidentResponse::Opened)
            }
            IncidentRequest::Compare(digests) => {
                Ok(IncidentResponse::Buckets(self.replica.compare(&digests)))
            }
            IncidentRequest::Store(records) => {
                self.replica.receive(records).await.map(|()| IncidentResponse::Stored)
            }
        }
    }
}

impl rpc::Service for IncidentService {
    const NAME: &'static str = "incidents";
    const TIME_LIMIT: Option<Duration> = Some(CLIENT_TIMEOUT);
    type Request = IncidentRequest;
    type Response = IncidentResponse;

    fn permission(request: &IncidentRequest) -> Permission {
        match request {
            // Deleting another user's comment takes an administrator.
            IncidentRequest::Act { action: Action::EditComment { is_admin: true, .. }, .. } => {
                Permission::Write(Resource::People)
            }
            IncidentRequest::Act { .. } | IncidentRequest::Open { .. } => {
                Permission::Write(Resource::Threats)
            }
            IncidentRequest::Timeline { .. } => Permission::Search,
            IncidentRequest::List { .. }
            | IncidentRequest::Chunk { .. }
            | IncidentRequest::History { .. }
            | IncidentRequest::Compare(_)
            | IncidentRequest::Store(_)
            | IncidentRequest::Steps(_)
            | IncidentRequest::Investigation(_)
            | IncidentRequest::SettledList { .. }
            | IncidentRequest::SettledSummary(_)
            | IncidentRequest::SearchSettled(_)
            | IncidentRequest::SettledDays
            | IncidentRequest::SettledHeads { .. }
            | IncidentRequest::FetchSettled { .. }
            | IncidentRequest::Risk(_) => Permission::Read,
            IncidentRequest::Retired1(never)
            | IncidentRequest::Retired2(never)
            | IncidentRequest::Retired3(never)
            | IncidentRequest::Retired4(never)
            | IncidentRequest::Retired5(never)
            | IncidentRequest::Retired6(never) => match *never {},
        }
    }

    fn is_export(request: &IncidentRequest) -> bool {
        matches!(request, IncidentRequest::Timeline { .. })
    }

    fn audit(request: &IncidentRequest) -> Option<String> {
        match request {
            IncidentRequest::Act { id, action, .. } => {
                Some(format!("ChangeIncident {}", action.describe(*id)))
            }
            IncidentRequest::Timeline { id, after: None, .. } => {
                Some(format!("ExportTimeline export the timeline of {id}"))
            }
            // The caller chooses where a page starts, and need not ask for the first.
            IncidentRequest::Timeline { id, after: Some(_), .. } => {
                Some(format!("ExportTimeline export more of the timeline of {id}"))
            }
            _ => None,
        }
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        request: IncidentRequest,
    ) -> BoxFuture<'_, Result<IncidentResponse, rpc::Error>> {
        Box::pin(async move { self.respond(caller, request).await })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_page_of_a_timeline_is_audited() {
        for after in [None, Some(domain::timeline::Match::default().key())] {
            let request =
                IncidentRequest::Timeline { id: IncidentId::MAX, findings: Vec::new(), after };
            assert!(<IncidentService as rpc::Service>::audit(&request).is_some());
        }
    }
}
