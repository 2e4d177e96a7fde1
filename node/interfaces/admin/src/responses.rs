//! Operations on playbook runs and on the configuration of response integrations.
//!
//! A run waits at a *prompt*, also called a question, until a user answers.

use super::client::unexpected;
use super::{ClusterClient, CommitOutcome, Error, NodeClient, NodeResults};
use cluster::{BoxFuture, rpc};
use coordination::control_log::RESPONSES_STOPPED_FLAG;
use host::entropy::secret;
use model_service::rollout::client::REQUEST_TIMEOUT;
use pipeline::adapters::documents::RESPONSE_CONFIG;
use response_service::ResponseService;
use response_service::message::{
    AnswerRequest, ComparisonArm, IntegrationReport, PlaybookOutline, PlaybookPlan,
    PlaybookProposal, PlaybookRequest, PlaybookResponse, ReplayReport, ReplayRequest,
    ResponseQueue, RunDetail, RunSummary, StartRunRequest,
};
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::time::sleep;

const CHECK_POLL_INTERVAL: Duration = Duration::from_millis(300);

/// These operations fail with [`Error::Declined`] if the run, finding, prompt or active playbook
/// does not exist, or if the inputs are invalid.
impl ClusterClient {
    /// Sends a request to each known node in turn, until one responds.
    async fn playbook_request(&self, request: &PlaybookRequest) -> Result<PlaybookResponse, Error> {
        let send = |address: String| -> BoxFuture<'_, _> {
            Box::pin(async move {
                let call = rpc::call::<ResponseService>(
                    &self.transport,
                    &address,
                    request,
                    REQUEST_TIMEOUT,
                );
                match call.await? {
                    // A failure may travel as text.
                    PlaybookResponse::Failed(reason) => Err(rpc::Error::from_reason(reason)),
                    response => Ok(response),
                }
            })
        };

        // For a change, a lost response must be reported as an unknown outcome, as `submit` does.
        match request {
            PlaybookRequest::Start(..)
            | PlaybookRequest::Answer { .. }
            | PlaybookRequest::Stop { .. } => self.submit(send).await,
            _ => self.try_nodes(send).await,
        }
    }

    /// Returns all playbook runs, newest first.
    pub async fn runs(&self) -> Result<Vec<RunSummary>, Error> {
        match self.playbook_request(&PlaybookRequest::List).await? {
            PlaybookResponse::Runs(runs) => Ok(runs),
            other => unexpected(&other),
        }
    }

    /// Returns the steps of a playbook's active version.
    pub async fn playbook_outline(&self, name: &str) -> Result<PlaybookOutline, Error> {
        match self.playbook_request(&PlaybookRequest::Outline(name.to_owned())).await? {
            PlaybookResponse::Outline(outline) => Ok(outline),
            other => unexpected(&other),
        }
    }

    /// Returns a run with its steps and pending prompts.
    pub async fn get_run(&self, id: &str) -> Result<RunDetail, Error> {
        match self.playbook_request(&PlaybookRequest::Show(id.to_owned())).await? {
            PlaybookResponse::Run(detail) => Ok(*detail),
            other => unexpected(&other),
        }
    }

    /// Recommends playbooks for a finding, best first and with reasons.
    pub async fn proposals(&self, finding: &str) -> Result<Vec<PlaybookProposal>, Error> {
        match self.playbook_request(&PlaybookRequest::Propose(finding.to_owned())).await? {
            PlaybookResponse::Proposals(proposals) => Ok(proposals),
            other => unexpected(&other),
        }
    }

    /// Orders the proposed responses to the open findings for this many analyst hours.
    pub async fn response_queue(&self, hours: f64) -> Result<ResponseQueue, Error> {
        // The request is sent as JSON, which has no NaN or infinity.
        if !hours.is_finite() {
            return Err(Error::Declined("the analyst hours must be a finite number".into()));
        }
        match self.playbook_request(&PlaybookRequest::Queue(hours)).await? {
            PlaybookResponse::Queue(queue) => Ok(queue),
            other => unexpected(&other),
        }
    }

    /// Returns the steps that a playbook would take if all of them succeed.
    pub async fn plan_run(&self, start: StartRunRequest) -> Result<PlaybookPlan, Error> {
        match self.playbook_request(&PlaybookRequest::Plan(start)).await? {
            PlaybookResponse::Plan(plan) => Ok(plan),
            other => unexpected(&other),
        }
    }

    /// Replays a playbook against past findings without executing it.
    pub async fn replay_playbook(&self, replay: ReplayRequest) -> Result<ReplayReport, Error> {
        match self.playbook_request(&PlaybookRequest::Replay(replay)).await? {
            PlaybookResponse::Replayed(replayed) => Ok(replayed),
            other => unexpected(&other),
        }
    }

    /// Compares the success rates of two active playbooks.
    pub async fn compare_playbooks(&self, names: [String; 2]) -> Result<[ComparisonArm; 2], Error> {
        match self.playbook_request(&PlaybookRequest::Compare(names)).await? {
            PlaybookResponse::Compared(arms) => Ok(arms),
            other => unexpected(&other),
        }
    }

    /// Starts a playbook run on behalf of the user `by`, and returns its ID.
    pub async fn start_run(&self, mut start: StartRunRequest, by: &str) -> Result<String, Error> {
        // A client-chosen ID makes a retry on another node idempotent.
        start.id.get_or_insert_with(|| secret()[..12].to_owned());
        match self.playbook_request(&PlaybookRequest::Start(start, by.to_owned())).await? {
            PlaybookResponse::Started(id) => Ok(id),
            other => unexpected(&other),
        }
    }

    /// Responds to a run's prompt on behalf of the user `by`.
    pub async fn answer_run(
        &self,
        run: &str,
        mut reply: AnswerRequest,
        by: &str,
    ) -> Result<(), Error> {
        // Pin the prompt, so that a retry is not applied to the next one.
        if reply.question.is_none()
            && let [question] = &self.get_run(run).await?.questions[..]
        {
            reply.question = Some(question.key.clone());
        }

        let request = PlaybookRequest::Answer { run: run.to_owned(), reply, by: by.to_owned() };
        self.playbook_request(&request).await.map(drop)
    }

    /// Stops a run and undoes its actions.
    pub async fn stop_run(&self, run: &str, by: &str) -> Result<(), Error> {
        let request = PlaybookRequest::Stop { run: run.to_owned(), by: by.to_owned() };
        self.playbook_request(&request).await.map(drop)
    }

    /// Sets the emergency stop, under which no playbook run executes an action.
    pub async fn stop_responses(&self) -> Result<CommitOutcome, Error> {
        self.set_flag(RESPONSES_STOPPED_FLAG, Some("1")).await
    }

    /// Clears the emergency stop.
    pub async fn resume_responses(&self) -> Result<CommitOutcome, Error> {
        self.set_flag(RESPONSES_STOPPED_FLAG, None).await
    }

    pub async fn are_responses_stopped(&self) -> Result<bool, Error> {
        let flags = self.local_flags().await?.values;
        Ok(flags.contains_key(RESPONSES_STOPPED_FLAG))
    }

    /// Replaces the configuration of response integrations and their permitted actions.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if it is invalid, or [`Error::Unreachable`].
    pub async fn configure_responses(&self, text: &[u8]) -> Result<(), Error> {
        let current_version = self.documents().await?.get(RESPONSE_CONFIG).map(|view| view.version);
        self.put_document(RESPONSE_CONFIG, current_version, text).await
    }

    pub async fn are_responses_configured(&self) -> Result<bool, Error> {
        Ok(self.documents().await?.contains_key(RESPONSE_CONFIG))
    }

    /// Has every member check the credentials and rights of the integrations. A report is
    /// incomplete if its check takes longer than `wait`.
    pub async fn check_integrations(
        &self,
        wait: Duration,
    ) -> Result<NodeResults<IntegrationReport>, Error> {
        if !self.are_responses_configured().await? {
            return Err(rpc::Error::rejected(response_service::NOT_CONFIGURED).into());
        }
        self.broadcast(|node| async move { node.check_integrations(wait).await }).await
    }

    /// Returns the names of the integrations. A node knows them once it has checked them, so this
    /// fails if a check takes longer than `wait`.
    pub async fn integration_names(&self, wait: Duration) -> Result<BTreeSet<String>, Error> {
        if !self.are_responses_configured().await? {
            return Ok(BTreeSet::new());
        }

        let report = self.node(None).await?.integration_report(wait).await?;
        if !report.is_complete {
            return Err(Error::Unexpected("the node is still checking them".into()));
        }
        Ok(report.problems.into_keys().collect())
    }
}

impl NodeClient {
    async fn check_integrations(&self, wait: Duration) -> Result<IntegrationReport, Error> {
        self.playbook_request(&PlaybookRequest::CheckIntegrations).await?;
        self.integration_report(wait).await
    }

    /// Returns the result of the node's latest check, once it is complete or after `wait`.
    async fn integration_report(&self, wait: Duration) -> Result<IntegrationReport, Error> {
        let mut waited = Duration::ZERO;
        loop {
            match self.playbook_request(&PlaybookRequest::IntegrationReport).await? {
                PlaybookResponse::IntegrationReport(report)
                    if report.is_complete || waited >= wait =>
                {
                    return Ok(report);
                }
                PlaybookResponse::IntegrationReport(_) => {}
                other => return unexpected(&other),
            }
            sleep(CHECK_POLL_INTERVAL).await;
            waited += CHECK_POLL_INTERVAL;
        }
    }

    async fn playbook_request(&self, request: &PlaybookRequest) -> Result<PlaybookResponse, Error> {
        let Self { transport, address, .. } = self;
        Ok(rpc::call::<ResponseService>(transport, address, request, REQUEST_TIMEOUT).await?)
    }
}
