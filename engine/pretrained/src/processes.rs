//! Finds hands-on attacks on Windows by their commands.
//!
//! A logistic regression scores each process start. One start says little, because administrators
//! run the same commands, so the scores are summed over the start's [activity](domain::activity):
//! its process tree or remote logon. This module calls both a *tree*.

mod model;
mod terms;
mod tokens;
mod training;
mod tree;

pub use model::{ProcessModel, ScoredStart};
pub use training::{LabelledStart, train};
pub(crate) use tree::TreeInputs;

use crate::alert::{Judgment, Outcome};
use crate::threshold::Thresholds;
use detection::processor::PlacedStart;
use detection::summary::summarize;
use domain::{DetectorKind, Event, EventBatch, FindingClass, MemoryBudget, Severity, SiteId};
use features::state::{self, StateEntry, StateKind, append_changed, decode_entry};
use features::table::{Hour, StateTable, Table as _};
use std::f32::consts::LOG10_E;
use tree::Tree;

/// The trees with a positive score, which take about 500 bytes each.
const MAX_TREES: usize = 32_768;

/// The trees that the scorer of a rollout remembers.
const MAX_SHADOW_TREES: usize = 1_024;

/// Follows the trees of all sites of a node.
pub struct ProcessTrees {
    /// By the ID of the activity.
    trees: StateTable<Tree>,
    thresholds: Thresholds,
}

impl ProcessTrees {
    /// `budget` is the accepted number of false incidents per 100 hosts and day.
    pub fn new(budget: f64, memory: MemoryBudget) -> Self {
        Self {
            trees: StateTable::new(memory.scale(MAX_TREES)),
            thresholds: Thresholds::new(DetectorKind::ProcessTrees, budget, memory),
        }
    }

    fn set_site(&mut self, site: SiteId) {
        self.trees.set_site(site);
        self.thresholds.set_site(site);
    }

    /// Adds a start of `batch` to its tree. `scored` is the result of [`ProcessModel::score`],
    /// and `bundle` the ID of the bundle with the `model`.
    pub fn add(
        &mut self,
        batch: &EventBatch,
        start: &PlacedStart,
        scored: Option<&ScoredStart>,
        model: &ProcessModel,
        bundle: u64,
    ) -> Option<Outcome> {
        self.set_site(batch.site);
        let event = &batch.events[start.index as usize];
        let host = event.actor().id().0;
        self.thresholds.count_host(host, event.time);
        self.trees.set_hour(Hour::of(event.time));

        let id = start.trace.activity.0;
        if let Some(merged) = start.merged.and_then(|from| self.trees.get(from.0)) {
            let merged = std::mem::take(merged);
            self.trees.touch_by(id, host).merge(merged);
        }

        let scored = scored?;
        let tree = self.trees.touch_by(id, host);
        let mut inputs = tree.add(scored);
        let score = tree.score();
        let threshold = tree.threshold();
        let is_first = tree.reported_threshold.is_none();
        if score < threshold || (is_first && !tree.is_novel(scored, model)) {
            return None;
        }

        // Forged events must not raise the threshold.
        if !event.is_untrusted() {
            let rise = self.thresholds.record(host, event.time, score - threshold);
            inputs.threshold = tree.reported_threshold.unwrap_or(threshold + rise);
        }
        if score < inputs.threshold {
            return Some(Outcome::signal(event, FindingClass::Execution));
        }
        tree.reported_threshold = Some(inputs.threshold);

        let judgment = Judgment {
            detector: DetectorKind::ProcessTrees,
            class: FindingClass::Execution,
            severity: Severity::Medium,
            score,
            tail: score * LOG10_E,
            summary: if is_first { introduce(event, scored, tree) } else { summarize(event) },
            contributions: tree.contributions(),
            replay: inputs.to_replay(),
            bundle,
        };
        let mut alert = judgment.into_alert(batch, start.index);
        alert.is_notable = tree.report(scored.command);
        alert.trace = Some(start.trace.clone());
        Some(Outcome::Alert(Box::new(alert)))
    }

    /// Returns the state that has changed since the last call. The first call returns nothing.
    pub fn take_changed(&mut self) -> Vec<StateEntry> {
        let mut entries = Vec::new();
        append_changed(&mut self.trees, &mut entries);
        self.thresholds.append_changed(&mut entries);
        entries
    }

    /// Restores an entry from a checkpoint, unless it belongs to another model.
    pub fn restore(&mut self, entry: &StateEntry) -> Result<(), state::Error> {
        self.set_site(entry.site);
        if entry.kind()? == StateKind::ProcessTree {
            let saved = decode_entry(entry)?;
            self.trees.touch(entry.key).merge(saved);
        }
        self.thresholds.restore(entry)
    }

    /// Returns the number of entries in use that full tables have dropped since the last call.
    pub fn take_evictions(&mut self) -> u64 {
        self.trees.take_losses().evicted + self.thresholds.take_evictions()
    }

    /// Drops the remembered commands that are to be erased.
    pub fn forget(&mut self, is_erased: impl Fn(&str) -> bool) {
        for leader in self.trees.values_mut().flat_map(|tree| &mut tree.leaders) {
            if is_erased(&leader.description) {
                leader.description.clear();
            }
        }
    }
}

/// Sums the scores of a model that is on trial.
pub(crate) struct ShadowTrees(StateTable<Tree>);

impl Default for ShadowTrees {
    fn default() -> Self {
        Self(StateTable::new(MAX_SHADOW_TREES))
    }
}

impl ShadowTrees {
    /// Adds a start of `batch` to its tree, and returns whether the `model` would report it.
    pub fn add(&mut self, batch: &EventBatch, start: &PlacedStart, model: &ProcessModel) -> bool {
        let process = batch.events[start.index as usize].process();
        let Some(scored) = process.and_then(|process| model.score(&process)) else { return false };

        self.0.set_site(batch.site);
        model.reports(&self.0.touch(start.trace.activity.0).add(&scored))
    }
}

/// Summarizes the first alert on a tree, together with the earlier commands that led to it.
fn introduce(event: &Event, start: &ScoredStart, tree: &Tree) -> String {
    let descriptions = tree.leaders.iter().map(|leader| leader.description.as_str());
    let earlier: Vec<&str> =
        descriptions.filter(|text| !text.is_empty() && *text != start.description).collect();
    if earlier.is_empty() {
        return summarize(event);
    }
    format!("{}; after {}", summarize(event), earlier.join("; "))
}
