//! Per-record format detection. A record is parsed in the format of its predecessor if possible,
//! and otherwise in any other format that accepts it.
//!
//! The module `declared` offers records to the YAML parsers. A record goes to:
//!
//! 1. the source's *current* format, which is the last one that accepted a record;
//! 2. the parsers, first as a line of their log and then as the header of their table;
//! 3. every other format that it looks like.
//!
//! Once a parser has recognized a record as its own, `ctx.declared.parser` is set. Its error is
//! then final, since a general format would hide the defect by making a generic event of the
//! record. `Parsed::Comment` is the result for any valid record that is no event, such as a header.

use crate::error::Error;
use crate::formats::wrapper::strip_colors;
use crate::formats::{DecoderOptions, Format, Headers, ParseContext, declared, syslog};
use crate::frame::{Frame, Framer, MAX_OPENING_BYTES, is_wrapper_part, split_octet_count, xml};
use crate::record::Parsed;
use domain::event::Position;

/// The number of records that [`Format::sniff`] inspects, because banners and comments may come
/// first.
const SNIFFED_RECORDS: usize = 32;

/// The length up to which a line may be filler around JSON records, such as `{"Records":[`.
const MAX_FILLER_BYTES: usize = 64;

/// Strips a trailing carriage return, the byte order mark at the start of a source, the indentation
/// of an XML event, and the length in front of a syslog message.
pub(crate) fn trim_record(record: &[u8], position: Position) -> &[u8] {
    let record = record.strip_suffix(b"\r").unwrap_or(record);
    let record = if position.offset == 0 {
        record.strip_prefix(b"\xef\xbb\xbf").unwrap_or(record)
    } else {
        record
    };

    match record {
        [b' ' | b'\t', ..] if xml::starts_event(record.trim_ascii()) => record.trim_ascii(),
        // Syslog over TCP may start with its length, as in `57 <38>Dec 14 ..`.
        [b'1'..=b'9', ..] => split_octet_count(record).map_or(record, |(_, message)| message),
        _ => record,
    }
}

/// Rules out [`is_blank`] for a typical record by its first and last byte, because that function
/// is too slow to run on every record. Filler is indented, starts with a bracket, is an XML tag, or
/// is a short piece of JSON such as `{"Records":[` or `{"Records":[]}`.
#[inline]
fn may_be_blank(record: &[u8]) -> bool {
    let starts_like_filler = record
        .first()
        .is_none_or(|byte| byte.is_ascii_whitespace() || matches!(byte, b'[' | b']' | b'}'));
    let ends_like_filler = match record.trim_ascii_end().last() {
        Some(b'>') => true,
        Some(b'[') => record.len() <= MAX_OPENING_BYTES,
        Some(b'}') => record.len() <= MAX_FILLER_BYTES || ends_with_empty_array(record),
        _ => false,
    };
    starts_like_filler || ends_like_filler
}

/// Returns whether a JSON object ends like an API's page without records.
#[inline]
fn ends_with_empty_array(record: &[u8]) -> bool {
    let members = record.trim_ascii_end().strip_suffix(b"}");
    members.is_some_and(|members| members.trim_ascii_end().ends_with(b"[]"))
}

/// Returns whether `record` is only filler between records: a blank line, an array bracket, an
/// array wrapper such as `{"Records":[`, or an XML tag around events.
fn is_blank(record: &[u8]) -> bool {
    match record.trim_ascii() {
        b"" | b"[" | b"[]" | b"]" | b"]," | b"]}" | b"}" | b"}," => true,
        // Any short line that opens an object and an array, whatever the name of the member.
        [b'{', .., b'['] if record.len() <= MAX_FILLER_BYTES => true,
        other => is_wrapper_part(other) || xml::is_filler(other),
    }
}

/// Parses a record in the current format, or else in the first other format that accepts it, which
/// becomes the current one.
pub(crate) fn read(
    record: &[u8],
    format: &mut Option<Format>,
    ctx: &mut ParseContext<'_>,
) -> Result<Parsed, Error> {
    let parsed = read_in_any_format(record, format, ctx);
    // The last resort is a syslog message without a time, such as `<38>sshd[812]: ..`, which is
    // dated by its arrival. Its error so far depends on the format that was tried on it.
    if let Err(Error::NoTime | Error::Unknown | Error::Syslog(_) | Error::Json(_)) = parsed
        && let Some(dated) = syslog::read_undated(record, ctx)
    {
        *format = Some(Format::Syslog);
        return dated;
    }
    match parsed {
        Err(Error::Unknown) => Err(diagnose_untimed(record).unwrap_or(Error::Unknown)),
        other => other,
    }
}

/// Returns the cause if `record` is from a supported program that omits the time in its own file.
fn diagnose_untimed(record: &[u8]) -> Option<Error> {
    const OPENVPN: [&str; 3] = ["Peer Connection Initiated", "TLS Auth Error: ", "MULTI: primary "];

    let text = str::from_utf8(record).ok()?;
    let (program, remedy) = if OPENVPN.iter().any(|marker| text.contains(marker)) {
        ("OpenVPN", "remove --suppress-timestamps from its systemd unit, or let it log to syslog")
    } else if text.contains("client @0x") && text.contains(": query: ") {
        ("BIND", "set `print-time yes` in its logging channel")
    } else if text.get(2..).is_some_and(|rest| rest.starts_with("[IKE] ")) {
        ("strongSwan", "set `time_format = %b %e %T` in its `filelog` section")
    } else {
        return None;
    };
    Some(Error::Untimed { program, remedy })
}

/// Tries the formats and the parsers in the order that the module's documentation gives.
#[inline]
fn read_in_any_format(
    record: &[u8],
    format: &mut Option<Format>,
    ctx: &mut ParseContext<'_>,
) -> Result<Parsed, Error> {
    if record.first() == Some(&b'\x1b') {
        // A program that logs to a terminal may start a line with a color code, which hides its
        // format. The plain text cannot start with an escape, so this recurses only once.
        let text = String::from_utf8_lossy(record);
        let plain = strip_colors(&text);
        let plain = plain.trim_start_matches('\x1b');
        return read_in_any_format(plain.as_bytes(), format, ctx);
    }
    if may_be_blank(record) && is_blank(record) {
        return Ok(Parsed::Comment);
    }

    // Many products send their logs through syslog. That format would accept such a line as an
    // unstructured message, so in a syslog source the parsers go first.
    let is_syslog = *format == Some(Format::Syslog);
    if is_syslog && let Some(parsed) = read_declared_line(record, ctx) {
        return parsed;
    }

    let mut reason = Error::Unknown;
    if let Some(current) = *format {
        match current.read(record, ctx) {
            Ok(parsed) => return Ok(parsed),
            Err(error) if ctx.declared.parser.is_some() => return Err(error),
            // The user has fixed the format, so no other is tried.
            Err(error) if ctx.options.format.is_some() => return comment_or(record, error),
            Err(error) => reason = error,
        }
    }

    if !is_syslog && let Some(parsed) = read_declared_line(record, ctx) {
        return parsed;
    }
    if let Some(parsed) = declared::read_header(record, ctx) {
        // The rows below this header reach their parser through the CSV format.
        *format = Some(Format::Csv);
        return Ok(parsed);
    }
    read_in_other_format(record, format, ctx, reason)
}

/// Tries all formats but the current one, which has failed for `reason`.
///
/// If all fail, the error is that of the first format that the record looks like, starting with the
/// current one. Other formats could only say that the record is not theirs.
fn read_in_other_format(
    record: &[u8],
    format: &mut Option<Format>,
    ctx: &mut ParseContext<'_>,
    mut reason: Error,
) -> Result<Parsed, Error> {
    let mut has_specific_reason =
        format.is_some_and(|current| current.matches_record(record, ctx.headers, ctx.options));
    for other in Format::ALL {
        let is_match = other.matches_record(record, ctx.headers, ctx.options);
        if Some(other) == *format || !is_match {
            continue;
        }
        match other.read(record, ctx) {
            Ok(parsed) => {
                *format = Some(other);
                return Ok(parsed);
            }
            Err(error) if ctx.declared.parser.is_some() => return Err(error),
            Err(error) if !has_specific_reason => {
                has_specific_reason = true;
                reason = error;
            }
            Err(_) => {}
        }
    }

    // A record that looks like no format is probably a damaged one of the current format, and keeps
    // that error. Malformed JSON is reported as such, even among lines of another format.
    if !has_specific_reason && (format.is_none() || record.starts_with(b"{")) {
        reason = rejection_reason(record);
    }
    comment_or(record, reason)
}

/// Offers a line of text to the parsers. Returns `None` if none of them recognizes it.
fn read_declared_line(record: &[u8], ctx: &mut ParseContext<'_>) -> Option<Result<Parsed, Error>> {
    // The JSON formats offer a record to the parsers themselves, once they have split it into
    // fields. `#` starts a comment or a header.
    if matches!(record.trim_ascii_start(), [b'{' | b'#', ..]) {
        return None;
    }
    declared::read_line(&domain::text::decode(record), ctx)
}

/// Treats an unparsed line that starts with `#` as a comment.
fn comment_or(record: &[u8], reason: Error) -> Result<Parsed, Error> {
    if record.starts_with(b"#") { Ok(Parsed::Comment) } else { Err(reason) }
}

/// Returns the reason why no format accepts `record`.
fn rejection_reason(record: &[u8]) -> Error {
    match std::str::from_utf8(record) {
        Err(error) => Error::Utf8(error.valid_up_to()),
        Ok(text) if text.trim_start().starts_with('{') => {
            crate::json::parse(text).err().unwrap_or(Error::Unknown)
        }
        Ok(_) => Error::Unknown,
    }
}

impl Format {
    /// Returns the format of the first recognized record in `prefix`, the first bytes of a source.
    pub fn sniff(prefix: &[u8]) -> Option<Self> {
        let options = DecoderOptions::default();
        let headers = Headers::default();
        // The prefix is framed like a complete source, from offset 0 and line 0.
        let mut framer = Framer::new(0, 0, options.max_record_bytes);
        framer.push(prefix);
        framer.finish();

        for _ in 0..SNIFFED_RECORDS {
            let (position, Frame::Record { start, end }) = framer.next()? else { continue };
            let record = trim_record(&framer.bytes()[start..end], position);
            let matches = |format: &Self| format.matches_record(record, &headers, &options);
            if !is_blank(record)
                && let found @ Some(_) = Self::ALL.into_iter().find(matches)
            {
                return found;
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quick_check_admits_filler() {
        for filler in ["", "],", "}", "},", "} ", "{\"Records\":[ ", "</Events>\t"] {
            assert!(is_blank(filler.as_bytes()), "{filler:?}");
            assert!(may_be_blank(filler.as_bytes()), "{filler:?} was ruled out");
        }
    }
}
