//! One input of a run: a file, pipe or followed log, decoded into batches.
//!
//! Reads run on the blocking thread pool. So does the parsing of a file's next chunks, if there are
//! cores to spare. A followed log is a chain of segments, one per rotated file, and each is decoded
//! from its own start.
//!
//! Bytes are read in *chunks*, which the decoder turns into batches. One batch is kept *ready*, so
//! that the caller can compare the times of several inputs. The position to resume from advances
//! only when the caller takes that batch.

mod assumptions;
mod error;
mod peek;
mod resume;
mod sorter;

pub use error::{Error, reason};
pub use peek::start_time;
pub use resume::follow_position;
pub use sorter::{BatchSorter, ReverseStep, SortStep, Sorter};

use crate::missing_fields::FieldCounts;
use crate::recognition::UntypedCounts;
use crate::relays::Relays;
use data_quality::QualityMonitor;
use domain::{EventBatch, IntakeCounts, SourceId, Timestamp};
use host::clock::{options_for_file, set_reference_date};
use host::follow::POLL_INTERVAL;
use host::{
    ByteSource, DatagramStats, FollowCheckpoint, Follower, InputLocation, Segment, Step,
    UdpReceiver,
};
use parsers::{Checkpoint, DecodedChunk, Decoder, DecoderOptions, RecentRecords};
use platform::task::JoinHandle;
use platform::task::spawn_blocking;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

/// Problems retained per input, such as rotation gaps or a corrupt end.
const MAX_PROBLEMS: usize = 20;

/// The persisted form of a `Position`.
#[derive(Serialize, Deserialize)]
struct StoredPosition {
    /// The encoded `FollowCheckpoint`, which identifies the file. `None` for a single pass.
    follow: Option<Vec<u8>>,
    decoder: Checkpoint,
    earlier: IntakeCounts,
}

/// The time datagrams may wait for a batch to fill.
const DATAGRAM_INTERVAL: Duration = Duration::from_millis(5);

enum Reader {
    Once(ByteSource),
    Follow(Box<Follower>),
    Datagrams(UdpReceiver),
}

impl Reader {
    /// Appends up to one chunk to `bytes`. It may block.
    fn read(&mut self, bytes: &mut Vec<u8>) -> Result<Step, Error> {
        match self {
            Self::Once(source) => Ok(Step::Data(source.read_chunk(bytes)?)),
            Self::Follow(follower) => Ok(follower.poll(bytes)?),
            Self::Datagrams(datagrams) => datagrams.poll(bytes).map_err(Error::Datagrams),
        }
    }
}

/// The position after a batch.
struct Position {
    decoder: Checkpoint,
    segment: Option<Arc<Segment>>,
    /// The counts of earlier segments.
    earlier: IntakeCounts,
}

/// A decoded batch with the position after it.
pub struct ReadyBatch {
    /// The batch, which has no sequence number yet.
    pub batch: EventBatch,
    /// The batch's start time, for merging with other inputs.
    pub start_time: Option<Timestamp>,
    position: Position,
}

/// The result of [`Input::advance`].
pub enum InputPoll {
    Ready,
    Idle,
    Ended,
}

/// A source of event batches.
pub struct Input {
    /// The path, or `-` for standard input.
    pub name: String,
    options: DecoderOptions,
    pub id: SourceId,
    /// `None` while a blocking thread reads from it.
    reader: Option<Reader>,
    decoder: Decoder,
    /// The number of chunks of a file that other threads may parse at once.
    pub parallel_chunks: usize,
    /// The chunks in progress and the results of their reads.
    ahead: VecDeque<(JoinHandle<DecodedChunk>, Result<Step, Error>)>,
    /// Sorts records by time. `None` if they are analyzed in arrival order.
    pub sorter: Option<Sorter>,
    segment: Option<Arc<Segment>>,
    /// The file of a finite run, opened early so that a rotation cannot replace it.
    file: Option<Segment>,
    /// The counts of earlier segments.
    earlier: IntakeCounts,
    /// The next batch, decoded ahead.
    pub ready: Option<ReadyBatch>,
    /// The time before which an idle input is not polled again.
    pub idle_until: Duration,
    /// The position after the last batch that was taken.
    dispatched: Option<Position>,
    /// Whether all bytes have been read. The decoder and the sorter may still hold batches.
    ended: bool,
    /// Set once the current segment is fully read, with the reason for any gap after it. The next
    /// segment starts after its last batch is dispatched.
    segment_end: Option<Option<String>>,
    pub received: DatagramStats,
    /// Problems with the input as a whole.
    pub problems: Vec<String>,
    /// Whether one of the problems is that records were lost.
    pub is_incomplete: bool,
    /// The raw bytes read, before decompression.
    pub consumed: u64,
    /// Compares data quality with the start of the input, or with the position it resumed at.
    pub quality: QualityMonitor,
    pub fields: FieldCounts,
    /// The events without a class, by program, from which unsupported logs are reported.
    pub kinds: UntypedCounts,
    /// The web requests that came through a proxy.
    pub relays: Relays,
    /// The decoded events that repeated those of another input or segment.
    repeats: u64,
    outside_period: u64,
    /// The first bytes of the text, which show what its times leave open.
    sample: Vec<u8>,
}

fn position_error(error: impl ToString) -> Error {
    Error::Position(error.to_string())
}

impl Input {
    /// Opens `location` for a single pass.
    pub fn open(
        id: SourceId,
        location: &InputLocation,
        options: &DecoderOptions,
    ) -> Result<Self, Error> {
        let source = ByteSource::open(location)?;
        let options = options_for_file(options, location.path());
        let input = Self::new(id, location.to_string(), &options, Reader::Once(source));
        // Standard input may stay open indefinitely, so it is not sorted.
        let Some(path) = location.path() else { return Ok(input) };
        let sorter = Some(Sorter::new(Some(path.to_owned())));
        Ok(Self { sorter, file: Segment::open(path), ..input })
    }

    /// Reads a possibly long-lived stream to its end, in arrival order.
    pub fn from_reader(
        id: SourceId,
        name: String,
        reader: Box<dyn std::io::Read + Send>,
        options: &DecoderOptions,
    ) -> Result<Self, Error> {
        let source = ByteSource::new(name.clone(), reader)?;
        Ok(Self::new(id, name, options, Reader::Once(source)))
    }

    /// Reads datagrams indefinitely. Without a resume position, queued ones die with the process.
    pub fn datagrams(id: SourceId, datagrams: UdpReceiver, options: &DecoderOptions) -> Self {
        Self::new(id, datagrams.name(), options, Reader::Datagrams(datagrams))
    }

    /// Follows the log at `path`, from the `stored` position or from its start.
    pub fn follow(
        id: SourceId,
        path: &Path,
        options: &DecoderOptions,
        stored: Option<&[u8]>,
    ) -> Result<Self, Error> {
        let name = path.display().to_string();
        let Some(stored) = stored else {
            let follower = Follower::new(path);
            return Ok(Self::new(id, name, options, Reader::Follow(Box::new(follower))));
        };

        let stored: StoredPosition = serde_json::from_slice(stored).map_err(position_error)?;
        let follower = match &stored.follow {
            Some(at) => {
                Follower::resume(path, &FollowCheckpoint::from_bytes(at).map_err(position_error)?)?
            }
            None => Follower::new(path),
        };

        let mut input = Self::new(id, name, options, Reader::Follow(Box::new(follower)));
        // The input may have had another ID in the run that stored the position.
        let mut at = stored.decoder;
        at.source = id;
        input.decoder = Decoder::resume(options.clone(), &at);
        input.earlier = stored.earlier;
        Ok(input)
    }

    fn new(id: SourceId, name: String, options: &DecoderOptions, reader: Reader) -> Self {
        Self {
            name,
            options: options.clone(),
            id,
            reader: Some(reader),
            decoder: Decoder::new(id, options.clone()),
            parallel_chunks: 0,
            ahead: VecDeque::new(),
            sorter: None,
            segment: None,
            file: None,
            earlier: IntakeCounts::default(),
            ready: None,
            idle_until: Duration::ZERO,
            dispatched: None,
            ended: false,
            segment_end: None,
            received: DatagramStats::default(),
            problems: Vec::new(),
            is_incomplete: false,
            consumed: 0,
            quality: QualityMonitor::default(),
            fields: FieldCounts::default(),
            kinds: UntypedCounts::default(),
            relays: Relays::default(),
            repeats: 0,
            outside_period: 0,
            sample: Vec::new(),
        }
    }

    /// Resolves dates without a year relative to `now`, unless a year was configured. A followed
    /// log outlives its initial reference date.
    pub fn update_reference_date(&mut self, now: Timestamp) {
        // A configured year leaves `not_after` unset.
        if self.options.not_after.is_some() {
            set_reference_date(&mut self.options, now);
            self.decoder.set_reference_year(self.options.reference_year, self.options.not_after);
        }
    }

    pub fn buffered_bytes(&self) -> usize {
        self.sorter.as_ref().map_or(0, Sorter::buffered_bytes)
    }

    pub const fn set_buffer_limit(&mut self, limit: usize) {
        if let Some(sorter) = &mut self.sorter {
            sorter.limit = limit;
        }
    }

    /// Decodes until a batch is ready. With `flush`, the batch need not be full. Fails if a
    /// blocking read panics. Other read errors are recorded in `problems`.
    pub async fn advance(&mut self, flush: bool) -> Result<InputPoll, Error> {
        loop {
            let is_fully_read = self.ended || self.segment_end.is_some();
            if self.ready.is_some() || self.decode_batch(is_fully_read) {
                return Ok(InputPoll::Ready);
            }
            if self.ended {
                return Ok(InputPoll::Ended);
            }

            if let Some(gap) = self.segment_end.take() {
                self.next_segment(gap);
            }
            if self.read_reversed().await? {
                continue;
            }
            match self.read().await? {
                Step::Idle | Step::Waiting(_) => {
                    let has_rest = flush && self.decode_batch(true);
                    return Ok(if has_rest { InputPoll::Ready } else { InputPoll::Idle });
                }
                Step::NextSegment { gap } => {
                    self.decoder.finish();
                    self.segment_end = Some(gap);
                }
                Step::Data(_) => {}
            }
        }
    }

    /// Starts the next segment, after all batches of the previous one are dispatched.
    fn next_segment(&mut self, gap: Option<String>) {
        if let Some(gap) = gap {
            self.add_problem(gap);
        }
        self.earlier.add(&self.decoder.counts());
        self.decoder = Decoder::new(self.id, self.options.clone());
        self.segment = None;
    }

    /// Records that a part of the input could not be read.
    fn add_problem(&mut self, problem: String) {
        self.is_incomplete = true;
        if self.problems.len() < MAX_PROBLEMS {
            self.problems.push(problem);
        }
    }

    /// Reads the next part of a log in reverse time order. Returns `false` for other logs.
    async fn read_reversed(&mut self) -> Result<bool, Error> {
        let Some(sorter) = &mut self.sorter else { return Ok(false) };
        match sorter.read_reversed(self.id, &self.options, &mut self.decoder).await {
            Ok(ReverseStep::Forward) => return Ok(false),
            Ok(ReverseStep::More) => {}
            Ok(ReverseStep::Ended) => self.ended = true,
            Err(Error::Panicked) => return Err(Error::Panicked),
            Err(error) => {
                self.add_problem(reason(&self.name, &error));
                self.ended = true;
            }
        }
        Ok(true)
    }

    /// Makes the next batch ready, and returns whether there was one.
    fn decode_batch(&mut self, flush: bool) -> bool {
        let batch = match &mut self.sorter {
            Some(sorter) => sorter.next_batch(&mut self.decoder, flush),
            None => self.decoder.next_batch(flush),
        };
        let Some(mut batch) = batch else { return false };

        batch.segment = self.segment.as_ref().map_or(0, |segment| segment.number());
        self.ready = Some(ReadyBatch {
            start_time: parsers::due_time(&batch),
            batch,
            position: Position {
                decoder: self.decoder.checkpoint().clone(),
                segment: self.segment.clone(),
                earlier: self.earlier,
            },
        });
        true
    }

    /// Returns the next chunk, and starts to parse those after it.
    async fn next_chunk(&mut self) -> Result<(DecodedChunk, Result<Step, Error>), Error> {
        // Read ahead until a read ends the input or fails. Only a regular file has a `file`: in a
        // pipe, waiting for later chunks would delay those that have already arrived.
        while self.ahead.len() < self.parallel_chunks
            && self.file.is_some()
            && self.ahead.back().is_none_or(|(_, step)| matches!(step, Ok(Step::Data(1..))))
        {
            let predecoder = self.decoder.predecoder();
            let (bytes, step) = self.read_chunk().await?;
            self.ahead.push_back((spawn_blocking(move || predecoder.decode(bytes)), step));
        }

        match self.ahead.pop_front() {
            Some((chunk, step)) => Ok((chunk.await.map_err(|_| Error::Panicked)?, step)),
            None => self.read_chunk().await.map(|(bytes, step)| (bytes.into(), step)),
        }
    }

    /// Reads a chunk on a blocking thread. The inner error is that of the read.
    async fn read_chunk(&mut self) -> Result<(Vec<u8>, Result<Step, Error>), Error> {
        let Some(mut reader) = self.reader.take() else { return Ok((Vec::new(), Ok(Step::Idle))) };
        let work = spawn_blocking(move || {
            let mut bytes = Vec::new();
            let step = reader.read(&mut bytes);
            (reader, bytes, step)
        });
        let (reader, bytes, step) = work.await.map_err(|_| Error::Panicked)?;

        let wanted = assumptions::SAMPLE_BYTES - self.sample.len();
        self.sample.extend(bytes.iter().take(wanted));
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

        // At the end of a single pass, collect the parts that decompression had to skip.
        if let (Reader::Once(source), Ok(Step::Data(0)) | Err(_)) = (&reader, &step) {
            self.is_incomplete |= source.has_lost_records();
            self.problems.extend(source.problems());
        }
        self.reader = Some(reader);
        Ok((bytes, step))
    }

    /// Passes the next chunk to the decoder.
    async fn read(&mut self) -> Result<Step, Error> {
        let (chunk, step) = self.next_chunk().await?;
        self.decoder.push_decoded(chunk);
        match step {
            // A single-pass input ends with an empty chunk.
            Ok(Step::Data(0)) => {
                self.decoder.finish();
                self.ended = true;
                Ok(Step::Data(0))
            }
            Ok(step) => Ok(step),
            Err(error) => Ok(self.handle_read_error(&error)),
        }
    }

    /// Records a failed read. A followed log is polled again, and any other input ends.
    fn handle_read_error(&mut self, error: &Error) -> Step {
        let message = reason(&self.name, error);
        if matches!(self.reader, Some(Reader::Follow(_))) {
            // The failure may be temporary, as with a network mount.
            if self.problems.last() != Some(&message) {
                tracing::warn!(input = self.name, error = message, "cannot read input");
                self.add_problem(message.clone());
            }
            return Step::Waiting(message);
        }

        self.decoder.abort(&message);
        self.add_problem(message);
        self.ended = true;
        Step::Data(0)
    }

    /// Returns whether a read may block indefinitely, as on a pipe.
    pub const fn can_block(&self) -> bool {
        // Among single-pass inputs, standard input and streams are those without a sorter.
        self.sorter.is_none() && matches!(self.reader, Some(Reader::Once(_)))
    }

    pub const fn poll_interval(&self) -> Duration {
        match self.reader {
            Some(Reader::Datagrams(_)) => DATAGRAM_INTERVAL,
            _ => POLL_INTERVAL,
        }
    }

    /// Takes the ready batch and advances the position past it.
    pub fn take_batch(&mut self) -> Option<EventBatch> {
        let ReadyBatch { batch, position, .. } = self.ready.take()?;
        self.dispatched = Some(position);
        self.quality.observe(&batch);
        self.fields.observe(&batch);
        self.kinds.observe(&batch);
        self.relays.observe(&batch);
        Some(batch)
    }

    /// Like [`Self::take_batch`], with only the events of `period` that repeat no `recent` record.
    pub fn take_new_events(
        &mut self,
        period: &RangeInclusive<Timestamp>,
        recent: &mut RecentRecords,
    ) -> Option<EventBatch> {
        let events = &mut self.ready.as_mut()?.batch.events;
        let decoded = events.len();
        events.retain(|event| period.contains(&event.time));
        let in_period = events.len();
        events.retain(|event| recent.insert_from(self.id.0, event));
        self.outside_period += (decoded - in_period) as u64;
        self.repeats += (in_period - events.len()) as u64;

        self.take_batch()
    }

    /// Returns the number of records that were skipped for their time.
    pub const fn outside_period(&self) -> u64 {
        self.outside_period
    }

    /// Returns the number of records that were skipped as repeats.
    pub const fn repeats(&self) -> u64 {
        self.repeats + self.decoder.repeats()
    }

    /// Returns the encoded position after the last dispatched batch, if any.
    pub fn position(&self) -> Result<Option<Vec<u8>>, Error> {
        let Some(Position { decoder, segment, earlier }) = &self.dispatched else {
            return Ok(None);
        };
        let follow = segment
            .as_ref()
            .map(|segment| segment.checkpoint(decoder.offset).to_bytes())
            .transpose()
            .map_err(position_error)?;

        let stored = StoredPosition { follow, decoder: decoder.clone(), earlier: *earlier };
        serde_json::to_vec(&stored).map(Some).map_err(position_error)
    }

    /// Returns the counts of all decoded records, across segments.
    pub fn counts(&self) -> IntakeCounts {
        let mut counts = self.earlier;
        counts.add(&self.decoder.counts());
        // Skipped events count as comments, so that every record stays in exactly one category.
        counts.events -= self.repeats + self.outside_period;
        counts.comments += self.repeats + self.outside_period;
        counts
    }

    /// Describes the assumptions about the input's times.
    pub fn assumptions(&self) -> Vec<String> {
        assumptions::describe(&self.sample, &self.options)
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
    async fn first_event_time(
        log: &'static str,
        options: &DecoderOptions,
        now: Timestamp,
    ) -> Timestamp {
        let (id, name) = (SourceId(0), "log".to_owned());
        let mut input = Input::from_reader(id, name, Box::new(log.as_bytes()), options).unwrap();
        input.update_reference_date(now);
        assert!(matches!(input.advance(true).await.unwrap(), InputPoll::Ready));
        input.take_batch().unwrap().events[0].time
    }

    #[tokio::test]
    async fn skipped_bytes_are_reported_as_a_problem() {
        let log = &b"\0\0\0\0Jan 12 10:00:00 gate sshd[1]: hello\n"[..];
        let (id, name) = (SourceId(0), "log".to_owned());
        let mut input =
            Input::from_reader(id, name, Box::new(log), &DecoderOptions::default()).unwrap();
        while !matches!(input.advance(true).await.unwrap(), InputPoll::Ended) {
            input.take_batch();
        }
        assert_eq!((input.counts().events, input.counts().quarantined), (1, 0));
        assert_eq!(input.problems.len(), 1, "{:?}", input.problems);
    }

    #[tokio::test]
    async fn missing_year_is_inferred_from_read_time() {
        let day = |text: &str| {
            Timestamp::from_micros(text.parse::<jiff::Timestamp>().unwrap().as_microsecond())
        };
        let (started, now) = (day("2025-12-30T10:00:00Z"), day("2026-01-12T10:00:05Z"));
        let log = "Jan 12 10:00:00 gate sshd[1]: hello\n";
        let mut options = DecoderOptions::default();
        set_reference_date(&mut options, started);
        assert_eq!(first_event_time(log, &options, now).await, day("2026-01-12T10:00:00Z"));
        // The options date from the previous year.
        let (started, now) = (day("2025-12-31T20:00:00Z"), day("2026-01-01T00:00:10Z"));
        set_reference_date(&mut options, started);
        for (log, time) in [
            ("Jan  1 00:00:05 gate sshd[1]: hello\n", "2026-01-01T00:00:05Z"),
            ("Dec 31 23:59:58 gate sshd[1]: hello\n", "2025-12-31T23:59:58Z"),
        ] {
            assert_eq!(first_event_time(log, &options, now).await, day(time));
        }
        // A configured year is not changed.
        let named = DecoderOptions { reference_year: 2019, ..DecoderOptions::default() };
        let log = "Jan 12 10:00:00 gate sshd[1]: hello\n";
        assert_eq!(first_event_time(log, &named, now).await, day("2019-01-12T10:00:00Z"));
    }
}
