//! The banner and dialogs that every page has, hidden until they are needed.

use crate::widgets::icon;
use maud::{Html, html};

/// Renders the hidden connection-lost banner, with a link for each other node's name and origin.
/// The console's script writes the details into `data-told`, and shows the links that respond.
pub fn connection_lost_banner(others: &[(String, String)]) -> Html {
    html! {
        div.lost #lost hidden role="alert" {
            (icon("warn", ""))
            p { b { "Connection lost." } " " span data-told {} }
            @for (name, origin) in others {
                a.btn.small hidden data-other=(origin) href=(origin) { "Switch to " (name) }
            }
        }
    }
}

pub fn search_dialog() -> Html {
    html! {
        dialog #find closedby="any" aria-label="Search" {
            form role="search" action="/search" { label.query {
                (icon("find", "")) span.sr { "Search" }
                input type="search" name="q" autofocus autocomplete="off" spellcheck="false"
                    placeholder="Address, account, node or page";
            } }
            div role="status" {}
        }
    }
}

/// Renders the list of shortcuts, given the key and name of each page.
pub fn shortcuts_dialog<'a>(items: impl Iterator<Item = (char, &'a str)>) -> Html {
    html! {
        dialog #help closedby="any" aria-labelledby="help-title" {
            h2 #help-title { "Keyboard shortcuts" }
            dl.keys {
                div {
                    dt { kbd { "g" } }
                    dd.places {
                        @for (key, page) in items { span { "then " kbd { (key) } " " (page) } }
                    }
                }
                div { dt { kbd { "j" } " " kbd { "k" } } dd { "Next and previous row" } }
                div { dt { kbd { "Enter" } } dd { "Open the row" } }
                div { dt { kbd { "Ctrl" } " " kbd { "K" } } dd { "Search everything" } }
                div { dt { kbd { "/" } } dd { "Filter this page" } }
                div { dt { kbd { "z" } } dd { "Pause or resume live updates" } }
                div { dt { kbd { "?" } } dd { "Show this list" } }
            }
            form.acts method="dialog" {
                label { input #single type="checkbox" checked; " Single-letter shortcuts" }
                button.btn { "Close " kbd { "Esc" } }
            }
        }
    }
}
