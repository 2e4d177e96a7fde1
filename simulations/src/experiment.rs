//! Chaos experiments: TOML files that specify the cluster, the faults to inject and the invariants
//! to check.
//!
//! All worlds share one format. Every random choice in a run derives from the file and a seed,
//! which [`crate::plan`] expands into an explicit plan.

mod check;
mod fault;
mod kind;
mod stop;
mod target;
mod topology;
mod units;
mod workload;

pub use check::{Bounds, Invariants, Mode, Probe, SteadyState};
pub use fault::{Direction, FaultOptions, Moment, Shape};
pub use kind::Kind;
pub use stop::{Limit, Stop};
pub(crate) use stop::{host_free, kibibytes};
pub use target::{Role, Target, matches};
pub use topology::{Link, Topology};
pub use units::{Rate, Span, Words};
pub use workload::{Mix, Workload, WorkloadKind};

use crate::plan::Tuning;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::time::Duration;

/// The supported file format version.
const FORMAT: u32 = 1;

/// Maximum number of nodes in an experiment. A cluster of the largest supported size would exhaust
/// one machine's memory.
pub const NODES: usize = 64;

/// Maximum simulated duration of a run.
pub const LONGEST: Duration = Duration::from_secs(24 * 3_600);

/// An error in an experiment file.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The file does not match the format. The message includes line and column.
    #[error("{0}")]
    Toml(#[from] toml::de::Error),
    /// A field has an invalid value.
    #[error("{field}: {what}")]
    Invalid {
        field: String,
        /// The problem and the accepted values.
        what: String,
    },
}

impl Error {
    pub(crate) fn of(field: impl Into<String>, what: impl Into<String>) -> Self {
        Self::Invalid { field: field.into(), what: what.into() }
    }
}

/// The environment in which an experiment runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum World {
    /// The engine's state machines, driven by one virtual-time event queue.
    Virtual,
    /// Real node components on a simulated network and disk, in one process.
    InProcess,
    /// The real binary, in network namespaces.
    Processes,
    /// Each of the other worlds.
    All,
}

/// A range of seeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Seeds {
    pub from: u64,
    pub count: u64,
}

impl Default for Seeds {
    fn default() -> Self {
        Self { from: 1, count: 100 }
    }
}

/// Swarm testing options: faults are chosen at random for each seed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Swarm {
    /// Fault families to sample from. A seed enables each kind of fault with probability 0.5 (less
    /// for access faults).
    pub enable: Vec<Family>,
    /// Number of concurrent faults.
    #[serde(default = "Swarm::intensity")]
    pub intensity: Words<u32>,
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

impl Swarm {
    const fn intensity() -> Words<u32> {
        Words { from: 1, to: 3 }
    }
}

/// A family of faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Family {
    /// Network faults.
    Net,
    /// Process crashes, pauses and restarts.
    Process,
    /// Disk faults.
    Storage,
    /// Clock steps and drift.
    Clock,
    /// Actor failures inside nodes.
    Actor,
    /// Membership changes.
    Membership,
    /// Load spikes and malformed input.
    Load,
    /// Authentication and message integrity.
    Access,
    /// CPU and memory limits.
    Resource,
}

impl Family {
    pub const ALL: [Self; 9] = [
        Self::Net,
        Self::Process,
        Self::Storage,
        Self::Clock,
        Self::Actor,
        Self::Membership,
        Self::Load,
        Self::Access,
        Self::Resource,
    ];
}

/// The reports to write in addition to the verdict.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Reports {
    /// Write an HTML report for each run that did not pass, and for the first that did.
    pub html: bool,
    /// Write the same reports as replayable JSON.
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

impl Default for Reports {
    fn default() -> Self {
        Self { html: true, json: true, on_fail: BTreeSet::new() }
    }
}

/// A parsed experiment file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Experiment {
    /// The file format version. Must be [`FORMAT_VERSION`].
    pub format: u32,
    /// The experiment name, also used in report file names.
    pub name: String,
    /// A one-sentence description.
    #[serde(default)]
    pub about: String,
    /// The world to run in, unless overridden on the command line.
    #[serde(default = "Experiment::world")]
    pub world: World,
    #[serde(default)]
    pub seeds: Seeds,
    /// Length of the safety phase, during which faults are injected.
    #[serde(with = "units::duration")]
    pub duration: Duration,
    /// Length of the subsequent liveness phase, during which a healthy core must make progress.
    #[serde(default = "Experiment::heal", with = "units::duration")]
    pub heal: Duration,
    /// The nodes that are healed for the liveness phase.
    #[serde(default)]
    pub core: Core,
    pub topology: Topology,
    /// Links between regions. Unlisted links have metro-area latency.
    #[serde(default, rename = "link")]
    pub links: Vec<Link>,
    #[serde(default, rename = "workload")]
    pub workloads: Vec<Workload>,
    /// Conditions that must hold before the first fault.
    #[serde(default, skip_serializing_if = "is_usual")]
    pub steady_state: SteadyState,
    /// Explicitly scheduled faults.
    #[serde(default, rename = "fault")]
    pub faults: Vec<FaultOptions>,
    /// Randomly generated faults.
    pub swarm: Option<Swarm>,
    /// Limits that abort the experiment.
    #[serde(default, skip_serializing_if = "Stop::is_never")]
    pub stop: Stop,
    #[serde(default, skip_serializing_if = "is_usual")]
    pub invariants: Invariants,
    #[serde(default, skip_serializing_if = "is_usual")]
    pub report: Reports,
    /// Overrides of node-internal parameters. A shrunk run records its randomized values here.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tuning: Option<Tuning>,
    /// Name of the injected bug to enable, in builds that include mutants.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mutant: Option<String>,
}

fn is_usual<T: Default + PartialEq>(said: &T) -> bool {
    *said == T::default()
}

/// The set of nodes that is healed for the liveness phase.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Core {
    /// All nodes and links.
    #[default]
    All,
    /// A random majority of the voters and at least one node per region. The other nodes stay as
    /// they are.
    RandomMajority,
}

impl Experiment {
    const fn world() -> World {
        World::Virtual
    }

    const fn heal() -> Duration {
        Duration::from_secs(20)
    }

    /// Parses and validates an experiment file.
    ///
    /// # Errors
    /// Returns [`Error::Toml`] with the position, or [`Error::Invalid`] with the field.
    pub fn parse(text: &str) -> Result<Self, Error> {
        let experiment: Self = toml::from_str(text)?;
        experiment.check()?;
        Ok(experiment)
    }

    /// Serializes the experiment to TOML that [`Self::parse`] accepts.
    ///
    /// # Errors
    /// Fails if a value cannot be represented in TOML.
    pub fn text(&self) -> Result<String, String> {
        toml::to_string(self).map_err(|error| error.to_string())
    }

    /// Validates the constraints that the schema cannot express.
    ///
    /// # Errors
    /// Returns [`Error::Invalid`] for the first violated constraint.
    pub fn check(&self) -> Result<(), Error> {
        if self.format != FORMAT {
            let what =
                format!("{} is not known to this version, which reads {FORMAT}", self.format);
            return Err(Error::of("format", what));
        }
        let plain = |c: char| c.is_ascii_alphanumeric() || c == '-';
        if self.name.is_empty() || !self.name.chars().all(plain) {
            return Err(Error::of("name", "letters, digits and dashes: it names files"));
        }
        if self.duration.is_zero() || self.duration + self.heal > LONGEST {
            let what = format!("with `heal` more than nothing and at most {LONGEST:?}");
            return Err(Error::of("duration", what));
        }
        self.topology.check()?;
        for link in &self.links {
            link.check(&self.topology)?;
        }
        for (at, workload) in self.workloads.iter().enumerate() {
            workload.check(&format!("workload {}", at + 1))?;
        }
        self.invariants.check()?;
        let mut ids = BTreeSet::new();
        for (at, fault) in self.faults.iter().enumerate() {
            let field = fault.id.clone().unwrap_or_else(|| format!("{}", at + 1));
            fault.check(&format!("fault {field}"), &self.topology, &ids)?;
            if let Some(id) = &fault.id
                && !ids.insert(id.clone())
            {
                return Err(Error::of(format!("fault {id}"), "there is another of this id"));
            }
        }
        Ok(())
    }
}

/// Parses a signed duration such as `-30s` into microseconds.
pub fn signed_micros(text: &str) -> Option<i64> {
    units::micros(text).ok()
}

#[cfg(test)]
mod tests;
