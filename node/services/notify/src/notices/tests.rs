use super::*;
use crate::delivery_state::DeliveryUpdate;
use crate::tests::{closed, record, record_with_class};
use coordination::clock::Stamp;
use domain::FindingClass;
use incidents::{Derivation, Records};

const DAY: i64 = 24 * 3_600 * 1_000;

/// The findings of a cluster, and their delivery state in one channel.
#[derive(Default)]
struct Channel {
    findings: BTreeMap<FindingId, ReplicatedFinding>,
    state: DeliveryState,
    leads: Vec<FindingId>,
}

impl Channel {
    fn add(&mut self, record: ReplicatedFinding) {
        self.findings.insert(record.id, record);
    }

    fn close_all(&mut self) {
        for record in self.findings.values_mut() {
            *record = closed(record.clone());
        }
    }

    fn due(&self, now: i64) -> GroupedNotices {
        let all: Vec<_> = self.findings.values().cloned().collect();
        let derived =
            Derivation::new(&all, &Default::default(), Records::default(), Stamp::default());
        let track = |record: ReplicatedFinding| {
            (record.id, TrackedFinding { delivered: self.state.get(record.id), record })
        };
        group(&all.into_iter().map(track).collect(), &self.state, &derived.into_snapshot(), now)
    }

    fn mark(&mut self, findings: impl Iterator<Item = (FindingId, DeliveryEntry)>) {
        self.state.merge(&DeliveryUpdate { findings: findings.collect(), gone: None });
    }

    /// Returns the reasons of the due notices and marks them as delivered.
    fn deliver(&mut self, now: i64) -> Vec<NoticeReason> {
        let GroupedNotices { notices, silent } = self.due(now);
        self.mark(notices.iter().flat_map(IncidentNotice::delivered_entries).chain(silent));
        self.leads.extend(notices.iter().map(|notice| notice.lead));
        notices.iter().map(|notice| notice.reason).collect()
    }
}

#[test]
fn incident_notifies_once_and_again_on_escalation() {
    let mut channel = Channel::default();
    channel.add(record_with_class("10.0.0.5", FindingClass::Scan, Severity::Medium));
    assert_eq!(channel.deliver(DAY), [NoticeReason::New]);
    assert_eq!(channel.deliver(DAY + 1), []);

    // More findings on the same host belong to the same incident, until it escalates.
    channel.add(record_with_class("10.0.0.5", FindingClass::Anomaly, Severity::Low));
    assert_eq!(channel.deliver(DAY + 2), []);
    channel.add(record_with_class("10.0.0.5", FindingClass::Exfiltration, Severity::Critical));
    assert_eq!(channel.deliver(DAY + 3), [NoticeReason::Escalated(Severity::Medium)]);
    assert_eq!(channel.deliver(DAY + 4), []);

    // A new tactic is news even if the severity cannot rise further.
    channel.add(record_with_class("10.0.0.5", FindingClass::Impact, Severity::High));
    assert_eq!(channel.deliver(DAY + 5), [NoticeReason::New]);

    // Another host is another incident.
    channel.add(record("10.0.0.6", Severity::High));
    assert_eq!(channel.deliver(DAY + 6), [NoticeReason::New]);

    // An ongoing incident gets a reminder after a day, and one notice on closure.
    channel.add(record_with_class("10.0.0.6", FindingClass::Impact, Severity::Low));
    assert_eq!(channel.deliver(3 * DAY), [NoticeReason::New]);
    channel.close_all();
    assert_eq!(channel.deliver(3 * DAY + 1), [NoticeReason::Closed, NoticeReason::Closed]);
    assert_eq!(channel.deliver(3 * DAY + 2), []);

    assert_eq!(BTreeSet::from_iter(channel.leads).len(), 2, "each incident has one ticket");
}

#[test]
fn message_counts_only_against_equal_or_lower_priorities() {
    use Severity::{Critical, High, Low, Medium};
    let mut channel = Channel::default();
    for (host, severity) in [Critical, High, Medium, Low].into_iter().enumerate() {
        channel.add(record(&format!("10.0.0.{host}"), severity));
    }
    let notices = channel.due(DAY).notices;

    for (used_up_by, expected) in
        [(Medium, vec![Critical, High]), (High, vec![Critical]), (Critical, vec![])]
    {
        let selected = rate_limit(notices.clone(), &[used_up_by; MAX_MESSAGES]);
        let severities: Vec<_> = selected.iter().map(|notice| notice.incident.severity).collect();
        assert_eq!(severities, expected, "{used_up_by:?}");
    }
}

#[test]
fn alert_storm_is_summarized() {
    use NoticeReason::{Closed, New};
    let mut channel = Channel::default();
    (0..50).for_each(|host| channel.add(record(&format!("10.0.0.{host}"), Severity::High)));
    let notices = channel.due(DAY).notices;
    assert_eq!(notices.len(), 50);

    let selected = rate_limit(notices, &[]);
    assert_eq!((selected.len(), selected[9].reason), (10, NoticeReason::Overflow(41)));
    channel.mark(selected.iter().flat_map(IncidentNotice::delivered_entries));
    assert!(channel.due(DAY + 1).notices.is_empty());

    // Closures are sent only for incidents that were named, a few at a time and after new ones.
    channel.close_all();
    channel.add(record("10.0.1.1", Severity::Medium));
    let notices = channel.due(DAY + 2).notices;
    assert_eq!(notices.len(), 9 + 1);
    let reasons = |capacity: usize| -> Vec<NoticeReason> {
        let sent = [Severity::High].repeat(MAX_MESSAGES - capacity);
        rate_limit(notices.clone(), &sent).iter().map(|notice| notice.reason).collect()
    };
    assert_eq!(reasons(10), [New, Closed, Closed, Closed, Closed]);
    assert_eq!((reasons(5), reasons(0)), (vec![New], vec![]));
}
