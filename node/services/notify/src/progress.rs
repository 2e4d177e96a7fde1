//! Tracks whether each channel has delivered everything that the node knows of.
//!
//! Channels have no queue: they scan the findings for undelivered changes. A channel is therefore
//! idle if its last scan left nothing to do, and the scan's inputs have not changed since.

/// The versions of the state from which a channel decides what to deliver.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ScanInputs {
    /// The applied index of the control log, which holds the channels, pauses and replays.
    pub control_log: u64,
    /// The version of the incidents, which also covers the findings.
    pub incidents: u64,
}

/// The progress of a channel on this node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ChannelProgress {
    /// A consumer fetches its messages, so the node has nothing to deliver.
    Fetched,
    /// A scan of these inputs left nothing to deliver.
    Delivered(ScanInputs),
}
