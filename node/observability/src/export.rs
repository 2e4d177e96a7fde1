//! Exports spans to an OpenTelemetry collector.
//!
//! The subscriber is installed before the configuration is read, so its layer consults a static.
//! Until [`start`] is called, spans are disabled at their call sites.

use crate::adapters::collector::Collector;
use crate::adapters::environment::has_custom_headers;
use actors::losses::Losses;
use opentelemetry::trace::{Link, SpanKind, TraceId, TracerProvider as _};
use opentelemetry::{Context, KeyValue};
use opentelemetry_sdk::error::OTelSdkResult;
use opentelemetry_sdk::trace::{
    Sampler, SamplingResult, SdkTracerProvider, ShouldSample, Span, SpanData, SpanProcessor,
};
use serde::{Deserialize, Serialize};
use std::sync::OnceLock;
use std::time::Duration;
use tracing::Subscriber;
use tracing_subscriber::Layer;
use tracing_subscriber::filter::{LevelFilter, filter_fn};
use tracing_subscriber::registry::LookupSpan;

static EXPORT: OnceLock<Export> = OnceLock::new();

struct Export {
    collector: Collector,
    sampler: Box<dyn ShouldSample>,
}

/// The `[traces]` section of a node's configuration.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TracesConfig {
    /// The URL of an OTLP/HTTP collector, such as `http://127.0.0.1:4318`.
    pub endpoint: String,
    /// The share of the traces that start on this node to sample, from 0 to 1 (the default).
    #[serde(default = "default_share")]
    pub share: f64,
    /// Whether a collector on another machine must use HTTPS. Defaults to true if `endpoint` has a
    /// password, or `OTEL_EXPORTER_OTLP_HEADERS` is set.
    pub tls: Option<bool>,
}

fn default_share() -> f64 {
    1.0
}

/// An invalid setting in `[traces]`.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum TracesConfigError {
    #[error("invalid `endpoint`: expected http://HOST:4318")]
    Endpoint,
    #[error("`share` (sampling ratio) must be 0 to 1, not {share}")]
    Share { share: f64 },
    #[error(
        "`endpoint` must use HTTPS to protect its password or headers; set `tls = false` to send \
         them unencrypted"
    )]
    Unencrypted,
}

impl TracesConfig {
    /// Validates the settings without contacting the collector.
    pub fn check(&self) -> Result<(), TracesConfigError> {
        let rest =
            ["http://", "https://"].iter().find_map(|scheme| self.endpoint.strip_prefix(scheme));
        if rest.is_none_or(str::is_empty) {
            return Err(TracesConfigError::Endpoint);
        }

        let authority = rest.and_then(|rest| rest.split('/').next()).unwrap_or_default();
        let has_credentials = authority.contains('@') || has_custom_headers();
        if self.tls.unwrap_or(has_credentials) && !host::http::is_safe(&self.endpoint) {
            return Err(TracesConfigError::Unencrypted);
        }

        if !(0.0..=1.0).contains(&self.share) {
            return Err(TracesConfigError::Share { share: self.share });
        }
        Ok(())
    }
}

/// Enables spans and exports them. Only the first call has an effect.
pub fn start(config: &TracesConfig, node: &str, region: &str, losses: Losses) {
    EXPORT.get_or_init(|| {
        let sampler = Sampler::parent_based(Sampler::TraceIdRatioBased(config.share));
        let collector = Collector::new(&config.endpoint, node, region, losses);
        Export { collector, sampler: Box::new(sampler) }
    });
    // `tracing` has cached that these spans are disabled, and must consult the filter again.
    tracing::callsite::rebuild_interest_cache();
}

/// Exports the remaining spans before the process exits.
pub fn shutdown() {
    if let Some(export) = EXPORT.get() {
        export.collector.shutdown();
    }
}

pub(crate) fn layer<S: Subscriber + for<'a> LookupSpan<'a>>() -> impl Layer<S> {
    let provider = SdkTracerProvider::builder()
        .with_sampler(Configured)
        .with_span_processor(Configured)
        .build();
    let is_exported = |metadata: &tracing::Metadata<'_>| {
        metadata.is_span() && metadata.target() == cluster::trace::TARGET && EXPORT.get().is_some()
    };

    tracing_opentelemetry::layer()
        .with_tracer(provider.tracer("watchfire"))
        .with_location(false)
        .with_threads(false)
        .with_target(false)
        .with_tracked_inactivity(false)
        .with_filter(filter_fn(is_exported).with_max_level_hint(LevelFilter::INFO))
}

/// Delegates to the sampler and collector of [`EXPORT`].
#[derive(Clone, Debug)]
struct Configured;

impl ShouldSample for Configured {
    fn should_sample(
        &self,
        parent: Option<&Context>,
        trace: TraceId,
        name: &str,
        kind: &SpanKind,
        attributes: &[KeyValue],
        links: &[Link],
    ) -> SamplingResult {
        let sampler: &dyn ShouldSample = match EXPORT.get() {
            Some(export) => &*export.sampler,
            None => &Sampler::AlwaysOff,
        };
        sampler.should_sample(parent, trace, name, kind, attributes, links)
    }
}

impl SpanProcessor for Configured {
    fn on_start(&self, _: &mut Span, _: &Context) {}

    fn on_end(&self, span: SpanData) {
        if let Some(export) = EXPORT.get()
            && span.span_context.is_sampled()
        {
            export.collector.send(span);
        }
    }

    // This and the next hook do nothing, because `shutdown` above flushes the collector directly.
    fn force_flush(&self) -> OTelSdkResult {
        Ok(())
    }

    fn shutdown_with_timeout(&self, _: Duration) -> OTelSdkResult {
        Ok(())
    }
}
