//! Ingests a log as a *stream*, which its sender has not decoded and cuts at any byte.
//!
//! An append is answered when its verdicts are durable, so the sender, the decoder, the shards and
//! the disk take turns. A stream keeps its decoder between requests, and answers as soon as it has
//! room for more bytes. Its events are analyzed in *parts*, several at a time, and each response
//! acknowledges the parts that have become durable since the previous one.
//!
//! The ledger takes every event before a source's end offset as analyzed, so no part may become
//! durable before an earlier one. Only a single engine's commits guarantee that. A stream therefore
//! needs `local` durability, and a site that this node analyzes alone.
//!
//! Streams have no recovery of their own. On any obstacle the node *closes* the stream, and the
//! sender continues with appends from its acknowledged position, as after a lost response.

mod analysis;
mod decoding;

use super::{Ingest, check_names};
use crate::limits::{
    APPEND_TIMEOUT, CHUNK_BYTES, MAX_STREAM_PARTS, MIN_STREAM_QUOTA, STREAM_IDLE_TIMEOUT,
};
use crate::protocol::message::{
    DataResponse, SiteChoice, StreamChunk, StreamProgress, StreamStart,
};
use crate::receiver::budget::{Reservation, SenderBudget};
use analysis::{Destination, PartQueue};
use decoding::StreamDecoder;
use domain::lock;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

struct Stream {
    destination: Arc<Destination>,
    decoder: StreamDecoder,
    parts: PartQueue,
    _slot: Reservation,
}

/// A stream between two requests.
struct IdleStream {
    stream: Box<Stream>,
    /// Closes the stream if its sender does not return.
    _expiry: JoinSet<()>,
}

/// The open streams of a node. A request takes its stream out, so a cancelled one closes it.
#[derive(Default)]
pub struct Streams {
    idle: Arc<Mutex<BTreeMap<u64, IdleStream>>>,
    next_id: AtomicU64,
    abandoned_records: Arc<AtomicU64>,
}

impl Streams {
    /// Returns the number of records in parts that were started but never acknowledged. A quota
    /// must count them, because they may have been analyzed.
    pub fn abandoned_records(&self) -> u64 {
        self.abandoned_records.load(Ordering::Relaxed)
    }

    fn put(&self, id: u64, stream: Box<Stream>) {
        let idle = Arc::downgrade(&self.idle);
        let mut expiry = JoinSet::new();
        expiry.spawn(async move {
            sleep(STREAM_IDLE_TIMEOUT).await;
            if let Some(idle) = idle.upgrade() {
                lock(&idle).remove(&id);
            }
        });
        lock(&self.idle).insert(id, IdleStream { stream, _expiry: expiry });
    }

    /// Takes the stream that a chunk continues. The ID alone is not enough: anyone can guess it,
    /// and it is used again after a restart.
    fn take(&self, sender: &str, chunk: &StreamChunk) -> Option<Box<Stream>> {
        let mut idle = lock(&self.idle);
        let Stream { destination, decoder, .. } = &*idle.get(&chunk.stream)?.stream;
        if destination.sender != sender
            || destination.source != chunk.source
            || decoder.received() != chunk.offset
        {
            return None;
        }
        idle.remove(&chunk.stream).map(|idle| idle.stream)
    }
}

impl Ingest {
    /// Opens a stream, or refuses it if this log has to be sent in appends.
    pub async fn open_stream(
        &self,
        sender: String,
        budget: &SenderBudget,
        site: SiteChoice,
        start: StreamStart,
    ) -> DataResponse {
        let StreamStart { source, options, from, until } = start;
        if let Err(reason) = check_names([&source].into_iter()) {
            return DataResponse::Refused(reason);
        }
        if self.view.quotas().is_some_and(|quotas| quotas.records_per_second < MIN_STREAM_QUOTA) {
            return DataResponse::Refused("the quota is too low for a stream".into());
        }
        let options = match options.resolve(self.rules.current().parsers().clone()) {
            Ok(options) => options,
            Err(error) => return DataResponse::Refused(error.to_string()),
        };

        let target = match self.wait_for_local_target(&site).await {
            Ok(Some(target)) => target,
            Ok(None) => return DataResponse::Refused("other nodes analyze this site".into()),
            Err(reason) => return DataResponse::Retry(reason),
        };
        let Some(slot) = budget.try_open_stream() else {
            return DataResponse::Refused("this node has too many streams".into());
        };

        let stream = Stream {
            destination: Arc::new(Destination { sender, source, site, target }),
            decoder: StreamDecoder::new(options, &from, until),
            parts: PartQueue::new(Arc::clone(&self.streams.abandoned_records)),
            _slot: slot,
        };
        let id = self.streams.next_id.fetch_add(1, Ordering::Relaxed);
        self.streams.put(id, Box::new(stream));
        DataResponse::StreamOpened(id)
    }

    /// Adds `bytes` to a stream, and reports its progress. A refusal means that it is closed.
    pub async fn continue_stream(
        self: &Arc<Self>,
        sender: &str,
        chunk: StreamChunk,
        bytes: &[u8],
    ) -> DataResponse {
        let Some(mut stream) = self.streams.take(sender, &chunk) else {
            return DataResponse::Refused("the stream is closed".into());
        };
        let room = if stream.decoder.wants_more() { CHUNK_BYTES } else { 0 };
        if bytes.len() > room {
            return DataResponse::Refused("the stream has no room for these bytes".into());
        }

        // New parsers may mask fields that the decoder's own would expose.
        if stream.decoder.parsers() != self.rules.current().parsers() {
            stream.decoder.stop();
        }
        stream.decoder.push(bytes, chunk.end).await;
        let progress = self.advance(&mut stream).await;
        stream.decoder.log(&chunk.source);

        if !progress.is_closed {
            self.streams.put(chunk.stream, stream);
        }
        DataResponse::Streamed(progress)
    }

    /// Starts the analysis of the parts that are complete, and acknowledges the durable ones.
    async fn advance(self: &Arc<Self>, stream: &mut Stream) -> StreamProgress {
        let Stream { destination, decoder, parts, .. } = stream;
        while parts.len() < MAX_STREAM_PARTS
            && let Some(part) = decoder.next_part()
        {
            parts.start(self, destination, part);
        }

        // The sender can do nothing until a part finishes. If that takes long, as it does while
        // models are trained, the sender asks again and the work continues.
        if !decoder.wants_more() {
            // The archive takes a slow analysis as a sign of overload. It times only the oldest
            // part, because the others also wait for their own stream.
            let analysis = timeout(APPEND_TIMEOUT, parts.wait());
            let _is_slow = self.watch_load(analysis).await;
        }

        let Destination { sender, source, site, .. } = &**destination;
        let mut acknowledged = Vec::new();
        while let Some(part) = parts.pop_durable() {
            self.stats.record_log(sender, source, site.is_replay, &part.tally);
            acknowledged.push(part.receipt);
        }
        StreamProgress {
            acknowledged,
            wants_more: decoder.wants_more(),
            is_closed: parts.has_failed() || (decoder.is_stopped() && parts.len() == 0),
        }
    }
}
