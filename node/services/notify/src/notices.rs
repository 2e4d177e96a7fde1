//! Decides on the notices for people: one message per incident, and another if it escalates.
//!
//! The delivery state remembers findings, which outlast merges and changes of an incident's ID. One
//! finding of each announced incident is flagged as its *lead*, and identifies its ticket. A
//! notice's *marks* are the entries to record once it is sent: one per finding, one per victim, so
//! that a further victim is recognized as news, and one for the ticket as a whole.

use super::alerts::Alert;
use super::delivery_state::{DeliveryEntry, DeliveryState, FindingState, ticket_key, victim_key};
use super::limits::MAX_MESSAGES;
use cluster::replication::ReplicatedFinding;
use coordination::findings::TriageStatus;
use domain::entity::hash_bytes;
use domain::mutants::{Mutant, is_live};
use domain::party::by_role;
use domain::{Finding, FindingId, Incident, Severity, Text};
use formatting::{number, party_names, span, visible};
use incidents::grouping::{Escalations, Extent};
use incidents::{IncidentId, IncidentRecord, Snapshot};
use std::collections::{BTreeMap, BTreeSet};

/// The time after which people are reminded of an ongoing incident.
const REMINDER_INTERVAL_MS: i64 = 24 * 3_600 * 1_000;

/// The names of the facts that hold an attack's main steps.
pub const STEP_FACTS: [&str; 6] = ["Step 1", "Step 2", "Step 3", "Step 4", "Step 5", "Step 6"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoticeReason {
    /// The incident is new, has a new tactic or victim, or is still active after a day.
    New,
    /// The incident has escalated from this severity.
    Escalated(Severity),
    /// All of its findings are closed.
    Closed,
    /// The incident is open again, after people were told that it was closed.
    Reopened,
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
    /// The attack's main steps in order of time, as printable text.
    pub steps: Vec<String>,
    /// The URL of the incident's page in the console.
    pub link: Option<String>,
    /// How the incident ended, if it was closed with a reason or after its containment.
    pub outcome: Option<String>,
}

impl IncidentNotice {
    /// Returns a first notice without marks.
    pub const fn new(incident: Incident, lead: FindingId) -> Self {
        Self {
            reason: NoticeReason::New,
            incident,
            lead,
            since: 0,
            marks: Vec::new(),
            alert: None,
            detached_region: None,
            steps: Vec::new(),
            link: None,
            outcome: None,
        }
    }

    /// Returns the incident that the notice is about, unless it is a summary or a test.
    pub fn incident_id(&self) -> Option<IncidentId> {
        match &self.alert {
            _ if matches!(self.reason, NoticeReason::Overflow(_)) => None,
            Some(alert) => alert.incident,
            None => self.incident.id.parse().ok(),
        }
    }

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
        let mut text = format!("{:?} {:?} {}", self.reason, self.incident.severity, self.since);
        // The reminders of an incident share its lead.
        if let Some(alert) = self.alert.as_ref().filter(|alert| alert.incident.is_some()) {
            text += &alert.name;
        }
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
            NoticeReason::Reopened => format!("{severity} (reopened): {title}"),
            NoticeReason::Overflow(more) => {
                format!("{more} more incidents, up to {severity} severity")
            }
        }
    }

    pub fn facts(&self) -> Vec<(&'static str, String)> {
        let is_summary = matches!(self.reason, NoticeReason::Overflow(_));
        let mut facts = match &self.alert {
            Some(alert) if is_summary => {
                vec![("Details", format!("the {} page of the console", alert.kind.page()))]
            }
            Some(alert) => alert.facts.clone(),
            None if is_summary => vec![("Details", "watchfire findings list --open".into())],
            None => self.incident_facts(),
        };
        facts.extend(self.link.clone().map(|link| ("Link", link)));
        facts
    }

    fn incident_facts(&self) -> Vec<(&'static str, String)> {
        let incident = &self.incident;
        let mut facts = Vec::from_iter(self.incident_id().map(|id| ("Incident", id.to_string())));
        facts.extend(self.outcome.clone().map(|outcome| ("Outcome", outcome)));
        facts.push(("Type", incident.class.display_title().to_owned()));
        for (role, parties) in by_role(&incident.parties) {
            facts.push((role.heading(), party_names(parties)));
        }
        facts.extend(STEP_FACTS.into_iter().zip(self.steps.iter().cloned()));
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
        let command = self.incident_id().map(|id| format!("watchfire incidents show {id}"));
        facts.push(("Details", command.unwrap_or_else(|| "watchfire incidents list".into())));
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

/// Returns the notices that the incidents need. `all` must hold the findings that are undelivered,
/// covered or leads, with the severities that people are told.
pub fn group(
    all: &BTreeMap<FindingId, TrackedFinding>,
    state: &DeliveryState,
    snapshot: &Snapshot,
    now: i64,
) -> GroupedNotices {
    let mut grouped = GroupedNotices::default();
    for incident in &snapshot.list.incidents {
        let members: Vec<&TrackedFinding> =
            incident.findings().filter_map(|id| all.get(&id)).collect();
        if !members.is_empty() {
            let escalations = &snapshot.assessment.escalations;
            Ticket { incident, members, state, escalations, now }.add_to(&mut grouped);
        }
    }

    grouped.notices.sort_by_key(|notice| std::cmp::Reverse(notice.incident.severity));
    grouped
}

/// An incident, with its delivery state in one channel.
struct Ticket<'a> {
    incident: &'a IncidentRecord,
    /// The findings that matter to the channel. There is at least one.
    members: Vec<&'a TrackedFinding>,
    state: &'a DeliveryState,
    escalations: &'a Escalations,
    now: i64,
}

impl Ticket<'_> {
    fn add_to(&self, grouped: &mut GroupedNotices) {
        let entries = self.members.iter().filter_map(|member| member.delivered);
        let since = entries.map(|entry| entry.notified_at).max().unwrap_or_default();

        let due = self.due();
        for &(reason, lead) in &due {
            let notice = IncidentNotice::new(self.incident.summary.clone(), lead);
            grouped.notices.push(IncidentNotice {
                reason,
                since,
                marks: self.marks(lead),
                outcome: self.outcome(),
                ..notice
            });
        }
        if due.is_empty() {
            // Keep the time of the last notice, from which the reminder is measured.
            let new = self.members.iter().filter(|member| member.is_undelivered());
            grouped.silent.extend(new.flat_map(|member| member.marks(self.now, since)));
        }
    }

    fn outcome(&self) -> Option<String> {
        let reason = self.incident.closing_reason.map(|reason| reason.name().replace('_', " "));
        let containment = self.incident.contained_at.map(|_| "contained".to_owned());
        let parts: Vec<String> = reason.into_iter().chain(containment).collect();
        (self.incident.is_closed() && !parts.is_empty()).then(|| parts.join(", "))
    }

    /// Returns the reason and the lead of each notice that is due.
    fn due(&self) -> Vec<(NoticeReason, FindingId)> {
        if self.incident.is_closed() {
            // Incidents that were merged after their announcement have a ticket each.
            let open = self.members.iter().filter(|member| self.leads_open_ticket(member));
            return open.map(|member| (NoticeReason::Closed, member.record.id)).collect();
        }

        let lead = self.members.iter().min_by_key(|member| (!member.is_lead(), member.record.id));
        let Some((reason, lead)) = self.reason().zip(lead) else { return Vec::new() };
        let was_closed = lead.is_lead() && !self.leads_open_ticket(lead);
        vec![(if was_closed { NoticeReason::Reopened } else { reason }, lead.record.id)]
    }

    fn leads_open_ticket(&self, member: &TrackedFinding) -> bool {
        // A ticket of release 0.3.0 has no entry of its own.
        let entry = self.state.get(ticket_key(member.record.id)).or(member.delivered);
        member.is_lead() && entry.is_some_and(|entry| !entry.state.is_closed())
    }

    fn marks(&self, lead: FindingId) -> Vec<(FindingId, DeliveryEntry)> {
        let now = self.now;
        let state = FindingState::from_severity(self.incident.summary.severity);
        let state = if self.incident.is_closed() { state.closed() } else { state };
        let ticket = DeliveryEntry { at: now, notified_at: now, state, incident: None };

        let findings = self.members.iter().flat_map(|member| member.marks(now, now));
        findings.chain([(ticket_key(lead), ticket)]).collect()
    }

    /// Returns why people must be notified of an open incident, or `None` if they know enough.
    fn reason(&self) -> Option<NoticeReason> {
        let mut news = self.members.clone();
        news.retain(|member| member.is_undelivered());
        news.retain(|member| {
            incidents::finding_status(member.record.triage()) != TriageStatus::Closed
        });

        let covered: Vec<Finding> =
            self.members.iter().filter_map(|member| self.as_covered(member)).collect();
        if covered.is_empty() {
            return (!news.is_empty()).then_some(NoticeReason::New);
        }

        // Several findings together can be more severe than each alone. Only a ticket's own entry
        // tells whether people know that.
        let tickets =
            self.members.iter().filter_map(|own| self.state.get(ticket_key(own.record.id)));
        let told = tickets.map(|entry| entry.state.severity()).max();
        let entries = self.members.iter().filter_map(|member| member.delivered);
        let by_findings = entries.filter(|entry| is_covered(entry, self.now));
        let before = told.or(by_findings.map(|entry| entry.state.severity()).max())?;
        if self.incident.summary.severity > before && (told.is_some() || !news.is_empty()) {
            return Some(NoticeReason::Escalated(before));
        }

        let known = Extent::of(&covered);
        let has_grown = news
            .iter()
            .filter(|member| member.record.status() == TriageStatus::Open)
            .any(|member| known.is_exceeded_by(&self.unescalated(&member.record)));
        let is_overtaken = self.members.iter().any(|member| member.is_newly_overtaken());
        let has_victim = has_new_victim(&self.members, self.state, self.now);
        (has_grown || is_overtaken || has_victim).then_some(NoticeReason::New)
    }

    /// Returns a finding as an earlier notice has described it, if that notice still covers it.
    fn as_covered(&self, member: &TrackedFinding) -> Option<Finding> {
        let told = member.delivered.filter(|entry| is_covered(entry, self.now))?.state.severity();
        let own = self.unescalated(&member.record);
        let is_escalated = self.escalations.get(own.id).is_some();
        Some(Finding { severity: if is_escalated { told.min(own.severity) } else { told }, ..own })
    }

    /// Returns a finding with its severity before escalation.
    fn unescalated(&self, record: &ReplicatedFinding) -> Finding {
        let finding = record.to_finding();
        let escalation = self.escalations.get(record.id);
        Finding { severity: escalation.map_or(finding.severity, |own| own.from), ..finding }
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
mod tests;
