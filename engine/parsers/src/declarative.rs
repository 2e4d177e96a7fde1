//! Parsers that are defined in YAML, and the set in which a record finds its parser.
//!
//! `docs/reference/parsers.md` specifies the format, and the built-in parsers are in this crate's
//! `definitions/` directory. `formats::declared` offers records to the set.

mod condition;
mod definition;
mod derivation;
mod mapping;
mod parser;
mod path;
mod pattern;
mod readers;
mod slots;
mod transform;
mod value;

pub use definition::{BUILT_IN_PARSERS, MAX_PARSER_BYTES, ParserTest};
pub(crate) use mapping::HeaderValues;
pub use parser::Parser;
pub(crate) use parser::{Line, Record, RecordDetails};
pub(crate) use value::TimeDefaults;

use crate::json::Fields;
use aho_corasick::{AhoCorasick, MatchKind};
use definition::{Definition, built_in_without_tests};
use domain::Text;
use path::NameFilter;
use std::sync::{Arc, LazyLock};

/// A test validates these, so that a run compiles only the patterns that it needs.
static BUILT_IN: LazyLock<Group> = LazyLock::new(|| {
    let parsed = built_in_without_tests().filter_map(|(_, yaml)| Definition::from_yaml(yaml).ok());
    Group::new(parsed.map(Parser::new).collect())
});

/// Parsers in the order in which they are tried.
#[derive(Debug)]
struct Group {
    parsers: Vec<Parser>,
    /// Finds the strings of which a line must contain one to be any parser's. `None` if any line
    /// may be.
    markers: Option<AhoCorasick>,
}

impl Group {
    fn new(mut parsers: Vec<Parser>) -> Self {
        // A reader that searches the line would otherwise find its format in a user agent.
        // A parser for one product precedes one that takes every line of a format.
        parsers.sort_by_cached_key(|parser| {
            (parser.searches_line(), parser.takes_whole_format(), parser.name().to_owned())
        });
        let all: Vec<_> =
            parsers.iter().filter(|it| it.reads_lines()).map(Parser::markers).collect();
        // This kind of match allows the SIMD search.
        let build =
            || AhoCorasick::builder().match_kind(MatchKind::LeftmostFirst).build(all.concat());
        let markers = all.iter().all(|it| !it.is_empty()).then(|| build().ok()).flatten();
        Self { parsers, markers }
    }

    fn may_read(&self, line: &str, program: Option<&str>) -> bool {
        self.markers
            .as_ref()
            .is_none_or(|it| it.is_match(line) || program.is_some_and(|p| it.is_match(p)))
    }
}

/// The built-in parsers and the added ones. It is cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct Parsers {
    added: Option<Arc<Group>>,
}

impl PartialEq for Parsers {
    fn eq(&self, other: &Self) -> bool {
        self.added.as_ref().map(Arc::as_ptr) == other.added.as_ref().map(Arc::as_ptr)
    }
}

impl Eq for Parsers {}

impl Parsers {
    /// Creates a set in which `added` precede the built-in parsers, and replace those of the same
    /// name.
    pub fn new(added: Vec<Parser>) -> Self {
        Self { added: (!added.is_empty()).then(|| Arc::new(Group::new(added))) }
    }

    pub fn added(&self) -> &[Parser] {
        self.added.as_ref().map_or(&[], |group| &group.parsers)
    }

    /// Returns the built-in parsers that no added one replaces.
    pub fn built_in(&self) -> impl Iterator<Item = &Parser> {
        BUILT_IN.parsers.iter().filter(|it| self.added().iter().all(|own| own.name() != it.name()))
    }

    /// Returns all parsers in the order in which they are tried.
    pub fn iter(&self) -> impl Iterator<Item = &Parser> {
        self.added().iter().chain(self.built_in())
    }

    pub(crate) fn added_for_json(&self, fields: &Fields) -> Option<&Parser> {
        find(self.added.as_ref()?.parsers.iter().filter(|it| it.is_json()), fields)
    }

    pub(crate) fn built_in_for_json(&self, fields: &Fields) -> Option<&Parser> {
        find(self.built_in().filter(|it| it.is_json()), fields)
    }

    /// Returns whether any parser reads tables with these columns.
    pub(crate) fn reads_table(&self, columns: &[Text]) -> bool {
        self.iter().any(|parser| parser.reads_table(columns))
    }

    pub(crate) fn for_row(&self, columns: &[Text], row: &Fields) -> Option<&Parser> {
        find(self.iter().filter(|parser| parser.reads_table(columns)), row)
    }

    /// Hides what the added parsers, or the built-in one named `recent`, would drop or mask in a
    /// record that is too damaged for them to recognize.
    pub(crate) fn redact_unrecognized(&self, record: &mut Vec<u8>, recent: Option<&str>) {
        let built_in = recent.and_then(|name| self.built_in().find(|it| it.name() == name));
        self.added().iter().chain(built_in).for_each(|parser| parser.redact_text(record));
    }

    /// Returns whether [`Self::redact_unrecognized`] would change a record for an added parser.
    pub(crate) fn hides_part(&self, record: &[u8]) -> bool {
        let mut redacted = record.to_vec();
        self.redact_unrecognized(&mut redacted, None);
        redacted != record
    }

    /// Returns whether a line is worth offering to [`Self::read_line`].
    pub(crate) fn may_read(&self, line: &str, program: Option<&str>) -> bool {
        BUILT_IN.may_read(line, program) || self.added.iter().any(|it| it.may_read(line, program))
    }

    pub(crate) fn read_line<'a>(&'a self, line: &Line<'a>) -> Option<(&'a Parser, Record<'a>)> {
        let mut parsers = self.iter().filter(|parser| parser.reads_lines());
        parsers.find_map(|parser| Some((parser, parser.read_line(line).ok()?)))
    }
}

fn find<'p>(mut parsers: impl Iterator<Item = &'p Parser>, fields: &Fields) -> Option<&'p Parser> {
    let names = NameFilter::new(fields.iter().map(|(name, _)| &**name));
    parsers.find(|parser| parser.recognizes(fields, names))
}
