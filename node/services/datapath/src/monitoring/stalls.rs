//! Judges a node's analysis by its results, and finds the actors at which it has stopped.
//!
//! The sites of a node share one pipeline, so they stall together. A stall also arises where the
//! node receives events that no owner accepts.

use crate::RunningState;
use crate::limits::APPEND_TIMEOUT;
use crate::owner::engine::Results;
use actors::detection::features::FeaturesStatus;
use actors::detection::findings::FindingsStatus;
use coordination::stall::STALL_TIME;
use domain::lock;
use flow_control::tree::LifecycleStatus;
use observability::{Stall, StallCause};
use std::collections::BTreeSet;
use std::time::Duration;

const DEALER: &str = "node/dealer";
const FINDINGS: &str = "node/detection/threats";
const COPIES: &str = "node/cluster/copies";
const REPLICATION: &str = "node/cluster/replication";

/// Replaces [`STALL_TIME`] while models train, for which a replay of files waits. That takes
/// seconds, but minutes on a throttled node.
const STALL_TIME_WHILE_TRAINING: Duration = Duration::from_secs(600);

/// An actor that has work is blocked if it has not published its status for this long.
const BLOCKED_TIME: Duration = Duration::from_secs(5);

impl RunningState {
    pub(super) fn stalls(&self) -> Vec<Stall> {
        let refused = self.ingest.stats.waiting.refused_sites();
        let without_owner = refused.into_iter().filter_map(|(workload, waited)| {
            Some(Stall {
                tenant: None,
                sites: vec![self.ingest.view.top_site(workload)?.to_string()],
                cause: StallCause::NoOwner,
                actors: Vec::new(),
                seconds: waited.as_secs(),
            })
        });
        self.pipeline_stall().into_iter().chain(without_owner).collect()
    }

    fn pipeline_stall(&self) -> Option<Stall> {
        let results = self.results();
        let stuck_for = self.observe_progress(results);
        let limit = if results.is_training { STALL_TIME_WHILE_TRAINING } else { STALL_TIME };
        if stuck_for < limit {
            return None;
        }

        let suspended = self.suspended_actors();
        let (cause, actors) = if suspended.is_empty() {
            (StallCause::Hung, self.hung_actors())
        } else {
            (StallCause::Suspended, suspended)
        };
        let sites = self.waiting_sites(stuck_for);
        Some(Stall { tenant: None, sites, cause, actors, seconds: stuck_for.as_secs() })
    }

    fn results(&self) -> Results {
        let directory = self.directory();
        let findings = directory.read::<FindingsStatus>(FINDINGS);
        let features = self.in_each_shard("features");
        let features = features.iter().filter_map(|path| directory.read::<FeaturesStatus>(path));
        let committed_jobs = *self.writer.subscribe().borrow();

        Results {
            batches: findings.map_or(0, |(status, _)| status.batches),
            committed_jobs,
            restored: features.map(|(status, _)| status.restored).sum(),
            is_training: self.pipeline.models.is_training(),
        }
    }

    /// Returns for how long input has waited at some stage, without getting any further.
    fn observe_progress(&self, results: Results) -> Duration {
        let has_jobs = self.writer.unfinished_jobs() > 0;
        let has_requests = self.has_work(DEALER);
        // Verdicts are acknowledged through this actor, and senders wait for that.
        let are_replies_blocked = self.is_blocked(COPIES);

        let mut progress = lock(&self.ingest.local.engine.progress);
        let has_results = std::mem::replace(&mut progress.results, results) != results;
        let has_dealt = std::mem::take(&mut progress.has_dealt);
        let is_waiting = has_jobs || (has_requests && !has_dealt);
        let is_stuck = (is_waiting && !has_results) || are_replies_blocked;
        progress.timer.observe(self.pipeline.clock.now(), is_stuck)
    }

    /// Returns this node's sites that have had input since its last result.
    fn waiting_sites(&self, stuck_for: Duration) -> Vec<String> {
        // The request that got stuck arrived shortly before.
        let margin = APPEND_TIMEOUT + BLOCKED_TIME;
        let since = self.pipeline.clock.now().saturating_sub(stuck_for + margin);
        let arrivals = lock(&self.ingest.local.engine.progress).arrivals.clone();

        let view = &self.ingest.view;
        let names: BTreeSet<String> = arrivals
            .into_iter()
            .filter(|(workload, at)| *at >= since && view.is_assigned(*workload))
            .filter_map(|(workload, _)| Some(view.top_site(workload)?.to_string()))
            .collect();
        names.into_iter().collect()
    }

    fn in_each_shard(&self, actor: &str) -> Vec<String> {
        let path = |shard| format!("node/detection/shard[{shard}]/{actor}");
        (0..self.pipeline.shards).map(path).collect()
    }

    /// Returns the actors behind the dealer by stage, from the last stage to the first.
    fn stages(&self) -> [Vec<String>; 4] {
        [
            vec![COPIES.to_owned()],
            vec![FINDINGS.to_owned()],
            self.in_each_shard("ensemble"),
            self.in_each_shard("features"),
        ]
    }

    fn suspended_actors(&self) -> Vec<String> {
        let needed =
            self.stages().into_iter().flatten().chain([DEALER, REPLICATION].map(String::from));
        let is_suspended =
            |path: &String| self.directory().status(path) == Some(LifecycleStatus::Suspended);
        needed.filter(is_suspended).collect()
    }

    /// Returns the blocked actors of the last stage that has any. Backpressure also blocks the
    /// stages before it.
    fn hung_actors(&self) -> Vec<String> {
        for mut stage in self.stages() {
            stage.retain(|path| self.is_blocked(path));
            if !stage.is_empty() {
                return stage;
            }
        }
        vec![DEALER.to_owned()]
    }

    fn has_work(&self, path: &str) -> bool {
        let mailbox = self.directory().listing(path).and_then(|actor| actor.mailbox);
        mailbox.is_some_and(|mailbox| mailbox.depth > 0)
    }

    fn is_blocked(&self, path: &str) -> bool {
        let status = || self.directory().listing(path).and_then(|actor| actor.observation);
        self.has_work(path) && status().is_some_and(|status| status.age >= BLOCKED_TIME)
    }
}
