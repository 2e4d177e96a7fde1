//! The attention queue: everything that needs a user's action, most urgent first.

use super::board::Sorted;
use super::overview::{link, since};
use super::sources::Heard;
use admin::actor_admin::message::{HealthView, NodeActors};
use admin::{Answers, Error, Survey, assignee, label_of};
use flow::tree::Status;
use std::collections::BTreeMap;
use std::sync::Arc;
use text::{list, plural, visible};
use threat::{Incident, Severity, Timestamp};

/// An entry in the attention queue.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Need {
    /// A DOM ID that is stable for as long as the item exists.
    pub id: String,
    pub icon: &'static str,
    /// The CSS class of the icon.
    pub class: &'static str,
    pub title: String,
    /// The details below the title.
    pub text: String,
    /// The time that the item has been waiting.
    pub due: String,
    /// The start time, as text.
    pub since: String,
    /// The page on which to act.
    pub link: String,
    /// The label of the link.
    pub verb: &'static str,
}

/// Collects all items that need attention.
pub fn needs(
    sorted: &Result<Arc<Sorted>, Error>,
    survey: &Heard<Survey>,
    actors: &Heard<Vec<NodeActors>>,
    health: &Heard<Answers<HealthView>>,
    now: Timestamp,
    alone: bool,
) -> Vec<Need> {
    let mut all = Vec::new();
    if let Some(survey) = &survey.value {
        all.extend(of_regions(survey, now));
    }
    if let Ok(sorted) = sorted {
        all.extend(unassigned(sorted, now, alone));
    }
    if let Some(health) = &health.value {
        all.extend(warnings(health));
    }
    if let Some(actors) = &actors.value {
        all.extend(down(actors));
    }
    all
}

/// Returns items for unhealthy regions and unreachable nodes.
fn of_regions(survey: &Survey, now: Timestamp) -> Vec<Need> {
    let mut all = Vec::new();
    for (name, region) in &survey.regions.regions {
        let away = || region.nodes.iter().filter(|(_, node)| !node.reachable);
        let names: Vec<String> = away().map(|(node, _)| node.clone()).collect();
        let what = match (region.serving, region.durable) {
            (false, _) => format!("Region {name} does not serve"),
            (true, false) => format!("Region {name} is not durable"),
            (true, true) if !names.is_empty() => {
                format!(
                    "{} not respond",
                    if names.len() == 1 {
                        format!("{} does", names[0])
                    } else {
                        format!("{} do", list(&names))
                    }
                )
            }
            _ => continue,
        };
        let silent = away().filter_map(|(_, node)| node.heard_ms).max();
        let silent = silent.map(|ms| now.plus_secs(-(ms as f64) / 1e3));
        let (due, since) = silent.map(|from| since(from, now)).unwrap_or_default();
        let unserved = region.unserved.len() as u64;
        let behind = match unserved {
            0 => "Others have taken over its workloads.".to_owned(),
            count => format!("{} no owner.", plural(count, "workload has", "workloads have")),
        };
        let text = match names.as_slice() {
            [] => behind,
            names if what.contains(&names[0]) => behind,
            [one] => format!("{one} does not respond. {behind}"),
            names => format!("{} do not respond. {behind}", list(names)),
        };
        let bad = !region.serving || !region.durable;
        all.push(Need {
            id: format!("need-region-{name}"),
            icon: if bad { "bad" } else { "warn" },
            class: if bad { "bad" } else { "warn" },
            title: what,
            text,
            due,
            since,
            link: format!("/cluster?region={name}"),
            verb: "Review plan",
        });
    }
    // Most severe first.
    all.sort_by_key(|need| need.icon != "bad");
    all
}

/// Returns an item for unassigned incidents of at least medium severity.
fn unassigned(sorted: &Sorted, now: Timestamp, alone: bool) -> Option<Need> {
    let is_taken = |incident: &&Incident| {
        let records = incident.threats.iter().filter_map(|id| sorted.record(*id));
        // A finding that arrived after the others were assigned makes the incident unassigned
        // again.
        let mut grave = records.filter(|record| record.gravity() >= Severity::Medium);
        grave.all(|r| assignee(r).is_some() || label_of(r).is_some())
    };
    let grave = sorted.incidents.iter().filter(|one| one.severity >= Severity::Medium);
    let waiting: Vec<&Incident> = grave.filter(|one| !is_taken(one)).collect();
    let first = waiting.first()?;
    let oldest = waiting.iter().map(|one| one.first_seen).min()?;
    let (due, since) = since(oldest, now);
    let class = if first.severity >= Severity::High { "high" } else { "medium" };
    let common =
        Need { icon: "eye", class, due, since, id: "need-triage".into(), ..Need::default() };
    if let [one] = waiting.as_slice() {
        let (title, text) = (visible(&one.title), visible(&one.advice));
        return Some(Need { title, text, link: link(one), verb: "Triage", ..common });
    }
    let mut kinds: Vec<String> = Vec::new();
    for one in &waiting {
        let kind = one.class.title().to_owned();
        if !kinds.contains(&kind) {
            kinds.push(kind);
        }
    }
    let text = format!("{}.", kinds.join(" · "));
    // Standalone mode has no assignees: an incident is done once all its findings are labelled.
    let (state, link) = match alone {
        true => ("have no label", "/threats"),
        false => ("are unassigned", "/threats?view=nobody"),
    };
    let title = format!("{} incidents {state}", waiting.len());
    Some(Need { title, text, link: link.into(), verb: "Triage", ..common })
}

/// Returns one item per distinct node health warning.
fn warnings(health: &Answers<HealthView>) -> Vec<Need> {
    let mut by: BTreeMap<&String, Vec<String>> = BTreeMap::new();
    for (name, view) in health {
        for warning in view.iter().flat_map(|view| &view.warnings) {
            by.entry(warning).or_default().push(name.clone());
        }
    }
    let need = |(n, (warning, names)): (usize, (&String, Vec<String>))| Need {
        id: format!("need-warning-{n}"),
        icon: "warn",
        class: "warn",
        title: format!("{} {} you", list(&names), if names.len() == 1 { "warns" } else { "warn" }),
        text: visible(warning),
        link: "/cluster".into(),
        verb: "Look",
        ..Need::default()
    };
    by.into_iter().enumerate().map(need).collect()
}

/// Returns an item for actors that are down.
fn down(nodes: &[NodeActors]) -> Option<Need> {
    let all = nodes.iter().flat_map(|node| {
        let actors = node.actors.iter().flatten().filter(|actor| actor.status == Status::Down);
        actors.map(move |actor| format!("{} {}", node.node, actor.path))
    });
    let all: Vec<String> = all.collect();
    Some(Need {
        id: "need-actors".into(),
        icon: "bad",
        class: "bad",
        title: format!("{} down", plural(all.len() as u64, "actor is", "actors are")),
        text: all.first()?.clone(),
        link: "/actors".into(),
        verb: "Inspect",
        ..Need::default()
    })
}
