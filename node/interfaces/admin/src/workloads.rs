//! Manual workload moves.
//!
//! A workload's owner must be in its home or failover region.

use super::placement::PlacementSnapshot;
use super::regions::MoveGoal;
use super::{ClusterClient, Error, MoveOutcome, MovePlan};
use coordination::control_log::{Command, Rejection};

/// The number of attempts for a move that races with another placement change.
const MAX_ATTEMPTS: usize = 4;

/// Control log commands, each with its description.
type MoveSteps = Vec<(String, Command)>;

impl ClusterClient {
    /// Describes the steps of a move to the named node, without performing them.
    pub async fn plan_move(&self, workload: u32, to: &str) -> Result<MovePlan, Error> {
        let snapshot = PlacementSnapshot::fetch(self).await?;
        let steps = first_steps(&snapshot, workload, to)?;
        let steps = steps.into_iter().map(|(text, _)| text).collect();
        Ok(MovePlan { steps, ..MovePlan::default() })
    }

    /// Moves a workload to the named node, whose region becomes its home, and waits until it is
    /// active there.
    ///
    /// Once the home region has changed, the leader may move the workload first. The remaining
    /// steps are then planned again.
    pub async fn move_workload(&self, workload: u32, to: &str) -> Result<MoveOutcome, Error> {
        let mut snapshot = PlacementSnapshot::fetch(self).await?;
        // Only a check. On a later attempt, having no steps left is a success.
        first_steps(&snapshot, workload, to)?;
        let to = snapshot.by_name(to)?;

        for attempts_left in (0..MAX_ATTEMPTS).rev() {
            let mut overtaken = false;
            for (_, command) in steps(&snapshot, workload, to)? {
                match self.propose(command).await {
                    Err(Error::Refused(
                        Rejection::StaleEpoch { .. } | Rejection::WorkloadMoved { .. },
                    )) if attempts_left > 0 => {
                        overtaken = true;
                        break;
                    }
                    result => drop(result?),
                }
            }
            if !overtaken {
                break;
            }
            snapshot = PlacementSnapshot::fetch(self).await?;
        }

        self.wait_for_moves(&[(workload, MoveGoal::Node(to))].into()).await
    }
}

/// Returns the steps of a move, or an error if the named node already owns the workload.
fn first_steps(snapshot: &PlacementSnapshot, workload: u32, to: &str) -> Result<MoveSteps, Error> {
    let steps = steps(snapshot, workload, snapshot.by_name(to)?)?;
    if steps.is_empty() {
        return Err(Error::Declined(format!("{to} already owns workload {workload}")));
    }
    Ok(steps)
}

/// Returns the commands that give workload `number` to the node with the ID `to`. Each states the
/// placement that it expects, and is rejected if that has changed.
fn steps(snapshot: &PlacementSnapshot, number: u32, to: u64) -> Result<MoveSteps, Error> {
    let current = snapshot.authoritative.workloads.get(&number).ok_or_else(|| Error::Unknown {
        kind: "workload",
        name: number.to_string(),
        known: Vec::new(),
    })?;
    let name = snapshot.name(to);
    let region = snapshot.region_of(to);
    if let Some(order) = snapshot.authoritative.orders.get(region) {
        return Err(Error::Declined(format!(
            "cannot move workloads to {region} while its {order} is in effect; run `watchfire \
             region failback {region}` first"
        )));
    }

    let mut steps = Vec::new();
    let home = &current.home;
    let epoch = current.epoch;
    if home != region {
        // The old home becomes the failover region, because it holds the workload's state.
        let command = Command::RehomeWorkload {
            workload: number,
            home: region.into(),
            failover: home.as_str().into(),
            expected_home: home.as_str().into(),
            expected_failover: current.failover.as_str().into(),
            expected_epoch: epoch,
        };
        let text = format!("workload {number}: home region {home} -> {region}, failover to {home}");
        steps.push((text, command));
    }

    if current.owner != Some(to) {
        let from = current.owner.map_or("no owner", |owner| snapshot.name(owner));
        let text = format!("workload {number}: {from} -> {name} ({region}), epoch {epoch}");
        let command =
            Command::AssignWorkload { workload: number, owner: Some(to), expected_epoch: epoch };
        steps.push((text, command));
    }
    Ok(steps)
}
