//! Faults that send corrupted logs or deploy models that flag every event as an attack.

use super::Error;
use super::harness::{Due, Harness};
use super::orders::propose;
use crate::experiment::Target;
use crate::journal::What;
use crate::{learnt, vandals};
use cluster::fabric::Fabric;
use models::rollout::asking::{ask, register};
use models::rollout::message::{ModelRequest, ModelResponse};
use regions::control_log::Command;
use std::sync::Arc;
use std::time::Duration;
use threat::Text;
use tokio::time::{sleep, timeout};

/// Time allowed for a region to start using a bundle.
const ROLLS_OUT: Duration = Duration::from_secs(10);

/// Interval and timeout for polling a bundle's rollout status.
const LOOK: Duration = Duration::from_millis(200);
const PATIENCE: Duration = Duration::from_secs(1);

impl Harness<'_> {
    /// Sends the next corrupted log if the fault is still active.
    pub(super) fn send_damaged(&mut self, at: usize) -> Result<(), Error> {
        if self.schedule.hit(at).is_none() {
            return Ok(());
        }
        let (fabric, nodes) = (self.fabric()?, self.cluster.addresses.to_vec());
        let (shared, plan) = (Arc::clone(&self.shared), self.plan.clone());
        let now = shared.record.now();
        self.cluster.asker.start(async move {
            if let Some(what) = vandals::send(&fabric, nodes, &plan, (at, now)).await {
                shared.record.note(None, what);
            }
        });
        self.after(vandals::EVERY, Due::Knocks(at));
        Ok(())
    }

    /// Deploys a broken bundle to a region, as an operator would, and waits in the background for
    /// its rollback.
    pub(super) fn break_models(&self, at: usize, region: &Target) -> Result<(), Error> {
        let Target::Region(region) = region else { return Ok(()) };
        let (fabric, addresses) = (self.fabric()?, Arc::clone(&self.cluster.addresses));
        let (shared, region) = (Arc::clone(&self.shared), Text::from(region.as_str()));
        let made = learnt::learnt().and_then(|bundle| learnt::broken(&bundle));
        self.cluster.asker.start(async move {
            let used = match made {
                Ok(bytes) => {
                    let rolls_out = roll_out(&fabric, &addresses, &bytes, region);
                    // A bundle that was rolled back in the shadow stage is never accepted.
                    let late = |_| Err("no region was given them in time".into());
                    timeout(ROLLS_OUT, rolls_out).await.unwrap_or_else(late)
                }
                Err(error) => Err(error),
            };
            match used {
                Ok(version) => {
                    shared.record.note(None, What::BadModels(version));
                    until_taken_back(&fabric, &addresses, version).await;
                    shared.record.note(None, What::BadModelsGone(version));
                }
                Err(error) => {
                    let what = format!("models are not used: {error}");
                    shared.record.note(None, What::Doubt(what));
                    shared.record.note(None, What::FaultMissed { fault: at });
                }
            }
        });
        Ok(())
    }
}

/// Rolls a bundle out to a region as a canary. Returns its version.
async fn roll_out(
    fabric: &Fabric,
    addresses: &[String],
    bytes: &[u8],
    region: Text,
) -> Result<u64, String> {
    let first = addresses.first().ok_or("there are no nodes")?;
    let version = register(fabric, first, bytes, false).await.map_err(|e| e.to_string())?;
    let evidence = || Text::from("a trial");
    let shadow = Command::ShadowBundle { version, evidence: evidence() };
    if !propose(fabric, addresses, shadow).await {
        return Err("the bundle may not be tried".into());
    }
    // Retry until the nodes have fetched and tested the bundle.
    let canary = Command::CanaryBundle { version, region, evidence: evidence() };
    while !propose(fabric, addresses, canary.clone()).await {
        sleep(LOOK).await;
    }
    Ok(version)
}

async fn until_taken_back(fabric: &Fabric, addresses: &[String], version: u64) {
    for address in addresses.iter().cycle() {
        let asked = timeout(PATIENCE, ask(fabric, address, &ModelRequest::Standing, &[])).await;
        if let Ok(Ok(ModelResponse::Standing(standing))) = asked
            && standing.bundles.get(&version).is_some_and(|b| b.stage == "rolled back")
        {
            return;
        }
        sleep(LOOK).await;
    }
}
