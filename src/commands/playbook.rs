//! `watchfire playbook`: manages the versioned response playbooks of a cluster.

use crate::commands::respond::{format_plan, parse_variable};
use crate::options::parse_time;
use crate::paths;
use crate::prompt::{ClusterArgs, Output, OutputArgs, emit, emit_field, print_json};
use admin::{CommitOutcome, Error};
use anyhow::{Context, Result, bail};
use clap::{Args, Subcommand, ValueEnum};
use formatting::{plural, visible};
use response::check::ProblemLevel;
use response_service::message::{self, ReplayMatch};
use serde_json::json;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

const AFTER_HELP: &str = "\
A playbook is a CACAO 2.0 JSON document with the required fields type, spec_version, id, name,
created_by, created, modified, workflow and workflow_start. Versions are immutable, identified by
their hash and stored on every node. The control log records the active version. Run playbooks with
`watchfire respond`.

Examples:
  watchfire playbook sample block-address        print a sample playbook
  watchfire playbook check isolate-host.json     list problems by line
  watchfire playbook replay isolate-host.json    dry-run on the last 30 days of findings
  watchfire playbook publish isolate-host.json   publish a new version
  watchfire playbook activate \"isolate host\" 2
  watchfire playbook list";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum PlaybookCommand {
    /// Validate a playbook strictly and report problems by line
    Check(CheckArgs),
    /// Dry-run a playbook on past findings to show the matches and the planned actions
    Replay(ReplayArgs),
    /// Test whether one of two active playbooks has a significantly higher success rate
    Compare {
        /// Name of the first playbook
        a: String,
        /// Name of the second playbook
        b: String,
        #[command(flatten)]
        common: ClusterArgs,
    },
    /// Print a sample playbook
    Sample {
        /// Sample to print
        #[arg(value_enum)]
        name: SamplePlaybook,
    },
    /// Publish a new version of a playbook to all nodes
    Publish(PublishArgs),
    /// Make a version of a playbook the active one
    Activate(ActivateArgs),
    /// List playbooks with their versions
    List(ClusterArgs),
}

#[derive(Args)]
#[command(after_help = "Exit codes: 0 the playbook can be run, 1 it cannot.")]
pub struct CheckArgs {
    /// Playbook file in JSON
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Accept the nonstandard constructs of other tools, with warnings
    #[arg(long)]
    import: bool,
    #[command(flatten)]
    printed: OutputArgs,
}

#[derive(Args)]
pub struct ReplayArgs {
    /// A playbook file in JSON, or the name of an active playbook
    #[arg(value_name = "FILE|NAME")]
    playbook: String,
    /// Earliest findings: a date, a time or an age, rounded up to whole days before now
    #[arg(long, value_name = "TIME", default_value = "30d")]
    since: String,
    /// Value of a playbook's external variable that findings do not supply (repeatable)
    #[arg(long = "set", value_name = "NAME=VALUE", value_parser = parse_variable)]
    values: Vec<(String, String)>,
    #[command(flatten)]
    common: ClusterArgs,
}

/// The built-in sample playbooks.
#[derive(Clone, Copy, ValueEnum)]
pub enum SamplePlaybook {
    /// Block an address at the site's firewalls for one hour
    BlockAddress,
    /// Quarantine an EC2 instance until undone
    QuarantineInstance,
    /// Deny an address in an AWS network ACL until undone
    DenyInVpc,
    /// Limit the packet rate to the target of a flood for 30 minutes
    LimitRate,
    /// Disable an Entra ID or Okta account until undone, and revoke its sessions
    ContainAccount,
    /// Disable an Active Directory account until undone
    DisableAccount,
    /// Deny all access to an AWS IAM user or role until undone
    DenyInIam,
    /// Revoke the current sessions of an AWS IAM user or role
    RevokeIamSessions,
    /// Deactivate an AWS access key until undone
    DeactivateAccessKey,
    /// Lock a Linux account until undone
    LockAccount,
    /// End the sessions of a Linux account with a declared program
    EndSessions,
}

pub(super) const BLOCK_ADDRESS: &str = include_str!("../../content/playbooks/block-address.json");

impl SamplePlaybook {
    const fn text(self) -> &'static str {
        match self {
            Self::BlockAddress => BLOCK_ADDRESS,
            Self::QuarantineInstance => {
                include_str!("../../content/playbooks/quarantine-instance.json")
            }
            Self::DenyInVpc => include_str!("../../content/playbooks/deny-in-vpc.json"),
            Self::LimitRate => include_str!("../../content/playbooks/limit-rate.json"),
            Self::ContainAccount => admin::identity_service::CONTAIN_ACCOUNT,
            Self::DisableAccount => include_str!("../../content/playbooks/disable-account.json"),
            Self::DenyInIam => include_str!("../../content/playbooks/deny-in-iam.json"),
            Self::RevokeIamSessions => {
                include_str!("../../content/playbooks/revoke-iam-sessions.json")
            }
            Self::DeactivateAccessKey => {
                include_str!("../../content/playbooks/deactivate-access-key.json")
            }
            Self::LockAccount => include_str!("../../content/playbooks/lock-account.json"),
            Self::EndSessions => include_str!("../../content/playbooks/end-sessions.json"),
        }
    }
}

#[derive(Args)]
pub struct PublishArgs {
    /// Playbook file in JSON
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Print the plan without changing anything
    #[arg(long)]
    plan: bool,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct ActivateArgs {
    /// Name of the playbook
    name: String,
    /// Version to activate
    version: u64,
    /// Print the plan without changing anything
    #[arg(long)]
    plan: bool,
    #[command(flatten)]
    common: ClusterArgs,
}

pub async fn run(command: &PlaybookCommand) -> Result<ExitCode> {
    match command {
        PlaybookCommand::Check(args) => return check(args),
        PlaybookCommand::Sample { name } => print!("{}", name.text()),
        PlaybookCommand::Replay(args) => replay(args).await?,
        PlaybookCommand::Compare { a, b, common } => compare([a, b], common).await?,
        PlaybookCommand::Publish(args) => publish(args).await?,
        PlaybookCommand::Activate(args) => activate(args).await?,
        PlaybookCommand::List(common) => list(common).await?,
    }
    Ok(ExitCode::SUCCESS)
}

fn check(args: &CheckArgs) -> Result<ExitCode> {
    let file = args.file.display();
    let text = paths::read_text(&args.file)?;
    let report =
        if args.import { response::check::import(&text) } else { response::check::check(&text) };
    let can_run = report.playbook.is_some()
        && report.problems.iter().all(|problem| problem.level == ProblemLevel::Warning);

    let problems = report.problems.iter().map(|problem| {
        json!({
            "grade": grade_name(problem.level),
            "line": problem.line,
            "column": problem.column,
            "pointer": problem.pointer,
            "text": problem.text,
        })
    });
    let value = json!({ "canRun": can_run, "problems": problems.collect::<Vec<_>>() });
    emit(args.printed.output, &value, || {
        let lines = report.problems.iter().map(|problem| {
            let line = problem.line;
            let column = problem.column;
            let text = visible(&problem.text);
            format!("{file}:{line}:{column}: {}: {text}\n", grade_name(problem.level))
        });
        let end = if can_run { "the playbook can be run" } else { "the playbook cannot be run" };
        lines.collect::<String>() + end
    })?;
    Ok(crate::exit::success_if(can_run))
}

const fn grade_name(grade: ProblemLevel) -> &'static str {
    match grade {
        ProblemLevel::Warning => "warning",
        ProblemLevel::Unrunnable => "cannot be run",
        ProblemLevel::Error => "error",
    }
}

fn format_match(matched: &ReplayMatch) -> String {
    let ReplayMatch { time, finding, class, .. } = matched;
    let trigger = match &matched.incident {
        Some(incident) => format!(", automatic for {incident}"),
        None if matched.automatic => ", automatic".to_owned(),
        None => String::new(),
    };
    let label = if matched.false_positive { ", FALSE POSITIVE" } else { "" };
    let entity = visible(&matched.entity);
    let plan = format_plan(&matched.plan, "  ");
    format!("{time}  {finding}  {class} by {entity}{trigger}{label}\n{plan}")
}

async fn replay(args: &ReplayArgs) -> Result<()> {
    let playbook = args.playbook.clone();
    let now = admin::now();
    let age_secs = now.since(parse_time(&args.since, now)?).round();
    let days = (age_secs / api::limits::SECS_PER_DAY).ceil() as u32;

    // A missing `.json` file is reported as such, instead of being taken for a playbook's name.
    let is_file = Path::new(&playbook).is_file() || playbook.ends_with(".json");
    let document = is_file.then(|| paths::read_text(Path::new(&playbook))).transpose()?;
    let values = args.values.iter().cloned().collect();
    let replay = message::ReplayRequest { playbook, document, days: Some(days), values };
    let all = args.common.open()?.replay_playbook(replay).await?;

    emit(args.common.output, &json!(all), || {
        let mut text: String = all.latest.iter().map(format_match).collect();
        if all.matched > all.latest.len() as u64 {
            text += &format!("showing the latest {}\n", all.latest.len());
        }
        let findings = plural(all.findings, "finding", "findings");
        let period = plural(days.into(), "day", "days");
        format!(
            "{text}matched {} of {findings} in the last {period}, including {}. \
             No actions were run",
            all.matched,
            plural(all.false_positives, "labelled false positive", "labelled false positives")
        )
    })
}

/// Compares the success rates of two playbooks, each of which is one arm of an A/B test.
async fn compare(names: [&String; 2], common: &ClusterArgs) -> Result<()> {
    let arms = common.open()?.compare_playbooks(names.map(String::clone)).await?;
    emit(common.output, &json!({ "a": arms[0], "b": arms[1] }), || {
        let all = || names.iter().zip(arms);
        let lines = all().map(|(name, arm)| {
            format!("{name}: {} of {} runs succeeded\n", arm.succeeded, arm.runs)
        });
        let better = all().find(|(_, arm)| arm.better).map_or("neither", |(name, _)| name);
        format!("{}{better} succeeds significantly more often", lines.collect::<String>())
    })
}

async fn publish(args: &PublishArgs) -> Result<()> {
    let file = || args.file.display().to_string();
    let text = paths::read_text(&args.file)?;
    let cluster = args.common.open()?;
    let output = args.common.output;
    if args.plan {
        let plan = cluster.plan_playbook(text.as_bytes()).await.with_context(file)?;
        return emit_field(output, "plan", &plan);
    }

    let result = cluster.publish_playbook(text.as_bytes()).await.with_context(file)?;
    let name = &result.name;
    let version = result.version;
    let report = response::check::import(&text);
    let has_errors = report.problems.iter().any(|problem| problem.level != ProblemLevel::Warning);
    emit(output, &json!(result), || {
        let next = if has_errors {
            format!("the playbook cannot be run; see: watchfire playbook check {}", file())
        } else {
            format!("next: watchfire playbook activate {name:?} {version}")
        };
        format!("{}, version {version}, is published\n{next}", visible(name))
    })
}

async fn activate(args: &ActivateArgs) -> Result<()> {
    let cluster = args.common.open()?;
    let output = args.common.output;
    let plan = cluster.plan_activation(&args.name, args.version).await?;
    if args.plan {
        return emit_field(output, "plan", &plan);
    }

    match cluster.activate_playbook(&args.name, args.version).await {
        Err(Error::Refused(refusal)) => {
            bail!("refused: {refusal}; `watchfire playbook list` lists the versions")
        }
        Ok(CommitOutcome::Unchanged) => {
            emit(output, &json!({ "unchanged": plan }), || "unchanged".into())
        }
        Ok(CommitOutcome::Applied) => emit_field(output, "done", &plan),
        Err(error) => Err(error.into()),
    }
}

async fn list(common: &ClusterArgs) -> Result<()> {
    let all = common.open()?.playbooks().await?;
    if common.output == Output::Json {
        return print_json(&json!(all));
    }

    if all.is_empty() {
        println!("no playbooks; `watchfire playbook publish FILE` publishes one");
    }
    for (name, playbook) in &all {
        println!("{}", visible(name));
        for (version, hash) in &playbook.versions {
            let marker = if playbook.active == Some(*version) { "  active" } else { "" };
            println!("  version {version:4} {hash}{marker}");
        }
    }
    Ok(())
}
