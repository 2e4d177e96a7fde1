//! `watchfire evaluate logs`: analyzes labelled logs with rules alone, models alone and both.

mod campaigns;

use crate::commands::detect::run_with_progress;
use crate::dates::DateArgs;
use crate::networks::NetworkArgs;
use crate::options::IncompleteArgs;
use crate::parser_files::ParserArgs;
use crate::paths;
use crate::prompt::{Output, print, print_json, progress_bar};
use anyhow::{Context, Result, bail};
use campaigns::{Campaign, Outcome};
use domain::DetectorKind;
use entities::IncidentBudget;
use formatting::{duration, visible};
use models::calibration::Budget;
use report::RunReport;
use rules::RuleSet;
use serde_json::json;
use standalone::RunRequest;
use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;

const AFTER_HELP: &str = "\
The labels are a CSV file with the columns campaign, actors, targets, first and last, as written by
`watchfire generate`. Actors and targets are separated by spaces, and times are in RFC 3339.

A campaign is found if a finding of at least medium severity names one of its actors during it or
up to an hour later. An incident of that severity is false if none of its findings belongs to a
campaign. The rules are the built-in ones, and the models learn from the logs as they are read.

Examples:
  watchfire generate --out week --duration 5d --campaign 'beacon:period=600s,start=50h,duration=8h'
  watchfire evaluate logs week --labels week.labels.csv";

/// A combination of detection methods.
struct Method {
    name: &'static str,
    uses_rules: bool,
    uses_models: bool,
}

const METHODS: [Method; 3] = [
    Method { name: "rules", uses_rules: true, uses_models: false },
    Method { name: "models", uses_rules: false, uses_models: true },
    Method { name: "both", uses_rules: true, uses_models: true },
];

#[derive(clap::Args)]
#[command(after_help = AFTER_HELP)]
pub struct Args {
    /// Log files or directories, optionally compressed
    #[arg(required = true, value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// The attack campaigns in the logs
    #[arg(long, value_name = "CSV")]
    labels: PathBuf,
    /// Acceptable rate of false positives from the event models
    #[arg(long, default_value = "10/million", value_name = "RATE")]
    budget: Budget,
    /// Acceptable false incidents from the models of hosts and accounts, per 100 hosts per day
    #[arg(long, default_value_t, value_name = "N")]
    incident_budget: IncidentBudget,
    /// Training seed: the same logs and seed give the same results
    #[arg(long, default_value_t = 0)]
    seed: u64,
    #[command(flatten)]
    networks: NetworkArgs,
    #[command(flatten)]
    dates: DateArgs,
    #[command(flatten)]
    parsers: ParserArgs,
    /// Output format
    #[arg(long, value_enum, value_name = "FORMAT", default_value_t = Output::Text)]
    output: Output,
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

pub fn run(args: &Args) -> Result<ExitCode> {
    let campaigns =
        campaigns::read(&args.labels).with_context(|| args.labels.display().to_string())?;

    let mut outcomes = Vec::new();
    let mut hosts = 0;
    let mut days = 0.0;
    let mut unread = BTreeSet::new();
    for method in &METHODS {
        let report = analyze(args, method)?;
        let Some((first, last)) = report.first_event.zip(report.last_event) else {
            bail!("the logs have no events; `watchfire detect` says why");
        };
        for source in &report.sources {
            if source.is_incomplete
                || paths::has_many_malformed(&source.name, &source.counts, &args.paths)
            {
                unread.insert(source.name.clone());
            }
        }
        hosts = report.windows.hosts;
        days = last.since(first) / 86_400.0;
        outcomes.push(Outcome::new(method.name, &report, &campaigns));
    }

    if args.output == Output::Json {
        let names: Vec<&str> = campaigns.iter().map(|campaign| campaign.name.as_str()).collect();
        print_json(
            &json!({ "campaigns": names, "hosts": hosts, "days": days, "methods": outcomes }),
        )?;
    } else {
        print(&table(&campaigns, &outcomes, hosts, days)?)?;
    }

    for name in &unread {
        eprintln!("watchfire: {}: not read in full; `watchfire detect` says why", visible(name));
    }
    Ok(args.incomplete.exit_code(unread.is_empty()))
}

/// Runs detection on the logs with only the parts that `method` uses.
fn analyze(args: &Args, method: &Method) -> Result<RunReport> {
    let (inputs, problems) = paths::require_logs(&args.paths, "read")?;
    let Some(size) = inputs.iter().map(|input| input.size).sum::<Option<u64>>() else {
        bail!("the logs are read three times, so they must be files and not a pipe");
    };

    let (rules, _) =
        if method.uses_rules { RuleSet::load_with_built_in(&[]) } else { RuleSet::load_only(&[]) };
    let request = RunRequest {
        problems,
        options: args.dates.options_with(args.parsers.load(None)?),
        internal_networks: args.networks.internal(),
        seed: args.seed,
        learns: method.uses_models,
        incident_budget: args.incident_budget,
        disabled_models: DetectorKind::ALL.into_iter().filter(|_| !method.uses_models).collect(),
        ..RunRequest::new(inputs, Arc::new(rules), args.budget)
    };

    let bar = progress_bar(Some(size), "{prefix:6} {bar:30} {percent:>3}% {msg}");
    let analysis = run_with_progress(request, bar.with_prefix(method.name));
    let (report, is_interrupted) = crate::runtime()?.block_on(analysis)?;
    if is_interrupted {
        bail!("interrupted");
    }
    Ok(report)
}

fn table(campaigns: &[Campaign], outcomes: &[Outcome], hosts: usize, days: f64) -> Result<String> {
    let mut out = format!("{hosts} internal hosts over {days:.1} days\n\n");
    let mut row = |name: &str, cell: &dyn Fn(&Outcome) -> String| {
        let cells: String =
            outcomes.iter().map(|outcome| format!(" {:>14}", cell(outcome))).collect();
        writeln!(out, "{:<26}{cells}", visible(name))
    };

    let host_days = hosts as f64 * days;
    row("", &|outcome| outcome.method.to_owned())?;
    row("campaigns found", &|outcome| format!("{} of {}", outcome.found, campaigns.len()))?;
    row("false incidents", &|outcome| outcome.false_incidents.len().to_string())?;
    if host_days > 0.0 {
        let rate = |outcome: &Outcome| 100.0 * outcome.false_incidents.len() as f64 / host_days;
        row("  per 100 host-days", &|outcome| format!("{:.2}", rate(outcome)))?;
    }

    row("median time to detect", &|outcome| {
        outcome.median_seconds_to_detect.map_or("-".into(), duration)
    })?;
    for (index, campaign) in campaigns.iter().enumerate() {
        let delay =
            |outcome: &Outcome| outcome.seconds_to_detect[index].map_or("missed".into(), duration);
        row(&format!("  {}", campaign.name), &delay)?;
    }
    Ok(out)
}
