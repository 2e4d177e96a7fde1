//! Unwraps the envelopes that containers, shippers, journals and search exports put around log
//! records.
//!
//! An envelope is opened before a format is chosen for its content. It supplies the time, host and
//! program if the inner record lacks them. If no format recognizes the content, the envelope itself
//! becomes the event.

use crate::formats::{Format, Reading, read_members, syslog};
use crate::json::{self, Fields, Json};
use crate::record::Parsed;
use std::borrow::Cow;
use threat::{Text, Timestamp};

/// The maximum number of nested envelopes. A relayed syslog line in a shipper's record in a
/// container log has three.
const DEPTH: u8 = 4;

/// The metadata from the envelopes around a record. Inner envelopes take precedence.
#[derive(Clone, Debug, Default)]
pub(crate) struct Around {
    pub(crate) depth: u8,
    pub(crate) time: Option<Timestamp>,
    pub(crate) host: Option<Text>,
    pub(crate) program: Option<Text>,
    pub(crate) pid: Option<Text>,
}

impl Around {
    /// Nests this envelope in `outer`, inheriting any missing metadata. Returns `None` beyond
    /// [`MAX_DEPTH`].
    pub(crate) fn within(self, outer: &Self) -> Option<Self> {
        let depth = outer.depth + 1;
        (depth <= DEPTH).then(|| Self {
            depth,
            time: self.time.or(outer.time),
            host: self.host.or_else(|| outer.host.clone()),
            program: self.program.or_else(|| outer.program.clone()),
            pid: self.pid.or_else(|| outer.pid.clone()),
        })
    }

    /// Adds the envelope's time and host to `fields` if they lack them.
    fn lend<'a>(&'a self, fields: &mut Fields<'a>) {
        const TIMED: [&str; 9] = [
            "timestamp",
            "@timestamp",
            "ts",
            "time",
            "Event",
            "SystemTime",
            "TimeCreated",
            "TimeGenerated",
            "EventTime",
        ];
        if let (Some(time), false) = (self.time, TIMED.iter().any(|name| json::has(fields, name))) {
            let seconds = time.micros() as f64 / 1e6;
            fields.push((Cow::Borrowed("@timestamp"), Json::Float(seconds)));
        }
        let hosted = ["host", "host.name", "Computer", "Event", "id.orig_h", "event_type"];
        if let (Some(host), false) = (&self.host, hosted.iter().any(|name| json::has(fields, name)))
        {
            fields.push((Cow::Borrowed("host.name"), Json::cell(host)));
        }
    }
}

/// The members that may hold a whole record as text, most specific first.
const TEXTS: [&str; 9] = [
    "event.original",
    "_raw",
    "full_log",
    "log",
    "MESSAGE",
    "message",
    "short_message",
    "line",
    "event",
];

/// The members that may hold a whole record as an object, each with a sibling that distinguishes an
/// envelope from an ordinary record.
const OBJECTS: [(&str, &str); 5] = [
    ("result", "preview"),
    ("result", "lastrow"),
    ("_source", "_index"),
    ("event", "sourcetype"),
    ("json", "@timestamp"),
];

const TIMES: [&str; 6] = [
    "@timestamp",
    "__REALTIME_TIMESTAMP",
    "_SOURCE_REALTIME_TIMESTAMP",
    "time",
    "_time",
    "timestamp",
];
const HOSTS: [&str; 7] = [
    "_HOSTNAME",
    "predecoder.hostname",
    "host.name",
    "host.hostname",
    "hostname",
    "agent.name",
    "host",
];
const PROGRAMS: [&str; 9] = [
    "SYSLOG_IDENTIFIER",
    "_COMM",
    "predecoder.program_name",
    "process.name",
    "log.syslog.appname",
    "syslog_program",
    "program",
    "appname",
    "ident",
];
const PIDS: [&str; 4] = ["_PID", "SYSLOG_PID", "process.pid", "pid"];

/// Parses the record inside `fields`, if they are an envelope and some format recognizes the
/// content.
pub(crate) fn open(fields: &Fields<'_>, reading: &mut Reading<'_>) -> Option<Parsed> {
    let found = |names: &[&str]| names.iter().find_map(|name| at(fields, name)?.text());
    let offset = reading.options.utc_offset_seconds;
    let around = || Around {
        depth: 0,
        time: TIMES.iter().find_map(|name| at(fields, name)?.time(offset).ok()),
        host: found(&HOSTS),
        program: found(&PROGRAMS),
        pid: found(&PIDS),
    };
    for (name, neighbour) in OBJECTS {
        if let (Some(Json::Map(inner)), true) =
            (json::get(fields, name), json::has(fields, neighbour))
        {
            let around = around().within(&reading.around)?;
            return members(inner.clone(), around, reading);
        }
    }
    let mut told = None;
    for name in TEXTS {
        let text = match at(fields, name) {
            Some(Json::Text(text)) => Cow::Borrowed(text.as_ref()),
            // The journal writes non-UTF-8 messages as byte arrays.
            Some(Json::List(bytes)) if name == "MESSAGE" => Cow::Owned(lossy(bytes)),
            _ => continue,
        };
        let around = around().within(&reading.around)?;
        told = read(&text, around, reading);
        if told.is_some() {
            break;
        }
    }
    told
}

fn lossy(bytes: &[Json<'_>]) -> String {
    let byte = |b: &Json<'_>| b.count().ok().flatten().and_then(|b| u8::try_from(b).ok());
    String::from_utf8_lossy(&bytes.iter().filter_map(byte).collect::<Vec<u8>>()).into_owned()
}

/// Looks up a dotted name, either as one key or as a path through nested objects.
fn at<'f, 'a>(fields: &'f Fields<'a>, name: &str) -> Option<&'f Json<'a>> {
    json::get(fields, name).or_else(|| {
        let (outer, inner) = name.split_once('.')?;
        match json::get(fields, outer)? {
            Json::Map(members) => at(members, inner),
            _ => None,
        }
    })
}

/// Parses the text inside an envelope. Returns `None` if no format recognizes it.
pub(crate) fn read(text: &str, around: Around, reading: &mut Reading<'_>) -> Option<Parsed> {
    let text = uncoloured(text.trim_end());
    let json = text.strip_prefix("@cee:").unwrap_or(&text).trim_start();
    if json.starts_with('{') {
        return members(json::parse(json).ok()?, around, reading);
    }
    let outer = std::mem::replace(&mut reading.around, around);
    let own = [Format::ZeekTsv, Format::Windows, Format::Auditd]
        .into_iter()
        .find(|format| format.sniffs(text.as_bytes(), reading.headers, reading.options));
    let parsed = match own {
        Some(format) => format.read(text.as_bytes(), reading),
        None => syslog::read_inside(&text, reading),
    };
    reading.around = outer;
    parsed.ok()
}

fn members(fields: Fields<'_>, around: Around, reading: &mut Reading<'_>) -> Option<Parsed> {
    let lender = around.clone();
    let mut fields = fields;
    lender.lend(&mut fields);
    let outer = std::mem::replace(&mut reading.around, around);
    let parsed = read_members(fields, reading);
    reading.around = outer;
    parsed.ok()
}

/// Removes ANSI color escape sequences.
pub(crate) fn uncoloured(text: &str) -> Cow<'_, str> {
    if !text.contains("\x1b[") {
        return Cow::Borrowed(text);
    }
    let mut parts = text.split("\x1b[");
    let mut plain = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        // Skip the parameters and the final letter.
        let letter = part.trim_start_matches(|c| matches!(c, '0'..='9' | ';' | ':' | '?'));
        plain.push_str(letter.strip_prefix(|c: char| c.is_ascii_alphabetic()).unwrap_or(letter));
    }
    Cow::Owned(plain)
}
