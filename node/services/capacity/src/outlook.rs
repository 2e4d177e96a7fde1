//! Decides what follows from the forecast of one of the cluster's totals.
//!
//! Only a forecast that beats the seasonal naive one, which repeats the past, is acted on.

use domain::{Severity, Timestamp};
use forecast::skill::Skill;
use forecast::windows::{self, CriticalWindow, WindowRule};
use forecast::{Forecast, Measure, Outlook};
use formatting::{number, time};
use notify::alerts::{Alert, AlertKind, WebhookEvent};
use serde_json::json;

/// The least probability of a window that is acted on. The console also lists the others.
const MIN_PROBABILITY: f64 = 0.5;

/// Windows are announced a day ahead, which is the horizon that [`Skill`] measures.
const NOTICE_SECS: f64 = 86_400.0;

/// A forecast with its accuracy.
pub struct Prospect {
    pub measure: Measure,
    pub skill: Option<Skill>,
    trusted: Option<TrustedForecast>,
}

/// A forecast that beats the seasonal naive one, and its likely windows.
struct TrustedForecast {
    forecast: Forecast,
    windows: Vec<CriticalWindow>,
}

pub const fn series_name(measure: Measure) -> &'static str {
    match measure {
        Measure::Events(_) => "events",
        Measure::Attacks(_) => "attacks",
        Measure::Findings(_) => "findings",
    }
}

impl Prospect {
    /// Measures the outlook's accuracy, which fits several models.
    pub fn new(outlook: &Outlook) -> Self {
        let skill = Skill::measure(&outlook.series);
        let is_trusted = skill.is_some_and(|skill| skill.beats_naive());
        let trusted = outlook.forecast.as_ref().ok().filter(|_| is_trusted).map(|forecast| {
            let mut windows = windows::critical(forecast, &outlook.series, &WindowRule::default());
            windows.retain(|window| window.probability >= MIN_PROBABILITY);
            TrustedForecast { forecast: forecast.clone(), windows }
        });
        Self { measure: outlook.subject.measure, skill, trusted }
    }

    pub const fn is_trusted(&self) -> bool {
        self.trusted.is_some()
    }

    /// Returns the day-ahead error relative to that of the seasonal naive forecast, if it is known.
    pub fn error_ratio(&self) -> Option<f64> {
        let skill = self.skill?;
        let ratio = skill.error / skill.naive_error;
        ratio.is_finite().then_some(ratio)
    }

    /// Returns the windows that are in progress or begin within `secs`.
    pub fn windows(&self, now: Timestamp, secs: f64) -> impl Iterator<Item = &CriticalWindow> {
        self.trusted
            .iter()
            .flat_map(|trusted| &trusted.windows)
            .filter(move |window| window.end > now && window.start.since(now) <= secs)
    }

    pub fn next_window(&self, now: Timestamp) -> Option<&CriticalWindow> {
        self.windows(now, NOTICE_SECS).next()
    }

    /// Returns the highest upper bound, per second, of the hours from `now` until `secs` later.
    pub fn peak_rate(&self, now: Timestamp, secs: f64) -> Option<f64> {
        let forecast = &self.trusted.as_ref()?.forecast;
        let first = forecast.step_of(now)?;
        let last = forecast.step_of(now.plus_secs(secs))?;
        // The first band is the 80% prediction interval by default.
        let high = forecast.bands.first()?.high.get(first..=last)?;
        Some(high.iter().copied().fold(0.0, f64::max) / f64::from(forecast.step_secs))
    }

    /// Returns an alert for each day on which an announced window ends. Each forecast moves the
    /// windows a little, so their own times cannot identify them.
    pub fn alerts(&self, now: Timestamp) -> Vec<Alert> {
        let mut alerts: Vec<Alert> =
            self.windows(now, NOTICE_SECS).map(|window| self.alert(window)).collect();
        alerts.dedup_by(|later, first| later.name == first.name);
        alerts
    }

    fn alert(&self, window: &CriticalWindow) -> Alert {
        let series = series_name(self.measure);
        let day = window.end.hour().div_euclid(24);
        let start = time(window.start);
        let end = time(window.end);
        let advice = match self.measure {
            Measure::Events(_) => "check that the cluster has the capacity",
            _ => "check that enough analysts are on duty",
        };
        let data = json!({
            "series": series, "start": start, "end": end, "probability": window.probability,
            "expected": window.expected.round(), "upper": window.upper.round(),
        });
        let expected = number(window.expected as u64);
        let upper = number(window.upper as u64);

        Alert {
            kind: AlertKind::CriticalWindow,
            name: format!("{series}/{day}"),
            severity: Severity::Medium,
            since: Timestamp::from_micros(day * 86_400_000_000),
            began: window.start,
            ended: None,
            title: format!("Unusually many {series} are forecast from {start} to {end}"),
            advice: advice.into(),
            facts: vec![
                ("Probability", format!("{:.0}%", window.probability * 100.0)),
                ("Expected", format!("{expected}, up to {upper}")),
                ("Recommended action", advice.into()),
            ],
            event: WebhookEvent { kind: "forecast.critical".into(), data },
            incident: None,
        }
    }
}
