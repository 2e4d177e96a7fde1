//! Connects flood measurements to findings. The feature stage sets the `window.flood.*` fields. A
//! rule that matches on them reports the flood's target, because the sources may be forged.
//!
//! A *vector* is a kind of flood, such as SYN or UDP.

use crate::window_fields::{WINDOW_PREFIX, WindowField, WindowValues};
use domain::event::Protocol;
use domain::terms::TermRank;
use domain::{Body, Endpoint, Event, Finding, Host, RuleHit, Text, Verdict};
use ipnet::IpNet;
use std::net::IpAddr;

/// The field of a rule hit that names the flooded address or network.
const TARGET_FIELD: &str = "flood_target";

/// The measurements that every hit of a flood rule shows.
const RATE_FIELDS: [WindowField; 3] =
    [WindowField::FloodPacketRate, WindowField::FloodMbitRate, WindowField::FloodUsualRate];

/// Returns whether a flow's only packets came from its responder. Zeek takes the sender of a
/// datagram from a service port for the server, even if it saw no request.
pub(crate) fn is_reversed(event: &Event) -> bool {
    matches!(&event.body, Body::Flow(flow) if flow.protocol == Protocol::Udp
        && flow.orig_packets == Some(0)
        && flow.resp_packets > Some(0))
}

/// Returns the end of a flow that receives its packets.
pub fn receiver(event: &Event) -> Option<&Endpoint> {
    if is_reversed(event) { event.src.as_ref() } else { event.dst.as_ref() }
}

/// Returns the network over which a flood of `address` may be spread: its /24 or /64.
pub fn network(address: IpAddr) -> IpNet {
    IpNet::new_assert(network_address(address), if address.is_ipv4() { 24 } else { 64 })
}

/// Returns the first address of the /24 or /64 around `address`.
pub(crate) fn network_address(address: IpAddr) -> IpAddr {
    match address {
        IpAddr::V4(address) => IpAddr::V4((address.to_bits() >> 8 << 8).into()),
        IpAddr::V6(address) => IpAddr::V6((address.to_bits() >> 64 << 64).into()),
    }
}

/// Adds the target and the rates to the `fields` of a rule that matched on a flood.
pub fn annotate(fields: &mut Vec<(Text, Text)>, event: &Event, window: &WindowValues) {
    let is_about_flood = |(name, _): &(Text, Text)| name.starts_with("window.flood.");
    if window.get(WindowField::FloodVector) == 0.0 || !fields.iter().any(is_about_flood) {
        return;
    }

    let Some(&Endpoint { host: Host::Ip(address), .. }) = receiver(event) else { return };
    let is_spread = window.get(WindowField::FloodHosts) > 1.0;
    let target = if is_spread { network(address).to_string() } else { address.to_string() };
    let mut added: Vec<(Text, Text)> = vec![(TARGET_FIELD.into(), target.into())];
    for field in RATE_FIELDS {
        let name = Text::from(WINDOW_PREFIX) + field.name();
        added.push((name, window.get(field).to_string().into()));
    }

    // The added fields go first, where `target` and `describe` expect them.
    fields.retain(|(name, _)| added.iter().all(|(other, _)| name != other));
    fields.splice(0..0, added);
}

/// Returns the flooded address or network if `hit` is that of a flood rule.
pub fn target(hit: &RuleHit) -> Option<&str> {
    hit.fields.first().filter(|(name, _)| name == TARGET_FIELD).map(|(_, target)| target.as_str())
}

/// Returns the most severe hit of a flood rule.
pub fn hit(verdict: &Verdict) -> Option<&RuleHit> {
    verdict.rules.iter().filter(|hit| target(hit).is_some()).max_by_key(|hit| hit.severity)
}

/// Returns the flooded address or network if `finding` reports a flood by many sources.
pub fn finding_target(finding: &Finding) -> Option<Host> {
    if finding.is_denial_of_service() { finding.entity.crowd_target() } else { None }
}

/// Describes a flood by its vector, target and rates. A higher rate has a better rank.
pub fn describe(hit: &RuleHit) -> Option<(TermRank, String)> {
    // `annotate` puts the target first, followed by `RATE_FIELDS`.
    let target = target(hit)?;
    let [_, (_, packets), (_, mbits), (_, usual), ..] = &hit.fields[..] else { return None };
    let packets: f32 = packets.parse().ok()?;
    let mbits: f32 = mbits.parse().ok()?;
    let usual: f32 = usual.parse().ok()?;

    let count = |rate: f32| formatting::number(two_digits(rate) as u64);
    // Some logs have no byte counts, and a small bandwidth explains nothing.
    let bandwidth = if mbits >= 1.0 { format!(", {} Mbit/s", count(mbits)) } else { String::new() };
    let usual = if usual >= 1.0 { format!("at most {}", count(usual)) } else { "none".into() };

    let title = &hit.title;
    let rate = count(packets);
    let text = format!("{title} against {target}: {rate} packets/s (usually {usual}){bandwidth}");
    Some((TermRank::by_size(two_digits(packets)), text))
}

/// Rounds to an integer with two significant digits, so that a description rarely changes.
fn two_digits(value: f32) -> f64 {
    let value = f64::from(value);
    let unit = 10f64.powf((value.log10().floor() - 1.0).max(0.0));
    (value / unit).round() * unit
}
