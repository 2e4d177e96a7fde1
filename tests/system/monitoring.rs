//! Tests the log level, which applies to a whole process.

use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::wait::until;
use serde_json::json;

#[test]
fn log_level_changes_on_a_running_node() {
    let cluster = Cluster::start();
    let has_debug = |node| cluster.log(node).contains("DEBUG");
    let initial = cluster.json("cluster log-level --output json");
    let (status, changed) =
        cluster.request(0, "PUT /api/v1/members/us-1/log-level", &json!({ "level": "debug" }));
    assert!(status == 200 && changed["level"].as_str().unwrap().contains("debug"), "{changed}");
    cluster.run("actors restart eu-1 node/cluster/steward");
    until("the node logs the end of a session", || has_debug(1).then_some(()));
    assert!(!has_debug(2));
    assert_eq!(cluster.json("cluster log-level default --output json"), initial);
    let refused = run(cluster.dir(), &["cluster", "log-level", "dbug"]);
    assert!(
        !refused.status.success() && text(&refused.stdout).contains("invalid log level"),
        "{refused:?}"
    );
}
