//! Reassembles chunked uploads.

use super::limits::{CHUNK_BYTES, MAX_BUNDLE_BYTES, MAX_UPLOADS, UPLOAD_TIMEOUT};
use domain::lock;
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

/// The uploads in progress, by ID.
#[derive(Debug, Default)]
pub struct UploadBuffers(Mutex<BTreeMap<u64, Buffer>>);

#[derive(Debug, Default)]
struct Buffer {
    last_chunk_at: Duration,
    bytes: Vec<u8>,
}

impl UploadBuffers {
    /// Appends a chunk at `offset`, ignoring a duplicate. Fails on a gap or beyond a size limit.
    pub fn append(
        &self,
        upload: u64,
        offset: u64,
        chunk: &[u8],
        now: Duration,
    ) -> Result<(), String> {
        if chunk.len() > CHUNK_BYTES {
            return Err(format!("the chunk exceeds the limit of {CHUNK_BYTES} bytes"));
        }

        let mut buffers = lock(&self.0);
        buffers.retain(|_, buffer| now.saturating_sub(buffer.last_chunk_at) < UPLOAD_TIMEOUT);
        let needs_room = !buffers.contains_key(&upload) && buffers.len() >= MAX_UPLOADS;
        if needs_room
            && let Some((&oldest, _)) =
                buffers.iter().min_by_key(|(_, buffer)| buffer.last_chunk_at)
        {
            buffers.remove(&oldest);
        }
        let Buffer { last_chunk_at, bytes } = buffers.entry(upload).or_default();
        *last_chunk_at = now;

        let offset = usize::try_from(offset).unwrap_or(usize::MAX);
        if offset > bytes.len() {
            return Err("earlier chunks are missing: restart the upload".into());
        }
        let end = offset + chunk.len();
        if end > MAX_BUNDLE_BYTES {
            return Err(format!("the upload exceeds the limit of {MAX_BUNDLE_BYTES} bytes"));
        }
        if end > bytes.len() {
            bytes.truncate(offset);
            bytes.extend_from_slice(chunk);
        }
        Ok(())
    }

    /// Removes and returns an upload if it matches `hash`. An incomplete upload is kept.
    pub fn take(&self, upload: u64, hash: [u8; 32]) -> Option<Vec<u8>> {
        let mut buffers = lock(&self.0);
        let bytes = &buffers.get(&upload)?.bytes;
        if *blake3::hash(bytes).as_bytes() != hash {
            return None;
        }
        buffers.remove(&upload).map(|buffer| buffer.bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const NOW: Duration = Duration::from_secs(1);

    proptest! {
        #[test]
        fn duplicate_chunks_are_ignored(
            bytes in prop::collection::vec(any::<u8>(), 1..200),
            cut in 1..50usize,
            repeats in prop::collection::vec(any::<prop::sample::Index>(), 0..10),
        ) {
            let uploads = UploadBuffers::default();
            let chunks: Vec<(u64, &[u8])> =
                bytes.chunks(cut).enumerate().map(|(n, c)| ((n * cut) as u64, c)).collect();
            for (n, (offset, chunk)) in chunks.iter().enumerate() {
                uploads.append(9, *offset, chunk, NOW).unwrap();
                for index in &repeats {
                    let (offset, chunk) = chunks[index.index(n + 1)];
                    uploads.append(9, offset, chunk, NOW).unwrap();
                }
            }
            let hash = *blake3::hash(&bytes).as_bytes();
            prop_assert_eq!(uploads.take(9, [0; 32]), None);
            prop_assert_eq!(uploads.take(9, hash), Some(bytes));
            prop_assert_eq!(uploads.take(9, hash), None);
        }
    }

    #[test]
    fn upload_limits_are_enforced() {
        let uploads = UploadBuffers::default();
        assert!(uploads.append(1, 5, b"x", NOW).is_err());
        assert!(uploads.append(1, 0, &vec![0; CHUNK_BYTES + 1], NOW).is_err());
        for n in 0..(MAX_BUNDLE_BYTES / CHUNK_BYTES) as u64 {
            uploads.append(1, n * CHUNK_BYTES as u64, &vec![0; CHUNK_BYTES], NOW).unwrap();
        }
        assert!(uploads.append(1, MAX_BUNDLE_BYTES as u64, b"x", NOW).is_err());
        uploads.append(2, 0, b"b", 2 * NOW).unwrap();
        uploads.append(3, 0, b"c", 3 * NOW).unwrap();
        assert!(uploads.append(1, 1, b"x", 3 * NOW).is_err(), "the upload must be evicted");
        let hash = *blake3::hash(b"c").as_bytes();
        assert!(uploads.append(4, 0, b"d", 3 * NOW + UPLOAD_TIMEOUT).is_ok());
        assert_eq!(uploads.take(3, hash), None, "the upload must expire");
    }
}
