//! Runs the forecaster actor hour by hour for a week: on a daily pattern, on a pattern that breaks,
//! and on real attacks against nine honeypots.

use actors::mailbox::Inbox;
use actors::observe::Observed;
use actors::ports::{BoxFuture, Clock, Error, ThreadMode};
use actors::response::forecaster::{
    Fingerprint, ForecastStore, ForecasterActor, ForecasterMessage, ForecasterStatus, OutlookQuery,
    SETTLE_DELAY,
};
use domain::{CounterKind, EventClass, FindingClass, HourCounts, Timestamp};
use forecast::forecasters::ForecastersSnapshot;
use forecast::{ForecastConfig, History, Measure, Outlook, Subject};
use ractor::{Actor, ActorRef};
use std::ops::Range;
use std::sync::atomic::{AtomicI64, Ordering::SeqCst};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::oneshot;

const HOUR: i64 = 3_600_000_000;
const WEEK: i64 = 168;

/// A manually set clock.
#[derive(Debug, Default)]
struct ManualClock(AtomicI64);

impl Clock for ManualClock {
    fn now(&self) -> Duration {
        Duration::from_micros(self.0.load(SeqCst) as u64)
    }

    fn wall(&self) -> Timestamp {
        Timestamp::from_micros(self.0.load(SeqCst))
    }
}

/// A store with a fixed history. It includes future hours, which the forecaster must ignore.
#[derive(Default)]
struct FixedStore {
    history: History,
    saved: Mutex<ForecastersSnapshot>,
}

impl ForecastStore for FixedStore {
    fn sync_from_peer(&self) -> BoxFuture<'_, ()> {
        Box::pin(std::future::ready(()))
    }

    fn read(&self, _: i64) -> BoxFuture<'_, Result<History, Error>> {
        Box::pin(std::future::ready(Ok(self.history.clone())))
    }

    fn fingerprint(&self, _: Range<i64>) -> BoxFuture<'_, Result<Fingerprint, Error>> {
        Box::pin(std::future::ready(Ok(Fingerprint::default())))
    }

    fn save_state(&self, saved: ForecastersSnapshot) -> BoxFuture<'_, Result<(), Error>> {
        *self.saved.lock().unwrap() = saved;
        Box::pin(std::future::ready(Ok(())))
    }

    fn load_state(&self) -> BoxFuture<'_, Result<ForecastersSnapshot, Error>> {
        Box::pin(std::future::ready(Ok(self.saved.lock().unwrap().clone())))
    }
}

struct Harness {
    wall: Arc<ManualClock>,
    hours: Arc<FixedStore>,
    observed: Observed<ForecasterStatus>,
    inbox: Inbox<ForecasterMessage>,
    actor: ActorRef<actors::mailbox::Envelope<ForecasterMessage>>,
}

impl Harness {
    async fn start(hours: Arc<FixedStore>, at: i64) -> Self {
        let wall =
            Arc::new(ManualClock(AtomicI64::new(at * HOUR + SETTLE_DELAY.as_micros() as i64)));
        let clock: Arc<dyn Clock> = wall.clone();
        let observed = Observed::new(Arc::clone(&clock), ForecasterStatus::default());
        let inbox = Inbox::new();
        let (settings, threads) = (ForecastConfig::default(), ThreadMode::Inline);
        let hours_port: Arc<dyn ForecastStore> = hours.clone();
        let observed_too = observed.clone();
        let actor =
            ForecasterActor { store: hours_port, settings, clock, threads, observed: observed_too };
        let (actor, _) = Actor::spawn(None, actor, inbox.clone()).await.unwrap();
        Self { wall, hours, observed, inbox, actor }
    }

    /// Advances the clock until `hour` has just settled and queries the outlooks.
    async fn at(&self, hour: i64, query: OutlookQuery) -> Vec<Outlook> {
        self.wall.0.store(hour * HOUR + SETTLE_DELAY.as_micros() as i64, SeqCst);
        self.inbox.send(ForecasterMessage::Tick).unwrap();
        let (reply, response) = oneshot::channel();
        self.inbox.send(ForecasterMessage::Query { query, reply }).unwrap();
        response.await.unwrap()
    }

    async fn stop(self) -> Arc<FixedStore> {
        self.actor.stop_and_wait(None, None).await.unwrap();
        self.hours
    }
}

fn noise(hour: i64) -> f64 {
    (domain::entropy::mix64(hour as u64) % 1_000) as f64 / 1_000.0 - 0.5
}

fn load(hour: i64) -> u64 {
    let day = (hour.rem_euclid(24) as f64 / 24.0 * std::f64::consts::TAU).sin();
    (200.0 + 120.0 * day + 60.0 * noise(hour)).max(0.0) as u64
}

/// Builds the history of one node in one region.
fn fixed_store(hours: Range<i64>, count_at: impl Fn(i64) -> u64) -> Arc<FixedStore> {
    let mut history = History::default();
    for hour in hours {
        let mut counts = HourCounts { hour, node: 1, region: "eu".into(), ..HourCounts::default() };
        counts.add("log", CounterKind::Events(EventClass::Flow), count_at(hour));
        counts.add("log", CounterKind::Attacks(FindingClass::Scan), count_at(hour) / 40);
        history.add(&counts);
    }
    Arc::new(FixedStore { history, ..FixedStore::default() })
}

const START: i64 = 400_000;

fn events(outlooks: &[Outlook]) -> &Outlook {
    let events = Subject::all(Measure::Events(None));
    outlooks.iter().find(|o| o.subject == events).expect("events")
}

#[tokio::test(flavor = "current_thread")]
async fn interval_coverage_holds_across_restart() {
    let from = START + 4 * WEEK;
    let hours = fixed_store(START..from + 2 * WEEK, load);
    let mut harness = Harness::start(hours, from).await;
    for hour in from..=from + WEEK {
        if hour == from + 50 {
            // The restarted actor resumes from the persisted state.
            harness = Harness::start(harness.stop().await, hour - 1).await;
        }
        harness.at(hour, OutlookQuery::default()).await;
    }
    let outlooks = harness.at(from + WEEK, OutlookQuery::default()).await;
    let outlook = events(&outlooks);
    assert_eq!(outlook.forecast.as_ref().unwrap().start.hour(), from + WEEK);
    for evaluation in &outlook.accuracy {
        let expected = WEEK - 24 * (evaluation.day as i64 - 1);
        for coverage in evaluation.online.coverage() {
            assert_eq!(coverage.seen as i64, expected, "day {}", evaluation.day);
            let (share, level) = (coverage.share().unwrap(), coverage.level);
            let tolerance = 3.0 * (level * (1.0 - level) / coverage.seen as f64).sqrt();
            assert!(
                (share - level).abs() < tolerance,
                "day {}: {share} of {level}",
                evaluation.day
            );
        }
        assert_eq!(evaluation.online.fallback(), None);
    }
    let (status, _) = harness.observed.read();
    assert_eq!(status.end, Some(from + WEEK));
    assert_eq!(status.coverage["events"][0][0], outlook.accuracy[0].online.coverage()[0].share());
    assert_eq!(status.series, outlooks.len() + 4 + 2, "total, region and source");
}

#[tokio::test(flavor = "current_thread")]
async fn falls_back_to_baseline_when_it_is_more_accurate() {
    let from = START + 4 * WEEK;
    // The daily pattern ends, and each day has a different constant level.
    let broken = |hour: i64| {
        if hour < from + 24 { load(hour) } else { 100 + 60 * ((hour - from) as u64 / 24 % 7) }
    };
    let harness = Harness::start(fixed_store(START..from + 2 * WEEK, broken), from).await;
    let mut shown = None;
    for hour in from..=from + WEEK {
        let outlooks = harness.at(hour, OutlookQuery::default()).await;
        let outlook = events(&outlooks);
        if let Some(kind) = outlook.accuracy[0].online.fallback() {
            shown.get_or_insert(hour - from);
            let forecast = outlook.forecast.as_ref().unwrap();
            let floor = forecast.baselines.iter().find(|(k, _)| *k == kind).unwrap();
            assert_eq!(forecast.mean[..24], floor.1[..24], "the baseline is shown");
        }
    }
    assert!(shown.is_some_and(|hours| hours > 24), "{shown:?}");
    assert!(harness.observed.read().0.fell_back > 0);
}

#[tokio::test(flavor = "current_thread")]
async fn historical_query_does_not_change_state() {
    let from = START + 4 * WEEK;
    let harness = Harness::start(fixed_store(START..from + WEEK, load), from).await;
    let now = harness.at(from, OutlookQuery::default()).await;
    let until = Some(from - 200);
    let past = harness.at(from, OutlookQuery { until, ..OutlookQuery::default() }).await;
    assert_eq!(events(&past).series.end().hour(), from - 200);
    assert_eq!(harness.at(from, OutlookQuery::default()).await, now);
    let query = OutlookQuery { region: Some("eu".into()), ..OutlookQuery::default() };
    let by_region = harness.at(from, query).await;
    assert!(by_region.iter().all(|o| o.subject.region.as_deref() == Some("eu")));
    let class = Some("scan".into());
    let by_class = harness.at(from, OutlookQuery { class, ..OutlookQuery::default() }).await;
    assert_eq!(by_class.len(), 1, "{by_class:?}");
    let unknown_region = OutlookQuery { region: Some("mars".into()), ..OutlookQuery::default() };
    assert!(harness.at(from, unknown_region).await.is_empty());
}

/// Loads the hourly attack counts of nine honeypots, with one source per honeypot.
fn honeypots() -> (Arc<FixedStore>, Vec<String>) {
    let text = std::fs::read_to_string(testkit::data("honeypot/attacks-per-hour.csv")).unwrap();
    let mut lines = text.lines();
    let names: Vec<String> = lines.next().unwrap().split(',').skip(1).map(str::to_owned).collect();
    let names = names[..names.len() - 1].to_vec();
    let mut history = History::default();
    for (hour, line) in (HONEYPOT_START..).zip(lines) {
        let mut counts = HourCounts { hour, node: 1, ..HourCounts::default() };
        for (name, count) in names.iter().zip(line.split(',').skip(1)) {
            counts.add(
                name,
                CounterKind::Attacks(FindingClass::BruteForce),
                count.parse().unwrap(),
            );
        }
        history.add(&counts);
    }
    (Arc::new(FixedStore { history, ..FixedStore::default() }), names)
}

/// 4 March 2013, in hours since the epoch.
const HONEYPOT_START: i64 = 378_432;

#[tokio::test(flavor = "current_thread")]
#[ignore = "needs public data"]
async fn intervals_reach_nominal_coverage_on_honeypot_data() {
    let (hours, names) = honeypots();
    let from = HONEYPOT_START + 4 * WEEK;
    let harness = Harness::start(hours, from).await;
    for hour in from..=from + WEEK {
        harness.at(hour, OutlookQuery::default()).await;
    }
    // The covered and total counts, by day ahead and confidence level.
    let mut covered = [[(0, 0); 2]; 3];
    let mut errors = (0.0, 0.0);
    for name in &names {
        let query = OutlookQuery { source: Some(name.clone()), ..OutlookQuery::default() };
        let outlook = harness.at(from + WEEK, query).await.remove(0);
        for evaluation in &outlook.accuracy {
            for (at, coverage) in evaluation.online.coverage().iter().enumerate() {
                let (inside, seen) = &mut covered[evaluation.day - 1][at];
                *inside += coverage.inside;
                *seen += coverage.seen;
            }
        }
        let online = &outlook.accuracy[0].online;
        let floors = online.baseline_errors();
        let best = floors.iter().map(|(_, error)| *error).fold(f64::INFINITY, f64::min);
        println!(
            "{name}: error {:.2}, best floor {best:.2}, fallen back {:?}",
            online.error(),
            online.fallback()
        );
        errors = (errors.0 + online.error(), errors.1 + best);
    }
    println!("errors of all {:.2}, of each one's best floor {:.2}", errors.0, errors.1);
    for (day, levels) in covered.iter().enumerate() {
        for ((inside, seen), level) in levels.iter().zip([0.8, 0.95]) {
            let share = *inside as f64 / *seen as f64;
            println!("{} d ahead, {level}: {share:.3} of {seen}", day + 1);
            assert!((share - level).abs() < 0.05, "{} d ahead: {share} of {level}", day + 1);
        }
    }
}
