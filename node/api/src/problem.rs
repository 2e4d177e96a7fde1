//! What went wrong, as [RFC 9457](https://www.rfc-editor.org/rfc/rfc9457) has it.

use admin::Error;
use axum::http::header::{CONTENT_TYPE, RETRY_AFTER, WWW_AUTHENTICATE};
use axum::http::{HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use regions::control_log::Refusal;
use serde::Serialize;
use utoipa::ToSchema;

/// The media type of a problem.
pub const PROBLEM: &str = "application/problem+json";

/// Why a request was not done.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[schema(example = json!({
    "type": "about:blank",
    "title": "Forbidden",
    "status": 403,
    "detail": "the role viewer has no permission for threats:write"
}))]
pub struct Problem {
    /// Always `about:blank`: the status tells what kind of problem it is.
    #[serde(rename = "type")]
    kind: &'static str,
    /// The status in words.
    title: &'static str,
    /// The status.
    status: u16,
    /// What is wrong here, and what to do.
    pub(super) detail: String,
    /// After how many seconds it may be tried again.
    #[serde(skip)]
    again: u32,
}

impl Problem {
    /// One of a status.
    pub fn new(status: StatusCode, detail: impl Into<String>) -> Self {
        let title = status.canonical_reason().unwrap_or("Error");
        Self {
            kind: "about:blank",
            title,
            status: status.as_u16(),
            detail: detail.into(),
            again: 1,
        }
    }

    /// The same, to be tried again after so many seconds.
    pub fn after(self, seconds: u32) -> Self {
        Self { again: seconds, ..self }
    }
}

impl From<Error> for Problem {
    fn from(error: Error) -> Self {
        let status = match &error {
            Error::Unknown { .. } | Error::NoThreat { .. } => StatusCode::NOT_FOUND,
            Error::Refused(Refusal::Unknown(..)) => StatusCode::NOT_FOUND,
            Error::Refused(Refusal::LinkUsed) => StatusCode::UNAUTHORIZED,
            Error::Refused(Refusal::Empty(_) | Refusal::TooLarge(..) | Refusal::Exception(_)) => {
                StatusCode::UNPROCESSABLE_ENTITY
            }
            Error::Ambiguous { .. } | Error::Refused(_) | Error::Declined(_) => {
                StatusCode::CONFLICT
            }
            Error::NoAnswer(_) | Error::Control(_) | Error::OutcomeUnknown(_) => {
                StatusCode::SERVICE_UNAVAILABLE
            }
            Error::Files(_)
            | Error::Store(_)
            | Error::Explanation(_)
            | Error::Label(_)
            | Error::Unexpected(_) => StatusCode::INTERNAL_SERVER_ERROR,
        };
        Self::new(status, error.to_string())
    }
}

/// A file that nodes do not take is wrong in itself.
pub fn unfit(error: Error) -> Problem {
    match error {
        Error::Declined(why) => Problem::new(StatusCode::UNPROCESSABLE_ENTITY, why),
        other => other.into(),
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let status = StatusCode::from_u16(self.status).unwrap_or_default();
        let body = serde_json::to_vec(&self).unwrap_or_default();
        let mut response = (status, body).into_response();
        let headers = response.headers_mut();
        headers.insert(CONTENT_TYPE, HeaderValue::from_static(PROBLEM));
        if status == StatusCode::UNAUTHORIZED {
            headers.insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
        }
        if matches!(status, StatusCode::TOO_MANY_REQUESTS | StatusCode::SERVICE_UNAVAILABLE) {
            headers.insert(RETRY_AFTER, HeaderValue::from(self.again));
        }
        response
    }
}
