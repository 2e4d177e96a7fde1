//! `watchfire respond check`: has every node check the integrations, and prints the results.

use crate::options::IncompleteArgs;
use crate::prompt::{ClusterArgs, emit};
use admin::ClusterClient;
use anyhow::{Result, ensure};
use formatting::visible;
use serde::Serialize;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::process::ExitCode;
use std::time::Duration;

/// Long enough for an unreachable service to time out on every attempt.
const CHECK_WAIT: Duration = Duration::from_secs(120);

/// Something that would make a response fail on some nodes.
#[derive(Serialize)]
pub(crate) struct Problem {
    /// Absent if the nodes gave no result.
    integration: Option<String>,
    text: String,
    nodes: Vec<String>,
}

#[derive(Serialize)]
pub(crate) struct Checks {
    passed: BTreeSet<String>,
    pub problems: Vec<Problem>,
}

impl Checks {
    /// Runs the checks, and joins the nodes' equal results.
    pub async fn run(cluster: &ClusterClient, wait: Duration) -> Result<Self> {
        let mut passed = BTreeSet::new();
        let mut nodes_by_problem: BTreeMap<_, Vec<String>> = BTreeMap::new();
        for (node, result) in cluster.check_integrations(wait).await? {
            let mut add = |integration: Option<String>, text: String| {
                nodes_by_problem.entry((integration, text)).or_default().push(node.clone());
            };
            match result {
                Ok(report) if report.is_complete => {
                    for (name, problems) in report.problems {
                        for text in problems {
                            add(Some(name.clone()), text);
                        }
                        passed.insert(name);
                    }
                }
                Ok(_) => {
                    add(None, "the check is still running; see `watchfire cluster status`".into())
                }
                Err(error) => add(None, format!("cannot check the integrations: {error}")),
            }
        }

        let mut problems = Vec::new();
        for ((integration, text), nodes) in nodes_by_problem {
            passed.retain(|name| Some(name) != integration.as_ref());
            problems.push(Problem { integration, text, nodes });
        }
        Ok(Self { passed, problems })
    }

    /// Returns the result of checks that could not be started.
    pub fn not_run(error: &anyhow::Error) -> Self {
        let text = format!("cannot check the integrations: {error}");
        let problem = Problem { integration: None, text, nodes: Vec::new() };
        Self { passed: BTreeSet::new(), problems: vec![problem] }
    }

    /// Returns one line for each integration that passed, and for each problem.
    pub fn lines(&self) -> Vec<String> {
        let mut lines: Vec<_> = self.passed.iter().map(|name| format!("{name}: ready")).collect();
        for Problem { integration, text, nodes } in &self.problems {
            let subject = integration.as_ref().map_or_else(String::new, |name| format!("{name}: "));
            let place = if nodes.is_empty() {
                String::new()
            } else {
                format!(" (on {})", nodes.join(", "))
            };
            lines.push(format!("not ready: {subject}{text}{place}"));
        }
        lines.iter().map(|line| visible(line)).collect()
    }
}

pub(super) async fn check(common: &ClusterArgs, incomplete: IncompleteArgs) -> Result<ExitCode> {
    let checks = Checks::run(&common.open()?, CHECK_WAIT).await?;
    emit(common.output, &json!(checks), || match checks.lines() {
        lines if lines.is_empty() => "no integrations are configured".into(),
        lines => lines.join("\n"),
    })?;

    let has_failed = checks.problems.iter().any(|problem| problem.integration.is_some());
    ensure!(!has_failed, "some integrations are not ready");
    Ok(incomplete.exit_code(checks.problems.is_empty()))
}
