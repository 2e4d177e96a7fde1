//! Tests that the searches about an incident tell its whole story, in a cluster as in `detect`.

use crate::os::tempdir;
use crate::stories::only_incident;
use crate::support::cluster::Cluster;
use crate::support::command::{json, run_line};
use crate::support::logs::{START, sshd};
use crate::support::mock::MockService;
use crate::support::nodes::Layout;
use crate::support::queries::{findings, items};
use crate::support::scenarios::incident_pages::Page;
use crate::support::scenarios::incidents::string;
use crate::support::wait::until;
use domain::Timestamp;
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

const ATTACKER: &str = "45.9.0.7";

fn time(secs: i64) -> String {
    formatting::time(Timestamp::from_micros((START + secs) * 1_000_000))
}

fn okta(secs: i64, event: &str) -> String {
    let record = json!({
        "uuid": format!("e{secs}"), "published": time(secs), "eventType": event,
        "actor": {"type": "User", "alternateId": "ann@corp.example"},
        "client": {"ipAddress": ATTACKER}, "outcome": {"result": "SUCCESS"},
    });
    format!("{record}\n")
}

fn logon(secs: i64, host: &str, account: &str, source: &str) -> String {
    sshd(secs, host, &format!("Accepted password for {account} from {source}"))
}

fn sudo(secs: i64, host: &str, account: &str, command: &str) -> String {
    let message = format!("{account} : TTY=pts/0 ; PWD=/srv ; USER=root ; COMMAND={command}");
    format!("<85>1 {} {host} sudo - - - {message}\n", time(secs))
}

/// Writes a takeover in Okta, which leads to a server and on to a database.
fn write_logs(dir: &Path) {
    let pushes: String = (0..6).map(|n| okta(n * 20, "user.mfa.okta_verify.deny_push")).collect();
    let takeover =
        pushes + &okta(130, "user.session.start") + &okta(140, "user.mfa.factor.activate");
    let new_account = "new user: name=spare, UID=0, GID=0, home=/srv, shell=/bin/bash";
    let server = [
        logon(300, "web1", "ann", ATTACKER),
        sudo(320, "web1", "ann", "/usr/sbin/useradd -o -u 0 spare"),
        format!("<86>1 {} web1 useradd 9 - - {new_account}\n", time(321)),
        logon(400, "web1", "lee", "81.2.70.1"),
        sudo(410, "web1", "lee", "/usr/bin/apt upgrade"),
    ];
    let database = [
        logon(500, "db1", "ann", "10.0.0.5"),
        sudo(520, "db1", "ann", "/usr/bin/tar czf /dev/shm/.d.tgz /var/lib/postgresql"),
        sudo(540, "db1", "ann", "/usr/bin/systemctl stop rsyslog"),
    ];

    fs::write(dir.join("okta.json"), takeover).unwrap();
    fs::write(dir.join("web1.log"), server.concat()).unwrap();
    fs::write(dir.join("db1.log"), database.concat()).unwrap();
}

#[track_caller]
fn assert_tells_the_attack(story: &str) {
    let text = story.split_whitespace().collect::<Vec<_>>().join(" ");
    for part in ["second factor of", "useradd -o -u 0 spare", "tar czf", "stop rsyslog"] {
        assert!(text.contains(part), "{part} in {story}");
    }
    assert!(!text.contains("apt upgrade"), "{story}");
}

/// Returns the only open incident of a node with its story, once that has this `text`.
fn story_with(cluster: &Cluster, node: u16, text: &str) -> Value {
    until(&format!("one incident shows {text}"), || {
        let all = cluster.get(node, "/api/v1/incidents");
        let [incident] = &all.as_array()?[..] else { return None };
        let shown = cluster.get(node, &format!("/api/v1/incidents/{}", string(&incident["id"])));
        shown["story"].to_string().contains(text).then_some(shown)
    })
}

fn detect(dir: &Path) -> Value {
    let arguments = ["detect", "okta.json", "web1.log", "db1.log", "--no-state", "--output=json"];
    only_incident(&json(dir, &arguments)["incidents"]).clone()
}

#[test]
fn detect_joins_the_sources_and_its_case_report_has_their_hashes() {
    let temp = tempdir();
    let dir = temp.path();
    write_logs(dir);

    assert_tells_the_attack(&run_line(dir, "detect okta.json web1.log db1.log"));
    let incident = detect(dir);
    let id = string(&incident["id"]);
    run_line(dir, &format!("incidents comment {id} <b>Rebuilt --state"));
    run_line(dir, &format!("incidents set {id} --status closed --reason true-positive --state"));
    run_line(dir, &format!("incidents report {id} --out case.html --state"));

    let page = fs::read_to_string(dir.join("case.html")).unwrap();
    assert_tells_the_attack(&page);
    let timeline = run_line(dir, &format!("incidents timeline {id} --state"));
    fs::write(dir.join("timeline.csv"), timeline).unwrap();
    for file in ["db1.log", "timeline.csv"] {
        assert!(page.contains(&host::files::sha256(&dir.join(file)).unwrap()), "{file}: {page}");
    }
    assert!(
        page.contains("&lt;b&gt;Rebuilt") && page.contains("Closed as true positive"),
        "{page}"
    );
}

#[test]
fn break_in_across_three_sites_is_one_incident_with_one_ticket() {
    let cluster = Cluster::start();
    let chat = MockService::recorder();
    cluster.add(&format!("soc slack http://{}/ --plain", chat.address));
    write_logs(cluster.dir());

    for (log, site) in [("okta.json", "ap"), ("web1.log", "eu"), ("db1.log", "us")] {
        cluster.run(&format!("send {log} --site {site}"));
        cluster.settle();
    }

    let alone = detect(cluster.dir());
    for node in 0..3 {
        let incident = story_with(&cluster, node, "stop rsyslog");
        assert_eq!(incident["answers"], alone["answers"]);
        assert_eq!(incident["parties"], alone["parties"]);
    }
    let id = string(&story_with(&cluster, 0, "stop rsyslog")["id"]).to_owned();
    let notices = chat.accepted();
    assert!(!notices.is_empty() && notices.iter().all(|own| own.contains(&id)), "{notices:?}");

    let bob = cluster.sign_in(1, "bob", "analyst");
    let page = Page::open(&bob, &id);
    page.assert_shows("answers", &["How they got in", "href=\"/events?q="]);
    page.assert_shows("story", &["tar czf", "Case report"]);
    assert_tells_the_attack(&bob.get(&format!("/api/v1/incidents/{id}/report")).body);
}

#[test]
fn next_node_investigates_after_a_failure() {
    let cluster = Cluster::start();
    write_logs(cluster.dir());
    cluster.run("send okta.json web1.log --site eu");
    story_with(&cluster, 0, "useradd");
    cluster.settle();

    // Whichever node investigates, it is down for one of these logons.
    for (down, name) in [(0, "eu-1"), (1, "us-1"), (2, "ap-1")] {
        let witness = (down + 1) % 3;
        let host = format!("app{down}");
        cluster.nodes.kill(name);
        cluster.settle();

        fs::write(cluster.dir().join(&host), logon(900 + i64::from(down), &host, "ann", ATTACKER))
            .unwrap();
        cluster.run(&format!("send {host} --to {}", cluster.nodes.names()[usize::from(witness)]));
        assert!(story_with(&cluster, witness, &host)["story"].to_string().contains("useradd"));

        cluster.nodes.start(name);
        cluster.settle_all();
    }
}

#[test]
fn erased_account_leaves_the_steps_of_every_node() {
    let cluster = Cluster::start();
    write_logs(cluster.dir());
    fs::write(cluster.dir().join("more.log"), logon(900, "app1", "xanthe", ATTACKER)).unwrap();
    cluster.run("send okta.json web1.log db1.log more.log");
    story_with(&cluster, 0, "xanthe");

    cluster.run("privacy erase xanthe --yes --force");
    cluster.settle();

    for node in 0..3 {
        let incident = story_with(&cluster, node, "stop rsyslog").to_string();
        assert!(!incident.contains("xanthe"), "{incident}");
    }
}

#[test]
fn investigation_reads_only_the_logs_of_its_tenant() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    cluster.run("tenants add acme");
    write_logs(cluster.dir());

    cluster.run("send db1.log");
    cluster.run("--tenant acme send okta.json web1.log");

    let story = until("the tenant's incident is investigated", || {
        let all = cluster.json("--tenant acme incidents list --output json");
        let id = all[0]["id"].as_str()?;
        let shown = cluster.run(&format!("--tenant acme incidents show {id}"));
        (shown.contains("second factor of") && shown.contains("useradd -o")).then_some(shown)
    });
    assert!(!story.contains("db1"), "{story}");
    assert!(!cluster.get(0, "/api/v1/incidents").to_string().contains(ATTACKER));
}

#[test]
fn return_of_the_attacker_reopens_the_incident() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    let now = || crate::support::logs::now().as_second() - START;
    let send = |name: &str, log: String| {
        fs::write(cluster.dir().join(name), log).unwrap();
        cluster.run(&format!("send {name}"));
    };
    let guess =
        |n| sshd(now() - 9_000 + n, "web1", &format!("Failed password for kim from {ATTACKER}"));
    let guesses: String = (0..70).map(guess).collect();
    send("first.log", guesses + &logon(now() - 8_900, "web1", "kim", ATTACKER));
    let id = string(&story_with(&cluster, 0, "success as kim")["id"]).to_owned();
    cluster.run(&format!("incidents set {id} --status closed --reason true-positive"));

    // A logon with a key, to another host, matches no rule.
    send(
        "later.log",
        sshd(now() + 5, "app1", &format!("Accepted publickey for kim from {ATTACKER}")),
    );

    until("the incident is reopened", || {
        cluster.run(&format!("incidents show {id}")).contains("was back as kim").then_some(())
    });
}

#[test]
fn backtest_shows_its_matches_and_can_raise_them() {
    let cluster = Cluster::start();
    let rule = "title: Upgrade by hand\nlevel: high\nlogsource: {product: linux}\n\
                detection: {it: {COMMAND|contains: apt upgrade}, condition: it}\n";
    fs::write(cluster.dir().join("rule.yml"), rule).unwrap();
    fs::write(cluster.dir().join("log"), sudo(0, "web1", "lee", "/usr/bin/apt upgrade")).unwrap();
    cluster.run("send log");

    assert!(cluster.run("rules backtest rule.yml").contains("COMMAND=/usr/bin/apt upgrade"));
    cluster.settle();
    assert_eq!(findings(cluster.dir(), &[]), Vec::<Value>::new());

    for _ in 0..2 {
        cluster.run("rules backtest rule.yml --raise");
        cluster.settle();
        let incidents = cluster.get(1, "/api/v1/incidents");
        let raised = Vec::from_iter(items(&incidents).map(|own| (&own["count"], &own["severity"])));
        assert_eq!(raised, [(&json!(1), &json!("High"))], "{incidents}");
        assert!(incidents.to_string().contains("Upgrade by hand"), "{incidents}");
    }
}

#[test]
fn command_of_a_remote_logon_compromises_its_user_and_not_the_machine() {
    let temp = tempdir();
    let start = json!({
        "EventTime": time(0), "Hostname": "fs2", "Channel": "Security", "EventID": 4_688,
        "SubjectDomainName": "CORP", "SubjectUserName": "FS2$", "SubjectUserSid": "S-1-5-20",
        "TargetDomainName": "CORP", "TargetUserName": "kim", "TargetUserSid": "S-1-0-0",
        "NewProcessName": r"C:\Windows\System32\cmd.exe",
        "ParentProcessName": r"C:\Windows\System32\wbem\WmiPrvSE.exe",
        "CommandLine": r"cmd.exe /Q /c dir 1> \\127.0.0.1\ADMIN$\__1660816583.671079 2>&1",
    });
    fs::write(temp.path().join("security.json"), format!("{start}\n")).unwrap();

    let summary = run_line(temp.path(), "detect security.json --no-state");

    assert!(summary.contains(r"compromised CORP\kim"), "{summary}");
}
