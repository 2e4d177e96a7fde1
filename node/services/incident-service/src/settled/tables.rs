//! The tables of `settled.redb`. An incident's findings are stored in compressed *chunks*, and two
//! indexes lead to them: by ID, and by their rank in listings.

use super::Head;
use crate::message::encode_list;
use cluster::replication::{FindingQuery, FindingRank};
use domain::{FindingId, Severity, Timestamp, codec};
use incidents::settled::{SettledFinding, SettledIncident};
use incidents::{IncidentId, Record};
use redb::{ReadableTable as _, ReadableTableMetadata as _, TableDefinition, WriteTransaction};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::ops::Bound::{Excluded, Unbounded};
use store::database::{Schema, Snapshot};
use store::{Error, Result, record};

/// A rank as a key: the negated severity and time, and the finding's ID.
type RankKey = (i8, i64, u128);

const HEADS: TableDefinition<u64, &[u8]> = TableDefinition::new("heads");

/// The parts of each incident: its history, its summary, and then its chunks.
const PARTS: TableDefinition<(u64, u32), &[u8]> = TableDefinition::new("parts");
const HISTORY_PART: u32 = 0;
const SUMMARY_PART: u32 = 1;
const FIRST_CHUNK: u32 = 2;

/// (finding, incident) → the part that holds the finding, and the first two fields of its rank.
const PLACES: TableDefinition<(u128, u64), (u32, i8, i64)> = TableDefinition::new("places");

/// (rank, incident) → the finding's entity.
const RANKS: TableDefinition<(RankKey, u64), &str> = TableDefinition::new("ranks");

pub(super) const SCHEMA: Schema =
    Schema { first: 1, steps: &[], tables: &[&HEADS, &PARTS, &PLACES, &RANKS] };

const VERSION: u8 = 1;

/// Enough for compression to work, and few enough to decode for a single finding.
const FINDINGS_PER_CHUNK: usize = 32;

/// The times at which an incident was last filed and at which it settled, and its history.
type History = (Timestamp, Timestamp, Vec<Record>);

pub(super) fn corrupt(error: impl std::fmt::Display) -> Error {
    Error::Corrupt { detail: format!("settled incidents: {error}") }
}

fn rank_key(rank: FindingRank) -> RankKey {
    let (severity, last_seen, id) = rank.parts();
    (severity_key(severity), !last_seen.micros(), id.0)
}

const fn severity_key(severity: Severity) -> i8 {
    -severity.id().cast_signed()
}

/// Returns the form of a part's key that its checksum covers.
fn key_bytes(id: IncidentId, part: u32) -> Vec<u8> {
    [&id.number().to_be_bytes()[..], &part.to_be_bytes()].concat()
}

fn write_part(txn: &WriteTransaction, id: IncidentId, part: u32, plain: &[u8]) -> Result<()> {
    let packed = zstd::encode_all(plain, zstd::DEFAULT_COMPRESSION_LEVEL).map_err(corrupt)?;
    let sealed = record::seal_bytes(VERSION, &key_bytes(id, part), &packed);
    txn.open_table(PARTS)?.insert((id.number(), part), sealed.as_slice())?;
    Ok(())
}

fn write_value(
    txn: &WriteTransaction,
    id: IncidentId,
    part: u32,
    value: &impl Serialize,
) -> Result<()> {
    write_part(txn, id, part, &codec::encode(VERSION, value).map_err(corrupt)?)
}

fn read_part(txn: &Snapshot, id: IncidentId, part: u32) -> Result<Option<Vec<u8>>> {
    let table = txn.open_table(PARTS)?;
    let Some(stored) = table.get((id.number(), part))? else { return Ok(None) };
    let packed = record::open_bytes("parts", VERSION, &key_bytes(id, part), stored.value())?;
    zstd::decode_all(packed).map(Some).map_err(corrupt)
}

fn read_value<T: DeserializeOwned>(txn: &Snapshot, id: IncidentId, part: u32) -> Result<Option<T>> {
    read_part(txn, id, part)?
        .map(|plain| codec::decode(VERSION, &plain).map_err(corrupt))
        .transpose()
}

/// Stores an incident that is not stored, and returns its head. One without findings has none.
pub(super) fn insert(txn: &WriteTransaction, incident: &SettledIncident) -> Result<Option<Head>> {
    let Some(summary) = incident.describe() else { return Ok(None) };
    let id = incident.id;
    let head = Head {
        day: summary.summary.last_seen.hour().div_euclid(24),
        digest: incident.digest(),
        settled_at: incident.settled_at,
        findings: incident.findings.len() as u64,
        aliases: incident.ids().into_iter().filter(|alias| *alias != id).collect(),
    };
    let sealed = record::seal(VERSION, &id.number().to_be_bytes(), &head)?;
    txn.open_table(HEADS)?.insert(id.number(), sealed.as_slice())?;

    let history = (incident.filed_at, incident.settled_at, &incident.history);
    write_value(txn, id, HISTORY_PART, &history)?;
    write_part(txn, id, SUMMARY_PART, &encode_list(&[summary]).map_err(corrupt)?)?;

    let mut places = txn.open_table(PLACES)?;
    let mut ranks = txn.open_table(RANKS)?;
    for (part, chunk) in (FIRST_CHUNK..).zip(incident.findings.chunks(FINDINGS_PER_CHUNK)) {
        write_value(txn, id, part, &chunk)?;
        for SettledFinding { record, .. } in chunk {
            let rank @ (severity, time, finding) = rank_key(FindingRank::from_record(record));
            places.insert((finding, id.number()), (part, severity, time))?;
            ranks.insert((rank, id.number()), record.entity.to_string().as_str())?;
        }
    }
    Ok(Some(head))
}

/// Deletes an incident, given in its stored version.
pub(super) fn remove(txn: &WriteTransaction, incident: &SettledIncident) -> Result<()> {
    let id = incident.id.number();
    txn.open_table(HEADS)?.remove(id)?;
    txn.open_table(PARTS)?.retain_in((id, 0)..=(id, u32::MAX), |_, _| false)?;

    let mut places = txn.open_table(PLACES)?;
    let mut ranks = txn.open_table(RANKS)?;
    for SettledFinding { record, .. } in &incident.findings {
        places.remove((record.id.0, id))?;
        ranks.remove((rank_key(FindingRank::from_record(record)), id))?;
    }
    Ok(())
}

pub(super) fn heads(txn: &Snapshot) -> Result<Vec<(IncidentId, Head)>> {
    let mut heads = Vec::new();
    for entry in txn.open_table(HEADS)?.iter()? {
        let (key, stored) = entry?;
        let head = record::open("heads", VERSION, &key.value().to_be_bytes(), stored.value())?;
        heads.push((IncidentId::from_number(key.value()), head));
    }
    Ok(heads)
}

pub(super) fn incident(txn: &Snapshot, id: IncidentId) -> Result<Option<SettledIncident>> {
    let Some((filed_at, settled_at, history)) = read_value::<History>(txn, id, HISTORY_PART)?
    else {
        return Ok(None);
    };
    let mut findings = Vec::new();
    for part in FIRST_CHUNK.. {
        let Some(chunk) = read_value::<Vec<_>>(txn, id, part)? else { break };
        findings.extend(chunk);
    }
    Ok(Some(SettledIncident { id, filed_at, settled_at, history, findings }))
}

/// Returns an incident's encoded summary, which is empty if the incident is unknown.
pub(super) fn summary(txn: &Snapshot, id: IncidentId) -> Result<Vec<u8>> {
    Ok(read_part(txn, id, SUMMARY_PART)?.unwrap_or_default())
}

pub(super) fn chunk(txn: &Snapshot, id: IncidentId, part: u32) -> Result<Vec<SettledFinding>> {
    Ok(read_value(txn, id, part)?.unwrap_or_default())
}

/// Returns the incidents that hold a finding, each with the part in which it is.
pub(super) fn places(txn: &Snapshot, id: FindingId) -> Result<Vec<(IncidentId, u32)>> {
    let mut places = Vec::new();
    for entry in txn.open_table(PLACES)?.range((id.0, 0)..=(id.0, u64::MAX))? {
        let (key, place) = entry?;
        places.push((IncidentId::from_number(key.value().1), place.value().0));
    }
    Ok(places)
}

/// Returns the first `limit` findings that match a query, and the number of all that do.
pub(super) fn select(
    txn: &Snapshot,
    query: &FindingQuery,
    limit: usize,
) -> Result<(Vec<FindingId>, u64)> {
    let ranks = txn.open_table(RANKS)?;
    let after = query.after.map(rank_key);
    let lowest = query.severity.map_or(0, severity_key);
    let has_entity =
        |entity: &str| query.entity.as_ref().is_none_or(|text| entity.contains(&**text));

    if query.ids != FindingQuery::default().ids {
        let (first, last) = query.ids;
        let mut keys = Vec::new();
        for entry in txn.open_table(PLACES)?.range((first.0, 0)..=(last.max(first).0, u64::MAX))? {
            let (key, place) = entry?;
            let (finding, incident) = key.value();
            let (_, severity, time) = place.value();
            let rank = (severity, time, finding);
            if severity <= lowest
                && after.is_none_or(|after| rank > after)
                && ranks.get((rank, incident))?.is_some_and(|entity| has_entity(entity.value()))
            {
                keys.push(rank);
            }
        }
        keys.sort_unstable();
        keys.dedup();
        return Ok((
            keys.iter().take(limit).map(|key| FindingId(key.2)).collect(),
            keys.len() as u64,
        ));
    }

    let is_unfiltered = after.is_none() && query.severity.is_none() && query.entity.is_none();
    let mut ids = Vec::new();
    let mut matching = 0;
    for entry in
        ranks.range((after.map_or(Unbounded, |rank| Excluded((rank, u64::MAX))), Unbounded))?
    {
        let (key, entity) = entry?;
        let ((severity, _, finding), _) = key.value();
        if severity > lowest {
            break;
        }
        if is_unfiltered && ids.len() == limit {
            return Ok((ids, ranks.len()?));
        }
        if has_entity(entity.value()) {
            matching += 1;
            ids.extend((ids.len() < limit).then_some(FindingId(finding)));
        }
    }
    Ok((ids, matching))
}
