//! Tests that an attack by many sources yields one finding about its target and does not hide
//! other attacks.

use crate::os::tempdir;
use crate::support::command::output;
use crate::support::nodes::{Layout, NODE_NAMES, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::{entities, findings};
use crate::support::scenarios::floods::{EXPECTED, write_logs};
use crate::support::wait::settle;

#[test]
fn three_nodes_report_a_distributed_scan_as_one_finding() {
    let temp = tempdir();
    let dir = temp.path();
    write_logs(dir);
    let _nodes = NodeProcesses::launch(dir, reserve_ports(), Layout::THREE_REGIONS);
    output(dir, &["send", "conn.log"]);
    output(dir, &["send", "auth.log"]);
    settle(dir);
    for node in NODE_NAMES {
        let found = findings(dir, &["--node", node]);
        assert_eq!(entities(&found), EXPECTED, "{node}");
        assert!(found.iter().any(|finding| finding["verdicts"].as_u64() > Some(1_800)), "{node}");
    }
}
