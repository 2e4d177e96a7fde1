//! `watchfire ca serve`: renews node certificates. Runs on the machine that holds the CA.

use super::{CaDirArgs, NO_AUTHORITY};
use crate::options::TimeUnit;
use crate::prompt::{OutputArgs, emit};
use admin::RenewalServer;
use anyhow::{Context, Result};
use clap::Args;
use cluster::tcp::PeerListener;
use host::files::read;
use node_config::adapters::cluster_files::operator_config;
use serde_json::json;
use std::path::PathBuf;
use std::time::Duration;

pub const AFTER_HELP: &str = "\
Runs until stopped. A node with `renew = \"HOST:PORT\"` under [tls] requests a new certificate in
the last third of its certificate's validity, for a new key that it generates locally. Certificates
are issued only to current members, for their existing name and region. Membership is checked on
every request, so removed and barred nodes are rejected.

Example:
  watchfire ca serve --folder etc --listen 0.0.0.0:7790 --cluster operator.toml";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Address to listen on for renewal requests
    #[arg(long, value_name = "ADDRESS", default_value = "0.0.0.0:7790")]
    listen: String,
    /// Operator configuration with node addresses [default: operator.toml in the CA directory]
    #[arg(long, value_name = "FILE")]
    cluster: Option<PathBuf>,
    /// Lifetime of new certificates
    #[arg(long = "certificate-lifetime", value_name = "DURATION")]
    #[arg(default_value = "90d", value_parser = TimeUnit::DAYS.whole::<u64>(1..=3650))]
    days: u64,
    #[command(flatten)]
    folder: CaDirArgs,
    #[command(flatten)]
    printed: OutputArgs,
}

pub async fn run(args: &Arguments) -> Result<()> {
    let dir = &args.folder.path;
    let cluster = read(&dir.join("cluster")).context(NO_AUTHORITY)?;
    let config = args.cluster.clone().unwrap_or_else(|| dir.join("operator.toml"));
    let authority = RenewalServer {
        dir: dir.clone(),
        cluster: cluster.trim().to_owned(),
        nodes: operator_config(&config)
            .context("cannot load the operator configuration (select one with --cluster)")?
            .nodes,
        lifetime: Duration::from_secs(args.days * 24 * 3_600),
    };

    let listener = PeerListener::bind(&args.listen).await.with_context(|| args.listen.clone())?;
    let address = listener.address()?.to_string();
    let serving = authority.open(listener).with_context(|| dir.display().to_string())?;
    emit(args.printed.output, &json!({ "address": address }), || {
        format!("{address}: serving certificate renewals; press Ctrl-C to stop")
    })?;

    tokio::select! {
        never = serving => match never {},
        stopped = platform::process::stop_signal() => Ok(stopped?),
    }
}
