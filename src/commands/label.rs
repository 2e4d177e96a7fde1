//! `watchfire label`: labels a finding and shows the effect on models and thresholds.

use crate::backend::BackendArgs;
use crate::prompt::print;
use admin::FindingSource;
use anyhow::{Result, bail};
use bootstrap::{ReplicatedFinding, Stamp, TriageUpdate};
use clap::{Args, ValueEnum};
use domain::Classification;
use models::calibration::Budget;
use pipeline::findings::parse_finding_id;
use pipeline::findings::view::classification_name;
use pipeline::labels::{Comparison, EnsembleResult, LabelEffect};

use formatting::{number, time, visible};

const AFTER_HELP: &str = "\
A false positive label makes the finding's events benign training data for the Bayes detector, and
slightly raises the detection threshold for that class of events. A true positive label keeps the
threshold from rising above that finding's score.
Labels apply to all later runs with the same state, or to all nodes of a cluster within seconds.
Findings far above the threshold, and those from rules alone, are still reported.

Examples:
  watchfire label 3f2a9c fp         mark as a false positive
  watchfire label 3f2a9c tp         mark as a true positive
  watchfire label 3f2a9c expected   correct but benign: add an exception
  watchfire label 3f2a9c none       remove the label
  watchfire label --list            list all labels
  watchfire label 3f2a9c fp --cluster watchfire-cluster/operator.toml   a cluster's finding";

/// The label of a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum LabelArg {
    /// A true positive
    Tp,
    /// A false positive
    Fp,
    /// Correct but benign: add the narrowest exception for 30 days, without training any model
    Expected,
    /// Remove the label
    None,
}

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Finding ID, a prefix of at least six digits, or the finding's JSON line
    #[arg(value_name = "FINDING", required_unless_present = "list")]
    finding: Option<String>,
    /// Label to apply
    #[arg(value_name = "LABEL", required_unless_present = "list")]
    label: Option<LabelArg>,
    /// List all labels
    #[arg(long, conflicts_with_all = ["finding", "label"])]
    list: bool,
    /// False positive budget to use when showing how the label changes scores and thresholds
    #[arg(long, default_value = "10/million", value_name = "RATE")]
    budget: Budget,
    #[command(flatten)]
    backend: BackendArgs,
}

pub async fn run(args: &Arguments) -> Result<()> {
    if let (Some(finding), Some(LabelArg::Expected)) = (&args.finding, args.label) {
        return super::exceptions::add_for_finding(finding, args.backend.clone()).await;
    }

    let backend = args.backend.select_for_change(args.finding.as_deref()).await?;
    let findings = backend.findings(None).await?;
    let (Some(finding), Some(label)) = (&args.finding, args.label) else {
        return list(&findings).await;
    };
    apply_label(findings, finding, label, args).await?;
    backend.report_change();
    Ok(())
}

/// Returns when and on which node the finding's label was last set.
fn label_stamp(record: &ReplicatedFinding) -> Option<Stamp> {
    record.triage()?.classification.stamp()
}

async fn list(findings: &FindingSource) -> Result<()> {
    let mut labelled = findings.labelled().await?;
    labelled.sort_by_key(|record| (label_stamp(record), record.id));

    let mut text = String::new();
    for record in &labelled {
        let at = time(label_stamp(record).unwrap_or_default().wall);
        let kind = classification_name(record.classification());
        let class = record.display_name();
        let entity = visible(&record.entity.to_string());
        text += &format!("{}  {at}  {kind:14}  {class}: {entity}\n", record.id);
    }
    if labelled.is_empty() {
        text = "no labels yet: `watchfire label FINDING tp|fp` adds one\n".into();
    }
    print(&text)
}

async fn apply_label(
    findings: FindingSource,
    finding: &str,
    label: LabelArg,
    args: &Arguments,
) -> Result<()> {
    let record = findings.get(&parse_finding_id(finding)?).await?.record;
    let id = record.id;
    let before = record.classification();
    // `run` handles `Expected`, so the last two arms are those of `none`.
    let new = match label {
        LabelArg::Tp => Some(Classification::TruePositive),
        LabelArg::Fp => Some(Classification::FalsePositive),
        _ if before.is_none() => bail!("finding {id} has no label"),
        _ => None,
    };

    let update = TriageUpdate { classification: Some(new), ..TriageUpdate::default() };
    let record = findings.triage(record, &update).await?.record;
    if new.is_none() {
        return print(&format!("removed the label of {id}; models no longer use it\n"));
    }

    let headline = visible(&record.to_finding().headline());
    println!("{:.8}: {headline} is a {}", id.to_string(), classification_name(new));
    if let FindingSource::Local(_) = findings {
        let changes = findings.label_effects(id, &args.budget)?;
        for change in &changes {
            print_change(change);
        }
        if changes.is_empty() {
            println!("  not scored by any model yet: the label is stored for later models");
        }
    }
    print_totals(&findings).await
}

async fn print_totals(findings: &FindingSource) -> Result<()> {
    let all = findings.labelled().await?;
    let count = |kind| {
        number(all.iter().filter(|record| record.classification() == Some(kind)).count() as u64)
    };
    let effect = match findings {
        FindingSource::Local(_) => "later runs with this state directory use these labels",
        FindingSource::Cluster { .. } => "all nodes use these labels within seconds",
    };

    println!(
        "labelled so far: {} true positives, {} false positives; {effect}",
        count(Classification::TruePositive),
        count(Classification::FalsePositive)
    );
    Ok(())
}

/// Prints how the labels affect one event.
fn print_change(change: &LabelEffect) {
    println!("  {}", visible(&change.summary));
    let describe = |verdict: Option<EnsembleResult>| match verdict {
        Some(EnsembleResult { score, is_flagged: true }) => format!("anomalous ({score:.2})"),
        Some(EnsembleResult { score, is_flagged: false }) => format!("benign ({score:.2})"),
        None => "none (rules decide)".to_owned(),
    };
    println!(
        "    model result for this event alone: {} without labels, {} with labels",
        describe(change.ensemble.before),
        describe(change.ensemble.after)
    );

    if let Comparison { before: Some(before), after: Some(after) } = change.bayes {
        println!("    Bayes detector score: {before:.3} without labels, {after:.3} with labels");
    }
    let Some(Comparison { before, after }) = change.threshold else { return };
    println!(
        "    detector threshold for {} events: {before:.2} without labels, {after:.2} with labels",
        change.class.name()
    );
}
