//! A node's view of its peers, of the sites, and of the owners of workloads.
//!
//! *Shard* here means a cluster-wide partition of the entities by hash. The trait's default methods
//! describe a cluster without sites or tenants.

use crate::coordinator::{MeasuredLoad, Ownership};
use crate::member::{ControlLogReader, LocalNode, Member};
use coordination::control_log::sites::{Site, default_site};
use coordination::control_log::tenants::Quotas;
use coordination::control_log::{ControlLog, Node, Workload};
use coordination::directives;
use coordination::features::Feature;
use coordination::site_placement::overflow;
use coordination::spread::SHARDS;
use domain::Text;
use ipnet::IpNet;
use std::collections::BTreeMap;
use std::time::Duration;

/// The time for which a region is detached before it acts on its own. An election also detaches
/// nodes for a moment, and must not make every region send the same notifications.
const DELEGATION_DELAY: Duration = Duration::from_secs(5);

/// The owner of a shard.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Owner {
    /// The workload that contains the shard.
    pub workload: u32,
    pub node: u64,
    pub address: String,
}

/// Another node of the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Peer {
    pub node: u64,
    pub region: String,
    pub address: String,
}

/// A site as the destination of events.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SiteRoute {
    pub name: Text,
    pub workload: u32,
    /// `None` while no node in a permitted region owns the site.
    pub owner: Option<Owner>,
    /// Whether the site runs away from its home, which is this node's region, although no operator
    /// has drained, failed over or isolated that region. The leader moves it back soon after it
    /// receives this node's heartbeats. A site that may overflow stays away for longer.
    pub is_returning: bool,
    /// The networks that a division takes from its parent. Empty for other sites.
    pub networks: Vec<IpNet>,
}

/// The regions in which a workload may run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WorkloadRegions {
    pub home: String,
    /// The region that takes over when the home region cannot serve it.
    pub failover: String,
}

/// This node's current view of membership and ownership.
pub trait ClusterView: Send + Sync {
    fn node_id(&self) -> u64;

    fn region(&self) -> String;

    /// Returns the number of shards that entities are partitioned into.
    fn shards(&self) -> usize;

    fn owner(&self, shard: usize) -> Option<Owner>;

    /// Returns whether this node currently holds the lease for a workload.
    fn has_lease(&self, workload: u32) -> bool;

    /// Returns the epoch of every workload for which this node currently holds the lease.
    fn leased_workloads(&self) -> BTreeMap<u32, u64>;

    /// Returns the epoch of this node's lease on the workload that `name` hashes to. It differs
    /// after any other node has held that lease. This selects one node for a named duty.
    fn lease_for(&self, name: &str) -> Option<u64> {
        let shard = domain::entity::hash_bytes(name.as_bytes()) % self.shards().max(1) as u64;
        let owner = self.owner(shard as usize)?;
        self.leased_workloads().get(&owner.workload).copied()
    }

    /// Returns whether the sites may be created and used. They may not before the control log is
    /// loaded, nor while a member is older than the previous release.
    fn has_sites(&self) -> bool {
        false
    }

    /// Returns the value of a cluster-wide flag.
    fn flag(&self, _name: &str) -> Option<Text> {
        None
    }

    /// Returns the site for logs that name none.
    fn default_site(&self) -> Text {
        default_site(&self.region()).into()
    }

    /// Returns the tenant's quotas. The default tenant has none.
    fn quotas(&self) -> Option<Quotas> {
        None
    }

    /// Returns the named site, followed by its divisions. Empty if there is no such site.
    fn site_routes(&self, _name: &str) -> Vec<SiteRoute> {
        Vec::new()
    }

    /// Returns the name of a workload's site or, if that is a division, of its parent.
    fn top_site(&self, _workload: u32) -> Option<Text> {
        None
    }

    /// Returns the epoch of every workload whose events this node may analyze now.
    fn analysis_epochs(&self) -> BTreeMap<u32, u64> {
        self.leased_workloads()
    }

    /// Returns whether the control log assigns a workload to this node, with or without a lease.
    fn is_assigned(&self, workload: u32) -> bool;

    /// Returns whether this node's region is cut off from the quorum and continues on its own.
    fn is_detached(&self) -> bool {
        false
    }

    /// Returns whether this node notifies and responds for its detached region, where nobody holds
    /// a lease. That falls to the region's live node with the lowest ID. Nodes may briefly disagree
    /// on which one that is, so whatever a delegate does must be safe to repeat.
    fn is_delegate(&self) -> bool {
        false
    }

    /// Reports this node's event rates and capacity, by which the leader places sites.
    fn report_load(&self, _load: MeasuredLoad) {}

    /// Returns the home and failover regions of a workload.
    fn regions_of(&self, workload: u32) -> Option<WorkloadRegions>;

    /// Reports the age of the oldest replicated checkpoint among the owned workloads, or `None` if
    /// one of them has no replica.
    fn report_checkpoint_age(&self, _age: Option<Duration>) {}

    /// Reports that a complete checkpoint has arrived from another node.
    fn report_checkpoint_received(&self) {}

    /// Returns the other permanent members of the cluster.
    fn peers(&self) -> Vec<Peer>;

    /// Returns the peers that are not known to be down or cut off.
    fn live_peers(&self) -> Vec<Peer> {
        self.peers()
    }
}

/// Returns the member's view of the cluster, for the data path.
pub fn cluster_view(member: &Member) -> impl ClusterView + use<> {
    MemberClusterView {
        me: member.me().clone(),
        view: member.reader(),
        ownership: member.ownership(),
    }
}

/// A cluster view backed by the member's applied control log and leases.
struct MemberClusterView {
    me: LocalNode,
    view: ControlLogReader,
    ownership: Ownership,
}

impl MemberClusterView {
    /// Returns the route to `site`, whose workload has this `number`.
    fn site_route(&self, log: &ControlLog, number: u32, site: &Site) -> Option<SiteRoute> {
        let Workload { home, owner, .. } = log.workloads().all().get(&number)?;
        let owner = owner.and_then(|id| Some((id, log.nodes().members().get(&id)?)));
        // No events go to an owner in a region that the site forbids.
        let owner = owner.filter(|(_, node)| {
            node.region == *home || site.settings.failover.allows(&node.region)
        });

        let is_returning = *home == self.me.region
            && owner.is_some_and(|(_, node)| node.region != *home)
            && !overflow::is_enabled(log, number)
            && !directives::all(log.settings()).contains_key(home);

        let owner = owner.map(|(node, member)| Owner {
            workload: number,
            node,
            address: member.address.to_string(),
        });
        let networks = site.settings.networks.iter().copied().collect();
        Some(SiteRoute { name: site.name.clone(), workload: number, owner, is_returning, networks })
    }
}

impl ClusterView for MemberClusterView {
    fn node_id(&self) -> u64 {
        self.me.id
    }

    fn region(&self) -> String {
        self.me.region.clone()
    }

    fn shards(&self) -> usize {
        SHARDS as usize
    }

    fn owner(&self, shard: usize) -> Option<Owner> {
        let owner = self.ownership.owner_of(shard as u32)?;
        Some(Owner { workload: owner.workload, node: owner.node, address: owner.address.clone() })
    }

    fn has_lease(&self, workload: u32) -> bool {
        self.ownership.lease_epoch(workload).is_some()
    }

    fn leased_workloads(&self) -> BTreeMap<u32, u64> {
        self.ownership.active_leases()
    }

    fn has_sites(&self) -> bool {
        self.view.supports(Feature::Sites)
    }

    fn flag(&self, name: &str) -> Option<Text> {
        self.view.read(|log| log.settings().flags().get(name).cloned()).flatten()
    }

    fn default_site(&self) -> Text {
        let assigned = self.view.tenant_settings(|settings| settings.site.clone()).flatten();
        assigned.unwrap_or_else(|| default_site(&self.me.region).into())
    }

    fn quotas(&self) -> Option<Quotas> {
        self.view.tenant_settings(|settings| settings.quotas)
    }

    fn site_routes(&self, name: &str) -> Vec<SiteRoute> {
        let routes = self.view.read(|log| {
            let (workload, site) = log.sites().find(name)?;
            let all = std::iter::once((workload, site)).chain(log.sites().divisions(workload));
            all.map(|(number, site)| self.site_route(log, number, site)).collect()
        });
        routes.flatten().unwrap_or_default()
    }

    fn top_site(&self, workload: u32) -> Option<Text> {
        let name = self.view.read(|log| {
            let sites = log.sites().all();
            let top = sites.get(&workload)?.parent.unwrap_or(workload);
            Some(sites.get(&top)?.name.clone())
        });
        name.flatten()
    }

    fn analysis_epochs(&self) -> BTreeMap<u32, u64> {
        let mut epochs = self.ownership.analysis_epochs();
        // The other workloads receive no events.
        let is_site =
            |workload: &u32| self.view.read(|log| log.sites().all().contains_key(workload));
        let has_sites = self.has_sites();
        epochs.retain(|workload, _| has_sites && is_site(workload) == Some(true));
        epochs
    }

    fn is_assigned(&self, workload: u32) -> bool {
        let owner = self.view.read(|log| log.workloads().all().get(&workload)?.owner);
        owner.flatten() == Some(self.me.id)
    }

    fn is_detached(&self) -> bool {
        self.ownership.is_detached()
    }

    fn is_delegate(&self) -> bool {
        let has_precedence = |peer: &Peer| peer.region == self.me.region && peer.node < self.me.id;
        self.ownership.detached_for() >= DELEGATION_DELAY
            && self.leased_workloads().is_empty()
            && !self.live_peers().iter().any(has_precedence)
    }

    fn report_load(&self, load: MeasuredLoad) {
        self.view.report_load(load);
    }

    fn live_peers(&self) -> Vec<Peer> {
        let dead = self.view.dead_peers();
        self.peers().into_iter().filter(|peer| !dead.contains(&peer.node)).collect()
    }

    fn regions_of(&self, workload: u32) -> Option<WorkloadRegions> {
        let lookup = |log: &ControlLog| {
            let workload = log.workloads().all().get(&workload)?;
            Some(WorkloadRegions {
                home: workload.home.to_string(),
                failover: workload.failover.to_string(),
            })
        };
        self.view.read(lookup).flatten()
    }

    fn report_checkpoint_age(&self, age: Option<Duration>) {
        // All tenants share `ownership`, whose checkpoint ages are those of the default tenant.
        if self.view.tenant().is_none() {
            self.ownership.record_replica_age(age);
        }
    }

    fn report_checkpoint_received(&self) {
        if self.view.tenant().is_none() {
            self.ownership.record_checkpoint_received();
        }
    }

    fn peers(&self) -> Vec<Peer> {
        let peer = |(id, member): (&u64, &Node)| Peer {
            node: *id,
            region: member.region.to_string(),
            address: member.address.to_string(),
        };
        let peers = self.view.read(|log| {
            let present = log.nodes().members().iter();
            present.filter(|(id, member)| member.admitted && **id != self.me.id).map(peer).collect()
        });
        peers.unwrap_or_default()
    }
}
