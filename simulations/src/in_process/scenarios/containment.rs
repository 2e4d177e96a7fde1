//! P4: a region that is cut off still reports and blocks attacks, but only on its own firewall, and
//! the cluster has a record of each such block afterwards.
//!
//! Every region has a firewall, is attacked in turn, and has approved the same playbook for the
//! case of a cut. All firewalls stay reachable from everywhere, so that a stray block would show.

mod ledger;

use super::context::{Context, Scenario};
use super::log::{Log, Logon};
use crate::http::{self, Reply, Request};
use crate::in_process::environment::SetupError;
use crate::journal::JournalEvent;
use crate::plan::{Micros, SECOND};
use domain::lock;
use ledger::{Attack, Block, Ledger, Notification};
use serde_json::{Value, json};
use std::fmt::Write as _;
use std::sync::{Arc, Mutex};
use std::time::Duration;

const INVARIANT: &str = "P4";

const PLAYBOOK: &[u8] = include_bytes!("../../../../content/playbooks/block-address.json");

const RULE: &str = "[[automatic]]\nplaybook = 'block address'\nseverity = 'medium'\n\
                    classes = ['brute_force']\napproval = false\ndetached = true\n";

/// Stays within the hourly limit on automatic runs, even if each attack causes two.
const MAX_ATTACKS: u32 = 15;

/// The time within which a detached region must react. It allows for a restart of its node.
const REACTION_BOUND: Micros = 30 * SECOND;

pub struct Containment {
    ledger: Arc<Mutex<Ledger>>,
    /// The attacks on regions that have been detached ever since.
    watched: Vec<Attack>,
    /// The attacks that a detached region has contained on its own.
    contained: Vec<Attack>,
}

impl Scenario for Containment {
    const OUTCOME: Option<&'static str> = Some(INVARIANT);

    async fn set_up(cx: &Context) -> Result<Self, SetupError> {
        let ledger = Arc::<Mutex<Ledger>>::default();
        let services = Services { cx: cx.clone(), ledger: Arc::clone(&ledger) };
        let url =
            http::serve("127.0.0.1", Arc::new(move |request| services.handle(&request))).await?;

        cx.cluster.configure_responses(config(&cx.plan.regions, &url).as_bytes()).await?;
        let published = cx.cluster.publish_playbook(PLAYBOOK).await?;
        cx.cluster.activate_playbook("block address", published.version).await?;
        http::add_webhook(&cx.cluster, &url).await?;
        Ok(Self { ledger, watched: Vec::new(), contained: Vec::new() })
    }

    async fn operate(&mut self, cx: &Context, number: u32) -> Result<(), String> {
        self.check_reactions(cx).await;
        if number >= MAX_ATTACKS {
            return Ok(());
        }

        let node = number as usize % cx.plan.nodes.len();
        // 9 selects this scenario's own range of attacker addresses.
        let logon = Logon::new("contained", 9, number);
        let mut log = Log::regional(node, &format!("containment-{number}"));
        log.guess(&logon);

        let was_detached = is_detached(cx, node).await;
        // After a broken connection, the sender would otherwise turn to a node beyond the cut.
        let mut sender = log.sender(cx);
        sender.nodes.truncate(1);
        log.ship_with(sender).await?;
        if was_detached {
            let region = cx.plan.regions[cx.plan.nodes[node].region].clone();
            self.watched.push(Attack { address: logon.address, region, node, at: cx.now() });
        }
        Ok(())
    }

    async fn outcome(&mut self, cx: &Context) -> Result<(), String> {
        lock(&self.ledger).check_blocks()?;
        for node in 0..cx.plan.nodes.len() {
            let list = cx.get(node, "responses").await?;
            for attack in &self.contained {
                attack.check_recorded(&list["runs"])?;
            }
        }
        Ok(())
    }
}

impl Containment {
    /// Checks the attacks whose region has had time to react, and is still on its own.
    async fn check_reactions(&mut self, cx: &Context) {
        for attack in std::mem::take(&mut self.watched) {
            if !is_detached(cx, attack.node).await {
                continue;
            }

            let reaction = lock(&self.ledger).check_reaction(&attack);
            if reaction.is_err() && cx.now() < attack.at + REACTION_BOUND {
                self.watched.push(attack);
                continue;
            }
            if reaction.is_ok() {
                let goal = JournalEvent::Sometimes("responded-while-detached");
                lock(&cx.observer).record(attack.node, goal);
                self.contained.push(attack);
            }
            cx.check(INVARIANT, reaction);
        }
    }
}

async fn is_detached(cx: &Context, node: usize) -> bool {
    cx.get(node, "health").await.is_ok_and(|health| health["detached"] == true)
}

/// Returns a `response.toml` in which each region has a firewall of the same name.
fn config(regions: &[String], url: &str) -> String {
    let mut text = format!("site.categories.firewall = {regions:?}\n");
    for region in regions {
        let _infallible = writeln!(
            text,
            "regions.{region} = ['{region}']\nsite.actuators.{region} = \
             {{ type = 'crowdsec', url = '{url}/{region}', machine = 'm', password = 'p' }}"
        );
    }
    text + RULE
}

/// The webhook at `/`, and each region's CrowdSec server at `/REGION`.
struct Services {
    cx: Context,
    ledger: Arc<Mutex<Ledger>>,
}

impl Services {
    fn handle(&self, request: &Request) -> Reply {
        let plan = &self.cx.plan;
        let sender = plan.regions[plan.nodes[request.caller].region].clone();
        let body: Value = serde_json::from_str(&request.body).unwrap_or_default();
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();

        let mut ledger = lock(&self.ledger);
        let response = match request.path.trim_start_matches('/').split_once("/v1/") {
            None => {
                let mark = text(&body["detachedRegion"]);
                ledger.notifications.push(Notification { mark, text: request.body.clone() });
                Value::Null
            }
            Some((firewall, "alerts")) => {
                let decision = &body[0]["decisions"][0];
                ledger.blocks.push(Block {
                    firewall: firewall.into(),
                    sender,
                    address: text(&decision["value"]),
                    key: text(&decision["scenario"]).replace("watchfire/", ""),
                    duration: text(&decision["duration"]),
                });
                Value::Null
            }
            Some((firewall, query)) if query.starts_with("alerts?") => ledger.find(firewall, query),
            // This serves the login, and says that no address is on an allowlist.
            Some(_) => json!({ "token": "t" }),
        };
        Reply { delay: Duration::ZERO, status: Some(200), body: response.to_string() }
    }
}
