//! The safety check for OpenC2 targets that only an external service understands.
//!
//! Their effect is unknown, so they pass unless one of their strings names something protected
//! or too large a network. An `ipv6_connection` has the same limits as one of IPv4.

use super::network;
use crate::actions::traffic::{FirewallVerdict, Traffic};
use crate::safety::{self, AffectedResource, PolicyViolation, SafetyPolicy};
use ipnet::Ipv6Net;
use serde_json::{Map, Value};

/// Checks `value`, which is a target or a part of one, under the name of its `field`.
pub fn check(
    policy: &SafetyPolicy,
    verdict: FirewallVerdict,
    field: &str,
    value: &Value,
) -> Result<(), PolicyViolation> {
    match value {
        _ if field == "ipv6_connection" => check_connection(policy, verdict, value),
        Value::Object(fields) => check_object(policy, verdict, fields),
        Value::Array(parts) => {
            parts.iter().try_for_each(|part| check(policy, verdict, field, part))
        }
        Value::String(text) => match check_text(policy, verdict, field, text.trim()) {
            // Most strings are neither names nor addresses.
            Err(PolicyViolation::Unclear(_)) => Ok(()),
            result => result,
        },
        _ => Ok(()),
    }
}

/// Takes the networks in one object for the ends of a rule, of which only one must be narrow.
fn check_object(
    policy: &SafetyPolicy,
    verdict: FirewallVerdict,
    fields: &Map<String, Value>,
) -> Result<(), PolicyViolation> {
    let mut ends = fields.values().filter_map(|part| network(part.as_str()?.trim()));
    let has_narrow_end = ends.any(|end| policy.check_size(end).is_ok());
    let any_size = SafetyPolicy { ipv4_prefix: 0, ipv6_prefix: 0, ..policy.clone() };

    fields.iter().try_for_each(|(name, part)| {
        let policy = if has_narrow_end && part.is_string() { &any_size } else { policy };
        check(policy, verdict, name, part)
    })
}

/// Requires one end that passes, so that an attacker may be cut off from a protected address.
fn check_connection(
    policy: &SafetyPolicy,
    verdict: FirewallVerdict,
    connection: &Value,
) -> Result<(), PolicyViolation> {
    let check_end = |end| Traffic::Network(end).check(policy, verdict);
    ["src_addr", "dst_addr"]
        .into_iter()
        .filter_map(|end| network(connection[end].as_str()?))
        .map(check_end)
        .reduce(Result::or)
        // Without an address, the rule matches all of them.
        .unwrap_or_else(|| check_end(Ipv6Net::default().into()))
}

fn check_text(
    policy: &SafetyPolicy,
    verdict: FirewallVerdict,
    field: &str,
    text: &str,
) -> Result<(), PolicyViolation> {
    if let Some(network) = network(text) {
        return Traffic::Network(network).check(policy, verdict);
    }
    if verdict == FirewallVerdict::Allow {
        return Ok(());
    }

    // In other fields, words such as `system` and `admin` are rarely accounts.
    let field = field.to_lowercase();
    if field.contains("user") || field.contains("account") {
        return policy.check_account(text, &[]);
    }
    if text.contains('@') && !text.contains("://") {
        return policy.check_mail_addresses(text, &[text.to_owned()]);
    }
    safety::host(text).map_or(Ok(()), |host| policy.check(&AffectedResource::Host(host.into())))
}
