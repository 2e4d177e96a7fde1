//! Requests to the detectors that serve all shards. The findings actor waits for their answers, so
//! a detector that is late is skipped until it has answered.

use crate::mailbox::Inbox;
use domain::verdict::Absence;
use std::time::Duration;
use tokio::sync::oneshot::{self, error::TryRecvError};
use tokio::time::{Instant, timeout_at};

/// The longest wait for an answer.
const TIMEOUT: Duration = Duration::from_secs(1);

/// A request for the `Scores` of some `Inputs`.
pub struct ScoreRequest<Inputs, Scores> {
    pub(super) inputs: Inputs,
    pub(super) reply: oneshot::Sender<Scores>,
}

/// A request that has been sent.
pub(super) struct SentRequest<Scores> {
    response: oneshot::Receiver<Scores>,
    deadline: Instant,
}

/// The calling side of one detector.
pub(super) struct DetectorClient<Inputs, Scores> {
    inbox: Inbox<ScoreRequest<Inputs, Scores>>,
    /// The response to a request that has timed out.
    overdue: Option<oneshot::Receiver<Scores>>,
}

impl<Inputs: Send + 'static, Scores: Send + 'static> DetectorClient<Inputs, Scores> {
    pub fn new(inbox: Inbox<ScoreRequest<Inputs, Scores>>) -> Self {
        Self { inbox, overdue: None }
    }

    /// Sends a request, unless the detector has yet to answer one that timed out.
    pub fn send(&mut self, inputs: Inputs) -> Result<SentRequest<Scores>, Absence> {
        if let Some(overdue) = &mut self.overdue
            && matches!(overdue.try_recv(), Err(TryRecvError::Empty))
        {
            return Err(Absence::Late);
        }
        self.overdue = None;

        let (reply, response) = oneshot::channel();
        self.inbox.send(ScoreRequest { inputs, reply }).map_err(|_| Absence::Down)?;
        Ok(SentRequest { response, deadline: Instant::now() + TIMEOUT })
    }

    pub async fn receive(&mut self, sent: SentRequest<Scores>) -> Result<Scores, Absence> {
        let SentRequest { mut response, deadline } = sent;
        let Ok(scores) = timeout_at(deadline, &mut response).await else {
            self.overdue = Some(response);
            return Err(Absence::Late);
        };
        scores.map_err(|_| Absence::Failed)
    }

    pub async fn score(&mut self, inputs: Inputs) -> Result<Scores, Absence> {
        let sent = self.send(inputs)?;
        self.receive(sent).await
    }
}
