//! The coordinator's view of sites: their status, and whether this node is detached.
//!
//! The load reports and round-trip times recorded here decide where sites are placed. Nodes are
//! identified by a `u64`, and sites by the `u32` number of their workload.

use super::limits::REJECTION_MEMORY;
use super::{Coordinator, LoadReport, MeasuredLoad, Ownership};
use coordination::agreement::Subject;
use coordination::control_log::ControlLog;
use coordination::control_log::sites::Site;
use coordination::directives;
use coordination::failure_detector::Liveness;
use coordination::features::Feature;
use coordination::lease::LeaseTerms;
use domain::Text;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// A site as one node sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SiteView {
    pub site: Site,
    pub home: Text,
    /// The region that receives the site's checkpoints; its home if there is none.
    pub standby: Text,
    pub owner: Option<u64>,
    pub epoch: u64,
    /// Events per second over the last minute.
    pub rate: u64,
    /// The names of the API keys that are bound to the site.
    pub keys: Vec<Text>,
}

/// A member's measurements.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeLoadView {
    /// In events per second. It is an estimate unless the report has a capacity.
    pub capacity: u64,
    pub report: LoadReport,
}

/// One node's view of the sites and of the measurements that place them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SitesView {
    /// Whether the cluster has reached the level of [`Feature::Sites`].
    pub is_enabled: bool,
    pub is_detached: bool,
    /// By workload.
    pub sites: BTreeMap<u32, SiteView>,
    /// The workloads of the sites that this node analyzes.
    pub analyzing: BTreeSet<u32>,
    pub nodes: BTreeMap<u64, NodeLoadView>,
}

impl Coordinator {
    pub(crate) fn set_load(&mut self, load: MeasuredLoad) {
        self.reports.by_node.entry(self.me).or_default().load = load;
    }

    pub(crate) fn load_report(&self) -> LoadReport {
        self.reports.by_node.get(&self.me).cloned().unwrap_or_default()
    }

    pub(crate) fn on_load_report(&mut self, from: u64, report: LoadReport) {
        self.reports.record(from, report);
    }

    pub(crate) fn on_round_trip(&mut self, peer: u64, time: Duration) {
        self.reports.record_round_trip(self.me, peer, time);
    }

    /// Records that a peer has refused this node's heartbeat.
    pub(crate) const fn on_rejected(&mut self, now: Duration) {
        self.rejected_at = Some(now);
    }

    /// Returns whether this node is cut off from the quorum together with most of its region. It
    /// then analyzes its sites without leases. `unanswered` is the time for which the leader has
    /// not responded to its renewals.
    pub(crate) fn is_detached(
        &self,
        now: Duration,
        log: &ControlLog,
        unanswered: Duration,
    ) -> bool {
        if !self.lacks_quorum() && unanswered < LeaseTerms::default().length {
            return false;
        }

        let members = log.nodes().members();
        let Some(region) = members.get(&self.me).map(|me| &me.region) else { return false };
        let local = members.iter().filter(|(_, node)| node.admitted && node.region == *region);
        let alive = local.clone().filter(|(id, _)| self.is_alive(**id)).count();
        // The findings of a node that was removed or barred would never reach the cluster.
        let is_rejected = self.rejected_at.is_some_and(|at| now < at + REJECTION_MEMORY);

        // A directive means that an operator has drained, failed over or isolated the region.
        log.supports(Feature::Sites)
            && 2 * alive > local.count()
            && !is_rejected
            && !directives::all(log.settings()).contains_key(region)
    }

    /// Returns whether this node considers at least half of the voters dead.
    fn lacks_quorum(&self) -> bool {
        let is_dead = |voter: &&Subject| match voter {
            Subject::Node(id) => self.detector.state(*id) == Some(Liveness::Dead),
            Subject::Region(_) => false,
        };
        let voters = self.agreement.voters();
        // `max(1)` makes this false while no voters are known.
        2 * voters.iter().filter(is_dead).count() >= voters.len().max(1)
    }

    /// Returns the peers that the failure detector considers dead.
    pub(crate) fn dead_peers(&self) -> BTreeSet<u64> {
        self.detector.dead().collect()
    }

    pub(crate) fn sites_view(&self, log: &ControlLog, ownership: &Ownership) -> SitesView {
        let sites = log.sites().all();
        let analyzing = ownership.analysis_epochs().into_keys();

        SitesView {
            is_enabled: log.supports(Feature::Sites),
            is_detached: ownership.is_detached(),
            sites: sites
                .iter()
                .filter_map(|(&number, site)| Some((number, self.site_view(log, number, site)?)))
                .collect(),
            analyzing: analyzing.filter(|workload| sites.contains_key(workload)).collect(),
            nodes: log.nodes().members().keys().map(|&id| (id, self.node_load_view(id))).collect(),
        }
    }

    fn site_view(&self, log: &ControlLog, number: u32, site: &Site) -> Option<SiteView> {
        let workload = log.workloads().all().get(&number)?;
        let keys = log.sites().bound_keys(number).filter_map(|id| log.access().tokens().get(id));
        Some(SiteView {
            site: site.clone(),
            home: workload.home.clone(),
            standby: workload.failover.clone(),
            owner: workload.owner,
            epoch: workload.epoch,
            rate: self.reports.rate(number, |node| self.is_alive(node)),
            keys: keys.map(|key| key.name.clone()).collect(),
        })
    }

    fn node_load_view(&self, node: u64) -> NodeLoadView {
        let report = self.reports.by_node.get(&node).cloned().unwrap_or_default();
        NodeLoadView { capacity: self.reports.capacity(node), report }
    }
}
