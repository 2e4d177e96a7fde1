//! Measures the traffic that floods consist of, per vector, for each target address and its
//! network, and sets the `flood.*` window fields.
//!
//! A *meter* holds the rate and baseline of one vector at one target.

mod meter;
#[cfg(test)]
mod tests;

use super::CrossShardState;
use crate::floods::{is_reversed, network_address};
use crate::source_windows::is_echo_request;
use crate::timelines::{Timelines, WINDOW_SKEW};
use crate::window_fields::{WindowField, WindowValues};
use domain::entropy::mix64;
use domain::event::{ConnState, Flow, Protocol, Value};
use domain::{Endpoint, Event, Host, Timestamp};
pub(crate) use meter::FloodMeter;
use meter::{FloodRates, Reading, Sample};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;

/// Seconds for which a network's traffic must have been logged before its baselines count. This
/// is two export intervals of a typical router.
const WARM_UP: f64 = 120.0;

/// A network's minimum rates are this multiple of those of one address.
const NETWORK_FACTOR: f32 = 10.0;

/// UDP services that answer a small forged request with a large response: QOTD, chargen, DNS, TFTP,
/// portmap, NTP, NetBIOS, SNMP, CLDAP, SLP, RIP, SQL Server Browser, SSDP, Apple Remote Desktop,
/// WS-Discovery, mDNS, CoAP and memcached.
const REFLECTOR_PORTS: [u16; 18] =
    [17, 19, 53, 69, 111, 123, 137, 161, 389, 427, 520, 1434, 1900, 3283, 3702, 5353, 5683, 11211];

/// Mean packet sizes in bytes from which the responses of DNS, and of the others, are amplified.
const MIN_AMPLIFIED_DNS_BYTES: f32 = 512.0;
const MIN_AMPLIFIED_BYTES: f32 = 200.0;

const METERS: Timelines<FloodMeter> = Timelines { time: FloodMeter::latest, skew: WINDOW_SKEW };
const NETWORKS: Timelines<WatchedNetwork> =
    Timelines { time: |network| network.span.map(|(_, last)| last), skew: WINDOW_SKEW };

/// A kind of flood. The discriminant is the value of `flood.vector`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Vector {
    Syn = 1,
    Udp = 2,
    Icmp = 3,
    Amplification = 4,
}

impl Vector {
    /// Returns the lowest rate of a flood of one address, in packets per second. A SYN costs its
    /// target more than a datagram does.
    const fn min_rate(self) -> f32 {
        if matches!(self, Self::Syn) { 100.0 } else { 500.0 }
    }

    /// Returns the keys of the meters of `address` and of its network.
    fn keys(self, address: IpAddr) -> [u64; 2] {
        let key = |hash: u64, scope: u64| mix64(hash ^ mix64(self as u64 * 2 + scope));
        [key(Host::Ip(address).hash64(), 0), key(network_key(address), 1)]
    }
}

/// Returns the key of the /24 or /64 around `address`, over which a flood may be spread.
fn network_key(address: IpAddr) -> u64 {
    Host::Ip(network_address(address)).hash64()
}

/// The flows of any kind that a network has received.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct WatchedNetwork {
    /// The earliest end and the latest start of a flow.
    span: Option<(Timestamp, Timestamp)>,
    /// Half-open connections minus other flows.
    half_open_excess: i32,
}

impl WatchedNetwork {
    fn add(&mut self, event: &Event, is_half_open: bool) {
        let (first, last) = self.span.unwrap_or((event.end_time(), event.time));
        self.span = Some((first.min(event.end_time()), last.max(event.time)));
        let step = if is_half_open { 1 } else { -1 };
        self.half_open_excess = self.half_open_excess.saturating_add(step);
    }

    fn has_baseline(&self) -> bool {
        self.span.is_some_and(|(first, last)| last.since(first) >= WARM_UP)
    }
}

/// One end of a flow, and the packets that it sent.
struct FlowEnd<'a> {
    endpoint: &'a Endpoint,
    is_inside: bool,
    packets: Option<u64>,
}

/// A flow in the direction of its packets.
struct Traffic<'a> {
    event: &'a Event,
    flow: &'a Flow,
    from: &'a Endpoint,
    to: IpAddr,
    is_from_inside: bool,
    is_to_inside: bool,
    packets: f32,
    bytes: Option<f32>,
    /// Packets in the other direction, or `None` if the log has one record per direction.
    replies: Option<u64>,
}

impl<'a> Traffic<'a> {
    /// Returns `None` if the flow lacks an endpoint, or its receiver is not an IP address.
    fn new(event: &'a Event, flow: &'a Flow) -> Option<Self> {
        let mut sender = FlowEnd {
            endpoint: event.src.as_ref()?,
            is_inside: event.is_src_internal(),
            packets: flow.orig_packets,
        };
        let mut receiver = FlowEnd {
            endpoint: event.dst.as_ref()?,
            is_inside: event.is_dst_internal(),
            packets: flow.resp_packets,
        };
        let mut bytes = flow.orig_ip_bytes.or(flow.orig_bytes);
        // Zeek takes the sender of a datagram from a service port for the responder, even if it
        // saw no request.
        if is_reversed(event) {
            std::mem::swap(&mut sender, &mut receiver);
            bytes = flow.resp_ip_bytes.or(flow.resp_bytes);
        }

        let Host::Ip(to) = receiver.endpoint.host else { return None };
        Some(Self {
            event,
            flow,
            from: sender.endpoint,
            to,
            is_from_inside: sender.is_inside,
            is_to_inside: receiver.is_inside,
            packets: sender.packets.unwrap_or(1).max(1) as f32,
            bytes: bytes.map(|bytes| bytes as f32),
            replies: receiver.packets,
        })
    }

    /// Returns whether the receiver may be one of the site's hosts. If neither end is known to be
    /// internal, the site uses public addresses.
    fn is_inbound(&self) -> bool {
        let is_broadcast = matches!(self.to, IpAddr::V4(address) if address.is_broadcast());
        (self.is_to_inside || !self.is_from_inside) && !self.to.is_multicast() && !is_broadcast
    }

    /// Returns the kind of flood that this flow could be part of.
    fn vector(&self) -> Option<Vector> {
        match self.flow.protocol {
            Protocol::Tcp => self.is_half_open().then_some(Vector::Syn),
            Protocol::Udp if self.is_answered() => None,
            Protocol::Udp if self.is_amplified() => Some(Vector::Amplification),
            Protocol::Udp => Some(Vector::Udp),
            Protocol::Icmp => {
                let ports = [self.from.port, self.event.dst.as_ref()?.port];
                is_echo_request(self.event, ports).then_some(Vector::Icmp)
            }
            Protocol::Other => None,
        }
    }

    /// Returns whether a TCP client sent a SYN and did not complete the handshake.
    fn is_half_open(&self) -> bool {
        // Zeek's states: S0 is an unanswered SYN, REJ a rejected one, RSTOS0 a SYN that its sender
        // reset, S1 an open connection and RSTO one that the client reset. In a history, `S` is the
        // SYN, `h` the SYN-ACK and `R` the client's reset.
        // A one-sided flow is a working connection of which the sensor missed one direction.
        match (self.flow.state, self.flow.history.as_deref()) {
            (ConnState::S0, _) => !self.flow.is_one_sided(),
            // In a record of one direction, a reset may be the reply to a scanner.
            (ConnState::REJ | ConnState::RSTOS0, _) => {
                self.replies.is_some() && !self.flow.is_one_sided()
            }
            // An open port answers a forged SYN, and the owner of the address may reset that.
            (ConnState::S1 | ConnState::RSTO, Some(history)) => {
                history.starts_with("Sh") && history.bytes().all(|flag| b"ShR".contains(&flag))
            }
            // Without a history, the sign is that the client sent nothing after its SYN.
            (ConnState::S1, None) => self.flow.orig_packets == Some(1) && self.replies > Some(0),
            _ => false,
        }
    }

    /// Returns whether the receiver replied. Without a count of its packets, the signs are Zeek's
    /// state for a completed exchange (SF) and received bytes.
    fn is_answered(&self) -> bool {
        let has_reply = self.flow.state == ConnState::SF || self.flow.received() > Some(0);
        self.replies.map_or(has_reply, |replies| replies > 0)
    }

    fn is_amplified(&self) -> bool {
        let port = self.from.port.unwrap_or(0);
        let min = if port == 53 { MIN_AMPLIFIED_DNS_BYTES } else { MIN_AMPLIFIED_BYTES };
        REFLECTOR_PORTS.contains(&port)
            && self.bytes.is_none_or(|bytes| bytes / self.packets >= min)
    }

    /// Returns whether no server receives much of this traffic in normal operation, so that a
    /// flood can be recognized without a baseline.
    fn is_never_usual(&self, vector: Vector, network: &WatchedNetwork) -> bool {
        match vector {
            // Sampling turns the first packet of a working connection into a lone SYN, so sampled
            // SYNs count only while they outnumber the network's other flows.
            Vector::Syn => {
                let is_sampled = matches!(self.event.extra("sampling_rate"), Some(Value::Int(2..)));
                !is_sampled || network.half_open_excess > 0
            }
            // The log must show replies, or nothing proves that the datagrams went unanswered. The
            // sender must be external, because collectors of logs and metrics never answer.
            Vector::Udp => self.replies.is_some() && !self.is_from_inside,
            Vector::Icmp => true,
            // Either the log shows that nothing was requested, or the responses are known to be
            // large and come from outside.
            Vector::Amplification => {
                self.replies.is_some() || self.bytes.is_some() && !self.is_from_inside
            }
        }
    }

    fn sample(&self) -> Sample {
        Sample {
            time: self.event.time,
            seconds: self.flow.duration.unwrap_or(0.0),
            packets: self.packets,
            bytes: self.bytes.unwrap_or(0.0),
        }
    }
}

/// Sets the fields that describe a flood, of which `traffic` is a part.
fn set_flood_fields(
    flood: FloodRates,
    vector: Vector,
    traffic: &Traffic<'_>,
    window: &mut WindowValues,
) {
    // 8 bits per byte, and 100,000 bits per tenth of a megabit.
    let tenths_of_mbit = (flood.bytes * 8e-5).round();

    window.set(WindowField::FloodSurge, 1.0);
    window.set(WindowField::FloodVector, f32::from(vector as u8));
    window.set(WindowField::FloodPacketRate, flood.packets.round());
    window.set(WindowField::FloodMbitRate, tenths_of_mbit / 10.0);
    window.set(WindowField::FloodUsualRate, flood.usual.ceil());
    window.set(WindowField::FloodHosts, flood.hosts.round());
    if vector == Vector::Amplification {
        window.set(WindowField::FloodReflectorPort, f32::from(traffic.from.port.unwrap_or(0)));
    }
}

impl CrossShardState {
    /// Counts a flow at its target, and sets the `flood.*` fields if it is part of a flood.
    pub(super) fn update_floods(
        &mut self,
        event: &Event,
        flow: &Flow,
        owner: u64,
        window: &mut WindowValues,
    ) {
        let Some(traffic) = Traffic::new(event, flow) else { return };
        if flow.protocol == Protocol::Udp && traffic.replies.is_none() {
            self.credit_sender(&traffic, owner);
        }
        if !traffic.is_inbound() {
            return;
        }

        let vector = traffic.vector();
        let key = network_key(traffic.to);
        let network = NETWORKS.touch(&mut self.watched_networks, key, owner, event);
        network.add(event, vector == Some(Vector::Syn));
        let Some(vector) = vector else { return };

        let host_context = meter::Context {
            min_rate: vector.min_rate(),
            has_baseline: network.has_baseline(),
            is_never_usual: traffic.is_never_usual(vector, network),
            source: traffic.from.host.hash64(),
            host: None,
        };
        let network_context = meter::Context {
            min_rate: host_context.min_rate * NETWORK_FACTOR,
            host: Some(Host::Ip(traffic.to).hash64()),
            ..host_context
        };

        let [host_key, network_key] = vector.keys(traffic.to);
        let sample = traffic.sample();
        let network_meter = METERS.touch(&mut self.flood_meters, network_key, owner, event);
        let at_network = network_meter.receive(&sample, &network_context);
        let host_meter = METERS.touch(&mut self.flood_meters, host_key, owner, event);
        let at_host = host_meter.receive(&sample, &host_context);

        // An onset is a burst that becomes a flood if it continues.
        match (at_network, at_host) {
            (Reading::Flood(flood), _) | (_, Reading::Flood(flood)) => {
                set_flood_fields(flood, vector, &traffic, window)
            }
            (Reading::Onset, _) | (_, Reading::Onset) => window.set(WindowField::FloodSurge, 1.0),
            (Reading::Normal, Reading::Normal) => {}
        }
    }

    /// Counts datagrams for their sender. If a log has one record per direction, they are the only
    /// sign that the datagrams which the sender receives are wanted.
    fn credit_sender(&mut self, traffic: &Traffic<'_>, owner: u64) {
        let Host::Ip(sender) = traffic.from.host else { return };
        let keys = [Vector::Udp, Vector::Amplification].map(|vector| vector.keys(sender));
        for &key in keys.as_flattened() {
            // A forged sender must not create state.
            if self.flood_meters.contains(key) {
                let meter = METERS.touch(&mut self.flood_meters, key, owner, traffic.event);
                meter.send(&traffic.sample());
            }
        }
    }
}
