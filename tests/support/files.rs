//! Damages and decrypts files.

use std::fs;
use std::path::Path;
use store::limits::SECTOR;
use vault::{Layout, OVERHEAD, Policy};

const PAGE: usize = 4_096;

/// Flips one bit in every 64th byte of a file.
pub fn corrupt(path: &Path) {
    let mut bytes = fs::read(path).unwrap();
    bytes.iter_mut().skip(40).step_by(64).for_each(|b| *b ^= 4);
    fs::write(path, bytes).unwrap();
}

/// Returns a policy that reads the files of the node with this data directory.
pub fn master_keys(data: &Path) -> Policy {
    let keys = encryption::read_key_file(&data.with_added_extension("vault-key")).unwrap();
    Policy { keys, ..Policy::default() }
}

/// Returns a node's file as it would be without encryption, with the free pages of a database.
pub fn decrypt(path: &Path, keys: &Policy) -> Vec<u8> {
    let mut file = fs::read(path).unwrap();
    let key = keys.unwrap_key(&file).unwrap();
    let Some(key) = key.filter(|key| key.header.layout == Layout::Blocks) else {
        return keys.unseal(file).unwrap();
    };

    let is_journal = path.extension().is_some_and(|extension| extension == "journal");
    let sector = SECTOR as usize;
    let (clear, block, stride) =
        if is_journal { (0, sector, 2 * sector) } else { (PAGE, PAGE, PAGE + OVERHEAD) };

    let mut plain = file[PAGE..PAGE + clear].to_vec();
    for sealed in file[PAGE + clear..].chunks_exact_mut(stride) {
        if sealed.iter().all(|byte| *byte == 0) {
            plain.resize(plain.len() + block, 0);
        } else {
            plain.extend(key.open(plain.len() as u64, &mut sealed[..block + OVERHEAD]).unwrap());
        }
    }
    plain
}
