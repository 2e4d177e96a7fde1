//! A stall: events that wait on a node, and get no verdicts. Every view of health shows this type.

use formatting::{list, visible};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Input that has waited on one node without a result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Stall {
    /// The tenant whose events wait, if the provider is told of it.
    pub tenant: Option<String>,
    /// The sites whose events wait. Empty once they have moved to other nodes.
    pub sites: Vec<String>,
    /// The cause of the wait.
    pub cause: StallCause,
    /// The paths of the actors that are suspended or hang.
    pub actors: Vec<String>,
    /// The seconds without a result.
    pub seconds: u64,
}

/// The reason why events get no verdicts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum StallCause {
    /// An operator has suspended the actors.
    Suspended,
    /// The actors have work, and do not finish it.
    Hung,
    /// No node that this one can reach accepts the site's events.
    NoOwner,
}

impl Stall {
    /// The start of a stall's warning.
    pub const WARNING_PREFIX: &str = "analysis has stalled";

    /// Returns whether the stall degrades a site.
    pub const fn has_waiting_sites(&self) -> bool {
        !self.sites.is_empty()
    }

    /// Returns the place of a stall on `node`, such as `on eu-1 for tenant acme`.
    pub fn place(&self, node: &str) -> String {
        match &self.tenant {
            Some(tenant) => visible(&format!("on {node} for tenant {tenant}")),
            None => visible(&format!("on {node}")),
        }
    }

    /// Returns a clause that names the actors, or the site without an owner.
    pub fn reason(&self) -> String {
        let actors = list(&self.actors);
        visible(&match (self.cause, self.actors.len()) {
            (StallCause::Suspended, 1) => format!("{actors} is suspended"),
            (StallCause::Suspended, _) => format!("{actors} are suspended"),
            (StallCause::Hung, 1) => format!("{actors} hangs"),
            (StallCause::Hung, _) => format!("{actors} hang"),
            (StallCause::NoOwner, _) => format!("no node accepts site {}", list(&self.sites)),
        })
    }

    /// Returns a clause that names the sites whose events wait.
    pub fn impact(&self) -> String {
        visible(&match &self.sites[..] {
            [] => "other nodes have taken over its sites".to_owned(),
            [site] => format!("the events of site {site} are waiting"),
            sites => format!("the events of sites {} are waiting", list(sites)),
        })
    }

    /// Returns what to do about a stall on `node`.
    pub fn advice(&self, node: &str) -> String {
        let tenant = self.tenant.as_ref().map(|tenant| format!(" --tenant {tenant}"));
        let tenant = tenant.unwrap_or_default();
        let actor = match &self.actors[..] {
            [only] => format!("'{only}'"),
            _ => "ACTOR".to_owned(),
        };
        visible(&match self.cause {
            StallCause::Suspended => {
                format!("run `watchfire{tenant} actors resume {node} {actor}`")
            }
            StallCause::Hung => format!("check the disk and the log of {node}, and restart it"),
            StallCause::NoOwner => "see `watchfire site list` and `watchfire region status`".into(),
        })
    }

    pub fn warning(&self, node: &str) -> String {
        format!(
            "{} {}: {}, and {}; {}",
            Self::WARNING_PREFIX,
            self.place(node),
            self.reason(),
            self.impact(),
            self.advice(node)
        )
    }
}
