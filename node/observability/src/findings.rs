//! Connects a finding to the trace of the records that last changed it.
//!
//! Notifications and playbooks follow the replicated findings, often on another node, so no request
//! carries a context to them. The node that analyzed the records therefore announces the context to
//! its peers. If an announcement is lost, the work that follows starts its own trace.

use cluster::replication::{ReplicatedFinding, Replication};
use cluster::topology::ClusterView;
use cluster::trace::{self, TraceContext};
use cluster::transport::{Caller, Permission, Transport};
use cluster::{BoxFuture, rpc};
use domain::{FindingId, lock};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;
use tracing::{Span, info_span};

/// The findings whose context is remembered. Most are delivered within seconds.
const MAX_FINDINGS: usize = 4_096;

const ANNOUNCE_TIMEOUT: Duration = Duration::from_secs(1);

/// A source and an offset in it, up to which a finding has counted records.
type Position = (u64, u64);

/// The findings that a traced request has changed.
#[derive(Clone, Serialize, Deserialize)]
pub struct Announcement {
    context: TraceContext,
    findings: Vec<(FindingId, Position)>,
}

impl rpc::JsonMessage for Announcement {}

/// The trace that last changed a finding.
struct TracedChange {
    context: TraceContext,
    /// The position whose publication on this node is still to be traced.
    pending: Option<Position>,
}

#[derive(Default)]
struct Contexts {
    by_finding: BTreeMap<FindingId, TracedChange>,
    oldest_first: VecDeque<FindingId>,
}

/// The trace contexts of recently changed findings. The default has no peers.
#[derive(Default)]
pub struct FindingTraces {
    contexts: Mutex<Contexts>,
    findings: Weak<Replication>,
    peers: Option<(Arc<Transport>, Arc<dyn ClusterView>)>,
}

impl FindingTraces {
    pub fn new(
        findings: &Arc<Replication>,
        transport: Arc<Transport>,
        cluster: Arc<dyn ClusterView>,
    ) -> Self {
        Self {
            contexts: Mutex::default(),
            findings: Arc::downgrade(findings),
            peers: Some((transport, cluster)),
        }
    }

    /// Records on all nodes that the span `context` is about to change these findings.
    pub fn announce(&self, context: TraceContext, records: &[ReplicatedFinding]) {
        let position = |record: &ReplicatedFinding| {
            let count = record.counts().last()?;
            Some((record.id, (count.source, count.offset)))
        };
        let findings: Vec<_> = records.iter().filter_map(position).take(MAX_FINDINGS).collect();
        if findings.is_empty() || !context.is_sampled {
            return;
        }

        let announcement = Announcement { context, findings };
        self.remember(&announcement);

        let Some((transport, cluster)) = &self.peers else { return };
        for peer in cluster.peers() {
            let transport = Arc::clone(transport);
            let announcement = announcement.clone();
            platform::task::spawn(async move {
                let call =
                    rpc::call::<Self>(&transport, &peer.address, &announcement, ANNOUNCE_TIMEOUT);
                let _lost = call.await;
            });
        }
    }

    /// Stores the trace of each announced finding, and forgets the oldest beyond `MAX_FINDINGS`.
    fn remember(&self, Announcement { context, findings }: &Announcement) {
        let mut contexts = lock(&self.contexts);
        for &(id, position) in findings.iter().take(MAX_FINDINGS) {
            let change = TracedChange { context: *context, pending: Some(position) };
            if contexts.by_finding.insert(id, change).is_none() {
                contexts.oldest_first.push_back(id);
            }
            if contexts.oldest_first.len() > MAX_FINDINGS
                && let Some(oldest) = contexts.oldest_first.pop_front()
            {
                contexts.by_finding.remove(&oldest);
            }
        }
    }

    /// Emits a `publish` span for each announced change that these findings contain.
    pub fn on_published(&self, records: &[ReplicatedFinding]) {
        let mut contexts = lock(&self.contexts);
        for record in records {
            let Some(TracedChange { context, pending }) = contexts.by_finding.get_mut(&record.id)
            else {
                continue;
            };
            let is_contained = |&mut (source, offset): &mut Position| {
                record.counts().iter().any(|count| count.source == source && count.offset >= offset)
            };
            if pending.take_if(is_contained).is_some() {
                let id = record.id;
                let class = record.class.name();
                context.adopt(info_span!(
                    target: trace::TARGET, "publish", finding.id = %id, finding.class = class
                ));
            }
        }
    }

    /// Makes `span` a child of the first known trace of `findings`, and links it to the others.
    pub fn adopt(&self, span: Span, findings: impl IntoIterator<Item = FindingId>) -> Span {
        let contexts = lock(&self.contexts);
        let mut known =
            findings.into_iter().filter_map(|id| Some(contexts.by_finding.get(&id)?.context));
        let Some(parent) = known.next() else { return span };

        let span = parent.adopt(span);
        for other in known.filter(|other| *other != parent) {
            other.link_from(&span);
        }
        span
    }
}

/// Receives the announcements of peers. They get an empty response and no audit entry.
impl rpc::Service for FindingTraces {
    const NAME: &'static str = "traces";
    type Request = Announcement;
    type Response = Vec<u8>;

    fn permission(_: &Self::Request) -> Permission {
        Permission::Read
    }

    fn audit(_: &Self::Request) -> Option<String> {
        None
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        announcement: Announcement,
    ) -> BoxFuture<'_, Result<Vec<u8>, rpc::Error>> {
        Box::pin(async move {
            if caller.operator().is_some() {
                return Err(rpc::Error::rejected("only nodes may announce traces"));
            }
            self.remember(&announcement);

            // The findings may have arrived first.
            let replica = self.findings.upgrade();
            let stored =
                announcement.findings.iter().filter_map(|(id, _)| replica.as_ref()?.get(*id));
            self.on_published(&stored.collect::<Vec<_>>());
            Ok(Vec::new())
        })
    }
}
