//! Describes a run, which is one execution of a playbook, for the `respond` commands.

use super::progress::is_delayed;
use formatting::visible;
use response_service::message::{RunDetail, RunState, RunStep, RunSummary, StepState, UndoStatus};
use std::fmt::Write as _;

pub fn format_run(run: &RunSummary) -> String {
    let about = if run.entity.is_empty() { "" } else { " for " };
    let RunSummary { id, started, .. } = run;
    let is_undone = run.undo.as_ref().is_some_and(|undo| undo.status == UndoStatus::Undone);
    let status = if is_undone { "undone" } else { run.status.name() };
    let playbook = visible(&run.playbook);
    let entity = visible(&run.entity);
    let mut text = format!("{id}  {started}  {status:9} {playbook}{about}{entity}");
    if let Some(region) = &run.detached_region {
        _ = write!(text, " in detached region {}", visible(region));
    }

    // The line ends with the state of an undo, unless the run is waiting for an answer. Otherwise
    // it ends with the run's detail or, if there is none, with the last decision.
    let outcome = match (&run.undo, &run.last_decision) {
        (Some(undo), _) if run.status != RunState::Waiting => undo.to_string(),
        (_, Some(decision)) if run.detail.is_empty() => decision.to_string(),
        _ => run.detail.clone(),
    };
    if !outcome.is_empty() {
        _ = write!(text, ": {}", visible(&outcome));
    }
    text
}

pub fn format_run_details(run: &RunDetail) -> String {
    let mut text = format_run(&run.summary);
    _ = write!(text, "\nstarted by {}", visible(&run.summary.by));
    for decision in &run.decisions {
        _ = write!(text, "\n{} at {}", visible(&decision.to_string()), decision.at);
        if !decision.reason.is_empty() {
            _ = write!(text, ": {}", visible(&decision.reason));
        }
    }
    if let Some(undo) = &run.summary.undo {
        let at = undo.at.as_ref().map_or_else(String::new, |at| format!(" at {at}"));
        _ = write!(text, "\n{}{at}", visible(&undo.to_string()));
    }

    text += &format_steps(&run.steps);
    text += &format_effects(run);
    text += &format_questions(run);
    if let Some(link) = &run.link {
        _ = write!(text, "\n{}", visible(link));
    }
    text
}

/// Formats the state that a new run has reached, with the commands that the user may need next.
pub fn format_outcome(run: &RunDetail) -> String {
    let RunSummary { id, status, detail, can_undo, .. } = &run.summary;
    let mut text = match status {
        RunState::Succeeded => "the run succeeded".to_owned(),
        RunState::Failed => format!("the run failed: {}", visible(detail)),
        RunState::Waiting => "the run is waiting for an answer".to_owned(),
        RunState::Running if is_delayed(&run.steps) => {
            "the run continues after a delay that its playbook sets".to_owned()
        }
        RunState::Running => "the run has not finished, and continues in the background".to_owned(),
        RunState::Stopped | RunState::Other(_) => format_run(&run.summary),
    };
    text += &format_effects(run);
    text += &format_questions(run);

    if *status != RunState::Succeeded {
        _ = write!(text, "\ndetails: watchfire respond show {id}");
    }
    if *can_undo {
        let is_active = matches!(status, RunState::Running | RunState::Waiting);
        let verb = if is_active { "stop and undo" } else { "undo" };
        _ = write!(text, "\nto {verb}: watchfire respond undo {id}");
    }
    text
}

/// Formats the state that the undo of a run has reached.
pub fn format_undo(run: &RunDetail) -> String {
    let RunSummary { id, undo, can_undo, has_remaining_effects, .. } = &run.summary;
    let status = undo.as_ref().map(|undo| &undo.status);
    let headline = match status {
        Some(UndoStatus::Undone) => "the run's actions were undone",
        Some(UndoStatus::Incomplete) => "some actions could not be undone",
        Some(UndoStatus::Cancelled) if *has_remaining_effects => {
            "the run was stopped, but its actions cannot be undone"
        }
        Some(UndoStatus::Cancelled) => "the run was stopped",
        None if !can_undo => "the run has nothing to undo",
        Some(UndoStatus::InProgress) | None => "the undo has not finished yet",
    };

    let mut text = headline.to_owned();
    if status == Some(&UndoStatus::Incomplete) {
        for step in run.steps.iter().filter(|step| step.status == StepState::Failed) {
            _ = write!(text, "\n  {}: {}", visible(&step.name), visible(&step.result));
        }
    }
    text += &format_effects(run);
    text += &format_questions(run);
    if status != Some(&UndoStatus::Undone) {
        _ = write!(text, "\ndetails: watchfire respond show {id}");
    }
    text
}

/// Lists the steps that have started, with branches indented, and then names the others.
fn format_steps(steps: &[RunStep]) -> String {
    let (started, not_run): (Vec<&RunStep>, Vec<&RunStep>) =
        steps.iter().filter(|step| !is_marker(step)).partition(|step| step.since.is_some());

    let mut text = String::new();
    if !started.is_empty() {
        text += "\nsteps:";
    }
    for step in started {
        let status = &step.status;
        let indent = "  ".repeat(step.depth);
        _ = write!(text, "\n  {status:8} {indent}{}", visible(&step.name));
        if !step.result.is_empty() {
            _ = write!(text, ": {}", visible(&step.result));
        }
    }

    if !not_run.is_empty() {
        let names: Vec<&str> = not_run.iter().map(|step| step.name.as_str()).collect();
        _ = write!(text, "\nsteps not run: {}", visible(&names.join("; ")));
    }
    text
}

/// Returns whether a step only marks the start or end of a playbook or branch, as CACAO requires.
/// Nodes report an unnamed step under its type.
fn is_marker(step: &RunStep) -> bool {
    matches!(step.name.as_str(), "start" | "end") && step.result.is_empty()
}

fn format_effects(run: &RunDetail) -> String {
    let mut text = String::new();
    for effect in &run.effects {
        let end = match (&effect.undone_at, &effect.until) {
            (Some(at), _) => format!(", undone at {at}"),
            (None, Some(at)) => format!(", until {at}"),
            (None, None) => String::new(),
        };
        _ = write!(text, "\neffect: {}{end}", visible(&effect.description));
    }
    text
}

/// Formats a run's pending questions, with the command for each possible answer.
fn format_questions(run: &RunDetail) -> String {
    let mut text = String::new();
    for question in &run.questions {
        _ = write!(text, "\n{}", visible(&question.text));
        for line in question.plan.iter().chain(&question.undo) {
            _ = write!(text, "\n  {}", visible(line));
        }

        _ = write!(text, "\n  Answer by {}:", question.deadline);
        let question_flag = match run.questions.len() {
            1 => String::new(),
            _ => format!(" --question {}", question.key),
        };
        for answer in &question.answers {
            let answer = answer.name();
            let id = &run.summary.id;
            _ = write!(text, "\n    watchfire respond {answer} {id}{question_flag}");
        }
    }
    text
}
