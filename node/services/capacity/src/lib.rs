//! Acts ahead of time: warns of response targets and critical windows, postpones training, and
//! estimates the nodes and the disk space that the cluster needs.
//!
//! Every node derives the same alerts from replicated data, and each channel's sender delivers
//! them, so neither actor needs a lease. Scaling itself is left to an autoscaler or an operator.
//!
//! Start with [`DeadlineWatch`] and [`CapacityPlanner`].

mod capacity;
mod deadlines;
mod outlook;
mod sizing;

pub use capacity::{CapacityDeps, CapacityPlanner};
pub use deadlines::DeadlineWatch;
