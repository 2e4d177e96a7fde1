//! An index that finds the candidate rules for an event within one log source.
//!
//! Hundreds of rules search for strings in the same few process fields. One Aho-Corasick automaton
//! per field finds all of those strings in a single pass. Each rule is indexed under its rarest
//! required test, and only rules whose test fires run their [`Prefilter`]. The prefilter reuses the
//! automaton's results for its other strings.

use super::event_view::EventView;
use super::field::Field;
use super::gate::{Check, Gate, Test};
use super::window_fields::WindowField;
use aho_corasick::{AhoCorasick, MatchKind};
use rsigma_eval::EventValue;
use std::cell::OnceCell;
use std::collections::BTreeMap;

/// Below this number of patterns in a log source, the prefilters alone are faster than an index.
pub(super) const FEW_TEXTS: usize = 64;

/// Letters for which lowercasing differs from rule matching: the long `s`, which regular
/// expressions treat as `s`, and sigma, whose lowercase form depends on context.
const ODD_LETTERS: [char; 2] = ['\u{17f}', '\u{3a3}'];

/// Strings that occur in most process and logon records.
const ORDINARY: &str = r"c:\windows\system32\cmd.exe /c microsoft corporation nt authority\system \
    security s-1-5-21- program files windows powershell https://";

/// The position of a test's field and pattern in the index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Place {
    field: u16,
    /// `None` if the test does not search for a string.
    text: Option<u32>,
}

/// The index over one log source's rules, which are identified by position.
pub(super) struct Index {
    gates: Vec<Gate>,
    /// The prefilters' [floors](Prefilter::floor), stored contiguously. Most network rules require
    /// a minimum count that most events do not reach.
    floors: Vec<Option<(WindowField, f64)>>,
    /// Empty if every rule is a candidate.
    fields: Vec<Asked>,
    /// Rules that are always candidates.
    always: Places,
}

/// A field that rules test, with the rules that each of its values triggers.
struct Asked {
    field: Field,
    path: Box<str>,
    texts: Option<AhoCorasick>,
    /// Whether any rule is triggered by this field.
    awaited: bool,
    /// Rules by trigger pattern.
    by_text: Vec<Vec<u32>>,
    /// Rules by trigger integer.
    by_number: BTreeMap<i64, Vec<u32>>,
    /// Rules triggered by the field's presence.
    by_presence: Vec<u32>,
}

/// A set of indices, one bit each.
type Places = Vec<u64>;

fn set(places: &mut Places, all: &[u32]) {
    all.iter().for_each(|place| places[*place as usize / 64] |= 1 << (place % 64));
}

fn each(places: &Places) -> impl Iterator<Item = usize> {
    (0..).step_by(64).zip(places).flat_map(|(first, &word)| {
        let rest = |left: &u64| Some(left & (left - 1)).filter(|left| *left != 0);
        let left = std::iter::successors(Some(word).filter(|word| *word != 0), rest);
        left.map(move |left| first + left.trailing_zeros() as usize)
    })
}

/// Returns the string that a check searches for, regardless of anchoring.
fn text(check: &Check) -> Option<&str> {
    match check {
        Check::Equals(text)
        | Check::StartsWith(text)
        | Check::EndsWith(text)
        | Check::Contains(text) => Some(text).map(|t| &**t).filter(|text| !text.is_empty()),
        _ => None,
    }
}

/// A field's patterns, each with its index and the number of tests that use it.
type Texts = BTreeMap<Box<str>, (u32, u64)>;

/// The tested fields by name, each with its index, resolved field and patterns.
type Names = BTreeMap<Box<str>, (u16, Field, Texts)>;

/// Estimates how often a test holds, on an arbitrary scale. Short strings and strings used by many
/// rules are assumed to be common.
fn frequency(test: &Test, names: &Names) -> u64 {
    match text(&test.check) {
        Some(text) => {
            let askers = names.get(&test.path).and_then(|(_, _, texts)| texts.get(text));
            let askers = askers.map_or(0, |(_, askers)| *askers);
            let least =
                if ORDINARY.contains(text) { 100_000 } else { 4096 >> (2 * text.len().min(6)) };
            askers * askers + least
        }
        None if matches!(test.check, Check::Is(_)) => 1,
        None => 100_000,
    }
}

/// Returns the least frequent set of tests of which one must hold for the prefilter to pass, or
/// `None` if there is no such set.
fn rarest<'g>(gate: &'g Gate, often: &dyn Fn(&Test) -> u64) -> Option<(u64, Vec<&'g Test>)> {
    match gate {
        Gate::Pass | Gate::Not(_) | Gate::Test(Test { field: Field::Window(_), .. }) => None,
        Gate::Test(test) => Some((often(test), vec![test])),
        Gate::All(parts) => {
            parts.iter().filter_map(|part| rarest(part, often)).min_by_key(|(often, _)| *often)
        }
        Gate::Any(parts) => {
            let parts: Option<Vec<_>> = parts.iter().map(|part| rarest(part, often)).collect();
            let (often, tests): (Vec<u64>, Vec<_>) = parts?.into_iter().unzip();
            Some((often.iter().sum(), tests.concat()))
        }
    }
}

impl Index {
    /// Builds an index over the prefilters. With fewer than `min_patterns` patterns, every rule is
    /// a candidate.
    pub fn of(mut gates: Vec<Gate>, few: usize) -> Self {
        let mut always = vec![0; gates.len().div_ceil(64)];
        let floors = gates.iter().map(Gate::floor).collect();
        let mut tests = Vec::new();
        gates.iter_mut().for_each(|gate| gate.tests(&mut tests));
        if tests.iter().filter(|test| text(&test.check).is_some()).count() < few {
            return Self { gates, floors, fields: Vec::new(), always };
        }
        let mut names = Names::new();
        for test in tests {
            let next = names.len() as u16;
            let new = || (next, test.field, Texts::new());
            let (field, _, texts) = names.entry(test.path.clone()).or_insert_with(new);
            let text = text(&test.check).map(|text| {
                let next = texts.len() as u32;
                let (place, askers) = texts.entry(text.into()).or_insert((next, 0));
                *askers += 1;
                *place
            });
            test.place = Some(Place { field: *field, text });
        }
        let mut fields: Vec<_> = names.iter().collect();
        fields.sort_by_key(|(_, (place, ..))| *place);
        let mut fields: Vec<Asked> = fields
            .into_iter()
            .map(|(path, (_, field, texts))| Asked::new(path, *field, texts))
            .collect();
        for (rule, gate) in (0u32..).zip(&gates) {
            let Some((_, tests)) = rarest(gate, &|test| frequency(test, &names)) else {
                set(&mut always, &[rule]);
                continue;
            };
            for (test, place) in tests.into_iter().filter_map(|test| Some((test, test.place?))) {
                fields[usize::from(place.field)].wait(rule, place.text, &test.check);
            }
        }
        Self { gates, floors, fields, always }
    }

    /// Calls `visit` for each rule that may match the event, in order.
    pub fn ask(&self, view: &EventView<'_>, ask: &mut dyn FnMut(usize)) {
        let looks = self.fields.iter().map(|_| OnceCell::new()).collect();
        let looks = Looks { view, fields: &self.fields, looks };
        let mut ask = |rule: usize| {
            let reaches = |(window, least)| f64::from(view.window(window)) >= least;
            if self.floors[rule].is_none_or(reaches) && self.gates[rule].admits(&looks) {
                ask(rule);
            }
        };
        if self.fields.is_empty() {
            return (0..self.gates.len()).for_each(ask);
        }
        let mut found = self.always.clone();
        for (place, field) in self.fields.iter().enumerate().filter(|(_, field)| field.awaited) {
            field.find(looks.look(place), &mut found);
        }
        each(&found).for_each(&mut ask);
    }
}

impl Asked {
    fn new(path: &str, field: Field, texts: &Texts) -> Self {
        let mut by_place: Vec<(&Box<str>, u32)> =
            texts.iter().map(|(text, (place, _))| (text, *place)).collect();
        by_place.sort_by_key(|(_, place)| *place);
        let automaton = AhoCorasick::builder()
            .ascii_case_insensitive(true)
            .match_kind(MatchKind::Standard)
            .build(by_place.iter().map(|(text, _)| text.as_bytes()));
        Self {
            field,
            path: path.into(),
            // Without an automaton, assume that every pattern may occur and let the prefilters
            // compare.
            texts: automaton.ok().filter(|_| !texts.is_empty()),
            awaited: false,
            by_text: vec![Vec::new(); texts.len()],
            by_number: BTreeMap::new(),
            by_presence: Vec::new(),
        }
    }

    /// Registers `rule` under a test's trigger.
    fn wait(&mut self, rule: u32, text: Option<u32>, check: &Check) {
        self.awaited = true;
        match (text, check) {
            (Some(text), _) => self.by_text[text as usize].push(rule),
            (None, Check::Is(n)) if n.fract() == 0.0 => {
                self.by_number.entry(*n as i64).or_default().push(rule);
            }
            _ => self.by_presence.push(rule),
        }
    }

    /// Adds the rules triggered by the event's value for this field.
    fn find(&self, look: &Look<'_>, rules: &mut Places) {
        let Some(value) = &look.value else { return };
        set(rules, &self.by_presence);
        match &look.found {
            Some(found) => each(found).for_each(|text| set(rules, &self.by_text[text])),
            None => self.by_text.iter().for_each(|waiting| set(rules, waiting)),
        }
        let number = match value {
            _ if self.by_number.is_empty() => None,
            EventValue::Str(text) => text.parse().ok(),
            EventValue::Int(n) => Some(*n as f64),
            EventValue::Float(n) => Some(*n),
            EventValue::Array(_) => {
                return self.by_number.values().for_each(|waiting| set(rules, waiting));
            }
            _ => None,
        };
        let waiting = number.and_then(|n: f64| self.by_number.get(&(n.round() as i64)));
        waiting.into_iter().for_each(|waiting| set(rules, waiting));
    }

    fn look<'v>(&self, view: &'v EventView<'v>) -> Look<'v> {
        let value = view.value(self.field, &self.path);
        // The rule engine also matches numbers as strings.
        let found = match (&self.texts, &value) {
            (Some(texts), Some(EventValue::Str(text))) => found(texts, text),
            (Some(texts), Some(EventValue::Int(n))) => found(texts, &n.to_string()),
            (Some(texts), Some(EventValue::Float(n))) => found(texts, &n.to_string()),
            _ => None,
        };
        Look { value, found }
    }
}

/// Returns the patterns that occur in `text`, or `None` if that cannot be determined.
fn found(texts: &AhoCorasick, text: &str) -> Option<Places> {
    let lower = (!text.is_ascii()).then(|| text.to_lowercase());
    if lower.is_some() && text.contains(ODD_LETTERS) {
        return None;
    }
    let mut found = Places::new();
    for hit in texts.find_overlapping_iter(lower.as_deref().unwrap_or(text)) {
        if found.is_empty() {
            found.resize(texts.patterns_len().div_ceil(64), 0);
        }
        set(&mut found, &[hit.pattern().as_u32()]);
    }
    Some(found)
}

/// One event's values for the indexed fields, each looked up on first use.
pub(super) struct Looks<'i, 'v> {
    pub view: &'v EventView<'v>,
    fields: &'i [Asked],
    looks: Vec<OnceCell<Look<'v>>>,
}

struct Look<'v> {
    value: Option<EventValue<'v>>,
    /// The patterns that occur in the value, or `None` if unknown.
    found: Option<Places>,
}

impl<'v> Looks<'_, 'v> {
    fn look(&self, field: usize) -> &Look<'v> {
        self.looks[field].get_or_init(|| self.fields[field].look(self.view))
    }

    /// Evaluates `check` on the field at `slot`. Returns `None` if the outcome is unknown.
    pub fn holds(&self, place: Place, check: &Check) -> Option<bool> {
        let look = self.look(place.field.into());
        let Some(value) = &look.value else { return Some(false) };
        if let (Some(text), Some(found)) = (place.text, &look.found) {
            let word = found.get(text as usize / 64).copied().unwrap_or_default();
            match (word & 1 << (text % 64) != 0, check, value) {
                (false, ..) => return Some(false),
                (true, Check::Contains(_), EventValue::Str(_)) => return Some(true),
                _ => {}
            }
        }
        check.holds(value)
    }
}
