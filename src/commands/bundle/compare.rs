//! `watchfire bundle compare`: compares the incidents that two bundles find in the same logs.

use crate::dates::Dates;
use crate::paths;
use crate::prompt::{Common, say};
use anyhow::{Context, Result, bail};
use clap::Args;
use detect::Request;
use detection::bundle::Bundle;
use detection::calibration::Budget;
use detection::incidents::attacks;
use detection::rules::RuleSet;
use detection::tally::Names;
use serde_json::json;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use text::{number, visible};
use threat::{Incident, Threat, ThreatId};

#[derive(Args)]
pub struct Compare {
    /// First bundle: a file, or a version in the cluster
    a: String,
    /// Second bundle, or the same one to compare budgets
    b: String,
    /// Log files or directories. They are analyzed with the built-in rules, and no state is saved
    #[arg(long, required = true, num_args = 1.., value_name = "PATH")]
    on: Vec<PathBuf>,
    /// False positive budget
    #[arg(long, default_value = "10/million", value_name = "RATE")]
    budget: Budget,
    /// A different budget for B, to compare thresholds
    #[arg(long, value_name = "RATE")]
    budget_b: Option<Budget>,
    #[command(flatten)]
    dates: Dates,
    #[command(flatten)]
    common: Common,
}

pub async fn run(it: &Compare) -> Result<ExitCode> {
    let (a, b) = (it.bundle(&it.a).await?, it.bundle(&it.b).await?);
    let (events, a) = it.judge(a, it.budget).await?;
    let (again, b) = it.judge(b, it.budget_b.unwrap_or(it.budget)).await?;
    if events != again {
        bail!("the logs had {events} events and then {again}: compare on files that do not change");
    }
    // Group the findings of both runs together, so that both sides refer to the same incidents.
    let all: Vec<Threat> =
        a.values().filter(|it| !b.contains_key(&it.id)).chain(b.values()).cloned().collect();
    let sides = |incident: Incident| {
        let counts = [&a, &b].map(|side| {
            incident.threats.iter().filter_map(|id| side.get(id)).map(|it| it.count).sum::<u64>()
        });
        let by = match counts {
            [_, 0] => "A alone",
            [0, _] => "B alone",
            _ => "both",
        };
        (by, counts, incident)
    };
    let mut all: Vec<_> = attacks(&all, &Names::default()).into_iter().map(sides).collect();
    all.sort_by_key(|(by, _, incident)| (*by, std::cmp::Reverse(incident.severity)));
    let incidents = all.iter().map(|(_, [a, b], it)| json!({ "a": a, "b": b, "incident": it }));
    say(
        it.common.output,
        &json!({ "events": events, "incidents": incidents.collect::<Vec<_>>() }),
        || {
            let mut text = "found by  verdicts A       B  incident\n".to_owned();
            for (by, [a, b], it) in &all {
                text += &format!(
                    "{by:8} {a:11} {b:7}  {}: {}\n",
                    it.severity.name(),
                    visible(&it.title)
                );
            }
            let [both, gone, new] =
                ["both", "A alone", "B alone"].map(|by| all.iter().filter(|it| it.0 == by).count());
            format!(
                "{text}{} events; from A to B, {both} incidents stay, {gone} go away and \
                 {new} come",
                number(events)
            )
        },
    )?;
    Ok(ExitCode::SUCCESS)
}

impl Compare {
    async fn bundle(&self, name: &str) -> Result<Bundle> {
        let Ok(version) = name.parse() else { return paths::bundle(Path::new(name)) };
        let bytes = self.common.open()?.bundle(version).await?;
        Bundle::decode(&bytes).with_context(|| format!("bundle {version}"))
    }

    async fn judge(
        &self,
        bundle: Bundle,
        budget: Budget,
    ) -> Result<(u64, BTreeMap<ThreatId, Threat>)> {
        let (places, problems) = paths::logs(&self.on);
        let request = Request {
            problems,
            bundle: Some(Arc::new(bundle)),
            options: self.dates.options(),
            ..Request::new(places, RuleSet::load(true, &[]).0.into(), budget)
        };
        let (_never, stop) = tokio::sync::watch::channel(false);
        let report = detect::run(request, stop, drop).await?;
        for source in &report.sources {
            if let Some(problem) = source.problems.first() {
                bail!("{}: {problem}", source.name);
            }
        }
        if report.verdicts.by_voters == 0 {
            bail!(
                "a bundle has models for none of the {} events in these logs",
                report.verdicts.total
            );
        }
        Ok((report.verdicts.total, report.threats.into_iter().map(|it| (it.id, it)).collect()))
    }
}
