//! The per-node coordinator: failure detection, failure agreement, lease granting and, on the
//! leader, workload placement.
//!
//! It combines the state machines of the `coordination` crate for one process. It has no tasks or
//! connections; [`crate::member`] carries out its decisions.

mod beat;
mod carried;
mod clock;
mod duties;
pub mod limits;
mod ownership;
mod progress;
mod table;
mod view;

pub use beat::{Beat, Load};
pub use carried::CheckpointAges;
pub use clock::{Clock, TokioClock};
pub use ownership::{Fences, Ownership};
pub use table::Owned;
pub use view::{Held, Link, Move, Moves, View, WorkloadView};

use regions::agreement::{Agreement, Report, Subject, dead_subjects};
use regions::control_log::ControlLog;
use regions::failure_detector::{FailureDetector, Settings, State};
use regions::lease::{Answer, Grantor, Renewal, Terms};
use regions::orders::{self, Order};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// The latest heartbeat from a peer.
#[derive(Clone, Debug)]
struct Heard {
    at: Duration,
    beat: Beat,
}

/// One member's view of its peers, and its share of the cluster's decisions.
#[derive(Debug)]
pub struct Coordinator {
    me: u64,
    incarnation: u64,
    terms: Terms,
    detector: FailureDetector,
    agreement: Agreement,
    heard: BTreeMap<u64, Heard>,
    /// The time at which each previously dead peer recovered.
    returned: BTreeMap<u64, Duration>,
    /// Number of heartbeats sent.
    beats: u64,
    ready: bool,
    load: Load,
    /// Each workload's epoch, and the time at which it was first seen.
    moved: BTreeMap<u32, (u64, Duration)>,
    /// The admitted nodes, and the time at which that set last changed.
    admitted: (BTreeSet<u64>, Duration),
    /// The term that this node leads, with its lease grantor.
    grantor: Option<(u64, Grantor)>,
    /// Nodes that this leader is draining for removal.
    leaving: BTreeSet<u64>,
    /// The time since which a majority of the voters has been healthy.
    sound: Option<Duration>,
    /// The time of the last balancing round.
    balanced: Duration,
    /// Workloads that should move but fit nowhere, with the reason.
    unplaced: BTreeMap<u32, String>,
    /// Members that lag behind this leader's log.
    progress: progress::Progress,
}

impl Coordinator {
    /// Creates the coordinator for one incarnation of node `me`.
    pub fn new(me: u64, incarnation: u64) -> Self {
        Self {
            me,
            incarnation,
            terms: Terms::default(),
            detector: FailureDetector::new(Settings::default()),
            agreement: Agreement::default(),
            heard: BTreeMap::new(),
            returned: BTreeMap::new(),
            beats: 0,
            ready: true,
            load: Load::default(),
            moved: BTreeMap::new(),
            admitted: (BTreeSet::new(), Duration::ZERO),
            grantor: None,
            leaving: BTreeSet::new(),
            sound: None,
            balanced: Duration::ZERO,
            unplaced: BTreeMap::new(),
            progress: progress::Progress::default(),
        }
    }

    /// Sets whether the node accepts new workloads.
    pub fn set_ready(&mut self, ready: bool) {
        self.ready = ready;
    }

    /// Sets the capacity and load that the node advertises.
    pub fn set_load(&mut self, load: Load) {
        self.load = load.bounded();
    }

    /// Marks a node for draining before its removal, or clears the mark.
    pub fn set_leaving(&mut self, node: u64, leaving: bool) {
        if leaving {
            self.leaving.insert(node)
        } else {
            self.leaving.remove(&node)
        };
    }

    /// Updates the coordinator from the applied state. The Raft `voters` also vote on failures.
    pub fn learn(&mut self, now: Duration, log: &ControlLog, voters: &BTreeSet<u64>) {
        let present = log.nodes().present();
        for id in present.keys().filter(|id| **id != self.me) {
            // Cannot overflow: the log holds no more nodes than the detector can watch, and
            // departed ones are dropped below.
            let _ = self.detector.watch(now, *id);
        }
        let gone: Vec<u64> = self.detector.peers().filter(|id| !present.contains_key(id)).collect();
        for id in gone {
            self.detector.forget(id);
            self.heard.remove(&id);
            self.returned.remove(&id);
        }
        let subjects = voters.iter().map(|id| Subject::Node(*id));
        if !subjects.clone().eq(self.agreement.voters().iter().cloned()) {
            // Raft has far fewer voters than the limit. If it were exceeded, the previous set would
            // remain.
            let _ = self.agreement.set_voters(subjects.collect());
        }
        let epochs = log.workloads().all().iter().map(|(number, w)| (*number, w.epoch));
        // Fast path: usually nothing has moved, and a lookup per workload is expensive.
        if !epochs.clone().eq(self.moved.iter().map(|(number, (epoch, _))| (*number, *epoch))) {
            self.note_moved(now, epochs);
        }
        let admitted = present.iter().filter(|(_, n)| n.admitted).map(|(id, _)| id);
        if !admitted.clone().eq(&self.admitted.0) {
            self.admitted = (admitted.copied().collect(), now);
        }
    }

    /// Records the time at which each new epoch is first seen.
    fn note_moved(&mut self, now: Duration, epochs: impl Iterator<Item = (u32, u64)>) {
        let before = std::mem::take(&mut self.moved);
        let since = |(number, epoch): (u32, u64)| {
            let known = before.get(&number).filter(|(known, _)| *known == epoch);
            (number, known.copied().unwrap_or((epoch, now)))
        };
        self.moved = epochs.map(since).collect();
    }

    /// Advances time. Returns whether any peer's liveness changed.
    pub fn tick(&mut self, now: Duration) -> bool {
        let mut changes = Vec::new();
        self.detector.tick(now, &mut changes);
        self.tell(&changes);
        let sound = self.agreement.is_sound(now);
        self.sound = sound.then(|| self.sound.unwrap_or(now));
        !changes.is_empty()
    }

    /// Builds the next heartbeat for all peers.
    pub fn beat(&mut self, now: Duration, log: &ControlLog) -> Beat {
        self.beats += 1;
        let dead: BTreeSet<u64> = self.detector.dead().collect();
        let beat = Beat {
            incarnation: self.incarnation,
            number: self.beats,
            ready: self.ready,
            load: self.load.clone(),
            dead: dead_subjects(log.nodes(), &dead),
        };
        self.report(now, self.me, &beat);
        beat
    }

    /// Handles a peer's heartbeat. Returns whether its failure report, its readiness or its
    /// liveness changed.
    pub fn hear(&mut self, now: Duration, from: u64, beat: Beat) -> bool {
        let mut changes = Vec::new();
        self.detector.heartbeat(now, from, &mut changes);
        if changes.iter().any(|change| change.from == State::Dead) {
            self.returned.insert(from, now);
        }
        self.tell(&changes);
        if self.detector.state(from).is_none() {
            return false;
        }
        self.report(now, from, &beat);
        let known = self.heard.get(&from).map(|h| &h.beat);
        let before = known.map(|b| (b.incarnation, b.number));
        if before.is_some_and(|before| before >= (beat.incarnation, beat.number)) {
            return false;
        }
        let news = known.is_none_or(|known| known.dead != beat.dead || known.ready != beat.ready);
        self.heard.insert(from, Heard { at: now, beat: beat.bounded() });
        news || !changes.is_empty()
    }

    fn tell(&self, changes: &[regions::failure_detector::Change]) {
        for change in changes {
            let (peer, from, to) = (change.peer, change.from, change.to);
            tracing::info!(node = self.me, peer, phi = change.phi, "{from:?} -> {to:?}");
        }
    }

    /// Passes a node's failure report to the agreement, which ignores non-voters.
    fn report(&mut self, now: Duration, from: u64, beat: &Beat) {
        let (voter, number) = (Subject::Node(from), (beat.incarnation, beat.number));
        let _ = self.agreement.hear(now, Report { voter, number, dead: beat.dead.clone() });
    }

    /// Decides a node's renewals in a term whose leadership was confirmed. See [`Grantor`] for the
    /// preconditions.
    pub fn grant(
        &mut self,
        now: Duration,
        term: u64,
        node: u64,
        renewals: &[Renewal],
        log: &ControlLog,
    ) -> Vec<(Renewal, Answer)> {
        let region = log.nodes().present().get(&node).map(|n| &n.region);
        let orders = orders::all(log.settings());
        let cut = region.is_none_or(|region| orders.get(region) == Some(&Order::Isolate));
        let grantor = self.grantor(now, term);
        grantor.forget_removed(log.workloads());
        let answer = |renewal: &Renewal| {
            let answer = match cut {
                true => Answer::NotTheOwner,
                false => grantor.renewal(now, node, *renewal, log.workloads()),
            };
            (*renewal, answer)
        };
        renewals.iter().map(answer).collect()
    }

    /// Records released leases. It has an effect only on the leader.
    pub fn release(&mut self, given_up: &[(u32, u64)], log: &ControlLog) {
        if let Some((_, grantor)) = &mut self.grantor {
            given_up.iter().for_each(|lease| grantor.release(*lease, log.workloads()));
        }
    }

    /// Starts the grantor for `term` unless it is already running.
    pub fn leads(&mut self, now: Duration, term: u64) {
        self.grantor(now, term);
    }

    /// Discards all grants.
    pub fn forget_grants(&mut self) {
        self.grantor = None;
    }

    /// Returns the grantor for `term`, discarding that of any other term.
    fn grantor(&mut self, now: Duration, term: u64) -> &mut Grantor {
        if self.grantor.as_ref().is_none_or(|(known, _)| *known != term) {
            self.grantor = None;
        }
        let new = || (term, Grantor::new(now, self.terms, &self.moved));
        &mut self.grantor.get_or_insert_with(new).1
    }

    /// Returns the failed subjects. After a full partition some nodes reconnect before others, so
    /// votes count only once a majority has been healthy for
    /// [`QUIET_PERIOD`](limits::QUIET_PERIOD).
    fn failed(&self, now: Duration) -> BTreeSet<Subject> {
        let settled = self.sound.is_some_and(|since| now.saturating_sub(since) >= limits::QUIET);
        let mut failed = if settled { self.agreement.failed(now) } else { BTreeSet::new() };
        failed.extend(self.progress.stalled().iter().map(|id| Subject::Node(*id)));
        failed
    }

    fn is_alive(&self, node: u64) -> bool {
        node == self.me || self.detector.state(node) == Some(State::Alive)
    }
}
