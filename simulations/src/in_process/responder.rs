//! A simulated user driving one playbook run. The user starts it, approves or rejects it, checks
//! the integration when an action's outcome is unknown, and undoes some runs at a random point.
//! Each request goes to a different node and has a short timeout.

use super::actuators::PLAYBOOK;
use super::clients::Around;
use super::seen::seen;
use crate::journal::{Deed, Responded, What};
use cluster::rpc;
use respond::Responses;
use respond::message::{Ask, Begin, Detail, Reply, Said, Word};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

/// Random stream ID.
const MIND: u64 = 131;

const PAUSE: Duration = Duration::from_millis(400);

const PATIENCE: Duration = Duration::from_secs(2);

pub struct Responder {
    around: Arc<Around>,
    run: u64,
    requests: usize,
}

impl Responder {
    pub const fn new(around: Arc<Around>, run: u64) -> Self {
        Self { around, run, requests: run as usize }
    }

    pub async fn see_through(mut self) {
        let id = self.run.to_string();
        let values = BTreeMap::from([("__number__".into(), id.clone())]);
        let begin = Begin { id: Some(id), playbook: PLAYBOOK.into(), values, ..Begin::default() };
        let begin = Ask::Begin(begin, String::new());
        while !matches!(self.ask(&begin).await, Some(Said::Begun(_))) {
            sleep(PAUSE).await;
        }
        self.note(Responded::Begun);
        // Undo half of all runs, after a random number of polls or when they finish.
        let undoes = Some(self.draw(0) % 16).filter(|looks| *looks < 8);
        for _ in 0..undoes.unwrap_or(u64::MAX) {
            let Some(run) = self.look().await else { continue };
            let end = match &*run.brief.status {
                "succeeded" => Responded::Succeeded,
                "failed" => Responded::Failed,
                _ => {
                    self.answer(&run).await;
                    continue;
                }
            };
            self.note(end);
            break;
        }
        if undoes.is_some() {
            self.undo().await;
        }
    }

    async fn answer(&mut self, run: &Detail) {
        let Some(question) = run.questions.first() else { return };
        let answer = if question.answers.contains(&Word::Again) {
            let is_block = run.steps.iter().any(|s| s.name == "block" && s.status == "unknown");
            let deed = if is_block { Deed::Block } else { Deed::Ticket };
            let mut seen = seen(&self.around.seen);
            seen.note(None, What::Sometimes("outcome-unknown"));
            if seen.effects.there.contains(&(self.run, deed)) { Word::Done } else { Word::Again }
        } else if self.draw(1).is_multiple_of(8) {
            Word::Reject
        } else {
            self.note(Responded::Approves);
            Word::Approve
        };
        let (question, values) = (Some(question.key.clone()), BTreeMap::new());
        let reply = Reply { question, answer, reason: String::new(), values };
        let answer = Ask::Answer { run: self.run.to_string(), reply, by: String::new() };
        self.ask(&answer).await;
        // A second user sees the same prompt and sends the same reply a little later.
        if self.draw(2).is_multiple_of(2) {
            sleep(PAUSE * 3).await;
            self.ask(&answer).await;
        }
    }

    /// Requests an undo until no effects remain.
    async fn undo(&mut self) {
        self.note(Responded::Undoes);
        loop {
            self.ask(&Ask::Stop { run: self.run.to_string(), by: String::new() }).await;
            sleep(PAUSE * 4).await;
            let run = self.look().await;
            if run.is_some_and(|run| run.brief.status == "stopped" && !run.brief.stays) {
                return self.note(Responded::Undone);
            }
        }
    }

    async fn look(&mut self) -> Option<Box<Detail>> {
        sleep(PAUSE).await;
        match self.ask(&Ask::Show(self.run.to_string())).await? {
            Said::Run(run) => Some(run),
            _ => None,
        }
    }

    async fn ask(&mut self, ask: &Ask) -> Option<Said> {
        self.requests += 1;
        let nodes = &self.around.plan.nodes;
        let address = &nodes[self.requests % nodes.len()].name;
        match rpc::call::<Responses>(&self.around.fabric, address, ask, PATIENCE).await {
            Ok(response) => Some(response),
            Err(rpc::Error::Transport(_)) => None,
            Err(error) => Some(Said::Failed(error.to_string())),
        }
    }

    fn draw(&self, what: u64) -> u64 {
        self.around.plan.draw(MIND, self.run, what)
    }

    fn note(&self, what: Responded) {
        seen(&self.around.seen).note(None, What::Response(self.run, what));
    }
}
