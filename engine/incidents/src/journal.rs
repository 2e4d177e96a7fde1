//! An index of the entries and comments by incident, with merged incidents united.
//!
//! An incident's reach is its severity, its tactics and its number of victims.
//!
//! An *entry* records one change of an incident, and has an author if a person made it.

use crate::investigation::Investigation;
use crate::record::{AttachmentKind, Change, Comment, Entry, Record};
use crate::{CommentId, IncidentId, Reach, Records};
use coordination::clock::{Replica, Stamp};
use crdts::mvreg::Op;
use crdts::{CmRDT, LWWReg, MVReg};
use domain::Text;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The records of an incident and of its aliases, oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct Log {
    pub entries: Vec<Entry>,
    pub comments: Vec<Comment>,
    pub attachments: Vec<(AttachmentKind, Comment)>,
    /// The latest investigation of the incident or of one of its aliases.
    pub investigation: Option<LWWReg<Arc<Investigation>, Stamp>>,
}

impl Log {
    /// Returns whether a person has acted on the incident.
    pub(crate) fn is_handled(&self) -> bool {
        !self.comments.is_empty()
            || !self.attachments.is_empty()
            || self.entries.iter().any(|entry| entry.author.is_some())
    }

    pub(crate) fn last_stamp(&self) -> Option<Stamp> {
        let entry = self.entries.last().map(|entry| entry.stamp);
        let comment = self.comments.last().map(|comment| comment.stamp);
        let attachment = self.attachments.last().map(|(_, attachment)| attachment.stamp);
        entry.max(comment).max(attachment)
    }

    /// Returns the attachments of one kind that have not been withdrawn.
    pub(crate) fn attached(&self, wanted: AttachmentKind) -> Vec<&Comment> {
        let mut withdrawn = Vec::<CommentId>::new();
        for entry in &self.entries {
            if let Change::Withdrawn(id) = entry.change {
                withdrawn.push(id);
            }
        }
        self.attachments
            .iter()
            .filter(|(kind, attachment)| *kind == wanted && !withdrawn.contains(&attachment.id()))
            .map(|(_, attachment)| attachment)
            .collect()
    }

    pub(crate) fn tags(&self) -> BTreeSet<Text> {
        let attached = self.attached(AttachmentKind::Tag);
        attached.iter().filter_map(|tag| tag.text.val.as_deref().map(Text::from)).collect()
    }

    /// Returns the IDs of the playbook runs that have started.
    pub(crate) fn runs(&self) -> Vec<Text> {
        let started = |entry: &Entry| match &entry.change {
            Change::Response { run, step: crate::ResponseStep::Started, .. } => Some(run.clone()),
            _ => None,
        };
        self.entries.iter().filter_map(started).collect()
    }

    /// Returns the first ticket of each notification channel.
    pub(crate) fn tickets(&self) -> BTreeMap<Text, Text> {
        let tickets = self.entries.iter().rev().filter_map(|entry| match &entry.change {
            Change::Ticket { channel, number } => Some((channel.clone(), number.clone())),
            _ => None,
        });
        tickets.collect()
    }

    pub(crate) fn is_merged_by_person(&self) -> bool {
        let mut by_people = self.entries.iter().filter(|entry| entry.author.is_some());
        by_people.any(|entry| matches!(entry.change, Change::Merged { .. }))
    }

    /// Returns when the incident was marked as contained, if it still is.
    pub(crate) fn contained_at(&self) -> Option<Stamp> {
        let last =
            self.entries.iter().rfind(|entry| matches!(entry.change, Change::Contained(_)))?;
        (last.change == Change::Contained(true)).then_some(last.stamp)
    }

    /// Returns the greatest reach that the entries record.
    pub(crate) fn reach(&self) -> Reach {
        let mut known = Reach::default();
        for entry in &self.entries {
            if let Change::Reached(reach) = &entry.change {
                known.extend(reach);
            }
        }
        known
    }

    /// Returns the entries as people read them. Each reach is reduced to what it adds, and the one
    /// with which an incident opened is left out.
    pub(crate) fn visible_entries(&self) -> impl Iterator<Item = Entry> {
        let mut known = Reach::default();
        let mut opened = BTreeSet::new();
        // An incident lists its tickets itself.
        let entries =
            self.entries.iter().filter(|entry| !matches!(entry.change, Change::Ticket { .. }));
        entries.cloned().filter_map(move |entry| {
            let Change::Reached(reach) = &entry.change else { return Some(entry) };
            let is_initial = opened.insert(entry.incident);
            let growth = known.extend(reach).filter(|_| !is_initial)?;
            Some(Entry { change: Change::Reached(growth), ..entry })
        })
    }

    /// Returns the grouping keys with which the incident and its aliases were opened.
    pub(crate) fn keys(&self) -> impl Iterator<Item = IncidentId> {
        self.entries.iter().filter_map(|entry| match entry.change {
            Change::Opened { key } => Some(key),
            _ => None,
        })
    }

    /// Replays the assignments. The register has several values after concurrent ones.
    pub(crate) fn assignee(&self) -> MVReg<Option<Text>, Replica> {
        let mut register = MVReg::new();
        for entry in &self.entries {
            if let Change::Assigned { assignee, clock } = &entry.change {
                register.apply(Op::Put { clock: clock.clone(), val: assignee.clone() });
            }
        }
        register
    }
}

/// Two incidents, the lower ID first.
pub(crate) type Pair = (IncidentId, IncidentId);

pub(crate) fn pair(one: IncidentId, other: IncidentId) -> Pair {
    (one.min(other), one.max(other))
}

/// A decision to merge or to separate two incidents.
#[derive(Debug)]
pub(crate) struct Link {
    pub stamp: Stamp,
    is_merged: bool,
}

#[derive(Debug, Default)]
pub(crate) struct Journal {
    opened: BTreeMap<IncidentId, Stamp>,
    /// The latest decision on each pair.
    pub links: BTreeMap<Pair, Link>,
    /// The leading ID of each alias.
    pub leaders: BTreeMap<IncidentId, IncidentId>,
    /// The pairs of leading IDs that a person has separated.
    separated: BTreeSet<Pair>,
    /// Keyed by leading ID.
    pub logs: BTreeMap<IncidentId, Log>,
}

impl Journal {
    pub(crate) fn new(records: &Records) -> Self {
        let mut entries = Vec::new();
        let mut comments = Vec::new();
        let mut attachments = Vec::new();
        let mut investigations = Vec::new();
        for (_, record) in records.iter() {
            match record {
                Record::Entry(entry) => entries.push(&**entry),
                Record::Comment(comment) => comments.push(&**comment),
                Record::Attachment { kind, comment: attachment } => {
                    attachments.push((*kind, &**attachment))
                }
                Record::Investigation { incident, result } => {
                    investigations.push((*incident, result))
                }
                Record::Membership { .. } => {}
            }
        }
        entries.sort_by_key(|entry| entry.stamp);
        comments.sort_by_key(|comment| comment.stamp);
        attachments.sort_by_key(|(_, attachment)| attachment.stamp);
        investigations.sort_by_key(|(_, result)| result.marker);

        // The logs are keyed by leader, so the leaders come first.
        let mut journal = Self::default();
        for entry in &entries {
            journal.index(entry);
        }
        journal.unite();

        for entry in entries {
            journal.log_entry(entry);
        }
        for comment in comments {
            let id = journal.leader(comment.incident);
            journal.logs.entry(id).or_default().comments.push(comment.clone());
        }
        for (kind, attachment) in attachments {
            let id = journal.leader(attachment.incident);
            journal.logs.entry(id).or_default().attachments.push((kind, attachment.clone()));
        }
        for (incident, result) in investigations {
            let id = journal.leader(incident);
            journal.logs.entry(id).or_default().investigation = Some(result.clone());
        }
        journal
    }

    /// Notes an opening, a merge or a separation. Entries must arrive oldest first.
    fn index(&mut self, entry: &Entry) {
        let mut link = |other, is_merged| {
            self.links.insert(pair(entry.incident, other), Link { stamp: entry.stamp, is_merged });
        };
        match entry.change {
            Change::Opened { .. } => {
                self.opened.insert(entry.incident, entry.stamp);
            }
            Change::Merged { other } | Change::Absorbed { other } => link(other, true),
            Change::Unmerged { other } => link(other, false),
            _ => {}
        }
    }

    /// Adds an entry to its incident's log. A move or a separation appears on both sides.
    fn log_entry(&mut self, entry: &Entry) {
        let mut leaders = BTreeSet::from([self.leader(entry.incident)]);
        if let Change::Moved { to: other, .. } | Change::Unmerged { other } = entry.change {
            leaders.insert(self.leader(other));
        }
        for id in leaders {
            self.logs.entry(id).or_default().entries.push(entry.clone());
        }
    }

    pub(crate) fn merged_pairs(&self) -> impl Iterator<Item = Pair> {
        self.links.iter().filter(|(_, link)| link.is_merged).map(|(pair, _)| *pair)
    }

    /// Gives each set of merged incidents its oldest ID as the leader.
    fn unite(&mut self) {
        let mut neighbours = BTreeMap::<IncidentId, Vec<IncidentId>>::new();
        for (one, other) in self.merged_pairs() {
            neighbours.entry(one).or_default().push(other);
            neighbours.entry(other).or_default().push(one);
        }

        let mut ids: Vec<IncidentId> = neighbours.keys().copied().collect();
        ids.sort_by_key(|id| self.age(*id));
        for leader in ids {
            let mut pending = vec![leader];
            while let Some(id) = pending.pop() {
                let Some(next) = neighbours.remove(&id) else { continue };
                pending.extend(next);
                if id != leader {
                    self.leaders.insert(id, leader);
                }
            }
        }

        self.separated = self
            .links
            .iter()
            .filter(|(_, link)| !link.is_merged)
            .map(|(&(one, other), _)| pair(self.leader(one), self.leader(other)))
            .collect();
    }

    pub(crate) fn leader(&self, id: IncidentId) -> IncidentId {
        self.leaders.get(&id).copied().unwrap_or(id)
    }

    /// Orders incidents from the oldest. One whose opening has not arrived comes last.
    pub(crate) fn age(&self, id: IncidentId) -> (bool, Option<Stamp>, IncidentId) {
        let opened = self.opened.get(&id).copied();
        (opened.is_none(), opened, id)
    }

    /// Returns the incidents that a person has separated from `id`.
    pub(crate) fn separated_from(&self, id: IncidentId) -> impl Iterator<Item = IncidentId> {
        self.separated.iter().filter_map(move |&(one, other)| match (one == id, other == id) {
            (true, false) => Some(other),
            (false, true) => Some(one),
            _ => None,
        })
    }

    pub(crate) fn are_separated(&self, one: IncidentId, other: IncidentId) -> bool {
        self.separated.contains(&pair(one, other))
    }
}
