//! The Rules page: a list of rules with their findings, one rule with its editor, or the ATT&CK
//! matrix.
//!
//! A rule's *hits* are the stored findings that name it. Findings name rules by title, so a rule's
//! earlier titles count too.

mod detail;
mod matrix;
mod test_result;

pub use detail::{Submission, Trial, rule_page};

use super::forms::{ActionPlan, ApiCall, Form, Plan};
use super::widgets::{empty_state, error_panel, icon, pagination, severity_tag, url_encode};
use super::{Console, PageContent, PageRequest};
use admin::label_of;
use admin::rules::{BUILT_IN, Rule, RuleCatalog, revision};
use domain::{Classification, Severity, technique};
use formatting::{number, percent, plural, severity_key, visible};
use maud::{Html, html};
use serde_json::json;
use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap};

const PAGE_ROWS: usize = 50;

/// The query parameters that select and order the list.
const FILTERS: [&str; 6] = ["q", "level", "state", "source", "technique", "sort"];

const COUNTING_NOTE: &str = "Findings counts the stored findings, open or closed, that name the \
    rule by its current or an earlier title. False positives is the share of the labelled ones.";

/// The stored findings that name a rule.
#[derive(Clone, Copy, Default)]
struct Hits {
    findings: u64,
    labelled: u64,
    false_positives: u64,
}

impl Hits {
    fn false_positive_share(self) -> Html {
        html! {
            (percent(self.false_positives, self.labelled))
            @if self.labelled > 0 { " " span.soft { "of " (number(self.labelled)) " labelled" } }
        }
    }
}

/// Returns the hits of each rule, in the order of `rules`.
async fn count_hits(api: &Console, rules: &[&Rule]) -> Result<Vec<Hits>, admin::Error> {
    let mut by_title = HashMap::<&str, Vec<usize>>::new();
    for (index, rule) in rules.iter().enumerate() {
        for title in &rule.titles {
            by_title.entry(title).or_default().push(index);
        }
    }

    let snapshot = api.finding_snapshot().await?;
    let mut hits = vec![Hits::default(); rules.len()];
    for record in snapshot.rows.iter().flat_map(|row| row.records()) {
        let named = record.rules.iter().filter_map(|title| by_title.get(title.as_str()));
        // A finding that has two titles of one rule counts once.
        for &index in named.flatten().collect::<BTreeSet<_>>() {
            let label = label_of(record);
            hits[index].findings += 1;
            hits[index].labelled += u64::from(label.is_some());
            hits[index].false_positives += u64::from(label == Some(Classification::FalsePositive));
        }
    }
    Ok(hits)
}

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    if !request.param("rule").is_empty() {
        return rule_page(api, request, None).await;
    }
    let catalog = match api.rule_catalog().await {
        Ok(catalog) => catalog,
        Err(problem) => return unavailable(problem.detail()),
    };
    if request.param("view") == "matrix" {
        return matrix::page(api, &catalog).await;
    }

    let count = |is_counted: fn(&&Rule) -> bool| catalog.rules.iter().filter(is_counted).count();
    let title = plural(count(|rule| rule.enabled) as u64, "rule", "rules") + " enabled";
    let lede = match api.findings().cluster() {
        Some(_) => format!(
            "{} disabled, {} edited, {} added. Changes apply to every node.",
            count(|rule| !rule.enabled),
            count(|rule| rule.edited),
            count(|rule| rule.source != BUILT_IN),
        ),
        None => "These are the built-in rules. Without a cluster, `watchfire rules` lists and \
                 changes the rules in use."
            .into(),
    };

    let panels = vec![filter_form(request, &catalog), list(api, request, &catalog).await];
    PageContent::single_column("Rules", head(&title, &lede, false), panels)
}

fn unavailable(error: &str) -> PageContent {
    PageContent::unavailable("Rules", "whole", "Rules", error_panel("rule-list", Some(error)))
}

fn head(title: &str, lede: &str, is_matrix: bool) -> Html {
    html! {
        div.head #head {
            div { h1 { (title) } p.lede { (super::widgets::with_code_spans(lede)) } }
            nav.chips aria-label="Rule views" {
                a.chip href="/rules" aria-current=[(!is_matrix).then_some("page")] { "All rules" }
                a.chip href="/rules?view=matrix" aria-current=[is_matrix.then_some("page")] {
                    "ATT&CK coverage"
                }
            }
        }
    }
}

fn filter_form(request: &PageRequest, catalog: &RuleCatalog) -> Html {
    let select = |name: &str, label: &str, options: &[(&str, &str)]| {
        html! {
            label.field {
                span { (label) }
                select name=(name) {
                    @for (value, text) in options {
                        option value=(value) selected[request.param(name) == *value] {
                            (visible(text))
                        }
                    }
                }
            }
        }
    };

    // As a minimum, the lowest level would be the same as "Any".
    let levels = Severity::ALL[1..].iter().map(|level| (severity_key(*level), level.name()));
    let levels: Vec<_> = [("", "Any")].into_iter().chain(levels).collect();
    let states =
        [("", "Any"), ("enabled", "Enabled"), ("disabled", "Disabled"), ("edited", "Edited")];
    let sources: BTreeSet<&str> = catalog.rules.iter().map(|rule| rule.source.as_str()).collect();
    let sources = sources.into_iter().map(|source| (source, source_name(source)));
    let sources: Vec<_> = [("", "Any")].into_iter().chain(sources).collect();
    let orders = [("", "Findings"), ("false-positives", "False positives"), ("title", "Title")];
    let technique = request.param("technique");

    html! {
        form.rule-filter #rule-filter role="search" method="get" action="/rules" data-auto {
            label.query {
                (icon("find", "")) span.sr { "Search rules" }
                input type="search" name="q" value=(request.param("q")) data-filter
                    autocomplete="off" spellcheck="false"
                    placeholder="Title, description, technique or log source";
            }
            (select("level", "Minimum level", &levels))
            (select("state", "State", &states))
            (select("source", "Source", &sources))
            @if !technique.is_empty() {
                (select("technique", "Technique", &[("", "Any"), (technique, technique)]))
            }
            (select("sort", "Sort by", &orders))
            button.btn { "Search" }
        }
    }
}

fn source_name(source: &str) -> &str {
    if source == BUILT_IN { "Built-in" } else { source }
}

fn is_selected(rule: &Rule, request: &PageRequest) -> bool {
    let level =
        Severity::ALL.into_iter().find(|level| severity_key(*level) == request.param("level"));
    let has_state = match request.param("state") {
        "enabled" => rule.enabled,
        "disabled" => !rule.enabled,
        "edited" => rule.edited,
        _ => true,
    };

    has_state
        && level.is_none_or(|level| rule.level >= level)
        && ["", rule.source.as_str()].contains(&request.param("source"))
        && rule.technique.as_deref().unwrap_or_default().starts_with(request.param("technique"))
        && rule.matches(request.param("q"))
}

async fn list(api: &Console, request: &PageRequest, catalog: &RuleCatalog) -> Html {
    let rules: Vec<&Rule> =
        catalog.rules.iter().filter(|rule| is_selected(rule, request)).collect();
    let mut rows: Vec<(&Rule, Hits)> = match count_hits(api, &rules).await {
        Ok(hits) => rules.into_iter().zip(hits).collect(),
        Err(error) => return error_panel("rule-list", Some(&error.to_string())),
    };
    rows.sort_by_cached_key(|(rule, hits)| {
        let rank = match request.param("sort") {
            "title" => (0, 0),
            "false-positives" => {
                // The share is in thousandths, because the key must be an integer.
                (hits.false_positives * 1_000 / hits.labelled.max(1), hits.false_positives)
            }
            _ => (hits.findings, u64::from(rule.level.id())),
        };
        (Reverse(rank), rule.title.to_lowercase())
    });

    let last_page = rows.len().saturating_sub(1) / PAGE_ROWS * PAGE_ROWS;
    let from = request.param("from").parse().unwrap_or(0).min(last_page);
    let set = FILTERS.iter().filter(|name| !request.param(name).is_empty());
    let query = set.map(|name| format!("{name}={}", url_encode(request.param(name))));
    let base = format!("/rules?{}", query.collect::<Vec<_>>().join("&"));

    html! {
        section.panel #rule-list aria-label="Rules" {
            @if rows.is_empty() {
                (empty_state(
                    "find",
                    "",
                    "No rules match",
                    &html! { "Use fewer words, or " a href="/rules" { "clear the filters" } "." },
                ))
            } @else {
                div.scroll { table.cards.rule-table {
                    thead { tr {
                        @for name in ["Level", "Rule", "Technique", "Log source"] {
                            th scope="col" { (name) }
                        }
                        th.r scope="col" { "Findings" } th.r scope="col" { "False positives" }
                    } }
                    tbody #rule-rows data-hold {
                        @for (rule, hits) in rows.iter().skip(from).take(PAGE_ROWS) {
                            (row(rule, *hits))
                        }
                    }
                } }
                (pagination(base.trim_end_matches('?'), from, PAGE_ROWS, rows.len()))
                p.foot { (COUNTING_NOTE) }
            }
        }
    }
}

fn row(rule: &Rule, hits: Hits) -> Html {
    let technique = rule.technique.as_deref().unwrap_or_default();
    html! {
        tr id={ "rule-" (url_encode(&rule.id)) } tabindex="-1" data-row {
            td.c-sev { (severity_tag(rule.level)) }
            th scope="row" {
                a.name href=(rule_url(&rule.id)) { (visible(&rule.title)) } (tags(rule))
            }
            td { (visible(technique)) " " span.soft { (technique::name(technique).unwrap_or("")) } }
            td.soft { (visible(&rule.log_source_name())) }
            td.r data-label="Findings" { (number(hits.findings)) }
            td.r data-label="False positives" { (hits.false_positive_share()) }
        }
    }
}

fn tags(rule: &Rule) -> Html {
    html! {
        @if !rule.enabled { " " span.tag.rule-off { (icon("off", "")) "Disabled" } }
        @if rule.edited { " " span.tag { "Edited" } }
        @if rule.warning.is_some() { " " span.tag { "Needs review" } }
        @if rule.building_block { " " span.tag { "Building block" } }
        @if rule.source != BUILT_IN { " " span.tag { (visible(&rule.source)) } }
    }
}

pub fn rule_url(id: &str) -> String {
    format!("/rules?rule={}", url_encode(id))
}

/// Plans disabling, enabling, saving or reverting a rule.
pub async fn plan(api: &Console, form: &Form) -> ActionPlan {
    let catalog = api.rule_catalog().await.map_err(|problem| problem.detail().to_owned())?;
    let rule =
        catalog.find(form.get("id").ok_or("select a rule")?).map_err(|error| error.to_string())?;

    // Both closures return the body of the change, and that of its undo.
    let switch = |enabled: bool| (json!({ "enabled": enabled }), json!({ "enabled": !enabled }));
    // The revision makes both the edit and its undo fail if somebody else has changed the rule.
    let edit = |yaml: &str| {
        let undo = json!({ "yaml": rule.yaml, "revision": revision(yaml) });
        (json!({ "revision": form.get("revision"), "yaml": yaml }), undo)
    };
    let ((change, undo), verb) = match form.get("act") {
        Some("disable") => (switch(false), "Disabled"),
        Some("enable") => (switch(true), "Enabled"),
        Some("save") => (edit(form.get("yaml").unwrap_or_default()), "Saved"),
        Some("revert") => (edit(&rule.original), "Reverted"),
        _ => return Err("select an action".into()),
    };

    let path = format!("/api/v1/rules/{}", url_encode(&rule.id));
    let call = |body| vec![ApiCall::new("PATCH", &path, body)];
    Ok(Plan {
        calls: call(change),
        message: format!("{verb} \"{}\"", visible(&rule.title)),
        undo: call(undo),
    })
}
