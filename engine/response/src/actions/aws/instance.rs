//! Which instance a playbook means, and whether the site protects it by any of its names.

use super::talk::{Listing, Stop, Talk, each, passing, text};
use crate::safety::{Policy, Refusal, Touch};
use serde_json::Value;
use std::net::Ipv4Addr;

const INSTANCES: Listing = Listing("describe-instances", "Reservations");

/// Fields that have a name or an address, at whatever depth of an instance or an interface.
const NAMES: [&str; 7] = [
    "InstanceId",
    "PrivateDnsName",
    "PublicDnsName",
    "PrivateIpAddress",
    "PublicIpAddress",
    "PublicIp",
    "Ipv6Address",
];

/// Whether a text is an id of AWS that begins so.
pub(in crate::actions) fn is_id(kind: &str, text: &str) -> bool {
    let is_hex = |rest: &str| rest.len() >= 8 && rest.bytes().all(|b| b.is_ascii_hexdigit());
    text.strip_prefix(kind).is_some_and(is_hex)
}

/// The filter that finds a host. EC2 names hosts after their id or their address.
fn filter(host: &str) -> (&'static str, String) {
    let label = host.split('.').next().unwrap_or_default();
    let address = label.strip_prefix("ip-").map_or(host.to_owned(), |a| a.replace('-', "."));
    if is_id("i-", label) {
        ("instance-id", label.to_owned())
    } else if address.parse::<Ipv4Addr>().is_ok() {
        ("private-ip-address", address)
    } else {
        // The safety policy takes nothing with a wildcard for a name.
        ("tag:Name", host.to_owned())
    }
}

/// The id of the one instance of a VPC that is this host, if it may be cut off.
pub(super) fn find(
    talk: &mut Talk<'_>,
    vpc: &str,
    host: &str,
    policy: &Policy,
) -> Result<String, Stop> {
    let (name, value) = filter(host);
    let found = talk.list(INSTANCES, &passing(&[("vpc-id", vpc), (name, &value)]))?;
    let all = found.iter().flat_map(|reservation| each(&reservation["Instances"]));
    let all: Vec<_> = all.filter(|instance| instance["State"]["Name"] != "terminated").collect();
    let [instance] = all[..] else {
        return Err(format!("{} instances of {vpc} are {host:?}, not one", all.len()).into());
    };
    check(instance, policy)?;
    Ok(text(&instance["InstanceId"]).to_owned())
}

/// Refuses what has a protected name or address anywhere.
pub(super) fn check(described: &Value, policy: &Policy) -> Result<(), String> {
    let tag = (described["Key"] == "Name").then_some("Value");
    for name in NAMES.into_iter().chain(tag).filter_map(|field| described[field].as_str()) {
        // A tag may be any text, and then is on no list.
        if let Err(refusal @ Refusal::Protected { .. }) = policy.check(&Touch::Host(name.into())) {
            return Err(refusal.to_string());
        }
    }
    // Containers have their addresses from networks that are handed to an interface.
    for field in ["Ipv4Prefix", "Ipv6Prefix"] {
        if let Ok(network) = text(&described[field]).parse() {
            policy.check_listed(network).map_err(|refusal| refusal.to_string())?;
        }
    }
    let fields = described.as_object().into_iter().flat_map(|fields| fields.values());
    fields.chain(each(described)).try_for_each(|part| check(part, policy))
}
