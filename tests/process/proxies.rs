//! Tests that incidents name the client of a request, and not the proxy that relayed it.

use crate::support::command::json;
use crate::support::queries::items;
use serde_json::Value;

const CLIENT: &str = "203.0.113.9";

/// Analyzes the use of a web shell through `peer`. The client has forged the start of the header.
fn detect(peer: &str, options: &[&str]) -> Value {
    let request = |second: u32| {
        format!(
            "{peer} - - [05/Jan/2026:08:00:{second:02} +0000] \"GET /uploads/a.php?cmd=whoami \
             HTTP/1.1\" 200 12 \"-\" \"curl\" \"192.0.2.1, {CLIENT}\"\n"
        )
    };
    let temp = tempfile::tempdir().unwrap();
    std::fs::write(temp.path().join("access.log"), (0..30).map(request).collect::<String>())
        .unwrap();
    std::fs::write(temp.path().join("cdn.csv"), "network,zone\n198.51.100.0/24,proxy\n").unwrap();

    json(temp.path(), &[&["detect", "access.log", "--no-state", "--output=json"], options].concat())
}

fn actors(report: &Value) -> Vec<&str> {
    let actors = items(&report["incidents"]).flat_map(|incident| items(&incident["actors"]));
    actors.map(|actor| actor["name"].as_str().unwrap()).collect()
}

fn warns(report: &Value) -> bool {
    report["sources"][0]["problems"].to_string().contains("zone `proxy`")
}

#[test]
fn internal_load_balancer_is_trusted() {
    assert_eq!(actors(&detect("10.0.0.2", &[])), [CLIENT]);
}

#[test]
fn public_proxy_is_trusted_once_it_is_declared() {
    let undeclared = detect("198.51.100.7", &[]);
    assert_eq!(actors(&undeclared), ["198.51.100.7"]);
    assert!(warns(&undeclared), "{undeclared}");

    for option in [["--context", "cdn.csv"], ["--internal-networks", "198.51.100.0/24"]] {
        let declared = detect("198.51.100.7", &option);
        assert_eq!(actors(&declared), [CLIENT]);
        assert!(!warns(&declared), "{declared}");
    }
}
