//! Prints forecasts to the terminal.

use anyhow::Result;
use formatting::{time, visible};
use report::forecasting::capacity::DailyCapacity;
use report::forecasting::{SeriesForecast, format_compact, notes};
use std::io::Write;

/// Maximum critical windows printed. The HTML report has all of them.
const MAX_WINDOWS: usize = 20;

/// Maximum width of the name column. Longer names overflow it.
const MAX_NAME_WIDTH: usize = 48;

const MAX_SERIES: usize = 40;

/// Prints a line for each of the first series, and then the critical windows: the periods in which
/// a series may exceed its threshold. `series_count` includes series that `results` omits.
pub fn print_forecasts(results: &[SeriesForecast], series_count: usize) -> Result<()> {
    let mut out = platform::process::stdout();
    let shown = &results[..results.len().min(MAX_SERIES)];
    let names = shown.iter().map(|result| visible(&result.window.name()).chars().count());
    let width = names.max().unwrap_or_default().clamp(8, MAX_NAME_WIDTH);

    writeln!(
        out,
        "{:<width$}  expected total  peak (upper bound)  peak time             methods",
        "series"
    )?;
    for result in shown {
        let forecast = &result.forecast;
        // Only the expected value is used, so the interval's level of 0 is arbitrary.
        let total = forecast.sum(0..forecast.mean.len(), 0.0).expected;
        // The peak is that of the first prediction interval's upper bound, or else of the mean.
        let first = forecast.bands.first();
        let high = first.map_or(&forecast.mean, |band| &band.high);
        let peak = (0..high.len()).max_by(|a, b| high[*a].total_cmp(&high[*b])).unwrap_or_default();

        let name = visible(&result.window.name());
        let at = result.window.format_time(result.series.grid(), forecast.time(peak));
        let total = format_compact(total);
        let peak = format_compact(high.get(peak).copied().unwrap_or_default());
        writeln!(out, "{name:<width$} {total:>15} {peak:>19}  {at:<20}  {}", result.methods())?;
        for note in notes(result) {
            writeln!(out, "  {note}")?;
        }
    }
    if series_count > shown.len() {
        writeln!(out, "... {} more; use --out for all", series_count - shown.len())?;
    }

    print_critical_windows(&mut out, results, width)
}

/// Prints the first critical windows. `width` is that of the column of names.
fn print_critical_windows(
    out: &mut impl Write,
    results: &[SeriesForecast],
    width: usize,
) -> Result<()> {
    let windows = results
        .iter()
        .flat_map(|result| result.critical.iter().map(move |window| (result, window)));
    let windows: Vec<_> = windows.collect();
    if windows.is_empty() {
        return Ok(writeln!(out, "\nno critical windows")?);
    }

    writeln!(
        out,
        "\ncritical windows:\n{:<width$} {:<20} {:<20} {:>6} {:>9} {:>9}",
        "series", "from", "to", "prob.", "expected", "up to"
    )?;
    for (result, window) in windows.iter().take(MAX_WINDOWS) {
        let name = visible(&result.window.name());
        let from = time(window.start);
        let to = time(window.end);
        let expected = format_compact(window.expected);
        let upper = format_compact(window.upper);
        let chance = window.probability * 100.0;
        writeln!(
            out,
            "{name:<width$} {from:<20} {to:<20} {chance:>5.0}% {expected:>9} {upper:>9}"
        )?;
    }
    if windows.len() > MAX_WINDOWS {
        writeln!(out, "... {} more; use --report for all", windows.len() - MAX_WINDOWS)?;
    }
    Ok(())
}

/// Prints the analyst time and compute needed on each day.
pub fn print_capacity(days: &[DailyCapacity]) -> Result<()> {
    let mut out = platform::process::stdout();
    writeln!(
        out,
        "\n{:<8} {:>20} {:>20} {:>20}",
        "capacity", "analyst minutes", "cores", "events/s"
    )?;
    for day in days {
        let minutes = day.analyst_minutes.to_string();
        let cores = day.scoring_cores.to_string();
        let rate = day.events_per_sec.to_string();
        writeln!(out, "day {:<4} {minutes:>20} {cores:>20} {rate:>20}", day.day)?;
    }
    Ok(())
}
