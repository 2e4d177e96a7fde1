//! Sends a log as a *stream*: undecoded, and without waiting for the verdicts of each request.
//!
//! Merging logs takes the times of their records, so only a log that needs no merging is streamed.
//! If the node refuses or closes the stream, or cannot be reached, the rest of the log is decoded
//! here and sent in appends, which any node of any release accepts.

use super::{AppendResult, Error, IngestClient, LogBuffer};
use crate::message::{DataRequest, DataResponse, Durability, StreamStart, encode};
use domain::Timestamp;

impl IngestClient<'_> {
    /// Returns the index of the log to stream in this round.
    pub(super) fn choose_stream(&self, logs: &[&mut LogBuffer]) -> Option<usize> {
        if self.site.is_none() || self.durability != Durability::Local {
            return None;
        }
        // The events of a repeating log are not analyzed again, so their order does not matter.
        logs.iter().position(|log| log.is_undecoded() && (logs.len() == 1 || log.is_repeating()))
    }

    /// Opens a log's stream, or sends its next chunk.
    pub(super) async fn stream(
        &self,
        log: &mut LogBuffer,
        now: Timestamp,
    ) -> Result<AppendResult, Error> {
        let (request, bytes) = match log.next_stream_chunk() {
            Some((chunk, bytes)) => (DataRequest::ContinueStream(chunk), bytes),
            None => {
                let source = log.source.as_str().into();
                let start = StreamStart { source, options: log.options(now), at: log.position() };
                (DataRequest::OpenStream(start), Vec::new())
            }
        };

        let before = log.sent.offset();
        match self.call(encode(&request, &bytes)?).await {
            Ok(DataResponse::StreamOpened(id)) => log.set_stream_id(id),
            Ok(DataResponse::Streamed(progress)) => {
                let is_stalled = progress.is_stalled();
                log.acknowledge_stream(bytes.len(), progress);
                if is_stalled {
                    return Ok(AppendResult::Delayed("waiting for the analysis".into()));
                }
            }
            Ok(DataResponse::Retry(reason)) => return Ok(AppendResult::Delayed(reason)),
            Ok(_) => log.stop_streaming(),
            Err(reason) => {
                log.stop_streaming();
                return Ok(AppendResult::Failed(format!("{}: {reason}", self.address())));
            }
        }
        Ok(AppendResult::Streamed { has_advanced: log.sent.offset() > before })
    }
}
