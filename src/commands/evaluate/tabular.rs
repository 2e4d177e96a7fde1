//! `watchfire evaluate tabular`: trains on one table, scores another, and compares the verdicts
//! with its labels.
//!
//! A sheet holds a table's cells as text, and a block holds its rows as features. Encoding a block
//! scales the features as the models expect them. The ensemble is the vote of Watchfire's
//! detectors. A baseline, in this module, is a textbook method that the ensemble is compared with.
//! Labels are numbered, with 0 for benign rows.

mod files;
mod output;

use crate::options::IncompleteArgs;
use crate::output_file::{Kind, OutputFile};
use crate::prompt::progress_bar;
use anyhow::{Context, Result, bail};
use domain::{DetectorKind, EventBatch, EventClass};
use files::TableFile;
use indicatif::ProgressBar;
use learning::evaluation::baselines::score_baselines;
use learning::evaluation::{
    AttackClassifier, ColumnOverrides, Evaluation, Evaluator, ScoredRow, Sheet, TableLayout, flows,
    measure_faithfulness, table,
};
use learning::federation::{self, Combined};
use learning::{CLASS_MIN_ROWS, LabelledRows, TrainingConfig};
use models::block::Block;
use models::bundle::Bundle;
use models::calibration::Budget;
use models::detectors::bayes::posterior::ClassProbability;
use report::evaluation::{EvaluationInputs, evaluation};
use std::collections::BTreeMap;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;

const AFTER_HELP: &str = "\
Both files are tables with a header, separated by comma, semicolon, tab or |. Column types are
inferred from the training file. Hosts, accounts, client ports, times, row numbers and IDs are
excluded unless named with --feature; the label is always excluded. The selected columns are
printed. A table with Zeek's conn columns is read as a flow log, with the features of `detect`.

The detectors train only on benign rows. If the training table also has attacks, an extra detector
trains on those. Its weight depends on how well it finds attacks that were left out of its training.
Each flagged row then gets the most similar attack label, or `unknown`, and a confidence.
The output has one line per test row: row,label,score,verdict and, for each detector, how rarely
benign rows score as high. Higher scores are more anomalous. The threshold is set so that false
positives on benign rows left out of training stay within --budget.
The summary compares the ensemble with three baselines from linfa: PCA, k-means and, if the training
table has attacks, logistic regression.

Examples:
  watchfire evaluate tabular --train train.csv --test test.csv --label label --benign benign \\
      --scores scores.csv
  watchfire evaluate tabular --train a.csv --test b.csv --label class --benign normal \\
      --ignore difficulty --budget 0.1% --scores scores.csv --report report.html";

#[derive(clap::Args)]
#[command(after_help = AFTER_HELP)]
pub struct Args {
    /// Training table
    #[arg(long, value_name = "CSV")]
    train: PathBuf,
    /// Test table
    #[arg(long, value_name = "CSV")]
    test: PathBuf,
    /// Name of the label column in both tables
    #[arg(long, value_name = "COLUMN")]
    label: String,
    /// Label of benign rows; every other label is an attack
    #[arg(long, value_name = "VALUE")]
    benign: String,
    /// Output file for scores and verdicts; `-` is standard output
    #[arg(long, value_name = "CSV")]
    scores: PathBuf,
    /// False positive budget
    #[arg(long, default_value = "1%", value_name = "RATE")]
    budget: Budget,
    /// Training seed: the same tables and seed give the same scores
    #[arg(long, default_value_t = 0)]
    seed: u64,
    /// Train as a federated cluster would: deal the benign rows to this many regions in turn, and
    /// combine their models. Labelled attacks are not used for detection
    #[arg(long, value_name = "COUNT", value_parser = clap::value_parser!(u8).range(3..))]
    regions: Option<u8>,
    /// Give each region consecutive rows, so that regions differ if the table is sorted
    #[arg(long, requires = "regions")]
    consecutive: bool,
    /// Write an HTML report with metrics, curves and calibration
    #[arg(long, value_name = "HTML")]
    report: Option<PathBuf>,
    /// Also check the explanations of flagged rows: contributions must add up, the score must fall
    /// when the top features get typical values, and suggested changes must make a row benign
    #[arg(long)]
    reasons: bool,
    /// Use a column as a feature even if its name would exclude it, such as a host, port or time
    /// (repeatable)
    #[arg(long, value_name = "COLUMN")]
    feature: Vec<String>,
    /// Exclude a column, such as another form of the label (repeatable)
    #[arg(long, value_name = "COLUMN")]
    ignore: Vec<String>,
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

pub fn run(arguments: &Args) -> Result<ExitCode> {
    let tables = [&arguments.train, &arguments.test];
    let scores = OutputFile::new(&arguments.scores, Kind::Scores, tables)?;
    let report = OutputFile::optional(arguments.report.as_deref(), Kind::Report, tables)?;

    let bar = progress_bar(None, "{spinner} {msg} {elapsed}");
    bar.enable_steady_tick(std::time::Duration::from_millis(120));
    bar.set_message(format!("reading {}", arguments.train.display()));
    let chosen = [arguments.ignore.as_slice(), &arguments.feature].concat();
    let train = files::read(&arguments.train, &arguments.label, &chosen)?;
    let trained = train_models(arguments, &train, &bar)?;

    bar.set_message(format!("reading {}", arguments.test.display()));
    let test = files::read(&arguments.test, &arguments.label, train.sheet.names())?;
    let column = test.sheet.column(&arguments.label);
    let column = column.with_context(|| arguments.test.display().to_string())?;
    if test.sheet.is_empty() {
        bail!("{}: no rows to score", arguments.test.display());
    }

    let rows = rows(arguments, &trained, &test)?;
    let scored = score_rows(arguments, &trained, &rows, &bar);
    bar.set_message("computing metrics");
    let predictions = classify(arguments, &trained, &rows, &scored)?;
    scores.write_with(|out| {
        write_scores(out, arguments, &test.sheet, &scored, predictions.as_deref())
    })?;

    let benign = BenignLabel::new(&test.sheet, column, arguments);
    let labels: Vec<&str> =
        (0..scored.len()).map(|row| benign.label(test.sheet.cell(row, column))).collect();
    let mut measured =
        Evaluation::new(&scored, &labels, &arguments.benign, arguments.budget, arguments.seed)?;
    bar.set_message("fitting baselines");
    add_baselines(arguments, &trained, &rows, &labels, &mut measured);

    if let Some(report) = report {
        let subject = EvaluationInputs {
            train: arguments.train.display().to_string(),
            test: arguments.test.display().to_string(),
        };
        report.write(evaluation(&measured, &subject))?;
    }
    if arguments.reasons
        && let Some(block) = rows.block()
    {
        let Args { budget, seed, .. } = *arguments;
        let checked = measure_faithfulness(&trained.bundle, trained.class, &block, budget, seed)?;
        eprint!("{}", output::reasons(&checked)?);
    }
    bar.finish_and_clear();

    let mut text = output::summary(&measured)?;
    if let Some(predictions) = &predictions {
        text += &output::classification_summary(predictions, &labels, &arguments.benign);
    }
    if arguments.scores.as_os_str() == "-" {
        eprint!("{text}");
    } else {
        print!("{text}");
    }
    Ok(arguments.incomplete.exit_code(train.is_complete && test.is_complete))
}

/// The trained models and the mapping from table columns to features.
struct TrainedModels {
    bundle: Arc<Bundle>,
    /// `None` for a flow log.
    layout: Option<TableLayout>,
    class: EventClass,
    /// The attack classifier, if the training table has labelled attacks.
    classifier: Option<AttackClassifier>,
    /// The training rows, for the baselines.
    rows: LabelledRows,
}

fn train_models(arguments: &Args, train: &TableFile, bar: &ProgressBar) -> Result<TrainedModels> {
    let train_path = || arguments.train.display().to_string();
    let labels = labels(&train.sheet, arguments).with_context(train_path)?;
    if labels.iter().all(|label| *label > 0) {
        let benign = &arguments.benign;
        let column = &arguments.label;
        bail!("{}: no row has {benign:?} in {column:?}; check --benign and --label", train_path());
    }

    let chosen = ColumnOverrides { ignored: &arguments.ignore, features: &arguments.feature };
    let layout = (!train.is_flow_log)
        .then(|| TableLayout::infer(&train.sheet, &arguments.label, chosen))
        .transpose()
        .with_context(train_path)?;
    eprint!("{}", output::columns(layout.as_ref()));

    let (class, block) = match &layout {
        Some(layout) => {
            let (block, non_numeric) = layout.block(&train.sheet).with_context(train_path)?;
            warn_non_numeric(&arguments.train, &non_numeric);
            (EventClass::Generic, block)
        }
        None => {
            let batches = files::events(train, &arguments.train)?;
            let block =
                flows::block(&batches).with_context(|| format!("{}: no flows", train_path()))?;
            (EventClass::Flow, block)
        }
    };

    bar.set_message(format!("training on {} rows", block.len()));
    let settings = TrainingConfig {
        seed: arguments.seed,
        version: 1,
        origin: train_path(),
        class_rows: CLASS_MIN_ROWS,
    };
    let rows = LabelledRows { block, labels };
    let bundle = match arguments.regions {
        Some(regions) => {
            train_federated(class, &rows, regions.into(), arguments.consecutive, settings)
        }
        None => learning::train_labelled(class, &rows, &settings).map_err(Into::into),
    };
    let bundle = Arc::new(bundle.with_context(train_path)?);

    let classifier = train_classifier(arguments, &bundle, class, &rows, &train.sheet)?;
    Ok(TrainedModels { bundle, layout, class, classifier, rows })
}

/// Deals the benign rows to `regions` parts, in turn or in `consecutive` runs, trains on each part
/// and combines the models.
fn train_federated(
    class: EventClass,
    rows: &LabelledRows,
    regions: usize,
    consecutive: bool,
    settings: TrainingConfig,
) -> Result<Bundle> {
    let benign = rows.benign_indices();
    let needed = regions * CLASS_MIN_ROWS;
    if benign.len() < needed {
        bail!("{regions} regions need {needed} benign rows, but there are {}", benign.len());
    }

    let mut parts = vec![Vec::new(); regions];
    for (index, &row) in benign.iter().enumerate() {
        let region = if consecutive { index * regions / benign.len() } else { index % regions };
        parts[region].push(row);
    }
    let parts: Vec<Block> = parts.iter().map(|part| rows.block.select(part)).collect();

    let Combined { models, discarded } = federation::train(class, &parts, settings.seed)
        .context("the regions have too little in common to train on")?;
    let shares: Vec<_> = discarded.iter().map(|share| format!("{:.0}%", share * 100.0)).collect();
    eprintln!("Discarded from each region's model as uncorroborated: {}", shares.join(", "));
    Ok(Bundle::new(settings.version, settings.seed, settings.origin, [(class, models)].into())?)
}

/// Fits the baselines on the ensemble's encoded columns, and measures them on the test rows.
fn add_baselines(
    arguments: &Args,
    trained: &TrainedModels,
    rows: &TestRows,
    labels: &[&str],
    measured: &mut Evaluation,
) {
    let Some(test) = rows.block() else { return };
    let scorer = Evaluator::new(Arc::clone(&trained.bundle), arguments.budget);
    let train = scorer.encode(trained.class, trained.rows.block.clone()).encoded;
    let test = scorer.encode(trained.class, test).encoded;

    let is_attack: Vec<bool> = trained.rows.labels.iter().map(|label| *label > 0).collect();
    // The tail is -log10 of the false positive rate that the budget allows.
    let rate = 10f64.powf(-f64::from(arguments.budget.threshold_tail(None)));
    let attack: Vec<bool> = labels.iter().map(|label| *label != arguments.benign).collect();
    for baseline in score_baselines(train.view(), &is_attack, test.view(), rate, arguments.seed) {
        measured.add_baseline(baseline, &attack, arguments.seed);
    }
}

/// Trains a classifier on the labelled attacks. Returns `None` if there are none, or if there are
/// too many labels.
fn train_classifier(
    arguments: &Args,
    bundle: &Arc<Bundle>,
    class: EventClass,
    rows: &LabelledRows,
    sheet: &Sheet,
) -> Result<Option<AttackClassifier>> {
    let attacks = rows.attack_indices();
    if attacks.is_empty() {
        return Ok(None);
    }

    let column = sheet.column(&arguments.label)?;
    let labels: Vec<&str> = attacks.iter().map(|&row| sheet.cell(row, column)).collect();
    let scorer = Evaluator::new(Arc::clone(bundle), arguments.budget);
    let trained =
        AttackClassifier::train(&scorer.encode(class, rows.block.select(&attacks)), &labels);
    if let Err(error) = &trained {
        eprintln!("watchfire: cannot classify attacks: {error}");
    }
    Ok(trained.ok())
}

/// Predicts the attack label of each flagged row, if a classifier was trained.
fn classify(
    arguments: &Args,
    trained: &TrainedModels,
    rows: &TestRows,
    scored: &[ScoredRow],
) -> Result<Option<Vec<Option<ClassProbability>>>> {
    let (Some(classifier), Some(block)) = (&trained.classifier, rows.block()) else {
        return Ok(None);
    };
    let scorer = Evaluator::new(Arc::clone(&trained.bundle), arguments.budget);
    let block = scorer.encode(trained.class, block);
    let name =
        |row: usize| if scored[row].flagged { classifier.classify(&block, row) } else { Ok(None) };
    Ok(Some((0..scored.len()).map(name).collect::<Result<_, _>>()?))
}

/// Recognizes the value of `--benign` in a table's label column.
struct BenignLabel<'a> {
    expected: &'a str,
    /// Whether the table contains the exact spelling, in which case other spellings are different
    /// labels.
    exact: bool,
}

impl<'a> BenignLabel<'a> {
    fn new(sheet: &Sheet, column: usize, arguments: &'a Args) -> Self {
        let expected = arguments.benign.as_str();
        let exact = (0..sheet.len()).any(|row| sheet.cell(row, column) == expected);
        Self { expected, exact }
    }

    /// Returns the label of a cell. Without an exact match in the table, case and whitespace are
    /// ignored when matching the benign label.
    fn label<'b>(&self, cell: &'b str) -> &'b str
    where
        'a: 'b,
    {
        let letters = |text: &'b str| {
            text.chars().filter(|c| !c.is_whitespace()).flat_map(char::to_lowercase)
        };
        let same = !self.exact && letters(cell).eq(letters(self.expected));
        if same { self.expected } else { cell }
    }
}

/// Returns a numeric ID for each row's label, with 0 for benign rows.
fn labels(sheet: &Sheet, arguments: &Args) -> Result<Vec<u16>> {
    let column = sheet.column(&arguments.label)?;
    let benign = BenignLabel::new(sheet, column, arguments);
    let mut ids: BTreeMap<&str, u16> = BTreeMap::from([(arguments.benign.as_str(), 0)]);
    let number = |row| {
        let next = u16::try_from(ids.len()).unwrap_or(u16::MAX);
        *ids.entry(benign.label(sheet.cell(row, column))).or_insert(next)
    };
    Ok((0..sheet.len()).map(number).collect())
}

fn warn_non_numeric(path: &Path, lines: &[u64]) {
    if let Some(first) = lines.first() {
        eprintln!(
            "watchfire: {}: non-numeric values on {} lines (first: line {first}) are treated as \
             missing",
            path.display(),
            lines.len()
        );
    }
}

enum TestRows {
    Table(Box<Block>),
    Flows(Vec<Arc<EventBatch>>),
}

impl TestRows {
    /// Returns the rows as one unencoded block, or `None` if there are no rows.
    fn block(&self) -> Option<Block> {
        match self {
            Self::Table(block) => Some(block.as_ref().clone()),
            Self::Flows(batches) => flows::block(batches),
        }
    }
}

fn rows(arguments: &Args, trained: &TrainedModels, test: &TableFile) -> Result<TestRows> {
    let Some(layout) = &trained.layout else {
        return Ok(TestRows::Flows(files::events(test, &arguments.test)?));
    };
    let block = layout.block(&test.sheet);
    let (block, non_numeric) = block.with_context(|| arguments.test.display().to_string())?;
    warn_non_numeric(&arguments.test, &non_numeric);
    Ok(TestRows::Table(Box::new(block)))
}

fn score_rows(
    arguments: &Args,
    trained: &TrainedModels,
    rows: &TestRows,
    bar: &ProgressBar,
) -> Vec<ScoredRow> {
    let mut scorer = Evaluator::new(Arc::clone(&trained.bundle), arguments.budget);
    let on_progress = |n: usize| bar.set_message(format!("scored {n} rows"));
    match rows {
        TestRows::Table(block) => scorer.score_block(trained.class, block, on_progress),
        TestRows::Flows(batches) => flows::score(&mut scorer, batches, on_progress),
    }
}

/// Writes the `--scores` file. Each detector's column holds its tail, -log10 of the share of benign
/// rows that score as high. With `predictions`, the columns `named` and `sure` hold the predicted
/// attack label and its probability.
fn write_scores(
    out: &mut dyn Write,
    arguments: &Args,
    sheet: &Sheet,
    scored: &[ScoredRow],
    predictions: Option<&[Option<ClassProbability>]>,
) -> Result<()> {
    let row_column = sheet.column(table::ROW).ok();
    let label = sheet.column(&arguments.label)?;
    let kinds: Vec<DetectorKind> = DetectorKind::PER_EVENT
        .into_iter()
        .filter(|kind| scored.iter().flat_map(|row| &row.tails).any(|(voter, _)| voter == kind))
        .collect();

    write!(out, "row,label,score,verdict")?;
    for kind in &kinds {
        write!(out, ",{}", kind.name())?;
    }
    writeln!(out, "{}", if predictions.is_some() { ",named,sure" } else { "" })?;

    for (row, result) in scored.iter().enumerate() {
        let id =
            row_column.map_or_else(|| row.to_string(), |column| sheet.cell(row, column).to_owned());
        let label = formatting::csv_cell(sheet.cell(row, label));
        write!(
            out,
            "{},{label},{},{}",
            formatting::csv_cell(&id),
            result.score,
            u8::from(result.flagged)
        )?;
        for kind in &kinds {
            match result.tails.iter().find(|(voter, _)| voter == kind) {
                Some((_, tail)) => write!(out, ",{tail}")?,
                None => write!(out, ",")?,
            }
        }
        match predictions.map(|all| &all[row]) {
            Some(Some(best)) => {
                write!(out, ",{},{:.4}", formatting::csv_cell(&best.class), best.mean)?
            }
            Some(None) => write!(out, ",,")?,
            None => {}
        }
        writeln!(out)?;
    }
    Ok(())
}
