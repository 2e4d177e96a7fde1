//! The state machine of entity-window detection, for all sites of a node.
//!
//! A *snapshot* is the part of a bundle with trained models and profiles. A *weak signal* is a
//! score just below the alert threshold.

use crate::Error;
use crate::explain;
use crate::models::{IncidentBudget, Score};
use crate::profile::Profile;
use crate::row::{Column, Row, length};
use crate::site::{Pass, Site, Window};
use crate::snapshot::{BundledModels, Snapshot};
use crate::time::step;
use detection::processor::ModelAlert;
use domain::filing::WeakSignal;
use domain::verdict::Absence;
use domain::{
    Body, Classification, EntityId, EventBatch, EventClass, FindingClass, Label, MemoryBudget,
    Severity, SiteId, Timestamp, codec,
};
use features::state::{StateEntry, StateKind};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

/// The format of checkpoint entries.
const STATE_FORMAT: u8 = 1;

/// The growth in a row's length after which an entity alerts again within the same hour.
const REALERT_LENGTH: f32 = 1.0;

/// The distance below the alert threshold at which weak signals begin. The scale is log10 of
/// rarity, so they are about three times as frequent as the budget's false incidents.
const SIGNAL_MARGIN: f32 = 0.5;

/// A window that the voters must score.
#[derive(Clone, Debug)]
pub struct Candidate {
    /// The index in its batch of the event that raised the window.
    pub event: u32,
    pub models: Arc<BundledModels>,
    window: Window,
}

impl Candidate {
    pub const fn row(&self) -> &Row {
        &self.window.row
    }
}

/// The judgment of another model on the server that an event's host has connected to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Destination {
    Ordinary,
    Suspicious,
}

impl Destination {
    /// Returns the attack that an excess in `column` suggests. Any new program calls its servers
    /// regularly, so that alone is only a change.
    fn class_of(self, column: &Column) -> FindingClass {
        match (column.feature.class, self) {
            (FindingClass::CommandAndControl, Self::Ordinary) => FindingClass::Anomaly,
            (class, _) => class,
        }
    }
}

/// The blocks whose alerts analysts labelled as false positives. They join the baseline, so a new
/// harmless job stops alerting.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReleasedWindows(BTreeMap<EntityId, Vec<i32>>);

impl ReleasedWindows {
    pub fn from_labels<'a>(labels: impl IntoIterator<Item = &'a Label>) -> Self {
        let mut blocks: BTreeMap<EntityId, Vec<i32>> = BTreeMap::new();
        for label in labels {
            if label.classification != Classification::FalsePositive {
                continue;
            }
            for example in &label.examples {
                // `Monitor::decide` stores the block after the entity.
                if example.class == EventClass::Window
                    && let [entity, block] = example.replay.categories[..]
                {
                    blocks.entry(EntityId(entity)).or_default().push(block as i32);
                }
            }
        }
        Self(blocks)
    }
}

/// Counts since the monitor started.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MonitorStatus {
    /// The hosts and accounts with windows.
    pub entities: usize,
    pub hosts: usize,
    /// The sites that have models. The others have not yet seen a working day.
    pub trained_sites: usize,
    pub scored: u64,
    pub alerts: u64,
    /// Windows on which fewer than two voters voted, although none was turned off.
    pub undecided: u64,
    /// Events that were too old or too far ahead to count. A site's are added once it has models,
    /// because until then no result depends on them.
    pub skipped: u64,
    /// Entities that were evicted, and events whose entity found no room.
    pub dropped: u64,
}

#[derive(Debug, Default)]
pub struct Monitor {
    budget: IncidentBudget,
    seed: u64,
    /// Limits the profiles of each site.
    pub memory: MemoryBudget,
    sites: BTreeMap<SiteId, Site>,
    released: Arc<ReleasedWindows>,
    /// The active bundle's snapshot, and the sites that have been offered it.
    snapshot: Option<(Arc<Snapshot>, Vec<SiteId>)>,
    counts: MonitorStatus,
}

impl Monitor {
    pub fn new(budget: IncidentBudget, seed: u64) -> Self {
        Self { budget, seed, ..Self::default() }
    }

    /// Sets the models and baselines that sites without their own start from.
    pub fn set_snapshot(&mut self, snapshot: Option<Snapshot>) {
        self.snapshot = snapshot.map(|snapshot| (Arc::new(snapshot), Vec::new()));
    }

    /// Replaces the released blocks, and recomputes the baselines of their entities.
    pub fn set_released(&mut self, released: Arc<ReleasedWindows>) {
        if Arc::ptr_eq(&self.released, &released) {
            return;
        }

        for site in self.sites.values_mut() {
            for (id, blocks) in &released.0 {
                if let Some(profile) = site.profiles.get_mut(*id) {
                    profile.refresh(blocks);
                }
            }
        }
        self.released = released;
    }

    /// Adds the events at `rows` to the windows. `wall` is the time by the node's clock.
    ///
    /// Returns the windows that now stand out. The caller has the three voters score each of them,
    /// and passes the scores to [`Self::decide`].
    pub fn observe(
        &mut self,
        batch: &EventBatch,
        rows: Range<u32>,
        wall: Timestamp,
    ) -> Vec<Candidate> {
        let site = self.sites.entry(batch.site).or_default();
        site.profiles.memory = self.memory;

        let mut candidates = Vec::new();
        for index in rows {
            let event = &batch.events[index as usize];
            if !matches!(event.body, Body::Flow(_) | Body::Dns(_) | Body::Authentication(_)) {
                continue;
            }

            // This waits for the site's first event, because the inherited baselines must be moved
            // to its event time.
            if let Some((snapshot, offered)) = &mut self.snapshot
                && !offered.contains(&batch.site)
            {
                offered.push(batch.site);
                site.inherit(snapshot, step(event.time), self.seed);
            }

            let mut pass = Pass {
                event,
                wall: step(wall),
                released: &self.released.0,
                windows: Vec::new(),
                is_skipped: false,
            };
            site.observe(&mut pass, self.seed);
            site.skipped += u64::from(pass.is_skipped);

            let Some(models) = &site.models else { continue };
            for window in pass.windows {
                candidates.push(Candidate { event: index, models: Arc::clone(models), window });
            }
        }
        candidates
    }

    /// Returns an alert if two of the `scores` flag the candidate, which came from `batch`.
    /// `destination` is the judgment on the server of the candidate's event.
    pub fn decide(
        &mut self,
        batch: &EventBatch,
        candidate: &Candidate,
        scores: [Score; 3],
        destination: Destination,
    ) -> Option<ModelAlert> {
        let Window { row, column, block, suspect, is_unknown } = &candidate.window;
        let decision = candidate.models.models.decide(row.kind, scores, self.budget);

        self.counts.scored += 1;
        let is_lost = decision.tail.is_none() && !scores.contains(&Err(Absence::Disabled));
        self.counts.undecided += u64::from(is_lost);
        if !decision.is_flagged {
            return None;
        }

        self.counts.alerts += 1;
        let site = self.sites.get_mut(&batch.site);
        if let Some(profile) = site.and_then(|site| site.profiles.get_mut(row.entity)) {
            // Keep the attack out of the baseline, and alert again only if it grows.
            profile.taint();
            profile.min_length = profile.min_length.max(length(&row.excesses()) + REALERT_LENGTH);
        }

        let bundle = candidate.models.bundle.id();
        let mut example = explain::example(row, *column, &decision, batch, candidate.event, bundle);
        // If the alert is labelled a false positive, `ReleasedWindows` reads the block back.
        example.replay.categories.push(*block as u64);
        if *is_unknown && destination == Destination::Ordinary {
            example.verdict.severity = Severity::Low;
        }
        Some(ModelAlert::new(suspect.clone(), destination.class_of(&row.columns[*column]), example))
    }

    /// Returns a signal if the `scores` fall short of the threshold by less than `SIGNAL_MARGIN`.
    /// Its strength runs from 1 at the margin to 10 just below the threshold.
    pub fn weak_signal(
        &self,
        batch: &EventBatch,
        candidate: &Candidate,
        scores: [Score; 3],
        destination: Destination,
    ) -> Option<WeakSignal> {
        let Window { row, column, suspect, .. } = &candidate.window;
        let tail = candidate.models.models.decide(row.kind, scores, self.budget).tail?;
        let closeness = 1.0 - (self.budget.threshold(row.kind) - tail) / SIGNAL_MARGIN;

        (closeness > 0.0 && closeness < 1.0).then(|| WeakSignal {
            strength: (closeness * 10.0).ceil() as u8,
            time: batch.events[candidate.event as usize].time,
            entity: suspect.clone(),
            class: destination.class_of(&row.columns[*column]),
        })
    }

    /// Like [`Self::observe`], but also scores the candidates, without actors and without the
    /// traits of their destinations.
    pub fn process(&mut self, batch: &EventBatch, wall: Timestamp) -> Vec<ModelAlert> {
        let candidates = self.observe(batch, 0..batch.events.len() as u32, wall);
        candidates
            .iter()
            .filter_map(|candidate| {
                let scores = candidate.models.models.scores(candidate.row());
                self.decide(batch, candidate, scores, Destination::Ordinary)
            })
            .collect()
    }

    /// Returns a site's models and baselines, or `None` if it has not seen a working day.
    pub fn snapshot(&mut self, site: SiteId) -> Option<Snapshot> {
        self.sites.get_mut(&site)?.snapshot(self.seed)
    }

    /// Returns the state that changed since the last call. Models are not part of it: a site
    /// retrains them from the baselines at its first event.
    pub fn take_changed(&mut self) -> Vec<StateEntry> {
        let mut entries = Vec::new();
        for (&site, state) in &mut self.sites {
            let mut add = |kind: StateKind, key: u64, bytes: Result<Vec<u8>, codec::Error>| {
                // Encoding fails only above the codec's size limit, and entries are far below it.
                let bytes = bytes.unwrap_or_default();
                entries.push(StateEntry { site, kind: kind as u8, key, owner: key, bytes });
            };

            for (id, profile) in state.profiles.take_changed() {
                add(StateKind::WindowProfile, id.0, codec::encode(STATE_FORMAT, profile));
            }
            for (number, page) in state.popularity.take_changed() {
                add(StateKind::Popularity, number.into(), codec::encode(STATE_FORMAT, page));
            }
        }
        entries
    }

    /// Restores an entry from a checkpoint. An invalid entry changes nothing.
    pub fn restore(&mut self, entry: &StateEntry) -> Result<(), Error> {
        let site = self.sites.entry(entry.site).or_default();
        site.profiles.memory = self.memory;

        if entry.kind == StateKind::Popularity as u8 {
            let page = codec::decode(STATE_FORMAT, &entry.bytes)?;
            if !site.popularity.restore(entry.key, page) {
                return Err(Error::Invalid("state"));
            }
            return Ok(());
        }

        let profile: Profile = codec::decode(STATE_FORMAT, &entry.bytes)?;
        if !profile.is_valid() {
            return Err(Error::Invalid("state"));
        }
        // Checkpoints do not say whether an entity was confirmed to exist, which protects it from
        // eviction. An established one counts as confirmed.
        site.profiles
            .insert(EntityId(entry.key), profile.now(), profile.is_established, || profile);
        Ok(())
    }

    /// Resets the profiles whose entity IDs are selected.
    pub fn forget(&mut self, is_selected: &dyn Fn(u64) -> bool) {
        for site in self.sites.values_mut() {
            site.profiles.reset(is_selected);
        }
    }

    pub fn status(&self) -> MonitorStatus {
        let sites = self.sites.values();
        let trained = sites.clone().filter(|site| site.models.is_some());
        MonitorStatus {
            entities: sites.clone().map(|site| site.profiles.len()).sum(),
            hosts: sites.clone().map(|site| site.profiles.hosts).sum(),
            trained_sites: trained.clone().count(),
            skipped: trained.map(|site| site.skipped).sum(),
            dropped: sites.map(|site| site.profiles.dropped).sum(),
            ..self.counts
        }
    }
}
