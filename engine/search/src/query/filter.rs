//! A compiled filter, which can be evaluated on an event or column by column.
//!
//! A *term* tests one field. The *condition* combines the terms, to which it refers by index. The
//! archive tests terms on the values in its columns, without restoring events. Every segment has
//! columns for the raw record and a few *key* fields.

use super::{Condition, Query, Term};
use crate::error::QueryError;
use crate::row::KEYS;
use regex::bytes::{Regex, RegexBuilder};
use rules::{EventValue, EventView, LOG_HOST, RAW_RECORD, Selection, longest_literal};
use serde_json::Value;
use std::ops::RangeInclusive;

/// The data that a predicate reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operand {
    /// The column at this index of [`KEYS`].
    Key(usize),
    /// The text of the raw record.
    Raw,
    /// Any other field of the event.
    Event,
}

/// One compiled term.
pub struct Predicate {
    pub operand: Operand,
    pub field: String,
    selection: Selection,
    /// Text that every matching value contains, which is much faster to test than the selection.
    literals: Option<Regex>,
    comparison: Comparison,
}

/// The form of a term, as far as statistics and Bloom filters can use it.
enum Comparison {
    /// Equality with an ASCII text, which is in lower case here.
    Text(String),
    Integer(i64),
    /// A lower or an upper bound.
    Bound,
    Other,
}

impl Comparison {
    fn new(term: &Term) -> Self {
        let is_literal =
            |text: &str| !text.is_empty() && text.is_ascii() && !text.contains(['*', '?', '\\']);
        match (term.modifier, &term.values[..]) {
            ("", [Value::String(text)]) if is_literal(text) => {
                Self::Text(text.to_ascii_lowercase())
            }
            ("", [value]) => value.as_i64().map_or(Self::Other, Self::Integer),
            ("|gt" | "|gte" | "|lt" | "|lte", [_]) => Self::Bound,
            _ => Self::Other,
        }
    }
}

impl Predicate {
    fn compile(term: &Term) -> Result<Self, QueryError> {
        let operand = match KEYS.iter().position(|key| key.field == term.field) {
            Some(index) => Operand::Key(index),
            None if term.field == RAW_RECORD => Operand::Raw,
            None => Operand::Event,
        };
        let selection = Selection::compile(&term.to_rule())
            .map_err(|reason| QueryError(format!("invalid value for {}: {reason}", term.field)))?;
        Ok(Self {
            operand,
            field: term.field.clone(),
            selection,
            literals: literals(term),
            comparison: Comparison::new(term),
        })
    }

    /// Evaluates the predicate on the text of its operand.
    pub fn matches_text(&self, text: &[u8]) -> bool {
        self.literals.as_ref().is_none_or(|literals| literals.is_match(text))
            && self.selection.matches_value(Some(EventValue::Str(String::from_utf8_lossy(text))))
    }

    /// Returns the only ASCII text without capital letters that matches, if there is just one.
    pub fn only_text(&self) -> Option<&str> {
        if let Comparison::Text(text) = &self.comparison { Some(text) } else { None }
    }

    /// Returns `false` if it is certain that no integer within `bounds` matches.
    pub fn may_match_within(&self, bounds: RangeInclusive<i64>) -> bool {
        let matches = |number: &i64| self.matches_value(Some(EventValue::Int(*number)));
        match &self.comparison {
            Comparison::Integer(number) => bounds.contains(number),
            Comparison::Bound => matches(bounds.start()) || matches(bounds.end()),
            Comparison::Text(_) | Comparison::Other => true,
        }
    }

    /// Evaluates the predicate on the value of its field, which is `None` if that is absent.
    pub fn matches_value(&self, value: Option<EventValue<'_>>) -> bool {
        self.selection.matches_value(value)
    }
}

/// Compiles a search for the longest literal of any value, if the term has plain ASCII patterns.
fn literals(term: &Term) -> Option<Regex> {
    if !matches!(term.modifier, "" | "|contains") {
        return None;
    }

    let literal = |value: &Value| {
        let literal = longest_literal(value.as_str()?);
        literal.is_ascii().then(|| regex::escape(&literal))
    };
    let all: Vec<String> = term.values.iter().map(literal).collect::<Option<_>>()?;
    RegexBuilder::new(&all.join("|")).case_insensitive(true).build().ok()
}

/// The compiled filter of a query.
#[derive(derive_more::Debug)]
#[debug("Filter({:?})", self.condition)]
pub struct Filter {
    pub predicates: Vec<Predicate>,
    condition: Condition,
}

impl Filter {
    pub fn compile(query: &Query) -> Result<Self, QueryError> {
        Self::new(&query.terms, query.condition.clone())
    }

    pub(crate) fn new(terms: &[Term], condition: Condition) -> Result<Self, QueryError> {
        let predicates = terms.iter().map(Predicate::compile).collect::<Result<_, _>>()?;
        Ok(Self { predicates, condition })
    }

    /// Returns the fields that are neither keys nor the raw record, for hints about absent ones.
    /// It omits `log_host`, which `host:NAME` also tests in logs that have only endpoints.
    pub fn event_fields(&self) -> impl Iterator<Item = &String> {
        let on_events =
            self.predicates.iter().filter(|predicate| predicate.operand == Operand::Event);
        on_events.map(|predicate| &predicate.field).filter(|field| *field != LOG_HOST)
    }

    /// Returns whether the result for this event depends on more than keys and the raw record.
    pub fn needs_event_fields(&self, view: &EventView<'_>) -> bool {
        let known = |index: usize| {
            let predicate = &self.predicates[index];
            (predicate.operand != Operand::Event).then(|| predicate.selection.matches(view))
        };
        self.evaluate(known).is_none()
    }

    pub fn matches(&self, view: &EventView<'_>) -> bool {
        self.evaluate(|index| Some(self.predicates[index].selection.matches(view))) == Some(true)
    }

    /// Combines the results of the predicates. Returns `None` if that depends on an unknown one.
    pub fn evaluate(&self, mut predicate: impl FnMut(usize) -> Option<bool>) -> Option<bool> {
        evaluate(&self.condition, &mut predicate)
    }

    /// Does the same for many rows at once. `results` has a list for each predicate, which is empty
    /// if it is unknown in all rows.
    pub fn evaluate_rows(&self, results: &[Vec<Option<bool>>], rows: usize) -> Vec<Option<bool>> {
        evaluate_rows(&self.condition, results, rows)
    }
}

fn evaluate_rows(
    condition: &Condition,
    terms: &[Vec<Option<bool>>],
    rows: usize,
) -> Vec<Option<bool>> {
    let (parts, decisive) = match condition {
        Condition::Term(index) if terms[*index].is_empty() => return vec![None; rows],
        Condition::Term(index) => return terms[*index].clone(),
        Condition::Not(inner) => {
            let results = evaluate_rows(inner, terms, rows).into_iter();
            return results.map(|result| result.map(|holds| !holds)).collect();
        }
        Condition::All(parts) => (parts, false),
        Condition::Any(parts) => (parts, true),
    };

    let mut parts = parts.iter().map(|part| evaluate_rows(part, terms, rows));
    let mut results = parts.next().unwrap_or_else(|| vec![Some(!decisive); rows]);
    for part in parts {
        for (result, next) in results.iter_mut().zip(part) {
            if *result != Some(decisive) && next != Some(!decisive) {
                *result = next;
            }
        }
    }
    results
}

/// Evaluates the condition in three-valued logic, in which `None` is unknown.
pub(super) fn evaluate(
    condition: &Condition,
    term: &mut impl FnMut(usize) -> Option<bool>,
) -> Option<bool> {
    let (parts, decisive) = match condition {
        Condition::Term(index) => return term(*index),
        Condition::Not(inner) => return evaluate(inner, term).map(|holds| !holds),
        Condition::All(parts) => (parts, false),
        Condition::Any(parts) => (parts, true),
    };

    // One decisive part settles the result, even if others are unknown.
    let mut result = Some(!decisive);
    for part in parts {
        match evaluate(part, term) {
            Some(holds) if holds == decisive => return Some(decisive),
            Some(_) => {}
            None => result = None,
        }
    }
    result
}
