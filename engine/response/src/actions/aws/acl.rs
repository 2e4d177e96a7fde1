//! Denies a network with an inbound and an outbound ACL rule that share one number.
//!
//! The owner tag's payload is that number and the network. An ACL holds few rules, so action
//! requests for the same network share them. AWS assigns each number only once, so creating the
//! inbound rule claims it.

use super::mark::{self, Mark, Marks};
use super::talk::{Call, Listing, Stop, Talk, each, text};
use crate::order::Key;
use ipnet::IpNet;
use serde_json::{Value, json};

const ACLS: Listing = Listing("describe-network-acls", "NetworkAcls");

/// The AWS value for all protocols.
const ALL: &str = "-1";

/// Denies `network` with a rule number in the given range, and returns the ACL ID.
pub(super) fn put(
    talk: &mut Talk<'_>,
    id: &str,
    network: IpNet,
    numbers: [u16; 2],
) -> Result<String, Stop> {
    let key = talk.key;
    talk.settle(ACLS, &json!({ "NetworkAclIds": [id] }), |found| {
        let found = found.first().ok_or_else(|| format!("there is no network ACL {id}"))?;
        if each(&found["Associations"]).next().is_none() {
            return Err(format!("{id} is of no subnet, so it would deny nothing"));
        }
        Acl::read(found, network).denying(key, numbers)
    })?;
    Ok(id.to_owned())
}

/// Returns whether the action request still denies `network`.
pub(super) fn holds(talk: &mut Talk<'_>, network: IpNet) -> Result<bool, Stop> {
    let found = talk.list(ACLS, &mark::tagged(talk.key))?;
    Ok(found.iter().map(|one| Acl::read(one, network)).any(|acl| {
        acl.held(talk.key).is_some_and(|n| acl.creation(n).is_none() && acl.comes_first(n))
    }))
}

/// Undoes the denial of an action request.
pub(super) fn lift(talk: &mut Talk<'_>, network: IpNet) -> Result<(), Stop> {
    let key = talk.key;
    talk.settle(ACLS, &mark::tagged(key), |found| {
        found.first().map(|one| Acl::read(one, network).leaving(key)).transpose()
    })
}

/// The state of an ACL with respect to one network.
struct Acl<'a> {
    marks: Marks<'a>,
    rules: &'a Value,
    network: IpNet,
}

impl<'a> Acl<'a> {
    fn read(acl: &'a Value, network: IpNet) -> Self {
        let marks = Marks::read(&acl["NetworkAclId"], &acl["Tags"]);
        Self { marks, rules: &acl["Entries"], network }
    }

    /// Returns the name of the CIDR field for the network's IP version.
    const fn field(&self) -> &'static str {
        match self.network {
            IpNet::V4(_) => "CidrBlock",
            IpNet::V6(_) => "Ipv6CidrBlock",
        }
    }

    fn rule(&self, number: u16, egress: bool) -> Option<&Value> {
        each(self.rules).find(|rule| rule["RuleNumber"] == number && rule["Egress"] == egress)
    }

    fn denies(&self, number: u16, egress: bool) -> bool {
        self.rule(number, egress).is_some_and(|rule| {
            let is_same = text(&rule[self.field()]).parse() == Ok(self.network);
            is_same && rule["RuleAction"] == "deny" && rule["Protocol"] == ALL
        })
    }

    /// Returns whether an unrelated rule has taken `number`.
    fn is_lost(&self, number: u16, egress: bool) -> bool {
        self.rule(number, egress).is_some() && !self.denies(number, egress)
    }

    /// Returns whether no lower-numbered rule allows any of the network's traffic.
    fn comes_first(&self, number: u16) -> bool {
        let meets = |other: IpNet| other.contains(&self.network) || self.network.contains(&other);
        !each(self.rules).any(|rule| {
            rule["RuleAction"] == "allow"
                && rule["RuleNumber"].as_u64() < Some(number.into())
                && text(&rule[self.field()]).parse().is_ok_and(meets)
        })
    }

    fn held(&self, key: &Key) -> Option<u16> {
        self.marks.of(key).filter(|own| own.is_held).as_ref().and_then(number)
    }

    /// Returns the call that creates the next missing rule.
    fn creation(&self, number: u16) -> Option<Call> {
        let egress = [false, true].into_iter().find(|egress| !self.denies(number, *egress))?;
        let mut rule = self.naming(number, egress);
        rule["RuleAction"] = "deny".into();
        rule["Protocol"] = ALL.into();
        rule[self.field()] = self.network.to_string().into();
        Some(Call("create-network-acl-entry", rule))
    }

    /// Returns the call that deletes the next existing rule.
    fn deletion(&self, number: u16) -> Option<Call> {
        let egress = [true, false].into_iter().find(|egress| self.denies(number, *egress))?;
        Some(Call("delete-network-acl-entry", self.naming(number, egress)))
    }

    fn naming(&self, number: u16, egress: bool) -> Value {
        json!({ "NetworkAclId": self.marks.id, "RuleNumber": number, "Egress": egress })
    }

    fn is_usable(&self, number: u16) -> bool {
        self.comes_first(number) && !self.is_lost(number, false) && !self.is_lost(number, true)
    }

    /// Returns the number that other action requests use for the network, or else a free one.
    fn choose(&self, key: &Key, [first, last]: [u16; 2]) -> Option<u16> {
        let ending = format!(" {}", self.network);
        let same = self.marks.all.iter().filter(|mark| mark.note.ends_with(&ending));
        same.filter_map(number).find(|n| self.is_usable(*n)).or_else(|| {
            let is_free = |n: &u16| {
                each(self.rules).all(|rule| rule["RuleNumber"] != *n)
                    && self.marks.all.iter().all(|mark| number(mark) != Some(*n))
            };
            let free = (first..=last).take_while(|n| self.comes_first(*n)).filter(is_free);
            // Hash with the key so that concurrent requests rarely pick the same number.
            free.min_by_key(|n| Key::of(&[key.as_str(), &n.to_string()]))
        })
    }

    /// Returns the next call needed to deny the network, or `None` if it is denied.
    fn denying(&self, key: &Key, numbers: [u16; 2]) -> Result<Option<Call>, String> {
        let (id, network, [first, last]) = (self.marks.id, self.network, numbers);
        match self.held(key) {
            Some(number) if self.is_usable(number) => return Ok(self.creation(number)),
            // Switching to another number would orphan the existing rule.
            Some(number) if self.deletion(number).is_some() => {
                return Err(format!("another rule of {id} has come in the way of rule {number}"));
            }
            _ => {}
        }
        let number = self.choose(key, numbers).ok_or_else(|| {
            format!("{id} has no free number from {first} to {last} before what allows {network}")
        })?;
        let note = &format!("{number} {network}");
        Ok(Some(self.marks.write(&[Mark { key: key.as_str(), is_held: true, note }])))
    }

    /// Returns the next call needed to undo an action request.
    fn leaving(&self, key: &Key) -> Result<Call, String> {
        let own = self.marks.found(key)?;
        let number = number(&own).ok_or_else(|| self.marks.damaged(key))?;
        if own.is_held {
            return Ok(self.marks.write(&[Mark { is_held: false, ..own }]));
        }
        let change = match self.marks.all.iter().any(|mark| mark.is_held && mark.note == own.note) {
            false => self.deletion(number),
            // Another request may have joined just before a rule was deleted, and depends on that
            // rule.
            true if self.deletion(number).is_some() && self.is_usable(number) => {
                self.creation(number)
            }
            true => None,
        };
        Ok(change.unwrap_or_else(|| self.marks.remove(own)))
    }
}

fn number(mark: &Mark<'_>) -> Option<u16> {
    mark.note.split_once(' ')?.0.parse().ok()
}
