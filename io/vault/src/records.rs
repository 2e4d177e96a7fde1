//! The layouts of files that are written whole or appended to. Both are sequences of records:
//!
//! ```text
//! length (4) | nonce | ciphertext | tag | length (4)
//! ```
//!
//! A record's offset is its associated data, so records cannot be moved. The second length lets a
//! writer check the end of a log without reading all of it.
//!
//! A *whole* file is written at once, so it must end with a record that is marked as the last. A
//! *log* grows, so a crash may leave its last record incomplete (*torn*). Associated data is not
//! stored, but decryption fails unless it is the same as at encryption.

use crate::{Content, Error, FileKey, HEADER_BYTES, Layout, OVERHEAD, Policy};

/// The content of a full record in a whole file, which is the least that a read decrypts.
pub const CHUNK_BYTES: usize = 16 << 10;
pub const LENGTH_BYTES: usize = 4;
/// The bytes of a record besides its content.
pub const FRAMING: usize = OVERHEAD + 2 * LENGTH_BYTES;

/// Marks the position of a whole file's last record, so that truncation is detected.
const LAST: u64 = 1 << 63;

/// Appends a record that will be stored at `offset` of a log.
pub fn append(key: &FileKey, offset: u64, content: &[u8], out: &mut Vec<u8>) {
    let length = (content.len() as u32).to_le_bytes();
    out.extend_from_slice(&length);
    key.seal(offset, content, out);
    out.extend_from_slice(&length);
}

/// Decrypts one record in place. `is_last` applies only to whole files.
pub fn open<'a>(
    key: &FileKey,
    offset: u64,
    is_last: bool,
    record: &'a mut [u8],
) -> Result<&'a [u8], Error> {
    let end = record.len().saturating_sub(LENGTH_BYTES);
    let sealed = record.get_mut(LENGTH_BYTES..end).ok_or(Error::Damaged)?;
    key.open(position(key, offset, is_last), sealed)
}

/// Returns the associated data of the record at `offset`.
fn position(key: &FileKey, offset: u64, is_last: bool) -> u64 {
    if is_last && key.header.layout == Layout::Whole { offset | LAST } else { offset }
}

/// Returns the size of the record that begins or ends with these bytes.
pub fn size(length: [u8; LENGTH_BYTES]) -> usize {
    u32::from_le_bytes(length) as usize + FRAMING
}

pub fn encode(key: &FileKey, content: &[u8]) -> Vec<u8> {
    // Empty content also gets a record, which carries the `LAST` mark.
    let count = content.len().div_ceil(CHUNK_BYTES).max(1);
    let mut out = Vec::with_capacity(HEADER_BYTES + content.len() + count * FRAMING);
    out.extend_from_slice(key.encoded_header());

    for index in 0..count {
        let chunk = &content[index * CHUNK_BYTES..content.len().min((index + 1) * CHUNK_BYTES)];
        let is_last = index + 1 == count;
        append(key, position(key, out.len() as u64, is_last), chunk, &mut out);
    }
    out
}

/// Returns the content of a file and the number of damaged records, which are left out. A log's
/// torn last record was never acknowledged, and does not count.
pub fn decode_lossy(key: &FileKey, file: &[u8]) -> (Vec<u8>, u64) {
    let mut content = Vec::with_capacity(file.len());
    let mut record = Vec::new();
    let mut read = |from: usize, to: usize, content: &mut Vec<u8>| {
        record.clear();
        record.extend_from_slice(&file[from..to]);
        let plain = open(key, from as u64, to == file.len(), &mut record);
        plain.map(|plain| content.extend_from_slice(plain)).is_ok()
    };

    let mut at = HEADER_BYTES;
    // Failures count as damage only once an intact record follows them.
    let mut failures = 0;
    let mut damaged = 0;
    let mut is_complete = false;
    while let Some(end) = file[at..].first_chunk().map(|length| at + size(*length))
        && end <= file.len()
    {
        if read(at, end, &mut content) {
            damaged += std::mem::take(&mut failures);
            is_complete = end == file.len();
        } else {
            failures += 1;
        }
        at = end;
    }

    // If the scan did not end with an intact record, find the last record by its trailing length.
    // If that one is intact, a damaged length misled the scan. Otherwise the end counts as torn by
    // an interrupted append, which only a log may be.
    let last = file.last_chunk().and_then(|length| file.len().checked_sub(size(*length)));
    let mut is_torn = || last.is_none_or(|from| !read(from, file.len(), &mut Vec::new()));
    let has_valid_end = is_complete || (key.header.layout == Layout::Log && is_torn());
    (content, damaged + u64::from(!has_valid_end))
}

impl Policy {
    /// Seals `plain` as a whole file, or returns `None` if such content stays plain.
    pub fn seal(&self, content: Content, plain: &[u8]) -> Option<Vec<u8>> {
        Some(encode(&self.new_key(content, Layout::Whole)?, plain))
    }

    /// Returns the content of a file, which need not be sealed.
    pub fn unseal(&self, file: Vec<u8>) -> Result<Vec<u8>, Error> {
        match self.unwrap_key(&file)?.map(|key| decode_lossy(&key, &file)) {
            None => Ok(file),
            Some((content, 0)) => Ok(content),
            Some(_) => Err(Error::Damaged),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{MasterKeys, Scope, generate_key};

    fn policy(keys: &str) -> Policy {
        Policy { keys: MasterKeys::parse(keys).unwrap(), scope: Scope::Secrets, generation: 0 }
    }

    #[test]
    fn whole_files_of_any_size_open_and_detect_truncation() {
        let policy = policy(&generate_key());
        assert!(policy.seal(Content::Data, b"outside the scope").is_none());
        for length in [0, 1, CHUNK_BYTES - 1, CHUNK_BYTES, CHUNK_BYTES + 1, 3 * CHUNK_BYTES] {
            let plain: Vec<u8> = (0..length).map(|at| at as u8).collect();
            let file = policy.seal(Content::Secret, &plain).unwrap();
            assert_eq!(policy.unseal(file.clone()).unwrap(), plain);
            let ends = (HEADER_BYTES..file.len()).step_by(CHUNK_BYTES + FRAMING);
            for end in ends.chain([file.len() - 1]) {
                assert!(matches!(policy.unseal(file[..end].to_vec()), Err(Error::Damaged)));
            }
        }
    }

    #[test]
    fn no_flipped_bit_changes_the_content() {
        let policy = policy(&generate_key());
        let file = policy.seal(Content::Secret, b"a token").unwrap();
        // Without its first six bytes, a file counts as plain.
        for at in 6..file.len() {
            let mut changed = file.clone();
            changed[at] ^= 1;
            assert!(policy.unseal(changed).ok().is_none_or(|it| it == b"a token"), "byte {at}");
        }
    }

    #[test]
    fn only_a_listed_master_key_opens_a_file() {
        let (old, new) = (generate_key(), generate_key());
        let file = policy(&old).seal(Content::Secret, b"a token").unwrap();
        assert!(matches!(policy(&new).unseal(file.clone()), Err(Error::UnknownKey(_))));
        assert_eq!(policy(&(new + &old)).unseal(file).unwrap(), b"a token");
    }

    #[test]
    fn a_log_ignores_a_torn_end_but_reports_earlier_damage() {
        let key = policy(&generate_key()).new_key(Content::Secret, Layout::Log).unwrap();
        let (mut file, mut ends) = (key.encoded_header().to_vec(), Vec::new());
        for record in ["one", "two", "six"] {
            append(&key, file.len() as u64, record.as_bytes(), &mut file);
            ends.push(file.len());
        }
        for end in ends[1]..ends[2] {
            assert_eq!(decode_lossy(&key, &file[..end]), (b"onetwo".to_vec(), 0));
        }
        assert_eq!(decode_lossy(&key, &[&file[..], &[0; 500]].concat()).1, 0);
        file[ends[0] + 20] ^= 1;
        assert_eq!(decode_lossy(&key, &file), (b"onesix".to_vec(), 1));
        file[ends[0] + 2] ^= 1;
        assert_eq!(decode_lossy(&key, &file), (b"one".to_vec(), 1));
    }
}
