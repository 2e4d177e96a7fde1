//! The findings page: a filterable list with single and bulk triage.

use super::board::{Row, Sorted};
use super::look::{Lanes, badge, clock, empty, encoded, failed, icon, owner, sev};
use super::{Ask, Part, Sheet};
use crate::Console;
use maud::{Markup, html};
use pipeline::findings::view::{level, voters};
use regions::roles::Resource;
use std::sync::Arc;
use std::time::Duration;
use text::{list, number, plural, severity_key, span, visible};
use threat::{Classification, Severity, Text, ThreatId, Timestamp};

/// More rows than a user reads, but few enough to resend whenever one changes.
const ROWS: usize = 100;

/// The number of targets and rules listed for a finding.
const NAMED: usize = 4;

/// The views of the list, as (query value, label).
const VIEWS: [(&str, &str); 4] =
    [("open", "Open"), ("mine", "Mine"), ("nobody", "Unassigned"), ("closed", "Closed")];

/// The view and filters selected in the URL.
struct Filter<'a> {
    view: &'a str,
    words: Vec<String>,
    severity: Option<Severity>,
    who: Option<&'a Text>,
    /// Standalone mode has no assignees or status: a finding is done once it is labelled.
    alone: bool,
}

impl Filter<'_> {
    /// Returns whether a row belongs to `view`.
    fn views(&self, view: &str, row: &Row) -> bool {
        let is_open = row.is_open() && !(self.alone && row.label().is_some());
        match view {
            "mine" => is_open && row.assignee().is_some() && row.assignee() == self.who,
            "nobody" => is_open && row.assignee().is_none(),
            "closed" => !is_open,
            _ => is_open,
        }
    }

    /// Returns whether a row matches all search terms. A `field:` prefix limits a term to that
    /// field.
    fn reads(&self, row: &Row) -> bool {
        let has = |text: &str, word: &str| text.to_lowercase().contains(word);
        self.words.iter().all(|word| {
            let (place, text) = word.split_once(':').unwrap_or(("", word));
            let first = row.first();
            let entity = || first.entity.with_text(|entity| has(entity, text));
            let class = || has(first.class.title(), text) || has(first.class.name(), text);
            let any = |of: fn(&cluster::replication::Record) -> &regions::threats::Sample| {
                row.records().any(|record| of(record).iter().any(|one| has(one, text)))
            };
            match place {
                "entity" | "host" | "account" => entity(),
                "class" | "is" => class(),
                "rule" => any(|record| &record.rules),
                "target" => any(|record| &record.targets),
                "severity" => level(row.severity()) == text,
                "technique" => first.technique.as_ref().is_some_and(|t| has(t, text)),
                "" => entity() || class() || any(|r| &r.rules) || any(|r| &r.targets),
                // Not a known prefix: IPv6 addresses contain colons too.
                _ => first.entity.with_text(|entity| has(entity, word)),
            }
        })
    }
}

/// Returns this page's URL with one parameter replaced, and with paging and selection reset.
fn with(ask: &Ask, name: &str, value: &str) -> String {
    let others = ask.query.iter().filter(|(n, _)| *n != name && !matches!(&***n, "from" | "on"));
    let mut all: Vec<String> =
        others.map(|(n, v)| format!("{}={}", encoded(n), encoded(v))).collect();
    if !value.is_empty() {
        all.push(format!("{name}={}", encoded(value)));
    }
    if all.is_empty() { "/threats".into() } else { format!("/threats?{}", all.join("&")) }
}

pub async fn page(api: &Console, ask: &Ask) -> Sheet {
    let (sorted, now) = (api.sorted().await, api.wall());
    let alone = api.findings().cluster().is_none();
    let filter = Filter {
        view: VIEWS
            .iter()
            .map(|(view, _)| *view)
            .find(|v| *v == ask.field("view"))
            .unwrap_or("open"),
        words: ask.field("q").to_lowercase().split_whitespace().map(str::to_owned).collect(),
        severity: Severity::parse(ask.field("severity")),
        who: ask.who.as_ref(),
        alone,
    };
    let sorted = match sorted {
        Ok(sorted) => sorted,
        Err(error) => {
            let why = failed(Some(&error.to_string()));
            let left = vec![html! { section.panel #list { (why) } }.into()];
            let head = html! { div.head #head { h1 { "Threats" } } }.into();
            return Sheet { title: "Threats".into(), class: "threats", head, left, right: vec![] };
        }
    };
    let read: Vec<&Row> = sorted.rows.iter().filter(|row| filter.reads(row)).collect();
    let viewed: Vec<&Row> =
        read.iter().copied().filter(|row| filter.views(filter.view, row)).collect();
    let is_wanted = |row: &&Row| filter.severity.is_none_or(|wanted| row.severity() == wanted);
    let wanted: Vec<&Row> = viewed.iter().copied().filter(is_wanted).collect();
    let on = ask.field("on").parse().ok();
    let chosen = on.and_then(|id| sorted.row(id)).or_else(|| wanted.first().copied());
    Sheet {
        title: "Threats".into(),
        class: "threats",
        head: head(ask, &filter, &read, &viewed),
        left: vec![table(ask, &sorted, &wanted, chosen, now, alone)],
        right: vec![pane(ask, chosen, now, alone)],
    }
}

fn head(ask: &Ask, filter: &Filter<'_>, read: &[&Row], viewed: &[&Row]) -> Part {
    let count = |view: &str| read.iter().filter(|row| filter.views(view, row)).count() as u64;
    let (open, nobody) = (count("open"), count("nobody"));
    let headline = match (open, nobody) {
        (0, _) => "No open threats".to_owned(),
        (open, 0) => plural(open, "open threat", "open threats"),
        (open, _) if filter.alone => plural(open, "threat", "threats"),
        (open, nobody) => {
            format!(
                "{}, {} unassigned",
                plural(open, "open threat", "open threats"),
                number(nobody)
            )
        }
    };
    let views =
        VIEWS.iter().filter(|(view, _)| !filter.alone || matches!(*view, "open" | "closed"));
    html! {
        div #head {
            div.head.slim {
                div { h1 { (headline) } }
                nav.acts.views aria-label="Views" {
                    @for (view, name) in views {
                        @let current = (*view == filter.view).then_some("true");
                        a.chip aria-current=[current]
                            href=(with(ask, "view", if *view == "open" { "" } else { view })) {
                            (if filter.alone && *view == "closed" { "Labelled" } else { name })
                            // Only a per-user rendering knows the count for "Mine".
                            @if *view != "mine" || filter.who.is_some() { " " i {
                                (number(count(view))) } }
                        }
                    }
                    a.chip href="/exceptions" { "Exceptions" }
                    @if !filter.alone { a.chip href="/notify" { "Notify" } }
                }
            }
            form.filter role="search" action="/threats" {
                @for (name, value) in ask.query.iter().filter(|(n, _)|
                    matches!(&***n, "view" | "severity")) {
                    input type="hidden" name=(name) value=(value);
                }
                label.query {
                    (icon("find", "")) span.sr { "Filter" }
                    input type="search" name="q" data-filter value=(ask.field("q"))
                        placeholder="10.20.  lateral  rule:upload  target:443  technique:T1046";
                }
                nav.chips aria-label="Severity" {
                    @for severity in Severity::ALL.into_iter().rev() {
                        @let count = viewed.iter().filter(|row| row.severity() == severity).count();
                        @let is = filter.severity == Some(severity);
                        @let name = level(severity);
                        @if count > 0 || is {
                            a.chip aria-current=[is.then_some("true")]
                                href=(with(ask, "severity", if is { "" } else { &name })) {
                                (severity.name()) " " i { (number(count as u64)) }
                            }
                        }
                    }
                }
            }
        }
    }
    .into()
}

fn table(
    ask: &Ask,
    sorted: &Arc<Sorted>,
    wanted: &[&Row],
    chosen: Option<&Row>,
    now: Timestamp,
    alone: bool,
) -> Part {
    let from = ask.field("from").parse().unwrap_or(0).min(wanted.len());
    let page = &wanted[from..wanted.len().min(from + ROWS)];
    let lanes = Lanes::over(page.iter().map(|row| row.seen()), now);
    let back = with(ask, "", "");
    html! {
        section.panel.list #list aria-label="Threats" {
            form method="post" action="/do/triage" {
                input type="hidden" name="back" value=(back);
                header {
                    span.soft { "By source and kind, most severe first" }
                    button.chip.new type="button" data-show="rows" hidden { span {} " " i { "show" }
                        }
                    span.more { kbd { "j" } " " kbd { "k" } " move, " kbd { "x" } " select" }
                    (super::look::age(Some(Duration::ZERO)))
                }
                @if page.is_empty() { (nothing(ask, sorted)) } @else {
                    div.scroll { table.cards {
                        thead { tr {
                            th scope="col" { span.sr { "Select" } } th scope="col" { "Severity" }
                            th scope="col" { "Threat" } th scope="col" { "Source" }
                            th.c-lane scope="col" { (lanes.axis()) }
                            th.r scope="col" { "Verdicts" } th scope="col" { "Last" }
                            th scope="col" { (if alone { "Label" } else { "Assignee" }) }
                        } }
                        tbody #rows data-hold="steady" {
                            @for row in page {
                                @let is = chosen.is_some_and(|c| c.first().id == row.first().id);
                                (line(ask, row, is, &lanes, now, alone))
                            }
                        }
                    } }
                }
                (bulk(ask, alone))
            }
            (pages(&with(ask, "", ""), from, ROWS, wanted.len()))
        }
    }
    .into()
}

fn nothing(ask: &Ask, sorted: &Sorted) -> Markup {
    let is_filtered = ["q", "severity"].iter().any(|name| !ask.field(name).is_empty());
    match (is_filtered, sorted.known) {
        (true, _) => {
            let all =
                with(&Ask { query: Default::default(), ..ask.clone() }, "view", ask.field("view"));
            empty("find", "", "Nothing matches", &html! { a href=(all) { "Clear the filter" } })
        }
        (false, 0) => empty(
            "ok",
            "ok",
            "No threat has been found yet",
            &html! {
                "Events are judged as soon as logs come in: " code { "watchfire send PATH" }
            },
        ),
        (false, _) => empty(
            "ok",
            "ok",
            "Nothing here",
            &html! {
                (plural(sorted.known as u64, "finding is", "findings are")) " known in all"
            },
        ),
    }
}

fn line(
    ask: &Ask,
    row: &Row,
    is_chosen: bool,
    lanes: &Lanes,
    now: Timestamp,
    alone: bool,
) -> Markup {
    let (first, (_, last)) = (row.first(), row.seen());
    let id = first.id.to_string();
    let peek = with(ask, "on", &id);
    html! {
        tr id={ "t-" (id) } tabindex="-1" data-row data-peek=(peek)
            aria-current=[is_chosen.then_some("true")] {
            td.c-tick { label.tick {
                input type="checkbox" name="row" value=(id) data-key="x" tabindex="-1";
                span.sr { "Select " (&id[..12]) }
            } }
            td.c-sev { (sev(row.severity())) }
            th.c-what scope="row" {
                a.name href={ "/threats/" (id) } { (first.class.title()) }
                @if row.len() > 1 { " " i title="hours with findings" { "×" (row.len()) } }
            }
            td.c-who.mono { (visible(&first.entity.to_string())) }
            td class={ "c-lane " (severity_key(row.severity())) } {
                (lanes.lane(row.records().map(|r| (r.first_seen, r.last_seen))))
            }
            td.c-n.r { (number(row.verdicts())) }
            td.c-last.num.soft { (clock(last, now)) }
            td.c-own {
                @if let Some(label) = row.label() { (word(label)) }
                @else if alone { span.soft { "none" } }
                @else { (owner(row.assignee(), row.severity())) }
            }
        }
    }
}

/// Returns the display name of a classification.
pub fn word(label: Classification) -> &'static str {
    match label {
        Classification::TruePositive => "True positive",
        Classification::FalsePositive => "False positive",
    }
}

/// Returns the available triage actions, as (form value, label, shortcut key).
pub fn deeds(
    alone: bool,
    is_closed: bool,
) -> &'static [(&'static str, &'static str, &'static str)] {
    match (alone, is_closed) {
        (true, false) => &[("tp", "True positive", "t"), ("fp", "False positive", "f")],
        (true, true) => &[("unlabel", "Remove label", "r")],
        (false, false) => &[
            ("take", "Acknowledge", "a"),
            ("tp", "True positive", "t"),
            ("fp", "False positive", "f"),
            ("close", "Close", "c"),
        ],
        (false, true) => &[("reopen", "Open again", "r")],
    }
}

fn bulk(ask: &Ask, alone: bool) -> Markup {
    let may = ask.may(Resource::Threats);
    html! {
        div.bulk {
            b { span data-picked { "Selected" } }
            @for (say, name, _) in deeds(alone, ask.field("view") == "closed") {
                button.btn name="say" value=(say) disabled[!may] { (name) }
            }
            @if !may { (not_allowed(ask)) }
        }
    }
}

/// Renders the hint that explains disabled buttons.
pub fn not_allowed(ask: &Ask) -> Markup {
    html! { span.soft { "Your role " (ask.role) " may look; an analyst may change this." } }
}

/// Renders the pagination links for the list at `base`, which shows `rows` of `all` entries.
pub fn pages(base: &str, from: usize, rows: usize, all: usize) -> Markup {
    let sign = if base.contains('?') { '&' } else { '?' };
    let to = |from: usize| format!("{base}{sign}from={from}");
    html! {
        @if all > rows {
            footer.foot {
                span { (number(from as u64 + 1)) " to " (number((from + rows).min(all) as u64))
                    " of "
                    (number(all as u64)) }
                span.acts {
                    @if from > 0 { a href=(to(from.saturating_sub(rows))) rel="prev" { "Previous" }
                        }
                    @if from + rows < all { a href=(to(from + rows)) rel="next" { "Next" } }
                }
            }
        }
    }
}

/// Formats the first few distinct values as a list.
fn some<'a>(all: impl Iterator<Item = &'a Text>) -> Option<String> {
    let mut names: Vec<String> = all.map(|one| visible(one)).collect();
    names.sort();
    names.dedup();
    let more = names.len().saturating_sub(NAMED);
    names.truncate(NAMED);
    if more > 0 {
        names.push(format!("{more} more"));
    }
    (!names.is_empty()).then(|| list(&names))
}

/// Renders the preview pane for the selected row.
fn pane(ask: &Ask, chosen: Option<&Row>, now: Timestamp, alone: bool) -> Part {
    let Some(row) = chosen else { return html! { div #peek {} }.into() };
    let (first, (from, to)) = (row.first(), row.seen());
    let id = first.id.to_string();
    let (who, what) = (visible(&first.entity.to_string()), first.class.title());
    let mut by: Vec<&str> = row.records().flat_map(voters).collect();
    by.sort_unstable();
    by.dedup();
    let rules = some(row.records().flat_map(|record| record.rules.iter()));
    let targets = some(row.records().flat_map(|record| record.targets.iter()));
    let may = ask.may(Resource::Threats);
    let is_closed = !row.is_open() || (alone && row.label().is_some());
    html! {
        aside.panel.pane #peek data-of=(id) aria-labelledby="peek-title" {
            div.body.stack {
                p.path.mono { (&id[..12]) }
                h2 #peek-title { (what) " by " (who) }
                p.tagline { (badge(row.severity()))
                    span.soft { (plural(row.verdicts(), "verdict", "verdicts")) } }
                dl.facts {
                    dt { "When" } dd title=(span(from, to)) {
                        (clock(from, now)) @if to > from { " to " (clock(to, now)) } }
                    @if let Some(targets) = targets { dt { "Target" } dd { (targets) } }
                    @if !by.is_empty() { dt { "Models" } dd { (by.join(", ")) } }
                    @if let Some(rules) = rules { dt { "Rules" } dd { (rules) } }
                    @if let Some(technique) = &first.technique { dt { "Technique" } dd {
                        (visible(technique)) } }
                    @if let Some(who) = row.assignee() { dt { "Assignee" } dd { (visible(who)) } }
                    @if let Some(label) = row.label() { dt { "Label" } dd { (word(label)) } }
                }
                form.acts method="post" action="/do/triage" {
                    input type="hidden" name="back" value=(with(ask, "", ""));
                    input type="hidden" name="row" value=(id);
                    a.btn.main href={ "/threats/" (id) } { "Open" }
                    @for (say, name, key) in deeds(alone, is_closed) {
                        button.btn name="say" value=(say) data-key=(key) disabled[!may] {
                            (name) " " kbd { (key) }
                        }
                    }
                }
                @if !may { (not_allowed(ask)) }
            }
        }
    }
    .into()
}

/// Parses a full finding ID from a URL.
pub fn id(text: &str) -> Option<ThreatId> {
    (text.len() == 32).then(|| text.parse().ok()).flatten()
}
