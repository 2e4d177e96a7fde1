//! Handles user requests about runs. Any node can serve them.

use super::graph::{graph, step_summary};
use super::message::{AnswerRequest, PlaybookRequest, PlaybookResponse, RunDetail, RunSummary};
use super::stored::{Error, StoredRun};
use super::{RETRY_DELAY, ResponseService, questions};
use cluster::transport::{Caller, Permission, Resource};
use cluster::{BoxFuture, rpc};
use domain::Text;
use response::actions::redact_urls;
use response::run::{self, Question, RunInput, RunOutcome, UserAnswer};
use std::sync::Arc;
use text::time;
use tokio::time::sleep;

const MAX_ATTEMPTS: usize = 10;

impl ResponseService {
    async fn process(
        &self,
        caller: &Caller,
        request: PlaybookRequest,
    ) -> Result<PlaybookResponse, rpc::Error> {
        // A node forwards the name of the user of its API.
        let name = |forwarded: String| caller.operator().map_or(forwarded, str::to_owned);
        Ok(match request {
            PlaybookRequest::List => PlaybookResponse::Runs(self.list()),
            PlaybookRequest::Show(id) => {
                PlaybookResponse::Run(Box::new(self.show(&id).map_err(rpc::Error::Rejected)?))
            }
            PlaybookRequest::Outline(name) => {
                PlaybookResponse::Outline(self.outline(&name).await.map_err(rpc::Error::Rejected)?)
            }
            PlaybookRequest::Propose(finding) => PlaybookResponse::Proposals(
                self.propose(&finding).await.map_err(rpc::Error::Rejected)?,
            ),
            PlaybookRequest::Plan(start) => {
                PlaybookResponse::Plan(self.plan(start).await.map_err(rpc::Error::Rejected)?)
            }
            PlaybookRequest::Compare(names) => PlaybookResponse::Compared(
                self.compare(&names).await.map_err(rpc::Error::Rejected)?,
            ),
            PlaybookRequest::Queue(hours) => {
                PlaybookResponse::Queue(self.queue(hours).await.map_err(rpc::Error::Rejected)?)
            }
            PlaybookRequest::Replay(replay) => {
                PlaybookResponse::Replayed(self.replay(replay).await.map_err(rpc::Error::Rejected)?)
            }
            PlaybookRequest::Start(start, by) => {
                PlaybookResponse::Started(self.start_run(start, &name(by)).await?)
            }
            PlaybookRequest::Answer { run, reply, by } => {
                let by = name(by);
                let input = |stored: &StoredRun| self.answer_input(stored, &reply, &by);
                self.deliver(&run, Some(&reply), input).await?;
                PlaybookResponse::Done
            }
            PlaybookRequest::Stop { run, by } => {
                let input = RunInput::Stopped { by: name(by).as_str().into() };
                self.deliver(&run, None, |_| Ok(input.clone())).await?;
                PlaybookResponse::Done
            }
        })
    }

    fn answer_input(
        &self,
        stored: &StoredRun,
        reply: &AnswerRequest,
        by: &str,
    ) -> Result<RunInput, String> {
        let questions = self.questions(stored);
        let question = match &reply.question {
            Some(name) => {
                questions.iter().find(|question| questions::question_id(stored, question) == *name)
            }
            None if questions.len() > 1 => {
                return Err("the run has several pending questions: choose with --question".into());
            }
            None => questions.first(),
        };
        let question = question
            .ok_or_else(|| format!("run {} has no such pending question", stored.run.id()))?;
        let (key, answer) = (question.key.clone(), questions::parse_answer(question, reply)?);
        Ok(RunInput::Answered { key, by: by.into(), answer })
    }

    /// Applies an input to a stored run, and records the `reply` from which it came. The owning
    /// node picks up the change.
    async fn deliver(
        &self,
        id: &str,
        reply: Option<&AnswerRequest>,
        input: impl Fn(&StoredRun) -> Result<RunInput, String>,
    ) -> Result<(), rpc::Error> {
        // Set once a write gets no response. The write may have been applied, which makes later
        // attempts look invalid.
        let mut lost = None;
        let result = self.update(id, reply, input, &mut lost).await;
        result
            .map_err(|reason| lost.map_or(rpc::Error::Rejected(reason), rpc::Error::OutcomeUnknown))
    }

    async fn update(
        &self,
        id: &str,
        reply: Option<&AnswerRequest>,
        input: impl Fn(&StoredRun) -> Result<RunInput, String>,
        lost: &mut Option<String>,
    ) -> Result<(), String> {
        for _ in 0..MAX_ATTEMPTS {
            let (version, stored) = self.load(id).ok_or_else(|| unknown_run(id))?;
            let mut stored = stored?;
            let input = &input(&stored)?;
            let before = stored.clone();
            let effects = stored.run.step(self.deps.clock.wall(), input.clone());
            if let Some(note) = questions_in(effects).find_map(|question| question.note) {
                return Err(note);
            }
            if let RunInput::Answered { key, answer: UserAnswer::Again, .. } = input {
                // The user knows that the action had no effect, so send it as a first attempt.
                stored.attempts.remove(key);
            }
            stored.drop_unsent(self.deps.clock.wall());
            if stored == before {
                return match input {
                    RunInput::Answered { .. } => {
                        Err("the answer is a duplicate or has no effect".into())
                    }
                    _ => Ok(()),
                };
            }
            if let (RunInput::Answered { by, .. }, Some(reply)) = (input, reply) {
                stored.record_decision(reply, by, self.deps.clock.wall());
            }
            match self.save(Some(version), &stored).await {
                Ok(_) => return Ok(()),
                Err(Error::Refused(reason)) => return Err(reason),
                Err(Error::Conflict) => sleep(RETRY_DELAY / 20).await,
                Err(Error::Unavailable(reason)) => {
                    *lost = Some(reason);
                    sleep(RETRY_DELAY).await;
                }
            }
        }
        Err("the cluster could not save the change to the run: try again".into())
    }

    pub(super) fn list(&self) -> Vec<RunSummary> {
        let all = self.runs().into_iter().filter_map(|(id, run)| {
            let stored = StoredRun::decode(&run.state).ok()?;
            Some((stored.metadata.started, self.summary(&id, &stored)))
        });
        let mut all: Vec<_> = all.collect();
        all.sort_by_key(|(started, _)| std::cmp::Reverse(*started));
        all.into_iter().map(|(_, summary)| summary).collect()
    }

    fn summary(&self, id: &Text, stored: &StoredRun) -> RunSummary {
        let metadata = &stored.metadata;
        let pending = self.questions(stored).first().map(|it| self.question_view(stored, it).text);
        let has_remaining_effects = matches!(
            stored.run.outcome(),
            Some(RunOutcome::Stopped { left, .. }) if !left.is_empty()
        );
        let (status, detail) = match (stored.run.outcome(), pending) {
            (Some(RunOutcome::Succeeded), _) => ("succeeded", String::new()),
            (Some(RunOutcome::Failed { reason }), _) => ("failed", redact_urls(reason)),
            (Some(RunOutcome::Stopped { by, .. }), _) => {
                let note =
                    if has_remaining_effects { "; some actions were not undone" } else { "" };
                ("stopped", format!("by {by}{note}"))
            }
            (None, Some(question_text)) => ("waiting", question_text),
            (None, None) => ("running", String::new()),
        };
        RunSummary {
            id: id.to_string(),
            playbook: metadata.playbook.clone(),
            version: metadata.version,
            finding: metadata.finding.map(|id| id.to_string()),
            entity: metadata.entity.clone(),
            by: metadata.by.to_string(),
            started: time(metadata.started),
            status: status.into(),
            detail,
            has_remaining_effects,
            last_decision: stored.decisions.last().cloned(),
            undo: stored.undo(),
            can_undo: stored.can_undo(),
        }
    }

    pub(super) fn questions(&self, stored: &StoredRun) -> Vec<Question> {
        if stored.run.outcome().is_some() {
            return Vec::new();
        }
        let effects = stored.run.clone().step(self.deps.clock.wall(), RunInput::Restarted);
        questions_in(effects).collect()
    }

    fn show(&self, id: &str) -> Result<RunDetail, String> {
        let (_, stored) = self.load(id).ok_or_else(|| unknown_run(id))?;
        let stored = stored?;
        let (steps, questions) = (stored.run.steps(), self.questions(&stored));
        let playbook = stored.run.playbooks().find(|it| it.id == stored.metadata.playbook_id);
        let criticality = stored.metadata.case.as_ref().map(|case| case.criticality);
        Ok(RunDetail {
            summary: self.summary(&id.into(), &stored),
            steps: steps
                .iter()
                .map(|it| step_summary(&stored.run, it, it.path.len() / 2))
                .collect(),
            graph: graph(&stored.run),
            link: self.config().and_then(|config| config.link(id)),
            questions: questions.iter().map(|it| self.question_view(&stored, it)).collect(),
            effects: stored.effect_summaries(),
            decisions: stored.decisions.clone(),
            // CACAO uses zero for "not rated".
            impact: playbook.map(|it| it.impact).filter(|impact| *impact > 0),
            criticality: criticality.map(|it| format!("{it:?}").to_lowercase()),
        })
    }
}

fn questions_in(effects: Vec<run::RunEffect>) -> impl Iterator<Item = Question> {
    effects.into_iter().filter_map(|effect| match effect {
        run::RunEffect::Ask(question) => Some(question),
        _ => None,
    })
}

fn unknown_run(id: &str) -> String {
    format!("run {id} not found: see `watchfire respond list`")
}

impl rpc::Service for ResponseService {
    const NAME: &'static str = "playbooks";
    type Request = PlaybookRequest;
    type Response = PlaybookResponse;

    fn permission(request: &PlaybookRequest) -> Permission {
        match request {
            PlaybookRequest::Start(..)
            | PlaybookRequest::Answer { .. }
            | PlaybookRequest::Stop { .. } => Permission::Write(Resource::Approvals),
            PlaybookRequest::Replay(_) => Permission::Write(Resource::Playbooks),
            PlaybookRequest::List
            | PlaybookRequest::Show(_)
            | PlaybookRequest::Propose(_)
            | PlaybookRequest::Plan(_)
            | PlaybookRequest::Compare(_)
            | PlaybookRequest::Outline(_)
            | PlaybookRequest::Queue(_) => Permission::Read,
        }
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        request: PlaybookRequest,
    ) -> BoxFuture<'_, Result<PlaybookResponse, rpc::Error>> {
        Box::pin(async move { self.process(caller, request).await })
    }

    fn audit(request: &PlaybookRequest) -> Option<String> {
        Some(match request {
            PlaybookRequest::Start(start, _) => {
                format!("RunPlaybook run playbook {}", start.playbook)
            }
            PlaybookRequest::Answer { run, reply, .. } => {
                format!("AnswerRun answer run {run} with `{}`", reply.answer.name())
            }
            PlaybookRequest::Stop { run, .. } => format!("UndoRun undo run {run}"),
            _ => return None,
        })
    }
}
