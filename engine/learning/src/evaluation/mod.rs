//! Offline evaluation on labelled data, using the production scorers and ensemble. Supports tables,
//! flow captures, sessions and command blocks.
//!
//! Ground truth is used only by [`metrics`] and, for labelled training tables, by supervised
//! training. Test data is never used for training or calibration. The CLI handles files and output.

pub mod flows;
pub mod judge;
pub mod measured;
pub mod metrics;
pub mod naming;
pub mod reasons;
pub mod sequences;
pub mod table;
pub mod units;
pub mod users;

pub use judge::{Judge, Judged};
pub use measured::{Evaluation, Measured};
pub use naming::Namer;
pub use reasons::{Reasons, reasons};
pub use table::{Chosen, Layout, Sheet, Use};
