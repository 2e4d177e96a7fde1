//! Requests with an `Idempotency-Key` that come again get the answer of the first time, and nothing
//! is done twice. Answers are known to the node that gave them, for a day.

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

/// What a key was used for: by whom, and which.
type Named = (Text, String);

/// The hash of a request.
pub type Fingerprint = [u8; 32];

/// An answer, once it is there.
struct Known {
    of: Fingerprint,
    at: Duration,
    answer: Option<(Parts, Bytes)>,
}

/// The answers that are known.
#[derive(Default)]
pub struct Repeats(Mutex<BTreeMap<Named, Known>>);

/// What has to be done with a request.
pub enum First {
    /// It is new: do it, and [keep](Repeats::keep) the answer under this name.
    New(Option<Named>),
    /// It was done: this is the answer.
    Done(Response),
}

fn copy((parts, body): &(Parts, Bytes)) -> Response {
    let mut response = Response::new(Body::from(body.clone()));
    (*response.status_mut(), *response.headers_mut()) = (parts.status, parts.headers.clone());
    response
}

impl Repeats {
    /// Looks whether a request was there before.
    ///
    /// # Errors
    /// 422 when its key was used for another, 409 while that is under way, 503 when nothing more
    /// can be remembered.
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

    /// Keeps an answer. What was refused or failed may be tried again.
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
