//! Decides whether a rejection is the fault of one message or of the notification channel.
//!
//! Services answer 400 for a malformed message, but also for an expired token or a disabled
//! workflow. The status cannot distinguish them; the fate of the neighbouring messages can. A
//! rejected message stays pending until it is rejected [`MAX_STRIKES`] times directly after the
//! service accepted another message.
//!
//! The channel's delivery loop reports each outcome with `accept` or `reject`, and then calls
//! `end_round`.

use super::limits::{INITIAL_BACKOFF, MAX_BACKOFF};
use domain::FindingId;
use std::collections::BTreeMap;
use std::time::Duration;

/// A strike is a rejection directly after an accepted message. One is no evidence against the
/// message, because every outage begins that way.
const MAX_STRIKES: u8 = 2;

/// Failed retries in a row after which a round stops retrying: the channel is still broken.
const MAX_FAILED_RETRIES: usize = 3;

/// The action to take on a message that was just rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RejectionDecision {
    /// Keep it pending. This was its first rejection.
    Hold,
    /// Keep it pending. It was rejected before.
    HoldAgain,
    /// Drop it: the service accepts other messages.
    Drop,
}

#[derive(Clone, Copy, Debug, Default)]
struct HeldMessage {
    strikes: u8,
    /// The sequence number of its last rejection.
    turn: u64,
}

/// The rejected messages of one channel, by finding. There is at most one entry per finding.
#[derive(Debug, Default)]
pub struct Rejections {
    held: BTreeMap<FindingId, HeldMessage>,
    /// The number of rejections so far.
    turns: u64,
    /// Whether the service accepted the latest message.
    is_accepting: bool,
    /// Rejections of held messages in this round, since the last accepted message.
    failed_retries: usize,
    /// Whether the current round had a rejection.
    has_rejection: bool,
    retry_at: Duration,
    backoff: Duration,
    reason: Option<String>,
}

impl Rejections {
    /// Returns a sort key that puts new messages first, then the least recently rejected ones.
    pub fn turn(&self, id: FindingId) -> u64 {
        self.held.get(&id).map_or(0, |held| held.turn)
    }

    pub fn is_held(&self, id: FindingId) -> bool {
        self.held.contains_key(&id)
    }

    /// Returns whether held messages should be sent again now.
    pub fn is_due(&self, now: Duration) -> bool {
        !self.held.is_empty() && now >= self.retry_at && self.failed_retries < MAX_FAILED_RETRIES
    }

    /// Returns the service's reason for the latest rejection, while a message is held.
    pub fn reason(&self) -> Option<&str> {
        self.reason.as_deref().filter(|_| !self.held.is_empty())
    }

    pub const fn retry_now(&mut self) {
        self.retry_at = Duration::ZERO;
    }

    /// Records an accepted message. The channel evidently works, so held messages are due at once.
    pub fn accept(&mut self, ids: impl IntoIterator<Item = FindingId>) {
        for id in ids {
            self.held.remove(&id);
        }
        self.is_accepting = true;
        self.failed_retries = 0;
        self.backoff = Duration::ZERO;
        self.retry_now();
    }

    /// Records that the service rejected a message that was sent alone.
    pub fn reject(&mut self, id: FindingId, reason: &str) -> RejectionDecision {
        let was_held = self.is_held(id);
        self.failed_retries += usize::from(was_held);
        self.turns += 1;
        self.has_rejection = true;

        let held = self.held.entry(id).or_default();
        held.turn = self.turns;
        let follows_accepted = std::mem::take(&mut self.is_accepting);
        if follows_accepted {
            held.strikes += 1;
        }
        if held.strikes >= MAX_STRIKES {
            self.held.remove(&id);
            return RejectionDecision::Drop;
        }

        self.reason = Some(reason.to_owned());
        if was_held { RejectionDecision::HoldAgain } else { RejectionDecision::Hold }
    }

    /// Ends a round that left `pending` rejected messages, and schedules their next retry.
    pub fn end_round(&mut self, pending: usize, now: Duration) {
        self.failed_retries = 0;
        if pending == 0 {
            // The remaining entries are of findings that need no message any more.
            self.held.clear();
        }
        if std::mem::take(&mut self.has_rejection) && !self.is_accepting {
            self.backoff = (self.backoff * 2).clamp(INITIAL_BACKOFF, MAX_BACKOFF);
            self.retry_at = now + self.backoff;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: FindingId = FindingId(1);
    const B: FindingId = FindingId(2);

    #[test]
    fn outage_of_any_length_drops_nothing() {
        let (mut rejections, mut now) = (Rejections::default(), Duration::ZERO);
        rejections.accept([FindingId(9)]);
        for _ in 0..1_000 {
            assert_ne!(rejections.reject(A, "expired"), RejectionDecision::Drop);
            assert_ne!(rejections.reject(B, "expired"), RejectionDecision::Drop);
            rejections.end_round(2, now);
            assert!(!rejections.is_due(now));
            now += MAX_BACKOFF;
            assert!(rejections.is_due(now));
        }
        assert_eq!(rejections.reason(), Some("expired"));
    }

    #[test]
    fn second_outage_during_the_backlog_drops_nothing() {
        let mut rejections = Rejections::default();
        rejections.reject(A, "expired");
        rejections.reject(B, "expired");
        rejections.accept([A]);
        assert_eq!(rejections.reject(B, "expired"), RejectionDecision::HoldAgain);
    }

    #[test]
    fn message_rejected_twice_after_accepted_ones_is_dropped() {
        let mut rejections = Rejections::default();
        rejections.accept([FindingId(9)]);
        assert_eq!(rejections.reject(A, "malformed"), RejectionDecision::Hold);
        rejections.accept([B]);
        assert_eq!(rejections.reject(A, "malformed"), RejectionDecision::Drop);
        assert_eq!(rejections.reason(), None);
    }
}
