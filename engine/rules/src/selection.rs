//! Compiles one rule on its own, for callers that combine rules without a log source.

use crate::event_view::EventView;
use crate::semantics::normalize;
use crate::spelling;
use rsigma_eval::{CompiledRule, EventValue, compile_rule, evaluate_rule};
use rsigma_parser::{SigmaRule, SigmaString, StringPart};
use std::borrow::Cow;

/// The reason why a rule cannot become a [`Selection`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// A text that is not a Sigma rule.
    #[error("{reason}")]
    Syntax { reason: String },
    /// A Sigma feature that Watchfire lacks.
    #[error("{reason}")]
    Unsupported { reason: String },
    /// A value that cannot be compiled, such as a malformed regular expression.
    #[error("{reason}")]
    Compilation { reason: String },
}

/// The compiled `detection` section of a Sigma rule.
pub struct Selection(CompiledRule);

impl Selection {
    /// Compiles the last rule in `yaml`.
    pub fn compile(yaml: &str) -> Result<Self, Error> {
        let mut parsed =
            spelling::parse(yaml).map_err(|error| Error::Syntax { reason: error.to_string() })?;
        let rule = parsed
            .rules
            .pop()
            .ok_or_else(|| Error::Syntax { reason: spelling::diagnostics(&parsed) })?;
        Self::from_rule(rule)
    }

    pub(crate) fn from_rule(mut rule: SigmaRule) -> Result<Self, Error> {
        normalize(&mut rule.detection)
            .map_err(|error| Error::Unsupported { reason: error.to_string() })?;
        compile_rule(&rule)
            .map(Self)
            .map_err(|error| Error::Compilation { reason: error.to_string() })
    }

    pub fn matches(&self, view: &EventView<'_>) -> bool {
        evaluate_rule(&self.0, view).is_some()
    }

    /// Evaluates a rule that reads a single field, given the value of that field.
    pub fn matches_value(&self, value: Option<EventValue<'_>>) -> bool {
        self.matches_fields(&|_| value.clone())
    }

    /// Evaluates the rule on the fields that `read` returns by name.
    pub(crate) fn matches_fields<'a>(&self, read: &dyn Fn(&str) -> Option<EventValue<'a>>) -> bool {
        evaluate_rule(&self.0, &Fields(read)).is_some()
    }
}

/// Returns the longest text between the wildcards of a Sigma string. Every match contains it, so a
/// search can use it to rule out records cheaply.
pub fn longest_literal(pattern: &str) -> String {
    let literals = SigmaString::new(pattern).parts.into_iter().filter_map(|part| match part {
        StringPart::Plain(text) => Some(text),
        StringPart::Special(_) => None,
    });
    literals.max_by_key(String::len).unwrap_or_default()
}

/// Presents a lookup by name as an rsigma event. It has no strings to search, so keywords never
/// match.
struct Fields<'r, 'a>(&'r dyn Fn(&str) -> Option<EventValue<'a>>);

impl rsigma_eval::Event for Fields<'_, '_> {
    fn get_field(&self, name: &str) -> Option<EventValue<'_>> {
        self.0(name).filter(|value| !value.is_null())
    }

    fn any_string_value(&self, _: &dyn Fn(&str) -> bool) -> bool {
        false
    }

    fn all_string_values(&self) -> Vec<Cow<'_, str>> {
        Vec::new()
    }

    fn to_json(&self) -> serde_json::Value {
        serde_json::Value::Null
    }
}
