//! Workloads that use the services of a whole node as people do, and check what they get.
//!
//! Each is a *scenario*. Its `operate` is called at a fixed rate while faults occur, for
//! `plan.duration`. After healing, it has `plan.heal` to reach its `outcome`, such as a complete
//! search result, which is polled until it succeeds.

mod attacks;
mod containment;
mod context;
mod edge;
mod erasures;
mod log;
mod noise;
mod rotations;
mod searches;
mod sites;
mod tenants;

pub use context::Context;

use super::environment::SetupError;
use crate::experiment::WorkloadKind;
use crate::plan::{Micros, PlannedWorkload, SECOND};
use cluster::BoxFuture;
use context::Scenario;
use std::time::Duration;
use tokio::time::{MissedTickBehavior, interval, sleep, timeout};

/// The time after healing within which a scenario must reach its outcome.
pub const RECOVERY_BOUND: Micros = 40 * SECOND;

/// Ends an operation that a fault holds up.
const OPERATION_TIMEOUT: Duration = Duration::from_secs(8);

const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Prepares the scenarios of the plan, and returns the task of each.
pub async fn set_up(cx: Context) -> Result<Vec<BoxFuture<'static, ()>>, SetupError> {
    let mut tasks = Vec::new();
    for planned in &cx.plan.workloads {
        tasks.push(match planned.kind {
            WorkloadKind::Searches => prepare::<searches::Searches>(&cx, planned).await?,
            WorkloadKind::Attacks => prepare::<attacks::Attacks>(&cx, planned).await?,
            WorkloadKind::Tenants => prepare::<tenants::Tenants>(&cx, planned).await?,
            WorkloadKind::Erasures => prepare::<erasures::Erasures>(&cx, planned).await?,
            WorkloadKind::Rotations => prepare::<rotations::Rotations>(&cx, planned).await?,
            WorkloadKind::Sites => prepare::<sites::Sites>(&cx, planned).await?,
            WorkloadKind::Edge => prepare::<edge::Edge>(&cx, planned).await?,
            WorkloadKind::Containment => prepare::<containment::Containment>(&cx, planned).await?,
            WorkloadKind::Noise => prepare::<noise::Noise>(&cx, planned).await?,
            _ => continue,
        });
    }
    Ok(tasks)
}

async fn prepare<S: Scenario>(
    cx: &Context,
    planned: &PlannedWorkload,
) -> Result<BoxFuture<'static, ()>, SetupError> {
    let mut scenario = S::set_up(cx).await?;
    let cx = cx.clone();
    // A scenario is one client, which works at the rate of the whole workload.
    let pace = Duration::from_micros(planned.every) / planned.clients;

    Ok(Box::pin(async move {
        let mut ticks = interval(pace);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        for number in 0.. {
            ticks.tick().await;
            if cx.now() >= cx.plan.duration {
                break;
            }
            let _interrupted = timeout(OPERATION_TIMEOUT, scenario.operate(&cx, number)).await;
        }
        await_outcome(&cx, &mut scenario).await;
    }))
}

/// Polls a scenario's outcome until just before the end of the run.
async fn await_outcome<S: Scenario>(cx: &Context, scenario: &mut S) {
    let Some(invariant) = S::OUTCOME else { return };
    let mut last = Err("the cluster did not respond".to_owned());
    let poll = async {
        while last.is_err() {
            if let Ok(outcome) = timeout(OPERATION_TIMEOUT, scenario.outcome(cx)).await {
                last = outcome;
            }
            sleep(POLL_INTERVAL).await;
        }
    };
    let remaining = cx.plan.end().saturating_sub(cx.now() + SECOND);
    let _ended = timeout(Duration::from_micros(remaining), poll).await;

    // Report a failure only if the cluster had time to recover and all nodes are up. A node that
    // stays down may hold the only copy of what is missing.
    if last.is_ok() || (cx.plan.heal >= RECOVERY_BOUND && cx.are_all_nodes_up()) {
        cx.check(invariant, last);
    }
}
