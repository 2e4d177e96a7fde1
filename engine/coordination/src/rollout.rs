//! The leader's state machine for staged rollout and automatic rollback of model bundles.
//!
//! Nodes score the same rows with a candidate bundle and with the baseline that it would replace,
//! and report their totals. A clear regression in any region rolls the candidate back. An operator
//! can enable automatic promotion with a flag ([`auto_flag`]); otherwise each promotion needs a
//! command.
//!
//! The stages are shadow, canary and active. A bundle's `since` is the log index of its last change
//! of stage, and a node is *ready* once it has loaded the bundle. In a region's totals, `pairs`
//! counts the rows that both bundles scored, `with` the verdicts that the candidate produced, and
//! `using` the nodes that use it.

mod evidence;
pub mod limits;

pub use crate::control_log::LEARNING_FLAG_PREFIX;
pub use evidence::{
    CanaryCounts, LiveCounts, PairedCounts, RegionTotals, RolloutConfig, TrialReport,
    find_regression,
};

use crate::control_log::{AUTO_FLAG_PREFIX, BundleRecord, BundleStage, Command, ControlLog};
use crate::model_switch::ModelScope;
use domain::Text;
use limits::{CANARY_ROWS, CANARY_TIME, MIN_ROWS, SHADOW_ROWS, SHADOW_TIME, WATCH_TIME};
use std::collections::BTreeMap;
use std::time::Duration;

/// The latest reports of each node.
pub type TrialReports = BTreeMap<u64, Vec<TrialReport>>;

/// The start of an automatic step's evidence, a JSON object such as `{"auto":true,"rows":500}`.
const AUTO_EVIDENCE_PREFIX: &str = "{\"auto\":true";

/// Returns whether a bundle is promoted without an operator.
pub fn is_automatic(log: &ControlLog, version: u64) -> bool {
    log.settings().flags().contains_key(&auto_flag(version))
}

pub fn auto_flag(version: u64) -> Text {
    Text::from(format!("{AUTO_FLAG_PREFIX}{version}"))
}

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
        let bundles = log.bundles().all();
        self.first_seen.retain(|(version, since), _| {
            bundles.get(version).is_some_and(|bundle| bundle.since() == *since)
        });

        let mut commands = Vec::new();
        for (&version, bundle) in bundles {
            let first = *self.first_seen.entry((version, bundle.since())).or_insert(now);
            let trial = Trial { version, bundle, log, reports, age: now.saturating_sub(first) };
            let rollback = trial.check_regression(&self.config);
            commands.extend(rollback.or_else(|| trial.promote()));
            commands.extend(trial.clear_auto_flag());
        }

        // Promote at most one bundle per step, so that its result is seen before the next.
        let mut promoted = false;
        commands.retain(|command| match command {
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
    /// The time since this leader first saw the bundle in its current stage.
    age: Duration,
}

impl Trial<'_> {
    /// Sums the current members' reports for this stage, by region.
    fn sums(&self) -> BTreeMap<Text, RegionTotals> {
        let mut sums: BTreeMap<Text, RegionTotals> = BTreeMap::new();
        for (id, node) in self.log.nodes().members() {
            let is_current = |report: &&TrialReport| {
                report.version == self.version && report.since == self.bundle.since()
            };
            let report = self.reports.get(id).and_then(|all| all.iter().find(is_current));
            sums.entry(node.region.clone()).or_default().add(report);
        }
        sums
    }

    /// Returns a rollback command if the bundle regresses in any region.
    fn check_regression(&self, config: &RolloutConfig) -> Option<Command> {
        // `None` means that the stage is checked but has no canary region. Other stages return.
        let canary = match &self.bundle.stage {
            BundleStage::Shadow => None,
            BundleStage::Canary(region) => Some(region),
            BundleStage::Active if self.age < WATCH_TIME && self.can_roll_back() => None,
            _ => return None,
        };

        let sums = self.sums();
        let (region, reason) = sums.iter().find_map(|(region, sum)| {
            // The canary region's production verdicts `with` the bundle are also compared with
            // those of the other regions `without` it.
            let mut others = LiveCounts::default();
            for (other, totals) in &sums {
                if other != region {
                    others.add(&totals.without);
                }
            }
            let live = (canary == Some(region))
                .then_some(CanaryCounts { own: &sum.with, others: &others });
            Some((region, find_regression(config, &sum.pairs, live)?))
        })?;

        Some(Command::RollbackBundle {
            version: self.version,
            expected_epoch: self.log.bundles().epoch(),
            evidence: Text::from(format!("{{\"region\":\"{region}\",{reason}}}")),
        })
    }

    /// Returns whether the active bundle may be rolled back automatically. It may not if an
    /// operator activated it and it has no predecessor, because nodes would then fall back to their
    /// locally trained models against the operator's choice.
    fn can_roll_back(&self) -> bool {
        let was_automatic = self
            .bundle
            .steps
            .last()
            .is_some_and(|step| step.evidence.starts_with(AUTO_EVIDENCE_PREFIX));
        was_automatic || self.log.bundles().previous().is_some()
    }

    /// Returns the command for the next stage, if automatic promotion is on and due.
    fn promote(&self) -> Option<Command> {
        let version = self.version;
        let flags = self.log.settings().flags();
        // A model that is turned off raises no alarms, so the trial would prove nothing.
        let is_ml_off = flags.keys().any(|name| ModelScope::from_flag(name).is_some());
        if is_ml_off || !is_automatic(self.log, version) {
            return None;
        }

        match &self.bundle.stage {
            BundleStage::Registered => {
                let evidence = Text::from(format!("{AUTO_EVIDENCE_PREFIX}}}"));
                Some(Command::ShadowBundle { version, evidence })
            }
            BundleStage::Shadow => self.promote_to_canary(),
            BundleStage::Canary(region) => self.promote_to_active(region),
            _ => None,
        }
    }

    fn promote_to_canary(&self) -> Option<Command> {
        let rows: u64 = self.sums().values().map(|sum| sum.pairs.rows).sum();
        // Even after the wait, some rows are needed to tell which regions receive events. A canary
        // in an idle region would never gather the evidence for its activation.
        let required_rows = if self.age < SHADOW_TIME { SHADOW_ROWS } else { MIN_ROWS };
        if rows < required_rows {
            return None;
        }

        // The control log allows one canary at a time.
        let mut bundles = self.log.bundles().all().values();
        if bundles.any(|bundle| matches!(bundle.stage, BundleStage::Canary(_))) {
            return None;
        }

        let region = self.canary_region()?;
        let evidence = Text::from(format!("{AUTO_EVIDENCE_PREFIX},\"rows\":{rows}}}"));
        Some(Command::CanaryBundle { version: self.version, region, evidence })
    }

    /// Activates the bundle once the canary has lasted long enough, has scored enough rows, and is
    /// in use on every node of its region.
    fn promote_to_active(&self, canary_region: &Text) -> Option<Command> {
        let sums = self.sums();
        let sum = sums.get(canary_region)?;
        let has_enough_rows = sum.with.rows >= CANARY_ROWS && sum.pairs.rows >= SHADOW_ROWS;
        if self.age < CANARY_TIME || !has_enough_rows || sum.using < sum.nodes {
            return None;
        }

        let evidence =
            Text::from(format!("{AUTO_EVIDENCE_PREFIX},{}}}", sum.pairs.to_json_fields()));
        let expected_epoch = self.log.bundles().epoch();
        Some(Command::ActivateBundle { version: self.version, expected_epoch, evidence })
    }

    /// Returns the smallest fully ready region, once a majority of all nodes is ready. A region
    /// with under a tenth of the busiest region's rows is skipped: it scores only its own events,
    /// and would take too long to gather evidence.
    fn canary_region(&self) -> Option<Text> {
        let members = self.log.nodes().members();
        let is_ready = |id: &u64| self.bundle.ready.contains_key(id);
        if members.keys().filter(|id| is_ready(id)).count() * 2 <= members.len() {
            return None;
        }

        let is_region_ready = |region: &Text| {
            members.iter().filter(|(_, node)| node.region == *region).all(|(id, _)| is_ready(id))
        };
        let sums = self.sums();
        let most_rows = sums.values().map(|sum| sum.pairs.rows).max().unwrap_or_default();

        sums.into_iter()
            .filter(|(region, sum)| is_region_ready(region) && sum.pairs.rows * 10 >= most_rows)
            .min_by_key(|(_, sum)| sum.nodes)
            .map(|(region, _)| region)
    }

    /// Clears the automatic promotion flag when the rollout ends, so that a rolled-back bundle is
    /// not promoted automatically if it returns to shadow.
    fn clear_auto_flag(&self) -> Option<Command> {
        let has_ended = matches!(
            self.bundle.stage,
            BundleStage::Active | BundleStage::Former | BundleStage::RolledBack
        );
        let name = auto_flag(self.version);
        let is_set = self.log.settings().flags().contains_key(&name);
        (has_ended && is_set).then_some(Command::SetFlag { name, value: None })
    }
}

#[cfg(test)]
mod property_tests;
#[cfg(test)]
mod tests;
