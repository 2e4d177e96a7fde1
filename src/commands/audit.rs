//! `watchfire audit`: shows and verifies a cluster's audit log.

use crate::exit;
use crate::prompt::{Common, print_json, say};
use anyhow::{Context as _, Result};
use api::adapters::audit::{Line, check, read};
use clap::{Args, Subcommand};
use serde_json::json;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::ExitCode;
use text::visible;

const AFTER: &str = "\
Each change that somebody makes through the API is noted before it is made: who, what and with which
content; what operators change with certificates, once it is done. Each entry has a hash of itself
and of all before it, so that no entry can be changed or left out unseen. The cluster agrees on the
latest thousand; every node keeps all that it hears of in audit.jsonl in its folder.

Examples:
  watchfire audit                                    the latest entries
  watchfire audit --after 120 --output json          those after number 120
  watchfire audit verify                             check the latest
  watchfire audit verify --file data/audit.jsonl     check a node's file, and compare both

Exit codes: 0 done, 1 failed, 4 not verified.";

#[derive(Args)]
#[command(after_help = AFTER)]
pub struct Arguments {
    #[command(subcommand)]
    what: Option<What>,
    /// Show only entries after this sequence number
    #[arg(long, default_value_t = 0, hide_default_value = true)]
    after: u64,
    #[command(flatten)]
    common: Common,
}

#[derive(Subcommand)]
enum What {
    /// Verify that no entry was modified or removed
    Verify(Verify),
}

#[derive(Args)]
struct Verify {
    /// Also verify this audit file from a node
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
    #[command(flatten)]
    common: Common,
}

pub fn run(arguments: &Arguments) -> Result<ExitCode> {
    crate::runtime()?.block_on(async {
        match &arguments.what {
            None => list(arguments).await,
            Some(What::Verify(it)) => verify(it).await,
        }
    })
}

async fn list(it: &Arguments) -> Result<ExitCode> {
    let (_, entries) = it.common.open()?.audit(it.after).await?;
    let lines: Vec<Line> =
        entries.iter().map(|(n, entry, link)| Line::of(*n, entry, link)).collect();
    if it.common.output == crate::prompt::Output::Json {
        print_json(&json!(lines))?;
        return Ok(ExitCode::SUCCESS);
    }
    let line = |line: &Line| {
        let (who, what, detail) = (visible(&line.who), visible(&line.what), visible(&line.detail));
        format!("{:>6}  {}  {who}  {what}  {detail}\n", line.number, line.time)
    };
    let text: String = lines.iter().map(line).collect();
    crate::prompt::print(if text.is_empty() { "nothing was changed\n" } else { &text })?;
    Ok(ExitCode::SUCCESS)
}

async fn verify(it: &Verify) -> Result<ExitCode> {
    let (before, entries) = it.common.open()?.audit(0).await?;
    let lines: Vec<Line> =
        entries.iter().map(|(n, entry, link)| Line::of(*n, entry, link)).collect();
    let first = lines.first().map_or(0, |line| line.number - 1);
    let mut broken: Vec<String> =
        check(&lines, (first, before)).iter().map(|what| format!("cluster: {what}")).collect();
    let mut checked = lines.len();
    if let Some(path) = &it.file {
        let kept = read(path).with_context(|| path.display().to_string())?;
        checked += kept.len();
        let name = path.display();
        broken.extend(check(&kept, (0, [0; 32])).iter().map(|what| format!("{name}: {what}")));
        let agreed: BTreeMap<u64, &Line> = lines.iter().map(|line| (line.number, line)).collect();
        let other = |line: &&Line| agreed.get(&line.number).is_some_and(|known| known != line);
        broken.extend(kept.iter().filter(other).map(|line| {
            format!("{name}: entry {} is not the one that the cluster has", line.number)
        }));
    }
    say(it.common.output, &json!({ "checked": checked, "broken": broken }), || {
        if broken.is_empty() {
            format!("{checked} entries follow from each other")
        } else {
            broken.join("\n")
        }
    })?;
    Ok(if broken.is_empty() { ExitCode::SUCCESS } else { ExitCode::from(exit::NOT_VERIFIED) })
}
