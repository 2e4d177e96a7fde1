//! The leader's state machine for staged rollout and automatic rollback of model bundles.
//!
//! Nodes score the same rows with a candidate bundle and with the baseline that it would replace,
//! and report their totals. A clear regression in any region rolls the candidate back. An operator
//! can enable automatic promotion with a flag ([`auto_flag`]); otherwise each promotion needs a
//! command.

mod evidence;
pub mod limits;

pub use evidence::{Live, Pairs, Report, Settings, Sums, regression};

use crate::control_log::{Bundle, Command, ControlLog, Stage};
use limits::{CANARY_ROWS, CANARY_TIME, SHADOW_ROWS, SHADOW_TIME, WATCH_TIME};
use std::collections::BTreeMap;
use std::time::Duration;
use threat::Text;

/// The latest reports of each node.
pub type Reports = BTreeMap<u64, Vec<Report>>;

/// The name prefix of automatic promotion flags.
const AUTO: &str = "bundle.auto.";

/// The prefix of the evidence of an automatic step.
const BY_ITSELF: &str = "{\"auto\":true";

/// Returns the name of the flag that enables automatic promotion of a bundle.
pub fn auto_flag(version: u64) -> Text {
    Text::from(format!("{AUTO}{version}"))
}

/// Returns whether `name` is an automatic promotion flag.
pub fn is_auto_flag(name: &str) -> bool {
    name.starts_with(AUTO)
}

/// The name prefix of the flags that control online learning and record its status.
pub const LEARNING: &str = "learning.";

/// The rollout state machine. A new leader starts with an empty one, which restarts the observation
/// periods.
#[derive(Clone, Debug)]
pub struct Controller {
    settings: Settings,
    /// The time at which each stage was first observed, by version and log index.
    seen: BTreeMap<(u64, u64), Duration>,
}

impl Controller {
    pub const fn new(settings: Settings) -> Self {
        Self { settings, seen: BTreeMap::new() }
    }

    /// Returns the commands to propose. `now` must be monotonic.
    pub fn step(&mut self, now: Duration, log: &ControlLog, reports: &Reports) -> Vec<Command> {
        let all = log.bundles().all();
        self.seen
            .retain(|(version, since), _| all.get(version).is_some_and(|b| b.since() == *since));
        let mut commands = Vec::new();
        for (&version, bundle) in all {
            let first = *self.seen.entry((version, bundle.since())).or_insert(now);
            let trial = Trial { version, bundle, log, reports, age: now.saturating_sub(first) };
            let worse = trial.worse(&self.settings);
            commands.extend(worse.or_else(|| trial.forward()));
            commands.extend(trial.cleared());
        }
        // Promote at most one bundle per step, so that the result is seen before the next
        // promotion.
        let mut forward = false;
        commands.retain(|c| match c {
            Command::CanaryBundle { .. } | Command::ActivateBundle { .. } => {
                !std::mem::replace(&mut forward, true)
            }
            _ => true,
        });
        commands
    }
}

/// A bundle under evaluation, with its current evidence.
struct Trial<'a> {
    version: u64,
    bundle: &'a Bundle,
    log: &'a ControlLog,
    reports: &'a Reports,
    age: Duration,
}

impl Trial<'_> {
    /// Sums the current members' reports for this stage, by region.
    fn sums(&self) -> BTreeMap<Text, Sums> {
        let mut sums: BTreeMap<Text, Sums> = BTreeMap::new();
        for (id, node) in self.log.nodes().present() {
            let mine = |r: &&Report| r.version == self.version && r.since == self.bundle.since();
            let report = self.reports.get(id).and_then(|all| all.iter().find(mine));
            sums.entry(node.region.clone()).or_default().add(report);
        }
        sums
    }

    /// Returns a rollback command if the bundle regresses in any region.
    fn worse(&self, settings: &Settings) -> Option<Command> {
        let tried = match &self.bundle.stage {
            Stage::Shadow => None,
            Stage::Canary(region) => Some(region),
            Stage::Active if self.age < WATCH_TIME && self.has_way_back() => None,
            _ => return None,
        };
        let sums = self.sums();
        let (region, why) = sums.iter().find_map(|(region, sum)| {
            let mut others = Live::default();
            sums.iter().filter(|(r, _)| *r != region).for_each(|(_, s)| others.add(&s.without));
            let live = tried.filter(|t| *t == region).map(|_| (&sum.with, &others));
            Some((region, regression(settings, &sum.pairs, live)?))
        })?;
        Some(Command::RollbackBundle {
            version: self.version,
            expected_epoch: self.log.bundles().epoch(),
            evidence: Text::from(format!("{{\"region\":\"{region}\",{why}}}")),
        })
    }

    /// Returns whether an automatic rollback is allowed. Rolling back the first bundle falls back
    /// to locally trained models, which must not override an operator's activation.
    fn has_way_back(&self) -> bool {
        let by_itself = self.bundle.steps.last().is_some_and(|step| step.2.starts_with(BY_ITSELF));
        by_itself || self.log.bundles().former().is_some()
    }

    fn forward(&self) -> Option<Command> {
        let version = self.version;
        if !self.log.settings().flags().contains_key(&auto_flag(version)) {
            return None;
        }
        match &self.bundle.stage {
            Stage::Registered => {
                let evidence = Text::from(format!("{BY_ITSELF}}}"));
                Some(Command::ShadowBundle { version, evidence })
            }
            Stage::Shadow => {
                let rows = self.sums().values().map(|s| s.pairs.rows).sum::<u64>();
                if rows < SHADOW_ROWS && self.age < SHADOW_TIME {
                    return None;
                }
                let others = self.log.bundles().all().values();
                if others.into_iter().any(|b| matches!(b.stage, Stage::Canary(_))) {
                    return None;
                }
                let region = self.canary_region()?;
                let evidence = Text::from(format!("{BY_ITSELF},\"rows\":{rows}}}"));
                Some(Command::CanaryBundle { version, region, evidence })
            }
            Stage::Canary(region) => {
                let sums = self.sums();
                let sum = sums.get(region)?;
                let enough = sum.with.rows >= CANARY_ROWS && sum.pairs.rows >= SHADOW_ROWS;
                if self.age < CANARY_TIME || !enough || sum.using < sum.nodes {
                    return None;
                }
                let evidence = Text::from(format!("{BY_ITSELF},{}}}", sum.pairs.told()));
                let expected_epoch = self.log.bundles().epoch();
                Some(Command::ActivateBundle { version, expected_epoch, evidence })
            }
            _ => None,
        }
    }

    /// Returns the smallest region whose nodes are all ready, once a majority of all nodes is
    /// ready.
    fn canary_region(&self) -> Option<Text> {
        let present = self.log.nodes().present();
        let ready = |id: &u64| self.bundle.ready.contains_key(id);
        if present.keys().filter(|id| ready(id)).count() * 2 <= present.len() {
            return None;
        }
        let mut regions: BTreeMap<&Text, (usize, usize)> = BTreeMap::new();
        for (id, node) in present {
            let (nodes, there) = regions.entry(&node.region).or_default();
            *nodes += 1;
            *there += usize::from(ready(id));
        }
        let whole = regions.into_iter().filter(|(_, (nodes, there))| nodes == there);
        whole.min_by_key(|(_, (nodes, _))| *nodes).map(|(region, _)| region.clone())
    }

    /// Clears the automatic promotion flag when the rollout ends, so that a rolled-back bundle is
    /// not promoted automatically if it returns to shadow.
    fn cleared(&self) -> Option<Command> {
        let over = matches!(self.bundle.stage, Stage::Active | Stage::Former | Stage::RolledBack);
        let name = auto_flag(self.version);
        let set = self.log.settings().flags().contains_key(&name);
        (over && set).then_some(Command::SetFlag { name, value: None })
    }
}

#[cfg(test)]
mod law_tests;
#[cfg(test)]
mod tests;
