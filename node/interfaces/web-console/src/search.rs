//! Global search over pages, incidents, findings, nodes, actors, model bundles, playbooks and
//! region operations.

use super::actors::{NodeActor, display_path};
use super::findings::{Matches, query_error, query_help};
use super::layout::nav_items;
use super::widgets::{error_state, icon, url_encode};
use super::{Console, PageContent, PageRequest};
use actor_admin::message::NodeActors;
use admin::query::Query;
use coordination::directives::RegionDirective;
use formatting::{plural, visible};
use maud::{Html, html};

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
    let mut problem = None;
    if !terms.0.is_empty() {
        let (snapshot, survey, actors, rollouts) =
            tokio::join!(api.finding_snapshot(), api.survey(), api.actors(), api.rollouts());
        let matches = match (Query::parse(query, api.wall()), snapshot) {
            (Err(error), _) => Err(query_error(&error)),
            (_, Err(error)) => Err(error_state(Some(&error.to_string()))),
            (Ok(parsed), Ok(snapshot)) => {
                Matches::new(snapshot, parsed).await.map_err(|error| error_state(Some(&error)))
            }
        };
        match matches {
            // The first result opens on Enter, so a finding's ID must lead to the finding.
            Ok(matches) if query.chars().all(|c| c.is_ascii_hexdigit()) => {
                found.extend(findings(&matches, query).into_iter().chain(incidents(&matches)));
            }
            Ok(matches) => {
                found.extend(incidents(&matches).into_iter().chain(findings(&matches, query)));
            }
            Err(markup) => problem = Some(markup),
        }

        if let Some(survey) = &survey.value {
            found.extend(nodes(survey, &terms));
        }
        if let Some(all) = &rollouts.value {
            found.extend(documents(&all.latest, &terms));
        }
        if let Some(nodes) = &actors.value {
            found.extend(components(nodes, &terms));
        }
    }
    found.truncate(MAX_RESULTS);

    let head = html! {
        div #head {
            div.head { div { h1 { "Search" } } }
            form.filter role="search" action="/search" { label.query {
                (icon("find", "")) span.sr { "Search" }
                input type="search" name="q" data-filter value=(query)
                    placeholder="Account, address, domain, file, ID, node or page";
            } }
            (query_help())
        }
    };
    PageContent::single_column("Search", head, vec![results(&found, query, problem)])
}

/// Renders the results, and the `problem` that prevented a search of the findings.
fn results(found: &[SearchResult], query: &str, problem: Option<Html>) -> Html {
    html! {
        section.panel #results aria-label="Results" {
            ul.found {
                @for result in found {
                    li { a href=(result.link) {
                        (icon(result.icon, "")) b { (result.name) }
                        span.soft { (result.description) }
                    } }
                }
            }
            @if let Some(problem) = problem {
                (problem)
            } @else if found.is_empty() {
                p.none { "No results for " b { (visible(query)) } "." }
            }
        }
    }
}

fn pages(api: &Console, terms: &SearchTerms) -> Vec<SearchResult> {
    let all = nav_items(api).map(|item| (item.icon, item.name, item.path));
    // These pages can be found even where the navigation lacks them.
    let more = [
        ("up", "Summary", "/summary"),
        ("off", "Exceptions", "/exceptions"),
        ("up", "Notifications", "/notify"),
        ("user", "Account", "/me"),
    ];
    let more = more.into_iter().filter(|(.., path)| nav_items(api).all(|item| item.path != *path));

    let matching = all.chain(more).filter(|(_, name, _)| terms.all_in(name));
    matching
        .map(|(icon, name, path)| SearchResult::new(icon, name, "page", path.to_owned()))
        .collect()
}

/// Lists the incidents that have a matching finding, the open ones first.
fn incidents(matches: &Matches) -> Vec<SearchResult> {
    let all = matches.snapshot.records.incidents.iter();
    let matching = all.filter(|incident| incident.findings().any(|id| matches.contains(id)));
    let results = matching.take(MAX_PER_KIND).map(|incident| {
        let id = incident.id;
        let summary = &incident.summary;
        let state = if incident.is_closed() { ", closed" } else { "" };
        let description = format!("{} incident{state}", summary.severity.name());
        SearchResult::new("warn", &summary.title, description, format!("/incidents/{id}"))
    });
    results.collect()
}

/// Lists the matching findings, the open ones first, and links to the views with all of them.
fn findings(matches: &Matches, query: &str) -> Vec<SearchResult> {
    let (open, closed): (Vec<_>, Vec<_>) =
        matches.rows().into_iter().partition(|row| row.all.is_open());
    let mut found = Vec::new();
    for row in open.iter().chain(&closed).take(MAX_PER_KIND) {
        let first = row.first();
        let state = if row.all.is_open() { "" } else { ", closed" };
        let description = format!("{}, {}{state}", matches.name(first), row.severity().name());
        let link = format!("/threats/{}", first.id);
        found.push(SearchResult::new("eye", &first.entity.to_string(), description, link));
    }

    let has_more = open.len() + closed.len() > MAX_PER_KIND;
    for (view, rows) in [("open", open), ("closed", closed)] {
        if has_more && !rows.is_empty() {
            let count = rows.iter().map(|row| row.count()).sum();
            let name = format!("List {}", plural(count, "matching finding", "matching findings"));
            let link = format!("/threats?view={view}&q={}", url_encode(query));
            found.push(SearchResult::new("find", &name, view, link));
        }
    }
    found
}

/// Lists the matching regions, the operations on them, and the nodes.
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

fn components(nodes: &[NodeActors], terms: &SearchTerms) -> Vec<SearchResult> {
    let all = nodes.iter().flat_map(NodeActor::all);
    let matching =
        all.map(|entry| (entry, display_path(&entry.actor.path))).filter(|(entry, path)| {
            // A query that names only a node should not list all its actors.
            terms.0.iter().any(|word| path.contains(&**word))
                && terms.all_in(&format!("{} {path}", entry.node))
        });

    let results = matching.take(MAX_PER_KIND).map(|(entry, path)| {
        let description = format!("component on {}", entry.node);
        SearchResult::new("tree", &path, description, entry.url())
    });
    results.collect()
}

/// Lists the matching model bundles, newest first, and then the playbooks.
fn documents(
    status: &model_service::rollout::message::RolloutStatus,
    terms: &SearchTerms,
) -> Vec<SearchResult> {
    let bundles = status.bundles.iter().rev().map(|(version, bundle)| {
        let link = format!("/models?bundle={version}");
        SearchResult::new("model", &format!("Bundle {version}"), bundle.stage.to_string(), link)
    });
    let playbooks = status.playbooks.keys();
    let playbooks =
        playbooks.map(|name| SearchResult::new("act", name, "playbook", "/playbooks".to_owned()));
    let matching = bundles.chain(playbooks).filter(|result| terms.all_in(&result.name));
    matching.take(MAX_PER_KIND).collect()
}
