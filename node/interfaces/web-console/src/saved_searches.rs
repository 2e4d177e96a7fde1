//! The panel of saved searches on the events page, and its forms.

use super::forms::{ActionPlan, ApiCall, Form, Plan};
use super::widgets::events::{search_fields, url};
use super::widgets::{error_panel, url_encode};
use super::{Console, PageRequest};
use coordination::roles::Resource;
use formatting::visible;
use maud::{Html, html};
use search::SearchRequest;
use serde_json::{Value, json};

const UNAVAILABLE: &str = "the saved searches are unavailable on this node";

/// Lists the saved searches, and offers to save the `current` one.
pub fn panel(api: &Console, request: &PageRequest, current: Option<&SearchRequest>) -> Html {
    let Ok(all) = api.saved_searches() else { return error_panel("saved", Some(UNAVAILABLE)) };
    let can_write = request.can_write(Resource::Threats);
    let back = current.map_or("/events".into(), |search| url("/events", search));

    html! {
        details.panel.collapsible #saved open[current.is_none()] {
            summary { "Saved searches " span.soft { (all.len()) } }
            form method="post" action="/do/delete-search" {
                input type="hidden" name="back" value=(back);
                ul.others {
                    @for (name, search) in &all {
                        li {
                            a href=(url("/events", &search.to_request())) { (visible(name)) }
                            @if can_write {
                                button.btn.small.quiet name="name" value=(name)
                                    aria-label={ "Delete " (visible(name)) } { "Delete" }
                            }
                        }
                        @if let Some(warning) = &search.warning {
                            li.say.warn { span { (visible(name)) ": " (visible(warning)) } }
                        }
                    }
                }
            }
            @if let Some(search) = current.filter(|_| can_write) {
                form.body.stack #save-search method="post" action="/do/save-search" {
                    (search_fields(search))
                    label.field {
                        span { "Save this search as" }
                        input name="name" required autocomplete="off";
                    }
                    div.acts { button.btn { "Save" } }
                }
            } @else if all.is_empty() {
                p.none { "Run a search to save it for your team." }
            }
        }
    }
}

/// The change that a form makes to a saved search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    Save,
    Delete,
}

/// Translates the form into the API calls that save or delete a search, and those that undo this by
/// restoring what had its name before.
pub fn plan(api: &Console, form: &Form, change: Change) -> ActionPlan {
    let name = form.get("name").filter(|name| !name.trim().is_empty()).ok_or("enter a name")?;
    let path = format!("/api/v1/searches/{}", url_encode(name));
    let set = |search: Option<Value>| match search {
        Some(search) => vec![ApiCall::new("PUT", &path, search)],
        None => vec![ApiCall::new("DELETE", &path, Value::Null)],
    };

    let previous = api.saved_searches().map_err(|_| UNAVAILABLE)?.remove(name);
    let new =
        json!({ "query": form.get("q"), "since": form.get("since"), "until": form.get("until") });
    let message = match (change, &previous) {
        (Change::Save, None) => "Search saved",
        (Change::Save, Some(_)) => "Search replaced",
        (Change::Delete, _) => "Search deleted",
    };
    Ok(Plan {
        calls: set((change == Change::Save).then_some(new)),
        message: message.into(),
        undo: set(previous.map(|search| json!(search))),
    })
}
