//! Tests context tables: locations, assets, and their use in rules, exceptions and searches.

use crate::os::signal;
use crate::support::command::{json, run, run_line, text, watchfire};
use crate::support::logs::START;
use crate::support::queries::{entities, findings, items};
use crate::support::scenarios::context::{
    BERLIN, TOKYO, VAGUE, add_tables, database, expected_context, logon, only_match, write_tables,
};
use crate::support::wait::until;
use serde_json::json;
use std::fs::{self, File};
use std::io::Write as _;
use std::path::Path;
use std::process::Stdio;

/// Returns the error message of a command that must fail.
fn fail(dir: &Path, line: &str) -> String {
    let output = run(dir, &line.split(' ').collect::<Vec<_>>());
    assert!(!output.status.success(), "{line}: {output:?}");
    text(&output.stderr)
}

#[test]
fn detect_reports_impossible_travel_and_stores_its_context() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let logons = [(0, "ann", BERLIN), (1, "ben", BERLIN), (900, "ann", TOKYO), (901, "ben", VAGUE)];
    fs::write(dir.join("auth.log"), logons.map(|it| logon(it.0, it.1, it.2)).concat()).unwrap();
    add_tables(dir);
    assert!(!run_line(dir, "detect auth.log --no-state").contains("Impossible travel"));
    assert!(run_line(dir, "detect auth.log --no-state --context city").contains("Impossible"));

    let usual = |n: i64| logon((n - 2_200) * 60, &format!("user{}", n % 20), BERLIN);
    fs::write(dir.join("good.log"), (0..2_200).map(usual).collect::<String>()).unwrap();
    run_line(dir, "detect auth.log --baseline good.log --out found.jsonl --report report.html");
    let id = only_match(dir, "rule:impossible");
    let query = "country:jp asn:AS64500 zone:dmz owner:lee criticality:high asset:web1 servers";
    assert_eq!(only_match(dir, query), id);
    assert!(findings(dir, &["--search", "rule:impossible asn:645"]).is_empty());
    assert!(fail(dir, "findings list --search criticality:severe").contains("low, medium"));
    assert!(fs::read_to_string(dir.join("found.jsonl")).unwrap().contains("Example Net"));
    assert!(fs::read_to_string(dir.join("report.html")).unwrap().contains("&lt;Lee&gt;, Ann"));

    // The evidence does not depend on the tables.
    run_line(dir, "context remove city");
    let explained = run_line(dir, &format!("explain --verify {id}"));
    assert!(explained.contains("source.geo.country_iso_code = JP"), "{explained}");
    assert!(explained.contains("verify inputs: identical"), "{explained}");
    let explained = json(dir, &["explain", &id, "--output", "json"]);
    let last = items(&explained["examples"]).last().unwrap();
    assert_eq!(last["verdict"]["context"], expected_context());
}

#[test]
fn filters_and_exceptions_trust_only_the_tables() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    add_tables(dir);
    let logons = [
        ("guest", "10.5.0.1"),
        ("tester", "10.9.0.1"),
        ("robot", "10.2.0.1"),
        ("roamer", TOKYO),
        ("stranger", "10.2.0.2"),
    ];
    fs::write(dir.join("auth.log"), logons.map(|it| logon(0, it.0, it.1)).concat()).unwrap();
    let forged = |(address, zone): (&str, &str)| {
        let record = json!({
            "class_uid": 3002, "category_uid": 3, "activity_id": 1, "status_id": 1,
            "time": START * 1_000, "user": { "name": zone }, "metadata": { "version": "1.3.0" },
            "src_endpoint": { "ip": address }, "dst_endpoint": { "hostname": "web1" },
            "source": { "as": { "number": 64_500 } },
            "asset": { "source": { "zone": zone }, "added": 2 },
        });
        format!("{record}\n")
    };
    let records = [("10.2.0.3", "guest"), ("10.2.0.4", "lab")].map(forged).concat();
    fs::write(dir.join("forged.json"), records).unwrap();
    for condition in ["--host zone=LAB", "--account zone=automation", "--address asn=64500"] {
        run_line(dir, &format!("exceptions add {condition} --reason known"));
    }
    run_line(dir, "detect auth.log forged.json --rules rules.yml --no-built-in-rules");
    assert_eq!(entities(&findings(dir, &[])), ["10.2.0.2", "10.2.0.3", "10.2.0.4"]);
    let explained = run_line(dir, "rules explain important auth.log --rules rules.yml");
    assert!(explained.contains("5 records read, 4 match"), "{explained}");
    assert!(fail(dir, "exceptions add --host zon=lab --reason typo").contains("must be one of"));
}

#[test]
fn tables_are_listed_and_bad_files_change_nothing() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    add_tables(dir);
    let listed = run_line(dir, "context list");
    assert!(listed.contains("hosts: 1 host; ignored columns: Rack"), "{listed}");
    assert!(listed.contains("city: Test-City, built 2026-01-05"), "{listed}");
    let city = fs::read(dir.join("city")).unwrap();
    let other = database(&[(TOKYO, json!({ "country": "Japan" }))]);
    for (content, expected) in [
        (&b"host;criticality\r\n\r\nweb1;5\r\n"[..], "bad: line 3: expected low, medium"),
        (&city[..city.len() / 2], "neither CSV text nor a complete MaxMind DB"),
        (&city[..city.len() - 9], "damaged MaxMind DB"),
        (&other[..], "layout of GeoIP2"),
        (&b"PK\x03\x04"[..], "save the table as CSV"),
    ] {
        fs::write(dir.join("bad"), content).unwrap();
        let message = fail(dir, "context add hosts bad");
        assert!(message.contains(expected), "{message}");
    }
    assert!(fail(dir, "context add ../hosts hosts").contains("invalid table name"));
    assert!(fail(dir, "context remove host").contains("table host not found"));
    assert_eq!(run_line(dir, "context list"), listed);

    let packed = pipeline::adapters::documents::compress(&city);
    fs::write(dir.join("city.gz"), packed).unwrap();
    assert!(run_line(dir, "context add city city.gz").starts_with("replaced city"));
    let lookup = |subject| json(dir, &["context", "lookup", subject, "--output", "json"]);
    assert_eq!(lookup(VAGUE), json!({ "source.geo.country_iso_code": "US" }));
    assert_eq!(lookup("10.1.0.5"), lookup("WEB1"));
    assert_eq!(lookup("Robot"), json!({ "asset.user.zone": "automation" }));
    assert_eq!(lookup("2001:db8::1"), json!({}));
}

#[test]
fn follower_reloads_its_tables() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    write_tables(dir);
    let mut log = File::create(dir.join("auth.log")).unwrap();
    let arguments = "detect --follow auth.log --rules rules.yml --context networks --out out";
    let mut follower = watchfire(dir);
    follower.args(arguments.split(' ')).stdout(Stdio::null());
    let mut follower = follower.stderr(File::create(dir.join("err")).unwrap()).spawn().unwrap();
    let wait_for = |file: &str, part: &str| {
        until(part, || fs::read_to_string(dir.join(file)).ok().filter(|it| it.contains(part)))
    };
    wait_for("out", "");
    run_line(dir, "context add hosts hosts");
    wait_for("err", "reloaded the context tables");
    fs::write(dir.join("networks"), "network,zone\n10.1.0/16,dmz\n").unwrap();
    wait_for("err", "still using the previous context tables: networks: line 2");
    log.write_all(logon(0, "ann", "10.9.0.1").as_bytes()).unwrap();
    wait_for("out", "Test bench");
    signal(&follower, "TERM");
    assert!(follower.wait().unwrap().success());
}
