//! Has the node check whether a finished file is in time order, before any of it is analyzed.
//!
//! A *probe* is the start of a [preview](super::previewing), so the node keeps the events for the
//! appends that follow. The sender keeps only the responses, and replays them when the log's buffer
//! reaches the same bytes.
//!
//! The node never sorts. An interrupted sorted stream must be repeated batch for batch, which only
//! the sender can promise: the next node may run another release.

use super::{IngestClient, LogBuffer};
use crate::limits::CHUNK_BYTES;
use crate::message::{
    DataRequest, DataResponse, LogEnd, PreviewChunk, PreviewOutline, PreviewPosition, encode,
};
use flow_control::reorder::OrderVerdict;
use host::clock::{Clock as _, SystemClock};
use std::collections::VecDeque;

/// A chunk that the node has decoded during a probe.
pub(super) struct ProbedChunk {
    pub hash: blake3::Hash,
    pub end: Option<LogEnd>,
    pub outline: PreviewOutline,
}

/// A check of one log's order.
pub struct OrderProbe<'a> {
    /// The buffer of the log, to which nothing has been pushed yet.
    log: &'a mut LogBuffer,
    sort_limit: usize,
    unsent: Vec<u8>,
    chunks: VecDeque<ProbedChunk>,
}

impl<'a> OrderProbe<'a> {
    /// Creates a probe that decides as a sorter with a buffer of `sort_limit` bytes would.
    pub const fn new(log: &'a mut LogBuffer, sort_limit: usize) -> Self {
        Self { log, sort_limit, unsent: Vec::new(), chunks: VecDeque::new() }
    }

    /// Adds the next bytes of the log. Returns `None` while more are needed, and
    /// [`OrderVerdict::MayNeedSorting`] also if the node gives no answer.
    pub async fn push(
        &mut self,
        client: &mut IngestClient<'_>,
        bytes: &[u8],
        end: Option<LogEnd>,
    ) -> Option<OrderVerdict> {
        if client.site.is_none() || client.is_probing_paused {
            return Some(OrderVerdict::MayNeedSorting);
        }
        self.unsent.extend_from_slice(bytes);

        // The log's buffer will cut the same chunks: only a short one ends the log.
        while self.unsent.len() >= CHUNK_BYTES || end.is_some() {
            let rest = self.unsent.split_off(self.unsent.len().min(CHUNK_BYTES));
            let bytes = std::mem::replace(&mut self.unsent, rest);
            let end = end.filter(|_| bytes.len() < CHUNK_BYTES);
            let Some(outline) = self.send(client, &bytes, end).await else {
                return Some(OrderVerdict::MayNeedSorting);
            };

            let verdict = outline.order.or(end.map(|_| OrderVerdict::MayNeedSorting));
            self.chunks.push_back(ProbedChunk { hash: blake3::hash(&bytes), end, outline });
            if let Some(verdict) = verdict {
                self.log.start_preview(std::mem::take(&mut self.chunks));
                return Some(verdict);
            }
        }
        None
    }

    /// Previews one chunk. Returns `None` if the preview cannot start or has ended.
    async fn send(
        &mut self,
        client: &mut IngestClient<'_>,
        bytes: &[u8],
        end: Option<LogEnd>,
    ) -> Option<PreviewOutline> {
        let options = self.log.options(SystemClock::start().wall());
        let offset = self.log.sent.offset() + (self.chunks.len() * CHUNK_BYTES) as u64;
        let position = match self.chunks.back() {
            Some(last) => PreviewPosition::Continue { preview: last.outline.preview, offset },
            None => PreviewPosition::Probe {
                from: self.log.sent.decoder_start(),
                sort_limit: self.sort_limit,
            },
        };
        let request = DataRequest::Preview(PreviewChunk {
            source: self.log.source.as_str().into(),
            position,
            options: options.into(),
            flush: false,
            end,
        });

        // The options say whether the zone is configured. With a mark, a refusal would be retried.
        client.is_zone_configured = false;
        match client.call(encode(&request, bytes).ok()?).await {
            Ok(DataResponse::Previewed(outline)) => Some(outline),
            Ok(DataResponse::Retry(_)) | Err(_) => {
                client.is_probing_paused = true;
                None
            }
            Ok(_) => None,
        }
    }
}
