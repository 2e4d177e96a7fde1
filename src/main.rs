//! The `watchfire` command: parses arguments, calls the node, prints.
//!
//! One file per subcommand; nothing is decided here.

use clap::{CommandFactory, Parser, Subcommand};
#[cfg(feature = "simulate")]
use commands::simulate;
use commands::{
    access, actors, audit, backup, bench, bundle, ca, cluster, config, detect, evaluate,
    exceptions, explain, forecast, generate, indicators, join, label, learning, models, node,
    notify, playbook, region, respond, rules, send, threats, train, up, workload,
};
use std::process::ExitCode;

#[macro_use]
mod print;

mod commands;
mod dates;
mod documents;
mod log;
mod paths;
mod prompt;
mod tui;

/// Exit codes, beside 0: the run completed, findings or not.
mod exit {
    /// The run could not complete, or there was nothing to read.
    pub const FAILED: u8 = 1;
    /// `--fail-on` was given and a finding is at least that severe.
    pub const FOUND: u8 = 3;
    /// `simulate` was used wrongly: it has exit codes of its own, of which 2 means inconclusive.
    pub const SIMULATE_USAGE: u8 = 3;
    /// `explain --verify` did not get the stored bits again.
    pub const NOT_VERIFIED: u8 = 4;
    /// Interrupted before the inputs ended.
    pub const INTERRUPTED: u8 = 130;
}

/// Reads security logs and reports which hosts and accounts behave like an attack, and why.
#[derive(Parser)]
#[command(name = "watchfire", version, about, max_term_width = 100, after_help = AFTER)]
struct Cli {
    #[command(subcommand)]
    command: Command,
    /// Log more to standard error: -v the progress of training, -vv every actor.
    #[arg(short, long, action = clap::ArgAction::Count, global = true)]
    verbose: u8,
    /// Format of what is logged to standard error
    #[arg(long, value_enum, value_name = "FORMAT", default_value_t = log::Format::Text)]
    #[arg(global = true)]
    log_format: log::Format,
}

const AFTER: &str = "\
Examples:
  watchfire generate --out sample --campaign scan        a day's logs with a labelled attack
  watchfire detect sample                                report the attack
  watchfire detect --baseline good/ --report r.html new/ learn from known-good logs first
  watchfire detect --follow /var/log/zeek/conn.log --output findings.ndjson
  watchfire explain 3f2a9c                               why a finding was reported
  watchfire label 3f2a9c fp                              a false positive: learn from it
  watchfire forecast --input hourly.csv --horizon 72     the next three days, with intervals

Exit codes: 0 completed, 1 failed, 2 wrong usage, 3 --fail-on met, 4 not verified,
  130 interrupted.";

/// What `completions --help` ends with.
const COMPLETIONS: &str = "\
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
    /// Label a finding as a true or false positive; thresholds and models learn from it
    Label(label::Arguments),
    /// List, explain, test, add and turn off Sigma rules
    #[command(subcommand)]
    Rules(rules::Rules),
    /// Hide findings that are known and need not be reported, for some time
    #[command(subcommand)]
    Exceptions(exceptions::Exceptions),
    /// Tell people and programs of findings: webhooks, chats, pagers, mail and SIEMs
    #[command(subcommand)]
    Notify(notify::Notify),
    /// Keep lists of bad addresses, domains, URLs and files that events are searched for
    #[command(subcommand)]
    Indicators(indicators::Indicators),
    /// Train a model bundle on known-good logs
    Train(train::Arguments),
    /// List and inspect model bundles
    Models(models::Arguments),
    /// Forecast hourly counts of a table, or of threats and events
    Forecast(Box<forecast::Arguments>),
    /// Generate logs with labelled attack campaigns, by seed
    Generate(generate::Arguments),
    /// Measure the detectors of `detect` on labelled data
    #[command(subcommand)]
    Evaluate(Box<evaluate::Evaluate>),
    /// Run a test cluster on this machine, with nodes in several regions
    Up(up::Arguments),
    /// Run one node of a cluster
    Node(node::Arguments),
    /// Join a cluster with a token, and run the new node
    Join(join::Arguments),
    /// Send logs to a cluster, which acknowledges them once their verdicts are stored
    Send(send::Arguments),
    /// Show the health of a cluster, and manage its members and flags
    #[command(subcommand)]
    Cluster(cluster::Cluster),
    /// List and triage the threats of a cluster
    #[command(subcommand)]
    Threats(Box<threats::Threats>),
    /// Roll a model bundle out to a cluster in steps, and roll it back
    #[command(subcommand)]
    Bundle(bundle::Bundle),
    /// Publish response playbooks in a cluster, and activate versions of them
    #[command(subcommand)]
    Playbook(playbook::Playbook),
    /// Show and steer how a cluster learns from labels and from what changes
    #[command(subcommand)]
    Learning(learning::Learning),
    /// Run playbooks for findings, answer what they ask, and undo what they did
    #[command(subcommand)]
    Respond(Box<respond::Respond>),
    /// Show the health of regions; drain, isolate and fail them over
    #[command(subcommand)]
    Region(region::Region),
    /// List workloads with their owners, and move them
    #[command(subcommand)]
    Workload(workload::Workload),
    /// Show a cluster live in the terminal: what needs a person, threats, actors and nodes
    Console(tui::Arguments),
    /// Show the actors within the nodes of a cluster, and how they do
    Actors(actors::Arguments),
    /// Manage who may sign in to the HTTP API: people, links and keys of programs
    #[command(subcommand)]
    Access(access::Access),
    /// Show what people and programs changed through the HTTP API, and check that it is all there
    Audit(audit::Arguments),
    /// Manage the certificate authority of a cluster, and invite nodes
    #[command(subcommand)]
    Ca(ca::Ca),
    /// Check, print and create configurations of nodes
    #[command(subcommand)]
    Config(config::Config),
    /// Save and restore the state of a stopped node
    #[command(subcommand)]
    Backup(backup::Backup),
    /// Measure throughput, latency and memory, end to end and by stage
    Bench(bench::Arguments),
    /// Run chaos experiments: inject faults into a cluster and check its invariants
    #[cfg(feature = "simulate")]
    #[command(subcommand)]
    Simulate(Box<simulate::Simulate>),
    /// Print a shell completion script
    #[command(after_help = COMPLETIONS)]
    Completions {
        /// The shell
        shell: clap_complete::Shell,
    },
    /// Print the manual page (roff): `watchfire man | man -l -` shows it
    Man,
}

fn main() -> ExitCode {
    let cli = Cli::try_parse().unwrap_or_else(|error| {
        let simulates = std::env::args_os().nth(1).is_some_and(|first| first == "simulate");
        let wrong = simulates && error.use_stderr();
        let code = if wrong { exit::SIMULATE_USAGE } else { error.exit_code() as u8 };
        let _ = error.print();
        std::process::exit(code.into())
    });
    log::begin(filter(&cli), cli.log_format);
    let done = match cli.command {
        Command::Detect(arguments) => detect::run(*arguments),
        Command::Explain(arguments) => explain::run(&arguments),
        Command::Label(arguments) => label::run(&arguments),
        Command::Rules(what) => rules::run(&what),
        Command::Exceptions(what) => exceptions::run(&what),
        Command::Notify(what) => notify::run(&what),
        Command::Indicators(what) => indicators::run(&what),
        Command::Train(arguments) => train::run(arguments),
        Command::Models(arguments) => models::run(arguments),
        Command::Evaluate(what) => evaluate::run(&what),
        Command::Forecast(arguments) => forecast::run(&arguments),
        Command::Generate(arguments) => generate::run(&arguments),
        Command::Up(arguments) => up::run(&arguments),
        Command::Node(arguments) => node::run(&arguments),
        Command::Join(arguments) => join::run(&arguments),
        Command::Send(arguments) => send::run(&arguments),
        Command::Cluster(what) => cluster::run(&what),
        Command::Threats(what) => threats::run(&what),
        Command::Bundle(what) => bundle::run(&what),
        Command::Playbook(what) => playbook::run(&what),
        Command::Learning(what) => learning::run(&what),
        Command::Respond(what) => respond::run(&what),
        Command::Region(what) => region::run(&what),
        Command::Workload(what) => workload::run(&what),
        Command::Console(arguments) => tui::run(&arguments),
        Command::Actors(arguments) => actors::run(&arguments),
        Command::Access(what) => access::run(&what),
        Command::Audit(arguments) => audit::run(&arguments),
        Command::Ca(what) => ca::run(&what),
        Command::Config(what) => config::run(&what),
        Command::Backup(what) => backup::run(&what),
        Command::Bench(arguments) => bench::run(&arguments),
        #[cfg(feature = "simulate")]
        Command::Simulate(what) => Ok(simulate::run(&what)),
        Command::Completions { shell } => {
            clap_complete::generate(
                shell,
                &mut Cli::command(),
                "watchfire",
                &mut std::io::stdout(),
            );
            Ok(ExitCode::SUCCESS)
        }
        Command::Man => manual(),
    };
    done.unwrap_or_else(|error| {
        // A reader that went away (`watchfire … | head`) is no error.
        let pipe = error.downcast_ref::<std::io::Error>();
        if pipe.is_some_and(|e| e.kind() == std::io::ErrorKind::BrokenPipe) {
            return ExitCode::SUCCESS;
        }
        eprintln!("watchfire: {}", told(&error));
        ExitCode::from(exit::FAILED)
    })
}

/// What is logged by default. openraft calls each try to reach a node that is down an error; status
/// tells who is.
const fn filter(cli: &Cli) -> &'static str {
    match (&cli.command, cli.verbose) {
        // What nodes complain of while they are broken on purpose is judged, not told.
        #[cfg(feature = "simulate")]
        (Command::Simulate(_), 0) => "off",
        // Nobody waits for what these say: what they warn of has to be in their log.
        (Command::Node(_) | Command::Join(_) | Command::Ca(ca::Ca::Serve(_)), 0) => {
            "warn,audit=info,logs=info,learning=info,ractor=off,openraft=off"
        }
        (_, 0) => "error,audit=info,ractor=off,openraft=off",
        (_, 1) => "info,ractor=off,openraft=warn",
        _ => "debug",
    }
}

/// An error with its causes; one that already says its cause does not say it twice.
fn told(error: &anyhow::Error) -> String {
    let mut text = error.to_string();
    for cause in error.chain().skip(1).map(ToString::to_string) {
        if !text.ends_with(&cause) {
            text = format!("{text}: {cause}");
        }
    }
    text
}

/// One page: the command, then each subcommand.
fn manual() -> anyhow::Result<ExitCode> {
    let command = Cli::command();
    let mut out = std::io::stdout().lock();
    clap_mangen::Man::new(command.clone()).render(&mut out)?;
    for sub in command.get_subcommands() {
        let name = format!("watchfire-{}", sub.get_name());
        clap_mangen::Man::new(sub.clone().name(name)).render(&mut out)?;
    }
    Ok(ExitCode::SUCCESS)
}

/// A runtime for the node: as many threads as the machine has processors.
fn runtime() -> std::io::Result<tokio::runtime::Runtime> {
    host::usage::allow_files();
    tokio::runtime::Builder::new_multi_thread().enable_all().build()
}
