//! Shell commands, run remotely over SSH or locally.
//!
//! The effect of a command is unknown, so it is treated as mutating, its exit code is trusted, and
//! it is never run twice. Variables are quoted when the action request is created.

use super::http::{host, port};
use super::task::{Attempt, Operation};
use super::{AppliedEffect, ExecutionHost, IoReply, IoRequest, Progress, SshLogin, UndoToken};
use crate::document::Target;
use crate::safety::{PolicyViolation, SafetyPolicy};
use std::fmt;

/// A shell command and the machine to run it on.
#[derive(Clone, PartialEq, Eq)]
pub struct ShellCommand {
    pub host: ExecutionHost,
    pub text: String,
}

impl fmt::Display for ShellCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.host {
            ExecutionHost::Here => f.write_str(&super::redact_urls(&self.text)),
            ExecutionHost::Ssh(login) => write!(f, "{login}: {}", super::redact_urls(&self.text)),
        }
    }
}

impl SshLogin {
    /// Builds the login for the machine that an agent or target describes.
    ///
    /// # Errors
    /// Returns a message if the address is missing or invalid, or if the credentials include a
    /// password or token.
    pub(super) fn from_target(server: &Target) -> Result<Self, String> {
        let host = host(server)?.ok_or("neither the step's agent nor its target has an address")?;
        let auth = server.authentication.as_ref();
        let user = auth.and_then(|auth| auth.username.clone());
        if auth.is_some_and(|auth| auth.password.is_some() || auth.token.is_some()) {
            return Err("SSH requires a key: remove the password or token".to_owned());
        }
        Ok(Self { host, port: port(server)?, user, identity: None })
    }
}

/// Performs an opaque `request`, and returns its output. If `is_retry` is set, it may have been
/// performed before.
pub(super) fn run_once(
    host: &ExecutionHost,
    request: IoRequest,
    is_retry: bool,
    replies: &[IoReply],
) -> Progress<String> {
    match host.classify_replies(replies).first() {
        None if is_retry => {
            Progress::Unknown("the command may already have run; check the host".into())
        }
        None => Progress::Request(request),
        Some(reply) => match reply.output() {
            Ok(output) => Progress::Done(output.to_owned()),
            Err(reason) if matches!(reply, IoReply::Lost(_)) => Progress::Unknown(reason),
            Err(reason) => Progress::Failed(reason),
        },
    }
}

impl ShellCommand {
    pub(super) fn run(&self, is_retry: bool, replies: &[IoReply]) -> Progress<String> {
        run_once(&self.host, self.request(), is_retry, replies)
    }

    fn request(&self) -> IoRequest {
        let input = String::new();
        let mutates = true;
        match &self.host {
            ExecutionHost::Here => {
                let argv = ["bash", "-c", &self.text].map(String::from).into();
                IoRequest::Program { argv, env: Vec::new(), input, mutates }
            }
            ExecutionHost::Ssh(login) => {
                IoRequest::Ssh { login: login.clone(), line: self.text.clone(), input, mutates }
            }
        }
    }
}

impl Operation for ShellCommand {
    /// The effect is opaque, so the policy cannot restrict it.
    fn check(&self, _: &SafetyPolicy) -> Result<(), PolicyViolation> {
        Ok(())
    }

    fn perform(&self, attempt: &Attempt<'_>, replies: &[IoReply]) -> Progress<AppliedEffect> {
        self.run(attempt.is_retry, replies).map(|output| AppliedEffect {
            output,
            ..attempt.effect(self.to_string(), UndoToken::Irreversible)
        })
    }

    fn describe(&self, _: &str) -> String {
        let command = super::redact_urls(&self.text);
        match &self.host {
            ExecutionHost::Here => format!("Run `{command}` on the node that runs the playbook"),
            ExecutionHost::Ssh(login) => format!("Run `{command}` on {login}"),
        }
    }
}

#[cfg(test)]
mod tests;
