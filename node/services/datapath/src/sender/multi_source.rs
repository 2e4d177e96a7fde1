//! Combines the earliest records of several logs into one request.
//!
//! The sender calls `earliest` to choose a number of bytes for each log, keyed by its index, and
//! passes that to `request`. A log's `ends` describe its buffered batches, oldest first.

use super::LogBuffer;
use crate::limits::{MAX_MESSAGE_WEIGHT, MAX_PART_EVENTS, MAX_SOURCES_PER_REQUEST, PART_BYTES};
use crate::protocol::message::{DataRequest, Durability, SourceSection, encode};
use domain::Timestamp;
use domain::limits::LATE_SECONDS;
use std::collections::{BTreeMap, BTreeSet};

/// Returns the request for these `lengths` of the logs, unless it cannot be encoded.
pub fn request(
    logs: &mut [&mut LogBuffer],
    lengths: &BTreeMap<usize, usize>,
    durability: Durability,
    now: Timestamp,
) -> Option<Vec<u8>> {
    let mut pieces = Vec::new();
    let mut bytes = Vec::new();
    for (&index, &length) in lengths {
        let log = &mut *logs[index];
        let source = log.source.as_str().into();
        let at = log.position();
        let section =
            SourceSection { source, options: log.options(now), at, length: length as u32 };
        pieces.push((section, log.is_sorted()));
        bytes.extend_from_slice(log.next_bytes(length)?);
    }

    encode(&DataRequest::SortedAppend { durability, pieces }, &bytes).ok()
}

/// The next batch of a log in the merge. The earliest sorts first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Head {
    start_time: Option<Timestamp>,
    /// The index of the log.
    index: usize,
    /// The index of the batch in its buffer.
    batch: usize,
}

/// Merges the logs by time until a message is full, and returns the bytes to take from each. With
/// `is_strict`, no log gets ahead of another one's unread records.
pub fn earliest(logs: &[&mut LogBuffer], is_strict: bool) -> BTreeMap<usize, usize> {
    let head = |index: usize, batch: usize| {
        let start_time = logs[index].ends.get(batch)?.start_time;
        Some(Head { start_time, index, batch })
    };
    let mut heads: BTreeSet<_> = (0..logs.len()).filter_map(|index| head(index, 0)).collect();

    let mut lengths = BTreeMap::new();
    let mut bytes = 0;
    let mut events = 0;
    let mut weight = 0;
    let mut horizon = Timestamp::from_micros(i64::MAX);
    while let Some(Head { start_time, index, batch }) = heads.pop_first() {
        let log = &logs[index];
        let end = &log.ends[batch];
        let before = lengths.get(&index).copied();
        let length = end.offset.saturating_sub(log.sent.offset()) as usize;
        bytes += length - before.unwrap_or(0);
        events += end.events;
        weight += end.weight;

        let is_source_allowed = before.is_some() || lengths.len() < MAX_SOURCES_PER_REQUEST;
        let fits = is_source_allowed
            && bytes <= PART_BYTES
            && events <= MAX_PART_EVENTS
            && weight <= MAX_MESSAGE_WEIGHT;
        // A log's section is decoded with one set of time settings, such as the year and the zone.
        if !fits || start_time > Some(horizon) || end.settings != log.next_settings() {
            break;
        }
        lengths.insert(index, length);

        if let Some(next) = head(index, batch + 1) {
            heads.insert(next);
        } else if is_strict && (!log.ended || log.has_successor) {
            // The unread records of this log, or of the one that follows it, may be the earliest.
            break;
        } else if !log.ended
            && let Some(last) = start_time
        {
            // This log's next records are unread, so the others must not get too far ahead.
            horizon = horizon.min(last.plus_secs(LATE_SECONDS));
        }
    }
    lengths
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sender::SendProgress;

    const LINE: usize = 26;

    /// Returns a log with one record every `every` seconds.
    fn log(every: u32, records: u32, ended: bool) -> LogBuffer {
        let mut log = LogBuffer::new(
            "log".into(),
            &parsers::DecoderOptions::default(),
            SendProgress::default(),
        );
        let line = |n| format!("{{\"ts\":{}.0,\"a\":1}}\n", 1_767_600_000 + n * every);
        log.push((0..records).map(line).collect::<String>().as_bytes());
        if ended {
            log.end()
        } else {
            log.flush()
        }
        log
    }

    fn records(mut logs: [LogBuffer; 2]) -> Vec<usize> {
        earliest(&logs.each_mut(), false).into_values().map(|bytes| bytes / LINE).collect()
    }

    #[test]
    fn logs_advance_in_step_until_message_is_full() {
        let [busy, quiet] = records([log(1, 9_000, true), log(40, 900, true)])[..] else {
            panic!()
        };
        assert!(
            (MAX_PART_EVENTS - 31..=MAX_PART_EVENTS).contains(&(busy + quiet)),
            "{busy} {quiet}"
        );
        assert!(busy.abs_diff(quiet * 40) <= 40, "{busy} {quiet}");
    }

    #[test]
    fn unfinished_log_limits_the_others() {
        assert_eq!(records([log(40, 5, true), log(40, 90, true)]), [5, 90]);
        assert_eq!(records([log(40, 5, false), log(40, 90, true)]), [5, 6]);
    }
}
