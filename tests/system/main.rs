//! The system tier: real clusters, for what `tests/cluster` cannot simulate.
//!
//! These tests need Linux, root, a C compiler, util-linux and tzdata. `.ci/run system` runs them.
//! The ignored ones take minutes or measure time, and `.ci/run full` runs those.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "a test binary")]

#[path = "../support/host/mod.rs"]
mod os;
#[path = "../support/mod.rs"]
mod support;

mod actor_control;
mod api;
mod archive;
mod backup;
mod bus_credentials;
mod capacity;
mod clocks;
mod cluster;
mod config;
mod deliveries;
mod feed;
mod follow;
mod half_open;
mod health;
mod idle;
mod incident_pages;
mod invitations;
mod kills;
mod learning;
mod limits;
mod memory;
mod monitoring;
mod packets;
mod parallel_decoding;
#[cfg(feature = "simulate")]
mod real_nodes;
mod response_safety;
mod send;
mod send_follow;
mod storage_faults;
mod takeovers;
mod traces;
mod up;
mod usability;

testkit::install_content!();
