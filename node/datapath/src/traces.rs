//! OpenTelemetry spans for the path of events: ingested at one node, analyzed at another and
//! published as a finding on all.
//!
//! A trace follows the events of one message to their owner. Its ID is derived from the source name
//! and end offset. Every node knows both, so no trace context travels with the events, and the wire
//! format stays compatible with earlier releases.

use crate::adapters::collector::Collector;
use actors::losses::Losses;
use actors::ports::Clock;
use opentelemetry::trace::{
    SpanContext, SpanId, SpanKind, Status, TraceFlags, TraceId, TraceState,
};
use opentelemetry::{InstrumentationScope, KeyValue};
use opentelemetry_sdk::trace::{SpanData, SpanEvents, SpanLinks};
use regions::threats::Record;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use threat::entity::hash_bytes;
use threat::entropy::mix64;
use threat::{Text, Timestamp};

/// The `[traces]` section of a node's configuration.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// The URL of an OTLP/HTTP collector, such as `http://127.0.0.1:4318`.
    pub endpoint: String,
    /// The sampling ratio. Nodes with the same ratio sample the same traces.
    #[serde(default = "all")]
    pub share: f64,
}

fn all() -> f64 {
    1.0
}

impl Settings {
    /// Validates the settings without contacting the collector.
    ///
    /// # Errors
    /// Returns a description of the invalid value.
    pub fn check(&self) -> Result<(), String> {
        let rest = ["http://", "https://"].iter().find_map(|way| self.endpoint.strip_prefix(way));
        if rest.is_none_or(str::is_empty) {
            return Err(format!("{:?} is no URL such as http://127.0.0.1:4318", self.endpoint));
        }
        if !(0.0..=1.0).contains(&self.share) {
            return Err(format!("a share of {}: it is between 0 and 1", self.share));
        }
        Ok(())
    }
}

/// A traced stage of event processing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// A node received the events and had them analyzed.
    Ingest,
    /// Their owner analyzed them, with the requested durability.
    Judge,
    /// A node published the resulting change of a finding to its subscribers.
    Tell,
}

impl Step {
    const fn name(self) -> &'static str {
        match self {
            Self::Ingest => "ingest",
            Self::Judge => "judge",
            Self::Tell => "tell",
        }
    }
}

/// Identifies a trace by the hash of the source name and the events' end offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Followed(u64, u64);

impl Followed {
    pub fn of(log: &Text, end: u64) -> Self {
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
pub struct Traces(Option<Arc<Sending>>);

struct Sending {
    collector: Collector,
    /// A trace is sampled if the upper half of its ID is at most this.
    up_to: u64,
    clock: Arc<dyn Clock>,
    /// Distinguishes this node's span IDs from those of others.
    node: u64,
    scope: InstrumentationScope,
}

impl Traces {
    /// Creates a node's tracer for the configured collector.
    pub fn to(
        settings: &Settings,
        node: &str,
        region: &str,
        clock: Arc<dyn Clock>,
        losses: Losses,
    ) -> Self {
        Self(Some(Arc::new(Sending {
            collector: Collector::new(&settings.endpoint, node, region, losses),
            up_to: (settings.share * u64::MAX as f64) as u64,
            clock,
            node: hash_bytes(node.as_bytes()),
            scope: InstrumentationScope::builder("watchfire").build(),
        })))
    }

    /// Returns the start time for a span, if tracing is enabled.
    pub fn begin(&self) -> Option<Timestamp> {
        self.0.as_ref().map(|sending| sending.clock.wall())
    }

    /// Ends a span. `error` is the reason if the stage failed.
    pub fn end(
        &self,
        begun: Option<Timestamp>,
        step: Step,
        followed: Followed,
        events: u64,
        why: Option<&str>,
    ) {
        let Some(sending) = self.0.as_ref().filter(|sending| sending.sends(followed)) else {
            return;
        };
        let ended = sending.clock.wall();
        let status = why.map_or(Status::Unset, |why| Status::error(why.to_owned()));
        let times = (begun.unwrap_or(ended), ended);
        let counted = vec![KeyValue::new("events", events as i64)];
        sending.send((step, 0), followed, times, counted, status);
    }

    /// Emits a span for each changed finding.
    pub fn told(&self, records: &[Record]) {
        let Some(sending) = &self.0 else { return };
        for record in records {
            // Attribute it to the source with the greatest offset.
            let Some(count) = record.counts().iter().max_by_key(|count| count.offset) else {
                continue;
            };
            let followed = Followed(count.source, count.offset);
            if !sending.sends(followed) {
                continue;
            }
            let id = record.id.to_string();
            let finding = hash_bytes(id.as_bytes());
            let about = vec![
                KeyValue::new("finding.id", id),
                KeyValue::new("finding.class", record.class.name()),
            ];
            let now = sending.clock.wall();
            sending.send((Step::Tell, finding), followed, (now, now), about, Status::Unset);
        }
    }
}

impl Sending {
    fn sends(&self, followed: Followed) -> bool {
        (followed.trace() >> 64) as u64 <= self.up_to
    }

    /// Exports a span. `discriminator` distinguishes spans of the same stage.
    fn send(
        &self,
        (step, which): (Step, u64),
        followed: Followed,
        (begun, ended): (Timestamp, Timestamp),
        attributes: Vec<KeyValue>,
        status: Status,
    ) {
        let trace = TraceId::from(followed.trace());
        let (flags, state) = (TraceFlags::SAMPLED, TraceState::default());
        let root = followed.root();
        let (span, parent) = match step {
            Step::Ingest => (root, SpanId::INVALID),
            _ => (mix64(root ^ mix64(self.node ^ which) ^ step as u64) | 1, root.into()),
        };
        self.collector.send(SpanData {
            span_context: SpanContext::new(trace, span.into(), flags, false, state),
            parent_span_id: parent,
            parent_span_is_remote: step != Step::Ingest,
            span_kind: if step == Step::Ingest { SpanKind::Server } else { SpanKind::Internal },
            name: step.name().into(),
            start_time: time(begun.min(ended)),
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
    fn all_nodes_know_a_trace_by_what_they_know_of_its_events() {
        let one = Followed::of(&"a.log".into(), 900);
        assert_eq!(one.trace(), Followed(hash_bytes(b"a.log"), 900).trace());
        assert_ne!(one.trace(), Followed::of(&"a.log".into(), 901).trace());
        assert_ne!(one.trace(), Followed::of(&"b.log".into(), 900).trace());
    }

    #[test]
    fn wrong_settings_are_told() {
        let check = |endpoint: &str, share| Settings { endpoint: endpoint.into(), share }.check();
        assert_eq!(check("http://127.0.0.1:4318", 0.1), Ok(()));
        for (endpoint, share) in [("127.0.0.1:4318", 1.0), ("http://", 1.0), ("http://a", 1.5)] {
            assert!(check(endpoint, share).is_err(), "{endpoint} {share}");
        }
    }
}
