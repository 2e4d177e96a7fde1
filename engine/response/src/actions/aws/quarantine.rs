//! Quarantines an instance by giving each of its interfaces a single security group with no
//! outbound rules.
//!
//! The owner tag's payload is that group, followed by the groups to restore.

use super::instance;
use super::mark::{self, Mark, Marks, NOTE_BYTES};
use super::talk::{Call, Listing, Stop, Talk, each, passing, text};
use crate::order::Key;
use crate::safety::Policy;
use serde_json::{Value, json};

const GROUPS: Listing = Listing("describe-security-groups", "SecurityGroups");
const INTERFACES: Listing = Listing("describe-network-interfaces", "NetworkInterfaces");

/// The filter that selects the interfaces of an instance.
const ATTACHED: &str = "attachment.instance-id";

/// Quarantines an instance and returns its ID.
pub(super) fn put(
    talk: &mut Talk<'_>,
    host: &str,
    group: &str,
    policy: &Policy,
) -> Result<String, Stop> {
    let vpc = vpc_of_closed(talk, group)?;
    // The name may have moved to another instance since the first attempt.
    let begun = marked_instance(talk)?;
    let id = instance::find(talk, &vpc, begun.as_deref().unwrap_or(host), policy)?;
    let key = talk.key;
    talk.settle(INTERFACES, &passing(&[(ATTACHED, &id)]), |found| {
        if found.is_empty() {
            return Err(format!("{id} has no interface"));
        }
        found.iter().try_for_each(|interface| instance::check(interface, policy))?;
        let all = Interface::all(found);
        // Tag every interface before isolating any, so that a failure on one leaves all of them
        // connected.
        for interface in &all {
            if let Some(call) = interface.marking(key, group)? {
                return Ok(Some(call));
            }
        }
        Ok(all.iter().find_map(|interface| interface.having(&[group])))
    })?;
    Ok(id)
}

/// Returns whether the action request has all interfaces of its instance quarantined.
pub(super) fn holds(talk: &mut Talk<'_>, group: &str) -> Result<bool, Stop> {
    let Some(id) = marked_instance(talk)? else { return Ok(false) };
    let found = talk.list(INTERFACES, &passing(&[(ATTACHED, &id)]))?;
    Ok(Interface::all(&found).iter().all(|interface| {
        interface.groups == [group] && interface.marks.of(talk.key).is_some_and(|own| own.is_held)
    }))
}

/// Undoes the quarantine of an action request, including on interfaces that have been detached.
pub(super) fn lift(talk: &mut Talk<'_>) -> Result<(), Stop> {
    let key = talk.key;
    talk.settle(INTERFACES, &mark::tagged(key), |found| {
        Interface::all(found).first().map(|interface| interface.leaving(key)).transpose()
    })
}

fn marked_instance(talk: &mut Talk<'_>) -> Result<Option<String>, Stop> {
    let found = talk.list(INTERFACES, &mark::tagged(talk.key))?;
    Ok(found.iter().find_map(|one| one["Attachment"]["InstanceId"].as_str()).map(String::from))
}

/// Checks that a group is a valid quarantine group and returns its VPC. The group may admit
/// investigators.
fn vpc_of_closed(talk: &mut Talk<'_>, id: &str) -> Result<String, Stop> {
    let found = talk.list(GROUPS, &passing(&[("group-id", id)]))?;
    let group = found.first().ok_or_else(|| format!("there is no security group {id}"))?;
    if each(&group["IpPermissionsEgress"]).next().is_some() {
        return Err(format!("{id} is no quarantine: revoke its outbound rules").into());
    }
    let is_open = |rule: &Value| {
        each(&rule["IpRanges"]).any(|range| range["CidrIp"] == "0.0.0.0/0")
            || each(&rule["Ipv6Ranges"]).any(|range| range["CidrIpv6"] == "::/0")
    };
    if each(&group["IpPermissions"]).any(is_open) {
        return Err(format!("{id} is no quarantine: it lets every address in").into());
    }
    Ok(text(&group["VpcId"]).to_owned())
}

struct Interface<'a> {
    marks: Marks<'a>,
    /// Security group IDs, sorted.
    groups: Vec<&'a str>,
}

impl<'a> Interface<'a> {
    fn all(found: &'a [Value]) -> Vec<Self> {
        let read = |one: &'a Value| Self {
            marks: Marks::read(&one["NetworkInterfaceId"], &one["TagSet"]),
            groups: sorted(each(&one["Groups"]).map(|group| text(&group["GroupId"]))),
        };
        let mut all: Vec<_> = found.iter().map(read).collect();
        all.sort_by_key(|interface| interface.marks.id);
        all
    }

    /// Returns the call that assigns `groups`, or `None` if they are already assigned.
    fn having(&self, groups: &[&str]) -> Option<Call> {
        let values = json!({ "NetworkInterfaceId": self.marks.id, "Groups": groups });
        (self.groups != groups).then_some(Call("modify-network-interface-attribute", values))
    }

    /// Returns the groups to restore when lifting the quarantine. Groups added manually in the
    /// meantime are preserved.
    fn freed(&self, mark: Option<Mark<'a>>) -> Vec<&'a str> {
        match mark.and_then(|mark| mark.note.split_once(' ')) {
            Some((group, former)) if self.groups.contains(&group) => {
                let added = self.groups.iter().copied().filter(|other| *other != group);
                sorted(former.split(' ').chain(added))
            }
            _ => self.groups.clone(),
        }
    }

    /// Returns the call that registers `key` as an owner, or `None` if it already is one.
    fn marking(&self, key: &Key, group: &str) -> Result<Option<Call>, String> {
        let Marks { id, all } = &self.marks;
        if all.iter().any(|mark| mark.note.split(' ').next() != Some(group)) {
            return Err(format!("{id} is in quarantine by another group than {group}"));
        }
        let own = self.marks.of(key);
        let note = &format!("{group} {}", self.freed(own.or(all.first().copied())).join(" "));
        if note.len() > NOTE_BYTES {
            return Err(format!("{id} has more security groups than a tag can remember"));
        }
        if own.is_some_and(|own| own.is_held && own.note == note) {
            return Ok(None);
        }
        // Any owner may be undone last, so update all their tags with manual group changes.
        let stale = all.iter().filter(|mark| mark.key != key.as_str() && mark.note != note);
        let mut marks: Vec<_> = stale.map(|mark| Mark { note, ..*mark }).collect();
        marks.push(Mark { key: key.as_str(), is_held: true, note });
        Ok(Some(self.marks.write(&marks)))
    }

    /// Returns the next call needed to undo an action request.
    fn leaving(&self, key: &Key) -> Result<Call, String> {
        let own = self.marks.found(key)?;
        let (group, former) = own.note.split_once(' ').ok_or_else(|| self.marks.damaged(key))?;
        if own.is_held {
            return Ok(self.marks.write(&[Mark { is_held: false, ..own }]));
        }
        let change = match self.marks.all.iter().any(|mark| mark.is_held) {
            false => self.having(&self.freed(Some(own))),
            // Another request joined just before the groups were restored, and depends on the
            // quarantine.
            true if self.groups.join(" ") == former => self.having(&[group]),
            true => None,
        };
        Ok(change.unwrap_or_else(|| self.marks.remove(own)))
    }
}

fn sorted<'a>(groups: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    groups.collect::<std::collections::BTreeSet<_>>().into_iter().collect()
}
