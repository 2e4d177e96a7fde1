//! The supervisor's decision logic. When a child exits, it restarts the child and the affected
//! siblings after a backoff, leaves it down, or escalates to its own supervisor.
//!
//! The strategies and restart intensity follow the Erlang/OTP design principles ("Supervisor
//! Behaviour"). Exponential backoff with jitter is an addition. Actors are started and stopped by
//! `actors::supervise`.

mod policy;

pub use policy::{Backoff, Intensity, Policy, Restart, Strategy};

use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::fmt;
use std::time::Duration;
use threat::entropy::Rng;
use threat::mutants::{Mutant, is_live};

/// The number of failures retained for display: enough to show a pattern, few enough for one
/// screen.
pub const FAILURES_KEPT: usize = 16;

/// The length limit of a failure message, because a panic message may contain a whole record.
pub const REASON_CHARS: usize = 400;

/// The reason a child exited.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Exit {
    /// The child stopped or was drained.
    Normal,
    /// A handler returned an error or panicked.
    Failed(String),
    Killed,
    /// The child's task was aborted.
    Cancelled,
    /// The child failed to start.
    StartupFailed(String),
    /// The child failed in a way that a restart cannot fix, such as a disk failure.
    Fatal(String),
}

impl Exit {
    /// Truncates the message to [`MAX_REASON_CHARS`].
    fn shortened(self) -> Self {
        let cut = |s: String| match s.char_indices().nth(REASON_CHARS) {
            Some((at, _)) => format!("{}…", &s[..at]),
            None => s,
        };
        match self {
            Self::Failed(s) => Self::Failed(cut(s)),
            Self::StartupFailed(s) => Self::StartupFailed(cut(s)),
            Self::Fatal(s) => Self::Fatal(cut(s)),
            other => other,
        }
    }
}

impl fmt::Display for Exit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Normal => f.write_str("stopped"),
            Self::Failed(why) | Self::Fatal(why) => write!(f, "failed: {why}"),
            Self::Killed => f.write_str("killed"),
            Self::Cancelled => f.write_str("cancelled"),
            Self::StartupFailed(why) => write!(f, "did not start: {why}"),
        }
    }
}

/// A child lifecycle event reported to a [`Supervision`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// The child at this index started.
    ChildStarted(usize),
    /// A child exited without being stopped by the supervisor.
    ChildExited {
        /// The child's index.
        child: usize,
        reason: Exit,
    },
}

/// An action that the supervisor must execute. Actions are executed in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Stop these children one at a time.
    Stop {
        /// Child indices, in reverse declaration order.
        children: Vec<usize>,
    },
    /// Start these children one at a time after a delay. Supersedes any pending restart of the same
    /// children.
    Restart {
        /// Child indices, in declaration order.
        children: Vec<usize>,
        /// The backoff delay.
        after: Duration,
    },
    /// Stop all children and fail.
    Escalate {
        /// A human-readable reason.
        reason: String,
    },
}

/// A recorded child failure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failure {
    /// The time since the node started.
    pub at: Duration,
    pub child: String,
    pub reason: Exit,
}

/// The state of a child as tracked by its supervisor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Standing {
    /// Running since this time.
    Up(Duration),
    /// Scheduled to start at this time, or starting.
    Pending(Duration),
    /// Stopped permanently.
    Down,
}

#[derive(Clone, Debug)]
struct Child {
    name: String,
    restart: Restart,
    standing: Standing,
    exits_in_a_row: u32,
    exits: u64,
}

/// The state machine of one supervisor. Report every start and every unrequested exit to it.
#[derive(Clone, Debug)]
pub struct Supervision {
    policy: Policy,
    children: Vec<Child>,
    restarts: VecDeque<Duration>,
    failures: VecDeque<Failure>,
    escalated: bool,
    rng: Rng,
}

impl Supervision {
    /// Creates a machine whose children are all about to start. `seed` seeds the backoff jitter.
    pub fn new(
        policy: Policy,
        children: impl IntoIterator<Item = (String, Restart)>,
        seed: u64,
    ) -> Self {
        let child = |(name, restart)| Child {
            name,
            restart,
            standing: Standing::Pending(Duration::ZERO),
            exits_in_a_row: 0,
            exits: 0,
        };
        Self {
            policy,
            children: children.into_iter().map(child).collect(),
            restarts: VecDeque::new(),
            failures: VecDeque::new(),
            escalated: false,
            rng: Rng::new(seed),
        }
    }

    /// Adds a child that is about to start, either at the end or in place of a permanently stopped
    /// child. An `index` beyond the end is ignored.
    pub fn put(&mut self, now: Duration, place: usize, name: String, restart: Restart) {
        let standing = Standing::Pending(now);
        let child = Child { name, restart, standing, exits_in_a_row: 0, exits: 0 };
        if let Some(old) = self.children.get_mut(place) {
            *old = child;
        } else if place == self.children.len() {
            self.children.push(child);
        }
    }

    /// Records that a child was stopped permanently.
    pub fn retire(&mut self, child: usize) {
        if let Some(c) = self.children.get_mut(child) {
            c.standing = Standing::Down;
        }
    }

    /// Applies `input` and appends the resulting actions to `out`. Emits nothing after an
    /// escalation.
    pub fn step(&mut self, now: Duration, input: Input, out: &mut Vec<Action>) {
        match input {
            Input::ChildStarted(child) => {
                if let Some(c) = self.children.get_mut(child) {
                    c.standing = Standing::Up(now);
                }
            }
            Input::ChildExited { child, reason } if child < self.children.len() => {
                self.exited(now, child, reason.shortened(), out);
            }
            Input::ChildExited { .. } => {}
        }
    }

    fn exited(&mut self, now: Duration, child: usize, reason: Exit, out: &mut Vec<Action>) {
        let c = &mut self.children[child];
        if self.escalated || c.standing == Standing::Down {
            return;
        }
        let healthy = matches!(c.standing, Standing::Up(since)
            if now.saturating_sub(since) >= self.policy.backoff.healthy);
        c.exits_in_a_row = if healthy { 1 } else { c.exits_in_a_row.saturating_add(1) };
        c.exits += 1;
        c.standing = Standing::Down;
        let mend = match c.restart {
            Restart::Permanent => true,
            Restart::Transient => reason != Exit::Normal,
            Restart::Temporary => false,
        };
        let (name, exits_in_a_row) = (c.name.clone(), c.exits_in_a_row);
        if reason != Exit::Normal {
            if self.failures.len() == FAILURES_KEPT {
                self.failures.pop_front();
            }
            self.failures.push_back(Failure {
                at: now,
                child: name.clone(),
                reason: reason.clone(),
            });
        }
        if let Exit::Fatal(_) = reason {
            self.escalated = true;
            out.push(Action::Escalate { reason: format!("`{name}` {reason}") });
            return;
        }
        if !mend || (is_live(Mutant::SecondCrashForgotten) && self.children[child].exits == 2) {
            return;
        }
        if self.too_many(now) {
            self.escalated = true;
            let Intensity { restarts, window } = self.policy.intensity;
            out.push(Action::Escalate {
                reason: format!(
                    "more than {restarts} restarts in {window:?}; the last was of `{name}`, \
                     which {reason}"
                ),
            });
            return;
        }
        let after = self.policy.backoff.pause(exits_in_a_row, &mut self.rng);
        self.restart(now, child, after, out);
    }

    /// Counts a restart and returns whether it exceeds the restart intensity.
    fn too_many(&mut self, now: Duration) -> bool {
        let Intensity { restarts, window } = self.policy.intensity;
        while self.restarts.front().is_some_and(|&at| now.saturating_sub(at) > window) {
            self.restarts.pop_front();
        }
        self.restarts.push_back(now);
        self.restarts.len() > restarts as usize
    }

    fn restart(&mut self, now: Duration, child: usize, after: Duration, out: &mut Vec<Action>) {
        let with = match self.policy.strategy {
            Strategy::OneForOne => child..child + 1,
            Strategy::RestForOne => child..self.children.len(),
            Strategy::OneForAll => 0..self.children.len(),
        };
        let mut due = now + after;
        let (mut stop, mut start) = (Vec::new(), Vec::new());
        for place in with {
            let c = &mut self.children[place];
            match c.standing {
                Standing::Up(_) => stop.push(place),
                Standing::Pending(at) => due = due.max(at),
                Standing::Down if place != child => continue,
                Standing::Down => {}
            }
            if place == child || c.restart != Restart::Temporary {
                start.push(place);
            } else {
                c.standing = Standing::Down;
            }
        }
        for &place in &start {
            self.children[place].standing = Standing::Pending(due);
        }
        if !stop.is_empty() {
            stop.reverse();
            out.push(Action::Stop { children: stop });
        }
        out.push(Action::Restart { children: start, after: due.saturating_sub(now) });
    }

    pub const fn policy(&self) -> &Policy {
        &self.policy
    }

    pub fn standing(&self, child: usize) -> Option<Standing> {
        self.children.get(child).map(|c| c.standing)
    }

    /// Returns the number of unrequested exits of `child`.
    pub fn exits(&self, child: usize) -> u64 {
        self.children.get(child).map_or(0, |c| c.exits)
    }

    /// Returns the number of restarts in the window that ends at `now`.
    pub fn recent_restarts(&self, now: Duration) -> usize {
        let window = self.policy.intensity.window;
        self.restarts.iter().filter(|&&at| now.saturating_sub(at) <= window).count()
    }

    /// Returns the most recent failures, oldest first.
    pub fn failures(&self) -> impl ExactSizeIterator<Item = &Failure> {
        self.failures.iter()
    }

    pub const fn escalated(&self) -> bool {
        self.escalated
    }
}
