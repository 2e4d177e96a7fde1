//! One input of the log shipper, and the log currently being sent from it.
//!
//! A followed input yields a new log, or segment, at each rotation. A file that is out of order is
//! first analyzed in a [sorted pass](super::sorting). The cluster's ledger lists the byte ranges
//! that it has analyzed.
//!
//! The shipper repeatedly calls `fill` and sends from `log`, and calls `finish` when a log is done.
//! A *position* is the saved offset up to which the cluster has acknowledged a log.

mod sorted_pass;

use super::retained_text::RetainedText;
use super::sorting::SortedPass;
use super::{Error, ShipOutcome, ShipperContext, run_blocking};
use crate::adapters::positions::{LogPosition, PinnedPath, is_growing};
use crate::adapters::spool;
use admin::SourceProgress;
use datapath::sender::{LogBuffer, SendProgress};
use host::follow::{POLL_INTERVAL, Step};
use host::{ByteSource, Follower, InputLocation, Packing, Segment};
use platform::task::JoinHandle;
use platform::task::spawn_blocking;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::timeout;

/// The error for a log that ends in a partial line that may still grow.
const INCOMPLETE_LINE: &str =
    "the last line is incomplete: send the log again once the line is finished, or in a minute";

enum Reader {
    Once(ByteSource, InputLocation),
    Follow(Box<Follower>, PathBuf),
}

enum ReadOutcome {
    Bytes(Vec<u8>),
    /// No data is available yet, with an optional warning.
    Idle(Option<String>),
    /// The end of the log. `whole` is false if the last line may still grow, and `broken` is set
    /// after a read error.
    End {
        whole: bool,
        warning: Option<String>,
        broken: bool,
        has_lost_records: bool,
    },
}

impl Reader {
    fn read(&mut self) -> ReadOutcome {
        let mut bytes = Vec::new();
        match self {
            Self::Once(source, location) => match source.read_chunk(&mut bytes) {
                Ok(0) => {
                    let compressed = !matches!(source.packing(), Packing::Plain | Packing::Utf16);
                    let problems = source.problems();
                    let warning = (!problems.is_empty()).then(|| problems.join("; "));
                    let whole = compressed || !is_growing(location);
                    let has_lost_records = source.has_lost_records();
                    ReadOutcome::End { whole, warning, broken: false, has_lost_records }
                }
                Ok(_) => ReadOutcome::Bytes(bytes),
                Err(error) => {
                    let warning = Some(error.to_string());
                    ReadOutcome::End { whole: false, warning, broken: true, has_lost_records: true }
                }
            },
            Self::Follow(follower, _) => match follower.poll(&mut bytes) {
                Ok(Step::Data(_)) => ReadOutcome::Bytes(bytes),
                Ok(Step::Idle) => ReadOutcome::Idle(None),
                Ok(Step::Waiting(warning)) => ReadOutcome::Idle(Some(warning)),
                Ok(Step::NextSegment { gap }) => {
                    let has_lost_records = gap.is_some();
                    ReadOutcome::End { whole: true, warning: gap, broken: false, has_lost_records }
                }
                Err(error) => ReadOutcome::Idle(Some(error.to_string())),
            },
        }
    }
}

struct ActiveLog {
    log: LogBuffer,
    position: LogPosition,
    /// The cluster's ledger summary before this run.
    before: SourceProgress,
    /// The offset at which this run started. `earlier` counts the events before it.
    from: u64,
    earlier: u64,
    segment: Option<Arc<Segment>>,
}

impl ActiveLog {
    /// Prepares to send a log from `position`. `segment` is its file, if the log is followed.
    fn start(
        ctx: &mut ShipperContext,
        position: LogPosition,
        before: SourceProgress,
        segment: Option<Arc<Segment>>,
    ) -> Result<Self, Error> {
        let from = position.at.offset;
        let sent = SendProgress {
            at: (from > 0).then(|| position.at.clone()),
            clock: position.clock,
            counts: position.at.counts,
            ..SendProgress::default()
        };
        let earlier = sent.counts.events;
        let options = position.options(&ctx.config.options, segment.is_some());
        let mut log = LogBuffer::new(position.source.clone(), &options, sent);
        // The range of an earlier sorted pass counts as analyzed only when resuming after its
        // start. Otherwise, as after `--again`, that pass is run again.
        if position.sorting.is_some_and(|plan| plan.start < from) {
            log.sorted_until = position.sorted_until;
        }

        let mut current = Self { log, position, before, from, earlier, segment };
        // Save immediately, so that an interrupted run resumes under the same source name.
        current.save_position(ctx)?;
        Ok(current)
    }

    fn save_position(&mut self, ctx: &mut ShipperContext) -> Result<(), Error> {
        if let Some(at) = &self.log.sent.at {
            self.position.advance(at, self.log.sent.tail);
            self.position.clock = self.log.sent.clock;
        }
        if let Some(segment) = &self.segment {
            self.position.followed = Some(segment.checkpoint(self.position.at.offset));
        }
        Ok(ctx.positions.save(&self.position)?)
    }
}

/// An open input.
pub(super) struct Feed {
    pub outcome: ShipOutcome,
    /// `None` while a blocking read owns the reader, which then comes back through `reading`.
    reader: Option<Reader>,
    /// Present for a regular file that is read once.
    file: Option<PinnedPath>,
    /// A read that is still blocked, for example on an idle pipe.
    reading: Option<JoinHandle<(ReadOutcome, Reader)>>,
    /// The log being sent. `None` between the files of a followed log, and after the end.
    current: Option<ActiveLog>,
    /// The pass that precedes `current` if the file is out of order.
    sorting: Option<Box<SortedPass>>,
    /// The text that precedes that of `reader`.
    retained: Option<RetainedText>,
    /// Whether the current log is the last.
    exhausted: bool,
    /// The time before which the input is not polled again.
    pub idle_until: Duration,
    /// The time of the last position save. `dirty` is set if the position has advanced since.
    pub saved_at: Duration,
    pub dirty: bool,
    last_warning: Option<String>,
}

impl Feed {
    fn new(location: &InputLocation, reader: Reader) -> Self {
        Self {
            outcome: ShipOutcome { name: location.to_string(), ..ShipOutcome::default() },
            reader: Some(reader),
            file: None,
            reading: None,
            current: None,
            sorting: None,
            retained: None,
            exhausted: false,
            idle_until: Duration::ZERO,
            saved_at: Duration::ZERO,
            dirty: false,
            last_warning: None,
        }
    }

    /// Follows a log from its acknowledged position.
    pub fn follow(ctx: &ShipperContext, path: PathBuf) -> Result<Self, Error> {
        let start = match ctx.positions.followed(&path) {
            None if ctx.config.is_spool => spool::start(&path),
            saved => saved,
        };
        let follower = match start {
            Some(at) => Follower::resume(&path, &at)?,
            None => Follower::new(&path),
        };
        let location = InputLocation::File(path.clone());
        Ok(Self::new(&location, Reader::Follow(Box::new(follower), path)))
    }

    /// Opens an input for reading from its acknowledged position to its end. Returns `None` if its
    /// source name is among the `busy` ones of the open logs. Whether it is a copy of that log or a
    /// different one can be told only once that log is finished.
    pub async fn once(
        ctx: &mut ShipperContext,
        location: &InputLocation,
        busy: &BTreeSet<String>,
    ) -> Result<Option<Self>, Error> {
        let name = ctx.config.name.clone();
        let name = name.as_deref();
        let file = PinnedPath::new(location);
        let from = location.clone();
        let head_len = name.map_or(0, |name| ctx.positions.head_bytes(name));

        // A pipe may block until it has enough data.
        let mut input = run_blocking(move || {
            let mut input = ByteSource::open(&from)?;
            input.peek(head_len)?;
            Ok(input)
        })
        .await?;

        // `peek(0)` returns the bytes that were buffered above, without reading more.
        let mut position = match (location.path(), name) {
            (Some(path), _) if path.is_file() => {
                ctx.positions.for_file(path, location.name(), name)?
            }
            (_, Some(name)) => ctx.positions.for_pipe(input.peek(0)?, name),
            _ => return Err(Error::UnnamedPipe),
        };
        if busy.contains(&position.source) {
            return Ok(None);
        }

        let before = ctx.resolve_source(&mut position).await;
        let source = position.source.clone();
        let is_new_explicit_name = name == Some(&*source) && !ctx.positions.has(&source);
        if ctx.config.resend {
            position.rewind();
        } else if before.events > 0 && is_new_explicit_name {
            return Err(Error::SourceInUse { name: source, events: before.events });
        } else {
            let skipped = run_blocking(move || {
                Ok((position.skip_acknowledged(&mut input)?, position, input))
            });
            let is_same_content;
            (is_same_content, position, input) = skipped.await?;
            if !is_same_content {
                return Err(Error::ContentMismatch { name: source, offset: position.at.offset });
            }
        }

        let mut feed = Self::new(location, Reader::Once(input, location.clone()));
        let mut current = ActiveLog::start(ctx, position, before, None)?;
        // A stream holds records back until a part is full, which may take a pipe any time.
        if file.is_some() {
            current.log.allow_streaming();
        }
        feed.file = file;
        feed.current = Some(current);
        Ok(Some(feed))
    }

    pub fn source(&self) -> Option<&str> {
        self.current.as_ref().map(|current| &*current.log.source)
    }

    /// Returns the buffer to send from: that of the sorted pass while there is one.
    pub fn log(&mut self) -> Option<&mut LogBuffer> {
        match &mut self.sorting {
            Some(pass) => Some(&mut pass.buffer),
            None => self.current.as_mut().map(|current| &mut current.log),
        }
    }

    /// Returns whether the next records have already been analyzed in sorted order.
    pub fn is_repeating(&self) -> bool {
        self.current.as_ref().is_some_and(|current| current.log.is_repeating())
    }

    /// Returns the bytes to show as done. Records that are sent twice count half each time.
    pub fn progress(&self) -> u64 {
        let Some(log) = self.current.as_ref().map(|current| &current.log) else { return 0 };
        let sent = log.sent.offset();
        match &self.sorting {
            Some(pass) => pass.estimated_offset(),
            None if log.sorted_until > sent => log.sorted_until.midpoint(sent),
            None => sent,
        }
    }

    /// Returns whether the input is exhausted and its last log is finished.
    pub const fn is_finished(&self) -> bool {
        self.exhausted && self.current.is_none()
    }

    /// Reads until there is enough to send or no more data is available.
    pub async fn fill(
        &mut self,
        ctx: &mut ShipperContext,
        on_progress: &mut impl FnMut(u64),
    ) -> Result<(), Error> {
        if self.sorting.is_some() {
            return self.fill_sorted(ctx, on_progress).await;
        }

        while !self.exhausted
            && self.current.as_ref().is_none_or(|current| current.log.wants_more())
        {
            let Some((outcome, reader)) = self.read().await? else {
                if let Some(log) = self.log() {
                    log.flush();
                }
                return Ok(());
            };
            self.exhausted =
                matches!((&outcome, &reader), (ReadOutcome::End { .. }, Reader::Once(..)));
            self.reader = Some(reader);

            match outcome {
                ReadOutcome::Bytes(bytes) => {
                    self.last_warning = None;
                    if self.current.is_none() {
                        self.begin_segment(ctx, &bytes).await?;
                    } else if let Some(log) = self.log() {
                        log.push(&bytes);
                    }
                }
                ReadOutcome::Idle(warning) => {
                    self.warn_once(ctx, warning);
                    if let Some(log) = self.log() {
                        log.flush();
                    }
                    self.idle_until = ctx.now() + POLL_INTERVAL;
                    return Ok(());
                }
                ReadOutcome::End { whole, warning, broken, has_lost_records } => {
                    self.outcome.has_lost_records |= has_lost_records;
                    if broken {
                        self.outcome.error.clone_from(&warning);
                    }
                    self.warn_once(ctx, warning);
                    if let Some(log) = self.log() {
                        if whole {
                            log.end();
                        } else {
                            log.end_after_complete_records();
                        }
                    }
                }
            }
        }
        Ok(())
    }

    /// Reads once. Returns `None` if the read is so slow that buffered records should go first.
    async fn read(&mut self) -> Result<Option<(ReadOutcome, Reader)>, Error> {
        if let Some(bytes) = self.retained.as_mut().and_then(RetainedText::pop) {
            return Ok(self.reader.take().map(|reader| (ReadOutcome::Bytes(bytes), reader)));
        }

        // File reads always complete, and a file's batches must not depend on the disk's speed.
        let is_file = match &self.reader {
            Some(Reader::Once(_, location)) => location.is_regular_file(),
            _ => false,
        };
        let read_timeout = if is_file { Duration::MAX } else { POLL_INTERVAL };

        let mut reading = match (self.reading.take(), self.reader.take()) {
            (Some(reading), _) => reading,
            (None, Some(mut reader)) => spawn_blocking(move || (reader.read(), reader)),
            (None, None) => return Ok(None),
        };
        match timeout(read_timeout, &mut reading).await {
            Ok(read) => Ok(Some(read.map_err(|_| Error::Panicked)?)),
            Err(_) => {
                self.reading = Some(reading);
                Ok(None)
            }
        }
    }

    /// Starts sending a new file of a followed log. `bytes` are the first bytes read from it.
    async fn begin_segment(&mut self, ctx: &mut ShipperContext, bytes: &[u8]) -> Result<(), Error> {
        let Some(Reader::Follow(follower, path)) = &mut self.reader else { return Ok(()) };
        let Some(segment) = follower.segment() else { return Ok(()) };
        let start = follower.offset() - bytes.len() as u64;

        // If the log cannot start with `bytes`, they are dropped and the follower restarts at
        // `from`. That happens on an error, if the file is renamed during the lookup, or if its
        // saved position is not `start`.
        let mut from = start;
        let started = async {
            let find =
                |file: Option<&Path>| ctx.positions.for_file(file.unwrap_or(path), path, None);
            let Some(mut position) = segment.with_current_path(find).transpose()? else {
                return Ok(None);
            };
            from = position.at.offset;
            if from != start {
                return Ok(None);
            }
            let before = ctx.resolve_source(&mut position).await;
            let current = ActiveLog::start(ctx, position, before, Some(Arc::clone(&segment)))?;

            // The earlier files are acknowledged, and a restart now resumes in this one.
            if ctx.config.is_spool {
                spool::delete_previous(path, &segment).map_err(Error::Spool)?;
                ctx.positions.forget_before(&segment)?;
            }
            Ok::<_, Error>(Some(current))
        };

        match started.await {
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

    /// Ends this input, if `error` concerns only its file. Returns any other error.
    pub async fn fail(&mut self, ctx: &mut ShipperContext, error: Error) -> Result<(), Error> {
        if !matches!(error, Error::Rotated | Error::Read(_) | Error::LongName) {
            return Err(error);
        }
        self.outcome.error = Some(error.to_string());
        self.exhausted = true;
        self.finish(ctx).await
    }

    pub fn back_off(&mut self, ctx: &ShipperContext, error: &Error) {
        self.warn_once(ctx, Some(error.to_string()));
        self.idle_until = ctx.now() + POLL_INTERVAL;
    }

    fn warn_once(&mut self, ctx: &ShipperContext, warning: Option<String>) {
        if let Some(warning) = &warning
            && self.last_warning.as_ref() != Some(warning)
        {
            (ctx.config.warn)(&format!("{}: {warning}", self.outcome.name));
        }
        self.last_warning = warning;
    }

    pub fn save_position(&mut self, ctx: &mut ShipperContext) -> Result<(), Error> {
        self.saved_at = ctx.now();
        self.dirty = false;
        let Some(current) = &mut self.current else { return Ok(()) };
        if let Some(pass) = &self.sorting {
            current.position.sorting = Some(pass.plan());
            current.position.sort_progress = pass.progress;
        }
        current.save_position(ctx)
    }

    /// Closes the current log, and adds its counts to the outcome.
    pub async fn finish(&mut self, ctx: &mut ShipperContext) -> Result<(), Error> {
        self.save_position(ctx)?;
        self.sorting = None;
        let Some(current) = self.current.take() else { return Ok(()) };
        let ActiveLog { log, before, from, earlier, .. } = current;
        if log.has_partial_record() && self.exhausted && self.outcome.error.is_none() {
            self.outcome.error = Some(INCOMPLETE_LINE.to_owned());
        }

        let sent_events = log.sent.counts.events.saturating_sub(earlier);
        // Some of the range had been analyzed before. Sent events by which the ledger has not grown
        // were duplicates.
        if before.end > from {
            let after = ctx.query_ledger(&log.source).await;
            // The difference is unreliable if fewer nodes responded than before.
            if after.nodes >= before.nodes {
                let analyzed = after.events.saturating_sub(before.events);
                self.outcome.duplicates += sent_events.saturating_sub(analyzed);
            }
        }

        self.outcome.add(log, earlier);
        Ok(())
    }
}
