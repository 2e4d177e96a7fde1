//! The state of one host or account: its windows, and the peaks that they reached in the past.
//!
//! A block is *tainted* if the entity alerted in it, which keeps the attack out of the baseline,
//! and *released* if an analyst judged that alert harmless. It is *clean* unless it is tainted.

use crate::activity::Activity;
use crate::features::{Kind, MAX_FEATURES};
use crate::level::{Level, bound, level};
use crate::time::{BLOCK, BLOCKS_PER_DAY, HOUR, MAX_STEP, Step, is_working_day};
use serde::{Deserialize, Serialize};

/// One level per feature and window.
pub(crate) type Levels = [[Level; 2]; MAX_FEATURES];

/// The blocks with activity that a profile remembers: over a week, so that it covers weekly jobs.
const MAX_BLOCKS: usize = 30;

/// The first steps of an entity, in which nothing that it does is new.
const SETTLING: Step = 2 * HOUR;

const WEEK: Step = 7 * BLOCKS_PER_DAY * BLOCK;

/// The growth since the start of the hour at which a column is checked again: 13%.
const TRIGGER_LEVELS: Level = 2;

/// A bit for each of the 24 hours of the day.
const ALL_HOURS: u32 = 0xff_ffff;

/// The peer group of entities that are compared with all others of their kind.
pub(crate) const DEFAULT_GROUP: u8 = 0;

/// The peer group of service and system accounts.
pub(crate) const SERVICE_GROUP: u8 = 1;

/// Raises each of `levels` to its counterpart in `other`.
pub(crate) fn raise(levels: &mut Levels, other: &Levels) {
    for (level, other) in levels.as_flattened_mut().iter_mut().zip(other.as_flattened()) {
        *level = (*level).max(*other);
    }
}

/// The peaks of an entity's windows in one block of six hours.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Block {
    /// The number of blocks since the Unix epoch.
    pub number: i32,
    pub peaks: Levels,
    /// A bit for each of the six hours with activity.
    hours: u8,
    /// Whether the windows alerted, so that they must not become part of the baseline.
    pub is_tainted: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Profile {
    pub kind: Kind,
    pub activity: Activity,
    /// The step at which the entity first appeared.
    first: Step,
    /// Oldest first, and never empty.
    blocks: Vec<Block>,
    /// The greatest level of each column in the clean past.
    pub own: Levels,
    /// The levels that columns must exceed to be checked again in this hour.
    triggers: Levels,
    /// The margin by which the columns together must exceed their baselines to be scored again in
    /// this hour, as the Euclidean length of their excesses.
    pub min_length: f32,
    /// A bit for each hour of the day that is usual for the entity.
    pub usual_hours: u32,
    /// The last block that overlaps a window that alerted, or -1 if there is none.
    tainted_until: i32,
    /// The peer group. Those above `SERVICE_GROUP` are clusters of similar accounts.
    pub group: u8,
    /// Whether the host answers DNS queries, so that its own queries are those of its clients.
    pub is_resolver: bool,
    /// Whether the entity has been known for a working day, so that it can be scored.
    pub is_established: bool,
}

impl Profile {
    pub(crate) fn new(kind: Kind, now: Step, group: u8) -> Self {
        let mut profile = Self {
            kind,
            activity: Activity::new(kind, now),
            first: now,
            blocks: Vec::new(),
            own: Levels::default(),
            triggers: Levels::default(),
            min_length: 0.0,
            usual_hours: 0,
            tainted_until: -1,
            group,
            is_resolver: false,
            is_established: false,
        };
        profile.start_block();
        profile
    }

    pub(crate) const fn now(&self) -> Step {
        self.activity.now
    }

    pub(crate) const fn is_settled(&self) -> bool {
        self.now() >= self.first + SETTLING
    }

    /// Returns whether the entity has been known for a week, and so on every day of one.
    pub(crate) const fn has_long_history(&self) -> bool {
        self.now() - self.first >= WEEK
    }

    pub(crate) fn blocks(&self) -> &[Block] {
        &self.blocks
    }

    /// Moves the windows forward. `released` lists the blocks that analysts labelled as benign.
    pub(crate) fn advance(&mut self, to: Step, released: &[i32]) {
        let from = self.now();
        let was_settled = self.is_settled();
        self.activity.advance(to);
        // Everything that an entity uses at first is marked as old, so that it is not a novelty.
        if !was_settled {
            self.activity.settle();
        }

        if to / BLOCK != from / BLOCK {
            self.start_block();
            self.refresh(released);
        }

        if to / HOUR != from / HOUR {
            for feature in 0..self.kind.features().len() {
                // A trigger must be exceeded, so it lies one level below the required growth.
                let trigger = |value| level(value).saturating_add(TRIGGER_LEVELS - 1);
                self.triggers[feature] = self.activity.values(feature).map(trigger);
            }
            self.min_length = 0.0;
            self.is_established = self.is_established || self.working_steps() >= 24 * HOUR;
        }
    }

    /// Returns the time on working days since the entity appeared, up to a week's worth.
    fn working_steps(&self) -> Step {
        let blocks = (self.first / BLOCK..=self.now() / BLOCK).take(7 * BLOCKS_PER_DAY as usize);
        let steps =
            |block: i32| self.now().min((block + 1) * BLOCK) - self.first.max(block * BLOCK);
        blocks.filter(|block| is_working_day(*block)).map(steps).sum()
    }

    fn start_block(&mut self) {
        if self.blocks.len() >= MAX_BLOCKS {
            self.blocks.remove(0);
        }

        let number = self.now() / BLOCK;
        let is_tainted = number <= self.tainted_until;
        self.blocks.reserve_exact(1);
        self.blocks.push(Block { number, peaks: Levels::default(), hours: 0, is_tainted });
    }

    /// Recomputes the baseline, after releasing every run of tainted blocks that has a label.
    pub(crate) fn refresh(&mut self, released: &[i32]) {
        self.release(released);

        let current = self.now() / BLOCK;
        self.own = self.baseline_apart_from(current);
        self.usual_hours = self.usual_hours_before(current);
    }

    /// Clears the taint of each run of consecutive tainted blocks that includes a `released` one.
    fn release(&mut self, released: &[i32]) {
        let is_run = |earlier: &Block, later: &Block| {
            earlier.is_tainted && later.is_tainted && earlier.number + 1 == later.number
        };
        for run in self.blocks.chunk_by_mut(is_run) {
            if run.iter().any(|block| released.contains(&block.number)) {
                for block in run.iter_mut() {
                    block.is_tainted = false;
                }
                // An alert also taints the following block, which may not have started yet.
                if run.iter().any(|block| block.number + 1 >= self.tainted_until) {
                    self.tainted_until = -1;
                }
            }
        }
    }

    /// Returns a bit for each hour of the day that was active in a clean block before `current`,
    /// and for its neighbours.
    fn usual_hours_before(&self, current: i32) -> u32 {
        let mut hours = 0;
        for block in &self.blocks {
            if !block.is_tainted && block.number < current {
                let first_hour = block.number % BLOCKS_PER_DAY * 6;
                hours |= u32::from(block.hours) << first_hour;
            }
        }

        // People do not start and stop at the same hour every day.
        let neighbours = hours << 1 | hours >> 1;
        let across_midnight = hours << 23 | hours >> 23;
        (hours | neighbours | across_midnight) & ALL_HOURS
    }

    /// Returns the peaks of the clean blocks whose windows do not overlap those of block `number`.
    pub(crate) fn baseline_apart_from(&self, number: i32) -> Levels {
        let mut levels = Levels::default();
        for block in &self.blocks {
            if block.number.abs_diff(number) > 1 && !block.is_tainted {
                raise(&mut levels, &block.peaks);
            }
        }
        levels
    }

    /// Returns the levels that the entity contributes to its peer group's baseline: its own, raised
    /// by the last two blocks even if they alerted. The group's baseline is the 90th percentile, so
    /// what a tenth of the peers begin to do is no longer unusual.
    pub(crate) fn greatest(&self) -> Levels {
        let mut levels = self.own;
        for block in self.blocks.iter().rev().take(2) {
            raise(&mut levels, &block.peaks);
        }
        levels
    }

    /// Returns whether the current hour is usual. All hours are, until some have been learned.
    pub(crate) fn is_usual_hour(&self) -> bool {
        self.usual_hours == 0 || self.usual_hours >> (self.now() / HOUR % 24) & 1 == 1
    }

    /// Records the peaks of the features whose bits are set in `touched`. Returns a bit for each
    /// column that has grown enough to be checked, at `2 * feature + window`.
    pub(crate) fn record(&mut self, mut touched: u32) -> u64 {
        let hour = self.now() / HOUR % 6;
        let Some(block) = self.blocks.last_mut() else { return 0 };
        block.hours |= 1 << hour;

        let mut grown = 0;
        while touched != 0 {
            let feature = touched.trailing_zeros() as usize;
            touched &= touched - 1;
            for (span, value) in self.activity.values(feature).into_iter().enumerate() {
                let peak = &mut block.peaks[feature][span];
                if value > bound(*peak) {
                    *peak = level(value);
                }

                let trigger = &mut self.triggers[feature][span];
                if value > bound(*trigger) {
                    *trigger = level(value).saturating_add(TRIGGER_LEVELS - 1);
                    grown |= 1 << (2 * feature + span);
                }
            }
        }
        grown
    }

    /// Keeps the windows that overlap the current ones out of the baseline.
    pub(crate) fn taint(&mut self) {
        self.tainted_until = self.now() / BLOCK + 1;
        if let Some(current) = self.blocks.last_mut() {
            current.is_tainted = true;
        }
    }

    /// Moves the profile back by whole weeks, so that it ends before `now`. Whole weeks preserve
    /// its weekdays and hours.
    pub(crate) fn rebase(&mut self, now: Step) {
        let shift = ((self.now() - now).max(0) + WEEK - 1) / WEEK * WEEK;

        self.activity.now = (self.now() - shift).max(0);
        self.first = (self.first - shift).max(0);
        for block in &mut self.blocks {
            block.number = (block.number - shift / BLOCK).max(0);
        }
        self.tainted_until = -1;
    }

    /// Validates state that comes from another node or from a bundle.
    pub(crate) fn is_valid(&self) -> bool {
        (0..=self.now()).contains(&self.first)
            && self.now() <= MAX_STEP
            && (1..=MAX_BLOCKS).contains(&self.blocks.len())
            && self.blocks.iter().all(|block| (0..=self.now() / BLOCK).contains(&block.number))
            && self.activity.is_valid(self.kind)
    }
}
