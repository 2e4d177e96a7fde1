//! Zeek's ASCII logs as documented for its logging framework: header lines, then tab-separated
//! values, with `-` for unset and `(empty)` for empty.

use super::line::{hex, int, ip, join, micros, seconds};
use super::{Label, Writer, ZeekLog, ground_truth, reason_phrase};
use crate::calendar::CivilTime;
use crate::record::{Conn, ConnId, Dns, Http, RecordBody, Ssh, Ssl, TrafficRecord, Uid, base62};
use crate::world::is_local;
use domain::Timestamp;
use std::io::{self, Write};

const ID: &str = "ts uid id.orig_h id.orig_p id.resp_h id.resp_p";
const ID_TYPES: &str = "time string addr port addr port";

/// Returns the field names and types that follow the connection ID.
const fn columns(log: ZeekLog) -> (&'static str, &'static str) {
    match log {
        ZeekLog::Conn => (
            "proto service duration orig_bytes resp_bytes conn_state local_orig local_resp \
             missed_bytes history orig_pkts orig_ip_bytes resp_pkts resp_ip_bytes tunnel_parents",
            "enum string interval count count string bool bool count string count count count \
             count set[string]",
        ),
        ZeekLog::Dns => (
            "proto trans_id rtt query qclass qclass_name qtype qtype_name rcode rcode_name AA TC \
             RD RA Z answers TTLs rejected",
            "enum count interval string count string count string count string bool bool bool \
             bool count vector[string] vector[interval] bool",
        ),
        ZeekLog::Http => (
            "trans_depth method host uri referrer version user_agent origin request_body_len \
             response_body_len status_code status_msg info_code info_msg tags username password \
             proxied orig_fuids orig_filenames orig_mime_types resp_fuids resp_filenames \
             resp_mime_types",
            "count string string string string string string string count count count string \
             count string set[enum] string string set[string] vector[string] vector[string] \
             vector[string] vector[string] vector[string] vector[string]",
        ),
        ZeekLog::Ssl => (
            "version cipher curve server_name resumed last_alert next_protocol established \
             ssl_history cert_chain_fps client_cert_chain_fps sni_matches_cert validation_status \
             ja3 ja3s",
            "string string string string bool string string bool string vector[string] \
             vector[string] bool string string string",
        ),
        ZeekLog::Ssh => (
            "version auth_success auth_attempts direction client server cipher_alg mac_alg \
             compression_alg kex_alg host_key_alg host_key",
            "count bool count enum string string string string string string string string",
        ),
    }
}

/// Writes one Zeek log as TSV.
#[derive(Clone, Debug)]
pub struct ZeekTsv {
    log: ZeekLog,
    labelled: bool,
    line: Vec<u8>,
}

impl ZeekTsv {
    /// Creates a writer for `log`. `labelled` adds the columns `label` and `detailedlabel`.
    pub fn new(log: ZeekLog, labelled: bool) -> Self {
        Self { log, labelled, line: Vec::with_capacity(512) }
    }
}

fn stamp(t: Timestamp) -> String {
    let c = CivilTime::from_timestamp(t);
    let (y, mo, d, h, mi, s) = (c.year, c.month, c.day, c.hour, c.minute, c.second);
    format!("{y:04}-{mo:02}-{d:02}-{h:02}-{mi:02}-{s:02}")
}

impl Writer for ZeekTsv {
    fn begin(&mut self, out: &mut dyn Write, start: Timestamp) -> io::Result<()> {
        let (fields, types) = columns(self.log);
        let extra = if self.labelled { ["label detailedlabel", "string string"] } else { [""; 2] };
        let row = |parts: [&str; 4]| {
            parts.iter().flat_map(|part| part.split_whitespace()).collect::<Vec<_>>().join("\t")
        };
        writeln!(out, "#separator \\x09\n#set_separator\t,\n#empty_field\t(empty)")?;
        writeln!(out, "#unset_field\t-\n#path\t{}\n#open\t{}", self.log.name(), stamp(start))?;
        writeln!(out, "{}", row(["#fields", ID, fields, extra[0]]))?;
        writeln!(out, "{}", row(["#types", ID_TYPES, types, extra[1]]))
    }

    fn write(
        &mut self,
        out: &mut dyn Write,
        record: &TrafficRecord,
        labels: &[Label],
    ) -> io::Result<u64> {
        let id = record.body.conn_id().filter(|_| self.log.accepts(&record.body));
        let Some(id) = id else { return Ok(0) };
        let mut row = Row { line: std::mem::take(&mut self.line) };
        row.line.clear();
        row.head(record.time, id);
        match &record.body {
            RecordBody::Conn(c) => row.conn(c),
            RecordBody::Dns(d) => row.dns(d),
            RecordBody::Http(h) => row.http(h),
            RecordBody::Ssl(s) => row.ssl(s),
            RecordBody::Ssh(s) => row.ssh(s),
            RecordBody::Auth(_) | RecordBody::Windows(_) | RecordBody::Audit(_) => return Ok(0),
        }
        if self.labelled {
            let (class, campaign) = ground_truth(record, labels);
            row.str(class);
            row.opt(campaign);
        }
        row.line.push(b'\n');
        self.line = row.line;
        out.write_all(&self.line).map(|()| 1)
    }

    fn end(&mut self, out: &mut dyn Write, end: Timestamp) -> io::Result<()> {
        writeln!(out, "#close\t{}", stamp(end))
    }
}

/// A row under construction. Every method except `head` writes a tab before its value.
struct Row {
    line: Vec<u8>,
}

impl Row {
    fn head(&mut self, t: Timestamp, id: &ConnId) {
        micros(&mut self.line, t.micros());
        base62(self.tab(), b'C', id.uid);
        ip(self.tab(), id.orig);
        self.int(id.orig_port.into());
        ip(self.tab(), id.resp);
        self.int(id.resp_port.into());
    }

    /// Starts a cell and returns the buffer for its value.
    fn tab(&mut self) -> &mut Vec<u8> {
        self.line.push(b'\t');
        &mut self.line
    }

    fn int(&mut self, n: u64) {
        int(self.tab(), n);
    }

    fn count(&mut self, n: Option<u64>) {
        match n {
            Some(n) => self.int(n),
            None => self.str("-"),
        }
    }

    fn interval(&mut self, secs: Option<f64>) {
        match secs {
            Some(s) => seconds(self.tab(), s),
            None => self.str("-"),
        }
    }

    fn bool(&mut self, b: bool) {
        self.str(if b { "T" } else { "F" });
    }

    /// Appends text without escaping.
    fn str(&mut self, s: &str) {
        self.tab().extend_from_slice(s.as_bytes());
    }

    fn opt(&mut self, s: Option<&str>) {
        self.str(s.unwrap_or("-"));
    }

    /// Appends untrusted text, escaping separators, control characters and the unset marker as Zeek
    /// does.
    fn escaped(&mut self, s: &str) {
        self.tab();
        match s {
            "" => self.line.extend_from_slice(b"(empty)"),
            "-" => self.line.extend_from_slice(b"\\x2d"),
            _ => {
                for &b in s.as_bytes() {
                    if b < 0x20 || b == b'\\' {
                        super::line::text(&mut self.line, format_args!("\\x{b:02x}"));
                    } else {
                        self.line.push(b);
                    }
                }
            }
        }
    }

    fn conn(&mut self, c: &Conn) {
        self.str(c.id.protocol.name());
        self.opt(c.service);
        self.interval(c.duration);
        self.count(c.orig_bytes);
        self.count(c.resp_bytes);
        self.str(c.state.name());
        self.bool(is_local(c.id.orig));
        self.bool(is_local(c.id.resp));
        self.int(0);
        self.str(if c.history.is_empty() { "-" } else { &c.history });
        self.int(c.orig_packets);
        self.int(c.orig_ip_bytes);
        self.int(c.resp_packets);
        self.int(c.resp_ip_bytes);
        self.str("-");
    }

    fn dns(&mut self, d: &Dns) {
        self.str(d.id.protocol.name());
        self.int(d.trans_id.into());
        self.interval(d.rtt);
        self.escaped(&d.query);
        self.int(1);
        self.str("C_INTERNET");
        self.int(d.qtype.number().into());
        self.str(d.qtype.name());
        self.count(d.rcode.map(|r| r.number().into()));
        self.opt(d.rcode.map(|r| r.name()));
        self.bool(false);
        self.bool(false);
        self.bool(true);
        self.bool(d.rcode.is_some());
        self.int(0);
        if d.answers.is_empty() {
            self.str("-\t-");
        } else {
            join(self.tab(), b',', &d.answers, |line, answer| {
                // Escape the set separator inside an element.
                for &b in answer.as_bytes() {
                    if b == b',' { line.extend_from_slice(b"\\x2c") } else { line.push(b) }
                }
            });
            join(self.tab(), b',', &d.answers, |line, _| seconds(line, d.ttl));
        }
        self.bool(false);
    }

    fn http(&mut self, h: &Http) {
        self.int(h.depth.into());
        self.str(h.method);
        self.escaped(&h.host);
        self.escaped(&h.uri);
        match &h.referrer {
            Some(r) => self.escaped(r),
            None => self.str("-"),
        }
        self.str("1.1");
        self.escaped(h.user_agent);
        self.str("-");
        self.int(h.request_bytes);
        self.int(h.response_bytes);
        self.int(h.status.into());
        self.str(reason_phrase(h.status));
        self.str("-\t-\t(empty)\t-\t-\t-");
        self.file(h.request_bytes, h.id.uid, 0x51, None);
        self.file(h.response_bytes, h.id.uid, 0xa3, h.mime);
    }

    /// Appends the file ID, name and media type of a body, or unset values if there is none.
    fn file(&mut self, bytes: u64, uid: Uid, salt: u64, mime: Option<&str>) {
        if bytes == 0 {
            return self.str("-\t-\t-");
        }
        let high = domain::entropy::mix64(uid.high ^ salt);
        base62(self.tab(), b'F', Uid { high, low: (high >> 7) as u32 ^ uid.low });
        self.str("-");
        self.opt(mime);
    }

    fn ssl(&mut self, s: &Ssl) {
        self.str(s.version);
        self.str(s.cipher);
        self.str(s.curve);
        match &s.server_name {
            Some(name) => self.escaped(name),
            None => self.str("-"),
        }
        self.bool(s.resumed);
        self.str("-");
        self.opt(s.next_protocol);
        self.bool(s.established);
        self.str(super::zeek_json::ssl_history(s));
        if s.validation.is_some() {
            self.tab();
            let server = domain::Host::Ip(s.id.resp).hash64();
            for half in [1, 0x1_0001] {
                let fingerprint = u128::from(server).wrapping_mul(0x9e37_79b9_7f4a_7c15 * half);
                hex(&mut self.line, fingerprint, 16, None);
            }
            self.str("(empty)\tT");
        } else {
            self.str("-\t-\t-");
        }
        self.opt(s.validation);
        hex(self.tab(), s.ja3, 16, None);
        hex(self.tab(), s.ja3s, 16, None);
    }

    fn ssh(&mut self, s: &Ssh) {
        self.int(2);
        self.opt(s.success.map(|ok| if ok { "T" } else { "F" }));
        self.int(s.attempts.into());
        self.opt(super::zeek_json::direction(&s.id));
        self.escaped(s.client);
        self.escaped(s.server);
        for (_, value) in super::zeek_json::SSH_ALGORITHMS {
            self.str(value);
        }
        hex(self.tab(), s.host_key, 16, Some(b':'));
    }
}
