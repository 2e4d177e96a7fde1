//! The system tier: real clusters, signals, disk faults and upgrades.
//!
//! These tests need Linux, root, a C compiler, util-linux and tzdata. `.ci/run system` runs them.
//! The ignored ones take minutes or measure time, and `.ci/run full` runs those.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "a test binary")]

#[path = "../support/mod.rs"]
mod support;

mod access;
mod actor_control;
mod api;
mod api_calls;
mod approvals;
mod archive;
mod budgets;
mod bundle;
mod changes;
mod clocks;
mod cluster;
mod config;
mod context;
mod ddos;
mod deliveries;
mod deploy;
mod evidence;
mod federation;
mod feed;
mod field_names;
mod finding_forecast;
mod floods;
mod follow;
mod half_open;
mod health;
mod idle;
mod incident_pages;
mod incidents;
mod ingest;
mod intrusions;
mod investigations;
mod invitations;
mod kills;
mod learning;
mod limits;
mod log_forms;
mod logons;
mod long_fields;
mod membership;
mod memory;
mod monitoring;
mod networks;
mod notify;
mod offline_audit;
mod packets;
mod parallel_decoding;
mod parity;
mod parsers;
#[cfg(feature = "simulate")]
mod real_nodes;
mod regions;
mod released;
mod residency;
mod response_safety;
mod restores;
mod rule_pages;
mod search;
mod selection;
mod send;
mod send_follow;
mod shared_cluster;
mod sites;
mod source_status;
mod storage_faults;
mod streams;
mod takeovers;
mod tenants;
mod traces;
mod up;
mod upgrades;
mod usability;
mod user_pages;
mod wait;
mod windows;
