//! Tests that an attack by many sources yields one finding about its target and does not hide
//! other attacks.

use crate::support::command::output;
use crate::support::ports::reserve_ports;
use crate::support::queries::{entities, findings};
use crate::support::scenarios::floods::{EXPECTED, write_logs};
use crate::support::up::TestCluster;
use crate::support::wait::until;

#[test]
fn three_nodes_report_a_distributed_scan_as_one_finding() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    write_logs(dir);
    let _up = TestCluster::start(dir, reserve_ports(), &[]);
    output(dir, &["send", "conn.log"]);
    output(dir, &["send", "auth.log"]);
    for node in ["eu-1", "us-1", "ap-1"] {
        until("the node has both findings, with the whole scan", || {
            let found = findings(dir, &["--node", node]);
            let is_complete =
                found.iter().any(|finding| finding["verdicts"].as_u64() > Some(1_800));
            (is_complete && entities(&found) == EXPECTED).then_some(())
        });
    }
}
