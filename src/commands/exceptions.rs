//! `watchfire exceptions`: manages the exceptions that suppress known benign findings.

use crate::backend::{Backend, BackendArgs};
use crate::paths;
use crate::prompt::{Output, OutputArgs, emit, print};
use admin::rules::{RuleCatalog, RuleStore};
use admin::{
    ExceptionPreview, ExceptionStatus, FindingSource, Gathered, check_conditions, now,
    validate_exception,
};
use anyhow::{Context, Result};
use clap::{Args, Subcommand};
use domain::exception::{Exception, SuppressionCounts};
use domain::{Text, Timestamp};
use pipeline::adapters::documents::{LISTS, RULES};
use pipeline::findings::parse_finding_id;
use rules::RuleSet;
use serde_json::{Value, json};

use formatting::{number, plural, time, visible};

const AFTER_HELP: &str = "\
An exception suppresses findings by host, account, address or rule. All given conditions must match.
Suppressed events are counted in the `detect` summary and in `exceptions list`, and are not used for
training. Exceptions expire after 30 days by default. With context tables (see `watchfire context`),
a host, account or address can also be a condition such as zone=lab, owner=ops or asn=64500.

Examples:
  watchfire exceptions add --finding 3f2a9c          propose the narrowest exception
  watchfire exceptions add --finding 3f2a9c --reason \"backup server\"    add it
  watchfire exceptions add --host 10.0.0.5 --rule \"Large port scan of one host\" --reason scanner
  watchfire exceptions add --address 198.51.100.0/24 --reason pentest --for 8w
  watchfire exceptions add --finding 3f2a9c --filter 'ParentImage:*backup.exe' --reason backup
  watchfire exceptions list
  watchfire exceptions remove 5d0c
  watchfire exceptions list --cluster watchfire-cluster/operator.toml    in a cluster";

/// Default lifetime of an exception. Exceptions expire so that they get reviewed.
const DEFAULT_LIFETIME: &str = "30d";

const MAX_PREVIEW_FINDINGS: usize = 5;

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum ExceptionsCommand {
    /// Suppress findings about a host, account, address or rule for a limited time
    Add(Box<AddArgs>),
    /// List exceptions with their suppression counts and expiry
    List(ExceptionStoreArgs),
    /// Remove an exception, so that matching findings are reported again
    Remove(RemoveArgs),
}

/// Selects the exceptions of `detect` or those of a cluster.
#[derive(Args)]
pub struct ExceptionStoreArgs {
    #[command(flatten)]
    backend: BackendArgs,
    #[command(flatten)]
    printed: OutputArgs,
}

impl ExceptionStoreArgs {
    async fn open(&self, finding: Option<&str>) -> Result<(FindingSource, Backend)> {
        let backend = self.backend.select_for_change(finding).await?;
        let findings = match &backend {
            Backend::Cluster(_) => backend.findings(None).await?,
            // Exceptions may be added before the first run, so the state need not exist yet.
            Backend::Local(dir) => FindingSource::open_local(&paths::state_file(dir.clone()))
                .context("cannot open the exceptions; stop any `detect` that uses this state")?,
        };
        Ok((findings, backend))
    }
}

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct AddArgs {
    /// Host that the findings are about: a name, an address or a network
    #[arg(long, value_name = "HOST")]
    host: Option<Text>,
    /// Account in the events
    #[arg(long, value_name = "NAME")]
    account: Option<Text>,
    /// Address or network at either end of the events
    #[arg(long, value_name = "ADDRESS")]
    address: Option<Text>,
    /// Rule title or ID, or `models` for anomaly detections (repeatable)
    #[arg(long, value_name = "RULE")]
    rule: Vec<Text>,
    /// Condition on any of the event's fields, as in `watchfire search`
    #[arg(long, value_name = "QUERY", allow_hyphen_values = true)]
    filter: Option<Text>,
    /// Propose the narrowest exception that would have suppressed this finding; with --reason, add
    /// it
    #[arg(long, value_name = "ID", conflicts_with_all = ["host", "account", "address", "rule"])]
    finding: Option<String>,
    /// Reason for the exception
    #[arg(long, value_name = "TEXT", required_unless_present = "finding")]
    reason: Option<Text>,
    /// Lifetime in hours, days or weeks: 12h, 30d, 8w
    #[arg(long = "for", value_name = "DURATION", default_value = DEFAULT_LIFETIME,
      value_parser = parse_lifetime)]
    length: f64,
    /// Last day, or exact expiry time, in UTC: 2026-03-01 or 2026-03-01T12:00:00Z
    #[arg(long = "expires", value_name = "TIME", value_parser = parse_expiry)]
    until: Option<Timestamp>,
    #[command(flatten)]
    place: ExceptionStoreArgs,
}

#[derive(Args)]
pub struct RemoveArgs {
    /// ID of the exception, or a prefix of it
    #[arg(value_name = "ID")]
    id: String,
    #[command(flatten)]
    place: ExceptionStoreArgs,
}

fn parse_lifetime(text: &str) -> Result<f64, &'static str> {
    // `3m` is more likely to mean months than minutes here.
    let secs = domain::duration::parse_secs(text).filter(|_| text.ends_with(['h', 'd', 'w']));
    secs.ok_or("expected hours, days or weeks, such as 12h, 30d or 8w")
}

/// Parses an expiry time. A date without a time means the end of that day.
fn parse_expiry(text: &str) -> Result<Timestamp, String> {
    let day = text.len() == "2026-03-01".len();
    let time = indicators::time::parse(text);
    let time =
        time.ok_or("expected a date such as 2026-03-01, or a time such as 2026-03-01T12:00:00Z")?;
    Ok(if day { time.plus_secs(24.0 * 3_600.0) } else { time })
}

pub async fn run(command: &ExceptionsCommand) -> Result<()> {
    match command {
        ExceptionsCommand::Add(args) => add(args).await,
        ExceptionsCommand::List(place) => list(place).await,
        ExceptionsCommand::Remove(args) => {
            let (findings, backend) = args.place.open(None).await?;
            let removed = findings.remove_exception(&args.id).await?;
            backend.report_change();
            let id = removed.id().to_string();
            let scope = removed.scope();
            let text = || format!("removed exception {id} ({})", visible(&scope));
            emit(args.place.printed.output, &json!({ "removed": id, "scope": scope }), text)
        }
    }
}

/// Adds the narrowest exception for a finding that is correct but benign.
pub async fn add_for_finding(finding: &str, backend: BackendArgs) -> Result<()> {
    let place = ExceptionStoreArgs { backend, printed: OutputArgs { output: Output::Text } };
    let args = AddArgs {
        host: None,
        account: None,
        address: None,
        rule: Vec::new(),
        filter: None,
        finding: Some(finding.into()),
        reason: Some(admin::EXPECTED_REASON.into()),
        length: parse_lifetime(DEFAULT_LIFETIME).map_err(anyhow::Error::msg)?,
        until: None,
        place,
    };
    add(&args).await
}

/// Builds the exception from the options, or the one or more that suppress the named finding.
async fn build_exceptions(
    args: &AddArgs,
    findings: &FindingSource,
    backend: &Backend,
) -> Result<Vec<Exception>> {
    let scopes = if let Some(id) = &args.finding {
        let record = findings.get(&parse_finding_id(id)?).await?.record;
        let proposed = findings.exceptions_for(&record, args.filter.clone()).await?;

        let stored = findings.examples(record.id).await?.found.len() as u64;
        let has_own_filter = args.filter.is_none() && proposed[0].filter.is_some();
        if has_own_filter && stored < record.verdicts() {
            eprintln!(
                "watchfire: the filter covers the {} stored of {} events; others that differ are \
                 reported again, unless you widen it with --filter",
                number(stored),
                number(record.verdicts())
            );
        }
        proposed
    } else {
        let given = check_conditions(Exception {
            host: args.host.clone(),
            account: args.account.clone(),
            address: args.address.clone(),
            rules: args.rule.iter().cloned().collect(),
            filter: args.filter.clone(),
            ..Exception::default()
        })?;
        check_rules(findings, backend, &given).await?;
        vec![given]
    };

    let added = now();
    let complete = |scope| Exception {
        reason: args.reason.clone().unwrap_or_default(),
        by: platform::process::variable("USER").unwrap_or_default().into(),
        added,
        until: args.until.unwrap_or_else(|| added.plus_secs(args.length)),
        ..scope
    };
    Ok(scopes.into_iter().map(complete).collect())
}

async fn add(args: &AddArgs) -> Result<()> {
    let (findings, backend) = args.place.open(args.finding.as_deref()).await?;
    let all = build_exceptions(args, &findings, &backend).await?;

    let is_proposal = args.reason.is_none();
    if !is_proposal {
        // An invalid one must not leave the others added.
        let valid = all.iter().cloned().map(validate_exception).collect::<Result<Vec<_>, _>>()?;
        for exception in valid {
            findings.add_exception(exception).await?;
        }
        backend.report_change();
    }

    let outcome = if is_proposal { "proposed" } else { "added" };
    let mut values = Vec::new();
    let mut text = String::new();
    for exception in &all {
        let effect = findings.preview_exception(&with_titles(exception)).await?;
        values.push(outcome_json(outcome, exception, &effect));
        text += &outcome_text(outcome, exception, &effect);
    }

    if is_proposal && args.filter.is_some() {
        text += "to add it, repeat the command with --reason TEXT\n";
    } else if is_proposal && let Some(finding) = &args.finding {
        let place = backend_option(&backend);
        text += &format!(
            "to add it: watchfire exceptions add --finding {finding} --reason TEXT{place}\n"
        );
    }

    let mut value = values.remove(0);
    if !values.is_empty() {
        value["further"] = values.into();
    }
    emit(args.place.printed.output, &value, || text.trim_end().to_owned())
}

fn outcome_json(outcome: &str, exception: &Exception, effect: &ExceptionPreview) -> Value {
    let hidden: Vec<_> = effect.hidden.iter().map(|finding| finding.id.to_string()).collect();
    json!({
        outcome: exception.id().to_string(),
        "exception": exception,
        "would_have_hidden": hidden,
        "of_findings": effect.scanned,
    })
}

fn outcome_text(outcome: &str, exception: &Exception, effect: &ExceptionPreview) -> String {
    let preview = if exception.filter.is_some() {
        "  `watchfire search` with the same filter shows the events that it covers\n".to_owned()
    } else if exception.uses_context() {
        "  conditions on context have no preview\n".to_owned()
    } else {
        describe_effect(effect)
    };

    let scope = visible(&exception.scope());
    let until = time(exception.until);
    format!("{outcome}: {scope}\n  until {until}, id {}\n{preview}", exception.id())
}

/// Returns the option that selects a backend, with a leading space.
fn backend_option(backend: &Backend) -> String {
    match backend {
        Backend::Cluster(config) => format!(" --cluster {}", config.display()),
        Backend::Local(Some(dir)) => format!(" --state {}", dir.display()),
        Backend::Local(None) => " --state".to_owned(),
    }
}

fn describe_effect(effect: &ExceptionPreview) -> String {
    let hidden = effect.hidden.len();
    let total = plural(effect.scanned, "finding", "findings");
    let mut text =
        format!("  would have suppressed {} of the last {total}\n", number(hidden as u64));

    for finding in effect.hidden.iter().take(MAX_PREVIEW_FINDINGS) {
        let id = finding.id.to_string();
        let at = time(finding.last_seen);
        let entity = visible(&finding.entity.to_string());
        text += &format!("    {id:.12}  {at}  {}: {entity}\n", finding.class.display_title());
    }
    if hidden > MAX_PREVIEW_FINDINGS {
        text += &format!("    and {} more\n", number((hidden - MAX_PREVIEW_FINDINGS) as u64));
    }
    text
}

/// Adds the titles of the built-in rules that the exception names by ID, because findings refer to
/// rules by title.
fn with_titles(exception: &Exception) -> Exception {
    let shipped = RuleSet::built_in();
    let mut extended = exception.clone();
    let named = |id: &str| exception.rules.iter().any(|rule| rule.eq_ignore_ascii_case(id));
    extended.rules.extend(
        shipped.rules().filter(|builtin| named(builtin.id)).map(|builtin| builtin.title.into()),
    );
    extended
}

/// Refuses an exception for a rule that does not exist, which would suppress nothing.
async fn check_rules(
    findings: &FindingSource,
    backend: &Backend,
    exception: &Exception,
) -> Result<()> {
    let mut names = exception.rules.clone();
    if names.is_empty() {
        return Ok(());
    }

    let mut added = RuleStore::default();
    if let Backend::Local(dir) = backend {
        let state = host::paths::state_dir(dir.clone());
        let is_list =
            |name: &str| name.starts_with(LISTS) && state.join(format!("{name}.jsonl")).exists();
        names.retain(|name| !is_list(name));
        added = RuleStore::open(dir.clone())?;
    } else if let Some(cluster) = findings.cluster()
        && let Some(document) = cluster.documents().await?.get(RULES)
    {
        added = RuleStore::from_json(&cluster.document(document).await?)?;
    }
    Ok(findings.check_rules(&names, &RuleCatalog::new(added, None)).await?)
}

async fn list(args: &ExceptionStoreArgs) -> Result<()> {
    let (findings, _) = args.open(None).await?;
    let Gathered { found: all, missing } = findings.exceptions().await?;
    for (node, reason) in &missing {
        eprintln!("watchfire: suppression counts from {node} are missing: {reason}");
    }

    if args.printed.output == Output::Json {
        return crate::prompt::print_json(&json!({ "exceptions": all, "missing": missing }));
    }
    if all.is_empty() {
        return print("no exceptions; `watchfire exceptions add --help` shows how to add one\n");
    }
    print(&all.iter().map(format_exception).collect::<String>())
}

fn format_exception(status: &ExceptionStatus) -> String {
    let ExceptionStatus { id, scope, exception, is_over, inactive, hidden } = status;
    let SuppressionCounts { verdicts, partly, last } = *hidden;
    let ends = if *is_over { "expired" } else { "until" };
    let all = plural(verdicts, "event", "events");
    let summary = match (verdicts, partly) {
        (0, 0) => "nothing suppressed yet".to_owned(),
        (_, 0) => format!("suppressed {all}"),
        _ => format!(
            "suppressed {all}; {} more were still reported for other reasons",
            number(partly)
        ),
    };
    let last =
        if verdicts + partly > 0 { format!(", last match {}", time(last)) } else { String::new() };
    let by = if exception.by.is_empty() { String::new() } else { format!(", by {}", exception.by) };
    let warning = inactive.as_ref().map(|advice| format!("  INACTIVE; {}\n", visible(advice)));

    format!(
        "{id}  {}\n  {}{}\n  {ends} {}; {summary}{last}\n{}",
        visible(scope),
        visible(&exception.reason),
        visible(&by),
        time(exception.until),
        warning.unwrap_or_default()
    )
}
