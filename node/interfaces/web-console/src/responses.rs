//! The responses page: pending approvals, and playbook runs with their history.
//!
//! A run waits at a *question* until a user answers, as with an approval. Its *effects* are the
//! actions that it has carried out, which last until they expire or are undone.

mod proposals;

pub use proposals::proposals;

use super::finding_cache::FindingSnapshot;
use super::graph::graph;
use super::widgets::{
    badge, coarse_duration, empty_state, error_state, reason_field, time_tag, url_encode,
};
use super::{Console, PageContent, PageRequest};
use coordination::roles::{Permission, Resource, Role};
use domain::Timestamp;
use formatting::{plural, visible};
use futures_util::future::join_all;
use maud::{Html, html};
use response_service::message::{
    AnswerKind, RunDetail, RunEffectSummary, RunQuestion, RunState, RunSummary,
};
use std::time::Duration;

/// The number of runs shown with their steps: waiting ones first, then running and finished ones.
const MAX_DETAILED_RUNS: usize = 20;

/// The number of rules and of targets that an approval names.
const MAX_EVIDENCE_NAMES: usize = 5;

const NONE_ACTIVE: &str = "No active responses";

fn is_open(run: &RunSummary) -> bool {
    matches!(run.status, RunState::Waiting | RunState::Running)
}

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let now = api.wall();
    let Some(cluster) = api.findings().cluster() else {
        let error = "playbooks require a cluster".to_owned();
        let list = list(request, Some(&error), &[], &[], now);
        return PageContent::single_column("Responses", head(request, NONE_ACTIVE), vec![list]);
    };

    let runs = cluster.runs().await.map_err(|error| error.to_string());
    let mut all: Vec<&RunSummary> = runs.iter().flatten().collect();
    all.sort_by_key(|run| (run.status != RunState::Waiting, !is_open(run)));
    let open = all.iter().filter(|run| is_open(run)).count();
    let waiting = all.iter().filter(|run| run.status == RunState::Waiting).count();
    let in_effect = count_in_effect(api, now);

    // The URL may select a single run.
    let selected = request.param("run");
    all.retain(|run| selected.is_empty() || run.id == selected);
    let details = all.iter().take(MAX_DETAILED_RUNS).map(|run| cluster.get_run(&run.id));
    let details: Vec<RunDetail> = join_all(details).await.into_iter().flatten().collect();
    all.retain(|run| details.iter().all(|shown| shown.summary.id != run.id));

    let headline = match emergency_stop_headline(cluster.are_responses_stopped().await) {
        Some(headline) => headline.to_owned(),
        None => headline(open, waiting, in_effect),
    };

    let mut pending: Vec<_> = details
        .iter()
        .flat_map(|run| run.questions.iter().map(move |question| (run, question)))
        .collect();
    pending.sort_by_key(|(_, question)| &question.deadline);
    let findings = if pending.is_empty() { None } else { api.finding_snapshot().await.ok() };
    let approvals = html! {
        div.stack #approvals data-hold hidden[pending.is_empty()] {
            @for (run, question) in &pending {
                (approval(request, run, question, findings.as_deref(), now))
            }
        }
    };

    let list = list(request, runs.as_ref().err(), &details, &all, now);
    PageContent::single_column("Responses", head(request, &headline), vec![approvals, list])
}

/// Describes the emergency stop, which halts all responses, unless it is known to be off.
fn emergency_stop_headline(is_stopped: Result<bool, admin::Error>) -> Option<&'static str> {
    match is_stopped {
        Ok(false) => None,
        Ok(true) => Some("All responses are stopped"),
        Err(_) => Some("Failed to check whether responses are stopped"),
    }
}

/// Describes the most urgent of the counts. The `open` runs include the `waiting` ones.
fn headline(open: usize, waiting: usize, in_effect: u64) -> String {
    match (open, waiting) {
        (0, _) if in_effect > 0 => {
            format!("{} in effect", plural(in_effect, "response", "responses"))
        }
        (0, _) => NONE_ACTIVE.to_owned(),
        (open, 0) => format!("{} in progress", plural(open as u64, "response", "responses")),
        (_, waiting) => {
            format!("{} approval", plural(waiting as u64, "response awaits", "responses await"))
        }
    }
}

/// Counts the finished runs with an action, such as a block, that has not expired or been undone.
fn count_in_effect(api: &Console, now: Timestamp) -> u64 {
    // `ended` is the time at which a finished run's effects expire, so it can be in the future.
    let count = api
        .control
        .read(|log| log.runs().all().values().filter(|run| run.ended > Some(now)).count());
    count.unwrap_or_default() as u64
}

fn head(request: &PageRequest, headline: &str) -> Html {
    let can_write = request.can_write(Resource::Approvals);
    html! {
        div.head #head {
            div {
                h1 { (headline) }
                p.lede {
                    "Playbook runs for findings. "
                    a href="/playbooks" { "All playbooks" }
                }
            }

            details {
                summary { "Stop all responses" }
                form.stack method="post" action="/do/respond" {
                    input type="hidden" name="back" value="/responses";
                    p { "No further actions run on any node. Completed actions stay until undone." }
                    @if !can_write { (role_hint(request, "stop or resume responses")) }
                    div.acts {
                        button.btn.stop name="act" value="stop-all" disabled[!can_write] {
                            "Stop all"
                        }
                        button.btn name="act" value="resume" disabled[!can_write] {
                            "Resume all"
                        }
                    }
                }
            }
        }
    }
}

/// Names the roles that may do what the viewer's role cannot.
fn role_hint(request: &PageRequest, task: &str) -> Html {
    let able =
        Role::ALL.iter().filter(|(role, ..)| role.allows(Permission::Write(Resource::Approvals)));
    let names: Vec<&str> = able.map(|(_, name, _)| *name).collect();
    html! {
        p.what {
            "Your role " (request.role) " cannot " (task) ". Ask a user with the role "
            (names.join(" or ")) "."
        }
    }
}

fn parse_time(text: &str) -> Option<Timestamp> {
    text.parse().ok().map(|at: jiff::Timestamp| Timestamp::from_micros(at.as_microsecond()))
}

/// Renders a time from the response service in its short form.
fn clock(text: &str, now: Timestamp) -> Html {
    parse_time(text).map_or_else(|| html! { (text) }, |at| time_tag(at, now))
}

/// Renders a question with everything that its answer depends on.
fn approval(
    request: &PageRequest,
    run: &RunDetail,
    question: &RunQuestion,
    findings: Option<&FindingSnapshot>,
    now: Timestamp,
) -> Html {
    let id = &run.summary.id;
    let can_write = request.can_write(Resource::Approvals);
    let left = parse_time(&question.deadline).map_or(0.0, |at| at.since(now).max(0.0));
    let name = |choice: &AnswerKind| match choice {
        AnswerKind::Approve => "Approve",
        AnswerKind::Reject => "Reject",
        AnswerKind::Done => "Mark as done",
        AnswerKind::Again => "Retry",
    };

    html! {
        // A changed plan has a new key. A live update then replaces the whole card, instead of
        // changing the plan inside a form that the user is filling in.
        article.panel.urgent.approval id={ "approval-" (question.key) } {
            header {
                h2 { (visible(&question.text)) }
                span.more.due {
                    b { (coarse_duration(Duration::from_secs_f64(left))) }
                    " left, until " (clock(&question.deadline, now)) " UTC"
                }
            }

            div.body.stack {
                (evidence(&run.summary, findings, now))
                (consequences(run, question))
                (history(run, now))

                form.acts.decide method="post" action="/do/respond" {
                    input type="hidden" name="back" value=(link(id));
                    input type="hidden" name="run" value=(id);
                    input type="hidden" name="question" value=(question.key);
                    @if can_write { (reason_field("confirmed attack")) }
                    @for (index, choice) in question.answers.iter().enumerate() {
                        button.btn.main[index == 0] name="act" value=(choice.name())
                            disabled[!can_write]
                        {
                            (name(choice))
                        }
                    }
                }

                @if can_write {
                    p.what { "No answer by the deadline counts as a rejection." }
                } @else {
                    (role_hint(request, "approve or reject responses"))
                }
            }
        }
    }
}

/// Renders the finding for which a run was started, and that finding's incident.
fn evidence(run: &RunSummary, findings: Option<&FindingSnapshot>, now: Timestamp) -> Html {
    let Some(id) = &run.finding else {
        return html! { p { (visible(&run.by)) " started this run without a finding." } };
    };
    let found = findings.zip(id.parse().ok());
    let Some(record) = found.and_then(|(snapshot, id)| snapshot.record(id)) else {
        return html! {
            p {
                "The evidence could not be loaded. "
                a href={ "/threats/" (id) } {
                    "Open the finding about " (visible(&run.entity))
                }
            }
        };
    };

    let incident =
        found.and_then(|(snapshot, id)| snapshot.incident_of(id)).map(|incident| &incident.summary);
    let samples = [("Rules", &record.rules), ("Targets", &record.targets)];

    html! {
        // The badge is the finding's, because a High finding can belong to a Low incident.
        p {
            (badge(record.effective_severity()))
            a href={ "/threats/" (id) } {
                b { (record.display_name()) ", " (visible(&run.entity)) }
            }
            ": "
            (plural(record.verdicts(), "matching event", "matching events")) ", last seen "
            (time_tag(record.last_seen, now))
        }
        dl.facts {
            @if let Some(incident) = incident {
                dt { "Incident" }
                dd {
                    @if incident.severity > record.effective_severity() {
                        (badge(incident.severity))
                    }
                    (visible(&incident.title))
                }
            }
            @for (label, sample) in samples.into_iter().filter(|(_, sample)| sample.distinct() > 0)
            {
                @let names: Vec<_> =
                    sample.iter().take(MAX_EVIDENCE_NAMES).map(|name| visible(name)).collect();
                @let more = sample.distinct().saturating_sub(names.len() as u64);
                dt { (label) } dd { (names.join("; ")) @if more > 0 { " and " (more) " more" } }
            }
        }
    }
}

fn consequences(run: &RunDetail, question: &RunQuestion) -> Html {
    let RunSummary { id, playbook, version, by, .. } = &run.summary;
    let lines = |all: &[String]| html! { ul { @for line in all { li { (visible(line)) } } } };
    html! {
        div.cols.blast {
            @if !question.plan.is_empty() { div { h3 { "What will run" } (lines(&question.plan)) } }

            div {
                h3 { "Impact" }
                p {
                    "Playbook " a href=(link(id)) { (visible(playbook)) } ", version " (version)
                    ", started by " (visible(by)) "."
                }
                @match run.impact {
                    Some(impact) => p {
                        "Its author rates the business impact " b { (impact) }
                        " out of 100."
                    },
                    None => p { "Its author has not rated the business impact." },
                }
                @if let Some(level) = &run.criticality {
                    p { "Criticality of the assets involved: " b { (level) } "." }
                }
            }

            @if !question.undo.is_empty() {
                div {
                    h3 { "Undo" } (lines(&question.undo))
                    p.soft {
                        "Use the run's Undo button on this page, or "
                        code { "watchfire respond undo " (id) } "."
                    }
                }
            }
        }
    }
}

/// Renders who answered the run's questions and who undid it.
fn history(run: &RunDetail, now: Timestamp) -> Html {
    html! {
        @if !run.decisions.is_empty() || run.summary.undo.is_some() {
            ul.decisions {
                @for decision in &run.decisions {
                    li {
                        b { (visible(&decision.to_string())) } " at " (clock(&decision.at, now))
                        @if !decision.reason.is_empty() { ": " (visible(&decision.reason)) }
                    }
                }
                @if let Some(undo) = &run.summary.undo {
                    li {
                        b { (visible(&undo.to_string())) }
                        @if let Some(at) = &undo.at { " at " (clock(at, now)) }
                    }
                }
            }
        }
    }
}

/// Renders the runs: `details` with their steps, and the `others` as one line each.
fn list(
    request: &PageRequest,
    error: Option<&String>,
    details: &[RunDetail],
    others: &[&RunSummary],
    now: Timestamp,
) -> Html {
    let is_selected = !request.param("run").is_empty();
    html! {
        section.panel #runs aria-labelledby="runs-title" {
            header {
                h2 #runs-title { "Runs" }
                @if is_selected { a.more href="/responses" { "All runs" } }
            }

            @if let Some(error) = error {
                (error_state(Some(error)))
            } @else if !details.is_empty() || !others.is_empty() {
                @for run in details { (run_details(request, run, now)) }
                @for run in others { p.run { (title(run)) } }
            } @else if is_selected {
                (empty_state(
                    "act",
                    "",
                    "Run not found",
                    &html! { "The cluster deletes old runs to make room for new ones." },
                ))
            } @else {
                (empty_state(
                    "act",
                    "",
                    "No runs yet",
                    &html! { "Open an incident to see recommended playbooks." },
                ))
            }
        }
    }
}

fn link(run: &str) -> String {
    format!("/responses?run={}", url_encode(run))
}

/// Describes the state of a run, and the user that caused it.
fn status(run: &RunSummary) -> String {
    match (&run.status, &run.undo, &run.last_decision) {
        (RunState::Waiting, ..) => "Awaiting approval".into(),
        (_, Some(undo), _) => undo.to_string(),
        // The rejection explains the failure, so the status is not appended.
        (RunState::Failed, _, Some(last)) if last.answer == AnswerKind::Reject => last.to_string(),
        (status, _, Some(last)) => format!("{last}, {status}"),
        (RunState::Running, ..) => "Running".into(),
        (RunState::Succeeded, ..) => "Succeeded".into(),
        (RunState::Failed, ..) => "Failed".into(),
        (status, ..) => status.to_string(),
    }
}

fn title(run: &RunSummary) -> Html {
    html! {
        a href=(link(&run.id)) { b { (visible(&run.playbook)) } }
        @if let Some(finding) = &run.finding {
            " for " a href={ "/threats/" (finding) } { (visible(&run.entity)) }
        } @else if !run.entity.is_empty() {
            " for " (visible(&run.entity))
        }
        " " (status_line(run))
    }
}

fn status_line(run: &RunSummary) -> Html {
    html! {
        "· " (visible(&status(run))) " "
        span.soft {
            "· started " (run.started) " by " (visible(&run.by))
            @if let Some(region) = &run.detached_region { " in detached region " (visible(region)) }
        }
    }
}

fn effect(effect: &RunEffectSummary, now: Timestamp) -> Html {
    let description = visible(&effect.description);
    let has_expired = |until: &str| parse_time(until).is_some_and(|at| at <= now);
    html! {
        li {
            @match (&effect.undone_at, &effect.until) {
                (Some(at), _) => { s.soft { (description) } " undone at " (clock(at, now)) }
                (None, Some(at)) if has_expired(at) => {
                    s.soft { (description) } " expired at " (clock(at, now))
                }
                (None, Some(at)) => { (description) ", active until " (clock(at, now)) }
                (None, None) => { (description) }
            }
        }
    }
}

fn run_details(request: &PageRequest, run: &RunDetail, now: Timestamp) -> Html {
    let summary = &run.summary;
    let can_write = request.can_write(Resource::Approvals);

    html! {
        details.run id={ "run-" (summary.id) }
            open[summary.status == RunState::Running || request.param("run") == summary.id]
        {
            // Links inside a summary would be nested controls, so they follow it.
            summary {
                b { (visible(&summary.playbook)) }
                @if summary.finding.is_some() { " for " (visible(&summary.entity)) }
                " " (status_line(summary))
            }

            div.stack {
                (history(run, now))
                @if summary.status == RunState::Failed {
                    p { "Outcome: " (visible(&summary.detail)) }
                }
                @if summary.has_remaining_effects { p.bad { "Some actions were not undone." } }
                @if !run.effects.is_empty() {
                    ul.effects { @for done in &run.effects { (effect(done, now)) } }
                }
                (graph(&run.graph))

                form.acts method="post" action="/do/respond" {
                    input type="hidden" name="back" value=(link(&summary.id));
                    input type="hidden" name="run" value=(summary.id);
                    @if summary.can_undo {
                        button.btn name="act" value="undo" disabled[!can_write] {
                            @if is_open(summary) {
                                "Stop and undo"
                            } @else if summary.has_remaining_effects {
                                "Retry undo"
                            } @else {
                                "Undo"
                            }
                        }
                    }
                    @if let Some(finding) = &summary.finding {
                        a.btn.quiet href={ "/threats/" (finding) } { "Open the finding" }
                    }
                    a.btn.quiet href=(link(&summary.id)) { "Link to this run" }
                }

                @if summary.can_undo && !can_write { (role_hint(request, "undo responses")) }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failed_read_of_the_emergency_stop_is_shown() {
        assert!(emergency_stop_headline(Err(admin::Error::Unreachable(Vec::new()))).is_some());
    }
}
