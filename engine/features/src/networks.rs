//! The public networks that belong to the organization.

use derive_more::Display;
use domain::Host;
use ipnet::IpNet;
use std::net::IpAddr;
use std::str::FromStr;

/// An invalid item in a list of networks.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("{0} would make every address internal")]
    CoversEverything(String),
    #[error("{0:?} is not a network such as 192.0.2.0/24")]
    NotANetwork(String),
}

/// Networks that are internal in addition to the private ranges.
#[derive(Clone, Debug, Default, PartialEq, Eq, Display)]
#[display("{}", _0.iter().map(IpNet::to_string).collect::<Vec<_>>().join(","))]
pub struct InternalNetworks(Vec<IpNet>);

impl InternalNetworks {
    pub fn contains(&self, host: &Host) -> bool {
        let Host::Ip(address) = host else { return false };
        self.0.iter().any(|network| network.contains(address))
    }

    pub fn networks(&self) -> &[IpNet] {
        &self.0
    }
}

impl FromStr for InternalNetworks {
    type Err = Error;

    /// Parses networks and addresses that are separated by commas or spaces.
    fn from_str(text: &str) -> Result<Self, Error> {
        let parse = |item: &str| {
            let network = item.parse().or_else(|_| item.parse::<IpAddr>().map(IpNet::from));
            match network {
                Ok(network) if network.prefix_len() > 0 => Ok(network.trunc()),
                Ok(_) => Err(Error::CoversEverything(item.to_owned())),
                Err(_) => Err(Error::NotANetwork(item.to_owned())),
            }
        };

        let items = text.split([',', ' ']).filter(|item| !item.is_empty());
        items.map(parse).collect::<Result<_, _>>().map(Self)
    }
}
