//! Actor references that survive restarts, with queue metrics and credit-based backpressure.
//!
//! ractor's mailboxes are unbounded and do not expose their depth. An [`Inbox`] counts the messages
//! it sends. A [`CreditedRef`] also requires a credit per message, which is returned when the
//! message is handled or lost with its actor. Both remain valid when a supervisor restarts the
//! actor. Load shedding is left to the sender.
//!
//! While an operator has suspended an actor, its messages wait in the inbox's own buffer.

mod credited;

pub use credited::{Credit, CreditedRef};

use domain::lock;
use domain::mutants::{Mutant, is_live};
use prometheus_client::metrics::histogram::Histogram;
use ractor::{ActorRef, ActorStatus};
use serde::Serialize;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;
use tokio::sync::{OwnedSemaphorePermit, oneshot, watch};
use tokio::time::Instant;

/// A failed send, which returns the message to the sender.
#[derive(Debug, thiserror::Error)]
pub enum SendError<M> {
    #[error("the component's queue is full")]
    NoCredit(M),
    /// The actor is down but may be restarted.
    #[error("an internal component is stopped or restarting; retry, or see `watchfire actors`")]
    Down(M),
}

impl<M> SendError<M> {
    pub fn into_message(self) -> M {
        match self {
            Self::NoCredit(message) | Self::Down(message) => message,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CallError {
    /// The actor is down, so the request was not sent.
    #[error("an internal component is stopped or restarting; retry, or see `watchfire actors`")]
    Down,
    /// The actor stopped or dropped the request before responding.
    #[error("the component dropped the request without responding")]
    Dropped,
    /// The call timed out. The request may or may not have been handled.
    #[error("request timed out")]
    Timeout,
}

/// A message sent through an [`Inbox`], together with its [`MessageGuard`].
#[derive(Debug)]
pub struct Envelope<M> {
    message: M,
    guard: MessageGuard,
    sent_at: Instant,
}

/// An envelope never leaves its node, so it is not serializable.
impl<M: Send + 'static> ractor::Message for Envelope<M> {}

impl<M> Envelope<M> {
    /// Returns the message and its guard. Hold the guard until the message is handled, because
    /// dropping it returns the sender's credit.
    pub fn open(mut self) -> (M, MessageGuard) {
        let now = Instant::now();
        if let Some(wait) = self.guard.counters.wait.get() {
            wait.observe((now - self.sent_at).as_secs_f64());
        }
        self.guard.opened_at = Some(now);
        (self.message, self.guard)
    }
}

/// The guard of an in-flight message. Dropping it updates the metrics and returns the credit.
#[derive(Debug)]
pub struct MessageGuard {
    counters: Arc<MailboxCounters>,
    credit: Option<OwnedSemaphorePermit>,
    /// `None` while the message is queued. One that is dropped unopened counts as lost.
    opened_at: Option<Instant>,
}

impl Drop for MessageGuard {
    fn drop(&mut self) {
        if is_live(Mutant::RoomLeaks) && self.counters.sent.load(Relaxed).is_multiple_of(100) {
            std::mem::forget(self.credit.take());
        }
        self.counters.depth.fetch_sub(1, Relaxed);
        match self.opened_at {
            Some(at) => self.counters.busy.fetch_add(at.elapsed().as_nanos() as u64, Relaxed),
            None => self.counters.lost.fetch_add(1, Relaxed),
        };
    }
}

#[derive(Debug, Default)]
struct MailboxCounters {
    depth: AtomicUsize,
    high_water: AtomicUsize,
    sent: AtomicU64,
    lost: AtomicU64,
    /// The total handling time, in nanoseconds.
    busy: AtomicU64,
    /// The time that messages spend queued, once the actor is in a supervision tree.
    wait: OnceLock<Histogram>,
}

impl MailboxCounters {
    fn enqueue(self: &Arc<Self>, credit: Option<OwnedSemaphorePermit>) -> MessageGuard {
        let depth = self.depth.fetch_add(1, Relaxed) + 1;
        self.high_water.fetch_max(depth, Relaxed);
        MessageGuard { counters: Arc::clone(self), credit, opened_at: None }
    }

    fn metrics(&self) -> MailboxMetrics {
        MailboxMetrics {
            depth: self.depth.load(Relaxed),
            high_water: self.high_water.load(Relaxed),
            sent: self.sent.load(Relaxed),
            lost: self.lost.load(Relaxed),
            busy: Duration::from_nanos(self.busy.load(Relaxed)),
        }
    }
}

/// Mailbox metrics for work that does not arrive through an [`Inbox`], such as HTTP requests.
#[derive(Clone, Debug, Default)]
pub struct Meter(Arc<MailboxCounters>);

impl Meter {
    /// Counts a message as being handled until the guard is dropped.
    pub fn start(&self) -> MessageGuard {
        let mut guard = self.0.enqueue(None);
        self.0.sent.fetch_add(1, Relaxed);
        guard.opened_at = Some(Instant::now());
        guard
    }

    pub fn metrics(&self) -> MailboxMetrics {
        self.0.metrics()
    }
}

/// A snapshot of mailbox metrics, where `sent = handled + lost + depth`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct MailboxMetrics {
    /// Messages sent and not yet handled.
    pub depth: usize,
    /// The greatest depth so far.
    pub high_water: usize,
    pub sent: u64,
    /// Messages that were still queued when an incarnation of the actor stopped.
    pub lost: u64,
    /// The total handling time of all messages. It can exceed the elapsed time if the actor holds
    /// several messages at once.
    pub busy: Duration,
}

impl MailboxMetrics {
    /// Returns the number of messages that the actor has finished handling.
    pub const fn handled(&self) -> u64 {
        self.sent.saturating_sub(self.lost).saturating_sub(self.depth as u64)
    }
}

/// The actor's latest incarnation, or `None` before its first start.
type Target<M> = Option<ActorRef<Envelope<M>>>;

/// The maximum number of messages buffered for a suspended actor. Credited senders have a few each,
/// and a timer has one.
const MAX_SUSPENDED_MESSAGES: usize = 4_096;

/// The messages buffered for a suspended actor, or `None` if it is not suspended.
type SuspensionBuffer<M> = Arc<Mutex<Option<Vec<Envelope<M>>>>>;

/// A metered reference to an actor that stays valid across restarts. Cheap to clone.
#[derive(Debug)]
pub struct Inbox<M> {
    target: Arc<watch::Sender<Target<M>>>,
    counters: Arc<MailboxCounters>,
    held: SuspensionBuffer<M>,
}

impl<M> Clone for Inbox<M> {
    fn clone(&self) -> Self {
        Self {
            target: Arc::clone(&self.target),
            counters: Arc::clone(&self.counters),
            held: Arc::clone(&self.held),
        }
    }
}

impl<M: Send + 'static> Default for Inbox<M> {
    fn default() -> Self {
        Self::new()
    }
}

impl<M: Send + 'static> Inbox<M> {
    /// Creates a reference to an actor that has not started yet.
    pub fn new() -> Self {
        let target = Arc::new(watch::Sender::new(None));
        Self { target, counters: Arc::default(), held: SuspensionBuffer::default() }
    }

    /// Points all clones and credited references at a new incarnation.
    pub fn connect(&self, actor: ActorRef<Envelope<M>>) {
        self.target.send_replace(Some(actor));
    }

    /// Returns a reference that allows at most `limit` messages in flight.
    pub fn credited(&self, limit: usize) -> CreditedRef<M> {
        CreditedRef::new(self.clone(), limit)
    }

    /// Sends without a credit, for infrequent messages such as timer ticks and operator commands.
    pub fn send(&self, message: M) -> Result<(), SendError<M>> {
        self.send_with(message, None).map_err(|(message, _)| SendError::Down(message))
    }

    /// Sends `make()` now and once per `period`, until the current incarnation stops. A tick is
    /// skipped while the previous one is queued, so ticks never pile up behind a busy or suspended
    /// actor.
    pub fn tick(&self, period: Duration, make: impl Fn() -> M + Send + 'static) {
        let Some(actor) = self.target.borrow().clone() else { return };
        let ticks = self.credited(1);

        platform::task::spawn(async move {
            let mut timer = tokio::time::interval(period);
            timer.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Skip);
            loop {
                timer.tick().await;
                // The later statuses are draining, stopping and stopped.
                if actor.get_status() > ActorStatus::Upgrading {
                    break;
                }
                let _skipped = ticks.try_send(make());
            }
        });
    }

    /// Builds a request around a reply channel, sends it, and waits for the response.
    pub async fn call<R>(
        &self,
        timeout: Duration,
        make: impl FnOnce(oneshot::Sender<R>) -> M,
    ) -> Result<R, CallError> {
        let (reply, response) = oneshot::channel();
        self.send(make(reply)).map_err(|_| CallError::Down)?;
        let response = tokio::time::timeout(timeout, response).await;
        response.map_err(|_| CallError::Timeout)?.map_err(|_| CallError::Dropped)
    }

    pub fn metrics(&self) -> MailboxMetrics {
        self.counters.metrics()
    }

    /// Records in `histogram` how long each message is queued. Only the first call has an effect.
    pub(crate) fn record_wait_in(&self, histogram: Histogram) {
        let _ = self.counters.wait.set(histogram);
    }

    /// Returns a function that reads the metrics without holding a reference to the actor.
    pub(crate) fn metrics_reader(&self) -> impl Fn() -> MailboxMetrics + Send + Sync + use<M> {
        let counters = Arc::clone(&self.counters);
        move || counters.metrics()
    }

    /// Returns a function that suspends delivery, or resumes it with the buffered messages first.
    pub(crate) fn suspender(&self) -> impl Fn(bool) + Send + Sync + use<M> {
        let inbox = self.clone();
        move |suspend| if suspend { inbox.suspend() } else { inbox.resume() }
    }

    fn suspend(&self) {
        lock(&self.held).get_or_insert_default();
    }

    fn resume(&self) {
        // Holding the lock orders concurrent sends after the buffered messages.
        let mut held = lock(&self.held);
        let target = self.target.borrow();
        for envelope in held.take().unwrap_or_default() {
            // The guard of an undeliverable message counts it as lost.
            if let Some(actor) = target.as_ref() {
                let _ = actor.send_message(envelope);
            }
        }
        drop(target);
        drop(held);

        // Wake the senders that found the buffer full.
        self.target.send_modify(|_| ());
    }

    /// Sends to the current incarnation. Returns the message and the credit if there is none or the
    /// suspension buffer is full.
    fn send_with(
        &self,
        message: M,
        credit: Option<OwnedSemaphorePermit>,
    ) -> Result<(), (M, Option<OwnedSemaphorePermit>)> {
        let mut held = lock(&self.held);
        let target = self.target.borrow();
        let Some(actor) = target.as_ref() else { return Err((message, credit)) };
        if held.as_ref().is_some_and(|held| held.len() >= MAX_SUSPENDED_MESSAGES) {
            return Err((message, credit));
        }

        let guard = self.counters.enqueue(credit);
        let envelope = Envelope { message, guard, sent_at: Instant::now() };
        if let Some(held) = &mut *held {
            self.counters.sent.fetch_add(1, Relaxed);
            held.push(envelope);
            return Ok(());
        }

        match actor.send_message(envelope) {
            Ok(()) => {
                self.counters.sent.fetch_add(1, Relaxed);
                Ok(())
            }
            Err(ractor::MessagingErr::SendErr(envelope)) => {
                // The sender gets the message back. Opening it keeps it from counting as lost.
                let (message, mut guard) = envelope.open();
                Err((message, guard.credit.take()))
            }
            // The type is correct by construction, and a closed channel returns the message.
            Err(other) => unreachable!("a typed send failed with {other:?}"),
        }
    }
}
