//! Describes a stall for the notification channels.

use domain::{Severity, Timestamp};
use formatting::{list, visible};
use notify::alerts::{Alert, AlertKind, WebhookEvent};
use notify::open_alerts::OpenAlerts;
use observability::{Stall, StallCause};
use serde_json::json;

/// Returns the alert about a stall on `node`, which continues the `open` one if there is any.
pub(super) fn describe(node: &str, stall: &Stall, open: &OpenAlerts, now: Timestamp) -> Alert {
    let Stall { tenant, sites, cause, actors, .. } = stall;
    // All nodes that receive the events of a site without an owner report the same problem.
    let name = match (cause, tenant) {
        (StallCause::NoOwner, _) => format!("site:{}", list(sites)),
        (_, Some(tenant)) => format!("node:{node}/{tenant}"),
        (_, None) => format!("node:{node}"),
    };
    let since = open.since(&name).unwrap_or(now);
    let advice = stall.advice(node);

    let data = json!({
        "node": node, "tenant": tenant, "sites": sites, "cause": cause, "actors": actors,
    });
    let mut facts = vec![("Cause", stall.reason())];
    if stall.has_waiting_sites() {
        facts.push(("Sites", visible(&list(sites))));
    }
    facts.push(("Recommended action", advice.clone()));

    Alert {
        kind: AlertKind::StalledAnalysis,
        name,
        severity: Severity::High,
        since,
        began: since,
        ended: None,
        title: format!("Analysis has stalled {}: {}", stall.place(node), stall.reason()),
        advice,
        facts,
        event: WebhookEvent { kind: "analysis.stalled".into(), data },
        incident: None,
    }
}
