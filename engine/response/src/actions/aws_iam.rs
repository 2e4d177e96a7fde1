//! AWS IAM actuator: deactivates access keys, and cuts off a user or role or only its sessions.
//!
//! It uses the `aws` CLI, which resolves the credentials and retries throttled calls. This file
//! holds the settings and finds *principals*, which are users and roles. Its two modules make the
//! changes.

mod access_key;
mod deny_policy;

use super::aws_cli::{AwsCli, error_code, is_final};
use super::host::Endpoint;
use super::identity::{self, Disable, rest};
use super::openc2::{OpenC2Command, OpenC2Target};
use super::replay::{Interrupt, Replay};
use super::task::{ActuatorDriver, PlanResult};
use super::{AwsCredentials, IoReply};
use ::identity::{PrincipalArn, PrincipalKind};
use access_key::AccessKeys;
use deny_policy::{DenyPolicy, Scope};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use smart_default::SmartDefault;
use std::sync::Arc;

/// The IAM actions that the operations and their undos call.
const PERMISSIONS: [&str; 11] = [
    "GetUser",
    "GetRole",
    "GetUserPolicy",
    "PutUserPolicy",
    "DeleteUserPolicy",
    "GetRolePolicy",
    "PutRolePolicy",
    "DeleteRolePolicy",
    "GetAccessKeyLastUsed",
    "ListAccessKeys",
    "UpdateAccessKey",
];

/// The IAM service of the AWS account that the CLI's credentials belong to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, SmartDefault)]
#[serde(default, deny_unknown_fields)]
pub struct AwsIam {
    /// The CLI and its leading arguments, such as `["aws", "--profile", "response"]`.
    #[default(vec!["aws".into()])]
    pub program: Vec<String>,
    /// Any region of the account's partition. IAM itself is global.
    #[default("us-east-1".into())]
    pub region: String,
    /// Overrides the URL of the IAM and STS APIs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub endpoint: Option<String>,
    /// Without these, the CLI finds its credentials itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub credentials: Option<AwsCredentials>,
}

impl ActuatorDriver for AwsIam {
    fn check(&self) -> Result<(), &'static str> {
        if self.program.is_empty() || self.region.is_empty() {
            return Err("has an empty `program` or `region`");
        }
        Ok(())
    }

    fn endpoint(&self) -> Option<Endpoint<'_>> {
        self.endpoint.as_deref().map(Endpoint::Url)
    }

    fn probe(&self, replay: &mut Replay<'_>) -> Result<Vec<String>, Interrupt> {
        let caller = self.caller(replay)?;
        let Some(arn) = PrincipalArn::parse(&caller) else { return Ok(Vec::new()) };
        // The ARN of a session lacks the path of its role.
        let principal = self
            .read_principal(replay, arn.kind, arn.name)
            .map_err(|interrupt| interrupt.context(&format!("{caller} cannot read IAM")))?;
        let source = principal.map_or(caller.clone(), |principal| principal.arn);

        let actions = PERMISSIONS.map(|name| format!("iam:{name}"));
        let params = json!({ "PolicySourceArn": source, "ActionNames": actions });
        let context =
            format!("cannot check the rights of {caller}; allow iam:SimulatePrincipalPolicy");
        let simulation = self
            .read(replay, "simulate-principal-policy", &params)
            .map_err(|interrupt| interrupt.context(&context))?
            .unwrap_or_default();

        let results = simulation["EvaluationResults"].as_array().into_iter().flatten();
        let denied: Vec<&str> = results
            .filter(|result| result["EvalDecision"] != "allowed")
            .filter_map(|result| result["EvalActionName"].as_str())
            .collect();
        let problem = format!("{caller} lacks {} on some or all principals", denied.join(", "));
        Ok(Vec::from_iter((!denied.is_empty()).then_some(problem)))
    }

    fn plan(&self, command: &OpenC2Command, _: u32) -> PlanResult {
        let iam = self.clone();
        match identity::denied_target(command)?.clone() {
            // The same name may belong to someone else in another AWS account or on a host.
            OpenC2Target::Account(name) | OpenC2Target::Sessions(name)
                if !name.starts_with("arn:") =>
            {
                Err("identify a user or role by its name alone: use the ARN")
            }
            OpenC2Target::Account(name) => {
                Ok(Arc::new(DenyPolicy { iam, name, scope: Scope::Everything }))
            }
            OpenC2Target::Sessions(name) => {
                Ok(Arc::new(DenyPolicy { iam, name, scope: Scope::CurrentSessions }))
            }
            OpenC2Target::AccessKey(id) if id.starts_with("ASIA") => {
                Err("deactivate a temporary access key: revoke the sessions of its user or role")
            }
            OpenC2Target::AccessKey(name) => {
                Ok(Arc::new(Disable { service: AccessKeys { iam }, name }))
            }
            _ => Err("use this target: it supports only accounts, sessions and access keys"),
        }
    }
}

/// A user or role that exists.
struct Principal {
    kind: PrincipalKind,
    name: String,
    id: String,
    arn: String,
}

/// The names that differ between IAM's calls for users and for roles.
struct PrincipalApi {
    /// The word in operations such as `get-user`.
    noun: &'static str,
    object_field: &'static str,
    name_field: &'static str,
    id_field: &'static str,
}

impl PrincipalApi {
    const fn of(kind: PrincipalKind) -> Self {
        match kind {
            PrincipalKind::User => Self {
                noun: "user",
                object_field: "User",
                name_field: "UserName",
                id_field: "UserId",
            },
            PrincipalKind::Role => Self {
                noun: "role",
                object_field: "Role",
                name_field: "RoleName",
                id_field: "RoleId",
            },
        }
    }
}

impl AwsIam {
    /// Returns the user or role whose ARN is `name`.
    fn find_principal(&self, replay: &mut Replay<'_>, name: &str) -> Result<Principal, Interrupt> {
        let found = match PrincipalArn::parse(name) {
            // IAM looks up names only, and another AWS account may use the same one.
            Some(arn) => self
                .read_principal(replay, arn.kind, arn.name)?
                .filter(|principal| arn.is_same_as(&principal.arn)),
            None => None,
        };
        found.ok_or_else(|| {
            Interrupt::Failed(format!(
                "this AWS account has no IAM user or role {name:?}; contain a federated user at \
                 their identity provider"
            ))
        })
    }

    fn read_principal(
        &self,
        replay: &mut Replay<'_>,
        kind: PrincipalKind,
        name: &str,
    ) -> Result<Option<Principal>, Interrupt> {
        let PrincipalApi { noun, object_field, name_field, id_field } = PrincipalApi::of(kind);
        let response = self.read(replay, &format!("get-{noun}"), &json!({ name_field: name }))?;
        let Some(response) = response else { return Ok(None) };

        let object = &response[object_field];
        Ok(Some(Principal {
            kind,
            name: rest::required_text(object, name_field)?,
            id: rest::required_text(object, id_field)?,
            arn: rest::required_text(object, "Arn")?,
        }))
    }

    /// Returns the ARN that the CLI signs in with.
    fn caller(&self, replay: &mut Replay<'_>) -> Result<String, Interrupt> {
        let reply =
            replay.send(&self.cli().request("sts", "get-caller-identity", &json!({}), false))?;
        Ok(rest::required_text(&rest::parse(&reply)?, "Arn")?)
    }

    /// Fails if one of `names` is the ARN of the principal that the CLI signs in with.
    fn check_not_caller(&self, replay: &mut Replay<'_>, names: &[String]) -> Result<(), Interrupt> {
        match PrincipalArn::parse(&self.caller(replay)?) {
            Some(caller) if names.iter().any(|name| caller.is_same_as(name)) => {
                Err(identity::own_account_refusal(caller.name))
            }
            _ => Ok(()),
        }
    }

    /// Returns the response to a call that changes nothing, or `None` if its object does not exist.
    fn read(
        &self,
        replay: &mut Replay<'_>,
        operation: &str,
        params: &Value,
    ) -> Result<Option<Value>, Interrupt> {
        let reply = replay.send(&self.cli().request("iam", operation, params, false))?;
        match rest::parse(&reply) {
            Err(reason) if error_code(&reason) == Some("NoSuchEntity") => Ok(None),
            response => Ok(Some(response?)),
        }
    }

    /// Requests a change. Fails if AWS rejects it, and otherwise returns the reply to verify.
    fn change(
        &self,
        replay: &mut Replay<'_>,
        operation: &str,
        params: &Value,
    ) -> Result<IoReply, Interrupt> {
        let reply = replay.send(&self.cli().request("iam", operation, params, true))?;
        match reply.error() {
            Some(reason) if is_final(&reason) => Err(reason.into()),
            _ => Ok(reply),
        }
    }

    fn cli(&self) -> AwsCli<'_> {
        AwsCli {
            program: &self.program,
            region: &self.region,
            endpoint: self.endpoint.as_deref(),
            credentials: self.credentials.as_ref(),
        }
    }
}
