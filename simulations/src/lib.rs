//! Chaos testing for Watchfire clusters.
//!
//! An [`experiment`] describes a topology, workloads and faults. A seed expands it into a [`plan`],
//! which runs on real nodes in one of two worlds: [`in_process`], or in real processes.
//! Both write the same [`journal`], and the [`invariants`] check it afterwards. Failing
//! plans can be minimized with [`shrink`] and rendered with [`report`]. A *workload* here is
//! usually a group of simulated clients of one kind, and the *harness* is the code that carries out
//! a plan.
//!
//! The code under test lives in the other crates; this one only drives and observes it. Start
//! reading at [`experiment`] and [`run`].

mod analyst;
pub mod campaign;
mod client;
mod committed;
mod damaged_logs;
pub mod experiment;
mod http;
pub mod in_process;
mod ingest;
mod intruders;
pub mod invariants;
pub mod journal;
mod learnt;
pub mod library;
pub mod mutants;
mod operations;
pub mod outcome;
pub mod plan;
#[cfg(target_os = "linux")]
pub mod processes;
pub mod report;
pub mod run;
mod run_dir;
mod schedule;
pub mod shrink;
pub mod simulator;
mod targeting;

#[cfg(test)]
testkit::install_content!();
