//! Global search over pages, findings, nodes, actors, model bundles, playbooks and region
//! operations.

use super::actors::short;
use super::board::Sorted;
use super::frame::places;
use super::look::{encoded, icon};
use super::{Ask, Part, Sheet};
use crate::Console;
use maud::html;
use regions::orders::Order;
use text::{number, plural, visible};

/// The result limit per kind, followed by the overall limit. The individual pages list the rest.
const OF_A_KIND: usize = 6;
const ALL: usize = 24;

/// A search result.
struct Found {
    icon: &'static str,
    name: String,
    what: String,
    link: String,
}

impl Found {
    fn new(icon: &'static str, name: &str, what: impl Into<String>, link: String) -> Self {
        Self { icon, name: visible(name), what: what.into(), link }
    }
}

/// The lowercased words of a query.
struct Words(Vec<String>);

impl Words {
    /// Returns whether `text` contains every term.
    fn are_in(&self, text: &str) -> bool {
        let text = text.to_lowercase();
        self.0.iter().all(|word| text.contains(word))
    }
}

pub async fn page(api: &Console, ask: &Ask) -> Sheet {
    let typed = ask.field("q").trim();
    let words = Words(typed.to_lowercase().split_whitespace().map(str::to_owned).collect());
    let mut found = pages(api, &words);
    if !words.0.is_empty() {
        let (sorted, survey, actors, rollouts) =
            tokio::join!(api.sorted(), api.survey(), api.actors(), api.rollouts());
        found.extend(findings(&sorted.unwrap_or_default(), &words, typed));
        if let Some(survey) = &survey.value {
            found.extend(nodes(survey, &words));
        }
        if let Some(all) = &rollouts.value {
            found.extend(documents(&all.known, &words));
        }
        let nodes = actors.value.iter().flat_map(|nodes| nodes.iter());
        let all = nodes.flat_map(|node| node.actors.iter().flatten().map(move |one| (node, one)));
        let named = all.filter(|(node, actor)| {
            let path = short(&actor.path);
            // A query that names only a node should not list all its actors.
            words.0.iter().any(|word| path.contains(&**word))
                && words.are_in(&format!("{} {path}", node.node))
        });
        found.extend(named.take(OF_A_KIND).map(|(node, actor)| {
            let link = format!("/actors?on={}", encoded(&format!("{}/{}", node.node, actor.path)));
            Found::new("tree", &short(&actor.path), format!("actor on {}", node.node), link)
        }));
    }
    found.truncate(ALL);
    let head = html! {
        div #head { div.head { div { h1 { "Search" } } }
            form.filter role="search" action="/search" { label.query {
                (icon("find", "")) span.sr { "Search" }
                input type="search" name="q" data-filter value=(typed)
                    placeholder="an address, an account, a node, a page";
            } } }
    };
    Sheet {
        title: "Search".into(),
        class: "whole",
        head: head.into(),
        left: vec![results(&found, typed)],
        right: Vec::new(),
    }
}

fn results(found: &[Found], typed: &str) -> Part {
    html! {
        section.panel #results aria-label="Results" {
            ul.found { @for one in found { li { a href=(one.link) {
                (icon(one.icon, "")) b { (one.name) } span.soft { (one.what) }
            } } } }
            @if found.is_empty() { p.none { "Nothing has " b { (visible(typed)) } "." } }
        }
    }
    .into()
}

fn pages(api: &Console, words: &Words) -> Vec<Found> {
    let all = places(api).map(|place| (place.icon, place.name, place.path));
    let more = [
        ("up", "Summary", "/summary"),
        ("off", "Exceptions", "/exceptions"),
        ("up", "Notify", "/notify"),
        ("user", "You", "/me"),
    ];
    let named = all.chain(more).filter(|(_, name, _)| words.are_in(name));
    named.map(|(icon, name, path)| Found::new(icon, name, "page", path.to_owned())).collect()
}

/// Searches findings by ID, entity, class, rule and target.
fn findings(sorted: &Sorted, words: &Words, typed: &str) -> Vec<Found> {
    let by_id = typed.parse().ok().and_then(|id| sorted.record(id));
    if let Some(record) = by_id {
        let link = format!("/threats/{}", record.id);
        return vec![Found::new("eye", &record.entity.to_string(), record.class.title(), link)];
    }
    let is_named = |row: &&super::board::Row| {
        row.first().entity.with_text(|entity| words.are_in(entity))
            || words.are_in(row.first().class.title())
            || row.records().any(|record| {
                record.rules.iter().chain(record.targets.iter()).any(|text| words.are_in(text))
            })
    };
    let named: Vec<_> = sorted.rows.iter().filter(is_named).collect();
    let mut found: Vec<Found> = named
        .iter()
        .take(OF_A_KIND)
        .map(|row| {
            let first = row.first();
            let state = if row.is_open() { "" } else { ", closed" };
            let what = format!("{}, {}{state}", first.class.title(), row.severity().name());
            Found::new("eye", &first.entity.to_string(), what, format!("/threats/{}", first.id))
        })
        .collect();
    if named.len() > OF_A_KIND {
        let all = format!("All {} threats with {typed}", number(named.len() as u64));
        found.push(Found::new("find", &all, "", format!("/threats?q={}", encoded(typed))));
    }
    found
}

/// Searches nodes, regions and region operations.
fn nodes(survey: &admin::Survey, words: &Words) -> Vec<Found> {
    let regions = &survey.regions.regions;
    let mut found = Vec::new();
    for name in regions.keys() {
        let page = format!("/cluster?region={}", encoded(name));
        if words.are_in(&format!("region {name}")) {
            let its = survey.members.values().filter(|seat| seat.region == *name).count();
            let what = plural(its as u64, "node", "nodes");
            found.push(Found::new("net", &format!("Region {name}"), what, page.clone()));
        }
        for (order, word) in [(Order::Drain, "Drain"), (Order::Failover, "Fail over")] {
            let title = format!("{word} region {name}");
            if words.are_in(&title) {
                let link = format!("{page}&order={}", order.word());
                found.push(Found::new("act", &title, "shows the plan first", link));
            }
        }
    }
    let named = survey.members.iter().filter(|(name, _)| words.are_in(name));
    found.extend(named.map(|(name, seat)| {
        let link = format!("/actors?q={}", encoded(name));
        Found::new("host", name, format!("node in {}", seat.region), link)
    }));
    found.truncate(2 * OF_A_KIND);
    found
}

/// Searches model bundles and playbooks.
fn documents(known: &models::rollout::message::Standing, words: &Words) -> Vec<Found> {
    let bundles = known.bundles.iter().rev().map(|(version, bundle)| {
        let link = format!("/models?bundle={version}");
        Found::new("model", &format!("Bundle {version}"), bundle.stage.clone(), link)
    });
    let playbooks = known.playbooks.keys();
    let playbooks =
        playbooks.map(|name| Found::new("act", name, "playbook", "/playbooks".to_owned()));
    let named = bundles.chain(playbooks).filter(|one| words.are_in(&one.name));
    named.take(OF_A_KIND).collect()
}
