//! N2: under any amount of noise, a break-in is reported, notified and contained.
//!
//! The noise is failed guessing. That from the internet competes for automatic runs, and that from
//! inside competes for the messages of a chat channel. Both limits are used up within seconds.

use super::context::{Context, Scenario};
use super::log::{Log, Logon};
use crate::http::{self, Reply, Request};
use crate::in_process::environment::SetupError;
use domain::lock;
use serde_json::{Value, json};
use std::sync::{Arc, Mutex};
use std::time::Duration;

const PLAYBOOK: &[u8] = include_bytes!("../../../../content/playbooks/block-address.json");

/// The number of guessers of each kind that one operation adds.
const GUESSERS: u32 = 4;

/// The number of operations from one break-in to the next.
const BREAK_IN_INTERVAL: u32 = 7;

/// Break-ins compete with each other too, so they must fit into the reserve for critical work.
const MAX_BREAK_INS: usize = 3;

/// The requests to the simulated chat service and firewall.
#[derive(Default)]
struct Received {
    messages: Vec<String>,
    blocked_addresses: Vec<String>,
}

/// A log of failed guessing, with a few break-ins in it.
pub struct Noise {
    log: Log,
    break_ins: Vec<Logon>,
    received: Arc<Mutex<Received>>,
}

impl Scenario for Noise {
    const OUTCOME: Option<&'static str> = Some("N2");

    async fn set_up(cx: &Context) -> Result<Self, SetupError> {
        let received = Arc::<Mutex<Received>>::default();
        let shared = Arc::clone(&received);
        let services = move |request| lock(&shared).handle(&request);
        let url = http::serve("127.0.0.1", Arc::new(services)).await?;

        cx.cluster.configure_responses(config(&url).as_bytes()).await?;
        let published = cx.cluster.publish_playbook(PLAYBOOK).await?;
        cx.cluster.activate_playbook("block address", published.version).await?;
        http::add_channel(&cx.cluster, "chat", json!({ "kind": "slack", "url": url })).await?;
        Ok(Self { log: Log::new(cx, "noise"), break_ins: Vec::new(), received })
    }

    async fn operate(&mut self, cx: &Context, number: u32) -> Result<(), String> {
        for guesser in number * GUESSERS..(number + 1) * GUESSERS {
            self.log.guess(&Logon::new("gate", 11, guesser));
            let mut internal = Logon::new("job", 11, guesser);
            internal.address = internal.address.replacen("45.", "10.", 1);
            self.log.guess(&internal);
        }

        let is_due = (number + 1).is_multiple_of(BREAK_IN_INTERVAL);
        if is_due && self.break_ins.len() < MAX_BREAK_INS {
            let logon = Logon::new("hidden", 12, number);
            self.log.guess(&logon);
            self.log.succeed(&logon);
            self.break_ins.push(logon);
        }
        self.log.ship(cx).await
    }

    async fn outcome(&mut self, cx: &Context) -> Result<(), String> {
        self.log.ship(cx).await?;
        let open = cx.get(cx.any_node(), "incidents").await?.to_string();

        let received = lock(&self.received);
        for Logon { user, address, .. } in &self.break_ins {
            let title = format!("logged on as {user}");
            if !open.contains(&title) {
                return Err(format!("the break-in as {user} has no open incident"));
            }
            if !received.messages.iter().any(|message| message.contains(&title)) {
                return Err(format!("nobody was notified of the break-in as {user}"));
            }
            if !received.blocked_addresses.contains(address) {
                return Err(format!("{address}, which broke in as {user}, was not blocked"));
            }
        }
        Ok(())
    }
}

/// Returns a `response.toml` that blocks every guesser, within a small hourly limit.
fn config(url: &str) -> String {
    format!(
        "automatic_runs_per_hour = 16\n\
         site.categories.firewall = ['edge']\n\
         site.actuators.edge = \
         {{ type = 'crowdsec', url = '{url}', machine = 'm', password = 'p' }}\n\
         [[automatic]]\nplaybook = 'block address'\nseverity = 'medium'\n\
         classes = ['brute_force']\napproval = false\n"
    )
}

impl Received {
    /// Serves the chat service at `/`, and CrowdSec's API at `/v1`.
    fn handle(&mut self, request: &Request) -> Reply {
        let response = match request.path.strip_prefix("/v1/") {
            None => {
                self.messages.push(request.body.clone());
                Value::Null
            }
            Some("alerts") => {
                let alerts: Value = serde_json::from_str(&request.body).unwrap_or_default();
                let address = alerts[0]["decisions"][0]["value"].as_str();
                self.blocked_addresses.extend(address.map(str::to_owned));
                Value::Null
            }
            Some(query) if query.starts_with("alerts?") => json!([]),
            // This serves the login, and says that no address is on an allowlist.
            Some(_) => json!({ "token": "t" }),
        };
        Reply { delay: Duration::ZERO, status: Some(200), body: response.to_string() }
    }
}
