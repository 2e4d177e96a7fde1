//! Splits the text of an audit record into names and values.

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
    let number = name.strip_prefix('a').and_then(|n| n.split('[').next());
    number.is_some_and(|n| !n.is_empty() && n.bytes().all(|b| b.is_ascii_digit()))
}

/// Splits a record into its raw fields and the resolved names that enriched logs append.
pub(super) fn split_enriched(text: &str, interpreted: bool) -> (&str, &str) {
    /// The group separator as syslog daemons and terminals escape it.
    const ESCAPES: [&str; 5] = ["#035", "\\035", "\\x1d", "\\x1D", "^]"];
    let escaped = || {
        let mut is_quoted = false;
        let mut scanned = 0;
        memchr::memchr3_iter(b'#', b'\\', b'^', text.as_bytes()).find_map(|at| {
            let names = ESCAPES.iter().find_map(|escape| text[at..].strip_prefix(escape))?;
            // A quoted value is untrusted and must not hide the fields after it.
            is_quoted ^= text[scanned..at].matches('"').count() % 2 == 1;
            scanned = at;
            (!is_quoted).then(|| (&text[..at], names))
        })
    };
    // Interpreted records have no quotes to tell an escape from a value.
    let split = text.split_once('\u{1d}').or_else(|| if interpreted { None } else { escaped() });
    split.unwrap_or((text, ""))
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
            _ if interpreted && name == "proctitle" => after.len(),
            Some(b'"') if !interpreted => after[1..].find('"').map_or(after.len(), |end| end + 2),
            Some(b'{') => after.find('}').map_or(after.len(), |end| end + 1),
            _ => {
                let mut spaces = after.match_indices(' ').map(|(at, _)| at);
                let next = |at: &usize| {
                    let name = leading_name(&after[at + 1..]);
                    name.is_some_and(|name| !(interpreted && is_execve) || is_argument(name))
                };
                spaces.find(next).unwrap_or(after.len())
            }
        };
        let (value, remainder) = after.split_at(end);
        rest = remainder.strip_prefix('\'').unwrap_or(remainder);
        Some((name, value.trim_end_matches([' ', '\''])))
    })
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
    let digit = |b: u8| char::from(b).to_digit(16).map(|d| d as u8);
    let pairs = text.as_bytes().chunks_exact(2);
    if text.is_empty() || !pairs.remainder().is_empty() {
        return None;
    }
    pairs.map(|pair| Some(digit(pair[0])? << 4 | digit(pair[1])?)).collect()
}
