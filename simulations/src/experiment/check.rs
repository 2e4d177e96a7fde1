//! Conditions that an experiment checks: steady-state probes, liveness bounds and coverage goals.

use super::{Error, WorkloadKind, units};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::str::FromStr;
use std::time::Duration;

/// The IDs of the invariants that have a time bound, which an experiment may override.
pub const LIVENESS_INVARIANTS: &[&str] =
    &["R2", "R7", "C3", "C4", "C5", "I1", "I2", "O2", "D1", "D2", "T1", "A2", "P2", "P3", "X2"];

/// A situation that some run should reach for the results to be meaningful.
#[derive(Debug)]
pub struct CoverageGoal {
    pub id: &'static str,
    pub description: &'static str,
    /// The workload without which it cannot occur.
    pub(super) needs: Option<WorkloadKind>,
    /// Whether it can be observed from outside a process.
    pub(crate) is_external: bool,
}

impl CoverageGoal {
    const fn new(id: &'static str, description: &'static str) -> Self {
        Self { id, description, needs: None, is_external: false }
    }

    const fn external(self) -> Self {
        Self { is_external: true, ..self }
    }

    const fn with(self, workload: WorkloadKind) -> Self {
        Self { needs: Some(workload), ..self }
    }
}

pub const SOMETIMES: &[CoverageGoal] = &[
    CoverageGoal::new("leader-changed", "the leader changed").external(),
    CoverageGoal::new("split-vote", "an election ended without a leader").external(),
    CoverageGoal::new("stale-owner-refused", "an action by a workload's former owner was rejected"),
    CoverageGoal::new("lease-lapsed", "a workload's owner stopped because its lease expired"),
    CoverageGoal::new("snapshot-installed", "a lagging node installed a snapshot"),
    CoverageGoal::new("supervisor-escalated", "a supervisor escalated, and its node restarted"),
    CoverageGoal::new("disk-error-ended-node", "a node exited after a disk failure").external(),
    CoverageGoal::new("rules-decided", "detection fell back to rules").with(WorkloadKind::Ingest),
    CoverageGoal::new("outcome-unknown", "a user had to confirm an action's outcome")
        .with(WorkloadKind::Responses),
    CoverageGoal::new("run-taken-over", "another node took over a playbook run")
        .with(WorkloadKind::Responses),
    CoverageGoal::new("detected-while-detached", "a node that was cut off flagged an attack")
        .with(WorkloadKind::Ingest),
    CoverageGoal::new("responded-while-detached", "a region that was cut off blocked an attack")
        .with(WorkloadKind::Containment),
];

/// The period over which a probe is evaluated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ProbeMode {
    /// Until the first fault.
    Edge,
    /// For the whole run.
    Continuous,
}

/// A steady-state check on one metric, such as `verdict_gap_max < 2s`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SteadyStateProbe {
    pub id: String,
    pub mode: ProbeMode,
    pub check: Threshold,
}

/// A metric and its exclusive upper bound.
#[derive(Clone, Debug, PartialEq)]
pub struct Threshold {
    /// One of `Threshold::MEASURES`.
    pub measure: String,
    /// The bound, in microseconds or percent.
    pub below: f64,
}

impl Threshold {
    /// The longest time without a verdict, the acknowledgement latencies of events and of commands,
    /// the percentage of operations that failed or have an unknown outcome, the longest time until
    /// an attack is flagged, and the time from healing until all nodes have each other's findings.
    pub(crate) const MEASURES: [&str; 15] = [
        "verdict_gap_max",
        "verdict_latency_p99",
        "command_latency_p99",
        "failed_share",
        "detection_delay_max",
        "convergence_time",
        "ingest_failed_share",
        "search_failed_share",
        "api_failed_share",
        "notification_missed_share",
        "notification_delay_p50",
        "notification_delay_p99",
        "memory_growth_share",
        "disk_growth_share",
        "thread_growth_share",
    ];
}

impl FromStr for Threshold {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (measure, below) = text
            .split_once('<')
            .ok_or_else(|| format!("invalid check `{text}`; example: verdict_gap_max < 2s"))?;
        let measure = measure.trim();
        if !Self::MEASURES.contains(&measure) {
            return Err(format!(
                "unknown metric `{measure}`; expected one of {}",
                Self::MEASURES.join(", ")
            ));
        }

        let below = below.trim();
        let below = if measure.ends_with("_share") {
            let percent = below.strip_suffix('%').and_then(|number| number.parse().ok());
            percent.ok_or_else(|| format!("`{below}` is not a percentage, such as 1%"))?
        } else {
            units::parse(below)?.as_micros() as f64
        };
        Ok(Self { measure: measure.into(), below })
    }
}

impl std::fmt::Display for Threshold {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if self.measure.ends_with("_share") {
            write!(f, "{} < {}%", self.measure, self.below)
        } else {
            let below = units::format(Duration::from_micros(self.below as u64));
            write!(f, "{} < {below}", self.measure)
        }
    }
}

units::serde_as_text!(Threshold);

/// Conditions that must hold before the first fault. Otherwise the run is inconclusive.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SteadyState {
    #[serde(default)]
    pub probes: Vec<SteadyStateProbe>,
}

/// Invariant settings of an experiment. Safety invariants are always checked.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct InvariantConfig {
    /// Overrides of the default liveness bounds, by invariant ID.
    #[serde(default)]
    pub liveness: BTreeMap<String, String>,
    /// Coverage goals that at least one seed must reach. Otherwise the campaign is inconclusive.
    #[serde(default)]
    pub sometimes: Vec<String>,
}

impl InvariantConfig {
    /// Returns this experiment's bound for invariant `id`, or `default` if it sets none.
    pub fn bound(&self, id: &str, default: Duration) -> Duration {
        let configured = self.liveness.get(id).and_then(|text| units::parse(text).ok());
        configured.unwrap_or(default)
    }

    pub(super) fn validate(&self) -> Result<(), Error> {
        for (id, bound) in &self.liveness {
            if !LIVENESS_INVARIANTS.contains(&id.as_str()) {
                let all = LIVENESS_INVARIANTS.join(", ");
                let reason = format!("`{id}` takes no time limit; only these invariants do: {all}");
                return Err(Error::invalid("invariants.liveness", reason));
            }
            units::parse(bound)
                .map_err(|reason| Error::invalid(format!("invariants.{id}"), reason))?;
        }

        for goal in &self.sometimes {
            if !SOMETIMES.iter().any(|known| known.id == goal) {
                let all = Vec::from_iter(SOMETIMES.iter().map(|known| known.id)).join(", ");
                let reason = format!("unknown goal `{goal}`; expected one of {all}");
                return Err(Error::invalid("invariants.sometimes", reason));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn threshold_needs_the_unit_of_its_metric() {
        for text in ["failed_share < 1%", "verdict_gap_max < 2s"] {
            assert_eq!(text.parse::<Threshold>().unwrap().to_string(), text);
        }
        for text in ["failed_share < 2s", "verdict_gap_max < 5%"] {
            assert!(text.parse::<Threshold>().is_err(), "{text}");
        }
    }
}
