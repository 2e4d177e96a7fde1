//! Reads flows and sampling rates from the fields of a record.
//!
//! A NetFlow or IPFIX record is a list of numbered fields. Each exporter chooses which to send, so
//! most values have several possible sources, which are tried in turn.

use crate::fields::Field;
use crate::flow::{FlowRecord, ICMP, ICMPV6, Traffic};
use packets::SampledPacket;
use std::net::{IpAddr, SocketAddr};

/// The milliseconds from 1900, where NTP's time starts, to 1970.
const NTP_OFFSET_MILLIS: i64 = 2_208_988_800_000;

/// The bound on times from an exporter, which prevents overflows: the end of 32-bit seconds.
const MAX_MILLIS: u64 = u32::MAX as u64 * 1_000;

/// The fields in which exporters give one moment of a flow.
struct TimeFields {
    milliseconds: Field,
    seconds: Field,
    /// NTP timestamps: 32 bits of seconds since 1900, and 32 bits of fraction.
    ntp: [Field; 2],
    /// The microseconds before the export.
    age: Field,
    /// The milliseconds since the exporter booted.
    uptime: Field,
}

const START: TimeFields = TimeFields {
    milliseconds: Field::FLOW_START_MILLISECONDS,
    seconds: Field::FLOW_START_SECONDS,
    ntp: [Field::FLOW_START_MICROSECONDS, Field::FLOW_START_NANOSECONDS],
    age: Field::FLOW_START_DELTA_MICROSECONDS,
    uptime: Field::FLOW_START_SYS_UP_TIME,
};

const END: TimeFields = TimeFields {
    milliseconds: Field::FLOW_END_MILLISECONDS,
    seconds: Field::FLOW_END_SECONDS,
    ntp: [Field::FLOW_END_MICROSECONDS, Field::FLOW_END_NANOSECONDS],
    age: Field::FLOW_END_DELTA_MICROSECONDS,
    uptime: Field::FLOW_END_SYS_UP_TIME,
};

/// The change of a connection that made a firewall export a record.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum FirewallEvent {
    Created,
    Deleted,
    Denied,
    Updated,
}

/// The sender and the clock of one message.
#[derive(Clone, Copy)]
pub(crate) struct MessageHeader {
    pub exporter: IpAddr,
    /// Milliseconds since the epoch.
    pub exported_at: i64,
    /// The exporter's uptime in milliseconds at that moment, which wraps after 49 days.
    pub uptime: Option<u32>,
}

/// The part of an exporter to which a sampling rate applies.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum SamplingScope {
    Sampler(u64),
    Interface(u64),
}

/// The ends of a flow, and the traffic from its source.
struct FlowKey {
    protocol: u8,
    src: SocketAddr,
    dst: SocketAddr,
    sent: Traffic,
}

/// A data record or an options record.
pub(crate) struct Record<'a> {
    pub values: Vec<(Field, &'a [u8])>,
}

impl Record<'_> {
    fn value(&self, field: Field) -> Option<&[u8]> {
        self.values.iter().find(|(found, _)| *found == field).map(|(_, value)| *value)
    }

    /// Returns the first of `fields` that is present. Exporters may shorten any number.
    pub fn number(&self, fields: &[Field]) -> Option<u64> {
        let mut values = fields.iter().filter_map(|field| self.value(*field));
        let bytes = values.find(|bytes| (1..=8).contains(&bytes.len()))?;
        Some(bytes.iter().fold(0, |number, byte| (number << 8) | u64::from(*byte)))
    }

    /// Returns an address. A template for both families leaves the unused fields zero.
    fn address(&self, v4: Field, v6: Field) -> Option<IpAddr> {
        let v4 = self.value(v4).and_then(|bytes| <[u8; 4]>::try_from(bytes).ok());
        let v6 = self.value(v6).and_then(|bytes| <[u8; 16]>::try_from(bytes).ok());
        let addresses = [v4.map(IpAddr::from), v6.map(IpAddr::from)];
        addresses.into_iter().flatten().min_by_key(IpAddr::is_unspecified)
    }

    /// Returns the number of packets for which each sampled one stands.
    pub fn sampling_rate(&self) -> Option<u64> {
        let positive = |field| self.number(&[field]).filter(|number| *number > 0);
        let ratio = |all: u64, sampled: u64| (all.saturating_add(sampled / 2) / sampled).max(1);

        // Systematic sampling takes `interval` packets in a row, and then skips `space` packets.
        let systematic = || {
            let sampled = positive(Field::SAMPLING_PACKET_INTERVAL)?;
            // Some exporters put the rate itself into the interval, and omit the space.
            let space = self.number(&[Field::SAMPLING_PACKET_SPACE]);
            Some(space.map_or(sampled, |space| ratio(space.saturating_add(sampled), sampled)))
        };
        let random =
            || Some(ratio(positive(Field::SAMPLING_POPULATION)?, positive(Field::SAMPLING_SIZE)?));

        positive(Field::SAMPLING_INTERVAL)
            .or(positive(Field::SAMPLER_RANDOM_INTERVAL))
            .or_else(systematic)
            .or_else(random)
    }

    /// Returns the sampler and the interface that the record names, in this order.
    pub fn sampling_scopes(&self) -> impl Iterator<Item = SamplingScope> + use<> {
        let sampler = self.number(&[Field::SAMPLER_ID, Field::SELECTOR_ID]);
        let interface = self.number(&[Field::INGRESS_INTERFACE]).map(SamplingScope::Interface);
        sampler.map(SamplingScope::Sampler).into_iter().chain(interface)
    }

    pub fn firewall_event(&self) -> Option<FirewallEvent> {
        match self.number(&[Field::FIREWALL_EVENT, Field::ASA_FIREWALL_EVENT])? {
            1 => Some(FirewallEvent::Created),
            2 => Some(FirewallEvent::Deleted),
            3 => Some(FirewallEvent::Denied),
            5 => Some(FirewallEvent::Updated),
            _ => None,
        }
    }

    /// Reads a time field, capped at `MAX_MILLIS`.
    fn bounded(&self, field: Field) -> Option<i64> {
        Some(self.number(&[field])?.min(MAX_MILLIS) as i64)
    }

    pub fn boot_time(&self) -> Option<i64> {
        self.bounded(Field::SYSTEM_INIT_TIME_MILLISECONDS)
    }

    /// Returns a moment of the flow in milliseconds since the epoch.
    fn time(&self, fields: &TimeFields, header: MessageHeader) -> Option<i64> {
        if let Some(milliseconds) = self.bounded(fields.milliseconds) {
            return Some(milliseconds);
        }
        if let Some(seconds) = self.number(&[fields.seconds]) {
            return Some(seconds.saturating_mul(1_000).min(MAX_MILLIS) as i64);
        }
        if let Some(fixed_point) = self.number(&fields.ntp) {
            return Some(((u128::from(fixed_point) * 1_000) >> 32) as i64 - NTP_OFFSET_MILLIS);
        }
        if let Some(microseconds) = self.bounded(fields.age) {
            return Some(header.exported_at - microseconds / 1_000);
        }

        let moment = self.number(&[fields.uptime])? as u32;
        let uptime = header
            .uptime
            .or_else(|| Some((header.exported_at - self.boot_time()?) as u32))
            // Without the boot time, assume that the flow has just ended.
            .or_else(|| Some(self.number(&[END.uptime])? as u32))?;
        Some(header.exported_at - i64::from(uptime.wrapping_sub(moment).cast_signed()))
    }

    /// Returns the source and destination port, or the type and code of an ICMP message.
    fn ports(&self, protocol: u8) -> (u16, u16) {
        let read = |fields: &[Field]| self.number(fields).map(|number| number as u16);
        let src_port = read(&[Field::SOURCE_TRANSPORT_PORT]).unwrap_or(0);
        let dst_port = read(&[Field::DESTINATION_TRANSPORT_PORT]).unwrap_or(0);
        if !matches!(protocol, ICMP | ICMPV6) {
            return (src_port, dst_port);
        }

        let split = |both: u16| (both >> 8, both & 0xff);
        let both = read(&[Field::ICMP_TYPE_CODE_IPV4, Field::ICMP_TYPE_CODE_IPV6]);
        let kind = read(&[Field::ICMP_TYPE_IPV4, Field::ICMP_TYPE_IPV6]);
        let code = read(&[Field::ICMP_CODE_IPV4, Field::ICMP_CODE_IPV6]).unwrap_or(0);
        match (both, kind) {
            (Some(both @ 1..), _) => split(both),
            // Type 0 is an echo reply, whose identifier a firewall gives as the port.
            (_, Some(kind)) => (kind, code),
            // Without ICMP fields, as in v5, the destination port holds both the type and the code.
            _ if src_port == 0 => split(dst_port),
            _ => (src_port, dst_port),
        }
    }

    /// Reads one direction. `direction` selects its variant of the general counters, and `packets`
    /// and `bytes` are its counters as the initiator or responder.
    fn traffic(&self, direction: fn(Field) -> Field, packets: Field, bytes: Field) -> Traffic {
        let total_packets = self.number(&[direction(Field::PACKET_TOTAL_COUNT)]);
        let total_bytes = self.number(&[direction(Field::OCTET_TOTAL_COUNT)]);
        let packets =
            self.number(&[direction(Field::PACKET_DELTA_COUNT), packets]).or(total_packets);
        let bytes = self.number(&[direction(Field::OCTET_DELTA_COUNT), bytes]).or(total_bytes);

        // A total above this record's own count shows that an earlier record covered the rest.
        Traffic {
            packets,
            bytes,
            flags: self.number(&[direction(Field::TCP_CONTROL_BITS)]).map(|flags| flags as u8),
            is_continued: total_packets > packets || total_bytes > bytes,
        }
    }

    fn key_of_fields(&self) -> Option<FlowKey> {
        let src = self.address(Field::SOURCE_IPV4_ADDRESS, Field::SOURCE_IPV6_ADDRESS)?;
        let dst = self.address(Field::DESTINATION_IPV4_ADDRESS, Field::DESTINATION_IPV6_ADDRESS)?;
        let protocol = self.number(&[Field::PROTOCOL_IDENTIFIER]).unwrap_or(0) as u8;
        let (src_port, dst_port) = self.ports(protocol);
        Some(FlowKey {
            protocol,
            src: SocketAddr::new(src, src_port),
            dst: SocketAddr::new(dst, dst_port),
            sent: self.traffic(|field| field, Field::INITIATOR_PACKETS, Field::INITIATOR_OCTETS),
        })
    }

    /// Reads the record of a router that exports the start of each sampled frame instead of flows.
    fn key_of_frame(&self) -> Option<FlowKey> {
        let SampledPacket { protocol, src, dst, ip_bytes, tcp_flags } =
            SampledPacket::read(self.value(Field::DATA_LINK_FRAME_SECTION)?)?;
        let bytes = Some(ip_bytes.into());
        let sent = Traffic { packets: Some(1), bytes, flags: tcp_flags, is_continued: false };
        Some(FlowKey { protocol, src, dst, sent })
    }

    /// Returns the flow, or `None` if the record has no addresses.
    pub fn flow(&self, header: MessageHeader, sampling_rate: u64) -> Option<FlowRecord> {
        let FlowKey { protocol, src, dst, sent } =
            self.key_of_fields().or_else(|| self.key_of_frame())?;
        let end = self.time(&END, header).or(self.bounded(Field::OBSERVATION_TIME_MILLISECONDS));
        let start = self.time(&START, header).or(end).unwrap_or(header.exported_at);

        Some(FlowRecord {
            exporter: header.exporter,
            start,
            end: end.unwrap_or(start).max(start),
            protocol,
            src,
            dst,
            sent,
            received: self.traffic(
                Field::reversed,
                Field::RESPONDER_PACKETS,
                Field::RESPONDER_OCTETS,
            ),
            is_oriented: self
                .number(&[Field::INITIATOR_OCTETS, Field::INITIATOR_PACKETS])
                .is_some(),
            is_denied: self.firewall_event() == Some(FirewallEvent::Denied),
            sampling_rate,
        })
    }
}
