//! The leader's state machine for staged rollout and automatic rollback of model bundles.
//!
//! Nodes score the same rows with a candidate bundle and with the baseline that it would replace,
//! and report their totals. A clear regression in any region rolls the candidate back. An operator
//! can enable automatic promotion with a flag ([`auto_flag`]); otherwise each promotion needs a
//! command.

mod evidence;
pub mod limits;

pub use evidence::{
    LiveCounts, PairedCounts, RegionTotals, RolloutConfig, TrialReport, find_regression,
};

use crate::control_log::{BundleRecord, BundleStage, Command, ControlLog};
use crate::model_switch::ModelScope;
use domain::Text;
use limits::{CANARY_ROWS, CANARY_TIME, SHADOW_ROWS, SHADOW_TIME, WATCH_TIME};
use std::collections::BTreeMap;
use std::time::Duration;

/// The latest reports of each node.
pub type TrialReports = BTreeMap<u64, Vec<TrialReport>>;

/// The name prefix of automatic promotion flags.
const AUTO_FLAG_PREFIX: &str = "bundle.auto.";

/// The prefix of the evidence of an automatic step.
const AUTO_EVIDENCE_PREFIX: &str = "{\"auto\":true";

pub fn auto_flag(version: u64) -> Text {
    Text::from(format!("{AUTO_FLAG_PREFIX}{version}"))
}

pub fn is_auto_flag(name: &str) -> bool {
    name.starts_with(AUTO_FLAG_PREFIX)
}

/// The name prefix of the flags that control online learning and record its status.
pub const LEARNING_FLAG_PREFIX: &str = "learning.";

/// The rollout state machine. A new leader's is empty, which restarts the observation periods.
#[derive(Clone, Debug)]
pub struct RolloutController {
    config: RolloutConfig,
    /// The time at which each stage was first observed, by version and log index.
    first_seen: BTreeMap<(u64, u64), Duration>,
}

impl RolloutController {
    pub const fn new(config: RolloutConfig) -> Self {
        Self { config, first_seen: BTreeMap::new() }
    }

    /// Returns the commands to propose. `now` must be monotonic.
    pub fn step(
        &mut self,
        now: Duration,
        log: &ControlLog,
        reports: &TrialReports,
    ) -> Vec<Command> {
        let all = log.bundles().all();
        self.first_seen
            .retain(|(version, since), _| all.get(version).is_some_and(|b| b.since() == *since));
        let mut commands = Vec::new();
        for (&version, bundle) in all {
            let first = *self.first_seen.entry((version, bundle.since())).or_insert(now);
            let trial = Trial { version, bundle, log, reports, age: now.saturating_sub(first) };
            let rollback = trial.check_regression(&self.config);
            commands.extend(rollback.or_else(|| trial.promote()));
            commands.extend(trial.clear_auto_flag());
        }
        // Promote at most one bundle per step, so that its result is seen before the next.
        let mut promoted = false;
        commands.retain(|c| match c {
            Command::CanaryBundle { .. } | Command::ActivateBundle { .. } => {
                !std::mem::replace(&mut promoted, true)
            }
            _ => true,
        });
        commands
    }
}

/// A bundle under evaluation, with its current evidence.
struct Trial<'a> {
    version: u64,
    bundle: &'a BundleRecord,
    log: &'a ControlLog,
    reports: &'a TrialReports,
    age: Duration,
}

impl Trial<'_> {
    /// Sums the current members' reports for this stage, by region.
    fn sums(&self) -> BTreeMap<Text, RegionTotals> {
        let mut sums: BTreeMap<Text, RegionTotals> = BTreeMap::new();
        for (id, node) in self.log.nodes().members() {
            let mine =
                |r: &&TrialReport| r.version == self.version && r.since == self.bundle.since();
            let report = self.reports.get(id).and_then(|all| all.iter().find(mine));
            sums.entry(node.region.clone()).or_default().add(report);
        }
        sums
    }

    /// Returns a rollback command if the bundle regresses in any region.
    fn check_regression(&self, config: &RolloutConfig) -> Option<Command> {
        let canary = match &self.bundle.stage {
            BundleStage::Shadow => None,
            BundleStage::Canary(region) => Some(region),
            BundleStage::Active if self.age < WATCH_TIME && self.can_roll_back() => None,
            _ => return None,
        };
        let sums = self.sums();
        let (region, reason) = sums.iter().find_map(|(region, sum)| {
            let mut others = LiveCounts::default();
            sums.iter().filter(|(r, _)| *r != region).for_each(|(_, s)| others.add(&s.without));
            let live = canary.filter(|t| *t == region).map(|_| (&sum.with, &others));
            Some((region, find_regression(config, &sum.pairs, live)?))
        })?;
        Some(Command::RollbackBundle {
            version: self.version,
            expected_epoch: self.log.bundles().epoch(),
            evidence: Text::from(format!("{{\"region\":\"{region}\",{reason}}}")),
        })
    }

    /// Returns whether an automatic rollback is allowed. Rolling back the first bundle falls back
    /// to locally trained models, which must not override an operator's activation.
    fn can_roll_back(&self) -> bool {
        let was_automatic =
            self.bundle.steps.last().is_some_and(|step| step.2.starts_with(AUTO_EVIDENCE_PREFIX));
        was_automatic || self.log.bundles().previous().is_some()
    }

    fn promote(&self) -> Option<Command> {
        let (version, flags) = (self.version, self.log.settings().flags());
        // A model that is turned off raises no alarms, so the trial would prove nothing.
        let is_ml_off = flags.keys().any(|name| ModelScope::from_flag(name).is_some());
        if is_ml_off || !flags.contains_key(&auto_flag(version)) {
            return None;
        }
        match &self.bundle.stage {
            BundleStage::Registered => {
                let evidence = Text::from(format!("{AUTO_EVIDENCE_PREFIX}}}"));
                Some(Command::ShadowBundle { version, evidence })
            }
            BundleStage::Shadow => {
                let rows = self.sums().values().map(|s| s.pairs.rows).sum::<u64>();
                if rows < SHADOW_ROWS && self.age < SHADOW_TIME {
                    return None;
                }
                if self
                    .log
                    .bundles()
                    .all()
                    .values()
                    .any(|b| matches!(b.stage, BundleStage::Canary(_)))
                {
                    return None;
                }
                let region = self.canary_region()?;
                let evidence = Text::from(format!("{AUTO_EVIDENCE_PREFIX},\"rows\":{rows}}}"));
                Some(Command::CanaryBundle { version, region, evidence })
            }
            BundleStage::Canary(region) => {
                let sums = self.sums();
                let sum = sums.get(region)?;
                let enough = sum.with.rows >= CANARY_ROWS && sum.pairs.rows >= SHADOW_ROWS;
                if self.age < CANARY_TIME || !enough || sum.using < sum.nodes {
                    return None;
                }
                let evidence =
                    Text::from(format!("{AUTO_EVIDENCE_PREFIX},{}}}", sum.pairs.to_json_fields()));
                let expected_epoch = self.log.bundles().epoch();
                Some(Command::ActivateBundle { version, expected_epoch, evidence })
            }
            _ => None,
        }
    }

    /// Returns the smallest fully ready region, once a majority of all nodes is ready. Events stay
    /// in their region, so one with under a tenth of the busiest region's would delay the trial.
    fn canary_region(&self) -> Option<Text> {
        let present = self.log.nodes().members();
        let ready = |id: &u64| self.bundle.ready.contains_key(id);
        if present.keys().filter(|id| ready(id)).count() * 2 <= present.len() {
            return None;
        }
        let mut regions: BTreeMap<&Text, (usize, usize)> = BTreeMap::new();
        for (id, node) in present {
            let (nodes, ready_nodes) = regions.entry(&node.region).or_default();
            *nodes += 1;
            *ready_nodes += usize::from(ready(id));
        }
        let sums = self.sums();
        let rows = |region: &Text| sums.get(region).map_or(0, |sum| sum.pairs.rows);
        let busiest = sums.keys().map(rows).max().unwrap_or_default();
        regions.retain(|region, (nodes, ready)| nodes == ready && rows(region) * 10 >= busiest);
        regions.into_iter().min_by_key(|(_, (nodes, _))| *nodes).map(|(region, _)| region.clone())
    }

    /// Clears the automatic promotion flag when the rollout ends, so that a rolled-back bundle is
    /// not promoted automatically if it returns to shadow.
    fn clear_auto_flag(&self) -> Option<Command> {
        let over = matches!(
            self.bundle.stage,
            BundleStage::Active | BundleStage::Former | BundleStage::RolledBack
        );
        let name = auto_flag(self.version);
        let set = self.log.settings().flags().contains_key(&name);
        (over && set).then_some(Command::SetFlag { name, value: None })
    }
}

#[cfg(test)]
mod property_tests;
#[cfg(test)]
mod tests;
