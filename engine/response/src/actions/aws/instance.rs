//! Resolves a host to an EC2 instance and checks all of its names against the safety policy.

use super::session::{Ec2Session, Listing, filter_params, items, text};
use crate::actions::replay::Interrupt;
use crate::safety::{AffectedResource, PolicyViolation, SafetyPolicy};
use serde_json::Value;
use std::net::Ipv4Addr;

const INSTANCES: Listing = Listing { operation: "describe-instances", field: "Reservations" };

/// Fields that hold a name or address, at any depth of an instance or interface description.
const NAME_FIELDS: [&str; 7] = [
    "InstanceId",
    "PrivateDnsName",
    "PublicDnsName",
    "PrivateIpAddress",
    "PublicIpAddress",
    "PublicIp",
    "Ipv6Address",
];

/// Returns whether `text` is an AWS resource ID: `prefix` and at least eight hex digits.
pub(in crate::actions) fn is_id(prefix: &str, text: &str) -> bool {
    let is_hex = |rest: &str| rest.len() >= 8 && rest.bytes().all(|b| b.is_ascii_hexdigit());
    text.strip_prefix(prefix).is_some_and(is_hex)
}

/// Returns the name and value of the EC2 filter for `host`. EC2 derives host names from the
/// instance ID or the address, as in `i-0123abcd.ec2.internal` and `ip-10-0-0-7.ec2.internal`.
fn filter(host: &str) -> (&'static str, String) {
    let label = host.split('.').next().unwrap_or_default();
    let address =
        label.strip_prefix("ip-").map_or(host.to_owned(), |octets| octets.replace('-', "."));
    if is_id("i-", label) {
        ("instance-id", label.to_owned())
    } else if address.parse::<Ipv4Addr>().is_ok() {
        ("private-ip-address", address)
    } else {
        // EC2 would expand wildcards here, but the safety policy rejects names that contain them.
        ("tag:Name", host.to_owned())
    }
}

/// Returns the ID of the instance in `vpc` that matches `host`. Fails unless exactly one matches
/// and the policy permits isolating it.
pub(super) fn find(
    session: &mut Ec2Session<'_>,
    vpc: &str,
    host: &str,
    policy: &SafetyPolicy,
) -> Result<String, Interrupt> {
    let (name, value) = filter(host);
    let found = session.list(INSTANCES, &filter_params(&[("vpc-id", vpc), (name, &value)]))?;

    let instances: Vec<_> = found
        .iter()
        .flat_map(|reservation| items(&reservation["Instances"]))
        .filter(|instance| instance["State"]["Name"] != "terminated")
        .collect();
    let [instance] = instances[..] else {
        let count = instances.len();
        return Err(format!("{count} instances in {vpc} match {host:?}; expected one").into());
    };

    check(instance, policy)?;
    Ok(text(&instance["InstanceId"]).to_owned())
}

/// Rejects a resource description that contains any protected name or address.
pub(super) fn check(described: &Value, policy: &SafetyPolicy) -> Result<(), String> {
    // A name tag has the form `{"Key": "Name", "Value": "web1"}`.
    let tag = (described["Key"] == "Name").then_some("Value");
    for name in NAME_FIELDS.into_iter().chain(tag).filter_map(|field| described[field].as_str()) {
        // A tag can be arbitrary text, so ignore violations other than protection.
        if let Err(
            violation @ (PolicyViolation::Protected { .. } | PolicyViolation::Unresolved { .. }),
        ) = policy.check(&AffectedResource::Host(name.into()))
        {
            return Err(violation.to_string());
        }
    }

    // Containers get their addresses from prefixes delegated to an interface.
    for field in ["Ipv4Prefix", "Ipv6Prefix"] {
        if let Ok(network) = text(&described[field]).parse() {
            policy.check_listed(network).map_err(|violation| violation.to_string())?;
        }
    }

    let fields = described.as_object().into_iter().flat_map(|fields| fields.values());
    for nested in fields.chain(items(described)) {
        check(nested, policy)?;
    }
    Ok(())
}
