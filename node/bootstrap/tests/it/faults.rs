//! In-process fault injection for detection. Every event must get a verdict, missing voters must be
//! reported, rules must take over within the vote timeout, and models must recover automatically.

mod feeds;

use crate::conn::{SCAN_EVERY, SCAN_FLOWS};
use actors::detection::detector::{DetectorFaults, fault_points};
use actors::detection::ensemble::EnsembleStatus;
use actors::ports::Buggify;
use domain::DetectorKind;
use domain::verdict::Absence;
use feeds::{BATCH_INTERVAL, FLOWS, Feed, LOGINS, OTHERS, PacedReader};
use flow_control::breaker::BreakerState;
use host::InputLocation;
use learning::{CLASS_MIN_ROWS, TrainingConfig};
use models::bundle::Bundle;
use pipeline::supervision_tree::{DETECTOR_POLICY, standalone_tree_spec};
use report::RunReport;
use rules::RuleSet;
use standalone::{
    Error, FILE_STALL_TIMEOUT, LIVE_STALL_TIMEOUT, NamedReader, RunHandles, RunInput, RunRequest,
    run,
};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicBool, AtomicU64};
use std::sync::{Arc, LazyLock, Mutex};
use std::time::{Duration, Instant};
use tokio::sync::{Semaphore, oneshot, watch};
use tokio::task::JoinSet;

/// A kind of fault: the selector of its fault point, and the absences that it causes.
type Fault = (fn(DetectorFaults) -> &'static str, &'static [Absence]);

const PANIC: Fault = (|points| points.panic, &[Absence::Down, Absence::Late]);
const ERROR: Fault = (|points| points.error, &[Absence::Failed]);
const HANG: Fault = (|points| points.stuck, &[Absence::Late]);
const NAN: Fault = (|points| points.nan, &[Absence::NotANumber]);

/// The number of verdicts that can be in flight when counters are read: one shard's credits.
const MAX_IN_FLIGHT: u64 = 9 * 256;

/// A vote timeout that a healthy detector meets on a busy machine too.
const RELAXED_TIMEOUT: Duration = FILE_STALL_TIMEOUT;

/// Ends a test that hangs.
const WAIT_TIMEOUT: Duration = Duration::from_secs(120);

/// A run mostly waits for its paced input, but each hung detector occupies a core.
static RUN_PERMITS: Semaphore = Semaphore::const_new(6);

/// Fault points, which fire for as long as they are in the set.
#[derive(Default)]
struct InjectedFaults(Mutex<BTreeSet<&'static str>>);

impl Buggify for InjectedFaults {
    fn fires(&self, point: &'static str) -> bool {
        self.0.lock().unwrap().contains(point)
    }
}

fn rules() -> Arc<RuleSet> {
    static RULES: LazyLock<Arc<RuleSet>> = LazyLock::new(|| Arc::new(RuleSet::built_in()));
    Arc::clone(&RULES)
}

fn request(inputs: Vec<RunInput>) -> RunRequest {
    RunRequest::new(inputs, rules(), "10/million".parse().unwrap())
}

async fn bundle(feed: Feed) -> Arc<Bundle> {
    static BUNDLES: tokio::sync::Mutex<BTreeMap<&str, Arc<Bundle>>> =
        tokio::sync::Mutex::const_new(BTreeMap::new());
    let mut bundles = BUNDLES.lock().await;
    if let Some(bundle) = bundles.get(feed.path) {
        return Arc::clone(bundle);
    }
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("good.log");
    std::fs::write(&path, feed.log(4_000)).unwrap();
    let settings = TrainingConfig {
        seed: 1,
        version: 1,
        origin: "good.log".into(),
        class_rows: CLASS_MIN_ROWS,
    };
    let options = parsers::DecoderOptions::default();
    let trained = pipeline::training::train_bundle(
        &[InputLocation::File(path)],
        &options,
        &Default::default(),
        &Default::default(),
        settings,
    )
    .await
    .unwrap()
    .bundle;
    let trained = Arc::new(trained);
    bundles.insert(feed.path, Arc::clone(&trained));
    trained
}

/// A run in progress, fed with events until it is stopped.
struct LiveRun {
    progress: RunHandles,
    faults: Arc<InjectedFaults>,
    end: Arc<AtomicBool>,
    lines: Arc<AtomicU64>,
    run: tokio::task::JoinHandle<Result<RunReport, Error>>,
    _stop: watch::Sender<bool>,
}

impl LiveRun {
    async fn start(feed: Feed, vote_timeout: Duration) -> Self {
        let (faults, end) = (Arc::new(InjectedFaults::default()), Arc::new(AtomicBool::new(false)));
        let lines = Arc::new(AtomicU64::new(0));
        let reader = PacedReader {
            next: feed.lines(),
            end: Arc::clone(&end),
            lines: Arc::clone(&lines),
            ready: feed.header().into_bytes(),
        };
        let request = RunRequest {
            readers: vec![NamedReader { name: "paced".into(), reader: Box::new(reader) }],
            bundle: Some(bundle(feed).await),
            shards: 1,
            stall_timeout: Some(vote_timeout),
            buggify: Arc::clone(&faults) as Arc<dyn Buggify>,
            ..request(Vec::new())
        };
        let (stop, stopped) = watch::channel(false);
        let (progress_tx, progress_rx) = oneshot::channel();
        let run = tokio::spawn(run(request, stopped, move |p| drop(progress_tx.send(p))));
        let progress = progress_rx.await.unwrap();
        Self { progress, faults, end, lines, run, _stop: stop }
    }

    fn counts(&self) -> (u64, u64) {
        self.progress.analyzed().map_or((0, 0), |v| (v.events, v.flagged))
    }

    async fn wait_for_verdicts(&self, more: u64) {
        let (from, start) = (self.counts().0, Instant::now());
        while self.counts().0 < from + more {
            assert!(start.elapsed() < WAIT_TIMEOUT, "no verdicts: {:?}", self.counts());
            assert!(!self.run.is_finished(), "the run ended early");
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    }

    /// Returns the longest stall in verdicts during `window`, beyond the input's own pacing.
    async fn longest_stall(&self, window: Duration) -> Duration {
        let start = Instant::now();
        let (mut events, mut since, mut longest) = (self.counts().0, start, Duration::ZERO);
        while start.elapsed() < window {
            tokio::time::sleep(Duration::from_millis(1)).await;
            let now = self.counts().0;
            longest = longest.max(since.elapsed());
            if now > events {
                (events, since) = (now, Instant::now());
            }
        }
        longest.saturating_sub(BATCH_INTERVAL)
    }

    fn inject(&self, points: &[&'static str]) {
        self.faults.0.lock().unwrap().extend(points);
    }

    fn heal(&self) {
        self.faults.0.lock().unwrap().clear();
    }

    /// Waits until the live supervision tree matches the declared one.
    async fn wait_until_healthy(&self) {
        let start = Instant::now();
        loop {
            let live = self.progress.directory.tree("node").unwrap();
            let differences = flow_control::tree::diff(&standalone_tree_spec(1), &live);
            if differences.is_empty() {
                return;
            }
            assert!(start.elapsed() < WAIT_TIMEOUT, "{differences:?}");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Waits until the ensemble asks every detector again, and will keep doing so.
    async fn wait_for_closed_breakers(&self) {
        let path = "node/detection/shard[0]/ensemble";
        let read = || self.progress.directory.read::<EnsembleStatus>(path).unwrap().0;

        // Calls that began during the fault can still fail, and the status is published only
        // periodically. It must be newer than the last of them.
        self.wait_for_verdicts(2 * MAX_IN_FLIGHT).await;
        let stale = read().decided;

        let start = Instant::now();
        loop {
            let status = read();
            // A closed breaker that remembers failures can open once it has seen enough calls.
            let are_closed = (status.breakers.values())
                .all(|own| own.state == BreakerState::Closed && own.failure_rate == 0.0);
            if status.decided != stale && are_closed {
                return;
            }
            assert!(start.elapsed() < WAIT_TIMEOUT, "{:?}", status.breakers);
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    async fn finish(self) -> RunReport {
        self.end.store(true, SeqCst);
        let report = self.run.await.unwrap().unwrap();
        assert_eq!(report.verdicts.total, self.lines.load(SeqCst), "every event needs a verdict");
        assert_eq!(report.verdicts.by_voters + report.verdicts.by_rules, report.verdicts.total);
        report
    }
}

fn missing(report: &RunReport, detector: DetectorKind, reasons: &[Absence]) -> u64 {
    let entries = report.verdicts.missing.iter();
    entries
        .filter(|m| m.detector == detector && reasons.contains(&m.reason))
        .map(|m| m.verdicts)
        .sum()
}

/// Injects one kind of fault into some detectors for a while and checks all invariants. Returns the
/// failover time.
async fn run_with_faults(
    feed: Feed,
    (select, reasons): Fault,
    faulty: &[DetectorKind],
    vote_timeout: Duration,
) -> Duration {
    let _permit = RUN_PERMITS.acquire().await.unwrap();
    let points: Vec<&'static str> = faulty.iter().map(|&d| select(fault_points(d))).collect();
    let live = LiveRun::start(feed, vote_timeout).await;
    live.wait_for_verdicts(3_000).await;
    let (before, flagged) = live.counts();

    live.inject(&points);
    let failover_time = live.longest_stall(Duration::from_millis(400)).await;
    // Two scans start within this many flows.
    live.wait_for_verdicts(2 * SCAN_EVERY).await;
    let during = live.counts();
    let found = during.1 - flagged;
    assert!(feed.path != "conn" || found >= SCAN_FLOWS / 2, "{points:?}: rules found {during:?}");

    live.heal();
    live.wait_until_healthy().await;
    live.wait_for_closed_breakers().await;
    let healed = live.counts().0;
    live.wait_for_verdicts(6_000).await;
    let report = live.finish().await;

    for &detector in faulty {
        let named = missing(&report, detector, reasons);
        assert!(named > 0, "{points:?}: {:?}", report.verdicts.missing);
    }
    for other in feed.voters.iter().filter(|v| !faulty.contains(v)) {
        let gone = missing(&report, *other, reasons);
        assert_eq!(gone, 0, "{points:?} also disabled {other:?}: {:?}", report.verdicts.missing);
    }
    let back = report.verdicts.total - healed + before - 2 * MAX_IN_FLIGHT;
    assert!(report.verdicts.by_voters > back, "{points:?}: {:?}", report.verdicts);
    println!("{points:?}: failed over in {failover_time:?}, latency {:?} ms", report.latency_ms);
    failover_time
}

/// Returns the feed and the faulty detectors of each run: every detector alone, and all at once.
fn fault_runs() -> Vec<(Feed, Vec<DetectorKind>)> {
    let mut runs: Vec<(Feed, Vec<DetectorKind>)> =
        FLOWS.voters.iter().map(|&detector| (FLOWS, vec![detector])).collect();
    runs.push((FLOWS, FLOWS.voters.to_vec()));
    // The neighbours detector votes where the sequence model does not apply, and user profiles vote
    // on account activity.
    runs.push((OTHERS, vec![DetectorKind::Neighbours]));
    runs.push((LOGINS, vec![DetectorKind::Users]));
    runs
}

async fn check_each_and_all_detectors(fault: Fault) {
    let mut runs = JoinSet::new();
    for (feed, faulty) in fault_runs() {
        runs.spawn(async move { run_with_faults(feed, fault, &faulty, RELAXED_TIMEOUT).await });
    }
    runs.join_all().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn panicking_detectors_are_restarted() {
    check_each_and_all_detectors(PANIC).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn failing_detectors_are_bypassed() {
    check_each_and_all_detectors(ERROR).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn hung_detectors_are_bypassed() {
    check_each_and_all_detectors(HANG).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn nan_scores_do_not_count_as_votes() {
    check_each_and_all_detectors(NAN).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "measures speed"]
async fn faulty_detectors_are_bypassed_within_100_ms() {
    for fault in [PANIC, ERROR, HANG, NAN] {
        let mut times = Vec::new();
        for (feed, faulty) in fault_runs() {
            times.push(run_with_faults(feed, fault, &faulty, LIVE_STALL_TIMEOUT).await);
        }
        // Occasional delay comes from the machine, consistent delay from the node.
        assert!(times.iter().any(|time| time.as_millis() <= 100), "{fault:?}: {times:?}");
        assert!(times.iter().all(|time| time.as_millis() <= 500), "{fault:?}: {times:?}");
    }
}

/// Injects no fault, but delays each batch of the forest, as a busy machine does.
struct SlowForest;

impl Buggify for SlowForest {
    fn fires(&self, point: &'static str) -> bool {
        if point == fault_points(DetectorKind::Forest).error {
            std::thread::sleep(LIVE_STALL_TIMEOUT);
        }
        false
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn slow_detector_keeps_its_vote_on_finite_input() {
    // A breaker opens after ten slow batches at the earliest, and this log has about thirty.
    let log = std::io::Cursor::new(FLOWS.log(8_000));
    let request = RunRequest {
        readers: vec![NamedReader { name: "flows".into(), reader: Box::new(log) }],
        bundle: Some(bundle(FLOWS).await),
        shards: 1,
        buggify: Arc::new(SlowForest),
        ..request(Vec::new())
    };

    let (_stop, stopped) = watch::channel(false);
    let report = run(request, stopped, |_| {}).await.unwrap();

    assert_eq!(report.verdicts.by_voters, 8_000);
    assert_eq!(missing(&report, DetectorKind::Forest, &[Absence::BreakerOpen]), 0);
}

fn path_of(detector: DetectorKind) -> String {
    format!("node/detection/shard[0]/detectors/{}", detector.name())
}

#[tokio::test(flavor = "multi_thread")]
async fn killed_detectors_are_restarted() {
    let _permit = RUN_PERMITS.acquire().await.unwrap();
    let single_voters = [(OTHERS, DetectorKind::Neighbours), (LOGINS, DetectorKind::Users)];
    let feeds = [(FLOWS, FLOWS.voters.to_vec())];
    for (feed, killed) in
        feeds.into_iter().chain(single_voters.map(|(feed, kind)| (feed, vec![kind])))
    {
        let live = LiveRun::start(feed, RELAXED_TIMEOUT).await;
        live.wait_for_verdicts(2_000).await;
        for &detector in &killed {
            live.progress.directory.actor(&path_of(detector)).unwrap().kill();
            live.wait_for_verdicts(1_000).await;
            live.wait_until_healthy().await;
        }
        let restarts = live.progress.directory.list();
        let restarts = restarts.iter().filter(|l| l.restarts == 1).count();
        assert_eq!(restarts, killed.len(), "expected one restart per killed actor");
        let report = live.finish().await;
        assert!(report.verdicts.by_voters > report.verdicts.total / 2, "{:?}", report.verdicts);
    }
}

/// Kills an actor whenever it is up, for the given time.
async fn storm(live: &LiveRun, path: &str, window: Duration) {
    let start = Instant::now();
    while !live.run.is_finished() && start.elapsed() < window {
        if let Some(actor) = live.progress.directory.actor(path) {
            actor.kill();
        }
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn crash_looping_detector_backs_off_and_loses_only_its_vote() {
    let _permit = RUN_PERMITS.acquire().await.unwrap();
    let (live, forest) =
        (LiveRun::start(FLOWS, RELAXED_TIMEOUT).await, path_of(DetectorKind::Forest));
    live.wait_for_verdicts(1_000).await;
    storm(&live, &forest, Duration::from_secs(4)).await;
    let list = live.progress.directory.list();
    let restarts = list.iter().find(|l| l.path == forest).unwrap().restarts;
    // A backoff of 20 ms that doubles reaches 4 s after eight restarts. Without backoff there would
    // be hundreds.
    assert!((3..=9).contains(&restarts), "{restarts} restarts");
    live.wait_for_verdicts(1_000).await;
    live.wait_until_healthy().await;
    let report = live.finish().await;
    assert!(missing(&report, DetectorKind::Forest, &[Absence::Down]) > 0);
    assert_eq!(report.verdicts.by_rules, 0, "the other two detectors must decide");
}

#[tokio::test(flavor = "multi_thread")]
async fn all_detectors_crash_looping_escalates_at_restart_limit() {
    let _permit = RUN_PERMITS.acquire().await.unwrap();
    let live = LiveRun::start(FLOWS, RELAXED_TIMEOUT).await;
    live.wait_for_verdicts(1_000).await;
    let start = Instant::now();
    let paths = FLOWS.voters.map(path_of);
    while !live.run.is_finished() && start.elapsed() < DETECTOR_POLICY.intensity.window {
        for path in &paths {
            if let Some(actor) = live.progress.directory.actor(path) {
                actor.kill();
            }
        }
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    let list = live.progress.directory.list();
    let restarts: u64 = list.iter().map(|l| l.restarts).sum();
    live.end.store(true, SeqCst);
    assert!(live.run.is_finished(), "the run continued after {restarts} restarts");
    let declared = u64::from(DETECTOR_POLICY.intensity.restarts);
    assert!((declared - 3..=declared).contains(&restarts), "{restarts} restarts");
    let Err(Error::Terminated(reason)) = live.run.await.unwrap() else { panic!("no escalation") };
    assert!(reason.contains("detectors"), "{reason}");
}

#[tokio::test(flavor = "multi_thread")]
async fn losing_batch_holding_actor_fails_run_with_its_path() {
    let _permit = RUN_PERMITS.acquire().await.unwrap();
    for actor in ["shard[0]/features", "shard[0]/ensemble", "threats"] {
        let path = format!("node/detection/{actor}");
        let live = LiveRun::start(FLOWS, RELAXED_TIMEOUT).await;
        live.wait_for_verdicts(1_000).await;
        storm(&live, &path, Duration::from_secs(20)).await;
        live.end.store(true, SeqCst);
        assert!(live.run.is_finished(), "the run continued without {path}");
        let Err(Error::Terminated(reason)) = live.run.await.unwrap() else {
            panic!("losing {path} did not fail the run")
        };
        assert!(reason.contains(&path), "{path}: {reason}");
    }
}
