//! Actor references that survive restarts, with queue metrics and credit-based backpressure.
//!
//! ractor's mailboxes are unbounded and do not expose their depth. An [`Inbox`] counts the messages
//! it sends. A [`CreditedRef`] also requires a credit per message, which is returned when the
//! message is handled or lost with its actor. Both remain valid when a supervisor restarts the
//! actor. Credit accounting is in `flow::credits`, and load shedding is left to the sender.

mod credited;

pub use credited::{Credit, CreditedRef};

use ractor::ActorRef;
use serde::Serialize;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use tokio::sync::{oneshot, watch};
use tokio::time::Instant;

/// A failed send, which returns the message to the sender.
#[derive(Debug, thiserror::Error)]
pub enum Refused<M> {
    #[error("no credit is left")]
    NoCredit(M),
    /// The actor is down but may be restarted.
    #[error("the actor is down")]
    Down(M),
}

impl<M> Refused<M> {
    pub fn into_message(self) -> M {
        match self {
            Self::NoCredit(message) | Self::Down(message) => message,
        }
    }
}

/// The reason a call returned no response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CallError {
    /// The actor is down, so the request was not sent.
    #[error("the actor is down")]
    Down,
    /// The actor stopped or dropped the request before responding.
    #[error("the request was dropped without an answer")]
    Dropped,
    /// The call timed out. The request may or may not have been handled.
    #[error("no answer in time")]
    Timeout,
}

/// A message sent through an [`Inbox`], together with its [`MessageGuard`].
#[derive(Debug)]
pub struct Envelope<M> {
    message: M,
    slip: Slip,
}

impl<M> Envelope<M> {
    /// Returns the message and its guard. Hold the guard until the message is handled, because
    /// dropping it returns the sender's credit.
    pub fn open(mut self) -> (M, Slip) {
        self.slip.opened = Some(Instant::now());
        (self.message, self.slip)
    }
}

/// An RAII guard for one in-flight message. Dropping it updates the mailbox metrics and returns the
/// credit.
#[derive(Debug)]
pub struct Slip {
    gauge: Arc<Gauge>,
    credit: Option<credited::Taken>,
    opened: Option<Instant>,
}

impl Drop for Slip {
    fn drop(&mut self) {
        self.gauge.depth.fetch_sub(1, Relaxed);
        match self.opened {
            Some(at) => self.gauge.busy.fetch_add(at.elapsed().as_nanos() as u64, Relaxed),
            None => self.gauge.lost.fetch_add(1, Relaxed),
        };
    }
}

#[derive(Debug, Default)]
struct Gauge {
    depth: AtomicUsize,
    high_water: AtomicUsize,
    sent: AtomicU64,
    lost: AtomicU64,
    /// Nanoseconds.
    busy: AtomicU64,
}

impl Gauge {
    fn view(&self) -> MailboxView {
        MailboxView {
            depth: self.depth.load(Relaxed),
            high_water: self.high_water.load(Relaxed),
            sent: self.sent.load(Relaxed),
            lost: self.lost.load(Relaxed),
            busy: Duration::from_nanos(self.busy.load(Relaxed)),
        }
    }
}

/// A snapshot of mailbox metrics, where `sent = handled + lost + depth`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct MailboxView {
    /// Messages sent and not yet handled.
    pub depth: usize,
    /// The greatest depth so far.
    pub high_water: usize,
    /// Total messages sent.
    pub sent: u64,
    /// Messages that were still queued when an incarnation of the actor stopped.
    pub lost: u64,
    /// The total handling time of all messages. It can exceed the elapsed time if the actor holds
    /// several messages at once.
    pub busy: Duration,
}

impl MailboxView {
    /// Returns the number of messages that the actor has finished handling.
    pub const fn handled(&self) -> u64 {
        self.sent.saturating_sub(self.lost).saturating_sub(self.depth as u64)
    }
}

type Target<M> = Option<ActorRef<Envelope<M>>>;

/// The maximum number of messages buffered for a suspended actor. Credited senders have a few each,
/// and the others send once per second.
const HELD: usize = 4_096;

/// The messages buffered for a suspended actor, or `None` if it is not suspended.
type Held<M> = Arc<Mutex<Option<Vec<Envelope<M>>>>>;

/// A metered reference to an actor that stays valid across restarts. Cheap to clone.
#[derive(Debug)]
pub struct Inbox<M> {
    target: Arc<watch::Sender<Target<M>>>,
    gauge: Arc<Gauge>,
    held: Held<M>,
}

impl<M> Clone for Inbox<M> {
    fn clone(&self) -> Self {
        let (target, gauge) = (Arc::clone(&self.target), Arc::clone(&self.gauge));
        Self { target, gauge, held: Arc::clone(&self.held) }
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
        Self { target, gauge: Arc::default(), held: Held::default() }
    }

    /// Points all clones and credited references at a new incarnation.
    pub fn connect(&self, actor: ActorRef<Envelope<M>>) {
        self.target.send_replace(Some(actor));
    }

    /// Returns a reference that allows at most `limit` messages in flight.
    pub fn credited(&self, limit: usize) -> CreditedRef<M> {
        CreditedRef::new(self.clone(), limit)
    }

    /// Sends without a credit. Use it for infrequent messages, such as timer ticks and operator
    /// commands.
    pub fn send(&self, message: M) -> Result<(), Refused<M>> {
        self.send_with(message, None).map_err(|(message, _)| Refused::Down(message))
    }

    /// Sends `make()` immediately and then once per `period`, until the actor is down. Missed ticks
    /// are skipped.
    pub fn tick(&self, period: Duration, make: impl Fn() -> M + Send + 'static) {
        let inbox = self.clone();
        tokio::spawn(async move {
            let mut timer = tokio::time::interval(period);
            timer.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Skip);
            loop {
                timer.tick().await;
                if inbox.send(make()).is_err() {
                    break;
                }
            }
        });
    }

    /// Builds a request around a reply channel, sends it, and waits for the response.
    pub async fn call<R>(
        &self,
        timeout: Duration,
        make: impl FnOnce(oneshot::Sender<R>) -> M,
    ) -> Result<R, CallError> {
        let (reply, answer) = oneshot::channel();
        self.send(make(reply)).map_err(|_| CallError::Down)?;
        match tokio::time::timeout(timeout, answer).await {
            Ok(Ok(answer)) => Ok(answer),
            Ok(Err(_)) => Err(CallError::Dropped),
            Err(_) => Err(CallError::Timeout),
        }
    }

    pub fn view(&self) -> MailboxView {
        self.gauge.view()
    }

    /// Returns a function that reads the metrics without holding a reference to the actor.
    pub(crate) fn viewer(&self) -> impl Fn() -> MailboxView + Send + Sync + use<M> {
        let gauge = Arc::clone(&self.gauge);
        move || gauge.view()
    }

    /// Returns a function that suspends delivery, or resumes it and delivers the buffered messages
    /// in order.
    pub(crate) fn holder(&self) -> impl Fn(bool) + Send + Sync + use<M> {
        let inbox = self.clone();
        move |hold| {
            // Holding the lock orders concurrent sends after the buffered messages.
            let mut held = inbox.held.lock().unwrap_or_else(PoisonError::into_inner);
            let kept = held.take();
            if hold {
                *held = Some(kept.unwrap_or_default());
                return;
            }
            let target = inbox.target.borrow();
            for envelope in kept.into_iter().flatten() {
                // The guard of an undeliverable message counts it as lost.
                let _ = target.as_ref().map(|actor| actor.send_message(envelope));
            }
        }
    }

    /// Sends to the current incarnation. Returns the message and the credit if there is none or the
    /// suspension buffer is full.
    fn send_with(
        &self,
        message: M,
        credit: Option<credited::Taken>,
    ) -> Result<(), (M, Option<credited::Taken>)> {
        let mut held = self.held.lock().unwrap_or_else(PoisonError::into_inner);
        let target = self.target.borrow();
        let Some(actor) = target.as_ref() else { return Err((message, credit)) };
        if held.as_ref().is_some_and(|held| held.len() >= HELD) {
            return Err((message, credit));
        }
        let depth = self.gauge.depth.fetch_add(1, Relaxed) + 1;
        self.gauge.high_water.fetch_max(depth, Relaxed);
        let credit = credit.map(credited::Taken::sent);
        let slip = Slip { gauge: Arc::clone(&self.gauge), credit, opened: None };
        if let Some(held) = &mut *held {
            self.gauge.sent.fetch_add(1, Relaxed);
            held.push(Envelope { message, slip });
            return Ok(());
        }
        match actor.send_message(Envelope { message, slip }) {
            Ok(()) => {
                self.gauge.sent.fetch_add(1, Relaxed);
                Ok(())
            }
            Err(ractor::MessagingErr::SendErr(envelope)) => {
                let (message, mut slip) = envelope.open();
                Err((message, slip.credit.take().map(credited::Taken::unsent)))
            }
            // The message type is correct by construction, and a send to a closed channel always
            // returns the message.
            Err(other) => unreachable!("a typed send failed with {other:?}"),
        }
    }

    /// Subscribes to changes of incarnation.
    fn incarnations(&self) -> watch::Receiver<Target<M>> {
        self.target.subscribe()
    }
}
