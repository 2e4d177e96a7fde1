//! W3C trace context, and its connection to `tracing` spans.
//!
//! Spans with the target [`TARGET`] are exported, if the node has an exporter. Otherwise they are
//! disabled, and no context exists.

use opentelemetry::Context;
use opentelemetry::trace::{
    SpanContext, SpanId, Status, TraceContextExt as _, TraceFlags, TraceId, TraceState,
};
use serde::{Deserialize, Serialize};
use std::fmt;
use tracing::Span;
use tracing_opentelemetry::OpenTelemetrySpanExt as _;

/// The target of the spans that are exported.
pub const TARGET: &str = "watchfire::trace";

/// The name of the HTTP header that carries a [`TraceContext`].
pub const HEADER: &str = "traceparent";

/// The length of a `traceparent` of version 0.
pub(crate) const TRACEPARENT_BYTES: usize = 55;

/// The version that the W3C specification forbids.
const INVALID_VERSION: u128 = 0xff;

const SAMPLED_FLAG: u128 = 1;

/// Parses exactly this many lowercase hex digits.
fn parse_hex(field: &str, digits: usize) -> Option<u128> {
    let is_hex = |digit| matches!(digit, '0'..='9' | 'a'..='f');
    if field.len() != digits || !field.chars().all(is_hex) {
        return None;
    }
    u128::from_str_radix(field, 16).ok()
}

/// The identity of a span, which lets work elsewhere join its trace. Displays as a `traceparent`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TraceContext {
    trace: [u8; 16],
    span: [u8; 8],
    pub is_sampled: bool,
}

impl TraceContext {
    /// Returns the context of the innermost exported span that this task has entered.
    pub fn current() -> Option<Self> {
        Context::map_current(Self::from_context)
    }

    pub fn from_span(span: &Span) -> Option<Self> {
        Self::from_context(&span.context())
    }

    fn from_context(context: &Context) -> Option<Self> {
        let span = context.span();
        let id = span.span_context();
        id.is_valid().then(|| Self {
            trace: id.trace_id().to_bytes(),
            span: id.span_id().to_bytes(),
            is_sampled: id.is_sampled(),
        })
    }

    /// Parses a `traceparent`, such as `00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01`.
    /// Later versions may append fields, which are ignored. IDs of all zeros are invalid.
    pub fn parse(text: &[u8]) -> Option<Self> {
        let mut fields = std::str::from_utf8(text).ok()?.split('-');
        let version = parse_hex(fields.next()?, 2)?;
        let trace = parse_hex(fields.next()?, 32)?;
        let span = parse_hex(fields.next()?, 16)? as u64;
        let flags = parse_hex(fields.next()?, 2)?;

        let has_excess_fields = version == 0 && fields.next().is_some();
        if version == INVALID_VERSION || has_excess_fields || trace == 0 || span == 0 {
            return None;
        }

        Some(Self {
            trace: trace.to_be_bytes(),
            span: span.to_be_bytes(),
            is_sampled: flags & SAMPLED_FLAG != 0,
        })
    }

    pub fn trace_id(&self) -> String {
        formatting::hex(&self.trace)
    }

    /// Makes `span`, which must not have been entered, a child of this context.
    pub fn adopt(&self, span: Span) -> Span {
        // This fails only if the span is disabled.
        let _ = span.set_parent(Context::new().with_remote_span_context(self.to_span_context()));
        span
    }

    /// Links `span` to this context, for work that serves several traces.
    pub fn link_from(&self, span: &Span) {
        span.add_link(self.to_span_context());
    }

    fn to_span_context(self) -> SpanContext {
        let trace = TraceId::from_bytes(self.trace);
        let span = SpanId::from_bytes(self.span);
        let flags = TraceFlags::default().with_sampled(self.is_sampled);
        // `true` marks the span as remote.
        SpanContext::new(trace, span, flags, true, TraceState::default())
    }
}

impl fmt::Display for TraceContext {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let span = formatting::hex(&self.span);
        let flags = u8::from(self.is_sampled);
        write!(f, "00-{}-{span}-{flags:02x}", self.trace_id())
    }
}

/// Creates a span only within a trace, so that routine background work starts none.
pub fn child_span(make: impl FnOnce() -> Span) -> Span {
    if TraceContext::current().is_some() { make() } else { Span::none() }
}

/// Marks `span` as failed.
pub fn record_error(span: &Span, error: impl fmt::Display) {
    if !span.is_disabled() {
        span.set_status(Status::error(error.to_string()));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const VALID: &str = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    #[test]
    fn traceparent_round_trips() {
        for text in [VALID.to_owned(), VALID.replace("-01", "-00")] {
            assert_eq!(TraceContext::parse(text.as_bytes()).unwrap().to_string(), text);
            assert_eq!(text.len(), TRACEPARENT_BYTES);
        }
        let later = format!("01{}-extra", &VALID[2..]);
        assert_eq!(TraceContext::parse(later.as_bytes()).unwrap().to_string(), VALID);
    }

    #[test]
    fn invalid_traceparent_is_ignored() {
        let invalid = [
            String::new(),
            VALID.to_uppercase(),
            format!("{VALID}-extra"),
            format!("ff{}", &VALID[2..]),
            VALID.replace("b7ad6b7169203331", "0000000000000000"),
            VALID.replace("0af7", "+af7"),
            VALID[..54].to_owned(),
        ];
        for text in invalid {
            assert_eq!(TraceContext::parse(text.as_bytes()), None, "{text}");
        }
    }
}
