//! The manager's report: trends, response times, noisy rules, countries and source coverage.

mod overview;
mod tables;

pub use overview::{Overview, describe_open};
pub use tables::Table;

use coordination::findings::ReplicatedFinding;
use domain::terms::TermKind;
use domain::{Classification, Filings, FindingId, Severity, Timestamp};
use formatting::severity_key;
use incidents::targets::{Milestone, ResponseTargets};
use incidents::{IncidentList, IncidentRecord};
use pipeline::findings::incident_view::TimeView;
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use utoipa::ToSchema;

/// The longest period: a quarter.
pub const MAX_DAYS: u16 = 92;

const MAX_RULES: usize = 10;

const DAY_SECS: f64 = 86_400.0;

/// The data that a [`Summary`] is computed from.
pub struct SummaryInputs<'a> {
    pub findings: Vec<&'a ReplicatedFinding>,
    pub filings: &'a Filings,
    pub incidents: &'a IncidentList,
    pub targets: ResponseTargets,
    pub sources: Option<SourceCoverage>,
}

/// The manager's report on a period.
#[derive(Serialize, ToSchema)]
#[schema(as = ManagerReport)]
pub struct Summary {
    #[serde(skip)]
    pub overview: Overview,
    /// The start of the period.
    from: TimeView,
    /// The end of the period.
    to: TimeView,
    /// The counts of the whole period.
    total: PeriodCounts,
    /// The counts of the equally long period before it.
    previous: PeriodCounts,
    /// The counts of each 24 hours, oldest first.
    days: Vec<PeriodCounts>,
    /// The response to the incidents that were opened in the period, by severity and milestone.
    response_times: Vec<ResponseTimeRow>,
    /// The ten rules with the most findings that are false positives or noise.
    noisy_rules: Vec<NoisyRule>,
    /// The findings by country, most first. A finding counts for each country in its events.
    countries: Vec<CountryCounts>,
    /// The current state of the log sources. Null without a cluster.
    sources: Option<SourceCoverage>,
}

/// The incidents and findings of a period.
#[derive(Clone, Default, Serialize, ToSchema)]
struct PeriodCounts {
    /// The start, in UTC.
    from: String,
    /// The incidents that were opened.
    opened: u64,
    /// The incidents that were closed.
    closed: u64,
    /// The findings whose last event is in the period.
    findings: u64,
    /// The findings that are labelled as false positives.
    false_positives: u64,
    /// The findings that are noise.
    noise: u64,
}

/// The time from the opening of incidents to a milestone.
#[derive(Serialize, ToSchema)]
struct ResponseTimeRow {
    /// The severity of the incidents.
    severity: &'static str,
    /// `acknowledge`, `contain` or `close`.
    #[schema(value_type = String)]
    milestone: Milestone,
    /// The target, if there is one.
    target_secs: Option<f64>,
    /// The incidents that reached the milestone.
    reached: u64,
    /// Their median time: MTTA for `acknowledge`, and MTTR for `close`.
    median_secs: Option<f64>,
    /// Their 90th percentile.
    p90_secs: Option<f64>,
    /// The incidents that reached it late, or are overdue.
    missed: u64,
}

/// The findings of a rule.
#[derive(Default, Serialize, ToSchema)]
struct NoisyRule {
    /// The rule's title.
    rule: String,
    /// The number of findings.
    findings: u64,
    /// The findings that are labelled as true positives.
    true_positives: u64,
    /// The findings that are labelled as false positives.
    false_positives: u64,
    /// The findings that are noise.
    noise: u64,
}

/// The findings that involve a country.
#[derive(Default, Serialize, ToSchema)]
struct CountryCounts {
    /// The two-letter code.
    country: String,
    /// The number of findings.
    findings: u64,
    /// The findings of high or critical severity.
    severe: u64,
}

/// The state of the log sources.
#[derive(Clone, Serialize, ToSchema)]
pub struct SourceCoverage {
    /// The sources whose records arrive as expected.
    pub active: u64,
    /// The finished files, and the sources without a rhythm.
    pub idle: u64,
    /// The names of the sources that have paused for too long.
    pub silent: Vec<String>,
    /// The names of the sources whose records are largely not analyzed.
    pub degraded: Vec<String>,
    /// The records of the last hour.
    pub received: u64,
    /// The records that were not analyzed.
    pub unanalyzed: u64,
    /// The nodes whose records are missing from these counts.
    pub unreachable_nodes: Vec<String>,
}

/// Counts the incidents and findings of `count` periods of `days` each, which end at `to`.
fn count_periods(
    inputs: &SummaryInputs<'_>,
    noise: &BTreeSet<FindingId>,
    count: u16,
    days: u16,
    to: Timestamp,
) -> Vec<PeriodCounts> {
    let length = f64::from(days) * DAY_SECS;
    let period = |ago: u16| {
        let from = formatting::time(to.plus_secs(-length * f64::from(ago)));
        PeriodCounts { from, ..PeriodCounts::default() }
    };
    let mut periods: Vec<PeriodCounts> = (1..=count).map(period).collect();
    // The cast turns a negative age into 0, so a time ahead of this node's clock counts as now.
    let periods_ago = |at: Timestamp| (to.since(at) / length) as usize;

    for incident in &inputs.incidents.incidents {
        if let Some(period) = periods.get_mut(periods_ago(incident.opened_at)) {
            period.opened += 1;
        }
        if let Some(closed_at) = incident.closed_at
            && let Some(period) = periods.get_mut(periods_ago(closed_at))
        {
            period.closed += 1;
        }
    }

    for finding in &inputs.findings {
        let Some(period) = periods.get_mut(periods_ago(finding.last_seen)) else { continue };
        period.findings += 1;
        period.false_positives +=
            u64::from(finding.classification() == Some(Classification::FalsePositive));
        period.noise += u64::from(noise.contains(&finding.id));
    }

    periods.reverse();
    periods
}

fn response_times(
    all: &[&IncidentRecord],
    targets: &ResponseTargets,
    now: Timestamp,
) -> Vec<ResponseTimeRow> {
    let mut rows = Vec::new();
    for severity in ResponseTargets::SEVERITIES {
        let own = || all.iter().copied().filter(|incident| incident.summary.severity == severity);
        if own().next().is_none() {
            continue;
        }

        for milestone in Milestone::ALL {
            let times = targets.measure(own(), milestone, now);
            rows.push(ResponseTimeRow {
                severity: severity_key(severity),
                milestone,
                target_secs: targets.seconds(severity, milestone),
                reached: times.reached,
                median_secs: times.median,
                p90_secs: times.p90,
                missed: times.missed,
            });
        }
    }
    rows
}

fn noisy_rules(findings: &[&ReplicatedFinding], noise: &BTreeSet<FindingId>) -> Vec<NoisyRule> {
    let mut rules = BTreeMap::<&str, NoisyRule>::new();
    for finding in findings {
        let has_label = |label| u64::from(finding.classification() == Some(label));
        for rule in finding.rules.iter() {
            let counts = rules.entry(rule).or_default();
            counts.findings += 1;
            counts.true_positives += has_label(Classification::TruePositive);
            counts.false_positives += has_label(Classification::FalsePositive);
            counts.noise += u64::from(noise.contains(&finding.id));
        }
    }

    let noisy = rules.into_iter().map(|(rule, counts)| NoisyRule { rule: rule.into(), ..counts });
    let mut noisy: Vec<_> = noisy.filter(|rule| rule.false_positives + rule.noise > 0).collect();
    noisy.sort_by_key(|rule| Reverse(rule.false_positives + rule.noise));
    noisy.truncate(MAX_RULES);
    noisy
}

/// Counts the findings by the countries in their filings, which hold their searchable names.
fn countries(findings: &[&ReplicatedFinding], filings: &Filings) -> Vec<CountryCounts> {
    let mut countries = BTreeMap::<&str, CountryCounts>::new();
    for finding in findings {
        let Some(filing) = filings.get(&finding.id) else { continue };
        for country in filing.terms.of(TermKind::Country) {
            let counts = countries.entry(country).or_default();
            counts.findings += 1;
            counts.severe += u64::from(finding.effective_severity() >= Severity::High);
        }
    }

    let ranked = countries
        .into_iter()
        .map(|(code, counts)| CountryCounts { country: code.into(), ..counts });
    let mut ranked: Vec<_> = ranked.collect();
    ranked.sort_by_key(|country| Reverse(country.findings));
    ranked
}

impl Summary {
    /// Reports on the `days` before `now`.
    pub fn new(mut inputs: SummaryInputs<'_>, days: u16, now: Timestamp) -> Self {
        let from = now.plus_secs(-f64::from(days) * DAY_SECS);
        let overview = Overview::new(&inputs, days, now);

        let noise = inputs.incidents.open().flat_map(|incident| &incident.noise).copied().collect();
        // Two periods of `days` each, the previous and this one; then `days` periods of one day.
        let mut periods = count_periods(&inputs, &noise, 2, days, now);
        let days = count_periods(&inputs, &noise, days, 1, now);

        let opened: Vec<_> = inputs
            .incidents
            .incidents
            .iter()
            .filter(|incident| incident.opened_at > from)
            .collect();
        inputs.findings.retain(|finding| finding.last_seen > from);

        Self {
            overview,
            from: from.into(),
            to: now.into(),
            total: periods.pop().unwrap_or_default(),
            previous: periods.pop().unwrap_or_default(),
            days,
            response_times: response_times(&opened, &inputs.targets, now),
            noisy_rules: noisy_rules(&inputs.findings, &noise),
            countries: countries(&inputs.findings, inputs.filings),
            sources: inputs.sources,
        }
    }
}
