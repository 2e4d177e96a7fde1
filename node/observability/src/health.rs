//! The detailed health of a node, as its subsystems report it.

use crate::Stall;
use crate::calls::{CallStats, RecentCalls};
use flow_control::breaker::BreakerState;
use flow_control::tree::LifecycleStatus;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The state of a node's models, circuit breakers, dependencies and actors.
#[derive(Debug, Default, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct HealthDetails {
    /// The availability of each model on this node.
    pub models: Vec<ModelHealth>,
    /// The circuit breaker of each model in each shard.
    pub circuit_breakers: Vec<BreakerHealth>,
    /// The systems that this node depends on.
    pub dependencies: Vec<Dependency>,
    /// The input that waits on this node without verdicts.
    pub stalls: Vec<Stall>,
    /// The actors that are not up.
    pub impaired_actors: Vec<ImpairedActor>,
    /// The ongoing changes in the quality of the data that this node receives.
    pub data_quality: Vec<DataQualityIssue>,
    /// The fields that detection relies on and that some of the received events lack.
    pub missing_fields: Vec<MissingSourceField>,
}

impl HealthDetails {
    /// Returns whether everything that the node needs in order to analyze events is up.
    pub fn can_analyze(&self) -> bool {
        !self.impaired_actors.iter().any(|actor| actor.required)
    }

    /// Returns whether a part of the node, or something that it depends on, does not work.
    pub fn is_degraded(&self) -> bool {
        let is_impaired = |model: &ModelHealth| {
            !matches!(model.status, ModelStatus::Available | ModelStatus::Untrained)
        };
        !self.stalls.is_empty()
            || !self.impaired_actors.is_empty()
            || self.models.iter().any(is_impaired)
            || self
                .dependencies
                .iter()
                .any(|dependency| dependency.status == DependencyStatus::Down)
    }

    /// Adds a dependency, whose status follows from the last contact.
    pub fn add_dependency(&mut self, kind: DependencyKind, name: &str, contact: LastContact) {
        let (status, error) = match contact {
            LastContact::Never => (DependencyStatus::Unknown, None),
            LastContact::Succeeded => (DependencyStatus::Up, None),
            LastContact::Failed { reason } => (DependencyStatus::Down, Some(reason)),
        };
        let recent = RecentCalls::default();
        self.dependencies.push(Dependency { kind, name: name.to_owned(), status, error, recent });
    }

    /// Fills in the recent calls to the dependencies of one kind that have been added so far.
    pub fn add_calls(&mut self, kind: DependencyKind, calls: &CallStats) {
        for dependency in &mut self.dependencies {
            if dependency.kind == kind {
                dependency.recent = calls.recent(&dependency.name);
            }
        }
    }
}

/// The outcome of a node's last contact with a dependency.
#[derive(Debug)]
pub enum LastContact {
    Never,
    Succeeded,
    Failed { reason: String },
}

impl<E: std::fmt::Display> From<Option<Result<(), E>>> for LastContact {
    fn from(last_result: Option<Result<(), E>>) -> Self {
        match last_result {
            None => Self::Never,
            Some(Ok(())) => Self::Succeeded,
            Some(Err(error)) => Self::Failed { reason: error.to_string() },
        }
    }
}

/// The availability of one model.
#[derive(Debug, Serialize, ToSchema)]
pub struct ModelHealth {
    /// The name of the detector, such as `forest`.
    pub name: &'static str,
    /// Whether the model scores events in all shards.
    pub available: bool,
    /// The reason, if it does not.
    pub status: ModelStatus,
}

/// Whether a model scores events, or why not.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ModelStatus {
    /// It scores events.
    Available,
    /// The bundle in use has no such model, or there is no bundle yet.
    Untrained,
    /// An operator has turned it off.
    Disabled,
    /// Its actor is stopped, suspended or restarting in at least one shard.
    Down,
    /// Its circuit breaker is open in at least one shard.
    BreakerOpen,
}

/// The circuit breaker of one model in one shard.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct BreakerHealth {
    /// The name of the detector.
    pub model: &'static str,
    /// The number of the shard on this node.
    pub shard: usize,
    /// `closed`, `open` or `half_open`.
    #[schema(value_type = String)]
    pub state: BreakerState,
    /// The share of the calls of the last five seconds that failed, from 0 to 1.
    pub failure_rate: f64,
    /// The mean duration of those calls, in milliseconds.
    pub response_time: f64,
    /// The time of the last failed call.
    pub last_failure: Option<String>,
}

/// A system that a node depends on.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct Dependency {
    /// The kind of system.
    pub kind: DependencyKind,
    /// Its name.
    pub name: String,
    /// The result of the last contact.
    pub status: DependencyStatus,
    /// The error, if it is down.
    pub error: Option<String>,
    /// The contacts of the last 15 minutes.
    pub recent: RecentCalls,
}

/// A kind of dependency.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum DependencyKind {
    /// Another member of the cluster.
    Peer,
    /// A notification channel.
    Channel,
    /// A listener, or a stream, topic or bucket that the node reads.
    Stream,
    /// The OIDC issuer.
    IdentityProvider,
    /// A system on which playbooks act.
    Actuator,
}

/// The state of a dependency.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum DependencyStatus {
    /// The last contact succeeded.
    Up,
    /// The last contact failed.
    Down,
    /// This node has not contacted it. Health checks send no requests of their own.
    Unknown,
}

/// An actor that is not up.
#[derive(Debug, Serialize, ToSchema)]
pub struct ImpairedActor {
    /// The actor's path.
    pub path: String,
    /// Its status, such as `suspended` or `restarting`.
    #[schema(value_type = String)]
    pub status: LifecycleStatus,
    /// Whether the node needs it in order to analyze events.
    pub required: bool,
}

/// A field that some of a source's events lack.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct MissingSourceField {
    /// The name of the source.
    pub source: String,
    /// The kind of event, such as `flow`.
    pub class: String,
    /// The name of the field, such as `orig_bytes`.
    pub field: String,
    /// The number of events without the field.
    pub missing: u64,
    /// The number of events of this kind that the node has received from the source.
    pub events: u64,
}

/// An ongoing change in the quality of a source's records.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct DataQualityIssue {
    /// The name of the source.
    pub source: String,
    /// A description of the change.
    pub description: String,
}
