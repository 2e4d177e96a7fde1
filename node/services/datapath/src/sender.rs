//! The ingest client, which sends logs to a cluster. A request carries records of one or more logs
//! and is acknowledged once all events have verdicts with the requested durability. Each response
//! returns the new position, so sending can resume at any node after any interruption.
//!
//! A log whose records are out of order is analyzed as a [sorted stream](crate::protocol::sorted).
//!
//! The caller fills a `LogBuffer` for each log, and calls `send_round` until nothing is left.
//! `lengths` maps the index of each log in a request to the number of bytes taken from it.

mod buffer;
mod multi_source;
mod streaming;

pub(crate) use buffer::decoder;
pub use buffer::{LogBuffer, SendProgress};

use crate::limits::{NO_ROOM_DELAY, RETRY_DELAY};
use crate::protocol::lane::call_encoded;
use crate::protocol::message::{
    self, AnalyzedRange, AppendOutcome, DataRequest, DataResponse, Durability, RetryCause,
    SiteChoice, encode,
};
use cluster::transport::Transport;
use domain::{Text, Timestamp};
use futures_util::future::join;
use host::ReadError;
use host::clock::{Clock as _, SystemClock};
use host::read::CHUNK_BYTES;
use parsers::DecoderOptions;
use std::collections::BTreeMap;
use std::pin::{Pin, pin};
use std::time::Duration;
use tokio::task::yield_now;
use tokio::time::{Sleep, sleep};

/// The time a node has to report its progress.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(6);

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

/// A log that the cluster has rejected permanently.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RefusedLog {
    /// The log's position among the logs of the round.
    pub index: usize,
    pub reason: String,
}

#[derive(Default)]
pub struct RoundOutcome {
    /// The indices of the logs that advanced.
    pub advanced: Vec<usize>,
    pub refused: Vec<RefusedLog>,
    pub retry_reason: Option<String>,
    /// Whether a log has moved on without an acknowledgement being due.
    is_under_way: bool,
}

impl RoundOutcome {
    /// Returns whether no log had anything to send.
    pub const fn is_empty(&self) -> bool {
        !self.is_under_way
            && self.advanced.is_empty()
            && self.refused.is_empty()
            && self.retry_reason.is_none()
    }
}

/// Sends any number of logs to a cluster.
pub struct IngestClient<'a> {
    transport: &'a Transport,
    /// The node addresses. The first is used until it fails.
    nodes: Vec<String>,
    /// Without one, each node directs the records to the site of its region.
    site: Option<SiteChoice>,
    /// Whether the user has named the time zone of the logs, which they all share.
    is_zone_configured: bool,
    durability: Durability,
    timeout: Duration,
    /// Expires when no log has made progress for too long.
    deadline: Option<Pin<Box<Sleep>>>,
    /// The last reason for a retry.
    reason: String,
}

impl<'a> IngestClient<'a> {
    /// Creates a client that fails once pending records go unacknowledged for `timeout`.
    pub fn new(
        transport: &'a Transport,
        nodes: Vec<String>,
        durability: Durability,
        timeout: Duration,
    ) -> Self {
        Self {
            transport,
            nodes,
            site: None,
            is_zone_configured: false,
            durability,
            timeout,
            deadline: None,
            reason: "no node has responded yet".into(),
        }
    }

    /// Sets the nodes to send to, and the site.
    pub fn set_destination(&mut self, nodes: Vec<String>, site: Option<SiteChoice>) {
        // Keep the order, so that a node that has just failed is not tried first again.
        if nodes.len() != self.nodes.len() || nodes.iter().any(|node| !self.nodes.contains(node)) {
            self.nodes = nodes;
        }
        self.site = site;
    }

    /// Returns to the first of `nodes`, if the client has failed over to another.
    pub fn reset_order(&mut self, nodes: &[String]) {
        self.nodes.sort_by_key(|node| nodes.iter().position(|listed| listed == node));
    }

    /// Records that a range of a log has been analyzed as a [sorted](crate::protocol::sorted)
    /// stream.
    pub async fn mark_analyzed(&mut self, range: AnalyzedRange) -> Result<(), Error> {
        let body = encode(&DataRequest::MarkAnalyzed { durability: self.durability, range }, &[])?;
        let timeout = self.timeout;
        let mut deadline = pin!(sleep(timeout));

        loop {
            let reason = match self.call(body.clone()).await {
                Ok(DataResponse::Analyzed) => return Ok(()),
                Ok(DataResponse::Retry(reason)) => reason,
                Ok(DataResponse::Refused(reason)) => return Err(Error::Refused(reason)),
                Ok(other) => return Err(Error::Refused(format!("unexpected response: {other:?}"))),
                Err(reason) => {
                    self.nodes.rotate_left(1);
                    reason
                }
            };

            tokio::select! {
                biased;
                () = &mut deadline => return Err(Error::TimedOut { timeout, reason }),
                () = sleep(RETRY_DELAY) => {}
            }
        }
    }

    /// Sends the earliest pending records of all logs. No log gets far ahead of the others, so a
    /// host's events are analyzed roughly in order even if several sensors saw them.
    pub async fn send_round(&mut self, logs: &mut [&mut LogBuffer]) -> Result<RoundOutcome, Error> {
        if !logs.iter().any(|log| log.is_ready()) {
            self.deadline = None;
            return Ok(RoundOutcome::default());
        }

        self.resume_stream(logs);
        if self.choose_stream(logs).is_none() && logs.iter().any(|log| log.is_undecoded()) {
            for log in logs {
                log.stop_streaming();
            }
            // The caller must fill these logs before they can be merged.
            return Ok(RoundOutcome { is_under_way: true, ..RoundOutcome::default() });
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

        let outcome = self.apply_results(logs, results);
        if outcome.advanced.is_empty()
            && let Some(reason) = &outcome.retry_reason
        {
            self.reason.clone_from(reason);
            let cause = RetryCause::from_wire(reason);
            // A quota admits the records eventually, so waiting for it restarts the timeout.
            self.deadline = (cause != RetryCause::OverQuota).then_some(deadline);
            sleep(if cause == RetryCause::NotArchived { NO_ROOM_DELAY } else { RETRY_DELAY }).await;
        }
        Ok(outcome)
    }

    /// Advances the logs that were acknowledged, and fails over to the next node after a failure.
    fn apply_results(
        &mut self,
        logs: &mut [&mut LogBuffer],
        results: Vec<(usize, AppendResult)>,
    ) -> RoundOutcome {
        let mut outcome = RoundOutcome::default();
        let mut failed = false;

        for (index, result) in results {
            let reason = match result {
                AppendResult::Appended(appended) => {
                    let retry_reason = appended.retry_reason.clone();
                    if logs[index].acknowledge(*appended) {
                        outcome.advanced.push(index);
                        continue;
                    }
                    retry_reason.unwrap_or_else(|| "the node accepted no records".into())
                }
                AppendResult::Streamed { has_advanced } => {
                    outcome.is_under_way = true;
                    outcome.advanced.extend(has_advanced.then_some(index));
                    continue;
                }
                AppendResult::Refused(reason) => {
                    outcome.refused.push(RefusedLog { index, reason });
                    continue;
                }
                AppendResult::Delayed(reason) => reason,
                AppendResult::Failed(reason) => {
                    failed = true;
                    reason
                }
            };
            failed |= RetryCause::from_wire(&reason) == RetryCause::NotArchived;
            logs[index].sent.retries += 1;
            outcome.retry_reason = Some(reason);
        }

        if failed {
            self.nodes.rotate_left(1);
        }
        outcome
    }

    /// Sends the next requests and returns the result for each log included.
    async fn submit(
        &mut self,
        logs: &mut [&mut LogBuffer],
    ) -> Result<Vec<(usize, AppendResult)>, Error> {
        let now = SystemClock::start().wall();
        let streamed = self.choose_stream(logs);
        // A stream needs no mark, because its options say the same.
        self.is_zone_configured =
            streamed.is_none() && logs.iter().any(|log| log.is_zone_configured());

        if let Some(site) = &mut self.site {
            // Tell the node which records it has already analyzed as a sorted stream.
            let repeating = logs.iter().filter(|log| log.is_repeating());
            site.sorted_until =
                repeating.map(|log| (log.source.as_str().into(), log.sorted_until)).collect();
        }
        if let Some(index) = streamed {
            return Ok(vec![(index, self.stream(logs[index], now).await?)]);
        }

        // In a replay of finished files, no log may get ahead of another's unread records.
        let is_replay = self.site.as_ref().is_some_and(|site| site.is_replay);
        let lengths = multi_source::earliest(logs, is_replay);
        self.submit_in_order(logs, lengths, now).await
    }

    /// Sends one request, so that the site analyzes the batches in the order in which `detect`
    /// would. It holds these `lengths` of the logs or, if they do not fit, only the earliest batch.
    async fn submit_in_order(
        &self,
        logs: &mut [&mut LogBuffer],
        lengths: BTreeMap<usize, usize>,
        now: Timestamp,
    ) -> Result<Vec<(usize, AppendResult)>, Error> {
        let ready = (0..logs.len()).filter(|index| logs[*index].is_ready());
        let Some(first) = ready.min_by_key(|index| logs[*index].next_time()) else {
            return Ok(Vec::new());
        };

        // Sorted batches travel only in multi-log requests, so their fallback is a smaller one. An
        // ordinary log falls back to a single-log request below.
        let mut attempts = vec![lengths];
        if logs[first].is_sorted() {
            attempts.push([(first, logs[first].first_batch_len())].into());
        }
        for lengths in attempts.into_iter().filter(|lengths| !lengths.is_empty()) {
            let Some(body) = multi_source::request(logs, &lengths, self.durability, now) else {
                continue;
            };
            let (response, ()) = join(self.call(body), refill(logs, &lengths)).await;
            let result = match response {
                Ok(DataResponse::MultiAppend(outcomes)) => {
                    return Ok(results_by_log(lengths, outcomes));
                }
                Ok(DataResponse::Retry(reason)) => self.retry_later(reason),
                Err(reason) => AppendResult::Failed(format!("{}: {reason}", self.address())),
                Ok(_) => continue,
            };
            return Ok(lengths.into_keys().map(|index| (index, result.clone())).collect());
        }

        if logs[first].is_sorted() {
            return Ok(vec![(first, AppendResult::Refused("cannot send a sorted batch".into()))]);
        }

        let others = (0..logs.len()).filter(|index| *index != first);
        let until = others.filter_map(|index| logs[index].next_time()).min();
        let body = self.append_request(logs[first], until, now)?;
        Ok(vec![(first, self.append(body).await)])
    }

    /// Encodes the request for a log's next records up to the time `until`.
    fn append_request(
        &self,
        log: &mut LogBuffer,
        until: Option<Timestamp>,
        now: Timestamp,
    ) -> Result<Vec<u8>, Error> {
        let request = DataRequest::Append {
            source: Text::from(&*log.source),
            durability: self.durability,
            options: log.options(now),
            at: log.position(),
            // The request holds only complete records, all of which must be analyzed.
            last: true,
        };
        Ok(encode(&request, log.next_chunk(until))?)
    }

    fn address(&self) -> &str {
        self.nodes.first().map_or("", String::as_str)
    }

    /// Sends a request to the current node, wrapped in envelopes for the site and the time zone.
    async fn call(&self, body: Vec<u8>) -> Result<DataResponse, String> {
        let Some(address) = self.nodes.first() else {
            return Ok(DataResponse::Refused("no node address specified".into()));
        };
        let body = match &self.site {
            Some(site) => encode(&DataRequest::ForSite(site.clone()), &body)
                .map_err(|error| error.to_string())?,
            None => body,
        };
        let body = if self.is_zone_configured {
            encode(&DataRequest::InConfiguredZone, &body).map_err(|error| error.to_string())?
        } else {
            body
        };
        // The node ID 0 accepts whichever node is at the address.
        call_encoded(self.transport, address, 0, body, RESPONSE_TIMEOUT).await
    }

    /// Classifies a node's request to retry. Without a site, another node may have another default.
    fn retry_later(&self, reason: String) -> AppendResult {
        match self.site {
            Some(_) => AppendResult::Delayed(reason),
            None => AppendResult::Failed(format!("{}: {reason}", self.address())),
        }
    }

    async fn append(&self, body: Vec<u8>) -> AppendResult {
        let reason = match self.call(body).await {
            Ok(DataResponse::Appended(appended)) => return AppendResult::Appended(appended),
            Ok(DataResponse::Refused(reason)) => return AppendResult::Refused(reason),
            Ok(DataResponse::Retry(reason)) => return self.retry_later(reason),
            Err(reason) => reason,
            Ok(other) => format!("unexpected response: {other:?}"),
        };
        AppendResult::Failed(format!("{}: {reason}", self.address()))
    }
}

/// Decodes the records that will replace those of a request, while the node works on it.
async fn refill(logs: &mut [&mut LogBuffer], lengths: &BTreeMap<usize, usize>) {
    for (&index, &length) in lengths {
        while logs[index].can_decode_backlog(length) {
            // The request is sent by this task too.
            yield_now().await;
            logs[index].decode_backlog_chunk();
        }
    }
}

/// Pairs the index of each log in a request with its outcome.
fn results_by_log(
    lengths: BTreeMap<usize, usize>,
    outcomes: Vec<AppendOutcome>,
) -> Vec<(usize, AppendResult)> {
    let results = outcomes.into_iter().map(|outcome| AppendResult::Appended(outcome.into()));
    lengths.into_keys().zip(results).collect()
}

#[derive(Clone)]
enum AppendResult {
    Appended(Box<AppendOutcome>),
    /// The response to a stream's request, which the log has already applied.
    Streamed {
        has_advanced: bool,
    },
    /// A permanent failure.
    Refused(String),
    /// The node is waiting for the site. Another node would do the same.
    Delayed(String),
    /// A failure that can be retried, at this node or another.
    Failed(String),
}

/// Sends a single log to its end.
pub struct SingleLogSender<'a> {
    pub transport: &'a Transport,
    /// The node addresses. The first is used until it fails.
    pub nodes: Vec<String>,
    /// Without one, each node directs the records to the site of its region.
    pub site: Option<Text>,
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
        let Self { transport, nodes, site, source, durability, options, timeout } = self;
        let mut client = IngestClient::new(transport, nodes, durability, timeout);
        client.site = site.map(SiteChoice::new);
        let mut log = LogBuffer::new(source, &options, sent.clone());
        let mut bytes = Vec::new();

        loop {
            while log.wants_more() {
                if bytes.is_empty() && read(&mut bytes)? == 0 {
                    log.end();
                }
                // Push one chunk at a time, so that the log buffers no more than it needs.
                let length = bytes.len().min(CHUNK_BYTES);
                log.push(&bytes[..length]);
                bytes.drain(..length);
            }

            let outcome = client.send_round(&mut [&mut log]).await?;
            sent.clone_from(&log.sent);
            if outcome.is_empty() {
                return Ok(());
            }
            if let Some(RefusedLog { reason, .. }) = outcome.refused.into_iter().next() {
                return Err(Error::Refused(reason));
            }
            on_progress(sent, outcome.retry_reason.as_deref());
        }
    }
}
