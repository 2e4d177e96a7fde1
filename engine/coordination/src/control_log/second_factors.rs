//! The second factors of local accounts, and whether they are required.
//!
//! A *second factor* is the key from which an authenticator app derives one-time codes (TOTP, RFC
//! 6238), together with single-use *recovery codes*. The API verifies a code. This state only
//! ensures that no node accepts it again.

use super::access::{AccessControl, TokenId};
use super::limits::MAX_RECOVERY_CODES;
use super::reply::{ApplyResult, CommandReply, ObjectKind, Rejection, check_size, unknown};
use domain::Text;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The key that an account shares with its authenticator app.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, derive_more::Debug)]
#[debug("TotpKey(redacted)")]
pub struct TotpKey(pub [u8; 20]);

/// The second factor of one account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecondFactor {
    pub key: TotpKey,
    /// The time step of the latest accepted code.
    pub last_step: u64,
    /// The hashes of the unused recovery codes.
    pub recovery_codes: BTreeSet<TokenId>,
}

/// A code that the API has found to be correct.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum VerifiedCode {
    Totp { step: u64 },
    Recovery(TokenId),
}

/// A change to [`SecondFactors`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SecondFactorChange {
    /// Gives a user a second factor, and revokes all their sessions except `keep`.
    Add {
        user: Text,
        factor: Box<SecondFactor>,
        keep: Option<TokenId>,
    },
    Remove {
        user: Text,
    },
    /// Uses up a code, or is rejected if it has been used.
    Redeem {
        user: Text,
        code: VerifiedCode,
    },
    Require(bool),
}

/// The second factors of all users.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecondFactors {
    is_required: bool,
    by_user: BTreeMap<Text, SecondFactor>,
}

impl SecondFactors {
    /// Returns whether every account with a password must have a second factor.
    pub const fn is_required(&self) -> bool {
        self.is_required
    }

    pub fn of(&self, user: &str) -> Option<&SecondFactor> {
        self.by_user.get(user)
    }

    pub(super) fn apply(
        &mut self,
        change: &SecondFactorChange,
        access: &mut AccessControl,
    ) -> ApplyResult {
        match change {
            SecondFactorChange::Add { user, factor, keep } => {
                self.add(user, factor, access)?;
                access.revoke_other_sessions(user, *keep);
                Ok(CommandReply::Done)
            }
            SecondFactorChange::Remove { user } => {
                Ok(CommandReply::done_if(self.by_user.remove(user).is_some()))
            }
            SecondFactorChange::Redeem { user, code } => self.redeem(user, *code),
            SecondFactorChange::Require(is_required) => {
                let was_required = std::mem::replace(&mut self.is_required, *is_required);
                Ok(CommandReply::done_if(was_required != *is_required))
            }
        }
    }

    fn add(&mut self, user: &Text, factor: &SecondFactor, access: &AccessControl) -> ApplyResult {
        if !access.users().contains_key(user) {
            return Err(unknown(ObjectKind::User, user));
        }
        // Replacing a factor takes its removal first, for which the API demands one of its codes.
        if self.by_user.contains_key(user) {
            return Err(Rejection::Exists { kind: ObjectKind::SecondFactor, name: user.clone() });
        }
        check_size(ObjectKind::SecondFactor, factor.recovery_codes.len(), MAX_RECOVERY_CODES)?;

        self.by_user.insert(user.clone(), factor.clone());
        Ok(CommandReply::Done)
    }

    fn redeem(&mut self, user: &Text, code: VerifiedCode) -> ApplyResult {
        let factor =
            self.by_user.get_mut(user).ok_or_else(|| unknown(ObjectKind::SecondFactor, user))?;
        match code {
            VerifiedCode::Totp { step } if step > factor.last_step => factor.last_step = step,
            VerifiedCode::Recovery(hash) if factor.recovery_codes.remove(&hash) => {}
            _ => return Err(Rejection::CodeUsed),
        }
        Ok(CommandReply::Done)
    }

    /// Drops the factors of removed users.
    pub(super) fn prune(&mut self, access: &AccessControl) {
        self.by_user.retain(|user, _| access.users().contains_key(user));
    }
}
