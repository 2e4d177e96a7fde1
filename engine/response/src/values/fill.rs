//! Substitutes variables into commands, agents and targets.

use super::form::{Json, OneLine, Plain, Url, Xml, fill};
use super::shell::Shell;
use super::{Error, Seen};
use crate::document::{Authentication, Command, Http, Id, Secret, Target};
use base64::{Engine, engine::general_purpose::STANDARD};
use serde_json::Value;
use std::collections::BTreeMap;

/// Returns the command with its base64 decoded and its variables substituted.
pub fn command(command: &Command, seen: &Seen<'_>) -> Result<Command, Error> {
    let mut whole = read(command)?;
    match &mut whole {
        Command::Manual(line) => line.command = fill(&line.command, seen, Plain)?,
        Command::Ssh(line) | Command::Bash(line) => {
            line.command = fill(&line.command, seen, Shell::new(&line.command))?;
        }
        Command::HttpApi(http) | Command::Openc2Http(http) => request(http, seen)?,
        Command::Other(_) => {}
    }
    Ok(whole)
}

/// Returns the parts of a command that may reference variables.
pub fn texts(command: &Command) -> Result<Vec<String>, Error> {
    Ok(match read(command)? {
        Command::Manual(line) | Command::Ssh(line) | Command::Bash(line) => vec![line.command],
        Command::HttpApi(http) | Command::Openc2Http(http) => {
            let headers = http.headers.into_values().flatten();
            headers.chain([http.command]).chain(http.content).collect()
        }
        Command::Other(_) => Vec::new(),
    })
}

/// Decodes the base64 properties of a command. A binary body stays encoded.
fn read(command: &Command) -> Result<Command, Error> {
    let bytes =
        |property, coded: &str| STANDARD.decode(coded.trim()).map_err(|_| Error::Base64(property));
    let mut whole = command.clone();
    match &mut whole {
        Command::Manual(line) | Command::Ssh(line) | Command::Bash(line) => {
            let coded = line.command_b64.take().filter(|_| line.command.is_empty());
            if let Some(coded) = coded {
                let text = String::from_utf8(bytes("command_b64", &coded)?);
                line.command = text.map_err(|_| Error::Base64("command_b64"))?;
            }
        }
        Command::HttpApi(http) | Command::Openc2Http(http) => {
            if let Some(coded) = http.content_b64.take().filter(|_| http.content.is_none()) {
                match String::from_utf8(bytes("content_b64", &coded)?) {
                    Ok(text) => http.content = Some(text),
                    Err(_) => http.content_b64 = Some(coded),
                }
            }
        }
        Command::Other(_) => {}
    }
    Ok(whole)
}

fn request(http: &mut Http, seen: &Seen<'_>) -> Result<(), Error> {
    for value in http.headers.values_mut().flatten() {
        *value = fill(value, seen, OneLine)?;
    }
    http.command = fill(&http.command, seen, Url)?;
    http.content = match &http.content {
        Some(text) => Some(content(text, &http.headers, seen)?),
        None => None,
    };
    Ok(())
}

/// Substitutes into a request body, choosing the escaping by its content type or first character.
fn content(
    text: &str,
    headers: &BTreeMap<String, Vec<String>>,
    seen: &Seen<'_>,
) -> Result<String, Error> {
    let typed = |name: &str, values: &[String], word: &str| {
        name.eq_ignore_ascii_case("content-type") && values.iter().any(|v| v.contains(word))
    };
    let is = |word: &str| headers.iter().any(|(name, values)| typed(name, values, word));
    match text.trim_start().chars().next() {
        _ if is("x-www-form-urlencoded") => fill(text, seen, Url),
        _ if is("json") => fill(text, seen, Json::default()),
        Some('{' | '[' | '"') => fill(text, seen, Json::default()),
        Some('<') => fill(text, seen, Xml),
        _ => fill(text, seen, Plain),
    }
}

/// Returns the agent or target with its variables substituted and its credentials resolved.
pub fn target(
    target: &Target,
    known: &BTreeMap<Id, Authentication>,
    seen: &Seen<'_>,
) -> Result<Target, Error> {
    let one = |text: &str| fill(text, seen, OneLine);
    let mut whole = target.clone();
    whole.name = one(&target.name)?;
    whole.port = target.port.as_deref().map(one).transpose()?;
    for (kind, addresses) in &mut whole.address {
        for address in addresses {
            let Value::String(text) = address else { continue };
            // A value that is the entire URL is used as is. A value inside a URL is
            // percent-encoded, so that it cannot redirect the request.
            let part = kind == "url" && super::pieces(text).len() > 1;
            *text = if part { fill(text, seen, Url)? } else { one(text)? };
        }
    }
    let found = target.authentication_info.as_ref().and_then(|id| known.get(id));
    if let Some(found) = found {
        let text = |text: &Option<String>| text.as_deref().map(one).transpose();
        let secret = |secret: &Option<Secret>| {
            secret.as_ref().map(|secret| one(&secret.0).map(Secret)).transpose()
        };
        whole.authentication = Some(Authentication {
            username: text(&found.username)?,
            password: secret(&found.password)?,
            token: secret(&found.token)?,
            kms_key_identifier: text(&found.kms_key_identifier)?,
            ..found.clone()
        });
    }
    Ok(whole)
}
