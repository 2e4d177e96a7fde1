//! Tests of triage in a region without a quorum, and of the audit log's entries.

use crate::os::TcpStream;
use crate::os::thread::sleep;
use crate::support::http::{API_PORT_OFFSET, http_request};
use crate::support::logs::log_cleared;
use crate::support::nodes::NODE_NAMES;
use crate::support::queries::items;
use crate::support::three_nodes::ThreeNodes;
use crate::support::wait::until;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::io::{Read as _, Write as _};
use std::time::Duration;

/// A user who is signed in at one node.
struct User {
    port: u16,
    cookie: String,
}

impl User {
    fn sign_in(world: &ThreeNodes, name: &str, node: u16) -> Self {
        let printed = world.operate(&format!("access invite {name} --role admin"));
        let link = printed.split_once("/sign-in#").unwrap().1.split_whitespace().next().unwrap();
        let (port, body) = (world.port + node, json!({ "link": link }));
        let (_, head, _) = until("the user signs in", || {
            http_request(port, "POST /api/v1/sessions", "Accept: */*", &body)
                .filter(|it| it.0 == 201)
        });
        let cookie = head.split_once("set-cookie: ").unwrap().1.split(';').next().unwrap();
        Self { port, cookie: format!("Cookie: {cookie}") }
    }

    #[track_caller]
    fn call(&self, method: &str, path: &str, body: &Value, expected: u16) -> Value {
        let line = format!("{method} /api/v1/{path}");
        let (status, _, body) = http_request(self.port, &line, &self.cookie, body).unwrap();
        assert_eq!(status, expected, "{line}: {body}");
        body
    }

    fn get(&self, path: &str) -> Option<Value> {
        let line = format!("GET /api/v1/{path}");
        let (status, _, body) = http_request(self.port, &line, &self.cookie, &Value::Null)?;
        (status == 200).then_some(body)
    }

    /// Requests a page or submits a form, and returns the whole response.
    fn browse(&self, line: &str, form: &str) -> String {
        let mut stream = TcpStream::connect(("127.0.0.1", self.port + API_PORT_OFFSET)).unwrap();
        let head = format!("{line} HTTP/1.1\r\nHost: node\r\nConnection: close\r\n{}", self.cookie);
        let kind = "Content-Type: application/x-www-form-urlencoded\r\nContent-Length:";
        write!(stream, "{head}\r\n{kind} {}\r\n\r\n{form}", form.len()).unwrap();
        let mut response = String::new();
        stream.read_to_string(&mut response).unwrap();
        response
    }

    /// Reports an attack on `host`, and returns the ID under which this node shows its incident.
    fn attack(&self, host: &str, hour: u8) -> String {
        self.call("POST", "logs", &log_cleared(host, &format!("2026-12-22T0{hour}:00:00Z")), 200);
        until("the incident is shown", || {
            let all = self.get("incidents")?;
            let found = items(&all).find(|it| it.to_string().contains(host))?;
            Some(found["id"].as_str()?.to_owned())
        })
    }

    fn comment(&self, id: &str, text: &str) {
        self.call("POST", &format!("incidents/{id}/comments"), &json!({ "text": text }), 201);
    }

    fn spooled(&self) -> Option<u64> {
        self.get("audit")?["spooled"].as_u64()
    }
}

/// Checks that the console and the API work on a detached node.
fn triage_while_detached(ben: &User, id: &str) {
    let incident =
        ben.call("PATCH", &format!("incidents/{id}"), &json!({ "assignee": "ben" }), 200);
    let finding = format!("findings/{}", incident["findings"][0].as_str().unwrap());
    ben.call("PATCH", &finding, &json!({ "status": "in-progress" }), 200);
    ben.call("PATCH", &finding, &json!({ "comment": "secret-refused" }), 422);
    let form = format!("incident={id}&act=comment&text=secret-console&back=/incidents/{id}");
    let response = ben.browse("POST /do/incident", &form);
    assert!(response.starts_with("HTTP/1.1 303"), "{response}");
    assert!(ben.browse(&format!("GET /incidents/{id}"), "").contains("secret-console"));
    for page in ["/", "/incidents"] {
        assert!(ben.browse(&format!("GET {page}"), "").contains(id), "{page}");
    }
    assert!(ben.browse("GET /audit", "").contains("7 entries are stored on this node"));
    assert!(ben.browse("GET /metrics", "").contains("watchfire_audit_spool_entries 7"));
}

#[test]
fn detached_region_triages_and_its_audit_entries_join_the_chain_once() {
    let (mut world, tap) = ThreeNodes::start_tapped();
    let (ann, ben) = (User::sign_in(&world, "ann", 0), User::sign_in(&world, "ben", 1));
    let shared = ann.attack("shared", 1);
    world.settle();

    // The node does not know of the cut yet. Its proposal waits in the link and arrives later.
    tap.isolate(Some("us-1"));
    ben.comment(&shared, "secret-first");
    until("us-1 is detached", || ben.get("health").filter(|it| it["detached"] == true));
    // Each side opens its own incident for the same host.
    let (inside, outside) = (ben.attack("both", 3), ann.attack("both", 2));
    assert_ne!(inside, outside);
    ben.comment(&inside, "secret-inside");
    ann.comment(&outside, "secret-outside");
    ann.comment(&shared, "secret-majority");
    ann.call("PATCH", &format!("incidents/{shared}"), &json!({ "assignee": "ann" }), 200);
    triage_while_detached(&ben, &shared);
    assert!(world.status()["us-1"].to_string().contains("audit spool holds 7 of 10000"));
    let refused = ben.call("PUT", "flags/cut", &json!({ "value": "1" }), 503);
    assert!(refused["detail"].as_str().unwrap().contains("not made"), "{refused}");

    let node = world.nodes.get_mut("us-1").unwrap();
    node.kill().and_then(|()| node.wait()).unwrap();
    world.run("us-1");
    until("us-1 serves incidents again", || {
        ben.get(&format!("incidents/{shared}")).filter(|it| it.to_string().contains("secret-first"))
    });
    assert_eq!(ben.spooled(), Some(8));
    ben.comment(&shared, "secret-restarted");

    let healed = platform::clock::wall().micros();
    tap.isolate(None);
    world.settle_all();
    for node in 0..3 {
        let user = User { port: world.port + node, cookie: ann.cookie.clone() };
        let incident = |id: &str| user.get(&format!("incidents/{id}")).unwrap();
        let assert_comments = |id: &str, comments: &[&str]| {
            let history = incident(id)["history"].to_string();
            for comment in comments {
                let count = history.matches(&format!("secret-{comment}")).count();
                assert_eq!(count, 1, "{comment} on node {node}: {history}");
            }
        };

        assert_comments(&shared, &["first", "majority", "console", "restarted"]);
        for id in [&inside, &outside] {
            assert_comments(id, &["inside", "outside"]);
        }
        assert_eq!(incident(&shared)["assignees"], json!(["ann", "ben"]));
        assert_eq!(incident(&inside)["id"], incident(&outside)["id"]);
    }
    assert_eq!(ben.spooled(), Some(0));
    check_chain(&world, &ann, healed);
}

fn check_chain(world: &ThreeNodes, user: &User, healed: i64) {
    let file = |node: &str| world.data(node).join("audit.jsonl");
    let comments = |text: &str| text.matches("/comments").count();
    for node in NODE_NAMES {
        let text = until("the node's file has all comments", || {
            std::fs::read_to_string(file(node)).ok().filter(|text| comments(text) >= 6)
        });
        assert!(comments(&text) == 6 && !text.contains("secret-"), "{text}");
        world.operate(&format!("audit verify --file {node}/audit.jsonl"));
    }
    let log = user.get("audit").unwrap();
    let is_offline =
        |it: &&Value| it["detail"].as_str().unwrap().starts_with("recorded offline on us-1: ");
    let offline: Vec<&Value> = items(&log["entries"]).filter(is_offline).collect();
    // The first entry has no note if its delayed proposal won.
    assert!((8..=9).contains(&offline.len()), "{log}");
    assert!(offline.iter().all(|it| it["who"] == "ben" && it["micros"].as_i64().unwrap() < healed));
    let distinct: BTreeSet<_> =
        offline.iter().map(|it| (it["micros"].as_i64(), it["detail"].as_str())).collect();
    assert_eq!(distinct.len(), offline.len());
    let printed = world.operate("audit");
    assert!(printed.contains("to ben (recorded offline on us-1)"), "{printed}");
    assert!(printed.contains("ben tried to set flag cut to 1, but was refused"), "{printed}");
    assert!(!printed.contains("ben set flag"), "{printed}");
}

#[test]
fn new_entries_do_not_queue_behind_the_spool() {
    let (world, tap) = ThreeNodes::start_tapped();
    let ben = User::sign_in(&world, "ben", 1);
    let id = ben.attack("web1", 1);
    world.settle();
    tap.isolate(Some("us-1"));
    until("us-1 is detached", || ben.get("health").filter(|health| health["detached"] == true));
    for _ in 0..100 {
        ben.call("PATCH", &format!("incidents/{id}"), &json!({ "assignee": "ben" }), 200);
    }

    tap.isolate(None);
    // `until` polls too rarely to catch the spool while it empties.
    let is_emptying = |_| {
        sleep(Duration::from_millis(2));
        ben.spooled().is_some_and(|entries| entries < 100)
    };
    assert!((0..15_000).any(is_emptying));
    ben.comment(&id, "meanwhile");
    assert!(ben.spooled() > Some(0), "the spool was already empty");

    world.settle_all();
    let log = ben.get("audit").unwrap();
    let is_comment = |entry: &&Value| entry.to_string().contains("/comments");
    let entry = items(&log["entries"]).find(is_comment).unwrap();
    assert!(!entry.to_string().contains("recorded offline"), "{entry}");
}

#[test]
fn each_request_reads_as_one_sentence_with_its_outcome() {
    let world = ThreeNodes::start();
    let ann = User::sign_in(&world, "ann", 0);
    let (id, other) = (ann.attack("first", 1), ann.attack("second", 1));
    let (path, none) = (format!("incidents/{id}"), Value::Null);
    ann.call("POST", "links", &json!({ "name": "ben", "role": "analyst" }), 201);
    ann.call("PATCH", &path, &json!({ "assignee": "nobody-such", "contained": "maybe" }), 422);
    ann.comment(&id, "secret");
    // The list of findings is too long for the entry.
    let findings = vec![ann.get(&path).unwrap()["findings"][0].clone(); 20];
    let close = json!({
        "findings": findings, "status": "closed", "reason": "false_positive", "assignee": "ann",
    });
    ann.call("PATCH", &path, &close, 200);
    ann.call("POST", &format!("{path}/aliases"), &json!({ "id": other }), 200);
    let approve = json!({ "answer": "approve", "reason": "known scanner" });
    ann.call("POST", "responses/r1/answers", &approve, 422);
    ann.call("DELETE", "sessions/current", &none, 204);

    let printed = world.operate("audit");
    let sentences: Vec<&str> = printed.lines().filter_map(|it| it.rsplit("  ").next()).collect();
    let refused = "but was refused (422 Unprocessable Entity)";
    let expected = [
        "ann signed in with link".to_owned(),
        "ann invited ben (role analyst, if the user is new)".into(),
        format!("ann tried to assign {id} to nobody-such, {refused}"),
        format!("ann commented on {id}"),
        format!("ann closed {id} as false positive and assigned it to ann"),
        format!("ann merged {id} and {other}"),
        format!("ann tried to approve a step of response r1, {refused} (reason: known scanner)"),
        "ann signed out".into(),
    ];
    let invitation = "me used the CLI to invite ann (role admin, if the user is new)";
    assert!(sentences[0].starts_with(invitation), "{printed}");
    assert_eq!(sentences[1..], expected.clone().map(|sentence| sentence + " (from 127.0.0.1)"));
    let page = User::sign_in(&world, "cy", 1).browse("GET /audit", "");
    assert!(page.contains(&expected[2][4..]) && !page.contains("assigned inc-"), "{page}");
}
