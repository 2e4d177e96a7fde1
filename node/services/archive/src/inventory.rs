//! One node's knowledge of the segments on all nodes, and of those that no node has any more.
//!
//! It holds IDs, times and counts, but no records, so every region may have it. Nodes compare their
//! holdings by day of creation, because only the newest and the oldest days usually change.
//!
//! A segment is *lost* if it was once listed, no node holds it now, and retention on its origin has
//! not deleted it.

use crate::segment::SegmentInfo;
use domain::Timestamp;
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use host::clock::MAX_CLOCK_AHEAD_SECS;
use search::TimeRange;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A page ends with the day that reaches this many segments.
const PAGE_SEGMENTS: usize = 5_000;

/// Days since the epoch.
pub type Day = i64;

/// The metadata of a segment or journal, which outlives the loss of its file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Summary {
    pub id: String,
    pub origin: String,
    pub created: Timestamp,
    pub times: Option<TimeRange>,
    pub rows: u64,
    pub state: SegmentState,
}

/// Whether a node has a segment. `Inventory::review` relies on the order of the variants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum SegmentState {
    Held,
    Lost,
    /// Stands for whatever a removed node received after it last listed its segments.
    Unlisted,
}

impl From<&SegmentInfo> for Summary {
    fn from(info: &SegmentInfo) -> Self {
        Self {
            id: info.id.clone(),
            origin: info.origin.clone(),
            created: info.created,
            times: info.times,
            rows: info.rows,
            state: SegmentState::Held,
        }
    }
}

/// Returns a hash that ignores the order of `segments`. The row count is shifted to leave the two
/// lowest bits to the state.
fn digest(segments: &[Summary]) -> u64 {
    segments.iter().fold(0, |digest, segment| {
        let id = hash_bytes(segment.id.as_bytes());
        digest ^ mix64(id ^ (segment.rows << 2) ^ segment.state as u64)
    })
}

/// The properties of a node's archive that its peers need.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Holder {
    pub member_id: u64,
    pub accepts_copies: bool,
    /// The creation time of the newest segment that retention has deleted.
    pub deleted_until: Option<Timestamp>,
}

/// The days on which a node's segments differ from what the caller knows.
#[derive(Serialize, Deserialize)]
pub struct Page {
    holder: Holder,
    days: BTreeMap<Day, Vec<Summary>>,
    /// The day with which the next page starts.
    pub next: Option<Day>,
}

impl Page {
    /// Compares `segments` with the caller's `digests`, starting at the day `from`.
    pub(crate) fn new(
        holder: Holder,
        segments: Vec<Summary>,
        digests: &BTreeMap<Day, u64>,
        from: Day,
    ) -> Self {
        // The caller must also learn of the days that have become empty.
        let mut days: BTreeMap<Day, Vec<Summary>> =
            digests.keys().map(|day| (*day, Vec::new())).collect();
        for segment in segments {
            days.entry(segment.created.secs() / 86_400).or_default().push(segment);
        }
        days.retain(|day, segments| *day >= from && digests.get(day) != Some(&digest(segments)));

        let mut count = 0;
        let next = days.iter().find_map(|(day, segments)| {
            let is_full = count >= PAGE_SEGMENTS;
            count += segments.len();
            is_full.then_some(*day)
        });
        days.retain(|day, _| next.is_none_or(|next| *day < next));
        Self { holder, days, next }
    }
}

/// A node's last listing.
#[derive(Clone, Default, Serialize, Deserialize)]
struct Holdings {
    holder: Holder,
    days: BTreeMap<Day, Vec<Summary>>,
}

/// The holdings of all members by name, and the segments that none of them has.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Inventory {
    nodes: BTreeMap<String, Holdings>,
    lost: BTreeMap<String, Summary>,
    #[serde(skip)]
    pub has_unsaved_changes: bool,
}

impl Inventory {
    pub fn holder(&self, node: &str) -> Option<Holder> {
        Some(self.nodes.get(node)?.holder)
    }

    pub fn digests(&self, node: &str) -> BTreeMap<Day, u64> {
        let days = self.nodes.get(node).into_iter().flat_map(|holdings| &holdings.days);
        days.map(|(day, segments)| (*day, digest(segments))).collect()
    }

    pub fn segment_count(&self) -> usize {
        self.nodes.values().flat_map(|holdings| holdings.days.values()).map(Vec::len).sum()
    }

    /// Returns the IDs of the segments on all nodes other than `except`.
    pub fn held(&self, except: Option<&str>) -> BTreeSet<&str> {
        self.held_by(|node| Some(node) != except)
    }

    /// Returns the IDs of the segments on the selected nodes.
    pub fn held_by(&self, is_selected: impl Fn(&str) -> bool) -> BTreeSet<&str> {
        self.nodes
            .iter()
            .filter(|(name, _)| is_selected(name))
            .flat_map(|(_, holdings)| holdings.days.values().flatten())
            .filter(|segment| segment.state == SegmentState::Held)
            .map(|segment| segment.id.as_str())
            .collect()
    }

    pub fn lost(&self) -> impl Iterator<Item = &Summary> {
        self.lost.values()
    }

    /// Returns whether retention on the segment's origin has deleted it, which that node reports.
    pub fn was_deleted(&self, segment: &Summary) -> bool {
        self.holder(&segment.origin)
            .is_some_and(|origin| Some(segment.created) <= origin.deleted_until)
    }

    /// Applies the listings of several nodes together, so that a segment that has moved between
    /// two of them never appears lost.
    pub fn update(&mut self, pages: Vec<(&str, Page)>) {
        let mut suspects = Vec::new();
        for (node, page) in pages {
            let holdings = self.nodes.entry(node.to_owned()).or_default();
            self.has_unsaved_changes |= holdings.holder != page.holder || !page.days.is_empty();
            holdings.holder = page.holder;

            for (day, segments) in page.days {
                // Any segment of the day's new or previous listing may be lost. The new one
                // includes the losses that the node knows of, so that this knowledge survives the
                // node.
                suspects.extend(segments.iter().cloned());
                suspects.extend(holdings.days.insert(day, segments).into_iter().flatten());
            }
            holdings.days.retain(|_, segments| !segments.is_empty());
        }
        self.review(suspects);
    }

    /// Drops the holdings of the nodes that have left the cluster.
    pub fn retain_members(&mut self, has_left: impl Fn(u64) -> bool, now: Timestamp) {
        let mut suspects = Vec::new();
        for (name, holdings) in self.nodes.extract_if(.., |_, node| has_left(node.holder.member_id))
        {
            suspects.extend(holdings.days.into_values().flatten());
            suspects.push(Summary {
                id: format!("member-{}", holdings.holder.member_id),
                origin: name,
                created: now,
                // A record that arrived last may be of any age, or dated by a clock that is ahead.
                times: Some(TimeRange {
                    to: now.plus_secs(MAX_CLOCK_AHEAD_SECS),
                    ..TimeRange::ALL
                }),
                rows: 0,
                state: SegmentState::Unlisted,
            });
            self.has_unsaved_changes = true;
        }
        self.review(suspects);
    }

    /// Forgets the lost segments that retention would have deleted by now.
    pub fn expire(&mut self, expiry: Timestamp) {
        self.lost.retain(|_, segment| segment.created >= expiry);
    }

    /// Decides which of `suspects`, and of the segments that were lost before, are lost now.
    fn review(&mut self, suspects: Vec<Summary>) {
        if suspects.is_empty() {
            return;
        }
        let known = std::mem::take(&mut self.lost);
        let held = self.held(None);

        let mut lost = BTreeMap::<String, Summary>::new();
        for mut segment in known.into_values().chain(suspects) {
            // Nodes may have seen a growing journal at different lengths. The longest one counts.
            let is_fullest = lost.get(&segment.id).is_none_or(|other| other.rows < segment.rows);
            if is_fullest && !held.contains(&*segment.id) && !self.was_deleted(&segment) {
                // `Held` becomes `Lost`, and `Unlisted` stays as it is.
                segment.state = segment.state.max(SegmentState::Lost);
                lost.insert(segment.id.clone(), segment);
            }
        }
        self.lost = lost;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn segment(number: i64) -> Summary {
        let created = Timestamp::from_micros(number * 60_000_000);
        Summary::from(&SegmentInfo::new(number.to_string(), "a".into(), created))
    }

    /// Lists a node's segments, and returns how many were transferred.
    fn list(inventory: &mut Inventory, node: &str, holder: Holder, segments: &[Summary]) -> usize {
        let mut pages = Vec::new();
        let mut next = Some(Day::MIN);
        while let Some(from) = next {
            let page = Page::new(holder, segments.to_vec(), &inventory.digests(node), from);
            next = page.next;
            pages.push((node, page));
        }
        let transferred = pages.iter().flat_map(|(_, page)| page.days.values()).flatten().count();
        inventory.update(pages);
        transferred
    }

    fn lost(inventory: &Inventory) -> Vec<&str> {
        inventory.lost().map(|segment| &*segment.id).collect()
    }

    #[test]
    fn only_changed_days_are_transferred() {
        let mut inventory = Inventory::default();
        let segments: Vec<Summary> = (0..=14_400).map(segment).collect();

        assert_eq!(list(&mut inventory, "a", Holder::default(), &segments[..14_400]), 14_400);
        assert_eq!(list(&mut inventory, "a", Holder::default(), &segments), 1);
        assert_eq!(inventory.segment_count(), segments.len());
    }

    #[test]
    fn segment_is_lost_while_no_node_has_it_unless_it_expired() {
        let mut inventory = Inventory::default();
        let origin = Holder { member_id: 1, ..Holder::default() };
        let copier = Holder { member_id: 2, ..Holder::default() };
        list(&mut inventory, "a", origin, &[1, 2, 3].map(segment));
        list(&mut inventory, "b", copier, &[segment(2)]);

        let origin = Holder { deleted_until: Some(segment(1).created), ..origin };
        list(&mut inventory, "a", origin, &[]);
        assert_eq!(lost(&inventory), ["3"]);

        inventory.retain_members(|id| id == 2, Timestamp::default());
        assert_eq!(lost(&inventory), ["2", "3", "member-2"]);

        list(&mut inventory, "a", origin, &[segment(3)]);
        assert_eq!(lost(&inventory), ["2", "member-2"]);
    }
}
