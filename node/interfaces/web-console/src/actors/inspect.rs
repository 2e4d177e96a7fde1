//! The actor details panel: mailbox statistics, reported state, failures and commands.
//!
//! An actor has a path such as `node/detection/shard[0]`. It is *restartable* if its supervisor can
//! restart it while the node keeps running, and *stoppable* if the node can do without it.

use super::{NodeActor, diagnose, display_path};
use crate::PageRequest;
use crate::widgets::{coarse_duration, icon, reason_field, url_encode};
use actor_admin::message::ActorView;
use coordination::roles::Resource;
use flow_control::supervision::Strategy;
use flow_control::tree::LifecycleStatus;
use formatting::{number, plural, truncate, visible};
use maud::{Html, html};
use pipeline::supervision_tree::{is_restartable, is_stoppable, supervisor_policy};
use serde_json::Value;
use std::time::Duration;

/// The number of state fields shown, followed by the number of failures.
const MAX_FIELDS: usize = 40;
const MAX_FAILURES: usize = 6;

const fn describe_strategy(strategy: Strategy) -> &'static str {
    match strategy {
        Strategy::OneForOne => "Restarts automatically",
        Strategy::RestForOne => "Restarts with its dependents",
        Strategy::OneForAll => "Restarts with all components under the same supervisor",
    }
}

/// Renders the selected actor, with links to the same one on the other nodes in `all`. `fresh` is
/// the indicator of the data's age.
pub fn inspect(
    request: &PageRequest,
    selected: NodeActor<'_>,
    all: &[NodeActor<'_>],
    fresh: &Html,
) -> Html {
    let actor = selected.actor;
    let (parent, name) = actor.path.rsplit_once('/').unwrap_or(("", &actor.path));
    let others =
        all.iter().filter(|other| other.actor.path == actor.path && other.node != selected.node);

    html! {
        aside.panel.inspect #inspect data-of=(selected.key()) aria-labelledby="inspect-title" {
            div.body.stack {
                header.inspected {
                    div {
                        p.path {
                            (selected.node) " / "
                            @if parent.contains('/') {
                                a href=(actor_url(request, selected.node, parent)) {
                                    (display_path(parent))
                                }
                                " /"
                            }
                        }
                        h2 #inspect-title { (visible(name)) }
                    }
                    (fresh)
                }

                @if let Some(problem) = diagnose(actor) {
                    p class={ "say " (problem.class) } {
                        (icon(problem.icon, problem.class))
                        span { b { (problem.label) ". " } (problem.text) }
                    }
                }
                (facts(actor))
                (command_forms(request, selected))
                (render_state(actor.state.as_deref(), actor.state_age_ms))
                @if !actor.failures.is_empty() { (recent_failures(actor)) }
                p.note {
                    "On other nodes: "
                    @for other in others {
                        a href=(actor_url(request, other.node, &actor.path)) { (other.node) } " "
                    }
                }
            }
        }
    }
}

fn facts(actor: &ActorView) -> Html {
    html! {
        dl.facts {
            dt { "Status" } dd { (actor.status.name()) }
            @if let Some(mailbox) = actor.mailbox {
                dt { "Queued" }
                dd { b { (number(mailbox.depth)) } ", peak " (number(mailbox.max_depth)) }
                dt { "Throughput" }
                dd {
                    (format!(
                        "{:.1} messages/s, {:.2} ms each",
                        mailbox.per_second, mailbox.handling_ms
                    ))
                }
                dt { "Handled" }
                dd {
                    (number(mailbox.handled))
                    @if mailbox.lost > 0 { ", " b.warn { (number(mailbox.lost)) " lost" } }
                }
            }

            dt { "Restarts" } dd { (number(actor.restarts)) }
            @if let Some(policy) = supervisor_policy(&actor.path) {
                dt { "On failure" }
                dd {
                    @if policy.intensity.restarts == 0 {
                        "The node exits and must be restarted"
                    } @else {
                        (describe_strategy(policy.strategy))
                        "; escalates to its supervisor after " (policy.intensity.restarts)
                        " restarts in " (coarse_duration(policy.intensity.window))
                    }
                }
            }
        }
    }
}

fn recent_failures(actor: &ActorView) -> Html {
    html! {
        h3 { "Recent failures" }
        ul.failures {
            @for failure in actor.failures.iter().take(MAX_FAILURES) {
                li {
                    // Rounded down to ten seconds, so that live updates rarely change the text.
                    @let age = Duration::from_millis(failure.ms_ago / 10_000 * 10_000);
                    span.soft { (coarse_duration(age)) " ago" }
                    " " (visible(&truncate(&failure.reason, 300)))
                }
            }
        }
    }
}

/// Renders the panel of an actor that its node does not report. It keeps the actor's key in
/// `data-of`, because a live update replaces only a panel with the same key.
pub fn unavailable(node: &str, path: &str) -> Html {
    html! {
        aside.panel.inspect #inspect data-of={ (node) "/" (path) } aria-labelledby="inspect-title" {
            div.body.stack {
                header.inspected { div {
                    p.path { (visible(node)) " /" }
                    h2 #inspect-title { (visible(path.rsplit('/').next().unwrap_or(path))) }
                } }
                p.say.bad {
                    (icon("bad", "bad"))
                    span {
                        b { "Status unknown. " }
                        "The node cannot be reached, or no longer runs this component."
                    }
                }
            }
        }
    }
}

/// A command that the panel offers.
struct OfferedCommand {
    /// The command's name in the API.
    act: &'static str,
    name: &'static str,
    /// The first sentence also serves as the summary.
    effects: Vec<&'static str>,
}

fn offered_commands(actor: &ActorView) -> Vec<OfferedCommand> {
    let path = &actor.path;
    let is_stopped = actor.status == LifecycleStatus::Stopped;
    let is_detector = path.contains("/detectors/");
    let suspended = "Pauses message handling. Messages are queued and none is lost.";
    let impact = match (is_detector, is_restartable(path)) {
        (true, _) => "Events are scored without this detector, with a few milliseconds of delay.",
        (false, true) => "Dependent components wait until it resumes.",
        (false, false) => "The node analyzes no events until it resumes; senders wait.",
    };

    let mut commands = Vec::new();
    let mut offer = |act, name, effects| commands.push(OfferedCommand { act, name, effects });
    if is_stopped {
        offer("start", "Start", vec!["Starts the component within a second."]);
    } else if actor.status == LifecycleStatus::Suspended {
        offer("resume", "Resume", vec!["Handles the queued messages in order."]);
    } else {
        offer("suspend", "Suspend", vec![suspended, impact]);
    }

    if is_restartable(path) && !is_stopped {
        let effect = "Restarts only this component, within a second.";
        offer("restart", "Restart", vec![effect, "Its queued messages are dropped."]);
    }
    if !is_restartable(path) {
        let exits = "Makes the node exit. Other nodes take over its workloads.";
        let recovers =
            "No acknowledged event is lost. You or a service manager must restart the node.";
        offer("kill", "Kill", vec![exits, recovers]);
    }

    if is_stoppable(path) && !is_stopped {
        let until = "Stops the component until you start it or the node restarts.";
        // Apart from the detectors, only the actors that forecast can be stopped.
        let without = if is_detector {
            "Events are scored without this detector; if fewer than two remain, only rules apply."
        } else {
            "This node produces no new forecasts."
        };
        offer("stop", "Stop", vec![until, without]);
    }
    commands
}

/// Returns the URL that selects an actor, and keeps the page's view and filter.
fn actor_url(request: &PageRequest, node: &str, path: &str) -> String {
    let mut url = format!("/actors?on={}", url_encode(&format!("{node}/{path}")));
    for name in ["view", "q"] {
        let value = request.param(name);
        if !value.is_empty() {
            url += &format!("&{name}={}", url_encode(value));
        }
    }
    url
}

/// Renders the available commands, each with its consequences.
fn command_forms(request: &PageRequest, selected: NodeActor<'_>) -> Html {
    let commands = offered_commands(selected.actor);
    let can_write = request.can_write(Resource::Members);
    let back = actor_url(request, selected.node, &selected.actor.path);

    html! {
        @if !commands.is_empty() {
            div.do {
                h3 { "Actions" }

                @for OfferedCommand { act, name, effects } in &commands {
                    details name="act" {
                        summary {
                            span { (name) } i { (effects[0].split('.').next().unwrap_or_default()) }
                        }
                        form.stack method="post" action="/do/act" {
                            input type="hidden" name="node" value=(selected.node);
                            input type="hidden" name="path" value=(selected.actor.path);
                            input type="hidden" name="act" value=(act);
                            input type="hidden" name="back" value=(back);
                            div.plan {
                                h3 { "Impact" } ul { @for effect in effects { li { (effect) } } }
                            }
                            (reason_field("unresponsive since noon"))
                            div.acts {
                                button.btn.main disabled[!can_write] {
                                    (name) " on " (selected.node)
                                }
                            }
                        }
                    }
                }

                @if !can_write {
                    p.soft {
                        "Your role " (request.role) " lacks permission; ask a platform operator."
                    }
                }
            }
        }
    }
}

/// Renders the JSON state that an actor reports.
fn render_state(state: Option<&str>, age_ms: u64) -> Html {
    let Some(Value::Object(fields)) = state.and_then(|state| serde_json::from_str(state).ok())
    else {
        return html! {};
    };

    let text = |value: &Value| match value {
        Value::Number(numeric) => numeric.as_u64().map_or_else(|| numeric.to_string(), number),
        Value::String(text) => visible(text),
        Value::Null => "–".into(),
        Value::Object(entries) if entries.is_empty() => "none".into(),
        Value::Array(entries) if entries.is_empty() => "none".into(),
        other => visible(&truncate(&other.to_string(), 200)),
    };
    let shown = |value: &Value| match value {
        Value::Object(entries) if !entries.is_empty() => html! {
            details {
                summary { (plural(entries.len() as u64, "entry", "entries")) }
                @for (name, value) in entries { p { b { (visible(name)) } " " (text(value)) } }
            }
        },
        other => html! { (text(other)) },
    };

    html! {
        h3 {
            "State"
            @if age_ms > 5_000 {
                " " span.soft { (coarse_duration(Duration::from_millis(age_ms))) " ago" }
            }
        }
        dl.facts {
            @for (name, value) in fields.iter().take(MAX_FIELDS) {
                dt { (visible(&name.replace('_', " "))) } dd { (shown(value)) }
            }
        }
        @if fields.len() > MAX_FIELDS {
            p.note { (plural((fields.len() - MAX_FIELDS) as u64, "more field", "more fields")) }
        }
    }
}
