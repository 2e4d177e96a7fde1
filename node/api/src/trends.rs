//! What was counted, where it goes, and what comes next.

use super::Shared;
use super::body::Object;
use super::limits::{FORECAST_HOURS, POINTS};
use super::problem::Problem;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use forecast::trend::Trend;
use forecast::{Forecast, Measure, Subject};
use report::forecasting::Wanted;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use text::time;
use threat::{EventClass, ThreatClass, Timestamp};
use utoipa::ToSchema;

/// A trend counts as one when chance alone would show it less often than this.
const SURE: f64 = 0.05;

/// The hour of the first Monday after the hours of the Unix epoch begin.
const MONDAY: i64 = 4 * 24;

/// How time is cut.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
enum Granularity {
    Hourly,
    #[default]
    Daily,
    Weekly,
}

impl Granularity {
    /// Hours of a step, and steps after which a shape may repeat.
    const fn steps(self) -> (i64, usize) {
        match self {
            Self::Hourly => (1, 24),
            Self::Daily => (24, 7),
            Self::Weekly => (7 * 24, 1),
        }
    }

    /// The hour in which the step of an hour began: weeks do on Mondays.
    const fn start(self, hour: i64) -> i64 {
        let from = if matches!(self, Self::Weekly) { MONDAY } else { 0 };
        hour - (hour - from).rem_euclid(self.steps().0)
    }
}

/// From when to when.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct TimeRange {
    /// RFC 3339, as `2026-12-01T00:00:00Z`.
    #[schema(format = DateTime)]
    start: String,
    /// The same; what begins later is left out.
    #[schema(format = DateTime)]
    end: String,
}

/// Of what trends are wanted.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Trends {
    /// From when to when, by the times of the events.
    time_range: TimeRange,
    /// `threats`, `attacks` or `events`, a class of threats such as `scan`, or one of events such
    /// as `dns`. Without any, all classes of threats that were found.
    #[serde(default)]
    categories: Vec<String>,
    /// How time is cut, in UTC.
    #[serde(default)]
    granularity: Granularity,
}

/// Where counts go.
#[derive(Serialize, ToSchema)]
pub struct TrendList {
    /// How time is cut.
    granularity: Granularity,
    /// Of each category.
    trends: Vec<TrendView>,
}

/// Where the counts of a category go.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct TrendView {
    /// Which.
    category: String,
    /// All that were counted.
    total: u64,
    /// `rising`, `falling`, or `steady` where chance may explain it.
    direction: &'static str,
    /// By how much they change with each step.
    per_step: f64,
    /// How likely counts without a trend look so.
    chance: f64,
    /// By step.
    points: Vec<Point>,
}

/// A count.
#[derive(Serialize, ToSchema)]
struct Point {
    /// When the step begins.
    time: String,
    /// What was counted.
    count: u64,
}

/// See where counts go
///
/// New threats, attacks (events judged to be threats) or events over time. What other nodes counted
/// is known a minute later. A trend is tested within
/// days or weeks, whose shape does not count as one; the step that is not over yet is left out of
/// the test.
#[utoipa::path(
    post,
    path = "/api/threat/trend-analysis",
    tag = "findings",
    request_body = Trends,
    responses((status = 200, description = "By category.", body = TrendList)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn trends(
    State(api): State<Arc<Shared>>,
    Json(Object(Trends { time_range, categories, granularity })): Json<Object<Trends>>,
) -> Result<Json<TrendList>, Problem> {
    let (hours, season) = granularity.steps();
    let start = granularity.start(moment("start", &time_range.start)?.hour());
    let end = moment("end", &time_range.end)?.plus_secs(-1e-6).hour() + 1;
    let steps = (end - start + hours - 1).div_euclid(hours);
    if !(1..=POINTS).contains(&steps) {
        let detail = format!("timeRange: it has {steps} steps, and may have 1 to {POINTS}");
        return Err(unfit(detail));
    }
    let measures = categories.iter().map(|name| measure(name)).collect::<Result<Vec<_>, _>>()?;
    let history = api.findings.history(start..end).await?;
    let now = api.clock.wall().hour();
    let of = |measure: Measure| {
        let counts: Vec<u64> = history.counts(&Subject::all(measure), start..end).collect();
        let sums: Vec<u64> = counts.chunks(hours as usize).map(|some| some.iter().sum()).collect();
        let over = (0..steps).take_while(|step| start + (step + 1) * hours <= now.min(end));
        let whole: Vec<f64> = over.map(|step| sums[step as usize] as f64).collect();
        let trend = Trend::of(&whole, season);
        TrendView {
            category: category(measure),
            total: sums.iter().sum(),
            direction: match trend {
                Trend { chance, .. } if chance >= SURE => "steady",
                Trend { rises: false, .. } => "falling",
                _ => "rising",
            },
            per_step: trend.per_step,
            chance: trend.chance,
            points: (start..end).step_by(hours as usize).zip(sums).map(point).collect(),
        }
    };
    let trends = if measures.is_empty() {
        let all = ThreatClass::ALL.iter().map(|class| of(Measure::Threats(Some(*class))));
        all.filter(|trend| trend.total > 0).collect()
    } else {
        measures.into_iter().map(of).collect()
    };
    Ok(Json(TrendList { granularity, trends }))
}

fn point((hour, count): (i64, u64)) -> Point {
    Point { time: time(Timestamp::from_micros(hour * 3_600_000_000)), count }
}

fn unfit(detail: impl Into<String>) -> Problem {
    Problem::new(StatusCode::UNPROCESSABLE_ENTITY, detail)
}

fn moment(name: &str, text: &str) -> Result<Timestamp, Problem> {
    let time = text.parse::<jiff::Timestamp>().map_err(|_| {
        unfit(format!("{name}: {text:?} is no time as 2026-12-01T00:00:00Z is one"))
    })?;
    Ok(Timestamp::from_micros(time.as_microsecond()))
}

/// What somebody calls so.
fn measure(name: &str) -> Result<Measure, Problem> {
    let threats = || ThreatClass::ALL.into_iter().find(|class| class.name() == name);
    let events = || EventClass::ALL.into_iter().find(|class| class.name() == name);
    Ok(match name {
        "threats" => Measure::Threats(None),
        "attacks" => Measure::Attacks(None),
        "events" => Measure::Events(None),
        _ => match threats() {
            Some(class) => Measure::Threats(Some(class)),
            None => Measure::Events(Some(events().ok_or_else(|| {
                let classes = ThreatClass::ALL.map(ThreatClass::name).join(", ");
                let events = EventClass::ALL.map(EventClass::name).join(", ");
                unfit(format!(
                    "nothing is called {name:?}: there are threats, attacks and events; of \
                     threats {classes}; of events {events}"
                ))
            })?)),
        },
    })
}

fn category(measure: Measure) -> String {
    match measure {
        Measure::Threats(None) => "threats".into(),
        Measure::Attacks(_) => "attacks".into(),
        Measure::Events(None) => "events".into(),
        _ => measure.class().unwrap_or_default().into(),
    }
}

/// What is to be predicted.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Predicted {
    /// As `categories` of `trend-analysis`.
    #[schema(min_items = 1)]
    target_metrics: Vec<String>,
    /// For how many hours.
    #[schema(minimum = 1, maximum = 72)]
    forecast_period: i64,
    /// How likely each value lies in its interval.
    #[schema(minimum = 0.5, maximum = 0.99)]
    confidence_level: f64,
}

/// What is expected.
#[derive(Serialize, ToSchema)]
pub struct Predictions {
    /// Of each metric.
    predictions: Vec<Prediction>,
}

/// What is expected of a metric.
#[derive(Serialize, ToSchema)]
struct Prediction {
    /// Which.
    metric: String,
    /// Methods with their weights; none where there is no forecast.
    methods: Vec<MethodView>,
    /// By hour.
    points: Vec<Expected>,
    /// Why there is no forecast.
    missing: Option<String>,
}

/// A method's part in a forecast.
#[derive(Serialize, ToSchema)]
struct MethodView {
    /// Its name.
    name: &'static str,
    /// Its weight, of 1.
    weight: f64,
}

/// What is expected of an hour.
#[derive(Serialize, ToSchema)]
struct Expected {
    /// When it begins.
    time: String,
    /// The count.
    expected: f64,
    /// The lower bound of the interval.
    low: f64,
    /// The upper bound of the interval.
    high: f64,
}

/// Predict counts
///
/// The forecasts of `/api/v1/forecasts`, with intervals of one level.
#[utoipa::path(
    post,
    path = "/api/threat/predictive-modeling",
    tag = "findings",
    request_body = Predicted,
    responses((status = 200, description = "By metric.", body = Predictions)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn predictions(
    State(api): State<Arc<Shared>>,
    Json(Object(asked)): Json<Object<Predicted>>,
) -> Result<Json<Predictions>, Problem> {
    let Predicted { target_metrics, forecast_period, confidence_level } = asked;
    if !FORECAST_HOURS.contains(&forecast_period) {
        let (least, most) = FORECAST_HOURS.into_inner();
        return Err(unfit(format!("forecastPeriod: {least} to {most} hours")));
    }
    if !(0.5..=0.99).contains(&confidence_level) {
        return Err(unfit("confidenceLevel: 0.5 to 0.99"));
    }
    if target_metrics.is_empty() {
        return Err(unfit("targetMetrics: name some, such as threats or scan"));
    }
    let measures =
        target_metrics.iter().map(|name| measure(name)).collect::<Result<Vec<_>, _>>()?;
    let node = api.cluster()?.node(None).await?;
    let known = node.forecasts(&Wanted::default()).await?.outlooks;
    let mut predictions = Vec::new();
    for measure in measures {
        let metric = category(measure);
        let forecast = match known.iter().find(|one| one.subject.measure == measure) {
            Some(outlook) => outlook.forecast.clone(),
            None => {
                Err("none of it was seen in an hour that ended a quarter of an hour ago".into())
            }
        };
        predictions.push(match forecast {
            Ok(forecast) => {
                predicted(metric, forecast.first(forecast_period as usize), confidence_level)
            }
            Err(why) => {
                Prediction { metric, methods: Vec::new(), points: Vec::new(), missing: Some(why) }
            }
        });
    }
    Ok(Json(Predictions { predictions }))
}

fn predicted(metric: String, forecast: Forecast, level: f64) -> Prediction {
    let band = forecast.band(level);
    let methods = forecast.methods.iter();
    let methods = methods.map(|m| MethodView { name: m.kind.name(), weight: m.weight }).collect();
    let point = |(step, expected): (usize, &f64)| Expected {
        time: time(forecast.time(step)),
        expected: *expected,
        low: band.low[step],
        high: band.high[step],
    };
    let points = forecast.mean.iter().enumerate().map(point).collect();
    Prediction { metric, methods, points, missing: None }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn weeks_begin_on_mondays_and_days_at_midnight() {
        let hour = |text: &str| moment("at", text).unwrap().hour();
        let start = |of: Granularity| of.start(hour("2026-12-24T13:45:00Z"));
        assert_eq!(start(Granularity::Weekly), hour("2026-12-21T00:00:00Z"));
        assert_eq!(start(Granularity::Daily), hour("2026-12-24T00:00:00Z"));
        assert_eq!(start(Granularity::Hourly), hour("2026-12-24T13:00:00Z"));
    }

    #[test]
    fn each_category_has_a_name_that_finds_it() {
        let classes = ThreatClass::ALL.map(|class| Measure::Threats(Some(class)));
        let wholes = [Measure::Threats(None), Measure::Attacks(None), Measure::Events(None)];
        for one in classes.into_iter().chain(wholes) {
            assert_eq!(measure(&category(one)).unwrap(), one);
        }
        assert!(measure("nothing").is_err());
    }
}
