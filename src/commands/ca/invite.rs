//! `watchfire ca invite`: invites one node with a single-use token. Runs on the machine that holds
//! the CA.

use super::{CaDirArgs, NO_AUTHORITY};
use crate::options::TimeUnit;
use crate::prompt::{OutputArgs, emit};
use anyhow::{Context, Result, bail};
use bootstrap::Identity;
use clap::Args;
use host::files::read;
use node_config::adapters::cluster_files::operator_config;
use node_config::adapters::enrollment::InviteConfig;
use serde_json::json;
use std::time::Duration;
use tokio::time::timeout;

const MAX_TOKEN_VALIDITY: Duration = Duration::from_secs(24 * 3600);

pub const AFTER_HELP: &str = "\
Prints a single-use token and waits until the new node uses it or it expires. The token grants the
node's identity, so treat it like a password. It contains this machine's address and the hash of the
CA certificate, which the new node verifies. The node generates its private key locally and receives
a certificate for the given name and region.

Examples:
  watchfire ca invite eu-4 --region eu --seeds eu-1.example.net:7800,us-1.example.net:7800
  watchfire ca invite eu-4 --region eu --folder watchfire-cluster    for a `watchfire up` cluster

Exit codes: 0 certificate issued, 1 the token expired or too many invalid tokens were presented.";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Name of the new node: lowercase letters, digits and hyphens
    name: String,
    /// Region of the new node
    #[arg(long)]
    region: String,
    /// Comma-separated addresses of existing nodes [default: those in operator.toml in the CA
    /// directory]
    #[arg(long, value_delimiter = ',', value_name = "ADDRESS")]
    seeds: Vec<String>,
    /// Make the new node a voter; a cluster has three or five voters, in different regions
    #[arg(long)]
    votes: bool,
    /// Consensus timing profile, which must match on all nodes: lan, wan80 or wan150
    #[arg(long, default_value = "lan")]
    profile: String,
    /// Address to listen on for the new node
    #[arg(long, value_name = "ADDRESS", default_value = "0.0.0.0:7799")]
    listen: String,
    /// Address at which the new node can reach this machine [default: the local address used to
    /// reach the first seed]
    #[arg(long, value_name = "ADDRESS")]
    advertise: Option<String>,
    /// Validity of the token, such as 90s, 15m or 2h; at most one day
    #[arg(long = "for", value_name = "DURATION", default_value = "15m")]
    #[arg(value_parser = parse_duration)]
    within: Duration,
    /// Lifetime of the node's certificate
    #[arg(long = "certificate-lifetime", value_name = "DURATION")]
    #[arg(default_value = "90d", value_parser = TimeUnit::DAYS.whole::<u64>(1..=3650))]
    days: u64,
    #[command(flatten)]
    folder: CaDirArgs,
    #[command(flatten)]
    printed: OutputArgs,
}

fn parse_duration(text: &str) -> Result<Duration, String> {
    let invalid = || format!("{text:?} is not a duration such as 90s, 15m or 2h");
    let secs = domain::duration::parse_whole_secs(text).ok_or_else(invalid)?;

    let validity = Duration::from_secs(secs);
    if validity.is_zero() || validity > MAX_TOKEN_VALIDITY {
        return Err("must be greater than 0 and at most one day".to_owned());
    }
    Ok(validity)
}

/// Combines the arguments with the cluster's name, CA and seeds from the CA directory. *Seeds* are
/// the existing nodes that the new one contacts in order to join.
fn invite_config(args: &Arguments) -> Result<InviteConfig> {
    let dir = &args.folder.path;
    let cluster = read(&dir.join("cluster")).context(NO_AUTHORITY)?;
    if args.name == "ca" {
        bail!("the name \"ca\" is reserved for the authority's files");
    }

    let seeds = if args.seeds.is_empty() {
        let config = operator_config(&dir.join("operator.toml"));
        config.context("specify node addresses with --seeds")?.nodes
    } else {
        args.seeds.clone()
    };

    Ok(InviteConfig {
        authorities: read(&dir.join("ca.pem")).context(NO_AUTHORITY)?,
        authority_key: read(&dir.join("ca.key")).context(NO_AUTHORITY)?,
        identity: Identity::node(cluster.trim(), &args.region, &args.name)?,
        lifetime: Duration::from_secs(args.days * 24 * 3_600),
        seeds,
        votes: args.votes,
        profile: args.profile.clone(),
        listen: args.listen.clone(),
        advertise: args.advertise.clone(),
        token_lifetime: args.within,
    })
}

pub async fn run(args: &Arguments) -> Result<()> {
    let invite = invite_config(args)?.open().await?;
    let seconds = args.within.as_secs();
    let address = invite.token.address.to_string();
    let token = invite.token.to_string();
    let value = json!({ "token": token, "address": address, "seconds": seconds });
    emit(args.printed.output, &value, || {
        format!(
            "Run this once on the new machine, within {seconds} seconds:\n\n  watchfire join \
             {token}\n\nTo install the node as a service, pass the token to \
             `sudo watchfire setup --join` instead.\nThe machine must be able to reach {address}. \
             Waiting for {}; Ctrl-C cancels the invitation.",
            args.name
        )
    })?;

    let used = tokio::select! {
        used = timeout(args.within, invite.serve()) => used,
        stopped = platform::process::stop_signal() => {
            stopped?;
            bail!("interrupted; the token is no longer valid");
        }
    };
    used.with_context(|| format!("the token expired before {} used it", args.name))??;

    let done = format!("{} has its certificate", args.name);
    emit(args.printed.output, &json!({ "done": done }), || {
        format!("{done}. The node joins when it starts.")
    })
}
