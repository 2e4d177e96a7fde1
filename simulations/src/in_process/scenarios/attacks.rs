//! N1: a break-in ends in an open incident and a notification, although an analyst has closed the
//! guessing before it, possibly on the other side of a partition.

use super::context::{Context, Scenario};
use super::log::{Log, Logon};
use crate::http::{self, Reply, Request};
use crate::in_process::environment::SetupError;
use domain::lock;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::timeout;

/// Leaves time for the analyst while the log cannot be acknowledged.
const SHIP_TIMEOUT: Duration = Duration::from_secs(2);

pub struct Attacks {
    log: Log,
    break_ins: Vec<Logon>,
    /// The bodies of the notifications that the webhook has accepted.
    notifications: Arc<Mutex<Vec<String>>>,
    /// The accounts whose break-in may have reached the analyst's node just before a closing.
    knowingly_closed: BTreeSet<String>,
}

impl Scenario for Attacks {
    const OUTCOME: Option<&'static str> = Some("N1");

    async fn set_up(cx: &Context) -> Result<Self, SetupError> {
        let notifications = Arc::<Mutex<Vec<String>>>::default();
        let url = http::serve("127.0.0.1", Arc::new(webhook(Arc::clone(&notifications)))).await?;
        http::add_webhook(&cx.cluster, &url).await?;

        let log = Log::new(cx, "attacks");
        Ok(Self { log, break_ins: Vec::new(), notifications, knowingly_closed: BTreeSet::new() })
    }

    /// An attack takes three operations: guessing, a pause, and the break-in.
    async fn operate(&mut self, cx: &Context, number: u32) -> Result<(), String> {
        // All three share one victim. 2 selects this scenario's own range of attacker addresses.
        let logon = Logon::new("victim", 2, number / 3);
        if number % 3 != 1 {
            // The guesses are repeated, because a failover may lose the last seconds of windows.
            self.log.guess(&logon);
        }
        if number % 3 == 2 {
            self.log.succeed(&logon);
            self.break_ins.push(logon.clone());
        }
        let _pending = timeout(SHIP_TIMEOUT, self.log.ship(cx)).await;
        self.close_guessing(cx, &logon).await
    }

    async fn outcome(&mut self, cx: &Context) -> Result<(), String> {
        self.log.ship(cx).await?;
        let open = cx.get(cx.any_node(), "incidents").await?;

        for logon in &self.break_ins {
            let user = &logon.user;
            if self.knowingly_closed.contains(user) {
                continue;
            }
            if !incidents(&open).any(|incident| is_break_in(incident, logon)) {
                return Err(format!("the break-in as {user} has no open incident"));
            }
            let reports = |body: &String| is_urgent(body) && body.contains(&logon.address);
            if !lock(&self.notifications).iter().any(reports) {
                return Err(format!("nobody was notified of the break-in as {user}"));
            }
        }
        Ok(())
    }
}

impl Attacks {
    /// Closes the attacker's incident on any node that shows no more than guessing.
    async fn close_guessing(&mut self, cx: &Context, logon: &Logon) -> Result<(), String> {
        let node = cx.any_node();
        let open = cx.get(node, "incidents").await?;
        let is_guessing = |incident: &&Value| {
            incident.to_string().contains(&logon.address) && !is_break_in(incident, logon)
        };
        let Some(incident) = incidents(&open).find(is_guessing) else { return Ok(()) };
        let id = incident["id"].as_str().unwrap_or_default();

        // The break-in may join the incident between the listing and the closing, which then
        // rightly covers it. Assume so until the response shows otherwise, since it may be lost.
        let has_broken_in = self.break_ins.last().is_some_and(|last| last.user == logon.user);
        if has_broken_in {
            self.knowingly_closed.insert(logon.user.clone());
        }
        let change =
            json!({ "status": "closed", "reason": "expected", "findings": incident["findings"] });
        let closed = cx.call(node, &format!("PATCH /api/v1/incidents/{id}"), change).await?;
        if !is_break_in(&closed, logon) {
            self.knowingly_closed.remove(&logon.user);
        }
        Ok(())
    }
}

/// Returns a receiver that drops the connection of every other urgent notification.
fn webhook(accepted: Arc<Mutex<Vec<String>>>) -> impl Fn(Request) -> Reply {
    let drops_next = AtomicBool::new(true);
    move |request| {
        if is_urgent(&request.body) && drops_next.fetch_not(Ordering::Relaxed) {
            return Reply::empty(None);
        }
        lock(&accepted).push(request.body);
        Reply::empty(Some(200))
    }
}

fn is_urgent(notification: &str) -> bool {
    notification.contains(r#""severity":"critical""#)
}

fn incidents(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn is_break_in(incident: &Value, logon: &Logon) -> bool {
    incident["title"].to_string().contains(&format!("logged on as {}", logon.user))
}
