//! The escape sequences of JSON strings.

use domain::Text;

/// The length of an escape such as `\u00e4`.
const UNICODE_ESCAPE_BYTES: usize = 6;

/// Returns the character and the length of the escape sequence that `bytes` start with.
#[inline(always)]
pub(super) fn parse(bytes: &[u8]) -> Option<(char, usize)> {
    let character = match *bytes.get(1)? {
        literal @ (b'\\' | b'"' | b'/') => char::from(literal),
        b'n' => '\n',
        b'r' => '\r',
        b't' => '\t',
        b'b' => '\u{8}',
        b'f' => '\u{c}',
        b'u' => return parse_unicode(bytes),
        _ => return None,
    };
    Some((character, 2))
}

/// Parses an escape such as `\u00e4`, or two of them that form a surrogate pair.
fn parse_unicode(bytes: &[u8]) -> Option<(char, usize)> {
    let (escapes, _) = bytes.as_chunks();
    let units = escapes.iter().take(2).map_while(parse_code_unit);
    let character = char::decode_utf16(units).next()?.ok()?;
    Some((character, UNICODE_ESCAPE_BYTES * character.len_utf16()))
}

fn parse_code_unit(escape: &[u8; UNICODE_ESCAPE_BYTES]) -> Option<u16> {
    let mut unit = 0;
    for &digit in escape.strip_prefix(b"\\u")? {
        unit = unit * 16 + char::from(digit).to_digit(16)? as u16;
    }
    Some(unit)
}

/// Decodes the content of a string whose escape sequences are all valid.
pub(super) fn unescape(mut rest: &str) -> Text {
    let mut text = String::with_capacity(rest.len());
    // A valid string has no bare quotes or control characters, so this finds the next backslash.
    while let Some(at) = super::reader::find_special(rest.as_bytes())
        && let Some((character, length)) = parse(&rest.as_bytes()[at..])
    {
        text.push_str(&rest[..at]);
        text.push(character);
        rest = &rest[at + length..];
    }
    text.push_str(rest);
    text.into()
}
