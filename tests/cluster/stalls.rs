//! Tests that events without verdicts are reported, and that a hung node loses its sites.

use crate::os::{TcpStream, hangs, thread};
use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::http::{http_request, metrics, value};
use crate::support::logs::{failure, log_cleared, sshd};
use crate::support::mock::MockService;
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::{all_status, findings, list_sites, warnings};
use crate::support::session::Session;
use crate::support::wait::until;
use serde_json::{Value, json};
use std::fs;
use std::io::Write as _;
use std::path::PathBuf;
use std::time::Duration;

const ENSEMBLE: &str = "node/detection/shard[0]/ensemble";
const ATTACKER: &str = "45.0.0.1";

/// A cluster whose first node receives syslog, with a channel.
struct Watched {
    cluster: Cluster,
    syslog: TcpStream,
    channel: MockService,
}

impl Watched {
    fn start(layout: Layout, set_up: impl FnOnce(&mut NodeProcesses)) -> Self {
        let address = format!("127.0.0.1:{}", reserve_ports());
        let cluster = Cluster::start_in(layout, |nodes| {
            nodes.configure("eu-1", &format!("\n[[syslog]]\nlisten = \"{address}\"\n"));
            nodes.set_env(hangs::VARIABLE, "1");
            set_up(nodes);
        });

        let channel = MockService::recorder();
        cluster.run(&format!("notify add hook webhook http://{}/ --internal", channel.address));
        let syslog = until("the listener is open", || TcpStream::connect(&*address).ok());
        Self { cluster, syslog, channel }
    }

    /// Sends password guessing once, so that it is found only if it waits for its analysis.
    fn send_attack(&mut self) {
        let log: String = (0..70).map(|secs| failure(secs, ATTACKER)).collect();
        self.syslog.write_all(log.as_bytes()).unwrap();
    }

    /// Returns the number of events in the attack's findings, once there is one.
    fn attack_events(&self) -> u64 {
        until("the attack is found", || {
            let found = findings(self.cluster.dir(), &[]);
            (!found.is_empty())
                .then(|| found.iter().filter_map(|own| own["verdicts"].as_u64()).sum())
        })
    }

    fn hang_file(&self, node: &str) -> PathBuf {
        self.cluster.dir().join(format!("watchfire-cluster/{node}.hang"))
    }

    /// Waits for the only notification of this type, and returns its data.
    fn notification(&self, kind: &str) -> Value {
        self.channel.wait_for(kind);
        assert_eq!(self.channel.count(kind), 1, "{:?}", self.channel.accepted());
        let message = self.channel.accepted().into_iter().find(|body| body.contains(kind)).unwrap();
        serde_json::from_str::<Value>(&message[message.find('{').unwrap()..]).unwrap()["data"]
            .take()
    }

    /// Returns the exit code and the output of `cluster status`.
    fn status(&self) -> (Option<i32>, String) {
        let output = run(self.cluster.dir(), &["cluster", "status"]);
        (output.status.code(), text(&output.stdout))
    }

    fn stalled_gauge(&self, site: &str) -> Option<f64> {
        let series = format!("watchfire_site_stalled{{site=\"{site}\"}}");
        value(&metrics(self.cluster.port, &self.cluster.auth), &series)
    }

    fn owner(&self, site: &str) -> Value {
        list_sites(self.cluster.dir())["sites"][site]["owner"].take()
    }
}

#[test]
fn suspended_actor_degrades_a_single_node_until_it_resumes() {
    let silence = "\n[sources]\nmin_silence_secs = 10\n";
    let mut site = Watched::start(Layout::one_region(1), |nodes| nodes.configure_all(silence));
    let console = Session::admin(&site.cluster);
    site.cluster.run("site add quiet --home eu");
    // The listener gets a rhythm, so that it can count as silent.
    for secs in 0..15 {
        let logon = sshd(secs - 900, "web1", "Accepted publickey for ann from 10.0.0.5");
        site.syslog.write_all(logon.as_bytes()).unwrap();
        thread::sleep(Duration::from_secs(1));
    }

    site.cluster.run(&format!("actors suspend eu-1 {ENSEMBLE}"));
    site.send_attack();

    let stall = site.notification("analysis.stalled");
    assert_eq!(stall["actors"], json!([ENSEMBLE]));
    assert_eq!((&stall["cause"], &stall["sites"]), (&json!("suspended"), &json!(["eu"])));
    let (code, status) = site.status();
    assert_eq!(code, Some(1), "{status}");
    assert!(status.contains("DEGRADED: the events of site eu") && status.contains(ENSEMBLE));
    assert_eq!([site.stalled_gauge("eu"), site.stalled_gauge("quiet")], [Some(1.0), Some(0.0)]);
    let page = console.wait_for("/", "Degraded");
    assert!(page.contains(ENSEMBLE) && !page.contains("Detection is running"), "{page}");
    assert_eq!(site.channel.count("source.silent"), 0, "the sender is not at fault");

    site.cluster.run(&format!("actors resume eu-1 {ENSEMBLE}"));

    site.notification("analysis.ended");
    assert!(site.attack_events() > 0);
    assert_eq!((site.status().0, site.stalled_gauge("eu")), (Some(0), Some(0.0)));
    console.wait_for("/", "Healthy");
    // Now the sender has really stopped.
    site.channel.wait_for("source.silent");
}

#[test]
fn site_leaves_a_hung_node_but_not_a_suspended_one() {
    let mut site = Watched::start(Layout::THREE_REGIONS, |_| {});
    let sites = list_sites(site.cluster.dir());
    let standby = format!("{}-1", sites["sites"]["eu"]["standby"].as_str().unwrap());
    let other = if standby == "us-1" { 2 } else { 1 };
    let other_name = site.cluster.nodes.names()[usize::from(other)].clone();

    fs::write(site.hang_file("eu-1"), "").unwrap();
    site.send_attack();
    let stall = site.notification("analysis.stalled");
    assert_eq!((&stall["node"], &stall["cause"]), (&json!("eu-1"), &json!("hung")));
    assert_eq!((&stall["actors"], &stall["sites"]), (&json!([ENSEMBLE]), &json!(["eu"])));

    let events = site.attack_events();
    assert!(events > 0);
    assert_eq!(site.owner("eu"), *standby);
    until("the site is healthy", || (site.stalled_gauge("eu") == Some(0.0)).then_some(()));
    let (code, status) = site.status();
    assert!(code == Some(1) && status.contains("other nodes have taken over"), "{status}");

    fs::remove_file(site.hang_file("eu-1")).unwrap();
    site.notification("analysis.ended");
    assert_eq!(site.status().0, Some(0));

    // While eu-1 proves itself, an operator stalls another node for longer than a failover takes.
    site.cluster.run(&format!("actors suspend {other_name} node/dealer"));
    let record = log_cleared("ws1", "2026-12-22T05:00:00Z");
    let refused =
        http_request(site.cluster.port + other, "POST /api/v1/logs", &site.cluster.auth, &record);
    assert_ne!(refused.map(|(status, ..)| status), Some(200));
    thread::sleep(Duration::from_secs(60));
    assert_eq!(site.owner("eu"), *standby);

    until("the site returns", || (site.owner("eu") == "eu-1").then_some(()));
    assert_eq!(all_status(site.cluster.dir())[&other_name]["stalls"][0]["cause"], "suspended");
    assert_eq!(site.owner(other_name.trim_end_matches("-1")), *other_name);
    assert_eq!(site.attack_events(), events, "each event counts once, despite two owners");
}

#[test]
fn tenants_stall_reaches_the_tenant_and_the_provider() {
    let site = Watched::start(Layout::one_region(1), |_| {});
    let dir = site.cluster.dir();
    site.cluster.run("tenants add acme --host-access true");
    site.cluster.run("tenants add globex");
    let own = MockService::recorder();
    site.cluster
        .run(&format!("--tenant acme notify add own webhook http://{}/ --internal", own.address));
    fs::write(dir.join("auth.log"), failure(0, ATTACKER)).unwrap();

    fs::write(site.hang_file("eu-1"), "").unwrap();
    assert!(!run(dir, &["--tenant", "acme", "send", "auth.log"]).status.success());

    assert_eq!(site.notification("analysis.stalled")["tenant"], "acme");
    own.wait_for("analysis.stalled");
    assert!(warnings(dir).contains(&format!("for tenant acme: {ENSEMBLE} hangs")));
    let is_healthy = |tenant| run(dir, &["--tenant", tenant, "cluster", "status"]).status.success();
    assert_eq!(["default", "acme", "globex"].map(is_healthy), [false, false, true]);

    fs::remove_file(site.hang_file("eu-1")).unwrap();
    own.wait_for("analysis.ended");
    site.notification("analysis.ended");
    // The only node has no standby, and must keep its work.
    site.cluster.run("--tenant acme send auth.log");
}

#[test]
fn site_without_a_reachable_owner_is_reported_by_its_receiver() {
    let site = Watched::start(Layout::THREE_REGIONS, |_| {});
    let dir = site.cluster.dir();
    site.cluster.run("site add plant --home us --failover none");
    site.cluster.settle();
    fs::write(dir.join("auth.log"), failure(0, ATTACKER)).unwrap();

    site.cluster.nodes.kill("us-1");
    let send = ["send", "auth.log", "--to", "eu-1", "--site", "plant"];
    until("the stall is reported", || {
        assert!(!run(dir, &send).status.success());
        (site.channel.count("analysis.stalled") > 0).then_some(())
    });

    let stall = site.notification("analysis.stalled");
    assert_eq!((&stall["cause"], &stall["sites"]), (&json!("no_owner"), &json!(["plant"])));
    site.cluster.nodes.start("us-1");
    until("the site is back", || run(dir, &send).status.success().then_some(()));
    site.notification("analysis.ended");
}
