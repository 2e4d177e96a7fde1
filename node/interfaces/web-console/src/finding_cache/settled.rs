//! Builds small snapshots of settled findings, which the cache does not hold.

use super::FindingSnapshot;
use admin::Error;
use admin::query::Query;
use api::ApiState;
use incident_service::{SettledKey, SettledSearch};
use incidents::settled::SettledFinding;
use incidents::{IncidentList, IncidentRecord};
use std::sync::Arc;

/// The settled findings that a page shows.
pub const MAX_SETTLED: usize = 5_000;

async fn search(api: &ApiState, search: SettledSearch) -> Result<Vec<SettledFinding>, Error> {
    let mut found = Vec::new();
    let add = |page: Vec<SettledFinding>| {
        found.extend(page);
        found.len() < MAX_SETTLED
    };
    api.findings().search_settled(search, add).await?;
    found.truncate(MAX_SETTLED);
    Ok(found)
}

fn snapshot(found: Vec<SettledFinding>, incidents: Vec<IncidentRecord>) -> FindingSnapshot {
    let filings =
        found.iter().filter_map(|own| Some((own.record.id, own.filing.clone()?))).collect();
    let records = found.into_iter().map(|own| Arc::new(own.record)).collect();
    FindingSnapshot::new(
        records,
        Arc::new(IncidentList { version: 0, incidents }),
        Arc::new(filings),
    )
}

impl FindingSnapshot {
    /// Returns a snapshot of one settled incident, which is empty if there is none.
    pub async fn of_settled_incident(api: &ApiState, key: SettledKey) -> Result<Self, Error> {
        let Some(incident) = api.findings().settled_incident(key).await? else {
            return Ok(Self::default());
        };

        let own = SettledSearch { incident: Some(incident.id), ..SettledSearch::default() };
        let mut found = search(api, own.clone()).await?;
        if let SettledKey::Finding(id) = key
            && found.iter().all(|finding| finding.record.id != id)
        {
            let query = Some((format!("id:{id}"), api.wall()));
            found.extend(search(api, SettledSearch { query, ..own }).await?);
        }
        Ok(snapshot(found, vec![incident]))
    }

    /// Returns a snapshot of up to [`MAX_SETTLED`] settled findings that match `query`.
    pub async fn of_settled_findings(api: &ApiState, query: &Query) -> Result<Self, Error> {
        let found =
            search(api, SettledSearch { query: query.source(), ..Default::default() }).await?;
        Ok(snapshot(found, Vec::new()))
    }
}
