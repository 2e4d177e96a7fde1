//! Administrative operations, each a function with typed arguments, result and error. The CLI and
//! the HTTP API are thin layers over them. Most changes can be planned as a dry run first.
//!
//! The receiving node authorizes each request by the role in the caller's certificate
//! ([`cluster::fabric::Role`]) and audits changes under the certificate's name.

mod access;
pub mod actor_admin;
mod actors;
pub mod adapters;
pub mod api_config;
mod asking;
mod bundles;
pub mod config;
mod documents;
mod error;
mod exceptions;
mod findings;
mod flags;
mod forecasts;
mod health;
mod hours;
mod learning;
mod logs;
mod members;
pub mod node_health;
mod notify;
mod picture;
mod playbooks;
mod regions;
pub mod renewal;
mod responses;
mod sources;
mod status;
mod survey;
mod threats;
mod workloads;

pub use self::learning::Steering;
pub use access::{Made, Noted, find_pass, pass, set};
pub use asking::{Answers, Cluster, Node, operator};
pub use bundles::{BundleStep, Rollouts};
pub use documents::Documents;
pub use error::Error;
pub use exceptions::{EXPECTED, Effect, Excepted, USUAL_DAYS, now};
pub use findings::{Findings, MOST, ThreatChange, assignee, grouped, incidents, label_of};
pub use members::{Barred, MembershipChange, MembershipPlan};
pub use playbooks::Published;
pub use regions::{MovePlan, Moved, NodeInRegion, RegionStatus, RegionsStatus, WorkloadStatus};
pub use sources::Judged;
pub use status::MemberStatus;
pub use survey::{Says, Seat, Survey};
pub use threats::{ThreatList, changes};

pub use ::regions::control_log::access::Kind;

/// The outcome of a change that the control log committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The change was applied.
    Applied,
    /// The state already matched.
    Unchanged,
}
