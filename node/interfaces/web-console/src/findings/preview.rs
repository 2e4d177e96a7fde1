//! The pane beside the list of findings, which previews the selected row.

use super::{ListFilter, Matches, Row, TriageAction, url_with};
use crate::finding_cache::FindingSnapshot;
use crate::widgets::{badge, classification_label, not_allowed, short_time, url_encode};
use admin::query::quote;
use coordination::roles::Resource;
use domain::terms::TermKind;
use domain::{Text, Timestamp, technique};
use formatting::{list, plural, span, visible};
use maud::{Html, html};
use pipeline::findings::view::voters;
use std::collections::BTreeSet;

/// The number of targets and rules listed for a finding.
const MAX_LISTED: usize = 4;

/// The search terms in the preview, as (kind, label, search field).
const PREVIEW_TERMS: [(TermKind, &str, &str); 6] = [
    (TermKind::Signature, "Signatures", "signature"),
    (TermKind::User, "Accounts", "user"),
    (TermKind::Alias, "Addresses", "host"),
    (TermKind::Domain, "Domains", "domain"),
    (TermKind::Process, "Processes", "process"),
    (TermKind::File, "Files", "file"),
];

/// Formats the first few distinct values as a list.
fn short_list<'a>(all: impl Iterator<Item = &'a Text>) -> Option<String> {
    let mut names: Vec<String> = all.map(|name| visible(name)).collect();
    names.sort();
    names.dedup();

    let more = names.len().saturating_sub(MAX_LISTED);
    names.truncate(MAX_LISTED);
    if more > 0 {
        names.push(format!("{more} more"));
    }
    (!names.is_empty()).then(|| list(&names))
}

/// Renders the names in the events of a row's findings. Each links to a search for it.
fn term_facts(snapshot: &FindingSnapshot, row: Row<'_>) -> Html {
    let filings: Vec<_> =
        row.records().filter_map(|record| snapshot.filings.get(&record.id)).collect();
    let distinct_terms = |kind| -> Vec<&str> {
        let mut seen = BTreeSet::new();
        let terms = filings.iter().flat_map(|filing| filing.terms.of(kind));
        terms.filter(|term| seen.insert(*term)).collect()
    };

    html! {
        @for (kind, label, field) in PREVIEW_TERMS {
            @let terms = distinct_terms(kind);
            @if !terms.is_empty() {
                dt { (label) }
                dd.terms {
                    @for term in terms.iter().take(MAX_LISTED) {
                        a href={ "/threats?q=" (url_encode(&quote(field, term))) } {
                            (visible(term))
                        }
                    }
                    @if terms.len() > MAX_LISTED {
                        span.soft { (terms.len() - MAX_LISTED) " more" }
                    }
                }
            }
        }
    }
}

fn preview_facts(matches: &Matches, row: Row<'_>, now: Timestamp) -> Html {
    let first = row.first();
    let (from, to) = row.time_range();

    let mut models: Vec<&str> = row.records().flat_map(voters).collect();
    models.sort_unstable();
    models.dedup();
    let rules = short_list(row.records().flat_map(|record| record.rules.iter()));
    let targets = short_list(row.records().flat_map(|record| record.targets.iter()));

    html! {
        dl.facts {
            dt { "Time" }
            dd title=(span(from, to)) {
                (short_time(from, now)) @if to > from { " to " (short_time(to, now)) }
            }
            @if let Some(targets) = targets { dt { "Target" } dd { (targets) } }
            (term_facts(&matches.snapshot, row))
            @if !models.is_empty() { dt { "Detectors" } dd { (models.join(", ")) } }
            @if let Some(rules) = rules { dt { "Rules" } dd { (rules) } }
            @if let Some(technique) = &first.technique {
                dt { "Technique" }
                dd {
                    (visible(&technique::label(technique)))
                }
            }
            @if let Some(incident) = matches.snapshot.incident_of(first.id) {
                dt { "Incident" }
                dd { a href={ "/incidents/" (incident.id) } { (incident.id) } }
            }
            @if let Some(assignee) = row.assignee() {
                dt { "Assignee" } dd { (visible(assignee)) }
            }
            @if let Some(label) = row.label() {
                dt { "Label" } dd { (classification_label(label)) }
            }
        }
    }
}

pub(super) fn pane(filter: &ListFilter<'_>, matches: &Matches, row: Row<'_>) -> Html {
    let &ListFilter { request, now, is_standalone, .. } = filter;
    let first = row.first();
    let id = first.id.to_string();
    let subject = visible(&first.entity.to_string());
    let name = matches.name(first);
    let preposition = first.to_finding().entity_role().preposition();
    let can_write = request.can_write(Resource::Threats);
    let actions = TriageAction::available(is_standalone, filter.is_in_view("closed", row));

    html! {
        aside.panel.pane #peek data-of=(id) aria-labelledby="peek-title" {
            div.body.stack {
                p.path.mono { (&id[..12]) }
                h2 #peek-title { (name) " " (preposition) " " (subject) }
                p.tagline {
                    (badge(row.severity()))
                    span.soft { (plural(row.verdicts(), "matching event", "matching events")) }
                }
                (preview_facts(matches, row, now))
                form.acts method="post" action="/do/triage" {
                    input type="hidden" name="back" value=(url_with(request, "", ""));
                    input type="hidden" name="findings" value=(row.ids());
                    a.btn.main href={ "/threats/" (id) } { "Open" }
                    @for TriageAction { choice, name, key } in actions {
                        button.btn name="say" value=(choice) data-key=(key) disabled[!can_write] {
                            (name) " " kbd { (key) }
                        }
                    }
                }
                @if !can_write { (not_allowed(request)) }
            }
        }
    }
}
