//! The messages of [`Lane::Gossip`](crate::transport::Lane::Gossip).

use regions::anti_entropy::Message;
use regions::gossip::Reply;
use regions::threats::Record;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use threat::{Timestamp, codec};

/// The version of the message encoding.
const VERSION: u8 = 3;

/// A gossip request. Requests may be lost, duplicated or reordered.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Gossip {
    /// Pushes records to merge. The response is sent once they are durable.
    Records {
        /// The sender's garbage collection floor.
        floor: Option<Timestamp>,
        records: Vec<Record>,
    },
    /// One anti-entropy message. The response is sent once the receiver's state is durable.
    Compare {
        /// The sender's garbage collection floor.
        floor: Option<Timestamp>,
        message: Message,
    },
}

/// A gossip response.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Heard {
    /// The records are durable, except for those counted here.
    Stored {
        /// Records dropped because the replica is full.
        no_room: u64,
        /// Invalid records.
        refused: u64,
    },
    /// The reply to an anti-entropy message.
    Compared(Reply),
    /// The request was rejected for this reason.
    Refused(String),
    /// The request was rejected because the floors differ. The node with the lower one lags behind
    /// the control log.
    OtherFloor,
}

pub(super) fn encode<T: Serialize>(message: &T) -> Result<Vec<u8>, codec::Error> {
    codec::encode_narrow(VERSION, message)
}

pub(super) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, codec::Error> {
    codec::decode_narrow(VERSION, bytes)
}
