//! A conservative prefilter that rejects events before the rule engine runs.
//!
//! A prefilter is built from the parsed rule. A rejection is always correct, and the engine decides
//! everything else. The prefilter does not allocate and resolves each name once, whereas the engine
//! lowercases text on every comparison. For regular expressions and keywords, it checks for
//! required literals. Arrays and non-ASCII text are left to the engine.

use super::field::Field;
use super::index::{Looks, Place};
use super::needles::needles;
use super::window_fields::WindowField;
use rsigma_eval::compiler::compile_detection;
use rsigma_eval::{CompiledDetection, CompiledMatcher, EventValue};
use rsigma_parser::{
    ConditionExpr, Detection, DetectionItem, Detections, FieldSpec, Modifier, Quantifier,
    SigmaValue,
};
use std::collections::HashMap;

/// A conservative approximation of a rule's condition.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Gate {
    /// The outcome is unknown.
    Pass,
    All(Vec<Gate>),
    Any(Vec<Gate>),
    Not(Box<Gate>),
    Test(Test),
}

/// A check on one field.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Test {
    pub field: Field,
    pub path: Box<str>,
    pub check: Check,
    /// Whether the check is equivalent to the rule's condition on the field, and not merely
    /// necessary.
    pub exact: bool,
    /// The test's position in the index, if it is indexed.
    pub place: Option<Place>,
}

/// A condition on a field's value. Strings are lowercase and are compared ignoring ASCII case.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Check {
    /// The field exists.
    Present,
    Equals(Box<str>),
    StartsWith(Box<str>),
    EndsWith(Box<str>),
    Contains(Box<str>),
    /// A lower bound, for both `gte` and `gt`.
    AtLeast(f64),
    /// An upper bound, for both `lte` and `lt`.
    AtMost(f64),
    /// Numeric equality.
    Is(f64),
    Bool(bool),
}

impl Gate {
    /// Builds the prefilter for the disjunction of a rule's conditions.
    pub fn of(rule: &Detections) -> Self {
        any(rule.conditions.iter().map(|c| of_condition(c, &rule.named)).collect())
    }

    /// Returns `false` only if the rule cannot match.
    pub fn admits(&self, looks: &Looks<'_, '_>) -> bool {
        match self {
            Self::Pass => true,
            Self::All(gates) => gates.iter().all(|g| g.admits(looks)),
            Self::Any(gates) => gates.iter().any(|g| g.admits(looks)),
            Self::Not(gate) => !gate.holds(looks),
            Self::Test(test) => test.holds(looks) != Some(false),
        }
    }

    /// Returns a window field and the minimum value that the prefilter requires of it, if any.
    pub fn floor(&self) -> Option<(WindowField, f64)> {
        match self {
            Self::Test(Test {
                field: Field::Window(window), check: Check::AtLeast(least), ..
            }) => Some((*window, *least)),
            Self::All(gates) => gates.iter().find_map(Self::floor),
            _ => None,
        }
    }

    /// Returns `true` only if the condition certainly holds.
    fn holds(&self, looks: &Looks<'_, '_>) -> bool {
        match self {
            Self::Pass => false,
            Self::All(gates) => gates.iter().all(|g| g.holds(looks)),
            Self::Any(gates) => gates.iter().any(|g| g.holds(looks)),
            Self::Not(gate) => !gate.admits(looks),
            Self::Test(test) => test.exact && test.holds(looks) == Some(true),
        }
    }

    /// Collects the tests on event fields, excluding window fields.
    pub fn tests<'g>(&'g mut self, tests: &mut Vec<&'g mut Test>) {
        match self {
            Self::Pass | Self::Test(Test { field: Field::Window(_), .. }) => {}
            Self::All(gates) | Self::Any(gates) => gates.iter_mut().for_each(|g| g.tests(tests)),
            Self::Not(gate) => gate.tests(tests),
            Self::Test(test) => tests.push(test),
        }
    }

    /// Returns the relative evaluation cost, used to run cheap tests first.
    fn cost(&self) -> u32 {
        match self {
            Self::Pass => 0,
            Self::Test(test) => match test.field {
                Field::Window(_) => 1,
                Field::Typed(_) => 2,
                Field::Kept(_) | Field::Other => 3,
                Field::Texts => 9,
            },
            Self::Not(gate) => gate.cost() + 1,
            Self::All(gates) | Self::Any(gates) => gates.iter().map(Self::cost).sum::<u32>() + 1,
        }
    }
}

impl Test {
    fn holds(&self, looks: &Looks<'_, '_>) -> Option<bool> {
        match (self.field, self.place) {
            (Field::Window(window), _) => {
                self.check.holds_of_number(f64::from(looks.view.window(window)))
            }
            (_, Some(place)) => looks.holds(place, &self.check),
            (field, None) => match looks.view.value(field, &self.path) {
                Some(value) => self.check.holds(&value),
                None => Some(false),
            },
        }
    }
}

impl Check {
    /// Evaluates the check on `value`. Returns `None` if the outcome is unknown.
    pub fn holds(&self, value: &EventValue<'_>) -> Option<bool> {
        match value {
            EventValue::Str(s) => self.holds_of_text(s),
            EventValue::Int(n) => self.holds_of_number(*n as f64),
            EventValue::Float(f) => self.holds_of_number(*f),
            EventValue::Bool(b) => match self {
                Self::Bool(expected) => Some(b == expected),
                Self::AtLeast(_) | Self::AtMost(_) | Self::Is(_) => Some(false),
                _ => None,
            },
            EventValue::Null if *self != Self::Present => Some(false),
            EventValue::Null | EventValue::Array(_) | EventValue::Map(_) => None,
        }
    }

    /// String patterns on numbers are rare and are left to the engine.
    fn holds_of_number(&self, n: f64) -> Option<bool> {
        match self {
            Self::AtLeast(limit) => Some(n >= *limit),
            Self::AtMost(limit) => Some(n <= *limit),
            Self::Is(expected) => Some((n - expected).abs() < f64::EPSILON),
            Self::Bool(_) => Some(false),
            _ => None,
        }
    }

    fn holds_of_text(&self, text: &str) -> Option<bool> {
        // Lowercasing can map non-ASCII letters to ASCII, so leave such text to the engine.
        let plain = |holds: fn(&[u8], &[u8]) -> bool, needle: &str| {
            text.is_ascii().then(|| holds(text.as_bytes(), needle.as_bytes()))
        };
        match self {
            Self::Present | Self::Bool(_) => None,
            Self::Equals(v) => plain(<[u8]>::eq_ignore_ascii_case, v),
            Self::StartsWith(v) => plain(starts_with, v),
            Self::EndsWith(v) => plain(ends_with, v),
            Self::Contains(v) => plain(contains, v),
            Self::AtLeast(_) | Self::AtMost(_) | Self::Is(_) => {
                text.parse().map_or(Some(false), |n| self.holds_of_number(n))
            }
        }
    }
}

fn starts_with(text: &[u8], start: &[u8]) -> bool {
    text.get(..start.len()).is_some_and(|t| t.eq_ignore_ascii_case(start))
}

fn ends_with(text: &[u8], end: &[u8]) -> bool {
    text.len().checked_sub(end.len()).is_some_and(|at| text[at..].eq_ignore_ascii_case(end))
}

fn contains(text: &[u8], part: &[u8]) -> bool {
    let Some(first) = part.first().map(u8::to_ascii_lowercase) else { return true };
    text.windows(part.len())
        .any(|w| w[0].to_ascii_lowercase() == first && w.eq_ignore_ascii_case(part))
}

/// Combines prefilters, cheapest first. An empty list defers to the engine.
fn joined(mut gates: Vec<Gate>, join: fn(Vec<Gate>) -> Gate) -> Gate {
    gates.sort_by_key(Gate::cost);
    match gates.len() {
        0 => Gate::Pass,
        1 => gates.swap_remove(0),
        _ => join(gates),
    }
}

fn all(gates: Vec<Gate>) -> Gate {
    joined(gates, Gate::All)
}

fn any(gates: Vec<Gate>) -> Gate {
    joined(gates, Gate::Any)
}

fn of_condition(expr: &ConditionExpr, named: &HashMap<String, Detection>) -> Gate {
    match expr {
        ConditionExpr::Identifier(name) => named.get(name).map_or(Gate::Pass, of_detection),
        ConditionExpr::And(parts) => all(parts.iter().map(|p| of_condition(p, named)).collect()),
        ConditionExpr::Or(parts) => any(parts.iter().map(|p| of_condition(p, named)).collect()),
        ConditionExpr::Not(part) => Gate::Not(Box::new(of_condition(part, named))),
        ConditionExpr::Selector { quantifier, pattern } => {
            // Sort, so that equal rules get equal prefilters.
            let mut names: Vec<&String> =
                named.keys().filter(|name| pattern.matches_detection_name(name)).collect();
            names.sort_unstable();
            let gates = names.into_iter().map(|n| of_detection(&named[n])).collect();
            match quantifier {
                Quantifier::All => all(gates),
                Quantifier::Any | Quantifier::Count(1) => any(gates),
                Quantifier::Count(_) => Gate::Pass,
            }
        }
    }
}

fn of_detection(detection: &Detection) -> Gate {
    match detection {
        Detection::AllOf(items) => all(items.iter().map(of_item).collect()),
        Detection::AnyOf(parts) => any(parts.iter().map(of_detection).collect()),
        Detection::And(parts) => all(parts.iter().map(of_detection).collect()),
        Detection::Keywords(values) => {
            let field = FieldSpec::new(None, vec![Modifier::Contains]);
            any(values.iter().map(|value| of_keyword(value, &field)).collect())
        }
        Detection::ArrayMatch { .. } | Detection::Conditional { .. } => Gate::Pass,
    }
}

fn of_item(item: &DetectionItem) -> Gate {
    let Some(path) = &item.field.name else {
        return any(item.values.iter().map(|value| of_keyword(value, &item.field)).collect());
    };
    if item.field.has_modifier(Modifier::Exists) {
        let there = item.values == [SigmaValue::Bool(true)];
        return if there { test(path, Check::Present) } else { Gate::Pass };
    }
    // A missing field matches only `null`.
    if item.values == [SigmaValue::Null] {
        return Gate::Pass;
    }
    let gates = item.values.iter().map(|value| of_value(path, value, &item.field)).collect();
    if item.field.has_modifier(Modifier::All) { all(gates) } else { any(gates) }
}

/// A keyword found in any one string must also occur in the concatenation of all strings.
fn of_keyword(value: &SigmaValue, field: &FieldSpec) -> Gate {
    fn loose(gate: Gate) -> Gate {
        match gate {
            Gate::Any(gates) => any(gates.into_iter().map(loose).collect()),
            Gate::Test(test @ Test { check: Check::Contains(_), .. }) => {
                Gate::Test(Test { field: Field::Texts, exact: false, ..test })
            }
            _ => Gate::Pass,
        }
    }
    // The empty path is not the name of any field.
    loose(of_value("", value, field))
}

fn test(path: &str, check: Check) -> Gate {
    let field = Field::parse(path);
    Gate::Test(Test { field, path: path.into(), check, exact: false, place: None })
}

/// Builds a test that is equivalent to the rule's condition.
fn exact(path: &str, check: Check) -> Gate {
    let field = Field::parse(path);
    Gate::Test(Test { field, path: path.into(), check, exact: true, place: None })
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
fn of_value(path: &str, value: &SigmaValue, field: &FieldSpec) -> Gate {
    let has = |modifier| field.has_modifier(modifier);
    let any_has = |modifiers: &[Modifier]| modifiers.iter().any(|m| has(*m));
    let parts = |texts: Option<Vec<String>>| match texts {
        Some(texts) => any(texts.iter().map(|t| test(path, Check::Contains(lower(t)))).collect()),
        None => test(path, Check::Present),
    };
    let text = match value {
        _ if any_has(COMPARISONS) => return test(path, Check::Present),
        _ if any_has(ENCODINGS) => return parts(encoded(value, field)),
        SigmaValue::Null => return test(path, Check::Present),
        SigmaValue::Bool(b) => return test(path, Check::Bool(*b)),
        SigmaValue::String(text) => match text.as_plain() {
            Some(text) => text,
            None if has(Modifier::Re) => text.original.clone(),
            None => return test(path, Check::Present),
        },
        SigmaValue::Integer(n) => n.to_string(),
        SigmaValue::Float(n) => n.to_string(),
    };
    let number = |check: fn(f64) -> Check| test(path, text.parse().map_or(Check::Present, check));
    let compared = |check: fn(Box<str>) -> Check| {
        let of = if has(Modifier::Cased) { test } else { exact };
        let texts = if has(Modifier::WindAsh) { dashed(&text) } else { vec![text.clone()] };
        any(texts.iter().map(|t| of(path, check(lower(t)))).collect())
    };
    match value {
        _ if has(Modifier::Re) => parts(needles(&text)),
        _ if has(Modifier::Gt) || has(Modifier::Gte) => number(Check::AtLeast),
        _ if has(Modifier::Lt) || has(Modifier::Lte) => number(Check::AtMost),
        _ if has(Modifier::Contains) => compared(Check::Contains),
        _ if has(Modifier::StartsWith) => compared(Check::StartsWith),
        _ if has(Modifier::EndsWith) => compared(Check::EndsWith),
        SigmaValue::String(_) => compared(Check::Equals),
        _ => text.parse().map_or(Gate::Pass, |n| exact(path, Check::Is(n))),
    }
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
    let mut field = field.clone();
    field.modifiers.retain(|m| *m != Modifier::All);
    let item = DetectionItem { field, values: vec![value.clone()] };
    match compile_detection(&Detection::AllOf(vec![item])).ok()? {
        CompiledDetection::AllOf(items) => texts(&items.first()?.matcher),
        _ => None,
    }
}

/// Expands an option into its `windash` variants, using only the ASCII dashes.
fn dashed(text: &str) -> Vec<String> {
    let (first, rest) = text.split_once('-').unwrap_or((text, ""));
    if first.len() == text.len() {
        return vec![text.to_owned()];
    }
    let rest = dashed(rest);
    ["-", "/"]
        .iter()
        .flat_map(|dash| rest.iter().map(move |r| format!("{first}{dash}{r}")))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rules::index::Index;
    use crate::rules::semantics::settle;
    use crate::rules::{EventView, WindowField, WindowValues};
    use proptest::prelude::*;
    use rsigma_eval::{CompiledRule, compile_rule, evaluate_rule};
    use threat::event::{Http, Origin, Value};
    use threat::{Body, Event, Timestamp};

    /// The last entry selects keywords.
    const FIELDS: [&str; 6] = ["Image", "user_agent", "n", "window.pair.count", "flag", ""];
    const MODIFIERS: [&str; 15] = [
        "",
        "|contains",
        "|startswith",
        "|endswith",
        "|gte",
        "|lt",
        "|re",
        "|cased",
        "|exists",
        "|contains|all",
        "|neq",
        "|gt",
        "|re|i",
        "|windash|contains",
        "|base64offset|contains",
    ];
    const VALUES: [&str; 13] = [
        "a",
        "AB",
        "7",
        "true",
        "k",
        "''",
        "null",
        "'7*'",
        "[a, B, '7']",
        "[x, ab, b, a, '1', z]",
        "'(ab|xA)b?'",
        "'a-b'",
        "s",
    ];
    const CONDITIONS: [&str; 10] = [
        "k",
        "s and not k",
        "s and t",
        "s or t",
        "s and not t",
        "not s",
        "1 of them",
        "all of them",
        "s",
        "t or not s",
    ];
    const TEXTS: [&str; 11] =
        ["a", "Ab", "xAbY", "7", "\u{212a}", "true", "", "7b", "A/b", "\u{17f}", "xYWJz"];

    fn rule(items: &[(usize, usize, usize)], condition: usize) -> Option<(Gate, CompiledRule)> {
        let mut yaml = "title: t\nlogsource: {category: x}\ndetection:\n".to_owned();
        for (name, part) in ["s", "t"].iter().zip(items.chunks(items.len().div_ceil(2))) {
            yaml += &format!("  {name}:\n");
            for (f, m, v) in part {
                // Make one selection a list of maps and the other a map.
                let lead = if *name == "s" { "    - " } else { "    " };
                yaml += &format!("{lead}'{}{}': {}\n", FIELDS[*f], MODIFIERS[*m], VALUES[*v]);
            }
        }
        yaml += &format!("  k: {}\n", VALUES[items[0].2]);
        yaml += &format!("  condition: {}\n", CONDITIONS[condition]);
        let parsed = rsigma_parser::parse_sigma_yaml(&yaml).ok()?;
        let mut rule = parsed.rules.into_iter().next()?;
        settle(&mut rule.detection).ok()?;
        Some((Gate::of(&rule.detection), compile_rule(&rule).ok()?))
    }

    fn event(texts: &[usize; 2], number: Option<i64>, flag: u8) -> Event {
        let agent = Some(TEXTS[texts[0]].into());
        let http = Http { user_agent: agent, ..Http::default() };
        let body = Body::Http(Box::new(http));
        let mut e = Event::new(Timestamp::default(), Origin::new("zeek", "http"), body);
        e.extra.push(("Image".into(), Value::Text(TEXTS[texts[1]].into())));
        e.extra.extend(number.map(|n| ("n".into(), Value::Int(n))));
        let text = Value::Text("ab".into());
        e.extra.extend(match flag {
            0 => None,
            1 => Some(("flag".into(), Value::Bool(true))),
            2 => Some(("flag".into(), Value::Null)),
            _ => Some(("flag".into(), Value::List(vec![text, Value::Int(7)]))),
        });
        e
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(20_000))]
        /// The prefilter must never reject an event that the rule matches.
        #[test]
        fn what_a_gate_refuses_cannot_match(
            items in prop::collection::vec((0..6usize, 0..15usize, 0..13usize), 2..6),
            condition in 0..10usize,
            texts in [0..11usize, 0..11usize],
            number in prop::option::of(0..9i64),
            flag in 0..4u8,
            count in 0..9u8,
        ) {
            let Some((gate, rule)) = rule(&items, condition) else { return Ok(()) };
            let event = event(&texts, number, flag);
            let mut window = WindowValues::default();
            window.set(WindowField::PairCount, f32::from(count));
            let view = EventView::new(&event, &window, &[]);
            if evaluate_rule(&rule, &view).is_some() {
                for few in [usize::MAX, 0] {
                    let mut asked = 0;
                    Index::of(vec![gate.clone()], few).ask(&view, &mut |_| asked += 1);
                    prop_assert!(asked == 1, "{few} {gate:?} {:?}", rule.detections);
                }
            }
        }
    }

    #[test]
    fn keywords_keep_an_event_from_the_engine() {
        let (gate, _) = rule(&[(0, 0, 8), (0, 0, 0)], 0).unwrap();
        let admitted = |text| {
            let (event, window, mut asked) = (event(&[6, text], None, 0), Default::default(), 0);
            let view = EventView::new(&event, &window, &[]);
            Index::of(vec![gate.clone()], 0).ask(&view, &mut |_| asked += 1);
            asked
        };
        assert_eq!([1, 5].map(admitted), [1, 0]);
    }

    #[test]
    fn gates_tell() {
        // The window test comes first, regardless of its position in the rule.
        let yaml = "title: t\nlogsource: {category: x}\ndetection:\n  s:\n    Image: a\n    \
                    window.pair.count|gte: 5\n  condition: s\n";
        let parsed = rsigma_parser::parse_sigma_yaml(yaml).unwrap();
        let gate = Gate::of(&parsed.rules[0].detection);
        let Gate::All(parts) = &gate else { panic!("{gate:?}") };
        assert!(matches!(parts[0], Gate::Test(Test { field: Field::Window(_), .. })));
        let event = event(&[0, 0], None, 0);
        let window = WindowValues::default();
        let view = EventView::new(&event, &window, &[]);
        Index::of(vec![gate], 0).ask(&view, &mut |_| panic!("it is asked"));
    }
}
