//! Describes a playbook's steps for its readers. Headers, bodies and variables are left out,
//! because they may hold secrets.

use crate::ResponseService;
use crate::graph::edge_label;
use crate::message::{OutlineStep, PlaybookOutline};
use crate::start::find_active;
use response::actions::redact_urls;
use response::document::{Command, Playbook, Step, StepKind};

impl ResponseService {
    pub(super) async fn outline(&self, name: &str) -> Result<PlaybookOutline, String> {
        let playbooks = self.active_playbooks().await;
        let active = find_active(&playbooks, name)?;
        let steps = reachable_steps(&active.playbook);
        Ok(PlaybookOutline {
            version: active.version,
            description: active.playbook.description.clone(),
            steps: steps.iter().map(|(id, step)| describe(id, step, &steps)).collect(),
        })
    }
}

/// Returns the steps with their IDs, breadth first.
fn reachable_steps(playbook: &Playbook) -> Vec<(&str, &Step)> {
    let mut steps: Vec<(&str, &Step)> = Vec::new();
    for root in [&playbook.workflow_start].into_iter().chain(&playbook.workflow_exception) {
        let mut pending = std::collections::VecDeque::from([&**root]);
        while let Some(id) = pending.pop_front() {
            let is_new = steps.iter().all(|(known, _)| *known != id);
            if is_new && let Some(step) = playbook.workflow.get(id) {
                steps.push((id, step));
                pending.extend(step.edges().into_iter().map(|edge| &**edge.to));
            }
        }
    }
    steps
}

fn describe(id: &str, step: &Step, all: &[(&str, &Step)]) -> OutlineStep {
    // A step ID has the form `TYPE--UUID`.
    let kind = id.split("--").next().unwrap_or_default();
    let actions = match &step.kind {
        StepKind::Action { commands, .. } => commands.iter().map(describe_command).collect(),
        StepKind::PlaybookAction { playbook_id, .. } => vec![format!("run {playbook_id}")],
        StepKind::IfCondition { condition, .. } => vec![format!("if {condition}")],
        StepKind::WhileCondition { condition, .. } => vec![format!("while {condition}")],
        _ => Vec::new(),
    };
    let next = step.edges().into_iter().filter_map(|edge| {
        let index = all.iter().position(|(id, _)| **id == **edge.to)?;
        Some((edge_label(&edge.property), index))
    });

    OutlineStep {
        name: if step.name.is_empty() { kind.to_owned() } else { step.name.clone() },
        description: step.description.clone(),
        actions,
        next: next.collect(),
    }
}

fn describe_command(command: &Command) -> String {
    let text = match command {
        Command::Manual(text) | Command::Ssh(text) | Command::Bash(text) => &text.command,
        // Show only the method, because the path of a webhook is its secret.
        Command::HttpApi(http) => http.command.split(' ').next().unwrap_or_default(),
        Command::Openc2Http(http) => http.content.as_deref().unwrap_or(&http.description),
        Command::Program(call) => &call.command,
        Command::Other(_) => "not supported",
    };
    format!("{}: {}", command.kind(), redact_urls(text))
}
