//! The company's accounts: roles, turnover, working hours and whereabouts on each day.
//!
//! Stories select their subjects by *flags* such as `sales` or `home`. A `day` counts from the Unix
//! epoch. `Rng::fork` gives the same draws for the same seed and name, so no state is kept between
//! days.

use crate::calendar::{self, WorkSchedule};
use crate::names;
use crate::scenario::Scenario;
use domain::entropy::Rng;

/// Weeks after which an employee leaves and a new one takes the seat: 26% of the staff a year.
const TENURE: i64 = 200;

/// The seats of the company. Each has one account at a time.
#[derive(Debug)]
pub(super) struct Staff {
    pub seed: u64,
    pub size: usize,
    first_week: i64,
}

/// A span of time, in hours since midnight.
#[derive(Clone, Copy)]
pub(super) struct Hours {
    pub from: f64,
    pub to: f64,
}

impl Hours {
    pub(super) const WHOLE_DAY: Self = Self { from: 0.0, to: 24.0 };
}

/// An account, or the company itself, on one day.
pub(super) struct Subject {
    /// Variables for the stories. A flag is empty if it does not apply.
    pub variables: Vec<(&'static str, String)>,
    /// The first and last hour of work, in UTC.
    pub work: Option<Hours>,
    /// The first and last hour of any activity, in UTC.
    pub awake: Option<Hours>,
}

impl Subject {
    /// Returns whether all of `flags` apply.
    pub(super) fn matches(&self, flags: &[&str]) -> bool {
        flags.iter().all(|flag| {
            self.variables.iter().any(|(name, value)| name == flag && !value.is_empty())
        })
    }
}

/// Returns the week since the Unix epoch and the day in it, with 0 for Monday.
fn week_and_weekday(day: i64) -> (i64, i64) {
    // Day 0 was a Thursday, three days after the start of its week.
    ((day + 3).div_euclid(7), (day + 3).rem_euclid(7))
}

impl Staff {
    pub(super) fn new(scenario: &Scenario) -> Self {
        let (first_week, _) = week_and_weekday(calendar::day(scenario.start));
        Self { seed: scenario.seed, size: scenario.users, first_week }
    }

    /// Returns the account name in `seat` on `day`.
    pub(super) fn name(&self, seat: usize, day: i64) -> String {
        // Each seat starts at a random point of its tenure, so that departures are spread out.
        let offset = 1 + Rng::fork(self.seed, &format!("tenure {seat}")).below(TENURE as usize);
        let (week, _) = week_and_weekday(day);
        let weeks = week - self.first_week + offset as i64;
        names::user(seat + self.size * (weeks / TENURE) as usize).to_string()
    }

    /// Returns the account in `seat`, or the company, on `day`.
    pub(super) fn subject(&self, seat: Option<usize>, day: i64) -> Subject {
        let Some(seat) = seat else {
            // `per-100` selects the company for stories whose frequency is per 100 accounts.
            let variables = ["company", "per-100"].map(|flag| (flag, "yes".to_owned())).into();
            return Subject { variables, work: None, awake: Some(Hours::WHOLE_DAY) };
        };

        let user = self.name(seat, day);
        // Seats change hands on Mondays, so this differs from `user` from a leaver's last Friday.
        let successor = self.name(seat, day + 3);
        let (week, weekday) = week_and_weekday(day);
        let is_sales = matches!(seat % 10, 4 | 5);
        let place = self.place(&user, is_sales, day);

        // The seat's number fixes its roles, so that each role has a steady share of the staff.
        let flags = [
            ("person", true),
            ("it", seat.is_multiple_of(40)),
            ("ops", seat % 30 == 1),
            ("dev", matches!(seat % 10, 1..=3)),
            ("sales", is_sales),
            ("expat", seat % 25 == 12),
            ("joiner", weekday == 0 && self.name(seat, day - 1) != user),
            ("leaver", weekday == 4 && successor != user),
        ];
        let places = ["office", "home", "near", "west", "east"].map(|name| (name, name == place));
        let flag = |(name, on)| (name, if on { "yes" } else { "" }.to_owned());
        let mut variables: Vec<_> = flags.into_iter().chain(places).map(flag).collect();

        // A leaver's account is disabled on Friday afternoon.
        let last_hour = if successor == user { f64::MAX } else { 16.0 };
        let is_absent = place == "flight" || (successor != user && weekday > 4);
        let hours = WorkSchedule::random(&mut Rng::fork(self.seed, &user)).hours(day);
        variables.extend([("user", user), ("successor", successor), ("week", week.to_string())]);

        // The hours to add to a traveller's local time to get UTC.
        let shift = match place {
            "west" => 5.0,
            "east" => -8.0,
            _ => 0.0,
        };
        let in_utc = |from: f64, to: f64| {
            (!is_absent).then_some(Hours { from: from + shift, to: last_hour.min(to + shift) })
        };
        let work = hours.and_then(|(from, to)| in_utc(from, to));
        Subject { variables, work, awake: in_utc(6.5, 23.0) }
    }

    /// Returns the whereabouts of `user` on `day`. A trip overseas has a day of flight at each end.
    fn place(&self, user: &str, is_sales: bool, day: i64) -> &'static str {
        let (week, weekday) = week_and_weekday(day);
        let mut trip = Rng::fork(self.seed, &format!("trip {user} {week}"));
        if trip.chance(if is_sales { 0.15 } else { 0.03 }) {
            let first = trip.below(4) as i64;
            // Three in eight trips go overseas from Monday to Friday. The others last three days.
            match (trip.below(8), weekday) {
                (0..=2, 0 | 4) => return "flight",
                (0 | 1, 1..=3) => return "west",
                (2, 1..=3) => return "east",
                (3.., _) if (first..first + 3).contains(&weekday) => return "near",
                _ => {}
            }
        }

        // The range exceeds 0 to 1, so that some users never commute and some always do.
        let office_share = Rng::fork(self.seed, &format!("office {user}")).range(-0.1, 1.1);
        let commutes = Rng::fork(self.seed, &format!("office {user} {day}")).chance(office_share);
        if commutes && !calendar::is_weekend(day) { "office" } else { "home" }
    }
}
