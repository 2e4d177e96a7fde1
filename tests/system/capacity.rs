//! Tests the measurement of a node's capacity, which needs its real CPU time.

use crate::support::cluster::Cluster;
use crate::support::conn::Conn;
use crate::support::nodes::Layout;
use crate::support::queries::list_sites;
use crate::support::wait::until;

#[test]
fn busy_owner_measures_its_capacity() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    std::fs::write(cluster.dir().join("busy.log"), Conn::log(8, 0.2, false, 8_000)).unwrap();

    cluster.run("send busy.log");

    until("the owner has measured its capacity", || {
        (list_sites(cluster.dir())["nodes"]["eu-1"]["estimated"] == false).then_some(())
    });
}
