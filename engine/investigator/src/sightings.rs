//! The bounded table of all that the searches of one investigation have returned.

use crate::sighting::{Action, Layer, Sighting, day};
use detection::summary::{abbreviate, summarize};
use incidents::investigation::StepKind;
use rules::EventView;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

/// The sightings of one kind in one layer, by attackers or by others. A flood of one kind leaves
/// room for the rest.
const MAX_PER_KIND: usize = 10_000;

const MAX_SUMMARY_CHARS: usize = 400;
const MAX_RECORD_BYTES: usize = 2_048;

#[derive(Default)]
pub(crate) struct Sightings {
    /// By the second or the day, and then by the action.
    all: BTreeMap<(i64, Action), Sighting>,
    counts: BTreeMap<(Layer, StepKind, bool), usize>,
    /// Whether there is room only for the actions of attackers.
    pub is_restricted: bool,
    pub is_truncated: bool,
}

impl Sightings {
    pub fn add(&mut self, action: Action, view: &EventView<'_>, is_of_attacker: bool) {
        let time = view.event().time;
        let raw = view.raw_text();
        let record = &raw[..raw.floor_char_boundary(MAX_RECORD_BYTES)];
        let slot = if action.layer == Layer::Host { time.secs() } else { day(time) };
        let count = self.counts.entry((action.layer, action.kind, is_of_attacker)).or_default();
        let is_full = *count >= MAX_PER_KIND || (self.is_restricted && !is_of_attacker);

        match self.all.entry((slot, action)) {
            Entry::Vacant(_) if is_full => self.is_truncated = true,
            Entry::Vacant(entry) => {
                *count += 1;
                let summary = summary(&entry.key().1, view);
                let record = record.to_owned();
                entry.insert(Sighting { first: time, last: time, count: 1, summary, record });
            }
            Entry::Occupied(mut entry) => {
                // The record breaks a tie, so that the order of arrival does not.
                let is_first = (time, record) < (entry.get().first, &entry.get().record);
                let summary = is_first.then(|| summary(&entry.key().1, view));
                let known = entry.get_mut();
                known.count += 1;
                known.last = known.last.max(time);
                if let Some(summary) = summary {
                    *known = Sighting { first: time, summary, record: record.into(), ..*known };
                }
            }
        }
    }

    pub fn len(&self) -> usize {
        self.all.len()
    }

    /// Returns all in order of time. Within one instant, a session opens first and ends last.
    pub fn in_order(&self) -> Vec<(&Action, &Sighting)> {
        let mut all: Vec<_> = self.all.iter().map(|((_, action), seen)| (action, seen)).collect();
        all.sort_by_key(|(action, seen)| {
            (seen.first, action.kind != StepKind::Logon, action.kind == StepKind::Logoff)
        });
        all
    }
}

fn summary(action: &Action, view: &EventView<'_>) -> String {
    let summary = abbreviate(&summarize(view.event()), MAX_SUMMARY_CHARS);
    let has_method = action.layer == Layer::Host && action.kind == StepKind::Logon;
    if has_method && !action.object.is_empty() {
        format!("{summary} ({})", action.object)
    } else {
        summary
    }
}
