//! The actor of one collector. Every node has one, but it reads only while its node holds the lease
//! on the collector's site, so that the records stay in the regions that the site allows.

pub mod queue;
pub mod reader;

use super::{Collectors, Lease, Status};
use crate::config::CollectorConfig;
use crate::error::{DeliveryError, FetchError};
use crate::journal::Journal;
use crate::services::session::Session;
use crate::services::{Driver, sqs};
use actors::behavior::{Behavior, Context, Handled};
use datapath::protocol::message::Durability;
use domain::Timestamp;
use formatting::time;
use host::timezone::Timezone;
use ingest::gateway::{self, ARCHIVE_RETRY_DELAY, IngestPosition, PushRequest};
use platform::clock::instant;
use queue::{QueueReader, QueueRound};
use reader::ApiReader;
use serde::Serialize;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The interval at which the actor checks its lease, and retries after a failure of the cluster.
const TICK: Duration = Duration::from_secs(2);

/// The pause after a first failure, which doubles with each further one up to the maximum.
const FIRST_BACKOFF: Duration = Duration::from_secs(15);
const MAX_BACKOFF: Duration = Duration::from_mins(10);

/// The time for which a message that cannot be read counts as a problem. It returns sooner.
const UNREAD_MESSAGE_TIME: Duration = Duration::from_mins(10);

/// The bytes of records that one round reads.
const ROUND_BYTES: usize = 32 << 20;

pub enum CollectorMessage {
    Poll,
    /// A test has ended, after which an administrator expects no further wait.
    Tested,
}

/// The reason why a round has ended early.
#[derive(Debug, thiserror::Error)]
pub enum RoundError {
    #[error(transparent)]
    Fetch(#[from] FetchError),
    #[error(transparent)]
    Delivery(#[from] DeliveryError),
}

struct Failure {
    error: FetchError,
    count: u32,
    retry_at: Instant,
}

/// The logs whose last read has failed.
#[derive(Default)]
pub struct Failures(BTreeMap<String, Failure>);

impl Failures {
    pub fn record(&mut self, log: &str, error: FetchError) {
        let count = self.0.get(log).map_or(0, |failure| failure.count);
        let backoff = FIRST_BACKOFF.saturating_mul(2_u32.saturating_pow(count)).min(MAX_BACKOFF);
        let wait = match error {
            FetchError::Unavailable { retry_after: Some(wait), .. } => wait.max(FIRST_BACKOFF),
            _ => backoff,
        };
        let failure = Failure { error, count: count + 1, retry_at: instant() + wait };
        self.0.insert(log.to_owned(), failure);
    }

    pub fn clear(&mut self, log: &str) {
        self.0.remove(log);
    }

    pub fn is_waiting(&self, log: &str) -> bool {
        self.0.get(log).is_some_and(|failure| instant() < failure.retry_at)
    }

    /// Returns the error of a log. A single temporary failure is no problem yet.
    fn problem(&self, log: &str) -> Option<String> {
        let Failure { error, count, .. } = self.0.get(log)?;
        (*count > 1 || !matches!(error, FetchError::Unavailable { .. })).then(|| error.to_string())
    }
}

/// Passes a collector's records to the analysis.
pub struct Delivery<'a> {
    collectors: &'a Collectors,
    lease: &'a Lease,
    pub source: String,
}

impl Delivery<'_> {
    /// Returns once the records of each stream have durable verdicts.
    ///
    /// The caller has stored its intent before. If the lease still holds now, any successor will
    /// therefore find that intent.
    pub async fn analyze(&self, streams: &[(&[u8], IngestPosition)]) -> Result<(), DeliveryError> {
        if !self.collectors.holds(self.lease) {
            return Err(DeliveryError::LeaseLost);
        }
        let request = PushRequest {
            source: &self.source,
            site: Some(&self.lease.site),
            records: &[],
            timezone: &Timezone::default(),
            is_live: false,
            is_trusted: true,
            can_retry: true,
            durability: Durability::Region,
            wants_scores: false,
        };
        Ok(self.collectors.deps.gateway.append_merged(request, streams).await?)
    }

    /// Raises a warning about records that are lost.
    pub fn report(&self, problem: &str) {
        self.collectors.deps.gateway.stats().record_error(&self.source, problem);
    }
}

enum Reader {
    Api(ApiReader),
    /// With the latest message that had to stay in the queue, and the time at which it was seen.
    Queue(QueueReader, Option<(Instant, Timestamp, FetchError)>),
}

/// The state while this node runs the collector.
struct Tenure {
    lease: Lease,
    journal: Journal,
    reader: Reader,
}

/// The state that the actor console shows.
#[derive(Clone, Serialize)]
pub struct ActorStatus {
    is_owner: bool,
}

/// Polls one collector while this node owns its site.
pub struct CollectorActor {
    collectors: Arc<Collectors>,
    config: Arc<CollectorConfig>,
    tenure: Option<Tenure>,
    failures: Failures,
    poll_at: Instant,
}

impl CollectorActor {
    pub fn new(collectors: Arc<Collectors>, config: Arc<CollectorConfig>) -> Self {
        let failures = Failures::default();
        Self { collectors, config, tenure: None, failures, poll_at: instant() }
    }

    /// Runs a round if one is due. Returns whether the next should follow at once.
    async fn poll(&mut self) -> bool {
        let Some(lease) = self.collectors.lease(&self.config.spec) else {
            self.tenure = None;
            self.collectors.set_status(&self.config.name, None);
            return false;
        };
        self.tenure.take_if(|tenure| tenure.lease != lease);
        if instant() < self.poll_at {
            return false;
        }

        let result = self.round(lease).await;
        let interval = Duration::from_secs(self.config.spec.interval_secs.into());
        let (pause, problem) = match result {
            Ok(has_more) => (if has_more { Duration::ZERO } else { interval }, None),
            Err(RoundError::Fetch(error)) => {
                for log in self.config.spec.selected_logs() {
                    self.failures.record(&log, error.clone());
                }
                (FIRST_BACKOFF, None)
            }
            Err(RoundError::Delivery(DeliveryError::Analysis(
                error @ gateway::Error::NotArchived(_),
            ))) => (ARCHIVE_RETRY_DELAY, Some(error.to_string())),
            Err(RoundError::Delivery(error)) => (TICK, Some(error.to_string())),
        };

        self.publish_status(problem.clone());
        // After a failed write, only the stored journal says how far it has come.
        self.tenure.take_if(|_| problem.is_some());
        self.poll_at = instant() + pause;
        pause.is_zero()
    }

    async fn round(&mut self, lease: Lease) -> Result<bool, RoundError> {
        // A provider can withdraw the permission at any time.
        let allowed = self.config.spec.check_host_access(self.collectors.has_host_access());
        allowed.map_err(|error| FetchError::Refused(error.to_string()))?;

        let tenure = match self.tenure.take() {
            Some(tenure) => tenure,
            None => self.take_over(lease).await?,
        };
        let Tenure { lease, journal, reader } = self.tenure.insert(tenure);
        if journal.logs().keys().all(|log| self.failures.is_waiting(log)) {
            return Ok(false);
        }

        let delivery =
            Delivery { collectors: &self.collectors, lease, source: self.config.source() };
        let gateway = &self.collectors.deps.gateway;
        let memory = gateway.reserve_text(&delivery.source, Some(&lease.site), ROUND_BYTES).await;
        let _memory = memory.map_err(DeliveryError::from)?;

        let before = oldest_position(journal);
        let has_more = match (reader, self.config.spec.service.driver()) {
            (Reader::Api(reader), Driver::Api(api)) => {
                reader.round(api, journal, &delivery, &mut self.failures).await?
            }
            (Reader::Queue(reader, unread), _) => {
                let round = reader.round(&delivery).await?;
                self.failures.clear(sqs::LOG);
                record_queue_round(round, journal, unread).await?
            }
            // The reader was made for the driver.
            (Reader::Api(_), Driver::Queue(_)) => false,
        };

        let kind = self.config.spec.service.kind();
        let expired = host::clock::wall().plus_secs(-kind.retention_secs());
        if before < expired && oldest_position(journal) >= expired {
            delivery.report(&format!(
                "{} may have deleted records from before {} that were never read",
                kind.title,
                time(expired)
            ));
        }
        Ok(has_more)
    }

    async fn take_over(&self, lease: Lease) -> Result<Tenure, RoundError> {
        let spec = &self.config.spec;
        let (reader, backfill_days) = match spec.service.driver() {
            Driver::Api(_) => {
                let session = Session::new(spec.http_client()?);
                (Reader::Api(ApiReader::new(session)), spec.backfill_days)
            }
            Driver::Queue(settings) => (Reader::Queue(QueueReader::new(spec, settings)?, None), 0),
        };

        let deps = &self.collectors.deps;
        let registers = deps.gateway.registers().map_err(DeliveryError::from)?;
        let start_secs = host::clock::wall().secs() - i64::from(backfill_days) * 86_400;
        let start = Timestamp::from_micros(start_secs * 1_000_000);
        let journal = Journal::open(registers, &self.config, deps.cluster.node_id(), start).await?;
        Ok(Tenure { lease, journal, reader })
    }

    fn publish_status(&self, cluster_problem: Option<String>) {
        let unread = match &self.tenure {
            Some(Tenure { reader: Reader::Queue(_, Some((.., error))), .. }) => Some(error),
            _ => None,
        };

        let mut status = Status::default();
        for log in self.config.spec.selected_logs() {
            let progress = self.tenure.as_ref().and_then(|tenure| tenure.journal.logs().get(&log));
            status.positions.extend(progress.map(|progress| (log.clone(), progress.position)));

            let problem = cluster_problem.clone().or_else(|| self.failures.problem(&log));
            let problem = problem.or_else(|| unread.map(ToString::to_string));
            status.problems.extend(problem.map(|problem| (log, problem)));
        }
        self.collectors.set_status(&self.config.name, Some(status));
    }
}

fn oldest_position(journal: &Journal) -> Timestamp {
    journal.logs().values().map(|progress| progress.position).min().unwrap_or_default()
}

/// Stores the time of the oldest message that may still be in the queue, which gives the lag.
async fn record_queue_round(
    round: QueueRound,
    journal: &mut Journal,
    unread: &mut Option<(Instant, Timestamp, FetchError)>,
) -> Result<bool, DeliveryError> {
    unread.take_if(|(seen_at, ..)| instant() - *seen_at > UNREAD_MESSAGE_TIME);
    if let Some((sent_at, error)) = round.unread {
        *unread = Some((instant(), sent_at, error));
    }

    let backlog = round.oldest.filter(|_| round.has_more);
    let waiting = backlog.into_iter().chain(unread.as_ref().map(|(_, sent_at, _)| *sent_at));
    if let Some(progress) = journal.progress_mut(sqs::LOG) {
        progress.position = waiting.min().unwrap_or_else(host::clock::wall);
    }
    journal.save().await?;
    Ok(round.has_more)
}

impl Behavior for CollectorActor {
    type Message = CollectorMessage;
    type Status = ActorStatus;

    fn start(&mut self, cx: &mut Context<CollectorMessage>) {
        cx.schedule(Duration::ZERO, CollectorMessage::Poll);
    }

    async fn handle(
        &mut self,
        message: CollectorMessage,
        cx: &mut Context<CollectorMessage>,
    ) -> Handled {
        if matches!(message, CollectorMessage::Tested) {
            self.poll_at = instant();
            self.failures.0.values_mut().for_each(|failure| failure.retry_at = instant());
        }
        let pause = if self.poll().await { Duration::ZERO } else { TICK };
        cx.schedule(pause, CollectorMessage::Poll);
        Ok(())
    }

    fn status(&self) -> ActorStatus {
        ActorStatus { is_owner: self.tenure.is_some() }
    }
}
