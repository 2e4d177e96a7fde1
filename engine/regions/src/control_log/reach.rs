//! Region scopes, which restrict where users and API keys may make changes. A principal without an
//! entry is unrestricted.

use super::access::{Access, PassId};
use super::limits::REACH;
use super::nodes::Nodes;
use super::reply::{Noun, Refusal, check_size};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use threat::Text;

/// The region scopes of users and tokens.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reach {
    people: BTreeMap<Text, BTreeSet<Text>>,
    passes: BTreeMap<PassId, BTreeSet<Text>>,
}

impl Reach {
    /// Returns a user's scope. Empty means unrestricted.
    pub fn of_person(&self, name: &str) -> BTreeSet<Text> {
        self.people.get(name).cloned().unwrap_or_default()
    }

    /// Returns the scope of an API key, or of the user that a sign-in link would create. Empty
    /// means unrestricted.
    pub fn of_pass(&self, id: &PassId) -> BTreeSet<Text> {
        self.passes.get(id).cloned().unwrap_or_default()
    }

    /// Rejects unknown regions and oversized scopes.
    pub(super) fn check(regions: &BTreeSet<Text>, nodes: &Nodes) -> Result<(), Refusal> {
        check_size(Noun::Region, regions.len(), REACH)?;
        regions.iter().try_for_each(|region| nodes.known_region(region))
    }

    /// Sets a user's scope and returns whether it changed.
    pub(super) fn person(&mut self, name: &Text, regions: &BTreeSet<Text>) -> bool {
        let is_new = self.of_person(name) != *regions;
        self.people.insert(name.clone(), regions.clone());
        is_new
    }

    /// Sets the scope of an API key or sign-in link.
    pub(super) fn pass(&mut self, id: PassId, regions: &BTreeSet<Text>) {
        self.passes.insert(id, regions.clone());
    }

    /// Drops empty scopes and those of removed users and tokens.
    pub(super) fn follow(&mut self, access: &Access) {
        let (people, passes) = (access.people(), access.passes());
        self.people.retain(|name, regions| people.contains_key(name) && !regions.is_empty());
        self.passes.retain(|id, regions| passes.contains_key(id) && !regions.is_empty());
    }
}
