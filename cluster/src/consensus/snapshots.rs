//! Splits a snapshot into chunks that fit the transport's frames, and joins them again.

use super::messages::{ChunkPosition, SnapshotChunk};
use super::types::{Snapshot, SnapshotMeta, Vote};

/// Returns the chunks in which the leader with this `vote` sends a snapshot. There is at least one.
pub(super) fn split(
    vote: Vote,
    snapshot: &Snapshot,
    chunk_bytes: usize,
) -> impl Iterator<Item = SnapshotChunk> {
    let Snapshot { meta, snapshot: data } = snapshot;
    // Leaders of different releases may encode the same state differently, so their chunks must not
    // be mixed.
    let name = format!("{vote}/{}", meta.last_log_id.map_or(0, |id| id.index));

    (0..data.len().max(1)).step_by(chunk_bytes).map(move |start| {
        let end = data.len().min(start + chunk_bytes);
        SnapshotChunk {
            vote,
            last_log_id: meta.last_log_id,
            last_membership: meta.last_membership.clone(),
            position: ChunkPosition { snapshot: name.clone(), offset: start as u64 },
            data: data[start..end].to_vec(),
            is_last: end == data.len(),
        }
    })
}

/// The part of a snapshot that a follower has received.
#[derive(Default)]
pub(super) struct PartialSnapshot {
    name: String,
    data: Vec<u8>,
}

/// A chunk that does not continue the received data.
#[derive(Debug)]
pub(super) struct OutOfSequence(pub ChunkPosition);

impl PartialSnapshot {
    /// Adds a chunk, and returns the snapshot once it is complete. A repeated chunk replaces all
    /// data from its offset.
    pub fn add(&mut self, chunk: SnapshotChunk) -> Result<Option<Snapshot>, OutOfSequence> {
        let SnapshotChunk { last_log_id, last_membership, position, data, is_last, .. } = chunk;
        let received = if position.snapshot == self.name { self.data.len() } else { 0 };
        if position.offset > received as u64 {
            return Err(OutOfSequence(position));
        }

        self.name = position.snapshot;
        self.data.truncate(position.offset as usize);
        self.data.extend(data);

        let meta = SnapshotMeta { last_log_id, last_membership };
        Ok(is_last.then(|| Snapshot { meta, snapshot: std::mem::take(self).data }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chunks(leader: u64, data: &[u8]) -> Vec<SnapshotChunk> {
        let snapshot = Snapshot { meta: SnapshotMeta::default(), snapshot: data.to_vec() };
        split(Vote::new_committed(3, leader), &snapshot, 4).collect()
    }

    #[test]
    fn repeated_chunks_join_to_the_original() {
        for data in [&b""[..], b"four", b"eight ...", b"three full.."] {
            let mut chunks = chunks(1, data);
            let last = chunks.pop().unwrap();

            let mut partial = PartialSnapshot::default();
            for chunk in chunks {
                assert!(partial.add(chunk.clone()).unwrap().is_none());
                assert!(partial.add(chunk).unwrap().is_none());
            }
            assert_eq!(partial.add(last).unwrap().unwrap().snapshot, data);
        }
    }

    #[test]
    fn chunk_after_a_gap_or_from_another_leader_is_refused() {
        let own = chunks(1, b"three full..");
        let other = chunks(2, b"other bytes.");
        let mut partial = PartialSnapshot::default();
        partial.add(own[0].clone()).unwrap();

        assert!(partial.add(own[2].clone()).is_err());
        assert!(partial.add(other[1].clone()).is_err());
        assert!(partial.add(own[1].clone()).is_ok());
    }
}
