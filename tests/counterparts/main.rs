//! The counterparts tier: tests with other programs, a browser, Kubernetes and public data.
//!
//! `.ci/run counterparts` installs the programs and runs these tests. The Python modules in this
//! directory are started by `python.rs`.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "a test binary")]

#[path = "../support/host/mod.rs"]
mod os;
#[path = "../support/mod.rs"]
mod support;

mod archive;
mod browser;
mod console;
mod deploy;
mod install;
mod investigation;
mod late_responses;
mod nats;
mod packages;
mod packets;
mod pages;
mod parsers;
mod prometheus;
mod python;
mod queue;
mod respond;
mod shippers;
mod sites;

testkit::install_content!();
