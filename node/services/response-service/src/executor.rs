//! Executes and undoes action requests by performing their actuators' I/O.
//!
//! The `response` crate has a state machine for each actuator, which asks for one program or HTTP
//! call at a time. This module makes the call and feeds the reply back.

use super::protection::Lookup;
use super::{POLL_INTERVAL, ResponseService};
use actors::losses::Loss;
use cluster::trace::{self, TraceContext};
use domain::mutants::{Mutant, is_live};
use domain::{Timestamp, lock};
use observability::calls::Call;
use response::action_request::{ActionKey, ActionRequest};
use response::actions::confinement::{LocalActuators, check_action};
use response::actions::{
    ActionExecution, AppliedEffect, ExecutionMode, ExecutionStep, IoReply, IoRequest, Placement,
    SiteConfig, disables_account, redact_urls,
};
use response::run::{RunInput, Undo};
use response::safety::EffectBudget;
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::time::sleep;
use tracing::Span;

/// Maximum agent output stored in variables, which limits the size of a run's state.
const MAX_OUTPUT_BYTES: usize = 8 << 10;

pub(super) struct ActionResult {
    pub input: RunInput,
    pub effects: Vec<AppliedEffect>,
}

impl From<RunInput> for ActionResult {
    fn from(input: RunInput) -> Self {
        Self { input, effects: Vec::new() }
    }
}

/// The run to which an action belongs.
#[derive(Clone)]
pub(super) struct ActionContext {
    pub run: String,
    pub playbook: String,
    /// The epoch of the lease under which the action started.
    pub lease: Option<u64>,
    /// The only actuators that the run may use, if a detached region started it.
    pub confined_to: Option<LocalActuators>,
    /// The actuators on which a run from the other side of a cut may have taken the same action.
    pub shared_actuators: BTreeSet<String>,
    /// Whether this is an undo, which proceeds even while responses are halted.
    pub is_undo: bool,
    /// For an undo, where its action was applied.
    pub placement: Option<Placement>,
}

impl ActionContext {
    /// Plans an action, unless it is beyond the confines of the run.
    fn plan(
        &self,
        action: &ActionRequest,
        mode: ExecutionMode,
        site: &SiteConfig,
        now: Timestamp,
    ) -> Result<ActionExecution, String> {
        if self.confined_to.is_some() {
            check_action(action, site, now).map_err(|error| error.to_string())?;
        }
        ActionExecution::new(&self.playbook, action, mode, site, now)
            .map(|execution| execution.with_shared_actuators(self.shared_actuators.clone()))
            .map_err(|error| error.to_string())
    }
}

impl ResponseService {
    /// Returns the safety policy and the actuators that a run may use.
    fn site_for(&self, context: &ActionContext) -> Option<SiteConfig> {
        let site = self.site()?;
        Some(match &context.confined_to {
            Some(actuators) => actuators.confine(site),
            None => site,
        })
    }

    /// Executes an action. If `is_retry` is set, it may already have been executed.
    pub(super) async fn execute(
        &self,
        context: &ActionContext,
        action: &ActionRequest,
        is_retry: bool,
    ) -> ActionResult {
        // The safety policy needs the addresses of the host names that it protects.
        self.resolve_protected(Lookup::New).await;
        let key = action.key.clone();
        let mode = if is_retry { ExecutionMode::Retry } else { ExecutionMode::First };
        if let Err(reason) = self.wait_for_enabling_requests(context, action).await {
            return refusal_input(key, reason, mode).into();
        }
        let Some(site) = self.site_for(context) else {
            let reason = "the current safety policy has not reached this node; retry".to_owned();
            return refusal_input(key, reason, mode).into();
        };

        let now = self.deps.clock.wall();
        let step = match context.plan(action, mode, &site, now) {
            Ok(execution) => self.run_execution(execution, &site, context).await,
            Err(reason) => return refusal_input(key, reason, mode).into(),
        };

        match step {
            ExecutionStep::Done(mut effects) => {
                // The output is stored in the variables that it sets, not in the effects.
                let output = effects.iter_mut().map(|effect| std::mem::take(&mut effect.output));
                let output = output.collect::<String>();
                let is_too_long = output.len() > MAX_OUTPUT_BYTES;
                self.deps.losses.record(Loss::ResponseOutputDropped, u64::from(is_too_long));
                let output = if is_too_long { String::new() } else { output };
                ActionResult { input: RunInput::Done { key, output }, effects }
            }
            ExecutionStep::Failed(reason) => RunInput::Failed { key, reason }.into(),
            ExecutionStep::Unknown(reason) => RunInput::Unknown { key, reason }.into(),
            other => RunInput::Unknown { key, reason: format!("{other:?}") }.into(),
        }
    }

    pub(super) async fn undo_action(
        &self,
        context: &ActionContext,
        undo: &Undo,
        applied: Vec<AppliedEffect>,
        is_retry: bool,
    ) -> RunInput {
        let key = undo.action.key.clone();
        if is_live(Mutant::UndoSkipsAction) {
            return RunInput::Undone { key };
        }

        // The playbook's own undo command runs as an action of its own.
        if let Some(command) = undo.command.clone() {
            let mut action = undo.action.clone();
            action.key = ActionKey::from_parts(&[key.as_str(), "undo"]);
            action.command = command;
            action.deadline = undo.deadline;
            return match self.execute(context, &action, is_retry).await.input {
                RunInput::Failed { reason, .. } | RunInput::Unknown { reason, .. } => {
                    RunInput::UndoFailed { key, reason }
                }
                _ => RunInput::Undone { key },
            };
        }

        if let Err(error) = self.check_accounts_unshared(&context.run, &applied) {
            return RunInput::UndoFailed { key, reason: error.to_string() };
        }

        let site = self.site_for(context).unwrap_or_default();
        let result = if applied.len() > 1 {
            self.revert_each(context, &undo.action, applied, &site).await
        } else {
            self.revert(context, &undo.action, applied, &site).await
        };
        match result {
            Ok(()) => RunInput::Undone { key },
            Err(reason) => RunInput::UndoFailed { key, reason },
        }
    }

    /// Reverts the effects one by one, so that an unusable actuator does not hold up the others.
    async fn revert_each(
        &self,
        context: &ActionContext,
        action: &ActionRequest,
        effects: Vec<AppliedEffect>,
        site: &SiteConfig,
    ) -> Result<(), String> {
        let mut reverted = Vec::new();
        let mut failures = Vec::new();
        for effect in effects.into_iter().rev() {
            let actuator = effect.actuator.to_string();
            let placement = context.placement.as_ref().map(|all| all.only(&actuator));
            let context = ActionContext { placement, ..context.clone() };
            match self.revert(&context, action, vec![effect], site).await {
                Ok(()) => reverted.push(actuator),
                Err(reason) => failures.push(reason),
            }
        }

        if failures.is_empty() {
            return Ok(());
        }
        if !reverted.is_empty() {
            failures.push(format!("the action is undone on {}", reverted.join(", ")));
        }
        Err(failures.join("; "))
    }

    /// Reverts `effects` where they were applied, and returns the reason if that fails.
    async fn revert(
        &self,
        context: &ActionContext,
        action: &ActionRequest,
        effects: Vec<AppliedEffect>,
        site: &SiteConfig,
    ) -> Result<(), String> {
        let site = match &context.placement {
            Some(placement) => placement.restore(site, &self.deps.machine),
            None => Ok(site.clone()),
        };
        let site = site.map_err(|error| error.to_string())?;

        let now = self.deps.clock.wall();
        let execution = ActionExecution::undo(&context.playbook, action, effects, &site, now)
            .map_err(|error| error.to_string())?;
        match self.run_execution(execution, &site, context).await {
            ExecutionStep::Undone | ExecutionStep::Done(_) => Ok(()),
            ExecutionStep::Failed(reason) | ExecutionStep::Unknown(reason) => Err(reason),
            other => Err(format!("{other:?}")),
        }
    }

    /// Delays an action that could find its account disabled just before a request enables it.
    async fn wait_for_enabling_requests(
        &self,
        context: &ActionContext,
        action: &ActionRequest,
    ) -> Result<(), String> {
        while disables_account(action, self.deps.clock.wall()) && self.is_enabling_any_account() {
            if let IoReply::Unsent(reason) = self.pause(context, 1).await {
                return Err(reason);
            }
        }
        Ok(())
    }

    /// Waits between two requests. An action gives up as soon as its run is stopped or over, so
    /// that it cannot take effect after its own undo.
    async fn pause(&self, context: &ActionContext, seconds: u32) -> IoReply {
        let is_running = || match self.load(&context.run) {
            Some((_, Ok(stored))) => !stored.run.is_stopping() && stored.run.outcome().is_none(),
            _ => false,
        };

        for _ in 0..seconds {
            sleep(Duration::from_secs(1)).await;
            if !context.is_undo && !is_running() {
                return IoReply::Unsent("the run ended while it waited for the service".into());
            }
        }
        IoReply::Resumed
    }

    /// Drives an execution to completion. Once responses are halted, it makes no further changes
    /// except to roll back its own.
    async fn run_execution(
        &self,
        mut execution: ActionExecution,
        site: &SiteConfig,
        context: &ActionContext,
    ) -> ExecutionStep {
        let now = self.deps.clock.wall();
        // The action was already charged to the site's budget, so an empty one stands in for it.
        let mut budget = EffectBudget::default();
        let mut reply = None;
        let mut refused = false;
        let mut announcement = None;
        loop {
            self.wait_for_lease(context).await;
            let mut request = match execution.step(reply.take(), site, &mut budget, now) {
                ExecutionStep::Request(request) => request,
                end => {
                    // The reason may quote a response, so it is kept out of the trace.
                    if matches!(end, ExecutionStep::Failed(_) | ExecutionStep::Unknown(_)) {
                        trace::record_error(&Span::current(), "the action did not succeed");
                    }
                    if !matches!(end, ExecutionStep::Unknown(_)) {
                        self.withdraw(&context.run, announcement).await;
                    }
                    return end;
                }
            };
            if let IoRequest::Pause { seconds } = request {
                reply = Some(self.pause(context, seconds).await);
                continue;
            }
            add_trace_header(&mut request);

            // Only the first change is refused. Those that follow are its rollback.
            if request.is_mutating() && !context.is_undo && !refused && self.is_halted() {
                refused = true;
                reply = Some(IoReply::Unsent("all responses are stopped".into()));
                continue;
            }

            // Another run may claim an account at any time, also during a rollback or a pause.
            let is_change = request.is_mutating();
            if is_change {
                // An execution verifies each change of an account before it makes another.
                self.withdraw(&context.run, announcement.take()).await;
                match self.announce_enabling(&context.run, execution.reverted_effect()).await {
                    Ok(announced) => announcement = announced,
                    Err(error) => {
                        reply = Some(IoReply::Unsent(error.to_string()));
                        continue;
                    }
                }
            }

            // The node may have stalled during those commits.
            self.wait_for_lease(context).await;
            if is_change
                && let Some(announced) = &announcement
                && let Err(error) = announced.check_time_left(self.deps.clock.wall())
            {
                reply = Some(IoReply::Unsent(error.to_string()));
                continue;
            }

            let response = self.perform_request(request, execution.actuator()).await;
            if is_change && is_rejection(&response) {
                self.withdraw(&context.run, announcement.take()).await;
            }
            reply = Some(response);
        }
    }

    /// Waits until this node holds the run, because actuators do not check fencing tokens. A paused
    /// node may have lost it, in which case this task is about to be dropped.
    async fn wait_for_lease(&self, context: &ActionContext) {
        while self.run_epoch(&context.run) != context.lease {
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Performs a request, and records its latency and result for the actuator's health.
    pub(super) async fn perform_request(
        &self,
        request: IoRequest,
        actuator: Option<&str>,
    ) -> IoReply {
        let tls = match (&request, self.config()) {
            (IoRequest::Http { url, .. }, Some(config)) => config.tls_for(url),
            (IoRequest::Ldap(ldap), Some(config)) => config.tls_for(&ldap.url),
            _ => Default::default(),
        };
        let started = self.deps.clock.now();
        let response = self.deps.io.perform(request, tls).await;

        if let Some(actuator) = actuator {
            let contact = reachability(&response);
            let latency = Some(self.deps.clock.now().saturating_sub(started));
            self.actuator_calls.record(actuator, Call { latency, has_failed: contact.is_err() });
            lock(&self.actuators).insert(actuator.to_owned(), contact);
        }
        response
    }
}

/// Returns whether a reply proves that its request has no effect, now or later.
const fn is_rejection(reply: &IoReply) -> bool {
    matches!(
        reply,
        IoReply::Unsent(_) | IoReply::Throttled { .. } | IoReply::Http { status: 300..500, .. }
    )
}

fn add_trace_header(request: &mut IoRequest) {
    if let IoRequest::Http { headers, .. } = request
        && let Some(trace) = TraceContext::current()
    {
        headers.push((trace::HEADER.into(), trace.to_string()));
    }
}

/// Returns the error if a reply shows that the actuator itself is unusable. Other failures, such as
/// a rule that does not exist, are routine.
fn reachability(reply: &IoReply) -> Result<(), String> {
    match reply {
        IoReply::Lost(_) | IoReply::Unsent(_) => {
            Err(redact_urls(&reply.error().unwrap_or_default()))
        }
        // The body may echo a credential.
        IoReply::Http { status: status @ (401 | 403 | 500..), .. } => Err(format!("HTTP {status}")),
        _ => Ok(()),
    }
}

/// Reports an action that cannot start, because the policy is missing or its plan is refused.
const fn refusal_input(key: ActionKey, reason: String, mode: ExecutionMode) -> RunInput {
    match mode {
        // The earlier attempt may have taken effect, so failure is not certain.
        ExecutionMode::Retry => RunInput::Unknown { key, reason },
        _ => RunInput::Failed { key, reason },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use response::actions::confinement::Error;
    use serde_json::{from_value, json};

    #[test]
    fn confined_run_cannot_plan_a_lasting_action() {
        let now = Timestamp::from_micros(0);
        let site = SiteConfig { bash: true, ..SiteConfig::default() };
        let action = ActionRequest {
            key: ActionKey::from_parts(&["one"]),
            command: from_value(json!({ "type": "bash", "command": "true" })).unwrap(),
            agent: from_value(json!({ "type": "linux", "name": "here" })).unwrap(),
            target: None,
            deadline: now,
        };
        let refusal = |confined_to| {
            let context = ActionContext {
                run: "run-1".into(),
                playbook: "playbook--1".into(),
                lease: None,
                confined_to,
                shared_actuators: BTreeSet::new(),
                is_undo: false,
                placement: None,
            };
            context.plan(&action, ExecutionMode::First, &site, now).err()
        };

        assert_eq!(refusal(None), None);
        assert_eq!(refusal(Some(LocalActuators::default())), Some(Error::Lasting.to_string()));
    }

    #[test]
    fn refused_retry_has_an_unknown_outcome() {
        let input = |mode| refusal_input(ActionKey::from_parts(&["one"]), "no".into(), mode);
        assert!(matches!(input(ExecutionMode::First), RunInput::Failed { .. }));
        assert!(matches!(input(ExecutionMode::Retry), RunInput::Unknown { .. }));
    }
}
