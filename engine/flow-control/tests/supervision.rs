//! Tests of supervision decisions and of invariants under arbitrary child behavior.

use flow_control::supervision::{
    ChildState, ExitReason, MAX_RECENT_FAILURES, Restart, RestartIntensity, Strategy, Supervision,
    SupervisionAction, SupervisionInput, SupervisorPolicy,
};
use proptest::prelude::*;
use std::time::Duration;

const MS: Duration = Duration::from_millis(1);

fn supervision(strategy: Strategy, children: &[Restart]) -> Supervision {
    let named = children.iter().enumerate().map(|(i, &r)| (format!("c{i}"), r));
    let mut s = Supervision::new(SupervisorPolicy::new(strategy), named, 7);
    for child in 0..children.len() {
        s.step(Duration::ZERO, SupervisionInput::ChildStarted(child), &mut Vec::new());
    }
    s
}

fn exit(
    s: &mut Supervision,
    now: Duration,
    child: usize,
    reason: ExitReason,
) -> Vec<SupervisionAction> {
    let mut out = Vec::new();
    s.step(now, SupervisionInput::ChildExited { child, reason }, &mut out);
    out
}

fn stopped(actions: &[SupervisionAction]) -> Vec<usize> {
    let stop = actions.iter().find_map(|a| match a {
        SupervisionAction::Stop { children } => Some(children.clone()),
        _ => None,
    });
    stop.unwrap_or_default()
}

fn restarted(actions: &[SupervisionAction]) -> (Vec<usize>, Duration) {
    let restart = actions.iter().find_map(|a| match a {
        SupervisionAction::Restart { children, after } => Some((children.clone(), *after)),
        _ => None,
    });
    restart.unwrap_or_default()
}

#[test]
fn each_strategy_restarts_expected_siblings() {
    let all = [Restart::Permanent; 4];
    for (strategy, stop, start) in [
        (Strategy::OneForOne, vec![], vec![1]),
        (Strategy::RestForOne, vec![3, 2], vec![1, 2, 3]),
        (Strategy::OneForAll, vec![3, 2, 0], vec![0, 1, 2, 3]),
    ] {
        for reason in [
            ExitReason::Normal,
            ExitReason::Killed,
            ExitReason::Cancelled,
            ExitReason::Failed("x".into()),
            ExitReason::StartupFailed("x".into()),
        ] {
            let mut s = supervision(strategy, &all);
            let actions = exit(&mut s, MS, 1, reason);
            assert_eq!(stopped(&actions), stop);
            assert_eq!(restarted(&actions).0, start);
        }
    }
}

#[test]
fn transient_and_temporary_children_follow_restart_rule() {
    let children = [Restart::Permanent, Restart::Transient, Restart::Temporary];
    let mut s = supervision(Strategy::OneForAll, &children);
    assert_eq!(exit(&mut s, MS, 1, ExitReason::Normal), []);
    assert_eq!(s.child_state(1), Some(ChildState::Down));
    assert_eq!(exit(&mut s, MS, 2, ExitReason::Killed), []);
    assert_eq!(s.failures().len(), 1, "a normal exit is not a failure");
    // The other two are permanently down, so only the first restarts.
    let actions = exit(&mut s, MS, 0, ExitReason::Killed);
    assert_eq!((stopped(&actions), restarted(&actions).0), (vec![], vec![0]));

    let mut s = supervision(Strategy::OneForAll, &children);
    let actions = exit(&mut s, MS, 1, ExitReason::Killed);
    assert_eq!((stopped(&actions), restarted(&actions).0), (vec![2, 0], vec![0, 1]));
}

#[test]
fn second_exit_widens_pending_restart_without_advancing_it() {
    let mut s = supervision(Strategy::RestForOne, &[Restart::Permanent; 3]);
    let (_, first) = restarted(&exit(&mut s, MS, 2, ExitReason::Killed));
    let actions = exit(&mut s, 2 * MS, 0, ExitReason::Killed);
    assert_eq!(stopped(&actions), [1], "the third child is already down");
    let (children, second) = restarted(&actions);
    assert_eq!(children, [0, 1, 2]);
    assert!(2 * MS + second >= MS + first);
}

#[test]
fn fatal_exit_escalates_immediately() {
    for restart in [Restart::Permanent, Restart::Temporary] {
        let mut s = supervision(Strategy::OneForOne, &[restart; 2]);
        let actions = exit(&mut s, MS, 1, ExitReason::Fatal("the disk failed".into()));
        assert!(matches!(&actions[..], [SupervisionAction::Escalate { reason }]
                if reason.contains("disk")));
        assert!(s.has_escalated());
    }
}

#[test]
fn exceeding_intensity_escalates_once() {
    let mut s = supervision(Strategy::OneForOne, &[Restart::Permanent; 2]);
    for i in 0..5 {
        assert!(!restarted(&exit(&mut s, i * MS, 0, ExitReason::Killed)).0.is_empty());
        s.step(i * MS, SupervisionInput::ChildStarted(0), &mut Vec::new());
    }
    let last = exit(&mut s, 6 * MS, 1, ExitReason::Failed("boom".into()));
    let reason = "more than 5 restarts in 10s; last exit: `c1` failed: boom";
    assert_eq!(last, [SupervisionAction::Escalate { reason: reason.into() }]);
    assert!(s.has_escalated());
    assert_eq!(exit(&mut s, 7 * MS, 0, ExitReason::Killed), []);
}

#[test]
fn old_restarts_expire_from_window() {
    let mut s = supervision(Strategy::OneForOne, &[Restart::Permanent]);
    for i in 0..100u32 {
        let now = i * Duration::from_millis(2_100);
        assert!(!restarted(&exit(&mut s, now, 0, ExitReason::Killed)).0.is_empty(), "exit {i}");
        s.step(now, SupervisionInput::ChildStarted(0), &mut Vec::new());
    }
    assert_eq!(s.failures().len(), MAX_RECENT_FAILURES);
    assert_eq!(s.exits(0), 100);
}

#[test]
fn backoff_grows_to_cap_and_resets_when_healthy() {
    let mut policy = SupervisorPolicy::new(Strategy::OneForOne);
    policy.intensity = RestartIntensity { restarts: 1_000, window: Duration::from_secs(10) };
    policy.backoff.jitter = 0.0;
    let mut s = Supervision::new(policy, [("c".to_owned(), Restart::Permanent)], 7);
    let mut now = Duration::ZERO;
    let mut delays = Vec::new();
    for _ in 0..10 {
        let (_, after) = restarted(&exit(&mut s, now, 0, ExitReason::Killed));
        delays.push(after.as_millis());
        now += after;
        s.step(now, SupervisionInput::ChildStarted(0), &mut Vec::new());
    }
    assert_eq!(delays, [20, 40, 80, 160, 320, 640, 1_280, 2_000, 2_000, 2_000]);
    now += policy.backoff.healthy;
    assert_eq!(restarted(&exit(&mut s, now, 0, ExitReason::Killed)).1.as_millis(), 20);
}

#[test]
fn jitter_is_deterministic_and_in_range() {
    let run = |seed| {
        let one = [("c".to_owned(), Restart::Permanent)];
        let mut s = Supervision::new(SupervisorPolicy::new(Strategy::OneForOne), one, seed);
        restarted(&exit(&mut s, MS, 0, ExitReason::Killed)).1
    };
    assert_eq!(run(1), run(1));
    assert_ne!(run(1), run(2));
    assert!((0..100).all(|seed| (10 * MS..=20 * MS).contains(&run(seed))));
}

/// A model that executes the supervisor's actions and tracks which children are up or pending.
struct Model {
    s: Supervision,
    up: Vec<bool>,
    due: Vec<Option<Duration>>,
}

impl Model {
    fn exit(&mut self, now: Duration, child: usize, reason: ExitReason) {
        self.up[child] = false;
        for action in exit(&mut self.s, now, child, reason) {
            match action {
                SupervisionAction::Stop { children } => {
                    children
                        .iter()
                        .for_each(|&c| assert!(self.up[c], "only running children are stopped"));
                    children.iter().for_each(|&c| self.up[c] = false);
                }
                SupervisionAction::Restart { children, after } => {
                    assert!(children.is_sorted());
                    children
                        .iter()
                        .for_each(|&c| assert!(!self.up[c], "only stopped children are started"));
                    children.iter().for_each(|&c| self.due[c] = Some(now + after));
                }
                SupervisionAction::Escalate { .. } => self.up.fill(false),
            }
        }
    }

    fn start_due(&mut self, now: Duration) {
        for child in 0..self.up.len() {
            if self.due[child].is_some_and(|at| at <= now) {
                self.due[child] = None;
                self.up[child] = true;
                self.s.step(now, SupervisionInput::ChildStarted(child), &mut Vec::new());
            }
        }
    }
}

proptest! {
    #[test]
    fn permanent_children_are_up_or_pending_until_escalation(
        strategy in prop_oneof![
            Just(Strategy::OneForOne), Just(Strategy::RestForOne), Just(Strategy::OneForAll)
        ],
        seed: u64,
        steps in proptest::collection::vec((0u32..3_000, 0usize..5, 0u8..3), 0..60),
    ) {
        let kinds = [
            Restart::Permanent, Restart::Transient, Restart::Permanent,
            Restart::Temporary, Restart::Permanent,
        ];
        let named = kinds.iter().enumerate().map(|(i, &r)| (format!("c{i}"), r));
        let s = Supervision::new(SupervisorPolicy::new(strategy), named, seed);
        let mut model = Model { s, up: vec![false; 5], due: vec![Some(Duration::ZERO); 5] };
        let (mut now, mut times) = (Duration::ZERO, Vec::new());
        model.start_due(now);
        for (wait, child, exit_kind) in steps {
            now += wait * MS;
            model.start_due(now);
            if !model.up[child] {
                continue;
            }
            let reason = match exit_kind {
                0 => ExitReason::Normal,
                1 => ExitReason::Killed,
                _ => ExitReason::Failed("x".into()),
            };
            let counted = match kinds[child] {
                Restart::Permanent => true,
                Restart::Transient => reason != ExitReason::Normal,
                Restart::Temporary => false,
            };
            model.exit(now, child, reason);
            if counted {
                times.push(now);
            }
            let recent = times.iter().filter(|&&t| now - t <= Duration::from_secs(10)).count();
            prop_assert_eq!(model.s.has_escalated(), recent > 5);
            if model.s.has_escalated() {
                break;
            }
            for (c, kind) in kinds.iter().enumerate() {
                if *kind == Restart::Permanent {
                    prop_assert!(model.up[c] || model.due[c].is_some(), "child {} forgotten", c);
                }
                let state = model.s.child_state(c).unwrap();
                prop_assert_eq!(model.up[c], matches!(state, ChildState::Up(_)));
                prop_assert_eq!(model.due[c].is_some(), matches!(state, ChildState::Pending(_)));
            }
            prop_assert!(model.s.failures().len() <= MAX_RECENT_FAILURES);
        }
    }
}
