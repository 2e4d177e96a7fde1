//! The findings page: a filterable list with single and bulk triage.
//!
//! A finding covers one hour, so a *row* combines those of one entity and class, and its *lane*
//! draws their times. *Standalone* mode shows the results of one `detect` run, without a cluster.
//! In the URL, `q` is the search, `from` the offset of the page, and `on` the finding in the
//! preview pane.

mod preview;

use super::finding_cache::{FindingRow, FindingSnapshot, MAX_SETTLED};
use super::widgets::{
    Lanes, age_indicator, assignee_tag, classification_label, empty_state, error_panel, icon,
    not_allowed, pagination, severity_tag, short_time, url_encode, with_code_spans,
};
use super::{Console, PageContent, PageRequest};
use admin::label_of;
use admin::query::{FIELDS, Query, QueryError};
use cluster::replication::ReplicatedFinding;
use coordination::roles::Resource;
use domain::{Classification, FindingId, Severity, Text, Timestamp};
use formatting::{number, plural, severity_key, visible};
use maud::{Html, html};
use pipeline::findings::view::severity_name;
use std::cmp::Reverse;
use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

/// More rows than a user reads, but few enough to resend whenever one changes.
const PAGE_SIZE: usize = 100;

/// The views of the list, as (query value, label).
const VIEWS: [(&str, &str); 4] =
    [("open", "Open"), ("mine", "Mine"), ("nobody", "Unassigned"), ("closed", "Closed")];

/// The views of the background that is open, and of that which has closed by itself.
const BACKGROUND_VIEWS: [&str; 2] = ["background", "settled"];

/// The findings of a snapshot that match a query.
pub struct Matches {
    pub snapshot: Arc<FindingSnapshot>,
    query: Query,
    /// The matching findings. Left empty for an empty query, which matches all.
    ids: HashSet<FindingId>,
}

impl Matches {
    pub async fn new(snapshot: Arc<FindingSnapshot>, mut query: Query) -> Result<Self, String> {
        if query.is_empty() {
            return Ok(Self { snapshot, query, ids: HashSet::new() });
        }

        // Searching 100,000 findings is too slow for an async worker.
        let search = platform::task::spawn_blocking(move || {
            query.resolve(&snapshot.records);
            let all = snapshot.rows.iter().flat_map(FindingRow::records);
            let matching =
                all.filter(|record| query.matches(record, snapshot.filings.get(&record.id)));
            let ids = matching.map(|record| record.id).collect();
            Self { snapshot, query, ids }
        });
        search.await.map_err(|error| error.to_string())
    }

    pub fn contains(&self, id: FindingId) -> bool {
        self.query.is_empty() || self.ids.contains(&id)
    }

    /// Returns the matching rows, most severe first. If only some findings of a row match, each
    /// gets its own row, so that an action does not change the others.
    pub fn rows(&self) -> Vec<Row<'_>> {
        let mut rows = Vec::new();
        let snapshot = &*self.snapshot;
        let row = |all, only| Row { snapshot, all, only };
        for all in &self.snapshot.rows {
            let matching = all.records().filter(|record| self.contains(record.id));
            if all.records().all(|record| self.contains(record.id)) {
                rows.push(row(all, None));
            } else {
                rows.extend(matching.map(|record| row(all, Some(record))));
            }
        }
        rows.sort_by_key(|row| Reverse(row.severity()));
        rows
    }

    /// Returns the names of a finding's IDS signatures, or else the name of its activity.
    pub fn name(&self, record: &ReplicatedFinding) -> String {
        let signatures = self.query.signatures(record, self.snapshot.filings.get(&record.id));
        signatures.map_or_else(|| record.display_name().to_owned(), |text| visible(&text))
    }
}

/// A row of the list: all findings of one entity and class, or only one of them.
#[derive(Clone, Copy)]
pub struct Row<'a> {
    snapshot: &'a FindingSnapshot,
    pub all: &'a FindingRow,
    only: Option<&'a ReplicatedFinding>,
}

impl<'a> Row<'a> {
    pub fn first(self) -> &'a ReplicatedFinding {
        self.only.unwrap_or_else(|| self.all.first())
    }

    fn records(self) -> impl Iterator<Item = &'a ReplicatedFinding> {
        let all = self.only.is_none().then(|| self.all.records());
        self.only.into_iter().chain(all.into_iter().flatten())
    }

    pub fn count(self) -> u64 {
        self.only.map_or(self.all.len() as u64, |_| 1)
    }

    pub fn severity(self) -> Severity {
        self.only.map_or_else(|| self.all.severity(), ReplicatedFinding::effective_severity)
    }

    fn is_background(self) -> bool {
        let incident = |record: &ReplicatedFinding| self.snapshot.incident_of(record.id);
        self.records().all(|own| incident(own).is_some_and(|own| own.is_minor_background()))
    }

    fn verdicts(self) -> u64 {
        self.only.map_or_else(|| self.all.verdicts(), ReplicatedFinding::verdicts)
    }

    fn time_range(self) -> (Timestamp, Timestamp) {
        self.only
            .map_or_else(|| self.all.time_range(), |record| (record.first_seen, record.last_seen))
    }

    fn assignees(self) -> impl Iterator<Item = &'a Text> {
        self.records().flat_map(|record| self.snapshot.assignees(record))
    }

    fn assignee(self) -> Option<&'a Text> {
        self.assignees().next()
    }

    fn label(self) -> Option<Classification> {
        self.only.map_or_else(|| self.all.label(), label_of)
    }

    /// Returns the row's finding IDs as a form value. Listing them keeps an action from changing a
    /// finding that joins the row after the page was rendered.
    fn ids(self) -> String {
        self.records().map(|record| record.id.to_string()).collect::<Vec<_>>().join(" ")
    }
}

/// The view and filters selected in the URL.
struct ListFilter<'a> {
    request: &'a PageRequest,
    view: &'a str,
    severity: Option<Severity>,
    now: Timestamp,
    /// Standalone mode has no assignees or status: a finding is done once it is labelled.
    is_standalone: bool,
}

impl ListFilter<'_> {
    fn is_in_view(&self, view: &str, row: Row<'_>) -> bool {
        let is_open = row.all.is_open() && !(self.is_standalone && row.label().is_some());
        let user = self.request.user.as_ref();
        match view {
            "mine" => is_open && user.is_some_and(|user| row.assignees().any(|name| name == user)),
            "closed" | "settled" => !is_open,
            "background" => is_open && row.is_background(),
            _ if self.hides_background() && row.is_background() => false,
            "nobody" => is_open && row.assignee().is_none(),
            _ => is_open,
        }
    }

    /// Returns whether background is left out. A search finds it like any other finding.
    fn hides_background(&self) -> bool {
        self.request.param("q").trim().is_empty()
    }

    /// Renders the links to the background that the view leaves out.
    fn background_note(&self, rows: &[Row<'_>]) -> Html {
        let hidden = count_findings(rows, |row| self.is_in_view("background", row));
        html! {
            p.lede #background {
                @if self.view == "settled" {
                    "Background that has closed by itself. A search lists up to "
                    (number(MAX_SETTLED as u64)) " findings."
                } @else {
                    @if hidden > 0 && self.hides_background() && self.view != "background" {
                        a href=(url_with(self.request, "view", "background")) {
                            (plural(hidden, "finding", "findings")) " of background"
                        }
                        " hidden. "
                    }
                    @if !self.is_standalone {
                        a href=(url_with(self.request, "view", "settled")) { "Settled background" }
                    }
                }
            }
        }
    }

    fn is_listed(&self, row: Row<'_>) -> bool {
        self.is_in_view(self.view, row)
            && self.severity.is_none_or(|wanted| row.severity() == wanted)
    }

    fn is_filtered(&self) -> bool {
        self.severity.is_some() || !self.request.param("q").trim().is_empty()
    }

    fn headline(&self, listed: &[Row<'_>]) -> String {
        let count = count_findings(listed, |_| true);
        let (before, after) = match self.view {
            "mine" => ("", " assigned to you"),
            "nobody" => ("unassigned ", ""),
            "closed" if self.is_standalone => ("labelled ", ""),
            "closed" => ("closed ", ""),
            "settled" => ("settled ", ""),
            "background" => ("open ", " of background"),
            _ => ("open ", ""),
        };
        let amount = if count == 0 { "No".to_owned() } else { number(count) };
        let (noun, verb) = if count == 1 { ("finding", "matches") } else { ("findings", "match") };
        let findings = format!("{amount} {before}{noun}{after}");

        match count_findings(listed, |row| row.assignee().is_none()) {
            _ if self.is_filtered() => format!("{findings} {verb} the filter"),
            unassigned @ 1.. if self.view == "open" && !self.is_standalone => {
                format!("{findings}, {} unassigned", number(unassigned))
            }
            _ => findings,
        }
    }
}

fn count_findings(rows: &[Row<'_>], is_counted: impl Fn(Row<'_>) -> bool) -> u64 {
    rows.iter().filter(|row| is_counted(**row)).map(|row| row.count()).sum()
}

/// Returns this page's URL with one parameter replaced, and without the offset (`from`) and the
/// selected row (`on`). An empty value removes the parameter; an empty name replaces none.
fn url_with(request: &PageRequest, name: &str, value: &str) -> String {
    let others =
        request.query.iter().filter(|(key, _)| *key != name && !matches!(&***key, "from" | "on"));
    let mut all: Vec<String> =
        others.map(|(key, value)| format!("{}={}", url_encode(key), url_encode(value))).collect();
    if !value.is_empty() {
        all.push(format!("{name}={}", url_encode(value)));
    }
    if all.is_empty() { "/threats".into() } else { format!("/threats?{}", all.join("&")) }
}

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let mut views = VIEWS.iter().map(|(view, _)| *view).chain(BACKGROUND_VIEWS);
    let filter = ListFilter {
        request,
        view: views.find(|view| *view == request.param("view")).unwrap_or("open"),
        severity: Severity::parse(request.param("severity")),
        now: api.wall(),
        is_standalone: api.findings().cluster().is_none(),
    };

    let content = |head, list, preview| PageContent {
        title: "Findings".into(),
        class: "threats",
        head,
        left: vec![list],
        right: vec![preview],
    };

    let query = match Query::parse(request.param("q"), filter.now) {
        Ok(query) => query,
        Err(error) => {
            let panel =
                html! { section.panel #list aria-label="Findings" { (query_error(&error)) } };
            return content(head(&filter, "Invalid search", None), panel, html! { div #peek {} });
        }
    };

    let matches = match filter.view {
        // The node has already searched these.
        "settled" => match api.settled_findings(query).await {
            Ok(snapshot) => Matches::new(snapshot, Query::default()).await,
            Err(error) => Err(error),
        },
        _ => match api.finding_snapshot().await {
            Ok(snapshot) => Matches::new(snapshot, query).await,
            Err(error) => Err(error.to_string()),
        },
    };
    let matches = match matches {
        Ok(matches) => matches,
        Err(error) => {
            let panel = error_panel("list", Some(&error));
            return PageContent::unavailable("Findings", "threats", "Findings", panel);
        }
    };

    let rows = matches.rows();
    let listed: Vec<Row<'_>> = rows.iter().copied().filter(|row| filter.is_listed(*row)).collect();
    let requested: Option<FindingId> = request.param("on").parse().ok();
    let selected = requested
        .and_then(|id| rows.iter().find(|row| row.records().any(|record| record.id == id)));
    let selected = selected.or(listed.first()).copied();

    content(
        head(&filter, &filter.headline(&listed), Some(&rows)),
        table(&filter, &matches, &listed, selected),
        selected
            .map_or_else(|| html! { div #peek {} }, |row| preview::pane(&filter, &matches, row)),
    )
}

/// Renders the problem with a search, and the fields that it can use.
pub fn query_error(error: &QueryError) -> Html {
    html! {
        div.query-error role="alert" {
            p { (icon("warn", "warn")) " " (with_code_spans(&error.problem)) "." }
            p.soft { "Fields: " (FIELDS.map(|(name, ..)| name).join(", ")) "." }
        }
    }
}

pub fn query_help() -> Html {
    html! {
        details.query-help {
            summary { "Search syntax" }
            p {
                "A finding must match every word. Use " code { "a OR b" } " for either, "
                code { "NOT a" } " to exclude, " code { "\"a b\"" } " for a phrase, parentheses "
                "to group, and " code { "*" } " as a wildcard."
            }
            dl {
                @for (name, example, meaning) in FIELDS {
                    div { dt { code { (name) ":" (example) } } dd { (meaning) } }
                }
            }
        }
    }
}

/// Renders the heading and the filters. An invalid search has no `rows`, and so no counts.
fn head(filter: &ListFilter<'_>, headline: &str, rows: Option<&[Row<'_>]>) -> Html {
    let request = filter.request;
    let kept = request.query.iter().filter(|(key, _)| matches!(key.as_str(), "view" | "severity"));

    html! {
        div #head {
            div.head.slim {
                div { h1 { (headline) } (filter.background_note(rows.unwrap_or_default())) }
                (view_chips(filter, rows.filter(|_| filter.view != "settled")))
            }
            form.filter role="search" action="/threats" {
                @for (name, value) in kept {
                    input type="hidden" name=(name) value=(value);
                }
                label.query {
                    (icon("find", "")) span.sr { "Filter" }
                    input type="search" name="q" data-filter value=(request.param("q"))
                        aria-invalid=[rows.is_none().then_some("true")]
                        placeholder="user:nadia.d  10.20.32.0/24  T1003  -class:scan  last:24h";
                }
                (severity_chips(filter, rows))
            }
            (query_help())
        }
    }
}

fn view_chips(filter: &ListFilter<'_>, rows: Option<&[Row<'_>]>) -> Html {
    let request = filter.request;
    let views = VIEWS
        .iter()
        .filter(|(view, _)| !filter.is_standalone || matches!(*view, "open" | "closed"));

    html! {
        nav.acts.views aria-label="Views" {
            @for (view, name) in views {
                @let current = (*view == filter.view).then_some("true");
                @let value = if *view == "open" { "" } else { view };
                a.chip aria-current=[current] href=(url_with(request, "view", value)) {
                    @if filter.is_standalone && *view == "closed" { "Labelled" } @else { (name) }
                    // Viewers share one rendering, which has no user and so no count for "Mine".
                    // Only that view itself is rendered per user.
                    @let is_known = *view != "mine" || request.user.is_some();
                    @if let Some(rows) = rows.filter(|_| is_known) {
                        " "
                        i {
                            (number(count_findings(rows, |row| filter.is_in_view(view, row))))
                        }
                    }
                }
            }
            a.chip href="/exceptions" { "Exceptions" }
            @if !filter.is_standalone { a.chip href="/notify" { "Notifications" } }
        }
    }
}

fn severity_chips(filter: &ListFilter<'_>, rows: Option<&[Row<'_>]>) -> Html {
    let request = filter.request;
    html! {
        nav.chips aria-label="Severity" {
            @for severity in Severity::ALL.into_iter().rev() {
                @let count = count_findings(rows.unwrap_or_default(), |row| {
                    row.severity() == severity && filter.is_in_view(filter.view, row)
                });
                @let is_current = filter.severity == Some(severity);
                @let name = severity_name(severity);
                @if count > 0 || is_current {
                    a.chip aria-current=[is_current.then_some("true")]
                        href=(url_with(request, "severity", if is_current { "" } else { &name }))
                    {
                        (severity.name()) " " i { (number(count)) }
                    }
                }
            }
        }
    }
}

fn table(
    filter: &ListFilter<'_>,
    matches: &Matches,
    listed: &[Row<'_>],
    selected: Option<Row<'_>>,
) -> Html {
    let &ListFilter { request, now, is_standalone, .. } = filter;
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
                    // Live updates do not reorder a `data-hold="steady"` list. The script reveals
                    // this button, which applies the changes that it held back.
                    button.chip.new type="button" data-show="rows" hidden {
                        span {} " " i { "show" }
                    }
                    span.more { kbd { "j" } " " kbd { "k" } " move, " kbd { "x" } " select" }
                    (age_indicator(Some(Duration::ZERO)))
                }

                @if page.is_empty() {
                    (empty_list(filter, &matches.snapshot))
                } @else {
                    div.scroll { table.cards {
                        thead { tr {
                            th scope="col" { span.sr { "Select" } } th scope="col" { "Severity" }
                            th scope="col" { "Finding" } th scope="col" { "Entity" }
                            th.c-lane scope="col" { (lanes.axis()) }
                            th.r scope="col" { "Events" } th scope="col" { "Last seen" }
                            th scope="col" { (if is_standalone { "Label" } else { "Assignee" }) }
                        } }
                        tbody #rows data-hold="steady" {
                            @for row in page {
                                @let is_selected = selected
                                    .is_some_and(|selected| selected.first().id == row.first().id);
                                (table_row(filter, matches, *row, is_selected, &lanes))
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

fn empty_list(filter: &ListFilter<'_>, snapshot: &FindingSnapshot) -> Html {
    let request = filter.request;
    if filter.is_filtered() {
        let unfiltered = PageRequest { query: Default::default(), ..request.clone() };
        let url = url_with(&unfiltered, "view", request.param("view"));
        let link = html! {
            "Search covers a limited number of names from each finding's events, not all logs. "
            a href=(url) { "Clear filter" }
        };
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
    filter: &ListFilter<'_>,
    matches: &Matches,
    row: Row<'_>,
    is_selected: bool,
    lanes: &Lanes,
) -> Html {
    let &ListFilter { request, now, is_standalone, .. } = filter;
    let first = row.first();
    let (_, last) = row.time_range();
    let id = first.id.to_string();
    let peek = url_with(request, "on", &id);

    html! {
        tr id={ "t-" (id) } tabindex="-1" data-row data-peek=(peek)
            aria-current=[is_selected.then_some("true")]
        {
            td.c-tick { label.tick {
                input type="checkbox" name="findings" value=(row.ids()) data-key="x" tabindex="-1";
                span.sr { "Select " (&id[..12]) }
            } }
            td.c-sev { (severity_tag(row.severity())) }
            th.c-what scope="row" {
                a.name href={ "/threats/" (id) } { (matches.name(first)) }
                @if row.count() > 1 { " " i title="findings, one per hour" { "×" (row.count()) } }
            }
            td.c-who.mono { (visible(&first.entity.to_string())) }
            td class={ "c-lane " (severity_key(row.severity())) } {
                (lanes.lane(row.records().map(|record| (record.first_seen, record.last_seen))))
            }
            td.c-n.r { (number(row.verdicts())) }
            td.c-last.num.soft { (short_time(last, now)) }

            td.c-own {
                @if let Some(label) = row.label() {
                    (classification_label(label))
                } @else if is_standalone {
                    span.soft { "none" }
                } @else {
                    (assignee_tag(row.assignee(), row.severity()))
                }
            }
        }
    }
}

/// A button that triages findings.
struct TriageAction {
    /// The form value.
    choice: &'static str,
    name: &'static str,
    /// The shortcut key.
    key: &'static str,
}

impl TriageAction {
    const ACKNOWLEDGE: Self = Self { choice: "take", name: "Acknowledge", key: "a" };
    const TRUE_POSITIVE: Self = Self { choice: "tp", name: "True positive", key: "t" };
    const FALSE_POSITIVE: Self = Self { choice: "fp", name: "False positive", key: "f" };
    const CLOSE: Self = Self { choice: "close", name: "Close", key: "c" };
    const REOPEN: Self = Self { choice: "reopen", name: "Reopen", key: "r" };
    const UNLABEL: Self = Self { choice: "unlabel", name: "Remove label", key: "r" };

    fn available(is_standalone: bool, is_closed: bool) -> &'static [Self] {
        match (is_standalone, is_closed) {
            (true, false) => &[Self::TRUE_POSITIVE, Self::FALSE_POSITIVE],
            (true, true) => &[Self::UNLABEL],
            (false, false) => {
                &[Self::ACKNOWLEDGE, Self::TRUE_POSITIVE, Self::FALSE_POSITIVE, Self::CLOSE]
            }
            (false, true) => &[Self::REOPEN],
        }
    }
}

fn bulk_actions(request: &PageRequest, is_standalone: bool) -> Html {
    let can_write = request.can_write(Resource::Threats);
    let actions = TriageAction::available(is_standalone, request.param("view") == "closed");

    html! {
        div.bulk {
            b { span data-picked { "Selected" } }
            @for TriageAction { choice, name, .. } in actions {
                button.btn name="say" value=(choice) disabled[!can_write] { (name) }
            }
            @if !can_write { (not_allowed(request)) }
        }
    }
}
