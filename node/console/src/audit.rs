//! The audit page: recent changes, and the integrity of their hash chain.

use super::look::{empty, encoded, icon, when};
use super::{Ask, Part, Sheet, changes};
use crate::Console;
use api::adapters::audit::{Line, check};
use maud::html;
use regions::control_log::audit::{Entry, Link};
use text::{number, plural, visible};

const ROWS: usize = 100;

pub async fn page(api: &Console, ask: &Ask) -> Sheet {
    let now = api.wall();
    // The control log retains only the latest entries; the nodes' audit files have all of them.
    let read = api.agreement.read(|log| {
        let (before, entries) = log.audit().after(0);
        let all: Vec<(u64, Entry, Link)> =
            entries.map(|(number, entry, link)| (number, entry.clone(), *link)).collect();
        (before, all, log.audit().count())
    });
    let (before, all, count) = read.unwrap_or_default();
    let lines: Vec<Line> = all.iter().map(|(n, entry, link)| Line::of(*n, entry, link)).collect();
    let first = all.first().map_or(0, |(number, ..)| number.saturating_sub(1));
    let broken = check(&lines, (first, before));
    let words = ask.field("q").to_lowercase();
    let reads = |entry: &Entry| {
        let text =
            format!("{} {} {} {}", entry.who, entry.what, entry.detail, changes::words(entry));
        words.split_whitespace().all(|word| text.to_lowercase().contains(word))
    };
    let wanted: Vec<&(u64, Entry, Link)> =
        all.iter().rev().filter(|(_, entry, _)| reads(entry)).collect();
    let from = ask.field("from").parse().unwrap_or(0).min(wanted.len());
    let shown = &wanted[from..wanted.len().min(from + ROWS)];
    let to = |from: usize| format!("/audit?q={}&from={from}", encoded(ask.field("q")));
    let table = html! {
        section.panel #entries aria-label="Entries" {
            @if shown.is_empty() { (empty("find", "", "Nothing here", &html! {
                @if words.is_empty() { "Nobody has changed anything yet." } @else {
                    a href="/audit" { "Clear the filter" } } })) } @else {
                div.scroll { table.audit { thead { tr { th scope="col" { "Time" } th scope="col" {
                    "Who" }
                    th scope="col" { "What" } th scope="col" { "Sent" } th.r scope="col" { "Entry" }
                        } }
                tbody #rows data-hold { @for (number, entry, _) in shown { tr id={ "entry-" (number)
                    } {
                    td.num { (when(entry.at, now)) } th scope="row" { b { (visible(&entry.who)) } }
                    td { (visible(&changes::words(entry))) }
                    td.mono.soft { details { summary { (visible(&entry.what)) }
                        (visible(&entry.detail)) } }
                    td.r.soft { (number) }
                } } } } }
            }
            @if wanted.len() > ROWS { footer.foot {
                span { (from + 1) " to " (from + shown.len()) " of " (number(wanted.len() as u64)) }
                span.acts {
                    @if from > 0 { a href=(to(from.saturating_sub(ROWS))) { "Newer" } }
                    @if from + ROWS < wanted.len() { a href=(to(from + ROWS)) { "Older" } }
                }
            } }
        }
    };
    Sheet {
        title: "Audit".into(),
        class: "whole",
        head: head(ask, count, all.len() as u64, broken.first().map(ToString::to_string)),
        left: vec![table.into()],
        right: Vec::new(),
    }
}

fn head(ask: &Ask, count: u64, here: u64, broken: Option<String>) -> Part {
    let headline = match (&broken, count) {
        (Some(_), _) => "The audit log was changed".to_owned(),
        (None, 0) => "No changes yet".to_owned(),
        (None, count) => format!("{}, none altered", plural(count, "change", "changes")),
    };
    html! {
        div #head {
            div.head { div {
                h1 { (headline) }
                @match broken {
                    Some(why) => { p.say.bad { (icon("bad", "bad")) span { (why) } } }
                    None => { p.lede {
                        "Each entry has a hash of itself and of all before it. The latest "
                            (number(here))
                        " are here and fit together; " code { "watchfire audit verify --file" }
                        " checks all that a node has kept."
                    } }
                }
            } }
            form.filter role="search" action="/audit" { label.query {
                (icon("find", "")) span.sr { "Filter" }
                input type="search" name="q" data-filter value=(ask.field("q"))
                    placeholder="ann  findings  regions";
            } }
        }
    }
    .into()
}
