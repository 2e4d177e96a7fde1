//! The retraining state in the control log. It is stored as JSON in flags, which nodes of every
//! release can apply and retain.
//!
//! The latest cycles are kept in a ring of flags, whose positions are the *slots*.

use coordination::control_log::{BundleRecord, BundleStage, Command, ControlLog};
use coordination::flags::Flag;
use coordination::rollout::{LEARNING_FLAG_PREFIX, is_automatic};
use domain::{EventClass, Timestamp};
use learning::cycle::{ClassOutcome, ORIGIN};
use learning::schedule::{CycleTrigger, Schedule};
use pretrained::PretrainedOutcome;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The number of cycles retained: about a week's.
const MAX_CYCLES: u64 = 8;

pub const MODE: Flag<LearningMode> = Flag::from_static("learning.mode");
/// Whether training rows stay in their regions.
pub const FEDERATED: Flag<bool> = Flag::from_static("learning.federated");
pub const SCHEDULE: Flag<Schedule> = Flag::from_static("learning.schedule");
/// The flag that holds the number of a requested cycle, which makes the request idempotent.
pub const REQUESTED: Flag<u64> = Flag::from_static("learning.asked");

/// Controls automatic retraining and rollout.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub enum LearningMode {
    /// Cycles run, and better bundles are rolled out.
    On,
    /// Cycles run, and better bundles are registered but not rolled out.
    Pinned,
    /// Cycles only run on request, and the active bundle stays in use.
    Paused,
}

/// A completed training cycle.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct CycleRecord {
    pub number: u64,
    pub began: Timestamp,
    pub cause: CycleTrigger,
    /// The classes that had enough rows.
    pub classes: Vec<EventClass>,
    /// The pretrained models whose parameters the labels would change.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pretrained: Vec<PretrainedOutcome>,
    /// The number of nodes whose samples were unavailable.
    pub missing: usize,
    pub bundle: Option<u64>,
    pub problem: Option<String>,
}

/// The cluster's retraining state.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct LearningState {
    pub mode: LearningMode,
    pub schedule: Schedule,
    /// Whether training rows stay in their regions.
    #[serde(default)]
    pub federated: bool,
    #[serde(rename = "asked")]
    pub requested: bool,
    /// Newest first.
    pub cycles: Vec<CycleRecord>,
    /// The latest cycle's result for each class.
    pub tried: Vec<ClassOutcome>,
    /// The bundle that all regions use.
    pub active: Option<u64>,
    /// The bundle being rolled out. Cycles wait for its outcome.
    pub rolling_out: Option<u64>,
}

impl LearningState {
    pub fn from_log(log: &ControlLog) -> Self {
        let slots = (0..MAX_CYCLES).filter_map(|slot| cycle_flag(slot).get(log));
        let mut cycles: Vec<CycleRecord> = slots.collect();
        cycles.sort_by_key(|cycle| std::cmp::Reverse(cycle.number));
        let classes = cycles.first().into_iter().flat_map(|cycle| &cycle.classes);

        let bundles = log.bundles().all();
        let active = log.bundles().active();
        // A manually activated bundle is pinned unless the mode is set explicitly.
        let is_manual = active
            .and_then(|version| bundles.get(&version))
            .is_some_and(|bundle| !is_from_cycle(bundle));
        let default_mode = if is_manual { LearningMode::Pinned } else { LearningMode::On };
        let rolling_out = bundles.iter().find(|(version, bundle)| {
            matches!(bundle.stage, BundleStage::Canary(_)) || is_automatic(log, **version)
        });

        Self {
            mode: MODE.get(log).unwrap_or(default_mode),
            schedule: SCHEDULE.get(log).unwrap_or_default(),
            federated: FEDERATED.get(log).unwrap_or(false),
            // A request holds the number of the cycle that it asks for, and is open until that
            // ends.
            requested: REQUESTED.get(log) > cycles.first().map(|cycle| cycle.number),
            tried: classes.filter_map(|class| class_flag(*class).get(log)).collect(),
            active,
            rolling_out: rolling_out.map(|(version, _)| *version),
            cycles,
        }
    }

    pub fn next_cycle(&self) -> u64 {
        self.cycles.first().map_or(1, |cycle| cycle.number + 1)
    }
}

/// Returns whether a training cycle produced the bundle. The control log has the origin only in the
/// JSON evidence of the registration, as in `"origin":"learning cycle 7"`.
pub fn is_from_cycle(bundle: &BundleRecord) -> bool {
    let origin = format!("\"origin\":\"{ORIGIN} ");
    bundle
        .steps
        .iter()
        .any(|step| step.stage == BundleStage::Registered && step.evidence.contains(&origin))
}

/// Returns the commands that record a cycle. The last one marks it as complete.
pub fn record_commands(cycle: &CycleRecord, tried: &[ClassOutcome]) -> Vec<Command> {
    let mut commands: Vec<_> =
        tried.iter().map(|outcome| class_flag(outcome.class).set(outcome)).collect();
    let slot = cycle.number % MAX_CYCLES;
    commands.push(cycle_flag(slot).set(cycle));
    commands
}

fn class_flag(class: EventClass) -> Flag<ClassOutcome> {
    Flag::new(format!("{LEARNING_FLAG_PREFIX}class.{}", class.name()))
}

fn cycle_flag(slot: u64) -> Flag<CycleRecord> {
    Flag::new(format!("{LEARNING_FLAG_PREFIX}cycle.{slot}"))
}
