//! TCP-level faults: bit flips that pass the checksum, and a firewall that has lost its connection
//! table. Other packets pass unchanged.

use std::collections::{BTreeMap, BTreeSet};

/// Offset of the flags in the TCP header, and flag values.
const FLAGS: usize = 13;
const SYN: u8 = 0x02;
const RST_ACK: u8 = 0x14;

/// Returns the offsets of the TCP header and the payload in an IPv4 packet.
fn places(packet: &[u8]) -> Option<(usize, usize)> {
    let byte = |at: usize| packet.get(at).copied().map(usize::from);
    let tcp = (byte(0)? & 15) * 4;
    let data = tcp + (byte(tcp + 12).filter(|_| packet[9] == 6)? >> 4) * 4;
    (tcp + 20 <= data && data <= packet.len()).then_some((tcp, data))
}

/// Sets one byte of a segment and updates the checksum incrementally (RFC 1624).
fn change(packet: &mut [u8], tcp: usize, at: usize, to: u8) {
    // A byte is either the high or the low half of its 16-bit word.
    let word = |byte: u8| if (at - tcp).is_multiple_of(2) { [byte, 0] } else { [0, byte] };
    let [before, after] = [packet[at], to].map(|byte| u16::from_be_bytes(word(byte)));
    packet[at] = to;
    let sum = !u16::from_be_bytes([packet[tcp + 16], packet[tcp + 17]]);
    let sum = [!before, after].into_iter().fold(sum, |sum, more| {
        let (sum, carry) = sum.overflowing_add(more);
        sum + u16::from(carry)
    });
    packet[tcp + 16..tcp + 18].copy_from_slice(&(!sum).to_be_bytes());
}

/// Flips one payload bit. Packets without a payload are left unchanged.
pub fn corrupt(packet: &mut [u8], drawn: u64) {
    let Some((tcp, data)) = places(packet).filter(|(_, data)| *data < packet.len()) else { return };
    let at = data + (drawn >> 3) as usize % (packet.len() - data);
    change(packet, tcp, at, packet[at] ^ 1 << (drawn % 8));
}

/// The connections between two endpoints that were opened after the table was lost.
#[derive(Debug)]
struct Known {
    /// Whether packets of unknown connections are answered with a reset.
    told: bool,
    /// Port pairs, with the port of the lower-numbered endpoint first.
    ports: BTreeSet<(u16, u16)>,
}

/// The firewall's decision on a packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    Passes,
    Lost,
    /// The packet was rewritten into a reset for its sender.
    Reset,
}

/// The connection table of a firewall that has restarted.
#[derive(Debug, Default)]
pub struct Memory(BTreeMap<(usize, usize), Known>);

impl Memory {
    /// Forgets all existing connections between `pairs`.
    pub fn forget(&mut self, pairs: &[(usize, usize)], told: bool) {
        for (from, to) in pairs {
            let known = Known { told, ports: BTreeSet::new() };
            self.0.insert((*from.min(to), *from.max(to)), known);
        }
    }

    /// From now on, answers packets of forgotten connections with a reset.
    pub fn tell(&mut self) {
        self.0.values_mut().for_each(|known| known.told = true);
    }

    /// Filters a packet. Packets of forgotten connections do not pass.
    pub fn meets(&mut self, (from, to): (usize, usize), packet: &mut [u8]) -> Fate {
        let Some(known) = self.0.get_mut(&(from.min(to), from.max(to))) else {
            return Fate::Passes;
        };
        let Some((tcp, _)) = places(packet) else { return Fate::Passes };
        let port = |at: usize| u16::from_be_bytes([packet[tcp + at], packet[tcp + at + 1]]);
        let ports = if from < to { (port(0), port(2)) } else { (port(2), port(0)) };
        if packet[tcp + FLAGS] & SYN != 0 {
            known.ports.insert(ports);
        } else if !known.ports.contains(&ports) {
            if !known.told {
                return Fate::Lost;
            }
            // Swapping addresses, ports and sequence numbers leaves the checksums valid. It also
            // yields the sequence number that the sender expects, without which it would ignore the
            // reset.
            for (one, other, bytes) in [(12, 16, 4), (tcp, tcp + 2, 2), (tcp + 4, tcp + 8, 4)] {
                (0..bytes).for_each(|byte| packet.swap(one + byte, other + byte));
            }
            change(packet, tcp, tcp + FLAGS, RST_ACK);
            return Fate::Reset;
        }
        Fate::Passes
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use threat::entropy::mix64;

    /// Builds a TCP/IPv4 packet with the payload `data`.
    fn packet(data: &[u8]) -> Vec<u8> {
        let mut packet = vec![0; 40];
        (packet[0], packet[9], packet[32]) = (0x45, 6, 5 << 4);
        packet.extend(data);
        let sum = !sum(&packet[20..]);
        packet[36..38].copy_from_slice(&sum.to_be_bytes());
        packet
    }

    /// Computes a receiver's checksum, which is all ones for an intact segment. The addresses are 0
    /// here.
    fn sum(segment: &[u8]) -> u16 {
        let words = segment
            .chunks(2)
            .map(|w| u32::from(u16::from_be_bytes([w[0], w.get(1).copied().unwrap_or_default()])));
        let sum = words.sum::<u32>();
        let sum = (sum & 0xffff) + (sum >> 16);
        ((sum & 0xffff) + (sum >> 16)) as u16
    }

    #[test]
    fn a_wrong_bit_is_in_the_data_and_no_checksum_tells() {
        let whole = packet(b"what a node says to another");
        assert_eq!(sum(&whole[20..]), 0xffff);
        for drawn in 0..400 {
            let mut wrong = whole.clone();
            corrupt(&mut wrong, mix64(drawn));
            assert_eq!(sum(&wrong[20..]), 0xffff, "{drawn}");
            let bits = |at: usize| (wrong[at] ^ whole[at]).count_ones();
            assert_eq!((40..wrong.len()).map(bits).sum::<u32>(), 1);
            assert_eq!(wrong[..36], whole[..36]);
        }
        for mut small in [packet(b""), vec![0x45; 12], Vec::new()] {
            let before = small.clone();
            corrupt(&mut small, 7);
            assert_eq!(small, before);
        }
    }

    /// Builds a packet between two ports.
    fn between(ports: [u8; 2], flags: u8) -> Vec<u8> {
        let mut packet = packet(b"data");
        for (at, to) in [(21, ports[0]), (23, ports[1]), (33, flags)] {
            change(&mut packet, 20, at, to);
        }
        packet
    }

    #[test]
    fn connections_from_before_do_not_pass_and_new_ones_do() {
        for (told, fate) in [(true, Fate::Reset), (false, Fate::Lost)] {
            let mut memory = Memory::default();
            let meets = |memory: &mut Memory, way, ports, flags| {
                let mut packet = between(ports, flags);
                let fate = memory.meets(way, &mut packet);
                assert_eq!(sum(&packet[20..]), 0xffff);
                (fate, [packet[21], packet[23]], packet[33])
            };
            let passes = |ports, flags| (Fate::Passes, ports, flags);
            assert_eq!(meets(&mut memory, (0, 1), [7, 8], 0x10), passes([7, 8], 0x10));
            memory.forget(&[(0, 1), (1, 0)], told);
            for (way, ports) in [((0, 1), [7, 8]), ((1, 0), [8, 7])] {
                let back = if told { [ports[1], ports[0]] } else { ports };
                let flags = if told { RST_ACK } else { 0x10 };
                assert_eq!(meets(&mut memory, way, ports, 0x10), (fate, back, flags));
            }
            assert_eq!(meets(&mut memory, (0, 2), [7, 8], 0x10), passes([7, 8], 0x10));
            assert_eq!(meets(&mut memory, (1, 0), [9, 7], SYN), passes([9, 7], SYN));
            for (way, ports) in [((0, 1), [7, 9]), ((1, 0), [9, 7])] {
                assert_eq!(meets(&mut memory, way, ports, 0x10), passes(ports, 0x10));
            }
            memory.tell();
            assert_eq!(meets(&mut memory, (0, 1), [7, 8], 0x10).0, Fate::Reset);
        }
    }
}
