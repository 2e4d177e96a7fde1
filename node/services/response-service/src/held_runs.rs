//! Lists the runs that wait for an approval of which nobody would know.

use super::ResponseService;
use super::automatic::AUTOMATIC_INITIATOR;
use super::questions::hold_reason;
use super::stored::StoredRun;
use coordination::control_log::ControlLog;
use response::run::Prompt;

/// A request for approval of a run that no person started, or that its starter does not expect.
pub struct HeldRun {
    pub run: String,
    pub question: String,
    pub playbook: String,
    pub entity: String,
    /// The request for approval, with the reason.
    pub text: String,
    pub deadline: String,
    pub link: Option<String>,
}

impl ResponseService {
    /// Returns the held runs of the whole cluster, or `None` if they cannot be read.
    pub fn held_runs(&self) -> Option<Vec<HeldRun>> {
        let config = self.config().unwrap_or_default();
        let unfinished = |log: &ControlLog| {
            let runs = log.runs().all().values().filter(|run| run.ended.is_none());
            runs.map(|run| run.state.clone()).collect::<Vec<_>>()
        };
        let states = self.deps.control_log.read(unfinished)?;

        let mut held = Vec::new();
        for stored in states.iter().filter_map(|state| StoredRun::decode(state).ok()) {
            for question in self.questions(&stored) {
                let Prompt::Approval { text, .. } = &question.prompt else { continue };
                let is_automatic = stored.metadata.by == AUTOMATIC_INITIATOR;
                if !is_automatic && hold_reason(&stored, text).is_none() {
                    continue;
                }

                let view = self.question_view(&stored, &question);
                held.push(HeldRun {
                    run: stored.run.id().into(),
                    question: view.key,
                    playbook: stored.metadata.playbook.clone(),
                    entity: stored.metadata.entity.clone(),
                    text: view.text,
                    deadline: view.deadline,
                    link: config.link(stored.run.id()),
                });
            }
        }
        Some(held)
    }
}
