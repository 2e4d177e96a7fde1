//! Proposals from this node, with forwarding and retries.

use super::negotiation::UNSUPPORTED;
use super::{AGREE_TIME, Inner, RETRY};
use crate::consensus;
use crate::control::{self, ControlRequest, ControlResponse};
use regions::control_log::{Client, Command, Refusal, Reply, Request};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};
use threat::entropy::mix64;
use tokio::time::{Instant, sleep, timeout};

/// This node's identity as a control log client, which makes its retries idempotent.
pub(super) struct Asking {
    client: Mutex<Client>,
    sequence: AtomicU64,
}

impl Asking {
    pub(super) const fn new(client: Client) -> Self {
        Self { client: Mutex::new(client), sequence: AtomicU64::new(0) }
    }
}

impl Inner {
    pub(super) fn request(&self, command: Command) -> Request {
        let client = *self.asking.client.lock().unwrap_or_else(PoisonError::into_inner);
        let sequence = self.asking.sequence.fetch_add(1, Ordering::Relaxed) + 1;
        Request { client, sequence, command }
    }

    /// Returns whether `reply` shows that this client was evicted, and if so switches to a new one.
    /// Eviction is routine, because each operator command is a separate client.
    pub(super) fn is_forgotten(&self, reply: &Reply) -> bool {
        let Reply::Refused(Refusal::ForgottenClient(gone)) = reply else { return false };
        let mut client = self.asking.client.lock().unwrap_or_else(PoisonError::into_inner);
        if *client == *gone {
            *client = self.consensus.client(mix64(gone.nonce));
        }
        true
    }

    /// Commits a command and returns its reply.
    pub(super) async fn command(&self, command: Command) -> Result<Reply, consensus::Error> {
        let until = Instant::now() + AGREE_TIME;
        loop {
            let reply = self.propose(self.request(command.clone())).await?;
            // An evicted client's request was rejected, so retrying cannot apply it twice.
            if !self.is_forgotten(&reply) || Instant::now() > until {
                return Ok(reply);
            }
            sleep(RETRY).await;
        }
    }

    /// Proposes a request locally or through the leader, retrying the same request until the
    /// timeout.
    pub(super) async fn propose(&self, request: Request) -> Result<Reply, consensus::Error> {
        let until = Instant::now() + AGREE_TIME;
        loop {
            let left = until.saturating_duration_since(Instant::now());
            if left.is_zero() {
                return Err(consensus::Error::Timeout);
            }
            let attempt = async {
                match self.gate(request.command.feature()).await? {
                    Some(refusal) => Ok(Reply::Refused(refusal)),
                    None => self.consensus.propose(request.clone(), left).await,
                }
            };
            match timeout(left, attempt).await.unwrap_or(Err(consensus::Error::Timeout)) {
                Err(consensus::Error::NotLeader { address: Some(leader), .. }) => {
                    let ask = ControlRequest::Propose(Box::new(request.clone()));
                    let left = until.saturating_duration_since(Instant::now());
                    match timeout(left, control::ask(&self.fabric, &leader, &ask, left)).await {
                        Ok(Ok(ControlResponse::Reply(reply))) => return Ok(reply),
                        Ok(Ok(ControlResponse::Refused(why))) if why.starts_with(UNSUPPORTED) => {
                            return Ok(Reply::Refused(Refusal::Unsupported(why.into())));
                        }
                        _ => {}
                    }
                }
                Err(consensus::Error::NotLeader { .. }) => {}
                // Only the leader gets here, so a forwarded command is counted once.
                Ok(reply @ Reply::Refused(Refusal::Full(..) | Refusal::TooLarge(..))) => {
                    self.over_limit.fetch_add(1, Ordering::Relaxed);
                    return Ok(reply);
                }
                other => return other,
            }
            sleep(RETRY).await;
        }
    }
}
