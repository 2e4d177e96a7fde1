//! Carries first-seen facts in the context of examples, and collects them for an incident.
//!
//! A *fact* describes a new value, such as `service updater`. A *visit* is the activity of a host
//! or account after it was reached from a network that is new to the site.
//!
//! An example's *context* is its list of named texts besides the event.

use super::{Owner, observations};
use crate::table::{StateTable, Table as _};
use crate::window_fields::{WindowField, WindowValues};
use domain::{Event, Example, SiteId, Text, Timestamp};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// The prefixes of context fields. A number follows, which orders the facts of one example.
const SITE_PREFIX: &str = "first_seen.site.";
const ENTITY_PREFIX: &str = "first_seen.entity.";

const MAX_FACT_CHARS: usize = 160;

/// The visits whose facts are remembered at once. Each takes at most 26 KB, and usually 100 bytes.
const MAX_VISITS: usize = 1_024;

/// The facts of one kind that a visit remembers, so that enumeration does not displace a change.
const MAX_FACTS_PER_KIND: usize = 4;

/// Stands for the facts beyond [`MAX_FACTS_PER_KIND`].
const OMISSION: &str = "further values, not listed";

/// The longest visit, in minutes.
pub(crate) const MAX_VISIT_MINUTES: u32 = 6 * 60;

#[derive(Clone)]
struct Fact {
    field: WindowField,
    is_new_to_site: bool,
    time: Timestamp,
    text: Text,
}

/// Returns the values of an event that its window marks as new. A field is 0 for a known value, 1
/// for one that is new to its host or account, and 2 for one that is new to the site.
fn new_values(event: &Event, window: &WindowValues) -> Vec<Fact> {
    observations(event, event.process().as_ref())
        .into_iter()
        .flatten()
        .filter(|(attribute, _)| window.get(attribute.field()) > 0.0)
        .map(|(attribute, value)| Fact {
            field: attribute.field(),
            is_new_to_site: window.get(attribute.field()) > 1.0,
            time: event.time,
            text: formatting::truncate(&value.to_string(), MAX_FACT_CHARS).into(),
        })
        .collect()
}

/// Remembers what was new in each visit. A visit's first events usually match no rule, so their
/// facts are shown with a later event that does.
pub struct VisitFacts(StateTable<Vec<Fact>>);

impl Default for VisitFacts {
    fn default() -> Self {
        Self(StateTable::new(MAX_VISITS))
    }
}

impl VisitFacts {
    /// Adds the facts of an event that is part of a visit, and returns whether any was kept.
    pub fn observe(&mut self, site: SiteId, event: &Event, window: &WindowValues) -> bool {
        let Some(facts) = self.visit(site, event, window) else { return false };
        facts.retain(|fact| event.time.since(fact.time).abs() <= f64::from(MAX_VISIT_MINUTES * 60));

        let known = facts.len();
        for new in new_values(event, window).into_iter().filter(|fact| fact.is_new_to_site) {
            let same_kind = || facts.iter().filter(|fact| fact.field == new.field);
            if same_kind().any(|fact| fact.text == new.text) {
                continue;
            }
            match same_kind().count() {
                ..MAX_FACTS_PER_KIND => facts.push(new),
                MAX_FACTS_PER_KIND => facts.push(Fact { text: OMISSION.into(), ..new }),
                _ => {}
            }
        }
        facts.len() > known
    }

    /// Returns the context fields with the facts of an event and of its visit.
    pub fn context(
        &mut self,
        site: SiteId,
        event: &Event,
        window: &WindowValues,
    ) -> BTreeMap<Text, Text> {
        let mut facts = self.visit(site, event, window).cloned().unwrap_or_default();
        facts.extend(new_values(event, window));
        let mut listed = BTreeSet::new();
        facts.retain(|fact| listed.insert(fact.text.clone()));

        let field = |(number, fact): (u32, Fact)| {
            let prefix = if fact.is_new_to_site { SITE_PREFIX } else { ENTITY_PREFIX };
            (format!("{prefix}{number:02}").into(), fact.text)
        };
        (1..).zip(facts).map(field).collect()
    }

    /// Returns the facts of the event's visit, or `None` if the event adds nothing new to a visit.
    #[inline]
    fn visit(
        &mut self,
        site: SiteId,
        event: &Event,
        window: &WindowValues,
    ) -> Option<&mut Vec<Fact>> {
        if window.get(WindowField::FirstSeenVisitKinds) == 0.0 {
            return None;
        }
        self.0.set_site(site);
        Some(self.0.touch(Owner::of(event)?.key))
    }
}

/// The first-seen facts of some examples, oldest first.
#[derive(Debug, Default, Serialize)]
pub struct FirstSeen<'a> {
    pub at_site: Vec<&'a str>,
    /// The values that were known at the site, but not for their host or account.
    pub for_entity: Vec<&'a str>,
}

impl<'a> FirstSeen<'a> {
    /// Collects the facts from the examples' context fields. Each is listed once, and under
    /// `at_site` if it has both scopes.
    pub fn of(examples: impl IntoIterator<Item = &'a Example>) -> Self {
        let mut examples: Vec<&Example> = examples.into_iter().collect();
        examples.sort_by_key(|example| (example.time, example.position));

        let mut listed = BTreeSet::new();
        let mut with_prefix = |prefix: &str| -> Vec<&'a str> {
            examples
                .iter()
                .flat_map(|&example| &example.context)
                .filter(|(name, _)| name.starts_with(prefix))
                .map(|(_, fact)| fact.as_str())
                .filter(|fact| listed.insert(*fact))
                .collect()
        };
        Self { at_site: with_prefix(SITE_PREFIX), for_entity: with_prefix(ENTITY_PREFIX) }
    }

    /// Returns a phrase for each scope that has facts, such as `at this site: service updater`.
    pub fn phrases(&self, max_facts: usize) -> Vec<String> {
        let phrase = |(scope, facts): (&str, &Vec<&str>)| {
            let (shown, omitted) = facts.split_at(facts.len().min(max_facts));
            match omitted.len() {
                0 => format!("{scope}: {}", shown.join(" · ")),
                // The visit has already dropped facts, so their number is unknown.
                _ if facts.contains(&OMISSION) => {
                    let values: Vec<&str> =
                        shown.iter().copied().filter(|fact| *fact != OMISSION).collect();
                    format!("{scope}: {} and more", values.join(" · "))
                }
                more => format!("{scope}: {} and {more} more", shown.join(" · ")),
            }
        };
        [("at this site", &self.at_site), ("for this host or account", &self.for_entity)]
            .into_iter()
            .filter(|(_, facts)| !facts.is_empty())
            .map(phrase)
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn omitted_facts_are_counted_only_if_their_number_is_known() {
        let complete = FirstSeen { at_site: vec!["a", "b", "c"], for_entity: Vec::new() };
        assert_eq!(complete.phrases(2), ["at this site: a · b and 1 more"]);

        let partial = FirstSeen { at_site: vec!["a", OMISSION, "c"], for_entity: Vec::new() };
        assert_eq!(partial.phrases(2), ["at this site: a and more"]);
    }
}
