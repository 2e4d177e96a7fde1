//! Logs of one network are merged by event time rather than file order, and results do not depend
//! on the number of shards.

use crate::conn::Conn;
use detect::{Request, run};
use detection::rules::RuleSet;
use host::{Place, walk};
use report::RunReport;
use std::fmt::Write as _;
use std::path::Path;
use std::sync::Arc;
use tokio::sync::watch;

fn request(places: Vec<(Place, Option<u64>)>) -> Request {
    Request::new(places, Arc::new(RuleSet::load(true, &[]).0), "10/million".parse().unwrap())
}

/// Returns a syslog file with one mistyped password every twenty minutes.
fn failures() -> String {
    (0..30).fold(String::new(), |mut log, i| {
        let (hour, minute) = (8 + i / 3, i % 3 * 20);
        let _ = writeln!(
            log,
            "Jan  5 {hour:02}:{minute:02}:07 mail1 sshd[{i}]: Failed password for ann from \
             10.0.0.9 port {} ssh2",
            40_000 + i
        );
        log
    })
}

/// Returns the same machine's successful logins as seen by another sensor. They span hours but fit
/// in one batch.
fn successes() -> String {
    (0..200).fold(String::new(), |mut log, i| {
        let _ = writeln!(
            log,
            "{{\"_path\":\"ssh\",\"ts\":{}.1,\"uid\":\"C{i}\",\"id.orig_h\":\"10.0.0.9\",\
             \"id.orig_p\":{},\"id.resp_h\":\"10.0.0.2\",\"id.resp_p\":22,\
             \"auth_success\":true,\"auth_attempts\":1}}",
            // Every three minutes from 2026-01-05T08:00:00Z.
            1_767_600_000 + i * 180,
            40_000 + i,
        );
        log
    })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_quiet_log_does_not_carry_windows_into_the_future() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("auth.log"), failures()).unwrap();
    std::fs::write(folder.path().join("ssh.log"), successes()).unwrap();
    let places = walk(&[folder.path().to_owned()]).inputs;
    let places = places.into_iter().map(|i| (i.place, i.size)).collect();
    let mut request = request(places);
    request.options.reference_year = 2026;
    let (_stop, stopped) = watch::channel(false);
    let report = run(request, stopped, |_| {}).await.unwrap();
    assert_eq!(report.verdicts.total, 230);
    let told: Vec<_> = report.threats.iter().map(|t| (t.class, t.rules.top().to_vec())).collect();
    assert!(told.is_empty(), "thirty failures in ten hours are no guessing: {told:?}");
}

async fn one_shot(log: &Path, shards: usize, output: &Path) -> RunReport {
    let request = Request {
        shards,
        output: Some(output.to_owned()),
        ..request(vec![(Place::File(log.to_owned()), None)])
    };
    let (_stop, stopped) = watch::channel(false);
    run(request, stopped, |_| {}).await.unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_same_file_gives_the_same_threats_whatever_the_shards() {
    let folder = tempfile::tempdir().unwrap();
    let log = folder.path().join("conn.log");
    std::fs::write(&log, Conn::log(21, 0.5, true, 12_000)).unwrap();
    let mut seen = Vec::new();
    for (i, shards) in [1, 1, 2, 4].into_iter().enumerate() {
        let output = folder.path().join(format!("{i}.ndjson"));
        let report = one_shot(&log, shards, &output).await;
        assert!(report.bundle.is_some(), "it learnt while it watched");
        let mut threats: Vec<_> =
            report.threats.iter().map(|t| (t.id, t.count, t.severity)).collect();
        threats.sort_unstable();
        assert!(!threats.is_empty());
        seen.push((shards, threats, std::fs::read(&output).unwrap()));
    }
    assert!(seen[0].2 == seen[1].2, "two runs, two files");
    for (shards, threats, _) in &seen[1..] {
        assert_eq!(threats, &seen[0].1, "{shards} shards");
    }
}

/// A stream's batches reach the shards one by one, whereas a file's batches are joined.
#[tokio::test(flavor = "multi_thread")]
async fn joining_batches_changes_no_finding_and_no_bundle() {
    let folder = tempfile::tempdir().unwrap();
    let (log, text) = (folder.path().join("conn.log"), Conn::log(21, 0.5, true, 30_000));
    std::fs::write(&log, &text).unwrap();
    let joined = one_shot(&log, 2, &folder.path().join("findings")).await;
    let mut stream = Request { shards: 2, ..request(Vec::new()) };
    stream.readers.push((log.display().to_string(), Box::new(std::io::Cursor::new(text))));
    let (_stop, stopped) = watch::channel(false);
    let apart = run(stream, stopped, |_| {}).await.unwrap();
    assert!(joined.bundle.is_some() && !joined.examples.is_empty());
    assert_eq!(joined.bundle, apart.bundle);
    assert_eq!((joined.threats, joined.examples), (apart.threats, apart.examples));
}
