//! `watchfire learning month`: simulates a month of traffic and prints the findings and retraining
//! of each day.

use crate::options::TimeUnit;
use crate::prompt::{Output, OutputArgs};
use admin::learning_output;
use anyhow::{Result, anyhow};
use clap::Args;
use formatting::{number, plural};
use learning::schedule::Schedule;
use model_service::retraining::month::{self, DayReport, MonthConfig};
use models::calibration::Budget;
use serde_json::json;
use traffic::month::DAYS;

#[derive(Args)]
pub struct MonthArgs {
    /// Random seed for the traffic
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Time to simulate
    #[arg(long = "duration", value_name = "DURATION")]
    #[arg(default_value = format!("{DAYS}d"))]
    #[arg(value_parser = TimeUnit::DAYS.whole::<u32>(1..=DAYS))]
    days: u32,
    /// False positive budget: N/day, N/million (events) or N%
    #[arg(long, default_value = "10/million", value_name = "RATE")]
    budget: Budget,
    /// Give each finding its true label at the end of its day
    #[arg(long)]
    labels: bool,
    /// Stop retraining after this long, for comparison
    #[arg(long = "retrain-for", value_name = "DURATION")]
    #[arg(default_value = format!("{DAYS}d"))]
    #[arg(value_parser = TimeUnit::DAYS.whole::<u32>(0..=u32::MAX))]
    until: u32,
    /// Hyperparameter tuning trials per cycle
    #[arg(long, default_value_t = 0)]
    trials: u32,
    #[command(flatten)]
    printed: OutputArgs,
}

pub fn run(args: &MonthArgs) -> Result<()> {
    let MonthArgs { seed, days, budget, labels, until, trials, .. } = *args;
    let schedule = Schedule { trials, ..Schedule::default() };
    let on_day = |day: DayReport| match args.printed.output {
        Output::Json => println!("{}", json!(day)),
        Output::Text => show(&day),
    };
    month::run(MonthConfig { seed, days, budget, schedule, labels, until }, on_day)
        .map_err(|error| anyhow!(error))
}

fn show(day: &DayReport) {
    // Days count from 1, which is a Monday.
    let weekday = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"][day.day as usize % 7];
    let false_positives = plural(day.false_findings as u64, "false positive", "false positives");
    // The news is the ground truth: what the simulation has introduced on this day.
    let news = day.news.as_ref().map_or_else(String::new, |news| format!("  [{news}]"));
    println!("day {:2} {weekday}  {} events, {false_positives}{news}", day.day, number(day.events));

    for attack in &day.attacks {
        println!("  DETECTED {attack}");
    }
    for (cause, classes) in &day.cycles {
        for class in classes {
            let summary = learning_output::class_result(class).headline;
            println!("  {}, {summary}", cause.description());
        }
    }
}
