//! Files findings under incidents, and merges the incidents that turn out to be one.
//!
//! The open findings are grouped as `detect` groups them. Then:
//! 1. A finding without an incident joins that of its group, or opens one.
//! 2. The incidents of one group are merged, unless a person has separated them.
//! 3. If an incident spans several groups, the findings outside its own are moved, and both
//!    histories say so. This stops once a person has acted on it, except that nothing stays
//!    hidden in a background incident.
//! 4. An incident without findings becomes an alias of the one that has its anchor.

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

/// Returns the fingerprint of a group's key.
pub(crate) fn key(group: &Incident) -> Option<IncidentId> {
    group.id.parse().ok()
}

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
        let mut spans = BTreeMap::<IncidentId, BTreeMap<usize, usize>>::new();
        for (index, group) in groups.iter().enumerate() {
            for id in group.findings.iter().filter_map(|finding| leader(*finding)) {
                *spans.entry(id).or_default().entry(index).or_default() += 1;
            }
        }
        // An incident that spans groups has one as its home, or else it must stay whole.
        spans.retain(|_, counts| counts.len() > 1);
        let home = |(id, counts): (IncidentId, BTreeMap<usize, usize>)| {
            let log = self.journal.logs.get(&id);
            let is_handled = handled.contains(&id) || log.is_some_and(|log| log.is_handled());
            let own = log.and_then(|log| log.keys().next());
            let rank = |(index, count): &(usize, usize)| {
                (key(&groups[*index]) == own, *count, Reverse(*index))
            };
            let home = counts.into_iter().max_by_key(rank).map(|(index, _)| index);
            let can_split = |index: &usize| {
                let group = &groups[*index];
                let is_merged = log.is_some_and(Log::is_merged_by_person);
                !is_handled || (key(group) == own && is_background(group) && !is_merged)
            };
            (id, home.filter(can_split))
        };
        let homes: BTreeMap<IncidentId, Option<usize>> = spans.into_iter().map(home).collect();
        for (index, group) in groups.iter().enumerate() {
            self.file_group(group, |id| homes.get(&id).map(|home| home.map(|it| it == index)));
        }
    }

    /// `is_home` returns `None` for an incident within one group, and `Some(None)` for one that
    /// must stay whole.
    fn file_group(
        &mut self,
        group: &Incident,
        is_home: impl Fn(IncidentId) -> Option<Option<bool>>,
    ) {
        let (mut present, mut arriving) = (BTreeSet::new(), Vec::new());
        for finding in &group.findings {
            let stays = |id: &IncidentId| is_home(self.journal.leader(*id)) != Some(Some(false));
            match self.filed(*finding).filter(stays) {
                Some(id) => _ = present.insert(id),
                None => arriving.push(*finding),
            }
        }
        // New findings go to an alias and not its leader, so that they follow it if it is unmerged.
        let oldest = present.iter().copied().min_by_key(|id| self.journal.age(*id));
        let Some(target) = oldest.or_else(|| self.open(group, &arriving)) else { return };
        let leader = self.journal.leader(target);
        let others: BTreeSet<_> = present.iter().map(|id| self.journal.leader(*id)).collect();
        for other in others.into_iter().filter(|other| *other != leader) {
            // Two large cases that share a group are not necessarily one attack.
            let are_wide = is_home(leader) == Some(None) && is_home(other) == Some(None);
            if !are_wide && !self.journal.are_separated(leader, other) {
                self.note(leader, Change::Merged { other });
            }
        }
        let mut moved = BTreeMap::<IncidentId, u64>::new();
        for finding in arriving {
            let previous = self.records.membership(finding);
            let stamp = previous.map_or(self.stamp, |it| after(self.stamp, it.marker.stamp));
            // Only a pinned write can replace a pinned one.
            let is_pinned = previous.is_some_and(|filed| filed.marker.is_pinned);
            let marker = Marker { is_pinned, stamp };
            self.changes.push(Record::Membership(finding, LWWReg { val: target, marker }));
            previous.into_iter().for_each(|it| *moved.entry(it.val).or_default() += 1);
        }
        for (from, findings) in moved {
            self.note(from, Change::Moved { to: target, findings });
        }
    }

    /// Opens an incident, whose anchor is the earliest of `findings` that has an unused ID.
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
        groups.iter().for_each(|group| self.file_group(group, |_| None));
    }

    /// Makes each incident without findings an alias of the one that has its anchor.
    pub(crate) fn adopt_empty(&mut self) {
        let journal = self.journal;
        for id in journal
            .logs
            .keys()
            .filter(|id| !self.occupied.contains(id))
            .copied()
            .collect::<Vec<_>>()
        {
            let anchor = self.findings.range(id.lowest_anchor()..).next().map(|(id, _)| *id);
            let anchor = anchor.filter(|finding| id.has_anchor(*finding));
            let Some(heir) = anchor.and_then(|finding| self.filed(finding)) else { continue };
            match journal.links.get(&pair(heir, id)) {
                // Every node derives this stamp from the separation, and so writes the same record.
                Some(&(separated, _)) => {
                    let (stamp, change) =
                        (after(separated, separated), Change::Absorbed { other: id });
                    self.changes.push(Record::entry(heir, stamp, None, change));
                }
                None => self.note(heir, Change::Merged { other: id }),
            }
        }
    }

    fn note(&mut self, incident: IncidentId, change: Change) {
        self.changes.push(Record::entry(incident, self.stamp, None, change));
    }
}
