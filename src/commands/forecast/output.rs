//! Prints forecasts to the terminal.

use anyhow::Result;
use report::forecasting::capacity::{DailyCapacity, DemandEstimate};
use report::forecasting::{SeriesForecast, format_compact, notes};
use std::io::Write;
use text::{time, visible};

/// Maximum critical windows printed. The HTML report has all of them.
const MAX_WINDOWS: usize = 20;

/// Maximum width of the name column. Longer names overflow it.
const MAX_NAME_WIDTH: usize = 48;

/// Maximum series printed.
const MAX_SERIES: usize = 40;

/// Prints a table of the forecasts and their critical windows.
pub fn print_forecasts(results: &[SeriesForecast], series_count: usize) -> Result<()> {
    let mut out = std::io::stdout().lock();
    let names = results
        .iter()
        .take(MAX_SERIES)
        .map(|result| visible(&result.window.name()).chars().count());
    let width = names.max().unwrap_or_default().clamp(8, MAX_NAME_WIDTH);
    writeln!(
        out,
        "{:<width$} {:>10} {:>10} {:<20} made of",
        "series", "in all", "peak up to", "at"
    )?;
    for result in results.iter().take(MAX_SERIES) {
        let forecast = &result.forecast;
        let total = forecast.sum(0..forecast.mean.len(), 0.0).expected;
        let first = forecast.bands.first();
        let high = first.map_or(&forecast.mean, |band| &band.high);
        let peak = (0..high.len()).max_by(|a, b| high[*a].total_cmp(&high[*b])).unwrap_or_default();
        let methods: Vec<String> = forecast
            .methods
            .iter()
            .map(|m| format!("{} {:.0}%", m.kind.name(), m.weight * 100.0))
            .collect();
        let name = visible(&result.window.name());
        let at = result.window.format_time(result.series.grid(), forecast.time(peak));
        writeln!(
            out,
            "{name:<width$} {:>10} {:>10} {:<20} {}",
            format_compact(total),
            format_compact(high.get(peak).copied().unwrap_or_default()),
            at,
            methods.join(", ")
        )?;
        for note in notes(result) {
            writeln!(out, "  {note}")?;
        }
    }
    if series_count > results.len().min(MAX_SERIES) {
        writeln!(
            out,
            "... {} more; --output has all",
            series_count - results.len().min(MAX_SERIES)
        )?;
    }
    let windows =
        results.iter().flat_map(|result| result.critical.iter().map(move |w| (result, w)));
    let windows: Vec<_> = windows.collect();
    if windows.is_empty() {
        return Ok(writeln!(out, "\nno critical windows")?);
    }
    writeln!(
        out,
        "\n{:<width$} {:<20} {:<20} {:>6} {:>9} {:>9}",
        "critical", "from", "to", "chance", "expected", "up to"
    )?;
    for (result, window) in windows.iter().take(MAX_WINDOWS) {
        writeln!(
            out,
            "{:<width$} {:<20} {:<20} {:>5.0}% {:>9} {:>9}",
            visible(&result.window.name()),
            time(window.start),
            time(window.end),
            window.probability * 100.0,
            format_compact(window.expected),
            format_compact(window.upper)
        )?;
    }
    if windows.len() > MAX_WINDOWS {
        writeln!(out, "... {} more; --report has all", windows.len() - MAX_WINDOWS)?;
    }
    Ok(())
}

/// Prints the analyst time and compute needed on each day.
pub fn print_capacity(days: &[DailyCapacity]) -> Result<()> {
    let mut out = std::io::stdout().lock();
    writeln!(out, "\n{:<8} {:>20} {:>20} {:>20}", "needs", "analyst minutes", "cores", "events/s")?;
    let display = |estimate: DemandEstimate| estimate.to_string();
    for day in days {
        writeln!(
            out,
            "day {:<4} {:>20} {:>20} {:>20}",
            day.day,
            display(day.analyst_minutes),
            display(day.scoring_cores),
            display(day.events_per_sec)
        )?;
    }
    Ok(())
}
