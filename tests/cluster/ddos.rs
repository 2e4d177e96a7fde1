//! Tests of flood detection. The floods exist only as log records.

use crate::os::tempdir;
use crate::support::command::{json, output};
use crate::support::nodes::{Layout, NODE_NAMES, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::findings;
use crate::support::scenarios::ddos::{busy_server, datagrams, titles};
use crate::support::wait::settle;
use serde_json::{Value, json};

#[test]
fn three_nodes_report_the_floods_that_detect_reports() {
    let temp = tempdir();
    let dir = temp.path();
    // The slow start of the second flood looks like a scan, and joins its incident.
    let other = |_| json!({ "id.resp_h": "10.0.7.1" });
    let log = busy_server().with(180..200, 20, |_| datagrams(4_000, 1_000));
    log.with(200..210, 5, other).with(210..220, 200, other).write(dir);
    let expected = [
        "SYN flood against 10.0.7.1: 200 packets/s (usually none)",
        "UDP flood against 10.0.0.80: 20,000 packets/s (usually at most 1,000)",
    ];
    assert_eq!(titles(&json(dir, &["detect", "conn.log", "--output=json"])["incidents"]), expected);
    let counts = |source: &[&str]| {
        let describe = |it: &Value| format!("{} {}", it["id"], it["verdicts"]);
        let mut all: Vec<_> = findings(dir, source).iter().map(describe).collect();
        all.sort_unstable();
        all
    };
    let alone = counts(&["--state"]);

    let _nodes = NodeProcesses::launch(dir, reserve_ports(), Layout::THREE_REGIONS);
    output(dir, &["send", "conn.log"]);
    settle(dir);
    for node in NODE_NAMES {
        let listed = json(dir, &["incidents", "list", "--output", "json", "--node", node]);
        assert_eq!(titles(&listed), expected, "{node}");
        assert_eq!(counts(&["--node", node]), alone, "{node}");
    }
}
