//! `watchfire ca serve`: renews node certificates. Runs on the machine that holds the CA.

use super::{Folder, NO_AUTHORITY};
use crate::prompt::{Printed, say};
use admin::adapters::cluster_files::operator_config;
use admin::renewal::Authority;
use anyhow::{Context, Result};
use clap::Args;
use cluster::tcp::Door;
use host::files::read;
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

pub const AFTER: &str = "\
Runs until it is stopped. A node with `renew = \"HOST:PORT\"` under [tls] in its configuration asks
here for a new certificate in the last third of the life of the one that it has. It makes a new key,
which never leaves it. Only members of the cluster get a certificate, for the name and region that
they have; the cluster is asked each time, so that who was removed or barred gets none.

Example:
  watchfire ca serve --folder etc --listen 0.0.0.0:7790 --cluster operator.toml";

#[derive(Args)]
#[command(after_help = AFTER)]
pub struct Arguments {
    /// Address to listen on for renewal requests
    #[arg(long, value_name = "ADDRESS", default_value = "0.0.0.0:7790")]
    listen: String,
    /// Operator configuration with node addresses [default: operator.toml in the CA directory]
    #[arg(long, value_name = "FILE")]
    cluster: Option<PathBuf>,
    /// Days until new certificates expire
    #[arg(long, value_name = "DAYS", default_value_t = 90)]
    #[arg(value_parser = clap::value_parser!(u64).range(1..=3650))]
    days: u64,
    #[command(flatten)]
    folder: Folder,
    #[command(flatten)]
    printed: Printed,
}

pub fn run(a: &Arguments) -> Result<ExitCode> {
    let folder = &a.folder.path;
    let cluster = read(&folder.join("cluster")).context(NO_AUTHORITY)?;
    let config = a.cluster.clone().unwrap_or_else(|| folder.join("operator.toml"));
    let authority = Authority {
        folder: folder.clone(),
        cluster: cluster.trim().to_owned(),
        nodes: operator_config(&config).context("name a file with --cluster")?.nodes,
        life: Duration::from_secs(a.days * 24 * 3_600),
    };
    crate::runtime()?.block_on(async {
        let door = Door::bind(&a.listen).await.with_context(|| a.listen.clone())?;
        let address = door.address()?.to_string();
        let serving = authority.open(door).with_context(|| folder.display().to_string())?;
        say(a.printed.output, &json!({ "address": address }), || {
            format!("{address}: renews the certificates of nodes until Ctrl-C")
        })?;
        tokio::select! {
            never = serving => match never {},
            stopped = crate::commands::detect::stop_signal() => Ok(stopped.map(|()| ExitCode::SUCCESS)?),
        }
    })
}
