//! `watchfire respond`: starts playbook runs, and approves, rejects or undoes their actions.
//!
//! Starting, answering and stopping a run pass `""` as the acting user, because the node takes an
//! operator's name from the certificate.
//!
//! A run that needs a person, such as for an approval, waits on a question. A decision is a
//! recorded answer. An effect is a change that a run has made elsewhere, such as a blocked address.

pub(super) mod checks;
mod progress;
mod run_text;

use crate::options::TimeUnit;
use crate::prompt::{ClusterArgs, Output, emit, print, print_json};
use admin::CommitOutcome;
use anyhow::{Context, Result};
use checks::Checks;
use clap::{Args, Subcommand};
use formatting::visible;
use response_service::message::{
    AnswerKind, AnswerRequest, PlaybookPlan, PlaybookProposal, QueuedResponse, StartRunRequest,
};
use run_text::{format_outcome, format_run, format_run_details, format_undo};
use serde_json::json;
use std::fmt::Write as _;
use std::path::PathBuf;
use std::time::Duration;

/// The time for which `setup` waits for the checks of the integrations.
pub(super) const SETUP_WAIT: Duration = Duration::from_secs(15);

const AFTER_HELP: &str = "\
Integrations and guardrails are defined in a file that `setup` distributes to all nodes. No actions
run until then. `watchfire respond setup --example` prints a sample.

Examples:
  watchfire respond setup response.toml
  watchfire playbook sample block-address > block.json
  watchfire playbook publish block.json && watchfire playbook activate \"block address\" 1
  watchfire respond propose ID                            recommend playbooks for a finding
  watchfire respond queue --analyst-time 4h               order the responses for four hours
  watchfire respond plan \"block address\" --finding ID   preview the actions
  watchfire respond run \"block address\" --finding ID
  watchfire respond list                 list runs and pending approvals
  watchfire respond approve RUN          approve a waiting step (other answers: reject, done, again)
  watchfire respond undo RUN             stop a run and undo its actions
  watchfire respond stop-all             stop all responses until `resume`";

const RUN_HELP: &str = "\
Waits up to five seconds for the result, except with `--output json`. The exit code is 0 once the
run has started, even if it then fails.";

const STOPPED_NOTICE: &str =
    "all responses are stopped; resume them with `watchfire respond resume`";

pub(super) const EXAMPLE: &str = include_str!("../../content/playbooks/response.toml");

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum RespondCommand {
    /// Configure response integrations and guardrails for all nodes
    Setup(SetupArgs),
    /// Check the credentials and rights of the integrations, without changing anything
    Check(ClusterArgs),
    /// Recommend playbooks for a finding, or for each party of an incident, with reasons
    Propose {
        /// Finding or incident ID
        finding: String,
        #[command(flatten)]
        common: ClusterArgs,
    },
    /// Order the proposed responses to all open findings for the available analyst hours
    Queue {
        /// Working time that the analysts have available
        #[arg(long = "analyst-time", alias = "hours", value_name = "DURATION")]
        #[arg(default_value = "8h", value_parser = TimeUnit::HOURS.fractional())]
        hours: f64,
        #[command(flatten)]
        common: ClusterArgs,
    },
    /// Print a playbook's planned actions without running them
    Plan(RunArgs),
    /// Run a playbook
    #[command(after_help = RUN_HELP)]
    Run(RunArgs),
    /// List runs, newest first
    List(ClusterArgs),
    /// Show a run's steps, effects and pending questions
    Show(RunIdArgs),
    /// Approve a run's pending action
    Approve(ReplyArgs),
    /// Reject a run's pending action
    Reject(ReplyArgs),
    /// Mark a manual step as completed
    Done(ReplyArgs),
    /// Retry an action whose outcome is unknown
    Again(ReplyArgs),
    /// Stop a run and undo its actions; also works on finished runs
    Undo(RunIdArgs),
    /// Stop all responses
    StopAll(ClusterArgs),
    /// Resume responses after stop-all
    Resume(ClusterArgs),
}

#[derive(Args)]
pub struct SetupArgs {
    /// Configuration file in TOML
    #[arg(required_unless_present = "example")]
    file: Option<PathBuf>,
    /// Print a sample configuration
    #[arg(long)]
    example: bool,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct RunArgs {
    /// Name of the playbook; its active version is run
    playbook: String,
    /// Finding to respond to. It supplies __address__, __host__, __account__, __principal__,
    /// __target__, __finding__, __class__ and __severity__ to a playbook that declares them as
    /// external
    #[arg(long, value_name = "ID")]
    finding: Option<String>,
    /// Value of a variable that the playbook declares as external (repeatable)
    #[arg(long = "set", value_name = "NAME=VALUE", value_parser = parse_variable)]
    values: Vec<(String, String)>,
    /// Require approval before each action
    #[arg(long)]
    approval: bool,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct RunIdArgs {
    /// Run ID
    run: String,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct ReplyArgs {
    /// Run ID
    run: String,
    /// Question to answer, if the run has several pending
    #[arg(long, value_name = "KEY")]
    question: Option<String>,
    /// Reason for the answer
    #[arg(long, default_value = "")]
    reason: String,
    /// Value that the question requires (repeatable)
    #[arg(long = "set", value_name = "NAME=VALUE", value_parser = parse_variable)]
    values: Vec<(String, String)>,
    #[command(flatten)]
    common: ClusterArgs,
}

/// Parses `address=192.0.2.7` or `__address__=192.0.2.7` into a CACAO variable name and a value.
pub fn parse_variable(text: &str) -> Result<(String, String), String> {
    let (name, value) = text.split_once('=').ok_or("expected NAME=VALUE")?;
    let name = if name.starts_with("__") { name.to_owned() } else { format!("__{name}__") };
    Ok((name, value.to_owned()))
}

pub async fn run(command: &RespondCommand) -> Result<()> {
    match command {
        RespondCommand::Setup(args) => setup(args).await,
        RespondCommand::Check(common) => checks::check(common).await,
        RespondCommand::Propose { finding, common } => propose(finding, common).await,
        RespondCommand::Queue { hours, common } => queue(*hours, common).await,
        RespondCommand::Plan(args) => plan(args).await,
        RespondCommand::Run(args) => start(args).await,
        RespondCommand::List(common) => list(common).await,
        RespondCommand::Show(args) => {
            let run = args.common.open()?.get_run(&args.run).await?;
            emit(args.common.output, &json!(run), || format_run_details(&run))
        }
        RespondCommand::Approve(args) => send_reply(args, AnswerKind::Approve).await,
        RespondCommand::Reject(args) => send_reply(args, AnswerKind::Reject).await,
        RespondCommand::Done(args) => send_reply(args, AnswerKind::Done).await,
        RespondCommand::Again(args) => send_reply(args, AnswerKind::Again).await,
        RespondCommand::Undo(args) => undo(args).await,
        RespondCommand::StopAll(common) => set_stopped(common, true).await,
        RespondCommand::Resume(common) => set_stopped(common, false).await,
    }
}

async fn setup(args: &SetupArgs) -> Result<()> {
    let Some(file) = args.file.as_ref().filter(|_| !args.example) else {
        print!("{EXAMPLE}");
        return Ok(());
    };
    let name = || file.display().to_string();
    let text = std::fs::read(file).with_context(name)?;
    let cluster = args.common.open()?;
    // The console can add an integration that the file lacks.
    let before = cluster.integration_names().await.unwrap_or_default();
    cluster.configure_responses(&text).await.with_context(name)?;

    // The configuration is saved, so the command succeeds whatever becomes of the checks.
    let checks = Checks::run(&cluster, SETUP_WAIT).await.unwrap_or_else(|error| {
        eprintln!("warning: cannot check the integrations: {error}");
        Checks::default()
    });
    if let Ok(after) = cluster.integration_names().await {
        for removed in before.difference(&after) {
            eprintln!(
                "warning: removed the integration {}, which the file lacks",
                visible(removed)
            );
        }
    }
    emit(args.common.output, &json!({ "set": file, "problems": checks.problems }), || {
        let saved = "response configuration saved for all nodes".to_owned();
        [vec![saved], checks.lines()].concat().join("\n")
    })
}

fn start_request(args: &RunArgs) -> StartRunRequest {
    StartRunRequest {
        playbook: args.playbook.clone(),
        finding: args.finding.clone(),
        values: args.values.iter().cloned().collect(),
        approval: args.approval,
        ..StartRunRequest::default()
    }
}

async fn propose(finding: &str, common: &ClusterArgs) -> Result<()> {
    let all = common.open()?.proposals(finding).await?;
    emit(common.output, &json!({ "proposals": all }), || {
        if all.is_empty() {
            return "no active playbooks apply; see `watchfire playbook sample --help`".into();
        }

        // The proposals for one party are adjacent, and the best comes first.
        let mut best: Vec<_> = all.iter().filter(|proposal| proposal.is_eligible).collect();
        best.dedup_by(|later, earlier| later.party == earlier.party);
        let commands: Vec<_> = best.iter().map(|best| format_next_command(best, finding)).collect();
        all.iter().map(format_proposal).collect::<String>() + &commands.join("\n")
    })
}

/// Formats the command that runs a proposal for the finding or incident `id`.
fn format_next_command(proposal: &PlaybookProposal, id: &str) -> String {
    let finding = if id.starts_with("inc-") { &proposal.finding } else { id };
    let mut text =
        format!("next: watchfire respond run {:?} --finding {finding}", proposal.playbook);
    for (name, value) in &proposal.values {
        // Names come from logs, and must stay text when the command is pasted.
        let quoted = visible(value).replace('\'', r"'\''");
        let bare = name.strip_prefix("__").and_then(|rest| rest.strip_suffix("__"));
        let name = bare.filter(|bare| !bare.starts_with("__")).unwrap_or(name);
        _ = write!(text, " --set {name}='{quoted}'");
    }
    text
}

fn format_proposal(proposal: &PlaybookProposal) -> String {
    let minutes =
        proposal.minutes.map(|count| formatting::plural(count as u64, "minute", "minutes"));
    let duration = minutes.map_or_else(String::new, |minutes| format!(", {minutes}"));
    let mark = if proposal.is_eligible { "" } else { "not applicable: " };
    let name = visible(&proposal.playbook);
    let reason = visible(&proposal.rationale);
    let party = proposal.party.as_ref().map_or_else(String::new, |party| {
        format!(" for {} {} ({})", party.kind, visible(&party.name), party.role)
    });
    format!("{name}{party}: {mark}{reason}{duration}\n{}", format_plan(&proposal.plan, "  "))
}

fn format_queued(response: &QueuedResponse) -> String {
    let QueuedResponse { finding, severity, hours, .. } = response;
    let entity = visible(&response.entity);
    let playbook = visible(&response.playbook);
    let success = 100.0 * response.success;
    format!("\n  {finding} {severity:8} {entity:24} {playbook} ({success:.0}%, {hours} h)")
}

async fn queue(hours: f64, common: &ClusterArgs) -> Result<()> {
    let queue = common.open()?.response_queue(hours).await?;
    emit(common.output, &json!(queue), || {
        let mut text =
            format!("scheduled, {:.2} of {hours} analyst hours:", queue.allocated_hours());
        text.extend(queue.scheduled.iter().map(format_queued));
        if !queue.deferred.is_empty() {
            text += "\ndeferred for lack of hours:";
            text.extend(queue.deferred.iter().map(format_queued));
        }

        for (count, label) in [
            (queue.without_playbook, "open findings without a suitable playbook"),
            (queue.omitted, "less urgent findings that were not considered"),
        ] {
            if count > 0 {
                _ = write!(text, "\n{label}: {count}");
            }
        }
        text
    })
}

async fn plan(args: &RunArgs) -> Result<()> {
    let plan = args.common.open()?.plan_run(start_request(args)).await?;
    emit(args.common.output, &json!(plan), || {
        let text = format_plan(&plan, "");
        if text.is_empty() { "no actions planned".into() } else { text.trim_end().to_owned() }
    })
}

async fn start(args: &RunArgs) -> Result<()> {
    let cluster = args.common.open()?;
    let id = cluster.start_run(start_request(args), "").await?;
    if args.common.output == Output::Json {
        return print_json(&json!({ "run": id }));
    }

    // The ID comes first, so that a user who interrupts the wait can still undo the run.
    print(&format!("run {id} started\n"))?;
    if cluster.are_responses_stopped().await.is_ok_and(|is_stopped| is_stopped) {
        return print(&format!("its actions are on hold, because {STOPPED_NOTICE}\n"));
    }

    let outcome = match progress::wait_until_idle(&cluster, &id).await {
        Ok(run) => format_outcome(&run),
        // The command still succeeds, or a script might start the playbook a second time.
        Err(error) => format_unknown_result(&id, &error),
    };
    print(&(outcome + "\n"))
}

async fn undo(args: &RunIdArgs) -> Result<()> {
    let cluster = args.common.open()?;
    cluster.stop_run(&args.run, "").await?;
    if args.common.output == Output::Json {
        return print_json(&json!({ "stopped": args.run }));
    }

    let outcome = match progress::wait_for_undo(&cluster, &args.run).await {
        Ok(run) => format_undo(&run),
        Err(error) => format_unknown_result(&args.run, &error),
    };
    print(&(outcome + "\n"))
}

fn format_unknown_result(id: &str, error: &anyhow::Error) -> String {
    format!(
        "cannot read the run's result: {}\ndetails: watchfire respond show {id}",
        visible(&error.to_string())
    )
}

async fn list(common: &ClusterArgs) -> Result<()> {
    let cluster = common.open()?;
    let all = cluster.runs().await?;
    let stopped = cluster.are_responses_stopped().await?;
    emit(common.output, &json!({ "runs": all, "stopped": stopped }), || {
        let mut text = String::new();
        if stopped {
            _ = writeln!(text, "{STOPPED_NOTICE}");
        }
        if all.is_empty() {
            text += "no playbook runs yet; see `watchfire respond --help`";
        }
        text + &all.iter().map(format_run).collect::<Vec<_>>().join("\n")
    })
}

pub fn format_plan(plan: &PlaybookPlan, indent: &str) -> String {
    let steps = plan.steps.iter().map(|step| format!("{indent}{}\n", visible(step)));
    let problems =
        plan.problems.iter().map(|reason| format!("{indent}not possible: {}\n", visible(reason)));
    steps.chain(problems).collect()
}

async fn send_reply(args: &ReplyArgs, answer: AnswerKind) -> Result<()> {
    let reply = AnswerRequest {
        question: args.question.clone(),
        answer,
        reason: args.reason.clone(),
        values: args.values.iter().cloned().collect(),
    };
    args.common.open()?.answer_run(&args.run, reply, "").await?;

    let run = &args.run;
    emit(args.common.output, &json!({ "answered": run }), || {
        format!("answer recorded; see: watchfire respond show {run}")
    })
}

async fn set_stopped(common: &ClusterArgs, stopped: bool) -> Result<()> {
    let cluster = common.open()?;
    let outcome =
        if stopped { cluster.stop_responses().await? } else { cluster.resume_responses().await? };
    emit(common.output, &json!({ "stopped": stopped }), || match (outcome, stopped) {
        (CommitOutcome::Unchanged, true) => "all responses are already stopped".into(),
        (CommitOutcome::Unchanged, false) => "responses are not stopped".into(),
        (_, true) => STOPPED_NOTICE.into(),
        (_, false) => "responses resumed".into(),
    })
}
