//! Sigma rules as users manage them: the [`RuleStore`] of added, edited and disabled rules, the
//! [`RuleCatalog`] that lists and changes them, replays that explain a rule's result, and the
//! tests of rules and parsers.

pub mod cases;
mod catalog;
mod coverage;
mod documents;
mod event_ids;
mod explanation;
pub mod parser_tests;
pub mod published;
mod replay;
mod rule;
mod store;
pub mod testing;
mod updates;

pub use catalog::{AddedRule, MAX_TEXT_BYTES, RuleCatalog, RuleChange, RuleError, RuleTest};
pub use coverage::{TacticCoverage, TechniqueCoverage};
pub use documents::revision;
pub use explanation::{MatchSummary, Mismatch, RecordExcerpt, describe_actual};
pub use replay::{EventCallback, RuleReplay};
pub use rule::{BUILT_IN, Rule};
pub use store::{RuleSource, RuleStore, RuleStoreError, RuleText, RuleTexts};

#[cfg(test)]
testkit::install_content!();
