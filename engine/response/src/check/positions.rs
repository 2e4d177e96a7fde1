//! Maps JSON pointers to source positions, which the JSON parser does not provide.

use std::collections::BTreeMap;

/// The byte offset of every value in a JSON text, keyed by JSON pointer.
pub struct Positions<'a> {
    text: &'a str,
    starts: BTreeMap<String, usize>,
    duplicates: Vec<String>,
}

impl<'a> Positions<'a> {
    /// Indexes `text`. The positions are meaningful only for valid JSON.
    pub fn new(text: &'a str) -> Self {
        let mut positions = Self { text, starts: BTreeMap::new(), duplicates: Vec::new() };
        positions.index_value(0, &mut String::new());
        positions
    }

    /// Returns the pointers that occur more than once, because an object repeats a key.
    pub fn duplicates(&self) -> &[String] {
        &self.duplicates
    }

    /// Returns the line and column of the value `at` a pointer, or of its nearest existing parent.
    pub fn locate(&self, mut at: &str) -> (usize, usize) {
        let start = loop {
            match (self.starts.get(at), at.rfind('/')) {
                (Some(start), _) => break *start,
                (None, Some(last)) => at = &at[..last],
                (None, None) => break 0,
            }
        };

        let before = &self.text[..start];
        let line_start = before.rfind('\n').map_or(0, |end| end + 1);
        (before.matches('\n').count() + 1, before[line_start..].chars().count() + 1)
    }

    /// Returns the byte at an offset, or 0 past the end. Valid JSON contains no such byte.
    fn byte(&self, at: usize) -> u8 {
        self.text.as_bytes().get(at).copied().unwrap_or_default()
    }

    fn skip_whitespace(&self, mut at: usize) -> usize {
        while self.byte(at).is_ascii_whitespace() {
            at += 1;
        }
        at
    }

    /// Returns the offset after the string whose opening quote is at `at`.
    fn skip_string(&self, mut at: usize) -> usize {
        at += 1;
        while !matches!(self.byte(at), b'"' | 0) {
            at += if self.byte(at) == b'\\' { 2 } else { 1 };
        }
        (at + 1).min(self.text.len())
    }

    fn record(&mut self, pointer: &str, start: usize) {
        if self.starts.insert(pointer.to_owned(), start).is_some() {
            self.duplicates.push(pointer.to_owned());
        }
    }

    /// Indexes the value at `at` and returns its end. The JSON parser has bounded the depth.
    fn index_value(&mut self, at: usize, pointer: &mut String) -> usize {
        let at = self.skip_whitespace(at);
        let (close, is_object) = match self.byte(at) {
            b'{' => (b'}', true),
            b'[' => (b']', false),
            b'"' => return self.skip_string(at),
            _ => {
                // A number, `true`, `false` or `null`.
                let ends = |b: &u8| b",]}".contains(b) || b.is_ascii_whitespace();
                let rest = &self.text.as_bytes()[at.min(self.text.len())..];
                return at + rest.iter().position(ends).unwrap_or(rest.len());
            }
        };

        let parent_len = pointer.len();
        let mut at = self.skip_whitespace(at + 1);
        let mut index = 0;
        while self.byte(at) != close && self.byte(at) != 0 {
            let start = at;
            if is_object {
                let end = self.skip_string(at);
                let name: String = serde_json::from_str(&self.text[at..end]).unwrap_or_default();
                pointer.push_str(&super::pointer(&[&name]));
                // Skip the colon.
                at = self.skip_whitespace(end) + 1;
            } else {
                pointer.push_str(&format!("/{index}"));
                index += 1;
            }

            self.record(pointer, start);
            at = self.index_value(at, pointer);
            pointer.truncate(parent_len);

            at = self.skip_whitespace(at);
            if self.byte(at) == b',' {
                at = self.skip_whitespace(at + 1);
            }
        }
        at + 1
    }
}
