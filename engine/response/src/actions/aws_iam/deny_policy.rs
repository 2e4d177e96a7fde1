//! Cuts off an IAM user or role with an inline policy that denies every action. The ARN of a
//! role's session limits the denial to the sessions of that name.
//!
//! IAM can neither disable a principal nor end a session, but a denial overrides all permissions.
//! The policy's name contains the key of the action request, so a retry finds the policy, and each
//! run undoes only its own.

use super::{AwsIam, Principal, PrincipalApi};
use crate::action_request::ActionKey;
use crate::actions::identity::conclude;
use crate::actions::replay::{Interrupt, Replay, into_progress};
use crate::actions::task::{Attempt, Operation, UndoAttempt};
use crate::actions::{AppliedEffect, IoReply, Progress, UndoToken};
use crate::safety::{AffectedResource, PolicyViolation, SafetyPolicy};
use domain::Timestamp;
use identity::{PrincipalArn, PrincipalKind};
use serde_json::{Value, json};

/// Sessions that start while the policy propagates are revoked too. AWS's console allows as long.
const PROPAGATION_SECS: i64 = 30;

/// The credentials to which the denial applies.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    Everything,
    /// The temporary credentials issued so far. Access keys and later sessions keep working.
    CurrentSessions,
}

pub(super) struct DenyPolicy {
    pub iam: AwsIam,
    /// The principal's ARN.
    pub name: String,
    pub scope: Scope,
}

impl Operation for DenyPolicy {
    fn check(&self, policy: &SafetyPolicy) -> Result<(), PolicyViolation> {
        policy.check(&AffectedResource::Account(self.name.as_str().into()))
    }

    fn perform(&self, attempt: &Attempt<'_>, replies: &[IoReply]) -> Progress<AppliedEffect> {
        conclude(attempt, self.put(&mut Replay::new(replies), attempt))
    }

    fn undo(&self, attempt: &UndoAttempt<'_>, replies: &[IoReply]) -> Option<Progress<()>> {
        Some(into_progress(self.delete(&mut Replay::new(replies), attempt)))
    }

    fn describe(&self, actuator: &str) -> String {
        let action = match self.scope {
            Scope::Everything => "Deny all access to",
            Scope::CurrentSessions => "Revoke the sessions of",
        };
        let target = match PrincipalArn::parse(&self.name) {
            Some(PrincipalArn { name, session: Some(session), .. }) => {
                format!("{session:?} in the IAM role {name:?}")
            }
            Some(arn) if arn.kind == PrincipalKind::Role => {
                format!("the whole IAM role {:?} (from {:?})", arn.name, self.name)
            }
            _ => format!("IAM user {:?}", self.name),
        };
        format!("{action} {target} on {actuator} until undone")
    }
}

impl DenyPolicy {
    fn put(
        &self,
        replay: &mut Replay<'_>,
        attempt: &Attempt<'_>,
    ) -> Result<AppliedEffect, Interrupt> {
        let principal = self.iam.find_principal(replay, &self.name)?;
        attempt.policy.check_account(&self.name, &[&principal.id, &principal.arn])?;
        self.iam.check_not_caller(replay, std::slice::from_ref(&principal.arn))?;

        // A retry overwrites the policy of the first attempt.
        let mut params = policy_params(&principal, attempt.key());
        params["PolicyDocument"] = self.document(&principal, attempt.now)?.to_string().into();
        let reply = self.iam.change(replay, &operation("put", &principal), &params)?;
        replay.verify(&reply, |replay| self.has_policy(replay, &principal, attempt.key()))?;

        let actuator = attempt.actuator();
        let arn = principal.arn;
        let target = if self.session().is_some() { &self.name } else { &arn };
        let description = match self.scope {
            Scope::Everything => format!("{actuator}: all access denied to {target}"),
            Scope::CurrentSessions => format!("{actuator}: sessions of {target} revoked"),
        };
        Ok(attempt.effect(description, UndoToken::Principal { arn }))
    }

    fn delete(&self, replay: &mut Replay<'_>, attempt: &UndoAttempt<'_>) -> Result<(), Interrupt> {
        let name = match attempt.token {
            Some(UndoToken::Principal { arn }) => arn,
            _ => &self.name,
        };
        let principal = self.iam.find_principal(replay, name)?;
        if !self.has_policy(replay, &principal, attempt.key)? {
            return Ok(());
        }

        let params = policy_params(&principal, attempt.key);
        let reply = self.iam.change(replay, &operation("delete", &principal), &params)?;
        replay.verify(&reply, |replay| Ok(!self.has_policy(replay, &principal, attempt.key)?))
    }

    fn has_policy(
        &self,
        replay: &mut Replay<'_>,
        principal: &Principal,
        key: &ActionKey,
    ) -> Result<bool, Interrupt> {
        let params = policy_params(principal, key);
        Ok(self.iam.read(replay, &operation("get", principal), &params)?.is_some())
    }

    fn session(&self) -> Option<&str> {
        PrincipalArn::parse(&self.name)?.session
    }

    fn document(&self, principal: &Principal, now: Timestamp) -> Result<Value, String> {
        let mut statement = json!({ "Effect": "Deny", "Action": "*", "Resource": "*" });
        if let Some(session) = self.session() {
            let user_id = format!("{}:{session}", principal.id);
            statement["Condition"]["StringEquals"] = json!({ "aws:userid": user_id });
        }
        if self.scope == Scope::CurrentSessions {
            let cutoff = jiff::Timestamp::from_second(now.secs() + PROPAGATION_SECS)
                .map_err(|error| format!("the node's clock is wrong: {error}"))?;
            statement["Condition"]["DateLessThan"] =
                json!({ "aws:TokenIssueTime": cutoff.to_string() });
        }
        Ok(json!({ "Version": "2012-10-17", "Statement": [statement] }))
    }
}

/// Returns the name of an operation on inline policies, such as `put-role-policy`.
fn operation(verb: &str, principal: &Principal) -> String {
    format!("{verb}-{}-policy", PrincipalApi::of(principal.kind).noun)
}

fn policy_params(principal: &Principal, key: &ActionKey) -> Value {
    let name_field = PrincipalApi::of(principal.kind).name_field;
    json!({ name_field: principal.name, "PolicyName": format!("watchfire-{key}") })
}
