//! The part of a scan that computes `stats`, `sort`, `head` and hints.
//!
//! The encodings of [`Goal`] and [`Collector`](crate::Collector) are fixed, so these types travel
//! beside them.

use super::Goal;
use super::ranking::{RankedEvents, Ranking};
use crate::hints::FieldCensus;
use crate::row::StoredRow;
use crate::stats::{Function, Groups, Position, Stats};
use crate::value::TIME;
use domain::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The aggregation or the order that a scan computes.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct GoalExtension {
    pub(crate) stats: Option<Stats>,
    pub(crate) ranking: Option<Ranking>,
    /// Unused. It keeps the encoding that the previous release decodes.
    reserved: bool,
}

impl GoalExtension {
    /// Returns whether each match must be passed to [`CollectorExtension::add`].
    pub const fn needs_matches(&self) -> bool {
        self.stats.is_some() || self.ranking.is_some()
    }

    /// Returns whether the result depends on the time or the offset of each match.
    pub fn needs_positions(&self) -> bool {
        let mut aggregates = self.stats.iter().flat_map(|stats| &stats.aggregates);
        self.ranking.is_some()
            || self.fields().any(|field| field == TIME)
            || aggregates.any(|aggregate| {
                matches!(
                    aggregate.function,
                    Function::Earliest | Function::Latest | Function::Timeline { .. }
                )
            })
    }

    /// Returns the fields that are read from each match.
    pub fn fields(&self) -> impl Iterator<Item = &String> {
        let grouped = self.stats.iter().flat_map(|stats| &stats.by);
        let aggregates = self.stats.iter().flat_map(|stats| &stats.aggregates);
        let order = self.ranking.iter().flat_map(|ranking| &ranking.order);
        grouped
            .chain(aggregates.filter_map(|aggregate| aggregate.field.as_ref()))
            .chain(order.map(|(field, _)| field))
    }
}

/// A matching event, whose fields are read on demand.
pub struct Match<'a> {
    pub time: Timestamp,
    /// The [`source_key`](crate::source_key) of its log.
    pub source: u64,
    pub offset: u64,
    /// The number of matches with the same fields for which it stands. It must be 1 if the goal
    /// [needs positions](GoalExtension::needs_positions).
    pub count: u64,
    pub read: &'a dyn Fn(&str) -> Value,
}

/// The partial results of a [`GoalExtension`].
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct CollectorExtension {
    pub census: FieldCensus,
    pub(crate) groups: Groups,
    pub(crate) ranked: RankedEvents,
}

impl CollectorExtension {
    /// Adds a match. `row` is called only if the event may be in the result.
    pub fn add<E>(
        &mut self,
        goal: &Goal,
        event: &Match<'_>,
        row: impl FnOnce() -> Result<StoredRow, E>,
    ) -> Result<(), E> {
        if let Some(stats) = &goal.extension.stats {
            let position = Position { time: event.time, offset: event.offset };
            self.groups.add(stats, position, event.count, event.read);
        }

        if let Some(ranking) = &goal.extension.ranking {
            // An event's place in the order consists of its sort keys and, for ties, its rank.
            let rank = goal.rank(event.time, event.source, event.offset);
            let place = ranking.place(rank, event.read);
            if self.ranked.wants(&place) {
                self.ranked.add(ranking, place, row()?);
            }
        }
        Ok(())
    }

    pub(crate) fn merge(&mut self, goal: &GoalExtension, other: Self) {
        self.census.merge(other.census);
        self.groups.merge(other.groups);
        if let Some(ranking) = &goal.ranking {
            self.ranked.merge(ranking, other.ranked);
        }
    }
}
