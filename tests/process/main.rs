//! The default tier's tests of the `watchfire` binary: one-shot commands, and one cluster that
//! fails over. They need no other program, no privilege and no data set.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "a test binary")]

#[path = "../support/host/mod.rs"]
mod os;
#[path = "../support/mod.rs"]
mod support;

mod activities;
mod api_calls;
mod archive;
mod bench;
mod budgets;
mod clocks;
mod cluster;
mod collected_files;
mod command;
mod config;
mod context;
mod ddos;
mod digest;
mod evaluate;
mod evidence;
mod failover;
mod finding_forecast;
mod first_seen;
mod floods;
mod forecast;
mod hunting;
mod incident_pages;
mod incidents;
mod incomplete;
mod indicators;
mod intrusions;
mod invitations;
mod label;
mod learning;
mod limits;
mod logons;
mod memory;
mod networks;
mod ordinary_activity;
mod ordinary_days;
mod ordinary_month;
mod outputs;
mod packets;
mod parallel_decoding;
mod parsers;
mod ports;
mod proxies;
mod quality;
mod readme;
mod reference;
mod respond;
mod rules;
mod search;
mod search_answers;
mod sign_ins;
#[cfg(feature = "simulate")]
mod simulate;
mod state_modes;
mod suppression;
mod terminal_escapes;
mod timeline;
mod unanalyzed;
mod usability;
mod windows;

testkit::install_content!();
