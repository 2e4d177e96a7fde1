//! Operator approvals, each with a quorum and a deadline.
//!
//! The time comes from the proposing node's command. Expiry is final, even if a later command comes
//! from a slower clock. A fast clock expires only the approvals that its commands touch.

use super::limits::{APPROVALS, QUORUM, SUBJECT_BYTES};
use super::reply::{Answer, Noun, Refusal, Reply, check_name, check_size, short, unknown};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use threat::{Text, Timestamp};

/// The id of an approval, chosen at random by the requester.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct ApprovalId(pub u128);

impl std::fmt::Display for ApprovalId {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:032x}", self.0)
    }
}

/// The state of an approval.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ApprovalState {
    /// Still waiting for approvers.
    Open {
        /// Number of approvals still needed.
        missing: u8,
    },
    /// The quorum approved before the deadline.
    Granted,
    /// A user rejected the request.
    Denied,
    /// The deadline passed before a decision.
    Expired,
}

/// A request for approval and its progress.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Approval {
    /// A description of the action to approve.
    pub subject: Text,
    pub requester: Text,
    /// Number of approvers required.
    pub quorum: u8,
    pub expires: Timestamp,
    pub approvers: BTreeSet<Text>,
    pub state: ApprovalState,
    /// The log index of the request.
    pub asked: u64,
}

impl Approval {
    const fn is_open(&self) -> bool {
        matches!(self.state, ApprovalState::Open { .. })
    }

    /// Expires the approval if it is open and overdue. Returns whether the state changed.
    fn see(&mut self, now: Timestamp) -> bool {
        let over = self.is_open() && now >= self.expires;
        if over {
            self.state = ApprovalState::Expired;
        }
        over
    }
}

/// All approvals, by id.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Approvals(BTreeMap<ApprovalId, Approval>);

impl Approvals {
    pub const fn all(&self) -> &BTreeMap<ApprovalId, Approval> {
        &self.0
    }

    /// Adds `new`, which must be open and have no approvers.
    pub(super) fn request(&mut self, id: ApprovalId, new: Approval, now: Timestamp) -> Answer {
        check_name(Noun::Person, &new.requester)?;
        check_size(Noun::Subject, new.subject.len(), SUBJECT_BYTES)?;
        if new.quorum == 0 {
            return Err(Refusal::Empty(Noun::Quorum));
        }
        check_size(Noun::Quorum, new.quorum.into(), QUORUM.into())?;
        if now >= new.expires {
            return Err(Refusal::AlreadyExpired);
        }
        if self.0.contains_key(&id) {
            return Err(Refusal::Exists(Noun::Approval, short(id)));
        }
        if self.0.len() >= APPROVALS {
            self.make_room(now)?;
        }
        let state = new.state;
        self.0.insert(id, new);
        Ok(Reply::Approval(state))
    }

    /// Evicts the oldest approval that is closed or overdue.
    fn make_room(&mut self, now: Timestamp) -> Result<(), Refusal> {
        let closed = self.0.iter().filter(|(_, a)| !a.is_open() || now >= a.expires);
        let oldest = closed.min_by_key(|(id, a)| (a.asked, **id)).map(|(id, _)| *id);
        let oldest = oldest.ok_or(Refusal::Full(Noun::Approval, APPROVALS as u64))?;
        self.0.remove(&oldest);
        Ok(())
    }

    pub(super) fn decide(
        &mut self,
        id: ApprovalId,
        person: &Text,
        approve: bool,
        now: Timestamp,
    ) -> Answer {
        check_name(Noun::Person, person)?;
        let approval = self.0.get_mut(&id).ok_or_else(|| unknown(Noun::Approval, id))?;
        // The first late decision changes the state, so it gets a reply. Later ones are rejected.
        if approval.see(now) || (approve && approval.approvers.contains(person)) {
            return Ok(Reply::Approval(approval.state));
        }
        if !approval.is_open() {
            return Err(Refusal::Decided(approval.state));
        }
        if !approve {
            approval.state = ApprovalState::Denied;
            return Ok(Reply::Approval(approval.state));
        }
        if *person == approval.requester {
            return Err(Refusal::OwnRequest);
        }
        approval.approvers.insert(person.clone());
        let there = u8::try_from(approval.approvers.len()).unwrap_or(u8::MAX);
        approval.state = match approval.quorum.saturating_sub(there) {
            0 => ApprovalState::Granted,
            missing => ApprovalState::Open { missing },
        };
        Ok(Reply::Approval(approval.state))
    }

    pub(super) fn expire(&mut self, id: ApprovalId, now: Timestamp) -> Answer {
        let approval = self.0.get_mut(&id).ok_or_else(|| unknown(Noun::Approval, id))?;
        approval.see(now);
        Ok(Reply::Approval(approval.state))
    }
}
