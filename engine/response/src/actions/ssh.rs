//! Shell commands, run remotely over SSH or locally.
//!
//! The effect of a command is unknown, so it is treated as mutating, its exit code is trusted, and
//! it is never run twice. Variables are quoted when the action request is created.

use super::http::{host, port};
use super::{Login, Next, Place, Reply, Request};
use crate::document::Target;
use std::fmt;

/// A shell command and the machine to run it on.
#[derive(Clone, PartialEq, Eq)]
pub struct Line {
    pub place: Place,
    pub text: String,
}

impl fmt::Display for Line {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.place {
            Place::Here => f.write_str(&super::redact_urls(&self.text)),
            Place::Ssh(login) => write!(f, "{login}: {}", super::redact_urls(&self.text)),
        }
    }
}

impl Login {
    /// Builds the login for the machine that an agent or target describes.
    ///
    /// # Errors
    /// Returns a message if the address is missing or invalid, or if the credentials include a
    /// password or token.
    pub fn to(server: &Target) -> Result<Self, String> {
        let host = host(server)?.ok_or("neither agent nor target has an address")?;
        let known = server.authentication.as_ref();
        let user = known.and_then(|known| known.username.clone());
        if known.is_some_and(|known| known.password.is_some() || known.token.is_some()) {
            return Err("machines are logged on to by keys, not by passwords".to_owned());
        }
        Ok(Self { host, port: port(server)?, user, identity: None })
    }
}

impl Line {
    /// Runs the command and returns its output. If `is_retry` is set, it may have run before.
    pub fn run(&self, begun: bool, replies: &[Reply]) -> Next<String> {
        let heard = self.place.heard(replies);
        let Some(reply) = heard.first() else {
            return match begun {
                true => Next::Unknown("it may have run before, and cannot be asked about".into()),
                false => Next::Ask(self.request()),
            };
        };
        match (reply, reply.refusal()) {
            (_, None) => Next::Done(reply.text().to_owned()),
            (Reply::Lost(_), Some(why)) => Next::Unknown(why),
            (_, Some(why)) => Next::Failed(why),
        }
    }

    fn request(&self) -> Request {
        let (input, changes) = (String::new(), true);
        match &self.place {
            Place::Here => {
                let argv = ["bash", "-c", &self.text].map(String::from).into();
                Request::Program { argv, input, changes }
            }
            Place::Ssh(login) => {
                Request::Ssh { login: login.clone(), line: self.text.clone(), input, changes }
            }
        }
    }
}

#[cfg(test)]
mod tests;
