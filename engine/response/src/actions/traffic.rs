//! Firewall rules and the traffic that they match.

use crate::safety::{AffectedResource, PolicyViolation, SafetyPolicy, format_net};
use ipnet::{IpNet, Ipv4Net};
use std::fmt;
use strum::IntoStaticStr;

/// The firewall action for matching traffic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FirewallVerdict {
    /// Accepts the traffic, overriding denials in the same actuator. Other firewalls still apply.
    Allow,
    /// Drops the traffic, including that of established connections.
    Deny,
}

/// A firewall rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FirewallRule {
    pub verdict: FirewallVerdict,
    pub traffic: Traffic,
}

/// Formats as `deny 203.0.113.7`. This text also identifies the rule in the firewall.
impl fmt::Display for FirewallRule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let verdict = match self.verdict {
            FirewallVerdict::Allow => "allow",
            FirewallVerdict::Deny => "deny",
        };
        write!(f, "{verdict} {}", self.traffic)
    }
}

/// A limit on the packets to a network or a single address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RateLimit {
    pub network: IpNet,
    pub packets_per_second: u32,
}

/// Formats as `SYNs, UDP and pings to 192.0.2.80 to 1000 packets/s each`.
impl fmt::Display for RateLimit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let network = format_net(self.network);
        let rate = self.packets_per_second;
        write!(f, "SYNs, UDP and pings to {network} to {rate} packets/s each")
    }
}

/// The traffic that a rule matches.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Traffic {
    /// All traffic from and to a network or a single address.
    Network(IpNet),
    Connection(Connection),
}

/// IPv4 traffic in one direction. Fields that are `None` match anything.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Connection {
    pub source: Option<Ipv4Net>,
    pub source_port: Option<u16>,
    pub destination: Option<Ipv4Net>,
    pub destination_port: Option<u16>,
    pub protocol: Option<Protocol>,
}

/// An IP protocol that a rule can match.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Protocol {
    Tcp,
    Udp,
    /// ICMP, which has no ports.
    Icmp,
    Sctp,
}

impl Protocol {
    /// Returns the name used by OpenC2 and nftables.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// Formats as `203.0.113.7`, `203.0.113.0/24` or `tcp 203.0.113.7:* to 10.0.0.1:22`. This text also
/// identifies the rule in the firewall.
impl fmt::Display for Traffic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Network(network) => f.write_str(&format_net(*network)),
            Self::Connection(connection) => {
                let any = || "*".to_owned();
                let end = |address: Option<Ipv4Net>, port: Option<u16>| {
                    let address = address.map_or_else(any, |network| format_net(network.into()));
                    format!("{address}:{}", port.map_or_else(any, |port| port.to_string()))
                };
                let protocol = connection.protocol.map_or("any", Protocol::name);
                let source = end(connection.source, connection.source_port);
                let destination = end(connection.destination, connection.destination_port);
                write!(f, "{protocol} {source} to {destination}")
            }
        }
    }
}

impl Traffic {
    /// Checks whether the safety policy permits `verdict` for this traffic. Denying a connection
    /// requires only one end that may be blocked, so an attacker can be cut off from a protected
    /// gateway, but the gateway cannot be cut off from everything.
    pub fn check(
        &self,
        policy: &SafetyPolicy,
        verdict: FirewallVerdict,
    ) -> Result<(), PolicyViolation> {
        let check = |network: IpNet| match verdict {
            FirewallVerdict::Deny => policy.check(&AffectedResource::Network(network)),
            FirewallVerdict::Allow => policy.check_size(network),
        };
        let connection = match self {
            Self::Network(network) => return check(*network),
            Self::Connection(connection) => connection,
        };

        // An unspecified end matches all addresses, which exceeds the size limit.
        let check_end = |end: Option<Ipv4Net>| check(end.unwrap_or_default().into());
        match (check_end(connection.source), check_end(connection.destination)) {
            (Ok(()), _) | (_, Ok(())) => Ok(()),
            // Both ends fail. Report the one that the playbook specified.
            (_, Err(violation)) if connection.source.is_none() => Err(violation),
            (Err(violation), _) => Err(violation),
        }
    }
}
