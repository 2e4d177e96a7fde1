//! Syslog lines in RFC 5424, RFC 3164 and rsyslog's file format with RFC 3339 times. RFC 3164 has
//! no year or UTC offset, so both come from the options. Messages from login services become
//! authentication events (see `auth_message`).
//!
//! RFC 3164 specifies no encoding, so invalid UTF-8 is allowed. It is replaced, and the event gets
//! an `invalid_utf8` field. Transport framing (RFC 6587) is left to the source.
//!
//! A typical line is `<38>Dec 14 09:00:00 web1 sshd[812]: message`, where `sshd[812]:` is the
//! *tag*. An envelope around the line has its own time, host and program. `declared` holds the
//! parsers that are defined in YAML.

mod header;
pub(crate) mod history;
mod timestamp;
mod zone;

pub(super) use header::{priority, split, split_time};
pub(super) use timestamp::is_log_level;

use super::{ParseContext, auditd, declared};
use crate::auth_message::{self, AuthMessage};
use crate::error::Error;
use crate::formats::wrapper::{self, Envelope};
use crate::record::{EventDraft, Parsed};
use crate::{DecoderOptions, commands};
use domain::event::{AuthOutcome, Authentication, Body, Value};
use domain::{Host, Text, Timestamp};
use header::{Line, repeat_count, split_tag};
use history::History;
use std::borrow::Cow;

/// Returns whether `line` belongs to a syslog file. That includes a line with an unusable time, so
/// that [`read`] can report the cause.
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

/// The last logon parsed, to which a following `last message repeated 3 times` refers.
#[derive(Debug)]
pub(crate) struct LastLogon {
    host: Text,
    program: Text,
    auth: AuthMessage,
}

pub(crate) fn read(line: &[u8], ctx: &mut ParseContext<'_>) -> Result<Parsed, Error> {
    // Validating first is faster, because the lossy conversion has no fast path for ASCII.
    let text = str::from_utf8(line).map_or_else(|_| String::from_utf8_lossy(line), Cow::Borrowed);
    let is_repaired = matches!(text, Cow::Owned(_));
    let text = wrapper::strip_colors(&text);

    let mut parsed = match read_text(&text, ctx) {
        Ok(parsed) => parsed,
        // A parser has recognized the message as its own, so its error is the most precise.
        Err(error) if ctx.declared.parser.is_some() => return Err(error),
        Err(_) if is_journal_note(&text) => Parsed::Comment,
        Err(error) => match with_plain_spaces(&text, ctx.options) {
            Some(plain) => read_text(&plain, ctx)?,
            None => return Err(timestamp::diagnose(&text).map_or(error, Error::Syslog)),
        },
    };

    if is_repaired && let Parsed::Event { event, .. } = &mut parsed {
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

    // A parser may have rejected the record for its missing time, and now gets another attempt.
    ctx.declared.parser = None;
    ctx.envelope.time = Some(arrival);
    if let Some(parsed) = declared::read_line(&text, ctx) {
        return Some(parsed);
    }
    if split(&text, ctx.options).is_ok() {
        return Some(read_text(&text, ctx));
    }

    let line =
        Line { time: Some(arrival), priority: Some(priority), ..Line::from(split_tag(rest)) };
    Some(build_event(line, &text, ctx))
}

/// Parses a line with a header. Its message may be a whole record of another format.
fn read_text(text: &str, ctx: &mut ParseContext<'_>) -> Result<Parsed, Error> {
    let mut line = split(text, ctx.options)?;
    // RFC 5424 allows `-` for the time. Otherwise, a time that differs from the envelope's may have
    // been read in the wrong zone or year.
    if line.has_nil_time {
        line.time = Some(ctx.envelope.time.ok_or(Error::NoTime)?);
    } else if let (Some(assumed), Some(envelope)) = (line.time, ctx.envelope.time)
        && !zone::agrees(assumed, envelope)
    {
        line.time = time_by_envelope(text, envelope, ctx.options).or(line.time);
    }

    let inner = line.message.trim_start();
    // These indicate JSON, JSON behind `@cee:`, Windows XML, and a Zeek row.
    let may_be_record = inner.starts_with(['{', '@', '<']) || inner.contains('\t');
    if (line.is_envelope || may_be_record)
        && let Some(envelope) = as_envelope(&line).within(&ctx.envelope)
        && let Some(parsed) = wrapper::read(inner, envelope, ctx)
    {
        return parsed;
    }
    build_event(line, text, ctx)
}

fn as_envelope(line: &Line<'_>) -> Envelope {
    Envelope {
        time: line.time,
        host: non_nil(line.host).map(Text::from),
        program: non_nil(line.program).map(Text::from),
        pid: line.pid.map(Text::from),
        ..Envelope::default()
    }
}

fn non_nil(name: &str) -> Option<&str> {
    (!matches!(name, "" | "-")).then_some(name)
}

/// Returns the time of a line without a zone, if its envelope reveals the zone and the year.
fn time_by_envelope(
    text: &str,
    envelope: Timestamp,
    options: &DecoderOptions,
) -> Option<Timestamp> {
    const HOUR: i32 = 3_600;

    // No zone is a day ahead of UTC, so this bounds the line's local time.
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

    // This is the time on the line's own clock, read as if it were UTC.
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

/// Builds an audit, authentication or generic event from the `line` that `text` was split into.
fn build_event(line: Line<'_>, text: &str, ctx: &mut ParseContext<'_>) -> Result<Parsed, Error> {
    if let Some(audited) =
        auditd::read_message(line.program, line.message, line.host, line.time, ctx)
    {
        return audited;
    }

    let mut program = program_name(line.program);
    let mut draft = EventDraft::new(Body::Generic);
    draft.time = Some(line.time.ok_or_else(|| Error::Time(crate::error::abbreviate(text)))?);
    draft.dst_host = non_nil(line.host).or(ctx.envelope.host.as_deref()).map(Host::parse);
    // The statistics of field coverage count the typed fields: the time, the host and any program.
    draft.typed = 2 + u32::from(!program.is_empty());

    let auth = read_logon(&line, &mut program, &mut ctx.declared.history);
    let is_refused = auth.as_ref().is_some_and(|auth| auth.outcome == AuthOutcome::Failure);
    match auth {
        Some(auth) => set_authentication(&mut draft, auth),
        None => {
            draft.src_host = auth_message::peer_address(line.message);
            draft.typed += u32::from(draft.src_host.is_some());
        }
    }

    add_extra_fields(&mut draft, &line);
    // Some messages, such as those of `sudo`, name a command. It has run unless it was refused.
    commands::add_fields(&mut draft, &program, line.message, !is_refused);
    draft.extra.extend(line.data);
    draft.finish("linux", if program.is_empty() { "syslog" } else { &program })
}

/// Returns the lowercase name of the program in a tag, without its directory.
fn program_name(tag: &str) -> Text {
    let mut program = Text::from(tag.rsplit('/').next().unwrap_or(tag));
    program.make_ascii_lowercase();
    // Since OpenSSH 9.8, `sshd-session` handles connections.
    if program == "sshd-session" { Text::const_new("sshd") } else { program }
}

/// Parses a logon, or the note that the previous one was repeated, which also sets `program`.
fn read_logon(line: &Line<'_>, program: &mut Text, history: &mut History) -> Option<AuthMessage> {
    if let Some(times) = repeat_count(line.message) {
        let last = history.logon().filter(|last| last.host == line.host)?;
        *program = last.program.clone();
        return Some(AuthMessage { attempts: times, ..last.auth.clone() });
    }

    let mut auth = auth_message::parse(program, line.message.trim());
    // The message of a journal entry has no header that would reveal no-break spaces.
    if auth.is_none() && line.message.contains('\u{a0}') {
        auth = auth_message::parse(program, line.message.replace('\u{a0}', " ").trim());
    }

    let logon = auth.clone().map(|auth| LastLogon {
        host: line.host.into(),
        program: program.clone(),
        auth,
    });
    history.set_logon(logon);
    auth
}

fn set_authentication(draft: &mut EventDraft, auth: AuthMessage) {
    draft.user = auth.user;
    draft.src_host = auth.host;
    draft.src_port = auth.port;
    // The logon itself counts as two typed fields.
    draft.typed += 2 + u32::from(draft.user.is_some()) + u32::from(draft.src_host.is_some());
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
