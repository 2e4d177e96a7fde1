//! Watches over a running node.
//!
//! The [`checker`] warns of impending problems, and drives the [`renewal`] of the certificate and
//! the [`source_monitor`]. [`progress`] reports unfinished work. Each subsystem supplies its own
//! warnings through `observability`. [`diagnostics`] serves the node's dependencies, its logged
//! errors and its [`own_metrics`]. [`reminders`] notifies people of what waits for them, and
//! [`stalls`] acts on events that get no verdicts.

pub mod checker;
pub mod diagnostics;
pub mod own_metrics;
pub mod progress;
pub mod reminders;
pub mod renewal;
pub mod source_monitor;
pub mod stalls;
