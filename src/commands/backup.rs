//! `watchfire backup`: backs up and restores the data directory of a stopped node.

use crate::prompt::{OutputArgs, emit};
use admin::adapters::backup::{self, BackupManifest};
use anyhow::Result;
use clap::{Args, Subcommand};
use serde_json::json;
use std::path::PathBuf;

const AFTER_HELP: &str = "\
A cluster keeps what it knows on several nodes, and a node that lost its disk joins anew. A backup
is for the day on which too many are lost at once, and for clusters of one node.

The node has to be stopped; the others go on meanwhile. A node that was restored has no vote until
the others have told it what it missed.

Examples:
  watchfire backup create --config eu-1.toml --to /backup/eu-1
  watchfire backup restore --config eu-1.toml --from /backup/eu-1";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum BackupCommand {
    /// Copy the state of a stopped node to a new directory
    Create {
        #[command(flatten)]
        node: NodeArgs,
        /// Directory to create for the backup
        #[arg(long, value_name = "DIR")]
        to: PathBuf,
    },
    /// Verify a backup and restore it as a node's state
    Restore {
        #[command(flatten)]
        node: NodeArgs,
        /// Directory that contains the backup
        #[arg(long, value_name = "DIR")]
        from: PathBuf,
    },
}

#[derive(Args)]
pub struct NodeArgs {
    /// Node configuration, which specifies the data directory
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    #[command(flatten)]
    printed: OutputArgs,
}

pub fn run(command: &BackupCommand) -> Result<()> {
    let (printed, manifest, path, verb) = match command {
        BackupCommand::Create { node, to } => {
            (&node.printed, backup::create(&node.config, to)?, to, "saved to")
        }
        BackupCommand::Restore { node, from } => {
            (&node.printed, backup::restore(&node.config, from)?, from, "restored from")
        }
    };
    let BackupManifest { cluster, node, files, .. } = manifest;
    let path = path.display().to_string();
    let value = json!({ "node": node, "cluster": cluster, "files": files.len(), "backup": path });
    emit(printed.output, &value, || {
        format!("{node} of cluster {cluster}: {} files {verb} {path}", files.len())
    })
}
