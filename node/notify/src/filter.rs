//! Selects the findings that a channel receives, and its active hours.

use cluster::replication::Record;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;
use threat::entity::Entity;
use threat::{Host, Severity, Text, ThreatClass, Timestamp};
use utoipa::ToSchema;

/// Hosts and networks per filter.
const HOSTS: usize = 100;

const DAY: i64 = 24 * 60;

/// The weekday names, starting with that of the Unix epoch.
const DAYS: [&str; 7] = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"];

/// Selects findings. All given conditions must match.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Filter {
    /// Minimum severity. Channels that people read default to `medium`.
    #[schema(value_type = Option<String>, example = "high")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub severity: Option<Severity>,
    /// Finding classes to include. Empty means all.
    #[schema(value_type = Vec<String>)]
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub classes: BTreeSet<ThreatClass>,
    /// Hosts and accounts to include: names, `*.example.com`, addresses and networks. Empty means
    /// all.
    #[schema(value_type = Vec<String>)]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub about: Vec<Text>,
    /// Active hours. Findings from other times are delivered when these start.
    #[schema(value_type = Option<String>, example = "Mon-Fri 08:00-18:00 +01:00")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hours: Option<Hours>,
}

impl Filter {
    /// Returns whether a finding matches. `default_severity` applies if the filter sets none.
    pub fn wants(&self, record: &Record, least: Severity) -> bool {
        record.gravity() >= self.severity.unwrap_or(least)
            && (self.classes.is_empty() || self.classes.contains(&record.class))
            && (self.about.is_empty() || self.about.iter().any(|one| is(one, &record.entity)))
    }

    /// Returns whether `now` is within the active hours.
    pub fn is_on_duty(&self, now: Timestamp) -> bool {
        self.hours.is_none_or(|hours| hours.hold(now))
    }

    /// Validates the filter.
    ///
    /// # Errors
    /// Returns a description of the invalid value.
    pub fn check(&self) -> Result<(), String> {
        if self.about.len() > HOSTS {
            return Err(format!("about: at most {HOSTS} hosts and networks"));
        }
        let wrong =
            |one: &&Text| one.trim().is_empty() || (one.contains('/') && net(one).is_none());
        match self.about.iter().find(wrong) {
            Some(one) => Err(format!("about: {one:?} is no name, address or network")),
            None => Ok(()),
        }
    }
}

fn net(text: &str) -> Option<ipnet::IpNet> {
    text.parse().ok()
}

/// Returns whether `entity` matches a name, wildcard or network.
fn is(named: &str, entity: &Entity) -> bool {
    if let (Entity::Host(Host::Ip(ip)), Some(net)) = (entity, net(named)) {
        return net.contains(ip);
    }
    entity.with_text(|text| match named.strip_prefix('*') {
        Some(end) => text.to_lowercase().ends_with(&end.to_lowercase()),
        None => text.eq_ignore_ascii_case(named),
    })
}

/// Weekly active hours, at a fixed UTC offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hours {
    /// The first and last day, as indices into [`DAYS`].
    days: (usize, usize),
    /// Minutes since midnight. An end before the start is on the next day.
    from: i64,
    to: i64,
    /// The UTC offset in minutes.
    ahead: i64,
}

impl Hours {
    fn hold(self, now: Timestamp) -> bool {
        let minutes = now.secs().div_euclid(60) + self.ahead;
        let (day, minute) = (minutes.div_euclid(DAY), minutes.rem_euclid(DAY));
        let is_day = |day: i64| {
            let ((first, last), day) = (self.days, day.rem_euclid(7) as usize);
            (day + 7 - first) % 7 <= (last + 7 - first) % 7
        };
        match self.from < self.to {
            true => is_day(day) && (self.from..self.to).contains(&minute),
            false => (is_day(day) && minute >= self.from) || (is_day(day - 1) && minute < self.to),
        }
    }
}

fn minutes(text: &str) -> Option<i64> {
    let (hour, minute) = text.split_once(':')?;
    let part = |text: &str, most: i64| {
        let digits = text.len() == 2 && text.bytes().all(|b| b.is_ascii_digit());
        text.parse::<i64>().ok().filter(|n| digits && *n <= most)
    };
    let minutes = part(hour, 24)? * 60 + part(minute, 59)?;
    (minutes <= DAY).then_some(minutes)
}

impl FromStr for Hours {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let read = || {
            let mut parts = text.split_whitespace();
            let (days, hours, ahead) = (parts.next()?, parts.next()?, parts.next());
            let day = |name: &str| DAYS.iter().position(|day| day.eq_ignore_ascii_case(name));
            let (first, last) = days.split_once('-').unwrap_or((days, days));
            let (from, to) = hours.split_once('-')?;
            let ahead = match ahead {
                None | Some("UTC" | "Z") => 0,
                Some(ahead) => match ahead.split_at_checked(1)? {
                    ("+", time) => minutes(time)?,
                    ("-", time) => -minutes(time)?,
                    _ => return None,
                },
            };
            let days = (day(first)?, day(last)?);
            let (from, to) = (minutes(from)?, minutes(to)?);
            (parts.next().is_none() && from != to).then_some(Self { days, from, to, ahead })
        };
        read().ok_or_else(|| {
            format!(
                "{text:?}: hours of duty are days, times and the distance from UTC, such as \
                     \"Mon-Fri 08:00-18:00 +01:00\""
            )
        })
    }
}

impl fmt::Display for Hours {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let time = |minutes: i64| format!("{:02}:{:02}", minutes / 60, minutes % 60);
        let (first, last) = self.days;
        let days = if first == last { String::new() } else { format!("-{}", DAYS[last]) };
        let (from, to) = (time(self.from), time(self.to));
        let sign = if self.ahead < 0 { '-' } else { '+' };
        write!(f, "{}{days} {from}-{to} {sign}{}", DAYS[first], time(self.ahead.abs()))
    }
}

impl Serialize for Hours {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Hours {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(D::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::record;

    #[test]
    fn hours_hold_by_the_clock_of_who_is_on_duty() {
        let at = |text: &str| indicators::time::parse(text).unwrap();
        // 2026-12-21 is a Monday.
        let office: Hours = "Mon-Fri 08:00-18:00 +01:00".parse().unwrap();
        assert_eq!(office.to_string(), "Mon-Fri 08:00-18:00 +01:00");
        for (time, on) in [
            ("2026-12-21T06:59:00Z", false),
            ("2026-12-21T07:00:00Z", true),
            ("2026-12-25T16:59:59Z", true),
            ("2026-12-25T17:00:00Z", false),
            ("2026-12-26T12:00:00Z", false),
        ] {
            assert_eq!(office.hold(at(time)), on, "{time}");
        }
        let night: Hours = "Fri-Sun 22:00-06:00".parse().unwrap();
        for (time, on) in [
            ("2026-12-21T05:00:00Z", true),
            ("2026-12-21T23:00:00Z", false),
            ("2026-12-25T05:00:00Z", false),
            ("2026-12-25T22:00:00Z", true),
        ] {
            assert_eq!(night.hold(at(time)), on, "{time}");
        }
        for wrong in
            ["", "Mon", "Mon 8-18", "Mon-Fri 08:00-08:00", "Xyz 08:00-09:00", "Mon 08:00-25:00"]
        {
            assert!(wrong.parse::<Hours>().is_err(), "{wrong}");
        }
    }

    #[test]
    fn all_that_is_given_has_to_hold() {
        let record = record("10.1.2.3", Severity::High);
        let about = |one: &str| Filter { about: vec![one.into()], ..Filter::default() };
        assert!(Filter::default().wants(&record, Severity::Medium));
        assert!(!Filter::default().wants(&record, Severity::Critical));
        for (filter, wants) in [
            (about("10.1.0.0/16"), true),
            (about("10.2.0.0/16"), false),
            (about("10.1.2.3"), true),
            (Filter { classes: [ThreatClass::Impact].into(), ..Filter::default() }, false),
            (Filter { severity: Some(Severity::Critical), ..Filter::default() }, false),
        ] {
            assert_eq!(filter.wants(&record, Severity::Low), wants, "{filter:?}");
        }
        assert!(is("*.corp.example", &Entity::Host(Host::parse("WS1.corp.example"))));
        assert!(about("10.1.0.0/99").check().is_err() && about("ws1").check().is_ok());
    }
}
