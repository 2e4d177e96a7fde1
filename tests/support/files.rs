//! Damages files.

use std::fs;
use std::path::Path;

/// Flips one bit in every 64th byte of a file.
pub fn corrupt(path: &Path) {
    let mut bytes = fs::read(path).unwrap();
    bytes.iter_mut().skip(40).step_by(64).for_each(|b| *b ^= 4);
    fs::write(path, bytes).unwrap();
}
