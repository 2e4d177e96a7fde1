//! Validates and starts a run.

use super::{Run, RunEffect, RunState, Scope};
use crate::check::unrunnable;
use crate::document::{Id, Playbook, StepKind, Variables};
use crate::values::{self, validate};
use domain::{Text, Timestamp};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Maximum depth of nested playbook calls, more than any readable playbook needs.
const MAX_CALL_DEPTH: usize = 8;

/// An error that prevents a playbook from starting.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("playbook {0} is revoked: use a newer version or another one")]
    Revoked(String),
    #[error("playbook {0} is not valid at this time: see valid_from and valid_until")]
    Invalid(String),
    #[error("{}", .0.join("; "))]
    Unrunnable(Vec<String>),
    #[error("called playbook {0} has no active version: publish and activate it")]
    Missing(Id),
    #[error("playbook {0} is called recursively, or more than {MAX_CALL_DEPTH} levels deep")]
    TooDeep(Id),
    #[error(transparent)]
    Value(#[from] values::Error),
    #[error("cannot set variable {0}: the playbook must declare it as `external`")]
    NotExternal(String),
}

pub struct RunParams<'a> {
    /// Unique, permanent run ID. Action keys are derived from it.
    pub id: Text,
    pub playbook: Playbook,
    pub values: BTreeMap<String, String>,
    /// Steps that require approval in addition to those that declare it.
    pub approve: BTreeSet<Id>,
    /// Steps whose shell commands take any text without approval.
    pub safe_for_text: BTreeSet<Id>,
    /// Resolves a called playbook by its ID and optional version.
    pub lookup: &'a dyn Fn(&str, Option<&str>) -> Option<Playbook>,
}

/// Returns the key of a called playbook within a run.
pub fn reference(id: &str, version: Option<&str>) -> String {
    version.map_or_else(|| id.to_owned(), |version| format!("{id} {version}"))
}

/// Fails if an external variable, one that the playbook's caller must supply, has no value.
pub fn check_externals(variables: &Variables) -> Result<(), values::Error> {
    match unset_externals(variables).next() {
        Some(name) => Err(values::Error::Unset(name.clone())),
        None => Ok(()),
    }
}

fn unset_externals(variables: &Variables) -> impl Iterator<Item = &String> {
    variables
        .iter()
        .filter(|(_, variable)| variable.external && variable.value.is_none())
        .map(|(name, _)| name)
}

/// Rejects a playbook that is revoked, is not valid `now`, or has steps that cannot be run.
fn check_startable(playbook: &Playbook, now: Timestamp) -> Result<(), Error> {
    if playbook.revoked {
        return Err(Error::Revoked(playbook.name.clone()));
    }
    let is_early = playbook.valid_from.is_some_and(|from| now < from);
    if is_early || playbook.valid_until.is_some_and(|until| now >= until) {
        return Err(Error::Invalid(playbook.name.clone()));
    }

    let reasons = unrunnable(playbook);
    if !reasons.is_empty() {
        return Err(Error::Unrunnable(reasons.into_iter().map(|(_, reason)| reason).collect()));
    }
    Ok(())
}

impl Run {
    /// Assigns the external variables, resolves all called playbooks, and runs until every step
    /// waits. Returns the run with the first effects that the caller must perform.
    pub fn start(now: Timestamp, start: RunParams<'_>) -> Result<(Self, Vec<RunEffect>), Error> {
        let mut variables = start.playbook.playbook_variables.clone();
        for (name, value) in start.values {
            let declared = variables.get_mut(&name);
            let variable = declared.ok_or_else(|| values::Error::Undeclared(name.clone()))?;
            if !variable.external {
                return Err(Error::NotExternal(name));
            }
            validate(&name, &variable.kind, &value)?;
            variable.value = Some(value);
        }
        check_externals(&variables)?;

        let mut calls =
            CallGraph { now, lookup: start.lookup, stack: Vec::new(), all: BTreeMap::new() };
        let playbook = reference(&start.playbook.id, None);
        calls.collect(playbook.clone(), start.playbook)?;

        let mut run = Self {
            id: start.id,
            playbooks: calls.all,
            scopes: vec![Scope { playbook, variables, excepted: false }],
            tasks: Vec::new(),
            actions: Vec::new(),
            approve: start.approve,
            safe_for_text: start.safe_for_text,
            approved_text: BTreeSet::new(),
            state: RunState::Running,
            wake: None,
            original_id: None,
        };
        let mut effects = Vec::new();
        // Scope 0 is the top-level playbook, which has no parent step.
        let first = run.start_transition(0, None);
        run.advance(now, vec![first], None, &mut effects);
        Ok((run, effects))
    }
}

/// Collects a playbook and all playbooks that it calls.
struct CallGraph<'a> {
    now: Timestamp,
    lookup: &'a dyn Fn(&str, Option<&str>) -> Option<Playbook>,
    /// The chain of calls that leads to the current playbook, to detect recursion.
    stack: Vec<Id>,
    all: BTreeMap<String, Arc<Playbook>>,
}

impl CallGraph<'_> {
    /// Validates a playbook and adds it under `name`, along with those that it calls.
    fn collect(&mut self, name: String, playbook: Playbook) -> Result<(), Error> {
        if self.stack.contains(&playbook.id) || self.stack.len() >= MAX_CALL_DEPTH {
            return Err(Error::TooDeep(playbook.id));
        }
        check_startable(&playbook, self.now)?;

        self.stack.push(playbook.id.clone());
        for step in playbook.workflow.values() {
            let StepKind::PlaybookAction { playbook_id, playbook_version, in_args, .. } =
                &step.kind
            else {
                continue;
            };

            let version = playbook_version.as_deref();
            let name = reference(playbook_id, version);
            if self.stack.contains(playbook_id) {
                return Err(Error::TooDeep(playbook_id.clone()));
            }
            if !self.all.contains_key(&name) {
                let found = (self.lookup)(playbook_id, version);
                let found = found.ok_or_else(|| Error::Missing(playbook_id.clone()))?;
                self.collect(name.clone(), found)?;
            }

            let mut required = unset_externals(&self.all[&name].playbook_variables);
            if let Some(missing) = required.find(|name| !in_args.contains(name)) {
                return Err(Error::Value(values::Error::Unset(missing.clone())));
            }
        }
        self.stack.pop();

        self.all.insert(name, Arc::new(playbook));
        Ok(())
    }
}
