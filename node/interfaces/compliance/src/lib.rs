//! Collects evidence for SOC 2, PCI DSS and GDPR audits from a running cluster.
//!
//! The CLI, the API and the console all call [`collect`], which only makes requests that any reader
//! may make. `export` turns the result into PDF and CSV.

mod audit;
mod coverage;
mod sections;
mod state;

pub use audit::AuditService;

use admin::{Error, FindingSource, NodeResults};
use domain::Timestamp;
use formatting::time;
use report::controls::{ControlEvidence, DISCLAIMER, Framework};
use search::{QueryError, TimeRange};

const MAX_DAYS: f64 = 400.0;
const DEFAULT_DAYS: f64 = 30.0;
const DAY_SECS: f64 = 86_400.0;

/// The time that evidence covers. `to` is excluded.
#[derive(Clone, Copy, Debug)]
pub struct Period {
    from: Timestamp,
    to: Timestamp,
}

/// The reason why two bounds do not form a [`Period`].
#[derive(Debug, thiserror::Error)]
pub enum PeriodError {
    #[error("{0}")]
    InvalidTime(QueryError),
    #[error("the period must begin before its end, and in the past")]
    Empty,
    #[error("the period exceeds {MAX_DAYS} days")]
    TooLong,
}

impl Period {
    /// Parses two times, dates or ages. A date as the end includes that day. The default is the
    /// last 30 days.
    pub fn parse(
        from: Option<&str>,
        to: Option<&str>,
        now: Timestamp,
    ) -> Result<Self, PeriodError> {
        // Each bound has the syntax of the start of a search, so it is parsed as one.
        let parse = |text| {
            TimeRange::parse(Some(text), None, now)
                .map(|range| range.from)
                .map_err(PeriodError::InvalidTime)
        };
        let is_date =
            |text: &str| text.len() == "2026-01-31".len() && text.matches('-').count() == 2;

        let to = match to {
            Some(text) => {
                let rest_of_day = if is_date(text) { DAY_SECS } else { 0.0 };
                parse(text)?.plus_secs(rest_of_day).min(now)
            }
            None => now,
        };
        let from = from.map(parse).transpose()?.unwrap_or(to.plus_secs(-DEFAULT_DAYS * DAY_SECS));

        let length = to.since(from);
        if length <= 0.0 {
            return Err(PeriodError::Empty);
        }
        if length > MAX_DAYS * DAY_SECS {
            return Err(PeriodError::TooLong);
        }
        Ok(Self { from, to })
    }

    fn contains(self, time: Timestamp) -> bool {
        (self.from..self.to).contains(&time)
    }
}

/// Returns the results of the reachable nodes, and notes the others in `incomplete`.
fn reachable<T>(
    results: NodeResults<T>,
    subject: &str,
    incomplete: &mut Vec<String>,
) -> Vec<(String, T)> {
    let mut all = Vec::new();
    for (name, result) in results {
        match result {
            Ok(value) => all.push((name, value)),
            Err(error) => incomplete.push(format!("{name} did not report its {subject}: {error}")),
        }
    }
    all
}

/// Gathers the evidence for `period`, and maps each table to the controls of `framework`. Nodes
/// that do not respond are named in the result. Fails if `source` is a local store.
pub async fn collect(
    source: &FindingSource,
    framework: Framework,
    period: Period,
    now: Timestamp,
) -> Result<ControlEvidence, Error> {
    let cluster =
        source.cluster().ok_or_else(|| Error::Declined("evidence needs a cluster".into()))?;

    let mut incomplete = Vec::new();
    let audit = audit::collect(cluster, period, &mut incomplete).await?;
    let privacy = reachable(cluster.privacy_status().await?, "retention", &mut incomplete);
    let vaults = reachable(cluster.vault_status().await?, "encryption", &mut incomplete);
    let incidents = source.all_incidents().await?;

    let mut tables = vec![
        coverage::sources(&cluster.sources().await?),
        coverage::gaps(source, period).await?,
        state::retention(&privacy),
        state::encryption(&vaults),
        state::access(&cluster.access().await?, &privacy, now),
    ];
    tables.extend(state::response_times(&incidents, &audit.targets, period, now));
    tables.extend(audit.tables);
    tables.sort_by_key(|table| table.topic);

    Ok(ControlEvidence {
        framework,
        from: time(period.from),
        to: time(period.to),
        collected: time(now),
        disclaimer: DISCLAIMER,
        incomplete,
        sections: tables.into_iter().map(|table| table.into_section(framework)).collect(),
    })
}
