//! A fake cluster view for tests.

use super::*;
use cluster::topology::{Owner, Peer, SiteRoute, WorkloadRegions};
use coordination::control_log::tenants::Quotas;
use std::time::Instant;

/// Membership and workload ownership, standing in for the control log.
#[derive(Default)]
pub(super) struct FakeClusterState {
    pub(super) owners: BTreeMap<u32, u64>,
    pub(super) nodes: BTreeMap<u64, String>,
    /// The workload of each site.
    pub(super) sites: BTreeMap<&'static str, u32>,
    /// The number of ownership changes.
    pub(super) epoch: u64,
    /// The failover region of all workloads.
    pub(super) failover: String,
    /// The capture time of each node's last replicated checkpoint.
    pub(super) sent: BTreeMap<u64, Instant>,
    pub(super) quotas: Option<Quotas>,
}

#[derive(Clone, Default)]
pub(super) struct FakeControlLog(pub(super) Arc<Mutex<FakeClusterState>>);

pub(super) struct FakeView {
    pub(super) me: u64,
    pub(super) log: FakeControlLog,
}

impl ClusterView for FakeView {
    fn node_id(&self) -> u64 {
        self.me
    }

    fn region(&self) -> String {
        self.log.0.lock().unwrap().nodes.get(&self.me).cloned().unwrap_or_default()
    }

    fn shards(&self) -> usize {
        SHARDS
    }

    fn owner(&self, _: usize) -> Option<Owner> {
        None
    }

    fn has_lease(&self, workload: u32) -> bool {
        self.log.0.lock().unwrap().owners.get(&workload) == Some(&self.me)
    }

    fn leased_workloads(&self) -> BTreeMap<u32, u64> {
        let state = self.log.0.lock().unwrap();
        let mine = state.owners.iter().filter(|(_, owner)| **owner == self.me);
        mine.map(|(workload, _)| (*workload, state.epoch + 1)).collect()
    }

    fn quotas(&self) -> Option<Quotas> {
        self.log.0.lock().unwrap().quotas
    }

    fn has_sites(&self) -> bool {
        true
    }

    fn default_site(&self) -> domain::Text {
        "eu".into()
    }

    fn site_routes(&self, name: &str) -> Vec<SiteRoute> {
        let state = self.log.0.lock().unwrap();
        let Some(&workload) = state.sites.get(name) else { return Vec::new() };
        let owner = state.owners.get(&workload);
        let owner = owner.map(|&node| Owner { workload, node, address: node.to_string() });
        let (name, networks) = (name.into(), Vec::new());
        vec![SiteRoute { name, workload, owner, is_returning: false, networks }]
    }

    fn top_site(&self, workload: u32) -> Option<domain::Text> {
        let state = self.log.0.lock().unwrap();
        let (name, _) = state.sites.iter().find(|(_, number)| **number == workload)?;
        Some(name.to_string().into())
    }

    fn is_assigned(&self, workload: u32) -> bool {
        self.has_lease(workload)
    }

    fn regions_of(&self, workload: u32) -> Option<WorkloadRegions> {
        let state = self.log.0.lock().unwrap();
        let home = state.nodes.get(state.owners.get(&workload)?)?;
        Some(WorkloadRegions { home: home.clone(), failover: state.failover.clone() })
    }

    fn report_checkpoint_age(&self, age: Option<Duration>) {
        if let Some(captured) = age.and_then(|age| Instant::now().checked_sub(age)) {
            self.log.0.lock().unwrap().sent.insert(self.me, captured);
        }
    }

    fn peers(&self) -> Vec<Peer> {
        let state = self.log.0.lock().unwrap();
        let others = state.nodes.iter().filter(|(node, _)| **node != self.me);
        let peer = |(node, region): (&u64, &String)| Peer {
            node: *node,
            region: region.clone(),
            address: node.to_string(),
        };
        others.map(peer).collect()
    }
}
