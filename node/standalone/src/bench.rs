//! The `watchfire bench` workload. Measures realistic connection records per stage, through the
//! engine called directly, and through the actor pipeline.

pub mod soak;

use crate::{NamedReader, RunRequest, run as detect};
use detection::engine::{Judge, match_rules};
use detection::ensemble::{DetectorResults, Ensemble};
use detection::processor::VerdictProcessor;
use detection::scorers::Scorers;
use domain::{DetectorKind, EventBatch, SourceId, SourceNames, Timestamp, lock};
use features::{
    CrossShardState, EventContext, FeatureBatch, FeatureLimits, Featurizer, SiteFeaturizer,
};
use host::clock::{Clock as _, SystemClock};
use host::usage;
use learning::{CLASS_MIN_ROWS, TrainingConfig, TrainingSample};
use models::bundle::Bundle;
use models::calibration::Budget;
use parsers::{Decoder, DecoderOptions};
use report::model::Latency;
use rules::RuleSet;
use std::collections::BTreeMap;
use std::fmt;
use std::io::Read;
use std::sync::mpsc::{SyncSender, sync_channel};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::watch;
use traffic::throughput;
use traffic::writers::zeek_tsv::ZeekTsv;
use traffic::writers::{Labelling, Writer, ZeekLog};

/// Number of rows that the benchmark's models are trained on.
const TRAINING_ROWS: usize = 20_000;

/// The approximate size of a generated record, by which reads are paced.
const RECORD_BYTES: f64 = 130.0;

/// An error that prevents a benchmark from completing.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Training(#[from] learning::Error),
    #[error(transparent)]
    Run(#[from] crate::Error),
    #[error(transparent)]
    Io(#[from] std::io::Error),
}

#[derive(Clone, Debug)]
pub struct BenchConfig {
    /// Number of connection records.
    pub events: usize,
    /// Number of distinct source addresses.
    pub entities: usize,
    /// Number of sources that are repeatedly active.
    pub hot: usize,
    /// Random seed for traffic generation and training.
    pub seed: u64,
    /// Number of detection shards; 0 means one per CPU.
    pub shards: usize,
    /// Events per second in the latency run. Defaults to half the measured throughput.
    pub rate: Option<f64>,
}

/// The time that one stage of detection takes per event.
#[derive(Clone, Debug)]
pub struct StageCost {
    pub stage: &'static str,
    pub nanos: f64,
}

/// Events per second of wall-clock time, and of CPU time.
#[derive(Clone, Copy, Debug, Default)]
pub struct Speed {
    pub wall: f64,
    pub cpu: f64,
}

#[derive(Clone, Debug, Default)]
pub struct BenchReport {
    pub events: usize,
    /// Single-threaded cost of each stage, in nanoseconds per event.
    pub stages: Vec<StageCost>,
    /// Events per wall-clock second and per CPU second with the engine called directly, one thread
    /// per shard.
    pub direct: Speed,
    /// Events per wall-clock second and per CPU second through the actors, including reading.
    pub actors: Speed,
    /// Peak resident memory in MiB.
    pub memory: f64,
    /// The events per second in the latency run.
    pub paced_rate: f64,
    /// The time from read to verdict at that rate.
    pub latency: Latency,
}

impl fmt::Display for BenchReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "input: {} generated connection records", self.events)?;
        for StageCost { stage, nanos } in &self.stages {
            writeln!(f, "  {stage:28} {nanos:8.0} ns/event on one thread")?;
        }

        let Speed { wall, cpu: direct_cpu } = self.direct;
        writeln!(f, "detection only  {wall:8.0} events/s, {direct_cpu:8.0} per CPU second")?;
        let Speed { wall, cpu: actors_cpu } = self.actors;
        writeln!(f, "whole pipeline  {wall:8.0} events/s, {actors_cpu:8.0} per CPU second")?;
        let share = 100.0 * actors_cpu / direct_cpu;
        writeln!(
            f,
            "per CPU second, the whole pipeline is {share:.0}% as fast as detection alone"
        )?;

        writeln!(f, "peak memory {:.0} MiB", self.memory)?;
        let rate = self.paced_rate;
        let Latency { p50, p95, p99, max } = self.latency;
        write!(
            f,
            "latency at {rate:.0} events/s: p50 {p50:.1}, p95 {p95:.1}, p99 {p99:.1}, max \
             {max:.1} ms"
        )
    }
}

/// Runs the benchmark. Fails if training or the detection run fails.
pub async fn run(config: &BenchConfig) -> Result<BenchReport, Error> {
    let log = Arc::new(generate_log(config)?);
    let rules = RuleSet::built_in();
    let rules = Arc::new(rules);
    let cpus = std::thread::available_parallelism().map_or(1, usize::from);
    let shards = if config.shards == 0 { cpus } else { config.shards };

    let mut report = BenchReport { events: config.events, ..BenchReport::default() };
    let bundle = Arc::new(train_bundle(&log, config.seed)?);
    time_stages(&log, &rules, &bundle, &mut report);
    report.direct = run_direct(&log, &rules, &bundle, shards);

    let unpaced = run_with_actors(&log, &rules, &bundle, shards, None).await?;
    report.actors = Speed { wall: unpaced.events_per_second, cpu: unpaced.events_per_cpu_second };
    report.memory = usage::peak_memory_mib();

    let rate = config.rate.unwrap_or(unpaced.events_per_second / 2.0);
    let paced = run_with_actors(&log, &rules, &bundle, shards, Some(rate)).await?;
    report.latency = paced.latency;
    report.paced_rate = rate;
    Ok(report)
}

/// Generates a Zeek `conn.log` without label columns.
fn generate_log(config: &BenchConfig) -> Result<Vec<u8>, Error> {
    let mut log = Vec::new();
    let mut writer = ZeekTsv::new(ZeekLog::Conn, Labelling::Unlabelled);
    writer.begin(&mut log, Timestamp::default())?;

    let records =
        throughput(config.seed, config.events as u64, config.entities as u32, config.hot as u32);
    for record in records {
        writer.write(&mut log, &record, &[])?;
    }
    Ok(log)
}

/// Decodes the log into numbered, full batches. A final partial batch is left out.
fn batches(log: &[u8]) -> impl Iterator<Item = EventBatch> + '_ {
    let mut decoder = Decoder::new(SourceId(0), DecoderOptions::default());
    let mut chunks = log.chunks(128 << 10);
    let mut sequence = 0;
    std::iter::from_fn(move || {
        loop {
            if let Some(mut batch) = decoder.next_full_batch() {
                batch.sequence = sequence;
                sequence += 1;
                return Some(batch);
            }
            decoder.push(chunks.next()?);
        }
    })
}

fn train_bundle(log: &[u8], seed: u64) -> Result<Bundle, Error> {
    let mut featurizer = SiteFeaturizer::default();
    let mut sample = TrainingSample::default();
    for batch in batches(log).take(TRAINING_ROWS / domain::limits::MAX_BATCH_EVENTS) {
        sample.add(&featurizer.extract(batch, None), |_| true);
    }

    let settings =
        TrainingConfig { seed, version: 1, origin: "bench".into(), class_rows: CLASS_MIN_ROWS };
    Ok(learning::train(sample.blocks(), &settings, None)?)
}

struct StageTimer {
    name: &'static str,
    total: Duration,
}

impl StageTimer {
    fn new(name: &'static str) -> Self {
        Self { name, total: Duration::ZERO }
    }

    fn time<T>(&mut self, clock: &SystemClock, work: impl FnOnce() -> T) -> T {
        let started = clock.now();
        let result = work();
        self.total += clock.now().saturating_sub(started);
        result
    }
}

/// Runs the stages of detection in turn on this thread, and reports the time that each takes.
fn time_stages(log: &[u8], rules: &RuleSet, bundle: &Arc<Bundle>, report: &mut BenchReport) {
    let clock = SystemClock::start();
    let mut decode = StageTimer::new("decode");
    let mut observe = StageTimer::new("cross-shard state");
    let mut features = StageTimer::new("features and encoding");
    let mut rule = StageTimer::new("rules");
    let mut voters =
        DetectorKind::PER_EVENT.map(|kind| (Scorers::new(kind), StageTimer::new(kind.name())));
    let mut vote = StageTimer::new("ensemble");

    let mut ensemble = Ensemble::new(Budget::PerMillion(10.0));
    let mut cross_shard = CrossShardState::default();
    let mut featurizer = Featurizer::new(FeatureLimits::per_shard(1));
    let mut source = batches(log);
    let mut events = 0usize;

    while let Some(batch) = decode.time(&clock, || source.next()) {
        let batch = Arc::new(batch);
        events += batch.events.len();
        let context: Vec<EventContext> = observe.time(&clock, || cross_shard.observe(&batch));
        let rows = (0..batch.events.len() as u32).collect();
        let feature_batch: FeatureBatch = features
            .time(&clock, || featurizer.extract(&batch, rows, &context, Some(Arc::clone(bundle))));

        let hits = rule.time(&clock, || match_rules(rules, &feature_batch));
        let mut answers = DetectorResults::new();
        for (scorers, stage) in &mut voters {
            let scores = stage.time(&clock, || scorers.score(&feature_batch));
            answers.insert(scorers.kind(), scores.map_err(|_| domain::verdict::Absence::Failed));
        }
        let hits = hits.into_iter().map(|matched| matched.hits).collect();
        vote.time(&clock, || ensemble.decide(&feature_batch, &answers, hits));
    }

    let all = [decode, observe, features, rule].into_iter();
    let all = all.chain(voters.into_iter().map(|(_, timer)| timer)).chain([vote]);
    report.stages = all
        .map(|timer| StageCost {
            stage: timer.name,
            nanos: timer.total.as_nanos() as f64 / events.max(1) as f64,
        })
        .collect();
}

/// Measures the same work without actors. This thread decodes batches and feeds one engine thread
/// per shard; verdicts are aggregated in order behind a lock. Returns the events per wall-clock
/// second and per CPU second.
fn run_direct(log: &[u8], rules: &Arc<RuleSet>, bundle: &Arc<Bundle>, shards: usize) -> Speed {
    let clock = SystemClock::start();
    let cpu = usage::cpu_time();
    let mut events = 0usize;
    let budget = Budget::PerMillion(10.0);
    let names = SourceNames::from_iter(["bench".into()]);
    let processor = Mutex::new(VerdictProcessor::new(rules, budget, 0, names));

    std::thread::scope(|scope| {
        let queues: Vec<SyncSender<ShardWork>> = (0..shards)
            .map(|_| {
                let (send, receive) = sync_channel::<ShardWork>(domain::limits::SHARD_CREDITS);
                let mut featurizer = Featurizer::new(FeatureLimits::per_shard(shards));
                let mut judge = Judge::new(Arc::clone(rules), budget);
                let bundle = Arc::clone(bundle);
                let processor = &processor;
                scope.spawn(move || {
                    while let Ok(ShardWork { batch, rows, context, parts }) = receive.recv() {
                        let features =
                            featurizer.extract(&batch, rows, &context, Some(Arc::clone(&bundle)));
                        let verdicts = judge.decide(features).into_shard_verdicts();

                        let mut processor = lock(processor);
                        processor.push(&batch, parts, verdicts);
                        while processor.finalize_next().is_some() {}
                    }
                });
                send
            })
            .collect();

        let mut cross_shard = CrossShardState::default();
        for batch in batches(log) {
            events += batch.events.len();
            let context = Arc::new(cross_shard.observe(&batch));
            let mut rows: BTreeMap<usize, Vec<u32>> = BTreeMap::new();
            for (row, event) in batch.events.iter().enumerate() {
                rows.entry(event.entity_id().shard(shards)).or_default().push(row as u32);
            }

            let batch = Arc::new(batch);
            let parts = rows.len();
            for (shard, rows) in rows {
                let work = ShardWork {
                    batch: Arc::clone(&batch),
                    rows,
                    context: Arc::clone(&context),
                    parts,
                };
                // The queue is closed only if the shard panicked, and the scope propagates that
                // panic.
                let _closed = queues[shard].send(work).is_err();
            }
        }
    });

    let wall = clock.now().as_secs_f64();
    let used = usage::cpu_time().saturating_sub(cpu).as_secs_f64();
    Speed { wall: events as f64 / wall, cpu: events as f64 / used.max(1e-9) }
}

/// One shard's share of a batch.
struct ShardWork {
    batch: Arc<EventBatch>,
    rows: Vec<u32>,
    context: Arc<Vec<EventContext>>,
    /// The number of shards that have a share of the batch.
    parts: usize,
}

struct PipelineMeasurement {
    events_per_second: f64,
    events_per_cpu_second: f64,
    latency: Latency,
}

/// Runs the full pipeline over the in-memory log, at `rate` events per second if that is given.
async fn run_with_actors(
    log: &Arc<Vec<u8>>,
    rules: &Arc<RuleSet>,
    bundle: &Arc<Bundle>,
    shards: usize,
    rate: Option<f64>,
) -> Result<PipelineMeasurement, Error> {
    let mut request = RunRequest::new(Vec::new(), Arc::clone(rules), Budget::PerMillion(10.0));
    let log = Arc::clone(log);
    let clock = SystemClock::start();
    let reader = PacedReader { log, offset: 0, lines: 0, rate, clock };
    request.readers.push(NamedReader { name: "bench".into(), reader: Box::new(reader) });
    request.bundle = Some(Arc::clone(bundle));
    request.shards = shards;

    let (_stop, stopped) = watch::channel(false);
    let clock = SystemClock::start();
    let cpu = usage::cpu_time();
    let report = detect(request, stopped, |_| ()).await?;

    let wall = clock.now().as_secs_f64();
    let used = usage::cpu_time().saturating_sub(cpu).as_secs_f64();
    let events = report.verdicts.total as f64;
    Ok(PipelineMeasurement {
        events_per_second: events / wall,
        events_per_cpu_second: events / used.max(1e-9),
        latency: report.latency_ms,
    })
}

/// A reader that yields at most `rate` lines per second.
struct PacedReader {
    log: Arc<Vec<u8>>,
    offset: usize,
    lines: u64,
    rate: Option<f64>,
    clock: SystemClock,
}

impl Read for PacedReader {
    fn read(&mut self, buffer: &mut [u8]) -> std::io::Result<usize> {
        let rest = &self.log[self.offset..];
        let mut len = rest.len().min(buffer.len());
        if let Some(rate) = self.rate {
            // Yield two milliseconds of data at a time, like a busy sensor.
            len = len.min((rate * 0.002 * RECORD_BYTES) as usize + 1);
            self.lines += rest[..len].iter().filter(|&&b| b == b'\n').count() as u64;
            let due = Duration::from_secs_f64(self.lines as f64 / rate);
            let early = due.saturating_sub(self.clock.now());
            if !early.is_zero() {
                std::thread::sleep(early);
            }
        }

        buffer[..len].copy_from_slice(&rest[..len]);
        self.offset += len;
        Ok(len)
    }
}
