//! Reads logs on all cores, and delivers their matches in the order of the logs and their records.
//!
//! ```text
//! reader ─> helpers ──────> reader ─> helpers ────────> caller
//! unpack    parse chunks    decode    test the events   collect
//! ```
//!
//! One *reader* thread unpacks and decodes each log, because a record can depend on earlier ones.
//! The *current* log is the one whose matches the caller is collecting, and its reader passes most
//! work to the *helpers*. The readers of the next logs work alone until their queues are full.

use super::matcher::{Decoded, Matcher, Matches, is_count_of_all};
use super::pool::{Pool, Task};
use anyhow::{Result, ensure};
use domain::{SourceId, Timestamp};
use host::clock::options_for_file;
use host::{ByteSource, InputLocation};
use indicatif::ProgressBar;
use parsers::{DecodedChunk, Decoder, DecoderOptions};
use std::collections::VecDeque;
use std::mem::take;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, sync_channel};

/// The logs that are started before their turn, per core. With several, the cores stay busy
/// although the logs differ in size.
const LOGS_AHEAD_PER_CORE: usize = 4;

/// The deliveries that wait for the caller, per log. Each holds the events of at most one job.
const MAX_QUEUED_MATCHES: usize = 4;

/// The size of events at which a job ends before its chunk does. Short rows under a long header
/// expand a thousandfold.
const MAX_JOB_BYTES: usize = 4 << 20;

/// The size below which a chunk is not worth the switch to another thread.
const MIN_SHARED_BYTES: usize = 8 << 10;

/// The settings and the state that the threads of a search share.
pub(super) struct Reading<'a> {
    matcher: &'a Matcher<'a>,
    options: DecoderOptions,
    progress: &'a ProgressBar,
    cores: usize,
    /// The index of the current log.
    current: AtomicUsize,
    has_ended: AtomicBool,
}

/// A log that another thread reads.
struct StartedLog {
    queue: Receiver<Matches>,
    outcome: Task<Result<()>>,
}

impl<'a> Reading<'a> {
    pub fn new(
        matcher: &'a Matcher<'a>,
        options: DecoderOptions,
        progress: &'a ProgressBar,
        cores: usize,
    ) -> Self {
        Self { matcher, options, progress, cores, current: 0.into(), has_ended: false.into() }
    }

    /// Passes all matches to `collect`, with the name of their log. Stops at its first error.
    pub fn run(
        &self,
        logs: &[InputLocation],
        collect: &mut dyn FnMut(&str, Matches) -> Result<()>,
    ) -> Result<()> {
        std::thread::scope(|scope| {
            let threads = if self.cores > 1 { self.cores } else { 0 };
            let readers = Pool::start(scope, threads.min(logs.len()));
            let helpers = Pool::start(scope, threads);

            // A pipe stays on this thread. Waiting for later chunks would delay its matches, and
            // a blocked reader would keep the search from ending.
            let starts = logs.iter().enumerate().map(|(index, log)| {
                if threads == 0 || !log.is_regular_file() {
                    return None;
                }
                let (sender, queue) = sync_channel(MAX_QUEUED_MATCHES);
                let helpers = Some(helpers.clone());
                let outcome = readers.submit(move || {
                    let deliver = &mut |matches| Ok(sender.send(matches)?);
                    LogReader::new(self, index, log, helpers, deliver).read(log)
                });
                Some(StartedLog { queue, outcome })
            });

            let result = self.collect_in_order(logs, starts, collect);
            self.has_ended.store(true, Ordering::Relaxed);
            result
        })
    }

    /// Collects one log after another. Each step of `starts` starts the reader of the next log, or
    /// yields `None` if this thread must read it.
    fn collect_in_order(
        &self,
        logs: &[InputLocation],
        mut starts: impl Iterator<Item = Option<StartedLog>>,
        collect: &mut dyn FnMut(&str, Matches) -> Result<()>,
    ) -> Result<()> {
        let mut started: VecDeque<_> =
            starts.by_ref().take(LOGS_AHEAD_PER_CORE * self.cores).collect();
        for (index, log) in logs.iter().enumerate() {
            self.current.store(index, Ordering::Relaxed);
            started.extend(starts.next());

            let name = log.to_string();
            let mut deliver = |matches| collect(&name, matches);
            if let Some(StartedLog { queue, outcome }) = started.pop_front().flatten() {
                for matches in queue {
                    deliver(matches)?;
                }
                outcome.wait()??;
            } else {
                LogReader::new(self, index, log, None, &mut deliver).read(log)?;
            }
        }
        Ok(())
    }
}

/// The progress in one log.
struct LogReader<'a, 'd> {
    shared: &'a Reading<'a>,
    index: usize,
    helpers: Option<Pool<'a>>,
    deliver: &'d mut dyn FnMut(Matches) -> Result<()>,
    decoder: Decoder,
    parsing: VecDeque<Task<DecodedChunk>>,
    testing: VecDeque<Task<Matches>>,
    /// Counts wait here for the next candidates, so that they take no room in the queue.
    undelivered: Matches,
    /// The time of the last event so far.
    last_time: Option<Timestamp>,
}

impl<'a, 'd> LogReader<'a, 'd> {
    fn new(
        shared: &'a Reading<'a>,
        index: usize,
        log: &InputLocation,
        helpers: Option<Pool<'a>>,
        deliver: &'d mut dyn FnMut(Matches) -> Result<()>,
    ) -> Self {
        let mut decoder = Decoder::new(SourceId(0), options_for_file(&shared.options, log.path()));
        // Makes the decoder keep the records that it rejects, so that they can be searched too.
        decoder.note_records();
        Self {
            shared,
            index,
            helpers,
            deliver,
            decoder,
            parsing: VecDeque::new(),
            testing: VecDeque::new(),
            undelivered: Matches::default(),
            last_time: None,
        }
    }

    /// Searches the log. A failure to read it is delivered as a problem.
    fn read(mut self, log: &InputLocation) -> Result<()> {
        let mut source = match ByteSource::open(log) {
            Ok(source) => source,
            Err(error) => {
                let problems = vec![pipeline::inputs::reason(&log.to_string(), &error.into())];
                return (self.deliver)(Matches { problems, ..Matches::default() });
            }
        };
        let failure = loop {
            ensure!(!self.shared.has_ended.load(Ordering::Relaxed), "the search has ended");
            let mut chunk = Vec::new();
            match source.read_chunk(&mut chunk) {
                Ok(0) => break None,
                Ok(_) => self.add_chunk(chunk)?,
                Err(error) => break Some(error.to_string()),
            }
        };

        self.decode_until(0)?;
        self.decoder.finish();
        self.drain_decoder()?;
        self.deliver_until(0)?;

        self.undelivered.problems.extend(failure);
        if source.has_lost_records() {
            self.undelivered.problems.extend(source.problems());
        }
        (self.deliver)(self.undelivered)
    }

    /// Returns the helpers, if they should take a job of this size.
    fn helpers_for(&self, bytes: usize) -> Option<&Pool<'a>> {
        let is_current = self.shared.current.load(Ordering::Relaxed) == self.index;
        self.helpers.as_ref().filter(|_| is_current && bytes >= MIN_SHARED_BYTES)
    }

    /// Returns the number of jobs of each kind that may be unfinished.
    fn max_jobs(&self) -> usize {
        self.helpers_for(usize::MAX).map_or(0, |_| self.shared.cores)
    }

    fn add_chunk(&mut self, chunk: Vec<u8>) -> Result<()> {
        self.shared.progress.inc(chunk.len() as u64);
        // The first records reveal the format and the headers, which the helpers need.
        if self.decoder.counts().read == 0 {
            self.decoder.push(&chunk);
            return self.drain_decoder();
        }

        let task = match self.helpers_for(chunk.len()) {
            Some(helpers) => {
                let predecoder = self.decoder.predecoder();
                helpers.submit(move || predecoder.decode(chunk))
            }
            None => Task::Done(chunk.into()),
        };
        self.parsing.push_back(task);
        self.decode_until(self.max_jobs())
    }

    /// Decodes the oldest chunks until at most `remaining` are left.
    fn decode_until(&mut self, remaining: usize) -> Result<()> {
        while self.parsing.len() > remaining
            && let Some(task) = self.parsing.pop_front()
        {
            self.decoder.push_decoded(task.wait()?);
            self.drain_decoder()?;
        }
        Ok(())
    }

    /// Starts to test all records that the decoder has.
    fn drain_decoder(&mut self) -> Result<()> {
        let mut job = Vec::new();
        let mut bytes = 0;
        while let Some(batch) = self.decoder.flush_batch() {
            let earlier = self.last_time;
            self.last_time = batch.events.last().map(|event| event.time).or(earlier);
            let decoded = Decoded { batch, rejected: self.decoder.take_notes().rejected, earlier };
            // Counting is less work than handing the events over.
            if is_count_of_all(self.shared.matcher.search) {
                self.add_matches(self.shared.matcher.test_all(vec![decoded]))?;
                continue;
            }

            bytes += decoded.batch.events.iter().map(parsers::weight).sum::<usize>();
            job.push(decoded);
            if bytes >= MAX_JOB_BYTES {
                self.test(take(&mut job), take(&mut bytes))?;
            }
        }
        self.test(job, bytes)
    }

    fn test(&mut self, job: Vec<Decoded>, bytes: usize) -> Result<()> {
        let matcher = self.shared.matcher;
        let task = match self.helpers_for(bytes) {
            Some(helpers) => helpers.submit(move || matcher.test_all(job)),
            None => Task::Done(matcher.test_all(job)),
        };
        self.testing.push_back(task);
        self.deliver_until(self.max_jobs())
    }

    /// Delivers the matches of the oldest jobs until at most `remaining` are left.
    fn deliver_until(&mut self, remaining: usize) -> Result<()> {
        while self.testing.len() > remaining
            && let Some(task) = self.testing.pop_front()
        {
            self.add_matches(task.wait()?)?;
        }
        Ok(())
    }

    fn add_matches(&mut self, matches: Matches) -> Result<()> {
        self.undelivered.searched += matches.searched;
        self.undelivered.counted += matches.counted;
        if matches.candidates.is_empty() {
            return Ok(());
        }
        (self.deliver)(Matches { candidates: matches.candidates, ..take(&mut self.undelivered) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::Timestamp;
    use search::{Search, SearchRequest};
    use std::path::Path;

    const LARGE_LOG_LINES: usize = 9_000;

    /// Writes two logs of several chunks, with more small ones between them than are read ahead.
    fn write_logs(dir: &Path) -> Vec<InputLocation> {
        let line = |number: usize| match number % 100 {
            50 => "junk\n".to_owned(),
            _ => format!("{{\"time\":1767600000,\"n\":{number},\"text\":\"{:80}\"}}\n", ""),
        };
        let write = |index: usize| {
            let lines = if index.is_multiple_of(20) { LARGE_LOG_LINES } else { 1 };
            let path = dir.join(index.to_string());
            std::fs::write(&path, (0..lines).map(line).collect::<String>()).unwrap();
            InputLocation::File(path)
        };
        (0..=20).map(write).collect()
    }

    fn run(
        query: &str,
        logs: &[InputLocation],
        cores: usize,
        collect: &mut dyn FnMut(&str, Matches) -> Result<()>,
    ) -> Result<()> {
        let now = Timestamp::from_micros(0);
        let request = SearchRequest { query: query.into(), ..Default::default() };
        let search = Search::new(&request, now).unwrap();
        let tables = Default::default();
        let matcher = Matcher::new(&search, &tables, now);
        let progress = ProgressBar::hidden();
        Reading::new(&matcher, DecoderOptions::default(), &progress, cores).run(logs, collect)
    }

    #[test]
    fn matches_and_their_order_do_not_depend_on_the_cores() {
        let dir = tempfile::tempdir().unwrap();
        let logs = write_logs(dir.path());
        for query in ["* | count", "n>4000 OR junk"] {
            let [alone, parallel] = [1, 3].map(|cores| {
                let mut searched = 0;
                let mut found = Vec::new();
                run(query, &logs, cores, &mut |name, matches| {
                    searched += matches.searched;
                    let kept = matches.candidates.into_iter().filter(|kept| kept.is_for_result);
                    let events: Vec<_> = kept.map(|kept| kept.event).collect();
                    found.push((name.to_owned(), matches.counted, events));
                    Ok(())
                })
                .unwrap();
                assert_eq!(searched as usize, 2 * LARGE_LOG_LINES + 19);
                found
            });
            assert!(alone == parallel, "{query}");
        }
    }

    #[test]
    fn failed_output_stops_readers_whose_queues_are_full() {
        let dir = tempfile::tempdir().unwrap();
        let result = run("*", &write_logs(dir.path()), 8, &mut |_, _| anyhow::bail!("closed"));
        assert_eq!(result.unwrap_err().to_string(), "closed");
    }
}
