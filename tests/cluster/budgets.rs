//! Tests that small requests cannot take large resources from a node.

use crate::support::command::try_run;
use crate::support::scenarios::archive::start_region;
use crate::support::scenarios::budgets::expensive_rule;

#[test]
fn backtest_of_several_expensive_rules_is_refused() {
    let cluster = start_region(1, "");
    let rules = ["A", "B", "C"].map(expensive_rule).join("---\n");
    std::fs::write(cluster.dir().join("rules.yml"), rules).unwrap();

    let refusal = try_run(cluster.dir(), &["rules", "backtest", "rules.yml"]).unwrap_err();

    assert!(refusal.contains("test fewer at once"), "{refusal}");
}
