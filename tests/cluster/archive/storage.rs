//! Tests what the archive stores and deletes, and that its failure does not stop detection.

use crate::os::{TcpStream, thread};
use crate::support::cluster::Cluster;
use crate::support::command::{run, try_run};
use crate::support::http::{loss_count, metrics};
use crate::support::logs::{failure, log_cleared};
use crate::support::ports::reserve_ports;
use crate::support::queries::{findings, items, key, warnings};
use crate::support::scenarios::archive::{RESUME_WRITER, SUSPEND_WRITER, complete_search};
use crate::support::scenarios::archive::{assert_records, files, search, start_region};
use crate::support::scenarios::archive_storage::guesses;
use crate::support::wait::{settle, until};
use std::fs;
use std::io::Write as _;
use std::time::Duration;

const PARSER: &str = "name: vault\nlogsource: {product: vault, service: audit}\nreader: json
match: {app: vault}\nmap: {time: at, user: who}\ndrop: [pin]\nmask: [request.token]\n";

#[test]
fn hidden_fields_reach_neither_the_journal_nor_a_segment() {
    let region = start_region(1, "");
    let dir = &region.dir().to_owned();
    fs::write(dir.join("vault.yml"), PARSER).unwrap();

    // A new parser seals the open journal. With a record in it, the test can wait for that.
    fs::write(dir.join("auth.log"), failure(0, "203.0.113.9")).unwrap();
    region.run("send auth.log");
    assert_records(dir, 1);
    region.run("parsers add vault.yml");
    until("the first journal is sealed", || files(dir, "eu-1", "journal").is_empty().then_some(()));

    let record = |at: &str| {
        let secrets = r#""pin":"s3cret","request":{"token":"s3cret"}"#;
        format!(r#"{{"app":"vault","at":"{at}","who":"ann",{secrets}}}"#)
    };
    let valid = record("2026-01-05T08:00:00Z");
    let cut = &valid[..valid.len() - 3];
    let docker =
        serde_json::json!({ "log": cut, "stream": "stdout", "time": "2026-01-05T08:00:00Z" });
    let wrapped = format!("<38>1 2026-01-05T08:00:00Z h1 vault 7 - - {cut}\n{docker}");
    fs::write(
        dir.join("vault.log"),
        format!("{valid}\n{}\n{cut}\nnot a log\n{wrapped}\n", record("never")),
    )
    .unwrap();
    run(dir, &["send", "vault.log"]);
    assert_records(dir, 7);
    let journal = fs::read(&files(region.dir(), "eu-1", "journal")[0]).unwrap();
    let journal = String::from_utf8_lossy(&journal);
    assert!(journal.contains("ann") && !journal.contains("s3cret"));

    // The records stay readable without their parser.
    region.run("parsers remove vault");
    region.nodes.restart("eu-1");
    until("the journal is sealed", || files(dir, "eu-1", "parquet").get(1).cloned());
    let all = complete_search(dir, "*", &[]);
    assert!(all["matched"] == 7 && !all.to_string().contains("s3cret"), "{all}");
    assert_eq!(search(dir, r#"product:vault request.token:"\*\*\*""#, &[])["matched"], 1);
    assert_eq!(search(dir, "product:unparsed \"not a log\"", &[])["matched"], 1);
}

#[test]
fn retention_deletes_old_and_excess_segments_and_says_so() {
    let region = start_region(1, "[archive]\nretention_days = 2\nmax_gb = 0.000005\n");
    let dir = &region.dir().to_owned();
    let auth = key(dir, "viewer");
    // A journal's name begins with the time of its creation.
    let send = |name: &str, log: String, created: Option<&str>| {
        let count = log.lines().count() as u64;
        fs::write(dir.join(name), log).unwrap();
        region.run(&format!("send {name}"));
        assert_records(dir, count);
        region.nodes.kill("eu-1");
        if let Some(created) = created {
            let journal = files(region.dir(), "eu-1", "journal").pop().unwrap();
            fs::rename(&journal, journal.with_file_name(format!("{created}-0.journal"))).unwrap();
        }
        region.nodes.start("eu-1");
    };
    let deleted_until = |time: &str, reason: &str| {
        until("the answer names the deleted times", || {
            let output = run(dir, &["search", "*", "--output", "json"]);
            let found: serde_json::Value = serde_json::from_slice(&output.stdout).ok()?;
            let has_reason = |gap: &&serde_json::Value| gap["reason"].to_string().contains(reason);
            let gap = items(&found["missing"]).find(has_reason)?;
            gap["to"].as_str()?.contains(time).then(|| found["matched"].clone())
        })
    };
    send("old.log", guesses(0, 10), Some("1000000000000000"));
    assert_eq!(deleted_until(":00:09", "retention"), 0);
    let exit_code =
        |options: &[&str]| run(dir, &[&["search", "*"], options].concat()).status.code();
    assert_eq!((exit_code(&[]), exit_code(&["--since", "2020-01-01"])), (Some(0), Some(5)));
    send("large.log", guesses(60, 9_000), None);
    assert_eq!(deleted_until(":30:59", "evicted"), 0);
    until("the early deletion is counted", || {
        (loss_count(&metrics(region.port, &auth), "archive_record_evicted")? == 9_000.0)
            .then_some(())
    });
}

#[test]
fn detection_continues_when_the_archive_fails() {
    // A file is in the way of the directory.
    let region = start_region(1, "[archive]\npath = \"eu-1.toml/archive\"\n");
    let dir = region.dir();
    fs::write(dir.join("auth.log"), guesses(0, 200)).unwrap();
    let refusal = try_run(dir, &["send", "auth.log", "--timeout", "5s"]).unwrap_err();
    assert!(refusal.contains("the archive cannot store the records"), "{refusal}");

    settle(dir);
    assert!(!findings(dir, &[]).is_empty());
    let warnings = warnings(dir);
    assert!(warnings.contains("archive cannot store records"), "{warnings}");
}

#[test]
fn stalled_writer_acknowledges_nothing() {
    let region = start_region(1, "");
    let dir = region.dir();
    let record = log_cleared("ws1.example", "2026-12-22T05:00:00Z");
    let post = || region.request(0, "POST /api/v1/logs", &record).0;
    fs::write(dir.join("auth.log"), guesses(0, 200)).unwrap();
    region.run(SUSPEND_WRITER);

    assert_eq!(post(), 503);
    let refusal = try_run(dir, &["send", "auth.log", "--timeout", "10s"]).unwrap_err();
    assert!(refusal.contains("writer is stopped"), "{refusal}");
    assert!(warnings(dir).contains("writer is stopped"));

    region.run(RESUME_WRITER);
    assert_eq!(post(), 200);
    region.run("send auth.log");
    assert_records(dir, 201);
    until("the warning ends", || (!warnings(dir).contains("archive")).then_some(()));
    complete_search(dir, "*", &[]);
}

#[test]
fn stalled_writer_catches_up_with_syslog_or_leaves_a_gap() {
    let syslog = format!("127.0.0.1:{}", reserve_ports());
    let region = start_region(1, &format!("[[syslog]]\nlisten = '{syslog}'\n"));
    let dir = &region.dir().to_owned();
    let send =
        |log: String| TcpStream::connect(&syslog).unwrap().write_all(log.as_bytes()).unwrap();

    region.run(SUSPEND_WRITER);
    send(guesses(0, 200));
    until("the stall is reported", || warnings(dir).contains("writer is stopped").then_some(()));
    region.run(RESUME_WRITER);
    assert_records(dir, 200);
    complete_search(dir, "*", &[]);

    region.run(SUSPEND_WRITER);
    send(guesses(3_600, 1));
    let history = || fs::read_to_string(files(region.dir(), "eu-1", "json").first()?).ok();
    until("the stall is saved", || history().filter(|it| it.contains("1767603600")));
    region.nodes.restart("eu-1");
    assert_records(dir, 200);
    assert_eq!(search(dir, "*", &[])["missing"][0]["from"], "2026-01-05T09:00:00Z");
}

#[test]
fn killed_writer_loses_no_record_of_a_waiting_request() {
    let region = start_region(1, "");
    let dir = &region.dir().to_owned();
    region.run(SUSPEND_WRITER);
    fs::write(dir.join("auth.log"), guesses(0, 200)).unwrap();

    thread::scope(|scope| {
        scope.spawn(|| assert!(run(dir, &["send", "auth.log"]).status.success()));
        thread::sleep(Duration::from_millis(500));
        region.run("actors kill eu-1 node/edge/archive/writer");
    });
    assert_records(dir, 200);
    complete_search(dir, "*", &[]);
}

#[test]
fn records_are_stored_in_the_region_of_their_site() {
    let cluster = Cluster::start();
    let record = log_cleared("ws1.example", "2026-12-22T05:00:00Z");
    assert_eq!(cluster.request(1, "POST /api/v1/logs?site=eu", &record).0, 200);
    assert_records(cluster.dir(), 1);
    let journals = ["eu-1", "us-1"].map(|node| files(cluster.dir(), node, "journal").len());
    assert_eq!(journals, [1, 0]);
    let request = serde_json::json!({ "query": "host:ws1.example", "site": "eu" });
    let (_, found) = cluster.request(2, "POST /api/v1/search", &request);
    assert_eq!(
        (&found["matched"], &found["events"][0]["site"]),
        (&1.into(), &"eu".into()),
        "{found}"
    );
}

#[test]
fn search_names_the_records_from_before_the_archive() {
    let cluster = start_region(1, "[archive]\nenabled = false");
    cluster.attack("web9");

    cluster.nodes.edit_config("eu-1", |config| config.replace("enabled = false", "enabled = true"));

    for _ in 0..2 {
        cluster.nodes.restart("eu-1");
        cluster.settle();
        let found = search(cluster.dir(), "*", &[]);
        assert!(found["missing"].to_string().contains("before it had an archive"), "{found}");
    }
    let later = search(cluster.dir(), "*", &["--since", "2100-01-01"]);
    assert_eq!(later["missing"], serde_json::json!([]));
}
