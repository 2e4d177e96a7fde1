//! The messages of [`Lane::Gossip`](crate::transport::Lane::Gossip).

use coordination::anti_entropy::SyncMessage;
use coordination::findings::ReplicatedFinding;
use coordination::gossip::SyncReply;
use domain::{Timestamp, codec};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

const VERSION: u8 = 3;

/// A request with the sender's garbage collection floor. It may be lost, duplicated or reordered.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum GossipRequest {
    /// Pushes records to merge. The response is sent once they are durable.
    Push { floor: Option<Timestamp>, records: Vec<ReplicatedFinding> },
    /// One anti-entropy message. The response is sent once the receiver's state is durable.
    Sync { floor: Option<Timestamp>, message: SyncMessage },
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) enum GossipResponse {
    /// The records are durable, except those dropped by a full replica or refused as invalid.
    Stored { no_room: u64, refused: u64 },
    /// The reply to an anti-entropy message.
    SyncReply(SyncReply),
    /// The request was rejected for this reason.
    Refused(String),
    /// The floors differ. The node with the lower one lags behind the control log.
    FloorMismatch,
}

pub(super) fn encode<T: Serialize>(message: &T) -> Result<Vec<u8>, codec::Error> {
    codec::encode_varint(VERSION, message)
}

pub(super) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, codec::Error> {
    codec::decode_varint(VERSION, bytes)
}
