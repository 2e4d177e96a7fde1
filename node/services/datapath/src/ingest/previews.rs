//! Decodes logs ahead of their appends, so that their sender can merge them without parsing.
//!
//! In a *preview*, the sender uploads a log's bytes, and learns where its batches end and which
//! times they have. The node holds the events until an append names their range. That append is
//! delivered like any other, so it works with every durability, owner and layout.
//!
//! A preview is only a cache. On any obstacle the node drops it and refuses the request, and the
//! sender, which still has the bytes, decodes and sends them itself.

mod decoding;

use super::{Decoded, check_names};
use crate::client::decoder;
use crate::limits::{MAX_PREVIEW_BYTES, MAX_PREVIEWS, PREVIEW_IDLE_TIMEOUT};
use crate::message::{DataResponse, PreviewChunk, PreviewOutline, PreviewPosition, SourceSection};
use decoding::{HeldBatch, PreviewDecoder};
use domain::{Text, lock};
use flow_control::reorder::OrderCheck;
use parsers::{Parsers, RecordNotes};
use std::collections::{BTreeMap, VecDeque};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use tokio::time::sleep;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct PreviewKey {
    sender: Text,
    source: Text,
}

impl PreviewKey {
    fn new(sender: &str, source: &Text) -> Self {
        Self { sender: sender.into(), source: source.clone() }
    }
}

struct Preview {
    /// Distinguishes two processes that send one source under the same name.
    id: u64,
    parsers: Parsers,
    /// `None` while a request uses it, and after the log's end.
    decoder: Option<Box<PreviewDecoder>>,
    has_ended: bool,
    batches: VecDeque<HeldBatch>,
    /// Drops the preview if its sender does not return.
    expiry: JoinSet<()>,
}

/// The previews of a node.
pub struct Previews {
    open: Arc<Mutex<BTreeMap<PreviewKey, Preview>>>,
    /// One permit for each byte of held batches.
    memory: Arc<Semaphore>,
    next_id: AtomicU64,
}

impl Default for Previews {
    fn default() -> Self {
        Self {
            open: Arc::default(),
            memory: Arc::new(Semaphore::new(MAX_PREVIEW_BYTES)),
            next_id: AtomicU64::new(0),
        }
    }
}

impl Previews {
    /// Decodes `bytes`, holds their events, and returns the outline of their batches.
    pub async fn extend(
        &self,
        sender: &str,
        chunk: PreviewChunk,
        bytes: &[u8],
        parsers: &Parsers,
    ) -> DataResponse {
        if let Err(reason) = check_names([&chunk.source].into_iter()) {
            return DataResponse::Refused(reason);
        }
        let key = PreviewKey::new(sender, &chunk.source);
        let Some(outline) = self.try_extend(&key, chunk, bytes, parsers).await else {
            lock(&self.open).remove(&key);
            return DataResponse::Refused("these records must be sent without a preview".into());
        };
        DataResponse::Previewed(outline)
    }

    async fn try_extend(
        &self,
        key: &PreviewKey,
        chunk: PreviewChunk,
        bytes: &[u8],
        parsers: &Parsers,
    ) -> Option<PreviewOutline> {
        let PreviewChunk { source, position, options, flush, end } = chunk;
        let options = options.resolve(parsers.clone()).ok()?;
        let (id, mut decoder) = match position {
            PreviewPosition::Start(from) => {
                let decoder = PreviewDecoder::new(options, &from);
                (self.start(key, parsers)?, Box::new(decoder))
            }
            PreviewPosition::Probe { from, sort_limit } => {
                // This log's turn may be far off, so leave room for those that are being appended.
                // A probe that goes on after this chunk may take another quarter.
                let divisor = if end.is_some() { 4 } else { 2 };
                if self.memory.available_permits() < MAX_PREVIEW_BYTES / divisor {
                    return None;
                }
                let mut decoder = PreviewDecoder::new(options, &from);
                decoder.order = Some(OrderCheck::new(parsers::weight, sort_limit));
                (self.start(key, parsers)?, Box::new(decoder))
            }
            PreviewPosition::Continue { preview, offset } => {
                let mut decoder = self.take_decoder(key, preview, offset)?;
                decoder.adopt_reference_date(&options);
                (preview, decoder)
            }
        };

        decoder.push(bytes, end).await?;
        if flush {
            decoder.request_flush();
        }
        let batches = decoder.take_batches(&self.memory)?;
        decoder.log(&source);
        // This bounds the undecoded bytes, and leaves oversized records to the sender.
        if batches.is_empty() && end.is_none() {
            return None;
        }

        let outline = PreviewOutline {
            preview: id,
            batches: batches.iter().map(HeldBatch::outline).collect(),
            end: decoder.checkpoint().clone().into(),
            order: decoder.check_order(&batches, end),
        };
        self.update(key, id, |preview| {
            preview.batches.extend(batches);
            preview.has_ended = end.is_some();
            preview.decoder = end.is_none().then_some(decoder);
            Some(outline)
        })
    }

    /// Replaces a log's preview with an empty one, and returns its ID.
    fn start(&self, key: &PreviewKey, parsers: &Parsers) -> Option<u64> {
        let mut open = lock(&self.open);
        open.remove(key);
        if open.len() >= MAX_PREVIEWS {
            return None;
        }

        let id = self.next_id.fetch_add(1, Ordering::Relaxed);
        let preview = Preview {
            id,
            parsers: parsers.clone(),
            decoder: None,
            has_ended: false,
            batches: VecDeque::new(),
            expiry: self.expire_later(key),
        };
        open.insert(key.clone(), preview);
        Some(id)
    }

    fn take_decoder(&self, key: &PreviewKey, id: u64, offset: u64) -> Option<Box<PreviewDecoder>> {
        self.update(key, id, |preview| preview.decoder.take_if(|own| own.received() == offset))
    }

    /// Removes and returns the events of a section, if they are exactly the next whole batches.
    pub(super) fn take(
        &self,
        sender: &str,
        id: u64,
        section: &SourceSection,
        parsers: &Parsers,
    ) -> Option<Decoded> {
        let start = section.at.as_ref().map_or(0, |at| at.offset);
        let end = start.checked_add(section.length.into())?;
        let key = PreviewKey::new(sender, &section.source);
        let batches: Vec<HeldBatch> = self.update(&key, id, |preview| {
            // New parsers may mask fields that these events expose.
            if preview.parsers != *parsers || preview.batches.front()?.positioned.start != start {
                return None;
            }
            let last = preview.batches.iter().position(|batch| batch.end.offset == end)?;
            Some(preview.batches.drain(..=last).collect())
        })?;

        let mut decoded = Decoded {
            decoder: decoder(&section.options, Some(&batches.last()?.end)),
            batches: Vec::with_capacity(batches.len()),
            weight: 0,
            rejections: Vec::new(),
            notes: RecordNotes::default(),
            previewed_samples: Vec::new(),
        };
        for batch in batches {
            batch.add_to(&mut decoded);
        }
        Some(decoded)
    }

    /// Drops the preview of a log whose sender has gone on without it.
    pub(super) fn discard(&self, sender: &str, source: &Text) {
        lock(&self.open).remove(&PreviewKey::new(sender, source));
    }

    /// Applies `change` to a preview, which is dropped if that fails or leaves nothing to do.
    fn update<T>(
        &self,
        key: &PreviewKey,
        id: u64,
        change: impl FnOnce(&mut Preview) -> Option<T>,
    ) -> Option<T> {
        let mut open = lock(&self.open);
        let preview = open.get_mut(key).filter(|preview| preview.id == id)?;
        let result = change(preview);
        if result.is_none() || (preview.has_ended && preview.batches.is_empty()) {
            open.remove(key);
        } else {
            preview.expiry = self.expire_later(key);
        }
        result
    }

    fn expire_later(&self, key: &PreviewKey) -> JoinSet<()> {
        let open = Arc::downgrade(&self.open);
        let key = key.clone();
        let mut expiry = JoinSet::new();
        expiry.spawn(async move {
            sleep(PREVIEW_IDLE_TIMEOUT).await;
            if let Some(open) = open.upgrade() {
                lock(&open).remove(&key);
            }
        });
        expiry
    }
}
