//! A place that is read, and the log that is sent of it now.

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

/// Said of a log that ends within a line that may still grow.
const HALF: &str = "the last line is incomplete: send again once it is complete, or after a minute";

/// How its bytes are had.
enum Reader {
    /// To the end.
    Once(ByteSource, Place),
    /// For ever: one file after the other, as the log is rotated.
    Follow(Box<Follower>, PathBuf),
}

/// What an attempt to read on found.
enum Found {
    Bytes(Vec<u8>),
    /// Nothing now, and why if that is unusual.
    Nothing(Option<String>),
    /// The end of the log, whose last line is whole or may still grow; what is unusual about it,
    /// and whether it cannot be read on.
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
    /// What the cluster had of it.
    before: Judged,
    /// Where it began now, and how many events were before that.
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
        // Whoever is interrupted finds it under this name again.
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

/// A place that is read.
pub(super) struct Feed {
    pub done: Done,
    reader: Option<Reader>,
    /// A read that takes its time, as of a pipe that says nothing.
    reading: Option<JoinHandle<(Found, Reader)>>,
    current: Option<Current>,
    /// No other log comes after the present one.
    over: bool,
    /// Until when it is left alone, since it had nothing.
    pub rests_until: Duration,
    /// When it was noted how far it is, and whether it went on since.
    pub noted: Duration,
    pub moved: bool,
    /// What is unusual about it, which was told.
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

    /// Follows a log, from where it was acknowledged.
    pub fn follow(with: &With, path: PathBuf) -> Result<Self, Error> {
        let follower = match with.notes.followed(&path) {
            Some(at) => Follower::resume(&path, &at)?,
            None => Follower::new(&path, Start::Beginning),
        };
        let place = Place::File(path.clone());
        Ok(Self::new(&place, Reader::Follow(Box::new(follower), path)))
    }

    /// Reads a place to its end, from where it was acknowledged. `None` while the same log is sent
    /// from elsewhere: this may be a copy of it, or turn out to be another.
    pub async fn once(
        with: &mut With,
        place: &Place,
        busy: &BTreeSet<String>,
    ) -> Result<Option<Self>, Error> {
        let name = with.settings.name.clone();
        let name = name.as_deref();
        let (from, most) = (place.clone(), name.map_or(0, |name| with.notes.head_bytes(name)));
        // It may be a while until a pipe says enough.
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

    /// The name as a source of what is sent now.
    pub fn source(&self) -> Option<&str> {
        self.current.as_ref().map(|current| &*current.log.source)
    }

    /// What is sent now.
    pub fn log(&mut self) -> Option<&mut Log> {
        self.current.as_mut().map(|current| &mut current.log)
    }

    /// Nothing more comes of it.
    pub const fn is_over(&self) -> bool {
        self.over && self.current.is_none()
    }

    /// Reads on until there is enough to send, or nothing for now.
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

    /// Reads once; `None` when that takes so long that what is there should be sent first.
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

    /// A followed log goes on in another file, of which these are the first bytes that came.
    async fn begin_segment(&mut self, with: &mut With, bytes: &[u8]) -> Result<(), Error> {
        let Some(Reader::Follow(follower, path)) = &mut self.reader else { return Ok(()) };
        let Some(segment) = follower.segment() else { return Ok(()) };
        let start = follower.offset() - bytes.len() as u64;
        // Should it fail, or be known farther than here, it is read from there.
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

    /// Leaves it alone for a while after an error.
    pub fn rest(&mut self, with: &With, error: &Error) {
        self.tell(with, Some(error.to_string()));
        self.rests_until = with.now() + POLL_INTERVAL;
    }

    /// Says once what is unusual.
    fn tell(&mut self, with: &With, why: Option<String>) {
        if let Some(why) = &why
            && self.told.as_ref() != Some(why)
        {
            (with.settings.tell)(&format!("{}: {why}", self.done.name));
        }
        self.told = why;
    }

    /// Notes how far it is acknowledged.
    pub fn note(&mut self, with: &mut With) -> Result<(), Error> {
        (self.noted, self.moved) = (with.now(), false);
        self.current.as_mut().map_or(Ok(()), |current| current.note(with))
    }

    /// Counts what was sent of the present log, and is done with it.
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
            // Who is silent now may have judged some.
            if after.nodes >= before.nodes {
                let judged = after.events.saturating_sub(before.events);
                self.done.left_out += now.saturating_sub(judged);
            }
        }
        self.done.add(log, earlier);
        Ok(())
    }
}

/// Does what may block on a thread of its own.
async fn aside<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Error> + Send + 'static,
) -> Result<T, Error> {
    spawn_blocking(work).await.map_err(|_| Error::Panicked)?
}
