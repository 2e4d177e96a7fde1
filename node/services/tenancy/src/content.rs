//! Estimates the memory that a tenant's content takes on each node.

use pipeline::adapters::documents::RULES;
use pipeline::adapters::parsers::{PARSERS, ParserStore};
use rulebook::RuleStore;

/// Returns the approximate memory of a document once it is loaded: its text, and the compiled
/// patterns of rules and parsers. Reporting an invalid document is left to its loader.
pub fn content_size(name: &str, text: &[u8]) -> usize {
    let compiled = match name {
        RULES => RuleStore::from_json(text).map_or(0, |rules| rules.estimated_size()),
        PARSERS => ParserStore::from_json(text).map_or(0, |parsers| parsers.estimated_size()),
        _ => 0,
    };
    compiled.saturating_add(text.len())
}
