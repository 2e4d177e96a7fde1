//! Logs of one network are merged by event time rather than file order, and results do not depend
//! on the number of shards.

use crate::conn::Conn;
use host::walk;
use report::RunReport;
use rules::RuleSet;
use standalone::{NamedReader, RunInput, RunRequest, run};
use std::fmt::Write as _;
use std::path::Path;
use std::sync::Arc;
use tokio::sync::watch;

fn request(inputs: Vec<RunInput>) -> RunRequest {
    RunRequest::new(inputs, Arc::new(RuleSet::built_in()), "10/million".parse().unwrap())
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
async fn sparse_log_does_not_advance_windows_early() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("auth.log"), failures()).unwrap();
    std::fs::write(dir.path().join("ssh.log"), successes()).unwrap();
    let inputs = walk(&[dir.path().to_owned()]).inputs;
    let inputs = inputs.into_iter().map(RunInput::from).collect();
    let mut request = request(inputs);
    request.options.reference_year = 2026;
    let (_stop, stopped) = watch::channel(false);
    let report = run(request, stopped, |_| {}).await.unwrap();
    assert_eq!(report.verdicts.total, 230);
    let findings: Vec<_> =
        report.findings.iter().map(|t| (t.class, t.rules.top().to_vec())).collect();
    assert!(findings.is_empty(), "30 failures in 10 hours are not brute force: {findings:?}");
}

async fn one_shot(log: &Path, shards: usize, output: &Path) -> RunReport {
    let request = RunRequest { shards, ..request(vec![RunInput::file(log.to_owned())]) };
    let (_stop, stopped) = watch::channel(false);
    let report = run(request, stopped, |_| {}).await.unwrap();

    let mut file = std::fs::File::create(output).unwrap();
    pipeline::recorder::write_findings(&mut file, &report.findings, &report.examples).unwrap();
    report
}

#[tokio::test(flavor = "multi_thread")]
async fn findings_are_independent_of_shard_count() {
    let dir = tempfile::tempdir().unwrap();
    let log = dir.path().join("conn.log");
    std::fs::write(&log, Conn::log(21, 0.5, true, 12_000)).unwrap();
    let mut results = Vec::new();
    for (i, shards) in [1, 1, 2, 4].into_iter().enumerate() {
        let output = dir.path().join(format!("{i}.ndjson"));
        let report = one_shot(&log, shards, &output).await;
        assert!(report.bundle.is_some(), "no bundle was trained during the run");
        let mut findings: Vec<_> =
            report.findings.iter().map(|t| (t.id, t.count, t.severity)).collect();
        findings.sort_unstable();
        assert!(!findings.is_empty());
        results.push((shards, findings, std::fs::read(&output).unwrap()));
    }
    assert!(results[0].2 == results[1].2, "the two runs wrote different files");
    for (shards, findings, _) in &results[1..] {
        assert_eq!(findings, &results[0].1, "{shards} shards");
    }
}

/// A stream's batches reach the shards one by one, whereas a file's batches are joined.
#[tokio::test(flavor = "multi_thread")]
async fn joining_batches_does_not_change_findings_or_bundle() {
    let dir = tempfile::tempdir().unwrap();
    let (log, text) = (dir.path().join("conn.log"), Conn::log(21, 0.5, true, 30_000));
    std::fs::write(&log, &text).unwrap();
    let joined = one_shot(&log, 2, &dir.path().join("findings")).await;
    let mut stream = RunRequest { shards: 2, ..request(Vec::new()) };
    stream.readers.push(NamedReader {
        name: log.display().to_string(),
        reader: Box::new(std::io::Cursor::new(text)),
    });
    let (_stop, stopped) = watch::channel(false);
    let apart = run(stream, stopped, |_| {}).await.unwrap();
    let ids: Vec<_> = joined.findings.iter().map(|it| it.id).collect();
    let examples = joined.examples.get_all(&ids);
    assert!(joined.bundle.is_some() && !examples.is_empty());
    assert_eq!(joined.bundle, apart.bundle);
    assert_eq!((joined.findings, examples), (apart.findings, apart.examples.get_all(&ids)));
}
