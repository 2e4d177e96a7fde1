//! The requests, progress and results of chaos experiments that users start on a node. The
//! [`ExperimentRunner`] runs them in separate processes.

mod adapters;

pub use adapters::runner::{ExperimentRunner, RunActivity};

use serde::{Deserialize, Serialize};
use serde_json::json;
use std::ops::RangeInclusive;
use utoipa::ToSchema;

/// The permitted seeds per run. The time limit usually ends a large batch first.
pub const SEEDS: RangeInclusive<u64> = 1..=10_000;

/// The permitted time limits in minutes. Longer runs belong on a dedicated machine, using the CLI.
pub const MINUTES: RangeInclusive<u16> = 1..=60;

/// The number of runs retained: several weeks of daily use.
pub const MAX_RETAINED_RUNS: usize = 50;

/// The total size of retained reports: enough for 50 runs that all fail.
pub const MAX_RETAINED_BYTES: u64 = 256 << 20;

/// A run gets one in this many of the machine's threads, and at least one. Detection always has
/// priority.
pub const THREAD_DIVISOR: usize = 4;

/// The environment that a simulated cluster runs in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum World {
    /// A model of the nodes. Only runs that an earlier release has stored have it.
    Virtual,
    /// Whole nodes, on simulated links and disks.
    InProcess,
}

impl World {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Virtual => "virtual",
            Self::InProcess => "in-process",
        }
    }
}

/// A built-in experiment.
#[derive(Clone, Debug, Serialize, ToSchema)]
pub struct ExperimentInfo {
    /// The experiment's name.
    #[schema(example = "leader-loss")]
    pub name: String,
    /// A description of the experiment.
    #[serde(rename = "about")]
    pub description: String,
    /// The simulation environments that the experiment supports.
    pub worlds: Vec<World>,
}

impl ExperimentInfo {
    pub fn new(name: String, description: String) -> Self {
        Self { name, description, worlds: vec![World::InProcess] }
    }
}

/// A request to run an experiment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ExperimentRequest {
    /// The name of the experiment.
    #[schema(example = "leader-loss")]
    pub experiment: String,
    /// The simulation environment. Defaults to `in-process`.
    pub world: Option<World>,
    /// The first random seed. Each seed produces one reproducible simulation.
    #[serde(default = "ExperimentRequest::default_first")]
    #[schema(minimum = 1, default = 1)]
    pub first: u64,
    /// The number of consecutive seeds to simulate.
    #[serde(default = "ExperimentRequest::default_seeds")]
    #[schema(minimum = 1, maximum = 10_000, default = 5)]
    pub seeds: u64,
    /// The time limit in minutes.
    #[serde(default = "ExperimentRequest::default_minutes")]
    #[schema(minimum = 1, maximum = 60, default = 10)]
    pub minutes: u16,
}

impl ExperimentRequest {
    const fn default_first() -> u64 {
        1
    }

    /// A seed takes up to a minute, so these fit the default time limit.
    const fn default_seeds() -> u64 {
        5
    }

    const fn default_minutes() -> u16 {
        10
    }

    pub fn with_defaults(experiment: &str) -> Self {
        Self {
            experiment: experiment.to_owned(),
            world: None,
            first: Self::default_first(),
            seeds: Self::default_seeds(),
            minutes: Self::default_minutes(),
        }
    }

    /// Validates the request, and returns its seed range in CLI syntax.
    pub fn validate(&self, available: &[ExperimentInfo]) -> Result<String, Error> {
        let invalid = |message: String| Err(Error::Invalid(message));
        if !available.iter().any(|info| info.name == self.experiment) {
            return invalid(format!("experiment {:?} not found", self.experiment));
        }
        if self.world.is_some_and(|world| world != World::InProcess) {
            return invalid("`world` must be in-process".into());
        }

        if !SEEDS.contains(&self.seeds) {
            return invalid(format!("`seeds` must be {} to {}", SEEDS.start(), SEEDS.end()));
        }
        if !MINUTES.contains(&self.minutes) {
            return invalid(format!("`minutes` must be {} to {}", MINUTES.start(), MINUTES.end()));
        }

        match self.first.checked_add(self.seeds - 1) {
            Some(last) if self.first > 0 => Ok(format!("{}..{last}", self.first)),
            _ => invalid("`first` must be at least 1, and the last seed below 2^64".into()),
        }
    }
}

/// An invariant violation.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct InvariantViolation {
    /// The invariant's ID.
    #[schema(example = "R2")]
    pub invariant: String,
    /// The statement of the invariant.
    #[serde(rename = "says")]
    pub statement: String,
    /// The time of the violation, in seconds since the start of the run.
    pub seconds: f64,
    /// A description of the violation.
    #[serde(rename = "what")]
    pub description: String,
}

domain::status_enum! {
    /// The result of one seed, or of all seeds of a run.
    pub enum ExperimentVerdict {
        Pass = "pass",
        Fail = "fail",
        Inconclusive = "inconclusive",
    }
}

/// The report for one seed.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct SeedReport {
    /// The seed.
    pub seed: u64,
    /// `pass`, `fail` or `inconclusive`.
    #[schema(value_type = String)]
    pub verdict: ExperimentVerdict,
    /// The invariant violation, if any.
    #[serde(rename = "broken")]
    pub violation: Option<InvariantViolation>,
    /// The reasons for an inconclusive result.
    pub doubts: Vec<String>,
    /// The output of the latest replay.
    #[serde(default)]
    pub replay: Option<String>,
}

/// The progress of a run.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct RunProgress {
    /// Seeds that passed.
    pub passed: u64,
    /// Seeds that broke an invariant.
    pub failed: u64,
    /// Seeds with an inconclusive result.
    pub inconclusive: u64,
    /// The overall verdict, once the run has finished.
    #[schema(value_type = Option<String>)]
    pub verdict: Option<ExperimentVerdict>,
    /// Reports for the failed seeds, the first passing seed and the first inconclusive one.
    #[serde(default)]
    pub reports: Vec<SeedReport>,
}

impl RunProgress {
    /// Parses a progress line printed by `watchfire simulate run`.
    pub fn parse(line: &str) -> Option<Self> {
        let mut value: serde_json::Value = serde_json::from_str(line).ok()?;
        // In the CLI's output, `reports` lists file names and `runs` holds their content.
        value["reports"] = value.get_mut("runs").map_or_else(|| json!([]), serde_json::Value::take);
        serde_json::from_value(value).ok()
    }

    pub const fn done(&self) -> u64 {
        self.passed + self.failed + self.inconclusive
    }
}

/// A run of an experiment.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct ExperimentRun {
    /// The run's number on this node.
    pub number: u32,
    /// The request that started the run.
    #[serde(rename = "asked")]
    pub request: ExperimentRequest,
    /// The user that started the run.
    pub by: String,
    /// The start time.
    #[serde(rename = "began")]
    pub started_at: String,
    /// Whether the run is in progress.
    pub running: bool,
    /// The reason that the run ended before its last seed, if it did.
    #[serde(rename = "cut")]
    pub abort_reason: Option<String>,
    /// The run's progress.
    #[serde(rename = "far")]
    pub progress: RunProgress,
}

/// An error from an experiment operation.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{0}")]
    Unknown(String),
    #[error("{0}")]
    Invalid(String),
    /// The run with this number is in progress. Only one runs at a time, so that it is clear which
    /// run is slowing the node down.
    #[error("run {0} is in progress on this node; wait for it or stop it")]
    Busy(u32),
    #[error("{0}")]
    Host(String),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stored_run_of_the_virtual_world_opens() {
        let stored = json!({
            "number": 1, "by": "ann", "began": "2027-01-09T10:00:00Z", "running": false,
            "asked": { "experiment": "leader-loss", "world": "virtual", "seeds": 100 },
            "far": { "passed": 100, "failed": 0, "inconclusive": 0, "not_modelled": ["TLS"] },
        });

        let run: ExperimentRun = serde_json::from_value(stored).unwrap();

        assert_eq!((run.request.world, run.progress.passed), (Some(World::Virtual), 100));
    }

    #[test]
    fn invalid_request_error_names_the_limit() {
        let all = [ExperimentInfo::new("a".into(), String::new())];
        let defaults = ExperimentRequest::with_defaults("a");
        assert_eq!(defaults.validate(&all).unwrap(), "1..5");
        for (invalid, expected) in [
            (ExperimentRequest::with_defaults("c"), "not found"),
            (ExperimentRequest { world: Some(World::Virtual), ..defaults.clone() }, "in-process"),
            (ExperimentRequest { seeds: 0, ..defaults.clone() }, "1 to 10000"),
            (ExperimentRequest { seeds: 10_001, ..defaults.clone() }, "1 to 10000"),
            (ExperimentRequest { minutes: 61, ..defaults.clone() }, "1 to 60"),
            (ExperimentRequest { first: 0, ..defaults.clone() }, "must be at least 1"),
            (ExperimentRequest { first: u64::MAX, ..defaults.clone() }, "must be at least 1"),
        ] {
            let error = invalid.validate(&all).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }
}
