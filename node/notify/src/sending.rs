//! What is sent, and what an answer to it means: without sending anything.

use super::change::Change;
use super::mail::Letter;
use super::stories::Story;
use threat::Timestamp;

/// Something to be sent in one piece.
#[derive(Clone, PartialEq)]
pub enum Piece {
    /// By HTTP.
    Http(Http),
    /// Bytes over a connection of its own, whose end says that they were read.
    Stream(Stream),
    /// Mail.
    Letter(Letter),
    /// Lines for the file of a target.
    Lines(String),
}

/// Bytes for a server.
#[derive(Clone, PartialEq, Eq)]
pub struct Stream {
    /// Its host and port.
    pub server: String,
    /// Whether it speaks TLS.
    pub tls: bool,
    /// What is sent.
    pub bytes: Vec<u8>,
}

/// A request by HTTP. It has secrets, so it is never shown.
#[derive(Clone, PartialEq)]
pub struct Http {
    /// `GET` or `POST`.
    pub method: &'static str,
    /// Where to.
    pub url: String,
    /// Beside the usual ones.
    pub headers: Vec<(&'static str, String)>,
    /// What is sent.
    pub body: Vec<u8>,
}

impl Http {
    /// JSON for an address.
    pub fn json(url: &str, body: &serde_json::Value) -> Self {
        let headers = vec![("content-type", "application/json".into())];
        Self { method: "POST", url: url.into(), headers, body: body.to_string().into() }
    }

    /// With one more header.
    #[must_use]
    pub fn with(mut self, name: &'static str, value: String) -> Self {
        self.headers.push((name, value));
        self
    }
}

/// An answer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answer {
    /// That of HTTP.
    pub status: u16,
    /// After how many seconds to come again.
    pub retry_after: Option<u64>,
    /// What it says, up to a limit.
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

/// What became of what was sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Judged {
    /// All of it was taken.
    Taken,
    /// Some findings of a batch, given by index, or some recipients of a mail were rejected.
    Partly(Vec<(usize, String)>),
    /// It was rejected. The fault may be in the message or in the channel.
    Refused(String),
    /// It may be taken another time, after so many seconds if that was said.
    Again(String, Option<u64>),
    /// Nothing is wanted there any more.
    Gone,
}

/// What comes next.
pub enum Step {
    /// This has to be sent.
    Send(Piece),
    /// That is what became of it.
    Over(Judged),
}

/// What is known around a message.
#[derive(Clone, Copy, Debug)]
pub struct Around<'a> {
    /// The time of this attempt.
    pub now: Timestamp,
    /// The node that sends.
    pub node: &'a str,
}

/// Tells people of attacks. `answers` are those to what was sent of this message so far.
pub trait Tells: Sync {
    /// What to send next, or what became of it.
    fn step(&self, story: &Story, around: Around<'_>, answers: &[Answer]) -> Step;
}

/// Feeds findings to programs.
pub trait Feeds: Sync {
    /// How many findings it takes at once.
    fn most(&self) -> usize {
        1
    }

    /// As [`Tells::step`], with at most so many findings.
    fn step(&self, changes: &[Change], around: Around<'_>, answers: &[Answer]) -> Step;
}

/// The step of what is one request: it is sent, and its answer judged.
pub fn once(answers: &[Answer], request: impl FnOnce() -> Http) -> Step {
    match answers.first() {
        None => Step::Send(Piece::Http(request())),
        Some(answer) => Step::Over(judged(answer)),
    }
}

/// What an answer by HTTP means. What the address or a secret may be wrong for is not refused for
/// good: it is sent once they are right.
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
