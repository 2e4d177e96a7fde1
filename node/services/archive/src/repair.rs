//! Keeps two copies of every segment. The only holder of one asks another node to fetch it, whether
//! the segment is new or its other copy was lost.
//!
//! Each round starts with a survey, which updates the inventory.

use crate::catalog::Entry;
use crate::inventory::Summary;
use crate::message::Job;
use crate::{Archive, Member, client};
use domain::lock;
use domain::mutants::{Mutant, is_live};
use std::sync::Arc;
use std::time::Duration;

/// The longest pause between two surveys.
const MAX_SURVEY_INTERVAL: Duration = Duration::from_secs(30);

/// The pause after the members have changed, while the archive of a new one may still be opening.
const SHORT_SURVEY_INTERVAL: Duration = Duration::from_secs(2);

/// The copies that are attempted before the next survey.
const COPIES_PER_ROUND: usize = 64;

/// A large inventory is saved less often: this pause applies for each of its segments.
const SAVE_PAUSE_PER_SEGMENT: Duration = Duration::from_millis(1);

type Result<T> = std::result::Result<T, String>;

/// The schedule of the copier, on the monotonic clock.
#[derive(Clone, Default)]
pub(crate) struct Schedule {
    pub members: Vec<Member>,
    members_changed_at: Duration,
    next_survey: Duration,
    next_save: Duration,
}

impl Schedule {
    /// Returns whether a round is due, as it is at once after a node joins, restarts or leaves.
    pub fn is_due(&mut self, members: Vec<Member>, now: Duration) -> bool {
        if members != self.members {
            self.members = members;
            self.members_changed_at = now;
            self.next_survey = now;
        }
        now >= self.next_survey
    }

    pub fn repeat_now(&mut self) {
        self.next_survey = Duration::ZERO;
    }
}

impl Archive {
    /// Schedules the next survey and makes the missing copies. Returns whether it made any.
    pub(crate) async fn repair(
        self: &Arc<Self>,
        schedule: &mut Schedule,
        reachable: &[Member],
    ) -> Result<bool> {
        let now = self.deps.clock.now();
        let is_settling = reachable.len() < schedule.members.len()
            && now < schedule.members_changed_at + MAX_SURVEY_INTERVAL;
        let interval = if is_settling { SHORT_SURVEY_INTERVAL } else { MAX_SURVEY_INTERVAL };
        schedule.next_survey = now + interval.min(Duration::from_secs(self.deps.config.seal_secs));

        let mut saved = Ok(());
        if now >= schedule.next_save {
            let count = lock(&self.catalog.inventory).segment_count() as u32;
            schedule.next_save = now + SAVE_PAUSE_PER_SEGMENT * count;
            saved = self.with_catalog(|catalog| catalog.save_inventory()).await;
        }
        saved.and(self.make_copies(&schedule.members, reachable).await)
    }

    /// Returns the selected segments of this node that no other node has, except empty ones and
    /// those that retention has deleted on the node that received them.
    fn single_copies(&self, is_selected: fn(&Entry) -> bool) -> Vec<Summary> {
        let summary = |entry: &Entry| is_selected(entry).then(|| Summary::from(&entry.info));
        let mut segments = self.catalog.select_all(summary);

        let inventory = self.inventory();
        let elsewhere = inventory.held(Some(&self.deps.name));
        segments.retain(|segment| {
            segment.rows > 0 && !elsewhere.contains(&*segment.id) && !inventory.was_deleted(segment)
        });
        segments
    }

    /// Returns the number of records that are neither on another node nor in the bucket.
    pub(crate) fn records_without_copy(&self) -> u64 {
        self.single_copies(|entry| !entry.is_in_bucket()).iter().map(|segment| segment.rows).sum()
    }

    /// Copies the segments that only this node has, newest first, and returns whether it copied
    /// any. A segment that cannot be copied does not hold up the others.
    async fn make_copies(
        self: &Arc<Self>,
        members: &[Member],
        reachable: &[Member],
    ) -> Result<bool> {
        let region = self.deps.view.region();
        let is_alone = members.iter().filter(|member| member.region == region).count() == 1;
        // `reachable` includes this node. A node that is alone in its region can only copy to
        // another one, which the setting `copies` must allow.
        if reachable.len() < 2 || (is_alone && !self.deps.config.copies) {
            return Ok(false);
        }

        let mut attempts = 0;
        let mut failure = None;
        for segment in self.single_copies(|entry| entry.info.is_sealed).iter().rev() {
            match self.make_copy(segment, reachable, is_alone).await {
                Ok(false) => continue,
                Ok(true) => {}
                Err(error) => failure = Some(error),
            }
            attempts += 1;
            if attempts == COPIES_PER_ROUND {
                break;
            }
        }
        failure.map_or(Ok(attempts > 0), Err)
    }

    /// Copies a segment to another node, and returns whether any was eligible. Copies stay in this
    /// region. If this node `is_alone` there, they go to a region that all of the segment's sites
    /// allow.
    async fn make_copy(
        self: &Arc<Self>,
        segment: &Summary,
        reachable: &[Member],
        is_alone: bool,
    ) -> Result<bool> {
        if is_live(Mutant::SegmentsNotRepaired) && segment.origin != self.deps.name {
            return Ok(false);
        }

        let mut candidates: Vec<&Member> = reachable
            .iter()
            .filter(|member| member.name != self.deps.name && self.would_keep(member, segment))
            .collect();
        if is_alone {
            let id = segment.id.clone();
            let sites = self.with_catalog(move |catalog| catalog.sites(&id)).await?;
            candidates.retain(|member| {
                sites.iter().all(|site| self.is_site_region(site, &member.region))
            });
        } else {
            candidates.retain(|member| member.region == self.deps.view.region());
        }
        // Start with the name that follows this node's and wrap around, which spreads the copies.
        candidates.sort_by_key(|member| (member.name < self.deps.name, &member.name));

        let mut result = Ok(false);
        for target in candidates {
            let job = Job::Copy { id: segment.id.clone(), holder: self.deps.name.clone() };
            match client::run(&self.deps.transport, &target.address, job).await {
                Ok(_) => return Ok(true),
                Err(error) => result = Err(format!("{}: {error}", target.name)),
            }
        }
        result
    }

    /// Returns whether a member accepts copies, and its retention has not yet reached this segment.
    fn would_keep(&self, member: &Member, segment: &Summary) -> bool {
        let holder = lock(&self.catalog.inventory).holder(&member.name);
        holder.is_some_and(|holder| {
            holder.accepts_copies && Some(segment.created) > holder.deleted_until
        })
    }

    /// Returns whether `region` is the home or the standby of a site and of all its divisions. A
    /// site has a standby only where its failover policy allows that.
    fn is_site_region(&self, site: &str, region: &str) -> bool {
        let routes = self.deps.view.site_routes(site);
        !routes.is_empty()
            && routes.iter().all(|route| {
                let regions = self.deps.view.regions_of(route.workload);
                regions.is_some_and(|regions| regions.home == region || regions.failover == region)
            })
    }

    /// Fetches and stores a segment at its holder's request.
    pub(crate) async fn fetch_copy(self: &Arc<Self>, id: String, holder: &str) -> Result<()> {
        self.check_open()?;
        let holder = (self.deps.members)().into_iter().find(|member| member.name == holder);
        let holder = holder.ok_or("the holder is not a member")?;

        let content = client::fetch(&self.deps.transport, &holder.address, &id).await;
        let content = content.map_err(|error| error.to_string())?;
        self.with_catalog(move |catalog| catalog.add_copy(&id, content.into())).await
    }
}
