//! Actors that consume detection results, such as the forecaster.

pub mod forecaster;
