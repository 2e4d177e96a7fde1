//! The `[vault]` section of a node's configuration.

use serde::{Deserialize, Serialize};
use std::path::PathBuf;
use vault::Scope;

/// The `[vault]` section. At most one source of the master key may be set. A source supplies one
/// key per line, the current one first.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct VaultConfig {
    /// The file with the master key. Defaults to `NAME.vault-key` beside `tls.key` or, if the
    /// node cannot create it there, beside the data directory.
    pub key_file: Option<PathBuf>,
    /// The name of a systemd credential with the master key. None by default.
    pub credential: Option<String>,
    /// A program and its arguments that print the master key, such as a KMS client. None by
    /// default.
    pub command: Vec<String>,
    /// The least that the node encrypts: `secrets`, the default, or `all`. `watchfire vault enable`
    /// raises it for the whole cluster.
    pub seal: Option<Scope>,
}

/// An invalid setting in `[vault]`.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum VaultConfigError {
    #[error("set only one of `key_file`, `credential` and `command`")]
    SeveralSources,
    #[error("`seal` must be `secrets` or `all`")]
    NothingSealed,
    #[error("`credential` must be a name, as in `LoadCredential=`")]
    InvalidCredential,
}

impl VaultConfig {
    pub fn check(&self) -> Result<(), VaultConfigError> {
        let problem = if self.sources() > 1 {
            VaultConfigError::SeveralSources
        } else if self.seal == Some(Scope::Nothing) {
            VaultConfigError::NothingSealed
        } else if self.credential.as_ref().is_some_and(|name| name.is_empty() || name.contains('/'))
        {
            VaultConfigError::InvalidCredential
        } else {
            return Ok(());
        };
        Err(problem)
    }

    pub(crate) fn sources(&self) -> usize {
        usize::from(self.key_file.is_some())
            + usize::from(self.credential.is_some())
            + usize::from(!self.command.is_empty())
    }
}
