//! Sends logs to a cluster. Each request has records of one log or several, and is acknowledged
//! when all of their events have verdicts at the requested durability. Each answer carries the
//! new position, so that sending resumes after any interruption, also at another node.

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

/// How long a node may take to say how far it got.
const ANSWER_TIME: Duration = Duration::from_secs(6);

/// Logs of which a node is asked to take some at once: half of what it works on at a time.
const AT_ONCE: usize = APPENDS / 2;

/// Turns at most in which each log has a request of its own, after one of several logs was not
/// acknowledged. They double with each such failure, so that older nodes are tried rarely.
const APART: u32 = 64;

/// Why logs are not sent on.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// One cannot be read on.
    #[error(transparent)]
    Read(#[from] ReadError),
    /// The cluster does not want it.
    #[error("refused by the cluster: {0}")]
    Refused(String),
    /// Nothing moved for too long.
    #[error("nothing was acknowledged for {patience:?}: {reason}")]
    Stuck {
        /// How long.
        patience: Duration,
        /// The last reason.
        reason: String,
    },
    /// A request that cannot be made.
    #[error(transparent)]
    Message(#[from] message::Error),
}

/// What came of a turn. If there is nothing in it, no log had anything to send.
#[derive(Default)]
pub struct Turn {
    /// Places of logs that went on.
    pub moved: Vec<usize>,
    /// Those that the cluster does not want, and why.
    pub refused: Vec<(usize, String)>,
    /// Why others have to be asked for again.
    pub waits: Option<String>,
}

impl Turn {
    /// Whether no log had anything to send.
    pub const fn is_empty(&self) -> bool {
        self.moved.is_empty() && self.refused.is_empty() && self.waits.is_none()
    }
}

/// The way into a cluster for any number of logs.
pub struct Entrance<'a> {
    fabric: &'a Fabric,
    /// Addresses of nodes; the first that answers is used until it does not.
    nodes: Vec<String>,
    durability: Durability,
    patience: Duration,
    /// Ends when nothing was acknowledged for too long, whatever the log.
    over: Option<Pin<Box<Sleep>>>,
    reason: String,
    /// Turns that are left in which each log goes by itself, and how many there were.
    apart: (u32, u32),
}

impl<'a> Entrance<'a> {
    /// By the addresses of some nodes. Acknowledgements promise `durability`; without any for as
    /// long as `patience`, while there is something to send, it is given up.
    pub fn new(
        fabric: &'a Fabric,
        nodes: Vec<String>,
        durability: Durability,
        patience: Duration,
    ) -> Self {
        let reason = "no node has answered yet".into();
        Self { fabric, nodes, durability, patience, over: None, reason, apart: (0, 0) }
    }

    /// Sends what comes next in time, of all logs at once: of each as much as is hardly later than
    /// what the others have next. So the events of one host are judged about in their order,
    /// whatever the number of sensors that saw them.
    ///
    /// # Errors
    /// [`Error::Stuck`], [`Error::Message`].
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
            // Another node may know better.
            self.nodes.rotate_left(1);
        }
        if let Some(reason) = turn.waits.as_ref().filter(|_| turn.moved.is_empty()) {
            self.reason.clone_from(reason);
            self.over = Some(over);
            sleep(AGAIN).await;
        }
        Ok(turn)
    }

    /// Sends what comes next, and gives what is said of each log that had its turn.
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

    /// The next request of each log whose turn it is.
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
                // There are only whole records in it, and all of them are to be judged.
                last: true,
            };
            requests.push((place, encode(&ask, log.piece(until))?));
        }
        Ok(requests)
    }

    /// Asks the node at the head of the list.
    async fn ask(&self, body: Vec<u8>) -> Result<DataResponse, String> {
        let Some(address) = self.nodes.first() else {
            return Ok(DataResponse::Refused("no node was named".into()));
        };
        let answer = self.fabric.ask(address, 0, Lane::Data, body, ANSWER_TIME).await;
        decode_told(&answer.map_err(|error| error.to_string())?).map_err(|error| error.to_string())
    }

    /// The same about one log.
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

/// What a node said.
enum Told {
    Appended(Box<Appended>),
    /// It will not take it.
    Refused(String),
    /// It may be asked again, or another node.
    Failed(String),
}

/// One log that is sent to its end.
pub struct Sending<'a> {
    /// The way to the nodes.
    pub fabric: &'a Fabric,
    /// Their addresses; the first that answers is used until it does not.
    pub nodes: Vec<String>,
    /// The source: the same name is the same log.
    pub source: String,
    /// What an acknowledgement promises.
    pub durability: Durability,
    /// How to read it.
    pub options: Options,
    /// How long nothing may move before it is given up.
    pub patience: Duration,
}

impl Sending<'_> {
    /// Sends what `read` gives, which begins at `sent.at`. `told` hears of each acknowledgement.
    /// What was acknowledged stands in `sent`, whatever comes back and whenever this is dropped.
    ///
    /// # Errors
    /// Any [`Error`].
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
                // It is asked again after each piece: it holds no more than it has to.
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
