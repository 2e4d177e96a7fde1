//! Connects the clients to the in-process world.

use super::host::ClientHost;
use super::observer::Observer;
use super::responder::Responder;
use crate::client::{Client, ClientWorld};
use crate::journal::JournalEvent;
use crate::operations::bundle_step;
use crate::plan::{Micros, Plan, SECOND};
use cluster::member::ControlLogReader;
use cluster::transport::Transport;
use coordination::control_log::Command;
use domain::{FindingId, lock};
use std::sync::{Arc, Mutex};

/// State shared by all clients.
pub struct ClientContext {
    pub plan: Arc<Plan>,
    pub observer: Arc<Mutex<Observer>>,
    pub transport: Arc<Transport>,
    /// Findings that analysts may triage.
    pub findings: Vec<FindingId>,
    /// The applied control log of each running node.
    pub views: Mutex<Vec<Option<ControlLogReader>>>,
    pub burst: Mutex<f64>,
}

pub fn start(host: &ClientHost, context: &Arc<ClientContext>) {
    for (index, (workload, index_in_workload)) in context.plan.clients().enumerate() {
        let client = Client {
            index,
            workload,
            index_in_workload,
            plan: Arc::clone(&context.plan),
            world: context.clone(),
            transport: Arc::clone(&context.transport),
            addresses: context.plan.node_names(),
        };
        host.process.spawn(client.run(SECOND));
    }
}

impl ClientWorld for ClientContext {
    fn now(&self) -> Micros {
        lock(&self.observer).now()
    }

    fn record(&self, subject: usize, event: JournalEvent) {
        lock(&self.observer).record(subject, event);
    }

    fn burst(&self) -> f64 {
        *lock(&self.burst)
    }

    fn finding(&self, key: usize) -> Option<FindingId> {
        Some(self.findings[key.checked_rem(self.findings.len())?])
    }

    fn has_id(&self, node: usize, id: u64) -> bool {
        lock(&self.observer).ids[node] == Some(id)
    }

    fn bundle_step(&self, node: usize, drawn: u64) -> Option<Command> {
        let view = lock(&self.views)[node].clone()?;
        view.read(|log| bundle_step(&self.plan, log, drawn)).flatten()
    }

    fn start_playbook_run(self: Arc<Self>, id: u64) {
        platform::task::spawn(Responder::new(self, id).drive());
    }
}
