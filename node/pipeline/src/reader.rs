//! Reads a run's inputs and dispatches their batches by event time, with a barrier twice a second.
//!
//! A barrier commits the findings so far together with the position of each input. A run either
//! reads finite files or follows logs; the dispatcher's `wait_for_models` is set for the former.

use crate::dispatcher::ShardDispatcher;
use crate::inputs::{Error, Input, InputPoll, reason};
use crate::missing_fields::MissingField;
use crate::recognition::UntypedCounts;
use crate::relays::Relays;
use actors::detection::findings::Barrier;
use actors::observe::Observed;
use actors::ports::Clock;
use cluster::BoxFuture;
use data_quality::QualityIssue;
use domain::{EventClass, IntakeCounts, Timestamp};
use flow_control::reorder::MAX_REORDER_BYTES;
use host::DatagramStats;
use host::follow::POLL_INTERVAL;
use parsers::{Decoder, RecentRecords};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;

/// Quarantined records per input that a report shows.
const MAX_QUARANTINE_SAMPLES: usize = 20;

/// The problem reported for an input with no record in any known format.
const NOT_A_LOG: &str = "not a log in a supported format (Zeek, Suricata EVE, syslog, auditd, \
    Windows, OCSF, JSON Lines, CSV, or one of `watchfire parsers list`); no records were analyzed";

/// The interval between barriers, and so the work that a crash repeats.
pub const BARRIER_INTERVAL: Duration = Duration::from_millis(500);

#[derive(Clone, Debug, Default, Serialize)]
pub struct ReadProgress {
    pub counts: IntakeCounts,
    /// The raw bytes read.
    pub consumed: u64,
    pub ended: usize,
    /// The number of times reading stalled on backpressure.
    pub held_back: u64,
}

enum NextStep {
    Input(usize),
    Idle,
    /// Some inputs ended, so choose again.
    Retry,
    Ended,
}

/// Files that are open at once and merged by event time; the others wait. A sensor writes a few
/// dozen logs at a time. Followed logs are all open, and this many are decoded ahead.
pub const MAX_MERGED_INPUTS: usize = 64;

/// A record that could not be parsed, as shown to the user. Nodes also send it in responses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuarantineSample {
    pub line: u64,
    pub reason: String,
    pub excerpt: String,
}

impl QuarantineSample {
    /// Returns up to `limit` of the records that a decoder has set aside.
    pub fn first_of(decoder: &Decoder, limit: usize) -> Vec<Self> {
        let records = decoder.quarantine().records.iter().take(limit);
        let samples = records.map(|record| Self {
            line: record.position.line,
            reason: record.reason.to_string(),
            excerpt: record.excerpt.to_string(),
        });
        samples.collect()
    }
}

/// The outcome of reading one input.
#[derive(Clone, Debug, Default)]
pub struct InputSummary {
    pub name: String,
    pub format: String,
    pub counts: IntakeCounts,
    /// Problems with the input as a whole.
    pub problems: Vec<String>,
    /// Whether one of the problems is that the input, or a part of it, could not be read.
    pub is_incomplete: bool,
    /// The assumptions about its times.
    pub assumptions: Vec<String>,
    /// A sample of quarantined records.
    pub quarantined: Vec<QuarantineSample>,
    pub received: DatagramStats,
    /// Changes in data quality since the start of the input.
    pub quality: Vec<QualityIssue>,
    /// The number of such notes dropped at the limit.
    pub quality_dropped: u64,
    /// The records of each class that were compared with the start of the input.
    pub quality_compared: BTreeMap<EventClass, u64>,
    pub missing_fields: Vec<MissingField>,
    pub kinds: UntypedCounts,
    pub relays: Relays,
    /// The checkpoint from which `--follow` continues a file that was read whole.
    pub end: Option<(String, Vec<u8>)>,
}

/// Opens an input lazily.
pub type InputOpener = Box<dyn FnOnce() -> Result<Input, (String, Error)> + Send>;

/// Returns the inputs that have appeared since its last call. It limits its own pace.
pub type InputScanner = Box<dyn FnMut() -> Vec<InputOpener> + Send>;

/// Merges the inputs of a run and feeds them to the dispatcher.
pub struct InputReader {
    /// The times of the events to dispatch.
    pub period: RangeInclusive<Timestamp>,
    /// Adds inputs to those that are followed.
    pub scanner: Option<InputScanner>,
    inputs: Vec<Input>,
    waiting: VecDeque<InputOpener>,
    finished: Vec<InputSummary>,
    finished_bytes: u64,
    recent: RecentRecords,
    dispatcher: ShardDispatcher,
    clock: Arc<dyn Clock>,
    observed: Observed<ReadProgress>,
    /// The input at which the next round-robin scan starts.
    scan_start: usize,
    last_barrier: Duration,
    /// The batch count and positions of the last barrier.
    last_positions: Option<(u64, Barrier)>,
}

impl InputReader {
    /// Creates a reader. Inputs are merged by time if the dispatcher is set up for finite sources.
    pub fn new(
        inputs: Vec<InputOpener>,
        dispatcher: ShardDispatcher,
        clock: Arc<dyn Clock>,
        observed: Observed<ReadProgress>,
    ) -> Self {
        let last_barrier = clock.now();
        Self {
            period: Timestamp::from_micros(i64::MIN)..=Timestamp::from_micros(i64::MAX),
            scanner: None,
            inputs: Vec::new(),
            waiting: inputs.into(),
            finished: Vec::new(),
            finished_bytes: 0,
            recent: RecentRecords::default(),
            dispatcher,
            clock,
            observed,
            scan_start: 0,
            last_barrier,
            last_positions: None,
        }
    }

    /// Dispatches batches until all inputs end or `stop` is set, and returns their number.
    pub fn run(&mut self, mut stop: watch::Receiver<bool>) -> BoxFuture<'_, Result<u64, Error>> {
        Box::pin(async move {
            while !*stop.borrow() {
                // Only waiting for input is cancellable: a batch is dispatched whole or not at all.
                let choice = tokio::select! {
                    choice = self.choose() => choice?,
                    // The sender is gone, so stop.
                    changed = stop.changed() => if changed.is_err() { break } else { continue },
                };

                match choice {
                    NextStep::Input(index) => self.dispatch_ready(index).await?,
                    NextStep::Retry => {}
                    NextStep::Ended => break,
                    NextStep::Idle => {
                        self.dispatcher.flush().await;
                        self.barrier_if_due().await?;
                        let soonest = self.inputs.iter().map(Input::poll_interval).min();
                        tokio::select! {
                            () = tokio::time::sleep(soonest.unwrap_or(POLL_INTERVAL)) => {}
                            _changed = stop.changed() => {}
                        }
                    }
                }
            }

            self.barrier().await?;
            self.publish();
            Ok(self.dispatcher.dispatched)
        })
    }

    /// Dispatches the new events in the ready batch of the input at `index`.
    async fn dispatch_ready(&mut self, index: usize) -> Result<(), Error> {
        let batch = self.inputs[index].take_new_events(&self.period, &mut self.recent);
        let Some(batch) = batch.filter(|batch| !batch.events.is_empty()) else { return Ok(()) };

        self.dispatcher.dispatch(batch).await;
        // Otherwise, the batch would stay buffered for as long as the next read blocks.
        if self.inputs.iter().any(Input::can_block) {
            self.dispatcher.flush().await;
        }

        self.barrier_if_due().await?;
        self.publish();
        Ok(())
    }

    /// Selects the input whose next batch starts earliest.
    async fn choose(&mut self) -> Result<NextStep, Error> {
        self.open();

        // Followed inputs are dispatched on arrival; files are merged by event time.
        let flush = !self.dispatcher.wait_for_models;
        let now = self.clock.now();
        let open_inputs = self.inputs.len();
        if flush {
            self.scan_start = (self.scan_start + 1) % open_inputs.max(1);
        }
        let parallel_chunks = parallel_chunks(self.dispatcher.shards.len(), open_inputs);

        // Counts the inputs that hold a decoded batch. An input is counted before it is polled, and
        // taken off again if it turns out to be idle.
        let mut ready = self.inputs.iter().filter(|input| input.ready.is_some()).count();
        let mut buffered: usize = self.inputs.iter().map(Input::buffered_bytes).sum();
        let mut earliest: Option<(Timestamp, usize)> = None;
        let mut idle = false;
        let mut ended = Vec::new();

        for index in (self.scan_start..open_inputs).chain(0..self.scan_start) {
            let input = &mut self.inputs[index];
            if input.ready.is_none() {
                // A follower leaves a rotated file after a number of idle polls, so polling too
                // often would cut short the time that its writer has to finish.
                if now < input.idle_until || ready >= MAX_MERGED_INPUTS {
                    idle = true;
                    continue;
                }
                ready += 1;
            }

            if flush {
                input.update_reference_date(self.clock.wall());
            }
            // All inputs share one limit for sorting.
            buffered -= input.buffered_bytes();
            input.set_buffer_limit(MAX_REORDER_BYTES.saturating_sub(buffered));
            input.parallel_chunks = parallel_chunks;
            let next = input.advance(flush).await?;
            buffered += input.buffered_bytes();

            match next {
                InputPoll::Ready => {
                    let time = input.ready.as_ref().and_then(|batch| batch.start_time);
                    // An empty batch only advances a position, so it goes first.
                    let time = time.unwrap_or(Timestamp::from_micros(i64::MIN));
                    if earliest.is_none_or(|(earliest_time, _)| time < earliest_time) {
                        earliest = Some((time, index));
                    }
                }
                InputPoll::Idle => {
                    input.idle_until = now + input.poll_interval();
                    idle = true;
                    ready -= 1;
                }
                InputPoll::Ended => ended.push(index),
            }
        }

        if !ended.is_empty() {
            self.close(ended);
            return Ok(NextStep::Retry);
        }
        Ok(match earliest {
            Some((_, index)) => NextStep::Input(index),
            None if idle => NextStep::Idle,
            None => NextStep::Ended,
        })
    }

    /// Replaces the inputs at these indexes with their summaries.
    fn close(&mut self, mut indexes: Vec<usize>) {
        indexes.sort_unstable();
        for index in indexes.into_iter().rev() {
            let input = self.inputs.remove(index);
            self.finished_bytes += input.consumed;
            let late = self.dispatcher.cross_shard.late_count(input.id);
            self.finished.push(summarize(&input, late));
        }
    }

    /// Opens waiting inputs up to the limit. One that fails to open is recorded as finished.
    fn open(&mut self) {
        if let Some(scan) = &mut self.scanner {
            self.waiting.extend(scan());
        }

        // Followed inputs never end, so they are all opened at once.
        while self.inputs.len() < MAX_MERGED_INPUTS || !self.dispatcher.wait_for_models {
            let Some(open) = self.waiting.pop_front() else { break };
            match open() {
                Ok(mut input) => {
                    // Followed logs are dispatched on arrival, so they are not sorted by time.
                    if !self.dispatcher.wait_for_models {
                        input.sorter = None;
                    }
                    self.inputs.push(input);
                }
                Err((name, error)) => {
                    let problems = vec![reason(&name, &error)];
                    let summary = InputSummary { name, problems, ..InputSummary::default() };
                    self.finished.push(InputSummary { is_incomplete: true, ..summary });
                }
            }
        }
    }

    /// Returns the summaries of all inputs, in order of completion.
    pub fn into_summaries(self) -> Vec<InputSummary> {
        let mut finished = self.finished;
        let late = |input: &Input| self.dispatcher.cross_shard.late_count(input.id);
        finished.extend(self.inputs.iter().map(|input| summarize(input, late(input))));
        finished
    }

    async fn barrier_if_due(&mut self) -> Result<(), Error> {
        if self.clock.now().saturating_sub(self.last_barrier) < BARRIER_INTERVAL {
            return Ok(());
        }
        self.barrier().await
    }

    async fn barrier(&mut self) -> Result<(), Error> {
        let mut positions = BTreeMap::new();
        for input in &self.inputs {
            if let Some(position) = input.position()? {
                positions.insert(input.name.clone(), position);
            }
        }

        self.last_barrier = self.clock.now();
        let positions = Arc::new(positions);
        let barrier = (self.dispatcher.dispatched, Arc::clone(&positions));
        // Skip unchanged barriers, since even an empty one costs a disk write.
        if self.last_positions.as_ref() != Some(&barrier) {
            self.dispatcher.barrier(positions).await;
            self.last_positions = Some(barrier);
        }
        Ok(())
    }

    fn publish(&mut self) {
        let mut counts = IntakeCounts::default();
        let mut consumed = self.finished_bytes;
        for input in &self.inputs {
            counts.add(&input.counts());
            consumed += input.consumed;
        }
        for summary in &self.finished {
            counts.add(&summary.counts);
        }

        self.observed.publish(ReadProgress {
            counts,
            consumed,
            ended: self.finished.len(),
            held_back: self.dispatcher.stalls,
        });
    }
}

/// Returns the number of chunks that each of the open `inputs` parses ahead. The number of shards
/// stands for the available threads, which the inputs share.
fn parallel_chunks(shards: usize, inputs: usize) -> usize {
    if shards < crate::parallel_decoding::MIN_THREADS { 0 } else { (shards / inputs.max(1)).max(2) }
}

/// Describes the problems of an input as a whole. `late` of its events arrived out of order.
fn describe_problems(input: &Input, late: u64) -> Vec<String> {
    let counts = input.counts();
    let mut problems = input.problems.clone();
    problems.extend(input.sorter.as_ref().and_then(|sorter| sorter.problem(late, counts.events)));
    if input.repeats() > 0 {
        let records = formatting::plural(input.repeats(), "record", "records");
        problems.push(format!("skipped {records} with the ID of an earlier one"));
    }
    if input.outside_period() > 0 {
        let records = formatting::plural(input.outside_period(), "record", "records");
        problems.push(format!("skipped {records} outside of --since and --until"));
    }

    // Report a file that is not a log, such as a licence, once instead of per record.
    if input.decoder().format().is_none() && counts.events == 0 && counts.quarantined > 0 {
        problems.insert(0, describe_unrecognized(input.decoder()));
    }
    problems
}

/// Explains why no record was decoded, by the most common specific reason if there is one.
fn describe_unrecognized(decoder: &Decoder) -> String {
    match decoder.quarantine().main_specific_reason() {
        Some(cause) => format!("no records were analyzed: {cause}"),
        None => NOT_A_LOG.to_owned(),
    }
}

fn summarize(input: &Input, late: u64) -> InputSummary {
    let decoder = input.decoder();
    if decoder.predecoded() > 0 {
        tracing::info!(input = input.name, records = decoder.predecoded(), "parsed in parallel");
    }

    InputSummary {
        name: input.name.clone(),
        format: decoder.format_name().unwrap_or("unknown").to_owned(),
        counts: input.counts(),
        received: input.received,
        quality: input.quality.issues(),
        quality_dropped: input.quality.dropped_issues(),
        quality_compared: input.quality.compared(),
        missing_fields: input.fields.missing(),
        kinds: input.kinds.clone(),
        relays: input.relays.clone(),
        end: input.end_checkpoint(),
        problems: describe_problems(input, late),
        is_incomplete: input.is_incomplete,
        assumptions: input.assumptions(),
        quarantined: QuarantineSample::first_of(decoder, MAX_QUARANTINE_SAMPLES),
    }
}
