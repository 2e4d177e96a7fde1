//! `watchfire respond`: starts playbook runs, and approves, rejects or undoes their actions.
//!
//! Starting, answering and stopping a run pass `""` as the acting user, because the node takes an
//! operator's name from the certificate.
//!
//! A run that needs a person, such as for an approval, waits on a question. A decision is a
//! recorded answer. An effect is a change that a run has made elsewhere, such as a blocked address.

pub(super) mod checks;
mod outcome;
mod progress;
mod run_text;

use crate::options::{IncompleteArgs, TimeUnit};
use crate::prompt::{ClusterArgs, emit};
use admin::{ClusterClient, CommitOutcome};
use anyhow::{Context, Result, ensure};
use checks::Checks;
use clap::{Args, Subcommand};
use formatting::visible;
use response_service::message::{
    AnswerKind, AnswerRequest, PlaybookPlan, PlaybookProposal, QueuedResponse, StartRunRequest,
};
use run_text::{format_run, format_run_details};
use serde_json::json;
use std::fmt::Write as _;
use std::path::PathBuf;
use std::process::ExitCode;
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
Waits up to five seconds for the result. A run that takes longer, or that waits for an approval,
continues in the background: do not start it again, but follow it with `watchfire respond show RUN`.

Exit codes: 0 succeeded, 1 failed, 5 pending.";

const SETUP_HELP: &str = "\
Exit codes: 0 saved and checked, 1 not saved, 5 saved, but an integration is not ready.";

const STOPPED_NOTICE: &str =
    "all responses are stopped; resume them with `watchfire respond resume`";

pub(super) const EXAMPLE: &str = include_str!("../../content/playbooks/response.toml");

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum RespondCommand {
    /// Configure response integrations and guardrails for all nodes
    #[command(after_help = SETUP_HELP)]
    Setup(SetupArgs),
    /// Check the credentials and rights of the integrations, without changing anything
    Check {
        #[command(flatten)]
        incomplete: IncompleteArgs,
        #[command(flatten)]
        common: ClusterArgs,
    },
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
        #[arg(long = "analyst-time", value_name = "DURATION")]
        #[arg(default_value = "8h", value_parser = TimeUnit::HOURS.fractional())]
        hours: f64,
        #[command(flatten)]
        common: ClusterArgs,
    },
    /// Print a playbook's planned actions without running them
    Plan(RunArgs),
    /// Run a playbook
    #[command(after_help = RUN_HELP)]
    Run {
        #[command(flatten)]
        args: RunArgs,
        #[command(flatten)]
        incomplete: IncompleteArgs,
    },
    /// List runs, newest first
    List(ClusterArgs),
    /// Show a run's steps, effects and pending questions
    Show(RunIdArgs),
    /// Approve a run's pending action
    #[command(after_help = RUN_HELP)]
    Approve(ProceedArgs),
    /// Reject a run's pending action
    Reject(ReplyArgs),
    /// Mark a manual step as completed
    Done(ReplyArgs),
    /// Retry an action whose outcome is unknown
    #[command(after_help = RUN_HELP)]
    Again(ProceedArgs),
    /// Stop a run and undo its actions; also works on finished runs
    #[command(after_help = RUN_HELP)]
    Undo {
        #[command(flatten)]
        args: RunIdArgs,
        #[command(flatten)]
        incomplete: IncompleteArgs,
    },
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
    /// Remove the cluster's integrations that the file lacks, such as one from the console
    #[arg(long)]
    replace: bool,
    #[command(flatten)]
    incomplete: IncompleteArgs,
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

/// The options of an answer that lets a run take an action.
#[derive(Args)]
pub struct ProceedArgs {
    #[command(flatten)]
    reply: ReplyArgs,
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

/// Parses `address=192.0.2.7` or `__address__=192.0.2.7` into a CACAO variable name and a value.
pub fn parse_variable(text: &str) -> Result<(String, String), String> {
    let (name, value) = text.split_once('=').ok_or("expected NAME=VALUE")?;
    let name = if name.starts_with("__") { name.to_owned() } else { format!("__{name}__") };
    Ok((name, value.to_owned()))
}

pub async fn run(command: &RespondCommand) -> Result<ExitCode> {
    match command {
        RespondCommand::Setup(args) => return setup(args).await,
        RespondCommand::Check { incomplete, common } => {
            return checks::check(common, *incomplete).await;
        }
        RespondCommand::Run { args, incomplete } => {
            return outcome::start(start_request(args), &args.common, *incomplete).await;
        }
        RespondCommand::Undo { args, incomplete } => {
            return outcome::undo(&args.run, &args.common, *incomplete).await;
        }
        RespondCommand::Approve(args) => return proceed(args, AnswerKind::Approve).await,
        RespondCommand::Again(args) => return proceed(args, AnswerKind::Again).await,
        RespondCommand::Reject(args) => send_reply(args, AnswerKind::Reject).await?,
        RespondCommand::Done(args) => send_reply(args, AnswerKind::Done).await?,
        RespondCommand::Propose { finding, common } => propose(finding, common).await?,
        RespondCommand::Queue { hours, common } => queue(*hours, common).await?,
        RespondCommand::Plan(args) => plan(args).await?,
        RespondCommand::List(common) => list(common).await?,
        RespondCommand::Show(args) => {
            let run = args.common.open()?.get_run(&args.run).await?;
            emit(args.common.output, &json!(run), || format_run_details(&run))?;
        }
        RespondCommand::StopAll(common) => set_stopped(common, true).await?,
        RespondCommand::Resume(common) => set_stopped(common, false).await?,
    }
    Ok(ExitCode::SUCCESS)
}

async fn setup(args: &SetupArgs) -> Result<ExitCode> {
    let Some(file) = args.file.as_ref().filter(|_| !args.example) else {
        print!("{EXAMPLE}");
        return Ok(ExitCode::SUCCESS);
    };
    let name = || file.display().to_string();
    let text = std::fs::read(file).with_context(name)?;
    let cluster = args.common.open()?;
    if !args.replace {
        check_keeps_integrations(&cluster, &text).await.with_context(name)?;
    }
    cluster.configure_responses(&text).await.with_context(name)?;

    let checks = Checks::run(&cluster, SETUP_WAIT).await;
    let checks = checks.unwrap_or_else(|error| Checks::not_run(&error));
    emit(args.common.output, &json!({ "set": file, "problems": checks.problems }), || {
        let saved = "response configuration saved for all nodes".to_owned();
        [vec![saved], checks.lines()].concat().join("\n")
    })?;
    Ok(args.incomplete.exit_code(checks.problems.is_empty()))
}

/// Fails if the cluster has an integration that the configuration in `text` lacks. Its credentials
/// cannot be read back, and its actions could no longer be undone.
async fn check_keeps_integrations(cluster: &ClusterClient, text: &[u8]) -> Result<()> {
    // The node refuses a file with a syntax error, in words that quote no secret.
    let Ok(config) = toml::from_slice::<toml::Table>(text) else { return Ok(()) };
    let kept = config.get("site").and_then(|site| site.get("actuators"));

    let current = cluster.integration_names(SETUP_WAIT).await;
    let current =
        current.context("cannot list the current integrations; retry, or pass --replace")?;
    let removed: Vec<String> = current
        .iter()
        .filter(|name| kept.is_none_or(|kept| kept.get(name.as_str()).is_none()))
        .map(|name| visible(name))
        .collect();
    ensure!(
        removed.is_empty(),
        "it lacks integrations that the cluster has: {}; add them to the file, or pass --replace \
         to remove them",
        removed.join(", ")
    );
    Ok(())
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

fn answer_request(args: &ReplyArgs, answer: AnswerKind) -> AnswerRequest {
    AnswerRequest {
        question: args.question.clone(),
        answer,
        reason: args.reason.clone(),
        values: args.values.iter().cloned().collect(),
    }
}

async fn proceed(args: &ProceedArgs, answer: AnswerKind) -> Result<ExitCode> {
    let ProceedArgs { reply, incomplete } = args;
    outcome::proceed(&reply.run, answer_request(reply, answer), &reply.common, *incomplete).await
}

async fn send_reply(args: &ReplyArgs, answer: AnswerKind) -> Result<()> {
    args.common.open()?.answer_run(&args.run, answer_request(args, answer), "").await?;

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
