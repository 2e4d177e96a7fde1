//! Suricata's EVE format: one JSON object per line, whose `event_type` names the nested object with
//! the details. Writes `flow`, `dns` (query and answer), `http`, `tls` and `ssh` events, but no
//! alerts.

use super::line::iso;
use super::zeek_json::{JsonObject, list};
use super::{Label, Writer, ground_truth};
use crate::record::{Conn, ConnId, Dns, Http, QType, RecordBody, Ssh, Ssl, TrafficRecord};
use domain::Timestamp;
use domain::event::{ConnState, Protocol};
use std::io::{self, Write};

/// Writes EVE lines.
#[derive(Clone, Debug)]
pub struct Eve {
    labelled: bool,
    line: Vec<u8>,
}

impl Eve {
    /// Creates a writer. `labelled` adds the keys `label` and `detailedlabel`.
    pub fn new(labelled: bool) -> Self {
        Self { labelled, line: Vec::with_capacity(1_024) }
    }

    fn put(
        &mut self,
        out: &mut dyn Write,
        (record, labels): (&TrafficRecord, &[Label]),
        kind: &str,
        fill: impl FnOnce(&mut JsonObject),
    ) -> io::Result<u64> {
        let Some(id) = record.body.conn_id() else { return Ok(0) };
        let mut o = JsonObject::new(std::mem::take(&mut self.line));
        stamp(o.key("timestamp"), record.time);
        // Suricata's flow IDs have 53 bits, so that JavaScript can represent them.
        o.int("flow_id", id.uid.high >> 11);
        o.str("in_iface", "eth0");
        o.str("event_type", kind);
        o.ip("src_ip", id.orig);
        if id.protocol != Protocol::Icmp {
            o.int("src_port", id.orig_port.into());
        }
        o.ip("dest_ip", id.resp);
        if id.protocol != Protocol::Icmp {
            o.int("dest_port", id.resp_port.into());
        }
        o.str("proto", proto(id));
        fill(&mut o);
        if self.labelled {
            o.label(ground_truth(record, labels));
        }
        self.line = o.finish();
        out.write_all(&self.line).map(|()| 1)
    }
}

const fn proto(id: &ConnId) -> &'static str {
    match (id.protocol, id.orig.is_ipv6()) {
        (Protocol::Tcp, _) => "TCP",
        (Protocol::Udp, _) => "UDP",
        (_, true) => "IPv6-ICMP",
        (_, false) => "ICMP",
    }
}

fn stamp(line: &mut Vec<u8>, t: Timestamp) {
    line.push(b'"');
    iso(line, t);
    line.extend_from_slice(b"+0000\"");
}

impl Writer for Eve {
    fn write(
        &mut self,
        out: &mut dyn Write,
        record: &TrafficRecord,
        labels: &[Label],
    ) -> io::Result<u64> {
        let context = (record, labels);
        match &record.body {
            RecordBody::Conn(c) => self.put(out, context, "flow", |o| flow(o, record.time, c)),
            RecordBody::Dns(d) => {
                let mut lines = self.put(out, context, "dns", |o| query(o, d))?;
                if d.rcode.is_some() {
                    lines += self.put(out, context, "dns", |o| answer(o, d))?;
                }
                Ok(lines)
            }
            RecordBody::Http(h) => self.put(out, context, "http", |o| http(o, h)),
            RecordBody::Ssl(s) => self.put(out, context, "tls", |o| tls(o, s)),
            RecordBody::Ssh(s) => self.put(out, context, "ssh", |o| ssh(o, s)),
            RecordBody::Auth(_) | RecordBody::Windows(_) | RecordBody::Audit(_) => Ok(0),
        }
    }
}

fn flow(o: &mut JsonObject, t: Timestamp, c: &Conn) {
    let app = match c.service {
        Some("ssl") => Some("tls"),
        Some(s) if s.contains("smb") => Some("smb"),
        Some(s) if s.starts_with("krb") => Some("krb5"),
        Some("rdp,ssl") => Some("rdp"),
        Some("ldap_tcp") => Some("ldap"),
        Some(s) if s.contains(',') => Some("failed"),
        Some(s) => Some(s),
        None => (c.resp_packets > 0 && c.id.protocol != Protocol::Icmp).then_some("failed"),
    };
    o.opt("app_proto", app);
    o.nest("flow");
    o.int("pkts_toserver", c.orig_packets);
    o.int("pkts_toclient", c.resp_packets);
    // Suricata counts whole frames.
    o.int("bytes_toserver", c.orig_ip_bytes + 14 * c.orig_packets);
    o.int("bytes_toclient", c.resp_ip_bytes + 14 * c.resp_packets);
    let duration = c.duration.unwrap_or(0.0);
    stamp(o.key("start"), t);
    stamp(o.key("end"), t.plus_secs(duration));
    o.int("age", duration as u64);
    use ConnState::{REJ, RSTO, RSTOS0, RSTR, SF};
    let state = match c.state {
        SF | RSTO | RSTR | REJ | RSTOS0 if c.id.protocol == Protocol::Tcp => "closed",
        _ if c.resp_packets > 0 => "established",
        _ => "new",
    };
    o.str("state", state);
    o.str("reason", "timeout");
    o.bool("alerted", false);
    o.close();
}

fn query(o: &mut JsonObject, d: &Dns) {
    o.nest("dns");
    o.str("type", "query");
    o.int("id", d.trans_id.into());
    o.str("rrname", &d.query);
    o.str("rrtype", d.qtype.name());
    o.int("tx_id", 0);
    o.close();
}

fn answer(o: &mut JsonObject, d: &Dns) {
    o.nest("dns");
    o.int("version", 2);
    o.str("type", "answer");
    o.int("id", d.trans_id.into());
    o.str("flags", "8180");
    o.bool("qr", true);
    o.bool("rd", true);
    o.bool("ra", true);
    o.str("rrname", &d.query);
    o.str("rrtype", d.qtype.name());
    o.opt("rcode", d.rcode.map(|r| r.name()));
    if !d.answers.is_empty() {
        list(o.key("answers"), &d.answers, |line, a| {
            let mut one = JsonObject::new(Vec::with_capacity(128));
            one.str("rrname", &d.query);
            let is_alias = d.qtype == QType::A && a.parse::<std::net::IpAddr>().is_err();
            one.str("rrtype", if is_alias { "CNAME" } else { d.qtype.name() });
            one.int("ttl", d.ttl as u64);
            one.str("rdata", a);
            one.close();
            line.extend_from_slice(&one.line);
        });
    }
    o.close();
}

fn http(o: &mut JsonObject, h: &Http) {
    o.int("tx_id", u64::from(h.depth) - 1);
    o.nest("http");
    o.str("hostname", &h.host);
    o.str("url", &h.uri);
    o.str("http_user_agent", h.user_agent);
    o.opt("http_content_type", h.mime);
    o.opt("http_refer", h.referrer.as_deref());
    o.str("http_method", h.method);
    o.str("protocol", "HTTP/1.1");
    o.int("status", h.status.into());
    o.int("length", h.response_bytes);
    o.close();
}

fn tls(o: &mut JsonObject, s: &Ssl) {
    o.nest("tls");
    if s.resumed {
        o.bool("session_resumed", true);
    }
    if let Some(validation) = s.validation {
        let subject = format!("CN={}", s.server_name.as_deref().unwrap_or("localhost"));
        o.str("subject", &subject);
        let authority = "C=ZZ, O=Example Trust, CN=Example CA 3";
        o.str("issuerdn", if validation == "ok" { authority } else { &subject });
    }
    o.opt("sni", s.server_name.as_deref());
    o.str("version", if s.version == "TLSv13" { "TLS 1.3" } else { "TLS 1.2" });
    o.nest("ja3");
    o.hex("hash", s.ja3, None);
    o.close();
    o.nest("ja3s");
    o.hex("hash", s.ja3s, None);
    o.close();
    o.close();
}

fn ssh(o: &mut JsonObject, s: &Ssh) {
    o.nest("ssh");
    for (side, software) in [("client", s.client), ("server", s.server)] {
        o.nest(side);
        o.str("proto_version", "2.0");
        o.str("software_version", software.trim_start_matches("SSH-2.0-"));
        o.close();
    }
    o.close();
}
