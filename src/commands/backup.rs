//! `watchfire backup`: backs up and restores the data directory of a stopped node.

use crate::prompt::{Printed, say};
use admin::adapters::backup::{self, About};
use anyhow::Result;
use clap::{Args, Subcommand};
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;

const AFTER: &str = "\
A cluster keeps what it knows on several nodes, and a node that lost its disk joins anew. A backup
is for the day on which too many are lost at once, and for clusters of one node.

The node has to be stopped; the others go on meanwhile. A node that was restored has no vote until
the others have told it what it missed.

Examples:
  watchfire backup create --config eu-1.toml --to /backup/eu-1
  watchfire backup restore --config eu-1.toml --from /backup/eu-1";

#[derive(Subcommand)]
#[command(after_help = AFTER)]
pub enum Backup {
    /// Copy the state of a stopped node to a new directory
    Create {
        #[command(flatten)]
        node: Node,
        /// Directory to create for the backup
        #[arg(long, value_name = "DIR")]
        to: PathBuf,
    },
    /// Verify a backup and restore it as a node's state
    Restore {
        #[command(flatten)]
        node: Node,
        /// Directory that contains the backup
        #[arg(long, value_name = "DIR")]
        from: PathBuf,
    },
}

#[derive(Args)]
pub struct Node {
    /// Node configuration, which specifies the data directory
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    #[command(flatten)]
    printed: Printed,
}

pub fn run(what: &Backup) -> Result<ExitCode> {
    let (printed, about, place, done) = match what {
        Backup::Create { node, to } => {
            (&node.printed, backup::create(&node.config, to)?, to, "saved to")
        }
        Backup::Restore { node, from } => {
            (&node.printed, backup::restore(&node.config, from)?, from, "restored from")
        }
    };
    let About { cluster, node, files, .. } = about;
    let place = place.display().to_string();
    let value = json!({ "node": node, "cluster": cluster, "files": files.len(), "backup": place });
    say(printed.output, &value, || {
        format!("{node} of cluster {cluster}: {} files {done} {place}", files.len())
    })?;
    Ok(ExitCode::SUCCESS)
}
