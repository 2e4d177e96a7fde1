//! Handles user requests about runs. Any node can serve them.
//!
//! A request changes only the run's state in the control log. The node that owns the run notices
//! the change and performs the resulting actions.

use super::graph::{graph, step_summary};
use super::message::{AnswerRequest, PlaybookRequest, PlaybookResponse, RunDetail, RunSummary};
use super::stored::{Error, StoredRun};
use super::{RETRY_DELAY, ResponseService, questions};
use crate::message::RunState;
use cluster::transport::{Caller, Permission, Resource};
use cluster::{BoxFuture, rpc};
use domain::Text;
use formatting::time;
use response::actions::redact_urls;
use response::run::{self, Question, RunInput, RunOutcome, UserAnswer};
use std::sync::Arc;
use tokio::time::sleep;

const MAX_ATTEMPTS: usize = 10;

impl ResponseService {
    async fn process(
        &self,
        caller: &Caller,
        request: PlaybookRequest,
    ) -> Result<PlaybookResponse, rpc::Error> {
        // A node forwards the name of the user of its API.
        let user = |forwarded: String| caller.operator().map_or(forwarded, str::to_owned);

        let response = match request {
            PlaybookRequest::List => Ok(PlaybookResponse::Runs(self.list())),
            PlaybookRequest::Show(id) => self.show(&id).map(Box::new).map(PlaybookResponse::Run),
            PlaybookRequest::Outline(name) => {
                self.outline(&name).await.map(PlaybookResponse::Outline)
            }
            PlaybookRequest::Propose(finding) => {
                self.propose(&finding).await.map(PlaybookResponse::Proposals)
            }
            PlaybookRequest::Plan(start) => self.plan(start).await.map(PlaybookResponse::Plan),
            PlaybookRequest::Compare(names) => {
                self.compare(&names).await.map(PlaybookResponse::Compared)
            }
            PlaybookRequest::Queue(hours) => self.queue(hours).await.map(PlaybookResponse::Queue),
            PlaybookRequest::Replay(replay) => {
                self.replay(replay).await.map(PlaybookResponse::Replayed)
            }
            PlaybookRequest::CheckIntegrations => {
                self.request_integration_check();
                Ok(PlaybookResponse::Done)
            }
            PlaybookRequest::IntegrationReport => {
                Ok(PlaybookResponse::IntegrationReport(self.integration_report()))
            }
            PlaybookRequest::Start(start, by) => {
                Ok(PlaybookResponse::Started(self.start_run(start, &user(by), false).await?))
            }
            PlaybookRequest::Answer { run, reply, by } => {
                let by = user(by);
                let input = |stored: &StoredRun| self.answer_input(stored, &reply, &by);
                self.deliver(&run, Some(&reply), input).await?;
                Ok(PlaybookResponse::Done)
            }
            PlaybookRequest::Stop { run, by } => {
                let input = RunInput::Stopped { by: user(by).as_str().into() };
                self.deliver(&run, None, |_| Ok(input.clone())).await?;
                // The undo lifts their blocks too, so they must not go on claiming them.
                for other in self.runs_sharing_actions(&run) {
                    self.deliver(&other, None, |_| Ok(input.clone())).await?;
                }
                Ok(PlaybookResponse::Done)
            }
        };
        response.map_err(rpc::Error::Rejected)
    }

    /// Converts a user's reply into the run's input. A run waits at *questions*, such as approvals,
    /// and the reply may omit its question if only one is pending.
    fn answer_input(
        &self,
        stored: &StoredRun,
        reply: &AnswerRequest,
        by: &str,
    ) -> Result<RunInput, String> {
        let questions = self.questions(stored);
        let question = questions::find_question(stored, &questions, reply.question.as_deref())?;
        let answer = questions::parse_answer(question, reply)?;
        Ok(RunInput::Answered { key: question.key.clone(), by: by.into(), answer })
    }

    /// Applies an input to a stored run, and records the `reply` from which it came. The owning
    /// node picks up the change.
    pub(super) async fn deliver(
        &self,
        id: &str,
        reply: Option<&AnswerRequest>,
        input: impl Fn(&StoredRun) -> Result<RunInput, String>,
    ) -> Result<(), rpc::Error> {
        // Set once a write gets no response. The write may have been applied, which makes later
        // attempts look invalid.
        let mut lost = None;
        let result = self.update(id, reply, input, &mut lost).await;
        result.map_err(|reason| match lost {
            Some(cause) => rpc::Error::OutcomeUnknown(cause),
            None => rpc::Error::Rejected(reason),
        })
    }

    /// Applies a user's input to a copy of the run, and returns whether that changed it.
    fn apply_input(&self, stored: &mut StoredRun, input: &RunInput) -> Result<bool, String> {
        let before = stored.clone();
        let effects = stored.run.step(self.deps.clock.wall(), input.clone());
        // The run refuses an answer by asking again, with a note.
        if let Some(note) = questions_in(effects).find_map(|question| question.note) {
            return Err(note);
        }

        if let RunInput::Answered { key, answer: UserAnswer::Again, .. } = input {
            // The user knows that the action had no effect, so send it as a first attempt.
            stored.attempts.remove(key);
        }
        stored.drop_unsent(self.deps.clock.wall());
        Ok(*stored != before)
    }

    /// Reads, changes and saves a run, and starts over if the save does not succeed.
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
            let has_changed = self.apply_input(&mut stored, input)?;
            if !has_changed {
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

    /// Returns the summaries of all runs, newest first.
    pub(super) fn list(&self) -> Vec<RunSummary> {
        let runs = self.runs().into_iter().filter_map(|(id, run)| {
            let stored = StoredRun::decode(&run.state).ok()?;
            Some((stored.metadata.started, self.summary(&id, &stored)))
        });
        let mut runs: Vec<_> = runs.collect();
        runs.sort_by_key(|(started, _)| std::cmp::Reverse(*started));
        runs.into_iter().map(|(_, summary)| summary).collect()
    }

    fn summary(&self, id: &Text, stored: &StoredRun) -> RunSummary {
        let metadata = &stored.metadata;
        let pending = self
            .questions(stored)
            .first()
            .map(|question| self.question_view(stored, question).text);
        let has_remaining_effects = matches!(
            stored.run.outcome(),
            Some(RunOutcome::Stopped { left, .. }) if !left.is_empty()
        );

        let (status, detail) = match (stored.run.outcome(), pending) {
            (Some(RunOutcome::Succeeded), _) => (RunState::Succeeded, String::new()),
            (Some(RunOutcome::Failed { reason }), _) => (RunState::Failed, redact_urls(reason)),
            (Some(RunOutcome::Stopped { by, .. }), _) => {
                let note =
                    if has_remaining_effects { "; some actions were not undone" } else { "" };
                (RunState::Stopped, format!("by {by}{note}"))
            }
            (None, Some(question_text)) => (RunState::Waiting, question_text),
            (None, None) => (RunState::Running, String::new()),
        };

        RunSummary {
            id: id.to_string(),
            playbook: metadata.playbook.clone(),
            version: metadata.version,
            finding: metadata.finding.map(|id| id.to_string()),
            entity: metadata.entity.clone(),
            by: metadata.by.to_string(),
            started: time(metadata.started),
            status,
            detail,
            has_remaining_effects,
            last_decision: stored.decisions.last().cloned(),
            undo: stored.undo(),
            can_undo: stored.can_undo(),
            detached_region: stored.detachment.clone().map(|detachment| detachment.region),
        }
    }

    pub(super) fn questions(&self, stored: &StoredRun) -> Vec<Question> {
        if stored.run.outcome().is_some() {
            return Vec::new();
        }
        // A restart emits all pending effects again. It is applied to a copy, so nothing changes.
        let effects = stored.run.clone().step(self.deps.clock.wall(), RunInput::Restarted);
        questions_in(effects).collect()
    }

    fn show(&self, id: &str) -> Result<RunDetail, String> {
        let (_, stored) = self.load(id).ok_or_else(|| unknown_run(id))?;
        let stored = stored?;
        let questions = self.questions(&stored);
        // A path has two numbers for each level of nesting.
        let steps = stored
            .run
            .steps()
            .iter()
            .map(|view| step_summary(&stored.run, view, view.path.len() / 2))
            .collect();
        let playbook =
            stored.run.playbooks().find(|playbook| playbook.id == stored.metadata.playbook_id);
        let criticality = stored.metadata.case.as_ref().map(|case| case.criticality);

        Ok(RunDetail {
            summary: self.summary(&id.into(), &stored),
            steps,
            graph: graph(&stored.run),
            link: self.config().and_then(|config| config.link(id)),
            questions: questions
                .iter()
                .map(|question| self.question_view(&stored, question))
                .collect(),
            effects: stored.effect_summaries(),
            decisions: stored.decisions.clone(),
            // CACAO uses zero for "not rated".
            impact: playbook.map(|playbook| playbook.impact).filter(|impact| *impact > 0),
            criticality: criticality.map(|level| format!("{level:?}").to_lowercase()),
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
            PlaybookRequest::Replay(_) | PlaybookRequest::CheckIntegrations => {
                Permission::Write(Resource::Playbooks)
            }
            PlaybookRequest::List
            | PlaybookRequest::Show(_)
            | PlaybookRequest::Propose(_)
            | PlaybookRequest::Plan(_)
            | PlaybookRequest::Compare(_)
            | PlaybookRequest::Outline(_)
            | PlaybookRequest::IntegrationReport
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
