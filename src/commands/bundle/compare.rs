//! `watchfire bundle compare`: compares the incidents that two bundles find in the same logs.

use crate::dates::DateArgs;
use crate::parser_files::ParserArgs;
use crate::paths;
use crate::prompt::{ClusterArgs, emit};
use anyhow::{Context, Result, bail};
use clap::Args;
use domain::{Finding, FindingId, Incident};
use formatting::{plural, visible};
use incidents::grouping::group;
use models::bundle::Bundle;
use models::calibration::Budget;
use rules::RuleSet;
use serde_json::json;
use standalone::RunRequest;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

#[derive(Args)]
pub struct CompareArgs {
    /// First bundle: a file, or a version in the cluster
    a: String,
    /// Second bundle, or the same one to compare budgets
    b: String,
    /// Log files or directories. They are analyzed with the built-in rules, and no state is saved
    #[arg(long, required = true, num_args = 1.., value_name = "PATH")]
    on: Vec<PathBuf>,
    /// False positive budget: N/day, N/million (events) or N%
    #[arg(long, default_value = "10/million", value_name = "RATE")]
    budget: Budget,
    /// A different budget for the second bundle, to compare thresholds
    #[arg(long, value_name = "RATE")]
    budget_b: Option<Budget>,
    #[command(flatten)]
    dates: DateArgs,
    #[command(flatten)]
    parsers: ParserArgs,
    #[command(flatten)]
    common: ClusterArgs,
}

/// The result of analyzing the logs with one bundle.
struct Analysis {
    events: u64,
    findings: BTreeMap<FindingId, Finding>,
}

impl Analysis {
    /// Counts the events in this run's findings of an incident.
    fn events_in(&self, incident: &Incident) -> u64 {
        incident
            .findings
            .iter()
            .filter_map(|id| self.findings.get(id))
            .map(|finding| finding.count)
            .sum()
    }
}

/// The bundles that found an incident, in the order of the output.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum FoundBy {
    OnlyA,
    OnlyB,
    Both,
}

struct ComparedIncident {
    incident: Incident,
    events_a: u64,
    events_b: u64,
}

impl ComparedIncident {
    fn found_by(&self) -> FoundBy {
        match (self.events_a, self.events_b) {
            (_, 0) => FoundBy::OnlyA,
            (0, _) => FoundBy::OnlyB,
            _ => FoundBy::Both,
        }
    }
}

pub async fn run(args: &CompareArgs) -> Result<()> {
    let bundle_a = args.load_bundle(&args.a).await?;
    let bundle_b = args.load_bundle(&args.b).await?;
    let a = args.analyze(bundle_a, args.budget).await?;
    let b = args.analyze(bundle_b, args.budget_b.unwrap_or(args.budget)).await?;
    if a.events != b.events {
        bail!(
            "the logs changed between runs ({} events, then {}); use static files",
            a.events,
            b.events
        );
    }

    let rows = compare(&a, &b);
    let incidents: Vec<_> = rows
        .iter()
        .map(|row| json!({ "a": row.events_a, "b": row.events_b, "incident": row.incident }))
        .collect();
    let value = json!({ "events": a.events, "incidents": incidents });
    emit(args.common.output, &value, || table(args, &rows, a.events))
}

fn compare(a: &Analysis, b: &Analysis) -> Vec<ComparedIncident> {
    // Group the findings of both runs together, so that both sides refer to the same incidents.
    let only_in_a = a.findings.values().filter(|finding| !b.findings.contains_key(&finding.id));
    let findings: Vec<Finding> = only_in_a.chain(b.findings.values()).cloned().collect();

    let mut rows: Vec<_> = group(&findings, &domain::Filings::new())
        .into_iter()
        .map(|incident| ComparedIncident {
            events_a: a.events_in(&incident),
            events_b: b.events_in(&incident),
            incident,
        })
        .collect();
    rows.sort_by_key(|row| (row.found_by(), std::cmp::Reverse(row.incident.severity)));
    rows
}

fn table(args: &CompareArgs, rows: &[ComparedIncident], events: u64) -> String {
    let mut text = "found by events in A    in B  incident\n".to_owned();
    for row in rows {
        let ComparedIncident { incident, events_a, events_b } = row;
        let found_by = match row.found_by() {
            FoundBy::OnlyA => "A only",
            FoundBy::OnlyB => "B only",
            FoundBy::Both => "both",
        };
        let severity = incident.severity.name();
        let title = visible(&incident.title);
        text += &format!("{found_by:8} {events_a:11} {events_b:7}  {severity}: {title}\n");
    }

    let count = |found_by| rows.iter().filter(|row| row.found_by() == found_by).count();
    let both = plural(count(FoundBy::Both) as u64, "incident", "incidents");
    let only_a = count(FoundBy::OnlyA);
    let only_b = count(FoundBy::OnlyB);
    let events = plural(events, "event", "events");
    format!(
        "{text}{events} analyzed; {both} found by both bundles; {only_a} only \
         by A ({}), {only_b} only by B ({})",
        visible(&args.a),
        visible(&args.b)
    )
}

impl CompareArgs {
    /// Loads the cluster's bundle of that version if `name` is a number, and otherwise a file.
    async fn load_bundle(&self, name: &str) -> Result<Bundle> {
        let Ok(version) = name.parse() else { return paths::read_bundle(Path::new(name)) };
        let bytes = self.common.open()?.bundle(version).await?;
        Bundle::decode(&bytes).with_context(|| format!("bundle {version}"))
    }

    /// Runs detection on the logs with `bundle` and the built-in rules.
    async fn analyze(&self, bundle: Bundle, budget: Budget) -> Result<Analysis> {
        let (inputs, problems) = paths::require_logs(&self.on, "read")?;
        let request = RunRequest {
            problems,
            bundle: Some(Arc::new(bundle)),
            options: self.dates.options_with(self.parsers.load(None)?),
            ..RunRequest::new(inputs, RuleSet::built_in().into(), budget)
        };
        // The run is never asked to stop, and `drop` discards its progress handles.
        let (_stop_tx, stop) = tokio::sync::watch::channel(false);
        let report = standalone::run(request, stop, drop).await?;

        for source in &report.sources {
            let is_malformed = paths::has_many_malformed(&source.name, &source.counts, &self.on);
            if source.is_incomplete || is_malformed {
                let problem =
                    source.problems.first().map_or("many malformed records", String::as_str);
                bail!("{}: {problem}", source.name);
            }
        }
        let events = report.verdicts.total;
        // `by_voters` counts the events that models scored, as opposed to rules alone.
        if report.verdicts.by_voters == 0 {
            bail!("the bundle has no models for any of the {events} events in these logs");
        }

        let findings = report.findings.into_iter().map(|finding| (finding.id, finding)).collect();
        Ok(Analysis { events, findings })
    }
}
