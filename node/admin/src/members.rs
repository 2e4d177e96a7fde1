//! Members of a cluster: voters, removal, and barred names.

use super::asking::{NODE_TIME, ask, leader, member, propose, unexpected};
use super::{Answers, Cluster, Error, Outcome};
use cluster::control::Error::{NoLeader, Unreachable};
use cluster::control::{ControlRequest, ControlResponse, NodeStatus};
use cluster::coordinator::Link;
use cluster::fabric::{Caller, Who};
use regions::control_log::Command;
use serde::Serialize;
use std::collections::BTreeSet;
use std::fmt;
use utoipa::ToSchema;

/// A voter that the leader has not heard for so long does not count as one that can agree: nodes
/// tell each other twice a second that they are there.
const SILENT_MS: u64 = 2_000;

/// A change of a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum MembershipChange {
    /// It votes.
    Promote,
    /// It becomes a learner, without a vote.
    Demote,
    /// It is removed for good.
    Remove {
        /// Bar its name first, so that its key is useless at once.
        bar: bool,
    },
}

/// The effect of a change of a member on the voters.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct MembershipPlan {
    /// The member.
    pub name: String,
    /// What becomes of it.
    pub change: MembershipChange,
    /// Who votes then.
    pub voters: Vec<String>,
    /// Those of them that answer nobody now.
    pub silent: Vec<String>,
}

impl MembershipPlan {
    /// How many voters have to agree then.
    pub const fn majority(&self) -> usize {
        self.voters.len() / 2 + 1
    }

    /// Whether the voters that answer could agree on anything.
    pub const fn agrees(&self) -> bool {
        self.voters.len() - self.silent.len() >= self.majority()
    }
}

impl fmt::Display for MembershipPlan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let word = match self.change {
            MembershipChange::Promote => "becomes a voter",
            MembershipChange::Demote => "becomes a learner without a vote",
            MembershipChange::Remove { .. } => "is removed for good; its id is never used again",
        };
        let (count, majority) = (self.voters.len(), self.majority());
        write!(
            f,
            "{} {word}. The voters are then {}: the quorum is {majority} of {count}, {} may fail",
            self.name,
            self.voters.join(", "),
            count.saturating_sub(majority)
        )?;
        if count % 2 == 0 {
            f.write_str("; one voter less would tolerate as many failures")?;
        }
        if !self.agrees() {
            let silent = self.silent.join(", ");
            write!(f, ". NOTHING COULD BE AGREED ON: {silent} does not answer")?;
        }
        if self.change == (MembershipChange::Remove { bar: true }) {
            let name = &self.name;
            write!(f, ". Its name is barred until `watchfire cluster unbar {name}`")?;
        }
        Ok(())
    }
}

/// Barred names: no node accepts their certificates.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, ToSchema)]
pub struct Barred {
    /// Of nodes.
    pub nodes: Vec<String>,
    /// Of operators.
    pub operators: Vec<String>,
}

impl Cluster {
    /// What a change of a member would do.
    ///
    /// # Errors
    /// [`Error::NoAnswer`], [`Error::Unknown`].
    pub async fn plan_membership(
        &self,
        name: &str,
        change: MembershipChange,
    ) -> Result<MembershipPlan, Error> {
        planned(&self.statuses().await?, &self.heard().await?, name, change)
    }

    /// The nodes that the leader hears now, itself too; none without a leader.
    async fn heard(&self) -> Result<BTreeSet<u64>, Error> {
        let view = match self.leader(&ControlRequest::LeaderRegions).await {
            Ok(ControlResponse::Regions(view)) => view,
            Ok(other) => return unexpected(&other),
            Err(_) => return Ok(BTreeSet::new()),
        };
        let now = |link: &Link| link.heard_ms.is_some_and(|ms| ms < SILENT_MS);
        let heard = view.links.iter().filter(|(_, link)| now(link)).map(|(id, _)| *id);
        Ok(heard.chain([view.node]).collect())
    }

    /// Changes a member; gives what was done.
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn change_membership(
        &self,
        name: &str,
        change: MembershipChange,
    ) -> Result<MembershipPlan, Error> {
        let answers = self.statuses().await?;
        let plan = planned(&answers, &self.heard().await?, name, change)?;
        if !plan.agrees() {
            let silent = plan.silent.join(", ");
            return Err(Error::Declined(format!(
                "without {name} {} of {} voters would have to agree, and {silent} does not answer: \
                 bring it back or remove it first",
                plan.majority(),
                plan.voters.len()
            )));
        }
        let mut nodes = self.nodes.clone();
        let owned = name.to_owned();
        let request = match change {
            MembershipChange::Promote => ControlRequest::Promote(owned),
            MembershipChange::Demote => ControlRequest::Demote(owned),
            MembershipChange::Remove { .. } => ControlRequest::Remove(owned),
        };
        if change == (MembershipChange::Remove { bar: true }) {
            // Through the other nodes: a barred one gets no answers.
            let all = answers.values().flatten().flat_map(|s| s.members.values());
            nodes = all.filter(|m| m.name != name).map(|m| m.address.clone()).collect();
            nodes.sort_unstable();
            nodes.dedup();
            let command = Command::Bar { name: name.into(), operator: false };
            propose(&self.fabric, &nodes, command).await?;
        }
        match leader(&self.fabric, &nodes, &request).await {
            Ok(ControlResponse::Done) => Ok(plan),
            Ok(other) => unexpected(&other),
            // Time ran out, perhaps while a leader was working on it.
            Err(Error::Control(error @ (NoLeader(_) | Unreachable(_)))) => {
                Err(Error::OutcomeUnknown(error.to_string()))
            }
            Err(error) => Err(error),
        }
    }

    /// Whether who asks is a node that is a member, under the id that it says, and is not barred.
    ///
    /// # Errors
    /// [`Error::Declined`] when it is not, and any [`Error`] when that is not known.
    pub async fn knows(&self, caller: &Caller) -> Result<(), Error> {
        let (identity, barred) = (&caller.identity, self.barred().await?);
        let answers = self.statuses().await?;
        let newest = answers.values().flatten().max_by_key(|status| status.applied);
        let member = newest.and_then(|status| status.members.get(&caller.node));
        match &identity.who {
            Who::Node { name, .. } if barred.nodes.contains(name) => {
                Err(Error::Declined(format!("{identity} is barred")))
            }
            Who::Node { name, region }
                if member.is_some_and(|m| (&m.name, &m.region) == (name, region)) =>
            {
                Ok(())
            }
            _ => Err(Error::Declined(format!("{identity} is not a member of the cluster"))),
        }
    }

    /// Whether there is a member of this name.
    ///
    /// # Errors
    /// [`Error::NoAnswer`], [`Error::Unknown`].
    pub async fn has_member(&self, name: &str) -> Result<(), Error> {
        member(&self.first().await?.1, name).map(|_| ())
    }

    /// Has a member make a snapshot of the control log now, and shorten its log.
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn snapshot(&self, name: &str) -> Result<(), Error> {
        let node = self.node(Some(name)).await?;
        match ask(&node.fabric, &node.address, &ControlRequest::Snapshot, NODE_TIME).await? {
            ControlResponse::Done => Ok(()),
            other => unexpected(&other),
        }
    }

    /// Bars a name of a node or an operator, or removes the bar.
    ///
    /// # Errors
    /// As [`Cluster::propose`].
    pub async fn bar(&self, name: &str, operator: bool, bars: bool) -> Result<Outcome, Error> {
        let name = name.into();
        let command =
            if bars { Command::Bar { name, operator } } else { Command::Unbar { name, operator } };
        self.propose(command).await
    }

    /// The names that are barred.
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn barred(&self) -> Result<Barred, Error> {
        match self.leader(&ControlRequest::Barred).await? {
            ControlResponse::Barred(nodes, operators) => Ok(Barred { nodes, operators }),
            other => unexpected(&other),
        }
    }
}

fn planned(
    answers: &Answers<NodeStatus>,
    heard: &BTreeSet<u64>,
    name: &str,
    change: MembershipChange,
) -> Result<MembershipPlan, Error> {
    let Some(known) = answers.values().flatten().max_by_key(|s| s.applied) else {
        let why = |(name, said): (&String, &Result<NodeStatus, Error>)| {
            Some((name.clone(), said.as_ref().err()?.to_string()))
        };
        return Err(Error::NoAnswer(answers.iter().filter_map(why).collect()));
    };
    member(known, name)?;
    let id = known.members.iter().find(|(_, m)| m.name == name).map(|(id, _)| *id);
    let mut voters = known.voters.clone();
    if change == MembershipChange::Promote {
        voters.extend(id);
    } else {
        voters.retain(|voter| Some(*voter) != id);
    }
    let name_of = |id: &u64| known.members.get(id).map_or("?", |m| &m.name).to_owned();
    // One that this machine does not reach may well answer the leader.
    let answers = |id: &u64| answers.get(&name_of(id)).is_some_and(Result::is_ok);
    let silent = voters.iter().filter(|id| !answers(id) && !heard.contains(id));
    let silent = silent.map(name_of).collect();
    let voters = voters.iter().map(name_of).collect();
    Ok(MembershipPlan { name: name.to_owned(), change, voters, silent })
}
