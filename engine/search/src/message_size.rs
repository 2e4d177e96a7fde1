//! The limits that keep the results of a search within one message.

/// The most bytes of events in one result.
pub(crate) const MAX_EVENT_BYTES: usize = 2 << 20;

/// Estimates the size of a group in bytes, with an allowance for each length and for the count.
pub(crate) fn group_weight(values: &[String]) -> usize {
    values.iter().map(|value| value.len() + 3).sum::<usize>() + 10
}
