//! The escape sequences of JSON strings, except for surrogate pairs, which are left to serde.

use domain::Text;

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
        b'u' => {
            let mut digits = bytes.get(2..6)?.iter().map(|digit| char::from(*digit).to_digit(16));
            let code = digits.try_fold(0, |code, digit| Some(code * 16 + digit?))?;
            return Some((char::from_u32(code)?, 6));
        }
        _ => return None,
    };
    Some((character, 2))
}

/// Decodes the content of a string whose escape sequences are all valid.
pub(super) fn unescape(mut rest: &str) -> Text {
    let mut text = String::with_capacity(rest.len());
    while let Some(at) = super::flat::find_special(rest.as_bytes())
        && let Some((character, length)) = parse(&rest.as_bytes()[at..])
    {
        text.push_str(&rest[..at]);
        text.push(character);
        rest = &rest[at + length..];
    }
    text.push_str(rest);
    text.into()
}
