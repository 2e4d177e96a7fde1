//! Scans single-line JSON arrays, as produced by exports and APIs. Each element is a record,
//! regardless of the line's length.

/// The members under which cloud exports store a document's records.
const CONTAINER_KEYS: [&[u8]; 7] =
    [b"Records", b"records", b"value", b"events", b"results", b"data", b"logs"];

/// The maximum number of bytes before the first element.
const MAX_OPENING_BYTES: usize = 64;

/// The classification of a record's first bytes.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Opening {
    /// An array, with the offset of its first element.
    Array(usize),
    Other,
    /// More input is needed.
    Incomplete,
}

/// Checks whether `bytes` start with `[{`, or with a wrapper such as `{"Records":[{` if they are
/// `at_start` of the source.
pub(super) fn opening(bytes: &[u8], at_start: bool) -> Opening {
    let mut at = 0;
    let mut next = |token: &[u8]| -> Option<bool> {
        while bytes.get(at).is_some_and(|b| matches!(b, b' ' | b'\t' | b'\r')) {
            at += 1;
        }
        let rest = bytes.get(at..)?;
        let found = rest.starts_with(token);
        if !found && token.starts_with(rest) && at < MAX_OPENING_BYTES {
            return None;
        }
        at += if found { token.len() } else { 0 };
        Some(found)
    };
    let mut found = || {
        if next(b"[")? {
            return next(b"{");
        }
        if !at_start || !next(b"{\"")? {
            return Some(false);
        }
        for key in CONTAINER_KEYS {
            if next(key)? {
                return Some(next(b"\"")? && next(b":")? && next(b"[")? && next(b"{")?);
            }
        }
        Some(false)
    };
    match found() {
        Some(true) => Opening::Array(at - 1),
        Some(false) => Opening::Other,
        None => Opening::Incomplete,
    }
}

/// The resumable state of scanning one element, so that no byte is scanned twice.
#[derive(Debug, Default)]
pub(super) struct ElementScanner {
    at: usize,
    depth: usize,
    in_string: bool,
    escaped: bool,
    /// The offset after the closing brace.
    end: Option<usize>,
    /// Whether the following comma was seen.
    comma: bool,
}

/// The boundaries of an array element.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Element {
    /// The offset after the closing brace.
    pub(super) end: usize,
    /// The offset of the next token after the comma.
    pub(super) next: usize,
    /// Whether another element follows.
    pub(super) has_next: bool,
    /// Whether the array ends after this element.
    pub(super) closes: bool,
}

impl ElementScanner {
    pub(super) const fn scanned(&self) -> usize {
        self.at
    }

    /// Continues scanning `bytes`, which start with the element. `at_end` means that no more input
    /// will arrive.
    pub(super) fn find(&mut self, bytes: &[u8], at_end: bool) -> Option<Element> {
        while self.end.is_none() {
            let byte = *bytes.get(self.at)?;
            self.at += 1;
            match byte {
                _ if self.escaped => self.escaped = false,
                b'\\' => self.escaped = self.in_string,
                b'"' => self.in_string = !self.in_string,
                _ if self.in_string => {}
                b'{' | b'[' => self.depth += 1,
                b'}' | b']' => {
                    self.depth = self.depth.saturating_sub(1);
                    if self.depth == 0 {
                        self.end = Some(self.at);
                    }
                }
                _ => {}
            }
        }
        let end = self.end?;
        while let Some(byte) = bytes.get(self.at) {
            match byte {
                b' ' | b'\t' | b'\r' | b'\n' => {}
                b',' if !self.comma => self.comma = true,
                _ => {
                    let (has_next, closes) =
                        (self.comma && *byte == b'{', !self.comma && *byte == b']');
                    return Some(Element { end, next: self.at, has_next, closes });
                }
            }
            self.at += 1;
        }
        at_end.then_some(Element { end, next: self.at, has_next: false, closes: false })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn opening_distinguishes_arrays_from_other_records() {
        for (bytes, at_start, found) in [
            (&b"[{\"a\":1}"[..], false, Opening::Array(1)),
            (b"[ {", false, Opening::Array(2)),
            (b"{\"Records\": [{", true, Opening::Array(13)),
            (b"{\"Records\": [{", false, Opening::Other),
            (b"{\"observables\":[{", true, Opening::Other),
            (b"[1,2]", true, Opening::Other),
            (b"[\n", true, Opening::Other),
            (b"[", true, Opening::Incomplete),
            (b"{\"Rec", true, Opening::Incomplete),
            (b"Dec 14", true, Opening::Other),
        ] {
            assert_eq!(opening(bytes, at_start), found, "{}", String::from_utf8_lossy(bytes));
        }
    }

    #[test]
    fn braces_in_strings_do_not_end_element() {
        let bytes = br#"{"a":"}\"{","b":{"c":[{}]}} , {"d""#;
        for step in 1..bytes.len() {
            let mut scan = ElementScanner::default();
            let mut found = None;
            for end in (0..=bytes.len()).step_by(step).chain([bytes.len()]) {
                found = found.or_else(|| scan.find(&bytes[..end], false));
            }
            assert_eq!(
                found,
                Some(Element { end: 27, next: 30, has_next: true, closes: false }),
                "{step}"
            );
        }
    }
}
