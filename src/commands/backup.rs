//! `watchfire backup`: backs up and restores the data directory of a node.

use crate::prompt::{OutputArgs, emit};
use anyhow::Result;
use clap::{Args, Subcommand};
use formatting::plural;
use node_config::adapters::backup::{self, BackupManifest};
use serde_json::json;
use std::path::{Path, PathBuf};

const AFTER_HELP: &str = "\
A cluster replicates its state, so a node that loses its disk can simply rejoin. Backups protect
against the loss of many nodes at once, and protect single-node clusters.

The node may keep running; it then needs free space for a copy of its databases. A restored node
does not vote until it has caught up with the others. Backups are encrypted like the data directory,
and do not contain the master key: store a copy of it elsewhere.

Examples:
  watchfire backup create --config eu-1.toml --out /backup/eu-1
  watchfire backup restore --config eu-1.toml --from /backup/eu-1";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum BackupCommand {
    /// Copy the state of a node to a new directory
    Create {
        #[command(flatten)]
        node: NodeArgs,
        /// Directory to create for the backup
        #[arg(long = "out", alias = "to", value_name = "DIR")]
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
    match command {
        BackupCommand::Create { node, to } => {
            let manifest = backup::create(&node.config, to)?;
            report(&node.printed, manifest, "saved to", to)
        }
        BackupCommand::Restore { node, from } => {
            let manifest = backup::restore(&node.config, from)?;
            report(&node.printed, manifest, "restored from", from)
        }
    }
}

fn report(printed: &OutputArgs, manifest: BackupManifest, verb: &str, path: &Path) -> Result<()> {
    let BackupManifest { cluster, node, files, .. } = manifest;
    let path = path.display().to_string();
    let value = json!({ "node": node, "cluster": cluster, "files": files.len(), "backup": path });
    emit(printed.output, &value, || {
        let count = plural(files.len() as u64, "file", "files");
        format!("{node} of cluster {cluster}: {count} {verb} {path}")
    })
}
