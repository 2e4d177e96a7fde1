//! Encodes the messages about sources as JSON, which is compressed if it would exceed a frame.

use super::{SourceRequest, SourceResponse};
use cluster::rpc::{Error, Message};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::io::Read as _;

/// Smaller messages fit into a frame as they are.
const MAX_PLAIN_BYTES: usize = 3 << 20;

/// Twice the size of the largest table.
const MAX_JSON_BYTES: u64 = 64 << 20;

/// The start of a Zstandard frame, with which no JSON text starts.
const ZSTD_MAGIC: [u8; 4] = [0x28, 0xb5, 0x2f, 0xfd];

fn encode(message: &impl Serialize) -> Result<Vec<u8>, Error> {
    let json = serde_json::to_vec(message).map_err(Error::malformed)?;
    if json.len() <= MAX_PLAIN_BYTES {
        return Ok(json);
    }
    zstd::bulk::compress(&json, zstd::DEFAULT_COMPRESSION_LEVEL).map_err(Error::malformed)
}

fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Error> {
    if !bytes.starts_with(&ZSTD_MAGIC) {
        return serde_json::from_slice(bytes).map_err(Error::malformed);
    }
    let mut json = Vec::new();
    let decoder = zstd::Decoder::new(bytes).map_err(Error::malformed)?;
    decoder.take(MAX_JSON_BYTES).read_to_end(&mut json).map_err(Error::malformed)?;
    serde_json::from_slice(&json).map_err(Error::malformed)
}

impl Message for SourceRequest {
    fn encode(&self) -> Result<Vec<u8>, Error> {
        encode(self)
    }

    fn decode(bytes: &[u8]) -> Result<Self, Error> {
        decode(bytes)
    }
}

impl Message for SourceResponse {
    fn encode(&self) -> Result<Vec<u8>, Error> {
        encode(self)
    }

    fn decode(bytes: &[u8]) -> Result<Self, Error> {
        decode(bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::source_monitor::table::{SourceEntry, SourceTable};
    use datapath::receiver::accounting::SourceLimits;
    use domain::entropy::mix64;

    #[test]
    fn full_table_with_random_names_fits_into_a_frame() {
        let limit = SourceLimits::default().total;
        let mut table = SourceTable::default();
        for n in 0..limit as u64 {
            let name = format!("host:{:016x}{:016x}{:016x}", mix64(n), mix64(!n), mix64(n << 32));
            let mut entry = SourceEntry::default();
            entry.latest.at = domain::Timestamp::from_micros((mix64(n) >> 30) as i64);
            table.sources.insert(name, entry);
        }

        let bytes = SourceRequest::PutTable(Box::new(table)).encode().unwrap();

        assert!(bytes.len() < MAX_PLAIN_BYTES, "{} bytes", bytes.len());
        let Ok(SourceRequest::PutTable(table)) = SourceRequest::decode(&bytes) else { panic!() };
        assert_eq!(table.sources.len(), limit);
    }
}
