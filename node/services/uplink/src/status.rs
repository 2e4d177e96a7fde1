//! The last known state of each edge node, which the control log holds as a flag.

use crate::EdgeToken;
use crate::protocol::EdgeHealth;
use coordination::control_log::AccessControl;
use coordination::flags::{Flag, Flags};
use coordination::roles::Role;
use domain::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use utoipa::ToSchema;

/// The time without a report after which an edge node counts as offline.
const OFFLINE_SECS: f64 = 300.0;

pub fn status_flag(name: &str) -> Flag<LastReport> {
    Flag::new(format!("edge.{name}"))
}

/// The value of an edge node's flag.
#[derive(Serialize, Deserialize)]
pub struct LastReport {
    pub at: Timestamp,
    pub health: EdgeHealth,
}

domain::status_enum! {
    /// Whether an edge node reports to the cluster.
    pub enum EdgeState {
        Invited = "invited",
        Online = "online",
        Offline = "offline",
    }
}

/// The state of an edge node.
#[derive(Clone, Debug, Serialize, ToSchema)]
pub struct EdgeStatus {
    /// The name of the edge node.
    pub name: String,
    /// `invited`, `online`, or `offline` after five minutes without a report.
    #[schema(value_type = String)]
    pub state: EdgeState,
    /// The time of its last report in RFC 3339, to within a minute.
    pub last_seen: Option<String>,
    #[serde(skip)]
    pub seen_at: Option<Timestamp>,
    /// The health in the last report.
    pub health: Option<EdgeHealth>,
}

/// Returns the edge nodes, which are the holders of keys with the role `edge`.
pub fn list(access: &AccessControl, flags: &impl Flags, now: Timestamp) -> Vec<EdgeStatus> {
    let keys = access.tokens().values().filter(|key| key.role == Role::Edge && now < key.until);
    // The key of an invitation has the edge node's name with a suffix. Both keys count as one node.
    let names: BTreeSet<&str> =
        keys.map(|key| key.name.trim_end_matches(EdgeToken::KEY_SUFFIX)).collect();
    names.into_iter().map(|name| edge_status(name, status_flag(name).get(flags), now)).collect()
}

fn edge_status(name: &str, last: Option<LastReport>, now: Timestamp) -> EdgeStatus {
    let seen_at = last.as_ref().map(|report| report.at);
    let state = match seen_at {
        None => EdgeState::Invited,
        Some(at) if now.since(at) < OFFLINE_SECS => EdgeState::Online,
        Some(_) => EdgeState::Offline,
    };

    EdgeStatus {
        name: name.to_owned(),
        state,
        last_seen: seen_at.map(formatting::time),
        seen_at,
        health: last.map(|report| report.health),
    }
}
