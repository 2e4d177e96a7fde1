//! Checks that the configured EC2 resources exist, and tries the changes to them as dry runs.

use super::Aws;
use super::session::{filter_params, items, text};
use crate::actions::aws_cli::error_code;
use crate::actions::identity::rest;
use crate::actions::replay::{Interrupt, Replay};
use serde_json::{Value, json};

/// The number of every ACL's last rule, which cannot be created or deleted even by a service that
/// ignores `DryRun`.
const RESERVED_RULE_NUMBER: u16 = 32_767;

struct Probe<'a, 'r> {
    aws: &'a Aws,
    replay: &'a mut Replay<'r>,
    denied: Vec<&'static str>,
}

/// Returns the problems that would make a quarantine or a block fail.
pub(super) fn missing(aws: &Aws, replay: &mut Replay<'_>) -> Result<Vec<String>, Interrupt> {
    let mut probe = Probe { aws, replay, denied: Vec::new() };
    if let Some(acl) = &aws.network_acl {
        probe.try_block(acl)?;
    }
    if let Some(group) = &aws.quarantine_group {
        probe.try_quarantine(group)?;
    }

    let problem = format!("its credentials may not call {}", probe.denied.join(", "));
    Ok(Vec::from_iter((!probe.denied.is_empty()).then_some(problem)))
}

impl Probe<'_, '_> {
    fn try_block(&mut self, acl: &str) -> Result<(), Interrupt> {
        self.describe("describe-network-acls", &json!({ "NetworkAclIds": [acl] }))?;

        let mut rule =
            json!({ "NetworkAclId": acl, "RuleNumber": RESERVED_RULE_NUMBER, "Egress": false });
        self.try_change("delete-network-acl-entry", rule.clone())?;
        rule["Protocol"] = json!("-1");
        rule["RuleAction"] = json!("deny");
        rule["CidrBlock"] = json!("0.0.0.0/0");
        self.try_change("create-network-acl-entry", rule)?;
        self.try_tags(acl)
    }

    fn try_quarantine(&mut self, group: &str) -> Result<(), Interrupt> {
        let groups = self.describe("describe-security-groups", &json!({ "GroupIds": [group] }))?;
        self.try_change("describe-instances", json!({}))?;

        let mut in_vpc = filter_params(&[("vpc-id", text(&groups["SecurityGroups"][0]["VpcId"]))]);
        in_vpc["MaxResults"] = json!(5);
        let found = self.describe("describe-network-interfaces", &in_vpc)?;
        let Some(interface) = items(&found["NetworkInterfaces"]).next() else { return Ok(()) };

        let id = text(&interface["NetworkInterfaceId"]);
        let groups: Vec<&Value> =
            items(&interface["Groups"]).map(|group| &group["GroupId"]).collect();
        let unchanged = json!({ "NetworkInterfaceId": id, "Groups": groups });
        self.try_change("modify-network-interface-attribute", unchanged)?;
        self.try_tags(id)
    }

    fn try_tags(&mut self, resource: &str) -> Result<(), Interrupt> {
        let tag = json!({ "Key": "watchfire:check", "Value": "" });
        let params = json!({ "Resources": [resource], "Tags": [tag] });
        self.try_change("create-tags", params.clone())?;
        self.try_change("delete-tags", params)
    }

    fn describe(&mut self, operation: &str, params: &Value) -> Result<Value, Interrupt> {
        let reply = self.replay.send(&self.aws.cli().request("ec2", operation, params, false))?;
        Ok(rest::parse(&reply)?)
    }

    /// A dry run always fails, and its error says whether the call would have been allowed.
    fn try_change(&mut self, operation: &'static str, mut params: Value) -> Result<(), Interrupt> {
        params["DryRun"] = json!(true);
        let reply = self.replay.send(&self.aws.cli().request("ec2", operation, &params, false))?;

        let reason = reply.error().unwrap_or_default();
        if error_code(&reason) == Some("UnauthorizedOperation") && !self.denied.contains(&operation)
        {
            self.denied.push(operation);
        }
        Ok(())
    }
}
