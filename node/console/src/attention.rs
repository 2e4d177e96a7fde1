//! The attention queue: everything that needs a user's action, most urgent first.

use super::actors::NodeActor;
use super::cluster_cache::Cached;
use super::finding_cache::FindingSnapshot;
use super::widgets::{incident_url, waiting_time};
use admin::actor_admin::message::{HealthView, NodeActors};
use admin::{ClusterSurvey, Error, NodeResults, assignee, label_of};
use domain::{Incident, Severity, Timestamp};
use flow::tree::LifecycleStatus;
use std::collections::BTreeMap;
use std::sync::Arc;
use text::{list, plural, visible};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AttentionItem {
    /// A DOM ID that is stable for as long as the item exists.
    pub id: String,
    pub icon: &'static str,
    pub class: &'static str,
    pub title: String,
    pub text: String,
    /// The time that the item has been waiting.
    pub due: String,
    /// The start time, as text.
    pub since: String,
    /// The page on which to act.
    pub link: String,
    pub verb: &'static str,
}

pub fn attention_items(
    snapshot: &Result<Arc<FindingSnapshot>, Error>,
    survey: &Cached<ClusterSurvey>,
    actors: &Cached<Vec<NodeActors>>,
    health: &Cached<NodeResults<HealthView>>,
    now: Timestamp,
    is_standalone: bool,
) -> Vec<AttentionItem> {
    let mut all = survey.value.as_ref().map_or_else(Vec::new, |survey| region_items(survey, now));
    all.extend(snapshot.iter().filter_map(|snapshot| unassigned(snapshot, now, is_standalone)));
    all.extend(health.value.iter().flat_map(|health| warnings(health)));
    all.extend(actors.value.iter().filter_map(|actors| down_actors(actors)));
    all
}

/// Returns items for unhealthy regions and unreachable nodes.
fn region_items(survey: &ClusterSurvey, now: Timestamp) -> Vec<AttentionItem> {
    let mut all = Vec::new();
    for (name, region) in &survey.regions.regions {
        let unreachable = || region.nodes.iter().filter(|(_, node)| !node.reachable);
        let names: Vec<String> = unreachable().map(|(node, _)| node.clone()).collect();
        let title = match (region.serving, region.durable) {
            (false, _) => format!("Region {name} is not serving: events await analysis"),
            (true, false) => format!("Region {name} is not durable: results may not be replicated"),
            (true, true) => match &names[..] {
                [] => continue,
                [one] => format!("{one} is unreachable"),
                names => format!("{} are unreachable", list(names)),
            },
        };
        let silent = unreachable().filter_map(|(_, node)| node.heard_ms).max();
        let silent = silent.map(|ms| now.plus_secs(-(ms as f64) / 1e3));
        let (due, since) = silent.map(|from| waiting_time(from, now)).unwrap_or_default();
        let unserved = region.unserved.len() as u64;
        let impact = match unserved {
            0 => "All of the region's workloads are still running.".to_owned(),
            count => format!("{} not running.", plural(count, "workload is", "workloads are")),
        };
        let text = match names.as_slice() {
            [] => impact,
            names if title.contains(&names[0]) => impact,
            [one] => format!("{one} is unreachable. {impact}"),
            names => format!("{} are unreachable. {impact}", list(names)),
        };
        let level = if region.serving && region.durable { "warn" } else { "bad" };
        all.push(AttentionItem {
            id: format!("need-region-{name}"),
            icon: level,
            class: level,
            title,
            text,
            due,
            since,
            link: format!("/cluster?region={name}"),
            verb: "Review plan",
        });
    }
    // Most severe first.
    all.sort_by_key(|item| item.icon != "bad");
    all
}

/// Returns an item for unassigned incidents of at least medium severity.
fn unassigned(
    snapshot: &FindingSnapshot,
    now: Timestamp,
    is_standalone: bool,
) -> Option<AttentionItem> {
    let is_handled = |incident: &&Incident| {
        let records = incident.findings.iter().filter_map(|id| snapshot.record(*id));
        // A finding that arrived after the others were assigned makes the incident unassigned
        // again.
        let mut severe = records.filter(|record| record.effective_severity() >= Severity::Medium);
        severe.all(|r| assignee(r).is_some() || label_of(r).is_some())
    };
    let severe = snapshot.incidents.iter().filter(|one| one.severity >= Severity::Medium);
    let waiting: Vec<&Incident> = severe.filter(|one| !is_handled(one)).collect();
    let first = waiting.first()?;
    let oldest = waiting.iter().map(|one| one.first_seen).min()?;
    let (due, since) = waiting_time(oldest, now);
    let class = if first.severity >= Severity::High { "high" } else { "medium" };
    let id = "need-triage".into();
    let common =
        AttentionItem { id, icon: "eye", class, due, since, verb: "Triage", ..Default::default() };
    if let [one] = waiting.as_slice() {
        let (title, text) = (visible(&one.title), visible(&one.advice));
        return Some(AttentionItem { title, text, link: incident_url(one), ..common });
    }
    let mut kinds = Vec::new();
    for kind in waiting.iter().map(|one| one.class.title()) {
        if !kinds.contains(&kind) {
            kinds.push(kind);
        }
    }
    let text = format!("{}.", kinds.join(" · "));
    // Standalone mode has no assignees: an incident is done once all its findings are labelled.
    let (state, link) = match is_standalone {
        true => ("are unlabelled", "/threats"),
        false => ("are unassigned", "/threats?view=nobody"),
    };
    let title = format!("{} incidents {state}", waiting.len());
    Some(AttentionItem { title, text, link: link.into(), ..common })
}

/// Returns one item per distinct node health warning.
fn warnings(health: &NodeResults<HealthView>) -> Vec<AttentionItem> {
    let mut nodes_by_warning: BTreeMap<&String, Vec<String>> = BTreeMap::new();
    for (name, view) in health {
        for warning in view.iter().flat_map(|view| &view.warnings) {
            nodes_by_warning.entry(warning).or_default().push(name.clone());
        }
    }
    let item = |(n, (warning, names)): (usize, (&String, Vec<String>))| AttentionItem {
        id: format!("need-warning-{n}"),
        icon: "warn",
        class: "warn",
        title: format!("Health warning on {}", list(&names)),
        text: visible(warning),
        link: "/cluster".into(),
        verb: "View",
        ..AttentionItem::default()
    };
    nodes_by_warning.into_iter().enumerate().map(item).collect()
}

fn down_actors(nodes: &[NodeActors]) -> Option<AttentionItem> {
    let all = nodes.iter().flat_map(NodeActor::all);
    let down = all.filter(|at| at.actor.status == LifecycleStatus::Down);
    let all: Vec<String> = down.map(|at| format!("{} {}", at.node, at.actor.path)).collect();
    Some(AttentionItem {
        id: "need-actors".into(),
        icon: "bad",
        class: "bad",
        title: format!("{} down", plural(all.len() as u64, "component is", "components are")),
        text: all.first()?.clone(),
        link: "/actors".into(),
        verb: "Inspect",
        ..AttentionItem::default()
    })
}
