//! Tests the detection of hosts and accounts that exceed their baselines.

use crate::os::signal;
use crate::support::command::{json, output, run, text, watchfire};
use crate::support::conn::HEADER;
use crate::support::queries::{findings, items};
use crate::support::scenarios::windows::{assert_verified, flow, office, write};
use crate::support::wait::until;
use serde_json::Value;
use std::fs;
use std::io::Write as _;
use std::ops::Range;
use std::path::Path;
use std::process::{Command, Stdio};

const TITLE: &str = "Host 10.0.0.7: Possible data exfiltration";

/// Returns the incidents of at least medium severity that `detect` reports.
fn detect(dir: &Path, arguments: &[&str]) -> Vec<Value> {
    let summary = json(dir, &[&["detect", "--output=json", "--year", "2026"], arguments].concat());
    items(&summary["incidents"])
        .filter(|it| it["severity_id"].as_u64() >= Some(3))
        .cloned()
        .collect()
}

fn titles(incidents: &[Value]) -> Vec<&str> {
    incidents.iter().map(|it| it["title"].as_str().unwrap()).collect()
}

#[test]
fn models_report_an_upload_until_a_benign_label_releases_it() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    write(dir, "conn.log", 0..84);
    let incidents = detect(dir, &["conn.log"]);
    assert_eq!(titles(&incidents), [TITLE]);
    assert!(incidents[0]["story"][0]["what"].as_str().unwrap().starts_with("90 MB sent"));
    assert_eq!(incidents[0]["last_seen"]["time"], "2026-01-08T10:00:00Z");
    assert_eq!(detect(dir, &["conn.log", "--no-state", "--shards", "1"]), incidents);
    assert!(detect(dir, &["conn.log", "--no-state", "--incident-budget", "0.001"]).is_empty());

    let mut found = findings(dir, &["--state"]);
    found.retain(|it| it["class"] == "exfiltration");
    found.sort_by_key(|it| it["first_seen"].to_string());
    let first = found[0]["id"].as_str().unwrap();
    assert_verified(dir, first);
    output(dir, &["label", first, "fp"]);
    let later = |it: &Value| it["last_seen"].to_string().contains("2026-01-06");
    assert!(detect(dir, &["conn.log"]).iter().all(later));
}

#[test]
fn agreement_of_a_rule_and_the_models_ranks_higher() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    fs::write(dir.join("conn.log"), HEADER.to_owned() + &office(0..36, 2_000)).unwrap();
    fs::write(dir.join("short.log"), HEADER.to_owned() + &office(30..36, 2_000)).unwrap();
    let [both, rules] = ["conn.log", "short.log"].map(|log| detect(dir, &[log]).remove(0));
    assert_eq!(both["title"], rules["title"]);
    assert_eq!(both["escalations"][0], "Rules and models agree.");
    assert!(both["severity_id"].as_u64() > rules["severity_id"].as_u64());
}

#[test]
fn bundle_carries_the_baselines() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    write(dir, "monday.log", 0..30);
    write(dir, "later.log", 176..180);
    for name in ["one.model", "two.model"] {
        let trained = output(dir, &["train", "monday.log", "--out", name]);
        assert!(trained.contains("30 stored baselines"), "{trained}");
    }
    assert_eq!(fs::read(dir.join("one.model")).unwrap(), fs::read(dir.join("two.model")).unwrap());
    assert!(detect(dir, &["later.log", "--no-state"]).is_empty());
    assert!(titles(&detect(dir, &["later.log", "--model", "one.model"])).contains(&TITLE));
}

#[test]
fn training_learns_baselines_from_a_pipe_or_says_why_not() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    write(dir, "later.log", 30..32);
    assert!(Command::new("mkfifo").arg(dir.join("pipe")).status().unwrap().success());
    let train = |inputs: &[&str]| {
        let pipe = dir.join("pipe");
        std::thread::spawn(move || fs::write(pipe, HEADER.to_owned() + &office(0..30, 90)));
        let mut command = watchfire(dir);
        command.args(["train", "--out", "m"]).args(inputs);
        let mut training = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        assert!(until("training ends", || training.try_wait().unwrap()).success());
        let output = training.wait_with_output().unwrap();
        text(&output.stdout) + &text(&output.stderr)
    };
    assert!(train(&["pipe"]).contains("30 stored baselines"));
    assert!(train(&["pipe", "later.log"]).contains("pipe: no baselines of hosts and accounts"));
}

#[test]
fn training_warns_about_baselines_that_do_not_fit() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let host = |minute, n: i64| {
        let address = format!("10.0.{}.{}\t", 2 + n / 250, n % 250 + 1);
        flow(minute, 0, "10.0.1.1", 900).replace("10.0.0.0\t", &address)
    };
    let day = (0..3).flat_map(|turn| (0..2_100).map(move |n| host(turn * 780, n)));
    fs::write(dir.join("many.log"), HEADER.to_owned() + &day.collect::<String>()).unwrap();
    write(dir, "later.log", 30..31);
    for command in ["train many.log --out m", "detect later.log --baseline many.log"] {
        let warning = text(&run(dir, &command.split(' ').collect::<Vec<_>>()).stderr);
        assert!(warning.contains("at most 2048 hosts and accounts, and the logs have 2100"));
    }
}

#[test]
fn follower_keeps_its_baselines_across_a_restart() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let mut log = fs::File::create(dir.join("conn.log")).unwrap();
    log.write_all(HEADER.as_bytes()).unwrap();
    let mut follow = |hours: Range<i64>, host: &str| {
        // A rule reports the last line, which shows that the follower has read everything.
        let marker = flow(hours.end * 60, 99, host, 5_000_000_000);
        log.write_all((office(hours, 90) + &marker).as_bytes()).unwrap();
        let arguments = ["detect", "--follow", "conn.log", "--out", "found.jsonl"];
        let mut follower = watchfire(dir).args(arguments).stdout(Stdio::null()).spawn().unwrap();
        let found = || fs::read_to_string(dir.join("found.jsonl")).ok();
        let found =
            until("the follower reaches the end", || found().filter(|it| it.contains(host)));
        signal(&follower, "TERM");
        assert!(follower.wait().unwrap().success());
        found.contains("Possible data exfiltration: 10.0.0.7")
    };
    assert_eq!([follow(0..30, "45.8.0.1"), follow(30..36, "45.8.0.2")], [false, true]);
}

#[test]
fn cron_sessions_and_one_night_logon_are_not_misuse() {
    let temp = tempfile::tempdir().unwrap();
    let mut log = String::new();
    for minute in 0..14 * 1_440 {
        let (day, hour) = (5 + minute / 1_440, minute / 60 % 24);
        let prefix = format!("Jan {day:2} {hour:02}:{:02}:00 web1", minute % 60);
        if day >= 15 && minute % 60 == 17 {
            log += &format!(
                "{prefix} CRON[7]: pam_unix(cron:session): \
                 session opened for user root by (uid=0)\n"
            );
        }
        let at_work = (8..17).contains(&hour);
        let night = (day, hour, minute % 60) == (17, 3, 0);
        for (user, is_due) in [("root", at_work && minute % 20 == 0), ("ci", at_work || night)] {
            let from = user.len();
            let logon = format!("Accepted publickey for {user} from 10.0.0.{from} port 40000 ssh2");
            log.extend(is_due.then(|| format!("{prefix} sshd[9]: {logon}\n")));
        }
    }
    fs::write(temp.path().join("auth.log"), log).unwrap();
    assert_eq!(titles(&detect(temp.path(), &["auth.log"])), [""; 0]);
}

#[test]
fn account_is_reported_for_a_night_on_new_hosts() {
    let temp = tempfile::tempdir().unwrap();
    let logon = |hour: i64, minute: i64, user: i64, host: &str| {
        format!(
            "Jan {:2} {:02}:{minute:02}:00 {host} sshd[9]: \
             Accepted publickey for user{user} from 10.0.0.{user} port 40000 ssh2\n",
            5 + hour / 24,
            hour % 24,
        )
    };
    let working_hours = (0..50).filter(|hour| (8..17).contains(&(hour % 24)));
    let days = working_hours.flat_map(|hour| (1..=30).map(move |n| logon(hour, n, n, "git1")));
    let night = (1..20).map(|n| logon(50, n, 7, &format!("db{n}")));
    fs::write(temp.path().join("auth.log"), days.chain(night).collect::<String>()).unwrap();
    let incidents = detect(temp.path(), &["auth.log", "--no-built-in-rules"]);
    assert!(titles(&incidents).iter().any(|it| it.contains("user7")), "{:?}", titles(&incidents));
}

#[test]
fn finding_of_a_rule_alone_shows_no_votes() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    write(dir, "good.log", 0..20);
    fs::write(dir.join("conn.log"), HEADER.to_owned() + &office(30..36, 2_000)).unwrap();
    detect(dir, &["conn.log", "--baseline", "good.log"]);
    let found = findings(dir, &["--state"]);
    let id = found.iter().find(|it| it["class"] == "exfiltration").unwrap()["id"].as_str().unwrap();
    assert!(output(dir, &["explain", id, "--output", "json"]).contains("\"voted\""));
    let explained = output(dir, &["explain", id]);
    assert!(explained.contains("decided by rules\n"), "{explained}");
    assert!(!explained.contains("scores as high"), "{explained}");
}

#[test]
fn evaluation_compares_rules_models_and_both() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    write(dir, "conn.log", 0..36);
    let evaluate = |row: &str| {
        fs::write(dir.join("labels.csv"), format!("campaign,actors,first,last\n{row}\n")).unwrap();
        run(dir, &["evaluate", "logs", "conn.log", "--labels", "labels.csv", "--output", "json"])
    };
    let counts = |host: &str| {
        let row = format!("upload,{host},2026-01-06T09:58:00Z,2026-01-06T10:05:00Z");
        let report: Value = serde_json::from_slice(&evaluate(&row).stdout).unwrap();
        let count = |it: &Value| {
            (it["seconds_to_detect"][0].as_f64(), items(&it["false_incidents"]).count())
        };
        items(&report["methods"]).map(count).collect::<Vec<_>>()
    };
    assert_eq!(counts("10.0.0.7"), [(None, 0), (Some(120.0), 0), (Some(120.0), 0)]);
    assert_eq!(counts("10.0.0.8"), [(None, 0), (None, 1), (None, 1)]);
    let refused = evaluate("upload,10.0.0.7,yesterday,today");
    assert!(String::from_utf8_lossy(&refused.stderr).contains("is not a time such as"));
}
