//! Log formats for generated records: Zeek TSV and JSON, Suricata EVE, syslog, CSV flows, Windows
//! events, auditd and the label table.
//!
//! Each writer produces one byte stream, and the caller decides where it goes. Zeek's `files.log`
//! and alerts are not generated.
//!
//! The caller calls `begin`, then `write` for every record, then `end`. `labels` describes each
//! campaign, indexed by the campaign ID that its records carry.

pub mod audit;
pub mod auth_log;
pub mod csv_flows;
pub mod eve;
pub mod evtx;
pub mod labels;
pub(crate) mod line;
pub mod windows;
pub mod zeek_json;
pub mod zeek_tsv;

use super::label::Label;
use super::record::{RecordBody, TrafficRecord};
use auth_log::SyslogFormat;
use domain::Timestamp;
use std::io::{self, Write};
use strum::IntoStaticStr;

/// The choice of whether a log says of each record if it belongs to an attack.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Labelling {
    Labelled,
    Unlabelled,
}

/// Writes the records of one log.
pub trait Writer {
    /// Writes the log's header.
    fn begin(&mut self, _out: &mut dyn Write, _start: Timestamp) -> io::Result<()> {
        Ok(())
    }

    /// Writes `record` if it belongs in this log. Returns the number of lines written.
    fn write(
        &mut self,
        out: &mut dyn Write,
        record: &TrafficRecord,
        labels: &[Label],
    ) -> io::Result<u64>;

    /// Writes the log's footer.
    fn end(&mut self, _out: &mut dyn Write, _end: Timestamp) -> io::Result<()> {
        Ok(())
    }
}

/// A Zeek log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ZeekLog {
    Conn,
    Dns,
    Http,
    Ssl,
    Ssh,
}

impl ZeekLog {
    pub const ALL: [Self; 5] = [Self::Conn, Self::Dns, Self::Http, Self::Ssl, Self::Ssh];

    /// Returns the log's `#path`.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    const fn accepts(self, body: &RecordBody) -> bool {
        matches!(
            (self, body),
            (Self::Conn, RecordBody::Conn(_))
                | (Self::Dns, RecordBody::Dns(_))
                | (Self::Http, RecordBody::Http(_))
                | (Self::Ssl, RecordBody::Ssl(_))
                | (Self::Ssh, RecordBody::Ssh(_))
        )
    }
}

/// An output format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// Zeek logs with headers, one file per log.
    ZeekTsv,
    /// Zeek logs as JSON lines, one file per log.
    ZeekJson,
    /// Suricata EVE, one file.
    Eve,
    /// Authentication log, RFC 3164.
    AuthLog,
    /// Authentication log, RFC 5424.
    AuthLog5424,
    /// Connections as CSV with a label.
    CsvFlows,
    /// Windows event logs as JSON lines.
    Windows,
    /// Logs of the Linux audit daemon.
    Auditd,
    /// Windows event logs in their binary format.
    Evtx,
}

impl Format {
    /// All formats with their names.
    pub const ALL: [(&'static str, Self); 9] = [
        ("zeek-tsv", Self::ZeekTsv),
        ("zeek-json", Self::ZeekJson),
        ("eve", Self::Eve),
        ("auth", Self::AuthLog),
        ("auth-5424", Self::AuthLog5424),
        ("csv", Self::CsvFlows),
        ("windows", Self::Windows),
        ("evtx", Self::Evtx),
        ("auditd", Self::Auditd),
    ];

    /// Returns whether this is a host log format.
    pub const fn is_host_log(self) -> bool {
        matches!(self, Self::Windows | Self::Evtx | Self::Auditd)
    }

    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|(known, _)| *known == name).map(|(_, format)| format)
    }

    /// Returns the default file names and their writers. `labelling` applies only to the formats
    /// that offer the choice. CSV is always labelled, and syslog never.
    pub fn streams(self, labelling: Labelling) -> Vec<(String, Box<dyn Writer>)> {
        let zeek = |make: fn(ZeekLog, Labelling) -> Box<dyn Writer>, extension: &str| {
            let stream =
                |log: ZeekLog| (format!("{}.{extension}", log.name()), make(log, labelling));
            Vec::from(ZeekLog::ALL.map(stream))
        };
        let auth_log = |format| Box::new(auth_log::AuthLog::new(format));

        match self {
            Self::ZeekTsv => {
                zeek(|log, labelling| Box::new(zeek_tsv::ZeekTsv::new(log, labelling)), "log")
            }
            Self::ZeekJson => {
                zeek(|log, labelling| Box::new(zeek_json::ZeekJson::new(log, labelling)), "json")
            }
            Self::Eve => vec![("eve.json".into(), Box::new(eve::Eve::new(labelling)))],
            Self::AuthLog => vec![("auth.log".into(), auth_log(SyslogFormat::Rfc3164))],
            Self::AuthLog5424 => vec![("auth-5424.log".into(), auth_log(SyslogFormat::Rfc5424))],
            Self::CsvFlows => vec![("flows.csv".into(), Box::new(csv_flows::CsvFlows::default()))],
            Self::Windows => vec![("windows.json".into(), Box::new(windows::Windows::default()))],
            Self::Evtx => vec![("windows.evtx".into(), Box::new(evtx::Evtx::default()))],
            Self::Auditd => vec![("audit.log".into(), Box::new(audit::Audit::default()))],
        }
    }
}

/// The label columns of a record.
struct GroundTruth<'a> {
    /// `Malicious` or `Benign`.
    class: &'static str,
    /// The ID of the record's campaign, if any.
    campaign: Option<&'a str>,
}

fn ground_truth<'a>(record: &TrafficRecord, labels: &'a [Label]) -> GroundTruth<'a> {
    match record.campaign.and_then(|id| labels.get(usize::from(id.0))) {
        Some(label) => GroundTruth { class: "Malicious", campaign: Some(&label.id) },
        None => GroundTruth { class: "Benign", campaign: None },
    }
}

/// Returns the reason phrase of an HTTP status.
const fn reason_phrase(status: u16) -> &'static str {
    match status {
        200 => "OK",
        301 => "Moved Permanently",
        304 => "Not Modified",
        404 => "Not Found",
        _ => "-",
    }
}
