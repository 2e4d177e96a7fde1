//! `watchfire explain`: explains a finding from its stored verdicts.

use crate::commands::threats::findings;
use crate::exit;
use crate::prompt::{Output, print, print_json, style};
use anyhow::{Result, bail};
use clap::Args;
use detection::calibration::Budget;
use pipeline::explanation::{Depth, Explained};
use pipeline::findings::view::ThreatView;
use pipeline::findings::{Stored, parse_finding_id};
use report::evidence::rules_json;
use report::explanation::text;
use report::terminal::{with_story, with_story_json};
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;

const AFTER: &str = "\
Examples:
  watchfire explain 3f2a9c            votes, rules, contributing features and a counterfactual
  watchfire explain --verify 3f2a9c   also reproduce the scores with the stored models
  watchfire explain 3f2a9c --cluster watchfire-cluster/operator.toml   a threat of a cluster";

#[derive(Args)]
#[command(after_help = AFTER)]
pub struct Arguments {
    /// Finding ID, a prefix of at least six digits, or the finding's JSON line
    #[arg(value_name = "FINDING")]
    finding: String,
    /// Score it again with the same models and compare bit for bit; exits with code 4 on a mismatch
    #[arg(long)]
    verify: bool,
    /// False positive budget under which the counterfactual must be benign
    #[arg(long, default_value = "10/million", value_name = "RATE")]
    budget: Budget,
    /// State directory of `detect` [default: $XDG_STATE_HOME/watchfire or ~/.local/state/watchfire]
    #[arg(long, value_name = "DIR")]
    state: Option<PathBuf>,
    /// Explain a finding of the cluster in this operator configuration
    #[arg(long, value_name = "FILE", conflicts_with = "state")]
    cluster: Option<PathBuf>,
    /// Output format
    #[arg(long, value_enum, default_value_t = Output::Text)]
    output: Output,
}

pub fn run(arguments: &Arguments) -> Result<ExitCode> {
    crate::runtime()?.block_on(explain(arguments))
}

async fn explain(it: &Arguments) -> Result<ExitCode> {
    let named = parse_finding_id(&it.finding)?;
    let findings = findings(it.cluster.as_deref(), it.state.clone()).await?;
    let (_, record) = findings.threat(&named).await?;
    let depth = Depth { budget: it.budget, verify: it.verify };
    let (explained, missing) = findings.explain(record.id, &depth).await?;
    for (node, why) in &missing {
        eprintln!("watchfire: {node} did not answer, its verdicts are missing: {why}");
    }
    if explained.is_empty() && !missing.is_empty() {
        bail!("none of the reachable nodes has verdicts for {}", record.id);
    }
    if explained.is_empty() {
        eprintln!(
            "watchfire: no verdict of it is stored any more: its node was removed, or it made room"
        );
    }
    let incident = findings.incident_of(record.id).await?;
    if it.output == Output::Json {
        let incident = incident.map(|(incident, examples)| with_story_json(&incident, &examples));
        let threat = ThreatView::from(&record);
        let example =
            |e: &Explained| json!({ "verdict": Stored::from(&e.example), "models": e.models });
        let examples: Vec<_> = explained.iter().map(example).collect();
        print_json(&json!({
            "threat": threat, "examples": examples, "incident": incident, "missing": missing,
            "matched_rules": rules_json(explained.iter().map(|one| &one.example)),
        }))?;
    } else {
        print(&text(&findings.whole(&record)?, &explained)?)?;
        // Skip an incident that consists only of the finding shown above.
        if let Some((incident, examples)) =
            incident.filter(|(incident, _)| incident.threats.len() > 1)
        {
            let told = with_story(&incident, &examples, &style(true));
            print(&format!("\nIt is part of this incident:\n{told}"))?;
        }
    }
    let same = !it.verify || explained.iter().all(Explained::holds);
    Ok(if same { ExitCode::SUCCESS } else { ExitCode::from(exit::NOT_VERIFIED) })
}
