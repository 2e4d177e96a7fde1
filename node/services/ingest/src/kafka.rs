//! Ingests records from Kafka topics.
//!
//! Each partition is a stream in the ledger. Its offsets are stored in the cluster instead of a
//! consumer group, because only there can they be committed together with the findings.
//!
//! The poller calls `poll` repeatedly. After each such *round*, it stores the cursors and waits for
//! the returned time. The `sink` has records analyzed, and reports problems to operators.

mod batches;
mod history;

pub use crate::adapters::kafka::KafkaConfig;

use crate::adapters::kafka::{PartitionError, StartOffset, Topic};
use crate::gateway::{Gateway, IngestPosition};
use crate::poller::{self, PolledSource, PollerDeps, Sink};
use actors::service::Service;
use actors::supervise::member_names;
use bytes::Bytes;
use history::{History, Mark};
use platform::task::spawn_blocking;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;

/// The time for which a broker holds a request on an idle topic, and so the added latency.
const IDLE_WAIT: Duration = Duration::from_millis(500);

const IDLE_PAUSE: Duration = Duration::from_millis(100);

/// The interval at which the topic is opened again, to find new partitions and credentials.
const REOPEN_INTERVAL: Duration = Duration::from_secs(300);

/// The time after which a failing partition raises a warning. A change of leader takes less.
const GRACE_PERIOD: Duration = Duration::from_secs(10);

/// The amount of text from all partitions after which further batches are left for the next fetch.
const ENOUGH_BYTES: usize = 16 << 20;

/// The progress in one partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Cursor {
    /// The offset of the next message.
    next: i64,
    /// Counts the times at which reading had to jump, each of which starts a new stream.
    generation: u32,
    /// The bytes of the stream before that message.
    bytes: u64,
    #[serde(default, rename = "read", skip_serializing_if = "Option::is_none")]
    history: Option<History>,
    /// Whether the partition was truncated, and the batches that were read before are being passed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_skipping: bool,
}

impl Cursor {
    const fn new(next: i64, generation: u32) -> Self {
        Self { next, generation, bytes: 0, history: None, is_skipping: false }
    }

    fn first_mark(&self) -> Option<Mark> {
        Some(self.history?.first)
    }

    /// Returns the latest mark that the partition should still have. A truncation has removed the
    /// last one.
    fn latest_mark(&self) -> Option<Mark> {
        if self.is_skipping { self.first_mark() } else { Some(self.history?.last) }
    }

    /// Passes the batches in `response` that were read before a truncation.
    fn skip_known(&mut self, response: &Bytes) {
        let Some(history) = self.history.filter(|_| self.is_skipping) else { return };
        for batch in batches::headers(response.clone()) {
            if !history.has_read(&batch) {
                *self = Self::new(self.next, self.generation);
                return;
            }
            self.next = self.next.max(batch.end);
        }
    }

    /// Moves past the `messages` that were read from `response`.
    fn advance(&mut self, messages: &batches::Messages, response: Bytes) {
        let offsets = self.next + 1..=messages.next;
        for batch in batches::headers(response).filter(|batch| offsets.contains(&batch.end)) {
            self.history = Some(History::extended(self.history, &batch));
        }
        self.next = messages.next;
        self.bytes += messages.lines.len() as u64;
    }
}

/// Returns one actor per topic.
pub fn services(gateway: &Arc<Gateway>, topics: &[KafkaConfig]) -> Vec<Service> {
    let names = member_names("source", topics.iter().map(|topic| topic.name().to_owned()));
    let service = |(name, config): (String, KafkaConfig)| {
        let deps = PollerDeps {
            gateway: Arc::clone(gateway),
            source: format!("kafka:{}", config.name()),
            site: config.site.clone(),
            timezone: config.timezone.clone(),
        };
        poller::service(name, deps, move || Reader { config: config.clone(), session: None })
    };
    names.into_iter().zip(topics.iter().cloned()).map(service).collect()
}

type Cursors = BTreeMap<i32, Cursor>;

/// The partitions that could not be read in one round.
type Failures = BTreeMap<i32, PartitionError>;

struct Reader {
    config: KafkaConfig,
    session: Option<Session>,
}

impl PolledSource for Reader {
    type Checkpoint = Cursors;

    async fn poll(&mut self, cursors: &mut Cursors, sink: Sink<'_>) -> Result<Duration, String> {
        // The session is put back only if the round succeeds.
        let mut session = match self.session.take() {
            Some(session) if Instant::now() < session.reopen_at => session,
            _ => Session::new(Topic::new(&self.config)?),
        };
        session.topic.refresh().await?;

        // The start of a stream is stored before any of its records is analyzed, so new partitions
        // are read from the next round on.
        let (known, new): (Vec<i32>, Vec<i32>) =
            session.topic.partitions().partition(|id| cursors.contains_key(id));
        // The configured start applies only to the first round. A partition that appears later is
        // read from its beginning, because its messages may have arrived since then.
        let start = if cursors.is_empty() { self.config.start } else { StartOffset::Earliest };

        let mut failures = session.add_cursors(&new, start, cursors).await;
        failures.extend(session.read(known, cursors, sink).await?);
        session.report(&failures, sink)?;

        // A broker normally holds an idle fetch, but answers at once if one of its partitions
        // fails. The pause prevents a busy loop in that case.
        let pause = if session.is_idle { IDLE_PAUSE } else { Duration::ZERO };
        self.session = Some(session);
        Ok(pause)
    }
}

struct Session {
    topic: Topic,
    reopen_at: Instant,
    /// Whether the last round found nothing. Only then may brokers hold a fetch, because an idle
    /// broker would otherwise delay the busy ones.
    is_idle: bool,
    /// The time at which each partition last advanced.
    advanced_at: BTreeMap<i32, Instant>,
    /// The partitions that advanced in the last round. Any other may have been replaced since.
    flowing: BTreeSet<i32>,
    /// The time of the next warning, while any partition fails.
    warn_at: Option<Instant>,
}

impl Session {
    fn new(topic: Topic) -> Self {
        Self {
            topic,
            reopen_at: Instant::now() + REOPEN_INTERVAL,
            is_idle: false,
            advanced_at: BTreeMap::new(),
            flowing: BTreeSet::new(),
            warn_at: None,
        }
    }

    async fn add_cursors(
        &mut self,
        partitions: &[i32],
        start: StartOffset,
        cursors: &mut Cursors,
    ) -> Failures {
        let mut failures = Failures::new();
        for (id, offset) in self.topic.offsets(partitions, start).await {
            match offset {
                Ok(next) => _ = cursors.insert(id, Cursor::new(next, 0)),
                Err(error) => _ = failures.insert(id, error),
            }
        }
        failures
    }

    /// Fetches and analyzes the next messages of the partitions. Fails only if the analysis does.
    async fn read(
        &mut self,
        mut partitions: Vec<i32>,
        cursors: &mut Cursors,
        sink: Sink<'_>,
    ) -> Result<Failures, String> {
        // A broker returns an oversized batch only for the first partition that has data. Put those
        // that advanced least recently first, so that a busy one cannot starve them.
        partitions.sort_by_key(|id| self.advanced_at.get(id).copied());
        let wait = if self.is_idle { IDLE_WAIT } else { Duration::ZERO };
        let responses = self.topic.fetch(&partitions, |id| cursors[&id].next, wait).await;

        let mut failures = Failures::new();
        let mut out_of_range = Vec::new();
        let mut fetched = BTreeMap::new();
        for (id, response) in responses {
            match response {
                Ok(batches) if batches.is_empty() => {}
                Ok(batches) => _ = fetched.insert(id, batches),
                Err(PartitionError::OffsetOutOfRange) => out_of_range.push(id),
                Err(error) => _ = failures.insert(id, error),
            }
        }

        // An offset means nothing if the partition was replaced, whether or not it exists there.
        let resumed: Vec<i32> =
            fetched.keys().copied().filter(|id| !self.flowing.contains(id)).collect();
        for (id, is_replaced) in self.check_marks(&resumed, cursors, Cursor::latest_mark).await {
            if !matches!(is_replaced, Ok(false)) {
                fetched.remove(&id);
            }
            match is_replaced {
                Ok(true) => out_of_range.push(id),
                Ok(false) => {}
                Err(error) => _ = failures.insert(id, error),
            }
        }

        self.flowing.clear();
        for (id, cursor) in analyze(fetched, cursors, sink).await? {
            if cursors.insert(id, cursor) != Some(cursor) {
                self.advanced_at.insert(id, Instant::now());
                self.flowing.insert(id);
            }
        }
        self.is_idle = self.flowing.is_empty();

        failures.extend(self.reposition(&out_of_range, cursors, sink).await);
        Ok(failures)
    }

    /// Returns for each partition with a history whether it has another batch at a `mark`, or ends
    /// before it. An expired mark counts as unchanged.
    async fn check_marks(
        &mut self,
        partitions: &[i32],
        cursors: &Cursors,
        mark: fn(&Cursor) -> Option<Mark>,
    ) -> BTreeMap<i32, Result<bool, PartitionError>> {
        let marks: BTreeMap<i32, Mark> =
            partitions.iter().filter_map(|id| Some((*id, mark(&cursors[id])?))).collect();

        let mut results = BTreeMap::new();
        // One at a time, because a broker returns a large batch only for the first partition.
        for (id, mark) in marks {
            let mut response = self.topic.fetch(&[id], |_| mark.offset(), Duration::ZERO).await;
            let result = match response.remove(&id).unwrap_or(Err(PartitionError::NoLeader)) {
                Ok(batches) if !batches.is_empty() => Ok(mark.is_contradicted_by(batches)),
                Ok(_) | Err(PartitionError::OffsetOutOfRange) => {
                    let mut ends = self.topic.offsets(&[id], StartOffset::Latest).await;
                    let end = ends.remove(&id).unwrap_or(Err(PartitionError::NoLeader));
                    end.map(|end| end <= mark.offset())
                }
                Err(error) => Err(error),
            };
            results.insert(id, result);
        }
        results
    }

    /// Finds the place at which to continue in partitions that have lost the cursor's.
    async fn reposition(
        &mut self,
        partitions: &[i32],
        cursors: &mut Cursors,
        sink: Sink<'_>,
    ) -> Failures {
        let mut recreated = self.check_marks(partitions, cursors, Cursor::first_mark).await;
        let mut failures = Failures::new();
        for (id, earliest) in self.topic.offsets(partitions, StartOffset::Earliest).await {
            // Without a history, reading everything again is better than skipping anything.
            match (earliest, recreated.remove(&id).unwrap_or(Ok(true))) {
                (Ok(earliest), Ok(is_recreated)) => {
                    cursors.insert(id, jump(id, cursors[&id], earliest, is_recreated, sink));
                }
                (Err(error), _) | (_, Err(error)) => _ = failures.insert(id, error),
            }
        }
        failures
    }

    /// Warns about partitions that keep failing. Fails if all do, so that another node can try.
    fn report(&mut self, failures: &Failures, sink: Sink<'_>) -> Result<(), String> {
        let Some((id, error)) = failures.first_key_value() else {
            self.warn_at = None;
            return Ok(());
        };

        let failed = failures.len();
        let total = self.topic.partitions().count();
        if failed == total {
            return Err(format!("partition {id}: {error}"));
        }

        let now = Instant::now();
        if now >= *self.warn_at.get_or_insert(now + GRACE_PERIOD) {
            sink.report(&format!(
                "cannot read {failed} of {total} partitions, which will resume where they stopped \
                 (partition {id}: {error})"
            ));
            self.warn_at = None;
        }
        Ok(())
    }
}

/// Analyzes the batches that were fetched at the `cursors`, merged by time. Returns the cursors
/// after them.
async fn analyze(
    fetched: BTreeMap<i32, Bytes>,
    cursors: &Cursors,
    sink: Sink<'_>,
) -> Result<Cursors, String> {
    let _memory = sink.reserve(fetched.values().map(Bytes::len).sum()).await?;

    let share = ENOUGH_BYTES / fetched.len().max(1);
    let mut decoded = Vec::new();
    for (partition, response) in fetched {
        let mut cursor = cursors[&partition];
        cursor.skip_known(&response);
        let batches = response.clone();
        let decoding = spawn_blocking(move || batches::read(batches, cursor.next, share));
        let messages = decoding.await.map_err(|error| error.to_string())?;
        decoded.push((partition, cursor, response, messages));
    }

    let mut streams = Vec::new();
    for (partition, cursor, _, messages) in
        decoded.iter().filter(|(.., messages)| !messages.lines.is_empty())
    {
        let stream = format!("{}/{partition}#{}", sink.deps.source, cursor.generation);
        streams.push((&messages.lines[..], IngestPosition { stream, offset: cursor.bytes }));
    }
    if !streams.is_empty() {
        sink.analyze(&streams).await?;
    }

    let mut advanced = Cursors::new();
    for (partition, mut cursor, response, messages) in decoded {
        for (offsets, error) in &messages.skipped {
            sink.report(&format!(
                "skipped offsets {} to {} of partition {partition}, because {error}",
                offsets.start,
                offsets.end - 1
            ));
        }
        cursor.advance(&messages, response);
        advanced.insert(partition, cursor);
    }
    Ok(advanced)
}

/// Returns the cursor for a partition that no longer has the next offset, or has another message
/// there.
fn jump(
    partition: i32,
    cursor: Cursor,
    earliest: i64,
    is_recreated: bool,
    sink: Sink<'_>,
) -> Cursor {
    let restarted = Cursor::new(earliest, cursor.generation + 1);
    let missed = earliest.saturating_sub(cursor.next);
    if missed > 0 {
        sink.report(&format!(
            "{missed} messages of partition {partition} expired before they were read; raise the \
             topic's retention"
        ));
        return restarted;
    }

    let Some(history) = cursor.history.filter(|_| !is_recreated) else {
        sink.report(&format!(
            "partition {partition} was recreated or truncated; reading it from its start"
        ));
        return restarted;
    };
    sink.report(&format!("partition {partition} was truncated; continuing with its new messages"));
    let next = earliest.max(history.first.offset() + 1);
    Cursor { next, history: Some(history), is_skipping: true, ..restarted }
}
