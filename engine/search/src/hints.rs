//! Notices the fields of a query that no event has, and suggests similar ones.

use crate::event::all_fields;
use crate::query::is_plain_field;
use crate::row::KEYS;
use crate::value::SUMMARY;
use detection::rules::{EventView, Field};
use domain::Event;
use domain::entity::hash_bytes;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The kinds of events whose field names are sampled, and the names that are kept.
const MAX_SHAPES: usize = 1_024;
const MAX_NAMES: usize = 4_096;

/// Events of one shape still differ in their optional and nested fields.
const SAMPLES_PER_SHAPE: usize = 16;

const MAX_HINTS: usize = 5;

/// The Jaro-Winkler similarity from which a name is suggested.
const MIN_SIMILARITY: f64 = 0.8;

/// Ranks a name whose last part is similar slightly below one that is similar as a whole.
const LEAF_WEIGHT: f64 = 0.95;

/// Records which fields the examined events have.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct FieldCensus {
    /// Whether any event has had the field, for each field that was looked for.
    is_present: BTreeMap<String, bool>,
    /// The names to suggest.
    names: BTreeSet<String>,
    #[serde(skip)]
    samples_by_shape: BTreeMap<u64, usize>,
}

impl FieldCensus {
    pub fn has_seen(&self, field: &str) -> bool {
        self.is_present.get(field) == Some(&true)
    }

    /// Notes that an examined event has a field.
    pub fn mark_seen(&mut self, field: &str) {
        self.is_present.insert(field.to_owned(), true);
    }

    /// Looks for `fields` in an event.
    pub fn observe<'a>(
        &mut self,
        view: &EventView<'_>,
        fields: impl IntoIterator<Item = &'a String>,
    ) {
        let mut is_any_absent = false;
        for field in fields {
            if self.has_seen(field) {
                continue;
            }
            // The summary and the archive's key columns always count as present. A scan reads those
            // columns without parsing events, so it cannot observe them here.
            let is_present = field == SUMMARY
                || KEYS.iter().any(|key| key.field == field)
                || view.value(Field::parse(field), field).is_some();
            self.is_present.insert(field.clone(), is_present);
            is_any_absent |= !is_present;
        }

        // Names to suggest are needed only while a field is still missing.
        if is_any_absent && self.samples_by_shape.len() < MAX_SHAPES {
            let samples = self.samples_by_shape.entry(shape(view.event())).or_default();
            if *samples < SAMPLES_PER_SHAPE {
                *samples += 1;
                self.add_names(all_fields(view.event()).into_keys());
            }
        }
    }

    fn add_names(&mut self, names: impl IntoIterator<Item = String>) {
        for name in names {
            if self.names.len() < MAX_NAMES && is_plain_field(&name) {
                self.names.insert(name);
            }
        }
    }

    pub(crate) fn merge(&mut self, other: Self) {
        for (field, is_present) in other.is_present {
            *self.is_present.entry(field).or_default() |= is_present;
        }
        self.add_names(other.names);
    }

    /// Returns a sentence for each absent field that is not `ignored`.
    pub(crate) fn hints(&self, ignored: &[String]) -> Vec<String> {
        let hint = |field: &String| {
            let absence = format!("No examined record has the field `{field}`.");
            match self.closest_name(field) {
                Some(name) => format!("{absence} Did you mean `{name}`?"),
                None => absence,
            }
        };
        let is_reported = |field: &&String| !self.has_seen(field) && !ignored.contains(field);
        self.is_present.keys().filter(is_reported).take(MAX_HINTS).map(hint).collect()
    }

    fn closest_name(&self, field: &str) -> Option<&String> {
        let wanted = field.to_lowercase();
        let similarity = |name: &str| {
            let name = name.to_lowercase();
            // Users often omit the parents of a nested field.
            let leaf = name.rsplit('.').next().unwrap_or_default();
            let leaf_similarity = LEAF_WEIGHT * strsim::jaro_winkler(&wanted, leaf);
            strsim::jaro_winkler(&wanted, &name).max(leaf_similarity)
        };

        let others = self.names.iter().filter(|name| *name != field);
        let scored = others.map(|name| (similarity(name), name));
        let (score, name) = scored.max_by(|(left, _), (right, _)| left.total_cmp(right))?;
        (score >= MIN_SIMILARITY).then_some(name)
    }
}

/// Returns a hash that is equal for events that probably have the same fields.
fn shape(event: &Event) -> u64 {
    let operation = event.api_call().map_or("", |call| call.operation);
    let names = event.extra.iter().map(|(name, _)| name.as_str());
    let parts = names.chain([event.origin.service.as_str(), operation]);
    parts.map(|part| hash_bytes(part.as_bytes())).fold(0, u64::wrapping_add)
}
