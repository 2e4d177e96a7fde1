//! Operator directives for whole regions. They are stored as control log flags, so they outlive
//! both the leader and the command that issued them.

use crate::agreement::Subject;
use crate::control_log::{ClusterSettings, Command, REGION_FLAG_PREFIX};
use crate::placement::ClusterConditions;
use derive_more::Display;
use domain::Text;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// Returns the region whose directive a flag holds, if any.
pub fn flag_region(name: &str) -> Option<&str> {
    name.strip_prefix(REGION_FLAG_PREFIX)
}

/// An operator override for a region, in force until it is cleared.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema, Display,
)]
#[serde(rename_all = "snake_case")]
#[display("{}", self.as_str())]
pub enum RegionDirective {
    /// Moves all workloads off the region and assigns it no new ones, as for maintenance.
    Drain,
    /// Treats the region as failed, regardless of its observed health.
    Failover,
    /// Treats the region as partitioned: it counts as failed, and its nodes get no leases.
    Isolate,
}

impl RegionDirective {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Drain => "drain",
            Self::Failover => "failover",
            Self::Isolate => "isolate",
        }
    }

    pub fn parse(value: &str) -> Option<Self> {
        [Self::Drain, Self::Failover, Self::Isolate]
            .into_iter()
            .find(|directive| directive.as_str() == value)
    }
}

/// Returns the active directives by region, skipping invalid flag values.
pub fn all(settings: &ClusterSettings) -> BTreeMap<Text, RegionDirective> {
    let flags = settings.flags().iter();
    let directive = |(name, value): (&Text, &Text)| {
        Some((Text::from(flag_region(name)?), RegionDirective::parse(value)?))
    };
    flags.filter_map(directive).collect()
}

/// Returns the command that sets or clears a region's directive.
pub fn command(region: &str, directive: Option<RegionDirective>) -> Command {
    let name = Text::from(format!("{REGION_FLAG_PREFIX}{region}"));
    Command::SetFlag { name, value: directive.map(|directive| directive.as_str().into()) }
}

/// Marks regions as draining or failed according to `directives`.
pub fn apply(directives: &BTreeMap<Text, RegionDirective>, conditions: &mut ClusterConditions) {
    for (region, directive) in directives {
        let subjects = match directive {
            RegionDirective::Drain => &mut conditions.draining,
            RegionDirective::Failover | RegionDirective::Isolate => &mut conditions.failed,
        };
        subjects.insert(Subject::Region(region.clone()));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_bench::Bench;

    #[test]
    fn directives_round_trip_through_flags() {
        let mut bench = Bench::with_nodes(&[(1, "a"), (2, "b"), (3, "c"), (4, "d")]);
        bench.run(command("a", Some(RegionDirective::Drain)));
        bench.run(command("b", Some(RegionDirective::Failover)));
        bench.run(command("c", Some(RegionDirective::Isolate)));
        bench.run(Command::SetFlag { name: "region:d".into(), value: Some("what".into()) });
        bench.run(Command::SetFlag { name: "other".into(), value: Some("drain".into()) });
        let directives = all(bench.log.settings());
        assert_eq!(directives.len(), 3);
        let mut conditions = ClusterConditions::default();
        apply(&directives, &mut conditions);
        assert_eq!(conditions.draining, [Subject::Region("a".into())].into());
        let failed = ["b", "c"].map(|r| Subject::Region(r.into()));
        assert_eq!(conditions.failed, failed.into());
        bench.run(command("a", None));
        assert!(!all(bench.log.settings()).contains_key("a"));
    }
}
