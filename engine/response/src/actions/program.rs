//! Programs that an administrator has declared, which playbooks run without a shell.
//!
//! A playbook supplies only named values. The program reads all of them as a JSON object from its
//! standard input, and a local one can also get them as whole arguments. Over SSH, the remote shell
//! reads the command, so that is constant.

use super::host::shell_join;
use super::ssh::run_once;
use super::task::{Attempt, Operation};
use super::{AppliedEffect, ExecutionHost, IoReply, Progress, UndoToken, redact_urls};
use crate::safety::{AffectedResource, PolicyViolation, SafetyPolicy};
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeMap;

/// The reason that a program cannot be run with a playbook's values.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("the step has no value `{0}`: add it to `values`")]
    Missing(String),
    #[error("the value `{0}` would be read as an option: declare `--` before it")]
    Option(String),
    #[error("the value `{0}` contains a NUL byte")]
    Nul(String),
}

/// A `[site.programs.NAME]` section.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Program {
    /// The program and its arguments. An argument such as `{account}` stands for a value.
    pub command: Vec<String>,
    #[serde(default)]
    pub place: ExecutionHost,
}

/// Returns the name of the value for which a whole argument stands.
fn placeholder(argument: &str) -> Option<&str> {
    let name = argument.strip_prefix('{')?.strip_suffix('}')?;
    let is_name = !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
    is_name.then_some(name)
}

/// Returns whether `argument` has a placeholder beside other text, which would stay as it is.
fn has_partial_placeholder(argument: &str) -> bool {
    let starts = argument.match_indices('{').map(|(start, _)| &argument[start..]);
    let mut braced = starts.filter_map(|rest| rest.split_inclusive('}').next());
    placeholder(argument).is_none() && braced.any(|part| placeholder(part).is_some())
}

impl Program {
    /// Rejects an unsafe declaration. The error completes a sentence that starts with its name.
    pub(super) fn check(&self) -> Result<(), &'static str> {
        let mut arguments = self.command.iter();
        let is_remote = matches!(self.place, ExecutionHost::Ssh(_));

        if self.command.first().is_none_or(|program| placeholder(program).is_some()) {
            Err("needs a `command` that starts with the program to run")
        } else if arguments.clone().any(|argument| has_partial_placeholder(argument)) {
            Err("has a value inside an argument: a value such as {account} must be a whole one")
        } else if is_remote && arguments.any(|argument| placeholder(argument).is_some()) {
            Err("has a value as an argument over SSH: read the values from standard input")
        } else {
            Ok(())
        }
    }

    pub(super) fn with_values(&self, values: &BTreeMap<String, String>) -> Result<Call, Error> {
        let mut argv = Vec::new();
        let mut has_ended_options = false;
        for argument in &self.command {
            let Some(name) = placeholder(argument) else {
                has_ended_options |= argument == "--";
                argv.push(argument.clone());
                continue;
            };

            let value = values.get(name).ok_or_else(|| Error::Missing(name.into()))?;
            if value.starts_with('-') && !has_ended_options {
                return Err(Error::Option(name.into()));
            }
            if value.contains('\0') {
                return Err(Error::Nul(name.into()));
            }
            argv.push(value.clone());
        }
        Ok(Call { place: self.place.clone(), argv, values: values.clone() })
    }
}

/// A program with its values.
pub(super) struct Call {
    place: ExecutionHost,
    argv: Vec<String>,
    values: BTreeMap<String, String>,
}

impl Operation for Call {
    /// The values named `account`, `address` and `host` are taken to be what the program acts on.
    fn check(&self, policy: &SafetyPolicy) -> Result<(), PolicyViolation> {
        for (name, value) in &self.values {
            let resource = match (name.as_str(), value.parse::<IpNet>()) {
                ("account", _) => AffectedResource::Account(value.as_str().into()),
                ("address" | "host", Ok(network)) => AffectedResource::Network(network),
                ("address" | "host", Err(_)) => AffectedResource::Host(value.as_str().into()),
                _ => continue,
            };
            policy.check(&resource)?;
        }
        Ok(())
    }

    fn perform(&self, attempt: &Attempt<'_>, replies: &[IoReply]) -> Progress<AppliedEffect> {
        let request = self.place.run(self.argv.clone(), json!(self.values).to_string(), true);
        let description = self.describe(attempt.actuator());
        run_once(&self.place, request, attempt.is_retry, replies).map(|output| AppliedEffect {
            output,
            ..attempt.effect(description, UndoToken::Irreversible)
        })
    }

    fn describe(&self, _: &str) -> String {
        let command = shell_join(&self.argv);
        let values = json!(self.values);
        redact_urls(&match &self.place {
            ExecutionHost::Here => format!("Run `{command}` with {values}"),
            ExecutionHost::Ssh(login) => format!("Run `{command}` with {values} on {login}"),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn program(command: &[&str]) -> Program {
        let command = command.iter().map(|&word| word.to_owned()).collect();
        Program { command, place: ExecutionHost::Here }
    }

    fn call(command: &[&str], account: &str) -> Result<Call, Error> {
        program(command).with_values(&[("account".to_owned(), account.to_owned())].into())
    }

    #[test]
    fn value_is_one_whole_argument() {
        let argv = call(&["lock", "{account}", "{}"], "a; $(id)").unwrap().argv;
        assert_eq!(argv, ["lock", "a; $(id)", "{}"]);
    }

    #[test]
    fn value_is_never_an_option() {
        assert_eq!(call(&["lock", "{account}"], "-a").err(), Some(Error::Option("account".into())));
        assert!(call(&["lock", "--", "{account}"], "-a").is_ok());
    }

    #[test]
    fn declaration_cannot_put_a_value_into_code() {
        let login = serde_json::from_value(json!({ "host": "web1" })).unwrap();
        let remote = Program { place: ExecutionHost::Ssh(login), ..program(&["id", "{account}"]) };

        assert!(remote.check().is_err());
        assert!(program(&[]).check().is_err());
        assert!(program(&["{account}"]).check().is_err());
        assert!(program(&["sh", "-c", "id {account}"]).check().is_err());
    }

    #[test]
    fn protected_account_is_refused() {
        let policy = SafetyPolicy::default();
        assert!(call(&["lock"], "root").unwrap().check(&policy).is_err());
        assert!(call(&["lock"], "ann").unwrap().check(&policy).is_ok());
    }
}
