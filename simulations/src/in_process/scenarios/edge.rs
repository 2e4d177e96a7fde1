//! G1: each attack that an edge node has acknowledged becomes a finding of the cluster.
//!
//! Each operation logs password guessing from an attacker's address.

use super::context::{Context, Scenario};
use super::log::{Log, Logon};
use crate::in_process::environment::EDGE_NODE;
use crate::in_process::environment::SetupError;
use datapath::protocol::message::Durability;
use datapath::sender::SingleLogSender;

/// The log of a branch office, and the attacks in it.
pub struct Edge {
    log: Log,
    attacks: Vec<Logon>,
}

impl Scenario for Edge {
    const OUTCOME: Option<&'static str> = Some("G1");

    async fn set_up(cx: &Context) -> Result<Self, SetupError> {
        let mut log = Log::new(cx, "branch");
        // An edge node is alone, so it has no peer to copy records to.
        log.durability = Durability::Local;
        Ok(Self { log, attacks: Vec::new() })
    }

    async fn operate(&mut self, cx: &Context, number: u32) -> Result<(), String> {
        // 6 selects this scenario's own range of attacker addresses.
        let logon = Logon::new("branch", 6, number);
        self.log.guess(&logon);
        self.attacks.push(logon);
        self.ship(cx).await
    }

    async fn outcome(&mut self, cx: &Context) -> Result<(), String> {
        self.ship(cx).await?;
        let findings = cx.get(cx.any_node(), "findings?limit=1000").await?.to_string();
        match self.attacks.iter().find(|logon| !findings.contains(&logon.address)) {
            Some(logon) => Err(format!("the cluster lacks the finding about {}", logon.address)),
            None => Ok(()),
        }
    }
}

impl Edge {
    /// Sends the unacknowledged part of the log to the edge node, instead of to the cluster.
    async fn ship(&mut self, cx: &Context) -> Result<(), String> {
        let nodes = vec![EDGE_NODE.to_owned()];
        self.log.ship_with(SingleLogSender { nodes, site: None, ..self.log.sender(cx) }).await
    }
}
