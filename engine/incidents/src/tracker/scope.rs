//! Finds the *scope* of a change: the findings and incidents that filing must see together.
//!
//! Findings are linked to their group, to their incident, and to the incidents whose IDs derive
//! from theirs. Incidents are linked by merges and separations. A move of findings links nothing,
//! or every intrusion would stay tied to the background that it began in.

use super::GroupId;
use crate::record::Change;
use crate::{IncidentId, IncidentRecord, Record, RecordKey, Records};
use domain::{Finding, FindingId};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The indexes by which links are followed.
#[derive(Default)]
pub(super) struct Links {
    /// The group of each open finding.
    keys: BTreeMap<FindingId, Arc<GroupId>>,
    groups: BTreeMap<Arc<GroupId>, BTreeSet<FindingId>>,
    members: BTreeMap<IncidentId, BTreeSet<FindingId>>,
    /// The entries, comments and attachments that name each incident.
    records: BTreeMap<IncidentId, BTreeSet<RecordKey>>,
}

/// Removes `value` from the set of `key`, and the set once it is empty.
fn unlink<K: Ord, V: Ord>(index: &mut BTreeMap<K, BTreeSet<V>>, key: &K, value: &V) {
    if let Some(values) = index.get_mut(key) {
        values.remove(value);
        if values.is_empty() {
            index.remove(key);
        }
    }
}

impl Links {
    pub(super) fn has_key(&self, finding: FindingId) -> bool {
        self.keys.contains_key(&finding)
    }

    /// Sets a finding's group, and returns its previous one.
    pub(super) fn set_key(
        &mut self,
        id: FindingId,
        key: Option<Arc<GroupId>>,
    ) -> Option<Arc<GroupId>> {
        if self.keys.get(&id) == key.as_ref() {
            return key;
        }

        let previous = self.keys.remove(&id);
        if let Some(previous) = &previous {
            unlink(&mut self.groups, previous, &id);
        }
        if let Some(key) = key {
            self.groups.entry(Arc::clone(&key)).or_default().insert(id);
            self.keys.insert(id, key);
        }
        previous
    }

    pub(super) fn findings_with(&self, group: &GroupId) -> impl Iterator<Item = FindingId> {
        self.groups.get(group).into_iter().flatten().copied()
    }

    pub(super) fn members_of(&self, id: IncidentId) -> impl Iterator<Item = FindingId> {
        self.members.get(&id).into_iter().flatten().copied()
    }

    pub(super) fn records_naming(&self, id: IncidentId) -> impl Iterator<Item = RecordKey> {
        self.records.get(&id).into_iter().flatten().copied()
    }

    pub(super) fn add_record(&mut self, key: RecordKey, record: &Record) {
        if let Record::Membership { finding, incident } = record {
            self.members.entry(incident.val).or_default().insert(*finding);
            return;
        }
        for id in record.other_incident().into_iter().chain([record.incident()]) {
            self.records.entry(id).or_default().insert(key);
        }
    }

    pub(super) fn remove_record(&mut self, key: RecordKey, record: &Record) {
        if let Record::Membership { finding, incident } = record {
            return unlink(&mut self.members, &incident.val, finding);
        }
        for id in record.other_incident().into_iter().chain([record.incident()]) {
            unlink(&mut self.records, &id, &key);
        }
    }
}

/// All that is linked to a change.
#[derive(Default)]
pub(super) struct Scope {
    pub findings: BTreeSet<FindingId>,
    pub groups: BTreeSet<GroupId>,
    pub incidents: BTreeSet<IncidentId>,
    /// The keys of the incidents' records, apart from memberships.
    pub records: BTreeSet<RecordKey>,
    /// The incidents outside the scope that those records name.
    pub foreign: BTreeSet<IncidentId>,
}

/// A node of the graph.
enum Item<'a> {
    Finding(FindingId),
    Group(&'a GroupId),
    Incident(IncidentId),
}

/// The findings, groups and incidents with their links.
pub(super) struct Graph<'a> {
    pub links: &'a Links,
    pub records: &'a Records,
    pub findings: &'a BTreeMap<FindingId, Finding>,
    pub incidents: &'a BTreeMap<IncidentId, IncidentRecord>,
}

impl<'a> Graph<'a> {
    /// Returns all that can be reached from these findings, groups and incidents.
    pub(super) fn close(
        &self,
        findings: &BTreeSet<FindingId>,
        groups: &'a BTreeSet<GroupId>,
        incidents: &BTreeSet<IncidentId>,
    ) -> Scope {
        let mut pending: Vec<Item<'a>> = findings.iter().copied().map(Item::Finding).collect();
        pending.extend(groups.iter().map(Item::Group));
        pending.extend(incidents.iter().copied().map(Item::Incident));

        let mut scope = Scope::default();
        while let Some(item) = pending.pop() {
            match item {
                Item::Finding(id) if scope.findings.insert(id) => {
                    self.follow_finding(id, &mut pending)
                }
                Item::Group(group) if !scope.groups.contains(group) => {
                    if let Some(members) = self.links.groups.get(group) {
                        scope.groups.insert(group.clone());
                        pending.extend(members.iter().copied().map(Item::Finding));
                    }
                }
                Item::Incident(id) if scope.incidents.insert(id) => {
                    self.follow_incident(id, &mut scope, &mut pending);
                }
                _ => {}
            }
        }

        scope.foreign.retain(|id| !scope.incidents.contains(id));
        scope
    }

    fn follow_finding(&self, id: FindingId, pending: &mut Vec<Item<'a>>) {
        pending.extend(self.links.keys.get(&id).map(|group| Item::Group(group)));
        pending.extend(self.records.membership(id).map(|filed| Item::Incident(filed.val)));

        // Filing must know whether these IDs are free, and whether their incidents are empty.
        let anchored = IncidentId::anchored_by(id);
        let with_records = self.links.records.range(anchored.clone()).map(|(id, _)| *id);
        let with_members = self.links.members.range(anchored.clone()).map(|(id, _)| *id);
        let listed = self.incidents.range(anchored).map(|(id, _)| *id);
        pending.extend(with_records.chain(with_members).chain(listed).map(Item::Incident));
    }

    fn follow_incident(&self, id: IncidentId, scope: &mut Scope, pending: &mut Vec<Item<'a>>) {
        let members = self.links.members.get(&id).into_iter().flatten();
        let anchors = self.findings.range(id.anchors()).map(|(id, _)| id);
        pending.extend(members.chain(anchors).copied().map(Item::Finding));

        for key in self.links.records_naming(id) {
            scope.records.insert(key);
            let Some(record @ Record::Entry(entry)) = self.records.get(key) else { continue };
            let named = record.other_incident().into_iter().chain([entry.incident]);
            if matches!(entry.change, Change::Moved { .. }) {
                scope.foreign.extend(named);
            } else {
                pending.extend(named.map(Item::Incident));
            }
        }
    }
}
