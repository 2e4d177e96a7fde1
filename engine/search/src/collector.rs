//! Accumulates the matches of a search in bounded memory.
//!
//! A [`Goal`] lists the outputs: a page of events, counts per group, and a timeline of counts per
//! interval. Each thread on each node fills a [`Collector`] of its own, and these are then merged.
//!
//! The `extension` fields serve the commands `stats`, `sort` and `head`. They are sent separately,
//! because the encoding of the other fields is fixed.

pub(crate) mod extension;
pub(crate) mod ranking;

use crate::coverage::source_key;
use crate::message_size::{MAX_EVENT_BYTES, group_weight};
use crate::row::{StoredRow, is_undated};
use crate::time::TimeRange;
use crate::value::{column_value, field_value, for_each_key};
use domain::Timestamp;
use extension::{CollectorExtension, GoalExtension, Match};
use rules::EventView;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::hash::{DefaultHasher, Hash, Hasher};

/// The size of the groups that one thread counts: about 90,000 paths or 330,000 addresses, which
/// take up to 50 MB of memory.
const MAX_GROUP_BYTES: usize = 8 << 20;

/// The most intervals in a timeline.
const MAX_INTERVALS: usize = 20_000;

/// The intervals of an adaptive timeline in seconds, each a multiple of the one before.
const INTERVALS: [i64; 12] = {
    const DAY: i64 = 86_400;
    [1, 10, 60, 300, 900, 3_600, DAY / 8, DAY / 2, DAY, 7 * DAY, 28 * DAY, 364 * DAY]
};
/// The number of intervals beyond which an adaptive timeline changes to the next longer interval.
const ADAPTIVE_LENGTH: i64 = 100;

/// The position of an event in the results, smallest first. If the newest events come first, `time`
/// and `offset` are inverted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Rank {
    /// The event's time, in microseconds.
    pub time: i64,
    /// The [`source_key`] of the event's log.
    pub source: u64,
    /// The event's position in that log.
    pub offset: u64,
}

/// The range and the kind of results that a search collects.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Goal {
    pub range: TimeRange,
    pub site: Option<String>,
    /// The number of events to return.
    pub limit: usize,
    pub is_oldest_first: bool,
    /// The last event of the previous page.
    pub after: Option<Rank>,
    /// Whether all matches are counted. Otherwise the search reads only what the page needs.
    pub is_counting: bool,
    /// The fields of each grouping. Matches are counted per *group*: a combination of their values.
    pub groupings: Vec<Vec<String>>,
    /// Whether the smallest groups matter most.
    pub is_rare: bool,
    /// The timeline's interval in seconds. `Some(None)` adapts it to the matches, and `None` means
    /// no timeline.
    pub timeline: Option<Option<i64>>,
    #[serde(skip)]
    pub extension: GoalExtension,
}

impl Goal {
    /// Returns the goal of the oldest `limit` matches, without any counts.
    pub fn page(range: TimeRange, limit: usize) -> Self {
        Self {
            range,
            site: None,
            limit,
            is_oldest_first: true,
            after: None,
            is_counting: false,
            groupings: Vec::new(),
            is_rare: false,
            timeline: None,
            extension: GoalExtension::default(),
        }
    }

    pub const fn rank(&self, time: Timestamp, source: u64, offset: u64) -> Rank {
        let time = time.micros();
        // Inverting the bits reverses the order and, unlike negation, cannot overflow.
        if self.is_oldest_first {
            Rank { time, source, offset }
        } else {
            Rank { time: !time, source, offset: !offset }
        }
    }

    /// Returns the first and the last value that the times of `range` have in a [`Rank`].
    pub fn rank_span(&self, range: TimeRange) -> (i64, i64) {
        let from = self.rank(range.from, 0, 0).time;
        let to = self.rank(range.to, 0, 0).time;
        (from.min(to), from.max(to))
    }
}

/// The matches of a part of a search.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Collector {
    pub matched: u64,
    /// The number of records in the time range that were examined.
    pub searched: u64,
    pub events: BTreeMap<Rank, StoredRow>,
    event_bytes: usize,
    /// The first event that did not fit. `events` has all matches before it.
    pub cutoff: Option<Rank>,
    /// The counts by the index in `Goal::groupings`, and then by the values of its fields.
    groups: BTreeMap<usize, BTreeMap<GroupKey, u64>>,
    group_bytes: usize,
    /// The counts by the start of the interval, in seconds.
    pub(crate) timeline: BTreeMap<i64, u64>,
    /// The index in [`INTERVALS`] of an adaptive timeline.
    coarseness: usize,
    /// Whether a limit left groups or intervals out.
    pub(crate) is_truncated: bool,
    #[serde(skip)]
    pub extension: CollectorExtension,
}

/// The values of a group, and the number of its matches.
type CountedGroup = (Vec<String>, u64);

/// The values of a group, ordered by their hash. Comparing the values themselves is slow, because
/// paths and commands share long prefixes. Only the values are sent to other nodes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(from = "Vec<String>", into = "Vec<String>")]
struct GroupKey {
    hash: u64,
    values: Vec<String>,
}

impl From<Vec<String>> for GroupKey {
    fn from(values: Vec<String>) -> Self {
        let mut hasher = DefaultHasher::new();
        values.hash(&mut hasher);
        Self { hash: hasher.finish(), values }
    }
}

impl From<GroupKey> for Vec<String> {
    fn from(key: GroupKey) -> Self {
        key.values
    }
}

impl Collector {
    /// Returns whether an event of this rank belongs on the page.
    pub fn wants(&self, goal: &Goal, rank: Rank) -> bool {
        goal.limit > 0 && Some(rank) > goal.after && self.cutoff.is_none_or(|end| rank < end)
    }

    /// Returns whether any event of this time range may belong on the page.
    pub fn wants_range(&self, goal: &Goal, range: TimeRange) -> bool {
        let (first, last) = goal.rank_span(range);
        goal.limit > 0
            && goal.after.is_none_or(|after| last >= after.time)
            && self.cutoff.is_none_or(|cutoff| first <= cutoff.time)
    }

    pub fn add_event(&mut self, goal: &Goal, rank: Rank, row: StoredRow) {
        if !self.wants(goal, rank) {
            return;
        }

        self.event_bytes += row.weight();
        if let Some(replaced) = self.events.insert(rank, row) {
            self.event_bytes -= replaced.weight();
        }

        // One event always stays, however large, so that paging makes progress.
        while self.events.len() > goal.limit
            || (self.event_bytes > MAX_EVENT_BYTES && self.events.len() > 1)
        {
            self.drop_last();
        }
    }

    fn drop_last(&mut self) {
        if let Some((rank, row)) = self.events.pop_last() {
            self.event_bytes -= row.weight();
            self.cutoff = Some(self.cutoff.map_or(rank, |end| end.min(rank)));
        }
    }

    pub fn add_group(&mut self, grouping: usize, values: Vec<String>, count: u64) {
        self.add_keyed_group(grouping, values.into(), count);
    }

    /// Counts matches with these `cells`, under each element of those that are lists.
    pub fn add_cells(&mut self, grouping: usize, cells: &[Value], count: u64) {
        let is_complete = for_each_key(cells, |key| self.add_group(grouping, key, count));
        self.is_truncated |= !is_complete;
    }

    fn add_keyed_group(&mut self, grouping: usize, key: GroupKey, count: u64) {
        let groups = self.groups.entry(grouping).or_default();
        if let Some(known) = groups.get_mut(&key) {
            *known += count;
        } else if self.group_bytes < MAX_GROUP_BYTES {
            self.group_bytes += group_weight(&key.values);
            groups.insert(key, count);
        } else {
            self.is_truncated = true;
        }
    }

    /// Returns the current interval of the timeline, in seconds.
    pub fn interval(&self, goal: &Goal) -> i64 {
        goal.timeline.flatten().unwrap_or(INTERVALS[self.coarseness.min(INTERVALS.len() - 1)])
    }

    /// Counts matches in the interval that contains the time `secs`.
    pub fn add_interval(&mut self, goal: &Goal, secs: i64, count: u64) {
        let interval = self.interval(goal);
        let start = secs.div_euclid(interval) * interval;
        if self.timeline.len() < MAX_INTERVALS || self.timeline.contains_key(&start) {
            *self.timeline.entry(start).or_default() += count;
        } else {
            self.is_truncated = true;
        }

        let ends = self.timeline.keys().next().zip(self.timeline.keys().next_back());
        if ends.is_some_and(|(first, last)| (last - first) / interval >= ADAPTIVE_LENGTH) {
            self.coarsen(goal, self.coarseness + 1);
        }
    }

    /// Recounts an adaptive timeline in the interval at this index, if that is a longer one.
    fn coarsen(&mut self, goal: &Goal, coarseness: usize) {
        let is_adaptive = goal.timeline == Some(None);
        let is_coarser = (self.coarseness + 1..INTERVALS.len()).contains(&coarseness);
        if !is_adaptive || !is_coarser {
            return;
        }

        self.coarseness = coarseness;
        for (start, count) in std::mem::take(&mut self.timeline) {
            self.add_interval(goal, start, count);
        }
    }

    /// Adds a matching event that was parsed from a file. `row` is called only if it is needed.
    pub fn add_match(
        &mut self,
        goal: &Goal,
        view: &EventView<'_>,
        source: &str,
        row: impl Fn() -> StoredRow,
    ) {
        let event = view.event();
        self.matched += 1;
        for (index, fields) in goal.groupings.iter().enumerate() {
            let cells = Vec::from_iter(fields.iter().map(|name| field_value(view, name)));
            self.add_cells(index, &cells, 1);
        }
        if goal.timeline.is_some() && !is_undated(event) {
            self.add_interval(goal, event.time.secs(), 1);
        }

        // A file belongs to no site, so that part of the key is empty.
        let source = source_key(b"", source.as_bytes());
        let offset = event.position.offset;
        if self.wants_range(goal, TimeRange::at(event.time)) {
            self.add_event(goal, goal.rank(event.time, source, offset), row());
        }

        // The census notes which of the query's fields exist, for hints about misspelled names.
        let fields = goal.groupings.iter().flatten().chain(goal.extension.fields());
        self.extension.census.observe(view, fields);
        let read = |field: &str| column_value(view, field);
        let found = Match { time: event.time, source, offset, count: 1, read: &read };
        let Ok(()) = self.extension.add(goal, &found, || Ok::<_, Infallible>(row()));
    }

    pub fn merge(&mut self, goal: &Goal, other: Self) {
        self.matched += other.matched;
        self.searched += other.searched;
        self.is_truncated |= other.is_truncated;
        self.extension.merge(&goal.extension, other.extension);

        // `other` has dropped matches from its cutoff on. Keeping later events would leave a gap.
        if let Some(end) = other.cutoff {
            while self.events.last_key_value().is_some_and(|(rank, _)| *rank >= end) {
                self.drop_last();
            }
            self.cutoff = Some(self.cutoff.map_or(end, |own| own.min(end)));
        }
        for (rank, row) in other.events {
            self.add_event(goal, rank, row);
        }

        self.coarsen(goal, other.coarseness);
        for (start, count) in other.timeline {
            self.add_interval(goal, start, count);
        }

        for (grouping, groups) in other.groups {
            for (key, count) in groups {
                self.add_keyed_group(grouping, key, count);
            }
        }
    }

    /// Removes the groups of a grouping, and returns up to `limit`, the most relevant first.
    pub(crate) fn take_groups(
        &mut self,
        goal: &Goal,
        grouping: usize,
        limit: Option<usize>,
    ) -> Vec<CountedGroup> {
        let by_relevance = |(values, count): &CountedGroup,
                            (others, other_count): &CountedGroup| {
            let by_count =
                if goal.is_rare { count.cmp(other_count) } else { other_count.cmp(count) };
            by_count.then_with(|| values.cmp(others))
        };

        let counts = self.groups.remove(&grouping).unwrap_or_default();
        let mut groups = Vec::from_iter(counts.into_iter().map(|(key, count)| (key.values, count)));
        if let Some(limit) = limit.filter(|limit| *limit < groups.len()) {
            groups.select_nth_unstable_by(limit, by_relevance);
            groups.truncate(limit);
        }
        groups.sort_unstable_by(by_relevance);
        groups
    }
}
