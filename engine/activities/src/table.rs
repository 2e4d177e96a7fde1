//! The bounded table of activities, and the index by which events find them.
//!
//! A *node* is an entry of that index: a process, a session, or something that was planted.

use crate::activity::Activity;
use crate::key::Key;
use crate::news::News;
use crate::record::SessionKind;
use domain::activity::{ActivityId, CONFIRMATION_SECS, HOSTILE_SECS, Link};
use domain::timeline::Match;
use domain::{MemoryBudget, SiteId, Timestamp};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The memory for activities and their nodes, without a budget: about 60,000 small trees.
const MAX_TABLE_BYTES: usize = 48 << 20;

/// The memory for their remembered steps: about 20,000 records of Sysmon.
const MAX_STEP_BYTES: usize = 48 << 20;

/// The approximate memory of an activity and of a node, with their shares of the maps.
const ACTIVITY_BYTES: usize = 2 * size_of::<Activity>();
const NODE_BYTES: usize = 2 * size_of::<(Key, Node)>();

/// The pause after which a session has ended, and a process ID has probably been reused.
const MAX_IDLE_SECS: f64 = 12.0 * 3_600.0;

/// The time by which an activity with a match outlasts those without one.
const MATCH_BONUS_SECS: f64 = 7.0 * 86_400.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Role {
    /// A process under its GUID.
    Process,
    /// A process under its ID. `has_guid` says whether it is also known by a GUID.
    NumberedProcess {
        has_guid: bool,
    },
    Launcher,
    Session(SessionKind),
    /// A file, or the command of a service or task.
    Planted,
    /// A file with which a tree began, such as the script of a nightly job. It is not saved.
    KnownFile,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct Node {
    pub activity: ActivityId,
    pub role: Role,
    /// Identifies the process in traces. For something planted, it is the process that did so.
    pub process: Option<u64>,
    /// A hash of the program's name, or 0 if that is unknown.
    pub program: u32,
    pub since: Timestamp,
    /// Set for a process that was injected into, whose `process` is then the injecting one.
    pub link: Option<Link>,
}

/// The activities of all sites that a node analyzes.
#[derive(Default)]
pub struct Activities {
    memory: MemoryBudget,
    pub(crate) activities: BTreeMap<(SiteId, ActivityId), Activity>,
    pub(crate) nodes: BTreeMap<(SiteId, Key), Node>,
    /// An upper bound of the memory of the remembered steps.
    pub(crate) step_bytes: usize,
    /// The activities with a match that have changed or gone since the last checkpoint, with their
    /// owners. It is `None` until there has been a checkpoint.
    pub(crate) changed: Option<BTreeMap<(SiteId, ActivityId), u64>>,
    pub(crate) news: News,
    pub(crate) losses: u64,
}

impl Activities {
    pub fn within(memory: MemoryBudget) -> Self {
        Self { memory, ..Self::default() }
    }

    /// Returns the number of activities with a match, and of steps of confirmed ones, for which
    /// there was no room.
    pub const fn losses(&self) -> u64 {
        self.losses
    }

    /// Drops the remembered steps that are to be erased.
    pub fn forget(&mut self, is_erased: impl Fn(&Match) -> bool) {
        for activity in self.activities.values_mut() {
            activity.recent.retain(|step| !is_erased(&step.event));
        }
    }

    pub(crate) fn get(&self, site: SiteId, id: ActivityId) -> Option<&Activity> {
        self.activities.get(&(site, id))
    }

    pub(crate) fn is_confirmed(&self, site: SiteId, id: ActivityId) -> bool {
        self.get(site, id).is_some_and(Activity::is_confirmed)
    }

    /// Returns an activity for a change. The activity is created if it does not exist.
    pub(crate) fn edit(&mut self, site: SiteId, id: ActivityId) -> &mut Activity {
        let activity = self.activities.entry((site, id)).or_default();
        if let Some(changed) = self.changed.as_mut().filter(|_| !activity.evidence.is_empty()) {
            changed.insert((site, id), activity.owner);
        }
        activity
    }

    /// Returns the node with this key, unless it has expired at `time`.
    pub(crate) fn find(&self, site: SiteId, key: Key, time: Timestamp) -> Option<Node> {
        let node = *self.nodes.get(&(site, key))?;
        let activity = self.get(site, node.activity)?;
        let is_idle = time.since(activity.last_seen) > MAX_IDLE_SECS;

        let has_expired = match node.role {
            Role::Process | Role::Launcher | Role::KnownFile => false,
            Role::Planted => time.since(node.since) > HOSTILE_SECS,
            Role::NumberedProcess { .. } => is_idle,
            // Automation never pauses, and its session would last forever.
            Role::Session(_) => {
                is_idle || (time.since(node.since) > CONFIRMATION_SECS && !activity.is_confirmed())
            }
        };
        (!has_expired).then_some(node)
    }

    /// Adds a node to its activity, or marks it as recently used.
    pub(crate) fn bind(&mut self, site: SiteId, key: Key, node: Node) {
        let activity = self.edit(site, node.activity);
        let displaced = match node.role {
            Role::Session(_) | Role::Planted | Role::KnownFile => activity.mark(key),
            _ => activity.processes.touch(key, node.process),
        };
        if let Some(displaced) = displaced {
            self.unbind(site, displaced, node.activity);
        }
        self.nodes.insert((site, key), node);
    }

    /// Removes a node, unless it has passed to another activity.
    fn unbind(&mut self, site: SiteId, key: Key, id: ActivityId) {
        if self.nodes.get(&(site, key)).is_some_and(|node| node.activity == id) {
            self.nodes.remove(&(site, key));
        }
    }

    /// Returns the nodes that still belong to an activity.
    pub(crate) fn nodes_of(&self, site: SiteId, id: ActivityId) -> Vec<(Key, Node)> {
        let keys = self.get(site, id).into_iter().flat_map(Activity::keys);
        let nodes = keys.filter_map(|key| Some((key, *self.nodes.get(&(site, key))?)));
        nodes.filter(|(_, node)| node.activity == id).collect()
    }

    pub(crate) fn remove(&mut self, site: SiteId, id: ActivityId) -> Option<Activity> {
        // Editing notes the activity as changed, so that its checkpoint is deleted too.
        self.edit(site, id);
        let activity = self.activities.remove(&(site, id))?;
        for key in activity.keys() {
            self.unbind(site, key, id);
        }
        Some(activity)
    }

    fn table_bytes(&self) -> usize {
        self.activities.len() * ACTIVITY_BYTES + self.nodes.len() * NODE_BYTES
    }

    /// Shrinks the table and the steps to three quarters of their limits, once one is reached.
    /// An activity that had ended by `now` is no loss, because its findings have its matches.
    pub(crate) fn make_room(&mut self, now: Timestamp) {
        let max_table_bytes = self.memory.scale(MAX_TABLE_BYTES);
        let max_step_bytes = self.memory.scale(MAX_STEP_BYTES);
        if self.table_bytes() <= max_table_bytes && self.step_bytes <= max_step_bytes {
            return;
        }

        self.step_bytes = self.activities.values().map(Activity::step_bytes).sum();
        for (site, id) in self.eviction_order() {
            if self.table_bytes() > max_table_bytes / 4 * 3 {
                let Some(evicted) = self.remove(site, id) else { continue };
                self.step_bytes -= evicted.step_bytes();
                let has_ended = now.since(evicted.last_seen) > MAX_IDLE_SECS;
                self.losses += u64::from(!has_ended && !evicted.evidence.is_empty());
            } else if self.step_bytes > max_step_bytes / 4 * 3 {
                let Some(activity) = self.activities.get_mut(&(site, id)) else { continue };
                self.step_bytes -= activity.step_bytes();
                activity.recent = Default::default();
            } else {
                break;
            }
        }
    }

    /// Orders the activities for eviction. The host or account with the most of them loses first,
    /// and it loses its oldest ones without a match.
    fn eviction_order(&self) -> Vec<(SiteId, ActivityId)> {
        let worth = |activity: &Activity| {
            let bonus = if activity.evidence.is_empty() { 0.0 } else { MATCH_BONUS_SECS };
            (activity.is_confirmed(), activity.last_seen.plus_secs(bonus))
        };
        let mut all: Vec<_> = self
            .activities
            .iter()
            .map(|(key, own)| (own.owner, Reverse(worth(own)), *key))
            .collect();
        all.sort_unstable();

        let by_owner = all.chunk_by(|(one, ..), (next, ..)| one == next);
        let ranked: BTreeSet<_> = by_owner
            .flat_map(|own| own.iter().enumerate())
            .map(|(rank, (_, Reverse(worth), key))| (Reverse(rank), *worth, *key))
            .collect();
        ranked.into_iter().map(|(.., key)| key).collect()
    }
}
