//! Lets `detect --follow` continue where a finite run stopped.
//!
//! A follower resumes the stored findings. If it read a file from the start after `detect` had
//! analyzed it, every event would be added to its finding a second time.
//!
//! A finite run is `detect` without `--follow`. A stored position has two checkpoints: the
//! decoder's state, and the file's identity and offset.

use super::{Input, Reader, StoredPosition};
use crate::recorder::SOURCE_CHECKPOINT;
use host::{FollowCheckpoint, Packing, Segment};
use std::path::Path;
use store::Store;

/// Returns the key under which a finite run stores the end of a file. The path is canonicalized,
/// since `detect` and `detect --follow` may spell it differently.
fn checkpoint_name(path: &Path) -> Option<String> {
    let path = path.canonicalize().ok()?;
    Some(format!("finite/{}", blake3::hash(path.as_os_str().as_encoded_bytes()).to_hex()))
}

impl Input {
    /// Returns the name and content of a checkpoint at the end of a plain file that was read whole.
    pub fn end_checkpoint(&self) -> Option<(String, Vec<u8>)> {
        let Some(Reader::Once(source)) = &self.reader else { return None };
        let is_whole = self.ended && self.ready.is_none() && self.buffered_bytes() == 0;
        if !is_whole || source.packing() != Packing::Plain {
            return None;
        }
        // The member of an archive is read from a temporary file, which cannot be followed.
        let file: &Segment = self.file.as_ref().filter(|file| file.path == self.name)?;

        let mut decoder = self.decoder.checkpoint().clone();
        // A finite run strips a byte order mark before decoding, but a follower's offsets include
        // it. So use the number of raw bytes if that is greater.
        decoder.offset = decoder.offset.max(self.consumed);
        let follow = Some(file.checkpoint(decoder.offset).to_bytes().ok()?);
        let stored =
            serde_json::to_vec(&StoredPosition { follow, decoder, earlier: self.earlier }).ok()?;
        Some((checkpoint_name(Path::new(&file.path))?, stored))
    }
}

/// Returns the position from which to follow `path`: the follower's own, or the end that a finite
/// run has reached in the same file, whichever is later.
pub fn follow_position(store: &Store, path: &Path) -> Result<Option<Vec<u8>>, store::Error> {
    let view = store.view()?;
    let own = view.checkpoint(&format!("{SOURCE_CHECKPOINT}{}", path.display()))?;
    let finite = checkpoint_name(path).map(|name| view.checkpoint(&name)).transpose()?.flatten();
    Ok(finite.and_then(|finite| adopt(path, &finite, own.as_deref())).or(own))
}

/// Converts the end of a finite run to a follower's position, if it is ahead of the follower's
/// `own` and still in the file at `path`.
fn adopt(path: &Path, finite: &[u8], own: Option<&[u8]>) -> Option<Vec<u8>> {
    let (mut stored, mut end) = parse(finite)?;
    if let Some(own) = own {
        let (own, at) = parse(own)?;
        // A follower that stopped in a file that has since been rotated must finish that one.
        if (at.dev, at.inode) != (end.dev, end.inode) || at.offset >= end.offset {
            return None;
        }
        // A finite run knows nothing of earlier rotations, so keep the follower's record of them.
        end.segment = at.segment;
        stored.earlier = own.earlier;
    }
    if !end.is_in(path) {
        return None;
    }

    stored.follow = Some(end.to_bytes().ok()?);
    serde_json::to_vec(&stored).ok()
}

fn parse(bytes: &[u8]) -> Option<(StoredPosition, FollowCheckpoint)> {
    let stored: StoredPosition = serde_json::from_slice(bytes).ok()?;
    let at = FollowCheckpoint::from_bytes(stored.follow.as_ref()?).ok()?;
    Some((stored, at))
}
