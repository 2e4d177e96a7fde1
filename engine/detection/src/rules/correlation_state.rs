//! State of correlations, by correlation and group, bounded.
//!
//! Windows, group keys and conditions are rsigma's; the map around them is ours, since it must not
//! grow with the traffic, must evict the same groups in every run (rsigma's own engine picks them
//! in the order of a randomly seeded hash map), and must pass fired correlations on to those above.

use crate::features::timelines::TIMELINES;
use rsigma_eval::correlation::{WindowDecision, apply_window_open};
use rsigma_eval::{CompiledCorrelation, CorrelationAction, Event, GroupKey, WindowState};
use rsigma_parser::{CorrelationType, WindowMode};
use std::collections::BTreeMap;
use threat::limits::LATE_SECONDS;

/// Groups of all correlations together. A group takes some 200 bytes, so that a flood of sources
/// holds some 15 MB; see `make_room` for which are evicted.
pub const CORRELATION_GROUPS: usize = 65_536;

/// Window entries of all groups together (16 to 60 bytes each).
pub const CORRELATION_ENTRIES: usize = 500_000;

/// Entries of one group, or of one rule in a temporal group: a condition is checked against all of
/// them at every event. Counts over a higher threshold get room for that threshold.
pub const GROUP_ENTRIES: usize = 1_024;

/// Entries of one group at most, whatever its threshold.
pub const GROUP_ENTRIES_MOST: usize = 65_536;

/// What the bounds turned away so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Turned {
    /// Groups evicted.
    pub groups: u64,
    /// Oldest entries dropped from full groups, where that can change the result.
    pub entries: u64,
    /// Windows cleared for an event that was older than all timelines of its group.
    pub resets: u64,
}

/// A condition that holds.
#[derive(Debug, PartialEq)]
pub struct Fired {
    /// The aggregated value.
    pub value: f64,
    /// Group-by names and values.
    pub group: Vec<(String, String)>,
}

/// The window of a group on one timeline.
#[derive(Debug)]
struct Timeline {
    window: WindowState,
    /// The latest event time, seconds.
    latest: i64,
    /// Event time of its last alert, seconds.
    alerted: Option<i64>,
}

#[derive(Debug, Default)]
struct Group {
    /// Newest first: events from a backfill or a wrong clock are counted apart from the others.
    timelines: Vec<Timeline>,
    /// When it was last touched, in updates.
    touched: u64,
}

/// Windows of all groups.
#[derive(Debug, Default)]
pub struct States {
    groups: BTreeMap<(u16, Vec<Option<String>>), Group>,
    updates: u64,
    entries: usize,
    turned: Turned,
}

/// Entries that a group of this correlation may hold.
pub fn group_entries(correlation: &CompiledCorrelation) -> usize {
    let highest = correlation.condition.predicates.iter().map(|p| p.1).fold(0.0, f64::max);
    match correlation.correlation_type {
        CorrelationType::EventCount | CorrelationType::ValueCount => {
            (highest as usize).saturating_add(1).clamp(GROUP_ENTRIES, GROUP_ENTRIES_MOST)
        }
        CorrelationType::ValueSum | CorrelationType::ValueAvg => 4 * GROUP_ENTRIES,
        // These sort, or look at every rule's entries.
        _ => GROUP_ENTRIES,
    }
}

impl States {
    /// Groups held.
    pub fn groups(&self) -> usize {
        self.groups.len()
    }

    /// Entries held.
    pub const fn entries(&self) -> usize {
        self.entries
    }

    /// What the bounds turned away.
    pub const fn turned(&self) -> Turned {
        self.turned
    }

    /// Takes an event that `key` matched into the correlation at `place`; the answer if its
    /// condition holds now and is not suppressed.
    pub fn update(
        &mut self,
        place: u16,
        correlation: &CompiledCorrelation,
        key: &str,
        event: &impl Event,
        secs: i64,
    ) -> Option<Fired> {
        // As rsigma does, so that adding a time span cannot overflow.
        let secs = secs.clamp(0, i64::MAX / 2);
        self.make_room();
        self.updates += 1;
        let group_key = GroupKey::extract(event, &correlation.group_by, &[key]);
        let group = self.groups.entry((place, group_key.0.clone())).or_default();
        group.touched = self.updates;
        let before = group.entries();
        let timeline = group.timeline(correlation, secs, &mut self.turned.resets);
        let fired = timeline.step(correlation, key, event, secs, &mut self.turned.entries);
        self.entries = self.entries + group.entries() - before;
        fired.map(|value| Fired { value, group: group_key.to_pairs(&correlation.group_by) })
    }

    /// When a bound is reached, evicts half of the groups of the correlations that hold most, so
    /// that a flood into one rule leaves the others alone. Groups with a single entry go first, as
    /// forged sources leave them, and then those untouched for longest.
    fn make_room(&mut self) {
        let by_entries = self.entries >= CORRELATION_ENTRIES;
        if self.groups.len() < CORRELATION_GROUPS && !by_entries {
            return;
        }
        let rank = |group: &Group| (group.entries() > 1, group.touched);
        let mut held: BTreeMap<u16, (usize, Vec<(bool, u64)>)> = BTreeMap::new();
        for ((place, _), group) in &self.groups {
            let (size, ranks) = held.entry(*place).or_default();
            *size += if by_entries { group.entries() } else { 1 };
            ranks.push(rank(group));
        }
        let mean = held.values().map(|(size, _)| size).sum::<usize>() / held.len().max(1);
        held.retain(|_, (size, _)| *size >= mean / 2);
        held.values_mut().for_each(|(_, ranks)| ranks.sort_unstable());
        let before = self.groups.len();
        self.groups.retain(|(place, _), group| {
            held.get(place).is_none_or(|(_, ranks)| rank(group) > ranks[(ranks.len() - 1) / 2])
        });
        self.turned.groups += (before - self.groups.len()) as u64;
        self.entries = self.groups.values().map(Group::entries).sum();
    }
}

impl Group {
    fn entries(&self) -> usize {
        self.timelines.iter().map(|timeline| len(&timeline.window)).sum()
    }

    /// Returns the first timeline whose window reaches back to `secs`, or else a new one.
    fn timeline(
        &mut self,
        correlation: &CompiledCorrelation,
        secs: i64,
        resets: &mut u64,
    ) -> &mut Timeline {
        let reach = correlation.timespan_secs.max(LATE_SECONDS as u64);
        let fits = |it: &Timeline| it.latest <= secs.saturating_add_unsigned(reach);
        let at = self.timelines.iter().position(fits).unwrap_or_else(|| {
            if self.timelines.len() == TIMELINES {
                self.timelines.pop();
                *resets += 1;
            }
            let window = WindowState::new_for(correlation.correlation_type);
            self.timelines.reserve_exact(1);
            self.timelines.push(Timeline { window, latest: secs, alerted: None });
            self.timelines.len() - 1
        });
        let timeline = &mut self.timelines[at];
        timeline.latest = timeline.latest.max(secs);
        timeline
    }
}

impl Timeline {
    fn step(
        &mut self,
        correlation: &CompiledCorrelation,
        key: &str,
        event: &impl Event,
        secs: i64,
        dropped: &mut u64,
    ) -> Option<f64> {
        let (span, mode) = (correlation.timespan_secs, correlation.window_mode);
        let open = apply_window_open(&mut self.window, secs, span, mode, correlation.gap_secs);
        if open == WindowDecision::Discard {
            return None;
        }
        push(&mut self.window, correlation, key, event, secs);
        let room = group_entries(correlation);
        let cut = bound(&mut self.window, room);
        // A count has room for its threshold, so it fires all the same.
        let is_count =
            matches!(self.window, WindowState::EventCount { .. } | WindowState::ValueCount { .. });
        *dropped += if is_count && room < GROUP_ENTRIES_MOST { 0 } else { cut };
        let value = check(&self.window, correlation)?;
        let quiet = correlation.suppress_secs.zip(self.alerted);
        if quiet.is_some_and(|(suppress, last)| secs - last < suppress as i64) {
            return None;
        }
        self.alerted = Some(secs);
        if correlation.action == Some(CorrelationAction::Reset) {
            self.window.clear();
        }
        Some(value)
    }
}

fn push(
    window: &mut WindowState,
    correlation: &CompiledCorrelation,
    key: &str,
    event: &impl Event,
    secs: i64,
) {
    let fields = correlation.condition.field.as_deref().unwrap_or_default();
    match correlation.correlation_type {
        CorrelationType::EventCount => window.push_event_count(secs),
        CorrelationType::Temporal | CorrelationType::TemporalOrdered => {
            window.push_temporal(secs, key);
        }
        CorrelationType::ValueCount => {
            let Some(value) = distinct_value(event, fields) else { return };
            // A value counts once; in a sliding window only its last sighting matters.
            if let WindowState::ValueCount { entries } = window
                && correlation.window_mode == WindowMode::Sliding
            {
                entries.retain(|(_, seen)| *seen != value);
            }
            window.push_value_count(secs, value);
        }
        _ => {
            let number = fields.first().and_then(|f| event.get_field(f)?.as_f64());
            if let Some(n) = number {
                window.push_numeric(secs, n);
            }
        }
    }
}

/// The values of all fields as one text; `None` when one is absent.
fn distinct_value(event: &impl Event, fields: &[String]) -> Option<String> {
    let mut joined = String::new();
    for (i, field) in fields.iter().enumerate() {
        if i > 0 {
            joined.push('\u{1f}');
        }
        let value = event.get_field(field)?;
        if value.is_null() {
            joined.push_str("null");
        } else {
            joined.push_str(&value.as_str()?);
        }
    }
    (!fields.is_empty()).then_some(joined)
}

fn check(window: &WindowState, correlation: &CompiledCorrelation) -> Option<f64> {
    let CompiledCorrelation { condition, correlation_type, rule_refs, extended_expr, .. } =
        correlation;
    if let (WindowState::Temporal { rule_hits }, CorrelationType::TemporalOrdered) =
        (window, correlation_type)
    {
        // rsigma's search goes back and forth over all hits when there is no order; the earliest
        // hit that is late enough is always the right choice, which takes one pass.
        let mut from = i64::MIN;
        for reference in rule_refs {
            from = *rule_hits.get(reference)?.iter().find(|&&t| t >= from)?;
        }
    }
    window.check_condition(condition, *correlation_type, rule_refs, extended_expr.as_ref())
}

fn len(window: &WindowState) -> usize {
    match window {
        WindowState::EventCount { timestamps } => timestamps.len(),
        WindowState::ValueCount { entries } => entries.len(),
        WindowState::Temporal { rule_hits } => {
            rule_hits.values().map(std::collections::VecDeque::len).sum()
        }
        WindowState::NumericAgg { entries } => entries.len(),
    }
}

/// Drops the oldest entries over `most`; how many.
fn bound(window: &mut WindowState, most: usize) -> u64 {
    fn cut<T>(entries: &mut std::collections::VecDeque<T>, most: usize) -> u64 {
        let over = entries.len().saturating_sub(most);
        entries.drain(..over);
        over as u64
    }
    match window {
        WindowState::EventCount { timestamps } => cut(timestamps, most),
        WindowState::ValueCount { entries } => cut(entries, most),
        WindowState::Temporal { rule_hits } => rule_hits.values_mut().map(|t| cut(t, most)).sum(),
        WindowState::NumericAgg { entries } => cut(entries, most),
    }
}
