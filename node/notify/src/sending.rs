//! The sans-I/O interface of channels: the payloads to send, and the interpretation of responses.

use super::change::Change;
use super::mail::Letter;
use super::stories::Story;
use threat::Timestamp;

/// One unit of outbound data.
#[derive(Clone, PartialEq)]
pub enum Piece {
    Http(Http),
    /// Bytes on a dedicated connection, whose close confirms that they were read.
    Stream(Stream),
    Letter(Letter),
    /// Lines for a file channel.
    Lines(String),
}

/// Bytes to send over TCP.
#[derive(Clone, PartialEq, Eq)]
pub struct Stream {
    /// The server's `host:port`.
    pub server: String,
    /// Whether to use TLS.
    pub tls: bool,
    pub bytes: Vec<u8>,
}

/// An HTTP request. It contains secrets, so it does not implement `Debug`.
#[derive(Clone, PartialEq)]
pub struct Http {
    /// `GET` or `POST`.
    pub method: &'static str,
    pub url: String,
    /// Headers in addition to the defaults.
    pub headers: Vec<(&'static str, String)>,
    pub body: Vec<u8>,
}

impl Http {
    /// Creates a POST request with a JSON body.
    pub fn json(url: &str, body: &serde_json::Value) -> Self {
        let headers = vec![("content-type", "application/json".into())];
        Self { method: "POST", url: url.into(), headers, body: body.to_string().into() }
    }

    /// Adds a header.
    #[must_use]
    pub fn with(mut self, name: &'static str, value: String) -> Self {
        self.headers.push((name, value));
        self
    }
}

/// A channel's response, with its HTTP or SMTP status.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answer {
    pub status: u16,
    /// The `Retry-After` delay, in seconds.
    pub retry_after: Option<u64>,
    /// The body, up to a size limit.
    pub body: Vec<u8>,
}

impl Answer {
    /// Returns the status and the service's own text. Redact it before showing it.
    pub fn error_text(&self) -> String {
        match String::from_utf8_lossy(&self.body).trim() {
            "" => format!("HTTP {}", self.status),
            text => format!("HTTP {}: {text}", self.status),
        }
    }
}

/// The outcome of sending a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Judged {
    /// Everything was accepted.
    Taken,
    /// Some findings of a batch, given by index, or some recipients of a mail were rejected.
    Partly(Vec<(usize, String)>),
    /// It was rejected. The fault may be in the message or in the channel.
    Refused(String),
    /// A temporary failure, with the requested retry delay in seconds.
    Again(String, Option<u64>),
    /// The endpoint is permanently gone.
    Gone,
}

/// The next step in delivering a message.
pub enum Step {
    /// Send this payload.
    Send(Piece),
    /// Delivery has finished with this outcome.
    Over(Judged),
}

/// The context of a delivery attempt.
#[derive(Clone, Copy, Debug)]
pub struct Around<'a> {
    /// The time of this attempt.
    pub now: Timestamp,
    /// The name of the sending node.
    pub node: &'a str,
}

/// A channel that notifies people of incidents.
pub trait Tells: Sync {
    /// Returns the next step, given the `responses` to this message's earlier steps.
    fn step(&self, story: &Story, around: Around<'_>, answers: &[Answer]) -> Step;
}

/// A channel that feeds finding updates to another system.
pub trait Feeds: Sync {
    /// Returns the largest batch size.
    fn most(&self) -> usize {
        1
    }

    /// Like [`HumanChannel::step`], for a batch of at most [`Self::max_batch`] findings.
    fn step(&self, changes: &[Change], around: Around<'_>, answers: &[Answer]) -> Step;
}

/// Returns the step for a message that takes a single HTTP request.
pub fn once(answers: &[Answer], request: impl FnOnce() -> Http) -> Step {
    match answers.first() {
        None => Step::Send(Piece::Http(request())),
        Some(answer) => Step::Over(judged(answer)),
    }
}

/// Classifies an HTTP response. Errors that a wrong URL or secret could cause are retried, so that
/// the message is delivered once they are fixed.
pub fn judged(answer: &Answer) -> Judged {
    let status = answer.status;
    match status {
        200..300 => Judged::Taken,
        300..400 => {
            Judged::Again(format!("it sends elsewhere ({status}), which is not followed"), None)
        }
        410 => Judged::Gone,
        400 | 409 | 413 | 422 => Judged::Refused(answer.error_text()),
        401 | 403 | 404 => Judged::Again(
            format!("check the address and the secret: {}", answer.error_text()),
            None,
        ),
        _ => Judged::Again(answer.error_text(), answer.retry_after),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_can_be_mended_is_sent_again() {
        let judge = |status| judged(&Answer { status, retry_after: Some(7), body: Vec::new() });
        assert_eq!((judge(204), judge(410)), (Judged::Taken, Judged::Gone));
        assert!(matches!(judge(400), Judged::Refused(_)));
        for later in [429, 500, 502, 503] {
            assert!(matches!(judge(later), Judged::Again(_, Some(7))), "{later}");
        }
        for mended in [302, 401, 404] {
            assert!(matches!(judge(mended), Judged::Again(_, None)), "{mended}");
        }
    }
}
