//! `watchfire evaluate sequences`: evaluates the sequence detector on sessions of event IDs, as
//! produced by log parsers.

use super::outcome::{EvaluationOutcome, scores_file};
use anyhow::{Result, bail};
use domain::DetectorKind;
use learning::evaluation::sequences::{Session, evaluate};
use models::calibration::Budget;
use std::path::{Path, PathBuf};
use std::time::Instant;

const AFTER_HELP: &str = "\
Each line is a session: event numbers or names, separated by spaces. The --scores file has a row per
session, numbered from 0: first the normal file, then the abnormal one. Its `score` column measures
how unexpected the session's least likely event is.
The `sequence` column is how rarely normal sessions score as high: 3 means 1 in 10^3.";

#[derive(clap::Args)]
#[command(after_help = AFTER_HELP)]
pub struct Args {
    /// Normal sessions to train on
    #[arg(long, value_name = "TXT")]
    train: PathBuf,
    /// Normal sessions to score
    #[arg(long, value_name = "TXT")]
    normal: PathBuf,
    /// Abnormal sessions to score
    #[arg(long, value_name = "TXT")]
    abnormal: PathBuf,
    /// Output file for row, label, score and verdict
    #[arg(long, value_name = "CSV")]
    scores: PathBuf,
    /// False positive budget: N% or N/million (sessions)
    #[arg(long, default_value = "1%", value_name = "RATE")]
    budget: Budget,
    /// Training seed
    #[arg(long, default_value_t = 42)]
    seed: u64,
}

fn read(path: &Path) -> Result<Vec<Session>> {
    let text = crate::paths::read_text(path)?;
    let session = |line: &str| line.split_whitespace().map(Into::into).collect();
    let sessions: Vec<Session> = text.lines().map(session).collect();
    if sessions.is_empty() {
        bail!("{}: no sessions", path.display());
    }
    Ok(sessions)
}

pub fn run(arguments: &Args) -> Result<()> {
    let inputs = [&arguments.train, &arguments.normal, &arguments.abnormal];
    let scores = scores_file(&arguments.scores, &inputs)?;

    let training = read(&arguments.train)?;
    let mut sessions = read(&arguments.normal)?;
    let normal = sessions.len();
    sessions.extend(read(&arguments.abnormal)?);

    let start = Instant::now();
    let scored = evaluate(&training, &sessions, &arguments.budget, arguments.seed)?;
    let elapsed = start.elapsed();

    let outcome = EvaluationOutcome {
        rows: (0..sessions.len()).map(|row| row.to_string()).collect(),
        positive: (0..sessions.len()).map(|row| row >= normal).collect(),
        label: "abnormal",
        detector: DetectorKind::Sequence.name(),
        scored,
    };
    outcome.write(&scores)?;
    println!("trained on {} sessions, scored {} in {elapsed:.2?}", training.len(), sessions.len());
    outcome.print(arguments.seed)
}
