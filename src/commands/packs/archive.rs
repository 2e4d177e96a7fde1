//! The file format of a pack: a gzipped tar archive of text files, and their signature.
//!
//! An archive is untrusted until it is verified. It is read into bounded memory, and its paths
//! never become local file names.

use crate::paths;
use anyhow::{Context, Result, anyhow, bail, ensure};
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use formatting::visible;
use semver::Version;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use std::io::Read as _;
use std::path::Path;
use vault::signing::{PublicKey, Signature, SigningKey};

const MANIFEST: &str = "pack.toml";
const SIGNATURE: &str = "SIGNATURE";
pub const PARSERS_DIR: &str = "parsers/";
pub const RULES_DIR: &str = "rules/";
pub const PLAYBOOKS_DIR: &str = "playbooks/";

/// Versions the format, and keeps a pack's signature from being valid for anything else.
const HASH_CONTEXT: &str = "Watchfire content pack 1";

/// The largest archive, packed or unpacked. All of SigmaHQ's rules take about a sixth of it.
pub const MAX_BYTES: u64 = 64 << 20;
const MAX_NAME_BYTES: usize = 64;

/// The content of `pack.toml`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Manifest {
    pub name: PackName,
    pub version: Version,
    pub description: String,
    /// The license of the rules that do not state one.
    pub license: String,
}

impl Manifest {
    pub fn file_name(&self) -> String {
        format!("{}-{}.tar.gz", self.name, self.version)
    }
}

impl fmt::Display for Manifest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.name, self.version)
    }
}

/// A name that is safe in a path and in a URL.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String")]
pub struct PackName(String);

impl TryFrom<String> for PackName {
    type Error = String;

    fn try_from(name: String) -> Result<Self, String> {
        let fits = |c: u8| c.is_ascii_lowercase() || c.is_ascii_digit() || c == b'-';
        if name.len() <= MAX_NAME_BYTES
            && name.starts_with(char::is_alphanumeric)
            && name.bytes().all(fits)
        {
            return Ok(Self(name));
        }
        Err(format!(
            "a pack's name has 1 to {MAX_NAME_BYTES} lowercase letters, digits and hyphens"
        ))
    }
}

impl fmt::Display for PackName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The text of each file, by its path in the pack.
type Files = BTreeMap<String, String>;

/// A pack whose signature is valid. Whether its signer is trusted is up to the caller.
#[derive(Debug)]
pub struct Pack {
    pub manifest: Manifest,
    files: Files,
    signature: Signature,
}

impl Pack {
    /// Reads and signs a directory. Hidden files are left out.
    pub fn from_dir(dir: &Path, key: &SigningKey) -> Result<Self> {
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

        let signature = key.sign(&hash(&files));
        // Decoding the result runs the checks of an installation, so a pack that fails them is
        // never published.
        Self::decode(&encode(&files, &signature)?)
    }

    pub fn decode(bytes: &[u8]) -> Result<Self> {
        let mut tar = Vec::new();
        GzDecoder::new(bytes)
            .take(MAX_BYTES + 1)
            .read_to_end(&mut tar)
            .context("not a pack, or a damaged one")?;
        ensure!(tar.len() as u64 <= MAX_BYTES, "the pack is larger than {} MiB", MAX_BYTES >> 20);

        let mut files = read_tar(&tar)?;
        let signature = files
            .remove(SIGNATURE)
            .context("the pack is not signed; see `watchfire packs create`")?;
        let signature =
            signature.parse().ok().filter(|parsed: &Signature| parsed.is_valid_for(&hash(&files)));
        let signature =
            signature.context("invalid signature: the pack was changed after it was signed")?;

        for name in files.keys() {
            check_path(name)?;
        }
        let manifest = files.get(MANIFEST).with_context(|| format!("{MANIFEST} is missing"))?;
        let manifest = toml::from_str(manifest)
            .map_err(|error| anyhow!("{MANIFEST}: {}", visible(error.message())))?;
        Ok(Self { manifest, files, signature })
    }

    /// Returns the archive. The same files and key always give the same bytes.
    pub fn encode(&self) -> Result<Vec<u8>> {
        encode(&self.files, &self.signature)
    }

    pub const fn signer(&self) -> PublicKey {
        self.signature.signer
    }

    /// Returns the path and text of each file in a directory.
    pub fn files(&self, dir: &'static str) -> impl Iterator<Item = (&String, &String)> {
        self.files.iter().filter(move |(name, _)| name.starts_with(dir))
    }
}

/// Fails unless a pack may contain this path. Rejecting `/.` excludes hidden files and `..`.
fn check_path(name: &str) -> Result<()> {
    let is_allowed = [MANIFEST, "README.md", "LICENSE"].contains(&name)
        || [(PARSERS_DIR, ".yml"), (RULES_DIR, ".yml"), (PLAYBOOKS_DIR, ".json")]
            .iter()
            .any(|(dir, extension)| name.starts_with(dir) && name.ends_with(extension));
    ensure!(
        is_allowed && !name.contains(char::is_control) && !name.contains("/."),
        "{} cannot be part of a pack, which holds only {MANIFEST}, README.md, LICENSE, \
         parsers/*.yml, rules/*.yml and playbooks/*.json",
        visible(name)
    );
    Ok(())
}

/// Returns the digest that is signed. Each path and text is preceded by its length, so that
/// different files cannot yield the same input.
fn hash(files: &Files) -> [u8; 32] {
    let mut hasher = blake3::Hasher::new_derive_key(HASH_CONTEXT);
    for part in files.iter().flat_map(|(name, text)| [name, text]) {
        hasher.update(&(part.len() as u64).to_le_bytes()).update(part.as_bytes());
    }
    hasher.finalize().into()
}

fn encode(files: &Files, signature: &Signature) -> Result<Vec<u8>> {
    let mut archive = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::default()));
    for (name, text) in files.iter().chain([(&SIGNATURE.into(), &format!("{signature}\n"))]) {
        let mut header = tar::Header::new_gnu();
        header.set_size(text.len() as u64);
        header.set_mode(0o644);
        archive.append_data(&mut header, name, text.as_bytes())?;
    }
    Ok(archive.into_inner()?.finish()?)
}

fn read_tar(tar: &[u8]) -> Result<Files> {
    let mut files = Files::new();
    for entry in tar::Archive::new(tar).entries()? {
        // The error of `tar` is dropped, because it quotes untrusted bytes.
        let mut entry = entry.ok().context("not a pack, or a damaged one")?;
        let name = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
        let kind = entry.header().entry_type();
        let mut text = String::new();
        if kind.is_dir() {
            continue;
        }

        // With links or duplicate paths, a user who unpacks the archive to review it could see
        // other content than that which is verified here.
        if !kind.is_file() || files.contains_key(&name) || entry.read_to_string(&mut text).is_err()
        {
            bail!("{} appears twice, or is not a text file", visible(&name));
        }
        files.insert(name, text);
    }
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn files(more: &[(&str, &str)]) -> Files {
        let manifest = "name = 'a'\nversion = '1.0.0'\ndescription = ''\nlicense = 'MIT'";
        let all = [(MANIFEST, manifest)].into_iter().chain(more.iter().copied());
        all.map(|(name, text)| (name.to_owned(), text.to_owned())).collect()
    }

    fn decode(signed: &Files, packed: &Files) -> Result<Pack> {
        let key = SigningKey::parse(&vault::generate_key()).unwrap();
        Pack::decode(&encode(packed, &key.sign(&hash(signed))).unwrap())
    }

    #[test]
    fn the_signature_covers_names_contents_and_their_boundaries() {
        let signed = files(&[("rules/a.yml", "x"), ("rules/b.yml", "y")]);
        assert_eq!(decode(&signed, &signed).unwrap().files(RULES_DIR).count(), 2);
        for changed in [
            files(&[("rules/a.yml", "x")]),
            files(&[("rules/a.yml", "x"), ("rules/b.yml", "z")]),
            files(&[("rules/a.yml", "x"), ("rules/c.yml", "y")]),
            files(&[("rules/a.yml", "xrules/b.ymly")]),
        ] {
            let error = decode(&signed, &changed).unwrap_err();
            assert!(error.to_string().contains("invalid signature"), "{error}");
        }
    }

    #[test]
    fn a_signed_pack_cannot_hold_other_files_or_an_unsafe_name() {
        let manifest = "name = '../a'\nversion = '1.0.0'\ndescription = ''\nlicense = ''";
        for (file, expected) in [
            (("install.sh", ""), "cannot be part of a pack"),
            (("rules/plugin.so", ""), "cannot be part of a pack"),
            ((MANIFEST, manifest), "lowercase letters"),
        ] {
            let error = decode(&files(&[file]), &files(&[file])).unwrap_err();
            assert!(error.to_string().contains(expected), "{error}");
        }
    }
}
