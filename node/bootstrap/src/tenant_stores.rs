//! Opens a tenant's databases. A corrupt one is replaced, so that it cannot keep the node from
//! serving the other tenants.

use super::Error;
use super::pipeline::{EVENTS_FILE, ServiceStores, open_event_store, open_settled_store};
use cluster::consensus::FatalHandler;
use cluster::replication::{self, ReplicaStorage};
use host::{files, sealed};
use incident_service::SETTLED_FILE;
use node_config::NodeConfig;
use std::path::{Path, PathBuf};

pub(super) fn open(
    config: &NodeConfig,
    fatal: &FatalHandler,
) -> Result<(ReplicaStorage, ServiceStores), Error> {
    files::create_private_dir(&config.data)?;
    let findings = open_or_replace(|| {
        Ok(ReplicaStorage::open(&config.data, &config.cluster, fatal.clone())?)
    })?;
    let events = open_or_replace(|| open_event_store(config))?;
    let settled = open_or_replace(|| open_settled_store(config))?;
    Ok((findings, ServiceStores { events, settled }))
}

/// Returns the corrupt databases in a tenant's directory that an operator has not removed yet.
pub(super) fn corrupt_files(data: &Path) -> Vec<PathBuf> {
    let names = [EVENTS_FILE, replication::FILE_NAME, SETTLED_FILE];
    let paths = names.map(|name| quarantine_path(&data.join(name)));
    paths.into_iter().filter(|path| path.exists()).collect()
}

fn open_or_replace<T>(open: impl Fn() -> Result<T, Error>) -> Result<T, Error> {
    let opened = open();
    let Err(
        Error::EventStoreCorrupt { path, .. }
        | Error::SettledStoreCorrupt { path, .. }
        | Error::Findings(replication::Error::Corrupt { path, .. }),
    ) = &opened
    else {
        return opened;
    };

    // A second corruption points to the disk, and must not overwrite the first file.
    let destination = quarantine_path(path);
    if destination.exists() {
        return opened;
    }

    tracing::error!(path = %path.display(), "replacing a tenant's corrupt database");
    sealed::rename(path, &destination).map_err(files::io_error(path))?;
    open()
}

fn quarantine_path(database: &Path) -> PathBuf {
    database.with_added_extension("corrupt")
}
