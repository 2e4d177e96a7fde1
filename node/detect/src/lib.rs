//! A standalone detection run, from request to report.

pub mod bench;
mod report_builder;

use crate::report_builder::Story;
use actors::detection::current::Fixed;
use actors::detection::models::{Learner, ModelHost, keep};
use actors::detection::threats::{Final, ThreatsMessage, View};
use actors::detection::watch::Nobody;
use actors::losses::{Loss, Losses};
use actors::observe::Observed;
use actors::ports::{Buggify, Clock, Off, Threads};
use detection::bundle::Bundle;
use detection::calibration::Budget;
use detection::exceptions::Exceptions;
use detection::rules::{RESEQUENCE_BATCHES, RuleSet};
use host::{Datagrams, Place, SystemClock};
use learning::{CLASS_MIN_ROWS, Settings};
use pipeline::adapters::output::{Output, checkpoint_name};
use pipeline::dispatcher::Dealer;
use pipeline::inputs::{Input, beginning, follow_position};
use pipeline::reader::{self, Done, MERGED_INPUTS, Open, Reading};
use pipeline::recorder::{self, Bundles, NEWEST_CHECKPOINT, Shared, StoreRecorder};
use pipeline::supervision_tree::{self, Node, Parts};
use pipeline::training;
use report::model::RunReport;
use std::io::Read;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use store::{Commit, Store};
use threat::limits::{JOINED_BATCHES, SHARD_CREDITS};
use threat::{Label, SourceId, Text, Threat};
use tokio::sync::{oneshot, watch};

/// The longest a detector may stall on live events. Rules must take over within 100 ms, and the
/// rest is for the ensemble's tick and scheduling delays.
pub const LIVE_PATIENCE: Duration = Duration::from_millis(60);

/// The longest a detector may stall on finite input. A busy machine must not cost a file its votes.
pub const FILE_PATIENCE: Duration = Duration::from_secs(2);

/// A failure of a run.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Store(#[from] store::Error),
    /// Training on the baseline failed.
    #[error("cannot learn from the baseline: {0}")]
    Baseline(#[from] training::Error),
    /// The output cannot be written.
    #[error("{path}: {source}")]
    Output {
        path: PathBuf,
        source: std::io::Error,
    },
    /// An input's position is invalid.
    #[error(transparent)]
    Input(#[from] pipeline::inputs::Error),
    /// An actor failed to start.
    #[error("the node did not start: {0}")]
    Start(String),
    /// A failure escalated to the root of the supervision tree.
    #[error(
        "detection stopped: {0}; what was committed is kept, and --follow continues from there"
    )]
    GaveUp(String),
}

/// The parameters of a detection run.
pub struct Request {
    /// The inputs, each with its size if known.
    pub places: Vec<(Place, Option<u64>)>,
    /// Additional named streams, supplied by a caller in this process.
    pub readers: Vec<(String, Box<dyn Read + Send>)>,
    /// Additional UDP sockets, which are read indefinitely.
    pub listeners: Vec<Datagrams>,
    /// The name and reason of each input that was rejected before the run.
    pub problems: Vec<(String, String)>,
    /// Whether to follow the inputs as they grow.
    pub follow: bool,
    /// The parser options.
    pub options: intake::Options,
    /// Known-good logs to train on first.
    pub baseline: Vec<Place>,
    /// A trained bundle to use.
    pub bundle: Option<Arc<Bundle>>,
    pub rules: Arc<RuleSet>,
    pub budget: Budget,
    /// Loaded from the state file, if there is one.
    pub exceptions: Arc<Exceptions>,
    /// The findings output file, or `-` for standard output.
    pub output: Option<PathBuf>,
    /// The state file; `None` persists nothing.
    pub state: Option<PathBuf>,
    /// The number of shards; 0 means one per CPU.
    pub shards: usize,
    /// The random seed for training.
    pub seed: u64,
    /// Whether to train on the input if there is no bundle.
    pub learns: bool,
    /// The command line, for the report.
    pub command: Vec<String>,
    /// Counts discarded data and reached limits, for the report.
    pub losses: Losses,
    /// Fault injection; [`Off`] in production.
    pub buggify: Arc<dyn Buggify>,
    /// Overrides the detector stall timeout.
    pub patience: Option<Duration>,
}

impl Request {
    /// Creates a request that reads `inputs` to their end, with default settings.
    pub fn new(places: Vec<(Place, Option<u64>)>, rules: Arc<RuleSet>, budget: Budget) -> Self {
        Self {
            places,
            readers: Vec::new(),
            listeners: Vec::new(),
            problems: Vec::new(),
            follow: false,
            options: intake::Options::default(),
            baseline: Vec::new(),
            bundle: None,
            rules,
            budget,
            exceptions: Arc::default(),
            output: None,
            state: None,
            shards: 0,
            seed: 0,
            learns: true,
            command: Vec::new(),
            losses: Losses::default(),
            buggify: Arc::new(Off),
            patience: None,
        }
    }

    /// Returns the names of all sources, indexed by ID.
    fn source_names(&self) -> Vec<String> {
        let places = self.places.iter().map(|(place, _)| place.to_string());
        let readers = self.readers.iter().map(|(name, _)| name.clone());
        places.chain(readers).chain(self.listeners.iter().map(Datagrams::name)).collect()
    }
}

/// Handles for observing a run in progress.
#[derive(Clone)]
pub struct Progress {
    /// The reader's progress.
    pub reading: Observed<reader::View>,
    /// The node's actor directory.
    pub directory: actors::observe::Directory,
    pub models: ModelHost,
}

impl Progress {
    /// Returns the analysis progress so far.
    pub fn judged(&self) -> Option<View> {
        self.directory.read::<View>("node/detection/threats").map(|(v, _)| *v)
    }
}

/// Runs detection until the inputs end or `stop` is set. `watcher` is called once with the progress
/// handles.
///
/// # Errors
/// Fails if the run cannot complete. Everything committed until then is kept.
pub async fn run(
    mut request: Request,
    stop: watch::Receiver<bool>,
    watcher: impl FnOnce(Progress),
) -> Result<RunReport, Error> {
    let clock: Arc<dyn Clock> = Arc::new(SystemClock::start());
    let store = request.state.as_deref().map(Store::open).transpose()?.map(Arc::new);
    let started = clock.wall();
    if let Some(store) = &store {
        request.exceptions = Arc::new(Exceptions::new(store.view()?.exceptions()?));
    }
    let recorder = Shared(Arc::new(recorder_of(&request, store.clone(), started)?));
    let keeper = Arc::new(Bundles(store.clone()));
    let (models, labels) = models_of(&mut request, &keeper).await?;
    let known = resumed_findings(&request, store.as_deref())?;
    recorder.0.resume(&known);
    let node = supervision_tree::start(parts(
        &request,
        &recorder,
        (&models, keeper, labels),
        known,
        &clock,
    ))
    .await
    .map_err(|e| Error::Start(e.to_string()))?;
    let reading = Observed::new(Arc::clone(&clock), reader::View::default());
    watcher(Progress {
        reading: reading.clone(),
        directory: node.directory.clone(),
        models: models.clone(),
    });
    let (shards, threats) = (node.shards.clone(), node.threats.clone());
    let waits = !request.follow;
    let rules = Arc::new(Fixed(Arc::clone(&request.rules)));
    let dealer = Dealer::new(shards, threats, models.clone(), rules, waits, Arc::clone(&clock));
    let inputs = openers(&mut request, store.as_deref())?;
    let mut inputs = Reading::new(inputs, dealer, Arc::clone(&clock), reading.clone());
    let (found, node) = deal_all(&mut inputs, node, stop).await?;
    node.stop().await;
    let mut done: Vec<Done> = request
        .problems
        .iter()
        .map(|(name, why)| Done {
            name: name.clone(),
            problems: vec![why.clone()],
            ..Done::default()
        })
        .collect();
    done.extend(inputs.into_done());
    if let Some(store) = store {
        request.losses.raise_to(Loss::FindingEvidenceEvicted, store.evicted());
        let checkpoints = done.iter_mut().filter_map(|input| input.end.take()).collect();
        store.commit(&Commit { checkpoints, durable: true, ..Commit::default() })?;
    }
    Ok(report_builder::report(Story {
        request: &request,
        started,
        finished: clock.wall(),
        elapsed: clock.now(),
        done,
        found,
        kept: recorder.0.take_kept(),
        bundle: models.current(),
        held_back: reading.read().0.held_back,
    }))
}

/// Returns the stored findings that a follower adds to. If it has no position to continue from, it
/// reads their events again and rebuilds them instead.
fn resumed_findings(request: &Request, store: Option<&Store>) -> Result<Vec<Threat>, Error> {
    let Some(store) = store.filter(|_| request.follow) else { return Ok(Vec::new()) };
    let mut continues = store.view()?.checkpoint(NEWEST_CHECKPOINT)?.is_some();
    for (place, _) in &request.places {
        if let Place::File(path) = place {
            continues = continues || follow_position(store, path)?.is_some();
        }
    }
    Ok(if continues { recorder::known_threats(store, &request.losses)? } else { Vec::new() })
}

/// Sets up the initial models, training on the baseline if there is one. Also returns the labels to
/// apply to later bundles.
async fn models_of(
    request: &mut Request,
    keeper: &Bundles,
) -> Result<(ModelHost, Arc<[Label]>), Error> {
    if !request.baseline.is_empty() {
        let origin =
            request.baseline.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        let class_rows = CLASS_MIN_ROWS;
        let settings = Settings { seed: request.seed, version: 1, origin, class_rows };
        let (bundle, _) = training::bundle(&request.baseline, &request.options, settings).await?;
        request.bundle = Some(Arc::new(bundle));
    }
    let store = keeper.0.as_deref();
    let learnt = match (&request.bundle, store) {
        (None, Some(store)) if request.follow => recorder::latest_bundle(store)?.map(Arc::new),
        _ => None,
    };
    let labels: Arc<[Label]> = match store {
        Some(store) => store.view()?.labels()?.into(),
        None => Arc::default(),
    };
    let first = match request.bundle.as_ref().or(learnt.as_ref()) {
        Some(bundle) => {
            let kept = keep(keeper, Arc::clone(bundle), &labels).await;
            Some(kept.map_err(|e| Error::GaveUp(e.to_string()))?)
        }
        None => None,
    };
    let models = match request.bundle {
        None if request.learns => ModelHost::learning(first),
        _ => ModelHost::new(first),
    };
    models.train_after(learnt);
    Ok((models, labels))
}

/// Dispatches all input and collects the final results. Fails early if the supervision tree
/// terminates.
async fn deal_all(
    inputs: &mut Reading,
    mut node: Node,
    stop: watch::Receiver<bool>,
) -> Result<(Final, Node), Error> {
    let dealt = tokio::select! {
        dealt = inputs.run(stop) => dealt?,
        _ended = &mut node.ended => return Err(Error::GaveUp(node.why_ended())),
    };
    let (reply, answer) = oneshot::channel();
    if node.threats.send(ThreatsMessage::Finish(dealt, reply)).is_err() {
        return Err(Error::GaveUp(node.why_ended()));
    }
    tokio::select! {
        answer = answer => match answer {
            Ok(found) => Ok((found, node)),
            Err(_) => Err(Error::GaveUp(node.why_ended())),
        },
        _ended = &mut node.ended => Err(Error::GaveUp(node.why_ended())),
    }
}

fn recorder_of(
    request: &Request,
    store: Option<Arc<Store>>,
    started: threat::Timestamp,
) -> Result<StoreRecorder, Error> {
    let output = match &request.output {
        None => None,
        Some(path) if path.as_os_str() == "-" => Some(Output::stdout()),
        Some(path) => {
            let opened = match &store {
                Some(store) if request.follow => {
                    Output::resume(path, store.view()?.checkpoint(&checkpoint_name(path))?)
                }
                _ => Output::create(path),
            };
            Some(opened.map_err(|source| Error::Output { path: path.clone(), source })?)
        }
    };
    let run = (!request.follow).then(|| format!("run {}/", started.micros()));
    Ok(StoreRecorder::new(store, output, run, request.source_names()))
}

fn parts(
    request: &Request,
    recorder: &Shared,
    (models, keeper, labels): (&ModelHost, Arc<Bundles>, Arc<[Label]>),
    known: Vec<Threat>,
    clock: &Arc<dyn Clock>,
) -> Parts {
    let learns = request.learns && request.bundle.is_none();
    let patience = if request.follow { LIVE_PATIENCE } else { FILE_PATIENCE };
    Parts {
        shards: shards(request.shards),
        rules: Arc::new(Fixed(Arc::clone(&request.rules))),
        budget: request.budget,
        patience: request.patience.unwrap_or(patience),
        sources: request.source_names().into_iter().map(Text::from).collect(),
        known,
        closes: request.follow,
        models: models.clone(),
        learns: learns.then(|| Learner {
            host: models.clone(),
            keeper,
            seed: request.seed,
            labels,
        }),
        exceptions: Arc::new(Fixed(Arc::clone(&request.exceptions))),
        recorder: Arc::new(recorder.clone()),
        watch: Arc::new(Nobody),
        forecasts: None,
        losses: request.losses.clone(),
        buggify: Arc::clone(&request.buggify),
        threads: Threads::default(),
        clock: Arc::clone(clock),
    }
}

/// The most shards. More would only wait for the single reader and aggregator threads.
const MAX_SHARDS: usize = 16;

const _: () = assert!(MAX_SHARDS * SHARD_CREDITS * JOINED_BATCHES < RESEQUENCE_BATCHES);

/// Returns the number of shards: `requested`, or one per CPU if that is 0, up to the limit.
pub fn shards(wanted: usize) -> usize {
    let processors = || std::thread::available_parallelism().map_or(1, usize::from);
    if wanted == 0 { processors() } else { wanted }.clamp(1, MAX_SHARDS)
}

/// Returns the order in which to open the inputs. If they cannot all be open at once, they are
/// sorted by start time.
fn in_turn(request: &Request) -> Vec<usize> {
    let mut turns: Vec<usize> = (0..request.places.len()).collect();
    if !request.follow && turns.len() > MERGED_INPUTS {
        turns.sort_by_cached_key(|&number| beginning(&request.places[number].0, &request.options));
    }
    turns
}

/// Returns a lazy opener for each input.
fn openers(request: &mut Request, store: Option<&Store>) -> Result<Vec<Open>, Error> {
    let mut openers: Vec<Open> = Vec::new();
    for number in in_turn(request) {
        let place = &request.places[number].0;
        let (id, options) = (SourceId(number as u32), request.options.clone());
        let place = place.clone();
        let stored = match (store, &place) {
            (Some(store), Place::File(path)) if request.follow => follow_position(store, path)?,
            _ => None,
        };
        let follow = request.follow;
        openers.push(Box::new(move || {
            let name = place.to_string();
            let opened = match &place {
                Place::File(path) if follow => Input::follow(id, path, &options, stored.as_deref()),
                _ => Input::once(id, &place, &options),
            };
            opened.map_err(|e| (name, e))
        }));
    }
    for (number, (name, reader)) in std::mem::take(&mut request.readers).into_iter().enumerate() {
        let id = SourceId((request.places.len() + number) as u32);
        let options = request.options.clone();
        openers.push(Box::new(move || {
            Input::reader(id, name.clone(), reader, &options).map_err(|e| (name, e))
        }));
    }
    let before = openers.len();
    for (number, datagrams) in std::mem::take(&mut request.listeners).into_iter().enumerate() {
        let id = SourceId((before + number) as u32);
        let options = request.options.clone();
        openers.push(Box::new(move || Ok(Input::datagrams(id, datagrams, &options))));
    }
    Ok(openers)
}
