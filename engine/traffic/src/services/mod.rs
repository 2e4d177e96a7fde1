//! Ordinary days in a company's cloud, identity and web logs.
//!
//! The activity and the vendors' record layouts are text files in `stories`, whose steps are
//! described in `runner`. `staff` decides when and where each account works. These logs contain no
//! campaigns, and share only the account names with the network and host logs.
//!
//! A *seat* is a position in the company, held by one account at a time. The generator plans each
//! day's runs of the stories, executes them in time order, and holds their records back until no
//! earlier one can appear. A *subject* is the account or company that a story runs for, with its
//! hours on that day, and a story's *selectors* say which subjects it applies to.

mod placeholders;
mod runner;
mod staff;
#[cfg(test)]
mod tests;

use crate::calendar::{self, at};
use crate::hosts::story::{self, Story, StorySchedule};
use crate::scenario::{Error, Scenario};
use domain::Timestamp;
use domain::entropy::Rng;
use runner::Runner;
use staff::{Hours, Staff, Subject};
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// The format name and the file name of each log.
pub const LOGS: [(&str, &str); 10] = [
    ("cloudtrail", "cloudtrail.json"),
    ("gcp", "gcp-audit.json"),
    ("kubernetes", "kubernetes-audit.json"),
    ("github", "github-audit.json"),
    ("entra-signin", "entra-signin.json"),
    ("entra-audit", "entra-audit.json"),
    ("m365", "m365.json"),
    ("okta", "okta.json"),
    ("workspace", "workspace.json"),
    ("nginx", "nginx-access.log"),
];

const FILES: [&str; 8] = [
    include_str!("stories/company.stories"),
    include_str!("stories/identity.stories"),
    include_str!("stories/office.stories"),
    include_str!("stories/aws.stories"),
    include_str!("stories/google.stories"),
    include_str!("stories/kubernetes.stories"),
    include_str!("stories/github.stories"),
    include_str!("stories/web.stories"),
];

/// Seconds before the start of the scenario from which stories run, because they may last into it.
const LEAD: f64 = 7_200.0;

/// The earliest hour of a day's stories. It is negative because of travellers in the east.
const EARLIEST_HOUR: f64 = -12.0;

/// One line of a cloud, identity or web log.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ServiceRecord {
    pub time: Timestamp,
    /// The format name, as in [`LOGS`].
    pub log: &'static str,
    pub line: String,
}

/// A planned run of a story.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Run {
    time: Timestamp,
    story: usize,
    /// The position in the company of the account that acts, if any.
    seat: Option<usize>,
    day: i64,
    seed: u64,
}

/// An iterator over the records of all [`LOGS`], in event-time order.
#[derive(Debug)]
pub struct ServiceTraffic {
    stories: Vec<Story>,
    staff: Staff,
    /// The first day that is not planned yet.
    day: i64,
    agenda: BinaryHeap<Reverse<Run>>,
    pending: BinaryHeap<Reverse<ServiceRecord>>,
    start: Timestamp,
    end: Timestamp,
}

impl ServiceTraffic {
    /// Creates the generator for the seed, time span and users of `scenario`, or fails if the
    /// scenario is invalid.
    pub fn new(scenario: &Scenario) -> Result<Self, Error> {
        scenario.validate()?;
        Ok(Self {
            // Invalid lines are skipped. A test checks that there are none.
            stories: FILES.iter().flat_map(|text| story::parse(text, &mut Vec::new())).collect(),
            staff: Staff::new(scenario),
            day: calendar::day(scenario.start) - 1,
            agenda: BinaryHeap::new(),
            pending: BinaryHeap::new(),
            start: scenario.start,
            end: scenario.end(),
        })
    }

    /// Adds one day's runs for the account in `seat`, or for the company.
    fn plan(&mut self, seat: Option<usize>, day: i64) {
        let seed = self.staff.seed;
        let subject = self.staff.subject(seat, day);
        for (index, story) in self.stories.iter().enumerate() {
            // A story without a frequency is parsed as `Campaign`. Here, that is a routine that
            // other stories call.
            if story.schedule == StorySchedule::Campaign || !subject.matches(&story.selectors) {
                continue;
            }
            // Only a share of the seats has each story. The key omits the day, so that they are the
            // same seats on all days.
            let key = format!("{} {seat:?}", story.name);
            if !Rng::fork(seed, &key).chance(story.share) {
                continue;
            }

            // The frequency of a `per-100` story is given per 100 accounts.
            let is_scaled = story.selectors.contains(&"per-100");
            let scale = if is_scaled { self.staff.size as f64 / 100.0 } else { 1.0 };
            let mut rng = Rng::fork(seed, &format!("{key} {day}"));
            for hour in start_hours(story.schedule, scale, &subject, day, &mut rng) {
                let time = at(day, hour);
                let seed = rng.next_u64();
                if time >= self.start.plus_secs(-LEAD) {
                    self.agenda.push(Reverse(Run { time, story: index, seat, day, seed }));
                }
            }
        }
    }
}

/// Returns the hours of `day` at which a story starts. `scale` multiplies random rates.
fn start_hours(
    schedule: StorySchedule,
    scale: f64,
    subject: &Subject,
    day: i64,
    rng: &mut Rng,
) -> Vec<f64> {
    let mut poisson = |Hours { from, to }, per_hour: f64| -> Vec<f64> {
        let next = |hour: &f64| Some(hour + rng.exponential(1.0 / (per_hour * scale)));
        std::iter::successors(Some(from), next).skip(1).take_while(|hour| *hour < to).collect()
    };

    match (schedule, subject.work, subject.awake) {
        // A working day has about 8.5 hours.
        (StorySchedule::Work(times), Some(work), _) => poisson(work, times / 8.5),
        (StorySchedule::Any(times), _, Some(awake)) => {
            poisson(awake, times / (awake.to - awake.from))
        }
        (StorySchedule::Day(times), ..) => {
            // Sample at the peak rate, then thin by the activity level. That level adds up to 9.25
            // hours over a weekday, so `times` runs remain on average.
            let mut hours = poisson(Hours::WHOLE_DAY, times / 9.25);
            hours.retain(|hour| rng.chance(calendar::activity_level(at(day, *hour))));
            hours
        }
        (StorySchedule::Every(secs), ..) => {
            (0..(86_400.0 / secs) as u32).map(|i| f64::from(i) * secs / 3_600.0).collect()
        }
        (StorySchedule::Daily(hour), ..) => vec![hour],
        (StorySchedule::Logon, Some(work), _) => vec![work.from],
        _ => Vec::new(),
    }
}

impl Iterator for ServiceTraffic {
    type Item = ServiceRecord;

    fn next(&mut self) -> Option<ServiceRecord> {
        loop {
            // No new record can precede the next run, or the next day that is yet to be planned.
            let unplanned = at(self.day, EARLIEST_HOUR);
            let due = self.agenda.peek().map_or(unplanned, |Reverse(run)| run.time.min(unplanned));
            let settled_until = due.min(self.end);

            if self.pending.peek().is_some_and(|Reverse(record)| record.time < settled_until) {
                let Reverse(record) = self.pending.pop()?;
                if record.time >= self.start {
                    return Some(record);
                }
            } else if due >= self.end {
                return None;
            } else if due == unplanned {
                for seat in (0..self.staff.size).map(Some).chain([None]) {
                    self.plan(seat, self.day);
                }
                self.day += 1;
            } else {
                let Reverse(run) = self.agenda.pop()?;
                let runner = Runner::new(&self.stories, &self.staff, run.day, run.time, run.seed);
                let records = runner.run(&self.stories[run.story], run.seat);
                self.pending.extend(records.into_iter().map(Reverse));
            }
        }
    }
}
