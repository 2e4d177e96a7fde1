//! Builds all connection records. Packet counts, wire bytes, history and state are mutually
//! consistent, as documented for Zeek's `conn.log`.
//!
//! Tests check these invariants:
//!
//! - A direction has payload if and only if the history contains its letter (`D` or `d`).
//! - Wire bytes are at least payload plus headers, and fit into the packet count.
//! - The history matches the state.
//!
//! The states are `S0` unanswered, `REJ` refused, `S1` left open, `SF` closed by both sides, `S2`
//! or `S3` closed by only the originator or responder, and `RSTO` or `RSTR` reset by one of them.
//! `RSTOS0` and `SH` are an unanswered SYN followed by a RST or FIN.

use super::distributions::{between, lognormal};
use super::record::{Conn, ConnId};
use domain::Text;
use domain::entropy::Rng;
use domain::event::ConnState;

/// Payload of a full TCP segment on an Ethernet path with timestamps.
const SEGMENT: u64 = 1_448;
/// Largest UDP payload that fits into one Ethernet frame.
const DATAGRAM: u64 = 1_472;

/// The traffic profile of a TCP connection.
#[derive(Clone, Copy, Debug)]
pub(super) struct FlowShape {
    /// Payload bytes of the originator.
    pub up: u64,
    /// Payload bytes of the responder.
    pub down: u64,
    /// Number of request-response exchanges, which is the minimum number of data packets.
    pub turns: u64,
    /// Round-trip time, in seconds.
    pub rtt: f64,
    /// Idle time, in seconds.
    pub idle: f64,
    /// Throughput, in bytes per second.
    pub speed: f64,
    /// Whether the responder sends first, as in SSH and SMTP.
    pub server_first: bool,
    /// Whether TCP timestamps are used, which makes headers 52 bytes instead of 40.
    pub timestamps: bool,
}

impl FlowShape {
    /// Creates the profile of a single short exchange.
    pub(super) const fn new(up: u64, down: u64) -> Self {
        Self {
            up,
            down,
            turns: 1,
            rtt: 0.0,
            idle: 0.0,
            speed: 4e6,
            server_first: false,
            timestamps: true,
        }
    }
}

/// The traffic of one side of a UDP flow.
#[derive(Clone, Copy, Debug)]
pub(super) struct Datagrams {
    pub packets: u64,
    /// Payload bytes in all packets.
    pub bytes: u64,
}

impl Datagrams {
    /// Returns the packet count, raised until the payload fits, or 0 without payload.
    fn packets_needed(self) -> u64 {
        if self.bytes == 0 { 0 } else { self.packets.max(1).max(self.bytes.div_ceil(DATAGRAM)) }
    }
}

/// Builds an established TCP connection. `state` is one of S1, S2, S3, SF, RSTO and RSTR.
pub(super) fn tcp(
    id: ConnId,
    service: Option<&'static str>,
    state: ConnState,
    shape: &FlowShape,
    rng: &mut Rng,
) -> Conn {
    let segments = |bytes: u64| {
        if bytes == 0 { 0 } else { bytes.div_ceil(SEGMENT).max(shape.turns.min(bytes)) }
    };
    let up = segments(shape.up);
    let down = segments(shape.down);
    let lost_up = losses(rng, up);
    let lost_down = losses(rng, down);

    let fin_up = matches!(state, ConnState::SF | ConnState::S2);
    let fin_down = matches!(state, ConnState::SF | ConnState::S3);
    let late_reset = state == ConnState::SF && rng.chance(0.06);

    // Each side sends its part of the handshake, its data, an ACK for every other segment,
    // retransmissions, its FIN or RST, and an ACK of the peer's FIN.
    let flags = |fin: bool, reset: bool| u64::from(fin) + u64::from(reset);
    let orig_packets = 2
        + up
        + down.div_ceil(2)
        + lost_up
        + flags(fin_up, state == ConnState::RSTO || late_reset)
        + u64::from(fin_down);
    let acks = if shape.up > 0 { up.div_ceil(2) } else { 0 };
    let resp_packets =
        1 + down + acks + lost_down + flags(fin_down, state == ConnState::RSTR) + u64::from(fin_up);

    let header = if shape.timestamps { 52 } else { 40 };
    // The bytes of the options that only a SYN carries.
    let syn = if shape.timestamps { 8 } else { 12 };
    let wire = |bytes: u64, packets: u64, lost: u64| {
        // A retransmission repeats one segment, or the whole payload if that is smaller.
        bytes + packets * header + syn + lost * bytes.min(SEGMENT)
    };

    let transfer = (shape.up + shape.down) as f64 / shape.speed;
    let turns = shape.rtt * (1.5 + shape.turns as f64);
    let duration = (turns + transfer + shape.idle) * rng.range(0.97, 1.06);

    Conn {
        id,
        service,
        duration: Some(duration),
        orig_bytes: Some(shape.up),
        resp_bytes: Some(shape.down),
        state,
        history: history(rng, shape, state, lost_up, lost_down, late_reset),
        orig_packets,
        orig_ip_bytes: wire(shape.up, orig_packets, lost_up),
        resp_packets,
        resp_ip_bytes: wire(shape.down, resp_packets, lost_down),
    }
}

/// Samples how many of `packets` are retransmitted.
fn losses(rng: &mut Rng, packets: u64) -> u64 {
    if packets == 0 || !rng.chance((packets as f64 * 2e-3).min(0.4)) {
        return 0;
    }
    between(rng, 1, 1 + packets / 200)
}

/// Builds Zeek's history string, in which the originator's letters are upper case. They stand for
/// SYN (`S`), SYN-ACK (`H`), ACK (`A`), data (`D`), retransmission (`T`), FIN (`F`) and RST (`R`).
fn history(
    rng: &mut Rng,
    shape: &FlowShape,
    state: ConnState,
    lost_up: u64,
    lost_down: u64,
    late_reset: bool,
) -> Text {
    let mut history = Text::const_new("ShA");
    let ours = if lost_up > 0 { "DT" } else { "D" };
    let theirs = if lost_down > 0 { "dt" } else { "d" };
    let data = match (shape.up > 0, shape.down > 0) {
        (true, true) if shape.server_first => [theirs, ours, "a"],
        (true, true) if rng.chance(0.25) => [ours, theirs, "a"],
        (true, true) => [ours, "a", theirs],
        (true, false) => [ours, "a", ""],
        (false, true) => [theirs, "", ""],
        (false, false) => [""; 3],
    };
    history.extend(data);

    history.push_str(match state {
        ConnState::SF if late_reset => "FfR",
        ConnState::SF if shape.server_first || rng.chance(0.6) => "Ff",
        ConnState::SF => "fF",
        ConnState::S2 => "F",
        ConnState::S3 => "f",
        ConnState::RSTO => "R",
        ConnState::RSTR => "r",
        _ => "",
    });
    history
}

/// Builds a failed TCP attempt. `state` is one of S0, REJ, RSTOS0 and SH. Any other state yields
/// midstream traffic (OTH).
pub(super) fn attempt(id: ConnId, state: ConnState, rtt: f64, rng: &mut Rng) -> Conn {
    let mut conn = Conn {
        id,
        service: None,
        duration: None,
        orig_bytes: None,
        resp_bytes: None,
        state,
        history: Text::default(),
        orig_packets: 0,
        orig_ip_bytes: 0,
        resp_packets: 0,
        resp_ip_bytes: 0,
    };

    match state {
        ConnState::S0 => {
            let tries = [1u32, 1, 1, 2, 3, 4][rng.below(6)];
            // The retransmission timeout starts at one second and doubles.
            let wait = f64::from((1u32 << (tries - 1)) - 1) * rng.range(0.99, 1.04);
            conn.history = "S".into();
            conn.orig_packets = u64::from(tries);
            conn.orig_ip_bytes = u64::from(tries) * 60;
            conn.duration = (tries > 1).then_some(wait);
        }
        ConnState::REJ => {
            conn.history = "Sr".into();
            conn.orig_packets = 1;
            conn.orig_ip_bytes = 60;
            conn.resp_packets = 1;
            conn.resp_ip_bytes = 40;
            conn.duration = Some(rtt);
        }
        ConnState::RSTOS0 | ConnState::SH => {
            conn.history = if state == ConnState::SH { "SF" } else { "SR" }.into();
            conn.orig_packets = 2;
            conn.orig_ip_bytes = 2 * 50;
            conn.duration = Some(rng.range(0.1, 3.0));
        }
        _ => {
            let packets = between(rng, 1, 3);
            conn.state = ConnState::OTH;
            conn.history = "Aa".into();
            conn.orig_packets = packets;
            conn.orig_ip_bytes = packets * 52;
            conn.resp_packets = packets;
            conn.resp_ip_bytes = packets * 52;
            conn.duration = Some(rtt * packets as f64);
        }
    }

    // Payload sizes are logged only together with a duration.
    if conn.duration.is_some() {
        conn.orig_bytes = Some(0);
        conn.resp_bytes = Some(0);
    }
    conn
}

/// Builds a half-open probe of an open port: SYN, SYN-ACK, RST.
pub(super) fn half_open(id: ConnId, rtt: f64) -> Conn {
    Conn {
        id,
        service: None,
        duration: Some(rtt * 1.01),
        orig_bytes: Some(0),
        resp_bytes: Some(0),
        state: ConnState::RSTO,
        history: "ShR".into(),
        orig_packets: 2,
        orig_ip_bytes: 84,
        resp_packets: 1,
        resp_ip_bytes: 44,
    }
}

/// Builds a UDP flow from each side's packet and payload byte counts. Packet counts are raised if
/// the bytes do not fit.
pub(super) fn udp(
    id: ConnId,
    service: Option<&'static str>,
    sent: Datagrams,
    answered: Datagrams,
    duration: f64,
) -> Conn {
    // The IP header and the eight bytes of the UDP header.
    let header = if id.orig.is_ipv6() { 48 } else { 28 };
    let orig = sent.packets_needed();
    let resp = answered.packets_needed();
    let (state, history) = match (orig, resp) {
        (_, 0) => (ConnState::S0, "D"),
        (0, _) => (ConnState::SHR, "d"),
        _ => (ConnState::SF, "Dd"),
    };

    let has_duration = orig + resp > 1;
    Conn {
        id,
        service,
        duration: has_duration.then_some(duration),
        orig_bytes: has_duration.then_some(sent.bytes),
        resp_bytes: has_duration.then_some(answered.bytes),
        state,
        history: history.into(),
        orig_packets: orig,
        orig_ip_bytes: sent.bytes + orig * header,
        resp_packets: resp,
        resp_ip_bytes: answered.bytes + resp * header,
    }
}

/// Builds an ICMP flow with `echoes` 56-byte requests and `answers` replies.
pub(super) fn icmp(id: ConnId, echoes: u64, answers: u64, rtt: f64) -> Conn {
    let header = if id.orig.is_ipv6() { 48 } else { 28 };
    let has_duration = echoes + answers > 1;
    Conn {
        id,
        service: None,
        duration: has_duration.then_some(rtt + echoes.saturating_sub(1) as f64),
        orig_bytes: has_duration.then_some(echoes * 56),
        resp_bytes: has_duration.then_some(answers * 56),
        state: ConnState::OTH,
        history: Text::default(),
        orig_packets: echoes,
        orig_ip_bytes: echoes * (56 + header),
        resp_packets: answers,
        resp_ip_bytes: answers * (56 + header),
    }
}

/// Samples the final state of an ordinary TCP connection.
pub(super) fn typical_end_state(rng: &mut Rng) -> ConnState {
    match rng.below(1000) {
        0..900 => ConnState::SF,
        900..930 => ConnState::RSTO,
        930..960 => ConnState::RSTR,
        960..980 => ConnState::S1,
        980..990 => ConnState::S2,
        _ => ConnState::S3,
    }
}

/// Samples the throughput between two machines, in bytes per second.
pub(super) fn speed(rng: &mut Rng, inside: bool) -> f64 {
    if inside {
        lognormal(rng, 45e6, 0.5).clamp(2e6, 110e6)
    } else {
        lognormal(rng, 2.5e6, 0.8).clamp(5e4, 4e7)
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use crate::record::Uid;
    use domain::entropy::Rng;
    use domain::event::Protocol;
    use proptest::prelude::*;

    /// Panics if the record violates an invariant.
    pub fn check_invariants(c: &Conn) {
        let (up, down) = (c.orig_bytes.unwrap_or(0), c.resp_bytes.unwrap_or(0));
        let has = |letter| c.history.contains(letter);
        assert_eq!(c.orig_packets == 0, c.orig_ip_bytes == 0, "{c:?}");
        assert_eq!(c.resp_packets == 0, c.resp_ip_bytes == 0, "{c:?}");
        assert!(c.orig_ip_bytes >= up + 20 * c.orig_packets, "{c:?}");
        assert!(c.resp_ip_bytes >= down + 20 * c.resp_packets, "{c:?}");
        assert!(c.orig_ip_bytes <= 1_520 * c.orig_packets + 20, "{c:?}");
        assert!(c.resp_ip_bytes <= 1_520 * c.resp_packets + 20, "{c:?}");
        assert!(c.duration.is_none_or(|d| d.is_finite() && d >= 0.0), "{c:?}");
        assert_eq!(c.duration.is_some(), c.orig_bytes.is_some(), "{c:?}");
        if c.id.protocol == Protocol::Icmp {
            assert!(c.history.is_empty() && c.state == ConnState::OTH, "{c:?}");
            return;
        }
        if c.orig_bytes.is_some() {
            assert_eq!(has('D'), up > 0, "{c:?}");
            assert_eq!(has('d'), down > 0, "{c:?}");
        }
        if c.id.protocol == Protocol::Udp {
            let state = if !has('d') {
                ConnState::S0
            } else if has('D') {
                ConnState::SF
            } else {
                ConnState::SHR
            };
            assert_eq!(c.state, state, "{c:?}");
            return;
        }
        let ends = (has('F'), has('f'), has('R'), has('r'));
        let agree = match c.state {
            ConnState::S0 => c.history == "S",
            ConnState::S1 => ends == (false, false, false, false) && has('h'),
            ConnState::S2 => ends == (true, false, false, false),
            ConnState::S3 => ends == (false, true, false, false),
            ConnState::SF => ends.0 && ends.1 && !ends.3,
            ConnState::REJ => c.history == "Sr",
            ConnState::RSTO => has('h') && ends.2 && !ends.0,
            ConnState::RSTR => has('h') && ends.3 && !ends.0,
            ConnState::RSTOS0 => c.history == "SR",
            ConnState::SH => c.history == "SF",
            ConnState::OTH => !has('S') && !has('h'),
            ConnState::RSTRH | ConnState::SHR => false,
        };
        assert!(agree, "{c:?}");
    }

    fn id(protocol: Protocol) -> ConnId {
        ConnId {
            uid: Uid { high: 1, low: 2 },
            orig: [10, 20, 1, 2].into(),
            orig_port: 50_000,
            resp: [198, 18, 0, 9].into(),
            resp_port: 443,
            protocol,
        }
    }

    proptest! {
        #[test]
        fn all_connections_satisfy_invariants(
            seed: u64, up in 0u64..3_000_000_000, down in 0u64..3_000_000_000, turns in 1u64..400,
            state in 0usize..13, server_first: bool, timestamps: bool, small: bool,
        ) {
            let mut rng = Rng::new(seed);
            let (up, down) = if small { (up % 40, down % 40) } else { (up, down) };
            let base = FlowShape::new(up, down);
            let shape = FlowShape { turns, rtt: 0.03, server_first, timestamps, ..base };
            let state = ConnState::ALL[state];
            use ConnState::{RSTO, RSTR, S1, S2, S3, SF};
            if matches!(state, S1 | S2 | S3 | SF | RSTO | RSTR) {
                check_invariants(&tcp(id(Protocol::Tcp), None, state, &shape, &mut rng));
            } else {
                check_invariants(&attempt(id(Protocol::Tcp), state, 0.03, &mut rng));
            }
            if up + down > 0 {
                let sent = Datagrams { packets: turns, bytes: up };
                let answered = Datagrams { packets: turns, bytes: down };
                check_invariants(&udp(id(Protocol::Udp), None, sent, answered, 0.1));
            }
            check_invariants(&icmp(id(Protocol::Icmp), 1 + up % 5, down % 5, 0.01));
            check_invariants(&half_open(id(Protocol::Tcp), 0.01));
        }
    }
}
