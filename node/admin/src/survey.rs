//! A whole cluster in one look: regions and workloads, what each node does, and who hears whom.

use super::picture::Picture;
use super::regions::status;
use super::{Cluster, Error, RegionsStatus};
use std::collections::BTreeMap;

/// A cluster as its nodes see it.
#[derive(Clone, Debug, PartialEq)]
pub struct Survey {
    /// Regions and workloads.
    pub regions: RegionsStatus,
    /// The members, by name.
    pub members: BTreeMap<String, Seat>,
    /// The greatest term that a node knows of.
    pub term: u64,
}

/// A member.
#[derive(Clone, Debug, PartialEq)]
pub struct Seat {
    /// Its region.
    pub region: String,
    /// Whether it votes.
    pub votes: bool,
    /// What it says of itself; nothing from one that does not answer.
    pub says: Option<Says>,
}

/// What a node says of itself.
#[derive(Clone, Debug, PartialEq)]
pub struct Says {
    /// `leader`, `follower`, `candidate`, `learner` or `stopped`.
    pub role: String,
    /// The last index that it has applied.
    pub applied: u64,
    /// How long ago it last heard of the others, in milliseconds, by name; none if never.
    pub heard_ms: BTreeMap<String, Option<u64>>,
}

impl Cluster {
    /// Asks all nodes once.
    ///
    /// # Errors
    /// [`Error::NoAnswer`].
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
