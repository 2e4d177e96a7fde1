//! The Sources page: the senders, files and hosts that the cluster receives logs from.
//!
//! The cluster learns each source's *rhythm*: how long it usually pauses. A source is *silent*
//! after a much longer pause, *degraded* if its records are largely not analyzed, and *idle* if it
//! is a finished file or has no rhythm. *Dismissing* one forgets it until it sends again.

mod missing_channels;
mod missing_fields;
mod quality;

use super::forms::{ActionPlan, ApiCall, Form};
use super::widgets::{
    coarse_duration, empty_state, error_panel, freshness, icon, not_allowed, pagination,
    source_state, url_encode,
};
use super::{Console, PageContent, PageRequest, onboarding};
use coordination::roles::Resource;
use formatting::{list, number, percent, plural, visible};
use maud::{Html, html};
use node_health::source_monitor::{SourceList, SourceState, SourceStatus};
use serde_json::Value;
use std::time::Duration;

const PAGE_ROWS: usize = 100;

const COLUMNS: [&str; 5] = ["Last event", "Records/s", "Lag", "Parse failures", "Not analyzed"];

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    if api.findings().cluster().is_none() {
        let hint = html! { "Start one with " code { "watchfire up" } "." };
        let panel = html! {
            section.panel #sources {
                (empty_state("net", "", "Only a cluster watches its sources", &hint))
            }
        };
        return PageContent::unavailable("Sources", "whole", "Sources", panel);
    }

    let (cached, missing_fields, quality, connect) = tokio::join!(
        api.log_sources(),
        missing_fields::panel(api, request),
        quality::panel(api, request),
        onboarding::connect_panel(api, request)
    );
    let Some(all) = &cached.value else {
        let panel = error_panel("sources", cached.error.as_deref());
        return PageContent::unavailable("Sources", "whole", "Cluster unreachable", panel);
    };
    let panel = table(request, all, &freshness(&cached, api.now()));
    let mut panels = vec![panel];
    panels.extend(missing_channels::panel(request, all));
    panels.extend([connect, quality, missing_fields, super::edges::panel(api)]);
    PageContent::single_column("Sources", head(all), panels)
}

/// Translates the submitted "Dismiss" form into the API call that the console makes for the user,
/// and the message to show if it succeeds.
pub fn plan(form: &Form) -> ActionPlan {
    let id = url_encode(form.get("id").ok_or("select a source")?);
    ApiCall::new("DELETE", format!("/api/v1/sources/{id}"), Value::Null)
        .confirmed_by("Source dismissed. It returns if it sends again")
}

fn head(all: &SourceList) -> Html {
    let count = |state| all.sources.iter().filter(|source| source.state == state).count() as u64;
    let sources = |count| plural(count, "source is", "sources are");
    let headline = match [SourceState::Silent, SourceState::Degraded].map(count) {
        [0, 0] if count(SourceState::Active) == 0 => "No source is sending logs".to_owned(),
        [0, 0] => format!("{} active", sources(count(SourceState::Active))),
        [0, degraded] => format!("{} degraded", sources(degraded)),
        [silent, _] => format!("{} silent", sources(silent)),
    };
    let missing: Vec<String> = all.missing.keys().cloned().collect();

    html! {
        div.head #head { div {
            h1 { (headline) }
            p.lede {
                "A source that pauses for much longer than usual is silent, and is reported to \
                 the "
                a href="/notify" { "notification channels" } "."
            }
            @if !missing.is_empty() {
                p.lede.source-note {
                    (icon("warn", "warn"))
                    " Records received by unreachable nodes are not counted: " (list(&missing)) "."
                }
            }
            @for sender in &all.over_limit {
                p.lede.source-note {
                    (icon("warn", "warn")) " " (visible(sender))
                    " has more files or hosts than can be listed. Use several keys or listeners."
                }
            }
        } }
    }
}

/// Renders one page of the sources that match the filter `q`. `fresh` shows the age of the data.
fn table(request: &PageRequest, all: &SourceList, fresh: &Html) -> Html {
    let wanted = request.param("q").trim().to_lowercase();
    let is_wanted = |source: &&SourceStatus| {
        [&source.name, &source.sender].iter().any(|name| name.to_lowercase().contains(&wanted))
    };
    let found: Vec<&SourceStatus> = all.sources.iter().filter(is_wanted).collect();

    let from = request.param("from").parse().ok().filter(|from| *from < found.len()).unwrap_or(0);
    let base = format!("/sources?q={}", url_encode(&wanted));
    let back = format!("{base}&from={from}");

    html! {
        section.panel #sources aria-labelledby="sources-title" {
            header {
                h2 #sources-title { "Senders, files and hosts" }
                form #source-filter role="search" action="/sources" {
                    input.ask type="search" name="q" value=(request.param("q"))
                        aria-label="Filter by source or sender" placeholder="Filter by name";
                }
                span.more { "counts cover the last hour" } (fresh)
            }

            @if all.sources.is_empty() {
                (empty_state(
                    "net",
                    "",
                    "No logs received yet",
                    &html! { "Send some with " code { "watchfire send --follow FILE" } "." },
                ))
            } @else if found.is_empty() {
                (empty_state(
                    "find",
                    "",
                    "No source matches",
                    &html! { a href="/sources" { "Show all sources" } },
                ))
            } @else {
                div.scroll { table.cards.sources {
                    thead { tr {
                        th scope="col" { "Source" } th scope="col" { "State" }
                        @for title in COLUMNS { th.r scope="col" { (title) } }
                        th scope="col" { span.sr { "Actions" } }
                    } }
                    tbody #source-rows data-hold {
                        @for source in found.iter().skip(from).take(PAGE_ROWS) {
                            (row(request, source, &back))
                        }
                    }
                } }
            }

            (pagination(&base, from, PAGE_ROWS, found.len()))
            @if found.iter().any(|source| source.unanalyzed > 0) {
                p.foot { span {
                    "\"Not analyzed\" includes the routine lines of programs such as systemd. It "
                    "needs your attention only if the source is degraded."
                } }
            }
            @if !request.can_write(Resource::Threats) {
                footer.foot { span { "Dismissing a source: " (not_allowed(request)) } }
            }
        }
    }
}

fn seconds(secs: u64) -> String {
    coarse_duration(Duration::from_secs(secs))
}

fn row(request: &PageRequest, source: &SourceStatus, back: &str) -> Html {
    let rate = match source.rate {
        rate if rate == 0.0 || rate >= 10.0 => number(rate.round() as u64),
        // A source that sends anything at all must not show as 0.00.
        rate => format!("{:.2}", rate.max(0.01)),
    };
    let lag = match source.lag_secs {
        None => "–".to_owned(),
        // The lag is negative if the events are stamped later than they arrive.
        Some(secs) if secs <= -1.0 => format!("{} ahead", seconds(-secs as u64)),
        Some(secs) => seconds(secs as u64),
    };

    let cells = [
        html! {
            time datetime=(source.last_received) title=(source.last_received) {
                (seconds(source.quiet_secs)) " ago"
            }
        },
        html! { (rate) },
        html! { (lag) },
        html! { (number(source.parse_failures)) },
        html! { (percent(source.unanalyzed, source.received)) },
    ];
    let name = visible(&source.name);

    html! {
        tr id={ "source-" (source.id) } tabindex="-1" data-row {
            th scope="row" {
                b { (name) }
                small.soft {
                    @if source.sender != source.name { "from " (visible(&source.sender)) " " }
                    "at " (source.node)
                }
            }
            td.source-state { (source_state(source)) }
            @for (label, cell) in COLUMNS.iter().zip(cells) { td.r data-label=(label) { (cell) } }

            td.source-action {
                @if source.state == SourceState::Silent {
                    form method="post" action="/do/source" {
                        input type="hidden" name="back" value=(back);
                        button.btn.small name="id" value=(source.id)
                            aria-label={ "Dismiss " (name) }
                            disabled[!request.can_write(Resource::Threats)]
                        {
                            "Dismiss"
                        }
                    }
                }
            }
        }
    }
}
