//! HTTP API requests defined by playbooks.
//!
//! An arbitrary API cannot be read back, so its status code is trusted, and only a playbook step
//! can undo its effects. A request that may already have been sent is repeated only if its method
//! is idempotent.

use super::task::{Attempt, Operation, UndoAttempt};
use super::{AppliedEffect, IoReply, IoRequest, Progress, UndoToken, redact_urls};
use crate::action_request::ActionKey;
use crate::document::{Http, Target};
use crate::safety::{PolicyViolation, SafetyPolicy, is_host_name, is_loopback};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use std::fmt;
use std::net::{IpAddr, Ipv6Addr};

const SAFE_METHODS: [&str; 3] = ["GET", "HEAD", "OPTIONS"];

const IDEMPOTENT_METHODS: [&str; 2] = ["PUT", "DELETE"];

/// Ports that imply plain HTTP, as in other playbook engines.
const PLAIN_PORTS: [u16; 2] = [80, 8080];

/// An HTTP request that is ready to send.
#[derive(Clone, PartialEq, Eq)]
pub struct HttpCall {
    /// Uppercase method name.
    pub method: String,
    pub url: String,
    pub headers: Vec<(String, String)>,
    pub body: Vec<u8>,
}

/// Omits anything that may be secret.
impl fmt::Display for HttpCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.method, redact_urls(&self.url))
    }
}

impl HttpCall {
    /// Builds the request for a command and the agent or target `server`. Mutating requests carry
    /// the action key as an idempotency key. JSON bodies get `json_type` as their content type
    /// unless the playbook sets one.
    pub(super) fn new(
        http: &Http,
        server: &Target,
        key: &ActionKey,
        json_type: &str,
    ) -> Result<Self, String> {
        let (method, path) = http
            .request_line()
            .ok_or("invalid HTTP request line: expected a line such as GET /path HTTP/1.1")?;
        let body = match (&http.content, &http.content_b64) {
            (Some(text), _) => text.clone().into_bytes(),
            (None, Some(encoded)) => STANDARD
                .decode(encoded)
                .map_err(|_| "content_b64 is not valid base64".to_owned())?,
            (None, None) => Vec::new(),
        };

        let mut call =
            Self { method: method.to_owned(), url: url(server, &path)?, headers: Vec::new(), body };
        for (name, values) in &http.headers {
            call.headers.extend(values.iter().map(|value| (name.clone(), value.clone())));
        }

        if let Some(value) = authorization(server)? {
            check_not_implicitly_plain(server)?;
            call.set_default_header("authorization", value);
        }
        if matches!(call.body.first(), Some(b'{' | b'[')) {
            call.set_default_header("content-type", json_type.to_owned());
        }
        if call.is_mutating() {
            call.set_default_header("idempotency-key", key.to_string());
        }

        let has_control = |text: &str| text.contains(char::is_control);
        if call.headers.iter().any(|(name, value)| has_control(name) || has_control(value)) {
            return Err("a header contains a line break or control character".to_owned());
        }
        Ok(call)
    }

    pub(super) fn set_default_header(&mut self, name: &str, value: String) {
        if !self.headers.iter().any(|(other, _)| other.eq_ignore_ascii_case(name)) {
            self.headers.push((name.to_owned(), value));
        }
    }

    pub fn is_mutating(&self) -> bool {
        !SAFE_METHODS.contains(&self.method.as_str())
    }

    fn request(&self) -> IoRequest {
        IoRequest::Http {
            method: self.method.clone(),
            url: self.url.clone(),
            headers: self.headers.clone(),
            body: self.body.clone(),
            mutates: self.is_mutating(),
        }
    }

    /// Removes the URL's path and query from an error; servers often repeat them.
    fn redact(&self, error: &str) -> String {
        let after_scheme = self.url.split_once("://").map_or("", |(_, rest)| rest);
        let secret = after_scheme.find(['/', '?']).map_or("", |at| &after_scheme[at..]);
        // A path of just `/` is no secret, and would match every slash in the error.
        let parts = secret.split('?').filter(|part| part.len() > 1);
        parts.fold(redact_urls(error), |error, part| error.replace(part, "…"))
    }

    /// Returns the response body. If `is_retry` is set, the request may have been sent before.
    pub(super) fn send(&self, is_retry: bool, replies: &[IoReply]) -> Progress<String> {
        let is_idempotent =
            !self.is_mutating() || IDEMPOTENT_METHODS.contains(&self.method.as_str());
        let Some(reply) = replies.first() else {
            if is_retry && !is_idempotent {
                return Progress::Unknown(
                    "the request may already have been sent; check the target system".to_owned(),
                );
            }
            return Progress::Request(self.request());
        };
        let Some(error) = reply.error() else {
            return Progress::Done(reply.text().to_owned());
        };

        let reason = self.redact(&error);
        // After a gateway error or timeout, the upstream outcome is also unknown.
        let is_lost = matches!(reply, IoReply::Lost(_) | IoReply::Http { status: 502 | 504, .. });
        if is_lost && self.is_mutating() {
            Progress::Unknown(reason)
        } else {
            Progress::Failed(reason)
        }
    }
}

impl Operation for HttpCall {
    /// The effect is opaque, so the policy cannot restrict it.
    fn check(&self, _: &SafetyPolicy) -> Result<(), PolicyViolation> {
        Ok(())
    }

    fn perform(&self, attempt: &Attempt<'_>, replies: &[IoReply]) -> Progress<AppliedEffect> {
        self.send(attempt.is_retry, replies).map(|output| AppliedEffect {
            output,
            ..attempt.effect(self.to_string(), UndoToken::Irreversible)
        })
    }

    /// A read leaves nothing to undo. Any other request is irreversible, which `None` stands for.
    fn undo(&self, _: &UndoAttempt<'_>, _: &[IoReply]) -> Option<Progress<()>> {
        (!self.is_mutating()).then_some(Progress::Done(()))
    }

    fn describe(&self, _: &str) -> String {
        format!("Send {self}")
    }
}

/// Resolves `path` against the server's address.
fn url(server: &Target, path: &str) -> Result<String, String> {
    let base = match server.addresses("url").find(|url| !url.is_empty()) {
        Some(url) => url.to_owned(),
        None => match origin(server)? {
            Some(origin) => origin,
            None if path.contains("://") => return validate_url(path.to_owned()),
            None => return Err("neither the step's agent nor its target has an address".to_owned()),
        },
    };

    let separator = base.find("://").ok_or("the server's URL has no scheme")?;
    let host_start = separator + "://".len();
    let path_start = base[host_start..].find('/').map_or(base.len(), |at| host_start + at);
    let (origin, prefix) = base.split_at(path_start);

    if path.contains("://") {
        // An absolute URL must point to the same server.
        let is_on_server =
            path.strip_prefix(origin).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
        if !is_on_server {
            return Err(redact_urls(&format!("URL {path} is not on the server {origin}")));
        }
        return validate_url(path.to_owned());
    }

    let prefix = prefix.trim_end_matches('/');
    validate_url(match path {
        // Some playbooks put the path only in the address; others repeat it in the command.
        "/" => base,
        path if path.starts_with(prefix) => format!("{origin}{path}"),
        path => format!("{origin}{prefix}{path}"),
    })
}

fn validate_url(url: String) -> Result<String, String> {
    let is_http = url.starts_with("https://") || url.starts_with("http://");
    let is_clean = !url.contains(|c: char| c.is_whitespace() || c.is_control());
    if is_http && is_clean {
        Ok(url)
    } else {
        Err("the URL must start with http:// or https:// and contain no spaces".to_owned())
    }
}

/// Builds `scheme://host:port` for a server that has a name or address, but no URL.
fn origin(server: &Target) -> Result<Option<String>, String> {
    let Some(host) = host(server)? else { return Ok(None) };
    let host = if host.parse::<Ipv6Addr>().is_ok() { format!("[{host}]") } else { host };
    let port = port(server)?;
    let scheme =
        if port.is_some_and(|port| PLAIN_PORTS.contains(&port)) { "http" } else { "https" };
    let port = port.map(|port| format!(":{port}")).unwrap_or_default();
    Ok(Some(format!("{scheme}://{host}{port}")))
}

/// Refuses credentials for a remote server whose port alone turns TLS off. Only a URL that starts
/// with `http://` may do that.
fn check_not_implicitly_plain(server: &Target) -> Result<(), String> {
    let has_url = server.addresses("url").any(|url| !url.is_empty());
    let (Some(host), Some(port)) = (host(server)?, port(server)?) else { return Ok(()) };
    if has_url || is_loopback(&host) || !PLAIN_PORTS.contains(&port) {
        return Ok(());
    }
    Err(format!(
        "port {port} would send the credentials without TLS: give the server a `url` that starts \
         with https://, or with http:// to allow that"
    ))
}

pub(super) fn host(server: &Target) -> Result<Option<String>, String> {
    let kinds = ["dname", "ipv4", "ipv6"];
    let Some(host) = kinds.into_iter().find_map(|kind| server.addresses(kind).next()) else {
        return Ok(None);
    };
    if host.parse::<IpAddr>().is_err() && !is_host_name(host) {
        return Err(format!("invalid host name or IP address {host:?}"));
    }
    Ok(Some(host.to_owned()))
}

pub(super) fn port(server: &Target) -> Result<Option<u16>, String> {
    let port = server.port.as_deref().filter(|port| !port.is_empty());
    port.map(|port| port.parse().map_err(|_| format!("invalid port {port:?}"))).transpose()
}

fn authorization(server: &Target) -> Result<Option<String>, String> {
    let Some(auth) = &server.authentication else { return Ok(None) };
    let value = match (&auth.token, &auth.username, &auth.password) {
        (Some(token), ..) => format!("Bearer {}", token.0),
        (None, Some(name), Some(password)) => {
            format!("Basic {}", STANDARD.encode(format!("{name}:{}", password.0)))
        }
        _ => return Err(format!("{} credentials need a token or a password", auth.kind)),
    };
    Ok(Some(value))
}

#[cfg(test)]
mod tests;
