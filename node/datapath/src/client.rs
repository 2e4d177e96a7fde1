//! The ingest client, which sends logs to a cluster. A request carries records of one or more logs
//! and is acknowledged once all events have verdicts with the requested durability. Each response
//! returns the new position, so sending can resume at any node after any interruption.

mod buffer;
mod multi_source;

pub(crate) use buffer::decoder;
pub use buffer::{LogBuffer, SendProgress};

use crate::lane::call_encoded;
use crate::limits::{MAX_CONCURRENT_APPENDS, RETRY_DELAY};
use crate::message::{self, AppendOutcome, DataRequest, DataResponse, Durability, encode};
use cluster::transport::Transport;
use domain::limits::LATE_SECONDS;
use domain::{Text, Timestamp};
use futures_util::future::join_all;
use host::ReadError;
use host::clock::{Clock as _, SystemClock};
use host::read::CHUNK_BYTES;
use parsers::DecoderOptions;
use std::pin::Pin;
use std::time::Duration;
use tokio::time::{Sleep, sleep};

/// The time a node has to report its progress.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(6);

/// Concurrent requests to a node: half of its limit.
const MAX_CONCURRENT_REQUESTS: usize = MAX_CONCURRENT_APPENDS / 2;

/// The most rounds of single-log requests after a multi-log request fails. The number doubles with
/// each failure, so that older nodes are rarely retried.
const MAX_FALLBACK_ROUNDS: u32 = 64;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error("rejected by the cluster: {0}")]
    Refused(String),
    /// There was no progress within the timeout. `reason` is the last reason for a retry.
    #[error("no acknowledgement for {timeout:?}: {reason}")]
    TimedOut { timeout: Duration, reason: String },
    #[error(transparent)]
    Message(#[from] message::Error),
}

#[derive(Default)]
pub struct RoundOutcome {
    /// The indices of the logs that advanced.
    pub advanced: Vec<usize>,
    /// The indices of the rejected logs, with the reasons.
    pub refused: Vec<(usize, String)>,
    pub retry_reason: Option<String>,
}

impl RoundOutcome {
    /// Returns whether no log had anything to send.
    pub const fn is_empty(&self) -> bool {
        self.advanced.is_empty() && self.refused.is_empty() && self.retry_reason.is_none()
    }
}

/// Sends any number of logs to a cluster.
pub struct IngestClient<'a> {
    transport: &'a Transport,
    /// The node addresses. The first is used until it fails.
    nodes: Vec<String>,
    durability: Durability,
    timeout: Duration,
    /// Expires when no log has made progress for too long.
    deadline: Option<Pin<Box<Sleep>>>,
    reason: String,
    /// The remaining rounds of single-log requests, and the length of the current backoff.
    fallback: (u32, u32),
}

impl<'a> IngestClient<'a> {
    /// Creates a client that fails once pending records go unacknowledged for `timeout`.
    pub fn new(
        transport: &'a Transport,
        nodes: Vec<String>,
        durability: Durability,
        timeout: Duration,
    ) -> Self {
        let reason = "no node has responded yet".into();
        Self { transport, nodes, durability, timeout, deadline: None, reason, fallback: (0, 0) }
    }

    /// Sends the earliest pending records of all logs. No log gets far ahead of the others, so a
    /// host's events are analyzed roughly in order even if several sensors saw them.
    pub async fn send_round(&mut self, logs: &mut [&mut LogBuffer]) -> Result<RoundOutcome, Error> {
        if !logs.iter().any(|log| log.is_ready()) {
            self.deadline = None;
            return Ok(RoundOutcome::default());
        }
        let mut deadline = self.deadline.take().unwrap_or_else(|| Box::pin(sleep(self.timeout)));
        let results = tokio::select! {
            biased;
            () = &mut deadline => {
                let reason = std::mem::take(&mut self.reason);
                return Err(Error::TimedOut { timeout: self.timeout, reason });
            }
            results = self.submit(logs) => results?,
        };
        let (mut outcome, mut failed) = (RoundOutcome::default(), false);
        for (index, results) in results {
            let reason = match results {
                AppendResult::Appended(appended) => {
                    let retry_reason = appended.retry_reason.clone();
                    if logs[index].acknowledge(*appended) {
                        outcome.advanced.push(index);
                        continue;
                    }
                    retry_reason.unwrap_or_else(|| "the node accepted no records".into())
                }
                AppendResult::Refused(reason) => {
                    outcome.refused.push((index, reason));
                    continue;
                }
                AppendResult::Failed(reason) => {
                    failed = true;
                    reason
                }
            };
            logs[index].sent.retries += 1;
            outcome.retry_reason = Some(reason);
        }
        if failed {
            // Fail over to the next node.
            self.nodes.rotate_left(1);
        }
        if outcome.advanced.is_empty()
            && let Some(reason) = &outcome.retry_reason
        {
            self.reason.clone_from(reason);
            self.deadline = Some(deadline);
            sleep(RETRY_DELAY).await;
        }
        Ok(outcome)
    }

    /// Sends the next requests and returns the result for each log included.
    async fn submit(
        &mut self,
        logs: &mut [&mut LogBuffer],
    ) -> Result<Vec<(usize, AppendResult)>, Error> {
        let now = SystemClock::start().wall();
        self.fallback.0 = self.fallback.0.saturating_sub(1);
        if self.fallback.0 == 0
            && let Some((indices, body)) = multi_source::request(logs, self.durability, now)
        {
            if let Ok(DataResponse::MultiAppend(all)) = self.call(body).await {
                self.fallback = (0, 0);
                let results = all.into_iter().map(|it| AppendResult::Appended(it.into()));
                return Ok(indices.into_iter().zip(results).collect());
            }
            let rounds = (2 * self.fallback.1).clamp(2, MAX_FALLBACK_ROUNDS);
            self.fallback = (rounds, rounds);
        }
        let this = &*self;
        let send = |(index, body)| async move { (index, this.append(body).await) };
        Ok(join_all(self.requests(logs, now)?.into_iter().map(send)).await)
    }

    /// Builds the next request of each log that is due.
    fn requests(
        &self,
        logs: &mut [&mut LogBuffer],
        now: Timestamp,
    ) -> Result<Vec<(usize, Vec<u8>)>, Error> {
        let start_times: Vec<Option<Timestamp>> =
            logs.iter().map(|log| log.next_time().filter(|_| log.is_ready())).collect();
        let mut indices: Vec<usize> = (0..logs.len()).filter(|p| logs[*p].is_ready()).collect();
        indices.sort_by_key(|index| start_times[*index]);
        let mut requests = Vec::new();
        for index in indices.into_iter().take(MAX_CONCURRENT_REQUESTS) {
            let log = &mut *logs[index];
            let others = start_times.iter().enumerate().filter(|(other, _)| *other != index);
            let until = others.filter_map(|(_, start)| *start).min();
            let until = until.map(|time| time.plus_secs(LATE_SECONDS));
            if start_times[index].zip(until).is_some_and(|(start, until)| start > until) {
                continue;
            }
            let request = DataRequest::Append {
                source: Text::from(&*log.source),
                durability: self.durability,
                options: log.options(now),
                at: log.sent.at.clone().map(Box::new),
                // The request holds only complete records, all of which must be analyzed.
                last: true,
            };
            requests.push((index, encode(&request, log.next_chunk(until))?));
        }
        Ok(requests)
    }

    async fn call(&self, body: Vec<u8>) -> Result<DataResponse, String> {
        let Some(address) = self.nodes.first() else {
            return Ok(DataResponse::Refused("no node address specified".into()));
        };
        call_encoded(self.transport, address, 0, body, RESPONSE_TIMEOUT).await
    }

    async fn append(&self, body: Vec<u8>) -> AppendResult {
        let reason = match self.call(body).await {
            Ok(DataResponse::Appended(appended)) => return AppendResult::Appended(appended),
            Ok(DataResponse::Refused(reason)) => return AppendResult::Refused(reason),
            Ok(DataResponse::Retry(reason)) | Err(reason) => reason,
            Ok(other) => format!("unexpected response: {other:?}"),
        };
        AppendResult::Failed(format!("{}: {reason}", self.nodes.first().map_or("", String::as_str)))
    }
}

enum AppendResult {
    Appended(Box<AppendOutcome>),
    /// A permanent failure.
    Refused(String),
    /// A failure that can be retried, at this node or another.
    Failed(String),
}

/// Sends a single log to its end.
pub struct SingleLogSender<'a> {
    pub transport: &'a Transport,
    /// The node addresses. The first is used until it fails.
    pub nodes: Vec<String>,
    pub source: String,
    pub durability: Durability,
    pub options: DecoderOptions,
    /// The longest time without progress.
    pub timeout: Duration,
}

impl SingleLogSender<'_> {
    /// Sends the bytes from `read`, which start at `sent.at`, and calls `on_progress` after each
    /// round. `sent` always holds the acknowledged state, even after an error or cancellation.
    pub async fn send(
        self,
        sent: &mut SendProgress,
        mut read: impl FnMut(&mut Vec<u8>) -> Result<usize, ReadError>,
        mut on_progress: impl FnMut(&SendProgress, Option<&str>),
    ) -> Result<(), Error> {
        let Self { transport, nodes, source, durability, options, timeout } = self;
        let mut client = IngestClient::new(transport, nodes, durability, timeout);
        let mut log = LogBuffer::new(source, &options, sent.clone());
        let mut bytes = Vec::new();
        loop {
            while log.wants_more() {
                if bytes.is_empty() && read(&mut bytes)? == 0 {
                    log.end(true);
                }
                // Push one chunk at a time, so that the log buffers no more than it needs.
                log.push(&bytes[..bytes.len().min(CHUNK_BYTES)]);
                bytes.drain(..bytes.len().min(CHUNK_BYTES));
            }
            let outcome = client.send_round(&mut [&mut log]).await?;
            sent.clone_from(&log.sent);
            if outcome.is_empty() {
                return Ok(());
            }
            if let Some((_, reason)) = outcome.refused.into_iter().next() {
                return Err(Error::Refused(reason));
            }
            on_progress(sent, outcome.retry_reason.as_deref());
        }
    }
}
