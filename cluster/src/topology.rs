//! A node's view of its peers and of the owners of workloads.

use crate::coordinator::Ownership;
use crate::member::{ControlLogReader, LocalNode, Member};
use coordination::control_log::{ControlLog, Node};
use coordination::spread::SHARDS;
use std::collections::BTreeMap;
use std::time::Duration;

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

/// This node's current view of membership and ownership.
pub trait ClusterView: Send + Sync {
    fn node_id(&self) -> u64;

    fn region(&self) -> String;

    /// Returns the number of shards that entities are partitioned into.
    fn shards(&self) -> usize;

    fn owner(&self, shard: usize) -> Option<Owner>;

    /// Returns the owner of every shard. All shards of a workload get the same owner, even if it
    /// moves during the call, because a ledger entry covers the whole workload.
    fn owners(&self) -> Vec<Option<Owner>> {
        let mut workloads: BTreeMap<u32, Owner> = BTreeMap::new();
        let mut same = |owner: Owner| workloads.entry(owner.workload).or_insert(owner).clone();
        (0..self.shards()).map(|shard| self.owner(shard).map(&mut same)).collect()
    }

    /// Returns whether this node currently holds the lease for a workload.
    fn has_lease(&self, workload: u32) -> bool;

    /// Returns the epoch of every workload for which this node currently holds the lease.
    fn leased_workloads(&self) -> BTreeMap<u32, u64>;

    /// Returns the epoch of this node's lease on the workload that `name` hashes to. It differs
    /// after any other node has held that lease.
    fn lease_for(&self, name: &str) -> Option<u64> {
        let shard = domain::entity::hash_bytes(name.as_bytes()) % self.shards().max(1) as u64;
        self.leased_workloads().get(&self.owner(shard as usize)?.workload).copied()
    }

    /// Returns the home and failover regions of a workload.
    fn regions_of(&self, workload: u32) -> Option<(String, String)>;

    /// Reports the age of the oldest replicated checkpoint among the owned workloads, or `None` if
    /// one of them has no replica.
    fn report_checkpoint_age(&self, _age: Option<Duration>) {}

    /// Reports that a complete checkpoint has arrived from another node.
    fn report_checkpoint_received(&self) {}

    /// Returns the other permanent members of the cluster.
    fn peers(&self) -> Vec<Peer>;
}

/// Returns the member's view of the cluster, for the data path.
pub fn cluster_view(member: &Member) -> impl ClusterView + use<> {
    let (view, ownership) = (member.reader(), member.ownership());
    MemberClusterView { me: member.me().clone(), view, ownership }
}

/// A cluster view backed by the member's applied control log and leases.
struct MemberClusterView {
    me: LocalNode,
    view: ControlLogReader,
    ownership: Ownership,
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
        let owned = self.ownership.owner_of(shard as u32)?;
        let (workload, node, address) = (owned.workload, owned.node, owned.address.clone());
        Some(Owner { workload, node, address })
    }

    fn has_lease(&self, workload: u32) -> bool {
        self.ownership.lease_epoch(workload).is_some()
    }

    fn leased_workloads(&self) -> BTreeMap<u32, u64> {
        self.ownership.active_leases()
    }

    fn regions_of(&self, workload: u32) -> Option<(String, String)> {
        let lookup = |log: &ControlLog| {
            let workload = log.workloads().all().get(&workload)?;
            Some((workload.home.to_string(), workload.failover.to_string()))
        };
        self.view.read(lookup).flatten()
    }

    fn report_checkpoint_age(&self, age: Option<Duration>) {
        self.ownership.record_replica_age(age);
    }

    fn report_checkpoint_received(&self) {
        self.ownership.record_checkpoint_received();
    }

    fn peers(&self) -> Vec<Peer> {
        let peer = |(id, n): (&u64, &Node)| Peer {
            node: *id,
            region: n.region.to_string(),
            address: n.address.to_string(),
        };
        let peers = self.view.read(|log| {
            let present = log.nodes().members().iter();
            present.filter(|(id, n)| n.admitted && **id != self.me.id).map(peer).collect()
        });
        peers.unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::atomic::{AtomicU64, Ordering};

    /// Two workloads of four shards each, whose owner changes on every lookup.
    #[derive(Default)]
    struct ChurningView(AtomicU64);

    impl ClusterView for ChurningView {
        fn node_id(&self) -> u64 {
            0
        }

        fn region(&self) -> String {
            String::new()
        }

        fn shards(&self) -> usize {
            8
        }

        fn owner(&self, shard: usize) -> Option<Owner> {
            let node = self.0.fetch_add(1, Ordering::Relaxed);
            Some(Owner { workload: shard as u32 / 4, node, address: String::new() })
        }

        fn has_lease(&self, _: u32) -> bool {
            true
        }

        fn leased_workloads(&self) -> BTreeMap<u32, u64> {
            BTreeMap::new()
        }

        fn regions_of(&self, _: u32) -> Option<(String, String)> {
            None
        }

        fn peers(&self) -> Vec<Peer> {
            Vec::new()
        }
    }

    #[test]
    fn owners_are_consistent_within_a_moving_workload() {
        let owners = ChurningView::default().owners();
        let nodes: Vec<u64> = owners.into_iter().flatten().map(|owner| owner.node).collect();
        assert_eq!(nodes, [0, 0, 0, 0, 4, 4, 4, 4]);
    }
}
