//! The limits that keep the results of a search within one message.

/// The most bytes of events in one result, and below of groups. Together they fit into one message
/// between nodes, which is all that release 0.2.0 can receive.
pub(crate) const MAX_EVENT_BYTES: usize = 2 << 20;
pub(crate) const MAX_SENT_GROUP_BYTES: usize = 3 << 19;

/// Estimates the size of a group in bytes, with an allowance for each length and for the count.
pub(crate) fn group_weight(values: &[String]) -> usize {
    values.iter().map(|value| value.len() + 3).sum::<usize>() + 10
}
