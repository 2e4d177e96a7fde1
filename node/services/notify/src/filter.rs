//! Selects the findings that a channel receives, and its active hours.

use crate::settings_error::SettingsError;
use cluster::replication::ReplicatedFinding;
use domain::context::Selector;
use domain::entity::Entity;
use domain::{Filings, FindingClass, FindingId, Host, Severity, Text, Timestamp};
use search::findings::{Query, QueryError};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;
use utoipa::ToSchema;

const MAX_HOSTS: usize = 100;

const MINUTES_PER_DAY: i64 = 24 * 60;

/// The weekday names, starting with that of the Unix epoch.
const DAYS: [&str; 7] = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"];

/// Selects findings. All given conditions must match.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct ChannelFilter {
    /// Deliver incidents instead of findings. The conditions then apply to each incident as a
    /// whole, with its escalated severity.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub incidents: bool,
    /// Minimum severity. Channels that people read default to `medium`.
    #[schema(value_type = Option<String>, example = "high")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub severity: Option<Severity>,
    /// Finding classes to include. Empty means all.
    #[schema(value_type = Vec<String>)]
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub classes: BTreeSet<FindingClass>,
    /// Hosts and accounts to include: names, `*.example.com`, addresses, networks and context
    /// such as `zone=dmz`. Empty means all.
    #[schema(value_type = Vec<String>)]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub about: Vec<Text>,
    /// A search that findings must match, such as `country:DE NOT class:scan`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub query: Option<String>,
    /// Active hours. Findings outside them are held until they next begin.
    #[schema(value_type = Option<String>, example = "Mon-Fri 08:00-18:00 +01:00")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hours: Option<ActiveHours>,
}

impl ChannelFilter {
    /// Returns a predicate for findings, which ignores `query` and `hours`. `default_severity`
    /// applies if the filter sets none. `filings` hold each finding's context, such as its zone.
    /// The predicate does not borrow them, so their lock need not be held during a scan.
    pub fn matcher<'a>(
        &'a self,
        default_severity: Severity,
        filings: &Filings,
    ) -> impl Fn(&ReplicatedFinding) -> bool + use<'a> {
        let mut by_context: BTreeSet<FindingId> = BTreeSet::new();
        for selector in self.selectors() {
            let matching =
                filings.iter().filter(|(_, filing)| selector.matches_terms(&filing.terms));
            by_context.extend(matching.map(|(id, _)| id));
        }

        move |record| {
            record.effective_severity() >= self.severity.unwrap_or(default_severity)
                && (self.classes.is_empty() || self.classes.contains(&record.class))
                && (self.about.is_empty()
                    || by_context.contains(&record.id)
                    || self.about.iter().any(|entry| matches_entity(entry, &record.entity)))
        }
    }

    /// Returns whether the filter may depend on a finding's context, and not only on its record.
    pub fn uses_context(&self) -> bool {
        self.query.is_some() || self.selectors().next().is_some()
    }

    /// Parses the search. `last:` counts back from `now`.
    pub fn search(&self, now: Timestamp) -> Result<Query, QueryError> {
        let text = self.query.as_deref().unwrap_or_default();
        let query = Query::parse_stored(text, now)?;
        if self.incidents { Ok(query) } else { query.into_standing() }
    }

    /// Refuses a search that would not select what its author means.
    pub(crate) fn check_meaning(&self) -> Result<(), SettingsError> {
        let text = self.query.as_deref().unwrap_or_default();
        Query::check_meaning(text).map_err(SettingsError::Query)
    }

    /// Returns whether the filter only names hosts and accounts, as that of risk levels must.
    pub fn is_by_name(&self) -> bool {
        self.severity.is_none() && self.classes.is_empty() && !self.uses_context()
    }

    /// Returns the entries of `about` that select by context, such as `zone=dmz`.
    pub(crate) fn selectors(&self) -> impl Iterator<Item = Selector> {
        self.about.iter().filter_map(|entry| Selector::parse(entry))
    }

    pub fn is_active(&self, now: Timestamp) -> bool {
        self.hours.is_none_or(|hours| hours.contains(now))
    }

    pub fn check(&self) -> Result<(), SettingsError> {
        self.search(Timestamp::default()).map_err(SettingsError::Query)?;
        if self.about.len() > MAX_HOSTS {
            let reason = format!("`about` allows at most {MAX_HOSTS} hosts and networks");
            return Err(SettingsError::invalid("about", reason));
        }

        let (selectors, names): (Vec<_>, Vec<_>) =
            self.about.iter().partition(|entry| Selector::parse(entry).is_some());
        for selector in selectors {
            Selector::check(selector)?;
        }
        for name in names {
            if name.trim().is_empty() || (name.contains('/') && net(name).is_none()) {
                let reason = format!("invalid name, address or network {name:?} in `about`");
                return Err(SettingsError::invalid("about", reason));
            }
        }
        Ok(())
    }
}

fn net(text: &str) -> Option<ipnet::IpNet> {
    text.parse().ok()
}

/// Returns whether `entity` matches a name, wildcard or network.
pub(crate) fn matches_entity(pattern: &str, entity: &Entity) -> bool {
    if let (Entity::Host(Host::Ip(ip)), Some(net)) = (entity, net(pattern)) {
        return net.contains(ip);
    }
    entity.with_text(|text| match pattern.strip_prefix('*') {
        Some(end) => text.to_lowercase().ends_with(&end.to_lowercase()),
        None => text.eq_ignore_ascii_case(pattern),
    })
}

/// Weekly active hours, at a fixed UTC offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ActiveHours {
    /// Indices into [`DAYS`]. The range may wrap around.
    first_day: usize,
    last_day: usize,
    /// Minutes since midnight. An end before the start is on the next day.
    from: i64,
    to: i64,
    /// The UTC offset in minutes.
    utc_offset: i64,
}

impl ActiveHours {
    /// Parses a text such as `Mon-Fri 08:00-18:00 +01:00`.
    fn parse(text: &str) -> Option<Self> {
        let mut parts = text.split_whitespace();
        let days = parts.next()?;
        let (first_day, last_day) = days.split_once('-').unwrap_or((days, days));
        let (from, to) = parts.next()?.split_once('-')?;

        let day = |name: &str| DAYS.iter().position(|day| day.eq_ignore_ascii_case(name));
        let hours = Self {
            first_day: day(first_day)?,
            last_day: day(last_day)?,
            from: parse_minutes(from)?,
            to: parse_minutes(to)?,
            utc_offset: parse_utc_offset(parts.next().unwrap_or("UTC"))?,
        };
        (parts.next().is_none() && hours.from != hours.to).then_some(hours)
    }

    /// Returns whether the hours begin on `day`, which counts from the Unix epoch.
    fn has_day(self, day: i64) -> bool {
        let days_after_first = |weekday: usize| (weekday + 7 - self.first_day) % 7;
        days_after_first(day.rem_euclid(7) as usize) <= days_after_first(self.last_day)
    }

    fn contains(self, now: Timestamp) -> bool {
        let minutes = now.secs().div_euclid(60) + self.utc_offset;
        let day = minutes.div_euclid(MINUTES_PER_DAY);
        let minute = minutes.rem_euclid(MINUTES_PER_DAY);

        if self.from < self.to {
            return self.has_day(day) && (self.from..self.to).contains(&minute);
        }
        // The hours span midnight, so the early part belongs to the previous day.
        (self.has_day(day) && minute >= self.from) || (self.has_day(day - 1) && minute < self.to)
    }
}

/// Parses an offset such as `+01:00` into minutes.
fn parse_utc_offset(text: &str) -> Option<i64> {
    if matches!(text, "UTC" | "Z") {
        return Some(0);
    }
    match text.split_at_checked(1)? {
        ("+", time) => parse_minutes(time),
        ("-", time) => Some(-parse_minutes(time)?),
        _ => None,
    }
}

/// Parses `HH:MM`, up to `24:00`, into minutes.
fn parse_minutes(text: &str) -> Option<i64> {
    let (hour, minute) = text.split_once(':')?;
    let part = |text: &str, max: i64| {
        let digits = text.len() == 2 && text.bytes().all(|b| b.is_ascii_digit());
        text.parse::<i64>().ok().filter(|value| digits && *value <= max)
    };
    let minutes = part(hour, 24)? * 60 + part(minute, 59)?;
    (minutes <= MINUTES_PER_DAY).then_some(minutes)
}

impl FromStr for ActiveHours {
    type Err = SettingsError;

    fn from_str(text: &str) -> Result<Self, SettingsError> {
        Self::parse(text).ok_or_else(|| SettingsError::Hours(text.to_owned()))
    }
}

impl fmt::Display for ActiveHours {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let time = |minutes: i64| format!("{:02}:{:02}", minutes / 60, minutes % 60);
        f.write_str(DAYS[self.first_day])?;
        if self.last_day != self.first_day {
            write!(f, "-{}", DAYS[self.last_day])?;
        }
        write!(f, " {}-{}", time(self.from), time(self.to))?;

        let sign = if self.utc_offset < 0 { '-' } else { '+' };
        write!(f, " {sign}{}", time(self.utc_offset.abs()))
    }
}

impl Serialize for ActiveHours {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for ActiveHours {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(D::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::record;
    use domain::terms::{TermKind, TermRank};

    #[test]
    fn active_hours_use_their_utc_offset() {
        let at = |text: &str| indicators::time::parse(text).unwrap();
        // 2026-12-21 is a Monday.
        let office: ActiveHours = "Mon-Fri 08:00-18:00 +01:00".parse().unwrap();
        assert_eq!(office.to_string(), "Mon-Fri 08:00-18:00 +01:00");
        for (time, on) in [
            ("2026-12-21T06:59:00Z", false),
            ("2026-12-21T07:00:00Z", true),
            ("2026-12-25T16:59:59Z", true),
            ("2026-12-25T17:00:00Z", false),
            ("2026-12-26T12:00:00Z", false),
        ] {
            assert_eq!(office.contains(at(time)), on, "{time}");
        }
        let night: ActiveHours = "Fri-Sun 22:00-06:00".parse().unwrap();
        for (time, on) in [
            ("2026-12-21T05:00:00Z", true),
            ("2026-12-21T23:00:00Z", false),
            ("2026-12-25T05:00:00Z", false),
            ("2026-12-25T22:00:00Z", true),
        ] {
            assert_eq!(night.contains(at(time)), on, "{time}");
        }
        for invalid in
            ["", "Mon", "Mon 8-18", "Mon-Fri 08:00-08:00", "Xyz 08:00-09:00", "Mon 08:00-25:00"]
        {
            assert!(invalid.parse::<ActiveHours>().is_err(), "{invalid}");
        }
    }

    #[test]
    fn all_conditions_must_match() {
        let record = record("10.1.2.3", Severity::High);
        let about =
            |one: &str| ChannelFilter { about: vec![one.into()], ..ChannelFilter::default() };
        let mut filings = Filings::new();
        filings.entry(record.id).or_default().terms.add(TermKind::Zone, TermRank::LAST, "DMZ");
        let matches = |filter: &ChannelFilter, default| filter.matcher(default, &filings)(&record);
        assert!(matches(&ChannelFilter::default(), Severity::Medium));
        assert!(!matches(&ChannelFilter::default(), Severity::Critical));
        for (filter, expected) in [
            (about("10.1.0.0/16"), true),
            (about("10.2.0.0/16"), false),
            (about("10.1.2.3"), true),
            (about("zone=dmz"), true),
            (about("zone=lab"), false),
            (about("owner=dmz"), false),
            (
                ChannelFilter {
                    classes: [FindingClass::Impact].into(),
                    ..ChannelFilter::default()
                },
                false,
            ),
            (
                ChannelFilter { severity: Some(Severity::Critical), ..ChannelFilter::default() },
                false,
            ),
        ] {
            assert_eq!(matches(&filter, Severity::Low), expected, "{filter:?}");
        }
        assert!(matches_entity("*.corp.example", &Entity::Host(Host::parse("WS1.corp.example"))));
        assert!(about("10.1.0.0/99").check().is_err() && about("ws1").check().is_ok());
        assert!(about("country=Japan").check().is_err() && about("zone=a/b").check().is_ok());
    }
}
