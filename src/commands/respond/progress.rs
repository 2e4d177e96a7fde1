//! Waits briefly for a playbook run or its undo, which a node executes in the background.

use admin::ClusterClient;
use anyhow::{Result, anyhow};
use response_service::message::{RunDetail, RunState, RunStep, StepState};
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// Long enough for a change over SSH or a few API calls. The help of `respond run` states it.
const MAX_WAIT: Duration = Duration::from_secs(5);

const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Polls a run until it has ended, or waits for a person or a timer.
pub async fn wait_until_idle(cluster: &ClusterClient, id: &str) -> Result<RunDetail> {
    poll_until(cluster, id, is_idle).await
}

/// Polls a stopped run until its undo has ended, or waits for a person.
pub async fn wait_for_undo(cluster: &ClusterClient, id: &str) -> Result<RunDetail> {
    poll_until(cluster, id, is_undo_idle).await
}

/// Polls a run until it has taken in an answer, and is idle again.
pub async fn wait_after_answer(cluster: &ClusterClient, before: &RunDetail) -> Result<RunDetail> {
    // A follower may still report the run as it was before the answer.
    let is_ready = |run: &RunDetail| run.decisions != before.decisions && is_idle(run);
    poll_until(cluster, &before.summary.id, is_ready).await
}

/// Polls a run until it `is_ready`. After [`MAX_WAIT`], returns the result of the latest poll.
async fn poll_until(
    cluster: &ClusterClient,
    id: &str,
    is_ready: impl Fn(&RunDetail) -> bool,
) -> Result<RunDetail> {
    let mut latest = Err(anyhow!("no node responded in time"));
    let poll = async {
        loop {
            // Errors are retried, because a follower may not have heard of the new run yet.
            latest = cluster.get_run(id).await.map_err(anyhow::Error::from);
            if latest.as_ref().is_ok_and(&is_ready) {
                break;
            }
            sleep(POLL_INTERVAL).await;
        }
    };
    let _timed_out = timeout(MAX_WAIT, poll).await;
    latest
}

fn is_idle(run: &RunDetail) -> bool {
    run.summary.status != RunState::Running || is_delayed(&run.steps)
}

fn is_undo_idle(run: &RunDetail) -> bool {
    // A follower may still report the run as it was before the stop.
    let is_outdated = run.summary.undo.is_none() && run.summary.can_undo;
    !is_outdated && run.summary.status != RunState::Running
}

/// Returns whether a run without pending questions has nothing to do until a step's delay ends.
pub fn is_delayed(steps: &[RunStep]) -> bool {
    // Steps that have not started are also `Waiting`, but have no time.
    let has_timer =
        steps.iter().any(|step| step.status == StepState::Waiting && step.since.is_some());

    // A condition or loop is `Running` for as long as its branches, which follow it in the list.
    let is_acting = steps.iter().enumerate().any(|(index, step)| {
        let has_branches = steps.get(index + 1).is_some_and(|next| next.depth > step.depth);
        step.status == StepState::Running && !has_branches
    });
    has_timer && !is_acting
}

#[cfg(test)]
mod tests {
    use super::*;
    use StepState::{Running, Waiting};

    fn step(status: StepState, depth: usize) -> RunStep {
        let since = Some("2026-01-05T08:00:00Z".to_owned());
        RunStep { name: String::new(), status, since, result: String::new(), depth }
    }

    #[test]
    fn run_is_delayed_only_if_no_branch_is_acting() {
        assert!(is_delayed(&[step(Running, 0), step(Waiting, 1)]));
        assert!(!is_delayed(&[step(Running, 0), step(Running, 1), step(Waiting, 1)]));
        assert!(!is_delayed(&[step(Running, 0), step(Waiting, 1), step(Running, 1)]));
    }

    #[test]
    fn step_that_has_not_started_is_no_delay() {
        assert!(!is_delayed(&[RunStep { since: None, ..step(Waiting, 0) }]));
    }
}
