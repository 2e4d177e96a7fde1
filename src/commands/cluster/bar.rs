//! The certificate deny list. Nodes reject the certificates of barred names even before they
//! expire.

use super::show_outcome;
use crate::prompt::{ClusterArgs, Output, print_json};
use admin::{CertificateHolder, CommitOutcome, Error};
use anyhow::{Result, bail, ensure};
use clap::Args;
use serde_json::json;

pub const AFTER_HELP: &str = "\
Barring a name revokes its certificate before it expires. Nodes reject the name as soon as they
receive the update, even on open connections, and no node can join under it. A barred node remains a
member; `watchfire cluster remove NAME --bar` also removes it. Certificates from before the bar stay
revoked. To restore a node, unbar the name, issue a new certificate and key, delete the node's data
directory and start it as a new node.

Examples:
  watchfire cluster remove us-2 --bar    remove a stolen machine
  watchfire cluster bar ann --operator   revoke an operator's certificate
  watchfire cluster bar                  list the barred names
  watchfire cluster unbar us-2           accept new certificates";

#[derive(Args)]
pub struct BarArgs {
    /// Name to deny [default: show the deny list]
    name: Option<String>,
    /// The name belongs to an operator, not a node; write TENANT/NAME for a tenant's operator
    #[arg(long, requires = "name")]
    operator: bool,
    /// Accept the name of a node that is not a member, such as a removed one
    #[arg(long, requires = "name")]
    allow_unknown: bool,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct UnbarArgs {
    /// Name to remove from the deny list
    name: String,
    /// The name belongs to an operator, not a node
    #[arg(long)]
    operator: bool,
    #[command(flatten)]
    common: ClusterArgs,
}

pub async fn bar(args: &BarArgs) -> Result<()> {
    let cluster = args.common.open()?;
    if let Some(name) = &args.name {
        // Only nodes can be checked: the cluster keeps no list of operators.
        if !args.operator && !args.allow_unknown {
            match cluster.require_member(name).await {
                Err(error @ Error::Unknown { .. }) => {
                    bail!("{error}; pass --operator for an operator, or else --allow-unknown")
                }
                result => result?,
            }
        }
        return show_outcome(&args.common, cluster.deny(holder(args.operator), name).await?);
    }

    let barred = cluster.deny_list().await?;
    if args.common.output == Output::Json {
        return print_json(&json!(barred));
    }

    for name in &barred.nodes {
        println!("{name}");
    }
    for name in &barred.operators {
        println!("{name} (operator)");
    }
    Ok(())
}

pub async fn unbar(args: &UnbarArgs) -> Result<()> {
    let outcome = args.common.open()?.allow(holder(args.operator), &args.name).await?;
    ensure!(
        outcome == CommitOutcome::Applied,
        "{} {} is not on the deny list; `watchfire cluster bar` shows it",
        if args.operator { "operator" } else { "node" },
        args.name
    );
    show_outcome(&args.common, outcome)
}

const fn holder(is_operator: bool) -> CertificateHolder {
    if is_operator { CertificateHolder::Operator } else { CertificateHolder::Node }
}
