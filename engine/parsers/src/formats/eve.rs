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
//!
//! `record.peek` leaves a member in place, so that it also becomes an untyped field. The other
//! accessors remove it.

use crate::error::Error;
use crate::extractor::FieldExtractor;
use crate::json::{self, Fields};
use crate::record::{EventDraft, Parsed};
use crate::value::ValueExt;
use domain::event::{
    AuthActivity, Authentication, Body, ConnState, Dns, ExternalAlert, Flow, Http, Protocol,
    ProtocolAnomaly, Tls, Value,
};
use domain::{Severity, Text, Timestamp};

// TCP flags.
const SYN: u8 = 0x02;
const RST: u8 = 0x04;

/// Returns whether `fields` have a combination of members that only EVE has.
pub(crate) fn claims(fields: &Fields) -> bool {
    let Some(event_type) = json::get_str(fields, "event_type") else { return false };
    let markers = ["flow_id", "src_ip", "pcap_cnt", "in_iface"];
    json::get_str(fields, "timestamp").is_some()
        && (markers.iter().any(|name| json::has(fields, name))
            || json::get_map(fields, event_type).is_some())
}

pub(crate) fn read(fields: Fields) -> Result<Parsed, Error> {
    if !claims(&fields) {
        return Err(Error::Foreign("a Suricata EVE event"));
    }

    let mut record = FieldExtractor::new(fields);
    let event_type = record.text("event_type").unwrap_or_default();
    let mut draft = EventDraft::new(Body::Generic);
    // EVE times state their offset. Without one, they are taken as UTC, at offset 0.
    draft.time = record.take("timestamp").map(|value| value.time(0)).transpose()?;
    draft.uid = record.text("flow_id");
    draft.src_host = record.take("src_ip").and_then(|value| value.host());
    draft.src_port = record.port("src_port")?;
    draft.dst_host = record.take("dest_ip").and_then(|value| value.host());
    draft.dst_port = record.port("dest_port")?;

    if is_response(&event_type, &record, &draft) {
        std::mem::swap(&mut draft.src_host, &mut draft.dst_host);
        std::mem::swap(&mut draft.src_port, &mut draft.dst_port);
    }

    draft.body = match event_type.as_str() {
        "flow" => {
            draft.time = flow_time(&record, draft.time)?;
            Body::Flow(flow(&mut record)?)
        }
        "alert" => Body::Finding(Box::new(alert(&mut record)?)),
        "dns" => Body::Dns(Box::new(dns(&mut record))),
        "http" => Body::Http(Box::new(http(&mut record)?)),
        "tls" => Body::Tls(Box::new(tls(&mut record)?)),
        "ssh" => Body::Authentication(Box::new(ssh(&mut record))),
        "anomaly" => Body::Anomaly(Box::new(anomaly(&mut record))),
        _ => Body::Generic,
    };

    draft.typed = record.taken;
    draft.add_extras(record.fields);
    draft.finish("suricata", if event_type.is_empty() { "eve" } else { event_type.as_str() })
}

/// Returns whether the record's endpoints describe a packet sent to the client and must be swapped.
/// This applies to alerts on responses, and to DNS responses since Suricata 8.
fn is_response(event_type: &str, record: &FieldExtractor, draft: &EventDraft) -> bool {
    /// The ports of DNS, mDNS and LLMNR.
    const NAME_SERVERS: [Option<u16>; 3] = [Some(53), Some(5353), Some(5355)];
    match event_type {
        "dns" => NAME_SERVERS.contains(&draft.src_port) && !NAME_SERVERS.contains(&draft.dst_port),
        "alert" => match record.peek("flow.src_ip").and_then(Value::host) {
            Some(client) => {
                draft.dst_host.as_ref() == Some(&client) && draft.src_host != draft.dst_host
            }
            None => record.peek_str("direction") == "to_client",
        },
        _ => false,
    }
}

/// Returns the time at which a flow was `logged`, or its end if that time is meaningless.
fn flow_time(
    record: &FieldExtractor,
    logged: Option<Timestamp>,
) -> Result<Option<Timestamp>, Error> {
    let Some(end) = record.peek("flow.end") else { return Ok(logged) };
    let end = end.time(0)?;
    let is_flushed = record.peek_str("flow.reason") == "shutdown";
    Ok(logged.map(|logged| if is_flushed || logged < end { end } else { logged }))
}

fn flow(record: &mut FieldExtractor) -> Result<Flow, Error> {
    let protocol = Protocol::parse(record.peek_str("proto"));
    // A protocol or service that the flow cannot represent stays an untyped field.
    if protocol != Protocol::Other {
        record.take("proto");
    }

    let is_unknown = |name: &Text| matches!(name.as_str(), "failed" | "unknown");
    let service = match record.peek("app_proto").and_then(Value::text) {
        Some(name) if !is_unknown(&name) => record.text("app_proto"),
        _ => None,
    };

    let time = |name| record.peek(name).map(|value| value.time(0)).transpose();
    let duration = match (time("flow.start")?, time("flow.end")?) {
        (Some(start), Some(end)) => Some(end.since(start)).filter(|secs| *secs >= 0.0),
        _ => record.peek("flow.age").map_or(Ok(None), Value::amount)?,
    };

    let flow = Flow {
        protocol,
        service,
        duration,
        orig_packets: record.count("flow.pkts_toserver")?,
        resp_packets: record.count("flow.pkts_toclient")?,
        orig_ip_bytes: record.count("flow.bytes_toserver")?,
        resp_ip_bytes: record.count("flow.bytes_toclient")?,
        ..Flow::default()
    };
    Ok(Flow { state: conn_state(&flow, record), ..flow })
}

/// Maps Suricata's flow and TCP states to a Zeek connection state.
///
/// Without TCP, the state depends on which sides sent packets (`S0` for one, `SF` for both), and
/// ICMP is `OTH` as in Zeek. With TCP, the flow state gives the progress, the TCP state gives the
/// side that started closing, and the flags give the side that reset.
///
/// In Zeek's terms, `S0` is unanswered, `REJ` refused, `S1` still open and `SF` complete. `S2` and
/// `S3` are half closed, `RSTO` and `RSTR` reset by the client and by the server, `SHR` has only
/// the server's packets, and `OTH` is anything else.
fn conn_state(flow: &Flow, record: &FieldExtractor) -> ConnState {
    let to_server = flow.orig_packets.unwrap_or(0);
    let to_client = flow.resp_packets.unwrap_or(0);
    if flow.protocol != Protocol::Tcp {
        return match (flow.protocol, to_server > 0, to_client > 0) {
            (Protocol::Icmp, ..) | (_, false, false) => ConnState::OTH,
            (_, true, false) => ConnState::S0,
            (_, false, true) => ConnState::SHR,
            (_, true, true) => ConnState::SF,
        };
    }

    let flags = |name| u8::from_str_radix(record.peek_str(name), 16).unwrap_or(0);
    // `ts` means to the server, and `tc` to the client.
    let client = flags("tcp.tcp_flags_ts");
    let server = flags("tcp.tcp_flags_tc");
    let tcp = record.peek_str("tcp.state");
    match record.peek_str("flow.state") {
        "new" if to_client == 0 => ConnState::S0,
        "new" if server & RST != 0 => ConnState::REJ,
        "new" if tcp == "syn_recv" => ConnState::S1,
        // The server reset without ever sending a SYN, and the client sent no more than a SYN and
        // its retries would take.
        "closed" if server & RST != 0 && server & SYN == 0 && to_server <= 3 => ConnState::REJ,
        "closed" if server & RST != 0 => ConnState::RSTR,
        "closed" if client & RST != 0 => ConnState::RSTO,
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

fn alert(record: &mut FieldExtractor) -> Result<ExternalAlert, Error> {
    Ok(ExternalAlert {
        name: record.text("alert.signature").unwrap_or_default(),
        category: record.text("alert.category"),
        rule_id: record.text("alert.signature_id"),
        severity: match record.count("alert.severity")? {
            Some(1) => Severity::High,
            Some(2) => Severity::Medium,
            Some(3) => Severity::Low,
            _ => Severity::Informational,
        },
        message: None,
        action: record.text("alert.action"),
    })
}

/// Parses both the older form with one `rrname` and the newer `dns.queries`.
fn dns(record: &mut FieldExtractor) -> Dns {
    let mut dns = Dns {
        query: record.text("dns.rrname"),
        qtype: record.text("dns.rrtype"),
        rcode: record.text("dns.rcode"),
        ..Dns::default()
    };

    if dns.query.is_none()
        && let Some(Value::List(queries)) = record.peek("dns.queries")
        && let Some(Value::Map(first)) = queries.first()
    {
        dns.query = json::get(first, "rrname").and_then(Value::text);
        dns.qtype = json::get(first, "rrtype").and_then(Value::text);
    }

    if let Some(Value::List(answers)) = record.peek("dns.answers") {
        dns.answers = answers.iter().filter_map(|answer| answer.member("rdata")?.text()).collect();
    } else if let Some(answer) = record.text("dns.rdata") {
        dns.answers.push(answer);
    } else {
        // The format `grouped` lists the answers by their type.
        for name in ["dns.grouped.A", "dns.grouped.AAAA"] {
            if let Some(Value::List(addresses)) = record.peek(name) {
                dns.answers.extend(addresses.iter().filter_map(Value::text));
            }
        }
    }
    dns.rejected = dns.rcode.as_ref().map(|code| code == "REFUSED");
    dns
}

fn http(record: &mut FieldExtractor) -> Result<Http, Error> {
    let status = record.count("http.status")?.and_then(|code| u16::try_from(code).ok());
    Ok(Http {
        method: record.text("http.http_method"),
        host: record.text("http.hostname"),
        uri: record.text("http.url"),
        referrer: record.text("http.http_refer"),
        user_agent: record.text("http.http_user_agent"),
        status,
        request_bytes: None,
        response_bytes: record.count("http.length")?,
        mime: record.text("http.http_content_type"),
    })
}

fn tls(record: &mut FieldExtractor) -> Result<Tls, Error> {
    Ok(Tls {
        version: record.text("tls.version"),
        server_name: record.text("tls.sni"),
        resumed: record.flag("tls.session_resumed")?,
        ja3: record.text("tls.ja3.hash"),
        subject: record.text("tls.subject"),
        issuer: record.text("tls.issuerdn"),
        ..Tls::default()
    })
}

fn ssh(record: &mut FieldExtractor) -> Authentication {
    Authentication {
        activity: AuthActivity::Logon,
        service: Some("ssh".into()),
        attempts: 1,
        client: record.text("ssh.client.software_version"),
        server: record.text("ssh.server.software_version"),
        ..Authentication::default()
    }
}

fn anomaly(record: &mut FieldExtractor) -> ProtocolAnomaly {
    let code = record.peek("anomaly.code").and_then(Value::text);
    ProtocolAnomaly {
        name: record.text("anomaly.event").or(code).unwrap_or_default(),
        detail: record.text("anomaly.layer"),
    }
}
