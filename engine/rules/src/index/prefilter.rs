//! A conservative prefilter that rejects events before the rule engine runs.
//!
//! A prefilter is built from the parsed rule. A rejection is always correct, and the engine decides
//! everything else. The prefilter does not allocate and resolves each name once, whereas the engine
//! lowercases text on every comparison. For regular expressions, wildcards and keywords, it checks
//! for required literals. Arrays and non-ASCII text are left to the engine.
//!
//! A test is *exact* if it decides its part of the rule, and only *necessary* if passing it proves
//! nothing. Only exact tests can reject under `not`. A test's *slot* locates its result in the
//! index.

use crate::field::Field;
use crate::index::{FieldLookups, IndexSlot};
use crate::literals::required_literals;
use crate::patterns::Occurrences;
use domain::event::PathId;
use features::window_fields::WindowField;
use rsigma_eval::compiler::compile_detection;
use rsigma_eval::matcher::sigma_string_to_regex;
use rsigma_eval::{CompiledDetection, CompiledMatcher, EventValue};
use rsigma_parser::{
    ConditionExpr, Detection, DetectionItem, Detections, FieldSpec, Modifier, Quantifier,
    SigmaValue,
};
use std::collections::HashMap;
use std::ops::RangeInclusive;

/// A conservative approximation of a rule's condition.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Prefilter {
    /// A condition that only the engine can decide.
    Unknown,
    All(Vec<Prefilter>),
    Any(Vec<Prefilter>),
    Not(Box<Prefilter>),
    Test(FieldTest),
    /// The form that `Any` takes in an index if all of its parts search one field.
    AnyPattern(PatternTests),
}

/// Alternative searches in one indexed field. Rules list up to hundreds, so the indices of their
/// patterns are stored in a parallel array, where they can be ruled out without loading the tests.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct PatternTests {
    field: u16,
    patterns: Box<[u32]>,
    tests: Box<[Prefilter]>,
}

impl PatternTests {
    /// Returns whether `holds` for any test whose pattern may occur.
    fn any(&self, lookups: &FieldLookups<'_, '_>, holds: impl Fn(&Prefilter) -> bool) -> bool {
        let found = lookups.occurrences(self.field);
        let mut tests = self.patterns.iter().zip(&self.tests);
        !matches!(found, Occurrences::None)
            && tests.any(|(pattern, test)| found.contains(*pattern) != Some(false) && holds(test))
    }
}

/// A check on one field.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct FieldTest {
    pub field: Field,
    pub path: Box<str>,
    /// The index of `path` among the untyped fields that the rules of its log source read.
    pub path_id: Option<PathId>,
    pub check: ValueCheck,
    /// Whether the check is equivalent to the rule's condition, and not merely necessary.
    pub exact: bool,
    /// The test's position in the index, if it is indexed.
    pub slot: Option<IndexSlot>,
}

/// A condition on a field's value. Strings are lowercase and are compared ignoring ASCII case.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum ValueCheck {
    Present,
    Equals(Box<str>),
    StartsWith(Box<str>),
    EndsWith(Box<str>),
    Contains(Box<str>),
    /// A lower bound, for both `gte` and `gt`.
    AtLeast(f64),
    /// An upper bound, for both `lte` and `lt`.
    AtMost(f64),
    Is(f64),
    Bool(bool),
}

impl Prefilter {
    /// Builds the prefilter for the disjunction of a rule's conditions.
    pub fn from_detections(rule: &Detections) -> Self {
        any(rule
            .conditions
            .iter()
            .map(|condition| from_condition(condition, &rule.named))
            .collect())
    }

    /// Returns `false` only if the rule cannot match.
    pub fn may_match(&self, lookups: &FieldLookups<'_, '_>) -> bool {
        match self {
            Self::Unknown => true,
            Self::All(prefilters) => prefilters.iter().all(|part| part.may_match(lookups)),
            Self::Any(prefilters) => prefilters.iter().any(|part| part.may_match(lookups)),
            Self::AnyPattern(tests) => tests.any(lookups, |part| part.may_match(lookups)),
            Self::Not(prefilter) => !prefilter.must_match(lookups),
            Self::Test(test) => test.evaluate(lookups) != Some(false),
        }
    }

    /// Returns the ranges that the prefilter requires of window fields.
    pub fn bounds(&self) -> Vec<(WindowField, RangeInclusive<f64>)> {
        match self {
            Self::Test(FieldTest { field: Field::Window(window), check, .. }) => match *check {
                ValueCheck::AtLeast(min) => vec![(*window, min..=f64::INFINITY)],
                ValueCheck::AtMost(max) => vec![(*window, f64::NEG_INFINITY..=max)],
                ValueCheck::Is(number) => {
                    vec![(*window, number - f64::EPSILON..=number + f64::EPSILON)]
                }
                _ => Vec::new(),
            },
            Self::All(prefilters) => prefilters.iter().flat_map(Self::bounds).collect(),
            _ => Vec::new(),
        }
    }

    /// Returns `true` only if the condition certainly holds.
    fn must_match(&self, lookups: &FieldLookups<'_, '_>) -> bool {
        match self {
            Self::Unknown => false,
            Self::All(prefilters) => prefilters.iter().all(|part| part.must_match(lookups)),
            Self::Any(prefilters) => prefilters.iter().any(|part| part.must_match(lookups)),
            Self::AnyPattern(tests) => tests.any(lookups, |part| part.must_match(lookups)),
            Self::Not(prefilter) => !prefilter.may_match(lookups),
            Self::Test(test) => test.exact && test.evaluate(lookups) == Some(true),
        }
    }

    /// Introduces [`Self::AnyPattern`] where it applies, once the tests have their slots.
    pub fn group_patterns(&mut self) {
        let slot = |part: &Self| match part {
            Self::Test(FieldTest { slot: Some(slot), .. }) => Some((slot.field, slot.text?)),
            _ => None,
        };
        if let Self::Any(parts) = self
            && let Some(slots) = parts.iter().map(slot).collect::<Option<Vec<_>>>()
            && let Some(&(field, _)) = slots.first()
            && slots.iter().all(|&(other_field, _)| other_field == field)
        {
            let patterns = slots.iter().map(|&(_, pattern)| pattern).collect();
            let tests = std::mem::take(parts).into();
            *self = Self::AnyPattern(PatternTests { field, patterns, tests });
        }

        match self {
            Self::All(parts) | Self::Any(parts) => {
                for part in parts {
                    part.group_patterns();
                }
            }
            Self::Not(part) => part.group_patterns(),
            Self::Unknown | Self::Test(_) | Self::AnyPattern(_) => {}
        }
    }

    /// Collects the unindexed tests on event fields, excluding window fields.
    pub fn collect_tests<'g>(&'g mut self, tests: &mut Vec<&'g mut FieldTest>) {
        match self {
            Self::Unknown | Self::AnyPattern(_) => {}
            Self::Test(FieldTest { field: Field::Window(_), .. }) => {}
            Self::All(prefilters) | Self::Any(prefilters) => {
                for prefilter in prefilters {
                    prefilter.collect_tests(tests);
                }
            }
            Self::Not(prefilter) => prefilter.collect_tests(tests),
            Self::Test(test) => tests.push(test),
        }
    }

    /// Returns the relative evaluation cost, used to run cheap tests first.
    fn cost(&self) -> u32 {
        match self {
            Self::Unknown | Self::AnyPattern(_) => 0,
            Self::Test(test) => match test.field {
                Field::Window(_) => 1,
                Field::Typed(_) => 2,
                Field::RawFirst(_)
                | Field::Untyped
                | Field::LogHost
                | Field::DecodedUri
                | Field::FailedAttempts
                | Field::FortiGatePrefixed => 3,
                Field::AllStrings | Field::RawRecord => 9,
            },
            Self::Not(prefilter) => prefilter.cost() + 1,
            Self::All(prefilters) | Self::Any(prefilters) => {
                prefilters.iter().map(Self::cost).sum::<u32>() + 1
            }
        }
    }
}

impl FieldTest {
    fn new(path: &str, check: ValueCheck, exact: bool) -> Self {
        let field = Field::parse(path);
        Self { field, path: path.into(), path_id: None, check, exact, slot: None }
    }

    /// Returns whether the event passes the test, or `None` if only the engine can tell.
    fn evaluate(&self, lookups: &FieldLookups<'_, '_>) -> Option<bool> {
        match (self.field, self.slot) {
            (Field::Window(window), _) => {
                self.check.evaluate_number(f64::from(lookups.view.window(window)))
            }
            (_, Some(slot)) => lookups.evaluate(slot, &self.check),
            (field, None) => match lookups.value(field, &self.path, self.path_id) {
                Some(value) => self.check.evaluate(&value),
                None => Some(false),
            },
        }
    }
}

impl ValueCheck {
    /// Evaluates the check on `value`. Returns `None` if the outcome is unknown.
    pub fn evaluate(&self, value: &EventValue<'_>) -> Option<bool> {
        match value {
            EventValue::Str(text) => self.evaluate_text(text),
            EventValue::Int(number) => self.evaluate_number(*number as f64),
            EventValue::Float(number) => self.evaluate_number(*number),
            EventValue::Bool(flag) => match self {
                Self::Bool(expected) => Some(flag == expected),
                Self::AtLeast(_) | Self::AtMost(_) | Self::Is(_) => Some(false),
                _ => None,
            },
            EventValue::Null if *self != Self::Present => Some(false),
            EventValue::Null | EventValue::Array(_) | EventValue::Map(_) => None,
        }
    }

    /// String patterns on numbers are rare and are left to the engine.
    fn evaluate_number(&self, number: f64) -> Option<bool> {
        match self {
            Self::AtLeast(limit) => Some(number >= *limit),
            Self::AtMost(limit) => Some(number <= *limit),
            Self::Is(expected) => Some((number - expected).abs() < f64::EPSILON),
            _ => None,
        }
    }

    fn evaluate_text(&self, text: &str) -> Option<bool> {
        // Lowercasing can map non-ASCII letters to ASCII, so leave such text to the engine.
        let compare_ascii = |predicate: fn(&[u8], &[u8]) -> bool, needle: &str| {
            text.is_ascii().then(|| predicate(text.as_bytes(), needle.as_bytes()))
        };

        match self {
            Self::Present | Self::Bool(_) => None,
            Self::Equals(needle) => compare_ascii(<[u8]>::eq_ignore_ascii_case, needle),
            Self::StartsWith(needle) => compare_ascii(starts_with, needle),
            Self::EndsWith(needle) => compare_ascii(ends_with, needle),
            Self::Contains(needle) => compare_ascii(contains, needle),
            Self::AtLeast(_) | Self::AtMost(_) | Self::Is(_) => {
                text.parse().map_or(Some(false), |number| self.evaluate_number(number))
            }
        }
    }
}

fn starts_with(text: &[u8], start: &[u8]) -> bool {
    text.get(..start.len()).is_some_and(|prefix| prefix.eq_ignore_ascii_case(start))
}

fn ends_with(text: &[u8], end: &[u8]) -> bool {
    text.len().checked_sub(end.len()).is_some_and(|start| text[start..].eq_ignore_ascii_case(end))
}

fn contains(text: &[u8], part: &[u8]) -> bool {
    let Some(&first) = part.first() else { return true };
    let mut starts = memchr::memchr2_iter(first, first.to_ascii_uppercase(), text);
    starts.any(|start| starts_with(&text[start..], part))
}

/// Combines prefilters, cheapest first. An empty list defers to the engine.
fn combine(mut prefilters: Vec<Prefilter>, join: fn(Vec<Prefilter>) -> Prefilter) -> Prefilter {
    prefilters.sort_by_key(Prefilter::cost);
    match prefilters.len() {
        0 => Prefilter::Unknown,
        1 => prefilters.swap_remove(0),
        _ => join(prefilters),
    }
}

fn all(prefilters: Vec<Prefilter>) -> Prefilter {
    let flatten = |part| if let Prefilter::All(parts) = part { parts } else { vec![part] };
    combine(prefilters.into_iter().flat_map(flatten).collect(), Prefilter::All)
}

fn any(prefilters: Vec<Prefilter>) -> Prefilter {
    let flatten = |part| if let Prefilter::Any(parts) = part { parts } else { vec![part] };
    combine(prefilters.into_iter().flat_map(flatten).collect(), Prefilter::Any)
}

fn from_condition(expr: &ConditionExpr, named: &HashMap<String, Detection>) -> Prefilter {
    match expr {
        ConditionExpr::Identifier(name) => {
            named.get(name).map_or(Prefilter::Unknown, from_detection)
        }
        ConditionExpr::And(parts) => {
            all(parts.iter().map(|part| from_condition(part, named)).collect())
        }
        ConditionExpr::Or(parts) => {
            any(parts.iter().map(|part| from_condition(part, named)).collect())
        }
        ConditionExpr::Not(part) => Prefilter::Not(Box::new(from_condition(part, named))),
        ConditionExpr::Selector { quantifier, pattern } => {
            // Sort, so that equal rules get equal prefilters.
            let mut names: Vec<&String> =
                named.keys().filter(|name| pattern.matches_detection_name(name)).collect();
            names.sort_unstable();
            let prefilters = names.into_iter().map(|name| from_detection(&named[name])).collect();
            match quantifier {
                Quantifier::All => all(prefilters),
                Quantifier::Any => any(prefilters),
                Quantifier::Count(_) => Prefilter::Unknown,
            }
        }
    }
}

fn from_detection(detection: &Detection) -> Prefilter {
    match detection {
        Detection::AllOf(items) => all(items.iter().map(from_item).collect()),
        Detection::AnyOf(parts) => any(parts.iter().map(from_detection).collect()),
        Detection::And(parts) => all(parts.iter().map(from_detection).collect()),
        Detection::Keywords(values) => {
            let field = FieldSpec::new(None, vec![Modifier::Contains]);
            any(values.iter().map(|value| from_keyword(value, &field)).collect())
        }
        Detection::ArrayMatch { .. } | Detection::Conditional { .. } => Prefilter::Unknown,
    }
}

fn from_item(item: &DetectionItem) -> Prefilter {
    let Some(path) = &item.field.name else {
        return any(item.values.iter().map(|value| from_keyword(value, &item.field)).collect());
    };

    if item.field.has_modifier(Modifier::Exists) {
        let must_exist = item.values == [SigmaValue::Bool(true)];
        return if must_exist { necessary(path, ValueCheck::Present) } else { Prefilter::Unknown };
    }
    // Every test fails on a missing field, but `null` matches one, so the engine must decide.
    if item.values == [SigmaValue::Null] {
        return Prefilter::Unknown;
    }

    let prefilters = item.values.iter().map(|value| from_value(path, value, &item.field)).collect();
    if item.field.has_modifier(Modifier::All) { all(prefilters) } else { any(prefilters) }
}

/// A keyword found in any one string must also occur in the concatenation of all strings.
fn from_keyword(value: &SigmaValue, field: &FieldSpec) -> Prefilter {
    fn over_all_strings(prefilter: Prefilter) -> Prefilter {
        match prefilter {
            Prefilter::Any(prefilters) => {
                any(prefilters.into_iter().map(over_all_strings).collect())
            }
            Prefilter::Test(test @ FieldTest { check: ValueCheck::Contains(_), .. }) => {
                Prefilter::Test(FieldTest { field: Field::AllStrings, exact: false, ..test })
            }
            _ => Prefilter::Unknown,
        }
    }

    // Keywords have no field. They are indexed under the empty path, which no real field has.
    over_all_strings(from_value("", value, field))
}

/// Builds a test that is necessary for the rule's condition.
fn necessary(path: &str, check: ValueCheck) -> Prefilter {
    Prefilter::Test(FieldTest::new(path, check, false))
}

/// Builds a test that is equivalent to the rule's condition.
fn exact(path: &str, check: ValueCheck) -> Prefilter {
    Prefilter::Test(FieldTest::new(path, check, true))
}

/// Modifiers that re-encode a value.
const ENCODINGS: &[Modifier] =
    &[Modifier::Base64, Modifier::Base64Offset, Modifier::Utf16, Modifier::Utf16be, Modifier::Wide];

/// Modifiers that change how a value is compared.
const COMPARISONS: &[Modifier] = {
    use Modifier::{Cidr, Day, Expand, FieldRef, Hour, Minute, Month, Neq, Week, Year};
    &[Cidr, Day, Expand, FieldRef, Hour, Minute, Month, Neq, Week, Year]
};

/// Builds the prefilter for one rule value, assuming that the field is present.
fn from_value(path: &str, value: &SigmaValue, field: &FieldSpec) -> Prefilter {
    let has = |modifier| field.has_modifier(modifier);
    let has_any = |modifiers: &[Modifier]| modifiers.iter().copied().any(has);
    if has_any(COMPARISONS) {
        return necessary(path, ValueCheck::Present);
    }
    if has_any(ENCODINGS) {
        return contains_any(path, encoded(value, field));
    }

    let text = match value {
        SigmaValue::Null => return necessary(path, ValueCheck::Present),
        SigmaValue::Bool(flag) => return necessary(path, ValueCheck::Bool(*flag)),
        // A string is not plain if it has `*` or `?`, which are no wildcards in a regular
        // expression.
        SigmaValue::String(text) => match text.as_plain() {
            Some(text) => text,
            None if has(Modifier::Re) => text.original.clone(),
            None if has(Modifier::WindAsh) => return necessary(path, ValueCheck::Present),
            None => {
                let expression = sigma_string_to_regex(&text.parts, false);
                return contains_any(path, required_literals(&expression));
            }
        },
        SigmaValue::Integer(number) => number.to_string(),
        SigmaValue::Float(number) => number.to_string(),
    };

    let bound = |check: fn(f64) -> ValueCheck| {
        necessary(path, text.parse().map_or(ValueCheck::Present, check))
    };
    if has(Modifier::Re) {
        contains_any(path, required_literals(&text))
    } else if has(Modifier::Gt) || has(Modifier::Gte) {
        bound(ValueCheck::AtLeast)
    } else if has(Modifier::Lt) || has(Modifier::Lte) {
        bound(ValueCheck::AtMost)
    } else if has(Modifier::Contains) {
        from_text(path, &text, field, ValueCheck::Contains)
    } else if has(Modifier::StartsWith) {
        from_text(path, &text, field, ValueCheck::StartsWith)
    } else if has(Modifier::EndsWith) {
        from_text(path, &text, field, ValueCheck::EndsWith)
    } else if matches!(value, SigmaValue::String(_)) {
        from_text(path, &text, field, ValueCheck::Equals)
    } else {
        text.parse().map_or(Prefilter::Unknown, |number| exact(path, ValueCheck::Is(number)))
    }
}

/// Builds the prefilter for a string comparison. Checks ignore case, so under `|cased` they are
/// only necessary.
fn from_text(
    path: &str,
    text: &str,
    field: &FieldSpec,
    check: fn(Box<str>) -> ValueCheck,
) -> Prefilter {
    let build = if field.has_modifier(Modifier::Cased) { necessary } else { exact };
    let variants = if field.has_modifier(Modifier::WindAsh) {
        dash_variants(text)
    } else {
        vec![text.to_owned()]
    };
    any(variants.iter().map(|variant| build(path, check(lower(variant)))).collect())
}

/// Requires one of `texts` in the field, or only its presence if they are unknown.
fn contains_any(path: &str, texts: Option<Vec<String>>) -> Prefilter {
    let Some(texts) = texts else { return necessary(path, ValueCheck::Present) };
    any(texts.iter().map(|text| necessary(path, ValueCheck::Contains(lower(text)))).collect())
}

fn lower(text: &str) -> Box<str> {
    text.to_lowercase().into()
}

/// Returns the strings that the engine searches for in place of an encoded value.
fn encoded(value: &SigmaValue, field: &FieldSpec) -> Option<Vec<String>> {
    fn texts(matcher: &CompiledMatcher) -> Option<Vec<String>> {
        match matcher {
            CompiledMatcher::Exact { value, .. }
            | CompiledMatcher::Contains { value, .. }
            | CompiledMatcher::StartsWith { value, .. }
            | CompiledMatcher::EndsWith { value, .. } => Some(vec![value.clone()]),
            CompiledMatcher::AnyOf(parts) => {
                parts.iter().map(texts).collect::<Option<Vec<_>>>().map(|all| all.concat())
            }
            _ => None,
        }
    }

    let item = DetectionItem { field: field.clone(), values: vec![value.clone()] };
    match compile_detection(&Detection::AllOf(vec![item])).ok()? {
        CompiledDetection::AllOf(items) => texts(&items.first()?.matcher),
        _ => None,
    }
}

/// Expands an option into its `windash` variants, using only the ASCII dashes.
/// Windows programs accept both `-f` and `/f`. Text with other dashes is left to the engine.
fn dash_variants(text: &str) -> Vec<String> {
    let Some((first, rest)) = text.split_once('-') else { return vec![text.to_owned()] };
    let rest = dash_variants(rest);
    let with_dash = |dash| rest.iter().map(move |rest| format!("{first}{dash}{rest}"));
    ['-', '/'].into_iter().flat_map(with_dash).collect()
}

#[cfg(test)]
mod tests;
