//! Size limits and the reasons for them.

/// Twenty years of hours, or 3 MB. A larger table cannot be hourly counts.
pub const MAX_ROWS: usize = 175_200;

/// Maximum length of a series. Without it, one row with a wrong year would allocate memory for
/// every hour in between.
pub const MAX_STEPS: usize = 175_200;

/// Number of recent long seasons that models are fitted to. Older values have little predictive
/// value for next week, and fitting a quarter of hourly data takes under ten milliseconds.
pub const FITTED_SEASONS: usize = 13;

/// The longest forecast, in long seasons (weeks). Beyond a week, a forecast is only the weekly
/// profile and a guess at its level.
pub const MAX_HORIZON_SEASONS: usize = 1;

/// Maximum absolute value. Keeps squared sums over a series far from overflow.
pub const MAX_VALUE: f64 = 1e100;

/// Maximum number of interval levels per request. No chart shows more.
pub const MAX_LEVELS: usize = 16;

/// Maximum number of continuously forecast series. Each fit takes a few milliseconds, for a total
/// of about one second per hour.
pub const MAX_SUBJECTS: usize = 256;
