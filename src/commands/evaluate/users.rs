//! `watchfire evaluate users`: evaluates masquerader detection on the command histories of
//! accounts.

use super::outcome::{EvaluationOutcome, scores_file};
use anyhow::{Context, Result, bail};
use domain::DetectorKind;
use learning::evaluation::users::{AccountCommands, evaluate};
use models::calibration::Budget;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Instant;

const BLOCK_SIZE: usize = 100;

const AFTER_HELP: &str = "\
The directory contains one NAME.txt per account, with one command per line, in blocks of 100. The
labels are CSV: `user,block,masquerader`. The first 50 blocks of each account are clean and used
for training. Later blocks are scored in order, up to the account's last labelled block. A block
that resembles the owner's is added to the training data, whatever its label. The --scores file has
a row `user:block` per labelled block. The higher its `score` column, the more likely another user
typed the block. The `users` column is how rarely clean blocks score as high: 3 means 1 in 10^3.";

#[derive(clap::Args)]
#[command(after_help = AFTER_HELP)]
pub struct Args {
    /// Directory of command histories
    #[arg(long, value_name = "DIR")]
    commands: PathBuf,
    /// Labels of the blocks to report: 0 for the owner, 1 for a masquerader
    #[arg(long, value_name = "CSV")]
    labels: PathBuf,
    /// Output file for row, label, score and verdict
    #[arg(long, value_name = "CSV")]
    scores: PathBuf,
    /// False positive budget: N% or N/million (blocks)
    #[arg(long, default_value = "1%", value_name = "RATE")]
    budget: Budget,
    /// Number of initial blocks per account that are known to be the owner's
    #[arg(long, default_value_t = 50, value_name = "N")]
    clean: usize,
    /// Training seed
    #[arg(long, default_value_t = 42)]
    seed: u64,
}

/// Whether each block to score is a masquerader's, by account name and block index.
type Labels = BTreeMap<(String, usize), bool>;

/// Reads lines such as `ann,57,1`, ignoring a byte order mark. Labels of the first `clean` blocks
/// are dropped, because those blocks are training data.
fn read_labels(path: &Path, clean: usize) -> Result<Labels> {
    let text = crate::paths::read_text(path)?;
    let mut all = Labels::new();
    let lines = text.trim_start_matches('\u{feff}').lines();
    for (number, line) in lines.enumerate().filter(|(_, line)| !line.trim().is_empty()) {
        let fields: Vec<&str> = line.split(',').map(str::trim).collect();
        let (user, block, label) = match fields[..] {
            [user, block, label @ ("0" | "1")] if block.parse::<usize>().is_ok() => {
                (user, block.parse()?, label)
            }
            // The header is optional.
            _ if number == 0 && !line.contains(|c: char| c.is_ascii_digit()) => continue,
            _ => bail!(
                "{}:{}: expected a user, a block number and 0 or 1",
                path.display(),
                number + 1
            ),
        };
        if block >= clean {
            all.insert((user.to_owned(), block), label == "1");
        }
    }

    if all.is_empty() {
        bail!("{}: no labels beyond the first {clean} blocks (--clean)", path.display());
    }
    Ok(all)
}

fn read_accounts(dir: &Path, labels: &Labels, clean: usize) -> Result<Vec<AccountCommands>> {
    let entries = std::fs::read_dir(dir).with_context(|| dir.display().to_string())?;
    let mut all = Vec::new();
    for entry in entries {
        let path = entry?.path();
        let Some(name) = path.file_stem().map(|stem| stem.to_string_lossy().into_owned()) else {
            continue;
        };
        if path.extension().is_none_or(|extension| extension != "txt") {
            continue;
        }

        let text = crate::paths::read_text(&path)?;
        let commands: Vec<String> = text.lines().map(Into::into).collect();
        let blocks: Vec<Vec<String>> = commands.chunks(BLOCK_SIZE).map(<[_]>::to_vec).collect();
        let scored = (0..blocks.len()).filter(|block| labels.contains_key(&(name.clone(), *block)));
        all.push(AccountCommands { test_blocks: scored.collect(), name, blocks, clean });
    }
    all.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(all)
}

pub fn run(arguments: &Args) -> Result<()> {
    let scores = scores_file(&arguments.scores, &[&arguments.labels])?;
    let labels = read_labels(&arguments.labels, arguments.clean)?;
    let accounts = read_accounts(&arguments.commands, &labels, arguments.clean)?;
    let start = Instant::now();
    let scored = evaluate(&accounts, &arguments.budget, arguments.seed)?;
    let elapsed = start.elapsed();

    let keys: Vec<(String, usize)> = accounts
        .iter()
        .flat_map(|account| account.test_blocks.iter().map(|block| (account.name.clone(), *block)))
        .collect();
    if keys.len() < labels.len() {
        bail!("{} labelled blocks are in missing or short files", labels.len() - keys.len());
    }

    let outcome = EvaluationOutcome {
        rows: keys.iter().map(|(user, block)| format!("{user}:{block}")).collect(),
        positive: keys.iter().map(|key| labels[key]).collect(),
        label: "masquerader",
        detector: DetectorKind::Users.name(),
        scored,
    };
    outcome.write(&scores)?;
    let accounts = accounts.len();
    let blocks = keys.len();
    println!("trained on {accounts} accounts, scored {blocks} blocks in {elapsed:.2?}");
    outcome.print(arguments.seed)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<Vec<bool>> {
        let file = tempfile::NamedTempFile::new()?;
        std::fs::write(&file, text)?;
        Ok(read_labels(file.path(), 0)?.into_values().collect())
    }

    #[test]
    fn header_is_optional() {
        for header in ["", "\u{feff}", "user,block,masquerader\r\n"] {
            assert_eq!(parse(&format!("{header}ann,0,1\r\nann, 1, 0\r\n")).unwrap(), [true, false]);
        }
    }

    #[test]
    fn other_labels_than_0_and_1_are_refused() {
        for label in ["false", "0.0", ""] {
            let error = parse(&format!("ann,0,1\nann,1,{label}\n")).unwrap_err().to_string();
            assert!(error.ends_with(":2: expected a user, a block number and 0 or 1"), "{error}");
        }
    }
}
