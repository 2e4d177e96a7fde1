//! The summary page: a report over a day, week or month for occasional readers, suitable for
//! printing or saving as PDF.

use super::finding_cache::FindingSnapshot;
use super::widgets::{badge, classification_label, error_panel, incident_url, time_tag};
use super::{Console, PageContent, PageRequest};
use admin::{assignee, group_incidents, label_of};
use cluster::replication::ReplicatedFinding;
use coordination::findings::TriageStatus;
use domain::{Classification, Timestamp};
use maud::{Markup, html};
use std::collections::BTreeMap;
use text::{number, plural, visible};

/// The selectable periods in days, followed by the default.
const PERIODS: [(u16, &str); 3] = [(1, "Day"), (7, "Week"), (30, "Month")];
const DEFAULT_DAYS: u16 = 7;

/// The numbers of incidents and entities listed, chosen to fit on two printed pages.
const MAX_INCIDENTS: usize = 12;
const MAX_ENTITIES: usize = 8;

/// The findings last seen within a period.
#[derive(Default)]
struct PeriodFindings<'a>(Vec<&'a ReplicatedFinding>);

impl<'a> PeriodFindings<'a> {
    fn between(snapshot: &'a FindingSnapshot, from: Timestamp, to: Timestamp) -> Self {
        let all = snapshot.rows.iter().flat_map(|row| row.records());
        Self(all.filter(|record| record.last_seen >= from && record.last_seen < to).collect())
    }

    fn kinds(&self) -> BTreeMap<&'static str, u64> {
        let mut kinds = BTreeMap::new();
        self.0.iter().for_each(|record| *kinds.entry(record.class.title()).or_default() += 1);
        kinds
    }

    fn count(&self, predicate: impl Fn(&ReplicatedFinding) -> bool) -> u64 {
        self.0.iter().filter(|record| predicate(record)).count() as u64
    }
}

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let days = request.param("days").parse().ok();
    let days =
        days.filter(|days| PERIODS.iter().any(|(one, _)| one == days)).unwrap_or(DEFAULT_DAYS);
    let now = api.wall();
    let periods_ago = |times: f64| now.plus_secs(-f64::from(days) * times * 86_400.0);
    let snapshot = match api.finding_snapshot().await {
        Ok(snapshot) => snapshot,
        Err(error) => {
            let panel = error_panel("kinds", Some(&error.to_string()));
            return PageContent::unavailable("Summary", "whole", "Summary", panel);
        }
    };
    let current = PeriodFindings::between(&snapshot, periods_ago(1.0), now.plus_secs(1.0));
    let previous = PeriodFindings::between(&snapshot, periods_ago(2.0), periods_ago(1.0));
    let head = head(days, periods_ago(1.0), now, &current, &previous);
    let panels = vec![
        kinds(&current, &previous),
        incidents(&current, &snapshot.filings, now),
        sources(&current),
    ];
    PageContent::single_column("Summary", head, panels)
}

fn head(
    days: u16,
    from: Timestamp,
    now: Timestamp,
    current: &PeriodFindings<'_>,
    previous: &PeriodFindings<'_>,
) -> Markup {
    let (total, earlier) = (current.0.len() as u64, previous.0.len() as u64);
    let headline = match total {
        0 => "No findings".to_owned(),
        total => plural(total, "finding", "findings"),
    };
    let change = match total.cmp(&earlier) {
        std::cmp::Ordering::Equal => "Same as last period.".to_owned(),
        std::cmp::Ordering::Greater => {
            format!("{} more than last period.", number(total - earlier))
        }
        std::cmp::Ordering::Less => format!("{} fewer than last period.", number(earlier - total)),
    };
    let open = current.count(|record| record.status() != TriageStatus::Closed);
    let count_labelled = |label| current.count(|record| label_of(record) == Some(label));
    html! {
        div.head #head {
            div {
                h1 { (headline) }
                p.lede { (time_tag(from, now)) " to today " (time_tag(now, now)) " UTC. "
                    (change) " "
                    b { (number(open)) } " still open, "
                    (number(count_labelled(Classification::TruePositive))) " true positive, "
                    (number(count_labelled(Classification::FalsePositive))) " false positive." }
            }
            nav.acts aria-label="Period" { @for (one, name) in PERIODS {
                a.chip aria-current=[(one == days).then_some("true")]
                    href={ "/summary?days=" (one) } { (name) }
            } }
        }
    }
}

fn kinds(current: &PeriodFindings<'_>, previous: &PeriodFindings<'_>) -> Markup {
    let (now, earlier) = (current.kinds(), previous.kinds());
    let mut all: Vec<(&str, u64, u64)> = Vec::new();
    for kind in now.keys().chain(earlier.keys().filter(|kind| !now.contains_key(*kind))) {
        let count = |kinds: &BTreeMap<_, u64>| kinds.get(kind).copied().unwrap_or_default();
        all.push((kind, count(&now), count(&earlier)));
    }
    all.sort_by_key(|(_, now, _)| std::cmp::Reverse(*now));
    html! {
        section.panel #kinds aria-labelledby="kinds-title" {
            header { h2 #kinds-title { "By class" } }
            @if all.is_empty() { p.none { "No findings." } } @else { table {
                thead { tr { th scope="col" { "Class" } th.r scope="col" { "This period" }
                    th.r scope="col" { "Previous period" } } }
                tbody { @for (kind, now, previous) in all { tr {
                    th scope="row" { (kind) } td.r { (number(now)) }
                    td.r.soft { (number(previous)) }
                } } }
            } }
        }
    }
}

fn incidents(current: &PeriodFindings<'_>, filings: &domain::Filings, now: Timestamp) -> Markup {
    let is_false = |r: &&&ReplicatedFinding| label_of(r) == Some(Classification::FalsePositive);
    let all =
        group_incidents(current.0.iter().filter(|record| !is_false(record)).copied(), filings);
    let by_id: BTreeMap<_, _> = current.0.iter().map(|record| (record.id, *record)).collect();
    html! {
        section.panel #worst aria-labelledby="worst-title" {
            header { h2 #worst-title { "Top incidents" } }
            @if all.is_empty() { p.none { "None." } } @else { div.scroll { table { tbody {
                @for one in all.iter().take(MAX_INCIDENTS) {
                    @let records = || one.findings.iter().filter_map(|id| by_id.get(id).copied());
                    tr {
                        td { (badge(one.severity)) }
                        th scope="row" { a.name href=(incident_url(one)) { (visible(&one.title)) } }
                        td.num { (time_tag(one.first_seen, now)) }
                        td { @match records().find_map(label_of) {
                            Some(label) => { (classification_label(label)) }
                            None => @match records().find_map(assignee) {
                                Some(user) => { "In progress: " (visible(user)) }
                                None => { span.soft { "New" } }
                            }
                        } }
                    }
                }
            } } } }
            @if all.len() > MAX_INCIDENTS { p.none {
                (plural((all.len() - MAX_INCIDENTS) as u64, "more incident", "more incidents")) } }
        }
    }
}

fn sources(current: &PeriodFindings<'_>) -> Markup {
    let mut verdicts: BTreeMap<String, u64> = BTreeMap::new();
    for record in &current.0 {
        *verdicts.entry(record.entity.to_string()).or_default() += record.verdicts();
    }
    let mut all: Vec<_> = verdicts.into_iter().collect();
    all.sort_by(|a, b| b.1.cmp(&a.1).then_with(|| a.0.cmp(&b.0)));
    html! {
        section.panel #sources aria-labelledby="sources-title" {
            header { h2 #sources-title { "Top hosts and accounts by matching events" } }
            @if all.is_empty() { p.none { "None." } } @else { table { tbody {
                @for (name, count) in all.iter().take(MAX_ENTITIES) { tr {
                    th.mono scope="row" { (visible(name)) } td.r { (number(*count)) }
                } }
            } } }
        }
    }
}
