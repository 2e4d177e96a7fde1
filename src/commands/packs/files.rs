//! Reads and writes packs, indexes and the record of installed packs, on disk or by URL.

use crate::output_file::{Kind, OutputFile};
use crate::paths;
use anyhow::{Context, Result, ensure};
use formatting::visible;
use host::address::redact_url;
use host::paths::state_dir;
use packs::archive::{Files, MAX_BYTES, Pack, check_path};
use packs::index::{self, Index, check_listed, join};
use packs::installed::{Installed, Origin};
use pipeline::adapters::documents::PACKS;
use std::io::Read as _;
use std::path::{Path, PathBuf};

fn is_url(location: &str) -> bool {
    location.contains("://")
}

/// Returns a URL as it is, and a path in a form that works from any directory.
pub fn absolute(location: &str) -> Result<String> {
    if is_url(location) {
        return Ok(location.to_owned());
    }
    Ok(std::fs::canonicalize(location).with_context(|| location.to_owned())?.display().to_string())
}

fn read(location: &str) -> Result<Vec<u8>> {
    if is_url(location) {
        ensure!(location.starts_with("https://"), "only https URLs are supported");
        return crate::commands::rules::fetch(location);
    }
    let mut bytes = Vec::new();
    std::fs::File::open(location)?.take(MAX_BYTES).read_to_end(&mut bytes)?;
    Ok(bytes)
}

fn fetch_pack(location: &str) -> Result<Pack> {
    read(location)
        .and_then(|bytes| Ok(Pack::decode(&bytes)?))
        .with_context(|| visible(&redact_url(location)))
}

pub fn fetch_index(location: &str) -> Result<Index> {
    let file = join(location, index::FILE);
    read(&file)
        .and_then(|bytes| Ok(Index::parse(&bytes)?))
        .with_context(|| visible(&redact_url(&file)))
}

/// Downloads the version of a pack that its origin has now.
pub fn fetch(origin: &Origin, name: &str) -> Result<Pack> {
    match origin {
        Origin::File(location) => fetch_pack(location),
        Origin::Index(location) => {
            let index = fetch_index(location)?;
            let listed = index.latest(name)?;
            Ok(check_listed(listed, fetch_pack(&join(location, &listed.file_name()))?)?)
        }
    }
}

/// Reads the files of a pack from a directory. Hidden files are left out.
pub fn read_dir(dir: &Path) -> Result<Files> {
    let mut files = Files::new();
    let mut pending = paths::entries(dir)?;
    while let Some(path) = pending.pop() {
        let name = path.strip_prefix(dir)?.display().to_string();
        if name.starts_with('.') || name.contains("/.") {
            continue;
        }
        // A link could pull a private file into a published pack.
        ensure!(!path.is_symlink(), "{name} is a symbolic link; copy the file instead");
        if path.is_dir() {
            pending.extend(paths::entries(&path)?);
        } else {
            check_path(&name)?;
            files.insert(name, paths::read_text(&path)?);
        }
    }
    Ok(files)
}

/// Writes a pack into a directory, and lists it in the directory's index.
pub fn publish(dir: &Path, pack: &Pack) -> Result<PathBuf> {
    let file = dir.join(index::FILE);
    let mut index =
        if file.exists() { fetch_index(&file.display().to_string())? } else { Index::default() };
    index.insert(&pack.manifest);

    let path = dir.join(pack.manifest.file_name());
    std::fs::create_dir_all(dir).with_context(|| dir.display().to_string())?;
    OutputFile::new(&path, Kind::Pack, [])?.write(pack.encode()?)?;
    OutputFile::new(&file, Kind::PackIndex, [])?.write(serde_json::to_vec_pretty(&index)?)?;
    Ok(path)
}

pub fn open_installed(dir: Option<PathBuf>) -> Result<Installed> {
    let path = state_dir(dir).join(PACKS);
    if !path.exists() {
        return Ok(Installed::default());
    }
    Ok(Installed::from_json(host::files::read(&path)?.as_bytes())?)
}

pub fn save_installed(installed: &Installed, dir: &Path) -> Result<()> {
    host::files::create_private_dir(dir)?;
    Ok(host::files::write_private(&dir.join(PACKS), &installed.to_json())?)
}
