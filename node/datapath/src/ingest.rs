//! Ingests the bytes of a source: decodes them, forwards the events to the owners of their
//! entities, and acknowledges once all have verdicts.
//!
//! Ingest is stateless: responses carry the source position, so a sender can continue at any node.

mod multi_source;

use super::engine::{Admission, Engine};
use super::lane::call_encoded;
use super::limits::{
    APPEND_TIMEOUT, MAX_APPEND_BYTES, MAX_APPEND_WEIGHT, MAX_PARTS_IN_FLIGHT, MAX_RECORD_BYTES,
    MAX_SOURCE_NAME_BYTES, MAX_SOURCES_PER_REQUEST, RETRY_DELAY,
};
use super::message::{self, AppendOutcome, DataResponse, Durability, Share, encode_part};
use super::split::{Portion, Route, group_by_part, parts, split};
use crate::accounting::{IngestStats, Tally};
use crate::client::decoder;
use actors::detection::provider::ValueProvider;
use cluster::topology::{ClusterView, Owner};
use cluster::trace;
use cluster::transport::Transport;
use detection::rules::RuleSet;
use domain::{EventBatch, Text, lock};
use parsers::{Checkpoint, Decoder, DecoderOptions};
use pipeline::recognition::UntypedCounts;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tracing::{Instrument as _, Span, info_span};

/// Decodes sources and routes their events.
pub struct Ingest {
    pub engine: Engine,
    pub transport: Arc<Transport>,
    pub view: Arc<dyn ClusterView>,
    pub stats: Arc<IngestStats>,
    /// The rules, which decide whether a program's records are supported.
    pub rules: Arc<dyn ValueProvider<RuleSet>>,
    /// Limits the unanswered messages per owner.
    pub in_flight: Mutex<BTreeMap<u64, Arc<Semaphore>>>,
}

pub struct AppendRequest {
    pub source: Text,
    pub durability: Durability,
    pub options: DecoderOptions,
    /// The position returned by the previous response.
    pub at: Option<Box<Checkpoint>>,
    /// Whether these are the source's final bytes.
    pub last: bool,
}

struct Decoded {
    decoder: Decoder,
    /// Each batch with its start offset.
    batches: Vec<(EventBatch, u64)>,
    /// The total weight. Decoding stops once it reaches [`MAX_APPEND_WEIGHT`].
    weight: usize,
    /// The decoder's rejections, which may reach beyond the last batch.
    rejections: Vec<(u64, parsers::Error)>,
}

impl Decoded {
    fn decode(
        mut options: DecoderOptions,
        at: Option<&Checkpoint>,
        bytes: &[u8],
        last: bool,
    ) -> Self {
        options.max_record_bytes = options.max_record_bytes.min(MAX_RECORD_BYTES);
        options.batch_events = options.batch_events.min(domain::limits::MAX_BATCH_EVENTS);
        let mut decoder = decoder(&options, at);
        decoder.list_rejections();
        decoder.push(bytes);
        if last {
            decoder.finish();
        }
        // If a full request does not complete a record, no request will, so flush.
        let flush = last || bytes.len() == MAX_APPEND_BYTES;
        let (mut batches, mut weight) = (Vec::new(), 0);
        let mut start = at.map_or(0, |at| at.offset);
        while weight < MAX_APPEND_WEIGHT
            && let Some(batch) = decoder.next_batch(flush)
        {
            let end = batch.end_offset;
            weight += batch.events.iter().map(parsers::weight).sum::<usize>();
            batches.push((batch, start));
            start = end;
        }
        let rejections = decoder.take_rejections();
        Self { decoder, batches, weight, rejections }
    }

    /// Counts the records of the batches. The sender repeats those behind the last batch.
    fn tally(&self, rules: &RuleSet) -> Tally {
        let (mut tally, mut kinds, mut events) = (Tally::default(), UntypedCounts::default(), 0);
        let counts = self.decoder.counts();
        let behind = counts.quarantined - self.decoder.checkpoint().counts.quarantined;
        for (_, error) in &self.rejections[..self.rejections.len() - behind as usize] {
            tally.reject(error.into(), 1, || error.to_string());
        }
        for (batch, _) in &self.batches {
            kinds.observe(batch);
            events += batch.events.len() as u64;
        }
        tally.set_events(events, &kinds, rules);
        tally
    }
}

/// Validates the source names of one request: length, count and uniqueness.
pub(super) fn check_names<'a>(names: impl Iterator<Item = &'a Text>) -> Result<(), String> {
    let mut seen = BTreeSet::new();
    for name in names {
        if name.is_empty() || name.len() > MAX_SOURCE_NAME_BYTES {
            return Err(format!("a source name must be 1 to {MAX_SOURCE_NAME_BYTES} bytes long"));
        }
        if !seen.insert(name) || seen.len() > MAX_SOURCES_PER_REQUEST {
            let reason =
                format!("a request allows up to {MAX_SOURCES_PER_REQUEST} distinct sources");
            return Err(reason);
        }
    }
    Ok(())
}

impl Ingest {
    /// Decodes `bytes`, has the events analyzed, and returns the position up to which all have
    /// verdicts. The records are counted under the name `sender`.
    pub async fn append(
        self: &Arc<Self>,
        sender: &str,
        append: AppendRequest,
        bytes: &[u8],
    ) -> DataResponse {
        let AppendRequest { source, durability, options, at, last } = append;
        if let Err(reason) = check_names([&source].into_iter()) {
            return DataResponse::Refused(reason);
        }
        if bytes.len() > MAX_APPEND_BYTES {
            let reason = format!("the request exceeds the limit of {MAX_APPEND_BYTES} bytes");
            return DataResponse::Refused(reason);
        }
        let decoded = Decoded::decode(options, at.as_deref(), bytes, last);
        let analyzed_by = match self.analyze(&source, durability, &decoded.batches).await {
            Ok(analyzed_by) => analyzed_by,
            Err(reason) => {
                return DataResponse::Appended(Box::new(unacknowledged(at.map(|at| *at), reason)));
            }
        };
        self.stats.quality.observe_log(sender, &source, &decoded.batches);
        self.stats.record(sender, &decoded.tally(&self.rules.current()));
        let mut appended = acknowledged(&decoded.decoder, analyzed_by);
        // Without a reason, the sender would treat a source's final bytes as acknowledged.
        let more = || "request partly processed; resend the remaining records".into();
        appended.retry_reason = (decoded.weight >= MAX_APPEND_WEIGHT).then(more);
        DataResponse::Appended(Box::new(appended))
    }

    /// Sends batches to the owners of their events, and returns the number of events by owner.
    /// Returns the reason if some events still lack a verdict after [`APPEND_TIMEOUT`].
    pub async fn analyze(
        self: &Arc<Self>,
        source: &Text,
        durability: Durability,
        batches: &[(EventBatch, u64)],
    ) -> Result<BTreeMap<u64, u64>, String> {
        let (delivery, span) =
            (Delivery::new(self, source, durability), ingest_span(batches.iter()));
        if timeout(APPEND_TIMEOUT, delivery.run(batches)).instrument(span.clone()).await.is_err() {
            let reasons = delivery.reasons();
            trace::record_error(&span, &reasons);
            return Err(reasons);
        }
        Ok(std::mem::take(&mut *lock(&delivery.analyzed)))
    }

    fn permits_for(&self, node: u64) -> Arc<Semaphore> {
        let mut by_node = lock(&self.in_flight);
        let permits =
            by_node.entry(node).or_insert_with(|| Arc::new(Semaphore::new(MAX_PARTS_IN_FLIGHT)));
        Arc::clone(permits)
    }

    pub async fn analyze_locally(
        &self,
        durability: Durability,
        shares: Vec<Share>,
    ) -> DataResponse {
        let events =
            || shares.iter().flat_map(|it| &it.1).map(|it| it.events.len() as i64).sum::<i64>();
        let span =
            trace::child_span(|| info_span!(target: trace::TARGET, "analyze", events = events()));
        let response = self.submit_and_wait(durability, shares).instrument(span.clone()).await;
        if let DataResponse::Retry(reason) | DataResponse::Refused(reason) = &response {
            trace::record_error(&span, reason);
        }
        response
    }

    async fn submit_and_wait(&self, durability: Durability, shares: Vec<Share>) -> DataResponse {
        let all = match self.engine.submit(durability, shares).await {
            Admission::Accepted(all) => all,
            Admission::NotOwner => return DataResponse::NotOwner,
            Admission::Refused(reason) => return DataResponse::Refused(reason),
        };
        for done in all {
            if let Err(reason) = done.await.unwrap_or(Err("this node is shutting down".into())) {
                return DataResponse::Retry(reason);
            }
        }
        DataResponse::Analyzed
    }

    async fn send_to_owner(
        &self,
        owner: &Owner,
        durability: Durability,
        message: OwnerMessage,
    ) -> Result<(), String> {
        let response = match message {
            OwnerMessage::Local(shares) => self.analyze_locally(durability, shares).await,
            OwnerMessage::Remote(body) => {
                let permits = self.permits_for(owner.node);
                // The semaphore is never closed.
                let _permit = permits.acquire().await.map_err(|e| e.to_string())?;
                call_encoded(&self.transport, &owner.address, owner.node, body, APPEND_TIMEOUT)
                    .await?
            }
        };
        match response {
            DataResponse::Analyzed => Ok(()),
            DataResponse::Retry(reason) | DataResponse::Refused(reason) => Err(reason),
            DataResponse::NotOwner => Err("that node does not currently own these events".into()),
            other => Err(format!("unexpected response: {other:?}")),
        }
    }
}

fn ingest_span<'a>(batches: impl Iterator<Item = &'a (EventBatch, u64)>) -> Span {
    let events: usize = batches.map(|(batch, _)| batch.events.len()).sum();
    // A sender that follows a quiet log would otherwise start a trace with each poll.
    match events {
        0 => Span::none(),
        _ => info_span!(target: trace::TARGET, "ingest", events = events as i64),
    }
}

fn unacknowledged(before: Option<Checkpoint>, reason: String) -> AppendOutcome {
    let counts = before.as_ref().map(|at| at.counts).unwrap_or_default();
    let (quarantined, analyzed_by) = (Vec::new(), Vec::new());
    AppendOutcome { at: before, counts, quarantined, analyzed_by, retry_reason: Some(reason) }
}

fn acknowledged(decoder: &Decoder, analyzed_by: BTreeMap<u64, u64>) -> AppendOutcome {
    let at = decoder.checkpoint().clone();
    AppendOutcome {
        counts: at.counts,
        at: Some(at),
        quarantined: message::quarantine_samples(decoder),
        analyzed_by: analyzed_by.into_iter().collect(),
        retry_reason: None,
    }
}

enum OwnerMessage {
    Local(Vec<Share>),
    Remote(Vec<u8>),
}

fn share(source: &Text, portions: &[Portion<'_>]) -> Share {
    (source.clone(), portions.iter().map(Portion::to_batch).collect())
}

/// Groups the events of `batches` by owning node, or returns the first shard that has no owner.
fn portions<'a>(
    batches: &'a [(EventBatch, u64)],
    routes: &[Route],
) -> Result<BTreeMap<u64, Vec<Portion<'a>>>, usize> {
    let mut portions: BTreeMap<u64, Vec<Portion<'a>>> = BTreeMap::new();
    for (batch, start) in batches {
        for (node, portion) in split(batch, *start, routes)? {
            portions.entry(node).or_default().push(portion);
        }
    }
    Ok(portions)
}

struct Delivery<'a> {
    ingest: &'a Arc<Ingest>,
    source: &'a Text,
    durability: Durability,
    analyzed: Mutex<BTreeMap<u64, u64>>,
    reasons: Mutex<BTreeMap<String, String>>,
}

impl<'a> Delivery<'a> {
    fn new(ingest: &'a Arc<Ingest>, source: &'a Text, durability: Durability) -> Self {
        let (analyzed, reasons) = Default::default();
        Self { ingest, source, durability, analyzed, reasons }
    }

    /// Retries until all events have verdicts with the requested durability.
    async fn run(&self, batches: &[(EventBatch, u64)]) {
        let shards = self.ingest.view.shards();
        let mut pending: Vec<bool> = vec![true; shards];
        let parts = parts(batches);
        loop {
            let owners = self.ingest.view.owners();
            let route = |shard: usize| match &owners[shard] {
                _ if !pending[shard] => Route::Done,
                Some(owner) => Route::To(owner.node),
                None => Route::Unowned,
            };
            let routes: Vec<Route> = (0..shards).map(route).collect();
            let failed = match portions(batches, &routes) {
                Ok(portions) => self.send_portions(portions, &parts, &owners).await,
                Err(shard) => {
                    let reason = "no node is assigned to analyze these events".to_owned();
                    self.record_failure(format!("shard {shard}"), reason);
                    None
                }
            };
            if let Some(failed) = failed {
                if failed.is_empty() {
                    return;
                }
                for (shard, owner) in owners.iter().enumerate() {
                    pending[shard] &= owner.as_ref().is_some_and(|o| failed.contains(&o.node));
                }
            }
            sleep(RETRY_DELAY).await;
        }
    }

    /// Sends each owner its portions and returns the nodes that failed, or `None` if a task did.
    async fn send_portions(
        &self,
        portions: BTreeMap<u64, Vec<Portion<'_>>>,
        parts: &[(u64, u64)],
        owners: &[Option<Owner>],
    ) -> Option<BTreeSet<u64>> {
        let (mut tasks, mut failed) = (JoinSet::new(), BTreeSet::new());
        for (node, portions) in portions {
            let Some(owner) = owners.iter().flatten().find(|o| o.node == node) else { continue };
            let owner = owner.clone();
            let (ingest, durability) = (Arc::clone(self.ingest), self.durability);
            let messages = match self.messages(node, portions, parts) {
                Ok(messages) => messages,
                Err(error) => {
                    self.record_failure(format!("node {node}"), error.to_string());
                    failed.insert(node);
                    continue;
                }
            };
            let send = async move {
                let mut events = 0;
                // Send sequentially, so that a source's events are analyzed in order.
                for (count, message) in messages {
                    if let Err(reason) = ingest.send_to_owner(&owner, durability, message).await {
                        return (node, Err(reason));
                    }
                    events += count as u64;
                }
                (node, Ok(events))
            };
            tasks.spawn(send.in_current_span());
        }
        while let Some(result) = tasks.join_next().await {
            match result {
                Ok((node, Ok(events))) => *lock(&self.analyzed).entry(node).or_default() += events,
                Ok((node, Err(reason))) => {
                    self.record_failure(format!("node {node}"), reason);
                    failed.insert(node);
                }
                // The outcome is unknown, so retry everything.
                Err(_) => return None,
            }
        }
        Some(failed)
    }

    /// Builds the messages for an owner, each with its event count.
    fn messages(
        &self,
        node: u64,
        portions: Vec<Portion<'_>>,
        parts: &[(u64, u64)],
    ) -> Result<Vec<(usize, OwnerMessage)>, message::Error> {
        let is_local = node == self.ingest.view.node_id();
        let message = |portions: Vec<Portion<'_>>| {
            let count = portions.iter().map(Portion::len).sum();
            let message = if is_local {
                OwnerMessage::Local(vec![share(self.source, &portions)])
            } else {
                OwnerMessage::Remote(encode_part(self.source, self.durability, &portions)?)
            };
            Ok((count, message))
        };
        group_by_part(portions, parts).into_iter().map(message).collect()
    }

    fn record_failure(&self, target: String, reason: String) {
        lock(&self.reasons).insert(target, reason);
    }

    fn reasons(&self) -> String {
        let reasons = lock(&self.reasons);
        if reasons.is_empty() {
            return "timed out waiting for the nodes that analyze these events".into();
        }
        let all = reasons.iter().map(|(target, reason)| format!("{target}: {reason}"));
        all.collect::<Vec<_>>().join("; ")
    }
}
