//! The detector actor, which runs one detector of one shard on a dedicated, abandonable thread.
//!
//! A stuck thread cannot be killed, so the shard's ensemble actor abandons it: it is left running,
//! and a new one takes over.

use super::messages::{DetectorMessage, EnsembleMessage};
use crate::mailbox::{Envelope, Inbox};
use crate::observe::Observed;
use crate::ports::{Buggify, Clock, ThreadMode};
use crate::worker::{
    AbandonedThreads, Deliver, Factory, JobOutcome, ScoringThread, SubmitError, WorkerConfig,
    WorkerStatus,
};
use detection::scorers::Scorers;
use domain::DetectorKind;
use domain::limits::SHARD_CREDITS;
use domain::verdict::Absence;
use features::FeatureBatch;
use models::detector::{BatchScores, RowScore};
use prometheus_client::metrics::histogram::Histogram;
use ractor::{Actor, ActorProcessingErr, ActorRef};
use std::sync::Arc;

/// A ticket, which is the batch's sequence number, and the batch to score.
type Job = (u64, Arc<FeatureBatch>);
/// A ticket and the result of scoring its batch.
type JobResult = (u64, Result<BatchScores, Absence>);

#[derive(Clone)]
pub struct DetectorActor {
    pub kind: DetectorKind,
    /// The name of the scoring thread, made of the shard and the detector.
    pub name: String,
    /// The ensemble that sends the batches and receives the scores.
    pub ensemble: Inbox<EnsembleMessage>,
    /// The clock for the thread's heartbeat.
    pub clock: Arc<dyn Clock>,
    /// The node-wide count of abandoned threads.
    pub abandoned: Arc<AbandonedThreads>,
    /// Injects faults in chaos tests.
    pub buggify: Arc<dyn Buggify>,
    pub threads: ThreadMode,
    /// Records the time to score each batch.
    pub inference: Histogram,
    pub observed: Observed<Option<WorkerStatus>>,
}

pub struct DetectorState {
    thread: ScoringThread<Job, JobResult>,
    /// The last batch that a simulated hang has left unanswered.
    stuck_ticket: Option<u64>,
}

impl DetectorActor {
    const fn stuck_fault_point(&self) -> &'static str {
        fault_points(self.kind).stuck
    }

    fn start_thread(
        &self,
        myself: ActorRef<<Self as Actor>::Msg>,
    ) -> ScoringThread<Job, JobResult> {
        let config = WorkerConfig {
            name: self.name.clone(),
            // Room for the shard's in-flight batches, plus the one being scored.
            capacity: SHARD_CREDITS + 1,
            factory: self.scorer_factory(),
            deliver: self.outcome_router(myself),
            clock: Arc::clone(&self.clock),
            abandoned: Arc::clone(&self.abandoned),
        };

        match self.threads {
            ThreadMode::Dedicated => ScoringThread::start(config),
            ThreadMode::Inline => ScoringThread::inline(config),
        }
    }

    /// Returns a factory of functions that score a batch and record the time that it took.
    fn scorer_factory(&self) -> Factory<Job, JobResult> {
        let kind = self.kind;
        let buggify = Arc::clone(&self.buggify);
        let clock = Arc::clone(&self.clock);
        let inference = self.inference.clone();

        Arc::new(move || {
            let mut scorers = Scorers::new(kind);
            let buggify = Arc::clone(&buggify);
            let clock = Arc::clone(&clock);
            let inference = inference.clone();

            Box::new(move |(ticket, features): Job| {
                let started = clock.now();
                let scores = score(&mut scorers, &features, buggify.as_ref());
                inference.observe(clock.now().saturating_sub(started).as_secs_f64());
                (ticket, scores)
            })
        })
    }

    /// Returns a function that sends scores to the ensemble, and reports a panic to this actor.
    fn outcome_router(&self, myself: ActorRef<<Self as Actor>::Msg>) -> Deliver<JobResult> {
        let detector = self.kind;
        let ensemble = self.ensemble.clone();
        let inbox = Inbox::new();
        inbox.connect(myself);

        // A failed send is safe to ignore: a stopped ensemble or detector is restarted by its
        // supervisor, or repeats the request.
        Arc::new(move |outcome| match outcome {
            JobOutcome::Done((ticket, result)) => {
                let _ = ensemble.send(EnsembleMessage::Scored { ticket, detector, result });
            }
            JobOutcome::Panicked(message) => {
                let _ = inbox.send(DetectorMessage::Panicked(message));
            }
        })
    }
}

impl Actor for DetectorActor {
    type Msg = Envelope<DetectorMessage>;
    type State = DetectorState;
    type Arguments = ();

    async fn pre_start(
        &self,
        myself: ActorRef<Self::Msg>,
        (): (),
    ) -> Result<Self::State, ActorProcessingErr> {
        // Requests to the previous incarnation are lost. On the first start the ensemble is not up
        // yet, so the send may fail.
        let _ = self.ensemble.send(EnsembleMessage::DetectorLost(self.kind));

        let thread = self.start_thread(myself);
        self.observed.publish(Some(thread.status()));
        Ok(DetectorState { thread, stuck_ticket: None })
    }

    async fn handle(
        &self,
        _: ActorRef<Self::Msg>,
        envelope: Self::Msg,
        DetectorState { thread, stuck_ticket }: &mut Self::State,
    ) -> Result<(), ActorProcessingErr> {
        let (message, _guard) = envelope.open();
        match message {
            // Inline mode has no thread that could hang, so simulate a hang by not responding.
            DetectorMessage::Score { ticket, .. }
                if self.threads == ThreadMode::Inline
                    && self.buggify.fires(self.stuck_fault_point()) =>
            {
                *stuck_ticket = Some(ticket);
            }
            DetectorMessage::Score { ticket, features } => {
                if !submit_or_revive(thread, (ticket, features)) {
                    let lost = EnsembleMessage::DetectorLost(self.kind);
                    self.ensemble.send(lost).map_err(|e| e.to_string())?;
                }
            }
            DetectorMessage::Abandon => {
                tracing::warn!(thread = self.name, "abandoning stuck detector thread");
                thread.abandon();
                self.observed.publish(Some(thread.status()));

                // A real thread may answer just as it is abandoned. The simulated one always does,
                // with a failure that a verdict would show if the ensemble used it.
                if let Some(ticket) = stuck_ticket.take() {
                    let (detector, result) = (self.kind, Err(Absence::Failed));
                    let _ =
                        self.ensemble.send(EnsembleMessage::Scored { ticket, detector, result });
                }
            }
            // The thread could continue, but failing the actor lets its supervisor count the panic
            // and apply its policy.
            DetectorMessage::Panicked(message) => {
                return Err(format!("scoring panicked: {message}").into());
            }
        }
        Ok(())
    }
}

/// Submits a job, on a new thread if there is none. Returns `false` if none can be started.
fn submit_or_revive<Req: Send + 'static, Resp: Send + 'static>(
    thread: &mut ScoringThread<Req, Resp>,
    job: Req,
) -> bool {
    match thread.submit(job) {
        Ok(()) => true,
        // A full queue means that the thread is stuck. Only the ensemble's timeout replaces it, and
        // reporting the loss would cancel that timeout.
        Err(SubmitError::Full(_)) => true,
        Err(SubmitError::Dead(job)) => thread.revive() && thread.submit(job).is_ok(),
    }
}

/// Scores a batch, applying any injected faults.
fn score(
    scorers: &mut Scorers,
    features: &FeatureBatch,
    buggify: &dyn Buggify,
) -> Result<BatchScores, Absence> {
    let DetectorFaults { panic, error, stuck, nan } = fault_points(scorers.kind());
    assert!(!buggify.fires(panic), "injected fault");
    if buggify.fires(error) {
        return Err(Absence::Failed);
    }
    while buggify.fires(stuck) {
        std::hint::spin_loop();
    }

    let mut scores = scorers.score(features).map_err(|error| {
        tracing::warn!(detector = scorers.kind().name(), %error, "failed to score batch");
        Absence::Failed
    })?;

    if buggify.fires(nan) {
        for row in scores.iter_mut().flatten().flatten() {
            *row = RowScore::Score(f32::NAN);
        }
    }
    Ok(scores)
}

/// The names of the points at which chaos tests inject faults into a detector.
#[derive(Clone, Copy, Debug)]
pub struct DetectorFaults {
    pub panic: &'static str,
    pub error: &'static str,
    /// A busy loop.
    pub stuck: &'static str,
    /// Scores that are not numbers.
    pub nan: &'static str,
}

pub const fn fault_points(kind: DetectorKind) -> DetectorFaults {
    let [panic, error, stuck, nan] = match kind {
        DetectorKind::Forest => ["forest.panic", "forest.error", "forest.stuck", "forest.nan"],
        DetectorKind::Sequence => {
            ["sequence.panic", "sequence.error", "sequence.stuck", "sequence.nan"]
        }
        DetectorKind::Bayes => ["bayes.panic", "bayes.error", "bayes.stuck", "bayes.nan"],
        DetectorKind::Neighbours => {
            ["neighbours.panic", "neighbours.error", "neighbours.stuck", "neighbours.nan"]
        }
        DetectorKind::Labelled => {
            ["labelled.panic", "labelled.error", "labelled.stuck", "labelled.nan"]
        }
        DetectorKind::Users => ["users.panic", "users.error", "users.stuck", "users.nan"],
        DetectorKind::WindowForest | DetectorKind::Pca | DetectorKind::Mixture => {
            ["windows.panic", "windows.error", "windows.stuck", "windows.nan"]
        }
        DetectorKind::Destinations | DetectorKind::ProcessTrees => {
            ["pretrained.panic", "pretrained.error", "pretrained.stuck", "pretrained.nan"]
        }
    };
    DetectorFaults { panic, error, stuck, nan }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::Timestamp;
    use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
    use std::time::Duration;

    #[derive(Debug)]
    struct StoppedClock;

    impl Clock for StoppedClock {
        fn now(&self) -> Duration {
            Duration::ZERO
        }

        fn wall(&self) -> Timestamp {
            Timestamp::default()
        }
    }

    #[test]
    fn job_that_revives_the_thread_is_scored() {
        let has_failed = AtomicBool::new(false);
        let factory: Factory<u64, u64> = Arc::new(move || {
            assert!(has_failed.swap(true, SeqCst), "the first start fails");
            Box::new(|job| job)
        });
        let (sender, outcomes) = std::sync::mpsc::channel();
        let mut thread = ScoringThread::inline(WorkerConfig {
            name: "forest".into(),
            capacity: 1,
            factory,
            deliver: Arc::new(move |outcome| sender.send(outcome).unwrap()),
            clock: Arc::new(StoppedClock),
            abandoned: Arc::default(),
        });

        assert!(submit_or_revive(&mut thread, 7));
        assert_eq!(outcomes.try_recv(), Ok(JobOutcome::Done(7)));
    }
}
