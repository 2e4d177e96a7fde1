//! The ingest client, which sends logs to a cluster. A request carries records of one or more logs
//! and is acknowledged once all events have verdicts with the requested durability. Each response
//! returns the new position, so sending can resume at any node after any interruption.

mod log;
mod together;

pub use log::{Log, Sent};

use crate::limits::{AGAIN, APPENDS};
use crate::message::{self, Appended, DataRequest, DataResponse, Durability, decode_told, encode};
use cluster::fabric::{Fabric, Lane};
use futures_util::future::join_all;
use host::ReadError;
use host::clock::{Clock as _, SystemClock};
use host::read::CHUNK_BYTES;
use intake::Options;
use std::pin::Pin;
use std::time::Duration;
use threat::limits::LATE_SECONDS;
use threat::{Text, Timestamp};
use tokio::time::{Sleep, sleep};

/// The time a node has to report its progress.
const ANSWER_TIME: Duration = Duration::from_secs(6);

/// Concurrent requests to a node: half of its limit.
const AT_ONCE: usize = APPENDS / 2;

/// The most rounds of single-log requests after a multi-log request fails. The number doubles with
/// each failure, so that older nodes are rarely retried.
const APART: u32 = 64;

/// A failure to send logs.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A log cannot be read.
    #[error(transparent)]
    Read(#[from] ReadError),
    /// The cluster rejected the log.
    #[error("refused by the cluster: {0}")]
    Refused(String),
    /// There was no progress within the timeout.
    #[error("nothing was acknowledged for {patience:?}: {reason}")]
    Stuck {
        patience: Duration,
        /// The last reason for a retry.
        reason: String,
    },
    /// A request cannot be encoded.
    #[error(transparent)]
    Message(#[from] message::Error),
}

/// The outcome of one round of requests.
#[derive(Default)]
pub struct Turn {
    /// The indices of the logs that advanced.
    pub moved: Vec<usize>,
    /// The indices of the rejected logs, with the reasons.
    pub refused: Vec<(usize, String)>,
    /// The reason that other logs must be retried.
    pub waits: Option<String>,
}

impl Turn {
    /// Returns whether no log had anything to send.
    pub const fn is_empty(&self) -> bool {
        self.moved.is_empty() && self.refused.is_empty() && self.waits.is_none()
    }
}

/// Sends any number of logs to a cluster.
pub struct Entrance<'a> {
    fabric: &'a Fabric,
    /// The node addresses. The first is used until it fails.
    nodes: Vec<String>,
    durability: Durability,
    patience: Duration,
    /// Expires when no log has made progress for too long.
    over: Option<Pin<Box<Sleep>>>,
    reason: String,
    /// The remaining rounds of single-log requests, and the length of the current backoff.
    apart: (u32, u32),
}

impl<'a> Entrance<'a> {
    /// Creates a client that fails once pending records go unacknowledged for `timeout`.
    pub fn new(
        fabric: &'a Fabric,
        nodes: Vec<String>,
        durability: Durability,
        patience: Duration,
    ) -> Self {
        let reason = "no node has answered yet".into();
        Self { fabric, nodes, durability, patience, over: None, reason, apart: (0, 0) }
    }

    /// Sends the earliest pending records of all logs. No log gets far ahead of the others, so a
    /// host's events are analyzed roughly in order even if several sensors saw them.
    ///
    /// # Errors
    /// Fails on a timeout, or if a request cannot be encoded.
    pub async fn turn(&mut self, logs: &mut [&mut Log]) -> Result<Turn, Error> {
        if !logs.iter().any(|log| log.is_ready()) {
            self.over = None;
            return Ok(Turn::default());
        }
        let mut over = self.over.take().unwrap_or_else(|| Box::pin(sleep(self.patience)));
        let told = tokio::select! {
            biased;
            () = &mut over => {
                let reason = std::mem::take(&mut self.reason);
                return Err(Error::Stuck { patience: self.patience, reason });
            }
            told = self.hand_over(logs) => told?,
        };
        let (mut turn, mut failed) = (Turn::default(), false);
        for (place, told) in told {
            let reason = match told {
                Told::Appended(appended) => {
                    let waits = appended.waits.clone();
                    if logs[place].acknowledged(*appended) {
                        turn.moved.push(place);
                        continue;
                    }
                    waits.unwrap_or_else(|| "the node accepts no part of the request".into())
                }
                Told::Refused(reason) => {
                    turn.refused.push((place, reason));
                    continue;
                }
                Told::Failed(reason) => {
                    failed = true;
                    reason
                }
            };
            logs[place].sent.repeated += 1;
            turn.waits = Some(reason);
        }
        if failed {
            // Fail over to the next node.
            self.nodes.rotate_left(1);
        }
        if let Some(reason) = turn.waits.as_ref().filter(|_| turn.moved.is_empty()) {
            self.reason.clone_from(reason);
            self.over = Some(over);
            sleep(AGAIN).await;
        }
        Ok(turn)
    }

    /// Sends the next requests and returns the result for each log included.
    async fn hand_over(&mut self, logs: &mut [&mut Log]) -> Result<Vec<(usize, Told)>, Error> {
        let now = SystemClock::start().wall();
        self.apart.0 = self.apart.0.saturating_sub(1);
        if self.apart.0 == 0
            && let Some((places, body)) = together::request(logs, self.durability, now)
        {
            if let Ok(DataResponse::Together(all)) = self.ask(body).await {
                self.apart = (0, 0);
                let told = all.into_iter().map(|appended| Told::Appended(appended.into()));
                return Ok(places.into_iter().zip(told).collect());
            }
            let turns = (2 * self.apart.1).clamp(2, APART);
            self.apart = (turns, turns);
        }
        let this = &*self;
        let ask = |(place, body)| async move { (place, this.append(body).await) };
        Ok(join_all(self.requests(logs, now)?.into_iter().map(ask)).await)
    }

    /// Builds the next request of each log that is due.
    fn requests(
        &self,
        logs: &mut [&mut Log],
        now: Timestamp,
    ) -> Result<Vec<(usize, Vec<u8>)>, Error> {
        let begins: Vec<Option<Timestamp>> =
            logs.iter().map(|log| log.begins().filter(|_| log.is_ready())).collect();
        let mut places: Vec<usize> = (0..logs.len()).filter(|p| logs[*p].is_ready()).collect();
        places.sort_by_key(|place| begins[*place]);
        let mut requests = Vec::new();
        for place in places.into_iter().take(AT_ONCE) {
            let log = &mut *logs[place];
            let others = begins.iter().enumerate().filter(|(other, _)| *other != place);
            let until = others.filter_map(|(_, begins)| *begins).min();
            let until = until.map(|time| time.plus_secs(LATE_SECONDS));
            if begins[place].zip(until).is_some_and(|(begins, until)| begins > until) {
                continue;
            }
            let ask = DataRequest::Append {
                source: Text::from(&*log.source),
                durability: self.durability,
                options: log.options(now),
                at: log.sent.at.clone().map(Box::new),
                // The request holds only complete records, all of which must be analyzed.
                last: true,
            };
            requests.push((place, encode(&ask, log.piece(until))?));
        }
        Ok(requests)
    }

    /// Sends a request to the first node in the list.
    async fn ask(&self, body: Vec<u8>) -> Result<DataResponse, String> {
        let Some(address) = self.nodes.first() else {
            return Ok(DataResponse::Refused("no node was named".into()));
        };
        let answer = self.fabric.ask(address, 0, Lane::Data, body, ANSWER_TIME).await;
        decode_told(&answer.map_err(|error| error.to_string())?).map_err(|error| error.to_string())
    }

    /// Sends an append request for one log.
    async fn append(&self, body: Vec<u8>) -> Told {
        let reason = match self.ask(body).await {
            Ok(DataResponse::Appended(appended)) => return Told::Appended(appended),
            Ok(DataResponse::Refused(reason)) => return Told::Refused(reason),
            Ok(DataResponse::Waits(reason)) | Err(reason) => reason,
            Ok(other) => format!("unexpected answer: {other:?}"),
        };
        Told::Failed(format!("{}: {reason}", self.nodes.first().map_or("", String::as_str)))
    }
}

/// The result of an append for one log.
enum Told {
    Appended(Box<Appended>),
    /// A permanent failure.
    Refused(String),
    /// A failure that can be retried, at this node or another.
    Failed(String),
}

/// Sends a single log to its end.
pub struct Sending<'a> {
    pub fabric: &'a Fabric,
    /// The node addresses. The first is used until it fails.
    pub nodes: Vec<String>,
    /// The name that identifies the log.
    pub source: String,
    pub durability: Durability,
    pub options: Options,
    /// The longest time without progress.
    pub patience: Duration,
}

impl Sending<'_> {
    /// Sends the bytes from `read`, which start at `sent.at`, and calls `on_progress` after each
    /// round. `sent` always holds the acknowledged state, even after an error or cancellation.
    ///
    /// # Errors
    /// Fails if the log is unreadable or rejected, or on a timeout.
    pub async fn send(
        self,
        sent: &mut Sent,
        mut read: impl FnMut(&mut Vec<u8>) -> Result<usize, ReadError>,
        mut told: impl FnMut(&Sent, Option<&str>),
    ) -> Result<(), Error> {
        let Self { fabric, nodes, source, durability, options, patience } = self;
        let mut entrance = Entrance::new(fabric, nodes, durability, patience);
        let mut log = Log::new(source, &options, sent.clone());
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
            let turn = entrance.turn(&mut [&mut log]).await?;
            sent.clone_from(&log.sent);
            if turn.is_empty() {
                return Ok(());
            }
            if let Some((_, reason)) = turn.refused.into_iter().next() {
                return Err(Error::Refused(reason));
            }
            told(sent, turn.waits.as_deref());
        }
    }
}
