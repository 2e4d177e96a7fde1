//! The name, version and limits of a pack.

use derive_more::Display;
use semver::Version;
use serde::{Deserialize, Serialize};

pub(crate) const MANIFEST: &str = "pack.toml";

/// The largest archive, packed or unpacked. All of SigmaHQ's rules take about a sixth of it.
pub const MAX_BYTES: u64 = 64 << 20;
const MAX_NAME_BYTES: usize = 64;

/// The content of `pack.toml`.
#[derive(Clone, Debug, Serialize, Deserialize, Display)]
#[display("{} {}", self.name, self.version)]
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

/// A name that is safe in a path and in a URL.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, Display)]
#[serde(try_from = "String")]
#[display("{_0}")]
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
