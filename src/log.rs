//! Process logging to standard error, with UTC timestamps.

use clap::ValueEnum;
use std::io::IsTerminal as _;
use tracing_subscriber::EnvFilter;

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// Human-readable text
    Text,
    /// One JSON object per line
    Json,
}

/// Initializes logging with `filter`, unless `RUST_LOG` overrides it.
pub fn begin(filter: &str, format: Format) {
    let filter = EnvFilter::try_from_default_env().unwrap_or_else(|_| EnvFilter::new(filter));
    let lines = tracing_subscriber::fmt().with_env_filter(filter).with_writer(std::io::stderr);
    match format {
        Format::Text => {
            lines.with_target(false).with_ansi(std::io::stderr().is_terminal()).init();
        }
        Format::Json => lines.json().flatten_event(true).init(),
    }
}
