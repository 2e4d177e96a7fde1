//! Builds the rows of each console page.

use super::seen::Seen;
use crate::commands::actors::{HEADER, columns};
use text::{plural, time, visible};
use threat::{Incident, Severity, Timestamp};

/// Page titles, in the order of their number keys.
pub const PAGES: [&str; 6] = ["Overview", "Threats", "Actors", "Cluster", "Models", "Audit"];

/// The urgency of a row. It sets the color, but the row's text conveys it too.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Mark {
    Fine,
    /// Needs attention eventually.
    Warning,
    /// Needs attention now.
    Bad,
}

/// One row of a page.
#[derive(Clone, Debug)]
pub struct Row {
    pub mark: Mark,
    pub text: String,
    /// The ID of the incident that the row describes.
    pub incident: Option<String>,
}

impl Row {
    fn new(mark: Mark, text: String) -> Self {
        Self { mark, text, incident: None }
    }
}

/// Returns the column header and the rows of a page.
pub fn rows(seen: &Seen, page: usize) -> (String, Vec<Row>) {
    match page {
        0 => ("what needs a person, the most urgent first".into(), needs(seen)),
        1 => {
            let header = format!("{:14} {:12} {:12} incident", "severity", "status", "last seen");
            (header, seen.incidents.iter().map(|one| incident(seen, one)).collect())
        }
        2 => (format!("{:36} {HEADER}", "actor"), actors(seen)),
        3 => {
            let header = format!(
                "{:14} {:8} {:10} {:9} {:8}",
                "node", "region", "role", "serving", "durable"
            );
            (header, cluster(seen))
        }
        4 => (format!("{:>7} {:12} {:>8}  last step", "bundle", "stage", "used by"), bundles(seen)),
        _ => (format!("{:>6}  {:20}  who, what", "entry", "time"), audit(seen)),
    }
}

/// Summarizes the number of items that need attention.
pub fn headline(seen: &Seen) -> (Mark, String) {
    let all = needs(seen);
    let count = |mark| all.iter().filter(|row| row.mark == mark).count() as u64;
    match (count(Mark::Bad), count(Mark::Warning)) {
        (0, 0) => (Mark::Fine, "Nothing needs you now.".into()),
        (0, some) => (Mark::Warning, format!("{} can wait.", plural(some, "thing", "things"))),
        (now, 0) => (Mark::Bad, format!("{} you now.", plural(now, "thing needs", "things need"))),
        (now, some) => {
            let now = plural(now, "thing needs", "things need");
            (Mark::Bad, format!("{now} you now, {some} more can wait."))
        }
    }
}

/// Returns cluster faults and untriaged incidents as one queue, most urgent first.
fn needs(seen: &Seen) -> Vec<Row> {
    let mut all: Vec<Row> =
        seen.missing.iter().map(|why| Row::new(Mark::Bad, why.clone())).collect();
    for node in &seen.nodes {
        let mark = if node.role.is_empty() { Mark::Bad } else { Mark::Warning };
        let trouble = |why: &String| Row::new(mark, format!("node {}: {why}", node.name));
        all.extend(node.troubles.iter().map(trouble));
    }
    for region in seen.regions.iter().filter(|region| region.unserved > 0) {
        let text = format!("region {}: nobody acts for {} workloads", region.name, region.unserved);
        all.push(Row::new(Mark::Bad, text));
    }
    let down = actors(seen).into_iter().filter(|row| row.mark > Mark::Fine);
    all.extend(down.map(|row| Row { text: format!("actor {}", row.text), ..row }));
    let untouched = seen.incidents.iter().filter(|one| state(seen, one) == "open");
    all.extend(untouched.map(|one| incident(seen, one)).filter(|row| row.mark > Mark::Fine));
    all.sort_by_key(|row| std::cmp::Reverse(row.mark));
    all
}

/// Returns an incident's triage status: the first status other than `open` among its findings.
fn state<'a>(seen: &'a Seen, incident: &Incident) -> &'a str {
    let known = incident.threats.iter().filter_map(|id| seen.handled.get(id));
    known.map(String::as_str).find(|state| *state != "open").unwrap_or("open")
}

fn incident(seen: &Seen, it: &Incident) -> Row {
    let mark = match it.severity {
        Severity::Critical | Severity::High => Mark::Bad,
        Severity::Medium => Mark::Warning,
        _ => Mark::Fine,
    };
    let (severity, state, last) = (it.severity.name(), state(seen, it), short(it.last_seen));
    let text = format!("{severity:14} {state:12} {last:12} {}", visible(&it.title));
    Row { mark, text, incident: Some(it.id.to_string()) }
}

/// Formats a time without the year and seconds.
fn short(at: Timestamp) -> String {
    time(at).get(5..16).map_or_else(String::new, |time| time.replace('T', " "))
}

/// Lists the actors that are not up, followed by each node's supervision tree.
fn actors(seen: &Seen) -> Vec<Row> {
    let (mut odd, mut all) = (Vec::new(), Vec::new());
    for node in &seen.actors {
        let actors = match &node.actors {
            Ok(actors) => actors,
            Err(why) => {
                // An unreachable node is flagged only once, in its own row.
                let is_silent =
                    seen.nodes.iter().any(|it| it.name == node.node && it.role.is_empty());
                let mark = if is_silent { Mark::Fine } else { Mark::Bad };
                odd.push(Row::new(mark, format!("{} does not tell: {why}", node.node)));
                continue;
            }
        };
        all.push(Row::new(Mark::Fine, format!("{} ({})", node.node, node.region)));
        for actor in actors {
            let (depth, name) = (actor.path.matches('/').count(), actor.path.rsplit('/').next());
            let name = format!("{:1$}{2}", "", 2 * (depth + 1), name.unwrap_or_default());
            all.push(Row::new(Mark::Fine, format!("{name:36} {}", columns(actor))));
            if actor.status.name() != "up" {
                let name = format!("{} {}", node.node, actor.path);
                odd.push(Row::new(Mark::Bad, format!("{name:36} {}", columns(actor))));
            }
        }
    }
    odd.extend(all);
    odd
}

fn cluster(seen: &Seen) -> Vec<Row> {
    let word = |is: bool| if is { "yes" } else { "NO" };
    let mut all = Vec::new();
    for it in &seen.nodes {
        let role = match (&*it.role, it.votes) {
            ("", _) => "silent",
            (role, true) => role,
            (_, false) => "learner",
        };
        let (serving, durable) = (word(it.serving), word(it.durable));
        let troubles = it.troubles.join("; ");
        let mark = if it.serving && it.durable { Mark::Fine } else { Mark::Bad };
        let (name, region) = (&it.name, &it.region);
        let text = format!("{name:14} {region:8} {role:10} {serving:9} {durable:8} {troubles}");
        all.push(Row::new(mark, text));
    }
    for it in &seen.regions {
        let order = it.order.as_ref().map_or_else(String::new, |order| format!(", order: {order}"));
        let text = format!(
            "region {}: {}, {} workloads at home, owns {}, {} without an owner that acts{order}",
            it.name,
            plural(it.nodes as u64, "node", "nodes"),
            it.home,
            it.owned,
            it.unserved
        );
        all.push(Row::new(if it.unserved > 0 { Mark::Bad } else { Mark::Fine }, text));
    }
    all
}

fn bundles(seen: &Seen) -> Vec<Row> {
    let bundle = |it: &super::seen::Bundle| {
        let text =
            format!("{:>7} {:12} {:>8}  {}", it.version, it.stage, it.used_by, visible(&it.last));
        Row::new(Mark::Fine, text)
    };
    seen.bundles.iter().rev().map(bundle).collect()
}

fn audit(seen: &Seen) -> Vec<Row> {
    let line = |it: &api::adapters::audit::Line| {
        let (who, what, detail) = (visible(&it.who), visible(&it.what), visible(&it.detail));
        Row::new(Mark::Fine, format!("{:>6}  {:20}  {who}  {what}  {detail}", it.number, it.time))
    };
    seen.audit.iter().map(line).collect()
}
