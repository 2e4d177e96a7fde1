//! The catalogue of forecasting methods.
//!
//! A `Fit` is a member with its fitted parameters. A *lag* is the distance, in steps, to an earlier
//! value from which a member predicts. `past.short(at)` and `past.long(at)` are the positions of an
//! index within the two seasons.

mod daily;
mod decomposed;
mod flat;
mod lagged;
mod profile;
mod seasonal;
mod smoothed;

pub(crate) use decomposed::moving_average;

use crate::member::{Member, Observations};
use crate::series::Seasons;
use crate::stats::min_max;
use serde::{Deserialize, Serialize};

/// Generates the `Kind` and `Fit` enums and their dispatch methods from one list of members.
macro_rules! catalogue {
    ($($kind:ident = $member:ty),+ $(,)?) => {
        /// A forecasting method.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[derive(Serialize, Deserialize, utoipa::ToSchema)]
        #[schema(as = ForecastMethod)]
        pub enum Kind {
            $(#[doc = concat!("See `", stringify!($member), "`.")] $kind,)+
        }

        #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
        pub(crate) enum Fit {
            $($kind($member),)+
        }

        impl Kind {
            /// All methods, in catalogue order.
            pub const ALL: &[Self] = &[$(Self::$kind,)+];

            pub const fn name(self) -> &'static str {
                match self { $(Self::$kind => <$member>::NAME,)+ }
            }

            /// Returns the minimum number of values for fitting.
            pub fn needs(self, seasons: Seasons) -> usize {
                match self { $(Self::$kind => <$member>::min_len(seasons),)+ }
            }

            pub(crate) fn fit(self, past: &Observations<'_>) -> Option<Fit> {
                if past.z.len() < self.needs(past.seasons).max(1) {
                    return None;
                }
                match self { $(Self::$kind => <$member>::fit(past).map(Fit::$kind),)+ }
            }
        }

        impl Fit {
            pub(crate) fn kind(&self) -> Kind {
                match self { $(Self::$kind(_) => Kind::$kind,)+ }
            }

            pub(crate) fn forecast(&self, past: &Observations<'_>, horizon: usize) -> Vec<f64> {
                match self { $(Self::$kind(member) => member.forecast(past, horizon),)+ }
            }
        }
    };
}

catalogue! {
    Lagged = lagged::Lagged,
    Daily = daily::Daily,
    Smoothed = smoothed::Smoothed,
    Decomposed = decomposed::Decomposed,
    Profile = profile::Profile,
    Seasonal = seasonal::Seasonal,
    Flat = flat::Flat,
}

impl Kind {
    /// The ensemble members, weighted by their errors.
    pub const ENSEMBLE: [Self; 4] = [Self::Lagged, Self::Daily, Self::Smoothed, Self::Decomposed];

    /// The baselines that the other methods must beat.
    pub const BASELINES: [Self; 2] = [Self::Seasonal, Self::Flat];
}

/// Recursive forecasts are clamped to the observed range, extended on both sides by this fraction
/// of it. An autoregression fitted to few values could otherwise diverge.
const RANGE_MARGIN: f64 = 0.5;

/// Returns the permitted forecast range: the range of `values` plus a margin.
pub(crate) fn range(values: &[f64]) -> (f64, f64) {
    let (low, high) = min_max(values);
    let extra = RANGE_MARGIN * (high - low);
    (low - extra, high + extra)
}

/// Returns the distinct lags, ascending, that leave at least half of `values` for fitting.
fn lags(candidates: impl IntoIterator<Item = usize>, values: usize) -> Vec<usize> {
    let mut lags: Vec<usize> =
        candidates.into_iter().filter(|lag| *lag > 0 && *lag <= values / 2).collect();
    lags.sort_unstable();
    lags.dedup();
    lags
}
