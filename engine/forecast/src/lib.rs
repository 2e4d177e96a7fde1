//! Time series forecasting: turns a series of counts or rates into point forecasts with calibrated
//! prediction intervals. The crate performs no I/O; callers supply the data and persist the state.
//!
//! Start with [`Model::fit`]. It takes a [`Series`], fits the ensemble [`members`], validates each
//! on past origins, combines them or selects one, and stores the residuals. [`Model::forecast`]
//! then produces a [`Forecast`] from any later state of the series. As observations arrive,
//! [`online`] adapts the intervals and tracks the errors. [`windows`] finds critical windows,
//! [`capacity`] estimates the required capacity, and [`backtest`] measures past accuracy.
//!
//! A series has one value per *step*, such as an hour. A *season* is a cycle in the values: for
//! hourly data, the *short* one is a day and the *long* one a week. A *member* is one forecasting
//! method, and a *baseline* is a naive one that the model must beat. Members read the values on the
//! *modelling scale* (`past.z`): as logarithms, as square roots or unchanged. An *origin* is a
//! point in the past from which a forecast is made and compared with what followed, and the
//! *residuals* are the errors of such forecasts.
//!
//! All functions are deterministic: the same series produces byte-identical output. Models are
//! univariate and use no exogenous variables.

pub mod backtest;
pub mod capacity;
pub mod ceiling;
pub mod forecast;
pub mod forecaster;
pub mod forecasters;
pub mod history;
pub mod limits;
mod linear;
pub mod member;
pub mod members;
mod mix;
pub mod model;
pub mod online;
pub mod scale;
pub mod series;
pub mod shift;
pub mod skill;
pub mod spread;
mod stats;
pub mod strength;
pub mod trend;
mod validation;
pub mod windows;

pub use forecast::{Band, Forecast, WeightedMethod};
pub use forecaster::Forecaster;
pub use forecasters::{Forecasters, Outlook};
pub use history::{History, Measure, Subject};
pub use members::Kind;
pub use model::{ForecastConfig, Model};
pub use online::OnlineCalibration;
pub use series::{Grid, RowPolicy, Seasons, Series};
