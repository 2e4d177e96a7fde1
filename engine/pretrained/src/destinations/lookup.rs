//! Reads the addresses that DNS has returned, from sensors, resolvers and hosts.

use domain::Event;
use domain::event::{Dns, Value};
use std::net::IpAddr;

const DNS_PORT: u16 = 53;

/// A DNS query or its answer.
pub(super) struct Lookup {
    pub addresses: Vec<IpAddr>,
    /// Whether the log has every lookup with its answer, so that a missing one is evidence.
    pub is_complete: bool,
}

impl Lookup {
    pub fn of_dns(event: &Event, dns: &Dns) -> Option<Self> {
        let lookup = match event.origin.product.as_str() {
            // The answers follow on lines of their own, which may not name the client.
            "dnsmasq" => return Some(Self { addresses: Vec::new(), is_complete: true }),
            // By default, its DNS filter logs only the categories that it watches.
            "fortigate" => Self::new(event.extra("ipaddr")?.as_str()?.split(','), false),
            "aws" => {
                let Value::List(answers) = event.extra("answers")? else { return None };
                Self::new(answers.iter().filter_map(route53_data), true)
            }
            _ => {
                // NetBIOS, LLMNR and multicast DNS do not show that a host's lookups are logged.
                let port = event.dst.as_ref().and_then(|server| server.port);
                let is_complete = port.is_none_or(|port| port == DNS_PORT);
                Self::new(dns.answers.iter().map(|answer| answer.as_str()), is_complete)
            }
        };
        (!lookup.addresses.is_empty()).then_some(lookup)
    }

    pub fn of_dnsmasq_reply(event: &Event) -> Option<Self> {
        let result = event.extra("result")?.as_str()?;
        // The result of a forwarded query is the upstream server, which is known by address.
        let is_answer = event.extra("step")?.as_str()? != "forwarded";
        let lookup = Self::new([result].into_iter(), is_answer);
        (!lookup.addresses.is_empty()).then_some(lookup)
    }

    /// Reads Sysmon's `QueryResults`. Host logs are usually filtered.
    pub fn of_host_log(results: &str) -> Self {
        Self::new(results.split(';'), false)
    }

    fn new<'a>(answers: impl Iterator<Item = &'a str>, is_complete: bool) -> Self {
        let addresses = answers.filter_map(|answer| answer.trim().parse().ok()).collect();
        Self { addresses, is_complete }
    }
}

fn route53_data(answer: &Value) -> Option<&str> {
    let Value::Map(fields) = answer else { return None };
    fields.iter().find(|(name, _)| name == "Rdata")?.1.as_str()
}
