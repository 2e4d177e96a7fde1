//! Serves the senders with a high priority first, without starving the others.
//!
//! A cluster flag lists those senders. Under overload, a request waits for *permits* at the node
//! that received it, and then in the *queue* of its site's owner. High-priority requests have
//! reserved permits, and overtake a bounded number of times in the queue. Nothing is discarded.

use crate::limits::{MAX_OVERTAKES, RESERVED_PERMITS};
use cluster::topology::ClusterView;
use coordination::control_log::HIGH_PRIORITY_FLAG;
use tokio::sync::{AcquireError, Semaphore, SemaphorePermit, mpsc};

/// The parts before the colon in the names of senders.
const SENDER_KINDS: [&str; 8] =
    ["http", "syslog", "netflow", "nats", "kafka", "s3", "send", "logs"];

/// The priority of a sender's requests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Priority {
    #[default]
    Normal,
    High,
}

/// An invalid list of senders.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(
        "{pattern:?} is not a sender: use KIND:NAME, which may end in *, where KIND is one of {}",
        SENDER_KINDS.join(", ")
    )]
    Pattern { pattern: String },
}

impl Priority {
    pub(crate) fn of_sender(sender: &str, view: &dyn ClusterView) -> Self {
        let is_high = view.flag(HIGH_PRIORITY_FLAG).is_some_and(|list| is_listed(&list, sender));
        if is_high { Self::High } else { Self::Normal }
    }
}

fn patterns(list: &str) -> impl Iterator<Item = &str> {
    list.split(',').map(str::trim)
}

fn is_listed(list: &str, sender: &str) -> bool {
    patterns(list).any(|pattern| match pattern.strip_suffix('*') {
        Some(prefix) => sender.starts_with(prefix),
        None => sender == pattern,
    })
}

/// Checks that each pattern of a comma-separated list can match a sender.
pub fn check_senders(list: &str) -> Result<(), Error> {
    for pattern in patterns(list) {
        let is_valid = pattern.split_once(':').is_some_and(|(kind, name)| {
            let literal = name.strip_suffix('*').unwrap_or(name);
            SENDER_KINDS.contains(&kind) && !name.is_empty() && !literal.contains('*')
        });
        if !is_valid {
            return Err(Error::Pattern { pattern: pattern.to_owned() });
        }
    }
    Ok(())
}

/// Limits concurrent requests. All get the shared permits in order of arrival, and those with a
/// high priority may take a reserved one instead of waiting.
pub struct Permits {
    shared: Semaphore,
    reserved: Semaphore,
    total: usize,
}

impl Permits {
    pub(crate) fn new(shared: usize) -> Self {
        Self {
            shared: Semaphore::new(shared),
            reserved: Semaphore::new(RESERVED_PERMITS),
            total: shared + RESERVED_PERMITS,
        }
    }

    pub(crate) async fn acquire(
        &self,
        priority: Priority,
    ) -> Result<SemaphorePermit<'_>, AcquireError> {
        tokio::select! {
            biased;
            permit = self.shared.acquire() => permit,
            permit = self.reserved.acquire(), if priority == Priority::High => permit,
        }
    }

    pub(crate) fn in_use(&self) -> usize {
        self.total - self.shared.available_permits() - self.reserved.available_permits()
    }
}

/// Merges the queues of both priorities.
pub(crate) struct PriorityReceiver<T> {
    high: mpsc::Receiver<T>,
    normal: mpsc::Receiver<T>,
    /// The high-priority items that were taken since the last normal one.
    overtakes: usize,
}

impl<T> PriorityReceiver<T> {
    pub const fn new(high: mpsc::Receiver<T>, normal: mpsc::Receiver<T>) -> Self {
        Self { high, normal, overtakes: 0 }
    }

    /// Returns the next item, or `None` once all senders are gone. Cancelling it loses no item.
    pub async fn recv(&mut self) -> Option<T> {
        let may_overtake = self.overtakes < MAX_OVERTAKES || self.normal.is_empty();
        tokio::select! {
            biased;
            Some(item) = self.high.recv(), if may_overtake => {
                self.overtakes = self.overtakes.saturating_add(1);
                Some(item)
            }
            Some(item) = self.normal.recv() => {
                self.overtakes = 0;
                Some(item)
            }
            else => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt as _;

    #[tokio::test]
    async fn high_priority_flood_leaves_every_fifth_turn_to_the_others() {
        let queue = |items: &str| {
            let (sender, receiver) = mpsc::channel(items.len());
            for item in items.chars() {
                sender.try_send(item).unwrap();
            }
            receiver
        };
        let mut receiver = PriorityReceiver::new(queue("ABCDEFGHIJKLMN"), queue("12"));

        let mut order = String::new();
        while let Some(item) = receiver.recv().await {
            order.push(item);
        }
        assert_eq!(order, "ABCD1EFGH2IJKLMN");
    }

    #[tokio::test]
    async fn only_high_priority_gets_a_permit_when_the_shared_ones_are_taken() {
        let permits = Permits::new(1);
        let _taken = permits.acquire(Priority::Normal).await;
        assert!(permits.acquire(Priority::Normal).now_or_never().is_none());

        let _reserved = permits.acquire(Priority::High).now_or_never().unwrap();
        assert_eq!(permits.in_use(), 2);
    }

    #[test]
    fn senders_match_by_name_or_prefix() {
        let list = "http:edr, syslog:*";
        check_senders(list).unwrap();
        assert!(is_listed(list, "http:edr") && is_listed(list, "syslog:0.0.0.0:514"));
        assert!(!is_listed(list, "http:edr2"));
        for invalid in ["", "edr", "http:", "host:dc1", "http:*-edr", "http:edr,"] {
            assert!(check_senders(invalid).is_err(), "{invalid}");
        }
    }
}
