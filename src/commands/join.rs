//! `watchfire join`: joins this machine to a cluster with a token.

use crate::prompt::{OutputArgs, emit};
use anyhow::Result;
use clap::Args;
use node_config::adapters::enrollment::{JoinConfig, join};
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;

const AFTER_HELP: &str = "\
Get a token by running `watchfire ca invite NAME --region REGION` on the CA machine. This command
generates a private key, obtains a certificate, writes the node's directory (ca.pem, NAME.pem,
NAME.key, node.toml) and runs the node. For later starts, use `watchfire node --config
DIR/node.toml`; you can edit that file.

If the token or the inviting machine cannot be verified, nothing is written.

Examples:
  watchfire join TOKEN                                          listen on port 7800
  watchfire join TOKEN --folder /etc/watchfire --data /var/lib/watchfire --prepare
                                                                prepare for a service manager
  watchfire join TOKEN --advertise eu-4.example.net:7800

Exit codes: as `watchfire node`; also 1 if the token was not accepted.";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// The token printed by `watchfire ca invite`
    token: String,
    /// Directory for the node's configuration and certificates
    #[arg(long, value_name = "DIR", default_value = "watchfire-node")]
    folder: PathBuf,
    /// Data directory of the node [default: --folder]
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Address for the node to listen on
    #[arg(long, value_name = "ADDRESS", default_value = "0.0.0.0:7800")]
    listen: String,
    /// Address at which other nodes reach this one [default: the listen address or, if that is a
    /// wildcard, the local address used to reach the inviting machine]
    #[arg(long, value_name = "ADDRESS")]
    advertise: Option<String>,
    /// Only write the directory, without running the node
    #[arg(long)]
    prepare: bool,
    /// Exit when standard input closes, so that the node ends with its parent process
    #[arg(long, hide = true)]
    while_stdin: bool,
    #[command(flatten)]
    printed: OutputArgs,
}

pub fn run(args: &Arguments) -> Result<ExitCode> {
    let options = JoinConfig {
        dir: args.folder.clone(),
        data: args.data.clone().unwrap_or_default(),
        listen: args.listen.clone(),
        advertise: args.advertise.clone(),
    };
    let joined = crate::runtime()?.block_on(join(&args.token, &options))?;

    let config = joined.config;
    let file = config.display().to_string();
    let identity = joined.identity.to_string();
    let next = args.prepare.then(|| format!("watchfire node --config {file}"));
    let value = json!({
        "config": file, "identity": identity, "address": joined.address, "next": next,
    });
    emit(args.printed.output, &value, || {
        let next = next.map(|next| format!("\nnext: {next}")).unwrap_or_default();
        format!("{file}: {identity}, reachable at {}{next}", joined.address)
    })?;
    if args.prepare {
        return Ok(ExitCode::SUCCESS);
    }

    let node =
        super::node::Arguments { config, while_stdin: args.while_stdin, ..Default::default() };
    crate::block_on(super::node::run(&node))
}
