//! Decides which message about an alert a channel is due.
//!
//! An alert is a condition other than an attack, such as a silent log source. It is presented as a
//! finding, so that it can use the formats and the delivery state of findings. In its delivery
//! entry, `notified_at` is the start of the occurrence, and `at` is the time of the last message.

use super::alerts::{Alert, AlertKind};
use super::change::FindingUpdate;
use super::delivery_state::DeliveryEntry;
use super::notices::{IncidentNotice, NoticeReason};
use super::test_message;
use cluster::replication::ReplicatedFinding;
use coordination::clock::{Replica, Stamp};
use coordination::findings::{TriageState, TriageStatus, TriageUpdate};
use domain::{FindingClass, FindingId};

impl Alert {
    /// Returns the occurrence that was noticed at `since`, in milliseconds, as a finding.
    fn record(&self, since: i64) -> ReplicatedFinding {
        let mut finding = test_message::finding(self.began, &self.title);
        finding.entity = self.entity();
        finding.class = FindingClass::Anomaly;
        finding.severity = self.severity;
        // A real finding has its hour here. The start is negated, so that the IDs cannot collide.
        finding.id = FindingId::new(&finding.entity, finding.class, -since);
        finding.last_seen = self.ended.unwrap_or(self.since);

        let mut record = test_message::replicated(&finding);
        if let Some(wall) = self.ended {
            let mut triage = TriageState::default();
            // This record is never replicated, so any replica will do for the stamp.
            let replica = Replica { node: 0, incarnation: 0 };
            let close = TriageUpdate { status: Some(TriageStatus::Closed), ..Default::default() };
            triage.apply(&close, Stamp { wall, counter: 0, replica });
            record.merge_triage(&triage);
        }
        record
    }

    /// Returns the message that a channel is due, given its last one about this alert. The alert
    /// may be older than that message, if this node has just rejoined.
    pub(crate) fn pending(&self, last: Option<DeliveryEntry>, now: i64) -> Option<AlertMessage> {
        let since = self.since.millis();
        let open = last.filter(|entry| !entry.state.is_closed());

        // Each node notices a response target at a different time, so `since` cannot be compared
        // with the start that another sender recorded. Such an alert is new if it began after the
        // last message, and it closes any occurrence that began before its end.
        let is_local = self.kind == AlertKind::ResponseTarget;
        let is_over = |entry: DeliveryEntry| {
            let time = if is_local { entry.at } else { entry.notified_at };
            time < since
        };
        let covered_until = self.ended.filter(|_| is_local).map_or(since, |at| at.millis());
        let (reason, since) = match (self.ended, open) {
            (None, None) if last.is_none_or(is_over) => (NoticeReason::New, since),
            (Some(_), Some(open)) if open.notified_at <= covered_until => {
                (NoticeReason::Closed, open.notified_at)
            }
            _ => return None,
        };

        let record = self.record(since);
        let notice = IncidentNotice {
            reason,
            marks: vec![(self.key(), DeliveryEntry::new(&record, now, since))],
            alert: Some(self.clone()),
            ..test_message::notice_about(&record, self.title.clone(), self.advice.clone())
        };
        // Only an alert that had a message of its own is marked as a lead.
        let was_summarized = open.is_some_and(|entry| !entry.state.is_lead());
        Some(AlertMessage { notice, update: FindingUpdate::since(None, record), was_summarized })
    }
}

/// One message about an alert, in the forms for people and for programs.
pub(crate) struct AlertMessage {
    pub notice: IncidentNotice,
    pub update: FindingUpdate,
    /// Whether this ends an alert that the channel only received as part of a summary.
    pub was_summarized: bool,
}
