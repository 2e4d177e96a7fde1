//! Moves incidents between memory and the store of settled ones; see [`incidents::settled`].
//!
//! Only the filer decides that an incident settles, and the other nodes [adopt](super::adoption)
//! it. Each node thaws an incident by itself, when it receives the change that requires it. Both
//! moves write their destination first, so a crash leaves a copy in both places, which thaws.

use super::IncidentService;
use super::snapshots::{Latest, Tracked};
use crate::limits::{
    CROWDED_QUIET_SECS, MAX_RECENTLY_SETTLED, RECENTLY_SETTLED_SECS, SETTLING_BATCH,
    SETTLING_INTERVAL,
};
use crate::settled::SettledStore;
use cluster::rpc;
use coordination::control_log::BACKGROUND_QUIET_FLAG;
use domain::{FindingId, Timestamp, lock};
use incidents::settled::{QuietPeriod, SettledFinding, SettledIncident};
use incidents::{Changes, IncidentId, IncidentRecord, Record, RecordKey, Snapshot};
use std::collections::BTreeSet;
use std::sync::Arc;
use store::{Commit, Store};

/// The checkpoint with the time since which this node's cluster has been able to settle incidents.
const ENABLED_AT: &str = "incidents/settling-since";

/// Settles and adopts incidents until the disk fails.
pub(super) async fn run(service: &IncidentService) -> rpc::Error {
    let mut adoption = super::adoption::Adoption::default();
    loop {
        tokio::time::sleep(SETTLING_INTERVAL).await;
        if service.deps.is_edge {
            continue;
        }
        if let Err(error) = service.settle_quiet().await.and(adoption.run(service).await) {
            return error;
        }
        service.forget_recent();
    }
}

/// Returns the settled incidents that `changes` affect. Their findings are taken out of `changes`,
/// because without their memberships they would open new incidents.
pub(super) fn withhold_settled(
    settled: &SettledStore,
    changes: &mut Changes,
) -> store::Result<BTreeSet<IncidentId>> {
    let by_person: Vec<&Record> = (changes.records.iter())
        .filter_map(|(_, record)| record.as_ref().filter(|record| record.is_by_person()))
        .collect();
    let pinned = by_person.iter().filter_map(|record| match record {
        Record::Membership { finding, .. } => Some(*finding),
        _ => None,
    });
    let present = changes.findings.iter().filter(|(_, record)| record.is_some()).map(|(id, _)| *id);
    let holders = settled.holding(present.chain(pinned))?;

    let named = by_person
        .iter()
        .flat_map(|record| record.other_incident().into_iter().chain([record.incident()]));
    let heads = settled.heads();
    let mut affected: BTreeSet<IncidentId> = named.filter_map(|id| heads.leader(id)).collect();
    changes.findings.retain(|(id, record)| record.is_none() || !holders.contains_key(id));
    affected.extend(holders.into_values().flatten());
    Ok(affected)
}

/// Returns the time from which quiet periods count at the earliest, and stores it on first use.
fn enabled_at(store: &Store, now: Timestamp) -> store::Result<Timestamp> {
    let stored = store.view()?.checkpoint(ENABLED_AT)?.and_then(|bytes| bytes.try_into().ok());
    if let Some(micros) = stored.map(i64::from_le_bytes) {
        return Ok(Timestamp::from_micros(micros));
    }
    let checkpoints = vec![(ENABLED_AT.into(), now.micros().to_le_bytes().to_vec())];
    store.commit(&Commit { checkpoints, durable: true, ..Commit::default() })?;
    Ok(now)
}

impl IncidentService {
    /// Runs `act` with the settled incidents and the store of the evidence, on a blocking thread.
    pub(super) async fn on_disk<T: Send + 'static>(
        &self,
        act: impl FnOnce(&SettledStore, &Store) -> store::Result<T> + Send + 'static,
    ) -> Result<T, rpc::Error> {
        let settled = Arc::clone(&self.settled);
        let store = Arc::clone(&self.deps.store);
        let result = self.deps.threads.run_blocking(move || act(&settled, &store)).await;
        result.map_err(rpc::Error::rejected)?.map_err(rpc::Error::rejected)
    }

    fn quiet_secs(&self) -> f64 {
        let flag = self.deps.view.flag(BACKGROUND_QUIET_FLAG);
        let QuietPeriod { secs } = flag.and_then(|text| text.parse().ok()).unwrap_or_default();
        let is_crowded = secs.is_finite() && self.deps.findings.is_half_full();
        if is_crowded { secs.min(CROWDED_QUIET_SECS) } else { secs }
    }

    /// Returns the next incidents whose quiet period has ended, as many as settle at once.
    pub(super) fn due<'a>(&self, snapshot: &'a Snapshot) -> Vec<&'a IncidentRecord> {
        let limit = self.deps.clock.wall().micros() as f64 - self.quiet_secs() * 1e6;
        let is_over = |since: Timestamp| since.micros() as f64 <= limit;
        if !self.is_filer() || !self.settling_since.get().copied().is_some_and(is_over) {
            return Vec::new();
        }

        let mut findings = 0;
        let quiet = snapshot.list.open().filter(|own| own.quiet_since().is_some_and(is_over));
        let has_room = |incident: &&IncidentRecord| {
            let has_room = findings < SETTLING_BATCH;
            findings += incident.findings().count();
            has_room
        };
        quiet.take_while(has_room).collect()
    }

    async fn settle_quiet(&self) -> Result<(), rpc::Error> {
        if self.settling_since.get().is_none() {
            let now = self.deps.clock.wall();
            let since = self.on_disk(move |_, store| enabled_at(store, now)).await?;
            self.settling_since.get_or_init(|| since);
        }

        while !self.due(&*self.background_snapshot().await?).is_empty() {
            let mut latest = self.latest.lock().await;
            let snapshot = self.update(&mut latest, self.is_filer()).await?;
            let mut incidents = Vec::new();
            for incident in self.due(&snapshot) {
                incidents.push(self.pack(incident).await?);
            }
            self.settle(&mut latest, incidents).await?;
        }
        Ok(())
    }

    async fn pack(&self, incident: &IncidentRecord) -> Result<SettledIncident, rpc::Error> {
        let ids: Vec<IncidentId> = incident.aliases.iter().copied().chain([incident.id]).collect();
        let history = self.with_tracked(move |own| own.tracker.history_records(&ids)).await?;

        let replica = &self.deps.findings;
        let pack = |id: FindingId| {
            // A finding that a person has triaged just now is left behind, and thaws the others.
            let record = replica.get(id).filter(|record| record.triage().is_none())?;
            Some(SettledFinding { record, filing: replica.filings().all().get(&id).cloned() })
        };
        Ok(SettledIncident {
            id: incident.id,
            filed_at: incident.quiet_since().unwrap_or_default(),
            settled_at: self.deps.clock.wall(),
            history,
            findings: incident.findings().filter_map(pack).collect(),
        })
    }

    /// Stores incidents as settled, and removes them from memory.
    pub(super) async fn settle(
        &self,
        latest: &mut Latest,
        incidents: Vec<SettledIncident>,
    ) -> Result<(), rpc::Error> {
        let stored = incidents.clone();
        let summaries = self.on_disk(move |settled, store| {
            let ids: Vec<IncidentId> = stored.iter().map(|incident| incident.id).collect();
            settled.merge(stored, &store.erasures())?;
            ids.into_iter().filter_map(|id| settled.summary(id).transpose()).collect()
        });
        let summaries: Vec<IncidentRecord> = summaries.await?;

        let mut remove_filings = Vec::new();
        let mut keys = Vec::<RecordKey>::new();
        let mut changed = Vec::new();
        for incident in &incidents {
            if !self.deps.findings.evict(incident.findings.iter().map(|own| &own.record)) {
                changed.push(incident.id);
                continue;
            }
            remove_filings.extend(incident.finding_ids());
            keys.extend(incident.finding_ids().map(|id| id.0));
            keys.extend(incident.history.iter().map(Record::key));
        }
        self.deps.findings.flush().await.map_err(rpc::Error::outcome_unknown)?;
        self.replica.remove(keys).await?;
        remove_filings.iter().for_each(|id| self.deps.findings.filings().remove(*id));
        let pack_examples = remove_filings.clone();
        let commit = Commit { remove_filings, pack_examples, ..Commit::default() };
        self.on_disk(move |_, store| store.commit(&commit)).await?;

        self.note_recent(summaries);
        self.with_tracked(|Tracked { to_thaw, .. }| to_thaw.extend(changed)).await?;
        // The change of the list's version may be none, if the findings were never here.
        latest.snapshot = None;
        Ok(())
    }

    /// Moves a settled incident back into memory. A full replica leaves it where it is.
    pub(super) async fn thaw(&self, id: IncidentId) -> Result<(), rpc::Error> {
        let Some(incident) = self.on_disk(move |settled, _| settled.incident(id)).await? else {
            return Ok(());
        };

        self.replica.write(incident.records()).await?;
        let filings = self.deps.findings.filings().merge(incident.filings());
        let commit = Commit { filings, durable: true, ..Commit::default() };
        self.on_disk(move |_, store| store.commit(&commit)).await?;

        let records: Vec<_> = incident.findings.into_iter().map(|own| own.record).collect();
        match self.deps.findings.thaw(&records).await {
            Ok(()) => {}
            Err(error @ cluster::replication::Error::NotAccepted { .. }) => {
                tracing::warn!(incident = %id, %error, "cannot reopen a settled incident");
                return Ok(());
            }
            Err(error) => return Err(rpc::Error::outcome_unknown(error)),
        }

        self.on_disk(move |settled, _| settled.remove(&[id])).await?;
        lock(&self.recent).retain(|incident| incident.id != id);
        Ok(())
    }

    /// Adds settled incidents to those that the list still shows.
    fn note_recent(&self, settled: Vec<IncidentRecord>) {
        let mut recent = lock(&self.recent);
        let ids: BTreeSet<IncidentId> = settled.iter().map(|incident| incident.id).collect();
        recent.retain(|incident| !ids.contains(&incident.id));
        recent.splice(..0, settled);
        drop(recent);
        self.forget_recent();
    }

    fn forget_recent(&self) {
        let limit = self.deps.clock.wall().plus_secs(-RECENTLY_SETTLED_SECS);
        let mut findings = 0;
        lock(&self.recent).retain(|incident| {
            findings += incident.summary.findings.len();
            incident.closed_at > Some(limit) && findings <= MAX_RECENTLY_SETTLED
        });
    }

    /// Deletes the incidents that settled before `limit`, with the evidence of their findings.
    pub async fn expire_settled(&self, limit: Timestamp) -> Result<(), rpc::Error> {
        *lock(&self.expired_before) = limit;
        let expired: Vec<IncidentId> = (self.settled.heads().all.iter())
            .filter_map(|(id, head)| (head.settled_at < limit).then_some(*id))
            .collect();

        for ids in expired.chunks(32).map(<[_]>::to_vec) {
            // This keeps the incidents from thawing meanwhile.
            let _latest = self.latest.lock().await;
            let expire = move |settled: &SettledStore, store: &Store| {
                let mut remove_findings = Vec::new();
                for id in &ids {
                    remove_findings
                        .extend(settled.incident(*id)?.iter().flat_map(|own| own.finding_ids()));
                }
                store.commit(&Commit { remove_findings, durable: true, ..Commit::default() })?;
                settled.remove(&ids)
            };
            self.on_disk(expire).await?;
        }
        Ok(())
    }
}
