//! The features of hosts and accounts. Each is counted over one hour and over six hours, which
//! gives two columns.
//!
//! A key, such as an address or a service, is *new* at an entity's first use of it, and *young* for
//! twelve hours afterwards. An external address or domain is *rare* while few hosts of the site
//! have used it.

use domain::FindingClass::{
    self, Anomaly, BruteForce, Collection, CommandAndControl, DnsTunnel, DomainGeneration,
    Exfiltration, InsiderMisuse, LateralMovement, Scan,
};
use serde::{Deserialize, Serialize};

/// The kind of entity that a window describes. Each kind has its own features and models.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Kind {
    Host,
    Account,
}

impl Kind {
    pub const ALL: [Self; 2] = [Self::Host, Self::Account];

    pub const fn features(self) -> &'static [Feature] {
        match self {
            Self::Host => &HOST,
            Self::Account => &ACCOUNT,
        }
    }

    /// Returns the number of columns. A feature's two columns are adjacent.
    pub const fn width(self) -> usize {
        2 * self.features().len()
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Feature {
    /// A plural noun phrase that follows the value.
    pub name: &'static str,
    /// The attack that an excess suggests.
    pub class: FindingClass,
    /// The least baseline. Below it, a multiple of the usual value is still harmless.
    pub floor: f32,
}

const fn feature(name: &'static str, class: FindingClass, floor: f32) -> Feature {
    Feature { name, class, floor }
}

pub(crate) const MAX_FEATURES: usize = HOST.len();

/// Indices of the host features. Those of one rare destination are the last.
pub(crate) mod host {
    pub const CONNECTIONS: usize = 0;
    pub const FAILED: usize = 1;
    pub const NEW_FAILED: usize = 2;
    pub const NEW_SERVICES: usize = 3;
    pub const NEW_ADMIN_SERVICES: usize = 4;
    pub const YOUNG_SERVICE_MB: usize = 5;
    pub const NEW_ADDRESSES: usize = 6;
    pub const SENT_MB: usize = 7;
    pub const NEW_MISSING_DOMAINS: usize = 8;
    pub const FAILED_LOGONS: usize = 9;
    pub const NEW_LOGONS: usize = 10;
    pub const INBOUND_SOURCES: usize = 11;
    pub const INBOUND_PORTS: usize = 12;
    pub const INBOUND_FAILED_LOGONS: usize = 13;
    pub const RARE_MB: usize = 14;
    /// The first of three features that count calls.
    pub const RARE_MINUTES: usize = 15;
    pub const RARE_NAMES: usize = 18;
    pub const RARE_NAME_DATA: usize = 19;

    /// The features that count what external sources do to the host.
    pub const INBOUND: std::ops::RangeInclusive<usize> = INBOUND_SOURCES..=INBOUND_FAILED_LOGONS;

    /// Returns whether a feature counts the connections that the host starts.
    pub const fn counts_connections(feature: usize) -> bool {
        matches!(feature, CONNECTIONS..=SENT_MB | RARE_MB..RARE_NAMES)
    }
}

const HOST: [Feature; 20] = [
    feature("connections", Anomaly, 50.0),
    feature("failed connections", Scan, 3.0),
    feature("new targets that did not answer", Scan, 1.0),
    feature("new internal services", LateralMovement, 1.0),
    feature("new remote administration services", LateralMovement, 0.0),
    feature("MB exchanged with new internal services", Collection, 5.0),
    feature("new rare external addresses", Anomaly, 5.0),
    feature("MB sent outside", Exfiltration, 10.0),
    feature("new domains that do not exist", DomainGeneration, 2.0),
    feature("failed logons", BruteForce, 5.0),
    feature("new pairs of account and server", LateralMovement, 0.0),
    feature("new external sources", Anomaly, 3.0),
    feature("new ports tried from outside", Scan, 1.0),
    feature("failed logons from outside", BruteForce, 5.0),
    feature("MB sent to one rare address", Exfiltration, 5.0),
    feature("minutes of contact with one rare address", CommandAndControl, 2.0),
    feature("10-minute periods of contact with one rare address", CommandAndControl, 1.0),
    feature("regular calls to one rare address", CommandAndControl, 0.0),
    feature("new names in one rare domain", DnsTunnel, 2.0),
    feature("hundreds of bits in the names of one rare domain", DnsTunnel, 4.0),
];

/// Indices of the account features.
pub(crate) mod account {
    pub const LOGONS: usize = 0;
    pub const SWITCHES: usize = 1;
    pub const NEW_HOSTS: usize = 2;
    pub const NEW_SOURCES: usize = 3;
    pub const NEW_SERVICES: usize = 4;
    pub const UNUSUAL_HOURS: usize = 5;
}

const ACCOUNT: [Feature; 6] = [
    feature("logons", InsiderMisuse, 4.0),
    feature("switches to another account", InsiderMisuse, 4.0),
    feature("new hosts", InsiderMisuse, 0.0),
    feature("new source addresses", InsiderMisuse, 1.0),
    feature("new logon services or methods", InsiderMisuse, 1.0),
    feature("logons at unusual hours", InsiderMisuse, 1.0),
];
