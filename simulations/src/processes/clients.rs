//! Workload clients. Each performs one operation at a time over the real transport, authenticated
//! by a certificate. As in the virtual world, its operations derive from the seed, the client index
//! and the operation number.

use super::seen::Shared;
pub use crate::agreed::KEY;
use crate::experiment::WorkloadKind;
use crate::ingest::{Log, Sender};
use crate::journal::{self, Done, What};
use crate::operations::{said, skewed};
use crate::plan::{MILLI, Micros, Plan, PlannedWorkload, SECOND, unit};
use cluster::control::{ControlRequest, ControlResponse, ask};
use cluster::fabric::Fabric;
use regions::control_log::{Client as Name, Command, Request};
use regions::threats::{Handling, Status};
use std::sync::Arc;
use std::time::Duration;
use threat::entropy::mix64;
use tokio::time::sleep;

/// Timeout of one attempt.
const PATIENCE: Duration = Duration::from_secs(5);
/// Timeout of a whole operation.
pub const GIVES_UP: Duration = Duration::from_secs(15);
const PAUSE: Duration = Duration::from_millis(200);
/// No operation starts this close to the end of the run, so that those in flight can complete.
const QUIET: Micros = 3 * SECOND;

/// Random stream IDs, shared with the virtual world.
const START: u64 = 50;
const WHAT: u64 = 51;
const WHERE: u64 = 53;

/// A workload client.
pub struct Client {
    /// Index among all clients.
    pub number: usize,
    /// Index of the client's workload.
    pub workload: usize,
    /// Index within the workload.
    pub of: u32,
    pub plan: Arc<Plan>,
    pub shared: Arc<Shared>,
    pub fabric: Arc<Fabric>,
    /// Node addresses, by plan index.
    pub addresses: Arc<Vec<String>>,
}

/// The result of one attempt.
enum Attempt {
    Over(Done),
    /// The operation had no effect and can be retried on another node.
    Again,
    /// The operation may have taken effect.
    Unknown,
}

impl Client {
    fn work(&self) -> &PlannedWorkload {
        &self.plan.workloads[self.workload]
    }

    /// Performs operations until shortly before the end of the run.
    pub async fn run(self) {
        let mut log = Log::default();
        let every = self.work().every;
        let mut at = SECOND / 4 + self.plan.draw(START, self.number as u64, 0) % every;
        for number in 0u32.. {
            sleep(self.shared.record.until(at)).await;
            if at + QUIET >= self.plan.end() {
                return;
            }
            let only = self.work().only.as_ref();
            if only.is_none_or(|only| only.contains(&(self.of, number))) {
                self.operate(number, &mut log).await;
            }
            // Operations are sequential, so missed slots are skipped.
            let every = ((every as f64 / self.shared.seen().burst) as Micros).max(MILLI);
            let late = self.shared.record.now().saturating_sub(at);
            at += every * (late / every).max(1);
        }
    }

    async fn operate(&self, number: u32, log: &mut Log) {
        let op = (self.number as u64) << 32 | u64::from(number);
        let who = self.plan.nodes.len() + self.number;
        let asks = |ask: journal::Operation| self.shared.record.note(who, What::Asked { op, ask });
        let done = match self.work().kind {
            WorkloadKind::Ingest => {
                asks(log.more(self.number, self.work().batch));
                log.send(self.sender()).await
            }
            WorkloadKind::Control => {
                let (ask, said) = self.command(number);
                asks(said.clone());
                self.control(&ask, &said).await
            }
            WorkloadKind::Responses => return,
            WorkloadKind::Threats => {
                let drawn = self.plan.draw(WHAT, self.number as u64, number.into());
                let Some(id) = self.threat(drawn) else { return };
                let said = said(drawn);
                asks(journal::Operation::Handle {
                    threat: id,
                    closes: said.status == Some(Status::Closed),
                });
                self.handle(ControlRequest::Handle { id, said: Box::new(said) }).await
            }
        };
        self.shared.record.note(who, What::Answered { op, done });
    }

    fn sender(&self) -> Sender<'_> {
        let (plan, client, workload) = (&*self.plan, self.number, self.workload);
        let mut nodes = self.addresses.to_vec();
        nodes.rotate_left(self.choose(0));
        Sender { plan, client, workload, fabric: &self.fabric, nodes }
    }

    /// Picks the node for an attempt: the client's home node first, then the others.
    pub fn choose(&self, attempt: u64) -> usize {
        let nodes = self.plan.nodes.len() as u64;
        let home = self.plan.draw(WHERE, self.number as u64, 0);
        ((home + attempt * (1 + home / nodes % 3)) % nodes) as usize
    }

    /// Builds a read, or a write of a unique value. Compare-and-set operations need bundles, which
    /// these clients lack, so they become plain writes.
    fn command(&self, number: u32) -> (ControlRequest, journal::Operation) {
        let drawn = self.plan.draw(WHAT, self.number as u64, number.into());
        let key = skewed(unit(mix64(drawn)), self.work());
        let mix = self.work().mix;
        if unit(drawn) * (mix.read + mix.write + mix.cas) < mix.read {
            return (
                ControlRequest::Flags { linearizable: true },
                journal::Operation::Read { key },
            );
        }
        let value = (self.number as u64) << 32 | u64::from(number);
        let name = format!("{KEY}{key}").into();
        let command = Command::SetFlag { name, value: Some(value.to_string().into()) };
        let client = Name { opened: 0, nonce: 1_000 + self.number as u64 };
        let request = Request { client, sequence: number.into(), command };
        (ControlRequest::Propose(Box::new(request)), journal::Operation::Write { key, value })
    }

    /// Sends a request to one node after another until it completes. Retries are idempotent.
    async fn control(&self, asked: &ControlRequest, said: &journal::Operation) -> Done {
        let since = self.shared.record.now();
        let mut unknown = false;
        for attempt in 0.. {
            match self.attempt(&self.addresses[self.choose(attempt)], asked, said).await {
                Attempt::Over(done) => return done,
                Attempt::Again => {}
                Attempt::Unknown => unknown = true,
            }
            if self.shared.record.now() > since + GIVES_UP.as_micros() as Micros {
                break;
            }
            sleep(PAUSE).await;
        }
        if unknown { Done::Unknown } else { Done::Failed }
    }

    async fn attempt(
        &self,
        address: &str,
        asked: &ControlRequest,
        said: &journal::Operation,
    ) -> Attempt {
        let mut told = ask(&self.fabric, address, asked, PATIENCE).await;
        if let Ok(ControlResponse::Elsewhere { leader: Some(leader) }) = &told {
            told = ask(&self.fabric, leader, asked, PATIENCE).await;
        }
        match told {
            Ok(ControlResponse::Reply(reply)) if reply.refusal().is_some() => {
                Attempt::Over(Done::Refused)
            }
            // The log index is recovered from the log after the run.
            Ok(ControlResponse::Reply(_)) => Attempt::Over(Done::At { index: 0, value: None }),
            Ok(ControlResponse::Flags(index, flags)) => {
                let journal::Operation::Read { key } = said else { return Attempt::Again };
                let value = flags.get(&format!("{KEY}{key}")).and_then(|v| v.parse().ok());
                Attempt::Over(Done::At { index, value })
            }
            Ok(ControlResponse::Elsewhere { .. } | ControlResponse::Refused(_)) => Attempt::Again,
            _ => Attempt::Unknown,
        }
    }

    /// Picks a finding that the nodes have reported.
    fn threat(&self, drawn: u64) -> Option<threat::ThreatId> {
        let key = skewed(unit(mix64(drawn)), self.work()) as usize;
        let seen = self.shared.seen();
        seen.threats.get(key % seen.threats.len().max(1)).copied()
    }

    /// Writes a triage update at most once, because an analyst would check the current state before
    /// writing again.
    async fn handle(&self, asked: ControlRequest) -> Done {
        for attempt in 0..self.addresses.len() as u64 {
            let node = self.choose(attempt);
            match ask(&self.fabric, &self.addresses[node], &asked, PATIENCE).await {
                Ok(ControlResponse::Threat(record)) => {
                    let Some(stamp) = record.handling().and_then(Handling::last) else {
                        return Done::Handled { stamp: NEVER, stands: false, node };
                    };
                    return Done::Handled { stamp, stands: true, node };
                }
                // The node may not know the finding yet.
                Ok(ControlResponse::Refused(_)) => {}
                _ => return Done::Unknown,
            }
        }
        Done::Refused
    }
}

/// A stamp older than any other.
const NEVER: regions::clock::Stamp = regions::clock::Stamp {
    wall: threat::Timestamp::from_micros(0),
    counter: 0,
    replica: regions::clock::Replica { node: 0, incarnation: 0 },
};
