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

pub mod accounting;
pub mod adapters;
mod carrying;
mod checkpoints;
pub mod client;
mod copies;
mod engine;
mod events;
pub mod feedback;
mod fetching;
pub mod forecast_client;
mod handled;
mod hours;
mod ingest;
mod keeper;
mod ledger;
pub mod limits;
pub mod message;
pub mod registers;
mod sharing;
mod split;
pub mod traces;

pub use engine::Error;
pub use events::read as read_events;
pub use hours::history;
pub use split::{Portion, Route, messages, parts, split};

use crate::accounting::IngestStats;
use crate::traces::Traces;
use actors::mailbox::Inbox;
use actors::observe::Directory;
use actors::ports::Threads;
use actors::response::forecaster::{ForecasterMessage, Wanted};
use actors::service::{Service, queue};
use carrying::Carrying;
use checkpoints::Checkpoints;
use cluster::BoxFuture;
use cluster::fabric::{Answer, Caller, Fabric, Lane, Permission, Resource, Who};
use cluster::replication::Replication;
use cluster::topology::ClusterView;
use detection::rules::RuleSet;
use engine::{Engine, Making};
use hours::Counted;
use ingest::{Append, Ingest};
use keeper::{Keeper, Shared};
use ledger::Ledger;
use limits::{ANALYZE_ATTEMPTS, APPENDS, EXPLANATIONS, FORECASTS, HEADS, JUDGED, PRICED, TAKEN};
use message::{DataRequest, DataResponse};
use pipeline::adapters::output::Output;
use pipeline::explanation::{Depth, explain};
use pipeline::supervision_tree::{
    Around, EDGE, Forecasts, LEARNING, Node, Parts, References, start_all,
};
use regions::control_log::limits::WORKLOADS;
use registers::Registers;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use store::Store;
use threat::{EventBatch, Text, ThreatId};
use tokio::sync::{Semaphore, mpsc, oneshot};

/// A node's data path. It serves the data lane once it is running.
pub struct DataPath {
    running: OnceLock<Running>,
    appends: Semaphore,
    stats: Arc<IngestStats>,
}

/// The error returned while events temporarily cannot be analyzed.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct Unavailable(String);

struct Running {
    ingest: Arc<Ingest>,
    registers: Arc<Registers>,
    store: Arc<Store>,
    ledger: Arc<Ledger>,
    threats: Arc<Replication>,
    checkpoints: Arc<Checkpoints>,
    keeper: Arc<Keeper>,
    processor_time: fn() -> Duration,
    forecaster: Inbox<ForecasterMessage>,
    forecasts: Semaphore,
    explanations: Arc<Semaphore>,
    threads: Threads,
}

/// The dependencies of a [`DataPath`].
pub struct Needs {
    /// The data path replaces the recorder in these with its own.
    pub parts: Parts,
    pub store: Arc<Store>,
    /// Receives findings, if set.
    pub output: Option<Output>,
    pub fabric: Arc<Fabric>,
    pub view: Arc<dyn ClusterView>,
    /// The replicated findings.
    pub threats: Arc<Replication>,
    pub traces: Traces,
    /// The remaining children of the `cluster` branch.
    pub services: Vec<Service>,
    /// The children of the `learning` branch.
    pub learning: [Service; LEARNING.len()],
    /// The children of the `edge` branch.
    pub edge: [Service; EDGE.len()],
    /// The interval between entity state checkpoints.
    pub checkpoint_every: Duration,
    /// Returns the CPU time used by this process.
    pub processor_time: fn() -> Duration,
}

impl Default for DataPath {
    fn default() -> Self {
        Self { running: OnceLock::new(), appends: Semaphore::new(APPENDS), stats: Arc::default() }
    }
}

impl DataPath {
    /// Runs the node's actors until the future is dropped or a failure escalates. Requests are
    /// rejected before and after.
    ///
    /// # Errors
    /// Fails if an actor failure escalates or the disk fails. The node must then exit.
    pub fn run(self: Arc<Self>, needs: Needs) -> BoxFuture<'static, Result<(), Error>> {
        Box::pin(async move {
            let Needs { mut parts, store, output, fabric, view, threats, services, .. } = needs;
            let Needs { checkpoint_every, processor_time, traces, learning, edge, .. } = needs;
            let (threads, forecaster) = (parts.threads, Inbox::new());
            let checkpoints = Checkpoints::open(Arc::clone(&store), threads, parts.losses.clone())?;
            let checkpoints = Arc::new(checkpoints);
            let ((judged, placed), (taken, carried)) =
                (mpsc::channel(JUDGED), mpsc::channel(TAKEN));
            let copies = copies::service(&fabric, &view, &threats, placed).showing(queue(&judged));
            let ledger = Arc::new(Ledger::new(Arc::clone(&store)));
            let keeper = Arc::new(Keeper::new(
                Arc::clone(&ledger),
                Arc::clone(&threats),
                Arc::clone(&view),
                output,
                judged,
                (threads, Arc::clone(&parts.clock)),
            ));
            keeper.resume(&parts.known);
            parts.recorder = Arc::new(Shared(Arc::clone(&keeper)));
            let hours = Counted::of(&store, &fabric, &view, threads);
            parts.forecasts = Some(Forecasts { hours: Arc::new(hours), inbox: forecaster.clone() });
            let carrying = Carrying {
                fabric: Arc::clone(&fabric),
                view: Arc::clone(&view),
                keeper: Arc::clone(&keeper),
                checkpoints: Arc::clone(&checkpoints),
                clock: Arc::clone(&parts.clock),
            };
            let carrying = carrying.service(carried).showing(queue(&taken));
            let making = Making {
                parts: parts.clone(),
                keeper: Arc::clone(&keeper),
                ledger: Arc::clone(&ledger),
                threats: Arc::clone(&threats),
                view: Arc::clone(&view),
                fabric: Arc::clone(&fabric),
                checkpoints: Arc::clone(&checkpoints),
                checkpoint_every,
                taken,
            };
            let actors = References::new(parts.shards);
            let (engine, dealing) = Engine::new(making, &actors);
            let around = Around {
                cluster: services.into_iter().chain([copies, carrying]).collect(),
                dealer: Service::once("dealer", Box::pin(async { Ok(dealing.await?) }))
                    .showing(engine.waiting()),
                learning,
                edge,
            };
            let (rules, clock) = (Arc::clone(&parts.rules), Arc::clone(&parts.clock));
            let node = start_all(parts, actors, Some(around)).await.map_err(ended)?;
            let (stats, under_way) = (Arc::clone(&self.stats), Default::default());
            let ingest = Arc::new(Ingest { engine, fabric, view, traces, stats, rules, under_way });
            let running = Running {
                registers: Registers::new(Arc::clone(&store), &ingest, threads, clock).into(),
                ingest,
                store,
                ledger,
                threats,
                checkpoints,
                keeper,
                processor_time,
                forecaster,
                forecasts: Semaphore::new(FORECASTS),
                explanations: Arc::new(Semaphore::new(EXPLANATIONS)),
                threads,
            };
            self.serve(running, node).await
        })
    }

    /// Serves requests until the supervision tree terminates.
    async fn serve(&self, running: Running, mut node: Node) -> Result<(), Error> {
        // `run` is called only once.
        let _ = self.running.set(running);
        let _panicked = (&mut node.ended).await.is_err();
        Err(Error::Ended(node.why_ended()))
    }

    /// Returns the actor directory, once the node is running.
    pub fn directory(&self) -> Option<&Directory> {
        Some(&self.running.get()?.ingest.engine.directory)
    }

    fn running(&self) -> Result<&Running, Unavailable> {
        self.running.get().ok_or_else(|| Unavailable("this node's detection is starting".into()))
    }

    /// Returns the counters of received records.
    pub const fn stats(&self) -> &Arc<IngestStats> {
        &self.stats
    }

    /// Returns the cluster's registers, once the node runs.
    pub fn registers(&self) -> Result<Arc<Registers>, Unavailable> {
        Ok(Arc::clone(&self.running()?.registers))
    }

    /// Returns the rules in use, once the node runs.
    pub fn rules(&self) -> Result<Arc<RuleSet>, Unavailable> {
        Ok(self.running()?.ingest.rules.now())
    }

    /// Sends locally decoded batches to the owners of their events and waits for the verdicts. Each
    /// batch is paired with its start offset in `stream`.
    ///
    /// # Errors
    /// Fails if an owner stays unavailable. The same batches can safely be retried.
    pub async fn analyze(
        &self,
        stream: &Text,
        durability: message::Durability,
        batches: &[(EventBatch, u64)],
    ) -> Result<(), Unavailable> {
        let mut reason = String::new();
        for _ in 0..ANALYZE_ATTEMPTS {
            let _room = self.appends.acquire().await;
            match self.running()?.ingest.analyze(stream, durability, batches).await {
                Ok(_) => return Ok(()),
                Err(error) => reason = error,
            }
        }
        Err(Unavailable(reason))
    }

    async fn answer(&self, caller: &Caller, request: Vec<u8>) -> DataResponse {
        let running = match self.running() {
            Ok(running) => running,
            Err(Unavailable(reason)) => return DataResponse::Waits(reason),
        };
        let (ask, behind) = match message::decode(&request) {
            Ok(decoded) => decoded,
            Err(error) => return DataResponse::Refused(format!("not a message: {error}")),
        };
        if let Err(reason) = authorize(caller, &ask) {
            return DataResponse::Refused(reason);
        }
        match ask {
            DataRequest::Append { source, durability, options, at, last } => {
                let _room = self.appends.acquire().await;
                let append = Append { source, durability, options, at, last };
                running.ingest.append(&source_name(caller), append, behind).await
            }
            DataRequest::Together { durability, pieces } => {
                let _room = self.appends.acquire().await;
                running
                    .ingest
                    .append_together(&source_name(caller), durability, pieces, behind)
                    .await
            }
            DataRequest::Ledger { source } => running.ledger(source.to_string()).await,
            DataRequest::Part { source, durability } => {
                running.judge(durability, vec![(source, behind.len() as u32)], behind).await
            }
            DataRequest::Parts { durability, sources } => {
                running.judge(durability, sources, behind).await
            }
            DataRequest::ReadRegisters { prefix } => running.registers.serve_read(&prefix).await,
            DataRequest::WriteRegister(register) => running.registers.serve_write(register).await,
            DataRequest::Keep(copies) => running.keep(copies).await,
            DataRequest::Checkpoint(part) => running.hold(part).await,
            DataRequest::Held => {
                DataResponse::Held(running.checkpoints.marks().into_iter().collect())
            }
            DataRequest::Fetch { workload, after } => running.part(workload, after).await,
            DataRequest::HourHeads { after } => {
                let heads = move |view: store::View| view.hour_heads(after, false, HEADS);
                running.read(heads, DataResponse::HourHeads).await
            }
            DataRequest::Hours(of) => {
                running.read(move |view| view.hours(&of), DataResponse::Hours).await
            }
            DataRequest::Forecasts(wanted) => running.forecasts(wanted).await,
            DataRequest::Explain { id, budget, verify } => {
                running.explain(id, &budget, verify).await
            }
            DataRequest::Examples(id) => {
                running.read(move |view| view.examples(id), DataResponse::Examples).await
            }
            DataRequest::Hidden => running.read(|view| view.hidden(), DataResponse::Hidden).await,
        }
    }
}

fn authorize(caller: &Caller, request: &DataRequest) -> Result<(), String> {
    match request {
        DataRequest::Append { .. } | DataRequest::Together { .. } => {
            caller.may(Permission::Write(Resource::Events))
        }
        DataRequest::Part { .. }
        | DataRequest::Parts { .. }
        | DataRequest::Keep(_)
        | DataRequest::Checkpoint(_)
        | DataRequest::Held
        | DataRequest::Fetch { .. }
        | DataRequest::HourHeads { .. }
        | DataRequest::Hours(_)
        | DataRequest::ReadRegisters { .. }
        | DataRequest::WriteRegister(_)
            if !matches!(caller.identity.who, Who::Node { .. }) =>
        {
            Err("this is between nodes".into())
        }
        _ => Ok(()),
    }
}

fn ended(error: impl ToString) -> Error {
    Error::Ended(error.to_string())
}

/// Returns the name under which a caller's records are counted. A node sends those of `[[logs]]`.
fn source_name(caller: &Caller) -> String {
    match &caller.identity.who {
        Who::Node { name, .. } => format!("logs:{name}"),
        Who::Operator { name, .. } => format!("send:{name}"),
    }
}

impl Running {
    async fn judge(
        &self,
        durability: message::Durability,
        sources: Vec<(Text, u32)>,
        events: &[u8],
    ) -> DataResponse {
        if let Err(reason) = ingest::check_names(sources.iter().map(|(name, _)| name)) {
            return DataResponse::Refused(reason);
        }
        match message::decode_shares(sources, events) {
            Ok(shares) => self.ingest.judge_here(durability, shares).await,
            Err(error) => DataResponse::Refused(format!("not a message: {error}")),
        }
    }

    async fn keep(&self, copies: message::Copies) -> DataResponse {
        // Findings first: a ledger entry implies that its findings are stored.
        if let Err(error) = self.threats.fold(copies.threats).await {
            return DataResponse::Refused(error.to_string());
        }
        let ledger = Arc::clone(&self.ledger);
        let kept = self.threads.wait(move || ledger.keep(copies.ledger)).await;
        match kept {
            Ok(Ok(())) => DataResponse::Kept,
            Ok(Err(error)) => DataResponse::Refused(error.to_string()),
            Err(error) => DataResponse::Refused(error.to_string()),
        }
    }

    async fn hold(&self, part: Box<message::Checkpoint>) -> DataResponse {
        if part.workload as usize >= WORKLOADS {
            return DataResponse::Refused(format!("there is no workload {}", part.workload));
        }
        let whole = part.last.then_some((part.epoch, part.sequence));
        match self.checkpoints.aside(move |checkpoints| checkpoints.hold(&part)).await {
            Ok(Ok(mark)) => {
                if whole == Some(mark) {
                    self.ingest.view.held();
                }
                DataResponse::Stands(mark.0, mark.1)
            }
            Ok(Err(error)) => DataResponse::Refused(error.to_string()),
            Err(error) => DataResponse::Refused(error.to_string()),
        }
    }

    async fn part(&self, workload: u32, after: Option<(u8, u64)>) -> DataResponse {
        match self.checkpoints.aside(move |checkpoints| checkpoints.part(workload, after)).await {
            Ok(Ok(part)) => DataResponse::Part(Box::new(part)),
            Ok(Err(error)) => DataResponse::Refused(error.to_string()),
            Err(error) => DataResponse::Refused(error.to_string()),
        }
    }

    async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(store::View) -> store::Result<T> + Send + 'static,
        told: impl FnOnce(T) -> DataResponse,
    ) -> DataResponse {
        let store = Arc::clone(&self.store);
        match self.threads.wait(move || read(store.view()?)).await {
            Ok(Ok(found)) => told(found),
            Ok(Err(error)) => DataResponse::Refused(error.to_string()),
            Err(error) => DataResponse::Refused(error.to_string()),
        }
    }

    /// Returns the process's total CPU time per analyzed event, in microseconds.
    fn core_micros(&self) -> Option<f64> {
        let events = self.keeper.judged();
        let used = (self.processor_time)().as_secs_f64();
        (events >= PRICED && used > 0.0).then(|| used * 1e6 / events as f64)
    }

    async fn forecasts(&self, wanted: Wanted) -> DataResponse {
        let Ok(_room) = self.forecasts.try_acquire() else {
            return DataResponse::Refused("others ask this node for forecasts: ask again".into());
        };
        let (reply, told) = oneshot::channel();
        if self.forecaster.send(ForecasterMessage::Ask(wanted, reply)).is_err() {
            return DataResponse::Waits("this node's forecaster is starting".into());
        }
        match told.await {
            Ok(outlooks) => {
                let core_micros = self.core_micros();
                let minutes_per_threat = handled::minutes(&self.threats).await;
                DataResponse::Forecasts { outlooks, core_micros, minutes_per_threat }
            }
            Err(_) => {
                DataResponse::Refused("this node's forecaster failed: its log says why".into())
            }
        }
    }

    async fn explain(&self, id: ThreatId, budget: &str, verify: bool) -> DataResponse {
        let Ok(room) = Arc::clone(&self.explanations).acquire_owned().await else {
            return DataResponse::Refused("this node is about to end".into());
        };
        let budget = match budget.parse() {
            Ok(budget) => budget,
            Err(error) => return DataResponse::Refused(format!("{error}")),
        };
        let (store, depth) = (Arc::clone(&self.store), Depth { budget, verify });
        // The work continues if the caller goes away, so it owns the permit.
        let work = move || (explain(&store, id, &depth), room).0;
        match self.threads.wait(work).await {
            Ok(Ok(explained)) => DataResponse::Explained(explained),
            Ok(Err(error)) => DataResponse::Refused(error.to_string()),
            Err(error) => DataResponse::Refused(error.to_string()),
        }
    }

    async fn ledger(&self, source: String) -> DataResponse {
        self.read(move |view| ledger::known(&view, &source), DataResponse::Ledger).await
    }
}

impl Answer for DataPath {
    fn answer<'a>(&'a self, caller: &'a Caller, request: Vec<u8>) -> BoxFuture<'a, Vec<u8>> {
        debug_assert_eq!(caller.lane, Lane::Data);
        Box::pin(async move { message::encode_told(&self.answer(caller, request).await) })
    }
}

#[cfg(test)]
mod tests;
