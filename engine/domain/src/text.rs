//! Turns the bytes of a user's file or record into text.

use std::borrow::Cow;

/// Decodes UTF-8, or else Windows-1252, which spreadsheets and redirected Windows commands write.
/// A byte order mark selects UTF-8 or UTF-16, and is removed.
///
/// Windows-1252 maps every byte, so names in another code page at least remain distinct.
pub fn decode(bytes: &[u8]) -> Cow<'_, str> {
    match str::from_utf8(bytes) {
        Ok(text) => text.trim_start_matches('\u{feff}').into(),
        Err(_) => encoding_rs::WINDOWS_1252.decode(bytes).0,
    }
}

#[cfg(test)]
mod tests {
    use super::decode;

    #[test]
    fn every_encoding_gives_the_same_text() {
        for bytes in [
            "Š–é".as_bytes(),
            "\u{feff}Š–é".as_bytes(),
            b"\x8a\x96\xe9",
            b"\xff\xfe\x60\x01\x13\x20\xe9\x00",
            b"\xfe\xff\x01\x60\x20\x13\x00\xe9",
        ] {
            assert_eq!(decode(bytes), "Š–é", "{bytes:x?}");
        }
    }
}
