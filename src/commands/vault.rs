//! `watchfire vault`: encryption at rest.
//!
//! Files are encrypted (sealed) with data keys, which a node's master key protects. After `enable`
//! or `rotate`, each node migrates: it rewrites its existing files in the background.

use crate::exit;
use crate::options::{AllNodesArgs, IncompleteArgs};
use crate::prompt::{ClusterArgs, Stall, emit, progress_bar};
use admin::{ClusterClient, NodeResults};
use anyhow::{Context as _, Result, bail};
use clap::{Args, Subcommand};
use encryption::{Scope, VaultStatus};
use formatting::plural;
use host::files::Readers;
use serde_json::json;
use std::collections::BTreeMap;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;
use vault::{MasterKeys, Policy, Vault};

const POLL_INTERVAL: Duration = Duration::from_millis(250);

const AFTER_HELP: &str = "\
Each node has a master key, by default in NAME.vault-key beside its TLS key. Without that key, its
data and backups cannot be read, so store a copy elsewhere. Databases and secrets are always
encrypted.

Examples:
  watchfire vault enable                        also encrypt the archive and the audit file
  watchfire vault status
  watchfire vault rotate                        replace all data keys
  watchfire vault keygen --add eu-1.vault-key   add a master key, which `rotate` then applies

Exit codes: 0 all nodes are done, 1 a node failed, 5 a node is unreachable or is still migrating.";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum VaultCommand {
    /// Encrypt all existing and future data on all nodes; this cannot be undone
    Enable {
        /// Encrypt only databases and secrets, as nodes do by default
        #[arg(long)]
        secrets_only: bool,
        #[command(flatten)]
        change: ChangeArgs,
    },
    /// Show what each node encrypts, and the master keys that it needs
    Status(AllNodesArgs),
    /// Reload the master keys, and encrypt everything again with new data keys
    Rotate(ChangeArgs),
    /// Create a file with a random key
    Keygen {
        /// Key file
        file: PathBuf,
        /// Put the new key before those in an existing file
        #[arg(long)]
        add: bool,
    },
    /// Write the content of an encrypted file, such as a segment from a bucket, to standard output
    Decrypt {
        /// Encrypted file
        file: PathBuf,
        /// File with the master key of the node that wrote it
        #[arg(long, value_name = "FILE")]
        key_file: PathBuf,
    },
}

#[derive(Args)]
pub struct ChangeArgs {
    /// Return at once; the nodes migrate in the background
    #[arg(long)]
    no_wait: bool,
    #[command(flatten)]
    incomplete: IncompleteArgs,
    #[command(flatten)]
    common: ClusterArgs,
}

pub async fn run(command: &VaultCommand) -> Result<ExitCode> {
    match command {
        VaultCommand::Enable { secrets_only, change } => {
            let scope = if *secrets_only { Scope::Secrets } else { Scope::All };
            let cluster = change.common.open()?;
            cluster.enable_vault(scope).await?;
            eprintln!("watchfire: back up each node's master key; its data is lost without it");
            return wait(&cluster, change, |status| status.scope >= scope).await;
        }
        VaultCommand::Rotate(change) => {
            let cluster = change.common.open()?;
            let generation = cluster.rotate_vault().await?;
            return wait(&cluster, change, |status| status.generation >= generation).await;
        }
        VaultCommand::Status(AllNodesArgs { incomplete, common }) => {
            return report(common, *incomplete, &common.open()?.vault_status().await?);
        }
        VaultCommand::Keygen { file, add } => keygen(file, *add)?,
        VaultCommand::Decrypt { file, key_file } => decrypt(file, key_file)?,
    }
    Ok(ExitCode::SUCCESS)
}

fn decrypt(file: &Path, key_file: &Path) -> Result<()> {
    let _vault = mount(key_file, file)?;
    let (content, damaged) =
        host::sealed::read_lossy(file).with_context(|| file.display().to_string())?;
    platform::process::stdout().write_all(&content)?;
    if damaged > 0 {
        bail!("{}: {damaged} damaged parts were left out", file.display());
    }
    Ok(())
}

/// Lets `host::sealed` decrypt `file` with the keys in `key_file`, until the result is dropped.
pub fn mount(key_file: &Path, file: &Path) -> Result<Arc<Vault>> {
    let policy = Policy { keys: encryption::read_key_file(key_file)?, ..Policy::default() };
    Ok(Vault::mount(&[file.to_owned()], policy))
}

/// Writes a new master key to `file`. With `add`, the existing keys are kept after it.
fn keygen(file: &Path, add: bool) -> Result<()> {
    use std::os::unix::fs::{MetadataExt as _, fchown};
    let name = file.display();
    if !add && file.exists() {
        bail!("{name} exists; use --add to make a new key the current one and keep the others");
    }

    let mut text = vault::generate_key();
    if add {
        text += &host::files::read(file)?;
    }
    let keys = MasterKeys::parse(&text).with_context(|| name.to_string())?;

    let earlier = std::fs::metadata(file).ok();
    host::files::write_with(file, Readers::Owner, |new| {
        // The node must still be able to read the file after root has changed it.
        if let Some(earlier) = earlier {
            fchown(new, Some(earlier.uid()), Some(earlier.gid()))?;
            new.set_permissions(earlier.permissions())?;
        }
        Ok(text.into_bytes())
    })?;

    let ids: Vec<String> = keys.ids().map(|id| id.to_string()).collect();
    println!("{name} has the keys {}; store a copy elsewhere", ids.join(", "));
    Ok(())
}

/// Waits until each reachable node has begun and finished, has failed or makes no progress.
async fn wait(
    cluster: &ClusterClient,
    change: &ChangeArgs,
    has_begun: impl Fn(&VaultStatus) -> bool,
) -> Result<ExitCode> {
    if change.no_wait {
        let text = || "the nodes are migrating; see `watchfire vault status`".to_owned();
        emit(change.common.output, &json!({ "started": true }), text)?;
        return Ok(ExitCode::SUCCESS);
    }

    let bar = progress_bar(None, "{spinner} {msg}");
    let mut stall = Stall::new();
    loop {
        let mut nodes = cluster.vault_status().await?;
        // A node that has not seen the change yet still reports the previous one as complete.
        for status in nodes.values_mut().flatten() {
            status.complete &= has_begun(status);
        }

        let reachable = || nodes.values().flatten();
        let pending = reachable().map(|status| status.pending_files as u64).sum();
        let progress = format!("{} left", plural(pending, "file", "files"));
        if stall.is_stalled(&bar, progress)
            || reachable().all(|status| status.complete || status.error.is_some())
        {
            bar.finish_and_clear();
            return report(&change.common, change.incomplete, &nodes);
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn report(
    common: &ClusterArgs,
    incomplete: IncompleteArgs,
    nodes: &NodeResults<VaultStatus>,
) -> Result<ExitCode> {
    let value = |result: &Result<_, admin::Error>| match result {
        Ok(status) => json!(status),
        Err(error) => json!({ "unreachable": error.to_string() }),
    };
    let values: BTreeMap<_, _> = nodes.iter().map(|(name, result)| (name, value(result))).collect();
    emit(common.output, &json!({ "nodes": values }), || {
        let line = |(name, result): (&String, &Result<_, _>)| match result {
            Ok(status) => format!("{name:12} {}", describe(status)),
            Err(error) => format!("{name:12} unreachable; it migrates when it returns: {error}"),
        };
        nodes.iter().map(line).collect::<Vec<_>>().join("\n")
    })?;

    if nodes.values().flatten().any(|status| status.error.is_some()) {
        return Ok(exit::FAILED.into());
    }
    let is_done = nodes.values().all(|result| result.as_ref().is_ok_and(|status| status.complete));
    Ok(incomplete.exit_code(is_done))
}

fn describe(status: &VaultStatus) -> String {
    let sealed = match status.scope {
        Scope::Nothing => "nothing is encrypted",
        Scope::Secrets => "databases and secrets are encrypted",
        Scope::All => "all data is encrypted",
    };
    let mut text = match &status.error {
        Some(error) => format!("FAILED: {error}"),
        None if status.complete => sealed.to_owned(),
        None if status.pending_files == 0 => "has not finished yet".into(),
        None => format!("migrating, {} left", plural(status.pending_files as u64, "file", "files")),
    };

    if !status.keys.is_empty() {
        text += &format!("; needs key {} from {}", status.keys.join(" and "), status.key_source);
    }
    if status.generation > 0 {
        let at = domain::Timestamp::default().plus_secs(status.generation as f64);
        text += &format!("; rotated {}", formatting::time(at));
    }
    text
}
