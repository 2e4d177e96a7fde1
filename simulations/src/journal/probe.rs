//! The observations of the `availability` workload.

use crate::plan::Micros;
use serde::Serialize;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Service {
    Ingest,
    Search,
    Api,
    /// The way from an attack's record to its webhook.
    Notification,
}

/// One use of a service, recorded at its start.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Probe {
    pub service: Service,
    /// The time until it succeeded, or until the client gave up.
    pub took: Micros,
    pub error: Option<String>,
}

/// The largest usage of any node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Resources {
    pub memory_bytes: u64,
    pub disk_bytes: u64,
    pub threads: u64,
}
