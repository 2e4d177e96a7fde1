//! Decides which message about an alert a channel is due.
//!
//! An alert can recur, and each occurrence gets one message when it opens and one when it closes.
//!
//! An occurrence is presented as a finding, so that it can use the formats and the delivery state
//! of findings. A channel keeps one [`DeliveryEntry`] per alert, for its last message: `at` is when
//! that was sent, and `notified_at` is when its occurrence was noticed. Both are in milliseconds.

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
        // The test message's finding serves as a blank to fill in.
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

    /// Returns the message that a channel is due, given its `last` one about this alert. The alert
    /// may be older than that message, if this node has just rejoined.
    pub(crate) fn pending(&self, last: Option<DeliveryEntry>, now: i64) -> Option<AlertMessage> {
        let Some(ended) = self.ended else {
            let is_new = last.is_none_or(|last| last.state.is_closed() && self.is_newer_than(last));
            return is_new.then(|| self.message(NoticeReason::New, self.since.millis(), now));
        };

        let open = last.filter(|last| !last.state.is_closed())?;
        // This end must not close a later occurrence, which another node has announced.
        let latest_start = if self.has_shared_start() { self.since } else { ended };
        if open.notified_at > latest_start.millis() {
            return None;
        }

        let mut message = self.message(NoticeReason::Closed, open.notified_at, now);
        // The lead flag marks an entry that had a message of its own.
        message.was_summarized = !open.state.is_lead();
        Some(message)
    }

    /// Returns whether all nodes agree on `since`, so that it is comparable with a `notified_at`
    /// that another node recorded. Each node notices the other kinds on its own.
    fn has_shared_start(&self) -> bool {
        matches!(self.kind, AlertKind::SilentSource | AlertKind::CriticalWindow)
    }

    /// Returns whether this is a later occurrence than the one that `closed` reported.
    fn is_newer_than(&self, closed: DeliveryEntry) -> bool {
        let reported_until = if self.has_shared_start() { closed.notified_at } else { closed.at };
        reported_until < self.since.millis()
    }

    /// Builds a message about the occurrence that was noticed at `since`.
    fn message(&self, reason: NoticeReason, since: i64, now: i64) -> AlertMessage {
        let record = self.record(since);
        let notice = IncidentNotice {
            reason,
            marks: vec![(self.key(), DeliveryEntry::new(&record, now, since))],
            alert: Some(self.clone()),
            ..test_message::notice_about(&record, self.title.clone(), self.advice.clone())
        };
        let previous = None;
        let update = FindingUpdate::since(previous, record);
        AlertMessage { notice, update, was_summarized: false }
    }
}

/// One message about an alert, in the forms for people and for programs.
pub(crate) struct AlertMessage {
    pub notice: IncidentNotice,
    pub update: FindingUpdate,
    /// Whether this ends an alert that the channel only received as part of a summary.
    pub was_summarized: bool,
}
