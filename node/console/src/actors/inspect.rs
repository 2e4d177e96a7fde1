//! The actor details panel: mailbox statistics, reported state, failures and commands.

use super::{NodeActor, diagnose, display_path};
use crate::PageRequest;
use crate::widgets::{coarse_duration, icon, reason_field, url_encode};
use coordination::roles::Resource;
use flow::supervision::Strategy;
use flow::tree::LifecycleStatus;
use maud::{Markup, html};
use pipeline::supervision_tree::{is_restartable, is_stoppable, supervisor_policy};
use serde_json::Value;
use std::time::Duration;
use text::{number, plural, truncate, visible};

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

pub fn inspect(
    request: &PageRequest,
    at: NodeActor<'_>,
    all: &[NodeActor<'_>],
    fresh: &Markup,
) -> Markup {
    let actor = at.actor;
    let (parent, name) = actor.path.rsplit_once('/').unwrap_or(("", &actor.path));
    let policy = supervisor_policy(&actor.path);
    let mailbox = actor.mailbox;
    let others = all.iter().filter(|other| other.actor.path == actor.path && other.node != at.node);
    let view = if request.param("view") == "top" { "&view=top" } else { "" };
    let actor_url = |node: &str, path: &str| {
        format!("/actors?on={}{view}", url_encode(&format!("{node}/{path}")))
    };
    html! {
        aside.panel.inspect #inspect data-of=(at.key()) aria-labelledby="inspect-title" {
            div.body.stack {
                header.inspected {
                    div {
                        p.path { (at.node) " / "
                            @if parent.contains('/') {
                                a href=(actor_url(at.node, parent)) { (display_path(parent)) } " /"
                            } }
                        h2 #inspect-title { (visible(name)) }
                    }
                    (fresh)
                }
                @if let Some(problem) = diagnose(actor) {
                    p class={ "say " (problem.class) } { (icon(problem.icon, problem.class))
                        span { b { (problem.label) ". " } (problem.text) } }
                }
                dl.facts {
                    dt { "Status" } dd { (actor.status.name()) }
                    @if let Some(mailbox) = mailbox {
                        dt { "Queued" } dd { b { (number(mailbox.depth)) } ", peak "
                            (number(mailbox.max_depth)) }
                        dt { "Throughput" } dd { (format!("{:.1} messages/s, {:.2} ms each",
                            mailbox.per_second, mailbox.handling_ms)) }
                        dt { "Handled" } dd {
                            (number(mailbox.handled))
                            @if mailbox.lost > 0 { ", " b.warn { (number(mailbox.lost)) " lost" } }
                        }
                    }
                    dt { "Restarts" } dd { (number(actor.restarts)) }
                    @if let Some(policy) = policy {
                        dt { "On failure" } dd { @if policy.intensity.restarts == 0 {
                            "The node exits and must be restarted" } @else {
                            (describe_strategy(policy.strategy))
                            "; escalates to its supervisor after " (policy.intensity.restarts)
                            " restarts in " (coarse_duration(policy.intensity.window)) } }
                    }
                }
                (command_forms(request, at))
                (render_state(actor.state.as_deref(), actor.state_age_ms))
                @if !actor.failures.is_empty() {
                    h3 { "Recent failures" }
                    ul.failures { @for failure in actor.failures.iter().take(MAX_FAILURES) { li {
                        @let age = Duration::from_millis(failure.ms_ago / 10_000 * 10_000);
                        span.soft { (coarse_duration(age)) " ago" }
                        " " (visible(&truncate(&failure.reason, 300))) } } }
                }
                p.note { "On other nodes: " @for other in others {
                    a href=(actor_url(other.node, &actor.path)) { (other.node) } " " } }
            }
        }
    }
}

/// Renders the panel of an actor that its node does not report. It keeps the actor's key, because
/// a live update replaces only a panel with the same one.
pub fn unavailable(node: &str, path: &str) -> Markup {
    html! {
        aside.panel.inspect #inspect data-of={ (node) "/" (path) } aria-labelledby="inspect-title" {
            div.body.stack {
                header.inspected { div {
                    p.path { (visible(node)) " /" }
                    h2 #inspect-title { (visible(path.rsplit('/').next().unwrap_or(path))) }
                } }
                p.say.bad { (icon("bad", "bad")) span {
                    b { "Status unknown. " }
                    "The node cannot be reached, or no longer runs this component."
                } }
            }
        }
    }
}

/// Renders the available commands, each with its consequences.
fn command_forms(request: &PageRequest, at: NodeActor<'_>) -> Markup {
    let path = &at.actor.path;
    let is_detector = path.contains("/detectors/");
    let suspended = "Pauses message handling. Messages are queued and none is lost.";
    let impact = match (is_detector, is_restartable(path)) {
        (true, _) => "Events are scored without this detector, with a few milliseconds of delay.",
        (false, true) => "Dependent components wait until it resumes.",
        (false, false) => "The node analyzes no events until it resumes; senders wait.",
    };
    let mut all: Vec<(&str, &str, Vec<&str>)> = Vec::new();
    if at.actor.status == LifecycleStatus::Stopped {
        all.push(("start", "Start", vec!["Starts the component within a second."]));
    } else if at.actor.status == LifecycleStatus::Suspended {
        all.push(("resume", "Resume", vec!["Handles the queued messages in order."]));
    } else {
        all.push(("suspend", "Suspend", vec![suspended, impact]));
    }
    if is_restartable(path) && at.actor.status != LifecycleStatus::Stopped {
        let effect = "Restarts only this component, within a second.";
        all.push(("restart", "Restart", vec![effect, "Its queued messages are dropped."]));
    }
    if !is_restartable(path) {
        let exits = "Makes the node exit. Other nodes take over its workloads.";
        let recovers =
            "No acknowledged event is lost. You or a service manager must restart the node.";
        all.push(("kill", "Kill", vec![exits, recovers]));
    }
    if is_stoppable(path) && at.actor.status != LifecycleStatus::Stopped {
        let until = "Stops the component until you start it or the node restarts.";
        let without = if is_detector {
            "Events are scored without this detector; if fewer than two remain, only rules apply."
        } else {
            "This node produces no new forecasts."
        };
        all.push(("stop", "Stop", vec![until, without]));
    }
    let can_write = request.can_write(Resource::Members);
    html! {
        @if !all.is_empty() { div.do {
            h3 { "Actions" }
            @for (act, name, plan) in &all { details name="act" {
                summary { span { (name) } i { (plan[0].split('.').next().unwrap_or_default()) } }
                form.stack method="post" action="/do/act" {
                    input type="hidden" name="node" value=(at.node);
                    input type="hidden" name="path" value=(path);
                    input type="hidden" name="act" value=(act);
                    input type="hidden" name="back" value=(at.url());
                    div.plan {
                        h3 { "Impact" } ul { @for step in plan { li { (step) } } }
                    }
                    (reason_field("unresponsive since noon"))
                    div.acts { button.btn.main disabled[!can_write] { (name) " on " (at.node) } }
                }
            } }
            @if !can_write {
                p.soft { "Your role " (request.role) " lacks permission; ask a platform operator." }
            }
        } }
    }
}

/// Renders the JSON state that an actor reports.
fn render_state(state: Option<&str>, age_ms: u64) -> Markup {
    let Some(Value::Object(fields)) = state.and_then(|state| serde_json::from_str(state).ok())
    else {
        return html! {};
    };
    let text = |value: &Value| match value {
        Value::Number(n) => n.as_u64().map_or_else(|| n.to_string(), number),
        Value::String(text) => visible(text),
        Value::Null => "–".into(),
        Value::Object(all) if all.is_empty() => "none".into(),
        Value::Array(all) if all.is_empty() => "none".into(),
        other => visible(&truncate(&other.to_string(), 200)),
    };
    let shown = |value: &Value| match value {
        Value::Object(all) if !all.is_empty() => html! {
            details { summary { (plural(all.len() as u64, "entry", "entries")) }
                @for (name, value) in all { p { b { (visible(name)) } " " (text(value)) } } }
        },
        other => html! { (text(other)) },
    };
    html! {
        h3 { "State" @if age_ms > 5_000 {
            " " span.soft { (coarse_duration(Duration::from_millis(age_ms))) " ago" } } }
        dl.facts { @for (name, value) in fields.iter().take(MAX_FIELDS) {
            dt { (visible(&name.replace('_', " "))) } dd { (shown(value)) }
        } }
        @if fields.len() > MAX_FIELDS {
            p.note { (plural((fields.len() - MAX_FIELDS) as u64, "more field", "more fields")) }
        }
    }
}
