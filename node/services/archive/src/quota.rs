//! A tenant's quota for searches.

use std::collections::VecDeque;
use std::time::Duration;

const HOUR: Duration = Duration::from_secs(3_600);

/// Counts the searches that start at this node.
#[derive(Default)]
pub(crate) struct SearchCounter {
    pub total: u64,
    /// The start times within the last hour, if there is a quota.
    recent: VecDeque<Duration>,
}

impl SearchCounter {
    /// Counts a search, unless it would exceed the quota.
    pub fn admit(&mut self, per_hour: Option<u64>, now: Duration) -> Result<(), String> {
        while self.recent.pop_front_if(|start| *start + HOUR <= now).is_some() {}
        if let Some(limit) = per_hour {
            if self.recent.len() as u64 >= limit {
                return Err(format!(
                    "the tenant has used its quota of {limit} searches per hour; retry later, or \
                     ask the provider for more"
                ));
            }
            self.recent.push_back(now);
        }
        self.total += 1;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn search_counts_for_one_hour() {
        let mut counter = SearchCounter::default();
        let admitted = [0, 10, 20, 3_600, 3_605]
            .map(|at| counter.admit(Some(2), Duration::from_secs(at)).is_ok());
        assert_eq!((admitted, counter.total), ([true, true, false, true, false], 3));
    }
}
