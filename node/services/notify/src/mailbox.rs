//! The messages of the notification actors.

use super::message::NotifyResponse;
use tokio::sync::oneshot;

/// A message to the actor that starts and stops the channel actors.
pub enum NotifierMessage {
    /// Matches the channel actors to the committed channels.
    Reconcile,
    /// Sends a test message through the named channel, without waiting for its deliveries.
    Test(String, oneshot::Sender<NotifyResponse>),
}

/// A message to the actor of one channel.
pub enum ChannelMessage {
    /// Delivers the pending notifications, if this node is the channel's sender.
    Deliver,
    /// A test has ended, so the pending notifications are retried immediately.
    Tested,
}
