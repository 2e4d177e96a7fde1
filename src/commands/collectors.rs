//! `watchfire collectors`: fetches the logs of cloud services.

use super::notify::{read_secret, warn_unreachable};
use crate::options::{AllNodesArgs, TimeUnit};
use crate::prompt::{ClusterArgs, emit};
use admin::Gathered;
use anyhow::{Result, bail};
use clap::error::ErrorKind;
use clap::{Arg, ArgMatches, Args, Command, FromArgMatches, Subcommand};
use collectors::config::{CollectorSpec, DEFAULT_BACKFILL_DAYS, DEFAULT_INTERVAL_SECS};
use collectors::message::{CollectorView, LogCheck};
use collectors::services::{KINDS, Kind, Setting};
use formatting::visible;
use host::tls::{TlsFiles, TlsOptions};
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;

const AFTER_HELP: &str = "\
One node runs each collector, and another continues where it stopped. A secret that starts with @
is read from a file. Secrets are never shown again. See docs/guides/collectors.md.

Examples:
  watchfire collectors add microsoft-365 --tenant ID --client-id ID --client-secret @secret.txt
  watchfire collectors add okta --url https://example.okta.com --token @token.txt
  watchfire collectors test okta       name any missing permission
  watchfire collectors list            show the lag of each collector
  watchfire collectors remove okta";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum CollectorsCommand {
    /// Add or update a collector, and test it
    Add(Box<AddArgs>),
    /// List the collectors with their lag and problems
    List(AllNodesArgs),
    /// Check that a collector can read each of its logs
    Test(NameArgs),
    /// Remove a collector and its secrets
    Remove(NameArgs),
}

#[derive(Args)]
pub struct NameArgs {
    /// Name of the collector
    name: String,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct AddArgs {
    #[command(subcommand)]
    service: ServiceArgs,
    /// Name of the collector: lowercase letters, digits, - and _ [default: that of the service]
    #[arg(long, global = true)]
    name: Option<String>,
    /// Read only these logs, separated by commas [default: depends on the service]
    #[arg(long, value_name = "LOGS", value_delimiter = ',', global = true)]
    logs: Vec<String>,
    /// Site that analyzes the records, and whose owner fetches them [default: the first site]
    #[arg(long, global = true)]
    site: Option<String>,
    /// History that a new collector reads, up to 90d [default: 3d]
    #[arg(long, value_name = "DURATION", global = true)]
    #[arg(value_parser = TimeUnit::DAYS.whole::<u32>(0..=90))]
    backfill: Option<u32>,
    /// Time between polls, from 5s to 1h [default: 1m]
    #[arg(long, value_name = "DURATION", global = true)]
    #[arg(value_parser = TimeUnit::SECONDS.whole::<u32>(5..=3_600))]
    every: Option<u32>,
    /// Allow a service on this machine or in a private network
    #[arg(long, global = true)]
    internal: bool,
    /// CA certificates in PEM to trust, in addition to the system's
    #[arg(long, value_name = "FILE", global = true)]
    authorities: Option<PathBuf>,
    /// Replace a collector of this name that reads another service or account
    #[arg(long, global = true)]
    replace: bool,
    #[command(flatten)]
    common: ClusterArgs,
}

/// A service and the values of its settings. The subcommands derive from the table of services.
struct ServiceArgs {
    kind: &'static Kind,
    values: Vec<(&'static Setting, String)>,
}

fn service_command(kind: &'static Kind) -> Command {
    let option = |setting: &Setting| {
        let value_name = if setting.is_secret { "SECRET|@FILE" } else { "VALUE" };
        Arg::new(setting.name)
            .long(&*setting.name.replace('_', "-").leak())
            .value_name(value_name)
            .required(setting.is_required)
            .allow_hyphen_values(setting.is_secret)
            .help(setting.label)
    };

    let mut help = format!("{}\n\nLogs: {}.", kind.preparation, kind.logs.join(", "));
    if !kind.other_logs.is_empty() {
        help += &format!(" With --logs also: {}.", kind.other_logs.join(", "));
    }
    Command::new(kind.name)
        .about(kind.title)
        .after_help(help)
        .args(kind.settings.iter().map(option))
}

impl Subcommand for ServiceArgs {
    fn augment_subcommands(command: Command) -> Command {
        command.subcommands(KINDS.map(service_command))
    }

    fn augment_subcommands_for_update(command: Command) -> Command {
        Self::augment_subcommands(command)
    }

    fn has_subcommand(name: &str) -> bool {
        Kind::find(name).is_some()
    }
}

impl FromArgMatches for ServiceArgs {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let selected = matches.subcommand().and_then(|(name, own)| Some((Kind::find(name)?, own)));
        let (kind, own) = selected.ok_or_else(|| clap::Error::new(ErrorKind::MissingSubcommand))?;
        let value =
            |setting: &'static Setting| Some((setting, own.get_one(setting.name).cloned()?));
        Ok(Self { kind, values: kind.settings.iter().filter_map(value).collect() })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|parsed| *self = parsed)
    }
}

pub async fn run(command: &CollectorsCommand) -> Result<ExitCode> {
    match command {
        CollectorsCommand::List(args) => return list(args).await,
        CollectorsCommand::Add(args) => add(args).await?,
        CollectorsCommand::Test(NameArgs { name, common }) => test(name, "tested", common).await?,
        CollectorsCommand::Remove(NameArgs { name, common }) => {
            common.open()?.remove_collector(name).await?;
            let text = || format!("removed collector {name}");
            emit(common.output, &json!({ "removed": name }), text)?;
        }
    }
    Ok(ExitCode::SUCCESS)
}

async fn add(args: &AddArgs) -> Result<()> {
    let ServiceArgs { kind, values } = &args.service;
    let mut service = json!({ "kind": kind.name });
    for (setting, value) in values {
        service[setting.name] =
            if setting.is_secret { json!(read_secret(value)?) } else { json!(value) };
    }

    let files = TlsFiles { authorities: args.authorities.as_deref(), ..TlsFiles::default() };
    let spec = CollectorSpec {
        service: serde_json::from_value(service)?,
        logs: args.logs.clone(),
        site: args.site.clone(),
        backfill_days: args.backfill.unwrap_or(DEFAULT_BACKFILL_DAYS),
        interval_secs: args.every.unwrap_or(DEFAULT_INTERVAL_SECS),
        internal: args.internal,
        tls: TlsOptions::from_files(files)?,
    };

    let cluster = args.common.open()?;
    let name = args.name.as_deref().unwrap_or(kind.name);
    let account = spec.service.account();
    let existing = cluster.collectors().await?.found.into_iter().find(|view| view.name == name);
    let is_other = |view: &CollectorView| view.kind != kind.name || view.account != account;
    if let Some(other) = existing.filter(|view| !args.replace && is_other(view)) {
        let other = format!("{} {}", other.kind, visible(&other.account));
        bail!("collector {name} already reads {other}; choose another --name, or pass --replace");
    }

    cluster.put_collector(name, spec).await?;
    test(name, "saved", &args.common).await
}

/// Tests a collector, and fails unless it can read all logs. `done` is the command's first word.
async fn test(name: &str, done: &str, common: &ClusterArgs) -> Result<()> {
    let checks = common.open()?.test_collector(name).await?;
    let readable = checks.iter().filter(|check| check.problem.is_none());
    let readable: Vec<&str> = readable.map(|check| check.log.as_str()).collect();
    emit(common.output, &json!({ done: name, "logs": checks }), || match &readable[..] {
        [] => format!("{done} collector {name}"),
        logs => format!("{done} collector {name}; readable logs: {}", logs.join(", ")),
    })?;

    let problems = LogCheck::problems(&checks);
    if !problems.is_empty() {
        bail!("cannot read {}", problems.join("\ncannot read "));
    }
    Ok(())
}

async fn list(AllNodesArgs { incomplete, common }: &AllNodesArgs) -> Result<ExitCode> {
    let Gathered { found: all, missing } = common.open()?.collectors().await?;
    warn_unreachable(&missing);
    emit(common.output, &json!({ "collectors": all, "missing": missing }), || {
        if all.is_empty() {
            return "no collectors; see `watchfire collectors add --help`".into();
        }
        all.iter().map(format_collector).collect::<Vec<_>>().join("\n")
    })?;
    Ok(incomplete.exit_code(missing.is_empty()))
}

fn format_collector(view: &CollectorView) -> String {
    let state = match &view.node {
        Some(node) if view.lag_secs.is_some() => format!("{} behind, on {node}", view.lag()),
        _ => view.lag(),
    };
    let head = format!("{:16} {} {}: {state}", view.name, view.kind, visible(&view.account));
    view.warnings.iter().fold(head, |text, warning| format!("{text}\n  {}", visible(warning)))
}
