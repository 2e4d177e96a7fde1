//! Bounded correlation state, keyed by correlation, site and group.
//!
//! rsigma provides the windows, group keys and conditions. The surrounding map is custom because it
//! must stay bounded, must evict deterministically (rsigma's engine evicts in the order of a
//! randomly seeded hash map), and must feed fired correlations into higher-level ones.
//!
//! A *group* is one value of a correlation's `group-by` fields, such as one source, and its
//! *window* has an *entry* per recent event. A group has several timelines, so that a backfill or a
//! wrong clock is counted apart.

use domain::SiteId;
use domain::limits::LATE_SECONDS;
use features::timelines::TIMELINES;
use rsigma_eval::correlation::{WindowDecision, apply_window_open};
use rsigma_eval::{
    CompiledCorrelation, CorrelationAction, Event, GroupByField, GroupKey, WindowState,
};
use rsigma_parser::{CorrelationType, WindowMode};
use std::collections::{BTreeMap, VecDeque};

/// Maximum number of groups across all correlations. At about 200 bytes per group, a flood of
/// sources takes about 15 MB. See `evict_if_full` for the eviction policy.
pub const MAX_CORRELATION_GROUPS: usize = 65_536;

/// Maximum number of window entries across all groups, at 16 to 60 bytes each.
pub const MAX_CORRELATION_ENTRIES: usize = 500_000;

/// Default entry limit for one group, or for one rule in a temporal group. Every event checks the
/// condition against all entries. Count correlations with a higher threshold get a limit that fits
/// it.
pub const DEFAULT_GROUP_ENTRIES: usize = 1_024;

/// Hard entry limit for one group, regardless of its threshold.
pub const MAX_GROUP_ENTRIES: usize = 65_536;

/// Counts of correlation state discarded to stay within the limits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CorrelationLosses {
    /// Groups that were evicted while their window was open.
    pub groups: u64,
    /// Oldest entries dropped from full groups, where that can change the result.
    pub entries: u64,
    /// Windows cleared for an event that was older than all timelines of its group.
    pub resets: u64,
}

/// A satisfied correlation condition.
#[derive(Debug, PartialEq)]
pub struct FiredCorrelation {
    /// The aggregated value.
    pub value: f64,
    /// Group-by names and values.
    pub group: Vec<(String, String)>,
}

/// The window of a group on one timeline.
#[derive(Debug)]
struct Timeline {
    window: WindowState,
    /// The latest event time, in seconds.
    latest: i64,
    /// Event time of the last alert, in seconds.
    alerted: Option<i64>,
}

#[derive(Debug, Default)]
struct CorrelationGroup {
    /// Newest first. Events from a backfill or a wrong clock are counted separately.
    timelines: Vec<Timeline>,
    /// Value of the update counter when the group was last used.
    touched: u64,
    /// The event time at which its last entry leaves the window, in seconds.
    open_until: i64,
}

/// Whether a group has several entries, and when it was last used. The lowest is evicted first.
type EvictionRank = (bool, u64);

/// One correlation's share of the exhausted limit, and the ranks of its groups.
#[derive(Default)]
struct CorrelationUsage {
    size: usize,
    ranks: Vec<EvictionRank>,
}

/// The windows of all correlation groups.
#[derive(Debug, Default)]
pub struct CorrelationStates {
    /// Keyed by the correlation's index, the site and the values of the `group-by` fields.
    groups: BTreeMap<(u16, SiteId, Vec<Option<String>>), CorrelationGroup>,
    /// The site of the events that follow.
    pub site: SiteId,
    updates: u64,
    entries: usize,
    losses: CorrelationLosses,
}

pub fn group_entry_limit(correlation: &CompiledCorrelation) -> usize {
    let thresholds = correlation.condition.predicates.iter().map(|&(_, threshold)| threshold);
    let highest = thresholds.fold(0.0, f64::max);
    match correlation.correlation_type {
        CorrelationType::EventCount | CorrelationType::ValueCount => {
            (highest as usize).saturating_add(1).clamp(DEFAULT_GROUP_ENTRIES, MAX_GROUP_ENTRIES)
        }
        CorrelationType::ValueSum | CorrelationType::ValueAvg => 4 * DEFAULT_GROUP_ENTRIES,
        // These types sort their entries or scan those of every rule.
        _ => DEFAULT_GROUP_ENTRIES,
    }
}

/// Returns whether a correlation can miss a match if a group retains only `limit` entries.
const fn needs_oldest_entries(correlation: &CompiledCorrelation, limit: usize) -> bool {
    match correlation.correlation_type {
        // The limit exceeds the threshold, unless it is the hard one.
        CorrelationType::EventCount | CorrelationType::ValueCount => limit >= MAX_GROUP_ENTRIES,
        // The latest match of each rule suffices, unless another rule must come in between.
        CorrelationType::Temporal => false,
        CorrelationType::TemporalOrdered => correlation.rule_refs.len() > 2,
        _ => true,
    }
}

impl CorrelationStates {
    pub fn groups(&self) -> usize {
        self.groups.len()
    }

    pub const fn entries(&self) -> usize {
        self.entries
    }

    pub const fn losses(&self) -> CorrelationLosses {
        self.losses
    }

    /// Moves each correlation's groups to its new index, and drops those that get none.
    pub fn renumber(&mut self, new_index: impl Fn(u16) -> Option<u16>) {
        let groups = std::mem::take(&mut self.groups).into_iter();
        self.groups = groups
            .filter_map(|((index, site, key), group)| Some(((new_index(index)?, site, key), group)))
            .collect();
        self.entries = self.groups.values().map(CorrelationGroup::entries).sum();
    }

    /// Adds an event at `secs` since the epoch to the correlation at `index`. `key` identifies the
    /// rule or correlation that matched it. Returns the result if the condition now holds and is
    /// not suppressed.
    pub fn update(
        &mut self,
        index: u16,
        correlation: &CompiledCorrelation,
        key: &str,
        event: &impl Event,
        secs: i64,
    ) -> Option<FiredCorrelation> {
        // Clamp as rsigma does, so that adding a time span cannot overflow.
        let secs = secs.clamp(0, i64::MAX / 2);
        self.evict_if_full(secs);
        self.updates += 1;

        // Events that lack a field form a group too. `GroupKey::extract` would leave them out.
        let value = |field: &GroupByField| {
            Some(event.get_field(field.resolve(&[key]))?.as_str()?.into_owned())
        };
        let group_key = GroupKey(correlation.group_by.iter().map(value).collect());
        let group = self.groups.entry((index, self.site, group_key.0.clone())).or_default();
        group.touched = self.updates;
        let closes_at = secs.saturating_add_unsigned(correlation.timespan_secs);
        group.open_until = group.open_until.max(closes_at);

        let before = group.entries();
        let timeline = group.timeline(correlation, secs, &mut self.losses.resets);
        let fired = timeline.step(correlation, key, event, secs, &mut self.losses.entries);
        self.entries = self.entries + group.entries() - before;
        Some(FiredCorrelation { value: fired?, group: group_key.to_pairs(&correlation.group_by) })
    }

    /// Makes room if a limit is reached. Open groups go only if too few have closed by `now`.
    fn evict_if_full(&mut self, now: i64) {
        let by_entries = self.entries >= MAX_CORRELATION_ENTRIES;
        if self.groups.len() < MAX_CORRELATION_GROUPS && !by_entries {
            return;
        }

        self.remove_closed(now);
        let has_room = self.groups.len() <= MAX_CORRELATION_GROUPS / 4 * 3
            && self.entries <= MAX_CORRELATION_ENTRIES / 4 * 3;
        if !has_room {
            self.evict_largest(by_entries, now);
        }
    }

    /// Removes the groups whose windows have closed. Recently used ones stay, because `now` may be
    /// a wrong date, or a backfill may be using them.
    fn remove_closed(&mut self, now: i64) {
        let recent = self.updates.saturating_sub(MAX_CORRELATION_GROUPS as u64 / 2);
        self.groups.retain(|_, group| group.open_until >= now || group.touched > recent);
        self.entries = self.groups.values().map(CorrelationGroup::entries).sum();
    }

    /// Evicts half the groups of the largest correlations, so that a flood against one rule does
    /// not affect the others. Single-entry groups, which are typical of forged sources, go first,
    /// then the least recently used.
    fn evict_largest(&mut self, by_entries: bool, now: i64) {
        let mut by_correlation: BTreeMap<u16, CorrelationUsage> = BTreeMap::new();
        for ((index, ..), group) in &self.groups {
            let usage = by_correlation.entry(*index).or_default();
            usage.size += if by_entries { group.entries() } else { 1 };
            usage.ranks.push(group.eviction_rank());
        }

        let total: usize = by_correlation.values().map(|usage| usage.size).sum();
        let mean = total / by_correlation.len().max(1);
        let mut median_ranks = BTreeMap::new();
        for (index, CorrelationUsage { size, mut ranks }) in by_correlation {
            // A correlation that uses less than half of the mean keeps all of its groups.
            if size >= mean / 2 {
                ranks.sort_unstable();
                median_ranks.insert(index, ranks[(ranks.len() - 1) / 2]);
            }
        }

        let evicted = self.groups.extract_if(.., |(index, ..), group| {
            median_ranks.get(index).is_some_and(|median| group.eviction_rank() <= *median)
        });
        self.losses.groups += evicted.filter(|(_, group)| group.open_until >= now).count() as u64;
        self.entries = self.groups.values().map(CorrelationGroup::entries).sum();
    }
}

impl CorrelationGroup {
    fn entries(&self) -> usize {
        self.timelines.iter().map(|timeline| len(&timeline.window)).sum()
    }

    fn eviction_rank(&self) -> EvictionRank {
        (self.entries() > 1, self.touched)
    }

    /// Returns the first timeline whose window reaches back to `secs`, or else a new one.
    fn timeline(
        &mut self,
        correlation: &CompiledCorrelation,
        secs: i64,
        resets: &mut u64,
    ) -> &mut Timeline {
        let reach = correlation.timespan_secs.max(LATE_SECONDS as u64);
        let fits = |timeline: &Timeline| timeline.latest <= secs.saturating_add_unsigned(reach);
        let index = self.timelines.iter().position(fits).unwrap_or_else(|| {
            if self.timelines.len() == TIMELINES {
                self.timelines.pop();
                *resets += 1;
            }
            let window = WindowState::new_for(correlation.correlation_type);
            self.timelines.reserve_exact(1);
            self.timelines.push(Timeline { window, latest: secs, alerted: None });
            self.timelines.len() - 1
        });

        let timeline = &mut self.timelines[index];
        timeline.latest = timeline.latest.max(secs);
        timeline
    }
}

impl Timeline {
    /// Adds an event to the window. Returns the aggregated value if the correlation fires.
    fn step(
        &mut self,
        correlation: &CompiledCorrelation,
        key: &str,
        event: &impl Event,
        secs: i64,
        dropped: &mut u64,
    ) -> Option<f64> {
        let span = correlation.timespan_secs;
        let mode = correlation.window_mode;
        let open = apply_window_open(&mut self.window, secs, span, mode, correlation.gap_secs);
        if open == WindowDecision::Discard {
            return None;
        }

        push(&mut self.window, correlation, key, event, secs);
        let limit = group_entry_limit(correlation);
        let truncated = truncate_window(&mut self.window, limit);
        if needs_oldest_entries(correlation, limit) {
            *dropped += truncated;
        }

        let value = check(&self.window, correlation)?;
        let suppression = correlation.suppress_secs.zip(self.alerted);
        if suppression.is_some_and(|(suppress, last)| secs - last < suppress as i64) {
            return None;
        }

        self.alerted = Some(secs);
        if correlation.action == Some(CorrelationAction::Reset) {
            self.window.clear();
        }
        Some(value)
    }
}

/// Adds what the correlation's type aggregates of an event to its window.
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
            // Each value counts once, and a sliding window needs only its latest occurrence.
            if let WindowState::ValueCount { entries } = window
                && correlation.window_mode == WindowMode::Sliding
            {
                entries.retain(|(_, seen)| *seen != value);
            }
            window.push_value_count(secs, value);
        }
        _ => {
            let number = fields.first().and_then(|field| event.get_field(field)?.as_f64());
            if let Some(number) = number {
                window.push_numeric(secs, number);
            }
        }
    }
}

/// Joins the values of `fields` into one string. Returns `None` if any is missing.
fn distinct_value(event: &impl Event, fields: &[String]) -> Option<String> {
    let mut joined = String::new();
    for (i, field) in fields.iter().enumerate() {
        if i > 0 {
            // The ASCII unit separator keeps `ab`, `c` apart from `a`, `bc`.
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

/// Returns the aggregated value if the window satisfies the correlation's condition.
fn check(window: &WindowState, correlation: &CompiledCorrelation) -> Option<f64> {
    let CompiledCorrelation { condition, correlation_type, rule_refs, extended_expr, .. } =
        correlation;
    if let WindowState::ValueCount { entries } = window
        && correlation.window_mode == WindowMode::Sliding
    {
        // `push` keeps these values distinct. rsigma would hash all of them for every event.
        let count = entries.len() as f64;
        return condition.check(count).then_some(count);
    }

    if let (WindowState::Temporal { rule_hits }, CorrelationType::TemporalOrdered) =
        (window, correlation_type)
    {
        // Rule out a wrong order first, because rsigma would backtrack over all hits to find that.
        // Greedily taking the earliest hit that is late enough is always correct and needs one
        // pass.
        let mut from = i64::MIN;
        for reference in rule_refs {
            from = *rule_hits.get(reference)?.iter().find(|&&secs| secs >= from)?;
        }
    }

    window.check_condition(condition, *correlation_type, rule_refs, extended_expr.as_ref())
}

fn len(window: &WindowState) -> usize {
    match window {
        WindowState::EventCount { timestamps } => timestamps.len(),
        WindowState::ValueCount { entries } => entries.len(),
        WindowState::Temporal { rule_hits } => rule_hits.values().map(VecDeque::len).sum(),
        WindowState::NumericAgg { entries } => entries.len(),
    }
}

/// Drops the oldest entries beyond `limit` and returns their number.
fn truncate_window(window: &mut WindowState, limit: usize) -> u64 {
    fn truncate<T>(entries: &mut VecDeque<T>, limit: usize) -> u64 {
        let over = entries.len().saturating_sub(limit);
        entries.drain(..over);
        over as u64
    }

    match window {
        WindowState::EventCount { timestamps } => truncate(timestamps, limit),
        WindowState::ValueCount { entries } => truncate(entries, limit),
        WindowState::Temporal { rule_hits } => {
            rule_hits.values_mut().map(|hits| truncate(hits, limit)).sum()
        }
        WindowState::NumericAgg { entries } => truncate(entries, limit),
    }
}
