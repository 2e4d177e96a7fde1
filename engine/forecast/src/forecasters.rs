//! Runs one forecaster per subject of a history, advancing hourly.

use crate::forecast::Forecast;
use crate::forecaster::{Effect, Forecaster, Judged};
use crate::history::{History, Subject};
use crate::model::{self, Settings};
use crate::series::Series;
use crate::shift::{self, Shift};
use crate::strength::Strength;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The forecast of a subject.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Outlook {
    pub subject: Subject,
    /// Hourly observations of the last four weeks.
    pub series: Series,
    /// The adapted forecast, or the reason that none is available.
    pub forecast: Result<Forecast, String>,
    /// Earlier forecasts, oldest first.
    pub said: Vec<Forecast>,
    /// Accuracy per lead day.
    pub judged: Vec<Judged>,
    /// Strength of the trend and the seasons.
    pub strength: Option<Strength>,
    /// Level shifts in the observed series.
    pub shifts: Vec<Shift>,
}

/// Hours of history included in an outlook. Typical values are computed from four weeks.
const TOLD: usize = 4 * 168;

/// A subject's forecaster and its latest series.
#[derive(Clone, Debug)]
struct One {
    forecaster: Forecaster,
    series: Series,
    /// The reason that no forecast is available.
    error: Option<model::Error>,
}

/// The forecasters of all subjects.
#[derive(Clone, Debug, Default)]
pub struct Forecasters {
    settings: Settings,
    all: BTreeMap<Subject, One>,
    /// Restored forecasters that have not been stepped yet.
    kept: BTreeMap<Subject, Forecaster>,
    end: Option<i64>,
}

/// Persistent forecaster state. Excludes everything that can be recomputed from the history.
pub type Kept = Vec<(Subject, Forecaster)>;

impl Forecasters {
    /// Creates the forecasters, resuming from a snapshot (which may be empty).
    pub fn new(settings: Settings, kept: Kept) -> Self {
        Self { settings, kept: kept.into_iter().collect(), ..Self::default() }
    }

    /// Processes the history before hour `end` and drops subjects that are absent from it. Does
    /// nothing if `end` is not later than in the previous call.
    pub fn step(&mut self, history: &History, end: i64, effects: &mut Vec<(Subject, Effect)>) {
        if self.end.is_some_and(|known| end <= known) {
            return;
        }
        self.end = Some(end);
        let subjects = history.subjects(end);
        self.all.retain(|subject, _| subjects.contains(subject));
        for subject in subjects {
            let Some(series) = history.series(&subject, end) else { continue };
            let known = self.all.remove(&subject).map(|one| one.forecaster);
            let known = known.or_else(|| self.kept.remove(&subject));
            let fresh = || Forecaster::new(self.settings.clone());
            // Invalid levels are reported when the caller that configured them first fits a model.
            let Ok(mut forecaster) = known.map_or_else(fresh, Ok) else { continue };
            let mut own = Vec::new();
            let error = forecaster.step(&series, &mut own).err();
            effects.extend(own.into_iter().map(|effect| (subject.clone(), effect)));
            self.all.insert(subject, One { forecaster, series, error });
        }
        self.kept.clear();
    }

    /// Returns the exclusive end of the hours processed so far.
    pub const fn end(&self) -> Option<i64> {
        self.end
    }

    /// Returns the state to persist.
    pub fn keep(&self) -> Kept {
        self.all.iter().map(|(s, one)| (s.clone(), one.forecaster.clone())).collect()
    }

    /// Iterates over the subjects with their forecasters and latest errors.
    pub fn each(&self) -> impl Iterator<Item = (&Subject, &Forecaster, Option<&model::Error>)> {
        self.all.iter().map(|(s, one)| (s, &one.forecaster, one.error.as_ref()))
    }

    /// Returns the outlooks of up to `limit` subjects that match `filter`.
    pub fn outlooks(&self, wanted: impl Fn(&Subject) -> bool, most: usize) -> Vec<Outlook> {
        let all = self.all.iter().filter(|(subject, _)| wanted(subject)).take(most);
        all.map(|(subject, one)| one.outlook(subject.clone())).collect()
    }
}

impl One {
    fn outlook(&self, subject: Subject) -> Outlook {
        let forecast = match (&self.error, self.forecaster.forecast(&self.series)) {
            (Some(error), _) => Err(error.to_string()),
            (None, Err(error)) => Err(error.to_string()),
            (None, Ok(Some(forecast))) => Ok(forecast),
            (None, Ok(None)) => Err("nothing is fitted yet".into()),
        };
        Outlook {
            subject,
            series: self.series.since(self.series.len().saturating_sub(TOLD)),
            forecast,
            said: self.forecaster.said().map(|said| said.clone().shown()).collect(),
            judged: self.forecaster.judged(),
            strength: self.forecaster.model().map(|model| model.strength()),
            shifts: shift::all(&self.series),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::Measure;
    use threat::{Counted, EventClass, HourCounts};

    const START: i64 = 400_000;

    /// Builds a history with a daily pattern.
    fn history(hours: i64) -> History {
        let mut history = History::default();
        for hour in START..START + hours {
            let mut counts =
                HourCounts { hour, node: 1, region: "eu".into(), ..HourCounts::default() };
            let day = hour.rem_euclid(24) as u64;
            counts.add("log", Counted::Events(EventClass::Flow), 40 + 20 * (day / 6) + day % 3);
            history.add(&counts);
        }
        history
    }

    #[test]
    fn they_go_on_from_what_was_kept_and_say_the_same() {
        let history = history(24 * 20);
        let from = START + 24 * 14;
        let mut effects = Vec::new();
        let mut whole = Forecasters::default();
        let mut kept = Kept::new();
        for end in from..from + 60 {
            whole.step(&history, end, &mut effects);
            if end == from + 30 {
                kept =
                    serde_json::from_str(&serde_json::to_string(&whole.keep()).unwrap()).unwrap();
            }
        }
        assert!(effects.iter().any(|(_, effect)| matches!(effect, Effect::Fitted(_))));
        let mut again = Forecasters::new(Settings::default(), kept);
        for end in from + 31..from + 60 {
            again.step(&history, end, &mut Vec::new());
        }
        let all = |f: &Forecasters| {
            let told = f.outlooks(|_| true, 100).into_iter();
            told.map(|o| (o.subject, o.judged, o.said)).collect::<Vec<_>>()
        };
        assert_eq!(all(&whole).len(), 5);
        assert_eq!(all(&whole), all(&again));
    }

    #[test]
    fn too_little_is_told_as_such() {
        let mut all = Forecasters::default();
        all.step(&history(30), START + 30, &mut Vec::new());
        let told = all.outlooks(|s| *s == Subject::all(Measure::Events(None)), 1).remove(0);
        assert!(told.forecast.unwrap_err().contains("30 steps are too few"));
        assert_eq!(told.series.len(), 30);
        // The outlooks of many subjects must fit into one frame between nodes.
        let mut all = Forecasters::default();
        for end in START + 24 * 60..START + 24 * 60 + 240 {
            all.step(&history(24 * 70), end, &mut Vec::new());
        }
        let told = all.outlooks(|s| *s == Subject::all(Measure::Events(None)), 1).remove(0);
        assert_eq!((told.series.len(), told.said.len()), (TOLD, 10));
        let bytes = threat::codec::encode(1, &told).unwrap().len();
        assert!(bytes < 70_000, "{bytes} bytes");
    }
}
