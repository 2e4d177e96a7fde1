//! Keeps the [`Inventory`] current: asks all members for their segments, and answers them.

use crate::inventory::{Day, Holder, Inventory, Page, SegmentState, Summary};
use crate::message::{ArchiveRequest, ArchiveResponse, Losses};
use crate::{Archive, Member};
use actors::losses::Loss;
use domain::lock;
use futures_util::future::join_all;
use search::TimeRange;
use std::collections::BTreeMap;
use std::sync::{Arc, MutexGuard};

type Result<T> = std::result::Result<T, String>;

impl Archive {
    /// Returns the inventory, without the nodes that have left the cluster.
    pub(crate) fn inventory(&self) -> MutexGuard<'_, Inventory> {
        let mut inventory = lock(&self.catalog.inventory);
        inventory.retain_members(&self.deps.has_left, self.deps.clock.wall());
        inventory
    }

    /// Updates the inventory, and returns the members that answered. Other warnings report a node
    /// that is down.
    pub(crate) async fn survey(self: &Arc<Self>, members: &[Member]) -> Vec<Member> {
        let listings = join_all(members.iter().map(|member| self.changes_of(member))).await;
        let mut reachable = Vec::new();
        let mut pages = Vec::new();
        for (member, listing) in members.iter().zip(listings) {
            let Ok(listing) = listing else { continue };
            reachable.push(member.clone());
            pages.extend(listing.into_iter().map(|page| (member.name.as_str(), page)));
        }

        let now = self.deps.clock.wall();
        let expiry = self.deps.config.expiry(now, self.catalog.policy_days());
        let mut inventory = self.inventory();
        inventory.update(pages);
        inventory.expire(expiry);
        let lost_rows = inventory.lost().map(|segment| segment.rows).sum();
        self.deps.losses.raise_to(Loss::ArchiveRecordLost, lost_rows);
        reachable
    }

    /// Fetches a member's segments for the days on which their digest differs from the known one.
    async fn changes_of(self: &Arc<Self>, member: &Member) -> Result<Vec<Page>> {
        let digests = self.inventory().digests(&member.name);
        let mut pages = Vec::new();
        let mut next = Some(Day::MIN);
        while let Some(from) = next {
            let request = ArchiveRequest::Inventory { digests: digests.clone(), from };
            let ArchiveResponse::Inventory(page) = self.call(member, request).await? else {
                return Err("it sent an unexpected response".into());
            };
            next = page.next;
            pages.push(page);
        }
        Ok(pages)
    }

    /// Answers a survey with this node's segments and the losses that it knows.
    pub(crate) fn inventory_page(&self, digests: &BTreeMap<Day, u64>, from: Day) -> Result<Page> {
        self.check_open()?;
        let mut segments = self.catalog.select_all(|entry| Some(Summary::from(&entry.info)));
        segments.extend(self.inventory().lost().cloned());
        // Read after the segments, so that it explains every one that retention has just deleted.
        let deleted_until = self.catalog.deleted_until();

        let holder = Holder {
            member_id: self.deps.view.node_id(),
            accepts_copies: self.deps.config.copies,
            deleted_until,
        };
        Ok(Page::new(holder, segments, digests, from))
    }

    /// Returns the lost records in `range` that this node knows of.
    pub(crate) fn known_losses(&self, range: TimeRange) -> Losses {
        let mut spans = BTreeMap::<(String, SegmentState), TimeRange>::new();
        for segment in self.inventory().lost() {
            let Some(times) = segment.times.and_then(|times| times.intersection(range)) else {
                continue;
            };
            let span = spans.entry((segment.origin.clone(), segment.state)).or_insert(times);
            *span = span.hull(times);
        }

        let mut losses = Losses::new();
        for ((origin, state), times) in spans {
            let reason = if state == SegmentState::Unlisted {
                "the node was removed, and any records that it received last were not copied"
            } else {
                "records were lost with their last copy"
            };
            losses.entry(origin).or_default().push((reason.to_owned(), times));
        }
        losses
    }

    /// Returns the lost records in `range` that any member knows of.
    pub(crate) async fn losses(self: &Arc<Self>, members: &[Member], range: TimeRange) -> Losses {
        let calls = members.iter().map(|member| self.call(member, ArchiveRequest::Losses(range)));
        let mut merged = Losses::new();
        // The search names an unreachable node anyway, and an older one has no inventory.
        for response in join_all(calls).await {
            let Ok(ArchiveResponse::Losses(losses)) = response else { continue };
            for (origin, gaps) in losses {
                merged.entry(origin).or_default().extend(gaps);
            }
        }
        merged
    }
}
