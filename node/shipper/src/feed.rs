//! One input of the log shipper, and the log currently being sent from it.

use super::{Done, Error, With};
use crate::adapters::sent::{Standing, is_growing};
use admin::Judged;
use datapath::client::{Log, Sent};
use host::follow::{POLL_INTERVAL, Step};
use host::{ByteSource, Follower, Packing, Place, Segment, Start};
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::timeout;

/// The error for a log that ends in a partial line that may still grow.
const HALF: &str = "the last line is incomplete: send again once it is complete, or after a minute";

/// The way an input is read.
enum Reader {
    /// Reads to the end.
    Once(ByteSource, Place),
    /// Follows the log across rotations indefinitely.
    Follow(Box<Follower>, PathBuf),
}

/// The result of one read.
enum Found {
    Bytes(Vec<u8>),
    /// No data is available yet, with an optional warning.
    Nothing(Option<String>),
    /// The end of the log. `whole` is false if the last line may still grow, and `broken` is set
    /// after a read error.
    End {
        whole: bool,
        why: Option<String>,
        broken: bool,
    },
}

impl Reader {
    fn read(&mut self) -> Found {
        let mut bytes = Vec::new();
        match self {
            Self::Once(source, place) => match source.read_chunk(&mut bytes) {
                Ok(0) => {
                    let packed = !matches!(source.packing(), Packing::Plain | Packing::Utf16);
                    let problems = source.problems();
                    let why = (!problems.is_empty()).then(|| problems.join("; "));
                    Found::End { whole: packed || !is_growing(place), why, broken: false }
                }
                Ok(_) => Found::Bytes(bytes),
                Err(error) => {
                    Found::End { whole: false, why: Some(error.to_string()), broken: true }
                }
            },
            Self::Follow(follower, _) => match follower.poll(&mut bytes) {
                Ok(Step::Data(_)) => Found::Bytes(bytes),
                Ok(Step::Idle) => Found::Nothing(None),
                Ok(Step::Waiting(why)) => Found::Nothing(Some(why)),
                Ok(Step::NextSegment { gap }) => {
                    Found::End { whole: true, why: gap, broken: false }
                }
                Err(error) => Found::Nothing(Some(error.to_string())),
            },
        }
    }
}

/// A log that is being sent.
struct Current {
    log: Log,
    standing: Standing,
    /// The cluster's ledger summary before this run.
    before: Judged,
    /// The offset at which this run started. `earlier` counts the events before it.
    from: u64,
    earlier: u64,
    segment: Option<Arc<Segment>>,
}

impl Current {
    fn begin(
        with: &mut With,
        standing: Standing,
        before: Judged,
        segment: Option<Arc<Segment>>,
    ) -> Result<Self, Error> {
        let from = standing.at.offset;
        let sent = Sent {
            at: (from > 0).then(|| standing.at.clone()),
            counts: standing.at.counts,
            ..Sent::default()
        };
        let earlier = sent.counts.events;
        let log = Log::new(standing.source.clone(), &with.settings.options, sent);
        let mut current = Self { log, standing, before, from, earlier, segment };
        // Save immediately, so that an interrupted run resumes under the same source name.
        current.note(with)?;
        Ok(current)
    }

    fn note(&mut self, with: &mut With) -> Result<(), Error> {
        if let Some(at) = &self.log.sent.at {
            self.standing.moved(at, self.log.sent.tail);
        }
        if let Some(segment) = &self.segment {
            self.standing.followed = Some(segment.checkpoint(self.standing.at.offset));
        }
        Ok(with.notes.keep(&self.standing)?)
    }
}

/// An open input.
pub(super) struct Feed {
    pub done: Done,
    reader: Option<Reader>,
    /// A read that is still blocked, for example on an idle pipe.
    reading: Option<JoinHandle<(Found, Reader)>>,
    current: Option<Current>,
    /// Whether the current log is the last.
    over: bool,
    /// The time before which the input is not polled again.
    pub rests_until: Duration,
    /// The time of the last position save. `dirty` is set if the position has advanced since.
    pub noted: Duration,
    pub moved: bool,
    /// The last warning, to avoid repeating it.
    told: Option<String>,
}

impl Feed {
    fn new(place: &Place, reader: Reader) -> Self {
        Self {
            done: Done { name: place.to_string(), ..Done::default() },
            reader: Some(reader),
            reading: None,
            current: None,
            over: false,
            rests_until: Duration::ZERO,
            noted: Duration::ZERO,
            moved: false,
            told: None,
        }
    }

    /// Follows a log from its acknowledged position.
    pub fn follow(with: &With, path: PathBuf) -> Result<Self, Error> {
        let follower = match with.notes.followed(&path) {
            Some(at) => Follower::resume(&path, &at)?,
            None => Follower::new(&path, Start::Beginning),
        };
        let place = Place::File(path.clone());
        Ok(Self::new(&place, Reader::Follow(Box::new(follower), path)))
    }

    /// Opens an input for reading from its acknowledged position to its end. Returns `None` while a
    /// log with the same source name is open: this one may be a copy or a different log.
    pub async fn once(
        with: &mut With,
        place: &Place,
        busy: &BTreeSet<String>,
    ) -> Result<Option<Self>, Error> {
        let name = with.settings.name.clone();
        let name = name.as_deref();
        let (from, most) = (place.clone(), name.map_or(0, |name| with.notes.head_bytes(name)));
        // A pipe may block until it has enough data.
        let mut input = aside(move || {
            let mut input = ByteSource::open(&from)?;
            input.peek(most)?;
            Ok(input)
        })
        .await?;
        let mut standing = match (place, name) {
            (Place::File(path), _) if path.is_file() => with.notes.of_file(path, path, name)?,
            (_, Some(name)) => with.notes.of_pipe(input.peek(0)?, name),
            _ => return Err(Error::Nameless),
        };
        if busy.contains(&standing.source) {
            return Ok(None);
        }
        let before = with.judged(&mut standing).await;
        let source = standing.source.clone();
        let asserted = name == Some(&*source) && !with.notes.has(&source);
        if with.settings.again {
            standing.rewind();
        } else if before.events > 0 && asserted {
            return Err(Error::Unknown { name: source, events: before.events });
        } else {
            let passed = aside(move || Ok((standing.pass(&mut input)?, standing, input)));
            let same;
            (same, standing, input) = passed.await?;
            if !same {
                return Err(Error::Differs { name: source, offset: standing.at.offset });
            }
        }
        let mut feed = Self::new(place, Reader::Once(input, place.clone()));
        feed.current = Some(Current::begin(with, standing, before, None)?);
        Ok(Some(feed))
    }

    /// Returns the source name of the current log.
    pub fn source(&self) -> Option<&str> {
        self.current.as_ref().map(|current| &*current.log.source)
    }

    /// Returns the current log.
    pub fn log(&mut self) -> Option<&mut Log> {
        self.current.as_mut().map(|current| &mut current.log)
    }

    /// Returns whether the input is exhausted and its last log is finished.
    pub const fn is_over(&self) -> bool {
        self.over && self.current.is_none()
    }

    /// Reads until there is enough to send or no more data is available.
    pub async fn fill(&mut self, with: &mut With) -> Result<(), Error> {
        while !self.over && self.current.as_ref().is_none_or(|current| current.log.wants_more()) {
            let Some((found, reader)) = self.read().await? else {
                if let Some(log) = self.log() {
                    log.flush();
                }
                return Ok(());
            };
            self.over = matches!((&found, &reader), (Found::End { .. }, Reader::Once(..)));
            self.reader = Some(reader);
            match found {
                Found::Bytes(bytes) => {
                    self.told = None;
                    if self.current.is_none() {
                        self.begin_segment(with, &bytes).await?;
                    } else if let Some(log) = self.log() {
                        log.push(&bytes);
                    }
                }
                Found::Nothing(why) => {
                    self.tell(with, why);
                    if let Some(log) = self.log() {
                        log.flush();
                    }
                    self.rests_until = with.now() + POLL_INTERVAL;
                    return Ok(());
                }
                Found::End { whole, why, broken } => {
                    if broken {
                        self.done.error.clone_from(&why);
                    }
                    self.tell(with, why);
                    if let Some(log) = self.log() {
                        log.end(whole);
                    }
                }
            }
        }
        Ok(())
    }

    /// Reads once. Returns `None` if the read is so slow that buffered records should be sent
    /// first.
    async fn read(&mut self) -> Result<Option<(Found, Reader)>, Error> {
        let mut reading = match (self.reading.take(), self.reader.take()) {
            (Some(reading), _) => reading,
            (None, Some(mut reader)) => spawn_blocking(move || (reader.read(), reader)),
            (None, None) => return Ok(None),
        };
        match timeout(POLL_INTERVAL, &mut reading).await {
            Ok(read) => Ok(Some(read.map_err(|_| Error::Panicked)?)),
            Err(_) => {
                self.reading = Some(reading);
                Ok(None)
            }
        }
    }

    /// Starts sending a new file of a followed log. `bytes` are the first bytes read from it.
    async fn begin_segment(&mut self, with: &mut With, bytes: &[u8]) -> Result<(), Error> {
        let Some(Reader::Follow(follower, path)) = &mut self.reader else { return Ok(()) };
        let Some(segment) = follower.segment() else { return Ok(()) };
        let start = follower.offset() - bytes.len() as u64;
        // Reading resumes here after a failure, or if the saved position differs.
        let mut from = start;
        let begun = async {
            let file = segment.file().unwrap_or_else(|| path.clone());
            let mut standing = with.notes.of_file(&file, path, None)?;
            from = standing.at.offset;
            if from != start {
                return Ok(None);
            }
            let before = with.judged(&mut standing).await;
            Current::begin(with, standing, before, Some(Arc::clone(&segment))).map(Some)
        };
        let begun = begun.await;
        match begun {
            Ok(Some(mut current)) => {
                current.log.push(bytes);
                self.current = Some(current);
                Ok(())
            }
            other => {
                **follower = Follower::resume(path, &segment.checkpoint(from))?;
                other.map(drop)
            }
        }
    }

    /// Reports an error and backs off.
    pub fn rest(&mut self, with: &With, error: &Error) {
        self.tell(with, Some(error.to_string()));
        self.rests_until = with.now() + POLL_INTERVAL;
    }

    /// Reports a warning unless it repeats the previous one.
    fn tell(&mut self, with: &With, why: Option<String>) {
        if let Some(why) = &why
            && self.told.as_ref() != Some(why)
        {
            (with.settings.tell)(&format!("{}: {why}", self.done.name));
        }
        self.told = why;
    }

    /// Saves the acknowledged position.
    pub fn note(&mut self, with: &mut With) -> Result<(), Error> {
        (self.noted, self.moved) = (with.now(), false);
        self.current.as_mut().map_or(Ok(()), |current| current.note(with))
    }

    /// Adds the current log to the outcome and closes it.
    pub async fn finish(&mut self, with: &mut With) -> Result<(), Error> {
        self.note(with)?;
        let Some(current) = self.current.take() else { return Ok(()) };
        let Current { log, before, from, earlier, .. } = current;
        if log.is_half() && self.over && self.done.error.is_none() {
            self.done.error = Some(HALF.to_owned());
        }
        let now = log.sent.counts.events.saturating_sub(earlier);
        if before.end > from {
            let after = with.ask(&log.source).await;
            // The difference is unreliable if fewer nodes responded than before.
            if after.nodes >= before.nodes {
                let judged = after.events.saturating_sub(before.events);
                self.done.left_out += now.saturating_sub(judged);
            }
        }
        self.done.add(log, earlier);
        Ok(())
    }
}

/// Runs `work` on the blocking thread pool.
async fn aside<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Error> + Send + 'static,
) -> Result<T, Error> {
    spawn_blocking(work).await.map_err(|_| Error::Panicked)?
}
