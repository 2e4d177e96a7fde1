//! An incident's history as its readers see it.
//!
//! Merged incidents share one history under their leader's ID. A comment's text has the stamp of
//! its last write as its `marker`.

use crate::journal::Log;
use crate::record::{AttachmentKind, Change, Comment, ResponseStep};
use crate::{CommentId, Derivation, IncidentId, PinnedEvent};
use coordination::clock::Stamp;
use coordination::findings::TriageStatus;
use domain::{Text, Timestamp};
use serde::{Deserialize, Serialize};

/// The activity that a [`HistoryItem`] records.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Activity {
    Change(Change),
    /// The text is `None` after the comment was erased.
    Comment {
        id: CommentId,
        text: Option<String>,
        is_edited: bool,
    },
    Tagged(Text),
    Untagged(Text),
    /// The event is `None` after it was unpinned.
    Pinned {
        id: CommentId,
        event: Option<PinnedEvent>,
    },
}

/// A change or a comment in an incident's history.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct HistoryItem {
    /// The incident or alias that it was written to.
    pub incident: IncidentId,
    pub at: Timestamp,
    /// `None` for automatic changes.
    pub author: Option<Text>,
    pub activity: Activity,
}

impl HistoryItem {
    /// Describes the activity as a phrase that follows the author's name, without a comment's text.
    pub fn description(&self) -> String {
        match &self.activity {
            Activity::Comment { text: None, .. } => "wrote a comment that was erased".into(),
            Activity::Comment { is_edited: true, .. } => "commented (edited)".into(),
            Activity::Comment { .. } => "commented".into(),
            Activity::Tagged(tag) => format!("added the tag {tag}"),
            Activity::Untagged(tag) => format!("removed the tag {tag}"),
            Activity::Pinned { .. } => "pinned an event".into(),
            Activity::Change(change) => self.describe_change(change),
        }
    }

    fn describe_change(&self, change: &Change) -> String {
        let own = self.incident;
        let count = |findings: &u64| match findings {
            1 => "1 finding".to_owned(),
            _ => format!("{findings} findings"),
        };

        match change {
            Change::Opened { .. } => format!("opened {own}"),
            Change::Status { status, reason, findings } => {
                let verb = match status {
                    TriageStatus::Open => "reopened",
                    TriageStatus::InProgress => "acknowledged",
                    TriageStatus::Closed => "closed",
                };
                let reason =
                    reason.map(|reason| format!(" as {}", reason.name().replace('_', " ")));
                format!("{verb} {}{}", count(findings), reason.unwrap_or_default())
            }
            Change::Assigned { assignee: Some(name), .. } => format!("assigned it to {name}"),
            Change::Assigned { assignee: None, .. } => "removed the assignee".into(),
            Change::Contained(true) => "marked it as contained".into(),
            Change::Contained(false) => "marked it as not contained".into(),
            Change::Merged { other } => format!("merged {own} and {other}"),
            Change::Absorbed { other } => format!("merged {other}, which has no findings"),
            Change::Reached(growth) => format!("recorded an escalation: {}", growth.description()),
            Change::Unmerged { other } => format!("separated {own} and {other}"),
            Change::Severity { chosen: Some(chosen), .. } => {
                format!("set the severity to {}", chosen.name())
            }
            Change::Severity { chosen: None, detected } => {
                let cause = if self.author.is_none() { " after new evidence" } else { "" };
                format!("restored the detected severity {}{cause}", detected.name())
            }
            Change::Withdrawn(_) => "unpinned an event".into(),
            Change::Response { run, playbook, step } => {
                format!("{} the response “{playbook}” (run {run})", response_verb(*step))
            }
            Change::Ticket { channel, number } => format!("opened {number} in {channel}"),
            Change::Moved { to, findings } => {
                format!("moved {} from {own} to {to}", count(findings))
            }
        }
    }
}

const fn response_verb(step: ResponseStep) -> &'static str {
    match step {
        ResponseStep::Started => "started",
        ResponseStep::Approved => "approved",
        ResponseStep::Rejected => "rejected",
        ResponseStep::Succeeded => "completed",
        ResponseStep::Failed => "could not complete",
        ResponseStep::Stopped => "stopped",
        ResponseStep::Undone => "undid",
        ResponseStep::PartlyUndone => "undid only a part of",
    }
}

impl Derivation {
    /// Returns the history of the incident whose leading ID is `id`, oldest first.
    pub fn history(&self, id: IncidentId) -> Vec<HistoryItem> {
        let Some(log) = self.journal.logs.get(&id) else { return Vec::new() };
        let mut items = Vec::new();

        for entry in log.visible_entries() {
            let item = HistoryItem {
                incident: entry.incident,
                at: entry.stamp.wall,
                author: entry.author,
                activity: removed_tag(log, &entry.change).unwrap_or(Activity::Change(entry.change)),
            };
            items.push((entry.stamp, item));
        }
        for comment in &log.comments {
            let activity = Activity::Comment {
                id: comment.id(),
                text: comment.text.val.clone(),
                is_edited: comment.text.marker != comment.stamp,
            };
            items.push(stamped_item(comment, activity));
        }
        for (kind, attachment) in &log.attachments {
            let text = attachment.text.val.as_deref().unwrap_or_default();
            let activity = match kind {
                AttachmentKind::Tag => Activity::Tagged(text.into()),
                AttachmentKind::Pin => {
                    Activity::Pinned { id: attachment.id(), event: PinnedEvent::from_text(text) }
                }
            };
            items.push(stamped_item(attachment, activity));
        }

        // An action on an incident that is not stored yet also writes its opening, with the same
        // stamp. Such automatic entries come first.
        items.sort_by_key(|(stamp, item)| (*stamp, item.author.is_some()));
        items.into_iter().map(|(_, item)| item).collect()
    }
}

fn stamped_item(comment: &Comment, activity: Activity) -> (Stamp, HistoryItem) {
    let author = Some(comment.author.clone());
    let item = HistoryItem { incident: comment.incident, at: comment.stamp.wall, author, activity };
    (comment.stamp, item)
}

/// Names the tag that a change has withdrawn. The immutable entry holds only its ID.
fn removed_tag(log: &Log, change: &Change) -> Option<Activity> {
    let Change::Withdrawn(id) = change else { return None };
    let mut tags = log.attachments.iter().filter(|(kind, _)| *kind == AttachmentKind::Tag);
    let (_, tag) = tags.find(|(_, tag)| tag.id() == *id)?;
    Some(Activity::Untagged(tag.text.val.as_deref()?.into()))
}
