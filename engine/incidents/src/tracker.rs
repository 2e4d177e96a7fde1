//! Keeps the incidents up to date at a cost that follows the change, and not the history.
//!
//! An update has three steps, and each passes on only what it has changed:
//! 1. The findings in the [context] are assessed again, unless the change cannot matter.
//! 2. The open findings get the keys of their groups.
//! 3. The touched incidents are derived again, together with all that share a group, a finding or a
//!    merge with them: their [scope].
//!
//! The result equals that of [`Derivation::new`] on everything, which a property test checks.

mod context;
mod scope;

use crate::derivation::Partition;
use crate::filing::Findings;
use crate::grouping::parties::claims;
use crate::grouping::subjects::Subjects;
use crate::grouping::{FindingGroup, IncidentKey};
use crate::investigation::{Investigation, Visit};
use crate::record::Change;
use crate::risk::RiskIndex;
use crate::settled::SettledIncident;
use crate::triage::{Triage, is_open, label};
use crate::{
    Assessment, Derivation, IncidentId, IncidentList, IncidentRecord, Record, RecordKey, Records,
    Settings, Snapshot,
};
use context::Context;
use coordination::clock::Stamp;
use coordination::findings::{ReplicatedFinding, TriageState};
use domain::{Filing, Filings, Finding, FindingId, Severity, Timestamp};
use scope::{Links, Scope};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The most times that an update derives a scope. A merge or a move can make another necessary.
const MAX_PASSES: usize = 4;

/// The current state of all that has changed since the last update. `None` means that it is gone.
#[derive(Debug, Default)]
pub struct Changes {
    pub findings: Vec<(FindingId, Option<ReplicatedFinding>)>,
    pub filings: Vec<(FindingId, Option<Filing>)>,
    pub records: Vec<(RecordKey, Option<Record>)>,
}

/// The key of a group, and whether it holds noise.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct GroupId {
    is_noise: bool,
    key: IncidentKey,
}

/// The work that the changes of one update cause.
#[derive(Default)]
struct Work {
    needs_assessment: bool,
    /// Whether the keys of the findings in the context may have changed.
    needs_keys: bool,
    /// The findings whose own data, assessment or key has changed.
    findings: BTreeSet<FindingId>,
    /// The groups and the incidents that have lost a finding or gained a record.
    groups: BTreeSet<GroupId>,
    incidents: BTreeSet<IncidentId>,
}

/// Returns the part of a record on which the assessment depends.
fn visits(record: Option<&Record>) -> Option<(FindingId, Severity, &[Visit])> {
    let Record::Investigation { result, .. } = record? else { return None };
    let Investigation { anchor, severity, visits, .. } = &*result.val;
    (!visits.is_empty()).then_some((*anchor, *severity, visits))
}

/// All findings and records of a node, with the incidents that follow from them.
#[derive(Default)]
pub struct Tracker {
    findings: BTreeMap<FindingId, Finding>,
    filings: Filings,
    triage: Triage,
    /// Includes what filing has added, whether or not the caller has stored it.
    records: Records,
    /// The digest of the settings of the last update.
    settings: Option<u64>,
    context: Context,
    assessment: Assessment,
    links: Links,
    incidents: BTreeMap<IncidentId, IncidentRecord>,
    derived: u64,
}

impl Tracker {
    /// Applies `changes`, files the findings that need it with `stamp`, and returns the records
    /// that this has added. The caller stores them, or else reports their keys in the next update.
    pub fn update(
        &mut self,
        changes: Changes,
        settings: Settings<'_>,
        stamp: Stamp,
    ) -> Vec<Record> {
        let mut work = Work::default();
        self.apply(changes, settings, &mut work);
        if work.needs_assessment {
            self.assess(settings, &mut work);
        }
        self.assign_keys(&mut work);

        let needs_risk =
            work.needs_keys || work.findings.iter().any(|id| self.context.contains(*id));
        let added = self.derive(work, settings, stamp);
        if needs_risk {
            let Self { assessment, findings, filings, triage, records, context, .. } = self;
            let context: Vec<&Finding> = context.members().map(|id| &findings[&id]).collect();
            assessment.index_risk(&context, filings, triage, records, stamp.wall);
        }
        added
    }

    fn apply(&mut self, changes: Changes, settings: Settings<'_>, work: &mut Work) {
        let mut changed = BTreeSet::new();
        for (id, filing) in changes.filings {
            if self.set_filing(id, filing, work) {
                changed.insert(id);
            }
        }
        for (id, record) in changes.findings {
            if self.set_finding(id, record.as_ref(), work) {
                changed.insert(id);
            }
        }
        for (key, record) in changes.records {
            self.set_record(key, record, work);
        }

        if self.settings.replace(settings.digest()) != Some(settings.digest()) {
            work.needs_assessment = true;
            changed.extend(self.findings.keys());
        }
        for id in changed {
            let finding = self.findings.get(&id);
            let is_isolated =
                self.context.classify(id, finding, &self.filings, &self.triage, settings);
            let has_estimate = self.assessment.relevance.get(id).is_some()
                || finding.is_some_and(|finding| self.assessment.relevance.covers_kind(finding));
            work.needs_assessment |= !is_isolated || has_estimate;
            work.findings.insert(id);
        }
    }

    /// Returns whether the filing of a finding has changed.
    fn set_filing(&mut self, id: FindingId, filing: Option<Filing>, work: &mut Work) -> bool {
        let known = self.filings.get(&id);
        if known == filing.as_ref() {
            return false;
        }

        work.needs_assessment |= known.into_iter().chain(&filing).any(|own| own.signal.is_some());
        match filing {
            Some(filing) => self.filings.insert(id, filing),
            None => self.filings.remove(&id),
        };
        self.findings.contains_key(&id)
    }

    /// Returns whether anything has changed on which the assessment depends.
    fn set_finding(
        &mut self,
        id: FindingId,
        record: Option<&ReplicatedFinding>,
        work: &mut Work,
    ) -> bool {
        let triage = record.and_then(ReplicatedFinding::triage);
        let known = self.triage.get(&id);
        let chosen = |state: Option<&TriageState>| state.and_then(TriageState::current_severity);
        let has_new_label = label(known) != label(triage);
        let has_new_severity = chosen(known) != chosen(triage);
        work.needs_assessment |= has_new_label || label(triage).is_some();
        if known != triage {
            work.findings.insert(id);
        }
        match triage {
            Some(triage) => self.triage.insert(id, triage.clone()),
            None => self.triage.remove(&id),
        };

        let finding = record.map(ReplicatedFinding::to_finding);
        let is_changed = self.findings.get(&id) != finding.as_ref();
        match finding {
            Some(finding) => self.findings.insert(id, finding),
            None => self.findings.remove(&id),
        };
        is_changed || has_new_severity
    }

    fn set_record(&mut self, key: RecordKey, record: Option<Record>, work: &mut Work) {
        let known = self.records.get(key);
        if known == record.as_ref() {
            return;
        }

        work.needs_assessment |= visits(known) != visits(record.as_ref());
        for version in known.into_iter().chain(&record) {
            work.incidents.insert(version.incident());
            work.incidents.extend(version.other_incident());
            if let Record::Membership { finding, .. } = version {
                work.findings.insert(*finding);
            }
        }
        self.store_record(key, record);
    }

    fn store_record(&mut self, key: RecordKey, record: Option<Record>) {
        if let Some(known) = self.records.get(key) {
            self.links.remove_record(key, known);
        }
        match record {
            Some(record) => {
                self.links.add_record(key, &record);
                self.records.replace(record);
            }
            None => self.records.remove(key),
        }
    }

    /// Assesses the context, and notes the findings for which that changes anything.
    fn assess(&mut self, settings: Settings<'_>, work: &mut Work) {
        let before = self.context.gather(&self.findings, &self.filings, &self.triage);
        let all: Vec<&Finding> = self.findings.values().collect();
        let context: Vec<&Finding> = self.context.members().map(|id| &self.findings[&id]).collect();
        let investigations: Vec<_> = self.records.investigations().collect();
        let new =
            Assessment::new(&all, &context, &self.filings, &self.triage, &investigations, settings);
        let old = std::mem::replace(&mut self.assessment, new);
        let new = &self.assessment;

        let has_new_names = old.escalations.names != new.escalations.names;
        let claims_in = |assessment: &Assessment, finding: &Finding| {
            let subjects =
                Subjects { names: &assessment.escalations.names, filings: &self.filings };
            let claims = claims(finding, &assessment.escalations, subjects);
            let accounts: Vec<_> = subjects.acting_accounts(finding).collect();
            (subjects.of_finding(finding), accounts, claims)
        };
        for finding in context {
            if old.escalations.judgement(finding.id) != new.escalations.judgement(finding.id)
                || (has_new_names && claims_in(&old, finding) != claims_in(new, finding))
            {
                work.findings.insert(finding.id);
            }
        }

        work.findings.extend(before.into_iter().filter(|id| !self.context.contains(*id)));
        let noise = old.relevance.noise().chain(new.relevance.noise());
        work.findings.extend(noise.filter(|id| old.is_noise(*id) != new.is_noise(*id)));
        work.needs_keys = true;

        // Every label changes the estimates a little, which affects nothing else in an incident.
        for incident in self.incidents.values_mut() {
            incident.relevance = new.relevance(&incident.summary.findings);
        }
    }

    /// Gives keys to the changed findings, and to all in the context if one of those has changed.
    fn assign_keys(&mut self, work: &mut Work) {
        let mut affected = work.findings.clone();
        let has_status_changed = |id: &FindingId| {
            self.context.contains(*id) && self.links.has_key(*id) != is_open(&self.triage, *id)
        };
        if work.needs_keys || affected.iter().any(has_status_changed) {
            affected.extend(self.context.members());
        } else {
            affected.retain(|id| !self.context.contains(*id));
        }

        let open = affected.iter().filter(|id| is_open(&self.triage, **id));
        let open = open.filter_map(|id| self.findings.get(id));
        let Partition { rest, noise } = Partition::new(open, &self.filings, &self.assessment);
        let mut keys = BTreeMap::new();
        for (is_noise, groups) in [(false, rest), (true, noise)] {
            for FindingGroup { key, findings, .. } in groups {
                let group = Arc::new(GroupId { is_noise, key });
                keys.extend(findings.iter().map(|finding| (finding.id, Arc::clone(&group))));
            }
        }

        for id in affected {
            let key = keys.remove(&id);
            let previous = self.links.set_key(id, key.clone());
            if previous != key {
                work.findings.insert(id);
                work.groups.extend(previous.as_deref().cloned());
            }
        }
    }

    /// Derives the touched incidents again, and returns the records that filing has added.
    fn derive(&mut self, mut work: Work, settings: Settings<'_>, stamp: Stamp) -> Vec<Record> {
        let mut added = BTreeMap::new();
        for _ in 0..MAX_PASSES {
            let scope = self.scope(&work);
            let findings: Findings<'_> = scope
                .findings
                .iter()
                .filter_map(|id| Some((*id, self.findings.get(id)?)))
                .collect();
            let mut part = self.part(&scope);
            part.derive(&findings, self.partition(&scope), &self.filings, settings, stamp);

            for id in &scope.incidents {
                self.incidents.remove(id);
            }
            self.derived += part.list.incidents.len() as u64;
            self.incidents.extend(part.list.incidents.into_iter().map(|own| (own.id, own)));

            let is_final = part.changes.iter().all(|record| self.is_plain_growth(record));
            for record in part.changes {
                work.incidents.insert(record.incident());
                self.store_record(record.key(), Some(record.clone()));
                added.insert(record.key(), record);
            }
            if is_final {
                break;
            }
        }
        added.into_values().collect()
    }

    /// Returns whether a record only opens or extends an incident, which needs no further pass.
    fn is_plain_growth(&self, record: &Record) -> bool {
        match record {
            Record::Membership { finding, .. } => self.records.membership(*finding).is_none(),
            Record::Entry(entry) => {
                matches!(entry.change, Change::Opened { .. } | Change::Reached(_))
            }
            Record::Comment(_) | Record::Attachment { .. } | Record::Investigation { .. } => false,
        }
    }

    fn scope(&self, work: &Work) -> Scope {
        let Self { links, records, findings, incidents, .. } = self;
        let graph = scope::Graph { links, records, findings, incidents };
        graph.close(&work.findings, &work.groups, &work.incidents)
    }

    /// Returns the records and the triage of a scope, without its incidents.
    fn part(&self, scope: &Scope) -> Derivation {
        let memberships = scope.findings.iter().map(|id| id.0);
        let records = self.records.part(memberships.chain(scope.records.iter().copied()));
        let triage =
            scope.findings.iter().filter_map(|id| Some((*id, self.triage.get(id)?.clone())));
        Derivation::of_records(
            records,
            triage.collect(),
            self.assessment.clone(),
            scope.foreign.clone(),
        )
    }

    fn partition(&self, scope: &Scope) -> Partition<'_> {
        let mut partition = Partition::default();
        for group in &scope.groups {
            let findings = self.links.findings_with(group).map(|id| &self.findings[&id]).collect();
            let part = if group.is_noise { &mut partition.noise } else { &mut partition.rest };
            part.push(FindingGroup::new(group.key.clone(), findings));
        }
        partition
    }

    /// Returns the incidents with these leading IDs, for their histories or to plan an action.
    pub fn select(&self, ids: impl IntoIterator<Item = IncidentId>) -> Derivation {
        let scope = self.scope(&Work { incidents: ids.into_iter().collect(), ..Work::default() });
        let mut part = self.part(&scope);
        let incidents = scope.incidents.iter().filter_map(|id| self.incidents.get(id));
        part.list.incidents = incidents.cloned().collect();
        part
    }

    /// Returns all incidents and the given `settled` ones, in the order of the queue.
    pub fn snapshot<'a>(
        &self,
        settled: impl Iterator<Item = &'a IncidentRecord>,
        now: Timestamp,
    ) -> Snapshot {
        let settled = settled.filter(|incident| !self.incidents.contains_key(&incident.id));
        let incidents = self.incidents.values().cloned().chain(settled.cloned()).collect();
        let mut list = IncidentList { version: 0, incidents };
        list.arrange(now);
        Snapshot { list, assessment: self.assessment.clone() }
    }

    /// Returns an index that has the risk of `name`. That of a snapshot omits most addresses whose
    /// only findings are failed attempts.
    pub fn risk_index_for(&self, name: &str, now: Timestamp) -> Arc<RiskIndex> {
        let attempts =
            name.parse().into_iter().flat_map(|source| self.context.attempts_from(source));
        let attempts: Vec<&Finding> = attempts.map(|id| &self.findings[&id]).collect();
        if attempts.iter().all(|finding| self.context.contains(finding.id)) {
            return Arc::clone(&self.assessment.risk);
        }

        let triaged = self.assessment.with_triage(&attempts, &self.triage, &self.records, now);
        self.assessment.risk.for_findings(&triaged, &self.filings).into()
    }

    /// Returns the records, including those that filing has added.
    pub const fn records(&self) -> &Records {
        &self.records
    }

    /// Returns the records that were written to any of `incidents`, apart from memberships.
    pub fn history_records(&self, incidents: &[IncidentId]) -> Vec<Record> {
        let keys = incidents.iter().flat_map(|id| self.links.records_naming(*id));
        let keys: BTreeSet<RecordKey> = keys.collect();
        let records = keys.into_iter().filter_map(|key| self.records.get(key));
        records.filter(|record| incidents.contains(&record.incident())).cloned().collect()
    }

    /// Returns whether an incident that a peer has settled must stay here, because a person has
    /// acted on it or it has a further finding. Either will make the peer thaw it.
    pub fn has_news_for(&self, settled: &SettledIncident) -> bool {
        let findings: BTreeSet<FindingId> = settled.finding_ids().collect();
        let ids = settled.ids();

        let history = ids.iter().flat_map(|id| self.links.records_naming(*id));
        let mut keys = history.chain(findings.iter().map(|id| id.0));
        let mut members = ids.iter().flat_map(|id| self.links.members_of(*id));
        keys.any(|key| self.records.get(key).is_some_and(Record::is_by_person))
            || members.any(|id| !findings.contains(&id) && self.findings.contains_key(&id))
    }

    pub fn incident_ids(&self) -> impl Iterator<Item = IncidentId> {
        self.incidents.values().flat_map(|own| own.aliases.iter().copied().chain([own.id]))
    }

    /// Returns how many times an incident has been derived.
    pub const fn derived(&self) -> u64 {
        self.derived
    }
}

#[cfg(test)]
mod tests;
