//! Applies erasures, the orders to delete a subject's personal data, to the replicated findings and
//! their filings (the names by which they are grouped and searched).

use super::{Error, Replication};
use domain::{FindingId, lock};
use erasure::Erasures;
use std::sync::Arc;
use std::sync::atomic::Ordering;

impl Replication {
    /// Sets the filter for all that is merged from now on.
    pub fn set_erasures(&self, erasures: &Arc<Erasures>) {
        lock(&self.shared).state.set_erasures(Arc::clone(erasures));
        self.filings().set_erasures(Arc::clone(erasures));
    }

    pub fn erasures(&self) -> Arc<Erasures> {
        Arc::clone(lock(&self.shared).state.erasures())
    }

    /// Returns a number that rises when findings are erased or settle. Callers must then drop their
    /// cached findings.
    pub fn erased(&self) -> u64 {
        self.counters.erased.load(Ordering::Relaxed)
    }

    /// Applies the filter to all that is stored, and returns the number of findings that changed.
    pub async fn erase(&self) -> Result<usize, Error> {
        let mut changed = 0;
        // Work through the IDs by their first byte, and release the locks in between, because
        // ingestion needs them too.
        for part in 0..=u8::MAX {
            let from = u128::from(part) << (u128::BITS - u8::BITS);
            let to = from | (u128::MAX >> u8::BITS);
            changed += lock(&self.shared).state.erase(FindingId(from), FindingId(to));
            self.filings().erase(part);
            tokio::task::yield_now().await;
        }

        self.counters.erased.fetch_add(changed as u64, Ordering::Relaxed);
        self.writer.flush().await?;
        Ok(changed)
    }
}
