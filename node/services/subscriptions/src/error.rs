//! The errors of subscriptions. None of them contains a URL's path or query, which may be secret.

use host::address::EgressError;
use host::tls::TlsError;
use pipeline::adapters::indicators;
use rulebook::published::PublishedError;

/// The reason why a subscription's settings are refused.
#[derive(Debug, thiserror::Error)]
pub enum SettingsError {
    #[error("invalid subscription name {0:?}: use up to 64 lowercase letters, digits, - and _")]
    Name(String),
    #[error("the interval must be between 5 minutes and 30 days")]
    Interval,
    #[error("the look-back must be at most 90 days")]
    LookBack,
    #[error("the signer is not a public key")]
    Signer,
    #[error("a header must have the form `Name: value`")]
    Header,
    #[error("{0}")]
    Malformed(String),
    #[error("the subscription was configured by a newer release; upgrade this node")]
    NewerFormat,
    #[error("private addresses need host access; ask your provider")]
    NoHostAccess,
    #[error("the limit of {0} subscriptions is reached: remove one first")]
    TooMany(usize),
    #[error(transparent)]
    Egress(#[from] EgressError),
    #[error(transparent)]
    Tls(#[from] TlsError),
}

/// The reason why a refresh has failed.
#[derive(Debug, thiserror::Error)]
pub enum RefreshError {
    #[error(transparent)]
    Settings(#[from] SettingsError),
    #[error("{host}: {reason}")]
    Download { host: String, reason: String },
    #[error("the download unpacks to more than {} MiB", .0 >> 20)]
    TooLarge(u64),
    #[error("cannot unpack the download: {0}")]
    Unpack(#[from] std::io::Error),
    #[error("the refresh was interrupted")]
    Interrupted,
    #[error("the archive has no .mmdb file")]
    NoDatabase,
    #[error("the table has no rows")]
    EmptyTable,
    #[error("none of the rules can be used: {0}")]
    NoUsableRules(String),
    #[error(
        "the download ({found}) lacks most of the current version ({current}), so it may be \
         incomplete or an error message; to accept it, run `watchfire subscriptions refresh \
         {name} --force`"
    )]
    Shrunk { name: String, found: String, current: String },
    #[error("the file contains the pack {0}; give the subscription that name")]
    OtherPack(String),
    #[error(transparent)]
    Indicators(#[from] indicators::Error),
    #[error(transparent)]
    Rules(#[from] PublishedError),
    #[error(transparent)]
    Pack(#[from] packs::Error),
    #[error(transparent)]
    Table(#[from] enrichment::Error),
    #[error("{document}: {reason}")]
    Document { document: String, reason: String },
}

impl RefreshError {
    pub fn document(document: &str, reason: impl ToString) -> Self {
        Self::Document { document: document.to_owned(), reason: reason.to_string() }
    }
}
