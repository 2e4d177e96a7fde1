//! The forms that carry the results of a search into an incident.

use super::url;
use formatting::{truncate, visible};
use incidents::manual::MAX_TITLE_CHARS;
use incidents::{IncidentRecord, MAX_COMMENT_BYTES};
use maud::{Html, html};
use search::SearchRequest;
use serde_json::json;

/// Renders a button that submits an event with the page's form `#pin`.
pub fn pin_button(time: &str, summary: &str, raw: &str) -> Html {
    let event =
        json!({ "time": time, "summary": summary, "raw": truncate(raw, MAX_COMMENT_BYTES) });
    html! {
        button.btn.small form="pin" name="event" value=(event) { "Pin to the incident" }
    }
}

/// Renders the choice of the incident to which the buttons pin.
pub fn pin_form(request: &SearchRequest, incidents: &[&IncidentRecord]) -> Html {
    html! {
        form.panel #pin method="post" action="/do/incident" {
            input type="hidden" name="act" value="pin";
            input type="hidden" name="back" value=(url("/events", request));
            header { h2 #pin-title { "Pin events to" } }
            div.body.field {
                select name="incident" required aria-labelledby="pin-title" {
                    option value="" { "Select an incident" }
                    @for incident in incidents {
                        option value=(incident.id) {
                            (visible(&truncate(&incident.summary.title, 80)))
                        }
                    }
                }
            }
        }
    }
}

/// Renders the form that opens an incident with the results.
pub fn incident_form(request: &SearchRequest) -> Html {
    html! {
        details.panel.collapsible #open-incident {
            summary { "Open an incident" }
            form.body.stack method="post" action="/do/open-incident" {
                (search_fields(request))
                label.field {
                    span { "Title" }
                    input name="title" required maxlength=(MAX_TITLE_CHARS) autocomplete="off";
                }
                label.field {
                    span { "Severity" }
                    select name="severity" {
                        @for level in ["low", "medium", "high", "critical"] {
                            option selected[level == "medium"] { (level) }
                        }
                    }
                }
                div.acts { button.btn { "Open" } }
            }
        }
    }
}

/// Renders the hidden fields with which a form submits the current search, and returns to it.
pub fn search_fields(request: &SearchRequest) -> Html {
    html! {
        input type="hidden" name="back" value=(url("/events", request));
        input type="hidden" name="q" value=(request.query);
        @if let Some(since) = &request.since { input type="hidden" name="since" value=(since); }
        @if let Some(until) = &request.until { input type="hidden" name="until" value=(until); }
    }
}
