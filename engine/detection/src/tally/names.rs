//! Maps addresses to the host names that hosts report in their own logs, so that network and host
//! findings about one machine join the same incident.

use domain::event::Value;
use domain::{Event, Host, Text};
use std::collections::BTreeMap;

/// Maximum number of addresses with a name. A larger site needs more than one run.
const MAX_ADDRESSES: usize = 65_536;

/// The latest host name of each address.
#[derive(Clone, Debug, Default)]
pub struct HostNames {
    by_address: BTreeMap<Host, Text>,
}

/// Returns a host's lowercase name without its domain, or `None` for an address.
pub fn short_name(host: &Host) -> Option<Text> {
    let Host::Name(name) = host else { return None };
    Some(name.split('.').next().unwrap_or(name).to_ascii_lowercase().into())
}

/// Returns a host's name and address if the record has both.
fn name_and_address(event: &Event) -> Option<(&str, &Host)> {
    let text = |name| event.extra(name).and_then(Value::as_str);
    let src = || event.src.as_ref().map(|src| &src.host);
    let dst = || event.dst.as_ref().map(|dst| &dst.host);
    match (event.origin.product.as_str(), event.origin.service.as_str()) {
        // One end of a connection logged by Sysmon is the logging host.
        ("windows", "sysmon") => {
            let is_inbound = match event.extra("Initiated")? {
                Value::Text(text) => text.eq_ignore_ascii_case("false"),
                other => *other == Value::Bool(false),
            };
            Some((text("Computer")?, if is_inbound { dst()? } else { src()? }))
        }
        ("windows", "security") => Some((text("WorkstationName")?, src()?)),
        _ => None,
    }
}

impl HostNames {
    pub(super) fn observe(&mut self, event: &Event) {
        if let Some((name, address @ Host::Ip(_))) = name_and_address(event) {
            self.insert(address, name);
        }
    }

    pub fn insert(&mut self, address: &Host, name: &str) {
        let name = short_name(&Host::parse(name)).filter(|name| !matches!(name.as_str(), "" | "-"));
        let Some(name) = name.filter(|_| !address.is_loopback()) else { return };
        if let Some(existing) = self.by_address.get_mut(address) {
            *existing = name;
        } else if self.by_address.len() < MAX_ADDRESSES {
            self.by_address.insert(address.clone(), name);
        }
    }

    pub fn get(&self, address: &Host) -> Option<&Text> {
        self.by_address.get(address)
    }
}
