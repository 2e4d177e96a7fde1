//! Checks the contents of steps: variables, conditions, requests, agents and targets.
//!
//! Problems in a playbook are added to `Diagnostics` with a JSON pointer to their place. A
//! violation has the `schema_level`: an error in a strict check, and a warning in an import.

use super::flow::{entry_points, reachable};
use super::{Diagnostics, ProblemLevel, pointer};
use crate::condition::Condition;
use crate::document::{
    Command, EXTENSION, Http, Id, Playbook, Step, StepKind, TextCommand, Variable, Variables,
};
use crate::values::{self, VariableScope};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The longest shell command that is tried with sample values. Each value rereads the command.
const MAX_SAMPLED_BYTES: usize = 4 << 10;

pub fn check(playbook: &Playbook, diagnostics: &mut Diagnostics) {
    check_variables(&playbook.playbook_variables, &["playbook_variables"], diagnostics);
    let enclosing = enclosing_steps(playbook);
    for (id, step) in &playbook.workflow {
        check_variables(&step.step_variables, &["workflow", id, "step_variables"], diagnostics);
        let enclosing = enclosing.get(id).cloned().unwrap_or_default();
        StepChecker { playbook, id, step, enclosing, diagnostics }.check();
    }

    if let (Some(from), Some(until)) = (playbook.valid_from, playbook.valid_until)
        && from >= until
    {
        let text = "the playbook is never valid: set valid_until to a time after valid_from";
        diagnostics.error(pointer(&["valid_until"]), text);
    }
    check_secrets(playbook, diagnostics);
}

/// Warns about secrets that are written into the playbook instead of coming from a variable.
fn check_secrets(playbook: &Playbook, diagnostics: &mut Diagnostics) {
    for (id, login) in &playbook.authentication_info_definitions {
        let secrets = [("password", &login.password), ("token", &login.token)];
        for (name, secret) in secrets {
            if secret.as_ref().is_some_and(|secret| values::names(&secret.0).next().is_none()) {
                let at = pointer(&["authentication_info_definitions", id, name]);
                let text = "this secret is visible to all readers of the playbook: use \
                    kms_key_identifier or an external variable";
                diagnostics.add(ProblemLevel::Warning, at, text);
            }
        }
    }
}

fn check_variables(variables: &Variables, path: &[&str], diagnostics: &mut Diagnostics) {
    for (name, variable) in variables {
        let at = |property| pointer(&[path, &[name.as_str(), property]].concat());
        if !values::VARIABLE_TYPES.contains(&&*variable.kind) {
            let kinds = values::VARIABLE_TYPES.join(", ");
            diagnostics.violation(at("type"), format!("unknown type: use one of {kinds}"));
        } else if let Some(value) = variable.value.as_ref().filter(|value| !value.is_empty())
            && let Err(error) = values::validate(name, &variable.kind, value)
        {
            diagnostics.violation(at("value"), format!("{error}: change the value or the type"));
        }
    }
}

/// Returns, for each step, the enclosing steps whose variables it can see on every path that
/// reaches it.
fn enclosing_steps(playbook: &Playbook) -> BTreeMap<&Id, BTreeSet<&Id>> {
    let starts = entry_points(playbook).into_iter();
    let mut enclosing: BTreeMap<_, _> = starts.map(|id| (id, BTreeSet::new())).collect();

    let mut pending: Vec<&Id> = enclosing.keys().copied().collect();
    while let Some(id) = pending.pop() {
        let Some(step) = playbook.workflow.get(id) else { continue };
        let outer = enclosing.get(id).cloned().unwrap_or_default();
        for edge in step.edges() {
            let mut inner = outer.clone();
            if edge.branch && !step.step_variables.is_empty() {
                inner.insert(id);
            }

            let known = enclosing.get(edge.to);
            let on_every_path = known.map_or_else(|| inner.clone(), |known| known & &inner);
            // Terminates because the sets only shrink.
            if known != Some(&on_every_path) {
                enclosing.insert(edge.to, on_every_path);
                pending.push(edge.to);
            }
        }
    }
    enclosing
}

struct StepChecker<'a, 'f> {
    playbook: &'a Playbook,
    id: &'a Id,
    step: &'a Step,
    enclosing: BTreeSet<&'a Id>,
    diagnostics: &'f mut Diagnostics,
}

impl StepChecker<'_, '_> {
    fn add(&mut self, level: ProblemLevel, property: &[&str], text: impl Into<String>) {
        let at = [&["workflow", self.id.as_str()], property].concat();
        self.diagnostics.add(level, pointer(&at), text);
    }

    fn error(&mut self, property: &[&str], text: impl Into<String>) {
        self.add(ProblemLevel::Error, property, text);
    }

    /// Finds a variable in this step, then in the enclosing steps, and then in the playbook.
    fn lookup(&self, name: &str) -> Option<&Variable> {
        let outer = self.enclosing.iter().filter_map(|id| self.playbook.workflow.get(*id));
        let mut scopes = vec![&self.step.step_variables];
        scopes.extend(outer.map(|step| &step.step_variables));
        scopes.push(&self.playbook.playbook_variables);
        VariableScope(scopes).get(name)
    }

    fn check(&mut self) {
        match &self.step.kind {
            StepKind::Start | StepKind::End | StepKind::Parallel { .. } => {}
            StepKind::Action { commands, agent, targets, in_args, out_args } => {
                match self.step.extension() {
                    Ok(extension) => {
                        if let Some(undo) = &extension.undo {
                            self.check_command("undo", undo);
                        }
                    }
                    Err(error) => {
                        let text = format!("invalid approval or undo extension: {error}");
                        self.error(&["step_extensions", EXTENSION], text);
                    }
                }
                for (index, command) in commands.iter().enumerate() {
                    self.check_command(&index.to_string(), command);
                }
                self.check_agent_and_targets(agent, targets);
                self.check_arguments(in_args, out_args);
            }
            StepKind::PlaybookAction { in_args, out_args, .. } => {
                self.check_arguments(in_args, out_args)
            }
            StepKind::IfCondition { condition, .. } => {
                self.check_condition(condition);
            }
            StepKind::WhileCondition { condition, on_true } => {
                let names = self.check_condition(condition);
                self.check_loop(&names, on_true);
            }
            StepKind::SwitchCondition { switch, .. } => {
                // A switch may name its variable as `__name__` or `__name__:value`.
                let name = switch.strip_suffix(":value").unwrap_or(switch);
                self.check_declared("switch", [name]);
            }
        }
    }

    fn check_declared(&mut self, property: &str, names: impl IntoIterator<Item: AsRef<str>>) {
        for name in names {
            let name = name.as_ref();
            if self.lookup(name).is_none() {
                let text = format!(
                    "variable {name} is not declared: add it to playbook_variables, or to the \
                     step_variables of this step"
                );
                self.error(&[property], text);
            }
        }
    }

    fn check_arguments(&mut self, in_args: &[String], out_args: &[String]) {
        self.check_declared("in_args", in_args);
        self.check_declared("out_args", out_args);
        for name in out_args {
            if self.lookup(name).is_some_and(|variable| variable.constant) {
                let text = format!("{name} is constant and cannot be set: set `constant` to false");
                self.error(&["out_args"], text);
            }
        }
    }

    /// Checks a condition, and returns the names of its variables.
    fn check_condition(&mut self, text: &str) -> Vec<String> {
        match Condition::parse(text) {
            Ok(condition) => {
                let names: Vec<_> = condition.variables().into_iter().map(String::from).collect();
                self.check_declared("condition", &names);
                names
            }
            Err(error) => {
                self.error(&["condition"], format!("invalid condition: {error}"));
                Vec::new()
            }
        }
    }

    /// Reports a loop that never changes its condition, and so runs until the iteration limit.
    fn check_loop(&mut self, names: &[String], first: &Id) {
        let playbook = self.playbook;
        let body = reachable(playbook, vec![first]);
        let changes_condition = |id: &&Id| {
            let assigned = playbook.workflow.get(*id).map(assigned_variables).unwrap_or_default();
            assigned.iter().any(|name| names.contains(name))
        };
        if !body.iter().any(changes_condition) {
            let text = "the loop would not end because no step changes its condition: add a \
                variable from the condition to the out_args of a step in the loop";
            self.add(self.diagnostics.schema_level, &["condition"], text);
        }
    }

    fn check_agent_and_targets(&mut self, agent: &Id, targets: &[Id]) {
        let playbook = self.playbook;
        let agents = &playbook.agent_definitions;
        let definitions = &playbook.target_definitions;
        let missing = "is not defined: add it to";
        if !agents.contains_key(agent) {
            self.error(&["agent"], format!("{agent} {missing} agent_definitions"));
        }
        for (index, target) in targets.iter().enumerate() {
            if !definitions.contains_key(target) {
                let text = format!("{target} {missing} target_definitions");
                self.error(&["targets", &index.to_string()], text);
            }
        }

        let parties = agents.get(agent).into_iter();
        for party in parties.chain(targets.iter().filter_map(|id| definitions.get(id))) {
            let addresses = party.address.values().flatten().filter_map(Value::as_str);
            self.check_declared("agent", addresses.flat_map(values::names));
        }
    }

    /// Checks a command. `index` locates it in diagnostics: its position in the step, or `undo`.
    fn check_command(&mut self, index: &str, command: &Command) {
        let is_empty = |line: &TextCommand| line.command.is_empty() && line.command_b64.is_none();
        match command {
            Command::Manual(line) | Command::Ssh(line) | Command::Bash(line) if is_empty(line) => {
                let text = "empty command: add command or command_b64";
                self.error(&["commands", index], text);
            }
            Command::HttpApi(http) | Command::Openc2Http(http) => self.check_request(index, http),
            Command::Ssh(_) | Command::Bash(_) => self.check_shell_values(index, command),
            _ => {}
        }

        match values::texts(command) {
            Ok(texts) => {
                self.check_declared("commands", texts.iter().flat_map(|text| values::names(text)))
            }
            Err(error) => self.error(&["commands", index], format!("{error}: re-encode it")),
        }
    }

    /// Warns about a command that refuses some values or holds them back, which would otherwise
    /// show only in a run.
    fn check_shell_values(&mut self, index: &str, command: &Command) {
        let texts = values::texts(command).unwrap_or_default();
        if texts.iter().any(|text| text.len() > MAX_SAMPLED_BYTES) {
            return;
        }

        let samples: Variables = texts
            .iter()
            .flat_map(|text| values::names(text))
            .filter_map(|name| Some((name.into(), with_sample_value(self.lookup(name)?))))
            .collect();
        let scope = VariableScope(vec![&samples]);

        let text = match values::command(command, &scope) {
            Err(values::Error::Unsafe { variable, reason }) => {
                format!("the step can fail on the value of {variable}: {reason}")
            }
            _ => match values::shell_text_variables(command, &scope).first() {
                Some(variable) => format!(
                    "the step waits for approval unless {variable} is an address, a number or a \
                     plain name; use a `program` command to pass any text"
                ),
                None => return,
            },
        };
        self.add(ProblemLevel::Warning, &["commands", index], text);
    }

    fn check_request(&mut self, index: &str, http: &Http) {
        if http.request_line().is_none() {
            let text = "invalid HTTP request line: use the form POST /path HTTP/1.1";
            self.error(&["commands", index, "command"], text);
        } else if !http.command.ends_with("HTTP/1.1") {
            let text = format!(
                "non-standard request line {:?}: use the form GET /path HTTP/1.1",
                http.command
            );
            self.add(ProblemLevel::Warning, &["commands", index, "command"], text);
        }
    }
}

/// Returns the IDs of the steps that could pass text from outside the playbook to a shell.
pub fn shell_text_steps(playbook: &Playbook) -> Vec<&Id> {
    let steps = playbook.workflow.values();
    let scopes =
        steps.clone().map(|step| &step.step_variables).chain([&playbook.playbook_variables]);
    let outputs: BTreeSet<&String> = steps.flat_map(assigned_variables).collect();
    let samples: Variables = scopes
        .flatten()
        .filter(|(name, variable)| variable.external || outputs.contains(name))
        .map(|(name, variable)| (name.clone(), with_sample_value(variable)))
        .collect();

    let scope = VariableScope(vec![&samples]);
    let takes_text = |step: &Step| {
        let StepKind::Action { commands, .. } = &step.kind else { return false };
        let undo = step.extension().ok().and_then(|extension| extension.undo);
        let mut commands = commands.iter().chain(&undo);
        commands.any(|command| !values::shell_text_variables(command, &scope).is_empty())
    };
    playbook.workflow.iter().filter(|(_, step)| takes_text(step)).map(|(id, _)| id).collect()
}

fn assigned_variables(step: &Step) -> &[String] {
    match &step.kind {
        StepKind::Action { out_args, .. } | StepKind::PlaybookAction { out_args, .. } => out_args,
        _ => &[],
    }
}

/// Returns `variable` with a value that needs quotes, if a run could give it such a value.
fn with_sample_value(variable: &Variable) -> Variable {
    if variable.constant && !variable.external {
        return variable.clone();
    }
    let is_text = matches!(variable.kind.as_str(), "dictionary" | "string" | "uri");
    let sample = if is_text { "any text" } else { "1" };
    Variable { value: Some(sample.into()), ..variable.clone() }
}
