//! Mock response integrations: a firewall and a ticketing system. Both lose some requests and
//! replies, and record every effect. All nodes share one playbook.

use super::seen::{Seen, seen};
use crate::journal::{Deed, Responded, What};
use crate::plan::MILLI;
use cluster::BoxFuture;
use pipeline::adapters::documents::RESPONSE_CONFIG;
use regions::control_log::{Command, Hash};
use respond::Outside;
use response::actions::{Reply, Request};
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

pub const PLAYBOOK: &str = "block and report";

/// Raises the rate limits, because an experiment does in a minute as much as a site does in a day.
const CONFIG: &str = "[site.safety]\neffects_per_hour = 10000\neffects_per_playbook = 10000\n";

/// Random stream ID.
const FATE: u64 = 130;

/// One in this many requests is lost, and so is one in this many replies.
const LOST: u64 = 10;

/// Maximum reply latency in microseconds. It is long enough for nodes to fail in the meantime.
const SLOWEST: u64 = 800 * MILLI;

/// Returns the commands that install the configuration and the playbook, in order.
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
    pub there: BTreeSet<(u64, Deed)>,
    /// The node that sent the last request, by run.
    asked_by: BTreeMap<u64, usize>,
}

/// One node's client for the mock integrations.
pub struct Actuators {
    pub at: usize,
    pub seen: Arc<Mutex<Seen>>,
}

impl Actuators {
    /// Handles a request. Returns the reply and its latency in microseconds.
    fn take(&self, request: &Request) -> Option<(Reply, u64)> {
        let Request::Http { method, url, .. } = request else { return None };
        let (path, run) = url.rsplit_once('/')?;
        let run: u64 = run.parse().ok()?;
        let deed = if path.ends_with("blocks") { Deed::Block } else { Deed::Ticket };
        let mut seen = seen(&self.seen);
        if seen.effects.asked_by.insert(run, self.at).is_some_and(|before| before != self.at) {
            seen.note(self.at, What::Sometimes("run-taken-over"));
        }
        let drawn = seen.plan.draw(FATE, run, seen.now());
        let (fate, there) = (drawn % LOST, &mut seen.effects.there);
        let what = match &**method {
            _ if fate == 0 => None,
            "DELETE" => there.remove(&(run, deed)).then_some(Responded::Undid(deed)),
            _ => {
                (there.insert((run, deed)) || deed == Deed::Ticket).then_some(Responded::Did(deed))
            }
        };
        if let Some(what) = what {
            seen.note(self.at, What::Response(run, what));
        }
        let reply = match fate {
            0 | 1 => Reply::Lost("no answer".into()),
            _ => Reply::Answer { status: 200, body: String::new() },
        };
        Some((reply, drawn / LOST % SLOWEST))
    }
}

impl Outside for Actuators {
    fn config(&self, _: Hash) -> Option<Vec<u8>> {
        Some(CONFIG.into())
    }

    fn playbook(&self, _: Hash) -> BoxFuture<'_, Option<Vec<u8>>> {
        Box::pin(async { Some(include_bytes!("playbook.json").to_vec()) })
    }

    fn perform(&self, request: Request) -> BoxFuture<'_, Reply> {
        let unknown = || (Reply::Unsent(format!("nobody takes {request}")), 0);
        let (reply, micros) = self.take(&request).unwrap_or_else(unknown);
        Box::pin(async move {
            tokio::time::sleep(Duration::from_micros(micros)).await;
            reply
        })
    }

    fn addresses(&self, _: Vec<String>) -> BoxFuture<'_, Vec<IpAddr>> {
        Box::pin(async { Vec::new() })
    }
}
