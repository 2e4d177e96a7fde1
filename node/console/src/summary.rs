//! The summary page: a report over a day, week or month for occasional readers, which can also
//! be downloaded as a PDF.

use super::attention::{describe_open, triage_state};
use super::finding_cache::FindingSnapshot;
use super::widgets::{error_panel, incident_url, severity_tag, time_tag};
use super::{Console, PageContent, PageRequest};
use admin::label_of;
use cluster::replication::ReplicatedFinding;
use domain::{Classification, Timestamp};
use incidents::{IncidentList, IncidentRecord};
use maud::{Markup, html};
use report::summary::{Summary, SummaryInputs};
use std::cmp::Reverse;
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
    let incidents = active_incidents(&snapshot.records, periods_ago(1.0));
    let head = head(days, now, incidents.len(), &snapshot.records, &current, &previous);
    let inputs = SummaryInputs {
        findings: snapshot.rows.iter().flat_map(|row| row.records()).collect(),
        filings: &snapshot.filings,
        incidents: &snapshot.records,
        targets: api.response_targets,
        sources: api.log_sources().await.value.map(|it| it.coverage()),
    };
    let mut panels = vec![top_incidents(&incidents, now)];
    panels.extend(Summary::new(inputs, days, now).tables().iter().map(::widgets::summary::table));
    panels.extend([kinds(&current, &previous), sources(&current)]);
    PageContent::single_column("Summary", head, panels)
}

/// Returns the incidents that were open at any time since `from`, most severe first.
fn active_incidents(all: &IncidentList, from: Timestamp) -> Vec<&IncidentRecord> {
    let is_active = |it: &&IncidentRecord| {
        !it.is_closed() || it.closed_at.unwrap_or(it.summary.last_seen) >= from
    };
    let mut active: Vec<_> = all.incidents.iter().filter(is_active).collect();
    active.sort_by_key(|it| Reverse(it.summary.severity));
    active
}

fn head(
    days: u16,
    now: Timestamp,
    active: usize,
    all: &IncidentList,
    current: &PeriodFindings<'_>,
    previous: &PeriodFindings<'_>,
) -> Markup {
    let (total, earlier) = (current.0.len() as u64, previous.0.len() as u64);
    let (from, closed) = (now.plus_secs(-f64::from(days) * 86_400.0), active - all.open().count());
    let period = if days == 1 { "24 hours".to_owned() } else { format!("{days} days") };
    let count_labelled = |label| current.count(|record| label_of(record) == Some(label));
    html! {
        div.head #head {
            div {
                h1 { (plural(active as u64, "incident", "incidents")) " in the last " (period) }
                p.lede { "Since " (time_tag(from, now)) " UTC: " (number(closed as u64))
                    " closed, " b { (describe_open(all)) } "." }
                p.lede { (plural(total, "finding has", "findings have"))
                    " events in this period (" (number(earlier)) " in the previous one): "
                    (number(count_labelled(Classification::TruePositive))) " true positive, "
                    (number(count_labelled(Classification::FalsePositive))) " false positive." }
            }
            nav.acts aria-label="Period" { @for (one, name) in PERIODS {
                a.chip aria-current=[(one == days).then_some("true")]
                    href={ "/summary?days=" (one) } { (name) }
            } a.chip href={ "/api/v1/report?format=pdf&days=" (days) } download { "PDF" } }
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
    all.sort_by_key(|(_, now, _)| Reverse(*now));
    html! {
        section.panel #kinds aria-labelledby="kinds-title" {
            header { h2 #kinds-title { "Findings by class" } }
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

fn top_incidents(all: &[&IncidentRecord], now: Timestamp) -> Markup {
    html! {
        section.panel #worst aria-labelledby="worst-title" {
            header {
                h2 #worst-title { "Top incidents" }
                a.more href="/incidents" { "All incidents" }
            }
            @if all.is_empty() { p.none { "None." } }
            ol.queue { @for one in all.iter().take(MAX_INCIDENTS) { li {
                (severity_tag(one.summary.severity))
                div { a.name href=(incident_url(&one.summary)) { (visible(&one.summary.title)) } }
                (triage_state(one))
                p.due { span { "opened " (time_tag(one.opened_at, now)) } }
            } } }
            @if all.len() > MAX_INCIDENTS { p.foot {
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
        section.panel #busiest aria-labelledby="busiest-title" {
            header { h2 #busiest-title { "Top hosts and accounts by matching events" } }
            @if all.is_empty() { p.none { "None." } } @else { table { tbody {
                @for (name, count) in all.iter().take(MAX_ENTITIES) { tr {
                    th.mono scope="row" { (visible(name)) } td.r { (number(*count)) }
                } }
            } } }
        }
    }
}
