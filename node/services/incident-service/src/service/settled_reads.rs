//! Serves the readers of settled incidents.

use super::IncidentService;
use super::adoption::{encoded_size, serve_fetch};
use crate::limits::{SEARCHED_PER_REQUEST, SETTLED_PAGE_BYTES};
use crate::settled::SettledStore;
use crate::{IncidentRequest, IncidentResponse, SettledKey, SettledPage, SettledSearch};
use cluster::rpc;
use incidents::settled::SettledIncident;
use incidents::{HistoryItem, IncidentId, IncidentList};
use search::findings::Query;

const fn chunk(bytes: Vec<u8>) -> IncidentResponse {
    IncidentResponse::Chunk { version: 0, total: bytes.len() as u64, bytes }
}

fn list(settled: &SettledStore, mut after: Option<IncidentId>) -> store::Result<IncidentResponse> {
    let mut bytes = Vec::new();
    while let Some(id) = settled.next_id(after).filter(|_| bytes.len() < SETTLED_PAGE_BYTES) {
        bytes.extend(settled.encoded_summary(id)?);
        after = Some(id);
    }
    Ok(chunk(bytes))
}

fn summary(settled: &SettledStore, key: SettledKey) -> store::Result<IncidentResponse> {
    let id = match key {
        SettledKey::Incident(id) => settled.heads().leader(id),
        SettledKey::Finding(id) => {
            settled.holding([id].into_iter())?.into_values().flatten().next()
        }
    };
    Ok(chunk(id.map(|id| settled.encoded_summary(id)).transpose()?.unwrap_or_default()))
}

/// Searches from the request's position until it has read or found enough for one response.
fn search(
    settled: &SettledStore,
    request: &SettledSearch,
    mut query: Query,
) -> store::Result<SettledPage> {
    let first = request.incident.or_else(|| settled.next_id(None));
    let mut page = SettledPage { findings: Vec::new(), next: request.from.or(first.zip(Some(0))) };
    let first_day = request.since.map_or(i64::MIN, |since| since.hour().div_euclid(24));
    let mut searched = 0;
    let mut bytes = 0;

    while let Some((id, skip)) = page.next.filter(|_| searched < SEARCHED_PER_REQUEST) {
        page.next = settled.next_id(Some(id)).filter(|_| request.incident.is_none()).zip(Some(0));
        if settled.heads().all.get(&id).is_none_or(|head| head.day < first_day) {
            continue;
        }
        let Some(incident) = settled.incident(id)? else { continue };
        if query.needs_incidents() {
            query.resolve(&IncidentList {
                version: 0,
                incidents: Vec::from_iter(settled.summary(id)?),
            });
        }

        searched += incident.findings.len();
        for (position, finding) in (0..).zip(incident.findings).skip(skip as usize) {
            if bytes >= SETTLED_PAGE_BYTES {
                return Ok(SettledPage { next: Some((id, position)), ..page });
            }
            let finding = finding.closed(incident.settled_at);
            if query.matches(&finding.record, finding.filing.as_ref()) {
                bytes += encoded_size(&finding);
                page.findings.push(finding);
            }
        }
    }
    Ok(page)
}

impl IncidentService {
    pub(super) async fn respond_about_settled(
        &self,
        request: IncidentRequest,
    ) -> Result<IncidentResponse, rpc::Error> {
        match request {
            IncidentRequest::SettledList { after } => {
                self.on_disk(move |own, _| list(own, after)).await
            }
            IncidentRequest::SettledSummary(key) => {
                self.on_disk(move |own, _| summary(own, key)).await
            }
            IncidentRequest::SearchSettled(request) => {
                let query = request.query.as_ref().map(|(text, now)| Query::parse(text, *now));
                let query = query.transpose().map_err(rpc::Error::rejected)?.unwrap_or_default();
                let page = self.on_disk(move |own, _| search(own, &request, query)).await;
                page.map(IncidentResponse::SettledPage)
            }
            IncidentRequest::SettledDays => {
                let days = self.settled.heads().days.clone();
                Ok(IncidentResponse::SettledDays(days.into_iter().collect()))
            }
            IncidentRequest::SettledHeads { day, after } => Ok(self.settled_heads(day, after)),
            IncidentRequest::FetchSettled { ids, skip } => {
                self.on_disk(move |own, _| serve_fetch(own, &ids, skip)).await
            }
            other => Err(rpc::Error::unexpected(&other)),
        }
    }

    /// Returns the history of a settled incident, or `None` if `id` names none.
    pub(super) async fn settled_history(
        &self,
        id: IncidentId,
    ) -> Result<Option<Vec<HistoryItem>>, rpc::Error> {
        let Some(leader) = self.settled.heads().leader(id) else { return Ok(None) };
        let history = |incident: SettledIncident| {
            let derived = incident.derive();
            derived.list.resolve(incident.id).map(|own| derived.history(own.id))
        };
        self.on_disk(move |settled, _| Ok(settled.incident(leader)?.and_then(history))).await
    }

    /// Passes each settled incident to `visit`, reading one at a time.
    pub async fn for_each_settled(
        &self,
        mut visit: impl FnMut(SettledIncident) + Send,
    ) -> Result<(), rpc::Error> {
        let mut after = None;
        while let Some(id) = self.settled.next_id(after) {
            let incident = self.on_disk(move |settled, _| settled.incident(id)).await?;
            incident.into_iter().for_each(&mut visit);
            after = Some(id);
        }
        Ok(())
    }
}
