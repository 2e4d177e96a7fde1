//! Reads the logs of an API in order of time, and delivers each record once.
//!
//! A *pass* reads all logs up to the present, one *slice* of time after another. The new records of
//! a slice are sorted across the logs before they are analyzed. Every pass reads the usual delay of
//! the service again. A *sweep* is a pass that goes back by the longest delay instead.

use super::{Delivery, Failures, ROUND_BYTES, RoundError};
use crate::error::FetchError;
use crate::journal::{Journal, Pending, Slot};
use crate::services::session::Session;
use crate::services::{AuditApi, Fingerprint, Query, Record, RecordSink};
use domain::Timestamp;
use platform::clock::instant;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// The bytes of new records that a slice may hold. A larger one is halved.
const MAX_SLICE_BYTES: usize = ROUND_BYTES;

/// The range of a slice's length, in seconds. Microsoft 365 allows no more than a day.
const MIN_SLICE_SECS: f64 = 1.0;
const MAX_SLICE_SECS: f64 = 86_400.0;

/// The records that are analyzed at once. The journal lists them in one register.
const MAX_BATCH_RECORDS: usize = 1_000;

/// The bytes by which a record may grow before it is fetched again for a pending batch. Entra ID
/// updates the risk of a sign-in, for example.
const SLACK_BYTES: usize = 256;

/// The sweeps within the longest delay, and the longest time between two.
const SWEEPS_PER_DELAY: u32 = 12;
const MAX_SWEEP_INTERVAL: Duration = Duration::from_hours(1);

struct Pass {
    end: Timestamp,
    /// The time from which each unfinished log is read next.
    next: BTreeMap<String, Timestamp>,
}

/// The result of one query.
struct LogPart {
    query: Query,
    records: BTreeMap<Fingerprint, Record>,
    files: Vec<Fingerprint>,
    continuation: Option<(String, Timestamp)>,
}

impl LogPart {
    /// Returns the time up to which the log has been read.
    fn reached(&self) -> Timestamp {
        self.continuation.as_ref().map_or(self.query.to, |(_, reached)| *reached)
    }
}

/// The results of a slice, by log.
type Slice = BTreeMap<String, LogPart>;

pub struct ApiReader {
    session: Session,
    pass: Option<Pass>,
    slice_secs: f64,
    /// The time of each log's next sweep. A log without one is due.
    sweep_at: BTreeMap<String, Instant>,
}

impl ApiReader {
    pub const fn new(session: Session) -> Self {
        Self { session, pass: None, slice_secs: MAX_SLICE_SECS, sweep_at: BTreeMap::new() }
    }

    /// Reads and delivers one slice. Returns whether the pass has more.
    pub async fn round(
        &mut self,
        api: &dyn AuditApi,
        journal: &mut Journal,
        delivery: &Delivery<'_>,
        failures: &mut Failures,
    ) -> Result<bool, RoundError> {
        if let Some(pending) = journal.pending().cloned() {
            self.repeat_batch(api, journal, delivery, pending).await?;
        }

        let mut pass = self.pass.take().unwrap_or_else(|| self.begin_pass(api, journal, failures));
        if let Some(slice) = self.fetch_slice(api, journal, &mut pass, failures).await {
            deliver_slice(&slice, journal, delivery).await?;
            for (log, part) in slice {
                advance(journal, &mut pass, &log, part, api.delays().longest);
                failures.clear(&log);
            }
            journal.save().await?;
        }

        self.pass = Some(pass).filter(|pass| !pass.next.is_empty());
        Ok(self.pass.is_some())
    }

    fn begin_pass(&mut self, api: &dyn AuditApi, journal: &Journal, failures: &Failures) -> Pass {
        let delays = api.delays();
        let sweep_interval = (delays.longest / SWEEPS_PER_DELAY).min(MAX_SWEEP_INTERVAL);
        let end = Timestamp::from_micros(self.session.now().secs() * 1_000_000);

        let mut next = BTreeMap::new();
        for (log, progress) in journal.logs().iter().filter(|(log, _)| !failures.is_waiting(log)) {
            let mut from = progress.position.plus_secs(-delays.usual.as_secs_f64());
            if self.sweep_at.get(log).is_none_or(|due| instant() >= *due) {
                self.sweep_at.insert(log.clone(), instant() + sweep_interval);
                from = progress.floor;
            }
            next.insert(log.clone(), from.max(progress.floor));
        }
        next.retain(|_, from| *from < end);
        Pass { end, next }
    }

    /// Fetches the next slice of the logs that are furthest behind. A log that fails leaves the
    /// pass. Returns `None` if there is nothing to read, or if the slice must be shorter.
    async fn fetch_slice(
        &mut self,
        api: &dyn AuditApi,
        journal: &Journal,
        pass: &mut Pass,
        failures: &mut Failures,
    ) -> Option<Slice> {
        let start = *pass.next.values().min()?;
        let to = start.plus_secs(self.slice_secs).min(pass.end);
        let length = to.since(start);

        let mut slice = Slice::new();
        let mut room = MAX_SLICE_BYTES;
        for (log, from) in pass.next.clone().into_iter().filter(|(_, from)| *from < to) {
            let cursor = journal.logs().get(&log).and_then(|progress| progress.cursor.clone());
            match self.fetch(api, journal, &log, Query { from, to, cursor }, &mut room).await {
                Ok(part) => _ = slice.insert(log, part),
                Err(FetchError::TooMuch) if length > MIN_SLICE_SECS => {
                    self.slice_secs = (length / 2.0).ceil();
                    return None;
                }
                Err(error) => {
                    // A shorter slice needs fewer requests, and so fits into a rate limit.
                    if matches!(error, FetchError::Unavailable { .. }) {
                        self.slice_secs = (length / 2.0).ceil();
                    }
                    failures.record(&log, error);
                    pass.next.remove(&log);
                    self.sweep_at.remove(&log);
                }
            }
        }

        let has_failed = pass.next.is_empty() || self.slice_secs < length;
        if room > MAX_SLICE_BYTES * 3 / 4 && !has_failed {
            self.slice_secs = (self.slice_secs * 2.0).min(MAX_SLICE_SECS);
        }
        Some(slice)
    }

    /// Runs one query, and subtracts the bytes of its new records from `room`.
    async fn fetch(
        &mut self,
        api: &dyn AuditApi,
        journal: &Journal,
        log: &str,
        query: Query,
        room: &mut usize,
    ) -> Result<LogPart, FetchError> {
        let is_delivered = |fingerprint| journal.is_delivered(log, fingerprint);
        let mut found = RecordSink::new(&is_delivered, *room);
        api.read(&mut self.session, log, &query, &mut found).await?;

        *room = found.room();
        let RecordSink { records, files, continuation, .. } = found;
        Ok(LogPart { query, records, files, continuation })
    }

    /// Fetches the records of an interrupted batch again, and sends them at their earlier offsets.
    async fn repeat_batch(
        &mut self,
        api: &dyn AuditApi,
        journal: &mut Journal,
        delivery: &Delivery<'_>,
        pending: Pending,
    ) -> Result<(), RoundError> {
        // Late records may have joined the slice.
        let mut room = 4 * MAX_SLICE_BYTES;
        let mut slice = Slice::new();
        for (log, query) in pending.queries {
            if !journal.logs().contains_key(&log) {
                continue;
            }
            match self.fetch(api, journal, &log, query, &mut room).await {
                Ok(part) => _ = slice.insert(log, part),
                Err(FetchError::TooMuch) => {}
                Err(error) => return Err(RoundError::Fetch(error)),
            }
        }
        deliver_batch(&slice, &pending.slots, journal, delivery).await
    }
}

/// Delivers the records of a slice in order of time.
async fn deliver_slice(
    slice: &Slice,
    journal: &mut Journal,
    delivery: &Delivery<'_>,
) -> Result<(), RoundError> {
    // A record that two logs have is delivered once.
    let distinct: BTreeMap<_, _> = slice.values().flat_map(|part| &part.records).collect();
    let mut records = Vec::from_iter(distinct);
    records.sort_by_key(|(_, record)| record.time);

    let found = slice.iter().filter(|(_, part)| !part.records.is_empty());
    let queries: BTreeMap<_, _> =
        found.map(|(log, own)| (log.clone(), own.query.clone())).collect();
    for batch in records.chunks(MAX_BATCH_RECORDS) {
        let slot = |(fingerprint, record): &(&Fingerprint, &Record)| {
            Slot(**fingerprint, (record.line.len() + SLACK_BYTES) as u32)
        };
        let slots: Vec<Slot> = batch.iter().map(slot).collect();
        journal.begin_batch(Pending { queries: queries.clone(), slots: slots.clone() }).await?;
        deliver_batch(slice, &slots, journal, delivery).await?;
    }
    Ok(())
}

/// Sends the pending batch. Each slot holds its record and a blank line. A record that is missing
/// or no longer fits leaves its slot blank, and counts as new when it is next found.
async fn deliver_batch(
    slice: &Slice,
    slots: &[Slot],
    journal: &mut Journal,
    delivery: &Delivery<'_>,
) -> Result<(), RoundError> {
    let mut bytes = Vec::new();
    let mut included = Vec::new();
    for &Slot(fingerprint, length) in slots {
        let last = bytes.len() + length as usize - 1;
        let record = slice.values().find_map(|part| part.records.get(&fingerprint));
        if let Some(record) = record.filter(|record| bytes.len() + record.line.len() < last) {
            bytes.extend(record.line.bytes().chain(*b"\n"));
            included.push(fingerprint);
        }
        bytes.resize(last, b' ');
        bytes.push(b'\n');
    }

    delivery.analyze(&[(&bytes, journal.end().clone())]).await?;
    for (log, part) in slice {
        let until = part.reached().max(part.query.to);
        for fingerprint in included.iter().filter(|own| part.records.contains_key(own)) {
            journal.add_delivered(log, *fingerprint, until);
        }
    }
    journal.end_batch();
    Ok(())
}

/// Records that a part has been delivered.
fn advance(journal: &mut Journal, pass: &mut Pass, log: &str, part: LogPart, delay: Duration) {
    let reached = part.reached().max(part.query.from);
    for file in &part.files {
        journal.add_delivered(log, *file, reached);
    }
    if reached >= pass.end {
        pass.next.remove(log);
    } else {
        pass.next.insert(log.to_owned(), reached);
    }

    let Some(progress) = journal.progress_mut(log) else { return };
    // Only an unbroken read from the floor shows that nothing is missing above it.
    if part.query.from <= progress.floor {
        let settled = pass.end.plus_secs(-delay.as_secs_f64());
        progress.floor = progress.floor.max(reached.min(settled));
    }
    progress.position = progress.position.max(reached);
    progress.cursor = part.continuation.map(|(cursor, _)| cursor);
}

/// Reads the last minutes of a log, without delivering them.
pub async fn probe(api: &dyn AuditApi, session: &mut Session, log: &str) -> Result<(), FetchError> {
    let to = session.now();
    let query = Query { from: to.plus_secs(-300.0), to, cursor: None };
    // Without any room, the read ends at its first record.
    match api.read(session, log, &query, &mut RecordSink::new(&|_| false, 0)).await {
        Err(FetchError::TooMuch) => Ok(()),
        result => result,
    }
}
