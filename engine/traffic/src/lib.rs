//! Synthetic network, authentication and host logs of a fictional office, with labelled attacks.
//!
//! A [`Scenario`] describes the simulation, [`Traffic`] yields its records in event-time order, and
//! [`writers`] format them as Zeek, Suricata, syslog, CSV, Windows and auditd logs.
//! [`throughput()`] generates bare connections in bulk for benchmarks, and [`corruption`] damages
//! logs for parser tests. [`services`] generates ordinary days of cloud, identity and web logs. All
//! output is a function of the seed.
//!
//! The crate opens no files, reads no clocks and produces no packets. Except in the web server's
//! access log, it deliberately omits internet background noise such as unlabelled scans, so that
//! every unlabelled record is benign.
//!
//! A *campaign* is one simulated attack, and its *label* is the ground truth against which
//! detection is scored. A *behaviour* is one source of activity, such as a user's browsing or a
//! campaign. Its `wake` emits the records of one step, and returns the time of the next, or `None`
//! when it has finished. In this crate, a *story* is a script of simulated activity, and a *site*
//! is an external host name.

mod attacks;
mod benign;
mod calendar;
mod client;
mod conn;
pub mod corruption;
mod distributions;
mod hosts;
mod label;
mod leases;
mod login;
pub mod month;
mod names;
mod net;
pub mod record;
mod renumber;
mod scenario;
pub mod services;
pub mod throughput;
mod world;
pub mod writers;

#[cfg(test)]
mod tests;

pub use label::{Label, MAX_TARGETS};
pub use record::{CampaignId, RecordBody, TrafficRecord};
pub use scenario::campaign::{Campaign, CampaignKind, KINDS, ScanShape, TunnelRecord};
pub use scenario::{
    Error, MAX_CAMPAIGNS, MAX_DURATION, MAX_HOSTS, MAX_RATE, MAX_USERS, MIN_HOSTS, Scenario,
};
pub use throughput::throughput;

use domain::entity::Entity;
use domain::{Host, Timestamp};
use net::Network;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::fmt;

/// A source of activity that is woken at times of its own choosing.
trait Behaviour: Send {
    /// Emits the activity at `now` and returns the next wake time, or `None` when finished. Only a
    /// preceding DNS lookup may be dated before `now`; see [`SLACK`].
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp>;
}

/// A behaviour with its first wake time.
type Planned = (Timestamp, Box<dyn Behaviour>);

/// Maximum number of seconds by which a record may precede the wake-up that produced it.
const SLACK: f64 = 2.0;

/// An iterator over the records of a scenario, in event-time order.
pub struct Traffic {
    net: Network,
    behaviours: Vec<Box<dyn Behaviour>>,
    /// The next wake time of each behaviour with its index, earliest first.
    agenda: BinaryHeap<Reverse<(Timestamp, u32)>>,
    labels: Vec<Label>,
    /// The actors of each campaign, by their original addresses.
    actors: Vec<Vec<Entity>>,
    /// The DHCP leases, which map a machine's original address to its address at a given time.
    leases: leases::Leases,
    start: Timestamp,
    end: Timestamp,
}

impl Traffic {
    /// Creates the generator for `scenario`, or fails if it is invalid.
    pub fn new(scenario: &Scenario) -> Result<Self, Error> {
        scenario.validate()?;
        let world = world::World::new(scenario);
        let mut planned = benign::all(scenario, &world);
        if scenario.host_logs {
            planned.extend(hosts::benign(scenario, &world));
        }

        let mut labels = Vec::new();
        for (index, campaign) in scenario.campaigns.iter().enumerate() {
            let (attack, label) = attacks::plan(scenario, index, campaign, &world);
            planned.push((attack.start, Box::new(attack)));
            labels.push(label);
        }

        let agenda = planned.iter().zip(0..).map(|((first, _), i)| Reverse((*first, i))).collect();
        let behaviours = planned.into_iter().map(|(_, behaviour)| behaviour).collect();
        let actors = labels.iter().map(|label| label.actors.clone()).collect();
        let leases = leases::Leases::new(scenario, &world);
        Ok(Self {
            net: Network::new(world),
            behaviours,
            agenda,
            labels,
            actors,
            leases,
            start: scenario.start,
            end: scenario.end(),
        })
    }

    /// Returns the campaign labels. They cover the records yielded so far, and are complete after
    /// the last one.
    pub fn labels(&self) -> &[Label] {
        &self.labels
    }

    /// Counts a record of a campaign. Its actors are listed under every address that they had.
    fn label(&mut self, campaign: usize, record: &TrafficRecord) {
        let label = &mut self.labels[campaign];
        let current = self.actors[campaign].iter().map(|actor| match actor {
            Entity::Host(Host::Ip(ip)) => {
                Entity::Host(Host::Ip(self.leases.address(*ip, record.time)))
            }
            other => other.clone(),
        });

        // The first record replaces the planned addresses, whose leases may have changed by then.
        if label.records == 0 {
            label.actors = current.collect();
        } else {
            let moved = current.zip(&self.actors[campaign]).filter(|(now, first)| now != *first);
            let new: Vec<_> =
                moved.map(|(now, _)| now).filter(|now| !label.actors.contains(now)).collect();
            label.actors.extend(new);
        }
        label.count(record);
    }

    /// Wakes due behaviours until none can emit a record before the earliest pending one.
    fn settle(&mut self) {
        while let Some(&Reverse((due, index))) = self.agenda.peek() {
            let settled =
                self.net.pending.next_time().is_some_and(|time| time.plus_secs(SLACK) <= due);
            if settled || due >= self.end.plus_secs(SLACK) {
                return;
            }

            self.agenda.pop();
            // Always advance time, even if a behaviour asks to be woken immediately.
            let soonest = Timestamp::from_micros(due.micros() + 1);
            if let Some(next) = self.behaviours[index as usize].wake(due, &mut self.net) {
                self.agenda.push(Reverse((next.max(soonest), index)));
            }
        }
    }
}

impl Iterator for Traffic {
    type Item = TrafficRecord;

    fn next(&mut self) -> Option<TrafficRecord> {
        loop {
            self.settle();
            let mut record = self.net.pending.pop()?;
            if record.time >= self.end {
                // All remaining records are later still.
                return None;
            }
            if record.time < self.start {
                continue;
            }

            self.leases.translate(&mut record);
            if let Some(CampaignId(campaign)) = record.campaign {
                self.label(campaign.into(), &record);
            }
            return Some(record);
        }
    }
}

impl fmt::Debug for Traffic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Traffic")
            .field("behaviours", &self.behaviours.len())
            .field("labels", &self.labels)
            .finish_non_exhaustive()
    }
}
