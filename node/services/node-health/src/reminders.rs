//! The actor that notifies channels of what only a person can resolve: a response that is held
//! back, an integration that has failed its check, and an API key or a certificate that is about to
//! expire.

use actors::behavior::{Behavior, Context, Handled};
use actors::mailbox::Inbox;
use actors::ports::Clock;
use actors::service::Service;
use cluster::member::ControlLogReader;
use cluster::transport::Transport;
use coordination::roles::Role;
use domain::{Severity, Timestamp};
use formatting::{time, visible};
use notify::Notifier;
use notify::alerts::{Alert, AlertKind, WebhookEvent};
use observability::control_log::{ExpiringKey, expiring_keys};
use response_service::{HeldRun, ResponseService};
use serde::Serialize;
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::{Duration, UNIX_EPOCH};

const INTERVAL: Duration = Duration::from_secs(3);

/// The longest notice before a certificate expires. Automatic renewal comes earlier.
const MAX_CERTIFICATE_NOTICE: Duration = Duration::from_hours(21 * 24);

/// The inputs of the actor.
#[derive(Clone)]
pub struct Reminders {
    /// The name of this node.
    pub node: String,
    pub control_log: ControlLogReader,
    pub responses: Arc<ResponseService>,
    pub notifier: Arc<Notifier>,
    pub transport: Arc<Transport>,
    pub clock: Arc<dyn Clock>,
}

/// The content of an alert.
struct Reminder {
    name: String,
    severity: Severity,
    title: String,
    advice: String,
    facts: Vec<(&'static str, String)>,
    event_type: &'static str,
    data: Value,
}

impl Reminder {
    fn of_run(held: HeldRun) -> Self {
        let HeldRun { run, question, playbook, entity, text, deadline, link } = held;
        let data = json!({
            "run": run, "question": question, "playbook": playbook, "entity": entity,
            "text": text, "deadline": deadline, "link": link,
        });

        let mut facts = vec![("Request", visible(&text)), ("Deadline", deadline)];
        facts.extend(link.map(|link| ("Link", link)));
        Self {
            name: format!("{run}/{question}"),
            severity: Severity::High,
            title: format!("Playbook \"{}\" waits for approval", visible(&playbook)),
            advice: format!("approve or reject it; see `watchfire respond show {run}`"),
            facts,
            event_type: "approval.requested",
            data,
        }
    }

    fn of_integration(name: &str, problems: &[String]) -> Self {
        Self {
            name: name.into(),
            severity: Severity::Medium,
            title: format!("Integration {} has failed its check", visible(name)),
            advice: "correct it, and run `watchfire respond check`".into(),
            facts: vec![("Problem", problems.join("; "))],
            event_type: "integration.failing",
            data: json!({ "integration": name, "problems": problems }),
        }
    }

    fn of_key(key: &ExpiringKey) -> Self {
        let expires = time(key.until);
        // Logs or findings stop arriving when such a key expires.
        let is_for_input = matches!(key.role, Role::Shipper | Role::Edge);
        Self {
            name: format!("{}/{}", key.name, key.until.secs()),
            severity: if is_for_input { Severity::High } else { Severity::Medium },
            title: format!("API key {} expires at {expires}", visible(&key.name)),
            advice: ExpiringKey::ADVICE.into(),
            facts: Vec::new(),
            event_type: "key.expiring",
            data: json!({ "key": key.name, "expires": expires }),
        }
    }

    fn of_certificate(node: &str, until: Timestamp) -> Self {
        let expires = time(until);
        Self {
            name: format!("certificate of {node}/{}", until.secs()),
            severity: Severity::High,
            title: format!("The certificate of node {node} expires at {expires}"),
            advice: "renew it, or the node stops working; `watchfire cluster status` shows the \
                     certificates of all nodes"
                .into(),
            facts: Vec::new(),
            event_type: "key.expiring",
            data: json!({ "key": format!("certificate of {node}"), "expires": expires }),
        }
    }

    fn into_alert(mut self, kind: AlertKind, since: Timestamp) -> Alert {
        self.facts.push(("Recommended action", self.advice.clone()));
        Alert {
            kind,
            name: self.name,
            severity: self.severity,
            since,
            began: since,
            ended: None,
            title: self.title,
            advice: self.advice,
            facts: self.facts,
            event: WebhookEvent { kind: self.event_type.into(), data: self.data },
            incident: None,
        }
    }
}

impl Reminders {
    pub fn service(self) -> Service {
        Service::actor("reminders", &Inbox::new(), move |_| self.clone())
    }

    /// Updates the alerts. Those of a kind that cannot be read stay as they are.
    fn check(&self) {
        if let Some(held) = self.responses.held_runs() {
            self.publish(AlertKind::HeldResponse, held.into_iter().map(Reminder::of_run));
        }

        let report = self.responses.integration_report();
        if report.is_complete {
            let failing = report.problems.iter().filter(|(_, problems)| !problems.is_empty());
            let reminders =
                failing.map(|(name, problems)| Reminder::of_integration(name, problems));
            self.publish(AlertKind::Integration, reminders);
        }

        let now = self.clock.wall();
        if let Some(keys) = self.control_log.read(|log| expiring_keys(log, now)) {
            let reminders = keys.iter().map(Reminder::of_key).chain(self.expiring_certificate());
            self.publish(AlertKind::ExpiringKey, reminders);
        }
    }

    /// Reminds the provider of this node's certificate in the last quarter of its life.
    fn expiring_certificate(&self) -> Option<Reminder> {
        let valid = self.transport.validity();
        let life = valid.end.duration_since(valid.start).ok()?;
        let left = valid.end.duration_since(host::clock::now()).unwrap_or_default();
        if self.control_log.tenant().is_some() || left > MAX_CERTIFICATE_NOTICE.min(life / 4) {
            return None;
        }

        let until =
            Timestamp::from_micros(valid.end.duration_since(UNIX_EPOCH).ok()?.as_micros() as i64);
        Some(Reminder::of_certificate(&self.node, until))
    }

    fn publish(&self, kind: AlertKind, reminders: impl Iterator<Item = Reminder>) {
        let now = self.clock.wall();
        let open = self.notifier.alerts_of(kind);

        let current = reminders.map(|reminder| {
            let since = open.since(&reminder.name).unwrap_or(now);
            reminder.into_alert(kind, since)
        });
        let current = current.collect();
        self.notifier.set_alerts(kind, open.update(current, now));
    }
}

/// Prompts the actor to update the alerts.
pub struct Tick;

/// The state that the actor shows to operators.
#[derive(Clone, Serialize)]
pub struct ReminderStatus {
    open_reminders: usize,
}

impl Behavior for Reminders {
    type Message = Tick;
    type Status = ReminderStatus;

    fn start(&mut self, cx: &mut Context<Tick>) {
        cx.inbox().tick(INTERVAL, || Tick);
    }

    async fn handle(&mut self, Tick: Tick, _: &mut Context<Tick>) -> Handled {
        self.check();
        Ok(())
    }

    fn status(&self) -> ReminderStatus {
        let kinds = [AlertKind::HeldResponse, AlertKind::Integration, AlertKind::ExpiringKey];
        let counts = kinds.map(|kind| self.notifier.alerts_of(kind).open_count());
        ReminderStatus { open_reminders: counts.iter().sum() }
    }
}
