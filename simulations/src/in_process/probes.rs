//! Applies a plan's timings to a node, and records its log entries and verdicts.
//!
//! The plan's clients generate each line of their logs from the seed, so the true nature of a
//! scored event can be derived again and recorded beside the verdict.

use super::observer::{LogObserver, Observer, RaftFiles};
use crate::ingest::{LINE_LEN, client_of};
use crate::journal::{JournalEvent, VerdictRecord};
use crate::operations::describe_event;
use crate::plan::{Micros, Plan};
use actors::detection::observer::VerdictObserver;
use actors::ports::Buggify;
use bootstrap::Instrumentation;
use cluster::consensus::TimingProfile;
use cluster::member::MemberDeps;
use cluster::topology::ClusterView;
use datapath::Layout;
use domain::verdict::Absence;
use domain::{Ballot, SourceNames, Verdict, lock};
use features::FeatureBatch;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The instrumentation of one process.
pub struct Probes {
    pub node: usize,
    pub plan: Arc<Plan>,
    pub observer: Arc<Mutex<Observer>>,
    pub files: RaftFiles,
    pub fault_points: Arc<dyn Buggify>,
}

impl Instrumentation for Probes {
    fn adjust_member(&self, deps: MemberDeps) -> MemberDeps {
        let node = self.node;
        let observer = Arc::clone(&self.observer);
        let applied = deps.storage.applied();
        let log = LogObserver::new(Arc::clone(&observer), node, applied, self.files.clone());

        let tuning = &self.plan.tuning;
        let compare_every = Duration::from_micros(tuning.compare_every);
        let on_collected =
            move |id, last| lock(&observer).record(node, JournalEvent::Collected(id, last));
        let findings = deps
            .findings
            .with_retention(Duration::from_micros(tuning.retention))
            .with_sync_interval(compare_every, compare_every * 2)
            .with_observer(Arc::new(on_collected));

        let (heartbeat, election_min, election_max) = tuning.consensus;
        let profile = TimingProfile {
            heartbeat: Duration::from_micros(heartbeat),
            election_min: Duration::from_micros(election_min),
            election_max: Duration::from_micros(election_max),
            install_snapshot: Duration::from_secs(5),
        };
        let storage = deps.storage.with_observer(Arc::new(log));
        MemberDeps { storage, findings, profile, snapshot_every: tuning.snapshot_entries, ..deps }
    }

    fn verdict_observer(
        &self,
        sources: &SourceNames,
        view: &Arc<dyn ClusterView>,
    ) -> Arc<dyn VerdictObserver> {
        Arc::new(VerdictRecorder {
            node: self.node,
            observer: Arc::clone(&self.observer),
            sources: sources.clone(),
            view: Arc::clone(view),
        })
    }

    fn fault_points(&self) -> Arc<dyn Buggify> {
        Arc::clone(&self.fault_points)
    }

    fn checkpoint_interval(&self) -> Duration {
        Duration::from_micros(self.plan.tuning.compare_every)
    }
}

/// Records verdicts in the journal as they are produced.
struct VerdictRecorder {
    node: usize,
    observer: Arc<Mutex<Observer>>,
    sources: SourceNames,
    view: Arc<dyn ClusterView>,
}

impl VerdictObserver for VerdictRecorder {
    fn on_verdicts(&self, features: &Arc<FeatureBatch>, verdicts: &[Verdict], took: Duration) {
        let batch = &features.batch;
        let mut observer = lock(&self.observer);
        let plan = Arc::clone(&observer.plan);
        let now = observer.now();

        let epoch = self.view.analysis_epochs().get(&batch.site.0.into()).copied();
        // A layout divides a site's events into parts, and order holds only within a part. The
        // journal therefore gets the part's ID (its slice) as the workload.
        let site = u32::from(batch.site.0);
        let slice = Layout::containing(&*self.view, site)
            .map_or(site, |(layout, index)| layout.slice(index));

        // Only the reply that a hung detector sends when it is abandoned reports a failure.
        let is_missing = |reason| {
            let mut votes = verdicts.iter().flat_map(|verdict| &verdict.votes);
            votes.any(|vote| vote.ballot == Ballot::Missing(reason))
        };
        let used = is_missing(Absence::Failed);
        if used || is_missing(Absence::Late) {
            observer.record(self.node, JournalEvent::StaleReply { used });
        }

        for verdict in verdicts {
            let source = self.sources.get(batch.source_of(verdict.event));
            let Some(client) = source.and_then(|name| client_of(&name)) else { continue };
            let Some((workload, _)) = plan.clients().nth(client as usize) else { continue };
            let Some(event) = batch.events.get(verdict.event as usize) else { continue };

            // All lines have one length, and their content can be derived again from their number.
            let line = event.position.offset / LINE_LEN;
            let (host, truth) =
                describe_event(&plan, client as usize, &plan.workloads[workload], line);
            let voted = |ballot: &Ballot| matches!(ballot, Ballot::Voted { .. });
            let dispatched = now.saturating_sub(took.as_micros() as Micros);
            let record = VerdictRecord {
                source: client,
                offset: line + 1,
                workload: slice,
                epoch: epoch.unwrap_or_default(),
                taken: dispatched,
                dispatched,
                decided: now,
                bundle: verdict.bundle,
                host,
                truth,
                voted: verdict.votes.iter().filter(|vote| voted(&vote.ballot)).count() as u32,
                by: verdict.source,
                flagged: verdict.flagged,
            };

            observer.record(self.node, JournalEvent::Verdict(record));
            if verdict.flagged && self.view.is_detached() {
                observer.record(self.node, JournalEvent::Sometimes("detected-while-detached"));
            }
        }
    }
}
