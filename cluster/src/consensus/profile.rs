//! Raft timing profiles. The whole cluster uses one, chosen for the slowest link between voters.

use std::time::Duration;

/// Raft timeouts. The heartbeat interval must be at least twice the p99 round-trip time, because an
/// append times out after one interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimingProfile {
    pub heartbeat: Duration,
    pub election_min: Duration,
    /// Maximum election timeout, which is also the leader lease.
    pub election_max: Duration,
    /// Timeout for sending and installing one snapshot chunk.
    pub install_snapshot: Duration,
}

impl TimingProfile {
    /// Voters in one datacenter or city.
    pub const LAN: Self = Self::from_millis(50, 200, 400);
    /// Voters up to 80 ms apart.
    pub const WAN_80: Self = Self::from_millis(250, 800, 1_500);
    /// Voters up to 150 ms apart.
    pub const WAN_150: Self = Self::from_millis(400, 1_300, 2_500);

    const fn from_millis(heartbeat: u64, election_min: u64, election_max: u64) -> Self {
        Self {
            heartbeat: Duration::from_millis(heartbeat),
            election_min: Duration::from_millis(election_min),
            election_max: Duration::from_millis(election_max),
            // openraft's default of 200 ms is too short for a WAN link.
            install_snapshot: Duration::from_millis(5_000),
        }
    }

    const NAMED: [(&'static str, Self); 3] =
        [("lan", Self::LAN), ("wan80", Self::WAN_80), ("wan150", Self::WAN_150)];

    /// Looks up a profile by its configuration name: `lan`, `wan80` or `wan150`.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::NAMED.iter().find(|(known, _)| *known == name).map(|(_, profile)| *profile)
    }

    /// Returns the configuration name, or `another` for a custom profile as simulations use.
    pub fn name(&self) -> &'static str {
        Self::NAMED.iter().find(|(_, known)| known == self).map_or("another", |(name, _)| name)
    }
}
