//! Downloads a file under a subscription's rules for outbound connections.

use crate::config::SubscriptionSpec;
use crate::error::RefreshError;
use host::address::url_host;
use host::http::{ClientOptions, describe_error, egress_error};
use http::header::LOCATION;
use http::{Request, Response, StatusCode};
use std::time::Duration;
use ureq::Body;
use url::Url;

/// The time for one request, including its body.
const TIMEOUT: Duration = Duration::from_secs(300);

/// Release downloads use one or two.
const MAX_REDIRECTS: usize = 5;

/// The tags that identify a web page or an error in XML, and the part that is searched for them.
const PAGE_TAGS: [&str; 5] = ["<!doctype html", "<html", "<head", "<body", "<?xml"];
const PAGE_START_BYTES: usize = 16 << 10;

/// Downloads at most `limit` bytes. It blocks.
///
/// Redirects are followed here, so that each address is checked and no other server receives the
/// subscription's headers.
pub fn download(spec: &SubscriptionSpec, url: &str, limit: u64) -> Result<Vec<u8>, RefreshError> {
    let own = Url::parse(url).map_err(|_| failure(url, "invalid URL"))?;
    let mut current = own.clone();
    for _ in 0..=MAX_REDIRECTS {
        let mut response = get(spec, &current, current.origin() == own.origin())?;
        if !response.status().is_redirection() {
            return read_body(&mut response, limit)
                .map_err(|reason| failure(current.as_str(), reason));
        }

        let location = response.headers().get(LOCATION).and_then(|value| value.to_str().ok());
        let next = location.and_then(|location| current.join(location).ok());
        current = next.ok_or_else(|| failure(current.as_str(), "invalid redirect"))?;
    }
    Err(failure(url, "too many redirects"))
}

fn failure(url: &str, reason: impl ToString) -> RefreshError {
    RefreshError::Download { host: url_host(url), reason: reason.to_string() }
}

fn get(spec: &SubscriptionSpec, url: &Url, is_own: bool) -> Result<Response<Body>, RefreshError> {
    let url = url.as_str();
    let policy = spec.egress_policy();
    policy.check_url(url).map_err(|error| failure(url, error))?;

    let mut request = Request::get(url).body(()).map_err(|_| failure(url, "invalid URL"))?;
    if is_own {
        *request.headers_mut() = spec.header_map()?;
    }
    let options = ClientOptions {
        tls: spec.tls.clone(),
        policy: Some(policy),
        ..ClientOptions::new(TIMEOUT)
    };
    let agent = options.build().map_err(|error| failure(url, error))?;
    agent.run(request).map_err(|error| match egress_error(&error) {
        Some(refusal) => failure(url, refusal),
        None => failure(url, describe_error(&error)),
    })
}

fn read_body(response: &mut Response<Body>, limit: u64) -> Result<Vec<u8>, String> {
    match response.status() {
        StatusCode::OK => {}
        status @ (StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN) => {
            return Err(format!("HTTP {status}; check the subscription's credentials"));
        }
        status => return Err(format!("HTTP {status}")),
    }

    let body = response.body_mut().with_config().limit(limit).read_to_vec();
    let body = body.map_err(|error| describe_error(&error))?;
    match body.trim_ascii_start() {
        [] => Err("the download is empty".into()),
        text if is_web_page(text) => Err("it sent a web page instead of a file".into()),
        _ => Ok(body),
    }
}

/// Recognizes the page of an error or a logon, whose links would be read as indicators. Comments
/// and declarations may precede its first tag.
fn is_web_page(text: &[u8]) -> bool {
    let start = String::from_utf8_lossy(&text[..text.len().min(PAGE_START_BYTES)]).to_lowercase();
    let start = start.trim_start_matches('\u{feff}').trim_start();
    start.starts_with('<') && PAGE_TAGS.iter().any(|tag| start.contains(tag))
}
