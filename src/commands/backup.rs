//! `watchfire backup`: saves and restores the folder of a node that does not run.

use crate::prompt::{Printed, say};
use admin::adapters::backup::{self, About};
use anyhow::Result;
use clap::{Args, Subcommand};
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;

/// What the help ends with.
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
    /// Copy the state of a stopped node to a new folder
    Create {
        #[command(flatten)]
        node: Node,
        /// New folder for the backup
        #[arg(long, value_name = "DIR")]
        to: PathBuf,
    },
    /// Check a backup and put it in the place of a node's state
    Restore {
        #[command(flatten)]
        node: Node,
        /// Folder of the backup
        #[arg(long, value_name = "DIR")]
        from: PathBuf,
    },
}

#[derive(Args)]
pub struct Node {
    /// The node's configuration, which names the folder of its state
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
