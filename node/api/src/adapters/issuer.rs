//! What an issuer of tokens answers: small JSON over https. One on this machine may speak without.

use host::http::{self, is_local};
use serde_json::Value;
use std::time::Duration;
use ureq::Body;
use ureq::http::Response;

/// Time for an answer: somebody waits for it to sign in.
const PATIENCE: Duration = Duration::from_secs(5);

/// Bytes of an answer: a hundred keys with their certificates.
const BYTES: u64 = 512 << 10;

/// Characters of the word by which it refuses something.
const WORD: usize = 64;

/// Why there is no answer.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// What others than this machine say is believed by a certificate.
    #[error("this machine has no trusted authorities: install ca-certificates")]
    NoRoots,
    /// The secret by which it knows the API cannot be read.
    #[error(transparent)]
    Secret(#[from] host::files::Error),
    /// It was not reached, or said no. It sends nobody elsewhere.
    #[error(transparent)]
    Http(#[from] ureq::Error),
    /// It said no, and maybe why, in a word.
    #[error("it answered {0} {1}")]
    Refused(u16, String),
    /// What it said is no JSON.
    #[error("it answered no JSON: {0}")]
    Json(#[from] serde_json::Error),
}

/// Gets what is at an address, with `Authorization` if it is for somebody alone.
///
/// # Errors
/// Any [`Error`].
pub fn get(address: &str, authorization: Option<&str>) -> Result<Value, Error> {
    let mut request = agent(address)?.get(address);
    if let Some(shown) = authorization {
        request = request.header("Authorization", shown);
    }
    read(request.call()?)
}

/// Sends a form to an address.
///
/// # Errors
/// Any [`Error`].
pub fn post(
    address: &str,
    authorization: Option<&str>,
    form: &[(&str, &str)],
) -> Result<Value, Error> {
    let mut request = agent(address)?.post(address);
    if let Some(shown) = authorization {
        request = request.header("Authorization", shown);
    }
    read(request.send_form(form.iter().copied())?)
}

fn read(mut answer: Response<Body>) -> Result<Value, Error> {
    let status = answer.status().as_u16();
    let body = answer.body_mut().with_config().limit(BYTES).read_to_vec()?;
    let said = serde_json::from_slice::<Value>(&body);
    if status != 200 {
        let word = said.ok().and_then(|said| Some(said["error"].as_str()?.to_owned()));
        let word = word.unwrap_or_default();
        let word = word.chars().filter(char::is_ascii_graphic).take(WORD).collect();
        return Err(Error::Refused(status, word));
    }
    Ok(said?)
}

fn agent(address: &str) -> Result<ureq::Agent, Error> {
    let config = http::client(PATIENCE);
    if is_local(address) {
        return Ok(config.proxy(None).build().new_agent());
    }
    // They are read each time: authorities come and go while a node runs.
    let roots = http::roots();
    if roots.is_empty() {
        return Err(Error::NoRoots);
    }
    Ok(config.https_only(true).tls_config(http::tls(roots)).build().new_agent())
}
