//! The `watchfire` command-line tool.
//!
//! Each subcommand has its own module, which parses arguments, calls into the libraries and prints
//! the result. Detection and cluster logic live in those libraries.

use anyhow::Result;
use clap::{CommandFactory, FromArgMatches as _, Parser, Subcommand};
#[cfg(feature = "simulate")]
use commands::simulate;
use commands::{
    access, actors, audit, backup, bench, bundle, ca, cluster, config, detect, evaluate,
    exceptions, explain, findings, forecast, generate, incidents, indicators, join, label,
    learning, node, notify, playbook, region, respond, rules, send, site, train, up, workload,
};
use coordination::control_log::tenants::{DEFAULT_TENANT, check_tenant_name};
use observability::logging::LineFormat;
use platform::process::stdout;
use platform::task::Runtime;
use std::ffi::OsString;
use std::process::ExitCode;

#[macro_use]
mod print;

mod api_client;
mod backend;
mod commands;
mod dates;
mod documents;
mod help;
mod networks;
mod options;
mod output_file;
mod parser_files;
mod paths;
mod prompt;
mod tui;

/// Nonzero exit codes. A run that completes exits with 0, even if it has findings.
mod exit {
    use std::process::ExitCode;

    /// The command failed, or there was no input.
    pub const FAILED: u8 = 1;
    /// `--fail-on` was given, and a finding has at least that severity.
    pub const SEVERITY_REACHED: u8 = 3;
    /// `policy diff` found differences.
    pub const POLICY_DIFFERS: u8 = 3;
    /// The result of `simulate` is inconclusive.
    #[cfg(feature = "simulate")]
    pub const INCONCLUSIVE: u8 = 2;
    /// `simulate` could not run. clap's code for usage errors, 2, means "inconclusive" there.
    pub const SIMULATE_USAGE: u8 = 3;
    /// Verification failed: `explain --verify` could not reproduce the stored scores, or `audit
    /// verify` found a broken hash chain.
    pub const NOT_VERIFIED: u8 = 4;
    /// The result is incomplete: a part of the input was left out, a node did not answer, or the
    /// outcome is still pending. `--allow-incomplete` accepts it.
    pub const INCOMPLETE: u8 = 5;
    /// Interrupted before the end of the input.
    pub const INTERRUPTED: u8 = 130;

    pub fn success_if(succeeded: bool) -> ExitCode {
        if succeeded { ExitCode::SUCCESS } else { FAILED.into() }
    }
}

/// Detects attacks in security logs and explains which hosts and accounts are involved.
#[derive(Parser)]
#[command(name = "watchfire", version, about, max_term_width = 100, after_help = AFTER_HELP)]
struct Cli {
    #[command(subcommand)]
    command: Command,
    /// Show more detail: -v for model diagnostics and training progress, -vv for every actor
    #[arg(short, long, action = clap::ArgAction::Count, global = true)]
    verbose: u8,
    /// Format of the log on standard error
    #[arg(long, value_enum, value_name = "FORMAT", default_value_t = LogFormat::Text)]
    #[arg(global = true)]
    log_format: LogFormat,
    /// Run a cluster command in this tenant; put it before the command
    #[arg(long, value_name = "NAME")]
    tenant: Option<String>,
}

#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum LogFormat {
    /// Human-readable text
    Text,
    /// One JSON object per line
    Json,
}

const AFTER_HELP: &str = "\
A DURATION is a number with a unit: 90s, 15m, 12h, 30d or 2w.
A TIME is a date (2026-03-01), a time (2026-03-01T14:00:00Z) or, in the past, an age (24h).
A range starts at --since and ends just before --until. Dates are in UTC.
--output selects the format of what is printed, and --out names a file or directory to write.

Exit codes: 0 completed, 1 failed, 2 usage error, 3 --fail-on met,
  4 `explain --verify` or `audit verify` failed, 5 incomplete (see --allow-incomplete),
  130 interrupted.";

const COMPLETIONS_HELP: &str = "\
Examples:
  watchfire completions bash > ~/.local/share/bash-completion/completions/watchfire
  watchfire completions zsh > \"${fpath[1]}/_watchfire\"
  watchfire completions fish > ~/.config/fish/completions/watchfire.fish";

#[derive(Subcommand)]
enum Command {
    /// Detect attacks in logs and report them as incidents
    Detect(Box<detect::Arguments>),
    /// Explain why a finding was reported, and verify its scores
    Explain(explain::Arguments),
    /// Search the events in a cluster's archive or in log files
    Search(Box<commands::search::Arguments>),
    /// Print findings as they arrive, from the API of a cluster
    Tail(commands::tail::Arguments),
    /// Serve the Model Context Protocol to an assistant, on standard input and output
    Mcp(commands::mcp::Arguments),
    /// Label a finding as a true or false positive; thresholds and models learn from it
    Label(label::Arguments),
    /// List, explain, test, add and turn off Sigma rules
    #[command(subcommand)]
    Rules(rules::RulesCommand),
    /// List, test, explain and add parsers for cloud, firewall, web and application logs
    #[command(subcommand)]
    Parsers(commands::parsers::ParsersCommand),
    /// Create, find and install signed packs of parsers, rules and playbooks
    #[command(subcommand)]
    Packs(commands::packs::PacksCommand),
    /// Suppress known benign findings for a limited time
    #[command(subcommand)]
    Exceptions(exceptions::ExceptionsCommand),
    /// Send findings to notification channels: webhooks, chat, pagers, email and SIEMs
    #[command(subcommand)]
    Notify(notify::NotifyCommand),
    /// Fetch the logs of Microsoft 365, Entra ID, Okta, Google Workspace, GitHub and AWS
    #[command(subcommand)]
    Collectors(commands::collectors::CollectorsCommand),
    /// Keep indicator lists, rules, packs and GeoIP files current from their URLs
    #[command(subcommand)]
    Subscriptions(commands::subscriptions::SubscriptionsCommand),
    /// Manage indicator lists of malicious addresses, domains, URLs and files
    #[command(subcommand)]
    Indicators(indicators::IndicatorsCommand),
    /// Manage the tables that add countries, owners and zones to events
    #[command(subcommand)]
    Context(commands::context::ContextCommand),
    /// Train a model bundle on known-good logs
    Train(train::Arguments),
    /// Forecast hourly counts from a table, or of findings and events
    Forecast(Box<forecast::Arguments>),
    /// Generate reproducible logs with labelled attack campaigns
    Generate(generate::Arguments),
    /// Evaluate the detectors on labelled data
    #[command(subcommand)]
    Evaluate(Box<evaluate::EvaluateCommand>),
    /// Run a local test cluster with nodes in several regions
    Up(up::Arguments),
    /// Install a permanent server on this machine, with the web console
    Setup(commands::setup::Arguments),
    /// Run a cluster node
    Node(node::Arguments),
    /// Join a cluster with a token and run the new node
    Join(join::Arguments),
    /// Run a node in a branch office that analyzes locally and sends only findings
    #[command(subcommand)]
    Edge(commands::edge::EdgeCommand),
    /// Send logs to a cluster, which acknowledges them once their results are stored
    Send(send::Arguments),
    /// Show cluster health, and manage members and flags
    #[command(subcommand)]
    Cluster(cluster::ClusterCommand),
    /// List, assign, comment on, merge and close incidents
    #[command(subcommand)]
    Incidents(Box<incidents::IncidentsCommand>),
    /// Rank hosts and accounts by risk, or explain one score
    Risk(Box<commands::risk::Arguments>),
    /// List and triage findings
    #[command(subcommand)]
    Findings(Box<findings::FindingsCommand>),
    /// Inspect and compare model bundles, and roll them out to a cluster or back
    #[command(subcommand)]
    Bundle(bundle::BundleCommand),
    /// Publish response playbooks to a cluster and activate their versions
    #[command(subcommand)]
    Playbook(playbook::PlaybookCommand),
    /// Show and control how a cluster learns from labels and drift
    #[command(subcommand)]
    Learning(learning::LearningCommand),
    /// Run playbooks for findings, approve their actions, and undo them
    #[command(subcommand)]
    Respond(Box<respond::RespondCommand>),
    /// Show region health; drain, isolate or fail over a region
    #[command(subcommand)]
    Region(region::RegionCommand),
    /// List, add or move sites: the logs that are analyzed together
    #[command(subcommand)]
    Site(site::SiteCommand),
    /// List workloads (the units of ownership) and their owners, or move one to another node
    #[command(subcommand)]
    Workload(workload::WorkloadCommand),
    /// Monitor a cluster in the terminal: approvals, incidents, actors and nodes
    Console(tui::Arguments),
    /// Show, suspend and restart each node's internal components (actors)
    Actors(actors::Arguments),
    /// Manage HTTP API access: users, sign-in links and API keys
    #[command(subcommand)]
    Access(access::AccessCommand),
    /// Manage the customers that share a cluster, their quotas and their usage
    #[command(subcommand)]
    Tenants(commands::tenants::TenantsCommand),
    /// Keep rules, playbooks, channels and roles in git: export, diff and apply
    #[command(subcommand)]
    Policy(commands::policy::PolicyCommand),
    /// Show and verify the audit log
    Audit(audit::Arguments),
    /// Manage a cluster's certificate authority and invite nodes
    #[command(subcommand)]
    Ca(ca::CaCommand),
    /// Check, print and create node configurations
    #[command(subcommand)]
    Config(config::ConfigCommand),
    /// Back up and restore the state of a node
    #[command(subcommand)]
    Backup(backup::BackupCommand),
    /// Encrypt a cluster's stored data, and rotate its keys
    #[command(subcommand)]
    Vault(commands::vault::VaultCommand),
    /// Export or erase a person's data, place legal holds, and limit roles to pseudonyms
    #[command(subcommand)]
    Privacy(commands::privacy::PrivacyCommand),
    /// Collect evidence for a SOC 2, PCI DSS or GDPR audit, as PDF and CSV
    #[command(name = "evidence")]
    Report(commands::report::Arguments),
    /// Export a cluster's archive as plain Parquet files
    #[command(subcommand)]
    Archive(commands::archive::ArchiveCommand),
    /// Measure throughput, latency and memory, end to end and per stage
    Bench(bench::Arguments),
    /// Run chaos experiments: inject faults into a cluster and check its invariants
    #[cfg(feature = "simulate")]
    #[command(subcommand)]
    Simulate(Box<simulate::SimulateCommand>),
    /// Print a shell completion script
    #[command(after_help = COMPLETIONS_HELP)]
    Completions {
        /// Shell to generate completions for
        shell: clap_complete::Shell,
    },
    /// Print the manual page as roff; view it with `watchfire man | man -l -`
    Man,
}

/// Runs a command line, which starts with the program's name, on the current platform.
pub fn execute(arguments: Vec<OsString>) -> ExitCode {
    host::http::install_crypto_provider();
    let is_simulate = arguments.get(1).is_some_and(|first| first == "simulate");
    let cli = match parse(commands::notify::escape_channel_name(arguments)) {
        Ok(cli) => cli,
        Err(error) => {
            print::usage(&error);
            let is_misuse = is_simulate && error.use_stderr();
            let code = if is_misuse { exit::SIMULATE_USAGE } else { error.exit_code() as u8 };
            return code.into();
        }
    };

    let line_format = match cli.log_format {
        LogFormat::Text => LineFormat::Text,
        LogFormat::Json => LineFormat::Json,
    };
    observability::logging::init(default_log_filter(&cli), line_format);
    run(cli.command, cli.verbose > 0).unwrap_or_else(|error| {
        // A closed pipe (`watchfire … | head`) is not an error.
        let pipe = error.downcast_ref::<std::io::Error>();
        if pipe.is_some_and(|e| e.kind() == std::io::ErrorKind::BrokenPipe) {
            return ExitCode::SUCCESS;
        }
        eprintln!("watchfire: {}", format_error(&error));
        ExitCode::from(exit::FAILED)
    })
}

/// Parses the arguments and selects the tenant.
fn parse(arguments: Vec<OsString>) -> Result<Cli, clap::Error> {
    let matches = help::match_arguments(Cli::command(), &arguments)?;
    let cli = Cli::from_arg_matches(&matches)?;
    if let Some(tenant) = cli.tenant.clone() {
        if tenant != DEFAULT_TENANT {
            check_tenant_option(&tenant, &matches)?;
        }
        admin::select_tenant(tenant);
    }
    Ok(cli)
}

/// Rejects `--tenant` if the name is invalid, or if the command does not act on a cluster.
fn check_tenant_option(tenant: &str, matches: &clap::ArgMatches) -> Result<(), clap::Error> {
    let problem = match check_tenant_name(tenant) {
        Ok(()) if is_cluster_command(matches) => return Ok(()),
        Ok(()) => "it applies only to commands on a cluster".into(),
        Err(error) => error.to_string(),
    };
    Err(Cli::command().error(clap::error::ErrorKind::InvalidValue, format!("--tenant: {problem}")))
}

/// Returns whether the innermost subcommand accepts `--cluster`, and has not been directed to the
/// local state.
fn is_cluster_command(mut matches: &clap::ArgMatches) -> bool {
    let mut command = Cli::command();
    // Propagates global options to the subcommands.
    command.build();
    while let Some((name, inner)) = matches.subcommand() {
        command = command.find_subcommand(name).cloned().unwrap_or(command);
        matches = inner;
    }

    let has_cluster = command.get_arguments().any(|option| option.get_long() == Some("cluster"));
    // The state of `send` holds its positions, and does not stand in for a cluster.
    let is_local =
        matches.try_contains_id("state").unwrap_or(false) && command.get_name() != "send";
    has_cluster && !is_local
}

/// Runs a command. Those that choose their own exit code return early.
fn run(command: Command, verbose: bool) -> Result<ExitCode> {
    match command {
        Command::Detect(arguments) => return detect::run(*arguments, verbose),
        Command::Explain(arguments) => return block_on(explain::run(&arguments)),
        Command::Rules(command) => return rules::run(&command),
        Command::Parsers(command) => return commands::parsers::run(&command),
        Command::Packs(command) => commands::packs::run(&command)?,
        Command::Node(arguments) => return block_on(node::run(&arguments)),
        Command::Join(arguments) => return join::run(&arguments),
        Command::Edge(command) => return commands::edge::run(&command),
        Command::Send(arguments) => return send::run(&arguments),
        Command::Cluster(command) => return block_on(cluster::run(&command)),
        Command::Bundle(command) => return block_on(bundle::run(&command)),
        Command::Playbook(command) => return block_on(playbook::run(&command)),
        Command::Region(command) => return block_on(region::run(&command)),
        Command::Site(command) => return block_on(site::run(&command)),
        Command::Workload(command) => return block_on(workload::run(&command)),
        Command::Actors(arguments) => return block_on(actors::run(&arguments)),
        Command::Audit(arguments) => return block_on(audit::run(&arguments)),
        Command::Vault(command) => return block_on(commands::vault::run(&command)),
        Command::Archive(command) => return block_on(commands::archive::run(&command)),
        Command::Privacy(command) => return block_on(commands::privacy::run(&command)),
        Command::Policy(command) => return block_on(commands::policy::run(&command)),
        Command::Report(arguments) => return block_on(commands::report::run(&arguments)),
        Command::Config(command) => return config::run(&command),
        Command::Bench(arguments) => return bench::run(&arguments),
        #[cfg(feature = "simulate")]
        Command::Simulate(command) => return Ok(simulate::run(&command)),
        Command::Search(arguments) => return commands::search::run(&arguments),
        Command::Tail(arguments) => return commands::tail::run(&arguments),
        Command::Mcp(arguments) => block_on(commands::mcp::run(&arguments))?,
        Command::Label(arguments) => block_on(label::run(&arguments))?,
        Command::Exceptions(command) => block_on(exceptions::run(&command))?,
        Command::Collectors(command) => return block_on(commands::collectors::run(&command)),
        Command::Subscriptions(command) => return block_on(commands::subscriptions::run(&command)),
        Command::Notify(command) => return block_on(notify::run(&command)),
        Command::Indicators(command) => return indicators::run(&command),
        Command::Context(command) => commands::context::run(&command)?,
        Command::Train(arguments) => return block_on(train::run(arguments)),
        Command::Evaluate(command) => return evaluate::run(&command),
        Command::Forecast(arguments) => return forecast::run(&arguments),
        Command::Generate(arguments) => generate::run(&arguments)?,
        Command::Setup(arguments) => commands::setup::run(&arguments)?,
        Command::Up(arguments) => up::run(&arguments)?,
        Command::Risk(args) => block_on(commands::risk::run(&args))?,
        Command::Incidents(command) => return block_on(incidents::run(&command)),
        Command::Findings(command) => return block_on(findings::run(&command)),
        Command::Learning(command) => return block_on(learning::run(&command)),
        Command::Respond(command) => return block_on(respond::run(&command)),
        Command::Console(arguments) => tui::run(&arguments)?,
        Command::Access(command) => block_on(access::run(&command))?,
        Command::Tenants(command) => return block_on(commands::tenants::run(&command)),
        Command::Ca(command) => ca::run(&command)?,
        Command::Backup(command) => return backup::run(&command),
        Command::Completions { shell } => {
            clap_complete::generate(shell, &mut Cli::command(), "watchfire", &mut stdout());
        }
        Command::Man => print_man_page()?,
    }
    Ok(ExitCode::SUCCESS)
}

/// Returns the default log filter. openraft is silenced because it logs an error for every attempt
/// to reach a node that is down, which `cluster status` already reports.
const fn default_log_filter(cli: &Cli) -> &'static str {
    match (&cli.command, cli.verbose) {
        // Nodes log errors when faults are injected on purpose. The experiment checks the outcome
        // instead.
        #[cfg(feature = "simulate")]
        (Command::Simulate(_), 0) => "off",
        // These commands run unattended, so their warnings must reach the log.
        (
            Command::Node(_)
            | Command::Join(_)
            | Command::Edge(_)
            | Command::Ca(ca::CaCommand::Serve(_)),
            0,
        ) => "warn,audit=info,logs=info,learning=info,ractor=off,openraft=off",
        (_, 0) => "error,audit=info,ractor=off,openraft=off",
        (_, 1) => "info,ractor=off,openraft=warn",
        _ => "debug",
    }
}

/// Formats an error with its causes, skipping any cause that the message already ends with.
fn format_error(error: &anyhow::Error) -> String {
    let mut text = error.to_string();
    for cause in error.chain().skip(1).map(ToString::to_string) {
        if !text.ends_with(&cause) {
            text = format!("{text}: {cause}");
        }
    }
    text
}

/// Prints a single manual page for the command and all its subcommands.
fn print_man_page() -> Result<()> {
    let command = Cli::command();
    let mut out = stdout();
    clap_mangen::Man::new(command.clone()).render(&mut out)?;
    for sub in command.get_subcommands().filter(|sub| !sub.is_hide_set()) {
        let name = format!("watchfire-{}", sub.get_name());
        clap_mangen::Man::new(sub.clone().name(name)).render(&mut out)?;
    }
    Ok(())
}

/// Builds a Tokio runtime with one worker thread per CPU.
fn runtime() -> std::io::Result<Runtime> {
    host::usage::raise_file_limit();
    Runtime::new()
}

fn block_on<T>(future: impl Future<Output = Result<T>>) -> Result<T> {
    runtime()?.block_on(future)
}

#[cfg(test)]
testkit::install_content!();
