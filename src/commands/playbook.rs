//! `watchfire playbook`: manages the versioned response playbooks of a cluster.

use crate::commands::respond::{pair, planned};
use crate::paths;
use crate::prompt::{Common, Output, Printed, print_json, say, say_one};
use admin::{Error, Outcome};
use anyhow::{Context, Result, bail};
use clap::{Args, Subcommand, ValueEnum};
use respond::message::{self, Met};
use response::check::Grade;
use serde_json::json;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use text::visible;

const AFTER: &str = "\
A playbook is a CACAO 2.0 document: JSON with type, spec_version, id, name, created_by, created,
modified, workflow and workflow_start as its schema requires. Versions are immutable, identified by
their hash and stored on every node; the cluster agrees on the active one. `watchfire respond` runs
them.

Examples:
  watchfire playbook sample block-address        prints a playbook to begin with
  watchfire playbook check isolate-host.json     what is wrong with it, by line
  watchfire playbook replay isolate-host.json    what it would have done in the last 30 days
  watchfire playbook publish isolate-host.json   a new version of the name in the document
  watchfire playbook activate \"isolate host\" 2
  watchfire playbook list";

#[derive(Subcommand)]
#[command(after_help = AFTER)]
pub enum Playbook {
    /// Validate a playbook strictly and report problems by line
    Check(Check),
    /// Dry-run a playbook on past findings to show the matches and the planned actions
    Replay(Replay),
    /// Compare the success rates of two active playbooks, and name the better one if their runs
    /// prove it
    Compare {
        /// Name of the first playbook
        a: String,
        /// Name of the second playbook
        b: String,
        #[command(flatten)]
        common: Common,
    },
    /// Print a sample playbook
    Sample {
        /// Sample to print
        #[arg(value_enum)]
        name: Sample,
    },
    /// Publish a new version of a playbook to all nodes
    Publish(Publish),
    /// Make a version of a playbook the active one
    Activate(Activate),
    /// List playbooks with their versions
    List(Common),
}

#[derive(Args)]
#[command(after_help = "Exit codes: 0 it can be run, 1 it cannot.")]
pub struct Check {
    /// Playbook file in JSON
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Accept the nonstandard constructs of other tools, with warnings
    #[arg(long)]
    import: bool,
    #[command(flatten)]
    printed: Printed,
}

#[derive(Args)]
pub struct Replay {
    /// A playbook file in JSON, or the name of an active playbook
    #[arg(value_name = "FILE|NAME")]
    playbook: String,
    /// Number of days to look back
    #[arg(long, default_value_t = 30)]
    days: u32,
    /// Value of an external variable that findings do not supply (repeatable)
    #[arg(long = "set", value_name = "NAME=VALUE", value_parser = pair)]
    values: Vec<(String, String)>,
    #[command(flatten)]
    common: Common,
}

/// The built-in sample playbooks.
#[derive(Clone, Copy, ValueEnum)]
pub enum Sample {
    /// Block an address at the site's firewalls for one hour
    BlockAddress,
    /// Quarantine an EC2 instance until undone
    QuarantineInstance,
    /// Deny an address in an AWS network ACL until undone
    DenyInVpc,
}

impl Sample {
    const fn text(self) -> &'static str {
        match self {
            Self::BlockAddress => include_str!("../../deploy/playbooks/block-address.json"),
            Self::QuarantineInstance => {
                include_str!("../../deploy/playbooks/quarantine-instance.json")
            }
            Self::DenyInVpc => include_str!("../../deploy/playbooks/deny-in-vpc.json"),
        }
    }
}

#[derive(Args)]
pub struct Publish {
    /// Playbook file in JSON
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Print the plan without changing anything
    #[arg(long)]
    plan: bool,
    #[command(flatten)]
    common: Common,
}

#[derive(Args)]
pub struct Activate {
    /// Name of the playbook
    name: String,
    /// Version to activate
    version: u64,
    /// Print the plan without changing anything
    #[arg(long)]
    plan: bool,
    #[command(flatten)]
    common: Common,
}

pub fn run(what: &Playbook) -> Result<ExitCode> {
    crate::runtime()?.block_on(async {
        match what {
            Playbook::Check(it) => check(it),
            Playbook::Sample { name } => {
                print!("{}", name.text());
                Ok(ExitCode::SUCCESS)
            }
            Playbook::Replay(it) => replay(it).await,
            Playbook::Compare { a, b, common } => compare([a, b], common).await,
            Playbook::Publish(it) => publish(it).await,
            Playbook::Activate(it) => activate(it).await,
            Playbook::List(common) => list(common).await,
        }
    })
}

fn check(it: &Check) -> Result<ExitCode> {
    let file = it.file.display();
    let text = paths::text(&it.file)?;
    let report =
        if it.import { response::check::import(&text) } else { response::check::check(&text) };
    let can_run = report.playbook.is_some()
        && report.problems.iter().all(|problem| problem.grade == Grade::Warning);
    let problems = report.problems.iter().map(|problem| {
        json!({ "grade": grade(problem.grade), "line": problem.line, "column": problem.column,
                "pointer": problem.pointer, "text": problem.text })
    });
    let value = json!({ "canRun": can_run, "problems": problems.collect::<Vec<_>>() });
    say(it.printed.output, &value, || {
        let lines = report.problems.iter().map(|problem| {
            let (line, column, text) = (problem.line, problem.column, visible(&problem.text));
            format!("{file}:{line}:{column}: {}: {text}\n", grade(problem.grade))
        });
        let end = if can_run { "it can be run" } else { "it cannot be run" };
        lines.collect::<String>() + end
    })?;
    Ok(if can_run { ExitCode::SUCCESS } else { ExitCode::from(crate::exit::FAILED) })
}

const fn grade(grade: Grade) -> &'static str {
    match grade {
        Grade::Warning => "warning",
        Grade::Unrunnable => "cannot be run",
        Grade::Error => "error",
    }
}

async fn replay(it: &Replay) -> Result<ExitCode> {
    let (playbook, days) = (it.playbook.clone(), it.days);
    let is_file = Path::new(&playbook).is_file() || playbook.ends_with(".json");
    let document = is_file.then(|| paths::text(Path::new(&playbook))).transpose()?;
    let values = it.values.iter().cloned().collect();
    let replay = message::Replay { playbook, document, days: Some(days), values };
    let all = it.common.open()?.replay_playbook(replay).await?;
    say(it.common.output, &json!(all), || {
        let one = |met: &Met| {
            let Met { time, finding, class, .. } = met;
            let how = if met.automatic { ", by itself" } else { "" };
            let wrong = if met.false_positive { ", a FALSE POSITIVE" } else { "" };
            let (entity, plan) = (visible(&met.entity), planned(&met.plan));
            format!("{time}  {finding}  {class} of {entity}{how}{wrong}\n{plan}")
        };
        let mut text: String = all.latest.iter().map(one).collect();
        if all.met > all.latest.len() as u64 {
            text += &format!("these are the latest {}\n", all.latest.len());
        }
        format!(
            "{text}it meets {} of {} findings of the last {days} days; analysts called {} of those \
             false. Nothing was done",
            all.met, all.findings, all.false_positives
        )
    })?;
    Ok(ExitCode::SUCCESS)
}

async fn compare(names: [&String; 2], common: &Common) -> Result<ExitCode> {
    let arms = common.open()?.compare_playbooks(names.map(String::clone)).await?;
    say(common.output, &json!({ "a": arms[0], "b": arms[1] }), || {
        let all = || names.iter().zip(arms);
        let lines = all()
            .map(|(name, it)| format!("{name}: {} of {} runs succeeded\n", it.succeeded, it.runs));
        let better = all().find(|(_, arm)| arm.better).map_or("neither", |(name, _)| name);
        format!("{}{better} is proven better", lines.collect::<String>())
    })?;
    Ok(ExitCode::SUCCESS)
}

async fn publish(it: &Publish) -> Result<ExitCode> {
    let file = || it.file.display().to_string();
    let text = paths::text(&it.file)?;
    let (cluster, output) = (it.common.open()?, it.common.output);
    if it.plan {
        say_one(output, "plan", &cluster.plan_playbook(text.as_bytes()).await.with_context(file)?)?;
        return Ok(ExitCode::SUCCESS);
    }
    let done = cluster.publish_playbook(text.as_bytes()).await.with_context(file)?;
    let (name, version) = (&done.name, done.version);
    let report = response::check::import(&text);
    let is_wrong = report.problems.iter().any(|problem| problem.grade != Grade::Warning);
    say(output, &json!(done), || {
        let next = match is_wrong {
            true => format!("it cannot be run: watchfire playbook check {}", file()),
            false => format!("next: watchfire playbook activate {name:?} {version}"),
        };
        format!("{}, version {version}, is published\n{next}", visible(name))
    })?;
    Ok(ExitCode::SUCCESS)
}

async fn activate(it: &Activate) -> Result<ExitCode> {
    let (cluster, output) = (it.common.open()?, it.common.output);
    let plan = cluster.plan_activation(&it.name, it.version).await?;
    if it.plan {
        say_one(output, "plan", &plan)?;
        return Ok(ExitCode::SUCCESS);
    }
    match cluster.activate_playbook(&it.name, it.version).await {
        Err(Error::Refused(refusal)) => {
            bail!("refused: {refusal}; `watchfire playbook list` lists the versions")
        }
        Ok(Outcome::Unchanged) => {
            say(output, &json!({ "unchanged": plan }), || "unchanged".to_owned())?;
        }
        done => {
            done?;
            say_one(output, "done", &plan)?;
        }
    }
    Ok(ExitCode::SUCCESS)
}

async fn list(common: &Common) -> Result<ExitCode> {
    let all = common.open()?.playbooks().await?;
    if common.output == Output::Json {
        print_json(&json!(all))?;
        return Ok(ExitCode::SUCCESS);
    }
    if all.is_empty() {
        println!("no playbooks; `watchfire playbook publish FILE` publishes one");
    }
    for (name, playbook) in &all {
        println!("{}", visible(name));
        for (version, hash) in &playbook.versions {
            let holds = if playbook.active == Some(*version) { "  holds" } else { "" };
            println!("  version {version:4} {hash}{holds}");
        }
    }
    Ok(ExitCode::SUCCESS)
}
