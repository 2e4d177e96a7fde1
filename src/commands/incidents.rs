//! `watchfire incidents`: triages, comments on, merges and splits the incidents of a cluster or of
//! `detect`.

mod case_report;
mod timeline;

use super::findings::{PAGE_SIZE, StatusArg, check_assignee, print_warning};
use crate::backend::{Backend, BackendArgs, default_cluster};
use crate::options::IncompleteArgs;
use crate::prompt::{Output, emit, emit_field, print, print_json, print_styled, stdout_style};
use admin::{FindingSource, IncidentSelection, incident_history_json, incident_record_json};
use anyhow::{Result, bail};
use clap::builder::{NonEmptyStringValueParser, PossibleValuesParser, TypedValueParser as _};
use clap::{ArgGroup, Args, Subcommand};
use cluster::transport::{Permission, Resource};
use domain::{FindingId, Severity, Text};
use formatting::{number, plural, time, truncate, visible};
use incidents::{
    Action, Activity, Annotation, ClosingReason, CommentId, HistoryItem, IncidentId,
    IncidentRecord, Update,
};
use pipeline::findings::parse_finding_id;
use pipeline::findings::view::status_name;
use report::terminal::with_timeline;
use serde_json::{Value, json};
use std::process::ExitCode;

/// The number of finding IDs that `show` prints as text.
const MAX_FINDING_IDS: usize = 12;

const AFTER_HELP: &str = "\
An incident is a group of related findings, with a status, an assignee, comments and a history.
Every ID that it has had keeps working. Any node accepts changes, even during a partition.

Examples:
  watchfire incidents list --unassigned
  watchfire incidents show inc-3fa92b01c770
  watchfire incidents set inc-3fa92b01c770 --status in-progress --assignee ann
  watchfire incidents comment inc-3fa92b01c770 'Isolated the host'
  watchfire incidents set inc-3fa92b01c770 --status closed --reason true-positive
  watchfire incidents list --state                  list the incidents of `watchfire detect`

Exit codes: 0 done, 1 failed or no node is reachable, 5 the output lacks events.";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum IncidentsCommand {
    /// List incidents by severity, and then by recency, risk and relevance
    List(ListArgs),
    /// Show an incident with its timeline, comments and history
    Show {
        #[command(flatten)]
        incident: IncidentArgs,
        #[command(flatten)]
        incomplete: IncompleteArgs,
    },
    /// Print every rule match and model alert of an incident, for Timesketch or Timeline Explorer
    Timeline(timeline::TimelineArgs),
    /// Write an incident's answers, story, comments, responses and evidence hashes to an HTML file
    Report(case_report::ReportArgs),
    /// Acknowledge, assign, close or reopen an incident
    Set(SetArgs),
    /// Add, edit or erase a comment
    Comment(CommentArgs),
    /// Add or remove tags
    Tag {
        #[command(flatten)]
        incident: IncidentArgs,
        /// Tags to add, each one word
        #[arg(value_name = "TAG", required_unless_present = "remove")]
        add: Vec<Text>,
        /// Remove this tag; repeatable
        #[arg(long, value_name = "TAG")]
        remove: Vec<Text>,
    },
    /// Change the severity; new evidence ends a lower one
    Severity {
        #[command(flatten)]
        incident: IncidentArgs,
        /// The new severity
        #[arg(value_parser = ["low", "medium", "high", "critical", "detected"])]
        severity: String,
    },
    /// Merge two incidents; the newer ID becomes an alias of the older one
    Merge {
        #[command(flatten)]
        incident: IncidentArgs,
        /// ID of the other incident
        other: IncidentId,
    },
    /// Undo a merge
    Unmerge {
        #[command(flatten)]
        incident: IncidentArgs,
        /// The alias that becomes an incident again
        alias: IncidentId,
    },
    /// Move findings to a new incident
    Split {
        #[command(flatten)]
        incident: IncidentArgs,
        /// IDs or ID prefixes of the findings, as `incidents show` lists them
        #[arg(required = true, value_name = "FINDING")]
        findings: Vec<String>,
    },
}

#[derive(Args)]
pub struct CommonArgs {
    #[command(flatten)]
    backend: BackendArgs,
    /// Use this node [default: the first that responds]
    #[arg(long, value_name = "NAME", conflicts_with = "state")]
    node: Option<String>,
    /// Output format
    #[arg(long, value_enum, value_name = "FORMAT", default_value_t = Output::Text)]
    pub output: Output,
}

impl CommonArgs {
    pub async fn open(&self) -> Result<(FindingSource, Backend)> {
        let mut options = self.backend.clone();
        // `--node` without `--cluster` implies the local cluster.
        options.cluster = options.cluster.or(self.node.as_ref().map(|_| default_cluster().into()));
        let backend = options.try_select(None).await?;
        Ok((backend.findings(self.node.as_deref()).await?, backend))
    }
}

#[derive(Args)]
pub struct IncidentArgs {
    /// Incident ID
    id: IncidentId,
    #[command(flatten)]
    common: CommonArgs,
}

#[derive(Args)]
pub struct ListArgs {
    /// Only incidents with this status [default: all that are not closed]
    #[arg(long, value_parser = ["open", "in-progress", "closed", "all"])]
    status: Option<String>,
    /// Only the incidents of this user
    #[arg(long, value_name = "NAME", value_parser = NonEmptyStringValueParser::new())]
    assignee: Option<String>,
    /// Only incidents without an assignee
    #[arg(long, conflicts_with = "assignee")]
    unassigned: bool,
    /// Only the incidents that are folded as noise [default: left out as text, included as JSON]
    #[arg(long)]
    folded: bool,
    /// Only incidents with a finding that matches this search, as in `findings list`
    #[arg(long, value_name = "QUERY", allow_hyphen_values = true)]
    search: Option<String>,
    /// Maximum number of incidents [default: 50 as text, all as JSON]
    #[arg(long, value_name = "N")]
    limit: Option<usize>,
    /// Number of incidents to skip
    #[arg(long, value_name = "N", default_value_t = 0)]
    offset: usize,
    #[command(flatten)]
    common: CommonArgs,
}

const REASONS: [&str; 5] =
    ["true-positive", "false-positive", "expected", "duplicate", "undetermined"];

#[derive(Args)]
#[command(group = ArgGroup::new("changes").required(true).multiple(true)
    .args(["status", "assignee", "unassign", "contained"]))]
pub struct SetArgs {
    /// Status of the investigation
    #[arg(long, value_enum)]
    status: Option<StatusArg>,
    /// Reason for closing; the models learn from true and false positives
    #[arg(long, requires = "status")]
    #[arg(value_parser = PossibleValuesParser::new(REASONS)
        .try_map(|name| ClosingReason::parse(&name).ok_or("unknown reason")))]
    reason: Option<ClosingReason>,
    /// Change the status of only this finding; repeatable [default: all findings]
    #[arg(long, value_name = "ID", requires = "status")]
    finding: Vec<String>,
    /// Assign the incident to a user
    #[arg(long, value_name = "NAME", value_parser = NonEmptyStringValueParser::new())]
    assignee: Option<String>,
    /// Remove the assignee
    #[arg(long, conflicts_with = "assignee")]
    unassign: bool,
    /// Record that the attack is contained; `--contained=false` withdraws that
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true)]
    #[arg(default_missing_value = "true")]
    contained: Option<bool>,
    /// Print the planned changes without applying them
    #[arg(long)]
    plan: bool,
    #[command(flatten)]
    incident: IncidentArgs,
}

#[derive(Args)]
pub struct CommentArgs {
    #[command(flatten)]
    incident: IncidentArgs,
    /// Plain text of up to 4,096 bytes
    #[arg(required_unless_present = "erase")]
    text: Option<String>,
    /// Replace the text of this comment of yours
    #[arg(long, value_name = "COMMENT")]
    edit: Option<CommentId>,
    /// Erase this comment of yours; an administrator can erase any
    #[arg(long, value_name = "COMMENT", conflicts_with_all = ["text", "edit"])]
    erase: Option<CommentId>,
}

pub async fn run(command: &IncidentsCommand) -> Result<ExitCode> {
    match command {
        IncidentsCommand::Show { incident, incomplete } => {
            return show(incident, *incomplete).await;
        }
        IncidentsCommand::Timeline(args) => return timeline::run(args).await,
        IncidentsCommand::Report(args) => return case_report::run(args).await,
        IncidentsCommand::List(args) => list(args).await?,
        IncidentsCommand::Set(args) => set(args).await?,
        IncidentsCommand::Comment(args) => comment(args).await?,
        IncidentsCommand::Tag { incident, add, remove } => tag(incident, add, remove).await?,
        IncidentsCommand::Severity { incident, severity } => {
            // `detected` parses as `None`, which restores the detected severity.
            let chosen = Annotation::Severity(Severity::parse(severity));
            open_and_act(incident, Action::Annotate(chosen)).await?;
        }
        IncidentsCommand::Merge { incident, other } => {
            open_and_act(incident, Action::Merge(*other)).await?;
        }
        IncidentsCommand::Unmerge { incident, alias } => {
            open_and_act(incident, Action::Unmerge(*alias)).await?;
        }
        IncidentsCommand::Split { incident, findings } => split(incident, findings).await?,
    }
    Ok(ExitCode::SUCCESS)
}

async fn tag(args: &IncidentArgs, add: &[Text], remove: &[Text]) -> Result<()> {
    let (source, backend) = args.common.open().await?;
    let tags = source.incident(args.id).await?.annotations.tags;
    for name in remove {
        let stored = name.trim().to_lowercase();
        if !tags.iter().any(|tag| **tag == *stored) {
            return Err(admin::Error::unknown("tag", name, tags).into());
        }
    }

    let change = Annotation::Tags { add: add.to_vec(), remove: remove.to_vec() };
    act(args, source, backend, Action::Annotate(change)).await
}

async fn open_and_act(args: &IncidentArgs, action: Action) -> Result<()> {
    let (source, backend) = args.common.open().await?;
    act(args, source, backend, action).await
}

/// Carries out an action, and prints the state of the incident that results.
async fn act(
    args: &IncidentArgs,
    source: FindingSource,
    backend: Backend,
    action: Action,
) -> Result<()> {
    let mut done = visible(&action.describe(args.id));
    // After a split, the new incident is shown. It is found through one of the moved findings.
    let moved = match &action {
        Action::Split(findings) => findings.first().copied(),
        _ => None,
    };

    let outcome = source.act_on_incident(args.id, action, &author(&source)).await?;
    if outcome.is_changed {
        // Tells the user whether the change went to a cluster or to the local state.
        backend.report_change();
    } else {
        done = "no change".into();
    }

    let list = source.incident_list(None).await?;
    let incident = match moved {
        Some(finding) => list.of_finding(finding),
        None => list.resolve(args.id),
    };
    let incident = incident.ok_or(incidents::Error::UnknownIncident(args.id))?;

    let value = json!({
        "done": done, "changed": outcome.is_changed, "comment": outcome.comment,
        "incident": incident_record_json(incident),
    });
    emit(args.common.output, &value, || {
        let comment = outcome.comment.map(|id| format!(" (comment {id})")).unwrap_or_default();
        format!("done: {done}{comment}\n{} is {}", incident.id, describe_state(incident))
    })
}

/// Returns the name in the operator's certificate, or the login name for a local store.
pub fn author(source: &FindingSource) -> Text {
    let login =
        || platform::process::variable("USER").filter(|name| !name.is_empty()).map(Text::from);
    source.operator().map(|operator| operator.name).or_else(login).unwrap_or_else(|| "local".into())
}

async fn set(args: &SetArgs) -> Result<()> {
    let (source, backend) = args.incident.common.open().await?;
    let incident = source.incident(args.incident.id).await?;
    // `None` leaves the assignee unchanged, and `Some(None)` removes it.
    let assignee = match &args.assignee {
        Some(name) => {
            Some(Some(check_assignee(&source, name, &incident.assignees, print_warning).await?))
        }
        None => args.unassign.then_some(None),
    };
    let findings = own_findings(&source, &incident, &args.finding).await?;
    let action = Action::Update(Update {
        status: args.status.map(Into::into),
        reason: args.reason,
        assignee,
        contained: args.contained,
        findings: Some(findings).filter(|listed| !listed.is_empty()),
    });

    if args.plan {
        let plan = visible(&action.describe(incident.id));
        return emit_field(args.incident.common.output, "plan", &plan);
    }
    act(&args.incident, source, backend, action).await
}

/// Resolves IDs and ID prefixes to findings of `incident`.
async fn own_findings(
    source: &FindingSource,
    incident: &IncidentRecord,
    ids: &[String],
) -> Result<Vec<FindingId>> {
    let mut findings = Vec::new();
    for id in ids {
        let finding = source.get(&parse_finding_id(id)?).await?.record;
        if !incident.findings().any(|own| own == finding.id) {
            bail!("finding {id} is not part of {}", incident.id);
        }
        findings.push(finding.id);
    }
    Ok(findings)
}

async fn split(args: &IncidentArgs, ids: &[String]) -> Result<()> {
    let (source, backend) = args.common.open().await?;
    let incident = source.incident(args.id).await?;
    let findings = own_findings(&source, &incident, ids).await?;
    act(args, source, backend, Action::Split(findings)).await
}

async fn comment(args: &CommentArgs) -> Result<()> {
    let (source, backend) = args.incident.common.open().await?;
    // A local store has no operator or roles, so its user may erase any comment.
    let is_admin = source
        .operator()
        .is_none_or(|operator| operator.role.allows(Permission::Write(Resource::People)));
    let action = match args.edit.or(args.erase) {
        Some(id) => Action::EditComment { id, text: args.text.clone(), is_admin },
        None => Action::Comment(args.text.clone().unwrap_or_default()),
    };
    act(&args.incident, source, backend, action).await
}

async fn list(args: &ListArgs) -> Result<()> {
    // An empty name selects the unassigned incidents.
    let assignee = args.assignee.clone().or(args.unassigned.then(String::new));
    let mut wanted = IncidentSelection::new(args.status.as_deref(), assignee)?;
    let search =
        admin::query::Query::parse(args.search.as_deref().unwrap_or_default(), admin::now())?;
    let (source, backend) = args.common.open().await?;
    wanted.is_folded = args.folded.then_some(true);
    let list = source.incident_list(None).await?;
    let list = source.prepare_selection(&mut wanted, &search, list).await?;
    let is_json = args.common.output == Output::Json;
    // An incident is folded as noise if its findings resemble false positives.
    let hides_noise = !is_json && !args.folded && args.search.is_none() && args.status.is_none();
    let all = list.incidents.iter().filter(|incident| wanted.matches(incident));
    let (folded, all): (Vec<&IncidentRecord>, Vec<_>) =
        all.partition(|incident| hides_noise && incident.is_folded());
    if !folded.is_empty() {
        eprintln!("watchfire: {} folded as noise; `--folded` lists them", folded.len());
    }

    let limit = args.limit.unwrap_or(if is_json { usize::MAX } else { PAGE_SIZE });
    let page = all.iter().copied().skip(args.offset).take(limit);
    if is_json {
        return print_json(&page.map(incident_record_json).collect());
    }
    if list.incidents.is_empty() {
        let advice = match backend {
            Backend::Cluster(_) => "to see which logs arrive, open Manage > Sources in the console",
            Backend::Local(_) => "the summary of `watchfire detect` says which logs it has read",
        };
        return print(&format!("no incidents yet; {advice}\n"));
    }
    if all.is_empty() {
        let total = plural(list.incidents.len() as u64, "incident", "incidents");
        return print(&format!("no matching incidents; `--status all` lists {total}\n"));
    }
    let note = page_note(args.offset, page.len(), all.len());
    print(&(table(page) + &note))
}

/// Returns the note below a page of incidents. It is empty if the page shows all of them.
fn page_note(offset: usize, shown: usize, total: usize) -> String {
    if shown == total {
        return String::new();
    }
    let end = offset + shown;
    let next = if end < total { format!("; next page: --offset {end}") } else { String::new() };
    format!("\n{shown} of {} incidents{next}\n", number(total as u64))
}

fn table<'a>(page: impl Iterator<Item = &'a IncidentRecord>) -> String {
    let line = |[id, severity, status, assignee, seen, title]: [&str; 6]| {
        format!("{id:16}  {severity:13} {status:11} {assignee:12} {seen:20}  {title}\n")
    };

    let mut text = line(["id", "severity", "status", "assignee", "last seen", "incident"]);
    for incident in page {
        let summary = &incident.summary;
        let assignee = truncate(&assignee_names(&incident.assignees), 12);
        let severity = summary.severity.name();
        let status = status_name(incident.status);
        let seen = time(summary.last_seen);
        let title = visible(&summary.title);
        text += &line([&summary.id, severity, status, &assignee, &seen, &title]);
    }
    text
}

/// Formats assignees for a column of a table.
pub fn assignee_names(all: &[Text]) -> String {
    if all.is_empty() { "-".into() } else { visible(&all.join(", ")) }
}

/// Describes the status and the assignees, such as "in-progress, assigned to ann".
fn describe_state(incident: &IncidentRecord) -> String {
    let mut text = status_name(incident.status).to_owned();
    if incident.details.is_settled {
        text += " by itself";
    }
    if let Some(reason) = incident.closing_reason {
        text += &format!(" as {}", reason.name().replace('_', " "));
    }
    if !incident.closed_findings.is_empty() {
        let open = incident.summary.findings.len();
        let all = incident.findings().count();
        text += &format!(" ({open} of {all} findings not closed)");
    }
    if incident.assignees.is_empty() {
        text + ", unassigned"
    } else {
        format!("{text}, assigned to {}", assignee_names(&incident.assignees))
    }
}

async fn show(args: &IncidentArgs, incomplete: IncompleteArgs) -> Result<ExitCode> {
    let (source, _) = args.common.open().await?;
    let incident = source.incident(args.id).await?;
    let history = source.incident_history(incident.id).await?;
    if args.common.output == Output::Json {
        let mut value = incident_record_json(&incident);
        value["history"] = incident_history_json(&history);
        if let (Some(members), Value::Object(story)) =
            (value.as_object_mut(), json!(source.story(&incident).await?))
        {
            members.extend(story);
        }
        print_json(&value)?;
        return Ok(ExitCode::SUCCESS);
    }

    let evidence = source.with_evidence(incident.summary.clone()).await?;
    let timeline = with_timeline(&evidence, &stdout_style());
    let history = history_lines(&history).join("\n");
    print_styled(&format!("{timeline}\n{}\n{history}\n", field_lines(&incident)))?;
    Ok(incomplete.exit_code(evidence.missing_nodes.is_empty()))
}

/// Formats a line for each field of an incident that has a value.
fn field_lines(incident: &IncidentRecord) -> String {
    let short = |id: FindingId| id.to_string()[..12].to_owned();
    let mut findings: Vec<String> = incident.findings().take(MAX_FINDING_IDS).map(short).collect();
    if let more @ 1.. = incident.findings().count() - findings.len() {
        findings.push(format!("and {more} more (--output json lists them)"));
    }
    let aliases: Vec<String> = incident.aliases.iter().map(ToString::to_string).collect();
    let tags = Vec::from_iter(incident.annotations.tags.iter().map(|tag| visible(tag)));

    let fields = [
        ("incident", Some(incident.id.to_string())),
        ("status", Some(describe_state(incident))),
        ("tags", Some(tags.join(", ")).filter(|all| !all.is_empty())),
        (
            "detected as",
            incident.annotations.detected_severity.map(|severity| severity.name().into()),
        ),
        ("tickets", Some(visible(&incident.ticket_list())).filter(|all| !all.is_empty())),
        ("opened", Some(time(incident.opened_at))),
        ("acknowledged", incident.acknowledged_at.map(time)),
        ("contained", incident.contained_at.map(time)),
        ("closed", incident.closed_at.map(time)),
        ("relevance", incident.relevance.map(|share| format!("{:.0}%", share * 100.0))),
        ("folded", incident.is_folded().then(|| "its findings resemble false positives".into())),
        ("aliases", Some(aliases.join(", ")).filter(|all| !all.is_empty())),
        ("previous", incident.previous.map(String::from)),
        ("findings", Some(findings.join(", "))),
    ];
    fields.into_iter().filter_map(|(name, value)| Some(format!("{name:14} {}\n", value?))).collect()
}

/// Formats each change and comment as a line. A comment's text follows it, indented.
pub fn history_lines(history: &[HistoryItem]) -> Vec<String> {
    let mut lines = Vec::new();
    for item in history {
        let author = item.author.as_deref().unwrap_or("watchfire");
        let line = visible(&format!("{}  {author} {}", time(item.at), item.description()));
        match &item.activity {
            Activity::Comment { id, text: Some(text), .. } => {
                lines.push(format!("{line} [{id}]"));
                lines.extend(text.lines().map(|line| format!("    | {}", visible(line))));
            }
            Activity::Pinned { event: Some(event), .. } => {
                lines.push(line);
                lines.push(format!("    | {} {}", time(event.time), visible(&event.summary)));
            }
            _ => lines.push(line),
        }
    }
    lines
}
