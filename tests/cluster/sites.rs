//! Tests of sites: selection, division, accounts across sites, failover, balancing and the upgrade.

use crate::os::tempdir;
use crate::os::thread;
use crate::support::cluster::Cluster;
use crate::support::command::{json, output, run, text};
use crate::support::conn::{Conn, HEADER};
use crate::support::http::http_request;
use crate::support::logs::{START, failure, sshd};
use crate::support::nodes::{Layout, NODE_NAMES, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::{entities, findings, list_sites, site_owner};
use crate::support::wait::{settle, until};
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

/// Writes and sends a log, and returns the number of events that each node analyzed.
fn send(dir: &Path, name: &str, log: &str, options: &[&str]) -> Value {
    fs::write(dir.join(name), log).unwrap();
    json(dir, &[&["send", name, "--output", "json"], options].concat())[name]["judged_by"].clone()
}

fn guesses(secs: std::ops::Range<i64>, address: &str) -> String {
    secs.map(|secs| failure(secs, address)).collect()
}

#[test]
fn key_or_option_selects_the_site() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    cluster.run("site add tokyo --home ap");
    let key = cluster.run("access key tokyo-shipper --role shipper --site tokyo");
    let auth = format!("Authorization: Bearer {}", key.lines().next().unwrap());
    cluster.settle();
    let sites = list_sites(dir);
    assert_eq!(sites["sites"]["tokyo"]["keys"], json!(["tokyo-shipper"]));

    let flows = |seed| Conn::log(seed, 0.2, false, 100);
    assert_eq!(send(dir, "a.log", &flows(2), &["--to", "us-1"]), json!({ "us-1": 100 }));
    assert_eq!(
        send(dir, "b.log", &flows(4), &["--to", "us-1", "--site", "eu"]),
        json!({ "eu-1": 100 })
    );
    let record = json!({ "message": failure(0, "45.2.0.3") });
    let post = |path: &str| http_request(cluster.port, &format!("POST {path}"), &auth, &record);
    assert_eq!(post("/api/v1/logs").unwrap().0, 200);
    assert_eq!(post("/api/v1/logs?site=eu").unwrap().0, 403);
    until("the key's site has load", || {
        (list_sites(dir)["sites"]["tokyo"]["events_per_second"].as_u64()? > 0).then_some(())
    });
    assert_eq!(list_sites(dir)["sites"]["ap"]["events_per_second"], 0);

    assert!(cluster.run("site move tokyo --to us-1").contains("us-1 is active"));
    assert_eq!(send(dir, "c.log", &flows(6), &["--site", "tokyo"]), json!({ "us-1": 100 }));
    let unknown = run(dir, &["send", "c.log", "--site", "kyoto"]);
    assert!(text(&unknown.stderr).contains("site kyoto not found"), "{unknown:?}");
}

#[test]
fn division_takes_its_network_and_keeps_the_counts() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    let flows = Conn::log(7, 0.2, true, 4_200);
    let first =
        &flows[..flows.find("\tC3000\t").and_then(|at| flows[..at].rfind('\n')).unwrap() + 1];
    assert_eq!(send(dir, "conn.log", first, &[]), json!({ "eu-1": 3_000 }));
    cluster.run("site add lab --parent eu --network 10.0.9.0/24 --home us");
    cluster.settle();
    assert_eq!(send(dir, "conn.log", &flows, &[]), json!({ "eu-1": 1_100, "us-1": 100 }));
    let counts = || {
        cluster.settle();
        let all = findings(dir, &["--node", "us-1"]);
        all.iter().map(|it| (it["id"].to_string(), it["verdicts"].as_u64())).collect::<Vec<_>>()
    };
    let before = counts();
    assert!(entities(&findings(dir, &["--node", "us-1"])).contains(&"10.0.9.66"));
    output(dir, &["send", "conn.log", "--again"]);
    assert_eq!(counts(), before);
}

/// The addresses in `lab`, in the rest of the site, and in `annex`.
const ATTACKERS: [&str; 3] = ["45.2.0.3", "45.3.0.3", "45.4.0.3"];

/// Adds the divisions `lab` and `annex`, and sends a request that `annex` fails to analyze.
fn interrupt_request(cluster: &Cluster) {
    let dir = cluster.dir();
    cluster.run("site add lab --parent eu --network 45.2.0.0/16 --home us");
    cluster.run("site add annex --parent eu --network 45.4.0.0/16 --home ap --failover none");
    cluster.settle();

    let guess = |secs, address: &str| {
        let name = format!("target-{}", address.replace('.', "-"));
        // A host's log goes to the division of its own address.
        let host = address.replace(".0.3", ".0.9");
        sshd(secs, &host, &format!("Failed password for {name} from {address}"))
    };
    let log: String =
        (0..60).flat_map(|secs| ATTACKERS.map(|address| guess(secs, address))).collect();
    fs::write(dir.join("auth.log"), log).unwrap();

    // A refused connection would end the attempt before the other divisions have begun.
    cluster.nodes.signal("ap-1", "STOP");
    let interrupted = run(dir, &["send", "auth.log", "--to", "eu-1", "--timeout", "3s"]);
    assert!(!interrupted.status.success(), "{interrupted:?}");
    cluster.nodes.kill("ap-1");
    // The node goes on trying after the sender has given up.
    thread::sleep(datapath::limits::APPEND_TIMEOUT);
}

fn verdicts_by_attacker(cluster: &Cluster) -> [u64; 3] {
    cluster.settle();
    let all = findings(cluster.dir(), &[]);
    ATTACKERS.map(|address| {
        let own = all.iter().filter(|finding| finding["entity"]["name"] == address);
        own.filter_map(|finding| finding["verdicts"].as_u64()).sum()
    })
}

/// Interrupts a request after `lab` has analyzed its share, runs a command, and sends it again.
fn assert_retry_counts_once_after(change: &str) {
    let cluster = Cluster::start();
    interrupt_request(&cluster);
    let before = verdicts_by_attacker(&cluster);
    let [once @ (1..), 0, 0] = before else { panic!("expected only `lab`: {before:?}") };

    cluster.run(change);
    cluster.run("site remove annex");
    cluster.run("send auth.log --to eu-1 --again");
    assert_eq!(verdicts_by_attacker(&cluster), [once; 3]);
}

#[test]
fn retry_that_reaches_only_one_former_division_is_recounted() {
    let cluster = Cluster::start();
    cluster.run("site add shop --parent eu --network 45.3.0.0/16");
    interrupt_request(&cluster);
    let before = verdicts_by_attacker(&cluster);
    let [once @ (1..), (1..), 0] = before else { panic!("expected `lab` and `shop`: {before:?}") };

    cluster.nodes.start("ap-1");
    cluster.settle_all();
    cluster.nodes.kill("us-1");
    cluster.settle();
    for division in ["lab", "shop", "annex"] {
        cluster.run(&format!("site remove {division}"));
    }
    cluster.run("send auth.log --to eu-1 --again");
    let [estimate, ..] = verdicts_by_attacker(&cluster);
    // The identity site remembers the attacker, so the second analysis flags all 60 guesses.
    assert_eq!(estimate, once + 60, "the events of `lab` must have been analyzed again");

    cluster.nodes.start("us-1");
    let exact = [60, once, once];
    until("each event counts once", || (verdicts_by_attacker(&cluster) == exact).then_some(()));
}

#[test]
fn division_that_grows_during_a_retry_skips_no_event() {
    assert_retry_counts_once_after("site set lab --network 45.2.0.0/15");
}

#[test]
fn division_that_is_removed_during_a_retry_repeats_no_event() {
    assert_retry_counts_once_after("site remove lab");
}

#[test]
fn counts_from_both_sides_of_a_failover_add_up() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    let cleared = |record: u32| {
        let event = json!({
            "EventTime": format!("2026-01-05T08:00:{record:02}Z"), "Hostname": "ws1",
            "EventID": 1102, "Channel": "Security", "SourceName": "Microsoft-Windows-Eventlog",
            "SubjectUserName": "ann",
        });
        format!("{event}\n")
    };
    let send_until = |records: u32, node: &str| {
        let log: String = (0..records).map(cleared).collect();
        send(dir, "security.json", &log, &["--site", "eu", "--to", node]);
    };
    let others = ["us-1", "ap-1"];

    others.iter().for_each(|node| cluster.nodes.kill(node));
    send_until(20, "eu-1");
    cluster.nodes.kill("eu-1");
    others.iter().for_each(|node| cluster.nodes.start(node));
    cluster.settle();
    send_until(25, "us-1");
    cluster.nodes.start("eu-1");
    cluster.settle_all();

    assert_eq!(findings(dir, &[])[0]["verdicts"], 25);
}

#[test]
fn sites_on_one_node_do_not_share_windows() {
    let temp = tempdir();
    let dir = temp.path();
    let _nodes = NodeProcesses::launch(dir, reserve_ports(), Layout::one_region(1));
    output(dir, &["site", "add", "branch", "--home", "eu"]);
    // The same private address probes twelve ports at a time, which is no scan on its own.
    let flows = Conn::log(7, 0.2, true, 2_100);
    let probes: Vec<&str> =
        flows.split_inclusive('\n').filter(|it| it.contains("\tS0\t")).collect();
    let log = |part: usize| HEADER.to_owned() + &probes[part * 12..][..12].concat();
    send(dir, "a.log", &log(0), &[]);
    send(dir, "b.log", &log(1), &["--site", "branch"]);
    settle(dir);
    assert_eq!(findings(dir, &[]), [] as [Value; 0]);
    send(dir, "c.log", &log(2), &["--site", "branch"]);
    settle(dir);
    assert_eq!(entities(&findings(dir, &[])), ["10.0.9.66"]);
}

const BERLIN: (f64, f64) = (52.5, 13.4);
const TOKYO: (f64, f64) = (35.7, 139.7);

/// Sends `node` a logon of the account `ann` from a location.
fn log_on_from(dir: &Path, node: &str, secs: i64, (lat, long): (f64, f64)) {
    let logon = json!({
        "class_uid": 3002, "category_uid": 3, "activity_id": 1, "status_id": 1,
        "time": (START + secs) * 1_000, "user": { "name": "ann" },
        "src_endpoint": { "ip": "198.51.100.7", "location": { "lat": lat, "long": long } },
        "dst_endpoint": { "hostname": node }, "metadata": { "version": "1.3.0" },
    });
    send(dir, &format!("{node}.json"), &format!("{logon}\n"), &["--to", node]);
}

#[test]
fn spraying_and_travel_are_detected_across_regions() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    let titles = || {
        cluster.settle();
        cluster.json("findings list --node ap-1 --output json").to_string()
    };
    for (index, node) in (0..).zip(NODE_NAMES) {
        assert!(!titles().contains("Password spraying"), "each region sees only three accounts");
        let attempt = |n| sshd(n, node, &format!("Failed password for user{n} from 45.2.0.3"));
        let log: String = (3 * index..3 * index + 3).map(attempt).collect();
        assert_eq!(send(dir, &format!("{node}.log"), &log, &["--to", node]), json!({ node: 3 }));
    }
    assert!(titles().contains("Password spraying"), "{}", titles());

    log_on_from(dir, "eu-1", 0, BERLIN);
    assert!(!titles().contains("Impossible travel"));
    log_on_from(dir, "ap-1", 900, TOKYO);
    assert!(titles().contains("Impossible travel"), "{}", titles());
}

#[test]
fn logon_right_after_a_stall_of_the_identity_site_is_shared() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    cluster.run("site move identity --to us-1");
    cluster.settle();

    // A new source would wait for the stalled node's ledger too, long enough for a failover.
    let options = ["--to", "ap-1", "--source", "gateway"];
    send(dir, "auth.log", &guesses(0..1, "45.2.0.3"), &options);
    cluster.nodes.signal("us-1", "STOP");
    send(dir, "auth.log", &guesses(0..2, "45.2.0.3"), &options);
    cluster.nodes.signal("us-1", "CONT");

    log_on_from(dir, "eu-1", 0, BERLIN);
    log_on_from(dir, "ap-1", 900, TOKYO);

    cluster.settle();
    let findings = cluster.run("findings list --output json");
    assert!(findings.contains("Impossible travel"), "{findings}");
    until("the stalled logon is reported", || {
        cluster.run("cluster status").contains("did not respond: 1 since start").then_some(())
    });
}

#[test]
fn killed_owner_is_replaced_without_losing_findings() {
    let temp = tempdir();
    let dir = &temp.path().canonicalize().unwrap();
    let nodes = NodeProcesses::launch(dir, reserve_ports(), Layout::one_region(3));
    let owner = site_owner(dir, "eu");
    let durable = ["--durability", "region"];
    send(dir, "auth.log", &guesses(0..40, "45.2.0.3"), &durable);
    let acknowledged = findings(dir, &["--node", &owner]);
    assert_eq!(entities(&acknowledged), ["45.2.0.3"]);
    nodes.kill(&owner);

    let analyzed = send(dir, "later.log", &guesses(9_000..9_040, "45.2.0.4"), &durable);
    let (successor, events) = analyzed.as_object().unwrap().iter().next().unwrap();
    assert!(*successor != owner && *events == 40, "{analyzed}");
    output(dir, &["send", "auth.log", "--again"]);
    settle(dir);
    let same = |it: &Value| ["id", "verdicts"].iter().all(|key| it[key] == acknowledged[0][key]);
    assert!(findings(dir, &["--node", successor]).iter().any(same));
}

#[test]
fn one_of_two_busy_sites_moves_to_an_idle_node() {
    let temp = tempdir();
    let dir = &temp.path().canonicalize().unwrap();
    let nodes = NodeProcesses::create(dir, reserve_ports(), Layout::one_region(3));
    // A low capacity makes the sites busy on any machine.
    nodes.edit_all_configs(|config| {
        config.replace("[detection]\n", "[detection]\ncapacity = 100\n")
    });
    nodes.found_cluster();
    output(dir, &["site", "add", "branch", "--home", "eu"]);
    let owner = |site: &str| list_sites(dir)["sites"][site]["owner"].as_str().map(str::to_owned);
    let busy = site_owner(dir, "eu");
    if owner("branch").as_ref() != Some(&busy) {
        output(dir, &["site", "move", "branch", "--to", &busy]);
    }
    let mut round = 0;
    until("a site moves", || {
        round += 2;
        for site in ["eu", "branch"] {
            let name = format!("{site}-{round}.log");
            send(dir, &name, &Conn::log(round, 0.2, false, 200), &["--site", site]);
        }
        thread::sleep(std::time::Duration::from_secs(5));
        (owner("eu") != owner("branch")).then_some(())
    });
    let node = &list_sites(dir)["nodes"][&busy];
    assert!(node["events_per_second"].as_u64() > Some(0), "{node}");
    assert_eq!(node["round_trips_ms"].as_object().unwrap().len(), 2, "{node}");
}

#[test]
fn site_that_opts_in_overflows_to_a_permitted_region_and_stays_through_a_lull() {
    let cluster = Cluster::start_with(|nodes| {
        nodes.edit_all_configs(|config| {
            config.replace("[detection]\n", "[detection]\ncapacity = 20\n")
        });
    });
    let dir = cluster.dir();
    cluster.run("site add paris --home eu --failover us");
    cluster.settle();

    // Each site fills just under half of a node. Returns the node that analyzed `paris` last.
    let mut seed = 0;
    let mut load_for = |secs: u64| {
        let mut analyzed_by = Value::Null;
        for _ in 0..secs / 10 {
            for site in ["eu", "paris"] {
                seed += 2;
                let log = Conn::log(seed, 0.2, false, 90);
                analyzed_by = send(dir, &format!("{seed}.log"), &log, &["--site", site]);
            }
            thread::sleep(std::time::Duration::from_secs(10));
        }
        analyzed_by
    };
    assert_eq!(load_for(90), json!({ "eu-1": 90 }));
    assert_eq!(
        cluster.request(2, "PATCH /api/v1/sites/paris", &json!({ "overflow": true })).0,
        204
    );
    assert_eq!(load_for(40), json!({ "us-1": 90 }));
    assert!(cluster.run("site list").contains("may overflow"));

    thread::sleep(std::time::Duration::from_secs(90));
    cluster.settle();
    assert_eq!(site_owner(dir, "paris"), "us-1");
    cluster.run("site set paris --overflow false");
    cluster.settle();
    assert_eq!(site_owner(dir, "paris"), "eu-1");
}
