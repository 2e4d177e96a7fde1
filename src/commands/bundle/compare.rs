//! `watchfire bundle compare`: compares the incidents that two bundles find in the same logs.

use crate::dates::DateArgs;
use crate::parser_files::ParserArgs;
use crate::paths;
use crate::prompt::{ClusterArgs, emit};
use anyhow::{Context, Result, bail};
use clap::Args;
use detect::RunRequest;
use detection::bundle::Bundle;
use detection::calibration::Budget;
use detection::incidents::group;
use detection::rules::RuleSet;
use domain::{Finding, FindingId, Incident};
use serde_json::json;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use text::{number, visible};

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

pub async fn run(it: &CompareArgs) -> Result<()> {
    let (a, b) = (it.load_bundle(&it.a).await?, it.load_bundle(&it.b).await?);
    let (events, a) = it.analyze(a, it.budget).await?;
    let (events_b, b) = it.analyze(b, it.budget_b.unwrap_or(it.budget)).await?;
    if events != events_b {
        bail!("the logs changed between runs ({events} events, then {events_b}); use static files");
    }
    // Group the findings of both runs together, so that both sides refer to the same incidents.
    let all: Vec<Finding> =
        a.values().filter(|it| !b.contains_key(&it.id)).chain(b.values()).cloned().collect();
    let sides = |incident: Incident| {
        let counts = [&a, &b].map(|side| {
            incident.findings.iter().filter_map(|id| side.get(id)).map(|it| it.count).sum::<u64>()
        });
        let found_by = match counts {
            [_, 0] => "A only",
            [0, _] => "B only",
            _ => "both",
        };
        (found_by, counts, incident)
    };
    let mut all: Vec<_> = group(&all, &domain::Filings::new()).into_iter().map(sides).collect();
    all.sort_by_key(|(found_by, _, incident)| (*found_by, std::cmp::Reverse(incident.severity)));
    let incidents = all.iter().map(|(_, [a, b], it)| json!({ "a": a, "b": b, "incident": it }));
    let value = json!({ "events": events, "incidents": incidents.collect::<Vec<_>>() });
    emit(it.common.output, &value, || {
        let mut text = "found by events in A    in B  incident\n".to_owned();
        for (found_by, [a, b], it) in &all {
            let (severity, title) = (it.severity.name(), visible(&it.title));
            text += &format!("{found_by:8} {a:11} {b:7}  {severity}: {title}\n");
        }
        let [both, gone, new] = ["both", "A only", "B only"]
            .map(|found_by| all.iter().filter(|it| it.0 == found_by).count());
        let events = number(events);
        format!(
            "{text}{events} events analyzed; {both} incidents found by both bundles; {gone} only \
             by A ({}), {new} only by B ({})",
            visible(&it.a),
            visible(&it.b)
        )
    })
}

impl CompareArgs {
    async fn load_bundle(&self, name: &str) -> Result<Bundle> {
        let Ok(version) = name.parse() else { return paths::read_bundle(Path::new(name)) };
        let bytes = self.common.open()?.bundle(version).await?;
        Bundle::decode(&bytes).with_context(|| format!("bundle {version}"))
    }

    async fn analyze(
        &self,
        bundle: Bundle,
        budget: Budget,
    ) -> Result<(u64, BTreeMap<FindingId, Finding>)> {
        let (inputs, problems) = paths::logs(&self.on);
        let request = RunRequest {
            problems,
            bundle: Some(Arc::new(bundle)),
            options: self.dates.options_with(self.parsers.load(None)?),
            ..RunRequest::new(inputs, RuleSet::load(true, &[]).0.into(), budget)
        };
        let (_stop_tx, stop) = tokio::sync::watch::channel(false);
        let report = detect::run(request, stop, drop).await?;
        for source in &report.sources {
            if let Some(problem) = source.problems.first() {
                bail!("{}: {problem}", source.name);
            }
        }
        let events = report.verdicts.total;
        if report.verdicts.by_voters == 0 {
            bail!("the bundle has no models for any of the {events} events in these logs");
        }
        Ok((events, report.findings.into_iter().map(|it| (it.id, it)).collect()))
    }
}
