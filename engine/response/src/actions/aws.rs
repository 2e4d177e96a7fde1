//! A VPC of AWS: instances of EC2 in quarantine, and addresses denied by a network ACL.
//!
//! The `aws` program speaks for us, and finds the credentials. AWS has no transactions and knows
//! no owners of a change, so an order first leaves a tag with its key and with what undoes it, and
//! removes that last. Whoever comes after a crash goes on from the tags. Nothing lapses by itself.

mod acl;
mod instance;
mod mark;
mod quarantine;
mod talk;

pub(super) use instance::is_id;

use super::{Next, Reply};
use crate::order::Key;
use crate::safety::Policy;
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use talk::Talk;

/// The highest number that AWS lets a rule of a network ACL have.
const LAST_RULE: u16 = 32_766;

/// A VPC, by what was set aside in it for responses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Aws {
    /// The program, with arguments before its own: `["aws", "--profile", "response"]`.
    pub program: Vec<String>,
    /// Such as `eu-central-1`. It has to be said, since nodes may have different ones by default.
    pub region: String,
    /// The URL of EC2's API, if it is not the region's own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub endpoint: Option<String>,
    /// The id of the security group that an instance in quarantine has alone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quarantine_group: Option<String>,
    /// The id of the network ACL in which addresses are denied.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub network_acl: Option<String>,
    /// The first and the last number that rules of responses may have in it.
    pub rules: [u16; 2],
}

impl Default for Aws {
    fn default() -> Self {
        Self {
            program: vec!["aws".into()],
            region: String::new(),
            endpoint: None,
            quarantine_group: None,
            network_acl: None,
            // The ACL that a VPC comes with allows everything by rule 100.
            rules: [1, 99],
        }
    }
}

/// What an order has AWS do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Measure {
    /// Give an instance, known by its id, name or address, this security group alone.
    Quarantine { host: String, group: String },
    /// Drop all from and to a network by this ACL.
    Deny { network: IpNet, acl: String },
}

impl Aws {
    /// Refuses a configuration that would fail when it is needed.
    pub(super) fn check(&self) -> Result<(), &'static str> {
        let fits = |kind, id: &Option<String>| id.as_ref().is_none_or(|id| is_id(kind, id));
        let [first, last] = self.rules;
        if self.region.is_empty() {
            Err("has no `region`")
        } else if self.quarantine_group.is_none() && self.network_acl.is_none() {
            Err("has neither `quarantine_group` nor `network_acl`")
        } else if !fits("sg-", &self.quarantine_group) {
            Err("has a `quarantine_group` that is no id such as sg-0123abcd")
        } else if !fits("acl-", &self.network_acl) {
            Err("has a `network_acl` that is no id such as acl-0123abcd")
        } else if first == 0 || first > last || last > LAST_RULE {
            Err("has `rules` that are not a first and a last number from 1 to 32766")
        } else {
            Ok(())
        }
    }

    /// Takes a measure as a whole or not at all, and gives the id of the instance or the ACL. With
    /// `begun` a part of it may be there already.
    pub(super) fn take(
        &self,
        key: &Key,
        measure: &Measure,
        (policy, begun): (&Policy, bool),
        replies: &[Reply],
    ) -> Next<String> {
        let mut talk = Talk::new(self, key, replies);
        let taken = talk::next(match measure {
            Measure::Quarantine { host, group } => quarantine::put(&mut talk, host, group, policy),
            Measure::Deny { network, acl } => acl::put(&mut talk, acl, *network, self.rules),
        });
        match taken {
            // Nobody undoes an order that has failed, so nothing of it may stay.
            Next::Failed(why) if begun || talk.has_changed() => {
                match self.undo(key, measure, talk.rest()) {
                    Next::Ask(request) => Next::Ask(request),
                    Next::Done(()) => Next::Failed(why),
                    Next::Failed(more) | Next::Unknown(more) => {
                        Next::Unknown(format!("{why}; a part may be done: {more}"))
                    }
                }
            }
            other => other,
        }
    }

    /// Whether the measure of an order is still in force.
    pub(super) fn look(&self, key: &Key, measure: &Measure, replies: &[Reply]) -> Next<bool> {
        let mut talk = Talk::new(self, key, replies);
        let holds = match measure {
            Measure::Quarantine { group, .. } => quarantine::holds(&mut talk, group),
            Measure::Deny { network, .. } => acl::holds(&mut talk, *network),
        };
        talk::next(holds.map_err(talk::Stop::unsure))
    }

    /// Takes back the measure of an order, wherever its tags are. It ends with the last order.
    pub(super) fn undo(&self, key: &Key, measure: &Measure, replies: &[Reply]) -> Next<()> {
        let mut talk = Talk::new(self, key, replies);
        talk::next(match measure {
            Measure::Quarantine { .. } => quarantine::lift(&mut talk),
            Measure::Deny { network, .. } => acl::lift(&mut talk, *network),
        })
    }
}

#[cfg(test)]
mod tests;
