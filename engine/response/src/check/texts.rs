//! Checks the contents of steps: variables, conditions, requests, and references to agents and
//! targets.

use super::flow::reached;
use super::{Findings, Grade, pointer};
use crate::condition::Condition;
use crate::document::{Command, EXTENSION, Http, Id, Kind, Line, Playbook, Step, Variables};
use crate::values::{self, Seen};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// Reports problems in variables and step contents.
pub fn check(playbook: &Playbook, dialect: Grade, findings: &mut Findings) {
    variables(&playbook.playbook_variables, &["playbook_variables"], dialect, findings);
    let seen = seen(playbook);
    for (id, step) in &playbook.workflow {
        variables(&step.step_variables, &["workflow", id, "step_variables"], dialect, findings);
        let seen = seen.get(id).cloned().unwrap_or_default();
        Checked { playbook, id, step, seen, dialect, findings: &mut *findings }.check();
    }
    if playbook.valid_until.is_some_and(|until| playbook.valid_from.is_some_and(|f| f >= until)) {
        let text = "the playbook is never valid: set valid_until to a time after valid_from";
        findings.add(Grade::Error, pointer(&["valid_until"]), text);
    }
    for (id, login) in &playbook.authentication_info_definitions {
        let secrets = [("password", &login.password), ("token", &login.token)];
        for (name, secret) in secrets {
            let written = secret.as_ref().filter(|s| values::names(&s.0).next().is_none());
            if written.is_some() {
                let at = pointer(&["authentication_info_definitions", id, name]);
                let text = "whoever sees the playbook sees this secret: name it by \
                            kms_key_identifier, or use an external variable";
                findings.add(Grade::Warning, at, text);
            }
        }
    }
}

fn variables(all: &Variables, place: &[&str], dialect: Grade, findings: &mut Findings) {
    for (name, variable) in all {
        let at = |property| pointer(&[place, &[name.as_str(), property]].concat());
        if !values::KINDS.contains(&&*variable.kind) {
            let kinds = values::KINDS.join(", ");
            findings.add(dialect, at("type"), format!("this type is unknown: use one of {kinds}"));
        } else if let Some(value) = variable.value.as_ref().filter(|value| !value.is_empty())
            && let Err(e) = values::fits(name, &variable.kind, value)
        {
            findings.add(dialect, at("value"), format!("{e}: change the value or the type"));
        }
    }
}

/// Returns, for each step, the enclosing steps whose variables it can see on every path that
/// reaches it.
fn seen(playbook: &Playbook) -> BTreeMap<&Id, BTreeSet<&Id>> {
    let starts = playbook.workflow_exception.iter().chain([&playbook.workflow_start]);
    let mut around: BTreeMap<&Id, BTreeSet<&Id>> = starts.map(|id| (id, BTreeSet::new())).collect();
    let mut open: Vec<&Id> = around.keys().copied().collect();
    while let Some(id) = open.pop() {
        let Some(step) = playbook.workflow.get(id) else { continue };
        let outer = around.get(id).cloned().unwrap_or_default();
        for way in step.ways() {
            let mut inner = outer.clone();
            if way.branch && !step.step_variables.is_empty() {
                inner.insert(id);
            }
            let known = around.get(way.to);
            let both = known.map_or_else(|| inner.clone(), |known| known & &inner);
            // Terminates because the sets only shrink.
            if known != Some(&both) {
                around.insert(way.to, both);
                open.push(way.to);
            }
        }
    }
    around
}

/// The validation context of one step.
struct Checked<'a, 'f> {
    playbook: &'a Playbook,
    id: &'a Id,
    step: &'a Step,
    seen: BTreeSet<&'a Id>,
    dialect: Grade,
    findings: &'f mut Findings,
}

impl Checked<'_, '_> {
    fn add(&mut self, grade: Grade, property: &[&str], text: impl Into<String>) {
        let at = [&["workflow", self.id.as_str()], property].concat();
        self.findings.add(grade, pointer(&at), text);
    }

    fn sees(&self, name: &str) -> Option<&crate::document::Variable> {
        let outer = self.seen.iter().filter_map(|id| self.playbook.workflow.get(*id));
        let mut all = vec![&self.step.step_variables];
        all.extend(outer.map(|step| &step.step_variables));
        all.push(&self.playbook.playbook_variables);
        Seen(all).get(name)
    }

    fn check(&mut self) {
        match &self.step.kind {
            Kind::Start | Kind::End | Kind::Parallel { .. } => {}
            Kind::Action { commands, agent, targets, in_args, out_args } => {
                match self.step.extras() {
                    Ok(extras) => extras.undo.iter().for_each(|undo| self.command("undo", undo)),
                    Err(e) => {
                        let text = format!("approval and undo cannot be read: {e}");
                        self.add(Grade::Error, &["step_extensions", EXTENSION], text);
                    }
                }
                for (n, command) in commands.iter().enumerate() {
                    self.command(&n.to_string(), command);
                }
                self.parties(agent, targets);
                self.arguments(in_args, out_args);
            }
            Kind::PlaybookAction { in_args, out_args, .. } => self.arguments(in_args, out_args),
            Kind::IfCondition { condition, .. } => {
                self.condition(condition);
            }
            Kind::WhileCondition { condition, on_true } => {
                let names = self.condition(condition);
                self.repetition(&names, on_true);
            }
            Kind::SwitchCondition { switch, .. } => {
                let name = switch.strip_suffix(":value").unwrap_or(switch);
                self.used("switch", &[name.to_owned()]);
            }
        }
    }

    /// Reports each of `names` that is not declared.
    fn used(&mut self, property: &str, names: &[String]) {
        for name in names {
            if self.sees(name).is_none() {
                let text = format!(
                    "variable {name} is not declared: add it to playbook_variables, or to the \
                     step_variables of this step"
                );
                self.add(Grade::Error, &[property], text);
            }
        }
    }

    fn arguments(&mut self, given: &[String], taken: &[String]) {
        self.used("in_args", given);
        self.used("out_args", taken);
        for name in taken {
            if self.sees(name).is_some_and(|variable| variable.constant) {
                let text = format!("{name} is constant and cannot be set: remove `constant` there");
                self.add(Grade::Error, &["out_args"], text);
            }
        }
    }

    fn condition(&mut self, text: &str) -> Vec<String> {
        match Condition::parse(text) {
            Ok(condition) => {
                let names: Vec<String> =
                    condition.variables().into_iter().map(str::to_owned).collect();
                self.used("condition", &names);
                names
            }
            Err(e) => {
                self.add(Grade::Error, &["condition"], format!("this condition is not clear: {e}"));
                Vec::new()
            }
        }
    }

    /// Reports a loop whose body never changes its condition, because it would run until the
    /// iteration limit.
    fn repetition(&mut self, names: &[String], first: &Id) {
        let playbook = self.playbook;
        let body = reached(playbook, vec![first]);
        let sets = |id: &&Id| match playbook.workflow.get(*id).map(|step| &step.kind) {
            Some(Kind::Action { out_args, .. } | Kind::PlaybookAction { out_args, .. }) => {
                out_args.iter().any(|name| names.contains(name))
            }
            _ => false,
        };
        if !body.iter().any(sets) {
            let text = "no step of this loop sets a variable of its condition, so it would not end \
                        by itself: name one in out_args of a step";
            self.add(self.dialect, &["condition"], text);
        }
    }

    fn parties(&mut self, agent: &Id, targets: &[Id]) {
        let playbook = self.playbook;
        let (agents, all) = (&playbook.agent_definitions, &playbook.target_definitions);
        let missing = "is not defined: add it to";
        if !agents.contains_key(agent) {
            self.add(Grade::Error, &["agent"], format!("{agent} {missing} agent_definitions"));
        }
        for (n, target) in targets.iter().enumerate().filter(|(_, id)| !all.contains_key(*id)) {
            let text = format!("{target} {missing} target_definitions");
            self.add(Grade::Error, &["targets", &n.to_string()], text);
        }
        let parties = agents.get(agent).into_iter();
        for party in parties.chain(targets.iter().filter_map(|id| all.get(id))) {
            let mut names = Vec::new();
            for address in party.address.values().flatten().filter_map(Value::as_str) {
                names.extend(values::names(address).map(str::to_owned));
            }
            self.used("agent", &names);
        }
    }

    fn command(&mut self, n: &str, command: &Command) {
        let text = |line: &Line| line.command.is_empty() && line.command_b64.is_none();
        match command {
            Command::Manual(line) | Command::Ssh(line) | Command::Bash(line) if text(line) => {
                let text = "there is nothing to do: add command or command_b64";
                self.add(Grade::Error, &["commands", n], text);
            }
            Command::HttpApi(http) | Command::Openc2Http(http) => self.request(n, http),
            _ => {}
        }
        let mut names: Vec<String> = Vec::new();
        match values::texts(command) {
            Ok(texts) => {
                for text in &texts {
                    names.extend(values::names(text).map(str::to_owned));
                }
            }
            Err(e) => self.add(Grade::Error, &["commands", n], format!("{e}: write it anew")),
        }
        self.used("commands", &names);
    }

    fn request(&mut self, n: &str, http: &Http) {
        if http.request().is_none() {
            let text = "this is no first line of a request: write it as POST /path HTTP/1.1";
            self.add(Grade::Error, &["commands", n, "command"], text);
        } else if !http.command.ends_with("HTTP/1.1") {
            let text =
                format!("{:?} is understood; the standard wants GET /path HTTP/1.1", http.command);
            self.add(Grade::Warning, &["commands", n, "command"], text);
        }
    }
}
