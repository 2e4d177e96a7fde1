//! `watchfire forecast --findings`: forecasts from the hourly counts of a cluster or of `detect`.

use super::Arguments;
use super::output::{print_capacity, print_forecasts};
use crate::backend::{Backend, BackendArgs, default_cluster};
use crate::options::{TimeUnit, parse_time};
use ::forecast::windows::WindowRule;
use ::forecast::{Grid, Measure, Outlook, Series};
use admin::ClusterClient;
use anyhow::{Context, Result, bail};
use datapath::analytics::forecast_client::{ForecastResponse, from_state_file};
use formatting::{number, time, visible};
use report::forecasting::capacity::{UnitCosts, daily_capacity};
use report::forecasting::{
    OutlookQuery, SeriesForecast, format_compact, header, rows, series_label, table,
};
use report::forecasts::{MAX_SERIES, page};
use std::path::PathBuf;

#[derive(clap::Args)]
pub struct FindingForecastArgs {
    /// Forecast a cluster's findings and events instead of a table
    #[arg(long = "findings", conflicts_with_all = ["input", "backtest"])]
    pub threats: bool,
    /// Only this region [default: all regions together]
    #[arg(long, value_name = "NAME", requires = "threats")]
    region: Option<String>,
    /// Only this class of findings (scan, brute_force, ...) or events (flow, dns, ...)
    #[arg(long, value_name = "NAME", requires = "threats")]
    class: Option<String>,
    /// Only events from this source
    #[arg(long, value_name = "NAME", requires = "threats", conflicts_with = "region")]
    source: Option<String>,
    /// Time to forecast, up to 72h
    #[arg(long = "duration", value_name = "DURATION")]
    #[arg(default_value = "72h", value_parser = TimeUnit::HOURS.whole::<u8>(1..=72))]
    #[arg(requires = "threats")]
    hours: u8,
    /// Use the cluster in this operator configuration [default: ./watchfire-cluster if it
    /// exists, otherwise the local state]
    #[arg(long, value_name = "FILE", requires = "threats")]
    cluster: Option<PathBuf>,
    /// Query this node [default: the first that responds]
    #[arg(long, value_name = "NAME", requires = "threats", conflicts_with = "state")]
    node: Option<String>,
    /// Use the counts of `watchfire detect` instead of a cluster's, from this state directory or
    /// the default one
    #[arg(long, value_name = "DIR", requires = "threats", conflicts_with = "cluster")]
    state: Option<Option<PathBuf>>,
    /// Forecast as of this time, such as 2026-03-01T14:00:00Z, or an age such as 2d
    #[arg(long, value_name = "TIME", requires = "threats")]
    until: Option<String>,
    /// Analyst time per new finding, such as 15m [default: measured from triaged findings]
    #[arg(long = "time-per-finding", value_name = "DURATION")]
    #[arg(value_parser = TimeUnit::MINUTES.fractional())]
    #[arg(requires = "threats")]
    minutes_per_finding: Option<f64>,
    /// CPU time per event, such as 20us [default: measured by the node]
    #[arg(long = "cpu-per-event", value_name = "DURATION")]
    #[arg(value_parser = TimeUnit::MICROS.fractional())]
    #[arg(requires = "threats")]
    core_micros: Option<f64>,
    /// Target CPU utilization, in percent
    #[arg(long, value_name = "PERCENT", requires = "threats",
        default_value_t = UnitCosts::ASSUMED.utilisation * 100.0)]
    busy: f64,
    /// Ratio of the busiest second of an hour to the hourly mean
    #[arg(long, value_name = "FACTOR", requires = "threats",
        default_value_t = UnitCosts::ASSUMED.peak_to_mean)]
    peak: f64,
}

/// The unit costs that the node has measured.
#[derive(Clone, Copy)]
struct MeasuredCosts {
    minutes_per_finding: Option<f64>,
    core_micros: Option<f64>,
}

impl FindingForecastArgs {
    fn query(&self) -> Result<OutlookQuery> {
        let until = self.until.as_deref().map(|text| {
            let invalid =
                || format!("--until {text}: expected a time such as 2026-03-01T14:00:00Z");
            let time = table::parse_timestamp(text).or_else(|| parse_time(text, admin::now()).ok());
            time.map(|time| time.hour()).with_context(invalid)
        });
        Ok(OutlookQuery {
            region: self.region.clone(),
            source: self.source.clone(),
            class: self.class.clone(),
            until: until.transpose()?,
        })
    }

    /// Fetches the forecasts. Also returns the name of the node or state file that they came from.
    async fn fetch(&self, query: &OutlookQuery) -> Result<(ForecastResponse, String)> {
        let cluster = self.cluster.clone().or(self.node.as_ref().map(|_| default_cluster().into()));
        let args = BackendArgs { state: self.state.clone(), cluster };
        match args.try_select(None).await? {
            Backend::Local(dir) => {
                let path = crate::paths::state_file(dir);
                let name = || path.display().to_string();
                // Opening the store would create it, so check that it exists first.
                std::fs::metadata(&path).with_context(name)?;
                Ok((from_state_file(&path, query).with_context(name)?, name()))
            }
            Backend::Cluster(config) => {
                let node = ClusterClient::open(&config)?.node(self.node.as_deref()).await?;
                Ok((node.forecasts(query).await?, self.node.clone().unwrap_or(node.address)))
            }
        }
    }

    fn costs(&self, measured: MeasuredCosts) -> UnitCosts {
        let minutes = self.minutes_per_finding.or(measured.minutes_per_finding);
        UnitCosts {
            minutes_per_finding: minutes.unwrap_or(UnitCosts::ASSUMED.minutes_per_finding),
            core_micros: self
                .core_micros
                .or(measured.core_micros)
                .unwrap_or(UnitCosts::ASSUMED.core_micros),
            utilisation: self.busy / 100.0,
            peak_to_mean: self.peak,
        }
    }
}

pub fn run(arguments: &Arguments, rule: &WindowRule) -> Result<()> {
    // These are the options that go with `--findings`.
    let args = &arguments.seen;
    let outputs = arguments.outputs()?;
    let query = args.query()?;
    let (ForecastResponse { outlooks, core_micros, minutes_per_finding }, origin) =
        crate::block_on(args.fetch(&query))?;
    let measured = MeasuredCosts { minutes_per_finding, core_micros };
    let outlooks = remove_duplicates(outlooks);
    let Some(first) = outlooks.first() else { bail!("{}", no_data_message(&query, &origin)) };
    let end = first.series.end();

    let mut results = Vec::new();
    let mut measures = Vec::new();
    let mut skipped = Vec::new();
    for outlook in outlooks {
        let name = visible(&series_label(&outlook));
        let measure = outlook.subject.measure;
        let outlook = with_levels(outlook, arguments)?;
        match SeriesForecast::from_outlook(outlook, args.hours.into(), rule) {
            Ok(result) => {
                measures.push(measure);
                results.push(result);
            }
            Err(reason) => skipped.push(format!("{name}: {reason}")),
        }
    }

    // Capacity is planned from the totals of all classes, whose measures have the class `None`.
    let totals = |wanted| results.get(measures.iter().position(|measure| *measure == wanted)?);
    let costs = args.costs(measured);
    let inputs = totals(Measure::Events(None)).zip(totals(Measure::Findings(None)));
    let capacity = match inputs {
        Some((events, findings)) => daily_capacity(events, findings, &costs)?,
        None => Vec::new(),
    };

    if let Some(file) = outputs.table {
        file.write(to_csv(&results))?;
    }
    if let Some(file) = outputs.report {
        let shown = &results[..results.len().min(MAX_SERIES)];
        file.write(page(shown, results.len(), &format!("counts from {origin}"), &capacity))?;
    }

    if arguments.output.is_none() {
        println!("Forecast from the counts stored in {} before {}:", visible(&origin), time(end));
        if !results.is_empty() {
            print_forecasts(&results, results.len())?;
        }
        for reason in &skipped {
            println!("no forecast for {reason}");
        }
        if !capacity.is_empty() {
            print_capacity(&capacity)?;
            println!("{}", describe_costs(args, &costs, measured));
        }
    }
    Ok(())
}

fn to_csv(results: &[SeriesForecast]) -> String {
    let bands = results.first().into_iter().flat_map(|result| &result.forecast.bands);
    let levels: Vec<f64> = bands.map(|band| band.level).collect();

    let rows: String = results.iter().map(|result| rows(result, Grid::HOURLY)).collect();
    header(&levels) + &rows
}

/// Removes each class whose series equals the total, since its forecast would be a duplicate.
fn remove_duplicates(outlooks: Vec<Outlook>) -> Vec<Outlook> {
    let totals: Vec<(Measure, Series)> = outlooks
        .iter()
        .filter(|outlook| outlook.subject.measure.class().is_none())
        .map(|outlook| (outlook.subject.measure, outlook.series.clone()))
        .collect();

    let repeats = |outlook: &Outlook| {
        let measure = outlook.subject.measure;
        measure.class().is_some()
            && totals.contains(&(measure.all_classes(), outlook.series.clone()))
    };
    outlooks.into_iter().filter(|outlook| !repeats(outlook)).collect()
}

/// Restricts the forecast's bands to the requested levels, computing any that are missing.
fn with_levels(mut outlook: Outlook, arguments: &Arguments) -> Result<Outlook> {
    let levels: Vec<f64> = arguments.levels.iter().map(|level| level / 100.0).collect();
    if let Some(level) = levels.iter().find(|level| !(**level > 0.0 && **level < 1.0)) {
        bail!("--levels: {}% is not between 0 and 100", level * 100.0);
    }

    if let Ok(forecast) = &mut outlook.forecast {
        let has = |level: &f64| forecast.bands.iter().any(|band| band.level == *level);
        // The levels that the forecaster tracks are calibrated online. Other levels come straight
        // from the model.
        let extra = levels
            .iter()
            .filter(|level| !has(level))
            .map(|level| forecast.band(*level))
            .collect::<Vec<_>>();
        forecast.bands.retain(|band| levels.contains(&band.level));
        forecast.bands.extend(extra);
    }
    Ok(outlook)
}

fn no_data_message(query: &OutlookQuery, origin: &str) -> String {
    let OutlookQuery { region, source, class, .. } = query;
    let named = |kind, name: &Option<String>| name.as_ref().map(|name| format!("{kind} {name}"));
    let named = [named("region", region), named("source", source), named("class", class)];
    let named: Vec<String> = named.into_iter().flatten().collect();
    let filter =
        if named.is_empty() { String::new() } else { format!(" for {}", named.join(", ")) };

    format!(
        "{origin} has no counts{filter} in the last 13 weeks. Each hour becomes available 15 \
         minutes after it ends, and the counts of other nodes take a minute or two to arrive; use \
         --until TIME to forecast from older counts"
    )
}

fn describe_costs(
    args: &FindingForecastArgs,
    costs: &UnitCosts,
    measured: MeasuredCosts,
) -> String {
    let source = |given: Option<f64>, measured: Option<f64>, method: &'static str| match given {
        Some(_) => "specified",
        None if measured.is_some() => method,
        None => "assumed",
    };
    let minutes = source(
        args.minutes_per_finding,
        measured.minutes_per_finding,
        "measured: median time from assignment to closing",
    );
    let micros = source(
        args.core_micros,
        measured.core_micros,
        "measured: the node's CPU time per analyzed event",
    );

    format!(
        "based on {} min per new finding ({minutes}), {} µs of CPU time per event ({micros}), {}% \
         CPU utilization, and peaks of {} times the hourly mean event rate",
        format_compact(costs.minutes_per_finding),
        number(costs.core_micros.round() as u64),
        args.busy,
        costs.peak_to_mean
    )
}
