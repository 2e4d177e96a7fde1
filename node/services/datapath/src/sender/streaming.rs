//! Sends a log as a *stream*: undecoded, and without waiting for the verdicts of each request.
//!
//! Merging logs takes the times of their records, so a log is streamed only while no other one has
//! earlier records. If the node refuses or closes the stream, or cannot be reached, the log is
//! sent in appends until a new stream is worth trying.

use super::{AppendResult, Error, IngestClient, LogBuffer};
use crate::protocol::message::{DataRequest, DataResponse, Durability, encode};
use domain::Timestamp;

impl IngestClient<'_> {
    fn can_stream(&self) -> bool {
        self.site.is_some() && self.durability == Durability::Local
    }

    /// Returns the index of the log to stream in this round.
    pub(super) fn choose_stream(&self, logs: &[&mut LogBuffer]) -> Option<usize> {
        if !self.can_stream() {
            return None;
        }
        // The events of a repeating log are not analyzed again, so their order does not matter.
        logs.iter().position(|log| {
            log.is_undecoded() && (logs.len() == 1 || log.is_repeating() || log.has_begun_stream())
        })
    }

    /// Returns the earliest log to streaming, if it will need no merging for a while.
    pub(super) fn resume_stream(&self, logs: &mut [&mut LogBuffer]) {
        // The next records of a log without a time may be the earliest.
        if !self.can_stream() || logs.iter().any(|log| log.next_time().is_none()) {
            return;
        }
        let Some(first) = (0..logs.len()).min_by_key(|index| logs[*index].next_time()) else {
            return;
        };

        let others = (0..logs.len()).filter(|index| *index != first);
        let until = others.filter_map(|index| logs[index].next_time()).min();
        if logs[first].can_resume_stream(until) {
            logs[first].resume_stream(until);
        }
    }

    /// Opens a log's stream, or sends its next chunk.
    pub(super) async fn stream(
        &self,
        log: &mut LogBuffer,
        now: Timestamp,
    ) -> Result<AppendResult, Error> {
        let (request, bytes) = match log.next_stream_chunk() {
            Some((chunk, bytes)) => (DataRequest::ContinueStream(chunk), bytes),
            None => (DataRequest::OpenStream(log.stream_start(now)), Vec::new()),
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
            Ok(_) => log.fall_back(),
            Err(reason) => {
                log.fall_back();
                return Ok(AppendResult::Failed(format!("{}: {reason}", self.address())));
            }
        }
        Ok(AppendResult::Streamed { has_advanced: log.sent.offset() > before })
    }
}
