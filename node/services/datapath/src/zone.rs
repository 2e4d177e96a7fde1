//! Finds the times at which a decoder cannot take over from another, because only earlier records
//! tell which pass of a repeated hour a local time is in.

use domain::Timestamp;
use parsers::ZoneRules;

/// The longest time by which the clocks of a zone go back.
const MAX_REPEATED_SECS: i64 = 2 * 3_600;

/// Returns whether the zone's UTC offset changes shortly before or after `time`.
pub fn is_near_transition(zone: &ZoneRules, time: Timestamp) -> bool {
    let offset_after = |secs: i64| {
        let instant = jiff::Timestamp::from_second(time.secs() + secs).ok()?;
        Some(zone.rules.to_offset(instant))
    };
    offset_after(-MAX_REPEATED_SECS) != offset_after(MAX_REPEATED_SECS)
}
