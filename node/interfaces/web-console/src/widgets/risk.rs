//! The risk of hosts and accounts: a ranking, and the parts and history of one score.

use crate::widgets::{empty_state, plot, severity_tag, short_time, url_encode};
use domain::entity::Entity;
use formatting::visible;
use incidents::risk::{EntityRisk, RiskFinding};
use maud::{Html, html};

/// Returns the address of the page that explains an entity's risk.
pub fn risk_url(entity: &Entity) -> String {
    let kind = if matches!(entity, Entity::User(_)) { "account" } else { "host" };
    format!("/risk?{kind}={}", url_encode(&entity.to_string()))
}

fn name(risk: &EntityRisk) -> String {
    visible(&risk.entity.to_string())
}

/// Renders a field that opens the page of any host or account. `kind` says which of the two.
fn lookup(kind: &str) -> Html {
    let label = format!("Look up {kind}");
    html! {
        form role="search" action="/entity" {
            input.ask type="search" name=(kind) required aria-label=(label) placeholder=(label);
        }
    }
}

/// `has_events` says whether hosts and accounts have pages, which need an archive.
pub fn ranking(all: &[EntityRisk], has_events: bool) -> Html {
    html! {
        section.panel #ranking aria-labelledby="ranking-title" {
            header {
                h2 #ranking-title { "At risk" }
                @if has_events { (lookup("host")) (lookup("account")) }
                span.more { "most severe first" }
            }

            @if all.is_empty() {
                (empty_state("ok", "ok", "No recent findings about a host or account", &html! {
                    "Open findings add to a score, which halves every day after their events." }))
            } @else {
                div.scroll { table {
                    thead { tr {
                        th scope="col" { "Name" } th scope="col" { "Severity" }
                        th scope="col" { "Main reason" }
                    } }

                    tbody {
                        @for risk in all {
                            tr {
                                th.mono scope="row" {
                                    a href=(risk_url(&risk.entity)) { (name(risk)) }
                                }
                                td { (severity_tag(risk.level().severity())) }
                                td {
                                    @if let Some(part) = risk.parts.first() {
                                        (visible(&part.title))
                                    }
                                }
                            }
                        }
                    }
                } }
            }
        }
    }
}

pub fn details(risk: &EntityRisk) -> Html {
    html! {
        section.panel #risk aria-labelledby="risk-title" {
            header {
                h2 #risk-title { "Risk of " (name(risk)) ": " (format!("{:.0}", risk.score)) }
                span.more { (severity_tag(risk.level().severity())) }
            }
            div.body { (plot::risk_chart(&risk.history)) }

            @if risk.parts.is_empty() {
                p.none { "It has no recent open findings." }
            } @else {
                div.scroll { table {
                    thead { tr {
                        th scope="col" { "Part" } th scope="col" { "Severity" }
                        th scope="col" { "Last seen" } th.r scope="col" { "Points" }
                    } }

                    tbody {
                        @for part in &risk.parts {
                            tr {
                                th scope="row" {
                                    @if let Some(RiskFinding { id, .. }) = part.finding {
                                        a href={ "/threats/" (id) } { (visible(&part.title)) }
                                    } @else {
                                        (visible(&part.title))
                                    }
                                    // The factor by which the importance of the host or account has
                                    // weighted the points.
                                    @if part.criticality != 1.0 {
                                        span.soft { " ×" (part.criticality) " for criticality" }
                                    }
                                }
                                td {
                                    @if let Some(RiskFinding { severity, .. }) = part.finding {
                                        (severity_tag(severity))
                                    } @else {
                                        span.soft { "Below the threshold" }
                                    }
                                }
                                td.num.soft { (short_time(part.time, risk.at)) }
                                td.r { (format!("{:.1}", part.points)) }
                            }
                        }
                    }
                } }
            }
        }
    }
}
