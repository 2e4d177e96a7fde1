//! Builds the rows of each console page.

use super::snapshot::Snapshot;
use crate::commands::actors::{HEADER, columns, indented_name};
use crate::prompt::yes_no;
use domain::{Incident, Severity, Timestamp};
use models::rollout::describe_evidence;
use text::{plural, time, visible};

/// Page titles, in the order of their number keys.
pub const PAGES: [&str; 6] = ["Overview", "Findings", "Actors", "Cluster", "Models", "Audit"];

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
    /// The ID of the incident that the row describes.
    pub incident: Option<String>,
}

impl Row {
    fn new(urgency: Urgency, text: String) -> Self {
        Self { urgency, text, incident: None }
    }
}

pub fn rows(snapshot: &Snapshot, page: usize) -> (String, Vec<Row>) {
    match page {
        0 => ("Needs attention, most urgent first".into(), attention_queue(snapshot)),
        1 => {
            let header = format!("{:14} {:12} {:12} incident", "severity", "status", "last seen");
            (header, snapshot.incidents.iter().map(|one| incident(snapshot, one)).collect())
        }
        2 => (format!("{:36} {HEADER}", "actor"), actors(snapshot)),
        3 => {
            let header = "node           region   role       serving   durable ";
            (header.into(), cluster(snapshot))
        }
        4 => (" bundle stage           nodes  last step".into(), bundles(snapshot)),
        _ => (format!("{:>6}  {:20}  user, action", "entry", "time"), audit(snapshot)),
    }
}

pub fn headline(snapshot: &Snapshot) -> (Urgency, String) {
    let all = attention_queue(snapshot);
    let count = |urgency| all.iter().filter(|row| row.urgency == urgency).count() as u64;
    let (now, later) = (count(Urgency::Critical), count(Urgency::Warning));
    let urgent = plural(now, "urgent item", "urgent items");
    let warnings = plural(later, "warning", "warnings");
    match (now, later) {
        (0, 0) => (Urgency::Normal, "Nothing needs attention".into()),
        (0, _) => (Urgency::Warning, warnings),
        (_, 0) => (Urgency::Critical, urgent),
        _ => (Urgency::Critical, format!("{urgent}, {warnings}")),
    }
}

/// Returns cluster faults and untriaged incidents as one queue, most urgent first.
fn attention_queue(snapshot: &Snapshot) -> Vec<Row> {
    let mut all: Vec<Row> =
        snapshot.missing.iter().map(|reason| Row::new(Urgency::Critical, reason.clone())).collect();
    for node in &snapshot.nodes {
        let urgency = if node.role.is_empty() { Urgency::Critical } else { Urgency::Warning };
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
    let untriaged = snapshot.incidents.iter().filter(|one| triage_status(snapshot, one) == "open");
    all.extend(
        untriaged.map(|one| incident(snapshot, one)).filter(|row| row.urgency > Urgency::Normal),
    );
    all.sort_by_key(|row| std::cmp::Reverse(row.urgency));
    all
}

/// Returns an incident's triage status: the first status other than `open` among its findings.
fn triage_status<'a>(snapshot: &'a Snapshot, incident: &Incident) -> &'a str {
    let statuses = incident.findings.iter().filter_map(|id| snapshot.handled.get(id));
    statuses.map(String::as_str).find(|state| *state != "open").unwrap_or("open")
}

fn incident(snapshot: &Snapshot, it: &Incident) -> Row {
    let urgency = match it.severity {
        Severity::Critical | Severity::High => Urgency::Critical,
        Severity::Medium => Urgency::Warning,
        _ => Urgency::Normal,
    };
    let (severity, state, last) =
        (it.severity.name(), triage_status(snapshot, it), short_time(it.last_seen));
    let text = format!("{severity:14} {state:12} {last:12} {}", visible(&it.title));
    Row { urgency, text, incident: Some(it.id.to_string()) }
}

/// Formats a time without the year and seconds.
fn short_time(at: Timestamp) -> String {
    time(at).get(5..16).map_or_else(String::new, |time| time.replace('T', " "))
}

/// Lists the actors that are not up, followed by each node's supervision tree.
fn actors(snapshot: &Snapshot) -> Vec<Row> {
    let (mut problems, mut all) = (Vec::new(), Vec::new());
    for node in &snapshot.actors {
        let actors = match &node.actors {
            Ok(actors) => actors,
            Err(reason) => {
                // An unreachable node is flagged only once, in its own row.
                let is_unreachable =
                    snapshot.nodes.iter().any(|it| it.name == node.node && it.role.is_empty());
                let urgency = if is_unreachable { Urgency::Normal } else { Urgency::Critical };
                problems.push(Row::new(urgency, format!("{} unavailable: {reason}", node.node)));
                continue;
            }
        };
        all.push(Row::new(Urgency::Normal, format!("{} ({})", node.node, node.region)));
        for actor in actors {
            let name = indented_name(actor);
            all.push(Row::new(Urgency::Normal, format!("{name:36} {}", columns(actor))));
            if actor.status.name() != "up" {
                let name = format!("{} {}", node.node, actor.path);
                problems.push(Row::new(Urgency::Critical, format!("{name:36} {}", columns(actor))));
            }
        }
    }
    problems.extend(all);
    problems
}

fn cluster(snapshot: &Snapshot) -> Vec<Row> {
    let mut all = Vec::new();
    for it in &snapshot.nodes {
        let role = match (&*it.role, it.votes) {
            ("", _) => "unknown",
            (role, true) => role,
            (_, false) => "learner",
        };
        let (serving, durable) = (yes_no(it.serving), yes_no(it.durable));
        let troubles = it.problems.join("; ");
        let urgency = if it.serving && it.durable { Urgency::Normal } else { Urgency::Critical };
        let (name, region) = (&it.name, &it.region);
        let text = format!("{name:14} {region:8} {role:10} {serving:9} {durable:8} {troubles}");
        all.push(Row::new(urgency, text));
    }
    for it in &snapshot.regions {
        let order =
            it.order.as_ref().map_or_else(String::new, |order| format!(", directive: {order}"));
        let text = format!(
            "region {}: {}, {} home workloads, {} owned, {} without an active owner{order}",
            it.name,
            plural(it.nodes as u64, "node", "nodes"),
            it.home,
            it.owned,
            it.unserved
        );
        all.push(Row::new(if it.unserved > 0 { Urgency::Critical } else { Urgency::Normal }, text));
    }
    all
}

fn bundles(snapshot: &Snapshot) -> Vec<Row> {
    let bundle = |it: &super::snapshot::BundleSummary| {
        let last = visible(&describe_evidence(&it.last));
        let text = format!("{:>7} {:12} {:>8}  {last}", it.version, it.stage, it.used_by);
        Row::new(Urgency::Normal, text)
    };
    snapshot.bundles.iter().rev().map(bundle).collect()
}

fn audit(snapshot: &Snapshot) -> Vec<Row> {
    let line = |(number, entry, _): &admin::NumberedAuditEntry| {
        let (time, line) = (text::time(entry.at), console::changes::line(entry));
        Row::new(Urgency::Normal, format!("{number:>6}  {time:20}  {line}"))
    };
    snapshot.audit.iter().map(line).collect()
}
