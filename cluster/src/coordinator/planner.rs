//! The leader's placement decisions: workload layout, failover, drains, failback and balancing.
//! They are recomputed from the control log and the heartbeats, so no state has to survive a leader
//! change.
//!
//! The *layout* is the set of workloads with their home and failover regions.

use super::limits::{BALANCE_INTERVAL, FAILBACK_DELAY, QUIET_PERIOD};
use super::status::MovePreview;
use super::{Coordinator, NodeLoad, PeerLiveness};
use coordination::agreement::Subject;
use coordination::balancer::{self, RegionLatency};
use coordination::control_log::{Command, ControlLog};
use coordination::directives::{self, RegionDirective};
use coordination::failover::{self, FailoverPlan, FailoverPolicy};
use coordination::failure_detector::{Liveness, PeerStats};
use coordination::placement::ClusterConditions;
use coordination::{site_placement, spread};
use domain::Text;
use std::collections::BTreeMap;
use std::time::Duration;

/// The purpose of a planning pass.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Purpose {
    /// A check for work, whose commands are discarded.
    Probe,
    Propose,
}

impl Coordinator {
    /// Returns whether there is anything to propose, and so a reason to confirm the leadership.
    pub fn has_commands(&mut self, now: Duration, log: &ControlLog) -> bool {
        !self.plan_commands(now, log, Purpose::Probe).is_empty()
    }

    /// Returns the commands to propose. A quorum must have confirmed the leadership, and `log` must
    /// be up to date.
    pub fn next_commands(&mut self, now: Duration, log: &ControlLog) -> Vec<Command> {
        self.plan_commands(now, log, Purpose::Propose)
    }

    /// Returns the commands of the most urgent kind only: failover, then layout, then balancing.
    /// The rest is replanned afterwards.
    fn plan_commands(&mut self, now: Duration, log: &ControlLog, purpose: Purpose) -> Vec<Command> {
        let plan = self.plan(now, log, &directives::all(log.settings()));
        self.unplaced = describe_unplaced(&plan);
        let urgent: Vec<Command> =
            plan.commands().chain(site_placement::evictions(log, &plan)).collect();
        if !urgent.is_empty() {
            if purpose == Purpose::Propose {
                for step in &plan.steps {
                    self.log_move(step);
                }
            }
            return urgent;
        }

        // Wait while nodes are still joining, so that a new cluster is laid out only once.
        if now.saturating_sub(self.admitted_changed_at) < QUIET_PERIOD {
            return Vec::new();
        }
        let conditions = self.conditions(now, log, &directives::all(log.settings()));
        let sites = self.site_conditions(log, &conditions);
        let latency = self.reports.latency(log);

        // Sites come first, so that a cluster whose workloads are served also accepts logs.
        let mut layout = site_placement::missing_sites(log);
        layout.extend(spread::commands(log));
        layout.extend(site_placement::failover_updates(log, &sites, &latency));
        if !layout.is_empty() || now.saturating_sub(self.last_balanced) < BALANCE_INTERVAL {
            return layout;
        }

        // A workload last moved when its current epoch was first seen. With the default latencies,
        // only its home region counts as near.
        let moved = self.epochs_seen.iter().map(|(number, seen)| (*number, seen.since)).collect();
        let mut moves =
            balancer::plan_round(log, &conditions, &RegionLatency::default(), &moved, now).moves;
        moves.extend(site_placement::balance(log, &sites, &moved, now));

        // A site changes its region only if no move within a region is left to try.
        if moves.is_empty()
            && let Some(step) = site_placement::overflow::plan(log, &sites, &latency, &moved, now)
        {
            if purpose == Purpose::Propose {
                self.last_balanced = now;
                self.log_move(&step);
            }
            return step.commands().collect();
        }

        // A probe that finds moves leaves the round due, so that the next pass proposes them.
        if purpose == Purpose::Propose || moves.is_empty() {
            self.last_balanced = now;
            for step in &moves {
                self.log_move(step);
            }
        }
        moves.iter().map(balancer::Move::command).collect()
    }

    /// Returns the moves that setting or clearing a region's directive would cause.
    pub(crate) fn preview_moves(
        &self,
        now: Duration,
        log: &ControlLog,
        region: &str,
        directive: Option<RegionDirective>,
    ) -> MovePreview {
        let mut directives = directives::all(log.settings());
        match directive {
            Some(directive) => directives.insert(region.into(), directive),
            None => directives.remove(region),
        };

        let plan = self.plan(now, log, &directives);
        MovePreview {
            steps: plan.steps.iter().map(Into::into).collect(),
            unplaced: describe_unplaced(&plan),
        }
    }

    /// Returns the number of workloads that are due to move, including those that return to a
    /// recovered region after [`FAILBACK_DELAY`]. Moves that merely balance the load do not count.
    pub(crate) fn pending_moves(&self, now: Duration, log: &ControlLog) -> usize {
        let mut conditions = self.conditions(now, log, &directives::all(log.settings()));
        conditions.recovering.clear();
        self.plan_under(log, &conditions).steps.len()
    }

    fn log_move(&self, step: &impl std::fmt::Display) {
        tracing::info!(leader = self.me, %step, "moving workload");
    }

    fn plan(
        &self,
        now: Duration,
        log: &ControlLog,
        directives: &BTreeMap<Text, RegionDirective>,
    ) -> FailoverPlan {
        self.plan_under(log, &self.conditions(now, log, directives))
    }

    fn plan_under(&self, log: &ControlLog, conditions: &ClusterConditions) -> FailoverPlan {
        let sites = self.site_conditions(log, conditions);
        // Sites come first, because senders are waiting for them.
        let mut plan = site_placement::plan(log, &sites, &self.reports.latency(log));
        let shared = failover::plan(log, conditions, FailoverPolicy::default());
        plan.steps.extend(shared.steps);
        plan.unplaced.extend(shared.unplaced);
        plan
    }

    /// Returns the conditions for placing sites. Unlike the `shared` workloads, which have nominal
    /// loads and capacities, sites are placed by measured ones.
    fn site_conditions(&self, log: &ControlLog, shared: &ClusterConditions) -> ClusterConditions {
        // The last report of a dead owner predicts the load on its successor.
        let rate = |site: &u32| {
            let owner = log.workloads().all().get(site).and_then(|workload| workload.owner);
            (*site, self.reports.rate(*site, |node| self.is_alive(node) || Some(node) == owner))
        };
        ClusterConditions {
            capacity: shared.capacity.keys().map(|id| (*id, self.reports.capacity(*id))).collect(),
            demand: log.sites().all().keys().map(rate).collect(),
            ..shared.clone()
        }
    }

    /// Assembles the cluster conditions from heartbeats and directives.
    pub(super) fn conditions(
        &self,
        now: Duration,
        log: &ControlLog,
        directives: &BTreeMap<Text, RegionDirective>,
    ) -> ClusterConditions {
        let mut conditions =
            ClusterConditions { failed: self.failed(now), ..ClusterConditions::default() };
        directives::apply(directives, &mut conditions);
        conditions.draining.extend(self.leaving.iter().map(|id| Subject::Node(*id)));
        conditions.suspect = self.hung_members();

        let members = log.nodes().members();
        let recovered =
            self.recovered_at.iter().filter(|(_, at)| now.saturating_sub(**at) < FAILBACK_DELAY);
        let recovered = recovered.filter_map(|(id, _)| members.get(id));
        conditions.recovering.extend(recovered.map(|node| node.region.clone()));

        let peers = self
            .heartbeats
            .iter()
            .map(|(id, received)| (*id, received.beat.ready, &received.beat.load));
        for (id, ready, load) in peers.chain([(self.me, self.ready, &self.load)]) {
            let Some(node) = members.get(&id) else { continue };
            if ready {
                conditions.capacity.insert(id, load.capacity);
            } else {
                conditions.draining.insert(Subject::Node(id));
            }
            if !self.is_alive(id) {
                // Assign no work to a node that this one cannot hear, even without a quorum.
                conditions.suspect.insert(id);
            }

            add_reported_load(&mut conditions, log, id, &node.region, load);
        }

        apply_minimum_demand(&mut conditions, log);
        conditions
    }

    /// Returns how well the shared workloads are placed, for display.
    pub(super) fn balance(&self, now: Duration, log: &ControlLog) -> balancer::BalanceScore {
        let conditions = self.conditions(now, log, &directives::all(log.settings()));
        balancer::score(log, &conditions, &RegionLatency::default())
    }

    /// Returns each peer's liveness and heartbeat age.
    pub(super) fn peer_liveness(&self, now: Duration) -> BTreeMap<u64, PeerLiveness> {
        let link = |(id, stats): (u64, PeerStats)| {
            let last = self.heartbeats.get(&id);
            let heard_ms = last.map(|last| now.saturating_sub(last.at).as_millis() as u64);
            let ready = last.is_some_and(|last| last.beat.ready) && stats.state == Liveness::Alive;
            (id, PeerLiveness { state: stats.state, heard_ms, phi: stats.phi, ready })
        };
        self.detector.stats(now).into_iter().map(link).collect()
    }
}

fn describe_unplaced(plan: &FailoverPlan) -> BTreeMap<u32, String> {
    plan.unplaced.iter().map(|(workload, reason)| (*workload, reason.to_string())).collect()
}

/// Adds the demand of the workloads that a node owns, and the checkpoints that it holds.
fn add_reported_load(
    conditions: &mut ClusterConditions,
    log: &ControlLog,
    node: u64,
    region: &Text,
    load: &NodeLoad,
) {
    for (number, demand) in &load.demand {
        let owner = log.workloads().all().get(number).and_then(|workload| workload.owner);
        if owner == Some(node) {
            conditions.demand.insert(*number, *demand);
        }
    }

    for (number, position) in &load.checkpoints {
        let newest = conditions.checkpoints.entry((*number, region.clone())).or_default();
        *newest = (*newest).max(*position);
    }
}

/// Gives each shared workload a minimum demand, such that together they fill the smallest node.
/// Idle workloads then spread evenly, and the last surviving node can still take them all.
fn apply_minimum_demand(conditions: &mut ClusterConditions, log: &ControlLog) {
    let min_capacity = conditions.capacity.values().copied().filter(|capacity| *capacity > 0).min();
    let workload_count = log.shared_workloads().count().max(1) as u64;
    let min_demand = min_capacity.unwrap_or_default() / workload_count;

    for (number, _) in log.shared_workloads() {
        let demand = conditions.demand.entry(*number).or_default();
        *demand = (*demand).max(min_demand);
    }
}
