//! Forecasting for tables of time series. Fits a model to each series and reports forecasts,
//! critical windows and backtests.
//!
//! A *series window* is the history up to one origin.

pub mod capacity;
mod notes;
pub mod table;

pub use actors::response::forecaster::{OutlookQuery, SETTLE_DELAY};
pub use notes::notes;
pub use notes::skill_note;

use forecast::backtest::{self, BacktestReport, MethodMetrics, Origins};
use forecast::forecaster::LeadAccuracy;
use forecast::series::RowStats;
use forecast::shift::{self, Shift};
use forecast::strength::Strength;
use forecast::windows::score::WindowScores;
use forecast::windows::{self, WindowRule};
use forecast::{Forecast, ForecastConfig, Grid, Measure, Model, Outlook, RowPolicy, Series};
use formatting::number;
use std::fmt::Write as _;
use table::SeriesWindow;

/// Number of earlier origins, one horizon apart, whose forecasts the HTML page shows.
const PAST_ORIGINS: usize = 3;

/// Parameters for forecasting a table.
#[derive(Clone, Debug)]
pub struct ForecastRequest {
    pub grid: Grid,
    /// The handling of irregular rows, such as gaps and duplicates.
    pub treatment: RowPolicy,
    /// The horizon and the prediction interval levels.
    pub settings: ForecastConfig,
    pub rule: WindowRule,
    /// Whether to also forecast from earlier origins, for the HTML page.
    pub past: bool,
}

/// An error that prevents a forecast.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Table(#[from] table::Error),
    #[error("series {name}: {error}")]
    Model {
        /// The series name, including its origin.
        name: String,
        error: forecast::model::Error,
    },
}

/// An outlook for which the forecaster has produced no forecast.
#[derive(Debug, thiserror::Error)]
#[error("{reason}")]
pub struct NoForecast {
    /// The forecaster's explanation, as nodes send it.
    pub reason: String,
}

/// A series window and its forecast.
#[derive(Clone, Debug)]
pub struct SeriesForecast {
    pub window: SeriesWindow,
    pub series: Series,
    /// Counts of the irregular rows.
    pub treated: RowStats,
    pub forecast: Forecast,
    /// Periods in which the forecast may reach a critical level.
    pub critical: Vec<windows::CriticalWindow>,
    /// Forecasts from earlier origins, oldest first.
    pub past: Vec<Forecast>,
    /// Strength of the trend and seasonality.
    pub strength: Option<Strength>,
    /// Level shifts in the series, in chronological order.
    pub shifts: Vec<Shift>,
    /// Observed accuracy of earlier forecasts, by days ahead. Empty if accuracy is not tracked.
    pub accuracy: Vec<LeadAccuracy>,
}

/// Returns the display name of an outlook's series. Findings are named `threats` in JSON, CSV and
/// HTML IDs, which scripts depend on.
pub fn series_label(outlook: &Outlook) -> String {
    let key = outlook.subject.to_string();
    match outlook.subject.measure {
        Measure::Findings(_) => key.replacen("threats", "findings", 1),
        Measure::Events(_) | Measure::Attacks(_) => key,
    }
}

impl SeriesForecast {
    /// Builds the forecast for an outlook's first `hours`, or returns the reason that it has none.
    pub fn from_outlook(
        outlook: Outlook,
        hours: usize,
        rule: &WindowRule,
    ) -> Result<Self, NoForecast> {
        let label = series_label(&outlook);
        let Outlook { subject, series, forecast, issued: past, accuracy, strength, shifts } =
            outlook;
        let forecast = forecast.map_err(|reason| NoForecast { reason })?.truncated(hours);
        let critical = windows::critical(&forecast, &series, rule);

        let mut window = SeriesWindow::new(subject.to_string());
        window.label = Some(label);
        let treated = RowStats::default();
        Ok(Self { window, series, treated, forecast, critical, past, strength, shifts, accuracy })
    }

    /// Builds an outlook's forecast, if it has one, with the default horizon and critical level.
    pub fn with_defaults(outlook: &Outlook) -> Option<Self> {
        let hours = ForecastConfig::default().horizon;
        Self::from_outlook(outlook.clone(), hours, &WindowRule::default()).ok()
    }

    /// Describes the methods of the forecast, with their weights.
    pub fn methods(&self) -> String {
        let methods = self.forecast.methods.iter();
        let methods =
            methods.map(|method| format!("{} {:.0}%", method.kind.name(), method.weight * 100.0));
        methods.collect::<Vec<_>>().join(", ")
    }
}

/// Forecasts one window. Fails if its rows do not form a series or the model cannot be fitted.
pub fn forecast_window(
    window: SeriesWindow,
    request: &ForecastRequest,
) -> Result<SeriesForecast, Error> {
    let (series, treated) = window.series(request.grid, request.treatment)?;
    let fit = |series: &Series| {
        let model = Model::fit(series, &request.settings)?;
        Ok((model.forecast(series)?, model.strength()))
    };
    let (forecast, strength) =
        fit(&series).map_err(|error| Error::Model { name: window.name(), error })?;
    let critical = windows::critical(&forecast, &series, &request.rule);

    let mut past = Vec::new();
    if request.past {
        for horizons_ago in (1..=PAST_ORIGINS).rev() {
            // Skip origins with too little history to forecast from.
            if let Some(cutoff) = series.len().checked_sub(horizons_ago * request.settings.horizon)
                && let Ok((earlier, _)) = fit(&series.until(cutoff))
            {
                past.push(earlier);
            }
        }
    }

    let shifts = shift::all(&series);
    Ok(SeriesForecast {
        window,
        series,
        treated,
        forecast,
        critical,
        past,
        strength: Some(strength),
        shifts,
        accuracy: Vec::new(),
    })
}

/// Returns the CSV header for the output of [`rows`].
pub fn header(levels: &[f64]) -> String {
    let mut header = String::from("series,origin,t,mean");
    for level in levels {
        let percent = percent(*level);
        let _ = write!(header, ",lo{percent},hi{percent}");
    }
    header + "\n"
}

/// Formats a value with about three significant digits.
pub fn format_compact(value: f64) -> String {
    let size = value.abs();
    if size >= 1e15 || (size > 0.0 && size < 1e-3) {
        return format!("{value:.2e}");
    }

    let digits = if size >= 100.0 || value == value.trunc() { 0 } else { 2 };
    let text = format!("{value:.digits$}");
    match text.parse::<i64>() {
        Ok(whole) if whole >= 1_000 => number(whole.unsigned_abs()),
        _ => text,
    }
}

/// Converts an interval level to a percentage, rounded so that it prints without floating-point
/// noise.
pub fn percent(level: f64) -> f64 {
    (level * 1e6).round() / 1e4
}

/// Returns one CSV row per forecast step.
pub fn rows(result: &SeriesForecast, grid: Grid) -> String {
    let series = formatting::csv_cell(&result.window.series);
    let origin = formatting::csv_cell(&result.window.origin);
    let mut text = String::new();
    for (step, mean) in result.forecast.mean.iter().enumerate() {
        let time = result.window.format_time(grid, result.forecast.time(step));
        let _ = write!(text, "{series},{origin},{time},{mean}");
        for band in &result.forecast.bands {
            let _ = write!(text, ",{},{}", band.low[step], band.high[step]);
        }
        text.push('\n');
    }
    text
}

/// Backtest results for several series, with each metric averaged over the series.
#[derive(Clone, Debug, Default)]
pub struct BacktestSummary {
    /// Number of series evaluated.
    pub series: usize,
    /// Number of forecasts made.
    pub windows: usize,
    /// Names of the series that were too short.
    pub short: Vec<String>,
    reports: Vec<BacktestReport>,
}

impl BacktestSummary {
    /// Backtests `window` and adds the result. A series that is too short is only noted in `short`.
    pub fn add(
        &mut self,
        window: &SeriesWindow,
        request: &ForecastRequest,
        origins: Origins,
        horizons: &[usize],
    ) -> Result<(), Error> {
        let (series, _) = window.series(request.grid, request.treatment)?;
        match backtest::with_rule(&series, &request.settings, origins, horizons, &request.rule) {
            Ok(report) => {
                self.series += 1;
                self.windows += report.windows;
                self.reports.push(report);
            }
            Err(forecast::model::Error::Short { .. }) => self.short.push(window.name()),
            Err(error) => return Err(Error::Model { name: window.name(), error }),
        }
        Ok(())
    }

    /// Returns the accuracy of the critical windows, next to a baseline that repeats the previous
    /// long season, which is a week for hourly data.
    pub fn critical(&self) -> WindowScores {
        let mut all = WindowScores::default();
        for report in &self.reports {
            all.add(&report.critical);
        }
        all
    }

    /// Returns one line per forecasting method, with each metric averaged over the series that have
    /// it.
    pub fn lines(&self) -> Vec<MethodMetrics> {
        let Some(first) = self.reports.first() else { return Vec::new() };
        let mut lines = first.lines.clone();
        for line in &mut lines {
            let per_series: Vec<&MethodMetrics> = self
                .reports
                .iter()
                .filter_map(|report| report.lines.iter().find(|other| other.name == line.name))
                .collect();
            average_into(line, &per_series);
        }
        lines
    }
}

/// Sets each metric of `line` to its mean over the same method's results for all series.
fn average_into(line: &mut MethodMetrics, per_series: &[&MethodMetrics]) {
    for (horizon, measures) in line.measures.iter_mut().enumerate() {
        let samples = || per_series.iter().filter_map(move |line| line.measures.get(horizon));
        measures.mae = mean(samples().map(|sample| sample.mae)).unwrap_or_default();
        measures.mase = mean(samples().filter_map(|sample| sample.mase));
        measures.smape = mean(samples().map(|sample| sample.smape)).unwrap_or_default();

        for (level, interval) in measures.intervals.iter_mut().enumerate() {
            let intervals = || samples().filter_map(move |sample| sample.intervals.get(level));
            interval.coverage = mean(intervals().map(|sample| sample.coverage)).unwrap_or_default();
            interval.msis = mean(intervals().filter_map(|sample| sample.msis));
        }
    }
}

fn mean(values: impl Iterator<Item = f64>) -> Option<f64> {
    let (sum, count) = values.fold((0.0, 0u32), |(sum, count), value| (sum + value, count + 1));
    (count > 0).then(|| sum / f64::from(count))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request() -> ForecastRequest {
        ForecastRequest {
            grid: Grid::HOURLY,
            treatment: RowPolicy::default(),
            settings: ForecastConfig { horizon: 24, levels: vec![0.8, 0.975] },
            rule: WindowRule::default(),
            past: true,
        }
    }

    fn daily(days: usize, burst: Option<usize>) -> Vec<SeriesWindow> {
        let mut text = String::from("series,t,value\n");
        for hour in 0..days * 24 {
            let value = if hour % 24 < 8 { 2 } else { 20 + hour % 5 };
            let value = if burst == Some(hour) { 400 } else { value };
            let _ = writeln!(text, "\"a \"\"b\"\", c\",{hour},{value}");
        }
        table::read(text.as_bytes(), Grid::HOURLY, |_| {}).unwrap()
    }

    #[test]
    fn forecast_includes_bounds_and_past_forecasts() {
        let window = daily(28, None).remove(0);
        let result = forecast_window(window, &request()).unwrap();
        assert_eq!(result.past.len(), PAST_ORIGINS);
        assert_eq!(header(&[0.8, 0.975]), "series,origin,t,mean,lo80,hi80,lo97.5,hi97.5\n");
        let rows = rows(&result, Grid::HOURLY);
        assert_eq!(rows.lines().count(), 24);
        assert!(rows.starts_with("\"a \"\"b\"\", c\",,672,"), "{rows}");
        // The series is low at night.
        assert!(result.forecast.mean[3] < 6.0 && result.forecast.mean[12] > 15.0);
    }

    #[test]
    fn backtest_averages_series_and_lists_short_ones() {
        let mut all = BacktestSummary::default();
        let origins = Origins { count: 3, every: 24 };
        for window in [daily(28, None), daily(1, None)].concat() {
            all.add(&window, &request(), origins, &[12, 24]).unwrap();
        }
        assert_eq!((all.series, all.windows, all.short.len()), (1, 3, 1));
        let lines = all.lines();
        assert_eq!(lines[0].name, "chosen");
        assert!(lines[0].measures[1].mae < 6.0 && lines.len() > 1);
    }
}
