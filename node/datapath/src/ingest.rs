//! Ingests the bytes of a source: decodes them, forwards the events to the owners of their
//! entities, and acknowledges once all have verdicts.
//!
//! Ingest is stateless between requests. The source position is returned in the response, so the
//! sender can continue at any node.

mod together;

use super::engine::{Answer, Engine};
use super::limits::{
    AGAIN, APPEND_BYTES, APPEND_TIME, APPEND_WEIGHT, LOGS_TOGETHER, PARTS_IN_FLIGHT, RECORD_BYTES,
    SOURCE_BYTES,
};
use super::message::{self, Appended, DataResponse, Durability, Share, decode_told, encode_part};
use super::split::{Portion, Route, messages, parts, split};
use crate::accounting::{IngestStats, Tally};
use crate::traces::{Followed, Step, Traces};
use actors::detection::current::Current;
use cluster::fabric::{Fabric, Lane};
use cluster::topology::{ClusterView, Owner};
use detection::rules::RuleSet;
use intake::{Checkpoint, Decoder, Options};
use pipeline::recognition::Kinds;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use threat::{EventBatch, SourceId, Text, Timestamp, lock};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

/// Decodes sources and routes their events.
pub struct Ingest {
    pub engine: Engine,
    pub fabric: Arc<Fabric>,
    pub view: Arc<dyn ClusterView>,
    pub traces: Traces,
    /// The counters of received records.
    pub stats: Arc<IngestStats>,
    /// The rules, which decide whether a program's records are supported.
    pub rules: Arc<dyn Current<RuleSet>>,
    /// Limits the unanswered messages per owner.
    pub under_way: Mutex<BTreeMap<u64, Arc<Semaphore>>>,
}

/// The parameters of an append request.
pub struct Append {
    pub source: Text,
    pub durability: Durability,
    pub options: Options,
    /// The position returned by the previous response.
    pub at: Option<Box<Checkpoint>>,
    /// Whether these are the source's final bytes.
    pub last: bool,
}

/// The decoded payload of a request.
struct Decoded {
    decoder: Decoder,
    /// Each batch with its start offset.
    batches: Vec<(EventBatch, u64)>,
    /// The total weight. Decoding stops once it reaches [`MAX_APPEND_WEIGHT`].
    weight: usize,
    /// The decoder's rejections, which may reach beyond the last batch.
    rejections: Vec<(u64, intake::Error)>,
}

impl Decoded {
    fn of(mut options: Options, at: Option<&Checkpoint>, bytes: &[u8], last: bool) -> Self {
        options.max_record_bytes = options.max_record_bytes.min(RECORD_BYTES);
        options.batch_events = options.batch_events.min(threat::limits::BATCH_EVENTS);
        let mut decoder = match at {
            Some(at) => Decoder::resume(options, at),
            None => Decoder::new(SourceId::default(), options),
        };
        decoder.list_rejections();
        decoder.push(bytes);
        if last {
            decoder.finish();
        }
        // If a full request does not complete a record, no request will, so flush.
        let flush = last || bytes.len() == APPEND_BYTES;
        let (mut batches, mut weight) = (Vec::new(), 0);
        let mut start = at.map_or(0, |at| at.offset);
        while weight < APPEND_WEIGHT
            && let Some(batch) = decoder.next_batch(flush)
        {
            let end = batch.end_offset;
            weight += batch.events.iter().map(intake::weight).sum::<usize>();
            batches.push((batch, start));
            start = end;
        }
        let rejections = decoder.take_rejections();
        Self { decoder, batches, weight, rejections }
    }

    /// Counts the records of the batches. The sender repeats those behind the last batch.
    fn tally(&self, rules: &RuleSet) -> Tally {
        let (mut tally, mut kinds, mut events) = (Tally::default(), Kinds::default(), 0);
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
        if name.is_empty() || name.len() > SOURCE_BYTES {
            return Err(format!("a source's name has 1 to {SOURCE_BYTES} bytes"));
        }
        if !seen.insert(name) || seen.len() > LOGS_TOGETHER {
            return Err(format!("a request has up to {LOGS_TOGETHER} sources, each once"));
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
        append: Append,
        bytes: &[u8],
    ) -> DataResponse {
        let Append { source, durability, options, at, last } = append;
        if let Err(reason) = check_names([&source].into_iter()) {
            return DataResponse::Refused(reason);
        }
        if bytes.len() > APPEND_BYTES {
            return DataResponse::Refused(format!(
                "at most {APPEND_BYTES} bytes are taken at once"
            ));
        }
        let decoded = Decoded::of(options, at.as_deref(), bytes, last);
        let judged_by = match self.analyze(&source, durability, &decoded.batches).await {
            Ok(judged_by) => judged_by,
            Err(reason) => {
                return DataResponse::Appended(Box::new(waiting(at.map(|at| *at), reason)));
            }
        };
        self.stats.record(sender, &decoded.tally(&self.rules.now()));
        let mut appended = appended(&decoded.decoder, judged_by);
        // Without a reason, the sender would treat a source's final bytes as acknowledged.
        let more = || "the rest has to be asked for again".into();
        appended.waits = (decoded.weight >= APPEND_WEIGHT).then(more);
        DataResponse::Appended(Box::new(appended))
    }

    /// Sends batches to the owners of their events, and returns the number of events by owner.
    ///
    /// # Errors
    /// Returns the reason if some events still lack a verdict after [`APPEND_TIMEOUT`].
    pub async fn analyze(
        self: &Arc<Self>,
        source: &Text,
        durability: Durability,
        batches: &[(EventBatch, u64)],
    ) -> Result<BTreeMap<u64, u64>, String> {
        let begun = self.traces.begin();
        let judging = Judging::new(self, source, durability);
        let in_time = timeout(APPEND_TIME, judging.all(batches)).await.is_ok();
        judging.trace(begun);
        if in_time { Ok(judging.judged()) } else { Err(judging.reasons()) }
    }

    /// Returns the semaphore that limits in-flight messages to `node`.
    fn room(&self, node: u64) -> Arc<Semaphore> {
        let mut rooms = lock(&self.under_way);
        let room = rooms.entry(node).or_insert_with(|| Arc::new(Semaphore::new(PARTS_IN_FLIGHT)));
        Arc::clone(room)
    }

    /// Analyzes events on this node.
    pub async fn judge_here(&self, durability: Durability, shares: Vec<Share>) -> DataResponse {
        let begun = self.traces.begin();
        let span = |(source, batches): &Share| {
            let events = batches.iter().map(|batch| batch.events.len() as u64).sum();
            (Followed::of(source, batches.last().map_or(0, |batch| batch.end)), events)
        };
        let spans: Vec<(Followed, u64)> = shares.iter().map(span).collect();
        let told = self.judged_here(durability, shares).await;
        let why = match &told {
            DataResponse::Waits(why) | DataResponse::Refused(why) => Some(why.as_str()),
            _ => None,
        };
        for (followed, events) in spans {
            self.traces.end(begun, Step::Judge, followed, events, why);
        }
        told
    }

    async fn judged_here(&self, durability: Durability, shares: Vec<Share>) -> DataResponse {
        let all = match self.engine.offer(durability, shares).await {
            Answer::Taken(all) => all,
            Answer::NotOwner => return DataResponse::NotOwner,
            Answer::Refused(reason) => return DataResponse::Refused(reason),
        };
        for done in all {
            if let Err(reason) = done.await.unwrap_or(Err("this node is about to end".into())) {
                return DataResponse::Waits(reason);
            }
        }
        DataResponse::Judged
    }

    /// Sends a message to an owner and waits for its verdicts.
    async fn judge(
        &self,
        owner: &Owner,
        durability: Durability,
        message: Message,
    ) -> Result<(), String> {
        let told = match message {
            Message::Here(shares) => self.judge_here(durability, shares).await,
            Message::There(body) => {
                let room = self.room(owner.node);
                // The semaphore is never closed.
                let _room = room.acquire().await.map_err(|e| e.to_string())?;
                let (address, node) = (&owner.address, owner.node);
                let told = self.fabric.ask(address, node, Lane::Data, body, APPEND_TIME).await;
                let told = told.map_err(|e| e.to_string())?;
                decode_told(&told).map_err(|e| e.to_string())?
            }
        };
        match told {
            DataResponse::Judged => Ok(()),
            DataResponse::Waits(reason) | DataResponse::Refused(reason) => Err(reason),
            DataResponse::NotOwner => Err("it has no lease for these entities now".into()),
            other => Err(format!("unexpected answer: {other:?}")),
        }
    }
}

/// Returns a result that acknowledges nothing.
fn waiting(before: Option<Checkpoint>, why: String) -> Appended {
    let counts = before.as_ref().map(|at| at.counts).unwrap_or_default();
    let (quarantined, judged_by) = (Vec::new(), Vec::new());
    Appended { at: before, counts, quarantined, judged_by, waits: Some(why) }
}

/// Returns a result that acknowledges everything decoded.
fn appended(decoder: &Decoder, judged_by: BTreeMap<u64, u64>) -> Appended {
    let at = decoder.checkpoint().clone();
    Appended {
        counts: at.counts,
        at: Some(at),
        quarantined: message::set_aside(decoder),
        judged_by: judged_by.into_iter().collect(),
        waits: None,
    }
}

/// Events for an owner.
enum Message {
    /// The owner is this node.
    Here(Vec<Share>),
    /// The encoded request for another node.
    There(Vec<u8>),
}

fn share(source: &Text, portions: &[Portion<'_>]) -> Share {
    (source.clone(), portions.iter().map(Portion::to_batch).collect())
}

/// Groups the events of `batches` by owning node.
///
/// # Errors
/// Returns the first shard that has no owner.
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

/// Delivers the events of one request to their owners.
struct Judging<'a> {
    ingest: &'a Arc<Ingest>,
    source: &'a Text,
    durability: Durability,
    judged: Mutex<BTreeMap<u64, u64>>,
    /// The number of analyzed events, by the end offset of their message.
    ends: Mutex<BTreeMap<u64, u64>>,
    reasons: Mutex<BTreeMap<String, String>>,
}

impl<'a> Judging<'a> {
    fn new(ingest: &'a Arc<Ingest>, source: &'a Text, durability: Durability) -> Self {
        let (judged, ends, reasons) = (Mutex::default(), Mutex::default(), Mutex::default());
        Self { ingest, source, durability, judged, ends, reasons }
    }

    /// Retries until all events have verdicts with the requested durability.
    async fn all(&self, batches: &[(EventBatch, u64)]) {
        let shards = self.ingest.view.shards();
        let mut pending: Vec<bool> = vec![true; shards];
        let parts = parts(batches);
        loop {
            let owners = self.ingest.view.owners();
            let route = |shard: usize| match &owners[shard] {
                _ if !pending[shard] => Route::Done,
                Some(owner) => Route::To(owner.node),
                None => Route::Nobody,
            };
            let routes: Vec<Route> = (0..shards).map(route).collect();
            let failed = match portions(batches, &routes) {
                Ok(portions) => self.portions_judged(portions, &parts, &owners).await,
                Err(shard) => {
                    let reason = "some of the entities have no owner at the moment".to_owned();
                    self.because(format!("shard {shard}"), reason);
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
            sleep(AGAIN).await;
        }
    }

    /// Sends each owner its portions and returns the nodes that failed, or `None` if a task did.
    async fn portions_judged(
        &self,
        portions: BTreeMap<u64, Vec<Portion<'_>>>,
        parts: &[(u64, u64)],
        owners: &[Option<Owner>],
    ) -> Option<BTreeSet<u64>> {
        let (mut asking, mut failed) = (JoinSet::new(), BTreeSet::new());
        for (node, portions) in portions {
            let Some(owner) = owners.iter().flatten().find(|o| o.node == node).cloned() else {
                continue;
            };
            let (ingest, durability) = (Arc::clone(self.ingest), self.durability);
            let messages = match self.messages(node, portions, parts) {
                Ok(messages) => messages,
                Err(error) => {
                    self.because(format!("node {node}"), error.to_string());
                    failed.insert(node);
                    continue;
                }
            };
            asking.spawn(async move {
                let mut ends = Vec::new();
                // Send sequentially, so that a source's events are analyzed in order.
                for (count, end, message) in messages {
                    if let Err(reason) = ingest.judge(&owner, durability, message).await {
                        return (node, Err(reason));
                    }
                    ends.push((end, count as u64));
                }
                (node, Ok(ends))
            });
        }
        while let Some(answer) = asking.join_next().await {
            match answer {
                Ok((node, Ok(ends))) => {
                    for (end, events) in ends {
                        *lock(&self.judged).entry(node).or_default() += events;
                        *lock(&self.ends).entry(end).or_default() += events;
                    }
                }
                Ok((node, Err(reason))) => {
                    self.because(format!("node {node}"), reason);
                    failed.insert(node);
                }
                // The outcome is unknown, so retry everything.
                Err(_) => return None,
            }
        }
        Some(failed)
    }

    /// Builds the messages for an owner, each with its event count and end offset.
    fn messages(
        &self,
        node: u64,
        portions: Vec<Portion<'_>>,
        parts: &[(u64, u64)],
    ) -> Result<Vec<(usize, u64, Message)>, message::Error> {
        let here = node == self.ingest.view.me();
        let message = |portions: Vec<Portion<'_>>| {
            let count = portions.iter().map(Portion::len).sum();
            let end = portions.last().map_or(0, Portion::end);
            let message = if here {
                Message::Here(vec![share(self.source, &portions)])
            } else {
                Message::There(encode_part(self.source, self.durability, &portions)?)
            };
            Ok((count, end, message))
        };
        messages(portions, parts).into_iter().map(message).collect()
    }

    /// Emits a span for each analyzed part, with the timing of the whole request.
    fn trace(&self, begun: Option<Timestamp>) {
        for (end, events) in &*lock(&self.ends) {
            let followed = Followed::of(self.source, *end);
            self.ingest.traces.end(begun, Step::Ingest, followed, *events, None);
        }
    }

    fn because(&self, who: String, reason: String) {
        lock(&self.reasons).insert(who, reason);
    }

    fn reasons(&self) -> String {
        let reasons = lock(&self.reasons);
        if reasons.is_empty() {
            return "the owners of its entities have not answered yet".into();
        }
        let all = reasons.iter().map(|(who, why)| format!("{who}: {why}"));
        all.collect::<Vec<_>>().join("; ")
    }

    fn judged(self) -> BTreeMap<u64, u64> {
        std::mem::take(&mut *lock(&self.judged))
    }
}
