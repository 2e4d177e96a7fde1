//! Updates a source's windows, with one function per event class. The state is defined in
//! [`source_state`](super::source_state). Pairs and cross-shard state are updated elsewhere.

use super::rows;
use super::source_state::{HOUR, MINUTE, SourceState, TEN_MINUTES};
use crate::window_fields::{WindowField as W, WindowValues};
use domain::Event;
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::{Dns, Flow, Protocol, Value};

const ADMIN_PORTS: [u16; 7] = [22, 135, 139, 445, 3389, 5985, 5986];

/// A sweep pings a host once or twice. A source that pings it more often is monitoring it.
const MAX_SWEEP_PINGS: f32 = 2.0;

/// Returns whether an ICMP message is an echo request: type 8, or 128 in IPv6.
pub(super) fn is_echo_request(event: &Event, ports: [Option<u16>; 2]) -> bool {
    match event.extra("icmp_type") {
        Some(Value::Int(kind)) => matches!(kind, 8 | 128),
        // Zeek stores the type as the source port, and NetFlow in the other port's high byte.
        _ => matches!(
            ports,
            [Some(8 | 128), _] | [None | Some(0), Some(0x0800 | 0x8000)] | [None, None | Some(0)]
        ),
    }
}

/// Returns whether a flow is an unanswered probe, although its state does not show a failure.
fn is_unanswered_probe(event: &Event, flow: &Flow, pair_count: f32) -> bool {
    let ports = [&event.src, &event.dst].map(|side| side.as_ref().and_then(|it| it.port));
    if flow.protocol == Protocol::Icmp {
        // One-way records never show a reply. Monitoring usually sends several packets per check.
        let is_unanswered = flow.resp_packets.map_or(flow.orig_packets == Some(1), |n| n == 0);
        return is_unanswered && pair_count <= MAX_SWEEP_PINGS && is_echo_request(event, ports);
    }
    let is_to_client = matches!(ports, [Some(src), Some(dst @ 1_024..)] if src < dst);
    flow.is_lone_probe() && !is_to_client
}

/// Updates the flow windows and writes their values to `w`, which must have the pair's values.
pub fn update_flow(s: &mut SourceState, event: &Event, flow: &Flow, w: &mut WindowValues) {
    let time = event.time;
    s.flows.advance(time, MINUTE);
    s.failed.advance(time, MINUTE);
    s.hosts.advance(time, MINUTE);
    s.ports.advance(time, MINUTE);
    s.hosts_long.advance(time, TEN_MINUTES);
    s.failed_long.advance(time, TEN_MINUTES);
    s.admin.advance(time, HOUR);
    s.flows.now = s.flows.now.saturating_add(1);
    if flow.is_failed() || is_unanswered_probe(event, flow, w.get(W::PairCount)) {
        s.failed.now = s.failed.now.saturating_add(1);
        s.failed_long.now = s.failed_long.now.saturating_add(1);
    }
    if let Some(dst) = &event.dst {
        let host = dst.host.hash64();
        s.hosts.now.add(host);
        s.hosts_long.now.add(host);
        s.ports.now.add(host ^ mix64(u64::from(dst.port.unwrap_or(0))));
        let inside = event.is_dst_internal();
        let from_inside = event.is_src_internal();
        let hour = time.hour();
        if !inside {
            s.compact.bytes_out.add(hour, flow.sent().unwrap_or(0) as f32);
        } else if from_inside && dst.port.is_some_and(|p| ADMIN_PORTS.contains(&p)) {
            let new = s.admin.now.add(host);
            s.compact.admin_hosts.add(hour, f32::from(u8::from(new)));
        }
    }
    let flows = s.flows.total();
    // Sampling reduces a working connection to a lone SYN, too.
    let is_sampled = flow.state.is_failed() && event.extra("sampling_rate").is_some();
    w.set(W::FlowOneSided, f32::from(flow.is_one_sided() || is_sampled));
    w.set(W::SrcFlows1m, flows);
    w.set(W::SrcHosts1m, s.hosts.estimate());
    w.set(W::SrcPorts1m, s.ports.estimate());
    w.set(W::SrcFailed1m, s.failed.total());
    w.set(W::SrcFailedRatio1m, s.failed.total() / flows.max(1.0));
    w.raise(W::SrcHosts10m, s.hosts_long.estimate());
    w.raise(W::SrcFailed10m, s.failed_long.total());
    w.set(W::SrcBytesOut1h, s.compact.bytes_out.current());
    w.set(W::SrcBytesOutBaseline, s.compact.bytes_out.baseline());
    w.set(W::AdminHosts1h, s.admin.estimate());
    w.set(W::AdminBaseline, s.compact.admin_hosts.baseline());
}

/// Updates the DNS windows and writes their values to `w`.
pub fn update_dns(s: &mut SourceState, event: &Event, dns: &Dns, w: &mut WindowValues) {
    s.queries.advance(event.time, TEN_MINUTES);
    s.nxdomain.advance(event.time, TEN_MINUTES);
    s.domains_nx.advance(event.time, TEN_MINUTES);
    s.queries.now = s.queries.now.saturating_add(1);
    if dns.rcode.as_deref() == Some("NXDOMAIN") {
        s.nxdomain.now = s.nxdomain.now.saturating_add(1);
        let domain = rows::registered_domain(dns.query.as_deref().unwrap_or_default());
        s.domains_nx.now.add(hash_bytes(domain.as_bytes()));
    }
    w.set(W::DnsQueries10m, s.queries.total());
    w.set(W::DnsNxdomain10m, s.nxdomain.total());
    w.set(W::DnsNxdomainRatio10m, s.nxdomain.total() / s.queries.total().max(1.0));
    w.set(W::DnsDomainsNx10m, s.domains_nx.estimate());
}
