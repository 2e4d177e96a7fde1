//! Exports spans to a collector by OTLP over HTTP, in batches and on a separate thread. Spans that
//! do not fit into the queue are dropped and counted, so that telemetry never delays events.

use actors::losses::{Loss, Losses};
use async_trait::async_trait;
use host::address::url_host;
use host::http;
use opentelemetry::KeyValue;
use opentelemetry_http::{Bytes, HttpClient, HttpError, Request, Response};
use opentelemetry_otlp::{SpanExporter, WithExportConfig as _, WithHttpConfig as _};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::error::OTelSdkResult;
use opentelemetry_sdk::trace::{self, BatchSpanProcessor, SpanData, SpanProcessor as _};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::sync::Semaphore;

/// The export timeout. The queue can hold the spans that a loaded node produces in this time.
const EXPORT_TIMEOUT: Duration = Duration::from_secs(10);

const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(1);

/// The queue and client through which spans reach a collector.
pub struct Collector {
    /// `None` if the exporter could not be created.
    processor: Option<BatchSpanProcessor>,
    /// The free slots of the processor's queue. The SDK does not report the spans that it drops.
    slots: Arc<Semaphore>,
    losses: Losses,
}

/// Returns the size of the processor's queue, which the SDK reads from the same variable.
fn queue_size() -> usize {
    let size = std::env::var(trace::OTEL_BSP_MAX_QUEUE_SIZE).ok();
    size.and_then(|size| size.parse().ok()).unwrap_or(trace::OTEL_BSP_MAX_QUEUE_SIZE_DEFAULT)
}

fn otlp_exporter(endpoint: &str, losses: Losses) -> Result<SpanExporter, String> {
    let url = format!("{}/v1/traces", endpoint.trim_end_matches('/'));
    let agent =
        http::ClientOptions::new(EXPORT_TIMEOUT).build().map_err(|error| error.to_string())?;
    let client = Client { agent, host: url_host(&url), failing: AtomicBool::default(), losses };
    SpanExporter::builder()
        .with_http()
        .with_http_client(client)
        .with_endpoint(url)
        .build()
        // The SDK's error quotes the URL.
        .map_err(|_| "`traces.endpoint` or an OTEL_EXPORTER_OTLP variable is invalid".to_owned())
}

impl Collector {
    /// Creates a node's exporter. Additional headers come from `OTEL_EXPORTER_OTLP_HEADERS`.
    pub fn new(endpoint: &str, node: &str, region: &str, losses: Losses) -> Self {
        let slots = Arc::new(Semaphore::new(queue_size()));
        let mut processor = match otlp_exporter(endpoint, losses.clone()) {
            Ok(inner) => {
                BatchSpanProcessor::builder(Exporter { inner, slots: Arc::clone(&slots) }).build()
            }
            Err(error) => {
                tracing::warn!(%error, "cannot create the trace exporter; tracing is disabled");
                return Self { processor: None, slots, losses };
            }
        };

        let resource = [
            KeyValue::new("service.version", env!("CARGO_PKG_VERSION")),
            KeyValue::new("service.instance.id", node.to_owned()),
            KeyValue::new("cloud.region", region.to_owned()),
        ];
        let resource = Resource::builder().with_service_name("watchfire").with_attributes(resource);
        processor.set_resource(&resource.build());
        Self { processor: Some(processor), slots, losses }
    }

    /// Queues a span for export, or counts it as dropped if the queue is full.
    pub fn send(&self, span: SpanData) {
        let Some(processor) = &self.processor else { return };
        match self.slots.try_acquire() {
            Ok(slot) => {
                // `Exporter::export` returns the slot when the span leaves the queue.
                slot.forget();
                processor.on_end(span);
            }
            Err(_) => self.losses.record(Loss::TraceSpanDropped, 1),
        }
    }

    /// Exports the queued spans and ends the export.
    pub fn shutdown(&self) {
        if let Some(processor) = &self.processor {
            // Spans that are not exported in time are lost.
            let _ = processor.shutdown_with_timeout(SHUTDOWN_TIMEOUT);
        }
    }
}

/// Frees the queue slots of each batch that the processor hands to the OTLP exporter.
#[derive(Debug)]
struct Exporter {
    inner: SpanExporter,
    slots: Arc<Semaphore>,
}

impl trace::SpanExporter for Exporter {
    async fn export(&self, batch: Vec<SpanData>) -> OTelSdkResult {
        self.slots.add_permits(batch.len());
        self.inner.export(batch).await
    }

    fn shutdown_with_timeout(&self, timeout: Duration) -> OTelSdkResult {
        self.inner.shutdown_with_timeout(timeout)
    }

    fn set_resource(&mut self, resource: &Resource) {
        self.inner.set_resource(resource);
    }
}

/// A blocking HTTP client. It runs on the batch processor's thread.
#[derive(Debug)]
struct Client {
    agent: ureq::Agent,
    /// The only part of the URL that is logged, because the rest may have a password.
    host: String,
    /// Whether the current outage has been logged.
    failing: AtomicBool,
    losses: Losses,
}

#[async_trait]
impl HttpClient for Client {
    async fn send_bytes(&self, request: Request<Bytes>) -> Result<Response<Bytes>, HttpError> {
        let (parts, body) = request.into_parts();
        let response = self.agent.run(Request::from_parts(parts, &body[..]));

        let problem = match &response {
            Ok(response) if response.status().is_success() => None,
            Ok(response) => Some(format!("HTTP status {}", response.status())),
            Err(error) => Some(http::describe_error(error)),
        };
        let is_failing = problem.is_some();
        self.losses.record(Loss::TraceExportFailed, u64::from(is_failing));
        let was_failing = self.failing.swap(is_failing, Relaxed);
        if was_failing != is_failing {
            match problem {
                Some(reason) => tracing::warn!(host = self.host, reason, "trace export failed"),
                None => tracing::info!(host = self.host, "trace export recovered"),
            }
        }

        let (parts, mut body) =
            response.map_err(|error| http::describe_error(&error))?.into_parts();
        Ok(Response::from_parts(parts, body.read_to_vec()?.into()))
    }
}
