//! The environment variables that the OpenTelemetry exporter reads by itself.

/// Returns whether the exporter will add headers to its requests, which usually hold a token.
pub fn has_custom_headers() -> bool {
    let variables = ["OTEL_EXPORTER_OTLP_HEADERS", "OTEL_EXPORTER_OTLP_TRACES_HEADERS"];
    variables.into_iter().filter_map(std::env::var_os).any(|headers| !headers.is_empty())
}
