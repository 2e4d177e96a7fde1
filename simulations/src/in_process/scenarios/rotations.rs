//! V2: key rotations complete, although the power fails while files are being rewritten. The world
//! [inspects](crate::in_process::inspection) each disk whenever its node ends.
//!
//! The keys are those of encryption at rest.

use super::context::{Context, Scenario, pick};
use super::log::{Log, Logon};
use crate::in_process::environment::SetupError;
use domain::lock;

/// About the number of writes and syncs that a rotation takes on a small node.
const OPERATIONS_PER_ROTATION: usize = 400;

/// A log that gives the disks something to hide, and the latest generation of keys.
pub struct Rotations {
    log: Log,
    generation: u64,
}

impl Scenario for Rotations {
    const OUTCOME: Option<&'static str> = Some("V2");

    async fn set_up(cx: &Context) -> Result<Self, SetupError> {
        Ok(Self { log: Log::new(cx, "sealed"), generation: 0 })
    }

    async fn operate(&mut self, cx: &Context, number: u32) -> Result<(), String> {
        // The inspection searches the disks for the account name that this prefix yields.
        self.log.guess(&Logon::new("sealed", 5, number));
        self.log.ship(cx).await?;

        self.generation = cx.cluster.rotate_vault().await.map_err(|error| error.to_string())?;
        // Cut one node's power at a random point of the rotation, except in a plan without faults
        // and after the time for faults has ended.
        if !cx.plan.faults.is_empty() && cx.now() < cx.plan.duration {
            let operations = pick(OPERATIONS_PER_ROTATION) as u64;
            lock(&cx.disks[cx.any_node()]).power_cut_after = Some(operations);
        }
        Ok(())
    }

    async fn outcome(&mut self, cx: &Context) -> Result<(), String> {
        for (node, status) in cx.cluster.vault_status().await.map_err(|error| error.to_string())? {
            let status = status.map_err(|error| format!("{node}: {error}"))?;
            if !status.complete || status.generation < self.generation {
                return Err(format!("{node} has not completed a rotation: {:?}", status.error));
            }
        }
        Ok(())
    }
}
