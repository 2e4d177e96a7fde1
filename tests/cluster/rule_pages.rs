//! Tests of the Rules page on three nodes, through its forms and without script.

use crate::os::TcpStream;
use crate::support::cluster::Cluster;
use crate::support::http::{API_PORT_OFFSET, http_request};
use crate::support::logs::log_cleared;
use crate::support::session::{between, invite};
use crate::support::wait::until;
use serde_json::json;
use std::io::{self, Write as _};
use std::sync::atomic::{AtomicU32, Ordering};

pub const ID: &str = "79959faf-5a2c-4f5c-9d9b-a20fb8d1f30f";

const TITLE: &str = "Security event log cleared";

/// A user who is signed in at one node.
pub struct User {
    pub port: u16,
    pub cookie: String,
}

impl User {
    pub fn sign_in(cluster: &Cluster, node: u16, role: &str) -> Self {
        let link = invite(cluster.dir(), &format!("{role}-{node}"), role);
        let (port, link) =
            (cluster.port + node, json!({ "link": link.split_once('#').unwrap().1 }));
        cluster.settle();
        let (_, head, _) = http_request(port, "POST /api/v1/sessions", "X: 1", &link).unwrap();
        cluster.settle();
        Self { port, cookie: format!("Cookie: {}", between(&head, "set-cookie: ", ";")) }
    }

    /// Returns the status and the whole response.
    pub fn send(&self, line: &str, fields: &[(&str, &str)]) -> (u16, String) {
        let encode = |text: &str| text.bytes().map(|b| format!("%{b:02X}")).collect::<String>();
        let body: Vec<_> = fields.iter().map(|(k, v)| format!("{k}={}", encode(v))).collect();
        let body = body.join("&");
        let mut stream = TcpStream::connect(("127.0.0.1", self.port + API_PORT_OFFSET)).unwrap();
        let head = format!("{line} HTTP/1.1\r\nHost: node\r\nConnection: close\r\n{}", self.cookie);
        let kind = "Content-Type: application/x-www-form-urlencoded";
        write!(stream, "{head}\r\n{kind}\r\nContent-Length: {}\r\n\r\n{body}", body.len()).unwrap();
        let response = io::read_to_string(stream).unwrap();
        (response[9..12].parse().unwrap(), response)
    }

    pub fn wait_for(&self, path: &str, text: &str) -> String {
        until(&format!("{path} shows {text}"), || {
            Some(self.send(&format!("GET {path}"), &[]).1).filter(|page| page.contains(text))
        })
    }

    /// Submits the editor of the rule [`ID`].
    pub fn edit(&self, act: &str, fields: &[(&str, &str)]) -> (u16, String) {
        self.send(
            &format!("POST /rules?rule={ID}"),
            &[&[("id", ID), ("act", act)][..], fields].concat(),
        )
    }

    /// Presses a button of the rule [`ID`], and returns the token that undoes it.
    fn press(&self, act: &str, revision: &str) -> String {
        let fields = [("id", ID), ("act", act), ("revision", revision), ("back", "/rules")];
        let (status, response) = self.send("POST /do/rule", &fields);
        assert_eq!(status, 303, "{response}");
        between(&response, "done=", "\r").to_owned()
    }
}

/// Returns the rule's YAML and revision.
pub fn read_rule(cluster: &Cluster, node: u16) -> [String; 2] {
    let rule = cluster.get(node, &format!("/api/v1/rules/{ID}"));
    ["yaml", "revision"].map(|key| rule[key].as_str().unwrap_or_else(|| panic!("{rule}")).into())
}

/// Checks whether a new record with this event ID, sent to the last node, matches the rule.
#[track_caller]
fn assert_detection(cluster: &Cluster, event_id: u32, matches: bool) {
    static HOSTS: AtomicU32 = AtomicU32::new(0);

    cluster.settle();
    let host = format!("ws{}", HOSTS.fetch_add(1, Ordering::Relaxed));
    let mut record = log_cleared(&host, "2026-12-22T05:00:00Z");
    record["EventID"] = event_id.into();

    let (status, result) = cluster.request(2, "POST /api/threat/detect-realtime", &record);
    assert_eq!(status, 200, "{result}");
    assert_eq!(result["threats"].to_string().contains(TITLE), matches, "{result}");
}

#[test]
fn rule_edited_on_one_node_changes_detection_on_another() {
    let cluster = Cluster::start();
    let [ann, ben] = [0, 1].map(|node| User::sign_in(&cluster, node, "detection-engineer"));
    let [original, first] = read_rule(&cluster, 0);
    assert_detection(&cluster, 9102, false);

    for (from, to, error) in [
        ("condition: selection", "condition: missing", "missing"),
        ("EventID:", "EventID: [", "line"),
        (ID, "other", "keep `id: "),
    ] {
        let yaml = original.replace(from, to);
        let (status, page) = ann.edit("save", &[("revision", &first), ("yaml", &yaml)]);
        assert!(status == 422 && page.contains(&yaml.replace('>', "&gt;")), "{page}");
        assert!(between(&page, "Not saved", "</pre>").contains(error), "{page}");
    }
    let edited = original.replace("- 1102", "- 9102").replace('\n', "\r\n");
    assert_eq!(ann.edit("save", &[("revision", &first), ("yaml", &edited)]).0, 303);
    assert_detection(&cluster, 9102, true);
    assert_detection(&cluster, 1102, false);
    assert!(cluster.run("rules list --technique T1070.001").contains(&format!("{ID})  edited")));

    // Ben opened the editor before Ann saved.
    ben.wait_for("/rules?state=edited", TITLE);
    let his = original.replace("level: high", "level: low");
    let (status, page) = ben.edit("save", &[("revision", &first), ("yaml", &his)]);
    assert!(status == 409 && page.contains("level: low") && page.contains("- 9102"), "{page}");
    let [yaml, second] = read_rule(&cluster, 1);
    assert!(yaml.contains("level: high"), "{yaml}");

    ben.press("revert", &second);
    assert_detection(&cluster, 1102, true);
    assert_eq!(read_rule(&cluster, 1), [original, first]);
}

#[test]
fn mail_threats_are_covered_only_once_defender_reports() {
    let cluster = Cluster::start();
    let ann = User::sign_in(&cluster, 0, "detection-engineer");
    let send = |workload: &str, operation: &str| {
        let record = json!({
            "CreationTime": "2026-01-05T08:00:00", "Id": operation, "OrganizationId": "1",
            "RecordType": 28, "UserId": "ann@example.com", "Workload": workload,
            "Operation": operation,
        });
        std::fs::write(cluster.dir().join(operation), format!("{record}\n")).unwrap();
        cluster.run(&format!("send {operation}"));
    };

    send("Exchange", "MailItemsAccessed");
    let page = ann.wait_for("/rules?view=matrix", "\"T1114\" data-coverage=\"covered\"");
    assert!(page.contains("\"T1566\" data-coverage=\"no-logs\""), "{page}");

    send("ThreatIntelligence", "TIMailData");
    ann.wait_for("/rules?view=matrix", "\"T1566\" data-coverage=\"covered\"");
}

#[test]
fn disabled_rule_reports_again_after_undo() {
    let cluster = Cluster::start();
    let ann = User::sign_in(&cluster, 0, "detection-engineer");
    assert_detection(&cluster, 1102, true);
    cluster.settle();
    let listed = cluster.get(0, "/api/v1/findings");
    let findings = listed["threats"][0]["id"].as_str().unwrap();
    let label = json!({ "classification": "false_positive" });
    assert_eq!(cluster.request(0, &format!("PATCH /api/v1/findings/{findings}"), &label).0, 200);
    let page = ann.wait_for("/rules?q=security+cleared&sort=false-positives", "of 1 labelled");
    assert!(between(&page, &format!("rule-{ID}"), "</tr>").contains(">100% <"), "{page}");
    let page = ann.wait_for("/rules?view=matrix", "\"T1070\" data-coverage=\"covered\"");
    assert!(between(&page, "\"T1070\" data", "</li>").contains(" more: "), "{page}");
    // The Security log arrives, but not the events that show password guessing.
    assert!(page.contains("\"T1110\" data-coverage=\"no-logs\""), "{page}");
    assert!(page.contains("windows/security event 4"), "{page}");
    assert!(page.contains("\"T1595\" data-coverage=\"no-logs\""), "{page}");

    let token = ann.press("disable", "");
    assert_detection(&cluster, 1102, false);
    assert!(cluster.run("rules list --off").contains(TITLE));
    ann.wait_for("/rules?state=disabled", TITLE);
    assert_eq!(ann.send("POST /do/undo", &[("token", &token), ("back", "/rules")]).0, 303);
    assert_detection(&cluster, 1102, true);
}

#[test]
fn edit_of_added_rule_outlasts_an_update_of_its_source() {
    let cluster = Cluster::start();
    let rule = format!(
        "title: Site rule\nid: site-1\nlevel: high\nlogsource: {{product: windows}}\n{}",
        "detection:\n  selection: {EventID: 9102}\n  condition: selection\n"
    );
    std::fs::write(cluster.dir().join("site.yml"), rule).unwrap();
    cluster.run("rules add site.yml");
    cluster.settle();
    let path = "/api/v1/rules/site-1";
    let rule = cluster.get(1, path);
    assert_eq!(rule["source"], "site", "{rule}");
    let yaml = rule["yaml"].as_str().unwrap().replace("Site rule", &format!("{TITLE} here"));
    let change = json!({ "yaml": yaml, "revision": rule["revision"] });
    assert_eq!(cluster.request(1, &format!("PATCH {path}"), &change).0, 204);
    assert!(cluster.run("rules update").contains("Site rule keeps its edit"));
    assert_detection(&cluster, 9102, true);
    cluster.run("rules remove site");
    cluster.settle();
    assert!(cluster.get(0, "/api/v1/documents/rules.json")["edits"].is_null());
}
