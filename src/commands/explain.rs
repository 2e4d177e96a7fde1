//! `watchfire explain`: explains a finding from its stored verdicts.

use crate::backend::BackendArgs;
use crate::exit;
use crate::prompt::{Output, print, print_json, print_styled, stdout_style};
use admin::Gathered;
use anyhow::{Result, bail};
use clap::Args;
use models::calibration::Budget;
use pipeline::explanation::{ExplainOptions, ExplainedVerdict};
use pipeline::findings::view::FindingView;
use pipeline::findings::{StoredVerdict, parse_finding_id};
use report::evidence::rules_json;
use report::explanation::text;
use report::terminal::{with_timeline, with_timeline_json};
use serde_json::json;

use std::process::ExitCode;

const AFTER_HELP: &str = "\
Examples:
  watchfire explain 3f2a9c            show scores, rules, features and what would make it benign
  watchfire explain --verify 3f2a9c   also reproduce the scores with the stored models
  watchfire explain 3f2a9c --cluster watchfire-cluster/operator.toml   a cluster's finding";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Finding ID, a prefix of at least six digits, or the finding's JSON line
    #[arg(value_name = "FINDING")]
    finding: String,
    /// Score it again with the same models and compare bit for bit; exits with code 4 on a mismatch
    #[arg(long)]
    verify: bool,
    /// False positive budget to use when showing what would make the event benign [default: the
    /// node's budget, or 10/million without a cluster]
    #[arg(long, value_name = "RATE")]
    budget: Option<Budget>,
    #[command(flatten)]
    backend: BackendArgs,
    /// Output format
    #[arg(long, value_enum, value_name = "FORMAT", default_value_t = Output::Text)]
    output: Output,
}

/// Prints a finding's explained verdicts and its incident, from a cluster or from local state. The
/// exit code reports a failed `--verify`.
pub async fn run(args: &Arguments) -> Result<ExitCode> {
    let reference = parse_finding_id(&args.finding)?;
    let findings = args.backend.select(Some(&args.finding)).await.findings(None).await?;
    let record = findings.get(&reference).await?.record;
    let depth = ExplainOptions { budget: args.budget, verify: args.verify };
    let Gathered { found: explained, missing } = findings.explain(record.id, &depth).await?;

    for (node, reason) in &missing {
        eprintln!("watchfire: {node} is unreachable, so its matching events are missing: {reason}");
    }
    if explained.is_empty() && !missing.is_empty() {
        bail!("none of the reachable nodes has the matching events of finding {}", record.id);
    }
    if explained.is_empty() {
        eprintln!(
            "watchfire: this finding's matching events are no longer stored: they were deleted to \
             make room, or their node was removed"
        );
    }

    let incident = findings.incident_of(record.id).await?;
    if args.output == Output::Json {
        let incident = incident.as_ref().map(with_timeline_json);
        let view = FindingView::from(&record);
        let example = |explained: &ExplainedVerdict| {
            let verdict = StoredVerdict::from(&explained.example);
            json!({ "verdict": verdict, "models": explained.models })
        };
        let examples: Vec<_> = explained.iter().map(example).collect();
        // In JSON, a finding is called a threat.
        print_json(&json!({
            "threat": view, "examples": examples, "incident": incident, "missing": missing,
            "matched_rules": rules_json(explained.iter().map(|verdict| &verdict.example)),
        }))?;
    } else {
        print(&text(&findings.full_finding(&record)?, &explained)?)?;
        // Skip an incident that consists only of the finding shown above, unless its title has
        // the peak rate of a flood.
        let is_flood = record.to_finding().is_denial_of_service();
        if let Some(evidence) =
            incident.filter(|found| found.incident.findings.len() > 1 || is_flood)
        {
            let timeline = with_timeline(&evidence, &stdout_style());
            print_styled(&format!("\nPart of this incident:\n{timeline}"))?;
        }
    }

    let verified = !args.verify || explained.iter().all(ExplainedVerdict::is_verified);
    Ok(if verified { ExitCode::SUCCESS } else { ExitCode::from(exit::NOT_VERIFIED) })
}
