//! `watchfire backup`: backs up and restores the data directory and the archive of a node.

use crate::options::IncompleteArgs;
use crate::prompt::{OutputArgs, emit};
use anyhow::Result;
use clap::{Args, Subcommand};
use formatting::plural;
use indicatif::ProgressBar;
use node_config::adapters::backup::{self, ArchivedRecords, BackupManifest, Outcome};
use serde_json::json;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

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
    /// Copy the state and the archive of a node to a new directory, and verify the copy
    Create {
        #[command(flatten)]
        node: NodeArgs,
        /// Directory to create for the backup
        #[arg(long = "out", value_name = "DIR")]
        to: PathBuf,
        /// Leave out the archived log records; after a restore, searches name them as missing
        #[arg(long)]
        without_archive: bool,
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
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

pub fn run(command: &BackupCommand) -> Result<ExitCode> {
    match command {
        BackupCommand::Create { node, to, without_archive } => {
            let records = if *without_archive {
                ArchivedRecords::Excluded
            } else {
                ArchivedRecords::Included
            };
            let outcome = with_spinner("backing up", || backup::create(&node.config, to, records))?;
            report(node, outcome, "saved to", to)
        }
        BackupCommand::Restore { node, from } => {
            let outcome = with_spinner("restoring", || backup::restore(&node.config, from))?;
            report(node, outcome, "restored from", from)
        }
    }
}

/// Shows on a terminal that `work` goes on, since an archive may take hours to copy.
fn with_spinner<T>(activity: &'static str, work: impl FnOnce() -> T) -> T {
    let spinner = ProgressBar::new_spinner().with_message(activity);
    if !spinner.is_hidden() {
        spinner.enable_steady_tick(Duration::from_millis(200));
    }
    let result = work();
    spinner.finish_and_clear();
    result
}

fn report(arguments: &NodeArgs, outcome: Outcome, verb: &str, path: &Path) -> Result<ExitCode> {
    let BackupManifest { cluster, node, files, .. } = outcome.manifest;
    let problems: Vec<String> = outcome.shortfalls.iter().map(ToString::to_string).collect();
    let path = path.display().to_string();

    let value = json!({
        "node": node, "cluster": cluster, "files": files.len(), "backup": path,
        "problems": problems,
    });
    emit(arguments.printed.output, &value, || {
        let count = plural(files.len() as u64, "file", "files");
        let verified = if problems.is_empty() { " and verified" } else { "" };
        format!("{node} of cluster {cluster}: {count} {verb} {path}{verified}")
    })?;

    for problem in &problems {
        eprintln!("watchfire: {problem}");
    }
    Ok(arguments.incomplete.exit_code(problems.is_empty()))
}
