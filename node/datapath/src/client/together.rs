//! Combines the earliest records of several logs into one request.

use super::Log;
use crate::limits::{LOGS_TOGETHER, PART_BYTES, PART_EVENTS};
use crate::message::{DataRequest, Durability, Piece, encode};
use std::collections::{BTreeMap, BTreeSet};
use threat::Timestamp;
use threat::limits::LATE_SECONDS;

/// Returns the indices of the included logs and the request, or `None` unless it would include
/// several logs.
pub fn request(
    logs: &mut [&mut Log],
    durability: Durability,
    now: Timestamp,
) -> Option<(Vec<usize>, Vec<u8>)> {
    let lengths = Some(earliest(logs)).filter(|lengths| lengths.len() > 1)?;
    let (mut pieces, mut bytes) = (Vec::new(), Vec::new());
    for (&place, &length) in &lengths {
        let log = &mut *logs[place];
        let (source, at) = (log.source.as_str().into(), log.sent.at.clone().map(Box::new));
        pieces.push(Piece { source, options: log.options(now), at, length: length as u32 });
        bytes.extend_from_slice(log.next_bytes(length)?);
    }
    let body = encode(&DataRequest::Together { durability, pieces }, &bytes).ok()?;
    Some((lengths.into_keys().collect(), body))
}

/// Merges the logs by time until a message is full, and returns the bytes to take from each.
fn earliest(logs: &[&mut Log]) -> BTreeMap<usize, usize> {
    let head = |place: usize, nth: usize| Some((logs[place].ends.get(nth)?.begins, place, nth));
    let mut heads: BTreeSet<_> = (0..logs.len()).filter_map(|place| head(place, 0)).collect();
    let (mut lengths, mut bytes, mut events) = (BTreeMap::new(), 0, 0);
    let mut horizon = Timestamp::from_micros(i64::MAX);
    while let Some((begins, place, nth)) = heads.pop_first() {
        let (log, before) = (&logs[place], lengths.get(&place).copied());
        let length = log.ends[nth].offset.saturating_sub(log.sent.offset()) as usize;
        bytes += length - before.unwrap_or(0);
        events += log.ends[nth].events;
        let has_room = before.is_some() || lengths.len() < LOGS_TOGETHER;
        if begins > Some(horizon) || bytes > PART_BYTES || events > PART_EVENTS || !has_room {
            break;
        }
        lengths.insert(place, length);
        match (head(place, nth + 1), begins) {
            (Some(next), _) => drop(heads.insert(next)),
            // This log's next records are unread, so the others must not get too far ahead.
            (None, Some(last)) if !log.ended => horizon = horizon.min(last.plus_secs(LATE_SECONDS)),
            (None, _) => {}
        }
    }
    lengths
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::Sent;

    const LINE: usize = 26;

    /// Returns a log with one record every `every` seconds.
    fn log(every: u32, records: u32, ended: bool) -> Log {
        let mut log = Log::new("log".into(), &intake::Options::default(), Sent::default());
        let line = |n| format!("{{\"ts\":{}.0,\"a\":1}}\n", 1_767_600_000 + n * every);
        log.push((0..records).map(line).collect::<String>().as_bytes());
        if ended {
            log.end(true)
        } else {
            log.flush()
        }
        log
    }

    fn records(mut logs: [Log; 2]) -> Vec<usize> {
        earliest(&logs.each_mut()).into_values().map(|bytes| bytes / LINE).collect()
    }

    #[test]
    fn logs_go_equally_far_in_time_until_a_message_is_full() {
        let [busy, quiet] = records([log(1, 9_000, true), log(40, 900, true)])[..] else {
            panic!()
        };
        assert!((PART_EVENTS - 31..=PART_EVENTS).contains(&(busy + quiet)), "{busy} {quiet}");
        assert!(busy.abs_diff(quiet * 40) <= 40, "{busy} {quiet}");
    }

    #[test]
    fn none_goes_far_beyond_one_that_is_not_read_to_its_end() {
        assert_eq!(records([log(40, 5, true), log(40, 90, true)]), [5, 90]);
        assert_eq!(records([log(40, 5, false), log(40, 90, true)]), [5, 6]);
    }
}
