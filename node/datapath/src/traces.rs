//! OpenTelemetry spans for events: ingested at one node, analyzed at another, published on all.
//!
//! A trace follows the events of one message to their owner. Its ID is derived from the source name
//! and end offset. Every node knows both, so no trace context travels with the events, and the wire
//! format stays compatible with earlier releases.

use crate::adapters::collector::Collector;
use actors::losses::Losses;
use actors::ports::Clock;
use coordination::findings::ReplicatedFinding;
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::{Text, Timestamp};
use opentelemetry::trace::{
    SpanContext, SpanId, SpanKind, Status, TraceFlags, TraceId, TraceState,
};
use opentelemetry::{InstrumentationScope, KeyValue};
use opentelemetry_sdk::trace::{SpanData, SpanEvents, SpanLinks};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

/// The `[traces]` section of a node's configuration.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TracesConfig {
    /// The URL of an OTLP/HTTP collector, such as `http://127.0.0.1:4318`.
    pub endpoint: String,
    /// The sampling ratio, from 0 to 1 (the default). Equal ratios sample the same traces.
    #[serde(default = "default_share")]
    pub share: f64,
}

fn default_share() -> f64 {
    1.0
}

impl TracesConfig {
    /// Validates the settings without contacting the collector.
    pub fn check(&self) -> Result<(), String> {
        let rest =
            ["http://", "https://"].iter().find_map(|scheme| self.endpoint.strip_prefix(scheme));
        if rest.is_none_or(str::is_empty) {
            return Err(format!("invalid URL {:?}: expected http://HOST:4318", self.endpoint));
        }
        if !(0.0..=1.0).contains(&self.share) {
            return Err(format!("`share` (sampling ratio) must be 0 to 1, not {}", self.share));
        }
        Ok(())
    }
}

/// A traced stage of event processing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TraceStage {
    /// A node received the events and had them analyzed.
    Ingest,
    /// Their owner analyzed them, with the requested durability.
    Analyze,
    /// A node published the resulting change of a finding to its subscribers.
    Publish,
}

impl TraceStage {
    const fn name(self) -> &'static str {
        match self {
            Self::Ingest => "ingest",
            Self::Analyze => "judge",
            Self::Publish => "tell",
        }
    }
}

/// Identifies a trace by the hash of the source name and the events' end offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TraceKey(u64, u64);

impl TraceKey {
    pub fn new(log: &Text, end: u64) -> Self {
        Self(hash_bytes(log.as_bytes()), end)
    }

    fn trace(self) -> u128 {
        let high = mix64(self.0 ^ mix64(self.1));
        u128::from(high) << 64 | u128::from(mix64(high ^ self.0) | 1)
    }

    /// Returns the ID of the root span, which every node can derive.
    fn root(self) -> u64 {
        mix64(self.trace() as u64) | 1
    }
}

/// Emits spans, if tracing is configured.
#[derive(Clone, Default)]
pub struct Tracer(Option<Arc<SpanSender>>);

struct SpanSender {
    collector: Collector,
    /// A trace is sampled if the upper half of its ID is at most this.
    sample_threshold: u64,
    clock: Arc<dyn Clock>,
    /// Distinguishes this node's span IDs from those of others.
    node: u64,
    scope: InstrumentationScope,
}

impl Tracer {
    pub fn new(
        settings: &TracesConfig,
        node: &str,
        region: &str,
        clock: Arc<dyn Clock>,
        losses: Losses,
    ) -> Self {
        Self(Some(Arc::new(SpanSender {
            collector: Collector::new(&settings.endpoint, node, region, losses),
            sample_threshold: (settings.share * u64::MAX as f64) as u64,
            clock,
            node: hash_bytes(node.as_bytes()),
            scope: InstrumentationScope::builder("watchfire").build(),
        })))
    }

    /// Returns the start time for a span, if tracing is enabled.
    pub fn start(&self) -> Option<Timestamp> {
        self.0.as_ref().map(|sender| sender.clock.wall())
    }

    /// Ends a span. `error` is the reason if the stage failed.
    pub fn end(
        &self,
        started: Option<Timestamp>,
        step: TraceStage,
        key: TraceKey,
        events: u64,
        error: Option<&str>,
    ) {
        let Some(sender) = self.0.as_ref().filter(|sender| sender.is_sampled(key)) else { return };
        let ended = sender.clock.wall();
        let status = error.map_or(Status::Unset, |error| Status::error(error.to_owned()));
        let times = (started.unwrap_or(ended), ended);
        let attributes = vec![KeyValue::new("events", events as i64)];
        sender.send((step, 0), key, times, attributes, status);
    }

    pub fn findings_changed(&self, records: &[ReplicatedFinding]) {
        let Some(sender) = &self.0 else { return };
        for record in records {
            // Attribute it to the source with the greatest offset.
            let Some(count) = record.counts().iter().max_by_key(|count| count.offset) else {
                continue;
            };
            let key = TraceKey(count.source, count.offset);
            if !sender.is_sampled(key) {
                continue;
            }
            let id = record.id.to_string();
            let finding = hash_bytes(id.as_bytes());
            let attributes = vec![
                KeyValue::new("finding.id", id),
                KeyValue::new("finding.class", record.class.name()),
            ];
            let now = sender.clock.wall();
            sender.send((TraceStage::Publish, finding), key, (now, now), attributes, Status::Unset);
        }
    }
}

impl SpanSender {
    fn is_sampled(&self, key: TraceKey) -> bool {
        (key.trace() >> 64) as u64 <= self.sample_threshold
    }

    /// Exports a span. `discriminator` distinguishes spans of the same stage.
    fn send(
        &self,
        (step, discriminator): (TraceStage, u64),
        key: TraceKey,
        (started, ended): (Timestamp, Timestamp),
        attributes: Vec<KeyValue>,
        status: Status,
    ) {
        let trace = TraceId::from(key.trace());
        let (flags, state) = (TraceFlags::SAMPLED, TraceState::default());
        let root = key.root();
        let is_root = step == TraceStage::Ingest;
        let child = mix64(root ^ mix64(self.node ^ discriminator) ^ step as u64) | 1;
        let (span, parent) = if is_root { (root, SpanId::INVALID) } else { (child, root.into()) };
        self.collector.send(SpanData {
            span_context: SpanContext::new(trace, span.into(), flags, false, state),
            parent_span_id: parent,
            parent_span_is_remote: !is_root,
            span_kind: if is_root { SpanKind::Server } else { SpanKind::Internal },
            name: step.name().into(),
            start_time: time(started.min(ended)),
            end_time: time(ended),
            attributes,
            dropped_attributes_count: 0,
            events: SpanEvents::default(),
            links: SpanLinks::default(),
            status,
            instrumentation_scope: self.scope.clone(),
        });
    }
}

fn time(at: Timestamp) -> SystemTime {
    // Clamp times before 1970.
    SystemTime::UNIX_EPOCH + Duration::from_micros(at.micros().max(0).unsigned_abs())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trace_id_depends_only_on_source_and_offset() {
        let one = TraceKey::new(&"a.log".into(), 900);
        assert_eq!(one.trace(), TraceKey(hash_bytes(b"a.log"), 900).trace());
        assert_ne!(one.trace(), TraceKey::new(&"a.log".into(), 901).trace());
        assert_ne!(one.trace(), TraceKey::new(&"b.log".into(), 900).trace());
    }

    #[test]
    fn invalid_settings_are_rejected() {
        let check =
            |endpoint: &str, share| TracesConfig { endpoint: endpoint.into(), share }.check();
        assert_eq!(check("http://127.0.0.1:4318", 0.1), Ok(()));
        for (endpoint, share) in [("127.0.0.1:4318", 1.0), ("http://", 1.0), ("http://a", 1.5)] {
            assert!(check(endpoint, share).is_err(), "{endpoint} {share}");
        }
    }
}
