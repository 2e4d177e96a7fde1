//! The actor that warns before an incident misses a response target.

use actors::behavior::{Behavior, Context, Handled};
use actors::mailbox::Inbox;
use actors::ports::Clock;
use actors::service::Service;
use domain::{Timestamp, lock};
use formatting::{severity_key, time, visible};
use incident_service::IncidentService;
use incidents::IncidentRecord;
use incidents::targets::{Deadline, Milestone, ResponseTargets};
use notify::Notifier;
use notify::alerts::{Alert, AlertKind, WebhookEvent};
use observability::{Metrics, Reporter, gauge};
use serde::Serialize;
use serde_json::json;
use std::sync::{Arc, Mutex};
use std::time::Duration;

const INTERVAL: Duration = Duration::from_secs(5);

/// The warnings that are open at once, in queue order. The others wait, and count in the metrics.
const MAX_ALERTS: usize = 1_000;

/// The numbers of pending targets, indexed by milestone, and of the folded incidents, which have no
/// targets because they are noise.
#[derive(Clone, Copy, Default, Serialize)]
struct DeadlineStatus {
    at_risk: [u64; Milestone::ALL.len()],
    overdue: [u64; Milestone::ALL.len()],
    folded: u64,
}

/// Watches the response targets of the open incidents.
pub struct DeadlineWatch {
    targets: ResponseTargets,
    incidents: Arc<IncidentService>,
    notifier: Arc<Notifier>,
    clock: Arc<dyn Clock>,
    status: Mutex<DeadlineStatus>,
}

impl DeadlineWatch {
    pub fn new(
        targets: ResponseTargets,
        incidents: Arc<IncidentService>,
        notifier: Arc<Notifier>,
        clock: Arc<dyn Clock>,
    ) -> Arc<Self> {
        Arc::new(Self { targets, incidents, notifier, clock, status: Mutex::default() })
    }

    pub fn service(self: &Arc<Self>) -> Service {
        let watch = Arc::clone(self);
        Service::actor("deadlines", &Inbox::new(), move |_| DeadlineActor(Arc::clone(&watch)))
    }

    /// Counts the targets that are at risk or overdue, and gives the notifier an alert for each. An
    /// earlier alert that is no longer among them ends.
    async fn check(&self) -> Handled {
        let snapshot = self.incidents.background_snapshot().await?;
        let now = self.clock.wall();

        let mut status = DeadlineStatus::default();
        let mut due = Vec::new();
        for incident in snapshot.list.open() {
            status.folded += u64::from(incident.is_folded());
            for deadline in self.targets.deadlines(incident) {
                if now < deadline.warn_at {
                    continue;
                }
                let counts =
                    if now > deadline.due_at { &mut status.overdue } else { &mut status.at_risk };
                counts[deadline.milestone as usize] += 1;
                due.push((incident, deadline));
            }
        }

        let open = self.notifier.alerts_of(AlertKind::ResponseTarget);
        let open_since =
            |incident, deadline: &Deadline| open.since(&alert_name(incident, deadline.milestone));
        // An open alert that fell beyond the limit would be reported as resolved, so sort it first.
        due.sort_by_cached_key(|(incident, deadline)| open_since(incident, deadline).is_none());
        let mut alerts = Vec::new();
        for (incident, deadline) in due.into_iter().take(MAX_ALERTS) {
            // Channels are notified again only of a later `since`. A new alert therefore starts
            // now, even if a reopened or escalated incident has its deadline in the past.
            let since = open_since(incident, &deadline).unwrap_or(now);
            alerts.push(alert(incident, deadline, since));
        }

        self.notifier.set_alerts(AlertKind::ResponseTarget, open.update(alerts, now));
        *lock(&self.status) = status;
        Ok(())
    }
}

fn alert_name(incident: &IncidentRecord, milestone: Milestone) -> String {
    format!("{}/{}", incident.id, milestone.name())
}

fn alert(incident: &IncidentRecord, deadline: Deadline, since: Timestamp) -> Alert {
    let IncidentRecord { id, summary, .. } = incident;
    let Deadline { milestone, warn_at, due_at } = deadline;
    let step = milestone.name();
    let advice = format!("{step} the incident; see `watchfire incidents show {id}`");
    let assignees = visible(&incident.assignees.join(", "));
    let data = json!({
        "incident": id, "title": summary.title, "severity": severity_key(summary.severity),
        "milestone": step, "due": time(due_at), "assignees": incident.assignees,
    });

    Alert {
        kind: AlertKind::ResponseTarget,
        name: alert_name(incident, milestone),
        severity: summary.severity,
        since,
        began: warn_at,
        ended: None,
        title: format!("Target to {step} {id} by {}: {}", time(due_at), visible(&summary.title)),
        facts: vec![
            ("Opened", time(incident.opened_at)),
            ("Assignee", if assignees.is_empty() { "none".into() } else { assignees }),
            ("Recommended action", advice.clone()),
        ],
        advice,
        event: WebhookEvent { kind: "response_target.at_risk".into(), data },
        incident: Some(*id),
    }
}

struct Tick;

struct DeadlineActor(Arc<DeadlineWatch>);

impl Behavior for DeadlineActor {
    type Message = Tick;
    type Status = DeadlineStatus;

    fn start(&mut self, cx: &mut Context<Tick>) {
        cx.schedule(INTERVAL, Tick);
    }

    async fn handle(&mut self, _: Tick, cx: &mut Context<Tick>) -> Handled {
        cx.schedule(INTERVAL, Tick);
        self.0.check().await
    }

    fn status(&self) -> DeadlineStatus {
        *lock(&self.0.status)
    }
}

impl Reporter for DeadlineWatch {
    fn metrics(&self, out: &mut Metrics) {
        let status = *lock(&self.status);
        let series = |counts: [u64; 3]| {
            Milestone::ALL.map(|milestone| {
                ([("milestone", milestone.name())], counts[milestone as usize] as f64)
            })
        };

        let help = "Open incidents that have used three quarters of a response target's time.";
        out.add(gauge("incidents_at_risk", help), series(status.at_risk));
        let help = "Open incidents that are past a response target.";
        out.add(gauge("incidents_overdue", help), series(status.overdue));
        let help = "Open incidents that are folded as noise.";
        out.one(gauge("incidents_folded", help), status.folded as f64);
    }
}
