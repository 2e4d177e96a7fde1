//! A node's detection pipeline: admission, ensemble voters, their supervision and the vote. Voters
//! score from an event's ground truth, while all surrounding logic is production code.
//!
//! A *part* is the share of a client's batch that this node owns. The *gatherer* sends it to three
//! detectors (*voters*) under a number (its *ticket*), and collects their replies. An event's
//! *ground truth* says whether it was generated as an attack. `run` is the memory of the simulated
//! node that is acting. `Sometimes` records that a run has reached a situation worth testing.

use super::data::{BatchEvent, BatchPart, ScoredPart, shard};
use super::node::RunningNode;
use super::verdicts::{finding_record, vote};
use super::{START_TIME, Timer, VirtualWorld};
use crate::journal::{JournalEvent, VerdictRecord};
use crate::plan::{MILLI, Micros, Plan};
use coordination::findings::{ReplicatedFinding, SourceCount};
use domain::entropy::mix64;
use domain::verdict::Absence;
use domain::{DetectorKind, EventClass};
use flow_control::admission::{Admission, AdmissionDecision, OverflowPolicy, Priority};
use flow_control::gather::{Gather, GatherEffect, GatherInput};
use flow_control::supervision::{ExitReason, Restart, Strategy, Supervision, SupervisorPolicy};
use models::detectors::voters;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::time::Duration;

/// The voters' supervision tree paths, in the order of [`voters`].
pub const PATHS: [&str; 3] = ["detection/0/forest", "detection/0/sequence", "detection/0/bayes"];

/// Timeout for a voter that makes no progress, as in production.
const VOTER_TIMEOUT: Duration = Duration::from_millis(80);

/// The most findings that are offered to analysts.
const MAX_FINDINGS: usize = 4_096;

/// The health of a simulated detector.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VoterState {
    Up,
    Hung,
    Down,
}

/// A part that is being scored.
#[derive(Debug)]
struct ScoringPart {
    part: Rc<BatchPart>,
    from: usize,
    /// The epoch of this node's lease on each workload of the part.
    epochs: BTreeMap<u32, u64>,
    bundle: u64,
    dispatched: Micros,
}

/// A voter's reply in flight.
#[derive(Clone, Copy, Debug)]
pub struct VoterReply {
    at: Micros,
    ticket: u64,
    pub voter: usize,
    /// Whether the actor that sent the reply has since exited.
    pub stale: bool,
}

/// The harness's own admission counts, kept for comparison with the product's.
#[derive(Clone, Copy, Debug, Default)]
pub struct AdmissionCounts {
    pub offered: u64,
    pub accepted: u64,
    pub shed: u64,
}

/// The state of a node's detection pipeline.
pub struct Detection {
    admission: Admission,
    pub tally: AdmissionCounts,
    /// Peak number of parts in the pipeline.
    pub peak: usize,
    gather: Gather<DetectorKind, ()>,
    pub supervision: Supervision,
    pub voters: [VoterState; 3],
    /// Voters that hang again after each restart, for as long as a fault lasts.
    pub hang: [bool; 3],
    /// Pending voter restarts and their times.
    pub restarts: Vec<(Micros, usize)>,
    scoring: BTreeMap<u64, ScoringPart>,
    pub replies: Vec<VoterReply>,
    /// The ticket and voter of each reply that came from an exited actor.
    stale: BTreeSet<(u64, DetectorKind)>,
    tickets: u64,
    pub seed: u64,
    /// The state of the random numbers for the voters' latencies.
    draws: u64,
}

pub fn supervision(seed: u64) -> Supervision {
    let children = PATHS.map(|path| (path.to_owned(), Restart::Permanent));
    Supervision::new(SupervisorPolicy::new(Strategy::OneForOne), children, seed)
}

impl Detection {
    pub fn new(plan: &Plan, seed: u64) -> Self {
        let settings = flow_control::breaker::BreakerConfig::default();
        let mut supervision = supervision(seed);
        for child in 0..3 {
            let input = flow_control::supervision::SupervisionInput::ChildStarted(child);
            supervision.step(Duration::ZERO, input, &mut Vec::new());
        }

        Self {
            admission: Admission::new(plan.tuning.room),
            tally: AdmissionCounts::default(),
            peak: 0,
            gather: Gather::new(VOTER_TIMEOUT, settings, seed),
            supervision,
            voters: [VoterState::Up; 3],
            hang: [false; 3],
            restarts: Vec::new(),
            scoring: BTreeMap::new(),
            replies: Vec::new(),
            stale: BTreeSet::new(),
            tickets: 0,
            seed,
            draws: seed,
        }
    }

    /// Returns the product's offered, accepted and shed counts.
    pub fn counted(&self) -> (u64, u64, u64) {
        let counts = Priority::ALL.map(|priority| self.admission.counts(priority));
        let offered = counts.iter().map(|count| count.offered).sum();
        let accepted = counts.iter().map(|count| count.accepted).sum();
        let shed = counts.iter().flat_map(|count| count.shed.iter()).sum();
        (offered, accepted, shed)
    }

    /// Returns the number of batches with reserved capacity, and the number actually in flight.
    pub fn capacity_usage(&self) -> (u64, u64) {
        (self.admission.used() as u64, self.scoring.len() as u64)
    }

    pub fn offer(
        &mut self,
        priority: Priority,
        events: u64,
        backpressure: OverflowPolicy,
    ) -> AdmissionDecision {
        let decision = self.admission.offer(priority, events, backpressure);
        match decision {
            AdmissionDecision::Accept => {
                self.tally.offered += events;
                self.tally.accepted += events;
            }
            AdmissionDecision::Shed(_) => {
                self.tally.offered += events;
                self.tally.shed += events;
            }
            // The sender offers the events again later, and they count then.
            AdmissionDecision::Wait => {}
        }
        decision
    }

    fn index(kind: DetectorKind) -> usize {
        voters(EventClass::Flow).iter().position(|voter| *voter == kind).unwrap_or_default()
    }
}

impl VirtualWorld<'_> {
    /// Sends an admitted part to the voters.
    pub(super) fn score(
        &mut self,
        run: &mut RunningNode,
        from: usize,
        part: Rc<BatchPart>,
        epochs: BTreeMap<u32, u64>,
    ) {
        let region = &self.plan.regions[self.plan.nodes[run.index].region];
        let bundle = run.log.bundles().used_in(region).unwrap_or_default();

        run.detection.tickets += 1;
        let ticket = run.detection.tickets;
        let scoring = ScoringPart { part, from, epochs, bundle, dispatched: self.now };
        run.detection.scoring.insert(ticket, scoring);
        run.detection.peak = run.detection.peak.max(run.detection.scoring.len());

        let all = voters(EventClass::Flow).to_vec();
        self.gather(run, GatherInput::Submit { ticket, voters: all });
    }

    /// Steps the scatter-gather state machine and performs its effects.
    pub(super) fn gather(&mut self, run: &mut RunningNode, input: GatherInput<DetectorKind, ()>) {
        let now = self.clock(run);
        let mut effects = Vec::new();
        run.detection.gather.step(now, input, &mut effects);

        while !effects.is_empty() {
            match effects.remove(0) {
                GatherEffect::Call { ticket, voter } => {
                    if !self.call(run, ticket, Detection::index(voter)) {
                        run.detection.gather.step(now, GatherInput::Down { voter }, &mut effects);
                    }
                }
                GatherEffect::Abandon { voter } => {
                    let index = Detection::index(voter);
                    if run.detection.voters[index] == VoterState::Hung {
                        self.on_actor_exit(run, index, ExitReason::Cancelled);
                    }
                }
                GatherEffect::Completed { ticket, results } => self.decide(run, ticket, &results),
            }
        }
    }

    /// Sends a part to a voter. Returns `false` if the voter is down.
    fn call(&mut self, run: &mut RunningNode, ticket: u64, index: usize) -> bool {
        let reply = |at| VoterReply { at, ticket, voter: index, stale: false };
        match run.detection.voters[index] {
            VoterState::Down => return false,
            // The reply is held while the voter hangs. The timer fires after `VOTER_TIMEOUT`.
            VoterState::Hung => {
                run.detection.replies.push(reply(self.now));
                self.set_timer(run, 100 * MILLI, Timer::Detection);
            }
            VoterState::Up => {
                run.detection.draws = mix64(run.detection.draws);
                let at = self.now + 500 + run.detection.draws % (2 * MILLI);
                run.detection.replies.push(reply(at));
                self.set_timer_at(run, at, Timer::Detection);
            }
        }
        true
    }

    /// Delivers due replies, restarts actors and checks for timeouts.
    pub(super) fn detection_due(&mut self, run: &mut RunningNode) {
        self.deliver_due_replies(run);
        self.restart_due_voters(run);
        self.gather(run, GatherInput::Tick);
    }

    /// Passes replies to the gatherer. Those of a hung voter stay queued.
    fn deliver_due_replies(&mut self, run: &mut RunningNode) {
        let now = self.now;
        let due: Vec<_> = run.detection.replies.extract_if(.., |reply| reply.at <= now).collect();
        for reply in due {
            let ticket = reply.ticket;
            let voter = voters(EventClass::Flow)[reply.voter];
            let state = run.detection.voters[reply.voter];

            // A stale reply is delivered on purpose. `decide` checks that the gatherer ignored it.
            if reply.stale || state == VoterState::Down {
                self.record(run.index, JournalEvent::StaleReply { used: false });
                if run.detection.scoring.contains_key(&ticket) {
                    run.detection.stale.insert((ticket, voter));
                }
            } else if state == VoterState::Hung {
                run.detection.replies.push(reply);
                continue;
            }
            self.gather(run, GatherInput::Responded { ticket, voter, result: Ok(()) });
        }
    }

    fn restart_due_voters(&mut self, run: &mut RunningNode) {
        let now = self.now;
        let due: Vec<_> = run.detection.restarts.extract_if(.., |(at, _)| *at <= now).collect();
        for (_, index) in due {
            if run.detection.voters[index] == VoterState::Down {
                let hangs = run.detection.hang[index];
                run.detection.voters[index] = if hangs { VoterState::Hung } else { VoterState::Up };
                self.record(run.index, JournalEvent::ActorUp { path: PATHS[index].into() });

                let input = flow_control::supervision::SupervisionInput::ChildStarted(index);
                let local = self.clock(run);
                run.detection.supervision.step(local, input, &mut Vec::new());
            }
        }
    }

    /// Produces and stores a part's verdicts and findings, once all voters have replied or failed.
    fn decide(
        &mut self,
        run: &mut RunningNode,
        ticket: u64,
        answers: &BTreeMap<DetectorKind, Result<(), Absence>>,
    ) {
        let Some(scoring) = run.detection.scoring.remove(&ticket) else { return };
        run.detection.admission.release();
        let ScoringPart { part, from, epochs, bundle, dispatched } = scoring;

        for (voter, reply) in answers {
            if run.detection.stale.remove(&(ticket, *voter)) && reply.is_ok() {
                self.record(run.index, JournalEvent::StaleReply { used: true });
            }
        }

        let mut verdicts = Vec::new();
        let mut findings = Vec::new();
        let mut ends: BTreeMap<(u32, u32), u64> = BTreeMap::new();
        for row in &part.rows {
            let event = part.batch.events[*row as usize];
            let BatchEvent { host, truth } = event;
            let Some(workload) = run.ownership.workload_of(shard(host)) else { continue };
            let offset = part.batch.start + u64::from(*row) + 1;
            let key = (workload, part.batch.source);
            let ledger_end =
                self.nodes[run.index].disk.ledger.get(&key).map_or(0, |entry| entry.end);
            ends.insert(key, offset);
            // The ledger holds the offset up to which the source is scored, so this is a resend.
            if offset <= ledger_end {
                self.record(run.index, JournalEvent::Sometimes("event-known-by-its-offset"));
                continue;
            }

            let verdict = vote(truth, answers);
            if verdict.flagged {
                findings.extend(self.fold_finding(run, event, part.batch.source, offset));
            }
            verdicts.push(VerdictRecord {
                source: part.batch.source,
                offset,
                workload,
                epoch: epochs.get(&workload).copied().unwrap_or_default(),
                taken: part.taken,
                dispatched,
                decided: self.now,
                bundle,
                host,
                truth,
                voted: answers.values().filter(|answer| answer.is_ok()).count() as u32,
                by: verdict.source.into(),
                flagged: verdict.flagged,
            });
        }

        for verdict in &verdicts {
            self.record(run.index, JournalEvent::Verdict(*verdict));
        }

        let at = self.commit(run);
        let ends: Vec<_> = ends.into_iter().collect();
        self.write_ledger(run.index, &ends, at);

        let own = self.next_ticket();
        let recorded = ScoredPart { part, from, verdicts, findings, ends };
        run.data.recording.insert(own, recorded);
        self.set_timer_at(run, at, Timer::Recorded(own));
    }

    /// Counts a flagged event in its finding. Returns the record to replicate.
    fn fold_finding(
        &mut self,
        run: &mut RunningNode,
        event: BatchEvent,
        source: u32,
        offset: u64,
    ) -> Option<ReplicatedFinding> {
        let mut count = SourceCount { source: source.into(), segment: 0, offset, verdicts: 1 };
        let mut record =
            finding_record(event.host, event.truth, START_TIME + self.now as i64, count);
        let id = record.id;

        if let Some(existing) = run.findings.get(id)
            && let Some(before) =
                existing.counts().iter().find(|before| before.source == count.source)
        {
            // Events up to the recorded offset were already counted before a crash.
            count.verdicts = before.verdicts + u64::from(before.offset < offset);
            record.merge_count(count);
        }

        // Replicate only the detection result, without triage state.
        let detected = record.clone();
        if let Err(error) = run.findings.merge_local(record) {
            self.record_violation("X1", run.index, format!("invalid finding: {error}"));
            return None;
        }

        if !self.findings.contains(&id) && self.findings.len() < MAX_FINDINGS {
            self.findings.push(id);
        }
        Some(detected)
    }
}
