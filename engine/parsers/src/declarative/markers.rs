//! Selects the parsers that may read a line, in one search whatever their number.

use aho_corasick::{AhoCorasick, Input, MatchKind};
use std::collections::BTreeMap;

/// The most strings for which `aho_corasick` uses its SIMD search.
const MAX_SEARCHED_STRINGS: usize = 64;

/// A set of parsers, with one bit for each index.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ParserSet(u128);

impl ParserSet {
    pub(super) const CAPACITY: usize = u128::BITS as usize;

    pub(super) const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Returns the indexes in ascending order.
    pub(super) fn indexes(mut self) -> impl Iterator<Item = usize> {
        std::iter::from_fn(move || {
            let index = self.0.trailing_zeros() as usize;
            // Clears the lowest bit, and ends once there is none.
            self.0 = self.0.checked_sub(1)? & self.0;
            Some(index)
        })
    }
}

/// Searches for the markers of many parsers. A parser reads a line only if it contains one of the
/// parser's markers, such as `CEF:`.
#[derive(Debug)]
pub(super) struct Markers {
    /// Searchers, each with the parsers that its strings select.
    searchers: Vec<(AhoCorasick, Vec<ParserSet>)>,
}

impl Markers {
    /// Takes each string with the index of its parser, which is below [`ParserSet::CAPACITY`].
    pub(super) fn new<'a>(markers: impl Iterator<Item = (&'a str, usize)>) -> Self {
        let mut owners = BTreeMap::<&str, u128>::new();
        for (marker, parser) in markers {
            *owners.entry(marker).or_default() |= 1 << parser;
        }

        // A search reports only the longest marker at each position, so a hit must also select the
        // parsers whose markers are its prefixes.
        let selected_by = |found: &&str| {
            let prefixes = owners.iter().filter(|(marker, _)| found.starts_with(**marker));
            ParserSet(prefixes.fold(0, |all, (_, parsers)| all | parsers))
        };

        // In alphabetical order, the first searcher would get the strings that start with a space,
        // and stop at every space instead of using SIMD. Short strings also slow down only one.
        let mut strings: Vec<&str> = owners.keys().copied().collect();
        strings.sort_by_key(|marker| marker.len());

        let searchers = strings.chunks(MAX_SEARCHED_STRINGS).filter_map(|chunk| {
            // Building fails only for gigabytes of strings.
            let searcher =
                AhoCorasick::builder().match_kind(MatchKind::LeftmostLongest).build(chunk);
            Some((searcher.ok()?, chunk.iter().map(selected_by).collect()))
        });
        Self { searchers: searchers.collect() }
    }

    /// Returns the parsers that have a string in any of `texts`.
    pub(super) fn select<'a>(&self, texts: impl IntoIterator<Item = &'a str>) -> ParserSet {
        let mut selected = 0;
        for text in texts {
            for (searcher, parsers) in &self.searchers {
                let mut start = 0;
                while let Some(found) = searcher.find(Input::new(text).range(start..)) {
                    selected |= parsers[found.pattern().as_usize()].0;
                    // Another string may overlap this one.
                    start = found.start() + 1;
                }
            }
        }
        ParserSet(selected)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overlapping_strings_select_all_of_their_parsers() {
        let filler: Vec<String> = (0..100).map(|number| format!("b{number:03}")).collect();
        let markers = [("abc", 0), ("abcd", 1), ("cde", 2), ("xyz", 3), ("zzz", 4), ("abc", 127)];
        let markers = markers.into_iter().chain(filler.iter().map(|text| (text.as_str(), 5)));

        let selected = Markers::new(markers).select(["-abcde-", "xyz"]);

        assert_eq!(selected.indexes().collect::<Vec<_>>(), [0, 1, 2, 3, 127]);
    }
}
