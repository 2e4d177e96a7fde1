//! `watchfire node`: runs one node of a cluster until it is stopped.

use crate::commands::rules::RuleStore;
use anyhow::{Result, anyhow};
use bootstrap::{
    FatalHandler, Member, RunningNode, StartMode, StartOptions, prepare_pipeline,
    reload_credentials, start,
};
use clap::Args;
#[cfg(feature = "simulate")]
use experiment_runner::ExperimentRunner;
use formatting::plural;
use node_config::adapters::cluster_files::{node_config, open_or_create_vault};
use node_config::{DetectionConfig, NodeConfig};
use pipeline::adapters::documents::{self, DocumentStore};
use pipeline::rules::{LoadError, ReloadableRules};
use platform::Platform;
use platform::process::{self, Hangups};
use rules::RuleSet;
use std::cell::Cell;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

const AFTER_HELP: &str = "\
The node replicates the control log (members, active bundles, playbooks and workload owners),
analyzes the events of the entities that it owns, and replicates its findings to the other nodes.
SIGTERM and Ctrl-C shut it down cleanly; SIGHUP reloads its certificates.

If a write or sync fails, the process exits immediately with code 1, because the state of the disk
is unknown. Restart the node once the disk works: it catches up from the other nodes.

Examples:
  watchfire node --config eu-1.toml --found    bootstrap a new cluster
  watchfire node --config eu-1.toml --found --end-when-ready    bootstrap, then exit
  watchfire node --config us-1.toml            join through the seeds, or rejoin";

const DRAIN_TIMEOUT: Duration = Duration::from_secs(20);

/// The time for which the allocator may keep freed memory, which still counts against the node's
/// budget. An edge node, which is one with an `uplink`, has none to spare and uses no delay.
const MEMORY_RELEASE_DELAY: Duration = Duration::from_millis(200);

/// The hint that is printed while no user can sign in.
const INVITE_HINT: &str = "no users yet; invite the first administrator with `watchfire access \
     invite NAME --role admin`";

#[derive(Args, Default)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Node configuration (`watchfire config template` writes one)
    #[arg(long, value_name = "FILE")]
    pub config: PathBuf,
    /// Bootstrap a new cluster; use only on the first start of the first node
    #[arg(long)]
    pub found: bool,
    /// Exit once the cluster is created, so that a service manager can run the first node
    #[arg(long, requires = "found")]
    pub end_when_ready: bool,
    /// Force a node restored from a backup to take part although other voters are permanently lost.
    /// Any data that only they had is lost
    #[arg(long, conflicts_with = "found")]
    pub restored: bool,
    /// Address for the HTTP API, overriding `listen` under [api]; `off` disables it
    #[arg(long, value_name = "ADDRESS:PORT|off")]
    pub api: Option<String>,
    /// On SIGTERM or Ctrl-C, first hand the node's workloads to other nodes, for up to 20 seconds
    #[arg(long)]
    pub drain: bool,
    /// Exit when standard input closes, so that the node ends with its parent process
    #[arg(long, hide = true)]
    pub while_stdin: bool,
}

fn start_mode(arguments: &Arguments) -> StartMode {
    match (arguments.found, arguments.restored) {
        (true, _) => StartMode::Bootstrap,
        (_, true) => StartMode::Restore,
        _ => StartMode::Join,
    }
}

/// Reads the configuration, and applies the parts of it that concern the whole process. The
/// allocator's release delay applies until the returned guard is dropped.
fn configure(arguments: &Arguments) -> Result<(NodeConfig, allocator::ReleaseGuard)> {
    let mut config = node_config(&arguments.config)?;
    if let Some(listen) = &arguments.api {
        config.api.listen = Some(listen.clone());
        config.api.address(&config.listen).map_err(|reason| anyhow!("--api: {reason}"))?;
    }

    config.proxy.install();
    store::limit_caches(config.memory_budget());
    let delay = if config.uplink.is_some() { Duration::ZERO } else { MEMORY_RELEASE_DELAY };
    Ok((config, allocator::release_within(delay)))
}

pub async fn run(arguments: &Arguments) -> Result<ExitCode> {
    let (config, _release) = configure(arguments)?;
    // Install the handler before reading the certificates, because SIGHUP may arrive at any time.
    let sighup = Hangups::listen()?;
    // The vault is opened before the rules are loaded, because they may be stored encrypted. On a
    // new node, this creates the master key.
    let vault = open_or_create_vault(&config)?;
    let rules = Arc::new(reloadable_rules(&config, load_rules)?);

    let options = StartOptions {
        vault,
        mode: start_mode(arguments),
        fatal: FatalHandler::new(exit_after_disk_failure),
        instrumentation: bootstrap::process_instrumentation(),
    };
    let running = start(&Platform::current(), &config, options).await?;
    #[cfg(feature = "simulate")]
    running.api.enable_experiments(ExperimentRunner::open(
        &config.data,
        crate::commands::simulate::simulated_experiments(),
    ));

    let load = |config: &_| reloadable_rules(config, load_tenant_rules);
    if let Some(tenants) = &running.tenants {
        tenants.load_rules_with(Arc::new(load));
    }
    let detecting = prepare_pipeline(&config, &running, rules).await?;
    let status = running.member.status();
    println!("{} ({}) is node {} at {}", status.name, status.region, status.id, status.address);

    let was_ready = Cell::new(false);
    let while_stdin = arguments.while_stdin;
    let ready = async {
        running.wait_admitted(&config).await?;
        println!("ready: {} is a member", status.name);
        was_ready.set(true);
        if !arguments.end_when_ready {
            // With `--while-stdin`, the parent process issues the first invitation. An existing
            // cluster has had its own.
            announce_api(&running, arguments.found && !while_stdin).await;
            std::future::pending::<()>().await;
        }
        anyhow::Ok(())
    };

    let ended = tokio::select! {
        ready = ready => ready,
        ended = async {
            let ended = until_stopped(&config, &running.member, sighup, while_stdin).await;
            if let Err(error) = running.finish_analysis().await {
                eprintln!("warning: {error}");
            }
            if arguments.drain {
                drain(&running.member).await;
            }
            running.api.shutdown().await;
            ended
        } => ended,
        ended = detecting => {
            Err(ended.map_or_else(Into::into, |()| anyhow!("detection stopped unexpectedly")))
        }
    };

    let RunningNode { member, data, rollout, tenants, .. } = running;
    if let Some(tenants) = tenants {
        tenants.shutdown().await;
    }
    // A disk failure has already ended the process. Any other error only slows the next start.
    if let Err(error) = member.shutdown().await {
        eprintln!("warning: {error}");
    }
    data.shutdown().await;
    drop((data, rollout));
    observability::export::shutdown();

    ended?;
    println!("{} has stopped", status.name);
    Ok(if was_ready.get() { ExitCode::SUCCESS } else { crate::exit::INTERRUPTED.into() })
}

fn exit_after_disk_failure(error: &store::Error) {
    eprintln!("watchfire: the disk failed, stopping this node: {error}");
    process::exit(crate::exit::FAILED);
}

async fn drain(member: &Member) {
    let name = &member.me().name;
    match member.hand_over(DRAIN_TIMEOUT).await {
        0 => println!("{name} has handed over its workloads"),
        left => {
            let workloads = plural(left as u64, "workload", "workloads");
            println!("{name} still owns {workloads}, which will fail over if possible");
        }
    }
}

/// Prints the API's address, followed by the first administrator's link if `create` is set, or
/// else by how to invite a first user.
async fn announce_api(running: &RunningNode, create: bool) {
    let Some(address) = running.api.address().await else { return };
    println!("API: {address}");

    let link = if create { running.api.create_bootstrap_link().await } else { None };
    match link {
        Some(link) => println!("single-use admin link: {address}{link}"),
        None if running.api.has_no_users() => println!("{INVITE_HINT}"),
        None => {}
    }
}

/// Returns the node's rules, which are reloaded when the cluster's rules change.
fn reloadable_rules(
    config: &NodeConfig,
    load: fn(&DetectionConfig, &Path) -> Result<Arc<RuleSet>>,
) -> Result<ReloadableRules, LoadError> {
    let detection = config.detection.clone();
    let data = config.data.clone();
    let load = move || {
        load(&detection, &data).map_err(|error| LoadError::Content { reason: format!("{error:#}") })
    };

    match ReloadableRules::new(Box::new(load.clone())) {
        // Cluster-wide documents must not prevent a node from starting. Set them aside; they are
        // then validated again one by one.
        Err(reason) if DocumentStore::open(&config.data).quarantine_all()? > 0 => {
            tracing::error!(%reason, "starting without shared rules and indicators: load failed");
            ReloadableRules::new(Box::new(load))
        }
        read => read,
    }
}

/// Like [`load_rules`], but tenants that have added nothing share the built-in rules, which are
/// almost half of an idle tenant's memory.
fn load_tenant_rules(detection: &DetectionConfig, data: &Path) -> Result<Arc<RuleSet>> {
    static BUILT_IN: OnceLock<Arc<RuleSet>> = OnceLock::new();
    let has_documents =
        documents::documents_dir(data).read_dir().is_ok_and(|mut entries| entries.next().is_some());
    if has_documents || !detection.rules.is_empty() || !detection.indicators.is_empty() {
        return load_rules(detection, data);
    }

    if let Some(rules) = BUILT_IN.get() {
        return Ok(Arc::clone(rules));
    }
    let rules = super::rules::load_rules(
        &[],
        true,
        RuleStore::default(),
        parsers::Parsers::default(),
        indicators::IndicatorSet::default(),
        enrichment::SharedTables::default(),
    )?;
    Ok(Arc::clone(BUILT_IN.get_or_init(|| rules)))
}

/// Loads the rules and indicators from the node's configuration, its data directory and the
/// cluster's documents.
fn load_rules(detection: &DetectionConfig, data: &Path) -> Result<Arc<RuleSet>> {
    let dirs = [data.to_owned(), documents::documents_dir(data)];
    let (indicators, _) = crate::commands::indicators::load_set(&detection.indicators, &dirs)?;
    // Tables are given in order of precedence, so the cluster's override the node's own.
    let context = super::context::load_tables(dirs.iter().rev().cloned().collect())?;
    let parsers =
        crate::parser_files::ParserArgs::default().load(Some(documents::documents_dir(data)))?;

    let [local, cluster_wide] = dirs.map(|dir| RuleStore::open(Some(dir)));
    let store = local?.merge(cluster_wide?);
    super::rules::load_rules(&detection.rules, true, store, parsers, indicators, context)
}

/// Waits for a stop signal or, with `while_stdin`, the end of standard input. Reloads certificates
/// on SIGHUP.
async fn until_stopped(
    config: &NodeConfig,
    member: &Member,
    mut sighup: Hangups,
    while_stdin: bool,
) -> Result<()> {
    let mut stop_signal = std::pin::pin!(process::stop_signal());
    let (eof_tx, eof_rx) = tokio::sync::oneshot::channel();
    if while_stdin && !platform::is_simulated() {
        // Use a dedicated thread, because the runtime would wait for a blocking read at shutdown.
        std::thread::spawn(move || {
            let mut stdin = std::io::stdin().lock();
            while matches!(stdin.read(&mut [0]), Ok(1..)) {}
            eof_tx.send(())
        });
    }

    tokio::pin!(eof_rx);
    loop {
        tokio::select! {
            stopped = &mut stop_signal => return Ok(stopped?),
            _ = &mut eof_rx, if while_stdin => return Ok(()),
            () = sighup.next() => match reload_credentials(config, member) {
                Ok(()) => println!("certificates reloaded"),
                Err(error) => {
                    eprintln!("watchfire: reload failed, still using the old certificates: {error}")
                }
            },
        }
    }
}
