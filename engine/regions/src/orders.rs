//! Operator directives for whole regions. They are stored as control log flags, so they outlive
//! both the leader and the command that issued them.

use crate::agreement::Subject;
use crate::control_log::{Command, Settings};
use crate::placement::Situation;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};
use threat::Text;

/// The flag name prefix. It leaves 57 bytes for the region name; the control log rejects longer
/// ones.
const FLAG: &str = "region:";

/// Returns whether a flag with this name holds a directive.
pub fn is_flag(name: &str) -> bool {
    name.starts_with(FLAG)
}

/// An operator override for a region, in force until it is cleared.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Order {
    /// Moves all workloads off the region and assigns it no new ones, as for maintenance.
    Drain,
    /// Treats the region as failed, regardless of its observed health.
    Failover,
    /// Treats the region as partitioned: it counts as failed, and its nodes get no leases.
    Isolate,
}

impl Order {
    /// Returns the flag value.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Drain => "drain",
            Self::Failover => "failover",
            Self::Isolate => "isolate",
        }
    }

    /// Parses a flag value.
    pub fn of(word: &str) -> Option<Self> {
        [Self::Drain, Self::Failover, Self::Isolate].into_iter().find(|o| o.word() == word)
    }
}

impl Display for Order {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(self.word())
    }
}

/// Returns the active directives by region, skipping invalid flag values.
pub fn all(settings: &Settings) -> BTreeMap<Text, Order> {
    let flags = settings.flags().iter();
    let order = |(name, value): (&Text, &Text)| {
        Some((Text::from(name.strip_prefix(FLAG)?), Order::of(value)?))
    };
    flags.filter_map(order).collect()
}

/// Returns the command that sets or clears a region's directive.
pub fn command(region: &str, order: Option<Order>) -> Command {
    let name = Text::from(format!("{FLAG}{region}"));
    Command::SetFlag { name, value: order.map(|o| o.word().into()) }
}

/// Marks regions as draining or failed according to `directives`.
pub fn apply(orders: &BTreeMap<Text, Order>, situation: &mut Situation) {
    for (region, order) in orders {
        let subject = Subject::Region(region.clone());
        match order {
            Order::Drain => situation.draining.insert(subject),
            Order::Failover | Order::Isolate => situation.failed.insert(subject),
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_bench::Bench;

    #[test]
    fn orders_are_flags_and_come_back() {
        let mut bench = Bench::of(&[(1, "a"), (2, "b"), (3, "c"), (4, "d")]);
        bench.run(command("a", Some(Order::Drain)));
        bench.run(command("b", Some(Order::Failover)));
        bench.run(command("c", Some(Order::Isolate)));
        bench.run(Command::SetFlag { name: "region:d".into(), value: Some("what".into()) });
        bench.run(Command::SetFlag { name: "other".into(), value: Some("drain".into()) });
        let orders = all(bench.log.settings());
        assert_eq!(orders.len(), 3);
        let mut situation = Situation::default();
        apply(&orders, &mut situation);
        assert_eq!(situation.draining, [Subject::Region("a".into())].into());
        let failed = ["b", "c"].map(|r| Subject::Region(r.into()));
        assert_eq!(situation.failed, failed.into());
        bench.run(command("a", None));
        assert!(!all(bench.log.settings()).contains_key("a"));
    }
}
