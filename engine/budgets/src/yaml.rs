//! Bounds the depth of YAML and the growth through its aliases.
//!
//! The loader scans a whole document before it checks the depth, in time that is quadratic in it,
//! and it copies the target of every alias.

mod events;

use events::{Anchor, Event};
use std::collections::BTreeMap;

/// The loader's own limit.
const MAX_DEPTH: usize = 128;

/// The bytes that aliases may add to a text of any length.
const BASE_EXPANSION_BYTES: usize = 64 << 10;
/// The further bytes that aliases may add for each byte of text.
const EXPANSION_FACTOR: usize = 32;
/// The upper limit on the bytes that aliases may add.
const MAX_EXPANSION_BYTES: usize = 4 << 20;

/// The size of a value apart from its text, so that empty values count too.
const VALUE_BYTES: usize = 8;

/// The limit that a text exceeds.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("the YAML is nested more than {MAX_DEPTH} levels deep")]
    TooDeep,
    #[error("the YAML's aliases expand to over {} KiB; use fewer of them", .0 >> 10)]
    Expansion(usize),
}

/// Checks a text against the limits, and returns its size with all aliases expanded. Syntax errors
/// are left to the loader, which stops at the same place.
pub fn check(text: &str) -> Result<usize, Error> {
    let limit = MAX_EXPANSION_BYTES.min(BASE_EXPANSION_BYTES + EXPANSION_FACTOR * text.len());
    let mut meter = Meter { limit, ..Meter::default() };

    events::try_for_each(text, |event| {
        meter.add(event)?;
        // A text can also grow without aliases, because a `%TAG` directive repeats its prefix in
        // every tag. The total is therefore limited too, allowing two values per byte of text.
        if meter.size > limit + 2 * VALUE_BYTES * text.len() {
            return Err(Error::Expansion(limit));
        }
        Ok(())
    })?;
    Ok(meter.size)
}

/// Returns whether a text is within the limits at a glance, which spares most texts the [`check`].
pub fn is_plain(text: &str) -> bool {
    let can_grow = (text.contains('&') && text.contains('*')) || text.contains("%TAG");

    // A block collection starts within the indentation and the indicators that begin its line.
    let lines = text.split(['\n', '\r', '\u{85}', '\u{2028}', '\u{2029}']);
    let indent = |line: &str| {
        line.len() - line.trim_start_matches([' ', '\t', '-', '?', ':', '\u{feff}']).len()
    };
    let columns = 1 + lines.map(indent).max().unwrap_or(0);
    let brackets = text.bytes().filter(|byte| matches!(byte, b'[' | b'{')).count();

    // Each can open two levels: a mapping with a list in the same column, or a list with a pair.
    !can_grow && 2 * (columns + brackets) <= MAX_DEPTH
}

/// Adds up the expanded size of a text.
#[derive(Default)]
struct Meter {
    size: usize,
    /// The part of `size` that aliases have added.
    expansion: usize,
    /// The most that aliases may add.
    limit: usize,
    /// The size of each anchored value.
    anchors: BTreeMap<Anchor, usize>,
    open: Vec<OpenCollection>,
}

struct OpenCollection {
    anchor: Option<Anchor>,
    size_at_start: usize,
}

impl Meter {
    fn add(&mut self, event: Event) -> Result<(), Error> {
        match event {
            Event::Scalar { anchor, length } => {
                self.size += VALUE_BYTES + length;
                self.define(anchor, VALUE_BYTES + length);
            }
            Event::Start { .. } if self.open.len() == MAX_DEPTH => return Err(Error::TooDeep),
            Event::Start { anchor, length } => {
                // An alias within its own target expands without end.
                self.define(anchor.clone(), usize::MAX);
                self.open.push(OpenCollection { anchor, size_at_start: self.size });
                self.size += VALUE_BYTES + length;
            }
            Event::End => {
                if let Some(OpenCollection { anchor, size_at_start }) = self.open.pop() {
                    self.define(anchor, self.size - size_at_start);
                }
            }
            Event::Alias { anchor } => {
                // An unknown anchor adds nothing, and the loader rejects it.
                let target = anchor.and_then(|name| self.anchors.get(&name).copied()).unwrap_or(0);
                self.expansion = self.expansion.saturating_add(target);
                if self.expansion > self.limit {
                    return Err(Error::Expansion(self.limit));
                }
                self.size += target;
            }
        }
        Ok(())
    }

    /// Remembers the size of a value, if it has an anchor.
    fn define(&mut self, anchor: Option<Anchor>, size: usize) {
        if let Some(name) = anchor {
            self.anchors.insert(name, size);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn depth_counts_collections_and_not_brackets_in_text() {
        assert_eq!(check(&"[".repeat(100_000)), Err(Error::TooDeep));
        assert_eq!(check(&"[']', ".repeat(200)), Err(Error::TooDeep));
        assert_eq!(check(&"- ".repeat(200)), Err(Error::TooDeep));
        assert!(check(&format!("a: '{}'", "[".repeat(200))).is_ok());
    }

    #[test]
    fn plain_text_passes_the_check() {
        assert!(is_plain("title: A\ndetection:\n    selection:\n        - Image: ['*.exe']\n"));

        let staircase = |depth: usize, step: &str| -> String {
            (0..depth).map(|level| format!("{}{step}", " ".repeat(level))).collect()
        };
        for depth in 1..=2 * MAX_DEPTH {
            let inline = ["[", "{a: ", "[a: ", "- ", "? ", "- ? "].map(|step| step.repeat(depth));
            let indented = ["a:\n", "-\r", "a:\u{85}"].map(|step| staircase(depth, step));
            for text in inline.iter().chain(&indented) {
                assert!(!is_plain(text) || check(text).is_ok(), "{text}");
            }
        }
        assert!(!is_plain("&a [*a]"));
    }

    #[test]
    fn aliases_count_with_their_targets() {
        assert_eq!(check("[&a [xy], *a, &b z, *b]"), check("[[xy], [xy], z, z]"));

        let doubling: String =
            (1..40).map(|n| format!("- &a{n} [*a{0}, *a{0}]\n", n - 1)).collect();
        for text in [&format!("- &a0 x\n{doubling}"), "&a [*a]"] {
            assert!(matches!(check(text), Err(Error::Expansion(_))), "{text}");
        }
    }

    #[test]
    fn text_that_ends_anywhere_is_left_to_the_loader() {
        let text = "%YAML 1.1\n---\na: &é !t {b: &c \"\\u00e9\", ? *c : [*d]}\n---\n- &e |\n x\n\0";
        for text in [text, &text.replace('é', "f")] {
            for (end, _) in text.char_indices() {
                assert!(check(&text[..end]).is_ok());
            }
        }
    }
}
