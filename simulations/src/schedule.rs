//! Fault scheduling, shared by all worlds. The schedule decides when faults start and end, and a
//! [`FaultInjector`] applies them.

use crate::experiment::{Moment, Target};
use crate::journal::What;
use crate::plan::{Action, Micros, Plan, PlannedFault, SECOND, When};
use crate::whom::Whom;
use std::collections::{BTreeMap, BTreeSet};

/// A scheduled change to the fault with this plan index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Due {
    Begins(usize),
    Ends(usize),
    /// The flapping links come up (`true`) or go down (`false`).
    Flaps(usize, bool),
}

/// The combined faults on one direction of a link. Each world ignores the fields that it does not
/// model.
#[derive(Clone, Copy, Debug, Default)]
pub struct Trouble {
    pub cut: bool,
    pub clogged: bool,
    pub extra: Micros,
    pub loss: f64,
    /// Fraction of messages duplicated.
    pub twice: f64,
    /// Fraction of messages with a flipped bit.
    pub wrong: f64,
    /// Fraction of messages reordered.
    pub overtaken: f64,
    /// Bandwidth limit in kbit/s, if any.
    pub kbit: Option<u64>,
}

/// The progress of a plan's faults.
#[derive(Debug, Default)]
pub struct Schedule {
    faults: Vec<PlannedFault>,
    /// The active faults and their nodes. Link and load faults have no nodes.
    lasting: BTreeMap<usize, Vec<usize>>,
    /// The directed node pairs of each active link fault.
    links: BTreeMap<usize, Vec<(usize, usize)>>,
    /// Flapping faults whose links are currently up.
    whole: BTreeSet<usize>,
    /// For each triggered fault: the number of activations, and the node that last triggered it.
    begun: BTreeMap<usize, (u32, usize)>,
    /// Set in the liveness phase, when no more faults start.
    pub healing: bool,
}

impl Schedule {
    /// Returns the initial schedule and the start times of the faults that have a fixed time.
    pub fn new(plan: &Plan) -> (Self, Vec<(Micros, Due)>) {
        let faults = plan.faults.clone();
        let at_time = |(at, fault): (usize, &PlannedFault)| match fault.when {
            When::At(time) => Some((time, Due::Begins(at))),
            _ => None,
        };
        let first = faults.iter().enumerate().filter_map(at_time).collect();
        (Self { faults, ..Self::default() }, first)
    }

    /// Returns the active faults and their nodes.
    pub fn lasting(&self) -> impl Iterator<Item = (usize, &Action, &[usize])> {
        self.lasting.iter().map(|(at, nodes)| (*at, &self.faults[*at].action, &nodes[..]))
    }

    /// Returns the nodes of a fault, if it is active.
    pub fn hit(&self, at: usize) -> Option<&[usize]> {
        self.lasting.get(&at).map(|nodes| &nodes[..])
    }

    /// Returns the combined effect of all active faults on each link.
    pub fn troubles(&self) -> BTreeMap<(usize, usize), Trouble> {
        let mut all: BTreeMap<(usize, usize), Trouble> = BTreeMap::new();
        for (at, pairs) in self.links.iter().filter(|(at, _)| !self.whole.contains(at)) {
            for pair in pairs {
                all.entry(*pair).or_default().add(&self.faults[*at].action);
            }
        }
        all
    }

    /// Handles a trigger event on `node`. Returns the changes to schedule, with their delays.
    fn moment(&mut self, moment: Moment, node: usize) -> Vec<(Micros, Due)> {
        let mut next = Vec::new();
        for (at, fault) in self.faults.iter().enumerate() {
            let When::On(on, plus, times) = fault.when else { continue };
            let begun = self.begun.get(&at).map_or(0, |(begun, _)| *begun);
            if on == moment && begun < times {
                self.begun.insert(at, (begun + 1, node));
                // Never start within the triggering step, which must complete atomically.
                next.push((plus.max(1), Due::Begins(at)));
            }
        }
        next
    }

    /// Marks a fault as started on `nodes`. Returns the changes to schedule, with their delays.
    fn begins(&mut self, at: usize, nodes: &[usize]) -> Vec<(Micros, Due)> {
        let (fault, mut next) = (&self.faults[at], Vec::new());
        if let Action::Flap(.., period) = fault.action {
            next.push((period, Due::Flaps(at, true)));
        }
        if fault.lasts > 0 {
            // A triggered fault may start again while active. The first end then applies to all its
            // nodes.
            let hit = self.lasting.entry(at).or_default();
            hit.extend(nodes);
            hit.sort_unstable();
            hit.dedup();
            next.push((fault.lasts, Due::Ends(at)));
        }
        for (other, fault) in self.faults.iter().enumerate() {
            if let When::After(first, plus) = fault.when
                && first == at
            {
                next.push((plus, Due::Begins(other)));
            }
        }
        next
    }

    fn ends(&mut self, at: usize) -> Option<Vec<usize>> {
        self.links.remove(&at);
        self.whole.remove(&at);
        self.lasting.remove(&at)
    }

    /// Toggles a flapping link if its fault is still active. Returns the next toggle.
    fn flaps(&mut self, at: usize, whole: bool) -> Option<(Micros, Due)> {
        let Action::Flap(.., period) = self.faults[at].action else { return None };
        self.links.get(&at)?;
        if whole {
            self.whole.insert(at)
        } else {
            self.whole.remove(&at)
        };
        Some((period, Due::Flaps(at, !whole)))
    }

    /// Enters the liveness phase. Returns the faults that must end for `core` to be healthy.
    fn heals(&mut self, core: &[usize]) -> Vec<usize> {
        self.healing = true;
        let ends = |(at, action, nodes): (usize, &Action, &[usize])| {
            // These always end, because a starved node or a zombie would be mistaken for a healthy
            // one.
            let ends = matches!(action, Action::CpuLimit(..) | Action::Zombie(_));
            let concerns = nodes.is_empty() || nodes.iter().any(|node| core.contains(node));
            (ends || concerns).then_some(at)
        };
        self.lasting().filter_map(ends).collect()
    }
}

impl Trouble {
    fn add(&mut self, action: &Action) {
        match action {
            Action::Partition(..) | Action::Flap(..) => self.cut = true,
            Action::Delay(_, by) => self.extra += by,
            Action::Loss(_, share) => self.loss = self.loss.max(*share),
            Action::Duplicate(_, share) => self.twice = *share,
            Action::Corrupt(_, share) => self.wrong = *share,
            Action::Reorder(_, share) => self.overtaken = *share,
            Action::Bandwidth(_, kbit) => {
                self.kbit = Some(self.kbit.unwrap_or(*kbit).min(*kbit));
            }
            Action::Clog(_) => self.clogged = true,
            _ => {}
        }
    }
}

/// A world in which faults can be injected.
pub trait Stage: Whom {
    /// An error that aborts the run.
    type Error;

    fn schedule(&mut self) -> &mut Schedule;

    /// Returns the time since the start of the run.
    fn now(&self) -> Micros;

    /// Schedules `due` after a delay of `time`.
    fn later(&mut self, time: Micros, due: Due);

    /// Records a fault event in the journal.
    fn note_fault(&mut self, what: What);

    /// Returns whether a node is running.
    fn is_up(&self, node: usize) -> bool;

    /// Injects a fault. Returns the affected nodes, or `None` if there is no target or this world
    /// does not support the fault.
    fn perform(&mut self, at: usize) -> Result<Option<Vec<usize>>, Self::Error>;

    /// Reverts a fault on `nodes`.
    fn take_back(&mut self, at: usize, nodes: &[usize]) -> Result<(), Self::Error>;

    /// Applies [`Schedule::link_faults`] to the network.
    fn set_links(&mut self);

    /// Applies the active faults to the machines, in worlds that model them.
    fn set_machines(&mut self) {}

    /// Handles a scheduled change.
    fn fault(&mut self, due: Due) -> Result<(), Self::Error> {
        match due {
            Due::Begins(_) if self.schedule().healing => {}
            Due::Begins(fault) => {
                let Some(nodes) = self.perform(fault)? else {
                    self.note_fault(What::FaultMissed { fault });
                    return Ok(());
                };
                let next = self.schedule().begins(fault, &nodes);
                self.set_machines();
                self.note_fault(What::FaultBegins { fault, nodes });
                next.into_iter().for_each(|(time, due)| self.later(time, due));
            }
            Due::Ends(fault) => {
                let Some(nodes) = self.schedule().ends(fault) else { return Ok(()) };
                self.set_links();
                self.set_machines();
                self.take_back(fault, &nodes)?;
                self.note_fault(What::FaultEnds { fault });
            }
            Due::Flaps(fault, whole) => {
                if let Some((time, due)) = self.schedule().flaps(fault, whole) {
                    self.set_links();
                    self.later(time, due);
                }
            }
        }
        Ok(())
    }

    /// Starts the faults that are triggered by `trigger` on `node`.
    fn moment(&mut self, moment: Moment, node: usize) {
        if self.now() >= SECOND && !self.schedule().healing {
            let next = self.schedule().moment(moment, node);
            next.into_iter().for_each(|(time, due)| self.later(time, due));
        }
    }

    /// Enters the liveness phase: ends all link faults and all faults that affect `core`.
    fn end_faults(&mut self, core: &[usize]) -> Result<(), Self::Error> {
        let ending = self.schedule().heals(core);
        ending.into_iter().try_for_each(|fault| self.fault(Due::Ends(fault)))
    }

    /// Returns the running nodes that match a fault's target, or `None` if there are none.
    fn up(&mut self, at: usize, target: &Target) -> Option<Vec<usize>> {
        let subject = self.schedule().begun.get(&at).map(|(_, subject)| *subject);
        let mut nodes = self.targets(at, target, subject);
        nodes.retain(|node| self.is_up(*node));
        (!nodes.is_empty()).then_some(nodes)
    }

    /// Returns the directed node pairs that a link fault applies to.
    fn pairs(&mut self, at: usize) -> Vec<(usize, usize)> {
        let subject = self.schedule().begun.get(&at).map(|(_, subject)| *subject);
        let links = self.plan().faults[at].action.links();
        links.map_or_else(Vec::new, |(scope, way)| self.links(at, scope, way, subject))
    }

    /// Applies a link fault until it ends.
    fn hit_links(&mut self, at: usize) -> Option<Vec<usize>> {
        let pairs = self.pairs(at);
        if pairs.is_empty() {
            return None;
        }
        self.schedule().links.insert(at, pairs);
        self.set_links();
        Some(Vec::new())
    }
}
