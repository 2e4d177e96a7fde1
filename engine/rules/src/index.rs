//! An index that finds the candidate rules for an event within one log source.
//!
//! Hundreds of rules search for strings in the same few process fields. One Aho-Corasick automaton
//! per field finds all of those strings in a single pass. Each rule is indexed under its rarest
//! required test, and only rules whose test fires run their [`Prefilter`]. The prefilter reuses the
//! automaton's results for its other strings.
//!
//! A prefilter consists of *tests* on single fields. A *pattern* is a string that a test searches
//! for, and a *trigger* is a test under which a rule is indexed. For example, a rule that needs
//! `cmd.exe` and `vssadmin` is indexed under the latter.

pub(crate) mod prefilter;

use crate::event_view::{EventView, comparable};
use crate::field::Field;
use crate::patterns::{Occurrences, PatternSet};
use crate::taxonomy::is_native;
use domain::event::{PathId, PathTable, PathValues};
use features::window_fields::WindowField;
use prefilter::{FieldTest, Prefilter, ValueCheck};
use rsigma_eval::EventValue;
use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// Below this number of patterns in a log source, the prefilters alone are faster than an index.
/// Keywords are always indexed, because each of them searches the whole event.
pub(crate) const MIN_INDEXED_PATTERNS: usize = 64;

/// Strings that occur in most process and logon records.
const COMMON_STRINGS: &str = concat!(
    r"c:\windows\system32\cmd.exe /c microsoft corporation nt authority\system \",
    "\n    security s-1-5-21- program files windows powershell https://",
);

/// The position of a test's field and pattern in the index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct IndexSlot {
    pub field: u16,
    /// The pattern's index within its field, or `None` if the test does not search for a string.
    pub text: Option<u32>,
}

/// A range that a rule requires of a window field.
struct WindowBound {
    rule: u32,
    field: WindowField,
    range: RangeInclusive<f64>,
}

/// The index over one log source's rules, which are identified by position.
pub(crate) struct RuleIndex {
    prefilters: Vec<Prefilter>,
    /// The prefilters' [bounds](Prefilter::bounds), each with its rule. Most network rules require
    /// counts that most events do not reach.
    bounds: Vec<WindowBound>,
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
    /// The strings that tests search for. If there is no automaton for them, each is assumed to
    /// occur, and the prefilters compare the value themselves.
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

fn set_bits(bits: &mut BitSet, indices: &[u32]) {
    for &index in indices {
        bits[index as usize / 64] |= 1 << (index % 64);
    }
}

/// Returns the indices of the set bits, ascending.
fn iter_bits(bits: &[u64]) -> impl Iterator<Item = usize> {
    (0..).step_by(64).zip(bits).flat_map(|(first, &word)| {
        let clear_lowest =
            |remaining: &u64| Some(remaining & (remaining - 1)).filter(|remaining| *remaining != 0);
        let remaining = std::iter::successors(Some(word).filter(|word| *word != 0), clear_lowest);
        remaining.map(move |remaining| first + remaining.trailing_zeros() as usize)
    })
}

/// Returns the string that a check searches for, regardless of anchoring.
fn pattern_of(check: &ValueCheck) -> Option<&str> {
    match check {
        ValueCheck::Equals(text)
        | ValueCheck::StartsWith(text)
        | ValueCheck::EndsWith(text)
        | ValueCheck::Contains(text)
            if !text.is_empty() =>
        {
            Some(text)
        }
        _ => None,
    }
}

/// A string that tests search for in one field.
struct PatternUsage {
    index: u32,
    /// The number of those tests.
    uses: u64,
}

/// A field that tests read, while the index is built.
struct TestedField {
    index: u16,
    field: Field,
    patterns: BTreeMap<Box<str>, PatternUsage>,
}

/// The tested fields by name.
type FieldTable = BTreeMap<Box<str>, TestedField>;

/// The [`frequency`] of a test that most events pass.
const COMMON_FREQUENCY: u64 = 100_000;

/// Numbers the fields and patterns in order of first use, and gives each test its slot.
fn assign_slots(tests: Vec<&mut FieldTest>) -> FieldTable {
    let mut table = FieldTable::new();
    for test in tests {
        let index = table.len() as u16;
        let tested = table.entry(test.path.clone()).or_insert_with(|| TestedField {
            index,
            field: test.field,
            patterns: BTreeMap::new(),
        });

        let mut slot = IndexSlot { field: tested.index, text: None };
        if let Some(pattern) = pattern_of(&test.check) {
            let unused = PatternUsage { index: tested.patterns.len() as u32, uses: 0 };
            let usage = tested.patterns.entry(pattern.into()).or_insert(unused);
            usage.uses += 1;
            slot.text = Some(usage.index);
        }
        test.slot = Some(slot);
    }
    table
}

/// Counts the tests that search for a string. A keyword alone reaches [`MIN_INDEXED_PATTERNS`].
fn count_patterns(tests: &[&mut FieldTest]) -> usize {
    tests
        .iter()
        .filter(|test| pattern_of(&test.check).is_some())
        .map(|test| if test.field == Field::AllStrings { MIN_INDEXED_PATTERNS } else { 1 })
        .sum()
}

/// Estimates how often a test holds, on an arbitrary scale. Short strings and strings used by many
/// rules are assumed to be common.
fn frequency(test: &FieldTest, names: &FieldTable) -> u64 {
    match pattern_of(&test.check) {
        Some(text) => {
            let usage = names.get(&test.path).and_then(|tested| tested.patterns.get(text));
            let uses = usage.map_or(0, |usage| usage.uses);
            let base = if COMMON_STRINGS.contains(text) {
                COMMON_FREQUENCY
            } else {
                // Each character makes a string four times as rare, down to 1 at six characters.
                4096 >> (2 * text.len().min(6))
            };
            uses * uses + base
        }
        // Equality with a number, such as an event ID, is taken to be the rarest test.
        None if matches!(test.check, ValueCheck::Is(_)) => 1,
        None => COMMON_FREQUENCY,
    }
}

/// Returns the least frequent set of tests of which one must hold for the prefilter to pass. The
/// result includes their total `cost`. It is `None` if no such set exists, as for a negation.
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
        let mut bounds = Vec::new();
        for (rule, prefilter) in (0u32..).zip(&prefilters) {
            for (field, range) in prefilter.bounds() {
                bounds.push(WindowBound { rule, field, range });
            }
        }
        let mut always = vec![0; prefilters.len().div_ceil(64)];

        let mut tests = Vec::new();
        for prefilter in &mut prefilters {
            prefilter.collect_tests(&mut tests);
        }
        let mut paths = PathTable::default();
        let mut bind = |field, path: &str| (field == Field::Untyped).then(|| paths.insert(path));
        for test in &mut tests {
            test.path_id = bind(test.field, &test.path);
        }
        if count_patterns(&tests) < min_patterns {
            return Self { prefilters, bounds, fields: Vec::new(), always, paths };
        }

        let names = assign_slots(tests);
        let mut by_index: Vec<_> = names.iter().collect();
        by_index.sort_by_key(|(_, tested)| tested.index);
        let mut fields: Vec<IndexedField> = by_index
            .into_iter()
            .map(|(path, tested)| IndexedField::new(path, bind(tested.field, path), tested))
            .collect();

        for (rule, prefilter) in (0u32..).zip(&prefilters) {
            let Some((_, tests)) = rarest(prefilter, &|test| frequency(test, &names)) else {
                set_bits(&mut always, &[rule]);
                continue;
            };
            for test in tests {
                let Some(slot) = test.slot else { continue };
                fields[usize::from(slot.field)].add_trigger(rule, slot.text, &test.check);
            }
        }

        for prefilter in &mut prefilters {
            prefilter.group_patterns();
        }
        Self { prefilters, bounds, fields, always, paths }
    }

    /// Calls `visit` for each rule that may match the event, in order.
    pub fn for_each_candidate(&self, view: &EventView<'_>, visit: &mut dyn FnMut(usize)) {
        let lookups = self.fields.iter().map(|_| OnceCell::new()).collect();
        let lookups = FieldLookups { view, index: self, lookups, nested: OnceCell::new() };

        let mut candidates = Vec::new();
        if !self.fields.is_empty() {
            candidates.clone_from(&self.always);
            for (slot, field) in
                self.fields.iter().enumerate().filter(|(_, field)| field.has_triggers)
            {
                field.add_candidates(lookups.lookup(slot), &mut candidates);
            }
        }

        let mut bounds = self.bounds.iter().peekable();
        for (word, first) in (0..self.prefilters.len()).step_by(64).enumerate() {
            // Without an index, all of this word's rules are candidates.
            let all = u64::MAX >> (first + 64).saturating_sub(self.prefilters.len());
            let mut rules = candidates.get(word).copied().unwrap_or(all);

            // These comparisons are unpredictable, so it is faster to make all than to branch.
            while let Some(bound) = bounds.next_if(|bound| bound.rule as usize / 64 == word) {
                let value = f64::from(view.window(bound.field));
                let holds = (value >= *bound.range.start()) & (value <= *bound.range.end());
                rules &= !(u64::from(!holds) << (bound.rule % 64));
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
    fn new(path: &str, path_id: Option<PathId>, tested: &TestedField) -> Self {
        let field = tested.field;
        let patterns = &tested.patterns;
        let mut by_index = vec![""; patterns.len()];
        for (text, usage) in patterns {
            by_index[usage.index as usize] = text;
        }

        Self {
            field,
            path: path.into(),
            path_id,
            // The whole event is long and rarely has a keyword, so its search gets a quick screen.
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
            (None, ValueCheck::Is(number)) if number.fract() == 0.0 => {
                self.by_number.entry(*number as i64).or_default().push(rule);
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
                for pattern in iter_bits(found) {
                    set_bits(rules, &self.by_text[pattern]);
                }
            }
            Occurrences::Unknown => {
                for triggered in &self.by_text {
                    set_bits(rules, triggered);
                }
            }
        }

        if self.by_number.is_empty() {
            return;
        }
        let number: Option<f64> = match value {
            EventValue::Str(text) => text.parse().ok(),
            EventValue::Int(number) => Some(*number as f64),
            EventValue::Float(number) => Some(*number),
            // A list may hold any of the numbers.
            EventValue::Array(_) => {
                for triggered in self.by_number.values() {
                    set_bits(rules, triggered);
                }
                return;
            }
            _ => None,
        };
        if let Some(number) = number
            && let Some(triggered) = self.by_number.get(&(number.round() as i64))
        {
            set_bits(rules, triggered);
        }
    }

    /// Reads this field of an event, and searches it for all patterns.
    fn lookup<'v>(&self, lookups: &FieldLookups<'_, 'v>) -> FieldLookup<'v> {
        let view = lookups.view;
        let value = lookups.value(self.field, &self.path, self.path_id);

        // The rule engine also matches numbers as strings.
        let found = match (&self.patterns, &value) {
            (_, None) => Occurrences::None,
            (Some(patterns), Some(EventValue::Str(text))) => {
                patterns.find(text, view.cache.filter(|_| self.field != Field::AllStrings))
            }
            (Some(patterns), Some(EventValue::Int(number))) => {
                patterns.find(&number.to_string(), None)
            }
            (Some(patterns), Some(EventValue::Float(number))) => {
                patterns.find(&number.to_string(), None)
            }
            _ => Occurrences::Unknown,
        };
        FieldLookup { value, found }
    }
}

/// One event's values for the indexed fields, each looked up on first use.
pub(crate) struct FieldLookups<'i, 'v> {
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
        // Events of built-in (native) formats are left to the view.
        let resolve =
            || (!is_native(&event.origin.product)).then(|| self.index.paths.resolve(&event.extra));
        if let Some(id) = id
            && let Some(nested) = self.nested.get_or_init(resolve)
        {
            let mut values = nested.get(id);
            let first = values.next()?;
            // Several values are left to the view, which gives precedence to the exact name.
            if values.next().is_none() {
                return Some(comparable(first));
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
        // The search tells whether the pattern occurs, but not where. That settles a miss and
        // `Contains`, whereas an anchored check must still compare.
        match (slot.text.and_then(|text| lookup.found.contains(text)), check, value) {
            (Some(false), ..) => Some(false),
            (Some(true), ValueCheck::Contains(_), EventValue::Str(_)) => Some(true),
            _ => check.evaluate(value),
        }
    }
}
