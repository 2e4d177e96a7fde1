//! The sites page: where each site is analyzed, the load of the nodes, and forms to manage sites.
//!
//! If a site's home region fails, one of its *failover* regions takes over, the *standby* first.

use super::widgets::{bar, error_panel, freshness};
use super::{Console, PageContent, PageRequest};
use admin::{IDENTITY_SITE, SiteStatus, SitesStatus};
use coordination::roles::Resource;
use formatting::{list, number, plural, visible};
use maud::{Html, html};
use std::collections::BTreeSet;

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let cached = api.sites().await;
    let Some(status) = &cached.value else {
        let panel = error_panel("sites", cached.error.as_deref());
        return PageContent::unavailable("Sites", "cluster", "Cluster unreachable", panel);
    };

    let fresh = freshness(&cached, api.now());
    let selected = status.sites.get_key_value(request.param("site"));
    let edit = selected.map(|(name, site)| edit_forms(request, status, name, site));
    PageContent {
        title: "Sites".into(),
        class: "cluster",
        head: head(status),
        left: vec![sites(status, &fresh), nodes(status, &fresh)],
        right: edit.into_iter().chain([add_form(request, status)]).collect(),
    }
}

fn head(status: &SitesStatus) -> Html {
    let names = |is_selected: fn(&SiteStatus) -> bool| -> Vec<String> {
        status
            .sites
            .iter()
            .filter(|(_, site)| is_selected(site))
            .map(|(name, _)| name.to_string())
            .collect()
    };
    let detached = names(|site| !site.detached.is_empty());
    let waiting = names(|site| !site.served);

    html! {
        div.head #head { div {
            h1 {
                @if !status.enabled {
                    "Sites are available once every member has started with this release"
                } @else if !detached.is_empty() {
                    "Cut off from the quorum: " (list(&detached))
                } @else if !waiting.is_empty() {
                    "Waiting for an owner: " (list(&waiting))
                } @else {
                    "All sites are active"
                }
            }
            p.lede {
                "A site is a set of logs that are analyzed together, on one node of their home \
                 region. "
                a href="/cluster" { "Nodes and regions" }
            }
        } }
    }
}

fn networks(site: &SiteStatus) -> String {
    site.networks.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}

fn sites(status: &SitesStatus, fresh: &Html) -> Html {
    html! {
        section.panel #sites aria-labelledby="sites-title" {
            header {
                h2 #sites-title { "Sites" }
                span.soft { (plural(status.sites.len() as u64, "site", "sites")) } (fresh)
            }

            div.body { table.plain {
                thead { tr {
                    @for title in ["Site", "Home", "Failover", "Owner", "State"] {
                        th scope="col" { (title) }
                    }
                    th.r scope="col" { "Events/s" }
                } }

                tbody {
                    @for (name, site) in &status.sites {
                        tr id={ "site-" (name) } {
                            th scope="row" {
                                a href={ "/sites?site=" (name) } { b { (visible(name)) } }
                                @if let Some(parent) = &site.parent {
                                    " " span.soft { (networks(site)) " of " (visible(parent)) }
                                }
                                @if name == IDENTITY_SITE {
                                    " " span.soft { "accounts of all sites" }
                                }
                            }
                            td { (site.home) }
                            td {
                                (site.failover)
                                @if let Some(standby) = &site.standby {
                                    span.soft { ", first " (standby) }
                                }
                                @if site.overflow { span.soft { ", also under overload" } }
                            }
                            td { (site.owner.as_deref().unwrap_or("none")) }
                            td.bad[!site.served || !site.detached.is_empty()] { (site.state()) }
                            td.r { (number(site.events_per_second)) }
                        }
                    }
                }
            } }
        }
    }
}

fn nodes(status: &SitesStatus, fresh: &Html) -> Html {
    html! {
        section.panel #load aria-labelledby="load-title" {
            header { h2 #load-title { "Load" } span.more { "over the last minute" } (fresh) }

            div.body {
                table.plain {
                    thead { tr {
                        th scope="col" { "Node" }
                        th scope="col" colspan="2" { "Utilization" }
                        th.r scope="col" { "Events/s" } th.r scope="col" { "Capacity" }
                        th.r scope="col" { "Round trips" }
                    } }

                    tbody {
                        @for (name, node) in &status.nodes {
                            tr id={ "load-" (name) } {
                                th scope="row" { b { (name) } }
                                td.bar { (bar(node.utilization() as f64 / 100.0, None, "v")) }
                                td.r { (node.utilization()) "%" }
                                td.r { (number(node.events_per_second)) }
                                td.r { @if node.estimated { "about " } (number(node.capacity)) }
                                td.r {
                                    @if status.unreachable.contains_key(name) {
                                        b.bad { "unreachable" }
                                    } @else {
                                        (node.round_trips())
                                    }
                                }
                            }
                        }
                    }
                }

                p.note {
                    "The leader moves a site within its region if that relieves a busy node. \
                     Round-trip times choose the first failover region."
                }
            }
        }
    }
}

fn text_field(label: &str, name: &str, value: &str, example: &str) -> Html {
    html! {
        label.field { span { (label) } input name=(name) value=(value) placeholder=(example); }
    }
}

const FAILOVER_LABEL: &str = "Failover regions: any, none or a list";

fn add_form(request: &PageRequest, status: &SitesStatus) -> Html {
    let regions: BTreeSet<_> = status.nodes.values().map(|node| &node.region).collect();
    // A new site can take some networks from a parent. That cannot be such a division itself, nor
    // the identity site, which only tracks the accounts of the other sites.
    let parents =
        status.sites.iter().filter(|(name, site)| site.parent.is_none() && *name != IDENTITY_SITE);
    let can_write = request.can_write(Resource::Members);

    html! {
        section.panel #add-site aria-labelledby="add-site-title" {
            header { h2 #add-site-title { "Add a site" } }

            form.body.stack method="post" action="/do/site" {
                input type="hidden" name="act" value="add";
                input type="hidden" name="back" value="/sites";
                label.field { span { "Name" } input name="name" required maxlength="64"; }
                label.field {
                    span { "Home region" }
                    select name="home" {
                        option value="" { "same as the divided site" }
                        @for region in regions { option { (region) } }
                    }
                }
                (text_field(FAILOVER_LABEL, "failover", "", "any, or same as the divided site"))
                label.field {
                    span { "Site to divide" }
                    select name="parent" {
                        option value="" { "none" }
                        @for (name, _) in parents { option { (name) } }
                    }
                }
                (text_field("Networks to take from it", "networks", "", "e.g. 10.2.0.0/16"))
                div.acts { button.btn.main disabled[!can_write] { "Add site" } }
                @if !can_write {
                    p.soft {
                        "Your role " (request.role)
                        " lacks permission; ask a platform operator."
                    }
                }
            }
        }
    }
}

fn edit_forms(request: &PageRequest, status: &SitesStatus, name: &str, site: &SiteStatus) -> Html {
    let can_change = request.can_write(Resource::Members);
    let can_move = request.can_write(Resource::Regions);
    let hidden = |act: &str| {
        html! {
            input type="hidden" name="act" value=(act);
            input type="hidden" name="name" value=(name);
            input type="hidden" name="back" value={ "/sites?site=" (name) };
        }
    };

    html! {
        section.panel #edit-site aria-labelledby="edit-site-title" {
            header { h2 #edit-site-title { "Site " (visible(name)) } }

            div.body.stack {
                @if !site.keys.is_empty() { p { "API keys: " (visible(&site.keys.join(", "))) } }

                form.stack method="post" action="/do/site" {
                    (hidden("move"))
                    label.field {
                        span { "Owner; its region becomes the home region" }
                        select name="node" {
                            @for node in status.nodes.keys() {
                                option selected[site.owner.as_ref() == Some(node)] { (node) }
                            }
                        }
                    }
                    div.acts { button.btn disabled[!can_move] { "Move site" } }
                }

                form.stack method="post" action="/do/site" {
                    (hidden("set"))
                    (text_field(FAILOVER_LABEL, "failover", &site.failover, "any"))
                    @if site.parent.is_some() {
                        (text_field("Networks", "networks", &networks(site), ""))
                    }
                    div.acts { button.btn disabled[!can_change] { "Save" } }
                }
                form method="post" action="/do/site" {
                    (hidden("remove"))
                    button.btn disabled[!can_change] { "Remove site" }
                }
            }
        }
    }
}
