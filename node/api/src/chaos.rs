//! Chaos experiments that people start on a node: what they may ask for, how far a run is, and what
//! came of it. [The host](crate::adapters::experiments) runs them in processes of their own.

use serde::{Deserialize, Serialize};
use serde_json::json;
use std::ops::RangeInclusive;
use utoipa::ToSchema;

/// The permitted seeds per run. The maximum takes about an hour on one thread in the virtual world.
pub const SEEDS: RangeInclusive<u64> = 1..=10_000;

/// The permitted time limits in minutes. Longer runs belong on a dedicated machine, using the CLI.
pub const MINUTES: RangeInclusive<u16> = 1..=60;

/// The number of runs retained: several weeks of daily use.
pub const KEPT: usize = 50;

/// The total size of retained reports: enough for 50 runs that all fail.
pub const KEPT_BYTES: u64 = 256 << 20;

/// A run gets one in this many of the machine's threads, and at least one. Detection always has
/// priority.
pub const SHARE: usize = 4;

/// The environment that a simulated cluster runs in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum World {
    /// Abstract models of nodes, in virtual time.
    Virtual,
    /// Real node components, on simulated links and disks.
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
pub struct Known {
    /// The experiment's name.
    #[schema(example = "leader-loss")]
    pub name: String,
    /// A description of the experiment.
    pub about: String,
    /// The worlds that the experiment supports. The first is the default.
    pub worlds: Vec<World>,
}

/// A request to run an experiment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Wanted {
    /// The name of the experiment.
    #[schema(example = "leader-loss")]
    pub experiment: String,
    /// The world to run in. Defaults to the experiment's first world.
    pub world: Option<World>,
    /// The first seed.
    #[serde(default = "Wanted::first")]
    #[schema(minimum = 1, default = 1)]
    pub first: u64,
    /// The number of seeds.
    #[serde(default = "Wanted::seeds")]
    #[schema(minimum = 1, maximum = 10_000, default = 100)]
    pub seeds: u64,
    /// The time limit in minutes.
    #[serde(default = "Wanted::minutes")]
    #[schema(minimum = 1, maximum = 60, default = 10)]
    pub minutes: u16,
}

impl Wanted {
    const fn first() -> u64 {
        1
    }

    const fn seeds() -> u64 {
        100
    }

    const fn minutes() -> u16 {
        10
    }

    /// Creates a request with default parameters.
    pub fn usual(experiment: &str) -> Self {
        let (first, seeds, minutes) = (Self::first(), Self::seeds(), Self::minutes());
        Self { experiment: experiment.to_owned(), world: None, first, seeds, minutes }
    }

    /// Validates the request. Returns the world and the seed range in CLI syntax.
    ///
    /// # Errors
    /// Returns [`Error::Invalid`] if the experiment, world or a parameter is not permitted.
    pub fn check(&self, known: &[Known]) -> Result<(World, String), Error> {
        let wrong = |what: String| Err(Error::Wrong(what));
        let Some(experiment) = known.iter().find(|known| known.name == self.experiment) else {
            return wrong(format!("experiment: there is none named {:?}", self.experiment));
        };
        let world = self.world.or(experiment.worlds.first().copied());
        let Some(world) = world.filter(|world| experiment.worlds.contains(world)) else {
            let names: Vec<_> = experiment.worlds.iter().map(|world| world.name()).collect();
            return wrong(format!("world: {} runs {}", self.experiment, names.join(" or ")));
        };
        if !SEEDS.contains(&self.seeds) {
            return wrong(format!("seeds: {} to {}", SEEDS.start(), SEEDS.end()));
        }
        if !MINUTES.contains(&self.minutes) {
            return wrong(format!("minutes: {} to {}", MINUTES.start(), MINUTES.end()));
        }
        match self.first.checked_add(self.seeds - 1) {
            Some(last) if self.first > 0 => Ok((world, format!("{}..{last}", self.first))),
            _ => wrong("first: a seed is a number from 1 on".into()),
        }
    }
}

/// An invariant violation.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct Broken {
    /// The invariant's ID.
    #[schema(example = "R2")]
    pub invariant: String,
    /// The statement of the invariant.
    pub says: String,
    /// The time of the violation, in seconds since the start of the run.
    pub seconds: f64,
    /// A description of the violation.
    pub what: String,
}

/// The report for one seed.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct Report {
    /// The seed.
    pub seed: u64,
    /// `pass`, `fail` or `inconclusive`.
    pub verdict: String,
    /// The invariant violation, if any.
    pub broken: Option<Broken>,
    /// The reasons for an inconclusive result.
    pub doubts: Vec<String>,
    /// The output of the latest replay.
    #[serde(default)]
    pub replay: Option<String>,
}

/// The progress of a run.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct Far {
    /// Seeds that passed.
    pub passed: u64,
    /// Seeds that broke an invariant.
    pub failed: u64,
    /// Seeds with an inconclusive result.
    pub inconclusive: u64,
    /// The overall verdict, once the run has finished.
    pub verdict: Option<String>,
    /// Reports for the failed seeds, the first passing seed and the first inconclusive one.
    #[serde(default)]
    pub reports: Vec<Report>,
}

impl Far {
    /// Parses a progress line printed by `watchfire simulate run`.
    pub fn read(line: &str) -> Option<Self> {
        let mut said: serde_json::Value = serde_json::from_str(line).ok()?;
        // In the CLI's output, `reports` lists file names and `runs` holds their content.
        said["reports"] = said.get_mut("runs").map_or_else(|| json!([]), serde_json::Value::take);
        serde_json::from_value(said).ok()
    }

    /// Returns the number of finished seeds.
    pub const fn done(&self) -> u64 {
        self.passed + self.failed + self.inconclusive
    }
}

/// A run of an experiment.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct Run {
    /// The run's number on this node.
    pub number: u32,
    /// The request that started the run.
    pub asked: Wanted,
    /// The user that started the run.
    pub by: String,
    /// The start time.
    pub began: String,
    /// Whether the run is in progress.
    pub running: bool,
    /// The reason that the run ended before its last seed, if it did.
    pub cut: Option<String>,
    /// The run's progress.
    pub far: Far,
}

/// An error from an experiment operation.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The run or report does not exist.
    #[error("{0}")]
    Unknown(String),
    /// The request is invalid.
    #[error("{0}")]
    Wrong(String),
    /// Another run is in progress. Runs are serialized so that any slowdown can be attributed.
    #[error("run {0} is under way on this node: wait for it, or stop it")]
    Busy(u32),
    /// A process or file operation failed on the host.
    #[error("{0}")]
    Host(String),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_asked_for_has_limits_that_are_told() {
        let known = |name: &str, worlds| Known { name: name.into(), about: String::new(), worlds };
        let all = [
            known("a", vec![World::Virtual, World::InProcess]),
            known("b", vec![World::InProcess]),
        ];
        let usual = Wanted::usual("a");
        assert_eq!(usual.check(&all).unwrap(), (World::Virtual, "1..100".into()));
        for (wrong, told) in [
            (Wanted::usual("c"), "none named"),
            (Wanted { world: Some(World::Virtual), ..Wanted::usual("b") }, "in-process"),
            (Wanted { seeds: 0, ..usual.clone() }, "1 to 10000"),
            (Wanted { seeds: 10_001, ..usual.clone() }, "1 to 10000"),
            (Wanted { minutes: 61, ..usual.clone() }, "1 to 60"),
            (Wanted { first: 0, ..usual.clone() }, "from 1 on"),
            (Wanted { first: u64::MAX, ..usual.clone() }, "from 1 on"),
        ] {
            let error = wrong.check(&all).unwrap_err().to_string();
            assert!(error.contains(told), "{error}");
        }
    }
}
