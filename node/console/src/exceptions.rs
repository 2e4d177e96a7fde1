//! The exceptions page: the current list, and a form that previews which findings a new exception
//! would suppress.

use super::look::{empty, failed, when};
use super::{Ask, Part, Sheet};
use crate::Console;
use admin::{Error, Excepted};
use cluster::replication::Record;
use detection::exceptions::{hides, proposed};
use maud::{Markup, html};
use regions::roles::Resource;
use std::collections::BTreeMap;
use text::{number, plural, visible};
use threat::exception::{Exception, MODELS};
use threat::{Text, ThreatId, Timestamp};

/// The number of findings that the preview scans, followed by the number that it lists.
const LOOKED: usize = 10_000;
const NAMED: usize = 5;

/// The selectable lifetimes in days, followed by the default.
const DAYS: [(u16, &str); 5] =
    [(1, "a day"), (7, "a week"), (30, "30 days"), (90, "90 days"), (365, "a year")];
const USUAL: u16 = 30;

pub async fn page(api: &Console, ask: &Ask) -> Sheet {
    let now = api.wall();
    let listed = api.findings().exceptions().await;
    let sorted = api.sorted().await.unwrap_or_default();
    let of = ask.field("finding").parse::<ThreatId>().ok().and_then(|id| sorted.record(id));
    // Preview the exception with the default lifetime.
    let until = now.plus_secs(f64::from(USUAL) * 86_400.0);
    let wanted = wanted(ask, of).map(|one| Exception { until, ..one });
    let records = || sorted.rows.iter().flat_map(|row| row.records()).take(LOOKED);
    let hidden: Vec<&Record> = match &wanted {
        Some(one) => records().filter(|record| hides(one, &record.threat())).collect(),
        None => Vec::new(),
    };
    let looked = records().count();
    Sheet {
        title: "Exceptions".into(),
        class: "incident",
        head: head(listed.as_ref().map_or(0, |(all, _)| all.len())),
        left: vec![list(ask, listed, now)],
        right: vec![add(ask, of, wanted, &hidden, looked)],
    }
}

/// Returns the exception described by the form, or initially the one proposed for `finding`.
fn wanted(ask: &Ask, of: Option<&Record>) -> Option<Exception> {
    let field = |name: &str| Some(ask.field(name).trim()).filter(|text| !text.is_empty());
    if !ask.query.contains_key("host") {
        return of.map(|record| proposed(&record.threat()));
    }
    let text = |name: &str| field(name).map(Text::from);
    let exception = Exception {
        host: text("host"),
        account: text("account"),
        address: text("address"),
        rules: rules(ask.field("rules")).map(Text::from).collect(),
        ..Exception::default()
    };
    (!exception.scope().is_empty()).then_some(exception)
}

/// Splits the rules field, which has one rule per line.
pub fn rules(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map(str::trim).filter(|line| !line.is_empty())
}

fn head(count: usize) -> Part {
    let headline = match count as u64 {
        0 => "No exceptions".to_owned(),
        count => plural(count, "exception", "exceptions"),
    };
    html! {
        div.head #head { div {
            p.path { a href="/threats" { "Threats" } " / Exceptions" }
            h1 { (headline) }
            p.lede { "What is known and need not be reported. It is counted, and models do not \
                learn from it. Everything else is still reported." }
        } }
    }
    .into()
}

type Listed = Result<(Vec<Excepted>, BTreeMap<String, String>), Error>;

fn list(ask: &Ask, listed: Listed, now: Timestamp) -> Part {
    let may = ask.may(Resource::Threats);
    let (mut all, missing) = match listed {
        Ok(listed) => listed,
        Err(error) => {
            return html! { section.panel #exceptions { (failed(Some(&error.to_string()))) } }
                .into();
        }
    };
    all.sort_by_key(|one| (one.is_over, one.exception.until));
    html! {
        section.panel #exceptions aria-label="Exceptions" {
            @if all.is_empty() { (empty("ask", "", "Everything is reported", &html! {
                "Add an exception for your own scanner, a backup, or a planned test." })) }
            @else { div.scroll { table.cards {
                thead { tr { th scope="col" { "What" } th scope="col" { "Why" }
                    th.r scope="col" { "Hidden" } th scope="col" { "Until" } th {} } }
                tbody #exception-rows data-hold { @for one in &all {
                    tr id={ "exception-" (one.id) } tabindex="-1" data-row {
                        th scope="row" { (visible(&one.scope)) }
                        td { (visible(&one.exception.reason)) " "
                            span.soft { (visible(&one.exception.by)) } }
                        td.r { (number(one.hidden.verdicts)) }
                        td { @if one.is_over { "is over" }
                            @else { (when(one.exception.until, now)) } }
                        td { form method="post" action="/do/unexcept" {
                            input type="hidden" name="back" value="/exceptions";
                            input type="hidden" name="id" value=(one.id);
                            button.btn.small disabled[!may] aria-label={ "Remove the exception for "
                                (visible(&one.scope)) } { "Remove" }
                        } }
                    }
                } }
            } } }
            @if !missing.is_empty() { p.none { "What it hid is not known of "
                (missing.keys().cloned().collect::<Vec<_>>().join(", ")) "." } }
        }
    }
    .into()
}

fn add(
    ask: &Ask,
    of: Option<&Record>,
    wanted: Option<Exception>,
    hidden: &[&Record],
    looked: usize,
) -> Part {
    let may = ask.may(Resource::Threats);
    let named = wanted.clone().unwrap_or_default();
    let text = |part: &Option<Text>| part.as_ref().map_or(String::new(), ToString::to_string);
    let rules = named.rules.iter().map(Text::as_str).collect::<Vec<_>>().join("\n");
    let fields = [
        ("host", "Host: a name, an address or a network", text(&named.host)),
        ("account", "Account", text(&named.account)),
        ("address", "Address or network at either end", text(&named.address)),
    ];
    html! {
        section.panel #add data-of=(of.map_or(String::new(), |r| r.id.to_string()))
            aria-labelledby="add-title" {
            header { h2 #add-title { "Add an exception" }
                span.more { "all that you name has to hold" } }
            div.body.stack {
                form.stack method="get" action="/exceptions" data-auto {
                    @for (name, title, value) in &fields { label.field { span { (title) }
                        input name=(name) value=(value) autocomplete="off" spellcheck="false"; } }
                    label.field { span { "Rules, one a line; " code { (MODELS) }
                        " is the vote of the models" }
                        textarea name="rules" rows="3" spellcheck="false" { (rules) } }
                    div.acts { button.btn { "Show what it would hide" } }
                }
                @if let Some(wanted) = &wanted { form.stack method="post" action="/do/except" {
                    input type="hidden" name="back" value="/exceptions";
                    @for (name, _, value) in &fields {
                        input type="hidden" name=(name) value=(value);
                    }
                    textarea name="rules" hidden { (rules) }
                    (effect(wanted, hidden, looked))
                    label.field { span { "Reason" } input name="reason" required maxlength="500"
                        placeholder="e.g. our own scanner"; }
                    label.field { span { "For" } select name="days" { @for (days, name) in DAYS {
                        option value=(days) selected[days == USUAL] { (name) } } } }
                    div.acts { button.btn.main disabled[!may] { "Add exception" } }
                } }
                @if !may { (super::threats::not_allowed(ask)) }
            }
        }
    }
    .into()
}

/// Renders the findings that an exception would have suppressed.
fn effect(wanted: &Exception, hidden: &[&Record], looked: usize) -> Markup {
    html! {
        div.plan {
            h3 { "Would have hidden " (number(hidden.len() as u64)) " of "
                (plural(looked as u64, "finding", "findings")) }
            ul {
                @for record in hidden.iter().take(NAMED) { li {
                    a href={ "/threats/" (record.id) } { (record.class.title()) " · "
                        (visible(&record.entity.to_string())) }
                } }
                @if hidden.len() > NAMED { li { (number((hidden.len() - NAMED) as u64)) " more" } }
                @if hidden.is_empty() { li { "None of the kept findings is covered whole by "
                    (visible(&wanted.scope())) "." } }
            }
        }
    }
}
