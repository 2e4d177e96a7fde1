//! Learning without I/O: which rows are kept to learn from, when a bundle is due, and how it is
//! made.
//!
//! Models come from `detection`; here are samples, holdouts, calibration of each voter and of the
//! vote, and the bundle. The same rows and seed give the same bytes.
//!
//! Models that are in use go on learning in cycles: [`schedule`] says when, [`recent`] has the
//! rows, [`preparing`] keeps attacks out of them, [`cycle`] tunes and trains, and a [`trial`] on
//! later rows decides by the [`gate`] whether anything is replaced.

pub mod cycle;
mod disturbed;
pub mod evaluation;
pub mod gate;
pub mod insight;
pub mod labels;
pub mod preparing;
pub mod recent;
pub mod sample;
pub mod schedule;
mod scoring;
pub mod training;
pub mod trial;
pub mod tuner;

pub use labels::Labelled;
pub use sample::{Plan, Sample};
pub use training::{CLASS_MIN_ROWS, Error, Settings, train, train_labelled};
