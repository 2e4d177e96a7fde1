//! The commands that make a run act: they wait for the result, and exit with a code that tells it.

use super::run_text::{format_outcome, format_undo};
use super::{STOPPED_NOTICE, progress};
use crate::exit;
use crate::options::IncompleteArgs;
use crate::prompt::{ClusterArgs, Output, emit};
use anyhow::Result;
use formatting::visible;
use response_service::message::{
    AnswerRequest, RunDetail, RunState, RunSummary, StartRunRequest, UndoStatus,
};
use serde_json::{Value, json};
use std::process::ExitCode;

/// The outcome of a command's request.
#[derive(Clone, Copy)]
enum Outcome {
    Succeeded,
    Failed,
    /// The run goes on, waits for a person, or cannot be read.
    Pending,
}

impl Outcome {
    fn of_run(run: &RunSummary) -> Self {
        match run.status {
            RunState::Succeeded => Self::Succeeded,
            RunState::Failed | RunState::Stopped => Self::Failed,
            RunState::Running | RunState::Waiting | RunState::Other(_) => Self::Pending,
        }
    }

    fn of_undo(run: &RunSummary) -> Self {
        match run.undo.as_ref().map(|undo| undo.status) {
            Some(UndoStatus::InProgress) => Self::Pending,
            None if run.can_undo => Self::Pending,
            _ if run.has_remaining_effects => Self::Failed,
            _ => Self::Succeeded,
        }
    }

    const fn name(self) -> &'static str {
        match self {
            Self::Succeeded => "succeeded",
            Self::Failed => "failed",
            Self::Pending => "pending",
        }
    }
}

/// The result of a command, as far as it is known.
struct Report {
    outcome: Outcome,
    text: String,
    run: Option<RunDetail>,
}

impl Report {
    fn of_run(run: RunDetail) -> Self {
        Self { outcome: Outcome::of_run(&run.summary), text: format_outcome(&run), run: Some(run) }
    }

    fn of_undo(run: RunDetail) -> Self {
        Self { outcome: Outcome::of_undo(&run.summary), text: format_undo(&run), run: Some(run) }
    }

    const fn pending(text: String) -> Self {
        Self { outcome: Outcome::Pending, text, run: None }
    }

    /// The request was accepted, so this is no failure, after which a script might repeat it.
    fn unreadable(id: &str, error: &anyhow::Error) -> Self {
        Self::pending(format!(
            "cannot read the run's result: {}\ndetails: watchfire respond show {id}",
            visible(&error.to_string())
        ))
    }

    /// Prints the report, in JSON as further keys of `value`, and returns the exit code.
    fn print(
        self,
        mut value: Value,
        output: Output,
        incomplete: IncompleteArgs,
    ) -> Result<ExitCode> {
        value["status"] = self.outcome.name().into();
        value["details"] = json!(self.run);
        emit(output, &value, || self.text)?;

        Ok(match self.outcome {
            Outcome::Succeeded => ExitCode::SUCCESS,
            Outcome::Failed => exit::FAILED.into(),
            Outcome::Pending => incomplete.exit_code(false),
        })
    }
}

pub async fn start(
    request: StartRunRequest,
    common: &ClusterArgs,
    incomplete: IncompleteArgs,
) -> Result<ExitCode> {
    let cluster = common.open()?;
    let id = cluster.start_run(request, "").await?;
    if common.output == Output::Text {
        // The ID comes first, so that a user who interrupts the wait can still undo the run.
        println!("run {id} started");
    }

    let report = if cluster.are_responses_stopped().await.is_ok_and(|is_stopped| is_stopped) {
        Report::pending(format!("its actions are on hold, because {STOPPED_NOTICE}"))
    } else {
        let run = progress::wait_until_idle(&cluster, &id).await;
        run.map_or_else(|error| Report::unreadable(&id, &error), Report::of_run)
    };
    report.print(json!({ "run": id }), common.output, incomplete)
}

pub async fn undo(id: &str, common: &ClusterArgs, incomplete: IncompleteArgs) -> Result<ExitCode> {
    let cluster = common.open()?;
    cluster.stop_run(id, "").await?;

    let run = progress::wait_for_undo(&cluster, id).await;
    let report = run.map_or_else(|error| Report::unreadable(id, &error), Report::of_undo);
    report.print(json!({ "stopped": id }), common.output, incomplete)
}

/// Sends an answer that lets a run, or its undo, take an action.
pub async fn proceed(
    id: &str,
    answer: AnswerRequest,
    common: &ClusterArgs,
    incomplete: IncompleteArgs,
) -> Result<ExitCode> {
    let cluster = common.open()?;
    let before = cluster.get_run(id).await?;
    cluster.answer_run(id, answer, "").await?;

    let report = match progress::wait_after_answer(&cluster, &before).await {
        Ok(run) if before.summary.undo.is_some() => Report::of_undo(run),
        Ok(run) => Report::of_run(run),
        Err(error) => Report::unreadable(id, &error),
    };
    report.print(json!({ "answered": id }), common.output, incomplete)
}
