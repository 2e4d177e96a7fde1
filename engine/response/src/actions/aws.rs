//! AWS VPC actuator: quarantines EC2 instances and denies addresses in a network ACL.
//!
//! It uses the `aws` CLI, which resolves the credentials. AWS has no transactions and does not
//! track the owner of a change. An action request therefore first writes a tag with its key and
//! undo data, and removes that tag last. After a crash, the next attempt resumes from the tags.
//! Changes never expire on their own.

mod acl;
mod instance;
mod quarantine;
mod session;
mod tags;

pub(super) use instance::is_id;

use super::{IoReply, Progress};
use crate::action_request::ActionKey;
use crate::safety::SafetyPolicy;
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use session::Ec2Session;

/// The highest rule number that AWS permits in a network ACL.
const MAX_RULE_NUMBER: u16 = 32_766;

/// The resources in a VPC that are reserved for responses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Aws {
    /// The CLI and its leading arguments, such as `["aws", "--profile", "response"]`.
    pub program: Vec<String>,
    /// The region, such as `eu-central-1`. Required because nodes may have different defaults.
    pub region: String,
    /// Overrides the region's EC2 API URL.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub endpoint: Option<String>,
    /// ID of the security group that replaces all others on a quarantined instance.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quarantine_group: Option<String>,
    /// ID of the network ACL in which addresses are denied.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub network_acl: Option<String>,
    /// Inclusive range of the ACL rule numbers that responses may use.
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
            // A VPC's default ACL allows everything with rule 100.
            rules: [1, 99],
        }
    }
}

/// A change to apply in a VPC.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum VpcChange {
    /// Makes `group` the only security group of an instance, identified by ID, name or address.
    Quarantine { host: String, group: String },
    /// Drops all traffic from and to `network` in the given ACL.
    Deny { network: IpNet, acl: String },
}

impl Aws {
    /// Rejects a configuration that would fail when it is used.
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
        } else if first == 0 || first > last || last > MAX_RULE_NUMBER {
            Err("has `rules` that are not a first and a last number from 1 to 32766")
        } else {
            Ok(())
        }
    }

    /// Applies a change completely or not at all, and returns the ID of the instance or ACL. If
    /// `is_retry` is set, the change may already be partly applied.
    pub(super) fn apply(
        &self,
        key: &ActionKey,
        change: &VpcChange,
        (policy, is_retry): (&SafetyPolicy, bool),
        replies: &[IoReply],
    ) -> Progress<String> {
        let mut session = Ec2Session::new(self, key, replies);
        let result = session::into_progress(match change {
            VpcChange::Quarantine { host, group } => {
                quarantine::apply(&mut session, host, group, policy)
            }
            VpcChange::Deny { network, acl } => acl::apply(&mut session, acl, *network, self.rules),
        });
        match result {
            // Failed action requests are never undone later, so roll back now.
            Progress::Failed(reason) if is_retry || session.has_changed() => {
                match self.undo(key, change, session.remaining_replies()) {
                    Progress::Request(request) => Progress::Request(request),
                    Progress::Done(()) => Progress::Failed(reason),
                    Progress::Failed(undo_error) | Progress::Unknown(undo_error) => {
                        Progress::Unknown(format!("{reason}; a part may be done: {undo_error}"))
                    }
                }
            }
            other => other,
        }
    }

    /// Returns whether the change of an action request is still in force.
    pub(super) fn probe(
        &self,
        key: &ActionKey,
        change: &VpcChange,
        replies: &[IoReply],
    ) -> Progress<bool> {
        let mut session = Ec2Session::new(self, key, replies);
        let is_active = match change {
            VpcChange::Quarantine { group, .. } => quarantine::is_active(&mut session, group),
            VpcChange::Deny { network, .. } => acl::is_active(&mut session, *network),
        };
        session::into_progress(is_active.map_err(session::Interrupt::into_unknown))
    }

    /// Undoes the change of an action request on every resource that has its tag. The change is
    /// reverted when its last owner is undone.
    pub(super) fn undo(
        &self,
        key: &ActionKey,
        change: &VpcChange,
        replies: &[IoReply],
    ) -> Progress<()> {
        let mut session = Ec2Session::new(self, key, replies);
        session::into_progress(match change {
            VpcChange::Quarantine { .. } => quarantine::undo(&mut session),
            VpcChange::Deny { network, .. } => acl::undo(&mut session, *network),
        })
    }
}

#[cfg(test)]
mod tests;
