//! Removes the link-layer headers in front of an IP packet.

use crate::file::Frame;
use crate::problems::Problem;
use etherparse::{EtherType, LaxSlicedPacket};

/// The EtherType with which tunnels announce a whole Ethernet frame.
pub(crate) const BRIDGED_ETHERNET: u16 = 0x6558;

const VLAN_TAGS: [u16; 3] = [0x8100, 0x88a8, 0x9100];
const MPLS: [u16; 2] = [0x8847, 0x8848];
const PPPOE_SESSION: u16 = 0x8864;

/// Up to this value, the type field of an Ethernet header holds the length of an LLC frame.
const MAX_LLC_BYTES: u16 = 1_500;

/// The LLC header after which an EtherType follows (RFC 1042).
const SNAP_HEADER: [u8; 6] = [0xaa, 0xaa, 3, 0, 0, 0];

/// The attribute of an NFLOG message that holds the packet.
const NFLOG_PAYLOAD: u16 = 9;

/// The bytes of a packet, from the header of some layer on.
#[derive(Clone, Copy)]
pub(crate) enum Layer<'a> {
    /// The payload of an EtherType.
    Typed(u16, &'a [u8]),
    /// An IP packet of either version.
    Ip(&'a [u8]),
}

impl<'a> Layer<'a> {
    /// Returns the first layer of a frame. Link types are numbered as in tcpdump's registry.
    pub fn of_frame(frame: &Frame<'a>) -> Result<Self, Problem> {
        let bytes = frame.bytes;
        let layer = match frame.link_type {
            1 => Some(Self::Typed(BRIDGED_ETHERNET, bytes)),
            113 => typed(bytes, 14, 16),             // Linux cooked
            276 => typed(bytes, 0, 20),              // Linux cooked, version 2
            0 | 108 => bytes.get(4..).map(Self::Ip), // BSD loopback
            12 | 14 | 101 | 228 | 229 => Some(Self::Ip(bytes)), // Raw IP
            239 => nflog_payload(bytes).map(Self::Ip),
            other => return Err(Problem::LinkType(other)),
        };
        layer.ok_or(Problem::Malformed)
    }

    /// Skips all further link-layer headers, and slices the packet behind them.
    pub fn slice(mut self) -> Result<LaxSlicedPacket<'a>, Problem> {
        // Each header is at least four bytes long, so the loop ends.
        loop {
            let (ether_type, bytes) = match self {
                Self::Ip(bytes) => {
                    return LaxSlicedPacket::from_ip(bytes).or(Err(Problem::Malformed));
                }
                Self::Typed(ether_type, bytes) => (ether_type, bytes),
            };

            let next = match ether_type {
                BRIDGED_ETHERNET => typed(bytes, 12, 14),
                _ if VLAN_TAGS.contains(&ether_type) => typed(bytes, 2, 4),
                _ if MPLS.contains(&ether_type) => mpls_payload(bytes),
                // After the PPPoE header comes PPP's protocol: 0x21 for IPv4, or 0x57 for IPv6.
                PPPOE_SESSION => match bytes.get(6..) {
                    Some([0, 0x21 | 0x57, packet @ ..]) => Some(Self::Ip(packet)),
                    _ => return Err(Problem::NotIp),
                },
                ..=MAX_LLC_BYTES if bytes.starts_with(&SNAP_HEADER) => typed(bytes, 6, 8),
                _ => return Ok(LaxSlicedPacket::from_ether_type(EtherType(ether_type), bytes)),
            };
            self = next.ok_or(Problem::Malformed)?;
        }
    }
}

/// Returns the payload of a header that has an EtherType at `type_offset`.
pub(crate) fn typed(bytes: &[u8], type_offset: usize, header_bytes: usize) -> Option<Layer<'_>> {
    let ether_type = u16::from_be_bytes(*bytes.get(type_offset..)?.first_chunk()?);
    Some(Layer::Typed(ether_type, bytes.get(header_bytes..)?))
}

/// Skips a stack of labels. MPLS does not name its payload, so the first four bits decide: an IP
/// version, or zero for the control word of an Ethernet pseudowire (RFC 4385).
fn mpls_payload(bytes: &[u8]) -> Option<Layer<'_>> {
    let (labels, _) = bytes.as_chunks::<4>();
    let bottom = labels.iter().position(|label| label[2] & 1 == 1)?;
    let payload = &bytes[4 * (bottom + 1)..];

    match payload.first()? >> 4 {
        4 | 6 => Some(Layer::Ip(payload)),
        0 => Some(Layer::Typed(BRIDGED_ETHERNET, payload.get(4..)?)),
        _ => Some(Layer::Typed(BRIDGED_ETHERNET, payload)),
    }
}

/// Finds the packet among the attributes of an NFLOG message. They follow a four-byte header. Each
/// has a 16-bit length that includes its own header, a 16-bit type, and a value padded to four
/// bytes.
fn nflog_payload(message: &[u8]) -> Option<&[u8]> {
    let mut attributes = message.get(4..)?;
    loop {
        let ([length, kind], _) = attributes.first_chunk::<4>()?.as_chunks::<2>() else {
            return None;
        };

        // They are in the capturing host's byte order, which the type reveals: all are below 256.
        let read = if kind[0] == 0 { u16::from_be_bytes } else { u16::from_le_bytes };
        let length = usize::from(read(*length)).max(4);
        if read(*kind) == NFLOG_PAYLOAD {
            return attributes.get(4..length.min(attributes.len()));
        }
        attributes = attributes.get(length.next_multiple_of(4)..)?;
    }
}
