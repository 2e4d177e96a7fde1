//! Erasures, legal holds, and the roles that see only pseudonyms.
//!
//! A *hold* forbids the erasure of a subject's data. A subject may be a person, account, host or
//! address, and its *profiles* are the keys of its detection state.

use super::limits::{MAX_ERASURES, MAX_HOLD_REASON_BYTES, MAX_HOLDS};
use super::reply::{ApplyResult, CommandReply, ObjectKind, Rejection, check_capacity, check_size};
use crate::roles::Role;
use erasure::{Erasure, Erasures, Hold, LEGACY_PROFILE_KEYS, MAX_PROFILE_KEYS, Subject, SubjectId};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A change of the privacy settings. Its encoding is positional: only append variants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PrivacyChange {
    /// Adds an erasure, or widens an earlier one of the same subject.
    Erase(Erasure),
    Hold(Hold),
    Release(SubjectId),
    /// Limits a role to pseudonyms. Only the first `key` is used, so pseudonyms never change.
    Pseudonymize {
        role: Role,
        key: [u8; 32],
    },
    Unpseudonymize(Role),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Privacy {
    /// Rises with each change of the erasures or holds.
    version: u64,
    erasures: BTreeMap<SubjectId, Erasure>,
    holds: BTreeMap<SubjectId, Hold>,
    pseudonymous: BTreeSet<Role>,
    pseudonym_key: Option<[u8; 32]>,
}

impl Privacy {
    /// The roles that can be limited to pseudonyms. The other roles manage data that contains real
    /// names.
    pub const LIMITABLE: [Role; 4] = [Role::Viewer, Role::Auditor, Role::Analyst, Role::Responder];

    pub const fn version(&self) -> u64 {
        self.version
    }

    pub fn erasures(&self) -> impl ExactSizeIterator<Item = &Erasure> {
        self.erasures.values()
    }

    pub fn holds(&self) -> impl ExactSizeIterator<Item = &Hold> {
        self.holds.values()
    }

    /// Returns the matcher with which nodes decide whether stored data must be deleted.
    pub fn filter(&self) -> Erasures {
        Erasures::new(self.erasures(), self.holds())
    }

    pub const fn pseudonymous_roles(&self) -> &BTreeSet<Role> {
        &self.pseudonymous
    }

    /// Returns the secret from which pseudonyms are derived, once a role has been limited.
    pub const fn pseudonym_key(&self) -> Option<[u8; 32]> {
        self.pseudonym_key
    }

    pub(super) fn apply(&mut self, change: &PrivacyChange) -> ApplyResult {
        let is_changed = match change {
            PrivacyChange::Erase(erasure) => self.erase(erasure)?,
            PrivacyChange::Hold(hold) => self.hold(hold)?,
            PrivacyChange::Release(id) => {
                if self.holds.remove(id).is_none() {
                    return Err(Rejection::NotFound {
                        kind: ObjectKind::Hold,
                        name: id.to_string().into(),
                    });
                }
                true
            }
            PrivacyChange::Pseudonymize { role, key } => {
                if !Self::LIMITABLE.contains(role) {
                    return Err(Rejection::NotLimitable(*role));
                }
                self.pseudonym_key.get_or_insert(*key);
                return Ok(CommandReply::done_if(self.pseudonymous.insert(*role)));
            }
            PrivacyChange::Unpseudonymize(role) => {
                return Ok(CommandReply::done_if(self.pseudonymous.remove(role)));
            }
        };

        // Changes of pseudonyms return above, because `version` covers only erasures and holds.
        self.version += u64::from(is_changed);
        Ok(CommandReply::done_if(is_changed))
    }

    /// Places or replaces a legal hold, and returns whether that changed anything.
    fn hold(&mut self, hold: &Hold) -> Result<bool, Rejection> {
        check_subject(&hold.subject)?;
        check_size(ObjectKind::Hold, hold.reason.len(), MAX_HOLD_REASON_BYTES)?;
        if !self.holds.contains_key(&hold.subject.id) {
            check_capacity(ObjectKind::Hold, self.holds.len(), MAX_HOLDS)?;
        }

        let previous = self.holds.insert(hold.subject.id, hold.clone());
        Ok(previous.as_ref() != Some(hold))
    }

    /// Adds or widens an erasure, and returns whether that changed anything.
    fn erase(&mut self, erasure: &Erasure) -> Result<bool, Rejection> {
        check_subject(&erasure.subject)?;

        let id = erasure.subject.id;
        let mut merged = erasure.clone();
        // `at` is the time of the order, and `until` the last event time that is erased. Without a
        // cap, one event with a forged future time would hide the subject from detection for good.
        merged.until = merged.until.min(merged.at.plus_secs(erasure::MAX_LEAD_SECS));
        match self.erasures.get(&id) {
            None => check_capacity(ObjectKind::Erasure, self.erasures.len(), MAX_ERASURES)?,
            Some(known) => {
                merged.at = merged.at.max(known.at);
                merged.until = merged.until.max(known.until);
                // The known profiles come first, so the limit never narrows the earlier erasure.
                let added = erasure.subject.profiles.difference(&known.subject.profiles);
                let all = known.subject.profiles.iter().chain(added);
                // Stored commands must keep their effect when they are replayed.
                let is_large =
                    erasure.subject.has_many_profiles() || known.subject.has_many_profiles();
                let limit = if is_large { MAX_PROFILE_KEYS } else { LEGACY_PROFILE_KEYS };
                merged.subject.profiles = all.take(limit).copied().collect();
                if merged == *known {
                    return Ok(false);
                }
            }
        }

        // This comes last, so that repeating an erasure succeeds even after a hold was placed.
        if self.holds.contains_key(&id) {
            return Err(Rejection::UnderLegalHold(id.to_string().into()));
        }
        self.erasures.insert(id, merged);
        Ok(true)
    }
}

fn check_subject(subject: &Subject) -> Result<(), Rejection> {
    if subject.is_valid() { Ok(()) } else { Err(Rejection::Empty(ObjectKind::Erasure)) }
}
