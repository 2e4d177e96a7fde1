//! Removes the encodings in which a request can hide its payload from a pattern.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use percent_encoding::percent_decode;
use std::borrow::Cow;

/// A proxy and an application each decode once, so attackers encode twice.
const PERCENT_LAYERS: usize = 2;

/// The shortest value that is tried as Base64. Shorter words often decode by chance.
const MIN_BASE64_BYTES: usize = 12;

/// Returns a path and query without percent-encoding. In the query, a plus sign is a space, and a
/// value that is Base64 of printable text is that text.
pub(super) fn decode(uri: &str) -> String {
    let (path, query) =
        uri.split_once('?').map_or((uri, None), |(path, query)| (path, Some(query)));
    let mut decoded = unescape(path);
    let separators = std::iter::once('?').chain(std::iter::repeat('&'));
    for (parameter, separator) in query.iter().flat_map(|query| query.split('&')).zip(separators) {
        let (name, value) = parameter.split_at(parameter.find('=').map_or(0, |sign| sign + 1));
        let plain = |text: &str| unescape(&text.replace('+', " "));

        decoded.push(separator);
        decoded.push_str(&plain(name));
        decoded.push_str(&from_base64(value).unwrap_or_else(|| plain(value)));
    }
    decoded
}

fn unescape(text: &str) -> String {
    // Web servers log a quote or backslash in a request as an escape.
    let unlogged = text.replace(r"\x22", "\"").replace(r"\x5C", r"\").replace(r"\x5c", r"\");
    let mut bytes = unlogged.into_bytes();
    for _ in 0..PERCENT_LAYERS {
        if let Cow::Owned(decoded) = percent_decode(&bytes).into() {
            bytes = decoded;
        }
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

fn from_base64(value: &str) -> Option<String> {
    if value.len() < MIN_BASE64_BYTES {
        return None;
    }
    let value = percent_decode(value.as_bytes()).decode_utf8().ok()?;
    let bytes = STANDARD_NO_PAD.decode(value.trim_end_matches('=')).ok()?;
    let is_printable = bytes.iter().all(|byte| byte.is_ascii_graphic() || *byte == b' ');
    String::from_utf8(bytes).ok().filter(|_| is_printable)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_encoding_is_removed() {
        for (uri, expected) in [
            ("/a+b", "/a+b"),
            ("/a%20b?q=1+%75nion&r", "/a b?q=1 union&r"),
            ("/?q=%2527%2B", "/?q='+"),
            (r"/?q=\x22\x5C", r#"/?q="\"#),
            ("/?id=MScgT1IgJzEnPScx&page=configuration", "/?id=1' OR '1'='1&page=configuration"),
            ("/?id=MScgT1IgMT0xLS0%3D", "/?id=1' OR 1=1--"),
            ("/%?%ff=%", "/%?\u{fffd}=%"),
        ] {
            assert_eq!(decode(uri), expected);
        }
    }
}
