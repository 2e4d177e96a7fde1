//! Handles user requests about runs. Any node can serve them.

use super::graph::{graph, told};
use super::kept::{Error, Kept};
use super::message::{Ask, Brief, Detail, Effect, Reply, Said};
use super::{AGAIN, Responses, asking};
use cluster::fabric::{Caller, Permission, Resource, Who};
use cluster::{BoxFuture, rpc};
use response::actions::redact_urls;
use response::run::{self, Answer, Input, Outcome, Question};
use std::sync::Arc;
use text::time;
use threat::Text;
use tokio::time::sleep;

/// Maximum attempts to update a run under contention.
const TRIES: usize = 10;

impl Responses {
    /// Authorizes and handles a request.
    async fn answer(&self, caller: &Caller, ask: Ask) -> Said {
        let is_node = matches!(caller.identity.who, Who::Node { .. });
        let name = |told: String| match caller.operator() {
            Some(name) if !is_node => name.to_owned(),
            _ => told,
        };
        let said = match ask {
            Ask::List => Ok(Said::Runs(self.list())),
            Ask::Show(id) => self.show(&id).map(|detail| Said::Run(Box::new(detail))),
            Ask::Propose(finding) => self.propose(&finding).await.map(Said::Proposals),
            Ask::Plan(begin) => self.plan(begin).await.map(Said::Plan),
            Ask::Compare(names) => self.compare(&names).await.map(Said::Compared),
            Ask::Replay(replay) => self.replay(replay).await.map(Said::Replayed),
            Ask::Begin(begin, by) => self.begin(begin, &name(by)).await.map(Said::Begun),
            Ask::Answer { run, reply, by } => {
                let by = name(by);
                self.tell(&run, |kept| self.answered(kept, &reply, &by)).await.map(|()| Said::Done)
            }
            Ask::Stop { run, by } => {
                let input = Input::Stopped { by: name(by).as_str().into() };
                self.tell(&run, |_| Ok(input.clone())).await.map(|()| Said::Done)
            }
        };
        said.unwrap_or_else(Said::Failed)
    }

    /// Converts a reply to an input for the run in its current state.
    fn answered(&self, kept: &Kept, reply: &Reply, by: &str) -> Result<Input, String> {
        let questions = self.questions(kept);
        let question = match &reply.question {
            Some(name) => questions.iter().find(|question| asking::name(kept, question) == *name),
            None if questions.len() > 1 => return Err("it asks several things: name one".into()),
            None => questions.first(),
        };
        let question =
            question.ok_or_else(|| format!("run {} does not ask that any more", kept.run.id()))?;
        let (key, answer) = (question.key.clone(), asking::answer(question, reply)?);
        Ok(Input::Answered { key, by: by.into(), answer })
    }

    /// Applies an input to a stored run. The owning node picks up the change.
    async fn tell(
        &self,
        id: &str,
        input: impl Fn(&Kept) -> Result<Input, String>,
    ) -> Result<(), String> {
        // Set once a write gets no response. The write may have been applied, which makes later
        // attempts look invalid.
        let mut lost = None;
        let result = self.update(id, input, &mut lost).await;
        result.map_err(|reason| {
            lost.map_or(reason, |cause| rpc::Error::OutcomeUnknown(cause).to_string())
        })
    }

    async fn update(
        &self,
        id: &str,
        input: impl Fn(&Kept) -> Result<Input, String>,
        lost: &mut Option<String>,
    ) -> Result<(), String> {
        for _ in 0..TRIES {
            let (version, kept) = self.load(id).ok_or_else(|| unknown(id))?;
            let mut kept = kept?;
            let input = &input(&kept)?;
            let before = kept.clone();
            let effects = kept.run.step(self.needs.clock.wall(), input.clone());
            let notes = effects.into_iter().filter_map(|effect| match effect {
                run::Effect::Ask(question) => question.note,
                _ => None,
            });
            if let Some(note) = notes.into_iter().next() {
                return Err(note);
            }
            if let Input::Answered { key, answer: Answer::Again, .. } = input {
                // The user knows that the action had no effect, so send it as a first attempt.
                kept.begun.remove(key);
            }
            kept.drop_unsent(self.needs.clock.wall());
            if kept == before {
                return match input {
                    Input::Answered { .. } => {
                        Err("that was said already, or changes nothing".into())
                    }
                    _ => Ok(()),
                };
            }
            match self.save(Some(version), &kept).await {
                Ok(_) => return Ok(()),
                Err(Error::Refused(reason)) => return Err(reason),
                Err(Error::Overtaken) => sleep(AGAIN / 20).await,
                Err(Error::NoAnswer(reason)) => {
                    *lost = Some(reason);
                    sleep(AGAIN).await;
                }
            }
        }
        Err("the cluster does not agree on it at the moment: try again".into())
    }

    pub(super) fn list(&self) -> Vec<Brief> {
        let all = self.runs().into_iter().filter_map(|(id, run)| {
            let kept = Kept::read(&run.state).ok()?;
            Some((kept.about.begun, self.brief(&id, &kept)))
        });
        let mut all: Vec<_> = all.collect();
        all.sort_by_key(|(begun, _)| std::cmp::Reverse(*begun));
        all.into_iter().map(|(_, brief)| brief).collect()
    }

    fn brief(&self, id: &Text, kept: &Kept) -> Brief {
        let about = &kept.about;
        let waits = self.questions(kept).first().map(|question| self.asked(kept, question).says);
        let stays =
            matches!(kept.run.outcome(), Some(Outcome::Stopped { left, .. }) if !left.is_empty());
        let (status, says) = match (kept.run.outcome(), waits) {
            (Some(Outcome::Succeeded), _) => ("succeeded", String::new()),
            (Some(Outcome::Failed { reason }), _) => ("failed", redact_urls(reason)),
            (Some(Outcome::Stopped { by, .. }), _) => {
                let stays = if stays { ", and not all could be undone" } else { "" };
                ("stopped", format!("by {by}{stays}"))
            }
            (None, Some(asked)) => ("waiting", asked),
            (None, None) => ("running", String::new()),
        };
        Brief {
            id: id.to_string(),
            playbook: about.playbook.clone(),
            version: about.version,
            finding: about.finding.map(|id| id.to_string()),
            entity: about.entity.clone(),
            by: about.by.to_string(),
            begun: time(about.begun),
            status: status.into(),
            says,
            stays,
        }
    }

    /// Returns the run's pending questions.
    pub(super) fn questions(&self, kept: &Kept) -> Vec<Question> {
        if kept.run.outcome().is_some() {
            return Vec::new();
        }
        let effects = kept.run.clone().step(self.needs.clock.wall(), Input::Restarted);
        let questions = effects.into_iter().filter_map(|effect| match effect {
            run::Effect::Ask(question) => Some(question),
            _ => None,
        });
        questions.collect()
    }

    fn show(&self, id: &str) -> Result<Detail, String> {
        let (_, kept) = self.load(id).ok_or_else(|| unknown(id))?;
        let kept = kept?;
        let steps = kept.run.steps().into_iter().map(|it| told(&kept.run, &it, it.path.len() / 2));
        let did = kept.effects.values().flatten();
        Ok(Detail {
            brief: self.brief(&id.into(), &kept),
            steps: steps.collect(),
            graph: graph(&kept.run),
            link: self.config().and_then(|config| config.link(id)),
            questions: self.questions(&kept).iter().map(|one| self.asked(&kept, one)).collect(),
            effects: did
                .map(|did| Effect { says: redact_urls(&did.says), until: did.lapses.map(time) })
                .collect(),
        })
    }
}

fn unknown(id: &str) -> String {
    format!("there is no run {id}: `watchfire respond list` lists them")
}

impl rpc::Service for Responses {
    const NAME: &'static str = "playbooks";
    type Request = Ask;
    type Response = Said;

    fn permission(request: &Ask) -> Permission {
        match request {
            Ask::Begin(..) | Ask::Answer { .. } | Ask::Stop { .. } => {
                Permission::Write(Resource::Approvals)
            }
            Ask::Replay(_) => Permission::Write(Resource::Playbooks),
            _ => Permission::Read,
        }
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        request: Ask,
    ) -> BoxFuture<'_, Result<Said, rpc::Error>> {
        Box::pin(async move {
            let response = self.answer(caller, request).await;
            match response {
                Said::Failed(reason) => Err(rpc::Error::from_reason(reason)),
                response => Ok(response),
            }
        })
    }

    fn audit(request: &Ask) -> Option<String> {
        Some(match request {
            Ask::Begin(begin, _) => format!("RunPlaybook {}", begin.playbook),
            Ask::Answer { run, reply, .. } => format!("AnswerRun {run} {}", reply.answer.name()),
            Ask::Stop { run, .. } => format!("UndoRun {run}"),
            _ => return None,
        })
    }
}
