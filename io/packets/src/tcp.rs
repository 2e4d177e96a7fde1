//! Tracks a TCP connection, and derives Zeek's `conn_state` and `history` from it.

use crate::output::Line;
use crate::packet::TcpHeader;

const FIN: u8 = 1;
const SYN: u8 = 2;
const RST: u8 = 4;
const ACK: u8 = 16;

/// The field that counts each flag, from the lowest bit.
const FLAG_FIELDS: [&str; 6] =
    ["fin_pkts", "syn_pkts", "rst_pkts", "psh_pkts", "ack_pkts", "urg_pkts"];

/// A larger jump in sequence numbers is not taken for data that the capture missed.
const MAX_GAP_BYTES: i32 = 16 << 20;

impl TcpHeader {
    /// Returns whether this is the first packet of a handshake.
    pub fn is_attempt(self) -> bool {
        self.flags & (SYN | ACK) == SYN
    }

    /// Returns whether this is the second packet of a handshake.
    pub fn is_acceptance(self) -> bool {
        self.flags & (SYN | ACK) == SYN | ACK
    }
}

#[derive(Default)]
struct TcpSide {
    /// The union of the flags of all its segments.
    flags: u8,
    first_sequence: Option<u32>,
    /// The sequence number after the last data.
    next_sequence: u32,
    /// Payload bytes, without retransmissions.
    bytes: u64,
}

impl TcpSide {
    /// Advances the sequence number by a segment. Returns whether any of its data is new.
    fn add(&mut self, header: TcpHeader, length: u32) -> bool {
        // A SYN takes up one sequence number.
        let start = header.sequence.wrapping_add(u32::from(header.flags & SYN != 0));
        if self.is_silent() {
            self.first_sequence = Some(header.sequence);
            self.next_sequence = start;
        }
        self.flags |= header.flags;

        // An advance includes data that the capture missed, and a retransmission makes none. After
        // an implausible jump, only the segment itself counts.
        let end = start.wrapping_add(length);
        let advance = end.wrapping_sub(self.next_sequence).cast_signed();
        let is_jump = !(-MAX_GAP_BYTES..=MAX_GAP_BYTES).contains(&advance);
        let is_new = length > 0 && (advance > 0 || is_jump);
        if is_new {
            self.bytes += u64::from(if is_jump { length } else { advance.cast_unsigned() });
            self.next_sequence = end;
        }
        is_new
    }

    const fn has(&self, flag: u8) -> bool {
        self.flags & flag != 0
    }

    const fn is_silent(&self) -> bool {
        self.first_sequence.is_none()
    }
}

/// The state of both directions. Side 0 is the originator.
#[derive(Default)]
pub(crate) struct TcpState {
    sides: [TcpSide; 2],
    history: String,
    flag_counts: [u64; 6],
}

impl TcpState {
    /// Creates the state of a connection whose first captured packet came from `side`.
    pub fn new(side: usize) -> Self {
        // Zeek's `^` says that the roles were flipped, because the responder was seen first.
        Self { history: if side == 0 { "" } else { "^" }.to_owned(), ..Self::default() }
    }

    /// Adds a segment with `length` bytes of data. Returns whether any of them are new.
    pub fn add(&mut self, side: usize, header: TcpHeader, length: u32) -> bool {
        let is_new = self.sides[side].add(header, length);

        let flags = header.flags;
        for (bit, count) in self.flag_counts.iter_mut().enumerate() {
            *count += u64::from((flags >> bit) & 1);
        }

        // The history has each letter once per side, in lower case for the responder.
        for (letter, applies) in [
            ('S', header.is_attempt()),
            ('H', header.is_acceptance()),
            ('A', length == 0 && flags & (FIN | SYN | RST | ACK) == ACK),
            ('D', is_new),
            ('T', length > 0 && !is_new),
            ('F', flags & FIN != 0),
            ('R', flags & RST != 0),
        ] {
            let letter = if side == 0 { letter } else { letter.to_ascii_lowercase() };
            if applies && !self.history.contains(letter) {
                self.history.push(letter);
            }
        }
        is_new
    }

    /// Returns whether the connection was closed, or has not got beyond the attempt.
    pub fn is_inactive(&self) -> bool {
        self.is_closed() || self.history == "S"
    }

    fn is_closed(&self) -> bool {
        self.sides.iter().any(|side| side.has(RST)) || self.sides.iter().all(|side| side.has(FIN))
    }

    /// Returns whether a packet from `side` starts another connection between the same ports.
    pub fn is_replaced_by(&self, side: usize, header: TcpHeader) -> bool {
        // A retransmitted SYN has the sequence number of the first.
        let first = self.sides[side].first_sequence;
        header.is_attempt()
            && (self.is_closed() || first.is_some_and(|first| first != header.sequence))
    }

    pub fn payload_bytes(&self) -> [u64; 2] {
        self.sides.each_ref().map(|side| side.bytes)
    }

    /// Returns Zeek's name for the outcome: `SF` closed by both, `REJ` refused, `S0` unanswered,
    /// `S1` still open, `S2` or `S3` closed by one side, and `RSTO` or `RSTR` reset by the
    /// originator or responder. In `SH`, `SHR`, `RSTOS0` and `RSTRH`, one side's handshake was not
    /// seen. `OTH` is anything else.
    pub fn conn_state(&self) -> &'static str {
        let [orig, resp] = &self.sides;
        let is_accepted = resp.has(SYN) || resp.bytes > 0;
        match (orig.has(RST), resp.has(RST), orig.has(FIN), resp.has(FIN)) {
            (_, _, true, true) => "SF",
            (_, true, ..) if orig.has(SYN) && !is_accepted => "REJ",
            (_, true, ..) if !orig.has(SYN) && orig.bytes + resp.bytes == 0 => "RSTRH",
            (_, true, ..) => "RSTR",
            (true, ..) if is_accepted => "RSTO",
            (true, ..) if orig.has(SYN) => "RSTOS0",
            (true, ..) => "OTH",
            (_, _, true, _) if resp.is_silent() => "SH",
            (_, _, true, _) => "S2",
            (.., true) if orig.is_silent() => "SHR",
            (.., true) => "S3",
            _ if orig.has(SYN) && resp.is_silent() => "S0",
            _ if orig.has(SYN) && resp.has(SYN) => "S1",
            _ => "OTH",
        }
    }

    /// Adds the history and the flag counts to a `conn` record.
    pub fn write(&self, line: &mut Line) {
        if !self.history.is_empty() {
            line.set("history", &self.history);
        }
        for (name, count) in FLAG_FIELDS.into_iter().zip(self.flag_counts) {
            line.set(name, count);
        }
    }
}
