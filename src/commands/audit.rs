//! `watchfire audit`: shows and verifies a cluster's audit log.
//!
//! Entries are numbered from 1, and the hash of each covers the hash of the one before it.
//! Verifying a run of entries therefore starts from the number and hash of the entry that precedes
//! the run.

use crate::exit;
use crate::options::IncompleteArgs;
use crate::prompt::{ClusterArgs, emit};
use admin::AuditPage;
use anyhow::{Context as _, Result};
use audit_log::adapters::log_file::{AuditFile, AuditLine, ChainLink, verify_chain};
use clap::{Args, Subcommand};
use formatting::plural;
use serde_json::json;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

const AFTER_HELP: &str = "\
API changes are logged before they are applied, with the user, action and content. Changes made with
an operator certificate are logged afterwards. Entries form a hash chain, so that modified or
missing entries are detected. The control log holds the latest 1,024 entries, and each node appends
all entries that it receives to audit.jsonl in its data directory, and moves older ones to the
directory audit beside it.

Examples:
  watchfire audit                                    show the latest entries
  watchfire audit --after 120 --output json          show the entries after number 120
  watchfire audit verify                             verify the latest entries
  watchfire audit verify --file data/audit.jsonl     also check a node's file against the cluster

Exit codes: 0 done, 1 failed, 4 `verify` found a modified or missing entry,
  5 the control log no longer holds all entries since --after.";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    #[command(subcommand)]
    what: Option<AuditCommand>,
    /// Show only entries after this sequence number
    #[arg(long)]
    after: Option<u64>,
    #[command(flatten)]
    incomplete: IncompleteArgs,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Subcommand)]
enum AuditCommand {
    /// Verify that no entry was modified or removed
    Verify(VerifyArgs),
}

#[derive(Args)]
struct VerifyArgs {
    /// Also verify this audit file from a node
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
    /// That node's master key, if the file is encrypted
    #[arg(long, value_name = "FILE", requires = "file")]
    key_file: Option<PathBuf>,
    #[command(flatten)]
    common: ClusterArgs,
}

pub async fn run(arguments: &Arguments) -> Result<ExitCode> {
    match &arguments.what {
        None => list(arguments).await,
        Some(AuditCommand::Verify(args)) => verify(args).await,
    }
}

/// Converts entries to the form in which nodes write them to `audit.jsonl`.
fn to_lines(entries: &[admin::NumberedAuditEntry]) -> Vec<AuditLine> {
    entries
        .iter()
        .map(|numbered| AuditLine::new(numbered.number, &numbered.entry, &numbered.hash))
        .collect()
}

async fn list(args: &Arguments) -> Result<ExitCode> {
    let entries = args.common.open()?.audit(args.after.unwrap_or(0)).await?.entries;
    let last_evicted = entries.first().map_or(0, |first| first.number - 1);
    emit(args.common.output, &json!(to_lines(&entries)), || describe(entries))?;

    let Some(after) = args.after.filter(|after| *after < last_evicted) else {
        return Ok(ExitCode::SUCCESS);
    };
    eprintln!(
        "watchfire: entries {} to {last_evicted} are only in the nodes' audit files",
        after + 1
    );
    Ok(args.incomplete.exit_code(false))
}

fn describe(entries: Vec<admin::NumberedAuditEntry>) -> String {
    let line = |numbered: &admin::NumberedAuditEntry| {
        let admin::NumberedAuditEntry { number, entry, .. } = numbered;
        format!("{number:>6}  {}  {}", formatting::time(entry.at), admin::changes::line(entry))
    };
    // A request is logged before it runs, and again if it fails. The text shows only the later
    // entry of such a pair, while JSON has both.
    let requests = admin::changes::outcomes(entries, |numbered| &numbered.entry);
    let lines: Vec<String> = requests.iter().map(line).collect();
    if lines.is_empty() { "no audit entries".into() } else { lines.join("\n") }
}

/// Verifies the entries that the cluster retains and, with `--file`, those in a node's file.
async fn verify(args: &VerifyArgs) -> Result<ExitCode> {
    // Requesting the entries after number 0 returns all that the control log retains. Older ones
    // may be gone, so the chain starts at the last entry before these, which has the number `first`
    // and the hash `before`.
    let AuditPage { before, entries } = args.common.open()?.audit(0).await?;
    let lines = to_lines(&entries);
    let first = lines.first().map_or(0, |line| line.number - 1);
    let broken = verify_chain(&lines, ChainLink { number: first, hash: before });
    let mut problems: Vec<String> =
        broken.iter().map(|problem| format!("cluster: {problem}")).collect();

    let mut checked = lines.len();
    if let Some(path) = &args.file {
        // While this guard lives, `read` decrypts the file with the node's master key.
        let _vault =
            args.key_file.as_deref().map(|key| super::vault::mount(key, path)).transpose()?;
        std::fs::metadata(path).with_context(|| path.display().to_string())?;

        let file = AuditFile::at(path.clone());
        let mut before = file.start()?;
        for part in file.parts(before.number)? {
            let part = part?;
            checked += part.len();
            problems.extend(verify_file(path, &part, before, &lines));
            before = part.last().map_or(before, AuditLine::link);
        }
    }

    emit(args.common.output, &json!({ "checked": checked, "broken": problems }), || {
        if problems.is_empty() {
            format!("{} verified", plural(checked as u64, "entry", "entries"))
        } else {
            problems.join("\n")
        }
    })?;
    Ok(if problems.is_empty() { ExitCode::SUCCESS } else { ExitCode::from(exit::NOT_VERIFIED) })
}

/// Returns the breaks in a node's audit file, and its differences from the cluster's entries.
fn verify_file(
    path: &Path,
    lines: &[AuditLine],
    before: ChainLink,
    cluster_lines: &[AuditLine],
) -> Vec<String> {
    let name = path.display();
    let broken = verify_chain(lines, before);
    let mut problems: Vec<String> =
        broken.iter().map(|problem| format!("{name}: {problem}")).collect();

    // A file that was rewritten with recomputed hashes is still a valid chain, so its entries are
    // also compared with those that the cluster retains.
    let committed: BTreeMap<u64, &AuditLine> =
        cluster_lines.iter().map(|line| (line.number, line)).collect();
    for line in lines {
        if committed.get(&line.number).is_some_and(|expected| *expected != line) {
            problems
                .push(format!("{name}: entry {} differs from the cluster's entry", line.number));
        }
    }
    problems
}
