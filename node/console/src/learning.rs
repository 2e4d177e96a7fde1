//! The retraining panels of the models page: training cycles, drift and new devices.

use super::look::failed;
use super::{Ask, Part};
use crate::Console;
use maud::{Markup, html};
use models::retraining::agreed::Mode;
use models::retraining::message::Status;
use models::retraining::words;
use regions::roles::Resource;

/// Renders the panels. There are none in standalone mode.
pub async fn parts(api: &Console, ask: &Ask) -> Vec<Part> {
    let Some(cluster) = api.findings().cluster() else { return Vec::new() };
    let (status, seen, new) =
        tokio::join!(cluster.learning(), cluster.insights(), cluster.new_devices());
    let learning = html! {
        section.panel #learning aria-labelledby="learning-title" {
            header { h2 #learning-title { "Learning" } }
            @match &status {
                Ok(status) => (cycles(ask, status)),
                Err(error) => (failed(Some(&error.to_string()))),
            }
        }
    };
    let drift = html! {
        section.panel #drift aria-labelledby="drift-title" {
            header { h2 #drift-title { "Drift and features" } }
            @match &seen {
                Ok(seen) => div.body.stack {
                    p { (words::quality(seen)) }
                    @for class in &seen.classes { (told(words::insight(class))) }
                },
                Err(error) => (failed(Some(&error.to_string()))),
            }
        }
    };
    let new = html! {
        section.panel #new-devices aria-labelledby="new-devices-title" {
            header { h2 #new-devices-title { "New devices" }
                span.more { "these events are not findings" } }
            @match &new {
                Ok(new) => div.body.stack {
                    @if new.devices.is_empty() { p.soft { "None was seen in the last day." } }
                    @for device in words::new_devices(new) { (told(device)) }
                },
                Err(error) => (failed(Some(&error.to_string()))),
            }
        }
    };
    vec![learning.into(), drift.into(), new.into()]
}

fn cycles(ask: &Ask, status: &Status) -> Markup {
    let (may, agreed) = (ask.may(Resource::Bundles), &status.agreed);
    let modes = [
        (Mode::On, "on", "Resume"),
        (Mode::Pinned, "pinned", "Pin what is in use"),
        (Mode::Paused, "paused", "Pause"),
    ];
    html! {
        div.body.stack {
            div { @for line in words::standing(status) { p { (line) } } }
            form.acts method="post" action="/do/learning" {
                input type="hidden" name="back" value="/models";
                button.btn name="act" value="run" disabled[!may] { "Learn now" }
                @for (mode, value, title) in modes { @if mode != agreed.mode {
                    button.btn name="act" value=(value) disabled[!may] { (title) }
                } }
            }
            @if let [last, earlier @ ..] = &agreed.cycles[..] {
                h3 { (words::ended(last)) }
                @for class in &agreed.tried { (told(words::tried(class))) }
                @for cycle in earlier { p.soft { (words::ended(cycle)) } }
            }
        }
    }
}

fn told((line, more): (String, Vec<String>)) -> Markup {
    html! { div { p { (line) } @for line in more { p.soft { (line) } } } }
}
