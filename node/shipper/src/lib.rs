//! The log shipper. It sends files to a cluster, to their end or as they grow, and merges them by
//! time. Acknowledged positions are saved, so that shipping resumes after any interruption.

pub mod adapters;
mod feed;
mod service;

pub use service::Followed;

use crate::adapters::sent::{self, Notes, Standing};
use admin::{Cluster, Judged};
use datapath::client::{self, Entrance, Log};
use datapath::message::Durability;
use feed::Feed;
use host::follow::{self, POLL_INTERVAL};
use host::{Clock as _, Place, ReadError, SystemClock};
use intake::Options;
use pipeline::inputs::beginning;
use pipeline::reader::MERGED_INPUTS;
use pipeline::recognition::Kinds;
use std::collections::{BTreeMap, VecDeque};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use threat::IntakeCounts;
use tokio::sync::watch;
use tokio::time::sleep;

/// The interval between position saves, one log at a time. After a crash, later records are resent
/// and the cluster deduplicates them.
const NOTE_EVERY: Duration = Duration::from_millis(200);

/// The delay between attempts to discover nodes.
const LOOK_AGAIN: Duration = Duration::from_millis(500);

/// A failure to ship one or all logs.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The cluster cannot be queried.
    #[error(transparent)]
    Cluster(#[from] admin::Error),
    /// The cluster stopped accepting records.
    #[error(transparent)]
    Sending(#[from] client::Error),
    /// Saved positions cannot be read or written.
    #[error(transparent)]
    Notes(#[from] sent::Error),
    /// The log cannot be read.
    #[error(transparent)]
    Read(#[from] ReadError),
    /// The log cannot be followed.
    #[error(transparent)]
    Follow(#[from] follow::Error),
    /// Reading panicked.
    #[error("reading panicked")]
    Panicked,
    /// A pipe was given no source name.
    #[error("a pipe needs a name: give it one with --source")]
    Nameless,
    /// The source name is already in use, and there is no saved position for it.
    #[error(
        "the cluster has judged {events} events of a source {name}, and nothing here tells whether \
         they are of this log: if they are, add --again, which counts none of them twice; if not, \
         choose another --source"
    )]
    Unknown {
        name: String,
        /// The number of events that the cluster has analyzed under that name.
        events: u64,
    },
    /// The log starts like a previously sent one but then differs.
    #[error(
        "it begins like the log that was sent as {name}, but is another before byte {offset}, \
         where that one stands: choose another --source for it"
    )]
    Differs {
        name: String,
        /// The saved position of the previously sent log.
        offset: u64,
    },
}

/// The configuration of a [`LogShipper`].
pub struct Settings {
    /// Preferred node, by name or address.
    pub to: Option<String>,
    pub durability: Durability,
    pub options: Options,
    /// The source name. By default each log gets its own.
    pub name: Option<String>,
    /// Whether to resend from the beginning, including acknowledged records.
    pub again: bool,
    /// Whether to follow the logs across growth and rotation until stopped.
    pub follow: bool,
    /// Whether to send the logs sequentially instead of merging them.
    pub one_by_one: bool,
    /// The longest time without an acknowledgement. Exceeding it is an error, or only a warning
    /// when following.
    pub patience: Duration,
    /// Receives warnings.
    pub tell: Box<dyn Fn(&str) + Send + Sync>,
}

/// The outcome of shipping one log.
#[derive(Clone, Debug, Default)]
pub struct Done {
    /// The path, or `-` for standard input.
    pub name: String,
    /// The counts of all acknowledged records.
    pub counts: IntakeCounts,
    /// The acknowledged bytes. For a followed log, those of its last file.
    pub offset: u64,
    /// Events acknowledged in earlier runs.
    pub earlier: u64,
    /// Events sent in this run that the cluster had already analyzed.
    pub left_out: u64,
    /// Events sent in this run, by owning node.
    pub judged_by: BTreeMap<u64, u64>,
    /// A sample of quarantined records: line, reason and excerpt.
    pub quarantined: Vec<(u64, String, String)>,
    /// The number of retried requests.
    pub repeated: u64,
    /// The kinds of untyped records.
    pub kinds: Kinds,
    /// The reason the log was not fully acknowledged.
    pub error: Option<String>,
}

impl Done {
    /// Returns the number of events newly analyzed in this run.
    pub const fn judged(&self) -> u64 {
        self.counts.events.saturating_sub(self.earlier + self.left_out)
    }

    fn add(&mut self, log: Log, earlier: u64) {
        let (sent, kinds) = (log.sent, log.kinds);
        self.offset = sent.offset();
        self.counts.add(&sent.counts);
        self.earlier += earlier;
        self.repeated += sent.repeated;
        for (node, events) in sent.judged_by {
            *self.judged_by.entry(node).or_default() += events;
        }
        if self.quarantined.is_empty() {
            self.quarantined = sent.quarantined;
        }
        self.kinds.add(kinds);
    }
}

/// A progress report from a [`LogShipper`].
pub struct View<'a> {
    /// The acknowledged bytes.
    pub bytes: u64,
    /// The reason shipping is stalled.
    pub waits: Option<&'a str>,
}

/// The state shared by all feeds.
struct With {
    cluster: Cluster,
    /// The nodes to query for ledger summaries.
    asked: Vec<String>,
    notes: Notes,
    settings: Settings,
    clock: SystemClock,
}

impl With {
    fn now(&self) -> Duration {
        self.clock.now()
    }

    async fn entrances(&self) -> Result<(Vec<String>, BTreeMap<u64, String>), admin::Error> {
        self.cluster.entrances(self.settings.to.as_deref()).await
    }

    /// Discovers the ingest nodes, retrying until the acknowledgement timeout.
    async fn found(&self) -> Result<(Vec<String>, BTreeMap<u64, String>), Error> {
        let Settings { patience, follow, tell, .. } = &self.settings;
        let mut over = pin!(sleep(*patience));
        let mut told = false;
        loop {
            let error = match self.entrances().await {
                Err(error @ admin::Error::NoAnswer(_)) => error,
                found => return Ok(found?),
            };
            if !std::mem::replace(&mut told, true) {
                tell(&format!("{error}\nwaiting for a node that answers"));
            }
            tokio::select! {
                () = sleep(LOOK_AGAIN) => {}
                () = &mut over, if !follow => return Err(error.into()),
            }
        }
    }

    async fn ask(&mut self, source: &str) -> Judged {
        self.cluster.judged(&mut self.asked, source).await
    }

    /// Returns the cluster's ledger summary for a log. A new log that is too short to be
    /// distinguished from others is renamed to an unused source name.
    async fn judged(&mut self, standing: &mut Standing) -> Judged {
        loop {
            let judged = self.ask(&standing.source).await;
            let told = self.settings.name.is_some() || self.notes.has(&standing.source);
            if told || !standing.may_be_another(judged.end) {
                return judged;
            }
            standing.rename();
        }
    }
}

/// Ships logs to a cluster.
pub struct Feeding {
    with: With,
    waiting: VecDeque<Place>,
    /// Inputs that may be duplicates of an open one.
    alike: Vec<Place>,
    open: Vec<Feed>,
    done: Vec<Done>,
    noted: Duration,
}

impl Feeding {
    /// Creates a shipper that resumes from the saved `positions`.
    pub fn new(cluster: Cluster, notes: Notes, settings: Settings) -> Self {
        let (asked, clock) = (Vec::new(), SystemClock::start());
        Self {
            with: With { cluster, asked, notes, settings, clock },
            waiting: VecDeque::new(),
            alike: Vec::new(),
            open: Vec::new(),
            done: Vec::new(),
            noted: Duration::ZERO,
        }
    }

    /// Ships `inputs` until all are fully acknowledged or `stop` is set. Returns each log's outcome
    /// and the node names by ID.
    ///
    /// # Errors
    /// Fails if no node is reachable or a position cannot be saved.
    pub async fn run(
        mut self,
        places: Vec<Place>,
        mut stop: watch::Receiver<bool>,
        mut told: impl FnMut(View<'_>),
    ) -> Result<(Vec<Done>, BTreeMap<u64, String>), Error> {
        let fabric = Arc::clone(self.with.cluster.fabric());
        let found = tokio::select! {
            found = self.with.found() => found?,
            _ = stop.changed() => return Ok((Vec::new(), BTreeMap::new())),
        };
        let (nodes, mut names) = found;
        self.with.asked.clone_from(&nodes);
        let Settings { durability, patience, .. } = self.with.settings;
        let mut entrance = Entrance::new(&fabric, nodes, durability, patience);
        self.begin(places);
        while !*stop.borrow() {
            match self.turn(&mut entrance, &mut stop, &mut told).await {
                Ok(true) => {}
                Ok(false) => break,
                Err(Error::Sending(error)) if self.with.settings.follow => {
                    (self.with.settings.tell)(&error.to_string());
                    // Membership may have changed.
                    let found = tokio::select! {
                        found = self.with.entrances() => found,
                        _ = stop.changed() => break,
                    };
                    if let Ok((nodes, others)) = found {
                        self.with.asked.clone_from(&nodes);
                        entrance = Entrance::new(&fabric, nodes, durability, patience);
                        names.extend(others);
                    }
                }
                Err(Error::Sending(error)) => {
                    self.give_up(&error.to_string());
                    break;
                }
                Err(error) => return Err(error),
            }
        }
        if *stop.borrow() && !self.with.settings.follow {
            self.give_up("interrupted");
        }
        for mut feed in std::mem::take(&mut self.open) {
            feed.finish(&mut self.with).await?;
            self.done.push(feed.done);
        }
        Ok((self.done, names))
    }

    fn begin(&mut self, mut places: Vec<Place>) {
        let Settings { follow, options, tell, .. } = &self.with.settings;
        if !follow {
            if places.len() > MERGED_INPUTS {
                places.sort_by_cached_key(|place| beginning(place, options));
            }
            self.waiting = places.into();
            return;
        }
        for place in places {
            let Place::File(path) = place else { continue };
            match Feed::follow(&self.with, path) {
                Ok(feed) => self.open.push(feed),
                Err(error) => tell(&error.to_string()),
            }
        }
    }

    /// Reads more input, sends the next records and saves a position. Returns `false` when done.
    async fn turn(
        &mut self,
        entrance: &mut Entrance<'_>,
        stop: &mut watch::Receiver<bool>,
        told: &mut impl FnMut(View<'_>),
    ) -> Result<bool, Error> {
        self.open().await;
        tokio::select! {
            filled = self.fill() => filled?,
            _ = stop.changed() => return Ok(true),
        }
        self.close().await?;
        if self.open.is_empty() && self.waiting.is_empty() {
            return Ok(false);
        }
        let (places, mut logs): (Vec<usize>, Vec<&mut Log>) =
            self.open.iter_mut().enumerate().filter_map(|(n, f)| Some((n, f.log()?))).unzip();
        for log in logs.iter_mut().filter(|log| log.skipped > 0 && self.with.settings.follow) {
            let count = std::mem::take(&mut log.skipped);
            (self.with.settings.tell)(&format!(
                "{}: oversized records skipped: {count}",
                log.source
            ));
        }
        let mut turn = tokio::select! {
            turn = entrance.turn(&mut logs) => turn?,
            _ = stop.changed() => return Ok(true),
        };
        if turn.is_empty() && self.with.settings.follow {
            tokio::select! {
                () = sleep(POLL_INTERVAL) => {}
                _ = stop.changed() => {}
            }
        }
        for place in &turn.moved {
            self.open[places[*place]].moved = true;
        }
        self.note()?;
        // Remove in reverse order, so that the remaining indices stay valid.
        turn.refused.sort();
        for (place, reason) in turn.refused.into_iter().rev() {
            let feed = &mut self.open[places[place]];
            feed.done.error = Some(format!("refused by the cluster: {reason}"));
            feed.finish(&mut self.with).await?;
            self.leave(places[place]);
        }
        let open = self.open.iter_mut().filter_map(Feed::log).map(|log| log.sent.offset());
        let bytes = self.done.iter().map(|done| done.offset).chain(open).sum();
        told(View { bytes, waits: turn.waits.as_deref() });
        Ok(true)
    }

    /// Opens waiting inputs, up to the concurrency limit.
    async fn open(&mut self) {
        let most = if self.with.settings.one_by_one { 1 } else { MERGED_INPUTS };
        while self.open.len() < most
            && let Some(place) = self.waiting.pop_front()
        {
            let busy = self.open.iter().filter_map(Feed::source).map(ToOwned::to_owned).collect();
            match Feed::once(&mut self.with, &place, &busy).await {
                Ok(Some(feed)) => self.open.push(feed),
                Ok(None) => self.alike.push(place),
                Err(error) => {
                    let (name, error) = (place.to_string(), Some(error.to_string()));
                    self.done.push(Done { name, error, ..Done::default() });
                }
            }
        }
    }

    /// Refills the feeds that have too little to send.
    async fn fill(&mut self) -> Result<(), Error> {
        let now = self.with.now();
        for feed in self.open.iter_mut().filter(|feed| feed.rests_until <= now) {
            match feed.fill(&mut self.with).await {
                Err(error) if self.with.settings.follow => feed.rest(&self.with, &error),
                filled => filled?,
            }
        }
        Ok(())
    }

    /// Closes the logs that are fully acknowledged.
    async fn close(&mut self) -> Result<(), Error> {
        let mut place = 0;
        while place < self.open.len() {
            let feed = &mut self.open[place];
            if feed.log().is_some_and(|log| log.is_done()) {
                feed.finish(&mut self.with).await?;
            }
            if feed.is_over() {
                self.leave(place);
            } else {
                place += 1;
            }
        }
        Ok(())
    }

    fn leave(&mut self, place: usize) {
        self.done.push(self.open.remove(place).done);
        // Suspected duplicates can be identified now.
        self.waiting.extend(self.alike.drain(..));
    }

    /// Saves the position that has gone unsaved the longest.
    fn note(&mut self) -> Result<(), Error> {
        let now = self.with.now();
        if now.saturating_sub(self.noted) < NOTE_EVERY {
            return Ok(());
        }
        self.noted = now;
        let moved = self.open.iter_mut().filter(|feed| feed.moved);
        let Some(feed) = moved.min_by_key(|feed| feed.noted) else { return Ok(()) };
        match feed.note(&mut self.with) {
            Err(error) if self.with.settings.follow => feed.rest(&self.with, &error),
            noted => noted?,
        }
        Ok(())
    }

    /// Fails all remaining logs with `reason`.
    fn give_up(&mut self, reason: &str) {
        for feed in &mut self.open {
            feed.done.error.get_or_insert_with(|| reason.to_owned());
        }
        for place in self.waiting.drain(..).chain(self.alike.drain(..)) {
            let (name, error) = (place.to_string(), Some(reason.to_owned()));
            self.done.push(Done { name, error, ..Done::default() });
        }
    }
}
