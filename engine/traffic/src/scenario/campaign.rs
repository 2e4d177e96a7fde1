//! Attack campaigns, their parameters and their command-line syntax.
//!
//! The syntax is `kind[:item,item,...]`, where an item is a variant such as `vertical`, or
//! `key=value`. The behaviour of each kind is in `attacks`.

use super::{Error, check_range, parse_seconds, parse_value};
use domain::FindingClass;

/// An attack to include in a scenario.
#[derive(Clone, Debug, PartialEq)]
pub struct Campaign {
    pub kind: CampaignKind,
    /// Start time in seconds after the scenario's start, or `None` for a random one.
    pub start: Option<f64>,
    /// Maximum duration in seconds. With `None`, the attack runs until it or the scenario ends.
    pub duration: Option<f64>,
    /// Multiplier for rates and volumes: 1 is typical, 0.1 stealthy and 10 noisy.
    pub intensity: f64,
}

/// The kind of an attack, with its parameters.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum CampaignKind {
    /// Port scan (T1046).
    Scan(ScanShape),
    /// SSH password guessing (T1110.001).
    BruteForce {
        /// Number of source addresses. More than one is a botnet that shares a word list.
        sources: u16,
        /// Whether the last guess succeeds.
        success: bool,
    },
    /// C2 beaconing over HTTPS (T1071.001).
    Beacon {
        /// Seconds between beacons.
        period: f64,
        /// Maximum deviation from the period, as a fraction from 0 to 1.
        jitter: f64,
    },
    /// DNS tunnelling (T1071.004).
    DnsTunnel(TunnelRecord),
    /// Exfiltration to a previously unseen host (T1048.002).
    Exfiltration {
        /// Whether to send many small uploads over hours instead of a few large ones.
        slow: bool,
    },
    /// Lateral movement with a stolen account (T1021).
    LateralMovement,
    /// Insider data theft: unusual copies at an unusual hour, followed by an upload (T1078).
    Insider,
    /// A malicious document on a Windows workstation, leading to the deletion of a server's backups
    /// (T1204).
    Intrusion,
    /// A web shell on a Linux server, followed by cryptomining and persistence (T1505.003).
    WebShell,
}

/// The pattern of a port scan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScanShape {
    /// Many ports of one machine.
    Vertical,
    /// One port of many machines.
    Horizontal,
    /// A few ports of many machines, at a low rate.
    Slow,
}

/// The record type that a DNS tunnel queries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TunnelRecord {
    Txt,
    Null,
    Cname,
    Mixed,
}

/// The names of all kinds, in the order of [`CampaignKind`].
pub const KINDS: [&str; 9] = [
    "scan",
    "brute-force",
    "beacon",
    "dns-tunnel",
    "exfiltration",
    "lateral-movement",
    "insider",
    "intrusion",
    "web-shell",
];

impl CampaignKind {
    /// Returns the kind called `name` with its default parameters, or `None` if there is none.
    pub fn parse(name: &str) -> Option<Self> {
        Some(match name {
            "scan" => Self::Scan(ScanShape::Vertical),
            "brute-force" => Self::BruteForce { sources: 1, success: false },
            "beacon" => Self::Beacon { period: 60.0, jitter: 0.1 },
            "dns-tunnel" => Self::DnsTunnel(TunnelRecord::Txt),
            "exfiltration" => Self::Exfiltration { slow: false },
            "lateral-movement" => Self::LateralMovement,
            "insider" => Self::Insider,
            "intrusion" => Self::Intrusion,
            "web-shell" => Self::WebShell,
            _ => return None,
        })
    }

    pub const fn name(self) -> &'static str {
        match self {
            Self::Scan(_) => KINDS[0],
            Self::BruteForce { .. } => KINDS[1],
            Self::Beacon { .. } => KINDS[2],
            Self::DnsTunnel(_) => KINDS[3],
            Self::Exfiltration { .. } => KINDS[4],
            Self::LateralMovement => KINDS[5],
            Self::Insider => KINDS[6],
            Self::Intrusion => KINDS[7],
            Self::WebShell => KINDS[8],
        }
    }

    /// Returns the ATT&CK technique ID.
    pub const fn technique(self) -> &'static str {
        match self {
            Self::Scan(_) => "T1046",
            Self::BruteForce { .. } => "T1110.001",
            Self::Beacon { .. } => "T1071.001",
            Self::DnsTunnel(_) => "T1071.004",
            Self::Exfiltration { .. } => "T1048.002",
            Self::LateralMovement => "T1021",
            Self::Insider => "T1078",
            Self::Intrusion => "T1204.002",
            Self::WebShell => "T1505.003",
        }
    }

    /// Returns the finding class that detection should report.
    pub const fn class(self) -> FindingClass {
        match self {
            Self::Scan(_) => FindingClass::Scan,
            Self::BruteForce { .. } => FindingClass::BruteForce,
            Self::Beacon { .. } => FindingClass::CommandAndControl,
            Self::DnsTunnel(_) => FindingClass::DnsTunnel,
            Self::Exfiltration { .. } => FindingClass::Exfiltration,
            Self::LateralMovement => FindingClass::LateralMovement,
            Self::Insider => FindingClass::InsiderMisuse,
            // These are the classes of the first step. Later steps belong to other classes.
            Self::Intrusion => FindingClass::Execution,
            Self::WebShell => FindingClass::Persistence,
        }
    }

    /// Lists the kind's own options for an error message, or the common ones if it has none.
    const fn options(self) -> &'static str {
        match self {
            Self::Scan(_) => "vertical, horizontal, slow",
            Self::BruteForce { .. } => "distributed, success, sources=",
            Self::Beacon { .. } => "period=, jitter=",
            Self::DnsTunnel(_) => "txt, null, cname, mixed",
            Self::Exfiltration { .. } => "slow",
            _ => "start=, duration=, intensity=",
        }
    }

    fn set(&mut self, key: &str, value: Option<&str>) -> Result<(), Error> {
        match (&mut *self, key, value) {
            (Self::Scan(shape), "vertical", None) => *shape = ScanShape::Vertical,
            (Self::Scan(shape), "horizontal", None) => *shape = ScanShape::Horizontal,
            (Self::Scan(shape), "slow", None) => *shape = ScanShape::Slow,
            (Self::BruteForce { sources, .. }, "distributed", None) => *sources = 24,
            (Self::BruteForce { success, .. }, "success", None) => *success = true,
            (Self::BruteForce { sources, .. }, "sources", Some(value)) => {
                *sources = parse_value(value, "an integer")?;
            }
            (Self::Beacon { period, .. }, "period", Some(value)) => *period = parse_seconds(value)?,
            (Self::Beacon { jitter, .. }, "jitter", Some(value)) => {
                *jitter = parse_value(value, "a number")?;
            }
            (Self::DnsTunnel(record), "txt", None) => *record = TunnelRecord::Txt,
            (Self::DnsTunnel(record), "null", None) => *record = TunnelRecord::Null,
            (Self::DnsTunnel(record), "cname", None) => *record = TunnelRecord::Cname,
            (Self::DnsTunnel(record), "mixed", None) => *record = TunnelRecord::Mixed,
            (Self::Exfiltration { slow }, "slow", None) => *slow = true,
            _ => {
                return Err(Error::Option {
                    kind: self.name(),
                    option: key.into(),
                    known: self.options(),
                });
            }
        }
        Ok(())
    }
}

impl Campaign {
    /// Creates a campaign with a random start, no duration limit and intensity 1.
    pub const fn new(kind: CampaignKind) -> Self {
        Self { kind, start: None, duration: None, intensity: 1.0 }
    }

    /// Checks that every parameter is within its range.
    pub fn validate(&self) -> Result<(), Error> {
        check_range("intensity", self.intensity, 0.01, 100.0)?;
        if let Some(start) = self.start {
            check_range("start", start, 0.0, f64::MAX)?;
        }
        if let Some(duration) = self.duration {
            check_range("campaign duration", duration, 1.0, f64::MAX)?;
        }

        match self.kind {
            CampaignKind::BruteForce { sources, .. } => {
                check_range("sources", f64::from(sources), 1.0, 256.0)
            }
            CampaignKind::Beacon { period, jitter } => {
                check_range("period", period, 1.0, 86_400.0)?;
                check_range("jitter", jitter, 0.0, 1.0)
            }
            _ => Ok(()),
        }
    }
}

impl std::str::FromStr for Campaign {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let (name, items) = text.split_once(':').unwrap_or((text, ""));
        let kind = CampaignKind::parse(name).ok_or_else(|| Error::Campaign(name.into()))?;

        let mut campaign = Self::new(kind);
        for item in items.split(',').map(str::trim).filter(|item| !item.is_empty()) {
            match item.split_once('=') {
                Some(("start", value)) => campaign.start = Some(parse_seconds(value)?),
                Some(("duration", value)) => campaign.duration = Some(parse_seconds(value)?),
                Some(("intensity", value)) => campaign.intensity = parse_value(value, "a number")?,
                Some((key, value)) => campaign.kind.set(key, Some(value))?,
                None => campaign.kind.set(item, None)?,
            }
        }

        campaign.validate()?;
        Ok(campaign)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kinds_round_trip_and_match_finding_classes() {
        for name in KINDS {
            let kind = CampaignKind::parse(name).unwrap();
            assert_eq!(kind.name(), name);
            assert_eq!(
                FindingClass::from_technique(kind.technique()),
                Some(kind.class()),
                "{name}"
            );
        }
    }

    #[test]
    fn parses_variants_and_options() {
        let c: Campaign = "brute-force:distributed,success,intensity=0.5".parse().unwrap();
        assert_eq!(c.kind, CampaignKind::BruteForce { sources: 24, success: true });
        assert!((c.intensity - 0.5).abs() < 1e-12);
        let c: Campaign = "dns-tunnel:null,duration=10m".parse().unwrap();
        assert_eq!(c.kind, CampaignKind::DnsTunnel(TunnelRecord::Null));
        assert_eq!(c.duration, Some(600.0));
        assert!("insider:slow".parse::<Campaign>().is_err());
        assert!("beacon:jitter=2".parse::<Campaign>().is_err());
    }
}
