//! Derives every incident from the findings and the records.

use crate::Assessment;
use crate::filing::{Filer, Findings, key};
use crate::journal::{Journal, Log};
use crate::record::{Change, ClosingReason, Entry, Record};
use crate::{Annotations, IncidentId, IncidentList, IncidentRecord, RecordKey, Records};
use coordination::clock::Stamp;
use coordination::findings::{ReplicatedFinding, TriageState, TriageStatus};
use detection::incidents::{BackgroundSeverity, MAX_REASONS, Precedence, group_with};
use detection::rules::Chains;
use domain::limits::MAX_FINDING_INDICATORS;
use domain::{Classification, Filings, Finding, FindingId, Incident, Text, Timestamp};
use risk::peak_score;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The ages at which an incident falls behind the more recent ones of its severity.
const AGE_STEPS_DAYS: [f64; 4] = [1.0, 7.0, 30.0, 365.0];

/// The state of all incidents at one time.
#[derive(Debug, Default)]
pub struct Snapshot {
    pub list: IncidentList,
    pub assessment: Assessment,
    /// The records that filing has added. The list already reflects them.
    pub changes: Vec<Record>,
    pub(crate) records: Records,
    pub(crate) journal: Journal,
    /// The triage state of the findings that have one.
    pub(crate) triage: BTreeMap<FindingId, TriageState>,
}

/// The settings that incidents depend on.
#[derive(Clone, Copy)]
pub struct Settings<'a> {
    /// Attack chains in addition to the built-in ones.
    pub chains: &'a Chains,
    pub background_severity: BackgroundSeverity,
    /// Whether to write [`Change::Reached`], which older nodes cannot decode.
    pub records_growth: bool,
}

pub(crate) fn label(triage: Option<&TriageState>) -> Option<Classification> {
    triage?.classification.get().copied().flatten()
}

pub(crate) fn assignee(triage: Option<&TriageState>) -> Option<&Text> {
    triage?.assignee.get()?.as_ref()
}

/// Returns a finding's status in its incident. A false positive needs no further work.
pub fn status(triage: Option<&TriageState>) -> TriageStatus {
    match label(triage) {
        Some(Classification::FalsePositive) => TriageStatus::Closed,
        _ => triage.and_then(|it| it.status.get().copied()).unwrap_or(TriageStatus::Open),
    }
}

impl Snapshot {
    /// Files the findings that need it, with `stamp`, and derives the incidents.
    pub fn new(
        all: &[ReplicatedFinding],
        filings: &Filings,
        records: Records,
        stamp: Stamp,
    ) -> Self {
        let settings = Settings {
            chains: &Chains::default(),
            background_severity: BackgroundSeverity::Low,
            records_growth: true,
        };
        Self::with_settings(all, filings, settings, records, stamp)
    }

    /// Like [`Self::new`], with the settings of a cluster.
    pub fn with_settings(
        all: &[ReplicatedFinding],
        filings: &Filings,
        settings: Settings<'_>,
        records: Records,
        stamp: Stamp,
    ) -> Self {
        let triage = all.iter().filter_map(|it| Some((it.id, it.triage()?.clone()))).collect();
        let mut this = Self { journal: Journal::new(&records), records, triage, ..Self::default() };
        let (open, closed): (Vec<Finding>, Vec<Finding>) =
            all.iter().map(ReplicatedFinding::to_finding).partition(|it| this.is_open(it.id));
        let findings: Findings<'_> = open.iter().chain(&closed).map(|it| (it.id, it)).collect();
        let listed: Vec<&Finding> = findings.values().copied().collect();
        this.assessment = Assessment::new(
            &listed,
            (filings, settings.chains),
            (&this.triage, &this.records),
            stamp.wall,
        );
        this.assessment.escalations.background_severity = settings.background_severity;

        let groups = this.group(&open, filings);
        let unfiled = closed.iter().filter(|it| this.records.membership(it.id).is_none());
        let unfiled = this.group(&unfiled.cloned().collect::<Vec<_>>(), filings);

        let mut filer = Filer::new(&this.records, &this.journal, &findings, stamp);
        filer.file_closed(&unfiled);
        let is_background =
            |group: &Incident| this.precedence(group, &findings) == Precedence::Background;
        filer.file(&groups, this.triage.keys().copied(), is_background);
        this.apply(filer.changes);
        let mut filer = Filer::new(&this.records, &this.journal, &findings, stamp);
        filer.adopt_empty();
        this.apply(filer.changes);
        this.apply(this.reopenings().chain(this.failed_containments(&findings)).collect());

        this.list.incidents = this.incidents(&findings, groups, filings);
        if settings.records_growth {
            this.apply(this.growths(&findings, stamp));
        }
        let lapses = this.override_severities(&findings);
        this.apply(lapses);
        this.sort(&findings, stamp.wall);
        this
    }

    fn sort(&mut self, findings: &Findings<'_>, now: Timestamp) {
        let mut all = std::mem::take(&mut self.list.incidents);

        // Ages count from the newest activity, so the order changes only when the findings do.
        let newest = all.iter().map(|incident| incident.summary.last_seen.min(now)).max();
        all.sort_by_cached_key(|incident| {
            let summary = &incident.summary;
            let part = (incident.is_closed(), incident.is_folded());
            let precedence = self.precedence(summary, findings);
            let age = newest.unwrap_or(now).since(summary.last_seen);
            let staleness = AGE_STEPS_DAYS.partition_point(|days| age > days * 86_400.0);

            let urgency =
                (Reverse(summary.severity), precedence == Precedence::Background, staleness);
            (part, urgency, Reverse((precedence, incident.priority().to_bits())), rank(summary))
        });
        self.list.incidents = all;
    }

    /// Groups noise apart from the rest, so that an attack on a noisy host opens a new incident.
    fn group(&self, findings: &[Finding], filings: &Filings) -> Vec<Incident> {
        let group = |part: &[Finding]| group_with(part, filings, &self.assessment.escalations);
        let is_noise = |finding: &Finding| self.assessment.is_noise(finding.id);
        if !findings.iter().any(is_noise) {
            return group(findings);
        }
        let (noise, rest): (Vec<_>, Vec<_>) = findings.iter().cloned().partition(is_noise);
        [group(&rest), group(&noise)].concat()
    }

    fn precedence(&self, incident: &Incident, findings: &Findings<'_>) -> Precedence {
        self.assessment.escalations.precedence(incident.findings.iter().map(|id| findings[id]))
    }

    fn apply(&mut self, changes: Vec<Record>) {
        let changes = self.records.changes(changes);
        if !changes.is_empty() {
            self.records.merge(changes.iter().cloned());
            self.journal = Journal::new(&self.records);
            self.changes.extend(changes);
        }
    }

    pub(crate) fn is_open(&self, finding: FindingId) -> bool {
        status(self.triage.get(&finding)) != TriageStatus::Closed
    }

    /// Returns the digest of the records, including [`Self::changes`].
    pub fn digest(&self) -> u64 {
        self.records.digest()
    }

    /// Returns a digest of the records that are not [obsolete](Self::obsolete). Replicas remove
    /// those at different times, so only this digest shows whether they hold the same incidents.
    pub fn live_digest(&self) -> u64 {
        self.records.digest_without(&self.obsolete())
    }

    pub(crate) fn incident_of(&self, finding: FindingId) -> IncidentId {
        match self.records.membership(finding) {
            Some(incident) => self.journal.leader(incident.val),
            // The replica is full, but the finding must still be shown.
            None => IncidentId::first(finding),
        }
    }

    fn incidents(
        &self,
        findings: &Findings<'_>,
        groups: Vec<Incident>,
        filings: &Filings,
    ) -> Vec<IncidentRecord> {
        let regroup = |ids: &[FindingId]| {
            self.group(&ids.iter().map(|id| findings[id].clone()).collect::<Vec<_>>(), filings)
        };
        let mut members = BTreeMap::<IncidentId, (Vec<Incident>, Vec<FindingId>)>::new();
        for whole in groups {
            let mut parts = BTreeMap::<IncidentId, Vec<FindingId>>::new();
            whole
                .findings
                .iter()
                .for_each(|id| parts.entry(self.incident_of(*id)).or_default().push(*id));
            let mut whole = Some(whole).filter(|_| parts.len() == 1);
            for (id, part) in parts {
                let groups = whole.take().map_or_else(|| regroup(&part), |whole| vec![whole]);
                members.entry(id).or_default().0.extend(groups);
            }
        }
        for finding in findings.keys().filter(|id| !self.is_open(**id)) {
            members.entry(self.incident_of(*finding)).or_default().1.push(*finding);
        }
        let mut aliases = BTreeMap::<IncidentId, Vec<IncidentId>>::new();
        for (alias, leader) in &self.journal.leaders {
            aliases.entry(*leader).or_default().push(*alias);
        }
        let describe = |(id, (open, closed)): (IncidentId, (Vec<Incident>, Vec<FindingId>))| {
            let (groups, closed) =
                if open.is_empty() { (regroup(&closed), Vec::new()) } else { (open, closed) };
            let mut record =
                self.describe(id, groups, closed, aliases.remove(&id).unwrap_or_default())?;
            let own = record.summary.findings.iter().map(|id| findings[id]);
            record.risk = peak_score(own, filings, &self.assessment.escalations);
            Some(record)
        };
        let mut all: Vec<IncidentRecord> = members.into_iter().filter_map(describe).collect();
        link_previous(&mut all);
        all
    }

    fn describe(
        &self,
        id: IncidentId,
        mut groups: Vec<Incident>,
        closed_findings: Vec<FindingId>,
        aliases: Vec<IncidentId>,
    ) -> Option<IncidentRecord> {
        groups.iter_mut().for_each(crate::manual::retitle);

        let empty = Log::default();
        let log = self.journal.logs.get(&id).unwrap_or(&empty);
        let keys: BTreeSet<IncidentId> = log.keys().chain(groups.iter().filter_map(key)).collect();
        let summary = Incident { id: id.into(), ..combine(groups)? };
        let states = || summary.findings.iter().map(|finding| self.triage.get(finding));
        // The findings are all open or all closed, and one in progress speaks for the others.
        let status = states().map(status).max()?;
        let is_closed = status == TriageStatus::Closed;
        let mut assignees: BTreeSet<Text> =
            log.assignee().read().val.into_iter().flatten().collect();
        if assignees.is_empty() {
            assignees.extend(states().filter_map(assignee).cloned());
        }
        let times = |is_wanted: fn(&Change) -> bool| {
            let entries = log.entries.iter().filter(move |entry| is_wanted(&entry.change));
            entries.map(|entry| entry.stamp.wall)
        };
        let triaged = || {
            states().flatten().filter_map(|it| Some(it.status.stamp().or(it.last_stamp())?.wall))
        };
        let acted = times(|it| matches!(it, Change::Status { .. } | Change::Assigned { .. }));
        let reason = closing_reason(&log.entries, states().find_map(label));
        let noise = summary.findings.iter().copied().filter(|id| self.assessment.is_noise(*id));
        Some(IncidentRecord {
            risk: 0.0,
            relevance: self.assessment.relevance(&summary.findings),
            noise: noise.filter(|_| !is_closed).collect(),
            id,
            aliases,
            keys: keys.into_iter().collect(),
            previous: None,
            status,
            assignees: assignees.into_iter().collect(),
            closing_reason: reason.filter(|_| is_closed),
            opened_at: times(|it| matches!(it, Change::Opened { .. }))
                .next()
                .unwrap_or(summary.first_seen),
            acknowledged_at: acted.chain(triaged()).min(),
            contained_at: log.contained_at().map(|stamp| stamp.wall),
            closed_at: triaged().max().filter(|_| is_closed),
            comments: log.comments.iter().filter(|it| it.text.val.is_some()).count() as u64,
            summary,
            closed_findings,
            annotations: Annotations { tags: log.tags(), detected_severity: None },
        })
    }

    /// Returns the keys of the records whose finding or incident no longer exists.
    pub fn obsolete(&self) -> BTreeSet<RecordKey> {
        let incidents: BTreeSet<IncidentId> = self.list.incidents.iter().map(|it| it.id).collect();
        let findings: BTreeSet<FindingId> =
            self.list.incidents.iter().flat_map(IncidentRecord::findings).collect();
        let exists = |id: IncidentId| incidents.contains(&self.journal.leader(id));
        let obsolete = self.records.iter().filter(|(_, record)| match record {
            Record::Membership(finding, _) => !findings.contains(finding),
            Record::Comment(comment) | Record::Attachment(_, comment) => !exists(comment.incident),
            Record::Entry(entry) => !exists(entry.incident),
        });
        obsolete.map(|(key, _)| *key).collect()
    }
}

/// Orders incidents by descending severity, score and count.
fn rank(incident: &Incident) -> impl Ord + use<> {
    // Scores are never negative, so their bits have the same order.
    (Reverse((incident.severity, incident.score.to_bits(), incident.count)), incident.id.clone())
}

/// Returns the reason of the latest closing, or else the one that a finding's label implies.
fn closing_reason(entries: &[Entry], label: Option<Classification>) -> Option<ClosingReason> {
    let latest = entries.iter().rev().find_map(|entry| match entry.change {
        Change::Status { reason, .. } => Some(reason),
        _ => None,
    });
    latest.flatten().or(label.map(|label| match label {
        Classification::TruePositive => ClosingReason::TruePositive,
        Classification::FalsePositive => ClosingReason::FalsePositive,
    }))
}

/// Describes several groups as one. The most severe gives the title and the advice.
pub fn combine(mut groups: Vec<Incident>) -> Option<Incident> {
    groups.sort_by_cached_key(rank);
    let mut groups = groups.into_iter();
    let mut all = groups.next()?;
    if groups.len() == 0 {
        return Some(all);
    }
    let mut actors: BTreeMap<Text, u64> = all.actors.drain(..).collect();
    for group in groups {
        (all.first_seen, all.last_seen) =
            (all.first_seen.min(group.first_seen), all.last_seen.max(group.last_seen));
        (all.score, all.count) = (all.score.max(group.score), all.count + group.count);
        let shared = group.actors.iter().filter(|(name, _)| actors.contains_key(name)).count();
        all.actor_count += group.actor_count - shared as u64;
        group.actors.into_iter().for_each(|(name, n)| *actors.entry(name).or_default() += n);
        all.techniques.extend(group.techniques);
        all.findings.extend(group.findings);
        all.escalations.extend(group.escalations);
    }
    all.escalations.truncate(MAX_REASONS);
    all.techniques.sort();
    all.techniques.dedup();
    all.actors = actors.into_iter().collect();
    all.actors.sort_by_key(|(_, count)| Reverse(*count));
    all.actors.truncate(MAX_FINDING_INDICATORS);
    Some(all)
}

fn link_previous(all: &mut [IncidentRecord]) {
    all.sort_by_key(|it| (it.opened_at, !it.is_closed(), it.id));
    let mut latest_closed = BTreeMap::new();
    for incident in all {
        incident.previous = incident.keys.iter().find_map(|key| latest_closed.get(key).copied());
        if incident.is_closed() {
            latest_closed.extend(incident.keys.iter().map(|key| (*key, incident.id)));
        }
    }
}
