//! The node's Prometheus metrics. They follow Prometheus conventions: base units, and no labels of
//! unbounded cardinality.

use super::Shared;
use super::problem::Problem;
use crate::adapters::audit::AuditFile;
use admin::Findings;
use admin::actor_admin::message::{ActorView, HealthView, judged};
use axum::extract::State;
use axum::http::HeaderName;
use axum::http::header::CONTENT_TYPE;
use cluster::control::NodeStatus;
use cluster::replication::Query;
use host::usage::{memory_mib, processor_time};
use monitor::Metrics;
use pipeline::findings::view::level;
use serde_json::Value;
use std::sync::Arc;
use threat::{DetectorKind, Severity, Timestamp};

/// The content type of the Prometheus text format.
const TEXT: &str = "text/plain; version=0.0.4";

fn write_node(out: &mut Metrics, status: &NodeStatus, (serving, durable): (bool, bool)) {
    let version =
        [("version", host::VERSION), ("node", &*status.name), ("region", &*status.region)];
    out.add(("info", "gauge", "What runs here."), [(&version[..], 1.0)]);
    let light = f64::from;
    out.one(("serving", "gauge", "Whether the node answers."), light(u8::from(serving)));
    let help = "Whether a majority keeps what the node is told.";
    out.one(("durable", "gauge", help), light(u8::from(durable)));
    let leads = status.leader == Some(status.id);
    out.one(("raft_is_leader", "gauge", "Whether the node leads."), light(u8::from(leads)));
    let help = "The latest term of the control log.";
    out.one(("raft_term", "gauge", help), status.term as f64);
    let help = "The last applied entry of the control log.";
    out.one(("raft_applied_index", "gauge", help), status.applied as f64);
    let help = "The last entry of the control log that the node has.";
    out.one(("raft_last_log_index", "gauge", help), status.last_log as f64);
    let help = "Connections that were refused, of strangers and of members.";
    let refused = status.connections.refused as f64;
    out.one(("connections_refused_total", "counter", help), refused);
    let threats = &status.threats;
    out.one(("threats", "gauge", "Threats that the node knows."), threats.records as f64);
    let help = "Threats for which there was no room.";
    out.one(("threats_turned_away_total", "counter", help), threats.turned_away as f64);
    let help = "Closed findings that were removed after their retention period.";
    out.one(("findings_expired_total", "counter", help), threats.collected as f64);
    let help = "Changes of threats that other nodes lack.";
    out.one(("threats_untold", "gauge", help), threats.untold as f64);
    let name = |id: &u64| status.members.get(id).map_or("?", |member| &*member.name);
    let peers: Vec<_> =
        threats.peers.iter().map(|(id, peer)| ([("peer", name(id))], peer)).collect();
    let equal = peers.iter().map(|(label, peer)| (&label[..], light(u8::from(peer.equal))));
    out.add(("threats_equal", "gauge", "Whether a peer knew the same threats."), equal);
}

/// Adds the counts of open findings, which are the same on all nodes.
fn write_open(out: &mut Metrics, open: &[(String, u64)]) {
    let labels: Vec<_> =
        open.iter().map(|(severity, count)| ([("severity", &**severity)], *count)).collect();
    let open = labels.iter().map(|(label, count)| (&label[..], *count as f64));
    let help = "Threats that are not closed; all nodes count the same.";
    out.add(("threats_open", "gauge", help), open);
}

/// Adds the number of health warnings and the certificate expiry time.
fn write_health(out: &mut Metrics, health: &HealthView, now: Timestamp) {
    let help = "What will hurt the node before long: `watchfire cluster status` says what.";
    out.one(("warnings", "gauge", help), health.warnings.len() as f64);
    if let Some(left) = health.certificate_secs {
        let help = "When the node's certificate ends.";
        let end = now.secs() as f64 + left as f64;
        out.one(("certificate_expiry_timestamp_seconds", "gauge", help), end);
    }
}

/// Adds, for each detector, the number of shards on which its circuit breaker is not closed.
fn write_detectors(out: &mut Metrics, actors: &[ActorView]) {
    let ensembles = actors.iter().filter(|actor| actor.path.ends_with("/ensemble"));
    let states: Vec<Value> =
        ensembles.filter_map(|actor| serde_json::from_str(actor.state.as_deref()?).ok()).collect();
    // A breaker exists only after its detector's first call.
    let is_out = |state: &&Value, detector: &str| {
        state["breakers"][detector]["state"].as_str().is_some_and(|state| state != "closed")
    };
    let shards = DetectorKind::ALL.map(|kind| {
        let out = states.iter().filter(|state| is_out(state, kind.name())).count();
        ([("detector", kind.name())], out as f64)
    });
    let shards = shards.iter().map(|(label, out)| (&label[..], *out));
    let help = "Shards that go on without a detector, since it failed or was slow.";
    out.add(("detector_shards_out", "gauge", help), shards);
}

fn write_actors(out: &mut Metrics, actors: &[ActorView]) {
    let labels: Vec<_> = actors.iter().map(|actor| ([("actor", &*actor.path)], actor)).collect();
    let all = |value: fn(&ActorView) -> Option<f64>| {
        labels.iter().filter_map(move |(label, actor)| Some((&label[..], value(actor)?)))
    };
    let up = all(|actor| Some(f64::from(u8::from(actor.status.name() == "up"))));
    out.add(("actor_up", "gauge", "Whether an actor is up."), up);
    let restarts = all(|actor| Some(actor.restarts as f64));
    out.add(("actor_restarts_total", "counter", "Times it was started again."), restarts);
    let waiting = all(|actor| Some(actor.mailbox?.depth as f64));
    out.add(("actor_mailbox_messages", "gauge", "Messages that wait for it."), waiting);
    let handled = all(|actor| Some(actor.mailbox?.handled as f64));
    out.add(("actor_messages_total", "counter", "Messages that it handled."), handled);
    let help = "Seconds that a message took of late, on average.";
    let time = all(|actor| Some(actor.mailbox?.handling_ms / 1_000.0));
    out.add(("actor_handling_seconds", "gauge", help), time);
}

impl Shared {
    /// Returns the number of open findings per severity.
    async fn open_threats(&self) -> Result<Vec<(String, u64)>, Problem> {
        let (mut all, mut graver) = (Vec::new(), 0);
        for severity in Severity::ALL.into_iter().rev() {
            let query = Query { open: true, severity: Some(severity), most: 0, ..Query::default() };
            let matching = self.findings.threats(query).await?.matching;
            // Findings may change between two queries.
            all.push((level(severity), matching.saturating_sub(graver)));
            graver = matching;
        }
        Ok(all)
    }
}

/// Get Prometheus metrics
///
/// Returns this node's metrics in the Prometheus text format.
#[utoipa::path(
    get,
    path = "/metrics",
    tag = "node",
    responses((status = 200, description = "What it counts.", body = String,
               content_type = "text/plain")),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn read_metrics(
    State(api): State<Arc<Shared>>,
) -> Result<([(HeaderName, &'static str); 1], String), Problem> {
    let mut text = Metrics::default();
    if let (Some(status), Findings::Cluster(cluster, here)) =
        (api.agreement.status(), &api.findings)
    {
        write_node(&mut text, &status, api.agreement.lights());
        write_open(&mut text, &api.open_threats().await?);
        let (owned, ownerless) = api.agreement.read(|log| {
            let count = |owner| log.workloads().all().values().filter(|w| w.owner == owner).count();
            (count(Some(status.id)), count(None))
        })?;
        text.one(("workloads_owned", "gauge", "Workloads of this node."), owned as f64);
        text.one(("workloads_ownerless", "gauge", "Workloads of no node."), ownerless as f64);
        if let Ok(health) = here.health().await {
            write_health(&mut text, &health, api.clock.wall());
        }
        let own = cluster.actors(Some(&status.name), true).await?;
        for node in own {
            if let Some((events, attacks)) = judged(&node) {
                text.one(("events_total", "counter", "Events that were judged."), events as f64);
                let help = "Events that were judged to be threats.";
                text.one(("attacks_total", "counter", help), attacks as f64);
            }
            let actors = node.actors.as_deref().unwrap_or_default();
            write_actors(&mut text, actors);
            write_detectors(&mut text, actors);
        }
    }
    if let Some(silent) = api.agreement.staleness() {
        let help = "Time since the member was heard that is silent longest.";
        text.one(("silence_seconds", "gauge", help), silent as f64 / 1_000.0);
    }
    if let Some(room) = api.kept_audit.as_ref().and_then(AuditFile::room) {
        let help = "Free room on the disk of the node's state.";
        text.one(("disk_free_bytes", "gauge", help), room as f64);
    }
    let help = "Streams of events that are open.";
    text.one(("api_streams", "gauge", help), api.hub.open() as f64);
    let help = "Memory that is resident.";
    text.one(("memory_bytes", "gauge", help), memory_mib() * 1_048_576.0);
    let help = "Processor time that was used.";
    text.one(("cpu_seconds_total", "counter", help), processor_time().as_secs_f64());
    api.monitor.metrics(&mut text);
    Ok(([(CONTENT_TYPE, TEXT)], text.finish()))
}
