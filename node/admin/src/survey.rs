//! A cluster overview from one round of queries: regions, workloads, Raft roles and link health.

use super::picture::Picture;
use super::regions::status;
use super::{Cluster, Error, RegionsStatus};
use std::collections::BTreeMap;

/// The state of a cluster as its nodes report it.
#[derive(Clone, Debug, PartialEq)]
pub struct Survey {
    pub regions: RegionsStatus,
    /// The members, by name.
    pub members: BTreeMap<String, Seat>,
    /// The highest Raft term that any node reports.
    pub term: u64,
}

/// One member in a cluster overview.
#[derive(Clone, Debug, PartialEq)]
pub struct Seat {
    pub region: String,
    /// Whether the member is a voter.
    pub votes: bool,
    /// The member's own report, or `None` if it is unreachable.
    pub says: Option<Says>,
}

/// A node's report of its own state.
#[derive(Clone, Debug, PartialEq)]
pub struct Says {
    /// `leader`, `follower`, `candidate`, `learner` or `stopped`.
    pub role: String,
    /// The node's applied index.
    pub applied: u64,
    /// The age in milliseconds of each peer's last heartbeat, by name. `None` if there has been
    /// none.
    pub heard_ms: BTreeMap<String, Option<u64>>,
}

impl Cluster {
    /// Queries every node once.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] if no node responds.
    pub async fn survey(&self) -> Result<Survey, Error> {
        let picture = Picture::take(self).await?;
        let there = || picture.answers().values().flatten().map(|(status, _)| status);
        let newest = there().max_by_key(|status| status.applied);
        let voters = newest.map(|status| status.voters.clone()).unwrap_or_default();
        let seat = |(id, (name, region)): (&u64, &(String, String))| {
            let says = picture.node(*id).map(|(status, view)| Says {
                role: status.role.clone(),
                applied: status.applied,
                heard_ms: view
                    .links
                    .iter()
                    .map(|(other, link)| (picture.name(*other).to_owned(), link.heard_ms))
                    .collect(),
            });
            (name.clone(), Seat { region: region.clone(), votes: voters.contains(id), says })
        };
        Ok(Survey {
            members: picture.members().iter().map(seat).collect(),
            term: there().map(|status| status.term).max().unwrap_or_default(),
            regions: status(&picture),
        })
    }
}
