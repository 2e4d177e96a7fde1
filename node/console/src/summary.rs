//! The summary page: a report over a day, week or month for occasional readers, suitable for
//! printing or saving as PDF.

use super::board::Sorted;
use super::look::{badge, failed, when};
use super::overview::link;
use super::threats::word;
use super::{Ask, Part, Sheet};
use crate::Console;
use admin::{assignee, grouped, label_of};
use cluster::replication::Record;
use maud::html;
use regions::threats::Status;
use std::collections::BTreeMap;
use text::{number, plural, visible};
use threat::{Classification, Timestamp};

/// The selectable periods in days, followed by the default.
const DAYS: [(u16, &str); 3] = [(1, "Day"), (7, "Week"), (30, "Month")];
const USUAL: u16 = 7;

/// The numbers of incidents and entities listed, chosen to fit on two printed pages.
const INCIDENTS: usize = 12;
const SOURCES: usize = 8;

/// The findings last seen within a period.
#[derive(Default)]
struct Found<'a>(Vec<&'a Record>);

impl<'a> Found<'a> {
    fn between(sorted: &'a Sorted, from: Timestamp, to: Timestamp) -> Self {
        let all = sorted.rows.iter().flat_map(|row| row.records());
        Self(all.filter(|record| record.last_seen >= from && record.last_seen < to).collect())
    }

    /// Counts the findings per class.
    fn kinds(&self) -> BTreeMap<&'static str, u64> {
        let mut kinds = BTreeMap::new();
        self.0.iter().for_each(|record| *kinds.entry(record.class.title()).or_default() += 1);
        kinds
    }

    fn count(&self, is: impl Fn(&Record) -> bool) -> u64 {
        self.0.iter().filter(|record| is(record)).count() as u64
    }
}

pub async fn page(api: &Console, ask: &Ask) -> Sheet {
    let days = ask.field("days").parse().ok();
    let days = days.filter(|days| DAYS.iter().any(|(one, _)| one == days)).unwrap_or(USUAL);
    let now = api.wall();
    let back = |times: f64| now.plus_secs(-f64::from(days) * times * 86_400.0);
    let sorted = match api.sorted().await {
        Ok(sorted) => sorted,
        Err(error) => {
            let left = vec![html! { section.panel #kinds { (failed(Some(&error.to_string()))) } }];
            let head = html! { div.head #head { h1 { "Summary" } } }.into();
            let left = left.into_iter().map(Part::from).collect();
            return Sheet { title: "Summary".into(), class: "whole", head, left, right: vec![] };
        }
    };
    let found = Found::between(&sorted, back(1.0), now.plus_secs(1.0));
    let before = Found::between(&sorted, back(2.0), back(1.0));
    Sheet {
        title: "Summary".into(),
        class: "whole",
        head: head(days, back(1.0), now, &found, &before),
        left: vec![kinds(&found, &before), incidents(&found, now), sources(&found)],
        right: Vec::new(),
    }
}

fn head(days: u16, from: Timestamp, now: Timestamp, found: &Found<'_>, before: &Found<'_>) -> Part {
    let (here, earlier) = (found.0.len() as u64, before.0.len() as u64);
    let headline = match here {
        0 => "Nothing was found".to_owned(),
        here => format!("{} found", plural(here, "threat was", "threats were")),
    };
    let change = match here.cmp(&earlier) {
        std::cmp::Ordering::Equal => "As many as before.".to_owned(),
        std::cmp::Ordering::Greater => format!("{} more than before.", number(here - earlier)),
        std::cmp::Ordering::Less => format!("{} fewer than before.", number(earlier - here)),
    };
    let open = found.count(|record| record.status() != Status::Closed);
    let said = |label| found.count(|record| label_of(record) == Some(label));
    html! {
        div.head #head {
            div {
                h1 { (headline) }
                p.lede { (when(from, now)) " to " (when(now, now)) " UTC. " (change) " "
                    b { (number(open)) } " still open, "
                    (number(said(Classification::TruePositive))) " confirmed, "
                    (number(said(Classification::FalsePositive))) " false." }
            }
            nav.acts aria-label="Length" { @for (one, name) in DAYS {
                a.chip aria-current=[(one == days).then_some("true")]
                    href={ "/summary?days=" (one) } { (name) }
            } }
        }
    }
    .into()
}

fn kinds(found: &Found<'_>, before: &Found<'_>) -> Part {
    let (now, earlier) = (found.kinds(), before.kinds());
    let mut all: Vec<(&str, u64, u64)> = Vec::new();
    for kind in now.keys().chain(earlier.keys().filter(|kind| !now.contains_key(*kind))) {
        let count = |kinds: &BTreeMap<_, u64>| kinds.get(kind).copied().unwrap_or_default();
        all.push((kind, count(&now), count(&earlier)));
    }
    all.sort_by_key(|(_, now, _)| std::cmp::Reverse(*now));
    html! {
        section.panel #kinds aria-labelledby="kinds-title" {
            header { h2 #kinds-title { "By kind" } }
            @if all.is_empty() { p.none { "None, and none before." } } @else { table {
                thead { tr { th scope="col" { "Kind" } th.r scope="col" { "Now" }
                    th.r scope="col" { "Before" } } }
                tbody { @for (kind, now, before) in all { tr {
                    th scope="row" { (kind) } td.r { (number(now)) } td.r.soft { (number(before)) }
                } } }
            } }
        }
    }
    .into()
}

fn incidents(found: &Found<'_>, now: Timestamp) -> Part {
    let is_false = |r: &&&Record| label_of(r) == Some(Classification::FalsePositive);
    let all = grouped(found.0.iter().filter(|record| !is_false(record)).copied());
    let known: BTreeMap<_, _> = found.0.iter().map(|record| (record.id, *record)).collect();
    html! {
        section.panel #worst aria-labelledby="worst-title" {
            header { h2 #worst-title { "The gravest incidents" } }
            @if all.is_empty() { p.none { "None." } } @else { div.scroll { table { tbody {
                @for one in all.iter().take(INCIDENTS) {
                    @let records = || one.threats.iter().filter_map(|id| known.get(id).copied());
                    tr {
                        td { (badge(one.severity)) }
                        th scope="row" { a.name href=(link(one)) { (visible(&one.title)) } }
                        td.num { (when(one.first_seen, now)) }
                        td { @match records().find_map(label_of) {
                            Some(label) => { (word(label)) }
                            None => @match records().find_map(assignee) {
                                Some(who) => { (visible(who)) " works on it" }
                                None => { span.soft { "not looked at" } }
                            }
                        } }
                    }
                }
            } } } }
            @if all.len() > INCIDENTS { p.none {
                (plural((all.len() - INCIDENTS) as u64, "incident more", "incidents more")) } }
        }
    }
    .into()
}

fn sources(found: &Found<'_>) -> Part {
    let mut verdicts: BTreeMap<String, u64> = BTreeMap::new();
    for record in &found.0 {
        *verdicts.entry(record.entity.to_string()).or_default() += record.verdicts();
    }
    let mut all: Vec<_> = verdicts.into_iter().collect();
    all.sort_by(|a, b| b.1.cmp(&a.1).then_with(|| a.0.cmp(&b.0)));
    html! {
        section.panel #sources aria-labelledby="sources-title" {
            header { h2 #sources-title { "Hosts and accounts with most verdicts" } }
            @if all.is_empty() { p.none { "None." } } @else { table { tbody {
                @for (name, count) in all.iter().take(SOURCES) { tr {
                    th.mono scope="row" { (visible(name)) } td.r { (number(*count)) }
                } }
            } } }
        }
    }
    .into()
}
