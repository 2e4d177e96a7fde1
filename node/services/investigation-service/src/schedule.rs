//! Decides which incident is investigated next.
//!
//! An incident is due when it has changed. Its intruder may go on without causing a finding, so
//! *follow-ups* come at intervals that double from the last new result, up to a day.

use domain::Timestamp;
use incidents::investigation::{self, Investigation, Visit};
use incidents::{ClosingReason, IncidentId, IncidentList, IncidentRecord};
use std::collections::BTreeMap;
use std::time::Duration;

/// The open and the closed incidents that are considered, each from the head of their list.
const MAX_CANDIDATES: usize = 100;

const FIRST_FOLLOW_UP_SECS: f64 = 2.0;
const DAY_SECS: f64 = 86_400.0;

/// The time without a new result after which the follow-ups end.
const FOLLOW_UP_SECS: f64 = 14.0 * DAY_SECS;

/// The budget is one investigation per second, because each makes all nodes compile its queries and
/// open their segments. Changed incidents may draw this many seconds of it in advance.
const MAX_ADVANCE_SECS: f64 = 10.0;

/// The reason why an incident is due.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Urgency {
    Change,
    FollowUp,
}

impl Urgency {
    /// Returns the pause after searches that took this long, which leaves the archive to people.
    pub fn pause_after(self, elapsed: Duration) -> Duration {
        match self {
            Self::Change => (elapsed * 2).clamp(Duration::from_millis(20), Duration::from_secs(30)),
            // A new incident may have to wait for this one.
            Self::FollowUp => Duration::from_millis(250),
        }
    }
}

pub(crate) struct Due<'a> {
    pub incident: &'a IncidentRecord,
    pub urgency: Urgency,
}

/// The last investigation of an incident on this node.
struct LastRun {
    at: Timestamp,
    basis: u64,
}

#[derive(Default)]
pub(crate) struct Schedule {
    done: BTreeMap<IncidentId, LastRun>,
    /// The time before which no follow-up starts.
    rest_until: Timestamp,
    /// The time up to which the budget is spent.
    spent_until: Timestamp,
    /// The start of the investigation that is running.
    started: Timestamp,
}

/// Returns the incidents that may need an investigation, the most urgent first.
pub(crate) fn candidates(list: &IncidentList) -> impl Iterator<Item = &IncidentRecord> {
    let was_attack = |incident: &&IncidentRecord| {
        use ClosingReason::{TruePositive, Undetermined};
        matches!(incident.closing_reason, None | Some(TruePositive | Undetermined))
            && incident.investigation.is_some()
    };
    let closed = list.incidents[list.incidents.partition_point(|own| !own.is_closed())..].iter();
    let all =
        list.queue().take(MAX_CANDIDATES).chain(closed.take(MAX_CANDIDATES).filter(was_attack));
    all.filter(|own| investigation::is_needed(&own.summary) && !own.details.is_background)
}

impl Schedule {
    pub fn next<'a>(&mut self, list: &'a IncidentList, now: Timestamp) -> Option<Due<'a>> {
        self.started = now;
        self.done.retain(|_, done| now.since(done.at) < FOLLOW_UP_SECS);

        // The clock may have been set back.
        self.spent_until = self.spent_until.min(now.plus_secs(2.0 * MAX_ADVANCE_SECS));
        if self.spent_until.since(now) > MAX_ADVANCE_SECS {
            return None;
        }

        // One that has never been investigated comes first, because its notice may be waiting.
        let changed = candidates(list).filter(|incident| self.has_changed(incident));
        if let Some(incident) = changed.min_by_key(|incident| incident.investigation.is_some()) {
            return Some(Due { incident, urgency: Urgency::Change });
        }
        if now < self.rest_until.max(self.spent_until) {
            return None;
        }
        let follow_ups = candidates(list).filter_map(|own| Some((self.follow_up_at(own)?, own)));
        let (at, incident) = follow_ups.min_by_key(|(at, _)| *at)?;
        (at <= now).then_some(Due { incident, urgency: Urgency::FollowUp })
    }

    /// The list may not show the last result yet.
    fn has_changed(&self, incident: &IncidentRecord) -> bool {
        let is_recent = |done: &LastRun| {
            done.basis == investigation::basis(&incident.summary)
                && self.started.since(done.at) < FIRST_FOLLOW_UP_SECS
        };
        incident.awaits_investigation() && !self.done.get(&incident.id).is_some_and(is_recent)
    }

    fn follow_up_at(&self, incident: &IncidentRecord) -> Option<Timestamp> {
        let changed_at = incident.investigation.as_ref()?.stamp.wall;
        let changed_at = changed_at.max(incident.closed_at.unwrap_or_default());
        let done_at =
            self.done.get(&incident.id).map_or(changed_at, |done| done.at.max(changed_at));

        let quiet_secs = done_at.since(changed_at);
        let interval = quiet_secs.clamp(FIRST_FOLLOW_UP_SECS, DAY_SECS);
        (quiet_secs < FOLLOW_UP_SECS).then(|| done_at.plus_secs(interval))
    }

    /// Notes the end of the investigation that [`Self::next`] has asked for. `count` includes
    /// those of other incidents that it has caused.
    pub fn note_done(&mut self, incident: &IncidentRecord, count: usize, now: Timestamp) {
        /// Follow-ups take at most a twentieth of the time.
        const REST_FACTOR: f64 = 19.0;

        self.rest_until = now.plus_secs(now.since(self.started) * REST_FACTOR);
        self.spent_until = self.spent_until.max(now).plus_secs(count as f64);
        let basis = investigation::basis(&incident.summary);
        self.done.insert(incident.id, LastRun { at: now, basis });
    }
}

/// Returns the intruder's first visit since the incident was closed. A new source does not count:
/// it is as likely to be the owner's.
pub(crate) fn return_after_closing<'a>(
    incident: &IncidentRecord,
    result: &'a Investigation,
) -> Option<&'a Visit> {
    let closed_at = incident.closed_at?;
    let (before, after) =
        result.visits.split_at(result.visits.partition_point(|own| own.from <= closed_at));
    after
        .iter()
        .find(|visit| visit.is_certain || before.iter().any(|own| own.source == visit.source))
}
