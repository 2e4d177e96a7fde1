//! `watchfire threats`: lists and triages the findings of a cluster or of `detect`.

mod shown;

use crate::paths;
use crate::prompt::{Output, print, print_json, say_one, style};
use admin::Findings;
use anyhow::{Context, Result, bail};
use clap::{ArgGroup, Args, Subcommand, ValueEnum};
use node::bootstrap::{Query, Record, Said, Status};
use pipeline::findings::parse_finding_id;
use pipeline::findings::view::ThreatView;
use report::evidence::rules_json;
use report::terminal::{incident_json, incidents};
use serde_json::json;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use text::number;
use threat::{Classification, Severity};

const AFTER: &str = "\
A threat is the record of one kind of attack about one entity in one hour; its OCSF form is a
finding. Threats are replicated to all nodes, so any node can answer, even one that is cut off.
Closed threats are removed 30 days after their last change (`retention_days` under `[threats]` in
node.toml); `cluster status --output json` counts them.

Examples:
  watchfire threats list --severity high --open    open threats, the most severe first
  watchfire threats show 3f2a9c                    all details of one
  watchfire threats set 3f2a9c --status in-progress --assignee ann
  watchfire threats set 3f2a9c --status closed --classification fp
  watchfire threats incidents                      open threats as incidents, with advice
  watchfire threats list --state                   findings of `watchfire detect` on this machine

The file of --cluster is that of `watchfire cluster`.
Exit codes: 0 done, 1 failed, or no node answers.";

#[derive(Subcommand)]
#[command(after_help = AFTER)]
pub enum Threats {
    /// List findings, most severe and most recent first
    List(List),
    /// Show all details of a finding
    Show(Show),
    /// Group open findings into incidents, with recommended actions
    Incidents(Incidents),
    /// Set a finding's status, assignee, classification or severity
    #[command(after_help = SET)]
    Set(Set),
}

const SET: &str = "\
Only the given fields change. When the command returns, one node has the change on disk; the others
get it soon after. Of two changes to one field the later one wins, on all nodes.

Examples:
  watchfire threats set 3f2a9c --status closed --classification fp   close a false positive
  watchfire threats set 3f2a9c --unassign --severity none            undo both changes";

#[derive(Args)]
pub struct Common {
    #[command(flatten)]
    place: Place,
    /// Output format
    #[arg(long, value_enum, default_value_t = Output::Text)]
    output: Output,
}

/// Selects the findings of a cluster or those in a state directory of `detect`.
#[derive(Args)]
pub struct Place {
    /// Operator configuration with node addresses and a certificate
    #[arg(long, value_name = "FILE", default_value = "watchfire-cluster/operator.toml")]
    cluster: PathBuf,
    /// Query this node [default: the first that responds]
    #[arg(long, value_name = "NAME")]
    node: Option<String>,
    /// Use the findings of `watchfire detect` instead of a cluster's, from this state directory or
    /// the default one
    #[arg(long, value_name = "DIR", conflicts_with_all = ["cluster", "node"])]
    #[arg(num_args = 0..=1, require_equals = true)]
    state: Option<Option<PathBuf>>,
}

impl Place {
    async fn open(&self) -> Result<Findings> {
        match &self.state {
            Some(folder) => in_state(folder.clone()),
            None => Ok(Findings::in_cluster(&self.cluster, self.node.as_deref()).await?),
        }
    }
}

/// Opens the findings of `cluster`, or those in the state directory of `detect` if no cluster is
/// given.
pub async fn findings(cluster: Option<&Path>, state: Option<PathBuf>) -> Result<Findings> {
    match cluster {
        Some(config) => Ok(Findings::in_cluster(config, None).await?),
        None => in_state(state),
    }
}

fn in_state(folder: Option<PathBuf>) -> Result<Findings> {
    let path = paths::state(folder);
    if !path.exists() {
        bail!("no state at {}: run `watchfire detect` first, or use --state DIR", path.display());
    }
    let help = "findings are read and labelled while no `detect` uses the state";
    Findings::in_state(&path).context(help)
}

#[derive(Args)]
pub struct List {
    /// Minimum severity: informational, low, medium, high or critical
    #[arg(long, value_name = "LEVEL", value_parser = severity)]
    severity: Option<Severity>,
    /// Only findings that are not closed
    #[arg(long)]
    open: bool,
    /// Only findings whose host or account contains this text
    #[arg(long, value_name = "TEXT")]
    entity: Option<String>,
    /// Maximum number of findings
    #[arg(long, value_name = "N", default_value_t = 50)]
    limit: u32,
    #[command(flatten)]
    common: Common,
}

/// Default number of incidents per page of text output.
const PAGE: usize = 50;

#[derive(Args)]
pub struct Incidents {
    /// Maximum number of incidents [default: 50 as text, all as JSON]
    #[arg(long, value_name = "N")]
    limit: Option<usize>,
    /// Number of incidents to skip
    #[arg(long, value_name = "N", default_value_t = 0)]
    offset: usize,
    #[command(flatten)]
    common: Common,
}

#[derive(Args)]
pub struct Show {
    /// Finding ID, or a prefix of at least six digits
    #[arg(value_name = "ID")]
    id: String,
    #[command(flatten)]
    common: Common,
}

/// The status of an investigation.
#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum StatusArg {
    /// Not investigated yet
    Open,
    /// Under investigation
    InProgress,
    /// Resolved
    Closed,
}

/// An analyst's classification.
#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum ClassificationArg {
    /// A true positive
    Tp,
    /// A false positive
    Fp,
    /// Remove the classification
    None,
}

#[derive(Args)]
#[command(group = ArgGroup::new("said").required(true).multiple(true)
    .args(["status", "assignee", "unassign", "classification", "severity"]))]
pub struct Set {
    /// Finding ID, or a prefix of at least six digits
    #[arg(value_name = "ID")]
    id: String,
    /// Status of the investigation
    #[arg(long, value_enum)]
    status: Option<StatusArg>,
    /// Assign the finding to an analyst
    #[arg(long, value_name = "NAME", conflicts_with = "unassign")]
    #[arg(value_parser = clap::builder::NonEmptyStringValueParser::new())]
    assignee: Option<String>,
    /// Remove the assignee
    #[arg(long)]
    unassign: bool,
    /// Classify the finding as a true or false positive; the models learn from it
    #[arg(long, value_enum)]
    classification: Option<ClassificationArg>,
    /// Override the detected severity; `none` removes the override
    #[arg(long, value_name = "LEVEL", value_parser = severity_or_none)]
    severity: Option<SeverityArg>,
    /// Print the planned changes without applying them
    #[arg(long)]
    plan: bool,
    #[command(flatten)]
    common: Common,
}

/// A severity override, where `None` removes the override.
#[derive(Clone, Copy)]
struct SeverityArg(Option<Severity>);

fn severity(text: &str) -> Result<Severity, String> {
    let levels = Severity::ALL.map(|s| s.name().to_lowercase()).join(", ");
    Severity::parse(text).ok_or_else(|| format!("{text:?} is not a severity: use {levels}"))
}

fn severity_or_none(text: &str) -> Result<SeverityArg, String> {
    if text == "none" {
        Ok(SeverityArg(None))
    } else {
        severity(text).map(|s| SeverityArg(Some(s)))
    }
}

impl Set {
    fn said(&self) -> Said {
        let status = self.status.map(|s| match s {
            StatusArg::Open => Status::Open,
            StatusArg::InProgress => Status::InProgress,
            StatusArg::Closed => Status::Closed,
        });
        let classification = self.classification.map(|w| match w {
            ClassificationArg::Tp => Some(Classification::TruePositive),
            ClassificationArg::Fp => Some(Classification::FalsePositive),
            ClassificationArg::None => None,
        });
        let given = self.assignee.as_deref().map(|name| Some(name.into()));
        let assignee = given.or(self.unassign.then_some(None));
        Said { status, assignee, classification, severity: self.severity.map(|level| level.0) }
    }
}

pub fn run(what: &Threats) -> Result<ExitCode> {
    crate::runtime()?.block_on(async {
        match what {
            Threats::List(it) => list(it).await,
            Threats::Show(it) => show(it).await,
            Threats::Incidents(it) => show_incidents(it).await,
            Threats::Set(it) => set(it).await,
        }
    })
}

async fn list(it: &List) -> Result<ExitCode> {
    let query = Query {
        severity: it.severity,
        open: it.open,
        entity: it.entity.clone(),
        most: it.limit,
        ..Query::default()
    };
    let found = it.common.place.open().await?.threats(query).await?;
    if it.common.output == Output::Json {
        let all: Vec<ThreatView> = found.records.iter().map(ThreatView::from).collect();
        print_json(&json!({
            "node": found.node, "known": found.known, "matching": found.matching, "threats": all,
        }))?;
        return Ok(ExitCode::SUCCESS);
    }
    let mut text = String::new();
    if !found.records.is_empty() {
        text = format!("{}\n", shown::HEADING);
    }
    text.extend(found.records.iter().map(|record| shown::line(record) + "\n"));
    let (shown, all) = (number(found.records.len() as u64), number(found.matching));
    let known = number(found.known);
    print(&format!("{text}{shown} of {all}; {} knows {known} threats\n", found.node))?;
    Ok(ExitCode::SUCCESS)
}

async fn show(it: &Show) -> Result<ExitCode> {
    let findings = it.common.place.open().await?;
    let (node, record) = findings.threat(&parse_finding_id(&it.id)?).await?;
    let (examples, missing) = findings.examples(record.id).await?;
    for name in missing {
        eprintln!("watchfire: {name} did not answer; examples that it stores are missing");
    }
    if it.common.output == Output::Json {
        let mut view = json!(ThreatView::from(&record));
        view["matched_rules"] = rules_json(&examples);
        print_json(&view)?;
    } else {
        print(&format!("{}as seen by {node}\n", shown::whole(&record, &examples)))?;
    }
    Ok(ExitCode::SUCCESS)
}

async fn show_incidents(it: &Incidents) -> Result<ExitCode> {
    let (all, left_out) = it.common.place.open().await?.incidents().await?;
    if left_out > 0 {
        eprintln!("watchfire: {} threats of the least severity are left out", number(left_out));
    }
    let is_json = it.common.output == Output::Json;
    let limit = it.limit.unwrap_or(if is_json { usize::MAX } else { PAGE });
    let from = it.offset.min(all.len());
    let to = from.saturating_add(limit).min(all.len());
    if is_json {
        print_json(&all[from..to].iter().map(incident_json).collect())?;
    } else if all.is_empty() {
        print("no open threats\n")?;
    } else {
        let mut text = incidents(&all[from..to], &style(true));
        if to - from < all.len() {
            text += &format!("\n{} of {} incidents", to - from, number(all.len() as u64));
            text +=
                &if to < all.len() { format!("; next page: --offset {to}\n") } else { "\n".into() };
        }
        print(&text)?;
    }
    Ok(ExitCode::SUCCESS)
}

async fn set(it: &Set) -> Result<ExitCode> {
    let findings = it.common.place.open().await?;
    let (node, record) = findings.threat(&parse_finding_id(&it.id)?).await?;
    let said = it.said();
    let changes = admin::changes(&record, &said);
    if it.plan || changes.is_empty() {
        let what = if changes.is_empty() { "no change".into() } else { changes.join("; ") };
        say(it, "plan", &what, &record)?;
        return Ok(ExitCode::SUCCESS);
    }
    let changed = findings.handle(record, &said).await?;
    let text = format!("{} ({node} has it on disk)", changed.what.join("; "));
    say(it, "done", &text, &changed.record)?;
    Ok(ExitCode::SUCCESS)
}

fn say(it: &Set, key: &str, text: &str, record: &Record) -> Result<()> {
    match it.common.output {
        Output::Json => print_json(&json!({ key: text, "threat": ThreatView::from(record) })),
        Output::Text => say_one(Output::Text, key, text),
    }
}
