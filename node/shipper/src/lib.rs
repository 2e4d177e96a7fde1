//! Feeds logs into a cluster: files to their ends, or as they grow, several of them merged by time.
//! What was acknowledged is noted, so that it goes on there after any interruption.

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

/// How often it is noted how far one of the logs is. After a kill what came since is sent again,
/// and left out by the cluster.
const NOTE_EVERY: Duration = Duration::from_millis(200);

/// Pause before nodes are looked for again.
const LOOK_AGAIN: Duration = Duration::from_millis(500);

/// Why a log is not fed, or none.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The cluster cannot be asked.
    #[error(transparent)]
    Cluster(#[from] admin::Error),
    /// It takes nothing more.
    #[error(transparent)]
    Sending(#[from] client::Error),
    /// What is noted of logs cannot be read or written.
    #[error(transparent)]
    Notes(#[from] sent::Error),
    /// It cannot be read.
    #[error(transparent)]
    Read(#[from] ReadError),
    /// It cannot be followed.
    #[error(transparent)]
    Follow(#[from] follow::Error),
    /// Reading panicked.
    #[error("reading panicked")]
    Panicked,
    /// A pipe has no name.
    #[error("a pipe needs a name: give it one with --source")]
    Nameless,
    /// A name that others have sent something under.
    #[error(
        "the cluster has judged {events} events of a source {name}, and nothing here tells whether \
         they are of this log: if they are, add --again, which counts none of them twice; if not, \
         choose another --source"
    )]
    Unknown {
        /// The name.
        name: String,
        /// What is known of it.
        events: u64,
    },
    /// Another log than the one that it seemed to be.
    #[error(
        "it begins like the log that was sent as {name}, but is another before byte {offset}, \
         where that one stands: choose another --source for it"
    )]
    Differs {
        /// The name.
        name: String,
        /// Where that log stands.
        offset: u64,
    },
}

/// How logs are fed.
pub struct Settings {
    /// Preferred node, by name or address.
    pub to: Option<String>,
    /// What acknowledgements promise.
    pub durability: Durability,
    /// How to read logs.
    pub options: Options,
    /// Name of the source; otherwise each log gets one of its own.
    pub name: Option<String>,
    /// Sends from the beginning what was acknowledged already.
    pub again: bool,
    /// Goes on as logs grow and are rotated, until it is stopped.
    pub follow: bool,
    /// Sends one log after the other, and merges none.
    pub one_by_one: bool,
    /// How long nothing may be acknowledged before it is given up; who follows only tells of it.
    pub patience: Duration,
    /// Hears what is unusual.
    pub tell: Box<dyn Fn(&str) + Send + Sync>,
}

/// What became of a log.
#[derive(Clone, Debug, Default)]
pub struct Done {
    /// Its path, or `-`.
    pub name: String,
    /// Counts of all that is acknowledged of it.
    pub counts: IntakeCounts,
    /// Bytes that are acknowledged; of the last file of one that is followed.
    pub offset: u64,
    /// Events that were acknowledged before.
    pub earlier: u64,
    /// Events that were sent now, and left out because the cluster had judged them.
    pub left_out: u64,
    /// Events that were sent now, by the node that answers for them.
    pub judged_by: BTreeMap<u64, u64>,
    /// Some records that were set aside: line, reason, beginning.
    pub quarantined: Vec<(u64, String, String)>,
    /// Requests that had to be repeated.
    pub repeated: u64,
    /// What its records without a typed body are.
    pub kinds: Kinds,
    /// Why it is not acknowledged to its end.
    pub error: Option<String>,
}

impl Done {
    /// Events that were judged now.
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

/// What can be seen of it while it goes on.
pub struct View<'a> {
    /// Bytes that are acknowledged.
    pub bytes: u64,
    /// Why it waits.
    pub waits: Option<&'a str>,
}

/// What all logs need that are fed.
struct With {
    cluster: Cluster,
    /// Nodes that are asked what they have judged.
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

    /// Nodes that take logs. Waits for one that answers, as long as for an acknowledgement.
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

    /// What the cluster has of a log. A new one that says too little yet to be told from others
    /// gets a name that the cluster does not know.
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

/// Feeds logs into a cluster.
pub struct Feeding {
    with: With,
    waiting: VecDeque<Place>,
    /// Those that may be the same as one that is open.
    alike: Vec<Place>,
    open: Vec<Feed>,
    done: Vec<Done>,
    noted: Duration,
}

impl Feeding {
    /// What feeds a cluster, by what was noted of it.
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

    /// Feeds these places until all are acknowledged to their ends, or `stop` says so. Returns what
    /// became of each, and the names of nodes.
    ///
    /// # Errors
    /// When no node can be asked, or a position cannot be noted.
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
                    // Members may have come and gone.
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

    /// Reads on, sends the next records of one log, and notes how far it is. False at the end.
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
        // From behind, so that the places before stay.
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

    /// Opens places whose turn has come.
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

    /// Reads on where there is too little to send.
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

    /// Is done with logs that are acknowledged to their ends.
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
        // What seemed to be the same can be told now.
        self.waiting.extend(self.alike.drain(..));
    }

    /// Notes how far that log is which waits for it the longest.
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

    /// No log is sent on, for one reason.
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
