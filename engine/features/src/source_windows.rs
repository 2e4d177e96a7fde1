//! Updates a source's windows, with one function per event class. The state is defined in
//! [`source_state`](super::source_state). Pairs and cross-shard state are updated elsewhere.

use crate::rows;
use crate::source_state::{HOUR, MINUTE, SourceState, TEN_MINUTES};
use crate::window_fields::{WindowField, WindowValues};
use domain::Event;
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::{Dns, Flow, Protocol, Value};

/// SSH, Windows RPC, NetBIOS, SMB, RDP and WinRM.
const ADMIN_PORTS: [u16; 7] = [22, 135, 139, 445, 3389, 5985, 5986];

/// A sweep pings a host once or twice. A source that pings it more often is monitoring it.
const MAX_SWEEP_PINGS: f32 = 2.0;

/// Returns whether an ICMP message is an echo request: type 8, or 128 in IPv6.
/// `ports` are those of the source and the destination.
pub(crate) fn is_echo_request(event: &Event, ports: [Option<u16>; 2]) -> bool {
    match event.extra("icmp_type") {
        Some(Value::Int(kind)) => matches!(kind, 8 | 128),
        // Zeek stores the type as the source port, and NetFlow in the destination port's high byte.
        // A record that has no type at all counts as an echo request.
        _ => matches!(
            ports,
            [Some(8 | 128), _] | [None | Some(0), Some(0x0800 | 0x8000)] | [None, None | Some(0)]
        ),
    }
}

/// Returns whether a flow is an unanswered probe, although its state does not show a failure.
/// `pair_count` is the number of flows so far from its source to the same host and port.
fn is_unanswered_probe(event: &Event, flow: &Flow, pair_count: f32) -> bool {
    let ports = [&event.src, &event.dst].map(|side| side.as_ref().and_then(|end| end.port));
    if flow.protocol == Protocol::Icmp {
        // One-way records never show a reply, so there a single packet counts as a probe.
        // Monitoring usually sends several packets per check.
        let is_unanswered =
            flow.resp_packets.map_or(flow.orig_packets == Some(1), |replies| replies == 0);
        return is_unanswered && pair_count <= MAX_SWEEP_PINGS && is_echo_request(event, ports);
    }

    // A packet from a lower port to an unprivileged one looks like a server's reply, not a probe.
    let is_to_client = matches!(ports, [Some(src), Some(dst @ 1_024..)] if src < dst);
    flow.is_lone_probe() && !is_to_client
}

/// Updates the flow windows and writes their values to `window`, which must have the pair's values.
pub fn update_flow(
    source: &mut SourceState,
    event: &Event,
    flow: &Flow,
    window: &mut WindowValues,
) {
    let time = event.time;
    source.flows.advance(time, MINUTE);
    source.failed.advance(time, MINUTE);
    source.hosts.advance(time, MINUTE);
    source.ports.advance(time, MINUTE);
    source.hosts_long.advance(time, TEN_MINUTES);
    source.failed_long.advance(time, TEN_MINUTES);
    source.admin.advance(time, HOUR);

    source.flows.now = source.flows.now.saturating_add(1);
    if flow.is_failed() || is_unanswered_probe(event, flow, window.get(WindowField::PairCount)) {
        source.failed.now = source.failed.now.saturating_add(1);
        source.failed_long.now = source.failed_long.now.saturating_add(1);
    }

    if let Some(dst) = &event.dst {
        let host = dst.host.hash64();
        source.hosts.now.add(host);
        source.hosts_long.now.add(host);
        source.ports.now.add(host ^ mix64(u64::from(dst.port.unwrap_or(0))));

        let inside = event.is_dst_internal();
        let from_inside = event.is_src_internal();
        let hour = time.hour();
        // Uploads to the outside and the internal hosts reached on administrative ports have hourly
        // baselines. They are in `compact`, the part of the state that survives eviction.
        if !inside {
            source.compact.bytes_out.add(hour, flow.sent().unwrap_or(0) as f32);
        } else if from_inside && dst.port.is_some_and(|port| ADMIN_PORTS.contains(&port)) {
            let new = source.admin.now.add(host);
            source.compact.admin_hosts.add(hour, f32::from(u8::from(new)));
        }
    }

    // A working connection looks failed if the sensor missed one side, or if packet sampling kept
    // only its SYN.
    let is_sampled = flow.state.is_failed() && event.extra("sampling_rate").is_some();
    window.set(WindowField::FlowOneSided, f32::from(flow.is_one_sided() || is_sampled));
    set_flow_fields(source, window);
}

#[inline]
fn set_flow_fields(source: &SourceState, window: &mut WindowValues) {
    let flows = source.flows.total();
    window.set(WindowField::SrcFlows1m, flows);
    window.set(WindowField::SrcHosts1m, source.hosts.estimate());
    window.set(WindowField::SrcPorts1m, source.ports.estimate());
    window.set(WindowField::SrcFailed1m, source.failed.total());
    window.set(WindowField::SrcFailedRatio1m, source.failed.total() / flows.max(1.0));
    // These two may already hold the higher counts of the source's IPv6 network.
    window.raise(WindowField::SrcHosts10m, source.hosts_long.estimate());
    window.raise(WindowField::SrcFailed10m, source.failed_long.total());
    window.set(WindowField::SrcBytesOut1h, source.compact.bytes_out.current());
    window.set(WindowField::SrcBytesOutBaseline, source.compact.bytes_out.baseline());

    let admin_hosts = source.admin.estimate();
    let admin_baseline = source.compact.admin_hosts.baseline_for_window(admin_hosts);
    window.set(WindowField::AdminHosts1h, admin_hosts);
    window.set(WindowField::AdminBaseline, admin_baseline);
}

/// Updates the DNS windows and writes their values to `window`.
pub fn update_dns(source: &mut SourceState, event: &Event, dns: &Dns, window: &mut WindowValues) {
    source.queries.advance(event.time, TEN_MINUTES);
    source.nxdomain.advance(event.time, TEN_MINUTES);
    source.domains_nx.advance(event.time, TEN_MINUTES);

    source.queries.now = source.queries.now.saturating_add(1);
    if dns.rcode.as_deref() == Some("NXDOMAIN") {
        source.nxdomain.now = source.nxdomain.now.saturating_add(1);
        let domain = rows::registered_domain(dns.query.as_deref().unwrap_or_default());
        source.domains_nx.now.add(hash_bytes(domain.as_bytes()));
    }

    window.set(WindowField::DnsQueries10m, source.queries.total());
    window.set(WindowField::DnsNxdomain10m, source.nxdomain.total());
    window.set(
        WindowField::DnsNxdomainRatio10m,
        source.nxdomain.total() / source.queries.total().max(1.0),
    );
    window.set(WindowField::DnsDomainsNx10m, source.domains_nx.estimate());
}
