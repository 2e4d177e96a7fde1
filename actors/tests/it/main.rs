//! Integration tests that run real actors on a Tokio runtime.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "a test binary")]

mod common;
mod cost;
mod forecaster;
mod mailbox;
mod service;
mod supervision;
mod worker;
