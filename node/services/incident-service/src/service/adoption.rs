//! Copies settled incidents from the peers, which also restores those of a replaced node.
//!
//! A node compares one digest per day with each peer, then the incidents of the days that differ,
//! and fetches those that it lacks or has in another version. A failed call ends the round with
//! that peer, and the next round repeats it.

use super::IncidentService;
use crate::limits::{CLIENT_TIMEOUT, PEER_TIMEOUT, SETTLED_PAGE_BYTES, SWEEP_INTERVAL};
use crate::settled::{Day, SettledStore};
use crate::{IncidentRequest, IncidentResponse};
use cluster::rpc;
use cluster::topology::Peer;
use domain::{codec, lock};
use incidents::IncidentId;
use incidents::settled::SettledIncident;
use std::collections::BTreeMap;
use std::time::Duration;

const HEADS_PER_MESSAGE: usize = 20_000;
const IDS_PER_FETCH: usize = 256;

/// The progress of this node's comparisons with its peers.
#[derive(Default)]
pub(super) struct Adoption {
    /// The digests of a peer and of this node for each day on which the peer had nothing to add.
    compared: BTreeMap<(u64, Day), (u64, Option<u64>)>,
    forget_at: Duration,
}

async fn call(
    service: &IncidentService,
    peer: &Peer,
    request: IncidentRequest,
    timeout: Duration,
) -> Option<IncidentResponse> {
    rpc::call::<IncidentService>(&service.deps.transport, &peer.address, &request, timeout)
        .await
        .ok()
}

impl Adoption {
    /// Runs one round with every peer. It fails only if this node's disk does.
    pub async fn run(&mut self, service: &IncidentService) -> Result<(), rpc::Error> {
        let now = service.deps.clock.now();
        if now >= self.forget_at {
            *self = Self { forget_at: now + SWEEP_INTERVAL, ..Self::default() };
        }

        for peer in service.deps.view.live_peers() {
            let response = call(service, &peer, IncidentRequest::SettledDays, PEER_TIMEOUT).await;
            let Some(IncidentResponse::SettledDays(days)) = response else { continue };
            for (day, theirs) in days {
                let own = service.settled.heads().days.get(&day).copied();
                if own == Some(theirs)
                    || self.compared.get(&(peer.node, day)) == Some(&(theirs, own))
                {
                    continue;
                }

                let Some(wanted) = differing(service, &peer, day).await else { break };
                if wanted.is_empty() {
                    self.compared.insert((peer.node, day), (theirs, own));
                }
                let mut rest = &wanted[..];
                while let Some((incidents, last)) = fetch(service, &peer, rest).await {
                    service.adopt(incidents).await?;
                    rest = &rest[rest.partition_point(|id| *id <= last)..];
                }
            }
        }
        Ok(())
    }
}

/// Returns the incidents of a day that a peer has in another version, and that have not expired.
async fn differing(service: &IncidentService, peer: &Peer, day: Day) -> Option<Vec<IncidentId>> {
    let mut wanted = Vec::new();
    let mut after = None;
    loop {
        let request = IncidentRequest::SettledHeads { day, after };
        let IncidentResponse::SettledHeads(heads) =
            call(service, peer, request, PEER_TIMEOUT).await?
        else {
            return None;
        };

        let expired_before = *lock(&service.expired_before);
        let own = service.settled.heads();
        for &(id, digest, settled_at) in &heads {
            if settled_at >= expired_before
                && own.all.get(&id).is_none_or(|own| own.digest != digest)
            {
                wanted.push(id);
            }
        }
        if heads.len() < HEADS_PER_MESSAGE {
            return Some(wanted);
        }
        after = heads.last().map(|(id, ..)| *id);
    }
}

/// Fetches the first of `ids`, each of them whole. Also returns the last ID that this has covered.
async fn fetch(
    service: &IncidentService,
    peer: &Peer,
    ids: &[IncidentId],
) -> Option<(Vec<SettledIncident>, IncidentId)> {
    let ids = ids.chunks(IDS_PER_FETCH).next()?;
    let mut request = IncidentRequest::FetchSettled { ids: ids.to_vec(), skip: 0 };
    let mut all = Vec::<SettledIncident>::new();
    loop {
        let response = call(service, peer, request, CLIENT_TIMEOUT).await?;
        let IncidentResponse::Settled { mut incidents, is_cut } = response else { return None };
        match all.last_mut() {
            Some(cut) => cut.findings.append(&mut incidents.first_mut()?.findings),
            None => all = incidents,
        }

        let last = all.last()?;
        if !is_cut {
            let id = last.id;
            return Some((all, id));
        }
        request =
            IncidentRequest::FetchSettled { ids: vec![last.id], skip: last.findings.len() as u64 };
    }
}

impl IncidentService {
    /// Settles a peer's incidents here too, unless this node knows of a change that thaws them.
    async fn adopt(&self, mut incidents: Vec<SettledIncident>) -> Result<(), rpc::Error> {
        let mut latest = self.latest.lock().await;
        self.update(&mut latest, self.is_filer()).await?;

        let replica = &self.deps.findings;
        incidents.retain(|own| !own.findings.iter().any(|own| replica.has_news_for(&own.record)));
        let unchanged = self.with_tracked(move |tracked| {
            incidents.retain(|incident| !tracked.tracker.has_news_for(incident));
            incidents
        });
        match unchanged.await? {
            incidents if incidents.is_empty() => Ok(()),
            incidents => self.settle(&mut latest, incidents).await,
        }
    }

    pub(super) fn settled_heads(&self, day: Day, after: Option<IncidentId>) -> IncidentResponse {
        let heads = self.settled.heads();
        let of_day = heads.all.iter().filter(|(id, head)| head.day == day && Some(**id) > after);
        let listed = of_day.map(|(id, head)| (*id, head.digest, head.settled_at));
        IncidentResponse::SettledHeads(listed.take(HEADS_PER_MESSAGE).collect())
    }
}

/// Returns as many of `ids` as fill a response, without the first `skip` findings.
pub(super) fn serve_fetch(
    settled: &SettledStore,
    ids: &[IncidentId],
    skip: u64,
) -> store::Result<IncidentResponse> {
    let mut incidents = Vec::new();
    let mut bytes = 0;
    let mut is_cut = false;
    for id in ids {
        let Some(mut incident) = settled.incident(*id)? else { continue };
        incident.findings.drain(..incident.findings.len().min(skip as usize));

        bytes += encoded_size(&incident.history);
        let is_full = |finding| {
            bytes += encoded_size(finding);
            bytes >= SETTLED_PAGE_BYTES
        };
        let last = incident.findings.iter().position(is_full);
        is_cut = last.is_some_and(|last| last + 1 < incident.findings.len());
        incident.findings.truncate(last.map_or(usize::MAX, |last| last + 1));
        incidents.push(incident);
        if last.is_some() {
            break;
        }
    }
    Ok(IncidentResponse::Settled { incidents, is_cut })
}

/// Returns the size of a value in a message. One that cannot be encoded fills a response.
pub(super) fn encoded_size(value: &impl serde::Serialize) -> usize {
    codec::encode(1, value).map_or(SETTLED_PAGE_BYTES, |bytes| bytes.len())
}
