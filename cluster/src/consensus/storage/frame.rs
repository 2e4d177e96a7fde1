//! The journal frame format: a length, the encoded headers of the writes, and the raw entry
//! records.

use super::log_disk::{VERSION, Write};
use crate::consensus::types::{LogId, Vote};
use serde::{Deserialize, Serialize};
use store::{Error, Result};
use threat::codec;

/// Size of the length prefix of the headers.
const LENGTH: usize = 4;

/// A write without its entry records.
#[derive(Serialize, Deserialize)]
enum Head {
    /// The id and record length of each entry.
    Append(Vec<(LogId, u32)>),
    Vote(Vote),
    Committed(Option<LogId>),
    Truncate(u64),
    Purge(LogId),
}

/// Encodes writes as one frame.
pub(super) fn pack(writes: &[Write]) -> Result<Vec<u8>> {
    let head = |write: &Write| match write {
        // The codec limits records to far less than `u32::MAX`.
        Write::Append(new) => {
            Head::Append(new.iter().map(|(id, sealed)| (*id, sealed.len() as u32)).collect())
        }
        Write::Vote(vote) => Head::Vote(*vote),
        Write::Committed(upto) => Head::Committed(*upto),
        Write::Truncate(from) => Head::Truncate(*from),
        Write::Purge(upto) => Head::Purge(*upto),
    };
    let heads: Vec<Head> = writes.iter().map(head).collect();
    let mut frame = vec![0; LENGTH];
    codec::encode_into(VERSION, &heads, &mut frame)?;
    let length = (frame.len() - LENGTH) as u32;
    frame[..LENGTH].copy_from_slice(&length.to_le_bytes());
    for write in writes {
        if let Write::Append(new) = write {
            new.iter().for_each(|(_, sealed)| frame.extend(sealed));
        }
    }
    Ok(frame)
}

/// Decodes the writes of a frame.
pub(super) fn unpack(frame: &[u8]) -> Result<Vec<Write>> {
    let corrupt = || Error::Corrupt { what: "a frame of the journal of consensus".into() };
    let (length, rest) = frame.split_first_chunk::<LENGTH>().ok_or_else(corrupt)?;
    let length = u32::from_le_bytes(*length) as usize;
    let (heads, mut records) = rest.split_at_checked(length).ok_or_else(corrupt)?;
    let heads: Vec<Head> = codec::decode(VERSION, heads)
        .map_err(|error| Error::undecodable("a frame of the consensus journal", &error))?;
    let mut record = |(id, length): (LogId, u32)| {
        let (own, others) = records.split_at_checked(length as usize).ok_or_else(corrupt)?;
        records = others;
        Ok((id, own.to_vec()))
    };
    let write = |head: Head| {
        Ok(match head {
            Head::Append(new) => {
                Write::Append(new.into_iter().map(&mut record).collect::<Result<_>>()?)
            }
            Head::Vote(vote) => Write::Vote(vote),
            Head::Committed(upto) => Write::Committed(upto),
            Head::Truncate(from) => Write::Truncate(from),
            Head::Purge(upto) => Write::Purge(upto),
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
                Write::Append(records.into_iter().zip(5..).map(|(r, n)| (id(n), r)).collect())
            };
            let writes = [
                append(records),
                Write::Vote(Vote::new(3, 1)),
                Write::Committed(Some(id(4))),
                Write::Truncate(7),
                append(more),
                Write::Purge(id(2)),
            ];
            let frame = pack(&writes).unwrap();
            prop_assert_eq!(unpack(&frame).unwrap(), writes);
            prop_assert!(unpack(&frame[..frame.len() / 2]).is_err());
        }

        #[test]
        fn no_bytes_panic(bytes: Vec<u8>) {
            let _ = unpack(&bytes);
        }
    }
}
