//! An index that finds the candidate rules for an event within one log source.
//!
//! Hundreds of rules search for strings in the same few process fields. One Aho-Corasick automaton
//! per field finds all of those strings in a single pass. Each rule is indexed under its rarest
//! required test, and only rules whose test fires run their [`Prefilter`]. The prefilter reuses the
//! automaton's results for its other strings.

use super::event_view::{EventView, comparable};
use super::field::Field;
use super::patterns::{Occurrences, PatternSet};
use super::prefilter::{FieldTest, Prefilter, ValueCheck};
use super::taxonomy::is_native;
use crate::window_fields::WindowField;
use domain::event::{PathId, PathTable, PathValues};
use rsigma_eval::EventValue;
use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// Below this number of patterns in a log source, the prefilters alone are faster than an index.
/// Keywords are always indexed, because each of them searches the whole event.
pub(super) const MIN_INDEXED_PATTERNS: usize = 64;

/// Strings that occur in most process and logon records.
const COMMON_STRINGS: &str = concat!(
    r"c:\windows\system32\cmd.exe /c microsoft corporation nt authority\system \",
    "\n    security s-1-5-21- program files windows powershell https://",
);

/// The position of a test's field and pattern in the index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct IndexSlot {
    pub field: u16,
    /// `None` if the test does not search for a string.
    pub text: Option<u32>,
}

/// The index over one log source's rules, which are identified by position.
pub(super) struct RuleIndex {
    prefilters: Vec<Prefilter>,
    /// The prefilters' [bounds](Prefilter::bounds), each with its rule. Most network rules require
    /// counts that most events do not reach.
    bounds: Vec<(u32, WindowField, RangeInclusive<f64>)>,
    /// Empty if every rule is a candidate.
    fields: Vec<IndexedField>,
    /// Rules that are always candidates.
    always: BitSet,
    /// The untyped fields that the prefilters read.
    paths: PathTable,
}

/// A field that rules test, with the rules that each of its values triggers.
struct IndexedField {
    field: Field,
    path: Box<str>,
    path_id: Option<PathId>,
    /// Without a set, every pattern may occur and the prefilters compare.
    patterns: Option<PatternSet>,
    /// Whether any rule is triggered by this field.
    has_triggers: bool,
    /// Rules by trigger pattern.
    by_text: Vec<Vec<u32>>,
    /// Rules by trigger integer.
    by_number: BTreeMap<i64, Vec<u32>>,
    /// Rules triggered by the field's presence.
    by_presence: Vec<u32>,
}

/// A set of indices, one bit each.
type BitSet = Vec<u64>;

fn set_bits(bits: &mut BitSet, all: &[u32]) {
    all.iter().for_each(|slot| bits[*slot as usize / 64] |= 1 << (slot % 64));
}

fn iter_bits(bits: &[u64]) -> impl Iterator<Item = usize> {
    (0..).step_by(64).zip(bits).flat_map(|(first, &word)| {
        let rest = |left: &u64| Some(left & (left - 1)).filter(|left| *left != 0);
        let left = std::iter::successors(Some(word).filter(|word| *word != 0), rest);
        left.map(move |left| first + left.trailing_zeros() as usize)
    })
}

/// Returns the string that a check searches for, regardless of anchoring.
fn pattern_of(check: &ValueCheck) -> Option<&str> {
    match check {
        ValueCheck::Equals(text)
        | ValueCheck::StartsWith(text)
        | ValueCheck::EndsWith(text)
        | ValueCheck::Contains(text) => Some(text).map(|t| &**t).filter(|text| !text.is_empty()),
        _ => None,
    }
}

/// A field's patterns, each with its index and the number of tests that use it.
type PatternTable = BTreeMap<Box<str>, (u32, u64)>;

/// The tested fields by name, each with its index, resolved field and patterns.
type FieldTable = BTreeMap<Box<str>, (u16, Field, PatternTable)>;

/// Estimates how often a test holds, on an arbitrary scale. Short strings and strings used by many
/// rules are assumed to be common.
fn frequency(test: &FieldTest, names: &FieldTable) -> u64 {
    match pattern_of(&test.check) {
        Some(text) => {
            let uses = names.get(&test.path).and_then(|(_, _, patterns)| patterns.get(text));
            let uses = uses.map_or(0, |(_, uses)| *uses);
            let base = if COMMON_STRINGS.contains(text) {
                100_000
            } else {
                4096 >> (2 * text.len().min(6))
            };
            uses * uses + base
        }
        None if matches!(test.check, ValueCheck::Is(_)) => 1,
        None => 100_000,
    }
}

/// Returns the least frequent set of tests of which one must hold for the prefilter to pass.
fn rarest<'g>(
    prefilter: &'g Prefilter,
    cost: &dyn Fn(&FieldTest) -> u64,
) -> Option<(u64, Vec<&'g FieldTest>)> {
    match prefilter {
        Prefilter::Unknown
        | Prefilter::Not(_)
        | Prefilter::AnyPattern(_)
        | Prefilter::Test(FieldTest { field: Field::Window(_), .. }) => None,
        Prefilter::Test(test) => Some((cost(test), vec![test])),
        Prefilter::All(parts) => {
            parts.iter().filter_map(|part| rarest(part, cost)).min_by_key(|(cost, _)| *cost)
        }
        Prefilter::Any(parts) => {
            let parts: Option<Vec<_>> = parts.iter().map(|part| rarest(part, cost)).collect();
            let (cost, tests): (Vec<u64>, Vec<_>) = parts?.into_iter().unzip();
            Some((cost.iter().sum(), tests.concat()))
        }
    }
}

impl RuleIndex {
    /// With fewer than `min_patterns` patterns, no index is built and every rule is a candidate.
    pub fn new(mut prefilters: Vec<Prefilter>, min_patterns: usize) -> Self {
        let mut always = vec![0; prefilters.len().div_ceil(64)];
        let bounds = (0u32..).zip(&prefilters).flat_map(|(rule, prefilter)| {
            prefilter.bounds().into_iter().map(move |(window, range)| (rule, window, range))
        });
        let bounds = bounds.collect();
        let mut tests = Vec::new();
        prefilters.iter_mut().for_each(|prefilter| prefilter.collect_tests(&mut tests));
        let mut paths = PathTable::default();
        let mut bind = |field, path: &str| (field == Field::Untyped).then(|| paths.insert(path));
        tests.iter_mut().for_each(|test| test.path_id = bind(test.field, &test.path));
        let weight = |test: &FieldTest| {
            if test.field == Field::AllStrings { MIN_INDEXED_PATTERNS } else { 1 }
        };
        let searches = tests.iter().filter(|test| pattern_of(&test.check).is_some());
        if searches.map(|test| weight(test)).sum::<usize>() < min_patterns {
            return Self { prefilters, bounds, fields: Vec::new(), always, paths };
        }
        let mut names = FieldTable::new();
        for test in tests {
            let next = names.len() as u16;
            let new = || (next, test.field, PatternTable::new());
            let (field, _, patterns) = names.entry(test.path.clone()).or_insert_with(new);
            let text = pattern_of(&test.check).map(|text| {
                let next = patterns.len() as u32;
                let (slot, uses) = patterns.entry(text.into()).or_insert((next, 0));
                *uses += 1;
                *slot
            });
            test.slot = Some(IndexSlot { field: *field, text });
        }
        let mut fields: Vec<_> = names.iter().collect();
        fields.sort_by_key(|(_, (slot, ..))| *slot);
        let mut fields: Vec<IndexedField> = fields
            .into_iter()
            .map(|(path, (_, field, patterns))| {
                IndexedField::new(path, bind(*field, path), *field, patterns)
            })
            .collect();
        for (rule, prefilter) in (0u32..).zip(&prefilters) {
            let Some((_, tests)) = rarest(prefilter, &|test| frequency(test, &names)) else {
                set_bits(&mut always, &[rule]);
                continue;
            };
            for (test, slot) in tests.into_iter().filter_map(|test| Some((test, test.slot?))) {
                fields[usize::from(slot.field)].add_trigger(rule, slot.text, &test.check);
            }
        }
        prefilters.iter_mut().for_each(Prefilter::group_patterns);
        Self { prefilters, bounds, fields, always, paths }
    }

    /// Calls `visit` for each rule that may match the event, in order.
    pub fn for_each_candidate(&self, view: &EventView<'_>, visit: &mut dyn FnMut(usize)) {
        let lookups = self.fields.iter().map(|_| OnceCell::new()).collect();
        let lookups = FieldLookups { view, index: self, lookups, nested: OnceCell::new() };
        let mut found = Vec::new();
        if !self.fields.is_empty() {
            found.clone_from(&self.always);
            for (slot, field) in self.fields.iter().enumerate().filter(|it| it.1.has_triggers) {
                field.add_candidates(lookups.lookup(slot), &mut found);
            }
        }
        let mut bounds = self.bounds.iter().peekable();
        for (word, first) in (0..self.prefilters.len()).step_by(64).enumerate() {
            let all = u64::MAX >> (first + 64).saturating_sub(self.prefilters.len());
            let mut rules = found.get(word).copied().unwrap_or(all);
            // These comparisons are unpredictable, so it is faster to make all than to branch.
            while let Some((rule, window, range)) = bounds.next_if(|it| it.0 as usize / 64 == word)
            {
                let value = f64::from(view.window(*window));
                let holds = (value >= *range.start()) & (value <= *range.end());
                rules &= !(u64::from(!holds) << (rule % 64));
            }
            for rule in iter_bits(&[rules]).map(|bit| first + bit) {
                if self.prefilters[rule].may_match(&lookups) {
                    visit(rule);
                }
            }
        }
    }
}

impl IndexedField {
    fn new(path: &str, path_id: Option<PathId>, field: Field, patterns: &PatternTable) -> Self {
        let mut by_index = vec![""; patterns.len()];
        patterns.iter().for_each(|(text, (slot, _))| by_index[*slot as usize] = text);
        Self {
            field,
            path: path.into(),
            path_id,
            patterns: PatternSet::new(&by_index, field == Field::AllStrings),
            has_triggers: false,
            by_text: vec![Vec::new(); patterns.len()],
            by_number: BTreeMap::new(),
            by_presence: Vec::new(),
        }
    }

    /// Registers `rule` under a test's trigger.
    fn add_trigger(&mut self, rule: u32, text: Option<u32>, check: &ValueCheck) {
        self.has_triggers = true;
        match (text, check) {
            (Some(text), _) => self.by_text[text as usize].push(rule),
            (None, ValueCheck::Is(n)) if n.fract() == 0.0 => {
                self.by_number.entry(*n as i64).or_default().push(rule);
            }
            _ => self.by_presence.push(rule),
        }
    }

    /// Adds the rules triggered by the event's value for this field.
    fn add_candidates(&self, lookup: &FieldLookup<'_>, rules: &mut BitSet) {
        let Some(value) = &lookup.value else { return };
        set_bits(rules, &self.by_presence);
        match &lookup.found {
            Occurrences::None => {}
            Occurrences::Some(found) => {
                iter_bits(found).for_each(|text| set_bits(rules, &self.by_text[text]));
            }
            Occurrences::Unknown => self.by_text.iter().for_each(|it| set_bits(rules, it)),
        }
        let number = match value {
            _ if self.by_number.is_empty() => None,
            EventValue::Str(text) => text.parse().ok(),
            EventValue::Int(n) => Some(*n as f64),
            EventValue::Float(n) => Some(*n),
            EventValue::Array(_) => {
                return self.by_number.values().for_each(|triggered| set_bits(rules, triggered));
            }
            _ => None,
        };
        let triggered = number.and_then(|n: f64| self.by_number.get(&(n.round() as i64)));
        triggered.into_iter().for_each(|triggered| set_bits(rules, triggered));
    }

    fn lookup<'v>(&self, lookups: &FieldLookups<'_, 'v>) -> FieldLookup<'v> {
        let (view, value) = (lookups.view, lookups.value(self.field, &self.path, self.path_id));
        // The rule engine also matches numbers as strings.
        let found = match (&self.patterns, &value) {
            (_, None) => Occurrences::None,
            (Some(patterns), Some(EventValue::Str(text))) => {
                patterns.find(text, view.cache.filter(|_| self.field != Field::AllStrings))
            }
            (Some(patterns), Some(EventValue::Int(n))) => patterns.find(&n.to_string(), None),
            (Some(patterns), Some(EventValue::Float(n))) => patterns.find(&n.to_string(), None),
            _ => Occurrences::Unknown,
        };
        FieldLookup { value, found }
    }
}

/// One event's values for the indexed fields, each looked up on first use.
pub(super) struct FieldLookups<'i, 'v> {
    pub view: &'v EventView<'v>,
    index: &'i RuleIndex,
    lookups: Vec<OnceCell<FieldLookup<'v>>>,
    /// The untyped fields of an event from a YAML parser.
    nested: OnceCell<Option<PathValues<'v>>>,
}

struct FieldLookup<'v> {
    value: Option<EventValue<'v>>,
    found: Occurrences,
}

impl<'v> FieldLookups<'_, 'v> {
    #[inline]
    fn lookup(&self, field: usize) -> &FieldLookup<'v> {
        self.lookups[field].get_or_init(|| self.index.fields[field].lookup(self))
    }

    /// Like [`EventView::value`], but finds all nested fields of an event in one pass.
    pub fn value(&self, field: Field, path: &str, id: Option<PathId>) -> Option<EventValue<'v>> {
        let event = self.view.event();
        let resolve =
            || (!is_native(&event.origin.product)).then(|| self.index.paths.resolve(&event.extra));
        if let Some(id) = id
            && let Some(nested) = self.nested.get_or_init(resolve)
        {
            let mut values = nested.get(id);
            // Among several values, the view gives precedence to the exact name.
            if let (only, None) = (values.next()?, values.next()) {
                return Some(comparable(only));
            }
        }
        self.view.value(field, path)
    }

    /// Returns the patterns that occur in the field with this index.
    pub fn occurrences(&self, field: u16) -> &Occurrences {
        &self.lookup(field.into()).found
    }

    /// Evaluates `check` on the field at `slot`. Returns `None` if the outcome is unknown.
    pub fn evaluate(&self, slot: IndexSlot, check: &ValueCheck) -> Option<bool> {
        let lookup = self.lookup(slot.field.into());
        let Some(value) = &lookup.value else { return Some(false) };
        match (slot.text.and_then(|text| lookup.found.contains(text)), check, value) {
            (Some(false), ..) => Some(false),
            (Some(true), ValueCheck::Contains(_), EventValue::Str(_)) => Some(true),
            _ => check.evaluate(value),
        }
    }
}
