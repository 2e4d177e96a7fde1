//! Chaos experiments: TOML files that specify the cluster, the faults to inject and the invariants
//! to check.
//!
//! Both worlds share one format. Every random choice in a run derives from the file and a seed,
//! which [`crate::plan`] expands into an explicit plan.

mod actor_pattern;
mod check;
mod fault;
mod kind;
mod stop;
mod target;
mod topology;
mod tuning;
mod units;
mod workload;

pub use actor_pattern::ActorPattern;
pub(crate) use actor_pattern::{declared_tree, event_detector};
pub use check::{
    CoverageGoal, InvariantConfig, LIVENESS_INVARIANTS, ProbeMode, SOMETIMES, SteadyState,
    SteadyStateProbe, Threshold,
};
pub use fault::{Direction, FaultOptions, PartitionShape, Trigger};
pub use kind::FaultKind;
use smart_default::SmartDefault;
pub use stop::{Limit, StopConditions};
pub(crate) use stop::{host_available_memory, parse_proc_bytes};
pub use target::{Role, Target};
pub use topology::{Link, Topology};
pub use tuning::Tuning;
pub use units::{DurationRange, MILLI, Micros, Rate, SECOND, ValueRange};
pub use workload::{OperationMix, Workload, WorkloadKind};

use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::time::Duration;

pub(crate) const FORMAT_VERSION: u32 = 1;

/// Maximum number of nodes in an experiment. A cluster of the largest supported size would exhaust
/// one machine's memory.
pub const MAX_NODES: usize = 64;

pub const MAX_DURATION: Duration = Duration::from_secs(24 * 3_600);

#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The file does not match the format. The message includes line and column.
    #[error("{0}")]
    Toml(#[from] toml::de::Error),
    #[error("{field}: {reason}")]
    Invalid { field: String, reason: String },
}

impl Error {
    pub(crate) fn invalid(field: impl Into<String>, reason: impl Into<String>) -> Self {
        Self::Invalid { field: field.into(), reason: reason.into() }
    }
}

/// The environment in which an experiment runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum WorldKind {
    /// Whole nodes on a simulated network and disk, in one process.
    #[default]
    InProcess,
    /// The real binary, in network namespaces.
    Processes,
    /// Each of the other worlds.
    All,
}

/// A range of seeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, SmartDefault)]
#[serde(deny_unknown_fields)]
pub struct SeedRange {
    #[default(1)]
    pub from: u64,
    #[default(10)]
    pub count: u64,
}

/// Swarm testing options: faults are chosen at random for each seed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SwarmConfig {
    /// Fault families to sample from. A seed enables each kind of fault with probability 0.5 (less
    /// for access faults).
    pub enable: Vec<FaultFamily>,
    /// Number of concurrent faults.
    #[serde(default = "SwarmConfig::intensity")]
    pub intensity: ValueRange<u32>,
    /// Whether to also randomize delays, batch sizes and limits inside nodes.
    #[serde(default)]
    pub buggify: bool,
    /// Whether to randomize the cluster size: 1 to 5 regions of up to 3 nodes.
    #[serde(default)]
    pub sizes: bool,
    /// Whether to scale each workload's rate by a random factor of 1, 1/2, 1/4 or 1/8.
    #[serde(default)]
    pub loads: bool,
}

impl SwarmConfig {
    const fn intensity() -> ValueRange<u32> {
        ValueRange { from: 1, to: 3 }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FaultFamily {
    Net,
    /// Process crashes, pauses and restarts.
    Process,
    Storage,
    Clock,
    /// Actor failures inside nodes.
    Actor,
    Membership,
    /// Load spikes and malformed input.
    Load,
    /// Authentication and message integrity.
    Access,
    Resource,
}

/// The reports to write in addition to the verdict.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, SmartDefault)]
#[serde(deny_unknown_fields, default)]
pub struct ReportConfig {
    /// Write an HTML report for each run that did not pass, and for the first that did.
    #[default(true)]
    pub html: bool,
    /// Write the same reports as replayable JSON.
    #[default(true)]
    pub json: bool,
    /// Additional artifacts for failed runs.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub on_fail: BTreeSet<OnFail>,
}

/// An artifact to write for a failed run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum OnFail {
    /// The smallest plan that still fails, as an experiment file.
    Shrink,
    /// The full journal, one event per line.
    Trace,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Experiment {
    pub format: u32,
    /// The experiment name, also used in report file names.
    pub name: String,
    /// A one-sentence description.
    #[serde(default)]
    pub about: String,
    /// The world to run in, unless overridden on the command line.
    #[serde(default)]
    pub world: WorldKind,
    #[serde(default)]
    pub seeds: SeedRange,
    /// Length of the safety phase, during which faults are injected.
    #[serde(with = "units::duration")]
    pub duration: Duration,
    /// Length of the subsequent liveness phase, during which a healthy core must make progress.
    #[serde(default = "Experiment::heal", with = "units::duration")]
    pub heal: Duration,
    #[serde(default)]
    pub core: HealthyCore,
    pub topology: Topology,
    /// Links between regions. Unlisted links have metro-area latency.
    #[serde(default, rename = "link")]
    pub links: Vec<Link>,
    #[serde(default, rename = "workload")]
    pub workloads: Vec<Workload>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub steady_state: SteadyState,
    /// Explicitly scheduled faults.
    #[serde(default, rename = "fault")]
    pub faults: Vec<FaultOptions>,
    /// Randomly generated faults.
    pub swarm: Option<SwarmConfig>,
    #[serde(default, skip_serializing_if = "StopConditions::is_never")]
    pub stop: StopConditions,
    #[serde(default, skip_serializing_if = "is_default")]
    pub invariants: InvariantConfig,
    #[serde(default, skip_serializing_if = "is_default")]
    pub report: ReportConfig,
    /// Overrides of node-internal parameters. A shrunk run records its randomized values here.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tuning: Option<Tuning>,
    /// Name of the injected bug to enable, in builds that include mutants.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mutant: Option<String>,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// The set of nodes that is healed for the liveness phase.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum HealthyCore {
    /// All nodes and links.
    #[default]
    All,
    /// A random majority of the voters and at least one node per region. The other nodes stay as
    /// they are.
    RandomMajority,
}

impl Experiment {
    /// Returns the default length of the liveness phase, for serde.
    const fn heal() -> Duration {
        Duration::from_secs(20)
    }

    /// Parses and validates an experiment file.
    pub fn parse(text: &str) -> Result<Self, Error> {
        let experiment: Self = toml::from_str(text)?;
        experiment.validate()?;
        Ok(experiment)
    }

    pub fn to_toml(&self) -> Result<String, toml::ser::Error> {
        toml::to_string(self)
    }

    /// Validates the constraints that the schema cannot express.
    pub fn validate(&self) -> Result<(), Error> {
        if self.format != FORMAT_VERSION {
            let reason = format!("unsupported version {}; expected {FORMAT_VERSION}", self.format);
            return Err(Error::invalid("format", reason));
        }

        let plain = |c: char| c.is_ascii_alphanumeric() || c == '-';
        if self.name.is_empty() || !self.name.chars().all(plain) {
            return Err(Error::invalid("name", "use only letters, digits and dashes"));
        }

        if self.duration.is_zero() || self.duration + self.heal > MAX_DURATION {
            let reason =
                format!("must be positive, and `duration` plus `heal` at most {MAX_DURATION:?}");
            return Err(Error::invalid("duration", reason));
        }

        self.topology.validate()?;
        for link in &self.links {
            link.validate(&self.topology)?;
        }
        for (at, workload) in self.workloads.iter().enumerate() {
            let field = format!("workload {}", at + 1);
            workload.validate(&field)?;
            if self.workloads.iter().any(|other| workload.kind.excludes(other.kind)) {
                let reason = "`containment` and `noise` cannot be combined with each other, \
                              or with `responses` or `attacks`";
                return Err(Error::invalid(format!("{field}.kind"), reason));
            }
        }
        self.invariants.validate()?;
        self.validate_faults()
    }

    /// Validates the faults in order, because each may refer only to earlier ones.
    fn validate_faults(&self) -> Result<(), Error> {
        let mut ids = BTreeSet::new();
        for (field, fault) in self.labelled_faults() {
            fault.validate(&field, &self.topology, &ids)?;
            if let Some(id) = &fault.id
                && !ids.insert(id.clone())
            {
                return Err(Error::invalid(format!("fault {id}"), "duplicate fault ID"));
            }
        }
        Ok(())
    }

    /// Returns the coverage goals that this experiment's world and workloads can reach.
    pub fn reachable_goals(&self) -> impl Iterator<Item = &'static CoverageGoal> {
        let has_workload = |kind| self.workloads.iter().any(|workload| workload.kind == kind);
        SOMETIMES.iter().filter(move |goal| {
            (goal.is_external || self.world != WorldKind::Processes)
                && goal.needs.is_none_or(has_workload)
        })
    }

    /// Describes the keys that belong to other kinds of faults, and therefore have no effect.
    pub fn warnings(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        for (field, fault) in self.labelled_faults() {
            let kind = fault.kind.name();
            let own = match fault.kind.keys() {
                [] => "it has no keys of its own".to_owned(),
                keys => format!("its keys are {}", keys.join(", ")),
            };
            for key in fault.ignored_keys() {
                warnings.push(format!("{field}: {kind} ignores `{key}`; {own}"));
            }
        }
        warnings
    }

    /// Returns each fault with the label by which messages refer to it.
    fn labelled_faults(&self) -> impl Iterator<Item = (String, &FaultOptions)> {
        self.faults.iter().enumerate().map(|(at, fault)| match &fault.id {
            Some(id) => (format!("fault {id}"), fault),
            None => (format!("fault {}", at + 1), fault),
        })
    }
}

/// Parses a signed duration such as `-30s` into microseconds.
pub fn signed_micros(text: &str) -> Option<i64> {
    units::parse_micros(text).ok()
}

#[cfg(test)]
mod tests;
