//! Kills `detect --follow` with SIGKILL while its log grows and rotates. Every line must be scored
//! exactly once, and every finding reported exactly once.

use crate::os::signal;
use crate::support::command::{wait_for_exit, watchfire};
use crate::support::conn::{Conn, HEADER};
use crate::support::wait::until;
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs::{File, rename};
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::SeqCst;
use std::thread;
use std::time::{Duration, Instant};
use store::Store;

/// Interval between rotations, chosen so that some occur between a kill and the next start.
const ROTATION_INTERVAL: Duration = Duration::from_millis(2_300);

/// The totals of the log writer.
pub struct WriterTotals {
    pub lines: u64,
    pub rotations: u64,
}

/// Appends to `conn.log` in uneven chunks until `stop` is set, rotating the file as logrotate does.
pub fn writer(dir: PathBuf, stop: Arc<AtomicBool>) -> WriterTotals {
    let path = dir.join("conn.log");
    let create = |path: &Path| {
        let mut file = File::create(path).unwrap();
        file.write_all(HEADER.as_bytes()).unwrap();
        file
    };
    // At two seconds of event time per line, hours pass quickly and findings get closed.
    let (mut conn, mut file) = (Conn::new(5, 2.0, true), create(&path));
    let (mut lines, mut rotations, mut rotated) = (0, 0, Instant::now());
    while !stop.load(SeqCst) {
        if rotated.elapsed() > ROTATION_INTERVAL {
            (rotations, rotated) = (rotations + 1, Instant::now());
            for n in (1..rotations).rev() {
                let name = |n| dir.join(format!("conn.log.{n}"));
                rename(name(n), name(n + 1)).unwrap();
            }
            rename(&path, dir.join("conn.log.1")).unwrap();
            file = create(&path);
        }
        let mut text = String::new();
        let piece = 1 + lines % 37;
        (0..piece).for_each(|_| conn.line(&mut text));
        lines += piece;
        // Split the write, so that readers see incomplete lines.
        let (first, rest) = text.split_at(text.len() - (lines % 50) as usize);
        file.write_all(first.as_bytes()).unwrap();
        thread::sleep(Duration::from_millis(10));
        file.write_all(rest.as_bytes()).unwrap();
    }
    WriterTotals { lines, rotations }
}

fn start(dir: &Path) -> Child {
    let error = File::options().create(true).append(true).open(dir.join("stderr")).unwrap();
    watchfire(dir)
        .args(["detect", "--follow", "--state", "state", "--out", "findings.ndjson"])
        .arg("conn.log")
        .stdout(Stdio::null())
        .stderr(error)
        .spawn()
        .unwrap()
}

/// Returns whether the process has installed its handler, without which the signal would kill it.
fn handles_sigterm(child: &Child) -> bool {
    const SIGTERM_BIT: u64 = 1 << (15 - 1);
    let status = std::fs::read_to_string(format!("/proc/{}/status", child.id())).unwrap();
    let caught = status.lines().find_map(|line| line.strip_prefix("SigCgt:")).unwrap();
    u64::from_str_radix(caught.trim(), 16).unwrap() & SIGTERM_BIT != 0
}

fn scored_events(dir: &Path) -> u64 {
    let store = open_store(dir);
    let view = store.view().unwrap();
    let sources = view.ledger_sources().unwrap();
    sources.iter().map(|s| view.ledger(s).unwrap().events()).sum()
}

fn run_with_kills(kills: u32, seed: u64) {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let stop = Arc::new(AtomicBool::new(false));
    let writing = thread::spawn({
        let (temp, stop) = (dir.to_owned(), Arc::clone(&stop));
        move || writer(temp, stop)
    });
    let mut random = domain::entropy::Rng::new(seed);
    let stderr = || std::fs::read_to_string(dir.join("stderr")).unwrap();
    for kill in 0..kills {
        let mut child = start(dir);
        thread::sleep(Duration::from_millis(300 + random.below(900) as u64));
        assert!(child.try_wait().unwrap().is_none(), "ended before kill {kill}: {}", stderr());
        child.kill().unwrap();
        child.wait().unwrap();
    }
    stop.store(true, SeqCst);
    let written = writing.join().unwrap();
    // The store can be read only between runs, and a slow machine may need several.
    until("every line is analyzed", || {
        let child = start(dir);
        until("it handles SIGTERM", || handles_sigterm(&child).then_some(()));
        thread::sleep(Duration::from_secs(2));
        signal(&child, "TERM");
        let status = wait_for_exit(child).status;
        assert!(status.success(), "{status}: {}", stderr());
        (scored_events(dir) >= written.lines).then_some(())
    });
    check(dir, &written);
}

/// A process that another test has forked holds a copy of the last lock until it executes.
fn open_store(dir: &Path) -> Store {
    until("the store is free", || match Store::open(&dir.join("state/state.redb")) {
        Err(store::Error::InUse { .. }) => None,
        opened => Some(opened.unwrap()),
    })
}

fn check(dir: &Path, written: &WriterTotals) {
    let store = open_store(dir);
    let view = store.view().unwrap();
    let (mut events, mut flagged, mut segments) = (0, 0, 0);
    for source in view.ledger_sources().unwrap() {
        let ledger = view.ledger(&source).unwrap();
        segments += 1;
        let mut end = 0;
        for entry in ledger.folded.iter().chain(&ledger.entries) {
            assert_eq!(entry.start, end, "{source}: a gap or overlap");
            assert!(entry.end > entry.start, "{source}: {entry:?}");
            end = entry.end;
        }
        events += ledger.events();
        flagged += ledger.flagged();
    }
    assert_eq!(events, written.lines, "analyzed and written lines differ");
    assert_eq!(segments, written.rotations + 1);
    let mut counted = 0;
    let mut stored = Vec::new();
    view.for_each_finding(|t| {
        counted += t.count;
        stored.push(t.id.to_string());
    })
    .unwrap();
    assert_eq!(counted, flagged, "each flagged event must be in one finding");
    assert!(!stored.is_empty(), "the scans must be detected");
    let mut reported: BTreeMap<(String, String), u32> = BTreeMap::new();
    for line in std::fs::read_to_string(dir.join("findings.ndjson")).unwrap().lines() {
        let line: Value = serde_json::from_str(line).unwrap();
        let id = line["finding_info"]["uid"].as_str().unwrap().to_owned();
        *reported.entry((id, line["activity_name"].as_str().unwrap().to_owned())).or_default() += 1;
    }
    for id in &stored {
        assert_eq!(
            reported.get(&(id.clone(), "Create".into())),
            Some(&1),
            "{id} must be created once"
        );
    }
    for ((id, activity), times) in &reported {
        assert!(*times == 1 || activity == "Update", "{id}: {activity} {times} times");
    }
    println!(
        "{events} events, {segments} files, {} findings, {} lines",
        stored.len(),
        reported.len()
    );
}

#[test]
fn lines_count_exactly_once_across_ten_kills() {
    run_with_kills(10, 1);
}

#[test]
#[ignore = "takes most of a minute"]
fn lines_count_exactly_once_across_fifty_kills() {
    run_with_kills(50, 2);
}
