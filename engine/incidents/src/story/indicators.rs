//! The addresses, domains and files of an intrusion, to search for on other hosts.

use activities::{is_system_path, url_hosts};
use domain::Host;
use domain::activity::Action;
use domain::timeline::Step;
use features::server_names;
use serde::Serialize;
use std::net::SocketAddr;
use std::ops::RangeInclusive;

/// The most values of each kind.
const MAX_VALUES: usize = 12;

/// The ports at which an internal host is not one of the site's ordinary servers. Those below are
/// well known, and Windows assigns those above to RPC.
const UNUSUAL_PORTS: RangeInclusive<u16> = 1_024..=49_151;

/// The ordinary ports among those: of the directory, Remote Desktop, WinRM and proxies.
const ORDINARY_PORTS: [u16; 8] = [3_128, 3_268, 3_269, 3_389, 5_985, 5_986, 8_080, 9_389];

/// The servers and files of the confirmed activities, in order of first use.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Indicators {
    pub addresses: Vec<String>,
    pub domains: Vec<String>,
    pub files: Vec<String>,
}

fn add(values: &mut Vec<String>, value: &str) {
    if values.len() < MAX_VALUES && !values.iter().any(|own| own.eq_ignore_ascii_case(value)) {
        values.push(value.to_owned());
    }
}

/// Any program may cause requests to the system's vendor, as when it checks a certificate.
fn is_notable_domain(name: &str) -> bool {
    name.contains('.') && !server_names::is_internal(name) && !server_names::is_vendor_service(name)
}

impl Indicators {
    pub(super) fn of<'a>(steps: impl Iterator<Item = &'a Step>) -> Self {
        let mut indicators = Self::default();
        for trace in steps.filter_map(|step| step.trace.as_deref()) {
            match &trace.action {
                Action::Command { program, line } => {
                    for host in url_hosts(line) {
                        indicators.add_server(host);
                    }
                    if !is_system_path(program) {
                        add(&mut indicators.files, program);
                    }
                }
                Action::Connection(endpoint) => indicators.add_endpoint(endpoint),
                Action::Lookup(name) => indicators.add_server(name),
                Action::File(path) => add(&mut indicators.files, path),
                Action::Other => {}
            }
        }
        indicators
    }

    fn add_server(&mut self, name: &str) {
        match Host::parse(name) {
            host if host.is_loopback() => {}
            Host::Ip(_) => add(&mut self.addresses, name),
            Host::Name(name) if is_notable_domain(&name) => add(&mut self.domains, &name),
            Host::Name(_) => {}
        }
    }

    fn add_endpoint(&mut self, endpoint: &str) {
        let Ok(endpoint) = endpoint.parse::<SocketAddr>() else { return };
        let host = Host::Ip(endpoint.ip());
        let port = endpoint.port();

        let is_unusual = UNUSUAL_PORTS.contains(&port) && !ORDINARY_PORTS.contains(&port);
        if !host.is_loopback()
            && !endpoint.ip().is_multicast()
            && (is_unusual || !host.is_internal())
        {
            add(&mut self.addresses, &host.to_string());
        }
    }

    /// Returns each kind that has values, with its name.
    pub fn lists(&self) -> impl Iterator<Item = (&'static str, &[String])> {
        let all =
            [("addresses", &self.addresses), ("domains", &self.domains), ("files", &self.files)];
        all.into_iter().filter(|(_, values)| !values.is_empty()).map(|(name, own)| (name, &own[..]))
    }
}
