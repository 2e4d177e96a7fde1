//! Parses the table listing and maps traffic to set elements.
//!
//! The listing is the JSON output of `nft`. Several requests of playbooks can block the same
//! traffic, so each is recorded as an *owner* under its action key. Packets are matched against one
//! shared *lookup element*.

use crate::action_request::ActionKey;
use crate::actions::IoReply;
use crate::actions::traffic::{Connection, FirewallRule, FirewallVerdict, Traffic};
use crate::safety::{format_net, is_single};
use ipnet::{IpNet, Ipv4Net};
use serde_json::{Value, json};
use std::net::Ipv6Addr;

/// Name of Watchfire's table in the `inet` family.
pub(super) const NAME: &str = "watchfire";

/// The set that holds the generation number.
pub(super) const GENERATION: &str = "turn";

/// The set of owners. An action key has 128 bits and is stored as an IPv6 address.
pub(super) const OWNERS: &str = "owners";

/// Prefix of the error that `nft` prints for a missing table. A missing `nft` binary produces the
/// same words without this prefix.
const MISSING_TABLE_ERROR: &str = "Error: No such file or directory";

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Table {
    /// Number of the last change, or `None` before the first.
    pub generation: Option<u64>,
    /// One entry per action request.
    owners: Vec<Owner>,
    elements: Vec<LookupElement>,
    /// The number of rules in all chains, which reveals a flushed chain.
    rules: usize,
}

/// An element of a set in which packets are looked up.
#[derive(Clone, Debug, PartialEq)]
struct LookupElement {
    set: String,
    value: Value,
    /// Seconds until expiry.
    seconds: u32,
}

/// An action request with an active rule.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Owner {
    pub address: Ipv6Addr,
    /// The rule in its display format.
    pub rule: String,
    /// Seconds until expiry.
    pub seconds: u32,
}

pub(super) fn address_of(key: &ActionKey) -> Ipv6Addr {
    // Every real key is 32 hex digits, so the fallback matches no action request.
    u128::from_str_radix(key.as_str(), 16).map_or(Ipv6Addr::UNSPECIFIED, Ipv6Addr::from_bits)
}

/// Returns the objects in the listing of a table. A missing table has none.
pub(super) fn read_objects(reply: &IoReply) -> Result<Vec<Value>, String> {
    if let IoReply::Exit { code, errors, .. } = reply
        && *code != 0
        && errors.lines().any(|line| line.starts_with(MISSING_TABLE_ERROR))
    {
        return Ok(Vec::new());
    }

    let mut listing: Value = serde_json::from_str(reply.output()?)
        .map_err(|error| format!("cannot parse the nft output as JSON: {error}"))?;
    let objects = listing.get_mut("nftables").and_then(Value::as_array_mut);
    Ok(std::mem::take(objects.ok_or("nft returned no ruleset")?))
}

impl Table {
    pub fn read(reply: &IoReply) -> Result<Self, String> {
        let mut table = Self::default();
        for object in read_objects(reply)? {
            table.rules += usize::from(object.get("rule").is_some());
            if let Some(set) = object.get("set") {
                table.add_set(set);
            }
        }
        Ok(table)
    }

    fn add_set(&mut self, set: &Value) {
        let name = set["name"].as_str().unwrap_or_default();
        for listed in set["elem"].as_array().into_iter().flatten() {
            // An element is a bare value, or `{"elem": {"val": VALUE, "expires": SECONDS}}`.
            let element = listed.get("elem").unwrap_or(listed);
            let value = element.get("val").unwrap_or(element);
            let seconds = element["expires"].as_u64().unwrap_or_default();
            let seconds = u32::try_from(seconds).unwrap_or(u32::MAX);

            match name {
                GENERATION => self.generation = value.as_u64(),
                OWNERS => {
                    if let Some(address) = value.as_str().and_then(|text| text.parse().ok())
                        && let Some(rule) = element["comment"].as_str()
                    {
                        self.owners.push(Owner { address, rule: rule.to_owned(), seconds });
                    }
                }
                _ => self.elements.push(LookupElement {
                    set: name.to_owned(),
                    value: value.clone(),
                    seconds,
                }),
            }
        }
    }

    /// Returns the owners of `rule`, restricted to `key` if it is given.
    pub fn owners_of(&self, rule: &FirewallRule, key: Option<&ActionKey>) -> Vec<&Owner> {
        let text = rule.to_string();
        let address = key.map(address_of);
        let matches = |owner: &&Owner| {
            owner.rule == text && address.is_none_or(|address| owner.address == address)
        };
        self.owners.iter().filter(matches).collect()
    }

    /// Returns the seconds remaining on the lookup element for `rule`.
    pub fn remaining_secs(&self, rule: &FirewallRule) -> Option<u32> {
        let (set, value) = set_element(rule);
        self.elements
            .iter()
            .find(|element| element.set == set && element.value == value)
            .map(|element| element.seconds)
    }

    /// Returns the seconds remaining if `key` owns `rule`, its lookup element exists and the chains
    /// are intact.
    pub fn in_force(&self, key: &ActionKey, rule: &FirewallRule) -> Option<u32> {
        let owner_secs = self.owners_of(rule, Some(key)).first()?.seconds;
        let is_intact = self.rules == *super::batch::RULE_COUNT;
        self.remaining_secs(rule).filter(|_| is_intact).map(|seconds| seconds.min(owner_secs))
    }
}

/// Returns the set name and element for `rule`, in the form that `nft` lists.
pub(super) fn set_element(rule: &FirewallRule) -> (String, Value) {
    let verdict = match rule.verdict {
        FirewallVerdict::Allow => "allowed",
        FirewallVerdict::Deny => "denied",
    };
    match &rule.traffic {
        Traffic::Network(network) => {
            let family = if matches!(network, IpNet::V4(_)) { "4" } else { "6" };
            let set = if is_single(*network) { "addresses" } else { "networks" };
            (format!("{verdict}-{set}{family}"), range(*network))
        }
        Traffic::Connection(connection) => {
            (format!("{verdict}-connections"), connection_element(connection))
        }
    }
}

/// Encodes a network as JSON. A single address must be bare, because `nft` lists it that way.
fn range(network: IpNet) -> Value {
    if is_single(network) {
        json!(format_net(network))
    } else {
        json!({ "prefix": { "addr": network.network(), "len": network.prefix_len() } })
    }
}

/// Encodes a connection, with the full range for each unspecified part.
fn connection_element(connection: &Connection) -> Value {
    let address = |end: Option<Ipv4Net>| range(end.unwrap_or_default().into());
    let port =
        |port: Option<u16>| port.map_or(json!({ "range": [0, u16::MAX] }), |port| json!(port));
    let protocol = connection
        .protocol
        .map_or(json!({ "range": [0, u8::MAX] }), |protocol| json!(protocol.name()));
    json!({ "concat": [
        address(connection.source),
        address(connection.destination),
        protocol,
        port(connection.source_port),
        port(connection.destination_port),
    ] })
}
