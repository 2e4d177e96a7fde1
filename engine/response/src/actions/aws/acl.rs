//! Denies a network with an inbound and an outbound ACL rule that share one number.
//!
//! Each action request records its claim in an owner tag, with a payload such as
//! `42 203.0.113.7/32`, and the tag is held until the request is undone. An ACL holds few rules, so
//! action requests for the same network share them. AWS assigns each number only once, so creating
//! the inbound rule claims it.
//!
//! Owner tags are EC2 tags on the ACL. `session.reconcile` reads the ACL, makes the one call that
//! its closure returns, and repeats until that returns `None`.

use super::session::{Ec2Call, Ec2Session, Listing, items, text};
use super::tags::{self, OwnerTag, OwnerTags};
use crate::action_request::ActionKey;
use crate::actions::replay::Interrupt;
use crate::safety::overlaps;
use ipnet::IpNet;
use serde_json::{Value, json};

const ACLS: Listing = Listing { operation: "describe-network-acls", field: "NetworkAcls" };

const ALL_PROTOCOLS: &str = "-1";

/// Denies `network` in the ACL `id`, with a rule number from the inclusive range `numbers`.
pub(super) fn apply(
    session: &mut Ec2Session<'_>,
    id: &str,
    network: IpNet,
    numbers: [u16; 2],
) -> Result<String, Interrupt> {
    let key = session.key;
    session.reconcile(ACLS, &json!({ "NetworkAclIds": [id] }), |found| {
        let found = found.first().ok_or_else(|| format!("network ACL {id} not found"))?;
        if items(&found["Associations"]).next().is_none() {
            return Err(format!("network ACL {id} is not associated with any subnet"));
        }
        Acl::read(found, network).next_deny_call(key, numbers)
    })?;
    Ok(id.to_owned())
}

/// Returns whether the action request still denies `network`.
#[cfg(test)]
pub(super) fn is_active(session: &mut Ec2Session<'_>, network: IpNet) -> Result<bool, Interrupt> {
    let found = session.list(ACLS, &tags::tagged(session.key))?;
    Ok(found.iter().map(|acl| Acl::read(acl, network)).any(|acl| {
        acl.held_number(session.key)
            .is_some_and(|number| acl.create_call(number).is_none() && acl.has_precedence(number))
    }))
}

pub(super) fn undo(session: &mut Ec2Session<'_>, network: IpNet) -> Result<(), Interrupt> {
    let key = session.key;
    session.reconcile(ACLS, &tags::tagged(key), |found| {
        found.first().map(|acl| Acl::read(acl, network).next_undo_call(key)).transpose()
    })
}

/// A network ACL, as it affects one network.
struct Acl<'a> {
    owner_tags: OwnerTags<'a>,
    rules: &'a Value,
    network: IpNet,
}

impl<'a> Acl<'a> {
    fn read(acl: &'a Value, network: IpNet) -> Self {
        let owner_tags = OwnerTags::read(&acl["NetworkAclId"], &acl["Tags"]);
        Self { owner_tags, rules: &acl["Entries"], network }
    }

    /// Returns the name of the CIDR field for the network's IP version.
    const fn field(&self) -> &'static str {
        match self.network {
            IpNet::V4(_) => "CidrBlock",
            IpNet::V6(_) => "Ipv6CidrBlock",
        }
    }

    fn rule(&self, number: u16, egress: bool) -> Option<&Value> {
        items(self.rules).find(|rule| rule["RuleNumber"] == number && rule["Egress"] == egress)
    }

    fn denies(&self, number: u16, egress: bool) -> bool {
        self.rule(number, egress).is_some_and(|rule| {
            let is_same = text(&rule[self.field()]).parse() == Ok(self.network);
            is_same && rule["RuleAction"] == "deny" && rule["Protocol"] == ALL_PROTOCOLS
        })
    }

    /// Returns whether an unrelated rule has taken `number`.
    fn is_taken(&self, number: u16, egress: bool) -> bool {
        self.rule(number, egress).is_some() && !self.denies(number, egress)
    }

    /// Returns whether no lower-numbered rule allows any of the network's traffic.
    fn has_precedence(&self, number: u16) -> bool {
        !items(self.rules).any(|rule| {
            rule["RuleAction"] == "allow"
                && rule["RuleNumber"].as_u64() < Some(number.into())
                && text(&rule[self.field()])
                    .parse()
                    .is_ok_and(|other| overlaps(other, self.network))
        })
    }

    fn held_number(&self, key: &ActionKey) -> Option<u16> {
        self.owner_tags.get(key).filter(|own| own.is_held).as_ref().and_then(tagged_rule_number)
    }

    /// Returns the call that creates the next missing rule.
    fn create_call(&self, number: u16) -> Option<Ec2Call> {
        let egress = [false, true].into_iter().find(|egress| !self.denies(number, *egress))?;
        let mut rule = self.rule_params(number, egress);
        rule["RuleAction"] = "deny".into();
        rule["Protocol"] = ALL_PROTOCOLS.into();
        rule[self.field()] = self.network.to_string().into();
        Some(Ec2Call { operation: "create-network-acl-entry", params: rule })
    }

    /// Returns the call that deletes the next existing rule.
    fn delete_call(&self, number: u16) -> Option<Ec2Call> {
        let egress = [true, false].into_iter().find(|egress| self.denies(number, *egress))?;
        let params = self.rule_params(number, egress);
        Some(Ec2Call { operation: "delete-network-acl-entry", params })
    }

    fn rule_params(&self, number: u16, egress: bool) -> Value {
        json!({ "NetworkAclId": self.owner_tags.id, "RuleNumber": number, "Egress": egress })
    }

    /// Returns whether rules with `number` would take effect, both inbound and outbound.
    fn is_usable(&self, number: u16) -> bool {
        let is_free = |egress| !self.is_taken(number, egress);
        self.has_precedence(number) && [false, true].into_iter().all(is_free)
    }

    /// Returns a usable number with which another action request denies the same network.
    fn shared_number(&self) -> Option<u16> {
        let suffix = format!(" {}", self.network);
        self.owner_tags
            .all
            .iter()
            .filter(|owner| owner.payload.ends_with(&suffix))
            .filter_map(tagged_rule_number)
            .find(|number| self.is_usable(*number))
    }

    /// Returns whether no rule has `number`, and no owner tag has reserved it.
    fn is_free(&self, number: u16) -> bool {
        items(self.rules).all(|rule| rule["RuleNumber"] != number)
            && self.owner_tags.all.iter().all(|owner| tagged_rule_number(owner) != Some(number))
    }

    fn free_number(&self, key: &ActionKey, first: u16, last: u16) -> Option<u16> {
        let free = (first..=last)
            .take_while(|number| self.has_precedence(*number))
            .filter(|number| self.is_free(*number));
        // Hash with the key so that concurrent requests rarely pick the same number.
        free.min_by_key(|number| ActionKey::from_parts(&[key.as_str(), &number.to_string()]))
    }

    /// Returns the next call needed to deny the network, or `None` if it is denied.
    fn next_deny_call(&self, key: &ActionKey, range: [u16; 2]) -> Result<Option<Ec2Call>, String> {
        let id = self.owner_tags.id;
        let network = self.network;
        match self.held_number(key) {
            Some(number) if self.is_usable(number) => return Ok(self.create_call(number)),
            // Switching to another number would orphan the existing rule.
            Some(number) if self.delete_call(number).is_some() => {
                return Err(format!(
                    "cannot block {network} with rule {number} of network ACL {id}: another rule \
                     has the same number, or a lower-numbered rule allows the traffic"
                ));
            }
            _ => {}
        }

        let [first, last] = range;
        let chosen = self.shared_number().or_else(|| self.free_number(key, first, last));
        let Some(number) = chosen else {
            return Err(format!(
                "cannot block {network}: network ACL {id} has no free rule number from {first} to \
                 {last} that comes before rules that allow this traffic"
            ));
        };

        let payload = &format!("{number} {network}");
        Ok(Some(self.owner_tags.write(&[OwnerTag { key: key.as_str(), is_held: true, payload }])))
    }

    /// Returns the next call of an undo: release the tag, settle the rules, then remove the tag.
    fn next_undo_call(&self, key: &ActionKey) -> Result<Ec2Call, String> {
        let own = self.owner_tags.require(key)?;
        let number = tagged_rule_number(&own).ok_or_else(|| self.owner_tags.tampered_error(key))?;
        if own.is_held {
            return Ok(self.owner_tags.write(&[OwnerTag { is_held: false, ..own }]));
        }

        let shares_rule = |owner: &OwnerTag<'_>| owner.is_held && owner.payload == own.payload;
        let change = if !self.owner_tags.all.iter().any(shares_rule) {
            self.delete_call(number)
        } else if self.delete_call(number).is_some() && self.is_usable(number) {
            // Another request may have joined after this undo deleted one of the two rules, so
            // restore that rule.
            self.create_call(number)
        } else {
            None
        };
        Ok(change.unwrap_or_else(|| self.owner_tags.remove(own)))
    }
}

fn tagged_rule_number(owner: &OwnerTag<'_>) -> Option<u16> {
    let (number, _network) = owner.payload.split_once(' ')?;
    number.parse().ok()
}
