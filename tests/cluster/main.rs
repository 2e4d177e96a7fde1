//! Clusters in simulation. Nodes and commands are the production code, which runs in the test's
//! process on a simulated network and a paused clock.
//!
//! A run depends only on its seed, which a failed test prints. `WATCHFIRE_SEED` chooses another.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "a test binary")]

mod os;
#[path = "../support/mod.rs"]
mod support;

mod access;
mod actor_control;
mod api_calls;
mod approvals;
mod archive;
mod assets;
mod backups;
mod bucket_listing;
mod budgets;
mod bundle;
mod changes;
mod collected_files;
mod collectors;
mod confidence;
mod containment;
mod context;
mod ddos;
mod deliveries;
mod deploy;
mod detached;
mod diagnostics;
mod divisions;
mod erased_copies;
mod evidence;
mod exit_codes;
mod federation;
mod field_names;
mod filters;
mod finding_forecast;
mod floods;
mod incident_pages;
mod incident_rules;
mod incident_subscriptions;
mod incidents;
mod incomplete_logs;
mod ingest;
mod intrusions;
mod investigations;
mod investigator;
mod learning;
mod limits;
mod locked_users;
mod log_forms;
mod logons;
mod long_fields;
mod membership;
mod monitoring;
mod navigation;
mod networks;
mod new_cluster;
mod noise;
mod notify;
mod offline_audit;
mod onboarding;
mod order;
mod ordinary_operation;
mod parity;
mod parsers;
mod parties;
mod policy;
mod preferences;
mod pretrained;
mod priorities;
mod quoted_commands;
mod refusals;
mod regions;
mod released;
mod reminders;
mod residency;
mod response_safety;
mod restores;
mod rule_pages;
mod search;
mod second_factor;
mod secrets;
mod selection;
mod send;
mod settling;
mod simulation;
mod sites;
mod sorting;
mod source_status;
mod stalls;
mod storage_faults;
mod stories;
mod streams;
mod subscriptions;
mod tenants;
mod tickets;
mod trust;
mod upgrades;
mod user_pages;
mod wait;
mod windows;

testkit::install_content!();
