//! Zeek's ASCII logs as documented for its logging framework: header lines, then tab-separated
//! values, with `-` for unset and `(empty)` for empty.

use super::line::{hex, int, ip, join, micros, seconds};
use super::{Label, Labelling, Writer, ZeekLog, ground_truth, reason_phrase};
use crate::calendar::civil;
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
    /// Creates a writer for `log`. `Labelling::Labelled` adds the ground truth, as the columns
    /// `label` and `detailedlabel`.
    pub fn new(log: ZeekLog, labelling: Labelling) -> Self {
        let labelled = labelling == Labelling::Labelled;
        Self { log, labelled, line: Vec::with_capacity(512) }
    }
}

fn stamp(time: Timestamp) -> String {
    civil(time).strftime("%F-%H-%M-%S").to_string()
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

    /// Returns the number of lines written, which is 0 if the record belongs in another log.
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
            RecordBody::Conn(conn) => row.conn(conn),
            RecordBody::Dns(dns) => row.dns(dns),
            RecordBody::Http(http) => row.http(http),
            RecordBody::Ssl(ssl) => row.ssl(ssl),
            RecordBody::Ssh(ssh) => row.ssh(ssh),
            RecordBody::Auth(_) | RecordBody::Windows(_) | RecordBody::Audit(_) => return Ok(0),
        }
        if self.labelled {
            let truth = ground_truth(record, labels);
            row.str(truth.class);
            row.opt(truth.campaign);
        }

        row.line.push(b'\n');
        self.line = row.line;
        out.write_all(&self.line).map(|()| 1)
    }

    fn end(&mut self, out: &mut dyn Write, end: Timestamp) -> io::Result<()> {
        writeln!(out, "#close\t{}", stamp(end))
    }
}

/// A row under construction. Every method except `head` writes a tab before its value. The cells
/// are in the order of `columns`, and those that the generator does not model are constants.
struct Row {
    line: Vec<u8>,
}

impl Row {
    fn head(&mut self, time: Timestamp, id: &ConnId) {
        micros(&mut self.line, time.micros());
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
            Some(secs) => seconds(self.tab(), secs),
            None => self.str("-"),
        }
    }

    fn bool(&mut self, value: bool) {
        self.str(if value { "T" } else { "F" });
    }

    /// Appends text without escaping.
    fn str(&mut self, text: &str) {
        self.tab().extend_from_slice(text.as_bytes());
    }

    fn opt(&mut self, text: Option<&str>) {
        self.str(text.unwrap_or("-"));
    }

    /// Appends untrusted text, escaping separators, control characters and the unset marker as Zeek
    /// does.
    fn escaped(&mut self, text: &str) {
        self.tab();
        match text {
            "" => self.line.extend_from_slice(b"(empty)"),
            "-" => self.line.extend_from_slice(b"\\x2d"),
            _ => {
                for &b in text.as_bytes() {
                    if b < 0x20 || b == b'\\' {
                        super::line::text(&mut self.line, format_args!("\\x{b:02x}"));
                    } else {
                        self.line.push(b);
                    }
                }
            }
        }
    }

    fn conn(&mut self, conn: &Conn) {
        self.str(conn.id.protocol.name());
        self.opt(conn.service);
        self.interval(conn.duration);
        self.count(conn.orig_bytes);
        self.count(conn.resp_bytes);
        self.str(conn.state.name());
        self.bool(is_local(conn.id.orig));
        self.bool(is_local(conn.id.resp));
        self.int(0); // missed_bytes
        self.str(if conn.history.is_empty() { "-" } else { &conn.history });
        self.int(conn.orig_packets);
        self.int(conn.orig_ip_bytes);
        self.int(conn.resp_packets);
        self.int(conn.resp_ip_bytes);
        self.str("-"); // tunnel_parents
    }

    fn dns(&mut self, dns: &Dns) {
        self.str(dns.id.protocol.name());
        self.int(dns.trans_id.into());
        self.interval(dns.rtt);
        self.escaped(&dns.query);
        self.int(1); // qclass
        self.str("C_INTERNET");
        self.int(dns.qtype.number().into());
        self.str(dns.qtype.name());
        self.count(dns.rcode.map(|rcode| rcode.number().into()));
        self.opt(dns.rcode.map(|rcode| rcode.name()));

        // The header flags AA, TC, RD, RA and Z.
        self.bool(false);
        self.bool(false);
        self.bool(true);
        self.bool(dns.rcode.is_some());
        self.int(0);

        if dns.answers.is_empty() {
            self.str("-\t-");
        } else {
            join(self.tab(), b',', &dns.answers, |line, answer| {
                // Escape the set separator inside an element.
                for &b in answer.as_bytes() {
                    if b == b',' { line.extend_from_slice(b"\\x2c") } else { line.push(b) }
                }
            });
            join(self.tab(), b',', &dns.answers, |line, _| seconds(line, dns.ttl));
        }
        self.bool(false); // rejected
    }

    fn http(&mut self, http: &Http) {
        self.int(http.depth.into());
        self.str(http.method);
        self.escaped(&http.host);
        self.escaped(&http.uri);
        match &http.referrer {
            Some(referrer) => self.escaped(referrer),
            None => self.str("-"),
        }
        self.str("1.1");
        self.escaped(http.user_agent);
        self.str("-"); // origin
        self.int(http.request_bytes);
        self.int(http.response_bytes);
        self.int(http.status.into());
        self.str(reason_phrase(http.status));
        // The columns from `info_code` to `proxied`.
        self.str("-\t-\t(empty)\t-\t-\t-");

        self.file(http.request_bytes, http.id.uid, 0x51, None);
        self.file(http.response_bytes, http.id.uid, 0xa3, http.mime);
    }

    /// Appends the file ID, name and media type of a body, or unset values if there is none. The ID
    /// derives from the connection's, and an arbitrary `salt` tells request and response apart.
    fn file(&mut self, bytes: u64, uid: Uid, salt: u64, mime: Option<&str>) {
        if bytes == 0 {
            return self.str("-\t-\t-");
        }
        let high = domain::entropy::mix64(uid.high ^ salt);
        base62(self.tab(), b'F', Uid { high, low: (high >> 7) as u32 ^ uid.low });
        self.str("-");
        self.opt(mime);
    }

    fn ssl(&mut self, ssl: &Ssl) {
        self.str(ssl.version);
        self.str(ssl.cipher);
        self.str(ssl.curve);
        match &ssl.server_name {
            Some(name) => self.escaped(name),
            None => self.str("-"),
        }
        self.bool(ssl.resumed);
        self.str("-"); // last_alert
        self.opt(ssl.next_protocol);
        self.bool(ssl.established);
        self.str(super::zeek_json::ssl_history(ssl));

        // The columns `cert_chain_fps`, `client_cert_chain_fps` and `sni_matches_cert`. The first
        // is a made-up SHA-256, written in two halves and stable per server.
        if ssl.validation.is_some() {
            self.tab();
            let server = domain::Host::Ip(ssl.id.resp).hash64();
            for half in [1, 0x1_0001] {
                let fingerprint = u128::from(server).wrapping_mul(0x9e37_79b9_7f4a_7c15 * half);
                hex(&mut self.line, fingerprint, 16, None);
            }
            self.str("(empty)\tT");
        } else {
            self.str("-\t-\t-");
        }

        self.opt(ssl.validation);
        // Each fingerprint is 16 bytes in hex, without separators.
        hex(self.tab(), ssl.ja3, 16, None);
        hex(self.tab(), ssl.ja3s, 16, None);
    }

    fn ssh(&mut self, ssh: &Ssh) {
        self.int(2); // version
        self.opt(ssh.success.map(|ok| if ok { "T" } else { "F" }));
        self.int(ssh.attempts.into());
        self.opt(super::zeek_json::direction(&ssh.id));
        self.escaped(ssh.client);
        self.escaped(ssh.server);
        for (_, value) in super::zeek_json::SSH_ALGORITHMS {
            self.str(value);
        }
        hex(self.tab(), ssh.host_key, 16, Some(b':'));
    }
}
