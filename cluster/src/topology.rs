//! A node's view of its peers and of the owners of workloads.

use crate::coordinator::Ownership;
use crate::member::{Me, Member, View};
use regions::control_log::{ControlLog, Node};
use regions::spread::SHARDS;
use std::collections::BTreeMap;
use std::time::Duration;

/// Where the entities of a shard are judged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Owner {
    /// The workload that the shard is part of.
    pub workload: u32,
    /// The node that owns it.
    pub node: u64,
    /// Where that listens.
    pub address: String,
}

/// Another node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Peer {
    /// Its id.
    pub node: u64,
    /// Its region.
    pub region: String,
    /// Where it listens.
    pub address: String,
}

/// The cluster as this node knows it now.
pub trait ClusterView: Send + Sync {
    /// This node's id.
    fn me(&self) -> u64;

    /// This node's region.
    fn region(&self) -> String;

    /// Number of shards that entities are spread over.
    fn shards(&self) -> usize;

    /// Who owns a shard, if anybody does.
    fn owner(&self, shard: usize) -> Option<Owner>;

    /// Who owns each shard. While they are asked for, a workload may get another owner: all of its
    /// shards have the same one here, since whoever judges a part of its events speaks for all.
    fn owners(&self) -> Vec<Option<Owner>> {
        let mut workloads: BTreeMap<u32, Owner> = BTreeMap::new();
        let mut same = |owner: Owner| workloads.entry(owner.workload).or_insert(owner).clone();
        (0..self.shards()).map(|shard| self.owner(shard).map(&mut same)).collect()
    }

    /// Whether this node may act for a workload at this moment.
    fn acts(&self, workload: u32) -> bool;

    /// All workloads that this node may act for at this moment, with the epoch.
    fn acting(&self) -> BTreeMap<u32, u64>;

    /// The home and the failover region of a workload.
    fn regions_of(&self, workload: u32) -> Option<(String, String)>;

    /// Tells operators: what other nodes have of all workloads that this one owns is so old now;
    /// `None` when one of them is nowhere else.
    fn sent(&self, _age: Option<Duration>) {}

    /// Tells operators: a whole checkpoint of another node's workload has come.
    fn held(&self) {}

    /// The other nodes of the cluster that are members for good.
    fn peers(&self) -> Vec<Peer>;
}

/// The cluster as a member's data path sees it.
pub fn cluster_view(member: &Member) -> impl ClusterView + use<> {
    Applied { me: member.me().clone(), view: member.view(), ownership: member.ownership() }
}

/// What a member has applied, as the data path needs it.
struct Applied {
    me: Me,
    view: View,
    ownership: Ownership,
}

impl ClusterView for Applied {
    fn me(&self) -> u64 {
        self.me.id
    }

    fn region(&self) -> String {
        self.me.region.clone()
    }

    fn shards(&self) -> usize {
        SHARDS as usize
    }

    fn owner(&self, shard: usize) -> Option<Owner> {
        let owned = self.ownership.of_shard(shard as u32)?;
        let (workload, node, address) = (owned.workload, owned.node, owned.address.clone());
        Some(Owner { workload, node, address })
    }

    fn acts(&self, workload: u32) -> bool {
        self.ownership.acts(workload).is_some()
    }

    fn acting(&self) -> BTreeMap<u32, u64> {
        self.ownership.acting()
    }

    fn regions_of(&self, workload: u32) -> Option<(String, String)> {
        let look = |log: &ControlLog| {
            let workload = log.workloads().all().get(&workload)?;
            Some((workload.home.to_string(), workload.failover.to_string()))
        };
        self.view.read(look).flatten()
    }

    fn sent(&self, age: Option<Duration>) {
        self.ownership.sent(age);
    }

    fn held(&self) {
        self.ownership.held();
    }

    fn peers(&self) -> Vec<Peer> {
        let peer = |(id, n): (&u64, &Node)| Peer {
            node: *id,
            region: n.region.to_string(),
            address: n.address.to_string(),
        };
        let peers = self.view.read(|log| {
            let present = log.nodes().present().iter();
            present.filter(|(id, n)| n.admitted && **id != self.me.id).map(peer).collect()
        });
        peers.unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::atomic::{AtomicU64, Ordering};

    /// Two workloads of four shards, whose owners change each time that somebody asks.
    #[derive(Default)]
    struct Moving(AtomicU64);

    impl ClusterView for Moving {
        fn me(&self) -> u64 {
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

        fn acts(&self, _: u32) -> bool {
            true
        }

        fn acting(&self) -> BTreeMap<u32, u64> {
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
    fn a_workload_has_one_owner_though_it_moves_meanwhile() {
        let owners = Moving::default().owners();
        let nodes: Vec<u64> = owners.into_iter().flatten().map(|owner| owner.node).collect();
        assert_eq!(nodes, [0, 0, 0, 0, 4, 4, 4, 4]);
    }
}
