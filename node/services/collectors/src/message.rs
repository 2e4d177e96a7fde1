//! The requests and responses about collectors.

use crate::config::CollectorConfig;
use cluster::rpc::JsonMessage;
use domain::Timestamp;
use formatting::{duration, time};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A request to any node.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum CollectorRequest {
    List,
    /// Tests the named collector, if this node runs it.
    Test(String),
}

/// The response to a [`CollectorRequest`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum CollectorResponse {
    Collectors(Vec<CollectorView>),
    Tested(Vec<LogCheck>),
    NotOwner,
}

impl JsonMessage for CollectorRequest {}
impl JsonMessage for CollectorResponse {}

/// The result of testing one log.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct LogCheck {
    /// The log's name.
    pub log: String,
    /// The reason why it cannot be read, with the remedy.
    pub problem: Option<String>,
}

/// Describes the problems of some logs. Those with the same problem are named together.
pub fn describe_problems<'a>(logs: impl Iterator<Item = (&'a str, &'a str)>) -> Vec<String> {
    let mut groups: Vec<(Vec<&str>, &str)> = Vec::new();
    for (log, problem) in logs {
        match groups.iter_mut().find(|(_, known)| *known == problem) {
            Some((names, _)) => names.push(log),
            None => groups.push((vec![log], problem)),
        }
    }

    let describe = |(names, problem): &(Vec<&str>, &str)| {
        let noun = if names.len() == 1 { "log" } else { "logs" };
        format!("the {noun} `{}`: {problem}", names.join("`, `"))
    };
    groups.iter().map(describe).collect()
}

impl LogCheck {
    pub fn problems(checks: &[Self]) -> Vec<String> {
        describe_problems(
            checks.iter().filter_map(|own| Some((&*own.log, own.problem.as_deref()?))),
        )
    }
}

/// The state of one log.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct LogStatus {
    /// The log's name.
    pub log: String,
    /// The time up to which it has been read, in RFC 3339.
    pub read_until: String,
    /// The seconds since that time.
    pub lag_secs: u64,
    /// The reason why the last attempt has failed.
    pub problem: Option<String>,
}

impl LogStatus {
    pub(crate) fn new(log: &str, position: Timestamp, problem: Option<String>) -> Self {
        let lag_secs = host::clock::wall().since(position).max(0.0) as u64;
        Self { log: log.to_owned(), read_until: time(position), lag_secs, problem }
    }
}

/// A collector without its secrets.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct CollectorView {
    /// The collector's name.
    pub name: String,
    /// The kind of service, such as `okta`.
    pub kind: String,
    /// The tenant, organization or queue that is read.
    pub account: String,
    /// The site that analyzes the records.
    pub site: Option<String>,
    /// The node that runs the collector, if one has answered.
    pub node: Option<String>,
    /// The lag of the log that is furthest behind, in seconds.
    pub lag_secs: Option<u64>,
    /// The state of each log.
    pub logs: Vec<LogStatus>,
    /// The problems that need attention.
    pub warnings: Vec<String>,
}

impl CollectorView {
    pub(crate) fn new(config: &CollectorConfig, site: Option<String>) -> Self {
        let service = &config.spec.service;
        let name = config.name.clone();
        let kind = service.kind().name.to_owned();
        Self { name, kind, account: service.account(), site, ..Self::default() }
    }

    /// Describes the lag for a table.
    pub fn lag(&self) -> String {
        match self.lag_secs {
            None => "starting or not running".into(),
            Some(secs @ ..60) => format!("{secs} s"),
            Some(secs) => duration(secs as f64),
        }
    }
}
