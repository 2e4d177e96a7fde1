//! Ingests records from Kafka topics.
//!
//! Each partition is a stream in the ledger, which records the byte ranges that have been analyzed.
//! Its offsets are stored in the cluster instead of a consumer group, because only there can they
//! be committed together with the findings.
//!
//! The poller calls `poll` repeatedly. After each such *round*, it stores the cursors and waits for
//! the returned time. The `sink` has records analyzed, and reports problems to operators.

mod batches;

pub use crate::adapters::kafka::KafkaConfig;

use crate::adapters::kafka::{PartitionError, StartOffset, Topic};
use crate::gateway::{Gateway, IngestPosition};
use crate::poller::{self, PolledSource, PollerDeps, Sink};
use actors::service::Service;
use actors::supervise::member_names;
use bytes::Bytes;
use platform::task::spawn_blocking;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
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
                Ok(next) => _ = cursors.insert(id, Cursor { next, generation: 0, bytes: 0 }),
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

        self.is_idle = true;
        for (id, cursor) in analyze(fetched, cursors, sink).await? {
            if cursors.insert(id, cursor) != Some(cursor) {
                self.advanced_at.insert(id, Instant::now());
                self.is_idle = false;
            }
        }

        for (id, earliest) in self.topic.offsets(&out_of_range, StartOffset::Earliest).await {
            match earliest {
                Ok(earliest) => _ = cursors.insert(id, jump(id, cursors[&id], earliest, sink)),
                Err(error) => _ = failures.insert(id, error),
            }
        }
        Ok(failures)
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
    let share = ENOUGH_BYTES / fetched.len().max(1);
    let mut decoded = Vec::new();
    for (partition, response) in fetched {
        let cursor = cursors[&partition];
        let decoding = spawn_blocking(move || batches::read(response, cursor.next, share));
        decoded.push((partition, cursor, decoding.await.map_err(|error| error.to_string())?));
    }

    let mut streams = Vec::new();
    for (partition, cursor, messages) in
        decoded.iter().filter(|(.., messages)| !messages.lines.is_empty())
    {
        let stream = format!("{}/{partition}#{}", sink.deps.source, cursor.generation);
        streams.push((&messages.lines[..], IngestPosition { stream, offset: cursor.bytes }));
    }
    if !streams.is_empty() {
        sink.analyze(&streams).await?;
    }

    let mut advanced = Cursors::new();
    for (partition, cursor, messages) in decoded {
        for (offsets, error) in &messages.skipped {
            sink.report(&format!(
                "skipped offsets {} to {} of partition {partition}, because {error}",
                offsets.start,
                offsets.end - 1
            ));
        }
        let bytes = cursor.bytes + messages.lines.len() as u64;
        advanced.insert(partition, Cursor { next: messages.next, bytes, ..cursor });
    }
    Ok(advanced)
}

/// Continues at the earliest message of a partition that no longer has the next offset.
fn jump(partition: i32, cursor: Cursor, earliest: i64, sink: Sink<'_>) -> Cursor {
    sink.report(&match earliest.saturating_sub(cursor.next) {
        missed @ 1.. => format!(
            "{missed} messages of partition {partition} expired before they were read; raise the \
             topic's retention"
        ),
        _ => format!("partition {partition} was recreated or truncated; reading it from its start"),
    });
    Cursor { next: earliest, generation: cursor.generation + 1, bytes: 0 }
}
