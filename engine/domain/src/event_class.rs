//! Event classes and their OCSF equivalents.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The class of an event. The number on each variant is its OCSF `class_uid`.
///
/// The order of the variants is stored. The discriminant is not: it is the index in [`Self::ALL`].
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, ToSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum EventClass {
    /// A network flow or connection (4001).
    Flow,
    /// An HTTP request and its response (4002).
    Http,
    /// A DNS query and its response (4003).
    Dns,
    /// A TLS session (4001 with a `tls` object, because OCSF has no TLS class).
    Tls,
    /// A logon, logoff or failed attempt (3002).
    Authentication,
    /// An alert from another product (2004).
    Finding,
    /// A file observed on the network (4010).
    File,
    /// A protocol violation or anomaly (0, the base event).
    Anomaly,
    /// Any other record, with its fields stored by name (0, the base event).
    Generic,
    /// A process creation logged by a host (1007).
    Process,
    /// The recent activity of a host or account (0, the base event). No log record has this class.
    Window = 11,
    /// A call to the API of a cloud or SaaS platform (6003).
    Api = 10,
}

impl EventClass {
    /// The classes of log records.
    pub const ALL: [Self; 11] = [
        Self::Flow,
        Self::Http,
        Self::Dns,
        Self::Tls,
        Self::Authentication,
        Self::Finding,
        Self::File,
        Self::Anomaly,
        Self::Generic,
        Self::Process,
        Self::Api,
    ];

    /// Returns the stable short name used in file formats and on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Flow => "flow",
            Self::Http => "http",
            Self::Dns => "dns",
            Self::Tls => "tls",
            Self::Authentication => "authentication",
            Self::Finding => "finding",
            Self::File => "file",
            Self::Anomaly => "anomaly",
            Self::Generic => "generic",
            Self::Process => "process",
            Self::Window => "window",
            Self::Api => "api",
        }
    }

    /// Returns the OCSF `class_uid`, where 0 is the base event.
    pub const fn class_uid(self) -> u32 {
        match self {
            Self::Flow | Self::Tls => 4001,
            Self::Http => 4002,
            Self::Dns => 4003,
            Self::Authentication => 3002,
            Self::Finding => 2004,
            Self::File => 4010,
            Self::Anomaly | Self::Generic | Self::Window => 0,
            Self::Process => 1007,
            Self::Api => 6003,
        }
    }

    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|class| class.name() == name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec;

    #[test]
    fn discriminant_is_index_in_all() {
        assert!(EventClass::ALL.into_iter().enumerate().all(|(at, class)| class as usize == at));
    }

    #[test]
    fn stored_numbers_are_stable() {
        for (class, number) in [(EventClass::Window, 10u32), (EventClass::Api, 11)] {
            assert_eq!(codec::encode(1, &class).unwrap(), codec::encode(1, &number).unwrap());
        }
    }
}
