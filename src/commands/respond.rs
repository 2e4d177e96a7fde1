//! `watchfire respond`: starts playbook runs, and approves, rejects or undoes their actions.

use crate::prompt::{Common, say};
use admin::Outcome;
use anyhow::{Context, Result};
use clap::{Args, Subcommand};
use respond::message::{Begin, Brief, Detail, Plan, Proposal, Reply, Word};
use serde_json::json;
use std::fmt::Write as _;
use std::path::PathBuf;
use std::process::ExitCode;
use text::visible;

const AFTER: &str = "\
What responses act with, and what none may do, is in a file that `setup` gives to all nodes. Nothing
is done before. `watchfire respond setup --example` prints one to begin with.

Examples:
  watchfire respond setup response.toml
  watchfire playbook sample block-address > block.json
  watchfire playbook publish block.json && watchfire playbook activate \"block address\" 1
  watchfire respond propose ID                            which playbook for a finding, and why
  watchfire respond plan \"block address\" --finding ID   what it would do; changes nothing
  watchfire respond run \"block address\" --finding ID
  watchfire respond list                 runs, and what they wait for
  watchfire respond approve RUN          or reject, done, again: as the run asks
  watchfire respond undo RUN             stop it and take back what it did
  watchfire respond stop-all             nothing more is done, anywhere; resume lets it go on";

/// A sample response configuration.
const EXAMPLE: &str = include_str!("../../deploy/playbooks/response.toml");

#[derive(Subcommand)]
#[command(after_help = AFTER)]
pub enum Respond {
    /// Configure response integrations and guardrails for all nodes
    Setup(Setup),
    /// Recommend playbooks for a finding, with reasons
    Propose {
        /// Finding ID
        finding: String,
        #[command(flatten)]
        common: Common,
    },
    /// Print a playbook's planned actions without running them
    Plan(Run),
    /// Run a playbook
    Run(Run),
    /// List runs, newest first
    List(Common),
    /// Show a run's steps, effects and pending questions
    Show(Named),
    /// Approve a run's pending action
    Approve(Said),
    /// Reject a run's pending action
    Reject(Said),
    /// Mark a manual step as completed
    Done(Said),
    /// Retry an action whose outcome is unknown
    Again(Said),
    /// Stop a run and undo its actions; also works on finished runs
    Undo(Named),
    /// Stop all responses
    StopAll(Common),
    /// Resume responses after stop-all
    Resume(Common),
}

#[derive(Args)]
pub struct Setup {
    /// Configuration file in TOML
    #[arg(required_unless_present = "example")]
    file: Option<PathBuf>,
    /// Print a sample configuration
    #[arg(long)]
    example: bool,
    #[command(flatten)]
    common: Common,
}

#[derive(Args)]
pub struct Run {
    /// Name of the playbook; its active version is run
    playbook: String,
    /// Finding to respond to. It supplies __address__, __host__, __account__, __finding__,
    /// __class__ and __severity__ to a playbook that declares them as external
    #[arg(long, value_name = "ID")]
    finding: Option<String>,
    /// Value of an external variable (repeatable)
    #[arg(long = "set", value_name = "NAME=VALUE", value_parser = pair)]
    values: Vec<(String, String)>,
    /// Require approval before each action
    #[arg(long)]
    approval: bool,
    #[command(flatten)]
    common: Common,
}

#[derive(Args)]
pub struct Named {
    /// Run ID
    run: String,
    #[command(flatten)]
    common: Common,
}

#[derive(Args)]
pub struct Said {
    /// Run ID
    run: String,
    /// Question to answer, if the run has several pending
    #[arg(long, value_name = "KEY")]
    question: Option<String>,
    /// Reason for the answer
    #[arg(long, default_value = "")]
    reason: String,
    /// Value that the question requires (repeatable)
    #[arg(long = "set", value_name = "NAME=VALUE", value_parser = pair)]
    values: Vec<(String, String)>,
    #[command(flatten)]
    common: Common,
}

/// Parses `address=192.0.2.7` or `__address__=192.0.2.7` into a CACAO variable name and a value.
pub fn pair(text: &str) -> Result<(String, String), String> {
    let (name, value) = text.split_once('=').ok_or("NAME=VALUE")?;
    let name = match name.starts_with("__") {
        true => name.to_owned(),
        false => format!("__{name}__"),
    };
    Ok((name, value.to_owned()))
}

pub fn run(what: &Respond) -> Result<ExitCode> {
    crate::runtime()?.block_on(async {
        match what {
            Respond::Setup(it) => setup(it).await?,
            Respond::Propose { finding, common } => propose(finding, common).await?,
            Respond::Plan(it) => plan(it).await?,
            Respond::Run(it) => begin(it).await?,
            Respond::List(common) => list(common).await?,
            Respond::Show(it) => {
                let run = it.common.open()?.run_of(&it.run).await?;
                say(it.common.output, &json!(run), || shown(&run))?;
            }
            Respond::Approve(it) => answer(it, Word::Approve).await?,
            Respond::Reject(it) => answer(it, Word::Reject).await?,
            Respond::Done(it) => answer(it, Word::Done).await?,
            Respond::Again(it) => answer(it, Word::Again).await?,
            Respond::Undo(it) => {
                it.common.open()?.stop_run(&it.run, "").await?;
                let run = &it.run;
                let words =
                    || format!("what it did is being undone; see: watchfire respond show {run}");
                say(it.common.output, &json!({ "stopped": run }), words)?;
            }
            Respond::StopAll(common) => stop(common, true).await?,
            Respond::Resume(common) => stop(common, false).await?,
        }
        Ok(ExitCode::SUCCESS)
    })
}

async fn setup(it: &Setup) -> Result<()> {
    let Some(file) = it.file.as_ref().filter(|_| !it.example) else {
        print!("{EXAMPLE}");
        return Ok(());
    };
    let text = std::fs::read(file).with_context(|| file.display().to_string())?;
    it.common
        .open()?
        .configure_responses(&text)
        .await
        .with_context(|| file.display().to_string())?;
    say(it.common.output, &json!({ "set": file }), || "all nodes know it".to_owned())
}

fn wanted(it: &Run) -> Begin {
    Begin {
        playbook: it.playbook.clone(),
        finding: it.finding.clone(),
        values: it.values.iter().cloned().collect(),
        approval: it.approval,
        ..Begin::default()
    }
}

async fn propose(finding: &str, common: &Common) -> Result<()> {
    let all = common.open()?.proposals(finding).await?;
    say(common.output, &json!({ "proposals": all }), || {
        let one = |it: &Proposal| {
            let takes = it.minutes.map_or_else(String::new, |m| format!(", {m} minutes"));
            let mark = if it.fits { "" } else { "not for this: " };
            let (name, why) = (visible(&it.playbook), visible(&it.why));
            format!("{name}: {mark}{why}{takes}\n{}", planned(&it.plan))
        };
        let best = all.first().filter(|one| one.fits);
        let next = best
            .map(|it| format!("next: watchfire respond run {:?} --finding {finding}", it.playbook));
        match all.is_empty() {
            true => "no playbook is active; `watchfire playbook sample --help` has some".into(),
            false => all.iter().map(one).collect::<String>() + &next.unwrap_or_default(),
        }
    })
}

async fn plan(it: &Run) -> Result<()> {
    let plan = it.common.open()?.plan_run(wanted(it)).await?;
    say(it.common.output, &json!(plan), || {
        let steps = plan.steps.iter().map(|step| format!("{}\n", visible(step)));
        let problems = plan.problems.iter().map(|why| format!("not possible: {}\n", visible(why)));
        let text: String = steps.chain(problems).collect();
        if text.is_empty() { "it does nothing".into() } else { text.trim_end().to_owned() }
    })
}

async fn begin(it: &Run) -> Result<()> {
    let id = it.common.open()?.begin_run(wanted(it), "").await?;
    say(it.common.output, &json!({ "run": id }), || {
        format!("run {id} has begun; see: watchfire respond show {id}")
    })
}

async fn list(common: &Common) -> Result<()> {
    let cluster = common.open()?;
    let (all, stopped) = (cluster.runs().await?, cluster.are_responses_stopped().await?);
    say(common.output, &json!({ "runs": all, "stopped": stopped }), || {
        let stopped = match stopped {
            true => "all responses are stopped; `watchfire respond resume` lets them go on\n",
            false => "",
        };
        stopped.to_owned()
            + &match all.is_empty() {
                true => "no playbook was run yet; `watchfire respond --help` shows how".into(),
                false => all.iter().map(line).collect::<Vec<_>>().join("\n"),
            }
    })
}

fn line(run: &Brief) -> String {
    let about = if run.entity.is_empty() { "" } else { " for " };
    let mut text = format!(
        "{}  {}  {:9} {}{about}{}",
        run.id,
        run.begun,
        run.status,
        visible(&run.playbook),
        visible(&run.entity)
    );
    if !run.says.is_empty() {
        _ = write!(text, ": {}", visible(&run.says));
    }
    text
}

fn shown(run: &Detail) -> String {
    let mut text = line(&run.brief);
    _ = write!(text, "\nbegun by {}", visible(&run.brief.by));
    for step in &run.steps {
        let (status, indent) = (&step.status, "  ".repeat(step.depth));
        _ = write!(text, "\n  {status:8} {indent}{}", visible(&step.name));
        if !step.result.is_empty() {
            _ = write!(text, ": {}", visible(&step.result));
        }
    }
    for did in &run.effects {
        let until = did.until.as_ref().map_or_else(String::new, |at| format!(", until {at}"));
        _ = write!(text, "\ndid: {}{until}", visible(&did.says));
    }
    for question in &run.questions {
        _ = write!(text, "\n{}", visible(&question.says));
        for step in &question.plan {
            _ = write!(text, "\n  {}", visible(step));
        }
        let which = match run.questions.len() {
            1 => String::new(),
            _ => format!(" --question {}", question.key),
        };
        for word in &question.answers {
            _ = write!(text, "\n    watchfire respond {} {}{which}", word.name(), run.brief.id);
        }
    }
    if let Some(link) = &run.link {
        _ = write!(text, "\n{}", visible(link));
    }
    text
}

/// Formats a playbook's planned steps as indented lines.
pub fn planned(plan: &Plan) -> String {
    let steps = plan.steps.iter().map(|step| format!("  {}\n", visible(step)));
    let problems = plan.problems.iter().map(|why| format!("  not possible: {}\n", visible(why)));
    steps.chain(problems).collect()
}

async fn answer(it: &Said, answer: Word) -> Result<()> {
    let reply = Reply {
        question: it.question.clone(),
        answer,
        reason: it.reason.clone(),
        values: it.values.iter().cloned().collect(),
    };
    it.common.open()?.answer_run(&it.run, reply, "").await?;
    let run = &it.run;
    say(it.common.output, &json!({ "answered": run }), || {
        format!("it was told; see: watchfire respond show {run}")
    })
}

async fn stop(common: &Common, stopped: bool) -> Result<()> {
    let outcome = common.open()?.stop_responses(stopped).await?;
    say(common.output, &json!({ "stopped": stopped }), || match (outcome, stopped) {
        (Outcome::Unchanged, true) => "all responses are stopped already".into(),
        (Outcome::Unchanged, false) => "they are not stopped".into(),
        (_, true) => "all responses are stopped; `watchfire respond resume` lets them go on".into(),
        (_, false) => "responses go on".into(),
    })
}
