//! Splits the text of an audit record into names and values.
//!
//! A record looks like `pid=7 comm="id" msg='op=login res=failed'`. An *interpreted* one comes from
//! `ausearch -i`, which decodes the values and removes their quotes.

use std::borrow::Cow;

/// Returns whether a field holds untrusted text, which is hex-encoded if it contains spaces, quotes
/// or other special characters.
pub(super) fn is_text(name: &str) -> bool {
    const TEXTS: [&str; 13] = [
        "acct",
        "cmd",
        "comm",
        "cwd",
        "data",
        "exe",
        "grp",
        "key",
        "name",
        "ocomm",
        "path",
        "proctitle",
        "unit",
    ];
    TEXTS.contains(&name)
}

/// Returns whether `name` is a program argument. A long argument is split into `a3[0]`, `a3[1]` and
/// so on.
pub(super) fn is_argument(name: &str) -> bool {
    let number = name.strip_prefix('a').and_then(|rest| rest.split('[').next());
    number.is_some_and(|digits| !digits.is_empty() && digits.bytes().all(|b| b.is_ascii_digit()))
}

/// Splits a record into its raw fields and the resolved names that enriched logs append.
pub(super) fn split_enriched(text: &str, interpreted: bool) -> (&str, &str) {
    if let Some(parts) = text.split_once('\u{1d}') {
        return parts;
    }
    // Interpreted records have no quotes to tell an escape from a value.
    if !interpreted && let Some(parts) = split_at_escaped_separator(text) {
        return parts;
    }
    (text, "")
}

fn split_at_escaped_separator(text: &str) -> Option<(&str, &str)> {
    /// The group separator as syslog daemons and terminals escape it.
    const ESCAPES: [&str; 5] = ["#035", "\\035", "\\x1d", "\\x1D", "^]"];

    let mut is_quoted = false;
    let mut scanned = 0;
    for at in memchr::memchr3_iter(b'#', b'\\', b'^', text.as_bytes()) {
        let Some(names) = ESCAPES.iter().find_map(|escape| text[at..].strip_prefix(escape)) else {
            continue;
        };

        // A quoted value is untrusted and must not hide the fields after it.
        is_quoted ^= text[scanned..at].matches('"').count() % 2 == 1;
        scanned = at;
        if !is_quoted {
            return Some((&text[..at], names));
        }
    }
    None
}

/// Returns the names and undecoded values of a record.
///
/// An unquoted value extends to the next field name. In an `interpreted` `EXECVE` record, it
/// extends to the next argument name.
pub(super) fn fields(
    text: &str,
    interpreted: bool,
    is_execve: bool,
) -> impl Iterator<Item = (&str, &str)> {
    let mut rest = text;
    std::iter::from_fn(move || {
        let (before, after) = rest.split_once('=')?;
        let name = before.rsplit([' ', '\'', '(']).next().unwrap_or(before);

        let end = match after.bytes().next() {
            // A user-space message has its own fields inside single quotes.
            Some(b'\'') => 0,
            // The title is the rest of the line, and its arguments may look like fields.
            _ if interpreted && name == "proctitle" => after.len(),
            Some(b'"') if !interpreted => after[1..].find('"').map_or(after.len(), |end| end + 2),
            // A socket address is printed as `{ fam=inet laddr=10.0.0.1 lport=22 }`.
            Some(b'{') => after.find('}').map_or(after.len(), |end| end + 1),
            _ => unquoted_length(after, interpreted && is_execve),
        };

        let (value, remainder) = after.split_at(end);
        rest = remainder.strip_prefix('\'').unwrap_or(remainder);
        Some((name, value.trim_end_matches([' ', '\''])))
    })
}

/// Returns the offset of the space before the next field, or only before the next argument.
fn unquoted_length(text: &str, ends_at_argument: bool) -> usize {
    let precedes_field = |at: &usize| {
        leading_name(&text[at + 1..]).is_some_and(|name| !ends_at_argument || is_argument(name))
    };
    let mut spaces = text.match_indices(' ').map(|(at, _)| at);
    spaces.find(precedes_field).unwrap_or(text.len())
}

/// Returns the field name at the start of `text`.
fn leading_name(text: &str) -> Option<&str> {
    let end = text.find(|c: char| !(c.is_ascii_alphanumeric() || "_-[]".contains(c)))?;
    (end > 0 && text[end..].starts_with('=')).then(|| &text[..end])
}

/// Removes the quotes from `value`, or hex-decodes it if `may_be_hex` is set.
pub(super) fn decode_value(value: &str, may_be_hex: bool) -> Cow<'_, str> {
    if let Some(inner) = value.strip_prefix('"') {
        return Cow::Borrowed(inner.strip_suffix('"').unwrap_or(inner));
    }

    match decode_hex(value).filter(|_| may_be_hex) {
        // NUL bytes separate the arguments in a process title.
        Some(bytes) => {
            let end = bytes.iter().rposition(|b| *b != 0).map_or(0, |last| last + 1);
            Cow::Owned(String::from_utf8_lossy(&bytes[..end]).replace('\0', " "))
        }
        None => Cow::Borrowed(value),
    }
}

pub(super) fn decode_hex(text: &str) -> Option<Vec<u8>> {
    let digit = |b: u8| char::from(b).to_digit(16).map(|value| value as u8);
    let (pairs, rest) = text.as_bytes().as_chunks();
    if text.is_empty() || !rest.is_empty() {
        return None;
    }
    pairs.iter().map(|&[high, low]| Some(digit(high)? << 4 | digit(low)?)).collect()
}
