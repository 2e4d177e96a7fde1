//! Tests the backup of a server that keeps running.

use crate::support::cluster::Cluster;
use crate::support::nodes::Layout;
use crate::support::queries::{entities, findings};
use crate::support::wait::until;
use std::fs;

#[test]
fn running_server_is_backed_up_and_restored() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    let name = &cluster.nodes.names()[0];
    let data = cluster.dir().join("watchfire-cluster").join(name);
    let config = format!("--config watchfire-cluster/{name}.toml");
    cluster.attack("before");
    cluster.settle();

    cluster.run(&format!("backup create {config} --out saved"));

    cluster.attack("after");
    cluster.settle();
    until("the node deletes its copies", || (!data.join("backup-staging").exists()).then_some(()));
    cluster.nodes.kill(name);
    fs::remove_dir_all(&data).unwrap();
    cluster.run(&format!("backup restore {config} --from saved"));
    cluster.nodes.start(name);
    cluster.wait_ready(0);
    cluster.attack("restored");
    cluster.settle();

    let found = findings(cluster.dir(), &[]);
    let mut hosts = entities(&found);
    hosts.sort_unstable();
    assert_eq!(hosts, ["before", "restored"]);
    assert_eq!(cluster.run("search EventID=1102|count").trim(), "2\n2 of 2 records matched");
}
