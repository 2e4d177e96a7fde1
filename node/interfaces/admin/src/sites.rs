//! Sites: their status and settings, and the nodes through which logs reach one.
//!
//! The identity site tracks accounts across all others.

use super::client::{NODE_TIMEOUT, member, node_errors, status, unexpected};
use super::{ClusterClient, Error, MoveOutcome, MovePlan, NodeClient, ReachableNode};
use cluster::control::{ControlRequest, ControlResponse, NodeStatus};
use cluster::coordinator::{NodeLoadView, SiteView, SitesView};
use coordination::control_log::Command;
use coordination::control_log::access::TokenId;
use coordination::control_log::sites::{
    FailoverRegions, IDENTITY_SITE, SiteSettings, default_site,
};
use coordination::site_placement::overflow;
use domain::Text;
use ipnet::IpNet;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use utoipa::ToSchema;

/// The status of all sites, and the measurements by which they are placed.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
pub struct SitesStatus {
    /// Whether the cluster analyzes events. After a start on older data, it waits for all members.
    pub enabled: bool,
    #[schema(value_type = BTreeMap<String, SiteStatus>)]
    pub sites: BTreeMap<Text, SiteStatus>,
    pub nodes: BTreeMap<String, NodeLoad>,
    /// Unreachable nodes, each with its error.
    pub unreachable: BTreeMap<String, String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct SiteStatus {
    pub workload: u32,
    #[schema(value_type = String)]
    pub home: Text,
    /// The regions that may take over: `any`, `none` or a list.
    pub failover: String,
    /// Whether the site may also move to those regions when its node is overloaded.
    pub overflow: bool,
    /// The region that receives the site's checkpoints and takes over first.
    #[schema(value_type = Option<String>)]
    pub standby: Option<Text>,
    /// The site that this one is a division of.
    #[schema(value_type = Option<String>)]
    pub parent: Option<Text>,
    #[schema(value_type = BTreeSet<String>)]
    pub networks: BTreeSet<IpNet>,
    /// The names of the API keys that are bound to the site.
    #[schema(value_type = Vec<String>)]
    pub keys: Vec<Text>,
    pub owner: Option<String>,
    pub epoch: u64,
    /// Whether the owner analyzes the site's events.
    pub served: bool,
    /// The nodes that analyze the site while they are cut off from the quorum.
    pub detached: Vec<String>,
    /// Over the last minute.
    pub events_per_second: u64,
}

impl SiteStatus {
    /// Describes whether the site's events are being analyzed.
    pub fn state(&self) -> String {
        if !self.detached.is_empty() {
            format!("detached on {}", self.detached.join(", "))
        } else if self.served {
            "active".into()
        } else {
            "waiting".into()
        }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
pub struct NodeLoad {
    pub region: String,
    pub cores: u32,
    /// Over the last minute.
    pub events_per_second: u64,
    /// In events per second.
    pub capacity: u64,
    /// Whether `capacity` is an estimate, because the node has analyzed too few events.
    pub estimated: bool,
    /// The round-trip time to each peer, in milliseconds.
    pub round_trips_ms: BTreeMap<String, f64>,
}

impl NodeLoad {
    /// Returns the load as a percentage of the capacity.
    pub fn utilization(&self) -> u64 {
        (self.events_per_second * 100).div_ceil(self.capacity.max(1))
    }

    pub fn round_trips(&self) -> String {
        let times = self.round_trips_ms.iter().map(|(peer, ms)| format!("{peer} {ms:.1} ms"));
        times.collect::<Vec<_>>().join(", ")
    }
}

/// A new site. A division inherits the omitted values from its parent.
#[derive(Clone, Debug, Default)]
pub struct NewSite {
    pub name: String,
    pub home: Option<String>,
    pub failover: Option<FailoverRegions>,
    pub parent: Option<String>,
    pub networks: Vec<IpNet>,
}

/// Where a sender delivers its logs.
#[derive(Clone, Debug)]
pub struct IngestRoute {
    /// The addresses that may receive the logs, the best first.
    pub nodes: Vec<String>,
    pub site: Text,
    /// The addresses of all members.
    pub members: Vec<String>,
    /// The names of the members by ID.
    pub names: BTreeMap<u64, String>,
}

impl NodeClient {
    /// Returns the node's copy of the flags, which needs no quorum.
    async fn flags(&self) -> Result<BTreeMap<String, String>, Error> {
        match self.call(&ControlRequest::Flags { linearizable: false }, NODE_TIMEOUT).await? {
            ControlResponse::Flags { flags, .. } => Ok(flags),
            other => unexpected(&other),
        }
    }

    /// Returns the node's view of the sites.
    async fn sites(&self) -> Result<SitesView, Error> {
        match self.call(&ControlRequest::Sites, NODE_TIMEOUT).await? {
            ControlResponse::Sites(view) => Ok(*view),
            other => unexpected(&other),
        }
    }
}

/// Returns the site with this name, and the number of its workload.
fn find<'a>(view: &'a SitesView, name: &str) -> Result<(u32, &'a SiteView), Error> {
    let found = view.sites.iter().find(|(_, entry)| entry.site.name == name);
    let known = view.sites.values().map(|entry| &entry.site.name);
    found.map(|(number, entry)| (*number, entry)).ok_or_else(|| Error::unknown("site", name, known))
}

/// One node's view of the sites.
struct NodeResponse {
    status: NodeStatus,
    view: SitesView,
    flags: BTreeMap<String, String>,
}

/// Describes a site as the `newest` node knows it. Only each node itself knows whether it is
/// analyzing the site.
fn site_status(
    workload: u32,
    entry: &SiteView,
    newest: &NodeResponse,
    nodes: &[&NodeResponse],
) -> SiteStatus {
    let analyzing = || nodes.iter().filter(|node| node.view.analyzing.contains(&workload));
    let detached = analyzing().filter(|node| node.view.is_detached);
    let parent = entry.site.parent.and_then(|parent| newest.view.sites.get(&parent));

    SiteStatus {
        workload,
        home: entry.home.clone(),
        failover: entry.site.settings.failover.to_string(),
        overflow: overflow::is_enabled(&newest.flags, workload),
        standby: Some(entry.standby.clone()).filter(|region| *region != entry.home),
        parent: parent.map(|parent| parent.site.name.clone()),
        networks: entry.site.settings.networks.clone(),
        keys: entry.keys.clone(),
        owner: entry.owner.map(|owner| node_name(&newest.status, owner)),
        epoch: entry.epoch,
        served: analyzing().any(|node| Some(node.status.id) == entry.owner),
        detached: detached.map(|node| node.status.name.clone()).collect(),
        events_per_second: entry.rate,
    }
}

impl ClusterClient {
    /// Returns the status of the sites, as the node with the newest control log sees them.
    pub async fn sites(&self) -> Result<SitesStatus, Error> {
        let request = |node: NodeClient| async move {
            let status = status(&node.transport, &node.address).await?;
            Ok(NodeResponse { status, view: node.sites().await?, flags: node.flags().await? })
        };
        let responses = self.broadcast(request).await?;
        let nodes: Vec<_> = responses.values().flatten().collect();
        let Some(newest) =
            nodes.iter().max_by_key(|node| (node.status.applied, node.status.durable))
        else {
            return Err(Error::Unreachable(node_errors(&responses).collect()));
        };
        let NodeResponse { status, view, .. } = newest;

        let mut result = SitesStatus {
            enabled: view.is_enabled,
            sites: BTreeMap::new(),
            nodes: BTreeMap::new(),
            unreachable: node_errors(&responses).collect(),
        };
        for (workload, entry) in &view.sites {
            let site = site_status(*workload, entry, newest, &nodes);
            result.sites.insert(entry.site.name.clone(), site);
        }

        for (id, known) in &view.nodes {
            // Each node knows its own measurements best.
            let own = nodes.iter().find(|node| node.status.id == *id);
            let load = own.and_then(|node| node.view.nodes.get(id)).unwrap_or(known);
            result.nodes.insert(node_name(status, *id), node_load(status, *id, load));
        }
        Ok(result)
    }

    /// Returns a site with its workload, according to the leader.
    async fn site(&self, name: &str) -> Result<(u32, SiteView), Error> {
        let ReachableNode { address: contacted, status } = self.first_reachable().await?;
        let leader = status.leader.and_then(|leader| status.members.get(&leader));
        let address = leader.map_or(contacted, |leader| leader.address.clone());
        let view = NodeClient { transport: self.transport.clone(), address }.sites().await?;
        find(&view, name).map(|(number, site)| (number, site.clone()))
    }

    pub async fn add_site(&self, new: NewSite) -> Result<(), Error> {
        let NewSite { name, home, failover, parent, networks } = new;
        let is_allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.');
        if !name.starts_with(|c: char| c.is_ascii_alphanumeric()) || !name.chars().all(is_allowed) {
            let reason =
                "a site's name consists of letters and digits, with `-`, `_` or `.` among them";
            return Err(Error::Declined(reason.into()));
        }

        let inherited = match &parent {
            Some(parent) => {
                let (_, site) = self.site(parent).await?;
                Some(site)
            }
            None => None,
        };
        let home = home.map(Text::from).or(inherited.as_ref().map(|parent| parent.home.clone()));
        let home =
            home.ok_or_else(|| Error::Declined("a site needs a home region or a parent".into()))?;
        let failover =
            failover.or(inherited.map(|parent| parent.site.settings.failover)).unwrap_or_default();
        let settings =
            SiteSettings { failover, networks: networks.iter().map(IpNet::trunc).collect() };

        let name = name.into();
        let parent = parent.map(Text::from);
        self.propose(Command::AddSite { name, home, parent, settings }).await.map(drop)
    }

    /// Changes the given settings of a site.
    pub async fn update_site(
        &self,
        name: &str,
        failover: Option<FailoverRegions>,
        networks: Option<&[IpNet]>,
    ) -> Result<(), Error> {
        let (_, view) = self.site(name).await?;
        if failover.is_none() && networks.is_none() {
            return Ok(());
        }

        let current = view.site.settings;
        let settings = SiteSettings {
            failover: failover.unwrap_or(current.failover),
            networks: networks
                .map_or(current.networks, |all| all.iter().map(IpNet::trunc).collect()),
        };
        self.propose(Command::UpdateSite { name: name.into(), settings }).await.map(drop)
    }

    /// Sets whether a site may move to its failover regions when its node is overloaded.
    pub async fn set_site_overflow(&self, name: &str, is_enabled: bool) -> Result<(), Error> {
        let (workload, _) = self.site(name).await?;
        let flag = overflow::flag(workload);
        self.propose(if is_enabled { flag.set(&true) } else { flag.clear() }).await.map(drop)
    }

    pub async fn remove_site(&self, name: &str) -> Result<(), Error> {
        self.propose(Command::RemoveSite { name: name.into() }).await.map(drop)
    }

    pub async fn plan_site_move(&self, name: &str, to: &str) -> Result<MovePlan, Error> {
        let (workload, _) = self.site(name).await?;
        self.plan_move(workload, to).await
    }

    /// Moves a site to the named node, whose region becomes its home, and waits until it is active.
    pub async fn move_site(&self, name: &str, to: &str) -> Result<MoveOutcome, Error> {
        let (workload, _) = self.site(name).await?;
        self.move_workload(workload, to).await
    }

    /// Binds a new API key to a site. A key that cannot be bound is revoked, because its logs would
    /// go to the wrong site.
    pub async fn bind_new_key(&self, key: TokenId, site: &str) -> Result<(), Error> {
        let bound = self.propose(Command::BindApiKey { key, site: site.into() }).await;
        if bound.is_err() {
            // If this fails too, the key is harmless: its secret is never shown.
            let _ = self.propose(Command::RevokeToken(key)).await;
        }
        bound.map(drop)
    }

    /// Returns the route for logs of `site`. `to` is the preferred node, by name or address.
    ///
    /// The default site is that of the region of `to` or else of the first configured node, even if
    /// that node is down, so that a log stays with its site from one run to the next.
    pub async fn ingest_route(
        &self,
        to: Option<&str>,
        site: Option<&str>,
    ) -> Result<IngestRoute, Error> {
        // An address has a port, whereas a node's name has no colon.
        let address = to.filter(|to| to.contains(':'));
        let seeds = address.into_iter().map(ToOwned::to_owned).chain(self.nodes.iter().cloned());
        let ReachableNode { address: contacted, status } =
            Self::new(self.transport.clone(), seeds.collect()).first_reachable().await?;
        let preferred = match (to, address) {
            (Some(name), None) => Some(member(&status, name)?.address.clone()),
            _ => address.map(ToOwned::to_owned),
        };

        let first = preferred.as_ref().or(self.nodes.first());
        let member = status.members.values().find(|member| Some(&member.address) == first);
        let region = member.map_or(&status.region, |member| &member.region);
        let node = NodeClient { transport: self.transport.clone(), address: contacted.clone() };
        let view = node.sites().await?;

        // The node that determines the default site is down, and its region is unknown. Guessing
        // the site could send logs out of the regions to which their site is restricted.
        if let Some(first) = first.filter(|first| member.is_none() && **first != contacted)
            && site.is_none()
            && has_restricted_failover(&view)
        {
            let reason = "its region, and so the site of the logs, is unknown; pass --site";
            return Err(Error::Unreachable(vec![(first.clone(), reason.into())]));
        }

        // A tenant with a site of its own sees no other.
        let tenant_site = self.transport.tenant().and_then(|_| only_site(&view));
        let name = site.or(tenant_site).unwrap_or(default_site(region));
        // A region's default site may be missing without being an error, because the leader creates
        // it a moment after the region's first node has joined.
        let is_default = status.members.values().any(|member| default_site(&member.region) == name);
        if name == IDENTITY_SITE {
            return Err(Error::Declined("the identity site accepts no logs".into()));
        }
        let found = if is_default { find(&view, name).ok() } else { Some(find(&view, name)?) };

        let members: Vec<String> =
            status.members.values().map(|member| member.address.clone()).collect();
        let others = match found {
            Some((_, site)) => receivers_with_alias(&status, site, contacted),
            None => [vec![contacted], members.clone()].concat(),
        };
        let mut nodes: Vec<_> = preferred.into_iter().chain(others).collect();
        let mut seen = BTreeSet::new();
        nodes.retain(|node| seen.insert(node.clone()));

        let names = status.members.iter().map(|(id, member)| (*id, member.name.clone())).collect();
        Ok(IngestRoute { nodes, site: name.into(), members, names })
    }
}

fn has_restricted_failover(view: &SitesView) -> bool {
    view.sites.values().any(|entry| entry.site.settings.failover != FailoverRegions::Any)
}

/// Returns the name of the site that accepts logs, if there is exactly one.
fn only_site(view: &SitesView) -> Option<&str> {
    let names: Vec<&str> = view
        .sites
        .values()
        .map(|entry| &*entry.site.name)
        .filter(|name| *name != IDENTITY_SITE)
        .collect();
    match names[..] {
        [name] => Some(name),
        _ => None,
    }
}

/// Returns a site's [`receivers`], plus the `contacted` address if it is an alias: one that no
/// member advertises. It may be the sender's only way to reach the cluster, and is added if the
/// node behind it, from which `status` came, is in a region that may receive the logs.
fn receivers_with_alias(status: &NodeStatus, site: &SiteView, contacted: String) -> Vec<String> {
    let mut addresses = receivers(status, site);
    let is_alias = status.members.values().all(|member| member.address != contacted);
    if is_alias && status.region == site.home {
        addresses.insert(0, contacted);
    } else if is_alias && site.site.settings.failover.allows(&status.region) {
        addresses.push(contacted);
    }
    addresses
}

/// Returns the addresses of the nodes in a site's home region, the owner first. Those of another
/// region follow only while the site has failed over to it.
fn receivers(status: &NodeStatus, site: &SiteView) -> Vec<String> {
    let owner = site.owner.and_then(|owner| status.members.get(&owner));
    let away = owner
        .map(|owner| &owner.region)
        .filter(|region| site.site.settings.failover.allows(region));

    let mut nodes: Vec<_> = status.members.iter().collect();
    nodes.retain(|(_, member)| member.region == site.home || Some(&member.region) == away);
    nodes.sort_by_key(|(id, member)| (member.region != site.home, Some(**id) != site.owner));
    nodes.into_iter().map(|(_, member)| member.address.clone()).collect()
}

fn node_name(status: &NodeStatus, node: u64) -> String {
    status.members.get(&node).map_or_else(|| format!("node {node}"), |member| member.name.clone())
}

fn node_load(status: &NodeStatus, node: u64, view: &NodeLoadView) -> NodeLoad {
    let load = &view.report.load;
    let round_trips = view.report.round_trips.iter();
    NodeLoad {
        region: status.members.get(&node).map(|member| member.region.clone()).unwrap_or_default(),
        cores: load.cores,
        events_per_second: load.rates.values().sum(),
        capacity: view.capacity,
        estimated: load.capacity.is_none(),
        round_trips_ms: round_trips
            .map(|(peer, time)| (node_name(status, *peer), time.as_micros() as f64 / 1e3))
            .collect(),
    }
}
