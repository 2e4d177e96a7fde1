//! The panels that guide a new installation: the sources that arrive, the attacks that their logs
//! reveal, and the logs to connect next.
//!
//! The overview shows them until the first incident. The Sources page always has the last one.

mod instructions;

pub use instructions::Listeners;

use crate::cluster_cache::Cached;
use crate::log_coverage::{LogCoverage, Suggestion};
use crate::log_families::Delivery;
use crate::widgets::{bar, coarse_duration, error_panel, freshness, source_state, with_code_spans};
use crate::{Console, PageRequest};
use coordination::roles::Resource;
use formatting::{list, number, plural, visible};
use instructions::Step;
use maud::{Html, html};
use node_health::source_monitor::SourceList;
use std::time::Duration;
use tokio::time::timeout;

/// The number of sources shown. A link leads to the rest.
const MAX_SOURCES: usize = 5;

/// The time for which an unreachable node may delay the page. A live update brings the rest.
const LOAD_TIMEOUT: Duration = Duration::from_secs(1);

/// Renders all three panels as one fragment.
pub async fn panels(api: &Console, request: &PageRequest) -> Html {
    let (sources, coverage) = tokio::join!(
        timeout(LOAD_TIMEOUT, api.log_sources()),
        timeout(LOAD_TIMEOUT, api.log_coverage())
    );

    html! {
        div.stack #onboarding {
            @match &sources {
                Ok(sources) => (arriving(sources, api.now())),
                Err(_) => (loading("arriving")),
            }
            @match &coverage {
                Ok(coverage) => {
                    @if let Some(known) = &coverage.value {
                        (detectable(known, &freshness(coverage, api.now())))
                    }
                    (suggestions(api.listeners.as_ref(), request, coverage))
                }
                Err(_) => (loading("connect")),
            }
        }
    }
}

/// Renders the panel of the logs to connect next.
pub async fn connect_panel(api: &Console, request: &PageRequest) -> Html {
    match timeout(LOAD_TIMEOUT, api.log_coverage()).await {
        Ok(coverage) => suggestions(api.listeners.as_ref(), request, &coverage),
        Err(_) => loading("connect"),
    }
}

fn loading(id: &str) -> Html {
    html! { section.panel id=(id) { p.empty { "Checking which logs arrive…" } } }
}

fn arriving(cached: &Cached<SourceList>, now: Duration) -> Html {
    let Some(all) = &cached.value else { return error_panel("arriving", cached.error.as_deref()) };
    let more = all.sources.len().saturating_sub(MAX_SOURCES) as u64;
    let unreachable: Vec<String> = all.missing.keys().cloned().collect();

    html! {
        section.panel #arriving aria-labelledby="arriving-title" {
            header {
                h2 #arriving-title { "Logs that arrive" } (freshness(cached, now))
                a.more href="/sources" { @if more > 0 { (number(more)) " more in " } "Sources" }
            }

            @if all.sources.is_empty() {
                p.none { "No logs have arrived yet. A source appears here within seconds." }
            } @else {
                div.scroll { table.cards.sources {
                    thead { tr {
                        th scope="col" { "Source" } th scope="col" { "State" }
                        th.r scope="col" { "Records in the last hour" }
                        th.r scope="col" { "Last received" }
                    } }
                    tbody {
                        @for source in all.sources.iter().take(MAX_SOURCES) {
                            @let quiet = coarse_duration(Duration::from_secs(source.quiet_secs));
                            tr {
                                th scope="row" { b { (visible(&source.name)) } }
                                td.source-state { (source_state(source)) }
                                td.r data-label="Records" { (number(source.received)) }
                                td.r data-label="Last received" { (quiet) " ago" }
                            }
                        }
                    }
                } }
            }
            @if !unreachable.is_empty() { p.foot { "No report from " (list(&unreachable)) "." } }
        }
    }
}

fn detectable(coverage: &LogCoverage, fresh: &Html) -> Html {
    let total = coverage.total;
    html! {
        section.panel #detectable aria-labelledby="detectable-title" {
            header {
                h2 #detectable-title { "What Watchfire can detect" } (fresh)
                a.more href="/rules?view=matrix" { "ATT&CK coverage" }
            }

            @if total.covered == 0 {
                p.none { "Waiting for an event that a rule covers, such as an SSH logon." }
            } @else {
                div.body {
                    p {
                        "Your logs cover "
                        b { (total.covered) " of " (total.techniques) " techniques" }
                        ", such as " (visible(&list(&coverage.examples))) ". "
                        (plural(total.rules, "rule watches", "rules watch")) " for them."
                    }
                    ul.tactic-bars {
                        @for tactic in &coverage.tactics {
                            @let counts = tactic.counts;
                            li {
                                span { (tactic.name) }
                                span.soft { (counts.covered) " of " (counts.techniques) }
                                (bar(counts.covered as f64 / counts.techniques as f64, None, "v"))
                            }
                        }
                    }
                }
            }
        }
    }
}

fn suggestions(
    listeners: Option<&Listeners>,
    request: &PageRequest,
    cached: &Cached<LogCoverage>,
) -> Html {
    let Some(coverage) = &cached.value else {
        return error_panel("connect", cached.error.as_deref());
    };
    let listeners = listeners.filter(|_| request.can_write(Resource::Events));
    let listeners = listeners.map(|own| own.with_fallback_host(request.host.clone()));
    // A server's own logs count as Linux syslog, but its user still has other hosts to connect.
    let suggests_rsyslog =
        coverage.suggestions.iter().any(|next| next.family.delivery == Delivery::Rsyslog);

    html! {
        section.panel #connect aria-labelledby="connect-title" {
            header { h2 #connect-title { "Connect next" } }
            p.none {
                @match &listeners {
                    Some(listeners) => (with_code_spans(&listeners.summary())),
                    None => {
                        "Your role " (request.role) " cannot connect logs; ask an administrator."
                    }
                }
            }

            @for suggestion in &coverage.suggestions {
                @let id = format!("connect-{}", suggestion.family.id);
                @if let Some(listeners) = &listeners {
                    details.suggestion id=(id) {
                        summary { (benefit(suggestion)) }
                        @if let Delivery::Collector(kind) = suggestion.family.delivery {
                            p { a href={ "/collectors?add=" (kind) } { "Add a collector" } }
                        } @else {
                            (steps(&listeners.steps(suggestion.family.delivery)))
                        }
                    }
                } @else {
                    p.suggestion id=(id) { (benefit(suggestion)) }
                }
            }
            @if let Some(listeners) = listeners.as_ref().filter(|_| !suggests_rsyslog) {
                details.suggestion #connect-rsyslog {
                    summary { b { "More Linux hosts" } }
                    (steps(&listeners.steps(Delivery::Rsyslog)))
                }
            }
        }
    }
}

fn benefit(suggestion: &Suggestion) -> Html {
    html! {
        b { (suggestion.family.name) } " " span.soft { (suggestion.family.reveals) } " "
        span.tag { "up to " (plural(suggestion.added_rules, "more rule", "more rules")) }
    }
}

fn steps(all: &[Step]) -> Html {
    html! {
        ol {
            @for step in all {
                li {
                    p { (with_code_spans(&step.instruction)) }
                    pre title="Click to select" { (step.snippet) }
                }
            }
        }
    }
}
