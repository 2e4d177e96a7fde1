//! Shares the Zeek and CSV headers of each source between requests, restarts and nodes.
//!
//! A header names the columns of the records after it, which may arrive in a later request. Each
//! source's headers are in one register. Registers are read by prefix, so reading a full name gives
//! a list of at most one value.

use datapath::receiver::semaphores::Semaphores;
use datapath::recovery::registers::{Error, Registers, WaitFor};
use domain::lock;
use parsers::SenderHeaders;
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

/// A sender may never repeat a header, so it is stored for longer than any file is written.
const LIFETIME: Duration = Duration::from_secs(10 * 365 * 24 * 3_600);

/// The interval at which a node fetches headers that it missed while down or partitioned.
const REFRESH_INTERVAL: Duration = Duration::from_secs(60);

pub(super) struct HeaderStore {
    /// The time each source's headers were last compared with those of other nodes.
    refreshed: Mutex<BTreeMap<String, Duration>>,
    /// One lock per source, held while its headers are read, merged and written.
    updates: Semaphores,
}

fn register_name(source: &str) -> String {
    format!("headers/{}", blake3::hash(source.as_bytes()).to_hex())
}

impl HeaderStore {
    pub const fn new() -> Self {
        Self { refreshed: Mutex::new(BTreeMap::new()), updates: Semaphores::new(1) }
    }

    /// Returns the headers of a source. This usually needs no other node.
    pub async fn load(
        &self,
        registers: &Registers,
        source: &str,
        now: Duration,
    ) -> Result<SenderHeaders, Error> {
        let name = register_name(source);
        let _update = self.updates.acquire(source, 1).await;
        let local: SenderHeaders = registers.read_local(&name).await?.pop().unwrap_or_default();
        let refreshed = lock(&self.refreshed).get(source).copied();
        if refreshed.is_some_and(|at| now < at + REFRESH_INTERVAL) {
            return Ok(local);
        }

        let shared = registers.read::<SenderHeaders>(&name).await;
        lock(&self.refreshed).insert(source.to_owned(), now);
        // Without a quorum the local headers are the best there is.
        let Some(mut shared) = shared.ok().and_then(|mut values| values.pop()) else {
            return Ok(local);
        };

        shared.merge(local.clone());
        if shared != local {
            write(registers, source, &shared).await?;
        }
        Ok(shared)
    }

    /// Stores the headers of a source after a request has changed them.
    pub async fn store(
        &self,
        registers: &Registers,
        source: &str,
        mut headers: SenderHeaders,
    ) -> Result<(), Error> {
        let _update = self.updates.acquire(source, 1).await;
        // A concurrent request may have added others.
        let stored = registers.read_local(&register_name(source)).await?.pop();
        headers.merge(stored.unwrap_or_default());
        write(registers, source, &headers).await
    }
}

async fn write(registers: &Registers, source: &str, headers: &SenderHeaders) -> Result<(), Error> {
    match registers.write(&register_name(source), headers, LIFETIME, WaitFor::All).await {
        // This node has them, and the others fetch them with their next refresh.
        Err(Error::NoQuorum) => Ok(()),
        result => result,
    }
}
