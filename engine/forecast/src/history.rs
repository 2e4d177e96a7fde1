//! Hourly counts, summed over nodes and exposed as series by region, source and class.

use crate::limits::{FITTED_SEASONS, MAX_SUBJECTS};
use crate::series::{Grid, Series};
use domain::{CounterKind, EventClass, FindingClass, HourCounts};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::ops::Range;
use utoipa::ToSchema;

/// A counted quantity, for one class or (`None`) for all classes.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, ToSchema,
)]
#[schema(as = ForecastMeasure)]
pub enum Measure {
    /// All events, which is the ingest load.
    Events(Option<EventClass>),
    /// Events with a malicious verdict.
    Attacks(Option<FindingClass>),
    #[serde(rename = "Threats")]
    Findings(Option<FindingClass>),
}

impl Measure {
    /// Returns the measure for all classes, and the one for the counter's own class.
    const fn from_counted(counted: CounterKind) -> (Self, Self) {
        match counted {
            CounterKind::Events(class) => (Self::Events(None), Self::Events(Some(class))),
            CounterKind::Attacks(class) => (Self::Attacks(None), Self::Attacks(Some(class))),
            CounterKind::Findings(class) => (Self::Findings(None), Self::Findings(Some(class))),
        }
    }

    #[must_use]
    pub const fn all_classes(self) -> Self {
        match self {
            Self::Events(_) => Self::Events(None),
            Self::Attacks(_) => Self::Attacks(None),
            Self::Findings(_) => Self::Findings(None),
        }
    }

    /// Returns the stable name of the class, if the measure has one.
    pub const fn class(self) -> Option<&'static str> {
        match self {
            Self::Events(Some(class)) => Some(class.name()),
            Self::Attacks(Some(class)) | Self::Findings(Some(class)) => Some(class.name()),
            Self::Events(None) | Self::Attacks(None) | Self::Findings(None) => None,
        }
    }

    const fn name(self) -> &'static str {
        match self {
            Self::Events(_) => "events",
            Self::Attacks(_) => "attacks",
            Self::Findings(_) => "threats",
        }
    }
}

/// The identity of a series: a measure, optionally restricted to a region or source.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, ToSchema)]
#[schema(as = ForecastSubject)]
pub struct Subject {
    /// `None` means all regions.
    pub region: Option<String>,
    /// `None` means all sources.
    pub source: Option<String>,
    pub measure: Measure,
}

impl Subject {
    /// Returns whether this covers all regions, sources and classes.
    pub const fn is_total(&self) -> bool {
        self.region.is_none() && self.source.is_none() && self.measure.class().is_none()
    }

    pub const fn all(measure: Measure) -> Self {
        Self { region: None, source: None, measure }
    }

    /// Returns the retention priority: totals first, then classes, regions and sources.
    fn rank(&self) -> (bool, bool, bool) {
        (self.source.is_some(), self.region.is_some(), self.measure.class().is_some())
    }
}

impl fmt::Display for Subject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.measure.name())?;
        if let Some(class) = self.measure.class() {
            write!(f, " {class}")?;
        }
        if let Some(region) = &self.region {
            write!(f, " in {region}")?;
        }
        if let Some(source) = &self.source {
            write!(f, " of {source}")?;
        }
        Ok(())
    }
}

/// The counts of all subjects.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// Each subject's counts, by hours since the Unix epoch.
    counts: BTreeMap<Subject, BTreeMap<i64, u64>>,
}

impl History {
    /// Adds one node's counts for one hour. Call this once per node and hour.
    pub fn add(&mut self, counts: &HourCounts) {
        for ((source, counted), count) in &counts.counts {
            let (measure, class_measure) = Measure::from_counted(*counted);
            let mut add = |region: Option<&str>, source: Option<&str>, measure| {
                let subject = Subject {
                    region: region.map(str::to_owned),
                    source: source.map(str::to_owned),
                    measure,
                };
                let hours = self.counts.entry(subject).or_default();
                let sum = hours.entry(counts.hour).or_default();
                *sum = sum.saturating_add(*count);
            };

            let region = Some(counts.region.as_str()).filter(|region| !region.is_empty());
            for measure in [measure, class_measure] {
                add(None, None, measure);
                if region.is_some() {
                    add(region, None, measure);
                }
            }
            // A source has one series for all classes and regions together.
            if !source.is_empty() {
                add(None, Some(source), measure);
            }
        }
    }

    /// Returns the latest hour that has a count.
    pub fn last(&self) -> Option<i64> {
        self.counts.values().filter_map(|hours| hours.keys().next_back()).max().copied()
    }

    pub fn counts(&self, subject: &Subject, hours: Range<i64>) -> impl Iterator<Item = u64> {
        let counts = self.counts.get(subject);
        hours.map(move |hour| counts.and_then(|all| all.get(&hour)).copied().unwrap_or_default())
    }

    /// Returns the first hour with any count in the fitting window before `end`.
    fn first(&self, end: i64) -> Option<i64> {
        let from = end.saturating_sub(fit_window_hours());
        self.counts
            .values()
            .filter_map(|hours| hours.range(from..end).next())
            .map(|(hour, _)| *hour)
            .min()
    }

    /// Returns up to [`MAX_SUBJECTS`] subjects that were active before `end`, preferring broader
    /// and then busier ones.
    pub fn subjects(&self, end: i64) -> BTreeSet<Subject> {
        let from = end.saturating_sub(fit_window_hours());
        let total = |hours: &BTreeMap<i64, u64>| -> u64 {
            hours.range(from..end).fold(0, |sum, (_, count)| sum.saturating_add(*count))
        };
        let mut active: Vec<(&Subject, u64)> =
            self.counts.iter().map(|(subject, hours)| (subject, total(hours))).collect();
        active.retain(|(_, total)| *total > 0);

        active.sort_by_key(|&(subject, total)| (subject.rank(), Reverse(total), subject));
        active.into_iter().take(MAX_SUBJECTS).map(|(subject, _)| subject.clone()).collect()
    }

    /// Returns the series of `subject` in the fitting window before `end`, with 0 for hours without
    /// a count. Returns `None` if there is no data.
    pub fn series(&self, subject: &Subject, end: i64) -> Option<Series> {
        let first = self.first(end)?;
        let hours = self.counts.get(subject)?;
        let count = |hour| hours.get(&hour).copied().unwrap_or_default() as f64;
        let grid = Grid::HOURLY;
        Series::new(grid, grid.time_of(first), (first..end).map(count).collect()).ok()
    }
}

/// Returns the number of recent hours that models are fitted to.
pub const fn fit_window_hours() -> i64 {
    (FITTED_SEASONS * Grid::HOURLY.seasons().long) as i64
}

#[cfg(test)]
mod tests;
