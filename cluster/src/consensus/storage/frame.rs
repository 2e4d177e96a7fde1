//! The journal frame format: a length, the encoded headers of the writes, and the raw entry
//! records.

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

/// Encodes writes as one frame.
pub(super) fn pack(writes: &[LogWrite]) -> Result<Vec<u8>> {
    let head = |write: &LogWrite| match write {
        // The codec limits records to far less than `u32::MAX`.
        LogWrite::Append(new) => {
            WriteHeader::Append(new.iter().map(|(id, sealed)| (*id, sealed.len() as u32)).collect())
        }
        LogWrite::Vote(vote) => WriteHeader::Vote(*vote),
        LogWrite::Committed(upto) => WriteHeader::Committed(*upto),
        LogWrite::Truncate(from) => WriteHeader::Truncate(*from),
        LogWrite::Purge(upto) => WriteHeader::Purge(*upto),
    };
    let heads: Vec<WriteHeader> = writes.iter().map(head).collect();
    let mut frame = vec![0; PREFIX_BYTES];
    codec::encode_into(VERSION, &heads, &mut frame)?;
    let length = (frame.len() - PREFIX_BYTES) as u32;
    frame[..PREFIX_BYTES].copy_from_slice(&length.to_le_bytes());
    for write in writes {
        if let LogWrite::Append(new) = write {
            new.iter().for_each(|(_, sealed)| frame.extend(sealed));
        }
    }
    Ok(frame)
}

/// Decodes the writes of a frame.
pub(super) fn unpack(frame: &[u8]) -> Result<Vec<LogWrite>> {
    let corrupt = || Error::Corrupt { detail: "a Raft journal frame is truncated".into() };
    let (length, rest) = frame.split_first_chunk::<PREFIX_BYTES>().ok_or_else(corrupt)?;
    let length = u32::from_le_bytes(*length) as usize;
    let (heads, mut records) = rest.split_at_checked(length).ok_or_else(corrupt)?;
    let heads: Vec<WriteHeader> = codec::decode(VERSION, heads)
        .map_err(|error| Error::undecodable("a Raft journal frame", &error))?;
    let mut record = |(id, length): (LogId, u32)| {
        let (own, others) = records.split_at_checked(length as usize).ok_or_else(corrupt)?;
        records = others;
        Ok((id, own.to_vec()))
    };
    let write = |head: WriteHeader| {
        Ok(match head {
            WriteHeader::Append(new) => {
                LogWrite::Append(new.into_iter().map(&mut record).collect::<Result<_>>()?)
            }
            WriteHeader::Vote(vote) => LogWrite::Vote(vote),
            WriteHeader::Committed(upto) => LogWrite::Committed(upto),
            WriteHeader::Truncate(from) => LogWrite::Truncate(from),
            WriteHeader::Purge(upto) => LogWrite::Purge(upto),
        })
    };
    heads.into_iter().map(write).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use openraft::CommittedLeaderId;
    use proptest::prelude::*;

    fn id(index: u64) -> LogId {
        LogId::new(CommittedLeaderId::new(3, 1), index)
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
