//! Reads one stream, and analyzes each message once although NATS delivers at least once.
//!
//! A *position* is a byte offset in one of the data path's streams, which are distinct from the
//! NATS stream.
//!
//! Before a batch is analyzed, its position and its messages are stored in a register. A node that
//! receives a redelivery finds the batch there, and sends all of it again at the same position,
//! where the data path skips the events that it has seen. A part of the batch would not do: the
//! data path would then skip the events before that part, analyzed or not.

use super::{NatsConfig, NatsCounters};
use crate::adapters::nats::{Consumer, MessageId, NatsMessage};
use crate::gateway::{
    self, ARCHIVE_RETRY_DELAY, Gateway, IngestPosition, PENDING_LIFETIME, PushRequest,
};
use crate::protocols::push_payload;
use actors::behavior::{Behavior, Context, Handled};
use datapath::protocol::message::Durability;
use datapath::recovery::registers::WaitFor;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::time::{interval, sleep};

const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// The interval at which the server is notified that a batch is still in progress.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);

/// Batches that a reader remembers as complete, so that it need not replay them.
const MAX_COMPLETED: usize = 64;

#[derive(Serialize, Deserialize)]
struct Batch {
    position: IngestPosition,
    /// Each message with the bytes that it adds to the records.
    messages: Vec<(MessageId, usize)>,
}

pub(super) enum NatsSourceMessage {
    Connect,
    /// Pulls, analyzes and acknowledges one batch. A suspension never separates these steps, so
    /// the actor holds no message that the server may meanwhile give to another node.
    Pull(Box<Consumer>),
}

/// The actor of one stream.
pub(super) struct Reader {
    settings: NatsConfig,
    gateway: Arc<Gateway>,
    counts: Arc<NatsCounters>,
    /// The name in metrics and warnings.
    source: String,
    position: IngestPosition,
    completed: VecDeque<IngestPosition>,
}

impl Reader {
    pub fn new(settings: NatsConfig, gateway: Arc<Gateway>, counts: Arc<NatsCounters>) -> Self {
        let source = format!("nats:{}", settings.stream);
        let position = IngestPosition::new(&source);
        Self { settings, gateway, counts, source, position, completed: VecDeque::new() }
    }

    async fn connect(&self) -> Result<Box<Consumer>, String> {
        let consumer = Consumer::open(&self.settings).await?;
        self.gateway.stats().record_connected(&self.source);
        let stream = &self.settings.stream;
        let server = self.settings.display_address();
        tracing::info!(target: "logs", stream, server, "reading NATS stream");
        Ok(Box::new(consumer))
    }

    async fn pull(&mut self, mut consumer: Box<Consumer>) -> Result<Box<Consumer>, String> {
        let messages = consumer.next().await?;
        if messages.is_empty() {
            return Ok(consumer);
        }

        let keep_alive = async {
            let mut ticks = interval(PROGRESS_INTERVAL);
            // The first tick is immediate.
            ticks.tick().await;
            loop {
                ticks.tick().await;
                consumer.extend(&messages).await;
            }
        };
        tokio::select! {
            () = self.process(&consumer, &messages) => {}
            () = keep_alive => {}
        }

        // An unconfirmed batch may be redelivered, so its register must stay. The next batch of the
        // same data path stream would overwrite it, so start a new one.
        if !consumer.acknowledge(&messages).await {
            self.position = IngestPosition::new(&self.source);
        }
        Ok(consumer)
    }

    /// Analyzes messages: redelivered ones within their first batch, and the others as a new one.
    async fn process(&mut self, consumer: &Consumer, messages: &[NatsMessage]) {
        let replayed = self.replay_earlier_batches(consumer, messages).await;

        let mut records = Vec::new();
        let mut ids = Vec::new();
        for message in messages.iter().filter(|message| !replayed.contains(&message.id())) {
            let start = records.len();
            push_payload(&mut records, message.payload());
            ids.push((message.id(), records.len() - start));
        }
        if ids.is_empty() {
            return;
        }

        let batch = Batch { position: self.position.clone(), messages: ids };
        let name = format!("{}{}", self.register_prefix(), batch.position.stream);
        self.retry(|| async {
            let registers = self.gateway.registers()?;
            Ok(registers.write(&name, &batch, PENDING_LIFETIME, WaitFor::Majority).await?)
        })
        .await;
        self.position = self.analyze(&batch, &records).await;
    }

    /// Completes the batches that redelivered messages belong to, and returns their messages.
    async fn replay_earlier_batches(
        &mut self,
        consumer: &Consumer,
        messages: &[NatsMessage],
    ) -> BTreeSet<MessageId> {
        let mut replayed = BTreeSet::new();
        if !messages.iter().any(NatsMessage::is_redelivered) {
            return replayed;
        }

        let payloads: BTreeMap<_, _> =
            messages.iter().map(|message| (message.id(), message.payload())).collect();
        let prefix = self.register_prefix();
        let batches: Vec<Batch> =
            self.retry(|| async { Ok(self.gateway.registers()?.read(&prefix).await?) }).await;

        for batch in batches {
            if !batch.messages.iter().any(|(id, _)| payloads.contains_key(id)) {
                continue;
            }
            if !self.completed.contains(&batch.position) {
                match rebuild(&batch, &payloads, consumer).await {
                    Ok(records) => drop(self.analyze(&batch, &records).await),
                    Err(error) => {
                        // Counting the messages twice is better than blocking the stream.
                        let error = format!(
                            "redelivered messages may be counted twice: cannot reread their \
                             original batch: {error}"
                        );
                        self.gateway.stats().record_error(&self.source, &error);
                        continue;
                    }
                }
            }
            replayed.extend(batch.messages.iter().map(|(id, _)| *id));
        }
        replayed
    }

    /// Analyzes a batch, however long that takes, and returns the position after it.
    async fn analyze(&mut self, batch: &Batch, records: &[u8]) -> IngestPosition {
        let request = PushRequest {
            source: &self.source,
            site: self.settings.site.as_deref(),
            records,
            timezone: &self.settings.timezone,
            is_live: false,
            is_trusted: true,
            can_retry: true,
            durability: Durability::Region,
            wants_scores: false,
        };
        let append =
            || async { self.gateway.append(request, &batch.position, &mut |_, _| ()).await };
        let outcome = self.retry(append).await;

        self.counts.messages.fetch_add(batch.messages.len() as u64, Relaxed);
        self.counts.events.fetch_add(outcome.counts.events, Relaxed);
        self.counts.set_aside.fetch_add(outcome.counts.quarantined, Relaxed);
        self.completed.truncate(MAX_COMPLETED - 1);
        self.completed.push_front(batch.position.clone());
        outcome.end
    }

    async fn retry<T, F>(&self, attempt: impl Fn() -> F) -> T
    where
        F: Future<Output = Result<T, gateway::Error>>,
    {
        loop {
            let error = match attempt().await {
                Ok(value) => return value,
                Err(error) => error,
            };
            tracing::warn!(source = self.source, %error, "ingest delayed");
            let is_refused = matches!(error, gateway::Error::NotArchived(_));
            sleep(if is_refused { ARCHIVE_RETRY_DELAY } else { RETRY_INTERVAL }).await;
        }
    }

    fn register_prefix(&self) -> String {
        format!("nats/{}/{}/", self.settings.stream, self.settings.consumer)
    }
}

impl Behavior for Reader {
    type Message = NatsSourceMessage;
    type Status = Arc<NatsCounters>;

    fn start(&mut self, cx: &mut Context<NatsSourceMessage>) {
        cx.schedule(Duration::ZERO, NatsSourceMessage::Connect);
    }

    async fn handle(&mut self, message: Self::Message, cx: &mut Context<Self::Message>) -> Handled {
        let consumer = match message {
            NatsSourceMessage::Connect => self.connect().await,
            NatsSourceMessage::Pull(consumer) => self.pull(consumer).await,
        };

        match consumer {
            // Send the next pull through the mailbox, so that the actor can be suspended before it.
            Ok(consumer) => drop(cx.run(async { NatsSourceMessage::Pull(consumer) })),
            Err(error) => {
                let error =
                    format!("cannot read from {}: {error}", self.settings.display_address());
                self.gateway.stats().record_disconnected(&self.source, &error);
                cx.schedule(RETRY_INTERVAL, NatsSourceMessage::Connect);
            }
        }
        Ok(())
    }

    fn status(&self) -> Arc<NatsCounters> {
        Arc::clone(&self.counts)
    }
}

/// Restores the records of a batch from the messages at hand and from the stream.
async fn rebuild(
    batch: &Batch,
    payloads: &BTreeMap<MessageId, &[u8]>,
    consumer: &Consumer,
) -> Result<Vec<u8>, String> {
    let mut records = Vec::new();
    for (id, length) in &batch.messages {
        let end = records.len() + length;
        match payloads.get(id) {
            Some(payload) => push_payload(&mut records, payload),
            None => match consumer.get(id.sequence).await? {
                Some(payload) => push_payload(&mut records, &payload),
                // It was acknowledged or has expired. Blank lines preserve the later offsets.
                None => records.resize(end, b'\n'),
            },
        }
        if records.len() != end {
            return Err(format!("message {} has changed in the stream", id.sequence));
        }
    }
    Ok(records)
}
