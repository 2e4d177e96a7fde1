//! The forms that carry the results of a search into an incident.

use super::url;
use incidents::{IncidentRecord, MAX_COMMENT_BYTES};
use maud::{Markup, html};
use search::SearchRequest;
use serde_json::json;
use text::{truncate, visible};

/// Renders a button that submits an event with the page's form `#pin`.
pub fn pin_button(time: &str, summary: &str, raw: &str) -> Markup {
    let event =
        json!({ "time": time, "summary": summary, "raw": truncate(raw, MAX_COMMENT_BYTES) });
    html! {
        button.btn.small form="pin" name="event" value=(event) { "Pin to the incident" }
    }
}

/// Renders the choice of the incident to which the buttons pin.
pub fn pin_form(request: &SearchRequest, incidents: &[&IncidentRecord]) -> Markup {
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
