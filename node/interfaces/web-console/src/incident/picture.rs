//! The picture of the attack, and the searches that continue from it.

use super::loading::Loaded;
use super::{Case, panel};
use crate::widgets::{error_state, events};
use admin::incident_timeline::AttackSteps;
use coordination::roles::Permission;
use domain::entity::Entity;
use domain::timeline::Step;
use formatting::list;
use maud::{Html, html};
use report::attack_picture::attack_picture;
use std::collections::BTreeSet;

/// The hosts and accounts in a prepared search, from the most severe findings.
const MAX_SEARCHED: usize = 8;

/// The prepared searches, each with its ID, its label and the rest of its query. `COMMAND` is a
/// field of sudo; the Windows events 4698 and 7045 are a new scheduled task and a new service.
const SEARCHES: [(&str, &str, &str); 3] = [
    (
        "logons",
        "Logons",
        "class:authentication activity:logon user:* \
         | stats count, earliest(time) as first by src_ip, user, dst_ip, status | sort first",
    ),
    (
        "activity",
        "What ran or was called",
        "(class:(process OR api) OR COMMAND=* OR EventID=(4698 OR 7045)) | sort time",
    ),
    (
        "traffic",
        "Data sent",
        "class:flow | stats sum(orig_bytes) as sent by src_ip, dst_ip | sort -sent",
    ),
];

pub(super) fn render(case: &Case<'_>, loaded: &Loaded<AttackSteps>) -> Html {
    let link = |entity: &Entity| match entity {
        _ if !case.can_search => None,
        Entity::Host(host) => Some(events::entity_url("host", &host.to_string())),
        Entity::User(name) => Some(events::entity_url("account", name)),
        Entity::Source(_) => None,
    };
    let body = match loaded.as_deref() {
        Err(error) => error_state(Some(error)),
        Ok(AttackSteps { steps, missing, .. }) if steps.is_empty() && missing.is_empty() => {
            // The empty section keeps the ID, so that a live update can fill it later.
            return html! { section #picture hidden {} };
        }
        Ok(AttackSteps { steps, missing, .. }) => html! {
            div.body {
                (attack_picture(steps, &case.incident.summary.parties, &link))
                (missing_nodes(missing))
            }
            @if case.can_search { (searches(case, steps)) }
            (export_links(case))
        },
    };
    panel("picture", "What happened", "", &body)
}

pub(super) fn missing_nodes(names: &[String]) -> Html {
    html! {
        @if !names.is_empty() {
            p.note.warn { "Steps may be missing. No response from " (list(names)) "." }
        }
    }
}

pub(super) fn export_links(case: &Case<'_>) -> Html {
    let url = format!("/api/v1/incidents/{}/timeline", case.incident.id);
    let report_url = format!("/api/v1/incidents/{}/report", case.incident.id);
    html! {
        @if case.request.role.allows(Permission::Search) {
            footer.foot {
                span { "Every match, for Timesketch or Timeline Explorer" }
                span.acts {
                    a #timeline-csv href=(url) download { "Export CSV" }
                    a href={ (url) "?format=jsonl" } download { "Export JSON lines" }
                    a #case-report href=(report_url) download { "Case report" }
                }
            }
        }
    }
}

/// Links to all events of the attacked hosts and accounts, including those that matched no rule.
pub(super) fn searches(case: &Case<'_>, steps: &[Step]) -> Html {
    let mut subjects = BTreeSet::new();
    for Step { parties, .. } in steps {
        if subjects.len() == MAX_SEARCHED {
            break;
        }
        if !parties.host.is_empty() {
            subjects.insert(events::hosts_query(&case.snapshot.host_names(&parties.host)));
        } else if !parties.account.is_empty() {
            subjects.insert(events::account_query(&parties.account));
        }
    }
    let subjects = Vec::from_iter(subjects).join(" OR ");
    let summary = &case.incident.summary;

    html! {
        @if !subjects.is_empty() {
            footer.foot {
                span { "Search all events of this period" }
                span.acts {
                    @for (id, label, rest) in SEARCHES {
                        @let query = format!("({subjects}) {rest}");
                        @let url = events::period_url(query, summary.first_seen, summary.last_seen);
                        a id={ "search-" (id) } href=(url) { (label) }
                    }
                }
            }
        }
    }
}
