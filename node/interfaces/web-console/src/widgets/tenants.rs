//! A tenant's brand, and the queue over several tenants.

use crate::widgets::{assignee_tag, empty_state, severity_tag, waiting_time};
use api::assets::versioned_url;
use api::{QueueTenant, TenantIncident, brand_style};
use coordination::control_log::tenants::Brand;
use domain::Timestamp;
use formatting::{number, visible};
use maud::{Html, html};
use report::graphics::FLAME;

/// Renders the logo and name of a tenant, or else those of the product.
pub fn brand(tenant: Option<&str>, brand: &Brand) -> Html {
    html! {
        @if let Some((tenant, logo)) = tenant.zip(brand.logo.as_ref()) {
            img src=(versioned_url(&format!("/t/{tenant}/logo.png"), logo)) alt="" height="22";
        } @else {
            svg viewBox="0 0 24 24" width="22" height="22" aria-hidden="true" {
                path d=(FLAME) {}
                path.base d="M4 22h16" {}
            }
        }
        span { (brand.title.as_deref().unwrap_or("Watchfire")) }
        @if let Some((tenant, style)) = tenant.zip(brand.colour.map(brand_style)) {
            link rel="stylesheet" href=(versioned_url(&format!("/t/{tenant}/brand.css"), style));
        }
    }
}

/// Renders the most urgent incidents, out of `total`.
pub fn queue(incidents: &[TenantIncident], total: usize, now: Timestamp) -> Html {
    html! {
        section.panel #queue aria-labelledby="queue-title" {
            header {
                h2 #queue-title { "Incidents that are not closed" }
                span.more { (number(incidents.len() as u64)) " of " (number(total as u64)) }
            }

            @if incidents.is_empty() {
                (empty_state(
                    "ok",
                    "ok",
                    "No open incidents",
                    &html! { "No tenant of yours has one." },
                ))
            } @else {
                div.scroll { table {
                    thead { tr {
                        @for name in ["Severity", "Tenant", "Incident", "Assignee", "Waiting"] {
                            th scope="col" { (name) }
                        }
                    } }

                    tbody {
                        @for TenantIncident { tenant, incident } in incidents {
                            tr {
                                td { (severity_tag(incident.summary.severity)) }
                                td { (tenant) }
                                th scope="row" {
                                    a href={ "/t/" (tenant) "/incidents/" (incident.id) } {
                                        (visible(&incident.summary.title))
                                    }
                                }
                                td {
                                    (assignee_tag(
                                        incident.assignees.first(),
                                        incident.summary.severity,
                                    ))
                                }
                                td { (waiting_time(incident.opened_at, now).length) }
                            }
                        }
                    }
                } }
            }
        }
    }
}

/// Renders the user's tenants, each with the role and the number of incidents, which is `None` if
/// the tenant could not be read.
pub fn tenant_list(tenants: &[QueueTenant]) -> Html {
    html! {
        section.panel #tenants aria-labelledby="tenants-title" {
            header { h2 #tenants-title { "Your tenants" } }
            div.scroll { table {
                thead { tr {
                    th scope="col" { "Tenant" } th scope="col" { "Your role" }
                    th.r scope="col" { "Incidents" }
                } }
                tbody {
                    @for QueueTenant { name, role, count } in tenants {
                        tr {
                            th scope="row" { a href={ "/t/" (name) "/" } { (name) } }
                            td { (role) }
                            td.r {
                                (count.map_or("unavailable".into(), |count| number(count as u64)))
                            }
                        }
                    }
                }
            } }
        }
    }
}
