//! Tests that webhooks, SIEMs and streams can subscribe to incidents, and miss none of their
//! escalations, merges and closings.

use crate::os::TcpStream;
use crate::os::thread::sleep;
use crate::support::cluster::Cluster;
use crate::support::http::API_PORT_OFFSET;
use crate::support::mock::MockService;
use crate::support::scenarios::deliveries::webhook;
use crate::support::scenarios::incidents::string;
use crate::support::session::Session;
use serde_json::{Value, json};
use std::io::{BufRead as _, BufReader, Write as _};
use std::time::Duration;

fn run_program(cluster: &Cluster, minute: u8, program: &str, arguments: &str) {
    let record = json!({
        "EventTime": format!("2026-01-05T00:{minute}:00Z"), "Hostname": "ws1",
        "Channel": "Microsoft-Windows-Sysmon/Operational", "EventID": 1, "User": "kim",
        "Image": format!(r"C:\Windows\System32\{program}"),
        "CommandLine": format!("{program} {arguments}"),
    });
    cluster.post_log(0, &record);
    cluster.settle();
}

/// Causes two findings that are Critical only as an attack chain.
fn steal_and_move(cluster: &Cluster) {
    run_program(cluster, 10, "reg.exe", r"save HKLM\SAM sam.hiv");
    run_program(cluster, 20, "cmd.exe", r"/c copy upd.exe \\dc1\ADMIN$\upd.exe");
}

/// Opens an incident about `host`, and returns its ID.
fn open_incident(cluster: &Cluster, host: &str) -> String {
    cluster.attack(host);
    cluster.settle();
    string(&cluster.get(0, &format!("/api/v1/incidents?q=host:{host}"))[0]["id"])
}

fn latest(service: &MockService) -> Value {
    serde_json::from_str(service.accepted().last().expect("no message")).unwrap()
}

/// Returns the types of a webhook's messages about one incident.
fn events(hook: &MockService, id: &str) -> Vec<Value> {
    let messages = hook.accepted().into_iter().map(|text| text.parse::<Value>().unwrap());
    let about = messages.filter(|message| message["data"]["id"] == id);
    about.map(|message| message["type"].clone()).collect()
}

struct IncidentStream {
    reader: BufReader<TcpStream>,
    position: String,
}

impl IncidentStream {
    fn open(cluster: &Cluster, node: u16, query: &str) -> Self {
        let port = cluster.port + node + API_PORT_OFFSET;
        let mut socket = TcpStream::connect(("127.0.0.1", port)).unwrap();
        let line = format!("GET /api/v1/events?topics=incident&{query} HTTP/1.1");
        write!(socket, "{line}\r\nHost: node\r\n{}\r\n\r\n", cluster.auth).unwrap();

        let mut reader = BufReader::new(socket);
        let mut status = String::new();
        reader.read_line(&mut status).unwrap();
        assert!(status.contains("200"), "{status}");
        Self { reader, position: String::new() }
    }

    /// Returns the next incident that is wanted. The stream must have no gaps.
    fn find(&mut self, is_wanted: impl Fn(&Value) -> bool) -> Value {
        // Pings use up this limit if the incident never comes.
        for line in (&mut self.reader).lines().take(200) {
            match line.unwrap().split_once(": ") {
                Some(("id", id)) => id.clone_into(&mut self.position),
                Some(("event", name)) => assert!(matches!(name, "incident" | "ping"), "{name}"),
                Some(("data", data)) if data != "{}" => {
                    let incident = data.parse().unwrap();
                    if is_wanted(&incident) {
                        return incident;
                    }
                }
                _ => {}
            }
        }
        panic!("the incident did not arrive");
    }
}

#[test]
fn attack_chain_reaches_only_the_subscribers_of_incidents_as_critical() {
    let cluster = Cluster::start();
    let [cases, findings, splunk] = [(); 3].map(|()| MockService::recorder());
    cluster.add(&format!("cases webhook http://{} --incidents --severity critical", cases.address));
    cluster.add(&format!("findings webhook http://{}", findings.address));
    let endpoint = format!("http://{}", splunk.address);
    let form = [
        ("name", "siem"),
        ("kind", "splunk"),
        ("endpoint", endpoint.as_str()),
        ("token", "t0ken"),
        ("query", "chain:* noise:false"),
        ("internal", "true"),
    ];
    Session::admin(&cluster).submit("subscribe", &form);
    let mut stream = IncidentStream::open(&cluster, 2, "q=chain:*&severity=critical");

    open_incident(&cluster, "bystander");
    steal_and_move(&cluster);

    let incident = &latest(&cases)["data"];
    assert!(incident["severity"] == "Critical" && incident["chains"][0].is_string(), "{incident}");
    assert_eq!(stream.find(|_| true)["chains"], incident["chains"]);
    let indexed = latest(&splunk);
    assert_eq!(indexed["sourcetype"], "watchfire:incident");
    assert_eq!(indexed["event"]["severity_id"], 5);
    assert_eq!(indexed["event"]["metadata"]["correlation_uid"], incident["id"]);
    assert_eq!(cases.count("bystander") + splunk.count("bystander"), 0);
    assert_eq!(findings.count("finding.created"), 3);
    assert_eq!(findings.count("\"incident.") + findings.count("critical"), 0);

    // The label takes back the chain, so the incident matches none of the filters any more.
    let id = string(&incident["id"]);
    cluster.run(&format!("incidents set {id} --status closed --reason false-positive"));
    cluster.settle();
    assert_eq!(latest(&cases)["type"], "incident.closed");
    assert_eq!(latest(&splunk)["event"]["status"], "Closed");
    stream.find(|incident| incident["chains"] == json!([]));
}

#[test]
fn merge_during_a_failover_is_delivered() {
    let cluster = Cluster::start();
    let older = open_incident(&cluster, "older");
    let hook = MockService::http(webhook);
    cluster.add(&format!("cases webhook http://{} --incidents", hook.address));
    let closings = MockService::recorder();
    let url = format!("http://{}", closings.address);
    cluster.add(&format!("closings webhook {url} --incidents --event incident.closed"));
    // A node can replay only from the time at which it was sure to have converged.
    sleep(Duration::from_secs(40));
    let sender = &cluster.json("notify list --output json")["targets"][0]["status"]["node"];
    let node = cluster.nodes.names().iter().position(|name| sender == name).unwrap() as u16;
    let mut stream = IncidentStream::open(&cluster, node, "entity=newer");

    let unchanged = open_incident(&cluster, "unchanged");
    let newer = open_incident(&cluster, "newer");
    assert_eq!(stream.find(|_| true)["id"], newer);
    assert!(events(&hook, &older).is_empty(), "it predates the channel");

    hook.set_broken(true);
    cluster.run(&format!("incidents merge {older} {newer}"));
    sleep(Duration::from_secs(3));
    cluster.nodes.kill(&string(sender));
    hook.set_broken(false);
    hook.wait_for("incident.merged");
    cluster.settle();

    assert_eq!(events(&hook, &newer), ["incident.created", "incident.merged"]);
    assert_eq!(events(&closings, &newer), ["incident.closed"]);
    assert_eq!(events(&hook, &older), ["incident.created"]);
    assert_eq!(events(&hook, &unchanged), ["incident.created"]);
    let query = format!("entity=newer&after={}", stream.position);
    let mut resumed = IncidentStream::open(&cluster, (node + 1) % 3, &query);
    assert_eq!(resumed.find(|incident| incident["merged_into"] == older)["id"], newer);

    cluster.run("notify replay cases --since 1h");
    cluster.settle();
    assert_eq!(events(&hook, &unchanged), ["incident.created", "incident.created"]);
}

#[test]
fn erased_incident_ends_at_its_subscribers_without_its_names() {
    let cluster = Cluster::start();
    let hook = MockService::recorder();
    cluster.add(&format!("cases webhook http://{} --incidents", hook.address));
    let mut stream = IncidentStream::open(&cluster, 2, "q=host:laptop7");
    let id = open_incident(&cluster, "laptop7");
    stream.find(|incident| incident["id"] == id);
    sleep(Duration::from_secs(5));

    cluster.run("privacy erase laptop7 --yes --force");
    cluster.settle();

    assert_eq!(events(&hook, &id), ["incident.created", "incident.closed"]);
    let streamed = stream.find(|incident| incident["status"] == "closed");
    for ended in [&latest(&hook)["data"], &streamed] {
        assert!(ended["id"] == id && ended["deleted"] == true, "{ended}");
        assert!(!ended.to_string().contains("laptop7"), "{ended}");
    }
}

#[test]
fn erased_name_that_only_a_filing_holds_leaves_the_stream() {
    let cluster = Cluster::start();
    let mut stream = IncidentStream::open(&cluster, 2, "");
    open_incident(&cluster, "bystander");
    stream.find(|_| true);
    steal_and_move(&cluster);
    sleep(Duration::from_secs(3));

    cluster.run("privacy erase kim --yes --force");
    cluster.settle();
    sleep(Duration::from_secs(3));

    let resumed = IncidentStream::open(&cluster, 2, &format!("after={}", stream.position));
    let mut lines = resumed.reader.lines().map(Result::unwrap);
    let first = lines.find(|line| line.starts_with("event: ") && line != "event: ping");
    assert_eq!(first.unwrap(), "event: lagged");
}

#[test]
fn subscription_that_could_not_work_is_refused() {
    let cluster = Cluster::start();
    let url = format!("http://{}", MockService::recorder().address);
    for (kind, options, reason) in [
        ("slack", "--incidents", "receive them already"),
        ("webhook", "--event incident.*", "need --incidents"),
        ("webhook", "--incidents --event finding.closed", "second channel"),
        ("webhook", "--query noise:false", "subscribe to incidents"),
        ("webhook", "--incidents --query relevance>50", "0 to 1"),
    ] {
        let output = cluster.notify(&format!("add wrong {kind} {url} --internal {options}"));
        assert!(output.contains(reason), "{output}");
    }
    let mixed = "GET /api/v1/events?topics=incident,finding";
    assert_eq!(cluster.request(0, mixed, &Value::Null).0, 400);
}
