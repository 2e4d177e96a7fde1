//! What a cluster agrees on about learning. It is JSON in flags, which nodes of every release can
//! apply and keep.

use learning::cycle::{ORIGIN, Tried};
use learning::schedule::{Cause, Schedule};
use regions::control_log::{Bundle, Command, ControlLog, Stage};
use regions::rollout::{LEARNING, auto_flag};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use threat::{EventClass, Timestamp};
use utoipa::ToSchema;

/// Cycles that are remembered: those of a week.
const REMEMBERED: u64 = 8;

/// The flags that people set.
pub const MODE: &str = "mode";
/// See [`Schedule`].
pub const SCHEDULE: &str = "schedule";
/// The number of a cycle that somebody asked for: who asks for it again asks for nothing more.
pub const ASKED: &str = "asked";

/// What learning may do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(as = LearningMode)]
pub enum Mode {
    /// Cycles run, and what proves better is rolled out.
    On,
    /// Cycles run, and the bundle in use stays: better ones are registered and no more.
    Pinned,
    /// No cycle begins by itself, and the bundle in use stays.
    Paused,
}

/// A cycle that has ended.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Ended {
    /// Its number.
    pub number: u64,
    /// When it began.
    pub began: Timestamp,
    /// Why.
    pub cause: Cause,
    /// The classes that had enough rows.
    pub classes: Vec<EventClass>,
    /// Nodes whose rows it had to do without.
    pub missing: usize,
    /// The version of the bundle that it made.
    pub bundle: Option<u64>,
    /// What went wrong.
    pub problem: Option<String>,
}

/// All of it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Agreed {
    /// What learning may do.
    pub mode: Mode,
    /// When it does.
    pub schedule: Schedule,
    /// Somebody has asked for the next cycle.
    pub asked: bool,
    /// The latest first.
    pub cycles: Vec<Ended>,
    /// What the latest one saw of each class.
    pub tried: Vec<Tried>,
    /// The bundle that all regions use.
    pub active: Option<u64>,
    /// One that is on its way to them; cycles wait for what becomes of it.
    pub rolling_out: Option<u64>,
}

impl Agreed {
    /// As a control log has it.
    pub fn of(log: &ControlLog) -> Self {
        let slots = (0..REMEMBERED).filter_map(|slot| get(log, &format!("cycle.{slot}")));
        let mut cycles: Vec<Ended> = slots.collect();
        cycles.sort_by_key(|cycle| std::cmp::Reverse(cycle.number));
        let classes = cycles.first().into_iter().flat_map(|cycle| &cycle.classes);
        let (all, active) = (log.bundles().all(), log.bundles().active());
        // What a person has activated is not replaced unless a person says so.
        let is_chosen =
            active.and_then(|version| all.get(&version)).is_some_and(|it| !is_learnt(it));
        let goes_on = |(version, bundle): &(&u64, &Bundle)| {
            matches!(bundle.stage, Stage::Canary(_))
                || log.settings().flags().contains_key(&auto_flag(**version))
        };
        Self {
            mode: get(log, MODE).unwrap_or(if is_chosen { Mode::Pinned } else { Mode::On }),
            schedule: get(log, SCHEDULE).unwrap_or_default(),
            asked: get(log, ASKED) > cycles.first().map(|cycle| cycle.number),
            tried: classes.filter_map(|class| get(log, &of_class(*class))).collect(),
            active,
            rolling_out: all.iter().find(goes_on).map(|(version, _)| *version),
            cycles,
        }
    }

    /// The number of the next cycle.
    pub fn next(&self) -> u64 {
        self.cycles.first().map_or(1, |cycle| cycle.number + 1)
    }
}

/// Whether a cycle has made a bundle.
pub fn is_learnt(bundle: &Bundle) -> bool {
    let origin = format!("\"origin\":\"{ORIGIN} ");
    bundle
        .steps
        .iter()
        .any(|(_, stage, said)| *stage == Stage::Registered && said.contains(&origin))
}

/// What tells of a cycle. The last command ends it.
pub fn telling(cycle: &Ended, tried: &[Tried]) -> Vec<Command> {
    let classes = tried.iter().map(|it| set(&of_class(it.class), Some(it)));
    classes.chain([set(&format!("cycle.{}", cycle.number % REMEMBERED), Some(cycle))]).collect()
}

fn of_class(class: EventClass) -> String {
    format!("class.{}", class.name())
}

fn get<T: DeserializeOwned>(log: &ControlLog, name: &str) -> Option<T> {
    serde_json::from_str(log.settings().flags().get(&*format!("{LEARNING}{name}"))?).ok()
}

/// Sets one of the flags, or clears it.
pub fn set(name: &str, value: Option<impl Serialize>) -> Command {
    let value = value.and_then(|value| serde_json::to_string(&value).ok()).map(Into::into);
    Command::SetFlag { name: format!("{LEARNING}{name}").into(), value }
}
