//! Files findings under incidents, and merges the incidents that turn out to be one.
//!
//! The open findings are grouped as `detect` groups them. Then:
//! 1. A finding without an incident joins that of its group, or opens one.
//! 2. The incidents of one group are merged, unless a person has separated them.
//! 3. If an incident spans several groups, the findings outside its own are moved, and both
//!    histories say so. This stops once a person has acted on it, except that nothing stays
//!    hidden in a background incident.
//! 4. An incident without findings becomes an alias of the one that has its anchor.
//!
//! An incident's anchor is the finding that its ID derives from.

use crate::journal::{Journal, Log, pair};
use crate::record::{Change, Marker, Record, after};
use crate::{IncidentId, Records};
use coordination::clock::Stamp;
use crdts::LWWReg;
use domain::{Finding, FindingId, Incident};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The findings by ID.
pub(crate) type Findings<'a> = BTreeMap<FindingId, &'a Finding>;

/// Returns the fingerprint of what a group's findings have in common. It has the form of an ID.
pub(crate) fn key(group: &Incident) -> Option<IncidentId> {
    group.id.parse().ok()
}

/// The relation of an incident to a group that has some of its findings.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Placement {
    /// The group is its only one, or its home.
    Here,
    /// Another group is its home, so its findings in this one move out.
    Elsewhere,
    /// It spans several groups, and must stay whole.
    Indivisible,
}

/// Collects the records that one pass of filing adds.
pub(crate) struct Filer<'a> {
    records: &'a Records,
    journal: &'a Journal,
    findings: &'a Findings<'a>,
    stamp: Stamp,
    /// The leading IDs of the incidents that have a finding.
    occupied: BTreeSet<IncidentId>,
    pub changes: Vec<Record>,
}

impl<'a> Filer<'a> {
    pub(crate) fn new(
        records: &'a Records,
        journal: &'a Journal,
        findings: &'a Findings<'a>,
        stamp: Stamp,
    ) -> Self {
        let filed = findings.keys().filter_map(|finding| records.membership(*finding));
        let occupied = filed.map(|incident| journal.leader(incident.val)).collect();
        Self { records, journal, findings, stamp, occupied, changes: Vec::new() }
    }

    fn filed(&self, finding: FindingId) -> Option<IncidentId> {
        self.records.membership(finding).map(|incident| incident.val)
    }

    /// Files the findings of `groups`. `triaged` are those that a person has changed.
    pub(crate) fn file(
        &mut self,
        groups: &[Incident],
        triaged: impl Iterator<Item = FindingId>,
        is_background: impl Fn(&Incident) -> bool,
    ) {
        let leader = |finding| Some(self.journal.leader(self.filed(finding)?));
        let handled: BTreeSet<IncidentId> = triaged.filter_map(leader).collect();

        // The number of each incident's findings in each group.
        let mut spans = BTreeMap::<IncidentId, BTreeMap<usize, usize>>::new();
        for (index, group) in groups.iter().enumerate() {
            for id in group.findings.iter().filter_map(|finding| leader(*finding)) {
                *spans.entry(id).or_default().entry(index).or_default() += 1;
            }
        }

        // An incident that spans groups has one as its home, or else it must stay whole.
        spans.retain(|_, counts| counts.len() > 1);
        let mut homes = BTreeMap::new();
        for (id, counts) in spans {
            let home = self.home_group(id, &counts, groups);
            let can_split = |index: &usize| {
                self.can_split(id, &groups[*index], handled.contains(&id), &is_background)
            };
            homes.insert(id, home.filter(can_split));
        }

        for (index, group) in groups.iter().enumerate() {
            self.file_group(group, |id| match homes.get(&id) {
                Some(None) => Placement::Indivisible,
                Some(Some(home)) if *home != index => Placement::Elsewhere,
                _ => Placement::Here,
            });
        }
    }

    /// Returns the `key` of the group for which the incident was opened.
    fn opening_key(&self, id: IncidentId) -> Option<IncidentId> {
        self.journal.logs.get(&id)?.keys().next()
    }

    /// Returns the index of the group with the incident's opening key, or else of the first one
    /// with the most of its findings. `counts` has their number by group index.
    fn home_group(
        &self,
        id: IncidentId,
        counts: &BTreeMap<usize, usize>,
        groups: &[Incident],
    ) -> Option<usize> {
        let own_key = self.opening_key(id);
        counts
            .iter()
            .max_by_key(|&(&index, &count)| (key(&groups[index]) == own_key, count, Reverse(index)))
            .map(|(&index, _)| index)
    }

    /// Returns whether an incident may lose its findings outside `home`, by rule 3.
    fn can_split(
        &self,
        id: IncidentId,
        home: &Incident,
        has_triaged_finding: bool,
        is_background: impl Fn(&Incident) -> bool,
    ) -> bool {
        let log = self.journal.logs.get(&id);
        let is_handled = has_triaged_finding || log.is_some_and(Log::is_handled);
        let is_merged = log.is_some_and(Log::is_merged_by_person);
        !is_handled || (key(home) == self.opening_key(id) && is_background(home) && !is_merged)
    }

    /// Files a group under its oldest incident or a new one, and merges its other incidents.
    fn file_group(&mut self, group: &Incident, placement: impl Fn(IncidentId) -> Placement) {
        let mut present = BTreeSet::new();
        let mut arriving = Vec::new();
        for finding in &group.findings {
            if let Some(id) = self.filed(*finding)
                && placement(self.journal.leader(id)) != Placement::Elsewhere
            {
                present.insert(id);
            } else {
                arriving.push(*finding);
            }
        }

        // New findings go to an alias and not its leader, so that they follow it if it is unmerged.
        let oldest = present.iter().copied().min_by_key(|id| self.journal.age(*id));
        let Some(target) = oldest.or_else(|| self.open(group, &arriving)) else { return };

        let leader = self.journal.leader(target);
        let others: BTreeSet<_> = present.iter().map(|id| self.journal.leader(*id)).collect();
        for other in others.into_iter().filter(|other| *other != leader) {
            // Two incidents that each span several groups need not be one attack for sharing one.
            let are_wide = placement(leader) == Placement::Indivisible
                && placement(other) == Placement::Indivisible;
            if !are_wide && !self.journal.are_separated(leader, other) {
                self.note(leader, Change::Merged { other });
            }
        }

        self.file_under(target, arriving);
    }

    /// Files findings under `target`, and records the move in the incidents that they leave.
    fn file_under(&mut self, target: IncidentId, arriving: Vec<FindingId>) {
        let mut moved = BTreeMap::<IncidentId, u64>::new();
        for finding in arriving {
            let previous = self.records.membership(finding);
            let stamp = previous.map_or(self.stamp, |filed| after(self.stamp, filed.marker.stamp));
            // An analyst's action pins a membership, and only a pinned write can replace it.
            let is_pinned = previous.is_some_and(|filed| filed.marker.is_pinned);
            let marker = Marker { is_pinned, stamp };
            self.changes
                .push(Record::Membership { finding, incident: LWWReg { val: target, marker } });
            if let Some(filed) = previous {
                *moved.entry(filed.val).or_default() += 1;
            }
        }

        for (from, findings) in moved {
            self.note(from, Change::Moved { to: target, findings });
        }
    }

    /// Opens an incident, whose anchor is the earliest of `findings` that has an unused ID. If all
    /// are in use, the findings join the incident with the first ID.
    fn open(&mut self, group: &Incident, findings: &[FindingId]) -> Option<IncidentId> {
        let mut anchors: Vec<_> = findings.iter().filter_map(|id| self.findings.get(id)).collect();
        anchors.sort_by_key(|finding| (finding.first_seen, finding.id));
        let mut ids = anchors.iter().flat_map(|finding| IncidentId::candidates(finding.id));
        let first = ids.clone().next();
        let id = ids.find(|id| !self.occupied.contains(&self.journal.leader(*id))).or(first)?;

        self.occupied.insert(self.journal.leader(id));
        self.note(id, Change::Opened { key: key(group).unwrap_or(id) });
        Some(id)
    }

    /// Files groups of closed findings that were never filed, as after an upgrade.
    pub(crate) fn file_closed(&mut self, groups: &[Incident]) {
        for group in groups {
            self.file_group(group, |_| Placement::Here);
        }
    }

    /// Makes each incident without findings an alias of the one that has its anchor.
    pub(crate) fn adopt_empty(&mut self) {
        let journal = self.journal;
        for &id in journal.logs.keys() {
            if self.occupied.contains(&id) {
                continue;
            }
            let anchor = self.findings.range(id.lowest_anchor()..).next().map(|(id, _)| *id);
            let anchor = anchor.filter(|finding| id.has_anchor(*finding));
            let Some(heir) = anchor.and_then(|finding| self.filed(finding)) else { continue };

            match journal.links.get(&pair(heir, id)) {
                // The two were separated, so this entry must be later to take effect. Every node
                // derives the same stamp, and so writes the same record.
                Some(separation) => {
                    let stamp = after(separation.stamp, separation.stamp);
                    let change = Change::Absorbed { other: id };
                    self.changes.push(Record::entry(heir, stamp, None, change));
                }
                None => self.note(heir, Change::Merged { other: id }),
            }
        }
    }

    /// Adds an entry to an incident's history. It has no author, because filing is automatic.
    fn note(&mut self, incident: IncidentId, change: Change) {
        self.changes.push(Record::entry(incident, self.stamp, None, change));
    }
}
