//! The supervisor's decision logic. When a child exits, it restarts the child and the affected
//! siblings after a backoff, leaves it down, or escalates to its own supervisor.
//!
//! The strategies and restart intensity follow the Erlang/OTP design principles ("Supervisor
//! Behaviour"). Exponential backoff with jitter is an addition. Actors are started and stopped by
//! `actors::supervise`.

mod policy;

pub use policy::{Backoff, Restart, RestartIntensity, Strategy, SupervisorPolicy};

use domain::entropy::Rng;
use domain::mutants::{Mutant, is_live};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::fmt;
use std::time::Duration;

/// Failures retained for display: enough to show a pattern, few enough for one screen.
pub const MAX_RECENT_FAILURES: usize = 16;

/// The length limit of a failure message, because a panic message may contain a whole record.
pub const MAX_REASON_CHARS: usize = 400;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ExitReason {
    /// The child stopped or was drained.
    Normal,
    /// A handler returned an error or panicked.
    Failed(String),
    Killed,
    Cancelled,
    StartupFailed(String),
    /// The child failed in a way that a restart cannot fix, such as a disk failure.
    Fatal(String),
}

impl ExitReason {
    fn truncated(self) -> Self {
        let truncate = |message: String| match message.char_indices().nth(MAX_REASON_CHARS) {
            Some((at, _)) => format!("{}…", &message[..at]),
            None => message,
        };
        match self {
            Self::Failed(message) => Self::Failed(truncate(message)),
            Self::StartupFailed(message) => Self::StartupFailed(truncate(message)),
            Self::Fatal(message) => Self::Fatal(truncate(message)),
            other => other,
        }
    }
}

impl fmt::Display for ExitReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Normal => f.write_str("stopped"),
            Self::Failed(message) | Self::Fatal(message) => write!(f, "failed: {message}"),
            Self::Killed => f.write_str("killed"),
            Self::Cancelled => f.write_str("cancelled"),
            Self::StartupFailed(message) => write!(f, "did not start: {message}"),
        }
    }
}

/// A child lifecycle event reported to a [`Supervision`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SupervisionInput {
    /// The child at this index started.
    ChildStarted(usize),
    /// A child exited without being stopped by the supervisor.
    ChildExited { child: usize, reason: ExitReason },
}

/// An action that the supervisor must execute. Actions are executed in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SupervisionAction {
    /// Stop these children one at a time.
    Stop {
        /// Child indices, in reverse declaration order.
        children: Vec<usize>,
    },
    /// Start these children one at a time after a delay, superseding any pending restart.
    Restart {
        /// Child indices, in declaration order.
        children: Vec<usize>,
        after: Duration,
    },
    /// Stop all children and fail.
    Escalate { reason: String },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChildFailure {
    /// The time since the node started.
    pub at: Duration,
    pub child: String,
    pub reason: ExitReason,
}

/// The state of a child as tracked by its supervisor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ChildState {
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
    state: ChildState,
    consecutive_exits: u32,
    exits: u64,
}

impl Child {
    const fn new(name: String, restart: Restart, due: Duration) -> Self {
        Self { name, restart, state: ChildState::Pending(due), consecutive_exits: 0, exits: 0 }
    }

    /// Counts an exit. One after a `healthy` uptime starts a new series of consecutive exits.
    fn record_exit(&mut self, now: Duration, healthy: Duration) {
        let was_healthy =
            matches!(self.state, ChildState::Up(since) if now.saturating_sub(since) >= healthy);
        self.consecutive_exits =
            if was_healthy { 1 } else { self.consecutive_exits.saturating_add(1) };
        self.exits += 1;
        self.state = ChildState::Down;
    }

    fn should_restart(&self, reason: &ExitReason) -> bool {
        if is_live(Mutant::SecondCrashForgotten) && self.exits == 2 {
            return false;
        }
        match self.restart {
            Restart::Permanent => true,
            Restart::Transient => *reason != ExitReason::Normal,
            Restart::Temporary => false,
        }
    }
}

/// The state machine of one supervisor. Report every start and every unrequested exit to it.
#[derive(Clone, Debug)]
pub struct Supervision {
    policy: SupervisorPolicy,
    children: Vec<Child>,
    restarts: VecDeque<Duration>,
    failures: VecDeque<ChildFailure>,
    escalated: bool,
    rng: Rng,
}

impl Supervision {
    /// Creates a machine whose children are all about to start. `seed` seeds the backoff jitter.
    pub fn new(
        policy: SupervisorPolicy,
        children: impl IntoIterator<Item = (String, Restart)>,
        seed: u64,
    ) -> Self {
        let child = |(name, restart)| Child::new(name, restart, Duration::ZERO);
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
    pub fn insert(&mut self, now: Duration, index: usize, name: String, restart: Restart) {
        let child = Child::new(name, restart, now);
        if let Some(old) = self.children.get_mut(index) {
            *old = child;
        } else if index == self.children.len() {
            self.children.push(child);
        }
    }

    /// Marks a child as permanently stopped, so that its exit is ignored.
    pub fn retire(&mut self, child: usize) {
        if let Some(child) = self.children.get_mut(child) {
            child.state = ChildState::Down;
        }
    }

    /// Appends the actions that result from `input` to `out`; none after an escalation.
    pub fn step(
        &mut self,
        now: Duration,
        input: SupervisionInput,
        out: &mut Vec<SupervisionAction>,
    ) {
        match input {
            SupervisionInput::ChildStarted(child) => {
                if let Some(child) = self.children.get_mut(child) {
                    child.state = ChildState::Up(now);
                }
            }
            SupervisionInput::ChildExited { child, reason } if child < self.children.len() => {
                self.on_exit(now, child, reason.truncated(), out);
            }
            SupervisionInput::ChildExited { .. } => {}
        }
    }

    fn on_exit(
        &mut self,
        now: Duration,
        index: usize,
        reason: ExitReason,
        out: &mut Vec<SupervisionAction>,
    ) {
        let child = &mut self.children[index];
        if self.escalated || child.state == ChildState::Down {
            return;
        }
        child.record_exit(now, self.policy.backoff.healthy);

        let name = child.name.clone();
        if reason != ExitReason::Normal {
            self.record_failure(ChildFailure {
                at: now,
                child: name.clone(),
                reason: reason.clone(),
            });
        }

        if let ExitReason::Fatal(_) = reason {
            return self.escalate(format!("`{name}` {reason}"), out);
        }
        if !self.children[index].should_restart(&reason) {
            return;
        }
        if self.exceeds_intensity(now) {
            let RestartIntensity { restarts, window } = self.policy.intensity;
            let cause = format!(
                "more than {restarts} restarts in {window:?}; last exit: `{name}` {reason}"
            );
            return self.escalate(cause, out);
        }

        let consecutive_exits = self.children[index].consecutive_exits;
        let after = self.policy.backoff.delay(consecutive_exits, &mut self.rng);
        self.restart(now, index, after, out);
    }

    fn record_failure(&mut self, failure: ChildFailure) {
        if self.failures.len() == MAX_RECENT_FAILURES {
            self.failures.pop_front();
        }
        self.failures.push_back(failure);
    }

    fn escalate(&mut self, reason: String, out: &mut Vec<SupervisionAction>) {
        self.escalated = true;
        out.push(SupervisionAction::Escalate { reason });
    }

    /// Counts a restart, and returns whether the window now has too many.
    fn exceeds_intensity(&mut self, now: Duration) -> bool {
        let RestartIntensity { restarts, window } = self.policy.intensity;
        while self.restarts.front().is_some_and(|&at| now.saturating_sub(at) > window) {
            self.restarts.pop_front();
        }
        self.restarts.push_back(now);
        self.restarts.len() > restarts as usize
    }

    /// Restarts the child that has exited, and the siblings that the strategy includes.
    fn restart(
        &mut self,
        now: Duration,
        exited: usize,
        after: Duration,
        out: &mut Vec<SupervisionAction>,
    ) {
        let affected = match self.policy.strategy {
            Strategy::OneForOne => exited..exited + 1,
            Strategy::RestForOne => exited..self.children.len(),
            Strategy::OneForAll => 0..self.children.len(),
        };

        // They start together, and no earlier than any of them was already due.
        let mut due = now + after;
        let mut stop = Vec::new();
        let mut start = Vec::new();
        for index in affected {
            let child = &mut self.children[index];
            match child.state {
                ChildState::Up(_) => stop.push(index),
                ChildState::Pending(at) => due = due.max(at),
                // A sibling that is down stays down. The exited child was only just marked so.
                ChildState::Down if index != exited => continue,
                ChildState::Down => {}
            }
            // A temporary sibling is stopped with the others, but never restarted.
            if index == exited || child.restart != Restart::Temporary {
                start.push(index);
            } else {
                child.state = ChildState::Down;
            }
        }

        for &index in &start {
            self.children[index].state = ChildState::Pending(due);
        }
        if !stop.is_empty() {
            stop.reverse();
            out.push(SupervisionAction::Stop { children: stop });
        }
        out.push(SupervisionAction::Restart { children: start, after: due.saturating_sub(now) });
    }

    pub const fn policy(&self) -> &SupervisorPolicy {
        &self.policy
    }

    pub fn child_state(&self, child: usize) -> Option<ChildState> {
        self.children.get(child).map(|child| child.state)
    }

    /// Returns the number of unrequested exits of `child`.
    pub fn exits(&self, child: usize) -> u64 {
        self.children.get(child).map_or(0, |child| child.exits)
    }

    /// Returns the number of restarts in the window that ends at `now`.
    pub fn recent_restarts(&self, now: Duration) -> usize {
        let window = self.policy.intensity.window;
        self.restarts.iter().filter(|&&at| now.saturating_sub(at) <= window).count()
    }

    /// Returns the most recent failures, oldest first.
    pub fn failures(&self) -> impl ExactSizeIterator<Item = &ChildFailure> {
        self.failures.iter()
    }

    pub const fn has_escalated(&self) -> bool {
        self.escalated
    }
}
