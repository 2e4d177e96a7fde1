//! Standalone detection: runs the pipeline over local inputs, without a cluster, and builds the
//! report. It implements `watchfire detect` and the workload of `watchfire bench` ([`mod@bench`]).
//!
//! The actors are in `pipeline`, and rendering is in `report`. Start with [`run`], which takes a
//! [`RunRequest`].
//!
//! A follower is a run with `follow` set. It reads growing logs, and can resume from its store.
//!
//! A *baseline* here is a set of known-good logs to train on.

mod adapters;
pub mod bench;
mod grouping;
mod investigation;
mod new_logs;
mod outlines;
mod report_builder;

pub use new_logs::LogFinder;

pub use adapters::timeline::TimelineFile;
pub use outlines::Outlines;

use crate::grouping::Grouping;
use crate::investigation::Logs;
use crate::report_builder::ReportInputs;
use actors::detection::findings::{FindingsMessage, FindingsStatus, RunOutcome};
use actors::detection::models::{Learner, ModelHost, save_with_labels};
use actors::detection::observer::VerdictObserver;
use actors::detection::provider::FixedValue;
use actors::detection::windows::WindowConfig;
use actors::losses::{Loss, Losses};
use actors::observe::Observed;
use actors::ports::{Buggify, Clock, NoFaults, ThreadMode};
use detection::exceptions::Exceptions;
use domain::limits::{FINITE_JOIN_FACTOR, MAX_JOINED_BATCHES, SHARD_CREDITS};
use domain::{DetectorKind, Finding, Incident, Label, SourceId, Text};
use entities::IncidentBudget;
use features::networks::InternalNetworks;
use features::state::StateEntry;
use host::{InputLocation, SystemClock, UdpReceiver};
use incident_service::local;
use incidents::grouping::BackgroundSeverity;
use incidents::investigation::Investigation;
use learning::{CLASS_MIN_ROWS, TrainingConfig};
use models::bundle::Bundle;
use models::calibration::Budget;
use pipeline::adapters::output::{FindingsOutput, checkpoint_name};
use pipeline::dispatcher::ShardDispatcher;
use pipeline::inputs::{Input, follow_position, start_time};
use pipeline::reader::{self, InputOpener, InputReader, InputSummary, MAX_MERGED_INPUTS};
use pipeline::recorder::{
    self, Bundles, NEWEST_CHECKPOINT, RecorderHandle, ReportData, StoreRecorder,
};
use pipeline::supervision_tree::{self, Node, PipelineDeps};
use pipeline::training;
use report::model::RunReport;
use rules::{MAX_PENDING_BATCHES, RuleSet};
use search::{TimeRange, compile_exceptions};
use std::collections::BTreeSet;
use std::io::Read;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use store::{Commit, Store};
use tokio::sync::{oneshot, watch};

/// The longest a detector may stall on live events. Rules must take over within 100 ms, and the
/// rest is for the ensemble's tick and scheduling delays.
pub const LIVE_STALL_TIMEOUT: Duration = Duration::from_millis(60);

/// The longest a detector may stall on finite input. It is generous, so that a busy machine does
/// not cause a file's events to be judged without that detector.
pub const FILE_STALL_TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Store(#[from] store::Error),
    #[error("cannot train on the baseline: {0}")]
    Baseline(#[from] training::Error),
    #[error("{path}: {source}")]
    Output { path: PathBuf, source: std::io::Error },
    #[error(transparent)]
    Input(#[from] pipeline::inputs::Error),
    #[error("cannot start the pipeline: {0}")]
    Start(String),
    /// A failure escalated to the root of the supervision tree.
    #[error("detection stopped: {0}; committed results are saved, and --follow resumes from them")]
    Terminated(String),
}

/// A file or pipe to read.
#[derive(Clone, Debug)]
pub struct RunInput {
    pub location: InputLocation,
    /// The size in bytes, if it is known.
    pub size: Option<u64>,
}

impl RunInput {
    pub const fn file(path: PathBuf) -> Self {
        Self { location: InputLocation::File(path), size: None }
    }
}

impl From<host::InputFile> for RunInput {
    fn from(file: host::InputFile) -> Self {
        Self { location: file.location, size: file.size }
    }
}

/// A stream to read, with its name in the report.
pub struct NamedReader {
    pub name: String,
    pub reader: Box<dyn Read + Send>,
}

/// An input that was found to be unreadable before the run.
pub type RejectedInput = host::WalkProblem;

/// The inputs and settings of a run.
pub struct RunRequest {
    pub inputs: Vec<RunInput>,
    /// Additional named streams, supplied by a caller in this process.
    pub readers: Vec<NamedReader>,
    /// Additional UDP sockets, which are read indefinitely.
    pub listeners: Vec<UdpReceiver>,
    pub problems: Vec<RejectedInput>,
    /// Whether to follow the inputs as they grow.
    pub follow: bool,
    /// Finds further logs to follow.
    pub new_logs: Option<LogFinder>,
    pub options: parsers::DecoderOptions,
    /// Known-good logs to train on first.
    pub baseline: Vec<InputLocation>,
    pub bundle: Option<Arc<Bundle>>,
    pub rules: Arc<RuleSet>,
    pub budget: Budget,
    pub incident_budget: IncidentBudget,
    /// Whether the models of single events may report records without typed fields.
    pub reports_generic_anomalies: bool,
    pub background_severity: BackgroundSeverity,
    pub internal_networks: Arc<InternalNetworks>,
    /// The detectors that must not vote.
    pub disabled_models: BTreeSet<DetectorKind>,
    /// Loaded from the state file, if there is one.
    pub exceptions: Arc<Exceptions>,
    /// The file to which a follower streams its findings, or `-` for standard output. Any other run
    /// only returns them in its report.
    pub output: Option<PathBuf>,
    pub observers: Vec<Arc<dyn VerdictObserver>>,
    /// The times of the events to analyze.
    pub period: TimeRange,
    /// The state file; `None` persists nothing.
    pub state: Option<PathBuf>,
    /// The number of shards; 0 means one per CPU.
    pub shards: usize,
    pub seed: u64,
    /// Whether to train on the input if there is no bundle.
    pub learns: bool,
    /// The command line, for the report.
    pub command: Vec<String>,
    /// Counts discarded data and reached limits, for the report.
    pub losses: Losses,
    /// Fault injection; [`NoFaults`] in production.
    pub buggify: Arc<dyn Buggify>,
    /// Overrides `LIVE_STALL_TIMEOUT` and `FILE_STALL_TIMEOUT`.
    pub stall_timeout: Option<Duration>,
}

impl RunRequest {
    /// Creates a request that reads `inputs` to their end, with default settings.
    pub fn new(inputs: Vec<RunInput>, rules: Arc<RuleSet>, budget: Budget) -> Self {
        Self {
            inputs,
            readers: Vec::new(),
            listeners: Vec::new(),
            problems: Vec::new(),
            follow: false,
            new_logs: None,
            options: parsers::DecoderOptions::default(),
            baseline: Vec::new(),
            bundle: None,
            rules,
            budget,
            incident_budget: IncidentBudget::default(),
            reports_generic_anomalies: false,
            background_severity: BackgroundSeverity::default(),
            internal_networks: Arc::default(),
            disabled_models: BTreeSet::new(),
            exceptions: Arc::default(),
            output: None,
            observers: Vec::new(),
            period: TimeRange::ALL,
            state: None,
            shards: 0,
            seed: 0,
            learns: true,
            command: Vec::new(),
            losses: Losses::default(),
            buggify: Arc::new(NoFaults),
            stall_timeout: None,
        }
    }

    /// Returns the names of all sources, indexed by ID.
    fn source_names(&self) -> Vec<String> {
        let inputs = self.inputs.iter().map(|input| input.location.to_string());
        let readers = self.readers.iter().map(|reader| reader.name.clone());
        inputs.chain(readers).chain(self.listeners.iter().map(UdpReceiver::name)).collect()
    }
}

/// Handles for observing a run in progress.
#[derive(Clone)]
pub struct RunHandles {
    /// The reader's progress.
    pub reading: Observed<reader::ReadProgress>,
    pub directory: actors::observe::Directory,
    pub models: ModelHost,
    /// The warnings of training on the baseline.
    pub warnings: Vec<String>,
}

impl RunHandles {
    /// Returns the analysis progress so far.
    pub fn analyzed(&self) -> Option<FindingsStatus> {
        self.directory.read::<FindingsStatus>("node/detection/threats").map(|(status, _)| *status)
    }
}

/// Runs detection until the inputs end or `stop` is set. `watcher` is called once with the progress
/// handles. If the run fails, everything committed until then is retained.
pub async fn run(
    mut request: RunRequest,
    stop: watch::Receiver<bool>,
    watcher: impl FnOnce(RunHandles),
) -> Result<RunReport, Error> {
    let clock: Arc<dyn Clock> = Arc::new(SystemClock::start());
    let store = request.state.as_deref().map(Store::open).transpose()?.map(Arc::new);
    let started = clock.wall();
    if let Some(store) = &store {
        request.exceptions = Arc::new(compile_exceptions(store.view()?.exceptions()?));
    }

    // This prefix separates the ledger entries of repeated runs over the same files.
    let run = (!request.follow).then(|| format!("run {}/", started.micros()));
    let stream = open_output(&request, store.as_deref())?;
    let recorder = StoreRecorder::new(store.clone(), stream, run, request.source_names(), started);
    let recorder = RecorderHandle(Arc::new(recorder));

    let bundle_store = Arc::new(Bundles(store.clone()));
    let warnings = train_on_baseline(&mut request).await?;
    let (models, labels) = init_models(&mut request, &bundle_store).await?;
    let restored = resumed_state(&request, store.as_deref())?;
    recorder.0.resume(&restored.findings);

    let deps = pipeline_deps(&request, &recorder, &models, bundle_store, labels, restored, &clock);
    let networks = Arc::clone(&deps.internal_networks);
    let scanner = new_logs::scanner(&mut request, store.clone(), &deps.sources, &clock);
    let node = supervision_tree::start(deps).await.map_err(|e| Error::Start(e.to_string()))?;
    let reading = Observed::new(Arc::clone(&clock), reader::ReadProgress::default());
    watcher(RunHandles {
        reading: reading.clone(),
        directory: node.directory.clone(),
        models: models.clone(),
        warnings,
    });

    let is_finite = !request.follow;
    let rules = Arc::new(FixedValue(Arc::clone(&request.rules)));
    let dispatcher = ShardDispatcher::new(
        node.shards.clone(),
        node.findings.clone(),
        models.clone(),
        rules,
        networks,
        is_finite,
        clock.clone(),
    );
    let inputs = openers(&mut request, store.as_deref())?;
    let mut inputs = InputReader::new(inputs, dispatcher, Arc::clone(&clock), reading.clone());
    inputs.scanner = scanner;
    inputs.period = request.period.from..=request.period.to;
    let (mut totals, node) = dispatch_all(&mut inputs, node, stop.clone()).await?;
    node.stop().await;

    let mut sources = rejected_inputs(&request);
    sources.extend(inputs.into_summaries());
    store.as_ref().map(|store| finish_store(store, &request, &mut sources)).transpose()?;
    let mut recorded = recorder.0.take_report_data();
    if request.follow {
        // Leave out the findings that were resumed but have not changed.
        totals.findings = std::mem::take(&mut recorded.findings).into_values().collect();
    }

    let grouping = Grouping::new(&totals.findings, &recorded.filings, &request);
    let logs = Logs::of(&request, stop);
    let (incidents, investigations) =
        conclude(grouping, logs, &recorded, store.as_deref(), &*clock).await?;

    let (progress, _) = reading.read();
    Ok(report_builder::build_report(ReportInputs {
        incidents,
        investigations,
        request: &request,
        started,
        finished: clock.wall(),
        elapsed: clock.now(),
        sources,
        totals,
        recorded,
        bundle: models.current(),
        backpressure_stalls: progress.held_back,
    }))
}

/// Investigates the incidents in `logs`, and files both in the store.
async fn conclude(
    mut grouping: Grouping<'_>,
    logs: Option<Logs>,
    recorded: &ReportData,
    store: Option<&Store>,
    clock: &dyn Clock,
) -> Result<(Vec<Incident>, Vec<Investigation>), Error> {
    let investigations = match logs {
        Some(logs) => investigation::investigate(&mut grouping, &logs).await,
        None => Vec::new(),
    };

    let filed = store.map(|store| local::snapshot_with(store, &investigations, clock.wall()));
    let filed = filed.transpose()?.map(|snapshot| snapshot.list).unwrap_or_default();
    Ok((grouping.into_incidents(&recorded.examples, &filed), investigations))
}

/// Summarizes the inputs that were rejected before the run.
fn rejected_inputs(request: &RunRequest) -> Vec<InputSummary> {
    let problems = request.problems.iter().cloned();
    problems
        .map(|RejectedInput { name, reason, is_stray }| InputSummary {
            name,
            is_incomplete: !is_stray,
            problems: vec![reason],
            ..Default::default()
        })
        .collect()
}

/// Commits the final position in each input.
fn finish_store(
    store: &Store,
    request: &RunRequest,
    sources: &mut [InputSummary],
) -> Result<(), Error> {
    request.losses.raise_to(Loss::FindingEvidenceEvicted, store.evicted());

    // With a limited period, no positions are saved, because a later `--follow` would then skip the
    // events that this run has left out.
    let is_whole = request.period == TimeRange::ALL;
    let ends = sources.iter_mut().filter_map(|input| input.end.take());
    let checkpoints = ends.filter(|_| is_whole).collect();
    store.commit(&Commit { checkpoints, durable: true, ..Commit::default() })?;
    Ok(())
}

/// The stored state that a follower adds to.
#[derive(Default)]
struct ResumedState {
    findings: Vec<Finding>,
    /// The recent activity of hosts and accounts. `None` unless the run can itself be resumed.
    windows: Option<Arc<[StateEntry]>>,
}

/// Loads a follower's state. If it has no position to continue from, it reads the events again and
/// rebuilds the state instead.
fn resumed_state(request: &RunRequest, store: Option<&Store>) -> Result<ResumedState, Error> {
    let Some(store) = store.filter(|_| request.follow) else { return Ok(ResumedState::default()) };

    let mut continues = store.view()?.checkpoint(NEWEST_CHECKPOINT)?.is_some();
    for RunInput { location, .. } in &request.inputs {
        if let InputLocation::File(path) = location {
            continues = continues || follow_position(store, path)?.is_some();
        }
    }

    if !continues {
        recorder::clear_windows(store)?;
        return Ok(ResumedState { findings: Vec::new(), windows: Some(Vec::new().into()) });
    }

    let findings = recorder::load_open_findings(store, &request.losses)?;
    Ok(ResumedState { findings, windows: Some(recorder::load_windows(store)?.into()) })
}

/// Trains the request's bundle on its baseline, if it has one. Returns the warnings of training.
async fn train_on_baseline(request: &mut RunRequest) -> Result<Vec<String>, Error> {
    if request.baseline.is_empty() {
        return Ok(Vec::new());
    }

    let origin = request.baseline.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
    let class_rows = CLASS_MIN_ROWS;
    let settings = TrainingConfig { seed: request.seed, version: 1, origin, class_rows };
    let RunRequest { baseline, options, internal_networks, .. } = &*request;
    let tables = request.rules.context.current();
    let trained =
        training::train_bundle(baseline, options, internal_networks, &tables, settings).await?;
    request.bundle = Some(Arc::new(trained.bundle));
    request.problems.extend(trained.unread);
    Ok(trained.warnings)
}

/// Sets up the initial models. Also returns the labels to apply to later bundles.
async fn init_models(
    request: &mut RunRequest,
    bundle_store: &Bundles,
) -> Result<(ModelHost, Arc<[Label]>), Error> {
    let store = bundle_store.0.as_deref();
    // Only a follower continues with the models of an earlier run.
    let stored_bundle = match (&request.bundle, store) {
        (None, Some(store)) if request.follow => recorder::latest_bundle(store)?.map(Arc::new),
        _ => None,
    };
    let labels: Arc<[Label]> = match store {
        Some(store) => store.view()?.labels()?.into(),
        None => Arc::default(),
    };

    let first = match request.bundle.as_ref().or(stored_bundle.as_ref()) {
        Some(bundle) => {
            let stored = save_with_labels(bundle_store, Arc::clone(bundle), &labels).await;
            Some(stored.map_err(|e| Error::Terminated(e.to_string()))?)
        }
        None => None,
    };

    let models = match request.bundle {
        None if request.learns => ModelHost::with_learning(first),
        _ => ModelHost::new(first),
    };
    models.set_trained(stored_bundle);
    models.set_labels(labels.iter());
    Ok((models, labels))
}

/// Dispatches all input and collects the final results. Fails early if the supervision tree
/// terminates.
async fn dispatch_all(
    inputs: &mut InputReader,
    mut node: Node,
    stop: watch::Receiver<bool>,
) -> Result<(RunOutcome, Node), Error> {
    let dispatched = tokio::select! {
        dispatched = inputs.run(stop) => dispatched?,
        _ended = &mut node.terminated => return Err(Error::Terminated(node.exit_reason())),
    };

    let (reply, response) = oneshot::channel();
    if node.findings.send(FindingsMessage::Finish { end: dispatched, reply }).is_err() {
        return Err(Error::Terminated(node.exit_reason()));
    }
    tokio::select! {
        response = response => match response {
            Ok(found) => Ok((found, node)),
            Err(_) => Err(Error::Terminated(node.exit_reason())),
        },
        _ended = &mut node.terminated => Err(Error::Terminated(node.exit_reason())),
    }
}

fn open_output(
    request: &RunRequest,
    store: Option<&Store>,
) -> Result<Option<FindingsOutput>, Error> {
    let Some(path) = request.output.as_ref().filter(|_| request.follow) else { return Ok(None) };
    let opened = match store {
        _ if path.as_os_str() == "-" => Ok(FindingsOutput::stdout()),
        Some(store) => {
            FindingsOutput::resume(path, store.view()?.checkpoint(&checkpoint_name(path))?)
        }
        None => FindingsOutput::create(path),
    };
    opened.map(Some).map_err(|source| Error::Output { path: path.clone(), source })
}

fn pipeline_deps(
    request: &RunRequest,
    recorder: &RecorderHandle,
    models: &ModelHost,
    bundle_store: Arc<Bundles>,
    labels: Arc<[Label]>,
    restored: ResumedState,
    clock: &Arc<dyn Clock>,
) -> PipelineDeps {
    let learns = request.learns && request.bundle.is_none();
    let stall_timeout = if request.follow { LIVE_STALL_TIMEOUT } else { FILE_STALL_TIMEOUT };
    PipelineDeps {
        shards: shard_count(request.shards),
        memory: Default::default(),
        rules: Arc::new(FixedValue(Arc::clone(&request.rules))),
        budget: request.budget,
        stall_timeout: request.stall_timeout.unwrap_or(stall_timeout),
        sources: request.source_names().into_iter().map(Text::from).collect(),
        restored_findings: restored.findings,
        windows: WindowConfig {
            budget: request.incident_budget,
            seed: request.seed,
            store: Some(bundle_store.clone()),
            resumed: restored.windows,
        },
        reports_generic_anomalies: request.reports_generic_anomalies,
        evict_expired: request.follow,
        models: models.clone(),
        learner: learns.then(|| Learner {
            host: models.clone(),
            store: bundle_store,
            seed: request.seed,
            labels,
        }),
        exceptions: Arc::new(FixedValue(Arc::clone(&request.exceptions))),
        recorder: Arc::new(recorder.clone()),
        watch: Arc::new(request.observers.clone()),
        internal_networks: Arc::new(FixedValue(Arc::clone(&request.internal_networks))),
        disabled_models: Arc::new(FixedValue(Arc::new(request.disabled_models.clone()))),
        forecasts: None,
        losses: request.losses.clone(),
        buggify: Arc::clone(&request.buggify),
        threads: ThreadMode::default(),
        clock: Arc::clone(clock),
    }
}

/// The most shards. More would only wait for the single reader and aggregator threads.
const MAX_SHARDS: usize = 16;

// All batches that can be in flight must fit among those that may wait for an earlier batch.
// Otherwise a merely slow shard's batch would be abandoned as lost.
const _: () = assert!(
    MAX_SHARDS * SHARD_CREDITS * MAX_JOINED_BATCHES * FINITE_JOIN_FACTOR < MAX_PENDING_BATCHES
);

/// Returns the number of shards: `requested`, or one per CPU if that is 0, up to the limit.
pub fn shard_count(requested: usize) -> usize {
    let shards = if requested == 0 { platform::task::cores() } else { requested };
    shards.clamp(1, MAX_SHARDS)
}

/// Returns the order in which to open the inputs. If they cannot all be open at once, they are
/// sorted by start time.
fn open_order(request: &RunRequest) -> Vec<usize> {
    let mut order: Vec<usize> = (0..request.inputs.len()).collect();
    if !request.follow && order.len() > MAX_MERGED_INPUTS {
        order.sort_by_cached_key(|&number| {
            let location = &request.inputs[number].location;
            start_time(location, &request.options)
        });
    }
    order
}

/// Returns a lazy opener for each input.
fn openers(request: &mut RunRequest, store: Option<&Store>) -> Result<Vec<InputOpener>, Error> {
    let mut openers: Vec<InputOpener> = Vec::new();
    for number in open_order(request) {
        let location = request.inputs[number].location.clone();
        let id = SourceId(number as u32);
        let options = request.options.clone();
        let stored = match (store, &location) {
            (Some(store), InputLocation::File(path)) if request.follow => {
                follow_position(store, path)?
            }
            _ => None,
        };

        let follow = request.follow;
        openers.push(Box::new(move || {
            let name = location.to_string();
            let opened = match &location {
                InputLocation::File(path) if follow => {
                    Input::follow(id, path, &options, stored.as_deref())
                }
                _ => Input::open(id, &location, &options),
            };
            opened.map_err(|e| (name, e))
        }));
    }

    for NamedReader { name, reader } in std::mem::take(&mut request.readers) {
        let id = SourceId(openers.len() as u32);
        let options = request.options.clone();
        openers.push(Box::new(move || {
            Input::from_reader(id, name.clone(), reader, &options).map_err(|e| (name, e))
        }));
    }
    for datagrams in std::mem::take(&mut request.listeners) {
        let id = SourceId(openers.len() as u32);
        let options = request.options.clone();
        openers.push(Box::new(move || Ok(Input::datagrams(id, datagrams, &options))));
    }
    Ok(openers)
}
