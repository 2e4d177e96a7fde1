//! Fault scheduling, shared by all worlds. The schedule decides when faults start and end, and a
//! [`FaultInjector`] applies them.
//!
//! A fault is identified by its index in the plan. It starts at a fixed time, after another fault,
//! or on a *trigger* such as an election, whose node is then its *subject*. A *zombie* is a removed
//! node that returns with its old disk.

use crate::experiment::{Target, Trigger};
use crate::journal::JournalEvent;
use crate::plan::{FaultAction, FaultStart, Micros, Plan, PlannedFault, SECOND};
use crate::targeting::TargetResolver;
use std::collections::{BTreeMap, BTreeSet};

/// A scheduled change to the fault with this plan index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FaultEvent {
    Start(usize),
    End(usize),
    /// The flapping links come up or go down.
    Flap {
        fault: usize,
        up: bool,
    },
}

/// The way in which a node is brought down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Termination {
    /// Only the process ends, so all that it has written survives.
    Kill,
    /// The machine goes silent, and may lose its unsynced writes.
    PowerCut,
}

/// The combined faults on one direction of a link. Each world ignores the fields that it does not
/// model.
#[derive(Clone, Copy, Debug, Default)]
pub struct LinkFaults {
    pub cut: bool,
    pub clogged: bool,
    pub extra_delay: Micros,
    pub loss: f64,
    /// Fraction of messages duplicated.
    pub duplicate: f64,
    /// Fraction of messages with a flipped bit.
    pub corrupt: f64,
    /// Fraction of messages reordered.
    pub reorder: f64,
    /// Bandwidth limit, in kbit/s.
    pub kbit: Option<u64>,
}

/// The progress of a plan's faults.
#[derive(Debug, Default)]
pub struct Schedule {
    faults: Vec<PlannedFault>,
    /// The active faults and their nodes. Link and load faults have no nodes.
    active: BTreeMap<usize, Vec<usize>>,
    /// The directed node pairs of each active link fault.
    links: BTreeMap<usize, Vec<(usize, usize)>>,
    /// Flapping faults whose links are currently up.
    flap_up: BTreeSet<usize>,
    /// For each triggered fault: the number of activations, and the node that last triggered it.
    triggered: BTreeMap<usize, (u32, usize)>,
    /// Set in the liveness phase, when no more faults start.
    pub healing: bool,
}

impl Schedule {
    /// Returns the initial schedule and the start times of the faults that have a fixed time.
    pub fn new(plan: &Plan) -> (Self, Vec<(Micros, FaultEvent)>) {
        let faults = plan.faults.clone();
        let at_time = |(at, fault): (usize, &PlannedFault)| match fault.when {
            FaultStart::At(time) => Some((time, FaultEvent::Start(at))),
            _ => None,
        };
        let first = faults.iter().enumerate().filter_map(at_time).collect();
        (Self { faults, ..Self::default() }, first)
    }

    pub fn active(&self) -> impl Iterator<Item = (usize, &FaultAction, &[usize])> {
        self.active.iter().map(|(fault, nodes)| (*fault, &self.faults[*fault].action, &nodes[..]))
    }

    pub fn actions_on(&self, node: usize) -> impl Iterator<Item = &FaultAction> {
        self.active().filter(move |(.., nodes)| nodes.contains(&node)).map(|(_, action, _)| action)
    }

    /// Returns the nodes of a fault, if it is active.
    pub fn affected_nodes(&self, fault: usize) -> Option<Vec<usize>> {
        self.active.get(&fault).cloned()
    }

    /// Returns the combined effect of all active faults on each link.
    pub fn link_faults(&self) -> BTreeMap<(usize, usize), LinkFaults> {
        let mut all: BTreeMap<(usize, usize), LinkFaults> = BTreeMap::new();
        for (fault, pairs) in self.links.iter().filter(|(fault, _)| !self.flap_up.contains(fault)) {
            for pair in pairs {
                all.entry(*pair).or_default().add(&self.faults[*fault].action);
            }
        }
        all
    }

    /// Handles a trigger event on `node`. Returns the changes to schedule, with their delays.
    fn on_trigger(&mut self, trigger: Trigger, node: usize) -> Vec<(Micros, FaultEvent)> {
        let mut next = Vec::new();
        for (at, fault) in self.faults.iter().enumerate() {
            let FaultStart::On { trigger: on, delay, times } = fault.when else { continue };
            let count = self.triggered.get(&at).map_or(0, |(count, _)| *count);
            if on == trigger && count < times {
                self.triggered.insert(at, (count + 1, node));
                // Never start within the triggering step, which must complete atomically.
                next.push((delay.max(1), FaultEvent::Start(at)));
            }
        }
        next
    }

    /// Marks a fault as started on `nodes`. Returns the changes to schedule, with their delays.
    fn start(&mut self, at: usize, nodes: &[usize]) -> Vec<(Micros, FaultEvent)> {
        let fault = &self.faults[at];
        let mut next = Vec::new();
        if let FaultAction::Flap(.., period) = fault.action {
            next.push((period, FaultEvent::Flap { fault: at, up: true }));
        }

        if fault.lasts > 0 {
            // A triggered fault may start again while active. The first end then applies to all its
            // nodes.
            let affected = self.active.entry(at).or_default();
            affected.extend(nodes);
            affected.sort_unstable();
            affected.dedup();
            next.push((fault.lasts, FaultEvent::End(at)));
        }

        for (other, fault) in self.faults.iter().enumerate() {
            if let FaultStart::After { fault: first, delay } = fault.when
                && first == at
            {
                next.push((delay, FaultEvent::Start(other)));
            }
        }
        next
    }

    /// Marks a fault as ended. Returns its nodes, or `None` if it was not active.
    fn end(&mut self, fault: usize) -> Option<Vec<usize>> {
        self.links.remove(&fault);
        self.flap_up.remove(&fault);
        self.active.remove(&fault)
    }

    /// Toggles a flapping link if its fault is still active. Returns the next toggle.
    fn flap(&mut self, fault: usize, up: bool) -> Option<(Micros, FaultEvent)> {
        let FaultAction::Flap(.., period) = self.faults[fault].action else { return None };
        if !self.links.contains_key(&fault) {
            return None;
        }

        if up {
            self.flap_up.insert(fault);
        } else {
            self.flap_up.remove(&fault);
        }
        Some((period, FaultEvent::Flap { fault, up: !up }))
    }

    /// Enters the liveness phase. Returns the faults that must end for `core` to be healthy.
    fn start_healing(&mut self, core: &[usize]) -> Vec<usize> {
        self.healing = true;

        let mut ending = Vec::new();
        for (fault, action, nodes) in self.active() {
            // These always end, because a starved node or a zombie would be mistaken for a healthy
            // one.
            let always_ends = matches!(action, FaultAction::CpuLimit(..) | FaultAction::Zombie(_));
            let concerns_core = nodes.is_empty() || nodes.iter().any(|node| core.contains(node));
            if always_ends || concerns_core {
                ending.push(fault);
            }
        }
        ending
    }
}

impl LinkFaults {
    fn add(&mut self, action: &FaultAction) {
        match action {
            FaultAction::Partition(..) | FaultAction::Flap(..) => self.cut = true,
            FaultAction::Delay(_, by) => self.extra_delay += by,
            FaultAction::Loss(_, share) => self.loss = self.loss.max(*share),
            FaultAction::Duplicate(_, share) => self.duplicate = *share,
            FaultAction::Corrupt(_, share) => self.corrupt = *share,
            FaultAction::Reorder(_, share) => self.reorder = *share,
            FaultAction::Bandwidth(_, kbit) => {
                self.kbit = Some(self.kbit.unwrap_or(*kbit).min(*kbit));
            }
            FaultAction::Clog(_) => self.clogged = true,
            _ => {}
        }
    }
}

/// A world in which faults can be injected.
pub trait FaultInjector: TargetResolver {
    /// An error that aborts the run.
    type Error;

    fn schedule(&mut self) -> &mut Schedule;

    /// Returns the time since the start of the run.
    fn now(&self) -> Micros;

    /// Arranges for `handle_fault_event` to be called with `due` after the delay `time`.
    fn schedule_after(&mut self, time: Micros, due: FaultEvent);

    fn record_fault(&mut self, event: JournalEvent);

    fn is_up(&self, node: usize) -> bool;

    /// Injects a fault. Returns the affected nodes, or `None` if there is no target or this world
    /// does not support the fault.
    fn inject(&mut self, fault: usize) -> Result<Option<Vec<usize>>, Self::Error>;

    /// Undoes a fault that has ended, as far as `set_links` and `set_machines` have not.
    fn revert(&mut self, fault: usize, nodes: &[usize]) -> Result<(), Self::Error>;

    /// Applies [`Schedule::link_faults`] to the network.
    fn set_links(&mut self);

    /// Applies the active faults to the machines, in worlds that model them.
    fn set_machines(&mut self) {}

    /// Starts, ends or toggles a fault, records that in the journal, and schedules what follows
    /// from it.
    fn handle_fault_event(&mut self, due: FaultEvent) -> Result<(), Self::Error> {
        match due {
            FaultEvent::Start(_) if self.schedule().healing => {}
            FaultEvent::Start(fault) => {
                let Some(nodes) = self.inject(fault)? else {
                    self.record_fault(JournalEvent::FaultMissed { fault });
                    return Ok(());
                };

                let next = self.schedule().start(fault, &nodes);
                self.set_machines();
                self.record_fault(JournalEvent::FaultBegins { fault, nodes });
                for (time, due) in next {
                    self.schedule_after(time, due);
                }
            }
            FaultEvent::End(fault) => {
                let Some(nodes) = self.schedule().end(fault) else { return Ok(()) };
                self.set_links();
                self.set_machines();
                self.revert(fault, &nodes)?;
                self.record_fault(JournalEvent::FaultEnds { fault });
            }
            FaultEvent::Flap { fault, up } => {
                if let Some((time, due)) = self.schedule().flap(fault, up) {
                    self.set_links();
                    self.schedule_after(time, due);
                }
            }
        }
        Ok(())
    }

    /// Starts the faults that are triggered by `trigger` on `node`. Triggers in the run's first
    /// second and after healing are ignored.
    fn on_trigger(&mut self, trigger: Trigger, node: usize) {
        if self.now() >= SECOND && !self.schedule().healing {
            for (time, due) in self.schedule().on_trigger(trigger, node) {
                self.schedule_after(time, due);
            }
        }
    }

    /// Enters the liveness phase: ends all link faults and all faults that affect `core`.
    fn end_faults(&mut self, core: &[usize]) -> Result<(), Self::Error> {
        for fault in self.schedule().start_healing(core) {
            self.handle_fault_event(FaultEvent::End(fault))?;
        }
        Ok(())
    }

    /// Returns the running nodes that match a fault's target, or `None` if there are none.
    fn running_targets(&mut self, fault: usize, target: &Target) -> Option<Vec<usize>> {
        let subject = self.schedule().triggered.get(&fault).map(|(_, subject)| *subject);
        let mut nodes = self.targets(fault, target, subject);
        nodes.retain(|node| self.is_up(*node));
        (!nodes.is_empty()).then_some(nodes)
    }

    /// Returns the directed node pairs that a link fault applies to.
    fn pairs(&mut self, fault: usize) -> Vec<(usize, usize)> {
        let subject = self.schedule().triggered.get(&fault).map(|(_, subject)| *subject);
        let links = self.plan().faults[fault].action.links();
        links.map_or_else(Vec::new, |(scope, direction)| {
            self.links(fault, scope, direction, subject)
        })
    }

    /// Applies a link fault until it ends. Returns an empty list of nodes, or `None` if no link
    /// matches.
    fn apply_link_fault(&mut self, fault: usize) -> Option<Vec<usize>> {
        let pairs = self.pairs(fault);
        if pairs.is_empty() {
            return None;
        }
        self.schedule().links.insert(fault, pairs);
        self.set_links();
        Some(Vec::new())
    }
}
