//! The interface of a scenario, and its means to reach the cluster and the journal.

use crate::http;
use crate::in_process::environment::{SetupError, api_address};
use crate::in_process::observer::Observer;
use crate::journal::JournalEvent;
use crate::plan::{Micros, Plan};
use crate::simulator::disk::Disk;
use admin::ClusterClient;
use domain::lock;
use search::SearchResponse;
use serde_json::{Value, json};
use std::sync::{Arc, Mutex};

/// The most events that one search returns.
pub const PAGE: usize = 1_000;

pub(super) trait Scenario: Sized + Send + 'static {
    /// The invariant that [`Self::outcome`] decides.
    const OUTCOME: Option<&'static str>;

    /// Runs before the first fault.
    fn set_up(cx: &Context) -> impl Future<Output = Result<Self, SetupError>> + Send;

    /// Performs one operation amid faults. It may fail, and be dropped at any point.
    fn operate(
        &mut self,
        cx: &Context,
        number: u32,
    ) -> impl Future<Output = Result<(), String>> + Send;

    /// Describes what is still missing after the faults have ended.
    fn outcome(&mut self, _cx: &Context) -> impl Future<Output = Result<(), String>> + Send {
        async { Ok(()) }
    }
}

#[derive(Clone)]
pub struct Context {
    pub plan: Arc<Plan>,
    pub observer: Arc<Mutex<Observer>>,
    pub cluster: ClusterClient,
    /// An administrator's API key.
    pub key: String,
    /// The disk of each node.
    pub disks: Vec<Arc<Mutex<Disk>>>,
}

/// Returns a number below `count` that derives from the run's seed.
pub fn pick(count: usize) -> usize {
    platform::entropy::random() as usize % count
}

impl Context {
    pub(super) fn now(&self) -> Micros {
        lock(&self.observer).now()
    }

    /// Records in the journal whether the invariant with this ID held, for no node in particular.
    pub(super) fn check(&self, invariant: &'static str, result: Result<(), String>) {
        lock(&self.observer).record_check(None, invariant, result);
    }

    pub(super) fn count_events(&self, event: &JournalEvent) -> usize {
        lock(&self.observer).journal.entries.iter().filter(|entry| entry.event == *event).count()
    }

    pub(super) fn are_all_nodes_up(&self) -> bool {
        lock(&self.observer).are_all_nodes_up
    }

    pub(super) fn any_node(&self) -> usize {
        pick(self.plan.nodes.len())
    }

    /// Calls a node's HTTP API. `line` is the method and path, as in `POST /api/v1/search`.
    pub(super) async fn call(&self, node: usize, line: &str, body: Value) -> Result<Value, String> {
        let exchange = async {
            let stream = platform::net::connect(&api_address(node)).await?;
            http::call(stream, &format!("authorization: Bearer {}", self.key), line, &body).await
        };
        exchange.await.map_err(|error| error.to_string())
    }

    pub(super) async fn get(&self, node: usize, path: &str) -> Result<Value, String> {
        self.call(node, &format!("GET /api/v1/{path}"), Value::Null).await
    }

    /// Searches through the API of any node.
    pub(super) async fn search(&self, query: &str) -> Result<SearchResponse, String> {
        let request = json!({ "query": query, "limit": PAGE, "timeout_secs": 4 });
        let found = self.call(self.any_node(), "POST /api/v1/search", request).await?;
        serde_json::from_value(found).map_err(|error| error.to_string())
    }
}
