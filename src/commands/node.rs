//! `watchfire node`: runs one node of a cluster until it is stopped.

use crate::commands::rules::Shelf;
use admin::adapters::cluster_files::node_config;
use admin::config::{Detection, NodeConfig};
use anyhow::{Error, Result, anyhow};
#[cfg(feature = "simulate")]
use api::adapters::experiments::Experiments;
use clap::Args;
use detection::rules::RuleSet;
use node::bootstrap::{Fatal, How, Member, Running, detect, reload, start};
use pipeline::adapters::documents::{self, Documents};
use pipeline::rules::Rules;
use std::cell::Cell;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use tokio::signal::unix::{Signal, SignalKind, signal};

const AFTER: &str = "\
The node takes part in the cluster's consensus on members, active bundles and playbooks, and the
owners of workloads. It judges the events of the entities that it owns and shares its threats with
the other nodes. SIGTERM and Ctrl-C shut it down cleanly; SIGHUP reloads its certificates.

A failed write or sync ends the process at once with exit code 1, because it is unknown what reached
the disk. Start the node again once the disk works: it catches up from the other nodes.

Examples:
  watchfire node --config eu-1.toml --found    the first start of the first node
  watchfire node --config eu-1.toml --found --end-when-ready    the same, before its service starts
  watchfire node --config us-1.toml            join through the seeds, or rejoin";

/// The hint that is printed while no user can sign in.
const INVITE: &str = "nobody may sign in yet: `watchfire access invite NAME --role admin` makes a \
                      link for the first administrator";

#[derive(Args)]
#[command(after_help = AFTER)]
pub struct Arguments {
    /// Node configuration (`watchfire config template` writes one)
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    /// Bootstrap a new cluster; use only on the first start of the first node
    #[arg(long)]
    found: bool,
    /// Exit once the cluster is created, so that a service manager can run the first node
    #[arg(long, requires = "found")]
    end_when_ready: bool,
    /// Force a node restored from a backup to take part although other voters are permanently lost.
    /// Any data that only they had is lost
    #[arg(long, conflicts_with = "found")]
    restored: bool,
    /// Address for the HTTP API, overriding `listen` under [api]; `off` disables it
    #[arg(long, value_name = "ADDRESS:PORT|off")]
    api: Option<String>,
    /// Exit when standard input closes, so that the node ends with its parent process
    #[arg(long, hide = true)]
    while_stdin: bool,
}

impl Arguments {
    /// Returns the arguments for a node that joins through its seeds, or rejoins if it is already a
    /// member.
    pub fn of(config: PathBuf, while_stdin: bool) -> Self {
        Self {
            config,
            found: false,
            end_when_ready: false,
            restored: false,
            api: None,
            while_stdin,
        }
    }
}

pub fn run(arguments: &Arguments) -> Result<ExitCode> {
    let mut config = node_config(&arguments.config)?;
    if let Some(listen) = &arguments.api {
        config.api.listen = Some(listen.clone());
        config.api.address(&config.listen).map_err(|why| anyhow!("--api: {why}"))?;
    }
    crate::runtime()?.block_on(async {
        // Install the handler before reading the certificates, because SIGHUP may arrive at any
        // time.
        let hang_up = signal(SignalKind::hangup())?;
        let fatal = Fatal::new(|error| {
            eprintln!("watchfire: the disk failed, this node ends: {error}");
            std::process::exit(i32::from(crate::exit::FAILED));
        });
        let rules = Arc::new(rules_of(&config)?);
        let how = match (arguments.found, arguments.restored) {
            (true, _) => How::Founds,
            (_, true) => How::Restored,
            _ => How::Joins,
        };
        let running = start(&config, how, fatal).await?;
        #[cfg(feature = "simulate")]
        running
            .api
            .simulate(Experiments::open(&config.data, crate::commands::simulate::simulated()));
        let detecting = detect(&config, &running, rules).await?;
        let status = running.member.status();
        println!("{} ({}) is node {} at {}", status.name, status.region, status.id, status.address);
        let was_ready = Cell::new(false);
        let ready = async {
            running.ready(&config).await?;
            println!("ready: {} is a member", status.name);
            was_ready.set(true);
            if !arguments.end_when_ready {
                if let Some(address) = running.api.address().await {
                    println!("API: {address}");
                    // With `--while-stdin`, the parent process issues the first invitation. An
                    // existing cluster gets none either, since its nodes may run an older release
                    // that cannot read invitations.
                    let link = match arguments.found && !arguments.while_stdin {
                        true => running.api.first_link().await,
                        false => None,
                    };
                    match link {
                        Some(link) => println!("sign in once, as administrator: {address}{link}"),
                        None if running.api.is_new() => println!("{INVITE}"),
                        None => {}
                    }
                }
                std::future::pending::<()>().await;
            }
            anyhow::Ok(())
        };
        let ended = tokio::select! {
            ready = ready => ready,
            ended = async {
                let member = &running.member;
                let ended = until_stopped(&config, member, hang_up, arguments.while_stdin).await;
                running.api.end().await;
                ended
            } => ended,
            ended = detecting => {
                Err(ended.map_or_else(Into::into, |()| anyhow!("detection has ended")))
            }
        };
        let Running { member, data, models, .. } = running;
        // A disk failure has already ended the process. Any other error only slows the next start.
        if let Err(error) = member.shutdown().await {
            eprintln!("warning: {error}");
        }
        drop((data, models));
        ended?;
        println!("{} has ended", status.name);
        let interrupted = ExitCode::from(crate::exit::INTERRUPTED);
        Ok(if was_ready.get() { ExitCode::SUCCESS } else { interrupted })
    })
}

/// Returns the node's rules, which are reloaded when the cluster's rules change.
fn rules_of(config: &NodeConfig) -> Result<Rules> {
    let (detection, data) = (config.detection.clone(), config.data.clone());
    let load = move || rules(&detection, &data).map_err(|error| format!("{error:#}"));
    let read = match Rules::read(Box::new(load.clone())) {
        // Cluster-wide documents must not prevent a node from starting. Set them aside; they are
        // then validated again one by one.
        Err(why) if Documents::open(&config.data).set_all_aside()? > 0 => {
            tracing::error!("rules and indicators of the cluster are put aside: {why}");
            Rules::read(Box::new(load))
        }
        read => read,
    };
    read.map_err(Error::msg)
}

/// Loads the rules and indicators from the node's configuration, its data directory and the
/// cluster's documents.
fn rules(detection: &Detection, data: &Path) -> Result<Arc<RuleSet>> {
    let folders = [data.to_owned(), documents::folder(data)];
    let indicators = crate::commands::indicators::set(&detection.indicators, &folders)?;
    let [own, given] = folders.map(|folder| Shelf::open(Some(folder)));
    crate::paths::rules(&detection.rules, true, own?.and(given?), indicators)
}

/// Waits for a stop signal or, with `while_stdin`, the end of standard input. Reloads certificates
/// on SIGHUP.
async fn until_stopped(
    config: &NodeConfig,
    member: &Member,
    mut hang_up: Signal,
    while_stdin: bool,
) -> Result<()> {
    let mut terminate = signal(SignalKind::terminate())?;
    let (tell, told) = tokio::sync::oneshot::channel();
    if while_stdin {
        // Use a dedicated thread, because the runtime would wait for a blocking read at shutdown.
        std::thread::spawn(move || {
            let mut stdin = std::io::stdin().lock();
            while matches!(stdin.read(&mut [0]), Ok(1..)) {}
            tell.send(())
        });
    }
    tokio::pin!(told);
    loop {
        tokio::select! {
            interrupted = tokio::signal::ctrl_c() => return Ok(interrupted?),
            _ = terminate.recv() => return Ok(()),
            _ = &mut told, if while_stdin => return Ok(()),
            _ = hang_up.recv() => match reload(config, member) {
                Ok(()) => println!("certificates reloaded"),
                Err(error) => eprintln!("watchfire: the old certificates stay: {error}"),
            },
        }
    }
}
