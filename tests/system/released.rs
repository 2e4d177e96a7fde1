//! Tests that the names which clients of earlier releases rely on still exist.

use crate::support::cluster::Cluster;

#[test]
fn groups_of_sources_have_their_counters() {
    let actors = Cluster::shared().run("actors --output json");

    for key in ["set_aside", "too_long", "messages"] {
        assert!(actors.contains(&format!("\"{key}\": 0")), "{key}");
    }
}
