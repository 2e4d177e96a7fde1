//! One input of a run: a file, pipe or followed log, decoded into batches.
//!
//! Reads run on the blocking thread pool; decoding does not. A followed log is a chain of segments,
//! one per rotated file, and each is decoded from its own start.

mod beginning;
mod error;
mod resume;
mod sorting;

pub use beginning::beginning;
pub use error::{Error, reason};
pub use resume::follow_position;

use crate::recognition::Kinds;
use detection::quality::Quality;
use host::clock::date;
use host::follow::POLL_INTERVAL;
use host::{
    ByteSource, Datagrams, FollowCheckpoint, Follower, Place, Received, Segment, Start, Step,
};
use intake::{Checkpoint, Decoder, Options};
use serde::{Deserialize, Serialize};
use sorting::{Sorting, Turned};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use threat::{EventBatch, IntakeCounts, SourceId, Timestamp};

/// Problems retained per input, such as rotation gaps or a corrupt end.
const PROBLEMS: usize = 20;

/// The position of an input after its last dispatched batch.
#[derive(Serialize, Deserialize)]
struct Stored {
    follow: Option<Vec<u8>>,
    decoder: Checkpoint,
    earlier: IntakeCounts,
}

/// The time datagrams may wait for a batch to fill.
const DATAGRAM_INTERVAL: Duration = Duration::from_millis(5);

enum Reader {
    Once(ByteSource),
    Follow(Box<Follower>),
    Datagrams(Datagrams),
}

/// A decoded batch with the position after it.
pub struct Ready {
    /// The batch, which has no sequence number yet.
    pub batch: EventBatch,
    /// The batch's start time, for merging with other inputs.
    pub begins: Option<Timestamp>,
    at: Checkpoint,
    segment: Option<Arc<Segment>>,
    earlier: IntakeCounts,
}

/// The result of [`Input::advance`].
pub enum Next {
    /// A batch is ready.
    Ready,
    /// No data is available yet.
    Idle,
    /// The input is exhausted.
    Ended,
}

/// A source of event batches.
pub struct Input {
    /// The path, or `-` for standard input.
    pub name: String,
    options: Options,
    pub id: SourceId,
    reader: Option<Reader>,
    decoder: Decoder,
    /// Sorts records by time. `None` if they are analyzed in arrival order.
    pub sorting: Option<Sorting>,
    segment: Option<Arc<Segment>>,
    /// The file of a finite run, opened early so that a rotation cannot replace it.
    file: Option<Segment>,
    /// The counts of earlier segments.
    earlier: IntakeCounts,
    /// The next batch, decoded ahead.
    pub ready: Option<Ready>,
    /// The time before which an idle input is not polled again.
    pub rests_until: Duration,
    dealt: Option<(Checkpoint, Option<Arc<Segment>>, IntakeCounts)>,
    ended: bool,
    /// Set once the current segment is fully read, with the reason for any gap after it. The next
    /// segment starts after its last batch is dispatched.
    over: Option<Option<String>>,
    /// The counters of a datagram input.
    pub received: Received,
    /// Problems with the input as a whole.
    pub problems: Vec<String>,
    /// The raw bytes read, before decompression.
    pub consumed: u64,
    /// Detects changes in data quality relative to the start of the input. Resuming from a stored
    /// position resets the baseline.
    pub quality: Quality,
    /// The kinds of untyped records.
    pub kinds: Kinds,
}

impl Input {
    /// Opens `location` for a single pass.
    ///
    /// # Errors
    /// Fails if it cannot be opened.
    pub fn once(id: SourceId, place: &Place, options: &Options) -> Result<Self, Error> {
        let source = ByteSource::open(place)?;
        let input = Self::new(id, place.to_string(), options, Reader::Once(source));
        // Standard input may stay open indefinitely, so it is not sorted.
        let (sorting, file) = match place {
            Place::File(path) => (Some(Sorting::new(Some(path.clone()))), Segment::open(path)),
            Place::Stdin => (None, None),
        };
        Ok(Self { sorting, file, ..input })
    }

    /// Reads a possibly long-lived stream to its end, in arrival order.
    ///
    /// # Errors
    /// Fails if the first bytes cannot be read.
    pub fn reader(
        id: SourceId,
        name: String,
        reader: Box<dyn std::io::Read + Send>,
        options: &Options,
    ) -> Result<Self, Error> {
        let source = ByteSource::new(name.clone(), reader)?;
        Ok(Self::new(id, name, options, Reader::Once(source)))
    }

    /// Reads datagrams indefinitely. There is no resume position, so queued datagrams are lost with
    /// the process.
    pub fn datagrams(id: SourceId, datagrams: Datagrams, options: &Options) -> Self {
        Self::new(id, datagrams.name(), options, Reader::Datagrams(datagrams))
    }

    /// Follows the log at `path`, from the `stored` position or from its start.
    ///
    /// # Errors
    /// Fails if the stored position is invalid.
    pub fn follow(
        id: SourceId,
        path: &Path,
        options: &Options,
        stored: Option<&[u8]>,
    ) -> Result<Self, Error> {
        let name = path.display().to_string();
        let Some(stored) = stored else {
            let follower = Follower::new(path, Start::Beginning);
            return Ok(Self::new(id, name, options, Reader::Follow(Box::new(follower))));
        };
        let stored: Stored =
            serde_json::from_slice(stored).map_err(|e| Error::Position(e.to_string()))?;
        let follower = match &stored.follow {
            Some(at) => Follower::resume(
                path,
                &FollowCheckpoint::from_bytes(at).map_err(|e| Error::Position(e.to_string()))?,
            )?,
            None => Follower::new(path, Start::Beginning),
        };
        let mut input = Self::new(id, name, options, Reader::Follow(Box::new(follower)));
        let mut at = stored.decoder;
        at.source = id;
        input.decoder = Decoder::resume(options.clone(), &at);
        input.earlier = stored.earlier;
        Ok(input)
    }

    fn new(id: SourceId, name: String, options: &Options, reader: Reader) -> Self {
        Self {
            name,
            options: options.clone(),
            id,
            reader: Some(reader),
            decoder: Decoder::new(id, options.clone()),
            sorting: None,
            segment: None,
            file: None,
            earlier: IntakeCounts::default(),
            ready: None,
            rests_until: Duration::ZERO,
            dealt: None,
            ended: false,
            over: None,
            received: Received::default(),
            problems: Vec::new(),
            consumed: 0,
            quality: Quality::default(),
            kinds: Kinds::default(),
        }
    }

    /// Resolves dates without a year relative to `now`, unless a year was configured. A followed
    /// log outlives its initial reference date.
    pub fn date(&mut self, now: Timestamp) {
        if self.options.not_after.is_some() {
            date(&mut self.options, now);
            self.decoder.date(self.options.reference_year, self.options.not_after);
        }
    }

    /// Returns the bytes buffered for sorting.
    pub fn held(&self) -> usize {
        self.sorting.as_ref().map_or(0, Sorting::held)
    }

    /// Sets the size of the sort buffer, in bytes.
    pub const fn hold(&mut self, room: usize) {
        if let Some(sorting) = &mut self.sorting {
            sorting.room = room;
        }
    }

    /// Decodes until a batch is ready. With `flush`, the batch need not be full.
    ///
    /// # Errors
    /// Fails if a blocking read panics. Other read errors are recorded in `problems`.
    pub async fn advance(&mut self, flush: bool) -> Result<Next, Error> {
        loop {
            let whole = self.ended || self.over.is_some();
            if self.ready.is_some() || self.take(whole) {
                return Ok(Next::Ready);
            }
            if self.ended {
                return Ok(Next::Ended);
            }
            if let Some(gap) = self.over.take() {
                self.next_segment(gap);
            }
            if self.turn().await? {
                continue;
            }
            match self.read().await? {
                Step::Idle | Step::Waiting(_) => {
                    let rest = flush && self.take(true);
                    return Ok(if rest { Next::Ready } else { Next::Idle });
                }
                Step::NextSegment { gap } => {
                    self.decoder.finish();
                    self.over = Some(gap);
                }
                Step::Data(_) => {}
            }
        }
    }

    /// Starts the next segment, after all batches of the previous one are dispatched.
    fn next_segment(&mut self, gap: Option<String>) {
        if let Some(gap) = gap {
            self.problem(gap);
        }
        self.earlier.add(&self.decoder.counts());
        self.decoder = Decoder::new(self.id, self.options.clone());
        self.segment = None;
    }

    fn problem(&mut self, what: String) {
        if self.problems.len() < PROBLEMS {
            self.problems.push(what);
        }
    }

    /// Reads the next part of a log in reverse time order. Returns `false` for other logs.
    async fn turn(&mut self) -> Result<bool, Error> {
        let Some(sorting) = &mut self.sorting else { return Ok(false) };
        match sorting.turn(self.id, &self.options, &mut self.decoder).await {
            Ok(Turned::No) => return Ok(false),
            Ok(Turned::More) => {}
            Ok(Turned::Ended) => self.ended = true,
            Err(Error::Panicked) => return Err(Error::Panicked),
            Err(error) => {
                self.problem(reason(&self.name, &error));
                self.ended = true;
            }
        }
        Ok(true)
    }

    fn take(&mut self, flush: bool) -> bool {
        let batch = match &mut self.sorting {
            Some(sorting) => sorting.next_batch(&mut self.decoder, flush),
            None => self.decoder.next_batch(flush),
        };
        let Some(mut batch) = batch else { return false };
        batch.segment = self.segment.as_ref().map_or(0, |s| s.number());
        self.ready = Some(Ready {
            begins: batch.begins(),
            batch,
            at: self.decoder.checkpoint().clone(),
            segment: self.segment.clone(),
            earlier: self.earlier,
        });
        true
    }

    /// Reads the next chunk on a blocking thread and passes it to the decoder.
    async fn read(&mut self) -> Result<Step, Error> {
        let Some(mut reader) = self.reader.take() else { return Ok(Step::Idle) };
        let work = tokio::task::spawn_blocking(move || {
            let mut bytes = Vec::new();
            let step = match &mut reader {
                Reader::Once(source) => {
                    source.read_chunk(&mut bytes).map(Step::Data).map_err(Error::from)
                }
                Reader::Follow(follower) => follower.poll(&mut bytes).map_err(Error::from),
                Reader::Datagrams(datagrams) => {
                    datagrams.poll(&mut bytes).map_err(Error::Datagrams)
                }
            };
            (reader, bytes, step)
        });
        let (reader, bytes, step) = work.await.map_err(|_| Error::Panicked)?;
        match &reader {
            Reader::Once(source) => self.consumed = source.consumed(),
            Reader::Datagrams(datagrams) => {
                self.consumed += bytes.len() as u64;
                self.received = datagrams.received();
            }
            Reader::Follow(follower) => {
                self.consumed += bytes.len() as u64;
                // Records still buffered belong to the segment that just ended.
                if !matches!(step, Ok(Step::NextSegment { .. })) {
                    self.segment = follower.segment();
                }
            }
        }
        if let (Reader::Once(source), Ok(Step::Data(0)) | Err(_)) = (&reader, &step) {
            source.problems().into_iter().for_each(|what| self.problem(what));
        }
        self.reader = Some(reader);
        self.decoder.push(&bytes);
        match step {
            // A single-pass input ends with an empty chunk.
            Ok(Step::Data(0)) => {
                self.decoder.finish();
                self.ended = true;
                Ok(Step::Data(0))
            }
            Ok(step) => Ok(step),
            Err(error) => {
                let why = reason(&self.name, &error);
                if matches!(self.reader, Some(Reader::Follow(_))) {
                    // The failure may be temporary, as with a network mount.
                    if self.problems.last() != Some(&why) {
                        tracing::warn!("{}: {why}", self.name);
                        self.problem(why.clone());
                    }
                    return Ok(Step::Waiting(why));
                }
                self.decoder.abort(&why);
                self.problem(why);
                self.ended = true;
                Ok(Step::Data(0))
            }
        }
    }

    /// Returns whether a read may block indefinitely, as on a pipe.
    pub const fn may_stall(&self) -> bool {
        self.sorting.is_none() && matches!(self.reader, Some(Reader::Once(_)))
    }

    /// Returns the delay before polling an idle input again.
    pub const fn poll_interval(&self) -> Duration {
        match self.reader {
            Some(Reader::Datagrams(_)) => DATAGRAM_INTERVAL,
            _ => POLL_INTERVAL,
        }
    }

    /// Takes the ready batch and advances the position past it.
    pub fn deal(&mut self) -> Option<EventBatch> {
        let Ready { batch, at, segment, earlier, .. } = self.ready.take()?;
        self.dealt = Some((at, segment, earlier));
        self.quality.observe(&batch);
        self.kinds.observe(&batch);
        Some(batch)
    }

    /// Returns the encoded position after the last dispatched batch, if any.
    ///
    /// # Errors
    /// Fails if the position cannot be encoded.
    pub fn position(&self) -> Result<Option<Vec<u8>>, Error> {
        let Some((at, segment, earlier)) = &self.dealt else { return Ok(None) };
        let follow = segment.as_ref().map(|s| s.checkpoint(at.offset).to_bytes()).transpose();
        let follow = follow.map_err(|e| Error::Position(e.to_string()))?;
        let stored = Stored { follow, decoder: at.clone(), earlier: *earlier };
        let bytes = serde_json::to_vec(&stored).map_err(|e| Error::Position(e.to_string()))?;
        Ok(Some(bytes))
    }

    /// Returns the counts of all decoded records, across segments.
    pub fn counts(&self) -> IntakeCounts {
        let mut counts = self.earlier;
        counts.add(&self.decoder.counts());
        counts
    }

    /// Returns the decoder, for its detected format and quarantined records.
    pub const fn decoder(&self) -> &Decoder {
        &self.decoder
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the time of a log's first event when it is read at `now` with older `options`.
    async fn first(log: &'static str, options: &Options, now: Timestamp) -> Timestamp {
        let (id, name) = (SourceId(0), "log".to_owned());
        let mut input = Input::reader(id, name, Box::new(log.as_bytes()), options).unwrap();
        input.date(now);
        assert!(matches!(input.advance(true).await.unwrap(), Next::Ready));
        input.deal().unwrap().events[0].time
    }

    #[tokio::test]
    async fn what_was_left_out_of_an_input_is_a_problem_of_it() {
        let log = &b"\0\0\0\0Jan 12 10:00:00 gate sshd[1]: hello\n"[..];
        let (id, name) = (SourceId(0), "log".to_owned());
        let mut input = Input::reader(id, name, Box::new(log), &Options::default()).unwrap();
        while !matches!(input.advance(true).await.unwrap(), Next::Ended) {
            input.deal();
        }
        assert_eq!((input.counts().events, input.counts().quarantined), (1, 0));
        assert_eq!(input.problems.len(), 1, "{:?}", input.problems);
    }

    #[tokio::test]
    async fn dates_without_a_year_are_of_the_time_at_which_they_are_read() {
        let day = |text: &str| {
            Timestamp::from_micros(text.parse::<jiff::Timestamp>().unwrap().as_microsecond())
        };
        let (started, now) = (day("2025-12-30T10:00:00Z"), day("2026-01-12T10:00:05Z"));
        let log = "Jan 12 10:00:00 gate sshd[1]: hello\n";
        let mut options = Options::default();
        date(&mut options, started);
        assert_eq!(first(log, &options, now).await, day("2026-01-12T10:00:00Z"));
        // The options date from the previous year.
        let (started, now) = (day("2025-12-31T20:00:00Z"), day("2026-01-01T00:00:10Z"));
        date(&mut options, started);
        for (log, time) in [
            ("Jan  1 00:00:05 gate sshd[1]: hello\n", "2026-01-01T00:00:05Z"),
            ("Dec 31 23:59:58 gate sshd[1]: hello\n", "2025-12-31T23:59:58Z"),
        ] {
            assert_eq!(first(log, &options, now).await, day(time));
        }
        // A configured year is not changed.
        let named = Options { reference_year: 2019, ..Options::default() };
        let log = "Jan 12 10:00:00 gate sshd[1]: hello\n";
        assert_eq!(first(log, &named, now).await, day("2019-01-12T10:00:00Z"));
    }
}
