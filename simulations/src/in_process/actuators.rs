//! Mock response integrations: a firewall and a ticketing system. Both lose some requests and
//! replies, and record every effect. All nodes share one playbook.

use super::observer::Observer;
use crate::journal::{JournalEvent, PlaybookAction, PlaybookEvent};
use crate::plan::MILLI;
use cluster::BoxFuture;
use coordination::control_log::{Command, Hash};
use domain::lock;
use pipeline::adapters::documents::RESPONSE_CONFIG;
use respond::ResponseIo;
use response::actions::{IoReply, IoRequest};
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

pub const PLAYBOOK: &str = "block and report";

/// Raises the rate limits, because an experiment does in a minute as much as a site does in a day.
const CONFIG: &str = "[site.safety]\neffects_per_hour = 10000\neffects_per_playbook = 10000\n";

const LOSS_STREAM: u64 = 130;

/// One in this many requests is lost, and so is one in this many replies.
const LOSS_ONE_IN: u64 = 10;

/// Maximum reply latency in microseconds. It is long enough for nodes to fail in the meantime.
const MAX_LATENCY: u64 = 800 * MILLI;

pub fn commands() -> [Command; 3] {
    let (name, hash) = (RESPONSE_CONFIG.into(), [9; 32]);
    [
        Command::PutDocument { name, expected: None, hash: Some(hash), by: "clients".into() },
        Command::PublishPlaybook { name: PLAYBOOK.into(), version: 1, hash },
        Command::ActivatePlaybook { name: PLAYBOOK.into(), version: 1 },
    ]
}

/// The state of the mock integrations.
#[derive(Debug, Default)]
pub struct Effects {
    /// The effects currently in place, by run.
    pub active: BTreeSet<(u64, PlaybookAction)>,
    /// The node that sent the last request, by run.
    last_caller: BTreeMap<u64, usize>,
}

/// One node's client for the mock integrations.
pub struct Actuators {
    pub node: usize,
    pub observer: Arc<Mutex<Observer>>,
}

impl Actuators {
    /// Handles a request. Returns the reply and its latency in microseconds.
    fn handle(&self, request: &IoRequest) -> Option<(IoReply, u64)> {
        let IoRequest::Http { method, url, .. } = request else { return None };
        let (path, run) = url.rsplit_once('/')?;
        let run: u64 = run.parse().ok()?;
        let action =
            if path.ends_with("blocks") { PlaybookAction::Block } else { PlaybookAction::Ticket };
        let mut seen = lock(&self.observer);
        if seen.effects.last_caller.insert(run, self.node).is_some_and(|before| before != self.node)
        {
            seen.record(self.node, JournalEvent::Sometimes("run-taken-over"));
        }
        let drawn = seen.plan.draw(LOSS_STREAM, run, seen.now());
        let (roll, active) = (drawn % LOSS_ONE_IN, &mut seen.effects.active);
        let event = match &**method {
            _ if roll == 0 => None,
            "DELETE" => active.remove(&(run, action)).then_some(PlaybookEvent::Reverted(action)),
            _ => (active.insert((run, action)) || action == PlaybookAction::Ticket)
                .then_some(PlaybookEvent::Applied(action)),
        };
        if let Some(event) = event {
            seen.record(self.node, JournalEvent::Response(run, event));
        }
        let reply = match roll {
            0 | 1 => IoReply::Lost("no answer".into()),
            _ => IoReply::Http { status: 200, body: String::new() },
        };
        Some((reply, drawn / LOSS_ONE_IN % MAX_LATENCY))
    }
}

impl ResponseIo for Actuators {
    fn config(&self, _: Hash) -> Option<Vec<u8>> {
        Some(CONFIG.into())
    }

    fn playbook(&self, _: Hash) -> BoxFuture<'_, Option<Vec<u8>>> {
        Box::pin(async { Some(include_bytes!("playbook.json").to_vec()) })
    }

    fn perform(&self, request: IoRequest, _: host::tls::TlsOptions) -> BoxFuture<'_, IoReply> {
        let unknown = || (IoReply::Unsent(format!("unsupported request: {request}")), 0);
        let (reply, micros) = self.handle(&request).unwrap_or_else(unknown);
        Box::pin(async move {
            tokio::time::sleep(Duration::from_micros(micros)).await;
            reply
        })
    }

    fn resolve(&self, _: String) -> BoxFuture<'_, Option<Vec<IpAddr>>> {
        Box::pin(async { Some(vec![IpAddr::from([127, 0, 0, 1])]) })
    }
}
