//! The heading of the audit page.

use crate::widgets::icon;
use formatting::{number, plural};
use maud::{Html, html};

/// Renders the heading and the filter. Of the `count` entries ever written, the control log still
/// has `retained`; `spooled` more wait for a quorum. `broken` describes a defect of the hash chain.
pub fn head(filter: &str, count: u64, retained: u64, spooled: u64, broken: Option<String>) -> Html {
    let headline = match (&broken, count) {
        (Some(_), _) => "The audit log has been modified".to_owned(),
        (None, 0) => "No changes yet".to_owned(),
        (None, count) => format!("{}, integrity verified", plural(count, "entry", "entries")),
    };

    html! {
        div #head {
            div.head { div {
                h1 { (headline) }

                @match broken {
                    Some(error) => { p.say.bad { (icon("bad", "bad")) span { (error) } } }
                    None => { p.lede {
                        "A hash chain makes changes to entries detectable. The latest "
                        (number(retained))
                        " are shown and verified; " code { "watchfire audit verify --file" }
                        " verifies a node's full audit file."
                    } }
                }

                @if spooled > 0 {
                    p.say {
                        (icon("warn", "warn"))
                        span {
                            (plural(spooled, "entry is", "entries are"))
                            " stored on this node, and will join the log when it reaches the \
                             quorum."
                        }
                    }
                }
            } }

            form.filter role="search" action="/audit" { label.query {
                (icon("find", "")) span.sr { "Filter" }
                input type="search" name="q" data-filter value=(filter)
                    placeholder="ann  findings  regions";
            } }
        }
    }
}
