//! Reads files, and writes them atomically and durably.

pub use crate::durable::{Error, Readers, create_private_dir, io_error};
pub use platform::disk::LockGuard;

use crate::durable::{create, rename};
use std::fs::File;
use std::io::{self, Write as _};
use std::path::Path;

/// Reads a text file, which may be [sealed](crate::sealed). An editor's byte order mark is removed.
pub fn read(path: &Path) -> Result<String, Error> {
    let text = crate::sealed::read_to_string(path).map_err(io_error(path))?;
    Ok(text.strip_prefix('\u{feff}').map(str::to_owned).unwrap_or(text))
}

/// Writes a file atomically and durably. Every user may read it.
pub fn write(path: &Path, content: &[u8]) -> Result<(), Error> {
    write_with(path, Readers::Everyone, |_| Ok(content.to_vec()))
}

/// Like [`write()`], for a file that only its owner may read.
pub fn write_private(path: &Path, content: &[u8]) -> Result<(), Error> {
    write_with(path, Readers::Owner, |_| Ok(content.to_vec()))
}

/// Like [`write()`], for content that depends on the newly created file.
pub fn write_with(
    path: &Path,
    readers: Readers,
    content: impl FnOnce(&File) -> io::Result<Vec<u8>>,
) -> Result<(), Error> {
    let new = path.with_added_extension("new");
    let written = create(&new, readers, |mut file| file.write_all(&content(file)?));
    written.and_then(|()| rename(&new, path)).map_err(io_error(path))
}

/// Deletes a directory with its contents, if it exists.
pub fn remove_dir(path: &Path) -> Result<(), Error> {
    match std::fs::remove_dir_all(path) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(()),
        result => result.map_err(io_error(path)),
    }
}

/// Returns the SHA-256 of a file's bytes, in hexadecimal.
pub fn sha256(path: &Path) -> std::io::Result<String> {
    use std::io::BufRead as _;

    let mut file = std::io::BufReader::with_capacity(1 << 16, std::fs::File::open(path)?);
    let mut hash = Sha256::default();
    while let chunk @ [_, ..] = file.fill_buf()? {
        let length = chunk.len();
        hash.update(chunk);
        file.consume(length);
    }
    Ok(hash.finish())
}

/// The hash of a file that arrives in parts.
pub struct Sha256(ring::digest::Context);

impl Default for Sha256 {
    fn default() -> Self {
        Self(ring::digest::Context::new(&ring::digest::SHA256))
    }
}

impl Sha256 {
    pub fn update(&mut self, part: &[u8]) {
        self.0.update(part);
    }

    /// Returns the hash as `sha256sum` prints it.
    pub fn finish(self) -> String {
        formatting::hex(self.0.finish().as_ref())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    #[test]
    fn write_spares_a_file_with_the_same_stem() {
        let dir = tempfile::tempdir().unwrap();
        let other = dir.path().join("master.new");
        fs::write(&other, "another key").unwrap();

        write_private(&dir.path().join("master.key"), b"key").unwrap();

        assert_eq!(fs::read(&other).unwrap(), b"another key");
    }

    #[test]
    fn secret_is_written_atomically_with_owner_only_mode() {
        use std::os::unix::fs::PermissionsExt as _;
        let dir = tempfile::tempdir().unwrap();
        super::create_private_dir(&dir.path().join("data")).unwrap();
        let data = fs::metadata(dir.path().join("data")).unwrap();
        assert_eq!(data.permissions().mode() & 0o777, 0o700);
        let path = dir.path().join("in/a.key");
        write_private(&path, b"one").unwrap();
        write_private(&path, b"two").unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"two");
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
        assert_eq!(fs::read_dir(path.parent().unwrap()).unwrap().count(), 1);
    }
}
