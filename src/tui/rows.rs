//! Builds the rows of each console page.

use super::snapshot::{Approval, BundleSummary, NodeSummary, RegionSummary, Snapshot};
use crate::commands::actors::{HEADER, columns, indented_name};
use crate::commands::incidents::assignee_names;
use crate::prompt::yes_no;
use domain::{Incident, Severity, Timestamp};
use formatting::{plural, severity_key, time, truncate, visible};
use model_service::rollout::describe_evidence;
use pipeline::findings::view::status_name;

/// The overview limits its incidents, so that the system problems after them stay in view.
const MAX_QUEUED_INCIDENTS: usize = 12;

/// Page titles, in the order of their number keys.
pub const PAGES: [&str; 6] = ["Overview", "Incidents", "Actors", "Cluster", "Models", "Audit"];

/// The urgency of a row. It sets the color, but the row's text conveys it too.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Urgency {
    #[default]
    Normal,
    /// Needs attention eventually.
    Warning,
    /// Needs attention now.
    Critical,
}

/// One row of a page.
#[derive(Clone, Debug)]
pub struct Row {
    pub urgency: Urgency,
    pub text: String,
    /// The ID of the incident or playbook run that the row describes.
    pub subject: Option<String>,
    /// The text to show without the rows above, if `text` depends on them.
    standalone_text: Option<String>,
}

impl Row {
    fn new(urgency: Urgency, text: String) -> Self {
        Self { urgency, text, subject: None, standalone_text: None }
    }

    /// Returns the row as a filter shows it, if it contains all of the filter's words.
    pub fn filtered(mut self, filter: &str) -> Option<Self> {
        if filter.is_empty() {
            return Some(self);
        }

        self.text = self.standalone_text.take().unwrap_or(self.text);
        let text = self.text.to_lowercase();
        filter.to_lowercase().split_whitespace().all(|word| text.contains(word)).then_some(self)
    }
}

/// Returns the header and the rows of the page with this index in `PAGES`.
pub fn rows(snapshot: &Snapshot, page: usize) -> (String, Vec<Row>) {
    match page {
        0 => ("Work queue: approvals, incidents, system problems".into(), queue(snapshot)),
        1 => incident_rows(snapshot, usize::MAX),
        2 => (format!("{:36} {HEADER}", "actor"), actors(snapshot)),
        3 => {
            let header = "node           region   role       serving   durable ";
            (header.into(), cluster(snapshot))
        }
        4 => (" bundle stage           nodes  last step".into(), bundles(snapshot)),
        _ => (format!("{:>6}  {:20}  user, action", "entry", "time"), audit(snapshot)),
    }
}

/// Counts the approvals, the open incidents and the system problems.
pub fn headline(snapshot: &Snapshot) -> (Urgency, String) {
    let problems = problems(snapshot);
    let mut parts = Vec::new();
    let mut urgency = problems.iter().map(|row| row.urgency).max().unwrap_or_default();

    if !snapshot.approvals.is_empty() {
        urgency = Urgency::Critical;
        parts.push(plural(snapshot.approvals.len() as u64, "approval", "approvals"));
    }
    if let Some(worst) = snapshot.incidents.iter().map(|incident| incident.severity).max() {
        urgency = urgency.max(severity_urgency(worst));
        let count = snapshot.incidents.iter().filter(|incident| incident.severity == worst).count();
        let all = plural(snapshot.incidents.len() as u64, "open incident", "open incidents");
        parts.push(format!("{all} ({count} {})", severity_key(worst)));
    }
    if !problems.is_empty() {
        parts.push(plural(problems.len() as u64, "system problem", "system problems"));
    }

    (urgency, if parts.is_empty() { "Nothing needs attention".into() } else { parts.join(", ") })
}

/// Returns the work queue: pending approvals, the most severe incidents, and system problems.
fn queue(snapshot: &Snapshot) -> Vec<Row> {
    let mut all: Vec<Row> =
        snapshot.approvals.iter().map(|approval| approval_row(snapshot, approval)).collect();
    let (_header, incidents) = incident_rows(snapshot, MAX_QUEUED_INCIDENTS);
    all.extend(incidents);
    if let more @ 1.. = snapshot.incidents.len().saturating_sub(MAX_QUEUED_INCIDENTS) {
        let more = plural(more as u64, "more incident", "more incidents");
        all.push(Row::new(Urgency::Normal, format!("and {more} on page 2")));
    }
    all.extend(problems(snapshot));
    all
}

fn approval_row(snapshot: &Snapshot, approval: &Approval) -> Row {
    let secs = |time: &str| time.parse().ok().map(jiff::Timestamp::as_second);
    let left = match secs(&approval.deadline).zip(secs(&snapshot.at)) {
        Some((deadline, now)) if deadline > now => {
            format!("{} left", formatting::duration((deadline - now) as f64))
        }
        _ => "due now".into(),
    };

    let subject = if approval.entity.is_empty() {
        String::new()
    } else {
        format!(" for {}", approval.entity)
    };
    let text = format!("Approval {left:21} {}{subject}: {}", approval.playbook, approval.question);
    Row { subject: Some(approval.run.clone()), ..Row::new(Urgency::Critical, visible(&text)) }
}

/// Returns the faults of the cluster, most urgent first.
fn problems(snapshot: &Snapshot) -> Vec<Row> {
    let mut all: Vec<Row> =
        snapshot.missing.iter().map(|reason| Row::new(Urgency::Critical, reason.clone())).collect();
    for node in &snapshot.nodes {
        let urgency = if node.is_unreachable() { Urgency::Critical } else { Urgency::Warning };
        let trouble = |reason: &String| Row::new(urgency, format!("node {}: {reason}", node.name));
        all.extend(node.problems.iter().map(trouble));
    }
    for region in snapshot.regions.iter().filter(|region| region.unserved > 0) {
        let text =
            format!("region {}: {} workloads have no active owner", region.name, region.unserved);
        all.push(Row::new(Urgency::Critical, text));
    }
    let down = actors(snapshot).into_iter().filter(|row| row.urgency > Urgency::Normal);
    all.extend(down.map(|row| Row { text: format!("actor {}", row.text), ..row }));

    all.sort_by_key(|row| std::cmp::Reverse(row.urgency));
    all
}

const fn severity_urgency(severity: Severity) -> Urgency {
    match severity {
        Severity::Critical | Severity::High => Urgency::Critical,
        Severity::Medium => Urgency::Warning,
        _ => Urgency::Normal,
    }
}

/// Returns the header and the rows of the `limit` most severe incidents.
fn incident_rows(snapshot: &Snapshot, limit: usize) -> (String, Vec<Row>) {
    let shown = &snapshot.incidents[..limit.min(snapshot.incidents.len())];
    let times: Vec<String> =
        shown.iter().map(|incident| short_time(incident.last_seen, &snapshot.at)).collect();
    let width = times.iter().map(String::len).max().unwrap_or_default().max("last seen".len());
    let line = |[severity, status, assignee, seen, title]: [&str; 5]| {
        format!("{severity:8} {status:11} {assignee:9} {seen:width$} {title}")
    };

    let row = |(incident, seen): (&Incident, &String)| {
        let triage = snapshot.triage_of(incident);
        let assignee = truncate(&assignee_names(&triage.assignees), 9);
        let is_lowest = incident.severity == Severity::Informational;
        let severity = if is_lowest { "Info" } else { incident.severity.name() };
        let text = line([
            severity,
            status_name(triage.status),
            &assignee,
            seen,
            &visible(&incident.title),
        ]);
        Row {
            urgency: severity_urgency(incident.severity),
            text,
            subject: Some(incident.id.to_string()),
            standalone_text: None,
        }
    };

    let header = line(["severity", "status", "assignee", "last seen", "incident"]);
    (header, shown.iter().zip(&times).map(row).collect())
}

/// Formats a time without seconds, and without the year if that is the year of `now`.
fn short_time(at: Timestamp, now: &str) -> String {
    // In `2026-01-05T08:00:00Z`, the month starts at byte 5 and the minutes end at byte 16.
    let full = time(at);
    let from = if full.get(..5) == now.get(..5) { 5 } else { 0 };
    // A time on a relative clock has no date.
    let short = full.get(from..16).filter(|_| full.ends_with('Z'));
    short.unwrap_or(&full).replace('T', " ")
}

/// Lists the actors that are not up, followed by each node's supervision tree.
fn actors(snapshot: &Snapshot) -> Vec<Row> {
    let mut problems = Vec::new();
    let mut all = Vec::new();
    for node in &snapshot.actors {
        let actors = match &node.actors {
            Ok(actors) => actors,
            Err(reason) => {
                // An unreachable node is flagged only once, in its own row.
                let is_unreachable = snapshot
                    .nodes
                    .iter()
                    .any(|summary| summary.name == node.node && summary.is_unreachable());
                let urgency = if is_unreachable { Urgency::Normal } else { Urgency::Critical };
                problems.push(Row::new(urgency, format!("{} unavailable: {reason}", node.node)));
                continue;
            }
        };

        all.push(Row::new(Urgency::Normal, format!("{} ({})", node.node, node.region)));
        for actor in actors {
            let name = indented_name(actor);
            let mut row = Row::new(Urgency::Normal, format!("{name:36} {}", columns(actor)));

            let full_name = format!("{} {}", node.node, actor.path);
            let full_text = format!("{full_name:36} {}", columns(actor));
            if !actor.status.is_up() {
                problems.push(Row::new(Urgency::Critical, full_text.clone()));
            }
            row.standalone_text = Some(full_text);
            all.push(row);
        }
    }
    problems.extend(all);
    problems
}

fn cluster(snapshot: &Snapshot) -> Vec<Row> {
    let nodes = snapshot.nodes.iter().map(node_row);
    nodes.chain(snapshot.regions.iter().map(region_row)).collect()
}

fn node_row(node: &NodeSummary) -> Row {
    let role: &str = if node.is_unreachable() {
        "unknown"
    } else if node.votes {
        &node.role
    } else {
        "learner"
    };
    let serving = yes_no(node.serving);
    let durable = yes_no(node.durable);
    let problems = node.problems.join("; ");
    let is_healthy = node.serving && node.durable && !node.is_stalled;
    let urgency = if is_healthy { Urgency::Normal } else { Urgency::Critical };
    let name = &node.name;
    let region = &node.region;
    let text = format!("{name:14} {region:8} {role:10} {serving:9} {durable:8} {problems}");
    Row::new(urgency, text)
}

/// Summarizes a region: the workloads whose home it is, those that its nodes own now, and any
/// *directive*, an operator's order such as a drain.
fn region_row(region: &RegionSummary) -> Row {
    let order =
        region.order.as_ref().map_or_else(String::new, |order| format!(", directive: {order}"));
    let text = format!(
        "region {}: {}, {} home workloads, {} owned, {} without an active owner{order}",
        region.name,
        plural(region.nodes as u64, "node", "nodes"),
        region.home,
        region.owned,
        region.unserved
    );
    Row::new(if region.unserved > 0 { Urgency::Critical } else { Urgency::Normal }, text)
}

fn bundles(snapshot: &Snapshot) -> Vec<Row> {
    let row = |bundle: &BundleSummary| {
        let last = visible(&describe_evidence(&bundle.last));
        let text =
            format!("{:>7} {:12} {:>8}  {last}", bundle.version, bundle.stage, bundle.used_by);
        Row::new(Urgency::Normal, text)
    };
    snapshot.bundles.iter().rev().map(row).collect()
}

fn audit(snapshot: &Snapshot) -> Vec<Row> {
    let line = |numbered: &admin::NumberedAuditEntry| {
        let admin::NumberedAuditEntry { number, entry, .. } = numbered;
        let time = formatting::time(entry.at);
        let line = admin::changes::line(entry);
        Row::new(Urgency::Normal, format!("{number:>6}  {time:20}  {line}"))
    };
    // A failed request has two entries, of which only the failure is shown.
    let requests =
        admin::changes::outcomes(snapshot.audit.iter().collect(), |numbered| &numbered.entry);
    requests.into_iter().map(line).collect()
}
