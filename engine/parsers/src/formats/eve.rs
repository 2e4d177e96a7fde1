//! Suricata EVE: one JSON object per line, with common members and an object named after
//! `event_type`.
//!
//! Like the other types, a flow is stamped with the time it was logged, which keeps a source nearly
//! in order. The flow's end is used instead if the log time is meaningless: flows flushed at
//! shutdown share one time, and flows from a replayed capture carry its start.
//!
//! The types flow, alert, dns, http, tls, ssh and anomaly are typed; others are generic. Untyped
//! fields retain their dotted names (`flow.reason`). `flow_id` becomes the uid. The client is
//! always the source, even in a record for a response. Suricata's byte counts include headers, so
//! they fill the wire bytes and leave the payload bytes unset.

use crate::error::Error;
use crate::extractor::FieldExtractor;
use crate::json::{self, Fields};
use crate::record::{EventDraft, Parsed};
use crate::value::ValueExt;
use domain::event::{
    AuthActivity, Authentication, Body, ConnState, Dns, ExternalAlert, Flow, Http, Protocol,
    ProtocolAnomaly, Tls, Value,
};
use domain::{Severity, Text};

/// Returns whether `fields` have a combination of members that only EVE has.
pub(crate) fn claims(fields: &Fields) -> bool {
    let event_type = json::get_str(fields, "event_type");
    let markers = ["flow_id", "src_ip", "pcap_cnt", "in_iface"];
    event_type.is_some_and(|event_type| {
        json::get_str(fields, "timestamp").is_some()
            && (markers.iter().any(|name| json::has(fields, name))
                || json::get_map(fields, event_type).is_some())
    })
}

pub(crate) fn read(fields: Fields) -> Result<Parsed, Error> {
    if !claims(&fields) {
        return Err(Error::Foreign("a Suricata EVE event"));
    }
    let mut t = FieldExtractor::new(fields);
    let event_type = t.text("event_type").unwrap_or_default();
    let mut draft = EventDraft::new(Body::Generic);
    draft.time = t.take("timestamp").map(|v| v.time(0)).transpose()?;
    draft.uid = t.text("flow_id");
    draft.src_host = t.take("src_ip").and_then(|v| v.host());
    draft.src_port = t.port("src_port")?;
    draft.dst_host = t.take("dest_ip").and_then(|v| v.host());
    draft.dst_port = t.port("dest_port")?;
    if is_response(&event_type, &t, &draft) {
        std::mem::swap(&mut draft.src_host, &mut draft.dst_host);
        std::mem::swap(&mut draft.src_port, &mut draft.dst_port);
    }
    draft.body = match event_type.as_str() {
        "flow" => {
            let ended = t.peek("flow.end").map(|v| v.time(0)).transpose()?;
            let flushed = t.peek_str("flow.reason") == "shutdown";
            if let (Some(end), Some(logged)) = (ended, draft.time)
                && (flushed || logged < end)
            {
                draft.time = Some(end);
            }
            Body::Flow(flow(&mut t)?)
        }
        "alert" => Body::Finding(Box::new(alert(&mut t)?)),
        "dns" => Body::Dns(Box::new(dns(&mut t))),
        "http" => Body::Http(Box::new(http(&mut t)?)),
        "tls" => Body::Tls(Box::new(tls(&mut t)?)),
        "ssh" => Body::Authentication(Box::new(ssh(&mut t))),
        "anomaly" => Body::Anomaly(Box::new(anomaly(&mut t))),
        _ => Body::Generic,
    };
    draft.typed = t.taken;
    draft.add_extras(t.fields);
    draft.finish("suricata", if event_type.is_empty() { "eve" } else { event_type.as_str() })
}

/// Returns whether the record's endpoints describe a packet sent to the client and must be swapped.
/// This applies to alerts on responses, and to DNS responses since Suricata 8.
fn is_response(event_type: &str, t: &FieldExtractor, draft: &EventDraft) -> bool {
    const NAME_SERVERS: [Option<u16>; 3] = [Some(53), Some(5353), Some(5355)];
    match event_type {
        "dns" => NAME_SERVERS.contains(&draft.src_port) && !NAME_SERVERS.contains(&draft.dst_port),
        "alert" => match t.peek("flow.src_ip").and_then(Value::host) {
            Some(client) => {
                draft.dst_host.as_ref() == Some(&client) && draft.src_host != draft.dst_host
            }
            None => t.peek_str("direction") == "to_client",
        },
        _ => false,
    }
}

fn flow(t: &mut FieldExtractor) -> Result<Flow, Error> {
    let protocol = Protocol::parse(t.peek_str("proto"));
    if protocol != Protocol::Other {
        t.take("proto");
    }
    let unknown = |s: &Text| matches!(s.as_str(), "failed" | "unknown");
    let service = match t.peek("app_proto").and_then(Value::text) {
        Some(name) if !unknown(&name) => t.text("app_proto"),
        _ => None,
    };
    let time = |name| t.peek(name).map(|v| v.time(0)).transpose();
    let (start, end) = (time("flow.start")?, time("flow.end")?);
    let duration = match (start, end) {
        (Some(start), Some(end)) => Some(end.since(start)).filter(|s| *s >= 0.0),
        _ => t.peek("flow.age").map_or(Ok(None), Value::amount)?,
    };
    let flow = Flow {
        protocol,
        service,
        duration,
        orig_packets: t.count("flow.pkts_toserver")?,
        resp_packets: t.count("flow.pkts_toclient")?,
        orig_ip_bytes: t.count("flow.bytes_toserver")?,
        resp_ip_bytes: t.count("flow.bytes_toclient")?,
        ..Flow::default()
    };
    Ok(Flow { state: conn_state(&flow, t), ..flow })
}

/// Maps Suricata's flow and TCP states to a Zeek connection state.
///
/// Without TCP, the state depends on which sides sent packets (`S0` for one, `SF` for both), and
/// ICMP is `OTH` as in Zeek. With TCP, the flow state gives the progress, the TCP state gives the
/// side that started closing, and the flags give the side that reset.
fn conn_state(flow: &Flow, t: &FieldExtractor) -> ConnState {
    let (to_server, to_client) = (flow.orig_packets.unwrap_or(0), flow.resp_packets.unwrap_or(0));
    if flow.protocol != Protocol::Tcp {
        return match (flow.protocol, to_server > 0, to_client > 0) {
            (Protocol::Icmp, ..) | (_, false, false) => ConnState::OTH,
            (_, true, false) => ConnState::S0,
            (_, false, true) => ConnState::SHR,
            (_, true, true) => ConnState::SF,
        };
    }
    let flags = |name| u8::from_str_radix(t.peek_str(name), 16).unwrap_or(0);
    let (client, server) = (flags("tcp.tcp_flags_ts"), flags("tcp.tcp_flags_tc"));
    let (reset, syn) = (4u8, 2u8);
    let tcp = t.peek_str("tcp.state");
    match t.peek_str("flow.state") {
        "new" if to_client == 0 => ConnState::S0,
        "new" if server & reset != 0 => ConnState::REJ,
        "new" if tcp == "syn_recv" => ConnState::S1,
        "closed" if server & reset != 0 && server & syn == 0 && to_server <= 3 => ConnState::REJ,
        "closed" if server & reset != 0 => ConnState::RSTR,
        "closed" if client & reset != 0 => ConnState::RSTO,
        "closed" => ConnState::SF,
        "established" => match tcp {
            "close_wait" | "last_ack" => ConnState::S2,
            "fin_wait1" | "fin_wait2" => ConnState::S3,
            "closing" | "time_wait" => ConnState::SF,
            _ => ConnState::S1,
        },
        "bypassed" => ConnState::S1,
        _ => ConnState::OTH,
    }
}

fn alert(t: &mut FieldExtractor) -> Result<ExternalAlert, Error> {
    Ok(ExternalAlert {
        name: t.text("alert.signature").unwrap_or_default(),
        category: t.text("alert.category"),
        rule_id: t.text("alert.signature_id"),
        severity: match t.count("alert.severity")? {
            Some(1) => Severity::High,
            Some(2) => Severity::Medium,
            Some(3) => Severity::Low,
            _ => Severity::Informational,
        },
        message: None,
        action: t.text("alert.action"),
    })
}

/// Parses both the older form with one `rrname` and the newer `dns.queries`.
fn dns(t: &mut FieldExtractor) -> Dns {
    let mut dns = Dns {
        query: t.text("dns.rrname"),
        qtype: t.text("dns.rrtype"),
        rcode: t.text("dns.rcode"),
        ..Dns::default()
    };
    if let (None, Some(Value::List(queries))) = (&dns.query, t.peek("dns.queries"))
        && let Some(Value::Map(first)) = queries.first()
    {
        dns.query = json::get(first, "rrname").and_then(Value::text);
        dns.qtype = json::get(first, "rrtype").and_then(Value::text);
    }
    if let Some(Value::List(answers)) = t.peek("dns.answers") {
        dns.answers = answers.iter().filter_map(|answer| answer.member("rdata")?.text()).collect();
    } else if let Some(answer) = t.text("dns.rdata") {
        dns.answers.push(answer);
    }
    dns.rejected = dns.rcode.as_ref().map(|code| code == "REFUSED");
    dns
}

fn http(t: &mut FieldExtractor) -> Result<Http, Error> {
    let status = t.count("http.status")?.and_then(|n| u16::try_from(n).ok());
    Ok(Http {
        method: t.text("http.http_method"),
        host: t.text("http.hostname"),
        uri: t.text("http.url"),
        referrer: t.text("http.http_refer"),
        user_agent: t.text("http.http_user_agent"),
        status,
        request_bytes: None,
        response_bytes: t.count("http.length")?,
        mime: t.text("http.http_content_type"),
    })
}

fn tls(t: &mut FieldExtractor) -> Result<Tls, Error> {
    Ok(Tls {
        version: t.text("tls.version"),
        server_name: t.text("tls.sni"),
        resumed: t.flag("tls.session_resumed")?,
        ja3: t.text("tls.ja3.hash"),
        subject: t.text("tls.subject"),
        issuer: t.text("tls.issuerdn"),
        ..Tls::default()
    })
}

fn ssh(t: &mut FieldExtractor) -> Authentication {
    Authentication {
        activity: AuthActivity::Logon,
        service: Some("ssh".into()),
        attempts: 1,
        client: t.text("ssh.client.software_version"),
        server: t.text("ssh.server.software_version"),
        ..Authentication::default()
    }
}

fn anomaly(t: &mut FieldExtractor) -> ProtocolAnomaly {
    let code = t.peek("anomaly.code").and_then(Value::text);
    ProtocolAnomaly {
        name: t.text("anomaly.event").or(code).unwrap_or_default(),
        detail: t.text("anomaly.layer"),
    }
}
