//! Approvals. A step starts only after users approve exactly the actions that it would issue.

use super::asking::{Answer, Asked, Question};
use super::going::{Move, Phase};
use super::{Effect, Run, later};
use crate::document::{Approval, Step};
use crate::order::{Key, Order};
use std::collections::BTreeSet;
use threat::{Text, Timestamp};

impl Run {
    /// Requests approval if the step requires it, and otherwise issues its first action.
    pub(super) fn approve_or_act(
        &mut self,
        now: Timestamp,
        task: usize,
        step: &Step,
        effects: &mut Vec<Effect>,
    ) -> Vec<Move> {
        let approval = match self.approval(task, step) {
            Ok(approval) => approval,
            Err(reason) => return vec![Move::Finish(task, Err(reason))],
        };
        let Some(approval) = approval else { return self.act(now, task, 0, effects) };
        let until = later(now, f64::from(approval.minutes) * 60.0);
        let phase = Phase::Approving { key: self.plan(task, until).1, agreed: BTreeSet::new() };
        self.enter_phase(now, task, phase, Some(until));
        effects.extend(self.approval_question(task));
        Vec::new()
    }

    /// Returns the step's approval requirement, if any.
    fn approval(&self, task: usize, step: &Step) -> Result<Option<Approval>, String> {
        let extras = step.extras().map_err(|e| format!("its extension cannot be read: {e}"))?;
        let wanted = self.approve.contains(&self.tasks[task].step).then(Approval::default);
        // A step cannot opt out of an approval that the run requires.
        Ok(extras.approval.filter(|approval| approval.people > 0).or(wanted))
    }

    /// Returns the actions that a step would issue now, and a key that identifies exactly this
    /// plan. Actions with unset variables appear unsubstituted.
    fn plan(&self, task: usize, deadline: Timestamp) -> (Vec<Order>, Key) {
        let step = self.step_of(task);
        let mut orders = Vec::new();
        while let Some((command, agent, target)) = self.parts(task, &step, orders.len()) {
            let whole = self.filled(task, command, agent, target);
            let (command, agent, target) =
                whole.unwrap_or_else(|_| (command.clone(), agent.clone(), target.cloned()));
            let key = self.key(task, orders.len());
            orders.push(Order { key, command, agent, target, deadline });
        }
        let said = |order: &Order| {
            serde_json::to_string(&(&order.command, &order.agent, &order.target))
                .unwrap_or_default()
        };
        let said: Vec<String> = orders.iter().map(said).collect();
        let named = self.key(task, usize::MAX);
        let mut words = vec![named.as_str()];
        words.extend(said.iter().map(String::as_str));
        let key = Key::of(&words);
        (orders, key)
    }

    pub(super) fn approval_question(&self, task: usize) -> Option<Effect> {
        let at = &self.tasks[task];
        let Phase::Approving { key, agreed } = &at.phase else { return None };
        let deadline = at.until?;
        let people = self.approval(task, &self.step_of(task)).ok()??.people;
        let plan = self.plan(task, deadline).0;
        let asked = Asked::Approval { plan, people, agreed: agreed.clone() };
        let (key, step) = (key.clone(), at.step.clone());
        Some(Effect::Ask(Question { key, step, asked, deadline, note: None }))
    }

    /// Restarts every approval whose plan has changed.
    pub(super) fn approve_changes(&mut self, effects: &mut Vec<Effect>) {
        for task in 0..self.tasks.len() {
            let Some(until) = self.tasks[task].next() else { continue };
            let Phase::Approving { key, .. } = &self.tasks[task].phase else { continue };
            let (_, new) = self.plan(task, until);
            if *key != new {
                self.tasks[task].phase = Phase::Approving { key: new, agreed: BTreeSet::new() };
                effects.extend(self.approval_question(task));
            }
        }
    }

    pub(super) fn approved(
        &mut self,
        now: Timestamp,
        task: usize,
        by: Text,
        answer: Answer,
        effects: &mut Vec<Effect>,
    ) -> Vec<Move> {
        let people =
            self.approval(task, &self.step_of(task)).ok().flatten().map_or(1, |a| a.people);
        let Phase::Approving { agreed, .. } = &mut self.tasks[task].phase else {
            return Vec::new();
        };
        match answer {
            Answer::Agreed => {
                agreed.insert(by);
                if agreed.len() < usize::from(people) {
                    return Vec::new();
                }
                self.act(now, task, 0, effects)
            }
            Answer::Refused { reason } => {
                vec![Move::Finish(task, Err(format!("{by} refused: {reason}")))]
            }
            _ => Vec::new(),
        }
    }
}
