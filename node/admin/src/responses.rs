//! Runs of playbooks: begun, answered, stopped and shown; and what a site says of responses.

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

    /// All runs that are known, the latest first.
    ///
    /// # Errors
    /// [`Error::NoAnswer`].
    pub async fn runs(&self) -> Result<Vec<Brief>, Error> {
        match self.about_responses(&Ask::List).await? {
            Said::Runs(runs) => Ok(runs),
            other => unexpected(&other),
        }
    }

    /// A run with its steps and what people are asked.
    ///
    /// # Errors
    /// [`Error::Declined`] when there is none, [`Error::NoAnswer`].
    pub async fn run_of(&self, id: &str) -> Result<Detail, Error> {
        match self.about_responses(&Ask::Show(id.to_owned())).await? {
            Said::Run(detail) => Ok(*detail),
            other => unexpected(&other),
        }
    }

    /// Which playbook to run for a finding, and why, the best first.
    ///
    /// # Errors
    /// [`Error::Declined`] when there is no such finding, [`Error::NoAnswer`].
    pub async fn proposals(&self, finding: &str) -> Result<Vec<Proposal>, Error> {
        match self.about_responses(&Ask::Propose(finding.to_owned())).await? {
            Said::Proposals(proposals) => Ok(proposals),
            other => unexpected(&other),
        }
    }

    /// What a playbook would do, if all goes well.
    ///
    /// # Errors
    /// [`Error::Declined`] when it cannot be run so, [`Error::NoAnswer`].
    pub async fn plan_run(&self, begin: Begin) -> Result<Plan, Error> {
        match self.about_responses(&Ask::Plan(begin)).await? {
            Said::Plan(plan) => Ok(plan),
            other => unexpected(&other),
        }
    }

    /// What a playbook would have done about past findings.
    ///
    /// # Errors
    /// As [`Self::plan_run`].
    pub async fn replay_playbook(&self, replay: Replay) -> Result<Replayed, Error> {
        match self.about_responses(&Ask::Replay(replay)).await? {
            Said::Replayed(replayed) => Ok(replayed),
            other => unexpected(&other),
        }
    }

    /// Which of two active playbooks succeeds more often.
    ///
    /// # Errors
    /// [`Error::Declined`] when one is not active, [`Error::NoAnswer`].
    pub async fn compare_playbooks(&self, names: [String; 2]) -> Result<[Arm; 2], Error> {
        match self.about_responses(&Ask::Compare(names)).await? {
            Said::Compared(arms) => Ok(arms),
            other => unexpected(&other),
        }
    }

    /// Runs a playbook, for somebody; gives the id of the run.
    ///
    /// # Errors
    /// As [`Self::plan_run`].
    pub async fn begin_run(&self, mut begin: Begin, by: &str) -> Result<String, Error> {
        // One that is asked for at a second node, after a lost answer, begins once.
        begin.id.get_or_insert_with(|| secret()[..12].to_owned());
        match self.about_responses(&Ask::Begin(begin, by.to_owned())).await? {
            Said::Begun(id) => Ok(id),
            other => unexpected(&other),
        }
    }

    /// Answers a question of a run, for somebody.
    ///
    /// # Errors
    /// [`Error::Declined`] when it is not asked any more, [`Error::NoAnswer`].
    pub async fn answer_run(&self, run: &str, mut reply: Reply, by: &str) -> Result<(), Error> {
        // An answer that is sent again must not be taken for one to the next question.
        if reply.question.is_none()
            && let [question] = &self.run_of(run).await?.questions[..]
        {
            reply.question = Some(question.key.clone());
        }
        let (run, by) = (run.to_owned(), by.to_owned());
        self.about_responses(&Ask::Answer { run, reply, by }).await.map(drop)
    }

    /// Stops a run and undoes what it did.
    ///
    /// # Errors
    /// [`Error::Declined`] when there is none, [`Error::NoAnswer`].
    pub async fn stop_run(&self, run: &str, by: &str) -> Result<(), Error> {
        let ask = Ask::Stop { run: run.to_owned(), by: by.to_owned() };
        self.about_responses(&ask).await.map(drop)
    }

    /// Stops all responses, or lets them go on.
    ///
    /// # Errors
    /// As [`Cluster::propose`].
    pub async fn stop_responses(&self, stopped: bool) -> Result<Outcome, Error> {
        self.set_flag(STOPPED, stopped.then_some("1")).await
    }

    /// Whether all responses are stopped.
    ///
    /// # Errors
    /// [`Error::NoAnswer`].
    pub async fn are_responses_stopped(&self) -> Result<bool, Error> {
        Ok(self.flags(true).await?.1.contains_key(STOPPED))
    }

    /// Says what responses act with and what they may do, in the place of what was said before.
    ///
    /// # Errors
    /// [`Error::Declined`] with what is wrong, [`Error::NoAnswer`].
    pub async fn configure_responses(&self, text: &[u8]) -> Result<(), Error> {
        let known = self.documents().await?.get(RESPONSE_CONFIG).map(|view| view.version);
        self.give(RESPONSE_CONFIG, known, text).await
    }
}
