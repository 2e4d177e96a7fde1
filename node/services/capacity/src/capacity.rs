//! The actor that turns the load and the forecasts into metrics, alerts and a pause in training.
//!
//! The seasonal naive forecast, which repeats the past, is the baseline for accuracy.
//!
//! A `Prospect` adds the measured accuracy to an `Outlook`.

use crate::outlook::{Prospect, series_name};
use crate::sizing::{Trend, nodes_needed};
use actors::behavior::{Behavior, Context, Handled};
use actors::mailbox::Inbox;
use actors::ports::Clock;
use actors::service::Service;
use cluster::member::ControlLogReader;
use datapath::DataPath;
use domain::{Timestamp, lock};
use forecast::{Measure, Outlook};
use model_service::retraining::Retraining;
use notify::Notifier;
use notify::alerts::AlertKind;
use observability::{Metrics, Reporter, gauge};
use serde::Serialize;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

const SAMPLE_INTERVAL: Duration = Duration::from_secs(5);
const FORECAST_INTERVAL: Duration = Duration::from_secs(15);

/// A rise of the load over this period is extrapolated by as much: the time to start a node.
const LOAD_WINDOW: Duration = Duration::from_secs(300);

const DISK_WINDOW: Duration = Duration::from_secs(6 * 3_600);

/// The time before a forecast peak at which nodes are requested and training stops, in seconds.
const LEAD_SECS: f64 = 3_600.0;

/// The longest postponement. Models must not go stale under a load that has come to stay.
const MAX_POSTPONEMENT_SECS: f64 = 12.0 * 3_600.0;

/// The dependencies of a [`CapacityPlanner`].
pub struct CapacityDeps {
    pub node: u64,
    pub view: ControlLogReader,
    pub data: Weak<DataPath>,
    pub data_dir: PathBuf,
    pub notifier: Arc<Notifier>,
    pub retraining: Arc<Retraining>,
    pub clock: Arc<dyn Clock>,
}

/// Rates are in events per second.
#[derive(Clone, Copy, Default, Serialize)]
struct CapacityStatus {
    nodes: usize,
    nodes_needed: f64,
    load: f64,
    /// The load to plan for.
    planned_load: f64,
    /// The share of this node's capacity that its sites use.
    utilization: f64,
    disk_days: f64,
    is_training_postponed: bool,
}

struct State {
    load: Trend,
    free_bytes: Trend,
    /// The latest forecasts, each with its measured accuracy.
    prospects: Vec<Prospect>,
    /// Whether the forecasts have been read since the node started.
    has_read_forecasts: bool,
    /// The time since which a critical window has been near without a break.
    postponed_since: Option<Timestamp>,
    status: CapacityStatus,
}

/// Plans the cluster's capacity. Its state outlives a restart of its actor.
pub struct CapacityPlanner {
    deps: CapacityDeps,
    state: Mutex<State>,
}

impl CapacityPlanner {
    pub fn new(deps: CapacityDeps) -> Arc<Self> {
        let state = State {
            load: Trend::new(LOAD_WINDOW),
            free_bytes: Trend::new(DISK_WINDOW),
            prospects: Vec::new(),
            has_read_forecasts: false,
            postponed_since: None,
            status: CapacityStatus::default(),
        };
        let planner = Self { deps, state: Mutex::new(state) };
        planner.sample();
        Arc::new(planner)
    }

    pub fn service(self: &Arc<Self>) -> Service {
        let planner = Arc::clone(self);
        Service::actor("capacity", &Inbox::new(), move |_| CapacityActor(Arc::clone(&planner)))
    }

    /// Records the current load and free space, and updates the status from them.
    fn sample(&self) {
        let CapacityDeps { node, view, data_dir, clock, .. } = &self.deps;
        let (sites, nodes) =
            view.sites().map(|table| (table.sites, table.nodes)).unwrap_or_default();
        let free_bytes = host::usage::free_bytes(data_dir);
        let load = sites.values().map(|site| site.rate).sum::<u64>() as f64;
        let capacity = nodes.values().map(|member| member.capacity).sum::<u64>() as f64;
        let utilization = nodes.get(node).map_or(0.0, |own| {
            let rate: u64 = own.report.load.rates.values().sum();
            rate as f64 / own.capacity.max(1) as f64
        });

        let mut state = lock(&self.state);
        let now = clock.now();
        let wall = clock.wall();
        state.load.add(now, load);
        if let Some(bytes) = free_bytes {
            state.free_bytes.add(now, bytes as f64);
        }

        let forecast = state
            .prospects
            .iter()
            .find(|prospect| matches!(prospect.measure, Measure::Events(_)))
            .and_then(|events| events.peak_rate(wall, LEAD_SECS));
        let planned_load = state.load.rising_to(LOAD_WINDOW).max(forecast.unwrap_or(0.0));
        state.status = CapacityStatus {
            nodes: nodes.len(),
            nodes_needed: nodes_needed(planned_load, capacity / nodes.len().max(1) as f64),
            load,
            planned_load,
            utilization,
            disk_days: state.free_bytes.days_until_zero(),
            is_training_postponed: self.act_on_windows(&mut state, wall),
        };
    }

    /// Publishes the critical windows, and returns whether they postpone training.
    fn act_on_windows(&self, state: &mut State, now: Timestamp) -> bool {
        // Otherwise a restart would end the alerts of the windows that are still forecast.
        if state.has_read_forecasts {
            let kind = AlertKind::CriticalWindow;
            let notifier = &self.deps.notifier;
            let alerts = state.prospects.iter().flat_map(|prospect| prospect.alerts(now)).collect();
            notifier.set_alerts(kind, notifier.alerts_of(kind).update(alerts, now));
        }

        let is_near = state
            .prospects
            .iter()
            .any(|prospect| prospect.windows(now, LEAD_SECS).next().is_some());
        state.postponed_since = is_near.then(|| state.postponed_since.unwrap_or(now));
        let is_postponed =
            state.postponed_since.is_some_and(|since| now.since(since) < MAX_POSTPONEMENT_SECS);

        if is_postponed != state.status.is_training_postponed {
            tracing::info!(is_postponed, "a critical window changes the training schedule");
        }
        self.deps.retraining.postpone(is_postponed);
        is_postponed
    }

    /// Follows the forecasts. It runs beside the actor, because fitting must not delay samples.
    async fn follow_forecasts(self: Arc<Self>) {
        let mut known: Option<Vec<Outlook>> = None;
        loop {
            tokio::time::sleep(FORECAST_INTERVAL).await;
            let Some(data) = self.deps.data.upgrade() else { return };
            let Some(outlooks) = data.total_outlooks().await else { continue };
            if known.as_ref() == Some(&outlooks) {
                continue;
            }
            known = Some(outlooks.clone());

            let measure = move || outlooks.iter().map(Prospect::new).collect();
            // If measuring the accuracy fails, no forecast remains to trigger anything.
            let prospects = platform::task::spawn_blocking(measure).await.unwrap_or_default();
            let mut state = lock(&self.state);
            state.prospects = prospects;
            state.has_read_forecasts = true;
        }
    }
}

struct Sample;

struct CapacityActor(Arc<CapacityPlanner>);

impl Behavior for CapacityActor {
    type Message = Sample;
    type Status = CapacityStatus;

    fn start(&mut self, cx: &mut Context<Sample>) {
        cx.spawn(Arc::clone(&self.0).follow_forecasts());
        cx.schedule(Duration::ZERO, Sample);
    }

    async fn handle(&mut self, _: Sample, cx: &mut Context<Sample>) -> Handled {
        self.0.sample();
        cx.schedule(SAMPLE_INTERVAL, Sample);
        Ok(())
    }

    fn status(&self) -> CapacityStatus {
        lock(&self.0.state).status
    }
}

impl Reporter for CapacityPlanner {
    fn metrics(&self, out: &mut Metrics) {
        let state = lock(&self.state);
        let now = self.deps.clock.wall();
        add_capacity_metrics(&state.status, out);
        add_forecast_metrics(&state.prospects, now, out);
    }
}

fn add_capacity_metrics(status: &CapacityStatus, out: &mut Metrics) {
    for (name, help, value) in [
        ("nodes", "Members of the cluster.", status.nodes as f64),
        (
            "nodes_needed",
            "Nodes that analyze the planned load at 70% of their capacity.",
            status.nodes_needed,
        ),
        ("load_events_per_second", "The cluster's load over the last minute.", status.load),
        (
            "planned_load_events_per_second",
            "The load after its current rise, or the next hour's forecast if that is higher.",
            status.planned_load,
        ),
        (
            "node_utilization_ratio",
            "Share of this node's capacity that its sites use.",
            status.utilization,
        ),
        (
            "disk_time_until_full_seconds",
            "Time until the data disk is full at the recent rate, at most ten years.",
            status.disk_days * 86_400.0,
        ),
        (
            "training_postponed",
            "Whether a critical window postpones scheduled training.",
            f64::from(status.is_training_postponed),
        ),
    ] {
        out.one(gauge(name, help), value);
    }
}

fn add_forecast_metrics(prospects: &[Prospect], now: Timestamp, out: &mut Metrics) {
    // `None` selects the total over all classes.
    let measures = [Measure::Events(None), Measure::Attacks(None), Measure::Findings(None)];
    let mut add = |name, help, value_of: &dyn Fn(&Prospect) -> Option<f64>, default: f64| {
        let series = measures.map(|measure| {
            let prospect = prospects.iter().find(|prospect| prospect.measure == measure);
            let value = prospect.and_then(value_of).unwrap_or(default);
            ([("series", series_name(measure))], value)
        });
        out.add(gauge(name, help), series);
    };

    let help = "Whether the forecast beats the seasonal naive one, and so may trigger anything.";
    add("forecast_trusted", help, &|prospect| Some(prospect.is_trusted().into()), 0.0);

    let help = "Day-ahead error relative to the seasonal naive forecast's, or 1 if unknown.";
    add("forecast_error_ratio", help, &Prospect::error_ratio, 1.0);

    let help = "Start of the critical window that is in progress or due within a day, or 0.";
    let start = |prospect: &Prospect| Some(prospect.next_window(now)?.start.secs_f64());
    add("forecast_critical_start_timestamp_seconds", help, &start, 0.0);
    let end = |prospect: &Prospect| Some(prospect.next_window(now)?.end.secs_f64());
    add("forecast_critical_end_timestamp_seconds", "End of that window, or 0.", &end, 0.0);
}
