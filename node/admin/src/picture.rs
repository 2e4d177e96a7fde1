//! A snapshot of regions, workloads and leases, assembled from the responses of all nodes.

use super::asking::{NODE_TIME, ask, unexpected};
use super::{Answers, Cluster, Error, WorkloadStatus};
use cluster::control::{ControlRequest, ControlResponse, NodeStatus};
use cluster::coordinator::{Move, View, WorkloadView};
use cluster::fabric::Fabric;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The placement state as reported by every node.
pub(super) struct Picture {
    /// Each node's response, by name.
    answers: Answers<(NodeStatus, View)>,
    /// Each member's name and region by ID, according to the node with the highest applied index.
    members: BTreeMap<u64, (String, String)>,
    /// The authoritative view: the leader's, or else that of the node with the highest applied
    /// index.
    agreed: View,
}

impl Picture {
    /// Queries all nodes.
    pub async fn take(cluster: &Cluster) -> Result<Self, Error> {
        let ask = |fabric: Arc<Fabric>, address: String| async move {
            Ok((how(&fabric, &address).await?, view(&fabric, &address).await?))
        };
        let answers = cluster.each(ask).await?;
        let there = || answers.values().flatten();
        let best = there().max_by_key(|(status, _)| status.applied);
        let agreed = there().map(|(_, view)| view).max_by_key(|view| (view.leads, view.applied));
        let Some(((best, _), agreed)) = best.zip(agreed) else {
            let why = |(name, said): (&String, &Result<_, Error>)| {
                Some((name.clone(), said.as_ref().err()?.to_string()))
            };
            return Err(Error::NoAnswer(answers.iter().filter_map(why).collect()));
        };
        let member = |(id, m): (&u64, &cluster::control::MemberView)| {
            (*id, (m.name.clone(), m.region.clone()))
        };
        let members = best.members.iter().map(member).collect();
        Ok(Self { members, agreed: agreed.clone(), answers })
    }

    /// Returns each node's status and placement view, or its error, by name.
    pub const fn answers(&self) -> &Answers<(NodeStatus, View)> {
        &self.answers
    }

    /// Returns each member's name and region, by ID.
    pub const fn members(&self) -> &BTreeMap<u64, (String, String)> {
        &self.members
    }

    /// Returns the authoritative placement view.
    pub const fn agreed(&self) -> &View {
        &self.agreed
    }

    /// Returns a node's status and placement view, if it responded.
    pub fn node(&self, id: u64) -> Option<&(NodeStatus, View)> {
        self.answers.get(self.name(id))?.as_ref().ok()
    }

    pub fn name(&self, node: u64) -> &str {
        self.members.get(&node).map_or("?", |(name, _)| name)
    }

    pub fn region_of(&self, node: u64) -> &str {
        self.members.get(&node).map_or("?", |(_, region)| region)
    }

    /// Formats a failed node or region, replacing a node ID with its name.
    pub fn subject(&self, subject: &str) -> String {
        let id = subject.strip_prefix("node ").and_then(|id| id.parse().ok());
        id.map_or_else(|| subject.to_owned(), |id| format!("node {}", self.name(id)))
    }

    /// Returns the ID of the named node.
    pub fn by_name(&self, name: &str) -> Result<u64, Error> {
        let found = self.members.iter().find(|(_, (n, _))| n == name).map(|(id, _)| *id);
        found.ok_or_else(|| Error::Unknown {
            what: "member",
            name: name.to_owned(),
            known: self.members.values().map(|(name, _)| name.clone()).collect(),
        })
    }

    /// Returns all regions that have nodes.
    pub fn regions(&self) -> BTreeSet<&str> {
        self.members.values().map(|(_, region)| &**region).collect()
    }

    /// Returns the IDs of a region's nodes.
    pub fn nodes_of(&self, region: &str) -> Vec<u64> {
        self.members.iter().filter(|(_, (_, r))| r == region).map(|(id, _)| *id).collect()
    }

    /// Returns whether the workload's owner reports holding the lease for the current epoch.
    pub fn is_served(&self, number: u32, workload: &WorkloadView) -> bool {
        let owner = workload.owner.and_then(|owner| self.node(owner));
        let lease = owner.and_then(|(_, view)| view.leases.get(&number));
        lease.is_some_and(|lease| lease.epoch == workload.epoch)
    }

    /// Returns the error of each node that did not respond, by name.
    pub fn unreachable(&self) -> BTreeMap<String, String> {
        let why = |(name, said): (&String, &Result<_, Error>)| {
            Some((name.clone(), said.as_ref().err()?.to_string()))
        };
        self.answers.iter().filter_map(why).collect()
    }

    /// Returns a workload's status with node names resolved.
    pub fn workload(&self, number: u32, workload: &WorkloadView) -> WorkloadStatus {
        WorkloadStatus {
            home: workload.home.clone(),
            failover: workload.failover.clone(),
            shards: workload.shards,
            owner: workload.owner.map(|owner| self.name(owner).to_owned()),
            region: workload.owner.map(|owner| self.region_of(owner).to_owned()),
            epoch: workload.epoch,
            served: self.is_served(number, workload),
        }
    }

    /// Describes a move.
    pub fn step(&self, step: &Move) -> String {
        let from = step.from.map_or("nobody", |id| self.name(id));
        let (to, region) = (self.name(step.to), self.region_of(step.to));
        let Move { workload, fill, reason, .. } = step;
        let mut text = format!("workload {workload}: {from} -> {to} ({region}), {fill}% full");
        if let Some(failover) = &step.failover {
            text += &format!("; {failover} becomes its failover region");
        }
        if step.behind > 0 {
            text += &format!("; checkpoint {} events behind", step.behind);
        }
        format!("{text}; {reason}")
    }
}

async fn how(fabric: &Fabric, address: &str) -> Result<NodeStatus, Error> {
    match ask(fabric, address, &ControlRequest::Status { digest: false }, NODE_TIME).await? {
        ControlResponse::Status(status) => Ok(*status),
        other => unexpected(&other),
    }
}

async fn view(fabric: &Fabric, address: &str) -> Result<View, Error> {
    match ask(fabric, address, &ControlRequest::Regions, NODE_TIME).await? {
        ControlResponse::Regions(view) => Ok(*view),
        other => unexpected(&other),
    }
}
