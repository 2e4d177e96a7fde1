//! `watchfire findings`: lists and triages the findings of a cluster or of `detect`.

mod output;

use crate::backend::{Backend, BackendArgs, default_cluster};
use crate::options::IncompleteArgs;
use crate::prompt::{Output, emit, print, print_json};
use admin::{FindingSource, Gathered, ServedFinding, resolve_assignee};
use anyhow::Result;
use bootstrap::{FindingQuery, ReplicatedFinding, TriageStatus, TriageUpdate};
use clap::{ArgGroup, Args, Subcommand, ValueEnum};
use domain::{Severity, Text};
use formatting::{number, plural};
use pipeline::findings::parse_finding_id;
use pipeline::findings::view::FindingView;
use report::evidence::rules_json;
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;
use tokio::time::timeout;

/// The list of users needs a leader, which a partition can put out of reach.
const USERS_TIMEOUT: Duration = Duration::from_secs(8);

const AFTER_HELP: &str = "\
A finding records one kind of attack by or on one entity in one hour. Findings are replicated to all
nodes, so any node can respond, even during a partition. Closed findings are deleted 400 days after
their last change (`findings_days` under `[retention]` in node.toml); `cluster status --output json`
counts them.

Examples:
  watchfire findings list --severity high --open    list open findings by severity
  watchfire findings show 3f2a9c                    show the details of a finding
  watchfire findings set 3f2a9c --status in-progress --assignee ann
  watchfire label 3f2a9c fp                         mark it as a false positive
  watchfire findings list --state                   list the findings of `watchfire detect`

See `watchfire cluster --help` for the format of the --cluster file.
Exit codes: 0 done, 1 failed or no node is reachable, 5 `show` lacks the evidence of a node.";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum FindingsCommand {
    /// List findings, most severe and most recent first
    List(ListArgs),
    /// Show all details of a finding
    Show(ShowArgs),
    /// Set a finding's status, assignee or severity
    #[command(after_help = SET_HELP)]
    Set(SetArgs),
}

const SET_HELP: &str = "\
Only the given fields change. When the command returns, the change is on one node's disk, and
replicates to the others shortly afterwards. If two changes to a field conflict, the later one wins.

Examples:
  watchfire findings set 3f2a9c --status closed                       close a finding
  watchfire findings set 3f2a9c --unassign --severity none            clear assignee and override";

#[derive(Args)]
pub struct CommonArgs {
    #[command(flatten)]
    place: FindingStoreArgs,
    /// Output format
    #[arg(long, value_enum, value_name = "FORMAT", default_value_t = Output::Text)]
    output: Output,
}

/// Selects the findings of a cluster or those in a state directory of `detect`.
#[derive(Args)]
pub struct FindingStoreArgs {
    /// Use the cluster in this operator configuration [default: ./watchfire-cluster if it
    /// exists, otherwise the local state]
    #[arg(long, value_name = "FILE")]
    cluster: Option<PathBuf>,
    /// Query this node [default: the first that responds]
    #[arg(long, value_name = "NAME")]
    node: Option<String>,
    /// Use the findings of `watchfire detect` instead of a cluster's, from this state directory or
    /// the default one
    #[arg(long, value_name = "DIR", conflicts_with_all = ["cluster", "node"])]
    #[arg(num_args = 0..=1, require_equals = true)]
    state: Option<Option<PathBuf>>,
}

impl FindingStoreArgs {
    /// Opens the findings. If no option selects a store and the local cluster lacks `finding`,
    /// opens those of `detect`.
    async fn open(&self, finding: Option<&str>) -> Result<(FindingSource, Backend)> {
        // `--node` without `--cluster` implies the local cluster.
        let cluster = self.cluster.clone().or(self.node.as_ref().map(|_| default_cluster().into()));
        let backend =
            BackendArgs { state: self.state.clone(), cluster }.try_select(finding).await?;
        Ok((backend.findings(self.node.as_deref()).await?, backend))
    }
}

#[derive(Args)]
pub struct ListArgs {
    /// Minimum severity: informational, low, medium, high or critical
    #[arg(long, value_name = "LEVEL", value_parser = parse_severity)]
    severity: Option<Severity>,
    /// Only findings that are not closed
    #[arg(long)]
    open: bool,
    /// Only findings whose host or account contains this text
    #[arg(long, value_name = "TEXT")]
    entity: Option<String>,
    /// Only findings that match this search, such as 'user:ann 10.20.32.0/24'
    #[arg(long, value_name = "QUERY", allow_hyphen_values = true)]
    search: Option<String>,
    /// Maximum number of findings [default: 50 as text, all as JSON]
    #[arg(long, value_name = "N")]
    limit: Option<u32>,
    #[command(flatten)]
    common: CommonArgs,
}

/// Default number of findings or incidents per page of text output.
pub(super) const PAGE_SIZE: usize = 50;

#[derive(Args)]
pub struct ShowArgs {
    /// Finding ID, or a prefix of at least six digits
    #[arg(value_name = "ID")]
    id: String,
    #[command(flatten)]
    incomplete: IncompleteArgs,
    #[command(flatten)]
    common: CommonArgs,
}

/// The status of an investigation.
#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum StatusArg {
    /// Not investigated yet
    Open,
    /// Under investigation
    InProgress,
    /// Resolved
    Closed,
}

impl From<StatusArg> for TriageStatus {
    fn from(status: StatusArg) -> Self {
        match status {
            StatusArg::Open => Self::Open,
            StatusArg::InProgress => Self::InProgress,
            StatusArg::Closed => Self::Closed,
        }
    }
}

#[derive(Args)]
#[command(group = ArgGroup::new("changes").required(true).multiple(true)
    .args(["status", "assignee", "unassign", "severity"]))]
pub struct SetArgs {
    /// Finding ID, or a prefix of at least six digits
    #[arg(value_name = "ID")]
    id: String,
    /// Status of the investigation
    #[arg(long, value_enum)]
    status: Option<StatusArg>,
    /// Assign the finding to a user
    #[arg(long, value_name = "NAME", conflicts_with = "unassign")]
    #[arg(value_parser = clap::builder::NonEmptyStringValueParser::new())]
    assignee: Option<String>,
    /// Remove the assignee
    #[arg(long)]
    unassign: bool,
    /// Override the detected severity; `none` removes the override
    #[arg(long, value_name = "LEVEL", value_parser = parse_severity_override)]
    severity: Option<SeverityArg>,
    /// Print the planned changes without applying them
    #[arg(long)]
    plan: bool,
    #[command(flatten)]
    common: CommonArgs,
}

/// A severity override, where `None` removes the override.
#[derive(Clone, Copy)]
struct SeverityArg(Option<Severity>);

fn parse_severity(text: &str) -> Result<Severity, String> {
    let levels = Severity::ALL.map(|severity| severity.name().to_lowercase()).join(", ");
    Severity::parse(text).ok_or_else(|| format!("{text:?} is not a severity: use {levels}"))
}

fn parse_severity_override(text: &str) -> Result<SeverityArg, String> {
    if text == "none" {
        return Ok(SeverityArg(None));
    }
    Ok(SeverityArg(Some(parse_severity(text)?)))
}

impl SetArgs {
    /// Converts the options to an update, in which `None` leaves a field unchanged and `Some(None)`
    /// clears it.
    fn triage_update(&self) -> TriageUpdate {
        let status = self.status.map(Into::into);
        let given = self.assignee.as_deref().map(|name| Some(name.into()));
        let assignee = given.or(self.unassign.then_some(None));
        let severity = self.severity.map(|SeverityArg(level)| level);
        TriageUpdate { status, assignee, classification: None, severity }
    }
}

pub async fn run(command: &FindingsCommand) -> Result<ExitCode> {
    match command {
        FindingsCommand::Show(args) => return show(args).await,
        FindingsCommand::List(args) => list(args).await?,
        FindingsCommand::Set(args) => set(args).await?,
    }
    Ok(ExitCode::SUCCESS)
}

async fn list(args: &ListArgs) -> Result<()> {
    let is_json = args.common.output == Output::Json;
    let query = FindingQuery {
        severity: args.severity,
        open: args.open,
        entity: args.entity.clone(),
        limit: args.limit.unwrap_or(if is_json { u32::MAX } else { PAGE_SIZE as u32 }),
        ..FindingQuery::default()
    };
    let search = args.search.as_deref().unwrap_or_default();
    let search = admin::query::Query::parse(search, admin::now())?;

    let (findings, _) = args.common.place.open(None).await?;
    let listing = findings.search(query, &search).await?;
    if is_json {
        let all: Vec<FindingView> = listing.records.iter().map(FindingView::from).collect();
        return print_json(&json!({
            "node": listing.node, "known": listing.total, "matching": listing.matching,
            "threats": all,
        }));
    }

    let mut text = String::new();
    if !listing.records.is_empty() {
        text = format!("{}\n", output::HEADING);
    }
    // A finding of class `Signature` consists of another product's alerts. Their names are in its
    // filing, the terms by which it is searched, so filings are fetched only for these.
    let has_alerts =
        listing.records.iter().any(|record| record.class == domain::FindingClass::Signature);
    let filings = if has_alerts { findings.filings().await? } else { Default::default() };
    for record in &listing.records {
        let signatures = search.signatures(record, filings.get(&record.id));
        let signatures = signatures.map(|names| format!(": {}", formatting::visible(&names)));
        text += &format!("{}{}\n", output::line(record), signatures.unwrap_or_default());
    }

    let shown = number(listing.records.len() as u64);
    let all = number(listing.matching);
    let known = plural(listing.total, "finding", "findings");
    print(&format!("{text}{shown} of {all}; {} has {known}\n", listing.node))
}

async fn show(args: &ShowArgs) -> Result<ExitCode> {
    let (findings, _) = args.common.place.open(Some(&args.id)).await?;
    let ServedFinding { node, record } = findings.get(&parse_finding_id(&args.id)?).await?;
    let Gathered { found: examples, missing } = findings.examples(record.id).await?;
    for name in &missing {
        eprintln!("watchfire: node {name} is unreachable, so the evidence may be incomplete");
    }

    let mut view = json!(FindingView::from(&record));
    view["matched_rules"] = rules_json(&examples);
    let text = || format!("{}as seen by {node}", output::details(&record, &examples));
    emit(args.common.output, &view, text)?;
    Ok(args.incomplete.exit_code(missing.is_empty()))
}

/// Returns the full name of an assignee, and warns if the cluster has no such user. A `current`
/// assignee is always valid, and a local store accepts any name because it has no users.
///
/// Triage must work without a quorum, so a name that cannot be checked is accepted with a warning.
pub async fn check_assignee(
    source: &FindingSource,
    name: &str,
    current: &[Text],
    warn: impl FnOnce(&str),
) -> Result<Text> {
    let is_current = current.iter().any(|assignee| *assignee == *name);
    let Some(cluster) = source.cluster().filter(|_| !is_current) else { return Ok(name.into()) };
    let operator = source.operator().map(|operator| operator.name).unwrap_or_default();
    if operator == name {
        return Ok(operator);
    }

    if let Ok(Ok(access)) = timeout(USERS_TIMEOUT, cluster.access()).await {
        return Ok(resolve_assignee(&access, name, &operator, admin::now(), warn)?);
    }
    warn(&format!("cannot check that {name} is a user: the leader did not respond"));
    Ok(name.into())
}

pub(super) fn print_warning(text: &str) {
    eprintln!("watchfire: {text}");
}

async fn set(args: &SetArgs) -> Result<()> {
    let (findings, backend) = args.common.place.open(Some(&args.id)).await?;
    let ServedFinding { node, record } = findings.get(&parse_finding_id(&args.id)?).await?;
    let mut update = args.triage_update();
    if let Some(Some(name)) = &mut update.assignee {
        let current = admin::assignee(&record).cloned();
        *name = check_assignee(&findings, name, current.as_slice(), print_warning).await?;
    }

    let changes = admin::describe_changes(&record, &update);
    if args.plan || changes.is_empty() {
        let summary = if changes.is_empty() { "no change".into() } else { changes.join("; ") };
        return print_result(args, "plan", &summary, &record);
    }

    let changed = findings.triage(record, &update).await?;
    // Tells the user whether the change went to a cluster or to the local state.
    backend.report_change();
    let text = format!("{} (stored on {node})", changed.descriptions.join("; "));
    print_result(args, "done", &text, &changed.record)
}

fn print_result(args: &SetArgs, key: &str, text: &str, record: &ReplicatedFinding) -> Result<()> {
    let value = json!({ key: text, "threat": FindingView::from(record) });
    emit(args.common.output, &value, || format!("{key}: {text}"))
}
