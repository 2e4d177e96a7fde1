//! The findings page: a filterable list with single and bulk triage.

use super::finding_cache::{FindingRow, FindingSnapshot};
use super::widgets::{
    Lanes, age_indicator, assignee_tag, badge, classification_label, empty_state, error_panel,
    icon, not_allowed, pagination, severity_tag, short_time, url_encode,
};
use super::{Console, PageContent, PageRequest};
use cluster::replication::ReplicatedFinding;
use coordination::findings::TextSample;
use coordination::roles::Resource;
use domain::technique;
use domain::{FindingId, Severity, Text, Timestamp};
use maud::{Markup, html};
use pipeline::findings::view::{severity_name, voters};
use std::time::Duration;
use text::{list, number, plural, severity_key, span, visible};

/// More rows than a user reads, but few enough to resend whenever one changes.
const PAGE_SIZE: usize = 100;

/// The number of targets and rules listed for a finding.
const MAX_LISTED: usize = 4;

/// The views of the list, as (query value, label).
const VIEWS: [(&str, &str); 4] =
    [("open", "Open"), ("mine", "Mine"), ("nobody", "Unassigned"), ("closed", "Closed")];

/// The view and filters selected in the URL.
struct ListFilter<'a> {
    view: &'a str,
    terms: Vec<String>,
    severity: Option<Severity>,
    user: Option<&'a Text>,
    /// Standalone mode has no assignees or status: a finding is done once it is labelled.
    is_standalone: bool,
}

impl ListFilter<'_> {
    fn is_in_view(&self, view: &str, row: &FindingRow) -> bool {
        let is_open = row.is_open() && !(self.is_standalone && row.label().is_some());
        match view {
            "mine" => is_open && row.assignee().is_some() && row.assignee() == self.user,
            "nobody" => is_open && row.assignee().is_none(),
            "closed" => !is_open,
            _ => is_open,
        }
    }

    /// Returns whether a row matches all search terms. A `field:` prefix limits a term to that
    /// field.
    fn matches_terms(&self, row: &FindingRow) -> bool {
        let has = |text: &str, word: &str| text.to_lowercase().contains(word);
        self.terms.iter().all(|word| {
            let (field, text) = word.split_once(':').unwrap_or(("", word));
            let first = row.first();
            let entity = || first.entity.with_text(|entity| has(entity, text));
            let class = || has(first.class.title(), text) || has(first.class.name(), text);
            let any = |sample: fn(&ReplicatedFinding) -> &TextSample| {
                row.records().any(|record| sample(record).iter().any(|one| has(one, text)))
            };
            match field {
                "entity" | "host" | "account" => entity(),
                "class" | "is" => class(),
                "rule" => any(|record| &record.rules),
                "target" => any(|record| &record.targets),
                "severity" => severity_name(row.severity()) == text,
                "technique" => first.technique.iter().any(|t| has(&technique::label(t), text)),
                "" => entity() || class() || any(|r| &r.rules) || any(|r| &r.targets),
                // Not a known prefix: IPv6 addresses contain colons too.
                _ => first.entity.with_text(|entity| has(entity, word)),
            }
        })
    }
}

/// Returns this page's URL with one parameter replaced, and with paging and selection reset.
fn url_with(request: &PageRequest, name: &str, value: &str) -> String {
    let others =
        request.query.iter().filter(|(n, _)| *n != name && !matches!(&***n, "from" | "on"));
    let mut all: Vec<String> =
        others.map(|(n, v)| format!("{}={}", url_encode(n), url_encode(v))).collect();
    if !value.is_empty() {
        all.push(format!("{name}={}", url_encode(value)));
    }
    if all.is_empty() { "/threats".into() } else { format!("/threats?{}", all.join("&")) }
}

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let (snapshot, now) = (api.finding_snapshot().await, api.wall());
    let is_standalone = api.findings().cluster().is_none();
    let view = VIEWS.iter().find(|(view, _)| *view == request.param("view"));
    let filter = ListFilter {
        view: view.map_or("open", |(view, _)| view),
        terms: request.param("q").to_lowercase().split_whitespace().map(str::to_owned).collect(),
        severity: Severity::parse(request.param("severity")),
        user: request.user.as_ref(),
        is_standalone,
    };
    let snapshot = match snapshot {
        Ok(snapshot) => snapshot,
        Err(error) => {
            let panel = error_panel("list", Some(&error.to_string()));
            return PageContent::unavailable("Findings", "threats", "Findings", panel);
        }
    };
    let matching: Vec<&FindingRow> =
        snapshot.rows.iter().filter(|row| filter.matches_terms(row)).collect();
    let viewed: Vec<&FindingRow> =
        matching.iter().copied().filter(|row| filter.is_in_view(filter.view, row)).collect();
    let has_severity =
        |row: &&FindingRow| filter.severity.is_none_or(|listed| row.severity() == listed);
    let listed: Vec<&FindingRow> = viewed.iter().copied().filter(has_severity).collect();
    let on = request.param("on").parse().ok();
    let selected = on.and_then(|id| snapshot.row(id)).or_else(|| listed.first().copied());
    PageContent {
        title: "Findings".into(),
        class: "threats",
        head: head(request, &filter, &matching, &viewed),
        left: vec![table(request, &snapshot, &listed, selected, now, is_standalone)],
        right: vec![preview_pane(request, selected, now, is_standalone)],
    }
}

fn head(
    request: &PageRequest,
    filter: &ListFilter<'_>,
    matching: &[&FindingRow],
    viewed: &[&FindingRow],
) -> Markup {
    let count =
        |view: &str| matching.iter().filter(|row| filter.is_in_view(view, row)).count() as u64;
    let (open, unassigned) = (count("open"), count("nobody"));
    let headline = match (open, unassigned) {
        (0, _) => "No open findings".to_owned(),
        (open, 0) => plural(open, "open finding", "open findings"),
        (open, _) if filter.is_standalone => plural(open, "finding", "findings"),
        (open, unassigned) => {
            let open = plural(open, "open finding", "open findings");
            format!("{open}, {} unassigned", number(unassigned))
        }
    };
    let views = VIEWS
        .iter()
        .filter(|(view, _)| !filter.is_standalone || matches!(*view, "open" | "closed"));
    html! {
        div #head {
            div.head.slim {
                div { h1 { (headline) } }
                nav.acts.views aria-label="Views" {
                    @for (view, name) in views {
                        @let current = (*view == filter.view).then_some("true");
                        @let value = if *view == "open" { "" } else { view };
                        a.chip aria-current=[current] href=(url_with(request, "view", value)) {
                            @if filter.is_standalone && *view == "closed" { "Labelled" }
                            @else { (name) }
                            // Only a per-user rendering knows the count for "Mine".
                            @if *view != "mine" || filter.user.is_some() { " " i {
                                (number(count(view))) } }
                        }
                    }
                    a.chip href="/exceptions" { "Exceptions" }
                    @if !filter.is_standalone { a.chip href="/notify" { "Notifications" } }
                }
            }
            form.filter role="search" action="/threats" {
                @for (name, value) in request.query.iter().filter(|(n, _)|
                    matches!(&***n, "view" | "severity")) {
                    input type="hidden" name=(name) value=(value);
                }
                label.query {
                    (icon("find", "")) span.sr { "Filter" }
                    input type="search" name="q" data-filter value=(request.param("q"))
                        placeholder="10.20.  lateral  rule:upload  target:443  technique:T1046";
                }
                nav.chips aria-label="Severity" {
                    @for severity in Severity::ALL.into_iter().rev() {
                        @let count = viewed.iter().filter(|row| row.severity() == severity).count();
                        @let is = filter.severity == Some(severity);
                        @let name = severity_name(severity);
                        @if count > 0 || is {
                            a.chip aria-current=[is.then_some("true")]
                                href=(url_with(request, "severity", if is { "" } else { &name })) {
                                (severity.name()) " " i { (number(count as u64)) }
                            }
                        }
                    }
                }
            }
        }
    }
}

fn table(
    request: &PageRequest,
    snapshot: &FindingSnapshot,
    listed: &[&FindingRow],
    selected: Option<&FindingRow>,
    now: Timestamp,
    is_standalone: bool,
) -> Markup {
    let from = request.param("from").parse().unwrap_or(0).min(listed.len());
    let page = &listed[from..listed.len().min(from + PAGE_SIZE)];
    let lanes = Lanes::covering(page.iter().map(|row| row.time_range()), now);
    let back = url_with(request, "", "");
    html! {
        section.panel.list #list aria-label="Findings" {
            form method="post" action="/do/triage" {
                input type="hidden" name="back" value=(back);
                header {
                    span.soft { "By entity and class, most severe first" }
                    button.chip.new type="button" data-show="rows" hidden {
                        span {} " " i { "show" } }
                    span.more { kbd { "j" } " " kbd { "k" } " move, " kbd { "x" } " select" }
                    (age_indicator(Some(Duration::ZERO)))
                }
                @if page.is_empty() { (empty_list(request, snapshot)) } @else {
                    div.scroll { table.cards {
                        thead { tr {
                            th scope="col" { span.sr { "Select" } } th scope="col" { "Severity" }
                            th scope="col" { "Finding" } th scope="col" { "Entity" }
                            th.c-lane scope="col" { (lanes.axis()) }
                            th.r scope="col" { "Matching events" } th scope="col" { "Last seen" }
                            th scope="col" { (if is_standalone { "Label" } else { "Assignee" }) }
                        } }
                        tbody #rows data-hold="steady" {
                            @for row in page {
                                @let is = selected.is_some_and(|c| c.first().id == row.first().id);
                                (table_row(request, row, is, &lanes, now, is_standalone))
                            }
                        }
                    } }
                }
                (bulk_actions(request, is_standalone))
            }
            (pagination(&back, from, PAGE_SIZE, listed.len()))
        }
    }
}

fn empty_list(request: &PageRequest, snapshot: &FindingSnapshot) -> Markup {
    if ["q", "severity"].iter().any(|name| !request.param(name).is_empty()) {
        let unfiltered = PageRequest { query: Default::default(), ..request.clone() };
        let url = url_with(&unfiltered, "view", request.param("view"));
        let link = html! { a href=(url) { "Clear filter" } };
        empty_state("find", "", "No matching findings", &link)
    } else if snapshot.total == 0 {
        let hint = html! { "Send logs to start detection: " code { "watchfire send PATH" } };
        empty_state("ok", "ok", "No findings yet", &hint)
    } else {
        let total = plural(snapshot.total as u64, "finding", "findings");
        empty_state("ok", "ok", "No findings in this view", &html! { (total) " in total" })
    }
}

fn table_row(
    request: &PageRequest,
    row: &FindingRow,
    is_selected: bool,
    lanes: &Lanes,
    now: Timestamp,
    is_standalone: bool,
) -> Markup {
    let (first, (_, last)) = (row.first(), row.time_range());
    let id = first.id.to_string();
    let peek = url_with(request, "on", &id);
    html! {
        tr id={ "t-" (id) } tabindex="-1" data-row data-peek=(peek)
            aria-current=[is_selected.then_some("true")] {
            td.c-tick { label.tick {
                input type="checkbox" name="row" value=(id) data-key="x" tabindex="-1";
                span.sr { "Select " (&id[..12]) }
            } }
            td.c-sev { (severity_tag(row.severity())) }
            th.c-what scope="row" {
                a.name href={ "/threats/" (id) } { (first.name()) }
                @if row.len() > 1 { " " i title="findings, one per hour" { "×" (row.len()) } }
            }
            td.c-who.mono { (visible(&first.entity.to_string())) }
            td class={ "c-lane " (severity_key(row.severity())) } {
                (lanes.lane(row.records().map(|r| (r.first_seen, r.last_seen))))
            }
            td.c-n.r { (number(row.verdicts())) }
            td.c-last.num.soft { (short_time(last, now)) }
            td.c-own {
                @if let Some(label) = row.label() { (classification_label(label)) }
                @else if is_standalone { span.soft { "none" } }
                @else { (assignee_tag(row.assignee(), row.severity())) }
            }
        }
    }
}

/// Returns the available triage actions, as (form value, label, shortcut key).
pub fn triage_actions(
    is_standalone: bool,
    is_closed: bool,
) -> &'static [(&'static str, &'static str, &'static str)] {
    match (is_standalone, is_closed) {
        (true, false) => &[("tp", "True positive", "t"), ("fp", "False positive", "f")],
        (true, true) => &[("unlabel", "Remove label", "r")],
        (false, false) => &[
            ("take", "Acknowledge", "a"),
            ("tp", "True positive", "t"),
            ("fp", "False positive", "f"),
            ("close", "Close", "c"),
        ],
        (false, true) => &[("reopen", "Reopen", "r")],
    }
}

fn bulk_actions(request: &PageRequest, is_standalone: bool) -> Markup {
    let can_write = request.can_write(Resource::Threats);
    html! {
        div.bulk {
            b { span data-picked { "Selected" } }
            @let is_closed = request.param("view") == "closed";
            @for (choice, name, _) in triage_actions(is_standalone, is_closed) {
                button.btn name="say" value=(choice) disabled[!can_write] { (name) }
            }
            @if !can_write { (not_allowed(request)) }
        }
    }
}

/// Formats the first few distinct values as a list.
fn short_list<'a>(all: impl Iterator<Item = &'a Text>) -> Option<String> {
    let mut names: Vec<String> = all.map(|one| visible(one)).collect();
    names.sort();
    names.dedup();
    let more = names.len().saturating_sub(MAX_LISTED);
    names.truncate(MAX_LISTED);
    if more > 0 {
        names.push(format!("{more} more"));
    }
    (!names.is_empty()).then(|| list(&names))
}

fn preview_pane(
    request: &PageRequest,
    selected: Option<&FindingRow>,
    now: Timestamp,
    is_standalone: bool,
) -> Markup {
    let Some(row) = selected else { return html! { div #peek {} } };
    let (first, (from, to)) = (row.first(), row.time_range());
    let id = first.id.to_string();
    let (subject, class_title) = (visible(&first.entity.to_string()), first.name());
    let mut models: Vec<&str> = row.records().flat_map(voters).collect();
    models.sort_unstable();
    models.dedup();
    let rules = short_list(row.records().flat_map(|record| record.rules.iter()));
    let targets = short_list(row.records().flat_map(|record| record.targets.iter()));
    let can_write = request.can_write(Resource::Threats);
    let is_closed = !row.is_open() || (is_standalone && row.label().is_some());
    html! {
        aside.panel.pane #peek data-of=(id) aria-labelledby="peek-title" {
            div.body.stack {
                p.path.mono { (&id[..12]) }
                h2 #peek-title { (class_title) " by " (subject) }
                p.tagline { (badge(row.severity()))
                    span.soft { (plural(row.verdicts(), "matching event", "matching events")) } }
                dl.facts {
                    dt { "Time" } dd title=(span(from, to)) {
                        (short_time(from, now)) @if to > from { " to " (short_time(to, now)) } }
                    @if let Some(targets) = targets { dt { "Target" } dd { (targets) } }
                    @if !models.is_empty() { dt { "Detectors" } dd { (models.join(", ")) } }
                    @if let Some(rules) = rules { dt { "Rules" } dd { (rules) } }
                    @if let Some(technique) = &first.technique { dt { "Technique" } dd {
                        (visible(&technique::label(technique))) } }
                    @if let Some(subject) = row.assignee() {
                        dt { "Assignee" } dd { (visible(subject)) }
                    }
                    @if let Some(label) = row.label() {
                        dt { "Label" } dd { (classification_label(label)) }
                    }
                }
                form.acts method="post" action="/do/triage" {
                    input type="hidden" name="back" value=(url_with(request, "", ""));
                    input type="hidden" name="row" value=(id);
                    a.btn.main href={ "/threats/" (id) } { "Open" }
                    @for (choice, name, key) in triage_actions(is_standalone, is_closed) {
                        button.btn name="say" value=(choice) data-key=(key) disabled[!can_write] {
                            (name) " " kbd { (key) }
                        }
                    }
                }
                @if !can_write { (not_allowed(request)) }
            }
        }
    }
}

/// Parses a full finding ID from a URL.
pub fn parse_id(text: &str) -> Option<FindingId> {
    (text.len() == 32).then(|| text.parse().ok()).flatten()
}
