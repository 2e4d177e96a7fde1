//! Runs programs locally or on a remote machine over SSH.

use super::{IoReply, IoRequest};
use crate::safety;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::fmt;

/// The exit code of the SSH client for a connection failure at any stage.
const SSH_FAILURE: i32 = 255;

/// Returns whether the SSH client failed before it could run the command.
fn is_connect_failure(errors: &str) -> bool {
    let is_refusal = |line: &str| {
        line.starts_with("ssh: connect to host ")
            || line.starts_with("ssh: Could not resolve hostname ")
            || line.starts_with("Host key verification failed")
            || line.contains(": Permission denied (")
    };
    errors.lines().any(is_refusal)
}

/// SSH connection settings. Keys are resolved by the node's own SSH client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SshLogin {
    pub host: String,
    /// Defaults to 22.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port: Option<u16>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// Path of the private key file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identity: Option<String>,
}

impl fmt::Display for SshLogin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(user) = &self.user {
            write!(f, "{user}@")?;
        }
        write!(f, "{}", self.host)?;
        if let Some(port) = self.port {
            write!(f, ":{port}")?;
        }
        Ok(())
    }
}

impl SshLogin {
    /// Returns the OpenSSH arguments that run `line` remotely. The client never prompts for a
    /// password and connects only to hosts with known keys.
    pub fn argv(&self, line: &str) -> Vec<String> {
        let program = ["ssh", "-T", "-o", "BatchMode=yes", "-o", "StrictHostKeyChecking=yes"];
        let mut argv = Vec::from(program.map(String::from));

        let options = [
            ("-p", self.port.map(|port| port.to_string())),
            ("-l", self.user.clone()),
            ("-i", self.identity.clone()),
        ];
        for (option, value) in options {
            if let Some(value) = value {
                argv.extend([option.to_owned(), value]);
            }
        }

        // `--` stops the host from being parsed as an option.
        argv.extend(["--".to_owned(), self.host.clone(), line.to_owned()]);
        argv
    }
}

/// The remote end of an actuator.
#[derive(Clone, Copy)]
pub(super) enum Endpoint<'a> {
    Ssh(&'a SshLogin),
    Url(&'a str),
}

impl<'a> Endpoint<'a> {
    /// Returns the host name or address, which is empty for an invalid URL.
    pub fn host(self) -> &'a str {
        match self {
            Self::Ssh(login) => &login.host,
            Self::Url(url) => safety::host(url).unwrap_or_default(),
        }
    }
}

/// The machine on which a program runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ExecutionHost {
    #[default]
    Here,
    Ssh(SshLogin),
}

impl ExecutionHost {
    /// Returns the request to run `argv` with `input` as its standard input, which the caller must
    /// execute. `mutates` says whether the program changes anything.
    pub fn run(&self, argv: Vec<String>, input: String, mutates: bool) -> IoRequest {
        match self {
            Self::Here => IoRequest::Program { argv, env: Vec::new(), input, mutates },
            Self::Ssh(login) => {
                IoRequest::Ssh { login: login.clone(), line: shell_join(&argv), input, mutates }
            }
        }
    }

    /// Names the machine, whoever logs in to it.
    pub(super) fn location(&self, local_machine: &str) -> String {
        match self {
            Self::Here => local_machine.to_owned(),
            Self::Ssh(login) => SshLogin { user: None, ..login.clone() }.to_string(),
        }
    }

    pub(super) const fn endpoint(&self) -> Option<Endpoint<'_>> {
        match self {
            Self::Here => None,
            Self::Ssh(login) => Some(Endpoint::Ssh(login)),
        }
    }

    /// Maps SSH connection failures from exit codes to unsent or lost replies.
    /// An unsent command had no effect, whereas the outcome of a lost one is unknown.
    pub(super) fn classify_replies<'a>(&self, replies: &'a [IoReply]) -> Cow<'a, [IoReply]> {
        let classify = |reply: &IoReply| match reply {
            IoReply::Exit { code: SSH_FAILURE, errors, .. } if is_connect_failure(errors) => {
                IoReply::Unsent(errors.clone())
            }
            IoReply::Exit { code: SSH_FAILURE, errors, .. } => IoReply::Lost(errors.clone()),
            other => other.clone(),
        };
        match self {
            Self::Here => Cow::Borrowed(replies),
            Self::Ssh(_) => replies.iter().map(classify).collect(),
        }
    }
}

/// Quotes `argv` so that a POSIX shell parses exactly these arguments.
pub(super) fn shell_join(argv: &[String]) -> String {
    argv.iter().map(|argument| shell_quote(argument)).collect::<Vec<_>>().join(" ")
}

pub fn shell_quote(text: &str) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || "-_./:=@%+,".contains(c);
    if !text.is_empty() && text.chars().all(plain) {
        return text.to_owned();
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}
