//! `watchfire forecast`: forecasts and backtests time series from a table, or forecasts a cluster's
//! findings.
//!
//! A grid divides time into equal steps. A forecast starts at an origin and covers a horizon, a
//! number of steps. A `SeriesWindow` is the history of one series up to one origin. A backtest
//! forecasts from past origins and compares the results with the real values.

mod findings;
mod output;

use crate::options::IncompleteArgs;
use crate::output_file::{Kind, OutputFile};
use crate::prompt::progress_bar;
use ::forecast::backtest::{MethodMetrics, Origins};
use ::forecast::series::{DuplicatePolicy, GapPolicy, NanPolicy, NegativePolicy};
use ::forecast::windows::score::WindowScores;
use ::forecast::windows::{Threshold, WindowRule};
use ::forecast::{ForecastConfig, Grid, RowPolicy};
use anyhow::{Context, Result, bail};
use clap::ValueEnum;
use formatting::{plural, visible};
use host::{ByteSource, InputLocation};
use indicatif::ProgressBar;
use report::forecasting::table::{self, SeriesWindow};
use report::forecasting::{
    BacktestSummary, ForecastRequest, forecast_window, format_compact, header, percent, rows,
};
use report::forecasts::{MAX_SERIES, page};
use std::io::{BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

const AFTER_HELP: &str = "\
The table needs a header with the columns series, t and value. t is a UTC time or a step number. A
forecast starts after the last row of its series; with an optional origin column, each origin gets
its own forecast. A series needs two days of history, and two weeks to fully validate the forecast.

By default, rows are event counts: missing steps are 0, rows of the same step are summed, and
negative or missing values are errors.

The output has a line for each step: series,origin,t,mean,lo80,hi80,lo95,hi95. A step is critical
when hi80, the upper bound of its 80% interval, exceeds a threshold. The threshold is --above, or by
default 3 (--times) times the median for that hour over the last four weeks. Nearby critical steps
are reported as one window, with the probability that any of them exceeds the threshold. A backtest
also measures how accurate the windows were, compared with simply repeating the previous week.

--findings forecasts three days of events, attacks (flagged events) and new findings from a
cluster's hourly counts: in total and by region, class and source. Any node can respond. With
--state, it uses the counts of `watchfire detect` instead.

Examples:
  watchfire forecast --findings                          forecast findings and capacity
  watchfire forecast --findings --region eu --class brute_force
  watchfire forecast --input hourly.csv --horizon 72
  watchfire forecast --input hourly.csv --horizon 48 --out next.csv --report next.html
  watchfire forecast --backtest hourly.csv --horizon 72 --origins 20";

#[derive(clap::Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Table to forecast: series,[origin],t,value; `-` is standard input
    #[allow(rustdoc::broken_intra_doc_links, reason = "the brackets are part of the help text")]
    #[arg(long, value_name = "CSV", required_unless_present_any = ["backtest", "threats"])]
    input: Option<PathBuf>,
    /// Backtest this table: forecast from past points in time, and compare with simple baselines
    #[arg(long, value_name = "CSV", conflicts_with_all = ["input", "output", "report"])]
    backtest: Option<PathBuf>,
    /// Number of past points to forecast from, one day apart; the last is --horizon before the end
    #[arg(long, default_value_t = 8, value_name = "N", requires = "backtest")]
    origins: usize,
    #[command(flatten)]
    seen: findings::FindingForecastArgs,
    /// Number of steps to forecast
    #[arg(long, default_value_t = 72, value_name = "N")]
    horizon: usize,
    /// Levels of the prediction intervals, in percent
    #[arg(long, default_value = "80,95", value_delimiter = ',', value_name = "PERCENT")]
    levels: Vec<f64>,
    /// Length of a step, such as 15m, 1h or 1d
    #[arg(long, default_value = "1h", value_name = "DURATION")]
    step: String,
    /// CSV file for the forecasts; `-` is standard output
    #[arg(long = "out", value_name = "FILE")]
    output: Option<PathBuf>,
    /// Write an HTML report with history, forecasts, intervals and past forecasts
    #[arg(long, value_name = "HTML")]
    report: Option<PathBuf>,
    /// Threshold above which a step is critical
    #[arg(long, value_name = "VALUE", conflicts_with = "times")]
    above: Option<f64>,
    /// Critical threshold as a multiple of the usual value for that hour
    #[arg(long, default_value_t = 3.0, value_name = "FACTOR")]
    times: f64,
    /// Meaning of steps without a row
    #[arg(long, value_enum, default_value_t = GapsAre::Zero)]
    gaps: GapsAre,
    /// Treatment of multiple rows for one step
    #[arg(long, value_enum, default_value_t = DuplicatesAre::Sum)]
    duplicates: DuplicatesAre,
    /// Treatment of negative values
    #[arg(long, value_enum, default_value_t = NegativesAre::Refused)]
    negatives: NegativesAre,
    /// Treatment of rows without a value, or with NaN
    #[arg(long, value_enum, default_value_t = MissingPolicy::Refused)]
    missing: MissingPolicy,
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

#[derive(Clone, Copy, ValueEnum)]
enum GapsAre {
    /// No events occurred
    Zero,
    /// Not observed
    Unknown,
}

#[derive(Clone, Copy, ValueEnum)]
enum DuplicatesAre {
    /// Use their sum
    Sum,
    /// Use their mean
    Mean,
    /// Use the largest
    Largest,
    /// Report an error
    Refused,
}

#[derive(Clone, Copy, ValueEnum)]
enum NegativesAre {
    /// Report an error
    Refused,
    /// Use 0 instead
    Zero,
    /// Keep them
    Kept,
}

#[derive(Clone, Copy, ValueEnum)]
enum MissingPolicy {
    /// Report an error
    Refused,
    /// Not observed
    Gaps,
}

struct Outputs {
    table: Option<OutputFile>,
    report: Option<OutputFile>,
}

impl Arguments {
    fn request(&self) -> Result<ForecastRequest> {
        let levels = self.levels.iter().map(|level| level / 100.0).collect();
        let threshold = self.above.map_or(Threshold::TimesUsual(self.times), Threshold::Value);
        if !(self.times.is_finite() && self.times > 0.0) {
            bail!("--times {}: must be greater than 0", self.times);
        }

        Ok(ForecastRequest {
            grid: Grid::from_step(parse_step(&self.step)?)
                .with_context(|| format!("--step {}", self.step))?,
            treatment: self.row_policy(),
            settings: ForecastConfig { horizon: self.horizon, levels },
            rule: WindowRule { threshold, ..WindowRule::default() },
            past: self.report.is_some(),
        })
    }

    /// Checks the paths of `--out` and `--report`.
    fn outputs(&self) -> Result<Outputs> {
        Ok(Outputs {
            table: OutputFile::optional(self.output.as_deref(), Kind::Forecast, &self.input)?,
            report: OutputFile::optional(self.report.as_deref(), Kind::Report, &self.input)?,
        })
    }

    fn row_policy(&self) -> RowPolicy {
        RowPolicy {
            gaps: match self.gaps {
                GapsAre::Zero => GapPolicy::Zero,
                GapsAre::Unknown => GapPolicy::Unknown,
            },
            duplicates: match self.duplicates {
                DuplicatesAre::Sum => DuplicatePolicy::Sum,
                DuplicatesAre::Mean => DuplicatePolicy::Mean,
                DuplicatesAre::Largest => DuplicatePolicy::Largest,
                DuplicatesAre::Refused => DuplicatePolicy::Refuse,
            },
            negatives: match self.negatives {
                NegativesAre::Refused => NegativePolicy::Refuse,
                NegativesAre::Zero => NegativePolicy::Zero,
                NegativesAre::Kept => NegativePolicy::Keep,
            },
            not_a_number: match self.missing {
                MissingPolicy::Refused => NanPolicy::Refuse,
                MissingPolicy::Gaps => NanPolicy::Missing,
            },
        }
    }
}

pub fn run(arguments: &Arguments) -> Result<ExitCode> {
    let request = arguments.request()?;
    if arguments.seen.threats {
        findings::run(arguments, &request.rule)?;
        return Ok(ExitCode::SUCCESS);
    }

    let outputs = arguments.outputs()?;
    let input = arguments.backtest.as_ref().or(arguments.input.as_ref());
    let input = input.context("--input is missing")?;
    let bar = progress_bar(None, "{spinner} {msg} {pos}/{len} {elapsed}");
    let (windows, is_complete) = read(input, request.grid, &bar)?;
    if arguments.backtest.is_some() {
        run_backtest(arguments, &request, &windows, &bar)?;
    } else {
        forecast_table(outputs, &request, input, windows, &bar)?;
    }
    Ok(arguments.incomplete.exit_code(is_complete))
}

/// Forecasts each `SeriesWindow` of the table, which is one series up to one origin. The CSV output
/// has all results, but the report and the terminal at most `MAX_SERIES`.
fn forecast_table(
    outputs: Outputs,
    request: &ForecastRequest,
    input: &Path,
    windows: Vec<SeriesWindow>,
    bar: &ProgressBar,
) -> Result<()> {
    let all = windows.len();
    let mut table = header(&request.settings.levels);

    bar.set_length(all as u64);
    bar.set_message("forecasting");
    let mut results = Vec::new();
    let mut critical = 0;
    let mut weak = 0;
    for window in windows {
        let result =
            forecast_window(window, request).with_context(|| input.display().to_string())?;
        bar.inc(1);
        critical += result.critical.len();
        weak += usize::from(result.forecast.weak);
        if outputs.table.is_some() {
            table += &rows(&result, request.grid);
        }
        if results.len() < MAX_SERIES {
            results.push(result);
        }
    }
    bar.finish_and_clear();

    if let Some(file) = outputs.report {
        file.write(page(&results, all, &input.display().to_string(), &[]))?;
    }
    let Some(file) = outputs.table else { return output::print_forecasts(&results, all) };
    file.write(table)?;
    let windows = plural(critical as u64, "critical window", "critical windows");
    eprintln!("{all} series forecast ({weak} with low confidence), {windows}");
    Ok(())
}

fn parse_step(text: &str) -> Result<u32> {
    let invalid = || format!("--step {text}: expected a number with s, m, h or d, such as 15m");
    let secs = domain::duration::parse_whole_secs(text).and_then(|secs| secs.try_into().ok());
    secs.with_context(invalid)
}

/// Returns the series of a table, and whether all of its file could be read.
fn read(path: &Path, grid: Grid, bar: &ProgressBar) -> Result<(Vec<SeriesWindow>, bool)> {
    bar.set_message("rows read");
    let on_progress = |rows: usize| bar.set_position(rows as u64);
    let is_stdin = path == Path::new("-");
    let input = if is_stdin { InputLocation::Stdin } else { InputLocation::File(path.to_owned()) };
    // `ByteSource` handles compression, UTF-16 and foreign line endings.
    let mut text = ByteSource::open(&input)?;
    let read = table::read(BufReader::new(&mut text), grid, on_progress);

    bar.set_position(0);
    for problem in text.problems() {
        eprintln!("watchfire: {input}: {problem}");
    }
    Ok((read.with_context(|| path.display().to_string())?, !text.has_lost_records()))
}

fn run_backtest(
    arguments: &Arguments,
    request: &ForecastRequest,
    windows: &[SeriesWindow],
    bar: &ProgressBar,
) -> Result<()> {
    bar.set_length(windows.len() as u64);
    bar.set_message("backtesting");
    // The short season is a day, measured in steps.
    let day = request.grid.seasons().short;
    let origins = Origins { count: arguments.origins, every: day };
    // Evaluate at the end of each day and at the full horizon.
    let mut horizons: Vec<usize> =
        (1..).map(|days| days * day).take_while(|steps| *steps < arguments.horizon).collect();
    horizons.push(arguments.horizon);

    let mut all = BacktestSummary::default();
    for window in windows {
        all.add(window, request, origins, &horizons)?;
        bar.inc(1);
    }
    bar.finish_and_clear();

    let mut out = platform::process::stdout();
    writeln!(out, "{} forecasts of {} series, started one day apart", all.windows, all.series)?;
    if !all.short.is_empty() {
        let names =
            all.short.iter().take(5).map(|name| visible(name)).collect::<Vec<_>>().join(", ");
        writeln!(out, "series too short to backtest: {} ({names})", all.short.len())?;
    }
    if all.series == 0 {
        bail!("no series is long enough: the minimum is two days plus {} steps", arguments.horizon);
    }

    write!(out, "{:>8} {:<16} {:>10} {:>7} {:>7}", "steps", "method", "MAE", "MASE", "sMAPE")?;
    for level in &request.settings.levels {
        write!(out, " {:>7} {:>7}", format!("in {}%", percent(*level)), "MSIS")?;
    }
    writeln!(out)?;

    let lines = all.lines();
    for index in 0..horizons.len() {
        for line in &lines {
            print_measures(&mut out, line, index)?;
        }
    }
    print_critical(&mut out, &all.critical(), request.grid)
}

/// Prints how well the critical windows predicted the episodes, which are the periods that really
/// exceeded the threshold.
fn print_critical(out: &mut impl Write, scores: &WindowScores, grid: Grid) -> Result<()> {
    writeln!(out, "\nCritical windows: predicted ones that were correct, real ones that were")?;
    writeln!(out, "found, median advance warning (lead), and precision / recall / F1 by step")?;
    writeln!(out, "method       correct/all   found/all     F1     lead   by step: P / R / F1")?;

    let share = |value: Option<f64>| value.map_or("-".into(), |number| format!("{number:.2}"));
    for (name, tally) in [("forecast", &scores.forecast), ("last season", &scores.last_season)] {
        let hours = f64::from(grid.step_secs()) / 3_600.0;
        let lead = tally.median_lead().map(|steps| format!("{:.0} h", steps * hours));
        let step_scores = [tally.step_precision(), tally.step_recall(), tally.step_f1()];
        writeln!(
            out,
            "{name:<12} {:>11} {:>11} {:>6} {:>8} {:>21}",
            format!("{}/{}", tally.windows_right, tally.windows),
            format!("{}/{}", tally.episodes_found, tally.episodes),
            share(tally.f1()),
            lead.unwrap_or_else(|| "-".into()),
            step_scores.map(share).join(" / ")
        )?;
    }
    Ok(())
}

/// Prints one method's errors at the horizon with this `index`: the mean absolute error (MAE), its
/// scaled and percentage forms (MASE, sMAPE), and each interval's coverage and scaled score (MSIS).
fn print_measures(out: &mut impl Write, line: &MethodMetrics, index: usize) -> Result<()> {
    let Some(measures) = line.measures.get(index) else { return Ok(()) };
    let or_none = |value: Option<f64>| value.map_or("-".into(), |number| format!("{number:.3}"));
    let steps = measures.horizon;
    let name = &line.name;
    let smape = measures.smape;
    let mae = format_compact(measures.mae);
    let mase = or_none(measures.mase);

    write!(out, "{steps:>8} {name:<16} {mae:>10} {mase:>7} {smape:>6.2}%")?;
    for interval in &measures.intervals {
        write!(out, " {:>6.1}% {:>7}", interval.coverage * 100.0, or_none(interval.msis))?;
    }
    Ok(writeln!(out)?)
}
