//! Tests of the Rules page on three nodes, through its forms and without script.

use crate::support::cluster::Cluster;
use crate::support::http::{API_PORT_OFFSET, http_request};
use crate::support::logs::log_cleared;
use crate::support::queries::items;
use crate::support::session::{between, invite};
use crate::support::wait::until;
use serde_json::{Value, json};
use std::io::{self, Write as _};
use std::net::TcpStream;
use std::sync::atomic::{AtomicU32, Ordering};

const ID: &str = "79959faf-5a2c-4f5c-9d9b-a20fb8d1f30f";
const TITLE: &str = "Security event log cleared";

/// A user who is signed in at one node.
struct User {
    port: u16,
    cookie: String,
}

impl User {
    fn sign_in(cluster: &Cluster, node: u16, role: &str) -> Self {
        let link = invite(cluster.dir(), &format!("{role}-{node}"), role);
        let (port, link) =
            (cluster.port + node, json!({ "link": link.split_once('#').unwrap().1 }));
        let (_, head, _) = until("the link is accepted", || {
            http_request(port, "POST /api/v1/sessions", "X: 1", &link).filter(|it| it.0 == 201)
        });
        Self { port, cookie: format!("Cookie: {}", between(&head, "set-cookie: ", ";")) }
    }

    /// Returns the status and the whole response.
    fn send(&self, line: &str, fields: &[(&str, &str)]) -> (u16, String) {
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

    fn wait_for(&self, path: &str, text: &str) -> String {
        until(&format!("{path} shows {text}"), || {
            Some(self.send(&format!("GET {path}"), &[]).1).filter(|page| page.contains(text))
        })
    }

    /// Submits the editor of the rule [`ID`].
    fn edit(&self, act: &str, fields: &[(&str, &str)]) -> (u16, String) {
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
fn read_rule(cluster: &Cluster, node: u16) -> [String; 2] {
    let rule = cluster.get(node, &format!("/api/v1/rules/{ID}"));
    ["yaml", "revision"].map(|key| rule[key].as_str().unwrap_or_else(|| panic!("{rule}")).into())
}

/// Waits until a new record with this event ID, sent to the last node, does or does not match.
fn wait_for_detection(cluster: &Cluster, event_id: u32, matches: bool) {
    static HOSTS: AtomicU32 = AtomicU32::new(0);
    until(&format!("event {event_id} matches: {matches}"), || {
        let host = format!("ws{}", HOSTS.fetch_add(1, Ordering::Relaxed));
        let mut record = log_cleared(&host, "2026-12-22T05:00:00Z");
        record["EventID"] = event_id.into();
        let (status, result) = cluster.request(2, "POST /api/threat/detect-realtime", &record);
        (status == 200 && result["threats"].to_string().contains(TITLE) == matches).then_some(())
    });
}

#[test]
fn rule_edited_on_one_node_changes_detection_on_another() {
    let cluster = Cluster::start();
    let [ann, ben] = [0, 1].map(|node| User::sign_in(&cluster, node, "detection-engineer"));
    let [original, first] = read_rule(&cluster, 0);
    wait_for_detection(&cluster, 9102, false);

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
    wait_for_detection(&cluster, 9102, true);
    wait_for_detection(&cluster, 1102, false);
    assert!(cluster.run("rules list --technique T1070.001").contains(&format!("{ID})  edited")));

    // Ben opened the editor before Ann saved.
    ben.wait_for("/rules?state=edited", TITLE);
    let his = original.replace("level: high", "level: low");
    let (status, page) = ben.edit("save", &[("revision", &first), ("yaml", &his)]);
    assert!(status == 409 && page.contains("level: low") && page.contains("- 9102"), "{page}");
    let [yaml, second] = read_rule(&cluster, 1);
    assert!(yaml.contains("level: high"), "{yaml}");

    ben.press("revert", &second);
    wait_for_detection(&cluster, 1102, true);
    assert_eq!(read_rule(&cluster, 1), [original, first]);
}

#[test]
fn disabled_rule_reports_again_after_undo() {
    let cluster = Cluster::start();
    let ann = User::sign_in(&cluster, 0, "detection-engineer");
    wait_for_detection(&cluster, 1102, true);
    let findings = until("the finding is listed", || {
        let all = cluster.get(0, "/api/v1/findings");
        let lists = all.as_object()?.values();
        lists.flat_map(items).find_map(|it| Some(it["id"].as_str()?.to_owned()))
    });
    let label = json!({ "classification": "false_positive" });
    assert_eq!(cluster.request(0, &format!("PATCH /api/v1/findings/{findings}"), &label).0, 200);
    let page = ann.wait_for("/rules?q=security+cleared&sort=false-positives", "of 1 labelled");
    assert!(between(&page, &format!("rule-{ID}"), "</tr>").contains(">100% <"), "{page}");
    let page = ann.wait_for("/rules?view=matrix", "\"T1070\" data-coverage=\"partial\"");
    // The Security log arrives, but not the events that show password guessing.
    assert!(page.contains("\"T1110\" data-coverage=\"no-logs\""), "{page}");
    assert!(page.contains("windows/security event 4"), "{page}");
    assert!(page.contains("\"T1595\" data-coverage=\"no-logs\""), "{page}");

    let token = ann.press("disable", "");
    wait_for_detection(&cluster, 1102, false);
    assert!(cluster.run("rules list --off").contains(TITLE));
    ann.wait_for("/rules?state=disabled", TITLE);
    assert_eq!(ann.send("POST /do/undo", &[("token", &token), ("back", "/rules")]).0, 303);
    wait_for_detection(&cluster, 1102, true);
}

#[test]
fn viewer_tests_rules_but_cannot_change_them() {
    let cluster = Cluster::start();
    let viewer = User::sign_in(&cluster, 1, "viewer");
    let [yaml, revision] = read_rule(&cluster, 1);
    let page = viewer.wait_for("/rules?rule=Security+event+log+cleared", "- 1102");
    assert!(page.contains("value=\"save\" disabled"), "{page}");
    viewer.wait_for("/rules?from=50", "51 to 100 of");

    let mut record = log_cleared("ws1", "2026-12-22T05:00:00Z");
    let test = |records: &str| viewer.edit("test", &[("yaml", &yaml), ("records", records)]);
    assert!(test(&record.to_string()).1.contains("Match: 1 of 1 record"));
    (record["EventID"], record["Note"]) = (json!(4616), json!("</textarea><script>"));
    let (status, page) = test(&record.to_string());
    assert!(status == 200 && page.contains("the record has 4616"), "{page}");
    assert!(page.contains("&lt;/textarea&gt;&lt;script&gt;"), "{page}");
    assert!(test("not a log").1.contains("Malformed record on line 1"));
    let (status, page) = test(&"x".repeat(200_000));
    assert!(status == 422 && page.contains("at most 128 KiB"));

    let changed = yaml.replace("1102", "1");
    assert_eq!(viewer.edit("save", &[("revision", &revision), ("yaml", &changed)]).0, 403);
    assert_eq!(viewer.send("POST /do/rule", &[("id", ID), ("act", "disable")]).0, 403);
    let tests = |rule: &str, body: Value| {
        let line = format!("POST /api/v1/rules/{rule}/tests");
        http_request(viewer.port, &line, &viewer.cookie, &body).unwrap()
    };
    assert_eq!(tests(ID, json!({ "records": "", "yaml": changed })).0, 403);

    // A correlation is tested with the rules that it counts.
    let timeout = "Dec 22 09:00:00 web1 sshd[9]: fatal: Timeout before authentication for \
                   203.0.113.9 port 50000\n";
    let correlation = "2f13f403-a015-449a-8f85-513dfd00d18e";
    let (_, _, result) = tests(correlation, json!({ "records": timeout.repeat(150) }));
    assert_eq!(result["counted"]["SSH authentication timeout"], 150, "{result}");
    assert_eq!(result["matches"], 1, "{result}");
    assert_eq!(cluster.get(1, "/api/v1/documents"), json!({}));
    assert!(!cluster.get(1, "/api/v1/findings").to_string().contains("ws1"));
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
    let path = "/api/v1/rules/site-1";
    let rule = cluster.get(1, path);
    assert_eq!(rule["source"], "site", "{rule}");
    let yaml = rule["yaml"].as_str().unwrap().replace("Site rule", &format!("{TITLE} here"));
    let change = json!({ "yaml": yaml, "revision": rule["revision"] });
    assert_eq!(cluster.request(1, &format!("PATCH {path}"), &change).0, 204);
    assert!(cluster.run("rules update").contains("Site rule keeps its edit"));
    wait_for_detection(&cluster, 9102, true);
    cluster.run("rules remove site");
    assert!(cluster.get(0, "/api/v1/documents/rules.json")["edits"].is_null());
}
