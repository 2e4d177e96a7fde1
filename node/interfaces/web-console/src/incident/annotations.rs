//! An incident's tags, chosen severity and pinned events.
//!
//! To *pin* an event is to keep a copy of it in the incident's history.
//!
//! A `Case` is the incident that the page shows. `form` wraps fields in a form for that incident,
//! and the field `act` names the action to perform.

use super::loading::Loaded;
use super::triage::form;
use super::{Case, panel};
use formatting::{number, severity_key, time, visible, visible_record};
use incidents::targets::ResponseTargets;
use incidents::{Activity, HistoryItem};
use maud::{Html, html};

/// Renders the forms that change the tags and the severity.
pub(super) fn forms(case: &Case<'_>) -> Html {
    let annotations = &case.incident.annotations;
    let detected = annotations.detected_severity.unwrap_or(case.incident.summary.severity);

    let severity = html! {
        div.inline {
            label.field {
                span.sr { "Severity" }
                select name="severity" required {
                    option value="" { "Select a severity" }
                    @for severity in ResponseTargets::SEVERITIES {
                        option value=(severity_key(severity)) {
                            (severity.name()) @if severity == detected { " (detected)" }
                        }
                    }
                }
            }
            button.btn name="act" value="severity" { "Change" }
        }
    };
    let add = html! {
        div.inline {
            label.field {
                span.sr { "Tags to add" }
                // Live updates keep the text of a field with the same ID. This ID changes with the
                // number of tags, which empties the field once they have been added.
                input id={ "new-tags-" (annotations.tags.len()) } name="tags" required
                    placeholder="e.g. phishing" autocomplete="off";
            }
            button.btn name="act" value="tag" { "Add tag" }
        }
    };
    let remove = html! {
        input type="hidden" name="act" value="untag";
        div.acts {
            @for tag in &annotations.tags {
                button.chip name="tags" value=(tag) aria-label={ "Remove the tag " (tag) } {
                    (visible(tag)) " ×"
                }
            }
        }
    };

    html! {
        (form(case, "severity", &severity))
        (form(case, "tag", &add))
        @if !annotations.tags.is_empty() { (form(case, "untag", &remove)) }
    }
}

/// Renders the pinned events in order of time, and the form that the page's pin buttons submit.
pub(super) fn pins(case: &Case<'_>, history: &Loaded<Vec<HistoryItem>>) -> Html {
    let mut pins = Vec::new();
    for item in history.iter().flat_map(|items| items.iter()) {
        if let Activity::Pinned { id, event: Some(event) } = &item.activity {
            pins.push((id, event, item.author.as_deref().unwrap_or_default()));
        }
    }
    pins.sort_by_key(|(_, event, _)| event.time);

    let pin_form = form(case, "pin", &html! { input type="hidden" name="act" value="pin"; });
    if pins.is_empty() {
        return html! { section #pins hidden { (pin_form) } };
    }
    let list = html! {
        input type="hidden" name="act" value="unpin";
        ol.raw {
            @for (id, event, author) in &pins {
                li { details {
                    summary { span.soft { (time(event.time)) } " " (visible(&event.summary)) }
                    pre { (visible_record(&event.record)) }
                    p.note {
                        "Pinned by " (visible(author)) " "
                        button.btn.small name="pin" value=(id) { "Unpin" }
                    }
                } }
            }
        }
    };
    let body = html! { (form(case, "unpin", &list)) (pin_form) };
    panel("pins", "Pinned events", &number(pins.len() as u64), &body)
}
