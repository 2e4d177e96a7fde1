//! The state of a subscription. It is kept in a register, so that any node can continue with it.

use crate::config::SubscriptionSpec;
use datapath::recovery::registers::{Error, Registers, WaitFor};
use domain::Timestamp;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Longer than the longest interval.
const LIFETIME: Duration = Duration::from_hours(200 * 24);

/// The pause after the first failure. It doubles with each further one, up to the interval.
const FIRST_RETRY_SECS: u64 = 300;

/// The refreshes of a subscription so far.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Progress {
    /// The cause of the last attempt.
    pub trigger: Trigger,
    pub attempted: Timestamp,
    /// The attempts that have failed in a row, and the reason for the last.
    pub failures: u32,
    pub problem: Option<String>,
    /// The time of the last good download, and a description of its content.
    pub refreshed: Option<Timestamp>,
    pub summary: Option<String>,
    pub look_back: LookBackProgress,
}

/// The values whose change makes a refresh due at once.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trigger {
    /// The hash of the subscription's document.
    settings: String,
    /// The time at which an operator last asked for a refresh.
    request: Option<Timestamp>,
}

/// The searches of the archive for a list's additions.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct LookBackProgress {
    /// The time of the latest addition, and that of the latest one that has been searched for.
    pub latest: Timestamp,
    pub searched: Timestamp,
    pub not_before: Timestamp,
    /// The incomplete searches for the current additions.
    pub attempts: u32,
    pub summary: Option<String>,
    pub problem: Option<String>,
}

fn register(subscription: &str, part: &str) -> String {
    format!("subscription/{subscription}/{part}")
}

impl Progress {
    /// Returns the progress of a subscription whose document has the hash `settings`, and the
    /// current trigger.
    pub async fn load(
        registers: &Registers,
        name: &str,
        settings: &str,
    ) -> Result<(Self, Trigger), Error> {
        let progress = registers.read(&register(name, "progress")).await?.pop();
        let request = registers.read(&register(name, "request")).await?.pop();
        Ok((progress.unwrap_or_default(), Trigger { settings: settings.to_owned(), request }))
    }

    pub async fn save(&self, registers: &Registers, name: &str) -> Result<(), Error> {
        registers.write(&register(name, "progress"), self, LIFETIME, WaitFor::Majority).await
    }

    pub async fn request_refresh(
        registers: &Registers,
        name: &str,
        is_forced: bool,
    ) -> Result<(), Error> {
        let now = host::clock::wall();
        // This comes first, because the request may be served at once.
        if is_forced {
            registers.write(&register(name, "forced"), &now, LIFETIME, WaitFor::Majority).await?;
        }
        registers.write(&register(name, "request"), &now, LIFETIME, WaitFor::Majority).await
    }

    /// Returns whether `trigger` has a forced request for which no attempt has been made.
    pub async fn is_forced(
        &self,
        registers: &Registers,
        name: &str,
        trigger: &Trigger,
    ) -> Result<bool, Error> {
        if trigger.request == self.trigger.request {
            return Ok(false);
        }
        let forced: Option<Timestamp> = registers.read(&register(name, "forced")).await?.pop();
        Ok(forced.is_some() && forced == trigger.request)
    }

    pub fn next_refresh(&self, spec: &SubscriptionSpec) -> Timestamp {
        let pause = match self.failures {
            0 => spec.interval_secs,
            failures => spec.interval_secs.min(FIRST_RETRY_SECS << (failures - 1).min(16)),
        };
        self.attempted.plus_secs(pause as f64)
    }
}
