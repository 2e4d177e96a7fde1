//! The form in which responses list the answers of all nodes.

use super::ApiState;
use super::problem::Problem;
use admin::NodeResults;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use utoipa::ToSchema;

/// A node's answer, or the reason why there is none.
#[derive(Serialize, ToSchema)]
#[serde(untagged)]
pub enum NodeAnswer<T> {
    Unreachable(UnreachableNode),
    Answered(T),
}

/// A node that did not answer.
#[derive(Serialize, ToSchema)]
pub struct UnreachableNode {
    /// The node's name.
    name: String,
    /// The error.
    unreachable: String,
}

pub fn by_node<T, U>(
    results: NodeResults<T>,
    convert: impl Fn(T) -> U,
) -> BTreeMap<String, NodeAnswer<U>> {
    let answer = |(name, result): (String, Result<T, admin::Error>)| match result {
        Ok(value) => (name, NodeAnswer::Answered(convert(value))),
        Err(error) => {
            let node = UnreachableNode { name: name.clone(), unreachable: error.to_string() };
            (name, NodeAnswer::Unreachable(node))
        }
    };
    results.into_iter().map(answer).collect()
}

impl ApiState {
    /// Returns the names of a region's members, or of all members. An unknown region is a 404.
    pub(super) fn members_of(&self, region: Option<&str>) -> Result<BTreeSet<String>, Problem> {
        let names: BTreeSet<String> = self.control.read(|log| {
            let members = log.nodes().members().values();
            let selected = members.filter(|node| region.is_none_or(|name| node.region == name));
            selected.map(|node| node.name.to_string()).collect()
        })?;
        match region.filter(|_| names.is_empty()) {
            Some(region) => Err(Problem::not_found(format!("no node is in a region {region:?}"))),
            None => Ok(names),
        }
    }
}
