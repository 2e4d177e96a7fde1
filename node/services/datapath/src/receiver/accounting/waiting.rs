//! The sites whose events this node has received, and has not got verdicts for.

use crate::protocol::message::DataResponse;
use coordination::stall::STALL_TIME;
use domain::lock;
use host::clock::{Clock as _, SystemClock};
use smart_default::SmartDefault;
use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

/// The time without an attempt after which a site's senders have given up. It exceeds the usual
/// backoff of log shippers.
const MAX_RETRY_PAUSE: Duration = Duration::from_secs(60);

/// The attempts to deliver a site's events since the last that succeeded.
struct Attempts {
    first: Duration,
    last: Duration,
    /// The times of the first and the last attempt that found no owner.
    refusals: Option<(Duration, Duration)>,
}

/// The unsuccessful attempts of each site, by workload.
#[derive(SmartDefault)]
pub struct WaitingInput {
    #[default(SystemClock::start())]
    clock: SystemClock,
    sites: Mutex<BTreeMap<u32, Attempts>>,
}

impl WaitingInput {
    /// Returns the sites whose senders still try.
    fn current(&self, now: Duration) -> MutexGuard<'_, BTreeMap<u32, Attempts>> {
        let mut sites = lock(&self.sites);
        sites.retain(|_, attempts| now < attempts.last + MAX_RETRY_PAUSE);
        sites
    }

    fn record(&self, workload: u32, is_refused: bool) {
        let now = self.clock.now();
        let mut sites = self.current(now);
        let attempts =
            sites.entry(workload).or_insert(Attempts { first: now, last: now, refusals: None });

        attempts.last = now;
        if is_refused {
            let first = attempts.refusals.map_or(now, |(first, _)| first);
            attempts.refusals = Some((first, now));
        }
    }

    /// Records that events are on their way to a site's owner.
    pub fn record_attempt(&self, workload: u32) {
        self.record(workload, false);
    }

    /// Records that a site has no owner that is reachable and accepts its events.
    pub fn record_refusal(&self, workload: u32) {
        self.record(workload, true);
    }

    pub fn record_response(&self, workload: u32, response: &DataResponse) {
        match response {
            DataResponse::Analyzed | DataResponse::Passed(_) => {
                lock(&self.sites).remove(&workload);
            }
            DataResponse::NotOwner => self.record_refusal(workload),
            _ => {}
        }
    }

    /// Returns the longest time for which a site's events have been waiting, for whatever reason.
    pub fn longest_wait(&self) -> Duration {
        let now = self.clock.now();
        let first = self.current(now).values().map(|attempts| attempts.first).min();
        first.map_or(Duration::ZERO, |first| now.saturating_sub(first))
    }

    /// Returns the sites that have refused events for [`STALL_TIME`], each with that time.
    pub fn refused_sites(&self) -> Vec<(u32, Duration)> {
        let now = self.clock.now();
        let refused = |(workload, attempts): (&u32, &Attempts)| {
            let (first, last) = attempts.refusals?;
            let is_stalled = last >= first + STALL_TIME && now < last + MAX_RETRY_PAUSE;
            is_stalled.then(|| (*workload, now.saturating_sub(first)))
        };
        self.current(now).iter().filter_map(refused).collect()
    }
}
