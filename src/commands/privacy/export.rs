//! `watchfire privacy export`: collects a subject's data from all nodes.

use super::NameArgs;
use crate::options::IncompleteArgs;
use crate::prompt::progress_bar;
use anyhow::{Context as _, Result, ensure};
use clap::Args;
use formatting::visible;
use serde::Deserialize;
use std::collections::HashSet;
use std::fs::File;
use std::io::{BufWriter, Write};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::PathBuf;
use std::process::ExitCode;

#[derive(Args)]
pub struct ExportArgs {
    #[command(flatten)]
    subject: NameArgs,
    /// New file for the data [default: standard output]
    #[arg(long = "out", value_name = "FILE")]
    to: Option<PathBuf>,
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

/// The line of an export that is about the export, and not about its subject.
#[derive(Deserialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
enum Note {
    /// A period of which a node lacks records. Those that retention has deleted are not `lost`.
    Gap { from: Option<String>, to: Option<String>, reason: String, lost: bool },
}

pub async fn run(args: &ExportArgs) -> Result<ExitCode> {
    let ExportArgs { subject: NameArgs { name, common }, to, incomplete } = args;
    let cluster = common.open()?;
    let subject = cluster.find_subject(name).await?.subject;
    let out: Box<dyn Write> = match to {
        Some(path) => {
            let file = File::options().write(true).create_new(true).mode(0o600).open(path);
            Box::new(file.with_context(|| path.display().to_string())?)
        }
        None => Box::new(platform::process::stdout()),
    };

    let mut out = BufWriter::new(out);
    let mut seen = HashSet::new();
    let mut records = 0;
    let mut is_complete = true;
    let mut has_answer = false;
    let bar = progress_bar(None, "{spinner} {msg}: {pos} records");
    // This broadcast requests nothing from the members. It only yields a client for each.
    for (name, node) in cluster.broadcast(|node| async { Ok(node) }).await? {
        bar.set_message(name.clone());
        // Most records are on several nodes, so their hashes are kept to write each only once.
        let write = |line: String| {
            if !seen.insert(blake3::hash(line.as_bytes())) {
                return anyhow::Ok(());
            }
            if let Ok(Note::Gap { from, to, reason, lost }) = serde_json::from_str(&line) {
                let gap = search::Gap { node: name.clone(), from, to, reason };
                bar.suspend(|| eprintln!("watchfire: not exported: {}", visible(&gap.to_string())));
                is_complete &= !lost;
            } else {
                records += 1;
                bar.inc(1);
            }
            Ok(writeln!(out, "{}", formatting::escape_controls(&line))?)
        };
        match node?.export_subject(&subject, write).await {
            // A node's failure leaves a gap, while a failure to write ends the export.
            Err(error) if error.is::<admin::Error>() => {
                bar.suspend(|| eprintln!("watchfire: the data of {name} is missing: {error}"));
                is_complete = false;
            }
            Err(error) => return Err(error),
            Ok(()) => has_answer = true,
        }
    }
    out.flush()?;
    bar.finish_and_clear();
    ensure!(has_answer, "no node has exported its data");

    let count = formatting::plural(records, "record", "records");
    eprintln!(
        "watchfire: exported {count} of subject {}; they may also name other people",
        subject.id
    );
    Ok(incomplete.exit_code(is_complete))
}
