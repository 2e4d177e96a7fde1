//! Lets an operation of many requests be written as straight-line code without performing I/O.
//!
//! The operation runs again from its start after every reply. Each request takes the next recorded
//! reply, and the first one that has none interrupts the operation, so that the node performs it.

use super::{IoReply, IoRequest, Progress};
use crate::safety::PolicyViolation;

/// The pauses in seconds while a change is not yet visible in an eventually consistent service.
const VISIBILITY_BACKOFF_SECS: [u32; 4] = [1, 2, 4, 8];

/// The pauses in seconds for a service that throttles a request without saying for how long.
const THROTTLING_BACKOFF_SECS: [u32; 6] = [1, 2, 4, 8, 16, 32];

/// The pauses in seconds before a request is repeated after a transient error.
const RETRY_BACKOFF_SECS: [u32; 3] = [1, 2, 4];

/// The limit on one operation's waits for a throttling service: half of a step's default timeout.
const MAX_THROTTLED_SECS: u32 = 300;

/// The reason that a replay stopped before the end of the operation.
#[derive(derive_more::From)]
pub(super) enum Interrupt {
    Request(Box<IoRequest>),
    /// The last request failed and will not take effect.
    #[from]
    Failed(String),
    /// The last request may have taken effect.
    Unknown(String),
}

impl Interrupt {
    /// Puts `context` before the reason of a failure.
    pub fn context(self, context: &str) -> Self {
        match self {
            Self::Failed(reason) => Self::Failed(format!("{context}: {reason}")),
            other => other,
        }
    }

    /// Converts a failure to an unknown outcome, for reads that leave the state undetermined.
    pub fn into_unknown(self) -> Self {
        match self {
            Self::Failed(reason) => Self::Unknown(format!("cannot verify the change: {reason}")),
            other => other,
        }
    }
}

impl From<PolicyViolation> for Interrupt {
    fn from(violation: PolicyViolation) -> Self {
        Self::Failed(violation.to_string())
    }
}

pub(super) fn into_progress<T>(result: Result<T, Interrupt>) -> Progress<T> {
    match result {
        Ok(value) => Progress::Done(value),
        Err(Interrupt::Request(request)) => Progress::Request(*request),
        Err(Interrupt::Failed(reason)) => Progress::Failed(reason),
        Err(Interrupt::Unknown(reason)) => Progress::Unknown(reason),
    }
}

/// One pass over the replies that an operation has had so far.
pub(super) struct Replay<'a> {
    /// The replies that this pass has not consumed yet.
    replies: &'a [IoReply],
    throttled_secs: u32,
    /// The token of a service that the operation has signed in to.
    pub access_token: Option<String>,
}

impl<'a> Replay<'a> {
    pub const fn new(replies: &'a [IoReply]) -> Self {
        Self { replies, throttled_secs: 0, access_token: None }
    }

    /// Returns the reply to `request`, which is repeated after throttling and transient errors.
    pub fn send(&mut self, request: &IoRequest) -> Result<IoReply, Interrupt> {
        let mut reply = self.send_unthrottled(request)?;
        for seconds in RETRY_BACKOFF_SECS {
            if !can_retry(request, &reply) {
                break;
            }
            self.pause(seconds)?;
            reply = self.send_unthrottled(request)?;
        }
        Ok(reply)
    }

    /// Returns the reply to `request`, which is repeated while the service throttles it.
    fn send_unthrottled(&mut self, request: &IoRequest) -> Result<IoReply, Interrupt> {
        let mut backoff = THROTTLING_BACKOFF_SECS.into_iter();
        loop {
            let reply = self.next_reply(request)?;
            let IoReply::Throttled { retry_after_secs, .. } = reply else {
                return Ok(reply.clone());
            };

            let seconds = backoff
                .next()
                .map(|shortest| shortest.max(retry_after_secs.unwrap_or(0)))
                .filter(|seconds| *seconds <= MAX_THROTTLED_SECS - self.throttled_secs)
                .ok_or_else(|| "the service keeps throttling requests; retry later".to_owned())?;
            self.throttled_secs += seconds;
            self.pause(seconds)?;
        }
    }

    /// Waits until the change that got `reply` is visible. It looks even after a lost reply or a
    /// server error, since the change may have been made regardless.
    pub fn verify(
        &mut self,
        reply: &IoReply,
        is_visible: impl Fn(&mut Self) -> Result<bool, Interrupt>,
    ) -> Result<(), Interrupt> {
        check_not_rejected(reply)?;

        let mut backoff = VISIBILITY_BACKOFF_SECS.into_iter();
        while !is_visible(self).map_err(Interrupt::into_unknown)? {
            let Some(seconds) = backoff.next() else {
                let reason = reply.error().unwrap_or_else(|| "the request itself succeeded".into());
                return Err(Interrupt::Unknown(format!("the service shows no change: {reason}")));
            };
            self.pause(seconds).map_err(Interrupt::into_unknown)?;
        }
        Ok(())
    }

    /// Fails if the run was stopped during the pause.
    fn pause(&mut self, seconds: u32) -> Result<(), Interrupt> {
        self.next_reply(&IoRequest::Pause { seconds })?.output()?;
        Ok(())
    }

    fn next_reply(&mut self, request: &IoRequest) -> Result<&'a IoReply, Interrupt> {
        self.replies.split_off_first().ok_or_else(|| Interrupt::Request(request.clone().into()))
    }
}

/// Returns whether `reply` is a transient error, after which `request` can safely be repeated.
fn can_retry(request: &IoRequest, reply: &IoReply) -> bool {
    match reply {
        IoReply::Http { status: 503, .. } => true,
        // A change may still be under way, and a second copy could arrive after its undo.
        IoReply::Http { status: 500 | 502 | 504, .. } | IoReply::Lost(_) => !request.is_mutating(),
        _ => false,
    }
}

/// Fails if `reply` proves that its request had no effect.
pub(super) fn check_not_rejected(reply: &IoReply) -> Result<(), Interrupt> {
    let is_rejection = matches!(reply, IoReply::Unsent(_) | IoReply::Http { status: 300..500, .. });
    match reply.error() {
        Some(reason) if is_rejection => Err(Interrupt::Failed(reason)),
        _ => Ok(()),
    }
}
