//! Moving a workload by hand.

use super::picture::Picture;
use super::{Cluster, Error, MovePlan, Moved};
use regions::control_log::{Command, Refusal};

/// How often a move is planned again that was overtaken by another.
const TRIES: usize = 4;

/// What has to be asked of the log, each with its words.
type Steps = Vec<(String, Command)>;

impl Cluster {
    /// What giving a workload to the node of this name would do.
    ///
    /// # Errors
    /// [`Error::Unknown`], [`Error::Declined`], [`Error::NoAnswer`].
    pub async fn plan_move(&self, workload: u32, to: &str) -> Result<MovePlan, Error> {
        let picture = Picture::take(self).await?;
        let steps = first_steps(&picture, workload, to)?;
        let steps = steps.into_iter().map(|(text, _)| text).collect();
        Ok(MovePlan { steps, ..MovePlan::default() })
    }

    /// Gives a workload to the node of this name, whose region becomes its home, and waits until
    /// that node acts for it.
    ///
    /// Once its home is another, the leader may bring it there before this does: what is left is
    /// then looked at anew.
    ///
    /// # Errors
    /// Any [`Error`].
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

/// The steps to a node of this name, which does not own the workload yet.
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
        // Where it was at home its state is.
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
