//! Turns an analyst's action into records and updates of findings.
//!
//! `after(a, b)` returns the stamp `a`, advanced past `b` if necessary.

mod annotate;

use crate::annotation::{Annotation, MAX_PINS, MAX_TAG_CHARS, MAX_TAGS};
use crate::journal::{Log, pair};
use crate::record::{Change, ClosingReason, Comment, MAX_COMMENT_BYTES, Marker, Record, after};
use crate::triage::{assignee, label, status};
use crate::{CommentId, Derivation, IncidentId, IncidentRecord};
use coordination::clock::Stamp;
use coordination::findings::limits::MAX_ASSIGNEE_BYTES;
use coordination::findings::{TriageState, TriageStatus, TriageUpdate};
use crdts::{CmRDT, CvRDT, Dot, LWWReg, VClock};
use domain::{Classification, FindingId, Text};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The comments that one incident can get.
pub const MAX_COMMENTS: usize = 1_000;

/// A change of an incident's triage state. `None` leaves a field as it is.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Update {
    pub status: Option<TriageStatus>,
    /// Requires the status closed. True and false positives also label the findings.
    pub reason: Option<ClosingReason>,
    /// `Some(None)` removes the assignee.
    pub assignee: Option<Option<Text>>,
    pub contained: Option<bool>,
    /// The findings that the analyst saw. Only their status changes; the default is all.
    pub findings: Option<Vec<FindingId>>,
}

impl Update {
    fn describe(&self, id: IncidentId) -> String {
        let reason = self.reason.map(|reason| format!(" as {}", reason.name().replace('_', " ")));
        let status = self.status.map(|status| match status {
            TriageStatus::Open => format!("reopen {id}"),
            TriageStatus::InProgress => format!("acknowledge {id}"),
            TriageStatus::Closed => format!("close {id}{}", reason.unwrap_or_default()),
        });
        let assignee = self.assignee.as_ref().map(|name| match name {
            Some(name) => format!("assign {id} to {name}"),
            None => format!("unassign {id}"),
        });
        let contained = self.contained.map(|is_contained| {
            let state = if is_contained { "contained" } else { "not contained" };
            format!("mark {id} as {state}")
        });

        [status, assignee, contained].into_iter().flatten().collect::<Vec<_>>().join(", ")
    }
}

/// What an analyst does to an incident.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Action {
    Update(Update),
    Comment(String),
    /// Corrects a comment, or erases it if `text` is `None`. An administrator may erase any.
    EditComment {
        id: CommentId,
        text: Option<String>,
        is_admin: bool,
    },
    /// Merges it with another incident. The older ID leads.
    Merge(IncidentId),
    /// Separates an alias from the incidents that it was merged with.
    Unmerge(IncidentId),
    /// Moves these findings to a new incident.
    Split(Vec<FindingId>),
    Annotate(Annotation),
}

impl Action {
    /// Returns the second incident that the action concerns, if there is one.
    pub const fn other_incident(&self) -> Option<IncidentId> {
        if let Self::Merge(other) = self { Some(*other) } else { None }
    }

    /// Describes the request for the audit log. It omits a comment's text, which can be erased.
    pub fn describe(&self, id: IncidentId) -> String {
        match self {
            Self::Update(update) => update.describe(id),
            Self::Comment(_) => format!("comment on {id}"),
            Self::EditComment { text: Some(_), .. } => format!("edit a comment on {id}"),
            Self::EditComment { text: None, .. } => format!("erase a comment on {id}"),
            Self::Merge(other) => format!("merge {id} and {other}"),
            Self::Unmerge(alias) => format!("separate {alias} from {id}"),
            Self::Split(findings) => {
                let noun = if findings.len() == 1 { "finding" } else { "findings" };
                format!("split {} {noun} off {id}", findings.len())
            }
            Self::Annotate(annotation) => annotate::describe(annotation, id),
        }
    }
}

/// The reason why an action was refused.
#[derive(Clone, Debug, PartialEq, thiserror::Error, Serialize, Deserialize)]
pub enum Error {
    #[error("incident {0} not found; it may have expired with its last finding")]
    UnknownIncident(IncidentId),
    #[error("the incident has no comment {0}")]
    UnknownComment(CommentId),
    #[error("only its author can change a comment, and an administrator can erase it")]
    NotAuthor,
    #[error("a comment must have between 1 and {MAX_COMMENT_BYTES} bytes")]
    CommentLength,
    #[error("an incident can have at most {MAX_COMMENTS} comments")]
    TooManyComments,
    #[error("a name must have between 1 and {MAX_ASSIGNEE_BYTES} bytes")]
    NameLength,
    #[error("a closing reason requires the status closed")]
    ReasonWithoutClosing,
    #[error("none of these findings is in the incident any more; reload it")]
    FindingsMoved,
    #[error("{0} is already part of this incident")]
    AlreadyMerged(IncidentId),
    #[error("{0} was not merged with this incident")]
    NotMerged(IncidentId),
    #[error("the store of incidents is full; close old incidents, so that they expire")]
    Full,
    #[error("finding {0} is not part of this incident; reload it")]
    ForeignFinding(FindingId),
    #[error("select at least one finding to split off, and leave at least one in the incident")]
    NothingToSplit,
    #[error("these findings were split off too often; undo their last merge instead")]
    TooManySplits,
    #[error("a tag is one word of up to {MAX_TAG_CHARS} letters, digits and the signs - _ . /")]
    InvalidTag,
    #[error("an incident can have at most {MAX_TAGS} tags and {MAX_PINS} pinned events")]
    TooManyAttachments,
    #[error("the incident has no pinned event {0}")]
    UnknownPin(CommentId),
}

/// What must be stored to carry out an action.
#[derive(Debug, Default)]
pub struct Effects {
    pub records: Vec<Record>,
    pub findings: Vec<(FindingId, TriageUpdate)>,
}

struct Planner<'a> {
    derivation: &'a Derivation,
    incident: &'a IncidentRecord,
    author: &'a Text,
    stamp: Stamp,
    effects: Effects,
    /// The findings that the action takes out of the incident.
    moved: BTreeSet<FindingId>,
}

impl Derivation {
    /// Plans an action of `author` on the incident that `id` resolves to. An action that changes
    /// nothing has no effects.
    pub fn plan(
        &self,
        id: IncidentId,
        action: &Action,
        author: &Text,
        stamp: Stamp,
    ) -> Result<Effects, Error> {
        let incident = self.list.resolve(id).ok_or(Error::UnknownIncident(id))?;
        check_name(author)?;
        // Closing must stay possible, because it is what lets incidents expire.
        let sets_status = matches!(action, Action::Update(Update { status: Some(_), .. }));
        if self.records.is_full() && !sets_status {
            return Err(Error::Full);
        }

        // The action must follow what its author saw, even if that came from a clock that is ahead.
        let log = self.journal.logs.get(&incident.id);
        let stamp = log.and_then(Log::last_stamp).map_or(stamp, |latest| after(stamp, latest));
        let mut planner = Planner {
            derivation: self,
            incident,
            author,
            stamp,
            effects: Effects::default(),
            moved: BTreeSet::new(),
        };

        match action {
            Action::Update(update) => planner.update(update)?,
            Action::Comment(text) => planner.comment(text)?,
            Action::EditComment { id, text, is_admin } => {
                planner.edit(*id, text.as_deref(), *is_admin)?
            }
            Action::Merge(other) => planner.merge(*other)?,
            Action::Unmerge(alias) => planner.unmerge(*alias)?,
            Action::Split(findings) => planner.split(findings)?,
            Action::Annotate(annotation) => planner.annotate(annotation)?,
        }

        if !planner.effects.records.is_empty() {
            planner.pin(incident);
            // The plan builds on this derivation's filing, which may not be stored yet.
            planner.effects.records.extend(self.changes.iter().cloned());
        }
        Ok(planner.effects)
    }
}

fn check_name(name: &str) -> Result<(), Error> {
    if !(1..=MAX_ASSIGNEE_BYTES).contains(&name.len()) {
        return Err(Error::NameLength);
    }
    Ok(())
}

fn check_text(text: &str) -> Result<String, Error> {
    let text = text.trim().replace("\r\n", "\n");
    if !(1..=MAX_COMMENT_BYTES).contains(&text.len()) {
        return Err(Error::CommentLength);
    }
    Ok(text)
}

impl Planner<'_> {
    /// Adds an entry by the author to an incident's history.
    fn note(&mut self, incident: IncidentId, change: Change) {
        self.effects.records.push(Record::entry(incident, self.stamp, Some(self.author), change));
        // Entries of one action keep their order.
        self.stamp = after(self.stamp, self.stamp);
    }

    /// Keeps an incident's findings in it, even if another node moves them at the same time.
    fn pin(&mut self, incident: &IncidentRecord) {
        for finding in incident.findings().filter(|finding| !self.moved.contains(finding)) {
            if let Some(filed) = self.derivation.records.membership(finding)
                && !filed.marker.is_pinned
            {
                let marker = Marker { is_pinned: true, stamp: self.stamp };
                let membership = LWWReg { val: filed.val, marker };
                self.effects.records.push(Record::Membership { finding, incident: membership });
            }
        }
    }

    fn update(&mut self, update: &Update) -> Result<(), Error> {
        let id = self.incident.id;
        if update.reason.is_some() && update.status != Some(TriageStatus::Closed) {
            return Err(Error::ReasonWithoutClosing);
        }

        let handover =
            update.assignee.as_ref().filter(|wanted| self.incident.assignees != wanted.as_slice());
        if let Some(assignee) = handover {
            if let Some(name) = assignee {
                check_name(name)?;
            }
            self.assign(id, assignee.clone(), id);
        }

        let containment =
            update.contained.filter(|wanted| *wanted != self.incident.contained_at.is_some());
        if let Some(contained) = containment {
            self.note(id, Change::Contained(contained));
        }

        // `set_status` counts all planned updates of findings, so it must precede the others.
        if let Some(status) = update.status {
            self.set_status(status, update)?;
        }
        if let Some(assignee) = handover {
            self.release_findings(assignee.as_ref());
        }
        if containment == Some(true) {
            self.confirm_severities();
        }
        Ok(())
    }

    /// Records that the analyst has seen the findings as they are. New evidence in one of them then
    /// shows as [`TriageState::overtaken_at`].
    fn confirm_severities(&mut self) {
        for finding in self.incident.findings() {
            let chosen =
                self.derivation.triage.get(&finding).and_then(TriageState::current_severity);
            let update = TriageUpdate { severity: Some(chosen), ..TriageUpdate::default() };
            self.effects.findings.push((finding, update));
        }
    }

    /// Removes other users' assignments of single findings, which then follow the incident's.
    fn release_findings(&mut self, successor: Option<&Text>) {
        for finding in self.incident.findings() {
            let own = assignee(self.derivation.triage.get(&finding));
            if own.is_some() && own != successor {
                let update = TriageUpdate { assignee: Some(None), ..TriageUpdate::default() };
                self.effects.findings.push((finding, update));
            }
        }
    }

    /// Assigns the incident `id`, which also replaces the assignments of `merged`. Outside a merge,
    /// both are the same incident.
    fn assign(&mut self, id: IncidentId, assignee: Option<Text>, merged: IncidentId) {
        let mut clock = VClock::new();
        for log in [id, merged].iter().filter_map(|id| self.derivation.journal.logs.get(id)) {
            clock.merge(log.assignee().read_ctx().add_clock);
        }

        // A vector clock replaces the assignments that it covers. Its counter is the time, because
        // counters per incident could not be compared after a merge.
        let writer = self.stamp.replica;
        let micros = self.stamp.wall.micros().unsigned_abs();
        clock.apply(Dot::new(writer, micros.max(clock.get(&writer) + 1)));
        self.note(id, Change::Assigned { assignee, clock });
    }

    /// Updates a finding's status and the label that `reason` implies, if either changes.
    fn set_finding_status(
        &mut self,
        finding: FindingId,
        wanted: TriageStatus,
        reason: Option<ClosingReason>,
    ) {
        let triage = self.derivation.triage.get(&finding);
        let new_label = match (reason, label(triage)) {
            (Some(ClosingReason::TruePositive), _) => Some(Classification::TruePositive),
            (Some(ClosingReason::FalsePositive), _) => Some(Classification::FalsePositive),
            // This label would keep the finding closed.
            (_, Some(Classification::FalsePositive)) if wanted != TriageStatus::Closed => None,
            (_, label) => label,
        };

        let classification = (new_label != label(triage)).then_some(new_label);
        if status(triage) != wanted || classification.is_some() {
            let update =
                TriageUpdate { status: Some(wanted), classification, ..TriageUpdate::default() };
            self.effects.findings.push((finding, update));
        }
    }

    fn set_status(&mut self, wanted: TriageStatus, update: &Update) -> Result<(), Error> {
        let mut shown = self.incident.summary.findings.clone();
        if let Some(listed) = &update.findings {
            let listed: BTreeSet<_> = listed.iter().collect();
            shown = self.incident.findings().filter(|finding| listed.contains(finding)).collect();
        }
        if shown.is_empty() {
            return Err(Error::FindingsMoved);
        }

        let total = shown.len() as u64;
        for finding in shown {
            self.set_finding_status(finding, wanted, update.reason);
        }

        let is_new_reason =
            update.reason.is_some() && update.reason != self.incident.closing_reason;
        // If no finding changes, only a corrected closing reason is worth an entry.
        let findings = match self.effects.findings.len() as u64 {
            0 if is_new_reason && self.incident.is_closed() => total,
            0 => return Ok(()),
            changed => changed,
        };

        // Acknowledging a closed incident reopens it, and the history shows both steps.
        if self.incident.is_closed() && wanted == TriageStatus::InProgress {
            let reopening = Change::Status { status: TriageStatus::Open, reason: None, findings };
            self.note(self.incident.id, reopening);
        }
        self.note(
            self.incident.id,
            Change::Status { status: wanted, reason: update.reason, findings },
        );
        Ok(())
    }

    fn comments(&self) -> &[Comment] {
        self.derivation.journal.logs.get(&self.incident.id).map_or(&[], |log| &log.comments)
    }

    fn comment(&mut self, text: &str) -> Result<(), Error> {
        if self.comments().len() >= MAX_COMMENTS {
            return Err(Error::TooManyComments);
        }

        let comment = Comment {
            incident: self.incident.id,
            stamp: self.stamp,
            author: self.author.clone(),
            text: LWWReg { val: Some(check_text(text)?), marker: self.stamp },
        };
        self.effects.records.push(Record::Comment(Box::new(comment)));
        Ok(())
    }

    fn edit(&mut self, id: CommentId, text: Option<&str>, is_admin: bool) -> Result<(), Error> {
        let comment =
            self.comments().iter().find(|comment| comment.id() == id && comment.text.val.is_some());
        let mut comment = comment.ok_or(Error::UnknownComment(id))?.clone();
        if comment.author != *self.author && !(is_admin && text.is_none()) {
            return Err(Error::NotAuthor);
        }

        let marker = after(self.stamp, comment.text.marker);
        comment.text = LWWReg { val: text.map(check_text).transpose()?, marker };
        self.effects.records.push(Record::Comment(Box::new(comment)));
        Ok(())
    }

    fn merge(&mut self, id: IncidentId) -> Result<(), Error> {
        let other = self.derivation.list.resolve(id).ok_or(Error::UnknownIncident(id))?;
        if other.id == self.incident.id {
            return Err(Error::AlreadyMerged(id));
        }

        self.note(self.incident.id, Change::Merged { other: other.id });
        self.pin(other);

        // Repeat the surviving assignment. Otherwise the later assignment of the two incidents
        // could win, even if it removed an assignee.
        let was_assigned = |incident: &IncidentRecord| {
            let log = self.derivation.journal.logs.get(&incident.id);
            log.is_some_and(|log| !log.assignee().read().val.is_empty())
        };
        let (kept, merged) = if self.incident.assignees.is_empty() {
            (other, self.incident)
        } else {
            (self.incident, other)
        };
        if let [assignee] = &kept.assignees[..]
            && was_assigned(merged)
        {
            self.assign(kept.id, Some(assignee.clone()), merged.id);
        }
        Ok(())
    }

    fn split(&mut self, findings: &[FindingId]) -> Result<(), Error> {
        let own: BTreeSet<FindingId> = self.incident.findings().collect();
        let moved: BTreeSet<FindingId> = findings.iter().copied().collect();
        if let Some(foreign) = moved.difference(&own).next() {
            return Err(Error::ForeignFinding(*foreign));
        }
        if moved.is_empty() || moved == own {
            return Err(Error::NothingToSplit);
        }

        // Each finding yields a few possible incident IDs. Take the first that is unused.
        let journal = &self.derivation.journal;
        let new = moved
            .iter()
            .flat_map(|finding| IncidentId::candidates(*finding))
            .find(|id| *id != self.incident.id && !journal.logs.contains_key(&journal.leader(*id)))
            .ok_or(Error::TooManySplits)?;

        // An automatic entry, because all nodes that open this ID must write it under one key.
        self.effects.records.push(Record::entry(
            new,
            self.stamp,
            None,
            Change::Opened { key: new },
        ));
        self.note(self.incident.id, Change::Moved { to: new, findings: moved.len() as u64 });
        // Otherwise filing would merge it again with the incident, or with parts split off earlier.
        let relatives = journal.separated_from(self.incident.id);
        for other in std::iter::once(self.incident.id).chain(relatives) {
            self.note(other, Change::Unmerged { other: new });
        }

        for finding in &moved {
            let filed = self.derivation.records.membership(*finding);
            let stamp = filed.map_or(self.stamp, |filed| after(self.stamp, filed.marker.stamp));
            let marker = Marker { is_pinned: true, stamp };
            self.effects.records.push(Record::Membership {
                finding: *finding,
                incident: LWWReg { val: new, marker },
            });
        }
        self.moved = moved;
        Ok(())
    }

    /// Cuts the link between `alias` and the leader if there is one, and else all of its links.
    fn unmerge(&mut self, alias: IncidentId) -> Result<(), Error> {
        if !self.incident.aliases.contains(&alias) {
            return Err(Error::NotMerged(alias));
        }

        let own: Vec<_> = self
            .derivation
            .journal
            .merged_pairs()
            .filter(|&(one, other)| one == alias || other == alias)
            .collect();
        let direct = pair(self.incident.id, alias);
        let cut = if own.contains(&direct) { vec![direct] } else { own };
        for (one, other) in cut {
            self.note(one, Change::Unmerged { other });
        }
        Ok(())
    }
}
