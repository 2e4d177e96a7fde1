//! `watchfire setup`: turns this machine into a permanent server, which is a cluster of one node
//! or, with `--join`, another node of such a cluster.
//!
//! The steps are to write the [`files`], to install the [`service`], to found the cluster and to
//! start it. The node's configuration is the last file to be written. Until it exists, nothing has
//! run, and a repeated `setup` starts over. From then on, it keeps what is there.

mod blocking;
mod files;
mod journal;
mod service;

use crate::backend::{ADMIN_DIR, SERVER_CLUSTER};
use admin::{ClusterClient, TokenKind};
use anyhow::{Context, Result, bail, ensure};
use bootstrap::Role;
use clap::{Args, value_parser};
use files::{CONFIG, CONFIG_DIR, Installation};
use host::files::LockGuard;
use host::http::ClientOptions;
use host::tls::TlsOptions;
use ipnet::IpNet;
use node_config::NodeConfig;
use node_config::adapters::cluster_files::{load_identity, node_config};
use rustls::pki_types::ServerName;
use search::SearchRequest;
use std::fs::File;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, TcpListener, UdpSocket};
use std::path::Path;
use std::time::{Duration, Instant};

const LOCK: &str = "/run/watchfire-setup.lock";

const CONSOLE_PORT: u16 = 8300;
const SYSLOG_PORT: u16 = 5514;
const NODE_PORT: u16 = 7800;

/// Time allowed for the node to serve. A start takes a few seconds.
const READY_TIMEOUT: Duration = Duration::from_secs(90);

const PROBE_TIMEOUT: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Time allowed for the journal's first entries to become searchable.
const FIRST_RECORDS_TIMEOUT: Duration = Duration::from_secs(20);

/// The delay before each search for them. It is long because every search is audited.
const SEARCH_INTERVAL: Duration = Duration::from_secs(2);

const AFTER_HELP: &str = "\
Installs a systemd service with the web console over HTTPS, a syslog listener and this machine's
journal as its first source, and prints a sign-in link for the first administrator. Afterwards,
commands such as `sudo watchfire incidents list` use this server.

It is safe to run again: it finishes an interrupted installation, and keeps the configuration, keys
and data. To change a port later, edit /etc/watchfire/server.toml.

Examples:
  sudo watchfire setup
  sudo watchfire setup --address siem.example.net    use this name in the certificate and links
  sudo watchfire setup --join TOKEN                  add this machine to another server's cluster
  sudo watchfire setup --allow-blocking --never-block 192.0.2.0/24
                                                     get ready to block addresses with nftables";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Host name or IP address at which others reach this machine [default: its IP address]
    #[arg(long, value_name = "HOST", value_parser = parse_host)]
    address: Option<String>,
    /// HTTPS port of the console and the API
    #[arg(long, value_name = "PORT", default_value_t = CONSOLE_PORT)]
    #[arg(value_parser = value_parser!(u16).range(1024..))]
    console_port: u16,
    /// TCP port of the syslog listener
    #[arg(long, value_name = "PORT", default_value_t = SYSLOG_PORT)]
    #[arg(value_parser = value_parser!(u16).range(1024..))]
    syslog_port: u16,
    /// TCP port for commands and other nodes
    #[arg(long, value_name = "PORT", default_value_t = NODE_PORT)]
    #[arg(value_parser = value_parser!(u16).range(1024..))]
    node_port: u16,
    /// Let playbooks change this machine's firewall; restarts the service with CAP_NET_ADMIN
    #[arg(long)]
    allow_blocking: bool,
    /// Also install the playbook that blocks addresses, except in this network of yours; repeatable
    #[arg(long, value_name = "NETWORK", requires = "allow_blocking", conflicts_with = "join")]
    #[arg(value_parser = blocking::parse_network)]
    never_block: Vec<IpNet>,
    /// Join an existing cluster, with a token from `watchfire ca invite`
    #[arg(long, value_name = "TOKEN")]
    join: Option<String>,
    /// Run as watchfire-journal.service
    #[arg(long, hide = true)]
    copy_journal: bool,
}

fn parse_host(text: &str) -> Result<String, &'static str> {
    match ServerName::try_from(text) {
        Ok(_) => Ok(text.to_owned()),
        Err(_) => Err("expected a host name or an IP address, without a port"),
    }
}

pub fn run(arguments: &Arguments) -> Result<()> {
    if arguments.copy_journal {
        return journal::copy();
    }

    service::check_machine()?;
    if arguments.allow_blocking {
        service::check_nftables()?;
    }
    let lock_file = File::create(LOCK).context(LOCK)?;
    let _lock = LockGuard::try_lock(&lock_file)
        .context("another `watchfire setup` is running; wait until it has finished")?;

    let mut installation = match Installation::find()? {
        Some(installation) => resume(installation, arguments)?,
        None => configure(arguments)?,
    };
    let config = node_config(Path::new(CONFIG))?;
    let has_new_certificate = files::ensure_console_certificate(&installation)?;

    let was_installed = installation.is_complete && service::is_installed();
    if !was_installed {
        service::install()?;
    }
    // Only once: after the loss of its disk, a node must not found a second, empty cluster.
    if !installation.is_complete {
        if config.seeds.is_empty() && load_identity(&config)?.is_none() {
            service::found_cluster()?;
        }
        installation.is_complete = true;
        installation.save()?;
    }

    if arguments.allow_blocking {
        service::allow_blocking()?;
    }
    if arguments.allow_blocking || has_new_certificate {
        service::restart_if_running()?;
    }
    service::start()?;
    wait_until_ready(&config)?;

    if was_installed && arguments.allow_blocking {
        println!("The service has restarted.");
    } else {
        if !was_installed && Path::new(SERVER_CLUSTER).exists() {
            crate::block_on(wait_for_first_records())?;
        }
        crate::block_on(print_summary(&installation, &config))?;
    }
    if arguments.allow_blocking {
        finish_blocking(&arguments.never_block)?;
    }
    Ok(())
}

fn finish_blocking(never_blocked: &[IpNet]) -> Result<()> {
    println!();
    if !Path::new(SERVER_CLUSTER).exists() {
        ensure!(never_blocked.is_empty(), "--never-block works only on the cluster's first server");
        println!("Playbooks may now change this machine's firewall.");
    } else {
        crate::block_on(blocking::prepare(never_blocked))?;
    }
    Ok(())
}

fn resume(installation: Installation, arguments: &Arguments) -> Result<Installation> {
    ensure!(
        arguments.join.is_none() || !Path::new(SERVER_CLUSTER).exists(),
        "this machine has a cluster of its own and cannot join another; uninstall it first"
    );
    if let Some(address) = arguments.address.as_ref().filter(|new| **new != installation.address) {
        bail!(
            "this server has the address {}, so nothing was changed; to move it to {address}, see \
             docs/guides/one-server.md",
            installation.address
        );
    }
    check_same_ports(&node_config(Path::new(CONFIG))?, arguments)?;

    println!("Keeping the existing installation, with its address and ports.\n");
    Ok(installation)
}

/// Fails if an option asks for a port that the existing configuration does not have.
fn check_same_ports(config: &NodeConfig, arguments: &Arguments) -> Result<()> {
    let console = Vec::from_iter(&config.api.listen);
    let syslog = config.syslog.iter().map(|listener| &listener.listen).collect();
    for (option, port, default, addresses) in [
        ("--console-port", arguments.console_port, CONSOLE_PORT, console),
        ("--syslog-port", arguments.syslog_port, SYSLOG_PORT, syslog),
        ("--node-port", arguments.node_port, NODE_PORT, vec![&config.listen]),
    ] {
        let suffix = format!(":{port}");
        ensure!(
            port == default || addresses.iter().any(|address| address.ends_with(&suffix)),
            "{option} applies only to a new server, so nothing was changed; edit {CONFIG} instead"
        );
    }
    Ok(())
}

/// Writes the files of a new installation.
fn configure(arguments: &Arguments) -> Result<Installation> {
    let address = arguments.address.clone().unwrap_or_else(own_address);
    let installation = Installation { address, is_complete: false };
    check_ports(&installation, arguments)?;

    service::create_user()?;
    installation.save()?;
    files::create(&installation, arguments)?;
    Ok(installation)
}

/// Returns this machine's IP address on its default route, or else its name.
fn own_address() -> String {
    // Connecting a UDP socket sends nothing. An address that is reserved for examples has no route
    // of its own.
    let local = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).and_then(|socket| {
        socket.connect((Ipv4Addr::new(203, 0, 113, 1), 9))?;
        socket.local_addr()
    });
    match local {
        Ok(local) => local.ip().to_string(),
        Err(_) => host::usage::hostname(),
    }
}

fn check_ports(installation: &Installation, arguments: &Arguments) -> Result<()> {
    let bind = |port: u16, option: &str| {
        TcpListener::bind(installation.listen_address(port))
            .with_context(|| format!("cannot use port {port}; choose another with {option}"))
    };

    // All stay open, which also detects a port that is given twice.
    let _console = bind(arguments.console_port, "--console-port")?;
    let _syslog = bind(arguments.syslog_port, "--syslog-port")?;
    let _node = bind(arguments.node_port, "--node-port")?;
    Ok(())
}

fn wait_until_ready(config: &NodeConfig) -> Result<()> {
    let mut address = files::console_address(config)?;
    match address.ip() {
        IpAddr::V4(Ipv4Addr::UNSPECIFIED) => address.set_ip(Ipv4Addr::LOCALHOST.into()),
        IpAddr::V6(Ipv6Addr::UNSPECIFIED) => address.set_ip(Ipv6Addr::LOCALHOST.into()),
        _ => {}
    }

    // A pin also suits a certificate that the operator has installed, whatever its names are.
    let pin = config.api.certificate.as_deref().map(files::fingerprint).transpose()?;
    let scheme = if pin.is_some() { "https" } else { "http" };
    let url = format!("{scheme}://{address}/readyz");
    let tls = TlsOptions { pin, ..TlsOptions::default() };
    let client = ClientOptions { tls, ..ClientOptions::new(PROBE_TIMEOUT) }.build()?;

    let started = Instant::now();
    loop {
        let reason = match client.get(&url).call() {
            Ok(response) if response.status().is_success() => return Ok(()),
            Ok(response) => response.into_body().read_to_string()?,
            Err(error) => error.to_string(),
        };
        if service::has_failed() || started.elapsed() > READY_TIMEOUT {
            bail!(
                "the server is not ready: {url}: {reason}\nFix the cause, and run `watchfire \
                 setup` again. The server's log ends with:\n{}",
                service::recent_log()?
            );
        }
        std::thread::sleep(POLL_INTERVAL);
    }
}

/// Waits until a search finds something, because a node is ready before it has read its logs.
async fn wait_for_first_records() -> Result<()> {
    let cluster = ClusterClient::open(Path::new(SERVER_CLUSTER))?;
    let request = SearchRequest { query: "*".into(), limit: Some(1), ..SearchRequest::default() };
    let found = async {
        loop {
            tokio::time::sleep(SEARCH_INTERVAL).await;
            if cluster.search(&request).await.is_ok_and(|page| page.matched > 0) {
                break;
            }
        }
    };

    if tokio::time::timeout(FIRST_RECORDS_TIMEOUT, found).await.is_err() {
        eprintln!(
            "watchfire: this machine's journal is not searchable yet; if that lasts, see `sudo \
             journalctl -u 'watchfire*'`"
        );
    }
    Ok(())
}

async fn print_summary(installation: &Installation, config: &NodeConfig) -> Result<()> {
    let url = installation.console_url(config)?;
    println!("Watchfire is running, and starts with this machine.\n");
    println!("  Console       {url}");
    if let Some(certificate) = &config.api.certificate {
        println!("  Certificate   SHA-256 {}", files::fingerprint(certificate)?);
    }
    for listener in &config.syslog {
        println!("  Syslog        {}", listener.listen);
    }
    println!("  Settings      {CONFIG}");
    println!("  Service       {}\n", service::NODE_UNIT);

    if !Path::new(SERVER_CLUSTER).exists() {
        println!("Back up {CONFIG_DIR}, which holds the keys. Run commands on the first server.");
        return Ok(());
    }
    println!("Back up {CONFIG_DIR} and {ADMIN_DIR}, which hold the keys.");

    let cluster = ClusterClient::open(Path::new(SERVER_CLUSTER))?;
    if cluster.access().await?.users().is_empty() {
        let secs = api::limits::LINK_TTL_SECS;
        let link = cluster.create_token(TokenKind::Link, api::FIRST_ADMIN, Role::Admin, secs, &[]);
        let path = api::sign_in_path(None, &link.await?.secret);
        println!("Sign in with this link, which works once, within a day:\n\n  {url}{path}");
    }
    Ok(())
}

/// Returns the URL of the console of this machine's server.
pub fn console_url() -> Result<String> {
    let config = node_config(Path::new(CONFIG))?;
    Installation::find()?.context("run `watchfire setup` first")?.console_url(&config)
}
