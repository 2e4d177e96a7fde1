//! The lifecycle of a model bundle: registered, shadow, ready on nodes, canary, active, and
//! rollback.
//!
//! Each transition takes the log `index` of its command, and `evidence`: a short text that tells
//! operators why the step was taken.

use super::command::Hash;
use super::limits::{MAX_BUNDLES, MAX_EVIDENCE_BYTES, MAX_ROLLBACK_DEPTH};
use super::nodes::Nodes;
use super::reply::{
    ApplyResult, CommandReply, ObjectKind, Rejection, check_capacity, check_size, unknown,
};
use super::workloads::check_epoch;
use domain::Text;
use domain::mutants::{Mutant, is_live};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use strum::IntoStaticStr;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum BundleStage {
    /// Registered but not in use.
    Registered,
    /// Nodes score events with it, but the results have no effect.
    Shadow,
    /// In use in this region only.
    Canary(Text),
    /// In use in all regions.
    Active,
    /// Previously active, then superseded.
    Former,
    #[strum(serialize = "rolled back")]
    RolledBack,
}

impl BundleStage {
    /// Returns the stage's name in messages and in JSON.
    pub const fn name(&self) -> &'static str {
        self.into_str()
    }
}

/// A bundle's entry into a stage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StageChange {
    /// The log index of the command.
    pub index: u64,
    pub stage: BundleStage,
    /// The grounds for the change: a JSON object with measurements, or a reason in words.
    pub evidence: Text,
}

/// The rollout record of a model bundle.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BundleRecord {
    pub hash: Hash,
    pub stage: BundleStage,
    /// The nodes that have loaded the bundle, with their self-test results.
    pub ready: BTreeMap<u64, Text>,
    /// The stage history. Only the latest visit to each stage is retained, which bounds the list.
    pub steps: Vec<StageChange>,
}

impl BundleRecord {
    /// Returns the log index of the last stage change, before which no measurement applies.
    pub fn since(&self) -> u64 {
        self.steps.last().map_or(0, |step| step.index)
    }

    fn wrong_stage(&self, version: u64) -> Rejection {
        Rejection::WrongStage { version, stage: self.stage.clone() }
    }

    /// Changes the stage, and replaces the record of any earlier visit to it.
    fn enter_stage(&mut self, index: u64, stage: BundleStage, evidence: &Text) {
        let kind = std::mem::discriminant(&stage);
        self.steps.retain(|step| std::mem::discriminant(&step.stage) != kind);
        self.steps.push(StageChange { index, stage: stage.clone(), evidence: evidence.clone() });
        self.stage = stage;
    }
}

/// All bundles, by version.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bundles {
    all: BTreeMap<u64, BundleRecord>,
    /// The most recently assigned version.
    newest: u64,
    active: Option<u64>,
    /// Previously active versions, most recent last.
    former: Vec<u64>,
    /// The epoch of the last activation or rollback.
    epoch: u64,
}

impl Bundles {
    pub const fn all(&self) -> &BTreeMap<u64, BundleRecord> {
        &self.all
    }

    /// Returns the version that is active in all regions.
    pub const fn active(&self) -> Option<u64> {
        self.active
    }

    /// Returns the version that a rollback of the active bundle would restore.
    pub fn previous(&self) -> Option<u64> {
        self.former.last().copied()
    }

    /// Returns whether successive rollbacks would restore this version.
    pub fn is_rollback_target(&self, version: u64) -> bool {
        self.former.contains(&version)
    }

    /// Returns the epoch of the last activation or rollback, or 0 if there was none.
    pub const fn epoch(&self) -> u64 {
        self.epoch
    }

    /// Returns the region's canary version, or else the active one.
    pub fn used_in(&self, region: &str) -> Option<u64> {
        self.canary_in(region).or(self.active)
    }

    fn canary_in(&self, region: &str) -> Option<u64> {
        self.all.iter().find_map(|(version, bundle)| match &bundle.stage {
            BundleStage::Canary(canary_region) if canary_region == region => Some(*version),
            _ => None,
        })
    }

    fn get(&mut self, version: u64) -> Result<&mut BundleRecord, Rejection> {
        self.all.get_mut(&version).ok_or_else(|| unknown(ObjectKind::Bundle, version))
    }

    /// Assigns the next version to new content. Known content keeps its version.
    pub(super) fn register(&mut self, index: u64, hash: Hash, evidence: &Text) -> ApplyResult {
        check_evidence(evidence)?;
        if let Some((version, _)) = self.all.iter().find(|(_, bundle)| bundle.hash == hash) {
            return Ok(CommandReply::Version(*version));
        }
        check_capacity(ObjectKind::Bundle, self.all.len(), MAX_BUNDLES)?;

        self.newest = self.newest.saturating_add(1);
        let mut bundle = BundleRecord {
            hash,
            stage: BundleStage::Registered,
            ready: BTreeMap::new(),
            steps: Vec::new(),
        };
        bundle.enter_stage(index, BundleStage::Registered, evidence);
        self.all.insert(self.newest, bundle);
        Ok(CommandReply::Version(self.newest))
    }

    pub(super) fn shadow(&mut self, index: u64, version: u64, evidence: &Text) -> ApplyResult {
        check_evidence(evidence)?;
        let bundle = self.get(version)?;
        match bundle.stage {
            BundleStage::Shadow => Ok(CommandReply::Unchanged),
            BundleStage::Registered | BundleStage::RolledBack => {
                bundle.enter_stage(index, BundleStage::Shadow, evidence);
                Ok(CommandReply::Done)
            }
            _ => Err(bundle.wrong_stage(version)),
        }
    }

    /// Records that a node has loaded and tested a bundle, which nodes do from the shadow stage on.
    pub(super) fn mark_ready(
        &mut self,
        version: u64,
        node: u64,
        evidence: &Text,
        nodes: &Nodes,
    ) -> ApplyResult {
        check_evidence(evidence)?;
        nodes.get(node)?;
        let bundle = self.get(version)?;
        if matches!(bundle.stage, BundleStage::Registered | BundleStage::RolledBack) {
            return Err(bundle.wrong_stage(version));
        }

        let before = bundle.ready.insert(node, evidence.clone());
        Ok(CommandReply::done_if(before.as_ref() != Some(evidence)))
    }

    /// Puts a shadow bundle into use in a region that has loaded it. Only one canary may exist.
    pub(super) fn canary(
        &mut self,
        index: u64,
        version: u64,
        region: &Text,
        evidence: &Text,
        nodes: &Nodes,
    ) -> ApplyResult {
        check_evidence(evidence)?;
        nodes.check_region(region)?;

        let other_canary = self
            .all
            .iter()
            .filter(|(_, bundle)| matches!(bundle.stage, BundleStage::Canary(_)))
            .map(|(other, _)| *other)
            .find(|other| *other != version);
        let bundle = self.get(version)?;
        match &bundle.stage {
            BundleStage::Canary(current) if current == region => {
                return Ok(CommandReply::Unchanged);
            }
            BundleStage::Shadow => {}
            _ => return Err(bundle.wrong_stage(version)),
        }
        if let Some(other) = other_canary {
            return Err(Rejection::CanaryBusy(other));
        }

        let in_region =
            |node: &u64| nodes.members().get(node).is_some_and(|member| member.region == *region);
        if !bundle.ready.keys().any(in_region) {
            return Err(Rejection::NotReady { version, region: region.clone() });
        }

        bundle.enter_stage(index, BundleStage::Canary(region.clone()), evidence);
        Ok(CommandReply::Done)
    }

    /// Activates a canary bundle if the last activation or rollback had the epoch `expected`.
    /// `epoch` is the control log's counter, from which the new epoch is drawn.
    pub(super) fn activate(
        &mut self,
        index: u64,
        version: u64,
        expected: u64,
        evidence: &Text,
        epoch: &mut u64,
    ) -> ApplyResult {
        check_evidence(evidence)?;
        check_epoch(expected, self.epoch)?;
        let bundle = self.get(version)?;
        if !matches!(bundle.stage, BundleStage::Canary(_)) {
            return Err(bundle.wrong_stage(version));
        }

        bundle.enter_stage(index, BundleStage::Active, evidence);
        // This text is replicated state, so every release must write the same words.
        let evidence = Text::from(format!("bundle {version} took its place"));
        if let Some(previous) = self.active.replace(version) {
            self.get(previous)?.enter_stage(index, BundleStage::Former, &evidence);
            self.former.push(previous);
            if self.former.len() > MAX_ROLLBACK_DEPTH {
                self.former.remove(0);
            }
        }
        Ok(self.next_epoch(epoch))
    }

    /// Withdraws a bundle. If it is active, the previous one returns under a new epoch.
    pub(super) fn rollback(
        &mut self,
        index: u64,
        version: u64,
        expected: u64,
        evidence: &Text,
        epoch: &mut u64,
    ) -> ApplyResult {
        check_evidence(evidence)?;
        check_epoch(expected, self.epoch)?;

        let bundle = self.get(version)?;
        match bundle.stage {
            BundleStage::RolledBack => Ok(CommandReply::Unchanged),
            BundleStage::Shadow | BundleStage::Canary(_) => {
                bundle.enter_stage(index, BundleStage::RolledBack, evidence);
                Ok(CommandReply::Done)
            }
            BundleStage::Active => {
                // Replicated state, like the text in `activate`.
                let reason = Text::from(format!("bundle {version} was taken back"));
                // Without a previous bundle, nodes fall back to their locally trained models.
                self.active = self.former.pop();
                if let Some(previous) = self.active {
                    self.get(previous)?.enter_stage(index, BundleStage::Active, &reason);
                }
                self.get(version)?.enter_stage(index, BundleStage::RolledBack, evidence);
                Ok(self.next_epoch(epoch))
            }
            BundleStage::Registered | BundleStage::Former => Err(bundle.wrong_stage(version)),
        }
    }

    /// Returns whether a bundle is neither in use nor a rollback target.
    pub fn is_retirable(&self, version: u64) -> bool {
        let is_used = |bundle: &BundleRecord| {
            matches!(
                bundle.stage,
                BundleStage::Shadow | BundleStage::Canary(_) | BundleStage::Active
            )
        };
        !self.former.contains(&version) && !self.all.get(&version).is_some_and(is_used)
    }

    /// Forgets a bundle, which makes room for a new one.
    pub(super) fn retire(&mut self, version: u64) -> ApplyResult {
        let is_retirable = self.is_retirable(version);
        let bundle = self.get(version)?;
        if !is_retirable {
            return Err(bundle.wrong_stage(version));
        }
        self.all.remove(&version);
        Ok(CommandReply::Done)
    }

    pub(super) fn node_left(&mut self, node: u64) {
        for bundle in self.all.values_mut() {
            bundle.ready.remove(&node);
        }
    }

    fn next_epoch(&mut self, epoch: &mut u64) -> CommandReply {
        if !is_live(Mutant::ActivationKeepsEpoch) {
            *epoch = epoch.saturating_add(1);
        }
        self.epoch = *epoch;
        CommandReply::Epoch(*epoch)
    }
}

fn check_evidence(evidence: &Text) -> Result<(), Rejection> {
    check_size(ObjectKind::Evidence, evidence.len(), MAX_EVIDENCE_BYTES)
}
