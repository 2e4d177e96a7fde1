//! Counts the parts of a capture that could not be analyzed in full.

use std::collections::BTreeMap;
use std::fmt;

/// The reason why packets were skipped or flows were split.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Problem {
    /// The first unsupported link type of the capture, which stands for all of them.
    LinkType(u16),
    NotIp,
    Malformed,
    /// The content of a tunnel is encrypted, damaged or of an unknown protocol.
    Tunnel,
    /// A pcapng packet block of the simple kind, which has no time, or of the obsolete kind.
    BlockType,
    FlowEvicted,
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::LinkType(number) => {
                let advice = "capture Ethernet, raw IP or Linux's `any` interface";
                return write!(f, "packets of unsupported link type {number} skipped ({advice})");
            }
            Self::NotIp => "non-IP packets skipped (such as ARP)",
            Self::Malformed => "packets with malformed or truncated headers skipped",
            Self::Tunnel => "packets in tunnels whose content could not be decoded",
            Self::BlockType => "packets in simple or obsolete pcapng blocks skipped",
            Self::FlowEvicted => "flows ended early because too many were open",
        })
    }
}

#[derive(Default)]
pub(crate) struct Problems {
    counts: BTreeMap<Problem, u64>,
    link_type: Option<u16>,
}

impl Problems {
    pub fn add(&mut self, mut problem: Problem) {
        if let Problem::LinkType(number) = &mut problem {
            *number = *self.link_type.get_or_insert(*number);
        }
        *self.counts.entry(problem).or_default() += 1;
    }

    pub fn take(&mut self) -> BTreeMap<Problem, u64> {
        std::mem::take(&mut self.counts)
    }
}
