//! Chaos experiments that people start on a node: what they may ask for, how far a run is, and what
//! came of it. [The host](crate::adapters::experiments) runs them in processes of their own.

use serde::{Deserialize, Serialize};
use serde_json::json;
use std::ops::RangeInclusive;
use utoipa::ToSchema;

/// Seeds of a run: as many as an hour of the virtual world has on one thread.
pub const SEEDS: RangeInclusive<u64> = 1..=10_000;

/// Minutes of a run. Who wants more has a machine for it, and the command line.
pub const MINUTES: RangeInclusive<u16> = 1..=60;

/// Runs that are kept: some weeks of a team that tries something every day.
pub const KEPT: usize = 50;

/// Bytes of their reports: as many as 50 runs have that all fail.
pub const KEPT_BYTES: u64 = 256 << 20;

/// A run has one of so many threads of a machine, and one at least; detection goes before it in any
/// case.
pub const SHARE: usize = 4;

/// Where a simulated cluster is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum World {
    /// Models of nodes, in virtual time.
    Virtual,
    /// The real parts of nodes, on simulated links and disks.
    InProcess,
}

impl World {
    /// Its name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Virtual => "virtual",
            Self::InProcess => "in-process",
        }
    }
}

/// An experiment that comes with the program.
#[derive(Clone, Debug, Serialize, ToSchema)]
pub struct Known {
    /// Its name.
    #[schema(example = "leader-loss")]
    pub name: String,
    /// What it is for.
    pub about: String,
    /// Where it can run, the usual first.
    pub worlds: Vec<World>,
}

/// What somebody wants to run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Wanted {
    /// The name of the experiment.
    #[schema(example = "leader-loss")]
    pub experiment: String,
    /// Where; without it, where it usually runs.
    pub world: Option<World>,
    /// The first seed.
    #[serde(default = "Wanted::first")]
    #[schema(minimum = 1, default = 1)]
    pub first: u64,
    /// How many seeds.
    #[serde(default = "Wanted::seeds")]
    #[schema(minimum = 1, maximum = 10_000, default = 100)]
    pub seeds: u64,
    /// After how many minutes it ends at the latest.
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

    /// One as it is proposed.
    pub fn usual(experiment: &str) -> Self {
        let (first, seeds, minutes) = (Self::first(), Self::seeds(), Self::minutes());
        Self { experiment: experiment.to_owned(), world: None, first, seeds, minutes }
    }

    /// Where it runs, and its seeds as the command line takes them.
    ///
    /// # Errors
    /// [`Error::Wrong`].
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

/// What did not hold.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct Broken {
    /// The invariant.
    #[schema(example = "R2")]
    pub invariant: String,
    /// What it says.
    pub says: String,
    /// Seconds into the run.
    pub seconds: f64,
    /// What happened instead.
    pub what: String,
}

/// A seed of which there is a report.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct Report {
    /// Which.
    pub seed: u64,
    /// `pass`, `fail` or `inconclusive`.
    pub verdict: String,
    /// What did not hold.
    pub broken: Option<Broken>,
    /// Why it says nothing, if it does.
    pub doubts: Vec<String>,
    /// What the latest replay said.
    #[serde(default)]
    pub replay: Option<String>,
}

/// How far a run is.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct Far {
    /// Seeds that passed.
    pub passed: u64,
    /// Seeds that broke an invariant.
    pub failed: u64,
    /// Seeds that say nothing.
    pub inconclusive: u64,
    /// What all of them say, once it is over.
    pub verdict: Option<String>,
    /// Reports of seeds that failed, the first that passed, and the first that says nothing.
    #[serde(default)]
    pub reports: Vec<Report>,
}

impl Far {
    /// What a line of `watchfire simulate run` says, if it does.
    pub fn read(line: &str) -> Option<Self> {
        let mut said: serde_json::Value = serde_json::from_str(line).ok()?;
        // To a program `reports` are the files, and here what they say.
        said["reports"] = said.get_mut("runs").map_or_else(|| json!([]), serde_json::Value::take);
        serde_json::from_value(said).ok()
    }

    /// Seeds that are done.
    pub const fn done(&self) -> u64 {
        self.passed + self.failed + self.inconclusive
    }
}

/// An experiment that somebody ran.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct Run {
    /// Its number on this node.
    pub number: u32,
    /// What was asked for.
    pub asked: Wanted,
    /// Who asked.
    pub by: String,
    /// When it began.
    pub began: String,
    /// Whether it still runs.
    pub running: bool,
    /// Why it ended before its last seed, if it did.
    pub cut: Option<String>,
    /// How far it is.
    pub far: Far,
}

/// Why something is not done.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// There is no such thing.
    #[error("{0}")]
    Unknown(String),
    /// It is asked for wrongly.
    #[error("{0}")]
    Wrong(String),
    /// One at a time: who watches one knows what slows what down.
    #[error("run {0} is under way on this node: wait for it, or stop it")]
    Busy(u32),
    /// The host cannot.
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
