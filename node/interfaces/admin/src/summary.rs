//! Gathers the data of the manager's report: a summary of a period's incidents, response times and
//! log sources. A `FindingSource` is a cluster or a local store, and only a cluster tracks sources.

use super::{Error, FindingSource};
use datapath::receiver::accounting::HOST_PREFIX;
use domain::Timestamp;
use incident_service::SettledSearch;
use incidents::settled::SettledFinding;
use incidents::targets::ResponseTargets;
use node_health::source_monitor::{SourceList, SourceState};
use report::summary::{SourceCoverage, Summary, SummaryInputs};

impl FindingSource {
    /// Returns the report on the `days` before `now`. This reads all findings.
    pub async fn summary(
        &self,
        days: u16,
        targets: &ResponseTargets,
        now: Timestamp,
    ) -> Result<Summary, Error> {
        let mut findings = self.list_all().await?;
        let mut filings = self.filings().await?;
        let incidents = self.all_incidents().await?;

        // The report compares the period with the one before.
        let since = Some(now.plus_secs(-2.0 * 86_400.0 * f64::from(days)));
        let add = |page: Vec<SettledFinding>| {
            for SettledFinding { record, filing } in page {
                filings.extend(filing.map(|filing| (record.id, filing)));
                findings.push(record);
            }
            true
        };
        self.search_settled(SettledSearch { since, ..SettledSearch::default() }, add).await?;

        let targets = *targets;
        let sources = match self.cluster() {
            Some(cluster) => Some(source_coverage(&cluster.sources().await?)),
            None => None,
        };

        let build = move || {
            let inputs = SummaryInputs {
                findings: findings.iter().collect(),
                filings: &filings,
                incidents: &incidents,
                targets,
                sources,
            };
            Summary::new(inputs, days, now)
        };
        platform::task::spawn_blocking(build)
            .await
            .map_err(|error| Error::Unexpected(error.to_string()))
    }
}

/// Summarizes the sources for the manager's report.
pub fn source_coverage(list: &SourceList) -> SourceCoverage {
    let named = |state| {
        list.sources
            .iter()
            .filter(move |source| source.state == state)
            .map(|source| source.name.clone())
    };
    // A host's records are also counted for the listener or key that delivered them, so the totals
    // leave out hosts. A file's records are counted only once.
    let senders = || list.sources.iter().filter(|source| !source.name.starts_with(HOST_PREFIX));

    SourceCoverage {
        active: named(SourceState::Active).count() as u64,
        idle: named(SourceState::Idle).count() as u64,
        silent: named(SourceState::Silent).collect(),
        degraded: named(SourceState::Degraded).collect(),
        received: senders().map(|source| source.received).sum(),
        unanalyzed: senders().map(|source| source.unanalyzed).sum(),
        unreachable_nodes: list.missing.keys().cloned().collect(),
    }
}
