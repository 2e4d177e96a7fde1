//! Syslog lines in RFC 5424, RFC 3164 and rsyslog's file format with RFC 3339 times. RFC 3164 has
//! no year or UTC offset, so both come from the options. Messages from login services become
//! authentication events (see `auth_message`).
//!
//! RFC 3164 specifies no encoding, so invalid UTF-8 is allowed. It is replaced, and the event gets
//! an `invalid_utf8` field. Transport framing (RFC 6587) is left to the source.

pub(crate) mod history;
mod timestamp;
mod zone;

pub(super) use timestamp::is_log_level;

use super::{ParseContext, auditd, declared};
use crate::auth_message::{self, AuthMessage};
use crate::error::Error;
use crate::formats::wrapper::{self, Envelope};
use crate::record::{EventDraft, Parsed};
use crate::{DecoderOptions, commands, time};
use domain::event::{AuthOutcome, Authentication, Body, Value};
use domain::{Host, Text, Timestamp};
use std::borrow::Cow;

/// A syslog line split into its header fields and message.
#[derive(Debug, Default)]
pub(super) struct Line<'a> {
    pub(super) time: Option<Timestamp>,
    priority: Option<u16>,
    pub(super) host: &'a str,
    pub(super) program: &'a str,
    pid: Option<&'a str>,
    message_id: Option<&'a str>,
    data: Vec<(Text, Value)>,
    pub(super) message: &'a str,
    /// Whether a container runtime or an export wrote the header, around a whole record.
    pub(super) is_envelope: bool,
    /// Whether the timestamp is the RFC 5424 nil value.
    has_nil_time: bool,
}

/// Returns whether `line` starts with a valid syslog header.
pub(crate) fn sniff(line: &[u8], options: &DecoderOptions) -> bool {
    let text = String::from_utf8_lossy(line);
    split(&text, options).is_ok()
        || is_journal_note(&text)
        || timestamp::diagnose(&text).is_some()
        || with_plain_spaces(&text, options).is_some()
}

/// Returns a line that was copied from a web page or a chat without its no-break spaces, if it
/// then has a valid header. Call it only for a line without one, so that no message is altered.
fn with_plain_spaces(text: &str, options: &DecoderOptions) -> Option<String> {
    let plain = text.contains('\u{a0}').then(|| text.replace('\u{a0}', " "))?;
    split(&plain, options).is_ok().then_some(plain)
}

/// Returns whether `text` is a note of `journalctl`, such as `-- Boot 5f2c --`.
fn is_journal_note(text: &str) -> bool {
    text.starts_with("-- ") && text.ends_with(" --")
}

/// The last logon parsed, with its host and program.
#[derive(Debug)]
pub(crate) struct LastLogon {
    host: Text,
    program: Text,
    auth: AuthMessage,
}

pub(crate) fn read(line: &[u8], ctx: &mut ParseContext<'_>) -> Result<Parsed, Error> {
    // Validating first is faster, because the lossy conversion has no fast path for ASCII.
    let text = str::from_utf8(line).map_or_else(|_| String::from_utf8_lossy(line), Cow::Borrowed);
    let repaired = matches!(text, Cow::Owned(_));
    let text = wrapper::strip_colors(&text);
    let mut parsed = match read_text(&text, ctx) {
        Ok(parsed) => parsed,
        Err(error) if ctx.declared.parser.is_some() => return Err(error),
        Err(_) if is_journal_note(&text) => Parsed::Comment,
        Err(error) => match with_plain_spaces(&text, ctx.options) {
            Some(plain) => read_text(&plain, ctx)?,
            None => return Err(timestamp::diagnose(&text).map_or(error, Error::Syslog)),
        },
    };
    if let (true, Parsed::Event(event, _)) = (repaired, &mut parsed) {
        event.extra.push(("invalid_utf8".into(), Value::Bool(true)));
    }
    Ok(parsed)
}

/// Parses a line inside an envelope. A line without its own header is treated as a message from the
/// envelope's program.
pub(crate) fn read_wrapped(text: &str, ctx: &mut ParseContext<'_>) -> Result<Parsed, Error> {
    if split(text, ctx.options).is_ok() {
        return read_text(text, ctx);
    }
    let envelope = ctx.envelope.clone();
    let (Some(_), Some(program)) = (envelope.time, &envelope.program) else {
        return Err(Error::Syslog("missing timestamp"));
    };
    let line = Line {
        time: envelope.time,
        host: envelope.host.as_deref().unwrap_or_default(),
        program,
        pid: envelope.pid.as_deref(),
        message: text,
        ..Line::default()
    };
    build_event(line, text, ctx)
}

/// Parses a message that has a priority but no time, as a relay would (RFC 3164, section 4.3.2).
/// Returns `None` unless the time of its arrival is known.
pub(crate) fn read_undated(
    record: &[u8],
    ctx: &mut ParseContext<'_>,
) -> Option<Result<Parsed, Error>> {
    let arrival = ctx.options.arrival?;
    let text = String::from_utf8_lossy(record);
    let (priority, rest) = priority(&text).filter(|_| timestamp::diagnose(&text).is_none())?;

    ctx.declared.parser = None;
    ctx.envelope.time = Some(arrival);
    if let Some(parsed) = declared::read_line(&text, ctx) {
        return Some(parsed);
    }
    if split(&text, ctx.options).is_ok() {
        return Some(read_text(&text, ctx));
    }

    let (program, pid, message) = split_tag(rest);
    let line = Line {
        time: Some(arrival),
        priority: Some(priority),
        program,
        pid,
        message,
        ..Line::default()
    };
    Some(build_event(line, &text, ctx))
}

fn read_text(text: &str, ctx: &mut ParseContext<'_>) -> Result<Parsed, Error> {
    let mut line = split(text, ctx.options)?;
    if line.has_nil_time {
        line.time = Some(ctx.envelope.time.ok_or(Error::NoTime)?);
    } else if let (Some(assumed), Some(envelope)) = (line.time, ctx.envelope.time)
        && !zone::agrees(assumed, envelope)
    {
        line.time = time_by_envelope(text, envelope, ctx.options).or(line.time);
    }
    let inner = line.message.trim_start();
    let may_be_record = inner.starts_with(['{', '@', '<']) || inner.contains('\t');
    if line.is_envelope || may_be_record {
        let named = |text: &str| (!matches!(text, "" | "-")).then(|| Text::from(text));
        let envelope = Envelope {
            time: line.time,
            host: named(line.host),
            program: named(line.program),
            pid: line.pid.map(Text::from),
            ..Envelope::default()
        };
        if let Some(envelope) = envelope.within(&ctx.envelope)
            && let Some(parsed) = wrapper::read(inner, envelope, ctx)
        {
            return parsed;
        }
    }
    build_event(line, text, ctx)
}

/// Returns the time of a line without a zone, if its envelope reveals the zone and the year.
fn time_by_envelope(
    text: &str,
    envelope: Timestamp,
    options: &DecoderOptions,
) -> Option<Timestamp> {
    const HOUR: i32 = 3_600;
    let latest = envelope.plus_secs(f64::from(24 * HOUR));
    let year = jiff::Timestamp::from_microsecond(latest.micros()).ok()?;
    let reference_year = jiff::tz::Offset::UTC.to_datetime(year).year();
    let read_in = |utc_offset_seconds| {
        let not_after = Some(latest);
        let options = DecoderOptions {
            reference_year,
            not_after,
            utc_offset_seconds,
            zone: None,
            ..options.clone()
        };
        split(text, &options).ok()?.time
    };
    let clock = read_in(0)?;
    // A line with an explicit zone has the same time under any assumed zone.
    if read_in(HOUR)? == clock {
        return None;
    }

    let assumed = clock.plus_secs(-f64::from(options.utc_offset_seconds));
    let aligned = zone::align(clock, assumed, envelope)?;
    // In a backlog, some lines are a whole number of hours old by chance. With a configured zone,
    // the envelope therefore supplies only the year.
    let is_configured = options.is_zone_configured || options.utc_offset_seconds != 0;
    (!is_configured || aligned == assumed).then_some(aligned)
}

fn build_event(line: Line<'_>, text: &str, ctx: &mut ParseContext<'_>) -> Result<Parsed, Error> {
    let origin = (line.host, line.time);
    if let Some(audited) = auditd::read_message(line.program, line.message, origin, ctx) {
        return audited;
    }
    let history = &mut ctx.declared.history;
    let mut program = Text::from(line.program.rsplit('/').next().unwrap_or(line.program));
    program.make_ascii_lowercase();
    // Since OpenSSH 9.8, `sshd-session` handles connections.
    let program = if program == "sshd-session" { Text::const_new("sshd") } else { program };
    let mut draft = EventDraft::new(Body::Generic);
    draft.time = Some(line.time.ok_or_else(|| Error::Time(crate::error::abbreviate(text)))?);
    let named = Some(line.host).filter(|host| !matches!(*host, "" | "-"));
    draft.dst_host = named.or(ctx.envelope.host.as_deref()).map(Host::parse);
    draft.typed = 2 + u32::from(!program.is_empty());
    let (program, auth) = match repeat_count(line.message) {
        Some(times) => match history.logon().filter(|last| last.host == line.host) {
            Some(last) => {
                let auth = AuthMessage { attempts: times, ..last.auth.clone() };
                (last.program.clone(), Some(auth))
            }
            None => (program, None),
        },
        None => {
            let parse = |message: &str| auth_message::parse(&program, message.trim());
            // The message of a journal entry has no header that would reveal no-break spaces.
            let plain =
                || line.message.contains('\u{a0}').then(|| line.message.replace('\u{a0}', " "));
            let auth = parse(line.message).or_else(|| parse(&plain()?));
            history.set_logon(auth.clone().map(|auth| LastLogon {
                host: line.host.into(),
                program: program.clone(),
                auth,
            }));
            (program, auth)
        }
    };
    match auth {
        Some(auth) => {
            draft.user = auth.user;
            draft.src_host = auth.host;
            draft.src_port = auth.port;
            draft.typed +=
                2 + u32::from(draft.user.is_some()) + u32::from(draft.src_host.is_some());
            draft.body = Body::Authentication(Box::new(Authentication {
                activity: auth.activity,
                outcome: auth.outcome,
                service: auth.service,
                method: auth.method,
                invalid_user: auth.invalid_user,
                attempts: auth.attempts,
                ..Authentication::default()
            }));
        }
        None => {
            draft.src_host = auth_message::peer_address(line.message);
            draft.typed += u32::from(draft.src_host.is_some());
        }
    }
    add_extra_fields(&mut draft, &line);
    let refused =
        matches!(&draft.body, Body::Authentication(a) if a.outcome == AuthOutcome::Failure);
    commands::add_fields(&mut draft, &program, line.message, !refused);
    draft.extra.extend(line.data);
    draft.finish("linux", if program.is_empty() { "syslog" } else { &program })
}

fn add_extra_fields(draft: &mut EventDraft, line: &Line<'_>) {
    let mut add = |name, value| draft.extra.push((Text::const_new(name), value));
    add("message", Value::Text(line.message.into()));
    if let Some(pid) = line.pid {
        add("pid", pid.parse().map_or_else(|_| Value::Text(pid.into()), Value::Int));
    }
    if let Some(priority) = line.priority {
        add("facility", Value::Int(i64::from(priority / 8)));
        add("severity", Value::Int(i64::from(priority % 8)));
    }
    if let Some(id) = line.message_id {
        add("msgid", Value::Text(id.into()));
    }
}

/// Parses `last message repeated N times`, which syslog daemons write for duplicate lines.
fn repeat_count(message: &str) -> Option<u32> {
    let times =
        message.trim_end().strip_prefix("last message repeated ")?.strip_suffix(" times")?;
    times.parse().ok().filter(|times| *times > 0)
}

/// Splits off `<PRI>`, which RFC 5424 limits to 191.
pub(super) fn priority(text: &str) -> Option<(u16, &str)> {
    let (number, rest) = text.strip_prefix('<')?.split_once('>')?;
    let number = number.parse().ok().filter(|n| *n <= 191)?;
    Some((number, rest))
}

/// Splits off only the time, for a line whose next word may be no host.
pub(super) fn split_time<'a>(
    text: &'a str,
    options: &DecoderOptions,
) -> Option<(Timestamp, &'a str)> {
    let (time, rest) = timestamp::split(text, options)?;
    Some((time?, rest.trim_start()))
}

/// The maximum number of relay headers in front of a line.
const MAX_RELAYS: u8 = 2;

pub(super) fn split<'a>(text: &'a str, options: &DecoderOptions) -> Result<Line<'a>, Error> {
    split_relayed(text, options, MAX_RELAYS)
}

fn split_relayed<'a>(
    text: &'a str,
    options: &DecoderOptions,
    relays: u8,
) -> Result<Line<'a>, Error> {
    let (pri, rest) = priority(text).map_or((None, text), |(number, rest)| (Some(number), rest));
    if let (Some(_), Some(rest)) = (pri, rest.strip_prefix("1 ")) {
        let line = split_rfc5424(rest, pri, options)?;
        return Ok(shipped_line(&line, options, relays).unwrap_or(line));
    }
    // A relay may forward a message without a time and host.
    let (time, rest) = timestamp::split(rest, options).ok_or(Error::Syslog("missing timestamp"))?;
    let rest = rest.trim_start();
    // An export of CloudWatch Logs puts only a time in front of each record.
    if rest.starts_with("{\"") {
        return Ok(Line { time, priority: pri, message: rest, ..Line::default() });
    }
    if relays > 0
        && may_start_with_header(rest)
        && let Ok(inner) = split_relayed(rest, options, relays - 1)
        && !inner.has_nil_time
    {
        return Ok(Line { priority: inner.priority.or(pri), ..inner });
    }

    if is_exported_record(text, rest, options) {
        return Ok(Line { time, message: rest, is_envelope: true, ..Line::default() });
    }

    let (host, rest) = split_host(rest).ok_or(Error::Syslog("missing hostname"))?;
    if let ("stdout" | "stderr", Some((part, message))) = (host, rest.split_once(' ')) {
        // Kubernetes stores container output as `2026-12-14T09:00:00.1Z stdout F message`.
        match part {
            "F" => return Ok(Line { time, message, is_envelope: true, ..Line::default() }),
            "P" => {
                return Err(Error::Syslog("fragment of a line that the container runtime split"));
            }
            _ => {}
        }
    }
    if relays > 0
        && may_start_with_header(rest)
        && let Ok(inner) = split_relayed(rest, options, relays - 1)
    {
        let time = if inner.has_nil_time { time } else { inner.time };
        let has_nil_time = inner.has_nil_time && time.is_none();
        return Ok(Line { time, has_nil_time, priority: inner.priority.or(pri), ..inner });
    }
    let (host, rest) = split_origin_host(host, rest);
    let (program, pid, message) = split_tag(rest);
    let line = Line { time, priority: pri, host, program, pid, message, ..Line::default() };
    Ok(shipped_line(&line, options, relays).unwrap_or(line))
}

/// Returns the line of a file that a shipper has sent under its own header and tag.
fn shipped_line<'a>(outer: &Line<'a>, options: &DecoderOptions, relays: u8) -> Option<Line<'a>> {
    if relays == 0 || !may_start_with_header(outer.message) {
        return None;
    }
    let inner = split_relayed(outer.message, options, relays - 1).ok()?;
    inner.pid.is_some().then(|| Line { priority: inner.priority.or(outer.priority), ..inner })
}

/// Returns whether `line` starts with the time that an export of CloudWatch Logs writes, such as
/// `2026-01-05T08:00:00.000Z`, and its `rest` cannot continue a syslog header.
fn is_exported_record(line: &str, rest: &str, options: &DecoderOptions) -> bool {
    if !matches!(line.as_bytes().get(19..25), Some([b'.', _, _, _, b'Z', b' '])) {
        return false;
    }
    let is_no_host = |word: &str| {
        word.contains(['=', '|', ',', '<', '\t'])
            || ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"].contains(&word)
    };
    split_host(rest).is_none_or(|(word, _)| is_no_host(word))
        || timestamp::split(rest, options).is_some()
}

/// Splits off the host, which is empty if the line has none.
fn split_host(text: &str) -> Option<(&str, &str)> {
    let (word, rest) = text.split_once(' ')?;
    if !word.ends_with(':') && !word.starts_with(['{', '[']) {
        // OpenWrt writes the priority in place of the host.
        return Some((if is_level(word) { "" } else { word }, rest));
    }
    // Messages sent to the local daemon have no host.
    if is_tag_with_pid(word) {
        return Some(("", text));
    }
    // Some templates write `[web1]` or `web1:`. The latter could be a tag, so a tag must follow.
    let bare = word.strip_suffix(':').unwrap_or(word);
    let bracketed = bare.strip_prefix('[').and_then(|word| word.strip_suffix(']'));
    let host = bracketed.unwrap_or(bare);
    let next = rest.split(' ').next().unwrap_or_default();
    let has_tag = is_tag_with_pid(next)
        || is_level(next)
        || matches!(next, "sudo:" | "su:" | "kernel:")
        || (next.ends_with(':') && (bracketed.is_some() || host.contains('.')))
        || repeat_count(rest).is_some();
    let is_name = host.bytes().all(|b| b.is_ascii_alphanumeric() || b"-._:".contains(&b));
    if has_tag && is_name {
        return Some((host, rest));
    }

    let is_tag = !split_tag(text).0.is_empty() && !is_log_level(bare);
    is_tag.then_some(("", text))
}

/// Returns whether `word` is a facility and a severity, such as `auth.info`.
fn is_level(word: &str) -> bool {
    let Some((facility, severity)) = word.split_once('.') else { return false };
    let facility = facility.trim_end_matches(|c: char| c.is_ascii_digit());
    SEVERITIES.contains(&severity) && FACILITIES.contains(&facility)
}

/// Returns whether `rest` may start with a header. It checks only a few bytes, because it runs for
/// every line.
fn may_start_with_header(rest: &str) -> bool {
    matches!(
        rest.as_bytes(),
        [b'<', b'0'..=b'9', ..]
            | [_, _, _, b' ', b' ' | b'1'..=b'3', b'0'..=b'9', b' ', ..]
            | [b'0'..=b'9', b'0'..=b'9', b'0'..=b'9', b'0'..=b'9', b'-', ..]
    )
}

/// Returns the originating host and the rest of the line.
///
/// A relay may insert its own name before the host, and some daemons add the facility and severity
/// after it (`web1 auth.info sshd[1]: ..`).
fn split_origin_host<'a>(host: &'a str, rest: &'a str) -> (&'a str, &'a str) {
    let Some((word, after)) = rest.split_once(' ') else { return (host, rest) };
    if is_level(word) {
        return (host, after);
    }
    // The second word is a host name only if the third is a tag with a PID.
    let named = |c: char| c.is_ascii_alphanumeric() || "-._:".contains(c);
    let next = after.split(' ').next().unwrap_or_default();
    if !word.ends_with(':') && word.chars().all(named) && is_tag_with_pid(next) {
        return (word, after);
    }
    (host, rest)
}

/// Returns whether `word` is a tag with a PID, such as `sshd[812]:`.
fn is_tag_with_pid(word: &str) -> bool {
    let inside = word.strip_suffix("]:").and_then(|word| word.split_once('['));
    inside.is_some_and(|(name, pid)| {
        !name.is_empty() && !pid.is_empty() && pid.bytes().all(|b| b.is_ascii_digit())
    })
}

/// The facility names from syslog.conf(5), without numeric suffixes.
const FACILITIES: [&str; 14] = [
    "auth", "authpriv", "security", "cron", "daemon", "ftp", "kern", "local", "lpr", "mail",
    "news", "syslog", "user", "uucp",
];

/// The severity names from syslog.conf(5).
const SEVERITIES: [&str; 11] = [
    "emerg", "panic", "alert", "crit", "err", "error", "warning", "warn", "notice", "info", "debug",
];

/// Splits the RFC 3164 `TAG[PID]: message`. Also accepts `TAG(module)[PID]:`, `TAG VERSION:` and no
/// tag.
fn split_tag(rest: &str) -> (&str, Option<&str>, &str) {
    let ends_tag = |colon: &usize| matches!(rest.as_bytes().get(colon + 1), None | Some(b' '));
    let Some(colon) = memchr::memchr_iter(b':', rest.as_bytes()).find(ends_tag) else {
        return ("", None, rest);
    };
    let (head, message) = (&rest[..colon], rest.get(colon + 2..).unwrap_or_default());
    let name_end = head.find(['[', '(', ' ']).unwrap_or(head.len());
    let (name, after) = head.split_at(name_end);
    let pid = after.split_once('[').and_then(|(_, p)| p.strip_suffix(']'));
    let version = after
        .strip_prefix(' ')
        .is_some_and(|v| v.starts_with(|c: char| c.is_ascii_digit()) && !v.contains(' '));
    let named = |c: char| c.is_ascii_alphanumeric() || "_-./@".contains(c);
    let is_valid = !name.is_empty()
        && name.len() <= 64
        && name.chars().all(named)
        && name.contains(|c: char| c.is_ascii_alphabetic());
    if !is_valid || (after.contains(' ') && !version) {
        return ("", None, rest);
    }
    // `journalctl -o with-unit` writes the unit in place of the program.
    (if matches!(name, "ssh.service" | "sshd.service") { "sshd" } else { name }, pid, message)
}

/// Parses an RFC 5424 line after `<PRI>1 `.
fn split_rfc5424<'a>(
    rest: &'a str,
    priority: Option<u16>,
    options: &DecoderOptions,
) -> Result<Line<'a>, Error> {
    let mut words = rest.splitn(6, ' ');
    let mut word = || words.next().ok_or(Error::Syslog("incomplete RFC 5424 header"));
    let (timestamp, host, program, pid, id, rest) =
        (word()?, word()?, word()?, word()?, word()?, word()?);
    let set = |w: &'a str| (w != "-").then_some(w);
    let (data, message) = match rest.strip_prefix('-') {
        Some(message) => (Vec::new(), message),
        None => structured_data(rest)?,
    };
    let message = message.strip_prefix(' ').unwrap_or(message);
    Ok(Line {
        time: time::iso(timestamp, options.utc_offset_seconds),
        has_nil_time: timestamp == "-",
        priority,
        host,
        program: set(program).unwrap_or_default(),
        pid: set(pid),
        message_id: set(id),
        data,
        message: message.strip_prefix('\u{feff}').unwrap_or(message),
        ..Line::default()
    })
}

/// Parses structured data (`[id name="value" ..]..`) into fields named `id.name`. `\"`, `\\` and
/// `\]` are escapes.
fn structured_data(text: &str) -> Result<(Vec<(Text, Value)>, &str), Error> {
    const BROKEN: Error = Error::Syslog("malformed structured data");
    let mut found = Vec::new();
    let mut rest = text;
    if !rest.starts_with('[') {
        return Err(BROKEN);
    }
    while let Some(inside) = rest.strip_prefix('[') {
        let end = inside.find([' ', ']']).ok_or(BROKEN)?;
        let id = &inside[..end];
        rest = &inside[end..];
        while let Some(parameter) = rest.strip_prefix(' ') {
            let (name, quoted) = parameter.split_once("=\"").ok_or(BROKEN)?;
            let (value, after) = quoted_value(quoted).ok_or(BROKEN)?;
            found.push((Text::from_iter([id, ".", name]), Value::Text(value.into())));
            rest = after;
        }
        rest = rest.strip_prefix(']').ok_or(BROKEN)?;
    }
    Ok((found, rest))
}

/// Returns the value up to its closing quote, and the remaining text.
fn quoted_value(text: &str) -> Option<(Text, &str)> {
    let mut value = Text::default();
    let mut chars = text.char_indices();
    while let Some((i, c)) = chars.next() {
        match c {
            '"' => return Some((value, &text[i + 1..])),
            '\\' => match chars.next()?.1 {
                escaped @ ('"' | '\\' | ']') => value.push(escaped),
                // Any other backslash is literal.
                plain => value.extend(['\\', plain]),
            },
            c => value.push(c),
        }
    }
    None
}
