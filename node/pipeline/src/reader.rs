//! Reads all inputs of a run and dispatches their batches in event time order, with a barrier twice
//! a second.

use crate::dispatcher::Dealer;
use crate::inputs::{Error, Input, Next, reason};
use crate::recognition::Kinds;
use actors::detection::threats::Barrier;
use actors::observe::Observed;
use actors::ports::Clock;
use cluster::BoxFuture;
use detection::quality::Note;
use flow::order::ROOM_BYTES;
use host::Received;
use host::follow::POLL_INTERVAL;
use serde::Serialize;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;
use threat::{EventClass, IntakeCounts};
use tokio::sync::watch;

/// Quarantined records per input that a report shows.
const QUARANTINE_SHOWN: usize = 20;

/// The problem reported for an input with no record in any known format.
const NO_LOG: &str = "not a log in a known format (zeek, suricata eve, syslog, auditd, windows, \
                      ocsf, JSON lines, csv); nothing in it was judged";

/// Returns whether `reason` is the text of [`intake::Error::Unknown`].
fn is_unknown(reason: &str) -> bool {
    reason == intake::Error::Unknown.to_string()
}

/// The interval between barriers, and so the work that a crash repeats.
pub const BARRIER_EVERY: Duration = Duration::from_millis(500);

/// The progress of an [`InputReader`].
#[derive(Clone, Debug, Default, Serialize)]
pub struct View {
    /// The counts across all inputs.
    pub counts: IntakeCounts,
    /// The raw bytes read.
    pub consumed: u64,
    /// The number of exhausted inputs.
    pub ended: usize,
    /// The number of times reading stalled on backpressure.
    pub held_back: u64,
}

/// The reader's next step.
enum Choice {
    /// Dispatch this input's batch.
    Input(usize),
    /// Wait for more data.
    Idle,
    /// Some inputs ended, so choose again.
    Again,
    /// All inputs are exhausted.
    Ended,
}

/// Files that are open at once and merged by event time; the others wait. A sensor writes a few
/// dozen logs at a time. Followed logs are all open, and this many are decoded ahead.
pub const MERGED_INPUTS: usize = 64;

/// The outcome of reading one input.
#[derive(Clone, Debug, Default)]
pub struct Done {
    pub name: String,
    /// The detected format.
    pub format: String,
    pub counts: IntakeCounts,
    /// Problems with the input as a whole.
    pub problems: Vec<String>,
    /// A sample of quarantined records: line, reason and excerpt.
    pub quarantined: Vec<(u64, String, String)>,
    /// The counters of a datagram input.
    pub received: Received,
    /// Changes in data quality since the start of the input.
    pub quality: Vec<Note>,
    /// The number of such notes dropped at the limit.
    pub quality_turned_away: u64,
    /// The records of each class that were compared with the start of the input.
    pub quality_compared: BTreeMap<EventClass, u64>,
    /// The kinds of untyped records.
    pub kinds: Kinds,
    /// The checkpoint from which `--follow` continues a file that was read whole.
    pub end: Option<(String, Vec<u8>)>,
}

/// Opens an input lazily.
pub type Open = Box<dyn FnOnce() -> Result<Input, (String, Error)> + Send>;

/// Merges the inputs of a run and feeds them to the dispatcher.
pub struct Reading {
    inputs: Vec<Input>,
    waiting: VecDeque<Open>,
    done: Vec<Done>,
    done_consumed: u64,
    dealer: Dealer,
    clock: Arc<dyn Clock>,
    observed: Observed<View>,
    /// The input at which the next round-robin scan starts.
    turn: usize,
    last_barrier: Duration,
    /// The batch count and positions of the last barrier.
    said: Option<(u64, Barrier)>,
    view: View,
}

impl Reading {
    /// Creates a reader. Inputs are merged by time if the dispatcher is set up for finite sources.
    pub fn new(
        inputs: Vec<Open>,
        dealer: Dealer,
        clock: Arc<dyn Clock>,
        observed: Observed<View>,
    ) -> Self {
        let last_barrier = clock.now();
        Self {
            inputs: Vec::new(),
            waiting: inputs.into(),
            done: Vec::new(),
            done_consumed: 0,
            dealer,
            clock,
            observed,
            turn: 0,
            last_barrier,
            said: None,
            view: View::default(),
        }
    }

    /// Dispatches batches until all inputs end or `stop` is set, and returns their number.
    ///
    /// # Errors
    /// Fails if a position cannot be encoded or a read panics.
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
                    Choice::Input(place) => {
                        if let Some(batch) = self.inputs[place].deal()
                            && !batch.events.is_empty()
                        {
                            self.dealer.deal(batch).await;
                            if self.inputs.iter().any(Input::may_stall) {
                                self.dealer.flush().await;
                            }
                            self.barrier_if_due().await?;
                            self.publish();
                        }
                    }
                    Choice::Again => {}
                    Choice::Ended => break,
                    Choice::Idle => {
                        self.dealer.flush().await;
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
            Ok(self.dealer.dealt)
        })
    }

    /// Selects the input whose next batch starts earliest.
    async fn choose(&mut self) -> Result<Choice, Error> {
        self.open();
        let mut idle = false;
        let mut ended = Vec::new();
        // Followed inputs are dispatched on arrival; files are merged by event time.
        let flush = !self.dealer.patient;
        let (now, all) = (self.clock.now(), self.inputs.len());
        let mut ready = self.inputs.iter().filter(|input| input.ready.is_some()).count();
        if flush {
            self.turn = (self.turn + 1) % all.max(1);
        }
        let mut held: usize = self.inputs.iter().map(Input::held).sum();
        let mut first: Option<(threat::Timestamp, usize)> = None;
        for place in (self.turn..all).chain(0..self.turn) {
            let input = &mut self.inputs[place];
            if input.ready.is_none() {
                // Polling too often would cut short the grace period of a rotated log.
                if now < input.rests_until || ready >= MERGED_INPUTS {
                    idle = true;
                    continue;
                }
                ready += 1;
            }
            if flush {
                input.date(self.clock.wall());
            }
            held -= input.held();
            input.hold(ROOM_BYTES.saturating_sub(held));
            let next = input.advance(flush).await?;
            held += input.held();
            match next {
                Next::Ready => {
                    let time = input.ready.as_ref().and_then(|r| r.begins);
                    // An empty batch only advances a position, so it goes first.
                    let time = time.unwrap_or(threat::Timestamp::from_micros(i64::MIN));
                    if first.is_none_or(|(t, _)| time < t) {
                        first = Some((time, place));
                    }
                }
                Next::Idle => {
                    input.rests_until = now + input.poll_interval();
                    (idle, ready) = (true, ready - 1);
                }
                Next::Ended => ended.push(place),
            }
        }
        if !ended.is_empty() {
            ended.sort_unstable();
            for place in ended.into_iter().rev() {
                let input = self.inputs.remove(place);
                self.done_consumed += input.consumed;
                self.done.push(summary(&input, self.dealer.surroundings.late(input.id)));
            }
            return Ok(Choice::Again);
        }
        Ok(match first {
            Some((_, place)) => Choice::Input(place),
            None if idle => Choice::Idle,
            None => Choice::Ended,
        })
    }

    /// Opens waiting inputs up to the limit. One that fails to open is recorded as finished.
    fn open(&mut self) {
        // Followed inputs never end, so they are all opened at once.
        while self.inputs.len() < MERGED_INPUTS || !self.dealer.patient {
            let Some(open) = self.waiting.pop_front() else { break };
            match open() {
                Ok(mut input) => {
                    if !self.dealer.patient {
                        input.sorting = None;
                    }
                    self.inputs.push(input);
                }
                Err((name, error)) => {
                    let problems = vec![reason(&name, &error)];
                    self.done.push(Done { name, problems, ..Done::default() });
                }
            }
        }
    }

    /// Returns the summaries of all inputs, in order of completion.
    pub fn into_done(self) -> Vec<Done> {
        let mut done = self.done;
        let late = |input: &Input| self.dealer.surroundings.late(input.id);
        done.extend(self.inputs.iter().map(|input| summary(input, late(input))));
        done
    }

    async fn barrier_if_due(&mut self) -> Result<(), Error> {
        if self.clock.now().saturating_sub(self.last_barrier) < BARRIER_EVERY {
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
        let barrier = (self.dealer.dealt, Arc::new(positions));
        // Skip unchanged barriers, since even an empty one costs a disk write.
        if self.said.as_ref() != Some(&barrier) {
            self.dealer.barrier(Arc::clone(&barrier.1)).await;
            self.said = Some(barrier);
        }
        Ok(())
    }

    fn publish(&mut self) {
        let mut counts = IntakeCounts::default();
        self.inputs.iter().for_each(|i| counts.add(&i.counts()));
        self.done.iter().for_each(|d| counts.add(&d.counts));
        self.view.counts = counts;
        self.view.ended = self.done.len();
        self.view.held_back = self.dealer.held_back;
        self.view.consumed =
            self.done_consumed + self.inputs.iter().map(|i| i.consumed).sum::<u64>();
        self.observed.publish(self.view.clone());
    }
}

/// Summarizes an input that had `late` late events.
fn summary(input: &Input, late: u64) -> Done {
    let decoder = input.decoder();
    let (counts, mut problems) = (input.counts(), input.problems.clone());
    problems.extend(input.sorting.as_ref().and_then(|s| s.problem(late, counts.events)));
    // Report a file that is not a log, such as a licence, once instead of per record.
    if decoder.format().is_none() && counts.events == 0 && counts.quarantined > 0 {
        let reasons = decoder.quarantine().reasons();
        let most = reasons.into_iter().filter(|(why, _)| !is_unknown(why)).max_by_key(|r| r.1);
        problems.insert(
            0,
            match most {
                Some((why, _)) => format!("nothing in it was judged: {why}"),
                None => NO_LOG.to_owned(),
            },
        );
    }
    Done {
        name: input.name.clone(),
        format: decoder.format().map_or_else(|| "unknown".into(), |f| f.name().to_owned()),
        counts,
        received: input.received,
        quality: input.quality.notes(),
        quality_turned_away: input.quality.turned_away(),
        quality_compared: input.quality.compared(),
        kinds: input.kinds.clone(),
        end: input.end_checkpoint(),
        problems,
        quarantined: decoder
            .quarantine()
            .kept
            .iter()
            .take(QUARANTINE_SHOWN)
            .map(|q| (q.position.line, q.reason.to_string(), q.excerpt.to_string()))
            .collect(),
    }
}
