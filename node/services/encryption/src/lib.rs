//! Manages a node's encryption at rest.
//!
//! Two flags in the control log set the scope and the key generation for the cluster. Each node
//! records them in its data directory, applies them to new files, and then rewrites its other files
//! one at a time. Every file names its own key and is replaced atomically, so a crash at any point
//! leaves all files readable, and the migration resumes with those that are still stale.
//!
//! The formats are in `vault`. Start with [`NodeVault`] and [`VaultService`].

mod adapters;
mod config;
mod local;
mod service;

pub use adapters::keys::{create_key_file, default_key_file, read_key_file};
pub use adapters::staging;
pub use config::{VaultConfig, VaultConfigError};
pub use local::{NodeVault, TenantFiles, VaultSetup};
pub use service::{
    GENERATION_FLAG, REQUEST_TIMEOUT, SCOPE_FLAG, VaultRequest, VaultService, VaultStatus,
    required_scope,
};
pub use vault::Scope;

/// A failure to load the master keys or to migrate the data.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("cannot load the master key from {origin}: {reason}")]
    Key { origin: String, reason: String },
    #[error(
        "this node's data is encrypted with master key {needed}, but {origin} has only {found}; \
         supply that key, on a further line if another one is current. Nothing was changed"
    )]
    WrongKey { needed: String, origin: String, found: String },
    #[error(
        "{cause}. This node's data and backups are encrypted with master key {needed}, which no \
         backup contains: put your copy of that key there, or name it in `vault.key_file`. \
         Nothing was changed"
    )]
    MissingKey { needed: String, cause: Box<Self> },
    #[error(transparent)]
    Files(#[from] host::files::Error),
}
