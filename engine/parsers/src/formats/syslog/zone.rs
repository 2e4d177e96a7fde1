//! Infers the time zone of a syslog line from the timestamp in its shipper's envelope.
//!
//! That timestamp cannot simply replace the line's time. Many shippers record the moment they read
//! the line, which would compress an old file into a few seconds and cause false positives. It is
//! used only if it differs from the line's clock by the offset of a real time zone.

use domain::Timestamp;
use std::ops::RangeInclusive;

/// Seconds by which the envelope may follow the line. Shippers poll files at least every 10 s. A
/// wider range would mistake more lines of an old file for lines from a zone west of UTC.
const DELAY: RangeInclusive<i64> = -2..=15;

/// The allowed delay for lines that would otherwise be in the future, which cannot come from an old
/// file.
const DELAY_OF_FUTURE_LINES: RangeInclusive<i64> = -120..=600;

/// The UTC offsets in use that are not whole hours, in minutes, with daylight saving time.
const PARTIAL_HOURS: [i64; 13] =
    [-570, -210, -150, 210, 270, 330, 345, 390, 525, 570, 630, 765, 825];

/// Returns the line's time in the zone that agrees with the envelope, if there is one. `clock` is
/// the line's time read as UTC, and `assumed` its time in the configured zone.
pub(super) fn align(
    clock: Timestamp,
    assumed: Timestamp,
    envelope: Timestamp,
) -> Option<Timestamp> {
    // The start of the range is negative, so this means over two minutes after the envelope.
    let is_future = assumed.secs() > envelope.secs() - DELAY_OF_FUTURE_LINES.start();
    let allowed = if is_future { DELAY_OF_FUTURE_LINES } else { DELAY };
    let offsets = (-12..=14).map(|hours| hours * 60).chain(PARTIAL_HOURS);
    let mut times = offsets.map(|minutes| clock.plus_secs(-60.0 * minutes as f64));
    times.find(|time| allowed.contains(&(envelope.secs() - time.secs())))
}

/// Returns whether a line's time needs no correction.
pub(super) fn agrees(assumed: Timestamp, envelope: Timestamp) -> bool {
    DELAY.contains(&(envelope.secs() - assumed.secs()))
}
