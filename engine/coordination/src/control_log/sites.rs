//! Sites: the logs that are analyzed together, on one node of their home region.
//!
//! Each site has a workload, which records its regions, owner and epoch. The workload's one shard
//! lies beyond those of the entities, so it is leased and fenced like any other but routes nothing.
//!
//! *Shard* here means a number in the control log's routing table. Entities hash to the first
//! `SHARDS` of them, which belong to the first `WORKLOADS` workloads.

use super::access::{AccessControl, TokenId, TokenKind};
use super::limits::{MAX_SITE_NETWORKS, MAX_SITES, MAX_WORKLOADS, SHARDS, WORKLOADS};
use super::nodes::Nodes;
use super::reply::{
    ApplyResult, CommandReply, ObjectKind, Rejection, check_capacity, check_name, in_use, unknown,
};
use super::workloads::{Workload, Workloads};
use domain::Text;
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The site that tracks accounts across all other sites. It accepts no logs.
pub const IDENTITY_SITE: &str = "identity";

/// Returns the name of the site for logs that arrive in `region` and name no site.
pub fn default_site(region: &str) -> &str {
    // A default site is named after its region, unless that is the reserved name.
    if region == IDENTITY_SITE { "identity-logs" } else { region }
}

/// The regions that may take over a site when its home region fails.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum FailoverRegions {
    #[default]
    Any,
    /// If empty, the site waits for its home region.
    Only(BTreeSet<Text>),
}

impl FailoverRegions {
    pub fn allows(&self, region: &str) -> bool {
        match self {
            Self::Any => true,
            Self::Only(regions) => regions.contains(region),
        }
    }
}

impl std::fmt::Display for FailoverRegions {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Any => f.write_str("any"),
            Self::Only(regions) if regions.is_empty() => f.write_str("none"),
            Self::Only(regions) => {
                f.write_str(&regions.iter().map(Text::as_str).collect::<Vec<_>>().join(","))
            }
        }
    }
}

impl std::str::FromStr for FailoverRegions {
    type Err = std::convert::Infallible;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Ok(match text {
            "any" => Self::Any,
            "none" => Self::Only(BTreeSet::new()),
            list => Self::Only(list.split(',').map(|region| region.trim().into()).collect()),
        })
    }
}

/// The settings of a site that can change after its creation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SiteSettings {
    pub failover: FailoverRegions,
    /// The networks whose events a division takes from its parent. Empty for other sites.
    pub networks: BTreeSet<IpNet>,
}

/// A site with its home region.
#[derive(Clone, Copy)]
struct PlacedSite<'a> {
    site: &'a Site,
    home: &'a Text,
}

/// A site to create.
pub(super) struct NewSite<'a> {
    pub name: &'a Text,
    pub home: &'a Text,
    /// The site of which it is a division.
    pub parent: Option<&'a Text>,
    pub settings: &'a SiteSettings,
}

/// Returns the only shard of a site's workload. Sites number their workloads from `WORKLOADS` and
/// their shards from `SHARDS`, in the same order.
const fn site_shard(workload: u32) -> u32 {
    SHARDS + workload - WORKLOADS
}

/// Checks that a division takes its parent's events to no region that the parent forbids.
fn check_division(division: PlacedSite<'_>, parent: PlacedSite<'_>) -> Result<(), Rejection> {
    let parent_failover = &parent.site.settings.failover;
    let is_allowed = |region: &Text| region == parent.home || parent_failover.allows(region);
    let is_failover_allowed = match &division.site.settings.failover {
        FailoverRegions::Any => *parent_failover == FailoverRegions::Any,
        FailoverRegions::Only(regions) => regions.iter().all(is_allowed),
    };
    if is_failover_allowed && is_allowed(division.home) {
        return Ok(());
    }

    let name = &division.site.name;
    let parent = &parent.site.name;
    let reason = format!(
        "{name} would take events of {parent} to a region that {parent} forbids; \
        restrict the division's home and failover regions first"
    );
    Err(Rejection::InvalidSite(reason.into()))
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Site {
    pub name: Text,
    /// The workload of the site that this one is a division of.
    pub parent: Option<u32>,
    pub settings: SiteSettings,
}

/// All sites, and the API keys that are bound to one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sites {
    /// By workload.
    all: BTreeMap<u32, Site>,
    /// The workload of each bound key's site.
    keys: BTreeMap<TokenId, u32>,
    /// The newest site's workload. Numbers are reused last, because nodes store state under them.
    newest: u32,
}

impl Sites {
    /// Returns the sites by workload.
    pub const fn all(&self) -> &BTreeMap<u32, Site> {
        &self.all
    }

    /// Returns a site with its workload.
    pub fn find(&self, name: &str) -> Option<(u32, &Site)> {
        self.all.iter().find(|(_, site)| site.name == name).map(|(number, site)| (*number, site))
    }

    pub fn divisions(&self, parent: u32) -> impl Iterator<Item = (u32, &Site)> {
        let own = self.all.iter().filter(move |(_, site)| site.parent == Some(parent));
        own.map(|(number, site)| (*number, site))
    }

    /// Returns the site to which an API key's logs belong, if the key is bound to one.
    pub fn for_key(&self, key: &TokenId) -> Option<&Site> {
        self.all.get(self.keys.get(key)?)
    }

    pub fn bound_keys(&self, workload: u32) -> impl Iterator<Item = &TokenId> {
        self.keys.iter().filter(move |(_, site)| **site == workload).map(|(key, _)| key)
    }

    fn get(&self, name: &str) -> Result<(u32, &Site), Rejection> {
        self.find(name).ok_or_else(|| unknown(ObjectKind::Site, name))
    }

    /// Returns the workload of a site that accepts logs.
    pub(super) fn log_site(&self, name: &Text) -> Result<u32, Rejection> {
        if name == IDENTITY_SITE {
            return Err(Rejection::InvalidSite("the identity site accepts no logs".into()));
        }
        self.get(name).map(|(number, _)| number)
    }

    /// Checks a new or changed site's failover regions, parent and networks.
    fn check(&self, number: u32, site: &Site, nodes: &Nodes) -> Result<(), Rejection> {
        let SiteSettings { failover, networks } = &site.settings;
        if let FailoverRegions::Only(regions) = failover {
            regions.iter().try_for_each(|region| nodes.check_region(region))?;
        }

        let invalid = |reason: String| Err(Rejection::InvalidSite(reason.into()));
        // Either both a parent and networks are given, or neither.
        if site.parent.is_some() == networks.is_empty() {
            return invalid("a division needs both a parent site and a network".into());
        }
        if networks.len() > MAX_SITE_NETWORKS {
            return invalid(format!("a site has at most {MAX_SITE_NETWORKS} networks"));
        }

        let Some(parent) = site.parent else { return Ok(()) };
        if self.all.get(&parent).is_some_and(|parent| parent.parent.is_some()) {
            return invalid("a division cannot be divided; divide its parent again".into());
        }
        for (_, other) in self.divisions(parent).filter(|(other, _)| *other != number) {
            if let Some(network) = other.settings.networks.intersection(networks).next() {
                return invalid(format!("{network} already belongs to site {}", other.name));
            }
        }
        Ok(())
    }

    /// Checks a new or changed site against its parent and its divisions.
    fn check_regions(
        &self,
        number: u32,
        changed: PlacedSite<'_>,
        workloads: &Workloads,
    ) -> Result<(), Rejection> {
        let placed = |number: u32| {
            Some(PlacedSite {
                site: self.all.get(&number)?,
                home: &workloads.all().get(&number)?.home,
            })
        };

        if let Some(parent) = changed.site.parent.and_then(placed) {
            check_division(changed, parent)?;
        }
        for division in self.divisions(number).filter_map(|(division, _)| placed(division)) {
            check_division(division, changed)?;
        }
        Ok(())
    }

    /// Checks that the workload, if it is a site's, may get this home region.
    pub(super) fn check_move(
        &self,
        number: u32,
        home: &Text,
        workloads: &Workloads,
    ) -> Result<(), Rejection> {
        let Some(site) = self.all.get(&number) else { return Ok(()) };
        if workloads.all().get(&number).is_none_or(|workload| workload.home == *home) {
            return Ok(());
        }

        if !site.settings.failover.allows(home) {
            let reason = format!(
                "site {} may not be in {home}; add that region to its failover \
                regions first",
                site.name
            );
            return Err(Rejection::InvalidSite(reason.into()));
        }
        self.check_regions(number, PlacedSite { site, home }, workloads)
    }

    /// Returns the first unused workload number after the newest site's, wrapping around.
    fn free_workload(&self, workloads: &Workloads) -> Result<u32, Rejection> {
        let is_free = |number: &u32| {
            !workloads.all().contains_key(number)
                && workloads.for_shard(site_shard(*number)).is_none()
        };
        let next = WORKLOADS.max(self.newest + 1);
        (next..MAX_WORKLOADS as u32)
            .chain(WORKLOADS..next)
            .find(is_free)
            .ok_or(Rejection::Full { kind: ObjectKind::Workload, limit: MAX_WORKLOADS as u64 })
    }

    pub(super) fn add(
        &mut self,
        new: NewSite<'_>,
        workloads: &mut Workloads,
        nodes: &Nodes,
    ) -> ApplyResult {
        let NewSite { name, home, parent, settings } = new;
        check_name(ObjectKind::Site, name)?;
        if self.find(name).is_some() {
            return Err(Rejection::InvalidSite(format!("site {name} already exists").into()));
        }
        check_capacity(ObjectKind::Site, self.all.len(), MAX_SITES)?;

        let number = self.free_workload(workloads)?;
        let parent = parent.map(|parent| self.log_site(parent)).transpose()?;
        let site = Site { name: name.clone(), parent, settings: settings.clone() };
        self.check(number, &site, nodes)?;
        self.check_regions(number, PlacedSite { site: &site, home }, workloads)?;

        // The home also serves as the failover region until the leader chooses another.
        let workload = Workload::unowned([site_shard(number)].into(), home, home);
        workloads.define(number, workload, nodes)?;
        self.all.insert(number, site);
        self.newest = number;
        Ok(CommandReply::Done)
    }

    pub(super) fn update(
        &mut self,
        name: &Text,
        settings: &SiteSettings,
        workloads: &Workloads,
        nodes: &Nodes,
    ) -> ApplyResult {
        let (number, current) = self.get(name)?;
        let site = Site { settings: settings.clone(), ..current.clone() };
        self.check(number, &site, nodes)?;
        if let Some(workload) = workloads.all().get(&number) {
            self.check_regions(
                number,
                PlacedSite { site: &site, home: &workload.home },
                workloads,
            )?;
        }

        let previous = self.all.insert(number, site.clone());
        Ok(CommandReply::done_if(previous != Some(site)))
    }

    /// Removes a site, unless it is built in or a division or an API key depends on it.
    pub(super) fn remove(
        &mut self,
        name: &Text,
        workloads: &mut Workloads,
        nodes: &Nodes,
        access: &AccessControl,
    ) -> ApplyResult {
        let (number, _) = self.get(name)?;
        if name == IDENTITY_SITE {
            return Err(Rejection::InvalidSite("the identity site cannot be removed".into()));
        }

        let used_by = |kind, user: &Text| Err(in_use(ObjectKind::Site, name, kind, user));
        if let Some(node) = nodes.members().values().find(|node| name == default_site(&node.region))
        {
            return used_by(ObjectKind::Region, &node.region);
        }
        if let Some((_, division)) = self.divisions(number).next() {
            return used_by(ObjectKind::Site, &division.name);
        }
        if let Some(key) = self.bound_keys(number).find_map(|key| access.tokens().get(key)) {
            return used_by(ObjectKind::Key, &key.name);
        }

        self.all.remove(&number);
        workloads.delete(number);
        Ok(CommandReply::Done)
    }

    pub(super) fn bind_key(
        &mut self,
        key: TokenId,
        site: &Text,
        access: &AccessControl,
    ) -> ApplyResult {
        if access.tokens().get(&key).is_none_or(|token| token.kind != TokenKind::Key) {
            return Err(unknown(ObjectKind::Key, key));
        }
        let number = self.log_site(site)?;
        Ok(CommandReply::done_if(self.keys.insert(key, number) != Some(number)))
    }

    /// Replaces the sites with the selected ones of `other`, without their divisions. This gives a
    /// tenant's log its view of the cluster's sites.
    pub(super) fn copy_from(&mut self, other: &Self, is_selected: impl Fn(&str) -> bool) {
        let selected =
            other.all.iter().filter(|(_, site)| site.parent.is_none() && is_selected(&site.name));
        self.all = selected.map(|(number, site)| (*number, site.clone())).collect();
        self.keys.retain(|_, site| self.all.contains_key(site));
    }

    /// Drops the bindings of revoked keys.
    pub(super) fn prune(&mut self, access: &AccessControl) {
        self.keys.retain(|key, _| access.tokens().contains_key(key));
    }

    /// Withdraws failover regions that their sites do not allow. An owner must be in the home or
    /// the failover region, so no command can then assign a site to a forbidden region.
    pub(super) fn enforce_residency(&self, workloads: &mut Workloads) {
        for (number, site) in &self.all {
            workloads.restrict_failover(*number, &site.settings.failover);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::control_log::{Command, ControlLog};
    use crate::test_bench::Bench;

    fn division(name: &str, parent: &str, network: &str) -> Command {
        let networks = [network.parse().unwrap()].into();
        let settings = SiteSettings { networks, ..SiteSettings::default() };
        Command::AddSite {
            name: name.into(),
            home: "eu".into(),
            parent: Some(parent.into()),
            settings,
        }
    }

    fn rejection(bench: &mut Bench, command: Command) -> String {
        bench.try_run(command).rejection().unwrap().to_string()
    }

    #[test]
    fn site_cannot_be_assigned_to_a_forbidden_region() {
        let mut bench = Bench::with_nodes(&[(1, "eu"), (2, "us")]);
        let workload = bench.add_site("paris", "eu");
        let place =
            || Command::PlaceWorkload { workload, home: "eu".into(), failover: "us".into() };
        bench.run(place());
        bench.restrict_site("paris", "none");
        assert_eq!(bench.log.workloads().all()[&workload].failover, "eu");
        bench.run(place());
        let assign = Command::AssignWorkload { workload, owner: Some(2), expected_epoch: 0 };
        assert_eq!(bench.try_run(assign).rejection(), Some(&Rejection::OutsideRegions(2)));
    }

    #[test]
    fn neither_a_move_nor_a_division_leaves_the_allowed_regions() {
        let mut bench = Bench::with_nodes(&[(1, "eu"), (2, "us")]);
        let workload = bench.add_site("paris", "eu");
        bench.run(division("lab", "paris", "10.1.0.0/16"));
        let settings = SiteSettings { failover: "none".parse().unwrap(), networks: [].into() };
        let restrict = Command::UpdateSite { name: "paris".into(), settings };
        assert!(rejection(&mut bench, restrict.clone()).contains("lab would take events of paris"));
        bench.run(Command::RemoveSite { name: "lab".into() });
        bench.run(restrict);
        assert!(rejection(&mut bench, division("b", "paris", "10.1.0.0/16")).contains("forbids"));
        let place = Command::PlaceWorkload { workload, home: "us".into(), failover: "eu".into() };
        assert!(rejection(&mut bench, place).contains("may not be in us"));
    }

    #[test]
    fn divisions_are_validated() {
        let mut bench = Bench::with_nodes(&[(1, "eu")]);
        bench.add_site("paris", "eu");
        bench.add_site(IDENTITY_SITE, "eu");
        bench.run(division("lab", "paris", "10.1.0.0/16"));
        for (command, reason) in [
            (division("lab", "paris", "10.2.0.0/16"), "already exists"),
            (division("b", "paris", "10.1.0.0/16"), "already belongs to site lab"),
            (division("b", "lab", "10.1.1.0/24"), "cannot be divided"),
            (division("b", IDENTITY_SITE, "10.2.0.0/16"), "accepts no logs"),
            (division("b", "rome", "10.2.0.0/16"), "site rome not found"),
            (Command::RemoveSite { name: "paris".into() }, "in use by site lab"),
        ] {
            let found = rejection(&mut bench, command);
            assert!(found.contains(reason), "{found}");
        }
    }

    #[test]
    fn removed_site_does_not_pass_on_its_workload() {
        let mut bench = Bench::with_nodes(&[(1, "eu")]);
        let first = bench.add_site("paris", "eu");
        bench.assign(first, Some(1));
        let remove = Command::RemoveWorkload { workload: first, expected_epoch: 1 };
        assert!(rejection(&mut bench, remove).contains("in use by site paris"));
        bench.run(Command::RemoveSite { name: "paris".into() });
        assert!(bench.log.workloads().all().is_empty());
        assert_ne!(bench.add_site("rome", "eu"), first);
    }

    #[test]
    fn sites_survive_a_snapshot() {
        let mut bench = Bench::with_nodes(&[(1, "eu")]);
        bench.add_site("paris", "eu");
        bench.run(division("lab", "paris", "2001:db8::/32"));
        assert_eq!(ControlLog::decode(&bench.log.encode().unwrap()).unwrap(), bench.log);
    }
}
