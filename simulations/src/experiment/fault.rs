//! Faults as written in an experiment file.
//!
//! To add a fault, add a [`FaultKind`] variant, add its options to [`FaultOptions`], and implement
//! it in each world that supports it.

use super::Error;
use super::actor_pattern::ActorPattern;
use super::kind::FaultKind;
use super::target::Target;
use super::topology::Topology;
use super::units::DurationRange;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The direction in which a link is cut.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Direction {
    #[default]
    Both,
    /// From the first side to the others.
    Out,
    /// From the others to the first side.
    In,
}

/// A partition layout whose sides are resolved when the fault starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum PartitionShape {
    /// The target against all others.
    Isolate,
    /// Two random halves.
    Halves,
    /// A random minority of the voters against all other nodes.
    MajorityMinority,
    /// Two halves that are connected only through one node.
    Bridge,
    /// Each node reaches only its neighbours on a ring.
    Ring,
}

/// A cluster event that triggers a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Trigger {
    Leader,
    Vote,
    /// A node started acting as the owner of a workload.
    Owner,
    Snapshot,
}

/// A fault as written in an experiment file. Ranges are sampled from the seed.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FaultOptions {
    /// The fault's name, for reports and for `after`.
    pub id: Option<String>,
    pub kind: FaultKind,
    /// Start time, relative to the start of the run.
    pub at: Option<DurationRange>,
    /// Instead of `at`: start when the fault with this ID starts.
    pub after: Option<String>,
    /// Additional delay before the start.
    pub plus: Option<DurationRange>,
    /// Instead of `at`: start whenever this event occurs. Requires `target = "subject"`.
    pub on: Option<Trigger>,
    /// Maximum number of times that `on` triggers the fault.
    pub times: Option<u32>,
    #[serde(rename = "for")]
    pub lasts: Option<DurationRange>,
    pub target: Option<Target>,
    /// The sides of a partition, each a list of regions or nodes joined by `+`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sides: Vec<String>,
    /// The layout of a partition, as an alternative to `sides`.
    pub shape: Option<PartitionShape>,
    #[serde(default, skip_serializing_if = "super::is_default")]
    pub direction: Direction,
    /// Delay before a terminated process restarts. If unset, it stays down.
    pub restart: Option<DurationRange>,
    /// Percentage of messages or actors affected, or of one CPU core left to the node.
    pub percent: Option<f64>,
    /// Latency added to messages or disk operations.
    pub delay: Option<DurationRange>,
    /// Size of a clock step, such as `-30s` or `2m`.
    pub by: Option<String>,
    /// Clock drift, in parts per million.
    pub ppm: Option<f64>,
    /// Multiplier for the client request rate.
    pub factor: Option<f64>,
    /// Time between state changes of a flapping link.
    pub period: Option<DurationRange>,
    /// Bandwidth limit, in kbit/s.
    pub kbit: Option<u64>,
    /// Memory limit per node, in MiB.
    pub mib: Option<u64>,
}

impl FaultOptions {
    /// Validates the fault. `known` holds the IDs of the faults that precede it in the file.
    pub(super) fn validate(
        &self,
        field: &str,
        topology: &Topology,
        known: &BTreeSet<String>,
    ) -> Result<(), Error> {
        let invalid = |reason: String| Err(Error::invalid(field, reason));
        let triggers = [self.at.is_some(), self.after.is_some(), self.on.is_some()];
        if triggers.iter().filter(|is_set| **is_set).count() != 1 {
            return invalid("set exactly one of `at`, `after` and `on`".into());
        }
        if let Some(after) = self.after.as_ref().filter(|id| !known.contains(*id)) {
            return invalid(format!("no fault `{after}` is defined earlier in the file"));
        }
        if self.on.is_some() != (self.target == Some(Target::Subject)) {
            return invalid("`on` and `target = \"subject\"` must be used together".into());
        }
        if self.kind.is_instant() == self.lasts.is_some() {
            let needs = if self.lasts.is_some() { "does not accept" } else { "needs" };
            return invalid(format!("{} {needs} a duration (the `for` key)", self.kind.name()));
        }

        self.check_options().or_else(&invalid)?;
        self.check_names(topology).or_else(invalid)
    }

    /// Returns the actors that this fault kills or hangs.
    pub(super) fn actors(&self) -> Option<ActorPattern<'_>> {
        match (self.kind, &self.target) {
            (FaultKind::ActorKill | FaultKind::ActorHang, Some(Target::Actor(pattern))) => {
                Some(ActorPattern::new(pattern))
            }
            _ => None,
        }
    }

    /// Returns the keys that are set although this kind of fault does not read them.
    pub(super) fn ignored_keys(&self) -> Vec<&'static str> {
        let keys = [
            // `on` requires this target for every kind.
            ("target", self.target.as_ref().is_some_and(|target| *target != Target::Subject)),
            ("sides", !self.sides.is_empty()),
            ("shape", self.shape.is_some()),
            ("direction", self.direction != Direction::Both),
            ("restart", self.restart.is_some()),
            ("percent", self.percent.is_some()),
            ("delay", self.delay.is_some()),
            ("by", self.by.is_some()),
            ("ppm", self.ppm.is_some()),
            ("factor", self.factor.is_some()),
            ("period", self.period.is_some()),
            ("kbit", self.kbit.is_some()),
            ("mib", self.mib.is_some()),
        ];
        let set = keys.into_iter().filter_map(|(key, is_set)| is_set.then_some(key));
        set.filter(|key| !self.kind.keys().contains(key)).collect()
    }

    fn check_options(&self) -> Result<(), String> {
        let need = |present: bool, reason: &str| {
            if present { Ok(()) } else { Err(format!("{} needs {reason}", self.kind.name())) }
        };
        let has_percent = self.percent.is_some_and(|percent| percent > 0.0 && percent <= 100.0);
        let targets_actors = matches!(self.target, Some(Target::Actor(_)));
        let need_nodes = || need(self.target.is_some() && !targets_actors, "a node `target`");

        match self.kind {
            FaultKind::Partition => {
                let has_sides = self.sides.len() > 1;
                // Either `sides` or `shape`, but not both. With neither, a `target` is cut off.
                let is_defined =
                    has_sides != self.shape.is_some() || (!has_sides && self.target.is_some());
                need(is_defined, "at least two `sides`, a `shape` or a `target`")?;
                let isolate = self.shape == Some(PartitionShape::Isolate);
                need(!isolate || self.target.is_some(), "a `target` to isolate")
            }
            FaultKind::Flap => need(self.period.is_some(), "a `period`"),
            FaultKind::Delay | FaultKind::DiskSlow => need(self.delay.is_some(), "a `delay`"),
            FaultKind::Loss | FaultKind::Duplicate | FaultKind::Reorder | FaultKind::Corrupt => {
                need(has_percent, "`percent` above 0 and at most 100")
            }
            FaultKind::CpuLimit => {
                // The kernel's minimum CPU quota is 1%.
                let valid = has_percent && self.percent >= Some(1.0);
                need(valid, "`percent` of one core, from 1 to 100").and(need_nodes())
            }
            FaultKind::Bandwidth => need(self.kbit > Some(0), "`kbit` (per second) above 0"),
            FaultKind::MemoryLimit => need(self.mib > Some(0), "`mib` above 0").and(need_nodes()),
            FaultKind::ActorKill | FaultKind::ActorHang => {
                need(targets_actors, "a `target` such as \"actor:node/edge/selector\"")
            }
            FaultKind::ClockStep => {
                let by = self.by.as_deref().ok_or("clock-step needs `by`")?;
                super::units::parse_micros(by).map(drop)
            }
            FaultKind::ClockDrift => need(
                self.ppm.is_some_and(|ppm| ppm.abs() <= 50_000.0),
                "`ppm` from -50000 to 50000",
            ),
            FaultKind::Burst => {
                need(self.factor.is_some_and(|factor| factor > 1.0), "a `factor` above 1")
            }
            FaultKind::BadInput | FaultKind::Reset | FaultKind::HalfOpen => Ok(()),
            FaultKind::Drain | FaultKind::BrokenModel => {
                need(matches!(self.target, Some(Target::Region(_))), "`target = \"region:..\"`")
            }
            FaultKind::Clog
            | FaultKind::Kill
            | FaultKind::Pause
            | FaultKind::PowerCut
            | FaultKind::DiskError
            | FaultKind::DiskFull
            | FaultKind::DiskRot
            | FaultKind::DiskLost
            | FaultKind::Intruders
            | FaultKind::NewCertificates
            | FaultKind::Upgrade
            | FaultKind::DoubleStart
            | FaultKind::Zombie => need_nodes(),
        }
    }

    fn check_names(&self, topology: &Topology) -> Result<(), String> {
        let is_region = |name: &str| topology.regions.contains_key(name);
        let is_node = |name: &str| {
            name.rsplit_once('-').is_some_and(|(prefix, number)| {
                let count = topology.regions.get(prefix).copied().unwrap_or_default();
                number.parse::<u32>().is_ok_and(|number| number >= 1 && number <= count)
            })
        };

        let regions = Vec::from_iter(topology.regions.keys().map(String::as_str)).join(", ");
        let nodes = topology.node_names().join(", ");

        // A side may be empty, for example "all other regions" in a single-region cluster.
        let sides = self.sides.iter().filter(|side| !side.is_empty());
        for name in sides.flat_map(|side| side.split('+')) {
            if !is_region(name) && !is_node(name) {
                return Err(format!(
                    "the topology has no region or node `{name}`; expected one of {regions}, \
                     {nodes}"
                ));
            }
        }

        match &self.target {
            Some(Target::Region(name)) if !is_region(name) => {
                Err(format!("no region `{name}`; expected one of {regions}"))
            }
            Some(Target::Node(name)) if !is_node(name) => {
                Err(format!("no node `{name}`; expected one of {nodes}"))
            }
            _ => self.actors().map_or(Ok(()), |actors| actors.check()),
        }
    }
}
