//! Counters of discarded data and reached limits, so that no loss is silent.
//!
//! A node, or a run of `detect`, has one [`Losses`]. Its counts appear in the log, in `/metrics`,
//! in `cluster status` and in the summary of `detect`. A new kind needs a row in [`Loss`] and a
//! call of [`Losses::record`].

mod kinds;

use domain::lock;
pub use kinds::Loss;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::Instant;

/// The time for which a loss is shown as a warning: long enough for an alert to reach a person.
pub const WARNING_DURATION: Duration = Duration::from_secs(3_600);

/// The shortest time between two log lines about one kind, so that a flood cannot fill the log.
const LOG_INTERVAL: Duration = Duration::from_secs(60);

/// The loss counters of one node. Clones share them.
#[derive(Clone, Debug, Default)]
pub struct Losses(Arc<Mutex<BTreeMap<Loss, Counter>>>);

#[derive(Clone, Copy, Debug, Default)]
struct Counter {
    total: u64,
    last_loss: Option<Instant>,
    last_log: Option<Instant>,
}

impl Counter {
    fn warning(&self, kind: Loss) -> Option<String> {
        let age = self.last_loss?.elapsed();
        if age >= WARNING_DURATION {
            return None;
        }

        Some(format!(
            "{description}: {total} since start, last {minutes} min ago ({name}); {advice}",
            description = kind.description(),
            total = self.total,
            minutes = age.as_secs() / 60,
            name = kind.name(),
            advice = kind.advice()
        ))
    }
}

impl Losses {
    /// Adds `count` losses of a kind. A count of zero costs nothing.
    pub fn record(&self, kind: Loss, count: u64) {
        if count > 0 {
            self.update(kind, |total| total.saturating_add(count));
        }
    }

    /// Raises a counter to `total`, for a kind that one component already counts since the start.
    pub fn raise_to(&self, kind: Loss, total: u64) {
        if total > 0 {
            self.update(kind, |_| total);
        }
    }

    fn update(&self, kind: Loss, new_total: impl FnOnce(u64) -> u64) {
        let mut counters = lock(&self.0);
        let counter = counters.entry(kind).or_default();
        let total = new_total(counter.total);
        if total <= counter.total {
            return;
        }

        let now = Instant::now();
        counter.total = total;
        counter.last_loss = Some(now);

        if counter.last_log.is_none_or(|at| now - at >= LOG_INTERVAL) {
            counter.last_log = Some(now);
            drop(counters);
            tracing::warn!(kind = kind.name(), total, "{}", kind.description());
        }
    }

    /// Returns the count of a kind since the start.
    pub fn total(&self, kind: Loss) -> u64 {
        lock(&self.0).get(&kind).map_or(0, |counter| counter.total)
    }

    /// Returns the counts that are not zero, by the name of their kind.
    pub fn totals(&self) -> BTreeMap<String, u64> {
        let counters = lock(&self.0);
        counters.iter().map(|(kind, counter)| (kind.name().to_owned(), counter.total)).collect()
    }

    /// Returns a warning for each kind that occurred within [`WARNING_DURATION`].
    pub fn warnings(&self) -> Vec<String> {
        lock(&self.0).iter().filter_map(|(kind, counter)| counter.warning(*kind)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KIND: Loss = Loss::FindingStoreFull;

    #[tokio::test(start_paused = true)]
    async fn warning_expires_while_the_counter_stays() {
        let losses = Losses::default();
        losses.record(KIND, 0);
        assert!(losses.warnings().is_empty() && losses.totals().is_empty());
        losses.record(KIND, 2);
        losses.clone().record(KIND, 3);
        tokio::time::advance(WARNING_DURATION / 2).await;
        assert!(losses.warnings()[0].contains("5 since start, last 30 min ago"));
        tokio::time::advance(WARNING_DURATION / 2).await;
        assert_eq!((losses.warnings().len(), losses.total(KIND)), (0, 5));
    }

    #[tokio::test(start_paused = true)]
    async fn unchanged_total_does_not_renew_the_warning() {
        let losses = Losses::default();
        losses.raise_to(KIND, 4);
        tokio::time::advance(WARNING_DURATION).await;
        losses.raise_to(KIND, 4);
        losses.raise_to(KIND, 1);
        assert_eq!((losses.warnings().len(), losses.total(KIND)), (0, 4));
        losses.raise_to(KIND, 5);
        assert_eq!(losses.warnings().len(), 1);
    }
}
