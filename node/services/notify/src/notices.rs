//! Groups findings into notices for people: one message per incident, and another if it escalates.
//!
//! The delivery state remembers findings, not incidents, which are grouped anew on every scan. One
//! finding of each announced incident is therefore flagged as its lead, and identifies it in later
//! messages. A notice's marks are the entries to record once it is sent: one per finding, and one
//! per victim, so that a further victim is recognized as news.

use super::alerts::Alert;
use super::delivery_state::{DeliveryEntry, DeliveryState, FindingState, victim_key};
use super::limits::MAX_MESSAGES;
use cluster::replication::ReplicatedFinding;
use coordination::findings::TriageStatus;
use domain::Filings;
use domain::entity::hash_bytes;
use domain::mutants::{Mutant, is_live};
use domain::{Finding, FindingId, Incident, Severity, Text};
use formatting::{number, span, visible};
use incidents::grouping::{Escalations, Extent, group_with};
use std::collections::{BTreeMap, BTreeSet};

/// The time after which people are reminded of an ongoing incident.
const REMINDER_INTERVAL_MS: i64 = 24 * 3_600 * 1_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoticeReason {
    /// The incident is new, has a new tactic or victim, or is still active after a day.
    New,
    /// The incident has escalated from this severity.
    Escalated(Severity),
    /// All of its findings are closed.
    Closed,
    /// A summary of this many further incidents over the rate limit.
    Overflow(usize),
}

/// A notification about an incident, for people.
#[derive(Clone, Debug, PartialEq)]
pub struct IncidentNotice {
    pub reason: NoticeReason,
    pub incident: Incident,
    /// The finding that identifies the incident across messages.
    pub lead: FindingId,
    /// The time of the previous notice, in milliseconds; 0 if there was none.
    pub since: i64,
    /// The delivery state to record after sending, before the lead is marked.
    pub marks: Vec<(FindingId, DeliveryEntry)>,
    /// The alert, if the notice is about one and not about an attack.
    pub alert: Option<Alert>,
    /// The region that sends this on its own, because it is cut off from the quorum.
    pub detached_region: Option<String>,
}

impl IncidentNotice {
    pub const fn incident_count(&self) -> usize {
        if let NoticeReason::Overflow(more) = self.reason { more } else { 1 }
    }

    /// Returns the severity under which the message counts towards the rate limit. High and
    /// Critical incidents have their own allowances, and all other messages share one.
    pub fn priority(&self) -> Severity {
        match self.reason {
            NoticeReason::Closed => Severity::Medium,
            _ => self.incident.severity.max(Severity::Medium),
        }
    }

    /// Returns the class of the attack, or the kind of the alert.
    pub fn class_name(&self) -> &'static str {
        self.alert.as_ref().map_or(self.incident.class.name(), |alert| alert.kind.name())
    }

    /// Returns the delivery state to record after sending. Summarized incidents get no lead, so
    /// people are not notified of the closure of incidents they never saw.
    pub fn delivered_entries(&self) -> Vec<(FindingId, DeliveryEntry)> {
        let mut marks = self.marks.clone();
        for (id, entry) in &mut marks {
            if *id == self.lead {
                entry.state = entry.state.with_lead(true);
            }
        }
        marks
    }

    /// Returns the message ID, which is the same on retries.
    pub fn id(&self) -> String {
        let text = format!("{:?} {:?} {}", self.reason, self.incident.severity, self.since);
        format!("{}-{:016x}", self.lead, hash_bytes(text.as_bytes()))
    }

    /// Returns a one-line title without control characters.
    pub fn title(&self) -> String {
        match &self.detached_region {
            Some(region) => format!("[{} detached] {}", visible(region), self.unmarked_title()),
            None => self.unmarked_title(),
        }
    }

    fn unmarked_title(&self) -> String {
        let title = visible(&self.incident.title);
        if let Some(alert) = &self.alert {
            let NoticeReason::Overflow(more) = self.reason else { return title };
            return format!("{more} {}", alert.kind.summary_title());
        }

        let severity = self.incident.severity.name();
        match self.reason {
            NoticeReason::New => format!("{severity}: {title}"),
            NoticeReason::Escalated(before) => {
                format!("{severity} (was {}): {title}", before.name().to_lowercase())
            }
            NoticeReason::Closed => format!("Closed: {title}"),
            NoticeReason::Overflow(more) => {
                format!("{more} more incidents, up to {severity} severity")
            }
        }
    }

    pub fn facts(&self) -> Vec<(&'static str, String)> {
        let is_summary = matches!(self.reason, NoticeReason::Overflow(_));
        match &self.alert {
            Some(alert) if is_summary => {
                vec![("Details", format!("the {} page of the console", alert.kind.page()))]
            }
            Some(alert) => alert.facts.clone(),
            None if is_summary => vec![("Details", "watchfire findings list --open".into())],
            None => self.incident_facts(),
        }
    }

    fn incident_facts(&self) -> Vec<(&'static str, String)> {
        let incident = &self.incident;
        let mut facts = vec![("Type", incident.class.display_title().to_owned())];
        if !incident.techniques.is_empty() {
            facts.push(("ATT&CK", visible(&incident.technique_labels())));
        }
        if let Some(reason) = incident.escalations.first() {
            facts.push(("Escalation", visible(reason)));
        }
        facts.push(("Time", span(incident.first_seen, incident.last_seen)));
        facts.push(("Events", number(incident.count)));
        if self.reason != NoticeReason::Closed {
            facts.push(("Recommended action", visible(&incident.advice)));
        }
        if let Some(region) = &self.detached_region {
            let note =
                "is cut off. Only its nodes have the details, and others may report this too.";
            facts.push(("Region", format!("{} {note}", visible(region))));
        }
        facts.push(("Details", format!("watchfire findings show {:.12}", self.lead.to_string())));
        facts
    }
}

/// Returns whether an earlier notice still covers a finding: it is recent and the finding was open.
pub fn is_covered(delivered: &DeliveryEntry, now: i64) -> bool {
    delivered.notified_at > now - REMINDER_INTERVAL_MS && !delivered.state.is_closed()
}

/// The result of grouping findings into notices.
#[derive(Debug, Default)]
pub struct GroupedNotices {
    /// Most severe first.
    pub notices: Vec<IncidentNotice>,
    /// The findings to mark as delivered without a message.
    pub silent: Vec<(FindingId, DeliveryEntry)>,
}

/// A finding with its delivery state.
#[derive(Clone)]
pub struct TrackedFinding {
    pub record: ReplicatedFinding,
    pub delivered: Option<DeliveryEntry>,
}

impl TrackedFinding {
    fn is_undelivered(&self) -> bool {
        self.delivered.is_none_or(|entry| {
            entry.state.with_lead(false) != FindingState::from_record(&self.record)
        })
    }

    /// Returns whether new evidence has overtaken an analyst's decision since the last delivery.
    fn is_newly_overtaken(&self) -> bool {
        FindingState::from_record(&self.record).is_overtaken()
            && !self.delivered.is_some_and(|entry| entry.state.is_overtaken())
    }

    fn is_lead(&self) -> bool {
        self.delivered.is_some_and(|entry| entry.state.is_lead())
    }

    /// Returns the entries for the finding and for each of its victims.
    fn marks(&self, at: i64, notified_at: i64) -> Vec<(FindingId, DeliveryEntry)> {
        let record = &self.record;
        let entry = DeliveryEntry::new(record, at, notified_at);
        let state = entry.state.with_lead(self.is_lead());

        let mut marks = vec![(record.id, DeliveryEntry { state, ..entry })];
        marks.extend(record.victims().map(|victim| (victim_key(record.id, victim), entry)));
        marks
    }
}

/// Groups findings into notices. `all` must hold the open findings and the closed ones that lead an
/// incident, with their severities after escalation.
pub fn group(
    all: &BTreeMap<FindingId, TrackedFinding>,
    state: &DeliveryState,
    filings: &Filings,
    escalations: &Escalations,
    now: i64,
) -> GroupedNotices {
    let findings: Vec<_> =
        all.values().map(|tracked| unescalated(&tracked.record, escalations)).collect();
    let chains = escalations.chains_only();
    let context = NoticeContext { state, filings, escalations, chains: &chains, now };

    let mut grouped = GroupedNotices::default();
    for incident in group_with(&findings, filings, escalations) {
        let found = incident.findings.iter().filter_map(|id| all.get(id));
        let members: Vec<&TrackedFinding> = found.collect();
        let since = members
            .iter()
            .filter_map(|member| member.delivered)
            .map(|entry| entry.notified_at)
            .max()
            .unwrap_or_default();

        if let Some(reason) = context.reason(&incident, &members) {
            let lead = lead(&members);
            let marks = members.iter().flat_map(|member| member.marks(now, now)).collect();
            let notice = IncidentNotice {
                reason,
                incident,
                lead,
                since,
                marks,
                alert: None,
                detached_region: None,
            };
            grouped.notices.push(notice);
        } else {
            // Keep the time of the last notice, from which the reminder is measured.
            let new = members.iter().filter(|member| member.is_undelivered());
            grouped.silent.extend(new.flat_map(|member| member.marks(now, since)));
        }
    }

    grouped.notices.sort_by_key(|notice| std::cmp::Reverse(notice.incident.severity));
    grouped
}

/// Returns a finding with its severity before escalation. Grouping applies the escalations, so it
/// would otherwise raise the severity twice.
fn unescalated(record: &ReplicatedFinding, escalations: &Escalations) -> Finding {
    let finding = record.to_finding();
    let severity =
        escalations.get(record.id).map_or(finding.severity, |escalation| escalation.from);
    Finding { severity, ..finding }
}

/// Returns the incident's lead finding: an existing lead, or else the lowest ID.
fn lead(members: &[&TrackedFinding]) -> FindingId {
    let lead = members.iter().min_by_key(|member| (!member.is_lead(), member.record.id));
    lead.map_or(FindingId(0), |member| member.record.id)
}

/// The state from which follows whether an incident needs a notice.
struct NoticeContext<'a> {
    state: &'a DeliveryState,
    filings: &'a Filings,
    escalations: &'a Escalations,
    /// The escalations, reduced to the attack chains.
    chains: &'a Escalations,
    now: i64,
}

/// An incident as earlier notices have described it.
struct NotifiedIncident {
    severity: Severity,
    findings: Vec<Finding>,
}

impl NoticeContext<'_> {
    /// Returns why people must be notified of an incident, or `None` if they know enough.
    fn reason(&self, incident: &Incident, members: &[&TrackedFinding]) -> Option<NoticeReason> {
        if members.iter().all(|member| member.record.status() == TriageStatus::Closed) {
            let was_open = members
                .iter()
                .filter_map(|member| member.delivered)
                .any(|entry| entry.state.is_lead() && !entry.state.is_closed());
            return was_open.then_some(NoticeReason::Closed);
        }

        let Some(notified) = self.notified_incident(members) else {
            let has_news = members.iter().any(|member| member.is_undelivered());
            return has_news.then_some(NoticeReason::New);
        };
        if incident.severity > notified.severity {
            return Some(NoticeReason::Escalated(notified.severity));
        }

        let known = Extent::of(&notified.findings);
        let has_grown = members
            .iter()
            .filter(|member| member.is_undelivered())
            .filter(|member| member.record.status() == TriageStatus::Open)
            .any(|member| known.is_exceeded_by(&unescalated(&member.record, self.escalations)));
        let is_overtaken = members.iter().any(|member| member.is_newly_overtaken());
        let has_news = has_grown || is_overtaken || has_new_victim(members, self.state, self.now);
        has_news.then_some(NoticeReason::New)
    }

    /// Returns `None` if no earlier notice still covers any of the `members`.
    fn notified_incident(&self, members: &[&TrackedFinding]) -> Option<NotifiedIncident> {
        let mut severities = Vec::new();
        let mut findings = Vec::new();
        for TrackedFinding { record, delivered } in members {
            // Closed findings belong to an earlier incident.
            let Some(entry) = delivered.filter(|entry| is_covered(entry, self.now)) else {
                continue;
            };
            let severity = entry.state.severity();
            severities.push(severity);

            // Rebuild the finding as it was notified, without the rise from an escalation.
            let own = unescalated(record, self.escalations);
            let is_escalated = self.escalations.get(record.id).is_some();
            let own_severity = if is_escalated { severity.min(own.severity) } else { severity };
            findings.push(Finding { severity: own_severity, ..own });
        }

        // Several findings together can be more severe than each alone.
        let groups = group_with(&findings, self.filings, self.chains);
        let severity = groups.iter().map(|group| group.severity).chain(severities).max()?;
        Some(NotifiedIncident { severity, findings })
    }
}

/// Returns whether a notified finding has gained a victim that is new to the whole incident.
fn has_new_victim(members: &[&TrackedFinding], state: &DeliveryState, now: i64) -> bool {
    let mut known = BTreeSet::new();
    let mut current = BTreeSet::new();
    for TrackedFinding { record, delivered } in members {
        if delivered.is_some_and(|entry| is_covered(&entry, now)) {
            let is_known = |victim: &&Text| state.get(victim_key(record.id, victim)).is_some();
            known.extend(record.victims().filter(is_known));
            current.extend(record.victims());
        }
    }
    current != known
}

/// Returns the notices that fit into the rate limit, given the priorities of the messages already
/// `sent` in its window. `notices` must start with the most severe.
///
/// A message counts only against those of its own or a lower priority, so noise never delays a more
/// severe incident. The last message that fits summarizes any overflow. Closures come after new
/// incidents, and leave half of the limit for future ones.
pub fn rate_limit(notices: Vec<IncidentNotice>, sent: &[Severity]) -> Vec<IncidentNotice> {
    let (closures, openings): (Vec<IncidentNotice>, Vec<IncidentNotice>) =
        notices.into_iter().partition(|notice| notice.reason == NoticeReason::Closed);

    let mut selected = Vec::new();
    let mut openings = openings.into_iter();
    while let Some(notice) = openings.next() {
        // A deliberate bug, enabled only to prove that the simulations detect it.
        let counts_all = is_live(Mutant::MessagesNotReserved);
        let counts = |priority: &&Severity| counts_all || **priority >= notice.priority();
        let earlier = sent.iter().filter(counts).count();
        match MAX_MESSAGES.saturating_sub(earlier + selected.len()) {
            0 => break,
            1 if openings.len() > 0 => selected.push(summarize(notice, &mut openings)),
            _ => selected.push(notice),
        }
    }

    let left = (MAX_MESSAGES / 2).saturating_sub(sent.len() + selected.len());
    selected.extend(closures.into_iter().take(left));
    selected
}

/// Returns one notice that stands for `first` and the less severe `others`.
fn summarize(
    mut first: IncidentNotice,
    others: impl ExactSizeIterator<Item = IncidentNotice>,
) -> IncidentNotice {
    let reason = NoticeReason::Overflow(1 + others.len());
    first.marks.extend(others.flat_map(|notice| notice.marks));
    // Use a distinct lead, so that later notices do not thread under the summary.
    let lead = FindingId(!first.lead.0);
    IncidentNotice { reason, lead, ..first }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{closed, record, record_with_class};
    use domain::FindingClass;

    const DAY: i64 = 24 * 3_600 * 1_000;

    /// Returns the reasons of the due notices and marks them as delivered.
    fn deliver(tracked: &mut BTreeMap<FindingId, TrackedFinding>, now: i64) -> Vec<NoticeReason> {
        let mut state = DeliveryState::default();
        let delivered = tracked.values().filter(|finding| finding.delivered.is_some());
        let findings = delivered.flat_map(|finding| finding.marks(now, now)).collect();
        state.merge(&crate::delivery_state::DeliveryUpdate { findings, gone: None });

        let grouped = group(tracked, &state, &Default::default(), &Default::default(), now);
        for (id, mark) in
            grouped.notices.iter().flat_map(IncidentNotice::delivered_entries).chain(grouped.silent)
        {
            tracked.entry(id).and_modify(|finding| finding.delivered = Some(mark));
        }
        grouped.notices.iter().map(|notice| notice.reason).collect()
    }

    #[test]
    fn incident_notifies_once_and_again_on_escalation() {
        let mut tracked = BTreeMap::new();
        let add = |tracked: &mut BTreeMap<FindingId, TrackedFinding>, record: ReplicatedFinding| {
            let delivered = tracked.get(&record.id).and_then(|finding| finding.delivered);
            tracked.insert(record.id, TrackedFinding { record, delivered });
        };
        let scan = record_with_class("10.0.0.5", FindingClass::Scan, Severity::Medium);
        add(&mut tracked, scan.clone());
        assert_eq!(deliver(&mut tracked, DAY), [NoticeReason::New]);
        assert_eq!(deliver(&mut tracked, DAY + 1), []);
        // More findings on the same host belong to the same incident, until it escalates.
        add(&mut tracked, record_with_class("10.0.0.5", FindingClass::Anomaly, Severity::Low));
        assert_eq!(deliver(&mut tracked, DAY + 2), []);
        add(
            &mut tracked,
            record_with_class("10.0.0.5", FindingClass::Exfiltration, Severity::High),
        );
        assert_eq!(deliver(&mut tracked, DAY + 3), [NoticeReason::Escalated(Severity::Medium)]);
        assert_eq!(deliver(&mut tracked, DAY + 4), []);
        // A new tactic is news even if the severity cannot rise further.
        add(&mut tracked, record_with_class("10.0.0.5", FindingClass::Impact, Severity::High));
        assert_eq!(deliver(&mut tracked, DAY + 4), [NoticeReason::New]);
        // Another host is another incident.
        add(&mut tracked, record("10.0.0.6", Severity::High));
        assert_eq!(deliver(&mut tracked, DAY + 5), [NoticeReason::New]);
        // An ongoing incident gets a reminder after a day, and one notice on closure.
        add(&mut tracked, record_with_class("10.0.0.6", FindingClass::Impact, Severity::Low));
        assert_eq!(deliver(&mut tracked, 3 * DAY), [NoticeReason::New]);
        let lead =
            group(&tracked, &Default::default(), &Default::default(), &Default::default(), 0)
                .notices
                .len();
        assert_eq!(lead, 0);
        for record in
            tracked.values().map(|finding| closed(finding.record.clone())).collect::<Vec<_>>()
        {
            add(&mut tracked, record);
        }
        assert_eq!(
            deliver(&mut tracked, 3 * DAY + 1),
            [NoticeReason::Closed, NoticeReason::Closed]
        );
        assert_eq!(deliver(&mut tracked, 3 * DAY + 2), []);
    }

    #[test]
    fn message_counts_only_against_equal_or_lower_priorities() {
        use Severity::{Critical, High, Low, Medium};
        let tracked: BTreeMap<FindingId, TrackedFinding> = [Critical, High, Medium, Low]
            .into_iter()
            .enumerate()
            .map(|(host, severity)| record(&format!("10.0.0.{host}"), severity))
            .map(|record| (record.id, TrackedFinding { record, delivered: None }))
            .collect();
        let grouped =
            group(&tracked, &Default::default(), &Default::default(), &Default::default(), DAY);

        for (used_up_by, expected) in
            [(Medium, vec![Critical, High]), (High, vec![Critical]), (Critical, vec![])]
        {
            let selected = rate_limit(grouped.notices.clone(), &[used_up_by; MAX_MESSAGES]);
            let severities: Vec<_> =
                selected.iter().map(|notice| notice.incident.severity).collect();
            assert_eq!(severities, expected, "{used_up_by:?}");
        }
    }

    #[test]
    fn alert_storm_is_summarized() {
        let one = |n: u8| record(&format!("10.0.0.{n}"), Severity::High);
        let mut tracked: BTreeMap<FindingId, TrackedFinding> = (0..50)
            .map(one)
            .map(|record| (record.id, TrackedFinding { record, delivered: None }))
            .collect();
        let grouped =
            group(&tracked, &Default::default(), &Default::default(), &Default::default(), DAY);
        assert_eq!(grouped.notices.len(), 50);
        let selected = rate_limit(grouped.notices, &[]);
        assert_eq!((selected.len(), selected[9].reason), (10, NoticeReason::Overflow(41)));
        for (id, mark) in selected.iter().flat_map(IncidentNotice::delivered_entries) {
            tracked.get_mut(&id).unwrap().delivered = Some(mark);
        }
        assert!(tracked.values().all(|finding| finding.delivered.is_some()));
        assert!(
            group(&tracked, &Default::default(), &Default::default(), &Default::default(), DAY + 1)
                .notices
                .is_empty()
        );

        // Closures are sent only for incidents that were named, a few at a time and after new ones.
        for TrackedFinding { record, .. } in tracked.values_mut() {
            *record = closed(record.clone());
        }
        let late = record("10.0.1.1", Severity::Medium);
        tracked.insert(late.id, TrackedFinding { record: late, delivered: None });
        let grouped =
            group(&tracked, &Default::default(), &Default::default(), &Default::default(), DAY + 2);
        assert_eq!(grouped.notices.len(), 9 + 1);
        let reason = |capacity: usize| -> Vec<NoticeReason> {
            rate_limit(grouped.notices.clone(), &[Severity::High].repeat(MAX_MESSAGES - capacity))
                .iter()
                .map(|notice| notice.reason)
                .collect()
        };
        assert_eq!(
            reason(10),
            [
                NoticeReason::New,
                NoticeReason::Closed,
                NoticeReason::Closed,
                NoticeReason::Closed,
                NoticeReason::Closed
            ]
        );
        assert_eq!((reason(5), reason(0)), (vec![NoticeReason::New], vec![]));
    }
}
