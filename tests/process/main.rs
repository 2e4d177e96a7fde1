//! Black-box tests of the `watchfire` binary: exit codes, signals, kills and shared state.
//!
//! Only behavior that needs a real process is tested here; internals are tested in their own
//! crates. `cargo test --test process -- --ignored` runs fifty kills instead of ten.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "a test binary")]

mod access;
mod actor_control;
mod api;
mod bench;
mod browser;
mod bundle;
mod changes;
mod clocks;
mod cluster;
mod command;
mod config;
mod conn;
mod console;
mod deliveries;
mod deploy;
mod digest;
mod evaluate;
mod evidence;
mod feed;
mod finding_forecast;
mod fixtures;
mod floods;
mod follow;
mod forecast;
mod half_open;
mod health;
mod idle;
mod ingest;
mod install;
mod invitations;
mod kills;
mod label;
mod learning;
mod limits;
mod logons;
mod monitoring;
mod networks;
mod nodes;
mod notify;
mod packages;
mod pages;
mod parity;
mod ports;
mod prometheus;
mod quality;
#[cfg(feature = "simulate")]
mod real_nodes;
mod reference;
mod regions;
mod residency;
mod respond;
mod restores;
mod rules;
mod selection;
mod send;
mod send_follow;
mod shippers;
mod sites;
mod storage_faults;
mod streams;
mod suppression;
mod takeovers;
mod traces;
mod tutorial;
mod unanalyzed;
mod up;
mod upgrades;
mod usability;
mod windows;
mod wiretap;
