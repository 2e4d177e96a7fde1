//! Tests the collectors of cloud services, from their settings to an incident and its containment.

mod records;
mod servers;

use crate::containment::providers::{self, Provider};
use crate::os::thread::sleep;
use crate::stories::{only_incident, verdict};
use crate::support::cluster::Cluster;
use crate::support::command::{json, try_run};
use crate::support::nodes::{Layout, NODE_NAMES};
use crate::support::queries::{items, warnings};
use crate::support::scenarios::archive::{lose_unwritten, search};
use crate::support::session::{Session, between};
use crate::support::three_nodes::ThreeNodes;
use crate::support::wait::until;
use domain::Timestamp;
use platform::clock::wall;
use records::{Step, VICTIM, record};
use serde_json::{Value, json};
use servers::{SECRET, Server, Vendor};
use std::fs;
use std::time::Duration;

const VENDORS: [Vendor; 6] = [
    Vendor::Microsoft365,
    Vendor::Entra,
    Vendor::Okta,
    Vendor::GoogleWorkspace,
    Vendor::Github,
    Vendor::Sqs,
];

/// A test server and everything that it has been given.
struct Service {
    vendor: Vendor,
    server: Server,
    records: Vec<Value>,
}

impl Service {
    fn start(vendor: Vendor) -> Self {
        Self { vendor, server: Server::start(vendor), records: Vec::new() }
    }

    /// Adds a record that becomes available after each of the `delays`, in seconds.
    fn add(&mut self, step: Step, time: Timestamp, delays: &[f64]) {
        let time = Timestamp::from_micros(time.secs() * 1_000_000);
        let (log, record) = record(self.vendor, step, self.records.len(), time);
        for delay in delays {
            self.server.publish((log, record.clone()), time, *delay);
        }
        self.records.push(record);
    }

    /// Adds password guessing from `start` on, which succeeds and is followed by tampering.
    fn add_takeover(&mut self, start: Timestamp) {
        for number in 0..15 {
            self.add(Step::FailedLogon, start.plus_secs(f64::from(number) * 4.0), &[0.0]);
        }
        self.add(Step::Logon, start.plus_secs(64.0), &[0.0]);
        self.add(Step::Tampering, start.plus_secs(90.0), &[0.0]);
    }

    /// Returns the arguments of the command that adds its collector.
    fn command(&self) -> Vec<String> {
        let (kind, settings) = self.server.settings();
        let options =
            settings.iter().map(|(name, value)| format!("--{}={value}", name.replace('_', "-")));
        let start = ["collectors", "add", kind, "--internal", "--every", "5s"];
        start.map(str::to_owned).into_iter().chain(options).collect()
    }

    fn connect(&self, cluster: &Cluster, options: &[&str]) -> Result<String, String> {
        let command = self.command();
        let arguments: Vec<&str> = command.iter().map(String::as_str).collect();
        try_run(cluster.dir(), &[&arguments, options].concat())
    }
}

fn single_node() -> Cluster {
    Cluster::start_in(Layout::one_region(1), |_| {})
}

fn archived(cluster: &Cluster) -> u64 {
    cluster.json("search * --since 30d --output json")["matched"].as_u64().unwrap_or_default()
}

/// Delivers a backlog and further records while the collector's node is killed and cut off.
fn delivers_once_through_faults(vendor: Vendor) {
    let (mut world, tap) = ThreeNodes::start_tapped();
    let mut service = Service::start(vendor);
    let start = wall();
    for number in 0..2_400 {
        service.add(Step::Work, start.plus_secs(f64::from(number) / 10.0 - 300.0), &[0.0]);
    }
    service.add_takeover(start.plus_secs(-200.0));
    for number in 0..600 {
        // S3 repeats whole objects instead of records.
        let delays: &[f64] = match number % 7 {
            0 => &[45.0],
            1 if vendor != Vendor::Sqs => &[0.0, 30.0],
            _ => &[0.0],
        };
        service.add(Step::Work, start.plus_secs(f64::from(number) / 4.0), delays);
    }

    // Without waiting for its test, the first fault comes in the middle of the backlog.
    let mut command = service.command();
    command.extend(["--site", "us", "--cluster", "operator.toml"].map(str::to_owned));
    let mut adding = crate::support::command::watchfire(world.dir()).args(command).spawn().unwrap();
    for round in 0..6 {
        let owner = until("the site has an owner", || {
            let owner = &world.json("site list")["sites"]["us"]["owner"];
            NODE_NAMES.into_iter().find(|name| owner == name)
        });
        let served = service.server.state().served;
        let wanted = if round == 0 { 2_400 } else { served + 1 };
        service.add(Step::Work, wall(), &[0.0]);
        while service.server.state().served < wanted {
            assert!(wall().since(start) < 1_800.0, "nothing is read in round {round}");
            sleep(Duration::from_millis(2));
        }
        sleep(Duration::from_millis(round * 3));

        if round % 3 == 2 {
            tap.isolate(Some(owner));
            sleep(Duration::from_secs(25));
            tap.isolate(None);
        } else {
            world.nodes.get_mut(owner).unwrap().kill().unwrap();
            world.nodes.get_mut(owner).unwrap().wait().unwrap();
            sleep(Duration::from_secs(if round % 3 == 0 { 20 } else { 1 }));
            world.run(owner);
            world.wait_ready(owner);
        }
    }
    adding.wait().unwrap();

    // A message of SQS that was received before a kill returns after five minutes.
    let total = service.records.len() as u64;
    let count = || world.json("search * --since 1d")["matched"].as_u64();
    while count() < Some(total) || wall().since(start) < 240.0 {
        assert!(wall().since(start) < 1_800.0, "{:?} of {total}", count());
        sleep(Duration::from_secs(10));
    }
    world.settle_all();
    assert_eq!(count(), Some(total));
    let query = ["search", "* | stats dc(vendor.record_id)", "--since", "1d", "--output", "csv"];
    let distinct = world.try_operate(&query).unwrap();
    assert!(distinct.contains(&total.to_string()), "{distinct}");

    let lines: String = service.records.iter().map(|record| format!("{record}\n")).collect();
    fs::write(world.dir().join("all.json"), lines).unwrap();
    let alone = json(world.dir(), &["detect", "all.json", "--no-state", "--output=json"]);
    let listed = world.json("incidents list");
    let verdicts = |incidents| {
        let mut all: Vec<_> = items(incidents).map(verdict).collect();
        all.sort_by_key(|[title, ..]| title.as_str());
        all
    };
    assert!(!verdicts(&listed).is_empty());
    assert_eq!(verdicts(&listed), verdicts(&alone["incidents"]));
}

#[test]
fn microsoft_365_is_delivered_once_through_faults() {
    delivers_once_through_faults(Vendor::Microsoft365);
}

#[test]
fn entra_is_delivered_once_through_faults() {
    delivers_once_through_faults(Vendor::Entra);
}

#[test]
fn okta_is_delivered_once_through_faults() {
    delivers_once_through_faults(Vendor::Okta);
}

#[test]
fn google_workspace_is_delivered_once_through_faults() {
    delivers_once_through_faults(Vendor::GoogleWorkspace);
}

#[test]
fn github_is_delivered_once_through_faults() {
    delivers_once_through_faults(Vendor::Github);
}

#[test]
fn sqs_is_delivered_once_through_faults() {
    delivers_once_through_faults(Vendor::Sqs);
}

#[test]
fn test_names_the_missing_permission_and_never_a_secret() {
    let cluster = single_node();
    let permissions = [
        "ActivityFeed.Read",
        "AuditLog.Read.All",
        "read-only administrator",
        "admin.reports.audit.readonly",
        "read:audit_log",
        "sqs:ReceiveMessage",
    ];
    for (vendor, permission) in VENDORS.into_iter().zip(permissions) {
        let service = Service::start(vendor);
        let (name, _) = service.server.settings();
        service.server.state().lacks_permission = true;
        let error = service.connect(&cluster, &[]).unwrap_err();
        assert!(error.contains("cannot read the log") && error.contains(permission), "{error}");
        until("the list has the problem", || {
            cluster.run("collectors list").contains(permission).then_some(())
        });
        assert!(warnings(cluster.dir()).contains(permission));

        service.server.state().lacks_permission = false;
        until("the test passes", || try_run(cluster.dir(), &["collectors", "test", name]).ok());
        until("the warning ends", || (!warnings(cluster.dir()).contains(permission)).then_some(()));
        cluster.run(&format!("collectors remove {name}"));
    }

    let mut command = Service::start(Vendor::Entra).command();
    command.iter_mut().for_each(|argument| *argument = argument.replace(SECRET, "wrong-secret"));
    let arguments: Vec<&str> = command.iter().map(String::as_str).collect();
    let error = try_run(cluster.dir(), &arguments).unwrap_err();
    assert!(error.contains("may have expired") && !error.contains("wrong-secret"), "{error}");
    assert!(!(cluster.run("audit") + &cluster.log(0)).contains("wrong-secret"));
}

#[test]
fn record_that_is_an_hour_late_is_found_by_a_sweep() {
    let cluster = single_node();
    let mut service = Service::start(Vendor::Github);
    service.add(Step::Work, wall().plus_secs(-3_600.0), &[0.0]);
    service.add(Step::Work, wall().plus_secs(-3_600.0), &[3_700.0]);
    service.connect(&cluster, &[]).unwrap();

    sleep(Duration::from_secs(200));
    assert_eq!(archived(&cluster), 1);
    sleep(Duration::from_mins(13));
    assert_eq!(archived(&cluster), 2);
}

#[test]
fn warning_comes_before_the_retention_ends_and_an_update_repeats_nothing() {
    let cluster = single_node();
    let mut service = Service::start(Vendor::Entra);
    for days in [1.0, 6.5, 9.0] {
        service.add(Step::Work, wall().plus_secs(-days * 86_400.0), &[0.0]);
    }
    service.server.state().lacks_permission = true;
    service.connect(&cluster, &["--backfill", "10d"]).unwrap_err();
    let expected = "10 d 0 h behind, and Entra ID may delete records after 7 days";
    until("the lag is reported", || warnings(cluster.dir()).contains(expected).then_some(()));

    service.server.state().lacks_permission = false;
    for _ in 0..2 {
        until("the settings pass", || service.connect(&cluster, &[]).ok());
        until("the collector has caught up", || {
            let listed = cluster.json("collectors list --output json");
            listed["collectors"][0]["lagSecs"].as_u64().filter(|lag| *lag < 30)
        });
        assert_eq!(archived(&cluster), 2);
    }
    assert!(warnings(cluster.dir()).contains("that were never read"));
}

#[test]
fn tenant_cannot_reach_private_addresses_or_use_the_role_of_the_node() {
    let cluster = single_node();
    cluster.run("tenants add acme");
    let service = Service::start(Vendor::Okta);
    let tenant = ["--tenant", "acme"];
    let refusal =
        |arguments: &[&str]| try_run(cluster.dir(), &[&tenant, arguments].concat()).unwrap_err();

    let add = ["collectors", "add", "okta", "--token", SECRET, "--url"];
    let by_name = service.server.url.replace("127.0.0.1", "localhost");
    for url in [&service.server.url, &by_name] {
        assert!(refusal(&[&add[..], &[url]].concat()).contains("private address"));
        assert!(refusal(&[&add[..], &[url, "--internal"]].concat()).contains("host access"));
    }
    let queue = ["collectors", "add", "sqs", "--queue-url", &by_name, "--region", "eu-west-1"];
    assert!(refusal(&queue).contains("host access"));
    assert_eq!(service.server.state().requests, 0);
}

#[test]
fn policy_holds_a_collector_without_its_secret() {
    let cluster = single_node();
    let service = Service::start(Vendor::Okta);
    service.connect(&cluster, &[]).unwrap();
    cluster.run("policy export policy");
    let path = cluster.dir().join("policy/collectors/okta.yml");
    let file = fs::read_to_string(&path).unwrap();
    assert!(file.contains("${WATCHFIRE_SECRET_OKTA_TOKEN_") && !file.contains(SECRET), "{file}");

    fs::write(&path, file.replace(&service.server.url, "https://other.example")).unwrap();
    let error = try_run(cluster.dir(), &["policy", "apply", "policy"]).unwrap_err();
    assert!(error.contains("new destination"), "{error}");

    fs::write(&path, file.replace("interval_secs: 5", "interval_secs: 9")).unwrap();
    assert!(cluster.run("policy apply policy").contains("collectors/okta.yml"));
    cluster.run("collectors test okta");

    fs::remove_file(&path).unwrap();
    cluster.run("policy apply policy --prune");
    assert_eq!(cluster.json("collectors list --output json")["collectors"], json!([]));
}

#[test]
fn api_of_every_node_waits_for_the_test_of_a_slow_service() {
    let cluster = Cluster::start();
    let service = Service::start(Vendor::Okta);
    service.connect(&cluster, &[]).unwrap();
    service.server.state().delay = Duration::from_secs(7);

    for node in 0..3 {
        let (status, body) = cluster.request(node, "POST /api/v1/collectors/okta/test", &json!({}));
        assert_eq!(status, 204, "node {node}: {body}");
    }
}

#[test]
fn console_alone_connects_microsoft_365_and_disables_a_stolen_account() {
    let cluster = single_node();
    let session = Session::admin(&cluster);
    let mut service = Service::start(Vendor::Microsoft365);
    service.add_takeover(wall().plus_secs(-600.0));
    session.wait_for("/", "/collectors?add=microsoft-365");

    let form = session.get("/collectors?add=microsoft-365").body;
    let (kind, settings) = service.server.settings();
    let mut fields = vec![("kind", kind), ("name", kind), ("act", "add"), ("internal", "true")];
    fields.extend(settings.iter().map(|(name, value)| (*name, value.as_str())));
    assert!(fields.iter().all(|(name, _)| form.contains(&format!("name=\"{name}\""))), "{form}");
    session.submit("collector", &fields);

    until("the forwarding rule is reported", || {
        cluster.get(0, "/api/v1/findings").to_string().contains("inbox rule").then_some(())
    });
    cluster.run("cluster wait");
    let incident = only_incident(&cluster.get(0, "/api/v1/incidents")).clone();
    assert_eq!(incident["severity"], "Critical");
    let page = format!("/incidents/{}", incident["id"].as_str().unwrap());
    session.wait_for(&page, "href=\"/playbooks#identity\"");

    let graph = Provider::start(providers::Vendor::Entra);
    let application = [("tenant", "corp"), ("client_id", "app"), ("client_secret", SECRET)];
    let addresses = [("type", "entra"), ("url", &*graph.url), ("login_url", &*graph.url)];
    session.submit("identity", &[application, addresses].concat());

    let page = session.wait_for(&page, "Disable account");
    let hidden = |name: &str| between(&page, &format!("name=\"{name}\" value=\""), "\"");
    let names = ["finding", "playbook", "value.__principal__"];
    assert_eq!(hidden("value.__principal__"), VICTIM);
    let mut fields = Vec::from(names.map(|name| (name, hidden(name))));
    fields.push(("act", "run"));
    session.submit("respond", &fields);
    until("the account is disabled", || graph.state().is_disabled.then_some(()));

    let visible = session.get("/collectors").body + &cluster.run("audit");
    assert!(visible.contains("saved collector microsoft-365") && !visible.contains("top&"));

    fs::write(cluster.dir().join("response.toml"), "").unwrap();
    let refused = cluster.exits_with(1, "respond setup response.toml");
    assert!(refused.contains("lacks integrations that the cluster has: entra"), "{refused}");
}

#[test]
fn records_are_fetched_again_if_the_archive_did_not_store_them() {
    for vendor in [Vendor::Okta, Vendor::Sqs] {
        let cluster = single_node();
        let mut service = Service::start(vendor);
        service.connect(&cluster, &[]).unwrap();

        lose_unwritten(&cluster, || service.add(Step::Work, wall(), &[0.0]));

        // SQS offers a message again only after its visibility timeout.
        sleep(Duration::from_mins(10));
        assert_eq!(search(cluster.dir(), "*", &[])["matched"], 1, "{vendor:?}");
    }
}
