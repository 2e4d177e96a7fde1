//! The forms that triage an incident, and its history with the comments.
//!
//! The *selected* findings are those that the buttons change: the incident's, or on the page of one
//! finding (`case.opened`), those of its entity and class.

use super::loading::Loaded;
use super::{Case, Related, panel, status_label};
use crate::widgets::{error_state, incident_url, not_allowed, time_tag};
use crate::{Console, PageRequest};
use admin::DEFAULT_EXCEPTION_DAYS;
use coordination::roles::{Permission, Resource};
use domain::Text;
use formatting::{list, number, plural, visible};
use incidents::{
    Activity, ClosingReason, CommentId, HistoryItem, IncidentId, MAX_COMMENT_BYTES, TriageStatus,
};
use maud::{Html, html};
use std::collections::BTreeSet;

/// The number of findings that the form for splitting lists.
const MAX_SPLIT_CHOICES: usize = 30;

/// Each closing reason with its label, shortcut key and effect.
const REASONS: [(ClosingReason, &str, Option<&str>, &str); 5] = [
    (ClosingReason::TruePositive, "True positive", Some("t"), "An attack; it stays detected."),
    (
        ClosingReason::FalsePositive,
        "False positive",
        Some("f"),
        "The models learn it as benign; rules still report it.",
    ),
    (ClosingReason::Expected, "Expected", Some("e"), "Authorized; it is reported if it recurs."),
    (ClosingReason::Duplicate, "Duplicate", None, "Handled elsewhere."),
    (ClosingReason::Undetermined, "Undetermined", None, "The evidence is inconclusive."),
];

/// Renders a form of `/do/incident`, which is disabled for a user who may not triage.
pub(super) fn form(case: &Case<'_>, id: &str, fields: &Html) -> Html {
    html! {
        form id=(id) method="post" action="/do/incident" {
            input type="hidden" name="back" value=(case.url());
            input type="hidden" name="incident" value=(case.incident.id);
            fieldset.fields disabled[!case.request.can_write(Resource::Threats)] { (fields) }
        }
    }
}

/// Renders the buttons that change the status of the selected findings.
fn status_fields(case: &Case<'_>) -> Html {
    let ids: Vec<String> = case.selected.iter().map(|finding| finding.id.to_string()).collect();
    let count = plural(case.selected.len() as u64, "finding", "findings");
    let is_contained = case.incident.contained_at.is_some();
    let is_new = case.selected.iter().any(|finding| finding.status() == TriageStatus::Open);

    html! {
        input type="hidden" name="findings" value=(ids.join(" "));
        div.acts {
            @if case.is_selection_closed {
                button.btn name="act" value="reopen" data-key="r" {
                    "Reopen " (count) " " kbd { "r" }
                }
            } @else if is_new {
                button.btn.main name="act" value="acknowledge" data-key="a" formnovalidate {
                    "Acknowledge " kbd { "a" }
                }
            }
            button.btn name="act" value=(if is_contained { "uncontain" } else { "contain" })
                formnovalidate
            {
                "Mark as " @if is_contained { "not " } "contained"
            }
        }
        @if !case.is_selection_closed { (closing(case, &count)) (suppression(case, &count)) }
    }
}

fn merge_fields(related: &[Related<'_>]) -> Html {
    html! {
        label.field {
            span { "ID of the other incident" }
            input name="other" list="mergeable" required autocomplete="off" placeholder="inc-…";
        }
        datalist #mergeable {
            @for Related { other, .. } in related {
                option value=(other.id) { (visible(&other.summary.title)) }
            }
        }
        p.note { "The newer ID becomes an alias. You can separate the two again." }
        div.acts { button.btn name="act" value="merge" { "Merge" } }
    }
}

pub(super) fn actions(api: &Console, case: &Case<'_>, related: &[Related<'_>]) -> Html {
    let incident = case.incident;
    let selected = case.selected.len() as u64;
    let total = incident.findings().count() as u64;

    let body = html! {
        div.body.fields.do {
            // Say so if the buttons cover only a part: on a finding's own page, or if the incident
            // is too large for one form. Findings that are already closed need no such note.
            @if selected < total && (case.opened.is_some() || incident.closed_findings.is_empty()) {
                p.say #scope { span {
                    "Acknowledging and closing apply to " (number(selected)) " of the incident's "
                    (number(total)) " findings. "
                    @if case.opened.is_some() {
                        a href=(incident_url(&incident.summary)) { "Open the incident" }
                    }
                } }
            }
            (form(case, "assign", &assignment(api, case)))
            (form(case, "status", &status_fields(case)))
            (super::annotations::forms(case))
            details #merging {
                summary { span { "Merge with another incident" } }
                (form(case, "merge", &merge_fields(related)))
            }
            @if total > 1 { (splitting(case)) }
            @if !case.request.can_write(Resource::Threats) { (not_allowed(case.request)) }
        }
    };
    panel("next", "Triage", &status_label(incident), &body)
}

fn splitting(case: &Case<'_>) -> Html {
    // The list is limited. A finding's own page offers those of its entity and class, so that every
    // finding of a large incident is reachable.
    let offered = if case.opened.is_some() { &case.selected } else { &case.findings };
    let fields = html! {
        fieldset.reasons {
            legend.sr { "Findings to split off" }
            @for finding in offered.iter().take(MAX_SPLIT_CHOICES) {
                label {
                    input type="checkbox" name="finding" value=(finding.id);
                    span {
                        b { (finding.display_name()) } br;
                        span.soft {
                            (visible(&finding.entity.to_string())) ", "
                            (time_tag(finding.first_seen, case.now))
                        }
                    }
                }
            }
        }

        p.note {
            "They form a new incident. To undo that, merge the two."
            @if offered.len() > MAX_SPLIT_CHOICES { " Open another finding to split it off." }
        }
        div.acts { button.btn name="act" value="split" { "Split off" } }
    };

    html! {
        details #splitting {
            summary { span { "Split findings off" } }
            (form(case, "split", &fields))
        }
    }
}

/// Returns the users that may work on incidents.
pub fn assignable_users(api: &Console, request: &PageRequest) -> BTreeSet<Text> {
    let users = api.control.read(|log| {
        let all = log.access().users().iter().filter(|(_, user)| !user.locked);
        let analysts =
            all.filter(|(_, user)| user.role.allows(Permission::Write(Resource::Threats)));
        analysts.map(|(name, _)| name.clone()).collect::<BTreeSet<Text>>()
    });

    let mut users = users.unwrap_or_default();
    users.extend(request.user.clone().filter(|_| request.can_write(Resource::Threats)));
    users
}

fn assignment(api: &Console, case: &Case<'_>) -> Html {
    let users = assignable_users(api, case.request);
    let assignees = &case.incident.assignees;
    let names: Vec<String> = assignees.iter().map(|name| visible(name)).collect();

    html! {
        // `was` lets the action refuse if a colleague was assigned after this page was rendered.
        @for name in assignees { input type="hidden" name="was" value=(name); }
        p #assignee {
            @if names.is_empty() { "Unassigned" } @else { "Assigned to " b { (list(&names)) } }
            @if names.len() > 1 { " at the same time; select one" }
        }
        div.inline {
            label.field {
                span.sr { "Assign to" }
                select name="assignee" required {
                    option value="" { "Select a user" }
                    @for name in &users { option value=(name) { (visible(name)) } }
                }
            }
            button.btn name="act" value="assign" { "Assign" }
            @if !names.is_empty() {
                button.btn name="act" value="unassign" formnovalidate { "Unassign" }
            }
        }
    }
}

fn closing(case: &Case<'_>, count: &str) -> Html {
    html! {
        details #closing {
            summary data-key="c" { span { "Close" } i { kbd { "c" } } }
            div.fields {
                fieldset.reasons {
                    legend.sr { "Reason" }
                    @for (reason, label, key, effect) in REASONS {
                        label {
                            input type="radio" name="reason" value=(reason.name()) required
                                data-key=[key];
                            span {
                                b { (label) } @if let Some(key) = key { " " kbd { (key) } }
                                br; span.soft { (effect) }
                            }
                        }
                    }
                }
                div.acts {
                    button.btn name="act" value="close" {
                        "Close " @if case.opened.is_none() { "the incident, with its " } (count)
                    }
                }
            }
        }
    }
}

/// Renders the offer to close the selected findings and to add exceptions, which keep the same
/// activity from being reported again. `count` is a phrase such as "3 findings".
fn suppression(case: &Case<'_>, count: &str) -> Html {
    html! {
        details #suppressing {
            summary data-key="s" { span { "Suppress and close" } i { kbd { "s" } } }

            @match &case.exceptions {
                Ok(all) => div.fields {
                    div.plan {
                        h3 {
                            "Closes " (count) " as expected, and suppresses for "
                            (DEFAULT_EXCEPTION_DAYS) " days:"
                        }
                        ul {
                            @for exception in all {
                                li { label {
                                    input type="checkbox" name="exception"
                                        value=(exception.id()) checked;
                                    " " (visible(&exception.scope()))
                                } }
                            }
                        }
                        @if all.iter().any(|exception| exception.filter.is_some()) {
                            p.note {
                                "The filters cover the records that the findings have stored. \
                                 Any other activity is reported again."
                            }
                        }
                    }

                    label.field {
                        span { "Reason (optional)" }
                        textarea name="note" rows="1" maxlength="500"
                            placeholder="e.g. internal scanner" {}
                    }
                    div.acts { button.btn name="act" value="suppress" formnovalidate {
                        "Suppress and close"
                    } }
                },
                Err(error) => p { "Not possible: " (error) "." },
            }

            @if let Some(first) = case.selected.first() {
                p.note {
                    a href={ "/exceptions?finding=" (first.id) } { "Write your own exception" }
                }
            }
        }
    }
}

pub(super) fn next_steps(case: &Case<'_>) -> Html {
    let steps = case.incident.summary.steps();
    let body = html! { div.body { ol.advice { @for step in steps { li { (visible(step)) } } } } };
    panel("advice", "Next steps", "", &body)
}

/// Renders the ID of an incident that was merged into this one, with a button to undo the merge.
pub(super) fn alias(case: &Case<'_>, alias: IncidentId) -> Html {
    let fields = html! {
        div.inline {
            span.mono { (alias) }
            input type="hidden" name="other" value=(alias);
            button.btn.small name="act" value="separate" aria-label={ "Separate " (alias) } {
                "Separate"
            }
        }
    };
    form(case, &format!("alias-{alias}"), &fields)
}

/// Renders the comment form, and below it the history from the latest entry.
pub(super) fn history(case: &Case<'_>, history: &Loaded<Vec<HistoryItem>>) -> Html {
    let write = html! {
        label.field {
            span.sr { "Comment" }
            textarea name="text" rows="2" required maxlength=(MAX_COMMENT_BYTES)
                placeholder="Add a comment for your colleagues" {}
        }
        div.acts { button.btn name="act" value="comment" { "Comment" } }
    };
    let body = html! {
        div.body { (form(case, "comment", &write)) }
        @match history {
            Ok(all) => ol.log #activity tabindex="0" aria-label="Changes and comments" {
                @for item in all.iter().rev() { (entry(case, item)) }
            },
            Err(error) => (error_state(Some(error))),
        }
    };
    panel("history", "History", &plural(case.incident.comments, "comment", "comments"), &body)
}

fn entry(case: &Case<'_>, item: &HistoryItem) -> Html {
    let comment = match &item.activity {
        Activity::Comment { id, text: Some(text), .. } => Some((*id, text)),
        _ => None,
    };

    html! {
        li id=[comment.map(|(id, _)| format!("comment-{id}"))] {
            (time_tag(item.at, case.now))
            div {
                b { (visible(item.author.as_deref().unwrap_or("Watchfire"))) } " "
                (visible(&item.description()))
                @if let Some((id, text)) = comment {
                    p.comment { @for line in text.lines() { (visible(line)) "\n" } }
                    (comment_form(case, id, text, item.author == case.request.user))
                }
            }
        }
    }
}

/// Renders the form with which the author edits or erases a comment, or an administrator erases it.
fn comment_form(case: &Case<'_>, id: CommentId, text: &str, is_own: bool) -> Html {
    let fields = html! {
        input type="hidden" name="comment" value=(id);
        @if is_own {
            label.field {
                span.sr { "Comment" }
                textarea name="text" rows="3" required maxlength=(MAX_COMMENT_BYTES) { (text) }
            }
        } @else {
            p.note { "The text is erased on all nodes. This cannot be undone." }
        }
        div.acts {
            @if is_own { button.btn.small name="act" value="edit" { "Save" } }
            button.btn.small.stop name="act" value="erase" formnovalidate { "Erase" }
        }
    };

    html! {
        @if is_own || case.request.can_write(Resource::People) {
            details.change {
                summary { (if is_own { "Edit or erase" } else { "Erase" }) }
                (form(case, &format!("change-{id}"), &fields))
            }
        }
    }
}
