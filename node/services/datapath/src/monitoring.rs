//! The metrics, health and backlog of a node's detection, read from what its actors publish.

mod stalls;

use crate::{DataPath, RunningState};
use actors::detection::ensemble::EnsembleStatus;
use actors::detection::findings::FindingsStatus;
use actors::observe::Directory;
use domain::{DetectorKind, lock};
use flow_control::breaker::{BreakerMetrics, BreakerState};
use flow_control::tree::LifecycleStatus;
use observability::health::{
    BreakerHealth, HealthDetails, ImpairedActor, ModelHealth, ModelStatus,
};
use observability::{Backlog, Metrics, Reporter, Stall, counter, gauge};
use pipeline::supervision_tree::is_required;
use std::sync::atomic::Ordering;

const DETACHED: &str = "this region is detached from the quorum: it keeps analyzing its own logs, \
    but notifications, responses and changes wait, and findings merge when the link returns";

impl RunningState {
    fn directory(&self) -> &Directory {
        &self.ingest.local.engine.directory
    }

    /// Returns a detector's circuit breaker in each shard, or `None` where the shard has not called
    /// the detector yet.
    fn breakers(&self, kind: DetectorKind) -> impl Iterator<Item = Option<BreakerMetrics>> {
        (0..self.pipeline.shards).map(move |shard| {
            let path = format!("node/detection/shard[{shard}]/ensemble");
            let (status, _) = self.directory().read::<EnsembleStatus>(&path)?;
            status.breakers.get(&kind).cloned()
        })
    }

    /// Returns the status of a detector that scores events, and runs in every shard.
    fn model_status(&self, kind: DetectorKind) -> ModelStatus {
        let is_up = |shard| {
            let path = format!("node/detection/shard[{shard}]/detectors/{}", kind.name());
            self.directory().status(&path) == Some(LifecycleStatus::Up)
        };
        let bundle = self.pipeline.models.current();
        let mut classes = bundle.iter().flat_map(|bundle| bundle.classes.values());

        if self.pipeline.disabled_models.current().contains(&kind) {
            ModelStatus::Disabled
        } else if !(0..self.pipeline.shards).all(is_up) {
            ModelStatus::Down
        } else if self.breakers(kind).flatten().any(|breaker| breaker.state == BreakerState::Open) {
            ModelStatus::BreakerOpen
        } else if classes.any(|models| models.model(kind).is_some()) {
            ModelStatus::Available
        } else {
            ModelStatus::Untrained
        }
    }

    /// Returns the status of a detector that follows whole sites, and runs once per node.
    fn voter_status(&self, kind: DetectorKind) -> ModelStatus {
        let path = format!("node/detection/detectors/{}", kind.name());
        let findings = self.directory().read::<FindingsStatus>("node/detection/threats");

        if self.pipeline.disabled_models.current().contains(&kind) {
            ModelStatus::Disabled
        } else if self.directory().status(&path) != Some(LifecycleStatus::Up) {
            ModelStatus::Down
        } else if kind.is_pretrained()
            || findings.is_some_and(|(status, _)| status.windows.trained_sites > 0)
        {
            ModelStatus::Available
        } else {
            ModelStatus::Untrained
        }
    }

    fn breaker_health(
        &self,
        kind: DetectorKind,
        shard: usize,
        breaker: Option<&BreakerMetrics>,
    ) -> BreakerHealth {
        let clock = &self.pipeline.clock;
        let age = breaker
            .and_then(|breaker| breaker.last_failure)
            .map(|at| clock.now().saturating_sub(at));

        BreakerHealth {
            model: kind.name(),
            shard,
            state: breaker.map_or(BreakerState::Closed, |breaker| breaker.state),
            failure_rate: breaker.map_or(0.0, |breaker| breaker.failure_rate),
            response_time: breaker.map_or(0.0, |breaker| breaker.mean_response.as_secs_f64() * 1e3),
            last_failure: age
                .map(|age| formatting::time(clock.wall().plus_secs(-age.as_secs_f64()))),
        }
    }
}

impl Reporter for DataPath {
    fn warnings(&self) -> Vec<String> {
        let Some(running) = self.running.get() else { return Vec::new() };
        let mut warnings = Vec::new();

        if running.ingest.view.is_detached() {
            warnings.push(DETACHED.to_owned());
        }

        let disabled = running.pipeline.disabled_models.current();
        let names: Vec<&str> = disabled.iter().map(|kind| kind.name()).collect();
        if !names.is_empty() {
            let names = names.join(", ");
            warnings.push(format!("models are turned off: {names}; see `watchfire cluster ml`"));
        }

        warnings.extend(lock(&running.ingest.local.engine.proposals).iter().cloned());

        let tables = running.pipeline.rules.current().context.current();
        let networks = running.pipeline.internal_networks.current();
        warnings.extend(self.stats.relay_warnings(|relays| relays.warning(&tables, &networks)));
        warnings
    }

    fn metrics(&self, out: &mut Metrics) {
        let Some(running) = self.running.get() else { return };
        let counts = running.directory().read::<FindingsStatus>("node/detection/threats");
        let counts = counts.map(|(status, _)| *status).unwrap_or_default();
        out.one(counter("events_total", "Events analyzed."), counts.events as f64);

        let preferred = running.ingest.local.engine.high_priority_total.load(Ordering::Relaxed);
        let help = "Requests of high-priority senders that were queued for analysis on this node.";
        out.one(counter("high_priority_requests_total", help), preferred as f64);

        let repeats = running.ingest.local.engine.repeats.load(Ordering::Relaxed);
        let help = "Events skipped because an earlier request delivered the same record.";
        out.one(counter("events_repeated_total", help), repeats as f64);
        let help = "Events classified as malicious.";
        out.one(counter("attacks_total", help), counts.flagged as f64);

        let help = "Whether the node's region is cut off from the quorum and continues on its own.";
        out.one(gauge("detached", help), f64::from(running.ingest.view.is_detached()));

        let tripped = DetectorKind::PER_EVENT.map(|kind| {
            let tripped = running
                .breakers(kind)
                .flatten()
                .filter(|breaker| breaker.state != BreakerState::Closed);
            ([("detector", kind.name())], tripped.count() as f64)
        });
        let help = "Shards (entity partitions) that skip this detector after failures or timeouts.";
        out.add(gauge("detector_shards_out", help), tripped);

        let help = "Time that a model takes to score one batch of events.";
        out.histograms("model_inference_seconds", help, &running.directory().timings().inference);
        let help =
            "Time from the arrival of events at their owner until their findings are stored.";
        out.histograms("ingest_to_finding_seconds", help, &running.writer.finding_latency);
    }

    fn health(&self, out: &mut HealthDetails) {
        let Some(running) = self.running.get() else {
            let status = LifecycleStatus::Starting;
            out.impaired_actors.push(ImpairedActor { path: "node".into(), status, required: true });
            return;
        };

        let models = DetectorKind::PER_EVENT.map(|kind| (kind, running.model_status(kind)));
        let voters = DetectorKind::PER_WINDOW.into_iter().chain(DetectorKind::PRETRAINED);
        let voters = voters.map(|kind| (kind, running.voter_status(kind)));
        for (kind, status) in models.into_iter().chain(voters) {
            let available = status == ModelStatus::Available;
            out.models.push(ModelHealth { name: kind.name(), available, status });
        }

        for kind in DetectorKind::PER_EVENT {
            for (shard, breaker) in running.breakers(kind).enumerate() {
                out.circuit_breakers.push(running.breaker_health(kind, shard, breaker.as_ref()));
            }
        }

        for actor in running.directory().list() {
            // Starting is no impairment: the actors of playbook runs and notification channels
            // start during normal operation.
            if matches!(actor.status, LifecycleStatus::Up | LifecycleStatus::Starting) {
                continue;
            }
            let required = is_required(&actor.path);
            let status = actor.status;
            out.impaired_actors.push(ImpairedActor { path: actor.path, status, required });
        }
    }

    fn stalls(&self) -> Vec<Stall> {
        self.running.get().map(RunningState::stalls).unwrap_or_default()
    }

    /// Reports unfinished work, for a client that waits until the cluster is idle.
    fn backlog(&self, out: &mut Backlog) {
        let Some(running) = self.running.get() else {
            return out.starting.push("detection is starting".into());
        };

        let requests = self.appends.in_use();
        out.add_queue("requests with logs in progress", requests);
        out.add_queue("batches under analysis", running.writer.unfinished_jobs());

        for actor in running.directory().list() {
            if matches!(actor.status, LifecycleStatus::Starting | LifecycleStatus::Restarting) {
                out.starting.push(format!("{} is {}", actor.path, actor.status.name()));
            }
            // The depth includes the message being handled, which is often a timer's tick or a
            // long poll. Subsystems for which that one matters report it themselves.
            let waiting = actor.mailbox.map_or(0, |mailbox| mailbox.depth.saturating_sub(1));
            out.add_queue(&format!("messages waiting for {}", actor.path), waiting);
        }
    }
}
