//! Tests of removing members and revoking credentials.

use crate::support::cluster::Cluster;
use crate::support::queries::{all_status, leader};
use crate::support::wait::until;

#[test]
fn demoted_leader_hands_over_and_its_successor_can_be_removed() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    let first = leader(dir).unwrap();

    cluster.run(&format!("cluster demote {first}"));
    until("it is a learner", || (all_status(dir)[&first]["role"] == "learner").then_some(()));
    cluster.run(&format!("cluster promote {first}"));
    cluster.settle();

    let second = leader(dir).unwrap();
    cluster.run(&format!("cluster remove {second}"));
    cluster.nodes.kill(&second);
    cluster.settle();
    assert!(!cluster.run("cluster members").contains(&second));
}
