//! Substitutes variables into commands, agents and targets.
//!
//! The last argument of `substitute` selects the escaping that keeps a value from injecting syntax.

use super::escape::{Json, OneLine, Plain, Url, Xml, substitute};
use super::plain::is_plain;
use super::shell::Shell;
use super::{Error, VariableScope};
use crate::document::{Authentication, Command, Http, Id, Secret, Target};
use base64::{Engine, engine::general_purpose::STANDARD};
use serde_json::Value;
use std::collections::BTreeMap;

/// The variable that holds the link to a run. The node builds it, so no log can influence it.
const LINK_VARIABLE: &str = "__link__";

/// Returns the command with its base64 decoded and its variables substituted.
pub fn command(command: &Command, scope: &VariableScope<'_>) -> Result<Command, Error> {
    let mut result = decode(command)?;
    match &mut result {
        Command::Manual(line) => line.command = substitute(&line.command, scope, Plain)?,
        Command::Ssh(line) | Command::Bash(line) => {
            line.command = substitute(&line.command, scope, Shell::default())?;
        }
        Command::HttpApi(http) | Command::Openc2Http(http) => request(http, scope)?,
        Command::Program(call) => {
            for value in call.values.values_mut() {
                *value = substitute(value, scope, Plain)?;
            }
        }
        Command::Other(_) => {}
    }
    Ok(result)
}

/// Returns the decoded parts of a command in which variables are substituted.
pub fn texts(command: &Command) -> Result<Vec<String>, Error> {
    Ok(match decode(command)? {
        Command::Manual(line) | Command::Ssh(line) | Command::Bash(line) => vec![line.command],
        Command::HttpApi(http) | Command::Openc2Http(http) => {
            let headers = http.headers.into_values().flatten();
            headers.chain([http.command]).chain(http.content).collect()
        }
        Command::Program(call) => call.values.into_values().collect(),
        Command::Other(_) => Vec::new(),
    })
}

/// Returns the variables that would give a shell command text other than a plain value.
pub fn shell_text_variables(command: &Command, scope: &VariableScope<'_>) -> Vec<String> {
    if !matches!(command, Command::Ssh(_) | Command::Bash(_)) {
        return Vec::new();
    }
    let has_text = |name: &&str| {
        let Ok((variable, value)) = scope.require(name) else { return false };
        let is_literal = variable.constant && !variable.external;
        !is_literal && *name != LINK_VARIABLE && !is_plain(value)
    };

    // A command that cannot be decoded is never run.
    let lines = texts(command).unwrap_or_default();
    lines.iter().flat_map(|line| super::names(line)).filter(has_text).map(String::from).collect()
}

/// Decodes the base64 properties of a command. A binary body stays encoded.
fn decode(command: &Command) -> Result<Command, Error> {
    let bytes = |property, encoded: &str| {
        STANDARD.decode(encoded.trim()).map_err(|_| Error::Base64(property))
    };

    let mut result = command.clone();
    match &mut result {
        Command::Manual(line) | Command::Ssh(line) | Command::Bash(line) => {
            let encoded = line.command_b64.take().filter(|_| line.command.is_empty());
            if let Some(encoded) = encoded {
                let text = String::from_utf8(bytes("command_b64", &encoded)?);
                line.command = text.map_err(|_| Error::Base64("command_b64"))?;
            }
        }
        Command::HttpApi(http) | Command::Openc2Http(http) => {
            if let Some(encoded) = http.content_b64.take().filter(|_| http.content.is_none()) {
                match String::from_utf8(bytes("content_b64", &encoded)?) {
                    Ok(text) => http.content = Some(text),
                    Err(_) => http.content_b64 = Some(encoded),
                }
            }
        }
        Command::Program(_) | Command::Other(_) => {}
    }
    Ok(result)
}

fn request(http: &mut Http, scope: &VariableScope<'_>) -> Result<(), Error> {
    for value in http.headers.values_mut().flatten() {
        *value = substitute(value, scope, OneLine)?;
    }
    http.command = substitute(&http.command, scope, Url)?;
    if let Some(text) = &mut http.content {
        *text = content(text, &http.headers, scope)?;
    }
    Ok(())
}

/// Substitutes into a request body, choosing the escaping by its content type or first character.
fn content(
    text: &str,
    headers: &BTreeMap<String, Vec<String>>,
    scope: &VariableScope<'_>,
) -> Result<String, Error> {
    let types = headers.iter().filter(|(name, _)| name.eq_ignore_ascii_case("content-type"));
    let has_content_type =
        |word| types.clone().flat_map(|(_, values)| values).any(|value| value.contains(word));
    match text.trim_start().chars().next() {
        _ if has_content_type("x-www-form-urlencoded") => substitute(text, scope, Url),
        _ if has_content_type("json") => substitute(text, scope, Json::default()),
        Some('{' | '[' | '"') => substitute(text, scope, Json::default()),
        Some('<') => substitute(text, scope, Xml),
        _ => substitute(text, scope, Plain),
    }
}

/// Returns the agent or target with its variables substituted and its credentials resolved.
pub fn target(
    target: &Target,
    credentials: &BTreeMap<Id, Authentication>,
    scope: &VariableScope<'_>,
) -> Result<Target, Error> {
    let one_line = |text: &str| substitute(text, scope, OneLine);
    let mut result = target.clone();
    result.name = one_line(&target.name)?;
    result.port = target.port.as_deref().map(one_line).transpose()?;

    for (kind, addresses) in &mut result.address {
        for address in addresses {
            let Value::String(text) = address else { continue };
            // A value that is the entire URL is used as is. A value inside a URL is
            // percent-encoded, so that it cannot redirect the request.
            let is_url_part = kind == "url" && super::segments(text).len() > 1;
            *text = if is_url_part { substitute(text, scope, Url)? } else { one_line(text)? };
        }
    }

    let found = target.authentication_info.as_ref().and_then(|id| credentials.get(id));
    if let Some(found) = found {
        let text = |text: &Option<String>| text.as_deref().map(one_line).transpose();
        let secret = |secret: &Option<Secret>| {
            secret.as_ref().map(|secret| one_line(&secret.0).map(Secret)).transpose()
        };
        result.authentication = Some(Authentication {
            username: text(&found.username)?,
            password: secret(&found.password)?,
            token: secret(&found.token)?,
            kms_key_identifier: text(&found.kms_key_identifier)?,
            ..found.clone()
        });
    }
    Ok(result)
}
