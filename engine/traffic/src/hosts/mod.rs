//! Host logs: Windows event logs and Linux audit logs.
//!
//! Host activity is scripted in text files as *stories*, which [`story`] parses and [`runner`]
//! executes on a machine. `windows` and `linux` turn each step into log records. This module
//! schedules the stories.
//!
//! An account's `number` is its UID or RID, and `login` the UID that logged in, which survives
//! `sudo`. `logon` is its session ID, or 0 for a Linux daemon.

mod activity;
mod linux;
mod logons;
mod placeholders;
mod programs;
mod runner;
pub(crate) mod story;
#[cfg(test)]
mod tests;
mod windows;

use super::calendar::{at, day, hour_of_day, is_weekend};
use super::net::Network;
use super::record::CampaignId;
use super::scenario::Scenario;
use super::world::{Machine, Person, Role, World};
use super::{Behaviour, Planned};
use domain::Timestamp;
use domain::entropy::{Rng, mix64};
pub(super) use runner::fqdn;
use runner::{StoryRunner, hash};
use std::collections::BTreeMap;
use story::{Story, StorySchedule};

/// Office hours, used for machines that have no assigned user.
const OFFICE_HOURS: std::ops::Range<f64> = 8.5..17.5;

/// Runs one story repeatedly on one machine.
struct RecurringStory {
    story: &'static Story,
    seed: u64,
    rng: Rng,
    host: usize,
    person: Option<usize>,
}

/// Returns a number in `[0, 1)` that depends only on the seed, `name` and `salt`.
fn stable_unit(seed: u64, name: &str, salt: u64) -> f64 {
    Rng::new(mix64(seed ^ hash(name)) ^ mix64(salt)).unit()
}

/// Returns whether all of a story's selectors match this machine and user.
fn matches_selectors(selectors: &[&str], machine: &Machine, person: Option<&Person>) -> bool {
    let has_logs = !matches!(machine.role, Role::Printer | Role::Camera);
    has_logs
        && machine.linux == selectors.contains(&"linux")
        && selectors.iter().all(|word| match *word {
            "linux" | "windows" => true,
            "desk" => machine.role == Role::Desk,
            "server" => machine.is_server(),
            "directory" => machine.role == Role::Directory,
            "files" => machine.role == Role::Files,
            "web" => matches!(machine.role, Role::Web | Role::App),
            "database" => machine.role == Role::Database,
            "backup" => machine.role == Role::Backup,
            "monitor" => machine.role == Role::Monitor,
            "build" => machine.role == Role::Build,
            "jump" => machine.role == Role::Admin,
            "person" => person.is_some(),
            "developer" => person.is_some_and(|person| person.developer),
            "office" => person.is_some_and(|person| !person.developer && !person.admin),
            "admin" => person.is_some_and(|person| person.admin),
            _ => false,
        })
}

/// Returns all benign stories with their first run times.
pub(super) fn benign(scenario: &Scenario, world: &World) -> Vec<Planned> {
    let seed = scenario.seed;
    let mut owners = BTreeMap::new();
    for (i, person) in world.people.iter().enumerate() {
        owners.entry(person.desk).or_insert(i);
    }

    let mut planned: Vec<Planned> = Vec::new();
    for story in story::all() {
        // `common` is the fraction of organizations that have a story, and `share` the fraction of
        // their machines.
        if story.schedule == StorySchedule::Campaign
            || stable_unit(seed, story.name, 0) >= story.common
        {
            continue;
        }

        for (host, machine) in world.machines.iter().enumerate() {
            let person = owners.get(&host).copied();
            let user = person.map(|index| &world.people[index]);
            let is_in_share = stable_unit(seed, story.name, 1 + host as u64) < story.share;
            if !is_in_share || !matches_selectors(&story.selectors, machine, user) {
                continue;
            }

            let rng = Rng::fork(seed ^ ((host as u64) << 20), story.name);
            let mut recurring = RecurringStory { story, seed, rng, host, person };
            let first = recurring.first(scenario.start, world);
            planned.push((first, Box::new(recurring)));
        }
    }
    planned
}

impl RecurringStory {
    fn first(&mut self, start: Timestamp, world: &World) -> Timestamp {
        match self.story.schedule {
            StorySchedule::Every(gap) => start.plus_secs(self.rng.range(0.0, gap)),
            _ => self.next(start, world),
        }
    }

    /// Samples the next run after `now`. Boots and waves are searched only 15 and 60 days ahead. If
    /// there is none, the story is due at 08:00 on the day after that span.
    fn next(&mut self, now: Timestamp, world: &World) -> Timestamp {
        let later = |days: i64, hour: f64| at(day(now) + days, hour);
        match self.story.schedule {
            StorySchedule::Work(times) => self.next_at_work(now, times, world),
            StorySchedule::Day(times) => self.next_in_office_hours(now, times),
            StorySchedule::Any(times) => now.plus_secs(self.rng.exponential(86_400.0 / times)),
            StorySchedule::Every(gap) => now.plus_secs(gap * self.rng.range(0.97, 1.03)),
            StorySchedule::Daily(hour) => {
                let days = i64::from(hour_of_day(now) >= hour);
                later(days, hour + self.rng.range(0.0, 0.5))
            }
            StorySchedule::Boot | StorySchedule::Logon => {
                // A machine boots 90 seconds before its user starts work. The logon is just after.
                let lead = if self.story.schedule == StorySchedule::Boot { -90.0 } else { 5.0 };
                let starts = (0..15).filter_map(|days| self.boot_time(day(now) + days, world));
                let mut starts = starts.map(|time| time.plus_secs(lead));
                starts.find(|time| *time > now).unwrap_or_else(|| later(15, 8.0))
            }
            StorySchedule::Wave(share) => (0..60)
                .filter_map(|days| self.wave(day(now) + days, share))
                .find(|time| *time > now)
                .unwrap_or_else(|| later(60, 8.0)),
            // In effect never: only a campaign runs such a story.
            StorySchedule::Campaign => later(10_000, 0.0),
        }
    }

    /// Samples the next of `times` runs per working day of the machine's user.
    fn next_at_work(&mut self, now: Timestamp, times: f64, world: &World) -> Timestamp {
        let then = now.plus_secs(self.rng.exponential(8.0 * 3_600.0 / times));
        let Some(person) = self.person else { return then };
        let schedule = &world.people[person].schedule;
        if schedule.is_active(then) {
            return then;
        }

        let back = schedule.next_active(then);
        back.plus_secs(120.0 + self.rng.exponential(4.0 * 3_600.0 / times))
    }

    /// Samples the next of `times` runs per day within [`OFFICE_HOURS`].
    fn next_in_office_hours(&mut self, now: Timestamp, times: f64) -> Timestamp {
        let then = now.plus_secs(self.rng.exponential(9.0 * 3_600.0 / times));
        if !is_weekend(day(then)) && OFFICE_HOURS.contains(&hour_of_day(then)) {
            return then;
        }

        // Sample the earliest of that many runs on the next working day.
        let first = 1.0 - (1.0 - self.rng.unit()).powf(1.0 / times.max(1.0));
        let hour = OFFICE_HOURS.start + first * (OFFICE_HOURS.end - OFFICE_HOURS.start);
        let working_days = (day(then)..day(then) + 4).filter(|date| !is_weekend(*date));
        working_days.map(|date| at(date, hour)).find(|time| *time > then).unwrap_or(then)
    }

    /// Returns the time at which the machine boots on `day`, if it does.
    fn boot_time(&self, day: i64, world: &World) -> Option<Timestamp> {
        if let Some(person) = self.person {
            let (arrival, _) = world.people[person].schedule.hours(day)?;
            return Some(at(day, arrival));
        }

        // Servers occasionally reboot after updates, staggered between 03:00 and 03:36.
        let reboots = stable_unit(self.seed ^ day as u64, "restart", self.host as u64) < 0.03;
        reboots.then(|| at(day, 3.0 + self.host as f64 % 7.0 / 10.0))
    }

    /// Returns the time at which a fleet-wide wave on `day` reaches this machine, if there is one.
    /// A wave runs a story on all of its machines within one hour, as a software rollout does.
    fn wave(&self, day: i64, probability: f64) -> Option<Timestamp> {
        let mut shared_rng = Rng::fork(self.seed ^ mix64(day as u64), self.story.name);
        let comes = !is_weekend(day) && shared_rng.chance(probability);
        let hour = shared_rng.range(9.0, 16.0);
        let own = stable_unit(self.seed ^ day as u64, self.story.name, self.host as u64);
        comes.then(|| at(day, hour + own))
    }

    /// Returns whether the machine is on. Two in three workstations are off at night.
    fn is_on(&self, now: Timestamp, world: &World) -> bool {
        let machine = &world.machines[self.host];
        let Some(person) = self.person.filter(|_| machine.role == Role::Desk) else { return true };
        if mix64(self.seed ^ (self.host as u64) << 8).is_multiple_of(3) {
            return true;
        }

        let hours = world.people[person].schedule.hours(day(now));
        let hour = hour_of_day(now);
        hours.is_some_and(|(from, to)| hour > from - 0.05 && hour < to + 0.2)
    }
}

impl Behaviour for RecurringStory {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        if self.is_on(now, &net.world) {
            // All machines install the same release on one day.
            let mut shared_rng = Rng::fork(self.seed ^ mix64(day(now) as u64), self.story.name);
            let major = shared_rng.below(20);
            let minor = shared_rng.below(12);
            let patch = shared_rng.below(900);

            let host = net.world.machines[self.host].clone();
            let mut runner =
                StoryRunner::new(net, &mut self.rng, self.seed, host, self.person, now);
            runner.variables.insert("release".into(), format!("{}.{minor}.{patch}", 1 + major));
            runner.run(&self.story.lines, None);
        }
        Some(self.next(now, &net.world))
    }
}

/// A story that a campaign runs once.
pub(super) struct AttackStory {
    pub story: &'static str,
    pub seed: u64,
    pub rng: Rng,
    pub host: Machine,
    pub person: Option<usize>,
    pub campaign: CampaignId,
    pub end: Timestamp,
    /// The attacker's server name.
    pub c2_host: String,
}

impl Behaviour for AttackStory {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let story = story::all().iter().find(|story| story.name == self.story)?;
        let host = self.host.clone();
        let mut runner = StoryRunner::new(net, &mut self.rng, self.seed, host, self.person, now);
        runner.end = self.end;
        runner.campaign = Some(self.campaign);
        runner.variables.insert("evil".into(), self.c2_host.clone());
        runner.run(&story.lines, None);
        None
    }
}
