//! The journal frame format: a length, the encoded headers of the writes, and the raw entry
//! records.
//!
//! A frame holds the writes of one fsync. Entries are already encoded with a checksum, so they are
//! copied as they are.

use super::log_disk::{LogWrite, VERSION};
use crate::consensus::types::{LogId, Vote};
use domain::codec;
use serde::{Deserialize, Serialize};
use store::{Error, Result};

const PREFIX_BYTES: usize = 4;

/// A write without its entry records.
#[derive(Serialize, Deserialize)]
enum WriteHeader {
    /// The id and record length of each entry.
    Append(Vec<(LogId, u32)>),
    Vote(Vote),
    Committed(Option<LogId>),
    Truncate(u64),
    Purge(LogId),
}

impl From<&LogWrite> for WriteHeader {
    fn from(write: &LogWrite) -> Self {
        match write {
            LogWrite::Append(entries) => {
                // The codec limits records to far less than `u32::MAX`.
                let lengths = entries.iter().map(|(id, sealed)| (*id, sealed.len() as u32));
                Self::Append(lengths.collect())
            }
            LogWrite::Vote(vote) => Self::Vote(*vote),
            LogWrite::Committed(upto) => Self::Committed(*upto),
            LogWrite::Truncate(from) => Self::Truncate(*from),
            LogWrite::Purge(upto) => Self::Purge(*upto),
        }
    }
}

impl WriteHeader {
    /// Restores the write, taking its entry records from the front of `records`.
    fn into_write(self, records: &mut &[u8]) -> Result<LogWrite> {
        Ok(match self {
            Self::Append(lengths) => {
                let mut entries = Vec::new();
                for (id, length) in lengths {
                    let sealed = records.split_off(..length as usize).ok_or_else(truncated)?;
                    entries.push((id, sealed.to_vec()));
                }
                LogWrite::Append(entries)
            }
            Self::Vote(vote) => LogWrite::Vote(vote),
            Self::Committed(upto) => LogWrite::Committed(upto),
            Self::Truncate(from) => LogWrite::Truncate(from),
            Self::Purge(upto) => LogWrite::Purge(upto),
        })
    }
}

fn truncated() -> Error {
    Error::Corrupt { detail: "a Raft journal frame is truncated".into() }
}

/// Encodes writes as one frame.
pub(super) fn pack(writes: &[LogWrite]) -> Result<Vec<u8>> {
    let headers: Vec<WriteHeader> = writes.iter().map(WriteHeader::from).collect();

    let mut frame = vec![0; PREFIX_BYTES];
    codec::encode_into(VERSION, &headers, &mut frame)?;
    let length = (frame.len() - PREFIX_BYTES) as u32;
    frame[..PREFIX_BYTES].copy_from_slice(&length.to_le_bytes());

    for write in writes {
        if let LogWrite::Append(entries) = write {
            for (_, sealed) in entries {
                frame.extend(sealed);
            }
        }
    }
    Ok(frame)
}

/// Decodes the writes of a frame.
pub(super) fn unpack(frame: &[u8]) -> Result<Vec<LogWrite>> {
    let (length, rest) = frame.split_first_chunk::<PREFIX_BYTES>().ok_or_else(truncated)?;
    let length = u32::from_le_bytes(*length) as usize;
    let (headers, mut records) = rest.split_at_checked(length).ok_or_else(truncated)?;
    let headers: Vec<WriteHeader> = codec::decode(VERSION, headers)
        .map_err(|error| Error::undecodable("a Raft journal frame", &error))?;

    headers.into_iter().map(|header| header.into_write(&mut records)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::consensus::types::log_id;
    use proptest::prelude::*;

    fn id(index: u64) -> LogId {
        log_id(3, 1, index)
    }

    proptest! {
        #[test]
        fn changes_round_trip(records: Vec<Vec<u8>>, more: Vec<Vec<u8>>) {
            let append = |records: Vec<Vec<u8>>| {
                LogWrite::Append(records.into_iter().zip(5..).map(|(r, n)| (id(n), r)).collect())
            };
            let writes = [
                append(records),
                LogWrite::Vote(Vote::new(3, 1)),
                LogWrite::Committed(Some(id(4))),
                LogWrite::Truncate(7),
                append(more),
                LogWrite::Purge(id(2)),
            ];
            let frame = pack(&writes).unwrap();
            prop_assert_eq!(unpack(&frame).unwrap(), writes);
            prop_assert!(unpack(&frame[..frame.len() / 2]).is_err());
        }

        #[test]
        fn unpacking_arbitrary_bytes_does_not_panic(bytes: Vec<u8>) {
            let _ = unpack(&bytes);
        }
    }
}
