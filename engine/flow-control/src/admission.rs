//! Priority-based load shedding for a source that cannot wait, such as UDP.
//!
//! Each priority may fill only its share of a queue, so the lowest is shed first.

/// The priority of a message. Greater is more urgent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Priority {
    /// Shed first.
    Low,
    Normal,
    /// Authentication events, commands and third-party alerts.
    High,
    /// Shed only when the queue is full.
    Critical,
}

impl Priority {
    /// Returns how many quarters of the capacity this priority may fill. The rest is reserved, so a
    /// flood at one priority never sheds a higher one.
    const fn quarters(self) -> usize {
        self as usize + 1
    }
}

/// The reason that a message is shed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ShedReason {
    Full,
    /// The remaining capacity is reserved for higher priorities.
    Reserved,
}

/// Decides whether a message may join a queue that holds `queued` of at most `capacity` messages.
pub const fn admit(priority: Priority, queued: usize, capacity: usize) -> Result<(), ShedReason> {
    if queued >= capacity {
        Err(ShedReason::Full)
    } else if queued >= (capacity * priority.quarters()).div_ceil(4) {
        Err(ShedReason::Reserved)
    } else {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::Priority::{Critical, High, Low, Normal};
    use super::*;

    #[test]
    fn lower_priorities_are_shed_first_and_none_exceeds_the_capacity() {
        for capacity in 0..12 {
            for queued in 0..14 {
                let is_admitted = |priority| admit(priority, queued, capacity).is_ok();
                assert!([Low, Normal, High, Critical].map(is_admitted).is_sorted());
                assert_eq!(is_admitted(Critical), queued < capacity);
            }
        }
    }

    #[test]
    fn low_priority_flood_leaves_capacity_for_critical() {
        assert_eq!(admit(Low, 1, 8), Ok(()));
        assert_eq!(admit(Low, 2, 8), Err(ShedReason::Reserved));
        assert_eq!(admit(Critical, 8, 8), Err(ShedReason::Full));
    }
}
