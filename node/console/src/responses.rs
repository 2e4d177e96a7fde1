//! The responses page: playbook runs with their pending approvals and actions, and recommendations
//! for a finding.

use super::graph::graph;
use super::widgets::{empty_state, error_state, reason_field};
use super::{Console, PageContent, PageRequest};
use coordination::roles::Resource;
use futures_util::future::join_all;
use maud::{Markup, html};
use respond::message::{AnswerKind, PlaybookProposal, RunDetail, RunQuestion, RunSummary};
use text::{plural, visible};

/// The number of runs shown with their steps: active ones first, then the latest finished.
const MAX_DETAILED_RUNS: usize = 20;

const NONE_ACTIVE: &str = "No active responses";

fn is_open(run: &RunSummary) -> bool {
    matches!(&*run.status, "waiting" | "running")
}

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let Some(cluster) = api.findings().cluster() else {
        let error = "playbooks require a cluster".to_owned();
        let (head, list) = (head(request, NONE_ACTIVE), list(request, Some(&error), &[], &[]));
        return PageContent::single_column("Responses", head, vec![list]);
    };
    let runs = cluster.runs().await.map_err(|error| error.to_string());
    let (open, finished): (Vec<_>, Vec<_>) = runs.iter().flatten().partition(|run| is_open(run));
    // The URL may select a single run.
    let selected = request.param("run");
    let all = open.iter().chain(&finished).filter(|run| selected.is_empty() || run.id == selected);
    let older: Vec<&RunSummary> = all.clone().skip(MAX_DETAILED_RUNS).copied().collect();
    let details = join_all(all.take(MAX_DETAILED_RUNS).map(|run| cluster.get_run(&run.id))).await;
    let details: Vec<RunDetail> = details.into_iter().flatten().collect();
    let waiting = open.iter().filter(|run| run.status == "waiting").count();
    let stopped = cluster.are_responses_stopped().await.unwrap_or(false);
    let headline = match (open.len(), waiting) {
        _ if stopped => "All responses are stopped".to_owned(),
        (0, _) => NONE_ACTIVE.to_owned(),
        (open, 0) => format!("{} in progress", plural(open as u64, "response", "responses")),
        (_, waiting) => {
            format!("{} approval", plural(waiting as u64, "response awaits", "responses await"))
        }
    };
    let list = list(request, runs.as_ref().err(), &details, &older);
    PageContent::single_column("Responses", head(request, &headline), vec![list])
}

fn head(request: &PageRequest, headline: &str) -> Markup {
    let can_write = request.can_write(Resource::Approvals);
    html! {
        div.head #head {
            div {
                h1 { (headline) }
                p.lede { "Playbook runs for findings. "
                    a href="/playbooks" { "All playbooks" } }
            }
            details { summary { "Stop all responses" }
                form.stack method="post" action="/do/respond" {
                    input type="hidden" name="back" value="/responses";
                    p { "No further actions run on any node. Completed actions stay until undone." }
                    div.acts {
                        button.btn.bad name="act" value="stop-all" disabled[!can_write] {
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

fn list(
    request: &PageRequest,
    error: Option<&String>,
    details: &[RunDetail],
    older: &[&RunSummary],
) -> Markup {
    html! {
        section.panel #runs aria-labelledby="runs-title" {
            header { h2 #runs-title { "Runs" } }
            @if let Some(error) = error { (error_state(Some(error))) }
            @else if details.is_empty() && !request.param("run").is_empty() {
                (empty_state("act", "", "Run not found", &html! {
                    a href="/responses" { "All runs" } })) }
            @else if details.is_empty() { (empty_state("act", "", "No runs yet", &html! {
                "Open a finding to see recommended playbooks." })) }
            @else { div.body.stack {
                @for run in details { (run_details(request, run)) }
                @for run in older { p { (title(run)) } }
            } }
        }
    }
}

fn link(run: &str) -> String {
    format!("/responses?run={run}")
}

fn title(run: &RunSummary) -> Markup {
    html! {
        a href=(link(&run.id)) { b { (visible(&run.playbook)) } }
        @if let Some(finding) = &run.finding {
            " for " a href={ "/threats/" (finding) } { (visible(&run.entity)) }
        }
        " " span.soft { (run.status) " · " (run.started) " · " (visible(&run.by)) }
    }
}

fn run_details(request: &PageRequest, run: &RunDetail) -> Markup {
    let is_open = is_open(&run.summary);
    html! {
        details id={ "run-" (run.summary.id) }
            open[is_open || request.param("run") == run.summary.id] {
            summary { (title(&run.summary)) }
            @if !is_open && !run.summary.detail.is_empty() { p { (visible(&run.summary.detail)) } }
            @for question in &run.questions { (prompt_form(request, &run.summary.id, question)) }
            (graph(&run.graph))
            @if !run.effects.is_empty() { ul { @for effect in &run.effects { li {
                (visible(&effect.description))
                @if let Some(until) = &effect.until { " until " (until) }
            } } } }
            form.acts method="post" action="/do/respond" {
                input type="hidden" name="back" value="/responses";
                input type="hidden" name="run" value=(run.summary.id);
                button.btn name="act" value="undo"
                    disabled[!request.can_write(Resource::Approvals)] {
                    @if is_open { "Stop and undo" } @else { "Undo" }
                }
            }
        }
    }
}

fn prompt_form(request: &PageRequest, run: &str, question: &RunQuestion) -> Markup {
    let name = |choice: &AnswerKind| match choice {
        AnswerKind::Approve => "Approve",
        AnswerKind::Reject => "Reject",
        AnswerKind::Done => "Mark as done",
        AnswerKind::Again => "Retry",
    };
    html! {
        form.stack method="post" action="/do/respond" {
            input type="hidden" name="back" value=(link(run));
            input type="hidden" name="run" value=(run);
            input type="hidden" name="question" value=(question.key);
            p { b { (visible(&question.text)) } " " span.soft { "until " (question.deadline) } }
            @if !question.plan.is_empty() {
                ul { @for step in &question.plan { li { (visible(step)) } } }
            }
            (reason_field("known scanner"))
            div.acts { @for (at, choice) in question.answers.iter().enumerate() {
                button.btn.main[at == 0] name="act" value=(choice.name())
                    disabled[!request.can_write(Resource::Approvals)] { (name(choice)) }
            } }
        }
    }
}

/// Renders the playbooks recommended for a finding, below the earlier `runs` for its entity.
pub fn proposals(
    request: &PageRequest,
    finding: &str,
    all: &[PlaybookProposal],
    runs: &[RunSummary],
) -> Markup {
    let can_write = request.can_write(Resource::Approvals);
    let (fits, others): (Vec<&PlaybookProposal>, Vec<&PlaybookProposal>) =
        all.iter().partition(|proposal| proposal.is_eligible);
    html! {
        section.panel #respond aria-labelledby="respond-title" {
            header { h2 #respond-title { "Respond" } }
            div.body.stack {
                @for run in runs.iter().take(MAX_DETAILED_RUNS) { p { (title(run)) } }
                @if fits.is_empty() { p.soft { "No active playbook applies. "
                    a href="/playbooks" { "Playbooks" } } }
                @for (at, proposal) in fits.iter().enumerate() {
                    details open[at == 0] {
                        summary { b { (visible(&proposal.playbook)) } " "
                            span.soft { (visible(&proposal.rationale)) } }
                        @if !proposal.description.is_empty() {
                            p { (visible(&proposal.description)) }
                        }
                        ul { @for step in &proposal.plan.steps { li { (visible(step)) } } }
                        @if let Some(minutes) = proposal.minutes { p.soft {
                            "Takes about " (plural(minutes as u64, "minute", "minutes"))
                            ". You can undo it under Responses." } }
                        form.acts method="post" action="/do/respond" {
                            input type="hidden" name="back" value="/responses";
                            input type="hidden" name="finding" value=(finding);
                            input type="hidden" name="playbook" value=(proposal.playbook);
                            button.btn.main[at == 0] name="act" value="run" disabled[!can_write] {
                                "Run" }
                        }
                    }
                }
                @if !others.is_empty() { details { summary { "Not applicable" }
                    ul { @for proposal in others { li { (visible(&proposal.playbook)) ": "
                        (visible(proposal.plan.problems.first().unwrap_or(&proposal.rationale)))
                    } } }
                } }
            }
        }
    }
}
