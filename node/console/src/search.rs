//! Global search over pages, findings, nodes, actors, model bundles, playbooks and region
//! operations.

use super::actors::{NodeActor, display_path};
use super::finding_cache::{FindingRow, FindingSnapshot};
use super::layout::nav_items;
use super::widgets::{icon, url_encode};
use super::{Console, PageContent, PageRequest};
use cluster::replication::ReplicatedFinding;
use coordination::directives::RegionDirective;
use maud::{Markup, html};
use text::{number, plural, visible};

/// The result limit per kind, followed by the overall limit. The individual pages list the rest.
const MAX_PER_KIND: usize = 6;
const MAX_RESULTS: usize = 24;

struct SearchResult {
    icon: &'static str,
    name: String,
    description: String,
    link: String,
}

impl SearchResult {
    fn new(icon: &'static str, name: &str, description: impl Into<String>, link: String) -> Self {
        Self { icon, name: visible(name), description: description.into(), link }
    }
}

/// The lowercased words of a query.
struct SearchTerms(Vec<String>);

impl SearchTerms {
    fn all_in(&self, text: &str) -> bool {
        let text = text.to_lowercase();
        self.0.iter().all(|word| text.contains(word))
    }
}

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let query = request.param("q").trim();
    let terms = SearchTerms(query.to_lowercase().split_whitespace().map(str::to_owned).collect());
    let mut found = pages(api, &terms);
    if !terms.0.is_empty() {
        let (snapshot, survey, actors, rollouts) =
            tokio::join!(api.finding_snapshot(), api.survey(), api.actors(), api.rollouts());
        found.extend(findings(&snapshot.unwrap_or_default(), &terms, query));
        if let Some(survey) = &survey.value {
            found.extend(nodes(survey, &terms));
        }
        if let Some(all) = &rollouts.value {
            found.extend(documents(&all.latest, &terms));
        }
        let all = actors.value.iter().flat_map(|nodes| nodes.iter()).flat_map(NodeActor::all);
        let matching = all.map(|at| (at, display_path(&at.actor.path))).filter(|(at, path)| {
            // A query that names only a node should not list all its actors.
            terms.0.iter().any(|word| path.contains(&**word))
                && terms.all_in(&format!("{} {path}", at.node))
        });
        for (at, path) in matching.take(MAX_PER_KIND) {
            let description = format!("component on {}", at.node);
            found.push(SearchResult::new("tree", &path, description, at.url()));
        }
    }
    found.truncate(MAX_RESULTS);
    let head = html! {
        div #head { div.head { div { h1 { "Search" } } }
            form.filter role="search" action="/search" { label.query {
                (icon("find", "")) span.sr { "Search" }
                input type="search" name="q" data-filter value=(query)
                    placeholder="Address, account, node or page";
            } } }
    };
    PageContent::single_column("Search", head, vec![results(&found, query)])
}

fn results(found: &[SearchResult], query: &str) -> Markup {
    html! {
        section.panel #results aria-label="Results" {
            ul.found { @for one in found { li { a href=(one.link) {
                (icon(one.icon, "")) b { (one.name) } span.soft { (one.description) }
            } } } }
            @if found.is_empty() { p.none { "No results for " b { (visible(query)) } "." } }
        }
    }
}

fn pages(api: &Console, terms: &SearchTerms) -> Vec<SearchResult> {
    let all = nav_items(api).map(|item| (item.icon, item.name, item.path));
    let more = [
        ("up", "Summary", "/summary"),
        ("off", "Exceptions", "/exceptions"),
        ("up", "Notifications", "/notify"),
        ("user", "Account", "/me"),
    ];
    let matching = all.chain(more).filter(|(_, name, _)| terms.all_in(name));
    matching
        .map(|(icon, name, path)| SearchResult::new(icon, name, "page", path.to_owned()))
        .collect()
}

/// Searches findings by ID, entity, class, rule and target.
fn findings(snapshot: &FindingSnapshot, terms: &SearchTerms, query: &str) -> Vec<SearchResult> {
    let result = |record: &ReplicatedFinding, description: &str| {
        let link = format!("/threats/{}", record.id);
        SearchResult::new("eye", &record.entity.to_string(), description, link)
    };
    if let Some(record) = query.parse().ok().and_then(|id| snapshot.record(id)) {
        return vec![result(record, record.name())];
    }
    let is_match = |row: &&FindingRow| {
        row.first().entity.with_text(|entity| terms.all_in(entity))
            || terms.all_in(row.first().class.title())
            || row.records().any(|record| {
                record.rules.iter().chain(record.targets.iter()).any(|text| terms.all_in(text))
            })
    };
    let matching: Vec<_> = snapshot.rows.iter().filter(is_match).collect();
    let mut found = Vec::new();
    for row in matching.iter().take(MAX_PER_KIND) {
        let (class, severity) = (row.first().class.title(), row.severity().name());
        let state = if row.is_open() { "" } else { ", closed" };
        found.push(result(row.first(), &format!("{class}, {severity}{state}")));
    }
    if matching.len() > MAX_PER_KIND {
        let all = format!("All {} findings matching {query}", number(matching.len() as u64));
        let link = format!("/threats?q={}", url_encode(query));
        found.push(SearchResult::new("find", &all, "", link));
    }
    found
}

fn nodes(survey: &admin::ClusterSurvey, terms: &SearchTerms) -> Vec<SearchResult> {
    let regions = &survey.regions.regions;
    let mut found = Vec::new();
    for name in regions.keys() {
        let page = format!("/cluster?region={}", url_encode(name));
        if terms.all_in(&format!("region {name}")) {
            let count = survey.members.values().filter(|member| member.region == *name).count();
            let nodes = plural(count as u64, "node", "nodes");
            found.push(SearchResult::new("net", &format!("Region {name}"), nodes, page.clone()));
        }
        for (order, word) in
            [(RegionDirective::Drain, "Drain"), (RegionDirective::Failover, "Fail over")]
        {
            let title = format!("{word} region {name}");
            if terms.all_in(&title) {
                let link = format!("{page}&order={}", order.as_str());
                found.push(SearchResult::new("act", &title, "shows the plan first", link));
            }
        }
    }
    let matching = survey.members.iter().filter(|(name, _)| terms.all_in(name));
    found.extend(matching.map(|(name, member)| {
        let link = format!("/actors?q={}", url_encode(name));
        SearchResult::new("host", name, format!("node in {}", member.region), link)
    }));
    found.truncate(2 * MAX_PER_KIND);
    found
}

fn documents(
    status: &models::rollout::message::RolloutStatus,
    terms: &SearchTerms,
) -> Vec<SearchResult> {
    let bundles = status.bundles.iter().rev().map(|(version, bundle)| {
        let link = format!("/models?bundle={version}");
        SearchResult::new("model", &format!("Bundle {version}"), bundle.stage.clone(), link)
    });
    let playbooks = status.playbooks.keys();
    let playbooks =
        playbooks.map(|name| SearchResult::new("act", name, "playbook", "/playbooks".to_owned()));
    let matching = bundles.chain(playbooks).filter(|one| terms.all_in(&one.name));
    matching.take(MAX_PER_KIND).collect()
}
