//! The distributed data path.
//!
//! The node that receives a source's bytes decodes them and forwards each event to the node that
//! owns its entity. The owner scores the event, persists and replicates the verdict, and replies.
//! An acknowledged event has a verdict with the requested durability.
//!
//! ```text
//! sender ─Append─> ingest ─Part─> engine ─> detection ─> verdict writer ─Replicate─> peers
//!        <─offset─        <─Analyzed───────────────────────────┘
//! ```
//!
//! Every queue is bounded, so backpressure reaches the sender. Requests are idempotent: events that
//! already have a verdict are recognized by their offset.
//!
//! Scoring is left to `pipeline`, workload ownership to `cluster`, and receivers such as syslog to
//! the `ingest` crate. Start with [`DataPath`], then follow a request through the modules `ingest`,
//! `engine` and `verdict_writer`.

pub mod accounting;
mod checkpoint_fetch;
mod checkpoint_replication;
mod checkpoints;
pub mod client;
mod engine;
pub mod feedback;
mod finding_counts;
pub mod forecast_client;
mod hourly_counts;
mod ingest;
mod job;
mod lane;
mod ledger;
pub mod limits;
pub mod message;
mod monitoring;
pub mod quality;
pub mod registers;
mod split;
mod triage_time;
mod verdict_replication;
mod verdict_writer;

pub use engine::Error;
pub use hourly_counts::history;
pub use message::events::read as read_events;
pub use split::{Portion, Route, group_by_part, parts, split};

use crate::accounting::IngestStats;
use actors::mailbox::Inbox;
use actors::observe::Directory;
use actors::ports::ThreadMode;
use actors::response::forecaster::{ForecasterMessage, OutlookQuery};
use actors::service::{Service, observe_queue, observe_state};
use checkpoint_replication::CheckpointReplicator;
use checkpoints::CheckpointStore;
use cluster::BoxFuture;
use cluster::replication::Replication;
use cluster::topology::ClusterView;
use cluster::transport::{
    Caller, Lane, Permission, Principal, RequestHandler, Resource, Transport,
};
use coordination::control_log::limits::MAX_WORKLOADS;
use detection::rules::RuleSet;
use domain::{EventBatch, FindingId, Text};
use engine::{Engine, EngineDeps};
use hourly_counts::HourlyCounts;
use ingest::{AppendRequest, Ingest};
use ledger::Ledger;
use limits::{
    ANALYZE_ATTEMPTS, MAX_COMPLETED_JOBS, MAX_CONCURRENT_APPENDS, MAX_CONCURRENT_EXPLANATIONS,
    MAX_CONCURRENT_FORECASTS, MAX_HOUR_DIGESTS, MAX_QUEUED_DELTAS, MIN_EVENTS_FOR_COST,
};
use message::{DataRequest, DataResponse};
use pipeline::adapters::output::FindingsOutput;
use pipeline::explanation::{ExplainOptions, explain};
use pipeline::supervision_tree::{
    ActorHandles, ClusterServices, EDGE, ForecastDeps, LEARNING, Node, PipelineDeps, start_all,
};
use registers::Registers;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use store::Store;
use telemetry::FindingTraces;
use tokio::sync::{Semaphore, mpsc, oneshot};
use tokio::task::JoinError;
use verdict_writer::{VerdictWriter, WriterHandle};

/// A node's data path. It serves the data lane once it is running.
pub struct DataPath {
    running: OnceLock<RunningState>,
    appends: Semaphore,
    stats: Arc<IngestStats>,
}

/// The error returned while events temporarily cannot be analyzed.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct DataPathUnavailable(String);

struct RunningState {
    ingest: Arc<Ingest>,
    registers: Arc<Registers>,
    store: Arc<Store>,
    ledger: Arc<Ledger>,
    findings: Arc<Replication>,
    checkpoints: Arc<CheckpointStore>,
    writer: Arc<VerdictWriter>,
    cpu_time: fn() -> Duration,
    pipeline: PipelineDeps,
    forecaster: Inbox<ForecasterMessage>,
    forecasts: Semaphore,
    explanations: Arc<Semaphore>,
    threads: ThreadMode,
}

pub struct DataPathDeps {
    /// The data path replaces the recorder in these with its own.
    pub pipeline: PipelineDeps,
    pub store: Arc<Store>,
    pub output: Option<FindingsOutput>,
    pub transport: Arc<Transport>,
    pub view: Arc<dyn ClusterView>,
    pub findings: Arc<Replication>,
    pub traces: Arc<FindingTraces>,
    pub consensus: Service,
    /// The remaining children of the `cluster` branch.
    pub services: Vec<Service>,
    /// The children of the `learning` branch.
    pub learning: [Service; LEARNING.len()],
    /// The children of the `edge` branch.
    pub edge: [Service; EDGE.len()],
    pub checkpoint_interval: Duration,
    /// Returns the CPU time used by this process.
    pub cpu_time: fn() -> Duration,
}

impl Default for DataPath {
    fn default() -> Self {
        Self {
            running: OnceLock::new(),
            appends: Semaphore::new(MAX_CONCURRENT_APPENDS),
            stats: Arc::default(),
        }
    }
}

impl DataPath {
    /// Runs the node's actors until the future is dropped, and rejects requests before and after.
    /// If an actor failure escalates or the disk fails, the node must exit.
    pub fn run(self: Arc<Self>, deps: DataPathDeps) -> BoxFuture<'static, Result<(), Error>> {
        Box::pin(async move {
            let DataPathDeps { mut pipeline, store, transport, view, findings, traces, .. } = deps;
            let (threads, forecaster) = (pipeline.threads, Inbox::new());
            let checkpoints =
                CheckpointStore::open(Arc::clone(&store), threads, pipeline.losses.clone())?;
            let checkpoints = Arc::new(checkpoints);
            let ((completed_tx, completed_rx), (deltas_tx, deltas_rx)) =
                (mpsc::channel(MAX_COMPLETED_JOBS), mpsc::channel(MAX_QUEUED_DELTAS));
            let copies = verdict_replication::service(&transport, &view, &findings, completed_rx)
                .with_observer(observe_queue(&completed_tx));
            let ledger = Arc::new(Ledger::new(Arc::clone(&store)));
            let writer = Arc::new(VerdictWriter::new(
                Arc::clone(&ledger),
                Arc::clone(&findings),
                Arc::clone(&view),
                deps.output,
                (completed_tx, traces),
                (threads, Arc::clone(&pipeline.clock)),
            ));
            writer.resume(&pipeline.restored_findings);
            pipeline.recorder = Arc::new(WriterHandle(Arc::clone(&writer)));
            let hours = HourlyCounts::new(&store, &transport, &view, threads);
            pipeline.forecasts =
                Some(ForecastDeps { hours: Arc::new(hours), inbox: forecaster.clone() });
            let engine_deps = EngineDeps {
                pipeline: pipeline.clone(),
                writer: Arc::clone(&writer),
                ledger: Arc::clone(&ledger),
                findings: Arc::clone(&findings),
                view: Arc::clone(&view),
                transport: Arc::clone(&transport),
                checkpoints: Arc::clone(&checkpoints),
                checkpoint_interval: deps.checkpoint_interval,
                deltas: deltas_tx,
            };
            let replicator = checkpoint_replicator(&engine_deps).service(deltas_rx);
            let replicator = replicator.with_observer(observe_queue(&engine_deps.deltas));
            let actors = ActorHandles::new(pipeline.shards);
            let (engine, dispatch_loop) = Engine::new(engine_deps, &actors);
            let cluster_services = ClusterServices {
                consensus: deps.consensus,
                cluster: deps.services.into_iter().chain([copies, replicator]).collect(),
                dispatcher: Service::once("dealer", Box::pin(async { Ok(dispatch_loop.await?) }))
                    .with_observer(engine.queue_gauge())
                    .with_observer(observe_state(writer.progress_reader())),
                learning: deps.learning,
                edge: deps.edge,
            };
            let (rules, clock) = (Arc::clone(&pipeline.rules), Arc::clone(&pipeline.clock));
            let node = start_all(pipeline.clone(), actors, Some(cluster_services)).await;
            let node = node.map_err(|error| Error::Terminated(error.to_string()))?;
            let (stats, in_flight) = (Arc::clone(&self.stats), Default::default());
            let ingest = Arc::new(Ingest { engine, transport, view, stats, rules, in_flight });
            let running = RunningState {
                registers: Registers::new(Arc::clone(&store), &ingest, threads, clock).into(),
                ingest,
                store,
                ledger,
                findings,
                checkpoints,
                writer,
                cpu_time: deps.cpu_time,
                pipeline,
                forecaster,
                forecasts: Semaphore::new(MAX_CONCURRENT_FORECASTS),
                explanations: Arc::new(Semaphore::new(MAX_CONCURRENT_EXPLANATIONS)),
                threads,
            };
            self.serve(running, node).await
        })
    }

    async fn serve(&self, running: RunningState, mut node: Node) -> Result<(), Error> {
        // `run` is called only once.
        let _ = self.running.set(running);
        let _panicked = (&mut node.terminated).await.is_err();
        Err(Error::Terminated(node.exit_reason()))
    }

    /// Returns the actor directory, once the node is running.
    pub fn directory(&self) -> Option<&Directory> {
        Some(&self.running.get()?.ingest.engine.directory)
    }

    fn running(&self) -> Result<&RunningState, DataPathUnavailable> {
        let starting = || DataPathUnavailable("detection is still starting on this node".into());
        self.running.get().ok_or_else(starting)
    }

    pub const fn stats(&self) -> &Arc<IngestStats> {
        &self.stats
    }

    /// Returns the cluster's registers, once the node runs.
    pub fn registers(&self) -> Result<Arc<Registers>, DataPathUnavailable> {
        Ok(Arc::clone(&self.running()?.registers))
    }

    /// Returns the rules in use, once the node runs.
    pub fn rules(&self) -> Result<Arc<RuleSet>, DataPathUnavailable> {
        Ok(self.running()?.ingest.rules.current())
    }

    /// Sends batches, each with its start offset in `stream`, to their owners and waits for the
    /// verdicts. Fails if an owner stays unavailable; the same batches can safely be retried.
    pub async fn analyze(
        &self,
        stream: &Text,
        durability: message::Durability,
        batches: &[(EventBatch, u64)],
    ) -> Result<(), DataPathUnavailable> {
        let mut reason = String::new();
        for _ in 0..ANALYZE_ATTEMPTS {
            let _permit = self.appends.acquire().await;
            match self.running()?.ingest.analyze(stream, durability, batches).await {
                Ok(_) => return Ok(()),
                Err(error) => reason = error,
            }
        }
        Err(DataPathUnavailable(reason))
    }

    async fn handle_request(&self, caller: &Caller, request: Vec<u8>) -> DataResponse {
        let running = match self.running() {
            Ok(running) => running,
            Err(DataPathUnavailable(reason)) => return DataResponse::Retry(reason),
        };
        let (decoded_request, payload) = match message::decode(&request) {
            Ok(decoded) => decoded,
            Err(error) => return DataResponse::Refused(format!("malformed message: {error}")),
        };
        if let Err(reason) = authorize(caller, &decoded_request) {
            return DataResponse::Refused(reason);
        }
        match decoded_request {
            DataRequest::Append { source, durability, options, at, last } => {
                let _permit = self.appends.acquire().await;
                let append = AppendRequest { source, durability, options, at, last };
                running.ingest.append(&source_name(caller), append, payload).await
            }
            DataRequest::MultiAppend { durability, pieces } => {
                let _permit = self.appends.acquire().await;
                running.ingest.append_many(&source_name(caller), durability, pieces, payload).await
            }
            DataRequest::Ledger { source } => {
                running
                    .read(move |view| ledger::summarize(&view, &source), DataResponse::Ledger)
                    .await
            }
            DataRequest::Part { source, durability } => {
                let sources = vec![(source, payload.len() as u32)];
                running.analyze_shares(durability, sources, payload).await
            }
            DataRequest::Parts { durability, sources } => {
                running.analyze_shares(durability, sources, payload).await
            }
            DataRequest::ReadRegisters { prefix } => running.registers.serve_read(&prefix).await,
            DataRequest::WriteRegister(register) => running.registers.serve_write(register).await,
            DataRequest::Replicate(copies) => running.store_copies(copies).await,
            DataRequest::Checkpoint(part) => running.store_checkpoint(part).await,
            DataRequest::CheckpointVersions => DataResponse::CheckpointVersions(
                running.checkpoints.versions().into_iter().collect(),
            ),
            DataRequest::Fetch { workload, after } => {
                let read = move |store: &CheckpointStore| store.read_part(workload, after);
                let part = running.checkpoints.run_blocking(read).await;
                respond(part, |part| DataResponse::Part(Box::new(part)))
            }
            DataRequest::HourHeads { after } => {
                let heads =
                    move |view: store::StoreView| view.hour_digests(after, false, MAX_HOUR_DIGESTS);
                running.read(heads, DataResponse::HourHeads).await
            }
            DataRequest::Hours(keys) => {
                running.read(move |view| view.hours(&keys), DataResponse::Hours).await
            }
            DataRequest::Forecasts(query) => running.forecasts(query).await,
            DataRequest::Explain { id, budget, verify } => {
                running.explain(id, &budget, verify).await
            }
            DataRequest::Examples(id) => {
                running.read(move |view| view.examples(id), DataResponse::Examples).await
            }
            DataRequest::Hidden => {
                running.read(|view| view.suppressed(), DataResponse::Hidden).await
            }
        }
    }
}

fn authorize(caller: &Caller, request: &DataRequest) -> Result<(), String> {
    match request {
        DataRequest::Append { .. } | DataRequest::MultiAppend { .. } => {
            caller.authorize(Permission::Write(Resource::Events))
        }
        DataRequest::Part { .. }
        | DataRequest::Parts { .. }
        | DataRequest::Replicate(_)
        | DataRequest::Checkpoint(_)
        | DataRequest::CheckpointVersions
        | DataRequest::Fetch { .. }
        | DataRequest::HourHeads { .. }
        | DataRequest::Hours(_)
        | DataRequest::ReadRegisters { .. }
        | DataRequest::WriteRegister(_)
            if !matches!(caller.identity.principal, Principal::Node { .. }) =>
        {
            Err("only nodes may send this request".into())
        }
        _ => Ok(()),
    }
}

/// Converts the result of blocking work into a response. A failure or a panic refuses the request.
fn respond<T>(
    result: Result<Result<T, impl ToString>, JoinError>,
    to_response: impl FnOnce(T) -> DataResponse,
) -> DataResponse {
    match result {
        Ok(Ok(value)) => to_response(value),
        Ok(Err(error)) => DataResponse::Refused(error.to_string()),
        Err(error) => DataResponse::Refused(error.to_string()),
    }
}

/// Returns the name under which a caller's records are counted. A node sends those of `[[logs]]`.
fn source_name(caller: &Caller) -> String {
    match &caller.identity.principal {
        Principal::Node { name, .. } => format!("logs:{name}"),
        Principal::Operator { name, .. } => format!("send:{name}"),
    }
}

impl RunningState {
    async fn analyze_shares(
        &self,
        durability: message::Durability,
        sources: Vec<(Text, u32)>,
        events: &[u8],
    ) -> DataResponse {
        if let Err(reason) = ingest::check_names(sources.iter().map(|(name, _)| name)) {
            return DataResponse::Refused(reason);
        }
        match message::decode_shares(sources, events) {
            Ok(shares) => self.ingest.analyze_locally(durability, shares).await,
            Err(error) => DataResponse::Refused(format!("malformed message: {error}")),
        }
    }

    async fn store_copies(&self, copies: message::VerdictCopies) -> DataResponse {
        // Findings first: a ledger entry implies that its findings are stored.
        if let Err(error) = self.findings.merge(copies.findings).await {
            return DataResponse::Refused(error.to_string());
        }
        let ledger = Arc::clone(&self.ledger);
        let stored = self.threads.run_blocking(move || ledger.merge_remote(copies.ledger)).await;
        respond(stored, |()| DataResponse::Stored)
    }

    async fn store_checkpoint(&self, part: Box<message::CheckpointPart>) -> DataResponse {
        if part.workload as usize >= MAX_WORKLOADS {
            return DataResponse::Refused(format!("unknown workload {}", part.workload));
        }
        let final_version = part.last.then_some((part.epoch, part.sequence));
        let stored = self.checkpoints.run_blocking(move |store| store.apply_remote(&part)).await;
        respond(stored, |version| {
            if final_version == Some(version) {
                self.ingest.view.report_checkpoint_received();
            }
            DataResponse::CheckpointVersion(version.0, version.1)
        })
    }

    async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(store::StoreView) -> store::Result<T> + Send + 'static,
        to_response: impl FnOnce(T) -> DataResponse,
    ) -> DataResponse {
        let store = Arc::clone(&self.store);
        respond(self.threads.run_blocking(move || read(store.view()?)).await, to_response)
    }

    /// Returns the process's total CPU time per analyzed event, in microseconds.
    fn cpu_micros_per_event(&self) -> Option<f64> {
        let events = self.writer.analyzed_events();
        let used = (self.cpu_time)().as_secs_f64();
        (events >= MIN_EVENTS_FOR_COST && used > 0.0).then(|| used * 1e6 / events as f64)
    }

    async fn forecasts(&self, query: OutlookQuery) -> DataResponse {
        let Ok(_permit) = self.forecasts.try_acquire() else {
            return DataResponse::Refused("too many concurrent forecast requests; retry".into());
        };
        let (reply, response) = oneshot::channel();
        if self.forecaster.send(ForecasterMessage::Query(query, reply)).is_err() {
            return DataResponse::Retry("the forecaster is still starting on this node".into());
        }
        let Ok(outlooks) = response.await else {
            return DataResponse::Refused("the forecaster failed; see the node's log".into());
        };
        let core_micros = self.cpu_micros_per_event();
        let minutes_per_finding = triage_time::median_minutes(&self.findings).await;
        DataResponse::Forecasts { outlooks, core_micros, minutes_per_finding }
    }

    async fn explain(&self, id: FindingId, budget: &str, verify: bool) -> DataResponse {
        let Ok(permit) = Arc::clone(&self.explanations).acquire_owned().await else {
            return DataResponse::Refused("this node is shutting down".into());
        };
        let budget = match budget.parse() {
            Ok(budget) => budget,
            Err(error) => return DataResponse::Refused(format!("{error}")),
        };
        let (store, depth) = (Arc::clone(&self.store), ExplainOptions { budget, verify });
        // The work continues if the caller goes away, so it owns the permit.
        let work = move || (explain(&store, id, &depth), permit).0;
        respond(self.threads.run_blocking(work).await, DataResponse::Explained)
    }
}

impl RequestHandler for DataPath {
    fn handle_request<'a>(
        &'a self,
        caller: &'a Caller,
        request: Vec<u8>,
    ) -> BoxFuture<'a, Vec<u8>> {
        debug_assert_eq!(caller.lane, Lane::Data);
        let response = self.handle_request(caller, request);
        Box::pin(async move { message::encode_response(&response.await) })
    }
}

fn checkpoint_replicator(deps: &EngineDeps) -> CheckpointReplicator {
    CheckpointReplicator {
        transport: Arc::clone(&deps.transport),
        view: Arc::clone(&deps.view),
        writer: Arc::clone(&deps.writer),
        checkpoints: Arc::clone(&deps.checkpoints),
        clock: Arc::clone(&deps.pipeline.clock),
    }
}

#[cfg(test)]
mod tests;
