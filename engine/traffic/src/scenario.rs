//! Scenario configuration: seed, time span, organization size, rate and campaigns. It is parsed
//! from command-line style settings and validated before generation.

pub(crate) mod campaign;

use super::calendar;
use campaign::Campaign;
use domain::Timestamp;

/// Minimum number of machines, enough for the roles that every office has (servers, printer, admin
/// host and workstations).
pub const MIN_HOSTS: usize = 20;
/// Maximum number of machines that fit into the internal /16 next to the servers.
pub const MAX_HOSTS: usize = 20_000;
/// Maximum number of users: four per machine at the maximum size.
pub const MAX_USERS: usize = 80_000;
/// Maximum duration in seconds. A quarter of a year suffices for any seasonal baseline, and keeps
/// microseconds exact in an `f64`.
pub const MAX_DURATION: f64 = 92.0 * 86_400.0;
/// Maximum flows per second. More would be implausible even for [`MAX_HOSTS`] machines.
pub const MAX_RATE: f64 = 100_000.0;
/// Maximum campaigns per scenario. IDs are 16 bits, and the label table should stay readable.
pub const MAX_CAMPAIGNS: usize = 256;

/// An invalid scenario.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum Error {
    #[error(
        "unknown setting `{0}`; valid settings: seed, start, duration, hours, hosts, users, rate, \
         campaign, scanner"
    )]
    Setting(String),
    #[error("invalid value `{value}`: expected {expected}")]
    Value { expected: &'static str, value: String },
    #[error("{name} must be between {min} and {max}, got {value}")]
    Range { name: &'static str, min: f64, max: f64, value: f64 },
    #[error("unknown campaign `{0}`; valid campaigns: {known}", known = campaign::KINDS.join(", "))]
    Campaign(String),
    #[error("campaign {kind} has no option `{option}`; valid options: {known}")]
    Option { kind: &'static str, option: String, known: &'static str },
    #[error("campaign {kind} starts after {start} s, but the scenario lasts only {duration} s")]
    Late { kind: &'static str, start: f64, duration: f64 },
}

/// The configuration of a simulation. The output is a pure function of this value.
#[derive(Clone, Debug, PartialEq)]
pub struct Scenario {
    pub seed: u64,
    /// Event time at which the scenario starts. The office runs on UTC.
    pub start: Timestamp,
    /// Duration, in seconds.
    pub duration: f64,
    /// Number of internal machines: servers, devices, an admin host and workstations.
    pub hosts: usize,
    pub users: usize,
    /// Mean benign flows per second during working hours. Machines contribute a fixed minimum of
    /// about 0.015 each, and user activity is scaled to make up the rest.
    pub rate: f64,
    pub campaigns: Vec<Campaign>,
    /// Whether the organization runs a nightly vulnerability scan, which is benign but looks like
    /// an attack.
    pub scanner: bool,
    /// Whether to also generate Windows event logs and Linux audit logs.
    pub host_logs: bool,
    /// Whether the network changes after the first day: DHCP leases, new software and new hosts.
    pub changes: bool,
    /// Whether the organization has the public network 240.20.0.0/16 instead of a private one.
    pub public_addresses: bool,
}

impl Default for Scenario {
    /// Returns one hour of a Monday morning with 60 machines and 40 users, about 20,000 records.
    fn default() -> Self {
        Self {
            seed: 1,
            // 2026-03-02T09:00:00Z, a Monday.
            start: Timestamp::from_micros(1_772_442_000_000_000),
            duration: 3_600.0,
            hosts: 60,
            users: 40,
            rate: 3.4,
            campaigns: Vec::new(),
            scanner: false,
            host_logs: false,
            changes: true,
            public_addresses: false,
        }
    }
}

impl Scenario {
    /// Applies `key=value` pairs to the defaults and validates the result.
    pub fn parse<'a>(pairs: impl IntoIterator<Item = (&'a str, &'a str)>) -> Result<Self, Error> {
        let mut scenario = Self::default();
        for (key, value) in pairs {
            scenario.set(key, value)?;
        }
        scenario.validate()?;
        Ok(scenario)
    }

    /// Applies one setting: `seed`, `start` (`2026-03-02T09:00:00Z`), `duration` (`90m`), `hours`,
    /// `hosts`, `users`, `rate`, `campaign` (adds one) or `scanner` (`true`).
    pub fn set(&mut self, key: &str, value: &str) -> Result<(), Error> {
        match key {
            "seed" => self.seed = parse_value(value, "an integer")?,
            "start" => {
                let expected = "a time such as 2026-03-02T09:00:00Z";
                let start = calendar::parse(value);
                self.start = start.ok_or_else(|| Error::Value { expected, value: value.into() })?;
            }
            "duration" => self.duration = parse_seconds(value)?,
            "hours" => self.duration = 3_600.0 * parse_value::<f64>(value, "a number of hours")?,
            "hosts" => self.hosts = parse_value(value, "an integer")?,
            "users" => self.users = parse_value(value, "an integer")?,
            "rate" => self.rate = parse_value(value, "a number")?,
            "campaign" => self.campaigns.push(value.parse()?),
            "scanner" => self.scanner = parse_value(value, "true or false")?,
            _ => return Err(Error::Setting(key.into())),
        }
        Ok(())
    }

    /// Checks that every number is in range and that every campaign fits the scenario.
    pub fn validate(&self) -> Result<(), Error> {
        check_range("duration", self.duration, 1.0, MAX_DURATION)?;
        check_range("hosts", self.hosts as f64, MIN_HOSTS as f64, MAX_HOSTS as f64)?;
        check_range("users", self.users as f64, 1.0, MAX_USERS as f64)?;
        check_range("rate", self.rate, 0.01, MAX_RATE)?;
        check_range("number of campaigns", self.campaigns.len() as f64, 0.0, MAX_CAMPAIGNS as f64)?;

        for campaign in &self.campaigns {
            campaign.validate()?;
            if let Some(start) = campaign.start.filter(|&start| start >= self.duration) {
                let kind = campaign.kind.name();
                return Err(Error::Late { kind, start, duration: self.duration });
            }
        }
        Ok(())
    }

    /// Returns the exclusive end time.
    pub fn end(&self) -> Timestamp {
        self.start.plus_secs(self.duration)
    }
}

pub(super) fn parse_value<T: std::str::FromStr>(
    text: &str,
    expected: &'static str,
) -> Result<T, Error> {
    text.trim().parse().map_err(|_| Error::Value { expected, value: text.into() })
}

/// Parses a duration such as `90`, `90s`, `15m`, `2h` or `1d` into seconds.
pub(super) fn parse_seconds(text: &str) -> Result<f64, Error> {
    let expected = "a duration such as 90s, 15m, 2h or 1d";
    domain::duration::parse_secs_or(text, "s")
        .ok_or_else(|| Error::Value { expected, value: text.into() })
}

pub(super) fn check_range(name: &'static str, value: f64, min: f64, max: f64) -> Result<(), Error> {
    if value >= min && value <= max { Ok(()) } else { Err(Error::Range { name, min, max, value }) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::campaign::CampaignKind;

    #[test]
    fn parses_settings() {
        let s = Scenario::parse([
            ("seed", "7"),
            ("start", "2026-03-07T02:00:00Z"),
            ("duration", "90m"),
            ("hosts", "200"),
            ("rate", "12.5"),
            ("campaign", "beacon:period=30s,jitter=0.2,start=5m"),
            ("campaign", "scan:horizontal"),
        ])
        .unwrap();
        assert_eq!((s.seed, s.hosts, s.users), (7, 200, 40));
        assert!((s.duration - 5_400.0).abs() < 1e-9);
        assert_eq!(s.campaigns[0].start, Some(300.0));
        assert_eq!(s.campaigns[0].kind, CampaignKind::Beacon { period: 30.0, jitter: 0.2 });
    }

    #[test]
    fn invalid_settings_give_helpful_errors() {
        let message =
            |key: &str, value: &str| Scenario::parse([(key, value)]).unwrap_err().to_string();
        assert!(message("hostz", "3").contains("valid settings: seed"));
        assert_eq!(message("hosts", "3"), "hosts must be between 20 and 20000, got 3");
        assert_eq!(message("hosts", "-"), "invalid value `-`: expected an integer");
        assert!(message("rate", "NaN").starts_with("rate must be"));
        assert!(message("start", "yesterday").contains("expected a time such as"));
        assert!(message("duration", "2 weeks").contains("15m"));
        assert!(message("campaign", "worm").contains("dns-tunnel"));
        assert!(message("campaign", "scan:quick").contains("vertical"));
        assert!(message("campaign", "beacon:period=0").contains("period must be"));
        assert!(message("campaign", "scan:start=2h").contains("lasts only 3600 s"));
    }
}
