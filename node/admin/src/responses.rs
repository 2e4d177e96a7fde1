//! Operations on playbook runs and on the configuration of response integrations.

use super::asking::unexpected;
use super::{Cluster, Error, Outcome};
use cluster::{BoxFuture, rpc};
use host::entropy::secret;
use models::rollout::asking::ASK_TIME;
use pipeline::adapters::documents::RESPONSE_CONFIG;
use regions::control_log::STOPPED;
use respond::Responses;
use respond::message::{
    Arm, Ask, Begin, Brief, Detail, Plan, Proposal, Replay, Replayed, Reply, Said,
};

impl Cluster {
    async fn about_responses(&self, ask: &Ask) -> Result<Said, Error> {
        let tell = |address: String| -> BoxFuture<'_, _> {
            Box::pin(async move {
                match rpc::call::<Responses>(&self.fabric, &address, ask, ASK_TIME).await? {
                    // Older nodes send their failures in this form.
                    Said::Failed(reason) => Err(rpc::Error::from_reason(reason)),
                    said => Ok(said),
                }
            })
        };
        match ask {
            Ask::Begin(..) | Ask::Answer { .. } | Ask::Stop { .. } => self.submit(tell).await,
            _ => self.hand(tell).await,
        }
    }

    /// Returns all playbook runs, newest first.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] if no node responds.
    pub async fn runs(&self) -> Result<Vec<Brief>, Error> {
        match self.about_responses(&Ask::List).await? {
            Said::Runs(runs) => Ok(runs),
            other => unexpected(&other),
        }
    }

    /// Returns a run with its steps and pending prompts.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if there is no such run, or [`Error::Unreachable`].
    pub async fn run_of(&self, id: &str) -> Result<Detail, Error> {
        match self.about_responses(&Ask::Show(id.to_owned())).await? {
            Said::Run(detail) => Ok(*detail),
            other => unexpected(&other),
        }
    }

    /// Recommends playbooks for a finding, best first and with reasons.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if there is no such finding, or [`Error::Unreachable`].
    pub async fn proposals(&self, finding: &str) -> Result<Vec<Proposal>, Error> {
        match self.about_responses(&Ask::Propose(finding.to_owned())).await? {
            Said::Proposals(proposals) => Ok(proposals),
            other => unexpected(&other),
        }
    }

    /// Returns the steps that a playbook would take if all of them succeed.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if it cannot run with these inputs, or [`Error::Unreachable`].
    pub async fn plan_run(&self, begin: Begin) -> Result<Plan, Error> {
        match self.about_responses(&Ask::Plan(begin)).await? {
            Said::Plan(plan) => Ok(plan),
            other => unexpected(&other),
        }
    }

    /// Replays a playbook against past findings without executing it.
    ///
    /// # Errors
    /// See [`Self::plan_run`].
    pub async fn replay_playbook(&self, replay: Replay) -> Result<Replayed, Error> {
        match self.about_responses(&Ask::Replay(replay)).await? {
            Said::Replayed(replayed) => Ok(replayed),
            other => unexpected(&other),
        }
    }

    /// Compares the success rates of two active playbooks.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if either is not active, or [`Error::Unreachable`].
    pub async fn compare_playbooks(&self, names: [String; 2]) -> Result<[Arm; 2], Error> {
        match self.about_responses(&Ask::Compare(names)).await? {
            Said::Compared(arms) => Ok(arms),
            other => unexpected(&other),
        }
    }

    /// Starts a playbook run on behalf of the user `by`, and returns its ID.
    ///
    /// # Errors
    /// See [`Self::plan_run`].
    pub async fn begin_run(&self, mut begin: Begin, by: &str) -> Result<String, Error> {
        // A client-chosen ID makes a retry on another node idempotent.
        begin.id.get_or_insert_with(|| secret()[..12].to_owned());
        match self.about_responses(&Ask::Begin(begin, by.to_owned())).await? {
            Said::Begun(id) => Ok(id),
            other => unexpected(&other),
        }
    }

    /// Responds to a run's prompt on behalf of the user `by`.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if the prompt is not pending, or [`Error::Unreachable`].
    pub async fn answer_run(&self, run: &str, mut reply: Reply, by: &str) -> Result<(), Error> {
        // Pin the prompt, so that a retry is not applied to the next one.
        if reply.question.is_none()
            && let [question] = &self.run_of(run).await?.questions[..]
        {
            reply.question = Some(question.key.clone());
        }
        let (run, by) = (run.to_owned(), by.to_owned());
        self.about_responses(&Ask::Answer { run, reply, by }).await.map(drop)
    }

    /// Stops a run and undoes its actions.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if there is no such run, or [`Error::Unreachable`].
    pub async fn stop_run(&self, run: &str, by: &str) -> Result<(), Error> {
        let ask = Ask::Stop { run: run.to_owned(), by: by.to_owned() };
        self.about_responses(&ask).await.map(drop)
    }

    /// Sets or clears the emergency stop for all responses.
    ///
    /// # Errors
    /// See [`Cluster::propose`].
    pub async fn stop_responses(&self, stopped: bool) -> Result<Outcome, Error> {
        self.set_flag(STOPPED, stopped.then_some("1")).await
    }

    /// Returns whether the emergency stop is set.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] if no node responds.
    pub async fn are_responses_stopped(&self) -> Result<bool, Error> {
        Ok(self.flags(true).await?.1.contains_key(STOPPED))
    }

    /// Replaces the configuration of response integrations and their permitted actions.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if it is invalid, or [`Error::Unreachable`].
    pub async fn configure_responses(&self, text: &[u8]) -> Result<(), Error> {
        let known = self.documents().await?.get(RESPONSE_CONFIG).map(|view| view.version);
        self.give(RESPONSE_CONFIG, known, text).await
    }
}
