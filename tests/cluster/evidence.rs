//! Tests that every matched rule stays visible, and that every incident keeps its own host and
//! severity.

use crate::os::TcpStream;
use crate::os::tempdir;
use crate::support::command::output;
use crate::support::http::{API_PORT_OFFSET, http_request};
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::scenarios::evidence::{
    SUCCESS, assert_names_every_step, assert_separate, finding_id, write_logs,
};
use crate::support::session::admin_cookie;
use crate::support::wait::settle;
use serde_json::Value;
use std::io::{Read as _, Write as _};

fn console_page(port: u16, path: &str, session: &str) -> String {
    let mut stream = TcpStream::connect(("127.0.0.1", port + API_PORT_OFFSET)).unwrap();
    let head = format!("GET {path} HTTP/1.1\r\nHost: node\r\nConnection: close\r\n{session}");
    stream.write_all(format!("{head}\r\n\r\n").as_bytes()).unwrap();
    let mut page = String::new();
    stream.read_to_string(&mut page).unwrap();
    page
}

#[test]
fn three_nodes_show_every_rule_and_every_incident() {
    let temp = tempdir();
    let (dir, port) = (temp.path(), reserve_ports());
    write_logs(dir);
    let _nodes = NodeProcesses::launch(dir, port, Layout::THREE_REGIONS);
    let (session, cluster) =
        (admin_cookie(dir, port), ["--cluster", "watchfire-cluster/operator.toml"]);
    output(dir, &[&["rules", "add", "steps.yml"], &cluster[..]].concat());
    settle(dir);
    output(dir, &["send", "auth.log"]);
    output(dir, &["send", "windows.json"]);
    settle(dir);

    let get = |node, path: &str| {
        http_request(node, &format!("GET {path}"), &session, &Value::Null).unwrap()
    };
    for (node, name) in (port..).zip(["eu-1", "us-1", "ap-1"]) {
        let all = get(node, "/api/v1/incidents").2;
        assert_separate(&all);
        let (_, head, page) = get(node, "/api/v1/incidents?limit=5&offset=28");
        assert!(head.contains("x-total-count: 31"), "{head}");
        assert_eq!(page.as_array().unwrap().len(), 3);

        let id = finding_id(dir, "ws0", &["--node", name]);
        assert_names_every_step(&output(dir, &["findings", "show", &id, "--node", name]));
        let explanation = get(node, &format!("/api/v1/findings/{id}/explanation")).2;
        assert_names_every_step(&explanation["matched_rules"].to_string());
        assert_names_every_step(&console_page(node, &format!("/threats/{id}"), &session));
    }
    let id = finding_id(dir, "45.2.0.3", &[]);
    let page = console_page(port, &format!("/threats/{id}"), &session);
    assert!(page.contains(SUCCESS) && page.contains("Accepted password for root"), "{page}");
    assert!(console_page(port, "/", &session).contains("6 more in incidents"));
}
