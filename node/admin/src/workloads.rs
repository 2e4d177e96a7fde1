//! Manual workload moves.

use super::picture::Picture;
use super::{Cluster, Error, MovePlan, Moved};
use regions::control_log::{Command, Refusal};

/// The number of attempts for a move that races with another placement change.
const TRIES: usize = 4;

/// Control log commands, each with its description.
type Steps = Vec<(String, Command)>;

impl Cluster {
    /// Plans moving a workload to the named node.
    ///
    /// # Errors
    /// Returns [`Error::Unknown`], [`Error::Declined`] or [`Error::Unreachable`].
    pub async fn plan_move(&self, workload: u32, to: &str) -> Result<MovePlan, Error> {
        let picture = Picture::take(self).await?;
        let steps = first_steps(&picture, workload, to)?;
        let steps = steps.into_iter().map(|(text, _)| text).collect();
        Ok(MovePlan { steps, ..MovePlan::default() })
    }

    /// Moves a workload to the named node, whose region becomes its home, and waits until it is
    /// active there.
    ///
    /// Once the home region has changed, the leader may move the workload first. The remaining
    /// steps are then planned again.
    ///
    /// # Errors
    /// Fails as [`Self::plan_move`] does, or if a step cannot be committed.
    pub async fn move_workload(&self, workload: u32, to: &str) -> Result<Moved, Error> {
        let mut picture = Picture::take(self).await?;
        first_steps(&picture, workload, to)?;
        let to = picture.by_name(to)?;
        for left in (0..TRIES).rev() {
            let mut overtaken = false;
            for (_, command) in steps(&picture, workload, to)? {
                match self.propose(command).await {
                    Err(Error::Refused(Refusal::StaleEpoch { .. } | Refusal::Placed { .. }))
                        if left > 0 =>
                    {
                        overtaken = true;
                        break;
                    }
                    done => drop(done?),
                }
            }
            if !overtaken {
                break;
            }
            picture = Picture::take(self).await?;
        }
        self.moved(&[(workload, to)].into()).await
    }
}

/// Returns the steps of a move, or an error if the named node already owns the workload.
fn first_steps(picture: &Picture, workload: u32, to: &str) -> Result<Steps, Error> {
    let steps = steps(picture, workload, picture.by_name(to)?)?;
    if steps.is_empty() {
        return Err(Error::Declined(format!("{to} owns workload {workload} already")));
    }
    Ok(steps)
}

fn steps(picture: &Picture, number: u32, to: u64) -> Result<Steps, Error> {
    let known = picture.agreed().workloads.get(&number).ok_or_else(|| Error::Unknown {
        what: "workload",
        name: number.to_string(),
        known: Vec::new(),
    })?;
    let (name, region) = (picture.name(to), picture.region_of(to));
    if let Some(order) = picture.agreed().orders.get(region) {
        return Err(Error::Declined(format!(
            "{region} has the order {order}: workloads that move there would leave at once; \
             `watchfire region failback {region}` ends the order"
        )));
    }
    let mut steps = Vec::new();
    let (home, epoch) = (&known.home, known.epoch);
    if home != region {
        // The old home becomes the failover region, because it holds the workload's state.
        let command = Command::RehomeWorkload {
            workload: number,
            home: region.into(),
            failover: home.as_str().into(),
            expected_home: home.as_str().into(),
            expected_failover: known.failover.as_str().into(),
            expected_epoch: epoch,
        };
        let text = format!("workload {number}: home {home} -> {region}, failover region {home}");
        steps.push((text, command));
    }
    if known.owner != Some(to) {
        let from = known.owner.map_or("nobody", |owner| picture.name(owner));
        let text = format!("workload {number}: {from} -> {name} ({region}), epoch {epoch}");
        let command =
            Command::AssignWorkload { workload: number, owner: Some(to), expected_epoch: epoch };
        steps.push((text, command));
    }
    Ok(steps)
}
