//! The units of event time, all counted from the Unix epoch in UTC.

use domain::Timestamp;

/// A period of ten minutes, the resolution of windows.
pub(crate) type Step = i32;

pub(crate) const HOUR: Step = 6;

/// The period for which a baseline stores one peak per column.
pub(crate) const BLOCK: Step = 6 * HOUR;

pub(crate) const DAY: Step = 24 * HOUR;

pub(crate) const BLOCKS_PER_DAY: i32 = DAY / BLOCK;

/// The greatest distance of a step from the epoch: 2,500 years. No arithmetic on steps overflows.
pub(crate) const MAX_STEP: Step = 1 << 27;

pub(crate) fn step(time: Timestamp) -> Step {
    time.secs().div_euclid(600).clamp(0, MAX_STEP.into()) as Step
}

/// Returns whether a block is on a day from Monday to Friday. The epoch is a Thursday.
pub(crate) const fn is_working_day(block: i32) -> bool {
    (block.div_euclid(BLOCKS_PER_DAY) + 3).rem_euclid(7) < 5
}
