//! Keeps a site's peer baselines and models up to date as its event time advances.
//!
//! An entity is *settled* two hours after it appeared. A new site *inherits* the trained models and
//! profiles of a bundle's snapshot.

use super::Site;
use crate::features::Kind;
use crate::level::bound;
use crate::models::Models;
use crate::peers::{PeerBaselines, cluster_accounts};
use crate::profile::{Block, Profile};
use crate::row::Column;
use crate::snapshot::{BundledModels, MAX_BUNDLED_ENTITIES, Snapshot};
use crate::time::{BLOCK, DAY, HOUR, Step, is_working_day};
use domain::EntityId;
use std::sync::Arc;

/// The most entities of one kind in a [`Sample`].
const MAX_SAMPLE: usize = 1_024;

/// The most blocks of one kind of entity that the models train on.
const MAX_ROWS: usize = 6_000;

/// An entity that has been idle for longer is no longer a peer.
const ACTIVE: Step = 7 * DAY;

/// The share of the hosts that may use a rare destination, and the least such number.
const RARE_SHARE: f32 = 0.03;
const MIN_FEW_HOSTS: u8 = 2;

/// The entities that peer baselines and models are estimated from.
struct Sample {
    positions: Vec<usize>,
    /// The number of active hosts, whether sampled or not.
    hosts: usize,
}

impl Site {
    /// Returns the active entities. A kind with more than `MAX_SAMPLE` is thinned out by ID, so
    /// that the choice is reproducible.
    fn sample(&self, now: Step) -> Sample {
        let mut active = Kind::ALL.map(|_| Vec::new());
        for (position, (id, profile)) in self.profiles.iter().enumerate() {
            // Requiring a settled profile leaves out most of the short-lived addresses of a flood.
            if profile.is_settled() && now - profile.now() <= ACTIVE {
                active[profile.kind as usize].push((id, position));
            }
        }

        let hosts = active[Kind::Host as usize].len();
        let mut positions = Vec::new();
        for entities in active {
            let one_in = entities.len().div_ceil(MAX_SAMPLE) as u64;
            for (id, position) in entities {
                if id.0 % one_in == 0 {
                    positions.push(position);
                }
            }
        }
        Sample { positions, hosts }
    }

    fn members(&self, sample: &Sample) -> impl Iterator<Item = (EntityId, &Profile)> {
        sample.positions.iter().map(|position| self.profiles.at(*position))
    }

    /// Updates the limit for rare destinations, the peer baselines and, when due, the models. Runs
    /// once per ten minutes of event time.
    pub(super) fn maintain(&mut self, now: Step, seed: u64) {
        let sample = self.sample(now);
        // The sample omits unsettled hosts, which at first are all of them. Until there are models,
        // every host with a profile counts.
        let hosts = if self.models.is_some() { sample.hosts } else { self.profiles.hosts };
        // A destination's count of hosts saturates at 255, and must be able to exceed the limit.
        self.few_hosts = ((hosts as f32 * RARE_SHARE).round() as u8).clamp(MIN_FEW_HOSTS, 254);

        if self.is_training_due(&sample, now) {
            self.inherited = None;
            self.train(&sample, now, seed);
        } else {
            self.measure_peers(&sample);
        }
    }

    /// Models are trained daily, and hourly while established entities of some kind have none.
    fn is_training_due(&self, sample: &Sample, now: Step) -> bool {
        let age = self.trained_at.map_or(DAY, |trained| now - trained);
        let is_untrained =
            |kind| self.models.as_ref().is_none_or(|bundled| !bundled.models.covers(kind));
        let mut established = self.members(sample).filter(|(_, profile)| profile.is_established);
        age >= HOUR && established.any(|(_, profile)| age >= DAY || is_untrained(profile.kind))
    }

    /// Recomputes the peer baselines. Inherited ones are a lower bound until they are discarded.
    fn measure_peers(&mut self, sample: &Sample) {
        self.peers = PeerBaselines::measure(self.members(sample).map(|(_, profile)| profile));
        if let Some(inherited) = &self.inherited {
            self.peers.raise(&inherited.peers);
        }
    }

    /// Clusters the accounts into peer groups, and fits the models against the new baselines.
    fn train(&mut self, sample: &Sample, now: Step, seed: u64) {
        for (id, group) in cluster_accounts(self.profiles.iter(), seed) {
            if let Some(profile) = self.profiles.get_mut(id) {
                profile.group = group;
            }
        }
        self.measure_peers(sample);

        let rows = Kind::ALL.into_iter().map(|kind| (kind, self.rows(sample, kind, now)));
        self.models = BundledModels::new(Arc::new(Models::fit(rows, seed)), seed);
        self.trained_at = Some(now);
    }

    /// Returns the excesses of the latest clean blocks, each against a baseline without it, so that
    /// they score as new blocks would. Weekends are left out, because their quiet would make
    /// working days look rare.
    fn rows(&self, sample: &Sample, kind: Kind, now: Step) -> Vec<Vec<f32>> {
        let mut blocks = Vec::new();
        for (id, profile) in self.members(sample) {
            if profile.kind != kind || !profile.is_established {
                continue;
            }
            for block in profile.blocks() {
                if !block.is_tainted && block.number < now / BLOCK && is_working_day(block.number) {
                    blocks.push((id, profile, block));
                }
            }
        }

        blocks.sort_by_key(|&(id, _, block)| (std::cmp::Reverse(block.number), id));
        blocks.truncate(MAX_ROWS);
        blocks.into_iter().map(|(_, profile, block)| self.excesses(profile, block)).collect()
    }

    /// Returns how far a block's peaks exceed the entity's other blocks and its peers.
    fn excesses(&self, profile: &Profile, block: &Block) -> Vec<f32> {
        let baseline = profile.baseline_apart_from(block.number);
        let own = baseline.as_flattened();
        let peers = self.peers.of(profile).as_flattened();
        let peaks = block.peaks.as_flattened();

        let kind = profile.kind;
        (0..kind.width())
            .map(|index| Column::new(kind, index, bound(peaks[index]), own[index], peers[index]))
            .map(|column| column.excess())
            .collect()
    }

    /// Trains once more, and returns the models with the baselines of the most active entities.
    pub(crate) fn snapshot(&mut self, seed: u64) -> Option<Snapshot> {
        let now = self.clock.now?;
        self.train(&self.sample(now), now, seed);

        let mut profiles: Vec<_> =
            self.profiles.iter().filter(|(_, profile)| profile.is_established).collect();
        profiles.sort_by_key(|(id, profile)| (std::cmp::Reverse(profile.blocks().len()), *id));
        profiles.truncate(MAX_BUNDLED_ENTITIES);
        if profiles.is_empty() {
            return None;
        }

        Some(Snapshot {
            models: Arc::clone(&self.models.as_ref()?.models),
            peers: self.peers.clone(),
            profiles: profiles.into_iter().map(|(id, profile)| (id, profile.clone())).collect(),
            popularity: self.popularity.pages().map(|(number, page)| (number, *page)).collect(),
        })
    }

    /// Starts from a bundle's models and baselines, unless the site has its own. That is judged by
    /// its profiles, because a restart restores only those, and the models are then trained on
    /// them.
    pub(crate) fn inherit(&mut self, snapshot: &Arc<Snapshot>, now: Step, seed: u64) {
        if self.inherited.is_none()
            && self.profiles.iter().any(|(_, profile)| profile.is_established)
        {
            return;
        }

        for (id, profile) in &snapshot.profiles {
            if self.profiles.get_mut(*id).is_some_and(|known| known.is_established) {
                continue;
            }

            let mut profile = profile.clone();
            profile.rebase(now);
            // Inherited entities are inserted as confirmed to exist, so only idleness evicts them.
            if profile.is_valid()
                && let Some(position) = self.profiles.insert(*id, now, true, || profile)
            {
                // This marks the profile for the next checkpoint.
                self.profiles.update(position);
            }
        }
        for (number, page) in &snapshot.popularity {
            self.popularity.merge(*number, page);
        }

        self.models = BundledModels::new(Arc::clone(&snapshot.models), seed);
        self.inherited = Some(Arc::clone(snapshot));
        self.trained_at = Some(now);
        self.measure_peers(&self.sample(now));
    }
}
