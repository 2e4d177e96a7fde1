//! Regions, their nodes and voters, and the links between them.

use super::units::DurationRange;
use super::{Error, MAX_NODES};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;

/// The regions of a cluster and their node counts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Topology {
    /// Number of nodes per region. Nodes are named `eu-1`, `eu-2` and so on.
    pub regions: BTreeMap<String, u32>,
    /// Number of Raft voters per region. By default, up to five voters are assigned to the regions
    /// round-robin.
    #[serde(default)]
    pub voters: BTreeMap<String, u32>,
}

impl Topology {
    pub fn nodes(&self) -> usize {
        self.regions.values().map(|n| *n as usize).sum()
    }

    pub(super) fn node_names(&self) -> Vec<String> {
        let mut names = Vec::new();
        for (region, count) in &self.regions {
            names.extend((1..=*count).map(|number| format!("{region}-{number}")));
        }
        names
    }

    /// Returns the configured voters, or else deals 1, 3 or 5 to the regions in turn. The number is
    /// odd, because one more voter would not tolerate one more failure.
    pub fn voters_by_region(&self) -> BTreeMap<String, u32> {
        if !self.voters.is_empty() {
            return self.voters.clone();
        }

        let want = match self.nodes() {
            0..=2 => 1,
            3..=4 => 3,
            _ => 5,
        };

        let mut votes: BTreeMap<String, u32> = BTreeMap::new();
        for round in 0..want {
            for (region, nodes) in &self.regions {
                let assigned: u32 = votes.values().sum();
                if assigned < want && *nodes > round {
                    *votes.entry(region.clone()).or_default() += 1;
                }
            }
        }
        votes
    }

    pub(super) fn validate(&self) -> Result<(), Error> {
        let nodes = self.nodes();
        if nodes == 0 || nodes > MAX_NODES {
            let reason = format!("expected 1 to {MAX_NODES} nodes, found {nodes}");
            return Err(Error::invalid("topology.regions", reason));
        }

        let plain = |name: &String| {
            !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
        };
        if let Some(name) = self.regions.keys().find(|name| !plain(name)) {
            let reason = format!("invalid name `{name}`; use only letters, digits and `_`");
            return Err(Error::invalid("topology.regions", reason));
        }

        for (region, votes) in &self.voters {
            let count = self.regions.get(region).copied().unwrap_or_default();
            if *votes > count {
                let reason = format!("region {region} has {votes} voters but only {count} nodes");
                return Err(Error::invalid("topology.voters", reason));
            }
        }

        let votes: u32 = self.voters_by_region().values().sum();
        if !matches!(votes, 1 | 3 | 5 | 7) {
            let reason = format!("expected 1, 3, 5 or 7 voters in total, found {votes}");
            return Err(Error::invalid("topology.voters", reason));
        }
        Ok(())
    }
}

/// A link between two regions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Link {
    pub from: String,
    pub to: String,
    /// Whether the link is symmetric.
    #[serde(default = "both")]
    pub both: bool,
    /// One-way latency.
    pub delay: DurationRange,
    /// Maximum additional latency, sampled per message.
    #[serde(default, with = "super::units::duration")]
    pub jitter: Duration,
    /// Packet loss, in percent.
    #[serde(default)]
    pub loss: f64,
}

const fn both() -> bool {
    true
}

impl Link {
    pub(super) fn validate(&self, topology: &Topology) -> Result<(), Error> {
        for end in [&self.from, &self.to] {
            if !topology.regions.contains_key(end) {
                return Err(Error::invalid("link", format!("no region `{end}`")));
            }
        }
        if !(0.0..=100.0).contains(&self.loss) {
            return Err(Error::invalid("link.loss", "must be 0 to 100 percent"));
        }
        Ok(())
    }
}
