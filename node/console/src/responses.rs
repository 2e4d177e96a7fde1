//! The responses page: playbook runs with their pending approvals and actions, and recommendations
//! for a finding.

use super::cluster::reason;
use super::graph::graph;
use super::look::{empty, failed};
use super::{Ask, Part, Sheet};
use crate::Console;
use futures_util::future::join_all;
use maud::{Markup, html};
use regions::roles::Resource;
use respond::message::{Asked, Brief, Detail, Proposal, Word};
use text::{plural, visible};

/// The number of runs shown with their steps: active ones first, then the latest finished.
const SHOWN: usize = 20;

pub async fn page(api: &Console, ask: &Ask) -> Sheet {
    let cluster = api.findings().cluster();
    let runs = match cluster {
        Some(cluster) => cluster.runs().await.map_err(|error| error.to_string()),
        None => Err("a single run of `detect` runs no playbooks".to_owned()),
    };
    let (mut open, mut over) = (Vec::new(), Vec::new());
    for run in runs.iter().flatten() {
        let is_open = matches!(&*run.status, "waiting" | "running");
        if is_open { open.push(run) } else { over.push(run) }
    }
    // The URL may select a single run.
    let named = ask.field("run");
    let all = open.iter().chain(&over).filter(|run| named.is_empty() || run.id == named);
    let older: Vec<&Brief> = all.clone().skip(SHOWN).copied().collect();
    let details = match cluster {
        Some(cluster) => join_all(all.take(SHOWN).map(|run| cluster.run_of(&run.id))).await,
        None => Vec::new(),
    };
    let details: Vec<Detail> = details.into_iter().flatten().collect();
    let waiting = open.iter().filter(|run| run.status == "waiting").count();
    let stopped = match cluster {
        Some(cluster) => cluster.are_responses_stopped().await.unwrap_or(false),
        None => false,
    };
    let headline = match (open.len(), waiting) {
        _ if stopped => "All responses are stopped".to_owned(),
        (0, _) => "No response is under way".to_owned(),
        (open, 0) => format!("{} under way", plural(open as u64, "response", "responses")),
        (_, waiting) => {
            format!("{} for you", plural(waiting as u64, "response waits", "responses wait"))
        }
    };
    Sheet {
        title: "Responses".into(),
        class: "whole",
        head: head(ask, &headline).into(),
        left: vec![list(ask, runs.as_ref().err(), &details, &older).into()],
        right: Vec::new(),
    }
}

fn head(ask: &Ask, headline: &str) -> Markup {
    let may = ask.may(Resource::Approvals);
    html! {
        div.head #head {
            div {
                h1 { (headline) }
                p.lede { "Playbooks that were run for findings. "
                    a href="/playbooks" { "All playbooks" } }
            }
            details { summary { "Stop all responses" }
                form.stack method="post" action="/do/respond" {
                    input type="hidden" name="back" value="/responses";
                    p { "Nothing more is done on any node. What was done stays until you undo it." }
                    div.acts {
                        button.btn.bad name="act" value="stop-all" disabled[!may] { "Stop all" }
                        button.btn name="act" value="resume" disabled[!may] { "Let them go on" }
                    }
                }
            }
        }
    }
}

fn list(ask: &Ask, error: Option<&String>, details: &[Detail], older: &[&Brief]) -> Markup {
    html! {
        section.panel #runs aria-labelledby="runs-title" {
            header { h2 #runs-title { "Runs" } }
            @if let Some(error) = error { (failed(Some(error))) }
            @else if details.is_empty() && !ask.field("run").is_empty() {
                (empty("act", "", "This run is not known", &html! {
                    a href="/responses" { "All runs" } })) }
            @else if details.is_empty() { (empty("act", "", "Nothing was run yet", &html! {
                "Open a finding: it says which playbook fits." })) }
            @else { div.body.stack {
                @for run in details { (one(ask, run)) }
                @for run in older { p { (title(run)) } }
            } }
        }
    }
}

/// Returns the URL of one run.
fn link(run: &str) -> String {
    format!("/responses?run={run}")
}

fn title(run: &Brief) -> Markup {
    html! {
        a href=(link(&run.id)) { b { (visible(&run.playbook)) } }
        @if let Some(finding) = &run.finding {
            " for " a href={ "/threats/" (finding) } { (visible(&run.entity)) }
        }
        " " span.soft { (run.status) " · " (run.begun) " · " (visible(&run.by)) }
    }
}

fn one(ask: &Ask, run: &Detail) -> Markup {
    let is_open = matches!(&*run.brief.status, "waiting" | "running");
    html! {
        details id={ "run-" (run.brief.id) } open[is_open || ask.field("run") == run.brief.id] {
            summary { (title(&run.brief)) }
            @if !is_open && !run.brief.says.is_empty() { p { (visible(&run.brief.says)) } }
            @for question in &run.questions { (asked(ask, &run.brief.id, question)) }
            (graph(&run.graph))
            @if !run.effects.is_empty() { ul { @for did in &run.effects { li {
                (visible(&did.says)) @if let Some(until) = &did.until { " until " (until) }
            } } } }
            form.acts method="post" action="/do/respond" {
                input type="hidden" name="back" value="/responses";
                input type="hidden" name="run" value=(run.brief.id);
                button.btn name="act" value="undo" disabled[!ask.may(Resource::Approvals)] {
                    @if is_open { "Stop and undo" } @else { "Undo" }
                }
            }
        }
    }
}

fn asked(ask: &Ask, run: &str, question: &Asked) -> Markup {
    let name = |word: &Word| match word {
        Word::Approve => "Approve",
        Word::Reject => "Reject",
        Word::Done => "It is done",
        Word::Again => "Try again",
    };
    html! {
        form.stack method="post" action="/do/respond" {
            input type="hidden" name="back" value=(link(run));
            input type="hidden" name="run" value=(run);
            input type="hidden" name="question" value=(question.key);
            p { b { (visible(&question.says)) } " " span.soft { "until " (question.deadline) } }
            @if !question.plan.is_empty() {
                ul { @for step in &question.plan { li { (visible(step)) } } }
            }
            (reason("a known scanner"))
            div.acts { @for (at, word) in question.answers.iter().enumerate() {
                button.btn.main[at == 0] name="act" value=(word.name())
                    disabled[!ask.may(Resource::Approvals)] { (name(word)) }
            } }
        }
    }
}

/// Renders the playbooks recommended for a finding, below the earlier `runs` for its entity.
pub fn proposals(ask: &Ask, finding: &str, all: &[Proposal], runs: &[Brief]) -> Part {
    let may = ask.may(Resource::Approvals);
    let (fits, others): (Vec<&Proposal>, Vec<&Proposal>) = all.iter().partition(|one| one.fits);
    html! {
        section.panel #respond aria-labelledby="respond-title" {
            header { h2 #respond-title { "Respond" } }
            div.body.stack {
                @for run in runs.iter().take(SHOWN) { p { (title(run)) } }
                @if fits.is_empty() { p.soft { "No active playbook fits. "
                    a href="/playbooks" { "Playbooks" } } }
                @for (at, one) in fits.iter().enumerate() {
                    details open[at == 0] {
                        summary { b { (visible(&one.playbook)) } " "
                            span.soft { (visible(&one.why)) } }
                        @if !one.says.is_empty() { p { (visible(&one.says)) } }
                        ul { @for step in &one.plan.steps { li { (visible(step)) } } }
                        @if let Some(minutes) = one.minutes { p.soft {
                            "Takes about " (plural(minutes as u64, "minute", "minutes"))
                            ". Undo it under Responses." } }
                        form.acts method="post" action="/do/respond" {
                            input type="hidden" name="back" value="/responses";
                            input type="hidden" name="finding" value=(finding);
                            input type="hidden" name="playbook" value=(one.playbook);
                            button.btn.main[at == 0] name="act" value="run" disabled[!may] {
                                "Run it" }
                        }
                    }
                }
                @if !others.is_empty() { details { summary { "Not for this finding" }
                    ul { @for one in others { li { (visible(&one.playbook)) ": "
                        (visible(one.plan.problems.first().unwrap_or(&one.why))) } } }
                } }
            }
        }
    }
    .into()
}
