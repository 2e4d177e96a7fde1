//! The kinds of option that every command spells in the same way.
//!
//! | Kind | Spelling | Values |
//! |---|---|---|
//! | Duration | `--for`, `--every`, `--timeout` and others, with `DURATION` | `90s`, `12h`, `30d` |
//! | Time range | `--since TIME`, `--until TIME` | A date, a time or an age |
//! | Format of standard output | `--output FORMAT` | `text`, `json`, `ndjson`, `csv` |
//! | Destination | `--out FILE`, `--out DIR` | A path |
//! | Accepting an incomplete result | `--allow-incomplete` | |
//! | Accepting a name that the cluster does not know | `--allow-unknown` | |
//! | Discarding something else that is in the way | `--replace` | |
//!
//! A duration without a unit is read in the [`TimeUnit`] of its option.

use crate::exit;
use crate::prompt::{ClusterArgs, Output};
use anyhow::{Context as _, Result, ensure};
use clap::Args;
use domain::Timestamp;
use search::TimeRange;
use std::ops::RangeInclusive;
use std::process::ExitCode;

/// The option of every command whose result can be incomplete.
#[derive(Args, Clone, Copy, Default)]
pub struct IncompleteArgs {
    /// Exit with 0 instead of 5 if the result is incomplete
    #[arg(long)]
    allow_incomplete: bool,
}

impl IncompleteArgs {
    /// Returns the exit code of a command that did not fail. The caller has said what is missing.
    pub fn exit_code(self, is_complete: bool) -> ExitCode {
        if is_complete || self.allow_incomplete {
            return ExitCode::SUCCESS;
        }
        eprintln!("watchfire: the result is incomplete; --allow-incomplete accepts that");
        exit::INCOMPLETE.into()
    }
}

/// Options of a command that needs an answer from every node.
#[derive(Args)]
pub struct AllNodesArgs {
    #[command(flatten)]
    pub incomplete: IncompleteArgs,
    #[command(flatten)]
    pub common: ClusterArgs,
}

/// The output format of a command that needs no cluster.
#[derive(Args, Clone)]
pub struct FormatArgs {
    /// Output format
    #[arg(long, value_enum, value_name = "FORMAT", default_value_t = Output::Text)]
    output: Output,
}

impl FormatArgs {
    pub fn is_json(&self) -> bool {
        self.output == Output::Json
    }
}

/// The unit in which a command counts a duration.
#[derive(Clone, Copy)]
pub struct TimeUnit {
    symbol: &'static str,
    secs: f64,
}

impl TimeUnit {
    pub const MICROS: Self = Self { symbol: "us", secs: 1e-6 };
    pub const SECONDS: Self = Self { symbol: "s", secs: 1.0 };
    pub const MINUTES: Self = Self { symbol: "m", secs: 60.0 };
    pub const HOURS: Self = Self { symbol: "h", secs: 3_600.0 };
    pub const DAYS: Self = Self { symbol: "d", secs: 86_400.0 };

    /// Parses a duration into a number of this unit.
    pub fn parse(self, text: &str) -> Result<f64> {
        // A value in this unit is not converted, since rounding would change generated logs.
        let exact = text.strip_suffix(self.symbol).unwrap_or(text).parse::<f64>().ok();
        exact
            .or_else(|| domain::duration::parse_secs(text).map(|secs| secs / self.secs))
            .filter(|count| count.is_finite() && *count >= 0.0)
            .context("expected a duration such as 90s, 15m, 12h, 30d or 2w")
    }

    /// Returns a value parser for any number of this unit.
    pub fn fractional(self) -> impl Fn(&str) -> Result<f64> + Clone {
        move |text| self.parse(text)
    }

    /// Returns a value parser for a whole number of this unit within `range`.
    pub fn whole<T>(self, range: RangeInclusive<T>) -> impl Fn(&str) -> Result<T> + Clone
    where
        T: TryFrom<u64> + PartialOrd + Clone + std::fmt::Display,
    {
        move |text| {
            let unit = self.symbol;
            let count = self.parse(text)?;
            // A conversion such as that of 1.1h to seconds is not exact.
            ensure!((count - count.round()).abs() < 1e-7, "must be a multiple of 1{unit}");

            let count = T::try_from(count.round() as u64).ok();
            count.filter(|count| range.contains(count)).with_context(|| {
                format!("must be between {}{unit} and {}{unit}", range.start(), range.end())
            })
        }
    }
}

/// Parses a date, a time, or an age that counts back from `now`.
pub fn parse_time(text: &str, now: Timestamp) -> Result<Timestamp> {
    Ok(TimeRange::parse(Some(text), None, now)?.from)
}

#[cfg(test)]
mod tests;
