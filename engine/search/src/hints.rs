//! Notices the fields of a query that no event has, and suggests similar ones.
//!
//! The *census* records which fields the examined events have. The suggestion is the closest name
//! in any event that was examined for the field, so it does not depend on the order of a scan.

mod names;

use crate::query::is_plain_field;
use crate::row::KEYS;
use crate::value::SUMMARY;
use rules::{EventView, Field, LOG_HOST};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The kinds of events whose names are compared with one absent field.
const MAX_STRUCTURES: usize = 4_096;

const MAX_HINTS: usize = 5;

const USE_ENDPOINTS: &str = "For addresses, use `src_ip` or `dst_ip`.";

/// The Jaro-Winkler similarity from which a name is suggested.
const MIN_SIMILARITY: f64 = 0.8;

/// Ranks a name whose last part is similar slightly below one that is similar as a whole.
const LEAF_WEIGHT: f64 = 0.95;

/// Records which fields the examined events have.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct FieldCensus {
    /// Whether any event has had the field, for each field that was looked for.
    is_present: BTreeMap<String, bool>,
    /// The names in `suggestions`, which is all that other nodes receive of those.
    names: BTreeSet<String>,
    #[serde(skip)]
    suggestions: BTreeMap<String, Suggestion>,
}

/// The search for a name to suggest in place of one field.
#[derive(Clone, Debug, Default)]
struct Suggestion {
    name: Option<String>,
    similarity: f64,
    /// The [`names::structure`] of the events whose names have been offered.
    structures: BTreeSet<u64>,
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
        let mut structure = None;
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
            if is_present {
                continue;
            }

            let structure = *structure.get_or_insert_with(|| names::structure(view));
            let known = &mut self.suggestions.entry(field.clone()).or_default().structures;
            if known.len() < MAX_STRUCTURES && known.insert(structure) {
                self.offer(field, &names::candidates(view, field));
            }
        }
    }

    /// Keeps the name that is closest to `field`.
    fn offer<'a>(&mut self, field: &str, names: impl IntoIterator<Item = &'a String>) {
        let best = self.suggestions.entry(field.to_owned()).or_default();
        for name in names.into_iter().filter(|name| *name != field && is_plain_field(name)) {
            let score = similarity(field, name);
            if score >= MIN_SIMILARITY
                && (score, Some(name)) > (best.similarity, best.name.as_ref())
            {
                best.similarity = score;
                best.name = Some(name.clone());
            }
        }
        self.names = self.suggestions.values().filter_map(|best| best.name.clone()).collect();
    }

    pub(crate) fn merge(&mut self, other: Self) {
        for (field, is_present) in other.is_present {
            match other.suggestions.get(&field) {
                _ if is_present => _ = self.suggestions.remove(&field),
                Some(suggestion) => self.offer(&field, &suggestion.name),
                // The census comes from another node.
                None => self.offer(&field, &other.names),
            }
            *self.is_present.entry(field).or_default() |= is_present;
        }
    }

    /// Returns a sentence for each absent field that is not `ignored`.
    pub(crate) fn hints(&self, ignored: &[String]) -> Vec<String> {
        let hint = |field: &String| {
            let absence = format!("No examined record has the field `{field}`.");
            let suggestion = self.suggestions.get(field).and_then(|best| best.name.as_ref());
            match (field.as_str(), suggestion) {
                (LOG_HOST, _) => {
                    format!("No examined record names the machine that logged it. {USE_ENDPOINTS}")
                }
                ("ip", _) => format!("{absence} {USE_ENDPOINTS}"),
                ("hostname", _) => format!("{absence} Did you mean `host`?"),
                (_, Some(name)) => format!("{absence} Did you mean `{name}`?"),
                (_, None) => absence,
            }
        };
        let is_reported = |field: &&String| !self.has_seen(field) && !ignored.contains(field);
        self.is_present.keys().filter(is_reported).take(MAX_HINTS).map(hint).collect()
    }
}

fn similarity(field: &str, name: &str) -> f64 {
    let wanted = field.to_lowercase();
    let name = name.to_lowercase();
    // Users often omit the parents of a nested field.
    let leaf = name.rsplit('.').next().unwrap_or_default();
    let leaf_similarity = LEAF_WEIGHT * strsim::jaro_winkler(&wanted, leaf);
    strsim::jaro_winkler(&wanted, &name).max(leaf_similarity)
}
