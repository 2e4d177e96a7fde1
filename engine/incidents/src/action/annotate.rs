//! Plans the changes of an incident's tags, pinned events and severity.
//!
//! The planner reads a `derivation` of the incidents, and collects new records in `effects`. `note`
//! adds an entry to the incident's history.

use super::{Error, Planner};
use crate::annotation::{Annotation, MAX_PINS, MAX_TAGS, PinnedEvent, normalize_tag};
use crate::record::{AttachmentKind, Change, Comment, Record, after};
use crate::{CommentId, IncidentId};
use crdts::LWWReg;
use domain::{Severity, Text};
use std::collections::BTreeSet;

/// Describes the request for the audit log, without the texts that can be erased.
pub(super) fn describe(annotation: &Annotation, id: IncidentId) -> String {
    match annotation {
        Annotation::Tags { .. } => format!("change the tags of {id}"),
        Annotation::Pin(_) => format!("pin events to {id}"),
        Annotation::Unpin(_) => format!("unpin an event from {id}"),
        Annotation::Severity(Some(severity)) => {
            format!("set the severity of {id} to {}", severity.name())
        }
        Annotation::Severity(None) => format!("restore the detected severity of {id}"),
    }
}

impl<'a> Planner<'a> {
    pub(super) fn annotate(&mut self, annotation: &Annotation) -> Result<(), Error> {
        match annotation {
            Annotation::Tags { add, remove } => self.change_tags(add, remove),
            Annotation::Pin(events) => {
                let texts = events.iter().map(PinnedEvent::to_text).collect();
                self.attach(AttachmentKind::Pin, texts, MAX_PINS)
            }
            Annotation::Unpin(id) => self.unpin(*id),
            Annotation::Severity(chosen) => {
                self.choose_severity(*chosen);
                Ok(())
            }
        }
    }

    fn attached(&self, kind: AttachmentKind) -> Vec<&'a Comment> {
        let log = self.derivation.journal.logs.get(&self.incident.id);
        log.map(|log| log.attached(kind)).unwrap_or_default()
    }

    /// Adds those of `texts` that the incident does not have yet.
    fn attach(
        &mut self,
        kind: AttachmentKind,
        mut texts: BTreeSet<String>,
        limit: usize,
    ) -> Result<(), Error> {
        let attached = self.attached(kind);
        for known in attached.iter().flat_map(|attachment| &attachment.text.val) {
            texts.remove(known);
        }
        if !texts.is_empty() && attached.len() + texts.len() > limit {
            return Err(Error::TooManyAttachments);
        }

        for text in texts {
            let attachment = Comment {
                incident: self.incident.id,
                stamp: self.stamp,
                author: self.author.clone(),
                text: LWWReg { val: Some(text), marker: self.stamp },
            };
            self.effects.records.push(Record::Attachment { kind, comment: Box::new(attachment) });
            // An attachment's ID derives from its stamp, so each needs its own.
            self.stamp = after(self.stamp, self.stamp);
        }
        Ok(())
    }

    fn change_tags(&mut self, add: &[Text], remove: &[Text]) -> Result<(), Error> {
        let added = add.iter().map(|tag| normalize_tag(tag).ok_or(Error::InvalidTag));
        let added = added.collect::<Result<_, _>>()?;

        // These are not validated, because an erasure may have masked a tag.
        let removed: BTreeSet<String> =
            remove.iter().map(|tag| tag.trim().to_lowercase()).collect();
        let mut limit = MAX_TAGS;
        for tag in self.attached(AttachmentKind::Tag) {
            if tag.text.val.as_ref().is_some_and(|name| removed.contains(name)) {
                self.note(tag.incident, Change::Withdrawn(tag.id()));
                // `attach` still sees the removed tag in the derivation, so make room for it.
                limit += 1;
            }
        }
        self.attach(AttachmentKind::Tag, added, limit)
    }

    /// Unpins an event, and erases its copy, which may hold a secret.
    fn unpin(&mut self, id: CommentId) -> Result<(), Error> {
        let pin = self.attached(AttachmentKind::Pin).into_iter().find(|pin| pin.id() == id);
        let mut pin = pin.ok_or(Error::UnknownPin(id))?.clone();
        pin.text = LWWReg { val: None, marker: after(self.stamp, pin.text.marker) };

        self.note(pin.incident, Change::Withdrawn(id));
        self.effects
            .records
            .push(Record::Attachment { kind: AttachmentKind::Pin, comment: Box::new(pin) });
        Ok(())
    }

    /// Overrides the detected severity. `None`, or choosing the detected one, ends the override.
    fn choose_severity(&mut self, chosen: Option<Severity>) {
        let current = self.incident.summary.severity;
        let detected = self.incident.annotations.detected_severity.unwrap_or(current);
        if chosen.unwrap_or(detected) == current {
            return;
        }
        let chosen = chosen.filter(|chosen| *chosen != detected);
        self.note(self.incident.id, Change::Severity { chosen, detected });
        // Marks the findings as seen, so that evidence from after this decision can be recognized.
        self.confirm_severities();
    }
}
