//! `Idempotency-Key` support: a retried request gets the original response and is not executed
//! again. Each node caches its own responses in memory; when the cache is full, those older than a
//! day are evicted first.

use super::limits::{ANSWER_BYTES, ANSWERS, DAY_SECS};
use super::problem::Problem;
use axum::body::{Body, Bytes, to_bytes};
use axum::http::response::Parts;
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;
use threat::{Text, lock};

/// The caller's name and the `Idempotency-Key` value.
type Named = (Text, String);

/// The hash of a request.
pub type Fingerprint = [u8; 32];

/// A request that has been seen, with its response once it has completed.
struct Known {
    of: Fingerprint,
    at: Duration,
    answer: Option<(Parts, Bytes)>,
}

/// Cached responses by caller and idempotency key.
#[derive(Default)]
pub struct Repeats(Mutex<BTreeMap<Named, Known>>);

/// The result of looking up a request.
pub enum First {
    /// The request is new. Execute it, then [store](IdempotencyCache::store) the response under
    /// this key.
    New(Option<Named>),
    /// The request has already completed with this response.
    Done(Response),
}

fn copy((parts, body): &(Parts, Bytes)) -> Response {
    let mut response = Response::new(Body::from(body.clone()));
    (*response.status_mut(), *response.headers_mut()) = (parts.status, parts.headers.clone());
    response
}

impl Repeats {
    /// Looks up a request, and reserves its key if it is new.
    ///
    /// # Errors
    /// Returns 422 if the key was used for a different request, 409 if the same request is still in
    /// flight, and 503 if the cache is full of in-flight requests.
    pub fn first(
        &self,
        who: &Text,
        headers: &HeaderMap,
        of: Fingerprint,
        now: Duration,
    ) -> Result<First, Problem> {
        let Some(key) = headers.get("idempotency-key") else { return Ok(First::New(None)) };
        let named = (who.clone(), String::from_utf8_lossy(key.as_bytes()).into_owned());
        let mut all = lock(&self.0);
        if let Some(known) = all.get(&named) {
            let problem = |status, detail: &str| Err(Problem::new(status, detail));
            return match &known.answer {
                _ if known.of != of => problem(
                    StatusCode::UNPROCESSABLE_ENTITY,
                    "this Idempotency-Key was used for another request: take a new one",
                ),
                Some(answer) => Ok(First::Done(copy(answer))),
                None => problem(StatusCode::CONFLICT, "the same request is under way: ask again"),
            };
        }
        if all.len() >= ANSWERS {
            all.retain(|_, known| (now.saturating_sub(known.at)).as_secs_f64() < DAY_SECS);
        }
        if all.len() >= ANSWERS {
            let oldest = all.iter().filter(|(_, known)| known.answer.is_some());
            let Some(oldest) = oldest.min_by_key(|(_, known)| known.at).map(|(n, _)| n.clone())
            else {
                let detail = "too many requests with an Idempotency-Key are under way";
                return Err(Problem::new(StatusCode::SERVICE_UNAVAILABLE, detail));
            };
            all.remove(&oldest);
        }
        all.insert(named.clone(), Known { of, at: now, answer: None });
        Ok(First::New(Some(named)))
    }

    /// Caches a successful response. A failure releases the key so that the request can be retried.
    pub async fn keep(&self, named: Option<Named>, response: Response) -> Response {
        let Some(named) = named else { return response };
        let (parts, body) = response.into_parts();
        let body = to_bytes(body, ANSWER_BYTES).await.unwrap_or_default();
        let answer = (parts, body);
        let response = copy(&answer);
        let mut all = lock(&self.0);
        if response.status().is_success() {
            all.entry(named).and_modify(|known| known.answer = Some(answer));
        } else {
            all.remove(&named);
        }
        response
    }
}
