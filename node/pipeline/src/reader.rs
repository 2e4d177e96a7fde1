//! Reads all inputs of a run and has their batches dealt in the order of event time, with a barrier
//! twice a second.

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

/// Quarantined records of an input that a report shows.
const QUARANTINE_SHOWN: usize = 20;

/// Said of an input in which no record of any format was found.
const NO_LOG: &str = "not a log in a known format (zeek, suricata eve, syslog, auditd, windows, \
                      ocsf, JSON lines, csv); nothing in it was judged";

/// As [`intake::Error::Unknown`] says it.
fn is_unknown(reason: &str) -> bool {
    reason == intake::Error::Unknown.to_string()
}

/// Time between barriers: what a kill costs in work done again.
pub const BARRIER_EVERY: Duration = Duration::from_millis(500);

/// What can be seen of it while it goes on.
#[derive(Clone, Debug, Default, Serialize)]
pub struct View {
    /// What was read of all inputs.
    pub counts: IntakeCounts,
    /// Bytes taken from where the inputs lie.
    pub consumed: u64,
    /// Inputs that ended.
    pub ended: usize,
    /// Times that all shards' credits were gone and reading stopped.
    pub held_back: u64,
}

/// What to do next.
enum Choice {
    /// Deal this input's batch.
    Input(usize),
    /// Wait.
    Idle,
    /// Inputs ended: look again.
    Again,
    /// All is dealt.
    Ended,
}

/// Files open at once and merged by event time; the others wait their turn. A sensor writes a few
/// dozen logs at a time. Those that are followed are all open, and so many of them decoded ahead.
pub const MERGED_INPUTS: usize = 64;

/// What became of an input.
#[derive(Clone, Debug, Default)]
pub struct Done {
    /// Its name.
    pub name: String,
    /// The format that was found in it.
    pub format: String,
    /// What intake did with its records.
    pub counts: IntakeCounts,
    /// What went wrong with it as a whole.
    pub problems: Vec<String>,
    /// Some of the records set aside: line, reason, beginning.
    pub quarantined: Vec<(u64, String, String)>,
    /// What became of its datagrams, where it has any.
    pub received: Received,
    /// What it delivers otherwise than at its beginning.
    pub quality: Vec<Note>,
    /// Further such notes that found no room.
    pub quality_turned_away: u64,
    /// Records of each class that were compared with its beginning.
    pub quality_compared: BTreeMap<EventClass, u64>,
    /// What its records without a typed body are.
    pub kinds: Kinds,
    /// The checkpoint from which `--follow` continues a file that was read whole.
    pub end: Option<(String, Vec<u8>)>,
}

/// Opens an input when its turn comes.
pub type Open = Box<dyn FnOnce() -> Result<Input, (String, Error)> + Send>;

/// The inputs of a run on their way to the dealer.
pub struct Reading {
    inputs: Vec<Input>,
    waiting: VecDeque<Open>,
    done: Vec<Done>,
    done_consumed: u64,
    dealer: Dealer,
    clock: Arc<dyn Clock>,
    observed: Observed<View>,
    /// With which input the next look at all of them begins.
    turn: usize,
    last_barrier: Duration,
    /// What the last barrier said.
    said: Option<(u64, Barrier)>,
    view: View,
}

impl Reading {
    /// Has read nothing yet. With a patient dealer the inputs are merged by time.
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

    /// Deals until all inputs have ended or `stop` says so. Returns the number of batches dealt.
    ///
    /// # Errors
    /// When a position cannot be written down.
    pub fn run(&mut self, mut stop: watch::Receiver<bool>) -> BoxFuture<'_, Result<u64, Error>> {
        Box::pin(async move {
            while !*stop.borrow() {
                // Only waiting for input may be broken off: a batch is dealt whole or not at all.
                let choice = tokio::select! {
                    choice = self.choose() => choice?,
                    // Whoever could stop us is gone: so are we.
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

    /// The input whose next batch begins earliest.
    async fn choose(&mut self) -> Result<Choice, Error> {
        self.open();
        let mut idle = false;
        let mut ended = Vec::new();
        // Followed inputs are dealt as they come; files are merged by event time.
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
                // One that is looked at too often takes a log that was just rotated for quiet.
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
                    // A batch without events only moves a position: it goes at once.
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

    /// Opens inputs whose turn has come. One that cannot be opened is done with.
    fn open(&mut self) {
        // Those that are followed have no end: whoever waited for one would wait for ever.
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

    /// What became of all inputs, in the order of their ends.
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
        // A record takes a write to the disk, also one of nothing.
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

/// What became of an input, of whose events so many were `late`.
fn summary(input: &Input, late: u64) -> Done {
    let decoder = input.decoder();
    let (counts, mut problems) = (input.counts(), input.problems.clone());
    problems.extend(input.sorting.as_ref().and_then(|s| s.problem(late, counts.events)));
    // A text that is no log (a licence, a note) is said once, not record by record.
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
