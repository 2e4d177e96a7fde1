//! The summary page: a report over a day, week or month for occasional readers, which can also
//! be downloaded as a PDF.

use super::attention::triage_state;
use super::widgets::{error_panel, incident_url, severity_tag, time_tag};
use super::{Console, PageContent, PageRequest};
use domain::Timestamp;
use formatting::{plural, visible};
use maud::{Html, html};
use report::summary::{Overview, Summary, SummaryInputs};

/// The selectable periods in days, followed by the default.
const PERIODS: [(u16, &str); 3] = [(1, "Day"), (7, "Week"), (30, "Month")];
const DEFAULT_DAYS: u16 = 7;

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let days = request.param("days").parse().ok();
    let days = days
        .filter(|days| PERIODS.iter().any(|(length, _)| length == days))
        .unwrap_or(DEFAULT_DAYS);
    let now = api.wall();
    let snapshot = match api.finding_snapshot().await {
        Ok(snapshot) => snapshot,
        Err(error) => {
            let panel = error_panel("kinds", Some(&error.to_string()));
            return PageContent::unavailable("Summary", "whole", "Summary", panel);
        }
    };

    let inputs = SummaryInputs {
        findings: snapshot.rows.iter().flat_map(|row| row.records()).collect(),
        filings: &snapshot.filings,
        incidents: &snapshot.records,
        targets: api.response_targets,
        sources: api.log_sources().await.value.map(|sources| admin::source_coverage(&sources)),
    };
    let summary = Summary::new(inputs, days, now);

    let mut panels = vec![top_incidents(&summary.overview, now)];
    panels.extend(summary.tables().iter().map(crate::widgets::summary::table));
    PageContent::single_column("Summary", head(&summary, days), panels)
}

fn head(summary: &Summary, days: u16) -> Html {
    html! {
        div.head #head {
            div {
                h1 { (summary.overview.headline) }
                p.lede { (summary.period()) " " b { (summary.overview.incidents) } }
                p.lede { (summary.overview.findings) }
            }
            nav.acts aria-label="Period" {
                @for (length, name) in PERIODS {
                    a.chip aria-current=[(length == days).then_some("true")]
                        href={ "/summary?days=" (length) }
                    {
                        (name)
                    }
                }
                a.chip href={ "/api/v1/report?format=pdf&days=" (days) } download { "PDF" }
            }
        }
    }
}

fn top_incidents(overview: &Overview, now: Timestamp) -> Html {
    html! {
        section.panel #worst aria-labelledby="worst-title" {
            header {
                h2 #worst-title { "Top incidents" }
                a.more href="/incidents?q=" { "All incidents" }
            }
            @if overview.top_incidents.is_empty() { p.none { "None." } }
            ol.queue {
                @for incident in &overview.top_incidents {
                    @let summary = &incident.summary;
                    li {
                        (severity_tag(summary.severity))
                        div { a.name href=(incident_url(summary)) { (visible(&summary.title)) } }
                        (triage_state(incident))
                        p.due { span { "opened " (time_tag(incident.opened_at, now)) } }
                    }
                }
            }
            @if overview.unlisted_incidents > 0 {
                p.foot { (plural(overview.unlisted_incidents, "more incident", "more incidents")) }
            }
        }
    }
}
