//! Tests the models that need no baseline, from their first alert to an analyst's label.

use crate::os::tempdir;
use crate::stories::{EXPLORER, only_incident, start, verdict};
use crate::support::cluster::Cluster;
use crate::support::command::{json, run_line, try_run};
use crate::support::http::{loss_count, metrics};
use crate::support::logs::START;
use crate::support::queries::{findings, items, site_owner};
use crate::support::scenarios::bundle::versions_in_use;
use crate::support::wait::{until, wait_for_model};
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

const SERVER: &str = "45.9.0.7";
const OTHER_SERVER: &str = "91.200.3.4";

const SURVEY: [&str; 4] = ["whoami.exe", "ping.exe 10.0.0.9", "ipconfig.exe", "tasklist.exe"];
const LETTERS: [&str; 4] = ["a.exe", "b.exe", "c.exe", "d.exe"];
const TAKEOVER: [&str; 4] = [
    "whoami.exe",
    "net.exe user guest /active:yes",
    r"reg.exe add HKCU\Environment /v Updater /d C:\Users\Public\u.exe",
    r"schtasks.exe /create /tn u /tr C:\Users\Public\u.exe /sc onlogon",
];

/// Returns a Zeek record of `host`, with further `fields`.
fn zeek(log: &str, secs: i64, host: &str, (server, port): (&str, u16), fields: Value) -> String {
    let mut record = json!({
        "_path": log, "ts": START + secs, "uid": format!("C{secs}"), "id.orig_h": host,
        "id.orig_p": 50_000 + secs % 10_000, "id.resp_h": server, "id.resp_p": port,
    });
    record.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    format!("{record}\n")
}

fn lookup(secs: i64, host: &str, answer: &str) -> String {
    let fields = json!({
        "proto": "udp", "query": "www.example.com", "qtype_name": "A", "answers": [answer],
    });
    zeek("dns", secs, host, ("10.0.0.1", 53), fields)
}

fn flow(secs: i64, host: &str, server: (&str, u16), sent: u64) -> String {
    let fields = json!({
        "proto": "tcp", "conn_state": "SF", "orig_bytes": sent, "resp_bytes": 900, "duration": 1.0,
    });
    zeek("conn", secs, host, server, fields)
}

/// Returns a visit to a website, and an upload to an uncommon port of an address without a name.
fn upload(secs: i64, host: &str, server: &str) -> String {
    lookup(secs, host, "45.8.0.1")
        + &flow(secs + 1, host, ("45.8.0.1", 443), 700)
        + &flow(secs + 9, host, (server, 12_432), 540_000)
}

/// Returns the Sysmon records of a shell that runs `commands`.
fn shell(secs: i64, host: &str, commands: &[&str]) -> String {
    let children = (secs + 1..).zip(commands).map(|(at, own)| start(at, host, "cmd.exe", own));
    start(secs, host, EXPLORER, "cmd.exe") + &children.collect::<String>()
}

/// Writes `table.csv`, in which [`SURVEY`] is ordinary work and [`LETTERS`] an attack.
fn write_table(dir: &Path) {
    let mut table = "source,label,parent,image,command\n".to_owned();
    for (label, commands) in [("ordinary", SURVEY), ("attack", LETTERS)] {
        for (command, switch) in
            commands.iter().flat_map(|own| ('a'..='z').map(move |switch| (own, switch)))
        {
            let image = command.split(' ').next().unwrap();
            table += &format!("desk,{label},,{image},{command} /{switch}\n");
        }
    }
    fs::write(dir.join("table.csv"), table).unwrap();
}

/// Returns the incidents of some logs, each in a file of its own.
fn incidents(logs: &[&str], options: &[&str]) -> Vec<Value> {
    let temp = tempdir();
    for (number, log) in logs.iter().enumerate() {
        fs::write(temp.path().join(format!("{number}.log")), log).unwrap();
    }
    let arguments = ["detect", ".", "--no-state", "--output=json", "--year", "2026"];
    items(&json(temp.path(), &[&arguments, options].concat())["incidents"]).cloned().collect()
}

fn severities(logs: &[&str]) -> Vec<String> {
    let all = incidents(logs, &["--no-built-in-rules"]);
    all.iter().map(|incident| incident["severity"].as_str().unwrap().to_owned()).collect()
}

/// Returns the IDs of the findings that a model has made about `host`.
fn model_findings(dir: &Path, host: &str) -> Vec<String> {
    let mut all = findings(dir, &["--node", &site_owner(dir, "eu")]);
    all.retain(|finding| {
        let is_suggested =
            ["exfiltration", "execution"].map(Value::from).contains(&finding["class"]);
        is_suggested && finding["entity"]["name"] == host
    });
    all.iter().map(|finding| finding["id"].as_str().unwrap().to_owned()).collect()
}

fn send(cluster: &Cluster, name: &str, log: &str) {
    fs::write(cluster.dir().join(name), log).unwrap();
    cluster.run(&format!("send {name} --site eu"));
    cluster.settle();
}

#[test]
fn first_connection_is_reported_with_its_server_and_traits() {
    let temp = tempdir();
    let dir = temp.path();
    fs::write(dir.join("zeek.log"), upload(0, "10.0.0.7", SERVER)).unwrap();

    let text = run_line(dir, "detect zeek.log --no-state");
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(text.contains("MEDIUM Host 10.0.0.7: Possible data exfiltration"), "{text}");
    assert!(text.contains("(uncommon port, mostly upload, address never looked up)"), "{text}");

    let summary = json(dir, &["detect", "zeek.log", "--output=json"]);
    let incident = only_incident(&summary["incidents"]);
    let server = items(&incident["parties"]).find(|party| party["name"] == SERVER).unwrap();
    assert_eq!([&server["role"], &server["kind"]], ["suspect", "address"]);

    let finding = incident["findings"][0].as_str().unwrap();
    let explained = run_line(dir, &format!("explain --verify {finding} --state"));
    assert!(explained.contains("verify inputs: identical"), "{explained}");
}

#[test]
fn ordinary_destinations_are_not_reported() {
    let host = "10.0.0.7";
    let known = lookup(0, host, "45.8.0.1");
    let mail = flow(10, host, (OTHER_SERVER, 25), 540_000);
    let polls: String = (1..200).map(|n| flow(n * 77, host, (SERVER, 443), 300)).collect();
    let others: String =
        ["10.0.0.8", "10.0.0.9"].map(|other| flow(1, other, (SERVER, 12_432), 100)).concat();

    for (case, log) in [
        ("a named server", lookup(0, host, SERVER) + &upload(1, host, SERVER)),
        ("no DNS log", flow(9, host, (SERVER, 12_432), 540_000)),
        ("mail", known.clone() + &flow(9, host, (SERVER, 25), 540_000) + &mail),
        ("repetition alone", known.clone() + &polls),
        ("a server of many hosts", known + &others + &upload(2, host, SERVER)),
    ] {
        assert_eq!(severities(&[&log]), [""; 0], "{case}");
    }
}

#[test]
fn firewall_log_is_judged_beside_a_resolver_log() {
    let firewall = format!(
        "date=2026-01-05 time=08:00:30 devname=\"fw1\" devid=\"FG100\" logid=\"0000000013\" \
         type=\"traffic\" subtype=\"forward\" srcip=10.0.0.7 srcport=50001 dstip={SERVER} \
         dstport=12432 proto=6 action=\"close\" sentbyte=540000 rcvdbyte=900 duration=1\n"
    );
    let dnsmasq = |answer: &str| {
        format!(
            "Jan  5 08:00:00 gw1 dnsmasq[53]: query[A] a.example.com from 10.0.0.7\n\
             Jan  5 08:00:00 gw1 dnsmasq[53]: reply a.example.com is {answer}\n"
        )
    };
    let route53 = |answer: &str| {
        let record = json!({
            "query_timestamp": "2026-01-05T08:00:00Z", "query_name": "a.example.com.",
            "srcaddr": "10.0.0.7", "answers": [{"Rdata": answer, "Type": "A", "Class": "IN"}],
        });
        format!("{record}\n")
    };

    for resolver in [dnsmasq, route53] {
        assert_eq!(severities(&[&firewall, &resolver("45.8.0.1")]), ["Medium"]);
        assert_eq!(severities(&[&firewall, &resolver(SERVER)]), [""; 0]);

        let began_earlier = firewall.replace("duration=1", "duration=7200");
        assert_eq!(severities(&[&began_earlier, &resolver("45.8.0.1")]), [""; 0]);
    }
}

#[test]
fn suricata_flow_counts_if_it_began_within_the_log() {
    let log = |client_flags: &str| {
        let answer = json!({
            "timestamp": "2026-01-05T08:00:00Z", "event_type": "dns", "src_ip": "10.0.0.7",
            "dest_ip": "10.0.0.1", "dest_port": 53, "proto": "UDP",
            "dns": {"type": "answer", "rrname": "a.example.com", "grouped": {"A": ["45.8.0.1"]}},
        });
        let flow = json!({
            "timestamp": "2026-01-05T08:05:00Z", "event_type": "flow", "src_ip": "10.0.0.7",
            "src_port": 50_001, "dest_ip": SERVER, "dest_port": 12_432, "proto": "TCP",
            "flow": {"pkts_toserver": 400, "pkts_toclient": 9, "bytes_toserver": 540_000,
                     "bytes_toclient": 900, "state": "closed"},
            "tcp": {"tcp_flags_ts": client_flags, "tcp_flags_tc": client_flags},
        });
        format!("{answer}\n{flow}\n")
    };
    assert_eq!(severities(&[&log("1b")]), ["Medium"]);
    assert_eq!(severities(&[&log("18")]), [""; 0]);
}

#[test]
fn label_on_a_busy_host_hides_no_other_attack() {
    let temp = tempdir();
    let dir = temp.path();
    let peers = (1..200).map(|n| flow(n, "10.0.0.7", (&format!("91.201.{n}.4"), 6_881), 90_000));
    let log = lookup(0, "10.0.0.7", "45.8.0.1") + &peers.collect::<String>();
    fs::write(dir.join("zeek.log"), log + &upload(300, "10.0.0.8", SERVER)).unwrap();
    let incident = |host: &str| {
        let summary = json(dir, &["detect", "zeek.log", "--no-built-in-rules", "--output=json"]);
        items(&summary["incidents"]).find(|own| own["entity"] == host).unwrap().clone()
    };

    let finding = incident("10.0.0.7")["findings"][0].as_str().unwrap().to_owned();
    run_line(dir, &format!("label {finding} fp --state"));
    assert_eq!(incident("10.0.0.8")["severity"], "Medium");
}

#[test]
fn program_that_opens_a_connection_counts() {
    let connection = |program: &str| {
        let record = json!({
            "EventTime": "2026-01-05T08:00:00Z", "Hostname": "ws14", "EventID": 3,
            "Channel": "Microsoft-Windows-Sysmon/Operational", "Image": program,
            "Protocol": "tcp", "Initiated": "true", "SourceIp": "10.0.0.7", "SourcePort": 50_001,
            "DestinationIp": SERVER, "DestinationPort": 12_432,
        });
        format!("{record}\n")
    };
    let is_reported = |program| {
        let all = Value::from(incidents(&[&connection(program)], &[]));
        all.to_string().contains("Possible command and control")
    };
    assert!(is_reported(r"C:\Users\Public\till.exe"));
    assert!(!is_reported(r"C:\Program Files\Shop\till.exe"));
}

#[test]
fn infected_host_that_moves_to_one_other_host_is_reported() {
    let call = json!({"endpoint": "svcctl", "operation": "CreateServiceW"});
    let log = upload(0, "10.0.0.7", SERVER) + &flow(60, "10.0.0.7", ("10.0.0.9", 445), 90_000);
    let with_call = log.clone() + &zeek("dce_rpc", 61, "10.0.0.7", ("10.0.0.9", 445), call);

    let shares = ["10.0.0.3", "10.0.0.4"].map(|host| flow(0, host, ("10.0.0.9", 445), 900));
    let desktop = flow(60, "10.0.0.7", ("10.0.0.9", 3_389), 90_000);
    let to_file_server = shares.concat() + &upload(0, "10.0.0.7", SERVER) + &desktop;

    for (log, role) in [(log, "target"), (to_file_server, "target"), (with_call, "victim")] {
        let all = Value::from(incidents(&[&log], &[]));
        let parties = &only_incident(&all)["parties"];
        let next = items(parties).find(|party| party["name"] == "10.0.0.9").unwrap();
        assert_eq!(next["role"], role, "{parties}");
    }
}

#[test]
fn password_spraying_is_found_in_zeeks_kerberos_and_ntlm_logs() {
    let kerberos = |user: i64| {
        let fields = json!({
            "request_type": "AS", "client": format!("user{user}/CORP"), "success": false,
            "error_msg": "KDC_ERR_PREAUTH_FAILED",
        });
        zeek("kerberos", user, "10.0.0.7", ("10.0.0.1", 88), fields)
    };
    let ntlm = |user: i64| {
        let fields = json!({"username": format!("user{user}"), "hostname": "WS7"});
        zeek("ntlm", user, "10.0.0.7", ("10.0.0.1", 445), fields)
    };

    for record in [kerberos, ntlm] {
        let log: String = (0..20).map(record).collect();
        let all = Value::from(incidents(&[&log], &[]));
        let rules = only_incident(&all)["matched_rules"].to_string();
        assert!(rules.contains("Password spraying"), "{rules}");
    }
}

#[test]
fn commands_add_up_only_within_a_tree_and_once_per_program() {
    let survey = shell(0, "ws14", &SURVEY);
    assert_eq!(severities(&[&survey]), ["Medium"]);
    let without = ["--no-built-in-rules", "--without-model", "process_trees,forest"];
    assert_eq!(incidents(&[&survey], &without), [Value::Null; 0]);

    let apart = (0..).zip(SURVEY).map(|(secs, command)| start(secs, "ws14", EXPLORER, command));
    assert_eq!(severities(&[&apart.collect::<String>()]), [""; 0]);

    let chain = [r"C:\Tools\agent.exe", "cmd.exe /c net user", "net.exe user", "net1.exe user"];
    let starts = (0..).zip(chain.windows(2)).map(|(secs, own)| start(secs, "ws14", own[0], own[1]));
    assert_eq!(severities(&[&starts.collect::<String>()]), [""; 0], "one command");

    let pings: Vec<String> = (1..50).map(|host| format!("ping.exe 10.0.0.{host}")).collect();
    let pings: Vec<&str> = pings.iter().map(String::as_str).collect();
    assert_eq!(severities(&[&shell(0, "ws14", &pings)]), [""; 0]);
}

#[test]
fn labelled_script_stays_quiet_although_its_finding_lacks_some_commands() {
    let temp = tempdir();
    let dir = temp.path();
    let script = ["whoami.exe /groups", "whoami.exe /priv", "whoami.exe /all"];
    let commands = [&script[..], &SURVEY, &TAKEOVER[1..]].concat();
    fs::write(dir.join("sysmon.json"), shell(0, "ws14", &commands)).unwrap();
    let detect = || json(dir, &["detect", "sysmon.json", "--no-built-in-rules", "--output=json"]);

    let summary = detect();
    let finding = only_incident(&summary["incidents"])["findings"][0].as_str().unwrap();
    run_line(dir, &format!("label {finding} fp --state"));
    assert_eq!(detect()["incidents"], json!([]));
}

#[test]
fn tree_of_a_management_agent_needs_a_higher_score() {
    let tree = |commands: &[&str], account: &str| {
        let agent = r"C:\ProgramData\Microsoft\Inventory\agent.exe";
        let children = (1..).zip(commands).map(|(secs, own)| start(secs, "ws14", "cmd.exe", own));
        let log = start(0, "ws14", agent, "cmd.exe") + &children.collect::<String>();
        severities(&[&log.replace("clerk", account)])
    };
    assert_eq!(tree(&SURVEY, "clerk"), ["Medium"]);
    assert_eq!(tree(&SURVEY, "WS14$"), [""; 0]);
    assert_eq!(tree(&[&SURVEY[..], &TAKEOVER[1..]].concat(), "WS14$"), ["Medium"]);
}

#[test]
fn script_of_a_fleet_raises_the_threshold_and_is_counted() {
    let temp = tempdir();
    let dir = temp.path();
    let mut log: String = (0..40).map(|n| shell(n * 10, &format!("ws{n}"), &SURVEY)).collect();
    log += &shell(500, "fs2", &[&SURVEY[..], &TAKEOVER[1..]].concat());
    fs::write(dir.join("sysmon.json"), log).unwrap();

    let arguments = ["detect", "sysmon.json", "--no-state", "--no-built-in-rules", "--output=json"];
    let summary = json(dir, &arguments);
    assert_eq!(summary["findings"], 7, "six hosts with the script, and the attack");
    assert!(summary["incidents"].to_string().contains("fs2"), "{summary}");
    assert!(summary.to_string().contains("alert_over_budget"), "{summary}");
}

#[test]
fn addresses_beyond_the_table_are_counted_and_a_later_attack_is_found() {
    let temp = tempdir();
    let dir = temp.path();
    let answers = |secs: i64| {
        let all: Vec<_> =
            (0..16).map(|n| format!("46.{}.{}.{n}", secs / 256, secs % 256)).collect();
        lookup(secs, "10.0.0.7", "*").replace(r#"["*"]"#, &json!(all).to_string())
    };
    let log = (0..9_000).map(answers).collect::<String>() + &upload(9_000, "10.0.0.8", SERVER);
    fs::write(dir.join("zeek.log"), log).unwrap();

    let summary =
        json(dir, &["detect", "zeek.log", "--no-state", "--no-built-in-rules", "--output=json"]);
    assert!(summary.to_string().contains("entity_state_evicted"), "{summary}");
    assert!(summary["incidents"].to_string().contains(SERVER), "{summary}");
}

#[test]
fn late_commands_of_a_long_attack_are_in_its_story() {
    let names = ('a'..='z').flat_map(|letter| [format!("x{letter}x"), format!("y{letter}y")]);
    let queries: Vec<String> = names.map(|name| format!("net.exe user {name} /add")).collect();
    let mut commands = SURVEY.to_vec();
    commands.extend(queries.iter().map(String::as_str).chain([TAKEOVER[3]]));

    let all = Value::from(incidents(&[&shell(0, "ws14", &commands)], &["--no-built-in-rules"]));
    assert!(only_incident(&all)["story"].to_string().contains("/sc onlogon"), "{all}");
}

#[test]
fn training_is_reproducible_and_its_bundle_replaces_the_built_in_model() {
    let temp = tempdir();
    let dir = temp.path();
    write_table(dir);

    run_line(dir, "train --process-table table.csv --out first.model");
    run_line(dir, "train --process-table table.csv --out second.model");
    let read = |name: &str| fs::read(dir.join(name)).unwrap();
    assert_eq!(read("first.model"), read("second.model"));

    let model = dir.join("first.model");
    let options = ["--no-built-in-rules", "--model", model.to_str().unwrap()];
    assert_eq!(incidents(&[&shell(0, "ws14", &SURVEY)], &options), [Value::Null; 0]);

    let without = "train --process-table table.csv --without-source dsk --out third.model";
    let error = try_run(dir, &without.split(' ').collect::<Vec<_>>()).unwrap_err();
    assert!(error.contains("dsk"), "{error}");

    fs::write(dir.join("two.csv"), "label,image,command\nattack,a,a\nordinary,b,b\n").unwrap();
    let error = try_run(dir, &["train", "--process-table", "two.csv", "--out", "m"]).unwrap_err();
    assert!(error.contains("add more attacks"), "{error}");
}

#[test]
fn cluster_agrees_with_detect_and_stops_repeating_a_false_finding() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    send(&cluster, "zeek.log", &upload(0, "10.0.0.7", SERVER));
    send(&cluster, "sysmon.json", &shell(0, "ws14", &SURVEY));

    let alone = json(dir, &["detect", "zeek.log", "sysmon.json", "--no-state", "--output=json"]);
    let listed = cluster.get(2, "/api/v1/incidents");
    let verdicts = |incidents| {
        let mut all: Vec<_> = items(incidents).map(verdict).collect();
        all.sort_by_key(|[title, ..]| title.as_str());
        all
    };
    assert_eq!(verdicts(&listed).len(), 2, "{listed}");
    assert_eq!(verdicts(&listed), verdicts(&alone["incidents"]));

    for finding in ["10.0.0.7", "ws14"].map(|host| model_findings(dir, host).remove(0)) {
        let explained = cluster.run(&format!("explain --verify {finding}"));
        assert!(explained.contains("verify inputs: identical"), "{explained}");
        cluster.run(&format!("label {finding} fp --cluster watchfire-cluster/operator.toml"));
    }
    cluster.settle();

    let uploads = upload(7_200, "10.0.0.8", SERVER) + &upload(7_300, "10.0.0.9", OTHER_SERVER);
    send(&cluster, "later.log", &uploads);
    send(
        &cluster,
        "later.json",
        &(shell(7_200, "ws15", &SURVEY) + &shell(7_300, "ws16", &TAKEOVER)),
    );
    let counts =
        ["10.0.0.8", "10.0.0.9", "ws15", "ws16"].map(|host| model_findings(dir, host).len());
    assert_eq!(counts, [0, 1, 0, 1]);
}

#[test]
fn last_connection_of_a_site_is_judged_without_a_further_event() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    fs::write(dir.join("dns.log"), lookup(0, "10.0.0.7", "45.8.0.1")).unwrap();
    fs::write(dir.join("conn.log"), flow(9, "10.0.0.7", (SERVER, 12_432), 540_000)).unwrap();
    cluster.run("send dns.log conn.log --site eu");

    let alone = json(dir, &["detect", "dns.log", "conn.log", "--no-state", "--output=json"]);
    for node in 0..3 {
        let listed = until("the connection is reported", || {
            Some(cluster.get(node, "/api/v1/incidents")).filter(|all| *all != json!([]))
        });
        assert_eq!(verdict(only_incident(&listed)), verdict(only_incident(&alone["incidents"])));
    }
    assert!(explained_sum(&cluster, "10.0.0.7") > 0.0);
}

/// Returns the score of a host's first alert, according to `explain`.
fn explained_sum(cluster: &Cluster, host: &str) -> f32 {
    let finding = model_findings(cluster.dir(), host).remove(0);
    let explained = cluster.run(&format!("explain --verify {finding}"));
    assert!(explained.contains("verify inputs: identical"), "{explained}");
    let (_, sum) = explained.split_once("the sum of ").unwrap();
    sum.split(' ').next().unwrap().parse().unwrap()
}

#[test]
fn labels_change_the_parameters_only_through_a_rollout() {
    let cluster = Cluster::start();
    let label = |host: &str, classification: &str| {
        let finding = model_findings(cluster.dir(), host).remove(0);
        let target = "--cluster watchfire-cluster/operator.toml";
        cluster.run(&format!("label {finding} {classification} {target}"));
    };
    let score_of = |number: i64| {
        let host = format!("10.0.1.{number}");
        let log = upload(number * 100, &host, &format!("45.10.{number}.7"));
        send(&cluster, &format!("{number}.log"), &log);
        explained_sum(&cluster, &host)
    };

    let trained = score_of(1);
    send(&cluster, "sysmon.json", &(shell(0, "ws14", &SURVEY) + &shell(9, "ws16", &TAKEOVER)));
    label("10.0.1.1", "fp");
    label("ws14", "fp");
    label("ws16", "tp");
    cluster.settle();
    // A score rises slightly with each ordinary destination of the site.
    assert!(score_of(2) >= trained, "a label alone affects no other server");

    cluster.run("learning pin");
    let cycle = cluster.run("learning run");
    assert!(cycle.contains("produced bundle 1"), "{cycle}");
    assert!(cycle.contains("destinations: learned from 1 label"), "{cycle}");
    assert!(cycle.contains("process_trees: learned from 2 labels"), "{cycle}");
    let registered = score_of(3);
    assert!(registered >= trained, "the bundle is not in use yet");

    let wait_for_version = |version: Option<u64>| {
        let all = vec![version; 3];
        until("all nodes switch", || (versions_in_use(cluster.dir()) == all).then_some(()));
    };
    cluster.run("bundle shadow 1");
    cluster.run("bundle canary 1 --region eu");
    cluster.run("bundle activate 1");
    wait_for_version(Some(1));
    assert!(score_of(4) < registered);
    send(&cluster, "again.json", &shell(7_200, "ws17", &TAKEOVER));
    assert_eq!(model_findings(cluster.dir(), "ws17").len(), 1);
    assert!(!cluster.run("learning run").contains("produced bundle 2"), "labels count once");

    cluster.run("bundle rollback 1");
    wait_for_version(None);
    assert!(score_of(5) >= registered);
}

#[test]
fn process_model_that_reports_ordinary_work_is_rolled_back_in_shadow() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    write_table(dir);
    run_line(dir, "train --process-table table.csv --out noisy.model");
    cluster.run("bundle register noisy.model");
    cluster.run("bundle shadow 1");

    let mut round = 0;
    until("the bundle is rolled back", || {
        round += 1;
        let shells = (0..20).map(|n| shell(round * 1_000 + n * 10, &format!("ws{n}"), &LETTERS));
        send(&cluster, &format!("{round}.json"), &shells.collect::<String>());
        let listed = try_run(dir, &["bundle", "list"]).unwrap_or_else(|output| output);
        listed.contains("too many new alerts").then_some(())
    });
    assert_eq!(findings(dir, &[]), [Value::Null; 0]);
}

#[test]
fn rules_go_on_when_a_model_is_stopped_or_turned_off() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    wait_for_model(&cluster, 0, "process_trees", "available");
    cluster.run("actors stop eu-1 node/detection/detectors/process_trees");
    wait_for_model(&cluster, 0, "process_trees", "down");
    cluster.run("cluster ml off --model destinations");
    wait_for_model(&cluster, 0, "destinations", "disabled");

    send(&cluster, "zeek.log", &upload(0, "10.0.0.7", SERVER));
    send(&cluster, "sysmon.json", &shell(0, "ws14", &SURVEY));
    let classes: Vec<Value> = findings(dir, &[]).iter().map(|own| own["class"].clone()).collect();
    assert_eq!(classes, ["discovery"]);
    assert!(loss_count(&metrics(cluster.port, &cluster.auth), "event_unscored") >= Some(1.0));
}

#[test]
fn rare_generic_record_is_reported_only_on_request() {
    let line = |secs: i64, text: &str| {
        let minute = secs / 60 % 60;
        let second = secs % 60;
        format!("Jan  5 {:02}:{minute:02}:{second:02} gate1 {text}\n", secs / 3_600)
    };
    let usual = |n: i64| line(n * 7, &format!("sshd[{n}]: Connection closed by 10.0.0.{}", n % 9));
    let rare = |n: i64| line(42_000 + n, &format!("odd{n}[1]: {}", "zq7#".repeat(200)));
    let log: String = (0..6_000).map(usual).chain((0..5).map(rare)).collect();

    assert_eq!(incidents(&[&log], &["--budget", "1%"]), [Value::Null; 0]);
    assert!(!incidents(&[&log], &["--budget", "1%", "--report-generic-anomalies"]).is_empty());
}
