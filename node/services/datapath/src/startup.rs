//! Assembles the parts of the data path and starts the node's actors.
//!
//! `Ingest` decodes and routes records, the `Engine` analyzes the events that this node owns, and
//! the `VerdictWriter` stores the results.

use crate::analytics::hourly_counts::HourlyCounts;
use crate::limits::{
    MAX_COMPLETED_JOBS, MAX_CONCURRENT_EXPLANATIONS, MAX_CONCURRENT_FORECASTS, MAX_QUEUED_DELTAS,
};
use crate::owner::engine::{Engine, EngineDeps};
use crate::owner::identity::IdentitySite;
use crate::owner::site_owner::SiteOwner;
use crate::receiver::accounting::{IngestStats, SourceLimits};
use crate::receiver::ingest::Ingest;
use crate::recovery::checkpoint_replication::CheckpointReplicator;
use crate::recovery::checkpoints::CheckpointStore;
use crate::recovery::filing_replication::FilingReplicator;
use crate::recovery::layout::LayoutHistory;
use crate::recovery::ledger::Ledger;
use crate::recovery::peer_ledgers::PeerLedgers;
use crate::recovery::recount::Recounter;
use crate::recovery::registers::Registers;
use crate::recovery::verdict_copies::CopyStore;
use crate::recovery::verdict_replication;
use crate::recovery::verdict_writer::{VerdictWriter, WriterDeps, WriterHandle};
use crate::{DataPathDeps, Error, RunningState};
use actors::mailbox::Inbox;
use actors::service::{Service, observe_queue, observe_state};
use pipeline::supervision_tree::{ActorHandles, ClusterServices, ForecastDeps, Node, start_all};
use std::sync::{Arc, Mutex};
use store::Store;
use tokio::sync::{Semaphore, mpsc};

/// The parts of the data path that hold stored state.
struct Opened {
    parts: EngineDeps,
    filings: FilingReplicator,
    /// The services that replicate the engine's output.
    replicators: [Service; 3],
}

pub(crate) async fn start(
    mut deps: DataPathDeps,
    stats: Arc<IngestStats>,
) -> Result<(RunningState, Node), Error> {
    stats.limit_sources(SourceLimits::new(deps.pipeline.memory));
    let forecaster = Inbox::new();
    let hours = HourlyCounts::new(&deps.store, &deps.transport, &deps.view, deps.pipeline.threads);
    deps.pipeline.forecasts =
        Some(ForecastDeps { hours: Arc::new(hours), inbox: forecaster.clone() });

    let Opened { parts, filings, replicators } = open(&mut deps)?;
    let actors = ActorHandles::new(parts.pipeline.shards);
    let (engine, dispatch_loop) = Engine::new(parts.clone(), &actors);
    let recounter = Recounter {
        transport: Arc::clone(&parts.transport),
        view: Arc::clone(&parts.view),
        findings: Arc::clone(&parts.findings),
        store: Arc::clone(&deps.store),
        threads: parts.pipeline.threads,
        clock: Arc::clone(&parts.pipeline.clock),
    };

    let mut cluster = deps.services;
    cluster.extend(replicators);
    cluster.push(recounter.service());
    let services = ClusterServices {
        consensus: deps.consensus,
        cluster,
        dispatcher: Service::once("dealer", Box::pin(async { Ok(dispatch_loop.await?) }))
            .with_observer(engine.queue_gauge())
            .with_observer(observe_state(parts.writer.progress_reader())),
        learning: deps.learning,
        edge: deps.edge,
    };
    let node = start_all(parts.pipeline.clone(), actors, Some(services)).await;
    let node = node.map_err(|error| Error::Terminated(error.to_string()))?;

    let store = deps.store;
    let threads = parts.pipeline.threads;
    let registers = Arc::new(Registers::new(
        Arc::clone(&store),
        Arc::clone(&parts.transport),
        Arc::clone(&parts.view),
        threads,
        Arc::clone(&parts.pipeline.clock),
    ));
    let ingest = ingest(&parts, engine, &store, &registers, stats);

    let EngineDeps { pipeline, writer, findings, checkpoints, capacity, .. } = parts;
    let running = RunningState {
        registers,
        ingest: Arc::new(Ingest { archive: deps.archive, ..ingest }),
        store,
        findings,
        checkpoints,
        writer,
        filings,
        cpu_time: capacity.cpu_time,
        pipeline,
        forecaster,
        forecasts: Semaphore::new(MAX_CONCURRENT_FORECASTS),
        explanations: Arc::new(Semaphore::new(MAX_CONCURRENT_EXPLANATIONS)),
        threads,
    };
    Ok((running, node))
}

/// Loads the stored state, and connects the engine's outputs to the services that replicate them.
fn open(deps: &mut DataPathDeps) -> Result<Opened, Error> {
    let DataPathDeps { pipeline, store, transport, view, findings, .. } = deps;
    let mut pipeline = pipeline.clone();
    let threads = pipeline.threads;
    let clock = Arc::clone(&pipeline.clock);
    let losses = pipeline.losses.clone();
    let checkpoints = Arc::new(CheckpointStore::open(Arc::clone(store), threads, losses.clone())?);

    let (completed_tx, completed_rx) = mpsc::channel(MAX_COMPLETED_JOBS);
    let copies = verdict_replication::service(transport, view, findings, completed_rx)
        .with_observer(observe_queue(&completed_tx));

    let ledger = Arc::new(Ledger::new(Arc::clone(store)));
    let writer = Arc::new(VerdictWriter::new(WriterDeps {
        ledger: Arc::clone(&ledger),
        findings: Arc::clone(findings),
        view: Arc::clone(view),
        output: deps.output.take(),
        completed: completed_tx,
        traces: Arc::clone(&deps.traces),
        threads,
        clock: Arc::clone(&clock),
        losses: pipeline.losses.clone(),
    }));
    writer.resume(&pipeline.restored_findings);
    pipeline.recorder = Arc::new(WriterHandle(Arc::clone(&writer)));

    findings.filings().merge(store.view()?.filings()?);
    let filings = FilingReplicator {
        transport: Arc::clone(transport),
        view: Arc::clone(view),
        findings: Arc::clone(findings),
        store: Arc::clone(store),
        threads,
        clock: Arc::clone(&clock),
    };

    let (deltas, deltas_rx) = mpsc::channel(MAX_QUEUED_DELTAS);
    let replicator = CheckpointReplicator {
        transport: Arc::clone(transport),
        view: Arc::clone(view),
        writer: Arc::clone(&writer),
        checkpoints: Arc::clone(&checkpoints),
        clock: Arc::clone(&clock),
    };
    let replicator = replicator.service(deltas_rx).with_observer(observe_queue(&deltas));

    let identity =
        IdentitySite::new(Arc::clone(transport), Arc::clone(view), clock, losses, pipeline.memory);
    let parts = EngineDeps {
        pipeline,
        writer,
        ledger,
        findings: Arc::clone(findings),
        view: Arc::clone(view),
        transport: Arc::clone(transport),
        checkpoints,
        checkpoint_interval: deps.checkpoint_interval,
        deltas,
        identity: Arc::new(identity),
        capacity: deps.capacity,
    };
    let replicators = [copies, filings.clone().service(), replicator];
    Ok(Opened { parts, filings, replicators })
}

/// Builds the path from received records to the engine. The caller adds the archive.
fn ingest(
    parts: &EngineDeps,
    engine: Engine,
    store: &Arc<Store>,
    registers: &Arc<Registers>,
    stats: Arc<IngestStats>,
) -> Ingest {
    let EngineDeps { pipeline, transport, view, identity, ledger, writer, findings, .. } =
        parts.clone();

    let copies =
        CopyStore { store: Arc::clone(store), ledger, findings, writer, threads: pipeline.threads };
    let layouts = LayoutHistory::new(Arc::clone(registers), Arc::clone(&pipeline.clock));
    let peer_ledgers = PeerLedgers::new(transport.clone(), view.clone(), copies, layouts);
    let local = SiteOwner {
        engine,
        view: view.clone(),
        identity,
        peer_ledgers,
        rules: Arc::clone(&pipeline.rules),
    };

    Ingest {
        local,
        transport,
        view,
        stats,
        rules: pipeline.rules,
        in_flight: Mutex::default(),
        failed_over_at: Mutex::default(),
        quota: Mutex::default(),
        streams: Default::default(),
        delivered_news: Mutex::default(),
        losses: pipeline.losses,
        archive: None,
    }
}
